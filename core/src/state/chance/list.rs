//! A list of choices: what a scenario, a recording or a search has decided in advance.

use std::fmt;
use std::sync::Arc;

use super::ChoiceKind;
use crate::base::collections::{BTreeMap, CollectTree as _};
use crate::base::diagnostic::Span;
use crate::base::time::format_duration;

/// In the index of a list, the subject of an entry without `of`.
const EVERY_SUBJECT: &str = "";
/// In the index of a list, the time of an entry without `nth`.
const EVERY_TIME: u32 = 0;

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
    /// The choice's position in a file.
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
    /// The position of each entry, by kind, subject and `nth`.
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

    /// Limits this choice to one task, service or node.
    #[must_use]
    pub fn of(mut self, subject: impl Into<String>) -> Self {
        self.of = Some(subject.into());
        self
    }

    /// Limits this choice to one time, counted from 1.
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
    /// The list's entries.
    pub fn entries(&self) -> &[Choice] {
        &self.entries
    }

    /// Whether the list has no entries.
    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// The index of the entry for the `nth` choice about a subject, which may belong to a service.
    pub(super) fn find(
        &self,
        kind: ChoiceKind,
        subject: &str,
        service: Option<&str>,
        nth: u32,
    ) -> Option<usize> {
        // From the most specific entry to the most general one.
        [Some(subject), service, Some(EVERY_SUBJECT)]
            .into_iter()
            .flatten()
            .find_map(|subject| {
                let entry = |nth| self.index.get(&(kind, subject.to_owned(), nth)).copied();
                entry(nth).or_else(|| entry(EVERY_TIME))
            })
    }
}

impl FromIterator<Choice> for ChoiceList {
    fn from_iter<I: IntoIterator<Item = Choice>>(entries: I) -> Self {
        Self::from(Vec::from_iter(entries))
    }
}

impl From<Vec<Choice>> for ChoiceList {
    fn from(entries: Vec<Choice>) -> Self {
        // Of equal keys, the map keeps the last. Reversing lets the first entry win.
        let keys = entries.iter().enumerate().rev().map(|(index, entry)| {
            let subject = entry.of.as_deref().unwrap_or(EVERY_SUBJECT).to_owned();
            let nth = entry.nth.unwrap_or(EVERY_TIME);
            ((entry.kind, subject, nth), index)
        });
        Self {
            index: Arc::new(keys.collect_tree()),
            entries: entries.into(),
        }
    }
}

/// A name as YAML reads it back inside brackets.
fn scalar(name: &str) -> String {
    let is_plain_character = |c: char| c.is_ascii_alphanumeric() || "._-~".contains(c);
    let is_plain = name.starts_with(|c: char| c.is_ascii_alphabetic())
        && name.chars().all(is_plain_character)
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
