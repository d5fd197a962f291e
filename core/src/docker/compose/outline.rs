//! What one file tells before it is loaded: whether it is a stack file, its services, and the lines
//! of their keys.

use super::comments::comments;
use super::load::{minor_version, version};
use super::parse::parse;
use super::schema::validate;
use super::tables::FILE;
use super::value::{ComposeEntry, ComposeNode, ComposeValue};
use crate::base::diagnostic::{SourceText, Span};

/// The top-level keys that stack files have and scenarios do not.
const SECTIONS: [&str; 5] = ["services", "networks", "volumes", "secrets", "configs"];
/// Nearly every scenario has one of these top-level keys.
const SCENARIO_KEYS: [&str; 2] = ["cluster", "steps"];

/// A service in the outline of a stack file.
pub(crate) struct OutlinedService<'o> {
    pub(crate) name: &'o str,
    pub(crate) has_image: bool,
}

/// The last key of a path that a stack file has.
pub(crate) struct DeepestKey {
    /// The index of the key in the path.
    pub(crate) key_index: usize,
    pub(crate) line: u32,
}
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
    /// The items of a list, or the entries of a mapping.
    pub(crate) items: Vec<OutlinedItem>,
}

/// An item of a list, or an entry of a mapping.
pub(crate) struct OutlinedItem {
    /// An entry is `KEY=VALUE`, and a mount in the long syntax is `SOURCE:TARGET`.
    pub(crate) text: String,
    pub(crate) line: u32,
}

impl OutlinedItem {
    fn from_item(item: &ComposeNode) -> Self {
        let text = match item.text() {
            Some(text) => text.to_owned(),
            None => format!("{}:{}", item.text_of("source"), item.text_of("target")),
        };
        Self {
            text,
            line: item.span.line,
        }
    }

    fn from_entry(entry: &ComposeEntry) -> Self {
        let text = match entry.value.text() {
            Some(value) => format!("{}={value}", entry.key),
            None => entry.key.clone(),
        };
        Self {
            text,
            line: entry.key_span.line,
        }
    }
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
    pub(crate) fn parse(text: &str) -> Self {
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

        let keys = Self::parse(text).keys;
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
            .any(|line| !line.is_empty() && !line.starts_with('#'));
        let error = parse(text).err()?;
        has_content.then_some(error.message)
    }

    /// The names of the file's services, each with whether it has an image.
    pub(crate) fn services(&self) -> impl Iterator<Item = OutlinedService<'_>> {
        self.service_entries().map(|service| OutlinedService {
            name: service.key.as_str(),
            has_image: service.value.get("image").is_some(),
        })
    }

    pub(crate) fn service_names(&self) -> impl Iterator<Item = &str> {
        self.services().map(|service| service.name)
    }

    /// Whether the file needs another one, because it lacks services or their images.
    pub(crate) fn is_partial(&self) -> bool {
        self.root.is_some()
            && (self.services().next().is_none()
                || self.services().any(|service| !service.has_image))
    }

    /// Whether the file is YAML in which no service has an image.
    pub(crate) fn lacks_all_images(&self) -> bool {
        self.root.is_some() && self.services().all(|service| !service.has_image)
    }

    fn service_entries(&self) -> impl Iterator<Item = &ComposeEntry> {
        self.root
            .iter()
            .flat_map(|root| root.at("services").entries())
    }

    /// Whether the file has a key that only Compose reads.
    pub(crate) fn has_compose_keys(&self) -> bool {
        let has_top_level_key = self
            .keys
            .iter()
            .any(|key| matches!(key.as_str(), "name" | "include"));
        has_top_level_key
            || self
                .service_entries()
                .any(|service| needs_compose(&service.value))
    }

    /// Whether a service has more under `deploy` than resources, which Compose reads too.
    pub(crate) fn has_swarm_keys(&self) -> bool {
        self.service_entries()
            .flat_map(|service| service.value.at("deploy").entries())
            .any(|entry| entry.key != "resources")
    }

    pub(crate) fn builds_images(&self) -> bool {
        self.service_entries()
            .any(|service| service.value.get("build").is_some())
    }

    /// Returns the version that the file has to declare in order to take the keys of another file,
    /// if its own is too old.
    pub(crate) fn version_for(&self, other: &str) -> Option<String> {
        let root = self.root.as_ref()?;
        let other = parse(other).ok()?.root;
        let declared = minor_version(&version(root), root.span).ok()?;
        let needed = (declared..u8::MAX).find(|&minor| validate(&other, minor, FILE).is_ok())?;
        (needed > declared).then(|| format!("3.{needed}"))
    }

    /// Returns the key at the end of a path from the top level.
    pub(crate) fn key(&self, path: &[&str]) -> Option<WrittenKey> {
        let (last, parents) = path.split_last()?;
        let entry = parents
            .iter()
            .try_fold(self.root.as_ref()?, |node, key| node.get(key))?
            .entry(last)?;

        let items: Vec<OutlinedItem> = match &entry.value.data {
            ComposeValue::List(items) => items.iter().map(OutlinedItem::from_item).collect(),
            ComposeValue::Map(entries) => entries.iter().map(OutlinedItem::from_entry).collect(),
            _ => Vec::new(),
        };

        let line = entry.key_span.line;
        Some(WrittenKey {
            line,
            value_line: items.iter().map(|item| item.line).max().unwrap_or(line),
            value_start: entry.value.span.range().start,
            is_list: matches!(entry.value.data, ComposeValue::List(_)),
            is_map: matches!(entry.value.data, ComposeValue::Map(_)),
            items,
        })
    }

    /// Returns the comments that contain a word. `text` is the one that the outline was made of.
    pub(crate) fn comments_with<'t>(&self, text: &'t str, word: &str) -> Vec<WrittenComment<'t>> {
        let unparsed = ComposeNode::new(ComposeValue::Null);
        let root = self.root.as_ref().unwrap_or(&unparsed);
        let services = root.at("services").entries();
        let source = SourceText::new(text);

        let mut matching = Vec::new();
        for range in comments(text, root) {
            let comment = &text[range.clone()];
            if !comment.contains(word) {
                continue;
            }

            let span = source.span(range.clone());
            let key_line = commented_key_line(text, root, range.start, span);
            let owners = services
                .iter()
                .filter(|service| Some(service.key_span.line) == key_line);
            matching.push(WrittenComment {
                line: span.line,
                text: comment,
                services: owners.map(|service| service.key.clone()).collect(),
            });
        }
        matching
    }

    /// Follows a path below `services` as far as the file has it. Returns the index in the path of
    /// the last key that exists, and its line.
    pub(crate) fn line_of<'k>(&self, path: impl Iterator<Item = &'k str>) -> Option<DeepestKey> {
        let mut node = self.root.as_ref()?.get("services")?;
        let lines = path.map_while(|key| {
            let entry = node.entry(key)?;
            node = &entry.value;
            Some(entry.key_span.line)
        });
        let (key_index, line) = lines.enumerate().last()?;
        Some(DeepestKey { key_index, line })
    }
}

/// Whether a service has a key, or the long syntax of `depends_on`, that only Compose reads.
fn needs_compose(service: &ComposeNode) -> bool {
    COMPOSE_KEYS.iter().any(|key| service.get(key).is_some())
        || !service.at("depends_on").entries().is_empty()
}

/// Returns the line of the service or top-level key to which the comment at byte `start` belongs:
/// the key directly below its block of comments, or else the last key before it.
fn commented_key_line(text: &str, root: &ComposeNode, start: usize, comment: Span) -> Option<u32> {
    let services = root.at("services").entries();
    let keys = services
        .iter()
        .chain(root.entries())
        .map(|entry| entry.key_span);

    let before = text[..start].trim_end_matches([' ', '\t']);
    let is_alone_on_line = before.is_empty() || before.ends_with('\n');
    if is_alone_on_line {
        let comment_count = text[start..]
            .lines()
            .take_while(|line| line.trim_start().starts_with('#'))
            .count();
        let line_below = comment.line as usize + comment_count;
        let key_below = keys
            .clone()
            .find(|key| comment.column <= key.column && key.line as usize == line_below);
        if let Some(key) = key_below {
            return Some(key.line);
        }
    }

    keys.map(|key| key.line)
        .filter(|&line| line <= comment.line)
        .max()
}

/// The keys at the start of lines.
fn top_keys(text: &str) -> impl Iterator<Item = &str> {
    text.lines()
        .filter_map(|line| line.split_once(':'))
        .map(|(key, _)| key)
}
