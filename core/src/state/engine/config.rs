//! `/etc/docker/daemon.json`, which an engine reads when it starts.
//!
//! Upstream: moby `daemon/config/config.go`. Only `labels` changes the model. [`is_harmless`] lists
//! the settings that would change nothing in it; any other is named as not simulated.

use serde_json::{Map, Value};

use crate::state::model::Labels;

pub(crate) const ENGINE_CONFIG: &str = "/etc/docker/daemon.json";

/// What a configuration file says.
#[derive(Debug, Default)]
pub(crate) struct EngineConfig {
    /// None without that key.
    pub(crate) labels: Option<Labels>,
    /// The keys that are not simulated, or not with their values.
    pub(crate) unknown_keys: Vec<String>,
}

impl EngineConfig {
    /// The error says why a real engine does not start.
    pub(crate) fn parse(text: &str) -> Result<Self, String> {
        let (mut config, text) = (Self::default(), text.trim_start_matches('\u{feff}'));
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
                config.labels = Some(labels(&value)?);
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

fn labels(value: &Value) -> Result<Labels, String> {
    let mut labels = Labels::new();
    for label in strings(value).ok_or(r#"`labels` has to be a list such as ["disk=ssd"]"#)? {
        let (key, value) = label
            .split_once('=')
            .ok_or_else(|| format!("bad attribute format: {label}"))?;
        let dotted = key.to_lowercase() + ".";
        if ["com.docker.", "io.docker.", "org.dockerproject."]
            .iter()
            .any(|it| dotted.starts_with(it))
        {
            return Err(format!(
                "label {label} is not allowed: the namespaces com.docker.*, io.docker.*, and org.dockerproject.* \
                 are reserved for internal use"
            ));
        }
        if let Some(old) = labels
            .insert(key.to_owned(), value.to_owned())
            .filter(|it| it != value)
        {
            return Err(format!("conflict labels for {label} and {key}={old}"));
        }
    }
    Ok(labels)
}

/// Whether a setting is a default, or concerns only the way to registries, the engine's log or the
/// size of log files.
fn is_harmless(key: &str, value: &Value) -> bool {
    match key {
        "insecure-registries" => strings(value).is_some(),
        "registry-mirrors" => strings(value).is_some_and(|all| {
            all.iter()
                .all(|it| it.starts_with("http://") || it.starts_with("https://"))
        }),
        "max-concurrent-downloads" | "max-concurrent-uploads" => value.is_u64(),
        "debug" => value.is_boolean(),
        "log-level" => ["debug", "info", "warn", "error", "fatal"]
            .iter()
            .any(|it| value == it),
        "log-driver" => value == "json-file",
        "log-opts" => value.as_object().is_some_and(|options| {
            let mut options = options.iter();
            options.all(|(key, value)| {
                matches!(key.as_str(), "max-size" | "max-file") && value.is_string()
            })
        }),
        "exec-opts" => strings(value).is_some_and(|it| it == ["native.cgroupdriver=systemd"]),
        "storage-driver" => value == "overlay2",
        "experimental" | "live-restore" | "ipv6" => value == false,
        _ => false,
    }
}
