//! The order in which nodes are maintained.

use serde::Serialize;

use super::{Error, Maintenance};
use crate::base::collections::StableSort as _;
use crate::base::time::SECOND;
use crate::state::model::{Node, NodeRole, NodeState, TaskState};
use crate::swarm::Swarm;

/// Which nodes the caller wants to maintain, and in which order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Order {
    /// Tries several orders and takes the one with the least harm.
    Best,
    /// Maintains only the nodes with the given names or labels (`zone=a`), in that order.
    Given(Vec<String>),
}

/// How an order was chosen.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum OrderBy {
    /// The caller specified the order.
    Given,
    /// As the cluster lists its nodes, the leader last.
    Listed,
    /// Nodes with few tasks first, the leader last.
    FewestTasks,
    /// Nodes with many tasks first, the leader last.
    MostTasks,
}

impl OrderBy {
    /// Describes the order of the nodes for a report, such as "as listed, the leader last".
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Given => "as given",
            Self::Listed => "as listed, the leader last",
            Self::FewestTasks => "fewest tasks first, the leader last",
            Self::MostTasks => "most tasks first, the leader last",
        }
    }
}

impl Order {
    /// The orders to try. There is at least one, and all have the same nodes.
    pub(super) fn candidates(&self, swarm: &Swarm) -> Result<Vec<(OrderBy, Vec<String>)>, Error> {
        let store = &swarm.kernel.store;
        let is_ready = |node: &Node| node.status.state == NodeState::Ready;
        let mut ready: Vec<&Node> = store
            .nodes()
            .map(|node| &**node)
            .filter(|node| is_ready(node))
            .collect();
        if ready.is_empty() {
            return Err(Error::NoNode);
        }
        let names = |nodes: &[&Node]| {
            nodes
                .iter()
                .map(|node| node.hostname().to_owned())
                .collect()
        };
        if let Self::Given(operands) = self {
            let mut given: Vec<&Node> = Vec::new();
            for operand in operands {
                let before = given.len();
                for node in &ready {
                    let is_new = given.iter().all(|one| one.id != node.id);
                    if is_new && is_meant(node, operand) {
                        given.push(node);
                    }
                }
                let is_known = ready.iter().any(|node| is_meant(node, operand));
                if given.len() == before && !is_known {
                    return Err(Error::UnknownNode(operand.clone()));
                }
            }
            return Ok(vec![(OrderBy::Given, names(&given))]);
        }
        let raft = &swarm.kernel.raft;
        let leads =
            |node: &Node| raft.leader().is_some() && raft.leader() == raft.membership_of(node.id);
        let task_count = |node: &Node| {
            let tasks = store.tasks_of_node(node.id);
            tasks
                .filter(|task| task.status.state == TaskState::Running)
                .count()
        };
        ready.order_by_key(|node| leads(node));
        let listed = names(&ready);
        // Keep the managers together, after the workers, however many tasks they have.
        ready.order_by_key(|node| {
            let is_manager = node.role == NodeRole::Manager;
            (leads(node), is_manager, task_count(node))
        });
        let fewest = names(&ready);
        ready.order_by_key(|node| {
            let is_manager = node.role == NodeRole::Manager;
            (leads(node), is_manager, std::cmp::Reverse(task_count(node)))
        });
        let mut orders = vec![(OrderBy::Listed, listed)];
        for (by, nodes) in [
            (OrderBy::FewestTasks, fewest),
            (OrderBy::MostTasks, names(&ready)),
        ] {
            if orders.iter().all(|(_, known)| *known != nodes) {
                orders.push((by, nodes));
            }
        }
        Ok(orders)
    }
}

/// Whether a node has this name or label.
fn is_meant(node: &Node, operand: &str) -> bool {
    node.hostname() == operand
        || operand.split_once('=').is_some_and(|(key, value)| {
            let labels = &node.spec.annotations.labels;
            labels.get(key).is_some_and(|found| found == value)
        })
}

/// Returns the maintenance with the least harm, and all others. The first one wins a tie.
///
/// # Panics
///
/// Panics if `played` is empty.
pub fn best(mut played: Vec<Maintenance>) -> (Maintenance, Vec<Maintenance>) {
    let best = (0..played.len()).min_by_key(|&index| harm(&played[index]));
    let best = played.remove(best.expect("at least one order"));
    (best, played)
}

/// Returns the costs of a maintenance as a sort key, the most serious cost first.
fn harm(maintenance: &Maintenance) -> [u64; 7] {
    let turns = || maintenance.nodes.iter();
    let missing = || turns().flat_map(|turn| &turn.interruptions);
    let unserved = missing().filter(|one| one.running == 0);
    [
        turns().filter(|turn| turn.loses_quorum()).count() as u64,
        turns().map(|turn| turn.left_behind.len() as u64).sum(),
        // Count downtime in whole seconds, so that a few milliseconds do not outweigh failed
        // requests.
        unserved.map(|one| one.down_ns).sum::<u64>() / SECOND,
        maintenance.failed_requests,
        missing().map(|one| one.short_ns).sum(),
        turns().map(|turn| turn.moved_tasks).sum(),
        maintenance.duration_ns,
    ]
}
