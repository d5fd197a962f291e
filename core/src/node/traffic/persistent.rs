//! Persistent TCP connections and UDP sockets, and how long IPVS remembers them.
//!
//! Upstream: the kernel's default timeouts (`ipvsadm -l --timeout`), which moby does not change
//! (`libnetwork/service_linux.go`, `libnetwork/osl/namespace_linux.go`). Neither end is told when
//! an entry expires. The client's next TCP segment reaches the balancing node itself, which resets
//! the connection; a late answer of the server is lost. The next datagram is balanced like a first
//! one. The same happens when the node removes the backend (`expire_nodest_conn`). A segment that
//! the network loses is sent again.

use super::attempt::{Deed, Shot};
use super::backend::Taken;
use super::client::Connection;
use super::entry_point::{BackendPath, Ways};
use super::{Plant, Traffic, settle};
use crate::base::time::SECOND;
use crate::state::network::HostNetwork;
use crate::state::request_stats::{Cause, RequestResult};

/// How long IPVS keeps an established TCP connection without a packet.
const TCP_IDLE_NS: u64 = 900 * SECOND;
/// How long it keeps the backend of a UDP socket.
const UDP_IDLE_NS: u64 = 300 * SECOND;

impl Traffic {
    /// Whether IPVS forgets a client's connection to a backend that is silent for this long.
    #[inline]
    pub(super) fn forgets(&self, client: u32, way: BackendPath, idle_ns: u64) -> bool {
        if idle_ns < UDP_IDLE_NS {
            return false;
        }
        let client = &self.clients[client as usize];
        let gap_ns = client
            .setup
            .tcp_keepalive
            .map_or(idle_ns, |it| it.0.min(idle_ns));
        way.is_balanced && (client.setup.is_udp() || gap_ns >= TCP_IDLE_NS)
    }

    /// Keeps a connection for the next request, unless the answer to this one is lost.
    pub(super) fn keep(&mut self, client: u32, place: usize, kept: Connection, now_ns: u64) {
        let is_lost = self.forgets(client, kept.way, kept.used_ns.saturating_sub(now_ns));
        self.clients[client as usize].connections[place] = (!is_lost).then_some(kept);
    }

    /// Why nothing gets from an entry point to a backend.
    pub(super) fn obstacle(&self, entry_point: u32, backend: u32, network: &HostNetwork) -> Cause {
        let (from, to) = (
            &self.entry_points[entry_point as usize],
            &self.backends[backend as usize],
        );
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
        shot: &mut Shot,
        kept: Connection,
        place: usize,
        now_ns: u64,
    ) {
        let idle_ns = now_ns.saturating_sub(kept.used_ns);
        shot.entry_point = Some(kept.entry_point);
        shot.backend =
            Some(kept.way.backend).filter(|_| !self.forgets(shot.client, kept.way, idle_ns));
        let client = &mut self.clients[shot.client as usize];
        client.connections[place] = None;
        client.reenter(kept);
    }

    /// Whether packets get from a client to a backend and back.
    pub(super) fn is_whole(&self, entry_point: u32, backend: u32, network: &HostNetwork) -> bool {
        let backend = &self.backends[backend as usize];
        let ways = Ways {
            entry_points: &self.entry_points,
            network,
        };
        backend.is_up && ways.is_whole(entry_point, backend.node)
    }

    /// Sends a request over a persistent connection. False if the client knows that it is closed.
    pub(super) fn reuse(
        &mut self,
        shot: &Shot,
        kept: Connection,
        place: usize,
        now_ns: u64,
        plant: &mut Plant<'_>,
    ) -> bool {
        self.clients[shot.client as usize].connections[place] = None;
        let backend = &self.backends[kept.way.backend as usize];
        // If the server closed the connection in time, the client has seen that.
        let open_until_ns = now_ns.min(backend.reception.closes_at.0);
        let is_forgotten = self.forgets(
            shot.client,
            kept.way,
            open_until_ns.saturating_sub(kept.used_ns),
        ) && self.entry_points[kept.entry_point as usize].is_reached;
        let network = &plant.cluster.context.network;
        if !is_forgotten
            && !backend.keeps_at(now_ns)
            && !backend.has_vanished
            && (!backend.is_up || self.is_whole(kept.entry_point, kept.way.backend, network))
        {
            return false;
        }
        self.clients[shot.client as usize].reenter(kept);
        let shot = Shot {
            entry_point: Some(kept.entry_point),
            backend: Some(kept.way.backend).filter(|_| !is_forgotten),
            ..*shot
        };
        if is_forgotten {
            self.fail(&shot.because(Cause::Idle), RequestResult::Reset, now_ns);
        } else if let Some(used_ns) = self.send_on(shot, kept, now_ns, plant) {
            self.keep(shot.client, place, Connection { used_ns, ..kept }, now_ns);
        }
        true
    }

    /// Sends a request on an open connection. Returns when it will be done, if it arrives.
    pub(super) fn send_on(
        &mut self,
        shot: Shot,
        kept: Connection,
        now_ns: u64,
        plant: &mut Plant<'_>,
    ) -> Option<u64> {
        let (number, way) = (kept.entry_point, kept.way);
        let network = &plant.cluster.context.network;
        let (entry_point, mut around) = self.entry_point(number, plant);
        entry_point.keep_up(now_ns, &mut around);
        let is_dropped = entry_point.is_reached
            && way.is_balanced
            && entry_point.has_dropped(way.backend, kept.used_ns, now_ns);
        let is_wiped = (kept.used_ns..=now_ns).contains(&entry_point.wiped_ns);
        let is_whole = self.is_whole(number, way.backend, network);
        let backend = &mut self.backends[way.backend as usize];
        settle(backend, &mut self.clients, now_ns);
        let is_open = backend.keeps_at(now_ns);
        if is_dropped || (is_whole && !is_open) {
            let cause = match (is_open, is_wiped) {
                (false, _) => Cause::Gone,
                (true, true) => Cause::NoEngine,
                (true, false) => Cause::Gossip,
            };
            self.fail(&shot.because(cause), RequestResult::Reset, now_ns);
        } else if !is_whole {
            let cause = self.obstacle(number, way.backend, network);
            self.resend_later(shot.because(cause), Deed::Resend(kept), now_ns);
        } else if let (Taken::DoneAt(done_ns), Some(far_ns)) = (backend.queue(now_ns), way.far_ns) {
            self.accept(
                &shot,
                way,
                (now_ns, done_ns),
                far_ns.saturating_mul(2),
                plant,
            );
            return Some(done_ns);
        } else {
            self.expire_later(shot.because(Cause::Busy));
        }
        None
    }

    /// Sends the answer to a request whose way was cut while the process worked on it.
    pub(super) fn answer(&mut self, shot: Shot, deed: Deed, now_ns: u64, plant: &mut Plant<'_>) {
        let (
            Some(number),
            Some(backend),
            Deed::Answer {
                used_ns,
                is_balanced,
            },
        ) = (shot.entry_point, shot.backend, deed)
        else {
            return;
        };
        let network = &plant.cluster.context.network;
        let (entry_point, mut around) = self.entry_point(number, plant);
        entry_point.keep_up(now_ns, &mut around);
        let far_ns = entry_point.direct_way(backend, &around).far_ns.unwrap_or(0);
        let is_wiped = is_balanced && (used_ns..=now_ns).contains(&entry_point.wiped_ns);
        if is_wiped || self.backends[backend as usize].reception.cuts_at.0 < now_ns {
            self.expire_later(shot);
        } else if self.is_whole(number, backend, network) {
            self.succeed(&shot, backend, now_ns.saturating_add(far_ns));
        } else {
            self.resend_later(shot, deed, now_ns);
        }
    }
}
