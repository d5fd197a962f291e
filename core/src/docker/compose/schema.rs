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
use super::value::{ComposeEntry, ComposeNode, ComposeValue, to_int};
use crate::base::diagnostic::Span;
use crate::base::time::parse_duration;
use crate::docker::cli::values::is_port_spec;

// The points with which gojsonschema picks the alternative that fits a value best.
const ERROR_PENALTY: i64 = 2;
const NULL_OR_BOOL_POINTS: i64 = 3;
const OTHER_VALUE_POINTS: i64 = 4;
/// The points for a required key that is present, and for a key that matches a pattern.
const KEY_POINTS: i64 = 1;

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
    /// A port, as a value of one of these types.
    Port(&'static [Type]),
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
    /// Docker warns that the key has no effect.
    Unsupported,
    /// Docker warns that the key is deprecated, with this reason.
    Deprecated(&'static str),
}

/// What happens to unknown keys.
#[derive(Clone, Copy, Debug)]
pub(super) enum Others {
    Refused,
    Tolerated,
    /// Unknown keys are tolerated from this version on.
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
    /// Docker's message, in which `{path}` stands for the path.
    message: String,
    is_wrong_type: bool,
    span: Span,
    help: Option<String>,
}

impl SchemaError {
    /// The number of parts in the dotted path. The path of the root has one, too.
    fn depth(&self) -> usize {
        let parts = self.path.iter().flat_map(|key| key.split('.'));
        parts.count().max(1)
    }

    /// Whether docker reports this error rather than an earlier one.
    fn outranks(&self, earlier: &Self) -> bool {
        if self.depth() == earlier.depth() {
            self.is_wrong_type && !earlier.is_wrong_type
        } else {
            self.depth() > earlier.depth()
        }
    }

    fn into_compose_error(self) -> ComposeError {
        let path = if self.path.is_empty() {
            "(root)".to_owned()
        } else {
            self.path.join(".")
        };
        let message = format!("{path} {}", self.message.replace("{path}", &path));
        ComposeError::at(self.span, message).with_help(self.help)
    }
}

/// Validates a file of version 3.`minor`.
pub(super) fn validate(root: &ComposeNode, minor: u8, schema: Schema) -> Result<(), ComposeError> {
    let mut check = SchemaCheck {
        minor,
        path: Vec::new(),
        mistakes: Vec::new(),
        score: 0,
    };
    check.check_value(root, root.span, schema);

    let mut reported: Option<SchemaError> = None;
    for mistake in check.mistakes {
        if reported.as_ref().is_none_or(|it| mistake.outranks(it)) {
            reported = Some(mistake);
        }
    }
    match reported {
        None => Ok(()),
        Some(mistake) => Err(mistake.into_compose_error()),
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
    fn report(&mut self, span: Span, message: impl Into<String>, help: Option<String>) {
        self.score -= ERROR_PENALTY;
        self.mistakes.push(SchemaError {
            path: self.path.clone(),
            message: message.into(),
            is_wrong_type: false,
            span,
            help,
        });
    }

    fn report_wrong_type(&mut self, node: &ComposeNode, span: Span, expected: &[Type]) {
        let words: Vec<&str> = expected.iter().map(|kind| kind.word()).collect();
        let words = match words.as_slice() {
            [others @ .., last] if !others.is_empty() => format!("{} or {last}", others.join(", ")),
            words => words.concat(),
        };

        self.score -= ERROR_PENALTY;
        self.mistakes.push(SchemaError {
            path: self.path.clone(),
            message: format!("must be a {words}"),
            is_wrong_type: true,
            span,
            help: advice::wrong_type(&node.data, expected),
        });
    }

    /// Validates a value, and adds its points to the score. Its errors are reported at `span`.
    fn check_value(&mut self, node: &ComposeNode, span: Span, schema: Schema) {
        self.score += type_points(&schema, &node.data);

        match schema {
            Schema::Any | Schema::Unchecked(_) => {}
            Schema::As(_, schema) => self.check_value(node, span, *schema),
            Schema::Is(types) => {
                if !types.iter().any(|kind| kind.fits(&node.data)) {
                    self.report_wrong_type(node, span, types);
                }
            }
            Schema::Duration => self.check_duration(node, span),
            Schema::OneOf(words) => self.check_one_of(node, span, words),
            Schema::Size => self.check_size(node, span),
            Schema::Port(types) => self.check_port(node, span, types),
            Schema::List(item, repeats) => self.check_list(node, span, item, repeats),
            Schema::Map(map) => self.check_map(node, span, map),
            Schema::Either(schemas) => self.check_either(node, span, schemas),
        }
    }

    fn check_duration(&mut self, node: &ComposeNode, span: Span) {
        let Some(text) = node.text() else {
            self.report_wrong_type(node, span, &[Type::Text]);
            if let Some(mistake) = self.mistakes.last_mut() {
                mistake.help = Some(advice::DURATION.to_owned());
            }
            return;
        };

        if parse_duration(text.strip_prefix('-').unwrap_or(text)).is_err() {
            let help = Some(advice::DURATION.to_owned());
            self.report(span, "Does not match format 'duration'", help);
        }
    }

    fn check_one_of(&mut self, node: &ComposeNode, span: Span, words: &[&str]) {
        let Some(text) = node.text() else {
            return self.report_wrong_type(node, span, &[Type::Text]);
        };

        if !words.contains(&text) {
            let help = advice::did_you_mean(text, words.iter().copied());
            let quoted: Vec<String> = words.iter().map(|word| format!("{word:?}")).collect();
            let choices = quoted.join(", ");
            let message = format!("{{path}} must be one of the following: {choices}");
            self.report(span, message, help);
        }
    }

    fn check_size(&mut self, node: &ComposeNode, span: Span) {
        if !Type::Integer.fits(&node.data) {
            self.report_wrong_type(node, span, &[Type::Integer]);
        } else if matches!(node.data, ComposeValue::Int(size) if size < 0) {
            self.report(span, "Must be greater than or equal to 0", None);
        }
    }

    fn check_port(&mut self, node: &ComposeNode, span: Span, types: &[Type]) {
        if !types.iter().any(|kind| kind.fits(&node.data)) {
            return self.report_wrong_type(node, span, types);
        }

        // A float is refused later, when the file is normalised.
        let is_valid = matches!(node.data, ComposeValue::Float(_))
            || node.printed().is_some_and(|text| is_port_spec(&text));
        if !is_valid {
            let help = Some(advice::PORT.to_owned());
            self.report(span, "Does not match format 'ports'", help);
        }
    }

    /// If no alternative is valid, reports the errors of the first one with the best score.
    fn check_either(&mut self, node: &ComposeNode, span: Span, schemas: &[Schema]) {
        let mut best: Option<Self> = None;
        for &schema in schemas {
            let mut check = Self {
                minor: self.minor,
                path: self.path.clone(),
                mistakes: Vec::new(),
                score: 0,
            };
            check.check_value(node, span, schema);
            if check.mistakes.is_empty() {
                return;
            }
            if best.as_ref().is_none_or(|best| check.score > best.score) {
                best = Some(check);
            }
        }

        if let Some(best) = best {
            self.score += best.score - ERROR_PENALTY;
            self.mistakes.extend(best.mistakes);
        }
    }

    fn check_list(
        &mut self,
        node: &ComposeNode,
        span: Span,
        item_schema: &Schema,
        repeats: Repeats,
    ) {
        let ComposeValue::List(items) = &node.data else {
            return self.report_wrong_type(node, span, &[Type::List]);
        };
        if repeats == Repeats::Refused {
            self.check_unique(items);
        }

        for (index, item) in items.iter().enumerate() {
            self.path.push(index.to_string());
            self.check_value(item, item.span, *item_schema);
            self.path.pop();
        }
    }

    /// Reports the first item that repeats an earlier one.
    fn check_unique(&mut self, items: &[ComposeNode]) {
        for (later, item) in items.iter().enumerate() {
            if let Some(earlier) = items[..later].iter().position(|other| same(item, other)) {
                let message = format!("array items[{earlier},{later}] must be unique");
                self.report(item.span, message, None);
                return;
            }
        }
    }

    /// Validates a mapping: first its required keys, then unknown keys, then the values.
    fn check_map(&mut self, node: &ComposeNode, span: Span, map: &Map) {
        let ComposeValue::Map(entries) = &node.data else {
            return self.check_non_map(node, span, map);
        };

        for key in map.required {
            if node.get(key).is_none() {
                self.report(span, format!("{key} is required"), None);
            } else {
                self.score += KEY_POINTS;
            }
        }

        // All keys are checked before any value, since the order of the errors matters.
        let mut allowed: Vec<(&ComposeEntry, Schema)> = Vec::new();
        for entry in entries {
            match self.schema_of(map, &entry.key) {
                Some(schema) => allowed.push((entry, schema)),
                None => {
                    let message = format!("Additional property {} is not allowed", entry.key);
                    let help = advice::unknown_key(map, &entry.key, self.minor);
                    self.report(entry.key_span, message, help);
                }
            }
        }

        for (entry, schema) in allowed {
            // Without fixed keys, every allowed key counts as the match of a pattern.
            if map.keys.is_empty() {
                self.score += KEY_POINTS;
            }
            self.check_entry(entry, schema);
        }
    }

    /// Validates a value of another type where a mapping is expected.
    fn check_non_map(&mut self, node: &ComposeNode, span: Span, map: &Map) {
        if map.or.iter().any(|kind| kind.fits(&node.data)) {
            return;
        }

        // Docker says "mapping or null", but "boolean or mapping".
        let mut types = vec![Type::Map];
        types.extend(map.or);
        if map.or == [Type::Bool] {
            types.reverse();
        }
        self.report_wrong_type(node, span, &types);
    }

    fn check_entry(&mut self, entry: &ComposeEntry, schema: Schema) {
        let span = match entry.value.data {
            ComposeValue::Map(_) | ComposeValue::List(_) => entry.key_span,
            _ => entry.value.span,
        };
        self.path.push(entry.key.clone());
        self.check_value(&entry.value, span, schema);
        self.path.pop();
    }

    /// The schema of a key; none if the key is invalid.
    fn schema_of(&self, map: &Map, key: &str) -> Option<Schema> {
        if let Some(row) = map.key(key, self.minor) {
            return Some(row.value);
        }
        let allows_extensions = map
            .extensions_since
            .is_some_and(|since| since <= self.minor);
        if allows_extensions && key.starts_with("x-") {
            return Some(Schema::Any);
        }

        match map.others {
            Others::Refused => None,
            Others::Tolerated => Some(Schema::Any),
            Others::ToleratedSince(since) => (since <= self.minor).then_some(Schema::Any),
            Others::Names(schema) => is_object_name(key).then_some(*schema),
            Others::LooseNames(schema) => Some(if is_object_name(key) {
                *schema
            } else {
                Schema::Any
            }),
            Others::AnyKey(schema) => Some(*schema),
            Others::Words(schema) => {
                let is_word = key.bytes().all(|byte| byte.is_ascii_lowercase());
                Some(if is_word { *schema } else { Schema::Any })
            }
        }
    }
}

/// The points that a value earns for having a fitting type. They decide between alternatives.
fn type_points(schema: &Schema, data: &ComposeValue) -> i64 {
    let earns_points = match schema {
        // For `As`, the inner schema gives the points.
        Schema::Any | Schema::Unchecked(_) | Schema::As(..) => false,
        Schema::Either(_) => true,
        _ => schema.takes(data),
    };
    if !earns_points {
        return 0;
    }

    match data {
        ComposeValue::Null | ComposeValue::Bool(_) => NULL_OR_BOOL_POINTS,
        _ => OTHER_VALUE_POINTS,
    }
}

/// Whether a key can name a service or another object: `[a-zA-Z0-9._-]+`.
fn is_object_name(key: &str) -> bool {
    !key.is_empty()
        && key
            .bytes()
            .all(|byte| byte.is_ascii_alphanumeric() || b"._-".contains(&byte))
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
            Self::Is(types) | Self::Port(types) => types.iter().any(|kind| kind.fits(data)),
            Self::Duration | Self::OneOf(_) => Type::Text.fits(data),
            Self::Size => Type::Integer.fits(data),
            Self::List(..) => Type::List.fits(data),
            Self::Map(map) => Type::Map.fits(data) || map.or.iter().any(|kind| kind.fits(data)),
            Self::Either(schemas) => schemas.iter().any(|schema| schema.takes(data)),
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
