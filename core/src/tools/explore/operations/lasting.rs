//! Decides where the permanent operations `grow` and `drain` make sense, and what is required after
//! them.

use std::borrow::Cow;
use std::cell::OnceCell;

use super::branch::{FaultSource, SequenceBranch};
use super::derive::replicas;
use super::space::SearchSpace;
use crate::base::collections::FlatSet;
use crate::run::report::verdict::AssumptionKind;
use crate::run::scenario::{Claim, Count, NodeGrouping, Operation, OperationKind, Scenario};
use crate::state::chance::Tape;
use crate::state::message::listed;
use crate::state::model::{Node, PublishMode, Service};
use crate::swarm::{ServiceStatus, Swarm};
use crate::tools::explore::requirements::requirement::{
    MonitoredRequirement, Requirement, is_lasting,
};
use crate::tools::explore::requirements::unrelated::eligible_nodes;
use crate::tools::explore::scheduler::draws::DrawQueue;

/// A drain must leave each service this many nodes. With fewer, the next outage would obviously
/// stop the service.
const NODE_COUNT_MIN: u64 = 2;

/// Returns `grow` and `drain`, the permanent forms of `scale` and `maintain`, wherever they
/// contradict no spec or expectation.
pub(crate) fn derive(swarm: &Swarm, scenario: &Scenario, usual: &[Operation]) -> Vec<Operation> {
    let lasting = scenario.expectations.iter().filter(|it| is_lasting(it));
    let claims: Vec<&Claim> = lasting.map(|it| it.claim.strict()).collect();
    let named = claims.iter().filter_map(|claim| match claim {
        Claim::Node(it) => Some(it.node.as_str()),
        Claim::Service(it) => it.node.as_deref(),
        _ => None,
    });
    let (mut needed, mut used): (FlatSet<&str>, _) = (named.collect(), FlatSet::new());
    let mut growing = FlatSet::new();
    for service in swarm
        .kernel
        .store
        .services()
        .filter(|it| !it.spec.mode.is_job())
    {
        let nodes = eligible_nodes(swarm, service)
            .into_iter()
            .map(|it| (it.hostname(), room(it, service)));
        let nodes: Vec<_> = nodes.filter(|it| it.1 > 0).collect();
        let (node_count, total): (_, u64) = (nodes.len() as u64, nodes.iter().map(|it| it.1).sum());
        let fits = |tasks: u64, nodes: u64, room: u64| {
            tasks <= room
                && claims
                    .iter()
                    .all(|it| allows(it, service.name(), tasks, nodes))
        };
        if replicas(service).is_some_and(|it| fits(it.saturating_add(1), node_count, total)) {
            growing.insert(service.name());
        }
        for (name, own) in nodes {
            let left = node_count - 1;
            if left >= NODE_COUNT_MIN && fits(replicas(service).unwrap_or(left), left, total - own)
            {
                used.insert(name);
            } else {
                needed.insert(name);
            }
        }
    }
    let all = usual
        .iter()
        .filter_map(|it| match (it.kind, it.subject.as_str()) {
            (OperationKind::Scale, name) if growing.contains(&name) => Some(Operation::grow(name)),
            (OperationKind::Maintain, name) if used.contains(&name) && !needed.contains(&name) => {
                Some(Operation::drain(name))
            }
            _ => None,
        });
    all.collect()
}

/// Returns how many tasks of a service a node could take if it had no others.
fn room(node: &Node, service: &Service) -> u64 {
    let mut ports = service.spec.endpoint.iter().flat_map(|it| &it.ports);
    let limit = match service.spec.task.placement.max_replicas {
        _ if ports.any(|it| it.publish_mode == PublishMode::Host && it.published_port != 0) => 1,
        0 => u64::MAX,
        most => most,
    };
    let reserved = &service.spec.task.resources.reservations;
    let resources = node.description.iter().flat_map(|it| &it.resources);
    let amounts = resources.flat_map(|it| {
        [
            (it.cpu_nano, reserved.cpu_nano),
            (it.memory_bytes, reserved.memory_bytes),
        ]
    });
    let counts = amounts.filter_map(|(has, needs)| u64::try_from(has.checked_div(needs)?).ok());
    // Cap the count, so that the sum over all nodes cannot overflow.
    counts.fold(limit, u64::min).min(u32::MAX.into())
}

/// Whether an expectation's [`Claim`] can hold while `service` has `tasks` tasks and `nodes` nodes
/// that can run them.
fn allows(claim: &Claim, service: &str, tasks: u64, nodes: u64) -> bool {
    match claim {
        Claim::Service(it) if it.service == service && it.node.is_none() => {
            [it.serving, it.running, it.desired]
                .iter()
                .flatten()
                .all(|it| it.holds(tasks))
        }
        Claim::Placement(it) if it.service == service => {
            let fullest = tasks.div_ceil(nodes.max(1));
            let is_per_node = matches!(it.grouping(), NodeGrouping::Hostname | NodeGrouping::Id);
            it.distinct
                .is_none_or(|count| (0..=nodes).any(|it| count.holds(it)))
                && (!is_per_node || it.serving.is_none_or(|it| it.holds(fullest)))
        }
        _ => true,
    }
}

impl SearchSpace {
    /// Tries each `grow` and `drain`, and notes the user's expectations that are false once it has
    /// fully succeeded. Such expectations describe the cluster that the operator has decided to
    /// change. A scenario that asks for these operations by name keeps all its expectations.
    pub(crate) fn find_superseded(&mut self) {
        let own = (self.requirements.iter())
            .filter(|it| matches!(it.requirement, Requirement::Expected { .. }));
        // Requests are counted over the whole run, so a claim about them describes no result.
        let own: Vec<(&MonitoredRequirement, &Claim)> = own
            .filter_map(|it| Some((it, it.claim()?)))
            .filter(|(_, claim)| !matches!(claim.strict(), Claim::Traffic(_)))
            .collect();
        let lasting = || self.operations.iter().filter(|it| it.is_lasting());
        if self.scenario.operations.has_only() || own.is_empty() || lasting().next().is_none() {
            return;
        }
        let claims: Vec<&Claim> = own.iter().map(|it| it.1).collect();
        let (starts, roomy) = (self.trial_starts(), OnceCell::new());
        let mut found: Vec<(&Operation, FlatSet<usize>)> = Vec::new();
        for operation in lasting() {
            let mut numbers = FlatSet::new();
            for start in &starts {
                let [intended, failed] = self.try_permanent_operation(start, operation, &claims);
                // A lack of room is a real hazard, but not for a claim that would be false with
                // enough room too.
                if !failed.is_subset(&intended) {
                    let roomy = roomy.get_or_init(|| self.start_on_large_nodes());
                    let [anyway, _] = self.try_permanent_operation(roomy, operation, &claims);
                    numbers.extend(failed.intersection(&anyway).copied());
                }
                numbers.extend(intended);
            }
            found.extend((!numbers.is_empty()).then_some((operation, numbers)));
        }
        let subjects = own
            .iter()
            .enumerate()
            .filter_map(|(number, (monitored, _))| {
                let operations = found.iter().filter(|it| it.1.contains(&number));
                let operations: Vec<String> = operations.map(|it| it.0.to_string()).collect();
                let title = monitored.requirement.title();
                (!operations.is_empty()).then(|| format!("`{title}` after {}", listed(&operations)))
            });
        let subjects: Vec<String> = subjects.collect();
        let superseded = found.into_iter().map(|(operation, numbers)| {
            let claims = numbers.into_iter().map(|it| claims[it].clone());
            (operation.clone(), claims.collect())
        });
        self.superseded = superseded.collect();
        self.baseline_verdict
            .assume(AssumptionKind::Superseded, subjects);
    }

    /// Returns the cluster after the set-up. If a machine can join first, also returns it after
    /// that, since a task may only then have another place to go.
    fn trial_starts(&self) -> Vec<SequenceBranch> {
        let start = self.start_with_choices(self.scenario.seed, Tape::default(), false);
        let join = (self.operations.iter())
            .find(|it| it.kind == OperationKind::Join && self.search.depth > 1);
        let joined = join.map(|join| {
            let mut branch = start.clone();
            self.perform(&mut branch, Some(join), FaultSource::Replayed(&[]));
            branch
        });
        [start].into_iter().chain(joined).collect()
    }

    /// Returns the positions of the claims that hold before an operation and not after it: first
    /// for the draws in which every service gets its tasks, then for the others.
    fn try_permanent_operation(
        &self,
        start: &SequenceBranch,
        operation: &Operation,
        claims: &[&Claim],
    ) -> [FlatSet<usize>; 2] {
        let mut found = [FlatSet::new(), FlatSet::new()];
        let has_tasks = |branch: &SequenceBranch, name: &str| {
            let swarm = branch.run.swarm();
            let service = swarm.kernel.store.service_by_name(name);
            service.is_some_and(|it| ServiceStatus::of(swarm, it).is_converged())
        };
        let mut queue = DrawQueue::new(self.scenario.seed, "intended result");
        queue.each(self.repeat_count / 8, &mut |_, tape| {
            let mut branch = start.clone();
            branch.begin(tape);
            self.perform(&mut branch, Some(operation), FaultSource::Replayed(&[]));
            let ended = (0..claims.len())
                .filter(|&it| !branch.run.holds(claims[it]) && start.run.holds(claims[it]));
            let ended: Vec<usize> = ended.collect();
            let mut services = start
                .run
                .swarm()
                .kernel
                .store
                .services()
                .map(|it| it.name());
            let has_failed = !ended.is_empty()
                && (branch.is_refused
                    || services.any(|it| !has_tasks(&branch, it) && has_tasks(start, it)));
            found[usize::from(has_failed)].extend(ended);
            Some(std::mem::take(branch.tape()))
        });
        found
    }

    /// Returns the claims that no longer apply once an operation has begun.
    pub(crate) fn superseded_by(&self, operation: Option<&Operation>) -> &[Claim] {
        let claims = operation.and_then(|it| self.superseded.get(it));
        claims.map_or(&[], Vec::as_slice)
    }

    /// Returns the `grow` or `drain` operation of a sequence, which has at most one.
    pub(crate) fn permanent_operation(&self, path: &[usize]) -> Option<&Operation> {
        path.iter()
            .map(|&it| &self.operations[it])
            .find(|it| it.is_lasting())
    }

    /// Returns the requirement with its number of tasks adjusted for a `grow` or `drain` in the
    /// branch, or without its expectation if that operation supersedes it.
    pub(crate) fn adjusted_requirement<'j>(
        &self,
        monitored: &'j MonitoredRequirement,
        branch: &SequenceBranch,
    ) -> Cow<'j, MonitoredRequirement> {
        let lasting = self.permanent_operation(&branch.done);
        if matches!(monitored.requirement, Requirement::Expected { .. })
            && (monitored.claim()).is_some_and(|it| self.superseded_by(lasting).contains(it))
        {
            return Cow::Owned(MonitoredRequirement {
                expectation: None,
                ..monitored.clone()
            });
        }
        let (Requirement::Recovers { service }, Some(operation)) =
            (&monitored.requirement, lasting)
        else {
            return Cow::Borrowed(monitored);
        };
        let (swarm, mut asked) = (branch.run.swarm(), monitored.clone());
        if let Some(Claim::Service(claim)) = asked.expectation.as_mut().map(|it| &mut it.claim)
            && let Some(Count::Between {
                at_least: Some(least),
                ..
            }) = &mut claim.serving
            && let Some(service) = swarm.kernel.store.service_by_name(service)
        {
            match operation.kind {
                // Require the added task only if the service had no pending tasks before.
                // `claim.pending` is set in that case.
                OperationKind::Grow
                    if operation.subject == service.name() && claim.pending.is_some() =>
                {
                    *least += 1;
                }
                OperationKind::Drain if service.spec.mode.is_of_nodes() => {
                    *least = ServiceStatus::of(swarm, service).wanted.min(*least);
                }
                _ => {}
            }
        }
        Cow::Owned(asked)
    }
}
