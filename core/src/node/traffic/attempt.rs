//! Attempts to send a request: failures, retries and timeouts.
//!
//! Upstream: see [`crate::state::network::syn_pause_ns`].

use super::Traffic;
use super::backend::ActiveRequest;
use super::client::{Connection, RequestTimes};
use crate::base::time::SimTime;
use crate::state::network::{SYN_RETRIES, resend_pause_ns, syn_pause_ns};
use crate::state::request_stats::{Cause, LoggedRequest, RequestResult, UpstreamFault};

/// How often the kernel repeats a segment (`tcp_retries2`).
const RESEND_COUNT_MAX: u32 = 15;

/// One attempt to send a request.
#[derive(Clone, Copy, Debug)]
pub(super) struct RequestAttempt {
    pub(super) client: u32,
    /// When the request was first sent.
    pub(super) first_ns: u64,
    /// When this attempt started.
    pub(super) began_ns: u64,
    /// The number of earlier attempts.
    pub(super) retries: u32,
    /// How often the kernel has retried the connection, or repeated a segment.
    pub(super) retransmissions: u32,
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
pub(super) enum ScheduledAction {
    /// The client retries the request.
    Retry,
    /// The kernel retries the connection.
    ResendSyn,
    /// The client's kernel repeats the request on an open connection.
    Resend(Connection),
    /// The server's kernel sends its answer, or repeats it.
    Answer(PendingAnswer),
    /// The task of this relay goes on with it.
    AdvanceRelay(u64),
    /// The client of this relay times out.
    GiveUp(u64),
    /// The request times out.
    Expire,
}

/// An answer that has not reached its client yet.
#[derive(Clone, Copy, Debug)]
pub(super) struct PendingAnswer {
    pub(super) entry_point: u32,
    pub(super) backend: u32,
    /// When its connection was last used.
    pub(super) used_ns: u64,
    /// Whether its connection depends on the table of the entry point.
    pub(super) is_balanced: bool,
}

/// Orders scheduled actions by time, then by insertion.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct ScheduleKey {
    pub(super) at_ns: u64,
    pub(super) sequence: u64,
}

impl Traffic {
    /// Handles a failed attempt: retries or counts the failure.
    pub(super) fn fail(&mut self, attempt: &RequestAttempt, outcome: RequestResult, now_ns: u64) {
        self.fail_with_fault(attempt, outcome, None, now_ns);
    }

    /// Like [`Self::fail`], with the fault further on in a chain that has caused the failure.
    pub(super) fn fail_with_fault(
        &mut self,
        attempt: &RequestAttempt,
        outcome: RequestResult,
        fault: Option<UpstreamFault>,
        now_ns: u64,
    ) {
        let client = &self.clients[attempt.client as usize];
        let is_last = attempt.retries >= client.setup.retries;

        // A proxy passes on an error that it has been answered with.
        if let Some(relay_id) = attempt.parent
            && (is_last || outcome == RequestResult::Error)
        {
            self.fail_relay(relay_id, attempt, outcome, fault, now_ns);
        } else if is_last {
            self.count_failure(attempt, outcome, fault, now_ns);
        } else {
            self.retry_later(attempt, now_ns);
        }
    }

    /// Counts a request whose last attempt has failed.
    fn count_failure(
        &mut self,
        attempt: &RequestAttempt,
        outcome: RequestResult,
        fault: Option<UpstreamFault>,
        now_ns: u64,
    ) {
        let client = &mut self.clients[attempt.client as usize];
        let cause = match fault {
            Some(fault) => {
                *client.upstream.entry(fault).or_default() += 1;
                Cause::Upstream
            }
            None => attempt.cause,
        };
        client.note_failure_time(SimTime(attempt.first_ns), SimTime(now_ns));

        let backends = &self.backends;
        client.fail(outcome, cause, attempt.entry_point, || LoggedRequest {
            sent_ns: SimTime(attempt.first_ns),
            ended_ns: SimTime(now_ns),
            outcome,
            node: None,
            task: attempt.backend.map(|it| backends[it as usize].task),
            retries: attempt.retries,
        });
    }

    fn retry_later(&mut self, attempt: &RequestAttempt, now_ns: u64) {
        let client = &mut self.clients[attempt.client as usize];
        client.counts.retried += 1;

        let retry_ns = now_ns.saturating_add(client.setup.retry_after.0);
        let retry = RequestAttempt {
            began_ns: retry_ns,
            retries: attempt.retries + 1,
            retransmissions: 0,
            entry_point: None,
            backend: None,
            ..*attempt
        };
        self.schedule(retry_ns, ScheduledAction::Retry, retry);
    }

    /// Handles a connection that is not answered: schedules a retry by the kernel, or the timeout.
    pub(super) fn resend_syn_later(&mut self, mut attempt: RequestAttempt, now_ns: u64) {
        let deadline_ns = self.deadline_ns(&attempt);
        let next_ns = now_ns.saturating_add(syn_pause_ns(attempt.retransmissions));
        let is_udp = self.clients[attempt.client as usize].setup.is_udp();
        if is_udp || attempt.retransmissions >= SYN_RETRIES || next_ns >= deadline_ns {
            return self.expire_later(attempt);
        }

        attempt.retransmissions += 1;
        self.schedule(next_ns, ScheduledAction::ResendSyn, attempt);
    }

    /// Handles a segment that is lost on an open connection: schedules its retransmission, or the
    /// timeout.
    pub(super) fn resend_later(
        &mut self,
        mut attempt: RequestAttempt,
        action: ScheduledAction,
        now_ns: u64,
    ) {
        let setup = &self.clients[attempt.client as usize].setup;
        let next_ns = now_ns.saturating_add(resend_pause_ns(attempt.retransmissions));
        if setup.is_udp()
            || attempt.retransmissions >= RESEND_COUNT_MAX
            || next_ns >= self.deadline_ns(&attempt)
        {
            return self.expire_later(attempt);
        }

        attempt.retransmissions += 1;
        self.schedule(next_ns, action, attempt);
    }

    /// When the client gives up an attempt.
    pub(super) fn deadline_ns(&self, attempt: &RequestAttempt) -> u64 {
        attempt
            .began_ns
            .saturating_add(self.clients[attempt.client as usize].setup.timeout.0)
    }

    /// Counts a request that a backend has answered, unless the client has given up by then.
    pub(super) fn succeed(&mut self, attempt: &RequestAttempt, backend: u32, answered_ns: u64) {
        if answered_ns > self.deadline_ns(attempt) {
            return self.expire_later(attempt.because(Cause::Busy));
        }
        if let Some(id) = attempt.parent {
            self.schedule(answered_ns, ScheduledAction::AdvanceRelay(id), *attempt);
            return;
        }

        let backend = &mut self.backends[backend as usize];
        backend.answered[attempt.client as usize] += 1;
        let client = &mut self.clients[attempt.client as usize];
        let times = RequestTimes {
            sent_at: SimTime(attempt.first_ns),
            ended_at: SimTime(answered_ns),
        };
        client.succeed(backend.task, attempt.entry_point, times, attempt.retries);
    }

    pub(super) fn expire_later(&mut self, attempt: RequestAttempt) {
        let deadline_ns = self.deadline_ns(&attempt);
        self.schedule(
            deadline_ns.max(self.now_ns),
            ScheduledAction::Expire,
            attempt,
        );
    }

    /// Schedules an action, and returns the key with which it can be cancelled. If the action
    /// holds up a call, the requests that depend on that call learn why.
    pub(super) fn schedule(
        &mut self,
        at_ns: u64,
        action: ScheduledAction,
        attempt: RequestAttempt,
    ) -> ScheduleKey {
        let is_held_up = matches!(
            action,
            ScheduledAction::ResendSyn | ScheduledAction::Answer(_) | ScheduledAction::Expire
        );
        if attempt.parent.is_some() && is_held_up {
            self.note_obstacle(&attempt);
        }

        let key = ScheduleKey {
            at_ns,
            sequence: self.scheduled_count,
        };
        self.scheduled.insert(key, (action, attempt));
        self.scheduled_count += 1;
        key
    }
}

impl RequestAttempt {
    /// The first attempt of a request.
    #[inline]
    pub(super) fn new(client: u32, now_ns: u64) -> Self {
        Self {
            client,
            first_ns: now_ns,
            began_ns: now_ns,
            retries: 0,
            retransmissions: 0,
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
            retries: request.retries,
            retransmissions: 0,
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
