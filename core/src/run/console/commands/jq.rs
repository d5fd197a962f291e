//! `jq`, as far as tutorials use it: paths such as `.[0].Spec.Name` and `.items[] | .name`.
//!
//! The keys of an object are printed in alphabetical order.

use std::fmt::Write as _;

use serde_json::Value;

use super::table::ConsoleCall;

const USAGE: &str =
    "only `jq [-r] [-c] PATH` is simulated, with paths such as .[0].Spec.Name and .items[] | .name";

/// A part of a path.
enum JqPart<'f> {
    Key(&'f str),
    Index(usize),
    Each,
}

/// What `jq` prints for an input.
pub(super) fn run(call: &ConsoleCall<'_>) -> Result<String, String> {
    let is_raw = call.options.has("-r");
    let is_compact = call.options.has("-c");
    let path = match call.operands {
        [] => Vec::new(),
        [filter] => parse(filter).ok_or(USAGE)?,
        _ => return Err(USAGE.to_owned()),
    };

    let input = call.raw.input.as_deref().unwrap_or_default();
    let mut text = String::new();
    for value in serde_json::Deserializer::from_str(input).into_iter::<Value>() {
        let value = value.map_err(|why| format!("jq: parse error: {why}"))?;
        for selected in select(&value, &path)? {
            let _ = match selected {
                Value::String(raw) if is_raw => writeln!(text, "{raw}"),
                _ if is_compact => writeln!(text, "{selected}"),
                _ => writeln!(text, "{selected:#}"),
            };
        }
    }
    Ok(text)
}

/// Parses a filter into one path: `.a | .b` selects the same as `.a.b`.
fn parse(filter: &str) -> Option<Vec<JqPart<'_>>> {
    let mut parts = Vec::new();
    for path in filter.split('|').map(str::trim) {
        if !path.starts_with('.') {
            return None;
        }

        let mut unread = path;
        while !unread.is_empty() {
            unread = parse_part(unread, &mut parts)?;
        }
    }
    Some(parts)
}

/// Reads `[...]`, `.name` or a lone `.` from the start of a text, and returns what follows.
fn parse_part<'f>(text: &'f str, parts: &mut Vec<JqPart<'f>>) -> Option<&'f str> {
    if let Some(bracketed) = text.strip_prefix('[') {
        let (subscript, after) = bracketed.split_once(']')?;
        parts.push(match subscript.strip_prefix('"') {
            Some(key) => JqPart::Key(key.strip_suffix('"')?),
            None if subscript.is_empty() => JqPart::Each,
            None => JqPart::Index(subscript.parse().ok()?),
        });
        return Some(after);
    }
    if text.starts_with("..") {
        return None;
    }

    let named = text.strip_prefix('.')?;
    let after = named.trim_start_matches(|c: char| c.is_ascii_alphanumeric() || c == '_');
    let key = &named[..named.len() - after.len()];
    if !key.is_empty() {
        parts.push(JqPart::Key(key));
    }
    Some(after)
}

fn select<'v>(root: &'v Value, path: &[JqPart<'_>]) -> Result<Vec<&'v Value>, String> {
    let mut values = vec![root];
    for part in path {
        for value in std::mem::take(&mut values) {
            match (part, value) {
                (JqPart::Key(key), Value::Object(_) | Value::Null) => values.push(&value[key]),
                (JqPart::Index(index), Value::Array(_) | Value::Null) => values.push(&value[index]),
                (JqPart::Each, Value::Array(items)) => values.extend(items),
                (JqPart::Each, Value::Object(entries)) => values.extend(entries.values()),
                (JqPart::Key(key), _) => {
                    return Err(format!(
                        "jq: error: only an object can be indexed with {key:?}"
                    ));
                }
                _ => return Err("jq: error: only an array has items".to_owned()),
            }
        }
    }
    Ok(values)
}
