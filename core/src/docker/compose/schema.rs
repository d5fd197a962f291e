//! Validation of stack files against the table of keys.
//!
//! Upstream: docker/cli `cli/compose/schema/data/config_schema_v3.*.json`, `schema.go`, and
//! `xeipuuv/gojsonschema`, whose rules decide which of several errors is reported: the deepest; of
//! equally deep ones, a value of the wrong type; otherwise the first.
//!
//! Left out: differences between the versions beyond the keys (3.0 requires `version` and checks
//! fewer formats).

use super::advice;
use super::error::ComposeError;
use super::normal::Form;
use super::value::{ComposeNode, ComposeValue, to_int};
use crate::base::diagnostic::Span;
use crate::base::time::parse_duration;
use crate::docker::cli::values::is_port_spec;

/// The valid values of a key.
#[derive(Clone, Copy, Debug)]
pub(super) enum Schema {
    /// Any value.
    Any,
    /// A value with a normal form of its own.
    As(Form, &'static Schema),
    /// Any value is valid; this schema only applies when the value is normalised.
    Unchecked(&'static Schema),
    /// A value of one of these types.
    Is(&'static [Type]),
    /// A duration.
    Duration,
    /// One of these strings.
    OneOf(&'static [&'static str]),
    /// A non-negative integer.
    Size,
    /// A port, as a number or a string.
    Port(Type),
    /// A list.
    List(&'static Schema, Repeats),
    /// A mapping.
    Map(&'static Map),
    /// One of these.
    Either(&'static [Schema]),
}

/// Whether a list may contain duplicates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Repeats {
    Allowed,
    Refused,
}

/// A type of JSON.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Type {
    Text,
    Number,
    Integer,
    Bool,
    Null,
    Map,
    List,
}

/// A mapping.
#[derive(Clone, Copy, Debug)]
pub(super) struct Map {
    /// The known keys.
    pub(super) keys: &'static [Key],
    /// What happens to other keys.
    pub(super) others: Others,
    /// Keys that begin with `x-` are allowed from this version on.
    pub(super) extensions_since: Option<u8>,
    /// The required keys.
    pub(super) required: &'static [&'static str],
    /// Other types that are valid instead.
    pub(super) or: &'static [Type],
}

/// A key of a mapping.
#[derive(Clone, Copy, Debug)]
pub(super) struct Key {
    pub(super) name: &'static str,
    /// The minor version that introduced it: 3.`since`.
    pub(super) since: u8,
    pub(super) value: Schema,
    pub(super) printed: PrintRule,
    pub(super) effect: KeyEffect,
}

/// When docker prints a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum PrintRule {
    /// If its value is not empty.
    Filled,
    /// If it has a value.
    Given,
    Always,
}

/// What docker does with a key when it deploys a stack.
#[derive(Clone, Copy, Debug)]
pub(super) enum KeyEffect {
    Used,
    /// It warns that the key has no effect.
    Unsupported,
    /// It warns, for this reason.
    Deprecated(&'static str),
}

/// What happens to unknown keys.
#[derive(Clone, Copy, Debug)]
pub(super) enum Others {
    /// They are refused.
    Refused,
    /// They are tolerated.
    Tolerated,
    /// They are tolerated from this version on.
    ToleratedSince(u8),
    /// Any valid name, such as that of a service; others are refused.
    Names(&'static Schema),
    /// Any valid name; others are ignored.
    LooseNames(&'static Schema),
    /// Any key at all.
    AnyKey(&'static Schema),
    /// Keys of lower-case letters.
    Words(&'static Schema),
}

impl Type {
    const fn word(self) -> &'static str {
        match self {
            Self::Text => "string",
            Self::Number => "number",
            Self::Integer => "integer",
            Self::Bool => "boolean",
            Self::Null => "null",
            Self::Map => "mapping",
            Self::List => "list",
        }
    }

    fn fits(self, data: &ComposeValue) -> bool {
        match (self, data) {
            (Self::Text, ComposeValue::Text(_) | ComposeValue::Time(_))
            | (Self::Number, ComposeValue::Int(_) | ComposeValue::Float(_))
            | (Self::Integer, ComposeValue::Int(_))
            | (Self::Bool, ComposeValue::Bool(_))
            | (Self::Null, ComposeValue::Null)
            | (Self::Map, ComposeValue::Map(_))
            | (Self::List, ComposeValue::List(_)) => true,
            (Self::Integer, ComposeValue::Float(number)) => to_int(*number).is_some(),
            _ => false,
        }
    }
}

/// An error, with the data that decides which error is reported.
struct SchemaError {
    path: Vec<String>,
    message: String,
    is_type: bool,
    span: Span,
    help: Option<String>,
}

/// Validates a file of version 3.`minor`.
pub(super) fn validate(root: &ComposeNode, minor: u8, schema: Schema) -> Result<(), ComposeError> {
    let mut check = SchemaCheck {
        minor,
        path: Vec::new(),
        mistakes: Vec::new(),
        score: 0,
    };
    check.value(root, root.span, schema);
    let mut worst: Option<SchemaError> = None;
    for mistake in check.mistakes {
        let depth = |mistake: &SchemaError| {
            mistake
                .path
                .iter()
                .map(|part| part.split('.').count())
                .sum::<usize>()
        };
        let wins = worst.as_ref().is_none_or(|worst| {
            // The path of the root has a length of one, too.
            let (own, other) = (depth(&mistake).max(1), depth(worst).max(1));
            own > other || (own == other && mistake.is_type && !worst.is_type)
        });
        if wins {
            worst = Some(mistake);
        }
    }
    match worst {
        None => Ok(()),
        Some(mistake) => {
            let place = if mistake.path.is_empty() {
                "(root)".to_owned()
            } else {
                mistake.path.join(".")
            };
            let message = format!("{place} {}", mistake.message.replace("{path}", &place));
            Err(ComposeError::at(mistake.span, message).with_help(mistake.help))
        }
    }
}

struct SchemaCheck {
    minor: u8,
    path: Vec<String>,
    mistakes: Vec<SchemaError>,
    /// How well the values fit, in the points of gojsonschema.
    score: i64,
}

impl SchemaCheck {
    fn mistake(&mut self, span: Span, message: impl Into<String>, help: Option<String>) {
        self.score -= 2;
        self.mistakes.push(SchemaError {
            path: self.path.clone(),
            message: message.into(),
            is_type: false,
            span,
            help,
        });
    }

    fn wrong_type(&mut self, node: &ComposeNode, span: Span, expected: &[Type]) {
        let words: Vec<&str> = expected.iter().map(|one| one.word()).collect();
        let words = match words.as_slice() {
            [rest @ .., last] if !rest.is_empty() => format!("{} or {last}", rest.join(", ")),
            words => words.concat(),
        };
        self.score -= 2;
        self.mistakes.push(SchemaError {
            path: self.path.clone(),
            message: format!("must be a {words}"),
            is_type: true,
            span,
            help: advice::of_type(&node.data, expected),
        });
    }

    fn value(&mut self, node: &ComposeNode, span: Span, schema: Schema) {
        let is_checked = match schema {
            Schema::Any | Schema::Unchecked(_) | Schema::As(..) => false,
            Schema::Either(_) => true,
            _ => schema.takes(&node.data),
        };
        if is_checked {
            self.score += if matches!(node.data, ComposeValue::Null | ComposeValue::Bool(_)) {
                3
            } else {
                4
            };
        }
        match schema {
            Schema::Any | Schema::Unchecked(_) => {}
            Schema::As(_, schema) => self.value(node, span, *schema),
            Schema::Is(types) => {
                if !types.iter().any(|one| one.fits(&node.data)) {
                    self.wrong_type(node, span, types);
                }
            }
            Schema::Duration => match &node.data {
                ComposeValue::Text(text)
                    if parse_duration(text.strip_prefix('-').unwrap_or(text)).is_ok() => {}
                ComposeValue::Text(_) => {
                    let help = Some(advice::DURATION.to_owned());
                    self.mistake(span, "Does not match format 'duration'", help);
                }
                _ => {
                    self.wrong_type(node, span, &[Type::Text]);
                    if let Some(mistake) = self.mistakes.last_mut() {
                        mistake.help = Some(advice::DURATION.to_owned());
                    }
                }
            },
            Schema::OneOf(words) => match &node.data {
                ComposeValue::Text(text) if words.contains(&text.as_str()) => {}
                ComposeValue::Text(text) => {
                    let help = advice::word(text, words.iter().copied());
                    let words: Vec<String> = words.iter().map(|word| format!("{word:?}")).collect();
                    let words = words.join(", ");
                    let message = format!("{{path}} must be one of the following: {words}");
                    self.mistake(span, message, help);
                }
                _ => self.wrong_type(node, span, &[Type::Text]),
            },
            Schema::Size => {
                if !Type::Integer.fits(&node.data) {
                    self.wrong_type(node, span, &[Type::Integer]);
                } else if matches!(node.data, ComposeValue::Int(size) if size < 0) {
                    self.mistake(span, "Must be greater than or equal to 0", None);
                }
            }
            Schema::Port(kind) => {
                if !kind.fits(&node.data) {
                    self.wrong_type(node, span, &[kind]);
                } else if !matches!(node.data, ComposeValue::Float(_))
                    && !node.printed().is_some_and(|text| is_port_spec(&text))
                {
                    let help = Some(advice::PORT.to_owned());
                    self.mistake(span, "Does not match format 'ports'", help);
                }
            }
            Schema::List(item, repeats) => self.list(node, span, item, repeats),
            Schema::Map(map) => self.map(node, span, map),
            Schema::Either(schemas) => self.either(node, span, schemas),
        }
    }

    /// If no alternative is valid, reports the errors of the first one with the best score.
    fn either(&mut self, node: &ComposeNode, span: Span, schemas: &[Schema]) {
        let mut best: Option<Self> = None;
        for &schema in schemas {
            let mut check = Self {
                minor: self.minor,
                path: self.path.clone(),
                mistakes: Vec::new(),
                score: 0,
            };
            check.value(node, span, schema);
            if check.mistakes.is_empty() {
                return;
            }
            if best.as_ref().is_none_or(|best| check.score > best.score) {
                best = Some(check);
            }
        }
        if let Some(best) = best {
            self.score += best.score - 2;
            self.mistakes.extend(best.mistakes);
        }
    }

    fn list(&mut self, node: &ComposeNode, span: Span, item: &Schema, repeats: Repeats) {
        let ComposeValue::List(items) = &node.data else {
            return self.wrong_type(node, span, &[Type::List]);
        };
        if repeats == Repeats::Refused {
            // The last pair is the reported one.
            'search: for (later, one) in items.iter().enumerate() {
                for (earlier, other) in items[..later].iter().enumerate() {
                    if same(one, other) {
                        let message = format!("array items[{earlier},{later}] must be unique");
                        self.mistake(one.span, message, None);
                        break 'search;
                    }
                }
            }
        }
        for (index, one) in items.iter().enumerate() {
            self.path.push(index.to_string());
            self.value(one, one.span, *item);
            self.path.pop();
        }
    }

    fn map(&mut self, node: &ComposeNode, span: Span, map: &Map) {
        let ComposeValue::Map(entries) = &node.data else {
            if map.or.iter().any(|one| one.fits(&node.data)) {
                return;
            }
            let mut types = vec![Type::Map];
            types.extend(map.or);
            if map.or == [Type::Bool] {
                types.reverse();
            }
            return self.wrong_type(node, span, &types);
        };
        for key in map.required {
            if node.get(key).is_none() {
                self.mistake(span, format!("{key} is required"), None);
            } else {
                self.score += 1;
            }
        }
        let mut known: Vec<(&super::value::ComposeEntry, Schema)> = Vec::new();
        for entry in entries {
            match self.schema_of(map, &entry.key) {
                Some(schema) => known.push((entry, schema)),
                None => {
                    let message = format!("Additional property {} is not allowed", entry.key);
                    let help = advice::key(map, &entry.key, self.minor);
                    self.mistake(entry.key_span, message, help);
                }
            }
        }
        for (entry, schema) in known {
            self.score += i64::from(map.keys.is_empty());
            self.path.push(entry.key.clone());
            let span = if matches!(
                entry.value.data,
                ComposeValue::Map(_) | ComposeValue::List(_)
            ) {
                entry.key_span
            } else {
                entry.value.span
            };
            self.value(&entry.value, span, schema);
            self.path.pop();
        }
    }

    /// The schema of a key; none if the key is invalid.
    fn schema_of(&self, map: &Map, key: &str) -> Option<Schema> {
        if let Some(known) = map.key(key, self.minor) {
            return Some(known.value);
        }
        let extends = map
            .extensions_since
            .is_some_and(|since| since <= self.minor);
        if extends && key.starts_with("x-") {
            return Some(Schema::Any);
        }
        let is_name = || {
            !key.is_empty()
                && key
                    .bytes()
                    .all(|byte| byte.is_ascii_alphanumeric() || b"._-".contains(&byte))
        };
        match map.others {
            Others::Refused => None,
            Others::Tolerated => Some(Schema::Any),
            Others::ToleratedSince(since) => (since <= self.minor).then_some(Schema::Any),
            Others::Names(schema) => is_name().then_some(*schema),
            Others::LooseNames(schema) => Some(if is_name() { *schema } else { Schema::Any }),
            Others::AnyKey(schema) => Some(*schema),
            Others::Words(schema) => {
                let is_word = key.bytes().all(|byte| byte.is_ascii_lowercase());
                Some(if is_word { *schema } else { Schema::Any })
            }
        }
    }
}

impl Map {
    /// A key, as version 3.`minor` knows it.
    pub(super) fn key(&self, name: &str, minor: u8) -> Option<&'static Key> {
        let mut keys = self.keys.iter();
        keys.find(|key| key.name == name && key.since <= minor)
    }
}

impl Schema {
    /// Whether a value is of the right type, whatever it contains.
    pub(super) fn takes(&self, data: &ComposeValue) -> bool {
        match self {
            Self::Any | Self::Unchecked(_) => true,
            Self::As(_, schema) => schema.takes(data),
            Self::Is(types) => types.iter().any(|one| one.fits(data)),
            Self::Duration | Self::OneOf(_) => Type::Text.fits(data),
            Self::Size => Type::Integer.fits(data),
            Self::Port(kind) => kind.fits(data),
            Self::List(..) => Type::List.fits(data),
            Self::Map(map) => Type::Map.fits(data) || map.or.iter().any(|one| one.fits(data)),
            Self::Either(schemas) => schemas.iter().any(|one| one.takes(data)),
        }
    }
}

/// Whether two values are equal, regardless of their locations.
fn same(a: &ComposeNode, b: &ComposeNode) -> bool {
    match (&a.data, &b.data) {
        (ComposeValue::List(a), ComposeValue::List(b)) => {
            a.len() == b.len() && a.iter().zip(b).all(|(a, b)| same(a, b))
        }
        (ComposeValue::Map(entries), ComposeValue::Map(others)) => {
            entries.len() == others.len()
                && entries.iter().all(|entry| {
                    b.get(&entry.key)
                        .is_some_and(|other| same(&entry.value, other))
                })
        }
        (a, b) => a == b,
    }
}
