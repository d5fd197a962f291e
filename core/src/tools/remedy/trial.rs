//! Tests remedies. For every command, "tested" means that the user's command was repeated with the change, and no
//! longer reported the finding.

use super::probe::{self, ServiceProbe};
use super::{RemedyChange, RemedyNeed};
use crate::run::report::finding::{Advice, FindingKind, FindingSeverity, RatedFinding, StackEdit};
use crate::run::report::verdict::{CertaintyKind, Verdict};
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::Simulation;
use crate::swarm::Swarm;

/// The input of a command, to which remedies are applied. The default methods suit a scenario file.
pub(crate) trait RemedyInput: Sync {
    /// Whether the user can apply a change with `--set`, which can also add machines.
    fn takes_settings(&self) -> bool {
        true
    }

    /// Whether a change can be written into the input.
    fn allows(&self, _change: &RemedyChange) -> bool {
        true
    }

    /// Returns the scenario that the command would play if its input had a change.
    fn changed(&self, scenario: &ParsedScenario, change: &RemedyChange) -> Option<ParsedScenario> {
        change.set_in(scenario)
    }

    /// Adds the findings and annotations that the command would add to the result of a changed scenario. `settled` is
    /// the cluster after all steps.
    fn complete(&self, _verdict: &mut Verdict, _scenario: &ParsedScenario, _settled: &Simulation) {}

    /// Returns the edits that make a change in the stack files. `shown` is the change with sensitive values masked.
    fn stack_edits(&self, _change: &RemedyChange, _shown: &RemedyChange) -> Vec<StackEdit> {
        Vec::new()
    }
}

/// The input of a search that was started from a library: a plain scenario without stack files.
pub(crate) struct ScenarioInput;

impl RemedyInput for ScenarioInput {}

/// Why a change is no remedy.
#[derive(Clone, Debug)]
pub(crate) enum TrialFailure {
    /// The change cannot be made, or the finding stays.
    Rejected,
    /// The change fails for a reason that the report gives.
    RejectedFor(String),
    /// The test of the change was stopped before it finished.
    Untried,
}

/// The changes that were tried against a finding.
#[derive(Default)]
pub(crate) struct Trials {
    pub(crate) found: Option<(RemedyChange, Advice)>,
    pub(crate) rejected: Vec<String>,
    pub(crate) untried: Vec<String>,
}

/// Repeats the user's command with a change. The callback must pass the changed, settled cluster to its second argument
/// before it starts any long search.
type AskAgain<'a> = &'a mut dyn FnMut(
    &RemedyChange,
    &mut dyn FnMut(&Simulation) -> Result<(), TrialFailure>,
) -> Result<Verdict, TrialFailure>;

/// The unchanged cluster and the command's findings on it, against which remedies are compared.
pub(crate) struct TrialCluster<'c> {
    pub(crate) input: &'c dyn RemedyInput,
    pub(crate) scenario: &'c ParsedScenario,
    /// The cluster after its steps and deployments.
    pub(crate) settled: &'c Simulation,
    /// The swarm that shows where the volumes' data is. For a plan, this is the swarm before the deployment.
    pub(crate) before: &'c Swarm,
    pub(crate) verdict: &'c Verdict,
}

impl TrialCluster<'_> {
    pub(super) fn swarm(&self) -> &Swarm {
        self.settled.swarm()
    }

    /// Tests the possible fixes for a finding in turn, up to the first that works. Returns that fix, if any, and the
    /// changes that were rejected or not tested to the end.
    pub(crate) fn try_changes(&self, need: &RemedyNeed<'_>, ask: AskAgain<'_>) -> Trials {
        let mut trials = Trials::default();
        for change in self.candidates(need) {
            let shown = change.masked(self.swarm());
            let mut advice = shown.advice(self.swarm());
            let answer = ask(&change, &mut |settled| {
                advice
                    .costs
                    .extend(self.probe(need.finding, &change, settled)?);
                Ok(())
            });
            let answer = answer.and_then(|after| {
                // Reject the change if its test was aborted, because the test may have stopped before the finding could
                // appear.
                if after.is_aborted() {
                    let why = "its test did not reach an answer";
                    return Err(TrialFailure::RejectedFor(why.to_owned()));
                }
                for added in self.added(need.finding, &change, &after)? {
                    let note = self.note_on(added, &change);
                    advice.costs.push(format!("{}{note}", added.text));
                    advice.adds.push(added.id.clone());
                }
                Ok(after.certainty)
            });
            match answer {
                Ok(certainty) => {
                    advice.costs.dedup();
                    advice.edits = self.input.stack_edits(&change, &shown);
                    if self.input.takes_settings() {
                        advice.settings = shown.settings();
                    }
                    trials.found = Some((
                        change,
                        Advice {
                            certainty,
                            ..advice
                        },
                    ));
                    break;
                }
                Err(TrialFailure::Rejected) => trials.rejected.push(advice.what),
                Err(TrialFailure::RejectedFor(how)) => {
                    trials.rejected.push(format!("{} ({how})", advice.what));
                }
                Err(TrialFailure::Untried) => trials.untried.push(advice.what),
            }
        }
        trials
    }

    /// Updates the changed service and drains its nodes. Returns the side effects of the change, or an error if they
    /// rule it out.
    fn probe(
        &self,
        finding: &RatedFinding,
        change: &RemedyChange,
        settled: &Simulation,
    ) -> Result<Vec<String>, TrialFailure> {
        use FindingKind as Kind;
        let Some(service) = change.service() else {
            return Ok(Vec::new());
        };
        let new = ServiceProbe::of(settled, service);
        let has_gap = new
            .of_update
            .iter()
            .any(|it| it.kind == Kind::Outage && it.subject.name == service);
        if !new.ends {
            return Err(TrialFailure::RejectedFor(
                "an update or a drain would not end".to_owned(),
            ));
        } else if has_gap && matches!(finding.kind, Kind::UpdateGap | Kind::UpdateStopsAll) {
            return Err(TrialFailure::Rejected);
        } else if change
            .command()
            .is_some_and(|it| !probe::takes(self.settled, it))
        {
            return Err(TrialFailure::RejectedFor(
                "the running cluster does not take it".to_owned(),
            ));
        }
        let old = ServiceProbe::of(self.settled, service);
        // Name the labelled node: other side effects mention it, and it may differ from the node in the finding.
        let pinned = settled
            .swarm()
            .kernel
            .store
            .service_by_name(service)
            .filter(|_| matches!(change, RemedyChange::Pin { .. }));
        let node = pinned.and_then(|it| settled.swarm().eligible_nodes(it).next());
        let node = node
            .map(|it| format!(" (the test has labelled {})", it.hostname()))
            .unwrap_or_default();
        let mut costs =
            Vec::from_iter((new.waiting_count > old.waiting_count).then(
                || match new.waiting_count {
                    1 if pinned.is_some() => format!(
                        "a task of {service} does not run while its node{node} is drained or down, however long that takes"
                    ),
                    1 => {
                        format!("a task of {service} does not run while its node is drained")
                    }
                    count => {
                        format!("{count} tasks of {service} do not run while their node is drained")
                    }
                },
            ));
        let node_count = |swarm: &Swarm| swarm.kernel.store.nodes().count();
        if node_count(settled.swarm()) > node_count(self.swarm()) {
            let count = node_count(settled.swarm());
            costs.push(format!(
                "it needs more machines, so the test had a cluster of {count} nodes"
            ));
        }
        let added = new
            .of_update
            .iter()
            .filter(|it| old.of_update.iter().all(|known| !known.is_like(it)));
        costs.extend(added.map(|it| format!("during an update, {it}")));
        // Report a deeper drop in available tasks as a cost. It is only a finding if no task is left, but it can worsen
        // an expectation that already fails.
        if (1..old.fewest_available).contains(&new.fewest_available) {
            costs.push(format!(
                "during an update, the available tasks of {service} drop to {} instead of {}",
                new.fewest_available, old.fewest_available
            ));
        }
        Ok(costs)
    }

    /// Returns an explanation to append to a finding that a change adds. It starts with a period, and is empty for most
    /// findings.
    fn note_on(&self, added: &RatedFinding, change: &RemedyChange) -> &'static str {
        // The first search may have missed this finding if it was only a sample. It may also have missed a lost quorum,
        // since a `--depth` search ends early if the set-up already breaks every requirement.
        let may_be_old = self.verdict.certainty.is_some_and(|it| {
            it.kind == CertaintyKind::Sample || added.kind == FindingKind::Quorum
        });
        let is_of_other = change.service().is_some() && added.service() != change.service();
        match added.kind {
            _ if may_be_old && is_of_other => ". The first search may only have missed that",
            FindingKind::TwoWriters if added.is_obvious() => {
                ". A node that comes back starts the new task while the old one stops, so the program has to lock its files"
            }
            _ => "",
        }
    }

    /// Returns the findings that are new or more severe with a change. Fails if the original finding stays, or is only
    /// traded for one that is as bad, so that following the advice cannot lead in a circle.
    fn added<'v>(
        &self,
        finding: &RatedFinding,
        change: &RemedyChange,
        after: &'v Verdict,
    ) -> Result<Vec<&'v RatedFinding>, TrialFailure> {
        use FindingKind as Kind;
        let stays = after.findings.iter().any(|it| {
            it.id == finding.id
                || it.weakness() == finding.weakness()
                    && it.severity >= finding.severity
                    && !it.is_obvious()
        });
        let as_severe = |new: &RatedFinding| {
            let least = new.severity;
            self.verdict
                .findings
                .iter()
                .filter(move |it| it.severity >= least)
        };
        // Also recognize an old finding by its kind and object, not only by its ID. The worst finding that violates a
        // requirement gets the requirement's ID, so a change can move that ID to another finding.
        let is_known = |new: &RatedFinding| {
            as_severe(new).any(|it| {
                (&it.id, it.kind) == (&new.id, new.kind)
                    || !new.fails && it.weakness() == new.weakness()
            })
        };
        let added: Vec<&RatedFinding> = after.findings.iter().filter(|it| !is_known(it)).collect();
        let service = change
            .service()
            .and_then(|it| self.swarm().kernel.store.service_by_name(it));
        // A service's other problems only show once it runs, so they are not blamed on the change that starts it.
        let was_down = service.is_some_and(|it| self.lacks_tasks(it));
        let is_worse = |it: &&RatedFinding| match it.kind {
            _ if as_severe(it).any(|known| known.id == it.id) => false,
            Kind::Expected | Kind::Short | Kind::Loop | Kind::UpdateStuck => true,
            Kind::DataLeftBehind if service.is_none() => true,
            _ => {
                let is_own = service.is_some() && it.service() == change.service();
                is_own
                    && !was_down
                    && !it.is_obvious()
                    && it.severity >= finding.severity.max(FindingSeverity::Medium)
            }
        };
        if stays || after.error_count() > self.verdict.error_count() {
            return Err(TrialFailure::Rejected);
        }
        match added.iter().copied().find(is_worse) {
            Some(worse) => Err(TrialFailure::RejectedFor(format!(
                "with that, {}",
                worse.text
            ))),
            None => Ok(added),
        }
    }
}
