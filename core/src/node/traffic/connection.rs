//! Opening a connection: from the client through an entry point to a backend.

use super::attempt::RequestAttempt;
use super::backend::{ActiveRequest, Admission};
use super::client::{Client, Connection};
use super::destination::Address;
use super::entry_point::{BackendPath, EntryPoint, Forwarding, RoutingContext};
use super::{SwarmAccess, Traffic, TrafficTarget, finish_requests};
use crate::base::time::{SECOND, SimTime};
use crate::state::request_stats::{Cause, RequestResult};

/// How long ARP looks for a container that is gone.
const SEARCH_NS: u64 = 3 * SECOND;

/// The times of a request that a process has accepted.
#[derive(Clone, Copy)]
pub(super) struct AcceptedTimes {
    pub(super) accepted_at: SimTime,
    /// When the process will be done.
    pub(super) done_ns: u64,
    /// Network latency that the client sees in addition.
    pub(super) network_ns: u64,
}

impl Traffic {
    /// Makes an attempt to send a request: over a persistent TCP connection if one is open, and
    /// otherwise through an entry point to a backend. Each step deals with its own failure.
    pub(super) fn send(
        &mut self,
        mut attempt: RequestAttempt,
        now_ns: u64,
        swarm: &mut SwarmAccess<'_>,
    ) {
        let client = &mut self.clients[attempt.client as usize];
        // The slot in the client's pool of persistent connections. A repeated SYN takes none: it
        // belongs to a connection that is already being opened.
        let slot = if attempt.retransmissions == 0 {
            client.pick_slot()
        } else {
            None
        };

        // The place of the entry point in the client's list. Only a connection that is kept needs
        // it, so it stays 0 for a repeated SYN.
        let mut place = 0;
        if let Some(slot) = slot
            && let Some(connection) = client.connections[slot]
        {
            if client.setup.is_udp() {
                place = connection.place;
                self.reuse_socket(&mut attempt, connection, slot, now_ns);
            } else if self.try_reuse_connection(&attempt, connection, slot, now_ns, swarm) {
                return;
            }
        }

        // A repeated SYN and a reused UDP socket stay with their entry point.
        let client = &mut self.clients[attempt.client as usize];
        let entry_point = if let Some(chosen) = attempt.entry_point {
            chosen
        } else if let Some(picked) = client.pick_entry_point() {
            place = picked;
            client.sent_by_entry_point[place] += 1;
            client.entry_points[place]
        } else {
            return self.refuse(&attempt, Cause::NoNode, now_ns);
        };
        attempt.entry_point = Some(entry_point);

        let Some((path, times)) = self.open_connection(&mut attempt, entry_point, now_ns, swarm)
        else {
            return;
        };
        if let Some(slot) = slot {
            let connection = Connection {
                entry_point,
                place,
                path,
                used_ns: times.done_ns,
            };
            self.keep_connection(attempt.client, slot, connection, now_ns);
        }
        self.accept(&attempt, path, times, swarm);
    }

    /// Connects through an entry point, and notes the backend in `attempt`. Returns `None` after it
    /// has failed the attempt or scheduled its next step.
    #[inline]
    fn open_connection(
        &mut self,
        attempt: &mut RequestAttempt,
        entry_point: u32,
        now_ns: u64,
        swarm: &mut SwarmAccess<'_>,
    ) -> Option<(BackendPath, AcceptedTimes)> {
        let path = self.enter(attempt, entry_point, now_ns, swarm)?;
        attempt.backend = Some(path.backend);
        let times = self.connect(attempt, entry_point, path, now_ns, swarm)?;
        Some((path, times))
    }

    /// Sends a new connection to an entry point, and returns where that forwards it to. None if the
    /// attempt has failed, or waits for an answer.
    #[inline]
    fn enter(
        &mut self,
        attempt: &RequestAttempt,
        entry_point: u32,
        now_ns: u64,
        swarm: &mut SwarmAccess<'_>,
    ) -> Option<BackendPath> {
        if !self.entry_points[entry_point as usize].is_reached {
            self.resend_syn_later(attempt.because(Cause::Unreachable), now_ns);
            return None;
        }

        match self.forward(attempt, entry_point, now_ns, swarm) {
            Forwarding::To(path) => return Some(path),
            Forwarding::Refused(cause) => self.refuse(attempt, cause, now_ns),
            Forwarding::Unresolved(cause) => {
                self.fail(&attempt.because(cause), RequestResult::Unresolved, now_ns);
            }
            Forwarding::Silent(cause) => self.resend_syn_later(attempt.because(cause), now_ns),
        }
        None
    }

    /// Sends a new connection on from its entry point to a backend. None if the attempt has failed,
    /// or waits for an answer.
    #[inline]
    fn connect(
        &mut self,
        attempt: &RequestAttempt,
        entry_point: u32,
        path: BackendPath,
        now_ns: u64,
        swarm: &SwarmAccess<'_>,
    ) -> Option<AcceptedTimes> {
        let Some(latency_ns) = path.latency_ns else {
            let cause =
                self.why_unreachable(entry_point, path.backend, &swarm.cluster.context.network);
            self.resend_syn_later(attempt.because(cause), now_ns);
            return None;
        };

        // A node that has lost its tables cannot answer other nodes until it knows its peers again.
        let backend = &self.backends[path.backend as usize];
        if now_ns < backend.peers_known_from_ns && backend.node != self.node_of(entry_point) {
            self.resend_syn_later(attempt.because(Cause::NoEngine), now_ns);
            return None;
        }

        // Finished requests leave the queue first, so that the new one does not wait for them.
        let backend = &mut self.backends[path.backend as usize];
        finish_requests(backend, &mut self.clients, now_ns);
        match backend.admit(now_ns) {
            Admission::DoneAt(done_ns) if backend.has_port(path.port) => {
                // The request takes a round trip, and so does the handshake of TCP.
                let is_udp = self.clients[attempt.client as usize].setup.is_udp();
                let one_way_count = if is_udp { 2 } else { 4 };
                return Some(AcceptedTimes {
                    accepted_at: SimTime(now_ns),
                    done_ns,
                    network_ns: latency_ns.saturating_mul(one_way_count),
                });
            }
            Admission::DoneAt(_) => self.refuse(attempt, Cause::NoPort, now_ns),
            Admission::Refused => {
                let cause = backend.why_refused(now_ns);
                self.refuse(attempt, cause, now_ns);
            }
            Admission::Silent => self.on_silent_backend(attempt, path, now_ns),
        }
        None
    }

    fn on_silent_backend(&mut self, attempt: &RequestAttempt, path: BackendPath, now_ns: u64) {
        let cause = self.backends[path.backend as usize].why_silent(now_ns);

        // A task in the same network finds out that no container has the address; a load balancer
        // does not tell.
        let has_searched =
            attempt.parent.is_some() && !path.is_balanced && now_ns >= attempt.began_ns + SEARCH_NS;
        if cause == Cause::Gone && has_searched {
            let destination = self.clients[attempt.client as usize].destination;
            let cause = self.destinations[destination as usize].why_task_is_gone(now_ns);
            self.refuse(attempt, cause, now_ns);
        } else {
            self.resend_syn_later(attempt.because(cause), now_ns);
        }
    }

    pub(super) fn refuse(&mut self, attempt: &RequestAttempt, cause: Cause, now_ns: u64) {
        self.fail(&attempt.because(cause), RequestResult::Refused, now_ns);
    }

    /// Picks the backend for a connection at an entry point. A cached DNS answer comes first, then
    /// the backend that the attempt already has, and then a new choice.
    #[inline]
    fn forward(
        &mut self,
        attempt: &RequestAttempt,
        entry_point_index: u32,
        now_ns: u64,
        swarm: &mut SwarmAccess<'_>,
    ) -> Forwarding {
        let entry_point = &mut self.entry_points[entry_point_index as usize];
        let mut routing = RoutingContext {
            mesh: &mut *swarm.mesh,
            context: swarm.cluster.context,
            destinations: &self.destinations,
            backends: &self.backends,
            backend_indices: &self.backend_indices,
        };
        entry_point.update_table(now_ns, &mut routing);

        let client = &mut self.clients[attempt.client as usize];
        if let Some((until_ns, path)) = client.dns_cache
            && now_ns < until_ns
        {
            return Forwarding::To(entry_point.direct_path(path.backend, &routing));
        }

        let destination = &self.destinations[client.destination as usize];
        // A client that resolved a task's address keeps it; a load balancer picks another backend
        // when one is removed.
        if let Some(backend) = attempt.backend {
            if destination.resolves_to_tasks {
                return Forwarding::To(entry_point.direct_path(backend, &routing));
            } else if let Some(path) = entry_point.path_to(backend) {
                return Forwarding::To(path);
            }
        }

        match (&destination.address, &client.setup.target) {
            (
                Address::Name { .. },
                TrafficTarget::Name {
                    remembers: dns_ttl, ..
                },
            ) => {
                let cache_ns = dns_ttl.0;
                forward_by_name(client, entry_point, attempt, cache_ns, now_ns, &mut routing)
            }
            // A proxy with a list of tasks takes them in turn.
            (Address::Service { .. }, _) if destination.resolves_to_tasks => {
                let task = client.pick_address();
                match task.and_then(|task| self.backend_indices.get(&task)) {
                    Some(&backend) => Forwarding::To(entry_point.direct_path(backend, &routing)),
                    None => Forwarding::Refused(destination.why_task_is_gone(now_ns)),
                }
            }
            // In all other cases, the node picks the backend.
            (Address::Port(_) | Address::Name { .. } | Address::Service { .. }, _) => {
                entry_point.pick_backend(now_ns, &mut routing)
            }
        }
    }

    /// Queues a request at a backend. Starts its relay if it needs one, or else schedules its
    /// timeout if the answer cannot arrive.
    #[inline]
    pub(super) fn accept(
        &mut self,
        attempt: &RequestAttempt,
        path: BackendPath,
        times: AcceptedTimes,
        swarm: &SwarmAccess<'_>,
    ) {
        // Only calls between tasks, proxies and declared calls need a relay.
        let may_relay = attempt.parent.is_some() || !swarm.proxies.is_empty();
        let is_relayed = may_relay && self.try_start_relay(attempt, path, times, swarm);

        let mut request = ActiveRequest {
            done_ns: times.done_ns,
            first_ns: attempt.first_ns,
            began_ns: attempt.began_ns,
            accepted_ns: times.accepted_at.0,
            network_ns: times.network_ns,
            client: attempt.client,
            entry_point: attempt.entry_point.unwrap_or(0),
            retries: attempt.retries,
            is_decided_elsewhere: is_relayed,
            is_balanced: path.is_balanced,
        };

        // A relay sends the answer, but the request still occupies the process.
        if is_relayed {
            return self.backends[path.backend as usize].accept(request);
        }

        // The backend counts the answer itself only if the client will get it.
        let loss = self.certain_loss(attempt, path, &request);
        request.is_decided_elsewhere = loss.is_some();
        self.backends[path.backend as usize].accept(request);
        if let Some(cause) = loss {
            self.expire_later(attempt.because(cause));
        }
    }

    /// Returns why the client will not get the answer to a request, if that is already certain.
    #[inline]
    fn certain_loss(
        &self,
        attempt: &RequestAttempt,
        path: BackendPath,
        request: &ActiveRequest,
    ) -> Option<Cause> {
        let answered_ns = request.done_ns.saturating_add(request.network_ns);
        if answered_ns > self.deadline_ns(attempt) {
            return Some(Cause::Busy);
        }
        if self.ipvs_forgets(attempt.client, path, request.done_ns - attempt.began_ns) {
            return Some(Cause::Idle);
        }
        let entry_point = &self.entry_points[request.entry_point as usize];
        entry_point
            .loses_connection_of(request)
            .then_some(Cause::NoEngine)
    }
}

/// Picks the backend for a client that resolves a name, and caches the result for `cache_ns`.
#[inline]
fn forward_by_name(
    client: &mut Client,
    entry_point: &mut EntryPoint,
    attempt: &RequestAttempt,
    cache_ns: u64,
    now_ns: u64,
    routing: &mut RoutingContext<'_>,
) -> Forwarding {
    let until_ns = now_ns.saturating_add(cache_ns);
    let needs_dns = attempt.retransmissions == 0 && now_ns >= client.resolved_until_ns;
    if needs_dns {
        // The DNS server of a container is part of its engine.
        let absences = &routing.context.absences;
        if absences.is_away(entry_point.node, SimTime(now_ns)) {
            return Forwarding::Unresolved(Cause::NoEngine);
        }
        client.resolved_until_ns = until_ns;
    }

    // Without a virtual IP, the cached address ties the client to one task.
    let forwarding = entry_point.pick_backend(now_ns, routing);
    if routing.destinations[client.destination as usize].resolves_to_tasks
        && let Forwarding::To(path) = forwarding
    {
        client.dns_cache = Some((until_ns, path));
    }
    forwarding
}
