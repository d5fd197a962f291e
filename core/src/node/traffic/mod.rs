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
//! Not modelled: bandwidth, and answers that are in transit while a partition starts and ends.

mod arrivals;
mod attempt;
mod backend;
mod client;
mod entry_point;
mod look;
mod persistent;
mod service_time;
mod setup;

pub use setup::{Arrivals, ClientSetup, TrafficTarget};

use crate::base::collections::BTreeMap;
use std::sync::Arc;

use crate::base::ids::{NodeId, TaskId};
use crate::base::time::SimTime;
use crate::base::units::Duration;
use crate::node::agent::Agents;
use crate::node::mesh::{Mesh, MeshView};
use crate::state::context::{Context, RecordKind};
use crate::state::network::HostNetwork;
use crate::state::request_stats::{Cause, INTERVAL_NS, LoggedRequest, RequestResult, Sums};
use attempt::{Deed, Shot};
use backend::{ActiveRequest, Backend, Taken};
use client::{Client, Connection};
use entry_point::{Around, Destination, EntryPoint, Leads, Ways};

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
    seed: u64,
}

/// What requests need from the swarm.
struct Plant<'a> {
    mesh: &'a mut Mesh,
    network: &'a HostNetwork,
}

impl Traffic {
    /// The clients of a scenario at the start of the run.
    pub(crate) fn new(setups: &[ClientSetup], seed: u64) -> Self {
        let mut traffic = Self {
            is_stale: true,
            seed,
            ..Self::default()
        };
        for setup in setups {
            let target = match &setup.target {
                TrafficTarget::Port { port, .. } => TrafficTarget::Port {
                    port: *port,
                    nodes: Vec::new(),
                },
                TrafficTarget::Name { service, .. } => TrafficTarget::Name {
                    service: service.clone(),
                    on: String::new(),
                    remembers: Duration(0),
                },
            };
            let known = traffic.destinations.iter();
            let place = known
                .zip(0..)
                .find(|(known, _)| known.target == target && known.protocol == setup.protocol);
            let number = match place {
                Some((_, number)) => number,
                None => {
                    traffic
                        .destinations
                        .push(Destination::new(target, setup.protocol));
                    u32::try_from(traffic.destinations.len() - 1).unwrap_or(0)
                }
            };
            traffic.clients.push(Client::of(setup, number, seed));
        }
        traffic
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
        agents: &Agents,
        mesh: &mut Mesh,
        to: SimTime,
    ) {
        let to_ns = to.0;
        if self.clients.is_empty() || to_ns <= self.now_ns {
            return;
        }
        if std::mem::take(&mut self.is_stale) {
            self.look(MeshView { context, agents });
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
                network: &context.network,
            };
            self.send_until(limit_ns, &mut plant);
            self.now_ns = limit_ns;
            if mark_ns > to_ns {
                break;
            }
            self.drop_requests_of_exited(plant.network);
            if check_ns <= mark_ns {
                self.run_health_checks(&mut plant);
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
                    Deed::Expire => self.fail(&shot, RequestResult::TimedOut, at_ns),
                }
                continue;
            }
            let Some(number) = sender else {
                return;
            };
            let client = &mut self.clients[number as usize];
            client.arrivals.advance();
            if !client.is_up {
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
            Leads::Refused => {
                self.fail(&shot.because(Cause::NoTask), RequestResult::Refused, now_ns);
            }
            Leads::Nameless => {
                self.fail(
                    &shot.because(Cause::NoTask),
                    RequestResult::Unresolved,
                    now_ns,
                );
            }
            Leads::To(way) => {
                shot.backend = Some(way.backend);
                let Some(far_ns) = way.far_ns else {
                    let cause = self.obstacle(number, way.backend, plant.network);
                    return self.knock_later(shot.because(cause), now_ns);
                };
                settle(
                    &mut self.backends[way.backend as usize],
                    &mut self.clients,
                    now_ns,
                );
                let backend = &mut self.backends[way.backend as usize];
                let client = &self.clients[shot.client as usize];
                let port = self.destinations[client.destination as usize].port;
                match backend.knock(now_ns) {
                    Taken::DoneAt(_) if !backend.has_port(port) => {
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
                        self.accept(
                            &shot,
                            way.backend,
                            number,
                            done_ns,
                            far_ns.saturating_mul(if is_udp { 2 } else { 4 }),
                        );
                    }
                }
            }
        }
    }

    /// Picks the backend for a connection at an entry point.
    fn lead(&mut self, shot: &Shot, number: u32, now_ns: u64, plant: &mut Plant<'_>) -> Leads {
        let entry_point = &mut self.entry_points[number as usize];
        let mut around = Around {
            mesh: &mut *plant.mesh,
            network: plant.network,
            node_count: self.node_count,
            seed: self.seed,
            destinations: &self.destinations,
            backends: &self.backends,
            numbers: &self.numbers,
        };
        if entry_point.is_old(now_ns, around.destinations) {
            entry_point.refresh(now_ns, &mut around);
        }
        let client = &mut self.clients[shot.client as usize];
        if let Some((until_ns, way)) = client.remembered
            && now_ns < until_ns
        {
            return Leads::To(entry_point.way_to(way.backend, &around));
        }
        let is_rotating = self.destinations[client.destination as usize].is_rotating;
        // A client that resolved a task's address keeps it; a load balancer picks another backend
        // when one is removed.
        if let Some(backend) = shot.backend
            && (is_rotating || entry_point.knows(self.backends[backend as usize].task, around.mesh))
        {
            return Leads::To(entry_point.way_to(backend, &around));
        }
        let leads = entry_point.open(now_ns, &mut around);
        if let (Leads::To(way), TrafficTarget::Name { remembers, .. }) =
            (leads, &client.setup.target)
            && is_rotating
        {
            client.remembered = Some((now_ns.saturating_add(remembers.0), way));
        }
        leads
    }

    /// Queues a request at a backend.
    fn accept(
        &mut self,
        shot: &Shot,
        backend: u32,
        entry_point: u32,
        done_ns: u64,
        network_ns: u64,
    ) {
        let timeout_ns = self.clients[shot.client as usize].setup.timeout.0;
        let answered_ns = done_ns.saturating_add(network_ns);
        let is_late = answered_ns - shot.began_ns > timeout_ns;
        let is_abandoned = is_late || self.forgets(shot.client, backend, done_ns - shot.began_ns);
        self.backends[backend as usize].accept(ActiveRequest {
            done_ns,
            first_ns: shot.first_ns,
            began_ns: shot.began_ns,
            network_ns,
            client: shot.client,
            entry_point,
            attempt: shot.attempt,
            is_abandoned,
        });
        if is_abandoned {
            self.expire_later(shot.because(if is_late { Cause::Busy } else { Cause::Idle }));
        }
    }

    /// When the next process drops its requests.
    fn next_cut_ns(&self) -> u64 {
        let live = self.live.iter().map(|&it| &self.backends[it as usize]);
        let cuts = live.filter(|backend| !backend.is_cut);
        let cuts = cuts.map(|backend| backend.reception.cuts_at.0);
        cuts.min().unwrap_or(u64::MAX).max(self.now_ns)
    }

    /// Fails the requests of processes that have exited.
    fn drop_requests_of_exited(&mut self, network: &HostNetwork) {
        for index in 0..self.live.len() {
            let number = self.live[index] as usize;
            let backend = &mut self.backends[number];
            if backend.is_cut || backend.reception.cuts_at.0 > self.now_ns {
                continue;
            }
            settle(backend, &mut self.clients, self.now_ns);
            backend.is_cut = true;
            for request in std::mem::take(&mut backend.requests) {
                if request.is_abandoned {
                    continue;
                }
                let backend = &self.backends[number];
                let ways = Ways {
                    entry_points: &self.entry_points,
                    network,
                };
                let is_told = backend.is_up && ways.is_whole(request.entry_point, backend.node);
                let shot = Shot::of(&request, self.live[index]);
                if is_told && self.clients[shot.client as usize].setup.is_udp() {
                    self.expire_later(shot.because(Cause::Ended));
                } else if is_told {
                    self.fail(
                        &shot.because(Cause::Ended),
                        RequestResult::Reset,
                        self.now_ns,
                    );
                } else {
                    self.expire_later(shot.because(Cause::Unreachable));
                }
            }
        }
    }

    /// Lets requests time out whose answers can no longer reach the client.
    fn abandon_unreachable(&mut self, network: &HostNetwork) {
        let mut lost = Vec::new();
        for &number in &self.live {
            let backend = &mut self.backends[number as usize];
            let ways = Ways {
                entry_points: &self.entry_points,
                network,
            };
            for request in backend.lost(&ways) {
                request.is_abandoned = true;
                lost.push((*request, number));
            }
        }
        for (request, backend) in lost {
            let cause = self.obstacle(request.entry_point, backend, network);
            self.expire_later(Shot::of(&request, backend).because(cause));
        }
    }

    /// Runs the health checks of external load balancers.
    fn run_health_checks(&mut self, plant: &mut Plant<'_>) {
        let mut around = Around {
            mesh: &mut *plant.mesh,
            network: plant.network,
            node_count: self.node_count,
            seed: self.seed,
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
            client.end(RequestResult::Ok, Some(request.entry_point), || {
                LoggedRequest {
                    sent_ns: SimTime(request.first_ns),
                    ended_ns: SimTime(answered_ns),
                    outcome: RequestResult::Ok,
                    node: None,
                    task: Some(backend.task),
                    retries: request.attempt,
                }
            });
            client.latencies.add(answered_ns - request.first_ns);
            backend.answered[request.client as usize] += 1;
        }
        backend.requests.pop_front();
    }
}
