//! Repeats the inputs of a session on another scenario, such as one with a further machine.

use super::{RunLimit, Simulation};
use crate::base::diagnostic::Diagnostics;
use crate::base::kernel::Moment;
use crate::run::scenario::ParsedScenario;

impl Simulation {
    /// Repeats this session up to the current moment on another scenario.
    pub(crate) fn repeated_on(&self, scenario: &ParsedScenario) -> Result<Self, Diagnostics> {
        let mut copy = Self::start(scenario, &self.budget().into())?.into_session(scenario);
        if self.history.world().lines.are_all_steps {
            copy.treat_lines_as_steps();
        }

        for (moment, input) in self.history.inputs() {
            copy.catch_up_with(*moment);
            copy.apply(input.clone());
        }
        copy.catch_up_with(self.moment());
        Ok(copy)
    }

    /// Runs to a moment of the original session, which can lie between two events of the same time.
    fn catch_up_with(&mut self, moment: Moment) {
        let limit = RunLimit {
            until: moment.time,
            events: moment.events,
        };
        self.run_while(limit, |_| true);
        if self.moment().time < moment.time {
            self.run_until(moment.time);
        }
        self.renew_budget();
    }
}
