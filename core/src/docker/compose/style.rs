//! Writes new YAML for a stack file in the style of that file.

use super::value::{ComposeNode, ComposeValue, resolve};

/// A value that is about to be written. Where it repeats a value that has an anchor, it is an
/// alias.
pub(super) enum NewYaml {
    Word(String),
    List(Vec<NewYaml>),
    Map(Vec<(String, NewYaml)>),
}

/// How a file indents its blocks and ends its lines.
pub(super) struct FileStyle {
    pub(super) step: usize,
    /// How much deeper than its key the dash of an item stands.
    pub(super) dash_step: usize,
    pub(super) line_end: &'static str,
}

impl FileStyle {
    pub(super) fn of(text: &str) -> Self {
        let lines = text
            .lines()
            .map(|it| (it.len() - it.trim_start().len(), it.trim()));
        let lines: Vec<_> = lines
            .filter(|it| !it.1.is_empty() && !it.1.starts_with('#'))
            .collect();
        let first_step = |is_list: bool| {
            lines.windows(2).find_map(|pair| {
                let step = pair[1].0.checked_sub(pair[0].0)?;
                let opens = pair[0].1.ends_with(':') && pair[1].1.starts_with("- ") == is_list;
                (opens && (is_list || step > 0)).then_some(step)
            })
        };
        let step = first_step(false).unwrap_or(2);
        Self {
            step,
            dash_step: first_step(true).unwrap_or(step),
            line_end: if text.contains("\r\n") { "\r\n" } else { "\n" },
        }
    }

    /// Returns the lines of a list or a mapping in block style, each after a line end. Its children
    /// are `depth` deep.
    pub(super) fn block(&self, value: &NewYaml, depth: usize) -> String {
        let start = format!("{}{:depth$}", self.line_end, "");
        let lines: Vec<String> = match value {
            NewYaml::Word(_) => Vec::new(),
            NewYaml::List(items) => (items.iter())
                .map(|it| format!("{start}- {}", it.flow(false)))
                .collect(),
            NewYaml::Map(entries) => (entries.iter())
                .map(|(key, it)| format!("{start}{key}:{}", self.after_key(it, depth)))
                .collect(),
        };
        lines.concat()
    }

    /// Returns what follows the colon of a key that is `depth` deep.
    pub(super) fn after_key(&self, value: &NewYaml, depth: usize) -> String {
        match value {
            NewYaml::List(items) if !items.is_empty() => self.block(value, depth + self.dash_step),
            NewYaml::Map(entries) if !entries.is_empty() => self.block(value, depth + self.step),
            _ => format!(" {}", value.flow(false)),
        }
    }
}

impl NewYaml {
    /// Returns how to write `wanted` in place of `old`, which is a value of `text` that is written
    /// elsewhere.
    pub(super) fn of(wanted: &ComposeNode, old: Option<&ComposeNode>, text: &str) -> Self {
        let alias = old.and_then(|it| {
            let mut words = text
                .get(it.span.range())?
                .strip_prefix('&')?
                .split_whitespace();
            Some(Self::Word(format!("*{}", words.next()?)))
        });
        let is_kept = |old: &ComposeNode| old.means(wanted);
        match (&wanted.data, alias) {
            (_, Some(alias)) if old.is_some_and(is_kept) => alias,
            (ComposeValue::Map(entries), alias) => {
                // A merge can override the keys of an anchor, but cannot remove one.
                let keeps_keys = |old: &&ComposeNode| {
                    old.entries().iter().all(|it| wanted.get(&it.key).is_some())
                };
                let base = old
                    .filter(|it| alias.is_some() && !it.entries().is_empty())
                    .filter(keeps_keys);
                let own = entries
                    .iter()
                    .filter(|it| base.is_none_or(|base| !base.at(&it.key).means(&it.value)));
                let own = own.map(|it| {
                    (
                        word(&it.key),
                        Self::of(&it.value, old.and_then(|old| old.get(&it.key)), text),
                    )
                });
                let merge = base.and(alias).map(|it| ("<<".to_owned(), it));
                Self::Map(merge.into_iter().chain(own).collect())
            }
            (ComposeValue::List(items), _) => {
                Self::List(items.iter().map(|it| Self::of(it, None, text)).collect())
            }
            (ComposeValue::Text(value), _) => Self::Word(word(value)),
            _ => Self::Word(wanted.printed().unwrap_or_else(|| "null".to_owned())),
        }
    }

    /// Returns the value on one line.
    pub(super) fn flow(&self, is_in_brackets: bool) -> String {
        match self {
            Self::Word(word)
                if is_in_brackets && !word.starts_with('"') && word.contains(['{', '}', ':']) =>
            {
                quoted(word)
            }
            Self::Word(word) => word.clone(),
            Self::List(_) => format!("[{}]", self.flow_children()),
            Self::Map(_) => format!("{{{}}}", self.flow_children()),
        }
    }

    /// Returns what stands between the brackets of a list or a mapping.
    pub(super) fn flow_children(&self) -> String {
        let children: Vec<String> = match self {
            Self::Word(_) => Vec::new(),
            Self::List(items) => items.iter().map(|it| it.flow(true)).collect(),
            Self::Map(entries) => entries
                .iter()
                .map(|(key, it)| format!("{key}: {}", it.flow(true)))
                .collect(),
        };
        children.join(", ")
    }
}

/// Returns a text without quotes if every version of YAML reads it as that text.
fn word(text: &str) -> String {
    let is_plain = text.starts_with(|it: char| it.is_ascii_alphabetic() || matches!(it, '$' | '/'))
        && text
            .chars()
            .all(|it| it.is_ascii_alphanumeric() || "$/_.:={}!-".contains(it))
        && !text.ends_with(':')
        && !["y", "n", "yes", "no", "on", "off"].contains(&text.to_ascii_lowercase().as_str())
        && matches!(resolve(text), ComposeValue::Text(_));
    if is_plain {
        text.to_owned()
    } else {
        quoted(text)
    }
}

fn quoted(text: &str) -> String {
    serde_json::Value::from(text).to_string()
}
