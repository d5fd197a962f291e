//! The client address that a container sees.
//!
//! Upstream: moby `libnetwork/service_linux.go`. A node that balances a connection replaces its
//! source by the node's own address on that overlay network. A port in host mode only changes the
//! destination.

use std::net::Ipv4Addr;

use super::{Asker, DataPlane, Owner, published};
use crate::base::ids::{NodeId, TaskId};
use crate::state::model::{Network, PortProtocol};

/// A machine's addresses on the networks `bridge` and `docker_gwbridge`.
const BRIDGE_GATEWAY: Ipv4Addr = Ipv4Addr::new(172, 17, 0, 1);
const OVERLAY_GATEWAY: Ipv4Addr = Ipv4Addr::new(172, 18, 0, 1);

impl DataPlane<'_> {
    /// The source address of a connection when it arrives at `server`. None if the address of the
    /// client is not known.
    pub fn source(
        &self,
        asker: Asker,
        destination: (Ipv4Addr, Owner),
        port: u32,
        server: TaskId,
    ) -> Option<Ipv4Addr> {
        let (address, owner) = destination;
        let store = &self.cluster.context.store;
        let server = self.cluster.task(server);
        let service = server.and_then(|task| task.service_id);
        let is_ingress_port =
            published(store, (port, PortProtocol::Tcp)).is_some_and(|(id, _)| Some(id) == service);

        match owner {
            Owner::Node(node) if is_ingress_port => {
                self.balancer_address(node, |it| it.spec.ingress)
            }
            // From the machine's loopback and from its containers, `docker-proxy` relays the
            // connection.
            Owner::Node(node)
                if node == asker.node && (address.is_loopback() || asker.container.is_some()) =>
            {
                let mut networks = server.iter().flat_map(|task| &task.networks);
                let has_overlay = networks.any(|it| it.address.is_some());
                Some(if has_overlay {
                    OVERLAY_GATEWAY
                } else {
                    BRIDGE_GATEWAY
                })
            }
            // A port in host mode keeps the address of the client's machine.
            Owner::Node(_) => store.node(asker.node)?.status.addr.parse().ok(),
            // The client's own node balances a connection to a virtual IP.
            Owner::Service(_, network) => self.balancer_address(asker.node, |it| it.id == network),
            Owner::Task(_) if address.is_loopback() => Some(Ipv4Addr::LOCALHOST),
            Owner::Task(task) => match asker.container {
                Some(client) => self.address_towards(client, address),
                // A machine reaches its containers as the gateway of their bridge.
                None => self.gateway_of(task, address),
            },
            Owner::Nobody | Owner::Elsewhere => None,
        }
    }

    /// The address of a container in the subnet of a destination.
    fn address_towards(&self, container: TaskId, destination: Ipv4Addr) -> Option<Ipv4Addr> {
        let endpoints = &self.cluster.context.hosts.endpoints;
        let local = endpoints
            .iter()
            .filter(|endpoint| endpoint.container == container)
            .filter_map(|endpoint| endpoint.address);
        let task = self.cluster.task(container)?;
        let overlay = task.networks.iter().filter_map(|it| it.address);

        let cidr = overlay.chain(local).find(|it| it.contains(destination))?;
        Some(cidr.address)
    }

    /// The gateway of the network in which a container has an address.
    fn gateway_of(&self, container: TaskId, address: Ipv4Addr) -> Option<Ipv4Addr> {
        let endpoints = &self.cluster.context.hosts.endpoints;
        let endpoint = endpoints.iter().find(|endpoint| {
            endpoint.container == container
                && endpoint.address.is_some_and(|cidr| cidr.address == address)
        })?;
        endpoint.gateway.parse().ok()
    }

    /// The address of a node's load balancer on a network.
    fn balancer_address(
        &self,
        node: NodeId,
        is_network: impl Fn(&Network) -> bool,
    ) -> Option<Ipv4Addr> {
        let mut attachments = self.cluster.context.store.node(node)?.attachments.iter();
        let attachment = attachments.find(|it| is_network(&it.network))?;
        Some(attachment.address?.address)
    }
}
