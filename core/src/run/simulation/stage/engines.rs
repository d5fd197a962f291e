//! Finds the engine that a docker command is for, configures one that starts, and stops or starts
//! one outside of a swarm.

use super::Stage;
use crate::docker::cli::{CommandOutput, EngineChoice};
use crate::run::scenario::EngineControl;
use crate::run::simulation::machines::Machine;
use crate::shell::Call;
use crate::state::context::GapKind;
use crate::state::engine::{ENGINE_CONFIG, EngineConfig};
use crate::state::message::{Message, fault};

impl Stage {
    /// Whether the engine of a machine runs.
    pub(in crate::run::simulation) fn has_engine(&self, machine: Machine) -> bool {
        match self.machines.node(machine) {
            Some(node) => self.swarm.is_up(node),
            None => !self
                .supervisor
                .is_stopped(&self.machines.setup(machine).name),
        }
    }

    /// Stops or starts an engine outside of a swarm, where faults have no effect.
    pub(super) fn control_lone_engine(
        &mut self,
        machine: Machine,
        control: EngineControl,
    ) -> CommandOutput {
        let restarts = matches!(control, EngineControl::Restart | EngineControl::Reboot);
        let host = self.machines.setup(machine).name.clone();
        if restarts || control == EngineControl::Stop {
            self.supervisor.restart_engine(&self.swarm, &host);
            self.supervisor.set_stopped(&host, true);
        }
        if (restarts || control == EngineControl::Start) && self.supervisor.is_stopped(&host) {
            let unknown = match self.configure_engine(machine) {
                Ok(unknown) => unknown,
                Err(why) => return CommandOutput::refused(why.to_string()),
            };
            if self.has_other_swarm_directory(machine)
                && let Err(why) = self.start_with_swarm_directory(machine)
            {
                return CommandOutput::not_simulated(why.to_string());
            }
            self.supervisor.set_stopped(&host, false);
            if let Some(why) = unknown {
                return CommandOutput::not_simulated(why.to_string());
            }
        }
        CommandOutput::default()
    }

    /// Lets an engine that starts read its configuration. Returns what it leaves out, or why it
    /// stays off.
    pub(super) fn configure_engine(
        &mut self,
        machine: Machine,
    ) -> Result<Option<Message>, Message> {
        let (name, context) = (
            self.machines.setup(machine).name.clone(),
            &mut self.swarm.kernel,
        );
        let text = context.client.files_at(&name).read(ENGINE_CONFIG);
        let config = EngineConfig::parse(text.map_or("", |it| it))
            .map_err(|why| fault::engine_config_invalid(&name, &why))?;
        if self
            .machines
            .set_engine_labels(machine, config.labels.as_ref())
        {
            let description = self.machines.description(machine).into();
            context.hosts.descriptions.insert(name.clone(), description);
        }
        Ok((!config.unknown_keys.is_empty()).then(|| {
            let why = fault::engine_config_unknown(&name, &config.unknown_keys.join(", "));
            context
                .gaps
                .note(context.now, GapKind::Engine, &name, &why.to_string());
            why
        }))
    }

    /// The machine that `--host`, `--context` or their variables name. Every machine has a context
    /// with its name, and takes connections on any port.
    pub(in crate::run::simulation) fn engine_for(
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
        if !is_connected || !self.has_engine(machine) {
            return Err(CommandOutput::refused(format!(
                "Cannot connect to the Docker daemon at {address}. Is the docker daemon running?"
            )));
        }
        Ok(machine)
    }
}
