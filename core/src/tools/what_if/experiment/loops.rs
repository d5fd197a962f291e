//! Decides how long an experiment plays endless restart loops.
//!
//! All runs that are stopped early get the same end, which is after that of the other variants.
//! Otherwise their downtimes and their counts of failed tasks could not be compared.

use super::ExperimentRun;
use super::columns::ExperimentColumn;
use crate::base::time::{SECOND, SimTime, format_duration};
use crate::run::scenario::When;
use crate::run::simulation::{Budget, End, OVERTIME_NS, RunOptions};

/// Leaves time for the runs with other seeds, in which a loop may begin later.
const MARGIN_NS: u64 = 30 * SECOND;

impl ExperimentColumn {
    /// Whether the user has neither set the end of the run nor expects anything up to it.
    pub(super) fn may_end_early(&self) -> bool {
        let needs_end = self.scenario.expectations.iter().any(|expectation| {
            matches!(
                expectation.when,
                When::End | When::Always { to: None, .. } | When::Within { to: None, .. }
            )
        });
        self.scenario.until.is_none() && !needs_end
    }

    /// Returns the options for a run whose endless loops are played until `end`.
    pub(super) fn options_with_loops_until(&self, end: SimTime, budget: Budget) -> RunOptions {
        RunOptions {
            loops_until: self.may_end_early().then_some(end),
            ..self.options(budget)
        }
    }
}

/// Returns the end for all runs, given one run of each variant that has ended as early as it could.
pub(super) fn common_end(runs: &[ExperimentRun]) -> SimTime {
    let ends = runs.iter().map(|run| run.outcome.ended_at_ns);
    let end = ends.max().unwrap_or_default() + MARGIN_NS;
    SimTime(end.0 / SECOND * SECOND)
}

/// Whether `swarmlab run` would have gone on where this run has ended.
pub(super) fn was_stopped(run: &ExperimentRun) -> bool {
    let usual_end = run.simulation.last_moment() + OVERTIME_NS;
    run.outcome.end == End::Overtime && run.simulation.next_at().is_some_and(|it| it <= usual_end)
}

pub(super) fn note(end: SimTime) -> String {
    format!(
        "a run with an endless restart loop is stopped by {}, once nothing else happens in it",
        format_duration(end.0)
    )
}
