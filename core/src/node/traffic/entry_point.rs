//! Entry points: nodes that receive connections and forward them to backends.

use super::backend::{ActiveRequest, Backend};
use super::destination::{Address, Destination};
use crate::base::collections::{BTreeMap, FlatSet};
use crate::base::ids::{NodeId, TaskId};
use crate::base::time::SimTime;
use crate::node::mesh::{
    self, BackendCandidate, Balancer, GossipDelays, GossipUpdate, Mesh, MeshView, Side,
};
use crate::state::context::Context;
use crate::state::model::PublishMode;
use crate::state::network::HostNetwork;
use crate::state::request_stats::Cause;

/// A node that receives connections for a destination.
#[derive(Clone, Debug)]
pub(super) struct EntryPoint {
    pub(super) node: NodeId,
    /// The index of the destination.
    pub(super) destination: u32,
    /// Whether the client can reach it.
    pub(super) is_reached: bool,
    /// The latency from the client.
    latency_ns: u64,
    /// The index of its backend table, if it has one.
    table: Option<u32>,
    /// The version of the destination for which it was last updated.
    epoch: Option<u64>,
    /// What the node learns about the candidates of the destination, and when.
    updates: Vec<GossipUpdate>,
    /// When the backend table has to be updated next.
    next_update_ns: u64,
    /// The backends in table order, with their latency.
    paths: Vec<BackendPath>,
    hosts: Vec<HostBackend>,
    /// Every backend that the node lists, also in a table that takes no new connections.
    listed: FlatSet<u32>,
    /// What becomes of a connection if there is no backend for it.
    vacancy: Forwarding,
    /// When the node has last lost its tables with their connections, or is about to.
    wiped_ns: u64,
    delays: GossipDelays,
    /// How often the name has been resolved.
    pub(super) queries: u64,
}

/// A backend that publishes the port in host mode on the node of an entry point.
#[derive(Clone, Copy, Debug)]
struct HostBackend {
    backend: u32,
    /// The port of its process.
    port: Option<u32>,
}

/// What all entry points of a node have in common.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct NodeReach {
    /// Whether the node has power, and has not gone over to another swarm.
    is_up: bool,
    connects_outside: bool,
    /// The latency from a client outside of the swarm.
    outside_ns: u64,
    wiped_ns: u64,
}

impl NodeReach {
    pub(super) fn of(cluster: MeshView<'_>, node: NodeId, strangers: &[NodeId]) -> Self {
        let network = &cluster.context.network;
        let absences = cluster.context.absences.of(node).iter();
        let mut wipes = absences.map(|it| it.wiped_at.0);
        Self {
            is_up: cluster.agents.has_power(node) && !strangers.contains(&node),
            connects_outside: network.connects_outside(node),
            outside_ns: network.usual_latency_ns(),
            wiped_ns: wipes.rfind(|ns| *ns < u64::MAX).unwrap_or(u64::MAX),
        }
    }
}

/// A backend with its latency.
#[derive(Clone, Copy, Debug)]
pub(super) struct BackendPath {
    pub(super) backend: u32,
    /// The latency from the client; none if messages do not arrive.
    pub(super) latency_ns: Option<u64>,
    /// Whether the connection depends on the table of the entry point.
    pub(super) is_balanced: bool,
    /// The port of the process, if it is known.
    pub(super) port: Option<u32>,
}

/// The result of opening a connection at an entry point.
#[derive(Clone, Copy, Debug)]
pub(super) enum Forwarding {
    /// The node forwards it to a backend.
    To(BackendPath),
    /// The node refuses it.
    Refused(Cause),
    /// The name cannot be resolved.
    Unresolved(Cause),
    /// The connection's packets are dropped.
    Silent(Cause),
}

impl EntryPoint {
    pub(super) fn new(node: NodeId, destination: u32) -> Self {
        Self {
            node,
            destination,
            is_reached: false,
            latency_ns: 0,
            table: None,
            epoch: None,
            updates: Vec::new(),
            next_update_ns: 0,
            paths: Vec::new(),
            hosts: Vec::new(),
            listed: FlatSet::new(),
            vacancy: Forwarding::Refused(Cause::NoTask),
            wiped_ns: u64::MAX,
            delays: GossipDelays::default(),
            queries: 0,
        }
    }

    /// Updates whether the client can reach it.
    pub(super) fn set_reach(&mut self, node: NodeReach, is_outside: bool) {
        self.is_reached = node.is_up && (!is_outside || node.connects_outside);
        self.wiped_ns = node.wiped_ns;
        self.latency_ns = if is_outside { node.outside_ns } else { 0 };
    }

    /// Until when its backend table stays as it is, if nothing happens.
    pub(super) fn steady_until_ns(&self) -> u64 {
        if self.is_reached {
            self.next_update_ns
        } else {
            u64::MAX
        }
    }

    /// Brings the backend table up to date.
    #[inline]
    pub(super) fn update_table(&mut self, now_ns: u64, routing: &mut RoutingContext<'_>) {
        let epoch = routing.destinations[self.destination as usize].epoch;
        if now_ns >= self.next_update_ns || self.epoch != Some(epoch) {
            self.refresh(SimTime(now_ns), routing);
        }
    }

    /// Rebuilds the backend table from the gossip that the node has received by `now`.
    #[inline(never)]
    fn refresh(&mut self, now: SimTime, routing: &mut RoutingContext<'_>) {
        let context = routing.context;
        let destination = &routing.destinations[self.destination as usize];
        let candidates = &destination.candidates[..];
        if self.epoch != Some(destination.epoch) {
            self.epoch = Some(destination.epoch);
            self.updates = mesh::gossip_updates(context, candidates, self.node, &mut self.delays);
            self.hosts = self.local_hosts(destination, routing);
        }
        self.next_update_ns = self.next_change(context, now).0;

        // A port in host mode has an entry point on every node, and no table on any.
        if candidates.is_empty() && matches!(destination.address, Address::Port(_)) {
            self.clear_table(context, now);
        } else {
            self.rebuild_table(now, routing);
        }
    }

    /// Forgets all balanced backends, so that connections to the routing mesh are refused.
    fn clear_table(&mut self, context: &Context, now: SimTime) {
        let cause = Balancer::default().why_no_backend(context, std::iter::empty(), self.node, now);
        self.vacancy = Forwarding::Refused(cause);
        self.table = None;
        self.listed.clear();
        self.paths.clear();
    }

    /// Replays the gossip until `now`, and writes the result to the node's table in the mesh.
    fn rebuild_table(&mut self, now: SimTime, routing: &mut RoutingContext<'_>) {
        let context = routing.context;
        let destination = &routing.destinations[self.destination as usize];
        let candidates = &destination.candidates[..];

        // Open connections last while the service lists their backend, whatever the port's table
        // says.
        let service_balancer = Balancer::of_service(candidates.len(), &self.updates, now);
        self.listed = service_balancer
            .backends
            .iter()
            .filter_map(|backend| routing.backend_index(&candidates[backend.index]))
            .collect();

        let (side, balancer) = match destination.published() {
            Some(port) => {
                let has_port_bug = mesh::loses_changed_ports(context, self.node);
                let balancer =
                    Balancer::of_port(candidates, &self.updates, now, port, has_port_bug);
                (Side::Ingress, balancer)
            }
            None => (Side::Inside(destination.network), service_balancer),
        };
        self.table = routing
            .mesh
            .sync_table(self.node, side, candidates, &balancer);
        self.paths = self.table_paths(destination, &balancer, routing);
        self.vacancy = self.forwarding_without_backend(destination, &balancer, context, now);
    }

    fn local_hosts(
        &self,
        destination: &Destination,
        routing: &RoutingContext<'_>,
    ) -> Vec<HostBackend> {
        destination
            .hosts
            .iter()
            .filter(|host| host.node == self.node)
            .filter_map(|host| {
                Some(HostBackend {
                    backend: routing.backend_index(host)?,
                    port: host.target_port(destination.published()?, PublishMode::Host),
                })
            })
            .collect()
    }

    /// When the node next gets a gossip update, loses its tables, or has them back.
    fn next_change(&self, context: &Context, now: SimTime) -> SimTime {
        let absence = context.absences.of(self.node).last();
        absence
            .into_iter()
            .flat_map(|absence| [absence.wiped_at, absence.synced_at])
            .chain(self.updates.iter().map(|update| update.at))
            .filter(|at| *at > now)
            .min()
            .unwrap_or(SimTime::MAX)
    }

    /// The paths to the backends of a balancer in the order of its table, which is newest first.
    fn table_paths(
        &self,
        destination: &Destination,
        balancer: &Balancer,
        routing: &RoutingContext<'_>,
    ) -> Vec<BackendPath> {
        let published = destination.published();
        let paths = balancer.backends.iter().rev().filter_map(|backend| {
            let candidate = &destination.candidates[backend.index];
            let port = match published {
                Some(port) => candidate.target_port(port, PublishMode::Ingress),
                None => destination.port,
            };
            Some(BackendPath {
                port,
                is_balanced: !destination.resolves_to_tasks,
                ..self.direct_path(routing.backend_index(candidate)?, routing)
            })
        });
        paths.collect()
    }

    /// What becomes of a connection for which a balancer has no backend.
    fn forwarding_without_backend(
        &self,
        destination: &Destination,
        balancer: &Balancer,
        context: &Context,
        now: SimTime,
    ) -> Forwarding {
        let published = destination.published();
        let expected = destination.candidates.iter().filter(|candidate| {
            published.is_none_or(|port| candidate.target_port(port, PublishMode::Ingress).is_some())
        });
        let cause = if destination.is_off_network {
            Cause::NoNetwork
        } else {
            balancer.why_no_backend(context, expected, self.node, now)
        };

        let has_candidates = !destination.candidates.is_empty();
        let has_virtual_ip = !balancer.backends.is_empty() && !destination.resolves_to_tasks;
        match destination.address {
            // A killed engine has left its rules for the port behind, but no balancer.
            Address::Port(_)
                if has_candidates && context.absences.drops_packets(self.node, now) =>
            {
                Forwarding::Silent(cause)
            }
            // DNS has neither a virtual IP nor a task to answer with.
            Address::Name { .. } if !has_virtual_ip => Forwarding::Unresolved(cause),
            // Packets for a foreign network leave through the gateway.
            Address::Service { network: None, .. } => Forwarding::Silent(Cause::NoNetwork),
            _ => Forwarding::Refused(cause),
        }
    }

    /// Returns the paths among which the node balanced new connections when its table was last
    /// updated.
    pub(super) fn open_paths(&self, mesh: &Mesh, backends: &[Backend]) -> Vec<BackendPath> {
        let Some(table) = self.table else {
            return Vec::new();
        };

        let open: Vec<TaskId> = mesh.open_tasks(table).collect();
        let is_open = |path: &BackendPath| open.contains(&backends[path.backend as usize].task);
        self.paths.iter().copied().filter(is_open).collect()
    }

    /// Picks the backend for a new connection. The backend table must be up to date.
    #[inline]
    pub(super) fn pick_backend(
        &mut self,
        now_ns: u64,
        routing: &mut RoutingContext<'_>,
    ) -> Forwarding {
        let destination = &routing.destinations[self.destination as usize];
        if let Some(host) = self.running_host(now_ns, routing.backends) {
            return Forwarding::To(BackendPath {
                port: host.port,
                ..self.direct_path(host.backend, routing)
            });
        }
        let Some(table_index) = self.table else {
            return self.vacancy_at(now_ns, destination);
        };

        let table = routing.mesh.table(table_index);
        let path = if destination.resolves_to_tasks {
            self.resolve_to_task(&table.open().collect(), routing.backends)
        } else {
            table.pick_place().and_then(|place| self.paths.get(place))
        };
        match path {
            Some(&path) => Forwarding::To(path),
            None => self.vacancy_at(now_ns, destination),
        }
    }

    /// Picks one of the open tasks as DNS does: a name resolves to their addresses in changing
    /// order, and the client takes the first.
    fn resolve_to_task(
        &mut self,
        open: &FlatSet<TaskId>,
        backends: &[Backend],
    ) -> Option<&BackendPath> {
        let turn = self.queries.checked_rem(open.len() as u64)?;
        self.queries += 1;

        let task = *open.iter().nth(usize::try_from(turn).ok()?)?;
        self.paths
            .iter()
            .find(|path| backends[path.backend as usize].task == task)
    }

    /// Returns what becomes of a connection for which the node has no backend. Its table does not
    /// know the tasks that publish the port in host mode on other nodes, so only the destination
    /// can tell whether the service has none.
    fn vacancy_at(&self, now_ns: u64, destination: &Destination) -> Forwarding {
        match self.vacancy {
            Forwarding::Refused(Cause::NoTask)
                if destination.has_listening_host(SimTime(now_ns)) =>
            {
                Forwarding::Refused(Cause::NoHostPort)
            }
            other => other,
        }
    }

    /// Whether an external health check succeeds.
    pub(super) fn passes_health_check(
        &mut self,
        now_ns: u64,
        routing: &mut RoutingContext<'_>,
    ) -> bool {
        if !self.is_reached {
            return false;
        }

        self.update_table(now_ns, routing);
        if let Some(host) = self.running_host(now_ns, routing.backends) {
            return routing.backends[host.backend as usize].listens_at(now_ns);
        }

        let Some(table) = self.table else {
            return false;
        };
        let network = &routing.context.network;
        routing
            .mesh
            .table(table)
            .open()
            .filter_map(|task| routing.backend_indices.get(&task))
            .map(|&number| &routing.backends[number as usize])
            .any(|backend| {
                backend.runs_at(now_ns)
                    && latency_between_ns(network, self.node, backend.node).is_some()
            })
    }

    #[inline]
    fn running_host(&self, now_ns: u64, backends: &[Backend]) -> Option<HostBackend> {
        let mut hosts = self.hosts.iter().copied();
        hosts.find(|host| backends[host.backend as usize].runs_at(now_ns))
    }

    /// The path to the address of a backend.
    pub(super) fn direct_path(&self, backend: u32, routing: &RoutingContext<'_>) -> BackendPath {
        let node = routing.backends[backend as usize].node;
        let latency_ns = latency_between_ns(&routing.context.network, self.node, node);
        BackendPath {
            backend,
            latency_ns: latency_ns.map(|latency_ns| self.latency_ns.saturating_add(latency_ns)),
            is_balanced: false,
            port: routing.destinations[self.destination as usize].port,
        }
    }

    /// The path to a backend that was chosen earlier, if the table still has it.
    pub(super) fn path_to(&self, backend: u32) -> Option<BackendPath> {
        self.paths
            .iter()
            .find(|path| path.backend == backend)
            .copied()
    }

    /// Whether the node loses the connection of a request before the answer.
    #[inline]
    pub(super) fn loses_connection_of(&self, request: &ActiveRequest) -> bool {
        request.is_balanced && (request.accepted_ns..request.done_ns).contains(&self.wiped_ns)
    }

    /// Whether the node has lost its tables with their connections in a period, limits included.
    #[inline]
    pub(super) fn has_lost_tables_between(&self, from_ns: u64, until_ns: u64) -> bool {
        (from_ns..=until_ns).contains(&self.wiped_ns)
    }

    /// Whether the node has lost a connection that it balanced and that was last used at a time.
    /// The table must be up to date.
    #[inline]
    pub(super) fn has_dropped(&self, backend: u32, used_ns: u64, now_ns: u64) -> bool {
        self.has_lost_tables_between(used_ns, now_ns) || !self.listed.contains(&backend)
    }
}

/// The latency between two nodes; none if messages do not arrive.
fn latency_between_ns(network: &HostNetwork, from: NodeId, to: NodeId) -> Option<u64> {
    let connects = from == to || (network.connects(from, to) && !network.blocks_data(from, to));
    connects.then(|| network.latency_ns(from, to))
}

/// What entry points need from the rest of the traffic model.
pub(super) struct RoutingContext<'a> {
    pub(super) mesh: &'a mut Mesh,
    pub(super) context: &'a Context,
    pub(super) destinations: &'a [Destination],
    pub(super) backends: &'a [Backend],
    pub(super) backend_indices: &'a BTreeMap<TaskId, u32>,
}

impl RoutingContext<'_> {
    /// The index of a candidate in `backends`.
    fn backend_index(&self, candidate: &BackendCandidate) -> Option<u32> {
        self.backend_indices.get(&candidate.task.id).copied()
    }
}

/// Determines whether answers still reach the clients.
pub(super) struct ReturnPaths<'a> {
    pub(super) entry_points: &'a [EntryPoint],
    pub(super) network: &'a HostNetwork,
}

impl ReturnPaths<'_> {
    /// Whether an answer from a node reaches the client through an entry point.
    pub(super) fn is_intact(&self, entry_point: u32, node: NodeId) -> bool {
        let entry_point = &self.entry_points[entry_point as usize];
        entry_point.is_reached && latency_between_ns(self.network, entry_point.node, node).is_some()
    }
}
