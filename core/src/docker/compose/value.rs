//! A stack file as a mutable tree, made from the parsed YAML before variables are replaced. Every
//! value and key keeps its location.
//!
//! Plain scalars are resolved as by docker's YAML library (`go-yaml/yaml` v3 `resolve.go`): `0400`
//! is octal, `1_000` a number, `yes` a string, `2026-01-02` a timestamp.
//!
//! Left out: integers from 2^63 to 2^64, which are floats here.

use super::normal::order;
use super::schema::Map;
use super::timestamp::Timestamp;
use crate::base::collections::{CollectTree as _, StableSort as _};
use crate::base::diagnostic::Span;
use crate::base::time::parse_duration;
use crate::state::model::Labels;

/// A value with its location in the file.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct ComposeNode {
    pub(super) data: ComposeValue,
    pub(super) span: Span,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) enum ComposeValue {
    Null,
    Bool(bool),
    Int(i64),
    Float(f64),
    Text(String),
    Time(Box<Timestamp>),
    List(Vec<ComposeNode>),
    Map(Vec<ComposeEntry>),
}

/// A key of a mapping and its value.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct ComposeEntry {
    pub(super) key: String,
    pub(super) key_span: Span,
    pub(super) value: ComposeNode,
}

impl ComposeEntry {
    /// An entry without a location.
    pub(super) fn new(key: &str, value: ComposeNode) -> Self {
        Self {
            key: key.to_owned(),
            key_span: NOWHERE,
            value,
        }
    }
}

const NOWHERE: Span = Span {
    start: 0,
    end: 0,
    line: 0,
    column: 0,
};

/// The value of an absent key.
const NOTHING: &ComposeNode = &ComposeNode::new(ComposeValue::Null);

impl ComposeNode {
    /// A value without a location.
    pub(super) const fn new(data: ComposeValue) -> Self {
        Self {
            data,
            span: NOWHERE,
        }
    }

    /// The entries of a mapping; empty for other types.
    pub(super) fn entries(&self) -> &[ComposeEntry] {
        match &self.data {
            ComposeValue::Map(entries) => entries,
            _ => &[],
        }
    }

    /// The items of a list; empty for other types.
    pub(super) fn items(&self) -> &[Self] {
        match &self.data {
            ComposeValue::List(items) => items,
            _ => &[],
        }
    }

    /// The value of a key.
    pub(super) fn get(&self, key: &str) -> Option<&Self> {
        self.entry(key).map(|entry| &entry.value)
    }

    /// The value of a key, or null.
    pub(super) fn at(&self, key: &str) -> &Self {
        self.get(key).unwrap_or(NOTHING)
    }

    pub(super) fn get_mut(&mut self, key: &str) -> Option<&mut Self> {
        let ComposeValue::Map(entries) = &mut self.data else {
            return None;
        };
        let mut entries = entries.iter_mut();
        Some(&mut entries.find(|entry| entry.key == key)?.value)
    }

    /// Sets a key of this mapping. Null removes it.
    pub(super) fn set(&mut self, key: &str, data: ComposeValue, map: &Map) {
        if let ComposeValue::Map(entries) = &mut self.data {
            entries.retain(|entry| entry.key != key);
            if data != ComposeValue::Null {
                entries.push(ComposeEntry::new(key, Self::new(data)));
            }
            order(entries, map);
        }
    }

    /// Whether docker omits the value, because it is null, zero, false or empty.
    pub(super) fn is_empty(&self) -> bool {
        match &self.data {
            ComposeValue::Null => true,
            ComposeValue::Time(_) => false,
            ComposeValue::Bool(value) => !value,
            ComposeValue::Int(number) => *number == 0,
            ComposeValue::Float(number) => *number == 0.0,
            ComposeValue::Text(text) => text.is_empty(),
            ComposeValue::List(items) => items.is_empty(),
            ComposeValue::Map(entries) => entries.is_empty(),
        }
    }

    /// Whether another value means the same, wherever and however it is written. An empty mapping
    /// or list means the same as null, and so as a key that is absent.
    pub(super) fn is_equivalent_to(&self, other: &Self) -> bool {
        self.printed() == other.printed()
            && self.text().is_some() == other.text().is_some()
            && self.has_same_items(other)
            && self.has_same_entries(other)
    }

    fn has_same_items(&self, other: &Self) -> bool {
        let mut pairs = self.items().iter().zip(other.items());
        self.items().len() == other.items().len() && pairs.all(|(a, b)| a.is_equivalent_to(b))
    }

    fn has_same_entries(&self, other: &Self) -> bool {
        let keeps_values = self
            .entries()
            .iter()
            .all(|entry| entry.value.is_equivalent_to(other.at(&entry.key)));
        let mut added = other
            .entries()
            .iter()
            .filter(|entry| self.get(&entry.key).is_none());
        keeps_values && added.all(|entry| entry.value.is_equivalent_to(NOTHING))
    }

    /// Returns a mapping or a list without its children, or else null.
    pub(super) const fn emptied(&self) -> Self {
        Self::new(match self.data {
            ComposeValue::Map(_) => ComposeValue::Map(Vec::new()),
            ComposeValue::List(_) => ComposeValue::List(Vec::new()),
            _ => ComposeValue::Null,
        })
    }

    /// A key and its value.
    pub(super) fn entry(&self, key: &str) -> Option<&ComposeEntry> {
        self.entries().iter().find(|entry| entry.key == key)
    }

    /// The value of a string.
    pub(super) fn text(&self) -> Option<&str> {
        match &self.data {
            ComposeValue::Text(text) => Some(text),
            _ => None,
        }
    }

    /// The string under a key; empty if there is none.
    pub(super) fn text_of(&self, key: &str) -> String {
        self.get(key)
            .and_then(Self::text)
            .unwrap_or_default()
            .to_owned()
    }

    /// The strings of the list under a key.
    pub(super) fn texts_of(&self, key: &str) -> Vec<String> {
        let items = self.at(key).items().iter();
        items.filter_map(Self::printed).collect()
    }

    /// The mapping under a key, with its values as strings.
    pub(super) fn labels_of(&self, key: &str) -> Labels {
        let entries = self.at(key).entries().iter();
        entries
            .map(|entry| (entry.key.clone(), entry.value.printed().unwrap_or_default()))
            .collect_tree()
    }

    /// The value of an integer.
    pub(super) fn int(&self) -> Option<i64> {
        match self.data {
            ComposeValue::Int(number) => Some(number),
            ComposeValue::Float(number) => to_int(number),
            _ => None,
        }
    }

    /// The non-negative integer under a key.
    pub(super) fn count_of(&self, key: &str) -> Option<u64> {
        u64::try_from(self.at(key).int()?).ok()
    }

    /// Whether the value is a duration below zero, which only the manager refuses.
    pub(super) fn is_negative_duration(&self) -> bool {
        let text = self.text().and_then(|text| text.strip_prefix('-'));
        text.is_some_and(|text| parse_duration(text).is_ok_and(|ns| ns > 0))
    }

    /// The value of a duration, in nanoseconds.
    pub(super) fn duration(&self) -> Option<u64> {
        parse_duration(self.text()?).ok()
    }

    /// The boolean under a key.
    pub(super) fn bool_of(&self, key: &str) -> Option<bool> {
        match self.at(key).data {
            ComposeValue::Bool(value) => Some(value),
            _ => None,
        }
    }

    /// The name of its type in Go.
    pub(super) fn go_type(&self) -> &'static str {
        match self.data {
            ComposeValue::Null => "<nil>",
            ComposeValue::Bool(_) => "bool",
            ComposeValue::Int(_) => "int",
            ComposeValue::Float(_) => "float64",
            ComposeValue::Text(_) => "string",
            ComposeValue::Time(_) => "time.Time",
            ComposeValue::List(_) => "[]interface {}",
            ComposeValue::Map(_) => "map[string]interface {}",
        }
    }

    /// Any value as Go's `%v` prints it.
    pub(super) fn go_value(&self) -> String {
        match &self.data {
            ComposeValue::List(items) => {
                let parts: Vec<String> = items.iter().map(Self::go_value).collect();
                format!("[{}]", parts.join(" "))
            }
            ComposeValue::Map(entries) => {
                let mut parts: Vec<String> = entries
                    .iter()
                    .map(|entry| format!("{}:{}", entry.key, entry.value.go_value()))
                    .collect();
                parts.order();
                format!("map[{}]", parts.join(" "))
            }
            _ => self.printed().unwrap_or_else(|| "<nil>".to_owned()),
        }
    }

    /// A scalar as Go prints it; `None` for null, lists and mappings.
    pub(super) fn printed(&self) -> Option<String> {
        match &self.data {
            ComposeValue::Null | ComposeValue::List(_) | ComposeValue::Map(_) => None,
            ComposeValue::Bool(value) => Some(value.to_string()),
            ComposeValue::Int(number) => Some(number.to_string()),
            ComposeValue::Float(number) => Some(go_float(*number)),
            ComposeValue::Text(text) => Some(text.clone()),
            ComposeValue::Time(time) => Some(time.printed()),
        }
    }
}

/// A float without a fraction, as an integer.
#[expect(
    clippy::cast_possible_truncation,
    reason = "the number is whole and far from the limits"
)]
pub(super) fn to_int(number: f64) -> Option<i64> {
    (number.fract() == 0.0 && number.abs() < 9e15).then_some(number as i64)
}

/// Returns the value of a scalar without quotes, whose spelling decides its type.
pub(super) fn resolve_plain_scalar(text: &str) -> ComposeValue {
    match text {
        "" | "~" | "null" | "Null" | "NULL" => ComposeValue::Null,
        "true" | "True" | "TRUE" => ComposeValue::Bool(true),
        "false" | "False" | "FALSE" => ComposeValue::Bool(false),
        ".inf" | ".Inf" | ".INF" | "+.inf" | "+.Inf" | "+.INF" => {
            ComposeValue::Float(f64::INFINITY)
        }
        "-.inf" | "-.Inf" | "-.INF" => ComposeValue::Float(f64::NEG_INFINITY),
        ".nan" | ".NaN" | ".NAN" => ComposeValue::Float(f64::NAN),
        _ => parse_time_or_number(text).unwrap_or_else(|| ComposeValue::Text(text.to_owned())),
    }
}

fn parse_time_or_number(text: &str) -> Option<ComposeValue> {
    if !text.starts_with(|c: char| c.is_ascii_digit() || matches!(c, '+' | '-' | '.')) {
        return None;
    }
    if let Some(time) = Timestamp::parse(text) {
        return Some(ComposeValue::Time(Box::new(time)));
    }

    let digits = text.replace('_', "");
    if let Some(number) = parse_int(&digits) {
        return Some(ComposeValue::Int(number));
    }
    if !is_float(&digits) {
        return None;
    }
    let number: f64 = digits.parse().ok()?;
    number.is_finite().then_some(ComposeValue::Float(number))
}

/// `strconv.ParseInt(text, 0, 64)`
fn parse_int(text: &str) -> Option<i64> {
    let (sign, digits) = match text.as_bytes().first()? {
        b'-' => ("-", &text[1..]),
        b'+' => ("", &text[1..]),
        _ => ("", text),
    };
    if !digits.bytes().all(|byte| byte.is_ascii_alphanumeric()) {
        return None;
    }

    let lower = digits.to_ascii_lowercase();
    let (radix, digits) = if let Some(rest) = lower.strip_prefix("0x") {
        (16, rest)
    } else if let Some(rest) = lower.strip_prefix("0o") {
        (8, rest)
    } else if let Some(rest) = lower.strip_prefix("0b") {
        (2, rest)
    } else if lower.len() > 1 && lower.starts_with('0') {
        (8, &lower[1..])
    } else {
        (10, lower.as_str())
    };
    i64::from_str_radix(&format!("{sign}{digits}"), radix).ok()
}

/// `[-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?`
fn is_float(text: &str) -> bool {
    let text = text.strip_prefix(['-', '+']).unwrap_or(text);
    let (mantissa, exponent) = match text.split_once(['e', 'E']) {
        Some((mantissa, exponent)) => (mantissa, Some(exponent)),
        None => (text, None),
    };

    let all_digits = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
    let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, "0"));
    let is_exponent = |text: &str| {
        let digits = text.strip_prefix(['-', '+']).unwrap_or(text);
        !digits.is_empty() && all_digits(digits)
    };

    all_digits(whole)
        && all_digits(fraction)
        && !(whole.is_empty() && fraction.is_empty())
        && exponent.is_none_or(is_exponent)
}

/// A float as Go prints it: the shortest form, with an exponent for very large and very small
/// numbers.
pub(super) fn go_float(number: f64) -> String {
    if number.is_nan() {
        return "NaN".to_owned();
    }
    if number.is_infinite() {
        return if number > 0.0 { "+Inf" } else { "-Inf" }.to_owned();
    }

    let size = number.abs();
    if size == 0.0 || (1e-4..1e6).contains(&size) {
        return number.to_string();
    }

    let text = format!("{number:e}");
    let (mantissa, exponent) = text.split_once('e').unwrap_or((&text, "0"));
    let (sign, digits) = match exponent.strip_prefix('-') {
        Some(digits) => ('-', digits),
        None => ('+', exponent),
    };
    format!("{mantissa}e{sign}{digits:0>2}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn plain_scalars_mean_what_they_mean_to_docker() {
        for (text, want) in [
            ("0400", ComposeValue::Int(256)),
            ("0o17", ComposeValue::Int(15)),
            ("-0x1F", ComposeValue::Int(-31)),
            ("1_000", ComposeValue::Int(1000)),
            ("08", ComposeValue::Float(8.0)),
            ("1.50", ComposeValue::Float(1.5)),
            (".5", ComposeValue::Float(0.5)),
            ("1e3", ComposeValue::Float(1000.0)),
            ("yes", ComposeValue::Text("yes".to_owned())),
            ("22:22", ComposeValue::Text("22:22".to_owned())),
            ("1.2.3", ComposeValue::Text("1.2.3".to_owned())),
            ("-", ComposeValue::Text("-".to_owned())),
            ("2026-02-30", ComposeValue::Text("2026-02-30".to_owned())),
            ("~", ComposeValue::Null),
            ("TRUE", ComposeValue::Bool(true)),
        ] {
            assert_eq!(resolve_plain_scalar(text), want, "{text}");
        }
    }

    #[test]
    fn floats_print_like_go() {
        for (number, want) in [
            (1.5, "1.5"),
            (0.0, "0"),
            (1e21, "1e+21"),
            (0.000_01, "1e-05"),
            (-2.5e-7, "-2.5e-07"),
        ] {
            assert_eq!(go_float(number), want);
        }
    }
}
