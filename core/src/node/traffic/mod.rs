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
mod dead_ends;
mod destination;
mod entry_point;
mod exits;
mod health_checks;
mod next_sender;
mod persistent;
mod relay;
mod service_time;
mod setup;
mod update;
mod worst_minute;

pub(crate) use setup::{Arrivals, ClientSetup, TrafficTarget};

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
use attempt::{RequestAttempt, ScheduleKey, ScheduledAction};
use backend::Backend;
use client::{Client, RequestTimes};
use destination::{Address, Destination};
use entry_point::{EntryPoint, NodeReach, RoutingContext};
use next_sender::NextSender;

/// All clients and their backends.
#[derive(Clone, Debug, Default)]
pub struct Traffic {
    /// The clients that send by themselves, then the hidden ones that make the calls of tasks.
    clients: Vec<Client>,
    /// The number of clients that send by themselves.
    sender_count: usize,
    /// The number of senders that [`Self::rest`] has stopped.
    resting_count: usize,
    /// The requests that depend on calls, and the calls themselves, by a number of their own.
    relays: BTreeMap<u64, relay::Relay>,
    destinations: Vec<Destination>,
    entry_points: Vec<EntryPoint>,
    /// The index in `entry_points` for a node and the index of a destination.
    entry_point_indices: CopyOnWrite<BTreeMap<(NodeId, u32), u32>>,
    /// The nodes of the swarm at the last update.
    nodes: Vec<NodeId>,
    /// What the entry points of each node were last told, and how often any of that has changed.
    reach: FlatMap<NodeId, NodeReach>,
    reach_revision: u64,
    backends: Vec<Backend>,
    /// The index of each task in `backends`.
    backend_indices: BTreeMap<TaskId, u32>,
    /// The backends that can still have open requests.
    live: Vec<u32>,
    /// Scheduled retries and timeouts, by time, then by insertion.
    scheduled: BTreeMap<ScheduleKey, (ScheduledAction, RequestAttempt)>,
    /// The number of actions that have ever been scheduled.
    scheduled_count: u64,
    /// All requests before this time have been processed.
    now_ns: u64,
    /// The start of the current interval.
    interval_ns: u64,
    /// Whether the cluster may have changed since the last update.
    is_stale: bool,
    network_changes: Option<u64>,
    node_count: usize,
    /// The ID that the next new node would have got at the last update.
    next_node: Option<NodeId>,
    /// Nodes that have gone over to another swarm. Requests do not get through them.
    strangers: Vec<NodeId>,
}

/// What requests need from the swarm.
struct SwarmAccess<'a> {
    mesh: &'a mut Mesh,
    proxies: &'a Proxies,
    cluster: MeshView<'a>,
}

/// Why [`Traffic::send_until`] has returned.
enum SendingEnd {
    LimitReached,
    /// A call has found new backends, which may exit before the limit.
    NewBackends {
        at_ns: u64,
    },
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
        let mut port_destinations = FlatMap::new();
        for setup in setups {
            let address = Address::of(&setup.target);
            let protocol = setup.protocol;
            let number = match address {
                Address::Port(port) => *port_destinations
                    .entry((port, protocol as u32))
                    .or_insert_with(|| traffic.add_destination(address, protocol, None)),
                _ => traffic.ensure_destination(address, protocol, None),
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
            interval_ns: interval_start_ns(now.0),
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
            client.arrivals.next_ns = u64::MAX;
            client.check_at_ns = u64::MAX;
            self.destinations[client.destination as usize].is_resting = true;
        }
        self.resting_count = clients.len();
    }

    pub(crate) fn has_resting_clients(&self) -> bool {
        self.resting_count > 0
    }

    /// The index of a destination, which is added if it is new.
    fn ensure_destination(
        &mut self,
        address: Address,
        protocol: PortProtocol,
        port: Option<u32>,
    ) -> u32 {
        let place = self.destinations.iter().position(|destination| {
            destination.address == address
                && destination.protocol == protocol
                && destination.port == port
        });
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
        self.destinations
            .push(Destination::new(address, protocol, port));
        u32::try_from(self.destinations.len() - 1).unwrap_or(0)
    }

    /// An entry point, and what it needs to pick a backend.
    #[inline]
    fn entry_point<'a>(
        &'a mut self,
        number: u32,
        swarm: &'a mut SwarmAccess<'_>,
    ) -> (&'a mut EntryPoint, RoutingContext<'a>) {
        let routing = RoutingContext {
            mesh: swarm.mesh,
            context: swarm.cluster.context,
            destinations: &self.destinations,
            backends: &self.backends,
            backend_indices: &self.backend_indices,
        };
        (&mut self.entry_points[number as usize], routing)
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

        let end = interval_end(self.now_ns);
        let arrivals = self.clients.iter().filter_map(|it| it.arrivals.next());
        // This is asked several times for each event, and mostly the first client decides it.
        let is_soon = |at_ns| (self.now_ns..end.0).contains(&at_ns);
        if arrivals.clone().any(is_soon) || self.is_busy() {
            return Some(end);
        }
        arrivals.min().map(interval_end)
    }

    /// When the last client stops.
    pub(crate) fn ends_at(&self) -> SimTime {
        let ends = self.clients.iter().map(|client| client.setup.until);
        ends.max().unwrap_or(SimTime::ZERO)
    }

    /// The clients with their total statistics, in scenario order.
    pub fn sums(&self) -> impl Iterator<Item = (&str, Sums)> {
        let clients = self.senders().iter().zip(0..);
        clients.map(|(client, number)| (client.setup.name.as_str(), self.sums_at(number)))
    }

    /// The total statistics of the first client with a name.
    pub(crate) fn sums_of(&self, name: &str) -> Option<Sums> {
        let (_, number) = self.setups().zip(0..).find(|(it, _)| it.name == name)?;
        Some(self.sums_at(number))
    }

    /// Returns the tasks that had a long queue when the requests were last processed.
    pub(crate) fn overloaded_tasks(&self, now: SimTime) -> impl Iterator<Item = TaskId> {
        let backends = self.live.iter().map(|&it| &self.backends[it as usize]);
        backends
            .filter(move |backend| backend.is_overloaded_at(now.as_nanos()))
            .map(|backend| backend.task)
    }

    /// Returns when requests of the first client with a name have failed, if any have.
    pub(crate) fn failure_times(&self, name: &str) -> Option<client::FailureTimes> {
        let client = self.senders().iter().find(|it| it.setup.name == name)?;
        client.failure_times
    }

    /// Returns the periods in which requests have failed, each with its client. The last one of a
    /// client can end in the future.
    pub(crate) fn failure_periods(
        &self,
    ) -> impl Iterator<Item = (&ClientSetup, &std::ops::Range<SimTime>)> {
        let clients = self.setups().zip(self.senders());
        clients.flat_map(|(setup, client)| client.failure_periods().map(move |it| (setup, it)))
    }

    /// Returns for each client the most requests that have failed within one minute.
    pub(crate) fn worst_minutes(&self) -> impl Iterator<Item = u64> {
        self.senders().iter().map(|it| it.worst_minute.failed_count)
    }

    fn senders(&self) -> &[Client] {
        &self.clients[..self.sender_count]
    }

    /// The total statistics of a client, including the current interval.
    fn sums_at(&self, number: u32) -> Sums {
        let mut client = self.clients[number as usize].clone();
        let tasks = answered(&self.backends, number);
        let from = SimTime(self.interval_ns);
        let interval = client.close_interval(number, from, tasks, |it| self.node_of(it));
        client.sums.add(&interval);
        client.sums
    }

    /// The clients with only the counts of [`Self::sums`].
    pub(crate) fn counts(&self) -> impl Iterator<Item = (&ClientSetup, Counts)> {
        self.senders().iter().map(|client| {
            let mut counts = client.sums.counts;
            counts.add(&client.counts);
            (&*client.setup, counts)
        })
    }

    /// The declarations of the clients, in scenario order.
    pub(crate) fn setups(&self) -> impl Iterator<Item = &ClientSetup> {
        self.senders().iter().map(|client| &*client.setup)
    }

    /// The display name of a task that has been a backend; empty for others.
    pub fn task_name(&self, task: TaskId) -> &str {
        let number = self.backend_indices.get(&task);
        number.map_or("", |&number| &self.backends[number as usize].name)
    }

    fn node_of(&self, entry_point: u32) -> NodeId {
        self.entry_points[entry_point as usize].node
    }

    /// Whether a request is in progress or statistics have to be recorded.
    fn is_busy(&self) -> bool {
        let has_open_request = |&number: &u32| {
            let requests = &self.backends[number as usize].requests;
            requests.iter().any(|request| !request.is_decided_elsewhere)
        };
        self.scheduled
            .values()
            .any(|(_, attempt)| !self.is_orphan(attempt))
            || self.senders().iter().any(Client::has_results)
            || self.live.iter().any(has_open_request)
    }

    /// Processes all requests before a moment, and records their statistics. Open requests can
    /// delay the exit of a container that is being stopped.
    pub(crate) fn play(
        &mut self,
        context: &mut Context,
        agents: &mut Agents,
        mesh: &mut Mesh,
        proxies: &mut Proxies,
        to: SimTime,
    ) {
        let to_ns = to.0;
        if !self.has_clients() || to_ns <= self.now_ns {
            return;
        }

        if std::mem::take(&mut self.is_stale) {
            self.update_from_cluster(MeshView { context, agents });
            self.handle_due_exits(context, agents);
        }

        if !self.is_busy() {
            // The remaining calls have no caller waiting.
            self.scheduled.clear();
            self.relays.clear();

            // Skip the intervals without traffic, since they have nothing to record.
            if self.is_silent_before(to_ns) {
                self.now_ns = to_ns;
                self.interval_ns = interval_start_ns(to_ns);
                return;
            }
            self.interval_ns = self.interval_ns.max(interval_start_ns(self.now_ns));
        }

        self.advance(context, agents, mesh, proxies, to_ns);
        self.count_all_answers();
    }

    /// Whether no client sends a request or runs a health check before a time.
    fn is_silent_before(&self, limit_ns: u64) -> bool {
        let arrivals = self.clients.iter().filter_map(|it| it.arrivals.next());
        let checks = self.clients.iter().map(|client| client.check_at_ns);
        arrivals.chain(checks).all(|at_ns| at_ns >= limit_ns)
    }

    /// Sends the requests before a time, and stops on the way wherever something else is due: the
    /// end of an interval, a health check, the exit of a process, or the refresh of a proxy.
    fn advance(
        &mut self,
        context: &mut Context,
        agents: &mut Agents,
        mesh: &mut Mesh,
        proxies: &mut Proxies,
        to_ns: u64,
    ) {
        loop {
            proxies.refresh(context, agents, SimTime(self.now_ns));

            let interval_end_ns = interval_start_ns(self.interval_ns) + INTERVAL_NS;
            let checks = self.clients.iter().map(|client| client.check_at_ns);
            let check_ns = checks.min().unwrap_or(u64::MAX).max(self.now_ns);
            let stop_ns = interval_end_ns
                .min(check_ns)
                .min(self.next_exit_ns())
                .min(proxies.due_at().0);

            let limit_ns = stop_ns.min(to_ns);
            let mut swarm = SwarmAccess {
                mesh: &mut *mesh,
                proxies,
                cluster: MeshView { context, agents },
            };
            if let SendingEnd::NewBackends { at_ns } = self.send_until(limit_ns, &mut swarm) {
                // One of the new backends may exit before the limit, so find the next stop again.
                self.now_ns = at_ns;
                continue;
            }
            self.now_ns = limit_ns;
            if stop_ns > to_ns {
                return;
            }

            self.handle_due_exits(context, agents);
            if check_ns <= stop_ns {
                self.run_health_checks(MeshView { context, agents }, mesh);
            }
            if interval_end_ns == stop_ns {
                self.close_interval(context);
            }
        }
    }

    /// Performs the scheduled actions and sends the requests before a limit, in order of time. The
    /// cluster must not change in between.
    fn send_until(&mut self, limit_ns: u64, swarm: &mut SwarmAccess<'_>) -> SendingEnd {
        let mut senders = NextSender::among(self.senders());
        loop {
            let request = senders.before(limit_ns);
            let request_ns = request.map_or(limit_ns, |it| it.at_ns);

            // A scheduled action comes before a new request at the same time.
            let is_action_due = self
                .scheduled
                .first_key_value()
                .is_some_and(|(key, _)| key.at_ns <= request_ns && key.at_ns < limit_ns);
            if is_action_due && let Some((key, (action, attempt))) = self.scheduled.pop_first() {
                let backend_count = self.backends.len();
                self.perform(action, attempt, key.at_ns, swarm);
                if self.backends.len() > backend_count {
                    return SendingEnd::NewBackends { at_ns: key.at_ns };
                }
                continue;
            }

            let Some(request) = request else {
                return SendingEnd::LimitReached;
            };
            let client_index = request.client;
            let client = &mut self.clients[client_index as usize];
            client.arrivals.advance();
            senders.update(client, client_index);

            // A client in a container skips the requests that are due while it is down.
            if request_ns >= client.up_from_ns {
                client.counts.sent += 1;
                self.send(
                    RequestAttempt::new(client_index, request_ns),
                    request_ns,
                    swarm,
                );
            }
        }
    }

    fn perform(
        &mut self,
        action: ScheduledAction,
        attempt: RequestAttempt,
        now_ns: u64,
        swarm: &mut SwarmAccess<'_>,
    ) {
        match action {
            ScheduledAction::AdvanceRelay(id) => self.advance_relay(id, now_ns, swarm),
            ScheduledAction::GiveUp(id) => self.give_up(id, now_ns),
            _ if self.is_orphan(&attempt) => {}
            ScheduledAction::Retry | ScheduledAction::ResendSyn => {
                self.send(attempt, now_ns, swarm);
            }
            ScheduledAction::Resend(connection) => {
                self.send_on(attempt, connection, now_ns, swarm);
            }
            ScheduledAction::Answer(answer) => {
                self.send_delayed_answer(attempt, answer, now_ns, swarm);
            }
            ScheduledAction::Expire => self.fail(&attempt, RequestResult::TimedOut, now_ns),
        }
    }

    /// Ends the current interval of statistics, records it, and begins the next one.
    pub(crate) fn close_interval(&mut self, context: &mut Context) {
        self.count_all_answers();
        self.record_interval(context);
        self.interval_ns = self.now_ns;
        self.forget_finished_backends();
    }

    /// Adds each client's results in the current interval to its sums, and to the trace if that is
    /// on.
    fn record_interval(&mut self, context: &mut Context) {
        let entry_points = &self.entry_points;
        let is_recorded = !context.trace.is_off();
        for (client, client_index) in self.clients[..self.sender_count].iter_mut().zip(0..) {
            if !client.has_results() {
                continue;
            }
            if !is_recorded {
                client.close_unrecorded();
                context.trace.count_unrecorded();
                continue;
            }

            let node_of = |entry_point: u32| entry_points[entry_point as usize].node;
            let tasks = answered(&self.backends, client_index);
            let interval =
                client.close_interval(client_index, SimTime(self.interval_ns), tasks, node_of);
            client.sums.add(&interval);
            let record = RecordKind::Traffic(Arc::new(interval));
            context.trace.record(SimTime(self.now_ns), record);
        }

        // Without a trace, the answers of each task keep adding up, and `sums_at` reads them.
        if is_recorded {
            for backend in &mut self.backends {
                backend.answered.fill(0);
            }
        }
    }

    /// Stops tracking the backends that have dropped their requests and have none open.
    fn forget_finished_backends(&mut self) {
        let backends = &self.backends;
        self.live.retain(|&backend_index| {
            let backend = &backends[backend_index as usize];
            !backend.has_dropped_requests || !backend.requests.is_empty()
        });
    }

    fn count_all_answers(&mut self) {
        for &number in &self.live {
            finish_requests(
                &mut self.backends[number as usize],
                &mut self.clients,
                self.now_ns,
            );
        }
    }
}

/// The start of the interval of statistics that contains a time.
const fn interval_start_ns(at_ns: u64) -> u64 {
    at_ns / INTERVAL_NS * INTERVAL_NS
}

/// The end of the interval of statistics that contains a time.
const fn interval_end(at_ns: u64) -> SimTime {
    SimTime(interval_start_ns(at_ns).saturating_add(INTERVAL_NS))
}

/// The number of a client's requests that each task answered in the current interval.
fn answered(backends: &[Backend], client: u32) -> Vec<(TaskId, NodeId, u64)> {
    let mut tasks: Vec<(TaskId, NodeId, u64)> = backends
        .iter()
        .map(|backend| {
            (
                backend.task,
                backend.node,
                backend.answered[client as usize],
            )
        })
        .filter(|(.., count)| *count > 0)
        .collect();
    tasks.order();
    tasks
}

/// Removes the requests that a backend has finished by now, and counts their answers.
#[inline]
fn finish_requests(backend: &mut Backend, clients: &mut [Client], now_ns: u64) {
    while let Some(request) = backend.requests.front()
        && request.done_ns <= now_ns
    {
        if !request.is_decided_elsewhere {
            let client = &mut clients[request.client as usize];
            let times = RequestTimes {
                sent_at: SimTime(request.first_ns),
                ended_at: SimTime(request.done_ns) + request.network_ns,
            };
            client.succeed(
                backend.task,
                Some(request.entry_point),
                times,
                request.retries,
            );
            backend.answered[request.client as usize] += 1;
        }
        backend.requests.pop_front();
    }
}
