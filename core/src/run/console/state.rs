//! The current state of a console: a simulation that runs as far as a line needs.

use std::fmt::Write as _;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use super::ending::LineEnding;
use super::invariants::CallerInvariants;
use super::live::LiveLine;
use super::output::LineOutput;
use super::{ConsoleResult, moment, short};
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::base::diagnostic::Diagnostics;
use crate::base::time::{HOUR, MILLISECOND, SECOND, SimTime, format_duration};
use crate::docker::http::{Request, Response};
use crate::run::report::problems::{self, Problem};
use crate::run::report::stalls::{self, StallKind};
use crate::run::report::timeline;
use crate::run::scenario::SharedScenario;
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
const RUN_NS_MAX: u64 = HOUR;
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

    /// Whether it was pressed since the last call.
    pub(super) fn take(&self) -> bool {
        self.0.swap(false, Ordering::Relaxed)
    }
}

/// How a run ended.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum StopReason {
    Arrived,
    Interrupted,
    TooLong,
}

/// The state that a line can change.
#[derive(Clone, Debug)]
pub(crate) struct ConsoleState {
    pub(super) scenario: SharedScenario,
    pub(crate) simulation: Simulation,
    pub(crate) invariants: CallerInvariants,
    pub(super) interrupter: Interrupter,
    pub(super) node: String,
    /// The nodes from which `ssh` has led there, the last one last.
    pub(super) logins: Vec<String>,
    /// Whether nothing has happened at the current moment.
    pub(super) is_free: bool,
    /// The number of records that were reported.
    pub(super) reported_count: usize,
    /// The processes whose output was already shown.
    pub(super) answered: FlatSet<u32>,
    /// Files that the caller provided, by node and name.
    pub(super) brought: Arc<FlatMap<(String, String), Arc<str>>>,
    /// By node: its shell as a script of the console has left it. The machine gets it with its next
    /// line, so that a loop over console commands takes no more moments than these.
    pub(super) shells: FlatMap<String, Shell>,
    /// Whether Ctrl-C has stopped something since this was last cleared.
    pub(super) was_interrupted: bool,
    /// Whether `run until converged` has ended without convergence since this was last cleared.
    pub(super) has_missed_goal: bool,
    pub(super) live: Option<LiveLine>,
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
            has_missed_goal: false,
            live: None,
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

    /// The same, and returns the events. The records of a long stretch are told as they come and
    /// shed, so that a restart loop over days needs little memory.
    fn advance_and_report(&mut self, moment: SimTime) -> (StopReason, String) {
        let scenario = self.scenario.clone();
        let (mut timeline_builder, mut lines) = (None, Vec::new());
        let mut catch_up = |state: &mut Self| {
            let (records, first) = state.simulation.records_from(state.reported_count);
            let (first, store) = (
                first.min(records.len()),
                &state.simulation.swarm().kernel.store,
            );
            let timeline_builder = timeline_builder.get_or_insert_with(|| {
                timeline::TimelineBuilder::resuming(records, first, store, &scenario)
            });
            for record in records[first..].iter().filter(|it| state.is_reported(it)) {
                lines.extend(timeline_builder.see(record));
            }
            state.reported_count = state.simulation.record_count();
        };
        let reason = self.advance_with(moment, &mut |state| {
            catch_up(state);
            state.simulation.shed_records();
        });
        catch_up(self);
        lines.extend(
            timeline_builder
                .into_iter()
                .flat_map(timeline::TimelineBuilder::finish),
        );
        (reason, timeline::text(&lines))
    }

    fn advance_with(
        &mut self,
        moment: SimTime,
        on_many_records: &mut dyn FnMut(&mut Self),
    ) -> StopReason {
        let (limit, inputs) = (self.limit(moment), self.simulation.input_count());
        loop {
            let most = self.simulation.record_count() + UNREPORTED_RECORDS_MAX;
            match self.run_while(limit, |run| run.record_count() <= most) {
                None => return StopReason::Interrupted,
                Some(HaltReason::EventLimit) => return StopReason::TooLong,
                Some(HaltReason::Condition) => on_many_records(self),
                Some(HaltReason::Idle | HaltReason::TimeLimit) => break,
            }
        }
        let is_free = self.is_free || self.now() != moment;
        self.simulation.run_until(moment);
        self.is_free = is_free && inputs == self.simulation.input_count();
        StopReason::Arrived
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

    /// Runs a line until it returns. Gives its output and exit code.
    pub(super) fn docker(&mut self, node: &str, line: Line) -> (String, u8) {
        self.hand_over_shell(node);
        let typed = self.enter(node, line);
        (typed.shown + &typed.note, typed.exit_code)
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
        while self.advance(moment) != StopReason::Arrived && !self.simulation.is_over_budget() {}
    }

    /// Like [`Self::go_to_moment`], but sheds the records of a long stretch.
    pub(crate) fn skip_to(&mut self, moment: SimTime) {
        while self.advance_with(moment, &mut |state| state.simulation.shed_records())
            != StopReason::Arrived
            && !self.simulation.is_over_budget()
        {}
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
        self.run_to_convergence().0
    }

    fn run_to_convergence(&mut self) -> (bool, StopReason) {
        let mut watch = ConvergenceWatch::default();
        let reason = self.step_until(|run| watch.has_converged(run) || run.is_settled());
        (
            ConvergenceWatch::default().has_converged(&self.simulation),
            reason,
        )
    }

    /// Runs a line until it returns.
    pub(crate) fn enter(&mut self, node: &str, line: Line) -> LineOutput {
        self.find_free_moment();
        let first = self.simulation.record_count();
        let process = self.simulation.enter(node, line);
        self.await_end(node, process, first)
    }

    /// Sends a request to the engine of a machine. The error says why there is no response.
    pub(super) fn ask(&mut self, node: &str, request: &Request) -> Result<Response, String> {
        self.find_free_moment();
        let first = self.simulation.record_count();
        let process = self.simulation.ask(node, request.clone());
        let typed = self.await_end(node, process, first);
        let response = self.simulation.answer(process).cloned();
        response.ok_or(typed.stderr + &typed.note)
    }

    /// Starts the call of a real client, given its process number. Returns that and its first
    /// record.
    pub(super) fn start_call(
        &mut self,
        node: &str,
        call: impl FnOnce(u32) -> ClientCall,
    ) -> (u32, usize) {
        self.find_free_moment();
        let (process, first) = (
            self.simulation.next_process(),
            self.simulation.record_count(),
        );
        self.simulation.apply(Input::Client {
            on: node.to_owned(),
            call: Arc::new(call(process)),
        });
        self.answered.insert(process);
        (process, first)
    }

    /// Runs until a process ends. Gives its output since a record.
    pub(super) fn await_end(&mut self, node: &str, process: u32, mut first: usize) -> LineOutput {
        let mut typed = LineOutput::default();
        let (start, mut shown) = (self.simulation.position(), LineOutput::default());
        if let Some(mut note) = self.wait_for(process) {
            // Only now is it known that the command does not end, so it runs once more, in real
            // time.
            if let Some((terminal, kind)) =
                self.terminal().zip(self.simulation.live_output(process))
                && note != PRESSED
            {
                if self.simulation.position() != start {
                    self.simulation.rewind(start);
                }
                if kind == LiveOutput::Filtered {
                    shown = self.follow_filtered(&*terminal, node, process, first);
                } else {
                    first = self.follow(&*terminal, process, first, kind == LiveOutput::Screens);
                }
                // The terminal has echoed the key.
                "\n".clone_into(&mut note);
            }
            typed.is_stuck = !self.simulation.follows_output(process);
            self.ending.was_stuck |= typed.is_stuck;
            self.ending.was_followed |= !typed.is_stuck;
            typed.note = note;
            self.find_free_moment();
            // It may have returned in the meantime.
            if self.simulation.is_waiting(process) {
                let node = node.to_owned();
                self.simulation.act(Action::Interrupt { node });
                self.invariants.check(self.simulation.swarm());
            }
        }
        typed.read(&self.simulation, process, first);
        typed.leave_out(&shown);
        self.answered.insert(process);
        typed
    }

    /// Runs while a process waits. If it has to be interrupted, says why.
    fn wait_for(&mut self, process: u32) -> Option<String> {
        let began = self.now();
        let mut shown_until = None;
        let halt = self.run_while(self.limit(began + RUN_NS_MAX), |run| {
            let until = shown_until.unwrap_or(run.moment().time + FOLLOW_NS);
            shown_until = run.follows_output(process).then_some(until);
            run.is_waiting(process)
                && match shown_until.zip(run.next_at()) {
                    Some((until, next)) => next <= until,
                    None => !run.is_settled(),
                }
        });
        self.simulation.is_waiting(process).then(|| match halt {
            None => PRESSED.to_owned(),
            Some(_) if self.simulation.is_over_budget() => String::new(),
            Some(halt) if halt.is_cut_short() => self.give_up(began),
            Some(_) if shown_until.is_some() && self.simulation.next_at().is_some() => {
                follow_note()
            }
            Some(_) if shown_until.is_some() => QUIET_NOTE.to_owned(),
            Some(_) => {
                let mut stalls = stalls::of(&self.simulation);
                stalls.retain(|stall| stall.kind != StallKind::Line);
                let stalls = stalls::render(&stalls);
                format!("{GAVE_UP} never return)\n{stalls}")
            }
        })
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
        let mut text = format!("{GAVE_UP} keep waiting)\n");
        let store = &self.simulation.swarm().kernel.store;
        let mut changed = None;
        for problem in problems::of(&self.simulation, &[]) {
            if let Problem::Loop(endless) = &problem
                && let Some(service) = store.service_by_name(&endless.service)
                && service.meta.updated_at >= began
            {
                changed = changed.max(Some(service.meta.updated_at));
                let _ = writeln!(text, "{problem}");
            }
        }
        let Some(changed) = changed else {
            return over_limit;
        };
        self.simulation
            .seek(self.now().min(changed + RESTART_LOOP_NS));
        text
    }

    /// The results of the expectations that are judged at the end of the run. A copy ends, so the
    /// session can go on. Lessons have their own verdicts.
    fn ending(&self) -> String {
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

    pub(super) fn tick(&mut self, rest: &str) -> ConsoleResult {
        if rest.is_empty() {
            if !self.simulation.step() {
                return Ok("the swarm is idle\n".to_owned());
            }
            self.is_free = false;
            return Ok(self.new_events());
        }
        let moment = SimTime(self.now().0.saturating_add(moment(rest)?.0));
        Ok(self.go_on(moment))
    }

    pub(super) fn run(&mut self, rest: &str) -> ConsoleResult {
        let goal = rest.strip_prefix("until").unwrap_or(rest).trim();
        match goal {
            "converged" => {
                let (is_converged, reason) = self.run_to_convergence();
                self.has_missed_goal = !is_converged;
                let mut text = self.new_events();
                text.push_str(match (is_converged, reason) {
                    (true, _) => "converged\n",
                    (false, StopReason::Arrived) => "not converged, and no more events are due\n",
                    (false, StopReason::Interrupted) => "^C\n",
                    (false, StopReason::TooLong) if self.simulation.is_over_budget() => "",
                    (false, StopReason::TooLong) => {
                        "not converged yet; repeat `run until converged` to wait longer\n"
                    }
                });
                if reason == StopReason::Arrived && !is_converged {
                    let stalls = self.stalls();
                    if stalls.is_empty() {
                        for problem in problems::of_unconverged(&self.simulation) {
                            let _ = writeln!(text, "! {problem}");
                        }
                    }
                    text.push_str(&stalls);
                }
                Ok(text)
            }
            "quiet" => {
                let reason = self.step_until(|_| false);
                let mut text = self.new_events();
                match reason {
                    StopReason::Arrived => text.push_str(&(self.ending() + &self.stalls())),
                    StopReason::Interrupted => text.push_str("^C\n"),
                    StopReason::TooLong if self.simulation.is_over_budget() => {}
                    StopReason::TooLong => {
                        text.push_str(&self.ending());
                        let duration = format_duration(RUN_NS_MAX);
                        let _ = writeln!(text, "not quiet after another {duration}");
                    }
                }
                Ok(text)
            }
            "" => Err("usage: run until converged|quiet|30s".to_owned()),
            at => {
                let at = moment(at)?;
                if at < self.now() {
                    return Err(format!("{} has passed; `goto` goes back", short(at)));
                }
                Ok(self.go_on(at))
            }
        }
    }

    /// Runs until the condition holds or nothing is left to do. There is a limit, because a service
    /// whose containers keep ending never settles.
    pub(super) fn step_until(&mut self, mut is_so: impl FnMut(&Simulation) -> bool) -> StopReason {
        let limit = self.limit(self.now() + RUN_NS_MAX);
        match self.run_while(limit, |run| !is_so(run) && !run.is_quiet()) {
            None => StopReason::Interrupted,
            Some(halt) if halt.is_cut_short() => StopReason::TooLong,
            Some(_) => StopReason::Arrived,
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
        let (before, mut is_interrupted) = (self.simulation.moment(), false);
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

    pub(super) fn go_on(&mut self, moment: SimTime) -> String {
        let mut text = String::new();
        let mut reason = StopReason::Arrived;
        let is_passed = |&until: &SimTime| self.now() < until && until <= moment;
        if let Some(until) = self.scenario.until.filter(is_passed) {
            (reason, text) = self.advance_and_report(until);
            if reason == StopReason::Arrived {
                text += &self.ending();
            }
        }
        if reason == StopReason::Arrived {
            let (rest, told) = self.advance_and_report(moment);
            reason = rest;
            text += &told;
        }
        match reason {
            StopReason::Arrived => {}
            StopReason::Interrupted => text.push_str("^C\n"),
            StopReason::TooLong if self.simulation.is_over_budget() => {}
            StopReason::TooLong => {
                let _ = writeln!(text, "stopped: {EVENTS_PER_LINE_MAX} events in one line");
            }
        }
        text
    }

    pub(super) fn go_to(&mut self, rest: &str) -> ConsoleResult {
        let at = moment(rest)?;
        if at >= self.now() {
            return Ok(self.go_on(at));
        }
        self.simulation.seek(at);
        self.shells.clear();
        self.is_free = false;
        self.reported_count = self.simulation.record_count();
        Ok(String::new())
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
    pub(super) fn new_events(&mut self) -> String {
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
        if self.new_events().lines().count() > line_count_max {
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

    pub(super) fn saved(&self) -> ParsedScenario {
        let mut scenario = ParsedScenario::clone(&self.scenario);
        let now = self.now();
        let is_over = scenario.steps.iter().all(|step| step.at <= now);
        // Each typed line has its own moment, which identifies it.
        let failed = self.simulation.failed_lines().iter();
        let failed = failed.filter(|failed| failed.line.is_none() && failed.failure.is_some());
        let failed: FlatSet<SimTime> = failed.map(|failed| failed.at_ns).collect();
        let typed = self.simulation.inputs().map(|(at, action)| Step {
            fails: matches!(action, Action::Run { .. }) && failed.contains(&at),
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
