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
    /// The member's process.
    pub process: ProcessState,
    /// The key that its disk is encrypted with; none without autolock.
    lock: Option<SecretNumber>,
    /// Whether the node's engine is waiting for that key.
    is_locked: bool,
    /// The times of its ticks.
    pub(super) ticks: Ticks,
    /// The start of its election timeout.
    pub(super) timeout_started_at: SimTime,
    /// The leader whose heartbeats it currently receives.
    pub(super) heard_leader: Option<MemberId>,
    /// The member's election timeout, in ticks.
    timeout_ticks: u64,
    election_timer: Option<Timer>,
    /// For a leader: since when it has been the leader.
    leads_since: SimTime,
    /// For a leader: the members that currently answer it.
    pub(super) contacts: FlatSet<MemberId>,
    /// The contacts with slow links, which receive entries as delayed messages.
    slow_contacts: FlatSet<MemberId>,
    /// When the other members last answered.
    answered_at: FlatMap<MemberId, SimTime>,
    quorum_timer: Option<Timer>,
    heartbeat_timer: Option<Timer>,
    /// When it last proposed an entry.
    wrote_at: SimTime,
    /// Since when it has had no leader.
    pub(super) leaderless_since: Option<SimTime>,
    /// Whether the swarm has been told that it leads, by [`RaftNews::Leads`].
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
    informed_of_removal: FlatSet<MemberId>,
    member_count: u32,
    /// Broken connections, by sender and receiver.
    pub(super) broken: FlatMap<(MemberId, MemberId), BrokenConnection>,
    /// For a member whose machine has joined again as another one: that one, and from when it
    /// answers for both.
    pub(super) heirs: FlatMap<MemberId, (MemberId, SimTime)>,
    /// The member whose view of the others is queried, if not the leader.
    pub(super) asked: Option<MemberId>,
    /// Connections over which nothing has been received yet.
    unproven: FlatSet<(MemberId, MemberId)>,
    /// Nodes whose manager is stopping in order to start a new cluster.
    stopping: FlatSet<NodeId>,
    news: Vec<RaftNews>,
}

impl Group {
    /// Creates the group of an existing swarm: the first member leads, and all are in sync.
    pub fn founded(
        hosts: &[NodeId],
        surroundings: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) -> Self {
        let mut group = Self::default();
        let ids: Vec<MemberId> = hosts
            .iter()
            .map(|&host| group.add_seat(host, surroundings))
            .collect();
        if let Some(&leader) = ids.first() {
            group.start_in_sync(leader, &ids.iter().copied().collect());
            // This starts the timers and announces the leader.
            group.refresh(surroundings);
        }
        group
    }

    /// Puts all members in the state after an election that `leader` has won.
    fn start_in_sync(&mut self, leader: MemberId, voters: &FlatSet<MemberId>) {
        // The leader commits the empty entry of its term, and all followers have it already.
        let first_entry = Entry {
            term: FOUNDING_TERM,
            payload: Payload::Plain,
        };

        for (&id, seat) in &mut self.seats {
            let mut member = Member::new(id, voters.clone(), Log::default(), FOUNDING_TERM);
            member.vote = Some(leader);
            member.leader = Some(leader);
            if id == leader {
                member.lead_in_sync();
            } else {
                member.follow_in_sync(first_entry);
                member.apply(member.log.last_index());
            }
            seat.member = member;
            seat.leaderless_since = None;
        }
    }

    /// Adds a running member with an empty log, and draws the phase of its ticks. The member knows
    /// no voters yet; the caller has to set them.
    fn add_seat(
        &mut self,
        host: NodeId,
        surroundings: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) -> MemberId {
        let id = MemberId(self.member_count);
        self.member_count += 1;

        let seat = Seat {
            host,
            member: Member::new(id, FlatSet::new(), Log::default(), 0),
            process: ProcessState::Runs,
            lock: None,
            is_locked: false,
            ticks: Ticks::new(surroundings.delay_ns(ChoiceKind::TickPhase, host, TICK_NS)),
            timeout_started_at: surroundings.now,
            heard_leader: None,
            timeout_ticks: ELECTION_TICKS,
            election_timer: None,
            leads_since: surroundings.now,
            contacts: FlatSet::new(),
            slow_contacts: FlatSet::new(),
            answered_at: FlatMap::new(),
            quorum_timer: None,
            heartbeat_timer: None,
            wrote_at: SimTime::ZERO,
            leaderless_since: Some(surroundings.now),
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
        self.current_seats().map(|seat| seat.host)
    }

    /// Returns the seats of all members that have not been removed.
    fn current_seats(&self) -> impl Iterator<Item = &Seat> {
        self.seats
            .iter()
            .filter(|(id, _)| !self.removed.contains(id))
            .map(|(_, seat)| seat)
    }

    /// Returns the members whose votes count, as the leader of a majority knows them. Without one,
    /// the member that has applied the most knows best. A removed member keeps its seat until it
    /// learns of that, which a dead one never does.
    pub(crate) fn voters(&self) -> impl Iterator<Item = MemberId> + Clone {
        let leader = self.leader().filter(|&id| self.has_majority(id));
        let best_informed = leader
            .and_then(|id| self.seat_of(id))
            .or_else(|| self.current_seats().max_by_key(|seat| seat.member.commit));
        best_informed
            .into_iter()
            .flat_map(|seat| &seat.member.voters)
            .copied()
    }

    /// The member on a node, preferring one that has not been removed.
    pub fn member_on(&self, host: NodeId) -> Option<MemberId> {
        self.seats
            .iter()
            .filter(|(_, seat)| seat.host == host)
            .max_by_key(|(id, _)| !self.removed.contains(id))
            .map(|(&id, _)| id)
    }

    /// The member on a node, if it is part of the leader's configuration.
    pub(crate) fn membership_of(&self, host: NodeId) -> Option<MemberId> {
        let id = self.member_on(host)?;
        let leader = self.leader().and_then(|leader| self.seats.get(&leader))?;
        leader.member.voters.contains(&id).then_some(id)
    }

    /// Whether a node is part of the leader's configuration.
    pub(crate) fn is_member(&self, host: NodeId) -> bool {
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
        let followers = seat.instant_followers();
        seat.can_propose() && seat.member.is_majority(followers.count() + 1)
    }

    /// Whether a write of this leader will commit: a quorum is connected.
    pub(crate) fn has_majority(&self, id: MemberId) -> bool {
        let seat = self.seats.get(&id);
        seat.is_some_and(|seat| {
            seat.can_propose() && seat.member.is_majority(seat.contacts.len() + 1)
        })
    }

    /// The extra time that slow links add to a commit.
    pub(crate) fn commit_ns(&self, id: MemberId, network: &HostNetwork) -> u64 {
        let Some(seat) = self.seats.get(&id) else {
            return 0;
        };
        if seat.slow_contacts.is_empty() {
            return 0;
        }

        let mut round_trips_ns: Vec<u64> = seat
            .contacts
            .iter()
            .filter_map(|other| self.seats.get(other))
            .map(|other| network.extra_round_trip_ns(seat.host, other.host))
            .collect();
        round_trips_ns.order_by(u64::cmp);

        // The commit waits for the slowest of the followers that the leader needs for a majority.
        let needed_count = seat.member.voters.len() / 2;
        if needed_count == 0 {
            return 0;
        }
        round_trips_ns.get(needed_count - 1).copied().unwrap_or(0)
    }

    /// Proposes an entry. None if the member cannot; otherwise the entry may not be committed yet.
    pub fn propose(
        &mut self,
        id: MemberId,
        payload: Payload,
        surroundings: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) -> Option<Index> {
        let index = self.write(id, payload, surroundings)?;
        let has_messages = |seat: &Seat| seat.member.has_messages();
        if payload != Payload::Plain || self.seats.get(&id).is_some_and(has_messages) {
            self.flush(surroundings);
        }
        Some(index)
    }

    /// Appends an entry to the log of a leader and replicates it. Messages stay in the outbox.
    /// Returns the entry's index, or `None` if the member does not run or refuses the proposal.
    fn write(
        &mut self,
        id: MemberId,
        payload: Payload,
        surroundings: &Surroundings<'_, impl From<RaftEvent>>,
    ) -> Option<Index> {
        let seat = self.seats.get_mut(&id)?;
        if seat.process != ProcessState::Runs {
            return None;
        }

        let index = seat.member.propose(payload)?;
        seat.wrote_at = surroundings.now;
        let entry = Entry {
            term: seat.member.term,
            payload,
        };

        // Followers on slow links get a message. The others get the entry at once, if in sync.
        let followers: Vec<_> = seat.instant_followers().collect();
        for &other in &seat.slow_contacts {
            seat.member.send_new_entries(other);
        }
        self.replicate_instantly(id, &followers, entry, surroundings);
        Some(index)
    }

    /// Does a whole round of replication without messages: the followers append the entry, the
    /// leader commits what it can, and each takes a snapshot if one is due.
    fn replicate_instantly(
        &mut self,
        leader: MemberId,
        followers: &[MemberId],
        entry: Entry,
        surroundings: &Surroundings<'_, impl From<RaftEvent>>,
    ) {
        for &other in followers {
            if let Some(follower) = self.seats.get_mut(&other) {
                follower.member.follow_in_sync(entry);
            }
            if let Some(seat) = self.seats.get_mut(&leader) {
                seat.member.note_in_sync(other);
            }
        }

        // The same followers learn at once what the leader could commit.
        let commit = self.seats.get(&leader).map_or(0, |seat| seat.member.commit);
        for &other in followers {
            if let Some(follower) = self.seats.get_mut(&other) {
                follower.member.apply(commit);
                follower.member.take_snapshot(surroundings.snapshots);
            }
        }
        if let Some(seat) = self.seats.get_mut(&leader) {
            seat.member.take_snapshot(surroundings.snapshots);
        }
    }

    /// Proposes to add a node to the group. None if no leader can do that now.
    pub fn add(
        &mut self,
        host: NodeId,
        surroundings: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) -> Option<MemberId> {
        let leader = self.leader().filter(|&leader| self.has_majority(leader))?;
        let leading_member = &self.seats.get(&leader)?.member;
        if !leading_member.can_change_members() {
            return None;
        }

        let mut voters = leading_member.voters.clone();
        let id = self.add_seat(host, surroundings);
        voters.insert(id);
        if let Some(seat) = self.seats.get_mut(&id) {
            seat.member = Member::new(id, voters, Log::default(), 0);
        }

        self.connect_new(id, surroundings);
        self.write(leader, Payload::Add(id), surroundings);
        self.flush(surroundings);
        Some(id)
    }

    /// Proposes to remove a member. False if that is not possible now.
    pub fn remove(
        &mut self,
        id: MemberId,
        surroundings: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) -> bool {
        let Some(leader) = self.leader() else {
            return false;
        };
        let proposed = self.write(leader, Payload::Remove(id), surroundings);
        self.flush(surroundings);
        proposed.is_some()
    }

    /// Transfers leadership to a connected member. False if there is none.
    pub fn transfer(
        &mut self,
        id: MemberId,
        surroundings: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) -> bool {
        let Some(successor) = self.choose_successor(id, surroundings) else {
            return false;
        };
        let Some(seat) = self.seats.get_mut(&id) else {
            return false;
        };

        let is_asked = seat.member.role == Role::Leader && seat.member.transfer_to(successor);
        self.flush(surroundings);
        is_asked
    }

    /// Chooses the contact to which a leader hands over.
    fn choose_successor(
        &self,
        leader: MemberId,
        surroundings: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) -> Option<MemberId> {
        let seat = self.seats.get(&leader)?;
        let host_of = |id: &MemberId| self.seats.get(id).map(|contact| contact.host);

        let mut hosts: Vec<NodeId> = seat.contacts.iter().filter_map(host_of).collect();
        if let Some(elections) = surroundings.elections {
            // The next leader of the recording comes first.
            hosts.order_by_key(|&host| !elections.is_next(host));
        }

        let chosen = match &mut surroundings.chooser {
            Some(chooser) => chooser.any_node(ChoiceKind::Successor, seat.host, &hosts)?,
            None => *hosts.first()?,
        };
        seat.contacts
            .iter()
            .copied()
            .find(|id| host_of(id) == Some(chosen))
    }

    /// Ends the process on a node.
    pub fn crash(
        &mut self,
        host: NodeId,
        surroundings: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) {
        self.power_off(host, surroundings);
        self.close_connections_to(host);
    }

    /// Ends the process on a node without closing its connections.
    pub(crate) fn power_off(
        &mut self,
        host: NodeId,
        surroundings: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) {
        self.stopping.remove(&host);
        self.change_seats_on(host, surroundings, |seat, now| {
            seat.note_silence(now);
            seat.process = ProcessState::Gone;
            seat.is_locked = false;
            seat.lead_count = 0;
            seat.member.forget();
        });
    }

    /// Restarts the manager on a node from its disk, with a new tick phase, and connects it to the
    /// others. For a worker, only the group's messages and timers are brought up to date.
    pub fn restart(
        &mut self,
        host: NodeId,
        surroundings: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) {
        let phase_ns = self.draw_restart_phase_ns(host, surroundings);
        self.change_seats_on(host, surroundings, |seat, now| {
            if seat.process == ProcessState::Gone {
                seat.process = ProcessState::Runs;
                seat.ticks = Ticks::new(phase_ns);
                seat.timeout_started_at = now;
                seat.leaderless_since = Some(now);
            }
        });

        let Some(id) = self.member_on(host) else {
            return;
        };
        self.connect_new(id, surroundings);

        // A single member needs no election timeout.
        if let Some(seat) = self.seats.get_mut(&id)
            && seat.member.voters.len() == 1
        {
            let is_transfer = false;
            seat.member.campaign(is_transfer);
        }
        self.flush(surroundings);
    }

    /// Decides the phase at which the manager on a node ticks after a restart.
    fn draw_restart_phase_ns(
        &self,
        host: NodeId,
        surroundings: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) -> u64 {
        // A worker needs no phase, but skipping its draw would change the runs of existing seeds.
        let drawn_ns = surroundings.stream.below(TICK_NS);
        if self.member_on(host).is_none() {
            return drawn_ns;
        }

        // A search or a list of choices may replace the phase that was drawn.
        surroundings.choose_ns(ChoiceKind::TickPhase, host, [0, TICK_NS - 1], drawn_ns)
    }

    /// Suspends the process on a node; its state is kept.
    pub fn freeze(
        &mut self,
        host: NodeId,
        surroundings: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) {
        self.change_seats_on(host, surroundings, |seat, now| {
            if seat.process == ProcessState::Runs {
                seat.note_silence(now);
                seat.process = ProcessState::Frozen(now);
            }
        });
    }

    /// Resumes the process on a node.
    pub fn thaw(
        &mut self,
        host: NodeId,
        surroundings: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) {
        self.change_seats_on(host, surroundings, |seat, now| {
            if let ProcessState::Frozen(since) = seat.process {
                seat.process = ProcessState::Runs;
                seat.shift_clock(now.since(since));
            }
        });
    }

    fn change_seats_on(
        &mut self,
        host: NodeId,
        surroundings: &mut Surroundings<'_, impl From<RaftEvent>>,
        mut change: impl FnMut(&mut Seat, SimTime),
    ) {
        for seat in self.seats.values_mut().filter(|seat| seat.host == host) {
            change(seat, surroundings.now);
        }
        self.flush(surroundings);
    }

    /// Handles a Raft event.
    pub fn on_event(
        &mut self,
        event: RaftEvent,
        surroundings: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) {
        match event {
            RaftEvent::Arrives(envelope) => self.deliver(*envelope, surroundings),
            RaftEvent::Silence(id) => {
                if let Some(seat) = self.seats.get_mut(&id) {
                    seat.election_timer = None;
                    seat.timeout_started_at = surroundings.now;
                    let is_transfer = false;
                    seat.member.campaign(is_transfer);
                }
            }
            RaftEvent::CheckQuorum(id) => self.check_quorum(id, surroundings),
            RaftEvent::Redial(from, to) => self.redial(from, to, surroundings),
            RaftEvent::Beat(id) => {
                let outdated_followers = self.outdated_followers(id);
                if let Some(seat) = self.seats.get_mut(&id) {
                    seat.heartbeat_timer = None;
                    for other in outdated_followers {
                        seat.member.beat(other);
                    }
                }
            }
        }
        self.flush(surroundings);
    }

    /// Hands a message that has arrived to its receiver, unless the transport drops it.
    fn deliver(
        &mut self,
        envelope: Envelope,
        surroundings: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) {
        let Envelope { from, to, .. } = envelope;
        if !self.is_usable(from, to, surroundings) {
            return;
        }
        self.unproven.remove(&(from, to));
        if self.is_known_as_removed(from, to) {
            // The receiver's refusal is how the sender learns of its removal.
            self.informed_of_removal.insert(from);
            return;
        }

        // A vote is granted only if the candidate can be reached in return.
        let can_answer = self.is_up(to, from);
        let Some(seat) = self.seats.get_mut(&to) else {
            return;
        };
        let is_vote_request = matches!(envelope.message, RaftMessage::VoteRequest { .. });
        if is_vote_request && !(can_answer && seat.member.voters.contains(&from)) {
            return;
        }

        seat.receive(envelope, surroundings);
    }

    /// Whether `from` was removed and `to` knows it.
    fn is_known_as_removed(&self, from: MemberId, to: MemberId) -> bool {
        let knows = |seat: &Seat| !seat.member.voters.contains(&from);
        self.removed.contains(&from)
            && !self.removed.contains(&to)
            && self.seats.get(&to).is_some_and(knows)
    }

    /// Check-quorum: a leader steps down unless a majority, including itself, has answered since
    /// the last check.
    fn check_quorum(
        &mut self,
        id: MemberId,
        surroundings: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) {
        let Some(seat) = self.seats.get_mut(&id) else {
            return;
        };
        seat.quorum_timer = None;

        let last_check_at = SimTime(surroundings.now.0.saturating_sub(ELECTION_TICKS * TICK_NS));
        let active_count = seat
            .member
            .voters
            .iter()
            .filter(|&&voter| voter == id || seat.has_answer_after(voter, last_check_at))
            .count();
        if seat.member.role == Role::Leader && !seat.member.is_majority(active_count) {
            seat.member.step_down();
        }
    }
}

impl Seat {
    /// When its election timeout began and when it ends. None while it leads or hears a leader.
    pub(crate) fn election_timeout(&self) -> Option<(SimTime, SimTime)> {
        self.election_timer
            .map(|timer| (self.timeout_started_at, timer.at()))
    }

    /// For a leader: whether another member answers it.
    pub(crate) fn hears_from(&self, other: MemberId) -> bool {
        self.contacts.contains(&other)
    }

    /// Passes a message to the protocol, updates the clocks, and takes a snapshot if one is due.
    fn receive(
        &mut self,
        envelope: Envelope,
        surroundings: &Surroundings<'_, impl From<RaftEvent>>,
    ) {
        let from = envelope.from;
        let is_vote_request = matches!(envelope.message, RaftMessage::VoteRequest { .. });
        let asserts_leadership = envelope.message.asserts_leadership();
        let answers_leader = envelope.message.answers_leader();
        let had_voted_for_sender = self.member.vote == Some(from);

        let follows_recording = surroundings.elections.is_some();
        let has_lease = self.has_lease(surroundings.now, follows_recording);
        self.member.receive(envelope, has_lease);

        // The election timeout starts again with a message of the leader, and with a new vote.
        let has_heard_leader = asserts_leadership && self.member.leader == Some(from);
        let has_granted_vote =
            is_vote_request && self.member.vote == Some(from) && !had_voted_for_sender;
        if has_heard_leader || has_granted_vote {
            self.timeout_started_at = surroundings.now;
        }
        if answers_leader && self.member.role == Role::Leader {
            self.answered_at.insert(from, surroundings.now);
        }

        self.member.take_snapshot(surroundings.snapshots);
    }

    /// For a leader: whether another member has answered it after some time.
    fn has_answer_after(&self, other: MemberId, time: SimTime) -> bool {
        self.hears_from(other) || self.answered_at.get(&other).is_some_and(|&at| at > time)
    }

    /// For a leader: whether a follower is known to have its whole log.
    fn is_in_sync_with(&self, follower: MemberId) -> bool {
        let progress = self.member.progress.get(&follower);
        progress.is_some_and(|progress| progress.is_in_sync)
    }

    /// For a leader: the followers that get a new entry at once, without a message.
    fn instant_followers(&self) -> impl Iterator<Item = MemberId> {
        self.contacts
            .difference(&self.slow_contacts)
            .copied()
            .filter(|&follower| self.is_in_sync_with(follower))
    }

    /// For a leader: when it last sent a heartbeat or an entry.
    fn last_sent_at(&self, now: SimTime) -> SimTime {
        self.ticks.last_at(now).max(self.wrote_at)
    }

    fn is_running_leader(&self) -> bool {
        self.process == ProcessState::Runs && self.member.role == Role::Leader
    }

    /// Whether this member is a leader that accepts proposals.
    fn can_propose(&self) -> bool {
        self.is_running_leader() && self.member.transferee.is_none()
    }

    /// Whether this member ignores other candidates because its leader is alive. A recording does
    /// not tell when a member ticks: with `is_any_phase`, its first tick counts as immediate.
    fn has_lease(&self, now: SimTime, is_any_phase: bool) -> bool {
        let ticks = if is_any_phase {
            now.since(self.timeout_started_at).div_ceil(TICK_NS)
        } else {
            self.ticks.count(self.timeout_started_at, now)
        };
        self.member.leader.is_some()
            && (self.member.role == Role::Leader
                || self.heard_leader.is_some()
                || ticks < ELECTION_TICKS)
    }

    /// Shifts its clock by the time it was suspended.
    fn shift_clock(&mut self, pause_ns: u64) {
        self.ticks = self.ticks.paused_for(pause_ns);
        self.timeout_started_at = self.timeout_started_at + pause_ns;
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
        let beat_at = self.last_sent_at(now);
        for other in std::mem::take(&mut self.contacts) {
            self.answered_at.insert(other, beat_at);
            self.member.lose_sync(other);
        }
    }
}
