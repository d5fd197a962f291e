//! Messages between Raft members (`go.etcd.io/raft/v3` `raftpb`).

use super::log::Entry;
use super::{Index, MemberId, Term};

/// A message with its sender and receiver.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Envelope {
    /// The sender.
    pub from: MemberId,
    /// The receiver.
    pub to: MemberId,
    /// The sender's term.
    pub term: Term,
    /// The message.
    pub message: RaftMessage,
}

/// A message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RaftMessage {
    /// A candidate asks for a vote.
    VoteRequest {
        /// The last entry of its log.
        last_index: Index,
        /// The term of that entry.
        last_term: Term,
        /// Whether the leader asked it to campaign.
        is_transfer: bool,
    },
    /// The answer to a vote request.
    Vote {
        /// Whether the vote is granted.
        is_granted: bool,
    },
    /// New log entries.
    Append {
        /// The entry before them.
        prev_index: Index,
        /// The term of the entry at `prev_index`.
        prev_term: Term,
        /// The entries.
        entries: Vec<Entry>,
        /// The last entry that the leader knows to be committed.
        commit: Index,
    },
    /// The sender's log matches the leader's up to an index.
    Appended {
        /// The index.
        index: Index,
    },
    /// The sender's log does not contain the entry before the new ones. Also the answer to a stale
    /// leader.
    Rejected {
        /// That entry; 0 for a stale leader.
        index: Index,
        /// The last entry where the logs may still match.
        hint: Index,
    },
    /// A heartbeat of the leader.
    Heartbeat {
        /// The last committed entry that the receiver is known to have.
        commit: Index,
    },
    /// The answer to a heartbeat.
    HeartbeatAnswer,
    /// A snapshot, for a follower that needs compacted entries.
    Snapshot {
        /// The last entry that it covers.
        index: Index,
        /// The term of the entry at `index`.
        term: Term,
        /// The members.
        voters: Vec<MemberId>,
    },
    /// Transfers leadership: the receiver campaigns immediately.
    TimeoutNow,
}

impl RaftMessage {
    /// Whether the receiver takes the sender of this message for its leader.
    pub(super) const fn asserts_leadership(&self) -> bool {
        matches!(
            self,
            Self::Append { .. } | Self::Heartbeat { .. } | Self::Snapshot { .. }
        )
    }

    /// Whether this is the answer of a follower to a leader.
    pub(super) const fn answers_leader(&self) -> bool {
        matches!(
            self,
            Self::Appended { .. } | Self::HeartbeatAnswer | Self::Rejected { .. }
        )
    }
}
