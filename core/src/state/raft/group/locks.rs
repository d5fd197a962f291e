//! Autolock: the encryption of managers' disks.
//!
//! Upstream: `manager/manager.go` updateKEK, `manager/encryption`; moby
//! `daemon/cluster/noderunner.go` (locked). Each manager encrypts its disk with the unlock key in
//! the store as soon as it has received it. When its process restarts, the engine runs, but the
//! node waits for the key.
//!
//! Not modelled: the keys of the log itself, which are rotated together with the unlock key.

use super::{Group, MemberId, ProcessState};
use crate::base::ids::NodeId;
use crate::state::model::SecretNumber;

impl Group {
    /// Updates the unlock key of all managers that are up to date.
    pub(crate) fn lock_disks(&mut self, key: Option<SecretNumber>) {
        let leader = self.leader().and_then(|leader| self.seats.get(&leader));
        let Some(commit) = leader.map(|seat| seat.member.commit) else {
            return;
        };
        for seat in self.seats.values_mut() {
            if seat.process == ProcessState::Runs && seat.member.commit == commit {
                seat.lock = key;
            }
        }
    }

    /// Gives a member the key of a disk that was restored.
    pub(crate) fn lock_disk(&mut self, id: MemberId, key: Option<SecretNumber>) {
        if let Some(seat) = self.seats.get_mut(&id) {
            seat.lock = key;
        }
    }

    /// Called when an engine has started. Returns whether its manager needs the unlock key.
    pub(crate) fn wait_for_key(&mut self, host: NodeId) -> bool {
        let id = self.member_on(host);
        let Some(seat) = id.and_then(|id| self.seats.get_mut(&id)) else {
            return false;
        };
        seat.is_locked = seat.process == ProcessState::Gone && seat.lock.is_some();
        seat.is_locked
    }

    /// The key that the manager on a node is waiting for.
    pub(crate) fn awaited_key(&self, host: NodeId) -> Option<SecretNumber> {
        let seat = self.member_on(host).and_then(|id| self.seats.get(&id))?;
        if seat.is_locked { seat.lock } else { None }
    }

    /// Unlocks the manager on a node.
    pub(crate) fn unlock(&mut self, host: NodeId) {
        for seat in self.seats.values_mut().filter(|seat| seat.host == host) {
            seat.is_locked = false;
        }
    }
}

impl super::Seat {
    /// Whether its engine is waiting for the unlock key.
    pub(crate) fn is_locked(&self) -> bool {
        self.is_locked
    }
}
