//! `/etc/docker/daemon.json`, which an engine reads when it starts.
//!
//! Upstream: moby `daemon/config/config.go`. Only `labels` changes the model. [`is_harmless`] lists
//! the settings that would change nothing in it; any other is named as not simulated.

use serde_json::{Map, Value};

use crate::state::model::Labels;

pub(crate) const ENGINE_CONFIG: &str = "/etc/docker/daemon.json";
const BYTE_ORDER_MARK: char = '\u{feff}';

/// What a configuration file says.
#[derive(Debug, Default)]
pub(crate) struct EngineConfig {
    /// The engine labels; `None` if the file has no key `labels`.
    pub(crate) labels: Option<Labels>,
    /// The keys that are not simulated, or not with their values.
    pub(crate) unknown_keys: Vec<String>,
}

impl EngineConfig {
    /// Parses a configuration file. The error says why a real engine does not start.
    pub(crate) fn parse(text: &str) -> Result<Self, String> {
        let mut config = Self::default();
        let text = text.trim_start_matches(BYTE_ORDER_MARK);
        if text.trim().is_empty() {
            return Ok(config);
        }

        let keys = match serde_json::from_str(text).map_err(|it| it.to_string())? {
            Value::Object(keys) => keys,
            Value::Null => Map::new(),
            _ => return Err("expected a JSON object".to_owned()),
        };
        for (key, value) in keys {
            if key == "labels" {
                config.labels = Some(parse_labels(&value)?);
            } else if !is_harmless(&key, &value) {
                config.unknown_keys.push(key);
            }
        }
        Ok(config)
    }
}

fn strings(value: &Value) -> Option<Vec<&str>> {
    match value {
        Value::Null => Some(Vec::new()),
        _ => value.as_array()?.iter().map(Value::as_str).collect(),
    }
}

fn parse_labels(value: &Value) -> Result<Labels, String> {
    let mut labels = Labels::new();
    for label in strings(value).ok_or(r#"`labels` has to be a list such as ["disk=ssd"]"#)? {
        let (key, value) = label
            .split_once('=')
            .ok_or_else(|| format!("bad attribute format: {label}"))?;
        if is_reserved_label(key) {
            return Err(format!(
                "label {label} is not allowed: the namespaces com.docker.*, io.docker.*, and \
                 org.dockerproject.* are reserved for internal use"
            ));
        }

        let replaced = labels.insert(key.to_owned(), value.to_owned());
        if let Some(old) = replaced
            && old != value
        {
            return Err(format!("conflict labels for {label} and {key}={old}"));
        }
    }
    Ok(labels)
}

fn is_reserved_label(key: &str) -> bool {
    let dotted = key.to_lowercase() + ".";
    ["com.docker.", "io.docker.", "org.dockerproject."]
        .iter()
        .any(|namespace| dotted.starts_with(namespace))
}

/// Whether a setting is a default, or concerns only the way to registries, the engine's log or the
/// size of log files.
fn is_harmless(key: &str, value: &Value) -> bool {
    match key {
        "insecure-registries" => strings(value).is_some(),
        "registry-mirrors" => strings(value).is_some_and(|urls| {
            urls.iter()
                .all(|url| url.starts_with("http://") || url.starts_with("https://"))
        }),
        "max-concurrent-downloads" | "max-concurrent-uploads" => value.is_u64(),
        "debug" => value.is_boolean(),
        "log-level" => ["debug", "info", "warn", "error", "fatal"]
            .iter()
            .any(|level| value == level),
        "log-driver" => value == "json-file",
        "log-opts" => value.as_object().is_some_and(|options| {
            options.iter().all(|(key, value)| {
                matches!(key.as_str(), "max-size" | "max-file") && value.is_string()
            })
        }),
        "exec-opts" => strings(value).is_some_and(|it| it == ["native.cgroupdriver=systemd"]),
        "storage-driver" => value == "overlay2",
        "experimental" | "live-restore" | "ipv6" => value == false,
        _ => false,
    }
}
