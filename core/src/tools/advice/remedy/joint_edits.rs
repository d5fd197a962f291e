//! Joins the edits that set keys at one place of a stack file.
//!
//! A key that an edit sets replaces the key of that name. So two edits that both add `deploy` to a
//! service have to be typed as one.

use serde_json::Value;

use crate::run::report::finding::StackEdit;

/// Returns the edits in their order, with those that set keys at the same place as one.
pub(crate) fn joined_edits(edits: impl IntoIterator<Item = StackEdit>) -> Vec<StackEdit> {
    let mut joined: Vec<StackEdit> = Vec::new();
    for edit in edits {
        let earlier = joined
            .iter_mut()
            .find(|it| (&it.file, &it.path) == (&edit.file, &edit.path));
        if let Some(earlier) = earlier
            && let Some(mut keys) = keys_of(earlier)
            && let Some(further_keys) = keys_of(&edit)
        {
            merge(&mut keys, further_keys);
            earlier.yaml = if earlier.is_flow {
                flow_entries(&keys)
            } else {
                let text = serde_yaml::to_string(&keys).unwrap_or_default();
                text.trim_end().to_owned()
            };
        } else if !joined.contains(&edit) {
            joined.push(edit);
        }
    }
    joined
}

/// Returns the keys of several lines of YAML as one such line. None if there are no keys.
pub(super) fn joined_stack_line(lines: &[String]) -> Option<String> {
    if let [line] = lines {
        return Some(line.clone());
    }

    let mut keys = Value::Null;
    for line in lines {
        merge(
            &mut keys,
            serde_yaml::from_str(&format!("{{{line}}}")).ok()?,
        );
    }
    keys.is_object().then(|| flow_entries(&keys))
}

/// Returns the keys that an edit sets. None for the edit of a list.
fn keys_of(edit: &StackEdit) -> Option<Value> {
    match (edit.is_list, edit.is_flow) {
        (true, _) => None,
        (false, true) => serde_yaml::from_str(&format!("{{{}}}", edit.yaml)).ok(),
        (false, false) => serde_yaml::from_str(&edit.yaml).ok(),
    }
}

fn merge(tree: &mut Value, further: Value) {
    match (tree, further) {
        (Value::Object(keys), Value::Object(further_keys)) => {
            for (key, value) in further_keys {
                merge(keys.entry(key).or_insert(Value::Null), value);
            }
        }
        (Value::Array(items), Value::Array(further_items)) => items.extend(further_items),
        // Only the `version` of a file is set twice, and the higher one allows both edits.
        (Value::String(version), Value::String(other)) => {
            if (version.len(), &*version) < (other.len(), &other) {
                *version = other;
            }
        }
        (leaf, value) => *leaf = value,
    }
}

/// Returns what stands between the brackets of a list or a mapping in flow style.
pub(crate) fn flow_entries(value: &Value) -> String {
    let entries: Vec<String> = match value {
        Value::Array(items) => items.iter().map(flow_value).collect(),
        Value::Object(fields) => fields
            .iter()
            .map(|(key, value)| format!("{key}: {}", flow_value(value)))
            .collect(),
        _ => Vec::new(),
    };
    entries.join(", ")
}

fn flow_value(value: &Value) -> String {
    match value {
        Value::Array(_) => format!("[{}]", flow_entries(value)),
        Value::Object(_) => format!("{{{}}}", flow_entries(value)),
        _ => value.to_string(),
    }
}
