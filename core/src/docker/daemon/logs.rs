//! `docker service logs`, with `--follow`.
//!
//! Upstream: docker/cli `cli/command/service/logs.go`, moby `daemon/cluster/services.go`, SwarmKit
//! `manager/logbroker`. Upstream, the lines of tasks arrive in the order in which their nodes
//! answer; here they are sorted by slot. Later output is in order of time. A terminal that follows
//! wakes up when the next line is due or the store has changed, so it costs nothing while nothing
//! is printed.
//!
//! Left out: log drivers, the output of removed containers.

use std::sync::Arc;

use super::wait::Wait;
use super::{Execution, find};
use crate::base::budget::TEXT_BYTES_MAX;
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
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
    Api { timestamps: bool, details: bool },
}

/// A terminal that follows the output of containers.
#[derive(Clone, Debug)]
pub(super) struct Follow {
    target: LogTarget,
    layout: Layout,
    /// When the terminal began to follow.
    since: SimTime,
    cursors: FlatMap<TaskId, LogCursor>,
    /// The output since the last call of `take_fresh`.
    pending_output: String,
}

/// A line that is yet to be printed. Lines are printed in the order of these fields.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct FollowedLine {
    at: SimTime,
    /// The position among the new lines of its task.
    index: usize,
    task: TaskId,
    text: Arc<str>,
}

impl Follow {
    /// Follows the output after the lines of this moment, which are printed already.
    fn from_now(swarm: &Swarm, target: LogTarget, layout: Layout) -> Self {
        let mut follow = Self {
            target,
            layout,
            since: swarm.kernel.now,
            cursors: FlatMap::new(),
            pending_output: String::new(),
        };
        follow.poll(swarm);
        follow.pending_output.clear();
        follow
    }

    /// Returns the output since the last call.
    pub(super) fn take_fresh(&mut self) -> String {
        std::mem::take(&mut self.pending_output)
    }

    /// Prints the lines since the last poll, in order of time. Only an interrupt ends the wait.
    pub(super) fn poll(&mut self, swarm: &Swarm) -> WaitStep {
        let now = swarm.kernel.now;
        self.cursors
            .retain(|&task, _| swarm.kernel.store.task(task).is_some());

        let mut lines = Vec::new();
        let mut next_line_at: Option<SimTime> = None;
        for (node, task) in assigned_tasks(&swarm.kernel, self.target) {
            let Some(output) = ContainerOutput::find(swarm, node, task) else {
                continue;
            };
            let cursor = self
                .cursors
                .entry(task)
                .or_insert(LogCursor::before(self.since));
            let new_lines = cursor.advance(output.lines(cursor.at, now), now);
            for (index, LogLine { at, text, .. }) in new_lines.into_iter().enumerate() {
                lines.push(FollowedLine {
                    at,
                    index,
                    task,
                    text,
                });
            }
            if let Some(due_at) = output.next_line_at(now)
                && next_line_at.is_none_or(|earliest| due_at < earliest)
            {
                next_line_at = Some(due_at);
            }
        }

        self.print_in_order(&swarm.kernel, lines);
        WaitStep::Background(next_line_at)
    }

    fn print_in_order(&mut self, context: &Context, mut lines: Vec<FollowedLine>) {
        lines.order();
        let mut sources = FlatMap::new();
        for FollowedLine { at, task, text, .. } in lines {
            let line = self.layout.line(context, &mut sources, task, at, &text);
            self.pending_output.push_str(&line);
        }
    }
}

impl Layout {
    /// Formats a line that a task has printed. `sources` caches the names of the tasks.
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
            Self::Api {
                timestamps,
                details,
            } => {
                let prefix = if *details {
                    api_details(context, task)
                } else {
                    String::new()
                };
                // The prefix already has the details.
                let adds_details = false;
                print::container_log_line(at, &format!("{prefix}{line}"), *timestamps, adds_details)
            }
        }
    }
}

/// The ids that the Engine API puts before a line of a task if details are asked for.
fn api_details(context: &Context, task: TaskId) -> String {
    let no_resolve = true;
    let [node, service, task] = source(context, task, no_resolve).ids;
    format!(
        "com.docker.swarm.node.id={node},com.docker.swarm.service.id={service},\
         com.docker.swarm.task.id={task} "
    )
}

/// The output of one container.
struct ContainerOutput<'s> {
    view: ContainerOf<'s>,
    settings: &'s Settings,
}

impl<'s> ContainerOutput<'s> {
    /// `None` if the node is down or does not have the container.
    fn find(swarm: &'s Swarm, node: NodeId, task: TaskId) -> Option<Self> {
        let view = swarm
            .agent(node)
            .filter(|agent| agent.is_up())?
            .container_of(task)?;
        Some(Self {
            view,
            settings: &swarm.kernel.settings,
        })
    }

    fn lines(&self, from: SimTime, until: SimTime) -> Vec<LogLine> {
        let ContainerOf {
            container, spec, ..
        } = self.view;
        container.log_between(self.settings, spec, from, until)
    }

    fn next_line_at(&self, now: SimTime) -> Option<SimTime> {
        let container = self.view.container;
        let output = container.known_output(self.settings, self.view.spec);
        container.next_output(output, now)
    }
}

/// The tasks that have the output of a target, with their nodes, in order of slot.
fn assigned_tasks(context: &Context, target: LogTarget) -> Vec<(NodeId, TaskId)> {
    let assignment = |task: &Task| task.node_id.map(|node| (node, task.id));
    match target {
        LogTarget::Service(service) => {
            let mut tasks: Vec<&Task> = context
                .store
                .tasks_of_service(service)
                .map(|task| &**task)
                .collect();
            tasks.order_by_key(|task| (task.slot, task.id));
            tasks.into_iter().filter_map(assignment).collect()
        }
        LogTarget::Task(task) => {
            let task = context.store.task(task);
            task.and_then(|task| assignment(task)).into_iter().collect()
        }
    }
}

/// The names and ids that prefix the lines of a task. With `no_resolve`, ids stand for the names.
fn source(context: &Context, task: TaskId, no_resolve: bool) -> LogSource {
    let task = context.store.task(task);
    let service_id = task.and_then(|task| task.service_id);
    let node_id = task.and_then(|task| task.node_id);
    let node_id_text = node_id.map_or_else(String::new, |id| context.ids.text(id));
    let service_id_text = service_id.map_or_else(String::new, |id| context.ids.text(id));
    let task_id_text = task.map_or_else(String::new, |task| context.ids.text(task.id));

    let service = service_id.and_then(|id| context.store.service(id));
    let node = node_id.and_then(|id| context.store.node(id));
    let name_or_id = |name: Option<&str>, id: &String| match name {
        Some(name) if !no_resolve => name.to_owned(),
        _ => id.clone(),
    };
    LogSource {
        service: name_or_id(service.map(|service| service.name()), &service_id_text),
        slot: task.map_or(0, |task| task.slot),
        node: name_or_id(node.map(|node| node.hostname()), &node_id_text),
        ids: [node_id_text, service_id_text, task_id_text],
    }
}

/// What the client finds out about a service or task before it asks for the logs.
struct InspectedLogTarget {
    target: LogTarget,
    is_tty: bool,
    largest_slot: u64,
}

/// Finds the service with a name or id, or else the task.
fn inspect_target(context: &Context, name: &str) -> Result<InspectedLogTarget, CommandOutput> {
    match find::service(context, name) {
        Ok(service) => {
            return Ok(InspectedLogTarget {
                target: LogTarget::Service(service.id),
                is_tty: service.spec.task.container.runtime.tty,
                largest_slot: match service.spec.mode {
                    ServiceMode::Replicated { replicas } => replicas,
                    _ => 1,
                },
            });
        }
        Err(refusal) if refusal.is_not_found() => {}
        Err(refusal) => return Err(refusal.into()),
    }

    match find::task(context, name) {
        Ok(task) => Ok(InspectedLogTarget {
            target: LogTarget::Task(task.id),
            is_tty: task.spec.container.runtime.tty,
            largest_slot: task.slot,
        }),
        Err(refusal) if refusal.is_not_found() => Err(CommandOutput::refused(format!(
            "no such task or service: {name}"
        ))),
        Err(refusal) => Err(refusal.into()),
    }
}

/// `docker service logs`
pub(super) fn service_logs(
    swarm: &Swarm,
    command: &ServiceLogs,
) -> Result<Execution, CommandOutput> {
    let context = &swarm.kernel;
    let InspectedLogTarget {
        target,
        is_tty,
        largest_slot,
    } = inspect_target(context, &command.target)?;
    if is_tty && !command.raw {
        return Err(CommandOutput::refused(
            "tty service logs only supported with --raw",
        ));
    }

    let layout = Layout::Service {
        options: Box::new(command.clone()),
        // The client pads the names of tasks to the width of the largest slot number.
        slot_digits: largest_slot.to_string().len(),
    };
    let mut printed = CommandOutput::default();
    for line in past_lines(swarm, target, &layout, command)? {
        printed.push(line.is_error, &line.text);
    }

    if command.follow {
        let follow = Follow::from_now(swarm, target, layout);
        return Ok(Execution::Waits(printed, vec![Wait::logs(follow)]));
    }

    if let Some(reasons) = missing_log_reasons(swarm, target) {
        // Both the error that the daemon sends and the message of the client end with a line feed.
        let warning = format!(
            "error from daemon in stream: Error grabbing logs: rpc error: code = Unknown desc = \
             warning: incomplete log stream. some logs could not be retrieved for the following \
             reasons: {reasons}\n\n"
        );
        printed.push(true, &warning);
        printed.exit_code = 1;
    }
    Ok(printed.into())
}

/// The logs of a service or task as the Engine API sends them.
pub(in crate::docker) fn api_lines(
    swarm: &Swarm,
    target: &str,
    options: &ServiceLogs,
) -> Result<Vec<LogLine>, Refusal> {
    let context = &swarm.kernel;
    let target = match find::service(context, target) {
        Ok(service) => LogTarget::Service(service.id),
        Err(_) => LogTarget::Task(find::task(context, target)?.id),
    };
    let layout = Layout::Api {
        timestamps: options.timestamps,
        details: options.details,
    };
    past_lines(swarm, target, &layout, options)
}

/// The output so far of every container, as far as `--since` and `--tail` ask for it.
fn past_lines(
    swarm: &Swarm,
    target: LogTarget,
    layout: &Layout,
    options: &ServiceLogs,
) -> Result<Vec<LogLine>, Refusal> {
    let now = swarm.kernel.now;
    let from = parse_time_flag("since", &options.since, now)?.unwrap_or(SimTime::ZERO);
    let tail = parse_tail(&options.tail)?;

    let mut formatted = Vec::new();
    let mut total_bytes = 0;
    let mut sources = FlatMap::new();
    for (node, task) in assigned_tasks(&swarm.kernel, target) {
        let Some(output) = ContainerOutput::find(swarm, node, task) else {
            continue;
        };
        let lines = output.lines(from, now);
        let skipped = tail.map_or(0, |tail| lines.len().saturating_sub(tail));
        for line in &lines[skipped..] {
            let text = layout.line(&swarm.kernel, &mut sources, task, line.at, &line.text);
            total_bytes += text.len();
            formatted.push(LogLine {
                text: text.into(),
                ..*line
            });
        }

        // Periodic output is generated on demand, so nothing else limits its size.
        if total_bytes > TEXT_BYTES_MAX {
            return Err(Refusal::not_simulated(format!(
                "the logs are over the limit of {} MiB; --tail and --since ask for less",
                TEXT_BYTES_MAX >> 20
            )));
        }
    }
    Ok(formatted)
}

/// The reasons why some logs are missing (SwarmKit `manager/logbroker/subscription.go`).
fn missing_log_reasons(swarm: &Swarm, target: LogTarget) -> Option<String> {
    let store = &swarm.kernel.store;
    let tasks: Vec<&Task> = match target {
        LogTarget::Service(service) => store
            .tasks_of_service(service)
            .map(|task| &**task)
            .collect(),
        LogTarget::Task(task) => store.task(task).map(|task| &**task).into_iter().collect(),
    };
    let nodes: FlatSet<NodeId> = tasks.iter().filter_map(|task| task.node_id).collect();

    let mut reasons = Vec::new();
    for node in nodes {
        let is_down = store
            .node(node)
            .is_none_or(|node| node.status.state == NodeState::Down);
        if is_down || !swarm.is_up(node) {
            let id = swarm.kernel.ids.text(node);
            reasons.push(format!("node {id} is not available"));
        }
    }
    for task in tasks.iter().filter(|task| task.node_id.is_none()) {
        let id = swarm.kernel.ids.text(task.id);
        reasons.push(format!("task {id} has not been scheduled"));
    }
    (!reasons.is_empty()).then(|| reasons.join(", "))
}

/// Parses the time in a flag such as `--since`.
pub(super) fn parse_time_flag(
    flag: &str,
    text: &str,
    now: SimTime,
) -> Result<Option<SimTime>, Refusal> {
    if text.is_empty() {
        return Ok(None);
    }
    parse_moment(text, now)
        .map(Some)
        .map_err(|error| Refusal::by_client(format!("invalid value for {flag:?}: {error}")))
}

/// Parses `--tail`. `None` means all lines.
fn parse_tail(text: &str) -> Result<Option<usize>, Refusal> {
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
