//! Overrides a value in the tree.
//!
//! Values are addressed by paths such as `cluster.workers`, `traffic.0.rate` or
//! `traffic.people.rate`: keys, and list elements by index or `name`. New values get a position
//! after the end of the text, so that all other positions stay valid.

use super::scalar::ScalarStyle;
use super::tree::{MapEntry, NodeId, NodeRef, YamlDocument, YamlKind, YamlNode};
use crate::base::diagnostic::{nearest, quoted_list};

/// Why a path cannot be followed, and what to write instead.
type MessageAndHint = (String, String);

impl YamlDocument<'_> {
    /// Sets the value at a path, adding missing keys. The error consists of a message and a hint.
    pub(crate) fn put(
        &mut self,
        path: &str,
        value: &str,
        is_text: bool,
    ) -> Result<(), (String, String)> {
        let scalar = plain_scalar(value, is_text);
        self.root = self.with_value(self.root, "", path, scalar)?;
        Ok(())
    }

    /// Adds an empty key to a top-level section, so that a path finds the key even if it has dots.
    pub(crate) fn add_key(&mut self, section: &str, key: &str) -> Result<(), MessageAndHint> {
        let YamlKind::Map(sections) = &self.nodes[self.root as usize].kind else {
            return Ok(());
        };
        let content = sections
            .iter()
            .find(|entry| self.node(entry.key).text() == Some(section))
            .filter(|entry| !self.node(entry.value).is_null())
            .map(|entry| &self.nodes[entry.value as usize].kind);
        let mut entries = match content {
            None => Vec::new(),
            Some(YamlKind::Map(entries)) => entries.clone(),
            // Decoding reports a section of the wrong kind.
            Some(_) => return Ok(()),
        };

        let has_key = entries
            .iter()
            .any(|entry| self.node(entry.key).text() == Some(key));
        if !has_key {
            entries.push(self.empty_entry(key));
        }
        self.root = self.with_value(self.root, "", section, YamlKind::Map(entries))?;
        Ok(())
    }

    fn empty_entry(&mut self, key: &str) -> MapEntry {
        MapEntry {
            key: self.add(plain_scalar(key, true), None),
            value: self.add(plain_scalar("", false), None),
        }
    }

    /// Returns a copy of a node with `value` at `path` below it. The original is kept because
    /// aliases may refer to it. `node_path` leads from the root to the node, for error messages.
    fn with_value(
        &mut self,
        node: NodeId,
        node_path: &str,
        path: &str,
        value: YamlKind,
    ) -> Result<NodeId, MessageAndHint> {
        if path.is_empty() {
            return Ok(self.add(value, None));
        }
        if self.node(node).is_null() {
            let new_map = self.map_with_value(Vec::new(), node_path, path, value)?;
            return Ok(self.add(new_map, None));
        }

        let changed = match self.nodes[node as usize].kind.clone() {
            YamlKind::Scalar { value: text, .. } => {
                let message = format!("`{node_path}` is `{text}`, which has nothing inside");
                return Err((message, format!("vary `{node_path}` itself")));
            }
            YamlKind::Map(entries) => self.map_with_value(entries, node_path, path, value)?,
            YamlKind::List(elements) => self.list_with_value(elements, node_path, path, value)?,
        };
        Ok(self.add(changed, Some(node)))
    }

    /// Sets a value below the entry that `path` starts with. A missing entry is added.
    fn map_with_value(
        &mut self,
        mut entries: Vec<MapEntry>,
        map_path: &str,
        path: &str,
        value: YamlKind,
    ) -> Result<YamlKind, MessageAndHint> {
        let (index, inner_path) = match self.entry_for_path(&entries, path) {
            Some(existing) => existing,
            None => {
                let (key, inner_path) = first_key(path);
                entries.push(self.empty_entry(key));
                (entries.len() - 1, inner_path)
            }
        };

        let key = path[..path.len() - inner_path.len()].trim_end_matches('.');
        let entry = &mut entries[index];
        entry.value = self.with_value(entry.value, &join_path(map_path, key), inner_path, value)?;
        Ok(YamlKind::Map(entries))
    }

    /// Returns the index of the entry that `path` starts with, and the path below it. Keys such as
    /// image names can contain dots, so the longest key that matches counts.
    fn entry_for_path<'p>(&self, entries: &[MapEntry], path: &'p str) -> Option<(usize, &'p str)> {
        entries
            .iter()
            .enumerate()
            .filter_map(|(index, entry)| {
                let key = self.node(entry.key).text().unwrap_or_default();
                Some((index, strip_key(path, key)?))
            })
            .min_by_key(|(_, inner_path)| inner_path.len())
    }

    /// Sets a value below the element whose `name` or index `path` starts with.
    fn list_with_value(
        &mut self,
        mut elements: Vec<NodeId>,
        list_path: &str,
        path: &str,
        value: YamlKind,
    ) -> Result<YamlKind, MessageAndHint> {
        let first_match = elements.iter().enumerate().find_map(|(index, &element)| {
            let inner_path = self
                .element_name(element)
                .and_then(|name| strip_key(path, name))
                .or_else(|| strip_key(path, &index.to_string()))?;
            Some((index, inner_path))
        });
        let Some((index, inner_path)) = first_match else {
            return Err(self.missing_element_error(list_path, path, &elements));
        };

        let element_path = join_path(list_path, &index.to_string());
        elements[index] = self.with_value(elements[index], &element_path, inner_path, value)?;
        Ok(YamlKind::List(elements))
    }

    fn element_name(&self, element: NodeId) -> Option<&str> {
        self.node(element).get("name").and_then(NodeRef::text)
    }

    fn missing_element_error(
        &self,
        list_path: &str,
        path: &str,
        elements: &[NodeId],
    ) -> MessageAndHint {
        let wanted = path.split('.').next().unwrap_or_default();
        let indices: Vec<String> = (0..elements.len()).map(|index| index.to_string()).collect();
        let valid_keys: Vec<&str> = elements
            .iter()
            .zip(&indices)
            .map(|(&element, index)| self.element_name(element).unwrap_or(index))
            .collect();

        let message = format!("there is no `{wanted}` in the list `{list_path}`");
        let hint = match nearest(wanted, valid_keys.iter().copied()) {
            Some(similar) => format!("did you mean `{list_path}.{similar}`?"),
            None => format!("after `{list_path}.` comes {}", quoted_list(valid_keys)),
        };
        (message, hint)
    }

    /// Adds a node; a copy keeps the position of the original.
    fn add(&mut self, kind: YamlKind, copy_of: Option<NodeId>) -> NodeId {
        let end = u32::try_from(self.source.text().len()).unwrap_or(u32::MAX);
        let range = match copy_of {
            Some(original) => self.nodes[original as usize].range.clone(),
            None => end..end,
        };

        let id = NodeId::try_from(self.nodes.len()).unwrap_or(NodeId::MAX);
        // Weight and height are only needed while parsing.
        self.nodes.push(YamlNode {
            range,
            kind,
            weight: 1,
            height: 0,
            dropped: false,
        });
        id
    }
}

/// An unquoted scalar. With `is_text`, it is never read as a number, a boolean or null.
fn plain_scalar(value: &str, is_text: bool) -> YamlKind {
    YamlKind::Scalar {
        value: value.to_owned(),
        style: ScalarStyle::Plain,
        is_text,
    }
}

/// Splits off the first key of a path, for keys that are not in the tree: it ends at a dot that is
/// not followed by a digit, because image names contain versions (`nginx:1.27`).
pub(crate) fn first_key(path: &str) -> (&str, &str) {
    let mut dots = path.match_indices('.').map(|(at, _)| at);
    let is_end = |at: &usize| !path[at + 1..].starts_with(|it: char| it.is_ascii_digit());
    match dots.find(is_end) {
        Some(at) => (&path[..at], &path[at + 1..]),
        None => (path, ""),
    }
}

/// The rest of a path after its first key, if that is `key`.
fn strip_key<'p>(path: &'p str, key: &str) -> Option<&'p str> {
    if key.is_empty() {
        return None;
    }
    let after_key = path.strip_prefix(key)?;
    if after_key.is_empty() {
        return Some(after_key);
    }
    after_key.strip_prefix('.').filter(|it| !it.is_empty())
}

fn join_path(parent: &str, key: &str) -> String {
    if parent.is_empty() {
        key.to_owned()
    } else {
        format!("{parent}.{key}")
    }
}
