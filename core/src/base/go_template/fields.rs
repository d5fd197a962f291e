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

/// The type of a field of a listed struct.
fn declared(owner: &str, name: &str) -> Option<&'static str> {
    let owner = owner.trim_start_matches('*');
    let fields = STRUCTS
        .lines()
        .find_map(|line| line.strip_prefix(owner)?.strip_prefix(' '))?;
    fields
        .split(' ')
        .find_map(|field| field.strip_prefix(name)?.strip_prefix(':'))
}

/// The type of any other field.
fn inferred(owner: &str, name: &str, value: &Value) -> &'static str {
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

fn zero(type_name: &str) -> Value {
    match type_name {
        _ if nil(type_name).is_some() => Value::Null,
        "bool" => false.into(),
        "time.Duration" | "os.FileMode" | "float32" => 0.into(),
        _ if type_name.trim_start_matches('u').starts_with("int") => 0.into(),
        _ => "".into(),
    }
}

/// How Go prints the nil value of a type, if it has one.
pub(super) fn nil(type_name: &str) -> Option<&'static str> {
    let kinds = [("*", "<nil>"), ("[]", "[]"), ("map[", "map[]")];
    kinds
        .iter()
        .find(|(start, _)| type_name.starts_with(start))
        .map(|(_, text)| *text)
}

/// The value at a path, and its type. With `is_strict`, a missing key of a map is an error.
pub(super) fn field<'t>(
    root: &Value,
    mut owner: &'t str,
    path: &[String],
    is_strict: bool,
) -> Result<(Value, &'t str), String> {
    let (mut value, mut is_omitted) = (root, false);
    for name in path {
        // The fields of an embedded struct are those of its owner.
        let embeds = |embedded: &str, field| name == embedded && declared(owner, field).is_some();
        if embeds("Annotations", "Labels") || embeds("Meta", "Version") {
            continue;
        }
        let is_map = owner.starts_with("map[");
        let found = value.get(name);
        owner = match (declared(owner, name), found) {
            (Some(_), _) if value.is_null() && owner.starts_with('*') => {
                return Err(format!("nil pointer evaluating {owner}.{name}"));
            }
            (Some(type_name), _) => type_name,
            (None, Some(found)) => inferred(owner, name, found),
            (None, None) if is_map && !is_strict => return Ok((Value::Null, RAW)),
            (None, None) if is_map || owner == RAW && value.is_object() => {
                return Err(format!("map has no entry for key {name:?}"));
            }
            (None, None) => return Err(format!("can't evaluate field {name} in type {owner}")),
        };
        (value, is_omitted) = (found.unwrap_or(&Value::Null), found.is_none());
    }
    Ok((
        if is_omitted {
            zero(owner)
        } else {
            value.clone()
        },
        owner,
    ))
}
