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
        (address, owner): (Ipv4Addr, Owner),
        port: u32,
        server: TaskId,
    ) -> Option<Ipv4Addr> {
        let store = &self.cluster.context.store;
        let server = self.cluster.task(server);
        let service = server.and_then(|task| task.service_id);
        let is_balanced =
            published(store, (port, PortProtocol::Tcp)).is_some_and(|(id, _)| Some(id) == service);
        match owner {
            Owner::Node(node) if is_balanced => self.balancer(node, |it| it.spec.ingress),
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
            Owner::Node(_) => store.node(asker.node)?.status.addr.parse().ok(),
            Owner::Service(_, network) => self.balancer(asker.node, |it| it.id == network),
            Owner::Task(_) if address.is_loopback() => Some(Ipv4Addr::LOCALHOST),
            Owner::Task(task) => {
                let endpoints = &self.cluster.context.hosts.endpoints;
                let Some(client) = asker.container else {
                    // A machine reaches its containers as the gateway of their bridge.
                    let mut own = endpoints.iter().filter(|it| it.container == task);
                    return own
                        .find(|it| it.address.is_some_and(|own| own.address == address))?
                        .gateway
                        .parse()
                        .ok();
                };
                let local = endpoints
                    .iter()
                    .filter(|it| it.container == client)
                    .map(|it| it.address);
                let overlay = self
                    .cluster
                    .task(client)?
                    .networks
                    .iter()
                    .map(|it| it.address);
                Some(
                    overlay
                        .chain(local)
                        .flatten()
                        .find(|own| own.contains(address))?
                        .address,
                )
            }
            Owner::Nobody | Owner::Elsewhere => None,
        }
    }

    /// The address of a node's load balancer on a network.
    fn balancer(&self, node: NodeId, is_it: impl Fn(&Network) -> bool) -> Option<Ipv4Addr> {
        let mut attachments = self.cluster.context.store.node(node)?.attachments.iter();
        Some(attachments.find(|it| is_it(&it.network))?.address?.address)
    }
}
