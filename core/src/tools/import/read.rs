//! Splits the inputs into objects, and detects their kinds.
//!
//! An input is validated as JSON first. Each object is then decoded by the YAML parser (JSON is a
//! subset of YAML), which knows the position of every value.

use std::borrow::Cow;
use std::fmt::Write as _;
use std::ops::Range;

use serde::de::{DeserializeOwned, IgnoredAny};
use serde_json::Value;

use super::InspectOutput;
use crate::base::collections::{BTreeMap, FlatSet};
use crate::base::diagnostic::{Code, Diagnostic, Diagnostics, SourceText};
use crate::base::yaml::{UnknownKey, YamlDocument};

/// The kind of Docker object that a JSON value in the imported output describes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum InspectedKind {
    Node,
    Service,
    Network,
    Config,
    Secret,
    Volume,
    Info,
    Task,
}

/// The position of a JSON value, or of other text, in one of the imported docker outputs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct InputPart {
    /// The index of the input.
    pub(super) input: usize,
    /// The byte range in the input.
    pub(super) range: Range<usize>,
}

/// A Docker object in the imported output, such as a node or a service, with the position of its
/// JSON.
#[derive(Clone, Debug)]
pub(super) struct InspectedObject {
    pub(super) kind: InspectedKind,
    pub(super) part: InputPart,
}

/// Reads the docker outputs that are imported, and collects the errors and warnings for each.
pub(super) struct InspectReader<'a> {
    sources: Vec<SourceText<'a>>,
    diagnostics: Vec<Diagnostics>,
    /// For each input index and warning message, the byte range of its first occurrence and the
    /// number of further ones.
    warnings: BTreeMap<(usize, String), (Range<usize>, u32)>,
    /// The warnings about things that the scenario leaves out.
    left_out: FlatSet<String>,
}

const EXPECTED: &str = "give the JSON of docker node, service, network, config or secret inspect, \
                        or of docker info --format '{{json .}}'";

/// Skips leading whitespace and terminal control sequences, which a recorded session has around its
/// prompts.
fn visible(mut text: &str) -> &str {
    while let Some(rest) = text.trim_start().strip_prefix("\x1b[") {
        let rest = rest.trim_start_matches(|it| matches!(it, ' '..='?'));
        text = rest
            .strip_prefix(|it: char| it.is_ascii_alphabetic())
            .unwrap_or(rest);
    }
    text.trim_start()
}

/// Whether a text begins as docker's JSON does, or its first line is JSON. A prompt can begin with
/// a bracket too: `[root@manager1 ~]#`, `[12:01:33] $`, `[0] $`.
fn is_output(text: &str, line: &str) -> bool {
    let Some(inner) = text.strip_prefix(['[', '{']) else {
        return false;
    };
    line.trim_end().len() == 1
        || inner.trim_start().starts_with(['{', '"', ']', '}'])
        || serde_json::from_str::<IgnoredAny>(line).is_ok()
}

impl<'a> InspectReader<'a> {
    pub(super) fn new(inputs: &[InspectOutput<'a>]) -> Self {
        Self {
            sources: inputs
                .iter()
                .map(|input| SourceText::new(input.text))
                .collect(),
            diagnostics: vec![Diagnostics::new(); inputs.len()],
            warnings: BTreeMap::new(),
            left_out: FlatSet::new(),
        }
    }

    /// Returns the Docker objects in all inputs. Reports an error for a JSON value of an unknown
    /// kind.
    pub(super) fn read(&mut self) -> Vec<InspectedObject> {
        let mut found = Vec::new();
        for input in 0..self.sources.len() {
            for range in self.values(input) {
                let part = InputPart { input, range };
                let elements = match self.text(&part).as_bytes().first() {
                    Some(b'[') => members(self.text(&part)),
                    _ => vec![(None, 0..part.range.len())],
                };
                for (_, range) in elements {
                    let part = within(&part, &range);
                    match kind(self.text(&part)) {
                        Some(kind) => found.push(InspectedObject { kind, part }),
                        None => self.refuse(
                            &part,
                            "this is not a node, service, task, network, config or secret",
                        ),
                    }
                }
            }
        }
        // A file may be empty or `[]`: a cluster without configs has none to inspect.
        if found.is_empty() && self.diagnostics.iter().all(|own| own.is_empty()) {
            let part = InputPart {
                input: 0,
                range: 0..0,
            };
            self.refuse(&part, "there is nothing to import");
        }
        found
    }

    /// Returns the byte ranges of the top-level JSON arrays and objects of an input. Other text,
    /// such as a prompt or IDs above the output, is skipped with a warning. Stops at a syntax error
    /// and reports it.
    fn values(&mut self, input: usize) -> Vec<Range<usize>> {
        let text = self.sources[input].text();
        let part = |range| InputPart { input, range };
        let (mut values, mut at) = (Vec::new(), 0);
        let mut skipped: Option<Range<usize>> = None;
        loop {
            let rest = &text[at..];
            let start = at + rest.len() - visible(rest).len();
            if start == text.len() {
                break;
            }
            let line_end = text[start..]
                .find('\n')
                .map_or(text.len(), |end| start + end);
            if !is_output(&text[start..], &text[start..line_end]) {
                skipped.get_or_insert(start..line_end);
                at = line_end;
                continue;
            }
            let mut stream =
                serde_json::Deserializer::from_str(&text[start..]).into_iter::<IgnoredAny>();
            if let Some(Err(error)) = stream.next() {
                let place = start + byte_of(&text[start..], error.line(), error.column());
                let why = error.to_string();
                let why = why.split(" at line ").next().unwrap_or(&why);
                self.refuse(&part(place..place), &format!("this is not JSON: {why}"));
                return values;
            }
            at = start + stream.byte_offset();
            values.push(start..at);
        }
        match skipped {
            Some(range) if values.is_empty() => self.refuse(&part(range), "this is not JSON"),
            Some(range) => self.warn(&part(range), "this is not JSON and is skipped"),
            None => {}
        }
        values
    }

    /// The text of a part.
    pub(super) fn text(&self, part: &InputPart) -> &'a str {
        self.sources[part.input]
            .text()
            .get(part.range.clone())
            .unwrap_or_default()
    }

    /// The value of a key of an object.
    pub(super) fn member(&self, part: &InputPart, key: &str) -> Option<InputPart> {
        let members = members(self.text(part));
        let found = members
            .into_iter()
            .find(|(name, _)| name.as_deref() == Some(key))?;
        Some(within(part, &found.1))
    }

    /// Reports a part that cannot be imported.
    pub(super) fn refuse(&mut self, part: &InputPart, message: &str) {
        let span = self.sources[part.input].span(head(part));
        self.diagnostics[part.input]
            .push(Diagnostic::new(Code::NotInspected, span, message).help(EXPECTED));
    }

    /// Warns that the import leaves something out, and keeps the message for the scenario's
    /// `left_out` list.
    pub(super) fn leave_out(&mut self, part: &InputPart, message: impl Into<String>) {
        let message = message.into();
        self.left_out.insert(message.clone());
        self.warn(part, message);
    }

    /// The messages about what is left out.
    pub(super) fn left_out(&self) -> Vec<String> {
        self.left_out.iter().cloned().collect()
    }

    /// Adds a warning. Equal ones are reported once, with their number.
    pub(super) fn warn(&mut self, part: &InputPart, message: impl Into<String>) {
        let key = (part.input, message.into());
        match self.warnings.get_mut(&key) {
            Some((_, more)) => *more += 1,
            None => {
                self.warnings.insert(key, (head(part), 0));
            }
        }
    }

    /// Reports that no input says where the tasks of the services run.
    pub(super) fn warn_of_guess(&mut self, service: &InputPart) {
        let span = self.sources[service.input].span(head(service));
        let message = "no file has the tasks of the services: where they run is a guess";
        self.diagnostics[service.input]
            .push(Diagnostic::new(Code::LeftOut, span, message).help(
                "add the output of docker inspect $(docker node ps -q $(docker node ls -q))",
            ));
    }

    /// Decodes the keys of a part that a type has, and ignores the others. The JSON reader is tried
    /// first, because it is faster; only `decode` can say where an error is.
    pub(super) fn pick<T: DeserializeOwned>(&mut self, part: &InputPart) -> Option<T> {
        serde_json::from_str(self.text(part))
            .ok()
            .or_else(|| self.decode(part, None))
    }

    /// Decodes a part that the import can do without, and reports it as left out if it has errors.
    pub(super) fn try_decode<T: DeserializeOwned>(
        &mut self,
        part: &InputPart,
        what: &str,
    ) -> Option<T> {
        let before = std::mem::take(&mut self.diagnostics[part.input]);
        let value = self.decode(part, None);
        let has_errors = std::mem::replace(&mut self.diagnostics[part.input], before).has_errors();
        if has_errors {
            self.leave_out(part, format!("{what} cannot be read and is left out"));
        }
        value.filter(|_| !has_errors)
    }

    /// Decodes a part and ignores unknown keys. Reports each unknown key that has a value, except
    /// for the top-level keys in `passed`. If `passed` is `None`, no key is reported.
    pub(super) fn decode<T: DeserializeOwned>(
        &mut self,
        part: &InputPart,
        passed: Option<&[&str]>,
    ) -> Option<T> {
        let text = self.text(part);
        let mut diagnostics = Diagnostics::new();
        let escapes = Escapes::of(text);
        let (value, unknown) = match YamlDocument::parse(&escapes.text) {
            Ok(mut document) => document.decode_known(&mut diagnostics),
            Err(problems) => {
                diagnostics = problems;
                (None, Vec::new())
            }
        };
        for diagnostic in &*diagnostics {
            let range = within(part, &escapes.original(&diagnostic.span.range())).range;
            self.diagnostics[part.input].push(Diagnostic {
                span: self.sources[part.input].span(range),
                ..diagnostic.clone()
            });
        }
        for UnknownKey { path, key, span } in unknown {
            let Some(passed) = passed else { continue };
            let own = escapes.original(&span.range());
            let is_passed = path.is_empty() && passed.contains(&key.as_str());
            if is_passed || !has_value(&key, &text[own.end.min(text.len())..]) {
                continue;
            }
            let dot = if path.is_empty() { "" } else { "." };
            let place = within(part, &own);
            self.leave_out(&place, format!("`{path}{dot}{key}` is left out"));
        }
        value
    }

    /// The diagnostics of each input.
    pub(super) fn finish(mut self) -> Vec<Diagnostics> {
        for ((input, message), (range, more)) in self.warnings {
            let span = self.sources[input].span(range);
            let mut diagnostic = Diagnostic::new(Code::LeftOut, span, message);
            if more > 0 {
                let places = if more == 1 { "place" } else { "places" };
                diagnostic = diagnostic.note(format!("and at {more} more {places}"));
            }
            self.diagnostics[input].push(diagnostic);
        }
        for one in &mut self.diagnostics {
            one.sort();
        }
        self.diagnostics
    }
}

/// Returns the byte offset of a line and column, both counted from 1.
fn byte_of(text: &str, line: usize, column: usize) -> usize {
    let before = text.split_inclusive('\n').take(line.saturating_sub(1));
    let start: usize = before.map(str::len).sum();
    (start + column.saturating_sub(1)).min(text.len())
}

/// A JSON text that YAML understands as well. JSON may write a character above U+FFFF, such as an
/// emoji, as two escapes (`\ud83d\ude80`); YAML has one for it (`\U0001f680`).
struct Escapes<'a> {
    text: Cow<'a, str>,
    /// The offset in `text` at which each rewritten escape ends. A rewritten escape is shorter than
    /// the pair that it replaces.
    ends: Vec<usize>,
}

impl<'a> Escapes<'a> {
    const OLD_LEN: usize = 12;
    const NEW_LEN: usize = 10;

    fn of(text: &'a str) -> Self {
        let mut new = String::new();
        let (mut ends, mut done, mut at) = (Vec::new(), 0, 0);
        while let Some(next) = text[at..].find('\\') {
            at += next;
            let pair = text.get(at..at + Self::OLD_LEN);
            let unit = |from: usize| {
                let escape = pair?.get(from..from + 6)?;
                u16::from_str_radix(escape.strip_prefix("\\u")?, 16).ok()
            };
            let units = unit(0).zip(unit(6));
            let letter = units.and_then(|(high, low)| {
                let mut letters = char::decode_utf16([high, low]);
                letters
                    .next()?
                    .ok()
                    .filter(|letter| letter.len_utf16() == 2)
            });
            match letter {
                Some(letter) => {
                    new.push_str(&text[done..at]);
                    let _ = write!(new, "\\U{:08x}", u32::from(letter));
                    ends.push(new.len());
                    at += Self::OLD_LEN;
                    done = at;
                }
                // Skip the escaped character, which may be a backslash.
                None => at = (at + 2).min(text.len()),
            }
            if !text.is_char_boundary(at) {
                break;
            }
        }
        if ends.is_empty() {
            return Self {
                text: Cow::Borrowed(text),
                ends,
            };
        }
        new.push_str(&text[done..]);
        Self {
            text: Cow::Owned(new),
            ends,
        }
    }

    /// Converts a byte range in the text with rewritten escapes to the range in the original JSON.
    fn original(&self, range: &Range<usize>) -> Range<usize> {
        let byte = |at: usize| {
            let before = self.ends.iter().filter(|&&end| end <= at).count();
            at + before * (Self::OLD_LEN - Self::NEW_LEN)
        };
        byte(range.start)..byte(range.end)
    }
}

/// Returns the range that a diagnostic highlights. For a long part, that is only its first byte.
fn head(part: &InputPart) -> Range<usize> {
    if part.range.len() > 60 {
        part.range.start..part.range.start + 1
    } else {
        part.range.clone()
    }
}

fn within(part: &InputPart, range: &Range<usize>) -> InputPart {
    InputPart {
        input: part.input,
        range: part.range.start + range.start..part.range.start + range.end,
    }
}

/// Returns whether the JSON value at the start of `rest` is set: not null, false, empty or, for
/// most keys, zero.
fn has_value(key: &str, rest: &str) -> bool {
    let rest = rest.trim_start_matches(['"', ' ', '\n', '\r', '\t', ':']);
    let mut values = serde_json::Deserializer::from_str(rest).into_iter::<Value>();
    match values.next() {
        // For the swap settings, zero is a real value that disables swap.
        Some(Ok(value)) if matches!(key, "MemorySwappiness" | "SwapBytes") => !value.is_null(),
        Some(Ok(value)) => !is_empty(&value),
        _ => true,
    }
}

fn is_empty(value: &Value) -> bool {
    match value {
        Value::Null | Value::Bool(false) => true,
        Value::Bool(true) => false,
        Value::Number(number) => number.as_f64() == Some(0.0),
        Value::String(text) => text.is_empty(),
        Value::Array(items) => items.iter().all(is_empty),
        Value::Object(fields) => fields.values().all(is_empty),
    }
}

/// The byte ranges of the elements of a JSON array, or of the members of an object with their keys.
fn members(text: &str) -> Vec<(Option<String>, Range<usize>)> {
    let bytes = text.as_bytes();
    let (mut depth, mut start, mut key) = (0_u32, 0, None);
    let (mut members, mut in_string, mut escaped) = (Vec::new(), false, false);
    let mut add = |key: &mut Option<String>, range: Range<usize>| {
        let piece = &text[range.clone()];
        let begin = range.start + (piece.len() - piece.trim_start().len());
        let end = begin + piece.trim().len();
        if begin < end {
            members.push((key.take(), begin..end));
        }
    };
    for (at, &byte) in bytes.iter().enumerate() {
        if in_string {
            match byte {
                _ if escaped => escaped = false,
                b'\\' => escaped = true,
                b'"' => in_string = false,
                _ => {}
            }
            continue;
        }
        match byte {
            b'"' => in_string = true,
            b'[' | b'{' => {
                depth += 1;
                if depth == 1 {
                    start = at + 1;
                }
            }
            b']' | b'}' => {
                depth = depth.saturating_sub(1);
                if depth == 0 {
                    add(&mut key, start..at);
                    break;
                }
            }
            b',' if depth == 1 => {
                add(&mut key, start..at);
                start = at + 1;
            }
            b':' if depth == 1 => {
                key = serde_json::from_str(text[start..at].trim()).ok();
                start = at + 1;
            }
            _ => {}
        }
    }
    members
}

/// Detects the kind of an object by its keys.
fn kind(text: &str) -> Option<InspectedKind> {
    if !text.starts_with('{') {
        return None;
    }
    let all = members(text);
    let has = |key: &str| all.iter().any(|(name, _)| name.as_deref() == Some(key));
    let spec = all
        .iter()
        .find(|(name, _)| name.as_deref() == Some("Spec"))
        .map(|(_, range)| members(&text[range.clone()]));
    let spec_has = |key: &str| {
        let spec = spec.iter().flatten();
        let mut names = spec.map(|(name, _)| name.as_deref());
        names.any(|name| name == Some(key))
    };
    if has("DesiredState") && has("NodeID") || has("ServiceID") {
        Some(InspectedKind::Task)
    } else if spec.is_some() && (has("Description") || spec_has("Availability")) {
        Some(InspectedKind::Node)
    } else if spec_has("TaskTemplate") {
        Some(InspectedKind::Service)
    } else if has("IPAM") && has("Driver") {
        Some(InspectedKind::Network)
    } else if has("Swarm") && has("NCPU") {
        Some(InspectedKind::Info)
    } else if has("Mountpoint") || has("ClusterVolume") {
        Some(InspectedKind::Volume)
    } else if spec_has("Data") {
        Some(InspectedKind::Config)
    } else if spec_has("Name") && has("CreatedAt") {
        Some(InspectedKind::Secret)
    } else {
        None
    }
}
