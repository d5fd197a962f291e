//! Simulates the failure of one node at a time, each in a copy of the cluster.

use std::sync::Arc;

use serde::Serialize;

use super::{Deployment, Unplaced, belongs, unplaced};
use crate::base::collections::StableSort as _;
use crate::base::time::SECOND;
use crate::run::report::rooms::NodeCapacity;
use crate::run::simulation::Simulation;
use crate::state::model::{Availability, Node, NodeState, TaskState};
use crate::state::store::Store;
use crate::tools::advice::rehearse::{NodeLossOutcome, lose, newly_unplaced};

/// The maximum number of nodes whose loss is simulated. Each costs a copy of the cluster.
const NODES_TRIED_MAX: usize = 200;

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

/// Returns the ready nodes that run tasks. If there are too many, returns those with the most
/// tasks, and a note that says so.
fn nodes_to_lose(store: &Store) -> (Vec<&Arc<Node>>, Option<String>) {
    let running_task_count = |node: &Node| {
        store
            .tasks_of_node(node.id)
            .filter(|task| task.status.state == TaskState::Running)
            .count()
    };
    let ready = store
        .nodes()
        .filter(|node| node.status.state == NodeState::Ready);
    let mut nodes: Vec<&Arc<Node>> = ready.filter(|node| running_task_count(node) > 0).collect();
    if nodes.len() <= NODES_TRIED_MAX {
        return (nodes, None);
    }

    let note = format!(
        "what the loss of {} of {} nodes does: \
         only the {NODES_TRIED_MAX} with the most tasks were tried",
        nodes.len() - NODES_TRIED_MAX,
        nodes.len()
    );
    nodes.order_by_key(|node| std::cmp::Reverse(running_task_count(node)));
    nodes.truncate(NODES_TRIED_MAX);
    (nodes, Some(note))
}

/// Simulates the failure of each ready node that runs tasks, up to `NODES_TRIED_MAX`. Returns the
/// results, and notes on what was not simulated. Managers that the quorum needs are skipped,
/// because a separate risk covers them.
fn simulate_losses(simulation: &Simulation) -> (Vec<Loss>, Vec<String>) {
    let (nodes, note_on_untried) = nodes_to_lose(&simulation.swarm().kernel.store);
    let mut unknown: Vec<String> = note_on_untried.into_iter().collect();

    // The containers of an import get their first health probe within a second. Each loss would
    // repeat all of these probes.
    let mut simulation = simulation.fork();
    simulation.run_until(simulation.moment().time + SECOND);

    let waiting_before = unplaced(simulation.swarm(), None);
    let mut losses = Vec::new();
    for node in nodes.into_iter().map(|node| node.hostname()) {
        match lose(&simulation, &[node]) {
            NodeLossOutcome::Replaced(fork) => {
                let (cpu_left_nano, memory_left_bytes) =
                    free_cpu_and_memory(&fork.swarm().kernel.store);
                losses.push(Loss {
                    node: node.to_owned(),
                    cpu_left_nano,
                    memory_left_bytes,
                    unplaced: newly_unplaced(fork.swarm(), &waiting_before),
                });
            }
            NodeLossOutcome::NoQuorum(_) => {}
            NodeLossOutcome::Unknown(why) => {
                unknown.push(format!("the loss of {node} could not be tested: {why}"));
            }
        }
    }
    (losses, unknown)
}

/// The effect of losing each node, before the first stack of a plan and after the last. The states
/// in between are temporary, and simulating each would take time proportional to stacks times
/// tasks.
pub(super) struct PlanLosses<'s> {
    pub(super) before: Vec<Loss>,
    pub(super) after: Vec<Loss>,
    /// Notes on the node failures that were not simulated after the last stack.
    unknown: Vec<String>,
    stacks: &'s [Deployment],
}

impl<'s> PlanLosses<'s> {
    pub(super) fn simulate(start: &Simulation, end: &Simulation, stacks: &'s [Deployment]) -> Self {
        let (after, unknown) = simulate_losses(end);
        let (before, _) = simulate_losses(start);
        Self {
            before,
            after,
            unknown,
            stacks,
        }
    }

    fn is_last(&self, stack: &str) -> bool {
        self.stacks.last().is_some_and(|it| it.stack == stack)
    }

    /// Returns the notes on node failures that were not simulated, if `stack` is the last one.
    pub(super) fn unknown_of(&self, stack: &str) -> &[String] {
        if self.is_last(stack) {
            &self.unknown
        } else {
            &[]
        }
    }

    /// Reduces `losses` to the tasks that the plan of `stack` reports, which are its own. The last
    /// stack also reports tasks from outside of the plan, if they fitted on another node before the
    /// deployment.
    pub(super) fn reported_by(&self, store: &Store, losses: &[Loss], stack: &str) -> Vec<Loss> {
        losses
            .iter()
            .map(|loss| {
                let unplaced = loss.unplaced.iter().filter(|task| {
                    is_in_stack(store, task, stack)
                        || self.is_last(stack) && self.is_side_effect(store, &loss.node, task)
                });
                Loss {
                    node: loss.node.clone(),
                    unplaced: unplaced.cloned().collect(),
                    ..*loss
                }
            })
            .collect()
    }

    /// Whether a task is from outside of the plan, and survived the loss of `node` before the
    /// deployment.
    fn is_side_effect(&self, store: &Store, node: &str, task: &Unplaced) -> bool {
        let was_unplaced = self
            .before
            .iter()
            .filter(|loss| loss.node == node)
            .flat_map(|loss| &loss.unplaced)
            .any(|old| old.task == task.task);
        !was_unplaced
            && !self
                .stacks
                .iter()
                .any(|it| is_in_stack(store, task, &it.stack))
    }
}

fn is_in_stack(store: &Store, task: &Unplaced, stack: &str) -> bool {
    store
        .service_by_name(task.service())
        .is_some_and(|service| belongs(&service.spec.annotations.labels, stack))
}

/// The unreserved CPU and memory of all nodes that take tasks.
fn free_cpu_and_memory(store: &Store) -> (i64, i64) {
    let takes_tasks = |node: &&Arc<Node>| {
        node.spec.availability == Availability::Active && node.status.state == NodeState::Ready
    };

    let mut cpu_nano: i64 = 0;
    let mut memory_bytes: i64 = 0;
    for node in store.nodes().filter(takes_tasks) {
        let capacity = NodeCapacity::of(store, node);
        cpu_nano = cpu_nano.saturating_add(capacity.cpu_free_nano());
        memory_bytes = memory_bytes.saturating_add(capacity.memory_free_bytes());
    }
    (cpu_nano, memory_bytes)
}
