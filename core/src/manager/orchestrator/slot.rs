//! Slots of a replicated service (`manager/orchestrator/slot.go`,
//! `manager/orchestrator/replicated/slot.go`).

use std::sync::Arc;

use super::restart::RestartSupervisor;
use crate::base::collections::{BTreeMap, StableSort as _};
use crate::base::ids::NodeId;
use crate::state::model::{Service, SlotKey, Task, TaskState, UpdateState};

/// The live tasks of a slot. During a restart or a start-first update there can be several.
#[derive(Clone, Debug)]
pub struct Slot {
    /// The slot number, or the node of a global service.
    pub key: SlotKey,
    /// The tasks, oldest first.
    pub tasks: Vec<Arc<Task>>,
}

impl Slot {
    pub(super) fn is_running(&self) -> bool {
        self.tasks
            .iter()
            .any(|task| task.status.state == TaskState::Running)
    }

    /// The node of the slot's task, if there is exactly one task.
    pub(super) fn only_node(&self) -> Option<NodeId> {
        match &self.tasks[..] {
            [task] => task.node_id,
            _ => None,
        }
    }
}

/// Sorts slots for scaling down: the first ones are kept.
///
/// The slots on each node are numbered, running ones first, and the lowest numbers are kept, so the
/// remaining tasks stay spread over the nodes. Slots without a node or with several tasks are
/// removed first. Upstream's sorts are unstable for more than 12 slots; here ties are decided by
/// running state, then by slot number.
pub(crate) fn sort_for_removal(slots: &mut [Slot]) {
    slots.order_by_key(|slot| (!slot.is_running(), slot.key));

    let mut counts: BTreeMap<NodeId, u32> = BTreeMap::new();
    let mut numbered: Vec<(u32, Slot)> = Vec::with_capacity(slots.len());
    for slot in slots.iter() {
        let number = match slot.only_node() {
            Some(node) => {
                let count = counts.entry(node).or_insert(0);
                *count += 1;
                *count
            }
            None => u32::MAX,
        };
        numbered.push((number, slot.clone()));
    }

    numbered.order_by_key(|&(number, _)| number);
    for (place, (_, slot)) in slots.iter_mut().zip(numbered) {
        *place = slot;
    }
}

/// The tasks that keep a slot alive (`UpdatableTasksInSlot`): those that should run, or else the
/// latest one if its restart policy allows no replacement.
pub(crate) fn updatable_tasks(
    restart: &RestartSupervisor,
    service: &Service,
    tasks: &[Arc<Task>],
) -> Vec<Arc<Task>> {
    let runnable: Vec<Arc<Task>> = tasks
        .iter()
        .filter(|task| task.desired_state <= TaskState::Running)
        .cloned()
        .collect();
    if !runnable.is_empty() {
        return runnable;
    }

    let is_rolling_back = service
        .update_status
        .as_ref()
        .is_some_and(|status| status.state == UpdateState::RollbackStarted);
    if is_rolling_back {
        return Vec::new();
    }

    let newest = tasks.iter().rev().max_by_key(|task| task.status_time());
    match newest {
        Some(task) if !restart.should_restart(task, service) => vec![Arc::clone(task)],
        _ => Vec::new(),
    }
}
