//! `SERVICE.FLAG=VALUE`: a flag of `docker service` as a change, and the key `overrides`, which
//! keeps it in a file.

use std::sync::Arc;

use super::{EditError, EditKind, SLOW_IMAGE, ScenarioEdit, parse_duration_ns};
use crate::base::diagnostic::{Diagnostics, nearest};
use crate::base::time::format_duration;
use crate::base::yaml::NodeRef;
use crate::docker::cli::flags::{Flag, FlagKind};
use crate::docker::cli::service::ServiceFlags;
use crate::shell::quoted;
use crate::state::context::{AwaitedKind, OverrideEffect, ServiceOverrides, SpecOverride};
use crate::state::model::SpecEdit;

/// Names that docker does not have.
const ALIASES: [&str; 3] = ["health-check", "max-per-node", "spread"];

/// The beginnings of the flags that bear on where the scheduler places tasks.
const PLACEMENT_FLAG_PREFIXES: [&str; 6] = [
    "constraint",
    "generic-resource",
    "mode",
    "placement-pref",
    "replicas-max",
    "reserve",
];

/// A change to a service, in the forms that a scenario needs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct ServiceEdit {
    pub(super) from_start: SpecOverride,
    /// The name of its first flag.
    pub(super) flag: &'static str,
    /// Whether an update with it is forced, because it would move no task otherwise.
    pub(super) is_forced: bool,
    /// The network, secret or config that it adds.
    pub(super) object: Option<(AwaitedKind, String)>,
}

impl ServiceEdit {
    /// Whether the scheduler might have placed the tasks elsewhere with it.
    pub(super) fn may_move_tasks(&self) -> bool {
        PLACEMENT_FLAG_PREFIXES
            .iter()
            .any(|prefix| self.flag.starts_with(prefix))
    }
}

pub(super) fn is_key(key: &str) -> bool {
    ALIASES.contains(&key) || ServiceFlags::find(key).is_some()
}

/// Returns the flags that a key stands for, each with its value. Stored experiments rely on these.
fn expand_key<'k>(key: &'k str, value: &str) -> Result<Vec<(&'k str, String)>, EditError> {
    let invalid_value = |example: &str| {
        let what = format!("a value of `{key}`");
        Err(EditError::invalid_value(value, &what, example))
    };
    let with_given_value =
        |names: &[&'k str]| Ok(names.iter().map(|it| (*it, value.to_owned())).collect());

    match (key, value) {
        // A check that passes once the container's process listens.
        ("health-check", "on") => Ok(vec![
            ("health-cmd", SpecEdit::LISTENS.to_owned()),
            ("health-interval", "1s".to_owned()),
            ("health-retries", SpecEdit::LISTENS_RETRIES.to_string()),
        ]),
        ("health-check", "off") => Ok(vec![("no-healthcheck", "true".to_owned())]),
        ("health-check", _) => invalid_value("`on` or `off`"),
        ("max-per-node", _) => with_given_value(&["replicas-max-per-node"]),
        ("spread", _)
            if value.starts_with("node.labels.") || value.starts_with("engine.labels.") =>
        {
            Ok(vec![("placement-pref", format!("spread={value}"))])
        }
        ("spread", _) => invalid_value("`node.labels.zone` or the like"),
        ("constraint", _) if !value.contains("==") && !value.contains("!=") => {
            invalid_value("`node.labels.zone==a` or the like")
        }
        // These two keys apply to rollbacks as well as to updates.
        ("update-order", _) => with_given_value(&[key, "rollback-order"]),
        ("update-parallelism", _) => with_given_value(&[key, "rollback-parallelism"]),
        _ => with_given_value(&[key]),
    }
}

/// Reads `SERVICE.KEY=VALUE`.
pub(super) fn parse(service: &str, key: &str, value: &str) -> Result<ServiceEdit, EditError> {
    let mut flags = Vec::new();
    for (name, value) in expand_key(key, value)? {
        let flag = ServiceFlags::find(name).ok_or_else(|| unknown_key(key))?;
        flags.push((flag, docker_value(&flag, value)));
    }

    let mut change = ServiceFlags::parse(&flags).map_err(|why| {
        let help = "`docker service create --help` has the values of each flag";
        EditError::new(why, help)
    })?;
    change.replaces_health_check = key == "health-check";

    // Every key stands for at least one flag.
    let (first_flag, _) = &flags[0];
    Ok(ServiceEdit {
        from_start: SpecOverride {
            service: service.to_owned(),
            written: format!("{service}.{key}={value}"),
            update_flags: ServiceFlags::can_update(first_flag).then(|| as_typed(&flags)),
            change: Arc::new(change),
            is_removal: first_flag.name.ends_with("-rm"),
            effect: OverrideEffect::NoService,
        },
        flag: first_flag.name,
        is_forced: matches!(key, "max-per-node" | "spread"),
        object: added_object(first_flag.name, value),
    })
}

/// Returns the value of a flag as docker reads it. A scenario has more ways to write a duration
/// than Go has.
fn docker_value(flag: &Flag, value: String) -> String {
    if matches!(flag.kind, FlagKind::Duration | FlagKind::SignedDuration)
        && let Ok(duration_ns) = parse_duration_ns(&value)
    {
        return format_duration(duration_ns);
    }
    value
}

/// Writes flags with their values for a command line.
fn as_typed(flags: &[(Flag, String)]) -> String {
    let mut words = Vec::new();
    for (flag, value) in flags {
        let word = if !flag.stands_alone() {
            format!("--{} {}", flag.name, quoted(value))
        } else if value == "true" {
            format!("--{}", flag.name)
        } else {
            format!("--{}={value}", flag.name)
        };
        words.push(word);
    }
    words.join(" ")
}

/// Returns the network, secret or config that a flag adds, in docker's short or long syntax.
fn added_object(flag: &str, value: &str) -> Option<(AwaitedKind, String)> {
    let kind = match flag {
        "network-add" => AwaitedKind::Network,
        "secret-add" => AwaitedKind::Secret,
        "config-add" => AwaitedKind::Config,
        _ => return None,
    };

    let name = value
        .split(',')
        .find_map(|field| match field.split_once('=') {
            Some((key, name)) => matches!(key, "name" | "source" | "src").then_some(name),
            None => Some(field),
        });
    Some((kind, name?.to_owned()))
}

fn unknown_key(key: &str) -> EditError {
    let flags = ServiceFlags::all();
    let keys = flags.iter().map(|flag| flag.name).chain(ALIASES);
    let help = match nearest(key, keys) {
        Some(near) => format!("did you mean `{near}`?"),
        None => "expected a flag of `docker service create` or `update` that describes the \
                 service, such as `update-delay`"
            .to_owned(),
    };
    EditError::new(format!("there is no setting of a service `{key}`"), help)
}

pub(in crate::run::scenario) fn overrides_from_file(
    texts: &[String],
    tree: NodeRef<'_>,
    diagnostics: &mut Diagnostics,
) -> ServiceOverrides {
    let mut overrides = ServiceOverrides::default();
    for (text, tree) in texts.iter().zip(tree.elements()) {
        if let Err(error) = add_override(&mut overrides, text) {
            diagnostics.push(error.at(tree.span()));
        }
    }
    overrides
}

/// Adds an entry of `overrides`, which has to change services from the start.
fn add_override(overrides: &mut ServiceOverrides, text: &str) -> Result<(), EditError> {
    let edit = match text.parse() {
        Ok(setting) => ScenarioEdit::parse(&setting)?,
        Err(_) => None,
    };

    match edit.filter(|it| it.moment.is_none()).map(|it| it.kind) {
        Some(EditKind::Spec(edit)) => overrides.specs.push(edit.from_start),
        Some(EditKind::SlowImage { delay_ns }) => overrides.start_delay_ns = delay_ns,
        _ => {
            let example = "`web.replicas=3` or the like, or `slow-image=30s`";
            return Err(EditError::invalid_value(text, "an override", example));
        }
    }
    Ok(())
}

pub(in crate::run::scenario) fn overrides_to_file(overrides: &ServiceOverrides) -> Vec<String> {
    let mut texts: Vec<String> = overrides
        .specs
        .iter()
        .map(|spec| spec.written.clone())
        .collect();
    if overrides.start_delay_ns > 0 {
        let delay = format_duration(overrides.start_delay_ns);
        texts.push(format!("{SLOW_IMAGE}={delay}"));
    }
    texts
}
