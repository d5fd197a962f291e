//! What the moments up to some time add up to.

use std::sync::Arc;

use super::{MomentEvent, NodeTransition, ServiceTransition, TaskSnapshot, TaskTransition};
use crate::base::collections::{BTreeMap, FlatMap};
use crate::base::ids::{NodeId, ServiceId, TaskId};
use crate::state::model::{Node, Service, Task};
use crate::swarm::log_details::ContainerKey;

/// The containers that run on the machines and, apart from them, what the managers list.
#[derive(Debug, Default)]
pub struct RunState<'m> {
    /// The running containers, each with the hostname of its machine.
    containers: BTreeMap<ContainerKey, &'m str>,
    tasks: BTreeMap<TaskId, &'m TaskSnapshot<'m>>,
    pub(crate) nodes: FlatMap<NodeId, &'m Arc<Node>>,
    pub(crate) services: FlatMap<ServiceId, &'m Arc<Service>>,
    pub(crate) leader: Option<NodeId>,
}

impl<'m> RunState<'m> {
    /// Returns the running containers, plain ones too, each with the hostname of its machine.
    pub fn containers(&self) -> impl Iterator<Item = (TaskId, &'m str)> {
        self.containers.iter().map(|(key, &host)| (key.id, host))
    }

    /// Returns the tasks that the managers list.
    pub fn tasks(&self) -> impl Iterator<Item = Task> {
        self.tasks.values().map(|task| task.to_task())
    }

    pub(crate) fn has_plain_container(&self, hostname: &str) -> bool {
        let mut containers = self.containers.iter();
        containers.any(|(key, &host)| key.task().is_none() && host == hostname)
    }

    pub(crate) fn apply(&mut self, event: &'m MomentEvent<'m>) {
        match *event {
            MomentEvent::ProcessStarted {
                container, host, ..
            } => {
                self.containers.insert(container, host);
            }
            MomentEvent::ProcessEnded { container, .. } => {
                self.containers.remove(&container);
            }
            MomentEvent::Task(ref task, TaskTransition::Deleted) => {
                self.tasks.remove(&task.id());
            }
            MomentEvent::Task(ref task, _) => {
                self.tasks.insert(task.id(), task);
            }
            MomentEvent::Node(node, NodeTransition::Deleted) => {
                self.nodes.remove(&node.id);
            }
            MomentEvent::Node(node, _) => {
                self.nodes.insert(node.id, node);
            }
            MomentEvent::Service(service, ServiceTransition::Deleted) => {
                self.services.remove(&service.id);
            }
            MomentEvent::Service(service, _) => {
                self.services.insert(service.id, service);
            }
            MomentEvent::Leader(node) => self.leader = node,
            _ => {}
        }
    }
}
