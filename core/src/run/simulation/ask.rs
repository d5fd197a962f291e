//! Runs a command on a copy of the stage to see what it would print now, without changing anything.

use super::Stage;
use crate::base::kernel::World as _;
use crate::base::time::{MINUTE, SECOND, SimTime};
use crate::docker::cli::CommandOutput;
use crate::docker::daemon::Wait;
use crate::docker::wait_step::WaitStep;
use crate::shell::Line;

/// Longer than any command waits for managers: the engine gives up after 20 s.
const MANAGER_WAIT_MAX_NS: u64 = 30 * SECOND;
/// Longer than any network program waits.
const REQUEST_WAIT_MAX_NS: u64 = 20 * MINUTE;

/// What a command would print.
pub(super) struct AskedOutput {
    pub(super) output: CommandOutput,
    /// Why the output is not what the command asks for: one of its programs could not run, or it
    /// has not ended.
    pub(super) error: Option<String>,
}

impl Stage {
    /// What a command would print on a machine. None if there is no such machine. The command runs
    /// on a copy, whose work is noted for the budget of this stage.
    pub(super) fn ask(&self, on: &str, line: &str) -> Option<AskedOutput> {
        let node = self.machines.node(self.machines.find(on)?);
        let line = Line::from(line);

        let mut copy = self.clone();
        let process = copy.process_count();
        copy.lines.capture(process);
        copy.type_line(on, &line);
        let follows_output = copy.await_output(process, self.swarm.kernel.now);

        let program_error = copy.lines.captured_program_failure().map(|failure| {
            let first_line = failure.stderr.lines().next();
            first_line.unwrap_or(&failure.error).to_owned()
        });
        let (output, command_error) = if let Some(output) = copy.lines.take_captured_output() {
            // A command that could not even start has ended with the reason.
            let could_start =
                line.script().is_ok() && node.is_none_or(|node| self.swarm.has_power(node));
            let error = (!could_start).then(|| output.error.clone());
            (output, error)
        } else {
            // The command still runs, which is fine only for one like `docker service logs -f`.
            let error = (!follows_output).then(|| "the command does not end".to_owned());
            (copy.interrupt_for_output(process), error)
        };

        self.note_query_work(&copy);
        Some(AskedOutput {
            output,
            error: program_error.or(command_error),
        })
    }

    /// Runs until a command has ended, or until waiting is pointless. Returns whether the command
    /// follows some output, as `docker service logs -f` does.
    fn await_output(&mut self, process: u32, began_at: SimTime) -> bool {
        let mut follows_output = false;
        while self.is_waiting(process) {
            follows_output = self.follows_output(process);
            if self.swarm.kernel.now <= began_at + REQUEST_WAIT_MAX_NS
                && self.answer_request(process)
            {
                continue;
            }

            self.swarm.enter_followed();
            // Followed output has no end: what it shows now is the answer.
            if follows_output {
                break;
            }

            let is_out_of_time = self
                .next_at()
                .is_none_or(|at| at > began_at + MANAGER_WAIT_MAX_NS);
            if is_out_of_time || !self.step() {
                break;
            }
        }
        follows_output
    }

    /// Sends Ctrl-C to the captured command, and returns what it has printed.
    fn interrupt_for_output(&mut self, process: u32) -> CommandOutput {
        let waits_for_manager = self.is_pending(process);
        self.interrupt(process);
        match self.lines.take_captured_output() {
            Some(output) if !waits_for_manager => output.with_exit_code(0),
            _ => CommandOutput::refused("the engine does not answer"),
        }
    }

    /// Ends the request that a command waits for, as if nothing else happened meanwhile. False if
    /// it waits for something else.
    fn answer_request(&mut self, process: u32) -> bool {
        let is_request = self
            .terminals
            .get(&process)
            .and_then(|terminal| terminal.waits.front())
            .is_some_and(Wait::is_request);
        if !is_request {
            return false;
        }
        let Some(mut terminal) = self.hang_up(process) else {
            return false;
        };

        self.swarm.enter_home(terminal.node);
        for wait in &mut terminal.waits {
            self.skip_to_answer(wait, &mut terminal.printed);
        }

        self.end_program(process, &terminal.printed);
        true
    }

    /// Moves the clock from one poll of a request to the next, without processing the events in
    /// between. Appends the answer, if one comes, to `printed`.
    fn skip_to_answer(&mut self, wait: &mut Wait, printed: &mut CommandOutput) {
        loop {
            match wait.poll(&mut self.swarm) {
                WaitStep::At(Some(at)) if at > self.swarm.kernel.now => self.swarm.kernel.now = at,
                WaitStep::Answered(answer) => {
                    printed.append(&answer);
                    return;
                }
                _ => return,
            }
        }
    }
}
