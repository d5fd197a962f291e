//! Playback: seeking to a moment and running ahead.
//!
//! Seeking changes nothing, so it cannot be undone. A line that is typed after seeking runs at that
//! moment and discards what came later.

use super::Console;
use crate::base::time::SimTime;
use crate::run::simulation::{HaltReason, RunLimit};

/// The state after [`Console::look_ahead`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ahead {
    /// More events follow before the limit.
    More,
    /// The limit is reached.
    Limit,
    /// Nothing more happens by itself, or within the budget.
    Quiet,
}

impl Console {
    /// Seeks to a moment, earlier or later.
    pub fn stand_at(&mut self, moment: SimTime) {
        if moment < self.now() {
            self.detach_steps();
        }
        if moment != self.now() {
            self.state.simulation.seek(moment);
            self.state.is_free = false;
            self.state.reported_count = self.state.simulation.records().len();
        }
    }

    /// Runs until a moment, at most this many events, or until nothing more happens and the last
    /// moment of the scenario has passed. At the end the remaining expectations are judged.
    pub fn look_ahead(&mut self, limit: SimTime, events: u64) -> Ahead {
        let simulation = &mut self.state.simulation;
        self.state.is_free = false;

        let last_moment = simulation.last_moment();
        let bounds = RunLimit {
            until: limit,
            events: simulation.moment().events.saturating_add(events),
        };
        let halt = simulation.run_while(bounds, |run| {
            !run.is_quiet() || run.next_at().is_some_and(|at| at <= last_moment)
        });

        match halt {
            HaltReason::Condition => {
                simulation.run_until(last_moment);
                simulation.finish();
                Ahead::Quiet
            }
            HaltReason::Idle | HaltReason::TimeLimit => {
                simulation.run_until(limit);
                Ahead::Limit
            }
            HaltReason::EventLimit if simulation.is_over_budget() => Ahead::Quiet,
            HaltReason::EventLimit => Ahead::More,
        }
    }
}
