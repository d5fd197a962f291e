//! Tests remedies. For every command, "tested" means that the user's command was repeated with the
//! change, and no longer reported the finding.

use super::RemedyChange;
use super::probe::{self, ServiceProbe};
use super::restart::NodeKnowledge;
use super::safety::ChangeRisks;
use crate::base::collections::FlatSet;
use crate::node::proxy::ProxyRoutes;
use crate::run::report::finding::{
    Advice, FindingKind, FindingSeverity, RatedFinding, StackEdit, SubjectKind, SwarmFinding,
};
use crate::run::report::verdict::{CertaintyKind, Verdict};
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::Simulation;
use crate::state::message::finding::hint;
use crate::state::model::{PublishMode, Service};
use crate::swarm::Swarm;
use crate::swarm::restart_risk::with_conditions;
use crate::tools::advice::rehearse::{share_network, spec_findings};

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

    /// Returns the scenario that the command would play if its input had these changes.
    fn with_changes(
        &self,
        scenario: &ParsedScenario,
        changes: &[&RemedyChange],
    ) -> Option<ParsedScenario> {
        RemedyChange::set_all_in(changes, scenario)
    }

    /// Adds the findings and annotations that the command would add to the result of a changed
    /// scenario. `settled` is the cluster after all steps.
    fn complete(&self, _verdict: &mut Verdict, _scenario: &ParsedScenario, _settled: &Simulation) {}

    /// Returns the name of a service's stack, if it is only a guess from a file or a folder.
    fn guessed_stack(&self, _service: &str) -> Option<String> {
        None
    }

    /// Returns how much is known about the real nodes on which a service can run.
    fn node_knowledge(&self, _service: &str) -> NodeKnowledge {
        NodeKnowledge::Exact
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
    /// The test of the change was left out, or stopped before it finished.
    Untried,
}

/// The changes that were tried against a finding.
#[derive(Default)]
pub(crate) struct Trials {
    pub(crate) found: Option<(RemedyChange, Advice)>,
    pub(crate) rejected: Vec<String>,
    pub(crate) untried: Vec<String>,
}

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
    /// Whether the command updates services, and so can see what the probe of an update sees.
    pub(crate) plays_updates: bool,
}

/// What a change makes worse when its service is updated and its nodes are drained.
#[derive(Clone, Default)]
pub(crate) struct ProbedChange {
    adds_nodes: bool,
    costs: Vec<String>,
    /// The findings of the update that `costs` describes.
    update_findings: Vec<SwarmFinding>,
    /// The kinds of the findings that the spec of the service has with this change alone.
    spec_kinds: Vec<FindingKind>,
}

impl ProbedChange {
    /// Whether the spec has a kind of finding with this change, even without the other changes.
    pub(super) fn leads_to(&self, kind: FindingKind) -> bool {
        self.spec_kinds.contains(&kind)
    }

    /// Returns this result without the costs of an update that other changes of `service` remove.
    /// `changed` is the settled cluster with all changes.
    pub(crate) fn beside_other_changes(&self, service: &str, changed: &Simulation) -> Self {
        let mut probed = self.clone();
        if !self.update_findings.is_empty() {
            let left = ServiceProbe::run(changed, service).update_findings;
            let is_gone = |finding: &mut SwarmFinding| !left.iter().any(|it| it.is_like(finding));
            for gone in probed.update_findings.extract_if(.., is_gone) {
                probed.costs.retain(|cost| *cost != update_cost(&gone));
            }
        }
        probed
    }
}

impl TrialCluster<'_> {
    pub(super) fn swarm(&self) -> &Swarm {
        self.settled.swarm()
    }

    /// Describes a change, with the costs that are known before it is tested.
    pub(super) fn describe(&self, change: &RemedyChange) -> Advice {
        let mut advice = change.masked(self.swarm()).advice(self.swarm());
        advice.guessed_stack = change.service().and_then(|it| self.input.guessed_stack(it));
        advice
    }

    /// Adds a change that is no remedy to `trials`.
    pub(crate) fn note_failure(
        &self,
        trials: &mut Trials,
        change: &RemedyChange,
        why: TrialFailure,
    ) {
        let what = self.describe(change).what;
        match why {
            TrialFailure::Rejected => trials.rejected.push(what),
            TrialFailure::RejectedFor(reason) => trials.rejected.push(format!("{what} ({reason})")),
            TrialFailure::Untried => trials.untried.push(what),
        }
    }

    /// Decides whether a change has removed a finding. `after` is the result of the user's command
    /// with the change.
    pub(crate) fn evaluate(
        &self,
        finding: &RatedFinding,
        change: &RemedyChange,
        probed: &ProbedChange,
        mut after: Verdict,
    ) -> Result<Advice, TrialFailure> {
        // Reject the change if its test was aborted, because the test may have stopped before the
        // finding could appear.
        if after.is_aborted() {
            return Err(rejected_for("its test did not reach an answer"));
        }

        // Ignore the findings that the change cannot have caused. A new node can cause any, since
        // it can take tasks of any service.
        if !probed.adds_nodes {
            after.findings.retain(|other| {
                other.id == finding.id
                    || other.kind_and_subject() == finding.kind_and_subject()
                    || self.may_cause(change, other)
            });
        }

        let mut advice = self.describe(change);
        advice.costs.extend_from_slice(&probed.costs);
        for added in self.added_findings(finding, change, &after)? {
            let is_known = |it: &SwarmFinding| {
                it.kind == added.kind
                    && it.subject == added.subject
                    && it.severity >= added.severity
            };
            if !self.plays_updates || !probed.update_findings.iter().any(is_known) {
                advice.costs.extend(self.cost_of(added, change));
            }
            advice.adds.push(added.id.clone());
        }

        let mut seen = FlatSet::new();
        advice.costs.retain(|cost| seen.insert(cost.clone()));
        advice.certainty = after.certainty;
        Ok(advice)
    }

    /// Adds the edits of stack files and the values of `--set` that make a change to its advice. A
    /// change with `risks` gets their conditions instead of anything to paste into a real swarm.
    pub(super) fn add_instructions(
        &self,
        advice: &mut Advice,
        change: &RemedyChange,
        risks: &ChangeRisks,
    ) {
        let shown = change.masked(self.swarm());
        if self.input.takes_settings() {
            advice.settings = shown.settings();
        }
        if !risks.of_command.is_empty() {
            advice.command = None;
        }

        let risks = &risks.of_advice;
        if risks.is_empty() {
            advice.edits = self.input.stack_edits(change, &shown);
            return;
        }

        let service = change.updated_service().unwrap_or_default();
        advice.may_lose_data = true;
        advice.what = with_conditions(hint(&advice.what), risks, service).to_string();
        let warnings = risks.iter().map(|risk| risk.warning(service));
        advice.costs.splice(..0, warnings);
    }

    /// Updates the changed service and drains its nodes. Returns the side effects of the change, or
    /// an error if they rule it out. `changed` is the settled cluster with the change.
    pub(crate) fn probe(
        &self,
        finding: &RatedFinding,
        change: &RemedyChange,
        changed: &Simulation,
    ) -> Result<ProbedChange, TrialFailure> {
        let count = node_count(changed.swarm());
        let adds_nodes = count > node_count(self.swarm());
        let Some(service) = change.service() else {
            return Ok(ProbedChange {
                adds_nodes,
                ..ProbedChange::default()
            });
        };

        let with_change = ServiceProbe::run(changed, service);
        let without_change = ServiceProbe::run(self.settled, service);
        check_probe(&without_change, &with_change, service, finding)?;

        let command_costs = self.try_command(change)?;

        let mut costs = Vec::new();
        // A pinned service is down during a drain even if its restart policy creates no task to wait.
        let waiting_count = match change {
            RemedyChange::Pin { .. } => with_change.waiting_count.max(1),
            _ => with_change.waiting_count,
        };
        if waiting_count > without_change.waiting_count {
            costs.push(drain_cost(change, service, waiting_count));
        }
        if adds_nodes {
            // A generated cluster has nodes to spare, so the change may well need fewer.
            costs.push(if self.input.takes_settings() {
                format!("it needs more machines, so the test had a cluster of {count} nodes")
            } else {
                format!("its tasks take more nodes, so the test generated a cluster of {count}")
            });
        }

        costs.extend(command_costs);

        let update_findings = new_update_findings(&without_change, &with_change);
        for finding in &update_findings {
            costs.push(update_cost(finding));
        }
        costs.extend(deeper_drop_cost(service, &without_change, &with_change));

        let of_spec = spec_findings(changed.swarm(), self.scenario, &|it| it.name() == service);
        Ok(ProbedChange {
            adds_nodes,
            costs,
            update_findings,
            spec_kinds: of_spec.iter().map(|it| it.kind).collect(),
        })
    }

    /// Types the command of a change into the running cluster, and describes the outages that it
    /// causes. Rejects the change if the command fails, or leaves more tasks without a node.
    fn try_command(&self, change: &RemedyChange) -> Result<Vec<String>, TrialFailure> {
        let Some(command) = change.command() else {
            return Ok(Vec::new());
        };
        let outages = probe::outages_from_command(self.settled, command)
            .ok_or_else(|| rejected_for("the running cluster does not take it"))?;

        // With stack files, the change is deployed and not typed.
        if !self.input.takes_settings() {
            return Ok(Vec::new());
        }
        Ok(outages
            .iter()
            .map(|outage| format!("while the command takes effect, {outage}"))
            .collect())
    }

    /// Whether a change can lead to a finding. A change of one service also shifts the ties and
    /// timings of all others, so its test can come upon findings that the first run or sample has
    /// only missed. When in doubt, as for a change of nodes or an unknown subject, returns true.
    fn may_cause(&self, change: &RemedyChange, finding: &RatedFinding) -> bool {
        let swarm = self.swarm();
        let store = &swarm.kernel.store;
        let name = change.updated_service();
        let Some(changed) = name.and_then(|it| store.service_by_name(it)) else {
            return true;
        };

        // The quorum depends on the managers alone, and not on any service.
        if finding.kind == FindingKind::Quorum {
            return false;
        }
        // A search that has tried every choice has missed nothing about the services.
        if self.has_certainty(CertaintyKind::EveryChoice) {
            return true;
        }

        let subject = &finding.subject.name;
        match finding.subject.kind {
            SubjectKind::Service => store.service_by_name(subject).is_none_or(|other| {
                // A program can exit for lack of a service that it calls.
                competes(changed, other)
                    || (finding.kind.is_shortage() && share_network(other, changed))
            }),
            SubjectKind::Client => {
                // A generated client is named after its published port or route.
                let entrances = swarm.entrances(ProxyRoutes::Reloaded);
                let Some(entrance) = entrances.iter().find(|it| it.name == *subject) else {
                    return true;
                };
                swarm
                    .services_behind(entrance)
                    .into_iter()
                    .filter_map(|id| store.service(id))
                    .any(|other| competes(changed, other))
            }
            _ => true,
        }
    }

    fn has_certainty(&self, kind: CertaintyKind) -> bool {
        self.verdict.certainty.is_some_and(|it| it.kind == kind)
    }

    /// Describes a finding that a change adds. None for the outage of a pinned service, which is as
    /// long as the simulated failure, and which the cost of the pin has already.
    fn cost_of(&self, added: &RatedFinding, change: &RemedyChange) -> Option<String> {
        let text = &added.text;
        let service = change.service();
        if service.is_some() && added.service() != service {
            let may_be_old = self.has_certainty(CertaintyKind::Sample);
            return Some(if may_be_old {
                format!("{text}. The first search may only have missed that")
            } else {
                text.clone()
            });
        }

        match added.kind {
            FindingKind::Outage if matches!(change, RemedyChange::Pin { .. }) => None,
            FindingKind::TwoWriters if added.is_single_point_of_failure() => Some(format!(
                "{} has to lock its files, because a node that comes back starts the new task \
                 while the old one stops",
                added.subject.name
            )),
            _ => Some(text.clone()),
        }
    }

    /// Returns the findings that are new or more severe with a change. Fails if the original
    /// finding stays, or is only traded for one that is as bad, so that following the advice cannot
    /// lead in a circle.
    fn added_findings<'v>(
        &self,
        finding: &RatedFinding,
        change: &RemedyChange,
        after: &'v Verdict,
    ) -> Result<Vec<&'v RatedFinding>, TrialFailure> {
        let stays = after.findings.iter().any(|other| {
            let is_alike = other.kind_and_subject() == finding.kind_and_subject()
                && other.severity >= finding.severity;
            // What needs a slow node can hit nearly any service, whatever is changed.
            let is_rarer = other.needs_slow_node && !finding.needs_slow_node;
            // The update order has no bearing on the second writer that a failure causes.
            let has_other_cause =
                finding.is_start_first_mistake() && !other.is_start_first_mistake();
            !is_rarer
                && !has_other_cause
                && (other.id == finding.id || is_alike && !other.is_single_point_of_failure())
        });
        if stays || after.error_count() > self.verdict.error_count() {
            return Err(TrialFailure::Rejected);
        }

        let added: Vec<&RatedFinding> = after
            .findings
            .iter()
            .filter(|it| !self.existed_before(it))
            .collect();
        match added.iter().find(|it| self.is_as_bad(it, finding, change)) {
            Some(bad) => Err(rejected_for(format!("with that, {}", bad.text))),
            None => Ok(added),
        }
    }

    /// Returns the findings of the unchanged cluster that have at least this severity.
    fn old_findings(&self, severity: FindingSeverity) -> impl Iterator<Item = &RatedFinding> {
        self.verdict
            .findings
            .iter()
            .filter(move |old| old.severity >= severity)
    }

    /// Whether the unchanged cluster has a finding too, and at least as severely.
    fn existed_before(&self, new: &RatedFinding) -> bool {
        // Also recognize an old finding by its kind and object, not only by its ID. The worst
        // finding that violates a requirement gets the requirement's ID, so a change can move that
        // ID to another finding.
        self.old_findings(new.severity).any(|old| {
            let is_same = old.id == new.id && old.kind == new.kind;
            is_same || !new.fails && old.kind_and_subject() == new.kind_and_subject()
        })
    }

    /// Whether a finding that a change adds is as bad as the one that the change removes.
    fn is_as_bad(
        &self,
        added: &RatedFinding,
        removed: &RatedFinding,
        change: &RemedyChange,
    ) -> bool {
        use FindingKind as Kind;

        let was_reported = self
            .old_findings(added.severity)
            .any(|old| old.id == added.id);
        if was_reported || added.needs_slow_node {
            return false;
        }
        let is_never_acceptable = matches!(
            added.kind,
            Kind::Expected | Kind::Short | Kind::Loop | Kind::UpdateStuck
        );
        if is_never_acceptable {
            return true;
        }

        let store = &self.swarm().kernel.store;
        let Some(service) = change.service().and_then(|it| store.service_by_name(it)) else {
            // A change that edits no spec is only ruled out if it makes a task leave its data.
            return added.kind == Kind::DataLeftBehind;
        };

        // A service's other problems only show once it runs, so they are not blamed on the change
        // that starts it.
        added.service() == change.service()
            && !self.lacks_tasks(service)
            && !added.is_single_point_of_failure()
            && added.severity >= removed.severity.max(FindingSeverity::Medium)
    }
}

/// Rejects a change if the probe of its service hangs, or still shows the outage during an update
/// that `finding` is about.
fn check_probe(
    without_change: &ServiceProbe,
    with_change: &ServiceProbe,
    service: &str,
    finding: &RatedFinding,
) -> Result<(), TrialFailure> {
    use FindingKind as Kind;

    // An update that hangs already has a finding and a fix of its own.
    let is_about_restarts = matches!(
        finding.kind,
        Kind::RestartsUsedUp | Kind::NeverRestarts | Kind::EndsIfUnhealthy | Kind::EndsWithEngine
    );
    if !with_change.ends && (without_change.ends || !is_about_restarts) {
        return Err(rejected_for("an update or a drain would not end"));
    }
    let has_gap = with_change
        .update_findings
        .iter()
        .any(|it| it.kind == Kind::Outage && it.subject.name == service);
    if has_gap && matches!(finding.kind, Kind::UpdateGap | Kind::UpdateStopsAll) {
        return Err(TrialFailure::Rejected);
    }
    Ok(())
}

fn update_cost(finding: &SwarmFinding) -> String {
    format!("during an update, {finding}")
}

fn rejected_for(reason: impl Into<String>) -> TrialFailure {
    TrialFailure::RejectedFor(reason.into())
}

/// Says that `waiting_count` tasks of a service wait during a drain.
fn drain_cost(change: &RemedyChange, service: &str, waiting_count: usize) -> String {
    match (change, waiting_count) {
        (RemedyChange::Pin { .. }, 1) => format!(
            "{service} does not run while its node is drained or down, however long that takes"
        ),
        (_, 1) => format!("a task of {service} does not run while its node is drained"),
        _ => format!("{waiting_count} tasks of {service} do not run while their node is drained"),
    }
}

/// Returns what goes wrong in an update with a change (`new`), but not without it (`old`).
fn new_update_findings(old: &ServiceProbe, new: &ServiceProbe) -> Vec<SwarmFinding> {
    new.update_findings
        .iter()
        .filter(|finding| !old.update_findings.iter().any(|it| it.is_like(finding)))
        .cloned()
        .collect()
}

/// Says that fewer tasks stay available in an update with a change (`new`) than without (`old`).
/// That is only a finding if no task is left, but it can worsen an expectation that already fails.
fn deeper_drop_cost(service: &str, old: &ServiceProbe, new: &ServiceProbe) -> Option<String> {
    let is_deeper = (1..old.fewest_available).contains(&new.fewest_available);
    is_deeper.then(|| {
        format!(
            "during an update, the available tasks of {service} drop to {} instead of {}",
            new.fewest_available, old.fewest_available
        )
    })
}

fn node_count(swarm: &Swarm) -> usize {
    swarm.kernel.store.nodes().count()
}

/// Whether two services are the same, or their tasks can get in each other's way: both reserve
/// resources, or they share a host port, a volume or a path that one of them writes to.
fn competes(one: &Service, other: &Service) -> bool {
    let reserves = |service: &Service| !service.spec.task.resources.reservations.is_empty();

    one.id == other.id
        || reserves(one) && reserves(other)
        || host_ports(one).any(|port| host_ports(other).any(|it| it == port))
        || share_written_storage(one, other)
}

fn host_ports(service: &Service) -> impl Iterator<Item = u32> {
    let ports = service.spec.endpoint.iter().flat_map(|it| &it.ports);
    ports
        .filter(|port| port.publish_mode == PublishMode::Host)
        .map(|port| port.published_port)
}

fn share_written_storage(one: &Service, other: &Service) -> bool {
    one.spec.task.container.mounts.iter().any(|mount| {
        other.spec.task.container.mounts.iter().any(|other_mount| {
            let is_shared = !mount.source.is_empty() && mount.source == other_mount.source;
            is_shared && !(mount.read_only && other_mount.read_only)
        })
    })
}
