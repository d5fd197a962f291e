//! The jobs orchestrator: services whose tasks run to completion.
//!
//! Upstream: `manager/orchestrator/jobs`. It has two reconcilers: [`replicated`] runs a number of
//! tasks with limited concurrency, [`global`] runs one on every node. A job is reconciled when it
//! is created or updated, and when one of its wanted tasks ends. Tasks belong to one iteration of
//! the job; each update of the service starts a new one.
//!
//! Upstream behaviour that may look like a bug here: a job ignores nodes that are lost, drained or
//! added until it is reconciled for another reason. A failed task that its restart policy gives up
//! is forgotten, so the next reconciliation creates a new one in its slot; with several failing
//! slots that never ends. Slots are numbered from 0. A manager that loses the leadership does not
//! stop this orchestrator, so it has two when it leads again, and both create the missing tasks.

pub mod global;
pub mod replicated;

use super::restart::RestartSupervisor;
use super::service::remove_tasks_of_service;
use super::task_init::check_tasks;
use crate::base::collections::FlatMap;
use crate::base::ids::{ServiceId, TaskId};
use crate::state::chance::{ChoiceSubject, race};
use crate::state::context::Context;
use crate::state::engine::bugs::EngineBug;
use crate::state::facts::{HasStateFacts, StateFacts};
use crate::state::model::{JobIteration, Service, ServiceMode, TaskState, Version};
use crate::state::store::{Change, Delta, Stamp, WriteBatch};

/// The leader's orchestrator of jobs.
#[derive(Clone, Debug, Default)]
pub struct JobsOrchestrator {
    /// Replaces tasks that failed.
    pub restart: RestartSupervisor,
    /// Replicated jobs that needed no changes at their last reconciliation, with its inputs.
    settled: FlatMap<ServiceId, Basis>,
    /// The orchestrators that are left from earlier terms of the leader.
    pub(crate) stale_count: u32,
}

/// The inputs of a reconciliation: while they are unchanged, so is its result.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Basis {
    service: Version,
    tasks: Stamp,
    ended_starts: u64,
}

/// The current iteration of a job.
fn iteration(service: &Service) -> JobIteration {
    service
        .job_status
        .map_or_else(JobIteration::default, |status| status.iteration)
}

impl JobsOrchestrator {
    /// Takes over the jobs in the store. Called when a leader starts.
    pub fn start(context: &mut Context) -> Self {
        let mut orchestrator = Self::default();
        let restart = &mut orchestrator.restart;
        let is_replicated =
            |service: &Service| matches!(service.spec.mode, ServiceMode::ReplicatedJob { .. });
        // Failed tasks are handled when the jobs are reconciled.
        check_tasks(context, restart, is_replicated, |_, _| {});
        let is_global = |service: &Service| service.spec.mode == ServiceMode::GlobalJob;
        check_tasks(context, restart, is_global, global::shut_down_if_misplaced);
        let jobs = context
            .store
            .services()
            .filter(|service| service.spec.mode.is_job());
        for job in jobs.map(|service| service.id).collect::<Vec<_>>() {
            orchestrator.reconcile(context, job);
        }
        orchestrator
    }

    /// Handles a change in the store.
    #[inline]
    pub fn on_change(&mut self, context: &mut Context, change: &Change) {
        self.restart.on_change(context, change);
        match change {
            Change::Service(delta) if delta.object().spec.mode.is_job() => {
                let service = delta.object().id;
                if delta.present().is_some() {
                    self.reconcile(context, service);
                } else {
                    if context.store.tasks_of_service(service).next().is_some() {
                        let bug = EngineBug::RemovedJobLeavesTasks;
                        (context.incidents).note_trigger(bug, service, delta.object().name());
                    }
                    remove_tasks_of_service(context, service);
                    self.restart.forget_service(service);
                    self.settled.remove(&service);
                }
            }
            Change::Task(Delta::Updated { new, .. })
                if new.status.state > TaskState::Running && new.is_wanted() =>
            {
                if let Some(service) = new.service_id {
                    self.reconcile(context, service);
                }
            }
            _ => {}
        }
    }

    fn reconcile(&mut self, context: &mut Context, id: ServiceId) {
        let Some(service) = context.store.service(id).cloned() else {
            return;
        };
        match service.spec.mode {
            ServiceMode::ReplicatedJob {
                max_concurrent,
                total_completions,
            } => {
                let basis = self.basis(context, &service);
                if self.settled.get(&id) == Some(&basis) {
                    return;
                }
                let (restart, service) = (&mut self.restart, &service);
                // Upstream only logs the error.
                let counts = (max_concurrent, total_completions);
                let _ =
                    replicated::reconcile_with(context, restart, service, counts, self.stale_count);
                if self.basis(context, service) == basis {
                    self.settled.insert(id, basis);
                }
            }
            ServiceMode::GlobalJob => {
                global::reconcile_with(context, &mut self.restart, &service, self.stale_count);
            }
            ServiceMode::Replicated { .. } | ServiceMode::Global => {}
        }
    }

    fn basis(&self, context: &Context, service: &Service) -> Basis {
        Basis {
            service: service.meta.version,
            tasks: context.store.tasks_stamp(service.id),
            ended_starts: self.restart.ended_starts(),
        }
    }
}

/// How often the missing tasks of a job are created: once by each orchestrator that has not seen
/// them yet.
fn copy_count(context: &mut Context, service: &Service, stale_count: u32) -> usize {
    let of = ChoiceSubject::Service(Some(service.id));
    // The version of the store tells one race from the next.
    let first_lot = u32::try_from(context.store.version().index).unwrap_or_default() << 4;
    let (mut chooser, _) = context.chooser();
    let lots = (0..stale_count).map(|stale| first_lot.wrapping_add(stale));
    let blind = lots.filter(|&lot| !chooser.is_upset(&race::SECOND_ORCHESTRATOR, of, lot, true));
    1 + blind.count()
}

/// Passes failed tasks to the restart supervisor, if they are still wanted.
fn restart_tasks(
    batch: &mut WriteBatch<'_>,
    queue: &mut crate::base::kernel::EventQueue<crate::state::context::Event>,
    restart: &mut RestartSupervisor,
    service: &Service,
    tasks: &[TaskId],
) {
    for &id in tasks {
        batch.update(|tx| {
            let task = tx.store().task(id).cloned();
            if let Some(task) = task.filter(|task| task.is_wanted()) {
                restart.restart(tx, queue, service, &task);
            }
        });
    }
}

/// Raises the desired state of tasks that have a lower one.
fn raise_desired_state(batch: &mut WriteBatch<'_>, tasks: &[TaskId], desired: TaskState) {
    for &id in tasks {
        batch.update(|tx| {
            let task = tx.store().task(id);
            if task.is_some_and(|task| task.desired_state < desired) {
                tx.update_task(id, |task| task.desired_state = desired);
            }
        });
    }
}

impl HasStateFacts for JobsOrchestrator {
    fn add_facts(&self, facts: &mut StateFacts<'_>) {
        let Self {
            restart,
            // It only saves work.
            settled: _,
            stale_count,
        } = self;
        let has_jobs = facts.store.services().any(|it| it.spec.mode.is_job());
        facts.of_swarm("stale orchestrators", has_jobs.then_some(stale_count));
        restart.add_facts(facts);
    }
}
