//! Decides where the permanent operations `grow` and `drain` make sense, and what is required after
//! them.

use std::borrow::Cow;
use std::cell::OnceCell;

use super::branch::{FaultSource, SequenceBranch};
use super::derive::replicas;
use super::left_out::{OmissionReason, OmittedOperation};
use super::space::{ChoiceRecording, SearchSpace};
use crate::base::collections::{FlatMap, FlatSet};
use crate::run::report::verdict::AssumptionKind;
use crate::run::scenario::{Claim, Count, NodeGrouping, Operation, OperationKind, ParsedScenario};
use crate::state::chance::Tape;
use crate::state::message::listed;
use crate::state::model::{Availability, Node, PublishMode, Service};
use crate::swarm::{ServiceStatus, Swarm};
use crate::tools::check::requirements::focus::eligible_nodes;
use crate::tools::check::requirements::requirement::{
    MonitoredRequirement, Requirement, is_lasting,
};
use crate::tools::check::rounds::draws::DrawQueue;

/// A `grow` or `drain` is tried in one draw for so many repetitions that measure odds.
const REPEATS_PER_TRIAL_DRAW: usize = 8;

/// What keeps nodes and services from changing for good.
#[derive(Default)]
pub(super) struct LastingTargets<'s> {
    /// The nodes that some service can use.
    used_nodes: FlatSet<&'s str>,
    /// For each node that has to stay, the first reason that was found.
    omitted_drains: FlatMap<&'s str, OmittedOperation>,
    growth_obstacles: FlatMap<&'s str, OmissionReason>,
}

impl<'s> LastingTargets<'s> {
    pub(super) fn find(swarm: &'s Swarm, scenario: &'s ParsedScenario) -> Self {
        let growth_claims = limiting_claims(scenario, OperationKind::Grow);
        let drain_claims = limiting_claims(scenario, OperationKind::Drain);
        let are_drains_named = scenario.operations.names_kind(OperationKind::Drain);

        let mut targets = Self::default();
        for service in swarm.kernel.store.services() {
            if service.spec.mode.is_job() {
                continue;
            }

            let capacity = ServiceCapacity::new(swarm, service);
            if let Some(reason) = capacity.obstacle_to_growth(&growth_claims) {
                targets.growth_obstacles.insert(service.name(), reason);
            }

            let mut nodes = capacity.room_by_node.clone();
            if are_drains_named {
                // A paused node has no room, but its drain moves the tasks that it still has.
                nodes.extend(paused_hosts(swarm, service).map(|hostname| (hostname, 0)));
            }
            for (hostname, room) in nodes {
                if let Some(reason) = capacity.obstacle_to_drain(room, &drain_claims)
                    && !(are_drains_named && reason == OmissionReason::LastButOneNode)
                {
                    targets.keep_node(hostname, reason, Some(service.name()));
                }
                targets.used_nodes.insert(hostname);
            }
        }

        for hostname in drain_claims.into_iter().filter_map(named_node) {
            targets.keep_node(hostname, OmissionReason::Expectation, None);
        }
        targets
    }

    fn keep_node(&mut self, hostname: &'s str, reason: OmissionReason, service: Option<&str>) {
        self.omitted_drains
            .entry(hostname)
            .or_insert_with(|| OmittedOperation {
                operation: Operation::drain(hostname),
                reason,
                service: service.map(str::to_owned),
            });
    }

    pub(super) fn obstacle_to_growth(&self, service: &'s str) -> Option<OmissionReason> {
        self.growth_obstacles.get(&service).copied()
    }

    /// Returns why a node is not drained. None if some service can use it, and nothing needs it.
    pub(super) fn omitted_drain(&self, hostname: &'s str) -> Option<OmittedOperation> {
        if !self.used_nodes.contains(&hostname) {
            let drain = Operation::drain(hostname);
            return Some(OmittedOperation::new(drain, OmissionReason::NodeIsUnused));
        }
        self.omitted_drains.get(&hostname).cloned()
    }
}

/// Returns the claims that operations of a kind must not contradict. A user who names the kind
/// wants to know whether they do, so then there are none.
fn limiting_claims(scenario: &ParsedScenario, kind: OperationKind) -> Vec<&Claim> {
    if scenario.operations.names_kind(kind) {
        return Vec::new();
    }

    // Only the expectations with `always` or `at: end` still apply after an operation.
    let lasting = scenario.expectations.iter().filter(|it| is_lasting(it));
    lasting.map(|it| it.claim.strict()).collect()
}

/// Returns the hostnames of the paused nodes that have a task of a service.
fn paused_hosts<'s>(swarm: &'s Swarm, service: &Service) -> impl Iterator<Item = &'s str> {
    let store = &swarm.kernel.store;
    store
        .tasks_of_service(service.id)
        .filter(|task| task.is_wanted())
        .filter_map(|task| store.node(task.node_id?))
        .filter(|node| node.spec.availability == Availability::Pause)
        .map(|node| node.hostname())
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

    fn obstacle_to_growth(&self, claims: &[&Claim]) -> Option<OmissionReason> {
        let task_count = replicas(self.service)?.saturating_add(1);
        let node_count = self.room_by_node.len() as u64;
        if task_count > self.total_room {
            Some(OmissionReason::NoRoomToGrow)
        } else if self.can_meet(claims, task_count, node_count) {
            None
        } else {
            Some(OmissionReason::Expectation)
        }
    }

    /// Returns why the service cannot do without one of its nodes, which has `lost_room`.
    fn obstacle_to_drain(&self, lost_room: u64, claims: &[&Claim]) -> Option<OmissionReason> {
        let mut node_count = self.room_by_node.len() as u64;
        if lost_room > 0 {
            node_count -= 1;
        }
        // A global service has a task on each node.
        let task_count = replicas(self.service).unwrap_or(node_count);

        if node_count == 0 || task_count > self.total_room - lost_room {
            Some(OmissionReason::NodeIsNeeded)
        } else if node_count == 1 {
            // The next outage would obviously stop the service.
            Some(OmissionReason::LastButOneNode)
        } else if self.can_meet(claims, task_count, node_count) {
            None
        } else {
            Some(OmissionReason::Expectation)
        }
    }

    fn can_meet(&self, claims: &[&Claim], task_count: u64, node_count: u64) -> bool {
        claims
            .iter()
            .all(|claim| allows(claim, self.service.name(), task_count, node_count))
    }
}

/// Returns how many tasks of a service a node could take if it had no others.
pub(super) fn room(node: &Node, service: &Service) -> u64 {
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
