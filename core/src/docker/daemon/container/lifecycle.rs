//! Starting, stopping, pausing and removing containers of both kinds.
//!
//! Upstream: moby `daemon/{start,stop,kill,restart,pause,unpause,delete}.go`. The agent of a task
//! observes how its container ends: a killed process fails the task; one that exits with 0
//! completes it. If a command starts that container again, the task stays ended and is replaced,
//! and the container runs on as a standalone one.

use std::sync::Arc;

use super::endpoints::{self, PlannedEndpoint};
use super::{attach, find, id_of, inspect, name_of, ports, ps};
use crate::base::ids::{NodeId, TaskId};
use crate::base::time::{SECOND, SimTime};
use crate::docker::cli::container::is_missing_program;
use crate::docker::daemon::{EXIT_NOT_FOUND, volume};
use crate::manager::control::{GrpcCode, Refusal};
use crate::node::agent::{
    Container, ContainerOf, KILL, KILLED, Phase, Standalone, TERM, check_installed, check_program,
    note_image_program, script_of, signal_number,
};
use crate::state::context::Context;
use crate::state::engine::{BoundPort, check_start};
use crate::state::model::{MountType, Task};
use crate::swarm::Swarm;
use crate::swarm::cause_log::ContainerSetback;

/// The stop timeout of a container that has none of its own, such as that of a task.
const STOP_TIMEOUT_S: i64 = 10;
/// The exit code of a container that could not be started, unless its program is missing.
const EXIT_START_FAILED: i32 = 128;

pub(super) const SIGINT: u32 = 2;
const SIGQUIT: u32 = 3;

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

fn with_prefix(text: &str, mut refusal: Refusal) -> Refusal {
    refusal.message = format!("{text}: {}", refusal.message);
    refusal
}

/// Whether the engine counts a container as running; that includes one that is starting or
/// restarting.
pub(in crate::docker::daemon) fn is_active(view: &ContainerOf<'_>, now: SimTime) -> bool {
    match view.standalone {
        Some(standalone) => standalone.phase != Phase::Idle,
        None => view.container.runs_at(now),
    }
}

/// Finds a container that has a process.
pub(in crate::docker::daemon) fn find_running<'s>(
    swarm: &'s Swarm,
    at: NodeId,
    name: &str,
) -> Result<ContainerOf<'s>, Refusal> {
    let view = find(swarm, at, name)?;
    let id = id_of(swarm, &view);
    match ps::state(&view, swarm.kernel.now) {
        "running" | "paused" => Ok(view),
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
    let view = find(swarm, at, name)?;
    let now = swarm.kernel.now;
    if view.container.is_paused_at(now) {
        return Err(conflict(
            "cannot start a paused container, try unpause instead",
        ));
    }
    if is_active(&view, now) {
        return Ok(Completion::Already);
    }

    let mut standalone = as_standalone(swarm, at, &view)?;
    standalone.restart_count = 0;
    let id = standalone.task.id;
    swarm.standalones_mut().insert(standalone);
    launch(swarm, id, None).map(Completion::At)
}

/// Returns a copy of a standalone container, or converts the container of a task to one, with its
/// settings and its log. The engine can then start it without the agent.
fn as_standalone(swarm: &Swarm, at: NodeId, view: &ContainerOf<'_>) -> Result<Standalone, Refusal> {
    if let Some(standalone) = view.standalone {
        return Ok(standalone.clone());
    }
    let context = &swarm.kernel;
    if view.container.started_at.is_none_or(|at| at > context.now) {
        return Err(Refusal::not_simulated(
            "starting the container of a task before its agent does is not simulated",
        ));
    }

    let task = Task {
        node_id: Some(at),
        ..Task::new(view.task, Arc::new(view.spec.clone()))
    };
    let host = context.machine(at).hostname.clone();
    let mut settings = inspect::settings_of(swarm, at, view);
    // A standalone container has an endpoint in the network of its mode.
    let network_mode = settings.host.network_mode.clone();
    settings.networks.entry(network_mode).or_default();

    let mut standalone = Standalone::new(task, host, name_of(swarm, at, view), settings, context);
    standalone.container = view.container.clone();
    for line in attach::lines(swarm, view, SimTime::ZERO, context.now) {
        standalone.print(line.at, line.is_error, &line.text);
    }
    Ok(standalone)
}

/// The addresses and ports that a container gets if it starts now.
struct NetworkingPlan {
    endpoints: Vec<PlannedEndpoint>,
    ports: Vec<BoundPort>,
}

/// Checks that a container can start, and chooses its addresses and ports.
fn plan_start(swarm: &Swarm, standalone: &Standalone) -> Result<NetworkingPlan, Refusal> {
    let spec = &standalone.task.spec;
    let networks = &standalone.settings.networks;
    check_start(spec, networks.contains_key("host")).map_err(Refusal::invalid)?;
    // `docker cp` may have brought the program.
    if swarm.mesh.files(standalone.task.id).is_none() {
        check_installed(&swarm.kernel, spec).map_err(Refusal::invalid)?;
        check_program(&swarm.kernel.settings, spec).map_err(Refusal::invalid)?;
    }

    let endpoints = networks
        .iter()
        .map(|(name, settings)| endpoints::plan(swarm, standalone, name, settings))
        .collect::<Result<Vec<_>, _>>()
        .map_err(|why| with_prefix("failed to set up container networking", why))?;

    // Ports are published through the first endpoint with a route to the outside.
    let external = endpoints
        .iter()
        .map(|planned| &planned.endpoint)
        .find(|endpoint| endpoint.address.is_some() && !endpoint.is_internal);
    let ports = match external {
        Some(endpoint) => ports::plan(swarm, standalone, &endpoint.id)?,
        None => Vec::new(),
    };
    Ok(NetworkingPlan { endpoints, ports })
}

/// Starts the process of a standalone container. Returns the time from which it runs: after
/// `delay_ns`, or else after the time that a start takes. A container that fails to start keeps the
/// error, or with `--rm` is removed.
pub(super) fn launch(
    swarm: &mut Swarm,
    id: TaskId,
    delay_ns: Option<u64>,
) -> Result<SimTime, Refusal> {
    let gone = || conflict("container is marked for removal and cannot be started");
    let standalone = swarm.standalones().get(id).ok_or_else(gone)?;
    let NetworkingPlan { endpoints, ports } = match plan_start(swarm, standalone) {
        Ok(plan) => plan,
        Err(refusal) => {
            let auto_remove = standalone.settings.host.auto_remove;
            record_failed_start(swarm, id, &refusal.message);
            if auto_remove {
                destroy(swarm, id, AnonymousVolumes::Remove);
            }
            return Err(refusal);
        }
    };

    let started = swarm.with_standalone(id, |context, standalone| {
        for endpoint in endpoints {
            endpoints::join(context, standalone, endpoint);
        }
        context
            .ports
            .hold(&standalone.host, standalone.task.id, ports);

        let is_script = script_of(&context.settings, &standalone.task.spec).is_some();
        let runs_at = context.now + delay_ns.unwrap_or_else(|| standalone.start_ns(context));
        standalone.start(context, runs_at, is_script);
        if !is_script {
            // The simulated shell cannot run the command. Report that it is taken for a server.
            note_image_program(context, &standalone.name, &standalone.task.spec);
        }
        runs_at
    });
    swarm.note_standalone_ports(id);
    started.ok_or_else(gone)
}

fn record_failed_start(swarm: &mut Swarm, id: TaskId, error: &str) {
    let code = if is_missing_program(error) {
        EXIT_NOT_FOUND.into()
    } else {
        EXIT_START_FAILED
    };
    swarm.with_standalone(id, |_, standalone| {
        standalone.phase = Phase::Idle;
        error.clone_into(&mut standalone.error);
        standalone.record_exit(code);
    });
}

/// Releases the addresses and ports of a container.
pub(super) fn release(context: &mut Context, standalone: &mut Standalone) {
    endpoints::leave(context, standalone, None);
    context
        .ports
        .hold(&standalone.host, standalone.task.id, Vec::new());
}

/// Sends a signal, and SIGKILL after the grace period if there is one. Returns the time at which
/// the process exits.
pub(super) fn signal(
    swarm: &mut Swarm,
    at: NodeId,
    id: TaskId,
    number: u32,
    grace_ns: Option<u64>,
) -> Completion {
    let ends_at = swarm
        .with_standalone(id, |context, standalone| {
            signal_standalone(context, standalone, number, grace_ns)
        })
        .unwrap_or_else(|| signal_task(swarm, at, id, number, grace_ns));
    ends_at.map_or(Completion::Never, Completion::At)
}

/// Whether a signal asks a process to end. Other signals have no effect here.
fn is_terminating(number: u32) -> bool {
    matches!(number, SIGINT | SIGQUIT | KILL | TERM)
}

/// Signals a standalone container. Returns when its process exits, if it does.
fn signal_standalone(
    context: &Context,
    standalone: &mut Standalone,
    number: u32,
    grace_ns: Option<u64>,
) -> Option<SimTime> {
    standalone.is_stopped_by_hand |= is_terminating(number) || grace_ns.is_some();
    if standalone.is_stopped_by_hand && matches!(standalone.phase, Phase::Backoff(_)) {
        // The container has no process, so only its pending restart is cancelled.
        standalone.phase = Phase::Idle;
    } else if is_terminating(number) {
        standalone.stop(context, &number.to_string(), grace_ns);
    } else if let Some(grace_ns) = grace_ns {
        standalone.end_by(context.now + grace_ns, KILLED);
    }
    standalone.container.end.map(|(at, _)| at)
}

/// Signals the container of a task, and logs the cause. Returns when its process exits, if it does.
fn signal_task(
    swarm: &mut Swarm,
    at: NodeId,
    id: TaskId,
    number: u32,
    grace_ns: Option<u64>,
) -> Option<SimTime> {
    if number == KILL {
        swarm.note_struck(id, ContainerSetback::Killed);
    } else if is_terminating(number) || grace_ns.is_some() {
        swarm.note_struck(id, ContainerSetback::Signalled);
    }

    swarm.with_agent(at, |context, agent| {
        if is_terminating(number) {
            agent.stop(context, id, &number.to_string(), grace_ns)
        } else {
            grace_ns.and_then(|grace_ns| agent.kill_after(context, id, grace_ns))
        }
    })
}

fn parse_signal(text: &str) -> Result<u32, Refusal> {
    signal_number(text).ok_or_else(|| Refusal::invalid(format!("invalid signal: {text}")))
}

/// Sends a signal to the process of a container; an empty one kills it.
pub(in crate::docker) fn kill(
    swarm: &mut Swarm,
    at: NodeId,
    name: &str,
    signal_name: &str,
) -> Result<Completion, Refusal> {
    let explain = |refusal| with_prefix(&format!("cannot kill container: {name}"), refusal);
    let number = if signal_name.is_empty() {
        KILL
    } else {
        parse_signal(signal_name).map_err(explain)?
    };

    let view = find(swarm, at, name).map_err(explain)?;
    if !is_active(&view, swarm.kernel.now) {
        return Err(explain(conflict(format!(
            "container {} is not running",
            id_of(swarm, &view)
        ))));
    }

    signal(swarm, at, view.task, number, None);
    Ok(Completion::At(swarm.kernel.now))
}

/// The signal and the grace period for stopping a container: as given, or else its own.
pub(super) fn stop_settings(
    view: &ContainerOf<'_>,
    signal_name: &str,
    timeout_s: Option<i64>,
) -> Result<(u32, Option<u64>), Refusal> {
    let number = parse_signal(
        match (signal_name, view.spec.container.stop_signal.as_str()) {
            ("", "") => "TERM",
            ("", configured) => configured,
            (given, _) => given,
        },
    )?;

    let configured_s = view
        .standalone
        .and_then(|it| it.settings.config.stop_timeout);
    let timeout_s = timeout_s.or(configured_s).unwrap_or(STOP_TIMEOUT_S);
    // A negative timeout means that the process is never killed.
    let grace_ns = u64::try_from(timeout_s)
        .ok()
        .map(|seconds| seconds.saturating_mul(SECOND));
    Ok((number, grace_ns))
}

/// Stops the process of a container, and kills it after the timeout.
pub(in crate::docker) fn stop(
    swarm: &mut Swarm,
    at: NodeId,
    name: &str,
    signal_name: &str,
    timeout_s: Option<i64>,
) -> Result<Completion, Refusal> {
    let view = find(swarm, at, name)?;
    if !is_active(&view, swarm.kernel.now) {
        return Ok(Completion::Already);
    }
    let (number, grace_ns) = stop_settings(&view, signal_name, timeout_s)
        .map_err(|why| with_prefix(&format!("cannot stop container: {name}"), why))?;
    Ok(signal(swarm, at, view.task, number, grace_ns))
}

/// Stops a container and starts it again.
pub(in crate::docker) fn restart(
    swarm: &mut Swarm,
    at: NodeId,
    name: &str,
    signal_name: &str,
    timeout_s: Option<i64>,
) -> Result<Completion, Refusal> {
    let explain = |why| with_prefix(&format!("Cannot restart container {name}"), why);
    let stopped = stop(swarm, at, name, signal_name, timeout_s)?;
    let view = find(swarm, at, name)?;
    if !is_active(&view, swarm.kernel.now) {
        return start(swarm, at, name).map_err(explain);
    }

    // The process is still stopping. The supervisor starts the container once it has exited.
    let mut standalone = as_standalone(swarm, at, &view)?;
    // Only a check: addresses and ports are chosen again at the start.
    plan_start(swarm, &standalone).map_err(explain)?;
    standalone.phase = Phase::Replacing;
    standalone.restart_count = 0;
    if view.standalone.is_none() {
        // The container is a task's. Its agent finds it running again, and reports exit code 0.
        swarm.with_agent(at, |_, agent| agent.note_restart(standalone.task.id));
    }

    let start_ns = standalone.start_ns(&swarm.kernel);
    swarm.standalones_mut().insert(standalone);
    Ok(match stopped {
        Completion::At(end) => Completion::At(end + start_ns),
        other => other,
    })
}

/// Freezes the process of a container.
pub(in crate::docker) fn pause(
    swarm: &mut Swarm,
    at: NodeId,
    name: &str,
) -> Result<Completion, Refusal> {
    let now = swarm.kernel.now;
    let view = find_running(swarm, at, name)?;
    if view.container.is_paused_at(now) {
        let id = id_of(swarm, &view);
        return Err(conflict(format!("container {id} is already paused")));
    }

    let task = view.task;
    change_container(swarm, at, task, Container::pause);
    if swarm.standalones().get(task).is_none() {
        swarm.note_struck(task, ContainerSetback::Paused);
    }
    Ok(Completion::At(now))
}

/// Thaws the process of a container.
pub(in crate::docker) fn unpause(
    swarm: &mut Swarm,
    at: NodeId,
    name: &str,
) -> Result<Completion, Refusal> {
    let now = swarm.kernel.now;
    let view = find(swarm, at, name)?;
    if !view.container.is_paused_at(now) {
        let id = id_of(swarm, &view);
        let message = format!("Container {id} is not paused");
        return Err(Refusal::new(GrpcCode::Unknown, message));
    }

    change_container(swarm, at, view.task, Container::unpause);
    Ok(Completion::At(now))
}

/// Changes a standalone container, or that of a task through its agent.
fn change_container(
    swarm: &mut Swarm,
    at: NodeId,
    id: TaskId,
    change: fn(&mut Container, SimTime),
) {
    let now = swarm.kernel.now;
    let changed = swarm.with_standalone(id, |_, it| change(&mut it.container, now));
    if changed.is_none() {
        swarm.with_agent(at, |context, agent| {
            agent.change_container(context, id, change);
        });
        swarm.standalones_mut().has_changed = true;
    }
}

/// The options for removing a container.
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::docker) struct ContainerRemoval {
    /// Kill the container if it runs.
    pub(in crate::docker) force: bool,
    /// Remove its anonymous volumes too.
    pub(in crate::docker) volumes: bool,
}

/// What becomes of the anonymous volumes of a container that is removed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum AnonymousVolumes {
    Keep,
    Remove,
}

/// Removes a container.
pub(in crate::docker) fn remove(
    swarm: &mut Swarm,
    at: NodeId,
    name: &str,
    options: ContainerRemoval,
) -> Result<Completion, Refusal> {
    let now = swarm.kernel.now;
    let view = find(swarm, at, name)?;
    let task = view.task;
    let runs = is_active(&view, now);
    if runs && !options.force {
        let why = match ps::state(&view, now) {
            "paused" => "paused and must be unpaused first",
            "restarting" => "restarting: stop the container before removing or force remove",
            _ => "running: stop the container before removing or force remove",
        };
        return Err(conflict(format!(
            "cannot remove container {name:?}: container is {why}"
        )));
    }

    let has_exited = view.container.end.is_some_and(|(end, _)| end <= now);
    if let Some(standalone) = view.standalone {
        let volumes = if options.volumes || standalone.settings.host.auto_remove {
            AnonymousVolumes::Remove
        } else {
            AnonymousVolumes::Keep
        };
        destroy(swarm, task, volumes);
    } else if runs || has_exited {
        swarm.kill(at, task);
        swarm.with_agent(at, |context, agent| agent.remove_container(context, task));
    } else if view.container.started_at.is_none() {
        swarm.with_agent(at, |context, agent| agent.remove_container(context, task));
    } else {
        let message = "removing the container of a task while it starts is not simulated";
        return Err(Refusal::not_simulated(message));
    }
    Ok(Completion::At(now))
}

/// Kills and removes a standalone container.
pub(super) fn destroy(swarm: &mut Swarm, id: TaskId, volumes: AnonymousVolumes) {
    let now = swarm.kernel.now;
    let killed = swarm.with_standalone(id, |context, standalone| {
        if matches!(standalone.phase, Phase::Started | Phase::Replacing) {
            standalone.stop(context, "KILL", None);
            standalone.end_by(now, KILLED);
            standalone.record_exit(KILLED);
        }
        standalone.phase = Phase::Idle;
        release(context, standalone);
        (Arc::clone(&standalone.task), standalone.host.clone())
    });
    let Some((task, host)) = killed else { return };

    swarm.standalones_mut().remove(id, now);
    if let Some(node) = task.node_id.filter(|&node| swarm.agent(node).is_some()) {
        swarm.with_agent(node, |context, agent| agent.remove_container(context, id));
    }

    if volumes == AnonymousVolumes::Remove {
        let mounts = &task.spec.container.mounts;
        for mount in mounts.iter().filter(|it| it.kind == MountType::Volume) {
            volume::remove_anonymous(swarm, &host, &mount.source);
        }
    }
}
