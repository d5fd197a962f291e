//! Types changes into the text of a stack file, and keeps all other bytes: comments, anchors,
//! indentation and line ends.
//!
//! The changes are first made in the parsed tree, in which aliases are copies. Then the first
//! difference between the text and that tree is mended, until none is left. So a value that comes
//! from an anchor is overridden where it is used, and a service that shares a changed anchor gets
//! its old value back.

use std::ops::Range;

use super::comments::comments;
use super::parse::parse;
use super::style::{FileStyle, NewYaml};
use super::value::{ComposeEntry, ComposeNode, ComposeValue};

/// Keys to set in a mapping, or items to add to a list.
pub(crate) struct TreeEdit<'e> {
    /// The keys that lead to the mapping or the list.
    pub(crate) path: &'e [String],
    /// The keys or the items, as a YAML value.
    pub(crate) yaml: String,
    /// The index of the item that the new ones replace.
    pub(crate) removed: Option<usize>,
}

/// Returns a file with the edits, or `None` if it is written in a way that cannot be edited in
/// place.
pub(crate) fn rewrite(text: &str, edits: &[TreeEdit<'_>]) -> Option<String> {
    let mut wanted = parse(text).ok()?.root;
    for edit in edits {
        let node = (edit.path.iter()).try_fold(&mut wanted, |node, key| node.get_mut(key))?;
        let new = parse(&format!("new:\n  {}", edit.yaml.replace('\n', "\n  "))).ok()?;
        match (&mut node.data, edit.removed) {
            (ComposeValue::List(items), Some(index)) if index < items.len() => {
                items.splice(index..=index, new.root.at("new").items().iter().cloned());
            }
            (_, Some(_)) => return None,
            (_, None) => merge(node, new.root.at("new")),
        }
    }
    let (style, mut text) = (FileStyle::of(text), text.to_owned());
    // An edit sets a few keys, and each other service may need as many to keep its values.
    for _ in 0..=4 * (edits.len() + wanted.at("services").entries().len()) {
        let root = parse(&text).ok()?.root;
        if root.means(&wanted) {
            return Some(text);
        }
        let editor = TextEditor {
            text: &text,
            comments: comments(&text, &root),
            style: &style,
        };
        let (range, new) = editor.mend(&root, &wanted)?;
        text.get(range.clone())?;
        text.replace_range(range, &new);
    }
    None
}

/// Returns a file with comment lines above the key of a service, or at its start if that key does
/// not begin a line.
pub(crate) fn comment_on(text: &str, service: &str, lines: &[&str]) -> Option<String> {
    let root = parse(text).ok()?.root;
    let key = root.at("services").entry(service)?.key_span.range().start;
    let start = line_start(text.get(..key)?);
    let (start, indent) = match &text[start..key] {
        indent if indent.trim().is_empty() => (start, indent),
        _ => (0, ""),
    };
    let line_end = FileStyle::of(text).line_end;
    let lines: String = lines
        .iter()
        .flat_map(|it| [indent, "# ", it, line_end])
        .collect();
    Some([&text[..start], &lines, &text[start..]].concat())
}

fn merge(node: &mut ComposeNode, new: &ComposeNode) {
    match (&mut node.data, &new.data) {
        (ComposeValue::List(items), ComposeValue::List(more)) => items.extend_from_slice(more),
        (ComposeValue::Map(entries), ComposeValue::Map(more)) => {
            for one in more {
                match entries.iter_mut().find(|it| it.key == one.key) {
                    Some(known) => merge(&mut known.value, &one.value),
                    None => entries.push(one.clone()),
                }
            }
        }
        _ => node.clone_from(new),
    }
}

/// Returns where the last line of a text begins.
fn line_start(text: &str) -> usize {
    text.rfind('\n').map_or(0, |it| it + 1)
}

/// The bytes to replace, and their new text.
type Splice = (Range<usize>, String);

struct TextEditor<'t> {
    text: &'t str,
    comments: Vec<Range<usize>>,
    style: &'t FileStyle,
}

impl TextEditor<'_> {
    /// Mends the first difference in a mapping that is written at its own place.
    fn mend(&self, node: &ComposeNode, wanted: &ComposeNode) -> Option<Splice> {
        let Some(entry) = (node.entries().iter()).find(|it| !it.value.means(wanted.at(&it.key)))
        else {
            let new = wanted
                .entries()
                .iter()
                .find(|it| !node.at(&it.key).means(&it.value))?;
            return self.add_entry(node, &new.key, &new.value);
        };
        let (old, empty) = (&entry.value, entry.value.emptied());
        let new = wanted.get(&entry.key).unwrap_or(&empty);
        if !node.span.range().contains(&entry.key_span.range().start) {
            return self.add_entry(node, &entry.key, new);
        }
        let is_alias = old.span.start < entry.key_span.end;
        let inside = match (&old.data, &new.data) {
            (ComposeValue::Map(_), ComposeValue::Map(_)) if !is_alias => self.mend(old, new),
            (ComposeValue::List(_), ComposeValue::List(items)) if !is_alias => {
                self.mend_list(old, items)
            }
            _ => None,
        };
        inside.or_else(|| self.replace_value(node, entry, new))
    }

    fn mend_list(&self, list: &ComposeNode, wanted: &[ComposeNode]) -> Option<Splice> {
        let items = list.items();
        let index = items
            .iter()
            .zip(wanted)
            .take_while(|(a, b)| a.means(b))
            .count();
        let new = wanted.get(index).map(|it| NewYaml::of(it, None, self.text));
        let Some(old) = items.get(index) else {
            return self.append(list, &NewYaml::List(vec![new?]));
        };
        let (range, is_flow) = (self.written(old)?, self.is_flow(list));
        if !list.span.range().contains(&range.start) {
            return None;
        } else if wanted.len() >= items.len() {
            return Some((range, new?.flow(is_flow)));
        }
        let (before, after) = (&self.text[..range.start], &self.text[range.end..]);
        if is_flow {
            return Some(match after.strip_prefix(',') {
                Some(rest) => (
                    range.start..self.text.len() - rest.trim_start_matches(' ').len(),
                    String::new(),
                ),
                None => (
                    before.strip_suffix(", ").unwrap_or(before).len()..range.end,
                    String::new(),
                ),
            });
        }
        // A key without items would be null, which docker refuses in place of a list.
        let (dash, rest) = (before.rfind('-')?, after.trim_start_matches(' '));
        let end = self.text.len() - rest.len();
        Some(match wanted {
            [] => (
                dash..range.end,
                format!(
                    "{:1$}[]",
                    "",
                    self.style.step.saturating_sub(self.style.dash_step)
                ),
            ),
            _ if rest.starts_with('#') => (dash..end, String::new()),
            _ => (before[..dash].trim_end().len()..end, String::new()),
        })
        .map(|(range, new)| (self.after_comment(range.start)..range.end, new))
    }

    fn add_entry(&self, map: &ComposeNode, key: &str, value: &ComposeNode) -> Option<Splice> {
        let new = NewYaml::of(value, map.get(key), self.text);
        self.append(map, &NewYaml::Map(vec![(key.to_owned(), new)]))
    }

    /// Adds the children of `new` to a list or a mapping.
    fn append(&self, node: &ComposeNode, new: &NewYaml) -> Option<Splice> {
        if self.is_flow(node) {
            let end = self.content_end(node.span.range().end.checked_sub(1)?)?;
            let comma = match self.text[..end].chars().next_back()? {
                '[' | '{' => "",
                ',' => " ",
                _ => ", ",
            };
            return Some((end..end, format!("{comma}{}", new.flow_children())));
        }
        let end = self.line_end(self.written(node)?.end);
        Some((end..end, self.style.block(new, self.depth(node)?)))
    }

    fn replace_value(
        &self,
        map: &ComposeNode,
        entry: &ComposeEntry,
        wanted: &ComposeNode,
    ) -> Option<Splice> {
        let (key_end, old) = (entry.key_span.range().end, &entry.value);
        let start = key_end + self.text.get(key_end..)?.find(':')? + 1;
        let is_alias = old.span.start < entry.key_span.end;
        let end = if is_alias {
            let name = start + self.text[start..].find('*')?;
            let is_end = |it: char| it.is_whitespace() || matches!(it, ',' | '}');
            self.text[name..]
                .find(is_end)
                .map_or(self.text.len(), |it| name + it)
        } else {
            self.written(old)?.end.max(start)
        };
        let new = NewYaml::of(wanted, is_alias.then_some(old), self.text);
        if self.is_flow(map) {
            return Some((start..end, format!(" {}", new.flow(true))));
        }
        let (depth, line_end) = (self.depth(map)?, self.line_end(end));
        let value = self.style.after_key(&new, depth);
        let (first, rest) = value.split_at(value.find(['\r', '\n']).unwrap_or(value.len()));
        // The comments in and behind the old value stay: the first on the line of the key, and the
        // others below it.
        let inside = (self.comments.iter()).filter(|it| (start..end).contains(&it.start));
        let kept: Vec<String> = inside
            .map(|it| format!(" {}", &self.text[it.clone()]))
            .chain((end < line_end).then(|| self.text[end..line_end].to_owned()))
            .collect();
        let kept = kept.join(&format!("{}{:depth$}", self.style.line_end, ""));
        Some((start..line_end, [first, &kept, rest].concat()))
    }

    /// Returns where a value begins, behind its anchor and the comments that follow that.
    fn body_start(&self, node: &ComposeNode) -> Option<usize> {
        let mut rest = self.text.get(node.span.range().start..)?;
        while rest.starts_with(['&', '#']) {
            let is_anchor = rest.starts_with('&');
            rest = rest
                .trim_start_matches(|it: char| it != '\n' && !(is_anchor && it.is_whitespace()))
                .trim_start();
        }
        Some(self.text.len() - rest.len())
    }

    fn is_flow(&self, node: &ComposeNode) -> bool {
        self.body_start(node)
            .is_some_and(|it| self.text[it..].starts_with(['[', '{']))
    }

    /// Returns the indentation of the children of a block.
    fn depth(&self, node: &ComposeNode) -> Option<usize> {
        let start = self.body_start(node)?;
        Some(start - line_start(&self.text[..start]))
    }

    /// Returns the bytes of a value. Its span may reach on to the next token.
    fn written(&self, node: &ComposeNode) -> Option<Range<usize>> {
        let Range { start, end } = node.span.range();
        Some(start..self.content_end(end.min(self.text.len()))?.max(start))
    }

    /// Returns the end of the last token before `at`.
    fn content_end(&self, at: usize) -> Option<usize> {
        let mut end = self.text.get(..at)?.trim_end().len();
        for comment in self.comments.iter().rev() {
            if comment.start < end && end <= comment.end {
                end = self.text[..comment.start].trim_end().len();
            }
        }
        Some(end)
    }

    /// Returns `at`, or the end of the comment that has it. So blanks at the end of a comment stay.
    fn after_comment(&self, at: usize) -> usize {
        self.comments
            .iter()
            .find(|it| it.contains(&at))
            .map_or(at, |it| it.end)
    }

    fn line_end(&self, at: usize) -> usize {
        self.text[at..]
            .find(['\r', '\n'])
            .map_or(self.text.len(), |it| at + it)
    }
}
