//! Entry points: nodes that receive connections and forward them to backends.

use crate::base::collections::BTreeMap;

use super::backend::Backend;
use super::setup::TrafficTarget;
use crate::base::ids::{NetworkId, NodeId, ServiceId, TaskId};
use crate::base::time::SimTime;
use crate::node::mesh::{
    self, BackendCandidate, BackendTable, Delays, GossipUpdate, Mesh, MeshView, Side,
};
use crate::state::model::{EndpointMode, PortProtocol, PublishMode, Service};
use crate::state::network::HostNetwork;

/// The target of one or more clients, with its possible backends.
#[derive(Clone, Debug)]
pub(super) struct Destination {
    pub(super) target: TrafficTarget,
    pub(super) protocol: PortProtocol,
    /// The service behind it.
    pub(super) service: Option<ServiceId>,
    /// The container port behind the published one; none if clients use a service name.
    pub(super) port: Option<u32>,
    /// The network in which clients use the service name.
    network: NetworkId,
    /// Whether the name resolves to task addresses instead of a virtual IP.
    pub(super) is_rotating: bool,
    /// The tasks of the service.
    pub(super) facts: Vec<BackendCandidate>,
    /// Tasks that publish the port in host mode.
    pub(super) hosts: Vec<BackendCandidate>,
    /// Incremented when any of this changes.
    pub(super) epoch: u64,
}

impl Destination {
    pub(super) fn new(target: TrafficTarget, protocol: PortProtocol) -> Self {
        Self {
            target,
            protocol,
            service: None,
            port: None,
            network: NetworkId(0),
            is_rotating: false,
            facts: Vec::new(),
            hosts: Vec::new(),
            epoch: 0,
        }
    }

    /// Updates it from the cluster.
    pub(super) fn look(&mut self, cluster: MeshView<'_>, network_changed: bool) {
        let store = &cluster.context.store;
        let mut hosts = Vec::new();
        let mut is_rotating = false;
        let service = match &self.target {
            TrafficTarget::Port { port, .. } => {
                let services = store.services();
                let mut target = None;
                for service in services {
                    let own =
                        mesh::published_by(service, (*port, self.protocol), PublishMode::Host);
                    if own.is_some() {
                        target = own;
                        hosts.extend(mesh::facts_of(cluster, service.id));
                    }
                }
                let published = mesh::published(&cluster.context.store, (*port, self.protocol));
                self.port = published.map(|(_, port)| port).or(target);
                published.map(|(service, _)| service)
            }
            TrafficTarget::Name { service, .. } => {
                let service = store.service_by_name(service);
                let network = service.and_then(|service| network_of(cluster, service));
                let service = service.filter(|_| network.is_some());
                self.network = network.unwrap_or(self.network);
                is_rotating = service.is_some_and(|service| {
                    let spec = service.spec.endpoint.as_ref();
                    spec.is_some_and(|spec| spec.mode == EndpointMode::Dnsrr)
                });
                service.map(|service| service.id)
            }
        };
        let facts: Vec<BackendCandidate> = match service {
            Some(service) => mesh::facts_of(cluster, service).collect(),
            None => Vec::new(),
        };
        let is_same = (service, is_rotating) == (self.service, self.is_rotating)
            && (&facts, &hosts) == (&self.facts, &self.hosts);
        if !is_same || network_changed {
            self.epoch += 1;
            (self.service, self.is_rotating) = (service, is_rotating);
            (self.facts, self.hosts) = (facts, hosts);
        }
    }
}

/// The first network in which a service can be reached by name.
fn network_of(cluster: MeshView<'_>, service: &Service) -> Option<NetworkId> {
    let tasks = cluster.context.store.tasks_of_service(service.id);
    let mut networks = tasks
        .flat_map(|task| &task.networks)
        .map(|attachment| &attachment.network);
    let found = networks.find(|network| !network.spec.ingress && !network.is_predefined());
    found.map(|network| network.id)
}

/// A node that receives connections for a destination.
#[derive(Clone, Debug)]
pub(super) struct EntryPoint {
    pub(super) node: NodeId,
    /// The index of the destination.
    pub(super) destination: u32,
    /// Whether the client can reach it.
    pub(super) is_reached: bool,
    /// The latency from the client.
    far_ns: u64,
    /// The index of its backend table, if it has one.
    table: Option<u32>,
    /// The version of the destination for which it was last updated.
    epoch: Option<u64>,
    news: Vec<GossipUpdate>,
    /// When the backend table has to be updated next.
    next_news_ns: u64,
    /// The backends in table order, with their latency.
    places: Vec<BackendPath>,
    delays: Delays,
    /// How often the name has been resolved.
    pub(super) queries: u64,
}

/// A backend with its latency.
#[derive(Clone, Copy, Debug)]
pub(super) struct BackendPath {
    pub(super) backend: u32,
    /// The latency from the client; none if messages do not arrive.
    pub(super) far_ns: Option<u64>,
}

/// The result of opening a connection at an entry point.
#[derive(Clone, Copy, Debug)]
pub(super) enum Leads {
    /// It is forwarded to a backend.
    To(BackendPath),
    /// The node refuses it.
    Refused,
    /// The name cannot be resolved.
    Nameless,
}

impl EntryPoint {
    pub(super) fn new(node: NodeId, destination: u32) -> Self {
        Self {
            node,
            destination,
            is_reached: false,
            far_ns: 0,
            table: None,
            epoch: None,
            news: Vec::new(),
            next_news_ns: 0,
            places: Vec::new(),
            delays: Delays::default(),
            queries: 0,
        }
    }

    /// Updates whether the client can reach it.
    pub(super) fn look(&mut self, cluster: MeshView<'_>, is_outside: bool) {
        let network = &cluster.context.network;
        let is_up = cluster.agents.has_power(self.node);
        self.is_reached = is_up && (!is_outside || network.connects_outside(self.node));
        self.far_ns = if is_outside {
            network.usual_latency_ns()
        } else {
            0
        };
    }

    /// Updates the backend table.
    pub(super) fn refresh(&mut self, now_ns: u64, around: &mut Around<'_>) {
        let destination = &around.destinations[self.destination as usize];
        if self.epoch != Some(destination.epoch) {
            self.epoch = Some(destination.epoch);
            let side = match destination.target {
                TrafficTarget::Port { .. } => Side::Ingress,
                TrafficTarget::Name { .. } => Side::Inside(destination.network),
            };
            self.table = destination
                .service
                .map(|service| around.mesh.number(self.node, service, side));
            self.news = mesh::news_of(
                &destination.facts,
                self.node,
                around.node_count,
                around.seed,
                around.network,
                &mut self.delays,
            );
        }
        self.next_news_ns = self
            .news
            .iter()
            .map(|(at, ..)| at.0)
            .find(|at| *at > now_ns)
            .unwrap_or(u64::MAX);
        self.places.clear();
        if let Some(number) = self.table {
            let table = around.mesh.table(number);
            mesh::refresh(table, &self.news, SimTime(now_ns));
            let ways = table.tasks().filter_map(|task| {
                let backend = *around.numbers.get(&task)?;
                let node = around.backends[backend as usize].node;
                let far_ns = way_ns(around.network, self.node, node);
                Some(BackendPath {
                    backend,
                    far_ns: far_ns.map(|far_ns| self.far_ns.saturating_add(far_ns)),
                })
            });
            self.places = ways.collect();
        }
    }

    /// Whether the backend table is outdated.
    #[inline]
    pub(super) fn is_old(&self, now_ns: u64, destinations: &[Destination]) -> bool {
        now_ns >= self.next_news_ns
            || self.epoch != Some(destinations[self.destination as usize].epoch)
    }

    /// Picks the backend for a new connection. The backend table must be up to date.
    #[inline]
    pub(super) fn open(&mut self, now_ns: u64, around: &mut Around<'_>) -> Leads {
        let destination = &around.destinations[self.destination as usize];
        if let Some(backend) = around.host(destination, self.node, now_ns) {
            return Leads::To(BackendPath {
                backend,
                far_ns: Some(self.far_ns),
            });
        }
        let nothing = match destination.target {
            TrafficTarget::Port { .. } => Leads::Refused,
            TrafficTarget::Name { .. } => Leads::Nameless,
        };
        let Some(number) = self.table else {
            return nothing;
        };
        let table = around.mesh.table(number);
        if destination.is_rotating {
            return self
                .rotate(table, around.backends)
                .map_or(nothing, Leads::To);
        }
        if table.is_empty() {
            return nothing;
        }
        match table.pick_place() {
            Some(place) => self
                .places
                .get(place)
                .map_or(nothing, |way| Leads::To(*way)),
            None => Leads::Refused,
        }
    }

    /// Resolves a name to task addresses, in changing order, and returns the first.
    fn rotate(&mut self, table: &BackendTable, backends: &[Backend]) -> Option<BackendPath> {
        let mut open: Vec<TaskId> = table.open().collect();
        open.sort_unstable();
        let count = u64::try_from(open.len()).ok().filter(|count| *count > 0)?;
        let turn = usize::try_from(self.queries % count).ok()?;
        self.queries += 1;
        let task = *open.get(turn)?;
        let mut ways = self.places.iter();
        let way = ways.find(|way| backends[way.backend as usize].task == task);
        way.copied()
    }

    /// Whether an external health check succeeds.
    pub(super) fn answers(&mut self, now_ns: u64, around: &mut Around<'_>) -> bool {
        if !self.is_reached {
            return false;
        }
        if self.is_old(now_ns, around.destinations) {
            self.refresh(now_ns, around);
        }
        let destination = &around.destinations[self.destination as usize];
        if let Some(backend) = around.host(destination, self.node, now_ns) {
            return around.backends[backend as usize].listens_at(now_ns);
        }
        let is_blocked = |task| {
            let backend = around.numbers.get(&task);
            backend.is_some_and(|&it| {
                around
                    .network
                    .blocks_data(self.node, around.backends[it as usize].node)
            })
        };
        self.table.is_some_and(|number| {
            around
                .mesh
                .table(number)
                .open()
                .any(|task| !is_blocked(task))
        })
    }

    /// The latency to a backend that was chosen earlier.
    pub(super) fn way_to(&self, backend: u32, around: &Around<'_>) -> BackendPath {
        let node = around.backends[backend as usize].node;
        let far_ns = way_ns(around.network, self.node, node);
        BackendPath {
            backend,
            far_ns: far_ns.map(|far_ns| self.far_ns.saturating_add(far_ns)),
        }
    }

    /// Whether the backend table still contains a task.
    pub(super) fn knows(&self, task: TaskId, mesh: &mut Mesh) -> bool {
        self.table
            .is_some_and(|number| mesh.table(number).contains(task))
    }
}

/// The latency between two nodes; none if messages do not arrive.
fn way_ns(network: &HostNetwork, from: NodeId, to: NodeId) -> Option<u64> {
    let connects = from == to || (network.connects(from, to) && !network.blocks_data(from, to));
    connects.then(|| network.latency_ns(from, to))
}

/// What entry points need from the rest of the traffic model.
pub(super) struct Around<'a> {
    pub(super) mesh: &'a mut Mesh,
    pub(super) network: &'a HostNetwork,
    pub(super) node_count: usize,
    pub(super) seed: u64,
    pub(super) destinations: &'a [Destination],
    pub(super) backends: &'a [Backend],
    pub(super) numbers: &'a BTreeMap<TaskId, u32>,
}

impl Around<'_> {
    /// The task that publishes the port in host mode on a node.
    #[inline]
    fn host(&self, destination: &Destination, node: NodeId, now_ns: u64) -> Option<u32> {
        let hosts = destination.hosts.iter();
        hosts.filter(|fact| fact.node == node).find_map(|fact| {
            let backend = *self.numbers.get(&fact.task)?;
            let runs = self.backends[backend as usize].runs_at(now_ns);
            runs.then_some(backend)
        })
    }
}

/// Determines whether answers still reach the clients.
pub(super) struct Ways<'a> {
    pub(super) entry_points: &'a [EntryPoint],
    pub(super) network: &'a HostNetwork,
}

impl Ways<'_> {
    /// Whether an answer from a node reaches the client through an entry point.
    pub(super) fn is_whole(&self, entry_point: u32, node: NodeId) -> bool {
        let entry_point = &self.entry_points[entry_point as usize];
        entry_point.is_reached && way_ns(self.network, entry_point.node, node).is_some()
    }
}
