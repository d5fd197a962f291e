//! Tests remedies. For every command, "tested" means that the user's command was repeated with the
//! change, and no longer reported the finding.

use super::probe::{self, ServiceProbe};
use super::{RemedyChange, RemedyNeed};
use crate::base::collections::FlatSet;
use crate::run::report::finding::{
    Advice, FindingKind, FindingSeverity, RatedFinding, StackEdit, SubjectKind,
};
use crate::run::report::verdict::{CertaintyKind, Verdict};
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::Simulation;
use crate::state::model::{PublishMode, Service};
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

    /// Adds the findings and annotations that the command would add to the result of a changed
    /// scenario. `settled` is the cluster after all steps.
    fn complete(&self, _verdict: &mut Verdict, _scenario: &ParsedScenario, _settled: &Simulation) {}

    /// Returns the name of a service's stack, if it is only a guess from a file or a folder.
    fn guessed_stack(&self, _service: &str) -> Option<String> {
        None
    }

    /// Returns the edits that make a change in the stack files. `shown` is the change with
    /// sensitive values masked.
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

/// Repeats the user's command with a change. The callback must pass the changed, settled cluster to
/// its second argument before it starts any long search.
type RerunWithChange<'a> = &'a mut dyn FnMut(
    &RemedyChange,
    &mut dyn FnMut(&Simulation) -> Result<(), TrialFailure>,
) -> Result<Verdict, TrialFailure>;

/// The unchanged cluster and the command's findings on it, against which remedies are compared.
pub(crate) struct TrialCluster<'c> {
    pub(crate) input: &'c dyn RemedyInput,
    pub(crate) scenario: &'c ParsedScenario,
    /// The cluster after its steps and deployments.
    pub(crate) settled: &'c Simulation,
    /// The swarm that shows where the volumes' data is. For a plan, this is the swarm before the
    /// deployment.
    pub(crate) before: &'c Swarm,
    pub(crate) verdict: &'c Verdict,
}

impl TrialCluster<'_> {
    pub(super) fn swarm(&self) -> &Swarm {
        self.settled.swarm()
    }

    /// Describes a change, with the costs that are known before it is tested.
    pub(super) fn describe(&self, change: &RemedyChange) -> Advice {
        let mut advice = change.masked(self.swarm()).advice(self.swarm());
        if let Some(service) = change.service()
            && let Some(risk) = self.restart_risk(change)
        {
            advice.costs.push(risk.warning(service));
        }
        advice.guessed_stack = change.service().and_then(|it| self.input.guessed_stack(it));
        advice
    }

    /// Tests the possible fixes for a finding in turn, up to the first that works. Returns that
    /// fix, if any, and the changes that were rejected or not tested to the end.
    pub(crate) fn try_changes(&self, need: &RemedyNeed<'_>, ask: RerunWithChange<'_>) -> Trials {
        let mut trials = Trials::default();
        for change in self.candidates(need) {
            let shown = change.masked(self.swarm());
            let mut advice = self.describe(&change);
            let mut adds_nodes = false;
            let answer = ask(&change, &mut |settled| {
                adds_nodes = node_count(settled.swarm()) > node_count(self.swarm());
                advice
                    .costs
                    .extend(self.probe(need.finding, &change, settled)?);
                Ok(())
            });
            let answer = answer.and_then(|mut after| {
                // Reject the change if its test was aborted, because the test may have stopped
                // before the finding could appear.
                if after.is_aborted() {
                    let why = "its test did not reach an answer";
                    return Err(TrialFailure::RejectedFor(why.to_owned()));
                }
                // A new node can take tasks of any service.
                if !adds_nodes {
                    after.findings.retain(|it| {
                        it.id == need.finding.id
                            || it.weakness() == need.finding.weakness()
                            || self.may_cause(&change, it)
                    });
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
                    let mut seen = FlatSet::new();
                    advice.costs.retain(|it| seen.insert(it.clone()));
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

    /// Updates the changed service and drains its nodes. Returns the side effects of the change, or
    /// an error if they rule it out.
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
        }
        let typed = change
            .command()
            .map(|it| probe::outages_of(self.settled, it));
        let outages = typed.unwrap_or(Some(Vec::new())).ok_or_else(|| {
            TrialFailure::RejectedFor("the running cluster does not take it".to_owned())
        })?;
        let old = ServiceProbe::of(self.settled, service);
        // Name the labelled node: other side effects mention it, and it may differ from the node in
        // the finding.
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
        if node_count(settled.swarm()) > node_count(self.swarm()) {
            let count = node_count(settled.swarm());
            costs.push(format!(
                "it needs more machines, so the test had a cluster of {count} nodes"
            ));
        }
        // With stack files, the change is deployed and not typed.
        let outages = outages.iter().filter(|_| self.input.takes_settings());
        costs.extend(outages.map(|it| format!("while the command takes effect, {it}")));
        let added = new
            .of_update
            .iter()
            .filter(|it| old.of_update.iter().all(|known| !known.is_like(it)));
        costs.extend(added.map(|it| format!("during an update, {it}")));
        // Report a deeper drop in available tasks as a cost. It is only a finding if no task is
        // left, but it can worsen an expectation that already fails.
        if (1..old.fewest_available).contains(&new.fewest_available) {
            costs.push(format!(
                "during an update, the available tasks of {service} drop to {} instead of {}",
                new.fewest_available, old.fewest_available
            ));
        }
        Ok(costs)
    }

    /// Whether a change can lead to a finding. A change of one service also shifts the ties and
    /// timings of all others, so its test can come upon findings that the first run or sample has
    /// only missed.
    fn may_cause(&self, change: &RemedyChange, finding: &RatedFinding) -> bool {
        let swarm = self.swarm();
        let store = &swarm.kernel.store;
        let name = match change {
            RemedyChange::ForcedUpdate(service) => Some(service.as_str()),
            _ => change.service(),
        };
        let Some(changed) = name.and_then(|it| store.service_by_name(it)) else {
            return true;
        };
        // A search that has tried every choice has missed nothing about the services.
        let is_exhaustive =
            (self.verdict.certainty).is_some_and(|it| it.kind == CertaintyKind::EveryChoice);
        let subject = &finding.subject.name;
        match finding.subject.kind {
            _ if finding.kind == FindingKind::Quorum => false,
            _ if is_exhaustive => true,
            SubjectKind::Service => store.service_by_name(subject).is_none_or(|other| {
                // A program can exit for lack of a service that it calls.
                competes(changed, other) || finding.kind.is_shortage() && may_call(other, changed)
            }),
            SubjectKind::Client => {
                let entrances = swarm.entrances(true);
                let own = entrances.iter().find(|it| it.name == *subject);
                own.is_none_or(|entrance| {
                    let behind = swarm.services_behind(entrance).into_iter();
                    let mut behind = behind.filter_map(|it| store.service(it));
                    behind.any(|other| competes(changed, other))
                })
            }
            _ => true,
        }
    }

    /// Returns an explanation to append to a finding that a change adds. It starts with a period,
    /// and is empty for most findings.
    fn note_on(&self, added: &RatedFinding, change: &RemedyChange) -> &'static str {
        let may_be_old =
            (self.verdict.certainty).is_some_and(|it| it.kind == CertaintyKind::Sample);
        let is_of_other = change.service().is_some() && added.service() != change.service();
        match added.kind {
            _ if may_be_old && is_of_other => ". The first search may only have missed that",
            FindingKind::TwoWriters if added.is_obvious() => {
                ". A node that comes back starts the new task while the old one stops, so the program has to lock its files"
            }
            _ => "",
        }
    }

    /// Returns the findings that are new or more severe with a change. Fails if the original
    /// finding stays, or is only traded for one that is as bad, so that following the advice cannot
    /// lead in a circle.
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
        // Also recognize an old finding by its kind and object, not only by its ID. The worst
        // finding that violates a requirement gets the requirement's ID, so a change can move that
        // ID to another finding.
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
        // A service's other problems only show once it runs, so they are not blamed on the change
        // that starts it.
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

fn node_count(swarm: &Swarm) -> usize {
    swarm.kernel.store.nodes().count()
}

/// Whether two services are the same, or their tasks can get in each other's way: both reserve
/// resources, or they share a host port, a volume or a path that one of them writes to.
fn competes(one: &Service, other: &Service) -> bool {
    let host_ports = |service: &Service| -> Vec<u32> {
        let ports = service.spec.endpoint.iter().flat_map(|it| &it.ports);
        let on_host = ports.filter(|it| it.publish_mode == PublishMode::Host);
        on_host.map(|it| it.published_port).collect()
    };
    let (own, others) = (&one.spec.task, &other.spec.task);
    let shares_storage = own.container.mounts.iter().any(|mount| {
        others.container.mounts.iter().any(|it| {
            !it.source.is_empty() && it.source == mount.source && !(it.read_only && mount.read_only)
        })
    });
    let taken = host_ports(one);
    one.id == other.id
        || !own.resources.reservations.is_empty() && !others.resources.reservations.is_empty()
        || host_ports(other).iter().any(|it| taken.contains(it))
        || shares_storage
}

/// Whether two services share a network.
fn may_call(caller: &Service, called: &Service) -> bool {
    let networks = &called.spec.task.networks;
    let mut own = caller.spec.task.networks.iter();
    own.any(|own| networks.iter().any(|it| it.target == own.target))
}
