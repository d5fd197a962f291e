//! Builds the tree from parser events: checks keys, resolves aliases and merge keys.

use std::ops::Range;

use saphyr_parser::{Event, Parser, ScalarStyle as EventStyle, Span as EventSpan, Tag};

use super::scalar::ScalarStyle;
use super::tree::{MapEntry, NodeId, YamlDocument, YamlKind, YamlNode};
use crate::base::collections::{BTreeMap, BTreeSet, CollectTree as _, FlatMap};
use crate::base::diagnostic::{Code, Diagnostic, Diagnostics, SourceText, Span};

/// Limits on the size of a document.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Limits {
    /// Size in bytes.
    pub bytes: u32,
    /// Nesting depth of mappings and lists.
    pub depth: u16,
    /// Number of keys and values, with each alias counted in full.
    pub nodes: u32,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            bytes: 4 << 20,
            depth: 64,
            nodes: 2_000_000,
        }
    }
}

impl<'a> YamlDocument<'a> {
    /// Parses a text with the default limits.
    pub(crate) fn parse(text: &'a str) -> Result<Self, Diagnostics> {
        Self::parse_within(text, Limits::default())
    }

    /// Parses a text. All duplicate keys are reported, but a syntax error ends the parsing.
    pub(crate) fn parse_within(text: &'a str, limits: Limits) -> Result<Self, Diagnostics> {
        let source = SourceText::new(text);
        if text.len() > limits.bytes as usize {
            let message = format!(
                "the file has {} bytes; the maximum is {}",
                text.len(),
                limits.bytes
            );
            return Err(Diagnostic::new(Code::Limit, source.span(0..0), message).into());
        }

        let mut builder = TreeBuilder::new(source, limits);
        if let Err(diagnostic) = builder.read_events(text) {
            builder.diagnostics.push(*diagnostic);
        }
        if builder.diagnostics.has_errors() {
            return Err(builder.diagnostics);
        }

        let Some(root) = builder.root else {
            let span = builder.source.span(0..0);
            return Err(Diagnostic::new(Code::Empty, span, "the file is empty").into());
        };
        Ok(Self {
            source: builder.source,
            nodes: builder.nodes,
            root,
        })
    }
}

type BuildResult<T> = Result<T, Box<Diagnostic>>;

/// The anchor ID that the parser gives a node without an anchor.
const NO_ANCHOR: usize = 0;

struct TreeBuilder<'a> {
    source: SourceText<'a>,
    bytes: ByteIndex,
    limits: Limits,
    nodes: Vec<YamlNode>,
    /// Lists and mappings that are not closed yet.
    open: Vec<OpenCollection>,
    anchors: FlatMap<usize, NodeId>,
    /// Number of entries visited for merge keys.
    merged_count: u32,
    root: Option<NodeId>,
    diagnostics: Diagnostics,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum CollectionKind {
    List,
    Map,
}

struct OpenCollection {
    kind: CollectionKind,
    start: u32,
    anchor: usize,
    /// Elements, or alternating keys and values.
    children: Vec<NodeId>,
}

/// The weight and height of a [`YamlNode`], which count towards the [`Limits`].
struct SubtreeSize {
    weight: u32,
    height: u16,
}

/// What the `<<` keys of a mapping bring in.
struct MergedEntries {
    entries: Vec<MapEntry>,
    /// The number of entries in the sources, including those that were overridden.
    visited_count: u32,
}

impl<'a> TreeBuilder<'a> {
    fn new(source: SourceText<'a>, limits: Limits) -> Self {
        Self {
            bytes: ByteIndex::new(source.text()),
            source,
            limits,
            nodes: Vec::new(),
            open: Vec::new(),
            anchors: FlatMap::new(),
            merged_count: 0,
            root: None,
            diagnostics: Diagnostics::new(),
        }
    }

    /// Builds the tree of a text. Duplicate keys go to `diagnostics`, and any other error ends the
    /// parsing.
    fn read_events(&mut self, text: &str) -> BuildResult<()> {
        let mut documents = 0;
        for event in Parser::new_from_str(text) {
            let (event, span) = event.map_err(|error| {
                let at = self.bytes.offset(error.marker().index());
                Box::new(syntax_error(&self.source, at, error.info()))
            })?;
            let range = self.range(span);

            match event {
                Event::DocumentStart(_) => {
                    documents += 1;
                    if documents > 1 {
                        let message = "a second document starts here, but only one is supported";
                        return self.refuse(range, message);
                    }
                }
                Event::Scalar(value, style, anchor, tag) => {
                    self.add_scalar(&value, style, anchor, tag.as_deref(), range)?;
                }
                Event::SequenceStart(anchor, tag) => {
                    self.open_collection(CollectionKind::List, anchor, tag.as_deref(), range)?;
                }
                Event::MappingStart(anchor, tag) => {
                    self.open_collection(CollectionKind::Map, anchor, tag.as_deref(), range)?;
                }
                Event::SequenceEnd | Event::MappingEnd => self.close_collection(range.end)?,
                Event::Alias(anchor) => {
                    // An anchor is only registered when its node is complete.
                    let Some(&target) = self.anchors.get(&anchor) else {
                        let message = "this alias refers to a value that contains it";
                        return self.refuse(range, message);
                    };
                    self.attach(target, range)?;
                }
                Event::Nothing | Event::StreamStart | Event::StreamEnd | Event::DocumentEnd => {}
            }
        }
        Ok(())
    }

    fn range(&self, span: EventSpan) -> Range<u32> {
        let start = self.bytes.offset(span.start.index());
        let end = self.bytes.offset(span.end.index());
        to_u32(start)..to_u32(end.max(start))
    }

    fn span(&self, range: &Range<u32>) -> Span {
        self.source.span(range.start as usize..range.end as usize)
    }

    fn diagnostic(&self, code: Code, range: &Range<u32>, message: impl Into<String>) -> Diagnostic {
        Diagnostic::new(code, self.span(range), message)
    }

    fn refuse<T>(&self, range: Range<u32>, message: impl Into<String>) -> BuildResult<T> {
        let diagnostic = self.diagnostic(Code::RefusedYaml, &range, message);
        Err(Box::new(diagnostic))
    }

    fn add_scalar(
        &mut self,
        value: &str,
        style: EventStyle,
        anchor: usize,
        tag: Option<&Tag>,
        range: Range<u32>,
    ) -> BuildResult<()> {
        self.check_tag(tag, &range)?;

        let style = match style {
            EventStyle::Plain => ScalarStyle::Plain,
            EventStyle::SingleQuoted => ScalarStyle::SingleQuoted,
            EventStyle::DoubleQuoted => ScalarStyle::DoubleQuoted,
            EventStyle::Literal => ScalarStyle::Literal,
            EventStyle::Folded => ScalarStyle::Folded,
        };
        let kind = YamlKind::Scalar {
            value: value.to_owned(),
            style,
            is_text: tag.is_some_and(|tag| tag.suffix == "str"),
        };
        self.add_node(kind, range, anchor)
    }

    /// Rejects application-specific tags.
    fn check_tag(&self, tag: Option<&Tag>, range: &Range<u32>) -> BuildResult<()> {
        if let Some(tag) = tag
            && !tag.is_yaml_core_schema()
        {
            let message = format!("the tag `{tag}` is not supported; remove it");
            return self.refuse(range.clone(), message);
        }
        Ok(())
    }

    fn open_collection(
        &mut self,
        kind: CollectionKind,
        anchor: usize,
        tag: Option<&Tag>,
        range: Range<u32>,
    ) -> BuildResult<()> {
        self.check_tag(tag, &range)?;
        if self.open.len() >= usize::from(self.limits.depth) {
            return self.too_deep(&range);
        }

        self.open.push(OpenCollection {
            kind,
            start: range.start,
            anchor,
            children: Vec::new(),
        });
        Ok(())
    }

    fn too_deep<T>(&self, range: &Range<u32>) -> BuildResult<T> {
        let depth = self.limits.depth;
        let message = format!("lists and mappings are nested more than {depth} deep");
        Err(Box::new(self.diagnostic(Code::Limit, range, message)))
    }

    fn too_many<T>(&self, range: &Range<u32>) -> BuildResult<T> {
        let nodes = self.limits.nodes;
        let message = format!("the file contains more than {nodes} values, counting aliases");
        Err(Box::new(self.diagnostic(Code::Limit, range, message)))
    }

    fn close_collection(&mut self, end: u32) -> BuildResult<()> {
        let Some(open) = self.open.pop() else {
            return Ok(());
        };
        let range = open.start..end.max(open.start);
        let kind = match open.kind {
            CollectionKind::Map => self.build_mapping(&open.children)?,
            CollectionKind::List => YamlKind::List(open.children),
        };
        self.add_node(kind, range, open.anchor)
    }

    fn subtree_size(&self, kind: &YamlKind) -> SubtreeSize {
        let children: Vec<NodeId> = match kind {
            YamlKind::Scalar { .. } => {
                return SubtreeSize {
                    weight: 1,
                    height: 0,
                };
            }
            YamlKind::List(ids) => ids.clone(),
            YamlKind::Map(entries) => entries.iter().flat_map(|it| [it.key, it.value]).collect(),
        };

        let mut size = SubtreeSize {
            weight: 1,
            height: 1,
        };
        for id in children {
            let child = &self.nodes[id as usize];
            size.weight = size.weight.saturating_add(child.weight);
            size.height = size.height.max(child.height + 1);
        }
        size
    }

    /// Adds a complete node to the tree, unless it exceeds a limit.
    fn add_node(&mut self, kind: YamlKind, range: Range<u32>, anchor: usize) -> BuildResult<()> {
        let SubtreeSize { weight, height } = self.subtree_size(&kind);
        if weight > self.limits.nodes || self.nodes.len() >= self.limits.nodes as usize {
            return self.too_many(&range);
        }
        if height > self.limits.depth {
            return self.too_deep(&range);
        }

        let id = to_u32(self.nodes.len());
        self.nodes.push(YamlNode {
            range: range.clone(),
            kind,
            weight,
            height,
            dropped: false,
        });
        if anchor != NO_ANCHOR {
            self.anchors.insert(anchor, id);
        }
        self.attach(id, range)
    }

    /// Makes a node the next child of the innermost open collection, or else the root.
    fn attach(&mut self, id: NodeId, range: Range<u32>) -> BuildResult<()> {
        let Some(open) = self.open.last_mut() else {
            self.root = Some(id);
            return Ok(());
        };
        open.children.push(id);

        // Keys are checked here, so that an error in an alias is reported at the alias.
        let is_key = open.kind == CollectionKind::Map && open.children.len() % 2 == 1;
        if is_key && !matches!(self.nodes[id as usize].kind, YamlKind::Scalar { .. }) {
            return self.refuse(range, "a key must be plain text");
        }
        Ok(())
    }

    /// Builds a mapping from alternating keys and values. Reports duplicate keys and resolves `<<`.
    fn build_mapping(&mut self, children: &[NodeId]) -> BuildResult<YamlKind> {
        let mut entries = Vec::with_capacity(children.len() / 2);
        let mut keys_by_name: BTreeMap<&str, NodeId> = BTreeMap::new();
        let mut merge_sources = Vec::new();
        let mut duplicates = Vec::new();

        let (pairs, _) = children.as_chunks::<2>();
        for &[key, value] in pairs {
            let YamlKind::Scalar {
                value: name, style, ..
            } = &self.nodes[key as usize].kind
            else {
                // `attach` has refused every other kind of key.
                continue;
            };
            if name == "<<" && *style == ScalarStyle::Plain {
                merge_sources.push(value);
            } else if let Some(&first) = keys_by_name.get(name.as_str()) {
                duplicates.push(self.duplicate_key_error(name, first, key));
            } else {
                keys_by_name.insert(name, key);
                entries.push(MapEntry { key, value });
            }
        }

        let names = keys_by_name.into_keys().collect_tree();
        let merged = self.merged_entries(&merge_sources, names)?;
        entries.extend(merged.entries);
        self.merged_count = self.merged_count.saturating_add(merged.visited_count);
        self.diagnostics.extend(duplicates);
        Ok(YamlKind::Map(entries))
    }

    fn duplicate_key_error(&self, name: &str, first: NodeId, second: NodeId) -> Diagnostic {
        let first_span = self.span(&self.nodes[first as usize].range);
        let second_range = &self.nodes[second as usize].range;
        let message = format!("the key `{name}` is given twice");
        self.diagnostic(Code::DuplicateKey, second_range, message)
            .note_at(first_span, "the first one is here")
    }

    /// Resolves the values of `<<` keys. The mapping's own `names` take precedence, then earlier
    /// sources.
    fn merged_entries<'n>(
        &'n self,
        sources: &[NodeId],
        mut names: BTreeSet<&'n str>,
    ) -> BuildResult<MergedEntries> {
        let mappings = sources
            .iter()
            .flat_map(|source| match &self.nodes[*source as usize].kind {
                YamlKind::List(ids) => ids.as_slice(),
                _ => std::slice::from_ref(source),
            });

        let mut entries = Vec::new();
        let mut visited_count = 0_u32;
        for &id in mappings {
            let mapping = &self.nodes[id as usize];
            let YamlKind::Map(source_entries) = &mapping.kind else {
                let message = "`<<` merges a mapping, or a list of mappings, into this one";
                return self.refuse(mapping.range.clone(), message);
            };

            // Entries count even if none is merged, because the lookup itself takes time.
            visited_count = visited_count.saturating_add(to_u32(source_entries.len()));
            if self.merged_count.saturating_add(visited_count) > self.limits.nodes {
                return self.too_many(&mapping.range);
            }

            for entry in source_entries {
                if let YamlKind::Scalar { value: name, .. } = &self.nodes[entry.key as usize].kind
                    && names.insert(name)
                {
                    entries.push(*entry);
                }
            }
        }
        Ok(MergedEntries {
            entries,
            visited_count,
        })
    }
}

/// Converts the parser's character positions to byte offsets.
struct ByteIndex {
    /// The byte offset of every character; absent if the text is ASCII.
    bytes: Option<Vec<u32>>,
    len: usize,
}

impl ByteIndex {
    fn new(text: &str) -> Self {
        let bytes =
            (!text.is_ascii()).then(|| text.char_indices().map(|(at, _)| to_u32(at)).collect());
        Self {
            bytes,
            len: text.len(),
        }
    }

    fn offset(&self, char_index: usize) -> usize {
        match &self.bytes {
            Some(bytes) => bytes.get(char_index).map_or(self.len, |&at| at as usize),
            None => char_index.min(self.len),
        }
    }
}

/// The parser's error message, with a hint for common mistakes.
fn syntax_error(source: &SourceText<'_>, mut at: usize, info: &str) -> Diagnostic {
    let mut unread = source.text().get(at..).unwrap_or("");
    if info.contains("tab")
        && let Some(tab_offset) = unread.find('\t')
    {
        // The parser reports the position before the line that starts with the tab.
        at += tab_offset;
        unread = &unread[tab_offset..];
    }
    let width = unread.chars().next().map_or(0, char::len_utf8);
    let span = source.span(at..at + width);

    if info.contains("recursion limit") {
        let message = "lists and mappings are nested too deeply";
        return Diagnostic::new(Code::Limit, span, message);
    }
    Diagnostic::new(Code::Syntax, span, format!("this is not YAML: {info}"))
        .maybe_help(syntax_hint(info, unread).map(str::to_owned))
}

/// The hint for the parser's message `info`. `unread` is the text from the error on.
fn syntax_hint(info: &str, unread: &str) -> Option<&'static str> {
    if info.contains("tab") || unread.starts_with('\t') {
        Some("indent with spaces; YAML does not accept tabs")
    } else if info.contains("mapping values are not allowed") {
        Some("put a value that contains `: ` into quotes")
    } else if info.contains("anchor") {
        Some("`*name` repeats what was marked with `&name` further up")
    } else {
        None
    }
}

fn to_u32(value: usize) -> u32 {
    u32::try_from(value).unwrap_or(u32::MAX)
}
