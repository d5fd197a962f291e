//! A console whose clock runs: time passes between lines, and a command that never ends is shown as
//! it goes.
//!
//! Real time is the caller's. Here it only decides at which moments lines and Ctrl-C arrive, and a
//! saved session has those moments.

use std::fmt::Debug;
use std::panic::RefUnwindSafe;
use std::sync::Arc;

use super::output::LineOutput;
use super::state::{ConsoleState, StopReason};
use super::words::ConsoleCall;
use super::{Answer, Console, ConsoleResult, programs};
use crate::base::time::{MILLISECOND, SECOND, SimTime};
use crate::run::scenario::Action;
use crate::run::simulation::{HaltReason, RunLimit};
use crate::shell::Printed;
use crate::state::context::RecordKind;

/// The time that one line can cost in a lesson with a deadline.
const LESSON_WAIT_NS: u64 = 5 * SECOND;
/// The range of `speed`, in percent.
const SPEEDS: std::ops::RangeInclusive<u64> = 1..=100_000;

/// A terminal with a real clock, for [`Console::type_line_at`].
pub trait LiveTerminal: Debug + Send + Sync + RefUnwindSafe {
    /// Shows output of the running line. With `is_screen`, it replaces what the terminal shows.
    fn show(&self, text: &str, is_screen: bool);

    /// Waits for a moment. Returns the simulated nanoseconds that pass in it.
    fn wait(&self) -> u64;

    /// Whether the clock runs, and how fast it does then, in percent of real time.
    fn pace(&self) -> (bool, u64);

    /// Changes both.
    fn set_pace(&self, runs: bool, percent: u64);
}

/// The terminal of the running line.
#[derive(Clone, Debug)]
pub(super) struct LiveLine {
    terminal: Arc<dyn LiveTerminal>,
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
        let before = (self.simulation().position(), self.state.is_free);
        let reason = self.state.pass(duration_ns);
        if let Some((_, why)) = self.simulation().over_budget() {
            self.state.simulation.rewind(before.0);
            self.state.is_free = before.1;
            return Err(why);
        }
        match reason {
            StopReason::Arrived => Ok(()),
            StopReason::Interrupted => Err("Ctrl-C was pressed".to_owned()),
            StopReason::TooLong => Err("too much happens to keep up with it".to_owned()),
        }
    }

    /// How much time can pass without a cost for a learner who reads or thinks: a few seconds in
    /// which the swarm carries out what was typed, before the next step of the scenario.
    pub fn harmless_wait_ns(&self) -> u64 {
        if self.undo_counts().0 == 0 {
            return 0;
        }
        let now = self.now();
        let steps = self.source().steps.iter().filter(|it| it.at > now);
        let until = steps.map(|it| SimTime(it.at.0.saturating_sub(LESSON_WAIT_NS)));
        let until = until.fold(now + LESSON_WAIT_NS, SimTime::min);
        let mut run = self.simulation().fork();
        let has_changes_in_progress =
            |run: &_| super::tips::has_changes_in_progress(run, self.machine());
        match run.run_while(RunLimit::until(until.max(now)), |run| {
            has_changes_in_progress(run)
        }) {
            HaltReason::Condition if run.moment().time == now => 0,
            // Other nodes learn of the last change a little later.
            HaltReason::Condition => until.min(run.moment().time + SECOND).since(now),
            _ => until.since(now),
        }
    }

    /// `pause`, `resume` and `speed`
    pub(super) fn set_clock(&mut self, it: &ConsoleCall<'_>) -> ConsoleResult {
        if it.name == "pause" && !it.text.is_empty() {
            return Err(programs::unknown(it.name));
        }
        let Some(LiveLine { terminal, .. }) = &self.state.live else {
            return Err(format!(
                "{}: this works only on a terminal; `tick 5s` lets time pass",
                it.name
            ));
        };
        match (it.name, it.text) {
            ("speed", "") => {}
            ("speed", text) => {
                let factor = super::moment(&format!("{}s", text.trim_end_matches('x'))).ok();
                let percent = factor.map(|it| it.0 / (SECOND / 100));
                let percent =
                    percent.filter(|it| SPEEDS.contains(it) && !text.contains(['m', 'h', 's']));
                let wrong = || format!("`{text}` is not a speed; write a number from 0.01 to 1000");
                terminal.set_pace(true, percent.ok_or_else(wrong)?);
            }
            (name, "") => terminal.set_pace(name == "resume", terminal.pace().1),
            (name, _) => return Err(format!("usage: {name}")),
        }
        Ok(match terminal.pace() {
            (false, _) => "the clock is paused; `resume` starts it\n".to_owned(),
            (true, percent) => {
                let factor = super::short(SimTime(percent.saturating_mul(SECOND / 100)));
                format!("the clock runs at {factor} per second\n")
            }
        })
    }
}

impl ConsoleState {
    /// The terminal, if its clock runs and output goes straight to it.
    pub(super) fn terminal(&self) -> Option<Arc<dyn LiveTerminal>> {
        let live = self.live.as_ref()?;
        (!live.is_captured && live.terminal.pace().0).then(|| Arc::clone(&live.terminal))
    }

    /// Shows what a script has printed, if there is such a terminal, so that live output comes
    /// after it.
    pub(super) fn flush(&self, printed: &mut Printed, is_screen: bool) {
        if let Some(terminal) = self.terminal() {
            terminal.show(
                &printed.drain(..).map(|it| it.1).collect::<String>(),
                is_screen,
            );
        }
    }

    /// Advances to a whole millisecond, as the times of typed lines are.
    fn pass(&mut self, duration_ns: u64) -> StopReason {
        let moment = SimTime(self.now().0.saturating_add(duration_ns) / MILLISECOND * MILLISECOND);
        if moment > self.now() {
            self.advance(moment)
        } else {
            StopReason::Arrived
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
        process: u32,
        first: usize,
    ) -> LineOutput {
        let (mut shown, mut events) = (LineOutput::default(), None);
        while self.simulation.is_waiting(process) {
            if events.replace(self.simulation.moment().events) != events {
                let (mut all, mut fork) = (LineOutput::default(), self.simulation.fork());
                all.read(&self.simulation, process, first);
                let forked_at = fork.record_count();
                fork.act(Action::Interrupt {
                    node: node.to_owned(),
                });
                all.read(&fork, process, forked_at);
                let mut new = all.clone();
                new.leave_out(&shown);
                terminal.show(&new.shown, false);
                shown = all;
            }
            if !self.pass_moment(terminal) {
                break;
            }
        }
        self.was_interrupted = true;
        shown
    }

    /// Lets a moment of the terminal pass. False after Ctrl-C.
    fn pass_moment(&mut self, terminal: &dyn LiveTerminal) -> bool {
        let duration_ns = terminal.wait();
        !self.interrupter.take() && self.pass(duration_ns) == StopReason::Arrived
    }

    /// Shows the output of a process from a record on, until Ctrl-C. Returns the first record that
    /// was not shown.
    pub(super) fn follow(
        &mut self,
        terminal: &dyn LiveTerminal,
        process: u32,
        mut first: usize,
        is_screen: bool,
    ) -> usize {
        while self.simulation.is_waiting(process) {
            let (records, from) = self.simulation.records_from(first);
            let (mut shown, mut shown_at) = (String::new(), None);
            for record in &records[from..] {
                if let RecordKind::Output {
                    process: of, text, ..
                } = &record.what
                    && *of == process
                {
                    if is_screen && shown_at.replace(record.at) != Some(record.at) {
                        shown.clear();
                    }
                    shown += text;
                }
            }
            terminal.show(&shown, is_screen);
            first = self.simulation.record_count();
            if !self.pass_moment(terminal) {
                break;
            }
        }
        self.was_interrupted = true;
        first
    }
}
