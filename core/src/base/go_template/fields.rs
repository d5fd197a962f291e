//! Fields in templates, with the Go types that errors name (`text/template/exec.go`, evalField).
//!
//! The client executes templates for services and nodes on Go structs, so a field that the JSON
//! omits has its zero value. `go_types.txt` lists those structs (moby `api/types/swarm`), one per
//! line. For other objects the client falls back on their JSON.

use serde_json::Value;

const STRUCTS: &str = include_str!("go_types.txt");
/// The type of an object that is only known as JSON.
pub(crate) const RAW: &str = "interface {}";
/// The type of the fields that templates in a spec may use.
pub(super) const SPEC_CONTEXT: &str = "*template.Context";
/// Fields that are maps, in which any key may be missing.
const MAPS: [&str; 4] = ["Attributes", "Labels", "Options", "Annotations"];
const MAP: &str = "map[string]string";

/// What a missing key of a map gives, as Go's option `missingkey` decides.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum MissingKeyPolicy {
    NoValue,
    Error,
}

/// The type of a field of a listed struct.
fn declared_type(owner: &str, name: &str) -> Option<&'static str> {
    let owner = owner.trim_start_matches('*');
    let fields = STRUCTS
        .lines()
        .find_map(|line| line.strip_prefix(owner)?.strip_prefix(' '))?;
    fields
        .split(' ')
        .find_map(|field| field.strip_prefix(name)?.strip_prefix(':'))
}

/// The type of a field that `go_types.txt` does not list.
fn inferred_type(owner: &str, name: &str, value: &Value) -> &'static str {
    match (owner, name) {
        (SPEC_CONTEXT, "Service") => "struct { ID string; Name string; Labels map[string]string }",
        (SPEC_CONTEXT, "Node") => {
            "struct { ID string; Hostname string; Platform template.Platform }"
        }
        (SPEC_CONTEXT, "Task") => "struct { ID string; Name string; Slot string }",
        (_, "Platform") if owner.starts_with("struct") => "template.Platform",
        ("system.dockerInfo", "Swarm") => "swarm.Info",
        ("system.versionInfo", "Client") => "system.clientVersion",
        ("system.versionInfo", "Server") => "*types.Version",
        _ if owner != RAW && value.is_string() => "string",
        _ if MAPS.contains(&name) => MAP,
        _ => RAW,
    }
}

fn zero_value(type_name: &str) -> Value {
    match type_name {
        _ if nil_text(type_name).is_some() => Value::Null,
        "bool" => false.into(),
        "time.Duration" | "os.FileMode" | "float32" => 0.into(),
        _ if type_name.trim_start_matches('u').starts_with("int") => 0.into(),
        _ => "".into(),
    }
}

/// How Go prints the nil value of a type, if it has one.
pub(super) fn nil_text(type_name: &str) -> Option<&'static str> {
    let kinds = [("*", "<nil>"), ("[]", "[]"), ("map[", "map[]")];
    kinds
        .iter()
        .find(|(start, _)| type_name.starts_with(start))
        .map(|(_, text)| *text)
}

/// Whether `name` is a struct that is embedded in `owner`, which then has its fields.
fn is_embedded(owner: &str, name: &str) -> bool {
    match name {
        "Annotations" => declared_type(owner, "Labels").is_some(),
        "Meta" => declared_type(owner, "Version").is_some(),
        _ => false,
    }
}

/// Returns the value at a path below `root`, and its Go type.
pub(super) fn field<'t>(
    root: &Value,
    root_type: &'t str,
    path: &[String],
    missing_key: MissingKeyPolicy,
) -> Result<(Value, &'t str), String> {
    // The value is `None` for a field that the JSON omits.
    let mut value = Some(root);
    let mut type_name = root_type;

    for name in path {
        // The JSON has the fields of an embedded struct directly in its owner.
        if is_embedded(type_name, name) {
            continue;
        }
        let owner = value.unwrap_or(&Value::Null);
        value = owner.get(name);

        // A declared field exists even if the JSON omits it. Any other has to be in the JSON.
        if let Some(field_type) = declared_type(type_name, name) {
            if owner.is_null() && type_name.starts_with('*') {
                return Err(format!("nil pointer evaluating {type_name}.{name}"));
            }
            type_name = field_type;
        } else if let Some(value) = value {
            type_name = inferred_type(type_name, name, value);
        } else if is_map(type_name) && missing_key == MissingKeyPolicy::NoValue {
            return Ok((Value::Null, RAW));
        } else {
            return Err(missing_field_error(owner, type_name, name));
        }
    }

    let value = value.cloned().unwrap_or_else(|| zero_value(type_name));
    Ok((value, type_name))
}

fn missing_field_error(owner: &Value, owner_type: &str, name: &str) -> String {
    if is_map(owner_type) || (owner_type == RAW && owner.is_object()) {
        format!("map has no entry for key {name:?}")
    } else {
        format!("can't evaluate field {name} in type {owner_type}")
    }
}

fn is_map(type_name: &str) -> bool {
    type_name.starts_with("map[")
}
