//! Repeats the inputs of a session on another scenario, such as one with a further machine.

use super::{RunLimit, Simulation};
use crate::base::diagnostic::Diagnostics;
use crate::run::scenario::ParsedScenario;

impl Simulation {
    /// Repeats this session up to the current moment on another scenario.
    pub(crate) fn repeated_on(&self, scenario: &ParsedScenario) -> Result<Self, Diagnostics> {
        let mut copy = Self::start(scenario, &self.budget().into())?.into_session(scenario);
        if self.history.world().lines.are_all_steps {
            copy.treat_lines_as_steps();
        }
        let inputs = self
            .history
            .inputs()
            .iter()
            .map(|(moment, input)| (*moment, Some(input)));
        for (moment, input) in inputs.chain([(self.moment(), None)]) {
            let (until, events) = (moment.time, moment.events);
            // An input can lie between two events of the same time.
            copy.run_while(RunLimit { until, events }, |_| true);
            if copy.moment().time < until {
                copy.run_until(until);
            }
            copy.renew_budget();
            if let Some(input) = input {
                copy.apply(input.clone());
            }
        }
        Ok(copy)
    }
}
