//! What a test can see of a cluster at one moment.

use serde::Serialize;

use super::error::Error;
use super::session::{Session, unknown};
use crate::base::collections::FlatSet;
use crate::run::report::rooms::NodeCapacity;
use crate::run::scenario::{NodeGrouping, engine_labels};
use crate::state::constraint::ENGINE_LABEL_PREFIX;
use crate::state::model::{Availability, Labels, Node, NodeRole, NodeState, Service, Task};
use crate::swarm::Swarm;

/// The cluster at one moment, as an invariant sees it.
#[derive(Clone, Copy, Debug)]
pub struct ClusterSnapshot<'s> {
    pub(super) swarm: &'s Swarm,
    pub(super) declared_labels: &'s FlatSet<String>,
}

/// A node with its free resources and the services that it serves.
#[derive(Clone, Debug, Eq, Serialize)]
#[non_exhaustive]
pub struct NodeSnapshot {
    /// The hostname of the node.
    pub name: String,
    /// The role of the node.
    pub role: NodeRole,
    /// The state of the node, as the managers see it.
    pub state: NodeState,
    /// Whether the node is active, paused or drained.
    pub availability: Availability,
    /// The node labels.
    pub labels: Labels,
    /// The CPU that no task reserves, in billionths of a core.
    pub cpu_free_nano: i64,
    /// The memory that no task reserves.
    pub memory_free_bytes: i64,
    /// The service of each task on the node whose container runs and is healthy.
    pub serving: Vec<String>,
    /// The service of each task on the node that could answer a new connection.
    pub available: Vec<String>,
    /// The ID of the node, as `docker node ls` shows it. It depends on the seed, so `==` ignores
    /// it.
    pub id: String,
    /// The labels of the node's engine.
    pub engine_labels: Labels,
}

impl PartialEq for NodeSnapshot {
    fn eq(&self, other: &Self) -> bool {
        self.name == other.name
            && self.role == other.role
            && self.state == other.state
            && self.availability == other.availability
            && self.labels == other.labels
            && self.engine_labels == other.engine_labels
            && self.cpu_free_nano == other.cpu_free_nano
            && self.memory_free_bytes == other.memory_free_bytes
            && self.serving == other.serving
            && self.available == other.available
    }
}

impl NodeSnapshot {
    /// Returns the name of the node's group, which is `""` if the node lacks the label.
    pub(super) fn group(&self, grouping: NodeGrouping<'_>) -> String {
        let group = grouping.group(
            &self.name,
            &|| self.id.clone(),
            self.role.as_str(),
            &self.labels,
            Some(&self.engine_labels),
        );
        group.unwrap_or_default().into_owned()
    }
}

/// Returns the labels of a machine as `per` names them, such as `zone` and `engine.labels.disk`.
pub(super) fn label_names(labels: &Labels, engine_labels: &Labels) -> impl Iterator<Item = String> {
    let of_engine = engine_labels
        .keys()
        .map(|key| format!("{ENGINE_LABEL_PREFIX}{key}"));
    labels.keys().cloned().chain(of_engine)
}

impl ClusterSnapshot<'_> {
    /// The number of tasks of a service whose containers run and are healthy, whatever the managers
    /// know. Only the upper bound of [`Property::serving`](super::Property::serving) counts so. A
    /// task that is still warming up counts too, so ask [`available`](Self::available) whether
    /// clients are served.
    pub fn serving(&self, service: &str) -> Result<usize, Error> {
        self.count(service, Swarm::is_healthy)
    }

    /// The number of tasks of a service that could answer a new connection, which is what the lower
    /// bound of [`Property::serving`](super::Property::serving) counts. Unlike
    /// [`serving`](Self::serving), it leaves out tasks that do not listen yet, have left the load
    /// balancer or are cut off.
    pub fn available(&self, service: &str) -> Result<usize, Error> {
        self.count(service, Swarm::is_available)
    }

    fn count(self, service: &str, is_counted: fn(&Swarm, &Task) -> bool) -> Result<usize, Error> {
        let service = find_service(self.swarm, service)?;
        let tasks = self.swarm.kernel.store.tasks_of_service(service.id);
        Ok(tasks.filter(|it| is_counted(self.swarm, it)).count())
    }

    /// The names of the services.
    pub fn services(&self) -> Vec<String> {
        self.swarm
            .kernel
            .store
            .services()
            .map(|it| it.name().to_owned())
            .collect()
    }

    /// The nodes of the swarm.
    pub fn nodes(&self) -> Vec<NodeSnapshot> {
        let nodes = self.swarm.kernel.store.nodes();
        nodes.map(|node| self.node_snapshot(node)).collect()
    }

    fn node_snapshot(self, node: &Node) -> NodeSnapshot {
        let capacity = NodeCapacity::of(&self.swarm.kernel.store, node);
        NodeSnapshot {
            role: node.role,
            state: node.status.state,
            availability: node.spec.availability,
            labels: node.spec.annotations.labels.clone(),
            cpu_free_nano: capacity.cpu_free_nano(),
            memory_free_bytes: capacity.memory_free_bytes(),
            name: capacity.node,
            serving: self.services_on(node, Swarm::is_healthy),
            available: self.services_on(node, Swarm::is_available),
            id: self.swarm.kernel.ids.text(node.id),
            engine_labels: engine_labels(node).cloned().unwrap_or_default(),
        }
    }

    /// Returns the name of the service of each task on a node that `is_counted`.
    fn services_on(self, node: &Node, is_counted: fn(&Swarm, &Task) -> bool) -> Vec<String> {
        let store = &self.swarm.kernel.store;
        store
            .tasks_of_node(node.id)
            .filter(|task| is_counted(self.swarm, task))
            .filter_map(|task| store.service(task.service_id?))
            .map(|service| service.name().to_owned())
            .collect()
    }
}

impl Session {
    /// The number of tasks of a service that could answer a new connection; see
    /// [`ClusterSnapshot::available`].
    pub fn available(&self, service: &str) -> Result<usize, Error> {
        self.snapshot().available(service)
    }
}

pub(super) fn find_service<'s>(swarm: &'s Swarm, name: &str) -> Result<&'s Service, Error> {
    let store = &swarm.kernel.store;
    let Some(service) = store.service_by_name(name) else {
        let names: Vec<&str> = store.services().map(|it| it.name()).collect();
        return Err(unknown("service", name, &names));
    };
    Ok(service)
}
