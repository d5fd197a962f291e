//! Persistent TCP connections and UDP sockets, and how long IPVS remembers them.
//!
//! Upstream: the kernel's default timeouts (`ipvsadm -l --timeout`), which moby does not change
//! (`libnetwork/service_linux.go`, `libnetwork/osl/namespace_linux.go`). Neither end is told when an entry
//! expires. The client's next TCP segment reaches the balancing node itself, which resets the connection; a
//! late answer of the server is lost. The next datagram is balanced like a first one.

use super::attempt::Shot;
use super::backend::Taken;
use super::client::Connection;
use super::entry_point::Ways;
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
    pub(super) fn forgets(&self, client: u32, backend: u32, idle_ns: u64) -> bool {
        if idle_ns < UDP_IDLE_NS {
            return false;
        }
        let client = &self.clients[client as usize];
        let destination = &self.destinations[client.destination as usize];
        let task = self.backends[backend as usize].task;
        let is_balanced = destination.service.is_some()
            && !destination.is_rotating
            && destination.hosts.iter().all(|host| host.task != task);
        let gap_ns = client
            .setup
            .tcp_keepalive
            .map_or(idle_ns, |it| it.0.min(idle_ns));
        is_balanced && (client.setup.is_udp() || gap_ns >= TCP_IDLE_NS)
    }

    /// Keeps a connection for the next request, unless the answer to this one is lost.
    pub(super) fn keep(&mut self, client: u32, place: usize, kept: Connection, now_ns: u64) {
        let is_lost = self.forgets(
            client,
            kept.way.backend,
            kept.used_ns.saturating_sub(now_ns),
        );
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

    /// Sends a datagram where the last one of its socket went. The socket is only kept if a task takes it.
    pub(super) fn reuse_socket(
        &mut self,
        shot: &mut Shot,
        kept: Connection,
        place: usize,
        now_ns: u64,
    ) {
        let idle_ns = now_ns.saturating_sub(kept.used_ns);
        shot.entry_point = Some(kept.entry_point);
        shot.backend = Some(kept.way.backend).filter(|&it| !self.forgets(shot.client, it, idle_ns));
        let client = &mut self.clients[shot.client as usize];
        client.connections[place] = None;
        client.reenter(kept);
    }

    /// Sends a request over a persistent connection. False if the connection is closed.
    pub(super) fn reuse(
        &mut self,
        shot: &Shot,
        kept: Connection,
        place: usize,
        now_ns: u64,
        plant: &Plant<'_>,
    ) -> bool {
        let Connection {
            entry_point, way, ..
        } = kept;
        // If the server closed the connection in time, the client has seen that.
        let open_until_ns = now_ns.min(self.backends[way.backend as usize].reception.closes_at.0);
        let idle_ns = open_until_ns.saturating_sub(kept.used_ns);
        if self.forgets(shot.client, way.backend, idle_ns)
            && self.entry_points[entry_point as usize].is_reached
        {
            let client = &mut self.clients[shot.client as usize];
            client.connections[place] = None;
            client.reenter(kept);
            let shot = Shot {
                entry_point: Some(entry_point),
                ..shot.because(Cause::Idle)
            };
            self.fail(&shot, RequestResult::Reset, now_ns);
            return true;
        }
        settle(
            &mut self.backends[way.backend as usize],
            &mut self.clients,
            now_ns,
        );
        let backend = &mut self.backends[way.backend as usize];
        let ways = Ways {
            entry_points: &self.entry_points,
            network: plant.network,
        };
        let is_whole = backend.is_up && ways.is_whole(entry_point, backend.node);
        let connection = &mut self.clients[shot.client as usize].connections[place];
        if !is_whole {
            // The client does not notice the broken connection: the request times out.
            *connection = None;
            self.expire_later(shot.because(self.obstacle(entry_point, way.backend, plant.network)));
            return true;
        }
        if !backend.keeps_at(now_ns) {
            *connection = None;
            return false;
        }
        let taken = backend.queue(now_ns);
        self.clients[shot.client as usize].reenter(kept);
        match (taken, way.far_ns) {
            (Taken::DoneAt(done_ns), Some(far_ns)) => {
                self.keep(
                    shot.client,
                    place,
                    Connection {
                        used_ns: done_ns,
                        ..kept
                    },
                    now_ns,
                );
                self.accept(
                    shot,
                    way.backend,
                    entry_point,
                    done_ns,
                    far_ns.saturating_mul(2),
                );
            }
            _ => self.expire_later(shot.because(Cause::Busy)),
        }
        true
    }
}
