//! A stage: a swarm with a scenario running on it, including its steps, terminals and expectations.

mod account;
mod clients;
mod engines;
mod faults;
mod handlers;
mod late_files;
mod machine_programs;
mod origins;
mod pending_calls;
mod planes;
mod registries;
mod releases;
mod scripts;
mod state_facts;
mod swarm_directory;
mod targets;
mod terminals;

use std::sync::Arc;

use super::Input;
use super::expectations::{Expectations, InitialPlacements, Judgement, ServingRule};
use super::lines::Lines;
use super::machines::{Machine, Machines};
use super::prepared::StagedStep;
use super::step_log::{StepEvent, StepLog};
use crate::base::collections::{BTreeSet, FlatMap};
use crate::base::ids::{NodeId, ServiceId};
use crate::base::kernel::{ReservedPositions, World};
use crate::base::time::SimTime;
use crate::docker::call::ParsedCall;
use crate::docker::cli::{CommandOutput, Failure};
use crate::docker::daemon::runner::ContainerSite;
use crate::docker::daemon::{self, Execution, NO_NODE, Wait};
use crate::docker::http::{Request, Response};
use crate::node::traffic::Traffic;
use crate::run::scenario::{ParsedScenario, Step};
use crate::run::simulation::StepSubject;
use crate::shell::Line;
use crate::state::context::{Event, FaultEvent, Record, RecordKind};
use crate::state::message::Message;
use crate::swarm::Swarm;
pub(super) use account::BudgetUsage;
use origins::RefusalCause;
use pending_calls::{LostCall, PendingCall};
pub(crate) use scripts::ContainerShell;
use scripts::RunningScript;
pub(crate) use swarm_directory::{SWARM_DIRECTORY, names_swarm_directory};
pub(crate) use terminals::LiveOutput;
use terminals::Terminal;
pub(super) use terminals::{AcceptedJoin, DeferredResult, Launch, MembershipChange};

/// Terminal width. Docker draws progress bars only on wider terminals.
const TERMINAL_COLUMNS: u16 = 100;

/// Number of steps that can be added later and still come before other events at the same time.
const LATER_STEP_COUNT: u32 = 1 << 16;

/// Number of recent responses kept for callers.
const ANSWERS_MAX: u32 = 16;

/// The client's error if no engine is running.
const NO_ENGINE: &str = "Cannot connect to the Docker daemon at unix:///var/run/docker.sock. \
                         Is the docker daemon running?";

/// A swarm and the scenario running on it.
#[derive(Clone, Debug)]
pub(crate) struct Stage {
    pub(super) swarm: Swarm,
    steps: Arc<[StagedStep]>,
    /// Steps added later. Their numbers continue those of the scenario.
    later_steps: Vec<StagedStep>,
    /// The positions in the event queue that are kept free for those steps.
    later_positions: ReservedPositions,
    pub(super) machines: Machines,
    directories: swarm_directory::SwarmDirectories,
    pub(super) expectations: Expectations,
    /// Running commands: the shell scripts that they consist of.
    scripts: FlatMap<u32, RunningScript>,
    /// The last shell that ended in a container.
    container_shell: Option<ContainerShell>,
    /// The scripts that wait for a program in a container. May name some that no longer do.
    execs: FlatMap<u32, ContainerSite>,
    /// The commands and health checks of containers.
    pub(super) supervisor: daemon::Supervisor,
    /// Programs of these scripts that are waiting for something.
    pub(super) terminals: FlatMap<u32, Terminal>,
    /// Waiting programs by the service that they wait for; under `None`, those that any change can
    /// end. May name programs that have ended.
    watchers: FlatMap<Option<ServiceId>, BTreeSet<u32>>,
    /// Calls that wait for a manager.
    pending_calls: FlatMap<u32, PendingCall>,
    /// Calls that were reported as failed but may still be committed.
    lost_calls: FlatMap<u32, LostCall>,
    /// Calls whose client is gone while their engine still waits.
    abandoned: FlatMap<u32, PendingCall>,
    /// Changes of membership that an engine completes although their command was interrupted.
    unattended: FlatMap<u32, MembershipChange>,
    /// The most recent API responses, by process number.
    answers: FlatMap<u32, Arc<Response>>,
    /// The number of commands so far.
    process_count: u32,
    /// Failed and running commands.
    pub(super) lines: Lines,
    pub(super) step_log: StepLog,
    /// The scenario step being executed.
    step: Option<usize>,
    /// The machines that the last fault for each moving name, such as `leader`, has struck.
    struck: FlatMap<String, targets::StruckMachines>,
    /// The node at which a pipeline after `@NODE` has written a file, by the node of its step and
    /// the path.
    files_at_named_nodes: FlatMap<(Machine, String), Machine>,
    pub(super) account: BudgetUsage,
    pub(super) serving_rule: ServingRule,
    pub(super) initial_placements: InitialPlacements,
}

impl Stage {
    /// Creates a stage, with the steps of the scenario queued as events of the swarm.
    pub(super) fn new(
        mut swarm: Swarm,
        machines: Machines,
        scenario: &ParsedScenario,
        steps: Arc<[StagedStep]>,
        account: BudgetUsage,
    ) -> Self {
        for (index, step) in scenario.steps.iter().enumerate() {
            let index = u32::try_from(index).expect("the number of steps is limited");
            swarm
                .kernel
                .queue
                .push(step.at, Event::ScenarioStep { index });
        }
        let later_positions = swarm.kernel.queue.leave_room(LATER_STEP_COUNT);
        swarm.traffic = Traffic::new(&scenario.traffic, swarm.kernel.settings.seed);

        Self {
            initial_placements: InitialPlacements::new(scenario, &swarm),
            swarm,
            steps,
            later_steps: Vec::new(),
            struck: FlatMap::new(),
            files_at_named_nodes: FlatMap::new(),
            step_log: StepLog::default(),
            later_positions,
            machines,
            directories: swarm_directory::SwarmDirectories::default(),
            expectations: Expectations::new(&scenario.expectations),
            scripts: FlatMap::new(),
            container_shell: None,
            execs: FlatMap::new(),
            supervisor: daemon::Supervisor::default(),
            terminals: FlatMap::new(),
            watchers: FlatMap::new(),
            pending_calls: FlatMap::new(),
            lost_calls: FlatMap::new(),
            abandoned: FlatMap::new(),
            unattended: FlatMap::new(),
            answers: FlatMap::new(),
            process_count: 0,
            lines: Lines::default(),
            step: None,
            account,
            serving_rule: ServingRule::of(scenario),
        }
    }

    /// The swarm.
    pub(crate) fn swarm(&self) -> &Swarm {
        &self.swarm
    }

    /// The results of the expectations so far.
    pub(crate) fn judgements(&self) -> &[Judgement] {
        self.expectations.judgements()
    }

    /// The number of commands so far.
    pub(super) fn process_count(&self) -> u32 {
        self.process_count
    }

    /// Whether a command is still running.
    pub(super) fn is_waiting(&self, process: u32) -> bool {
        self.terminals.contains_key(&process) || self.pending_calls.contains_key(&process)
    }

    /// Whether a command waits for a manager.
    pub(super) fn is_pending(&self, process: u32) -> bool {
        self.pending_calls.contains_key(&process)
    }

    /// The commands that are still running, in order.
    pub(super) fn waiting(&self) -> impl Iterator<Item = u32> {
        let terminals = self.terminals.keys().chain(self.pending_calls.keys());
        terminals.copied()
    }

    /// Commands that wait for something that may never happen, with their nodes.
    pub(super) fn waiting_lines(&self) -> impl Iterator<Item = (&str, &str)> {
        let terminals = self.terminals.values();
        let waiting = terminals.filter(|terminal| {
            let wait = terminal.waits.front();
            wait.is_some_and(Wait::hopes)
        });
        waiting.filter_map(|terminal| {
            let node = self.swarm.kernel.store.node(terminal.node)?;
            Some((node.hostname(), &*terminal.line))
        })
    }

    /// The current output of a running command.
    pub(super) fn screen(&self, process: u32) -> String {
        let Some(terminal) = self.terminals.get(&process) else {
            return String::new();
        };

        let mut text = terminal.printed.stdout.clone();
        text.push_str(&terminal.printed.stderr);
        if let Some(wait) = terminal.waits.front() {
            text.push_str(&wait.text_at(TERMINAL_COLUMNS, self.swarm.kernel.now));
        }
        text
    }

    /// The last moment with a step, request or expectation.
    pub(super) fn last_moment(&self) -> SimTime {
        let last_step_at = self
            .steps
            .last()
            .into_iter()
            .chain(&self.later_steps)
            .map(|staged| staged.step.at)
            .max()
            .unwrap_or(SimTime::ZERO);
        last_step_at
            .max(self.expectations.last_moment())
            .max(self.swarm.traffic.ends_at())
    }

    /// Whether only background events are left, and every task that is going to listen does.
    pub(super) fn is_settled(&self) -> bool {
        self.swarm.kernel.queue.is_quiet() && self.swarm.warming_tasks().next().is_none()
    }

    /// Whether nothing is left to do or to evaluate, except background events.
    pub(super) fn is_quiet(&self) -> bool {
        self.is_settled()
            && self.expectations.next_at().is_none()
            && self.swarm.traffic.next_at().is_none()
    }

    /// Adds future steps, ordered after the scenario's own as if they had always been there.
    fn add_steps(&mut self, steps: Vec<Step>) {
        for step in steps {
            let index = self.steps.len() + self.later_steps.len();
            let index = u32::try_from(index).expect("the number of steps is limited");
            let event = Event::ScenarioStep { index };
            self.swarm
                .kernel
                .queue
                .push_into(&mut self.later_positions, step.at, event);
            self.later_steps.push(step.into());
        }
    }

    /// Runs a method of the expectations, which needs access to the whole stage.
    fn judge(&mut self, judge: impl FnOnce(&mut Expectations, &mut Self)) {
        let mut expectations = std::mem::take(&mut self.expectations);
        self.charge_queries(|stage| judge(&mut expectations, stage));
        self.expectations = expectations;
    }

    fn watch_expectations(&mut self) {
        let concerned = Expectations::take_invalidated(self);
        if !concerned.is_empty() {
            self.judge(|expectations, stage| expectations.watch(stage, &concerned));
        }
    }

    /// Records a fault that reports only quote.
    fn note_fault(&mut self, what: Message) {
        let now = self.swarm.kernel.now;
        let fault = RecordKind::Fault { what, lost: None };
        self.swarm.kernel.trace.record(now, fault);
        self.evaluate_after_fault();
    }

    /// Records a fault that had nothing to act on, with the reason.
    fn note_idle_fault(&mut self, what: Message) {
        self.note_idle_fault_on(StepSubject::Exists, what);
    }

    /// Like [`Self::note_idle_fault`], for a fault whose node or service may not exist.
    fn note_idle_fault_on(&mut self, subject: StepSubject, what: Message) {
        let now = self.swarm.kernel.now;
        self.note_fault_without_effect(&|why| StepEvent::Idle(now, why), subject, what);
    }

    /// Records a fault that the swarm has refused.
    fn note_refused_fault(&mut self, why: Message) {
        self.note_fault_without_effect(&StepEvent::Refused, StepSubject::Exists, why);
    }

    fn note_fault_without_effect(
        &mut self,
        event: &dyn Fn(Message) -> StepEvent,
        subject: StepSubject,
        what: Message,
    ) {
        self.step_log.note(&mut self.swarm, &|| event(what.clone()));

        let step = self
            .step
            .and_then(|index| self.steps.get(index))
            .map(|staged| &staged.step);
        let now = self.swarm.kernel.now;
        self.lines
            .note_idle_fault(now, step, &what.to_string(), subject);
        self.note_fault(what);
    }

    /// Records a fault that readers of the trace tell from others.
    fn note_fault_event(&mut self, event: FaultEvent) {
        self.swarm.kernel.record_fault(event);
        self.evaluate_after_fault();
    }

    fn evaluate_after_fault(&mut self) {
        // The services that the fault changes have been noted before. This only requests the
        // evaluation.
        self.expectations.invalidate_services(std::iter::empty());
    }

    /// Runs a command on a machine in a new terminal.
    pub(super) fn type_line(&mut self, on: &str, line: &Line) {
        self.container_shell = None;
        if let Some((process, machine)) = self.open_terminal(on, line.text()) {
            match self.with_tokens(machine, line.text()) {
                Some(text) => self.run_line(process, machine, &Line::new(text)),
                None => self.run_line(process, machine, line),
            }
        }
    }

    /// Sends an API request to a machine's engine. The trace shows it as the equivalent command.
    fn send(&mut self, on: &str, request: &Arc<Request>) {
        let line = request.to_line();
        if let Some((process, machine)) = self.open_terminal(on, &line) {
            let call = ParsedCall::Request(Arc::clone(request));
            self.call(process, machine, &line.into(), &call);
        }
    }

    /// Records the start of a command, and returns its process number and its machine. If the
    /// machine is unknown or has no power, ends the command with an error and returns `None`.
    fn open_terminal(&mut self, on: &str, line: &str) -> Option<(u32, Machine)> {
        let machine = self.machines.find(on);
        let node = machine.and_then(|machine| self.machines.node(machine));
        let process = self.record_command(on, node, line);

        let Some(machine) = machine else {
            let refusal = CommandOutput::refused(format!("there is no node called {on}"));
            self.end_program(process, &refusal.into_mistake());
            return None;
        };
        if node.is_some_and(|node| !self.swarm.has_power(node)) {
            self.note_refusal(process, node, RefusalCause::NoEngine);
            let refusal = CommandOutput::refused(format!("{on} is switched off"));
            self.end_program(process, &refusal);
            return None;
        }
        Some((process, machine))
    }

    /// Records the start of a command for the report and the trace. Returns its new process number.
    fn record_command(&mut self, on: &str, node: Option<NodeId>, line: &str) -> u32 {
        let process = self.process_count;
        self.process_count += 1;

        let now = self.swarm.kernel.now;
        let step = self
            .step
            .and_then(|index| self.steps.get(index))
            .map(|staged| &staged.step);
        self.lines.begin(process, now, on, line, step);
        if step.is_some() {
            self.step_log.note(&mut self.swarm, &|| StepEvent::Typed {
                process,
                host: on.to_owned(),
                line: line.to_owned(),
            });
        }

        let command = RecordKind::Command {
            process,
            node,
            host: node.is_none().then(|| on.to_owned()),
            line: line.to_owned(),
        };
        self.swarm.kernel.trace.record(now, command);
        process
    }

    /// Executes a docker command or API request on a machine.
    fn call(&mut self, process: u32, machine: Machine, line: &Arc<str>, call: &ParsedCall) {
        self.attribute_to_command(process);
        self.enter_swarm_of(machine);
        self.swarm.refresh_own_registries();
        if let Err(why) = self.charge_call(call) {
            return self.end_program(process, &CommandOutput::not_simulated(why));
        }

        // The machine may have left or rejoined since the command started.
        let node = self.machines.node(machine);
        if !self.has_engine(machine) && !matches!(call, ParsedCall::Refused(_)) {
            self.note_refusal(process, node, RefusalCause::NoEngine);
            return self.end_program(process, &CommandOutput::refused(NO_ENGINE));
        }

        match node {
            // Managers answer when they can, a frozen engine when it is resumed.
            Some(node)
                if !self.accepts_call(node, call) || !self.is_handled_by_engine(node, call) =>
            {
                self.submit_call(process, node, line, call);
            }
            _ => {
                let launch = self.run_at(machine, call);
                self.continue_command(process, node.unwrap_or(NO_NODE), line, launch);
            }
        }
    }

    /// The printed output of an execution. The response to an API request is stored for its sender.
    pub(super) fn deliver_result(&mut self, process: u32, execution: Execution) -> CommandOutput {
        match execution {
            Execution::Answered(answer, printed) => {
                // curl exits with 0 on HTTP 501, so the step would pass although its request is not
                // simulated.
                if printed.failure == Failure::NotSimulated && self.lines.is_step(process) {
                    self.lines.note_program_failure(process, printed.clone());
                }
                let printed = self
                    .finish_curl(process, Some(&answer.response))
                    .unwrap_or(printed);
                keep_answer(&mut self.answers, process, answer.response);
                printed
            }
            Execution::Ended(outcome)
            | Execution::Waits(outcome, _)
            | Execution::Then(outcome, _) => outcome,
            Execution::Process(_) => CommandOutput::default(),
        }
    }

    /// The response to a request, if it is a recent one.
    pub(super) fn answer(&self, process: u32) -> Option<&Response> {
        self.answers.get(&process).map(|response| &**response)
    }

    /// Whether a command keeps printing until it is interrupted.
    pub(super) fn follows_output(&self, process: u32) -> bool {
        let terminal = self.terminals.get(&process);
        let wait = terminal.and_then(|terminal| terminal.waits.front());
        wait.is_some_and(Wait::follows_output)
    }

    /// Continues a command after its program has started: ends it or lets it wait.
    fn continue_command(&mut self, process: u32, node: NodeId, line: &Arc<str>, launch: Launch) {
        // Let the managers react to what the program has written.
        self.swarm.settle();

        match launch {
            Launch::Runs(Execution::Ended(outcome)) => self.end_program(process, &outcome),
            Launch::Runs(Execution::Process(started)) => {
                self.enter_container(process, node, *started);
            }
            // An API request ends when its response is sent.
            Launch::Runs(Execution::Answered(answer, printed)) => {
                let sent_later_at = answer.sent_at.filter(|&at| at > self.swarm.kernel.now);
                let execution = Execution::Answered(answer, printed);
                if let Some(at) = sent_later_at {
                    self.defer_result(process, node, line, DeferredResult::new(at, execution));
                } else {
                    let outcome = self.deliver_result(process, execution);
                    self.end_program(process, &outcome);
                }
            }
            // The command has a second part that runs now that the managers have processed the
            // first, such as the removal of networks in `docker stack rm`.
            Launch::Runs(Execution::Then(printed, second_part)) => {
                let (printed, waits) =
                    daemon::go_on(&mut self.swarm.kernel, node, printed, &second_part);
                self.swarm.settle();
                if waits.is_empty() {
                    self.end_program(process, &printed);
                } else {
                    self.start_waiting(process, node, line, printed, waits);
                }
            }
            Launch::Runs(Execution::Waits(printed, waits)) => {
                self.start_waiting(process, node, line, printed, waits);
            }
            Launch::EndsLater(deferred) => self.defer_result(process, node, line, deferred),
        }
    }

    fn node_by_name(&self, name: &str) -> Option<NodeId> {
        self.machines.node_by_name(name)
    }

    /// Re-evaluates expectations that an event can affect without writing to the store.
    fn invalidate_expectations_after(&mut self, event: &Event) {
        self.expectations.note_power_changes(event);

        let store = &self.swarm.kernel.store;
        let services = match *event {
            Event::AgentStep { task, .. } => {
                let service = store.task(task).and_then(|task| task.service_id);
                return self.expectations.invalidate_services(service.into_iter());
            }
            // `after_step` adds the services of the tasks that are written or assigned.
            Event::SendAssignments { .. } | Event::AssignmentsArrive { .. } | Event::ReapTasks => {
                Vec::new()
            }
            Event::NodeBooted { node }
            | Event::AgentRegisters { node }
            | Event::ManagerStarts { node } => self.services_on(&[node]),
            Event::ScenarioStep { index } => match self.services_of_fault(index as usize) {
                Some(services) => services,
                None => return self.expectations.invalidate(),
            },
            _ => return self.expectations.invalidate(),
        };
        self.expectations.invalidate_services(services.into_iter());
    }

    /// Processes the next event. At equal times, requests come first, then events, then
    /// expectations. Returns false if nothing is left.
    fn process_next(&mut self) -> bool {
        self.try_traffic_step() || self.try_expectation_step() || self.try_event_step()
    }

    /// Plays the requests of clients up to the next moment. Returns whether that makes a whole
    /// step, because the traffic itself was due or has used up the budget.
    fn try_traffic_step(&mut self) -> bool {
        let traffic_at = self.swarm.traffic.next_at();
        if !self.swarm.traffic.has_clients() {
            return false;
        }
        let Some(at) = self.next_at() else {
            return false;
        };

        let is_within_budget = self.play_traffic(at);
        if !is_within_budget {
            return true;
        }
        if traffic_at != Some(at) {
            return false;
        }

        self.swarm.kernel.now = self.swarm.kernel.now.max(at);
        self.expectations.invalidate();
        self.watch_expectations();
        true
    }

    /// Evaluates an expectation that is due before the next event. Returns whether there was one.
    fn try_expectation_step(&mut self) -> bool {
        let event_at = self.swarm.kernel.queue.next_at();
        let Some(at) = self.expectations.next_at() else {
            return false;
        };
        if event_at.is_some_and(|event_at| event_at <= at) {
            return false;
        }

        self.swarm.kernel.now = self.swarm.kernel.now.max(at);
        self.judge(|expectations, stage| expectations.judge(stage, at));
        true
    }

    /// Processes the first event in the queue. Returns whether there was one.
    fn try_event_step(&mut self) -> bool {
        // With several swarms, switch to the one that the next event belongs to.
        if self.swarm.has_others() {
            self.swarm.enter_for_next_event();
        }
        let queue = &mut self.swarm.kernel.queue;
        let disturbs = queue
            .peek_foreground()
            .is_some_and(|it| !it.is_of_restart());
        let Some((at, event)) = queue.pop() else {
            return false;
        };
        if disturbs {
            self.swarm.task_ends.disturbed_at = at;
        }

        // A copy on which an expectation runs its command may be ahead of its events.
        self.swarm.kernel.now = self.swarm.kernel.now.max(at);
        self.process_event(event);
        self.after_step();
        true
    }

    fn process_event(&mut self, event: Event) {
        self.swarm.refresh_proxies(self.swarm.kernel.now);
        if event.touches_containers() {
            self.swarm.traffic.note_change();
            self.swarm.kernel.container_news.has_network_changed |=
                !matches!(event, Event::ContainerStep | Event::PollProcess { .. });
            self.invalidate_expectations_after(&event);
        }

        match event {
            Event::ScenarioStep { index } => self.execute_step_at(index as usize),
            Event::PollProcess { process } => self.on_poll_due(process),
            // `after_step` does what is due.
            Event::ContainerStep => {}
            Event::NodeBooted { .. } => {
                self.swarm.process(event);
                self.end_waits_for_engines();
            }
            event => self.swarm.process(event),
        }
    }

    /// Executes a step of the scenario, or one that was added later.
    fn execute_step_at(&mut self, index: usize) {
        let steps = Arc::clone(&self.steps);
        if let Some(step) = steps.get(index) {
            self.step = Some(index);
            self.execute_step(step);
            self.step = None;
        } else if let Some(step) = self.later_steps.get(index - steps.len()).cloned() {
            self.execute_step(&step);
        }
    }

    fn on_poll_due(&mut self, process: u32) {
        self.time_out_curl(process);
        if let Some(terminal) = self.terminals.get_mut(&process) {
            terminal.next_poll = None;
            self.poll(process);
        } else if let Some(change) = self.unattended.remove(&process) {
            self.complete_membership_change(change);
        }
    }

    /// Lets the swarm, the running commands and the expectations react to an event or an input.
    fn after_step(&mut self) {
        if self.swarm.has_others() {
            self.settle_planes();
        }
        self.swarm.settle();
        self.poll_pending_calls();
        self.poll_handlers();
        self.supervise();
        // The engine has to react to a kill, and may start a container again.
        while self.swarm.enforce_memory() {
            self.expectations.invalidate();
            self.supervise();
        }
        self.end_orphaned_execs();

        let (services, concerns_all) = self.swarm.kernel.changed.take_services();
        self.expectations.note_written(&services);
        self.wake_terminals(services, concerns_all);
        let assigned = self.swarm.kernel.changed.take_assigned();
        if !assigned.is_empty() {
            self.expectations.invalidate_services(assigned.into_iter());
        }

        self.swarm.causes.step = None;
        self.swarm.close_moment();
        self.watch_expectations();
    }

    /// Whether the availability of a task changes at a time without an event or a request.
    fn is_only_availability_change(&self, at: SimTime) -> bool {
        self.swarm.next_availability_change() == Some(at)
            && self.swarm.kernel.queue.next_at() != Some(at)
            && self.swarm.traffic.next_at() != Some(at)
    }

    /// Goes to a moment at which only the availability of a task changes.
    fn reach_availability_change(&mut self, at: SimTime) {
        if !self.swarm.traffic.has_clients() || self.play_traffic(at) {
            self.swarm.kernel.now = self.swarm.kernel.now.max(at);
            self.watch_expectations();
        }
    }
}

/// The earlier of two times, where `None` means never.
pub(super) fn earlier(a: Option<SimTime>, b: Option<SimTime>) -> Option<SimTime> {
    match (a, b) {
        (Some(a), Some(b)) => Some(a.min(b)),
        _ => a.or(b),
    }
}

/// Stores a response, and drops those that are no longer recent.
fn keep_answer(answers: &mut FlatMap<u32, Arc<Response>>, process: u32, response: Response) {
    let last_dropped = process.saturating_sub(ANSWERS_MAX);
    answers.retain(|&process, _| process > last_dropped);
    answers.insert(process, Arc::new(response));
}

impl World for Stage {
    type Input = Input;
    type Record = Record;

    fn now(&self) -> SimTime {
        self.swarm.kernel.now
    }

    fn next_at(&self) -> Option<SimTime> {
        if self.is_over_budget() {
            return None;
        }

        let activity_at = earlier(
            self.swarm.kernel.queue.next_at(),
            self.swarm.traffic.next_at(),
        );
        let evaluation_at = earlier(
            self.expectations.next_at(),
            self.swarm.next_availability_change(),
        );
        earlier(activity_at, evaluation_at)
    }

    fn step(&mut self) -> bool {
        let next_at = self.next_at();
        let change_at = next_at.filter(|&at| self.is_only_availability_change(at));
        self.swarm
            .advance_degraded_periods(next_at.unwrap_or_default());

        let has_stepped = match change_at {
            Some(at) => {
                self.reach_availability_change(at);
                true
            }
            None => !self.is_over_budget() && self.process_next(),
        };
        if has_stepped {
            self.charge_event();
        }
        has_stepped
    }

    fn wait_until(&mut self, moment: SimTime) {
        self.swarm.advance_degraded_periods(moment);
        self.play_traffic(moment);
        self.swarm.wait_until(moment);
    }

    /// Applies an input from outside at the current time, and charges it to the budget as an event.
    fn apply(&mut self, input: Input) {
        // Adding future steps changes nothing now. Any other input may change what clients and
        // expectations see.
        if !matches!(input, Input::Add(_)) {
            self.swarm.traffic.note_change();
            self.expectations.invalidate_all();
            self.swarm.task_ends.disturbed_at = self.swarm.kernel.now;
        }

        match input {
            Input::Act(action) => {
                // Names and connections in containers may now have other results.
                self.swarm.kernel.container_news.has_network_changed = true;
                self.play(&action);
                self.after_step();
            }
            Input::Type { on, line } => {
                self.type_line(&on, &line);
                self.after_step();
            }
            Input::Client { on, call } => {
                self.serve_client(&on, &call);
                self.after_step();
            }
            Input::Stdin { process, input } => {
                self.send_input(process, &input);
                self.after_step();
            }
            Input::Ask { on, request } => {
                self.swarm.kernel.container_news.has_network_changed = true;
                self.send(&on, &request);
                self.after_step();
            }
            Input::Interrupt { process } => {
                self.interrupt(process);
                self.swarm.log_processes();
                // The command may have run in another swarm than the one that reports follow.
                self.swarm.enter_followed();
            }
            Input::Add(steps) => self.add_steps(steps),
            // Sets how the ties, delays and races from now on are decided.
            Input::Choose { list, seed } => self.swarm.kernel.choose(list, seed),
            Input::Finish => {
                self.swarm.finish();
                self.judge(Expectations::finish);
            }
        }

        self.charge_event();
    }

    fn take_records(&mut self) -> Vec<Record> {
        self.swarm.take_records()
    }

    fn record_count(&self) -> u64 {
        self.swarm.record_count()
    }

    fn weight(&self) -> u64 {
        self.swarm.weight()
    }
}
