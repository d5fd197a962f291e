//! `docker stack config`: stack files merged into one.
//!
//! Upstream: `go-yaml/yaml` v3 `emitterc.go`, `encode.go`, `sorter.go`.

use std::fmt::Write as _;

use super::normal::sorted_mapping;
use super::types::StackConfig;
use super::value::{ComposeEntry, ComposeNode, ComposeValue, go_float, resolve_plain_scalar};
use crate::base::collections::StableSort as _;

/// A longer key is written in the explicit form, after `? `.
const SIMPLE_KEY_BYTES_MAX: usize = 128;

const YAML_1_1_BOOLEANS: [&str; 16] = [
    "y", "Y", "yes", "Yes", "YES", "on", "On", "ON", "n", "N", "no", "No", "NO", "off", "Off",
    "OFF",
];

/// Prints the merged files as YAML.
pub fn to_yaml(config: &StackConfig) -> String {
    let version = ComposeValue::Text(config.version.clone());
    let services = config.services.iter().map(|service| {
        (
            service.name.clone(),
            without_empty_collections(&service.body),
        )
    });
    let mut document = vec![
        ComposeEntry::new("version", ComposeNode::new(version)),
        ComposeEntry::new("services", ComposeNode::new(sorted_mapping(services))),
    ];

    let sections = [
        ("networks", &config.networks),
        ("volumes", &config.volumes),
        ("secrets", &config.secrets),
        ("configs", &config.configs),
    ];
    for (key, objects) in sections {
        if objects.is_empty() {
            continue;
        }
        let entries = objects
            .iter()
            .map(|(name, object)| (name.clone(), object.data.clone()));
        let section = ComposeNode::new(sorted_mapping(entries));
        document.push(ComposeEntry::new(key, section));
    }
    document.extend(config.extensions.iter().cloned());

    let mut text = String::new();
    write_map(&mut text, &document, 0);
    text
}

/// A service without the empty collections that were only kept for merging.
fn without_empty_collections(service: &ComposeNode) -> ComposeValue {
    let mut entries = service.entries().to_vec();
    entries.retain(|entry| {
        entry.key.starts_with("x-") || entry.value.data != ComposeValue::List(Vec::new())
    });
    if let Some(logging) = entries.iter_mut().find(|entry| entry.key == "logging")
        && let ComposeValue::Map(parts) = &mut logging.value.data
    {
        parts.retain(|part| !part.value.is_empty());
    }
    ComposeValue::Map(entries)
}

/// Sorts keys in natural order: numbers by value; other signs before letters, but after them behind
/// a digit.
pub(super) fn order_names(entries: &mut [ComposeEntry]) {
    entries.order_by(|a, b| name_parts(&a.key).cmp(name_parts(&b.key)));
}

/// A number or another character of a key. The variants are in the order in which they sort.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum KeySortPart {
    LetterAfterDigit(char),
    Sign(char),
    Number { value: u64, digits: usize },
    Letter(char),
}

fn name_parts(mut unread: &str) -> impl Iterator<Item = KeySortPart> {
    let mut follows_digit = false;
    std::iter::from_fn(move || {
        let first = unread.chars().next()?;
        let digits = unread.bytes().take_while(u8::is_ascii_digit).count();
        let (text, after) = unread.split_at(digits.max(first.len_utf8()));

        let part = if digits > 0 {
            let value = text.parse().unwrap_or(u64::MAX);
            KeySortPart::Number { value, digits }
        } else if !first.is_alphabetic() {
            KeySortPart::Sign(first)
        } else if follows_digit {
            KeySortPart::LetterAfterDigit(first)
        } else {
            KeySortPart::Letter(first)
        };

        unread = after;
        follows_digit = digits > 0;
        Some(part)
    })
}

/// Writes entries. The line of the first one is indented already.
fn write_map(text: &mut String, entries: &[ComposeEntry], indent: usize) {
    for (index, ComposeEntry { key, value, .. }) in entries.iter().enumerate() {
        if index > 0 {
            push_indent(text, indent);
        }

        let is_simple = key.len() <= SIMPLE_KEY_BYTES_MAX && !key.contains('\n');
        let key = scalar(key, indent + 2);
        if is_simple {
            text.push_str(&key);
        } else {
            let _ = writeln!(text, "? {key}");
            push_indent(text, indent);
        }
        text.push(':');

        let has_children = !value.entries().is_empty() || !value.items().is_empty();
        if is_simple && has_children {
            text.push('\n');
            push_indent(text, indent + 2);
        } else {
            text.push(' ');
        }
        write_value(text, value, indent + 2);
    }
}

fn push_indent(text: &mut String, indent: usize) {
    text.extend(std::iter::repeat_n(' ', indent));
}

fn write_value(text: &mut String, value: &ComposeNode, indent: usize) {
    let plain = match &value.data {
        ComposeValue::Map(entries) if !entries.is_empty() => {
            return write_map(text, entries, indent);
        }
        ComposeValue::List(items) if !items.is_empty() => {
            for (index, item) in items.iter().enumerate() {
                if index > 0 {
                    push_indent(text, indent);
                }
                text.push_str("- ");
                write_value(text, item, indent + 2);
            }
            return;
        }
        ComposeValue::Map(_) => "{}".to_owned(),
        ComposeValue::List(_) => "[]".to_owned(),
        ComposeValue::Null => "null".to_owned(),
        ComposeValue::Bool(value) => value.to_string(),
        ComposeValue::Int(number) => number.to_string(),
        ComposeValue::Float(number) => go_float(*number),
        ComposeValue::Time(time) => time.rfc3339(),
        ComposeValue::Text(string) => scalar(string, indent),
    };
    text.push_str(&plain);
    text.push('\n');
}

/// Whether a character needs no escape. go-yaml escapes everything beyond 16 bits, such as emoji.
fn is_printable(letter: char) -> bool {
    matches!(letter, ' '..='~' | '\u{a0}'..='\u{fffd}') && letter != '\u{feff}'
}

fn double_quoted(text: &str) -> String {
    const ESCAPED: &str = "\0\x07\x08\t\n\x0b\x0c\r\x1b\"\\\u{85}\u{2028}\u{2029}";
    const ESCAPES: &str = "0abtnvfre\"\\NLP";

    let mut quoted = String::from('"');
    for letter in text.chars() {
        let escape = ESCAPED
            .chars()
            .zip(ESCAPES.chars())
            .find(|(escaped, _)| *escaped == letter);
        let _ = match (escape, u32::from(letter)) {
            (Some((_, escape)), _) => write!(quoted, "\\{escape}"),
            _ if is_printable(letter) => write!(quoted, "{letter}"),
            (_, code @ ..0x100) => write!(quoted, "\\x{code:02X}"),
            (_, code @ ..0x1_0000) => write!(quoted, "\\u{code:04X}"),
            (_, code) => write!(quoted, "\\U{code:08X}"),
        };
    }
    quoted + "\""
}

/// A block scalar, without its last line break.
fn literal(text: &str, indent: usize) -> String {
    // The header states the indentation if the first line does not show it, and whether the final
    // line breaks are stripped (`-`) or kept (`+`).
    let mut block = String::from('|');
    if text.starts_with([' ', '\n']) {
        block.push('2');
    }
    let without_break = text.strip_suffix('\n');
    match without_break {
        None => block.push('-'),
        Some(body) if body.is_empty() || body.ends_with('\n') => block.push('+'),
        Some(_) => {}
    }

    // go-yaml loses an empty first line.
    let mut lines = without_break.unwrap_or(text).split('\n');
    if text.starts_with('\n') {
        lines.next();
    }
    for line in lines {
        block.push('\n');
        if !line.is_empty() {
            push_indent(&mut block, indent);
        }
        block.push_str(line);
    }
    block
}

/// A string in the plainest style that keeps its value.
fn scalar(text: &str, indent: usize) -> String {
    if text.contains('\n') && fits_block(text) {
        literal(text, indent)
    } else if !text.chars().all(is_printable) || reads_as_other_type(text) {
        double_quoted(text)
    } else if starts_with_indicator(text) || breaks_plain_scalar(text) {
        format!("'{}'", text.replace('\'', "''"))
    } else {
        text.to_owned()
    }
}

fn fits_block(text: &str) -> bool {
    let has_trailing_space = text.contains(" \n") || text.ends_with(' ');
    !has_trailing_space
        && text
            .chars()
            .all(|c| is_printable(c) || matches!(c, '\n' | '\t'))
}

/// Whether some version of YAML would not take the unquoted text for a string.
fn reads_as_other_type(text: &str) -> bool {
    let stays_text = matches!(resolve_plain_scalar(text), ComposeValue::Text(same) if same == text);
    !stays_text || YAML_1_1_BOOLEANS.contains(&text) || is_sexagesimal(text)
}

fn starts_with_indicator(text: &str) -> bool {
    const CHARACTERS: &str = ",[]{}#&*!|>'\"%@`";
    const PREFIXES: [&str; 5] = ["- ", "? ", ": ", "---", "..."];

    text.starts_with(|c: char| CHARACTERS.contains(c))
        || PREFIXES.iter().any(|prefix| text.starts_with(prefix))
        || matches!(text, "-" | "?" | ":")
}

/// Whether the unquoted text would be trimmed or end early.
fn breaks_plain_scalar(text: &str) -> bool {
    text.starts_with(' ')
        || text.ends_with([' ', ':'])
        || text.contains(": ")
        || text.contains(" #")
        || text.contains(['\u{2028}', '\u{2029}'])
}

/// `[-+]?[0-9][0-9_]*(:[0-5]?[0-9])+(\.[0-9_]*)?`: a number in YAML 1.1.
fn is_sexagesimal(text: &str) -> bool {
    let text = text.strip_prefix(['-', '+']).unwrap_or(text);
    let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
    let is_number = |text: &str| {
        text.bytes()
            .all(|byte| byte.is_ascii_digit() || byte == b'_')
    };
    let is_sixtieth = |part: &str| match part.as_bytes() {
        [one] => one.is_ascii_digit(),
        [ten, one] => (b'0'..=b'5').contains(ten) && one.is_ascii_digit(),
        _ => false,
    };

    let Some((first, sixtieths)) = whole.split_once(':') else {
        return false;
    };
    first.starts_with(|c: char| c.is_ascii_digit())
        && is_number(first)
        && is_number(fraction)
        && sixtieths.split(':').all(is_sixtieth)
}
