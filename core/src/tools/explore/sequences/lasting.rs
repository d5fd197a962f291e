//! Decides where the permanent operations `grow` and `drain` make sense, and what is required after them.

use std::borrow::Cow;

use super::branch::SequenceBranch;
use super::operations::replicas;
use super::space::SearchSpace;
use crate::base::collections::FlatSet;
use crate::run::scenario::{Claim, Count, Operation, OperationKind, Scenario};
use crate::state::model::{Node, PublishMode, Service};
use crate::swarm::{ServiceStatus, Swarm};
use crate::tools::explore::requirement::{MonitoredRequirement, Requirement, is_lasting};
use crate::tools::explore::unrelated::eligible_nodes;

/// A drain must leave each service this many nodes. With fewer, the next outage would obviously stop the service.
const NODE_COUNT_MIN: u64 = 2;

/// Returns `grow` and `drain`, the permanent forms of `scale` and `maintain`, wherever they contradict no spec or
/// expectation.
pub(super) fn derive(swarm: &Swarm, scenario: &Scenario, usual: &[Operation]) -> Vec<Operation> {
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

/// Whether an expectation's [`Claim`] can hold while `service` has `tasks` tasks and `nodes` nodes that can run them.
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
            it.distinct
                .is_none_or(|count| (0..=nodes).any(|it| count.holds(it)))
                && (it.label.is_some() || it.serving.is_none_or(|it| it.holds(fullest)))
        }
        _ => true,
    }
}

impl SearchSpace {
    /// Returns the `grow` or `drain` operation of a sequence, which has at most one.
    pub(super) fn lasting_operation(&self, path: &[usize]) -> Option<&Operation> {
        path.iter()
            .map(|&it| &self.operations[it])
            .find(|it| it.is_lasting())
    }

    /// Returns the requirement with its number of tasks adjusted for a `grow` or `drain` in the branch.
    pub(super) fn as_asked<'j>(
        &self,
        monitored: &'j MonitoredRequirement,
        branch: &SequenceBranch,
    ) -> Cow<'j, MonitoredRequirement> {
        let (Requirement::Recovers { service }, Some(operation)) =
            (&monitored.requirement, self.lasting_operation(&branch.done))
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
                // Require the added task only if the service had no pending tasks before. `claim.pending` is set in
                // that case.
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
