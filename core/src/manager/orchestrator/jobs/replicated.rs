//! Replicated jobs: a total number of completions, with limited concurrency.
//!
//! Upstream: `manager/orchestrator/jobs/replicated/reconciler.go`. Every completion has its own
//! slot, numbered from 0, and the job is done when each slot has a completed task. Counts wrap
//! around like upstream's unsigned integers, and an underflow is refused in the same way.

use std::fmt;
use std::sync::Arc;

use super::{iteration, raise_desired_state, restart_tasks, with_stale_duplicates};
use crate::base::collections::BTreeSet;
use crate::base::ids::TaskId;
use crate::manager::orchestrator::restart::RestartSupervisor;
use crate::manager::orchestrator::task::new_task;
use crate::state::context::Context;
use crate::state::model::{Service, TaskState};
use crate::state::store::{CompletedTasks, Store};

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
/// As upstream, the leader still runs `stale_count` orchestrators from its earlier terms, and each
/// may create the missing tasks once more.
pub fn reconcile(
    context: &mut Context,
    restart: &mut RestartSupervisor,
    service: &Service,
    max_concurrent: u64,
    total_completions: u64,
    stale_count: u32,
) -> Result<(), Underflow> {
    let done = context
        .store
        .done_tasks_of_job(service.id, iteration(service));
    let done_count = done.map_or(0, CompletedTasks::count);
    let open = OpenJobTasks::collect(&context.store, service);
    let new_count = open.missing_count(max_concurrent, total_completions, done_count)?;
    let free_slots = open.free_slots(done, total_completions, new_count);
    let new_slots = with_stale_duplicates(context, service, stale_count, free_slots);

    let now = context.now;
    let cluster = Arc::clone(context.store.cluster());
    let mut batch = context.store.batch(now);
    for slot in new_slots {
        let mut task = new_task(&cluster, service, slot, None, now);
        task.desired_state = TaskState::Complete;
        batch.update(|tx| tx.create_task(task));
    }
    restart_tasks(
        &mut batch,
        &mut context.queue,
        restart,
        service,
        &open.failed,
    );
    raise_desired_state(&mut batch, &open.outdated, TaskState::Remove);
    batch.commit();
    Ok(())
}

/// The tasks of a replicated job that are not done, by what they need.
#[derive(Default)]
struct OpenJobTasks {
    /// The number of wanted tasks of the current iteration.
    active_count: u64,
    active_slots: BTreeSet<u64>,
    /// Active tasks that have to be replaced.
    failed: Vec<TaskId>,
    /// Tasks of earlier iterations that have to be removed.
    outdated: Vec<TaskId>,
}

impl OpenJobTasks {
    fn collect(store: &Store, service: &Service) -> Self {
        let iteration = iteration(service);
        let mut open = Self::default();
        for task in store.open_tasks_of_job(service.id) {
            let state = task.status.state;
            if task.job_iteration != Some(iteration) {
                // Finished tasks are kept.
                if state <= TaskState::Running && task.desired_state != TaskState::Remove {
                    open.outdated.push(task.id);
                }
            } else if task.is_wanted() {
                open.active_count += 1;
                open.active_slots.insert(task.slot);
                if state > TaskState::Complete {
                    open.failed.push(task.id);
                }
            }
        }
        open
    }

    /// Returns the lowest `count` slots that have neither an active nor a completed task.
    fn free_slots(
        &self,
        done: Option<&CompletedTasks>,
        total_completions: u64,
        count: u64,
    ) -> Vec<u64> {
        let first_open_slot = done.map_or(0, CompletedTasks::first_open);
        let is_done = |slot| done.is_some_and(|done| done.has(slot));
        (first_open_slot..total_completions)
            .filter(|&slot| !self.active_slots.contains(&slot) && !is_done(slot))
            // If no slot is free, upstream uses slot 0.
            .chain(std::iter::repeat(0))
            .take(usize::try_from(count).unwrap_or(usize::MAX))
            .collect()
    }

    /// Returns how many tasks the job has to create now.
    fn missing_count(
        &self,
        max_concurrent: u64,
        total_completions: u64,
        done_count: u64,
    ) -> Result<u64, Underflow> {
        // As upstream, the subtractions wrap around, and an excessive result reveals the underflow.
        let concurrency_left = max_concurrent.wrapping_sub(self.active_count);
        let completions_left = total_completions
            .wrapping_sub(done_count)
            .wrapping_sub(self.active_count);
        let count = concurrency_left.min(completions_left);
        if count > total_completions {
            return Err(Underflow(count));
        }
        Ok(count)
    }
}
