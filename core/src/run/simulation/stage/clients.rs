//! Runs the calls of real clients.

use std::sync::Arc;

use super::{Launch, NO_ENGINE, Stage, keep_answer};
use crate::base::ids::NodeId;
use crate::docker::cli::CommandOutput;
use crate::docker::cli::container::ContainerExec;
use crate::docker::daemon::{ContainerProcess, NO_NODE, cp, exec, fetch_page};
use crate::docker::http::Response;
use crate::manager::control::Refusal;
use crate::run::simulation::ClientCall;

impl Stage {
    /// Runs the call of a client in a new terminal. The trace shows it as the equivalent command.
    pub(super) fn serve_client(&mut self, on: &str, call: &ClientCall) {
        // The client has sent no input to the call yet.
        let text: Arc<str> = call.to_line(std::iter::empty()).into();
        let Some((process, machine)) = self.open_terminal(on, &text) else {
            // The machine is unknown or off, and the call has ended with that error.
            return;
        };

        self.enter_swarm_of(machine);
        self.swarm.kernel.hosts.current = self.machines.description(machine).into();
        let node = self.machines.node(machine).unwrap_or(NO_NODE);
        let is_engine_available = self.swarm.is_up(node) && self.swarm.takes_lines(node);

        match call {
            // Unlike the other calls, this one does not go to the engine.
            ClientCall::Fetch { port, path } => {
                let launch = Launch::Runs(fetch_page(node, *port, path));
                self.continue_command(process, node, &text, launch);
            }
            _ if !is_engine_available => {
                self.end_program(process, &CommandOutput::refused(NO_ENGINE));
            }
            ClientCall::Copy {
                container,
                path,
                tree,
            } => self.serve_copy(process, node, container, path, tree),
            ClientCall::Exec { command, input, .. } => {
                match self.exec_process(node, command, input.as_deref()) {
                    Ok(started) => {
                        // The program runs inside of an empty script on the machine.
                        self.begin_script(process, machine, &text, Arc::default());
                        self.enter_container(process, node, started);
                    }
                    Err(refusal) => self.end_program(process, &refusal.into()),
                }
            }
        }
    }

    /// Creates the process of an exec. Without `input`, the client sends it while the process runs.
    fn exec_process(
        &self,
        node: NodeId,
        command: &ContainerExec,
        input: Option<&str>,
    ) -> Result<ContainerProcess, Refusal> {
        let mut started = exec::start(&self.swarm, node, command)?;
        started.process = match input {
            Some(input) => started.process.with_input(Some(input.into())),
            None => started.process.with_open_input(command.config.tty),
        };
        Ok(started)
    }

    /// Writes files right below `path`, as `docker cp . CONTAINER:PATH` does, and ends the call.
    fn serve_copy(
        &mut self,
        process: u32,
        node: NodeId,
        container: &str,
        path: &str,
        tree: &[(String, Arc<str>)],
    ) {
        let copied = cp::write_tree(&mut self.swarm, node, container, ".", path, tree.to_vec());
        // `undo` learns from this count that the call has changed something.
        self.swarm.kernel.edit_count += 1;

        match copied {
            Ok(()) => self.end_program(process, &CommandOutput::default()),
            Err(refusal) => self.refuse_copy(process, refusal),
        }
    }

    /// Ends a copy that has failed. The client gets the bare message as its response, and the trace
    /// shows what `docker cp` would print.
    fn refuse_copy(&mut self, process: u32, refusal: Refusal) {
        let response = Response::plain(refusal.code.http_status(), refusal.message.as_str());
        keep_answer(&mut self.answers, process, response);
        self.end_program(process, &refusal.into());
    }
}
