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

pub(crate) mod global;
pub(crate) mod replicated;

use super::restart::RestartSupervisor;
use super::service::remove_tasks_of_service;
use super::task_init::check_tasks;
use crate::base::collections::FlatMap;
use crate::base::ids::{ServiceId, TaskId};
use crate::base::kernel::EventQueue;
use crate::state::chance::{ChoiceSubject, RaceImpact, race};
use crate::state::context::{Context, Event};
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
    settled: FlatMap<ServiceId, ReconcileInputs>,
    /// The number of orchestrators that are left from earlier terms of the leader.
    pub(crate) stale_count: u32,
}

/// The inputs of a reconciliation: while they are unchanged, so is its result.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct ReconcileInputs {
    service: Version,
    /// Changes with every write to a task of the job.
    tasks: Stamp,
    /// The number of restart delays that are over.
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

        let jobs: Vec<ServiceId> = context
            .store
            .services()
            .filter(|service| service.spec.mode.is_job())
            .map(|service| service.id)
            .collect();
        for job in jobs {
            orchestrator.reconcile(context, job);
        }
        orchestrator
    }

    /// Handles a change in the store.
    #[inline]
    pub(crate) fn on_change(&mut self, context: &mut Context, change: &Change) {
        self.restart.on_change(context, change);
        match change {
            Change::Service(delta) if delta.object().spec.mode.is_job() => {
                if delta.present().is_some() {
                    self.reconcile(context, delta.object().id);
                } else {
                    self.job_deleted(context, delta.object());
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

    fn job_deleted(&mut self, context: &mut Context, job: &Service) {
        if context.store.tasks_of_service(job.id).next().is_some() {
            let bug = EngineBug::RemovedJobLeavesTasks;
            context.incidents.note_trigger(bug, job.id, job.name());
        }

        remove_tasks_of_service(context, job.id);
        self.restart.forget_service(job.id);
        self.settled.remove(&job.id);
    }

    /// Reconciles a service if it is a job. A replicated job is skipped while its inputs are those
    /// of an earlier reconciliation that changed nothing.
    fn reconcile(&mut self, context: &mut Context, id: ServiceId) {
        let Some(service) = context.store.service(id).cloned() else {
            return;
        };
        match service.spec.mode {
            ServiceMode::ReplicatedJob {
                max_concurrent,
                total_completions,
            } => {
                let inputs = self.inputs(context, &service);
                if self.settled.get(&id) == Some(&inputs) {
                    return;
                }

                // Upstream only logs the error.
                let _ = replicated::reconcile(
                    context,
                    &mut self.restart,
                    &service,
                    max_concurrent,
                    total_completions,
                    self.stale_count,
                );

                if self.inputs(context, &service) == inputs {
                    self.settled.insert(id, inputs);
                }
            }
            ServiceMode::GlobalJob => {
                global::reconcile(context, &mut self.restart, &service, self.stale_count);
            }
            ServiceMode::Replicated { .. } | ServiceMode::Global => {}
        }
    }

    fn inputs(&self, context: &Context, service: &Service) -> ReconcileInputs {
        ReconcileInputs {
            service: service.meta.version,
            tasks: context.store.tasks_stamp(service.id),
            ended_starts: self.restart.ended_starts(),
        }
    }
}

/// Repeats the slots or nodes that lack a task, once for each stale orchestrator that also creates
/// those tasks.
fn with_stale_duplicates<T: Copy>(
    context: &mut Context,
    service: &Service,
    stale_count: u32,
    places: Vec<T>,
) -> Vec<T> {
    if places.is_empty() {
        return places;
    }
    places.repeat(copy_count(context, service, stale_count))
}

/// How often the missing tasks of a job are created: once by each orchestrator that has not seen
/// them yet.
fn copy_count(context: &mut Context, service: &Service, stale_count: u32) -> usize {
    /// The low bits of a lot tell the stale orchestrators apart.
    const ORCHESTRATOR_BITS: u32 = 4;

    let subject = ChoiceSubject::Service(Some(service.id));
    // The version of the store tells one race from the next.
    let version = u32::try_from(context.store.version().index).unwrap_or_default();
    let first_lot = version << ORCHESTRATOR_BITS;

    let (mut chooser, _) = context.chooser();
    let duplicate_count = (0..stale_count)
        .map(|orchestrator| first_lot.wrapping_add(orchestrator))
        .filter(|&lot| {
            !chooser.is_upset(
                &race::SECOND_ORCHESTRATOR,
                subject,
                lot,
                RaceImpact::Deciding,
            )
        })
        .count();
    if duplicate_count > 0 {
        context.incidents.note_bug(EngineBug::JobRunsTwice);
    }
    1 + duplicate_count
}

/// Passes failed tasks to the restart supervisor, if they are still wanted.
fn restart_tasks(
    batch: &mut WriteBatch<'_>,
    queue: &mut EventQueue<Event>,
    restart: &mut RestartSupervisor,
    service: &Service,
    tasks: &[TaskId],
) {
    for &id in tasks {
        batch.update(|tx| {
            if let Some(task) = tx.store().task(id).cloned()
                && task.is_wanted()
            {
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
            // This cache only saves work.
            settled: _,
            stale_count,
        } = self;
        let has_jobs = facts.store.services().any(|it| it.spec.mode.is_job());
        facts.add_for_swarm("stale orchestrators", has_jobs.then_some(stale_count));
        restart.add_facts(facts);
    }
}
