//! Randomly generated runs of a real swarm: commands and faults, with the state after each.
//!
//! `recording` has the format. `model` plays a step, `digest` reads the model's state as the
//! recorder read the real one, and `facts` says what is compared. `search` looks for choices that
//! lead to the real result, and counts how often free draws do.

mod digest;
mod facts;
mod model;
pub mod recording;
mod search;

use std::sync::Mutex;

use self::recording::RandomRun;
pub use self::search::{Odds, Score, score};
use super::{Report, Source, Verdict};

/// A file of runs, and its row in the report.
pub(crate) struct RandomRunSet {
    file: &'static str,
    pub(crate) row: &'static str,
}

/// The runs that the model was not corrected with.
pub(crate) const UNSEEN: RandomRunSet = RandomRunSet {
    file: "random-unseen",
    row: "random/unseen",
};
/// The runs that the model was corrected with.
pub(crate) const SEEN: RandomRunSet = RandomRunSet {
    file: "random",
    row: "random/seen",
};
/// The runs whose steps were written to answer questions. They count in no rate of random runs.
pub(crate) const WRITTEN: RandomRunSet = RandomRunSet {
    file: "written",
    row: "written",
};
pub(crate) const SETS: [RandomRunSet; 3] = [UNSEEN, SEEN, WRITTEN];

/// The steps of the runs of one row.
#[derive(Clone, Debug, Default)]
pub struct StepFigures {
    /// How often free draws gave each step that agrees.
    pub odds: Vec<Odds>,
    /// The number of steps that differ. A run is compared up to its first.
    pub differing: usize,
}

impl StepFigures {
    pub(crate) fn step_count(&self) -> usize {
        self.odds.len() + self.differing
    }

    fn add(&mut self, score: &Score) {
        self.odds.extend(&score.odds);
        if !score.differences.is_empty() {
            self.differing += 1;
        }
    }
}

/// Judges all runs.
pub fn run(source: &Source, report: &mut Report) -> anyhow::Result<()> {
    for RandomRunSet { file, row } in SETS {
        let runs: Vec<RandomRun> = source.lines(file)?;
        report.note_engines(row, runs.iter().map(RandomRun::release));

        let named: Vec<_> = runs.iter().map(|it| (it.seed.to_string(), it)).collect();
        let figures = Mutex::new(StepFigures::default());
        report.judge_all(
            &named,
            |(name, _)| (row.to_owned(), name),
            |(_, run)| {
                let score = score(run);
                if let Ok(mut figures) = figures.lock() {
                    figures.add(&score);
                }
                Verdict::of(score.differences)
            },
        );

        let figures = figures.into_inner().unwrap_or_default();
        report.figures.random.insert(row, figures);
    }
    Ok(())
}
