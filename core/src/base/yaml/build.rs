//! Builds the tree from parser events: checks keys, resolves aliases and merge keys.

use std::borrow::Cow;
use std::ops::Range;

use saphyr_parser::{Event, Parser, ScalarStyle as EventStyle, Span as EventSpan, Tag};

use super::place::ScalarStyle;
use super::tree::{MapEntry, NodeId, YamlDocument, YamlKind, YamlNode};
use crate::base::collections::{BTreeMap, BTreeSet, CollectTree as _, FlatMap};
use crate::base::diagnostic::{Code, Diagnostic, Diagnostics, SourceText};

/// Limits on the size of a document.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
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
    pub fn parse(text: &'a str) -> Result<Self, Diagnostics> {
        Self::parse_within(text, Limits::default())
    }

    /// Parses a text. All duplicate keys are reported, but a syntax error ends the parsing.
    pub fn parse_within(text: &'a str, limits: Limits) -> Result<Self, Diagnostics> {
        let source = SourceText::new(text);
        if text.len() > limits.bytes as usize {
            let message = format!(
                "the file has {} bytes; the maximum is {}",
                text.len(),
                limits.bytes
            );
            return Err(Diagnostic::new(Code::Limit, source.span(0..0), message).into());
        }
        let mut builder = TreeBuilder {
            bytes: ByteIndex::new(text),
            source,
            limits,
            nodes: Vec::new(),
            open: Vec::new(),
            anchors: FlatMap::new(),
            merged: 0,
            root: None,
            diagnostics: Diagnostics::new(),
        };
        let finished = builder.run(text);
        if let Err(diagnostic) = finished {
            builder.diagnostics.push(*diagnostic);
        }
        match builder.root {
            Some(root) if !builder.diagnostics.has_errors() => Ok(Self {
                source: builder.source,
                nodes: builder.nodes,
                root,
            }),
            None if !builder.diagnostics.has_errors() => {
                let span = builder.source.span(0..0);
                Err(Diagnostic::new(Code::Empty, span, "the file is empty").into())
            }
            _ => Err(builder.diagnostics),
        }
    }
}

type BuildResult<T> = Result<T, Box<Diagnostic>>;

struct TreeBuilder<'a> {
    source: SourceText<'a>,
    bytes: ByteIndex,
    limits: Limits,
    nodes: Vec<YamlNode>,
    /// Lists and mappings that are not closed yet.
    open: Vec<OpenCollection>,
    anchors: FlatMap<usize, NodeId>,
    /// Number of entries visited for merge keys.
    merged: u32,
    root: Option<NodeId>,
    diagnostics: Diagnostics,
}

struct OpenCollection {
    is_map: bool,
    start: u32,
    anchor: usize,
    /// Elements, or alternating keys and values.
    children: Vec<NodeId>,
}

impl TreeBuilder<'_> {
    fn run(&mut self, text: &str) -> BuildResult<()> {
        let mut documents = 0;
        for event in Parser::new_from_str(text) {
            let (event, span) = match event {
                Ok(event) => event,
                Err(error) => {
                    let at = self.bytes.of(error.marker().index());
                    return Err(Box::new(syntax_error(&self.source, at, error.info())));
                }
            };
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
                    self.scalar(&value, style, anchor, tag.as_deref(), range)?;
                }
                Event::SequenceStart(anchor, tag) => {
                    self.begin(false, anchor, tag.as_ref(), range)?;
                }
                Event::MappingStart(anchor, tag) => {
                    self.begin(true, anchor, tag.as_ref(), range)?;
                }
                Event::SequenceEnd | Event::MappingEnd => self.end(range.end)?,
                Event::Alias(anchor) => {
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
        let start = self.bytes.of(span.start.index());
        let end = self.bytes.of(span.end.index());
        to_u32(start)..to_u32(end.max(start))
    }

    fn diagnostic(&self, code: Code, range: &Range<u32>, message: impl Into<String>) -> Diagnostic {
        let span = self.source.span(range.start as usize..range.end as usize);
        Diagnostic::new(code, span, message)
    }

    fn refuse<T>(&self, range: Range<u32>, message: impl Into<String>) -> BuildResult<T> {
        Err(Box::new(self.diagnostic(
            Code::RefusedYaml,
            &range,
            message,
        )))
    }

    fn scalar(
        &mut self,
        value: &str,
        style: EventStyle,
        anchor: usize,
        tag: Option<&Tag>,
        range: Range<u32>,
    ) -> BuildResult<()> {
        let is_text = self.tag(tag, &range)?;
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
            is_text,
        };
        self.finish(kind, range, anchor, 1, 0)
    }

    /// Whether the tag marks a scalar as text. Application-specific tags are rejected.
    fn tag(&self, tag: Option<&Tag>, range: &Range<u32>) -> BuildResult<bool> {
        match tag {
            None => Ok(false),
            Some(tag) if tag.is_yaml_core_schema() => Ok(tag.suffix == "str"),
            Some(tag) => self.refuse(
                range.clone(),
                format!("the tag `{tag}` is not supported; remove it"),
            ),
        }
    }

    fn begin(
        &mut self,
        is_map: bool,
        anchor: usize,
        tag: Option<&Cow<'_, Tag>>,
        range: Range<u32>,
    ) -> BuildResult<()> {
        self.tag(tag.map(AsRef::as_ref), &range)?;
        if self.open.len() >= usize::from(self.limits.depth) {
            return self.too_deep(&range);
        }
        self.open.push(OpenCollection {
            is_map,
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

    fn end(&mut self, end: u32) -> BuildResult<()> {
        let Some(open) = self.open.pop() else {
            return Ok(());
        };
        let range = open.start..end.max(open.start);
        let kind = if open.is_map {
            self.mapping(&open.children)?
        } else {
            YamlKind::List(open.children)
        };
        let children: Vec<NodeId> = match &kind {
            YamlKind::List(ids) => ids.clone(),
            YamlKind::Map(entries) => entries.iter().flat_map(|e| [e.key, e.value]).collect(),
            YamlKind::Scalar { .. } => Vec::new(),
        };
        let (mut weight, mut height) = (1u32, 0u16);
        for id in children {
            let child = &self.nodes[id as usize];
            weight = weight.saturating_add(child.weight);
            height = height.max(child.height);
        }
        self.finish(kind, range, open.anchor, weight, height + 1)
    }

    fn finish(
        &mut self,
        kind: YamlKind,
        range: Range<u32>,
        anchor: usize,
        weight: u32,
        height: u16,
    ) -> BuildResult<()> {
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
        if anchor > 0 {
            self.anchors.insert(anchor, id);
        }
        self.attach(id, range)
    }

    fn attach(&mut self, id: NodeId, range: Range<u32>) -> BuildResult<()> {
        let Some(open) = self.open.last_mut() else {
            self.root = Some(id);
            return Ok(());
        };
        open.children.push(id);
        // Keys are checked here, so that an error in an alias is reported at the alias.
        let is_key = open.is_map && open.children.len() % 2 == 1;
        if is_key && !matches!(self.nodes[id as usize].kind, YamlKind::Scalar { .. }) {
            return self.refuse(range, "a key must be plain text");
        }
        Ok(())
    }

    fn mapping(&mut self, children: &[NodeId]) -> BuildResult<YamlKind> {
        let mut entries = Vec::with_capacity(children.len() / 2);
        let mut seen: BTreeMap<&str, NodeId> = BTreeMap::new();
        let mut merges = Vec::new();
        let mut duplicates = Vec::new();
        for pair in children.chunks_exact(2) {
            let (key, value) = (pair[0], pair[1]);
            let node = &self.nodes[key as usize];
            let YamlKind::Scalar {
                value: name, style, ..
            } = &node.kind
            else {
                continue;
            };
            if name == "<<" && *style == ScalarStyle::Plain {
                merges.push(value);
                continue;
            }
            if let Some(&first) = seen.get(name.as_str()) {
                let first = &self.nodes[first as usize].range;
                let first = self.source.span(first.start as usize..first.end as usize);
                let again = self.diagnostic(
                    Code::DuplicateKey,
                    &node.range,
                    format!("the key `{name}` is given twice"),
                );
                duplicates.push(again.note_at(first, "the first one is here"));
                continue;
            }
            seen.insert(name, key);
            entries.push(MapEntry { key, value });
        }
        let mut names: BTreeSet<&str> = seen.into_keys().collect_tree();
        for value in merges {
            let sources = match &self.nodes[value as usize].kind {
                YamlKind::List(ids) => ids.as_slice(),
                _ => &[value],
            };
            for &id in sources {
                let node = &self.nodes[id as usize];
                let YamlKind::Map(merged) = &node.kind else {
                    let message = "`<<` merges a mapping, or a list of mappings, into this one";
                    return self.refuse(node.range.clone(), message);
                };
                // Counted even if nothing is merged, because the lookup itself takes time.
                self.merged = self.merged.saturating_add(to_u32(merged.len()));
                if self.merged > self.limits.nodes {
                    return self.too_many(&node.range);
                }
                for entry in merged {
                    // Entries next to the merge key take precedence, then earlier mappings.
                    let YamlKind::Scalar { value: name, .. } = &self.nodes[entry.key as usize].kind
                    else {
                        continue;
                    };
                    if names.insert(name) {
                        entries.push(*entry);
                    }
                }
            }
        }
        self.diagnostics.extend(duplicates);
        Ok(YamlKind::Map(entries))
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

    fn of(&self, index: usize) -> usize {
        match &self.bytes {
            Some(bytes) => bytes.get(index).map_or(self.len, |&at| at as usize),
            None => index.min(self.len),
        }
    }
}

/// The parser's error message, with a hint for common mistakes.
fn syntax_error(source: &SourceText<'_>, at: usize, info: &str) -> Diagnostic {
    let mut at = at;
    let mut rest = source.text().get(at..).unwrap_or("");
    if info.contains("tab")
        && let Some(ahead) = rest.find('\t')
    {
        // The parser reports the position before the line that starts with the tab.
        at += ahead;
        rest = &rest[ahead..];
    }
    let width = rest.chars().next().map_or(0, char::len_utf8);
    if info.contains("recursion limit") {
        let message = "lists and mappings are nested too deeply";
        return Diagnostic::new(Code::Limit, source.span(at..at + width), message);
    }
    let help = if info.contains("tab") || rest.starts_with('\t') {
        Some("indent with spaces; YAML does not accept tabs")
    } else if info.contains("mapping values are not allowed") {
        Some("put a value that contains `: ` into quotes")
    } else if info.contains("anchor") {
        Some("`*name` repeats what was marked with `&name` further up")
    } else {
        None
    };
    Diagnostic::new(
        Code::Syntax,
        source.span(at..at + width),
        format!("this is not YAML: {info}"),
    )
    .maybe_help(help.map(str::to_owned))
}

fn to_u32(value: usize) -> u32 {
    u32::try_from(value).unwrap_or(u32::MAX)
}
