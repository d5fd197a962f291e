//! Whether enough managers run and reach each other to agree.

use super::Swarm;
use crate::base::ids::NodeId;
use crate::state::context::Event;
use crate::state::raft::ProcessState;

/// The managers as they really are, whatever the store says about them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Quorum {
    /// The managers outside of the largest group that can agree.
    pub(crate) away: Vec<NodeId>,
    /// The number of managers that have a vote.
    pub(crate) total: usize,
}

impl Quorum {
    pub(crate) fn of(swarm: &Swarm) -> Self {
        let raft = &swarm.kernel.raft;
        let voters = raft.voters().filter_map(|id| Some((id, raft.seat_of(id)?)));
        let running = || {
            voters
                .clone()
                .filter(|(_, seat)| seat.process == ProcessState::Runs)
        };
        let reaches = |from, to| from == to || raft.connects(from, to);

        // The largest group that can agree is the manager that reaches the most others, and those
        // others. The acting leader wins a tie.
        let hub = running().map(|(id, _)| id).max_by_key(|&id| {
            let reached = running().filter(|&(other, _)| reaches(id, other));
            (reached.count(), swarm.acting() == Some(id))
        });

        let away = voters.clone().filter(|(id, seat)| {
            seat.process != ProcessState::Runs || !hub.is_some_and(|hub| reaches(hub, *id))
        });
        Self {
            away: away.map(|(_, seat)| seat.host).collect(),
            total: voters.count(),
        }
    }

    /// The managers, if no majority of them can agree. An election is no such loss: it ends by
    /// itself.
    pub(crate) fn lost(swarm: &Swarm) -> Option<Self> {
        if swarm.can_act() {
            return None;
        }
        let quorum = Self::of(swarm);
        (quorum.left() < quorum.majority()).then_some(quorum)
    }

    /// The number of managers that are not away.
    pub(crate) const fn left(&self) -> usize {
        self.total - self.away.len()
    }

    /// The number of managers that have to agree.
    pub(crate) const fn majority(&self) -> usize {
        self.total / 2 + 1
    }
}

impl Swarm {
    /// Whether managers have lost their quorum, and all that is left to happen are their futile
    /// elections and the calls of their agents.
    pub(crate) fn only_awaits_quorum(&self) -> bool {
        let mut events = self.kernel.queue.foreground();
        events.all(|event| matches!(event, Event::Raft(_) | Event::AgentRegisters { .. }))
            && self.warming_tasks().next().is_none()
            && self.lacks_quorum_in_any_plane()
    }

    /// The managers that `--force-new-cluster` leaves behind go on campaigning in their own plane.
    fn lacks_quorum_in_any_plane(&self) -> bool {
        let mut copy = self.clone();
        self.plane_ids().any(|plane| {
            copy.enter(plane);
            Quorum::lost(&copy).is_some()
        })
    }
}
