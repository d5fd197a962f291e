//! Runs the calls of real clients.

use std::sync::Arc;

use super::{Launch, NO_ENGINE, Stage};
use crate::docker::cli::CommandOutput;
use crate::docker::daemon::{NO_NODE, cp, exec, fetch_page};
use crate::run::simulation::ClientCall;

impl Stage {
    pub(super) fn serve_client(&mut self, on: &str, call: &ClientCall) {
        let text: Arc<str> = call.to_line(std::iter::empty()).into();
        let Some((process, machine)) = self.open_terminal(on, &text) else {
            return;
        };
        self.enter_at(machine);
        self.swarm.kernel.hosts.current = self.machines.description(machine).into();
        let node = self.machines.node(machine).unwrap_or(NO_NODE);
        match call {
            ClientCall::Fetch { port, path } => self.continue_command(
                process,
                node,
                &text,
                Launch::Runs(fetch_page(node, *port, path)),
            ),
            _ if !self.swarm.is_up(node) || !self.swarm.takes_lines(node) => {
                self.end(process, &CommandOutput::refused(NO_ENGINE));
            }
            ClientCall::Copy {
                container,
                path,
                tree,
            } => {
                let copied =
                    cp::write_tree(&mut self.swarm, node, container, [".", path], tree.clone());
                self.swarm.kernel.edit_count += 1;
                self.end(process, &copied.err().unwrap_or_default());
            }
            ClientCall::Exec { command, input, .. } => {
                match exec::start(&self.swarm, node, command) {
                    Ok(mut started) => {
                        started.process = match input {
                            Some(text) => started.process.with_input(Some(text.as_str().into())),
                            None => started.process.with_open_input(command.config.tty),
                        };
                        self.begin_script(process, machine, &text, Arc::default());
                        self.enter_container(process, node, started);
                    }
                    Err(refusal) => self.end(process, &refusal.into()),
                }
            }
        }
    }
}
