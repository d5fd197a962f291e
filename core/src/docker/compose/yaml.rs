//! `docker stack config`: stack files merged into one.
//!
//! Upstream: `go-yaml/yaml` v3 `emitterc.go`, `encode.go`, `sorter.go`.

use std::fmt::Write as _;

use super::normal::named;
use super::types::{Objects, StackConfig};
use super::value::{ComposeEntry, ComposeNode, ComposeValue, go_float, resolve};
use crate::base::collections::StableSort as _;

/// Prints the merged files as YAML.
pub fn to_yaml(config: &StackConfig) -> String {
    let services = config.services.iter();
    let services = services.map(|one| (one.name.clone(), without_empty_collections(&one.body)));
    let objects = |objects: &Objects| {
        named(
            objects
                .iter()
                .map(|(name, object)| (name.clone(), object.data.clone())),
        )
    };
    let sections = [
        ("networks", &config.networks),
        ("volumes", &config.volumes),
        ("secrets", &config.secrets),
        ("configs", &config.configs),
    ];
    let mut whole = vec![
        ComposeEntry::new(
            "version",
            ComposeNode::new(ComposeValue::Text(config.version.clone())),
        ),
        ComposeEntry::new("services", ComposeNode::new(named(services))),
    ];
    let sections = sections.into_iter().filter(|(_, all)| !all.is_empty());
    whole.extend(
        sections.map(|(name, all)| ComposeEntry::new(name, ComposeNode::new(objects(all)))),
    );
    whole.extend(config.extensions.iter().cloned());
    let mut text = String::new();
    write_map(&mut text, &whole, 0);
    text
}

/// A service without the empty collections that were only kept for merging.
fn without_empty_collections(service: &ComposeNode) -> ComposeValue {
    let mut entries = service.entries().to_vec();
    entries.retain(|one| {
        one.key.starts_with("x-") || one.value.data != ComposeValue::List(Vec::new())
    });
    if let Some(logging) = entries.iter_mut().find(|one| one.key == "logging")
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

/// The numbers and other characters of a key, each as its rank, its value and its length.
fn name_parts(mut rest: &str) -> impl Iterator<Item = (u8, u64, usize)> {
    let mut follows_digit = false;
    std::iter::from_fn(move || {
        let first = rest.chars().next()?;
        let digits = rest.bytes().take_while(u8::is_ascii_digit).count();
        let (part, after) = rest.split_at(digits.max(first.len_utf8()));
        let (rank, value) = match first.is_alphabetic() {
            true if follows_digit => (0, first.into()),
            false if digits == 0 => (1, first.into()),
            false => (2, part.parse().unwrap_or(u64::MAX)),
            true => (3, first.into()),
        };
        (rest, follows_digit) = (after, digits > 0);
        Some((rank, value, digits))
    })
}

/// Writes entries. The line of the first one is indented already.
fn write_map(text: &mut String, entries: &[ComposeEntry], indent: usize) {
    for (index, ComposeEntry { key, value, .. }) in entries.iter().enumerate() {
        push_indent(text, if index > 0 { indent } else { 0 });
        let is_simple = key.len() <= 128 && !key.contains('\n');
        let key = scalar(key, indent + 2);
        if is_simple {
            text.push_str(&key);
        } else {
            let _ = writeln!(text, "? {key}");
            push_indent(text, indent);
        }
        text.push(':');
        if is_simple && value.entries().len() + value.items().len() > 0 {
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
                push_indent(text, if index > 0 { indent } else { 0 });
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
            .find(|(own, _)| *own == letter);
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
    let mut block = String::from('|');
    if text.starts_with([' ', '\n']) {
        block.push('2');
    }
    let shorter = text.strip_suffix('\n');
    match shorter {
        None => block.push('-'),
        Some(rest) if rest.is_empty() || rest.ends_with('\n') => block.push('+'),
        Some(_) => {}
    }
    // go-yaml loses an empty first line.
    let lines = shorter.unwrap_or(text).split('\n');
    for line in lines.skip(usize::from(text.starts_with('\n'))) {
        block.push('\n');
        push_indent(&mut block, if line.is_empty() { 0 } else { indent });
        block.push_str(line);
    }
    block
}

/// A string in the plainest style that keeps its value.
fn scalar(text: &str, indent: usize) -> String {
    let fits_block = text
        .chars()
        .all(|c| is_printable(c) || matches!(c, '\n' | '\t'));
    if text.contains('\n') && fits_block && !text.contains(" \n") && !text.ends_with(' ') {
        return literal(text, indent);
    }
    if !text.chars().all(is_printable) {
        return double_quoted(text);
    }
    let old_words = [
        "y", "Y", "yes", "Yes", "YES", "on", "On", "ON", "n", "N", "no", "No", "NO", "off", "Off",
        "OFF",
    ];
    let is_other = !matches!(resolve(text), ComposeValue::Text(same) if same == text);
    if is_other || old_words.contains(&text) || is_sexagesimal(text) {
        return double_quoted(text);
    }
    let begins_as_other = text.starts_with([
        ',', '[', ']', '{', '}', '#', '&', '*', '!', '|', '>', '\'', '"', '%', '@', '`',
    ]) || ["- ", "? ", ": ", "---", "..."]
        .iter()
        .any(|two| text.starts_with(two))
        || matches!(text, "-" | "?" | ":");
    let is_broken = text.starts_with(' ')
        || text.ends_with([' ', ':'])
        || text.contains(": ")
        || text.contains(" #")
        || text.contains(['\u{2028}', '\u{2029}']);
    if begins_as_other || is_broken {
        return format!("'{}'", text.replace('\'', "''"));
    }
    text.to_owned()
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
    let Some((first, rest)) = whole.split_once(':') else {
        return false;
    };
    first.starts_with(|c: char| c.is_ascii_digit())
        && is_number(first)
        && is_number(fraction)
        && rest.split(':').all(is_sixtieth)
}
