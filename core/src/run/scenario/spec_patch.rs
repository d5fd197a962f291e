//! An earlier spec of a service, written as its differences from the present one: a JSON merge
//! patch (RFC 7386).

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use crate::base::collections::CollectTree as _;
use crate::state::api::{ServiceSpec, from_exact_value};

/// The fields that differ; `null` for one that the earlier spec lacks.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub(crate) struct SpecPatch(Map<String, Value>);

impl SpecPatch {
    pub(crate) fn between(present: &ServiceSpec, earlier: &ServiceSpec) -> Self {
        Self(differences(&fields(present), &fields(earlier)))
    }

    /// Whether the patch names environment variables.
    pub(crate) fn has_variables(&self) -> bool {
        let task = self.0.get("TaskTemplate");
        task.and_then(|it| it.pointer("/ContainerSpec/Env"))
            .is_some()
    }

    /// The earlier spec.
    pub(crate) fn applied_to(&self, present: &ServiceSpec) -> Result<ServiceSpec, String> {
        if self.0.is_empty() {
            return Ok(present.clone());
        }

        let mut patched = fields(present);
        merge(&mut patched, &self.0);
        from_exact_value(Value::Object(patched))
    }
}

fn fields(spec: &ServiceSpec) -> Map<String, Value> {
    let mut spec = spec.clone();
    spec.drop_defaults();
    match serde_json::to_value(&spec) {
        Ok(Value::Object(fields)) => fields,
        _ => Map::new(),
    }
}

fn differences(from: &Map<String, Value>, to: &Map<String, Value>) -> Map<String, Value> {
    let removed_keys = from.keys().filter(|key| !to.contains_key(*key));
    let mut patch: Map<String, Value> = removed_keys
        .map(|key| (key.clone(), Value::Null))
        .collect_tree();

    for (key, value) in to {
        let changed = match (from.get(key), value) {
            (Some(old), new) if old == new => continue,
            (Some(Value::Object(old)), Value::Object(new)) => Value::Object(differences(old, new)),
            (_, new) => new.clone(),
        };
        patch.insert(key.clone(), changed);
    }
    patch
}

fn merge(fields: &mut Map<String, Value>, patch: &Map<String, Value>) {
    for (key, value) in patch {
        match (fields.get_mut(key), value) {
            (_, Value::Null) => {
                fields.remove(key);
            }
            (Some(Value::Object(old)), Value::Object(new)) => merge(old, new),
            (_, new) => {
                fields.insert(key.clone(), new.clone());
            }
        }
    }
}
