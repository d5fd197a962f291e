//! Connections between members (`manager/state/raft/transport/peer.go`).
//!
//! Each member connects to every other one. A closed connection is retried with a back-off that
//! grows with its downtime (gRPC's back-off with SwarmKit's limit); a process that starts connects
//! to all others at once. A suspended process keeps its connections, but nothing is received until
//! it resumes.
//!
//! Neither a partition nor a power loss closes a connection, and the transport sets no keepalive.
//! The sender learns of the repair when TCP next retransmits. That time depends on the network and
//! on when it last had something to send, so it is a choice.

use super::{Group, ProcessState, RaftEvent, Surroundings};
use crate::base::ids::NodeId;
use crate::base::kernel::Timer;
use crate::base::time::{SECOND, SimTime};
use crate::state::chance::ChoiceKind;
use crate::state::raft::{MemberId, TICK_NS};

/// The initial reconnection delay.
const REDIAL_MIN_NS: u64 = SECOND;
/// The maximum reconnection delay.
const REDIAL_MAX_NS: u64 = 8 * SECOND;
/// On one LAN, the slowest recorded manager was connected within this time.
const RETRANSMIT_LAN_MAX_NS: u64 = 52 * SECOND;
/// The longest pause between two retransmissions (`TCP_RTO_MAX`).
const RETRANSMIT_MAX_NS: u64 = 120 * SECOND;
/// When TCP gives a connection up (`tcp_retries2`).
const RETRANSMITS_FOR_NS: u64 = 925 * SECOND;

/// A broken connection.
#[derive(Clone, Copy, Debug)]
pub(in crate::state::raft) struct BrokenConnection {
    /// When it broke.
    pub(in crate::state::raft) since: SimTime,
    /// Whether the only cause is a suspended process.
    is_frozen: bool,
    /// Whether the process that accepted it has been running since, so that it still has its end.
    is_half_open: bool,
    /// Whether the sender knows that it has no connection, and dials.
    is_closed: bool,
    redial: Option<Timer>,
}

impl BrokenConnection {
    /// How long it takes from now to come up, once the network is whole.
    fn wait_ns(&self, to: NodeId, around: &mut Surroundings<'_, impl From<RaftEvent>>) -> u64 {
        let away_ns = around.now.since(self.since);
        if self.is_closed || away_ns >= RETRANSMITS_FOR_NS {
            let bound_ns = REDIAL_MIN_NS.saturating_add(away_ns.saturating_mul(3) / 5);
            return around.delay_ns(ChoiceKind::Redial, to, bound_ns.min(REDIAL_MAX_NS));
        }
        // Pauses double, so none is longer than the outage so far.
        let longest_ns = away_ns.min(RETRANSMIT_MAX_NS) + TICK_NS;
        // Most recorded pauses on one LAN are short. Squaring puts half of the draws into the first
        // quarter.
        let permille = around.stream.below(1_000);
        let drawn_ns = longest_ns.min(RETRANSMIT_LAN_MAX_NS) * permille * permille / 1_000_000;
        around.choose_ns(ChoiceKind::Redial, to, [0, longest_ns], drawn_ns)
    }
}

impl Group {
    /// Whether two members can communicate.
    pub(crate) fn is_usable(
        &self,
        a: MemberId,
        b: MemberId,
        around: &Surroundings<'_, impl From<RaftEvent>>,
    ) -> bool {
        self.are_linked(a, b, around, |process| *process == ProcessState::Runs)
    }

    /// Whether the network connects two members whose processes are in a suitable state.
    fn are_linked(
        &self,
        a: MemberId,
        b: MemberId,
        around: &Surroundings<'_, impl From<RaftEvent>>,
        is_suitable: impl Fn(&ProcessState) -> bool,
    ) -> bool {
        match (self.seats.get(&a), self.seats.get(&b)) {
            (Some(one), Some(other)) => {
                is_suitable(&one.process)
                    && is_suitable(&other.process)
                    && around.network.connects(one.host, other.host)
            }
            _ => false,
        }
    }

    /// Whether the connection from one member to another is up.
    pub(in crate::state::raft) fn is_up(&self, from: MemberId, to: MemberId) -> bool {
        !self.broken.contains_key(&(from, to))
    }

    /// The nodes of the members whose connection to this one broke while it was running.
    pub fn half_open_at(&self, id: MemberId) -> impl Iterator<Item = NodeId> {
        let broken = self.broken.iter();
        let open = broken.filter(move |((_, to), it)| *to == id && it.is_half_open);
        open.filter_map(|((from, _), _)| Some(self.seats.get(from)?.host))
    }

    /// Whether a leader has a majority if the members count that it has just added. A new member
    /// raises the majority at once, but answers only when the leader's first message has arrived.
    pub(crate) fn has_majority_with_new_members(&self, leader: MemberId) -> bool {
        let Some(own) = self.seats.get(&leader).filter(|it| it.can_propose()) else {
            return false;
        };
        let is_new = |id: MemberId| {
            let seat = self.seats.get(&id);
            seat.is_some_and(|it| {
                it.process == ProcessState::Runs && it.member.log.last_index() == 0
            }) && self.is_up(leader, id)
                && self.is_up(id, leader)
        };
        let voters = own.member.voters.iter();
        let new = voters.filter(|&&it| it != leader && !own.hears_from(it) && is_new(it));
        own.member.is_majority(1 + own.contacts.len() + new.count())
    }

    /// Whether the connection is up and something has been received over it.
    pub(super) fn is_proven(&self, from: MemberId, to: MemberId) -> bool {
        self.is_up(from, to) && !self.fresh.contains(&(from, to))
    }

    /// Updates all connections: breaks them or schedules reconnects.
    pub(super) fn refresh_connections(
        &mut self,
        around: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) {
        let ids: Vec<MemberId> = self.seats.keys().copied().collect();
        self.broken
            .retain(|(from, to), _| ids.contains(from) && ids.contains(to));
        self.fresh
            .retain(|(from, to)| ids.contains(from) && ids.contains(to));
        for &from in &ids {
            for &to in ids.iter().filter(|&&to| to != from) {
                self.refresh_connection(from, to, around);
            }
        }
    }

    fn refresh_connection(
        &mut self,
        from: MemberId,
        to: MemberId,
        around: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) {
        let is_usable = self.is_usable(from, to, around);
        let is_frozen = self.is_only_frozen(from, to, around);
        let is_half_open =
            (self.seats.get(&to)).is_some_and(|seat| seat.process != ProcessState::Gone);
        let Some(connection) = self.broken.get_mut(&(from, to)) else {
            if !is_usable {
                let connection = BrokenConnection {
                    since: around.now,
                    is_frozen,
                    is_half_open,
                    is_closed: false,
                    redial: None,
                };
                self.broken.insert((from, to), connection);
            }
            return;
        };
        if !is_usable {
            connection.is_frozen &= is_frozen;
            connection.is_half_open &= is_half_open;
            around.cancel(&mut connection.redial);
        } else if connection.is_frozen {
            self.come_up(from, to);
        } else if let (None, Some(seat)) = (connection.redial, self.seats.get(&to)) {
            let delay_ns = connection.wait_ns(seat.host, around);
            let latest = (around.elections).and_then(|it| it.redial_by(seat.host, around.now));
            let at = (around.now + delay_ns).min(latest.unwrap_or(SimTime::MAX));
            connection.redial = Some(around.push(at, RaftEvent::Redial(from, to)));
        }
    }

    /// Whether only a suspended process keeps two members from communicating.
    fn is_only_frozen(
        &self,
        a: MemberId,
        b: MemberId,
        around: &Surroundings<'_, impl From<RaftEvent>>,
    ) -> bool {
        self.are_linked(a, b, around, |process| *process != ProcessState::Gone)
    }

    /// Handles a scheduled reconnect.
    pub(super) fn redial(
        &mut self,
        from: MemberId,
        to: MemberId,
        around: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) {
        if let Some(connection) = self.broken.get_mut(&(from, to)) {
            connection.redial = None;
            if self.is_usable(from, to, around) {
                self.come_up(from, to);
            }
        }
    }

    /// Connects a newly started process to all others.
    pub(super) fn connect_new(
        &mut self,
        id: MemberId,
        around: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) {
        self.refresh_connections(around);
        let others: Vec<MemberId> = self.seats.keys().copied().collect();
        for other in others.into_iter().filter(|&other| other != id) {
            if self.is_usable(id, other, around) && !self.is_up(id, other) {
                if let Some(connection) = self.broken.get_mut(&(id, other)) {
                    around.cancel(&mut connection.redial);
                }
                self.come_up(id, other);
            } else if let Some(connection) = self.broken.get_mut(&(id, other)) {
                connection.is_closed = true;
            }
        }
    }

    /// Resets the connections to a machine that has power but runs no manager.
    pub(crate) fn close_connections_to(&mut self, host: NodeId) {
        for ((_, to), connection) in &mut self.broken {
            connection.is_closed |= self.seats.get(to).is_some_and(|it| it.host == host);
        }
    }

    /// Lets a new member answer at the address of an earlier one, once the others have dialled it
    /// again. It ignores messages that are not for it, but accepts them.
    pub(crate) fn inherit(&mut self, earlier: MemberId, heir: MemberId, from: SimTime) {
        self.heirs.insert(earlier, (heir, from));
    }

    /// Marks a connection as up. A leader's next heartbeat is the first message on it.
    fn come_up(&mut self, from: MemberId, to: MemberId) {
        self.broken.remove(&(from, to));
        self.fresh.insert((from, to));
    }
}
