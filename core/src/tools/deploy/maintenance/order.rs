//! The order in which nodes are maintained.

use std::cmp::Reverse;

use serde::Serialize;

use super::{Error, Maintenance, NodeMaintenance};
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
        let ready: Vec<&Node> = store
            .nodes()
            .map(|node| &**node)
            .filter(|node| node.status.state == NodeState::Ready)
            .collect();
        if ready.is_empty() {
            return Err(Error::NoNode);
        }

        match self {
            Self::Best => Ok(usual_orders(swarm, ready)),
            Self::Given(operands) => Ok(vec![(OrderBy::Given, select_nodes(&ready, operands)?)]),
        }
    }
}

fn hostnames(nodes: &[&Node]) -> Vec<String> {
    nodes
        .iter()
        .map(|node| node.hostname().to_owned())
        .collect()
}

/// Returns the hostnames of the nodes that the operands name, each at its first mention.
fn select_nodes(ready: &[&Node], operands: &[String]) -> Result<Vec<String>, Error> {
    let mut selected: Vec<&Node> = Vec::new();
    for operand in operands {
        if !ready.iter().any(|node| has_name_or_label(node, operand)) {
            return Err(Error::UnknownNode(operand.clone()));
        }
        for node in ready.iter().filter(|node| has_name_or_label(node, operand)) {
            if selected.iter().all(|other| other.id != node.id) {
                selected.push(node);
            }
        }
    }
    Ok(hostnames(&selected))
}

/// Returns the distinct orders that [`Order::Best`] compares. The leader is last in each.
fn usual_orders(swarm: &Swarm, mut nodes: Vec<&Node>) -> Vec<(OrderBy, Vec<String>)> {
    nodes.order_by_key(|node| is_leader(swarm, node));
    let mut orders = vec![(OrderBy::Listed, hostnames(&nodes))];

    // Keep the managers together, after the workers, however many tasks they have.
    let rank = |node: &Node| (is_leader(swarm, node), node.role == NodeRole::Manager);
    nodes.order_by_key(|node| (rank(node), running_task_count(swarm, node)));
    let fewest_first = hostnames(&nodes);
    nodes.order_by_key(|node| (rank(node), Reverse(running_task_count(swarm, node))));
    let most_first = hostnames(&nodes);

    for (order_by, order) in [
        (OrderBy::FewestTasks, fewest_first),
        (OrderBy::MostTasks, most_first),
    ] {
        if orders.iter().all(|(_, earlier)| *earlier != order) {
            orders.push((order_by, order));
        }
    }
    orders
}

fn is_leader(swarm: &Swarm, node: &Node) -> bool {
    let raft = &swarm.kernel.raft;
    raft.leader().is_some() && raft.leader() == raft.membership_of(node.id)
}

fn running_task_count(swarm: &Swarm, node: &Node) -> usize {
    swarm
        .kernel
        .store
        .tasks_of_node(node.id)
        .filter(|task| task.status.state == TaskState::Running)
        .count()
}

fn has_name_or_label(node: &Node, operand: &str) -> bool {
    node.hostname() == operand
        || operand.split_once('=').is_some_and(|(key, value)| {
            let labels = &node.spec.annotations.labels;
            labels.get(key).is_some_and(|it| it == value)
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
    let interruptions = turns().flat_map(|turn| &turn.interruptions);
    let outages = turns().flat_map(NodeMaintenance::outages);
    [
        turns().filter(|turn| turn.loses_quorum()).count() as u64,
        turns().map(|turn| turn.left_behind.len() as u64).sum(),
        // Count downtime in whole seconds, so that a few milliseconds do not outweigh failed
        // requests.
        outages.map(|it| it.down_ns).sum::<u64>() / SECOND,
        maintenance.failed_requests,
        interruptions.map(|it| it.short_ns).sum(),
        turns().map(|turn| turn.moved_tasks).sum(),
        maintenance.duration_ns,
    ]
}
