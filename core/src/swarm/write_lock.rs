//! The store's write lock: the leader commits one transaction at a time.
//!
//! Upstream: `manager/state/store/memory.go` update (`updateLock`), `manager/state/raft/raft.go`
//! ProposeValue. A transaction holds the lock until a majority of managers has stored its log
//! entry; other writers wait. With fast links to a majority that takes no time. Over slow links
//! every transaction takes a round trip to the manager that completes the majority. Without a
//! majority the first writer blocks forever.
//!
//! Upstream decides under the lock, on a store that nothing else can change meanwhile. Here the
//! decision is therefore made when the entry is committed, not when it is proposed.
//!
//! Not modelled: a component that waits for the lock does nothing else meanwhile. Of the entries
//! that components propose without a majority, only one that marks a node down can commit later,
//! and it sways no election.

use super::Swarm;
use crate::base::collections::VecDeque;
use crate::base::ids::NodeId;
use crate::state::context::Event;
use crate::state::raft::{MemberId, Payload};
use crate::state::store::Commit;

/// Log entries with lower numbers belong to commands.
const OWN_ENTRIES: u64 = 1 << 32;

/// Something that waits for the lock.
#[derive(Clone, Debug)]
enum Writer {
    /// An event whose handling writes.
    Component(Event),
    /// A typed command, by its number.
    Line(u64),
}

/// The lock and its queue.
#[derive(Clone, Debug, Default)]
pub(super) struct WriteLock {
    waiting: VecDeque<Writer>,
    /// Commits that components have yet to react to.
    news: VecDeque<Commit>,
    /// The log entry in flight for the first writer.
    proposed: Option<u64>,
    entry_count: u64,
    /// Additional transactions that were committed together with an earlier one; each still has to
    /// take its own round trip.
    owed: u64,
    /// Whether the log already has the entry of the next transaction.
    is_paid: bool,
    /// A node that a leader without a majority was marking down. The entry is in its log alone.
    stranded: Option<(MemberId, NodeId)>,
}

impl WriteLock {
    fn is_free(&self) -> bool {
        self.waiting.is_empty() && self.news.is_empty()
    }

    /// Whether the heartbeat timeout of a node has passed, and waits to be written.
    pub(super) fn has_timeout_of(&self, node: NodeId) -> bool {
        let mut waiting = self.waiting.iter();
        waiting.any(|it| matches!(it, Writer::Component(Event::NodeSilent { node: silent }) if *silent == node))
    }

    /// Marks the entry of the next transaction as already logged.
    pub(super) fn pay(&mut self) {
        self.is_paid = true;
    }

    /// Drops all waiting writers, and remembers the first if it gives a node up.
    pub(super) fn strand(&mut self, leader: Option<MemberId>) {
        let node = match self.waiting.front().filter(|_| self.news.is_empty()) {
            Some(Writer::Component(Event::NodeSilent { node })) => Some(*node),
            _ => None,
        };
        self.clear();
        self.stranded = leader.zip(node);
    }

    /// The node that is down as soon as this member leads: its old entry commits with its first new
    /// one.
    pub(super) fn take_stranded(&mut self, leader: MemberId) -> Option<NodeId> {
        let (member, node) = self.stranded.take()?;
        (member == leader).then_some(node)
    }

    /// Forgets the entry that only this member has. A forced cluster starts from the committed
    /// entries.
    pub(super) fn discard_stranded(&mut self, member: MemberId) {
        self.stranded.take_if(|it| it.0 == member);
    }

    /// Drops all waiting writers: the leader is gone.
    pub(super) fn clear(&mut self) {
        *self = Self {
            entry_count: self.entry_count,
            ..Self::default()
        };
    }
}

impl Swarm {
    /// Whether a write commits immediately.
    pub(crate) fn writes_at_once(&self) -> bool {
        self.write_lock.is_free() && self.has_majority_at_hand()
    }

    fn has_majority_at_hand(&self) -> bool {
        let raft = &self.kernel.raft;
        raft.is_empty() || self.acting.is_some_and(|leader| raft.can_write(leader))
    }

    /// Queues an event whose handling writes.
    pub(super) fn await_turn(&mut self, event: Event) {
        self.write_lock.waiting.push_back(Writer::Component(event));
    }

    /// Queues a command that writes, at the manager that believes itself to be the leader.
    pub(crate) fn await_line(&mut self, leader: MemberId, number: u64) {
        if self.acting == Some(leader) {
            self.write_lock.waiting.push_back(Writer::Line(number));
            return self.next_turn();
        }
        // A stale leader cannot commit it, but its entry may stay in the log.
        let seat = self.kernel.raft.seat_of(leader);
        let is_first = seat.is_some_and(|seat| {
            let mut open = seat.member.log.payloads_from(seat.member.commit + 1);
            !open.any(|(_, payload)| matches!(payload, Payload::Write(_)))
        });
        if is_first {
            let (raft, mut around) = self.kernel.raft_mut();
            raft.propose(leader, Payload::Write(number), &mut around);
            self.handle_raft_news();
        }
    }

    /// Adds a log entry for a transaction of the leader.
    pub(super) fn log_transaction(&mut self) {
        let Some(leader) = self.acting else { return };
        if std::mem::take(&mut self.write_lock.is_paid) {
            return;
        }
        if !self.has_majority_at_hand() {
            self.write_lock.owed += 1;
        }
        let (raft, mut around) = self.kernel.raft_mut();
        raft.propose(leader, Payload::Plain, &mut around);
    }

    /// Passes a commit to the components: now, or when they can write in response.
    pub(super) fn hand_out(&mut self, commit: Commit) {
        if self.acting.is_none() || self.writes_at_once() {
            self.leader.on_commit(&mut self.kernel, &commit);
            self.watch_roles(&commit.changes);
        } else {
            self.leader.dispatch(&mut self.kernel, &commit);
            self.write_lock.news.push_back(commit);
        }
    }

    /// Called when all commits have been passed on.
    pub(super) fn end_turn(&mut self) {
        self.write_lock.is_paid = false;
        self.next_turn();
    }

    /// Proposes the entry of the first writer, or lets all write if commits are immediate.
    pub(super) fn next_turn(&mut self) {
        if self.write_lock.is_free() {
            return;
        }
        if self.has_majority_at_hand() {
            return self.let_all_write();
        }
        let first = self.write_lock.waiting.front();
        let first = first.filter(|_| self.write_lock.news.is_empty());
        let line = first.and_then(|writer| match writer {
            Writer::Line(number) => Some(*number),
            Writer::Component(_) => None,
        });
        let Some(leader) = self.acting else { return };
        // Without a majority only commands are proposed: their fate is tracked.
        let may_propose = line.is_some() || self.kernel.raft.has_majority(leader);
        if self.write_lock.proposed.is_some() || !may_propose {
            return;
        }
        self.write_lock.entry_count += 1;
        let number = line.unwrap_or(OWN_ENTRIES + self.write_lock.entry_count);
        let (raft, mut around) = self.kernel.raft_mut();
        let proposed = raft.propose(leader, Payload::Write(number), &mut around);
        self.write_lock.proposed = proposed.map(|_| number);
    }

    /// Lets everything that waited write: commits are immediate again.
    fn let_all_write(&mut self) {
        let waiting = std::mem::take(&mut self.write_lock.waiting);
        let news = std::mem::take(&mut self.write_lock.news);
        self.write_lock.clear();
        for commit in news {
            self.leader.react(&mut self.kernel, &commit);
            self.watch_roles(&commit.changes);
        }
        // Commands check by themselves whether they can continue.
        for writer in waiting {
            if let Writer::Component(event) = writer {
                self.kernel.after(0, event);
            }
        }
    }

    /// An awaited log entry has been committed.
    pub(super) fn on_written(&mut self, number: u64) {
        let is_turn = self.write_lock.proposed == Some(number);
        if is_turn {
            self.write_lock.proposed = None;
        }
        if number < OWN_ENTRIES {
            if is_turn {
                self.write_lock.waiting.pop_front();
            }
            self.written.push(number);
        } else if is_turn && self.write_lock.owed > 0 {
            self.write_lock.owed -= 1;
        } else if is_turn {
            self.take_turn();
        }
    }

    /// Lets components react until one of them has written.
    fn take_turn(&mut self) {
        self.write_lock.pay();
        let version = self.kernel.store.version();
        while self.kernel.store.version() == version {
            if let Some(commit) = self.write_lock.news.pop_front() {
                self.leader.react(&mut self.kernel, &commit);
                self.watch_roles(&commit.changes);
                continue;
            }
            match self.write_lock.waiting.pop_front() {
                Some(Writer::Component(event)) => self.carry_out(event),
                Some(line @ Writer::Line(_)) => {
                    // A command has a log entry of its own.
                    self.write_lock.waiting.push_front(line);
                    return;
                }
                None => return,
            }
        }
    }
}
