//! Renders fields of the Docker API: short names, units, and the differences of lists.

use serde_json::Value;

use super::Field;
use super::changes::differences;
use crate::base::time::format_duration;
use crate::base::units::Cpus;
use crate::docker::cli::print::binary_size;

/// The short name of a field, for use below the name of its service.
pub(super) fn name(path: &str) -> &str {
    let mut name = path;
    for whole in ["TaskTemplate.", "ContainerSpec."] {
        name = name.strip_prefix(whole).unwrap_or(name);
    }
    match name {
        "Mode.Replicated.Replicas" => "Replicas",
        "EndpointSpec.Ports" => "Ports",
        name => name,
    }
}

/// The change of a field as text.
pub(super) fn change(field: &Field) -> String {
    let lists = (
        field.before.as_ref().map_or(Some(&[][..]), as_list),
        field.after.as_ref().map_or(Some(&[][..]), as_list),
    );
    if let (Some(before), Some(after)) = lists {
        let mut added: Vec<&Value> = after.iter().filter(|one| !before.contains(one)).collect();
        let mut parts = Vec::new();
        for old in before.iter().filter(|one| !after.contains(one)) {
            // If a removed and an added item print alike, show them as one change with the details
            // that differ, such as a mount option.
            let Some(index) = added
                .iter()
                .position(|new| old.is_object() && item(new) == item(old))
            else {
                parts.push(format!("- {}", item(old)));
                continue;
            };
            let mut details = Vec::new();
            differences(&mut details, "", Some(old), Some(added.remove(index)));
            let details = details.iter().map(|it| {
                format!(
                    "{}: {}",
                    it.path.rsplit('.').next().unwrap_or_default(),
                    change(it)
                )
            });
            parts.push(format!(
                "~ {} ({})",
                item(old),
                details.collect::<Vec<_>>().join("; ")
            ));
        }
        parts.extend(added.iter().map(|new| format!("+ {}", item(new))));
        if !parts.is_empty() {
            return parts.join(", ");
        }
        if is_reordered(before, after) {
            let [before, after] = [before, after].map(|all| {
                let items: Vec<String> = all.iter().map(item).collect();
                items.join(", ")
            });
            return format!("only the order changes, from {before} to {after}");
        }
    }
    let last = field.path.rsplit('.').next().unwrap_or_default();
    let (before, after) = (
        shown(last, field.before.as_ref()),
        shown(last, field.after.as_ref()),
    );
    format!("{before} → {after}")
}

/// Whether two lists have the same items, each as often, in another order.
fn is_reordered(before: &[Value], after: &[Value]) -> bool {
    let count = |all: &[Value], one: &Value| all.iter().filter(|it| *it == one).count();
    before != after
        && before.len() == after.len()
        && before
            .iter()
            .all(|it| count(before, it) == count(after, it))
}

fn as_list(value: &Value) -> Option<&[Value]> {
    value.as_array().map(Vec::as_slice)
}

/// A value on one line, in the unit that fits the name of its field.
fn shown(name: &str, value: Option<&Value>) -> String {
    const DURATIONS: [&str; 8] = [
        "Delay",
        "Interval",
        "Monitor",
        "StartInterval",
        "StartPeriod",
        "StopGracePeriod",
        "Timeout",
        "Window",
    ];
    let Some(value) = value else {
        return "nothing".to_owned();
    };
    match value {
        Value::String(text) => text.clone(),
        Value::Number(number) => match number.as_u64() {
            Some(bytes) if name == "MemoryBytes" || name == "SizeBytes" => binary_size(bytes),
            Some(cpus) if name == "NanoCPUs" => {
                ToString::to_string(&Cpus(i64::try_from(cpus).unwrap_or(i64::MAX)))
            }
            Some(duration_ns) if DURATIONS.contains(&name) => format_duration(duration_ns),
            _ => value.to_string(),
        },
        value => value.to_string(),
    }
}

/// An item of a list.
fn item(value: &Value) -> String {
    let text = |key: &str| value.get(key).and_then(Value::as_str).unwrap_or_default();
    let number = |key: &str| value.get(key).and_then(Value::as_u64);
    let file = |name: &str| {
        let target = value.pointer("/File/Name").and_then(Value::as_str);
        match target {
            Some(target) if target != name => format!("{name} at {target}"),
            _ => name.to_owned(),
        }
    };
    if let Value::String(text) = value {
        return text.clone();
    }
    if let Some(target) = number("TargetPort") {
        let published = number("PublishedPort").map_or_else(String::new, |port| format!("{port}:"));
        let on_node = if text("PublishMode") == "host" {
            " of the node"
        } else {
            ""
        };
        return format!("{published}{target}/{}{on_node}", text("Protocol"));
    }
    for name in ["SecretName", "ConfigName"] {
        if value.get(name).is_some() {
            return file(text(name));
        }
    }
    match (text("Source"), text("Target")) {
        ("", "") => value.to_string(),
        ("", target) => target.to_owned(),
        (source, target) => format!("{source}:{target}"),
    }
}
