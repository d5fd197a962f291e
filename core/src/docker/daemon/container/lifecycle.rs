//! Starting, stopping, pausing and removing containers of both kinds.
//!
//! Upstream: moby `daemon/{start,stop,kill,restart,pause,unpause,delete}.go`. The agent of a task
//! observes how its container ends: a killed process fails the task; one that exits with 0
//! completes it. If a command starts that container again, the task stays ended and is replaced,
//! and the container runs on as a standalone one.

use std::sync::Arc;

use super::endpoints::{self, Planned};
use super::{attach, find, id_of, inspect, name_of, ports, ps};
use crate::base::ids::{NodeId, TaskId};
use crate::base::time::{SECOND, SimTime};
use crate::docker::cli::container::is_missing_program;
use crate::docker::daemon::volume;
use crate::manager::control::{GrpcCode, Refusal};
use crate::node::agent::{
    ContainerOf, KILL, KILLED, Phase, Standalone, check_installed, check_program,
    note_image_program, script_of, signal_number,
};
use crate::state::context::Context;
use crate::state::engine::{BoundPort, check_start};
use crate::state::model::{MountType, Task};
use crate::swarm::Swarm;
use crate::swarm::cause_log::ContainerSetback;

/// The stop timeout of a container that has none of its own, such as that of a task.
const STOP_TIMEOUT_S: i64 = 10;

/// When an action on a container is complete.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::docker) enum Completion {
    /// There was nothing to do.
    Already,
    At(SimTime),
    /// The process ignores its signal and has no timeout.
    Never,
}

fn conflict(message: impl Into<String>) -> Refusal {
    Refusal::new(GrpcCode::AlreadyExists, message)
}

fn after(text: &str, mut refusal: Refusal) -> Refusal {
    refusal.message = format!("{text}: {}", refusal.message);
    refusal
}

/// Whether the engine counts a container as running; that includes one that is starting or
/// restarting.
pub(in crate::docker::daemon) fn is_active(of: &ContainerOf<'_>, now: SimTime) -> bool {
    of.standalone
        .map_or(of.container.runs_at(now), |it| it.phase != Phase::Idle)
}

/// Finds a container that has a process.
pub(in crate::docker::daemon) fn find_running<'s>(
    swarm: &'s Swarm,
    at: NodeId,
    name: &str,
) -> Result<ContainerOf<'s>, Refusal> {
    let found = find(swarm, at, name)?;
    let id = id_of(swarm, &found);
    match ps::state(&found, swarm.kernel.now) {
        "running" | "paused" => Ok(found),
        "restarting" => Err(conflict(format!(
            "Container {id} is restarting, wait until the container is running"
        ))),
        _ => Err(conflict(format!("container {id} is not running"))),
    }
}

/// Starts a container.
pub(in crate::docker) fn start(
    swarm: &mut Swarm,
    at: NodeId,
    name: &str,
) -> Result<Completion, Refusal> {
    let (found, now) = (find(swarm, at, name)?, swarm.kernel.now);
    if found.container.is_paused_at(now) {
        return Err(conflict(
            "cannot start a paused container, try unpause instead",
        ));
    }
    if is_active(&found, now) {
        return Ok(Completion::Already);
    }
    let mut it = as_standalone(swarm, at, &found)?;
    it.restart_count = 0;
    let id = it.task.id;
    swarm.standalones_mut().insert(it);
    launch(swarm, id, None).map(Completion::At)
}

/// A container of either kind as a standalone one.
fn as_standalone(swarm: &Swarm, at: NodeId, of: &ContainerOf<'_>) -> Result<Standalone, Refusal> {
    if let Some(it) = of.standalone {
        return Ok(it.clone());
    }
    let context = &swarm.kernel;
    if of.container.started_at.is_none_or(|at| at > context.now) {
        return Err(Refusal::not_simulated(
            "starting the container of a task before its agent does is not simulated",
        ));
    }
    let task = Task {
        node_id: Some(at),
        ..Task::new(of.task, Arc::new(of.spec.clone()))
    };
    let (host, settings) = (
        context.machine(at).hostname.clone(),
        inspect::settings_of(swarm, at, of),
    );
    let mut it = Standalone::new(task, host, name_of(swarm, at, of), settings, context);
    it.settings
        .networks
        .entry(it.settings.host.network_mode.clone())
        .or_default();
    it.container = of.container.clone();
    for line in attach::lines(swarm, of, SimTime::ZERO, context.now) {
        it.print(line.at, line.is_error, &line.text);
    }
    Ok(it)
}

/// The addresses and ports that a container gets if it starts now.
fn plan(swarm: &Swarm, it: &Standalone) -> Result<(Vec<Planned>, Vec<BoundPort>), Refusal> {
    check_start(&it.task.spec, it.settings.networks.contains_key("host"))
        .map_err(Refusal::invalid)?;
    // `docker cp` may have brought the program.
    if swarm.mesh.files(it.task.id).is_none() {
        check_installed(&swarm.kernel, &it.task.spec).map_err(Refusal::invalid)?;
        check_program(&swarm.kernel.settings, &it.task.spec).map_err(Refusal::invalid)?;
    }
    let networks = it.settings.networks.iter();
    let planned: Result<Vec<Planned>, _> = networks
        .map(|(name, wish)| endpoints::plan(swarm, it, name, wish))
        .collect();
    let planned = planned.map_err(|why| after("failed to set up container networking", why))?;
    let outward = planned
        .iter()
        .find(|(it, _)| it.address.is_some() && !it.is_internal);
    let ports = outward
        .map(|(endpoint, _)| ports::plan(swarm, it, &endpoint.id))
        .transpose()?;
    Ok((planned, ports.unwrap_or_default()))
}

/// Starts the process of a standalone container. Returns when it runs: after the time that a start
/// takes, unless the caller gives another.
pub(super) fn launch(
    swarm: &mut Swarm,
    id: TaskId,
    delay_ns: Option<u64>,
) -> Result<SimTime, Refusal> {
    let gone = || conflict("container is marked for removal and cannot be started");
    let it = swarm.standalones().get(id).ok_or_else(gone)?;
    let (endpoints, ports) = match plan(swarm, it) {
        Ok(planned) => planned,
        Err(refusal) => {
            let is_removed = it.settings.host.auto_remove;
            swarm.with_standalone(id, |_, it| {
                it.phase = Phase::Idle;
                it.error.clone_from(&refusal.message);
                it.exits = (
                    it.exits.0 + 1,
                    if is_missing_program(&refusal.message) {
                        127
                    } else {
                        128
                    },
                );
            });
            if is_removed {
                destroy(swarm, id, true);
            }
            return Err(refusal);
        }
    };
    let started = swarm.with_standalone(id, |context, it| {
        for endpoint in endpoints {
            endpoints::join(context, it, endpoint);
        }
        context.ports.hold(&it.host, it.task.id, ports);
        let script = script_of(&context.settings, &it.task.spec);
        let at = context.now + delay_ns.unwrap_or_else(|| it.start_ns(context));
        it.start(context, at, script.is_some());
        if script.is_none() {
            note_image_program(context, &it.name, &it.task.spec);
        }
        at
    });
    started.ok_or_else(gone)
}

/// Releases the addresses and ports of a container.
pub(super) fn release(context: &mut Context, it: &mut Standalone) {
    endpoints::leave(context, it, None);
    context.ports.hold(&it.host, it.task.id, Vec::new());
}

/// Sends a signal, and SIGKILL after the grace period if there is one. Returns when the process
/// exits.
pub(super) fn signal(
    swarm: &mut Swarm,
    at: NodeId,
    id: TaskId,
    number: u32,
    grace_ns: Option<u64>,
) -> Completion {
    // Signals other than INT, QUIT, KILL and TERM have no effect here.
    let (is_ending, text) = (matches!(number, 2 | 3 | KILL | 15), number.to_string());
    let end = swarm.with_standalone(id, |context, it| {
        it.is_stopped_by_hand |= is_ending || grace_ns.is_some();
        match (it.phase, grace_ns) {
            (Phase::Backoff(_), _) if it.is_stopped_by_hand => it.phase = Phase::Idle,
            _ if is_ending => it.stop(context, &text, grace_ns),
            (_, Some(grace_ns)) => it.end_by(context.now + grace_ns, KILLED),
            (_, None) => {}
        }
        it.container.end.map(|(at, _)| at)
    });
    let end = end.unwrap_or_else(|| {
        if number == KILL {
            swarm.note_struck(id, ContainerSetback::Killed);
        } else if is_ending || grace_ns.is_some() {
            swarm.note_struck(id, ContainerSetback::Signalled);
        }
        swarm.with_agent(at, |context, agent| match grace_ns {
            _ if is_ending => agent.stop(context, id, &text, grace_ns),
            Some(grace_ns) => agent.kill_after(context, id, grace_ns),
            None => None,
        })
    });
    end.map_or(Completion::Never, Completion::At)
}

fn parse_signal(text: &str) -> Result<u32, Refusal> {
    signal_number(text).ok_or_else(|| Refusal::invalid(format!("invalid signal: {text}")))
}

/// Sends a signal to the process of a container; an empty one kills it.
pub(in crate::docker) fn kill(
    swarm: &mut Swarm,
    at: NodeId,
    name: &str,
    text: &str,
) -> Result<Completion, Refusal> {
    let wrong = |refusal| after(&format!("cannot kill container: {name}"), refusal);
    let number = if text.is_empty() {
        KILL
    } else {
        parse_signal(text).map_err(wrong)?
    };
    let found = find(swarm, at, name).map_err(wrong)?;
    if !is_active(&found, swarm.kernel.now) {
        return Err(wrong(conflict(format!(
            "container {} is not running",
            id_of(swarm, &found)
        ))));
    }
    signal(swarm, at, found.task, number, None);
    Ok(Completion::At(swarm.kernel.now))
}

/// The signal and the grace period for stopping a container: as given, or else its own.
pub(super) fn stop_settings(
    of: &ContainerOf<'_>,
    text: &str,
    timeout_s: Option<i64>,
) -> Result<(u32, Option<u64>), Refusal> {
    let texts = [text, &of.spec.container.stop_signal];
    let number = parse_signal(
        texts
            .into_iter()
            .find(|it| !it.is_empty())
            .unwrap_or("TERM"),
    )?;
    let own_s = of.standalone.and_then(|it| it.settings.config.stop_timeout);
    let seconds = u64::try_from(timeout_s.or(own_s).unwrap_or(STOP_TIMEOUT_S)).ok();
    Ok((
        number,
        seconds.map(|seconds| seconds.saturating_mul(SECOND)),
    ))
}

/// Stops the process of a container, and kills it after the timeout.
pub(in crate::docker) fn stop(
    swarm: &mut Swarm,
    at: NodeId,
    name: &str,
    text: &str,
    timeout_s: Option<i64>,
) -> Result<Completion, Refusal> {
    let found = find(swarm, at, name)?;
    if !is_active(&found, swarm.kernel.now) {
        return Ok(Completion::Already);
    }
    let (number, grace_ns) = stop_settings(&found, text, timeout_s)
        .map_err(|why| after(&format!("cannot stop container: {name}"), why))?;
    Ok(signal(swarm, at, found.task, number, grace_ns))
}

/// Stops a container and starts it again.
pub(in crate::docker) fn restart(
    swarm: &mut Swarm,
    at: NodeId,
    name: &str,
    text: &str,
    timeout_s: Option<i64>,
) -> Result<Completion, Refusal> {
    let wrong = |why| after(&format!("Cannot restart container {name}"), why);
    let stopped = stop(swarm, at, name, text, timeout_s)?;
    let found = find(swarm, at, name)?;
    if !is_active(&found, swarm.kernel.now) {
        return start(swarm, at, name).map_err(wrong);
    }
    let mut it = as_standalone(swarm, at, &found)?;
    plan(swarm, &it).map_err(wrong)?;
    (it.phase, it.restart_count) = (Phase::Replacing, 0);
    if found.standalone.is_none() {
        swarm.with_agent(at, |_, agent| agent.note_restart(it.task.id));
    }
    let start_ns = it.start_ns(&swarm.kernel);
    swarm.standalones_mut().insert(it);
    Ok(match stopped {
        Completion::At(end) => Completion::At(end + start_ns),
        other => other,
    })
}

/// Freezes or thaws the process of a container.
pub(in crate::docker) fn set_paused(
    swarm: &mut Swarm,
    at: NodeId,
    name: &str,
    paused: bool,
) -> Result<Completion, Refusal> {
    let now = swarm.kernel.now;
    let found = if paused {
        find_running(swarm, at, name)
    } else {
        find(swarm, at, name)
    }?;
    let (task, id) = (found.task, id_of(swarm, &found));
    match (paused, found.container.is_paused_at(now)) {
        (true, true) => return Err(conflict(format!("container {id} is already paused"))),
        (false, false) => {
            return Err(Refusal::new(
                GrpcCode::Unknown,
                format!("Container {id} is not paused"),
            ));
        }
        _ => {}
    }
    let change = if paused {
        crate::node::agent::Container::pause
    } else {
        crate::node::agent::Container::unpause
    };
    if swarm
        .with_standalone(task, |_, it| change(&mut it.container, now))
        .is_none()
    {
        swarm.with_agent(at, |context, agent| {
            agent.change_container(context, task, change);
        });
        if paused {
            swarm.note_struck(task, ContainerSetback::Paused);
        }
        swarm.standalones_mut().has_changed = true;
    }
    Ok(Completion::At(now))
}

/// Removes a container, with `volumes` also its anonymous volumes. A running one needs `force`.
pub(in crate::docker) fn remove(
    swarm: &mut Swarm,
    at: NodeId,
    name: &str,
    force: bool,
    volumes: bool,
) -> Result<Completion, Refusal> {
    let (found, now) = (find(swarm, at, name)?, swarm.kernel.now);
    let (task, runs) = (found.task, is_active(&found, now));
    if runs && !force {
        let why = match ps::state(&found, now) {
            "paused" => "paused and must be unpaused first",
            "restarting" => "restarting: stop the container before removing or force remove",
            _ => "running: stop the container before removing or force remove",
        };
        return Err(conflict(format!(
            "cannot remove container {name:?}: container is {why}"
        )));
    }
    if let Some(it) = found.standalone {
        destroy(swarm, task, volumes || it.settings.host.auto_remove);
    } else if runs || found.container.end.is_some_and(|(end, _)| end <= now) {
        swarm.kill(at, task);
        swarm.with_agent(at, |context, agent| agent.remove_container(context, task));
    } else {
        let message = "removing the container of a task before it has run is not simulated";
        return Err(Refusal::not_simulated(message));
    }
    Ok(Completion::At(now))
}

/// Kills and removes a standalone container.
pub(super) fn destroy(swarm: &mut Swarm, id: TaskId, volumes: bool) {
    let now = swarm.kernel.now;
    let found = swarm.with_standalone(id, |context, it| {
        if matches!(it.phase, Phase::Started | Phase::Replacing) {
            it.stop(context, "KILL", None);
            it.end_by(now, KILLED);
            it.exits = (it.exits.0 + 1, KILLED);
        }
        it.phase = Phase::Idle;
        release(context, it);
        (Arc::clone(&it.task), it.host.clone())
    });
    let Some((task, host)) = found else { return };
    swarm.standalones_mut().remove(id, now);
    if let Some(node) = task.node_id.filter(|&node| swarm.agent(node).is_some()) {
        swarm.with_agent(node, |context, agent| agent.remove_container(context, id));
    }
    let mounts = task.spec.container.mounts.iter();
    for mount in mounts.filter(|it| volumes && it.kind == MountType::Volume) {
        volume::remove_anonymous(swarm, &host, &mount.source);
    }
}
