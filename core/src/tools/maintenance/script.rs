//! Generates the shell script that repeats a simulated maintenance for real. Its functions are in
//! `script.sh`.

use std::fmt::Write as _;

use super::Maintenance;
use super::rehearsed::{RehearsedState, SERVICE_FORMAT, hostname};
use crate::base::collections::FlatSet;
use crate::shell::quoted;
use crate::state::model::{Availability, Service, ServiceMode};
use crate::swarm::local_data::is_local_volume;
use crate::swarm::{ServiceStatus, Swarm};
use crate::tools::rehearse::Unplaced;
use crate::tools::rehearse::possible_nodes;

const HEAD: &str = r#"#!/bin/sh
# Drains and reboots the nodes of a swarm one after the other, as `swarmlab maintain` has rehearsed it.
# It stops at the first problem; run it again to go on. `docker` has to reach a manager. Variables:
#   REBOOT   reboots $NODE (at $ADDRESS), such as 'ssh "root@$NODE" reboot'; default: ask
#   BOOT_ID  proves the reboot, such as 'ssh "root@$NODE" cat /proc/sys/kernel/random/boot_id';
#            default: the managers have to see the node Down
#   UNLOCK   unlocks the manager $NODE, such as 'ssh "root@$NODE" docker swarm unlock <key'
#   ALLOW    checks to skip, with commas: changes, quorum, data, address
#   TIMEOUT  seconds for each wait; default: 900
# shellcheck disable=SC2317,SC2329 # `await` calls the checks.
"#;
/// The version of the file in which the script records its progress. Raise it when a line there
/// changes its meaning.
const PROGRESS_VERSION: u32 = 2;
const FUNCTIONS: &str = include_str!("script.sh");

/// Returns the script for a maintenance that began in `swarm`. `restarting_services` names the
/// services in a restart loop.
pub(super) fn script(
    maintenance: &Maintenance,
    swarm: &Swarm,
    restarting_services: &[&str],
) -> String {
    let context = &swarm.kernel;
    let (store, rehearsed) = (&context.store, RehearsedState::of(context));
    let lines: Vec<String> = rehearsed.lines.iter().map(|it| quoted(it)).collect();
    let names = |is_meant: &dyn Fn(&Service) -> bool| {
        let meant: Vec<&str> = store
            .services()
            .filter(|it| is_meant(it))
            .map(|it| it.name())
            .collect();
        quoted(&meant.join(" "))
    };
    let watched = |how| names(&|it| TaskWaitPolicy::of(swarm, it, restarting_services) == how);
    let unwatched = watched(TaskWaitPolicy::Never);
    let short = watched(TaskWaitPolicy::Short);
    let global = names(&|it| is_global(it) && ServiceStatus::of(swarm, it).running > 0);
    let movable = names(&|it| {
        matches!(it.spec.mode, ServiceMode::Replicated { .. })
            && it.spec.task.container.mounts.iter().any(is_local_volume)
            && possible_nodes(context, it).len() > 1
    });
    let turns = turns(maintenance, swarm, restarting_services);
    let lines = lines.join(" \\\n    ");
    // The hash keeps the script from resuming the progress file of another rehearsal or another
    // `PROGRESS_VERSION`.
    let hash = blake3::hash(format!("{PROGRESS_VERSION}{lines}{turns}").as_bytes()).to_hex();
    // Wrap the script in a subshell. If it is pasted, it is then read to its end before it begins,
    // and `exit` leaves the terminal open.
    format!(
        "{HEAD}(\nrehearsal={}\nnode_format={}\nservice_format={}\nrehearsed() {{\n  printf '%s\\n' \\\n    {lines}\n}}\n\
         unwatched={unwatched}\nshort={short}\nglobal={global}\nmovable_with_data={movable}\n\n{FUNCTIONS}\n{turns}rm -f \"$PROGRESS\"\nsay \"All nodes are done.\"\n)\n",
        quoted(&hash[..8]),
        quoted(&rehearsed.node_format),
        quoted(SERVICE_FORMAT),
    )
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
fn turns(maintenance: &Maintenance, swarm: &Swarm, restarting_services: &[&str]) -> String {
    let (context, store) = (&swarm.kernel, &swarm.kernel.store);
    let mut lines = String::new();
    let mut lost: Vec<&str> = maintenance
        .short
        .iter()
        .map(|it| it.service.as_str())
        .collect();
    for turn in &maintenance.nodes {
        let waiting: FlatSet<&str> = turn.unplaced.iter().map(Unplaced::service).collect();
        let waiting: Vec<&str> = waiting.into_iter().collect();
        // List the services that stay down with the node. Any other service is down only while its
        // task moves.
        let down = turn.interruptions.iter().filter(|it| it.running == 0);
        let down: Vec<_> = down
            .filter_map(|it| store.service_by_name(&it.service))
            .filter(|it| {
                waiting.contains(&it.name())
                    || is_global(it)
                    || TaskWaitPolicy::of(swarm, it, restarting_services) == TaskWaitPolicy::Short
            })
            .collect();
        // From this node on, stop waiting for services that do not recover. That includes global
        // services that are down with a paused node, which gets no task back.
        let gone = lost.extract_if(.., |name| {
            turn.interruptions.iter().any(|it| it.service == *name)
        });
        let paused = down
            .iter()
            .filter(|it| is_global(it) && turn.availability != Availability::Active);
        for service in gone.chain(paused.map(|it| it.name())) {
            let _ = writeln!(lines, "unwatch {}", quoted(service));
        }
        let node = store.nodes().find(|it| it.hostname() == turn.node);
        let id = node
            .and_then(|it| context.ids.real_id(it.id))
            .unwrap_or(&turn.node);
        let name = node.map_or(turn.node.as_str(), |it| hostname(context, it));
        let (role, availability) = (turn.role.as_str(), turn.availability.as_str());
        let _ = write!(
            lines,
            "maintain {} {} {role} {availability} {}",
            quoted(name),
            quoted(id),
            quoted(&waiting.join(" "))
        );
        if !down.is_empty() {
            let down: Vec<&str> = down.iter().map(|it| it.name()).collect();
            let _ = write!(lines, " {}", quoted(&down.join(" ")));
        }
        lines.push('\n');
    }
    lines
}
