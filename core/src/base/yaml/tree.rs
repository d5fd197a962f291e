//! The document tree: nodes in an arena, with positions.

use std::ops::Range;

use super::scalar::ScalarStyle;
use crate::base::collections::Outlined;
use crate::base::diagnostic::{SourceText, Span};

/// The index of a node in the arena.
pub(super) type NodeId = u32;

/// A parsed YAML document.
#[derive(Clone, Debug)]
pub(crate) struct YamlDocument<'a> {
    pub(super) source: SourceText<'a>,
    pub(super) nodes: Vec<YamlNode>,
    pub(super) root: NodeId,
}

#[derive(Clone, Debug)]
pub(super) struct YamlNode {
    /// The byte range in the text.
    pub(super) range: Range<u32>,
    pub(super) kind: YamlKind,
    /// The number of nodes in this subtree, with aliases expanded.
    pub(super) weight: u32,
    /// The height of this subtree, with aliases expanded.
    pub(super) height: u16,
    /// Whether the node was reported as invalid, which hides it from readers of the tree.
    pub(super) dropped: bool,
}

#[derive(Clone, Debug)]
pub(super) enum YamlKind {
    Scalar {
        value: String,
        style: ScalarStyle,
        /// Whether a tag marks it as text.
        is_text: bool,
    },
    List(Vec<NodeId>),
    Map(Vec<MapEntry>),
}

#[derive(Clone, Copy, Debug)]
pub(super) struct MapEntry {
    pub(super) key: NodeId,
    pub(super) value: NodeId,
}

impl<'a> YamlDocument<'a> {
    /// The root node.
    pub(crate) fn root(&self) -> NodeRef<'_> {
        self.node(self.root)
    }

    /// The source text.
    pub(crate) const fn source(&self) -> &SourceText<'a> {
        &self.source
    }

    pub(super) fn node(&self, id: NodeId) -> NodeRef<'_> {
        NodeRef { document: self, id }
    }
}

/// A reference to a node.
#[derive(Clone, Copy, Debug)]
pub(crate) struct NodeRef<'a> {
    pub(super) document: &'a YamlDocument<'a>,
    pub(super) id: NodeId,
}

impl<'a> NodeRef<'a> {
    pub(super) fn node(self) -> &'a YamlNode {
        &self.document.nodes[self.id as usize]
    }

    pub(super) fn is_dropped(self) -> bool {
        self.node().dropped
    }

    /// The position of the node.
    pub(crate) fn span(self) -> Span {
        let range = &self.node().range;
        self.document
            .source
            .span(range.start as usize..range.end as usize)
    }

    /// The text of a scalar.
    pub(crate) fn text(self) -> Option<&'a str> {
        match &self.node().kind {
            YamlKind::Scalar { value, .. } => Some(value),
            _ => None,
        }
    }

    pub(super) fn is_list(self) -> bool {
        matches!(self.node().kind, YamlKind::List(_))
    }

    pub(crate) fn is_map(self) -> bool {
        matches!(self.node().kind, YamlKind::Map(_))
    }

    /// The valid elements of a list.
    pub(crate) fn elements(self) -> impl Iterator<Item = NodeRef<'a>> + use<'a> {
        self.numbered_elements().map(|(_, node)| node)
    }

    /// The valid elements of a list with their original indices.
    pub(super) fn numbered_elements(self) -> impl Iterator<Item = (u32, NodeRef<'a>)> + use<'a> {
        let ids = match &self.node().kind {
            YamlKind::List(ids) => ids.as_slice(),
            _ => &[],
        };
        let elements = (0..)
            .zip(ids)
            .map(move |(index, &id)| (index, self.document.node(id)))
            .filter(|(_, node)| !node.is_dropped());
        Outlined(elements)
    }

    /// The valid entries of a mapping, in order.
    pub(crate) fn entries(self) -> impl Iterator<Item = (NodeRef<'a>, NodeRef<'a>)> + use<'a> {
        let entries = match &self.node().kind {
            YamlKind::Map(entries) => entries.as_slice(),
            _ => &[],
        };
        let valid_entries = entries
            .iter()
            .map(move |entry| {
                (
                    self.document.node(entry.key),
                    self.document.node(entry.value),
                )
            })
            .filter(|(_, value)| !value.is_dropped());
        Outlined(valid_entries)
    }

    /// Whether an entry of this mapping was dropped as invalid.
    pub(crate) fn has_dropped_entries(self) -> bool {
        match &self.node().kind {
            YamlKind::Map(entries) => entries
                .iter()
                .any(|entry| self.document.node(entry.value).is_dropped()),
            _ => false,
        }
    }

    /// Whether anything in this subtree was dropped as invalid.
    pub(crate) fn has_dropped_below(self) -> bool {
        let is_or_has_dropped = |id: NodeId| {
            let child = self.document.node(id);
            child.is_dropped() || child.has_dropped_below()
        };
        match &self.node().kind {
            YamlKind::Scalar { .. } => false,
            YamlKind::List(ids) => ids.iter().any(|&id| is_or_has_dropped(id)),
            YamlKind::Map(entries) => entries.iter().any(|entry| is_or_has_dropped(entry.value)),
        }
    }

    /// Whether the value of this key was dropped as invalid.
    pub(crate) fn has_dropped(self, key: &str) -> bool {
        match &self.node().kind {
            YamlKind::Map(entries) => entries.iter().any(|entry| {
                self.document.node(entry.value).is_dropped()
                    && self.document.node(entry.key).text() == Some(key)
            }),
            _ => false,
        }
    }

    /// The start of the node: the first key of a mapping. For messages about nodes with many lines.
    pub(crate) fn head_span(self) -> Span {
        match &self.node().kind {
            YamlKind::Map(entries) if !entries.is_empty() => {
                self.document.node(entries[0].key).span()
            }
            _ => self.span(),
        }
    }

    /// The value of a key.
    pub(crate) fn get(self, key: &str) -> Option<Self> {
        self.entry(key).map(|(_, value)| value)
    }

    /// A key with its value.
    pub(crate) fn entry(self, key: &str) -> Option<(Self, Self)> {
        self.entries().find(|(name, _)| name.text() == Some(key))
    }

    /// The position of a key, or of the mapping if the key is missing.
    pub(crate) fn key_span(self, key: &str) -> Span {
        self.entry(key)
            .map_or_else(|| self.span(), |(name, _)| name.span())
    }

    /// The position of a key's value, or of the mapping if the key is missing.
    pub(crate) fn value_span(self, key: &str) -> Span {
        self.get(key).unwrap_or(self).span()
    }
}
