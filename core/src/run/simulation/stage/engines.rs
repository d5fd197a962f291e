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
            return self.start_lone_engine(machine, &host);
        }
        CommandOutput::default()
    }

    fn start_lone_engine(&mut self, machine: Machine, host: &str) -> CommandOutput {
        let ignored_settings = match self.configure_engine(machine) {
            Ok(ignored_settings) => ignored_settings,
            Err(why) => return CommandOutput::refused(why.to_string()),
        };
        if self.has_changed_swarm_directory(machine)
            && let Err(why) = self.start_with_swarm_directory(machine)
        {
            return CommandOutput::not_simulated(why.to_string());
        }

        self.supervisor.set_stopped(host, false);
        match ignored_settings {
            Some(why) => CommandOutput::not_simulated(why.to_string()),
            None => CommandOutput::default(),
        }
    }

    /// Lets an engine that starts read its configuration. Returns what it leaves out, or why it
    /// stays off.
    pub(super) fn configure_engine(
        &mut self,
        machine: Machine,
    ) -> Result<Option<Message>, Message> {
        let name = self.machines.setup(machine).name.clone();
        let context = &mut self.swarm.kernel;
        let text = context.client.files_at(&name).read(ENGINE_CONFIG);
        let config = EngineConfig::parse(text.map_or("", |it| it))
            .map_err(|why| fault::engine_config_invalid(&name, &why))?;

        let has_new_labels = self
            .machines
            .set_engine_labels(machine, config.labels.as_ref());
        if has_new_labels {
            let description = self.machines.description(machine).into();
            context.hosts.descriptions.insert(name.clone(), description);
        }

        if config.unknown_keys.is_empty() {
            return Ok(None);
        }
        let why = fault::engine_config_unknown(&name, &config.unknown_keys.join(", "));
        context
            .gaps
            .note(context.now, GapKind::Engine, &name, &why.to_string());
        Ok(Some(why))
    }

    /// The machine that `--host`, `--context` or their variables name. Every machine has a context
    /// with its name, and takes connections on any port. The error is what the docker client prints
    /// if it cannot connect.
    pub(in crate::run::simulation) fn engine_for(
        &self,
        client: Machine,
        call: &Call,
    ) -> Result<Machine, CommandOutput> {
        let (machine, address) = match EngineChoice::from_call(call)? {
            EngineChoice::Local => return Ok(client),
            EngineChoice::Context(name) => {
                let Some(machine) = self.machines.find(&name) else {
                    let error = format!("context {name:?}: context not found");
                    return Err(self.unknown_engine(client, error));
                };
                (machine, format!("ssh://{name}"))
            }
            EngineChoice::Host { name, address } => {
                let Some(machine) = self.machines.at_address(&name) else {
                    let error =
                        format!("error during connect: dial tcp: lookup {name}: no such host");
                    return Err(self.unknown_engine(client, error));
                };
                (machine, address)
            }
        };

        let is_connected = machine == client || self.are_connected(client, machine);
        if !is_connected || !self.has_engine(machine) {
            return Err(CommandOutput::refused(format!(
                "Cannot connect to the Docker daemon at {address}. Is the docker daemon running?"
            )));
        }
        Ok(machine)
    }

    /// Adds a hint to the error about a host or a context that is no simulated machine.
    fn unknown_engine(&self, client: Machine, error: String) -> CommandOutput {
        let example = &self.machines.setup(client).name;
        let hint = format!("name a simulated machine, such as {example}");
        CommandOutput::refused(error)
            .into_mistake()
            .with_hint(Some(hint))
    }

    /// Whether the network lets one machine connect to another.
    pub(in crate::run::simulation) fn are_connected(&self, from: Machine, to: Machine) -> bool {
        let network = &self.swarm.kernel.network;
        network.connects(self.machines.host(from), self.machines.host(to))
    }
}
