//! The pauses between an agent's attempts to start a session, and how long a failed attempt takes.
//!
//! Upstream: `agent/agent.go` (back-off), `agent/session.go` (timeout),
//! `manager/state/raft/raft.go` LeaderConn. The agent picks a manager, pauses for a random part of
//! its back-off, and calls. Each failure doubles the back-off. What becomes of a call depends on
//! the [`CallReception`] that its manager gave it when it began.

use std::ops::Range;

use crate::base::ids::NodeId;
use crate::base::time::{MILLISECOND, MINUTE, SECOND, SimTime};

/// The initial back-off, and the base of each increase (`initialSessionFailureBackoff`).
const BACKOFF_MIN_NS: u64 = 100 * MILLISECOND;
/// The maximum back-off (`maxSessionFailureBackoff`).
const BACKOFF_MAX_NS: u64 = 8 * SECOND;
/// The timeout of a heartbeat, and of the call that starts a session (`dispatcherRPCTimeout`).
pub(super) const CALL_TIMEOUT_NS: u64 = 5 * SECOND;
/// A call that waits goes on within this time: a manager looks for a leader once a second, and TCP
/// repeats a SYN as often.
pub(super) const POLL_NS: u64 = SECOND;
/// After failing for this long, an agent has the longest back-off and trusts no manager, so older
/// attempts do not matter.
const HISTORY_NS: u64 = 2 * MINUTE;

/// An attempt to start a session.
#[derive(Clone, Copy, Debug)]
pub(super) struct SessionCall {
    pub(super) manager: NodeId,
    /// The end of the pause.
    pub(super) at: SimTime,
}

/// The progress of an agent that has no session.
#[derive(Clone, Copy, Debug)]
pub(super) struct Retries {
    /// When the agent picks its next manager, unless it has picked one.
    pub(super) at: SimTime,
    pub(super) call: Option<SessionCall>,
    pub(super) backoff_ns: u64,
    /// The longest back-off that any outcome of the replayed attempts gives. The range of a choice
    /// depends only on this, so that a list of choices fits every seed.
    pub(super) backoff_max_ns: u64,
}

impl Retries {
    /// An agent that starts. It calls without a pause.
    pub(super) const fn at_start(at: SimTime) -> Self {
        Self {
            at,
            call: None,
            backoff_ns: 0,
            backoff_max_ns: 0,
        }
    }

    /// An agent that gives its session up.
    pub(super) fn after_session(at: SimTime) -> Self {
        let mut retries = Self::at_start(at);
        retries.fail(at);
        retries
    }

    /// Whether the agent on a node has just started, and its first call may go to another node.
    pub(super) fn is_starting(&self, node: NodeId, now: SimTime) -> bool {
        let has_failed = self.backoff_ns > 0;
        if has_failed {
            return false;
        }
        match self.call {
            Some(call) => call.manager != node,
            None => self.at == now,
        }
    }

    /// Notes that an attempt fails at a moment.
    pub(super) fn fail(&mut self, at: SimTime) {
        *self = Self {
            at,
            call: None,
            backoff_ns: doubled(self.backoff_ns),
            backoff_max_ns: doubled(self.backoff_max_ns),
        };
    }

    /// Since when the attempts have to be replayed.
    pub(super) fn unplayed_from(&self) -> SimTime {
        self.call.map_or(self.at, |it| it.at)
    }

    /// Skips the attempts that are too old to matter.
    pub(super) fn skip_old(&mut self, now: SimTime) {
        if now.since(self.unplayed_from()) > HISTORY_NS {
            self.fail(SimTime(now.0 - HISTORY_NS));
        }
    }

    /// The longest back-off that the agent can have now, if it has reached no manager since
    /// [`Self::unplayed_from`].
    pub(super) fn backoff_bound_ns(&self, now: SimTime, receptions: &Receptions) -> u64 {
        let since = self.unplayed_from();
        if receptions.any(since, |it| it.refuses_at(now)) {
            return BACKOFF_MAX_NS;
        }

        // Without refusals, each failure takes a whole timeout.
        let timeout_count = now.since(since).min(HISTORY_NS).div_ceil(CALL_TIMEOUT_NS);
        (0..timeout_count).fold(self.backoff_max_ns, |backoff_ns, _| doubled(backoff_ns))
    }
}

fn doubled(backoff_ns: u64) -> u64 {
    (BACKOFF_MIN_NS + 2 * backoff_ns).min(BACKOFF_MAX_NS)
}

/// What a manager does with a call for a session that does not succeed at once.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum CallReception {
    /// The call succeeds if a way to the leader opens before its timeout.
    #[default]
    Waits,
    /// The manager forwards the call to a leader that is silent. It times out, even if another is
    /// elected meanwhile.
    ForwardsToSilentLeader,
    /// From this moment on the call fails at once, because an engine does not run or the quorum is
    /// lost. Until then it waits.
    Refuses(SimTime),
}

impl CallReception {
    pub(super) const ALWAYS_REFUSES: Self = Self::Refuses(SimTime::ZERO);

    pub(super) fn refuses_at(self, at: SimTime) -> bool {
        matches!(self, Self::Refuses(from) if from <= at)
    }

    /// Whether a call that began at `called_at` has not failed by `now`, and can still succeed.
    pub(super) fn keeps_waiting(self, called_at: SimTime, now: SimTime) -> bool {
        now < self.failure_time(called_at) && self != Self::ForwardsToSilentLeader
    }

    /// When a call that began at a moment fails.
    pub(super) fn failure_time(self, at: SimTime) -> SimTime {
        if self.refuses_at(at) {
            at
        } else {
            at + CALL_TIMEOUT_NS
        }
    }
}

/// How the managers have received calls lately.
#[derive(Clone, Debug, Default)]
pub(super) struct Receptions {
    periods: Vec<ReceptionPeriod>,
}

/// A time in which a manager had another [`CallReception`] than the default.
#[derive(Clone, Debug)]
struct ReceptionPeriod {
    manager: NodeId,
    /// The present period ends at [`SimTime::MAX`].
    time: Range<SimTime>,
    reception: CallReception,
}

impl ReceptionPeriod {
    /// Whether the manager found a leader in time, and so has never refused a call.
    fn ends_before_refusing(&self) -> bool {
        matches!(self.reception, CallReception::Refuses(from) if from >= self.time.end)
    }
}

impl Receptions {
    /// Notes how a manager receives calls from now on.
    pub(super) fn note(&mut self, manager: NodeId, now: SimTime, reception: CallReception) {
        if self.at(manager, now) == reception {
            return;
        }

        // End the manager's present period, and drop the periods that are empty or too old.
        self.periods.retain_mut(|period| {
            if period.manager == manager {
                period.time.end = period.time.end.min(now);
            }
            !period.time.is_empty() && now.since(period.time.end) <= HISTORY_NS
        });

        if reception != CallReception::default() {
            self.periods.push(ReceptionPeriod {
                manager,
                time: now..SimTime::MAX,
                reception,
            });
        }
    }

    pub(super) fn at(&self, manager: NodeId, at: SimTime) -> CallReception {
        self.periods
            .iter()
            .find(|period| period.manager == manager && period.time.contains(&at))
            .map_or_else(CallReception::default, |period| period.reception)
    }

    /// Whether any manager has had a reception that `matches` since a moment.
    pub(super) fn any(&self, since: SimTime, matches: impl Fn(CallReception) -> bool) -> bool {
        self.periods.iter().any(|period| {
            period.time.end > since && !period.ends_before_refusing() && matches(period.reception)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_back_off_doubles_up_to_eight_seconds() {
        let mut retries = Retries::at_start(SimTime::ZERO);
        let all = [(); 8].map(|()| {
            retries.fail(SimTime::ZERO);
            retries.backoff_ns / MILLISECOND
        });
        assert_eq!(all, [100, 300, 700, 1_500, 3_100, 6_300, 8_000, 8_000]);
    }

    #[test]
    fn a_call_gets_the_reception_of_its_own_moment() {
        let (manager, at) = (NodeId(1), SimTime::from_secs);
        let mut receptions = Receptions::default();
        receptions.note(manager, at(10), CallReception::ForwardsToSilentLeader);
        receptions.note(manager, at(20), CallReception::Refuses(at(30)));
        receptions.note(manager, at(40), CallReception::Waits);
        let failures =
            [5, 12, 22, 32, 42].map(|it| receptions.at(manager, at(it)).failure_time(at(it)));
        assert_eq!(failures, [10, 17, 27, 32, 47].map(at));
        assert_eq!(receptions.at(NodeId(2), at(12)), CallReception::Waits);
    }
}
