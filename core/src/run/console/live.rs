//! A console whose clock runs: time passes between lines, and a command that never ends is shown as
//! it goes.
//!
//! Real time is the caller's. Here it only decides at which moments lines and Ctrl-C arrive, and a
//! saved session has those moments.

use std::fmt::Debug;
use std::panic::RefUnwindSafe;
use std::sync::Arc;

use super::output::LineOutput;
use super::state::{ConsoleState, StartedProcess, StopReason};
use super::tips::has_changes_in_progress;
use super::{Answer, Console};
use crate::base::time::{MILLISECOND, SECOND, SimTime};
use crate::run::scenario::Action;
use crate::run::simulation::{HaltReason, RunLimit};
use crate::shell::Printed;
use crate::state::context::{Record, RecordKind};

/// The time that one line can cost in a lesson with a deadline.
const LESSON_WAIT_NS: u64 = 5 * SECOND;

/// A terminal with a real clock, for [`Console::type_line_at`].
pub trait LiveTerminal: Debug + Send + Sync + RefUnwindSafe {
    /// Shows output of the running line. With `is_screen`, it replaces what the terminal shows.
    fn show(&self, text: &str, is_screen: bool);

    /// Waits for a moment. Returns the simulated nanoseconds that pass in it.
    fn wait(&self) -> u64;

    /// Whether the clock runs, and how fast it does then, in percent of real time.
    fn pace(&self) -> (bool, u64);

    /// Starts or stops the clock, and sets its speed.
    fn set_pace(&self, runs: bool, percent: u64);
}

/// The terminal of the running line.
#[derive(Clone, Debug)]
pub(super) struct LiveLine {
    pub(super) terminal: Arc<dyn LiveTerminal>,
    /// Whether a script sends the output of the current call to a pipe or a file.
    pub(super) is_captured: bool,
}

impl Console {
    /// Runs a line at a terminal. The answer has the output that was not shown there.
    pub fn type_line_at(&mut self, line: &str, terminal: Arc<dyn LiveTerminal>) -> Answer {
        self.state.live = Some(LiveLine {
            terminal,
            is_captured: false,
        });
        let answer = self.type_line(line);
        self.tips.has_running_clock = self.state.terminal().is_some();
        self.state.live = None;
        answer
    }

    /// Lets time pass between lines, which is no step for `undo`. The error says why not all of it
    /// has passed.
    pub fn pass_time(&mut self, duration_ns: u64) -> Result<(), String> {
        self.state.simulation.renew_budget();
        let position = self.simulation().position();
        let was_free = self.state.is_free;

        let reason = self.state.pass(duration_ns);
        if let Some((_, why)) = self.simulation().over_budget() {
            self.state.simulation.rewind(position);
            self.state.is_free = was_free;
            return Err(why);
        }

        match reason {
            StopReason::Finished => Ok(()),
            StopReason::Interrupted => Err("Ctrl-C was pressed".to_owned()),
            StopReason::TooLong => Err("too much happens to keep up with it".to_owned()),
        }
    }

    /// How much time can pass without a cost for a learner who reads or thinks: a few seconds in
    /// which the swarm carries out what was typed, before the next step of the scenario.
    pub fn harmless_wait_ns(&self) -> u64 {
        let (undo_count, _) = self.undo_counts();
        if undo_count == 0 {
            return 0;
        }

        let now = self.now();
        let until = self
            .source()
            .steps
            .iter()
            .filter(|step| step.at > now)
            .map(|step| SimTime(step.at.0.saturating_sub(LESSON_WAIT_NS)))
            .fold(now + LESSON_WAIT_NS, SimTime::min);

        let mut run = self.simulation().fork();
        let limit = RunLimit::until(until.max(now));
        match run.run_while(limit, |run| has_changes_in_progress(run, self.machine())) {
            HaltReason::Condition if run.moment().time == now => 0,
            // Other nodes learn of the last change a little later.
            HaltReason::Condition => until.min(run.moment().time + SECOND).since(now),
            _ => until.since(now),
        }
    }
}

impl ConsoleState {
    /// The terminal, if its clock runs and output goes straight to it.
    pub(super) fn terminal(&self) -> Option<Arc<dyn LiveTerminal>> {
        let live = self.live.as_ref()?;
        if live.is_captured {
            return None;
        }
        let (runs, _) = live.terminal.pace();
        runs.then(|| Arc::clone(&live.terminal))
    }

    /// Shows what a script has printed, if there is a [`Self::terminal`], so that live output comes
    /// after it.
    pub(super) fn flush(&self, printed: &mut Printed, is_screen: bool) {
        if let Some(terminal) = self.terminal() {
            let text: String = printed.drain(..).map(|(_, text)| text).collect();
            terminal.show(&text, is_screen);
        }
    }

    /// Advances to a whole millisecond, as the times of typed lines are.
    fn pass(&mut self, duration_ns: u64) -> StopReason {
        let moment = SimTime(self.now().0.saturating_add(duration_ns) / MILLISECOND * MILLISECOND);
        if moment > self.now() {
            self.advance(moment)
        } else {
            StopReason::Finished
        }
    }

    /// Lets a duration pass on the clock of the terminal alone. False if Ctrl-C ends that.
    pub(super) fn wait_at(&self, terminal: &dyn LiveTerminal, mut duration_ns: u64) -> bool {
        while duration_ns > 0 {
            duration_ns = duration_ns.saturating_sub(terminal.wait());
            if self.interrupter.take() {
                return false;
            }
        }
        true
    }

    /// Shows what a pipeline would print after Ctrl-C, as that grows, until Ctrl-C. Returns what
    /// was shown.
    pub(super) fn follow_filtered(
        &mut self,
        terminal: &dyn LiveTerminal,
        node: &str,
        started: StartedProcess,
    ) -> LineOutput {
        let mut shown = LineOutput::default();
        let mut shown_event_count = None;
        while self.simulation.is_waiting(started.process) {
            // Only an event can add to the output.
            let event_count = Some(self.simulation.moment().events);
            if event_count != shown_event_count {
                let output = self.output_if_interrupted(node, started);
                let mut new_output = output.clone();
                new_output.leave_out(&shown);
                terminal.show(&new_output.shown, false);
                shown = output;
                shown_event_count = event_count;
            }

            if !self.pass_moment(terminal) {
                break;
            }
        }

        self.was_interrupted = true;
        shown
    }

    /// All that a process would have printed if it got Ctrl-C now.
    fn output_if_interrupted(&self, node: &str, started: StartedProcess) -> LineOutput {
        let mut fork = self.simulation.fork();
        let mut output = LineOutput::default();
        output.read(&self.simulation, started.process, started.first_record);

        let forked_at = fork.record_count();
        fork.act(Action::Interrupt {
            node: node.to_owned(),
        });
        output.read(&fork, started.process, forked_at);
        output
    }

    /// Lets a moment of the terminal pass. False after Ctrl-C.
    fn pass_moment(&mut self, terminal: &dyn LiveTerminal) -> bool {
        let duration_ns = terminal.wait();
        !self.interrupter.take() && self.pass(duration_ns) == StopReason::Finished
    }

    /// Shows the output of a process until Ctrl-C. Returns the first record that was not shown.
    pub(super) fn follow(
        &mut self,
        terminal: &dyn LiveTerminal,
        started: StartedProcess,
        is_screen: bool,
    ) -> usize {
        let mut next_record = started.first_record;
        while self.simulation.is_waiting(started.process) {
            let (records, first) = self.simulation.records_from(next_record);
            let text = text_to_show(&records[first..], started.process, is_screen);
            terminal.show(&text, is_screen);
            next_record = self.simulation.record_count();

            if !self.pass_moment(terminal) {
                break;
            }
        }

        self.was_interrupted = true;
        next_record
    }
}

/// The output of a process in some records. Of screens, only the latest counts.
fn text_to_show(records: &[Record], followed: u32, is_screen: bool) -> String {
    let mut shown = String::new();
    let mut printed_at = None;
    for record in records {
        if let RecordKind::Output { process, text, .. } = &record.what
            && *process == followed
        {
            if is_screen && printed_at != Some(record.at) {
                shown.clear();
            }
            printed_at = Some(record.at);
            shown += text;
        }
    }
    shown
}
