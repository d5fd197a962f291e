//! Records as JSON for other programs, one object for each record.

use serde::Serialize;
use serde_json::{Map, Value, json};

use crate::base::ids::{IdTexts, ObjectId};
use crate::base::mask::ValueMask;
use crate::state::context::{Record, RecordKind};
use crate::state::store::{Change, Delta};

/// Incremented when a field changes its meaning or is removed.
pub const SCHEMA_VERSION: u32 = 1;

/// The JSON fields of a Docker object that the swarm fills in, not the user. They are skipped when
/// a spec is masked.
const STATE_KEYS: [&str; 4] = ["Description", "DesiredState", "Status", "UpdateStatus"];

/// The suffixes of the JSON fields that hold maps with user-defined keys.
const FREE_MAPS: [&str; 4] = ["Labels", "Options", "Opts", "Sysctls"];

/// A record as a JSON object: `at_ns`, `kind`, and the fields of that kind. Objects of the swarm
/// have two ids: the one that docker prints, and the short number by which records refer to each
/// other.
pub fn record(record: &Record, ids: &IdTexts) -> Value {
    let (kind, fields) = kind_and_fields(&record.what, ids);

    let mut object = Map::new();
    object.insert("at_ns".to_owned(), record.at.as_nanos().into());
    object.insert("kind".to_owned(), kind.into());
    if let Value::Object(fields) = fields {
        object.extend(fields);
    }
    Value::Object(object)
}

/// Returns the name of a record's kind, and the JSON fields that are specific to that kind.
fn kind_and_fields(what: &RecordKind, ids: &IdTexts) -> (&'static str, Value) {
    match what {
        RecordKind::Change(change) => ("change", change_fields(change, ids)),
        RecordKind::OtherSwarm { swarm, change } => {
            let mut fields = change_fields(change, ids);
            fields["swarm"] = (*swarm).into();
            ("other_swarm", fields)
        }
        RecordKind::Command {
            process,
            node,
            host,
            line,
        } => {
            let mut fields = json!({"process": process, "node": node, "line": line});
            if let Some(host) = host {
                fields["host"] = host.as_str().into();
            }
            ("command", fields)
        }
        RecordKind::Output {
            process,
            is_error,
            text,
        } => {
            let stream = if *is_error { "stderr" } else { "stdout" };
            (
                "output",
                json!({"process": process, "stream": stream, "text": text}),
            )
        }
        RecordKind::Exit { process, code } => ("exit", json!({"process": process, "code": code})),
        RecordKind::Fault { what, lost } => (
            "fault",
            json!({"text": what.to_string(), "lost_node": lost}),
        ),
        RecordKind::Raft { node, term, step } => {
            ("raft", json!({"node": node, "term": term, "step": step}))
        }
        RecordKind::Traffic(interval) => (
            "traffic",
            // Plain data: serialization cannot fail.
            serde_json::to_value(interval.as_ref()).unwrap_or(Value::Null),
        ),
        RecordKind::Expectation { index, holds, seen } => (
            "expectation",
            json!({"index": index, "holds": holds, "seen": seen.to_string()}),
        ),
    }
}

/// Like [`record`], but hides the values of `mask` in commands, outputs, errors and specs.
pub fn masked_record(plain: &Record, ids: &IdTexts, mask: &ValueMask) -> Value {
    let mut masked = record(&plain.masked(mask), ids);

    if !mask.is_empty()
        && let Some(Value::Object(fields)) = masked.get_mut("value")
    {
        for (key, value) in fields {
            if !STATE_KEYS.contains(&key.as_str()) {
                mask_spec(value, JsonKeys::Fixed, mask);
            }
        }
    }
    if let Some(faults) = masked.get_mut("upstream") {
        mask_spec(faults, JsonKeys::Fixed, mask);
    }
    masked
}

/// Who chooses the keys of a JSON object.
#[derive(Clone, Copy, PartialEq, Eq)]
enum JsonKeys {
    Fixed,
    UserDefined,
}

impl JsonKeys {
    fn in_field(name: &str) -> Self {
        if FREE_MAPS.iter().any(|suffix| name.ends_with(suffix)) {
            Self::UserDefined
        } else {
            Self::Fixed
        }
    }
}

/// Masks all strings and all user-defined keys in a part of a spec.
fn mask_spec(spec: &mut Value, keys: JsonKeys, mask: &ValueMask) {
    match spec {
        Value::String(text) => mask.edit(text),
        Value::Array(items) => {
            let mut words = Vec::new();
            for item in items {
                match item {
                    Value::String(word) => words.push(word),
                    other => mask_spec(other, JsonKeys::Fixed, mask),
                }
            }
            mask.edit_words(&mut words);
        }
        Value::Object(fields) => {
            for (mut key, mut value) in std::mem::take(fields) {
                if keys == JsonKeys::UserDefined {
                    mask.edit(&mut key);
                }
                mask_spec(&mut value, JsonKeys::in_field(&key), mask);
                fields.insert(key, value);
            }
        }
        _ => {}
    }
}

fn change_fields(change: &Change, ids: &IdTexts) -> Value {
    let (kind, action, object) = match change {
        Change::Cluster(delta) => ("cluster", action(delta), value(delta)),
        Change::Node(delta) => ("node", action(delta), value(delta)),
        Change::Service(delta) => ("service", action(delta), value(delta)),
        Change::Task(delta) => ("task", action(delta), value(delta)),
        Change::Network(delta) => ("network", action(delta), value(delta)),
        Change::Secret(delta) => ("secret", action(delta), value(delta)),
        Change::Config(delta) => ("config", action(delta), value(delta)),
        Change::Volume(delta) => ("volume", action(delta), value(delta)),
    };

    let id = match change.object_id() {
        ObjectId::Cluster => Value::Null,
        id => ids.text(id).into(),
    };
    json!({"object": kind, "action": action, "id": id, "value": object})
}

fn action<T>(delta: &Delta<T>) -> &'static str {
    match delta {
        Delta::Created(_) => "create",
        Delta::Updated { .. } => "update",
        Delta::Deleted(_) => "remove",
    }
}

fn value<T: Serialize>(delta: &Delta<T>) -> Value {
    // Plain data: serialization cannot fail.
    serde_json::to_value(delta.object().as_ref()).unwrap_or(Value::Null)
}
