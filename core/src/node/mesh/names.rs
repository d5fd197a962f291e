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

use super::{DataPlane, GossipUpdate, MeshView, TableChange, is_known, news_at};
use crate::base::collections::FlatSet;
use crate::base::ids::{NetworkId, NodeId, TaskId};
use crate::base::time::SimTime;
use crate::node::agent::{container_id, hostname_of};
use crate::state::model::{Network, Service, Task};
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
    let mut tasks = context.store.tasks_of_service(service.id);
    if !tasks.any(|task| in_network(task).is_some()) {
        return;
    }
    let news = news_at(cluster, at, service.id);
    let vips = service.endpoint.iter().flat_map(|own| &own.virtual_ips);
    let vip = vips
        .filter(|vip| vip.network == network)
        .find_map(|vip| vip.address);
    let service_name = service.name().to_lowercase();
    for task in context.store.tasks_of_service(service.id) {
        let (Some(attachment), Some(node)) = (in_network(task), task.node_id) else {
            continue;
        };
        if !is_known(&news, task.id, context.now) {
            continue;
        }
        let is_open = takes_connections(&news, task.id, context.now);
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

/// Whether the latest known change of a task is that it accepts connections.
fn takes_connections(news: &[GossipUpdate], task: TaskId, now: SimTime) -> bool {
    let heard = news.iter().filter(|(at, ..)| *at <= now);
    let mut own = heard.filter(|(_, _, other)| *other == task);
    own.all(|(_, what, _)| *what == TableChange::Added)
}
