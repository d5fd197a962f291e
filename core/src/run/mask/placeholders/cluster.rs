//! Replaces the secret values in the services, configs and networks that a cluster has from the
//! start. These are in the form of the Docker API, also the earlier specs of an import.

use serde_yaml::{Mapping, Value};

use super::table::PlaceholderTable;
use super::uses::{ContainerText, ValueKind, ValueUses};
use super::{each_text, places};
use crate::base::collections::BTreeMap;
use crate::base::credentials::{self, TextKind};
use crate::base::placeholder;
use crate::shell::{file_bytes, file_text};
use crate::state::api::{from_base64, to_base64};
use crate::state::context::ValueDigests;

/// The keys of a cluster whose objects can have secret values.
const SECTIONS: [&str; 5] = ["services", "configs", "secrets", "networks", "snapshot"];

/// A part of a cluster that can have secret values.
enum ClusterText<'t> {
    /// An entry of `Env`.
    Variable(&'t mut String),
    /// The entrypoint and the arguments of a container, or a health check.
    Command(Vec<&'t mut String>),
    /// A label, or an option of a driver.
    Setting {
        key: &'t str,
        value: &'t mut String,
    },
    Secret(&'t mut String),
    Config(&'t mut String),
    /// The error of a task, which may quote the options of a mount.
    Error(&'t mut String),
}

/// Takes the name of the object that has a text, and that text.
type ClusterEdit<'e> = &'e mut dyn FnMut(&str, ClusterText<'_>);

pub(super) fn has_objects(cluster: &Value) -> bool {
    SECTIONS.iter().any(|key| cluster.get(key).is_some())
}

fn edit_texts(cluster: &mut Value, edit: ClusterEdit<'_>) {
    for section in SECTIONS {
        let Some(tree) = cluster.get_mut(section) else {
            continue;
        };
        if let Some(services) = tree.get_mut("services").and_then(Value::as_mapping_mut) {
            for (name, past) in services {
                edit_below(past, name.as_str().unwrap_or_default(), edit);
            }
        }

        for object in tree.as_sequence_mut().into_iter().flatten() {
            let name = object["Name"].as_str().unwrap_or_default().to_owned();
            edit_below(object, &name, edit);
            if let Some(Value::String(data)) = object.get_mut("Data") {
                edit_decoded(data, &mut |content| match section {
                    "secrets" => edit(&name, ClusterText::Secret(content)),
                    _ => edit(&name, ClusterText::Config(content)),
                });
            }
        }
    }
}

fn edit_decoded(data: &mut String, edit: &mut dyn FnMut(&mut String)) {
    if let Some(bytes) = from_base64(data) {
        let content = file_text(&bytes);
        let mut edited = content.clone();
        edit(&mut edited);
        if edited != content {
            *data = to_base64(&file_bytes(&edited));
        }
    }
}

fn edit_below(tree: &mut Value, object: &str, edit: ClusterEdit<'_>) {
    match tree {
        Value::Sequence(items) => {
            for item in items {
                edit_below(item, object, edit);
            }
        }
        Value::Mapping(fields) => edit_fields(fields, object, edit),
        _ => {}
    }
}

fn edit_fields(fields: &mut Mapping, object: &str, edit: ClusterEdit<'_>) {
    let mut entrypoint = Vec::new();
    let mut arguments = Vec::new();

    for (key, value) in fields {
        match (key.as_str().unwrap_or_default(), value) {
            ("Env", entries) => each_text(entries, "", &mut |_, entry| {
                edit(object, ClusterText::Variable(entry));
            }),
            ("Labels" | "Options" | "DriverOpts", settings) => {
                each_text(settings, "", &mut |key, value| {
                    edit(object, ClusterText::Setting { key, value });
                });
            }
            ("Command", words) => entrypoint = words_of(words),
            ("Args", words) => arguments = words_of(words),
            ("Test", words) => edit(object, ClusterText::Command(words_of(words))),
            ("error", Value::String(error)) => edit(object, ClusterText::Error(error)),
            (_, value) => edit_below(value, object, edit),
        }
    }

    entrypoint.append(&mut arguments);
    if !entrypoint.is_empty() {
        edit(object, ClusterText::Command(entrypoint));
    }
}

fn words_of(list: &mut Value) -> Vec<&mut String> {
    let items = list.as_sequence_mut().into_iter().flatten();
    let words = items.filter_map(|item| match item {
        Value::String(word) => Some(word),
        _ => None,
    });
    words.collect()
}

/// Calls `edit` for each text of a cluster that can have secret values.
pub(super) fn edit_free_texts(cluster: &mut Value, edit: &mut dyn FnMut(&mut String)) {
    edit_texts(cluster, &mut |_, text| match text {
        ClusterText::Command(words) => words.into_iter().for_each(&mut *edit),
        ClusterText::Variable(text)
        | ClusterText::Setting { value: text, .. }
        | ClusterText::Secret(text)
        | ClusterText::Config(text)
        | ClusterText::Error(text) => edit(text),
    });
}

/// Puts the values that the steps deploy back in the place of an import's placeholders. They are
/// then replaced together with those of the steps, and stay equal to them without a digest.
pub(super) fn restore_known_values(cluster: &mut Value, digests: &ValueDigests, uses: &ValueUses) {
    if digests.is_empty() {
        return;
    }

    let mut values_by_digest = BTreeMap::new();
    for value in uses.deployed_values() {
        values_by_digest.insert(digests.digest(value.trim()), value.trim());
    }

    edit_free_texts(cluster, &mut |text| {
        let places: Vec<_> = placeholder::find_all(text).map(|it| it.range).collect();
        for place in places.into_iter().rev() {
            let digest = digests.values.get(&text[place.clone()]);
            if let Some(value) = digest.and_then(|it| values_by_digest.get(it)) {
                text.replace_range(place, value);
            }
        }
    });
}

/// What has become of the texts that the steps give to containers. A service that has such a text
/// already gets the same, or the deployment would change it.
#[derive(Default)]
pub(super) struct DeployedTexts {
    /// The new value of each entry `NAME=VALUE`.
    variables: BTreeMap<String, String>,
    /// The labels, options and words of commands that have changed.
    words: BTreeMap<String, String>,
}

impl DeployedTexts {
    /// Pairs the texts of a dry run with those of a dry run with placeholders.
    pub(super) fn new(before: &[ContainerText], after: &[ContainerText]) -> Self {
        let mut deployed = Self::default();
        for pair in before.iter().zip(after) {
            match pair {
                (
                    ContainerText::Variable { name, value },
                    ContainerText::Variable {
                        name: new_name,
                        value: new_value,
                    },
                ) if name == new_name => {
                    deployed
                        .variables
                        .insert(format!("{name}={value}"), new_value.clone());
                }
                (ContainerText::Words(old), ContainerText::Words(new))
                    if old.len() == new.len() =>
                {
                    for (old, new) in old.iter().zip(new).filter(|(old, new)| old != new) {
                        deployed.words.insert(old.clone(), new.clone());
                    }
                }
                _ => {}
            }
        }
        deployed
    }

    /// Returns the new form of a word. A weak password is a usual word too, so it counts only where
    /// the cluster `has_credential`.
    fn word(&self, word: &str, has_credential: bool, uses: &ValueUses) -> Option<String> {
        let new = self.words.get(word)?;
        (has_credential || !uses.is_name(word)).then(|| new.clone())
    }
}

/// Gives a cluster placeholders for its secret values.
pub(super) fn hide_values(
    cluster: &mut Value,
    deployed: &DeployedTexts,
    uses: &ValueUses,
    table: &mut PlaceholderTable,
) {
    edit_texts(cluster, &mut |object, text| match text {
        ClusterText::Variable(entry) => {
            if let Some((name, value)) = entry.split_once('=') {
                let value = match deployed.variables.get(&*entry) {
                    Some(value) => value.clone(),
                    None => variable_value(name, value, uses, table),
                };
                *entry = format!("{name}={value}");
            }
        }
        ClusterText::Command(words) => {
            let name = format!("the command of {object}");
            let plain_words: Vec<String> = words.iter().map(|it| String::clone(it)).collect();
            for (word, places) in words.into_iter().zip(places::in_words(&plain_words)) {
                let known = deployed.word(word, !places.is_empty(), uses);
                *word = known.unwrap_or_else(|| table.hide_places(&name, word, &places));
            }
        }
        ClusterText::Setting { key, value } => {
            let places = places::in_setting(key, value);
            let known = deployed.word(value, !places.is_empty(), uses);
            *value = known.unwrap_or_else(|| table.hide_places(key, value, &places));
        }
        ClusterText::Secret(content) => *content = table.hide_credential(object, content),
        ClusterText::Config(content) => {
            *content = table.hide_places(object, content, &places::in_file(content));
        }
        ClusterText::Error(error) => *error = credentials::masked(error, TextKind::Prose),
    });
}

fn variable_value(
    name: &str,
    value: &str,
    uses: &ValueUses,
    table: &mut PlaceholderTable,
) -> String {
    match uses.kind_in_container(name, value) {
        ValueKind::Credential => table.hide_credential(name, value),
        ValueKind::Unread => table.hide(name, value),
        ValueKind::Name | ValueKind::Setting => {
            table.hide_places(name, value, &places::in_text(value))
        }
    }
}
