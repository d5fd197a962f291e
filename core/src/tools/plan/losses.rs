//! The effect of losing each node, tried on a fork for each.

use std::sync::Arc;

use serde::Serialize;

use super::{Unplaced, belongs, unplaced};
use crate::base::time::MINUTE;
use crate::run::report::rooms::NodeCapacity;
use crate::run::scenario::Action;
use crate::run::simulation::Simulation;
use crate::state::context::Context;
use crate::state::model::{Availability, Node, NodeRole, NodeState, TaskState};
use crate::state::store::Store;

/// How long each fork runs: the node is marked DOWN after 15 s, then its tasks are replaced.
const LOSS_WATCH_NS: u64 = 3 * MINUTE;
/// The maximum number of nodes. If there are more, no loss is simulated.
const NODES_TRIED_MAX: usize = 60;

/// The state after a node has failed and its tasks were replaced.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Loss {
    /// The node.
    pub node: String,
    /// Unreserved CPU of the other nodes, in billionths of a core.
    pub cpu_left_nano: i64,
    /// Unreserved memory of the other nodes, in bytes.
    pub memory_left_bytes: i64,
    /// Tasks that fit on no other node, including those of other stacks.
    pub unplaced: Vec<Unplaced>,
}

/// Crashes each node in turn and lists the tasks that fit on no other one. Managers that the quorum
/// needs are skipped: without it no task is replaced at all.
pub(super) fn losses(simulation: &Simulation) -> Vec<Loss> {
    let store = &simulation.swarm().kernel.store;
    let majority = Majority::of(&simulation.swarm().kernel);
    let nodes: Vec<String> = store
        .nodes()
        .filter(|node| {
            let mut tasks = store.tasks_of_node(node.id);
            node.status.state == NodeState::Ready
                && tasks.any(|task| task.status.state == TaskState::Running)
                && (node.role == NodeRole::Worker || majority.alive > majority.quorum)
        })
        .map(|node| node.hostname().to_owned())
        .collect();
    if nodes.len() > NODES_TRIED_MAX {
        return Vec::new();
    }
    let waiting_before = unplaced(simulation.swarm(), None);
    let is_new = |one: &Unplaced| waiting_before.iter().all(|other| other.task != one.task);
    let lose = |node: String| {
        let mut fork = simulation.fork();
        let until = fork.moment().time + LOSS_WATCH_NS;
        fork.act(Action::Crash { node: node.clone() });
        fork.run_until(until);
        let store = &fork.swarm().kernel.store;
        let (cpu_left_nano, memory_left_bytes) = left(store);
        let unplaced = unplaced(fork.swarm(), None).into_iter().filter(is_new);
        Loss {
            node,
            cpu_left_nano,
            memory_left_bytes,
            unplaced: unplaced.collect(),
        }
    };
    nodes.into_iter().map(lose).collect()
}

/// The losses without tasks of other stacks that fitted on no other node before the deployment either.
pub(super) fn of_interest(
    store: &Store,
    losses: &[Loss],
    known: &[Loss],
    stack: &str,
) -> Vec<Loss> {
    let is_own = |one: &Unplaced| {
        let mut services = store.services();
        services
            .any(|own| own.name() == one.service() && belongs(&own.spec.annotations.labels, stack))
    };
    let was_known = |node: &str, task: &str| {
        let mut same = known.iter().filter(|loss| loss.node == node);
        same.any(|loss| loss.unplaced.iter().any(|one| one.task == task))
    };
    let mut told = losses.to_vec();
    for loss in &mut told {
        let node = &loss.node;
        loss.unplaced
            .retain(|one| is_own(one) || !was_known(node, &one.task));
    }
    told
}

/// The unreserved CPU and memory of all nodes that take tasks.
fn left(store: &Store) -> (i64, i64) {
    let takes_tasks = |node: &&Arc<Node>| {
        node.spec.availability == Availability::Active && node.status.state == NodeState::Ready
    };
    let nodes = store.nodes().filter(takes_tasks);
    let rooms = nodes.map(|node| NodeCapacity::of(store, node));
    rooms.fold((0, 0), |(cpu_nano, memory_bytes), room| {
        (
            cpu_nano.saturating_add(room.cpu_free_nano()),
            memory_bytes.saturating_add(room.memory_free_bytes()),
        )
    })
}

/// The numbers of managers: reachable, needed for the quorum, and in total.
pub(crate) struct Majority {
    pub(crate) alive: usize,
    pub(crate) quorum: usize,
    pub(crate) all: usize,
}

impl Majority {
    pub(crate) fn of(context: &Context) -> Self {
        let nodes = context.store.nodes();
        let managers = nodes.filter(|node| node.role == NodeRole::Manager);
        let (mut alive, mut all) = (0, 0);
        for manager in managers {
            all += 1;
            alive += usize::from(manager.status.state == NodeState::Ready);
        }
        Self {
            alive,
            quorum: all / 2 + 1,
            all,
        }
    }
}
