//! One Raft member as a pure state machine, without time or randomness.
//!
//! Upstream: `go.etcd.io/raft/v3` `raft.go`, with check-quorum and without pre-vote, as configured
//! by `manager/state/raft/raft.go`. The owner tracks time: it starts campaigns
//! ([`Member::campaign`]), decides whether the leader's lease is still valid (`has_lease`), and
//! makes a leader without a quorum step down ([`Member::step_down`]).

use crate::base::collections::{FlatMap, FlatSet};

use super::log::{Entry, Log, Payload};
use super::message::{Envelope, RaftMessage};
use super::{Index, MemberId, Snapshots, Term};

/// Maximum number of entries per message.
const APPEND_COUNT_MAX: u64 = 1_000;

/// The role of a member.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Role {
    /// Follows a leader, or waits for one.
    #[default]
    Follower,
    /// Campaigns to become the leader.
    Candidate,
    /// Leads.
    Leader,
}

impl Role {
    /// The name of the role.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Follower => "follower",
            Self::Candidate => "candidate",
            Self::Leader => "leader",
        }
    }
}

/// A leader's knowledge of a follower.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Progress {
    /// The last entry known to be replicated.
    pub match_index: Index,
    /// The next entry to send, assuming that sent messages arrive.
    pub next_index: Index,
    /// Whether the follower has the whole log. Then it receives new entries immediately.
    pub is_in_sync: bool,
}

impl Progress {
    /// The progress of a follower that has not answered yet. The leader starts at the end of its
    /// own log, and goes back when it is rejected.
    fn unknown(leader_log: &Log) -> Self {
        Self {
            match_index: 0,
            next_index: leader_log.last_index() + 1,
            is_in_sync: false,
        }
    }
}

/// A Raft member.
#[derive(Clone, Debug)]
pub struct Member {
    /// The member's ID.
    pub id: MemberId,
    /// The member's current term.
    pub term: Term,
    /// The member it voted for in this term.
    pub vote: Option<MemberId>,
    /// The member's role.
    pub role: Role,
    /// The leader it knows.
    pub leader: Option<MemberId>,
    /// The member's log.
    pub log: Log,
    /// The last entry known to be committed. Committed entries are applied immediately.
    pub commit: Index,
    /// The last entry in its latest snapshot.
    pub snapshot: Index,
    /// All members, including itself, as it knows them.
    pub voters: FlatSet<MemberId>,
    /// For a leader: the progress of the followers.
    pub progress: FlatMap<MemberId, Progress>,
    /// For a candidate: the votes received.
    pub votes: FlatMap<MemberId, bool>,
    /// For a leader: the member that leadership is being transferred to.
    pub transferee: Option<MemberId>,
    /// The index of the latest membership change; only one can be pending.
    pending_change: Index,
    /// Messages to send.
    outbox: Vec<Envelope>,
    /// Applied entries with a payload.
    applied: Vec<(Index, Payload)>,
    /// Whether the role or term changed, so the election timeout has to be reset.
    is_reset: bool,
}

impl Member {
    /// Creates a follower.
    pub fn new(id: MemberId, voters: FlatSet<MemberId>, log: Log, term: Term) -> Self {
        let (snapshot_index, _) = log.snapshot();
        Self {
            id,
            term,
            vote: None,
            role: Role::Follower,
            leader: None,
            commit: snapshot_index,
            snapshot: snapshot_index,
            log,
            voters,
            progress: FlatMap::new(),
            votes: FlatMap::new(),
            transferee: None,
            pending_change: 0,
            outbox: Vec::new(),
            applied: Vec::new(),
            is_reset: true,
        }
    }

    /// The messages to send since the last call.
    pub(crate) fn take_outbox(&mut self) -> Vec<Envelope> {
        std::mem::take(&mut self.outbox)
    }

    /// The applied entries with a payload since the last call.
    pub(crate) fn take_applied(&mut self) -> Vec<(Index, Payload)> {
        std::mem::take(&mut self.applied)
    }

    /// Whether the role or term changed since the last call.
    pub(crate) fn take_reset(&mut self) -> bool {
        std::mem::take(&mut self.is_reset)
    }

    /// Takes a snapshot if it is due and compacts the log.
    pub(super) fn take_snapshot(&mut self, rules: Snapshots) {
        if rules.interval > 0 && self.commit >= self.snapshot.saturating_add(rules.interval) {
            self.snapshot = self.commit;
            let to = self.commit.saturating_sub(rules.kept_count);
            self.log.compact(to);
        }
    }

    /// Whether this many members are a majority.
    pub(crate) fn is_majority(&self, count: usize) -> bool {
        count > self.voters.len() / 2
    }

    /// Whether this member is a leader that has committed an entry of its own term.
    pub(crate) fn is_established(&self) -> bool {
        self.role == Role::Leader && self.log.term_at(self.commit) == Some(self.term)
    }

    fn send(&mut self, to: MemberId, message: RaftMessage) {
        self.outbox.push(Envelope {
            from: self.id,
            to,
            term: self.term,
            message,
        });
    }

    fn others(&self) -> Vec<MemberId> {
        self.voters
            .iter()
            .copied()
            .filter(|&other| other != self.id)
            .collect()
    }

    fn become_follower(&mut self, term: Term, leader: Option<MemberId>) {
        if term != self.term {
            self.term = term;
            self.vote = None;
        }
        self.role = Role::Follower;
        self.leader = leader;
        self.progress.clear();
        self.votes.clear();
        self.transferee = None;
        self.is_reset = true;
    }

    /// Makes it the leader of a group in which all members are in sync.
    pub(super) fn lead_in_sync(&mut self) {
        self.become_leader();
        self.outbox.clear();

        let last_index = self.log.last_index();
        for progress in self.progress.values_mut() {
            *progress = Progress {
                match_index: last_index,
                next_index: last_index + 1,
                is_in_sync: true,
            };
        }
        self.update_commit_index();
    }

    /// Whether this member is a leader that can propose a membership change.
    pub(crate) fn can_change_members(&self) -> bool {
        self.role == Role::Leader && self.transferee.is_none() && self.pending_change <= self.commit
    }

    /// Loses its volatile state, because its process has ended. Log, term and vote are kept.
    pub(crate) fn forget(&mut self) {
        self.become_follower(self.term, None);
        self.outbox.clear();
    }

    /// Makes it the only member, keeping only committed entries. Returns the removed members.
    pub(super) fn force_new_cluster(&mut self) -> Vec<MemberId> {
        self.forget();
        self.log.truncate(self.commit + 1);

        let others = self.others();
        for &other in &others {
            self.log.append(Entry {
                term: self.term,
                payload: Payload::Remove(other),
            });
        }
        self.apply(self.log.last_index());
        self.voters.insert(self.id);
        others
    }

    /// Steps down because it has lost its quorum.
    pub(crate) fn step_down(&mut self) {
        self.become_follower(self.term, None);
    }

    /// Starts a campaign after an election timeout or a transfer of leadership.
    pub fn campaign(&mut self, is_transfer: bool) {
        if self.role == Role::Leader || !self.voters.contains(&self.id) {
            return;
        }

        self.term += 1;
        self.role = Role::Candidate;
        self.leader = None;
        self.vote = Some(self.id);
        self.votes = FlatMap::from([(self.id, true)]);
        self.is_reset = true;

        for other in self.others() {
            let request = RaftMessage::VoteRequest {
                last_index: self.log.last_index(),
                last_term: self.log.last_term(),
                is_transfer,
            };
            self.send(other, request);
        }
        self.count_votes();
    }

    fn count_votes(&mut self) {
        let valid_votes = || self.votes.iter().filter(|(id, _)| self.voters.contains(id));
        let granted = valid_votes().filter(|(_, is_granted)| **is_granted).count();
        let refused = valid_votes().count() - granted;

        if self.is_majority(granted) {
            self.become_leader();
        } else if self.is_majority(refused) {
            self.become_follower(self.term, None);
        }
    }

    fn become_leader(&mut self) {
        self.role = Role::Leader;
        self.leader = Some(self.id);
        self.votes.clear();
        self.transferee = None;
        self.is_reset = true;
        let progress = Progress::unknown(&self.log);
        self.progress = self.others().into_iter().map(|id| (id, progress)).collect();

        // An uncommitted membership change may be in the log, so no other is allowed before it is
        // committed.
        self.pending_change = self.log.last_index();

        // The empty entry lets the entries of earlier terms be committed.
        self.log.append(Entry {
            term: self.term,
            payload: Payload::Plain,
        });
        for other in self.others() {
            self.send_entries(other);
        }
        self.update_commit_index();
    }

    /// Appends an entry to the leader's log. None if it is not the leader, is transferring
    /// leadership, or already has a pending membership change.
    ///
    /// Followers in sync are not sent a message: the owner passes the entry on
    /// ([`Member::follow_in_sync`]).
    pub fn propose(&mut self, payload: Payload) -> Option<Index> {
        let is_change = matches!(payload, Payload::Add(_) | Payload::Remove(_));
        let is_busy = is_change && self.pending_change > self.commit;
        if self.role != Role::Leader || self.transferee.is_some() || is_busy {
            return None;
        }

        let term = self.term;
        let index = self.log.append(Entry { term, payload });
        if is_change {
            self.pending_change = index;
        }
        self.update_commit_index();
        Some(index)
    }

    /// Sends new entries to a follower on a slow link.
    pub(crate) fn send_new_entries(&mut self, follower: MemberId) {
        if let Some(progress) = self.progress.get_mut(&follower) {
            progress.is_in_sync = false;
            self.send_entries(follower);
        }
    }

    /// Whether there are messages to send.
    pub(crate) fn has_messages(&self) -> bool {
        !self.outbox.is_empty()
    }

    /// Appends a new entry of the leader, as a follower in sync.
    pub(crate) fn follow_in_sync(&mut self, entry: Entry) {
        self.log.append(entry);
    }

    /// Notes that a follower in sync has appended the last entry.
    pub(crate) fn note_in_sync(&mut self, follower: MemberId) {
        let last_index = self.log.last_index();
        if let Some(progress) = self.progress.get_mut(&follower) {
            progress.match_index = last_index;
            progress.next_index = last_index + 1;
        }
        self.update_commit_index();
    }

    /// Notes that a follower is no longer in sync.
    pub(crate) fn lose_sync(&mut self, follower: MemberId) {
        if let Some(progress) = self.progress.get_mut(&follower) {
            progress.is_in_sync = false;
            progress.next_index = progress.match_index + 1;
        }
        if self.transferee == Some(follower) {
            self.transferee = None;
        }
    }

    /// Transfers leadership to another member. False if it is unknown.
    pub(crate) fn transfer_to(&mut self, other: MemberId) -> bool {
        let Some(progress) = self.progress.get(&other) else {
            return false;
        };
        self.transferee = Some(other);
        if progress.match_index == self.log.last_index() {
            self.send(other, RaftMessage::TimeoutNow);
        } else {
            self.send_entries(other);
        }
        true
    }

    /// Sends a heartbeat.
    pub fn beat(&mut self, to: MemberId) {
        let Some(progress) = self.progress.get(&to) else {
            return;
        };
        let commit = progress.match_index.min(self.commit);
        self.send(to, RaftMessage::Heartbeat { commit });
    }

    /// Sends a follower the entries that it lacks, or a snapshot if they have been compacted.
    fn send_entries(&mut self, to: MemberId) {
        let Some(progress) = self.progress.get_mut(&to) else {
            return;
        };

        let prev_index = progress.next_index - 1;
        let message = if let Some(entries) = self.log.entries(progress.next_index, APPEND_COUNT_MAX)
            && let Some(prev_term) = self.log.term_at(prev_index)
        {
            progress.next_index += entries.len() as Index;
            RaftMessage::Append {
                prev_index,
                prev_term,
                entries,
                commit: self.commit,
            }
        } else {
            progress.next_index = self.commit + 1;
            RaftMessage::Snapshot {
                index: self.commit,
                term: self.log.term_at(self.commit).unwrap_or_default(),
                voters: self.voters.iter().copied().collect(),
            }
        };
        self.send(to, message);
    }

    fn update_commit_index(&mut self) {
        if self.role != Role::Leader || self.commit == self.log.last_index() {
            return;
        }

        // Entries of earlier terms are only committed together with one of the current term.
        let index = self.majority_index();
        if index > self.commit && self.log.term_at(index) == Some(self.term) {
            self.apply(index);
        }
    }

    /// Returns the greatest index that a majority has, but none below the commit index.
    fn majority_index(&self) -> Index {
        let match_indices = self.voters.iter().map(|id| match self.progress.get(id) {
            Some(progress) => progress.match_index,
            None if *id == self.id => self.log.last_index(),
            None => 0,
        });

        // Search from the end: a majority has the last entry unless followers lag.
        let mut index = self.log.last_index();
        while index > self.commit {
            let mut holder_count = 0;
            let mut next_lower = 0;
            for match_index in match_indices.clone() {
                if match_index >= index {
                    holder_count += 1;
                } else {
                    next_lower = next_lower.max(match_index);
                }
            }
            if self.is_majority(holder_count) {
                return index;
            }
            index = next_lower;
        }
        self.commit
    }

    /// Applies the log up to a committed index.
    pub fn apply(&mut self, to: Index) {
        let to = to.min(self.log.last_index());
        if to <= self.commit {
            return;
        }
        if self.log.last_payload_index() <= self.commit {
            self.commit = to;
            return;
        }

        let payloads: Vec<_> = self
            .log
            .payloads_from(self.commit + 1)
            .take_while(|&(index, _)| index <= to)
            .collect();
        self.commit = to;
        for &(_, payload) in &payloads {
            match payload {
                Payload::Add(id) => self.add_voter(id),
                Payload::Remove(id) => self.remove_voter(id),
                Payload::Plain | Payload::Write(_) => {}
            }
        }
        self.applied.extend(payloads);
    }

    fn add_voter(&mut self, id: MemberId) {
        self.voters.insert(id);
        if self.role == Role::Leader && id != self.id {
            let progress = Progress::unknown(&self.log);
            self.progress.entry(id).or_insert(progress);
            self.send_entries(id);
        }
    }

    fn remove_voter(&mut self, id: MemberId) {
        self.voters.remove(&id);
        self.progress.remove(&id);
        if self.transferee == Some(id) {
            self.transferee = None;
        }
    }

    /// Handles a message. With `has_lease`, this member has heard from its leader recently and
    /// ignores other candidates.
    pub fn receive(&mut self, envelope: Envelope, has_lease: bool) {
        let Envelope {
            from,
            term,
            message,
            ..
        } = envelope;

        if term < self.term {
            self.answer_stale_leader(from, &message);
            return;
        }

        if term > self.term {
            // A transfer overrides the lease, since the leader itself has asked for the election.
            if has_lease
                && let RaftMessage::VoteRequest { is_transfer, .. } = message
                && !is_transfer
            {
                return;
            }
            let leader = message.asserts_leadership().then_some(from);
            self.become_follower(term, leader);
        }

        self.on_message(from, message);
    }

    /// Lets the sender of a message of an earlier term learn the current one, if it acts as leader.
    fn answer_stale_leader(&mut self, from: MemberId, message: &RaftMessage) {
        if matches!(
            message,
            RaftMessage::Append { .. } | RaftMessage::Heartbeat { .. }
        ) {
            // Only the term of the answer matters: a rejection of the index 0 counts as outdated.
            let rejection = RaftMessage::Rejected {
                index: 0,
                hint: self.commit,
            };
            self.send(from, rejection);
        }
    }

    /// Handles a message of the current term.
    fn on_message(&mut self, from: MemberId, message: RaftMessage) {
        if message.asserts_leadership() {
            self.accept_leader(from);
        }

        match message {
            RaftMessage::VoteRequest {
                last_index,
                last_term,
                ..
            } => self.decide_vote(from, last_index, last_term),
            RaftMessage::Vote { is_granted } => {
                if self.role == Role::Candidate {
                    self.votes.entry(from).or_insert(is_granted);
                    self.count_votes();
                }
            }
            RaftMessage::Append {
                prev_index,
                prev_term,
                entries,
                commit,
            } => self.on_append(from, prev_index, prev_term, &entries, commit),
            RaftMessage::Heartbeat { commit } => {
                self.apply(commit);
                self.send(from, RaftMessage::HeartbeatAnswer);
            }
            RaftMessage::Snapshot {
                index,
                term,
                voters,
            } => self.on_snapshot(from, index, term, voters),
            // The leader hands over to this member.
            RaftMessage::TimeoutNow => {
                let is_transfer = true;
                self.campaign(is_transfer);
            }
            RaftMessage::Appended { index } => self.on_appended(from, index),
            RaftMessage::Rejected { index, hint } => self.on_rejected(from, index, hint),
            RaftMessage::HeartbeatAnswer => self.on_heartbeat_answer(from),
        }
    }

    fn decide_vote(&mut self, from: MemberId, last_index: Index, last_term: Term) {
        let can_vote = self.vote == Some(from) || (self.vote.is_none() && self.leader.is_none());
        let is_granted = can_vote && self.log.is_behind_or_equal(last_index, last_term);
        if is_granted {
            self.vote = Some(from);
        }
        self.send(from, RaftMessage::Vote { is_granted });
    }

    /// Accepts the sender as the leader of the current term.
    fn accept_leader(&mut self, leader: MemberId) {
        if self.role != Role::Follower {
            self.become_follower(self.term, Some(leader));
        }
        self.leader = Some(leader);
    }

    fn on_snapshot(&mut self, from: MemberId, index: Index, term: Term, voters: Vec<MemberId>) {
        if index > self.commit {
            self.log = Log::from_snapshot(index, term);
            self.commit = index;
            self.snapshot = index;
            self.voters = voters.into_iter().collect();
        }
        self.send(from, RaftMessage::Appended { index: self.commit });
    }

    /// Appends the entries of a leader and applies the committed ones, if this log has the entry
    /// before them. Answers how far the logs match now, or where the leader should try next.
    fn on_append(
        &mut self,
        from: MemberId,
        mut prev_index: Index,
        mut prev_term: Term,
        mut entries: &[Entry],
        commit: Index,
    ) {
        // Skip entries that are already committed.
        while prev_index < self.commit {
            let Some((entry, later_entries)) = entries.split_first() else {
                self.send(from, RaftMessage::Appended { index: self.commit });
                return;
            };
            prev_index += 1;
            prev_term = entry.term;
            entries = later_entries;
        }

        if self.log.term_at(prev_index) != Some(prev_term) {
            let rejection = RaftMessage::Rejected {
                index: prev_index,
                hint: self.last_possible_match(prev_index, prev_term),
            };
            self.send(from, rejection);
            return;
        }

        // An entry that conflicts with the leader's is dropped, with all that follow it.
        let mut index = prev_index;
        for &entry in entries {
            index += 1;
            if self.log.term_at(index) != Some(entry.term) {
                self.log.truncate(index);
                self.log.append(entry);
            }
        }

        // Entries after `index` may still differ from the leader's, so they are not committed.
        self.apply(commit.min(index));
        self.send(from, RaftMessage::Appended { index });
    }

    /// The last position before `index` where this log may match one whose entry there has `term`.
    fn last_possible_match(&self, index: Index, term: Term) -> Index {
        let mut hint = index.saturating_sub(1).min(self.log.last_index());
        while hint > self.commit && self.log.term_at(hint).is_some_and(|it| it > term) {
            hint -= 1;
        }
        hint.max(self.commit)
    }

    fn on_heartbeat_answer(&mut self, from: MemberId) {
        let Some(progress) = self.progress.get_mut(&from) else {
            return;
        };
        progress.is_in_sync = progress.match_index == self.log.last_index();
        if !progress.is_in_sync {
            self.send_entries(from);
        }
    }

    fn on_appended(&mut self, from: MemberId, index: Index) {
        let last_index = self.log.last_index();
        let Some(progress) = self.progress.get_mut(&from) else {
            return;
        };

        progress.match_index = progress.match_index.max(index);
        progress.next_index = progress.next_index.max(progress.match_index + 1);
        progress.is_in_sync = progress.match_index == last_index;
        let is_in_sync = progress.is_in_sync;
        let has_more = progress.next_index <= last_index;

        let old_commit = self.commit;
        self.update_commit_index();
        if self.commit > old_commit {
            // All followers have to learn the new commit index.
            for other in self.others() {
                self.send_entries(other);
            }
        } else if has_more {
            self.send_entries(from);
        }

        if is_in_sync && self.transferee == Some(from) {
            self.send(from, RaftMessage::TimeoutNow);
        }
    }

    fn on_rejected(&mut self, from: MemberId, index: Index, hint: Index) {
        let Some(progress) = self.progress.get_mut(&from) else {
            return;
        };
        // Ignore a rejection that is outdated by later progress.
        if index <= progress.match_index {
            return;
        }

        progress.next_index = index.min(hint + 1).max(progress.match_index + 1);
        progress.is_in_sync = false;
        self.send_entries(from);
    }
}
