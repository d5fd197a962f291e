//! What a test can see of a cluster at one moment.

use serde::Serialize;

use super::error::Error;
use super::session::{Session, unknown};
use crate::run::report::rooms::NodeCapacity;
use crate::state::model::{Availability, Labels, NodeRole, NodeState, Service, Task};
use crate::swarm::Swarm;

/// The cluster at one moment, as an invariant sees it.
#[derive(Clone, Copy, Debug)]
pub struct ClusterSnapshot<'s> {
    pub(super) swarm: &'s Swarm,
}

/// A node with its free resources and the services that it serves.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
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
}

impl ClusterSnapshot<'_> {
    /// The number of tasks of a service whose containers run and are healthy, whatever the managers know.
    pub fn serving(&self, service: &str) -> Result<usize, Error> {
        self.count(service, Swarm::is_healthy)
    }

    /// The number of tasks of a service that could answer a new connection. Unlike [`serving`](Self::serving), it
    /// leaves out tasks that do not listen yet, have left the load balancer or are cut off.
    pub fn available(&self, service: &str) -> Result<usize, Error> {
        self.count(service, Swarm::is_available)
    }

    fn count(self, service: &str, counts: fn(&Swarm, &Task) -> bool) -> Result<usize, Error> {
        let service = find_service(self.swarm, service)?;
        let tasks = self.swarm.kernel.store.tasks_of_service(service.id);
        Ok(tasks.filter(|it| counts(self.swarm, it)).count())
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
        let store = &self.swarm.kernel.store;
        let nodes = store.nodes().map(|node| {
            let room = NodeCapacity::of(store, node);
            let services = |counts: fn(&Swarm, &Task) -> bool| {
                let tasks = store
                    .tasks_of_node(node.id)
                    .filter(|it| counts(self.swarm, it));
                tasks
                    .filter_map(|it| Some(store.service(it.service_id?)?.name().to_owned()))
                    .collect()
            };
            NodeSnapshot {
                role: node.role,
                state: node.status.state,
                availability: node.spec.availability,
                labels: node.spec.annotations.labels.clone(),
                cpu_free_nano: room.cpu_free_nano(),
                memory_free_bytes: room.memory_free_bytes(),
                name: room.node,
                serving: services(Swarm::is_healthy),
                available: services(Swarm::is_available),
            }
        });
        nodes.collect()
    }
}

impl Session {
    /// The number of tasks of a service that could answer a new connection; see [`ClusterSnapshot::available`].
    pub fn available(&self, service: &str) -> Result<usize, Error> {
        let swarm = self.simulation().swarm();
        ClusterSnapshot { swarm }.available(service)
    }
}

pub(super) fn find_service<'s>(swarm: &'s Swarm, name: &str) -> Result<&'s Service, Error> {
    let store = &swarm.kernel.store;
    store.service_by_name(name).map(|it| &**it).ok_or_else(|| {
        unknown(
            "service",
            name,
            &store.services().map(|it| it.name()).collect::<Vec<_>>(),
        )
    })
}
