//! Checks again with each change that may remove a finding of a check.

use serde::Serialize;

use super::causes::groups;
use super::findings::Findings;
use crate::run::report::finding::{Advice, FindingKind, RatedFinding, trial_lines};
use crate::run::report::verdict::{Certainty, Verdict};
use crate::run::scenario::ParsedScenario;
use crate::state::message::Message;
use crate::tools::explore::conclusion::remedies::SearchedCluster;
use crate::tools::explore::failures::cases::CaseList;
use crate::tools::explore::failures::check::Check;
use crate::tools::explore::failures::lanes::CaseLanes;
use crate::tools::explore::failures::player::CheckPlayer;
use crate::tools::explore::requirements::requirement::Requirement;
use crate::tools::explore::scheduler::GoOn;
use crate::tools::remedy::{
    RemedyChange, RemedyInput, RemedyNeed, ScenarioInput, TrialFailure, Trials,
};

/// Remedies are tested for this many of the worst findings.
const FINDING_COUNT_MAX: usize = 3;

/// The changes that were tested against a violated requirement.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct CheckRemedy {
    /// The index of the requirement.
    pub promise: usize,
    /// The smallest change that removes the finding.
    pub found: Option<Advice>,
    /// Whether the change in `found` was tested with every choice or with a sample, and in how many runs.
    pub certainty: Option<Certainty>,
    /// The changes that were tested and rejected.
    pub rejected: Vec<String>,
    /// The changes that were not tested, because no runs were left.
    pub untried: Vec<String>,
}

/// A change to a client's retries or node checks with which its requests survive the same failures, and nothing else
/// breaks.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct ClientRemedy {
    /// The client.
    pub client: String,
    /// Whether most requests fail because the client keeps calling a lost node, so that checking its nodes saves them
    /// without retries.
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
    /// Tests changes against the worst findings, and puts them into [`Self::remedies`]. A change is tested by the whole
    /// check, with the same options.
    pub fn try_remedies(&mut self, go_on: GoOn<'_>) {
        let mut worst: Vec<RatedFinding> = Vec::new();
        for effect in groups(self).iter().flat_map(|it| &it.effects) {
            let finding = self
                .verdict
                .findings
                .iter()
                .find(|it| effect.requirement.is_reported_as(it));
            worst.extend(
                finding
                    .filter(|it| worst.len() < FINDING_COUNT_MAX && !worst.contains(it))
                    .cloned(),
            );
        }
        for finding in &worst {
            self.note_trials(
                finding,
                self.trials(&ScenarioInput, RemedyNeed::of(finding), go_on),
            );
        }
    }

    /// Tests whether retries and node checks fix the requirement with this index. None if they do not, or if the
    /// requirement is not about a client.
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
        let found = self.trials(&ScenarioInput, need, &|_, _| true).found;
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
        // Replay the worst failure with node checks but no added retries. If most failed requests disappear, the client
        // was calling a lost node.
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

    /// Returns the untested advice for the requirement with this index. It is that of the requirement's finding, which
    /// follows from the recorded cause.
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

    /// Returns the index of the broken requirement for which `finding` is the main finding, the one that carries its
    /// ID.
    fn reported_as(&self, finding: &RatedFinding) -> Option<usize> {
        self.promises
            .iter()
            .position(|it| it.promise.is_reported_as(finding))
    }

    /// Tests changes that may remove one finding of the verdict.
    pub(crate) fn trials<'n>(
        &'n self,
        input: &dyn RemedyInput,
        mut need: RemedyNeed<'n>,
        go_on: GoOn<'_>,
    ) -> Trials {
        let Some(cluster) =
            SearchedCluster::new(input, &self.check.given, self.check.options.budget)
                .filter(|_| self.missing == 0)
        else {
            return Trials::default();
        };
        let (finding, index) = (need.finding, self.reported_as(need.finding));
        if let Some(index) = index {
            let ways = &self.promises[index].ways;
            // Try no remedy for an expectation that always fails even without a failure. That is a mistake in the
            // scenario, which `swarmlab run` explains.
            if finding.kind == FindingKind::Expected
                && ways[0].mishaps.is_empty()
                && self.odds_of((index, 0)).is_none()
            {
                return Trials::default();
            }
            need.claim = self.check.requirements[index].claim();
            need.lost = ways
                .iter()
                .flat_map(|it| &it.mishaps)
                .map(|it| it.subject.as_str())
                .collect();
            need.has_failure |= !need.lost.is_empty();
        }
        if finding.cause.is_none() {
            need.has_update = cluster
                .settled
                .swarm()
                .kernel
                .store
                .services()
                .any(|it| it.update_status.is_some());
        }
        let kept = match index {
            Some(index) => self.kept(index, self.reported_way(index)),
            None => self.kept_origin(finding),
        };
        cluster.try_changes(&self.verdict, &need, kept.as_ref(), &mut |changed, _| {
            self.check_again(changed, index, go_on)
        })
    }

    /// Repeats the check on a changed scenario. Stops as soon as the requirement at `index` is violated.
    fn check_again(
        &self,
        scenario: &ParsedScenario,
        index: Option<usize>,
        go_on: GoOn<'_>,
    ) -> Result<Verdict, TrialFailure> {
        let (options, draws) = (self.check.options.budget.into(), self.check.draws.as_ref());
        let random_count = draws.and_then(|it| it.random.budget.asked);
        let mut check = Check::begin(
            scenario,
            &options,
            &self.check.search,
            CaseList::Current,
            random_count,
        )
        .or(Err(TrialFailure::Rejected))?;
        if let Some(finish_count) = draws.and_then(CaseLanes::trial_finish_count) {
            check.lift_limit(finish_count);
        }
        let index = index.and_then(|index| {
            check
                .requirements
                .iter()
                .position(|it| it.requirement == self.promises[index].promise)
        });
        let mut player = CheckPlayer::default();
        while let Some(turns) = check.turns() {
            let played = turns
                .clone()
                .map(|number| match check.play_turn(&mut player, number) {
                    progress if index.is_some_and(|it| progress.breaks(it)) => {
                        Err(TrialFailure::Rejected)
                    }
                    progress => go_on(number, turns.end)
                        .then_some(progress)
                        .ok_or(TrialFailure::Untried),
                });
            check.add_turns(played.collect::<Result<_, _>>()?);
        }
        let mut results = vec![None; check.cases.len()];
        for number in check.play_order() {
            let result = player.observe(&check, &check.cases[number]);
            if result
                .broken
                .iter()
                .any(|(broken, _)| Some(*broken) == index)
            {
                return Err(TrialFailure::Rejected);
            } else if !go_on(number, results.len()) {
                return Err(TrialFailure::Untried);
            }
            results[number] = Some(result);
        }
        Ok(check.findings_without_odds(results).verdict)
    }

    /// Puts the changes that were tried against a finding into its verdict and into [`Self::remedies`].
    pub(crate) fn note_trials(&mut self, finding: &RatedFinding, trials: Trials) {
        let Trials {
            found,
            rejected,
            untried,
        } = trials;
        let found = found.map(|(_, advice)| advice);
        self.verdict
            .note_trial(&|it| it.id == finding.id, found.as_ref(), &rejected);
        if let Some(requirement) = self
            .reported_as(finding)
            .filter(|_| found.is_some() || !rejected.is_empty() || !untried.is_empty())
        {
            let certainty = found.as_ref().and_then(|it| it.certainty);
            self.remedies.push(CheckRemedy {
                promise: requirement,
                found,
                certainty,
                rejected,
                untried,
            });
        }
    }
}
