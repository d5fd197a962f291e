//! Agents: run the tasks assigned to a node.
//!
//! Upstream: `agent/worker.go`, and Docker's executor. `task_manager` moves a task through its
//! states, `controller` does the engine's work, `container` holds the state of a container, `pull`
//! gets images, and `timing` says how long operations take. `main_process` says what a command line
//! starts. `preview` and `health` compute ahead what depends on nothing; the rest is left to
//! `docker::daemon::runner`. `standalone` holds the containers without a service, and
//! `instant_exit` the race of a process that ends as it starts. `inventory` knows the images and
//! programs of a closed lesson, and `networks` what the engine has joined. `memory` says what a
//! process uses, and `hidden_cause` what the error of a task leaves out. `engine_stop` decides
//! which containers a stopped engine leaves behind.

mod certain_end;
mod command_line;
mod container;
pub(crate) mod container_events;
mod controller;
mod engine_stop;
mod health;
mod hidden_cause;
mod instant_exit;
mod inventory;
mod log;
mod main_process;
mod memory;
mod networks;
mod pause;
mod port;
mod preview;
mod pull;
mod standalone;
mod task_manager;
#[cfg(test)]
mod tests;
mod timing;
mod touched;
mod volume;

pub(crate) use certain_end::{exits_everywhere, lacks_image_everywhere, may_complete};
pub(crate) use command_line::ContainerArgv;
use container::ContainerProgram;
use container::StopRequest;
pub use container::{Container, container_id};
pub(crate) use container::{HealthState, KILLED, Reception, UNSEEN, hostname_of};
pub(crate) use container_events::{ContainerEvent, RemovedContainers};
pub(crate) use health::{EarlyStop, early_stop, health_command, health_config};
pub(crate) use hidden_cause::HiddenCause;
pub(crate) use inventory::{check_installed, is_installed};
pub(crate) use log::LogCursor;
pub use log::LogLine;
pub(crate) use main_process::{
    ForeignProgram, check_program, first_shell, has_declared_port, has_input, is_base_image,
    is_well_known, missing_program, note_image_program, script_of,
};
pub(crate) use memory::{MemoryDemand, MemoryUse, memory_limit_bytes};
pub(crate) use port::Listening;

pub(crate) use pull::{
    DENIED, PullError, connection_error, find as find_image, note_use, origin_of, pull, resolve,
    use_image,
};
pub(crate) use signal::{KILL, TERM, signal_number};

pub(crate) use standalone::{Phase, Standalone, Standalones};
use timing::boot_ns;
pub(crate) use touched::TouchedContainers;
pub(crate) use volume::{LOCAL, adopt_volumes, check_path, stays_on_node};

use crate::base::collections::{BTreeMap, BTreeSet, CollectTree as _, Outlined};
pub(crate) use crate::state::engine::BoundPort;
use crate::state::engine::{StatusReport, signal};
pub(crate) use crate::state::registry::familiar;

use std::sync::Arc;

use networks::StalledJoins;
use task_manager::TaskManager;

use crate::base::ids::{NodeId, ServiceId, TaskId};
use crate::base::kernel::Timer;
use crate::base::time::SimTime;
use crate::state::context::{Context, Event};
use crate::state::model::{
    ContainerStatus, NodeDescription, NodeState, PortConfig, Task, TaskSpec, TaskState,
};

/// The agent of a node, with the engine and machine that it runs on.
#[derive(Clone, Debug, Default)]
pub struct Agent {
    /// Boxed: the nodes of a tree that is filled in order are half empty.
    tasks: BTreeMap<TaskId, Box<TaskManager>>,
    power: Power,
    /// The timer of a running boot.
    boot: Option<Timer>,
    /// How the engine ended, if it ended while the machine stayed on and has not restarted.
    engine_end: Option<EngineEnd>,
    /// How long the containers took to exit when the engine was last stopped.
    last_stop_ns: u64,
    removed: RemovedContainers,
    stalled_joins: StalledJoins,
}

/// The agents of all nodes.
#[derive(Clone, Debug, Default)]
pub(crate) struct Agents {
    /// Shared, so that a fork only copies the agents that it changes.
    by_node: Vec<Arc<Agent>>,
    /// The containers that no agent manages.
    pub(crate) standalones: Standalones,
    /// The containers that may have changed.
    pub(crate) touched: TouchedContainers,
    /// The containers that may have changed since expectations last looked, which they do at other
    /// times than the readers of `touched`. None until their first look.
    unjudged: Option<TouchedContainers>,
    /// The agents that may have changed one task's container, or any, since the cause log last
    /// looked. None if it does not follow containers.
    pub(crate) unlogged: Option<Vec<(NodeId, Option<TaskId>)>>,
    /// The changes that the ledger of memory has not seen, in the form of `unlogged`. None if no
    /// image states its memory.
    pub(crate) unweighed: Option<Vec<(NodeId, Option<TaskId>)>>,
}

impl Agents {
    /// The agent of a node, if it has ever been used.
    pub(crate) fn get(&self, node: NodeId) -> Option<&Agent> {
        self.by_node.get(node.index()).map(|it| &**it)
    }

    /// The agent of a node; created if necessary.
    pub(crate) fn get_mut(&mut self, node: NodeId) -> &mut Agent {
        self.touched.add_node(node);
        if let Some(unjudged) = &mut self.unjudged {
            unjudged.add_node(node);
        }
        self.note_change(node, None);
        self.get_or_create(node)
    }

    /// Like [`Self::get_mut`], for a change that concerns only the container of one task.
    pub(crate) fn get_mut_for(&mut self, node: NodeId, task: TaskId) -> &mut Agent {
        self.touched.add_task(task);
        if let Some(unjudged) = &mut self.unjudged {
            unjudged.add_task(task);
        }
        self.note_change(node, Some(task));
        self.get_or_create(node)
    }

    fn note_change(&mut self, node: NodeId, task: Option<TaskId>) {
        if let Some(unlogged) = &mut self.unlogged {
            unlogged.push((node, task));
        }
        if let Some(unweighed) = &mut self.unweighed {
            unweighed.push((node, task));
        }
    }

    /// The containers that may have changed since the last call. The first call only starts the
    /// list.
    pub(crate) fn take_unjudged(&mut self) -> TouchedContainers {
        std::mem::take(self.unjudged.get_or_insert_default())
    }

    fn get_or_create(&mut self, node: NodeId) -> &mut Agent {
        let index = node.index();
        if index >= self.by_node.len() {
            self.by_node.resize_with(index + 1, Arc::default);
        }
        Arc::make_mut(&mut self.by_node[index])
    }

    /// Whether the machine of a node is powered on; its engine may be stopped.
    pub(crate) fn has_power(&self, node: NodeId) -> bool {
        self.get(node).is_none_or(Agent::has_power)
    }
}

/// The power state of a machine.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Power {
    #[default]
    On,
    Booting,
    Off,
    /// The machine is on, but its engine is not running.
    WithoutEngine,
    /// The machine is on, but no longer part of the swarm as this node.
    Left,
}

/// How an engine ends while its machine stays on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum EngineEnd {
    /// Killed: its containers keep running.
    Killed,
    /// Shut down: it stops its containers.
    Stopped,
}

/// The state of an engine, as it matters to its containers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum EngineState {
    #[default]
    Runs,
    Killed,
    Stopped,
    /// The machine is off or booting.
    Off,
}

/// A container, with what its node knows about the task.
#[derive(Clone, Copy, Debug)]
pub struct ContainerOf<'a> {
    /// The task.
    pub task: TaskId,
    /// The task's service.
    pub service: Option<ServiceId>,
    /// The name of the service when the task was assigned.
    pub service_name: &'a str,
    /// The task's slot; 0 for tasks of global services.
    pub slot: u64,
    /// The task's spec.
    pub spec: &'a TaskSpec,
    /// The task's published ports.
    pub ports: &'a [PortConfig],
    /// The container.
    pub container: &'a Container,
    /// The container's further state, if no task manages it.
    pub(crate) standalone: Option<&'a Standalone>,
}

impl ContainerOf<'_> {
    /// The PID of its process; 0 if none is running.
    pub(crate) fn pid_at(&self, now: SimTime) -> u32 {
        self.container.pid_at(self.task, now)
    }
}

impl Agent {
    /// Handles a new or changed assignment.
    pub(crate) fn assign(
        &mut self,
        context: &mut Context,
        node: NodeId,
        task: &Task,
    ) -> Vec<StatusReport> {
        let mut reports = Vec::new();
        let manager = self.tasks.entry(task.id).or_insert_with(|| {
            context
                .endpoints
                .hold(&context.store, context.queue.lane(), node, task);
            Box::new(TaskManager::new(context, node, task))
        });
        self.stalled_joins
            .delay(context, task, &mut manager.controller);
        manager.assign(context, task.desired_state, &mut reports);

        if task.desired_state >= TaskState::Shutdown && !context.settings.images.is_empty() {
            let name = familiar(task.spec.container.origin());
            self.cancel_pulls(context, |image| {
                image == name && !self.tasks.values().any(|it| it.needs_image(image))
            });
        }
        reports
    }

    /// Takes over a task that was running, or had run to completion, before the simulation began.
    /// Returns the status of its container.
    pub(crate) fn adopt(
        &mut self,
        context: &mut Context,
        node: NodeId,
        task: &Task,
    ) -> Option<ContainerStatus> {
        context
            .endpoints
            .hold(&context.store, context.queue.lane(), node, task);
        let manager = TaskManager::adopt(context, node, task);
        let status = manager.status.container.clone();
        self.tasks.insert(task.id, Box::new(manager));
        status
    }

    /// Cancels the pulls of the images whose names `should_cancel` selects.
    fn cancel_pulls(&self, context: &mut Context, should_cancel: impl Fn(&str) -> bool) {
        let Some(manager) = self.tasks.values().next() else {
            return;
        };
        let host = &manager.controller.machine.hostname;
        let now = context.now;

        if !context.images.of(host, now).pulls.is_empty() {
            let pulls = &mut context.images.of_mut(host, now).pulls;
            pulls.retain(|(_, image)| !should_cancel(&image.content.origin));
        }
    }

    /// Drops a task that was deleted from the store, and removes its container.
    pub(crate) fn withdraw(&mut self, context: &mut Context, task: TaskId) {
        if let Some(manager) = self.tasks.remove(&task) {
            self.removed.add(context.now, manager.remove(context));
        }
    }

    /// Drops all tasks that are not listed. The first assignment set of a session is complete.
    pub(crate) fn keep_only(&mut self, context: &mut Context, tasks: &[Arc<Task>]) {
        let kept: BTreeSet<TaskId> = tasks.iter().map(|task| task.id).collect_tree();
        let gone = self.tasks.keys().filter(|id| !kept.contains(id));
        for task in gone.copied().collect::<Vec<_>>() {
            self.withdraw(context, task);
        }
    }

    /// Handles the end of an operation or a change of a container.
    pub(crate) fn on_step(&mut self, context: &mut Context, task: TaskId) -> Vec<StatusReport> {
        let mut reports = Vec::new();
        match self.tasks.get_mut(&task) {
            Some(manager) if manager.binds_ports() => {
                let busy_ports = self.bound_ports(context.now);
                if let Some(manager) = self.tasks.get_mut(&task) {
                    manager.on_step(context, &busy_ports, &mut reports);
                }
            }
            Some(manager) => manager.on_step(context, &[], &mut reports),
            None => {}
        }
        reports
    }

    /// The status of all tasks, which an agent reports at the start of a session.
    pub(crate) fn report_all(&self, node: NodeId) -> Vec<StatusReport> {
        self.tasks
            .iter()
            .map(|(&task, manager)| StatusReport {
                node,
                task,
                status: manager.status.clone(),
            })
            .collect()
    }

    /// The agent's tasks with their current states.
    pub fn tasks(&self) -> impl Iterator<Item = (TaskId, TaskState)> {
        self.tasks
            .iter()
            .map(|(&id, manager)| (id, manager.status.state))
    }

    /// The container of a task, unless it was removed.
    pub fn container(&self, task: TaskId) -> Option<&Container> {
        let container = self.tasks.get(&task)?.controller.container.as_ref();
        container.filter(|container| !container.is_removed)
    }

    /// The hostname of the machine on which the agent runs a task.
    pub(crate) fn host_of(&self, task: TaskId) -> Option<&str> {
        Some(&self.machine_of(task)?.hostname)
    }

    /// The machine on which the agent runs a task.
    pub(crate) fn machine_of(&self, task: TaskId) -> Option<&NodeDescription> {
        Some(&self.tasks.get(&task)?.controller.machine)
    }

    /// Returns why a task has failed, if its error does not say that.
    pub(crate) fn hidden_cause(&self, task: TaskId, now: SimTime) -> Option<HiddenCause> {
        self.tasks.get(&task)?.controller.hidden_cause(now)
    }

    /// Whether the agent has a task whose container runs, or may still start.
    pub(crate) fn is_at_work_on(&self, task: TaskId, now: SimTime) -> bool {
        let container = self.container(task);
        if container.is_some_and(|it| it.exit_code_at(now).is_some()) {
            return false;
        }
        self.tasks
            .get(&task)
            .is_some_and(|manager| manager.status.state <= TaskState::Running)
    }

    /// All containers, in task order.
    pub fn containers(&self) -> impl Iterator<Item = ContainerOf<'_>> {
        let tasks = self.tasks.values();
        Outlined(tasks.filter_map(|manager| manager.controller.container_of()))
    }

    /// The containers of deleted tasks that are still being removed.
    pub(crate) fn lingering(&self, now: SimTime) -> impl Iterator<Item = ContainerOf<'_>> {
        self.removed.lingering(now)
    }

    /// Notes that a command restarts the container of a task.
    pub(crate) fn note_restart(&mut self, task: TaskId) {
        if let Some(manager) = self.tasks.get_mut(&task) {
            manager.controller.is_restarted = true;
        }
    }

    /// The most recently removed containers, with the time.
    pub fn removed_containers(&self) -> impl Iterator<Item = (SimTime, ContainerOf<'_>)> {
        self.removed.iter()
    }

    /// The ports of the machine that the containers of tasks hold.
    pub(crate) fn bound_ports(&self, now: SimTime) -> Vec<BoundPort> {
        self.tasks
            .values()
            .flat_map(|manager| manager.controller.bound_ports(now))
            .collect()
    }

    /// Whether the engine is running.
    pub fn is_up(&self) -> bool {
        self.power == Power::On
    }

    /// Whether the machine is powered on; its engine may be stopped.
    pub fn has_power(&self) -> bool {
        match self.power {
            Power::On | Power::WithoutEngine | Power::Left => true,
            Power::Booting => self.engine_end.is_some(),
            Power::Off => false,
        }
    }

    /// Whether its machine or its engine is starting.
    pub(crate) fn is_booting(&self) -> bool {
        self.power == Power::Booting
    }

    pub(crate) fn engine_state(&self) -> EngineState {
        match (self.power, self.engine_end) {
            (Power::On | Power::Left, _) => EngineState::Runs,
            (_, Some(EngineEnd::Killed)) => EngineState::Killed,
            (_, Some(EngineEnd::Stopped)) => EngineState::Stopped,
            (_, None) => EngineState::Off,
        }
    }

    /// When the last of its containers exits, as far as that is known.
    fn idle_at(&self, now: SimTime) -> SimTime {
        let ends = self.containers().filter_map(|it| it.container.end);
        ends.map(|(at, _)| at).fold(now, SimTime::max)
    }

    /// Ends the engine while the machine stays on. False if it is not running.
    pub(crate) fn end_engine(
        &mut self,
        context: &mut Context,
        node: NodeId,
        how: EngineEnd,
    ) -> bool {
        if !self.is_up() {
            return false;
        }

        self.power = Power::WithoutEngine;
        self.engine_end = Some(how);
        self.cancel_pulls(context, |_| true);
        for manager in self.tasks.values_mut() {
            manager.end_engine(context, how);
        }

        let now = context.now;
        match how {
            EngineEnd::Killed => context.absences.fall_silent(node, now),
            EngineEnd::Stopped => {
                let idle_at = self.idle_at(now);
                self.last_stop_ns = idle_at.since(now);
                context.absences.leave(node, now, Some(idle_at));
            }
        }
        true
    }

    /// Powers the machine off. Returns whether its engine was running; none if the machine was
    /// already off.
    pub(crate) fn crash(&mut self, context: &mut Context) -> Option<bool> {
        if matches!(self.power, Power::Off | Power::Left) {
            return None;
        }

        let was_up = self.is_up();
        self.power = Power::Off;
        if self.engine_end.take() == Some(EngineEnd::Stopped) {
            self.finish_engine_stop(context);
        }
        if let Some(boot) = self.boot.take() {
            context.queue.cancel(boot);
        }

        self.cancel_pulls(context, |_| true);
        for manager in self.tasks.values_mut() {
            manager.crash(context);
        }
        Some(was_up)
    }

    /// Leaves the swarm and removes all containers. Returns whether the engine was running.
    pub(crate) fn leave(&mut self, context: &mut Context) -> bool {
        let was_up = self.is_up();
        self.power = Power::Left;
        if let Some(boot) = self.boot.take() {
            context.queue.cancel(boot);
        }
        self.drop_all(context);
        was_up
    }

    /// Lets a machine that has left or is off be this node with a stopped engine.
    pub(crate) fn come_back(&mut self) {
        if matches!(self.power, Power::Left | Power::Off) {
            self.power = Power::WithoutEngine;
        }
    }

    /// Drops all tasks after an orderly shutdown of the engine. Final states that were not reported
    /// are lost: when the tasks are assigned again, the agent finds no containers for them.
    fn forget_all(&mut self, context: &mut Context) {
        for mut manager in std::mem::take(&mut self.tasks).into_values() {
            manager.cancel_operation(&mut context.queue);
            manager.controller.release_endpoint(context);
        }
    }

    /// The first task that ended while the node was cut off. Reports are sent one at a time, and
    /// the one that was sent outlives the engine: it arrives with the network, unless the session
    /// has expired.
    fn take_report_in_flight(
        &mut self,
        context: &mut Context,
    ) -> Option<(TaskId, Box<TaskManager>)> {
        let store = &context.store;
        let unreported = self.tasks.iter().filter(|(id, manager)| {
            manager.status.state > TaskState::Running
                && store
                    .task(**id)
                    .is_some_and(|task| task.status.state <= TaskState::Running)
                && store
                    .node(manager.controller.node)
                    .is_some_and(|node| node.status.state == NodeState::Ready)
        });
        let (&id, _) = unreported.min_by_key(|(_, manager)| manager.status.timestamp)?;

        let mut manager = self.tasks.remove(&id)?;
        manager.controller.release_endpoint(context);
        manager.controller.container = None;
        Some((id, manager))
    }

    /// Drops all tasks and removes their containers.
    pub(crate) fn drop_all(&mut self, context: &mut Context) {
        for manager in std::mem::take(&mut self.tasks).into_values() {
            self.removed.add(context.now, manager.remove(context));
        }
    }

    /// Starts to boot the machine or its engine. False if neither had stopped.
    pub(crate) fn recover(&mut self, context: &mut Context, node: NodeId) -> bool {
        if !matches!(self.power, Power::Off | Power::WithoutEngine) {
            return false;
        }
        self.power = Power::Booting;
        let delay_ns = boot_ns(context, node);
        self.boot = Some(context.after(delay_ns, Event::NodeBooted { node }));
        true
    }

    /// Marks the engine as running, without resuming any tasks.
    pub(crate) fn power_on(&mut self) {
        self.power = Power::On;
        self.boot = None;
        self.stalled_joins = StalledJoins::default();
    }

    /// Resumes the known tasks after the engine has started. Their status is reported in the next
    /// session.
    pub(crate) fn on_booted(&mut self, context: &mut Context) {
        self.power_on();
        match self.engine_end.take() {
            Some(EngineEnd::Stopped) => {
                let unreported = self.take_report_in_flight(context);
                self.keep_only_leftovers(context);
                self.resume_tasks(context);
                self.tasks.extend(unreported);
            }
            // The engine no longer controls the containers that survived it, and ends them.
            Some(EngineEnd::Killed) => {
                for manager in self.tasks.values_mut() {
                    manager.crash(context);
                }
                self.resume_tasks(context);
            }
            None => self.resume_tasks(context),
        }
    }

    fn resume_tasks(&mut self, context: &mut Context) {
        for manager in self.tasks.values_mut() {
            manager.proceed(context, &mut Vec::new());
        }
    }

    /// Sends a stop signal to a task's container (SIGTERM if empty), followed by SIGKILL after a
    /// grace period, if there is one. Returns when it will exit, if known.
    pub(crate) fn stop(
        &mut self,
        context: &mut Context,
        task: TaskId,
        signal: &str,
        grace_ns: Option<u64>,
    ) -> Option<SimTime> {
        let request = StopRequest { signal, grace_ns };
        self.tasks.get_mut(&task)?.stop(context, &request)
    }

    /// Kills the process of a task's container after a delay. Returns when it will have exited.
    pub(crate) fn kill_after(
        &mut self,
        context: &mut Context,
        task: TaskId,
        grace_ns: u64,
    ) -> Option<SimTime> {
        self.tasks.get_mut(&task)?.kill_after(context, grace_ns)
    }

    /// Changes the container of a task at the current time.
    pub(crate) fn change_container(
        &mut self,
        context: &mut Context,
        task: TaskId,
        change: fn(&mut Container, SimTime),
    ) {
        if let Some(manager) = self.tasks.get_mut(&task)
            && let Some(container) = &mut manager.controller.container
        {
            change(container, context.now);
            manager.watch_anew(context);
        }
    }

    /// The container of a task with what the node knows about the task, unless it was removed.
    pub(crate) fn container_of(&self, task: TaskId) -> Option<ContainerOf<'_>> {
        self.tasks.get(&task)?.controller.container_of()
    }

    /// The container of a task, for what runs in it. Call [`Self::notice`] after changing its end
    /// or health.
    pub(crate) fn container_mut(&mut self, task: TaskId) -> Option<&mut Container> {
        self.tasks.get_mut(&task)?.controller.container.as_mut()
    }

    /// Notes that the process of a task works on a request until a time. If it finishes its
    /// requests on SIGTERM, it does not exit before. Returns whether that has changed its exit.
    pub(crate) fn note_request(
        &mut self,
        context: &mut Context,
        task: TaskId,
        now: SimTime,
        done_at: SimTime,
    ) -> bool {
        let Some(manager) = self.tasks.get_mut(&task) else {
            return false;
        };

        let controller = &mut manager.controller;
        let container = controller.container.as_mut();
        let end = container.and_then(|it| it.note_request(done_at));
        if let Some(end) = end {
            context.absences.delay_leave(controller.node, now, end);
        }
        end.is_some()
    }

    /// Makes the health check of a task fail from now on. False if it has none, or does not pass it
    /// now.
    pub(crate) fn make_unhealthy(&mut self, context: &mut Context, task: TaskId) -> bool {
        let Some(manager) = self.tasks.get_mut(&task) else {
            return false;
        };

        let controller = &mut manager.controller;
        let container = controller.container.as_mut();
        let is_forced_unhealthy = container
            .is_some_and(|it| it.make_unhealthy(&context.settings, &controller.spec, context.now));
        if is_forced_unhealthy {
            manager.watch_anew(context);
        }
        is_forced_unhealthy
    }

    /// Lets the agent look at the container of a task.
    pub(crate) fn notice(&mut self, context: &mut Context, task: TaskId) {
        if let Some(manager) = self.tasks.get_mut(&task) {
            manager.notice(context);
        }
    }

    /// Removes the container of a task. Its process must have exited, or never have started.
    pub(crate) fn remove_container(&mut self, context: &mut Context, task: TaskId) {
        let Some(manager) = self.tasks.get_mut(&task) else {
            return;
        };
        let controller = &mut manager.controller;
        controller.release_endpoint(context);
        self.removed.add(context.now, controller.clone());
        if let Some(container) = &mut controller.container {
            container.is_removed = true;
        }
    }

    /// Ends the process of a task's container, because memory has run out.
    pub(crate) fn kill_for_memory(
        &mut self,
        context: &mut Context,
        task: TaskId,
        cause: HiddenCause,
    ) {
        if let Some(manager) = self.tasks.get_mut(&task)
            && let Some(container) = &mut manager.controller.container
        {
            container.kill_for_memory(context.now, cause);
            manager.controller.notify_runner(context);
            manager.notice(context);
        }
    }

    /// Kills the process of a task's container. False if there is none.
    pub(crate) fn kill(&mut self, context: &mut Context, task: TaskId) -> bool {
        let manager = self.tasks.get_mut(&task);
        manager.is_some_and(|manager| manager.kill(context))
    }
}
