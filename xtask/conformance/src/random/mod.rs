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
use super::{Difference, Report, Source, Verdict, known};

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
/// The runs on Docker 29. The model was corrected with them after their first score.
pub(crate) const DOCKER_29: RandomRunSet = RandomRunSet {
    file: "random-29",
    row: "random/docker-29",
};
pub(crate) const SETS: [RandomRunSet; 4] = [UNSEEN, SEEN, DOCKER_29, WRITTEN];

/// The error of a task with the image that no machine has, if its engine does not try to pull it.
const UNPULLED_ERROR: &str = "No such image: nope:1";
/// The error of such a task from Docker 29.7, if its engine tries to pull the image.
const PULL_ERROR: &str = "pull access denied for nope, repository does not exist or may require \
    'docker login': denied: requested access to the resource is denied";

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

/// Compares a run. If it differs, a known difference may explain that.
fn judge(run: &RandomRun) -> (Score, Verdict) {
    let as_recorded = score(run);
    let has_pull_error = |it: &Difference| it.actual.contains(PULL_ERROR);
    if as_recorded.differences.iter().any(has_pull_error) {
        let with_pulls = score(&with_pull_errors(run));
        if with_pulls.differences.is_empty() {
            return (with_pulls, Verdict::Known(&known::PULLS_OFF));
        }
    }

    let verdict = Verdict::of(as_recorded.differences.clone());
    (as_recorded, verdict)
}

/// Returns a run with the errors that its tasks would have had if the engines had pulled.
fn with_pull_errors(run: &RandomRun) -> RandomRun {
    let mut run = run.clone();
    let tasks = run.steps.iter_mut().flat_map(|step| &mut step.state.tasks);
    for task in tasks.filter(|task| task.error == UNPULLED_ERROR) {
        PULL_ERROR.clone_into(&mut task.error);
    }
    run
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
                let (score, verdict) = judge(run);
                if let Ok(mut figures) = figures.lock() {
                    figures.add(&score);
                }
                verdict
            },
        );

        let figures = figures.into_inner().unwrap_or_default();
        report.figures.random.insert(row, figures);
    }
    Ok(())
}
