//! Says why scaling down has removed a slot, from the order that `sort_for_removal` has made.
//!
//! That order has the first slot of each node, then the second of each, and so on. Within such a
//! round, running slots come first, then lower numbers. Slots without a single node come last.

use super::slot::Slot;
use crate::base::ids::{NodeId, TaskId};
use crate::manager::scheduler::explain::{PlacementReason, PlacementRule};
use crate::state::message::reason as message;
use crate::state::model::Service;
use crate::state::store::Store;

/// Go's sort is only stable for up to this many elements.
const STABLE_SORT_LENGTH_MAX: usize = 12;

/// The slots of a service that is being scaled down.
pub(super) struct ScaleDown<'s> {
    pub(super) store: &'s Store,
    pub(super) service: &'s Service,
    /// The slots, sorted for removal. The first `kept_count` stay.
    pub(super) slots: &'s [Slot],
    pub(super) kept_count: usize,
}

impl ScaleDown<'_> {
    /// Returns the index of a task's slot, if that slot is removed.
    pub(super) fn find_removed(&self, task: TaskId) -> Option<usize> {
        (self.kept_count..self.slots.len())
            .find(|&index| self.slots[index].tasks.iter().any(|it| it.id == task))
    }

    /// Returns why the slot at `index` is removed, by comparing it with the last slot that stays.
    pub(super) fn reason(&self, index: usize) -> PlacementReason {
        let Some(last_kept) = self.slots[..self.kept_count].last() else {
            return PlacementReason::new(PlacementRule::AllRemoved, message::all_removed());
        };
        let removed = &self.slots[index];
        // A slot has no single node while its task waits for one, or while it has several tasks.
        let (Some(node), Some(other_node)) = (removed.only_node(), last_kept.only_node()) else {
            return PlacementReason::new(PlacementRule::UnsettledSlot, message::unsettled_slot());
        };

        // The last slot that stays is on one of the nodes that keep the most.
        let kept_per_node = count_on(other_node, &self.slots[..self.kept_count]);
        let count_on_node = count_on(node, self.slots);
        let hostname = self.hostname(node);
        let other_hostname = self.hostname(other_node);
        let other_task = self.store.task_name(&last_kept.tasks[0]);

        let position_on_node = count_on(node, &self.slots[..=index]);
        let mut reason = if position_on_node > kept_per_node {
            let why = message::fullest_node(hostname, count_on_node, kept_per_node);
            PlacementReason::new(PlacementRule::FullestNode, why)
        } else if last_kept.is_running() && !removed.is_running() {
            let why = message::not_running(hostname, other_hostname, kept_per_node, &other_task);
            PlacementReason::new(PlacementRule::NotRunning, why)
        } else {
            let why = message::higher_slot(hostname, other_hostname, kept_per_node, &other_task);
            PlacementReason::new(PlacementRule::HigherSlot, why)
        };

        if count_on_node > 1 {
            reason.details.push(message::order_on_node());
        }
        if !self.service.spec.task.placement.preferences.is_empty() {
            reason.details.push(message::removal_ignores_spread());
        }
        if self.slots.len() > STABLE_SORT_LENGTH_MAX {
            reason.details.push(message::unstable_removal());
        }
        reason
    }

    fn hostname(&self, node: NodeId) -> &str {
        self.store.node(node).map_or("?", |it| it.hostname())
    }
}

fn count_on(node: NodeId, slots: &[Slot]) -> u64 {
    let on_node = slots.iter().filter(|it| it.only_node() == Some(node));
    on_node.count() as u64
}
