//! The commands about the session itself: `on`, `save`, `load`, `exit` and `seed`.

use super::help::unknown;
use super::table::ConsoleCall;
use crate::run::console::state::ConsoleState;
use crate::run::console::{CallerRequest, Console, ConsoleResult};
use crate::run::scenario::ParsedScenario;

impl Console {
    /// `on`
    pub(super) fn switch_to(&mut self, node: &str) -> ConsoleResult {
        self.state.node = self.one_node(node)?;
        Ok(String::new())
    }

    /// `save` and `load`
    pub(super) fn ask_for_file(&mut self, call: &ConsoleCall<'_>) -> ConsoleResult {
        let path = call.text.to_owned();
        if path.is_empty() {
            return Err(format!("usage: {} FILE", call.name));
        }

        self.request = Some(match call.name {
            "load" => CallerRequest::Load { path },
            name => CallerRequest::Save {
                path,
                text: self.saved().to_yaml(),
                overwrites: call.options.has("--force") || name == "save!",
            },
        });
        Ok(String::new())
    }

    /// Returns to the machine from which `ssh` has led here, or else ends the session.
    pub(super) fn exit(&mut self, call: &ConsoleCall<'_>) -> ConsoleResult {
        match call.name {
            "exit" | "logout" if let Some(previous) = self.state.logins.pop() => {
                let closed = std::mem::replace(&mut self.state.node, previous);
                Ok(format!("Connection to {closed} closed.\n"))
            }
            "logout" => Err(unknown(call.name)),
            _ => {
                self.request = Some(CallerRequest::Exit);
                Ok(String::new())
            }
        }
    }

    /// `seed`: shows the seed, or starts over with another.
    pub(super) fn seed(&mut self, operand: &str) -> ConsoleResult {
        if operand.is_empty() {
            return Ok(format!("{}\n", self.state.scenario.seed));
        }
        let seed = operand
            .parse()
            .map_err(|_| format!("`{operand}` is not a seed: expected a whole number"))?;

        let mut scenario = ParsedScenario::clone(&self.state.scenario);
        scenario.seed = seed;
        let lesson_begins_at = scenario.lesson.as_ref().map(|lesson| lesson.begins);
        let mut state = ConsoleState::new(scenario, self.interrupter(), self.simulation().budget())
            .map_err(|_| "the scenario cannot be simulated".to_owned())?;
        if let Some(lesson_begins_at) = lesson_begins_at {
            state.go_to_moment(lesson_begins_at);
            state.reported_count = state.simulation.record_count();
        }

        self.replace_state(state);
        self.inside = None;
        Ok(format!("started over with seed {seed}\n"))
    }
}
