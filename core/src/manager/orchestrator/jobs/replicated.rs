//! Replicated jobs: a total number of completions, with limited concurrency.
//!
//! Upstream: `manager/orchestrator/jobs/replicated/reconciler.go`. Every completion has its own
//! slot, numbered from 0, and the job is done when each slot has a completed task. Counts wrap
//! around like upstream's unsigned integers, and an underflow is refused in the same way.

use std::fmt;
use std::sync::Arc;

use super::{copy_count, iteration, raise_desired_state, restart_tasks};
use crate::base::collections::BTreeSet;
use crate::manager::orchestrator::restart::RestartSupervisor;
use crate::manager::orchestrator::task::new_task;
use crate::state::context::Context;
use crate::state::model::{Service, TaskState};

/// There are more active tasks than the job can have, so the number of tasks to create is negative.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Underflow(pub u64);

impl fmt::Display for Underflow {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "uint64 underflow, we're not going to create {} tasks",
            self.0
        )
    }
}

/// Creates missing tasks, replaces failed ones and removes those of earlier iterations.
pub fn reconcile(
    context: &mut Context,
    restart: &mut RestartSupervisor,
    service: &Service,
    max_concurrent: u64,
    total_completions: u64,
) -> Result<(), Underflow> {
    reconcile_with(
        context,
        restart,
        service,
        (max_concurrent, total_completions),
        0,
    )
}

/// The same beside some orchestrators of earlier terms.
pub(super) fn reconcile_with(
    context: &mut Context,
    restart: &mut RestartSupervisor,
    service: &Service,
    (max_concurrent, total_completions): (u64, u64),
    stale_count: u32,
) -> Result<(), Underflow> {
    let iteration = iteration(service);
    let done = context.store.done_tasks_of_job(service.id, iteration);
    let (done_count, first_slot) = done.map_or((0, 0), |done| (done.count(), done.first_open()));
    let mut active_slots = BTreeSet::new();
    let mut active_count = 0_u64;
    let (mut failed, mut outdated) = (Vec::new(), Vec::new());
    for task in context.store.open_tasks_of_job(service.id) {
        let (state, desired) = (task.status.state, task.desired_state);
        if task.job_iteration != Some(iteration) {
            // Finished tasks are kept.
            if state <= TaskState::Running && desired != TaskState::Remove {
                outdated.push(task.id);
            }
        } else if task.is_wanted() {
            active_count += 1;
            active_slots.insert(task.slot);
            if state > TaskState::Complete {
                failed.push(task.id);
            }
        }
    }
    let possible_count = max_concurrent.wrapping_sub(active_count);
    let allowed_count = total_completions
        .wrapping_sub(done_count)
        .wrapping_sub(active_count);
    let new_count = possible_count.min(allowed_count);
    if new_count > total_completions {
        return Err(Underflow(new_count));
    }
    let is_free =
        |slot: &u64| !active_slots.contains(slot) && !done.is_some_and(|done| done.has(*slot));
    let new_count = usize::try_from(new_count).unwrap_or(usize::MAX);
    let free = (first_slot..total_completions).filter(is_free);
    // If no slot is free, upstream uses slot 0.
    let new_slots = free.chain(std::iter::repeat(0)).take(new_count);
    let mut new_slots: Vec<u64> = new_slots.collect();
    if !new_slots.is_empty() {
        new_slots = new_slots.repeat(copy_count(context, service, stale_count));
    }
    let Context {
        store, queue, now, ..
    } = context;
    let (now, cluster) = (*now, Arc::clone(store.cluster()));
    let mut batch = store.batch(now);
    for slot in new_slots {
        let mut task = new_task(&cluster, service, slot, None, now);
        task.desired_state = TaskState::Complete;
        batch.update(|tx| tx.create_task(task));
    }
    restart_tasks(&mut batch, queue, restart, service, &failed);
    raise_desired_state(&mut batch, &outdated, TaskState::Remove);
    batch.commit();
    Ok(())
}
