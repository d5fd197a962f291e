//! The docker commands that work only where a person types. A saved session has the plain commands
//! that they stand for.

use super::Console;
use super::words::{Called, ConsoleCall};
use crate::docker::cli::compose::ComposeVerb;
use crate::docker::cli::{AttendedCommand, CommandOutput, EngineChoice};
use crate::docker::compose::{commands_for, shell_for};
use crate::shell::Call;

impl Console {
    pub(super) fn attend(&mut self, it: &ConsoleCall<'_>) -> Result<Called, String> {
        let call = it.call;
        Ok(match AttendedCommand::of(call) {
            Some(AttendedCommand::Compose(command)) => {
                let mut client = self.state.host(&self.state.node);
                client.stand_in(&self.state.node, &call.shell);
                let (command, mut call) =
                    (command.map_err(|why| self.unsupported(why))?, call.clone());
                let shell = shell_for(&command, &client, &call.shell)?;
                client.stand_in(&self.state.node, &shell);
                let prints_file = command.verb
                    == ComposeVerb::Config {
                        is_quiet: false,
                        lists_services: false,
                    };
                if prints_file {
                    call.shell = shell;
                }
                let (mut output, note) = self.type_all(&call, &commands_for(&command, &client)?);
                if prints_file {
                    output.stderr += "(in the format of `docker stack config`; Compose also adds `name` and the default network)\n";
                }
                (output, note)
            }
            Some(AttendedCommand::Login(words)) => {
                let (mut output, note) = self.type_here(call, &words, Some("secret"));
                output.stderr += "(any user and password work here)\n";
                (output, note)
            }
            Some(AttendedCommand::Unlock)
                if self.is_locked() && EngineChoice::of(call) == Ok(EngineChoice::Local) =>
            {
                let question = CommandOutput::printed("Please enter unlock key:\n");
                (question, String::new())
            }
            _ => self.type_here(call, &call.words, call.input.as_deref()),
        })
    }

    /// Answers that question with the name of the program.
    pub(super) fn unlock(&mut self, it: &ConsoleCall<'_>) -> Result<Called, String> {
        if !it.operands.is_empty() {
            return Err("an unlock key is one word".to_owned());
        }
        let words = ["docker", "swarm", "unlock"].map(str::to_owned);
        Ok(self.type_here(it.call, &words, Some(it.name)))
    }

    /// Whether the manager at the current node waits for its unlock key.
    fn is_locked(&self) -> bool {
        let (node, swarm) = (
            self.simulation().node_of(&self.state.node),
            self.simulation().swarm(),
        );
        node.is_some_and(|node| swarm.is_up(node) && swarm.kernel.raft.awaited_key(node).is_some())
    }

    /// Types commands up to the first that fails.
    fn type_all(&mut self, call: &Call, commands: &[Vec<String>]) -> Called {
        let mut whole = CommandOutput::default();
        for words in commands {
            let (output, note) = self.type_here(call, words, None);
            whole.append(&output);
            if output.exit_code != 0 || !note.is_empty() {
                return (whole, note);
            }
        }
        (whole, String::new())
    }
}
