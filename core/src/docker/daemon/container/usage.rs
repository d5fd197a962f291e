//! `docker top`, `stats`, `port` and `diff`.
//!
//! Upstream: moby `daemon/{top_unix,stats,changes}.go`. Processes do no work here: a container has
//! one process, uses no CPU, and uses the memory that the scenario states for its image.

use std::fmt::Write as _;

use super::{find, id_of, lifecycle, name_of, ports, ps};
use crate::base::ids::NodeId;
use crate::docker::cli::CommandOutput;
use crate::docker::cli::container::ContainerStats;
use crate::docker::cli::print::{self, StatsRow, TextTable};
use crate::docker::container_fs::layers::changes;
use crate::docker::daemon::engine::NANO_PER_CPU;
use crate::manager::control::Refusal;
use crate::node::agent::{ContainerArgv, ContainerOf};
use crate::state::api;
use crate::swarm::Swarm;

/// The spaces between two columns of `docker top`.
const TOP_COLUMN_GAP: usize = 3;
const TOP_COLUMN_WIDTH_MIN: usize = 20;

/// The only process of a container, as `ps -ef` lists it. The id of its parent is made up.
pub(in crate::docker) fn processes(
    swarm: &Swarm,
    at: NodeId,
    name: &str,
    options: &str,
) -> Result<api::Top, Refusal> {
    let view = lifecycle::find_running(swarm, at, name)?;
    if !matches!(options, "" | "-ef") {
        return Err(Refusal::not_simulated(
            "options of ps other than -ef are not simulated",
        ));
    }

    let pid = view.pid_at(swarm.kernel.now);
    let runtime = &view.spec.container.runtime;
    let parent_pid = pid - 1;
    let started_at = view.container.started_at.unwrap_or_default().to_rfc3339();
    let hour_and_minute = &started_at[11..16];
    let command = ContainerArgv::of(&swarm.kernel.settings, view.spec).words();

    let process = [
        user_name(&runtime.user),
        &pid.to_string(),
        &parent_pid.to_string(),
        "0",
        hour_and_minute,
        if runtime.tty { "pts/0" } else { "?" },
        "00:00:00",
        &command.join(" "),
    ]
    .map(str::to_owned);
    Ok(api::Top {
        processes: vec![process],
        titles: ["UID", "PID", "PPID", "C", "STIME", "TTY", "TIME", "CMD"],
    })
}

/// The user in `USER[:GROUP]`, or root if there is none.
fn user_name(user_and_group: &str) -> &str {
    match user_and_group.split(':').next() {
        None | Some("") => "root",
        Some(user) => user,
    }
}

/// `docker top`
pub(super) fn top(
    swarm: &Swarm,
    at: NodeId,
    name: &str,
    options: &str,
) -> Result<CommandOutput, Refusal> {
    let top = processes(swarm, at, name, options)?;
    let mut table = TextTable::new(top.titles);
    for process in top.processes {
        table.line(process);
    }
    let text = table.aligned(TOP_COLUMN_GAP, TOP_COLUMN_WIDTH_MIN);
    Ok(CommandOutput::printed(text))
}

/// The resource usage of a container. All amounts are zero unless it runs.
pub(in crate::docker) fn stats_of(swarm: &Swarm, at: NodeId, view: &ContainerOf<'_>) -> api::Stats {
    let machine = swarm
        .kernel
        .machine(at)
        .resources
        .clone()
        .unwrap_or_default();
    let runs = view.container.runs_at(swarm.kernel.now);
    let while_running = |value: i64| {
        if runs {
            u64::try_from(value).unwrap_or(0)
        } else {
            0
        }
    };
    let resources = &view.spec.resources;

    api::Stats {
        id: id_of(swarm, view),
        name: name_of(swarm, at, view),
        read: swarm.kernel.now,
        cpus: while_running(machine.cpu_nano / NANO_PER_CPU),
        pids: runs.into(),
        memory_bytes: view.memory_bytes(&swarm.kernel),
        limit_bytes: while_running(match resources.limits.memory_bytes {
            // Without a limit, the container may use all memory of its machine.
            0 => machine.memory_bytes,
            limit => limit.min(machine.memory_bytes),
        }),
    }
}

/// `docker stats`. It prints one sample, as with `--no-stream`.
pub(super) fn stats(
    swarm: &Swarm,
    at: NodeId,
    command: &ContainerStats,
) -> Result<CommandOutput, Refusal> {
    let shown = match command.containers.as_slice() {
        [] => ps::listed(swarm, at, &[], command.all, None)?,
        names => names
            .iter()
            .map(|name| find(swarm, at, name))
            .collect::<Result<_, _>>()?,
    };

    let row = |view| StatsRow {
        stats: stats_of(swarm, at, view),
        no_trunc: command.no_trunc,
    };
    let rows: Vec<StatsRow> = shown.iter().map(row).collect();
    Ok(print::list(&rows, &command.format, false)
        .map_or_else(|error| error, CommandOutput::printed))
}

/// `docker port`
pub(super) fn port(
    swarm: &Swarm,
    at: NodeId,
    name: &str,
    port: Option<&str>,
) -> Result<CommandOutput, Refusal> {
    let mut text = String::new();
    for binding in ports::summaries(swarm, &find(swarm, at, name)?) {
        let Some(address) = binding.host_address() else {
            continue;
        };
        let Some(wanted) = port else {
            let key = api::port_key(binding.private_port, binding.protocol);
            let _ = writeln!(text, "{key} -> {address}");
            continue;
        };
        if api::parse_port_key(wanted) == Some((binding.private_port, binding.protocol)) {
            let _ = writeln!(text, "{address}");
        }
    }

    Ok(match port {
        Some(port) if text.is_empty() => CommandOutput::refused(format!(
            "Error: No public port '{port}' published for {name}"
        )),
        _ => CommandOutput::printed(text),
    })
}

/// `docker diff`
pub(super) fn diff(swarm: &Swarm, at: NodeId, name: &str) -> Result<CommandOutput, Refusal> {
    let mut text = String::new();
    for change in changes(swarm, find(swarm, at, name)?.task) {
        // The API numbers the kinds: changed, added, deleted.
        let letter = ["C", "A", "D"][usize::from(change.kind)];
        let _ = writeln!(text, "{letter} {}", change.path);
    }
    Ok(CommandOutput::printed(text))
}
