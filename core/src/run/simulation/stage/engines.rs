//! Finds the engine that a docker command is for, and restarts one outside of a swarm.

use super::Stage;
use crate::docker::cli::{CommandOutput, EngineChoice};
use crate::run::simulation::machines::Machine;
use crate::shell::Call;

/// The command that restarts the engine of a machine outside of a swarm, where faults have no effect.
pub(crate) const RESTART_ENGINE: [&str; 3] = ["systemctl", "restart", "docker"];

impl Stage {
    /// Begins that restart, if a call asks for it.
    pub(super) fn restarts_engine(&mut self, machine: Machine, call: &Call) -> bool {
        let is_asked = call.words == RESTART_ENGINE && self.machines.node(machine).is_none();
        if is_asked {
            let host = &self.machines.setup(machine).name;
            self.supervisor.restart_engine(&self.swarm, host);
        }
        is_asked
    }

    /// The machine that `--host`, `--context` or their variables name. Every machine has a context with its
    /// name, and takes connections on any port.
    pub(super) fn engine_for(
        &self,
        client: Machine,
        call: &Call,
    ) -> Result<Machine, CommandOutput> {
        let unknown = |text: String| {
            let hint = format!(
                "name a simulated machine, such as {}",
                self.machines.setup(client).name
            );
            CommandOutput::refused(text)
                .as_mistake()
                .with_hint(Some(hint))
        };
        let (machine, address) = match EngineChoice::of(call)? {
            EngineChoice::Local => return Ok(client),
            EngineChoice::Context(name) => {
                let missing = || unknown(format!("context {name:?}: context not found"));
                (
                    self.machines.find(&name).ok_or_else(missing)?,
                    format!("ssh://{name}"),
                )
            }
            EngineChoice::Host { name, address } => {
                let missing = || {
                    unknown(format!(
                        "error during connect: dial tcp: lookup {name}: no such host"
                    ))
                };
                (
                    self.machines.at_address(&name).ok_or_else(missing)?,
                    address,
                )
            }
        };
        let is_connected = machine == client
            || self
                .swarm
                .kernel
                .network
                .connects(self.machines.host(client), self.machines.host(machine));
        if !is_connected
            || self
                .machines
                .node(machine)
                .is_some_and(|node| !self.swarm.is_up(node))
        {
            return Err(CommandOutput::refused(format!(
                "Cannot connect to the Docker daemon at {address}. Is the docker daemon running?"
            )));
        }
        Ok(machine)
    }
}
