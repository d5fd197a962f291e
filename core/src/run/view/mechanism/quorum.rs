//! The managers: who leads, who campaigns, and whether enough of them can reach each other.

use serde::Serialize;

use crate::state::raft::{Group, ProcessState, Role, Seat};
use crate::swarm::Swarm;

/// The Raft group as it really is, whatever its members believe.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct QuorumSight {
    /// Whether the swarm can be changed.
    pub state: QuorumState,
    /// The number of managers that make a majority.
    pub needed: usize,
    /// The number of running managers that the leader can reach, including itself. Without a
    /// leader, the most that any manager can reach.
    pub in_touch: usize,
    /// The number of the node that leads a majority, if one does.
    pub leader: Option<u32>,
    /// The Raft term of the leader, or the highest term of any manager if there is no leader.
    pub term: u64,
    /// The managers that are members of the Raft group.
    pub voters: Vec<VoterSight>,
}

/// Whether a swarm has a quorum.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum QuorumState {
    /// A leader has a majority.
    Held,
    /// A majority of the managers can reach each other, but has no leader yet.
    Electing,
    /// No majority of the managers can reach each other.
    Lost,
}

/// A member of the Raft group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct VoterSight {
    /// The number of the manager's node.
    pub node: u32,
    /// The role that the manager believes it has.
    pub role: VoterRole,
    /// The latest term that the manager knows.
    pub term: u64,
    /// The number of the node that the manager has voted for in this term.
    pub vote: Option<u32>,
    /// The number of votes that the manager has received as a candidate, including its own.
    pub votes: usize,
    /// The manager's election timeout, which runs while it hears no leader.
    pub timeout: Option<ElectionTimeout>,
}

/// The Raft role of a manager.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum VoterRole {
    /// The manager leads, or believes so.
    Leader,
    /// The manager follows a leader, or waits for one.
    Follower,
    /// The manager asks for votes.
    Candidate,
    /// The manager's process is gone, locked or suspended.
    Absent,
}

/// The period for which a manager waits to hear from a leader before it starts an election.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct ElectionTimeout {
    /// The timeout's start, in nanoseconds.
    pub from_ns: u64,
    /// The timeout's end, in nanoseconds.
    pub until_ns: u64,
}

/// Returns the state of the managers' quorum, or `None` if there are no managers.
pub(super) fn sight(swarm: &Swarm) -> Option<QuorumSight> {
    let raft = &swarm.kernel.raft;
    if raft.is_empty() {
        return None;
    }

    let needed = raft.voters().count() / 2 + 1;
    // A seat is a Raft member together with its node and its process.
    let seats: Vec<&Seat> = raft.voters().filter_map(|id| raft.seat_of(id)).collect();
    let leader = effective_leader(raft);

    // Without a leader, count from the running manager that reaches the most.
    let in_touch = match leader {
        Some(leader) => reachable_count(swarm, leader, &seats),
        None => seats
            .iter()
            .filter(|seat| is_running(seat))
            .map(|seat| reachable_count(swarm, seat, &seats))
            .max()
            .unwrap_or(0),
    };
    let term = match leader {
        Some(leader) => leader.member.term,
        None => seats.iter().map(|seat| seat.member.term).max().unwrap_or(0),
    };

    Some(QuorumSight {
        state: match leader {
            Some(_) => QuorumState::Held,
            None if in_touch >= needed => QuorumState::Electing,
            None => QuorumState::Lost,
        },
        needed,
        in_touch,
        leader: leader.map(|seat| seat.host.0),
        term,
        voters: seats.iter().map(|seat| voter_sight(raft, seat)).collect(),
    })
}

/// Returns the leader, unless it has lost its majority or its process does not run.
fn effective_leader(raft: &Group) -> Option<&Seat> {
    let leader = raft.leader().filter(|&id| raft.has_majority(id))?;
    raft.seat_of(leader).filter(|seat| is_running(seat))
}

fn is_running(seat: &Seat) -> bool {
    seat.process == ProcessState::Runs
}

/// Counts the running managers that one of them can reach, including itself.
fn reachable_count(swarm: &Swarm, from: &Seat, seats: &[&Seat]) -> usize {
    let network = &swarm.kernel.network;
    seats
        .iter()
        .filter(|seat| is_running(seat))
        .filter(|seat| seat.host == from.host || network.connects(seat.host, from.host))
        .count()
}

fn voter_sight(raft: &Group, seat: &Seat) -> VoterSight {
    let member = &seat.member;
    VoterSight {
        node: seat.host.0,
        role: match member.role {
            _ if !is_running(seat) => VoterRole::Absent,
            Role::Leader => VoterRole::Leader,
            Role::Follower => VoterRole::Follower,
            Role::Candidate => VoterRole::Candidate,
        },
        term: member.term,
        vote: member.vote.and_then(|id| Some(raft.seat_of(id)?.host.0)),
        votes: member.votes.values().filter(|&&granted| granted).count(),
        timeout: seat
            .election_timeout()
            .map(|(from, until)| ElectionTimeout {
                from_ns: from.as_nanos(),
                until_ns: until.as_nanos(),
            }),
    }
}
