//! Plays a search for sequences until any requirement breaks, which is all that a test needs.

use std::borrow::Cow;

use super::likeliest::CounterexampleFinder;
use crate::tools::check::conclusion::counterexample::Counterexample;
use crate::tools::check::operations::batch::SequenceBatch;
use crate::tools::check::operations::play::{SequencePlayer, SequenceResult};
use crate::tools::check::operations::runner::SequenceRunner;
use crate::tools::check::operations::tree::TreeRun;
use crate::tools::check::requirements::requirement::Requirement;

/// A broken requirement, with a run that breaks it.
pub(crate) struct FirstViolation {
    pub(crate) requirement: Requirement,
    pub(crate) counterexample: Counterexample,
}

impl SequenceBatch {
    /// Plays the whole search in one thread and returns its results, unless a requirement breaks.
    pub(crate) fn play_until_violation(
        &mut self,
    ) -> Result<Vec<SequenceResult>, Box<FirstViolation>> {
        let mut player = SequencePlayer::default();
        while let Some(level) = self.level() {
            let turns: Vec<_> = level
                .clone()
                .map(|number| self.play_level(&mut player, number))
                .collect();

            // The user's expectations have the lowest indexes, and so are reported first.
            let broken = turns.iter().flat_map(|turn| &turn.result().broken);
            if let Some(&requirement) = broken.min() {
                let runs: Vec<_> = level
                    .zip(&turns)
                    .filter(|(_, turn)| turn.result().broken.contains(&requirement))
                    .map(|(number, _)| self.run(number))
                    .collect();
                return Err(self.violation(&runs, requirement));
            }
            self.add_level(turns);
        }

        let mut results = Vec::new();
        for number in 0..self.tree.run_count() {
            let result = self.result(&mut player, number);
            if let Some(&requirement) = result.broken.first() {
                return Err(self.violation(&[self.run(number)], requirement));
            }
            results.push(result);
        }
        Ok(results)
    }

    /// Reduces the likeliest of some equally long runs that break a requirement.
    fn violation(&self, runs: &[Cow<'_, TreeRun>], requirement: usize) -> Box<FirstViolation> {
        let is_whole = false;
        let runner = SequenceRunner::new(&self.space, &self.tree, is_whole);
        Box::new(FirstViolation {
            requirement: self.space.requirements[requirement].requirement.clone(),
            counterexample: CounterexampleFinder::new(runner).counterexample(runs, requirement),
        })
    }
}
