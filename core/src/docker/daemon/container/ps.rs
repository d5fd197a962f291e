//! `docker ps`: the containers of a node (moby `daemon/list.go`).

use super::{find, id_of, inspect, labels_of, name_of, ports};
use crate::base::collections::StableSort as _;
use crate::base::ids::{NodeId, TaskId};
use crate::base::time::{SimTime, human_age};
use crate::docker::cli::container::ContainerPs;
use crate::docker::cli::print::{self, ContainerRow};
use crate::docker::cli::values::ListFilter;
use crate::docker::cli::{ClientRelease, CommandOutput};
use crate::docker::daemon::filter;
use crate::manager::control::Refusal;
use crate::node::agent::{
    ContainerArgv, ContainerEvent, ContainerOf, HealthState, Phase, Standalone,
};
use crate::state::api;
use crate::state::model::Labels;
use crate::state::registry::familiar;
use crate::swarm::Swarm;

/// The filters other than `label` that are simulated.
const FILTER_KEYS: [&str; 13] = [
    "id", "name", "status", "health", "is-task", "volume", "network", "publish", "expose",
    "exited", "ancestor", "before", "since",
];

/// The valid values of the filter `status`.
const STATES: [&str; 7] = [
    "created",
    "restarting",
    "running",
    "removing",
    "paused",
    "exited",
    "dead",
];

/// `docker ps`
pub(super) fn ps(swarm: &Swarm, at: NodeId, command: &ContainerPs) -> CommandOutput {
    let shown = match listed(swarm, at, &command.filters, command.all, command.last) {
        Ok(shown) => shown,
        Err(refusal) => return refusal.into(),
    };
    let rows: Vec<ContainerRow> = shown
        .iter()
        .map(|view| row(swarm, at, view, command.no_trunc))
        .collect();

    let table = if ClientRelease::of(swarm.kernel.machine(at)).is_from_29(5) {
        let now = swarm.kernel.now;
        let health_status = |view: &ContainerOf<'_>| match view.container.health_at(now) {
            Some(_) => health(view, now),
            None => "",
        };
        let healths: Vec<&str> = shown.iter().map(health_status).collect();
        print::container_ls_with_health(&rows, &healths, &command.format, command.quiet)
    } else {
        print::container_ls(&rows, &command.format, command.quiet)
    };
    match table {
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
    for ListFilter { key, value } in filters {
        check_filter(swarm, at, key, value)?;
    }

    let now = swarm.kernel.now;
    let filters_imply_all = ["status", "exited", "before", "since"]
        .into_iter()
        .any(|key| filter::has_key(filters, key));
    let includes_stopped = all || last.is_some() || filters_imply_all;
    let mut shown: Vec<ContainerOf<'_>> = swarm
        .containers(at)
        .filter(|view| includes_stopped || !matches!(state(view, now), "created" | "exited"))
        .filter(|view| passes(swarm, at, view, filters))
        .collect();

    shown.order_by_key(|view| std::cmp::Reverse(creation_order(view)));
    shown.truncate(last.unwrap_or(usize::MAX));
    Ok(shown)
}

fn creation_order(view: &ContainerOf<'_>) -> (SimTime, TaskId) {
    (view.container.created_at, view.task)
}

/// A container in the list that the Engine API returns.
pub(in crate::docker) fn api_summary(
    swarm: &Swarm,
    at: NodeId,
    view: &ContainerOf<'_>,
) -> api::ContainerSummary {
    let row = row(swarm, at, view, true);
    let networks = inspect::networks(swarm, view);
    api::ContainerSummary {
        id: row.id.clone(),
        names: vec![format!("/{}", row.name)],
        image_id: inspect::image_id(view),
        image: row.image.clone(),
        command: row.command.clone(),
        created: view.container.created_at.to_unix_s(),
        ports: row.ports.clone(),
        labels: row.labels.clone(),
        state: row.state,
        status: row.status.clone(),
        host_config: api::HostSummary {
            network_mode: inspect::network_mode(swarm, view),
        },
        network_settings: api::NetworkSummary { networks },
        mounts: inspect::mounts(view),
    }
}

/// The state of a container as docker prints it.
pub(crate) fn state(view: &ContainerOf<'_>, now: SimTime) -> &'static str {
    if view.container.is_paused_at(now) {
        "paused"
    } else if view.container.runs_at(now) {
        "running"
    } else if view
        .standalone
        .is_some_and(|it| it.phase != Phase::Idle && it.restart_count > 0)
    {
        "restarting"
    } else if last_exit(view, now).is_some() {
        "exited"
    } else {
        "created"
    }
}

/// When and how the process of a container last exited. A start that has failed does not count.
fn last_exit(view: &ContainerOf<'_>, now: SimTime) -> Option<(SimTime, i32)> {
    view.past(now)
        .into_iter()
        .rev()
        .find_map(|(at, event)| match event {
            ContainerEvent::Died { code, .. } => Some((at, code)),
            _ => None,
        })
}

/// The health of a container as docker prints it.
pub(in crate::docker::daemon) fn health(view: &ContainerOf<'_>, now: SimTime) -> &'static str {
    match view.container.health_at(now) {
        None => "none",
        Some(HealthState::Starting) => "starting",
        Some(HealthState::Healthy) => "healthy",
        Some(HealthState::Unhealthy) => "unhealthy",
    }
}

fn row(swarm: &Swarm, at: NodeId, view: &ContainerOf<'_>, no_trunc: bool) -> ContainerRow {
    let now = swarm.kernel.now;
    let state = state(view, now);
    let created = view.container.created_at.to_rfc3339();
    let date = &created[..10];
    let time_of_day = &created[11..19];

    ContainerRow {
        id: id_of(swarm, view),
        name: name_of(swarm, at, view),
        image: view.spec.container.reference(),
        command: command_text(swarm, view),
        created_at: format!("{date} {time_of_day} +0000 UTC"),
        age_ns: now.since(view.container.created_at),
        state,
        status: status_text(view, state, now),
        ports: ports::summaries(swarm, view),
        networks: inspect::networks(swarm, view).into_keys().collect(),
        labels: labels_of(swarm, at, view),
        no_trunc,
    }
}

/// The column `STATUS`.
fn status_text(view: &ContainerOf<'_>, state: &str, now: SimTime) -> String {
    let age = |since: SimTime| human_age(now.since(since));
    match (state, view.container.started_at, last_exit(view, now)) {
        ("running", Some(started_at), _) => {
            let up = format!("Up {}", age(started_at));
            match health(view, now) {
                "none" => up,
                "starting" => format!("{up} (health: starting)"),
                health => format!("{up} ({health})"),
            }
        }
        ("paused", Some(started_at), _) => format!("Up {} (Paused)", age(started_at)),
        ("restarting", _, Some((ended_at, code))) => {
            format!("Restarting ({code}) {} ago", age(ended_at))
        }
        ("exited", _, Some((ended_at, code))) => format!("Exited ({code}) {} ago", age(ended_at)),
        _ => "Created".to_owned(),
    }
}

/// The column `COMMAND`, in which arguments with a space are quoted.
fn command_text(swarm: &Swarm, view: &ContainerOf<'_>) -> String {
    let mut words = ContainerArgv::of(&swarm.kernel.settings, view.spec).words();
    for argument in words.iter_mut().skip(1) {
        if argument.contains(' ') {
            *argument = format!("'{argument}'");
        }
    }
    words.join(" ")
}

/// Refuses a filter that is unknown, not simulated, or has an invalid value.
fn check_filter(swarm: &Swarm, at: NodeId, key: &str, value: &str) -> Result<(), Refusal> {
    let require_one_of = |valid_values: &[&str]| {
        if valid_values.contains(&value) {
            Ok(())
        } else {
            Err(Refusal::invalid(format!("invalid filter '{key}={value}'")))
        }
    };

    match key {
        "name" if value.contains(['*', '+', '?', '[', '(', '|', '{', '\\']) => Err(
            Refusal::not_simulated("a pattern in a filter by name is not simulated yet"),
        ),
        "exited" if value.parse::<i32>().is_err() => Err(Refusal::invalid(format!(
            "strconv.Atoi: parsing {value:?}: invalid syntax"
        ))),
        "id" | "name" | "exited" | "label" | "ancestor" | "volume" | "network" => Ok(()),
        "status" => require_one_of(&STATES),
        "health" => require_one_of(&["none", "starting", "healthy", "unhealthy"]),
        "is-task" => require_one_of(&["0", "1", "false", "true"]),
        "before" | "since" => find(swarm, at, value).map(|_| ()),
        "publish" | "expose" if api::parse_port_key(value).is_some() => Ok(()),
        "isolation" | "publish" | "expose" => Err(Refusal::not_simulated(format!(
            "docker ps --filter {key}={value} is not simulated yet"
        ))),
        _ => Err(Refusal::invalid(format!("invalid filter '{key}'"))),
    }
}

/// Whether a container matches the filters. Values of one key are alternatives, except for labels;
/// different keys must all match.
fn passes(swarm: &Swarm, at: NodeId, view: &ContainerOf<'_>, filters: &[ListFilter]) -> bool {
    if filter::has_key(filters, "label") {
        let labels = labels_of(swarm, at, view);
        if !filter::values(filters, "label").all(|label| has_label(&labels, label)) {
            return false;
        }
    }

    FILTER_KEYS.into_iter().all(|key| {
        filter::allows(filters, key, |value| {
            matches_filter(swarm, at, view, key, value)
        })
    })
}

/// Whether a container matches a filter with one of the [`FILTER_KEYS`].
fn matches_filter(
    swarm: &Swarm,
    at: NodeId,
    view: &ContainerOf<'_>,
    key: &str,
    value: &str,
) -> bool {
    let now = swarm.kernel.now;
    let spec = &view.spec.container;
    match key {
        "id" => id_of(swarm, view).contains(value),
        "name" => has_name(&name_of(swarm, at, view), value),
        "status" => value == state(view, now),
        "health" => value == health(view, now),
        "is-task" => filter::is_true(value) == view.standalone.is_none_or(Standalone::was_task),
        "volume" => spec
            .mounts
            .iter()
            .any(|mount| mount.source == value || mount.target == value),
        "network" => inspect::networks(swarm, view)
            .iter()
            .any(|(name, endpoint)| name == value || endpoint.network_id.starts_with(value)),
        "publish" => ports::summaries(swarm, view)
            .iter()
            .any(|port| api::parse_port_key(value) == Some((port.public_port, port.protocol))),
        "expose" => ports::summaries(swarm, view)
            .iter()
            .any(|port| api::parse_port_key(value) == Some((port.private_port, port.protocol))),
        "exited" => view
            .container
            .exit_code_at(now)
            .is_some_and(|code| code.to_string() == value),
        "ancestor" => familiar(print::familiar_image(&spec.image)) == familiar(value),
        "before" => {
            find(swarm, at, value).is_ok_and(|other| creation_order(view) < creation_order(&other))
        }
        "since" => {
            find(swarm, at, value).is_ok_and(|other| creation_order(view) > creation_order(&other))
        }
        // Labels are matched in `passes`, and `check_filter` has refused any other key.
        _ => true,
    }
}

/// Whether labels match `NAME=VALUE` or `NAME`. Unlike in other lists, an empty value must match.
fn has_label(labels: &Labels, wanted: &str) -> bool {
    match wanted.split_once('=') {
        Some((key, value)) => labels.get(key).is_some_and(|actual| actual == value),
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
