//! Name resolution in containers.
//!
//! Upstream: moby `daemon/libnetwork/{sandbox,service_common,resolver}.go`. Each network of a
//! container has its own names; the ingress network has none. The name and aliases of a service
//! resolve to its virtual IP while a task is known, or, without a virtual IP, to the tasks that
//! accept new connections. `tasks.NAME` always resolves to these tasks. A task is also found by its
//! container's name, hostname or short ID. The client's node learns about other nodes by gossip.
//!
//! With several addresses, their order changes with each query: upstream shuffles them, here they
//! are rotated. Not modelled: the names of a deleted service while its last tasks stop, and
//! external DNS servers.

use std::net::Ipv4Addr;

use super::{
    BackendCandidate, Balancer, DataPlane, GossipDelays, MeshView, candidates_of, gossip_updates,
};
use crate::base::collections::FlatSet;
use crate::base::ids::{NetworkId, NodeId, ServiceId, TaskId};
use crate::node::agent::{container_id, hostname_of};
use crate::state::context::Context;
use crate::state::model::{Network, NetworkAttachment, Service, Task};
use crate::state::naming::container_name;
use crate::state::template::spec_on_node;

impl DataPlane<'_> {
    /// Resolves a name as a task sees it; none if it is unknown.
    pub fn resolve(&mut self, asker: TaskId, name: &str) -> Option<Vec<Ipv4Addr>> {
        let task = self.cluster.task(asker)?;
        let node = task.node_id?;
        let name = name.trim_end_matches('.');
        let mut addresses = look_up_for_task(self.cluster, node, task, name)
            .or_else(|| self.cluster.look_up_standalone(asker, name))?;

        let turn = usize::try_from(self.mesh.query_count).unwrap_or(0) % addresses.len();
        self.mesh.query_count += 1;
        addresses.rotate_left(turn);
        Some(addresses)
    }
}

/// The networks in which a task reaches others.
pub(crate) fn networks_of(task: &Task) -> Vec<NetworkId> {
    task.networks
        .iter()
        .filter(|attachment| has_names(&attachment.network))
        .map(|attachment| attachment.network.id)
        .collect()
}

fn has_names(network: &Network) -> bool {
    !network.spec.ingress && !network.is_node_local()
}

/// The addresses of a name in the first network of a task that has it. The whole name is tried on
/// every network before it is read as `NAME.NETWORK`.
fn look_up_for_task(
    cluster: MeshView<'_>,
    node: NodeId,
    task: &Task,
    name: &str,
) -> Option<Vec<Ipv4Addr>> {
    let networks: Vec<_> = task
        .networks
        .iter()
        .map(|attachment| &attachment.network)
        .filter(|network| has_names(network))
        .collect();

    let whole = networks.iter().map(|network| (name, network.id));
    let qualified = name.rmatch_indices('.').flat_map(|(dot, _)| {
        networks
            .iter()
            .filter(move |network| network.name() == &name[dot + 1..])
            .map(move |network| (&name[..dot], network.id))
    });
    whole
        .chain(qualified)
        .find_map(|(name, network)| look_up(cluster, node, network, &name.to_lowercase()))
}

/// The addresses of a lower-case name in a network, as far as a node knows.
fn look_up(
    cluster: MeshView<'_>,
    node: NodeId,
    network: NetworkId,
    name: &str,
) -> Option<Vec<Ipv4Addr>> {
    let mut addresses = FlatSet::new();
    for service in cluster.context.store.services() {
        look_up_in_service(cluster, node, network, name, service, &mut addresses);
    }
    (!addresses.is_empty()).then(|| addresses.into_iter().collect())
}

/// Adds the addresses of a service and of its tasks that a lower-case name stands for.
fn look_up_in_service(
    cluster: MeshView<'_>,
    node: NodeId,
    network: NetworkId,
    name: &str,
    service: &Service,
    addresses: &mut FlatSet<Ipv4Addr>,
) {
    let context = cluster.context;

    // DNS knows the same tasks as the node's balancer: those that gossip has brought so far.
    let candidates: Vec<_> = candidates_of(cluster, service.id)
        .filter(|candidate| candidate.is_on(network))
        .collect();
    let updates = gossip_updates(context, &candidates, node, &mut GossipDelays::default());
    let balancer = Balancer::of_service(candidates.len(), &updates, context.now);

    let vip = virtual_ip_in(service, network);
    let service_name = service.name().to_lowercase();

    for backend in balancer.backends {
        let candidate = &candidates[backend.index];
        let attachments = &candidate.task.networks;
        let Some(attachment) = attachments.iter().find(|it| it.network.id == network) else {
            continue;
        };
        // A task that takes no new connections keeps only the virtual IP resolvable.
        let task_address = if backend.is_open {
            attachment.address.map(|cidr| cidr.address)
        } else {
            None
        };
        let names_service = |name: &str| {
            let mut aliases = attachment.aliases.iter();
            name == service_name || aliases.any(|alias| alias.to_lowercase() == name)
        };

        if names_service(name)
            && let Some(address) = vip.or(task_address)
        {
            addresses.insert(address);
        }

        let names_task = name.strip_prefix("tasks.").is_some_and(names_service)
            || names_container(context, service, candidate, name);
        if names_task && let Some(address) = task_address {
            addresses.insert(address);
        }
    }
}

/// The virtual IP of a service in a network. Without one, its name resolves to its tasks.
fn virtual_ip_in(service: &Service, network: NetworkId) -> Option<Ipv4Addr> {
    let endpoint = service.endpoint.as_ref()?;
    let cidr = endpoint
        .virtual_ips
        .iter()
        .filter(|vip| vip.network == network)
        .find_map(|vip| vip.address)?;
    Some(cidr.address)
}

/// Whether a lower-case name is the hostname, the short ID or the name of a task's container.
fn names_container(
    context: &Context,
    service: &Service,
    candidate: &BackendCandidate,
    name: &str,
) -> bool {
    let task = &*candidate.task;
    let hostname = hostname_of(&spec_on_node(context, task), context.settings.seed, task.id);
    let id = container_id(context.settings.seed, task.id);
    let owner = (service.name(), Some(service.id));
    let container = container_name(&context.ids, candidate.node, task.id, owner, task.slot);
    name == hostname.to_lowercase() || name == &id[..12] || name == container.to_lowercase()
}

/// The service that a name stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct NamedService {
    pub(crate) service: ServiceId,
    /// The network in which it has the name.
    pub(crate) network: NetworkId,
    /// Whether the name resolves to task addresses instead of a virtual IP.
    pub(crate) resolves_to_tasks: bool,
}

/// Returns the newest service that a name stands for in these networks, or in any. A service has
/// its names only while the table of endpoints has a row for one of its tasks.
pub(crate) fn find_service(
    context: &Context,
    name: &str,
    networks: Option<&[NetworkId]>,
) -> Option<NamedService> {
    let name = name.trim_end_matches('.');
    let asks_for_tasks = name.starts_with("tasks.");
    let name = name.strip_prefix("tasks.").unwrap_or(name);

    for (service, endpoints) in context.own_endpoints().rev() {
        // Tasks differ only across an update, so the newest and the oldest stand for all.
        let mut rows = endpoints.rows.values();
        for row in [rows.next_back(), rows.next()].into_iter().flatten() {
            let Some(network) =
                network_with_name(context, &row.task, &endpoints.name, name, networks)
            else {
                continue;
            };

            let mut vips = row.task.endpoint.iter().flat_map(|it| &it.virtual_ips);
            let has_vip = vips.any(|vip| vip.network == network);
            return Some(NamedService {
                service,
                network,
                resolves_to_tasks: asks_for_tasks || !has_vip,
            });
        }
    }
    None
}

/// Returns the first network of a task in which `name` stands for its service, unless that network
/// has been removed. If `networks` are given, only they count.
fn network_with_name(
    context: &Context,
    task: &Task,
    service_name: &str,
    name: &str,
    networks: Option<&[NetworkId]>,
) -> Option<NetworkId> {
    let attachment = task.networks.iter().find(|attachment| {
        has_names(&attachment.network)
            && networks.is_none_or(|ids| ids.contains(&attachment.network.id))
            && is_known_as(attachment, service_name, name)
    })?;
    let id = attachment.network.id;
    context.store.network(id).is_some().then_some(id)
}

/// Whether `name`, with or without `.NETWORK`, is the name of a service or its alias in a network.
fn is_known_as(attachment: &NetworkAttachment, service_name: &str, name: &str) -> bool {
    let unqualified = name
        .strip_suffix(attachment.network.name())
        .and_then(|front| front.strip_suffix('.'));
    let matches = |alias: &str| {
        alias.eq_ignore_ascii_case(name)
            || unqualified.is_some_and(|it| alias.eq_ignore_ascii_case(it))
    };
    attachment.aliases.iter().any(|alias| matches(alias)) || matches(service_name)
}
