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
use crate::node::agent::{Container, hostname_of};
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
            .map(|own| own.network_id.clone());
        let overlays = self.task(id).into_iter().flat_map(|task| &task.networks);
        let networks: Vec<String> = local
            .chain(overlays.map(|own| context.ids.text(own.network.id)))
            .collect();
        context
            .hosts
            .endpoints
            .iter()
            .filter(move |other| networks.contains(&other.network_id))
    }

    /// The names that the `--link` flags of a container give to a neighbour.
    fn links(self, id: TaskId, to: &'s LocalEndpoint) -> impl Iterator<Item = &'s str> {
        let own = self
            .agents
            .standalones
            .get(id)
            .and_then(|it| it.settings.networks.get(&to.network));
        own.into_iter()
            .flat_map(|own| &own.links)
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
        let extra = spec
            .container
            .runtime
            .hosts
            .iter()
            .filter_map(|line| line.split_once(' '));
        let resolve = |address: &str| address.replace("host-gateway", &HOST_GATEWAY.to_string());
        let mut entries: Vec<(String, String)> = extra
            .map(|(address, names)| (resolve(address), names.to_owned()))
            .collect();
        let bridge = self
            .agents
            .standalones
            .get(id)
            .and_then(|it| it.settings.networks.get("bridge"));
        let linked = bridge
            .filter(|it| !it.links.is_empty())
            .into_iter()
            .flat_map(|_| self.neighbours(id));
        for other in linked.filter(|other| other.network == "bridge") {
            let entry = |alias| {
                Some((
                    other.address?.address.to_string(),
                    format!("{alias} {}", other.name),
                ))
            };
            entries.extend(self.links(id, other).filter_map(entry));
        }
        let bridges = self
            .context
            .hosts
            .endpoints_of(id)
            .filter(|it| !it.gateway.is_empty());
        let own = bridges
            .map(|it| it.address)
            .chain(task.networks.iter().map(|it| it.address));
        let hostname = hostname_of(&spec, self.context.settings.seed, id);
        entries.extend(
            own.flatten()
                .map(|it| (it.address.to_string(), hostname.clone())),
        );
        entries
    }

    /// The addresses of the standalone containers that a container knows by a name.
    pub(super) fn look_up_standalone(self, id: TaskId, name: &str) -> Option<Vec<Ipv4Addr>> {
        let mut named = self.neighbours(id).filter(|other| {
            let bare = name
                .strip_suffix(&format!(".{}", other.network))
                .unwrap_or(name);
            let container = self.agents.standalones.get(other.container);
            let names =
                container.map(|it| it.dns_names(self.context.settings.seed, &other.network));
            let is_it =
                |own: &str| own.eq_ignore_ascii_case(name) || own.eq_ignore_ascii_case(bare);
            !is_predefined_network(&other.network)
                && (names.iter().flatten().any(|own| is_it(own))
                    || self.links(id, other).any(is_it))
        });
        // The first network that knows the name answers.
        let first = named.next()?;
        let all = [first]
            .into_iter()
            .chain(named.filter(|it| it.network_id == first.network_id));
        all.map(|it| Some(it.address?.address)).collect()
    }

    /// The owner of an address, if standalone containers or bridge networks decide it.
    pub(super) fn local_owner(self, asker: Asker, address: Ipv4Addr) -> Option<Owner> {
        let (hosts, machine) = (
            &self.context.hosts,
            &self.context.machine(asker.node).hostname,
        );
        let near: Vec<&LocalEndpoint> = match asker.container.filter(|&id| !self.is_on_host(id)) {
            Some(id) => self.neighbours(id).collect(),
            None => hosts
                .endpoints
                .iter()
                .filter(|it| it.host == *machine && !it.gateway.is_empty())
                .collect(),
        };
        if let Some(it) = near
            .iter()
            .find(|it| it.address.is_some_and(|own| own.address == address))
        {
            return Some(Owner::Task(it.container));
        }
        if address == HOST_GATEWAY || near.iter().any(|it| it.gateway.parse() == Ok(address)) {
            return Some(Owner::Node(asker.node));
        }
        let mut bridges = near.iter().filter(|it| !it.gateway.is_empty());
        bridges
            .any(|it| it.address.is_some_and(|own| own.contains(address)))
            .then_some(Owner::Nobody)
    }

    /// Whether a standalone container shares the network of its machine.
    pub(super) fn is_on_host(self, id: TaskId) -> bool {
        self.context
            .hosts
            .endpoints_of(id)
            .any(|it| it.network == "host")
    }

    /// Whether a client is a standalone container without a route to any machine.
    pub(super) fn is_isolated(self, asker: Asker) -> bool {
        asker.container.is_some_and(|id| {
            self.agents.standalones.get(id).is_some()
                && self
                    .context
                    .hosts
                    .endpoints_of(id)
                    .all(|it| it.is_internal || it.network == "none")
        })
    }

    /// The standalone container behind a port of a machine, and its own port.
    pub(super) fn bound_port(
        self,
        asker: Asker,
        node: NodeId,
        port: u32,
        protocol: PortProtocol,
    ) -> Option<(TaskId, u32)> {
        let is_local = asker.node == node && asker.container.is_none_or(|id| self.is_on_host(id));
        let outside = self.context.hosts.outside_name(node);
        let host = outside.unwrap_or(&self.context.machine(node).hostname);
        let found = self.context.ports.held(host).find(|(_, it)| {
            (it.port.published_port, it.port.protocol) == (port, protocol)
                && (is_local || it.address.is_none_or(|address| !address.is_loopback()))
        });
        found.map(|(id, it)| (id, it.port.target_port)).or_else(|| {
            let mut tasks = self
                .agents
                .standalones
                .iter()
                .filter(|it| it.host == *host)
                .map(|it| &it.task);
            let listens = |task: &Task| {
                crate::node::agent::Listening::of(
                    &self.context.settings,
                    &task.spec,
                    self.any_container(task.id),
                )
            };
            let found = tasks.find(|task| {
                self.is_on_host(task.id) && listens(task) == crate::node::agent::Listening::On(port)
            });
            found.map(|task| (task.id, port))
        })
    }
}

impl DataPlane<'_> {
    /// Resolves a name as the programs of a container do: by `/etc/hosts`, then by DNS.
    pub fn resolve_host(&mut self, asker: TaskId, name: &str) -> Option<Vec<Ipv4Addr>> {
        let matching = |(address, names): (&str, &str)| {
            let mut names = names
                .split_whitespace()
                .take_while(|it| !it.starts_with('#'));
            address
                .parse()
                .ok()
                .filter(|_| names.any(|own| own.eq_ignore_ascii_case(name)))
        };
        let listed = match self
            .mesh
            .files(asker)
            .and_then(|files| files.read("/etc/hosts"))
        {
            Some(text) => text
                .lines()
                .filter_map(|line| line.split_once([' ', '\t']))
                .find_map(matching),
            // The ingress address comes first and cannot be connected to.
            None => self
                .cluster
                .host_entries(asker)
                .iter()
                .rev()
                .find_map(|it| matching((&it.0, &it.1))),
        };
        listed
            .map(|address| vec![address])
            .or_else(|| self.resolve(asker, name))
    }
}
