//! A public API, and its text form: a line per item, and below it a line per fact.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use anyhow::Context as _;

/// The items of a crate, each under one of its paths.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Listing {
    pub(super) items: BTreeMap<String, Item>,
}

/// What programs can rely on about an item.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Item {
    /// Whether all its paths are hidden from the documentation.
    pub(super) is_hidden: bool,
    /// The item's declaration, other paths, fields, variants and methods.
    pub(super) facts: BTreeSet<String>,
    /// The facts that name a hidden path. The text form does not mark them.
    pub(super) hidden_paths: BTreeSet<String>,
    /// The traits that it implements.
    pub(super) traits: BTreeSet<String>,
    /// The names that a literal, a `match` or an `impl` has to list, if programs can write one.
    pub(super) exhaustive: Option<BTreeSet<String>>,
}

impl Item {
    /// Whether this is a hidden type that is only listed because a documented signature names it.
    pub(super) fn is_named_by_signature(&self) -> bool {
        self.is_hidden && self.facts.is_empty()
    }

    /// The public paths of the item, apart from the one under which it is listed.
    pub(super) fn other_paths(&self) -> impl Iterator<Item = &str> {
        self.facts.iter().filter_map(|it| it.strip_prefix("path "))
    }
}

const HIDDEN: &str = " (hidden)";
const TRAITS: &str = "  implements ";
const EXHAUSTIVE: &str = "  exhaustive:";

impl Listing {
    /// What a release promises: its documented items under their documented paths.
    ///
    /// A hidden type that a signature of this release or an `earlier` one names keeps that name,
    /// since the signature would read differently once the type has a second path. It also keeps
    /// the members that a `match` or a literal has to list.
    pub(super) fn documented(mut self, earlier: &[Self]) -> Self {
        for item in self.items.values_mut().filter(|it| !it.is_hidden) {
            item.facts = &item.facts - &item.hidden_paths;
        }

        let mut named = self.hidden_types_in_signatures();
        named.extend(earlier.iter().flat_map(Self::hidden_types_in_signatures));
        self.items.retain(|path, item| {
            let mut aliases = item.other_paths();
            !item.is_hidden || named.contains(path) || aliases.any(|it| named.contains(it))
        });

        for item in self.items.values_mut().filter(|it| it.is_hidden) {
            *item = Item {
                is_hidden: true,
                exhaustive: item.exhaustive.take(),
                ..Item::default()
            };
        }
        self
    }

    fn hidden_types_in_signatures(&self) -> BTreeSet<String> {
        self.items
            .values()
            .filter(|item| !item.is_hidden)
            .flat_map(|item| item.facts.iter().chain(&item.traits))
            .flat_map(|text| text.split(|letter| !is_path_character(letter)))
            .map(|word| word.trim_end_matches(':'))
            .filter(|&path| self.items.get(path).is_some_and(|item| item.is_hidden))
            .map(str::to_owned)
            .collect()
    }

    pub(super) fn parse(text: &str) -> anyhow::Result<Self> {
        let mut items: Vec<(String, Item)> = Vec::new();
        for line in text.lines() {
            if !line.starts_with(' ') {
                let item = Item {
                    is_hidden: line.ends_with(HIDDEN),
                    ..Item::default()
                };
                items.push((line.trim_end_matches(HIDDEN).to_owned(), item));
                continue;
            }

            let (_, item) = items.last_mut().context("a listing starts with a path")?;
            if let Some(traits) = line.strip_prefix(TRAITS) {
                item.traits = traits.split(" | ").map(str::to_owned).collect();
            } else if let Some(names) = line.strip_prefix(EXHAUSTIVE) {
                item.exhaustive = Some(names.split_whitespace().map(str::to_owned).collect());
            } else {
                item.facts.insert(line.trim_start().to_owned());
            }
        }

        let items = items.into_iter().collect();
        Ok(Self { items })
    }
}

impl fmt::Display for Listing {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (path, item) in &self.items {
            writeln!(f, "{path}{}", if item.is_hidden { HIDDEN } else { "" })?;
            for fact in &item.facts {
                writeln!(f, "  {fact}")?;
            }
            if !item.traits.is_empty() {
                let traits: Vec<&str> = item.traits.iter().map(String::as_str).collect();
                writeln!(f, "{TRAITS}{}", traits.join(" | "))?;
            }
            if let Some(names) = &item.exhaustive {
                f.write_str(EXHAUSTIVE)?;
                names.iter().try_for_each(|name| write!(f, " {name}"))?;
                writeln!(f)?;
            }
        }
        Ok(())
    }
}

fn is_path_character(letter: char) -> bool {
    letter.is_alphanumeric() || "_:".contains(letter)
}
