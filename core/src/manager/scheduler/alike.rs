//! Arranges the scheduler's orders for a search, which tries each that can change a placement.
//!
//! Only ties among nodes that can take a task are decided, and equal nodes or tasks stand for each
//! other.

use std::sync::Arc;

use super::decisions::{DecisionKind, SchedulingDecision};
use super::filters::Pipeline;
use super::order::OrderKey;
use super::placement::{Keys, PlacementState, spreads_of};
use super::tree::{Candidates, DecisionTree};
use super::view::{SchedulerView, host_ports};
use crate::base::collections::{FlatMap, StableSort as _};
use crate::base::ids::{IdTexts, NodeId, TaskId};
use crate::state::chance::{Alike, ChoiceKind, ChoiceSubject, Chooser, Explorer};
use crate::state::facts::{digest, digest_all};
use crate::state::model::{ResourceAmounts, Task};
use crate::state::store::Store;

/// Whether any node can take a task.
fn has_node(view: &mut SchedulerView, ids: &IdTexts, task: &Task) -> bool {
    let (pipeline, nodes) = (Pipeline::new(task), view.order().to_vec());
    let mut known = nodes.into_iter().filter_map(|it| view.node(it));
    known.any(|it| pipeline.first_failure(view, it, ids).is_none())
}

/// Arranges the items that have a kind, and puts the others after them.
fn arrange_some<T>(
    explorer: &mut Explorer,
    items: &mut Vec<T>,
    mut kind: impl FnMut(&T) -> Option<u64>,
) {
    let (mut some, mut others) = (Vec::new(), Vec::new());
    for item in items.drain(..) {
        match kind(&item) {
            Some(kind) => some.push((Alike::of(kind), item)),
            None => others.push(item),
        }
    }
    explorer.arrange(&mut some, usize::MAX, false);
    items.extend(some.into_iter().map(|it| it.1).chain(others));
}

impl<O> PlacementState<'_, O> {
    /// The order of services, of which those that fit nowhere take nothing from the others.
    #[inline(never)]
    pub(super) fn arrange_groups(
        &mut self,
        groups: &mut [Vec<Arc<Task>>],
        name: &dyn Fn(&Store, &Vec<Arc<Task>>) -> String,
    ) {
        let Self {
            view, ids, chooser, ..
        } = self;
        if let Some(explorer) = chooser.chance.explorer().filter(|_| groups.len() > 1) {
            let mut order: Vec<usize> = (0..groups.len()).collect();
            arrange_some(explorer, &mut order, |&index| {
                let first = &groups[index][0];
                has_node(view, ids, first).then(|| digest(first.id))
            });
            chooser.impose(
                ChoiceKind::ServiceOrder,
                ChoiceSubject::Swarm,
                groups,
                order,
                name,
            );
        }
    }

    /// The order of waiting tasks.
    #[inline(never)]
    pub(super) fn arrange_tasks(&mut self, tasks: &mut Vec<Arc<Task>>) {
        let (
            Self {
                view, ids, chooser, ..
            },
            count,
        ) = (self, tasks.len());
        if let Some(explorer) = chooser.chance.explorer().filter(|_| count > 1) {
            // Tasks of one service are equal for all filters.
            let mut fits = FlatMap::new();
            let kinds = tasks.iter().map(|task| {
                let fits = *fits
                    .entry(task.service_id)
                    .or_insert_with(|| has_node(view, ids, task));
                fits.then(|| explorer.waiting_kind(chooser.store, task))
            });
            let mut kinds = kinds.collect::<Vec<_>>().into_iter();
            arrange_some(explorer, tasks, |_| kinds.next().flatten());
        }
    }

    /// The order of nodes for a group of equal tasks, or for any tasks.
    #[inline(never)]
    pub(super) fn arrange_nodes(&mut self, ranked: &mut Vec<NodeId>, members: &[Arc<Task>]) {
        let (store, view) = (self.chooser.store, &*self.view);
        let Some(explorer) = self.chooser.chance.explorer() else {
            return;
        };
        let Some(task) = members.first() else {
            let kinds: Vec<u64> = ranked
                .iter()
                .map(|&it| explorer.node_kind(store, it, self.now))
                .collect();
            let mut kinds = kinds.into_iter();
            return arrange_some(explorer, ranked, |_| kinds.next());
        };
        let (pipeline, spreads) = (Pipeline::new(task), spreads_of(task));
        let keys = Keys::new(view, task, self.now);
        let mut leaves: FlatMap<Vec<&str>, Vec<(OrderKey, NodeId)>> = FlatMap::new();
        ranked.retain(|&node| {
            let info = view.node(node);
            let info = info.filter(|it| pipeline.first_failure(view, it, self.ids).is_none());
            let Some(info) = info else { return true };
            let leaf = spreads.iter().map(|it| it.value(&info.node)).collect();
            leaves
                .entry(leaf)
                .or_default()
                .push((keys.key(view, node, 0), node));
            false
        });
        // A leaf that is visited again is sorted again, and then nodes tie that did not at first.
        let is_revisited = !spreads.is_empty() && members.len() > 1;
        let mut first = Vec::new();
        for mut leaf in leaves.into_values() {
            leaf.order_by_key(|it| it.0);
            let level = |key: OrderKey| (key.failures(), key.service_tasks());
            let lowest = leaf.partition_point(|it| level(it.0) == level(leaf[0].0));
            let is_set = !is_revisited && members.len() <= lowest;
            let mut left = members.len();
            for tie in leaf.chunk_by(|a, b| a.0 == b.0 || is_revisited) {
                let alike = |&(_, node): &(OrderKey, NodeId)| {
                    let is_open = left > 0 && tie.len() > 1;
                    let kind = is_open.then(|| {
                        (
                            explorer.node_kind(store, node, self.now),
                            keys.failures_on(node),
                        )
                    });
                    (
                        Alike {
                            kind: digest(kind),
                            group: node.0.into(),
                        },
                        node,
                    )
                };
                let mut tie: Vec<_> = tie.iter().map(alike).collect();
                let count = if is_revisited { usize::MAX } else { left };
                explorer.decide_for(store, task, |it| it.arrange(&mut tie, count, is_set));
                left = left.saturating_sub(tie.len());
                first.extend(tie.into_iter().map(|it| it.1));
            }
        }
        ranked.splice(..0, first);
    }

    /// Tells the search what the orders of a round have come to.
    #[inline(never)]
    pub(super) fn note_decisions(&mut self, decisions: &[SchedulingDecision]) {
        let store = self.chooser.store;
        let Some(explorer) = self
            .chooser
            .chance
            .explorer()
            .filter(|it| it.tape.is_pending())
        else {
            return;
        };
        let placed = decisions.iter().filter_map(|it| match it.what {
            DecisionKind::Assigned { node, .. } => {
                Some((explorer.waiting_kind(store, &it.task), node))
            }
            DecisionKind::Failed { .. } | DecisionKind::ShutDown => None,
        });
        let effect = digest_all(placed);
        explorer.tape.note_effect(|| effect);
    }
}

/// The order of the branches of a spread tree, each with its vertex, of which the first `odd_count`
/// get a task more.
#[inline(never)]
pub(super) fn arrange_branches(
    chooser: &mut Chooser<'_>,
    (tree, branches): (&DecisionTree, &[(Box<str>, usize)]),
    visits: &mut Vec<usize>,
    odd_count: i64,
) {
    let Some(explorer) = chooser.chance.explorer().filter(|_| odd_count > 0) else {
        return;
    };
    let has_nodes = |&visit: &usize| {
        let vertex = &tree.vertices[branches[visit].1];
        let is_bare = matches!(&vertex.candidates, Candidates::Few(it) | Candidates::Ordered(it) if it.is_empty());
        !vertex.branches.is_empty() || !is_bare
    };
    if usize::try_from(odd_count)
        .is_ok_and(|it| it < visits.iter().filter(|it| has_nodes(it)).count())
    {
        arrange_some(explorer, visits, |it| has_nodes(it).then_some(*it as u64));
    }
}

/// The order of tasks that have a node and wait for room on it. It matters only where not all of
/// them may fit.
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
    for task in order.iter().filter_map(|&it| view.known_task(it)) {
        by_node.entry(task.node_id).or_default().push(task);
    }
    for (node, mut tasks) in by_node {
        let Some(info) = node.and_then(|it| view.node(it)) else {
            continue;
        };
        let reserved = tasks.iter().map(|it| &it.spec.resources.reservations);
        let is_short = !ResourceAmounts::fit(
            reserved,
            (info.available_cpu_nano, info.available_memory_bytes),
        );
        tasks.retain(|it| {
            is_short && !it.spec.resources.reservations.is_empty()
                || host_ports(it).next().is_some()
        });
        let ports: Vec<_> = tasks.iter().flat_map(|it| host_ports(it)).collect();
        if is_short || (1..ports.len()).any(|at| ports[..at].contains(&ports[at])) {
            let mut rivals: Vec<TaskId> = tasks.iter().map(|it| it.id).collect();
            arrange_some(explorer, &mut rivals, |it| Some(it.0.into()));
            explorer.tape.note_effect(|| digest(&rivals));
            order.retain(|it| !rivals.contains(it));
            order.append(&mut rivals);
        }
    }
}
