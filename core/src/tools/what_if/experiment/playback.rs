//! What the playground plays of an experiment: one run of each variant, all with the same seed.

use serde::Serialize;

use super::Experiment;
use crate::base::time::SimTime;
use crate::run::view::playback::{PlaybackStop, PlayedRun, Storyboard};
use crate::tools::what_if::variants::{BoardRun, ExperimentResult, VariantOutcome};

/// The runs of all variants with one seed, and where the playground stops in them.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct ExperimentPlayback {
    /// The seed. Absent for the runs with the scenario's own seed and ties.
    pub seed: Option<u64>,
    /// The run of each variant.
    pub runs: Vec<BoardRun>,
    /// With how many of the counted seeds every variant ends as it does with this one.
    pub similar_runs: usize,
    /// When the question is asked: the scene is set, and nothing is given away.
    pub opening_ns: SimTime,
    /// The stops between the opening and the conclusion, in order of time.
    pub stops: Vec<PlaybackStop>,
    /// When the conclusion is told: all rows of the timetables have happened.
    pub conclusion_ns: SimTime,
    /// The moment that the pictures then show: the stop at which the variants differ most, or
    /// `conclusion_ns` if they differ as much there.
    pub contrast_ns: SimTime,
}

impl Experiment {
    /// Returns the playback of the runs with `seed`, or else with the scenario's own. `result` was
    /// made of the runs in `played`. Returns `None` if these lack that seed.
    #[doc(hidden)]
    pub fn playback(
        &self,
        result: &ExperimentResult,
        played: &[VariantOutcome],
        seed: Option<u64>,
    ) -> Option<ExperimentPlayback> {
        let (round, outcomes) = played
            .chunks_exact(self.variants.len())
            .enumerate()
            .find(|(round, outcomes)| (*round > 0).then_some(outcomes[0].seed) == seed)?;

        // The notes need not be true of another ending.
        let mut shown_runs = result.variants.iter().flat_map(|it| &it.shown_run);
        let tells_notes = seed.is_none() || shown_runs.any(|it| it.seed == seed);

        let mut runs = Vec::new();
        for index in 0..self.variants.len() {
            runs.push(self.with_told_run(index, seed, &|run| {
                let recorded = self.recorded_run(index, seed, run.outcome.ended_at_ns)?;
                Some(PlayedRun::new(run, &recorded, tells_notes))
            })?);
        }
        let storyboard = Storyboard::new(&runs);

        let board_runs = (0..outcomes.len()).map(|variant| {
            BoardRun::with_outcome(result, played, variant, &outcomes[variant], seed)
        });
        Some(ExperimentPlayback {
            seed,
            runs: board_runs.collect(),
            similar_runs: result.rounds_that_end_like(round),
            opening_ns: storyboard.opening,
            stops: storyboard.stops,
            conclusion_ns: storyboard.conclusion,
            contrast_ns: storyboard.contrast,
        })
    }
}
