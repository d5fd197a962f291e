//! The commands that are actions of a scenario, such as `crash` and `partition`, and `drain` and
//! `activate`.

use super::help::unknown;
use super::table::ConsoleCall;
use crate::run::console::output::CallOutcome;
use crate::run::console::{Console, ConsoleResult};
use crate::run::scenario::{Action, Operand, Verb};

impl Console {
    /// Runs an action, such as a fault.
    pub(super) fn act(&mut self, call: &ConsoleCall<'_>) -> ConsoleResult {
        let verb = Verb::find(call.name).ok_or_else(|| unknown(call.name))?;
        let mut words = verb.typed_words(call.text);
        if words.is_empty() && verb.operand == Operand::Terminal {
            words.push(self.state.node.clone());
        }

        let action = verb.action(words)?;
        for name in action.node_words() {
            self.check_nodes(&name).map_err(|why| match action {
                Action::Join { .. } if self.source().lesson.is_none() => {
                    format!("{why}\n`docker-machine create {name}` adds such a machine")
                }
                _ => why,
            })?;
        }

        self.track_movement(|state| {
            state.find_free_moment();
            let earlier = state.leave_out_earlier_events(0);
            state.simulation.act(action);
            Ok(earlier.to_owned() + &state.take_new_events())
        })
    }

    /// `drain` and `activate`. The machine runs them, because the run remembers what was drained.
    pub(super) fn set_availability(
        &mut self,
        call: &ConsoleCall<'_>,
    ) -> Result<CallOutcome, String> {
        for word in call.operands {
            self.check_nodes(word)?;
        }
        Ok(self.type_here(call.raw, &call.raw.words, None))
    }
}
