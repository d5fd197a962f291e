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
//! that components propose without a majority, only one that marks a node down enters the log,
//! where it can win its leader the next election and commit then.

use super::Swarm;
use crate::base::collections::VecDeque;
use crate::base::ids::NodeId;
use crate::state::context::Event;
use crate::state::raft::{MemberId, Payload};
use crate::state::store::Commit;

/// The log entries of components have numbers from here on. Lower ones belong to commands.
const COMPONENT_ENTRIES_START: u64 = 1 << 32;

/// Something that waits for the lock.
#[derive(Clone, Debug)]
enum Writer {
    /// An event whose handling writes.
    Component(Event),
    /// A typed command, by its number.
    Command(u64),
}

/// The lock and its queue.
#[derive(Clone, Debug, Default)]
pub(super) struct WriteLock {
    waiting: VecDeque<Writer>,
    /// Commits that components have yet to react to.
    unseen_commits: VecDeque<Commit>,
    /// The log entry in flight for the first writer.
    proposed: Option<u64>,
    entry_count: u64,
    /// Additional transactions that were committed together with an earlier one; each still has to
    /// take its own round trip.
    owed_round_trips: u64,
    /// Whether the log already has the entry of the next transaction.
    is_next_logged: bool,
    stranded: Option<StrandedEntry>,
}

/// The entry by which a leader without a majority was marking a node down. It is in that leader's
/// log alone.
#[derive(Clone, Copy, Debug)]
struct StrandedEntry {
    leader: MemberId,
    node: NodeId,
}

impl WriteLock {
    fn is_free(&self) -> bool {
        self.waiting.is_empty() && self.unseen_commits.is_empty()
    }

    /// The writer whose turn is next. None while components have commits to react to first.
    fn next_writer(&self) -> Option<&Writer> {
        if self.unseen_commits.is_empty() {
            self.waiting.front()
        } else {
            None
        }
    }

    /// Whether the heartbeat timeout of a node has passed, and waits to be written.
    pub(super) fn has_timeout_of(&self, node: NodeId) -> bool {
        self.timed_out_nodes().any(|it| it == node)
    }

    /// The nodes whose heartbeat timeouts have passed, and wait to be written.
    pub(super) fn timed_out_nodes(&self) -> impl Iterator<Item = NodeId> {
        self.waiting.iter().filter_map(|writer| match writer {
            Writer::Component(Event::NodeSilent { node }) => Some(*node),
            _ => None,
        })
    }

    /// Marks the entry of the next transaction as already logged.
    pub(super) fn mark_next_logged(&mut self) {
        self.is_next_logged = true;
    }

    /// Drops all waiting writers, and remembers the first if it marks a node down.
    pub(super) fn strand(&mut self, leader: Option<MemberId>) {
        let stranded = match self.next_writer() {
            Some(&Writer::Component(Event::NodeSilent { node })) => {
                leader.map(|leader| StrandedEntry { leader, node })
            }
            _ => None,
        };
        self.clear();
        self.stranded = stranded;
    }

    /// The node that is down as soon as this member leads: its old entry commits with its first new
    /// one.
    pub(super) fn take_stranded(&mut self, leader: MemberId) -> Option<NodeId> {
        let entry = self.stranded.take()?;
        (entry.leader == leader).then_some(entry.node)
    }

    /// Forgets the entry that only this member has. A forced cluster starts from the committed
    /// entries.
    pub(super) fn discard_stranded(&mut self, member: MemberId) {
        self.stranded.take_if(|entry| entry.leader == member);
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

    /// Whether the leader reaches a majority without delay.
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
            self.write_lock.waiting.push_back(Writer::Command(number));
            return self.next_turn();
        }

        // A stale leader cannot commit it, but its entry may stay in the log.
        let seat = self.kernel.raft.seat_of(leader);
        let is_first_write = seat.is_some_and(|seat| {
            let mut uncommitted = seat.member.log.payloads_from(seat.member.commit + 1);
            !uncommitted.any(|(_, payload)| matches!(payload, Payload::Write(_)))
        });
        if is_first_write {
            let (raft, mut around) = self.kernel.raft_mut();
            raft.propose(leader, Payload::Write(number), &mut around);
            self.handle_raft_news();
        }
    }

    /// Adds a log entry for a transaction of the leader.
    pub(super) fn log_transaction(&mut self) {
        let Some(leader) = self.acting else { return };
        if std::mem::take(&mut self.write_lock.is_next_logged) {
            return;
        }

        if !self.has_majority_at_hand() {
            self.write_lock.owed_round_trips += 1;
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
            self.write_lock.unseen_commits.push_back(commit);
        }
    }

    /// Called when all commits have been passed on.
    pub(super) fn end_turn(&mut self) {
        self.write_lock.is_next_logged = false;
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

        let writer = self.write_lock.next_writer();
        let command = match writer {
            Some(Writer::Command(number)) => Some(*number),
            _ => None,
        };
        let Some(leader) = self.acting else { return };
        // Without a majority, only entries whose fate is tracked are proposed. Other events may
        // turn out to write nothing.
        let is_tracked = matches!(
            writer,
            Some(Writer::Command(_) | Writer::Component(Event::NodeSilent { .. }))
        );
        let may_propose = is_tracked || self.kernel.raft.has_majority(leader);
        if self.write_lock.proposed.is_some() || !may_propose {
            return;
        }

        self.write_lock.entry_count += 1;
        let number = command.unwrap_or(COMPONENT_ENTRIES_START + self.write_lock.entry_count);
        let (raft, mut around) = self.kernel.raft_mut();
        let proposed = raft.propose(leader, Payload::Write(number), &mut around);
        self.write_lock.proposed = proposed.map(|_| number);
    }

    /// Lets everything that waited write: commits are immediate again.
    fn let_all_write(&mut self) {
        let waiting = std::mem::take(&mut self.write_lock.waiting);
        let unseen_commits = std::mem::take(&mut self.write_lock.unseen_commits);
        self.write_lock.clear();

        for commit in unseen_commits {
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

        if number < COMPONENT_ENTRIES_START {
            if is_turn {
                self.write_lock.waiting.pop_front();
            }
            self.written.push(number);
        } else if is_turn && self.write_lock.owed_round_trips > 0 {
            self.write_lock.owed_round_trips -= 1;
        } else if is_turn {
            self.take_turn();
        }
    }

    /// Lets components react until one of them has written.
    fn take_turn(&mut self) {
        self.write_lock.mark_next_logged();
        let version = self.kernel.store.version();
        while self.kernel.store.version() == version {
            if let Some(commit) = self.write_lock.unseen_commits.pop_front() {
                self.leader.react(&mut self.kernel, &commit);
                self.watch_roles(&commit.changes);
                continue;
            }

            match self.write_lock.waiting.pop_front() {
                Some(Writer::Component(event)) => self.dispatch_event(event),
                Some(command @ Writer::Command(_)) => {
                    // A command has a log entry of its own.
                    self.write_lock.waiting.push_front(command);
                    return;
                }
                None => return,
            }
        }
    }
}
