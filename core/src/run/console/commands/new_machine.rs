//! `docker-machine create`: one more machine, outside of the swarm.
//!
//! A scenario has all its machines from the start. So the machine is added to the scenario, and the
//! session is repeated on that, just as the saved session will be.

use crate::base::diagnostic::Diagnostics;
use crate::run::console::{Console, ConsoleResult};
use crate::run::scenario::{ParsedScenario, twin};
use crate::shell::BuiltPipeline;
use crate::state::model::Labels;

/// Each new machine repeats the session, which takes too long in a larger cluster.
const MACHINE_COUNT_MAX: usize = 100;
const HOSTNAME_BYTES_MAX: usize = 63;

fn is_hostname(name: &str) -> bool {
    let is_allowed = |it: char| it.is_ascii_alphanumeric() || "-._".contains(it);
    name.len() <= HOSTNAME_BYTES_MAX
        && name.starts_with(|it: char| it.is_ascii_alphanumeric())
        && name.chars().all(is_allowed)
}

impl Console {
    /// Adds a machine with the resources and the engine of the last one, and repeats the session
    /// with it. The caller makes sure that no machine has the name yet.
    pub(super) fn create_machine(&mut self, name: &str) -> ConsoleResult {
        let source = self.source();
        if !is_hostname(name) {
            return Err(format!(
                "{name:?} is not a hostname; use letters, digits and hyphens"
            ));
        }
        if source.lesson.is_some() {
            return Err("a lesson has to be solved with the machines that it has".to_owned());
        }
        let model = match source.nodes.last() {
            Some(last) if source.nodes.len() < MACHINE_COUNT_MAX => last,
            _ => {
                return Err(format!(
                    "only a scenario file can give a cluster more than {MACHINE_COUNT_MAX} machines"
                ));
            }
        };

        // A twin is a worker outside of the swarm, with an address of its own.
        let mut machine = twin(source, model, name);
        machine.labels = Labels::default();
        let message = format!(
            "Docker is up and running on {name} ({}).\n",
            machine.address
        );
        let mut scenario = ParsedScenario::clone(source);
        scenario.nodes.push(machine);

        self.repeat_session_on(scenario)
            .map_err(|_| format!("the scenario cannot be simulated with {name}"))?;

        // The first command of the machine records in the trace when it was created.
        self.type_at(name, BuiltPipeline::typed(&["hostname"]));
        Ok(message)
    }

    /// Replaces the scenario, and repeats the session on it. An error leaves the console unchanged.
    fn repeat_session_on(&mut self, scenario: ParsedScenario) -> Result<(), Diagnostics> {
        let mut state = self.state.clone();
        state.simulation = self.simulation().repeated_on(&scenario)?;
        // The repeated run may have fewer records than were already reported.
        state.reported_count = state.reported_count.min(state.simulation.record_count());
        state.scenario = scenario.into();
        self.replace_state(state);
        Ok(())
    }
}
