//! Adopts the tasks in the store when an orchestrator starts with a new leader.
//!
//! Upstream: `manager/orchestrator/taskinit/init.go`. Tasks of deleted services are deleted.
//! Restart delays started by the previous leader are resumed, counted from the last status change
//! of the task, but without waiting for the old task. The restart history is reconstructed from the
//! remaining tasks.

use std::sync::Arc;

use super::restart::{RestartSupervisor, slot_key_of, start_now};
use super::task::restart_policy;
use crate::base::collections::{BTreeMap, StableSort as _};
use crate::base::ids::ServiceId;
use crate::base::kernel::EventQueue;
use crate::state::context::{Context, Event};
use crate::state::model::{Service, SlotKey, Task, TaskState};
use crate::state::store::Transaction;

/// Adopts the tasks of the services for which `is_related` is true: resumes their delayed starts,
/// and rebuilds the restart history of their slots. Deletes the tasks of any service that is gone.
///
/// `fix` is first called for each adopted task. It may write, or mark the task for a restart.
pub(crate) fn check_tasks(
    context: &mut Context,
    restart: &mut RestartSupervisor,
    is_related: impl Fn(&Service) -> bool,
    mut fix: impl FnMut(&mut Transaction<'_>, &Task),
) {
    let tasks: Vec<Arc<Task>> = context.store.tasks().cloned().collect();
    if tasks.is_empty() {
        return;
    }

    let Context {
        store, queue, now, ..
    } = context;
    let mut slots: BTreeMap<(ServiceId, SlotKey), Vec<Arc<Task>>> = BTreeMap::new();
    let mut batch = store.batch(*now);
    for task in tasks {
        let Some(service_id) = task.service_id else {
            continue;
        };
        batch.update(|tx| {
            let Some(service) = tx.store().service(service_id).cloned() else {
                tx.delete_task(task.id);
                return;
            };
            if is_related(&service) {
                fix(tx, &task);
                resume_start(tx, queue, restart, &task);
                let slot = slot_key_of(&service, &task);
                slots.entry((service_id, slot)).or_default().push(task);
            }
        });
    }
    batch.commit();

    for ((service, _), tasks) in slots {
        if let Some(service) = store.service(service) {
            rebuild_history(restart, service, tasks);
        }
    }
}

/// Resumes the delayed start of a task.
fn resume_start(
    tx: &mut Transaction<'_>,
    queue: &mut EventQueue<Event>,
    restart: &mut RestartSupervisor,
    task: &Task,
) {
    let desired_state = tx.store().task(task.id).map(|task| task.desired_state);
    if desired_state != Some(TaskState::Ready) || task.status.state > TaskState::Complete {
        return;
    }

    let now = tx.now();
    let delay_ns = restart_policy(task).delay_ns;
    let over_at = task.status_time() + delay_ns;
    let remaining_ns = over_at.0.saturating_sub(now.0).min(delay_ns);
    if remaining_ns > 0 {
        restart.delay_start(queue, now, task.id, remaining_ns, None);
    } else {
        start_now(tx, task.id);
    }
}

/// Records a restart for each task with the newest spec in a slot except the first.
fn rebuild_history(restart: &mut RestartSupervisor, service: &Service, mut tasks: Vec<Arc<Task>>) {
    let newest = tasks.iter().filter_map(|task| task.spec_version).max();
    tasks.retain(|task| task.spec_version.is_some() && task.spec_version == newest);
    tasks.order_by_key(|task| (task.meta.created_at, task.id));
    for task in tasks.iter().skip(1) {
        restart.record_restart(service, task, task.meta.created_at);
    }
}
