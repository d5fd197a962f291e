//! Entry points: nodes that receive connections and forward them to backends.

use super::backend::{ActiveRequest, Backend};
use super::destination::{Address, Destination};
use crate::base::collections::{BTreeMap, FlatMap, FlatSet};
use crate::base::ids::{NodeId, TaskId};
use crate::base::time::SimTime;
use crate::node::mesh::{self, Balancer, Delays, GossipUpdate, Mesh, MeshView, Side};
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
    /// The backends that publish the port on this node in host mode, each with the port of its
    /// process.
    hosts: Vec<(u32, Option<u32>)>,
    /// Every backend that the node lists, also in a table that takes no new connections.
    listed: FlatSet<u32>,
    /// What becomes of a connection if there is no backend for it.
    vacancy: Leads,
    /// When the node has last lost its tables with their connections, or is about to.
    pub(super) wiped_ns: u64,
    delays: Delays,
    /// How often the name has been resolved.
    pub(super) queries: u64,
}

/// What all entry points of a node have in common.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct NodeReach {
    /// Whether it has power, and has not gone over to another swarm.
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
    pub(super) far_ns: Option<u64>,
    /// Whether the connection depends on the table of the entry point.
    pub(super) is_balanced: bool,
    /// The port of the process, if it is known.
    pub(super) port: Option<u32>,
}

/// The result of opening a connection at an entry point.
#[derive(Clone, Copy, Debug)]
pub(super) enum Leads {
    /// It is forwarded to a backend.
    To(BackendPath),
    /// The node refuses it.
    Refused(Cause),
    /// The name cannot be resolved.
    Nameless(Cause),
    /// Its packets are dropped.
    Silent(Cause),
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
            hosts: Vec::new(),
            listed: FlatSet::new(),
            vacancy: Leads::Refused(Cause::NoTask),
            wiped_ns: u64::MAX,
            delays: Delays::default(),
            queries: 0,
        }
    }

    /// Updates whether the client can reach it.
    pub(super) fn look(&mut self, node: NodeReach, is_outside: bool) {
        self.is_reached = node.is_up && (!is_outside || node.connects_outside);
        self.wiped_ns = node.wiped_ns;
        self.far_ns = if is_outside { node.outside_ns } else { 0 };
    }

    /// Until when its backend table stays as it is, if nothing happens.
    pub(super) fn steady_until_ns(&self) -> u64 {
        if self.is_reached {
            self.next_news_ns
        } else {
            u64::MAX
        }
    }

    /// Brings the backend table up to date.
    #[inline]
    pub(super) fn keep_up(&mut self, now_ns: u64, around: &mut Around<'_>) {
        let epoch = around.destinations[self.destination as usize].epoch;
        if now_ns >= self.next_news_ns || self.epoch != Some(epoch) {
            self.refresh(SimTime(now_ns), around);
        }
    }

    #[inline(never)]
    fn refresh(&mut self, now: SimTime, around: &mut Around<'_>) {
        let (destination, context) = (
            &around.destinations[self.destination as usize],
            around.context,
        );
        let facts = &destination.facts[..];
        if self.epoch != Some(destination.epoch) {
            self.epoch = Some(destination.epoch);
            self.news = mesh::news_of(context, facts, self.node, &mut self.delays);
            let own = destination.hosts.iter().filter(|it| it.node == self.node);
            let own = own.filter_map(|fact| {
                let port = fact.target_port(destination.published()?, PublishMode::Host);
                Some((*around.numbers.get(&fact.task.id)?, port))
            });
            self.hosts = own.collect();
        }
        let absence = context.absences.of(self.node).last();
        let moments = absence
            .into_iter()
            .flat_map(|it| [it.wiped_at, it.synced_at]);
        let moments = moments.chain(self.news.iter().map(|it| it.0));
        self.next_news_ns = moments
            .filter(|at| *at > now)
            .min()
            .map_or(u64::MAX, |at| at.0);
        if facts.is_empty() && matches!(destination.address, Address::Port(_)) {
            // A port in host mode has an entry point on every node, and no table on any.
            let cause = Balancer::default().vacancy(context, facts.iter(), self.node, now);
            (self.table, self.vacancy) = (None, Leads::Refused(cause));
            self.listed.clear();
            return self.places.clear();
        }

        let number = |index: usize| around.numbers.get(&facts[index].task.id).copied();
        let known = Balancer::of_service(facts.len(), &self.news, now);
        self.listed = known
            .backends
            .iter()
            .filter_map(|it| number(it.0))
            .collect();
        let published = destination.published();
        let (side, balancer) = match published {
            Some(port) => {
                let is_faulty = mesh::loses_changed_ports(context, self.node);
                (
                    Side::Ingress,
                    Balancer::of_port(facts, &self.news, now, port, is_faulty),
                )
            }
            None => (Side::Inside(destination.network), known),
        };
        let target = |index: usize| match published {
            Some(port) => facts[index].target_port(port, PublishMode::Ingress),
            None => destination.port,
        };
        self.table = around.mesh.program(self.node, side, facts, &balancer);
        let ways = balancer.backends.iter().rev().filter_map(|&(index, _)| {
            Some(BackendPath {
                port: target(index),
                ..self.direct_way(number(index)?, around)
            })
        });
        self.places = ways.collect();
        for way in &mut self.places {
            way.is_balanced = !destination.is_rotating;
        }

        let wanted =
            (0..facts.len()).filter(|&index| published.is_none() || target(index).is_some());
        let cause = balancer.vacancy(context, wanted.map(|index| &facts[index]), self.node, now);
        let cause = if destination.is_off_network {
            Cause::NoNetwork
        } else {
            cause
        };
        let has_address = !balancer.backends.is_empty() && !destination.is_rotating;
        self.vacancy = match destination.address {
            Address::Port(_)
                if context.absences.drops_packets(self.node, now) && !facts.is_empty() =>
            {
                Leads::Silent(cause)
            }
            Address::Name { .. } if !has_address => Leads::Nameless(cause),
            // Packets for a foreign network leave through the gateway.
            Address::Service { network: None, .. } => Leads::Silent(Cause::NoNetwork),
            _ => Leads::Refused(cause),
        };
    }

    /// Picks the backend for a new connection. The backend table must be up to date.
    #[inline]
    pub(super) fn open(&mut self, now_ns: u64, around: &mut Around<'_>) -> Leads {
        let destination = &around.destinations[self.destination as usize];
        if let Some((backend, port)) = self.host(now_ns, around.backends) {
            return Leads::To(BackendPath {
                port,
                ..self.direct_way(backend, around)
            });
        }
        let Some(number) = self.table else {
            return self.vacancy_at(now_ns, destination);
        };
        let table = around.mesh.table(number);
        let way = if destination.is_rotating {
            // A name resolves to task addresses in changing order, and the client takes the first.
            let ways = self
                .places
                .iter()
                .map(|way| (around.backends[way.backend as usize].task, way));
            let ways: FlatMap<TaskId, &BackendPath> = ways.collect();
            let open: FlatSet<TaskId> = table.open().collect();
            let turn = self.queries.checked_rem(open.len() as u64);
            self.queries += u64::from(turn.is_some());
            let task = turn.and_then(|turn| open.iter().nth(usize::try_from(turn).ok()?));
            task.and_then(|task| ways.get(task).copied())
        } else {
            table.pick_place().and_then(|place| self.places.get(place))
        };
        way.map_or_else(
            || self.vacancy_at(now_ns, destination),
            |way| Leads::To(*way),
        )
    }

    /// Returns what becomes of a connection for which the node has no backend. Its table does not
    /// know the tasks that publish the port in host mode on other nodes, so only the destination
    /// can tell whether the service has none.
    fn vacancy_at(&self, now_ns: u64, destination: &Destination) -> Leads {
        match self.vacancy {
            Leads::Refused(Cause::NoTask) if destination.has_listening_host(SimTime(now_ns)) => {
                Leads::Refused(Cause::NoHostPort)
            }
            other => other,
        }
    }

    /// Whether an external health check succeeds.
    pub(super) fn answers(&mut self, now_ns: u64, around: &mut Around<'_>) -> bool {
        if !self.is_reached {
            return false;
        }
        self.keep_up(now_ns, around);
        if let Some((backend, _)) = self.host(now_ns, around.backends) {
            return around.backends[backend as usize].listens_at(now_ns);
        }
        let is_there = |task| {
            let backend = around
                .numbers
                .get(&task)
                .map(|&it| &around.backends[it as usize]);
            backend.is_some_and(|it| {
                it.runs_at(now_ns) && way_ns(&around.context.network, self.node, it.node).is_some()
            })
        };
        self.table
            .is_some_and(|number| around.mesh.table(number).open().any(is_there))
    }

    /// The running one of [`Self::hosts`].
    #[inline]
    fn host(&self, now_ns: u64, backends: &[Backend]) -> Option<(u32, Option<u32>)> {
        let mut hosts = self.hosts.iter().copied();
        hosts.find(|&(backend, _)| backends[backend as usize].runs_at(now_ns))
    }

    /// The way to the address of a backend.
    pub(super) fn direct_way(&self, backend: u32, around: &Around<'_>) -> BackendPath {
        let node = around.backends[backend as usize].node;
        let far_ns = way_ns(&around.context.network, self.node, node);
        BackendPath {
            backend,
            far_ns: far_ns.map(|far_ns| self.far_ns.saturating_add(far_ns)),
            is_balanced: false,
            port: around.destinations[self.destination as usize].port,
        }
    }

    /// The way to a backend that was chosen earlier, if the table still has it.
    pub(super) fn way_to(&self, backend: u32) -> Option<BackendPath> {
        self.places
            .iter()
            .find(|way| way.backend == backend)
            .copied()
    }

    /// Whether the node loses the connection of a request before the answer.
    #[inline]
    pub(super) fn wipes(&self, request: &ActiveRequest) -> bool {
        request.is_balanced && (request.accepted_ns..request.done_ns).contains(&self.wiped_ns)
    }

    /// Whether the node has lost a connection that it balanced and that was last used at a time.
    /// The table must be up to date.
    #[inline]
    pub(super) fn has_dropped(&self, backend: u32, used_ns: u64, now_ns: u64) -> bool {
        (used_ns..=now_ns).contains(&self.wiped_ns) || !self.listed.contains(&backend)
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
    pub(super) context: &'a Context,
    pub(super) destinations: &'a [Destination],
    pub(super) backends: &'a [Backend],
    pub(super) numbers: &'a BTreeMap<TaskId, u32>,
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
