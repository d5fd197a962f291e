//! Tests remedies for the findings of either search: replays the counterexample with a change, and
//! then searches again.

use std::cell::LazyCell;

use super::report::Extent;
use super::{ListedSearch, ReportRequest, ReviewedInput};
use crate::base::time::{SECOND, SimTime};
use crate::run::report::finding::{Advice, FindingKind, RatedFinding, SwarmObserver};
use crate::run::report::verdict::Verdict;
use crate::run::report::verdict::ranking::WORST_COUNT;
use crate::run::scenario::{ParsedScenario, Step, When};
use crate::run::simulation::{Budget, End, ExpectationOutcome, RunOptions, Simulation};
use crate::swarm::Swarm;
use crate::tools::explore::operations::tree::Coverage;
use crate::tools::explore::requirements::requirement::{MonitoredRequirement, Requirement};
use crate::tools::explore::scheduler::GoOn;
use crate::tools::rehearse::{PATIENCE_NS, SettledCluster, next_second};
use crate::tools::remedy::{
    RemedyChange, RemedyInput, RemedyNeed, ScenarioInput, TrialCluster, TrialFailure, Trials,
};

/// A finished search with its findings, as the test of a remedy needs them.
pub(crate) trait RemedySearch: Sync {
    /// Returns the user's scenario and the budget of a run. None if the search was interrupted, or
    /// wants no remedies.
    fn subject(&self) -> Option<(&ParsedScenario, Budget)>;

    fn verdict(&self) -> &Verdict;

    fn run_count_max(&self) -> usize;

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

    /// Repeats the search, with all of its options, on a scenario that has a change. Stops as soon
    /// as `requirement` breaks.
    fn search_again(
        &self,
        scenario: &ParsedScenario,
        change: &RemedyChange,
        requirement: Option<&Requirement>,
        should_continue: GoOn<'_>,
    ) -> Result<(Verdict, Option<Coverage>), TrialFailure>;

    /// Returns the broken requirement for which `finding` is the main finding, the one that carries
    /// its ID.
    fn reported_as(&self, finding: &RatedFinding) -> Option<(usize, &MonitoredRequirement)> {
        self.broken()
            .into_iter()
            .find(|(_, monitored)| monitored.requirement.is_reported_as(finding))
    }
}

/// The changes that were tested against one finding.
pub(crate) struct FindingTrials {
    pub(crate) finding: RatedFinding,
    /// The index of the finding's requirement.
    pub(crate) requirement: Option<usize>,
    pub(crate) trials: Trials,
    /// The sequences that were searched with the change that helps.
    pub(crate) coverage: Option<Coverage>,
    /// A time at which the cluster is idle, so that the change can be made.
    pub(crate) idle_at: SimTime,
}

impl FindingTrials {
    pub(crate) fn advice(&self) -> Option<&Advice> {
        self.trials.found.as_ref().map(|(_, advice)| advice)
    }
}

/// Tests remedies for the findings that a report explains. Those are the worst ones of the reviewed
/// input. A report with details goes on with the broken requirements, as far as `--runs` has room
/// for a search for each.
pub(crate) fn try_remedies(
    search: &impl RemedySearch,
    request: &impl ReportRequest,
) -> Vec<FindingTrials> {
    let mut wanted: Vec<(RatedFinding, &dyn RemedyInput)> = Vec::new();
    if let Some(ReviewedInput(input)) = request.input() {
        for finding in search.verdict().findings_to_remedy() {
            wanted.push((finding, input));
        }
    }
    if request.extent().has_details || request.input().is_none() {
        add_broken_requirements(search, &mut wanted);
    }

    let trials = request.each_remedy(wanted.len(), &|index, should_continue| {
        let (finding, input) = &wanted[index];
        try_changes(search, *input, RemedyNeed::of(finding), should_continue)
    });
    trials.into_iter().flatten().collect()
}

/// Adds the main finding of each broken requirement to the findings that get a remedy, as far as
/// `--runs` has room for a search for each.
fn add_broken_requirements(
    search: &impl RemedySearch,
    wanted: &mut Vec<(RatedFinding, &dyn RemedyInput)>,
) {
    let verdict = search.verdict();
    let runs_per_search = verdict.certainty.map_or(0, |it| it.runs + it.random_runs);
    let search_count_max = search.run_count_max() as u64 / runs_per_search.max(1);

    for (_, monitored) in search.broken() {
        let has_room = wanted.len() < WORST_COUNT || (wanted.len() as u64) < search_count_max;
        if !has_room {
            return;
        }

        let main_finding = verdict.findings.iter().find(|finding| {
            monitored.requirement.is_reported_as(finding)
                && finding.place.is_none()
                && wanted.iter().all(|(other, _)| other.id != finding.id)
        });
        if let Some(finding) = main_finding {
            wanted.push((finding.clone(), &ScenarioInput));
        }
    }
}

/// Tests the changes that may remove the finding in `need`. None if no change can be tested.
pub(crate) fn try_changes<'n>(
    search: &'n impl RemedySearch,
    input: &dyn RemedyInput,
    mut need: RemedyNeed<'n>,
    should_continue: GoOn<'_>,
) -> Option<FindingTrials> {
    let finding = need.finding;
    let (requirement_index, monitored) = search.reported_as(finding).unzip();
    // An expectation that always fails is a mistake in the scenario, which `swarmlab run` explains.
    if finding.kind == FindingKind::Expected
        && requirement_index.is_some_and(|it| search.is_always_violated(it))
    {
        return None;
    }

    let (scenario, budget) = search.subject()?;
    let cluster = SearchedCluster::new(scenario, budget)?;
    let settled = &cluster.settled;
    need.claim = monitored.and_then(MonitoredRequirement::claim);
    search.add_cause(&mut need, requirement_index, settled.swarm());

    // Reducing a counterexample can take longer than the search, and there may be no change to
    // test.
    let counterexample = LazyCell::new(|| search.reproduction(finding, requirement_index));
    let unchanged = TrialCluster {
        input,
        scenario,
        settled,
        before: settled.swarm(),
        verdict: search.verdict(),
    };

    // Each change has to pass three tests: the counterexample, an update and drains on the settled
    // cluster, and a whole new search. The trials end with the first change that helps, so the
    // last search is the one with that change.
    let mut last_coverage = None;
    let trials = unchanged.try_changes(&need, &mut |change, try_update_and_drains| {
        if let Some(counterexample) = &*counterexample {
            cluster.replay(counterexample, change, input, finding)?;
        }

        let changed = input
            .changed(scenario, change)
            .ok_or(TrialFailure::Rejected)?;
        let changed_cluster = SettledCluster::of(&changed, &cluster.options)
            .or(Err(TrialFailure::Rejected))?
            .simulation;
        try_update_and_drains(&changed_cluster)?;

        let requirement = monitored.map(|it| &it.requirement);
        let (mut verdict, coverage) =
            search.search_again(&changed, change, requirement, should_continue)?;
        last_coverage = coverage;
        // Add the findings that the user's command has beyond those of the search.
        input.complete(&mut verdict, &changed, &changed_cluster);
        Ok(verdict)
    });

    Some(FindingTrials {
        finding: finding.clone(),
        requirement: requirement_index,
        trials,
        coverage: last_coverage,
        idle_at: next_second(settled),
    })
}

/// Plays a search whose scenario has the change under test, and returns its findings.
///
/// Fails as soon as the requirement with the index `requirement` breaks. `rejection` makes that
/// error from the number of the turn or the run that broke it.
pub(crate) fn play_trial<S: ListedSearch>(
    mut search: S,
    requirement: Option<usize>,
    should_continue: GoOn<'_>,
    rejection: fn(&S, usize) -> TrialFailure,
) -> Result<S::Findings, TrialFailure> {
    let mut player = S::Player::default();

    // Play the turns from which the search learns which runs it needs.
    while let Some(level) = search.level() {
        let mut turns = Vec::new();
        for number in level.clone() {
            let turn = search.play_level(&mut player, number);
            if requirement.is_some_and(|index| S::turn_breaks(&turn, index)) {
                return Err(rejection(&search, number));
            }
            if !should_continue(number, level.end) {
                return Err(TrialFailure::Untried);
            }
            turns.push(turn);
        }
        search.add_level(turns);
    }

    // Play the runs that the search has listed.
    let mut results = Vec::new();
    for number in 0..search.run_count() {
        let result = search
            .play(&mut player, number, None)
            .or(Err(TrialFailure::Rejected))?;
        if S::broken(&result).any(|index| Some(index) == requirement) {
            return Err(rejection(&search, number));
        }
        if !should_continue(number, search.run_count()) {
            return Err(TrialFailure::Untried);
        }
        results.push(result);
    }
    Ok(search.evaluate(&results, Extent::BRIEF))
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
struct SearchedCluster<'s> {
    scenario: &'s ParsedScenario,
    options: RunOptions,
    settled: Simulation,
}

impl<'s> SearchedCluster<'s> {
    /// Returns None if the set-up alone exceeds the budget. Every run would then use the whole
    /// budget and decide nothing.
    fn new(scenario: &'s ParsedScenario, budget: Budget) -> Option<Self> {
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
