//! The task reaper: deletes old tasks.
//!
//! Upstream: `manager/orchestrator/taskreaper/task_reaper.go`. Tasks marked for removal are deleted
//! once they have stopped. Of the tasks that ended in a slot, only the most recent ones are kept.
//! Changes are collected for a short time, then processed together.

use std::sync::Arc;

use crate::base::collections::{BTreeSet, CollectTree as _, SortedList, StableSort as _};
use crate::base::ids::{ServiceId, TaskId};
use crate::base::kernel::Timer;
use crate::base::time::MILLISECOND;
use crate::state::context::{Context, Event};
use crate::state::model::{SlotKey, Task, TaskState};
use crate::state::store::{Change, Delta, Store};

/// How long changes are collected (`reaperBatchingInterval`).
pub(crate) const BATCH_INTERVAL_NS: u64 = 250 * MILLISECOND;
/// A larger number of changes is processed immediately (`maxDirty`).
pub(crate) const DIRTY_COUNT_MAX: usize = 1000;

/// The leader's task reaper.
#[derive(Clone, Debug, Default)]
pub struct TaskReaper {
    /// Slots that got a task, so that their history may be too long.
    dirty: SortedList<(ServiceId, SlotKey)>,
    /// Tasks to delete, however long the history is.
    cleanup: BTreeSet<TaskId>,
    timer: Option<Timer>,
    saw_change: bool,
}

/// Whether a task is marked for removal and has stopped or never started.
fn is_removable(task: &Task) -> bool {
    let state = task.status.state;
    task.desired_state == TaskState::Remove
        && (state < TaskState::Assigned || state >= TaskState::Complete)
}

fn is_orphan(task: &Task) -> bool {
    task.service_id.is_none() && task.status.state >= TaskState::Orphaned
}

impl TaskReaper {
    /// Takes over the tasks in the store. Called when a leader starts.
    pub fn start(context: &mut Context) -> Self {
        let cleanup = context
            .store
            .tasks()
            .filter(|task| is_removable(task) || is_orphan(task))
            .map(|task| task.id)
            .collect_tree();
        let mut reaper = Self {
            cleanup,
            ..Self::default()
        };
        reaper.clean(context);
        reaper
    }

    /// Handles a change in the store.
    #[inline]
    pub(crate) fn on_change(&mut self, change: &Change) {
        match change {
            Change::Task(Delta::Created(task)) => {
                self.saw_change = true;
                if let Some(service) = task.service_id {
                    self.dirty.insert((service, task.slot_key()));
                }
            }
            Change::Task(Delta::Updated { new, .. }) => {
                self.saw_change = true;
                if is_removable(new) || is_orphan(new) {
                    self.cleanup.insert(new.id);
                }
            }
            Change::Cluster(_) => self.saw_change = true,
            _ => {}
        }
    }

    /// Handles the end of a transaction: starts the timer, or cleans up at once if there are many
    /// changes.
    pub(crate) fn on_commit(&mut self, context: &mut Context) {
        if !std::mem::take(&mut self.saw_change) {
            return;
        }
        if self.dirty.len() + self.cleanup.len() > DIRTY_COUNT_MAX {
            self.stop(context);
            self.clean(context);
        } else if self.timer.is_none() {
            // The timer also starts if there is nothing to clean up yet, as upstream.
            self.timer = Some(context.after(BATCH_INTERVAL_NS, Event::ReapTasks));
        }
    }

    /// Cleans up when the timer fires.
    pub(crate) fn on_timer(&mut self, context: &mut Context) {
        self.timer = None;
        self.clean(context);
    }

    /// Cancels the timer.
    pub fn stop(&mut self, context: &mut Context) {
        if let Some(timer) = self.timer.take() {
            context.queue.cancel(timer);
        }
    }

    fn clean(&mut self, context: &mut Context) {
        let mut to_delete = std::mem::take(&mut self.cleanup);
        let store = &context.store;
        self.dirty.retain(|&(service, slot)| {
            let Some(excess) = excess_history(store, service, slot) else {
                return false;
            };
            to_delete.extend(excess.to_delete);
            excess.stays_dirty
        });
        if to_delete.is_empty() {
            return;
        }

        let mut batch = context.store.batch(context.now);
        for id in to_delete {
            batch.update(|tx| tx.delete_task(id));
        }
        batch.commit();
    }
}

/// What the reaper does about a slot with more tasks than its history may have.
struct ExcessHistory {
    to_delete: Vec<TaskId>,
    /// Several tasks have not ended yet, so the slot has to be checked again.
    stays_dirty: bool,
}

/// The number of tasks that each slot of a service keeps. None if all are kept.
fn history_limit(store: &Store, service: ServiceId) -> Option<usize> {
    let spec = &store.service(service)?.spec;
    if spec.mode.is_job() {
        return None;
    }

    // A new leader counts the restarts of a slot from its tasks, so enough of them have to stay.
    let max_attempts = spec.task.restart.map_or(0, |policy| policy.max_attempts);
    if max_attempts > 0 {
        let restart_count = usize::try_from(max_attempts).unwrap_or(usize::MAX);
        return Some(restart_count.saturating_add(1));
    }

    // A negative limit keeps all tasks.
    let orchestration = &store.cluster().spec.orchestration;
    usize::try_from(orchestration.task_history_retention_limit).ok()
}

/// Selects the oldest tasks of a slot that can be deleted. None if the slot is within its limit.
fn excess_history(store: &Store, service: ServiceId, slot: SlotKey) -> Option<ExcessHistory> {
    let limit = history_limit(store, service)?;
    // Fast path: nearly all slots are within the limit.
    if !store.slot_exceeds(service, slot, limit) {
        return None;
    }

    let mut tasks: Vec<&Arc<Task>> = store.tasks_of_slot(service, slot).collect();
    tasks.order_by_key(|task| (task.status_time(), task.id));

    let mut excess_count = tasks.len() - limit;
    let mut to_delete = Vec::new();
    // As upstream, this only counts the tasks that are passed over before enough are found.
    let mut running_count = 0;
    for task in tasks {
        if excess_count == 0 {
            break;
        }
        let state = task.status.state;
        let is_over = state > TaskState::Running;
        let never_runs = state < TaskState::Assigned && task.desired_state > TaskState::Running;
        if is_over || never_runs {
            to_delete.push(task.id);
            excess_count -= 1;
        } else {
            running_count += 1;
        }
    }

    Some(ExcessHistory {
        to_delete,
        stays_dirty: running_count > 1,
    })
}
