//! Elections that follow a recording: who wins next, and when.

use crate::base::collections::FlatMap;
use crate::base::ids::NodeId;
use crate::base::time::{MILLISECOND, SECOND, SimTime};
use crate::state::store::Store;

/// Time from the start of a successful campaign until the winner acts as leader.
const CAMPAIGN_NS: u64 = MILLISECOND;
/// Tolerance for the tick phases of the three members, which a recording does not contain.
const PHASES_NS: u64 = 3 * SECOND;
/// If a recorded election took too long for one campaign, an earlier one failed this long before
/// it.
const FAILED_BEFORE_NS: u64 = 15 * SECOND;

/// A leader sends a heartbeat within this time.
pub(crate) const HEARTBEAT_WITHIN_NS: u64 = 1_010 * MILLISECOND;

/// The next election in a recording.
#[derive(Clone, Copy, Debug)]
pub struct Elections<'s> {
    /// When the next leader was elected, and its hostname. None after the last election.
    pub next: Option<(SimTime, &'s str)>,
    /// Resolves hostnames.
    pub store: &'s Store,
    /// When nodes began their sessions, by hostname.
    pub sessions: &'s FlatMap<String, Vec<SimTime>>,
}

impl Elections<'_> {
    /// When a member that has lost its leader starts a campaign, between `earliest` and `latest`.
    /// The recorded winner goes first. If the recording implies a failed election before, all
    /// members campaign at the same time.
    pub(super) fn campaign_at(
        &self,
        host: NodeId,
        earliest: SimTime,
        latest: SimTime,
    ) -> Option<SimTime> {
        let (won_at, _) = self.next?;
        if won_at + PHASES_NS < earliest {
            return None;
        }

        if won_at > latest {
            let fails_at = SimTime(won_at.0.saturating_sub(FAILED_BEFORE_NS));
            // Each member has its own `earliest`, and campaigns at different times would succeed.
            let at = if fails_at + PHASES_NS < earliest {
                earliest
            } else {
                fails_at
            };
            return (fails_at <= latest).then_some(at);
        }

        Some(if self.is_next(host) {
            SimTime(won_at.0.saturating_sub(CAMPAIGN_NS))
        } else {
            latest
        })
    }

    /// The latest time at which the leader can have connected to the manager on a host again: its
    /// heartbeat had to arrive there before the next recorded session.
    pub(super) fn redial_by(&self, host: NodeId, now: SimTime) -> Option<SimTime> {
        let sessions = self.sessions.get(self.store.node(host)?.hostname())?;
        let at = sessions.iter().find(|at| **at > now)?;
        Some(SimTime(at.0.saturating_sub(HEARTBEAT_WITHIN_NS)).max(now))
    }

    /// Whether the next leader is on this host.
    pub(super) fn is_next(&self, host: NodeId) -> bool {
        let Some((_, winner)) = self.next else {
            return false;
        };
        self.store
            .node(host)
            .is_some_and(|node| node.hostname() == winner)
    }
}
