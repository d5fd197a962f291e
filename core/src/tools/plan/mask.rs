//! Hides passwords in a plan before any format sees it: plans are posted on pull requests.
//!
//! The values of a service's environment are left out. A variable that a stack file substitutes is shown as
//! `${NAME}`, except where it chooses an image, a port, an amount or a place. Whatever else looks like a
//! credential becomes `***`.

use serde_json::Value;

use super::{Deployment, DeploymentPlan, Field};
use crate::base::collections::StableSort as _;
use crate::base::credentials::{self, MASK, TextKind};
use crate::docker::cli::stack::LABEL_NAMESPACE;
use crate::docker::compose::{self, LABEL_IMAGE, Purpose, VariableUse};
use crate::docker::daemon::runner::{credentials_of, without_credentials};
use crate::state::context::Context;

/// The keys of a service in a stack file whose values a plan is about. The labels below `deploy` are not.
const OPEN_KEYS: [&str; 5] = ["configs", "deploy", "image", "ports", "secrets"];
/// The same in the spec of a service, as parts of paths.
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
/// A value of this length is not found in another text by chance.
const DISTINCT_BYTES_MIN: usize = 8;
/// A shorter value is only found as a word of its own.
const PART_BYTES_MIN: usize = 3;

/// Hides passwords and the values of variables. `context` is the cluster before the deployment.
pub(super) fn hide_values(plan: &mut DeploymentPlan, context: &Context, question: &Deployment) {
    let mut hidden = HiddenValues::of(context, question);
    for change in &mut plan.changes {
        for field in &mut change.fields {
            hidden.mask_field(&change.name, field);
        }
    }
    hidden.mask_messages(plan);
}

/// What a plan must not show.
struct HiddenValues {
    /// The longest value first, as it may contain others.
    variables: Vec<HiddenVariable>,
    /// The credentials in the specs of the cluster and of the stack.
    credentials: Vec<String>,
    /// The names of the stack, its services and their images.
    public: String,
}

struct HiddenVariable {
    /// `${NAME}`
    shown: String,
    value: String,
    /// The services in whose fields it is hidden, however short it is. None stands for all.
    services: Vec<Option<String>>,
    /// Whether it is hidden in every text.
    is_secret: bool,
}

impl HiddenValues {
    fn of(context: &Context, question: &Deployment) -> Self {
        let (client, stack) = (&context.client, &question.stack);
        let uses = compose::variable_uses(client, &question.files).unwrap_or_default();
        let mut names: Vec<&str> = uses.iter().map(|it| it.name.as_str()).collect();
        names.order();
        names.dedup();
        let mut public = stack.clone();
        let specs = context
            .store
            .services()
            .map(|it| credentials_of(&it.spec.task));
        let mut credentials: Vec<String> = specs.flatten().collect();
        if let Ok(config) = compose::load(client, &question.files, Purpose::Deploy) {
            let services = config.services.iter();
            for service in services.flat_map(|it| compose::service(stack, it, &config)) {
                let (name, task) = (&service.spec.annotations.name, &service.spec.task);
                credentials.extend(credentials_of(task));
                public.extend([" ", name, " ", &task.container.image]);
            }
        }
        // A password such as `postgres` is no reason to hide the names of images and services.
        credentials.retain(|it| !public.contains(it));
        let mut variables = Vec::new();
        for name in names {
            let Some(value) = client.variable(name).filter(|it| !it.trim().is_empty()) else {
                continue;
            };
            let own = || uses.iter().filter(|it| it.name == name);
            let is_distinct = value.len() >= DISTINCT_BYTES_MIN && !own().any(is_open);
            let is_named = value.len() >= PART_BYTES_MIN && credentials::is_password(name, value);
            let in_fields = own().filter(|it| !is_open(it) && key_of(it) != Some("environment"));
            variables.push(HiddenVariable {
                shown: format!("${{{name}}}"),
                value: value.to_owned(),
                services: in_fields
                    .map(|it| key_of(it).map(|_| compose::scoped(stack, &it.path[1])))
                    .collect(),
                is_secret: (is_named || is_distinct) && !public.contains(value),
            });
        }
        variables.order_by_key(|it| std::cmp::Reverse(it.value.len()));
        Self {
            variables,
            credentials,
            public,
        }
    }

    fn mask_messages(&self, plan: &mut DeploymentPlan) {
        let secrets: Vec<&HiddenVariable> =
            self.variables.iter().filter(|it| it.is_secret).collect();
        let mask = |text: &mut String| {
            *text = without_credentials(&with_names(text, &secrets, false), &self.credentials);
        };
        let verdict = &mut plan.verdict;
        verdict.edit_texts(&mask);
        let mut texts: Vec<&mut String> = plan.refusal.iter_mut().collect();
        texts.extend(
            plan.warnings
                .iter_mut()
                .chain(&mut plan.unknown)
                .chain(&mut plan.assumed),
        );
        texts.extend(plan.timeline.iter_mut().map(|event| &mut event.text));
        for route in &mut plan.routes {
            texts.extend(route.causes.iter_mut().chain([&mut route.route]));
        }
        let mut messages: Vec<_> = plan
            .cut_routes
            .iter_mut()
            .map(|it| &mut it.message)
            .collect();
        let lost = plan.losses.iter_mut().flat_map(|loss| &mut loss.unplaced);
        for task in plan.unplaced.iter_mut().chain(lost) {
            texts.extend(task.remedies.iter_mut().chain([&mut task.why]));
            messages.extend(&mut task.messages);
        }
        for short in &mut plan.short {
            texts.extend([&mut short.why, &mut short.way_out]);
            messages.extend(short.message.iter_mut().chain(&mut short.remedy));
        }
        for risk in &mut plan.risks {
            texts.extend([&mut risk.text, &mut risk.detail]);
            messages.push(&mut risk.message);
        }
        texts.into_iter().for_each(mask);
        for message in messages {
            message.edit_texts(&mask);
        }
    }

    fn mask_field(&mut self, service: &str, field: &mut Field) {
        let (path, plain) = (
            field.path.as_str(),
            [field.before.clone(), field.after.clone()],
        );
        let is_open = OPEN_FIELDS.iter().any(|start| path.starts_with(start))
            || [LABEL_IMAGE, LABEL_NAMESPACE]
                .iter()
                .any(|it| path.ends_with(it));
        let is_own = |own: &Option<String>| own.as_ref().is_none_or(|own| own == service);
        let variables = self.variables.iter();
        let variables =
            variables.filter(|it| it.is_secret || !is_open && it.services.iter().any(is_own));
        let variables: Vec<&HiddenVariable> = variables.collect();
        let mut sides = [&mut field.before, &mut field.after];
        for side in &mut sides {
            if path.ends_with("ContainerSpec.Env") {
                each_text(side.iter_mut(), &mut |text| {
                    text.truncate(text.find('=').unwrap_or(text.len()));
                });
            }
            each_text(side.iter_mut(), &mut |text| {
                *text = with_names(text, &variables, true);
            });
        }
        if !is_open {
            let old = hide_old_values(&mut sides, &variables).into_iter();
            self.credentials
                .extend(old.filter(|it| !self.public.contains(it)));
            for value in sides.iter_mut().filter_map(|side| side.as_mut()) {
                // Drivers and labels name the last part of a path.
                let key = ["Labels.", "Options.", "Sysctls."]
                    .iter()
                    .find_map(|it| path.split_once(it));
                hide_credentials(key.map_or("", |(_, key)| key), value);
            }
        }
        mark_hidden_changes(&mut sides, &plain);
        field.path = with_names(&field.path, &variables, false);
    }
}

/// The key of the service below which a variable is used.
fn key_of(variable: &VariableUse) -> Option<&str> {
    match variable.path.as_slice() {
        [services, _, key, ..] if services == "services" => Some(key),
        _ => None,
    }
}

/// Whether a variable is used where its value is shown.
fn is_open(variable: &VariableUse) -> bool {
    let has = |key: &str| variable.path.iter().skip(2).any(|own| own == key);
    match key_of(variable) {
        Some(key) => OPEN_KEYS.contains(&key) && !has("labels"),
        None => {
            variable.path.len() > 2
                && (has("name") || has("file"))
                && !has("labels")
                && !has("driver_opts")
        }
    }
}

/// A text with the names of variables in place of their values. With `is_split`, it may have only a part of
/// a value: docker splits a command into words after it has put the values in.
fn with_names(text: &str, variables: &[&HiddenVariable], is_split: bool) -> String {
    let mut wanted: Vec<(String, &str)> = Vec::new();
    for HiddenVariable { value, shown, .. } in variables {
        let unquoted = value.replace(['"', '\'', '\\'], "");
        let is_apart = |it: char| it.is_whitespace() || "\"'\\=".contains(it);
        let parts = unquoted.split_whitespace().chain(value.split(is_apart));
        let parts =
            parts.filter(|it| !it.is_empty() && (is_split || it.len() >= DISTINCT_BYTES_MIN));
        wanted.extend(
            parts
                .chain([value.as_str()])
                .map(|it| (it.to_owned(), shown.as_str())),
        );
    }
    wanted.order_by_key(|(part, _)| std::cmp::Reverse(part.len()));
    let (mut shown, mut at) = (String::new(), 0);
    while let Some(letter) = text[at..].chars().next() {
        let (before, rest) = text.split_at(at);
        let found = wanted.iter().find(|(part, _)| {
            // Docker changes the case of some values.
            let split = rest.split_at_checked(part.len());
            let split = split.filter(|(start, _)| start.eq_ignore_ascii_case(part));
            split.is_some_and(|(_, after)| {
                part.len() >= PART_BYTES_MIN
                    || !before.ends_with(char::is_alphanumeric)
                        && !after.starts_with(char::is_alphanumeric)
            })
        });
        let own = &rest[..letter.len_utf8()];
        shown += found.map_or(own, |(_, name)| name);
        at += found.map_or(own.len(), |(part, _)| part.len());
    }
    shown
}

/// Where a variable has a new value, its old one is somewhere in the old text. So the words that only the old
/// text has are hidden. Returns the distinct ones.
fn hide_old_values(
    [before, after]: &mut [&mut Option<Value>; 2],
    variables: &[&HiddenVariable],
) -> Vec<String> {
    let mut hidden = Vec::new();
    let (old, new) = (all_text(before.as_ref()), all_text(after.as_ref()));
    let is_new =
        |it: &&HiddenVariable| new.matches(&it.shown).count() > old.matches(&it.shown).count();
    if variables.iter().any(is_new) {
        let is_apart = |letter: char| letter.is_whitespace() || letter == '=';
        let kept: Vec<&str> = new.split(is_apart).collect();
        each_text(before.iter_mut(), &mut |text| {
            let words = text.split_inclusive(is_apart).map(|part| {
                let word = part.trim_end_matches(is_apart);
                let is_kept = word.is_empty() || kept.contains(&word);
                hidden.extend(
                    (!is_kept && word.len() >= DISTINCT_BYTES_MIN).then(|| word.to_owned()),
                );
                format!(
                    "{}{}",
                    if is_kept { word } else { MASK },
                    &part[word.len()..]
                )
            });
            *text = words.collect();
        });
    }
    hidden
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
