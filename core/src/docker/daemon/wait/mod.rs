//! A terminal that waits: for a service to converge, as the client does without `--detach`, or for
//! more output.
//!
//! Upstream: docker/cli `cli/command/service/progress/progress.go`. The client polls every 200 ms.
//! Here it polls at the same moments, but only when something has changed or a timeout has passed,
//! so a terminal that waits forever costs nothing. `replicated`, `global` and `jobs` have the
//! progress of each kind of service.

mod global;
mod gone;
mod jobs;
mod replicated;
mod roots;

use global::GlobalProgress;
use gone::{Gone, Removal};
use jobs::JobProgress;
use replicated::ReplicatedProgress;
use roots::RootRotation;

use super::container::attach::Attached;
use super::events::EventWatch;
use super::logs::Follow;
use crate::base::collections::FlatMap;
use crate::base::ids::{NodeId, ServiceId};
use crate::base::time::{MILLISECOND, SECOND, SimTime};
use crate::docker::cli::CommandOutput;
use crate::docker::cli::print::{ProgressMessage, Screen};
use crate::docker::http::Response;
use crate::docker::net_tools::fetch::HttpClient;
use crate::docker::net_tools::ping::Ping;
use crate::docker::wait_step::WaitStep;
use crate::manager::orchestrator::dirty::is_task_dirty;
use crate::shell::INTERRUPTED;
use crate::state::context::Context;
use crate::state::model::{
    NodeState, Service, ServiceMode, Task, TaskState, UpdateState, UpdateStatus,
};
use crate::swarm::Swarm;

/// The polling interval of the client.
pub(crate) const POLL_INTERVAL_NS: u64 = 200 * MILLISECOND;
/// How long a converged service is monitored, unless its update config has another value.
const MONITOR_DEFAULT_NS: u64 = 5 * SECOND;
/// Services with more tasks than this show a summary.
const BAR_COUNT_MAX: u64 = 20;

/// A wait that blocks a terminal.
#[derive(Clone, Debug)]
pub(crate) struct Wait(WaitKind);

#[derive(Clone, Debug)]
enum WaitKind {
    Convergence(Box<Convergence>),
    Logs(Box<Follow>),
    Events(Box<EventWatch>),
    Pause(Box<Delay>),
    Fetch(Box<HttpClient>),
    Ping(Box<Ping>),
    Gone(Gone),
    Removal(Box<Removal>),
    Roots(Box<RootRotation>),
    Attached(Box<Attached>),
}

/// A command that ends at a known time with a known outcome.
#[derive(Clone, Debug)]
struct Delay {
    until: Option<SimTime>,
    /// Whether a run may end before it.
    in_background: bool,
    outcome: CommandOutput,
    /// Standard error that is printed at once.
    notice: String,
}

/// A service that has to converge.
#[derive(Clone, Debug)]
struct Convergence {
    service: ServiceId,
    /// The service as the last line names it.
    reference: String,
    quiet: bool,
    /// Whether errors start with the name of the service.
    names_service: bool,
    screen: Screen,
    progress: Option<ServiceProgress>,
    converged_at: Option<SimTime>,
    /// When the monitoring after convergence ends.
    watched_until: Option<SimTime>,
    /// Whether the update was rolled back.
    is_rolling_back: bool,
    /// The message about the rollback, shown at the end.
    closing: Option<ProgressMessage>,
}

/// The progress output for each mode of a service.
#[derive(Clone, Debug)]
enum ServiceProgress {
    Replicated(ReplicatedProgress),
    Global(GlobalProgress),
    Job(JobProgress),
}

impl Wait {
    /// Waits for a service to converge.
    pub(crate) fn new(service: ServiceId, reference: String, quiet: bool) -> Self {
        let convergence = Convergence::new(service, reference, quiet);
        Self(WaitKind::Convergence(Box::new(convergence)))
    }

    /// Starts the errors of this wait with its service, for commands that wait for several.
    #[must_use]
    pub(crate) fn naming_its_service(mut self) -> Self {
        if let WaitKind::Convergence(wait) = &mut self.0 {
            wait.names_service = true;
        }
        self
    }

    /// Follows the output of containers.
    pub(super) fn logs(follow: Follow) -> Self {
        Self(WaitKind::Logs(Box::new(follow)))
    }

    /// Follows a container.
    pub(super) fn attached(attached: Attached) -> Self {
        Self(WaitKind::Attached(Box::new(attached)))
    }

    /// Whether a change of a container concerns the wait, even if the store does not change.
    pub(crate) fn watches_containers(&self) -> bool {
        matches!(
            self.0,
            WaitKind::Attached(_) | WaitKind::Events(_) | WaitKind::Logs(_)
        )
    }

    /// Passes Ctrl-C on to the container that it is attached to.
    pub(crate) fn forward_interrupt(&self, swarm: &mut Swarm) {
        if let WaitKind::Attached(attached) = &self.0 {
            attached.interrupt(swarm);
        }
    }

    /// Follows the events of an engine.
    pub(super) fn events(watch: EventWatch) -> Self {
        Self(WaitKind::Events(Box::new(watch)))
    }

    /// Whether the command shows output until it is interrupted: `logs --follow`, `watch`.
    pub(crate) fn follows_output(&self) -> bool {
        match &self.0 {
            WaitKind::Logs(_) => true,
            WaitKind::Events(watch) => watch.is_endless(),
            WaitKind::Attached(attached) => attached.is_endless,
            WaitKind::Pause(pause) => pause.in_background,
            _ => false,
        }
    }

    /// Blocks the terminal until a time, or forever, and then ends with the outcome.
    pub(super) fn pause(until: Option<SimTime>, outcome: CommandOutput) -> Self {
        Self(WaitKind::Pause(Box::new(Delay {
            until,
            in_background: false,
            notice: String::new(),
            outcome,
        })))
    }

    /// Prints on standard error, ahead of the output of the waits that follow.
    pub(super) fn notice(notice: String) -> Self {
        Self(WaitKind::Pause(Box::new(Delay {
            until: Some(SimTime::ZERO),
            in_background: false,
            outcome: CommandOutput::default(),
            notice,
        })))
    }

    /// The standard error since the last call.
    pub(crate) fn take_errors(&mut self) -> String {
        match &mut self.0 {
            WaitKind::Pause(pause) => std::mem::take(&mut pause.notice),
            WaitKind::Attached(attached) => attached.take_errors(),
            _ => String::new(),
        }
    }

    /// Lets a shell sleep until a time, or forever.
    pub(crate) fn sleep(until: Option<SimTime>) -> Self {
        Self::pause(until, CommandOutput::default())
    }

    /// Sleeps until the next round of a `watch`, which keeps no run going.
    pub(crate) fn next_round(until: SimTime) -> Self {
        Self(WaitKind::Pause(Box::new(Delay {
            until: Some(until),
            in_background: true,
            notice: String::new(),
            outcome: CommandOutput::default(),
        })))
    }

    /// Whether this is the pause between two rounds of a `watch`.
    pub(crate) fn is_next_round(&self) -> bool {
        matches!(&self.0, WaitKind::Pause(pause) if pause.in_background)
    }

    /// A response that has not arrived yet.
    pub(super) fn fetch(program: HttpClient) -> Self {
        Self(WaitKind::Fetch(Box::new(program)))
    }

    /// Whether the wait is for an HTTP request.
    pub(crate) fn is_request(&self) -> bool {
        matches!(self.0, WaitKind::Fetch(_))
    }

    /// The last page that an HTTP client has received.
    pub(crate) fn take_page(&mut self) -> Option<Response> {
        let WaitKind::Fetch(client) = &mut self.0 else {
            return None;
        };
        let HttpClient::Curl(curl) = &mut **client else {
            return None;
        };
        curl.page.take()
    }

    /// A running `ping`.
    pub(super) fn ping(ping: Ping) -> Self {
        Self(WaitKind::Ping(Box::new(ping)))
    }

    /// Waits until the tasks of a removed stack have ended.
    pub(super) fn gone(services: Vec<ServiceId>) -> Self {
        Self(WaitKind::Gone(Gone { services }))
    }

    /// Removes a stack after the previous one, and waits until its tasks have ended.
    pub(super) fn removal(at: NodeId, stack: String) -> Self {
        Self(WaitKind::Removal(Box::new(Removal::new(at, stack))))
    }

    /// Waits until all nodes use the new root certificate.
    pub(super) fn roots(quiet: bool) -> Self {
        Self(WaitKind::Roots(Box::new(RootRotation::new(quiet))))
    }

    /// The progress that the terminal shows below the output.
    pub(crate) fn text(&self, columns: u16) -> String {
        match &self.0 {
            WaitKind::Convergence(wait) => wait.text(columns),
            WaitKind::Roots(wait) => wait.text(columns),
            WaitKind::Ping(ping) => ping.summary(),
            WaitKind::Logs(_)
            | WaitKind::Attached(_)
            | WaitKind::Events(_)
            | WaitKind::Pause(_)
            | WaitKind::Fetch(_)
            | WaitKind::Gone(_)
            | WaitKind::Removal(_) => String::new(),
        }
    }

    /// The progress at a given time, with the seconds that the client counts down.
    pub(crate) fn text_at(&self, columns: u16, now: SimTime) -> String {
        match &self.0 {
            WaitKind::Convergence(wait) => wait.at(now).text(columns),
            _ => self.text(columns),
        }
    }

    /// The service that it waits for: only a change of this service, or of something other than a
    /// service or task, can end the wait. `None` if any change can.
    pub(crate) fn service(&self) -> Option<ServiceId> {
        match &self.0 {
            WaitKind::Convergence(wait) => Some(wait.service),
            _ => None,
        }
    }

    /// Whether the command waits for a condition. Other waits end at a known time, or run until
    /// they are interrupted.
    pub(crate) fn hopes(&self) -> bool {
        matches!(
            self.0,
            WaitKind::Convergence(_) | WaitKind::Gone(_) | WaitKind::Roots(_)
        )
    }

    /// The final output since the last call.
    pub(crate) fn take_printed(&mut self) -> String {
        match &mut self.0 {
            WaitKind::Convergence(_)
            | WaitKind::Pause(_)
            | WaitKind::Fetch(_)
            | WaitKind::Gone(_)
            | WaitKind::Removal(_)
            | WaitKind::Roots(_) => String::new(),
            WaitKind::Logs(follow) => follow.take_fresh(),
            WaitKind::Attached(attached) => attached.take_fresh(),
            WaitKind::Events(watch) => watch.take_fresh(),
            WaitKind::Ping(ping) => ping.take_fresh(),
        }
    }

    /// Ctrl-C ends the wait, not the operation. Returns the exit code.
    pub(crate) fn interrupt(&mut self) -> u8 {
        match &mut self.0 {
            WaitKind::Convergence(wait) => {
                wait.interrupt();
                0
            }
            WaitKind::Roots(wait) => {
                wait.interrupt();
                0
            }
            WaitKind::Ping(ping) => ping.interrupt(),
            WaitKind::Logs(_)
            | WaitKind::Attached(_)
            | WaitKind::Events(_)
            | WaitKind::Pause(_)
            | WaitKind::Fetch(_)
            | WaitKind::Gone(_)
            | WaitKind::Removal(_) => INTERRUPTED,
        }
    }

    /// Whether Ctrl-C adds lines to output that is followed.
    pub(crate) const fn ends_with_summary(&self) -> bool {
        matches!(self.0, WaitKind::Ping(_))
    }

    /// Looks at the swarm, and says whether the wait is over or when to look again.
    pub(crate) fn poll(&mut self, swarm: &mut Swarm) -> WaitStep {
        match &mut self.0 {
            WaitKind::Fetch(program) => program.poll(swarm),
            WaitKind::Ping(ping) => ping.poll(swarm),
            WaitKind::Convergence(wait) => wait.poll(&swarm.kernel),
            WaitKind::Logs(follow) => follow.poll(swarm),
            WaitKind::Attached(attached) => attached.poll(swarm),
            WaitKind::Events(watch) => watch.poll(swarm),
            WaitKind::Roots(wait) => wait.poll(&swarm.kernel),
            WaitKind::Pause(pause)
                if pause.until.is_some_and(|until| until <= swarm.kernel.now) =>
            {
                WaitStep::Answered(std::mem::take(&mut pause.outcome))
            }
            WaitKind::Pause(pause) if pause.in_background => WaitStep::Background(pause.until),
            WaitKind::Pause(pause) => WaitStep::At(pause.until),
            WaitKind::Gone(gone) => gone.poll(&swarm.kernel),
            WaitKind::Removal(removal) => removal.poll(swarm),
        }
    }
}

impl Convergence {
    fn new(service: ServiceId, reference: String, quiet: bool) -> Self {
        Self {
            service,
            reference,
            quiet,
            names_service: false,
            screen: Screen::default(),
            progress: None,
            converged_at: None,
            watched_until: None,
            is_rolling_back: false,
            closing: None,
        }
    }

    /// The progress at a time between two polls.
    fn at(&self, now: SimTime) -> Self {
        let mut shown = self.clone();
        if let Some(until) = self.watched_until.filter(|until| *until > now) {
            shown
                .screen
                .show(ProgressMessage::verifying(until.since(now)));
        }
        shown
    }

    fn text(&self, columns: u16) -> String {
        if self.quiet {
            String::new()
        } else {
            self.screen.terminal(columns)
        }
    }

    fn interrupt(&mut self) {
        if self.converged_at.is_none() {
            self.screen.show(ProgressMessage::in_background());
            self.screen
                .show(ProgressMessage::where_to_look(&self.reference));
        }
    }

    fn poll(&mut self, context: &Context) -> WaitStep {
        match self.poll_service(context) {
            WaitStep::Failed(error) if self.names_service => {
                WaitStep::Failed(format!("{}: {error}", self.reference))
            }
            step => step,
        }
    }

    /// One round of the client's loop. It ends once the service has stayed converged for the whole
    /// monitoring period.
    fn poll_service(&mut self, context: &Context) -> WaitStep {
        let Some(service) = context.store.service(self.service) else {
            return WaitStep::Failed(format!(
                "Error response from daemon: service {} not found",
                self.reference
            ));
        };
        let monitor_ns = monitoring_period_ns(service);
        if let Some(status) = &service.update_status
            && let Some(end) = self.follow_update(status)
        {
            return end;
        }

        if let Some(converged_at) = self.converged_at
            && context.now.since(converged_at) >= monitor_ns
        {
            self.show_closing_lines();
            return WaitStep::Done;
        }

        let is_converged = self.show_progress(context, service);
        if !is_converged {
            self.stop_monitoring();
            // No timer is needed: the next change of the store causes another poll.
            return WaitStep::Again(None);
        }

        // A job that is done stays done.
        if service.spec.mode.is_job() {
            self.screen.show(ProgressMessage::job_complete());
            return WaitStep::Done;
        }

        let converged_at = *self.converged_at.get_or_insert(context.now);
        let over_at = converged_at + monitor_ns;
        self.watched_until = Some(over_at);
        self.screen
            .show(ProgressMessage::verifying(over_at.since(context.now)));
        WaitStep::Again(Some(over_at))
    }

    fn show_closing_lines(&mut self) {
        self.screen
            .show(ProgressMessage::converged(&self.reference));
        if let Some(message) = self.closing.take() {
            self.screen.show(message);
        }
    }

    /// Forgets that the service had converged, and reports a failure if it had.
    fn stop_monitoring(&mut self) {
        self.watched_until = None;
        if self.converged_at.take().is_some() {
            self.screen.show(ProgressMessage::detected_failure());
        }
    }

    /// Follows the state of an update or rollback. Returns the last step if that state ends the
    /// wait, and `None` if the client keeps polling.
    fn follow_update(&mut self, status: &UpdateStatus) -> Option<WaitStep> {
        let message = &status.message;
        let has_converged = self.converged_at.is_some();
        match status.state {
            UpdateState::Updating => self.is_rolling_back = false,
            UpdateState::Completed if !has_converged => return Some(WaitStep::Done),
            // A monitoring period that has begun runs to its end.
            UpdateState::Completed => {}
            UpdateState::Paused => {
                let error = format!("service update paused: {message}");
                return Some(WaitStep::Failed(error));
            }
            UpdateState::RollbackPaused => {
                let error = format!("service rollback paused: {message}");
                return Some(WaitStep::Failed(error));
            }
            UpdateState::RollbackStarted => {
                if !self.is_rolling_back && !message.is_empty() {
                    self.screen.show(ProgressMessage::rollback(message));
                }
                self.is_rolling_back = true;
            }
            UpdateState::RollbackCompleted => {
                if !has_converged {
                    self.closing = Some(ProgressMessage::rolled_back(message));
                }
                self.is_rolling_back = true;
            }
        }
        None
    }

    /// Updates the progress. Returns whether all tasks have the desired state.
    fn show_progress(&mut self, context: &Context, service: &Service) -> bool {
        let screen = &mut self.screen;
        let progress = self
            .progress
            .get_or_insert_with(|| match service.spec.mode {
                ServiceMode::Replicated { .. } => {
                    ServiceProgress::Replicated(ReplicatedProgress::default())
                }
                ServiceMode::Global => ServiceProgress::Global(GlobalProgress::default()),
                ServiceMode::ReplicatedJob { .. } | ServiceMode::GlobalJob => {
                    ServiceProgress::Job(JobProgress::default())
                }
            });

        match progress {
            ServiceProgress::Replicated(progress) => {
                progress.update(context, service, screen, self.is_rolling_back)
            }
            ServiceProgress::Global(progress) => {
                progress.update(context, service, screen, self.is_rolling_back)
            }
            ServiceProgress::Job(progress) => progress.update(context, service, screen),
        }
    }
}

/// How long the client watches a converged service. A period of 0 in the spec is not set.
fn monitoring_period_ns(service: &Service) -> u64 {
    match service.spec.update {
        Some(update) if update.monitor_ns != 0 => update.monitor_ns,
        _ => MONITOR_DEFAULT_NS,
    }
}

/// The tasks that match the current spec of the service (`manager/controlapi/task.go`, the filter
/// that the client uses).
fn up_to_date_tasks<'k>(
    context: &'k Context,
    service: &'k Service,
) -> impl Iterator<Item = &'k Task> {
    let tasks = context.store.tasks_of_service(service.id);
    tasks
        .map(|task| &**task)
        .filter(|task| !is_task_dirty(&context.store, &context.ids, service, task))
}

/// Whether the client knows the state and the desired state of a task.
fn has_known_states(task: &Task) -> bool {
    let is_known = |state| !matches!(state, TaskState::Remove | TaskState::Orphaned);
    is_known(task.status.state) && is_known(task.desired_state)
}

/// Shows the numbered rows of all tasks once, so that they keep their order.
fn show_empty_rows(screen: &mut Screen, wanted: u64) {
    if wanted <= BAR_COUNT_MAX {
        for number in 1..=wanted {
            screen.show(ProgressMessage::empty_row(&format!("{number}/{wanted}")));
        }
    }
}

/// One task for each slot or node: the one with the lowest key.
fn lowest_task_per<'t, P: Ord, K: Ord>(
    tasks: impl Iterator<Item = &'t Task>,
    place: impl Fn(&Task) -> P,
    key: impl Fn(&Task) -> K,
) -> FlatMap<P, &'t Task> {
    let mut chosen: FlatMap<P, &Task> = FlatMap::new();
    for task in tasks {
        let best = chosen.entry(place(task)).or_insert(task);
        if key(task) < key(best) {
            *best = task;
        }
    }
    chosen
}

/// The key by which the client chooses among the tasks of a slot or node in a long-running service.
fn desired_then_observed_state(task: &Task) -> (TaskState, TaskState) {
    (task.desired_state, task.status.state)
}

/// Whether the client counts the node of a task as up. A task without a node passes.
fn is_node_up(context: &Context, task: &Task) -> bool {
    let Some(id) = task.node_id else { return true };
    let node = context.store.node(id);
    node.is_some_and(|node| node.status.state != NodeState::Down)
}

/// Whether a task counts as running.
fn runs(task: &Task) -> bool {
    task.status.state == TaskState::Running && task.desired_state <= TaskState::Running
}

/// The progress row of a task of a long-running service. `None` once the task is being stopped or
/// has ended.
fn task_progress_row(label: &str, task: &Task) -> Option<ProgressMessage> {
    if !task.status.err.is_empty() {
        return Some(ProgressMessage::error_row(label, &task.status.err));
    }
    let is_under_way = task.status.state.max(task.desired_state) <= TaskState::Running;
    is_under_way.then(|| ProgressMessage::state_row(label, task.status.state, false))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::state::context::Settings;
    use crate::state::model::{Service, ServiceSpec};

    /// A service without replicas converges at once.
    fn empty_service(context: &mut Context) -> ServiceId {
        let spec = ServiceSpec {
            mode: ServiceMode::Replicated { replicas: 0 },
            ..ServiceSpec::default()
        };
        let service = Service::new(spec);
        let written = context
            .store
            .update(context.now, |tx| Ok::<_, ()>(tx.create_service(service)));
        written.expect("nothing refuses it")
    }

    fn set(context: &mut Context, id: ServiceId, state: UpdateState) {
        let status = UpdateStatus {
            state,
            started_at: None,
            completed_at: None,
            message: "why".into(),
        };
        let written = context.store.update(context.now, |tx| {
            Ok::<_, ()>(tx.update_service(id, |service| service.update_status = Some(status)))
        });
        assert_eq!(written, Ok(true));
    }

    #[test]
    fn an_update_ends_the_wait_or_turns_round() {
        let mut context = Context::new(Settings::default());
        let id = empty_service(&mut context);
        for (state, expected) in [
            (UpdateState::Completed, WaitStep::Done),
            (
                UpdateState::Paused,
                WaitStep::Failed("service update paused: why".to_owned()),
            ),
            (
                UpdateState::RollbackPaused,
                WaitStep::Failed("service rollback paused: why".to_owned()),
            ),
        ] {
            set(&mut context, id, state);
            let mut wait = Convergence::new(id, "web".to_owned(), false);
            assert_eq!(wait.poll(&context), expected);
        }
        set(&mut context, id, UpdateState::RollbackStarted);
        let mut wait = Convergence::new(id, "web".to_owned(), false);
        assert!(matches!(wait.poll(&context), WaitStep::Again(Some(_))));
        set(&mut context, id, UpdateState::RollbackCompleted);
        context.now = context.now + MONITOR_DEFAULT_NS;
        assert_eq!(wait.poll(&context), WaitStep::Done);
        assert_eq!(
            wait.text(80),
            "rollback: why \noverall progress: rolling back update: 0 out of 0 tasks \n\
             verify: Service web converged \n"
        );
    }
}
