//! The routing mesh: load-balances connections to published ports and virtual IPs.
//!
//! Upstream: moby `daemon/libnetwork/{service_common,service_linux}.go`, and the kernel's IPVS.
//! Each engine learns of endpoints by `gossip` and sets up its own `balancer` for them, with a
//! `table` in the kernel. So nodes can disagree with each other and with the store. Tables are
//! updated on demand: a swarm without connections costs nothing here. `trail` keeps the way of the
//! last request, for the playground.

mod balancer;
mod connect;
mod contacts;
mod gossip;
mod names;
mod source;
mod standalone;
mod table;
mod trail;

pub(crate) use balancer::{Balancer, has_lost_backends, loses_changed_ports, publishers};
pub(crate) use connect::{Asker, ConnectResult, Owner};
pub(crate) use contacts::Contacts;
pub(crate) use gossip::{
    BackendCandidate, GossipDelays, GossipSilence, GossipUpdate, candidates_of, gossip_max_ns,
    gossip_updates, rejoined_services,
};
pub(crate) use names::{NamedService, find_service, networks_of};
pub(crate) use table::BackendTable;
pub(crate) use trail::{Hops, RequestTrail, TrailEnd};

use std::sync::Arc;

use crate::base::collections::BTreeMap;
use crate::base::ids::{NetworkId, NodeId, ServiceId, TaskId};
use crate::node::agent::{Agents, Container};
use crate::shell::Files;
use crate::state::context::Context;
use crate::state::model::{PortConfig, PortProtocol, PublishMode, Service, Task};
use crate::state::store::Store;

/// Identifies a backend table.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct TableKey {
    node: NodeId,
    service: ServiceId,
    side: Side,
    /// On the routing mesh, the binding of the service's published ports.
    binding: Option<TaskId>,
}

/// The backend tables of all nodes.
#[derive(Clone, Debug, Default)]
pub struct Mesh {
    /// The index of each table in `tables`.
    numbers: BTreeMap<TableKey, u32>,
    tables: Vec<BackendTable>,
    /// How often the backends of a table have changed.
    revision: u64,
    /// Container files that were changed.
    files: BTreeMap<TaskId, Files>,
    /// The number of names that were resolved.
    query_count: u64,
    pub(crate) contacts: Contacts,
    /// The host on the internet that a program has last asked for.
    pub(crate) last_internet_host: Option<String>,
    /// The way of the last request of a program such as `curl`.
    pub(crate) last_request: Option<Arc<RequestTrail>>,
}

/// What the mesh reads: the shared state, and the agents with their containers.
#[derive(Clone, Copy)]
pub(crate) struct MeshView<'s> {
    pub(crate) context: &'s Context,
    pub(crate) agents: &'s Agents,
}

impl<'s> MeshView<'s> {
    /// The container of a task, on its assigned node.
    pub(crate) fn container(self, task: TaskId) -> Option<&'s Container> {
        self.container_of(self.context.store.task(task)?)
    }

    /// Like [`Self::container`], for a task that was read from the store.
    #[inline]
    pub(crate) fn container_of(self, task: &Task) -> Option<&'s Container> {
        self.agents.get(task.node_id?)?.container(task.id)
    }
}

/// The network as containers see it, for programs that open connections.
pub struct DataPlane<'s> {
    pub(crate) cluster: MeshView<'s>,
    pub(crate) mesh: &'s mut Mesh,
}

/// The address that a node load-balances.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Side {
    /// A published port.
    Ingress,
    /// The virtual IP of a service on this network.
    Inside(NetworkId),
}

impl Mesh {
    /// Brings a node's table up to date with its balancer, and returns its index. None without
    /// backends.
    pub(crate) fn sync_table(
        &mut self,
        node: NodeId,
        side: Side,
        candidates: &[BackendCandidate],
        balancer: &Balancer,
    ) -> Option<u32> {
        let sample = &candidates[balancer.backends.first()?.index];
        let key = TableKey {
            node,
            service: sample.service,
            side,
            binding: (side == Side::Ingress).then_some(sample.ports.binding),
        };

        let next = u32::try_from(self.tables.len()).unwrap_or(u32::MAX);
        let number = *self.numbers.entry(key).or_insert(next);
        if number == next {
            self.tables.push(BackendTable::default());
        }

        let has_changed = self.table(number).replace(balancer.tasks(candidates));
        if has_changed {
            self.revision += 1;
        }
        Some(number)
    }

    /// Changes whenever the backends of a table do.
    pub(crate) fn revision(&self) -> u64 {
        self.revision
    }

    /// Returns the tasks that get new connections from the table at an index.
    pub(crate) fn open_tasks(&self, number: u32) -> impl Iterator<Item = TaskId> {
        self.tables[number as usize].open()
    }

    /// The table at an index.
    pub(crate) fn table(&mut self, number: u32) -> &mut BackendTable {
        &mut self.tables[number as usize]
    }

    /// The files of a task's container, if they were changed since it started.
    pub fn files(&self, task: TaskId) -> Option<&Files> {
        self.files.get(&task)
    }

    /// Frees the files of a container that was removed.
    pub(crate) fn forget_files(&mut self, task: TaskId) {
        self.files.remove(&task);
    }

    /// Replaces the files of a task's container.
    pub(crate) fn set_files(&mut self, task: TaskId, files: Files) {
        self.files.insert(task, files);
    }
}

/// A published port with its protocol.
pub(crate) type MeshPort = (u32, PortProtocol);

/// The target port of a published port.
pub(crate) fn target_port(ports: &[PortConfig], port: MeshPort, mode: PublishMode) -> Option<u32> {
    let (published, protocol) = port;
    let config = ports.iter().find(|config| {
        config.publish_mode == mode
            && config.protocol == protocol
            && config.published_port == published
    })?;
    Some(config.target_port)
}

/// The target port of a port that a service publishes.
pub(crate) fn published_by(service: &Service, port: MeshPort, mode: PublishMode) -> Option<u32> {
    let ports = &service.endpoint.as_ref()?.ports;
    let (number, _) = port;
    // A long list comes from ranges, which are in order, so the port is likely to begin `after`.
    let (before, after) = ports.split_at(ports.partition_point(|it| it.published_port < number));
    target_port(after, port, mode).or_else(|| target_port(before, port, mode))
}

/// The service that publishes an ingress port, and the target port.
pub(crate) fn published(store: &Store, port: MeshPort) -> Option<(ServiceId, u32)> {
    let (number, _) = port;
    store.services_by_port(number).find_map(|service| {
        let target = published_by(service, port, PublishMode::Ingress)?;
        Some((service.id, target))
    })
}
