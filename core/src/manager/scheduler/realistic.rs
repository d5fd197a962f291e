//! Orders nodes and branches with the odds of a real swarm, for `ties: realistic`.
//!
//! Upstream: `manager/scheduler/{nodeset,nodeheap,decision_tree}.go`. The scheduler iterates over
//! one map of nodes for as long as its manager leads, and keeps the best nodes in a heap that is
//! not stable. The effect of both is expressed as an order of the nodes, so a list of choices
//! repeats it under any rule for ties.

use std::sync::Arc;

use super::filters::Pipeline;
use super::order::OrderKey;
use super::placement::{Keys, spreads_of};
use super::tree::DecisionTree;
use super::view::SchedulerView;
use crate::base::collections::{FlatMap, StableSort as _, order_hot};
use crate::base::go_map::GoMap;
use crate::base::ids::{IdTexts, NodeId};
use crate::base::rng::Stream;
use crate::base::time::SimTime;
use crate::state::chance::JoinOrder;
use crate::state::context::Context;
use crate::state::model::Task;

/// Builds the map of nodes for a scheduler that starts now. Returns `None` unless ties are
/// realistic.
pub(super) fn node_map(context: &mut Context) -> Option<GoMap> {
    let join_order = context.chance.realistic?;
    let mut nodes: Vec<NodeId> = context.store.nodes().map(|it| it.id).collect();
    let stream = &mut context.streams.ties;
    // A new leader reads the nodes from the store. The leader at the start of a run has seen them
    // join.
    if context.now > SimTime::ZERO {
        nodes.order_by_key(|&node| context.ids.text(node));
    } else if join_order == JoinOrder::Unknown {
        stream.shuffle(&mut nodes);
    }
    Some(GoMap::new(nodes.into_iter().map(NodeId::index), stream))
}

/// Draws the order in which equally good nodes get the tasks of a group, as indices into `listed`.
pub(super) fn node_order(
    (map, stream): (&GoMap, &mut Stream),
    (view, ids, now): (&SchedulerView, &IdTexts, SimTime),
    members: &[Arc<Task>],
    listed: &[NodeId],
    order: &mut [usize],
) {
    let walk: Vec<NodeId> = map
        .range(stream)
        .into_iter()
        .map(NodeId::from_index)
        .collect();
    let mut ranks = vec![0; walk.iter().map(|it| it.index() + 1).max().unwrap_or(0)];
    for (rank, node) in walk.iter().enumerate() {
        ranks[node.index()] = rank;
    }
    if let [task, _, ..] = members {
        let (pipeline, spreads) = (Pipeline::new(task), spreads_of(task));
        let (keys, mut tree) = (Keys::new(view, task, now), DecisionTree::new());
        let mut leaves: FlatMap<usize, Vec<OrderKey>> = FlatMap::new();
        for (rank, &node) in walk.iter().enumerate() {
            if let Some(info) = view.node(node)
                && pipeline.first_failure(view, info, ids).is_none()
            {
                let leaf = tree.descend(&info.node, &spreads, 0);
                leaves
                    .entry(leaf)
                    .or_default()
                    .push(keys.key(view, node, rank));
            }
        }
        // Only the candidates of one leaf trade places, so the branches are still met in the order
        // of the map.
        for offered in leaves.values() {
            for (place, key) in offered.iter().zip(through_heap(offered, members.len())) {
                ranks[walk[key.rank() as usize].index()] = place.rank() as usize;
            }
        }
    }
    let rank = |index: usize| ranks.get(listed[index].index()).copied();
    let mut ranked: Vec<_> = order.iter().map(|&it| (rank(it), it)).collect();
    order_hot(&mut ranked);
    for (place, (_, index)) in order.iter_mut().zip(ranked) {
        *place = index;
    }
}

/// Draws the order of a pass over some branches, as indices into `visits`, which are indices into
/// `branches`.
pub(super) fn branch_order(
    stream: &mut Stream,
    branches: &[(Box<str>, usize)],
    visits: &[usize],
    order: &mut [usize],
) {
    // Vertices are numbered as they are created, which is when upstream inserts them into the map
    // of their parent.
    let mut inserted: Vec<usize> = (0..branches.len()).collect();
    inserted.order_by_key(|&branch| branches[branch].1);
    let mut ranks = vec![0; branches.len()];
    for (rank, branch) in GoMap::new(inserted, stream)
        .range(stream)
        .into_iter()
        .enumerate()
    {
        ranks[branch] = rank;
    }
    order.order_by_key(|&index| ranks[visits[index]]);
}

/// Returns the best `limit` nodes in the order in which Go's `container/heap` leaves them, followed
/// by the others.
fn through_heap(offered: &[OrderKey], limit: usize) -> Vec<OrderKey> {
    let mut all = offered.to_vec();
    let (heap, others) = all.split_at_mut(limit.min(offered.len()));
    for mut at in 1..heap.len() {
        while at > 0 && heap[(at - 1) / 2].is_better_than(heap[at]) {
            heap.swap(at, (at - 1) / 2);
            at = (at - 1) / 2;
        }
    }
    for other in others {
        if let Some(worst) = heap.first_mut().filter(|it| other.is_better_than(**it)) {
            std::mem::swap(worst, other);
            sift_down(heap);
        }
    }
    for last in (1..heap.len()).rev() {
        heap.swap(0, last);
        sift_down(&mut heap[..last]);
    }
    all
}

/// Moves the root down until the worst node is on top again.
fn sift_down(heap: &mut [OrderKey]) {
    let mut at = 0;
    while let Some(&left) = heap.get(2 * at + 1) {
        let is_right_worse = heap
            .get(2 * at + 2)
            .is_some_and(|&it| left.is_better_than(it));
        let child = 2 * at + 1 + usize::from(is_right_worse);
        if !heap[at].is_better_than(heap[child]) {
            return;
        }
        heap.swap(at, child);
        at = child;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ranks(task_counts: &[u32], limit: usize) -> Vec<u32> {
        let keys = task_counts
            .iter()
            .zip(0..)
            .map(|(&count, rank)| OrderKey::new(0, 0, count, rank));
        let sorted = through_heap(&keys.collect::<Vec<_>>(), limit);
        sorted.into_iter().map(OrderKey::rank).collect()
    }

    #[test]
    fn the_first_of_equal_nodes_is_used_last_and_dropped_first() {
        assert_eq!(ranks(&[0, 0, 0], 4), [1, 2, 0]);
        assert_eq!(ranks(&[0, 0, 0], 2), [1, 0, 2]);
        assert_eq!(ranks(&[1, 1, 0], 2), [2, 1, 0]);
    }
}
