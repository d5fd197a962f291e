//! Runs the calls of real clients.

use std::sync::Arc;

use super::{Launch, NO_ENGINE, Stage};
use crate::docker::cli::CommandOutput;
use crate::docker::daemon::{NO_NODE, cp, exec, fetch_page};
use crate::run::simulation::ClientCall;

impl Stage {
    /// Runs the call of a client in a new terminal. The trace shows it as the equivalent command.
    pub(super) fn serve_client(&mut self, on: &str, call: &ClientCall) {
        let text: Arc<str> = call.to_line(std::iter::empty()).into();
        let Some((process, machine)) = self.open_terminal(on, &text) else {
            return;
        };

        self.enter_at(machine);
        self.swarm.kernel.hosts.current = self.machines.description(machine).into();
        let node = self.machines.node(machine).unwrap_or(NO_NODE);

        match call {
            // Unlike the other calls, this one does not go to the engine.
            ClientCall::Fetch { port, path } => {
                let launch = Launch::Runs(fetch_page(node, *port, path));
                self.continue_command(process, node, &text, launch);
            }
            _ if !self.swarm.is_up(node) || !self.swarm.takes_lines(node) => {
                self.end_program(process, &CommandOutput::refused(NO_ENGINE));
            }
            ClientCall::Copy {
                container,
                path,
                tree,
            } => {
                let copied =
                    cp::write_tree(&mut self.swarm, node, container, ".", path, tree.clone());
                self.swarm.kernel.edit_count += 1;
                self.end_program(process, &copied.err().unwrap_or_default());
            }
            ClientCall::Exec { command, input, .. } => {
                let mut started = match exec::start(&self.swarm, node, command) {
                    Ok(started) => started,
                    Err(refusal) => return self.end_program(process, &refusal.into()),
                };
                started.process = match input {
                    Some(input) => started.process.with_input(Some(input.as_str().into())),
                    None => started.process.with_open_input(command.config.tty),
                };

                // The program runs inside of an empty script on the machine.
                self.begin_script(process, machine, &text, Arc::default());
                self.enter_container(process, node, started);
            }
        }
    }
}
