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
    fn wait_ns(
        &self,
        to: NodeId,
        surroundings: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) -> u64 {
        let outage_ns = surroundings.now.since(self.since);
        if self.is_closed || outage_ns >= RETRANSMITS_FOR_NS {
            // gRPC's pauses grow by a factor of 1.6: each is the first plus 3/5 of all before it.
            let bound_ns = REDIAL_MIN_NS.saturating_add(outage_ns.saturating_mul(3) / 5);
            return surroundings.delay_ns(ChoiceKind::Redial, to, bound_ns.min(REDIAL_MAX_NS));
        }

        // Pauses double, so none is longer than the outage so far.
        let longest_ns = outage_ns.min(RETRANSMIT_MAX_NS) + TICK_NS;
        // Most recorded pauses on one LAN are short. Squaring puts half of the draws into the first
        // quarter.
        let permille = surroundings.stream.below(1_000);
        let drawn_ns = longest_ns.min(RETRANSMIT_LAN_MAX_NS) * permille * permille / 1_000_000;
        surroundings.choose_ns(ChoiceKind::Redial, to, [0, longest_ns], drawn_ns)
    }
}

impl Group {
    /// Whether two members can communicate.
    pub(crate) fn is_usable(
        &self,
        a: MemberId,
        b: MemberId,
        surroundings: &Surroundings<'_, impl From<RaftEvent>>,
    ) -> bool {
        self.are_linked(a, b, surroundings, |process| *process == ProcessState::Runs)
    }

    /// Whether the network connects two members whose processes are in a suitable state.
    fn are_linked(
        &self,
        a: MemberId,
        b: MemberId,
        surroundings: &Surroundings<'_, impl From<RaftEvent>>,
        is_suitable: impl Fn(&ProcessState) -> bool,
    ) -> bool {
        match (self.seats.get(&a), self.seats.get(&b)) {
            (Some(one), Some(other)) => {
                is_suitable(&one.process)
                    && is_suitable(&other.process)
                    && surroundings.network.connects(one.host, other.host)
            }
            _ => false,
        }
    }

    /// Whether the connection from one member to another is up.
    pub(in crate::state::raft) fn is_up(&self, from: MemberId, to: MemberId) -> bool {
        !self.broken.contains_key(&(from, to))
    }

    /// The nodes of the members whose connection to this one broke while it was running.
    pub(crate) fn half_open_at(&self, id: MemberId) -> impl Iterator<Item = NodeId> {
        self.broken
            .iter()
            .filter(move |((_, to), connection)| *to == id && connection.is_half_open)
            .filter_map(|((from, _), _)| Some(self.seats.get(from)?.host))
    }

    /// Whether a leader has a majority if the members count that it has just added. A new member
    /// raises the majority at once, but answers only when the leader's first message has arrived.
    pub(crate) fn has_majority_with_new_members(&self, leader: MemberId) -> bool {
        let Some(seat) = self.seats.get(&leader).filter(|it| it.can_propose()) else {
            return false;
        };

        let new_count = seat
            .member
            .voters
            .iter()
            .filter(|&&id| id != leader && !seat.hears_from(id) && self.is_new(id))
            .filter(|&&id| self.is_up(leader, id) && self.is_up(id, leader))
            .count();
        seat.member.is_majority(1 + seat.contacts.len() + new_count)
    }

    /// Whether a member runs and has not received any entry yet.
    fn is_new(&self, id: MemberId) -> bool {
        self.seats.get(&id).is_some_and(|seat| {
            seat.process == ProcessState::Runs && seat.member.log.last_index() == 0
        })
    }

    /// Whether the connection is up and something has been received over it.
    pub(super) fn is_proven(&self, from: MemberId, to: MemberId) -> bool {
        self.is_up(from, to) && !self.unproven.contains(&(from, to))
    }

    /// Updates all connections: breaks them or schedules reconnects.
    pub(super) fn refresh_connections(
        &mut self,
        surroundings: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) {
        let ids: Vec<MemberId> = self.seats.keys().copied().collect();
        self.broken
            .retain(|(from, to), _| ids.contains(from) && ids.contains(to));
        self.unproven
            .retain(|(from, to)| ids.contains(from) && ids.contains(to));

        for &from in &ids {
            for &to in ids.iter().filter(|&&to| to != from) {
                self.refresh_connection(from, to, surroundings);
            }
        }
    }

    fn refresh_connection(
        &mut self,
        from: MemberId,
        to: MemberId,
        surroundings: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) {
        if self.is_usable(from, to, surroundings) {
            self.restore_connection(from, to, surroundings);
        } else {
            self.break_connection(from, to, surroundings);
        }
    }

    /// Marks a connection as broken, or updates what is known about one that is broken already.
    fn break_connection(
        &mut self,
        from: MemberId,
        to: MemberId,
        surroundings: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) {
        let is_frozen = self.is_only_frozen(from, to, surroundings);
        let receiver = self.seats.get(&to);
        let is_half_open = receiver.is_some_and(|seat| seat.process != ProcessState::Gone);

        if let Some(connection) = self.broken.get_mut(&(from, to)) {
            connection.is_frozen &= is_frozen;
            connection.is_half_open &= is_half_open;
            surroundings.cancel(&mut connection.redial);
        } else {
            let connection = BrokenConnection {
                since: surroundings.now,
                is_frozen,
                is_half_open,
                is_closed: false,
                redial: None,
            };
            self.broken.insert((from, to), connection);
        }
    }

    /// Lets a broken connection come up: at once if a process was only suspended, and otherwise
    /// when the sender next tries.
    fn restore_connection(
        &mut self,
        from: MemberId,
        to: MemberId,
        surroundings: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) {
        let Some(connection) = self.broken.get_mut(&(from, to)) else {
            return;
        };
        if connection.is_frozen {
            self.come_up(from, to);
            return;
        }

        if connection.redial.is_none()
            && let Some(receiver) = self.seats.get(&to)
        {
            let delay_ns = connection.wait_ns(receiver.host, surroundings);
            let mut redial_at = surroundings.now + delay_ns;
            // A run that follows a recording has to be connected in time for the next session.
            if let Some(elections) = surroundings.elections
                && let Some(latest) = elections.redial_by(receiver.host, surroundings.now)
            {
                redial_at = redial_at.min(latest);
            }
            connection.redial = Some(surroundings.push(redial_at, RaftEvent::Redial(from, to)));
        }
    }

    /// Whether only a suspended process keeps two members from communicating.
    fn is_only_frozen(
        &self,
        a: MemberId,
        b: MemberId,
        surroundings: &Surroundings<'_, impl From<RaftEvent>>,
    ) -> bool {
        self.are_linked(a, b, surroundings, |process| *process != ProcessState::Gone)
    }

    /// Handles a scheduled reconnect.
    pub(super) fn redial(
        &mut self,
        from: MemberId,
        to: MemberId,
        surroundings: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) {
        if let Some(connection) = self.broken.get_mut(&(from, to)) {
            connection.redial = None;
            if self.is_usable(from, to, surroundings) {
                self.come_up(from, to);
            }
        }
    }

    /// Connects a newly started process to all others.
    pub(super) fn connect_new(
        &mut self,
        id: MemberId,
        surroundings: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) {
        self.refresh_connections(surroundings);

        let others: Vec<MemberId> = self.seats.keys().copied().collect();
        for other in others.into_iter().filter(|&other| other != id) {
            let is_usable = self.is_usable(id, other, surroundings);
            let Some(connection) = self.broken.get_mut(&(id, other)) else {
                continue;
            };
            if is_usable {
                surroundings.cancel(&mut connection.redial);
                self.come_up(id, other);
            } else {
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
        self.unproven.insert((from, to));
    }
}
