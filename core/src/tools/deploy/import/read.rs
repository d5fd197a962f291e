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

/// What [`InspectReader::decode`] does about the keys that a type lacks.
#[derive(Clone, Copy)]
pub(super) enum ExtraKeys<'k> {
    Ignore,
    /// Reports each key that has a value as left out, except for these top-level keys.
    ReportExcept(&'k [&'k str]),
}

impl ExtraKeys<'_> {
    pub(super) const REPORT: Self = Self::ReportExcept(&[]);
}

/// Where a warning occurs in one input.
struct WarningPlaces {
    first: Range<usize>,
    further_count: u32,
}

/// Reads the docker outputs that are imported, and collects the errors and warnings for each.
pub(super) struct InspectReader<'a> {
    sources: Vec<SourceText<'a>>,
    diagnostics: Vec<Diagnostics>,
    /// The warnings by input index and message.
    warnings: BTreeMap<(usize, String), WarningPlaces>,
    /// The warnings about things that the scenario leaves out.
    left_out: FlatSet<String>,
}

const EXPECTED: &str = "give the JSON of docker node, service, network, config or secret inspect, \
                        or of docker info --format '{{json .}}'";

/// A diagnostic highlights a part in full up to this many bytes.
const HIGHLIGHT_LENGTH_MAX: usize = 60;

/// Skips leading whitespace and terminal control sequences, which a recorded session has around its
/// prompts.
fn skip_invisible(mut text: &str) -> &str {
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
        let mut objects = Vec::new();
        for input in 0..self.sources.len() {
            for range in self.top_level_values(input) {
                for part in self.elements(InputPart { input, range }) {
                    match detect_kind(self.text(&part)) {
                        Some(kind) => objects.push(InspectedObject { kind, part }),
                        None => self.refuse(
                            &part,
                            "this is not a node, service, task, network, config or secret",
                        ),
                    }
                }
            }
        }

        // A file may be empty or `[]`: a cluster without configs has none to inspect.
        if objects.is_empty() && self.diagnostics.iter().all(|it| it.is_empty()) {
            let part = InputPart {
                input: 0,
                range: 0..0,
            };
            self.refuse(&part, "there is nothing to import");
        }
        objects
    }

    /// Returns the elements of a JSON array, or else the value itself.
    fn elements(&self, value: InputPart) -> Vec<InputPart> {
        let text = self.text(&value);
        if !text.starts_with('[') {
            return vec![value];
        }
        members(text)
            .iter()
            .map(|element| within(&value, &element.range))
            .collect()
    }

    /// Returns the byte ranges of the top-level JSON arrays and objects of an input. Other text,
    /// such as a prompt or IDs above the output, is skipped with a warning. Stops at a syntax error
    /// and reports it.
    fn top_level_values(&mut self, input: usize) -> Vec<Range<usize>> {
        let text = self.sources[input].text();
        let part = |range| InputPart { input, range };
        let mut values = Vec::new();
        let mut first_skipped_line: Option<Range<usize>> = None;

        let mut at = 0;
        loop {
            let start = text.len() - skip_invisible(&text[at..]).len();
            if start == text.len() {
                break;
            }

            let line_end = text[start..]
                .find('\n')
                .map_or(text.len(), |end| start + end);
            if !is_output(&text[start..], &text[start..line_end]) {
                first_skipped_line.get_or_insert(start..line_end);
                at = line_end;
                continue;
            }

            let mut stream =
                serde_json::Deserializer::from_str(&text[start..]).into_iter::<IgnoredAny>();
            if let Some(Err(error)) = stream.next() {
                self.refuse_syntax(input, start, &error);
                return values;
            }
            at = start + stream.byte_offset();
            values.push(start..at);
        }

        match first_skipped_line {
            Some(range) if values.is_empty() => self.refuse(&part(range), "this is not JSON"),
            Some(range) => self.warn(&part(range), "this is not JSON and is skipped"),
            None => {}
        }
        values
    }

    /// Reports a syntax error in the JSON value that begins at the byte `start` of an input.
    fn refuse_syntax(&mut self, input: usize, start: usize, error: &serde_json::Error) {
        let text = self.sources[input].text();
        let at = start + byte_of(&text[start..], error.line(), error.column());
        let place = InputPart {
            input,
            range: at..at,
        };

        // The message ends with a line and a column that count from `start`, which would mislead.
        let message = error.to_string();
        let why = message.split(" at line ").next().unwrap_or(&message);
        self.refuse(&place, &format!("this is not JSON: {why}"));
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
        Some(within(part, &find_member(&members, key)?.range))
    }

    /// Reports a part that cannot be imported.
    pub(super) fn refuse(&mut self, part: &InputPart, message: &str) {
        let span = self.sources[part.input].span(highlight(part));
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
        self.warnings
            .entry(key)
            .and_modify(|places| places.further_count += 1)
            .or_insert_with(|| WarningPlaces {
                first: highlight(part),
                further_count: 0,
            });
    }

    /// Reports that no input says where the tasks of the services run.
    pub(super) fn warn_of_guessed_placement(&mut self, service: &InputPart) {
        let span = self.sources[service.input].span(highlight(service));
        let message = "no file has the tasks of the services: where they run is a guess";
        let help = "add the output of docker inspect $(docker node ps -q $(docker node ls -q))";
        self.diagnostics[service.input]
            .push(Diagnostic::new(Code::LeftOut, span, message).help(help));
    }

    /// Decodes the keys of a part that a type has, and ignores the others. The JSON reader is tried
    /// first, because it is faster; only `decode` can say where an error is.
    pub(super) fn decode_subset<T: DeserializeOwned>(&mut self, part: &InputPart) -> Option<T> {
        serde_json::from_str(self.text(part))
            .ok()
            .or_else(|| self.decode(part, ExtraKeys::Ignore))
    }

    /// Decodes a part that the import can do without, and reports it as left out if it has errors.
    pub(super) fn try_decode<T: DeserializeOwned>(
        &mut self,
        part: &InputPart,
        what: &str,
    ) -> Option<T> {
        // The diagnostics of this part are collected apart from the earlier ones, and dropped.
        let earlier = std::mem::take(&mut self.diagnostics[part.input]);
        let value = self.decode(part, ExtraKeys::Ignore);
        let diagnostics = std::mem::replace(&mut self.diagnostics[part.input], earlier);

        if diagnostics.has_errors() {
            self.leave_out(part, format!("{what} cannot be read and is left out"));
            return None;
        }
        value
    }

    /// Decodes a part, and reports its errors at their places in the input.
    pub(super) fn decode<T: DeserializeOwned>(
        &mut self,
        part: &InputPart,
        extra_keys: ExtraKeys<'_>,
    ) -> Option<T> {
        let mut diagnostics = Diagnostics::new();
        let escapes = Escapes::rewrite(self.text(part));
        let (value, unknown) = match YamlDocument::parse(&escapes.text) {
            Ok(mut document) => document.decode_known(&mut diagnostics),
            Err(problems) => {
                diagnostics = problems;
                (None, Vec::new())
            }
        };

        // The parser's places are in the rewritten text of the part, and not in the whole input.
        for diagnostic in &*diagnostics {
            let range = within(part, &escapes.original(&diagnostic.span.range())).range;
            self.diagnostics[part.input].push(Diagnostic {
                span: self.sources[part.input].span(range),
                ..diagnostic.clone()
            });
        }

        if let ExtraKeys::ReportExcept(ignored_keys) = extra_keys {
            self.leave_out_keys(part, &escapes, unknown, ignored_keys);
        }
        value
    }

    /// Reports the `unknown` keys of a part as left out, unless they are unset or ignored.
    fn leave_out_keys(
        &mut self,
        part: &InputPart,
        escapes: &Escapes<'_>,
        unknown: Vec<UnknownKey>,
        ignored_keys: &[&str],
    ) {
        let text = self.text(part);
        for UnknownKey { path, key, span } in unknown {
            let key_range = escapes.original(&span.range());
            let is_ignored = path.is_empty() && ignored_keys.contains(&key.as_str());
            if is_ignored || !has_value(&key, &text[key_range.end.min(text.len())..]) {
                continue;
            }
            let dot = if path.is_empty() { "" } else { "." };
            let place = within(part, &key_range);
            self.leave_out(&place, format!("`{path}{dot}{key}` is left out"));
        }
    }

    /// The diagnostics of each input.
    pub(super) fn finish(mut self) -> Vec<Diagnostics> {
        for ((input, message), places) in self.warnings {
            let span = self.sources[input].span(places.first);
            let more = places.further_count;
            let mut diagnostic = Diagnostic::new(Code::LeftOut, span, message);
            if more > 0 {
                let noun = if more == 1 { "place" } else { "places" };
                diagnostic = diagnostic.note(format!("and at {more} more {noun}"));
            }
            self.diagnostics[input].push(diagnostic);
        }

        for diagnostics in &mut self.diagnostics {
            diagnostics.sort();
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
    const OLD_LEN: usize = r"\ud83d\ude80".len();
    const NEW_LEN: usize = r"\U0001f680".len();

    /// Replaces each escaped surrogate pair with YAML's escape. Borrows `text` if it has none.
    fn rewrite(text: &'a str) -> Self {
        let mut rewritten = String::new();
        let mut ends = Vec::new();
        let mut copied_until = 0;

        let mut at = 0;
        while let Some(next) = text[at..].find('\\') {
            at += next;
            match text
                .get(at..at + Self::OLD_LEN)
                .and_then(decode_surrogate_pair)
            {
                Some(character) => {
                    rewritten.push_str(&text[copied_until..at]);
                    let _ = write!(rewritten, "\\U{:08x}", u32::from(character));
                    ends.push(rewritten.len());
                    at += Self::OLD_LEN;
                    copied_until = at;
                }
                // Skip the escaped character, which may be a backslash.
                None => at = (at + 2).min(text.len()),
            }
            // Valid JSON escapes only ASCII. Anything else must not make the next slice panic.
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
        rewritten.push_str(&text[copied_until..]);
        Self {
            text: Cow::Owned(rewritten),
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

/// Decodes two escapes, such as `\ud83d\ude80`, if they stand for one character.
fn decode_surrogate_pair(escapes: &str) -> Option<char> {
    let code_unit = |escape: &str| u16::from_str_radix(escape.strip_prefix("\\u")?, 16).ok();
    let (high, low) = escapes.split_at_checked(escapes.len() / 2)?;
    let mut characters = char::decode_utf16([code_unit(high)?, code_unit(low)?]);
    let first = characters.next()?.ok()?;
    (first.len_utf16() == 2).then_some(first)
}

/// Returns the range that a diagnostic highlights. For a long part, that is only its first byte.
fn highlight(part: &InputPart) -> Range<usize> {
    if part.range.len() > HIGHLIGHT_LENGTH_MAX {
        part.range.start..part.range.start + 1
    } else {
        part.range.clone()
    }
}

/// Returns the part at `range`, which is relative to the start of `part`.
fn within(part: &InputPart, range: &Range<usize>) -> InputPart {
    InputPart {
        input: part.input,
        range: part.range.start + range.start..part.range.start + range.end,
    }
}

/// Returns whether the JSON value in the text `after_key` is set: not null, false, empty or, for
/// most keys, zero.
fn has_value(key: &str, after_key: &str) -> bool {
    let text = after_key.trim_start_matches(['"', ' ', '\n', '\r', '\t', ':']);
    let mut values = serde_json::Deserializer::from_str(text).into_iter::<Value>();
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

/// An element of a JSON array, or a member of an object.
struct JsonMember {
    key: Option<String>,
    /// The byte range of the value.
    range: Range<usize>,
}

impl JsonMember {
    /// Returns the member at `range` without the whitespace around it, unless it is blank.
    fn trimmed(text: &str, key: Option<String>, range: Range<usize>) -> Option<Self> {
        let value = text[range.clone()].trim_start();
        let start = range.end - value.len();
        let end = start + value.trim_end().len();
        (start < end).then_some(Self {
            key,
            range: start..end,
        })
    }
}

fn find_member<'m>(members: &'m [JsonMember], key: &str) -> Option<&'m JsonMember> {
    members.iter().find(|it| it.key.as_deref() == Some(key))
}

/// Splits a valid JSON array or object into its members.
fn members(text: &str) -> Vec<JsonMember> {
    let mut members = Vec::new();
    let mut depth = 0_u32;
    let mut key = None;
    // Where the current key or value begins.
    let mut start = 0;

    let mut bytes = text.bytes().enumerate();
    while let Some((at, byte)) = bytes.next() {
        match byte {
            b'"' => skip_string(&mut bytes),
            b'[' | b'{' => {
                depth += 1;
                if depth == 1 {
                    start = at + 1;
                }
            }
            b']' | b'}' => {
                depth = depth.saturating_sub(1);
                if depth == 0 {
                    members.extend(JsonMember::trimmed(text, key.take(), start..at));
                    break;
                }
            }
            b',' if depth == 1 => {
                members.extend(JsonMember::trimmed(text, key.take(), start..at));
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

/// Consumes the rest of a JSON string, with its closing quote.
fn skip_string(bytes: &mut impl Iterator<Item = (usize, u8)>) {
    while let Some((_, byte)) = bytes.next() {
        match byte {
            b'"' => return,
            b'\\' => {
                bytes.next();
            }
            _ => {}
        }
    }
}

/// Detects the kind of an object by its keys. A secret comes last, because it has no key of its
/// own: docker shows it like a config without `Data`.
fn detect_kind(text: &str) -> Option<InspectedKind> {
    if !text.starts_with('{') {
        return None;
    }

    let top_level = members(text);
    let spec = find_member(&top_level, "Spec").map(|spec| members(&text[spec.range.clone()]));
    let has = |key: &str| find_member(&top_level, key).is_some();
    let spec_has = |key: &str| find_member(spec.as_deref().unwrap_or_default(), key).is_some();

    if (has("DesiredState") && has("NodeID")) || has("ServiceID") {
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
