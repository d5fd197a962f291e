//! Destinations: what clients connect to, with the tasks that may be behind it.

use super::setup::TrafficTarget;
use crate::base::ids::NetworkId;
use crate::node::mesh::{self, BackendCandidate, MeshPort, MeshView, NamedService};
use crate::state::model::{PortProtocol, PublishMode};

/// What a client connects to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Address {
    /// A published port.
    Port(u32),
    /// A name in the networks of the client; without any, in those of the service.
    Name {
        name: String,
        networks: Option<Vec<NetworkId>>,
    },
}

impl Address {
    pub(super) fn of(target: &TrafficTarget) -> Self {
        match target {
            TrafficTarget::Port { port, .. } => Self::Port(*port),
            TrafficTarget::Name { service, .. } => Self::Name {
                name: service.clone(),
                networks: None,
            },
        }
    }
}

/// The target of one or more clients, with its possible backends.
#[derive(Clone, Debug)]
pub(super) struct Destination {
    pub(super) address: Address,
    pub(super) protocol: PortProtocol,
    /// The port of the process, for a client that names it.
    pub(super) port: Option<u32>,
    /// The network in which clients reach the service.
    pub(super) network: NetworkId,
    /// Whether clients connect to task addresses instead of a virtual IP.
    pub(super) is_rotating: bool,
    /// The tasks that nodes balance its connections to.
    pub(super) facts: Vec<BackendCandidate>,
    /// Tasks that publish the port in host mode.
    pub(super) hosts: Vec<BackendCandidate>,
    /// Incremented when any of this changes.
    pub(super) epoch: u64,
}

impl Destination {
    pub(super) fn new(address: Address, protocol: PortProtocol, port: Option<u32>) -> Self {
        Self {
            address,
            protocol,
            port,
            network: NetworkId(0),
            is_rotating: false,
            facts: Vec::new(),
            hosts: Vec::new(),
            epoch: 0,
        }
    }

    /// The published port, if it is one.
    pub(super) fn published(&self) -> Option<MeshPort> {
        match self.address {
            Address::Port(port) => Some((port, self.protocol)),
            Address::Name { .. } => None,
        }
    }

    /// Updates it from the cluster.
    pub(super) fn look(&mut self, cluster: MeshView<'_>, has_gossip_changed: bool) {
        let context = cluster.context;
        let (mut facts, mut hosts, mut is_rotating) = (Vec::new(), Vec::new(), false);
        match &self.address {
            &Address::Port(port) => {
                let port = (port, self.protocol);
                facts = mesh::publishers(cluster, port);
                let on_hosts = facts
                    .iter()
                    .filter(|it| it.target_port(port, PublishMode::Host).is_some());
                hosts = on_hosts.cloned().collect();
                facts.retain(|fact| fact.is_on_ingress(context));
            }
            Address::Name { name, networks } => {
                let found = mesh::find_service(context, name, networks.as_deref());
                if let Some(NamedService {
                    service,
                    network,
                    is_rotating: rotates,
                }) = found
                {
                    (self.network, is_rotating) = (network, rotates);
                    facts.extend(mesh::facts_of(cluster, service));
                    facts.retain(|fact| networks.is_none() || fact.is_on(network));
                }
            }
        }
        if has_gossip_changed
            || (is_rotating, &facts, &hosts) != (self.is_rotating, &self.facts, &self.hosts)
        {
            self.epoch += 1;
            (self.is_rotating, self.facts, self.hosts) = (is_rotating, facts, hosts);
        }
    }
}
