//! The remedies of a check: what has led to a finding, the check with a change, and the released
//! form of the result.

use serde::Serialize;

use super::causes::groups;
use super::findings::Findings;
use crate::base::collections::FlatSet;
use crate::run::mask::ValueMask;
use crate::run::report::finding::{Advice, RatedFinding, trial_lines};
use crate::run::report::verdict::{Certainty, Verdict};
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::Budget;
use crate::state::message::Message;
use crate::swarm::Swarm;
use crate::tools::batch::BatchIds;
use crate::tools::explore::conclusion::remedies::{
    RemedySearch, play_trial, try_changes, try_remedies,
};
use crate::tools::explore::conclusion::{FullRequest, ReportRequest};
use crate::tools::explore::failures::batch::CaseBatch;
use crate::tools::explore::failures::check::Check;
use crate::tools::explore::operations::tree::Coverage;
use crate::tools::explore::requirements::requirement::{MonitoredRequirement, Requirement};
use crate::tools::explore::scheduler::GoOn;
use crate::tools::remedy::{RemedyChange, RemedyNeed, ScenarioInput, TrialFailure};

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
    /// The changes that were not tested, because no runs were left.
    pub untried: Vec<String>,
}

/// A change to a client's retries or node checks with which its requests survive the same failures,
/// and nothing else breaks.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct ClientRemedy {
    /// The client.
    pub client: String,
    /// Whether most requests fail because the client keeps calling a lost node, so that checking
    /// its nodes saves them without retries.
    pub calls_lost_nodes: bool,
    /// How often the changed client checks its nodes, if it did not check them before.
    pub check_every_ns: Option<u64>,
    /// How many times the changed client retries a request.
    pub retries: u32,
    /// The scenario with the change.
    pub yaml: String,
}

impl CheckRemedy {
    pub(crate) fn lines(&self) -> Vec<String> {
        trial_lines(self.found.as_ref(), &self.rejected, &self.untried)
    }
}

impl Findings {
    /// Tests changes against the worst findings, and puts them into [`Self::remedies`]. A change is
    /// tested by the whole check, with the same options.
    pub fn try_remedies(&mut self, go_on: GoOn<'_>) {
        self.add_remedies(&FullRequest(Some(go_on)));
    }

    pub(crate) fn add_remedies(&mut self, request: &impl ReportRequest) {
        for tested in try_remedies(self, request) {
            let (found, trials) = (tested.advice().cloned(), tested.trials);
            let is_meant = |it: &RatedFinding| it.id == tested.finding.id;
            (self.verdict).note_trial(&is_meant, found.as_ref(), &trials.rejected);
            if let Some(promise) = tested.requirement
                && (found.is_some() || !trials.rejected.is_empty() || !trials.untried.is_empty())
            {
                self.remedies.push(CheckRemedy {
                    promise,
                    certainty: found.as_ref().and_then(|it| it.certainty),
                    found,
                    rejected: trials.rejected,
                    untried: trials.untried,
                });
            }
        }
    }

    /// Tests whether retries and node checks fix the requirement with this index. None if they do
    /// not, or if the requirement is not about a client.
    pub fn client_remedy(&self, requirement: usize) -> Option<ClientRemedy> {
        let broken = self.promises.get(requirement)?;
        let Check { given, search, .. } = &self.check;
        let (Requirement::Answered { client }, Some(worst)) =
            (&broken.promise, broken.ways.first())
        else {
            return None;
        };
        let finding = self
            .verdict
            .findings
            .iter()
            .find(|it| broken.promise.is_violated_by(it))?;
        let need = RemedyNeed {
            client: Some(client),
            ..RemedyNeed::of(finding)
        };
        let found = try_changes(self, &ScenarioInput, need, &|_, _| true)?
            .trials
            .found;
        // A `ClientRemedy` has no field for side effects, so reject a change that adds findings.
        let (change, _) = found.filter(|(_, advice)| advice.adds.is_empty())?;
        let RemedyChange::Client {
            check_every,
            retries,
            ..
        } = change
        else {
            return None;
        };
        // Replay the worst failure with node checks but no added retries. If most failed requests
        // disappear, the client was calling a lost node.
        let careful = change.set_in(given)?;
        let mut checking = careful.clone();
        for (own, before) in checking.traffic.iter_mut().zip(&given.traffic) {
            own.retries = before.retries;
        }
        let check = Check::prepare(&checking, &self.check.options.budget.into(), search).ok()?;
        let mut left = check.play(&worst.worst).into_iter();
        let left = left.find(|(index, _)| check.requirements[*index].requirement == broken.promise);
        Some(ClientRemedy {
            client: client.clone(),
            calls_lost_nodes: check_every.is_some()
                && left.map_or(0, |(_, cost)| cost.size) < worst.cost.size / 2,
            check_every_ns: check_every.map(|it| it.0),
            retries,
            yaml: careful.to_yaml(),
        })
    }

    /// Returns the untested advice for the requirement with this index. It is that of the
    /// requirement's finding, which follows from the recorded cause.
    pub(crate) fn untested_remedy(&self, index: usize) -> Option<Message> {
        let own = &self.promises[index];
        let tested = self.remedies.iter().find(|it| it.promise == index);
        let found = tested.and_then(|it| it.found.as_ref());
        if let Requirement::Expected { .. } = own.promise {
            return own.remedy().filter(|_| found.is_none());
        }
        let mut findings = self.verdict.findings.iter();
        let finding = findings.find(|it| own.promise.is_reported_as(it))?;
        let rejected = tested.map_or(&[][..], |it| &it.rejected);
        finding.remedy_after_trials(found, rejected).cloned()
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
        (self.missing == 0).then_some((&self.check.given, self.check.options.budget))
    }

    fn verdict(&self) -> &Verdict {
        &self.verdict
    }

    fn run_count_max(&self) -> usize {
        self.check.search.run_count_max
    }

    fn broken(&self) -> Vec<(usize, &MonitoredRequirement)> {
        let listed = groups(self).into_iter().flat_map(|it| it.effects);
        let (all, mut seen) = (0..self.promises.len(), FlatSet::new());
        let indexes = listed.map(|it| it.worst.0).chain(all);
        let broken = indexes.filter(|&it| self.promises[it].broken > 0 && seen.insert(it));
        broken
            .map(|it| (it, &self.check.requirements[it]))
            .collect()
    }

    fn is_always_violated(&self, index: usize) -> bool {
        self.promises[index].ways[0].mishaps.is_empty() && self.odds_of((index, 0)).is_none()
    }

    fn add_cause<'n>(&'n self, need: &mut RemedyNeed<'n>, index: Option<usize>, settled: &Swarm) {
        let mut services = settled.kernel.store.services();
        need.has_update |=
            need.finding.cause.is_none() && services.any(|it| it.update_status.is_some());
        let Some(index) = index else {
            return;
        };
        let failures = self.promises[index].ways.iter().flat_map(|it| &it.mishaps);
        need.lost = failures.map(|it| it.subject.as_str()).collect();
        need.has_failure |= !need.lost.is_empty();
    }

    fn reproduction(&self, finding: &RatedFinding, index: Option<usize>) -> Option<ParsedScenario> {
        match index {
            Some(index) => self.kept(index, self.reported_failure_set(index)),
            None => self.scenario_reproducing(finding),
        }
    }

    fn search_again(
        &self,
        (scenario, _): (&ParsedScenario, &RemedyChange),
        requirement: Option<&Requirement>,
        go_on: GoOn<'_>,
    ) -> Result<(Verdict, Option<Coverage>), TrialFailure> {
        let check = (self.check.begin_with_fix(scenario)).or(Err(TrialFailure::Rejected))?;
        let index = (check.requirements.iter()).position(|it| Some(&it.requirement) == requirement);
        let batch = CaseBatch::of(BatchIds::default(), ValueMask::default(), check);
        let findings = play_trial(batch, index, go_on, |_, _| TrialFailure::Rejected)?;
        Ok((findings.verdict, None))
    }
}
