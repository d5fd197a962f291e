//! Visits the branches in the order that a recorded outcome suggests.
//!
//! With several spread levels, the branches can be visited in so many orders that trying seeds does
//! not find the recorded one. The scheduler visits branches in the order of their label values,
//! which have no other effect. So the labels are rewritten for one attempt: the branch that ends
//! with the most tasks comes first.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;

use swarmlab_core::model::Node;

use super::cluster::Cluster;
use super::replay::Outcomes;
use super::summary::{Level, branch_value, effective_levels};
use super::ties;
use super::vector::Outcome;

/// The weight of each branch, by the label values that lead to it.
type BranchWeights<'n> = BTreeMap<Vec<&'n str>, i64>;

/// What the branches are sorted by.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Order {
    /// The number of tasks that a branch ends with.
    Total,
    /// The number of tasks that a branch gains.
    Gain,
}

/// A copy of `applied`, the cluster before the scheduler reacts to a step, whose labels make the
/// heaviest branch come first. `None` unless exactly one group of tasks can be placed, and it is
/// spread over labels that no constraint reads.
pub(super) fn relabelled(applied: &Cluster, recorded: &Outcomes, order: Order) -> Option<Cluster> {
    let context = &applied.swarm.kernel;
    let groups = ties::placeable(context, applied.swarm.leader.scheduler.as_ref()?);
    let [group] = groups.as_slice() else {
        return None;
    };

    let placement = &group.sample.spec.placement;
    let levels = effective_levels(&placement.preferences);
    if levels.is_empty() || constrains_any_level(&placement.constraints, &levels) {
        return None;
    }

    let service = context.store.service(group.sample.service_id?)?;
    let outcomes = applied.outcomes();
    let before = outcomes.get(service.name())?;
    let after = recorded.get(service.name())?;
    let weights = branch_weights(applied, &levels, before, after, order);

    let mut cluster = applied.clone();
    cluster.swarm.write(|tx| {
        for node in context.store.nodes() {
            let ranked = with_ranks_as_labels(node, &levels, &weights);
            tx.update_node(node.id, |old| *old = ranked);
        }
    });
    Some(cluster)
}

/// Weighs the branches by the tasks that a service has on their nodes `before` and `after` a step.
fn branch_weights<'c>(
    cluster: &'c Cluster,
    levels: &[Level<'_>],
    before: &Outcome,
    after: &Outcome,
    order: Order,
) -> BranchWeights<'c> {
    let mut weights = BranchWeights::new();
    for node in cluster.swarm.kernel.store.nodes() {
        let tasks_before = i64::from(before.on[node.id.index()]);
        let tasks_after = i64::from(after.on[node.id.index()]);
        let weight = match order {
            Order::Total => tasks_after,
            Order::Gain => tasks_after - tasks_before,
        };

        // A node counts for its branch at every level.
        for depth in 1..=levels.len() {
            *weights.entry(path(&levels[..depth], node)).or_default() += weight;
        }
    }
    weights
}

/// Whether a constraint mentions the label of a level. Rewriting that label could change which
/// nodes are eligible.
fn constrains_any_level(constraints: &[String], levels: &[Level<'_>]) -> bool {
    levels
        .iter()
        .any(|level| constraints.iter().any(|text| text.contains(level.label())))
}

/// Copies a node, with the rank of its branch as the value of each level's label.
fn with_ranks_as_labels(node: &Node, levels: &[Level<'_>], weights: &BranchWeights<'_>) -> Node {
    let mut ranked = node.clone();
    for depth in (1..=levels.len()).rev() {
        let rank = rank(weights, &path(&levels[..depth], node));
        set_label(&mut ranked, levels[depth - 1], format!("{rank:04}"));
    }
    ranked
}

/// Restores the original labels of the nodes.
pub(super) fn restore(cluster: &mut Cluster, applied: &Cluster) {
    cluster.swarm.write(|tx| {
        for node in applied.swarm.kernel.store.nodes() {
            tx.update_node(node.id, |new| *new = (**node).clone());
        }
    });
    cluster.run_until_idle();
}

fn path<'n>(levels: &[Level<'_>], node: &'n Node) -> Vec<&'n str> {
    levels
        .iter()
        .map(|&level| branch_value(level, node))
        .collect()
}

/// The position of a branch among its siblings, in descending order of weight.
fn rank(weights: &BranchWeights<'_>, path: &[&str]) -> usize {
    let parent = &path[..path.len() - 1];
    let weight = weights.get(path).copied().unwrap_or(0);
    let sort_key = (Reverse(weight), path.last());
    weights
        .iter()
        .filter(|(other, _)| other.len() == path.len() && other.starts_with(parent))
        .filter(|(sibling, weight)| (Reverse(**weight), sibling.last()) < sort_key)
        .count()
}

fn set_label(node: &mut Node, level: Level<'_>, value: String) {
    let labels = match level {
        Level::Node(_) => &mut node.spec.annotations.labels,
        Level::Engine(_) => {
            let description = node.description.get_or_insert_default();
            let engine = &mut Arc::make_mut(description).engine;
            &mut engine.get_or_insert_default().labels
        }
    };
    labels.insert(level.label().to_owned(), value);
}
