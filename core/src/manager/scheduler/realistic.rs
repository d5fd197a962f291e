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
use super::tree::{DecisionTree, SpreadBranch};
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

/// What is needed to draw the order in which equally good nodes get the tasks of a group.
pub(super) struct NodeOrderDraw<'d> {
    pub(super) map: &'d GoMap,
    pub(super) view: &'d SchedulerView,
    pub(super) ids: &'d IdTexts,
    pub(super) now: SimTime,
    /// The tasks of the group.
    pub(super) members: &'d [Arc<Task>],
    /// The nodes to order.
    pub(super) listed: Vec<NodeId>,
}

impl NodeOrderDraw<'_> {
    /// Draws the order of the nodes, as indices into `listed`.
    pub(super) fn order(&self, stream: &mut Stream, order: &mut [usize]) {
        let map_order: Vec<NodeId> = self
            .map
            .range(stream)
            .into_iter()
            .map(NodeId::from_index)
            .collect();
        let ranks = self.ranks_by_node(&map_order);

        let rank = |index: usize| ranks.get(self.listed[index].index()).copied();
        let mut ranked: Vec<_> = order.iter().map(|&index| (rank(index), index)).collect();
        order_hot(&mut ranked);
        for (place, (_, index)) in order.iter_mut().zip(ranked) {
            *place = index;
        }
    }

    /// The rank of each node: its place in the iteration over the map, as changed by the heaps.
    fn ranks_by_node(&self, map_order: &[NodeId]) -> Vec<usize> {
        let length = map_order.iter().map(|it| it.index() + 1).max().unwrap_or(0);
        let mut ranks = vec![0; length];
        for (rank, node) in map_order.iter().enumerate() {
            ranks[node.index()] = rank;
        }

        // A heap for a single task keeps the first of the best nodes, so it changes nothing.
        let [task, _, ..] = self.members else {
            return ranks;
        };

        // Only the candidates of one leaf trade places, so the branches are still met in the order
        // of the map.
        for offered in self.candidates_by_leaf(task, map_order).values() {
            let heap_order = through_heap(offered, self.members.len());
            for (place, key) in offered.iter().zip(heap_order) {
                let node = map_order[key.rank() as usize];
                ranks[node.index()] = place.rank() as usize;
            }
        }
        ranks
    }

    /// The keys of the nodes that can run a task, in the order of the map, by leaf of its tree.
    fn candidates_by_leaf(
        &self,
        task: &Task,
        map_order: &[NodeId],
    ) -> FlatMap<usize, Vec<OrderKey>> {
        let pipeline = Pipeline::new(task);
        let spreads = spreads_of(task);
        let keys = Keys::new(self.view, task, self.now);

        let mut tree = DecisionTree::new();
        let mut leaves: FlatMap<usize, Vec<OrderKey>> = FlatMap::new();
        for (rank, &node) in map_order.iter().enumerate() {
            if let Some(info) = self.view.node(node)
                && pipeline.first_failure(self.view, info, self.ids).is_none()
            {
                let leaf = tree.descend(&info.node, &spreads, 0);
                let key = keys.key(self.view, node, rank);
                leaves.entry(leaf).or_default().push(key);
            }
        }
        leaves
    }
}

/// Draws the order of a pass over some branches, as indices into `visits`, which are indices into
/// `branches`.
pub(super) fn branch_order(
    stream: &mut Stream,
    branches: &[SpreadBranch],
    visits: &[usize],
    order: &mut [usize],
) {
    // Vertices are numbered as they are created, which is when upstream inserts them into the map
    // of their parent.
    let mut inserted: Vec<usize> = (0..branches.len()).collect();
    inserted.order_by_key(|&branch| branches[branch].vertex);
    let map_order = GoMap::new(inserted, stream).range(stream);

    let mut ranks = vec![0; branches.len()];
    for (rank, branch) in map_order.into_iter().enumerate() {
        ranks[branch] = rank;
    }
    order.order_by_key(|&index| ranks[visits[index]]);
}

/// Returns the best `limit` nodes in the order in which Go's `container/heap` leaves them, followed
/// by the others.
fn through_heap(offered: &[OrderKey], limit: usize) -> Vec<OrderKey> {
    let mut keys = offered.to_vec();
    let (heap, others) = keys.split_at_mut(limit.min(offered.len()));

    // The first nodes fill the heap, which has the worst on top.
    for last in 1..heap.len() {
        sift_up(heap, last);
    }

    // Each further node replaces the worst one if it is better.
    for other in others {
        if let Some(worst) = heap.first_mut()
            && other.is_better_than(*worst)
        {
            std::mem::swap(worst, other);
            sift_down(heap);
        }
    }

    // Popping all nodes leaves them sorted, best first.
    for last in (1..heap.len()).rev() {
        heap.swap(0, last);
        sift_down(&mut heap[..last]);
    }
    keys
}

/// Moves a node up for as long as it is worse than its parent.
fn sift_up(heap: &mut [OrderKey], mut child: usize) {
    while child > 0 {
        let parent = (child - 1) / 2;
        if !heap[parent].is_better_than(heap[child]) {
            return;
        }
        heap.swap(child, parent);
        child = parent;
    }
}

/// Moves the root down until the worst node is on top again.
fn sift_down(heap: &mut [OrderKey]) {
    let mut parent = 0;
    loop {
        let left = 2 * parent + 1;
        let right = left + 1;
        if left >= heap.len() {
            return;
        }

        let is_right_worse = right < heap.len() && heap[left].is_better_than(heap[right]);
        let worse_child = if is_right_worse { right } else { left };
        if !heap[parent].is_better_than(heap[worse_child]) {
            return;
        }
        heap.swap(parent, worse_child);
        parent = worse_child;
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
