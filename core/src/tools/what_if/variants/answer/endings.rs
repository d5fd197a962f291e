//! Chooses the run that a report shows, and says how the other runs of its start end.
//!
//! The ending of a run is what an answer would mention. Names, IDs and times do not make another.

use std::cmp::Reverse;

use super::choice::{VariantAnswer, has_mixed_images};
use super::start::{OWN_RUN, RunSet, VariantStarts};
use super::statement::{Statement, StatementBasis, VariantSample};
use crate::run::moments::comparison::{NodeFate, TaskFate};
use crate::run::scenario::FactTopic;

/// A variant gets at most this many lines on other endings, each with as many statements.
const ENDING_COUNT_MAX: usize = 2;
/// An ending is about as common as another if it has this share of the other's runs.
const ABOUT_EQUAL_PERCENT: usize = 80;

/// Statements that are true of the same runs.
pub(super) struct OtherEnding<'s, 'f> {
    pub(super) statements: Vec<&'s Statement<'f>>,
    pub(super) runs: &'s RunSet,
}

/// What a report adds to an answer and its run.
pub(super) struct OtherEndings<'s, 'f> {
    pub(super) endings: Vec<OtherEnding<'s, 'f>>,
    /// Whether there was no room for an outage or a loss of data.
    pub(super) has_more_harm: bool,
}

/// Whether `count` runs are about as many as `other_count`, or more.
pub(super) const fn is_about_as_common(count: usize, other_count: usize) -> bool {
    count * 100 >= other_count * ABOUT_EQUAL_PERCENT
}

/// Returns the position of the run to show, which is the same in all variants and has the start of
/// each. It has the commonest endings, or the worse of about equally common ones.
pub(super) fn choose_run(variants: &[VariantStarts<'_>], samples: &[VariantSample<'_>]) -> usize {
    let Some(first) = samples.first() else {
        return OWN_RUN;
    };
    let usual_endings: Vec<RunSet> = variants
        .iter()
        .zip(samples)
        .map(|(starts, sample)| runs_with_usual_ending(starts, &sample.start.runs))
        .collect();

    let rank = |run: usize| {
        let effect_count: usize = variants.iter().map(|it| it.effect_count(run)).sum();
        let usual_count = usual_endings.iter().filter(|it| it.contains(&run)).count();
        let statements = samples.iter().flat_map(|it| &it.statements);
        let worst_harm = statements
            .filter(|it| it.runs.contains(&run))
            .map(Statement::severity)
            .max();
        let agreement: usize = samples.iter().map(|it| agreement(it, run)).sum();
        (effect_count, usual_count, worst_harm, agreement)
    };
    first
        .sampled_runs()
        .filter(|&run| samples.iter().all(|it| it.is_counted(run)))
        .min_by_key(|&run| Reverse(rank(run)))
        .unwrap_or(OWN_RUN)
}

fn runs_with_usual_ending(starts: &VariantStarts<'_>, runs: &RunSet) -> RunSet {
    let counts: Vec<usize> = runs
        .iter()
        .map(|&run| starts.count_alike(run, runs))
        .collect();
    let count_max = counts.iter().copied().max().unwrap_or(0);
    runs.iter()
        .zip(counts)
        .filter(|(_, count)| is_about_as_common(*count, count_max))
        .map(|(&run, _)| run)
        .collect()
}

/// Measures how typical a run is: for each statement, it counts the runs that agree with it.
fn agreement(sample: &VariantSample<'_>, run: usize) -> usize {
    let agreeing = sample.statements.iter().map(|statement| {
        let count = sample.count(&statement.runs);
        if statement.runs.contains(&run) {
            count
        } else {
            sample.total() - count
        }
    });
    agreeing.sum()
}

impl<'s, 'f> VariantAnswer<'s, 'f> {
    /// Whether runs end differently if they differ in the statement at `index`.
    fn decides_ending(&self, index: usize) -> bool {
        let statement = &self.sample.statements[index];
        let is_stated = self.indexes().any(|it| it == index);
        let is_change = statement.is_task_change()
            || matches!(
                statement.basis,
                StatementBasis::Nodes(NodeFate::MissedHeartbeats)
            );
        // Beside a harm, an answer has no room for what else becomes of the tasks. The last row of
        // a timetable names their images in any case.
        statement.harm.is_some()
            || statement.fact().is_some_and(has_mixed_images)
            || (is_change && !self.states(&|it| it.harm.is_some()))
            || (is_stated && !statement.is_on(FactTopic::Requests))
    }

    /// Returns the indexes of the statements that make up the ending of a run.
    pub(super) fn ending_of(&self, run: usize) -> Vec<usize> {
        let statements = &self.sample.statements;
        (0..statements.len())
            .filter(|&index| statements[index].runs.contains(&run) && self.decides_ending(index))
            .collect()
    }

    /// Returns the runs of any start that end like the shown one.
    pub(super) fn similar_runs(&self) -> RunSet {
        let ending = self.ending_of(self.shown);
        self.sample
            .sampled_runs()
            .filter(|&run| self.ending_of(run) == ending)
            .collect()
    }

    /// Returns the endings that the shown run does not have, and the grave harms that the answer
    /// leaves out.
    pub(super) fn other_endings(&self) -> OtherEndings<'s, 'f> {
        let shown = self.shown;
        let mut endings: Vec<OtherEnding<'s, 'f>> = Vec::new();
        let mut has_more_harm = false;

        for statement in self.untold_statements() {
            let runs = &statement.runs;
            let is_told_in_part = !statement.is_grave()
                && endings
                    .iter()
                    .any(|it| !it.runs.contains(&shown) && !it.runs.is_disjoint(runs));
            // A broken expectation only repeats what has gone wrong in its runs.
            if is_told_in_part && statement.is_on(FactTopic::Expectation) {
                continue;
            }

            let is_full = endings.len() == ENDING_COUNT_MAX;
            let has_same_runs = |other: &RunSet| {
                let mut described =
                    (0..self.sample.runs.len()).filter(|&it| self.sample.is_described(it));
                described.all(|run| other.contains(&run) == runs.contains(&run))
            };
            match endings.iter_mut().find(|it| has_same_runs(it.runs)) {
                Some(ending) if ending.statements.len() < ENDING_COUNT_MAX => {
                    ending.statements.push(statement);
                }
                None if !is_full && !is_told_in_part => endings.push(OtherEnding {
                    statements: vec![statement],
                    runs,
                }),
                _ => has_more_harm |= statement.is_grave(),
            }
        }
        OtherEndings {
            endings,
            has_more_harm,
        }
    }

    /// Returns the statements that are worth a line, the worst first.
    fn untold_statements(&self) -> Vec<&'s Statement<'f>> {
        let shown = self.shown;
        let sample = self.sample;
        let shown_ending = self.ending_of(shown);
        let contradicts_shown = |statement: &Statement<'_>| {
            let keeps_tasks = matches!(statement.basis, StatementBasis::Tasks(TaskFate::Kept));
            let mut of_shown = shown_ending.iter().map(|&index| &sample.statements[index]);
            of_shown.any(|it| {
                let has_same_subject =
                    !it.keys.is_disjoint(&statement.keys) || (keeps_tasks && it.is_task_change());
                has_same_subject && it.runs.is_disjoint(&statement.runs)
            })
        };
        let states_harm = self.states(&|it| it.harm.is_some());

        let mut untold = Vec::new();
        for (index, statement) in sample.statements.iter().enumerate() {
            let is_worth_line = if statement.runs.contains(&shown) {
                // The mark of an answer needs a harm that explains it.
                let is_needed = statement.is_grave() || (statement.harm.is_some() && !states_harm);
                is_needed && self.indexes().all(|it| it != index)
            } else {
                statement.harm.is_some()
                    || statement.is_grave()
                    || (sample.is_frequent(&statement.runs)
                        && (self.decides_ending(index) || contradicts_shown(statement)))
            };
            if is_worth_line && sample.count(&statement.runs) > 0 {
                untold.push(statement);
            }
        }
        untold
    }
}
