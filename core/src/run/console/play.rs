//! Playback: seeking to a moment and running ahead.
//!
//! Seeking changes nothing, so it cannot be undone. A line that is typed after seeking runs at that
//! moment and discards what came later. [`Console::type_watched`] does that only for a change.

use super::{Answer, Console};
use crate::base::time::SimTime;
use crate::run::scenario::Action;
use crate::run::simulation::{HaltReason, Input, RunLimit};

/// The result of [`Console::type_watched`].
#[derive(Clone, Debug)]
pub struct WatchedAnswer {
    /// The answer to the line.
    pub answer: Answer,
    /// Whether a copy has given the answer, so that the history does not have the line.
    pub is_from_copy: bool,
}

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
            self.state.reported_count = self.state.simulation.records().len();
        }
        // When the next line begins must not depend on where the console has stood before.
        self.state.is_free = false;
    }

    /// The times of the typed commands and faults, including those after the current moment.
    pub fn command_times(&self) -> Vec<SimTime> {
        let inputs = self.simulation().known_inputs().iter();
        inputs
            .filter(|(_, input)| {
                !matches!(input, Input::Finish | Input::Act(Action::Interrupt { .. }))
            })
            .map(|(moment, _)| moment.time)
            .collect()
    }

    /// The time of the last thing that was typed, which may be a Ctrl-C. Zero if there is none.
    pub fn last_input_at(&self) -> SimTime {
        let mut inputs = self.simulation().known_inputs().iter();
        let last = inputs.rfind(|(_, input)| !matches!(input, Input::Finish));
        last.map_or(SimTime::ZERO, |(moment, _)| moment.time)
    }

    /// Runs a line of a user who watches the run on a timeline. Before later lines, one that
    /// changes nothing is answered by a copy, so that they stay. A command that follows output goes
    /// on for a while even in a quiet swarm, since the user may act meanwhile.
    pub fn type_watched(&mut self, line: &str) -> WatchedAnswer {
        let before = (self.last_input_at() > self.now()).then(|| self.clone());

        self.state.is_watched = true;
        let answer = self.type_line(line);
        self.state.is_watched = false;

        let unchanged = before.filter(|before| before.revision() == self.revision());
        let is_from_copy = unchanged.is_some();
        if let Some(before) = unchanged {
            self.return_from_look(before);
        }
        WatchedAnswer {
            answer,
            is_from_copy,
        }
    }

    /// Returns to the history from `before` a line. The user stays where `ssh` or `docker exec` has
    /// led.
    fn return_from_look(&mut self, before: Self) {
        let after = std::mem::replace(&mut self.state, before.state);
        self.steps = before.steps;
        self.state.node = after.node;
        self.state.logins = after.logins;
        self.state.ending = after.ending;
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
