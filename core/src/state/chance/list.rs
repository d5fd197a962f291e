//! A list of choices: what a scenario, a recording or a search has decided in advance.

use std::fmt;
use std::sync::Arc;

use super::ChoiceKind;
use crate::base::collections::{BTreeMap, CollectTree as _};
use crate::base::diagnostic::Span;
use crate::base::time::format_duration;

/// An entry of a list. It displays as in a scenario file.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Choice {
    /// What is chosen.
    pub kind: ChoiceKind,
    /// The task, service or node. A service stands for all its tasks, and none for everything.
    pub of: Option<String>,
    /// Which time that this is chosen for the subject, from 1. None for every time.
    pub nth: Option<u32>,
    /// The option that is taken.
    pub is: ChoiceValue,
    /// Its position in a file.
    pub span: Span,
}

/// The option that a choice takes.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ChoiceValue {
    /// An outcome, or the name of a node.
    Word(String),
    /// These come first, in this order. A name that occurs again is `NAME~2`.
    Order(Vec<String>),
    /// A duration in nanoseconds.
    Delay(u64),
    /// The shortest possible duration.
    Earliest,
    /// The longest possible duration.
    Latest,
    /// An option that is drawn from this seed, anew for each subject and each time.
    Seeded(u64),
}

/// A list of choices. Where several entries apply, the one that names its subject most closely
/// does, then the first.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ChoiceList {
    entries: Arc<[Choice]>,
    /// By kind, subject and `nth`; empty and 0 for all.
    index: Arc<BTreeMap<(ChoiceKind, String, u32), usize>>,
}

impl Choice {
    /// A choice for every subject and every time.
    pub fn new(kind: ChoiceKind, is: ChoiceValue) -> Self {
        Self {
            kind,
            of: None,
            nth: None,
            is,
            span: Span::default(),
        }
    }

    /// The same for one task, service or node.
    #[must_use]
    pub fn of(mut self, subject: impl Into<String>) -> Self {
        self.of = Some(subject.into());
        self
    }

    /// The same for one time only, counted from 1.
    #[must_use]
    pub const fn nth(mut self, nth: u32) -> Self {
        self.nth = Some(nth);
        self
    }

    /// Returns the seed of an entry that draws its option instead of naming it.
    pub(crate) const fn seed(&self) -> Option<u64> {
        match self.is {
            ChoiceValue::Seeded(seed) => Some(seed),
            _ => None,
        }
    }
}

impl ChoiceList {
    /// Its entries.
    pub fn entries(&self) -> &[Choice] {
        &self.entries
    }

    /// Whether it has none.
    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// The index of the entry for the `nth` choice about a subject, which may belong to a service.
    pub(super) fn find(
        &self,
        kind: ChoiceKind,
        (subject, service): (&str, Option<&str>),
        nth: u32,
    ) -> Option<usize> {
        let subjects = [Some(subject), service, Some("")].into_iter().flatten();
        let mut keys = subjects.flat_map(|it| [nth, 0].map(|nth| (kind, it.to_owned(), nth)));
        keys.find_map(|key| self.index.get(&key).copied())
    }
}

impl FromIterator<Choice> for ChoiceList {
    fn from_iter<I: IntoIterator<Item = Choice>>(entries: I) -> Self {
        Self::from(Vec::from_iter(entries))
    }
}

impl From<Vec<Choice>> for ChoiceList {
    fn from(entries: Vec<Choice>) -> Self {
        // Of equal keys, the map keeps the last.
        let keys = entries.iter().enumerate().rev().map(|(index, it)| {
            let of = it.of.clone().unwrap_or_default();
            ((it.kind, of, it.nth.unwrap_or(0)), index)
        });
        Self {
            index: Arc::new(keys.collect_tree()),
            entries: entries.into(),
        }
    }
}

/// A name as YAML reads it back inside brackets.
fn scalar(name: &str) -> String {
    let is_plain = name.starts_with(|it: char| it.is_ascii_alphabetic())
        && (name.chars()).all(|it| it.is_ascii_alphanumeric() || "._-~".contains(it))
        && !["null", "true", "false"].contains(&name.to_ascii_lowercase().as_str());
    if is_plain {
        name.to_owned()
    } else {
        serde_json::Value::from(name).to_string()
    }
}

impl fmt::Display for Choice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{{choice: {}", self.kind.as_str())?;
        if let Some(of) = &self.of {
            write!(f, ", of: {}", scalar(of))?;
        }
        if let Some(nth) = self.nth {
            write!(f, ", nth: {nth}")?;
        }
        match &self.is {
            ChoiceValue::Word(word) => write!(f, ", is: {}}}", scalar(word)),
            ChoiceValue::Order(names) => {
                let names: Vec<String> = names.iter().map(|it| scalar(it)).collect();
                write!(f, ", order: [{}]}}", names.join(", "))
            }
            ChoiceValue::Delay(delay_ns) => write!(f, ", is: {}}}", format_duration(*delay_ns)),
            ChoiceValue::Earliest => f.write_str(", is: earliest}"),
            ChoiceValue::Latest => f.write_str(", is: latest}"),
            ChoiceValue::Seeded(seed) => write!(f, ", seed: {seed}}}"),
        }
    }
}
