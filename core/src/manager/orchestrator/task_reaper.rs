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
pub const BATCH_INTERVAL_NS: u64 = 250 * MILLISECOND;
/// A larger number of changes is processed immediately (`maxDirty`).
pub const DIRTY_COUNT_MAX: usize = 1000;

/// The leader's task reaper.
#[derive(Clone, Debug, Default)]
pub struct TaskReaper {
    dirty: SortedList<(ServiceId, SlotKey)>,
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
        let mut reaper = Self::default();
        let tasks = context.store.tasks();
        let gone = tasks.filter(|task| is_removable(task) || is_orphan(task));
        reaper.cleanup = gone.map(|task| task.id).collect_tree();
        reaper.clean(context);
        reaper
    }

    /// Handles a change in the store.
    #[inline]
    pub fn on_change(&mut self, change: &Change) {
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
    pub fn on_commit(&mut self, context: &mut Context) {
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
    pub fn on_timer(&mut self, context: &mut Context) {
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
        let mut doomed = std::mem::take(&mut self.cleanup);
        let store = &context.store;
        self.dirty.retain(|&(service, slot)| {
            let (gone, is_settled) = history_to_delete(store, service, slot);
            doomed.extend(gone);
            !is_settled
        });
        if doomed.is_empty() {
            return;
        }
        let mut batch = context.store.batch(context.now);
        for id in doomed {
            batch.update(|tx| tx.delete_task(id));
        }
        batch.commit();
    }
}

/// The tasks of a slot above the history limit, and whether the slot is done.
fn history_to_delete(store: &Store, service: ServiceId, slot: SlotKey) -> (Vec<TaskId>, bool) {
    let Some(object) = store.service(service) else {
        return (Vec::new(), true);
    };
    if object.spec.mode.is_job() {
        return (Vec::new(), true);
    }
    let attempts = object
        .spec
        .task
        .restart
        .map_or(0, |policy| policy.max_attempts);
    let limit = if attempts > 0 {
        usize::try_from(attempts)
            .unwrap_or(usize::MAX)
            .saturating_add(1)
    } else {
        let limit = store
            .cluster()
            .spec
            .orchestration
            .task_history_retention_limit;
        let Ok(limit) = usize::try_from(limit) else {
            return (Vec::new(), true);
        };
        limit
    };
    // Fast path: nearly all slots are within the limit.
    if !store.slot_exceeds(service, slot, limit) {
        return (Vec::new(), true);
    }
    let mut tasks: Vec<&Arc<Task>> = store.tasks_of_slot(service, slot).collect();
    tasks.order_by_key(|task| (task.status_time(), task.id));
    let mut excess = tasks.len() - limit;
    let mut doomed = Vec::new();
    let mut running = 0;
    for task in tasks {
        if excess == 0 {
            break;
        }
        let state = task.status.state;
        let is_over = state > TaskState::Running;
        let never_runs = state < TaskState::Assigned && task.desired_state > TaskState::Running;
        if is_over || never_runs {
            doomed.push(task.id);
            excess -= 1;
        } else {
            running += 1;
        }
    }
    (doomed, running <= 1)
}
