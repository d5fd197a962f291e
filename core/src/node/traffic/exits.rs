//! What becomes of open requests when their process exits or their way is cut.

use super::attempt::{PendingAnswer, RequestAttempt, ScheduledAction};
use super::entry_point::ReturnPaths;
use super::{Traffic, finish_requests};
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
    pub(super) fn next_exit_ns(&self) -> u64 {
        self.live
            .iter()
            .map(|&number| &self.backends[number as usize])
            .filter(|backend| !backend.has_dropped_requests)
            .map(|backend| backend.reception.cuts_at.0)
            .min()
            .unwrap_or(u64::MAX)
            .max(self.now_ns)
    }

    /// Handles the processes whose exit is due. Those that finish their requests first go on; the
    /// requests of the others fail.
    pub(super) fn handle_due_exits(&mut self, context: &mut Context, agents: &mut Agents) {
        let mut is_any_delayed = false;
        for &number in &self.live {
            if self.is_exit_due(number)
                && let Some(done_ns) = self.busy_until_ns(number)
            {
                let backend = &self.backends[number as usize];
                let agent = agents.get_mut_for(backend.node, backend.task);
                let now = SimTime(self.now_ns);
                is_any_delayed |= agent.note_request(context, backend.task, now, SimTime(done_ns));
            }
        }
        if is_any_delayed {
            self.update_from_cluster(MeshView { context, agents });
        }

        for index in 0..self.live.len() {
            let number = self.live[index];
            if self.is_exit_due(number) {
                self.drop_requests(number, &context.network);
            }
        }
    }

    fn is_exit_due(&self, number: u32) -> bool {
        let backend = &self.backends[number as usize];
        !backend.has_dropped_requests && backend.reception.cuts_at.0 <= self.now_ns
    }

    /// Until when a backend works on requests, as far as that is known. None if it is idle.
    fn busy_until_ns(&self, number: u32) -> Option<u64> {
        let last_request = self.backends[number as usize].requests.back();
        let mut done_ns = last_request.map_or(0, |request| request.done_ns);

        // How long the backend's calls will take is unknown, so look again after a while.
        if self.relays.values().any(|it| it.path.backend == number) {
            done_ns = done_ns.max(self.now_ns + LOOK_AGAIN_NS);
        }
        (done_ns > self.now_ns).then_some(done_ns)
    }

    /// Fails the requests of a process that has exited.
    fn drop_requests(&mut self, number: u32, network: &HostNetwork) {
        let backend = &mut self.backends[number as usize];
        finish_requests(backend, &mut self.clients, self.now_ns);
        backend.has_dropped_requests = true;

        for request in std::mem::take(&mut backend.requests) {
            if !request.is_decided_elsewhere {
                self.lose_process(RequestAttempt::of(&request, number), network);
            }
        }

        let relay_ids: Vec<u64> = self
            .relays
            .iter()
            .filter(|(_, relay)| relay.path.backend == number)
            .map(|(&id, _)| id)
            .collect();
        for id in relay_ids {
            if let Some(relay) = self.take_relay(id) {
                self.lose_process(relay.attempt, network);
            }
        }
    }

    /// Fails a request whose process has exited.
    pub(super) fn lose_process(&mut self, attempt: RequestAttempt, network: &HostNetwork) {
        let reaches_client = match (attempt.entry_point, attempt.backend) {
            (Some(entry_point), Some(backend)) => {
                self.is_path_intact(entry_point, backend, network)
            }
            _ => false,
        };

        if !reaches_client {
            self.expire_later(attempt.because(Cause::Unreachable));
        } else if self.clients[attempt.client as usize].setup.is_udp() {
            self.expire_later(attempt.because(Cause::Ended));
        } else {
            self.fail(
                &attempt.because(Cause::Ended),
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
            let paths = ReturnPaths {
                entry_points: &self.entry_points,
                network,
            };
            for request in backend.lost(&paths) {
                request.is_decided_elsewhere = true;
                lost.push((*request, number));
            }
        }

        for (request, backend) in lost {
            // On an intact path, the entry point has lost the connection with its tables.
            let cause = if self.is_path_intact(request.entry_point, backend, network) {
                Cause::NoEngine
            } else {
                self.why_unreachable(request.entry_point, backend, network)
            };
            let action = ScheduledAction::Answer(PendingAnswer {
                entry_point: request.entry_point,
                backend,
                used_ns: request.accepted_ns,
                is_balanced: request.is_balanced,
            });
            let attempt = RequestAttempt::of(&request, backend).because(cause);
            self.schedule(request.done_ns.max(self.now_ns), action, attempt);
        }
    }
}
