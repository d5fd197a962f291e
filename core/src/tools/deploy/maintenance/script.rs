//! Generates the shell script that repeats a simulated maintenance for real. Its functions are in
//! `script.sh`.

use std::fmt::Write as _;

use super::NodeMaintenance;
use super::data::DrainEffect;
use super::rehearsed::{RehearsedState, SERVICE_FORMAT, hostname};
use crate::base::collections::FlatSet;
use crate::shell::quoted;
use crate::state::context::Context;
use crate::state::model::{Availability, Service, ServiceMode};
use crate::swarm::{ServiceStatus, Swarm};
use crate::tools::advice::rehearse::Unplaced;
use crate::tools::deploy::plan::Shortfall;

const HEAD: &str = r#"#!/bin/sh
# Drains and reboots the nodes of a swarm one after the other, as `swarmlab maintain` has rehearsed it.
# It stops at the first problem; run it again to go on. `docker` has to reach a manager. Variables:
#   REBOOT   reboots $NODE (at $ADDRESS), such as 'ssh "root@$NODE" reboot'; default: ask
#   BOOT_ID  proves the reboot, such as 'ssh "root@$NODE" cat /proc/sys/kernel/random/boot_id';
#            default: the managers have to see the node Down
#   UNLOCK   unlocks the manager $NODE, such as 'ssh "root@$NODE" docker swarm unlock <key'
#   ALLOW    checks to skip, with commas: changes, quorum, data, unknown-data, address
#   TIMEOUT  seconds for each wait; default: 900
# shellcheck disable=SC2317,SC2329 # `await` calls the checks.
"#;
/// The version of the file in which the script records its progress. Raise it when a line there
/// changes its meaning.
const PROGRESS_VERSION: u32 = 2;
const FUNCTIONS: &str = include_str!("script.sh");
/// The number of hexadecimal digits by which a progress file names its rehearsal.
const HASH_LENGTH: usize = 8;

/// Returns the script for the `turns` of a maintenance that began in `swarm` and ended with
/// `shortfalls`. `restarting_services` names the services in a restart loop.
pub(super) fn script(
    turns: &[NodeMaintenance],
    shortfalls: &[Shortfall],
    swarm: &Swarm,
    restarting_services: &[&str],
) -> String {
    let context = &swarm.kernel;

    // List the services that the functions of `script.sh` treat specially.
    let with_policy = |policy| {
        service_names(context, |service| {
            TaskWaitPolicy::of(swarm, service, restarting_services) == policy
        })
    };
    let unwatched = with_policy(TaskWaitPolicy::Never);
    let short = with_policy(TaskWaitPolicy::Short);
    let global = service_names(context, |service| {
        is_global(service) && ServiceStatus::of(swarm, service).running > 0
    });
    let with_effect = |effect| {
        service_names(context, |service| {
            // The container of a task that keeps restarting has nothing to lose.
            let is_spared =
                effect != DrainEffect::LeftBehind && restarting_services.contains(&service.name());
            DrainEffect::of(swarm, service) == effect && !is_spared
        })
    };
    let movable = with_effect(DrainEffect::LeftBehind);
    let unsaved = with_effect(DrainEffect::Lost);
    let doubtful = with_effect(DrainEffect::Doubtful);

    let rehearsed = RehearsedState::of(context);
    let quoted_lines: Vec<String> = rehearsed.lines.iter().map(|it| quoted(it)).collect();
    let state_lines = quoted_lines.join(" \\\n    ");
    let turn_lines = maintain_lines(turns, shortfalls, swarm, restarting_services);
    // The hash keeps the script from resuming the progress file of another rehearsal or another
    // `PROGRESS_VERSION`.
    let hash =
        blake3::hash(format!("{PROGRESS_VERSION}{state_lines}{turn_lines}").as_bytes()).to_hex();

    // Wrap the script in a subshell. If it is pasted, it is then read to its end before it begins,
    // and `exit` leaves the terminal open.
    format!(
        "{HEAD}(\n\
         rehearsal={}\n\
         node_format={}\n\
         service_format={}\n\
         rehearsed() {{\n  printf '%s\\n' \\\n    {state_lines}\n}}\n\
         unwatched={unwatched}\n\
         short={short}\n\
         global={global}\n\
         movable_with_data={movable}\n\
         unsaved_data={unsaved}\n\
         unknown_data={doubtful}\n\n\
         {FUNCTIONS}\n\
         {turn_lines}\
         rm -f \"$PROGRESS\"\n\
         say \"All nodes are done.\"\n\
         )\n",
        quoted(&hash[..HASH_LENGTH]),
        quoted(&rehearsed.node_format),
        quoted(SERVICE_FORMAT),
    )
}

/// Returns the names of the selected services as one quoted word.
fn service_names(context: &Context, is_selected: impl Fn(&Service) -> bool) -> String {
    let names: Vec<&str> = context
        .store
        .services()
        .filter(|service| is_selected(service))
        .map(|service| service.name())
        .collect();
    quoted(&names.join(" "))
}

/// How many tasks of a service the script waits for.
#[derive(Clone, Copy, PartialEq, Eq)]
enum TaskWaitPolicy {
    /// The script waits for no task, because the service's tasks come and go, or none ran in the
    /// rehearsal.
    Never,
    /// The script waits for one task, because the service was already under-replicated in the
    /// rehearsal.
    Short,
    /// The script waits for all tasks.
    Full,
}

impl TaskWaitPolicy {
    fn of(swarm: &Swarm, service: &Service, restarting_services: &[&str]) -> Self {
        let status = ServiceStatus::of(swarm, service);
        if status.is_job
            || swarm.runs_now_and_then(service)
            || restarting_services.contains(&service.name())
        {
            Self::Never
        } else if status.running >= status.wanted {
            Self::Full
        } else if status.running > 0 {
            Self::Short
        } else {
            Self::Never
        }
    }
}

fn is_global(service: &Service) -> bool {
    matches!(service.spec.mode, ServiceMode::Global)
}

/// Returns the script's `maintain` line for each node, which lists the services that lacked tasks
/// during that node's simulated maintenance. Adds `unwatch` lines for services that do not recover.
fn maintain_lines(
    turns: &[NodeMaintenance],
    shortfalls: &[Shortfall],
    swarm: &Swarm,
    restarting_services: &[&str],
) -> String {
    let mut lines = String::new();
    let mut unrecovered: Vec<&str> = shortfalls.iter().map(|it| it.service.as_str()).collect();

    for turn in turns {
        let waiting: FlatSet<&str> = turn.unplaced.iter().map(Unplaced::service).collect();
        let waiting: Vec<&str> = waiting.into_iter().collect();
        let down = services_down_with_node(swarm, turn, &waiting, restarting_services);

        // From this node on, stop waiting for services that do not recover. That includes global
        // services that are down with a paused node, which gets no task back.
        let first_interrupted = unrecovered.extract_if(.., |name| {
            turn.interruptions.iter().any(|it| it.service == *name)
        });
        let left_on_paused_node = down
            .iter()
            .filter(|it| is_global(it) && turn.availability != Availability::Active);
        for service in first_interrupted.chain(left_on_paused_node.map(|it| it.name())) {
            let _ = writeln!(lines, "unwatch {}", quoted(service));
        }

        let down: Vec<&str> = down.iter().map(|it| it.name()).collect();
        lines.push_str(&maintain_line(&swarm.kernel, turn, &waiting, &down));
    }
    lines
}

/// Returns the services that stay down with a node. Any other service is down only while its task
/// moves. The services in `waiting` have tasks that wait for the node.
fn services_down_with_node<'s>(
    swarm: &'s Swarm,
    turn: &NodeMaintenance,
    waiting: &[&str],
    restarting_services: &[&str],
) -> Vec<&'s Service> {
    let store = &swarm.kernel.store;
    turn.outages()
        .filter_map(|outage| store.service_by_name(&outage.service))
        .map(|service| &**service)
        .filter(|service| {
            waiting.contains(&service.name())
                || is_global(service)
                || TaskWaitPolicy::of(swarm, service, restarting_services) == TaskWaitPolicy::Short
        })
        .collect()
}

/// Returns the call of the script's `maintain` for a node. The services in `waiting` have tasks
/// that wait for the node, and those in `down` have no task without it.
fn maintain_line(
    context: &Context,
    turn: &NodeMaintenance,
    waiting: &[&str],
    down: &[&str],
) -> String {
    let node = context.store.nodes().find(|it| it.hostname() == turn.node);
    let id = node
        .and_then(|it| context.ids.real_id(it.id))
        .unwrap_or(&turn.node);
    let name = node.map_or(turn.node.as_str(), |it| hostname(context, it));

    let mut line = format!(
        "maintain {} {} {} {} {}",
        quoted(name),
        quoted(id),
        turn.role.as_str(),
        turn.availability.as_str(),
        quoted(&waiting.join(" "))
    );
    if !down.is_empty() {
        let _ = write!(line, " {}", quoted(&down.join(" ")));
    }
    line.push('\n');
    line
}
