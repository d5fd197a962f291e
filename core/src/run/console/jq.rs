//! `jq`, as far as tutorials use it: paths such as `.[0].Spec.Name` and `.items[] | .name`.
//!
//! The keys of an object are printed in alphabetical order.

use std::fmt::Write as _;

use serde_json::Value;

use super::words::ConsoleCall;

const USAGE: &str =
    "only `jq [-r] [-c] PATH` is simulated, with paths such as .[0].Spec.Name and .items[] | .name";

/// A part of a path.
enum JqPart<'f> {
    Key(&'f str),
    Index(usize),
    Each,
}

/// What `jq` prints for an input.
pub(super) fn run(it: &ConsoleCall<'_>) -> Result<String, String> {
    let (is_raw, is_compact) = (it.options.has("-r"), it.options.has("-c"));
    let path = match it.operands {
        [] => Vec::new(),
        [filter] => parse(filter).ok_or(USAGE)?,
        _ => return Err(USAGE.to_owned()),
    };
    let input = it.call.input.as_deref().unwrap_or_default();
    let mut text = String::new();
    for value in serde_json::Deserializer::from_str(input).into_iter::<Value>() {
        let value = value.map_err(|why| format!("jq: parse error: {why}"))?;
        for found in select(&value, &path)? {
            let _ = match found {
                Value::String(raw) if is_raw => writeln!(text, "{raw}"),
                found if is_compact => writeln!(text, "{found}"),
                found => writeln!(text, "{found:#}"),
            };
        }
    }
    Ok(text)
}

fn parse(filter: &str) -> Option<Vec<JqPart<'_>>> {
    let mut parts = Vec::new();
    for path in filter.split('|').map(str::trim) {
        let mut rest = path.starts_with('.').then_some(path)?;
        while !rest.is_empty() {
            if let Some(inner) = rest.strip_prefix('[') {
                let (inner, after) = inner.split_once(']')?;
                parts.push(match inner.strip_prefix('"') {
                    Some(key) => JqPart::Key(key.strip_suffix('"')?),
                    None if inner.is_empty() => JqPart::Each,
                    None => JqPart::Index(inner.parse().ok()?),
                });
                rest = after;
            } else {
                let named = rest.strip_prefix('.').filter(|it| !it.starts_with('.'))?;
                rest = named.trim_start_matches(|it: char| it.is_ascii_alphanumeric() || it == '_');
                let key = &named[..named.len() - rest.len()];
                parts.extend((!key.is_empty()).then_some(JqPart::Key(key)));
            }
        }
    }
    Some(parts)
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
