//! Breaks ties so that tasks get the nodes that a list of choices, or a recording, wishes for them.
//!
//! Among equal nodes, those that are to get more tasks of the group come first. Branches that are
//! to get more than their even share are visited first. Each node gets its own task. Everything
//! else is decided as usual, so the scheduler never makes an invalid choice.

use std::cmp::Reverse;
use std::sync::Arc;

use super::tree::DecisionTree;
use super::view::SchedulerView;
use crate::base::collections::{FlatMap, StableSort as _};
use crate::base::ids::{NodeId, TaskId};
use crate::state::chance::Chance;
use crate::state::model::{NodeState, Task};

/// The placement that is wished for a group.
#[derive(Clone, Debug)]
pub(super) struct Wishes {
    nodes: FlatMap<TaskId, NodeId>,
    /// The number of tasks that each node is to get.
    counts: FlatMap<NodeId, i64>,
    /// The number of tasks that the nodes of each leaf are to get.
    by_leaf: FlatMap<usize, i64>,
}

impl Wishes {
    /// Looks up the wished node of each task in a group. Returns `None` if no task has a wish for
    /// one of the ready `nodes`.
    pub(super) fn new(
        chance: &Chance,
        view: &SchedulerView,
        nodes: &[NodeId],
        members: &[Arc<Task>],
    ) -> Option<Self> {
        if !chance.has_wishes() {
            return None;
        }

        let by_hostname: FlatMap<&str, NodeId> = nodes
            .iter()
            .filter_map(|&node| view.node(node))
            // A machine that rejoined has two nodes with the same name; only one is ready.
            .filter(|info| info.node.status.state == NodeState::Ready)
            .map(|info| (info.node.hostname(), info.node.id))
            .collect();

        let mut node_by_task = FlatMap::new();
        let mut counts: FlatMap<NodeId, i64> = FlatMap::new();
        for member in members {
            let hostname = chance.wished_node(member.id);
            if let Some(&node) = hostname.and_then(|name| by_hostname.get(name)) {
                node_by_task.insert(member.id, node);
                *counts.entry(node).or_default() += 1;
            }
        }
        if node_by_task.is_empty() {
            return None;
        }

        Some(Self {
            nodes: node_by_task,
            counts,
            // `note_leaf` fills this in while the tree is built.
            by_leaf: FlatMap::new(),
        })
    }

    /// Sorts nodes by the number of tasks that they are to get, highest first. One exception: if
    /// candidates with more tasks follow, the scheduler fills up the last of several equal nodes
    /// until it matches them, so the node that is to get the most has to be the last. `place`
    /// returns the leaf of a candidate and its number of tasks of the service, or none if it fails
    /// a filter.
    pub(super) fn rank<L: Ord>(
        &self,
        nodes: &mut [NodeId],
        place: impl Fn(NodeId) -> Option<(L, u32)>,
    ) {
        let mut equals: FlatMap<(L, u32), Vec<NodeId>> = FlatMap::new();
        for &node in &*nodes {
            if let Some(place) = place(node) {
                equals.entry(place).or_default().push(node);
            }
        }

        let mut last = Vec::new();
        let mut ties = equals.iter().peekable();
        while let Some(((leaf, _), tie)) = ties.next() {
            let fuller_nodes_follow = ties
                .peek()
                .is_some_and(|((next_leaf, _), _)| next_leaf == leaf);
            if fuller_nodes_follow && let Some(node) = self.node_to_fill_up(tie) {
                last.push(node);
            }
        }

        nodes.order_by_key(|&node| (last.contains(&node), Reverse(self.count_of(node))));
    }

    /// The node of a tie that is to get more tasks than each other one, if all are to get some.
    fn node_to_fill_up(&self, tie: &[NodeId]) -> Option<NodeId> {
        // Each of the equal nodes gets one task before the last one is filled up.
        if !tie.iter().all(|&node| self.count_of(node) > 0) {
            return None;
        }

        let most = tie.iter().map(|&node| self.count_of(node)).max()?;
        let mut with_most = tie.iter().filter(|&&node| self.count_of(node) == most);
        let first = *with_most.next()?;
        with_most.next().is_none().then_some(first)
    }

    fn count_of(&self, node: NodeId) -> i64 {
        self.counts.get(&node).copied().unwrap_or(0)
    }

    /// Notes which leaf of the tree a node belongs to.
    pub(super) fn note_leaf(&mut self, node: NodeId, leaf: usize) {
        if let Some(count) = self.counts.get(&node) {
            *self.by_leaf.entry(leaf).or_default() += count;
        }
    }

    /// Notes that a task was placed in a leaf.
    pub(super) fn note_placed(&mut self, leaf: usize) {
        if let Some(count) = self.by_leaf.get_mut(&leaf) {
            *count -= 1;
        }
    }

    /// How many tasks the nodes below a vertex should still get.
    pub(super) fn below(&self, tree: &DecisionTree, vertex: usize) -> i64 {
        let branches = tree.vertices[vertex].branches.values();
        let in_branches: i64 = branches.map(|&branch| self.below(tree, branch)).sum();
        let in_leaf = self.by_leaf.get(&vertex).copied().unwrap_or(0);
        in_leaf + in_branches
    }

    /// Moves the task that this node is to get to the front of the remaining ones. If there is
    /// none, moves one that no node is to get.
    pub(super) fn bring_forward(&self, node: NodeId, members: &mut [Arc<Task>]) {
        let first_with = |wish: Option<&NodeId>| {
            members
                .iter()
                .position(|member| self.nodes.get(&member.id) == wish)
        };
        if let Some(index) = first_with(Some(&node)).or_else(|| first_with(None)) {
            members[..=index].rotate_right(1);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_of_equals_is_filled_up_to_those_that_follow() {
        // Each node's current and recorded number of tasks; none if it fails a filter.
        let cases = [
            (&[(Some(0), 1), (Some(0), 2)][..], [1, 0].to_vec()),
            (&[(Some(0), 2), (Some(0), 1), (Some(2), 0)], vec![1, 2, 0]),
            (&[(Some(0), 1), (Some(0), 2), (None, 0)], vec![1, 0, 2]),
            // A single task goes to the first node.
            (&[(Some(0), 0), (Some(0), 1), (Some(1), 0)], vec![1, 0, 2]),
        ];
        for (nodes, expected) in cases {
            let ids = || (0..nodes.len()).map(NodeId::from_index);
            let ties = Wishes {
                nodes: FlatMap::new(),
                counts: ids().zip(nodes.iter().map(|(_, gets)| *gets)).collect(),
                by_leaf: FlatMap::new(),
            };
            let mut ranked: Vec<NodeId> = ids().collect();
            ties.rank(&mut ranked, |node| Some(((), nodes[node.index()].0?)));
            let ranked: Vec<usize> = ranked.into_iter().map(NodeId::index).collect();
            assert_eq!(ranked, expected, "{nodes:?}");
        }
    }
}
