//! `docker top`, `stats`, `port` and `diff`.
//!
//! Upstream: moby `daemon/{top_unix,stats,changes}.go`. Processes do no work here: a container has
//! one process, uses no CPU, and uses as much memory as it reserves.

use std::fmt::Write as _;

use super::{find, id_of, lifecycle, name_of, ports, ps};
use crate::base::ids::NodeId;
use crate::docker::cli::CommandOutput;
use crate::docker::cli::container::ContainerStats;
use crate::docker::cli::print::{self, StatsRow, TextTable};
use crate::docker::container_fs::layers::changes;
use crate::manager::control::Refusal;
use crate::node::agent::{ContainerArgv, ContainerOf};
use crate::state::api;
use crate::swarm::Swarm;

/// The processes of a container, as `ps -ef` lists them.
pub(in crate::docker) fn processes(
    swarm: &Swarm,
    at: NodeId,
    name: &str,
    options: &str,
) -> Result<api::Top, Refusal> {
    let of = lifecycle::find_running(swarm, at, name)?;
    if !matches!(options, "" | "-ef") {
        return Err(Refusal::not_simulated(
            "options of ps other than -ef are not simulated",
        ));
    }
    let pid = of.pid_at(swarm.kernel.now);
    let runtime = &of.spec.container.runtime;
    let user = runtime
        .user
        .split(':')
        .next()
        .filter(|user| !user.is_empty());
    let process = [
        user.unwrap_or("root"),
        &pid.to_string(),
        &(pid - 1).to_string(),
        "0",
        &of.container.started_at.unwrap_or_default().to_rfc3339()[11..16],
        if runtime.tty { "pts/0" } else { "?" },
        "00:00:00",
        &ContainerArgv::of(&swarm.kernel.settings, of.spec)
            .words()
            .join(" "),
    ]
    .map(str::to_owned);
    Ok(api::Top {
        processes: vec![process],
        titles: ["UID", "PID", "PPID", "C", "STIME", "TTY", "TIME", "CMD"],
    })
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
    Ok(CommandOutput::printed(table.aligned(3, 20)))
}

/// The resource usage of a container.
pub(in crate::docker) fn stats_of(swarm: &Swarm, at: NodeId, of: &ContainerOf<'_>) -> api::Stats {
    let machine = swarm
        .kernel
        .machine(at)
        .resources
        .clone()
        .unwrap_or_default();
    let runs = of.container.runs_at(swarm.kernel.now);
    let amount = |value: i64| u64::try_from(value).ok().filter(|_| runs).unwrap_or(0);
    let resources = &of.spec.resources;
    api::Stats {
        id: id_of(swarm, of),
        name: name_of(swarm, at, of),
        read: swarm.kernel.now,
        cpus: amount(machine.cpu_nano / 1_000_000_000),
        pids: runs.into(),
        memory_bytes: amount(resources.reservations.memory_bytes),
        limit_bytes: amount(match resources.limits.memory_bytes {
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
    let row = |of| StatsRow {
        stats: stats_of(swarm, at, of),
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
    for it in ports::shown(swarm, &find(swarm, at, name)?) {
        let Some(address) = it.host_address() else {
            continue;
        };
        let _ = match port.map(api::parse_port_key) {
            None => writeln!(
                text,
                "{} -> {address}",
                api::port_key(it.private_port, it.protocol)
            ),
            Some(wanted) if wanted == Some((it.private_port, it.protocol)) => {
                writeln!(text, "{address}")
            }
            Some(_) => Ok(()),
        };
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
        let _ = writeln!(
            text,
            "{} {}",
            ["C", "A", "D"][usize::from(change.kind)],
            change.path
        );
    }
    Ok(CommandOutput::printed(text))
}
