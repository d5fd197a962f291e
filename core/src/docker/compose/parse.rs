//! Parses a stack file as docker's YAML library does, with its error messages.
//!
//! Upstream: `go-yaml/yaml` v3 `decode.go`. That library is a port of libyaml, which accepts other
//! texts than the YAML 1.2 parser of [`crate::base::yaml`]. So the events come from a port of
//! libyaml here, too.

use libyaml_safer::{
    Encoding, Error, ErrorKind, Event, EventData, MappingStyle, Mark, Parser, ScalarStyle, Scanner,
    SequenceStyle, TokenData,
};

use super::advice;
use super::error::ComposeError;
use super::input::ComposeInput;
use super::value::{ComposeEntry, ComposeNode, ComposeValue, resolve_plain_scalar};
use crate::base::collections::{BTreeMap, StableSort as _};
use crate::base::diagnostic::{SourceText, Span};
use crate::shell::file_text;
use crate::state::api::from_base64;

const DEPTH_MAX: usize = 64;
/// Limits on the tree, with each alias counted in full.
const NODES_MAX: usize = 100_000;
const TEXT_BYTES_MAX: usize = 16 << 20;
/// The prefix that `!!` stands for.
const STANDARD_TAG: &str = "tag:yaml.org,2002:";

/// A parsed file.
pub(super) struct ParsedFile {
    pub(super) root: ComposeNode,
    /// The first value that JSON cannot express. Docker notices it when it validates the file.
    pub(super) not_json: Option<ComposeError>,
}

/// Parses the first document of a file.
pub(super) fn parse(file: &str) -> Result<ParsedFile, ComposeError> {
    let input = ComposeInput::new(file)?;
    let mut reader = ComposeParser::new(&input);

    // Docker reports a syntax error first, then an invalid value, then all repeated keys.
    let root = reader.document()?;
    if let Some(error) = reader.invalid {
        return Err(error);
    }
    if let Some(first) = reader.duplicates.first() {
        let lines: Vec<&str> = reader.duplicates.iter().map(|it| &*it.message).collect();
        return Err(ComposeError {
            message: format!("yaml: unmarshal errors:\n  {}", lines.join("\n  ")),
            ..first.clone()
        });
    }

    let not_json = reader.not_json;
    match root.data {
        ComposeValue::Map(_) => Ok(ParsedFile { root, not_json }),
        _ => Err(ComposeError::new("top-level object must be a mapping")),
    }
}

/// A list or a mapping whose end has not been read yet.
struct EnclosingCollection {
    start: Mark,
    /// `None` in block style.
    closing_bracket: Option<char>,
}

/// A key that a mapping has twice.
struct RepeatedYamlKey {
    key: String,
    first: Span,
    again: Span,
}

impl RepeatedYamlKey {
    fn error(&self) -> ComposeError {
        let Self { key, first, again } = self;
        let message = format!(
            "line {}: mapping key {key:?} already defined at line {}",
            again.line, first.line
        );
        let help = (key == "<<").then(|| "merge several mappings with `<<: [*a, *b]`".to_owned());
        ComposeError::at(*again, message).with_help(help)
    }
}

struct ComposeParser<'i> {
    parser: Parser<&'i [u8]>,
    input: &'i ComposeInput,
    source: SourceText<'i>,
    /// Anchored values; `None` while one is being read.
    anchors: BTreeMap<String, Option<ComposeNode>>,
    /// The collections around the current value, the innermost last.
    open: Vec<EnclosingCollection>,
    nodes: usize,
    text_bytes: usize,
    /// The first invalid value. Syntax errors take precedence, wherever they are.
    invalid: Option<ComposeError>,
    duplicates: Vec<ComposeError>,
    not_json: Option<ComposeError>,
}

impl<'i> ComposeParser<'i> {
    fn new(input: &'i ComposeInput) -> Self {
        let mut parser = Parser::new();
        parser.set_encoding(Encoding::Utf8);
        parser.set_input(input.guarded().as_bytes());
        Self {
            parser,
            input,
            source: SourceText::new(input.text()),
            anchors: BTreeMap::new(),
            open: Vec::new(),
            nodes: 0,
            text_bytes: 0,
            invalid: None,
            duplicates: Vec::new(),
            not_json: None,
        }
    }

    fn span(&self, start: Mark, end: Mark) -> Span {
        let start = self.input.offset(start.index);
        let end = self.input.offset(end.index);
        self.source.span(start..end)
    }

    fn next(&mut self) -> Result<Event, ComposeError> {
        self.parser.parse().map_err(|error| {
            if error.kind() == ErrorKind::Parser
                && let Some(at) = error.problem_mark()
                && let Some(ahead) = self.error_ahead(self.span(at, at))
            {
                return ahead;
            }
            self.convert(&error)
        })
    }

    /// go-yaml scans two tokens ahead, so an error there hides one in the token at this place.
    fn error_ahead(&self, at: Span) -> Option<ComposeError> {
        let mut scanner = Scanner::new();
        scanner.set_encoding(Encoding::Utf8);
        scanner.set_input(self.input.guarded().as_bytes());

        let tokens = scanner.skip_while(|token| {
            token.as_ref().is_ok_and(|token| {
                self.input.offset(token.start_mark.index) < at.start as usize
                    || token.data == TokenData::BlockEnd
            })
        });
        let error = tokens.take(3).find_map(Result::err)?;
        // A missing colon is only noticed when the parser gets to the key.
        (!error.problem().ends_with("expected ':'")).then(|| self.convert(&error))
    }

    fn convert(&self, error: &Error) -> ComposeError {
        self.syntax_error(
            error.kind(),
            error.context_mark().unwrap_or_default(),
            error.problem_mark().unwrap_or_default(),
            error.problem(),
        )
    }

    /// Docker names the line of the enclosing construct, often off by one. The hint has the exact
    /// place.
    fn syntax_error(
        &self,
        kind: ErrorKind,
        context: Mark,
        at: Mark,
        problem: &str,
    ) -> ComposeError {
        let line = if context.line == 0 {
            at.line
        } else {
            context.line
        };
        let prefix = match line {
            0 => String::new(),
            _ if kind == ErrorKind::Scanner => format!("line {}: ", line + 1),
            _ => format!("line {line}: "),
        };

        let span = self.span(at, at);
        let unread = &self.input.text()[span.start as usize..];
        ComposeError::at(span, format!("yaml: {prefix}{problem}"))
            .with_help(advice::syntax_error(problem, unread))
    }

    /// Notes an invalid value, and returns null in its place so that parsing can go on.
    fn reject(&mut self, span: Span, why: &str) -> ComposeValue {
        let error = || ComposeError::at(span, format!("yaml: {why}"));
        self.invalid.get_or_insert_with(error);
        ComposeValue::Null
    }

    fn note_not_json(&mut self, span: Span, what: &str) {
        let error = ComposeError::at(span, format!("json: unsupported {what}"));
        let help = Some("write it in quotes".to_owned());
        self.not_json.get_or_insert(error.with_help(help));
    }

    fn document(&mut self) -> Result<ComposeNode, ComposeError> {
        // Skip the start of the stream, and that of the document if there is one.
        self.next()?;
        if self.next()?.data == EventData::StreamEnd {
            return Ok(ComposeNode::new(ComposeValue::Null));
        }

        let event = self.next()?;
        let root = self.read_node(event)?;

        let end = self.next()?.start_mark;
        let end = self.span(end, end);
        if (end.start as usize) < self.input.text().len()
            && let Some(error) = self.error_ahead(end)
        {
            return Err(error);
        }
        Ok(root)
    }

    /// Reads the value that starts with this event.
    fn read_node(&mut self, event: Event) -> Result<ComposeNode, ComposeError> {
        let mut span = self.span(event.start_mark, event.end_mark);
        // Only the text that aliases repeat counts against the limit.
        let text_bytes = 0;
        self.count_against_limits(span, self.open.len(), text_bytes)?;

        let is_mapping = matches!(event.data, EventData::MappingStart { .. });
        let (anchor, closing_bracket) = match event.data {
            EventData::MappingStart { anchor, style, .. } => {
                (anchor, (style == MappingStyle::Flow).then_some('}'))
            }
            EventData::SequenceStart { anchor, style, .. } => {
                (anchor, (style == SequenceStyle::Flow).then_some(']'))
            }
            EventData::Alias { anchor } => return self.alias(&anchor, span),
            _ => return self.read_scalar(event, span),
        };
        if let Some(anchor) = &anchor {
            // The anchor has no value until its collection ends.
            self.anchors.insert(anchor.clone(), None);
        }

        self.open.push(EnclosingCollection {
            start: event.start_mark,
            closing_bracket,
        });
        let duplicates_before = self.duplicates.len();
        let (children, end) = self.read_children()?;
        span.end = self.span(end, end).end;
        self.open.pop();

        let data = if is_mapping {
            self.build_mapping(children, duplicates_before)
        } else {
            ComposeValue::List(children)
        };
        Ok(self.register_anchor(anchor, ComposeNode { data, span }))
    }

    /// Reads the values up to the end of the innermost collection, and also returns that end.
    fn read_children(&mut self) -> Result<(Vec<ComposeNode>, Mark), ComposeError> {
        let mut children = Vec::new();
        loop {
            let event = self.next()?;
            if matches!(event.data, EventData::MappingEnd | EventData::SequenceEnd) {
                return Ok((children, event.end_mark));
            }
            children.push(self.read_node(event)?);
        }
    }

    /// Stores a value under its anchor, if it has one, and returns the value.
    fn register_anchor(&mut self, anchor: Option<String>, node: ComposeNode) -> ComposeNode {
        if let Some(anchor) = anchor {
            self.anchors.insert(anchor, Some(node.clone()));
        }
        node
    }

    fn alias(&mut self, name: &str, span: Span) -> Result<ComposeNode, ComposeError> {
        match self.anchors.get(name).cloned() {
            Some(Some(node)) => self.count_all(&node, span, self.open.len()).map(|()| node),
            Some(None) => {
                let why = format!("anchor '{name}' value contains itself");
                Ok(ComposeNode::new(self.reject(span, &why)))
            }
            None => {
                let help = advice::did_you_mean(name, self.anchors.keys().map(String::as_str));
                let message = format!("yaml: unknown anchor '{name}' referenced");
                Err(self
                    .error_ahead(span)
                    .unwrap_or_else(|| ComposeError::at(span, message).with_help(help)))
            }
        }
    }

    /// Counts one value against the limits on the tree.
    fn count_against_limits(
        &mut self,
        span: Span,
        depth: usize,
        text_bytes: usize,
    ) -> Result<(), ComposeError> {
        self.nodes += 1;
        self.text_bytes += text_bytes;

        let why = if depth > DEPTH_MAX {
            format!("lists and mappings are nested more than {DEPTH_MAX} deep")
        } else if self.nodes > NODES_MAX {
            format!("the file contains more than {NODES_MAX} values, counting aliases")
        } else if self.text_bytes > TEXT_BYTES_MAX {
            format!(
                "the file contains more than {} MiB of text, counting aliases",
                TEXT_BYTES_MAX >> 20
            )
        } else {
            return Ok(());
        };

        let message = format!(
            "yaml: line {}: {why}, which is over the limit of a stack file",
            span.line
        );
        Err(ComposeError::at(span, message).unsupported())
    }

    /// Counts a value and all that it contains against the limits on the tree.
    fn count_all(
        &mut self,
        node: &ComposeNode,
        span: Span,
        depth: usize,
    ) -> Result<(), ComposeError> {
        self.count_against_limits(span, depth, node.text().map_or(0, str::len))?;
        for entry in node.entries() {
            self.count_against_limits(span, depth, entry.key.len())?;
            self.count_all(&entry.value, span, depth + 1)?;
        }
        for item in node.items() {
            self.count_all(item, span, depth + 1)?;
        }
        Ok(())
    }

    /// Reads a scalar. Its type comes from its tag, or from its spelling if it has no quotes.
    fn read_scalar(&mut self, event: Event, span: Span) -> Result<ComposeNode, ComposeError> {
        let EventData::Scalar {
            anchor,
            tag,
            value,
            style,
            ..
        } = event.data
        else {
            // `read_node` has handled every other event with which a value can start.
            return Ok(ComposeNode::new(ComposeValue::Null));
        };

        let is_plain = style == ScalarStyle::Plain;
        if is_plain {
            self.check_question_mark(&value, event.start_mark)?;
        }

        // The parser reads a copy of the file with additions, which must not stay in the value.
        let text = self.input.restore(&value, event.end_mark.index);
        // A bare `!` names no type.
        let data = match tag.as_deref().filter(|tag| *tag != "!") {
            None if is_plain => resolve_plain_scalar(&text),
            None => ComposeValue::Text(text),
            Some(tag) => tagged(tag, text).unwrap_or_else(|why| self.reject(span, &why)),
        };

        let node = ComposeNode { data, span };
        if matches!(node.data, ComposeValue::Float(number) if !number.is_finite()) {
            let value = node.printed().unwrap_or_default();
            self.note_not_json(span, &format!("value: {value}"));
        }
        Ok(self.register_anchor(anchor, node))
    }

    /// Refuses a question mark in a plain scalar in brackets. Unlike libyaml, go-yaml ends the
    /// scalar there.
    fn check_question_mark(&self, scalar: &str, at: Mark) -> Result<(), ComposeError> {
        if let Some(parent) = self.open.last()
            && let Some(bracket) = parent.closing_bracket
            && scalar.contains('?')
        {
            let problem = format!("did not find expected ',' or '{bracket}'");
            return Err(self.syntax_error(ErrorKind::Parser, parent.start, at, &problem));
        }
        Ok(())
    }

    /// Makes a mapping of alternating keys and values. `duplicates_before` is the number of
    /// duplicate keys that the file has before the mapping.
    fn build_mapping(
        &mut self,
        children: Vec<ComposeNode>,
        duplicates_before: usize,
    ) -> ComposeValue {
        let keys = || children.iter().step_by(2);
        let is_collection =
            |key: &&ComposeNode| matches!(key.data, ComposeValue::Map(_) | ComposeValue::List(_));
        if let Some(key) = keys().find(is_collection) {
            return self.reject(key.span, &format!("invalid map key: {}", go_syntax(key)));
        }
        let non_string_key = keys().find(|key| key.text().is_none()).map(|key| key.span);
        if let Some(span) = non_string_key {
            self.note_not_json(span, "type: map[interface {}]interface {}");
        }

        let is_top_level = self.open.is_empty();
        match self.build_entries(children, duplicates_before) {
            Err(span) => self.reject(
                span,
                "map merge requires map or sequence of maps as the value",
            ),
            // Docker refuses a top level with other keys than strings. `parse` reports null with
            // the same error.
            Ok(_) if is_top_level && non_string_key.is_some() => ComposeValue::Null,
            Ok(entries) => ComposeValue::Map(entries),
        }
    }

    /// Pairs alternating keys and values, notes repeated keys, and replaces `<<` with the entries
    /// that it brings in. The error is the location of a value of `<<` that is no mapping.
    fn build_entries(
        &mut self,
        children: Vec<ComposeNode>,
        duplicates_before: usize,
    ) -> Result<Vec<ComposeEntry>, Span> {
        let mut entries = Vec::new();
        let mut merge_value = None;
        let mut repeated_keys = Vec::new();
        let mut key_spans: BTreeMap<String, Span> = BTreeMap::new();

        let mut children = children.into_iter();
        while let Some(key) = children.next()
            && let Some(value) = children.next()
        {
            let key_span = key.span;
            let key = key.printed().unwrap_or_default();
            if let Some(first) = key_spans.insert(key.clone(), key_span) {
                repeated_keys.push(RepeatedYamlKey {
                    key: key.clone(),
                    first,
                    again: key_span,
                });
            }

            if self.is_merge_key(&key, key_span) {
                merge_value = Some(value);
            } else {
                entries.push(ComposeEntry {
                    key,
                    key_span,
                    value,
                });
            }
        }
        self.note_duplicates(repeated_keys, duplicates_before);

        if let Some(value) = merge_value {
            add_merged_entries(value, &mut entries, key_spans)?;
        }
        Ok(entries)
    }

    /// Whether a key is `<<` without quotes. In quotes it is an ordinary key.
    fn is_merge_key(&self, key: &str, span: Span) -> bool {
        key == "<<" && self.input.text()[..span.end as usize].ends_with("<<")
    }

    /// Notes the repeated keys of a mapping in place of those inside its values, because docker
    /// does not look into the values of such a mapping.
    fn note_duplicates(&mut self, mut keys: Vec<RepeatedYamlKey>, duplicates_before: usize) {
        if keys.is_empty() {
            return;
        }
        self.duplicates.truncate(duplicates_before);
        keys.order_by_key(|key| key.first.start);
        self.duplicates
            .extend(keys.iter().map(RepeatedYamlKey::error));
    }
}

/// Adds the entries that the value of `<<` brings in, unless their keys are taken. The error is the
/// location of a source that is no mapping.
fn add_merged_entries(
    value: ComposeNode,
    entries: &mut Vec<ComposeEntry>,
    mut taken_keys: BTreeMap<String, Span>,
) -> Result<(), Span> {
    let sources = match value.data {
        ComposeValue::List(items) => items,
        _ => vec![value],
    };

    for source in sources {
        let ComposeValue::Map(merged) = source.data else {
            return Err(source.span);
        };
        for entry in merged {
            let earlier = taken_keys.insert(entry.key.clone(), entry.key_span);
            if earlier.is_none() {
                entries.push(entry);
            }
        }
    }
    Ok(())
}

/// Resolves a scalar with a tag. With an unknown tag, such as `!reset`, it is a string.
fn tagged(tag: &str, text: String) -> Result<ComposeValue, String> {
    match tag.strip_prefix(STANDARD_TAG) {
        Some("binary") => from_base64(&text)
            .map(|bytes| ComposeValue::Text(file_text(&bytes)))
            .ok_or_else(|| "!!binary value contains invalid base64 data".to_owned()),
        Some(wanted @ ("null" | "bool" | "int" | "float" | "timestamp")) => {
            let data = resolve_plain_scalar(&text);
            let actual = match data {
                ComposeValue::Int(number) if wanted == "float" => {
                    return Ok(resolve_plain_scalar(&format!("{number}.0")));
                }
                ComposeValue::Null => "null",
                ComposeValue::Bool(_) => "bool",
                ComposeValue::Int(_) => "int",
                ComposeValue::Float(_) => "float",
                ComposeValue::Time(_) if wanted == "timestamp" => "timestamp",
                _ => "str",
            };
            if actual != wanted {
                return Err(format!("cannot decode !!{actual} `{text}` as a !!{wanted}"));
            }
            Ok(data)
        }
        _ => Ok(ComposeValue::Text(text)),
    }
}

/// A value as Go's `%#v` prints it. An unquoted template, `{{.Node.ID}}`, ends up here.
fn go_syntax(node: &ComposeNode) -> String {
    match &node.data {
        ComposeValue::Null => "interface {}(nil)".to_owned(),
        ComposeValue::Text(text) => format!("{text:?}"),
        ComposeValue::List(items) => {
            let items: Vec<String> = items.iter().map(go_syntax).collect();
            format!("[]interface {{}}{{{}}}", items.join(", "))
        }
        ComposeValue::Map(entries) => {
            let mut entries: Vec<String> = entries
                .iter()
                .map(|entry| format!("{:?}:{}", entry.key, go_syntax(&entry.value)))
                .collect();
            entries.order();
            format!("map[string]interface {{}}{{{}}}", entries.join(", "))
        }
        _ => node.printed().unwrap_or_default(),
    }
}
