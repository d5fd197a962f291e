//! Decides where the permanent operations `grow` and `drain` make sense, and what is required after
//! them.

use std::borrow::Cow;
use std::cell::OnceCell;

use super::branch::{FaultSource, SequenceBranch};
use super::derive::replicas;
use super::space::{ChoiceRecording, SearchSpace};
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

/// A `grow` or `drain` is tried in one draw for so many repetitions that measure odds.
const REPEATS_PER_TRIAL_DRAW: usize = 8;

/// Returns `grow` and `drain`, the permanent forms of `scale` and `maintain`, wherever they
/// contradict no spec or expectation. `temporary` has the operations to take these forms of.
pub(crate) fn derive(
    swarm: &Swarm,
    scenario: &Scenario,
    temporary: &[Operation],
) -> Vec<Operation> {
    // Only the expectations with `always` or `at: end` still apply after an operation.
    let claims: Vec<&Claim> = scenario
        .expectations
        .iter()
        .filter(|it| is_lasting(it))
        .map(|it| it.claim.strict())
        .collect();

    let LastingTargets {
        drainable_nodes,
        growable_services,
    } = LastingTargets::find(swarm, &claims);

    let permanent = temporary.iter().filter_map(|operation| {
        let name = operation.subject.as_str();
        match operation.kind {
            OperationKind::Scale if growable_services.contains(&name) => {
                Some(Operation::grow(name))
            }
            OperationKind::Maintain if drainable_nodes.contains(&name) => {
                Some(Operation::drain(name))
            }
            _ => None,
        }
    });
    permanent.collect()
}

/// The nodes and services that can change for good without contradicting a spec or a claim.
struct LastingTargets<'s> {
    drainable_nodes: FlatSet<&'s str>,
    growable_services: FlatSet<&'s str>,
}

impl<'s> LastingTargets<'s> {
    fn find(swarm: &'s Swarm, claims: &[&'s Claim]) -> Self {
        // A node is drained only if some service can do without it, and nothing needs it.
        let mut needed_nodes: FlatSet<&str> =
            claims.iter().copied().filter_map(named_node).collect();
        let mut drainable_nodes = FlatSet::new();
        let mut growable_services = FlatSet::new();
        for service in swarm.kernel.store.services() {
            if service.spec.mode.is_job() {
                continue;
            }

            let capacity = ServiceCapacity::new(swarm, service);
            if capacity.can_grow(claims) {
                growable_services.insert(service.name());
            }
            for &(hostname, room) in &capacity.room_by_node {
                if capacity.can_lose_node(room, claims) {
                    drainable_nodes.insert(hostname);
                } else {
                    needed_nodes.insert(hostname);
                }
            }
        }
        drainable_nodes.retain(|hostname| !needed_nodes.contains(hostname));

        Self {
            drainable_nodes,
            growable_services,
        }
    }
}

fn named_node(claim: &Claim) -> Option<&str> {
    match claim {
        Claim::Node(claim) => Some(claim.node.as_str()),
        Claim::Service(claim) => claim.node.as_deref(),
        _ => None,
    }
}

/// How many tasks of a service the nodes could take if they had no others.
struct ServiceCapacity<'s> {
    service: &'s Service,
    /// The hostname of each eligible node that has any [`room`], with that room.
    room_by_node: Vec<(&'s str, u64)>,
    total_room: u64,
}

impl<'s> ServiceCapacity<'s> {
    fn new(swarm: &'s Swarm, service: &'s Service) -> Self {
        let room_by_node: Vec<_> = eligible_nodes(swarm, service)
            .into_iter()
            .map(|node| (node.hostname(), room(node, service)))
            .filter(|&(_, room)| room > 0)
            .collect();
        Self {
            service,
            total_room: room_by_node.iter().map(|&(_, room)| room).sum(),
            room_by_node,
        }
    }

    fn can_grow(&self, claims: &[&Claim]) -> bool {
        let Some(replicas) = replicas(self.service) else {
            return false;
        };
        let task_count = replicas.saturating_add(1);
        let node_count = self.room_by_node.len() as u64;
        task_count <= self.total_room && self.can_meet(claims, task_count, node_count)
    }

    /// Whether the service can do without one of its nodes, which has `lost_room`.
    fn can_lose_node(&self, lost_room: u64, claims: &[&Claim]) -> bool {
        let node_count = self.room_by_node.len() as u64 - 1;
        // A global service has a task on each node.
        let task_count = replicas(self.service).unwrap_or(node_count);
        node_count >= NODE_COUNT_MIN
            && task_count <= self.total_room - lost_room
            && self.can_meet(claims, task_count, node_count)
    }

    fn can_meet(&self, claims: &[&Claim], task_count: u64, node_count: u64) -> bool {
        claims
            .iter()
            .all(|claim| allows(claim, self.service.name(), task_count, node_count))
    }
}

/// Returns how many tasks of a service a node could take if it had no others.
fn room(node: &Node, service: &Service) -> u64 {
    let mut ports = service.spec.endpoint.iter().flat_map(|it| &it.ports);
    let has_host_port =
        ports.any(|port| port.publish_mode == PublishMode::Host && port.published_port != 0);
    let limit = match service.spec.task.placement.max_replicas {
        _ if has_host_port => 1,
        0 => u64::MAX,
        most => most,
    };

    let reserved = &service.spec.task.resources.reservations;
    let resources = node.description.iter().flat_map(|it| &it.resources);
    let amounts = resources.flat_map(|available| {
        [
            (available.cpu_nano, reserved.cpu_nano),
            (available.memory_bytes, reserved.memory_bytes),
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
        Claim::Service(claim) if claim.service == service && claim.node.is_none() => {
            [claim.serving, claim.running, claim.desired]
                .iter()
                .flatten()
                .all(|count| count.holds(tasks))
        }
        Claim::Placement(claim) if claim.service == service => {
            let fullest = tasks.div_ceil(nodes.max(1));
            let is_per_node = matches!(claim.grouping(), NodeGrouping::Hostname | NodeGrouping::Id);
            let has_enough_nodes = claim
                .distinct
                .is_none_or(|count| (0..=nodes).any(|used| count.holds(used)));
            let fits_on_fullest = claim.serving.is_none_or(|count| count.holds(fullest));
            has_enough_nodes && (!is_per_node || fits_on_fullest)
        }
        _ => true,
    }
}

/// The positions of the claims that hold before a permanent operation, and not after it.
#[derive(Default)]
struct EndedClaims {
    /// The claims that end in a draw in which every service gets its tasks.
    on_success: FlatSet<usize>,
    /// The claims that end in any other draw.
    on_failure: FlatSet<usize>,
}

/// Whether a service that had all its tasks `before` lacks some `after`.
fn has_lost_tasks(before: &Swarm, after: &Swarm) -> bool {
    let is_converged = |swarm: &Swarm, name: &str| {
        let service = swarm.kernel.store.service_by_name(name);
        service.is_some_and(|it| ServiceStatus::of(swarm, it).is_converged())
    };
    let mut names = before.kernel.store.services().map(|it| it.name());
    names.any(|name| !is_converged(after, name) && is_converged(before, name))
}

/// Names each expectation that is no longer checked, with the operations after which that is so.
/// Each of `superseding` comes with the positions in `requirements` of those that it makes false.
fn describe_superseded(
    requirements: &[&Requirement],
    superseding: &[(&Operation, FlatSet<usize>)],
) -> Vec<String> {
    let mut subjects = Vec::new();
    for (position, requirement) in requirements.iter().enumerate() {
        let operations: Vec<String> = superseding
            .iter()
            .filter(|(_, positions)| positions.contains(&position))
            .map(|(operation, _)| operation.to_string())
            .collect();
        if !operations.is_empty() {
            let title = requirement.title();
            subjects.push(format!("`{title}` after {}", listed(&operations)));
        }
    }
    subjects
}

impl SearchSpace {
    /// Tries each `grow` and `drain`, and notes the user's expectations that are false once it has
    /// fully succeeded. Such expectations describe the cluster that the operator has decided to
    /// change. A scenario that asks for these operations by name keeps all its expectations.
    /// The verdict lists the superseded ones as an assumption.
    pub(crate) fn find_superseded(&mut self) {
        let (requirements, claims): (Vec<&Requirement>, Vec<&Claim>) =
            self.expected_results().unzip();
        if self.scenario.operations.has_only()
            || claims.is_empty()
            || !self.operations.iter().any(Operation::is_lasting)
        {
            return;
        }

        // Each operation comes with the positions in `claims` of those that it makes false.
        let superseding = self.superseding_operations(&claims);
        let subjects = describe_superseded(&requirements, &superseding);

        let superseded = superseding.into_iter().map(|(operation, positions)| {
            let claims = positions.into_iter().map(|it| claims[it].clone());
            (operation.clone(), claims.collect())
        });
        self.superseded = superseded.collect();
        self.baseline_verdict
            .assume(AssumptionKind::Superseded, subjects);
    }

    /// Returns the user's expectations that can describe the result of an operation. A claim about
    /// requests cannot, because they are counted over the whole run.
    fn expected_results(&self) -> impl Iterator<Item = (&Requirement, &Claim)> {
        self.requirements
            .iter()
            .filter(|monitored| monitored.requirement.is_expectation())
            .filter_map(|monitored| Some((&monitored.requirement, monitored.claim()?)))
            .filter(|(_, claim)| !matches!(claim.strict(), Claim::Traffic(_)))
    }

    /// Returns each permanent operation whose intended result contradicts some of the `claims`,
    /// with the positions of these.
    fn superseding_operations(&self, claims: &[&Claim]) -> Vec<(&Operation, FlatSet<usize>)> {
        let starts = self.trial_starts();
        let large_start = OnceCell::new();

        let mut superseding = Vec::new();
        for operation in self.operations.iter().filter(|it| it.is_lasting()) {
            let mut positions = FlatSet::<usize>::new();
            for start in &starts {
                let ended = self.try_permanent_operation(start, operation, claims);
                // A lack of room is a real hazard, but not for a claim that would be false with
                // enough room too.
                if !ended.on_failure.is_subset(&ended.on_success) {
                    let large_start = large_start.get_or_init(|| self.start_on_large_nodes());
                    let with_room = self.try_permanent_operation(large_start, operation, claims);
                    positions.extend(ended.on_failure.intersection(&with_room.on_success));
                }
                positions.extend(ended.on_success);
            }

            if !positions.is_empty() {
                superseding.push((operation, positions));
            }
        }
        superseding
    }

    /// Returns the cluster after the set-up. If a machine can join first, also returns it after
    /// that, since a task may only then have another place to go.
    fn trial_starts(&self) -> Vec<SequenceBranch> {
        let start =
            self.start_with_choices(self.scenario.seed, Tape::default(), ChoiceRecording::Off);
        let is_join = |operation: &&Operation| operation.kind == OperationKind::Join;
        if self.search.depth > 1
            && let Some(join) = self.operations.iter().find(is_join)
        {
            let mut joined = start.clone();
            self.perform(&mut joined, Some(join), FaultSource::Replayed(&[]));
            return vec![start, joined];
        }
        vec![start]
    }

    /// Does an operation in a few draws, and returns the claims that it ends.
    fn try_permanent_operation(
        &self,
        start: &SequenceBranch,
        operation: &Operation,
        claims: &[&Claim],
    ) -> EndedClaims {
        let mut ended = EndedClaims::default();
        let draw_count = self.repeat_count / REPEATS_PER_TRIAL_DRAW;
        let mut queue = DrawQueue::new(self.scenario.seed, "intended result");
        queue.play_draws(draw_count, &mut |_, tape| {
            let mut branch = start.clone();
            branch.begin(tape);
            self.perform(&mut branch, Some(operation), FaultSource::Replayed(&[]));

            let has_ended = |claim: &Claim| !branch.run.holds(claim) && start.run.holds(claim);
            let positions: Vec<usize> = (0..claims.len())
                .filter(|&position| has_ended(claims[position]))
                .collect();
            if !positions.is_empty() {
                if branch.is_refused || has_lost_tasks(start.run.swarm(), branch.run.swarm()) {
                    ended.on_failure.extend(positions);
                } else {
                    ended.on_success.extend(positions);
                }
            }
            Some(std::mem::take(branch.tape()))
        });
        ended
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
        let Some(operation) = self.permanent_operation(&branch.done) else {
            return Cow::Borrowed(monitored);
        };

        let is_superseded = |claim: &Claim| self.superseded_by(Some(operation)).contains(claim);
        match &monitored.requirement {
            Requirement::Expected { .. } if monitored.claim().is_some_and(is_superseded) => {
                Cow::Owned(MonitoredRequirement {
                    expectation: None,
                    ..monitored.clone()
                })
            }
            Requirement::Recovers { service } => {
                let mut adjusted = monitored.clone();
                if let Some(expectation) = &mut adjusted.expectation {
                    adjust_task_count(
                        &mut expectation.claim,
                        service,
                        operation,
                        branch.run.swarm(),
                    );
                }
                Cow::Owned(adjusted)
            }
            _ => Cow::Borrowed(monitored),
        }
    }
}

/// Adjusts the number of tasks with which a service counts as recovered to a `grow` or `drain`.
fn adjust_task_count(claim: &mut Claim, service: &str, operation: &Operation, swarm: &Swarm) {
    let Claim::Service(claim) = claim else {
        return;
    };
    let Some(Count::Between {
        at_least: Some(least),
        ..
    }) = &mut claim.serving
    else {
        return;
    };
    let Some(service) = swarm.kernel.store.service_by_name(service) else {
        return;
    };

    match operation.kind {
        // Require the added task only if the service had no pending tasks before. `claim.pending`
        // is set in that case.
        OperationKind::Grow if operation.subject == service.name() && claim.pending.is_some() => {
            *least += 1;
        }
        OperationKind::Drain if service.spec.mode.is_of_nodes() => {
            *least = ServiceStatus::of(swarm, service).wanted.min(*least);
        }
        _ => {}
    }
}
