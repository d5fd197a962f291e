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

/// The splices that are allowed for each edit and each service. An edit sets a few keys, and each
/// other service may need as many to keep its values.
const SPLICES_PER_CHANGE: usize = 4;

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
        apply_edit(&mut wanted, edit)?;
    }

    let style = FileStyle::detect(text);
    let mut text = text.to_owned();
    let splices_max = SPLICES_PER_CHANGE * (edits.len() + wanted.at("services").entries().len());
    for _ in 0..=splices_max {
        let root = parse(&text).ok()?.root;
        if root.is_equivalent_to(&wanted) {
            return Some(text);
        }

        let editor = TextEditor {
            text: &text,
            comments: comments(&text, &root),
            style: &style,
        };
        let splice = editor.next_map_edit(&root, &wanted)?;
        // Give up on a range for which `replace_range` would panic.
        text.get(splice.range.clone())?;
        text.replace_range(splice.range, &splice.text);
    }
    None
}

/// Makes an edit in the parsed tree. Returns `None` if it does not fit there.
fn apply_edit(root: &mut ComposeNode, edit: &TreeEdit<'_>) -> Option<()> {
    let node = edit
        .path
        .iter()
        .try_fold(root, |node, key| node.get_mut(key))?;

    // The parser takes only a mapping, so the value gets a key.
    let wrapped = parse(&format!("new:\n  {}", edit.yaml.replace('\n', "\n  "))).ok()?;
    let new = wrapped.root.at("new");

    match (&mut node.data, edit.removed) {
        (ComposeValue::List(items), Some(index)) if index < items.len() => {
            items.splice(index..=index, new.items().iter().cloned());
        }
        (_, Some(_)) => return None,
        (_, None) => merge(node, new),
    }
    Some(())
}

/// Returns a file with comment lines above the key of a service, or at its start if that key does
/// not begin a line.
pub(crate) fn comment_on(text: &str, service: &str, lines: &[&str]) -> Option<String> {
    let root = parse(text).ok()?.root;
    let key_start = root.at("services").entry(service)?.key_span.range().start;
    let start = line_start(text.get(..key_start)?);
    let (start, indent) = match &text[start..key_start] {
        indent if indent.trim().is_empty() => (start, indent),
        _ => (0, ""),
    };

    let line_end = FileStyle::detect(text).line_end;
    let lines: String = lines
        .iter()
        .flat_map(|line| [indent, "# ", line, line_end])
        .collect();
    Some([&text[..start], &lines, &text[start..]].concat())
}

fn merge(node: &mut ComposeNode, new: &ComposeNode) {
    match (&mut node.data, &new.data) {
        (ComposeValue::List(items), ComposeValue::List(added)) => items.extend_from_slice(added),
        (ComposeValue::Map(entries), ComposeValue::Map(added)) => {
            for entry in added {
                match entries.iter_mut().find(|it| it.key == entry.key) {
                    Some(existing) => merge(&mut existing.value, &entry.value),
                    None => entries.push(entry.clone()),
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

/// Whether the value of an entry is an alias. An alias has the location of its anchor, which comes
/// earlier in the file.
fn is_alias(entry: &ComposeEntry) -> bool {
    entry.value.span.start < entry.key_span.end
}

/// The bytes to replace, and their new text.
struct Splice {
    range: Range<usize>,
    text: String,
}

impl Splice {
    fn replace(range: Range<usize>, text: String) -> Self {
        Self { range, text }
    }

    fn insert(at: usize, text: String) -> Self {
        Self::replace(at..at, text)
    }

    fn delete(range: Range<usize>) -> Self {
        Self::replace(range, String::new())
    }
}

struct TextEditor<'t> {
    text: &'t str,
    comments: Vec<Range<usize>>,
    style: &'t FileStyle,
}

impl TextEditor<'_> {
    /// Returns the text edit that removes the first difference between a mapping and `wanted`.
    /// `node` must not be an alias. `None` if they are equal, or if no edit is found.
    fn next_map_edit(&self, node: &ComposeNode, wanted: &ComposeNode) -> Option<Splice> {
        let changed = node
            .entries()
            .iter()
            .find(|entry| !entry.value.is_equivalent_to(wanted.at(&entry.key)));
        let Some(entry) = changed else {
            let missing = wanted
                .entries()
                .iter()
                .find(|entry| !node.at(&entry.key).is_equivalent_to(&entry.value))?;
            return self.add_entry(node, &missing.key, &missing.value);
        };

        let old = &entry.value;
        // A key that is not wanted is emptied instead of removed.
        let empty = old.emptied();
        let new = wanted.get(&entry.key).unwrap_or(&empty);

        // An entry that `<<` brings in is written elsewhere, so it is overridden here.
        let is_merged_in = !node.span.range().contains(&entry.key_span.range().start);
        if is_merged_in {
            return self.add_entry(node, &entry.key, new);
        }

        // An edit inside the value keeps more of the text than replacing it does.
        let inside = match (&old.data, &new.data) {
            _ if is_alias(entry) => None,
            (ComposeValue::Map(_), ComposeValue::Map(_)) => self.next_map_edit(old, new),
            (ComposeValue::List(_), ComposeValue::List(items)) => self.next_list_edit(old, items),
            _ => None,
        };
        inside.or_else(|| self.replace_value(node, entry, new))
    }

    /// Returns the text edit that adds, replaces or removes the first item in which a list differs
    /// from `wanted`. `None` if that item cannot be edited in place.
    fn next_list_edit(&self, list: &ComposeNode, wanted: &[ComposeNode]) -> Option<Splice> {
        let items = list.items();
        let index = items
            .iter()
            .zip(wanted)
            .take_while(|(a, b)| a.is_equivalent_to(b))
            .count();
        let new_item = || Some(NewYaml::new(wanted.get(index)?, None, self.text));
        let Some(old) = items.get(index) else {
            return self.append(list, &NewYaml::List(vec![new_item()?]));
        };

        let range = self.written_range(old)?;
        // An alias has the location of its anchor.
        let is_written_elsewhere = !list.span.range().contains(&range.start);
        if is_written_elsewhere {
            return None;
        }

        let is_flow = self.is_flow(list);
        let has_extra_items = items.len() > wanted.len();
        if has_extra_items {
            return if is_flow {
                Some(self.remove_flow_item(range))
            } else if wanted.is_empty() {
                self.empty_block_list(range)
            } else {
                self.remove_block_item(range)
            };
        }

        let text = if is_flow {
            new_item()?.flow_in_brackets()
        } else {
            new_item()?.flow()
        };
        Some(Splice::replace(range, text))
    }

    /// Removes an item in brackets with the comma after it, or else the one before it.
    fn remove_flow_item(&self, item: Range<usize>) -> Splice {
        if let Some(after_comma) = self.text[item.end..].strip_prefix(',') {
            let end = self.text.len() - after_comma.trim_start_matches(' ').len();
            return Splice::delete(item.start..end);
        }

        let before = &self.text[..item.start];
        let start = before.strip_suffix(", ").unwrap_or(before).len();
        Splice::delete(start..item.end)
    }

    /// Replaces an item and its dash with `[]`. A key without items would be null, which docker
    /// refuses in place of a list.
    fn empty_block_list(&self, item: Range<usize>) -> Option<Splice> {
        let dash = self.text[..item.start].rfind('-')?;
        let indent = self.style.step.saturating_sub(self.style.dash_step);
        let brackets = format!("{:indent$}[]", "");
        Some(Splice::replace(
            self.after_comment(dash)..item.end,
            brackets,
        ))
    }

    /// Removes an item with its dash, and also its line unless a comment follows there.
    fn remove_block_item(&self, item: Range<usize>) -> Option<Splice> {
        let dash = self.text[..item.start].rfind('-')?;
        let after = self.text[item.end..].trim_start_matches(' ');
        let start = if after.starts_with('#') {
            dash
        } else {
            self.text[..dash].trim_end().len()
        };
        let end = self.text.len() - after.len();
        Some(Splice::delete(self.after_comment(start)..end))
    }

    fn add_entry(&self, map: &ComposeNode, key: &str, value: &ComposeNode) -> Option<Splice> {
        let new = NewYaml::new(value, map.get(key), self.text);
        self.append(map, &NewYaml::Map(vec![(key.to_owned(), new)]))
    }

    /// Adds the children of `new` to a list or a mapping.
    fn append(&self, node: &ComposeNode, new: &NewYaml) -> Option<Splice> {
        if self.is_flow(node) {
            let closing_bracket = node.span.range().end.checked_sub(1)?;
            let end = self.content_end(closing_bracket)?;
            let comma = match self.text[..end].chars().next_back()? {
                '[' | '{' => "",
                ',' => " ",
                _ => ", ",
            };
            return Some(Splice::insert(
                end,
                format!("{comma}{}", new.flow_children()),
            ));
        }

        let end = self.line_end(self.written_range(node)?.end);
        Some(Splice::insert(
            end,
            self.style.block(new, self.depth(node)?),
        ))
    }

    /// Replaces everything after the colon of an entry of `map`, except for comments.
    fn replace_value(
        &self,
        map: &ComposeNode,
        entry: &ComposeEntry,
        wanted: &ComposeNode,
    ) -> Option<Splice> {
        let old = &entry.value;
        let key_end = entry.key_span.range().end;
        let start = key_end + self.text.get(key_end..)?.find(':')? + 1;
        let end = if is_alias(entry) {
            self.alias_end(start)?
        } else {
            self.written_range(old)?.end.max(start)
        };

        let new = NewYaml::new(wanted, is_alias(entry).then_some(old), self.text);
        if self.is_flow(map) {
            let value = format!(" {}", new.flow_in_brackets());
            return Some(Splice::replace(start..end, value));
        }

        let depth = self.depth(map)?;
        let value = self.style.after_key(&new, depth);
        let (first_line, later_lines) =
            value.split_at(value.find(['\r', '\n']).unwrap_or(value.len()));
        let comments = self.kept_comments(start..end, depth);
        let text = [first_line, &comments, later_lines].concat();
        Some(Splice::replace(start..self.line_end(end), text))
    }

    /// Returns the end of the first `*name` after `start`.
    fn alias_end(&self, start: usize) -> Option<usize> {
        let star = start + self.text[start..].find('*')?;
        let length = self.text[star..].find(|c: char| c.is_whitespace() || matches!(c, ',' | '}'));
        Some(length.map_or(self.text.len(), |length| star + length))
    }

    /// Returns the comments in and behind a value that is replaced: the first for the line of the
    /// key, and the others on lines below it.
    fn kept_comments(&self, value: Range<usize>, depth: usize) -> String {
        let mut kept: Vec<String> = self
            .comments
            .iter()
            .filter(|comment| value.contains(&comment.start))
            .map(|comment| format!(" {}", &self.text[comment.clone()]))
            .collect();

        let line_end = self.line_end(value.end);
        if value.end < line_end {
            kept.push(self.text[value.end..line_end].to_owned());
        }
        kept.join(&format!("{}{:depth$}", self.style.line_end, ""))
    }

    /// Returns where a value begins, behind its anchor and the comments that follow that.
    fn body_start(&self, node: &ComposeNode) -> Option<usize> {
        let mut unread = self.text.get(node.span.range().start..)?;
        while unread.starts_with(['&', '#']) {
            let end = if unread.starts_with('&') {
                unread.find(char::is_whitespace)
            } else {
                unread.find('\n')
            };
            unread = unread[end.unwrap_or(unread.len())..].trim_start();
        }
        Some(self.text.len() - unread.len())
    }

    /// Whether a list or a mapping is written in brackets.
    fn is_flow(&self, node: &ComposeNode) -> bool {
        self.body_start(node)
            .is_some_and(|start| self.text[start..].starts_with(['[', '{']))
    }

    /// Returns the indentation of the children of a block.
    fn depth(&self, node: &ComposeNode) -> Option<usize> {
        let start = self.body_start(node)?;
        Some(start - line_start(&self.text[..start]))
    }

    /// Returns the bytes of a value. Its span may reach on to the next token.
    fn written_range(&self, node: &ComposeNode) -> Option<Range<usize>> {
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
            .find(|comment| comment.contains(&at))
            .map_or(at, |comment| comment.end)
    }

    fn line_end(&self, at: usize) -> usize {
        self.text[at..]
            .find(['\r', '\n'])
            .map_or(self.text.len(), |length| at + length)
    }
}
