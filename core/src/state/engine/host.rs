//! What an engine keeps whether or not it is in a swarm: its bridge networks, and the addresses of
//! its standalone containers.
//!
//! Upstream: moby `libnetwork/{controller,network,endpoint}.go`. Machines are identified by
//! hostname, because a machine has no node id outside of a swarm and gets a new one each time it
//! joins.

use std::sync::Arc;

use super::ImageBackend;
use crate::base::collections::{BTreeMap, FlatMap, FlatSet};
use crate::base::ids::{NodeId, TaskId};
use crate::base::time::SimTime;
use crate::state::model::{Cidr, NetworkSpec, NodeDescription};

/// The local state of all engines.
#[derive(Clone, Debug, Default)]
pub struct Hosts {
    /// The machine at which the current command or request runs.
    pub current: Arc<NodeDescription>,
    /// User-defined bridge networks, by hostname.
    pub networks: BTreeMap<String, Vec<LocalNetwork>>,
    /// The endpoints of all running standalone containers.
    pub endpoints: Vec<LocalEndpoint>,
    /// The node of each machine when it got its first standalone container, which fixes the ids of
    /// its predefined networks.
    pub first_nodes: BTreeMap<String, NodeId>,
    /// The hostname and the address of each machine, in the order of the scenario.
    pub(crate) machines: Arc<[(String, String)]>,
    /// By hostname: what the engines report that were restarted with other labels.
    pub(crate) descriptions: FlatMap<String, Arc<NodeDescription>>,
    /// The hostnames of the machines that have the image store of containerd.
    pub(crate) with_containerd: Arc<FlatSet<String>>,
    serial: u32,
}

/// The id of the first machine in the network while it is no node. The others count down from here.
const FIRST_OUTSIDE: u32 = u32::MAX - 1;

impl Hosts {
    /// The id of a machine in the network while it is no node, by its index.
    pub(crate) fn outside_id(index: usize) -> NodeId {
        NodeId(FIRST_OUTSIDE - u32::try_from(index).unwrap_or(0))
    }

    /// The hostname of the machine with an id from [`Self::outside_id`].
    pub(crate) fn outside_name(&self, id: NodeId) -> Option<&String> {
        let index = usize::try_from(FIRST_OUTSIDE.checked_sub(id.0)?).ok()?;
        self.machines.get(index).map(|(name, _)| name)
    }

    /// Whether an id comes from [`Self::outside_id`], or stands for the current machine outside of
    /// a swarm.
    pub(crate) fn is_outside(&self, id: NodeId) -> bool {
        id.0 > FIRST_OUTSIDE || self.outside_name(id).is_some()
    }

    /// The image store of a machine.
    pub(crate) fn image_store(&self, hostname: &str) -> ImageBackend {
        if self.with_containerd.contains(hostname) {
            ImageBackend::Containerd
        } else {
            ImageBackend::Overlay2
        }
    }

    /// A number that was not returned before, to derive an id from.
    pub(crate) fn next_serial(&mut self) -> u32 {
        self.serial += 1;
        self.serial
    }

    /// The endpoints of a standalone container.
    pub(crate) fn endpoints_of(&self, container: TaskId) -> impl Iterator<Item = &LocalEndpoint> {
        self.endpoints
            .iter()
            .filter(move |endpoint| endpoint.container == container)
    }

    /// The endpoints of standalone containers in the network with this id.
    pub(crate) fn endpoints_in<'h>(
        &'h self,
        network: &'h str,
    ) -> impl Iterator<Item = &'h LocalEndpoint> {
        self.endpoints
            .iter()
            .filter(move |endpoint| endpoint.network_id == network)
    }
}

/// A user-defined bridge network.
#[derive(Clone, Debug)]
pub struct LocalNetwork {
    /// The network's id.
    pub id: String,
    /// The network's settings, with subnet and gateway filled in.
    pub spec: NetworkSpec,
    /// When it was created.
    pub created_at: SimTime,
}

/// A standalone container in a network.
#[derive(Clone, Debug)]
pub struct LocalEndpoint {
    /// The endpoint's id.
    pub id: String,
    /// The container.
    pub container: TaskId,
    /// The name of the container.
    pub name: String,
    /// The hostname of its machine.
    pub host: String,
    /// The id of the network.
    pub network_id: String,
    /// The name of the network.
    pub network: String,
    /// The endpoint's address; none in the networks `host` and `none`.
    pub address: Option<Cidr>,
    /// The address of the machine in a bridge network; otherwise empty.
    pub gateway: String,
    /// Whether the network has no route to the outside.
    pub is_internal: bool,
}

/// Whether a name is reserved for a predefined network. These have no name resolution.
pub(crate) fn is_predefined_network(name: &str) -> bool {
    matches!(name, "bridge" | "host" | "none" | "default")
}
