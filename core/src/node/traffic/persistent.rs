//! Persistent TCP connections and UDP sockets, and how long IPVS remembers them.
//!
//! Upstream: the kernel's default timeouts (`ipvsadm -l --timeout`), which moby does not change
//! (`libnetwork/service_linux.go`, `libnetwork/osl/namespace_linux.go`). Neither end is told when
//! an entry expires. The client's next TCP segment reaches the balancing node itself, which resets
//! the connection; a late answer of the server is lost. The next datagram is balanced like a first
//! one. The same happens when the node removes the backend (`expire_nodest_conn`). A segment that
//! the network loses is sent again.

use super::attempt::{PendingAnswer, RequestAttempt, ScheduledAction};
use super::backend::Admission;
use super::client::Connection;
use super::connection::AcceptedTimes;
use super::entry_point::{BackendPath, ReturnPaths};
use super::{SwarmAccess, Traffic, finish_requests};
use crate::base::time::{SECOND, SimTime};
use crate::state::network::HostNetwork;
use crate::state::request_stats::{Cause, RequestResult};

/// How long IPVS keeps an established TCP connection without a packet.
const TCP_IDLE_NS: u64 = 900 * SECOND;
/// How long IPVS keeps the backend of a UDP socket.
const UDP_IDLE_NS: u64 = 300 * SECOND;

impl Traffic {
    /// Whether IPVS forgets a client's connection to a backend that is silent for this long.
    #[inline]
    pub(super) fn ipvs_forgets(&self, client: u32, path: BackendPath, idle_ns: u64) -> bool {
        if idle_ns < UDP_IDLE_NS {
            return false;
        }

        let setup = &self.clients[client as usize].setup;
        let gap_ns = match setup.tcp_keepalive {
            Some(interval) => interval.0.min(idle_ns),
            None => idle_ns,
        };
        path.is_balanced && (setup.is_udp() || gap_ns >= TCP_IDLE_NS)
    }

    /// Keeps a connection for the next request, unless the answer to this one is lost.
    pub(super) fn keep_connection(
        &mut self,
        client: u32,
        slot: usize,
        connection: Connection,
        now_ns: u64,
    ) {
        let idle_ns = connection.used_ns.saturating_sub(now_ns);
        let is_lost = self.ipvs_forgets(client, connection.path, idle_ns);
        self.clients[client as usize].connections[slot] = (!is_lost).then_some(connection);
    }

    /// Why nothing gets from an entry point to a backend.
    pub(super) fn why_unreachable(
        &self,
        entry_point: u32,
        backend: u32,
        network: &HostNetwork,
    ) -> Cause {
        let from = &self.entry_points[entry_point as usize];
        let to = &self.backends[backend as usize];
        if from.is_reached && to.is_up && network.blocks_data(from.node, to.node) {
            Cause::DataPath
        } else {
            Cause::Unreachable
        }
    }

    /// Sends a datagram where the last one of its socket went. The socket is only kept if a task
    /// takes it.
    pub(super) fn reuse_socket(
        &mut self,
        attempt: &mut RequestAttempt,
        connection: Connection,
        slot: usize,
        now_ns: u64,
    ) {
        let idle_ns = now_ns.saturating_sub(connection.used_ns);
        let is_forgotten = self.ipvs_forgets(attempt.client, connection.path, idle_ns);
        attempt.entry_point = Some(connection.entry_point);
        attempt.backend = (!is_forgotten).then_some(connection.path.backend);

        let client = &mut self.clients[attempt.client as usize];
        client.connections[slot] = None;
        client.count_reuse(connection);
    }

    /// Whether packets get from a client to a backend and back.
    pub(super) fn is_path_intact(
        &self,
        entry_point: u32,
        backend: u32,
        network: &HostNetwork,
    ) -> bool {
        let backend = &self.backends[backend as usize];
        let paths = ReturnPaths {
            entry_points: &self.entry_points,
            network,
        };
        backend.is_up && paths.is_intact(entry_point, backend.node)
    }

    /// Sends a request over a persistent connection, which is reset if IPVS has forgotten it.
    /// Returns false, and only frees the slot, if the client knows that the connection is closed.
    pub(super) fn try_reuse_connection(
        &mut self,
        attempt: &RequestAttempt,
        connection: Connection,
        slot: usize,
        now_ns: u64,
        swarm: &mut SwarmAccess<'_>,
    ) -> bool {
        // The connection returns to its slot only if the request arrives.
        self.clients[attempt.client as usize].connections[slot] = None;

        let is_forgotten = self.is_forgotten_while_open(attempt.client, connection, now_ns);
        let network = &swarm.cluster.context.network;
        if !is_forgotten && self.is_seen_closed(connection, network, now_ns) {
            return false;
        }

        self.clients[attempt.client as usize].count_reuse(connection);
        let attempt = RequestAttempt {
            entry_point: Some(connection.entry_point),
            backend: (!is_forgotten).then_some(connection.path.backend),
            ..*attempt
        };
        if is_forgotten {
            self.fail(&attempt.because(Cause::Idle), RequestResult::Reset, now_ns);
        } else if let Some(used_ns) = self.send_on(attempt, connection, now_ns, swarm) {
            let used = Connection {
                used_ns,
                ..connection
            };
            self.keep_connection(attempt.client, slot, used, now_ns);
        }
        true
    }

    /// Whether a reachable entry point has forgotten an idle connection before the server closed
    /// it. The client then takes the connection to be open.
    #[inline]
    fn is_forgotten_while_open(&self, client: u32, connection: Connection, now_ns: u64) -> bool {
        let backend = &self.backends[connection.path.backend as usize];
        let open_until_ns = now_ns.min(backend.reception.closes_at.0);
        let idle_ns = open_until_ns.saturating_sub(connection.used_ns);
        self.ipvs_forgets(client, connection.path, idle_ns)
            && self.entry_points[connection.entry_point as usize].is_reached
    }

    /// Whether the server has closed a connection, and the client has seen that.
    #[inline]
    fn is_seen_closed(&self, connection: Connection, network: &HostNetwork, now_ns: u64) -> bool {
        let backend_index = connection.path.backend;
        let backend = &self.backends[backend_index as usize];
        let has_closed = !backend.keeps_connections_at(now_ns) && !backend.has_vanished;
        // A backend that is down and has not vanished closed its connections while it was up.
        has_closed
            && (!backend.is_up
                || self.is_path_intact(connection.entry_point, backend_index, network))
    }

    /// Sends a request on an open connection. Returns when it will be done, if it arrives.
    /// Otherwise the attempt is reset, sent again later, or left to time out.
    pub(super) fn send_on(
        &mut self,
        attempt: RequestAttempt,
        connection: Connection,
        now_ns: u64,
        swarm: &mut SwarmAccess<'_>,
    ) -> Option<u64> {
        let entry_point_index = connection.entry_point;
        let path = connection.path;
        let network = &swarm.cluster.context.network;

        let (entry_point, mut routing) = self.entry_point(entry_point_index, swarm);
        entry_point.update_table(now_ns, &mut routing);
        let is_path_intact = self.is_path_intact(entry_point_index, path.backend, network);

        // Finished requests leave the queue first, so that the new one does not wait for them.
        let backend = &mut self.backends[path.backend as usize];
        finish_requests(backend, &mut self.clients, now_ns);

        if let Some(cause) = self.reset_cause(connection, is_path_intact, now_ns) {
            self.fail(&attempt.because(cause), RequestResult::Reset, now_ns);
            return None;
        }

        if !is_path_intact {
            let cause = self.why_unreachable(entry_point_index, path.backend, network);
            let action = ScheduledAction::Resend(connection);
            self.resend_later(attempt.because(cause), action, now_ns);
            return None;
        }

        let backend = &mut self.backends[path.backend as usize];
        if let Admission::DoneAt(done_ns) = backend.queue(now_ns)
            && let Some(latency_ns) = path.latency_ns
        {
            let round_trip_ns = latency_ns.saturating_mul(2);
            let times = AcceptedTimes {
                accepted_at: SimTime(now_ns),
                done_ns,
                network_ns: round_trip_ns,
            };
            self.accept(&attempt, path, times, swarm);
            Some(done_ns)
        } else {
            // The process is paused, or its backlog is full.
            self.expire_later(attempt.because(Cause::Busy));
            None
        }
    }

    /// Returns why the entry point or the server resets a connection that it no longer knows, if
    /// either does. The table of the entry point must be up to date.
    #[inline]
    fn reset_cause(
        &self,
        connection: Connection,
        is_path_intact: bool,
        now_ns: u64,
    ) -> Option<Cause> {
        let Connection { path, used_ns, .. } = connection;
        let entry_point = &self.entry_points[connection.entry_point as usize];
        let balancer_resets = entry_point.is_reached
            && path.is_balanced
            && entry_point.has_dropped(path.backend, used_ns, now_ns);

        if !self.backends[path.backend as usize].keeps_connections_at(now_ns) {
            return (balancer_resets || is_path_intact).then_some(Cause::Gone);
        }
        if !balancer_resets {
            return None;
        }

        if entry_point.has_lost_tables_between(used_ns, now_ns) {
            Some(Cause::NoEngine)
        } else {
            Some(Cause::Gossip)
        }
    }

    /// Sends the answer to a request whose path was cut while the process worked on it.
    pub(super) fn send_delayed_answer(
        &mut self,
        attempt: RequestAttempt,
        answer: PendingAnswer,
        now_ns: u64,
        swarm: &mut SwarmAccess<'_>,
    ) {
        let backend = answer.backend;
        let network = &swarm.cluster.context.network;
        let (entry_point, mut routing) = self.entry_point(answer.entry_point, swarm);
        entry_point.update_table(now_ns, &mut routing);
        let path = entry_point.direct_path(backend, &routing);

        // The answer is lost for good once the balancer or the process has dropped the connection.
        let is_lost_by_balancer =
            answer.is_balanced && entry_point.has_lost_tables_between(answer.used_ns, now_ns);
        let drops_requests_at = self.backends[backend as usize].reception.cuts_at;
        if is_lost_by_balancer || drops_requests_at < SimTime(now_ns) {
            self.expire_later(attempt);
        } else if self.is_path_intact(answer.entry_point, backend, network)
            && let Some(latency_ns) = path.latency_ns
        {
            self.succeed(&attempt, backend, now_ns.saturating_add(latency_ns));
        } else {
            self.resend_later(attempt, ScheduledAction::Answer(answer), now_ns);
        }
    }
}
