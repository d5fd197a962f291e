//! Runs a command on a copy of the stage to see what it would print now, without changing anything.

use super::Stage;
use crate::base::kernel::World as _;
use crate::base::time::{MINUTE, SECOND};
use crate::docker::cli::CommandOutput;
use crate::docker::daemon::Wait;
use crate::docker::wait_step::WaitStep;

/// Longer than any command waits for managers: the engine gives up after 20 s.
const PATIENCE_NS: u64 = 30 * SECOND;
/// Longer than any network program waits.
const REQUEST_NS: u64 = 20 * MINUTE;

/// What a command would print.
pub(super) struct AskedOutput {
    pub(super) output: CommandOutput,
    /// Why that is not what the command asks for: one of its programs could not run, or it has not
    /// ended.
    pub(super) error: Option<String>,
}

impl Stage {
    /// What a command would print on a machine. None if there is no such machine.
    pub(super) fn ask(&self, on: &str, line: &str) -> Option<AskedOutput> {
        let node = self.machines.node(self.machines.find(on)?);
        let (mut copy, line) = (self.clone(), line.into());
        let process = copy.process_count();
        copy.lines.ask(process);
        copy.type_line(on, &line);
        let began_at = self.swarm.kernel.now;
        let mut is_complete = false;
        while copy.is_waiting(process) {
            // Followed output has no end: what it shows now is the answer.
            is_complete = copy.follows_output(process);
            if copy.swarm.kernel.now <= began_at + REQUEST_NS && copy.answer_request(process) {
                continue;
            }
            copy.swarm.enter_followed();
            if is_complete
                || copy.next_at().is_none_or(|at| at > began_at + PATIENCE_NS)
                || !copy.step()
            {
                break;
            }
        }
        let mut error = copy
            .lines
            .captured_program_failure()
            .map(|flaw| flaw.stderr.lines().next().unwrap_or(&flaw.error).to_owned());
        let output = match copy.lines.answer() {
            Some(output) => {
                let has_run =
                    line.script().is_ok() && node.is_none_or(|node| self.swarm.has_power(node));
                error = error.or((!has_run).then(|| output.error.clone()));
                output
            }
            None => {
                error = error.or((!is_complete).then(|| "the command does not end".to_owned()));
                let is_pending = copy.is_pending(process);
                copy.interrupt(process);
                let shown = copy
                    .lines
                    .answer()
                    .filter(|_| !is_pending)
                    .map(|it| it.with_exit_code(0));
                shown.unwrap_or_else(|| CommandOutput::refused("the engine does not answer"))
            }
        };
        self.note_query_work(&copy);
        Some(AskedOutput { output, error })
    }

    /// Ends the request that a command waits for, as if nothing else happened meanwhile. False if
    /// it waits for something else.
    fn answer_request(&mut self, process: u32) -> bool {
        let is_request = self
            .terminals
            .get(&process)
            .and_then(|it| it.waits.front())
            .is_some_and(Wait::is_request);
        let Some(mut terminal) = is_request.then(|| self.hang_up(process)).flatten() else {
            return false;
        };
        self.swarm.enter_home(terminal.node);
        for wait in &mut terminal.waits {
            loop {
                match wait.poll(&mut self.swarm) {
                    WaitStep::At(Some(at)) if at > self.swarm.kernel.now => {
                        self.swarm.kernel.now = at;
                    }
                    WaitStep::Answered(answer) => break terminal.printed.append(&answer),
                    _ => break,
                }
            }
        }
        self.end(process, &terminal.printed);
        true
    }
}
