//! Arranges the scheduler's orders for a search, which tries each that can change a placement.
//!
//! Only ties among nodes that can take a task are decided, and equal nodes or tasks stand for each
//! other.

use std::sync::Arc;

use super::decisions::{DecisionKind, SchedulingDecision};
use super::filters::Pipeline;
use super::order::OrderKey;
use super::placement::{Keys, PlacementState, spreads_of};
use super::tree::{DecisionTree, SpreadBranch, SpreadPreference};
use super::view::{NodeInfo, SchedulerView, host_ports};
use crate::base::collections::{FlatMap, StableSort as _};
use crate::base::ids::{IdTexts, NodeId, TaskId};
use crate::base::time::SimTime;
use crate::state::chance::{Alike, ArrangeAs, ChoiceKind, ChoiceSubject, Chooser, Explorer};
use crate::state::facts::{digest, digest_all};
use crate::state::model::{ResourceAmounts, Task};
use crate::state::store::Store;

/// Whether any node can take a task.
fn has_node(view: &mut SchedulerView, ids: &IdTexts, task: &Task) -> bool {
    let pipeline = Pipeline::new(task);
    let nodes = view.order().to_vec();
    nodes
        .into_iter()
        .filter_map(|node| view.node(node))
        .any(|info| pipeline.first_failure(view, info, ids).is_none())
}

/// Lets the search order the items that have a kind, and puts the others after them. Items of one
/// kind stand for each other.
fn arrange_some<T>(
    explorer: &mut Explorer,
    items: &mut Vec<T>,
    mut kind_of: impl FnMut(&Explorer, &T) -> Option<u64>,
) {
    let mut with_kind = Vec::new();
    let mut others = Vec::new();
    for item in items.drain(..) {
        match kind_of(explorer, &item) {
            Some(kind) => with_kind.push((Alike::of(kind), item)),
            None => others.push(item),
        }
    }

    explorer.arrange(&mut with_kind, usize::MAX, ArrangeAs::Order);
    items.extend(with_kind.into_iter().map(|(_, item)| item).chain(others));
}

impl<O> PlacementState<'_, O> {
    /// Arranges the groups of a round. A group that fits nowhere takes nothing from the others, so
    /// its place does not matter.
    #[inline(never)]
    pub(super) fn arrange_groups(
        &mut self,
        groups: &mut [Vec<Arc<Task>>],
        name: &dyn Fn(&Store, &Vec<Arc<Task>>) -> String,
    ) {
        if groups.len() <= 1 {
            return;
        }
        let Some(explorer) = self.chooser.chance.explorer() else {
            return;
        };

        let mut order: Vec<usize> = (0..groups.len()).collect();
        arrange_some(explorer, &mut order, |_, &index| {
            let first = &groups[index][0];
            has_node(self.view, self.ids, first).then(|| digest(first.id))
        });
        self.chooser.impose(
            ChoiceKind::ServiceOrder,
            ChoiceSubject::Swarm,
            groups,
            order,
            name,
        );
    }

    /// Arranges the waiting tasks that fit on some node.
    #[inline(never)]
    pub(super) fn arrange_tasks(&mut self, tasks: &mut Vec<Arc<Task>>) {
        if tasks.len() <= 1 {
            return;
        }
        let store = self.chooser.store;
        let Some(explorer) = self.chooser.chance.explorer() else {
            return;
        };

        // Tasks of one service are equal for all filters.
        let mut fits_by_service = FlatMap::new();
        arrange_some(explorer, tasks, |explorer, task| {
            let fits = *fits_by_service
                .entry(task.service_id)
                .or_insert_with(|| has_node(self.view, self.ids, task));
            fits.then(|| explorer.waiting_kind(store, task))
        });
    }

    /// Arranges the nodes for a group of equal tasks, or for any tasks if `members` is empty. The
    /// nodes that cannot run the group's tasks come last.
    #[inline(never)]
    pub(super) fn arrange_nodes(&mut self, ranked: &mut Vec<NodeId>, members: &[Arc<Task>]) {
        let store = self.chooser.store;
        let now = self.now;
        let Some(explorer) = self.chooser.chance.explorer() else {
            return;
        };
        let Some(task) = members.first() else {
            arrange_some(explorer, ranked, |explorer, &node| {
                Some(explorer.node_kind(store, node, now))
            });
            return;
        };

        let group = ExploredGroup {
            store,
            now,
            task,
            task_count: members.len(),
            spreads: spreads_of(task),
            keys: Keys::new(self.view, task, now),
        };
        let leaves = group.take_candidates(self.view, self.ids, ranked);

        let mut arranged = Vec::new();
        for leaf in leaves.into_values() {
            group.arrange_leaf(explorer, leaf, &mut arranged);
        }
        ranked.splice(..0, arranged);
    }

    /// Tells the search what the orders of a round have come to.
    #[inline(never)]
    pub(super) fn note_decisions(&mut self, decisions: &[SchedulingDecision]) {
        let store = self.chooser.store;
        let Some(explorer) = self.chooser.chance.explorer() else {
            return;
        };
        if !explorer.tape.is_pending() {
            return;
        }

        let placed = decisions.iter().filter_map(|decision| match decision.kind {
            DecisionKind::Assigned { node, .. } => {
                Some((explorer.waiting_kind(store, &decision.task), node))
            }
            DecisionKind::Failed { .. } | DecisionKind::ShutDown => None,
        });
        let effect = digest_all(placed);
        explorer.tape.note_effect(|| effect);
    }
}

/// A group of equal tasks, for which a search arranges the nodes.
struct ExploredGroup<'g> {
    store: &'g Store,
    now: SimTime,
    /// The first task, which stands for all.
    task: &'g Task,
    task_count: usize,
    spreads: Vec<SpreadPreference>,
    keys: Keys,
}

/// A node that can run the tasks of a group.
#[derive(Clone, Copy)]
struct LeafCandidate {
    /// The sort key without a rank, so that equally good nodes have equal keys.
    key: OrderKey,
    node: NodeId,
}

impl ExploredGroup<'_> {
    /// Takes the nodes that pass the filters out of `nodes`, and returns them by the label values
    /// of their leaf in the spread tree.
    fn take_candidates<'v>(
        &self,
        view: &'v SchedulerView,
        ids: &IdTexts,
        nodes: &mut Vec<NodeId>,
    ) -> FlatMap<Vec<&'v str>, Vec<LeafCandidate>> {
        let pipeline = Pipeline::new(self.task);
        let mut leaves: FlatMap<Vec<&str>, Vec<LeafCandidate>> = FlatMap::new();
        nodes.retain(|&node| {
            let Some(info) = view.node(node) else {
                return true;
            };
            if pipeline.first_failure(view, info, ids).is_some() {
                return true;
            }

            let leaf = self.spreads.iter().map(|it| it.value(&info.node)).collect();
            let key = self.keys.key(view, node, 0);
            leaves
                .entry(leaf)
                .or_default()
                .push(LeafCandidate { key, node });
            false
        });
        leaves
    }

    /// Appends the nodes of a leaf to `arranged`, best first, and lets the search decide the ties.
    fn arrange_leaf(
        &self,
        explorer: &mut Explorer,
        mut leaf: Vec<LeafCandidate>,
        arranged: &mut Vec<NodeId>,
    ) {
        leaf.order_by_key(|candidate| candidate.key);

        // With spread preferences, the scheduler can return to a leaf for a later task and sort it
        // again. Nodes then tie that did not at first, so the whole order has to be decided.
        let may_be_revisited = !self.spreads.is_empty() && self.task_count > 1;
        if may_be_revisited {
            arranged.extend(self.arrange_tie(explorer, &leaf, leaf.len(), ArrangeAs::Order));
            return;
        }

        // If each task gets a node of its own, it only matters which nodes those are.
        let mode = if self.task_count <= emptiest_count(&leaf) {
            ArrangeAs::Set
        } else {
            ArrangeAs::Order
        };

        // Only the places that can still get a task are decided.
        let mut tasks_left = self.task_count;
        for tie in leaf.chunk_by(|a, b| a.key == b.key) {
            arranged.extend(self.arrange_tie(explorer, tie, tasks_left, mode));
            tasks_left = tasks_left.saturating_sub(tie.len());
        }
    }

    /// Returns the nodes of a tie, of which the search picks the first `place_count`.
    fn arrange_tie(
        &self,
        explorer: &mut Explorer,
        tie: &[LeafCandidate],
        place_count: usize,
        mode: ArrangeAs,
    ) -> impl Iterator<Item = NodeId> {
        let mut nodes = self.with_kinds(explorer, tie, place_count);
        // The task's service sets the priority with which the search tries other orders.
        explorer.decide_for(self.store, self.task, |explorer| {
            explorer.arrange(&mut nodes, place_count, mode);
        });
        nodes.into_iter().map(|(_, node)| node)
    }

    /// Pairs the nodes of a tie with their kinds. Where their order does not matter, all are of one
    /// kind, which leaves the search nothing to try.
    fn with_kinds(
        &self,
        explorer: &Explorer,
        tie: &[LeafCandidate],
        place_count: usize,
    ) -> Vec<(Alike, NodeId)> {
        let order_matters = place_count > 0 && tie.len() > 1;
        tie.iter()
            .map(|&LeafCandidate { node, .. }| {
                let kind = digest(order_matters.then(|| self.node_kind(explorer, node)));
                let group = node.0.into();
                (Alike { kind, group }, node)
            })
            .collect()
    }

    /// What exchangeable nodes have in common: their kind, and the recent failures of the service.
    fn node_kind(&self, explorer: &Explorer, node: NodeId) -> (u64, u32) {
        let kind = explorer.node_kind(self.store, node, self.now);
        (kind, self.keys.failures_on(node))
    }
}

/// How many nodes of a sorted leaf have as few failures and tasks of the service as the best one.
fn emptiest_count(leaf: &[LeafCandidate]) -> usize {
    let load = |key: OrderKey| (key.failures(), key.service_tasks());
    leaf.partition_point(|candidate| load(candidate.key) == load(leaf[0].key))
}

/// Arranges a pass over the branches of a spread tree, in which the first `remainder` get one task
/// more. `visits` has indices into `branches`.
#[inline(never)]
pub(super) fn arrange_branches(
    chooser: &mut Chooser<'_>,
    tree: &DecisionTree,
    branches: &[SpreadBranch],
    visits: &mut Vec<usize>,
    remainder: i64,
) {
    if remainder <= 0 {
        return;
    }
    let Some(explorer) = chooser.chance.explorer() else {
        return;
    };

    // The order only matters if the remainder is too small for all branches that have nodes.
    let has_nodes = |index: usize| !tree.vertices[branches[index].vertex].is_empty_leaf();
    let rival_count = visits.iter().filter(|&&index| has_nodes(index)).count();
    if usize::try_from(remainder).is_ok_and(|remainder| remainder < rival_count) {
        arrange_some(explorer, visits, |_, &index| {
            has_nodes(index).then_some(index as u64)
        });
    }
}

/// Arranges the tasks that have a node and wait for room on it. Their order only matters on a node
/// where not all of them may fit.
#[inline(never)]
pub(super) fn arrange_preassigned(
    chooser: &mut Chooser<'_>,
    view: &SchedulerView,
    order: &mut Vec<TaskId>,
) {
    let Some(explorer) = chooser.chance.explorer() else {
        return;
    };

    let mut by_node: FlatMap<Option<NodeId>, Vec<&Arc<Task>>> = FlatMap::new();
    for task in order.iter().filter_map(|&id| view.known_task(id)) {
        by_node.entry(task.node_id).or_default().push(task);
    }

    for (node, tasks) in by_node {
        if let Some(info) = node.and_then(|id| view.node(id))
            && let Some(mut rivals) = rivals_on(info, tasks)
        {
            arrange_some(explorer, &mut rivals, |_, task| Some(task.0.into()));
            explorer.tape.note_effect(|| digest(&rivals));
            order.retain(|task| !rivals.contains(task));
            order.append(&mut rivals);
        }
    }
}

/// The tasks that compete for the resources or the host ports of a node. None if there are enough
/// resources and no two tasks want the same port.
fn rivals_on(info: &NodeInfo, mut tasks: Vec<&Arc<Task>>) -> Option<Vec<TaskId>> {
    let reservations = tasks.iter().map(|task| &task.spec.resources.reservations);
    let lacks_resources = !ResourceAmounts::fit(
        reservations,
        info.available_cpu_nano,
        info.available_memory_bytes,
    );
    tasks.retain(|task| {
        let competes = lacks_resources && !task.spec.resources.reservations.is_empty();
        competes || host_ports(task).next().is_some()
    });

    let ports: Vec<_> = tasks.iter().flat_map(|task| host_ports(task)).collect();
    let is_repeated_port = |index: usize| ports[..index].contains(&ports[index]);
    let has_conflict = lacks_resources || (1..ports.len()).any(is_repeated_port);
    has_conflict.then(|| tasks.iter().map(|task| task.id).collect())
}
