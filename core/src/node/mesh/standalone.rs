//! Names, addresses and ports of standalone containers, and `/etc/hosts` in containers of both
//! kinds.
//!
//! Upstream: moby `libnetwork/{sandbox,sandbox_dns_unix}.go`, `libnetwork/drivers/bridge`. A bridge
//! network connects the containers in it with each other and with their machine. Not modelled: the
//! delay until other nodes learn the name of a container in an overlay network.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::{Asker, DataPlane, MeshView, Owner};
use crate::base::ids::{NodeId, TaskId};
use crate::node::agent::{Container, Listening, hostname_of};
use crate::state::engine::{LocalEndpoint, is_predefined_network};
use crate::state::model::{PortProtocol, Task};
use crate::state::template::spec_on_node;

/// The address of a machine in its default bridge network.
const HOST_GATEWAY: Ipv4Addr = Ipv4Addr::new(172, 17, 0, 1);

impl<'s> MeshView<'s> {
    /// The task that describes a container of either kind.
    pub(crate) fn task(self, id: TaskId) -> Option<&'s Arc<Task>> {
        let standalone = self.agents.standalones.get(id).map(|it| &it.task);
        standalone.or_else(|| self.context.store.task(id))
    }

    /// The latest run of a container of either kind.
    pub(crate) fn any_container(self, id: TaskId) -> Option<&'s Container> {
        let standalone = self.agents.standalones.get(id).map(|it| &it.container);
        standalone.or_else(|| self.container(id))
    }

    /// The endpoints of standalone containers in the networks of a container.
    fn neighbours(self, id: TaskId) -> impl Iterator<Item = &'s LocalEndpoint> {
        let context = self.context;
        let local = context
            .hosts
            .endpoints_of(id)
            .map(|endpoint| endpoint.network_id.clone());
        let overlays = self.task(id).into_iter().flat_map(|task| &task.networks);
        let networks: Vec<String> = local
            .chain(overlays.map(|it| context.ids.text(it.network.id)))
            .collect();

        context
            .hosts
            .endpoints
            .iter()
            .filter(move |other| networks.contains(&other.network_id))
    }

    /// The names that the `--link` flags of a container give to a neighbour.
    fn links(self, id: TaskId, to: &'s LocalEndpoint) -> impl Iterator<Item = &'s str> {
        let container = self.agents.standalones.get(id);
        let endpoint = container.and_then(|it| it.settings.networks.get(&to.network));
        endpoint
            .into_iter()
            .flat_map(|endpoint| &endpoint.links)
            .filter_map(|link| {
                let (name, alias) = link.split_once(':').unwrap_or((link, link));
                (name == to.name).then_some(alias)
            })
    }

    /// The lines that the engine adds to `/etc/hosts`: an address and its names.
    pub(crate) fn host_entries(self, id: TaskId) -> Vec<(String, String)> {
        let Some(task) = self.task(id) else {
            return Vec::new();
        };
        let spec = spec_on_node(self.context, task);
        let mut entries = Vec::new();

        let extra_hosts = &spec.container.runtime.hosts;
        for (address, names) in extra_hosts.iter().filter_map(|line| line.split_once(' ')) {
            let address = address.replace("host-gateway", &HOST_GATEWAY.to_string());
            entries.push((address, names.to_owned()));
        }

        self.add_link_entries(id, &mut entries);

        let hostname = hostname_of(&spec, self.context.settings.seed, id);
        let in_bridges = self
            .context
            .hosts
            .endpoints_of(id)
            .filter(|endpoint| is_in_bridge(endpoint))
            .filter_map(|endpoint| endpoint.address);
        let in_overlays = task.networks.iter().filter_map(|it| it.address);
        for cidr in in_bridges.chain(in_overlays) {
            entries.push((cidr.address.to_string(), hostname.clone()));
        }
        entries
    }

    /// Adds the lines of `/etc/hosts` for the `--link` flags of a container in the default bridge.
    fn add_link_entries(self, id: TaskId, entries: &mut Vec<(String, String)>) {
        let container = self.agents.standalones.get(id);
        let bridge = container.and_then(|it| it.settings.networks.get("bridge"));
        if bridge.is_none_or(|it| it.links.is_empty()) {
            return;
        }

        for other in self.neighbours(id).filter(|it| it.network == "bridge") {
            let Some(cidr) = other.address else {
                continue;
            };
            for alias in self.links(id, other) {
                entries.push((cidr.address.to_string(), format!("{alias} {}", other.name)));
            }
        }
    }

    /// The addresses of the standalone containers that a container knows by a name.
    pub(super) fn look_up_standalone(self, id: TaskId, name: &str) -> Option<Vec<Ipv4Addr>> {
        let mut named = self
            .neighbours(id)
            .filter(|&other| self.knows_by_name(id, other, name));

        // The first network that knows the name answers.
        let first = named.next()?;
        std::iter::once(first)
            .chain(named.filter(|other| other.network_id == first.network_id))
            .map(|endpoint| Some(endpoint.address?.address))
            .collect()
    }

    /// Whether the DNS server of a container resolves a name to a neighbour.
    fn knows_by_name(self, id: TaskId, other: &'s LocalEndpoint, name: &str) -> bool {
        if is_predefined_network(&other.network) {
            return false;
        }

        let unqualified = name
            .strip_suffix(&format!(".{}", other.network))
            .unwrap_or(name);
        let matches = |alias: &str| {
            alias.eq_ignore_ascii_case(name) || alias.eq_ignore_ascii_case(unqualified)
        };

        let container = self.agents.standalones.get(other.container);
        let names = container.map(|it| it.dns_names(self.context.settings.seed, &other.network));
        names.iter().flatten().any(|alias| matches(alias)) || self.links(id, other).any(matches)
    }

    /// The owner of an address, if standalone containers or bridge networks decide it.
    pub(super) fn local_owner(self, asker: Asker, address: Ipv4Addr) -> Option<Owner> {
        let hosts = &self.context.hosts;
        let machine = &self.context.machine(asker.node).hostname;
        let reachable: Vec<&LocalEndpoint> = match asker.container {
            Some(id) if !self.uses_host_network(id) => self.neighbours(id).collect(),
            _ => hosts
                .endpoints
                .iter()
                .filter(|endpoint| endpoint.host == *machine && is_in_bridge(endpoint))
                .collect(),
        };

        let owner = reachable
            .iter()
            .find(|endpoint| endpoint.address.is_some_and(|cidr| cidr.address == address));
        if let Some(endpoint) = owner {
            return Some(Owner::Task(endpoint.container));
        }
        if address == HOST_GATEWAY || reachable.iter().any(|it| it.gateway.parse() == Ok(address)) {
            return Some(Owner::Node(asker.node));
        }

        let is_in_subnet = reachable.iter().any(|endpoint| {
            is_in_bridge(endpoint) && endpoint.address.is_some_and(|cidr| cidr.contains(address))
        });
        is_in_subnet.then_some(Owner::Nobody)
    }

    /// Whether a standalone container shares the network of its machine.
    pub(super) fn uses_host_network(self, id: TaskId) -> bool {
        self.context
            .hosts
            .endpoints_of(id)
            .any(|endpoint| endpoint.network == "host")
    }

    /// Whether a client is a standalone container without a route to any machine.
    pub(super) fn is_isolated(self, asker: Asker) -> bool {
        asker.container.is_some_and(|id| {
            self.agents.standalones.get(id).is_some()
                && self
                    .context
                    .hosts
                    .endpoints_of(id)
                    .all(|endpoint| endpoint.is_internal || endpoint.network == "none")
        })
    }

    /// The standalone container behind a port of a machine, and its own port.
    pub(super) fn standalone_behind_port(
        self,
        asker: Asker,
        node: NodeId,
        port: u32,
        protocol: PortProtocol,
    ) -> Option<(TaskId, u32)> {
        let is_local =
            asker.node == node && asker.container.is_none_or(|id| self.uses_host_network(id));
        let outside = self.context.hosts.outside_name(node);
        let host = outside.unwrap_or(&self.context.machine(node).hostname);

        // A port that is bound to a loopback address is only open to the machine itself.
        let published = self.context.ports.held(host).find(|(_, bound)| {
            bound.port.published_port == port
                && bound.port.protocol == protocol
                && (is_local || bound.address.is_none_or(|address| !address.is_loopback()))
        });
        if let Some((id, bound)) = published {
            return Some((id, bound.port.target_port));
        }

        let listener = self.agents.standalones.iter().find(|container| {
            container.host == *host && self.listens_on_host(&container.task, port)
        })?;
        Some((listener.task.id, port))
    }

    /// Whether a container shares the network of its machine, and is known to listen on a port.
    fn listens_on_host(self, task: &Task, port: u32) -> bool {
        if !self.uses_host_network(task.id) {
            return false;
        }
        let container = self.any_container(task.id);
        Listening::of(&self.context.settings, &task.spec, container) == Listening::On(port)
    }
}

impl DataPlane<'_> {
    /// Resolves a name as the programs of a container do: by `/etc/hosts`, then by DNS.
    pub(crate) fn resolve_host(&mut self, asker: TaskId, name: &str) -> Option<Vec<Ipv4Addr>> {
        let changed_file = self
            .mesh
            .files(asker)
            .and_then(|files| files.read("/etc/hosts"));
        let listed = match changed_file {
            Some(text) => text
                .lines()
                .filter_map(|line| line.split_once([' ', '\t']))
                .find_map(|(address, names)| listed_address(address, names, name)),
            // Backwards, because the ingress address comes first and cannot be connected to.
            None => self
                .cluster
                .host_entries(asker)
                .iter()
                .rev()
                .find_map(|(address, names)| listed_address(address, names, name)),
        };

        match listed {
            Some(address) => Some(vec![address]),
            None => self.resolve(asker, name),
        }
    }
}

/// Only the endpoints of bridge networks have a gateway.
fn is_in_bridge(endpoint: &LocalEndpoint) -> bool {
    !endpoint.gateway.is_empty()
}

/// The address in a line of `/etc/hosts`, if `wanted` is among the names of the line.
fn listed_address(address: &str, names: &str, wanted: &str) -> Option<Ipv4Addr> {
    let address = address.parse().ok()?;
    let is_listed = names
        .split_whitespace()
        .take_while(|word| !word.starts_with('#'))
        .any(|name| name.eq_ignore_ascii_case(wanted));
    is_listed.then_some(address)
}
