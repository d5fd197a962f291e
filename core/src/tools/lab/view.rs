//! What a test can see of a cluster at one moment.

use serde::Serialize;

use super::error::Error;
use super::session::unknown;
use crate::run::report::rooms::NodeCapacity;
use crate::state::model::{Availability, Labels, NodeRole, NodeState, Service};
use crate::swarm::Swarm;

/// The cluster at one moment, as an invariant sees it.
#[derive(Clone, Copy, Debug)]
pub struct ClusterSnapshot<'s> {
    pub(super) swarm: &'s Swarm,
}

/// A node with what is on it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct NodeSnapshot {
    /// Its hostname.
    pub name: String,
    /// Its role.
    pub role: NodeRole,
    /// Its state, as the managers see it.
    pub state: NodeState,
    /// Whether it takes tasks.
    pub availability: Availability,
    /// Its node labels.
    pub labels: Labels,
    /// The CPU that no task reserves, in billionths of a core.
    pub cpu_free_nano: i64,
    /// The memory that no task reserves.
    pub memory_free_bytes: i64,
    /// The service of each task that serves on it.
    pub serving: Vec<String>,
}

impl ClusterSnapshot<'_> {
    /// The number of tasks of a service whose containers run and are healthy, whatever the managers know.
    pub fn serving(&self, service: &str) -> Result<usize, Error> {
        Ok(self
            .swarm
            .serving_nodes(find_service(self.swarm, service)?)
            .count())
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
            let tasks = store
                .tasks_of_node(node.id)
                .filter(|it| self.swarm.serves(it));
            NodeSnapshot {
                role: node.role,
                state: node.status.state,
                availability: node.spec.availability,
                labels: node.spec.annotations.labels.clone(),
                cpu_free_nano: room.cpu_free_nano(),
                memory_free_bytes: room.memory_free_bytes(),
                name: room.node,
                serving: tasks
                    .filter_map(|it| Some(store.service(it.service_id?)?.name().to_owned()))
                    .collect(),
            }
        });
        nodes.collect()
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
