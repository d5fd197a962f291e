//! Traffic: clients that send requests to services.
//!
//! Upstream: the kernel's IPVS and TCP, as far as clients notice them, using the tables of
//! [`crate::node::mesh`]. Requests are not events. Between two changes of the cluster, everything
//! that determines their results is known, so all requests since the last change are processed
//! together, in order of time, right before the next one: what is sent, who accepts it, and when it
//! will be done. Only a process that exits revokes earlier results. The trace records statistics
//! per second, not single requests.
//!
//! If a connection is not answered, the kernel retries it every second at first, with another
//! backend if the first one is known to be gone by then. The client gives up after its timeout. The
//! handshake and the request each take a round trip; a persistent connection needs only one.
//! So does a request over UDP, which the kernel never repeats.
//!
//! Not modelled: bandwidth.

mod arrivals;
mod attempt;
mod backend;
mod client;
mod connection;
mod destination;
mod entry_point;
mod exits;
mod health_checks;
mod look;
mod next_sender;
mod persistent;
mod relay;
mod service_time;
mod setup;

pub use setup::{Arrivals, ClientSetup, TrafficTarget};

use crate::base::collections::{BTreeMap, CopyOnWrite, FlatMap, FlatSet, StableSort as _};
use std::sync::Arc;

use crate::base::ids::{NodeId, TaskId};
use crate::base::time::SimTime;
use crate::node::agent::Agents;
use crate::node::mesh::{Mesh, MeshView};
use crate::node::proxy::Proxies;
use crate::state::context::{Context, RecordKind};
use crate::state::model::PortProtocol;
use crate::state::request_stats::{Counts, INTERVAL_NS, RequestResult, Sums};
use attempt::{Deed, Shot};
use backend::Backend;
use client::Client;
use destination::{Address, Destination};
use entry_point::{Around, EntryPoint, NodeReach};
use next_sender::NextSender;

/// All clients and their backends.
#[derive(Clone, Debug, Default)]
pub struct Traffic {
    /// Those that send by themselves, then the hidden ones that make the calls of tasks.
    clients: Vec<Client>,
    sender_count: usize,
    resting_count: usize,
    /// The requests that depend on calls, and the calls themselves, by a number of their own.
    relays: BTreeMap<u64, relay::Relay>,
    destinations: Vec<Destination>,
    entry_points: Vec<EntryPoint>,
    door_numbers: CopyOnWrite<BTreeMap<(NodeId, u32), u32>>,
    /// The nodes of the swarm at the last look.
    nodes: Vec<NodeId>,
    /// What the entry points of each node were last told, and how often any of that has changed.
    reach: FlatMap<NodeId, NodeReach>,
    reach_revision: u64,
    backends: Vec<Backend>,
    numbers: BTreeMap<TaskId, u32>,
    /// The backends that can still have open requests.
    live: Vec<u32>,
    /// Scheduled retries and timeouts, by time, then by insertion.
    later: BTreeMap<(u64, u64), (Deed, Shot)>,
    promised: u64,
    /// All requests before this time have been processed.
    now_ns: u64,
    /// The start of the current interval.
    interval_ns: u64,
    /// Whether the cluster may have changed since the last update.
    is_stale: bool,
    network_changes: Option<u64>,
    node_count: usize,
    /// The ID that the next new node would have got at the last look.
    next_node: Option<NodeId>,
    /// Nodes that have gone over to another swarm. Requests do not get through them.
    strangers: Vec<NodeId>,
}

/// What requests need from the swarm.
struct Plant<'a> {
    mesh: &'a mut Mesh,
    proxies: &'a Proxies,
    cluster: MeshView<'a>,
}

impl Traffic {
    /// The clients of a scenario at the start of the run.
    pub(crate) fn new(setups: &[ClientSetup], seed: u64) -> Self {
        let mut traffic = Self {
            is_stale: true,
            sender_count: setups.len(),
            ..Self::default()
        };
        // A rehearsal has a client for each published port, and there can be thousands.
        let mut of_ports = FlatMap::new();
        for setup in setups {
            let (address, protocol) = (Address::of(&setup.target), setup.protocol);
            let number = match address {
                Address::Port(port) => *of_ports
                    .entry((port, protocol as u32))
                    .or_insert_with(|| traffic.add_destination(address, protocol, None)),
                _ => traffic.destination(address, protocol, None),
            };
            traffic.clients.push(Client::of(setup, number, seed));
        }
        traffic
    }

    /// Puts other clients in the place of these, in a run that has reached a time. Open requests
    /// are dropped.
    pub(crate) fn replace(&mut self, setups: &[ClientSetup], seed: u64, now: SimTime) {
        *self = Self {
            now_ns: now.0,
            interval_ns: now.0 / INTERVAL_NS * INTERVAL_NS,
            strangers: std::mem::take(&mut self.strangers),
            ..Self::new(setups, seed)
        };
    }

    /// Lets the clients send no further requests.
    pub(crate) fn stop(&mut self) {
        for client in &mut self.clients {
            client.arrivals.next_ns = u64::MAX;
        }
    }

    /// Stops the clients with these indexes, whose destinations no other has, and which are not
    /// going to change.
    pub(crate) fn rest(&mut self, clients: &FlatSet<usize>) {
        for &index in clients {
            let client = &mut self.clients[index];
            (client.arrivals.next_ns, client.check_at_ns) = (u64::MAX, u64::MAX);
            self.destinations[client.destination as usize].is_resting = true;
        }
        self.resting_count = clients.len();
    }

    pub(crate) fn has_resting_clients(&self) -> bool {
        self.resting_count > 0
    }

    /// The index of a destination, which is added if it is new.
    fn destination(&mut self, address: Address, protocol: PortProtocol, port: Option<u32>) -> u32 {
        let mut known = self.destinations.iter();
        let place =
            known.position(|it| (&it.address, it.protocol, it.port) == (&address, protocol, port));
        match place {
            Some(place) => u32::try_from(place).unwrap_or(0),
            None => self.add_destination(address, protocol, port),
        }
    }

    fn add_destination(
        &mut self,
        address: Address,
        protocol: PortProtocol,
        port: Option<u32>,
    ) -> u32 {
        (self.destinations).push(Destination::new(address, protocol, port));
        u32::try_from(self.destinations.len() - 1).unwrap_or(0)
    }

    /// An entry point, and what it needs to pick a backend.
    #[inline]
    fn entry_point<'a>(
        &'a mut self,
        number: u32,
        plant: &'a mut Plant<'_>,
    ) -> (&'a mut EntryPoint, Around<'a>) {
        let around = Around {
            mesh: plant.mesh,
            context: plant.cluster.context,
            destinations: &self.destinations,
            backends: &self.backends,
            numbers: &self.numbers,
        };
        (&mut self.entry_points[number as usize], around)
    }

    /// Notes that the cluster may have changed.
    pub(crate) fn note_change(&mut self) {
        self.is_stale = true;
    }

    /// Sets the nodes that have gone over to another swarm.
    pub(crate) fn set_strangers(&mut self, nodes: Vec<NodeId>) {
        self.is_stale |= nodes != self.strangers;
        self.strangers = nodes;
    }

    pub(crate) fn has_clients(&self) -> bool {
        self.sender_count > self.resting_count
    }

    /// The end of the current interval, if there is any traffic.
    #[inline]
    pub(crate) fn next_at(&self) -> Option<SimTime> {
        if !self.has_clients() {
            return None;
        }
        let after = |ns: u64| SimTime((ns / INTERVAL_NS + 1).saturating_mul(INTERVAL_NS));
        let end = after(self.now_ns);
        let arrivals = self.clients.iter().filter_map(|it| it.arrivals.next());
        // This is asked several times for each event, and mostly the first client decides it.
        let is_soon = |at_ns| (self.now_ns..end.0).contains(&at_ns);
        if arrivals.clone().any(is_soon) || self.is_busy() {
            return Some(end);
        }
        arrivals.min().map(after)
    }

    /// When the last client stops.
    pub(crate) fn ends_at(&self) -> SimTime {
        let ends = self.clients.iter().map(|client| client.setup.until);
        ends.max().unwrap_or(SimTime::ZERO)
    }

    /// The clients with their total statistics, in scenario order.
    pub fn sums(&self) -> impl Iterator<Item = (&str, Sums)> {
        let clients = self.clients[..self.sender_count].iter().zip(0..);
        clients.map(|(client, number)| (client.setup.name.as_str(), self.sums_at(number)))
    }

    /// The total statistics of the first client with a name.
    pub(crate) fn sums_of(&self, name: &str) -> Option<Sums> {
        let (_, number) = self.setups().zip(0..).find(|(it, _)| it.name == name)?;
        Some(self.sums_at(number))
    }

    /// Returns when requests of the first client with a name have failed, if any have.
    pub(crate) fn failure_times(&self, name: &str) -> Option<client::FailureTimes> {
        let mut senders = self.clients[..self.sender_count].iter();
        senders
            .find(|client| client.setup.name == name)?
            .failure_times
    }

    fn sums_at(&self, number: u32) -> Sums {
        let mut client = self.clients[number as usize].clone();
        let mut interval = client.close(number, SimTime(self.interval_ns), |it| self.node_of(it));
        interval.tasks = answered(&self.backends, number);
        client.sums.add(&interval);
        client.sums
    }

    /// The clients with only the counts of [`Self::sums`].
    pub(crate) fn counts(&self) -> impl Iterator<Item = (&ClientSetup, Counts)> {
        self.clients[..self.sender_count].iter().map(|client| {
            let mut counts = client.sums.counts;
            counts.add(&client.counts);
            (&*client.setup, counts)
        })
    }

    /// The declarations of the clients, in scenario order.
    pub(crate) fn setups(&self) -> impl Iterator<Item = &ClientSetup> {
        self.clients[..self.sender_count]
            .iter()
            .map(|client| &*client.setup)
    }

    /// The display name of a task that has been a backend; empty for others.
    pub fn task_name(&self, task: TaskId) -> &str {
        let number = self.numbers.get(&task);
        number.map_or("", |&number| &self.backends[number as usize].name)
    }

    fn node_of(&self, entry_point: u32) -> NodeId {
        self.entry_points[entry_point as usize].node
    }

    /// Whether a request is in progress or statistics have to be recorded.
    fn is_busy(&self) -> bool {
        let waits = |backend: &Backend| backend.requests.iter().any(|it| !it.is_abandoned);
        let mut live = self.live.iter();
        self.later.values().any(|(_, shot)| !self.is_orphan(shot))
            || self.clients[..self.sender_count]
                .iter()
                .any(Client::has_news)
            || live.any(|&backend| waits(&self.backends[backend as usize]))
    }

    /// Processes all requests before a moment.
    pub(crate) fn play(
        &mut self,
        context: &mut Context,
        agents: &mut Agents,
        (mesh, proxies): (&mut Mesh, &mut Proxies),
        to: SimTime,
    ) {
        let to_ns = to.0;
        if !self.has_clients() || to_ns <= self.now_ns {
            return;
        }
        if std::mem::take(&mut self.is_stale) {
            self.look(MeshView { context, agents });
            self.end_processes(context, agents);
        }
        if !self.is_busy() {
            // The remaining calls have no caller waiting.
            self.later.clear();
            self.relays.clear();
            let arrivals = self.clients.iter().filter_map(|it| it.arrivals.next());
            let checks = self.clients.iter().map(|client| client.check_at_ns);
            if arrivals.chain(checks).all(|at| at >= to_ns) {
                self.now_ns = to_ns;
                self.interval_ns = to_ns / INTERVAL_NS * INTERVAL_NS;
                return;
            }
            self.interval_ns = self
                .interval_ns
                .max(self.now_ns / INTERVAL_NS * INTERVAL_NS);
        }
        loop {
            let interval_end_ns = (self.interval_ns / INTERVAL_NS + 1) * INTERVAL_NS;
            let checks = self.clients.iter().map(|client| client.check_at_ns);
            let check_ns = checks.min().unwrap_or(u64::MAX).max(self.now_ns);
            proxies.refresh(context, agents, SimTime(self.now_ns));
            let mark_ns = interval_end_ns
                .min(check_ns)
                .min(self.next_cut_ns())
                .min(proxies.due_at().0);
            let limit_ns = mark_ns.min(to_ns);
            let mut plant = Plant {
                mesh: &mut *mesh,
                proxies,
                cluster: MeshView { context, agents },
            };
            if let Some(at_ns) = self.send_until(limit_ns, &mut plant) {
                self.now_ns = at_ns;
                continue;
            }
            self.now_ns = limit_ns;
            if mark_ns > to_ns {
                break;
            }
            self.end_processes(context, agents);
            if check_ns <= mark_ns {
                self.run_health_checks(MeshView { context, agents }, mesh);
            }
            if interval_end_ns == mark_ns {
                self.close(context);
            }
        }
        self.settle_all();
    }

    /// Processes everything before a limit, without changes in between. Returns the time if it
    /// stops earlier, because a call has found backends whose exits the limit does not know.
    fn send_until(&mut self, limit_ns: u64, plant: &mut Plant<'_>) -> Option<u64> {
        let mut senders = NextSender::among(&self.clients[..self.sender_count]);
        loop {
            let sender = senders.before(limit_ns);
            let earliest_ns = sender.map_or(limit_ns, |(at_ns, _)| at_ns);
            let is_due =
                |((at_ns, _), _): (&(u64, u64), _)| *at_ns <= earliest_ns && *at_ns < limit_ns;
            if self.later.first_key_value().is_some_and(is_due)
                && let Some(((at_ns, _), (deed, shot))) = self.later.pop_first()
            {
                let backend_count = self.backends.len();
                match deed {
                    Deed::Work(id) => self.work(id, at_ns, plant),
                    Deed::GiveUp(id) => self.give_up(id, at_ns),
                    _ if self.is_orphan(&shot) => {}
                    Deed::Send | Deed::Knock => self.attempt(shot, at_ns, plant),
                    Deed::Resend(kept) => drop(self.send_on(shot, kept, at_ns, plant)),
                    Deed::Answer { .. } => self.answer(shot, deed, at_ns, plant),
                    Deed::Expire => self.fail(&shot, RequestResult::TimedOut, at_ns),
                }
                if self.backends.len() > backend_count {
                    return Some(at_ns);
                }
                continue;
            }
            let (_, number) = sender?;
            let client = &mut self.clients[number as usize];
            client.arrivals.advance();
            senders.update(client, number);
            if earliest_ns < client.up_from_ns {
                continue;
            }
            client.counts.sent += 1;
            self.attempt(Shot::new(number, earliest_ns), earliest_ns, plant);
        }
    }

    /// Records the statistics since the last call.
    pub(crate) fn close(&mut self, context: &mut Context) {
        self.settle_all();
        let (entry_points, is_recorded) = (&self.entry_points, !context.trace.is_off());
        for (client, number) in self.clients[..self.sender_count].iter_mut().zip(0..) {
            if !client.has_news() {
                continue;
            }
            if !is_recorded {
                client.close_unrecorded();
                context.trace.count_unrecorded();
                continue;
            }
            let node_of = |entry_point: u32| entry_points[entry_point as usize].node;
            let mut interval = client.close(number, SimTime(self.interval_ns), node_of);
            interval.tasks = answered(&self.backends, number);
            client.sums.add(&interval);
            let record = RecordKind::Traffic(Arc::new(interval));
            context.trace.record(SimTime(self.now_ns), record);
        }
        if is_recorded {
            for backend in &mut self.backends {
                backend.answered.fill(0);
            }
        }
        self.interval_ns = self.now_ns;
        let backends = &self.backends;
        self.live.retain(|&number| {
            let backend = &backends[number as usize];
            !backend.is_cut || !backend.requests.is_empty()
        });
    }

    fn settle_all(&mut self) {
        for &number in &self.live {
            settle(
                &mut self.backends[number as usize],
                &mut self.clients,
                self.now_ns,
            );
        }
    }
}

/// The number of a client's requests that each task answered in the current interval.
fn answered(backends: &[Backend], client: u32) -> Vec<(TaskId, NodeId, u64)> {
    let mut tasks: Vec<(TaskId, NodeId, u64)> = backends
        .iter()
        .map(|it| (it.task, it.node, it.answered[client as usize]))
        .filter(|(.., count)| *count > 0)
        .collect();
    tasks.order();
    tasks
}

/// Counts the requests that a backend has answered by now.
#[inline]
fn settle(backend: &mut Backend, clients: &mut [Client], now_ns: u64) {
    while let Some(request) = backend.requests.front()
        && request.done_ns <= now_ns
    {
        if !request.is_abandoned {
            let client = &mut clients[request.client as usize];
            let answered_ns = request.done_ns.saturating_add(request.network_ns);
            let times = (request.first_ns, answered_ns);
            client.succeed(
                backend.task,
                Some(request.entry_point),
                times,
                request.attempt,
            );
            backend.answered[request.client as usize] += 1;
        }
        backend.requests.pop_front();
    }
}

pub use crate::compat::in_node_traffic::*;
