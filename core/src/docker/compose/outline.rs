//! What one file tells before it is loaded: whether it is a stack file, its services, and the lines
//! of their keys.

use super::comments::comments;
use super::load::{minor_version, version};
use super::parse::parse;
use super::schema::validate;
use super::tables::FILE;
use super::value::{ComposeNode, ComposeValue};
use crate::base::diagnostic::SourceText;

/// The top-level keys that stack files have and scenarios do not.
const SECTIONS: [&str; 5] = ["services", "networks", "volumes", "secrets", "configs"];
/// Those of which nearly every scenario has one.
const SCENARIO_KEYS: [&str; 2] = ["cluster", "steps"];
/// The keys of a service that only Compose reads.
const COMPOSE_KEYS: [&str; 10] = [
    "build",
    "container_name",
    "cpus",
    "develop",
    "extends",
    "mem_limit",
    "platform",
    "profiles",
    "pull_policy",
    "volumes_from",
];

/// A key that a file has.
pub(crate) struct WrittenKey {
    pub(crate) line: u32,
    /// The line of its last item or entry. That is above the key if the value comes from an anchor.
    pub(crate) value_line: u32,
    /// The first byte of its value.
    pub(crate) value_start: usize,
    pub(crate) is_list: bool,
    pub(crate) is_map: bool,
    /// Its items as texts, or its entries as `KEY=VALUE`. A mount in the long syntax is
    /// `SOURCE:TARGET`.
    pub(crate) items: Vec<String>,
    /// The line of each of `items`.
    pub(crate) item_lines: Vec<u32>,
}

/// A comment of a file.
pub(crate) struct WrittenComment<'t> {
    pub(crate) line: u32,
    /// The text of the comment, with the `#`.
    pub(crate) text: &'t str,
    /// The services on whose lines the comment stands, or directly above whose key.
    pub(crate) services: Vec<String>,
}

/// A file that may be a stack file. It need not be valid.
#[derive(Clone, Debug)]
pub(crate) struct StackOutline {
    root: Option<ComposeNode>,
    keys: Vec<String>,
}

impl StackOutline {
    pub(crate) fn of(text: &str) -> Self {
        let root = parse(text).ok().map(|it| it.root);
        let keys = match &root {
            Some(root) => root.entries().iter().map(|it| it.key.clone()).collect(),
            None => top_keys(text).map(str::to_owned).collect(),
        };
        Self { root, keys }
    }

    /// Whether a text is a stack file or a scenario. None if it does not show.
    pub(crate) fn is_stack_file(text: &str) -> Option<bool> {
        // An import can be large, and this saves parsing it twice.
        if top_keys(text).any(|it| SCENARIO_KEYS.contains(&it)) {
            return Some(false);
        }
        let keys = Self::of(text).keys;
        let has = |wanted: &[&str]| keys.iter().any(|it| wanted.contains(&it.as_str()));
        if has(&SCENARIO_KEYS) {
            Some(false)
        } else {
            has(&SECTIONS).then_some(true)
        }
    }

    /// Returns docker's error for a text that is not valid YAML. A text without content has none.
    pub(crate) fn syntax_error(text: &str) -> Option<String> {
        let has_content = text
            .lines()
            .map(str::trim)
            .any(|it| !it.is_empty() && !it.starts_with('#'));
        parse(text)
            .err()
            .filter(|_| has_content)
            .map(|it| it.message)
    }

    /// The names of its services, each with whether it has an image.
    pub(crate) fn services(&self) -> impl Iterator<Item = (&str, bool)> {
        let all = self.root.iter().flat_map(|it| it.at("services").entries());
        all.map(|it| (it.key.as_str(), it.value.get("image").is_some()))
    }

    /// Whether it needs another file, because it lacks services or their images.
    pub(crate) fn is_partial(&self) -> bool {
        self.root.is_some() && (self.services().next().is_none() || self.services().any(|it| !it.1))
    }

    /// Whether it is YAML in which no service has an image.
    pub(crate) fn lacks_all_images(&self) -> bool {
        self.root.is_some() && self.services().all(|it| !it.1)
    }

    fn service_entries(&self) -> impl Iterator<Item = &ComposeNode> {
        self.root
            .iter()
            .flat_map(|it| it.at("services").entries())
            .map(|it| &it.value)
    }

    /// Whether it has a key that only Compose reads.
    pub(crate) fn has_compose_keys(&self) -> bool {
        self.keys
            .iter()
            .any(|it| matches!(it.as_str(), "name" | "include"))
            || self.service_entries().any(|it| {
                COMPOSE_KEYS.iter().any(|key| it.get(key).is_some())
                    || !it.at("depends_on").entries().is_empty()
            })
    }

    /// Whether a service has more under `deploy` than resources, which Compose reads too.
    pub(crate) fn has_swarm_keys(&self) -> bool {
        self.service_entries()
            .flat_map(|it| it.at("deploy").entries())
            .any(|it| it.key != "resources")
    }

    pub(crate) fn builds_images(&self) -> bool {
        self.service_entries().any(|it| it.get("build").is_some())
    }

    /// Returns the version that it has to declare in order to take the keys of another file, if its
    /// own is too old.
    pub(crate) fn version_for(&self, other: &str) -> Option<String> {
        let (root, other) = (self.root.as_ref()?, parse(other).ok()?.root);
        let own = minor_version(&version(root), root.span).ok()?;
        let needed = (own..u8::MAX).find(|&minor| validate(&other, minor, FILE).is_ok())?;
        (needed > own).then(|| format!("3.{needed}"))
    }

    /// Returns the key at the end of a path from the top level.
    pub(crate) fn key(&self, path: &[&str]) -> Option<WrittenKey> {
        let (last, above) = path.split_last()?;
        let entry = above
            .iter()
            .try_fold(self.root.as_ref()?, |node, key| node.get(key))?
            .entry(last)?;
        let (items, entries) = (entry.value.items().iter(), entry.value.entries().iter());
        let lines = items
            .clone()
            .map(|it| it.span.line)
            .chain(entries.clone().map(|it| it.key_span.line));
        let item_lines: Vec<u32> = lines.collect();
        let items = items.map(|it| {
            it.text().map_or_else(
                || format!("{}:{}", it.text_of("source"), it.text_of("target")),
                str::to_owned,
            )
        });
        let entries = entries.map(|it| {
            it.value
                .text()
                .map_or_else(|| it.key.clone(), |value| format!("{}={value}", it.key))
        });
        Some(WrittenKey {
            line: entry.key_span.line,
            value_line: item_lines
                .iter()
                .copied()
                .max()
                .unwrap_or(entry.key_span.line),
            item_lines,
            value_start: entry.value.span.range().start,
            is_list: matches!(entry.value.data, ComposeValue::List(_)),
            is_map: matches!(entry.value.data, ComposeValue::Map(_)),
            items: items.chain(entries).collect(),
        })
    }

    /// Returns the comments that contain a word. `text` is the one that the outline was made of.
    pub(crate) fn comments_with<'t>(&self, text: &'t str, word: &str) -> Vec<WrittenComment<'t>> {
        let unparsed = ComposeNode::new(ComposeValue::Null);
        let root = self.root.as_ref().unwrap_or(&unparsed);
        let (services, source) = (root.at("services").entries(), SourceText::new(text));
        let keys = || services.iter().chain(root.entries()).map(|it| it.key_span);
        let found = comments(text, root)
            .into_iter()
            .filter(|it| text[it.clone()].contains(word));
        let found = found.map(|range| {
            let own = source.span(range.clone());
            let is_alone = text[..range.start]
                .trim_end_matches([' ', '\t'])
                .chars()
                .next_back()
                .is_none_or(|it| it == '\n');
            let comment_count = text[range.start..]
                .lines()
                .take_while(|it| it.trim_start().starts_with('#'))
                .count();
            let below = keys().find(|it| {
                is_alone
                    && own.column <= it.column
                    && it.line as usize == own.line as usize + comment_count
            });
            let above = keys().map(|it| it.line).filter(|it| *it <= own.line).max();
            let key_line = below.map(|it| it.line).or(above);
            let owners = services
                .iter()
                .filter(|it| Some(it.key_span.line) == key_line);
            WrittenComment {
                line: own.line,
                text: &text[range],
                services: owners.map(|it| it.key.clone()).collect(),
            }
        });
        found.collect()
    }

    /// How many keys of a path below `services` it has, and the line of the last of them.
    pub(crate) fn line_of<'k>(&self, path: impl Iterator<Item = &'k str>) -> Option<(usize, u32)> {
        let mut node = self.root.as_ref()?.get("services")?;
        let lines = path.map_while(|key| {
            let entry = node.entry(key)?;
            node = &entry.value;
            Some(entry.key_span.line)
        });
        lines.enumerate().last()
    }
}

/// The keys at the start of lines.
fn top_keys(text: &str) -> impl Iterator<Item = &str> {
    text.lines().filter_map(|it| Some(it.split_once(':')?.0))
}
