//! `--force-new-cluster`: a member stops, and starts again as the only one.
//!
//! Upstream: `manager/state/raft/storage.go` loadAndStart.

use super::{Group, ProcessState, RaftEvent, Surroundings};
use crate::base::ids::NodeId;
use crate::state::network::HostNetwork;
use crate::state::raft::MemberId;

impl Group {
    /// Ends the process on a node in order to start a new cluster.
    pub fn stop(
        &mut self,
        host: NodeId,
        surroundings: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) {
        self.crash(host, surroundings);
        self.stopping.insert(host);
    }

    /// Whether the manager on a node was told to start a new cluster and has not done so yet.
    pub fn is_stopping(&self, host: NodeId) -> bool {
        self.stopping.contains(&host)
    }

    /// Restarts the process on a node as the only member (`--force-new-cluster`). The other members
    /// are removed, and learn of it when they contact it.
    pub(crate) fn force_new_cluster(
        &mut self,
        host: NodeId,
        surroundings: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) {
        self.stopping.remove(&host);
        let Some(id) = self.member_on(host) else {
            return;
        };
        let Some(seat) = self.seats.get_mut(&id) else {
            return;
        };

        seat.member.force_new_cluster();
        let others = self.seats.keys().copied().filter(|&other| other != id);
        self.removed.extend(others);
        self.restart(host, surroundings);
    }

    /// The group that a stopped member has on its disk. Here it stays a member that does not
    /// answer.
    #[must_use]
    pub fn split_off(&mut self, id: MemberId) -> Self {
        let mut group = Self {
            member_count: self.member_count,
            ..Self::default()
        };
        if let Some(seat) = self.seats.get(&id) {
            self.stopping.remove(&seat.host);
            group.seats.insert(id, seat.clone());
        }
        group
    }

    /// A member is told by a forced cluster that it was removed, and stops.
    pub(crate) fn expel(
        &mut self,
        id: MemberId,
        surroundings: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) {
        for seat in self.seats.values_mut() {
            if seat.heard_leader == Some(id) {
                seat.timeout_started_at = surroundings.now;
            }
        }

        self.removed.insert(id);
        self.informed_of_removal.insert(id);
        self.flush(surroundings);
    }

    /// Whether a manager is running on a node.
    pub(crate) fn runs_on(&self, host: NodeId) -> bool {
        self.seats
            .values()
            .any(|seat| seat.host == host && seat.process == ProcessState::Runs)
    }

    /// Whether enough members have a process to elect a leader.
    pub(crate) fn has_running_majority(&self) -> bool {
        let running = || {
            self.seats
                .values()
                .filter(|seat| seat.process != ProcessState::Gone)
        };
        running().any(|seat| seat.member.is_majority(running().count()))
    }

    /// Whether the other members can continue without this one: those that cannot be reached from
    /// it are a majority.
    pub(crate) fn goes_on_without(&self, id: MemberId, network: &HostNetwork) -> bool {
        let Some(seat) = self.seats.get(&id) else {
            return false;
        };
        let is_out_of_reach = |other: &&MemberId| {
            let other = self.seats.get(other);
            other.is_some_and(|other| !network.connects(seat.host, other.host))
        };
        let count = seat.member.voters.iter().filter(is_out_of_reach).count();
        seat.member.is_majority(count)
    }
}
