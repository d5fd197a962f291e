//! Rolling updates: which tasks are old, and what the updater waits for.

use serde::Serialize;

use crate::manager::orchestrator::dirty::is_task_dirty;
use crate::manager::orchestrator::update::UpdaterWork;
use crate::node::agent::HealthState;
use crate::state::model::{Service, Task, TaskState, UpdateOrder, UpdateState};
use crate::swarm::Swarm;

/// An update or a rollback that is running or paused.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct UpdateSight {
    /// The number of the update's service.
    pub service: u32,
    /// Whether the update is a rollback. Then the new tasks are those with the earlier spec.
    pub is_rollback: bool,
    /// Whether the update has been paused.
    pub is_paused: bool,
    /// Whether a new task starts before the old one stops.
    pub starts_first: bool,
    /// The number of slots that are updated at once; 0 for all.
    pub parallelism: u64,
    /// The number of slots whose new task runs.
    pub done: u64,
    /// The number of slots.
    pub slots: u64,
    /// For each task of the service, whether it is old or new. Empty in a large swarm.
    pub tasks: Vec<TaskVersion>,
    /// What the update waits for. Empty if it is paused, or if there is no leader.
    pub waits: Vec<UpdateWait>,
}

/// The version of a task during an update.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct TaskVersion {
    /// The task's number.
    pub task: u32,
    /// Whether the task differs from the spec of its service, and so is to be replaced.
    pub is_old: bool,
    /// Whether the task's slot is being updated now.
    pub is_in_batch: bool,
    /// The task's image.
    pub image: String,
}

/// Something that an update waits for.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct UpdateWait {
    /// What the update waits for.
    pub kind: UpdateWaitKind,
    /// The name of the task, if the update waits for one.
    pub task: Option<String>,
    /// The end of a delay or of the monitoring period, in nanoseconds.
    pub until_ns: Option<u64>,
}

/// What an update can wait for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum UpdateWaitKind {
    /// The new task has no node yet.
    Node,
    /// The old task has not stopped yet.
    Stop,
    /// The new task is being prepared or started.
    Start,
    /// The new task has not passed its health check yet.
    Health,
    /// The `--update-delay` after a slot has been updated.
    Delay,
    /// The `--update-monitor` period after the last slot has been updated.
    Monitor,
}

/// Returns the running or paused update of a service, if there is one. With `is_detailed`, it also
/// says which tasks are old.
pub(super) fn sight(swarm: &Swarm, service: &Service, is_detailed: bool) -> Option<UpdateSight> {
    use UpdateState::{Paused, RollbackPaused, RollbackStarted, Updating};

    let state = service.update_status.as_ref()?.state;
    if !matches!(state, Updating | Paused | RollbackStarted | RollbackPaused) {
        return None;
    }
    let is_rollback = matches!(state, RollbackStarted | RollbackPaused);

    // The leader's updater, while one runs, has its own copy of the config.
    let updater = swarm.updates(service).and_then(|it| it.work(service.id));
    let config = match &updater {
        Some(updater) => updater.config,
        None if is_rollback => service.spec.rollback.unwrap_or_default(),
        None => service.spec.update.unwrap_or_default(),
    };

    let awaited = updater
        .as_ref()
        .map_or_else(Vec::new, |it| awaited_tasks(swarm, it));
    let task_waits = awaited.iter().map(|task| UpdateWait {
        kind: wait_for(swarm, service, task),
        task: Some(swarm.kernel.store.task_name(task)),
        until_ns: None,
    });
    let timer_waits = updater.iter().flat_map(timers);

    let progress = SlotProgress::count(swarm, service);
    Some(UpdateSight {
        service: service.id.0,
        is_rollback,
        is_paused: matches!(state, Paused | RollbackPaused),
        starts_first: config.order == UpdateOrder::StartFirst,
        parallelism: config.parallelism,
        done: progress.done,
        slots: progress.total,
        tasks: if is_detailed {
            task_versions(swarm, service, &awaited)
        } else {
            Vec::new()
        },
        waits: task_waits.chain(timer_waits).collect(),
    })
}

/// Returns the new tasks of the current batch, except those that have been deleted.
fn awaited_tasks<'s>(swarm: &'s Swarm, updater: &UpdaterWork) -> Vec<&'s Task> {
    let store = &swarm.kernel.store;
    updater
        .tasks
        .iter()
        .filter_map(|&id| store.task(id))
        .map(|task| &**task)
        .collect()
}

#[derive(Default)]
struct SlotProgress {
    /// The number of slots whose new task runs.
    done: u64,
    total: u64,
}

impl SlotProgress {
    /// Counts each slot once, by the newest of its tasks that should run.
    fn count(swarm: &Swarm, service: &Service) -> Self {
        let store = &swarm.kernel.store;
        let should_run = |task: &Task| task.desired_state <= TaskState::Running;

        let mut progress = Self::default();
        for task in store.tasks_of_service(service.id) {
            let mut others = store.tasks_of_slot(service.id, task.slot_key());
            if !should_run(task) || others.any(|other| other.id > task.id && should_run(other)) {
                continue;
            }

            progress.total += 1;
            if task.status.state == TaskState::Running && !is_old(swarm, service, task) {
                progress.done += 1;
            }
        }
        progress
    }
}

/// Returns the version of each task of a service. `awaited` has the tasks of the current batch.
fn task_versions(swarm: &Swarm, service: &Service, awaited: &[&Task]) -> Vec<TaskVersion> {
    swarm
        .kernel
        .store
        .tasks_of_service(service.id)
        .map(|task| TaskVersion {
            task: task.id.0,
            is_old: is_old(swarm, service, task),
            is_in_batch: awaited.iter().any(|it| it.slot_key() == task.slot_key()),
            image: task.spec.container.image.clone(),
        })
        .collect()
}

fn is_old(swarm: &Swarm, service: &Service, task: &Task) -> bool {
    is_task_dirty(&swarm.kernel.store, &swarm.kernel.ids, service, task)
}

/// Returns why a new task does not run yet.
fn wait_for(swarm: &Swarm, service: &Service, task: &Task) -> UpdateWaitKind {
    let context = &swarm.kernel;
    let mut slot = context.store.tasks_of_slot(service.id, task.slot_key());
    let is_stopping =
        |it: &Task| it.desired_state > TaskState::Running && it.status.state <= TaskState::Running;
    let container = swarm.cluster().container_of(task);

    if task.desired_state < TaskState::Running && slot.any(|it| is_stopping(it)) {
        UpdateWaitKind::Stop
    } else if task.status.state < TaskState::Assigned {
        UpdateWaitKind::Node
    } else if container.and_then(|it| it.health_at(context.now)) == Some(HealthState::Starting) {
        UpdateWaitKind::Health
    } else {
        UpdateWaitKind::Start
    }
}

fn timers(work: &UpdaterWork) -> impl Iterator<Item = UpdateWait> {
    let timers = [
        (UpdateWaitKind::Delay, work.rests_until),
        (UpdateWaitKind::Monitor, work.monitors_until),
    ];
    timers.into_iter().filter_map(|(kind, until)| {
        Some(UpdateWait {
            kind,
            task: None,
            until_ns: Some(until?.as_nanos()),
        })
    })
}
