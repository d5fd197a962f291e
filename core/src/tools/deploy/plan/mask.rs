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
use crate::run::mask::{KnownValues, StackWords, ValueMask, is_word_separator, mask_for_field};
use crate::run::scenario::ParsedScenario;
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
    pub(super) fn for_stacks(
        context: &Context,
        scenario: &ParsedScenario,
        stacks: &[Deployment],
    ) -> Vec<Self> {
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
    pub(super) fn mask_output_and_changes(&self, plan: &mut DeploymentPlan) {
        for text in plan.refusal.iter_mut().chain(&mut plan.warnings) {
            *text = credentials::masked(&self.mask.text(text), TextKind::Prose);
        }
        for change in &mut plan.changes {
            for field in &mut change.fields {
                self.mask_field(&change.name, field);
            }
        }
    }

    /// Masks the secrets in a changed field of `service`: in its old value, its new value and its
    /// path.
    fn mask_field(&self, service: &str, field: &mut Field) {
        let plain_before = texts(field.before.as_ref());
        let plain_after = texts(field.after.as_ref());

        let field_mask = self.mask_values(service, field);
        mark_hidden_changes(field, &plain_before, &plain_after);
        self.mask_path(&mut field.path, &field_mask);
    }

    /// Masks the old and the new value of a field. Returns the mask for the variables that may end
    /// up in this very field.
    fn mask_values(&self, service: &str, field: &mut Field) -> ValueMask {
        let is_environment = field.path.ends_with("ContainerSpec.Env");
        if is_environment {
            let values = field.before.iter_mut().chain(&mut field.after);
            each_text(values, &mut keep_variable_name);
            return mask_for_field(std::iter::empty());
        }

        let hides_old_words = !shows_old_value(&field.path);
        let variables = if hides_old_words {
            self.variables_in(service, &field.path)
        } else {
            Vec::new()
        };
        let field_mask = mask_for_field(variables.iter().copied());
        let values = field.before.iter_mut().chain(&mut field.after);
        each_text(values, &mut |text| {
            field_mask.edit(text);
            self.mask.edit(text);
        });

        if hides_old_words {
            let is_free_text = !variables.is_empty() || holds_free_text(&field.path);
            self.hide_unknown_values(field, is_free_text);
        }
        field_mask
    }

    /// Masks the path of a field, because the key of a label or an option can come from a variable.
    fn mask_path(&self, path: &mut String, field_mask: &ValueMask) {
        let key_start = path.find("Labels.").or(path.find("Options."));
        let mut key = path.split_off(key_start.unwrap_or(path.len()));
        field_mask.edit(&mut key);
        path.push_str(&self.mask.text(&key));
    }

    /// Returns the names and values of the hidden variables that may end up in a field of a
    /// service.
    fn variables_in(&self, service: &str, path: &str) -> Vec<(&str, &str)> {
        let keys = stack_keys(path);
        let sets_field = |key: &str| match keys {
            Some(keys) => keys.contains(&key),
            None => key != "environment",
        };

        self.words
            .hidden
            .iter()
            .filter(|variable| match &variable.place {
                Some(place) => place.service == service && sets_field(&place.key),
                // A variable outside of services may be in a volume's options, which the spec has
                // under `Mounts`.
                None => path.ends_with(".Mounts"),
            })
            .map(|variable| (&*variable.name, &*variable.value))
            .collect()
    }

    /// Hides what no mask knows: the old words that neither the stack files nor the new value have,
    /// and whatever looks like a credential.
    fn hide_unknown_values(&self, field: &mut Field, is_free_text: bool) {
        let new_text = all_text(field.after.as_ref());
        let mut new_words: Vec<&str> = new_text.split(is_word_separator).collect();
        new_words.order();
        if let Some(old) = &mut field.before {
            let is_known =
                |word: &str| self.words.has(word) || new_words.binary_search(&word).is_ok();
            hide_old_words(old, is_free_text, &is_known);
        }

        // For labels, driver options and sysctls, the path ends in a user's key, which may identify
        // a password.
        let key = ["Labels.", "Options.", "Sysctls."]
            .iter()
            .find_map(|map| field.path.split_once(map))
            .map_or("", |(_, key)| key);
        for value in field.before.iter_mut().chain(&mut field.after) {
            hide_credentials(key, value);
        }
    }
}

/// Cuts `NAME=value` down to `NAME`.
fn keep_variable_name(entry: &mut String) {
    entry.truncate(entry.find('=').unwrap_or(entry.len()));
}

/// Whether a plan shows the old value of the field at `path`.
fn shows_old_value(path: &str) -> bool {
    OPEN_FIELDS.iter().any(|start| path.starts_with(start))
        || path.ends_with(LABEL_IMAGE)
        || path.ends_with(LABEL_NAMESPACE)
}

/// Returns the keys of a stack file that set the field at `path`, if `FIELD_KEYS` lists it.
fn stack_keys(path: &str) -> Option<&'static [&'static str]> {
    let &(_, keys) = FIELD_KEYS.iter().find(|(part, _)| path.contains(part))?;
    Some(keys)
}

/// Whether a field may hold any text. That is assumed of all that `FIELD_KEYS` does not list.
fn holds_free_text(path: &str) -> bool {
    stack_keys(path).is_none() || path.split('.').any(|part| FREE_TEXTS.contains(&part))
}

/// Masks each word of an old value for which `is_known` is false. Only fields with arbitrary text
/// are affected.
fn hide_old_words(old: &mut Value, is_free_text: bool, is_known: &dyn Fn(&str) -> bool) {
    match old {
        Value::String(text) if is_free_text => *text = without_unknown_words(text, is_known),
        Value::Array(items) => {
            for item in items {
                hide_old_words(item, is_free_text, is_known);
            }
        }
        Value::Object(fields) => {
            for (key, value) in fields.iter_mut().filter(|(key, _)| *key != "Type") {
                hide_old_words(
                    value,
                    is_free_text || FREE_TEXTS.contains(&key.as_str()),
                    is_known,
                );
            }
        }
        _ => {}
    }
}

/// Returns a text with a mask in place of each unknown word. The separators stay.
fn without_unknown_words(text: &str, is_known: &dyn Fn(&str) -> bool) -> String {
    let words = text.split_inclusive(is_word_separator).map(|part| {
        let word = part.trim_end_matches(is_word_separator);
        // Keep `CMD`, `CMD-SHELL` and `NONE` visible, since they are docker's own prefixes of a
        // health check.
        let is_kept = ["", "CMD", "CMD-SHELL", "NONE"].contains(&word) || is_known(word);
        let separator = &part[word.len()..];
        [if is_kept { word } else { MASK }, separator].concat()
    });
    words.collect()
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

/// Adds `(old value)` and `(new value)` to texts that differ only in what is hidden. `plain_before`
/// and `plain_after` are the [`texts`] of the field before it was masked.
fn mark_hidden_changes(field: &mut Field, plain_before: &[String], plain_after: &[String]) {
    let shown_before = texts(field.before.as_ref());
    let shown_after = texts(field.after.as_ref());

    if let Some(old) = &mut field.before {
        mark_lookalikes(old, plain_before, plain_after, &shown_after, " (old value)");
    }
    if let Some(new) = &mut field.after {
        mark_lookalikes(
            new,
            plain_after,
            plain_before,
            &shown_before,
            " (new value)",
        );
    }
}

/// Appends `note` to each masked text of one side of a change that only seems to be on the other
/// side too.
fn mark_lookalikes(
    masked: &mut Value,
    plain: &[String],
    other_plain: &[String],
    other_shown: &[String],
    note: &str,
) {
    let mut originals = plain.iter();
    each_text(std::iter::once(masked), &mut |text| {
        let is_changed = originals.next().is_some_and(|it| !other_plain.contains(it));
        if is_changed && other_shown.contains(text) {
            text.push_str(note);
        }
    });
}

/// Returns the strings within a value, in the order of [`each_text`].
fn texts(value: Option<&Value>) -> Vec<String> {
    let mut texts = Vec::new();
    each_text(value.cloned().iter_mut(), &mut |text| {
        texts.push(text.clone());
    });
    texts
}

fn all_text(value: Option<&Value>) -> String {
    let mut joined = String::new();
    each_text(value.cloned().iter_mut(), &mut |text| {
        joined.extend([text, " "]);
    });
    joined
}

/// Calls `edit` on each string within some values, at any depth.
fn each_text<'v>(values: impl Iterator<Item = &'v mut Value>, edit: &mut dyn FnMut(&mut String)) {
    let mut pending: Vec<&mut Value> = values.collect();
    while let Some(value) = pending.pop() {
        match value {
            Value::String(text) => edit(text),
            Value::Array(items) => pending.extend(items),
            Value::Object(fields) => pending.extend(fields.values_mut()),
            _ => {}
        }
    }
}
