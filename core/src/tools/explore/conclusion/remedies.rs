//! Tests a remedy for a finding of a search: replays the counterexample with the change, and then searches again.

use crate::base::time::{SECOND, SimTime};
use crate::run::report::finding::{FindingKind, RatedFinding, SwarmObserver};
use crate::run::report::verdict::Verdict;
use crate::run::scenario::{ParsedScenario, Step, When};
use crate::run::simulation::{Budget, End, ExpectationOutcome, RunOptions, Simulation};
use crate::tools::rehearse::{PATIENCE_NS, SettledCluster, next_second};
use crate::tools::remedy::{
    RemedyChange, RemedyInput, RemedyNeed, TrialCluster, TrialFailure, Trials,
};

/// Repeats a search on a changed scenario, with all of its options.
type SearchAgain<'a> =
    &'a mut dyn FnMut(&ParsedScenario, &RemedyChange) -> Result<Verdict, TrialFailure>;

/// The input of a search, with its cluster after all steps have run and the swarm has settled.
pub(crate) struct SearchedCluster<'s> {
    input: &'s dyn RemedyInput,
    scenario: &'s ParsedScenario,
    options: RunOptions,
    pub(crate) settled: Simulation,
}

impl<'s> SearchedCluster<'s> {
    pub(crate) fn new(
        input: &'s dyn RemedyInput,
        scenario: &'s ParsedScenario,
        budget: Budget,
    ) -> Option<Self> {
        let options = RunOptions {
            untraced: true,
            forget_past: true,
            ..budget.into()
        };
        let settled = SettledCluster::of(scenario, &options).ok()?.simulation;
        // Test no remedies if the set-up alone exceeds the budget. Every run would use the whole budget and decide
        // nothing.
        if settled.is_over_budget() {
            return None;
        }
        Some(Self {
            input,
            scenario,
            options,
            settled,
        })
    }

    /// Tests changes that may remove the finding in `need`, and returns which one works and which were rejected. `kept`
    /// is a scenario that reproduces the finding, if there is one.
    pub(crate) fn try_changes(
        &self,
        verdict: &Verdict,
        need: &RemedyNeed<'_>,
        kept: Option<&ParsedScenario>,
        search: SearchAgain<'_>,
    ) -> Trials {
        let Self {
            input,
            scenario,
            ref options,
            ref settled,
        } = *self;
        let cluster = TrialCluster {
            input,
            scenario,
            settled,
            before: settled.swarm(),
            verdict,
        };
        cluster.try_changes(need, &mut |change, probe| {
            // Replay the counterexample with the change first. Skip that for a forced update, which the search repeats
            // after its operations and which a counterexample cannot express.
            let replay = kept
                .filter(|_| !matches!(change, RemedyChange::ForcedUpdate(_)))
                .and_then(|it| change.applied_to(it));
            if replay.is_some_and(|it| self.shows(&it, need.finding, SimTime::ZERO)) {
                return Err(TrialFailure::Rejected);
            }
            // Also test the change as a docker command on the running cluster. The other tests have the change from the
            // start, but here tasks are already placed, and may hold the room that the change needs.
            let typed = kept.filter(|_| input.takes_settings());
            let typed = typed.and_then(|it| self.with_command(it, change));
            if typed.is_some_and(|(it, since)| self.shows(&it, need.finding, since)) {
                let why = "it helps a new cluster, but not the running one";
                return Err(TrialFailure::RejectedFor(why.to_owned()));
            }
            let changed = input
                .changed(scenario, change)
                .ok_or(TrialFailure::Rejected)?;
            let settled = SettledCluster::of(&changed, options)
                .or(Err(TrialFailure::Rejected))?
                .simulation;
            probe(&settled)?;
            let mut verdict = search(&changed, change)?;
            input.complete(&mut verdict, &changed, &settled);
            Ok(verdict)
        })
    }

    /// Returns a copy of the counterexample `kept` that runs the docker command of a change once the cluster has
    /// settled, and the time until which its failures and operations are postponed. None if the change has no such
    /// command, or if a failure strikes during the scenario's own steps.
    fn with_command(
        &self,
        kept: &ParsedScenario,
        change: &RemedyChange,
    ) -> Option<(ParsedScenario, SimTime)> {
        let is_own = |step: &Step| self.scenario.steps.contains(step);
        let first = kept.steps.iter().position(|it| !is_own(it))?;
        if change.service().is_none() || kept.steps[first..].iter().any(is_own) {
            return None;
        }
        let at = next_second(&self.settled);
        let since = (at + PATIENCE_NS).max(kept.steps[first].at);
        let delay_ns = since.since(kept.steps[first].at) + SECOND;
        let mut typed = kept.edited(|it| {
            for step in &mut it.steps[first..] {
                step.at = step.at + delay_ns;
            }
            for expectation in &mut it.expectations {
                if let When::Always { from, to } = &mut expectation.when {
                    (*from, *to) = (since.max(*from), to.map(|to| to + delay_ns));
                }
            }
            it.until = it.until.map(|until| until + delay_ns);
        });
        change.make(&mut typed, at)?;
        Some((typed, since))
    }

    /// Whether running the counterexample `kept` still produces the finding from `since` on. Also true if `kept` cannot
    /// start.
    fn shows(&self, kept: &ParsedScenario, finding: &RatedFinding, since: SimTime) -> bool {
        // Extend the run, because an operation may take longer with the remedy.
        let kept = kept.edited(|it| it.until = it.until.map(|until| until + PATIENCE_NS));
        let Ok(mut run) = Simulation::start(&kept, &self.options) else {
            return true;
        };
        let end = run.run_to_end();
        // Use the scenario's expectation only if the user wrote it. A built-in one has the counts and times of the
        // service before the remedy, so compare findings instead.
        if finding.kind == FindingKind::Expected {
            return run
                .judgements()
                .iter()
                .any(|it| it.outcome == ExpectationOutcome::Fails);
        }
        let found = SwarmObserver::of(&run)
            .since(since)
            .after_waiting(end == End::Overtime)
            .findings();
        found
            .iter()
            .any(|it| (it.kind, &it.subject) == (finding.kind, &finding.subject))
    }
}
