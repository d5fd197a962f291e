//! `docker ps`: the containers of a node (moby `daemon/list.go`).

use super::{find, id_of, inspect, labels_of, name_of, ports};
use crate::base::collections::StableSort as _;
use crate::base::ids::NodeId;
use crate::base::time::{SimTime, human_age};
use crate::docker::cli::CommandOutput;
use crate::docker::cli::container::ContainerPs;
use crate::docker::cli::print::{self, ContainerRow};
use crate::docker::cli::values::ListFilter;
use crate::manager::control::Refusal;
use crate::node::agent::{ContainerArgv, ContainerEvent, ContainerOf, HealthState, Phase};
use crate::state::api;
use crate::state::model::Labels;
use crate::swarm::Swarm;

/// `docker ps`
pub(super) fn ps(swarm: &Swarm, at: NodeId, command: &ContainerPs) -> CommandOutput {
    let shown = match listed(swarm, at, &command.filters, command.all, command.last) {
        Ok(shown) => shown,
        Err(refusal) => return refusal.into(),
    };
    let rows: Vec<ContainerRow> = shown
        .iter()
        .map(|of| row(swarm, at, of, command.no_trunc))
        .collect();
    match print::container_ls(&rows, &command.format, command.quiet) {
        Ok(text) => CommandOutput::printed(text),
        Err(refusal) => refusal,
    }
}

/// The containers that match the filters, newest first. With `all`, `last` or a filter such as
/// `status`, this includes containers that are not running.
pub(in crate::docker) fn listed<'s>(
    swarm: &'s Swarm,
    at: NodeId,
    filters: &[ListFilter],
    all: bool,
    last: Option<usize>,
) -> Result<Vec<ContainerOf<'s>>, Refusal> {
    if let Some(refusal) = refuse(swarm, at, filters) {
        return Err(refusal);
    }
    let now = swarm.kernel.now;
    let has = |key: &str| filters.iter().any(|filter| filter.key == key);
    let all = all || last.is_some() || ["status", "exited", "before", "since"].into_iter().any(has);
    let mut shown: Vec<ContainerOf<'_>> = swarm
        .containers(at)
        .filter(|of| all || !matches!(state(of, now), "created" | "exited"))
        .filter(|of| passes(swarm, at, of, filters))
        .collect();
    shown.order_by_key(|of| std::cmp::Reverse((of.container.created_at, of.task)));
    shown.truncate(last.unwrap_or(usize::MAX));
    Ok(shown)
}

/// A container in the list that the Engine API returns.
pub(in crate::docker) fn api_summary(
    swarm: &Swarm,
    at: NodeId,
    of: &ContainerOf<'_>,
) -> api::ContainerSummary {
    let row = row(swarm, at, of, true);
    let networks = inspect::networks(swarm, of);
    api::ContainerSummary {
        id: row.id.clone(),
        names: vec![format!("/{}", row.name)],
        image_id: inspect::image_id(of),
        image: row.image.clone(),
        command: row.command.clone(),
        created: of.container.created_at.to_unix_s(),
        ports: row.ports.clone(),
        labels: row.labels.clone(),
        state: row.state,
        status: row.status.clone(),
        host_config: api::HostSummary {
            network_mode: inspect::network_mode(swarm, of),
        },
        network_settings: api::NetworkSummary { networks },
        mounts: inspect::mounts(of),
    }
}

/// The state of a container as docker prints it.
pub(crate) fn state(of: &ContainerOf<'_>, now: SimTime) -> &'static str {
    if of.container.is_paused_at(now) {
        "paused"
    } else if of.container.runs_at(now) {
        "running"
    } else if of
        .standalone
        .is_some_and(|it| it.phase != Phase::Idle && it.restart_count > 0)
    {
        "restarting"
    } else if last_exit(of, now).is_some() {
        "exited"
    } else {
        "created"
    }
}

/// When and how the process of a container last exited. A start that has failed does not count.
fn last_exit(of: &ContainerOf<'_>, now: SimTime) -> Option<(SimTime, i32)> {
    of.past(now)
        .into_iter()
        .rev()
        .find_map(|(at, what)| match what {
            ContainerEvent::Died { code, .. } => Some((at, code)),
            _ => None,
        })
}

/// The health of a container as docker prints it.
pub(in crate::docker::daemon) fn health(of: &ContainerOf<'_>, now: SimTime) -> &'static str {
    match of.container.health_at(now) {
        None => "none",
        Some(HealthState::Starting) => "starting",
        Some(HealthState::Healthy) => "healthy",
        Some(HealthState::Unhealthy) => "unhealthy",
    }
}

fn row(swarm: &Swarm, at: NodeId, of: &ContainerOf<'_>, no_trunc: bool) -> ContainerRow {
    let now = swarm.kernel.now;
    let state = state(of, now);
    let age_ns = |since: SimTime| now.since(since);
    let status = match (of.container.started_at, last_exit(of, now)) {
        (Some(started_at), _) if state == "running" => {
            let up = format!("Up {}", human_age(age_ns(started_at)));
            match health(of, now) {
                "none" => up,
                "starting" => format!("{up} (health: starting)"),
                known => format!("{up} ({known})"),
            }
        }
        (Some(started_at), _) if state == "paused" => {
            format!("Up {} (Paused)", human_age(age_ns(started_at)))
        }
        (_, Some((ended_at, code))) if state == "restarting" => {
            format!("Restarting ({code}) {} ago", human_age(age_ns(ended_at)))
        }
        (_, Some((ended_at, code))) if state == "exited" => {
            format!("Exited ({code}) {} ago", human_age(age_ns(ended_at)))
        }
        _ => "Created".to_owned(),
    };
    let words: Vec<String> = ContainerArgv::of(&swarm.kernel.settings, of.spec)
        .words()
        .into_iter()
        .enumerate()
        .map(|(index, word)| {
            if word.contains(' ') && index > 0 {
                format!("'{word}'")
            } else {
                word
            }
        })
        .collect();
    let created = of.container.created_at.to_rfc3339();
    ContainerRow {
        id: id_of(swarm, of),
        name: name_of(swarm, at, of),
        image: of.spec.container.reference(),
        command: words.join(" "),
        created_at: format!("{} {} +0000 UTC", &created[..10], &created[11..19]),
        age_ns: age_ns(of.container.created_at),
        state,
        status,
        ports: ports::shown(swarm, of),
        networks: inspect::networks(swarm, of).into_keys().collect(),
        labels: labels_of(swarm, at, of),
        no_trunc,
    }
}

/// The error for a filter that is unknown, not simulated, or has an invalid value.
fn refuse(swarm: &Swarm, at: NodeId, filters: &[ListFilter]) -> Option<Refusal> {
    let refusals = filters.iter().filter_map(|ListFilter { key, value }| {
        let wrong = || Refusal::invalid(format!("invalid filter '{key}={value}'"));
        match key.as_str() {
            "id" | "label" | "ancestor" | "volume" | "network" => None,
            "publish" | "expose" if api::parse_port_key(value).is_some() => None,
            "name" => value
                .contains(['*', '+', '?', '[', '(', '|', '{', '\\'])
                .then(|| {
                    Refusal::not_simulated("a pattern in a filter by name is not simulated yet")
                }),
            "exited" => value.parse::<i32>().err().map(|_| {
                Refusal::invalid(format!("strconv.Atoi: parsing {value:?}: invalid syntax"))
            }),
            "status" => {
                let known = [
                    "created",
                    "restarting",
                    "running",
                    "removing",
                    "paused",
                    "exited",
                    "dead",
                ];
                (!known.contains(&value.as_str())).then(wrong)
            }
            "health" => {
                let known = ["none", "starting", "healthy", "unhealthy"];
                (!known.contains(&value.as_str())).then(wrong)
            }
            "is-task" => {
                let known = ["0", "1", "false", "true"];
                (!known.contains(&value.as_str())).then(wrong)
            }
            "before" | "since" => find(swarm, at, value).err(),
            "isolation" | "publish" | "expose" => Some(Refusal::not_simulated(format!(
                "docker ps --filter {key}={value} is not simulated yet"
            ))),
            _ => Some(Refusal::invalid(format!("invalid filter '{key}'"))),
        }
    });
    refusals.into_iter().next()
}

/// Whether a container matches the filters. Values of one key are alternatives, except for labels;
/// different keys must all match.
fn passes(swarm: &Swarm, at: NodeId, of: &ContainerOf<'_>, filters: &[ListFilter]) -> bool {
    let now = swarm.kernel.now;
    let any = |key: &str, holds: &dyn Fn(&str) -> bool| {
        let mut values = filters.iter().filter(|filter| filter.key == key).peekable();
        values.peek().is_none() || values.any(|filter| holds(&filter.value))
    };
    let labels = filters.iter().any(|filter| filter.key == "label");
    let labels = labels.then(|| labels_of(swarm, at, of));
    let has_labels = labels.is_none_or(|labels| {
        let wanted = filters.iter().filter(|filter| filter.key == "label");
        wanted
            .into_iter()
            .all(|filter| has_label(&labels, &filter.value))
    });
    let image = print::familiar_image(&of.spec.container.image);
    let order = |of: &ContainerOf<'_>| (of.container.created_at, of.task);
    let other = |value: &str| find(swarm, at, value).ok().map(|other| order(&other));
    has_labels
        && any("id", &|value| id_of(swarm, of).contains(value))
        && any("name", &|value| has_name(&name_of(swarm, at, of), value))
        && any("status", &|value| value == state(of, now))
        && any("health", &|value| value == health(of, now))
        && any("is-task", &|value| {
            matches!(value, "1" | "true")
                == of
                    .standalone
                    .is_none_or(crate::node::agent::Standalone::was_task)
        })
        && any("volume", &|value| {
            of.spec
                .container
                .mounts
                .iter()
                .any(|it| it.source == value || it.target == value)
        })
        && any("network", &|value| {
            inspect::networks(swarm, of)
                .iter()
                .any(|(name, it)| name == value || it.network_id.starts_with(value))
        })
        && any("publish", &|value| {
            ports::shown(swarm, of)
                .iter()
                .any(|it| api::parse_port_key(value) == Some((it.public_port, it.protocol)))
        })
        && any("expose", &|value| {
            ports::shown(swarm, of)
                .iter()
                .any(|it| api::parse_port_key(value) == Some((it.private_port, it.protocol)))
        })
        && any("exited", &|value| {
            of.container
                .exit_code_at(now)
                .map(|code| code.to_string())
                .as_deref()
                == Some(value)
        })
        && any("ancestor", &|value| {
            crate::state::registry::familiar(image) == crate::state::registry::familiar(value)
        })
        && any("before", &|value| {
            other(value).is_some_and(|other| order(of) < other)
        })
        && any("since", &|value| {
            other(value).is_some_and(|other| order(of) > other)
        })
}

fn has_label(labels: &Labels, wanted: &str) -> bool {
    match wanted.split_once('=') {
        Some((key, value)) => labels.get(key).is_some_and(|found| found == value),
        None => labels.contains_key(wanted),
    }
}

/// Whether a container name contains a text. `^` and `$` anchor it, with or without the leading
/// slash of the name.
fn has_name(name: &str, wanted: &str) -> bool {
    let (wanted, at_end) = match wanted.strip_suffix('$') {
        Some(wanted) => (wanted, true),
        None => (wanted, false),
    };
    let matches = |name: &str| match wanted.strip_prefix('^') {
        Some(wanted) if at_end => name == wanted,
        Some(wanted) => name.starts_with(wanted),
        None if at_end => name.ends_with(wanted),
        None => name.contains(wanted),
    };
    matches(name) || matches(&format!("/{name}"))
}
