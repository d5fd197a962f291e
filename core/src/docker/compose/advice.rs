//! Hints for errors in stack files. They are printed after docker's message.

use super::schema::{Map, Type};
use super::value::{ComposeNode, ComposeValue};
use crate::base::diagnostic::nearest;

/// The hint for an invalid duration.
pub(super) const DURATION: &str = "write a number with its unit, such as 10s or 1m30s";
/// The hint for an invalid port.
pub(super) const PORT: &str = "write the published port and that of the container, such as 8080:80";

/// If no key is similar, the hint lists all valid keys, unless there are more than this.
const KEYS_LISTED_MAX: usize = 8;

const NOT_IN_STACKS: &str = "docker compose has it, docker stack has not: leave it out";

/// Keys that only `docker compose` has: a sibling that identifies the mapping, the key, the hint.
const COMPOSE_ONLY_KEYS: &[(&str, &str, &str)] = &[
    (
        "services",
        "name",
        "leave it out: a stack gets its name from the command line",
    ),
    ("services", "include", "give several files with -c instead"),
    (
        "image",
        "cpus",
        "write `cpus` under `deploy.resources.limits`",
    ),
    ("image", "develop", NOT_IN_STACKS),
    (
        "image",
        "gpus",
        "write `generic_resources` under `deploy.resources.reservations`",
    ),
    ("image", "group_add", NOT_IN_STACKS),
    (
        "image",
        "mem_reservation",
        "write `memory` under `deploy.resources.reservations`",
    ),
    (
        "image",
        "pids_limit",
        "write `pids` under `deploy.resources.limits`",
    ),
    (
        "image",
        "platform",
        "leave it out; `node.platform.arch == x86_64` under `deploy.placement.constraints` chooses \
         nodes",
    ),
    ("image", "profiles", NOT_IN_STACKS),
    ("image", "pull_policy", NOT_IN_STACKS),
    ("image", "scale", "write `replicas` under `deploy`"),
    (
        "generic_resources",
        "devices",
        "write `generic_resources`, of which nodes say what they have",
    ),
    ("published", "app_protocol", NOT_IN_STACKS),
    ("published", "name", NOT_IN_STACKS),
    (
        "subnet",
        "gateway",
        "a stack can say the `subnet` alone; `docker network create` can say more, and `external: \
         true` uses what it made",
    ),
    (
        "file",
        "content",
        "write it into a file of its own, and name that under `file`",
    ),
    (
        "file",
        "environment",
        "write it into a file of its own, and name that under `file`",
    ),
];

/// The hint for an unknown key.
pub(super) fn unknown_key(map: &Map, key: &str, minor: u8) -> Option<String> {
    if let Some(later) = map.keys.iter().find(|row| row.name == key) {
        let since = later.since;
        return Some(format!(
            "it came with version 3.{since} of the format: write `version: \"3.{since}\"`, or \
             leave `version` out"
        ));
    }

    let has_key = |name: &str| map.keys.iter().any(|row| row.name == name);
    for &(sibling, compose_key, help) in COMPOSE_ONLY_KEYS {
        if compose_key == key && has_key(sibling) {
            return Some(help.to_owned());
        }
    }

    let valid_keys: Vec<&str> = map
        .keys
        .iter()
        .filter(|row| row.since <= minor)
        .map(|row| row.name)
        .collect();
    if let Some(help) = did_you_mean(key, valid_keys.iter().copied()) {
        return Some(help);
    }
    let is_short = (1..=KEYS_LISTED_MAX).contains(&valid_keys.len());
    is_short.then(|| format!("there can be {}", valid_keys.join(", ")))
}

/// The hint with the most similar word, if any.
pub(super) fn did_you_mean<'a>(
    wrong: &str,
    valid: impl IntoIterator<Item = &'a str>,
) -> Option<String> {
    nearest(wrong, valid).map(|word| format!("did you mean `{word}`?"))
}

/// The hint for a value of the wrong type.
pub(super) fn wrong_type(data: &ComposeValue, expected: &[Type]) -> Option<String> {
    let wants = |wanted: Type| expected.contains(&wanted);
    let help = match data {
        ComposeValue::Bool(_) | ComposeValue::Int(_) | ComposeValue::Float(_)
            if wants(Type::Text) =>
        {
            "write it in quotes".to_owned()
        }
        ComposeValue::Text(text) if wants(Type::Integer) && text.parse::<i64>().is_ok() => {
            "write it without quotes".to_owned()
        }
        ComposeValue::Text(text) if wants(Type::Bool) && matches!(text.as_str(), "yes" | "on") => {
            "write `true`".to_owned()
        }
        ComposeValue::Text(text) if wants(Type::Bool) && matches!(text.as_str(), "no" | "off") => {
            "write `false`".to_owned()
        }
        ComposeValue::Text(text) if wants(Type::List) && !text.is_empty() => {
            format!("write a list: [{text:?}]")
        }
        ComposeValue::Map(entries) if wants(Type::List) && !entries.is_empty() => {
            let keys: Vec<&str> = entries.iter().map(|entry| entry.key.as_str()).collect();
            format!("write a list: [{}]", keys.join(", "))
        }
        ComposeValue::Map(entries) if expected == [Type::Text] && entries.len() == 1 => {
            let key = &entries[0].key;
            let value = entries[0].value.printed()?;
            format!("`: ` makes it a mapping; write `{key}={value}`, or put it in quotes")
        }
        ComposeValue::List(items) if wants(Type::Map) => list_instead_of_map(items),
        ComposeValue::Null => {
            "nothing is written there; give the key a value, or remove it".to_owned()
        }
        _ => return None,
    };
    Some(help)
}

/// The hint for a list where a mapping belongs, with its first entry as the example if possible.
fn list_instead_of_map(items: &[ComposeNode]) -> String {
    let first_entry = items.iter().find_map(|item| item.entries().first());
    if let Some(entry) = first_entry
        && let Some(value) = entry.value.printed()
    {
        let key = &entry.key;
        return format!(
            "write `{key}: {value}` without a dash; labels and variables can also be \
             `- {key}={value}`"
        );
    }
    "write `key: value`, without a dash before it".to_owned()
}

/// The hint for a syntax error. `unread` is the text from the error on.
pub(super) fn syntax_error(problem: &str, unread: &str) -> Option<String> {
    let help = if unread.starts_with('\t') {
        "indent with spaces; YAML does not accept tabs"
    } else if problem.starts_with("mapping values") {
        "check the indentation, and put a value that contains `: ` in quotes"
    } else if problem.contains("','") {
        "close the bracket, and put values that contain `?`, `${` or brackets in quotes"
    } else if problem.ends_with("expected key") {
        "check the indentation of this line"
    } else {
        return None;
    };
    Some(help.to_owned())
}
