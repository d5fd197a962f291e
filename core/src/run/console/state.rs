//! The current state of a console: a simulation that runs as far as a line needs.

use std::fmt::Write as _;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use super::ending::LineEnding;
use super::files::BroughtFile;
use super::invariants::CallerInvariants;
use super::live::LiveLine;
use super::output::{LineOutput, LineReply};
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::base::diagnostic::Diagnostics;
use crate::base::kernel::HistoryPosition;
use crate::base::time::{HOUR, MILLISECOND, SECOND, SimTime, format_duration};
use crate::docker::http::{Request, Response};
use crate::run::report::problems::{self, Problem};
use crate::run::report::stalls::{self, StallKind};
use crate::run::report::timeline::{self, TimelineBuilder};
use crate::run::scenario::{Action, ParsedScenario, Step};
use crate::run::simulation::{
    Budget, ClientCall, ConvergenceWatch, HaltReason, Input, LiveOutput, RunLimit, Simulation,
};
use crate::shell::syntax::ListOperator;
use crate::shell::{HostShells, Line, Shell, replay};
use crate::state::context::{Record, RecordKind};

/// The maximum number of events for one line.
pub(super) const EVENTS_PER_LINE_MAX: u64 = 1_000_000;
/// A line that lets time pass sheds the records once it has this many.
const UNREPORTED_RECORDS_MAX: usize = 20_000;
/// The maximum simulated time for one line.
pub(super) const RUN_NS_MAX: u64 = HOUR;
/// How long a command waits for a service whose tasks keep ending: about three attempts.
const RESTART_LOOP_NS: u64 = 15 * SECOND;
/// How long followed output is shown.
pub(super) const FOLLOW_NS: u64 = 10 * SECOND;
/// The note under a command that the user has interrupted.
const PRESSED: &str = "^C\n";
/// The note under followed output when nothing more happens.
pub(crate) const QUIET_NOTE: &str = "(Ctrl-C: this command does not end by itself)\n";
/// How the note under a command begins that has waited in vain.
pub(crate) const GAVE_UP: &str = "(Ctrl-C: the command would";

/// Interrupts a line from another thread, as Ctrl-C does.
#[derive(Clone, Debug, Default)]
pub struct Interrupter(Arc<AtomicBool>);

impl Interrupter {
    /// Interrupts the current line: a docker command returns as after Ctrl-C, `run` and `tick`
    /// stop.
    pub fn press(&self) {
        self.0.store(true, Ordering::Relaxed);
    }

    /// Clears a previous press.
    pub fn release(&self) {
        self.0.store(false, Ordering::Relaxed);
    }

    /// Whether Ctrl-C was pressed since the last call.
    pub(super) fn take(&self) -> bool {
        self.0.swap(false, Ordering::Relaxed)
    }
}

/// How a run ended.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum StopReason {
    /// The run has reached its time or its condition, or has nothing left to do.
    Finished,
    /// The user has pressed Ctrl-C.
    Interrupted,
    /// The run has exceeded the limits of a line, or the budget.
    TooLong,
}

/// Decides for how long the simulation runs while a process has not ended.
struct ProcessWaiter {
    process: u32,
    /// The end of the wait, while the process follows output as `docker service logs -f` does.
    follow_until: Option<SimTime>,
}

impl ProcessWaiter {
    /// Sets the deadline when the process begins to follow output, and drops it when it stops.
    fn update_deadline(&mut self, run: &Simulation) {
        if !run.follows_output(self.process) {
            self.follow_until = None;
        } else if self.follow_until.is_none() {
            self.follow_until = Some(run.moment().time + FOLLOW_NS);
        }
    }

    fn is_worth_continuing(&self, run: &Simulation) -> bool {
        if !run.is_waiting(self.process) {
            return false;
        }
        match (self.follow_until, run.next_at()) {
            (Some(until), Some(next_event_at)) => next_event_at <= until,
            _ => !run.is_settled(),
        }
    }
}

/// Why the console interrupts a process.
enum InterruptCause {
    /// The user has pressed Ctrl-C.
    CtrlC,
    /// The process does not end within the limits of a line. The note is shown under its output.
    DoesNotEnd { note: String },
}

/// The part of a process's output that a live terminal has shown.
struct ShownLive {
    /// The output in all earlier records was shown.
    next_record: usize,
    /// What was shown of a pipeline whose filters record their output only after Ctrl-C.
    filtered: LineOutput,
}

impl ShownLive {
    fn before_record(next_record: usize) -> Self {
        Self {
            next_record,
            filtered: LineOutput::default(),
        }
    }
}

/// A command or a request that a machine has begun.
#[derive(Clone, Copy, Debug)]
pub(super) struct StartedProcess {
    pub(super) process: u32,
    /// The number of the first record that can have its output.
    pub(super) first_record: usize,
}

/// The state that a line can change.
#[derive(Clone, Debug)]
pub(crate) struct ConsoleState {
    pub(super) scenario: Arc<ParsedScenario>,
    pub(crate) simulation: Simulation,
    pub(crate) invariants: CallerInvariants,
    pub(super) interrupter: Interrupter,
    /// The machine at which lines are typed.
    pub(super) node: String,
    /// The machines from which `ssh` has led to the current one, the most recent one last.
    pub(super) logins: Vec<String>,
    /// Whether nothing has happened at the current moment.
    pub(super) is_free: bool,
    /// The number of records that were reported.
    pub(super) reported_count: usize,
    /// The processes whose output was already shown.
    pub(super) answered: FlatSet<u32>,
    /// The contents of the files that the caller has provided.
    pub(super) brought: Arc<FlatMap<BroughtFile, Arc<str>>>,
    /// By node: its shell as a script of the console has left it. The machine gets it with its next
    /// line, so that a loop over console commands takes no more moments than these.
    pub(super) shells: FlatMap<String, Shell>,
    /// Whether Ctrl-C has stopped something since this was last cleared.
    pub(super) was_interrupted: bool,
    pub(super) live: Option<LiveLine>,
    /// Whether the running line is one of [`super::Console::type_watched`].
    pub(super) is_watched: bool,
    pub(super) ending: LineEnding,
}

impl ConsoleState {
    pub(super) fn new(
        scenario: ParsedScenario,
        interrupter: Interrupter,
        budget: Budget,
    ) -> Result<Self, Diagnostics> {
        let simulation = Simulation::start(&scenario, &budget.into())?.into_session(&scenario);
        let reported_count = simulation.record_count();
        Ok(Self {
            node: scenario.first_manager().to_owned(),
            logins: Vec::new(),
            scenario: scenario.into(),
            simulation,
            interrupter,
            invariants: CallerInvariants::default(),
            is_free: true,
            reported_count,
            answered: FlatSet::new(),
            brought: Arc::default(),
            shells: FlatMap::new(),
            was_interrupted: false,
            live: None,
            is_watched: false,
            ending: LineEnding::default(),
        })
    }

    pub(super) fn now(&self) -> SimTime {
        self.simulation.moment().time
    }

    /// Runs until a moment, within the limits of one line.
    pub(super) fn advance(&mut self, moment: SimTime) -> StopReason {
        self.advance_with(moment, &mut |_| {})
    }

    /// Like [`Self::advance`], and returns the events. The records of a long stretch are reported
    /// as they come and then shed, so that a restart loop over days needs little memory.
    fn advance_and_report(&mut self, moment: SimTime) -> (StopReason, String) {
        let scenario = self.scenario.clone();
        let mut builder = None;
        let mut lines = Vec::new();
        let mut report_new_records = |state: &mut Self| {
            let (records, first) = state.simulation.records_from(state.reported_count);
            let first = first.min(records.len());
            let store = &state.simulation.swarm().kernel.store;
            let builder = builder
                .get_or_insert_with(|| TimelineBuilder::resuming(records, first, store, &scenario));
            for record in records[first..].iter().filter(|it| state.is_reported(it)) {
                lines.extend(builder.see(record));
            }
            state.reported_count = state.simulation.record_count();
        };

        let reason = self.advance_with(moment, &mut |state| {
            report_new_records(state);
            state.simulation.shed_records();
        });
        report_new_records(self);

        if let Some(builder) = builder {
            lines.extend(builder.finish());
        }
        (reason, timeline::text(&lines))
    }

    /// Like [`Self::advance`], and calls `on_many_records` whenever records have piled up.
    fn advance_with(
        &mut self,
        moment: SimTime,
        on_many_records: &mut dyn FnMut(&mut Self),
    ) -> StopReason {
        let limit = self.limit(moment);
        let input_count = self.simulation.input_count();
        loop {
            let record_count_max = self.simulation.record_count() + UNREPORTED_RECORDS_MAX;
            match self.run_while(limit, |run| run.record_count() <= record_count_max) {
                None => return StopReason::Interrupted,
                Some(HaltReason::EventLimit) => return StopReason::TooLong,
                Some(HaltReason::Condition) => on_many_records(self),
                Some(HaltReason::Idle | HaltReason::TimeLimit) => break,
            }
        }

        // The new moment is free unless an event has happened at it, or inputs were replayed.
        let is_free = self.is_free || self.now() != moment;
        self.simulation.run_until(moment);
        self.is_free = is_free && input_count == self.simulation.input_count();
        StopReason::Finished
    }

    /// Advances to a moment at which nothing else happens, and discards the future.
    pub(super) fn find_free_moment(&mut self) {
        self.simulation.forget_ahead();
        while !self.is_free || self.simulation.next_at() == Some(self.now()) {
            let next = SimTime((self.now().0 / MILLISECOND + 1).saturating_mul(MILLISECOND));
            if next <= self.now() || self.advance(next) == StopReason::TooLong {
                break;
            }
        }
        self.is_free = false;
    }

    /// Runs a line, with the variables that scripts of the console have set, until it returns.
    pub(super) fn run_line(&mut self, node: &str, line: Line) -> LineReply {
        self.hand_over_shell(node);
        let output = self.enter(node, line);
        LineReply {
            text: output.shown + &output.note,
            exit_code: output.exit_code,
        }
    }

    /// Gives a machine the variables that scripts of the console have set.
    pub(super) fn hand_over_shell(&mut self, node: &str) {
        if self.simulation.is_up(node)
            && let Some(shell) = self.shells.remove(node)
        {
            let changes = replay::shell_changes(self.host(node).shell(), &shell);
            if !changes.is_empty() {
                self.enter(node, Line::joined(changes, ListOperator::Then));
            }
        }
    }

    /// The files and the shell of a machine.
    pub(super) fn host(&self, node: &str) -> HostShells {
        let mut hosts = self.simulation.swarm().kernel.client.clone();
        hosts.stand_at(node);
        hosts
    }

    /// Applies an action at the next free moment.
    pub(crate) fn act(&mut self, action: Action) {
        self.find_free_moment();
        self.simulation.act(action);
        self.invariants.check(self.simulation.swarm());
    }

    /// Runs until a moment, with no limit but the budget.
    pub(crate) fn go_to_moment(&mut self, moment: SimTime) {
        self.advance_without_limit(moment, &mut |_| {});
    }

    /// Like [`Self::go_to_moment`], but sheds the records of a long stretch.
    pub(crate) fn skip_to(&mut self, moment: SimTime) {
        self.advance_without_limit(moment, &mut |state| state.simulation.shed_records());
    }

    fn advance_without_limit(
        &mut self,
        moment: SimTime,
        on_many_records: &mut dyn FnMut(&mut Self),
    ) {
        loop {
            let reason = self.advance_with(moment, on_many_records);
            if reason == StopReason::Finished || self.simulation.is_over_budget() {
                return;
            }
        }
    }

    /// Runs until nothing is left to do or a moment has come, and sheds the records.
    pub(crate) fn skip_until_quiet(&mut self, latest: SimTime) {
        let mut shed_at = self.simulation.record_count();
        self.run_while(RunLimit::until(latest), |run| {
            if run.record_count() > shed_at + UNREPORTED_RECORDS_MAX {
                shed_at = run.record_count();
                run.shed_records();
            }
            !run.is_quiet()
        });
    }

    /// Lets the events happen that are due now.
    pub(crate) fn run_due_events(&mut self) {
        let now = self.now();
        self.simulation.run_while(RunLimit::until(now), |run| {
            self.invariants.check(run.swarm());
            true
        });
        self.simulation.run_until(now);
    }

    /// Runs until every service has converged. False if nothing more happens or an hour passes
    /// before that.
    pub(crate) fn converge(&mut self) -> bool {
        self.run_to_convergence();
        self.has_converged()
    }

    pub(super) fn run_to_convergence(&mut self) -> StopReason {
        let mut watch = ConvergenceWatch::default();
        self.step_until(|run| watch.has_converged(run) || run.is_settled())
    }

    pub(super) fn has_converged(&self) -> bool {
        ConvergenceWatch::default().has_converged(&self.simulation)
    }

    /// Advances to a free moment, and returns the process that the next input starts there.
    fn prepare_process(&mut self) -> StartedProcess {
        self.find_free_moment();
        StartedProcess {
            process: self.simulation.next_process(),
            first_record: self.simulation.record_count(),
        }
    }

    /// Runs a line until it returns.
    pub(crate) fn enter(&mut self, node: &str, line: Line) -> LineOutput {
        let started = self.prepare_process();
        self.simulation.enter(node, line);
        self.await_end(node, started)
    }

    /// Sends a request to the engine of a machine. The error says why there is no response.
    pub(super) fn ask(&mut self, node: &str, request: &Request) -> Result<Response, String> {
        let started = self.prepare_process();
        self.simulation.ask(node, request.clone());
        let output = self.await_end(node, started);

        let response = self.simulation.answer(started.process).cloned();
        response.ok_or(output.stderr + &output.note)
    }

    /// Starts the call of a real client. `call` builds it from its process number.
    pub(super) fn start_call(
        &mut self,
        node: &str,
        call: impl FnOnce(u32) -> ClientCall,
    ) -> StartedProcess {
        let started = self.prepare_process();
        self.simulation.apply(Input::Client {
            on: node.to_owned(),
            call: Arc::new(call(started.process)),
        });
        self.answered.insert(started.process);
        started
    }

    /// Runs until a process ends, and interrupts it if it does not. Returns the output that no
    /// terminal has shown.
    pub(super) fn await_end(&mut self, node: &str, started: StartedProcess) -> LineOutput {
        let start = self.simulation.position();
        let output = if let Some(cause) = self.wait_for(started.process) {
            self.follow_and_interrupt(node, started, start, cause)
        } else {
            let mut output = LineOutput::default();
            output.read(&self.simulation, started.process, started.first_record);
            output
        };

        self.answered.insert(started.process);
        output
    }

    /// Sends Ctrl-C to a process that has not ended, and returns the output that no terminal has
    /// shown. A live terminal first follows the process from `start` on, until the user presses the
    /// key.
    fn follow_and_interrupt(
        &mut self,
        node: &str,
        started: StartedProcess,
        start: HistoryPosition,
        cause: InterruptCause,
    ) -> LineOutput {
        let process = started.process;
        let nothing_shown = ShownLive::before_record(started.first_record);
        let (shown, note) = match cause {
            InterruptCause::CtrlC => (nothing_shown, PRESSED.to_owned()),
            InterruptCause::DoesNotEnd { note } => match self.replay_live(node, started, start) {
                // The terminal has echoed the key.
                Some(shown) => (shown, "\n".to_owned()),
                None => (nothing_shown, note),
            },
        };

        // A command such as `docker service logs -f` is meant not to end. Any other is stuck.
        let is_stuck = !self.simulation.follows_output(process);
        self.ending.was_stuck |= is_stuck;
        self.ending.was_followed |= !is_stuck;
        self.interrupt(node, process);

        let mut output = LineOutput {
            note,
            is_stuck,
            ..LineOutput::default()
        };
        output.read(&self.simulation, process, shown.next_record);
        output.leave_out(&shown.filtered);
        output
    }

    /// Shows the output of a process in real time from `start` on, until the user presses Ctrl-C.
    /// Returns `None` if there is no live terminal, or no output that one could follow.
    fn replay_live(
        &mut self,
        node: &str,
        started: StartedProcess,
        start: HistoryPosition,
    ) -> Option<ShownLive> {
        let terminal = self.terminal()?;
        let kind = self.simulation.live_output(started.process)?;

        // The simulation has run ahead to find that the process does not end.
        if self.simulation.position() != start {
            self.simulation.rewind(start);
        }

        if kind == LiveOutput::Filtered {
            return Some(ShownLive {
                next_record: started.first_record,
                filtered: self.follow_filtered(&*terminal, node, started),
            });
        }
        let is_screen = kind == LiveOutput::Screens;
        let next_record = self.follow(&*terminal, started, is_screen);
        Some(ShownLive::before_record(next_record))
    }

    /// Presses Ctrl-C at the next free moment, unless the process has returned by then.
    fn interrupt(&mut self, node: &str, process: u32) {
        self.find_free_moment();
        if self.simulation.is_waiting(process) {
            let node = node.to_owned();
            self.simulation.act(Action::Interrupt { node });
            self.invariants.check(self.simulation.swarm());
        }
    }

    /// Runs the simulation while a process waits. Returns `None` if the process has ended, or else
    /// why it has to be interrupted.
    fn wait_for(&mut self, process: u32) -> Option<InterruptCause> {
        let began = self.now();
        let mut wait = ProcessWaiter {
            process,
            follow_until: None,
        };
        let halt = self.run_while(self.limit(began + RUN_NS_MAX), |run| {
            wait.update_deadline(run);
            wait.is_worth_continuing(run)
        });
        if !self.simulation.is_waiting(process) {
            return None;
        }

        let Some(halt) = halt else {
            return Some(InterruptCause::CtrlC);
        };
        if self.is_watched
            && let Some(until) = wait.follow_until
        {
            self.advance(until);
        }

        let is_following = wait.follow_until.is_some();
        let note = self.interruption_note(halt, began, is_following);
        Some(InterruptCause::DoesNotEnd { note })
    }

    /// Says why a process that has waited since `began` is interrupted. May set the clock back, as
    /// [`Self::give_up`] describes.
    fn interruption_note(
        &mut self,
        halt: HaltReason,
        began: SimTime,
        is_following: bool,
    ) -> String {
        if self.simulation.is_over_budget() {
            // `Console::undoable` reports a budget that is used up.
            String::new()
        } else if halt.is_cut_short() {
            self.give_up(began)
        } else if !is_following {
            self.never_returns_note()
        } else if self.simulation.next_at().is_some() {
            follow_note()
        } else {
            QUIET_NOTE.to_owned()
        }
    }

    /// The note under a command that still waits in a settled swarm, with what is stalled.
    fn never_returns_note(&self) -> String {
        let mut stalls = stalls::of(&self.simulation);
        stalls.retain(|stall| stall.kind != StallKind::Line);
        format!("{GAVE_UP} never return)\n{}", stalls::render(&stalls))
    }

    /// Says why a command has not returned within the limits of a line. If it waits for a service
    /// whose tasks keep ending, the clock goes back to when a user would have seen that and pressed
    /// Ctrl-C.
    fn give_up(&mut self, began: SimTime) -> String {
        let over_limit = format!(
            "{GAVE_UP} keep waiting; the limit is an hour or {EVENTS_PER_LINE_MAX} events)\n"
        );
        if self.simulation.waiting_lines().next().is_none() {
            return over_limit;
        }

        // List the restart loops of the services that have changed since the command began.
        let mut text = format!("{GAVE_UP} keep waiting)\n");
        let store = &self.simulation.swarm().kernel.store;
        let mut last_changed_at = None;
        for problem in problems::of(&self.simulation, &[]) {
            if let Problem::Loop(endless) = &problem
                && let Some(service) = store.service_by_name(&endless.service)
                && service.meta.updated_at >= began
            {
                last_changed_at = last_changed_at.max(Some(service.meta.updated_at));
                let _ = writeln!(text, "{problem}");
            }
        }

        let Some(last_changed_at) = last_changed_at else {
            return over_limit;
        };
        self.simulation
            .seek(self.now().min(last_changed_at + RESTART_LOOP_NS));
        text
    }

    /// The results of the expectations that are judged at the end of the run. A copy ends, so the
    /// session can go on. Lessons have their own verdicts.
    pub(super) fn final_expectations(&self) -> String {
        if self.scenario.lesson.is_some() || self.scenario.expectations.is_empty() {
            return String::new();
        }

        let mut copy = self.simulation.fork();
        if let Some(until) = self.scenario.until.filter(|&until| until > self.now()) {
            copy.run_until(until);
        }
        let first = copy.record_count();
        copy.finish();

        let (records, first) = copy.records_from(first);
        let store = &copy.swarm().kernel.store;
        timeline::text(&timeline::lines_since(
            records,
            first,
            |_: &Record| true,
            store,
            &self.scenario,
        ))
    }

    /// Runs until the condition holds or nothing is left to do. There is a limit, because a service
    /// whose containers keep ending never settles.
    pub(super) fn step_until(
        &mut self,
        mut condition: impl FnMut(&Simulation) -> bool,
    ) -> StopReason {
        let limit = self.limit(self.now() + RUN_NS_MAX);
        match self.run_while(limit, |run| !condition(run) && !run.is_quiet()) {
            None => StopReason::Interrupted,
            Some(halt) if halt.is_cut_short() => StopReason::TooLong,
            Some(_) => StopReason::Finished,
        }
    }

    /// Runs until the containers of a machine have stopped and started again. A run does not wait
    /// for all of that.
    pub(super) fn await_restart(&mut self, machine: &str) {
        let limit = self.limit(self.now() + RUN_NS_MAX);
        self.run_while(limit, |run| run.is_restarting(machine));
    }

    /// The limit of a line that starts now.
    fn limit(&self, until: SimTime) -> RunLimit {
        let events = self.simulation.moment().events + EVENTS_PER_LINE_MAX;
        RunLimit { until, events }
    }

    /// Runs while a condition holds. None if it is interrupted.
    pub(crate) fn run_while(
        &mut self,
        limit: RunLimit,
        mut condition: impl FnMut(&mut Simulation) -> bool,
    ) -> Option<HaltReason> {
        let before = self.simulation.moment();
        let mut is_interrupted = false;
        let halt = self.simulation.run_while(limit, |run| {
            self.invariants.check(run.swarm());
            let goes_on = condition(run);
            let has_more = run.next_at().is_some_and(|at| at <= limit.until);
            is_interrupted = goes_on && has_more && self.interrupter.take();
            goes_on && !is_interrupted
        });

        self.is_free &= self.simulation.moment() == before;
        self.was_interrupted |= is_interrupted;
        (!is_interrupted).then_some(halt)
    }

    /// Runs until a moment. Returns the events, and why the run has stopped early if it has.
    pub(super) fn report_until(&mut self, moment: SimTime) -> String {
        let (reason, mut text) = self.advance_with_final_expectations(moment);
        match reason {
            StopReason::Finished => {}
            StopReason::Interrupted => text.push_str("^C\n"),
            StopReason::TooLong if self.simulation.is_over_budget() => {}
            StopReason::TooLong => {
                let _ = writeln!(text, "stopped: {EVENTS_PER_LINE_MAX} events in one line");
            }
        }
        text
    }

    /// Like [`Self::advance_and_report`]. If the scenario ends on the way, its last expectations
    /// are reported at that time.
    fn advance_with_final_expectations(&mut self, moment: SimTime) -> (StopReason, String) {
        let scenario_end = self
            .scenario
            .until
            .filter(|&until| self.now() < until && until <= moment);
        let Some(scenario_end) = scenario_end else {
            return self.advance_and_report(moment);
        };

        let (reason, mut text) = self.advance_and_report(scenario_end);
        if reason != StopReason::Finished {
            return (reason, text);
        }
        text += &self.final_expectations();

        let (reason, later_events) = self.advance_and_report(moment);
        (reason, text + &later_events)
    }

    /// Whether a record is an event to report, unlike the typed lines and their output.
    fn is_reported(&self, record: &Record) -> bool {
        match record.what {
            RecordKind::Command { process, .. }
            | RecordKind::Output { process, .. }
            | RecordKind::Exit { process, .. } => !self.answered.contains(&process),
            _ => true,
        }
    }

    /// The events since the last report.
    pub(super) fn take_new_events(&mut self) -> String {
        let (records, first) = self.simulation.records_from(self.reported_count);
        let store = &self.simulation.swarm().kernel.store;
        let lines = timeline::lines_since(
            records,
            first,
            |it| self.is_reported(it),
            store,
            &self.scenario,
        );
        self.reported_count = self.simulation.record_count();
        timeline::text(&lines)
    }

    /// Counts the events since the last report as reported if they take more than so many lines,
    /// and returns the note that stands for them.
    pub(super) fn leave_out_earlier_events(&mut self, line_count_max: usize) -> &'static str {
        let reported_count = self.reported_count;
        if self.take_new_events().lines().count() > line_count_max {
            return "(earlier events are left out; `timeline` shows them)\n";
        }
        self.reported_count = reported_count;
        ""
    }

    /// All events.
    pub(super) fn all_events(&mut self) -> String {
        let records = self.simulation.records();
        let store = &self.simulation.swarm().kernel.store;
        let lines = timeline::lines(records, store, &self.scenario);
        self.reported_count = records.len();
        timeline::text(&lines)
    }

    /// The scenario with the inputs so far as further steps.
    pub(super) fn saved(&self) -> ParsedScenario {
        let mut scenario = ParsedScenario::clone(&self.scenario);
        let now = self.now();
        let is_over = scenario.steps.iter().all(|step| step.at <= now);

        // Each typed line has its own moment, which identifies it.
        let failure_times: FlatSet<SimTime> = self
            .simulation
            .failed_lines()
            .iter()
            .filter(|failed| failed.line.is_none() && failed.failure.is_some())
            .map(|failed| failed.at_ns)
            .collect();
        let typed = self.simulation.inputs().map(|(at, action)| Step {
            fails: matches!(action, Action::Run { .. }) && failure_times.contains(&at),
            ..Step::new(at, action)
        });
        scenario.steps.extend(typed);
        scenario.steps.order_by_key(|step| step.at);

        if is_over {
            scenario.until = Some(now);
        }
        scenario
    }
}

/// The note under output that was followed for a while.
pub(crate) fn follow_note() -> String {
    format!(
        "(Ctrl-C after {}: this command does not end by itself)\n",
        format_duration(FOLLOW_NS)
    )
}
