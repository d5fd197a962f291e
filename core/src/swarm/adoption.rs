//! A swarm that already has tasks when the simulation begins.
//!
//! A new leader finds such tasks in the store and adopts them (`orchestrator::task_init`), whether
//! or not the scheduler would place them there now. The allocator gives them addresses first. A
//! task that had a node and was not running yet starts there from the beginning.

use std::sync::Arc;

use super::{Leader, Swarm};
use crate::base::collections::{BTreeSet, FlatMap};
use crate::base::ids::{NodeId, ServiceId, TaskId};
use crate::base::time::SimTime;
use crate::manager::orchestrator::task::new_task;
use crate::manager::scheduler::generic;
use crate::node::agent::adopt_volumes;
use crate::state::context::Components;
use crate::state::engine::Assignments;
use crate::state::model::{
    Cluster, ContainerStatus, GenericResource, Service, ServiceSpec, SpecForm, Task, TaskState,
    Text,
};
use crate::state::store::Store;

/// A task from before the simulation.
#[derive(Clone, Debug)]
pub(crate) struct OldTask {
    pub(crate) service: ServiceId,
    /// The task's slot; 0 if the service has one task on each node.
    pub(crate) slot: u64,
    pub(crate) node: Option<NodeId>,
    pub(crate) state: TaskState,
    pub(crate) desired_state: TaskState,
    /// The spec that it was made from, unless that is the present one.
    pub(crate) spec: Option<Arc<ServiceSpec>>,
    pub(crate) error: String,
    pub(crate) exit_code: i32,
    /// Whether the task's end no longer counts as a restart.
    pub(crate) is_expired: bool,
}

impl OldTask {
    /// A wanted task with the present spec.
    pub(crate) fn new(
        service: &Service,
        slot: u64,
        node: Option<NodeId>,
        state: TaskState,
    ) -> Self {
        let mode = service.spec.mode;
        Self {
            service: service.id,
            slot: if mode.is_of_nodes() { 0 } else { slot },
            node,
            state,
            desired_state: if mode.is_job() {
                TaskState::Complete
            } else {
                TaskState::Running
            },
            spec: None,
            error: String::new(),
            exit_code: 0,
            is_expired: false,
        }
    }

    /// Whether the task's agent still has its container.
    fn has_container(&self) -> bool {
        self.state == TaskState::Running
            || (self.state == TaskState::Complete && self.desired_state == TaskState::Complete)
    }

    /// Returns the service as it was when this task was made from it.
    fn original_service(&self, service: &Service) -> Service {
        let Some(spec) = &self.spec else {
            return service.clone();
        };
        Service {
            spec: Arc::clone(spec),
            // A snapshot only tells for the present spec which optional parts were sent.
            form: SpecForm::default(),
            ..service.clone()
        }
    }

    /// The task as it is created. Unless it has ended and its container is gone, it is NEW, so that
    /// it gets addresses.
    fn to_task(&self, cluster: &Cluster, service: &Service, now: SimTime) -> Task {
        let original = self.original_service(service);
        let mut task = new_task(cluster, &original, self.slot, self.node, now);
        task.desired_state = self.desired_state;
        // Without a version, a task is compared by its spec and is not part of the restart history.
        if self.spec.is_some() || self.is_expired {
            task.spec_version = None;
        }

        if self.state > TaskState::Running && !self.has_container() {
            task.status.state = self.state;
            task.status.message = status_message(self.state);
            task.status.err = Text::from(self.error.clone());
            task.status.container = self.node.map(|_| ContainerStatus {
                exit_code: self.exit_code,
                ..ContainerStatus::default()
            });
        }
        task
    }

    /// The task as it is on its node, given the version that has passed the allocator. None if it
    /// had no node, or has ended.
    fn placed(&self, allocated: &Task) -> Option<Task> {
        let had_node = self.node.is_some() && self.state >= TaskState::Assigned;
        // A task stays new if its network has no address left.
        if !had_node || allocated.status.state != TaskState::Pending {
            return None;
        }

        let mut task = allocated.clone();
        task.status.state = if self.has_container() {
            self.state
        } else {
            TaskState::Assigned
        };
        task.status.message = status_message(task.status.state);

        // The allocator has given the task the present endpoint, but an update compares the one
        // that it was made for.
        if let Some(endpoint) = &mut task.endpoint
            && let Some(spec) = &self.spec
            && let Some(earlier) = &spec.endpoint
        {
            Arc::make_mut(endpoint).spec.clone_from(earlier);
        }
        Some(task)
    }
}

/// Shares out the generic resources of each node among its tasks that have not ended.
fn claim_generic_resources(store: &Store, tasks: &mut [Task]) {
    let mut free_by_node: FlatMap<NodeId, Vec<GenericResource>> = FlatMap::new();
    for task in tasks {
        let reserved = &task.spec.resources.reservations.generic;
        if let Some(node) = task.node_id
            && !reserved.is_empty()
            && task.status.state <= TaskState::Running
        {
            let free = free_by_node
                .entry(node)
                .or_insert_with(|| offered_generic_resources(store, node));
            task.assigned_generic_resources = generic::claim(free, reserved);
        }
    }
}

fn offered_generic_resources(store: &Store, node: NodeId) -> Vec<GenericResource> {
    store
        .node(node)
        .and_then(|node| node.description.as_ref()?.resources.as_ref())
        .map(|offered| offered.generic.clone())
        .unwrap_or_default()
}

const fn status_message(state: TaskState) -> Text {
    Text::constant(match state {
        TaskState::Assigned => "scheduler assigned task to node",
        TaskState::Rejected => "preparing",
        TaskState::Complete => "finished",
        TaskState::Shutdown => "shutdown",
        _ => "started",
    })
}

impl Swarm {
    /// Creates tasks on their nodes, the oldest of a slot first, then lets a new leader take over.
    /// No component may have seen their services yet.
    pub(crate) fn adopt(&mut self, old_tasks: &[OldTask]) {
        // Only the allocator runs until the tasks are on their nodes.
        let settings = Arc::make_mut(&mut self.kernel.settings);
        let components = std::mem::replace(&mut settings.components, Components::ALLOCATOR);
        self.restart_leader();

        let created = self.create_old(old_tasks);
        let placed = created
            .iter()
            .filter_map(|&(id, old)| old.placed(self.kernel.store.task(id)?))
            .collect();
        self.start_adopted(placed);
        self.restore_volumes(&created);

        Arc::make_mut(&mut self.kernel.settings).components = components;
        self.leader.stop(&mut self.kernel);
        self.leader = Leader::trusting(&mut self.kernel);
        self.settle();
        self.resume_adopted(&created);
    }

    /// Writes tasks to the store, and returns each with its new ID.
    fn create_old<'o>(&mut self, old_tasks: &'o [OldTask]) -> Vec<(TaskId, &'o OldTask)> {
        let now = self.kernel.now;
        self.write(|tx| {
            let cluster = Arc::clone(tx.store().cluster());
            old_tasks
                .iter()
                .filter_map(|old| {
                    let task = old.to_task(&cluster, tx.store().service(old.service)?, now);
                    Some((tx.create_task(task), old))
                })
                .collect()
        })
    }

    /// Gives tasks their generic resources and their containers, and writes them to the store.
    fn start_adopted(&mut self, mut tasks: Vec<Task>) {
        claim_generic_resources(&self.kernel.store, &mut tasks);

        for task in &mut tasks {
            let Some(node) = task.node_id else { continue };

            // An assigned task has no container yet. `resume_adopted` starts it.
            if task.status.state == TaskState::Assigned {
                continue;
            }

            // If the task is to stop, its agent learns that only afterwards.
            let mut wanted = task.clone();
            wanted.desired_state = wanted.desired_state.min(TaskState::Complete);
            let agent = self.agents.get_mut(node);
            task.status.container = agent.adopt(&mut self.kernel, node, &wanted);
            self.proxies.note(&Arc::new(task.clone()));
            self.kernel.changed.note_assigned(task.service_id);
        }

        self.write(|tx| {
            for old in tasks {
                tx.update_task(old.id, |task| *task = old);
            }
        });
    }

    /// Puts the volumes of each slot on the nodes of its running tasks and of its last container.
    fn restore_volumes(&mut self, created: &[(TaskId, &OldTask)]) {
        let mut seen_slots = BTreeSet::new();
        for &(id, old) in created.iter().rev() {
            let has_run = old.state >= TaskState::Running && old.state != TaskState::Rejected;
            if has_run
                && let Some(node) = old.node
                && let Some(task) = self.kernel.store.task(id).cloned()
                && !task.spec.container.mounts.is_empty()
            {
                let is_last_of_slot = seen_slots.insert((old.service, task.slot_key()));
                if is_last_of_slot || old.state == TaskState::Running {
                    adopt_volumes(&mut self.kernel, node, &task);
                }
            }
        }
    }

    /// Hands the agents the tasks that they have yet to start or to stop.
    fn resume_adopted(&mut self, created: &[(TaskId, &OldTask)]) {
        for &(id, old) in created {
            let Some(task) = self.kernel.store.task(id) else {
                continue;
            };

            let is_to_start = task.status.state == TaskState::Assigned;
            let is_to_stop = task.status.state == TaskState::Running && !task.is_wanted();
            if (is_to_start || is_to_stop)
                && let Some(node) = old.node
            {
                let assignments = Assignments {
                    changed: vec![Arc::clone(task)],
                    withdrawn: Vec::new(),
                };
                self.deliver(node, &assignments);
            }
        }
        self.settle();
    }
}
