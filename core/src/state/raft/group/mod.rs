//! The Raft group: all members with their clocks, processes and connections.
//!
//! Upstream: `manager/state/raft/raft.go` Run (ticks, messages, leadership events) and
//! `manager/state/raft/transport`. This module handles time and connections; [`Member`] handles the
//! protocol.

mod connections;
mod forced;
mod locks;
mod refresh;
mod state_facts;

use super::log::{Entry, Log, Payload};
use super::member::{Member, Role};
use super::message::{Envelope, RaftMessage};
use super::ticks::Ticks;
use super::{ELECTION_TICKS, Index, MemberId, Surroundings, TICK_NS, Term};
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::base::ids::NodeId;
use crate::base::kernel::Timer;
use crate::base::time::SimTime;
use crate::state::chance::ChoiceKind;
use crate::state::model::SecretNumber;
use crate::state::network::HostNetwork;
pub(super) use connections::BrokenConnection;

/// The initial term of an existing swarm; term 1 was its creation.
const FOUNDING_TERM: Term = 2;

/// A Raft timer or message in the event queue.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RaftEvent {
    /// A message arrives.
    Arrives(Box<Envelope>),
    /// The election timeout of a member is over.
    Silence(MemberId),
    /// A leader checks whether it still has a quorum.
    CheckQuorum(MemberId),
    /// A member reconnects to another one.
    Redial(MemberId, MemberId),
    /// A leader sends heartbeats to followers that are not in sync.
    Beat(MemberId),
}

/// An event that the rest of the swarm has to react to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RaftNews {
    /// A member starts a campaign.
    Campaigns(MemberId),
    /// A member is the leader and has applied its whole log.
    Leads(MemberId),
    /// A member is no longer the leader.
    LeadsNoLonger(MemberId),
    /// A node was added to the group.
    Added(MemberId),
    /// A member was removed and knows it: its manager stops.
    Removed(MemberId, NodeId),
    /// An awaited write was committed.
    Written(u64),
}

/// The state of a manager's process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProcessState {
    /// Running.
    Runs,
    /// Suspended since this time.
    Frozen(SimTime),
    /// Not running.
    Gone,
}

/// A member with its process and connections.
#[derive(Clone, Debug)]
pub struct Seat {
    /// The node it runs on.
    pub host: NodeId,
    /// The state machine of the protocol.
    pub member: Member,
    /// Its process.
    pub process: ProcessState,
    /// The key that its disk is encrypted with; none without autolock.
    lock: Option<SecretNumber>,
    /// Whether its engine is waiting for that key.
    is_locked: bool,
    /// The times of its ticks.
    pub(super) ticks: Ticks,
    /// The start of its election timeout.
    pub(super) counts_from: SimTime,
    /// The leader whose heartbeats it currently receives.
    pub(super) hears: Option<MemberId>,
    /// Its election timeout, in ticks.
    timeout_ticks: u64,
    election: Option<Timer>,
    /// For a leader: since when it has been the leader.
    leads_since: SimTime,
    /// For a leader: the members that currently answer it.
    pub(super) contacts: FlatSet<MemberId>,
    /// Those of them with slow links, which receive entries as delayed messages.
    far: FlatSet<MemberId>,
    /// When the other members last answered.
    answered_at: FlatMap<MemberId, SimTime>,
    check: Option<Timer>,
    beat: Option<Timer>,
    /// When it last proposed an entry.
    wrote_at: SimTime,
    /// Since when it has had no leader.
    pub(super) leaderless_since: Option<SimTime>,
    is_announced: bool,
    /// How often its process has become the leader.
    pub(crate) lead_count: u32,
}

/// The Raft group of a swarm.
#[derive(Clone, Debug, Default)]
pub struct Group {
    pub(super) seats: FlatMap<MemberId, Seat>,
    removed: FlatSet<MemberId>,
    /// Removed members that have learned that they were removed.
    told: FlatSet<MemberId>,
    member_count: u32,
    /// Broken connections.
    pub(super) broken: FlatMap<(MemberId, MemberId), BrokenConnection>,
    /// For a member whose machine has joined again as another one: that one, and from when it
    /// answers for both.
    pub(super) heirs: FlatMap<MemberId, (MemberId, SimTime)>,
    /// The member whose view of the others is queried, if not the leader.
    pub(super) asked: Option<MemberId>,
    /// Connections over which nothing has been received yet.
    fresh: FlatSet<(MemberId, MemberId)>,
    /// Nodes whose manager is stopping in order to start a new cluster.
    stopping: FlatSet<NodeId>,
    news: Vec<RaftNews>,
}

impl Group {
    /// Creates the group of an existing swarm: the first member leads, and all are in sync.
    pub fn founded(hosts: &[NodeId], around: &mut Surroundings<'_, impl From<RaftEvent>>) -> Self {
        let mut group = Self::default();
        let ids: Vec<MemberId> = hosts.iter().map(|&host| group.seat(host, around)).collect();
        let Some(&first) = ids.first() else {
            return group;
        };
        let voters: FlatSet<MemberId> = ids.iter().copied().collect();
        for (&id, seat) in &mut group.seats {
            seat.member = Member::new(id, voters.clone(), Log::default(), FOUNDING_TERM);
            seat.member.vote = Some(first);
            seat.member.leader = Some(first);
            seat.leaderless_since = None;
        }
        if let Some(seat) = group.seats.get_mut(&first) {
            seat.member.lead_in_sync();
        }
        let entry = Entry {
            term: FOUNDING_TERM,
            payload: Payload::Plain,
        };
        for (&id, seat) in &mut group.seats {
            if id != first {
                seat.member.follow_in_sync(entry);
                seat.member.apply(1);
            }
        }
        group.refresh(around);
        group
    }

    /// Adds a member with an empty log.
    fn seat(
        &mut self,
        host: NodeId,
        around: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) -> MemberId {
        let id = MemberId(self.member_count);
        self.member_count += 1;
        let seat = Seat {
            host,
            member: Member::new(id, FlatSet::new(), Log::default(), 0),
            process: ProcessState::Runs,
            lock: None,
            is_locked: false,
            ticks: Ticks::new(around.delay_ns(ChoiceKind::TickPhase, host, TICK_NS)),
            counts_from: around.now,
            hears: None,
            timeout_ticks: ELECTION_TICKS,
            election: None,
            leads_since: around.now,
            contacts: FlatSet::new(),
            far: FlatSet::new(),
            answered_at: FlatMap::new(),
            check: None,
            beat: None,
            wrote_at: SimTime::ZERO,
            leaderless_since: Some(around.now),
            is_announced: false,
            lead_count: 0,
        };
        self.seats.insert(id, seat);
        id
    }

    /// All members.
    pub fn seats(&self) -> impl Iterator<Item = (MemberId, &Seat)> {
        self.seats.iter().map(|(&id, seat)| (id, seat))
    }

    /// The member with this ID.
    pub fn seat_of(&self, id: MemberId) -> Option<&Seat> {
        self.seats.get(&id)
    }

    /// The nodes of all members that have not been removed.
    pub fn hosts(&self) -> impl Iterator<Item = NodeId> {
        let seats = self.seats.iter();
        let seats = seats.filter(|(id, _)| !self.removed.contains(id));
        seats.map(|(_, seat)| seat.host)
    }

    /// Returns the members whose votes count, as the leader of a majority knows them. Without one,
    /// the member that has applied the most knows best. A removed member keeps its seat until it
    /// learns of that, which a dead one never does.
    pub(crate) fn voters(&self) -> impl Iterator<Item = MemberId> + Clone {
        let leader = self.leader().filter(|&id| self.has_majority(id));
        let witness = leader.and_then(|id| self.seat_of(id)).or_else(|| {
            let seats = self.seats().filter(|(id, _)| !self.removed.contains(id));
            let (_, seat) = seats.max_by_key(|(_, seat)| seat.member.commit)?;
            Some(seat)
        });
        witness
            .into_iter()
            .flat_map(|it| &it.member.voters)
            .copied()
    }

    /// The member on a node, preferring one that has not been removed.
    pub fn member_on(&self, host: NodeId) -> Option<MemberId> {
        let seats = self.seats.iter().filter(|(_, seat)| seat.host == host);
        seats
            .max_by_key(|(id, _)| !self.removed.contains(id))
            .map(|(&id, _)| id)
    }

    /// The member on a node, if it is part of the leader's configuration.
    pub fn membership_of(&self, host: NodeId) -> Option<MemberId> {
        let id = self.member_on(host)?;
        let leader = self.leader().and_then(|leader| self.seats.get(&leader))?;
        leader.member.voters.contains(&id).then_some(id)
    }

    /// Whether a node is part of the leader's configuration.
    pub fn is_member(&self, host: NodeId) -> bool {
        self.membership_of(host).is_some()
    }

    /// Sets the member whose view is queried; `None` for the leader.
    pub fn ask(&mut self, member: Option<MemberId>) {
        self.asked = member;
    }

    /// Whether there are no managers.
    pub fn is_empty(&self) -> bool {
        self.seats.is_empty()
    }

    /// Whether two members are connected.
    pub fn connects(&self, from: MemberId, to: MemberId) -> bool {
        self.is_up(from, to)
    }

    /// The events since the last call.
    pub fn take_news(&mut self) -> Vec<RaftNews> {
        std::mem::take(&mut self.news)
    }

    /// The announced leader of the latest term.
    pub fn leader(&self) -> Option<MemberId> {
        let leaders = self.seats.iter().filter(|(_, seat)| seat.is_announced);
        let latest = leaders.max_by_key(|(_, seat)| seat.member.term);
        latest.map(|(&id, _)| id)
    }

    /// Whether a write of this leader commits immediately: a quorum is connected, in sync and near.
    pub fn can_write(&self, id: MemberId) -> bool {
        let Some(seat) = self.seats.get(&id) else {
            return false;
        };
        let at_hand = seat.contacts.difference(&seat.far).filter(|other| {
            let progress = seat.member.progress.get(other);
            progress.is_some_and(|progress| progress.is_in_sync)
        });
        seat.can_propose() && seat.member.is_majority(at_hand.count() + 1)
    }

    /// Whether a write of this leader will commit: a quorum is connected.
    pub fn has_majority(&self, id: MemberId) -> bool {
        let seat = self.seats.get(&id);
        seat.is_some_and(|seat| {
            seat.can_propose() && seat.member.is_majority(seat.contacts.len() + 1)
        })
    }

    /// The extra time that slow links add to a commit.
    pub fn commit_ns(&self, id: MemberId, network: &HostNetwork) -> u64 {
        let Some(seat) = self.seats.get(&id).filter(|seat| !seat.far.is_empty()) else {
            return 0;
        };
        let hosts = seat
            .contacts
            .iter()
            .filter_map(|other| self.seats.get(other));
        let mut round_trips_ns: Vec<u64> = hosts
            .map(|other| network.extra_round_trip_ns(seat.host, other.host))
            .collect();
        round_trips_ns.order_by(u64::cmp);
        let needed = seat.member.voters.len() / 2;
        let last = needed
            .checked_sub(1)
            .and_then(|last| round_trips_ns.get(last));
        last.copied().unwrap_or(0)
    }

    /// Proposes an entry. None if the member cannot; otherwise the entry may not be committed yet.
    pub fn propose(
        &mut self,
        id: MemberId,
        payload: Payload,
        around: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) -> Option<Index> {
        let index = self.write(id, payload, around)?;
        let has_messages = |seat: &Seat| seat.member.has_messages();
        if payload != Payload::Plain || self.seats.get(&id).is_some_and(has_messages) {
            self.flush(around);
        }
        Some(index)
    }

    fn write(
        &mut self,
        id: MemberId,
        payload: Payload,
        around: &Surroundings<'_, impl From<RaftEvent>>,
    ) -> Option<Index> {
        let seat = self.seats.get_mut(&id)?;
        if seat.process != ProcessState::Runs {
            return None;
        }
        let index = seat.member.propose(payload)?;
        seat.wrote_at = around.now;
        let term = seat.member.term;
        let entry = Entry { term, payload };
        let is_in_sync = |seat: &Seat, other: &MemberId| {
            let progress = seat.member.progress.get(other);
            progress.is_some_and(|progress| progress.is_in_sync)
        };
        let near = seat.contacts.difference(&seat.far).copied();
        let followers: Vec<_> = near.filter(|other| is_in_sync(seat, other)).collect();
        for &other in &seat.far {
            seat.member.send_new_entries(other);
        }
        for &other in &followers {
            if let Some(follower) = self.seats.get_mut(&other) {
                follower.member.follow_in_sync(entry);
            }
            if let Some(seat) = self.seats.get_mut(&id) {
                seat.member.note_in_sync(other);
            }
        }
        let commit = self.seats.get(&id).map_or(0, |seat| seat.member.commit);
        for other in followers {
            if let Some(follower) = self.seats.get_mut(&other) {
                follower.member.apply(commit);
                follower.member.take_snapshot(around.snapshots);
            }
        }
        if let Some(seat) = self.seats.get_mut(&id) {
            seat.member.take_snapshot(around.snapshots);
        }
        Some(index)
    }

    /// Proposes to add a node to the group. None if no leader can do that now.
    pub fn add(
        &mut self,
        host: NodeId,
        around: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) -> Option<MemberId> {
        let leader = self.leader().filter(|&leader| self.has_majority(leader))?;
        let id = MemberId(self.member_count);
        let voters = &self.seats.get(&leader)?.member.voters;
        let voters: FlatSet<MemberId> = voters.iter().copied().chain([id]).collect();
        let committed = self.seats.get(&leader)?.member.can_change_members();
        if !committed {
            return None;
        }
        let id = self.seat(host, around);
        if let Some(seat) = self.seats.get_mut(&id) {
            seat.member = Member::new(id, voters, Log::default(), 0);
        }
        self.connect_new(id, around);
        self.write(leader, Payload::Add(id), around);
        self.flush(around);
        Some(id)
    }

    /// Proposes to remove a member. False if that is not possible now.
    pub fn remove(
        &mut self,
        id: MemberId,
        around: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) -> bool {
        let Some(leader) = self.leader() else {
            return false;
        };
        let proposed = self.write(leader, Payload::Remove(id), around);
        self.flush(around);
        proposed.is_some()
    }

    /// Transfers leadership to a connected member. False if there is none.
    pub fn transfer(
        &mut self,
        id: MemberId,
        around: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) -> bool {
        let Some(own) = self.seats.get(&id) else {
            return false;
        };
        let contacts = own.contacts.iter();
        let contacts = contacts.filter_map(|&other| Some((other, self.seats.get(&other)?.host)));
        let (others, mut hosts): (Vec<MemberId>, Vec<NodeId>) = contacts.unzip();
        let all = hosts.clone();
        if let Some(elections) = around.elections {
            hosts.order_by_key(|&host| !elections.is_next(host));
        }
        let chosen = match &mut around.chooser {
            Some(chooser) => chooser.any_node(ChoiceKind::Successor, own.host, &hosts),
            None => hosts.first().copied(),
        };
        let Some(other) = all
            .iter()
            .position(|&it| Some(it) == chosen)
            .map(|at| others[at])
        else {
            return false;
        };
        let Some(seat) = self.seats.get_mut(&id) else {
            return false;
        };
        let is_asked = seat.member.role == Role::Leader && seat.member.transfer_to(other);
        self.flush(around);
        is_asked
    }

    /// Ends the process on a node.
    pub fn crash(&mut self, host: NodeId, around: &mut Surroundings<'_, impl From<RaftEvent>>) {
        self.power_off(host, around);
        self.close_connections_to(host);
    }

    /// Ends the process on a node without closing its connections.
    pub(crate) fn power_off(
        &mut self,
        host: NodeId,
        around: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) {
        self.stopping.remove(&host);
        self.each_on(host, around, |seat, now| {
            seat.note_silence(now);
            seat.process = ProcessState::Gone;
            seat.is_locked = false;
            seat.lead_count = 0;
            seat.member.forget();
        });
    }

    /// Restarts the process on a node from its disk.
    pub fn restart(&mut self, host: NodeId, around: &mut Surroundings<'_, impl From<RaftEvent>>) {
        // Stored seeds depend on a draw for workers too.
        let mut phase_ns = around.stream.below(TICK_NS);
        if self.member_on(host).is_some() {
            phase_ns = around.choose_ns(ChoiceKind::TickPhase, host, [0, TICK_NS - 1], phase_ns);
        }
        self.each_on(host, around, |seat, now| {
            if seat.process == ProcessState::Gone {
                seat.process = ProcessState::Runs;
                seat.ticks = Ticks::new(phase_ns);
                seat.counts_from = now;
                seat.leaderless_since = Some(now);
            }
        });
        let Some(id) = self.member_on(host) else {
            return;
        };
        self.connect_new(id, around);
        // A single member needs no election timeout.
        if let Some(seat) = self.seats.get_mut(&id)
            && seat.member.voters.len() == 1
        {
            seat.member.campaign(false);
        }
        self.flush(around);
    }

    /// Suspends the process on a node; its state is kept.
    pub fn freeze(&mut self, host: NodeId, around: &mut Surroundings<'_, impl From<RaftEvent>>) {
        self.each_on(host, around, |seat, now| {
            if seat.process == ProcessState::Runs {
                seat.note_silence(now);
                seat.process = ProcessState::Frozen(now);
            }
        });
    }

    /// Resumes the process on a node.
    pub fn thaw(&mut self, host: NodeId, around: &mut Surroundings<'_, impl From<RaftEvent>>) {
        self.each_on(host, around, |seat, now| {
            if let ProcessState::Frozen(since) = seat.process {
                seat.process = ProcessState::Runs;
                seat.skip(now.since(since));
            }
        });
    }

    fn each_on(
        &mut self,
        host: NodeId,
        around: &mut Surroundings<'_, impl From<RaftEvent>>,
        mut change: impl FnMut(&mut Seat, SimTime),
    ) {
        for seat in self.seats.values_mut().filter(|seat| seat.host == host) {
            change(seat, around.now);
        }
        self.flush(around);
    }

    /// Handles a Raft event.
    pub fn on_event(
        &mut self,
        event: RaftEvent,
        around: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) {
        match event {
            RaftEvent::Arrives(envelope) => self.deliver(*envelope, around),
            RaftEvent::Silence(id) => {
                if let Some(seat) = self.seats.get_mut(&id) {
                    seat.election = None;
                    seat.counts_from = around.now;
                    seat.member.campaign(false);
                }
            }
            RaftEvent::CheckQuorum(id) => self.check_quorum(id, around),
            RaftEvent::Redial(from, to) => self.redial(from, to, around),
            RaftEvent::Beat(id) => {
                let outdated_followers = self.outdated_followers(id);
                if let Some(seat) = self.seats.get_mut(&id) {
                    seat.beat = None;
                    for other in outdated_followers {
                        seat.member.beat(other);
                    }
                }
            }
        }
        self.flush(around);
    }

    fn deliver(&mut self, envelope: Envelope, around: &mut Surroundings<'_, impl From<RaftEvent>>) {
        let (from, to) = (envelope.from, envelope.to);
        if !self.is_usable(from, to, around) {
            return;
        }
        self.fresh.remove(&(from, to));
        if self.is_stranger(from, to) {
            self.told.insert(from);
            return;
        }
        // A vote is granted only if the candidate can be reached in return.
        let answers = self.is_up(to, from);
        let Some(seat) = self.seats.get_mut(&to) else {
            return;
        };
        let is_request = matches!(envelope.message, RaftMessage::VoteRequest { .. });
        if is_request && !(answers && seat.member.voters.contains(&from)) {
            return;
        }
        let has_lease = seat.has_lease(around.now, around.elections.is_some());
        let of_leader = matches!(
            envelope.message,
            RaftMessage::Append { .. }
                | RaftMessage::Heartbeat { .. }
                | RaftMessage::Snapshot { .. }
        );
        let is_answer = matches!(
            envelope.message,
            RaftMessage::Appended { .. }
                | RaftMessage::HeartbeatAnswer
                | RaftMessage::Rejected { .. }
        );
        let before = seat.member.vote;
        seat.member.receive(envelope, has_lease);
        if (of_leader && seat.member.leader == Some(from))
            || (is_request && seat.member.vote == Some(from) && before != Some(from))
        {
            seat.counts_from = around.now;
        }
        if is_answer && seat.member.role == Role::Leader {
            seat.answered_at.insert(from, around.now);
        }
        seat.member.take_snapshot(around.snapshots);
    }

    /// Whether `from` was removed and `to` knows it.
    fn is_stranger(&self, from: MemberId, to: MemberId) -> bool {
        let knows = |seat: &Seat| !seat.member.voters.contains(&from);
        self.removed.contains(&from)
            && !self.removed.contains(&to)
            && self.seats.get(&to).is_some_and(knows)
    }

    /// Check-quorum: a leader steps down unless a majority, including itself, has answered since
    /// the last check.
    fn check_quorum(&mut self, id: MemberId, around: &mut Surroundings<'_, impl From<RaftEvent>>) {
        let Some(seat) = self.seats.get_mut(&id) else {
            return;
        };
        seat.check = None;
        let looked_at = SimTime(around.now.0.saturating_sub(ELECTION_TICKS * TICK_NS));
        let voters = seat.member.voters.iter();
        let active = voters.filter(|other| {
            **other == id
                || seat.contacts.contains(other)
                || seat
                    .answered_at
                    .get(other)
                    .is_some_and(|&at| at > looked_at)
        });
        let count = active.count();
        if seat.member.role == Role::Leader && !seat.member.is_majority(count) {
            seat.member.step_down();
        }
    }
}

impl Seat {
    /// When its election timeout began and when it ends. None while it leads or hears a leader.
    pub(crate) fn election_timeout(&self) -> Option<(SimTime, SimTime)> {
        self.election.map(|timer| (self.counts_from, timer.at()))
    }

    /// For a leader: whether another member answers it.
    pub fn hears_from(&self, other: MemberId) -> bool {
        self.contacts.contains(&other)
    }

    /// Whether it is a leader that accepts proposals.
    fn can_propose(&self) -> bool {
        self.process == ProcessState::Runs
            && self.member.role == Role::Leader
            && self.member.transferee.is_none()
    }

    /// Whether it ignores other candidates because its leader is alive. A recording does not tell
    /// when a member ticks: with `is_any_phase`, its first tick counts as having come at once.
    fn has_lease(&self, now: SimTime, is_any_phase: bool) -> bool {
        let ticks = if is_any_phase {
            now.since(self.counts_from).div_ceil(TICK_NS)
        } else {
            self.ticks.count(self.counts_from, now)
        };
        self.member.leader.is_some()
            && (self.member.role == Role::Leader || self.hears.is_some() || ticks < ELECTION_TICKS)
    }

    /// Shifts its clock by the time it was suspended.
    fn skip(&mut self, pause_ns: u64) {
        self.ticks = self.ticks.paused_for(pause_ns);
        self.counts_from = self.counts_from + pause_ns;
        self.leads_since = self.leads_since + pause_ns;
        for at in self.answered_at.values_mut() {
            *at = *at + pause_ns;
        }
        if let Some(since) = &mut self.leaderless_since {
            *since = *since + pause_ns;
        }
    }

    /// Marks all members as no longer answering; they have answered the last heartbeat.
    fn note_silence(&mut self, now: SimTime) {
        let beat_at = self.ticks.last_at(now).max(self.wrote_at);
        for other in std::mem::take(&mut self.contacts) {
            self.answered_at.insert(other, beat_at);
            self.member.lose_sync(other);
        }
    }
}
