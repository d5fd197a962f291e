//! Connections between containers and machines.
//!
//! Upstream: the kernel's TCP and IPVS, moby `daemon/libnetwork/{sandbox,service_linux}.go`. A
//! machine can reach other machines; a container can reach its networks and all machines. A
//! connection to a published port or a virtual IP is load-balanced by the node that receives it.
//!
//! Not modelled: container addresses as seen from their machine, and `--internal` networks.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::table::TableEntry;
use super::{
    BackendCandidate, Balancer, DataPlane, GossipDelays, Hops, MeshPort, MeshView, Side,
    candidates_of, gossip_updates, loses_changed_ports, publishers, target_port,
};
use crate::base::ids::{NetworkId, NodeId, ServiceId, TaskId};
use crate::base::time::MICROSECOND;
use crate::node::agent::{Listening, hostname_of};
use crate::state::model::{PortProtocol, PublishMode, Task};
use crate::state::registry::image_of;
use crate::state::store::Store;
use crate::state::template::spec_on_node;

/// Round-trip time of a ping within a machine; an assumption, not a measurement.
const ECHO_NS: u64 = 60 * MICROSECOND;

/// The client that opens a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Asker {
    /// The client's machine.
    pub node: NodeId,
    /// The task of its container; none for a program on the machine itself.
    pub container: Option<TaskId>,
}

/// The owner of an address.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Owner {
    /// A machine.
    Node(NodeId),
    /// A service, by its virtual IP on this network.
    Service(ServiceId, NetworkId),
    /// A task.
    Task(TaskId),
    /// Unused, on a network that the client is attached to.
    Nobody,
    /// Outside of the simulated networks.
    Elsewhere,
}

/// The result of a connection attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ConnectResult {
    /// A task accepts it.
    Served(TaskId),
    /// The connection is refused: no process is listening.
    Refused,
    /// No host on the network has this address.
    Unreachable,
    /// There is no answer.
    TimedOut,
}

impl DataPlane<'_> {
    /// Resolves a name or address to addresses with their owners; empty if the name is unknown.
    /// Literal addresses come first, then the names in a container's networks, its own hostname,
    /// and the hostnames of machines.
    pub fn find(&mut self, asker: Asker, host: &str) -> Vec<(Ipv4Addr, Owner)> {
        let loopback_owner = asker
            .container
            .filter(|&id| !self.cluster.uses_host_network(id))
            .map_or(Owner::Node(asker.node), Owner::Task);
        if host == "localhost" {
            return vec![(Ipv4Addr::LOCALHOST, loopback_owner)];
        }
        if let Ok(address) = host.parse::<Ipv4Addr>() {
            let owner = if address.is_loopback() || address.is_unspecified() {
                loopback_owner
            } else {
                owner(self.cluster, asker, address)
            };
            return vec![(address, owner)];
        }

        if let Some(task) = asker.container
            && let Some(addresses) = self.resolve_host(task, host)
        {
            return addresses
                .into_iter()
                .map(|address| (address, owner(self.cluster, asker, address)))
                .collect();
        }

        // A task without an overlay network has an address in the default bridge, which is not
        // modelled.
        if asker
            .container
            .is_some_and(|task| has_hostname(self.cluster, task, host))
        {
            return vec![(Ipv4Addr::LOCALHOST, loopback_owner)];
        }

        // Machines know each other's hostnames, and containers use their machine's resolver.
        Vec::from_iter(self.find_machine(host))
    }

    /// Returns the address of the first node with a hostname; `0.0.0.0` if it has no valid one.
    fn find_machine(&self, hostname: &str) -> Option<(Ipv4Addr, Owner)> {
        let mut nodes = self.cluster.context.store.nodes();
        let node = nodes.find(|node| node.hostname() == hostname)?;
        let address = node.status.addr.parse().unwrap_or(Ipv4Addr::UNSPECIFIED);
        Some((address, Owner::Node(node.id)))
    }

    /// Opens a TCP connection. A retry is sent to the same backend that did not answer (`silent`),
    /// as long as the balancing node still knows it.
    pub(crate) fn knock(
        &mut self,
        asker: Asker,
        to: Owner,
        port: u32,
        silent: &mut Option<TaskId>,
    ) -> ConnectResult {
        self.mesh.contacts.hops = Hops::default();
        match to {
            Owner::Node(_) if self.cluster.is_isolated(asker) => ConnectResult::Unreachable,
            Owner::Node(node) => self.connect_to_node(asker, node, port, silent),
            Owner::Service(service, network) => {
                let (candidates, balancer) = self.balancer_inside(asker.node, service, network);
                let side = Side::Inside(network);
                self.balance(asker.node, side, &candidates, &balancer, port, silent)
            }
            Owner::Task(task) if asker.container == Some(task) => {
                self.mesh.contacts.own_port = Some(port);
                if is_outer_port(self.cluster, task, port) {
                    ConnectResult::Refused
                } else {
                    self.receive(task, port)
                }
            }
            Owner::Task(task) => self.reach(asker.node, task, port),
            Owner::Nobody => ConnectResult::Unreachable,
            Owner::Elsewhere => ConnectResult::TimedOut,
        }
    }

    /// Connects to a port of a machine. A task in host mode comes first, then the routing mesh,
    /// then a standalone container. If the mesh takes the connection, [`Self::balance`] uses and
    /// updates `last_backend`.
    fn connect_to_node(
        &mut self,
        asker: Asker,
        node: NodeId,
        port: u32,
        last_backend: &mut Option<TaskId>,
    ) -> ConnectResult {
        let cluster = self.cluster;
        if !can_talk(cluster, asker.node, node) {
            return ConnectResult::TimedOut;
        }
        if let Some((task, target)) = host_port(cluster, node, port) {
            return self.receive(task, target);
        }

        let mesh_port = (port, PortProtocol::Tcp);
        let (candidates, balancer) = self.ingress_balancer(node, mesh_port);
        if let Some(backend) = balancer.backends.first()
            && let Some(target) =
                candidates[backend.index].target_port(mesh_port, PublishMode::Ingress)
        {
            return self.balance(
                node,
                Side::Ingress,
                &candidates,
                &balancer,
                target,
                last_backend,
            );
        }

        if let Some((container, target)) =
            cluster.standalone_behind_port(asker, node, port, PortProtocol::Tcp)
        {
            return self.receive(container, target);
        }

        // A killed engine leaves its rules for published ports behind, and they drop packets.
        let context = cluster.context;
        if !candidates.is_empty() && context.absences.drops_packets(node, context.now) {
            ConnectResult::TimedOut
        } else {
            ConnectResult::Refused
        }
    }

    /// Hands a connection to a container on the machine where it has arrived.
    fn receive(&mut self, task: TaskId, port: u32) -> ConnectResult {
        self.mesh.contacts.server_port = Some(port);
        self.mesh.contacts.hops.task = Some(task);
        received(self.cluster, task, port)
    }

    /// Sends a connection from a node to the address of a container.
    fn reach(&mut self, from: NodeId, task: TaskId, port: u32) -> ConnectResult {
        self.mesh.contacts.server_port = Some(port);
        self.mesh.contacts.hops.task = Some(task);
        reached(self.cluster, from, task, port)
    }

    /// Load-balances a connection on a node. A retry goes to `last_backend` as long as the node's
    /// table has it. Sets `last_backend` to the task that gets this attempt.
    fn balance(
        &mut self,
        node: NodeId,
        side: Side,
        candidates: &[BackendCandidate],
        balancer: &Balancer,
        port: u32,
        last_backend: &mut Option<TaskId>,
    ) -> ConnectResult {
        self.note_balancer_hop(node, side, candidates, balancer);

        let Some(table_index) = self.mesh.sync_table(node, side, candidates, balancer) else {
            // Without backends, the virtual IP does not exist on the node.
            return ConnectResult::Unreachable;
        };
        let table = self.mesh.table(table_index);
        let retried = last_backend.filter(|&task| table.contains(task));
        let Some(task) = retried.or_else(|| table.pick()) else {
            return ConnectResult::Refused;
        };

        *last_backend = Some(task);
        match self.reach(node, task, port) {
            // The node still knows the address of the container, but nothing answers there.
            ConnectResult::Unreachable => ConnectResult::TimedOut,
            answer => answer,
        }
    }

    /// Notes in the hops of the current connection which node balances it, and among which tasks.
    fn note_balancer_hop(
        &mut self,
        node: NodeId,
        side: Side,
        candidates: &[BackendCandidate],
        balancer: &Balancer,
    ) {
        let hops = &mut self.mesh.contacts.hops;
        hops.balancer = Some((node, side));
        hops.backends = balancer
            .tasks(candidates)
            .rev()
            .map(|(task, is_open)| TableEntry { task, is_open })
            .collect();
    }

    /// The round-trip time of a ping, if it is answered.
    pub fn echo(&mut self, asker: Asker, to: Owner) -> Option<u64> {
        let network = &self.cluster.context.network;
        let round_trip_ns = |node| network.round_trip_ns(asker.node, node);
        match to {
            Owner::Node(_) if self.cluster.is_isolated(asker) => None,
            Owner::Node(node) => {
                can_talk(self.cluster, asker.node, node).then(|| ECHO_NS + round_trip_ns(node))
            }
            Owner::Task(task) => {
                let node = self.cluster.task(task)?.node_id?;
                let answers =
                    has_overlay(self.cluster, asker.node, node) && runs(self.cluster, task);
                answers.then(|| ECHO_NS + round_trip_ns(node))
            }
            // The client's own node answers pings to a virtual IP, as long as it knows a backend.
            Owner::Service(service, network) => {
                let (_, balancer) = self.balancer_inside(asker.node, service, network);
                (!balancer.backends.is_empty()).then_some(ECHO_NS)
            }
            Owner::Nobody | Owner::Elsewhere => None,
        }
    }

    /// The tasks that publish a port on the routing mesh, and a node's balancer for it.
    fn ingress_balancer(&self, node: NodeId, port: MeshPort) -> (Vec<BackendCandidate>, Balancer) {
        let context = self.cluster.context;
        let mut candidates = publishers(self.cluster, port);
        // Only nodes are part of the routing mesh.
        candidates.retain(|it| it.is_on_ingress(context) && !context.hosts.is_outside(node));

        let updates = gossip_updates(context, &candidates, node, &mut GossipDelays::default());
        let has_port_bug = loses_changed_ports(context, node);
        let balancer = Balancer::of_port(&candidates, &updates, context.now, port, has_port_bug);
        (candidates, balancer)
    }

    /// The tasks of a service in a network, and a node's balancer for their virtual IP.
    fn balancer_inside(
        &self,
        node: NodeId,
        service: ServiceId,
        network: NetworkId,
    ) -> (Vec<BackendCandidate>, Balancer) {
        let context = self.cluster.context;
        let candidates: Vec<_> = candidates_of(self.cluster, service)
            .filter(|candidate| candidate.is_on(network))
            .collect();
        let updates = gossip_updates(context, &candidates, node, &mut GossipDelays::default());
        let balancer = Balancer::of_service(candidates.len(), &updates, context.now);
        (candidates, balancer)
    }
}

impl MeshView<'_> {
    /// Whether a running task accepts a connection that has reached it.
    pub(crate) fn accepts(self, task: TaskId, port: u32) -> bool {
        received(self, task, port) == ConnectResult::Served(task)
    }
}

fn has_hostname(cluster: MeshView<'_>, task: TaskId, name: &str) -> bool {
    let context = cluster.context;
    cluster.task(task).is_some_and(|task| {
        hostname_of(&spec_on_node(context, task), context.settings.seed, task.id) == name
    })
}

/// The owner of an address, as seen by a client.
fn owner(cluster: MeshView<'_>, asker: Asker, address: Ipv4Addr) -> Owner {
    let store = &cluster.context.store;
    if let Some(owner) = cluster.local_owner(asker, address) {
        return owner;
    }

    let asking = asker.container.and_then(|task| cluster.task(task));
    for attachment in asking.iter().flat_map(|task| &task.networks) {
        let network = &attachment.network;
        // The ingress network only carries connections to published ports.
        if !network.spec.ingress && attachment.address.is_some_and(|it| it.contains(address)) {
            return owner_in_network(store, network.id, address);
        }
    }

    let text = address.to_string();
    let node = store.nodes().find(|node| node.status.addr == text);
    node.map_or(Owner::Elsewhere, |node| Owner::Node(node.id))
}

/// The service or task that has an address in an overlay network.
fn owner_in_network(store: &Store, network: NetworkId, address: Ipv4Addr) -> Owner {
    let service = store.services().find(|service| {
        let mut vips = service.endpoint.iter().flat_map(|it| &it.virtual_ips);
        vips.any(|vip| {
            vip.network == network && vip.address.is_some_and(|cidr| cidr.address == address)
        })
    });
    if let Some(service) = service {
        return Owner::Service(service.id, network);
    }

    let owners = store.tasks().filter(|task| {
        task.networks.iter().any(|attachment| {
            attachment.network.id == network
                && attachment
                    .address
                    .is_some_and(|cidr| cidr.address == address)
        })
    });
    // Addresses are reused: the newest owner counts.
    let newest = owners.map(|task| task.id).max();
    newest.map_or(Owner::Nobody, Owner::Task)
}

/// The result of a connection to a task's address.
fn reached(cluster: MeshView<'_>, from: NodeId, task: TaskId, port: u32) -> ConnectResult {
    let node = cluster.task(task).and_then(|task| task.node_id);
    if !node.is_some_and(|node| has_overlay(cluster, from, node)) {
        ConnectResult::TimedOut
    } else if runs(cluster, task) {
        received(cluster, task, port)
    } else {
        ConnectResult::Unreachable
    }
}

/// The result of a connection that reaches a running task.
fn received(cluster: MeshView<'_>, task: TaskId, port: u32) -> ConnectResult {
    let spec = cluster.task(task).map(|task| &task.spec);
    let image = spec.and_then(|spec| image_of(&cluster.context.settings, spec));
    let container = cluster.any_container(task);
    let reception = container.and_then(|it| it.reception(image.map(|image| &image.serving)));

    let now = cluster.context.now;
    let has_port = spec.is_some_and(|spec| {
        Listening::of(&cluster.context.settings, spec, container).includes(port)
    });
    let listens =
        has_port && reception.is_some_and(|it| it.listens_at <= now && now < it.closes_at);

    if listens && container.is_some_and(|it| it.is_paused_at(now)) {
        ConnectResult::TimedOut
    } else if listens {
        ConnectResult::Served(task)
    } else {
        ConnectResult::Refused
    }
}

/// Whether overlay networks carry packets between two nodes.
fn has_overlay(cluster: MeshView<'_>, a: NodeId, b: NodeId) -> bool {
    let context = cluster.context;
    can_talk(cluster, a, b)
        && !context.network.blocks_data(a, b)
        && (a == b || context.absences.knows_peers_at(b) <= context.now)
}

fn can_talk(cluster: MeshView<'_>, a: NodeId, b: NodeId) -> bool {
    let is_up = |node| cluster.agents.has_power(node);
    is_up(a) && is_up(b) && (a == b || cluster.context.network.connects(a, b))
}

fn runs(cluster: MeshView<'_>, task: TaskId) -> bool {
    let container = cluster.any_container(task);
    container.is_some_and(|container| container.runs_at(cluster.context.now))
}

/// The task that publishes a port in host mode on this node, and the target port.
fn host_port(cluster: MeshView<'_>, node: NodeId, port: u32) -> Option<(TaskId, u32)> {
    let target = |task: &Arc<Task>| {
        let ports: Vec<_> = task.host_ports().copied().collect();
        let port = target_port(&ports, (port, PortProtocol::Tcp), PublishMode::Host)?;
        Some((task.id, port))
    };
    let mut tasks = cluster.context.store.tasks_of_node(node).filter_map(target);
    tasks.find(|&(task, _)| runs(cluster, task))
}

/// Whether the port of a process is unknown, and this one is published for another. Using it inside
/// of the container is a common mistake.
fn is_outer_port(cluster: MeshView<'_>, task: TaskId, port: u32) -> bool {
    cluster.task(task).is_some_and(|task| {
        let ports = || task.endpoint.iter().flat_map(|it| &it.ports);
        ports().any(|it| it.published_port == port)
            && ports().all(|it| it.target_port != port)
            && Listening::of(&cluster.context.settings, &task.spec, None) == Listening::Anywhere
    })
}
