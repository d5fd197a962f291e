//! Writes new YAML for a stack file in the style of that file.

use super::value::{ComposeNode, ComposeValue, resolve_plain_scalar};

const DEFAULT_STEP: usize = 2;

/// A value that is about to be written. Where it repeats a value that has an anchor, it is an
/// alias.
pub(super) enum NewYaml {
    Word(String),
    List(Vec<NewYaml>),
    Map(Vec<(String, NewYaml)>),
}

/// How a file indents its blocks and ends its lines.
pub(super) struct FileStyle {
    /// How much deeper than its key a nested mapping stands.
    pub(super) step: usize,
    /// How much deeper than its key the dash of an item stands.
    pub(super) dash_step: usize,
    pub(super) line_end: &'static str,
}

/// A line that is neither blank nor a comment.
struct IndentedLine<'t> {
    indent: usize,
    content: &'t str,
}

impl FileStyle {
    /// Takes the style from the first nested mapping and the first list of a file.
    pub(super) fn detect(text: &str) -> Self {
        let lines: Vec<_> = text
            .lines()
            .map(|line| IndentedLine {
                indent: line.len() - line.trim_start().len(),
                content: line.trim(),
            })
            .filter(|line| !line.content.is_empty() && !line.content.starts_with('#'))
            .collect();

        let mut map_step = None;
        let mut dash_step = None;
        for (key, child) in lines.iter().zip(lines.iter().skip(1)) {
            let opens_block = key.content.ends_with(':') && child.indent >= key.indent;
            if !opens_block {
                continue;
            }
            let step = child.indent - key.indent;
            if child.content.starts_with("- ") {
                dash_step.get_or_insert(step);
            } else if step > 0 {
                map_step.get_or_insert(step);
            }
        }

        let step = map_step.unwrap_or(DEFAULT_STEP);
        Self {
            step,
            dash_step: dash_step.unwrap_or(step),
            line_end: if text.contains("\r\n") { "\r\n" } else { "\n" },
        }
    }

    /// Returns the lines of a list or a mapping in block style, each after a line end. Its children
    /// are `depth` deep.
    pub(super) fn block(&self, value: &NewYaml, depth: usize) -> String {
        let start = format!("{}{:depth$}", self.line_end, "");
        let lines: Vec<String> = match value {
            NewYaml::Word(_) => Vec::new(),
            NewYaml::List(items) => items
                .iter()
                .map(|item| format!("{start}- {}", item.flow()))
                .collect(),
            NewYaml::Map(entries) => entries
                .iter()
                .map(|(key, child)| format!("{start}{key}:{}", self.after_key(child, depth)))
                .collect(),
        };
        lines.concat()
    }

    /// Returns what follows the colon of a key that is `depth` deep.
    pub(super) fn after_key(&self, value: &NewYaml, depth: usize) -> String {
        match value {
            NewYaml::List(items) if !items.is_empty() => self.block(value, depth + self.dash_step),
            NewYaml::Map(entries) if !entries.is_empty() => self.block(value, depth + self.step),
            _ => format!(" {}", value.flow()),
        }
    }
}

impl NewYaml {
    /// Returns how to write `wanted` in place of `old`, which is a value of `text` that is written
    /// elsewhere.
    pub(super) fn new(wanted: &ComposeNode, old: Option<&ComposeNode>, text: &str) -> Self {
        if let Some(old) = old
            && let Some(alias) = Self::alias_to(old, text)
            && old.is_equivalent_to(wanted)
        {
            return alias;
        }

        match &wanted.data {
            ComposeValue::Map(_) => Self::mapping(wanted, old, text),
            ComposeValue::List(items) => Self::List(
                items
                    .iter()
                    .map(|item| Self::new(item, None, text))
                    .collect(),
            ),
            ComposeValue::Text(value) => Self::Word(word(value)),
            _ => Self::Word(wanted.printed().unwrap_or_else(|| "null".to_owned())),
        }
    }

    /// Returns `*name` if a value of `text` has the anchor `&name`.
    fn alias_to(node: &ComposeNode, text: &str) -> Option<Self> {
        let written = text.get(node.span.range())?;
        let anchor = written.strip_prefix('&')?.split_whitespace().next()?;
        Some(Self::Word(format!("*{anchor}")))
    }

    /// Returns a mapping. Where possible, it merges `old` with `<<` and has only the differences.
    fn mapping(wanted: &ComposeNode, old: Option<&ComposeNode>, text: &str) -> Self {
        let mut entries = Vec::new();
        let mut base = None;
        if let Some(old) = old
            && let Some(alias) = Self::alias_to(old, text)
            && can_merge(old, wanted)
        {
            entries.push(("<<".to_owned(), alias));
            base = Some(old);
        }

        for entry in wanted.entries() {
            let is_inherited =
                base.is_some_and(|base| base.at(&entry.key).is_equivalent_to(&entry.value));
            if !is_inherited {
                let old_value = old.and_then(|old| old.get(&entry.key));
                entries.push((word(&entry.key), Self::new(&entry.value, old_value, text)));
            }
        }
        Self::Map(entries)
    }

    /// Returns the value on one line, for use inside brackets, where more words need quotes.
    pub(super) fn flow_in_brackets(&self) -> String {
        match self {
            Self::Word(word) if !word.starts_with('"') && word.contains(['{', '}', ':']) => {
                quoted(word)
            }
            _ => self.flow(),
        }
    }

    /// Returns the value on one line.
    pub(super) fn flow(&self) -> String {
        match self {
            Self::Word(word) => word.clone(),
            Self::List(_) => format!("[{}]", self.flow_children()),
            Self::Map(_) => format!("{{{}}}", self.flow_children()),
        }
    }

    /// Returns what stands between the brackets of a list or a mapping.
    pub(super) fn flow_children(&self) -> String {
        let children: Vec<String> = match self {
            Self::Word(_) => Vec::new(),
            Self::List(items) => items.iter().map(Self::flow_in_brackets).collect(),
            Self::Map(entries) => entries
                .iter()
                .map(|(key, value)| format!("{key}: {}", value.flow_in_brackets()))
                .collect(),
        };
        children.join(", ")
    }
}

/// Whether `wanted` can build on `base`. A merge can override keys, but cannot remove one.
fn can_merge(base: &ComposeNode, wanted: &ComposeNode) -> bool {
    let entries = base.entries();
    !entries.is_empty() && entries.iter().all(|entry| wanted.get(&entry.key).is_some())
}

/// Returns a text without quotes if every version of YAML reads it as that text.
fn word(text: &str) -> String {
    const YAML_1_1_BOOLEANS: [&str; 6] = ["y", "n", "yes", "no", "on", "off"];

    let has_plain_characters = text
        .starts_with(|c: char| c.is_ascii_alphabetic() || matches!(c, '$' | '/'))
        && text
            .chars()
            .all(|c| c.is_ascii_alphanumeric() || "$/_.:={}!-".contains(c))
        && !text.ends_with(':');
    let is_plain = has_plain_characters
        && !YAML_1_1_BOOLEANS.contains(&text.to_ascii_lowercase().as_str())
        && matches!(resolve_plain_scalar(text), ComposeValue::Text(_));
    if is_plain {
        text.to_owned()
    } else {
        quoted(text)
    }
}

fn quoted(text: &str) -> String {
    serde_json::Value::from(text).to_string()
}
