//! How the tasks of each slot have ended, noted when the managers learn of it.
//!
//! The reaper deletes old tasks and their containers, with a history limit of 1 almost at once.
//! Findings read this record instead of the store, so that the limit changes none of them.

use std::sync::Arc;

use super::Swarm;
use super::cause_log::TaskEvent;
use crate::base::collections::{BTreeMap, CopyOnWrite, FlatMap};
use crate::base::ids::{NodeId, ServiceId};
use crate::base::time::SimTime;
use crate::manager::orchestrator::restart::OLD_TASK_TIMEOUT_NS;
use crate::node::agent::{Container, HiddenCause};
use crate::state::model::{Service, SlotKey, Task, TaskSpec, TaskState};
use crate::state::store::{Change, Commit, Delta};

/// A slot is in a restart loop once this many of its tasks have ended by themselves.
const LOOP_COUNT_MIN: usize = 3;
/// A slot remembers this many ends, as many as `docker service ps` lists by default.
const END_COUNT_MAX: usize = 4;

/// A task that has completed, failed or been rejected.
#[derive(Clone, Debug)]
pub(crate) struct TaskEnd {
    pub(crate) task: Arc<Task>,
    /// Whether the task's process was told to end.
    pub(crate) is_signalled: bool,
    /// Whether the task's command or health check ran step by step, and so could call services.
    pub(crate) needed_runner: bool,
    /// The task's container, if that was stopped for failing its health check.
    pub(crate) unhealthy_container: Option<Arc<Container>>,
    pub(crate) hidden_cause: Option<HiddenCause>,
}

#[derive(Clone, Debug, Default)]
struct ServiceEnds {
    /// The last ends of each slot, the oldest task first.
    slots: BTreeMap<SlotKey, CopyOnWrite<Vec<TaskEnd>>>,
    /// The last task that has ended on each node, if its process never started.
    unstarted: FlatMap<NodeId, Arc<Task>>,
    /// The oldest task that took so long to stop that its successor ran beside it.
    overlapped: Option<Arc<Task>>,
    /// Whether a task has stopped with another spec than its service had by then.
    was_updated: bool,
    /// The image of the last task that ended with another one than its service had by then.
    earlier_image: Option<String>,
}

/// The ends of tasks in one swarm. A fork only copies the services that it changes.
#[derive(Clone, Debug, Default)]
pub(crate) struct TaskEnds {
    services: CopyOnWrite<FlatMap<ServiceId, CopyOnWrite<ServiceEnds>>>,
    /// Whether any task has had a grace period that [allows an overlap](may_overlap_successor).
    /// Without one, the slot of a stopped task need not be searched, which in a job can be long.
    has_long_grace_period: bool,
    /// When something else than a restart has last happened. A task may end otherwise since then.
    pub(crate) disturbed_at: SimTime,
}

impl TaskEnds {
    /// Whether anything was noted about a service.
    pub(crate) fn has_any(&self, service: ServiceId) -> bool {
        self.services.contains_key(&service)
    }

    /// Returns the slots of a service in which a task has ended.
    pub(crate) fn slots(&self, service: ServiceId) -> impl Iterator<Item = SlotKey> {
        let ends = self.services.get(&service).into_iter();
        ends.flat_map(|it| it.slots.keys().copied())
    }

    /// Returns the last ends of a slot, the oldest task first.
    pub(crate) fn of_slot(&self, service: ServiceId, slot: SlotKey) -> &[TaskEnd] {
        let ends = self
            .services
            .get(&service)
            .and_then(|it| it.slots.get(&slot));
        ends.map_or(&[], |it| it.as_slice())
    }

    /// Returns the last ends of all slots of a service, without the completions of a job.
    pub(crate) fn of_service(&self, service: ServiceId) -> impl Iterator<Item = &TaskEnd> {
        self.slots(service)
            .flat_map(move |slot| self.of_slot(service, slot))
    }

    /// Returns the end of the newest task of a service that has ended.
    pub(crate) fn newest(&self, service: ServiceId) -> Option<&TaskEnd> {
        self.of_service(service).max_by_key(|end| end.task.id)
    }

    /// Returns the last task of a service that has ended on a node, if its process never started.
    pub(crate) fn unstarted_on(&self, service: ServiceId, node: NodeId) -> Option<&Task> {
        let task = self.services.get(&service)?.unstarted.get(&node)?;
        Some(task)
    }

    /// Returns why one of the last tasks of a slot has failed, if its error does not say that.
    pub(crate) fn hidden_cause(&self, task: &Task) -> Option<HiddenCause> {
        let ends = self.of_slot(task.service_id?, task.slot_key());
        ends.iter().find(|end| end.task.id == task.id)?.hidden_cause
    }

    /// Returns the ended tasks that have the slot and the version of `task`, the oldest first.
    pub(crate) fn attempts(&self, task: &Task) -> Vec<&Task> {
        let Some(service) = task.service_id else {
            return Vec::new();
        };
        self.of_slot(service, task.slot_key())
            .iter()
            .map(|end| &*end.task)
            .filter(|attempt| attempt.spec_version == task.spec_version)
            .collect()
    }

    /// Returns the [attempts](Self::attempts) of a task if they are enough for a restart loop.
    pub(crate) fn repeated_attempts(&self, task: &Task) -> Option<Vec<&Task>> {
        const { assert!(LOOP_COUNT_MIN >= 2, "an interval needs two ends") };

        let attempts = self.attempts(task);
        (attempts.len() >= LOOP_COUNT_MIN).then_some(attempts)
    }

    /// Returns the oldest task of a service that has stopped only after its successor had started.
    pub(crate) fn overlapped(&self, service: ServiceId) -> Option<&Task> {
        self.services.get(&service)?.overlapped.as_deref()
    }

    /// Whether an update of a service has replaced a task.
    pub(crate) fn was_updated(&self, service: ServiceId) -> bool {
        self.services.get(&service).is_some_and(|it| it.was_updated)
    }

    /// Returns the last image that an update has taken from a task of a service.
    pub(crate) fn earlier_image(&self, service: ServiceId) -> Option<&str> {
        self.services.get(&service)?.earlier_image.as_deref()
    }

    fn service_mut(&mut self, service: ServiceId) -> &mut ServiceEnds {
        self.services.entry(service).or_default()
    }

    fn slot_mut(&mut self, service: ServiceId, slot: SlotKey) -> &mut Vec<TaskEnd> {
        self.service_mut(service).slots.entry(slot).or_default()
    }

    /// Adds an end. A restored backup can make the managers learn of it twice.
    fn add(&mut self, service: ServiceId, end: TaskEnd) {
        let ends = self.slot_mut(service, end.task.slot_key());
        match ends.binary_search_by_key(&end.task.id, |it| it.task.id) {
            Ok(index) => ends[index] = end,
            Err(index) => ends.insert(index, end),
        }
        if ends.len() > END_COUNT_MAX {
            ends.remove(0);
        }
    }

    /// Keeps an ended task up to date, since the orchestrator sets its desired state only later.
    fn update(&mut self, service: ServiceId, task: &Arc<Task>) {
        let slot = task.slot_key();
        let ends = self.of_slot(service, slot);
        if let Some(index) = ends.iter().position(|end| end.task.id == task.id) {
            self.slot_mut(service, slot)[index].task = Arc::clone(task);
        }
    }

    fn forget_slot(&mut self, service: ServiceId, slot: SlotKey) {
        if !self.of_slot(service, slot).is_empty() {
            self.service_mut(service).slots.remove(&slot);
        }
    }

    fn forget_node(&mut self, node: NodeId) {
        let services: Vec<ServiceId> = self.services.keys().copied().collect();
        for service in services {
            self.forget_slot(service, SlotKey::Node(node));
        }
    }
}

/// Whether the next task of a slot can start while the old one is still stopping.
pub(crate) fn may_overlap_successor(spec: &TaskSpec) -> bool {
    let grace_ns = spec.container.stop_grace_period_ns;
    grace_ns.is_some_and(|grace_ns| grace_ns > OLD_TASK_TIMEOUT_NS)
}

impl Swarm {
    /// Returns the masked error of a task, followed by the cause that Docker leaves out of it.
    pub(crate) fn explained_error(&self, task: &Task) -> String {
        let error = task.shown_error(&self.kernel.mask);
        match self.task_ends.hidden_cause(task) {
            Some(cause) => format!("{error} ({})", cause.message()),
            None => error.into(),
        }
    }

    pub(super) fn note_task_ends(&mut self, commit: &Commit) {
        let is_over = |task: &Task| {
            task.status.state > TaskState::Running || task.desired_state == TaskState::Remove
        };

        for change in &commit.changes {
            match change {
                Change::Task(Delta::Created(task)) => {
                    self.task_ends.has_long_grace_period |= may_overlap_successor(&task.spec);
                    // An imported cluster begins with tasks that have ended.
                    if is_over(task) {
                        self.note_old_task(None, task);
                    }
                }
                Change::Task(Delta::Updated { old, new }) if is_over(new) => {
                    self.note_old_task(Some(old), new);
                }
                Change::Service(Delta::Deleted(service)) => {
                    self.task_ends.services.remove(&service.id);
                }
                Change::Node(Delta::Deleted(node)) => self.task_ends.forget_node(node.id),
                _ => {}
            }
        }
    }

    /// Notes a change of a task that has stopped or is to be removed.
    #[inline(never)]
    fn note_old_task(&mut self, before: Option<&Task>, task: &Arc<Task>) {
        let Some(service) = task.service_id else {
            return;
        };

        if task.desired_state == TaskState::Remove {
            // The slot is scaled away, and a later one with its number starts afresh.
            if before.is_some_and(|it| it.desired_state != TaskState::Remove) {
                self.task_ends.forget_slot(service, task.slot_key());
            }
        } else if before.is_some_and(|it| it.status.state == task.status.state) {
            self.task_ends.update(service, task);
        } else {
            self.note_stopped_task(service, task);
            if self.task_ends.has_long_grace_period {
                self.note_overlap(service, task);
            }
        }
    }

    fn note_stopped_task(&mut self, id: ServiceId, task: &Arc<Task>) {
        let Some(service) = self.kernel.store.service(id) else {
            return;
        };

        if !self.task_ends.was_updated(id) && task.spec != service.spec.task {
            self.task_ends.service_mut(id).was_updated = true;
        }
        let image = &task.spec.container.image;
        if *image != service.spec.task.container.image
            && self.task_ends.earlier_image(id) != Some(image.as_str())
        {
            self.task_ends.service_mut(id).earlier_image = Some(image.clone());
        }

        let is_attempt = match task.status.state {
            TaskState::Complete => !service.spec.mode.is_job(),
            TaskState::Failed | TaskState::Rejected => true,
            _ => false,
        };
        if is_attempt {
            let agent = task.node_id.and_then(|node| self.agent(node));
            let hidden_cause = agent.and_then(|it| it.hidden_cause(task.id, self.kernel.now));
            if let Some(cause) = hidden_cause
                && self.is_followed()
            {
                let event = TaskEvent::Explained(cause);
                self.causes.note_task(self.kernel.now, task.id, event);
            }

            let container = self.cluster().container_of(task);
            let unhealthy = container.filter(|it| it.is_unhealthy());
            let end = TaskEnd {
                task: Arc::clone(task),
                is_signalled: container.is_some_and(Container::is_signalled),
                needed_runner: container.is_some_and(Container::needs_runner),
                unhealthy_container: unhealthy.cloned().map(Arc::new),
                hidden_cause,
            };
            let has_started = container.is_some_and(|it| it.started_at.is_some());
            self.task_ends.add(id, end);

            if let Some(node) = task.node_id {
                let unstarted = &mut self.task_ends.service_mut(id).unstarted;
                if has_started {
                    unstarted.remove(&node);
                } else {
                    unstarted.insert(node, Arc::clone(task));
                }
            }
        }
    }

    /// Notes an overlap in the slot of a task that has just stopped. That may be either of the two
    /// tasks, and the reaper can delete it before the other one ends.
    fn note_overlap(&mut self, service: ServiceId, stopped: &Task) {
        let slot_tasks = self.kernel.store.tasks_of_slot(service, stopped.slot_key());
        let overlapped = slot_tasks
            .filter(|task| task.id == stopped.id || task.status.state <= TaskState::Running)
            .find(|task| self.overlaps_successor(task));

        if let Some(old) = overlapped
            && self
                .task_ends
                .overlapped(service)
                .is_none_or(|other| old.id < other.id)
        {
            self.task_ends.service_mut(service).overlapped = Some(Arc::clone(old));
        }
    }

    /// Returns the last task of each slot that the reaper has emptied, as a history limit of 0 lets
    /// it. A change of the service refills or drops such slots, so earlier versions do not count.
    pub(crate) fn last_tasks_of_empty_slots(&self, service: &Service) -> Vec<&Task> {
        let store = &self.kernel.store;
        self.task_ends
            .slots(service.id)
            .filter(|&slot| store.tasks_of_slot(service.id, slot).next().is_none())
            .filter_map(|slot| self.task_ends.of_slot(service.id, slot).last())
            .map(|end| &*end.task)
            .filter(|task| !task.is_wanted() && task.spec_version == Some(service.spec_version))
            .collect()
    }

    /// Whether a replaced task has a long grace period, and a later task of its slot has started
    /// before its container ended.
    pub(crate) fn overlaps_successor(&self, old: &Task) -> bool {
        if old.desired_state <= TaskState::Running || !may_overlap_successor(&old.spec) {
            return false;
        }
        let Some((service, container)) = old.service_id.zip(self.cluster().container_of(old))
        else {
            return false;
        };

        let slot_tasks = self.kernel.store.tasks_of_slot(service, old.slot_key());
        slot_tasks
            .filter(|task| task.id > old.id)
            .filter_map(|task| self.cluster().container_of(task)?.started_at)
            .filter(|started_at| *started_at <= self.kernel.now)
            .any(|started_at| {
                container
                    .end
                    .is_none_or(|(ended_at, _)| started_at < ended_at)
            })
    }
}
