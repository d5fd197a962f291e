//! The docker commands that work only where a person types. A saved session has the plain commands
//! that they stand for.

use super::table::ConsoleCall;
use crate::docker::cli::compose::{ComposeCommand, ComposeVerb};
use crate::docker::cli::{AttendedCommand, CommandOutput, EngineChoice};
use crate::docker::compose::{commands_for, shell_for};
use crate::run::console::Console;
use crate::run::console::output::CallOutcome;
use crate::shell::Call;

const CONFIG_FORMAT_NOTE: &str =
    "(in the format of `docker stack config`; Compose also adds `name` and the default network)\n";

impl Console {
    /// `docker` and `docker-compose`
    pub(super) fn docker(&mut self, call: &ConsoleCall<'_>) -> Result<CallOutcome, String> {
        let call = call.raw;
        Ok(match AttendedCommand::from_call(call) {
            Some(AttendedCommand::Compose(Ok(command))) => self.compose(call, &command)?,
            Some(AttendedCommand::Compose(Err(why))) => return Err(self.note_unsupported(why)),
            Some(AttendedCommand::Login(words)) => {
                let mut outcome = self.type_here(call, &words, Some("secret"));
                outcome.output.stderr += "(any user and password work here)\n";
                outcome
            }
            Some(AttendedCommand::Unlock)
                if self.is_locked() && EngineChoice::from_call(call) == Ok(EngineChoice::Local) =>
            {
                CommandOutput::printed("Please enter unlock key:\n").into()
            }
            _ => self.type_here(call, &call.words, call.input.as_deref()),
        })
    }

    /// Types the docker commands that do what a command of Compose asks.
    fn compose(&mut self, call: &Call, command: &ComposeCommand) -> Result<CallOutcome, String> {
        let mut client = self.state.host(&self.state.node);
        client.stand_in(&self.state.node, &call.shell);
        let shell = shell_for(command, &client, &call.shell)?;
        client.stand_in(&self.state.node, &shell);
        let commands = commands_for(command, &client)?;

        let prints_file = command.verb
            == ComposeVerb::Config {
                is_quiet: false,
                lists_services: false,
            };
        if !prints_file {
            return Ok(self.type_all(call, &commands));
        }

        // The file is printed with the variables that Compose has read.
        let call = Call {
            shell,
            ..call.clone()
        };
        let mut outcome = self.type_all(&call, &commands);
        outcome.output.stderr += CONFIG_FORMAT_NOTE;
        Ok(outcome)
    }

    /// Answers the question of `docker swarm unlock`. The key is typed as if it were a program.
    pub(super) fn unlock(&mut self, call: &ConsoleCall<'_>) -> Result<CallOutcome, String> {
        if !call.operands.is_empty() {
            return Err("an unlock key is one word".to_owned());
        }
        let words = ["docker", "swarm", "unlock"].map(str::to_owned);
        Ok(self.type_here(call.raw, &words, Some(call.name)))
    }

    /// Whether the manager at the current node waits for its unlock key.
    fn is_locked(&self) -> bool {
        let node = self.simulation().node_of(&self.state.node);
        let swarm = self.simulation().swarm();
        node.is_some_and(|node| swarm.is_up(node) && swarm.kernel.raft.awaited_key(node).is_some())
    }

    /// Types commands up to the first that fails.
    fn type_all(&mut self, call: &Call, commands: &[Vec<String>]) -> CallOutcome {
        let mut combined = CallOutcome::default();
        for words in commands {
            let CallOutcome { output, note } = self.type_here(call, words, None);
            combined.output.append(&output);
            if output.exit_code != 0 || !note.is_empty() {
                combined.note = note;
                break;
            }
        }
        combined
    }
}
