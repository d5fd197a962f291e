//! An update worker: updates one slot.
//!
//! If the slot already has a wanted task with the new spec, that task is kept and the others are
//! shut down. Otherwise a new task is created, which starts after the old one has stopped or
//! before, depending on the update order.

use std::sync::Arc;

use crate::base::ids::TaskId;
use crate::base::kernel::Timer;
use crate::base::time::SimTime;
use crate::manager::orchestrator::dirty::is_task_dirty;
use crate::manager::orchestrator::restart::RestartSupervisor;
use crate::manager::orchestrator::slot::Slot;
use crate::manager::orchestrator::task::new_task;
use crate::state::context::Context;
use crate::state::model::{Service, ServiceMode, Task, TaskState, UpdateOrder, UpdateState};
use crate::state::store::Transaction;

/// The state of a worker.
#[derive(Clone, Debug, Default)]
pub(super) enum Worker {
    /// Has no slot.
    #[default]
    Idle,
    /// Waits until a kept task may start.
    Keeping { task: TaskId },
    /// Waits until a new task may start, then until it is running or has ended.
    Replacing {
        task: TaskId,
        /// The slot before the update.
        slot: Slot,
    },
    /// Waits for the update delay.
    Resting { timer: Timer },
}

impl Worker {
    /// The task that the worker waits for.
    pub(super) fn task(&self) -> Option<TaskId> {
        match self {
            Self::Keeping { task } | Self::Replacing { task, .. } => Some(*task),
            Self::Idle | Self::Resting { .. } => None,
        }
    }
}

/// The slot cannot be updated and stays as it is.
#[derive(Debug)]
struct Refused;

/// The task to keep: a wanted one with the new spec, preferably one that should be running already.
fn task_to_keep<'s>(context: &Context, service: &Service, slot: &'s Slot) -> Option<&'s Arc<Task>> {
    let mut kept = None;
    for task in &slot.tasks {
        if is_task_dirty(&context.store, &context.ids, service, task) {
            continue;
        }
        if task.desired_state == TaskState::Running {
            return Some(task);
        }
        if task.desired_state < TaskState::Running {
            kept = Some(task);
        }
    }
    kept
}

/// Takes the slots whose new task an imported update was waiting for, each with its worker. A new
/// leader would not wait for them, but the real leader has not changed.
pub(super) fn resume(context: &Context, service: &Service, slots: &mut Vec<Slot>) -> Vec<Worker> {
    let state = service.update_status.as_ref().map(|it| it.state);
    let is_updating = matches!(
        state,
        Some(UpdateState::Updating | UpdateState::RollbackStarted)
    );
    if context.now != SimTime::ZERO || !is_updating {
        return Vec::new();
    }

    let mut workers = Vec::new();
    slots.retain_mut(|slot| {
        let starting_task = match task_to_keep(context, service, slot) {
            Some(task) if task.status.state < TaskState::Running => task.id,
            _ => return true,
        };
        slot.tasks.retain(|task| task.id != starting_task);
        workers.push(Worker::Replacing {
            task: starting_task,
            slot: slot.clone(),
        });
        false
    });
    workers
}

/// Starts the update of a slot. Returns an idle worker if there is nothing to wait for.
pub(super) fn begin(
    context: &mut Context,
    restart: &mut RestartSupervisor,
    service: &Service,
    order: UpdateOrder,
    slot: Slot,
) -> Worker {
    if let Some(task) = task_to_keep(context, service, &slot).cloned() {
        return keep(context, restart, &slot, &task);
    }
    match replace(context, restart, service, order, &slot) {
        Ok(task) => Worker::Replacing { task, slot },
        Err(Refused) => Worker::Idle,
    }
}

/// Keeps a task and shuts down the others in its slot.
fn keep(
    context: &mut Context,
    restart: &mut RestartSupervisor,
    slot: &Slot,
    kept: &Arc<Task>,
) -> Worker {
    let others: Vec<Arc<Task>> = slot
        .tasks
        .iter()
        .filter(|task| task.id != kept.id)
        .cloned()
        .collect();
    let last_shut_down = context
        .store
        .update(context.now, |tx| shut_down_old(tx, &others));

    match last_shut_down {
        Ok(old) if kept.desired_state != TaskState::Running => {
            let old = still_running(old);
            restart.delay_start(&mut context.queue, context.now, kept.id, 0, old);
            Worker::Keeping { task: kept.id }
        }
        _ => Worker::Idle,
    }
}

/// Creates a new task for the slot.
fn replace(
    context: &mut Context,
    restart: &mut RestartSupervisor,
    service: &Service,
    order: UpdateOrder,
    slot: &Slot,
) -> Result<TaskId, Refused> {
    let first = slot.tasks.first().ok_or(Refused)?;
    let is_global = matches!(service.spec.mode, ServiceMode::Global);
    let node = if is_global { first.node_id } else { None };

    let now = context.now;
    let (task, old) = context.store.update(now, |tx| {
        if tx.store().service(service.id).is_none() {
            return Err(Refused);
        }
        let mut task = new_task(tx.store().cluster(), service, first.slot, node, now);
        task.desired_state = TaskState::Ready;
        let task = tx.create_task(task);
        let old = match order {
            UpdateOrder::StopFirst => shut_down_old(tx, &slot.tasks)?,
            UpdateOrder::StartFirst => None,
        };
        Ok((task, old))
    })?;

    restart.delay_start(&mut context.queue, now, task, 0, still_running(old));
    Ok(task)
}

/// Shuts down the old tasks of a slot after the new one has started.
pub(super) fn stop_old(context: &mut Context, slot: &Slot) {
    // Old tasks that were shut down by another component meanwhile are no error.
    let _: Result<_, Refused> = context
        .store
        .update(context.now, |tx| shut_down_old(tx, &slot.tasks));
}

/// Shuts down old tasks. Returns the last one that was still wanted, or an error if none of the
/// tasks that the update found wanted still is.
fn shut_down_old(
    tx: &mut Transaction<'_>,
    tasks: &[Arc<Task>],
) -> Result<Option<Arc<Task>>, Refused> {
    let mut last = None;
    let mut is_refused = false;
    for old in tasks {
        if old.desired_state > TaskState::Running {
            continue;
        }
        let is_wanted = tx
            .store()
            .task(old.id)
            .is_some_and(|task| task.desired_state <= TaskState::Running);
        if is_wanted {
            tx.update_task(old.id, |task| task.desired_state = TaskState::Shutdown);
            last = Some(Arc::clone(old));
        } else {
            is_refused = true;
        }
    }

    if last.is_none() && is_refused {
        return Err(Refused);
    }
    Ok(last)
}

/// The old task to wait for, unless it had already stopped when the update started.
fn still_running(old: Option<Arc<Task>>) -> Option<TaskId> {
    old.filter(|task| task.status.state <= TaskState::Running)
        .map(|task| task.id)
}
