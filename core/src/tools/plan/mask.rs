//! Hides secret values in a plan before it is rendered, because plans are posted on pull requests.
//!
//! The [mask of all reports](crate::run::mask) takes out the values that it knows. The fields that
//! a deployment changes need more, because a CI job without secrets does not know the values that
//! were deployed. So an old word is shown only if the new stack files have it literally.

use serde_json::Value;

use super::{Deployment, DeploymentPlan, Field};
use crate::base::collections::StableSort as _;
use crate::base::credentials::{self, MASK, TextKind};
use crate::docker::cli::stack::LABEL_NAMESPACE;
use crate::docker::compose::LABEL_IMAGE;
use crate::run::mask::{KnownValues, StackWords, ValueMask, is_apart};
use crate::run::scenario::Scenario;
use crate::state::context::Context;

/// The path prefixes of the spec fields whose old values are shown, because they are the point of a
/// plan.
const OPEN_FIELDS: [&str; 10] = [
    "EndpointSpec.",
    "Mode.",
    "RollbackConfig.",
    "TaskTemplate.ContainerSpec.Configs",
    "TaskTemplate.ContainerSpec.Image",
    "TaskTemplate.ContainerSpec.Secrets",
    "TaskTemplate.Placement.",
    "TaskTemplate.Resources.",
    "TaskTemplate.RestartPolicy.",
    "UpdateConfig.",
];
/// For each field outside of `OPEN_FIELDS`, a part of its path and the keys of a stack file that
/// set it.
const FIELD_KEYS: [(&str, &[&str]); 16] = [
    ("Labels.", &["labels", "deploy"]),
    ("LogDriver", &["logging"]),
    ("Sysctls.", &["sysctls"]),
    (".Args", &["command"]),
    (".Capability", &["cap_add", "cap_drop"]),
    (".Command", &["entrypoint"]),
    (".DNSConfig", &["dns", "dns_search"]),
    (".Dir", &["working_dir"]),
    (".Healthcheck", &["healthcheck"]),
    (".Hostname", &["hostname"]),
    (".Hosts", &["extra_hosts"]),
    (".Mounts", &["volumes", "tmpfs"]),
    (".Networks", &["networks"]),
    (".StopSignal", &["stop_signal"]),
    (".Ulimits", &["ulimits"]),
    (".User", &["user"]),
];
/// The path components of spec fields that can hold arbitrary text.
const FREE_TEXTS: [&str; 7] = [
    "Args",
    "Command",
    "DriverOpts",
    "Labels",
    "Options",
    "Sysctls",
    "Test",
];

/// The passwords and the values of variables that the plan of a stack must not show.
pub(super) struct HiddenValues {
    pub(super) mask: ValueMask,
    words: StackWords,
}

impl HiddenValues {
    /// Returns the values to hide for each stack. All share one mask. `context` is the cluster
    /// before any is deployed.
    pub(super) fn of(context: &Context, scenario: &Scenario, stacks: &[Deployment]) -> Vec<Self> {
        let mut values = KnownValues::default();
        values.add_swarm(context);
        // Switch to the first manager to get its current variables. The client still has those of
        // its last program, which lack any later `export`.
        let mut client = context.client.clone();
        client.stand_at(scenario.first_manager());
        let words: Vec<StackWords> = stacks
            .iter()
            .map(|it| values.read_stack(&client, &it.files, &it.stack))
            .collect();
        values.add_used_by(scenario);
        let mask = values.mask();
        words
            .into_iter()
            .map(|words| Self {
                mask: mask.clone(),
                words,
            })
            .collect()
    }

    /// Masks the hidden values in docker's output and in the changed fields.
    pub(super) fn mask_quotes(&self, plan: &mut DeploymentPlan) {
        for text in plan.refusal.iter_mut().chain(&mut plan.warnings) {
            *text = credentials::masked(&self.mask.text(text), TextKind::Prose);
        }
        for change in &mut plan.changes {
            for field in &mut change.fields {
                self.mask_field(&change.name, field);
            }
        }
    }

    fn mask_field(&self, service: &str, field: &mut Field) {
        let (path, plain) = (
            field.path.as_str(),
            [field.before.clone(), field.after.clone()],
        );
        let is_open = OPEN_FIELDS.iter().any(|start| path.starts_with(start))
            || [LABEL_IMAGE, LABEL_NAMESPACE]
                .iter()
                .any(|it| path.ends_with(it));
        let is_environment = path.ends_with("ContainerSpec.Env");
        let keys = FIELD_KEYS.iter().find(|(part, _)| path.contains(part));
        let variables = self.words.hidden.iter().filter(|it| match &it.place {
            _ if is_open || is_environment => false,
            Some((own, key)) => {
                own == service
                    && keys.map_or(key != "environment", |(_, keys)| {
                        keys.contains(&key.as_str())
                    })
            }
            // A variable outside of services may be in a volume's options, which the spec has under
            // `Mounts`.
            None => path.ends_with(".Mounts"),
        });
        let own = ValueMask::of_field(variables.clone().map(|it| (&*it.name, &*it.value)));
        let has_variables = variables.count() > 0;
        let mut sides = [&mut field.before, &mut field.after];
        for side in &mut sides {
            each_text(side.iter_mut(), &mut |text| {
                if is_environment {
                    text.truncate(text.find('=').unwrap_or(text.len()));
                } else {
                    own.edit(text);
                    self.mask.edit(text);
                }
            });
        }
        if !is_open && !is_environment {
            let [before, after] = &mut sides;
            // A field that `FIELD_KEYS` does not list may hold any text.
            let is_free = has_variables
                || keys.is_none()
                || path.split('.').any(|it| FREE_TEXTS.contains(&it));
            let new = all_text(after.as_ref());
            let mut new: Vec<&str> = new.split(is_apart).collect();
            new.order();
            if let Some(old) = before {
                let is_known =
                    |word: &str| self.words.has(word) || new.binary_search(&word).is_ok();
                hide_old_words(old, is_free, &is_known);
            }
            for value in sides.iter_mut().filter_map(|side| side.as_mut()) {
                // For labels, driver options and sysctls, the path ends in a user's key, which may
                // identify a password.
                let key = ["Labels.", "Options.", "Sysctls."]
                    .iter()
                    .find_map(|it| path.split_once(it));
                hide_credentials(key.map_or("", |(_, key)| key), value);
            }
        }
        mark_hidden_changes(&mut sides, &plain);
        // Mask the path too, because the key of a label or an option can come from a variable.
        let key = field.path.find("Labels.").or(field.path.find("Options."));
        let mut key = field.path.split_off(key.unwrap_or(field.path.len()));
        own.edit(&mut key);
        field.path += &self.mask.text(&key);
    }
}

/// Masks each word of an old value for which `is_known` is false. Only fields with arbitrary text
/// are affected.
fn hide_old_words(old: &mut Value, is_free: bool, is_known: &dyn Fn(&str) -> bool) {
    match old {
        Value::String(text) if is_free => {
            let words = text.split_inclusive(is_apart).map(|part| {
                let word = part.trim_end_matches(is_apart);
                // Keep `CMD`, `CMD-SHELL` and `NONE` visible, since they are docker's own prefixes
                // of a health check.
                let is_kept = ["", "CMD", "CMD-SHELL", "NONE"].contains(&word) || is_known(word);
                [if is_kept { word } else { MASK }, &part[word.len()..]].concat()
            });
            *text = words.collect();
        }
        Value::Array(items) => {
            for item in items {
                hide_old_words(item, is_free, is_known);
            }
        }
        Value::Object(fields) => {
            for (key, value) in fields.iter_mut().filter(|(key, _)| *key != "Type") {
                hide_old_words(
                    value,
                    is_free || FREE_TEXTS.contains(&key.as_str()),
                    is_known,
                );
            }
        }
        _ => {}
    }
}

/// Hides what looks like a credential in a value, given its key.
fn hide_credentials(key: &str, value: &mut Value) {
    match value {
        Value::String(text) if credentials::is_named_password(key, text) => MASK.clone_into(text),
        Value::String(text) => *text = credentials::masked(text, TextKind::Setting),
        Value::Array(items) => {
            let words = items.iter().map(|it| it.as_str().map(str::to_owned));
            match words.collect::<Option<Vec<String>>>() {
                Some(words) => *value = credentials::masked_words(&words).into(),
                None => items.iter_mut().for_each(|it| hide_credentials(key, it)),
            }
        }
        Value::Object(fields) => fields
            .iter_mut()
            .for_each(|(key, it)| hide_credentials(key, it)),
        _ => {}
    }
}

/// Adds `(old value)` and `(new value)` to texts that differ only in what is hidden.
fn mark_hidden_changes(sides: &mut [&mut Option<Value>; 2], plain: &[Option<Value>; 2]) {
    let texts = |value: &Option<Value>| {
        let mut texts = Vec::new();
        each_text(value.clone().iter_mut(), &mut |text| {
            texts.push(text.clone());
        });
        texts
    };
    let (plain, shown) = (
        plain.each_ref().map(texts),
        [texts(sides[0]), texts(sides[1])],
    );
    for (own, other, note) in [(0, 1, " (old value)"), (1, 0, " (new value)")] {
        let mut originals = plain[own].iter();
        each_text(sides[own].iter_mut(), &mut |text| {
            let is_changed = originals
                .next()
                .is_some_and(|it| !plain[other].contains(it));
            if is_changed && shown[other].contains(text) {
                text.push_str(note);
            }
        });
    }
}

fn all_text(value: Option<&Value>) -> String {
    let mut all = String::new();
    each_text(value.cloned().iter_mut(), &mut |text| {
        all.extend([text, " "]);
    });
    all
}

fn each_text<'v>(values: impl Iterator<Item = &'v mut Value>, edit: &mut dyn FnMut(&mut String)) {
    let mut left: Vec<&mut Value> = values.collect();
    while let Some(value) = left.pop() {
        match value {
            Value::String(text) => edit(text),
            Value::Array(items) => left.extend(items),
            Value::Object(fields) => left.extend(fields.values_mut()),
            _ => {}
        }
    }
}
