//! Traffic: clients that send requests to services.
//!
//! Upstream: the kernel's IPVS and TCP, as far as clients notice them, using the tables of
//! [`crate::node::mesh`]. Requests are not events. Between two changes of the cluster, everything that
//! determines their results is known, so all requests since the last change are processed together,
//! in order of time, right before the next one: what is sent, who accepts it, and when it will be
//! done. Only a process that exits revokes earlier results. The trace records statistics per
//! second, not single requests.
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
mod destination;
mod entry_point;
mod exits;
mod look;
mod persistent;
mod service_time;
mod setup;

pub use setup::{Arrivals, ClientSetup, TrafficTarget};

use crate::base::collections::BTreeMap;
use std::sync::Arc;

use crate::base::ids::{NodeId, TaskId};
use crate::base::time::SimTime;
use crate::node::agent::Agents;
use crate::node::mesh::{Mesh, MeshView};
use crate::state::context::{Context, RecordKind};
use crate::state::model::PortProtocol;
use crate::state::request_stats::{Cause, INTERVAL_NS, RequestResult, Sums};
use attempt::{Deed, Shot};
use backend::{ActiveRequest, Backend, Taken};
use client::{Client, Connection};
use destination::{Address, Destination};
use entry_point::{Around, BackendPath, EntryPoint, Leads};

/// All clients and their backends.
#[derive(Clone, Debug, Default)]
pub struct Traffic {
    clients: Vec<Client>,
    destinations: Vec<Destination>,
    entry_points: Vec<EntryPoint>,
    door_numbers: BTreeMap<(NodeId, u32), u32>,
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
    /// Nodes that have gone over to another swarm. Requests do not get through them.
    strangers: Vec<NodeId>,
}

/// What requests need from the swarm.
struct Plant<'a> {
    mesh: &'a mut Mesh,
    cluster: MeshView<'a>,
}

impl Traffic {
    /// The clients of a scenario at the start of the run.
    pub(crate) fn new(setups: &[ClientSetup], seed: u64) -> Self {
        let mut traffic = Self {
            is_stale: true,
            ..Self::default()
        };
        for setup in setups {
            let number = traffic.destination(Address::of(&setup.target), setup.protocol, None);
            traffic.clients.push(Client::of(setup, number, seed));
        }
        traffic
    }

    /// The index of a destination, which is added if it is new.
    fn destination(&mut self, address: Address, protocol: PortProtocol, port: Option<u32>) -> u32 {
        let mut known = self.destinations.iter();
        let place =
            known.position(|it| (&it.address, it.protocol, it.port) == (&address, protocol, port));
        let place = place.unwrap_or_else(|| {
            self.destinations
                .push(Destination::new(address, protocol, port));
            self.destinations.len() - 1
        });
        u32::try_from(place).unwrap_or(0)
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
        !self.clients.is_empty()
    }

    /// The end of the current interval, if there is any traffic.
    #[inline]
    pub(crate) fn next_at(&self) -> Option<SimTime> {
        if !self.has_clients() {
            return None;
        }
        let after = |ns: u64| SimTime((ns / INTERVAL_NS + 1).saturating_mul(INTERVAL_NS));
        if self.is_busy() {
            return Some(after(self.now_ns));
        }
        let arrivals = self.clients.iter().filter_map(|it| it.arrivals.next());
        arrivals.min().map(after)
    }

    /// When the last client stops.
    pub(crate) fn ends_at(&self) -> SimTime {
        let ends = self.clients.iter().map(|client| client.setup.until);
        ends.max().unwrap_or(SimTime::ZERO)
    }

    /// The clients with their total statistics, in scenario order.
    pub fn sums(&self) -> impl Iterator<Item = (&str, Sums)> {
        let clients = self.clients.iter().zip(0..);
        clients.map(|(client, number)| {
            let mut sums = client.sums.clone();
            let (from, node_of) = (SimTime(self.interval_ns), |entry_point| {
                self.node_of(entry_point)
            });
            let mut interval = client.clone().close(number, from, node_of);
            interval.tasks = answered(&self.backends, number);
            sums.add(&interval);
            (client.setup.name.as_str(), sums)
        })
    }

    /// The targets of the clients, in scenario order.
    pub(crate) fn targets(&self) -> impl Iterator<Item = &TrafficTarget> {
        self.clients.iter().map(|client| &client.setup.target)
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
        !self.later.is_empty()
            || self.clients.iter().any(Client::has_news)
            || live.any(|&backend| waits(&self.backends[backend as usize]))
    }

    /// Processes all requests before a moment.
    pub(crate) fn play(
        &mut self,
        context: &mut Context,
        agents: &mut Agents,
        mesh: &mut Mesh,
        to: SimTime,
    ) {
        let to_ns = to.0;
        if self.clients.is_empty() || to_ns <= self.now_ns {
            return;
        }
        if std::mem::take(&mut self.is_stale) {
            self.look(MeshView { context, agents });
            self.end_processes(context, agents);
        }
        if !self.is_busy() {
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
            let mark_ns = interval_end_ns.min(check_ns).min(self.next_cut_ns());
            let limit_ns = mark_ns.min(to_ns);
            let mut plant = Plant {
                mesh: &mut *mesh,
                cluster: MeshView { context, agents },
            };
            self.send_until(limit_ns, &mut plant);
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

    /// Processes everything before a limit, without changes in between.
    fn send_until(&mut self, limit_ns: u64, plant: &mut Plant<'_>) {
        loop {
            let mut earliest_ns = limit_ns;
            let mut sender = None;
            for (client, number) in self.clients.iter().zip(0_u32..) {
                if let Some(at_ns) = client.arrivals.next()
                    && at_ns < earliest_ns
                {
                    (earliest_ns, sender) = (at_ns, Some(number));
                }
            }
            let is_due =
                |((at_ns, _), _): (&(u64, u64), _)| *at_ns <= earliest_ns && *at_ns < limit_ns;
            if self.later.first_key_value().is_some_and(is_due)
                && let Some(((at_ns, _), (deed, shot))) = self.later.pop_first()
            {
                match deed {
                    Deed::Send | Deed::Knock => self.attempt(shot, at_ns, plant),
                    Deed::Resend(kept) => drop(self.send_on(shot, kept, at_ns, plant)),
                    Deed::Answer { .. } => self.answer(shot, deed, at_ns, plant),
                    Deed::Expire => self.fail(&shot, RequestResult::TimedOut, at_ns),
                }
                continue;
            }
            let Some(number) = sender else {
                return;
            };
            let client = &mut self.clients[number as usize];
            client.arrivals.advance();
            if earliest_ns < client.up_from_ns {
                continue;
            }
            client.counts.sent += 1;
            let shot = Shot {
                client: number,
                first_ns: earliest_ns,
                began_ns: earliest_ns,
                attempt: 0,
                knocks: 0,
                entry_point: None,
                backend: None,
                cause: Cause::NoTask,
            };
            self.attempt(shot, earliest_ns, plant);
        }
    }

    /// Makes an attempt to send a request.
    fn attempt(&mut self, mut shot: Shot, now_ns: u64, plant: &mut Plant<'_>) {
        let mut slot = None;
        let mut entrance = 0;
        let client = &mut self.clients[shot.client as usize];
        let is_udp = client.setup.is_udp();
        if !client.connections.is_empty() && shot.knocks == 0 {
            let place = client.next_connection as usize;
            client.next_connection =
                u32::try_from((place + 1) % client.connections.len()).unwrap_or(0);
            slot = Some(place);
            if let Some(kept) = client.connections[place] {
                if is_udp {
                    entrance = kept.place;
                    self.reuse_socket(&mut shot, kept, place, now_ns);
                } else if self.reuse(&shot, kept, place, now_ns, plant) {
                    return;
                }
            }
        }
        let client = &mut self.clients[shot.client as usize];
        let number = match shot.entry_point {
            Some(number) => number,
            None => {
                let Some(place) = client.next_door() else {
                    return self.fail(&shot.because(Cause::NoNode), RequestResult::Refused, now_ns);
                };
                client.entered[place] += 1;
                entrance = place;
                client.entry_points[place]
            }
        };
        shot.entry_point = Some(number);
        if !self.entry_points[number as usize].is_reached {
            return self.knock_later(shot.because(Cause::Unreachable), now_ns);
        }
        match self.lead(&shot, number, now_ns, plant) {
            Leads::Refused(cause) => {
                self.fail(&shot.because(cause), RequestResult::Refused, now_ns)
            }
            Leads::Nameless(cause) => {
                self.fail(&shot.because(cause), RequestResult::Unresolved, now_ns)
            }
            Leads::Silent(cause) => self.knock_later(shot.because(cause), now_ns),
            Leads::To(way) => {
                shot.backend = Some(way.backend);
                let Some(far_ns) = way.far_ns else {
                    let cause = self.obstacle(number, way.backend, &plant.cluster.context.network);
                    return self.knock_later(shot.because(cause), now_ns);
                };
                let backend = &self.backends[way.backend as usize];
                if now_ns < backend.knows_peers_ns && backend.node != self.node_of(number) {
                    return self.knock_later(shot.because(Cause::NoEngine), now_ns);
                }
                settle(
                    &mut self.backends[way.backend as usize],
                    &mut self.clients,
                    now_ns,
                );
                let backend = &mut self.backends[way.backend as usize];
                match backend.knock(now_ns) {
                    Taken::DoneAt(_) if !backend.has_port(way.port) => {
                        self.fail(&shot.because(Cause::NoPort), RequestResult::Refused, now_ns);
                    }
                    Taken::Refused => {
                        let cause = backend.refusal(now_ns);
                        self.fail(&shot.because(cause), RequestResult::Refused, now_ns);
                    }
                    Taken::Silent => {
                        let cause = backend.silence(now_ns);
                        self.knock_later(shot.because(cause), now_ns);
                    }
                    Taken::DoneAt(done_ns) => {
                        if let Some(slot) = slot {
                            let kept = Connection {
                                entry_point: number,
                                place: entrance,
                                way,
                                used_ns: done_ns,
                            };
                            self.keep(shot.client, slot, kept, now_ns);
                        }
                        let network_ns = far_ns.saturating_mul(if is_udp { 2 } else { 4 });
                        self.accept(&shot, way, (now_ns, done_ns), network_ns);
                    }
                }
            }
        }
    }

    /// Picks the backend for a connection at an entry point.
    #[inline]
    fn lead(&mut self, shot: &Shot, number: u32, now_ns: u64, plant: &mut Plant<'_>) -> Leads {
        let entry_point = &mut self.entry_points[number as usize];
        let mut around = Around {
            mesh: &mut *plant.mesh,
            context: plant.cluster.context,
            destinations: &self.destinations,
            backends: &self.backends,
            numbers: &self.numbers,
        };
        entry_point.keep_up(now_ns, &mut around);
        let client = &mut self.clients[shot.client as usize];
        if let Some((until_ns, way)) = client.remembered
            && now_ns < until_ns
        {
            return Leads::To(entry_point.direct_way(way.backend, &around));
        }
        let is_rotating = self.destinations[client.destination as usize].is_rotating;
        // A client that resolved a task's address keeps it; a load balancer picks another backend
        // when one is removed.
        if let Some(backend) = shot.backend {
            if is_rotating {
                return Leads::To(entry_point.direct_way(backend, &around));
            } else if let Some(way) = entry_point.way_to(backend) {
                return Leads::To(way);
            }
        }
        let TrafficTarget::Name { remembers, .. } = client.setup.target else {
            return entry_point.open(now_ns, &mut around);
        };
        let until_ns = now_ns.saturating_add(remembers.0);
        if shot.knocks == 0 && now_ns >= client.resolved_until_ns {
            // The DNS server of a container is part of its engine.
            if around
                .context
                .absences
                .is_away(entry_point.node, SimTime(now_ns))
            {
                return Leads::Nameless(Cause::NoEngine);
            }
            client.resolved_until_ns = until_ns;
        }
        let leads = entry_point.open(now_ns, &mut around);
        if let (Leads::To(way), true) = (leads, is_rotating) {
            client.remembered = Some((until_ns, way));
        }
        leads
    }

    /// Queues a request at a backend.
    #[inline]
    fn accept(
        &mut self,
        shot: &Shot,
        way: BackendPath,
        (now_ns, done_ns): (u64, u64),
        network_ns: u64,
    ) {
        let mut request = ActiveRequest {
            done_ns,
            first_ns: shot.first_ns,
            began_ns: shot.began_ns,
            accepted_ns: now_ns,
            network_ns,
            client: shot.client,
            entry_point: shot.entry_point.unwrap_or(0),
            attempt: shot.attempt,
            is_abandoned: false,
            is_balanced: way.is_balanced,
        };
        let loss = if done_ns.saturating_add(network_ns) > self.deadline_ns(shot) {
            Some(Cause::Busy)
        } else if self.forgets(shot.client, way, done_ns - shot.began_ns) {
            Some(Cause::Idle)
        } else {
            let entry_point = &self.entry_points[request.entry_point as usize];
            entry_point.wipes(&request).then_some(Cause::NoEngine)
        };
        request.is_abandoned = loss.is_some();
        self.backends[way.backend as usize].accept(request);
        if let Some(cause) = loss {
            self.expire_later(shot.because(cause));
        }
    }

    /// Runs the health checks of external load balancers.
    fn run_health_checks(&mut self, cluster: MeshView<'_>, mesh: &mut Mesh) {
        let mut around = Around {
            mesh,
            context: cluster.context,
            destinations: &self.destinations,
            backends: &self.backends,
            numbers: &self.numbers,
        };
        for client in &mut self.clients {
            if client.check_at_ns > self.now_ns {
                continue;
            }
            for (&entry_point, passed_over) in
                client.entry_points.iter().zip(&mut client.passed_over)
            {
                let entry_point = &mut self.entry_points[entry_point as usize];
                *passed_over = !entry_point.answers(self.now_ns, &mut around);
            }
            client.plan_check();
        }
    }

    /// Records the statistics since the last call.
    pub(crate) fn close(&mut self, context: &mut Context) {
        self.settle_all();
        let entry_points = &self.entry_points;
        for (client, number) in self.clients.iter_mut().zip(0..) {
            if !client.has_news() {
                continue;
            }
            let node_of = |entry_point: u32| entry_points[entry_point as usize].node;
            let mut interval = client.close(number, SimTime(self.interval_ns), node_of);
            interval.tasks = answered(&self.backends, number);
            client.sums.add(&interval);
            let record = RecordKind::Traffic(Arc::new(interval));
            context.trace.record(SimTime(self.now_ns), record);
        }
        for backend in &mut self.backends {
            backend.answered.fill(0);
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
    tasks.sort_unstable();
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
