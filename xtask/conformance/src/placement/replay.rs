//! Plays the recorded runs step by step: can the model do what the real scheduler did?
//!
//! Each step starts from the recorded state before it. Ties are broken by name first, then with
//! many seeds, until the outcome equals the recorded one, except for a permutation of tied nodes.
//! Then the tasks are moved accordingly. So the next step starts from the recorded state as well,
//! and earlier choices can neither hide a difference nor cause one.

use std::collections::BTreeMap;

use swarmlab_core::internal::ids::{NodeId, TaskId};

use super::cluster::Cluster;
use super::guided::{self, Order};
use super::interference::{self, Sign};
use super::ties;
use super::vector::{Outcome, Run, Vector};
use crate::Difference;

/// The number of seeds that are tried before the recorded outcome counts as unreachable.
const SEEDS: u64 = 200;

/// Outcomes by service name.
pub(super) type Outcomes = BTreeMap<String, Outcome>;

/// A recorded run that the model cannot reproduce.
pub(super) struct UnreproducedRun {
    pub(super) difference: Difference,
    /// The sign that a filter answered for another task, if there is one.
    pub(super) sign: Option<Sign>,
    /// How often this run was recorded.
    pub(super) times: u32,
}

/// The recorded runs that the model cannot reproduce.
pub(super) fn unreproduced_runs(vector: &Vector, start: &Cluster) -> Vec<UnreproducedRun> {
    vector
        .runs
        .iter()
        .zip(1..)
        .filter_map(|(run, number)| replay(vector, run, number, start).err())
        .collect()
}

/// Plays the recorded run with this number, up to the first step whose outcome is out of reach.
fn replay(
    vector: &Vector,
    run: &Run,
    number: usize,
    start: &Cluster,
) -> Result<(), UnreproducedRun> {
    if run.after.len() != vector.steps.len() {
        return Err(UnreproducedRun {
            difference: Difference {
                what: format!("run {number}: steps"),
                expected: vector.steps.len().to_string(),
                actual: run.after.len().to_string(),
            },
            sign: None,
            times: run.times,
        });
    }

    let mut cluster = start.clone();
    let mut recorded = start.outcomes();
    for (index, (step, changed)) in vector.steps.iter().zip(&run.after).enumerate() {
        cluster.apply(step);
        // A recording lists only the services that changed, and a step may have added nodes.
        recorded.extend(changed.clone());
        for outcome in recorded.values_mut() {
            *outcome = std::mem::take(outcome).padded(cluster.node_names.len());
        }

        cluster = reach(&cluster, &recorded).map_err(|by_name| UnreproducedRun {
            difference: Difference {
                what: format!("run {number}: after step {} ({step:?})", index + 1),
                expected: format!("{recorded:?}"),
                actual: format!("{by_name:?}"),
            },
            sign: interference::sign(&cluster, &recorded, &by_name),
            times: run.times,
        })?;
    }
    Ok(())
}

/// Tries ways to break the scheduler's ties, until the outcome is the recorded one but for an
/// exchange of tied nodes. Returns the cluster after that exchange. The error is the outcome with
/// ties broken by name.
fn reach(applied: &Cluster, recorded: &Outcomes) -> Result<Cluster, Outcomes> {
    let classes = ties::classes(applied);
    reach_by_seeds(applied, recorded, &classes)
        .or_else(|by_name| reach_by_branch_order(applied, recorded, &classes).ok_or(by_name))
}

/// Breaks ties by name, and then with each seed. The error is the outcome with ties broken by name.
fn reach_by_seeds(
    applied: &Cluster,
    recorded: &Outcomes,
    classes: &[Vec<usize>],
) -> Result<Cluster, Outcomes> {
    let mut by_name = None;
    for seed in std::iter::once(None).chain((1..=SEEDS).map(Some)) {
        let mut tried = applied.clone();
        tried.decide_ties(seed);
        tried.run_until_idle();
        let outcomes = tried.outcomes();
        if let Some(exchange) = find_exchange(classes, recorded, &outcomes) {
            tried.decide_ties(None);
            tried.exchange(applied, &exchange);
            return Ok(tried);
        }
        by_name.get_or_insert(outcomes);
    }
    Err(by_name.unwrap_or_default())
}

/// Visits the branches in the orders that the recorded outcome suggests.
fn reach_by_branch_order(
    applied: &Cluster,
    recorded: &Outcomes,
    classes: &[Vec<usize>],
) -> Option<Cluster> {
    for order in [Order::Total, Order::Gain] {
        let Some(mut tried) = guided::relabelled(applied, recorded, order) else {
            continue;
        };
        tried.run_until_idle();
        if let Some(exchange) = find_exchange(classes, recorded, &tried.outcomes()) {
            guided::restore(&mut tried, applied);
            tried.exchange(applied, &exchange);
            return Some(tried);
        }
    }
    None
}

/// Whether the tasks that got no node are as recorded for each service: how many are pending,
/// their errors, and how many were shut down.
pub(super) fn have_same_unassigned(recorded: &Outcomes, outcomes: &Outcomes) -> bool {
    recorded.iter().all(|(service, expected)| {
        outcomes.get(service).is_some_and(|actual| {
            actual.un == expected.un
                && actual.errs == expected.errs
                && actual.shutdown == expected.shutdown
        })
    })
}

/// The number of tasks of each service on the node with this index.
fn counts_on(outcomes: &Outcomes, node: usize) -> Vec<u32> {
    outcomes.values().map(|outcome| outcome.on[node]).collect()
}

/// Maps nodes to the nodes that their new tasks have to move to, so that the outcome is the
/// recorded one. `None` if no permutation of tied nodes achieves that. Nodes that keep their tasks
/// are left out.
fn find_exchange(
    classes: &[Vec<usize>],
    recorded: &Outcomes,
    outcomes: &Outcomes,
) -> Option<BTreeMap<NodeId, NodeId>> {
    if recorded.len() != outcomes.len() || !have_same_unassigned(recorded, outcomes) {
        return None;
    }

    let mut exchange = BTreeMap::new();
    for class in classes {
        // Nodes with the recorded outcome keep their tasks; the others exchange theirs.
        let differs = |node: &usize| counts_on(recorded, *node) != counts_on(outcomes, *node);
        let mut givers: Vec<usize> = class.iter().copied().filter(differs).collect();
        for taker in givers.clone() {
            let wanted = counts_on(recorded, taker);
            let position = givers
                .iter()
                .position(|&giver| counts_on(outcomes, giver) == wanted)?;
            let giver = givers.swap_remove(position);
            exchange.insert(NodeId::from_index(giver), NodeId::from_index(taker));
        }
    }
    Some(exchange)
}

impl Cluster {
    /// Moves the tasks that were placed since `before` from each key of `exchange` to its value,
    /// and lets the scheduler take note of that.
    fn exchange(&mut self, before: &Self, exchange: &BTreeMap<NodeId, NodeId>) {
        if exchange.is_empty() {
            return;
        }

        let was_unassigned = |id: TaskId| {
            let task = before.swarm.kernel.store.task(id);
            task.is_none_or(|task| task.node_id.is_none())
        };
        let store = &self.swarm.kernel.store;
        let moves: Vec<_> = store
            .tasks()
            .filter_map(|task| {
                let node = *exchange.get(&task.node_id?)?;
                was_unassigned(task.id).then(|| (task.id, node))
            })
            .collect();

        // The scheduler assumes that a task never changes its node, so replace the task by a new
        // one.
        self.swarm.write(|tx| {
            for (id, node) in moves {
                let Some(task) = tx.store().task(id) else {
                    continue;
                };
                let mut moved = (**task).clone();
                moved.node_id = Some(node);
                tx.delete_task(id);
                tx.create_task(moved);
            }
        });
        self.run_until_idle();
    }
}
