//! Runs a command on a copy of the stage to see what it would print now, without changing anything.

use super::membership::answer_at_once;
use super::stage::Stage;
use crate::base::kernel::World as _;
use crate::base::time::SECOND;
use crate::docker::cli::CommandOutput;

/// Longer than any command waits for managers: the engine gives up after 20 s.
const PATIENCE_NS: u64 = 30 * SECOND;

impl Stage {
    /// What a command would print on a machine. None if there is no such machine.
    pub(super) fn ask(&self, on: &str, line: &str) -> Option<CommandOutput> {
        self.machines.find(on)?;
        let mut copy = self.clone();
        let process = copy.process_count();
        copy.lines.ask(process);
        copy.type_line(on, &line.into());
        let plane = copy.swarm.plane();
        copy.swarm.enter_followed();
        // Without a leader, wait until one is elected or the command times out.
        let limit = self.swarm.kernel.now + PATIENCE_NS;
        while copy.is_pending(process) && copy.swarm.kernel.now <= limit {
            if !copy.step() {
                break;
            }
        }
        let Some(terminal) = copy.terminals.remove(&process) else {
            let silence = || CommandOutput::refused("the engine does not answer");
            return Some(copy.lines.answer().unwrap_or_else(silence));
        };
        copy.swarm.enter(plane);
        if let Some(ending) = terminal.ending {
            let ended = ending.then.and_then(|then| copy.end_join(then));
            return Some(copy.outcome_of(process, ended.unwrap_or(ending.execution)));
        }
        let mut outcome = terminal.printed;
        for wait in terminal.waits {
            answer_at_once(&mut copy.swarm, wait, &mut outcome);
        }
        Some(outcome)
    }
}
