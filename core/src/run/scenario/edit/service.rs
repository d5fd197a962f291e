//! `SERVICE.FLAG=VALUE`: a flag of `docker service` as a change, and the key `overrides`, which
//! keeps it in a file.

use std::sync::Arc;

use super::{EditError, EditKind, SLOW_IMAGE, ScenarioEdit, duration_ns};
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
        [
            "constraint",
            "generic-resource",
            "mode",
            "placement-pref",
            "replicas-max",
            "reserve",
        ]
        .iter()
        .any(|it| self.flag.starts_with(it))
    }
}

pub(super) fn is_key(key: &str) -> bool {
    ALIASES.contains(&key) || ServiceFlags::find(key).is_some()
}

/// Returns the flags that a key stands for. Stored experiments rely on these.
fn expanded<'k>(key: &'k str, value: &str) -> Result<Vec<(&'k str, String)>, EditError> {
    let wrong = |example: &str| {
        Err(EditError::value(
            value,
            &format!("a value of `{key}`"),
            example,
        ))
    };
    let same = |names: &[&'k str]| Ok(names.iter().map(|it| (*it, value.to_owned())).collect());
    match (key, value) {
        ("health-check", "on") => Ok(vec![
            ("health-cmd", SpecEdit::LISTENS.to_owned()),
            ("health-interval", "1s".to_owned()),
            ("health-retries", SpecEdit::LISTENS_RETRIES.to_string()),
        ]),
        ("health-check", "off") => Ok(vec![("no-healthcheck", "true".to_owned())]),
        ("health-check", _) => wrong("`on` or `off`"),
        ("max-per-node", _) => same(&["replicas-max-per-node"]),
        ("spread", _)
            if value.starts_with("node.labels.") || value.starts_with("engine.labels.") =>
        {
            Ok(vec![("placement-pref", format!("spread={value}"))])
        }
        ("spread", _) => wrong("`node.labels.zone` or the like"),
        ("constraint", _) if !value.contains("==") && !value.contains("!=") => {
            wrong("`node.labels.zone==a` or the like")
        }
        ("update-order", _) => same(&[key, "rollback-order"]),
        ("update-parallelism", _) => same(&[key, "rollback-parallelism"]),
        _ => same(&[key]),
    }
}

pub(super) fn parse(service: &str, key: &str, value: &str) -> Result<ServiceEdit, EditError> {
    let mut given = Vec::new();
    for (name, value) in expanded(key, value)? {
        let flag = ServiceFlags::find(name).ok_or_else(|| unknown(key))?;
        // A scenario has more ways to write a duration than Go has.
        let lasting_ns = duration_ns(&value)
            .ok()
            .filter(|_| matches!(flag.kind, FlagKind::Duration | FlagKind::SignedDuration));
        given.push((flag, lasting_ns.map_or(value, format_duration)));
    }
    let mut flags = ServiceFlags::parse(&given).map_err(|why| {
        EditError::new(
            why,
            "`docker service create --help` has the values of each flag",
        )
    })?;
    flags.replaces_health_check = key == "health-check";
    let typed = |(flag, value): &(Flag, String)| match (flag.stands_alone(), value.as_str()) {
        (true, "true") => format!("--{}", flag.name),
        (true, _) => format!("--{}={value}", flag.name),
        (false, _) => format!("--{} {}", flag.name, quoted(value)),
    };
    Ok(ServiceEdit {
        from_start: SpecOverride {
            service: service.to_owned(),
            written: format!("{service}.{key}={value}"),
            update_flags: ServiceFlags::can_update(&given[0].0)
                .then(|| given.iter().map(typed).collect::<Vec<_>>().join(" ")),
            change: Arc::new(flags),
            is_removal: given[0].0.name.ends_with("-rm"),
            effect: OverrideEffect::NoService,
        },
        flag: given[0].0.name,
        is_forced: matches!(key, "max-per-node" | "spread"),
        object: added_object(given[0].0.name, value),
    })
}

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

fn unknown(key: &str) -> EditError {
    let help = match nearest(key, ServiceFlags::all().iter().map(|it| it.name).chain(ALIASES)) {
        Some(near) => format!("did you mean `{near}`?"),
        None => "expected a flag of `docker service create` or `update` that describes the service, such as `update-delay`".to_owned(),
    };
    EditError::new(format!("there is no setting of a service `{key}`"), help)
}

pub(in crate::run::scenario) fn overrides_from_file(
    texts: &[String],
    tree: NodeRef<'_>,
    diagnostics: &mut Diagnostics,
) -> ServiceOverrides {
    let mut all = ServiceOverrides::default();
    for (text, tree) in texts.iter().zip(tree.elements()) {
        let edit = text.parse().map_or(Ok(None), |it| ScenarioEdit::parse(&it));
        match edit.map(|edit| edit.filter(|it| it.moment.is_none()).map(|it| it.kind)) {
            Ok(Some(EditKind::Spec(edit))) => all.specs.push(edit.from_start),
            Ok(Some(EditKind::SlowImage(delay_ns))) => all.start_delay_ns = delay_ns,
            Ok(_) => {
                let example = "`web.replicas=3` or the like, or `slow-image=30s`";
                diagnostics.push(EditError::value(text, "an override", example).at(tree.span()));
            }
            Err(error) => diagnostics.push(error.at(tree.span())),
        }
    }
    all
}

pub(in crate::run::scenario) fn overrides_to_file(all: &ServiceOverrides) -> Vec<String> {
    let delay = (all.start_delay_ns > 0)
        .then(|| format!("{SLOW_IMAGE}={}", format_duration(all.start_delay_ns)));
    all.specs
        .iter()
        .map(|it| it.written.clone())
        .chain(delay)
        .collect()
}
