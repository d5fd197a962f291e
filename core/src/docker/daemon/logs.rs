//! `docker service logs`, with `--follow`.
//!
//! Upstream: docker/cli `cli/command/service/logs.go`, moby `daemon/cluster/services.go`, SwarmKit
//! `manager/logbroker`. Upstream, the lines of tasks arrive in the order in which their nodes
//! answer; here they are sorted by slot. Later output is in order of time. A terminal that follows
//! wakes up when the next line is due or the store has changed, so it costs nothing while nothing
//! is printed.
//!
//! Left out: log drivers, the output of removed containers.

use super::wait::Wait;
use super::{Execution, find};
use crate::base::budget::TEXT_BYTES_MAX;
use crate::base::collections::{FlatMap, StableSort as _};
use crate::base::ids::{NodeId, ServiceId, TaskId};
use crate::base::time::SimTime;
use crate::docker::cli::CommandOutput;
use crate::docker::cli::print::{self, LogSource};
use crate::docker::cli::service::ServiceLogs;
use crate::docker::cli::values::parse_moment;
use crate::docker::wait_step::WaitStep;
use crate::manager::control::Refusal;
use crate::node::agent::{ContainerOf, LogCursor, LogLine};
use crate::state::context::{Context, Settings};
use crate::state::model::{NodeState, ServiceMode, Task};
use crate::swarm::Swarm;
use std::sync::Arc;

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
    /// When it began.
    since: SimTime,
    cursors: FlatMap<TaskId, LogCursor>,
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

        let mut lines: Vec<(SimTime, usize, TaskId, Arc<str>)> = Vec::new();
        self.cursors
            .retain(|&task, _| swarm.kernel.store.task(task).is_some());
        let mut next: Option<SimTime> = None;
        for (node, task) in places(&swarm.kernel, self.target) {
            let Some(output) = ContainerOutput::of(swarm, node, task) else {
                continue;
            };
            let cursor = self
                .cursors
                .entry(task)
                .or_insert(LogCursor::before(self.since));
            let new = cursor
                .advance(output.lines(cursor.at, now), now)
                .into_iter()
                .enumerate();
            lines.extend(new.map(|(index, line)| (line.at, index, task, line.text)));
            next = next.into_iter().chain(output.next(now)).min();
        }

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
        let line = line.strip_suffix('\n').unwrap_or(line);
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
    of: ContainerOf<'s>,
    settings: &'s Settings,
}

impl<'s> ContainerOutput<'s> {
    fn of(swarm: &'s Swarm, node: NodeId, task: TaskId) -> Option<Self> {
        let of = swarm
            .agent(node)
            .filter(|agent| agent.is_up())?
            .container_of(task)?;
        Some(Self {
            of,
            settings: &swarm.kernel.settings,
        })
    }

    fn lines(&self, from: SimTime, until: SimTime) -> Vec<LogLine> {
        self.of
            .container
            .log_between(self.settings, self.of.spec, from, until)
    }

    fn next(&self, now: SimTime) -> Option<SimTime> {
        self.of.container.next_output(
            self.of.container.known_output(self.settings, self.of.spec),
            now,
        )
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
        // The width of the slot column. A task without a slot has one digit. A service with a TTY
        // needs `--raw`, which prints no names.
        slot_digits: largest_slot.to_string().len(),
    };
    let mut printed = CommandOutput::default();
    match past(swarm, target, &layout, from, context.now, tail) {
        Ok(lines) => lines
            .iter()
            .for_each(|line| printed.push(line.is_error, &line.text)),
        Err(refusal) => return refusal.into(),
    }
    answer(swarm, target, layout, command.follow, printed, || {
        missing(swarm, target)
    })
}

/// The logs of a service or task as the Engine API sends them.
pub(in crate::docker) fn sent(
    swarm: &Swarm,
    target: &str,
    options: &ServiceLogs,
) -> Result<Vec<LogLine>, Refusal> {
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
    past(swarm, target, &layout, from, context.now, tail)
}

/// The output so far: the last `tail` lines of every container.
fn past(
    swarm: &Swarm,
    target: LogTarget,
    layout: &Layout,
    from: SimTime,
    until: SimTime,
    tail: Option<usize>,
) -> Result<Vec<LogLine>, Refusal> {
    let (mut all, mut bytes) = (Vec::new(), 0);
    let mut sources = FlatMap::new();
    for (node, task) in places(&swarm.kernel, target) {
        let Some(output) = ContainerOutput::of(swarm, node, task) else {
            continue;
        };
        let lines = output.lines(from, until);
        let skipped = tail.map_or(0, |tail| lines.len().saturating_sub(tail));
        for line in &lines[skipped..] {
            let text = layout.line(&swarm.kernel, &mut sources, task, line.at, &line.text);
            bytes += text.len();
            all.push(LogLine {
                text: text.into(),
                ..*line
            });
        }
        // Repeated lines are not stored, so no budget has paid for them.
        if bytes > TEXT_BYTES_MAX {
            return Err(Refusal::not_simulated(format!(
                "the logs are over the limit of {} MiB; --tail and --since ask for less",
                TEXT_BYTES_MAX >> 20
            )));
        }
    }
    Ok(all)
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
        let mut follow = Follow {
            target,
            layout,
            since: swarm.kernel.now,
            cursors: FlatMap::new(),
            fresh: String::new(),
        };
        // The lines of this moment are printed already.
        follow.poll(swarm);
        follow.fresh.clear();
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
