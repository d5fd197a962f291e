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

use super::{Balancer, DataPlane, Delays, MeshView, facts_of, news_of};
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
        let at = task.node_id?;
        let networks: Vec<(NetworkId, String)> = task
            .networks
            .iter()
            .map(|attachment| &attachment.network)
            .filter(|network| has_names(network))
            .map(|network| (network.id, network.name().to_owned()))
            .collect();
        let name = name.trim_end_matches('.');
        // First the whole name on every network, then `NAME.NETWORK`.
        let whole = networks.iter().map(|(id, _)| (name, *id));
        let mut dots: Vec<usize> = name.match_indices('.').map(|(at, _)| at).collect();
        dots.reverse();
        let parts = dots.into_iter().flat_map(|dot| {
            let behind = &name[dot + 1..];
            let on = networks.iter().filter(move |(_, own)| own == behind);
            on.map(move |(id, _)| (&name[..dot], *id))
        });
        let mut found = whole
            .chain(parts)
            .find_map(|(name, network)| look_up(self.cluster, at, network, &name.to_lowercase()))
            .or_else(|| self.cluster.look_up_standalone(asker, name))?;
        self.mesh.questions += 1;
        let turn = usize::try_from(self.mesh.questions - 1).unwrap_or(0) % found.len();
        found.rotate_left(turn);
        Some(found)
    }
}

/// The networks in which a task reaches others.
pub(crate) fn networks_of(task: &Task) -> Vec<NetworkId> {
    let networks = task.networks.iter().map(|it| &it.network);
    networks
        .filter(|it| has_names(it))
        .map(|it| it.id)
        .collect()
}

fn has_names(network: &Network) -> bool {
    !network.spec.ingress && !network.is_node_local()
}

/// The addresses of a lower-case name in a network, as far as a node knows.
fn look_up(
    cluster: MeshView<'_>,
    at: NodeId,
    network: NetworkId,
    name: &str,
) -> Option<Vec<Ipv4Addr>> {
    let mut found = FlatSet::new();
    for service in cluster.context.store.services() {
        look_up_in(cluster, at, network, name, service, &mut found);
    }
    (!found.is_empty()).then(|| found.into_iter().collect())
}

fn look_up_in(
    cluster: MeshView<'_>,
    at: NodeId,
    network: NetworkId,
    name: &str,
    service: &Service,
    found: &mut FlatSet<Ipv4Addr>,
) {
    let context = cluster.context;
    let in_network = |task: &Task| {
        let mut attachments = task.networks.iter();
        attachments
            .find_map(|attachment| (attachment.network.id == network).then(|| attachment.clone()))
    };
    let facts = facts_of(cluster, service.id);
    let facts: Vec<_> = facts.filter(|fact| fact.is_on(network)).collect();
    let news = news_of(context, &facts, at, &mut Delays::default());
    let vips = service.endpoint.iter().flat_map(|own| &own.virtual_ips);
    let vip = vips
        .filter(|vip| vip.network == network)
        .find_map(|vip| vip.address);
    let service_name = service.name().to_lowercase();
    for (index, is_open) in Balancer::of_service(facts.len(), &news, context.now).backends {
        let (task, node) = (&*facts[index].task, facts[index].node);
        let Some(attachment) = in_network(task) else {
            continue;
        };
        let own = attachment.address.filter(|_| is_open);
        let stands_for_all = |name: &str| {
            let mut aliases = attachment.aliases.iter();
            name == service_name || aliases.any(|alias| alias.to_lowercase() == name)
        };
        if stands_for_all(name) {
            found.extend(vip.or(own).map(|cidr| cidr.address));
        }
        let is_task = || {
            let hostname =
                hostname_of(&spec_on_node(context, task), context.settings.seed, task.id);
            let id = container_id(context.settings.seed, task.id);
            let named = (service.name(), Some(service.id));
            let container = container_name(&context.ids, node, task.id, named, task.slot);
            name == hostname.to_lowercase() || name == &id[..12] || name == container.to_lowercase()
        };
        if name.strip_prefix("tasks.").is_some_and(stands_for_all) || is_task() {
            found.extend(own.map(|cidr| cidr.address));
        }
    }
}

/// The service that a name stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct NamedService {
    pub(crate) service: ServiceId,
    /// The network in which it has the name.
    pub(crate) network: NetworkId,
    /// Whether the name resolves to task addresses instead of a virtual IP.
    pub(crate) is_rotating: bool,
}

/// The service that a name stands for in these networks, or in any. It resolves while a node knows
/// one of its tasks.
pub(crate) fn find_service(
    context: &Context,
    name: &str,
    networks: Option<&[NetworkId]>,
) -> Option<NamedService> {
    let name = name.trim_end_matches('.');
    let bare = name.strip_prefix("tasks.");
    let is_it = |own: &str, network: &Network| {
        let name = bare.unwrap_or(name);
        let short = name
            .strip_suffix(network.name())
            .and_then(|it| it.strip_suffix('.'));
        own.eq_ignore_ascii_case(name) || short.is_some_and(|it| own.eq_ignore_ascii_case(it))
    };
    let mut services = context.own_endpoints().rev();
    services.find_map(|(service, endpoints)| {
        let has_name = |it: &&NetworkAttachment| {
            let mut names = it.aliases.iter().chain([&endpoints.name]);
            has_names(&it.network)
                && networks.is_none_or(|own| own.contains(&it.network.id))
                && names.any(|own| is_it(own, &it.network))
        };
        // Tasks differ only across an update, so the newest and the oldest stand for all.
        let mut rows = endpoints.rows.values();
        let rows = [rows.next_back(), rows.next()].into_iter().flatten();
        rows.into_iter().find_map(|row| {
            let network = row.task.networks.iter().find(has_name)?.network.id;
            let mut vips = row.task.endpoint.iter().flat_map(|it| &it.virtual_ips);
            let has_vip = vips.any(|vip| vip.network == network);
            context.store.network(network).map(|_| NamedService {
                service,
                network,
                is_rotating: bare.is_some() || !has_vip,
            })
        })
    })
}
