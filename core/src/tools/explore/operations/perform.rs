//! Does an operation to a cluster, and waits for its end as an operator would.

use super::derive::replicas;
use crate::base::ids::NodeId;
use crate::base::time::SimTime;
use crate::run::scenario::{Action, Operation, OperationKind};
use crate::run::simulation::Simulation;
use crate::shell::quoted;
use crate::state::model::NodeState;
use crate::swarm::Swarm;
use crate::tools::rehearse::{ConvergenceRule, NodeTurn, SwarmOperator, nodes_named};

/// Does an operation and waits for its end. Returns false if the cluster has not settled, or a node
/// has not come back.
pub(crate) fn perform(
    operator: &mut dyn SwarmOperator,
    operation: &Operation,
    lasting_ns: u64,
    patience: &ConvergenceRule,
) -> bool {
    let swarm = operator.simulation().swarm();
    let (subject, name) = (operation.subject.clone(), quoted(&operation.subject));
    let update = format!("docker service update --detach --force {name}");
    let (at, mut lost) = (operator.next_moment(), Vec::<NodeId>::new());
    let mut has_settled = true;
    let mut type_both = |operator: &mut dyn SwarmOperator, first, second| {
        operator.type_at(at, first);
        has_settled = patience.settle(operator, &|_| true);
        operator.rest();
        operator.type_at(SimTime::ZERO, second);
    };
    match operation.kind {
        OperationKind::Maintain => {
            let turn = NodeTurn::of(swarm, &subject);
            turn.drain(operator);
            has_settled = patience.settle(operator, &|_| true);
            operator.rest();
            turn.restore(operator, at + lasting_ns);
        }
        OperationKind::Drain => NodeTurn::of(swarm, &subject).drain(operator),
        OperationKind::Outage => {
            lost.extend(nodes_named(swarm, &subject).map(|it| it.id));
            let node = subject.clone();
            operator.act_at(at, Action::Crash { node });
            let back_at = operator.next_moment().max(at + lasting_ns);
            operator.act_at(back_at, Action::Recover { node: subject });
        }
        OperationKind::Update => operator.type_at(at, update),
        OperationKind::Rollback => {
            let back = format!("docker service rollback --detach {name}");
            type_both(operator, update, back);
        }
        OperationKind::Scale | OperationKind::Grow => {
            let service = swarm.kernel.store.service_by_name(&subject);
            let count = service.and_then(|it| replicas(it)).unwrap_or(0);
            let scale = |count| format!("docker service scale --detach {name}={count}");
            if operation.is_lasting() {
                operator.type_at(at, scale(count.saturating_add(1)));
            } else {
                type_both(operator, scale(count.saturating_mul(2)), scale(count));
            }
        }
        OperationKind::Join => operator.act_at(at, Action::Join { node: subject }),
        OperationKind::Run => operator.type_at(at, subject),
    }
    let are_back = |run: &Simulation| lost.iter().all(|&node| is_back(run.swarm(), node));
    // Check the nodes again after waiting, because with autolock a restarted manager stays locked.
    patience.settle(operator, &|run| {
        !run.has_tolerated_violation() && are_back(run)
    }) && has_settled
        && are_back(operator.simulation())
}

pub(crate) fn is_back(swarm: &Swarm, node: NodeId) -> bool {
    let stored = swarm.kernel.store.node(node);
    swarm.has_session(node) && stored.is_some_and(|it| it.status.state == NodeState::Ready)
}
