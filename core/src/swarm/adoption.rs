//! A swarm that already runs tasks when the simulation begins.
//!
//! A new leader finds such tasks in the store and adopts them (`orchestrator::task_init`), whether or
//! not the scheduler would place them there now. The allocator gives them addresses first.

use std::sync::Arc;

use super::{Leader, Swarm};
use crate::base::collections::FlatMap;
use crate::base::ids::{NodeId, ServiceId, TaskId};
use crate::manager::orchestrator::task::new_task;
use crate::manager::scheduler::generic;
use crate::state::context::Components;
use crate::state::model::{GenericResource, Task, TaskState, Text};

const MESSAGE_STARTED: Text = Text::constant("started");
const MESSAGE_FINISHED: Text = Text::constant("finished");

/// A task from before the simulation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct OldTask {
    /// Its service.
    pub(crate) service: ServiceId,
    /// Its slot; 0 if the service has one task on each node.
    pub(crate) slot: u64,
    /// Its node.
    pub(crate) node: NodeId,
    /// Whether it has run to completion. Otherwise it is running.
    pub(crate) is_complete: bool,
}

impl Swarm {
    /// Creates tasks on their nodes, then lets a new leader take over. No component may have seen
    /// their services yet.
    pub(crate) fn adopt(&mut self, old: &[OldTask]) {
        let settings = Arc::make_mut(&mut self.kernel.settings);
        let components = std::mem::replace(&mut settings.components, Components::ALLOCATOR);
        self.restart_leader();
        let now = self.kernel.now;
        let created: Vec<(TaskId, bool)> = self.write(|tx| {
            let cluster = Arc::clone(tx.store().cluster());
            let create = |old: &OldTask| {
                let service = tx.store().service(old.service).cloned()?;
                let mut task = new_task(&cluster, &service, old.slot, Some(old.node), now);
                if service.spec.mode.is_job() {
                    task.desired_state = TaskState::Complete;
                }
                Some((tx.create_task(task), old.is_complete))
            };
            old.iter().filter_map(create).collect()
        });
        let tasks = created.into_iter().filter_map(|(id, is_complete)| {
            let task = self.kernel.store.task(id)?;
            // A task stays new if its network has no address left.
            (task.status.state == TaskState::Pending).then(|| {
                let mut task = Task::clone(task);
                (task.status.state, task.status.message) = if is_complete {
                    (TaskState::Complete, MESSAGE_FINISHED)
                } else {
                    (TaskState::Running, MESSAGE_STARTED)
                };
                task
            })
        });
        let tasks = tasks.collect();
        self.start_old(tasks);
        Arc::make_mut(&mut self.kernel.settings).components = components;
        self.leader.stop(&mut self.kernel);
        self.leader = Leader::trusting(&mut self.kernel);
        self.settle();
    }

    /// Puts tasks on their nodes.
    fn start_old(&mut self, mut tasks: Vec<Task>) {
        let mut free: FlatMap<NodeId, Vec<GenericResource>> = FlatMap::new();
        for task in &mut tasks {
            let Some(node) = task.node_id else { continue };
            let wanted = &task.spec.resources.reservations.generic;
            if !wanted.is_empty() && task.status.state == TaskState::Running {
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
            let agent = self.agents.get_mut(node);
            task.status.container = agent.adopt(&mut self.kernel, node, task);
            self.proxies.note(&Arc::new(task.clone()));
            self.kernel.changed.note_assigned(task.service_id);
        }
        self.write(|tx| {
            for old in tasks {
                tx.update_task(old.id, |task| *task = old);
            }
        });
    }
}
