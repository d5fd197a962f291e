//! The fields of requests that are refused because they are not simulated, like their flags in the
//! shell. `docs/reference/ignored.md` lists those that are accepted without effect.

use serde_json::Value;

use crate::manager::control::Refusal;
use crate::state::network::ipv6;

/// The first segment of a route, the path of a field, and the value that may be sent anyway, as
/// JSON. Without one, that is any empty value.
const REFUSED: &[(&str, &str, &str)] = &[
    ("networks", "ConfigFrom", ""),
    ("networks", "ConfigOnly", ""),
    ("networks", "EnableIPv4", "true"),
    ("networks", "EnableIPv6", ""),
    ("networks", "IPAM.Config.AuxiliaryAddresses", ""),
    ("networks", "IPAM.Driver", "\"default\""),
    ("networks", "IPAM.Options", ""),
    ("secrets", "Driver", ""),
    ("services", "TaskTemplate.NetworkAttachmentSpec", ""),
    ("services", "TaskTemplate.PluginSpec", ""),
    ("services", "TaskTemplate.Runtime", "\"container\""),
    ("swarm", "CAConfig.SigningCACert", ""),
    ("swarm", "CAConfig.SigningCAKey", ""),
];

/// Refuses a body with one of the [`REFUSED`] fields. Invalid JSON is left to the route.
pub(super) fn refuse_unsimulated(route: &[&str], body: &str) -> Result<(), Refusal> {
    let mut rows = REFUSED
        .iter()
        .filter(|(segment, _, _)| route.first() == Some(segment))
        .peekable();
    if rows.peek().is_none() {
        return Ok(());
    }

    let body: Value = serde_json::from_str(body).unwrap_or_default();
    match rows.find(|(_, path, allowed)| is_set(&body, path, allowed)) {
        Some((_, field @ "EnableIPv6", _)) => Err(Refusal::not_simulated(ipv6::refusal(field))),
        Some((_, field, "")) => Err(Refusal::not_simulated(format!("{field} is not simulated"))),
        Some((_, field, allowed)) => Err(Refusal::not_simulated(format!(
            "{field} is not simulated, unless it is {allowed}"
        ))),
        None => Ok(()),
    }
}

/// Whether anything at or below a dotted path is neither empty nor the `allowed` value. Names are
/// compared without case, and a path leads into every item of an array.
fn is_set(value: &Value, path: &str, allowed: &str) -> bool {
    let (key, inner_path) = path.split_once('.').unwrap_or((path, ""));
    match value {
        Value::Array(items) => items.iter().any(|item| is_set(item, path, allowed)),
        Value::Object(fields) => fields.iter().any(|(name, field)| {
            (key.is_empty() || name.eq_ignore_ascii_case(key)) && is_set(field, inner_path, allowed)
        }),
        _ if !path.is_empty() || value.is_null() || value == "" => false,
        _ => *value != serde_json::from_str(allowed).unwrap_or(Value::Bool(false)),
    }
}
