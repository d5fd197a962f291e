//! Tests remedies for the findings of either search: replays the counterexample with a change, and
//! then searches again.

use std::cell::OnceCell;

use super::ReportRequest;
use super::repeat::WatchedRequirements;
use super::table::ServiceTable;
use crate::base::time::{SECOND, SimTime};
use crate::run::report::finding::{Advice, FindingKind, RatedFinding, SwarmObserver};
use crate::run::report::verdict::Verdict;
use crate::run::scenario::{ParsedScenario, Step, When};
use crate::run::simulation::{Budget, End, ExpectationOutcome, RunOptions, Simulation};
use crate::swarm::Swarm;
use crate::tools::advice::rehearse::{PATIENCE_NS, SettledCluster, next_second};
use crate::tools::advice::remedy::{
    RemedyChange, RemedyInput, RemedyNeed, StoppedCommand, TrialCluster, TrialFailure, Trials,
};
use crate::tools::check::operations::tree::Coverage;
use crate::tools::check::requirements::requirement::{MonitoredRequirement, Requirement};

/// A finished search with its findings, as the test of a remedy needs them.
pub(crate) trait RemedySearch {
    /// Returns the user's scenario and the budget of a run. None if the search was interrupted, or
    /// wants no remedies.
    fn subject(&self) -> Option<(&ParsedScenario, Budget)>;

    fn verdict(&self) -> &Verdict;

    /// Returns the broken requirements with their indexes, in the order of the report.
    fn broken(&self) -> Vec<(usize, &MonitoredRequirement)>;

    /// Whether the requirement with this index breaks in every run, without any failure or
    /// operation.
    fn is_always_violated(&self, index: usize) -> bool;

    /// Adds to `need` what has led to its finding. `index` is that of the finding's requirement,
    /// and `settled` is the cluster after the scenario's steps.
    fn add_cause<'n>(&'n self, need: &mut RemedyNeed<'n>, index: Option<usize>, settled: &Swarm);

    /// Returns a scenario that repeats a finding. `index` is that of the finding's requirement.
    fn reproduction(&self, finding: &RatedFinding, index: Option<usize>) -> Option<ParsedScenario>;

    /// Repeats the search, with all of its options, on a scenario that has some `changes`. May
    /// stop once one of the `watched` requirements has broken.
    fn search_again(
        &self,
        scenario: &ParsedScenario,
        changes: &[&RemedyChange],
        watched: &WatchedRequirements<'_>,
        request: &impl ReportRequest,
    ) -> Result<RepeatedSearch, StoppedCommand>;

    /// Returns what the search has found to become of each service, if it tells that.
    fn table(&self) -> Option<&ServiceTable> {
        None
    }

    /// Returns the broken requirement for which `finding` is the main finding, the one that carries
    /// its ID.
    fn reported_as(&self, finding: &RatedFinding) -> Option<(usize, &MonitoredRequirement)> {
        self.broken()
            .into_iter()
            .find(|(_, monitored)| monitored.requirement.is_reported_as(finding))
    }
}

/// The result of a search whose scenario has the changes under test.
pub(crate) struct RepeatedSearch {
    pub(crate) verdict: Verdict,
    pub(crate) table: Option<ServiceTable>,
    /// The sequences that a search with `--depth` has covered.
    pub(crate) coverage: Option<Coverage>,
}

/// The changes that were tested against one finding.
pub(crate) struct FindingTrials {
    /// The index of the finding's requirement.
    pub(crate) requirement: Option<usize>,
    pub(crate) trials: Trials,
    /// The sequences that were searched with the fixes.
    pub(crate) coverage: Option<Coverage>,
}

impl FindingTrials {
    pub(crate) fn advice(&self) -> Option<&Advice> {
        self.trials.found.as_ref().map(|(_, advice)| advice)
    }
}

/// A finding that needs a remedy, with what a search knows of its cause.
pub(super) struct SearchedNeed<'n> {
    pub(super) need: RemedyNeed<'n>,
    /// The requirement that holds once the finding is gone.
    pub(super) requirement: Option<&'n Requirement>,
    pub(super) requirement_index: Option<usize>,
    /// Reducing a counterexample can take longer than the search, so it waits for a change to test.
    counterexample: OnceCell<Option<ParsedScenario>>,
}

impl<'n> SearchedNeed<'n> {
    /// Returns None for an expectation that always fails. That is a mistake in the scenario, which
    /// `swarmlab run` explains.
    pub(super) fn new(
        search: &'n impl RemedySearch,
        mut need: RemedyNeed<'n>,
        cluster: &SearchedCluster<'_>,
    ) -> Option<Self> {
        let (requirement_index, monitored) = search.reported_as(need.finding).unzip();
        if need.finding.kind == FindingKind::Expected
            && requirement_index.is_some_and(|it| search.is_always_violated(it))
        {
            return None;
        }

        need.claim = monitored.and_then(MonitoredRequirement::claim);
        search.add_cause(&mut need, requirement_index, cluster.settled.swarm());
        Some(Self {
            need,
            requirement: monitored.map(|it| &it.requirement),
            requirement_index,
            counterexample: OnceCell::new(),
        })
    }

    /// Rejects a change with which the counterexample still has the finding.
    pub(super) fn replay(
        &self,
        search: &impl RemedySearch,
        cluster: &SearchedCluster<'_>,
        change: &RemedyChange,
        input: &dyn RemedyInput,
    ) -> Result<(), TrialFailure> {
        let finding = self.need.finding;
        let counterexample = self
            .counterexample
            .get_or_init(|| search.reproduction(finding, self.requirement_index));
        match counterexample {
            Some(counterexample) => cluster.replay(counterexample, change, input, finding),
            None => Ok(()),
        }
    }
}

/// Returns a copy of `counterexample` in which the steps from `first_step` on, and the end, come
/// `delay_ns` later. What has always to hold is checked only from `resumes_at` on.
fn postpone(
    counterexample: &ParsedScenario,
    first_step: usize,
    delay_ns: u64,
    resumes_at: SimTime,
) -> ParsedScenario {
    counterexample.edited(|scenario| {
        for step in &mut scenario.steps[first_step..] {
            step.at = step.at + delay_ns;
        }
        for expectation in &mut scenario.expectations {
            if let When::Always { from, to } = &mut expectation.when {
                *from = resumes_at.max(*from);
                *to = to.map(|to| to + delay_ns);
            }
        }
        scenario.until = scenario.until.map(|until| until + delay_ns);
    })
}

/// The scenario of a search, with its cluster after all steps have run and the swarm has settled.
pub(super) struct SearchedCluster<'s> {
    scenario: &'s ParsedScenario,
    options: RunOptions,
    pub(super) settled: Simulation,
}

impl<'s> SearchedCluster<'s> {
    /// Returns None if the set-up alone exceeds the budget. Every run would then use the whole
    /// budget and decide nothing.
    pub(super) fn new(scenario: &'s ParsedScenario, budget: Budget) -> Option<Self> {
        let options = RunOptions {
            untraced: true,
            forget_past: true,
            ..budget.into()
        };
        let settled = SettledCluster::of(scenario, &options).ok()?.simulation;
        (!settled.is_over_budget()).then_some(Self {
            scenario,
            options,
            settled,
        })
    }

    /// Returns the cluster against which changes are compared. `verdict` is that of the search.
    pub(super) fn unchanged<'c>(
        &'c self,
        input: &'c dyn RemedyInput,
        verdict: &'c Verdict,
    ) -> TrialCluster<'c> {
        TrialCluster {
            input,
            scenario: self.scenario,
            settled: &self.settled,
            before: self.settled.swarm(),
            verdict,
            plays_updates: true,
        }
    }

    /// Makes changes to the input, and returns its scenario with the cluster once that has settled.
    pub(super) fn with_changes(
        &self,
        input: &dyn RemedyInput,
        changes: &[&RemedyChange],
    ) -> Result<(ParsedScenario, Simulation), TrialFailure> {
        let scenario = input
            .with_changes(self.scenario, changes)
            .ok_or(TrialFailure::Rejected)?;
        let settled = SettledCluster::of(&scenario, &self.options)
            .or(Err(TrialFailure::Rejected))?
            .simulation;
        Ok((scenario, settled))
    }

    /// Rejects a change with which `counterexample` still has the finding.
    fn replay(
        &self,
        counterexample: &ParsedScenario,
        change: &RemedyChange,
        input: &dyn RemedyInput,
        finding: &RatedFinding,
    ) -> Result<(), TrialFailure> {
        // The search repeats a forced update after its operations, which a counterexample cannot
        // express.
        if !matches!(change, RemedyChange::ForcedUpdate(_))
            && let Some(changed) = change.applied_to(counterexample)
            && self.has_finding(&changed, finding, SimTime::ZERO)
        {
            return Err(TrialFailure::Rejected);
        }

        // Also test the change as a docker command on the running cluster. The other tests have the
        // change from the start, but here tasks are already placed, and may hold the room that the
        // change needs.
        if input.takes_settings()
            && let Some((with_command, since)) = self.with_command(counterexample, change)
            && self.has_finding(&with_command, finding, since)
        {
            let why = "it helps a new cluster, but not the running one";
            return Err(TrialFailure::RejectedFor(why.to_owned()));
        }
        Ok(())
    }

    /// Returns a copy of `counterexample` that runs the docker command of a change once
    /// the cluster has settled, and the time until which its failures and operations are postponed.
    /// None if the change has no such command, or if a failure strikes during the scenario's own
    /// steps.
    fn with_command(
        &self,
        counterexample: &ParsedScenario,
        change: &RemedyChange,
    ) -> Option<(ParsedScenario, SimTime)> {
        let is_user_step = |step: &Step| self.scenario.steps.contains(step);
        let first_added = counterexample
            .steps
            .iter()
            .position(|it| !is_user_step(it))?;
        if change.service().is_none()
            || counterexample.steps[first_added..].iter().any(is_user_step)
        {
            return None;
        }

        // Postpone the failures and operations until the command has had time to finish.
        let command_at = next_second(&self.settled);
        let resumes_at = (command_at + PATIENCE_NS).max(counterexample.steps[first_added].at);
        let delay_ns = resumes_at.since(counterexample.steps[first_added].at) + SECOND;
        let mut postponed = postpone(counterexample, first_added, delay_ns, resumes_at);
        change.make(&mut postponed, command_at)?;
        Some((postponed, resumes_at))
    }

    /// Whether running the counterexample `kept` still produces the finding from `since` on. Also
    /// true if `kept` cannot start.
    fn has_finding(&self, kept: &ParsedScenario, finding: &RatedFinding, since: SimTime) -> bool {
        // Extend the run, because an operation may take longer with the remedy.
        let kept = kept.edited(|it| it.until = it.until.map(|until| until + PATIENCE_NS));
        let Ok(mut run) = Simulation::start(&kept, &self.options) else {
            return true;
        };
        let end = run.run_to_end();

        // Use the scenario's expectation only if the user wrote it. A built-in one has the counts
        // and times of the service before the remedy, so compare findings instead.
        if finding.kind == FindingKind::Expected {
            return run
                .judgements()
                .iter()
                .any(|it| it.outcome == ExpectationOutcome::Fails);
        }
        let findings = SwarmObserver::of(&run)
            .since(since)
            .after_waiting(end == End::Overtime)
            .findings();
        findings
            .iter()
            .any(|it| it.kind == finding.kind && it.subject == finding.subject)
    }
}
