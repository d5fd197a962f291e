//! `docker service logs`, with `--follow`.
//!
//! Upstream: docker/cli `cli/command/service/logs.go`, moby `daemon/cluster/services.go`, SwarmKit
//! `manager/logbroker`. Upstream, the lines of tasks arrive in the order in which their nodes answer; here
//! they are sorted by slot. Later output is in order of time. A terminal that follows wakes up when the next
//! line is due or the store has changed, so it costs nothing while nothing is printed.
//!
//! Left out: log drivers, the output of removed containers.

use super::wait::Wait;
use super::{Execution, find};
use crate::base::collections::{FlatMap, StableSort as _};
use crate::base::ids::{NodeId, ServiceId, TaskId};
use crate::base::time::SimTime;
use crate::docker::cli::CommandOutput;
use crate::docker::cli::print::{self, LogSource};
use crate::docker::cli::service::ServiceLogs;
use crate::docker::cli::values::parse_moment;
use crate::docker::wait_step::WaitStep;
use crate::manager::control::Refusal;
use crate::node::agent::ProcessBehaviour;
use crate::state::context::Context;
use crate::state::model::{NodeState, ServiceMode, Task};
use crate::state::template::spec_on_node;
use crate::swarm::Swarm;

/// The source of the logs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum LogTarget {
    Service(ServiceId),
    Task(TaskId),
}

/// How a line is printed.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Layout {
    Service {
        options: Box<ServiceLogs>,
        slot_digits: usize,
    },
    /// As the engine sends lines to a client, which adds the names of the tasks.
    Sent { timestamps: bool, details: bool },
}

/// A terminal that follows the output of containers.
#[derive(Clone, Debug)]
pub(super) struct Follow {
    target: LogTarget,
    layout: Layout,
    /// Lines up to this time have been printed.
    told_until: SimTime,
    /// The output since the last call of `take_fresh`.
    fresh: String,
}

impl Follow {
    /// Returns the output since the last call.
    pub(super) fn take_fresh(&mut self) -> String {
        std::mem::take(&mut self.fresh)
    }

    /// Prints new lines. It goes on until it is interrupted.
    pub(super) fn poll(&mut self, swarm: &Swarm) -> WaitStep {
        let now = swarm.kernel.now;
        let from = self.told_until + 1;
        let mut lines: Vec<(SimTime, usize, TaskId, String)> = Vec::new();
        let mut next: Option<SimTime> = None;
        for (node, task) in places(&swarm.kernel, self.target) {
            let Some(output) = ContainerOutput::of(swarm, node, task) else {
                continue;
            };
            if from <= now {
                let new = output.lines(from, now).into_iter().enumerate();
                lines.extend(new.map(|(index, (at, line))| (at, index, task, line)));
            }
            next = next.into_iter().chain(output.next(now)).min();
        }
        self.told_until = now;
        lines.order();
        let mut sources = FlatMap::new();
        for (at, _, task, line) in lines {
            let text = self
                .layout
                .line(&swarm.kernel, &mut sources, task, at, &line);
            self.fresh.push_str(&text);
        }
        WaitStep::Background(next)
    }
}

impl Layout {
    fn line(
        &self,
        context: &Context,
        sources: &mut FlatMap<TaskId, LogSource>,
        task: TaskId,
        at: SimTime,
        line: &str,
    ) -> String {
        match self {
            Self::Service {
                options,
                slot_digits,
            } => {
                let source = sources
                    .entry(task)
                    .or_insert_with(|| source(context, task, options.no_resolve));
                print::service_log_line(source, at, line, options, *slot_digits)
            }
            Self::Sent {
                timestamps,
                details,
            } => {
                let [node, service, task] = source(context, task, true).ids;
                let source = format!(
                    "com.docker.swarm.node.id={node},com.docker.swarm.service.id={service},\
                     com.docker.swarm.task.id={task} "
                );
                let source = if *details { source } else { String::new() };
                print::container_log_line(at, &format!("{source}{line}"), *timestamps, false)
            }
        }
    }
}

/// The output of one container.
struct ContainerOutput<'s> {
    container: &'s crate::node::agent::Container,
    process: ProcessBehaviour<'s>,
}

impl<'s> ContainerOutput<'s> {
    fn of(swarm: &'s Swarm, node: NodeId, task: TaskId) -> Option<Self> {
        if !swarm.is_up(node) {
            return None;
        }
        let stored = swarm.kernel.store.task(task)?;
        let container = swarm.agent(node)?.container(task)?;
        let spec = spec_on_node(&swarm.kernel, stored);
        let process = ProcessBehaviour::of(&swarm.kernel.settings, &spec, task);
        Some(Self { container, process })
    }

    fn lines(&self, from: SimTime, until: SimTime) -> Vec<(SimTime, String)> {
        self.container
            .output_between(&self.process.output, from, until)
    }

    fn next(&self, now: SimTime) -> Option<SimTime> {
        self.container.next_output(&self.process.output, now)
    }
}

/// The tasks that have the output of a target, with their nodes, in order of slot.
fn places(context: &Context, target: LogTarget) -> Vec<(NodeId, TaskId)> {
    let place = |task: &Task| task.node_id.map(|node| (node, task.id));
    match target {
        LogTarget::Service(service) => {
            let tasks = context.store.tasks_of_service(service);
            let mut tasks: Vec<&Task> = tasks.map(|task| &**task).collect();
            tasks.order_by_key(|task| (task.slot, task.id));
            tasks.into_iter().filter_map(place).collect()
        }
        LogTarget::Task(task) => {
            let task = context.store.task(task);
            task.and_then(|task| place(task)).into_iter().collect()
        }
    }
}

fn source(context: &Context, task: TaskId, no_resolve: bool) -> LogSource {
    let task = context.store.task(task);
    let service_id = task.and_then(|task| task.service_id);
    let node_id = task.and_then(|task| task.node_id);
    let ids = [
        node_id.map_or_else(String::new, |id| context.ids.text(id)),
        service_id.map_or_else(String::new, |id| context.ids.text(id)),
        task.map_or_else(String::new, |task| context.ids.text(task.id)),
    ];
    let service = service_id.and_then(|id| context.store.service(id));
    let node = node_id.and_then(|id| context.store.node(id));
    let name = |known: Option<&str>, id: &String| match known {
        Some(name) if !no_resolve => name.to_owned(),
        _ => id.clone(),
    };
    LogSource {
        service: name(service.map(|service| service.name()), &ids[1]),
        slot: task.map_or(0, |task| task.slot),
        node: name(node.map(|node| node.hostname()), &ids[0]),
        ids,
    }
}

/// `docker service logs`
pub(super) fn service_logs(swarm: &Swarm, command: &ServiceLogs) -> Execution {
    let context = &swarm.kernel;
    let (target, is_tty, largest_slot) = match find::service(context, &command.target) {
        Ok(service) => {
            let largest = match service.spec.mode {
                ServiceMode::Replicated { replicas } => replicas,
                _ => 1,
            };
            let is_tty = service.spec.task.container.runtime.tty;
            (LogTarget::Service(service.id), is_tty, largest)
        }
        Err(refusal) if !refusal.is_not_found() => return refusal.into(),
        Err(_) => match find::task(context, &command.target) {
            Ok(task) => {
                let is_tty = task.spec.container.runtime.tty;
                (LogTarget::Task(task.id), is_tty, task.slot)
            }
            Err(refusal) if !refusal.is_not_found() => return refusal.into(),
            Err(_) => {
                let message = format!("no such task or service: {}", command.target);
                return CommandOutput::refused(message).into();
            }
        },
    };
    if is_tty && !command.raw {
        return CommandOutput::refused("tty service logs only supported with --raw").into();
    }
    let from = match since("since", &command.since, context.now) {
        Ok(from) => from.unwrap_or(SimTime::ZERO),
        Err(refusal) => return refusal.into(),
    };
    let tail = match service_tail(&command.tail) {
        Ok(tail) => tail,
        Err(refusal) => return refusal.into(),
    };
    let layout = Layout::Service {
        options: Box::new(command.clone()),
        // The width of the slot column. A task without a slot has one digit. A service with a TTY needs
        // `--raw`, which prints no names.
        slot_digits: largest_slot.to_string().len(),
    };
    let printed = CommandOutput::printed(past(swarm, target, &layout, from, context.now, tail));
    answer(swarm, target, layout, command.follow, printed, || {
        missing(swarm, target)
    })
}

/// The logs of a service or task as the Engine API sends them.
pub(in crate::docker) fn sent(
    swarm: &Swarm,
    target: &str,
    options: &ServiceLogs,
) -> Result<String, Refusal> {
    let context = &swarm.kernel;
    let target = match find::service(context, target) {
        Ok(service) => LogTarget::Service(service.id),
        Err(_) => LogTarget::Task(find::task(context, target)?.id),
    };
    let layout = Layout::Sent {
        timestamps: options.timestamps,
        details: options.details,
    };
    let from = since("since", &options.since, context.now)?.unwrap_or(SimTime::ZERO);
    let tail = service_tail(&options.tail)?;
    Ok(past(swarm, target, &layout, from, context.now, tail))
}

/// The output so far: the last `tail` lines of every container.
fn past(
    swarm: &Swarm,
    target: LogTarget,
    layout: &Layout,
    from: SimTime,
    until: SimTime,
    tail: Option<usize>,
) -> String {
    let mut text = String::new();
    let mut sources = FlatMap::new();
    for (node, task) in places(&swarm.kernel, target) {
        let Some(output) = ContainerOutput::of(swarm, node, task) else {
            continue;
        };
        let lines = output.lines(from, until);
        let skipped = tail.map_or(0, |tail| lines.len().saturating_sub(tail));
        for (at, line) in &lines[skipped..] {
            text += &layout.line(&swarm.kernel, &mut sources, task, *at, line);
        }
    }
    text
}

fn answer(
    swarm: &Swarm,
    target: LogTarget,
    layout: Layout,
    follow: bool,
    mut printed: CommandOutput,
    missing: impl Fn() -> Option<String>,
) -> Execution {
    if follow {
        let follow = Follow {
            target,
            layout,
            told_until: swarm.kernel.now,
            fresh: String::new(),
        };
        return Execution::Waits(printed, vec![Wait::logs(follow)]);
    }
    if let Some(reasons) = missing() {
        // Both the error that the daemon sends and the message of the client end with a line feed.
        printed.stderr = format!(
            "error from daemon in stream: Error grabbing logs: rpc error: code = Unknown desc = \
             warning: incomplete log stream. some logs could not be retrieved for the following \
             reasons: {reasons}\n\n"
        );
        printed.exit_code = 1;
    }
    printed.into()
}

/// The reasons why some logs are missing (SwarmKit `manager/logbroker/subscription.go`).
fn missing(swarm: &Swarm, target: LogTarget) -> Option<String> {
    let store = &swarm.kernel.store;
    let tasks: Vec<&Task> = match target {
        LogTarget::Service(service) => store
            .tasks_of_service(service)
            .map(|task| &**task)
            .collect(),
        LogTarget::Task(task) => store.task(task).map(|task| &**task).into_iter().collect(),
    };
    let nodes: crate::base::collections::FlatSet<NodeId> =
        tasks.iter().filter_map(|task| task.node_id).collect();
    let is_silent = |node: &NodeId| {
        let known = store.node(*node);
        !swarm.is_up(*node) || known.is_none_or(|node| node.status.state == NodeState::Down)
    };
    let silent = nodes.into_iter().filter(is_silent).map(|node| {
        let id = swarm.kernel.ids.text(node);
        format!("node {id} is not available")
    });
    let pending = tasks.iter().filter(|task| task.node_id.is_none());
    let pending = pending.map(|task| {
        let id = swarm.kernel.ids.text(task.id);
        format!("task {id} has not been scheduled")
    });
    let reasons: Vec<String> = silent.chain(pending).collect();
    (!reasons.is_empty()).then(|| reasons.join(", "))
}

/// Parses the time in a flag such as `--since`.
pub(super) fn since(flag: &str, text: &str, now: SimTime) -> Result<Option<SimTime>, Refusal> {
    if text.is_empty() {
        return Ok(None);
    }
    parse_moment(text, now)
        .map(Some)
        .map_err(|error| Refusal::by_client(format!("invalid value for {flag:?}: {error}")))
}

fn service_tail(text: &str) -> Result<Option<usize>, Refusal> {
    if matches!(text, "" | "all") {
        return Ok(None);
    }
    match text.parse::<i64>() {
        Ok(count) => usize::try_from(count)
            .map(Some)
            .map_err(|_| Refusal::invalid("negative tail values not supported")),
        Err(_) => Err(Refusal::invalid(
            "tail value must be a positive integer or \"all\"",
        )),
    }
}
