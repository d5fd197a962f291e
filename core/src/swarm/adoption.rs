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

/// A task from before the simulation.
#[derive(Clone, Debug)]
pub(crate) struct OldTask {
    pub(crate) service: ServiceId,
    /// Its slot; 0 if the service has one task on each node.
    pub(crate) slot: u64,
    pub(crate) node: Option<NodeId>,
    pub(crate) state: TaskState,
    pub(crate) desired_state: TaskState,
    /// The spec that it was made from, unless that is the present one.
    pub(crate) spec: Option<Arc<ServiceSpec>>,
    pub(crate) error: String,
    pub(crate) exit_code: i32,
    /// Whether its end no longer counts as a restart.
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

    /// Whether its agent still has its container.
    fn has_container(&self) -> bool {
        self.state == TaskState::Running
            || (self.state, self.desired_state) == (TaskState::Complete, TaskState::Complete)
    }

    /// The task as it is created. Unless it has ended, it is new, so that it gets addresses.
    fn created(&self, cluster: &Cluster, service: &Service, now: SimTime) -> Task {
        let made_from = Service {
            spec: Arc::clone(self.spec.as_ref().unwrap_or(&service.spec)),
            // A snapshot keeps the form of the present spec only.
            form: self
                .spec
                .as_ref()
                .map_or(service.form, |_| SpecForm::default()),
            ..service.clone()
        };
        let mut task = new_task(cluster, &made_from, self.slot, self.node, now);
        task.desired_state = self.desired_state;
        // Without a version, a task is compared by its spec and is not part of the restart history.
        if self.spec.is_some() || self.is_expired {
            task.spec_version = None;
        }
        if self.state > TaskState::Running && !self.has_container() {
            task.status.state = self.state;
            task.status.message = message(self.state);
            task.status.err = Text::from(self.error.clone());
            task.status.container = self.node.map(|_| ContainerStatus {
                exit_code: self.exit_code,
                ..ContainerStatus::default()
            });
        }
        task
    }
}

const fn message(state: TaskState) -> Text {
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
    pub(crate) fn adopt(&mut self, old: &[OldTask]) {
        let settings = Arc::make_mut(&mut self.kernel.settings);
        let components = std::mem::replace(&mut settings.components, Components::ALLOCATOR);
        self.restart_leader();
        let now = self.kernel.now;
        let created: Vec<(TaskId, &OldTask)> = self.write(|tx| {
            let cluster = Arc::clone(tx.store().cluster());
            let created = old.iter().filter_map(|old| {
                let task = old.created(&cluster, tx.store().service(old.service)?, now);
                Some((tx.create_task(task), old))
            });
            created.collect()
        });
        let tasks = created.iter().filter_map(|&(id, old)| {
            let task = self.kernel.store.task(id)?;
            // A task stays new if its network has no address left.
            let is_placed = old.node.is_some() && old.state >= TaskState::Assigned;
            (is_placed && task.status.state == TaskState::Pending).then(|| {
                let mut task = Task::clone(task);
                task.status.state = if old.has_container() {
                    old.state
                } else {
                    TaskState::Assigned
                };
                task.status.message = message(task.status.state);
                // The allocator has given it the present endpoint, but an update compares the one
                // that it was made for.
                let earlier = old.spec.as_ref().and_then(|it| it.endpoint.as_ref());
                if let Some((endpoint, earlier)) = task.endpoint.as_mut().zip(earlier) {
                    Arc::make_mut(endpoint).spec.clone_from(earlier);
                }
                task
            })
        });
        let tasks = tasks.collect();
        self.start_old(tasks);
        self.restore_volumes(&created);
        Arc::make_mut(&mut self.kernel.settings).components = components;
        self.leader.stop(&mut self.kernel);
        self.leader = Leader::trusting(&mut self.kernel);
        self.settle();
        self.resume_old(&created);
    }

    /// Puts tasks on their nodes.
    fn start_old(&mut self, mut tasks: Vec<Task>) {
        let mut free: FlatMap<NodeId, Vec<GenericResource>> = FlatMap::new();
        for task in &mut tasks {
            let Some(node) = task.node_id else { continue };
            let wanted = &task.spec.resources.reservations.generic;
            if !wanted.is_empty() && task.status.state <= TaskState::Running {
                let free = free.entry(node).or_insert_with(|| {
                    let node = self.kernel.store.node(node);
                    let offered =
                        node.and_then(|node| node.description.as_ref()?.resources.as_ref());
                    offered
                        .map(|offered| offered.generic.clone())
                        .unwrap_or_default()
                });
                task.assigned_generic_resources = generic::claim(free, wanted);
            }
            if task.status.state == TaskState::Assigned {
                continue;
            }
            // Its agent learns only afterwards that it is to stop.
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

    /// The data of a slot is where its last container was.
    fn restore_volumes(&mut self, created: &[(TaskId, &OldTask)]) {
        let mut seen = BTreeSet::new();
        for &(id, old) in created.iter().rev() {
            let has_run = old.state >= TaskState::Running && old.state != TaskState::Rejected;
            let task = self.kernel.store.task(id).filter(|_| has_run).cloned();
            if let Some((task, node)) = task.zip(old.node)
                && !task.spec.container.mounts.is_empty()
                && (seen.insert((old.service, task.slot_key())) || old.state == TaskState::Running)
            {
                adopt_volumes(&mut self.kernel, node, &task);
            }
        }
    }

    /// Hands the agents the tasks that they have yet to start or to stop.
    fn resume_old(&mut self, created: &[(TaskId, &OldTask)]) {
        for &(id, old) in created {
            let task = self.kernel.store.task(id).filter(|task| {
                task.status.state == TaskState::Assigned
                    || task.status.state == TaskState::Running && !task.is_wanted()
            });
            if let Some((task, node)) = task.zip(old.node) {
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
