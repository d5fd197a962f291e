//! Raft: leader election and log replication between managers.
//!
//! Upstream: `manager/state/raft/raft.go` with its transport, and `go.etcd.io/raft/v3`: one tick
//! per second, one heartbeat per tick, election timeouts of 10 to 19 ticks, check-quorum on,
//! pre-vote off. [`Member`] is one member as a pure state machine, [`Group`] all members with their
//! clocks and connections.
//!
//! **Heartbeats are not events,** so an idle group costs nothing. Each process ticks at a random
//! phase, so the time of the last heartbeat can always be computed. While a member receives
//! heartbeats, it has no election timer. When it loses its leader, the timer is set to the time
//! that is left since the last heartbeat; likewise the leader's quorum check. The first heartbeat
//! after a connection is restored is a real message.
//!
//! **Log entries have no contents.** An entry is a store transaction, and there is only one store,
//! which holds the committed state; the log keeps only the entry's term. A connected member with a
//! complete log is *in sync*: it receives new entries immediately, and if a majority is in sync, a
//! write commits immediately. The real round trip, a fraction of a millisecond in one data centre,
//! is neglected. Everything else takes time: elections, catching up, membership changes, and
//! entries sent over slow links. If a commit depends on those, or there is no quorum, writers wait
//! (see [`crate::swarm`]). A partitioned manager reads from a snapshot of the store taken when it
//! lost contact; snapshots share their objects with the store.
//!
//! Not modelled: a store lock that is held for too long (`wedged`), message chunks, data-key
//! rotation, and the pause in proposals during a leadership transfer that hangs.

mod elections;
mod group;
mod log;
mod member;
mod message;
mod surroundings;
mod ticks;
mod view;

pub(crate) use elections::{Elections, HEARTBEAT_WITHIN_NS};
pub use group::{Group, ProcessState};
pub(crate) use group::{RaftEvent, RaftNews, Seat};
pub use log::Payload;
pub use member::{Member, Role};
pub(crate) use message::RaftMessage;
pub use surroundings::Surroundings;
pub use ticks::TICK_NS;
pub(crate) use view::Reachability;

use std::fmt;

/// An index in the log.
pub type Index = u64;
/// An election term.
pub type Term = u64;

/// The ID of a member. A node that becomes a manager again gets a new one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct MemberId(pub u32);

impl fmt::Display for MemberId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "m{}", self.0)
    }
}

/// The minimum election timeout, and the interval of a leader's quorum check, in ticks
/// (`ElectionTick`).
pub(crate) const ELECTION_TICKS: u64 = 10;
/// A member without a leader for more ticks than this refuses requests at once
/// (`lostQuorumTimeout`).
pub(crate) const LOST_QUORUM_TICKS: u64 = 10;

/// When members take snapshots, from the settings of the swarm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Snapshots {
    /// The number of entries between snapshots; 0 for none (`SnapshotInterval`).
    pub interval: u64,
    /// The number of older entries that stay in the log (`LogEntriesForSlowFollowers`).
    pub kept_count: u64,
}
