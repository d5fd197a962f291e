//! Plans the fixes of either search. A change has to mend the counterexample of its finding, and
//! then the search is repeated with all changes.

use std::cell::RefCell;

use super::overview::{CheckAnswer, findings_to_fix};
use super::remedies::{FindingTrials, RemedySearch, SearchedCluster, SearchedNeed};
use super::repeat::WatchedRequirements;
use super::table::ServiceTable;
use super::{ReportRequest, ReviewedInput};
use crate::base::collections::StableSort as _;
use crate::base::time::{MINUTE, SimTime};
use crate::run::report::finding::{FixPlan, JointTest};
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::Simulation;
use crate::tools::advice::rehearse::next_second;
use crate::tools::advice::remedy::{
    PlannedChanges, RemedyChange, RemedyInput, RemedyNeed, RepeatableCommand, RepeatedCommand,
    ScenarioInput, StoppedCommand, TrialFailure,
};
use crate::tools::check::operations::tree::Coverage;

/// The fixes of a search.
pub(crate) struct TestedFixes {
    pub(crate) plan: FixPlan,
    /// What was tried against each finding, the worst first.
    pub(crate) by_finding: Vec<FindingTrials>,
    pub(crate) changes: JointChanges,
}

/// The changes that one search has tested together.
pub(crate) struct JointChanges {
    changes: Vec<RemedyChange>,
    /// A time at which the cluster is idle, so that the changes can be made.
    pub(crate) idle_at: SimTime,
}

impl JointChanges {
    /// Returns the searched scenario with the changes as its last steps. None if one of them has to
    /// be repeated after each maintenance.
    pub(crate) fn applied_to(&self, scenario: &ParsedScenario) -> Option<ParsedScenario> {
        let at = self.idle_at;
        // Drop the steps after the end of the scenario, as the search did.
        let mut scenario = scenario.edited(|it| it.steps.retain(|step| step.at < at));

        // A task that restarts before it is pinned may leave its data.
        let mut changes: Vec<&RemedyChange> = self.changes.iter().collect();
        changes.order_by_key(|change| !matches!(change, RemedyChange::Pin { .. }));
        for change in changes {
            change.make(&mut scenario, at)?;
        }

        scenario.until = scenario.until.map(|until| until.max(at + MINUTE));
        Some(scenario)
    }
}

/// A search as the planner repeats it.
struct RepeatableSearch<'s, S, R> {
    search: &'s S,
    request: &'s R,
    input: &'s dyn RemedyInput,
    cluster: &'s SearchedCluster<'s>,
    needs: &'s [SearchedNeed<'s>],
    /// The table and the coverage of the last repetition that has come to its end.
    last_details: RefCell<(Option<ServiceTable>, Option<Coverage>)>,
}

/// Returns the fixes for the findings of a search, tested together. None if the search wants no
/// fixes or is interrupted.
pub(crate) fn plan_fixes(
    search: &impl RemedySearch,
    request: &impl ReportRequest,
) -> Option<TestedFixes> {
    let input: &dyn RemedyInput = match request.input() {
        Some(ReviewedInput(input)) => input,
        None => &ScenarioInput,
    };
    let findings = findings_to_fix(search.verdict(), search.table());
    if findings.is_empty() {
        return None;
    }
    let (scenario, budget) = search.subject()?;
    let cluster = SearchedCluster::new(scenario, budget)?;
    let needs: Vec<_> = findings
        .into_iter()
        .filter_map(|finding| SearchedNeed::new(search, RemedyNeed::of(finding), &cluster))
        .collect();

    let repeatable = RepeatableSearch {
        search,
        request,
        input,
        cluster: &cluster,
        needs: &needs,
        last_details: RefCell::default(),
    };
    let plain_needs: Vec<_> = needs.iter().map(|it| &it.need).collect();
    let planned = cluster
        .unchanged(input, search.verdict())
        .plan_fixes(&plain_needs, &repeatable)?;
    Some(repeatable.into_fixes(planned))
}

impl<S, R> RepeatableSearch<'_, S, R> {
    fn into_fixes(self, planned: PlannedChanges) -> TestedFixes {
        let (mut table, coverage) = self.last_details.into_inner();
        let together = planned.after.map(|after| {
            if let Some(table) = &mut table {
                table.mark_one_offs(&after);
            }
            JointTest {
                certainty: after.certainty,
                passes: after.passes,
                left: CheckAnswer::new(&after, table.as_ref()).harms_in_words(),
            }
        });

        let by_finding = planned
            .trials
            .into_iter()
            .map(|(need, trials)| FindingTrials {
                requirement: self.needs[need].requirement_index,
                trials,
                coverage,
            });
        TestedFixes {
            plan: FixPlan {
                together,
                ..planned.plan
            },
            by_finding: by_finding.collect(),
            changes: JointChanges {
                changes: planned.changes,
                idle_at: next_second(&self.cluster.settled),
            },
        }
    }

    /// Returns the requirements of the `needs`. Once one breaks, its need is known to be unmet.
    /// `settled` is the cluster with `change_count` changes.
    fn watched(
        &self,
        needs: &[usize],
        change_count: usize,
        settled: &Simulation,
    ) -> WatchedRequirements<'_> {
        let is_single_change = change_count == 1;
        let mut requirements = Vec::new();

        // Changes that compete for room all fail, and only the whole search tells which may stay.
        if is_single_change || waiting_count(settled) <= waiting_count(&self.cluster.settled) {
            for &index in needs {
                let searched = &self.needs[index];
                // A failure breaks the same requirement as start-first, with whatever update order.
                if let Some(requirement) = searched.requirement
                    && !searched.need.finding.is_start_first_mistake()
                {
                    requirements.push((index, requirement));
                }
            }
        }
        WatchedRequirements {
            requirements,
            is_single_change,
        }
    }
}

/// Returns the number of tasks that have no node.
fn waiting_count(settled: &Simulation) -> usize {
    let tasks = settled.swarm().kernel.store.tasks();
    tasks
        .filter(|it| it.is_wanted() && it.node_id.is_none())
        .count()
}

impl<S: RemedySearch, R: ReportRequest> RepeatableCommand for RepeatableSearch<'_, S, R> {
    fn with_change(&self, need: usize, change: &RemedyChange) -> Result<Simulation, TrialFailure> {
        self.needs[need].replay(self.search, self.cluster, change, self.input)?;
        let (_, settled) = self.cluster.with_changes(self.input, &[change])?;
        Ok(settled)
    }

    fn repeat(
        &self,
        changes: &[&RemedyChange],
        needs: &[usize],
    ) -> Result<RepeatedCommand, StoppedCommand> {
        let (scenario, settled) = self.cluster.with_changes(self.input, changes)?;
        let watched = self.watched(needs, changes.len(), &settled);
        let repeated = self
            .search
            .search_again(&scenario, changes, &watched, self.request)?;
        self.last_details
            .replace((repeated.table, repeated.coverage));

        // The user's command has findings beyond those of the search.
        let mut verdict = repeated.verdict;
        self.input.complete(&mut verdict, &scenario, &settled);
        Ok(RepeatedCommand { verdict, settled })
    }

    fn goes_on(&self, done: usize, total: usize) -> bool {
        self.request.goes_on(done, total)
    }
}
