//! Attempts to send a request: failures, retries and timeouts.
//!
//! Upstream: see [`crate::state::network::syn_pause_ns`].

use super::Traffic;
use super::backend::ActiveRequest;
use super::client::Connection;
use crate::base::time::SimTime;
use crate::state::network::{SYN_RETRIES, resend_pause_ns, syn_pause_ns};
use crate::state::request_stats::{Cause, LoggedRequest, RequestResult, UpstreamFault};

/// How often the kernel repeats a segment (`tcp_retries2`).
const RESEND_COUNT_MAX: u32 = 15;

/// One attempt to send a request.
#[derive(Clone, Copy, Debug)]
pub(super) struct Shot {
    pub(super) client: u32,
    /// When the request was first sent.
    pub(super) first_ns: u64,
    /// When this attempt started.
    pub(super) began_ns: u64,
    pub(super) attempt: u32,
    /// How often the kernel has retried the connection, or repeated a segment.
    pub(super) knocks: u32,
    /// The node it is sent to, once chosen.
    pub(super) entry_point: Option<u32>,
    pub(super) backend: Option<u32>,
    /// The relay for which it is a call.
    pub(super) parent: Option<u64>,
    /// The cause of the failure, if it fails.
    pub(super) cause: Cause,
}

/// A scheduled action for an attempt.
#[derive(Clone, Copy, Debug)]
pub(super) enum Deed {
    /// The client retries the request.
    Send,
    /// The kernel retries the connection.
    Knock,
    /// The client's kernel repeats the request on an open connection.
    Resend(Connection),
    /// The server's kernel sends its answer, or repeats it. The connection was last used at this
    /// time.
    Answer { used_ns: u64, is_balanced: bool },
    /// The task of this relay goes on with it.
    Work(u64),
    /// The client of this relay times out.
    GiveUp(u64),
    /// The request times out.
    Expire,
}

impl Traffic {
    /// Handles a failed attempt: retries or counts the failure.
    pub(super) fn fail(&mut self, shot: &Shot, outcome: RequestResult, now_ns: u64) {
        self.fail_for(shot, outcome, None, now_ns);
    }

    /// The same, with the fault further on in a chain that has caused it.
    pub(super) fn fail_for(
        &mut self,
        shot: &Shot,
        outcome: RequestResult,
        fault: Option<UpstreamFault>,
        now_ns: u64,
    ) {
        let client = &mut self.clients[shot.client as usize];
        let is_last = shot.attempt >= client.setup.retries;
        // A proxy passes on an error that it has been answered with.
        if shot.parent.is_some() && (is_last || outcome == RequestResult::Error) {
            return self.fail_parent(shot, outcome, fault, now_ns);
        } else if is_last {
            let cause = if fault.is_some() {
                Cause::Upstream
            } else {
                shot.cause
            };
            if let Some(fault) = fault {
                *client.upstream.entry(fault).or_default() += 1;
            }
            client.note_failure_time(SimTime(shot.first_ns), SimTime(now_ns));
            let backends = &self.backends;
            return client.fail(outcome, cause, shot.entry_point, || LoggedRequest {
                sent_ns: SimTime(shot.first_ns),
                ended_ns: SimTime(now_ns),
                outcome,
                node: None,
                task: shot.backend.map(|it| backends[it as usize].task),
                retries: shot.attempt,
            });
        }
        client.counts.retried += 1;
        let again_ns = now_ns.saturating_add(client.setup.retry_after.0);
        let again = Shot {
            began_ns: again_ns,
            attempt: shot.attempt + 1,
            knocks: 0,
            entry_point: None,
            backend: None,
            ..*shot
        };
        self.promise(again_ns, Deed::Send, again);
    }

    /// Handles a connection that is not answered: schedules a retry by the kernel, or the timeout.
    pub(super) fn knock_later(&mut self, mut shot: Shot, now_ns: u64) {
        let deadline_ns = self.deadline_ns(&shot);
        let next_ns = now_ns.saturating_add(syn_pause_ns(shot.knocks));
        let is_udp = self.clients[shot.client as usize].setup.is_udp();
        if is_udp || shot.knocks >= SYN_RETRIES || next_ns >= deadline_ns {
            return self.expire_later(shot);
        }
        shot.knocks += 1;
        self.promise(next_ns, Deed::Knock, shot);
    }

    /// Handles a segment that is lost on an open connection: schedules its retransmission, or the
    /// timeout.
    pub(super) fn resend_later(&mut self, mut shot: Shot, deed: Deed, now_ns: u64) {
        let setup = &self.clients[shot.client as usize].setup;
        let next_ns = now_ns.saturating_add(resend_pause_ns(shot.knocks));
        if setup.is_udp() || shot.knocks >= RESEND_COUNT_MAX || next_ns >= self.deadline_ns(&shot) {
            return self.expire_later(shot);
        }
        shot.knocks += 1;
        self.promise(next_ns, deed, shot);
    }

    /// When the client gives up an attempt.
    pub(super) fn deadline_ns(&self, shot: &Shot) -> u64 {
        shot.began_ns
            .saturating_add(self.clients[shot.client as usize].setup.timeout.0)
    }

    /// Counts a request that a backend has answered, unless the client has given up by then.
    pub(super) fn succeed(&mut self, shot: &Shot, backend: u32, answered_ns: u64) {
        if answered_ns > self.deadline_ns(shot) {
            return self.expire_later(shot.because(Cause::Busy));
        }
        if let Some(id) = shot.parent {
            return self.promise(answered_ns, Deed::Work(id), *shot);
        }
        let backend = &mut self.backends[backend as usize];
        backend.answered[shot.client as usize] += 1;
        let client = &mut self.clients[shot.client as usize];
        client.succeed(
            backend.task,
            shot.entry_point,
            (shot.first_ns, answered_ns),
            shot.attempt,
        );
    }

    pub(super) fn expire_later(&mut self, shot: Shot) {
        let deadline_ns = self.deadline_ns(&shot);
        self.promise(deadline_ns.max(self.now_ns), Deed::Expire, shot);
    }

    pub(super) fn promise(&mut self, at_ns: u64, deed: Deed, shot: Shot) {
        if shot.parent.is_some() && matches!(deed, Deed::Knock | Deed::Answer { .. } | Deed::Expire)
        {
            self.note_obstacle(&shot);
        }
        self.later.insert((at_ns, self.promised), (deed, shot));
        self.promised += 1;
    }
}

impl Shot {
    /// The first attempt of a request.
    #[inline]
    pub(super) fn new(client: u32, now_ns: u64) -> Self {
        Self {
            client,
            first_ns: now_ns,
            began_ns: now_ns,
            attempt: 0,
            knocks: 0,
            entry_point: None,
            backend: None,
            parent: None,
            cause: Cause::NoTask,
        }
    }

    /// The attempt that a request belongs to.
    pub(super) fn of(request: &ActiveRequest, backend: u32) -> Self {
        Self {
            client: request.client,
            first_ns: request.first_ns,
            began_ns: request.began_ns,
            attempt: request.attempt,
            knocks: 0,
            entry_point: Some(request.entry_point),
            backend: Some(backend),
            parent: None,
            cause: Cause::Ended,
        }
    }

    /// Sets the cause of its failure.
    pub(super) fn because(self, cause: Cause) -> Self {
        Self { cause, ..self }
    }
}
