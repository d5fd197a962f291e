//! What becomes of open requests when their process exits or their way is cut.

use super::attempt::{Deed, Shot};
use super::entry_point::Ways;
use super::{Traffic, settle};
use crate::base::time::{MILLISECOND, SimTime};
use crate::node::agent::Agents;
use crate::node::mesh::MeshView;
use crate::state::context::Context;
use crate::state::network::HostNetwork;
use crate::state::request_stats::{Cause, RequestResult};

/// How often a process that is being stopped sees whether its calls have ended.
const LOOK_AGAIN_NS: u64 = 100 * MILLISECOND;

impl Traffic {
    /// When the next process drops its requests.
    pub(super) fn next_cut_ns(&self) -> u64 {
        let live = self.live.iter().map(|&it| &self.backends[it as usize]);
        let cuts = live.filter(|backend| !backend.is_cut);
        let cuts = cuts.map(|backend| backend.reception.cuts_at.0);
        cuts.min().unwrap_or(u64::MAX).max(self.now_ns)
    }

    /// Handles the processes whose exit is due. Those that finish their requests first go on; the
    /// requests of the others fail.
    pub(super) fn end_processes(&mut self, context: &mut Context, agents: &mut Agents) {
        let now_ns = self.now_ns;
        let is_due = |traffic: &Self, number: u32| {
            let backend = &traffic.backends[number as usize];
            !backend.is_cut && backend.reception.cuts_at.0 <= now_ns
        };
        let mut goes_on = false;
        for &number in self.live.iter().filter(|&&it| is_due(self, it)) {
            let backend = &self.backends[number as usize];
            let done_ns = backend.requests.back().map(|it| it.done_ns);
            // It is not known how long its calls will take, so it looks again after a while.
            let has_calls = self.relays.values().any(|it| it.way.backend == number);
            let done_ns = done_ns.max(has_calls.then_some(now_ns + LOOK_AGAIN_NS));
            if let Some(done_ns) = done_ns.filter(|ns| *ns > now_ns) {
                let times = (SimTime(now_ns), SimTime(done_ns));
                goes_on |= agents.get_mut_for(backend.node, backend.task).note_request(
                    context,
                    backend.task,
                    times,
                );
            }
        }
        if goes_on {
            self.look(MeshView { context, agents });
        }
        for index in 0..self.live.len() {
            if is_due(self, self.live[index]) {
                self.drop_requests(self.live[index], &context.network);
            }
        }
    }

    /// Fails the requests of a process that has exited.
    fn drop_requests(&mut self, number: u32, network: &HostNetwork) {
        let backend = &mut self.backends[number as usize];
        settle(backend, &mut self.clients, self.now_ns);
        backend.is_cut = true;
        for request in std::mem::take(&mut backend.requests) {
            if !request.is_abandoned {
                self.lose_process(Shot::of(&request, number), network);
            }
        }
        let relays = self
            .relays
            .iter()
            .filter(|(_, it)| it.way.backend == number);
        for id in relays.map(|(&id, _)| id).collect::<Vec<_>>() {
            if let Some(relay) = self.take_relay(id) {
                self.lose_process(relay.shot, network);
            }
        }
    }

    /// Fails a request whose process has exited.
    pub(super) fn lose_process(&mut self, shot: Shot, network: &HostNetwork) {
        let way = shot.entry_point.zip(shot.backend);
        if !way.is_some_and(|(from, to)| self.is_whole(from, to, network)) {
            self.expire_later(shot.because(Cause::Unreachable));
        } else if self.clients[shot.client as usize].setup.is_udp() {
            self.expire_later(shot.because(Cause::Ended));
        } else {
            self.fail(
                &shot.because(Cause::Ended),
                RequestResult::Reset,
                self.now_ns,
            );
        }
    }

    /// Takes the requests aside whose answers cannot reach the client for now.
    pub(super) fn hold_back_answers(&mut self, network: &HostNetwork) {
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
            let cause = if self.is_whole(request.entry_point, backend, network) {
                Cause::NoEngine
            } else {
                self.obstacle(request.entry_point, backend, network)
            };
            let deed = Deed::Answer {
                used_ns: request.accepted_ns,
                is_balanced: request.is_balanced,
            };
            let shot = Shot::of(&request, backend).because(cause);
            self.promise(request.done_ns.max(self.now_ns), deed, shot);
        }
    }
}
