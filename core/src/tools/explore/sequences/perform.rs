//! Does an operation to a cluster, and waits for its end as an operator would.

use super::operations::{live_nodes, nodes_named, replicas};
use crate::base::ids::NodeId;
use crate::base::time::{MINUTE, SECOND, SimTime};
use crate::run::scenario::{Action, Operation, OperationKind};
use crate::run::simulation::Simulation;
use crate::shell::quoted;
use crate::state::model::{Availability, Node, NodeRole, NodeState};
use crate::swarm::Swarm;

/// How long an operator waits for the cluster to settle.
pub(crate) const PATIENCE_NS: u64 = 15 * MINUTE;

/// A simulation that takes commands and faults: a branch of the search, or a session.
pub(crate) trait OperationTarget {
    fn simulation(&self) -> &Simulation;
    /// Runs to a later moment and does something there.
    fn act_at(&mut self, at: SimTime, action: Action);
    /// Runs until a condition holds or nothing is left to do. False if the limit comes first.
    fn wait(&mut self, limit: SimTime, is_done: &dyn Fn(&Simulation) -> bool) -> bool;
}

/// The first whole second after the current moment. Raft ticks each second, so operations that start at one find
/// the managers in the same phase.
pub(crate) fn next_second(simulation: &Simulation) -> SimTime {
    SimTime(simulation.moment().time.as_nanos() / SECOND * SECOND) + SECOND
}

/// Does an operation. False if the cluster has not settled, or a node has not come back.
pub(crate) fn perform(
    target: &mut dyn OperationTarget,
    operation: &Operation,
    lasting_ns: u64,
    patience_ns: u64,
) -> bool {
    let swarm = target.simulation().swarm();
    let (subject, name) = (operation.subject.clone(), quoted(&operation.subject));
    let manager = live_nodes(swarm)
        .find(|it| it.role == NodeRole::Manager)
        .map_or("", |it| it.hostname());
    let run = |line: String| Action::Run {
        on: manager.to_owned(),
        line,
    };
    let set = |availability: &dyn Fn(&Node) -> Availability| {
        let lines = nodes_named(swarm, &operation.subject).map(|node| {
            format!(
                "docker node update --availability {} {}",
                availability(node),
                quoted(node.hostname())
            )
        });
        run(lines.collect::<Vec<_>>().join("; "))
    };
    let update = || run(format!("docker service update --detach --force {name}"));
    let scale = |factor| {
        let count = swarm
            .kernel
            .store
            .service_by_name(&operation.subject)
            .and_then(|it| replicas(it))
            .unwrap_or(0);
        run(format!(
            "docker service scale --detach {name}={}",
            count.saturating_mul(factor)
        ))
    };
    let (begin, end) = match operation.kind {
        OperationKind::Maintain => (
            set(&|_| Availability::Drain),
            Some((lasting_ns, set(&|node| node.spec.availability))),
        ),
        OperationKind::Outage => (
            Action::Crash {
                node: subject.clone(),
            },
            Some((lasting_ns, Action::Recover { node: subject })),
        ),
        OperationKind::Update => (update(), None),
        OperationKind::Rollback => (
            update(),
            Some((0, run(format!("docker service rollback --detach {name}")))),
        ),
        OperationKind::Scale => (scale(2), Some((0, scale(1)))),
        OperationKind::Join => (Action::Join { node: subject }, None),
        OperationKind::Run => (run(subject), None),
    };
    let is_outage = operation.kind == OperationKind::Outage;
    let lost: Vec<NodeId> = nodes_named(swarm, &operation.subject)
        .filter(|_| is_outage)
        .map(|it| it.id)
        .collect();

    let (mut at, mut has_settled) = (next_second(target.simulation()), true);
    target.act_at(at, begin);
    if let Some((after_ns, action)) = end {
        has_settled = is_outage || target.wait(at + patience_ns, &Simulation::is_settled);
        at = next_second(target.simulation()).max(at + after_ns);
        target.act_at(at, action);
    }
    let are_back = |run: &Simulation| lost.iter().all(|&node| is_ready(run.swarm(), node));
    let is_done = |run: &Simulation| run.is_settled() && !run.has_lapse() && are_back(run);
    // With autolock, a manager stays locked.
    target.wait(at + patience_ns, &is_done) && has_settled && are_back(target.simulation())
}

fn is_ready(swarm: &Swarm, node: NodeId) -> bool {
    let stored = swarm.kernel.store.node(node);
    swarm.has_session(node) && stored.is_some_and(|it| it.status.state == NodeState::Ready)
}
