//! The remedies of a check: what has led to a finding, the check with a change, and the result.

use serde::Serialize;

use super::causes::groups;
use super::findings::Findings;
use super::odds::FailureSetIndex;
use crate::base::collections::FlatSet;
use crate::run::mask::ValueMask;
use crate::run::report::finding::{Advice, RatedFinding};
use crate::run::report::verdict::{Certainty, Verdict};
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::Budget;
use crate::state::message::Message;
use crate::swarm::Swarm;
use crate::tools::advice::remedy::{
    ReleaseCause, RemedyChange, RemedyNeed, StoppedCommand, TrialFailure,
};
use crate::tools::batch::BatchIds;
use crate::tools::check::conclusion::ReportRequest;
use crate::tools::check::conclusion::fix_plan::{JointChanges, plan_fixes};
use crate::tools::check::conclusion::remedies::{RemedySearch, RepeatedSearch};
use crate::tools::check::conclusion::repeat::{RequirementWatch, TrialSearch, WatchedRequirements};
use crate::tools::check::conclusion::table::ServiceTable;
use crate::tools::check::failures::batch::CaseBatch;
use crate::tools::check::requirements::fault::{Kind, Mishap};
use crate::tools::check::requirements::requirement::MonitoredRequirement;

/// The test of a fix begins with so many of the worst failures that have broken its requirement.
const SUSPECT_COUNT_MAX: usize = 3;

/// The changes that were tested against a violated requirement.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct CheckRemedy {
    /// The index of the requirement.
    pub promise: usize,
    /// The smallest change that removes the finding.
    pub found: Option<Advice>,
    /// Whether the change in `found` was tested with every choice or with a sample, and in how many
    /// runs.
    pub certainty: Option<Certainty>,
    /// The changes that were tested and rejected.
    pub rejected: Vec<String>,
    /// The changes that were not tested, because they had failed for similar findings.
    pub untried: Vec<String>,
}

impl Findings {
    /// Plans the fixes, and puts them into the verdict and [`Self::remedies`].
    pub(crate) fn add_fixes(&mut self, request: &impl ReportRequest) -> Option<JointChanges> {
        let tested = plan_fixes(self, request)?;
        self.verdict.set_fixes(tested.plan);

        let remedies = tested.by_finding.into_iter().filter_map(|tested| {
            let found = tested.advice().cloned();
            Some(CheckRemedy {
                promise: tested.requirement?,
                certainty: found.as_ref().and_then(|it| it.certainty),
                found,
                rejected: tested.trials.rejected,
                untried: tested.trials.untried,
            })
        });
        self.remedies = remedies.collect();
        Some(tested.changes)
    }

    /// Returns the untested advice for the requirement with this index. It is that of the
    /// requirement's finding, which follows from the recorded cause.
    pub(crate) fn untested_remedy(&self, index: usize) -> Option<Message> {
        let broken = &self.promises[index];
        let tested = self.remedies.iter().find(|it| it.promise == index);
        let advice = tested.and_then(|it| it.found.as_ref());
        if broken.promise.is_expectation() {
            return match advice {
                Some(_) => None,
                None => broken.remedy(),
            };
        }

        let mut findings = self.verdict.findings.iter();
        let finding = findings.find(|it| broken.promise.is_reported_as(it))?;
        let rejected = tested.map_or(&[][..], |it| &it.rejected);
        finding.remedy_after_trials(advice, rejected).cloned()
    }

    /// Returns the sets of failures that have done the most harm to the `watched` requirements.
    fn worst_failures_for(&self, watched: &WatchedRequirements<'_>) -> Vec<&[Mishap]> {
        let broken = self.promises.iter().filter(|broken| {
            let mut requirements = watched.requirements.iter();
            requirements.any(|&(_, it)| *it == broken.promise)
        });
        let ways = broken.flat_map(|it| it.ways.iter().take(SUSPECT_COUNT_MAX));
        ways.map(|way| &way.mishaps[..]).collect()
    }

    /// Returns the index of the broken requirement that a finding violates.
    pub(crate) fn violated_by(&self, finding: &RatedFinding) -> Option<usize> {
        self.promises
            .iter()
            .position(|it| !it.ways.is_empty() && it.promise.is_violated_by(finding))
    }
}

impl RemedySearch for Findings {
    fn subject(&self) -> Option<(&ParsedScenario, Budget)> {
        (self.missing == 0).then_some((&self.check.user_scenario, self.check.options.budget))
    }

    fn verdict(&self) -> &Verdict {
        &self.verdict
    }

    fn broken(&self) -> Vec<(usize, &MonitoredRequirement)> {
        // The requirements that the report lists come first, in its order.
        let listed = groups(self).into_iter().flat_map(|group| group.effects);
        let mut seen = FlatSet::new();
        listed
            .map(|effect| effect.worst.requirement)
            .chain(0..self.promises.len())
            .filter(|&index| self.promises[index].broken > 0 && seen.insert(index))
            .map(|index| (index, &self.check.requirements[index]))
            .collect()
    }

    fn is_always_violated(&self, index: usize) -> bool {
        // The run without failures sorts before all sets of failures.
        let first = FailureSetIndex {
            requirement: index,
            way: 0,
        };
        self.failure_set(first).mishaps.is_empty() && self.odds_of(first).is_none()
    }

    fn add_cause<'n>(&'n self, need: &mut RemedyNeed<'n>, index: Option<usize>, settled: &Swarm) {
        let mut services = settled.kernel.store.services();
        need.has_update |=
            need.finding.cause.is_none() && services.any(|it| it.update_status.is_some());

        let Some(index) = index else {
            return;
        };
        let failures = self.promises[index].ways.iter().flat_map(|it| &it.mishaps);
        let (releases, failures): (Vec<_>, Vec<_>) = failures.partition(|it| it.kind.is_release());
        need.lost = failures.iter().map(|it| it.subject.as_str()).collect();
        need.has_failure |= !need.lost.is_empty();

        if !releases.is_empty() {
            need.has_update |= failures.is_empty();
            need.release = if failures.is_empty() {
                let is_bad = releases.iter().any(|it| it.kind == Kind::BadRelease);
                is_bad.then_some(ReleaseCause::Bad)
            } else {
                Some(ReleaseCause::BesideFailure)
            };
        }
    }

    fn reproduction(&self, finding: &RatedFinding, index: Option<usize>) -> Option<ParsedScenario> {
        // A test needs no short counterexample, and reducing one can take longer than the search.
        let reduced = || self.kept(index?, self.reported_failure_set(index?));
        self.scenario_reproducing(finding).or_else(reduced)
    }

    fn search_again(
        &self,
        scenario: &ParsedScenario,
        _: &[&RemedyChange],
        watched: &WatchedRequirements<'_>,
        request: &impl ReportRequest,
    ) -> Result<RepeatedSearch, StoppedCommand> {
        let check = self
            .check
            .begin_with_fix(scenario)
            .or(Err(TrialFailure::Rejected))?;

        let suspects = self.worst_failures_for(watched);
        let trial = TrialSearch {
            watch: RequirementWatch::new(watched, &check.requirements),
            search: CaseBatch::of(BatchIds::default(), ValueMask::default(), check),
            is_suspect: &|batch, number| {
                let faults = batch.case(number).faults.iter();
                let mut sets = suspects.iter();
                sets.any(|set| faults.clone().map(|it| &it.mishap).eq(*set))
            },
            rejection: |_, _| TrialFailure::Rejected,
        };
        let findings = trial.play(request)?;
        Ok(RepeatedSearch {
            verdict: findings.verdict,
            table: findings.table,
            coverage: None,
        })
    }

    fn table(&self) -> Option<&ServiceTable> {
        self.table.as_ref()
    }
}
