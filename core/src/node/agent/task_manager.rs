//! The task manager: moves a task through its states, one operation at a time.
//!
//! Upstream: `agent/task.go`, `agent/exec/controller.go`. A change of the desired state cancels the
//! current operation; the agent continues after a second.
//!
//! Not modelled: the leftover timer of an interrupted pause, which upstream does not cancel. A node
//! without an address in one of the task's networks checks again only once, at the end of the
//! timeout, instead of ten times a second.

use std::ops::ControlFlow;

use super::EngineEnd;
use super::container::{Container, KILLED, StopRequest};
use super::controller::Controller;
use super::instant_exit::ExitRace;
use crate::base::ids::NodeId;
use crate::base::kernel::{EventQueue, Timer};
use crate::base::time::{SECOND, SimTime};
use crate::state::context::{Context, Event};
use crate::state::engine::{BoundPort, StatusReport};
use crate::state::model::{ContainerStatus, Task, TaskState, TaskStatus, Text};
use crate::state::registry::familiar;

/// Delay after a cancelled operation.
const RETRY_PAUSE_NS: u64 = SECOND;
/// How long a task waits for its node to get an address in the task's networks.
const ADDRESS_WAIT_NS: u64 = 30 * SECOND;

/// The agent's state of a task.
#[derive(Clone, Debug)]
pub(super) struct TaskManager {
    desired_state: TaskState,
    pub(super) status: TaskStatus,
    operation: Option<TaskOperation>,
    /// The end of the operation, or the next change of the container.
    timer: Option<Timer>,
    exit_race: ExitRace,
    pub(super) controller: Controller,
}

/// The current operation for a task.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum TaskOperation {
    /// Waiting for the node to get an address in a network of the task.
    AwaitAddress,
    /// Waiting for the engine to join the task's networks, which comes before the pull.
    AwaitNetworks,
    /// Pulling the image and creating the container.
    Prepare,
    /// Starting the container.
    Start,
    /// As `Start`, for a process that was already started; its health check is ignored.
    StartAgain,
    /// The process is running; waiting for its health check to pass.
    AwaitHealth,
    /// The container is running.
    Wait,
    /// Stopping the container.
    Shutdown,
    /// The delay after a cancelled operation.
    Pause,
}

impl TaskOperation {
    /// Whether the operation waits for the container to exit or to change its health.
    const fn watches_container(self) -> bool {
        matches!(self, Self::AwaitHealth | Self::Wait)
    }
}

/// Whether an operation that watches the container goes on.
#[derive(Clone, Copy, PartialEq, Eq)]
enum WatchState {
    Waiting,
    /// The task has reached another state, or has no container to watch.
    Over,
}

impl TaskManager {
    pub(super) fn new(context: &Context, node: NodeId, task: &Task) -> Self {
        Self {
            desired_state: task.desired_state,
            status: task.status.clone(),
            operation: None,
            timer: None,
            exit_race: ExitRace::None,
            controller: Controller::new(context, node, task),
        }
    }

    /// Takes over a task that was running, or had run to completion, before the simulation began.
    pub(super) fn adopt(context: &mut Context, node: NodeId, task: &Task) -> Self {
        let mut manager = Self::new(context, node, task);
        manager.controller.adopt(context, task);
        manager.status.container = manager.controller.status(context.now);
        if task.status.state == TaskState::Running {
            manager.watch(context, TaskOperation::Wait, &mut Vec::new());
        }
        manager
    }

    /// Handles a new or changed assignment.
    pub(super) fn assign(
        &mut self,
        context: &mut Context,
        desired_state: TaskState,
        reports: &mut Vec<StatusReport>,
    ) {
        // The desired state never moves backwards.
        let has_changed = desired_state > self.desired_state;
        self.desired_state = self.desired_state.max(desired_state);

        if has_changed {
            self.report_if_restarted(reports);
        }

        match self.operation {
            // Stopping and starting a container are never interrupted.
            Some(TaskOperation::Shutdown | TaskOperation::Start | TaskOperation::StartAgain) => {}
            Some(TaskOperation::Pause) | None => {
                self.cancel_operation(&mut context.queue);
                self.proceed(context, reports);
            }
            // The same assignment again lets the operation go on.
            Some(_) if !has_changed => {}
            // A new desired state cancels any other operation.
            Some(operation) => {
                if operation == TaskOperation::Wait {
                    self.report_cancelled_wait(context, reports);
                }
                self.pause(context);
            }
        }
    }

    /// Reports that `docker restart` has reset the container's exit code, if it has. The agent
    /// inspects the container at each change of the desired state, even if the task has ended.
    fn report_if_restarted(&mut self, reports: &mut Vec<StatusReport>) {
        if self.controller.is_restarted
            && let Some(status) = &mut self.status.container
        {
            status.exit_code = 0;
            self.report(reports);
        }
    }

    /// Whether the task still needs to pull an image.
    pub(super) fn needs_image(&self, name: &str) -> bool {
        self.status.state <= TaskState::Preparing
            && self.desired_state < TaskState::Shutdown
            && familiar(self.controller.spec.container.origin()) == name
    }

    /// Whether its next step binds ports of the machine.
    pub(super) fn binds_ports(&self) -> bool {
        self.operation == Some(TaskOperation::Start) && self.controller.has_host_ports()
    }

    /// Cancels the current operation.
    pub(super) fn cancel_operation(&mut self, queue: &mut EventQueue<Event>) {
        self.operation = None;
        if let Some(timer) = self.timer.take() {
            queue.cancel(timer);
        }
    }

    /// Drops the task and removes its container.
    pub(super) fn remove(mut self, context: &mut Context) -> Controller {
        self.cancel_operation(&mut context.queue);
        self.controller.release_endpoint(context);
        self.controller.remove(context.now);
        self.controller.notify_runner(context);
        self.controller
    }

    /// Reports a cancelled wait for the container. As upstream, it has the exit code -1.
    fn report_cancelled_wait(&mut self, context: &Context, reports: &mut Vec<StatusReport>) {
        self.status.timestamp = context.now;
        self.status.container = Some(ContainerStatus {
            exit_code: -1,
            ..ContainerStatus::default()
        });
        self.report(reports);
    }

    /// Handles the end of an operation or a change of the container. `busy` are the ports of the
    /// machine that other tasks hold.
    pub(super) fn on_step(
        &mut self,
        context: &mut Context,
        busy: &[BoundPort],
        reports: &mut Vec<StatusReport>,
    ) {
        self.timer = None;
        if self.finish_operation(context, busy, reports).is_break() {
            return;
        }

        self.proceed(context, reports);
        if self.status.state > TaskState::Running {
            self.controller.notify_runner(context);
        }
    }

    /// Applies the result of the current operation. Continues if [`Self::proceed`] has to choose
    /// the next one.
    fn finish_operation(
        &mut self,
        context: &mut Context,
        busy: &[BoundPort],
        reports: &mut Vec<StatusReport>,
    ) -> ControlFlow<()> {
        match self.operation.take() {
            Some(TaskOperation::AwaitAddress) if !self.controller.has_addresses(context) => {
                let err = "node is missing network attachments, ip addresses may be exhausted";
                self.fail(context, TaskState::Rejected, err.to_owned(), reports);
            }
            Some(TaskOperation::AwaitNetworks) if let Some(err) = self.controller.join_error => {
                self.fail(context, TaskState::Rejected, err.to_owned(), reports);
            }
            Some(TaskOperation::AwaitAddress | TaskOperation::AwaitNetworks) => {
                self.prepare(context);
                return ControlFlow::Break(());
            }
            Some(TaskOperation::Prepare) => match self.controller.create(context) {
                Ok(()) => self.reach(context, TaskState::Ready, "prepared", reports),
                Err(why) => self.fail(context, TaskState::Rejected, why, reports),
            },
            Some(TaskOperation::Start) => match self.controller.finish_start(context, busy) {
                Err(why) => self.fail(context, TaskState::Failed, why, reports),
                Ok(()) if self.has_health_check() => return self.await_health(context, reports),
                Ok(()) => self.on_started(context, reports),
            },
            Some(TaskOperation::StartAgain) => {
                self.reach(context, TaskState::Running, "started", reports);
            }
            Some(operation @ (TaskOperation::AwaitHealth | TaskOperation::Wait)) => {
                if self.watch(context, operation, reports) == WatchState::Waiting {
                    return ControlFlow::Break(());
                }
            }
            Some(TaskOperation::Shutdown) => {
                // The process may still be finishing requests.
                let container = self.controller.container.as_ref();
                if let Some(at) = container.and_then(|it| it.finishes_at(context.now)) {
                    self.begin(context, TaskOperation::Shutdown, at);
                    return ControlFlow::Break(());
                }
                self.reach(context, TaskState::Shutdown, "shutdown", reports);
            }
            // A pause has no result.
            Some(TaskOperation::Pause) | None => {}
        }
        ControlFlow::Continue(())
    }

    /// Begins to wait for the health check of a started container. Continues only if the task is
    /// RUNNING at once, as after an early exit with 0, when it has yet to complete.
    fn await_health(
        &mut self,
        context: &mut Context,
        reports: &mut Vec<StatusReport>,
    ) -> ControlFlow<()> {
        if self.desired_state >= TaskState::Shutdown {
            // The task should no longer run, so its health check does not matter.
            self.pause(context);
            return ControlFlow::Break(());
        }

        self.watch(context, TaskOperation::AwaitHealth, reports);
        if self.status.state == TaskState::Running {
            ControlFlow::Continue(())
        } else {
            ControlFlow::Break(())
        }
    }

    /// Enters RUNNING. The managers may miss that state if the process exits at once.
    fn on_started(&mut self, context: &mut Context, reports: &mut Vec<StatusReport>) {
        self.reach(context, TaskState::Running, "started", reports);
        self.exit_race = ExitRace::begin(context).decided(context, &self.controller);
        if self.exit_race == ExitRace::Missed {
            reports.pop();
        }
    }

    fn has_health_check(&self) -> bool {
        let container = self.controller.container.as_ref();
        container.is_some_and(|container| container.health.is_some())
    }

    /// Checks the running container, stops it if it has become unhealthy, and waits for its next
    /// change, unless the task reaches another state.
    fn watch(
        &mut self,
        context: &mut Context,
        operation: TaskOperation,
        reports: &mut Vec<StatusReport>,
    ) -> WatchState {
        let now = context.now;
        // If the process exits at once, chance decides whether the managers see the task running.
        self.exit_race = self.exit_race.decided(context, &self.controller);
        let Some(container) = &mut self.controller.container else {
            return WatchState::Over;
        };

        if let Some(code) = container.exit_code_at(now) {
            let error = (code != 0).then(|| exit_error(container, code));
            return self.on_exit(context, operation, error, reports);
        }

        let has_reached = |age_ns: Option<u64>| match (container.started_at, age_ns) {
            (Some(started_at), Some(age_ns)) => started_at + age_ns <= now,
            _ => false,
        };
        let health = container.health.unwrap_or_default();
        if operation == TaskOperation::AwaitHealth && has_reached(health.healthy_ns) {
            self.operation = None;
            self.reach(context, TaskState::Running, "started", reports);
            return WatchState::Over;
        }
        if has_reached(health.unhealthy_ns) && !container.is_unhealthy {
            container.is_unhealthy = true;
            self.controller.shutdown(context);
        }

        let container = self.controller.container.as_ref();
        match container.and_then(|container| container.next_change(now)) {
            Some(at) => self.begin(context, operation, at),
            // No change is in sight, so the operation waits without a timer.
            None => self.operation = Some(operation),
        }
        WatchState::Waiting
    }

    /// Handles the exit of the watched container. `error` is `None` after an exit with 0.
    fn on_exit(
        &mut self,
        context: &mut Context,
        operation: TaskOperation,
        error: Option<String>,
        reports: &mut Vec<StatusReport>,
    ) -> WatchState {
        // The report of the exit waits until the managers have seen the task running.
        if let ExitRace::Seen { until } = self.exit_race
            && context.now < until
        {
            self.begin(context, operation, until);
            return WatchState::Waiting;
        }

        self.operation = None;
        if let Some(error) = error {
            self.fail(context, TaskState::Failed, error, reports);
        } else if operation == TaskOperation::AwaitHealth {
            // The start counts as a success. The next operation finds the task complete.
            self.reach(context, TaskState::Running, "started", reports);
        } else {
            self.reach(context, TaskState::Complete, "finished", reports);
        }
        WatchState::Over
    }

    /// Kills the process of the container. False if none is running.
    pub(super) fn kill(&mut self, context: &mut Context) -> bool {
        let now = context.now;
        let container = self.controller.container.as_mut();
        let Some(container) = container.filter(|container| container.runs_at(now)) else {
            return false;
        };

        container.end_by(now, KILLED);
        if let Some(operation) = self.operation
            && operation.watches_container()
        {
            self.begin(context, operation, now);
        }
        true
    }

    /// Sends a stop signal to the container. Returns when it will exit, if known.
    pub(super) fn stop(
        &mut self,
        context: &mut Context,
        request: &StopRequest<'_>,
    ) -> Option<SimTime> {
        let end = self.controller.stop_now(context, request);
        self.watch_anew(context);
        end
    }

    /// Kills the process after a delay. Returns when it will have exited.
    pub(super) fn kill_after(&mut self, context: &mut Context, grace_ns: u64) -> Option<SimTime> {
        let container = self.controller.container.as_mut()?;
        container.end_by(context.now + grace_ns, KILLED);
        let end = container.end.map(|(at, _)| at);
        self.watch_anew(context);
        end
    }

    /// Updates the timer after a change to the container.
    pub(super) fn watch_anew(&mut self, context: &mut Context) {
        self.controller.notify_runner(context);

        let Some(operation) = self.operation.filter(|it| it.watches_container()) else {
            return;
        };
        let Some(container) = &self.controller.container else {
            return;
        };

        let now = context.now;
        if container.exit_code_at(now).is_some() {
            self.begin(context, operation, now);
        } else if let Some(at) = container.next_change(now) {
            self.begin(context, operation, at);
        }
    }

    /// Handles an exit or a change of health that was not known before.
    pub(super) fn notice(&mut self, context: &mut Context) {
        let Some(operation) = self.operation else {
            return;
        };

        if operation.watches_container() {
            self.begin(context, operation, context.now);
        } else if operation == TaskOperation::Shutdown
            && let Some(container) = &self.controller.container
            && let Some((ends_at, _)) = container.end
            && let Some(signalled) = container.signalled
        {
            self.begin(context, operation, ends_at.max(signalled.at));
        }
    }

    /// Handles the end of the engine while the machine stays on.
    pub(super) fn end_engine(&mut self, context: &mut Context, how: EngineEnd) {
        self.cancel_operation(&mut context.queue);
        context
            .incidents
            .end_network_wait(self.controller.task, context.now);
        self.controller.end_engine(context, how);
        self.controller.notify_runner(context);
    }

    /// Handles a power loss of the machine.
    pub(super) fn crash(&mut self, context: &mut Context) {
        self.cancel_operation(&mut context.queue);
        context
            .incidents
            .end_network_wait(self.controller.task, context.now);
        self.controller.crash(context.now);
        self.controller.notify_runner(context);
    }

    /// Moves the task towards its desired state, as upstream's `exec.Do`. Reports each state that
    /// takes no time, until an operation has begun or nothing is left to do.
    pub(super) fn proceed(&mut self, context: &mut Context, reports: &mut Vec<StatusReport>) {
        loop {
            let state = self.status.state;
            let desired = self.desired_state;
            if desired >= TaskState::Shutdown {
                if state < TaskState::Complete {
                    let done_at = self.controller.shutdown(context);
                    self.begin(context, TaskOperation::Shutdown, done_at);
                }
                return;
            }
            if state > desired {
                return;
            }

            match state {
                TaskState::Preparing if !self.controller.has_addresses(context) => {
                    let until = context.now + ADDRESS_WAIT_NS;
                    return self.begin(context, TaskOperation::AwaitAddress, until);
                }
                TaskState::Preparing => return self.prepare(context),
                TaskState::Starting | TaskState::Running if self.has_lost_container() => {
                    let err = format!("No such container: {}", self.controller.name(context));
                    return self.fail(context, TaskState::Failed, err, reports);
                }
                TaskState::Starting => return self.start(context),
                TaskState::Running => {
                    if self.watch(context, TaskOperation::Wait, reports) == WatchState::Waiting {
                        return;
                    }
                }
                // The states above finish their work. Those below are left only for a later desired
                // state.
                _ if state >= desired => return,
                TaskState::New | TaskState::Pending | TaskState::Assigned => {
                    if let Some(why) = self.controller.refusal.take() {
                        self.status.message = Text::constant("resolving controller failed");
                        return self.fail(context, TaskState::Rejected, why, reports);
                    }
                    self.reach(context, TaskState::Accepted, "accepted", reports);
                }
                TaskState::Accepted => {
                    self.reach(context, TaskState::Preparing, "preparing", reports);
                }
                TaskState::Ready => {
                    self.reach(context, TaskState::Starting, "starting", reports);
                }
                // The task has ended.
                _ => return,
            }
        }
    }

    /// Whether the engine has removed the container while it was shut down, or a command has
    /// removed it before its start.
    fn has_lost_container(&self) -> bool {
        let container = self.controller.container.as_ref();
        container.is_none_or(|it| it.is_removed && it.started_at.is_none())
    }

    fn prepare(&mut self, context: &mut Context) {
        let networks_at = self.controller.join_networks(context);
        if networks_at > context.now {
            return self.begin(context, TaskOperation::AwaitNetworks, networks_at);
        }

        let at = self.controller.prepare(context);
        self.begin(context, TaskOperation::Prepare, at);
    }

    fn start(&mut self, context: &mut Context) {
        let operation = if self.controller.is_started() {
            TaskOperation::StartAgain
        } else {
            TaskOperation::Start
        };
        let at = self.controller.start(context);
        self.begin(context, operation, at);
    }

    fn pause(&mut self, context: &mut Context) {
        self.begin(context, TaskOperation::Pause, context.now + RETRY_PAUSE_NS);
    }

    /// Replaces the current operation. [`Self::on_step`] is called at `until`.
    fn begin(&mut self, context: &mut Context, operation: TaskOperation, until: SimTime) {
        self.cancel_operation(&mut context.queue);
        self.operation = Some(operation);
        let event = Event::AgentStep {
            node: self.controller.node,
            task: self.controller.task,
        };
        self.timer = Some(context.queue.push(until, event));
    }

    /// Enters a state without an error.
    fn reach(
        &mut self,
        context: &Context,
        state: TaskState,
        message: &'static str,
        reports: &mut Vec<StatusReport>,
    ) {
        self.status.message = Text::constant(message);
        self.enter(context, state, Text::EMPTY, reports);
    }

    /// Enters a state with an error; the message of the previous state is kept.
    fn fail(
        &mut self,
        context: &Context,
        state: TaskState,
        err: String,
        reports: &mut Vec<StatusReport>,
    ) {
        self.enter(context, state, Text::from(err), reports);
    }

    fn enter(
        &mut self,
        context: &Context,
        state: TaskState,
        err: Text,
        reports: &mut Vec<StatusReport>,
    ) {
        self.status.state = state;
        self.status.err = err;
        self.status.timestamp = context.now;
        if state >= TaskState::Starting {
            self.status.container = self.controller.status(context.now);
        }
        self.report(reports);
    }

    fn report(&self, reports: &mut Vec<StatusReport>) {
        reports.push(StatusReport {
            node: self.controller.node,
            task: self.controller.task,
            status: self.status.clone(),
        });
    }
}

/// The error of a task whose process has exited with a code other than 0.
fn exit_error(container: &Container, code: i32) -> String {
    let cause = if container.is_unhealthy {
        ": dockerexec: unhealthy container"
    } else {
        ""
    };
    format!("task: non-zero exit ({code}){cause}")
}
