//! The commands that move the time or set the clock: `tick`, `run`, `goto`, `pause`, `resume` and
//! `speed`.

use std::fmt::Write as _;

use super::help::unknown;
use super::table::ConsoleCall;
use crate::base::time::{SECOND, SimTime, format_duration};
use crate::run::console::live::LiveLine;
use crate::run::console::output::CallOutcome;
use crate::run::console::state::{ConsoleState, RUN_NS_MAX, StopReason};
use crate::run::console::{Console, ConsoleResult, parse_time, short_time};
use crate::run::report::problems;

/// The maximum number of lines about earlier events that a command which lets time pass reports.
const EARLIER_LINE_COUNT_MAX: usize = 12;
/// The range of `speed`, in percent.
const SPEEDS: std::ops::RangeInclusive<u64> = 1..=100_000;
/// The simulated time in a real second, for each percent of speed.
const PERCENT_NS: u64 = SECOND / 100;

impl Console {
    /// Lets time pass. The events that it reports begin with those of the commands before, if these
    /// are few.
    pub(super) fn let_time_pass(
        &mut self,
        act: impl FnOnce(&mut ConsoleState) -> ConsoleResult,
    ) -> ConsoleResult {
        self.track_movement(|state| {
            let reported_count = state.reported_count;
            let earlier = state.leave_out_earlier_events(EARLIER_LINE_COUNT_MAX);
            let text = act(state).inspect_err(|_| state.reported_count = reported_count)?;
            Ok(earlier.to_owned() + &text)
        })
    }

    /// `run until GOAL`. It prints its report in any case, but exits with 1 if the services should
    /// have converged and have not.
    pub(super) fn run_to_goal(&mut self, call: &ConsoleCall<'_>) -> Result<CallOutcome, String> {
        let goal = call.text.strip_prefix("until").unwrap_or(call.text).trim();
        let report = self.let_time_pass(|state| match goal {
            "converged" => Ok(state.run_until_converged()),
            "quiet" => Ok(state.run_until_quiet()),
            "" => Err("usage: run until converged|quiet|30s".to_owned()),
            time => state.run_until_time(time),
        })?;

        let mut outcome = CallOutcome::printed(report);
        if goal == "converged" && !self.state.has_converged() {
            outcome.output.exit_code = 1;
        }
        Ok(outcome)
    }

    /// `goto`
    pub(super) fn go_to(&mut self, call: &ConsoleCall<'_>) -> ConsoleResult {
        self.detach_steps();
        if parse_time(call.text)? < self.now() {
            return self.track_movement(|state| state.go_to(call.text));
        }
        self.let_time_pass(|state| state.go_to(call.text))
    }

    /// `pause`, `resume` and `speed`
    pub(super) fn set_clock(&mut self, call: &ConsoleCall<'_>) -> ConsoleResult {
        if call.name == "pause" && !call.text.is_empty() {
            // `pause web` lacks its `docker`.
            return Err(unknown(call.name));
        }
        let Some(LiveLine { terminal, .. }) = &self.state.live else {
            return Err(format!(
                "{}: this works only on a terminal; `tick 5s` lets time pass",
                call.name
            ));
        };

        match (call.name, call.text) {
            ("speed", "") => {}
            ("speed", factor) => terminal.set_pace(true, parse_speed_percent(factor)?),
            (name, "") => {
                let (_, percent) = terminal.pace();
                terminal.set_pace(name == "resume", percent);
            }
            (name, _) => return Err(format!("usage: {name}")),
        }

        let (runs, percent) = terminal.pace();
        if !runs {
            return Ok("the clock is paused; `resume` starts it\n".to_owned());
        }
        let factor = short_time(SimTime(percent.saturating_mul(PERCENT_NS)));
        Ok(format!("the clock runs at {factor} per second\n"))
    }
}

impl ConsoleState {
    /// `tick`: lets a duration pass, or processes one event.
    pub(super) fn tick(&mut self, duration: &str) -> ConsoleResult {
        if duration.is_empty() {
            if !self.simulation.step() {
                return Ok("the swarm is idle\n".to_owned());
            }
            self.is_free = false;
            return Ok(self.take_new_events());
        }

        let duration_ns = parse_time(duration)?.0;
        let moment = SimTime(self.now().0.saturating_add(duration_ns));
        Ok(self.report_until(moment))
    }

    /// Runs until a later time, and returns the events on the way.
    fn run_until_time(&mut self, time: &str) -> ConsoleResult {
        let at = parse_time(time)?;
        if at < self.now() {
            return Err(format!("{} has passed; `goto` goes back", short_time(at)));
        }
        Ok(self.report_until(at))
    }

    /// Returns the events on the way to convergence, and says why if it was not reached.
    fn run_until_converged(&mut self) -> String {
        let reason = self.run_to_convergence();
        let is_converged = self.has_converged();

        let mut text = self.take_new_events();
        if is_converged {
            return text + "converged\n";
        }
        match reason {
            StopReason::Finished => {
                text += "not converged, and no more events are due\n";
                text += &self.obstacles_to_convergence();
            }
            StopReason::Interrupted => text += "^C\n",
            // `Console::undoable` reports a budget that is used up.
            StopReason::TooLong if self.simulation.is_over_budget() => {}
            StopReason::TooLong => {
                text += "not converged yet; repeat `run until converged` to wait longer\n";
            }
        }
        text
    }

    /// Lists what is stalled or, if nothing is, the problems of the unconverged services.
    fn obstacles_to_convergence(&self) -> String {
        let mut text = self.stalls();
        if text.is_empty() {
            for problem in problems::of_unconverged(&self.simulation) {
                let _ = writeln!(text, "! {problem}");
            }
        }
        text
    }

    fn run_until_quiet(&mut self) -> String {
        let reason = self.step_until(|_| false);
        let mut text = self.take_new_events();
        match reason {
            StopReason::Finished => {
                text.push_str(&self.final_expectations());
                text.push_str(&self.stalls());
            }
            StopReason::Interrupted => text.push_str("^C\n"),
            StopReason::TooLong if self.simulation.is_over_budget() => {}
            StopReason::TooLong => {
                text.push_str(&self.final_expectations());
                let duration = format_duration(RUN_NS_MAX);
                let _ = writeln!(text, "not quiet after another {duration}");
            }
        }
        text
    }

    /// Goes to a time. Only a later one has events to report.
    pub(super) fn go_to(&mut self, time: &str) -> ConsoleResult {
        let at = parse_time(time)?;
        if at >= self.now() {
            return Ok(self.report_until(at));
        }

        self.simulation.seek(at);
        self.shells.clear();
        self.is_free = false;
        self.reported_count = self.simulation.record_count();
        Ok(String::new())
    }
}

/// Parses a factor such as `0.5` or `10x`.
fn parse_speed_percent(text: &str) -> Result<u64, String> {
    // The factor is read as a number of seconds, so it must not have a unit of its own.
    let has_unit = text.contains(['m', 'h', 's']);
    let seconds = format!("{}s", text.trim_end_matches('x'));

    match parse_time(&seconds).map(|time| time.0 / PERCENT_NS) {
        Ok(percent) if SPEEDS.contains(&percent) && !has_unit => Ok(percent),
        _ => Err(format!(
            "`{text}` is not a speed; write a number from 0.01 to 1000"
        )),
    }
}
