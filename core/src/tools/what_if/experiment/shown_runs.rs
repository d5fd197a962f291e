//! Plays the runs that a report shows, and gives them their timetables and rules.

use super::{Experiment, labels};
use crate::run::moments::RunMoments;
use crate::run::report::rules::FollowedRules;
use crate::run::report::timetable::Timetable;
use crate::run::report::told_run::ToldRun;
use crate::tools::what_if::variants::{AnswerRequest, ExperimentResult};

impl Experiment {
    pub(super) fn answer_request(&self) -> AnswerRequest<'_> {
        // A question and its notes were written for the file's own run.
        let mut scenarios = self.columns().map(|column| &column.scenario);
        AnswerRequest {
            measure: &self.measure,
            shows_own_run: scenarios.any(|it| it.question().is_some() || it.has_given_seed()),
            has_unknown_subject: self.unknown_subjects().next().is_some(),
        }
    }

    /// Gives each variant that the report prints its label and its run.
    pub(super) fn add_shown_runs(&self, result: &mut ExperimentResult) {
        let mut printed = Vec::new();
        let mut columns = Vec::new();
        let mut followed = Vec::new();
        for (index, shown) in result.runs_to_show().into_iter().enumerate() {
            let Some(mut shown) = shown else {
                continue;
            };

            let (timetable, rules) = self.with_told_run(index, shown.seed, &|run| {
                (Timetable::new(run), FollowedRules::new(run))
            });
            shown.timetable = timetable;
            printed.push((index, shown));
            columns.push(&self.variants[index].column);
            followed.push(rules);
        }

        let labels = labels::labels(&columns);
        let followed: Vec<&FollowedRules> = followed.iter().collect();
        for (((index, mut shown), rules), label) in printed.into_iter().zip(&followed).zip(labels) {
            shown.rules = rules.deciding(&followed);
            result.variants[index].shown_run = Some(shown);
            result.variants[index].label = label;
        }
    }

    /// Lets `read` read a run of a variant. Without a `seed`, that is its first run.
    pub(super) fn with_told_run<T>(
        &self,
        index: usize,
        seed: Option<u64>,
        read: &dyn Fn(&ToldRun<'_>) -> T,
    ) -> T {
        let seeded_run = seed.map(|seed| self.run_with_seed(index, seed));
        let run = seeded_run.as_ref().unwrap_or(&self.first_runs[index]);

        let variant = self.variant_outcome(index, run);
        read(&ToldRun {
            scenario: &self.variants[index].column.scenario,
            outcome: &run.outcome,
            moments: &RunMoments::new(&run.simulation),
            fates: variant.fates.as_ref(),
            first_event_at: variant.first_event_at,
            loses_requests: variant.request_loss.matters()
                || self.answer_request().measures_requests(),
        })
    }
}
