//! The state of the Raft group, as shown to users.

use std::fmt::Write as _;

use super::group::{Group, Seat};
use super::{Index, LOST_QUORUM_TICKS, MemberId, ProcessState, Role, Term};
use crate::base::ids::NodeId;
use crate::base::text_layout::{left_aligned, width_of};
use crate::base::time::{SECOND, SimTime};

/// Timeout after which an unanswered message counts as failed (`SendTimeout`).
const SEND_TIMEOUT_NS: u64 = 2 * SECOND;

/// The header of the table of members.
const COLUMNS: [&str; 9] = [
    "MANAGER",
    "ROLE",
    "TERM",
    "LOG",
    "COMMITTED",
    "SNAPSHOT",
    "VOTE",
    "LEADER",
    "REACHES",
];

/// Whether one manager can reach another, as far as it knows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reachability {
    /// The last message to the member was answered.
    Reachable,
    /// The last message to the member was not answered.
    Unreachable,
}

/// The state of one member.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Standing {
    /// The node it runs on.
    pub host: NodeId,
    /// The member's role or process state.
    pub role: String,
    /// The member's current term.
    pub term: Term,
    /// The index of the last entry in its log.
    pub last_index: Index,
    /// The last entry that it knows to be committed.
    pub commit: Index,
    /// The last entry in its latest snapshot.
    pub snapshot: Index,
    /// The node it voted for in this term.
    pub vote: Option<NodeId>,
    /// The leader it knows.
    pub leader: Option<NodeId>,
    /// The other members that it believes it can reach.
    pub reaches: Vec<NodeId>,
}

impl Group {
    /// Whether a member believes it can reach another one. It notices a failure at its next
    /// message, after a timeout.
    pub fn reachability(&self, of: MemberId, as_seen_by: MemberId, now: SimTime) -> Reachability {
        // A later member on the same machine answers for the earlier one.
        if let Some(&(heir, answers_from)) = self.heirs.get(&of)
            && answers_from <= now
            && self.seats.contains_key(&heir)
        {
            return self.reachability(heir, as_seen_by, now);
        }

        let Some(connection) = self.broken.get(&(as_seen_by, of)) else {
            return Reachability::Reachable;
        };
        let noticed_at = match self.seat_of(as_seen_by) {
            Some(seat) => seat.ticks.nth_after(connection.since, 1) + SEND_TIMEOUT_NS,
            None => connection.since,
        };
        if now < noticed_at {
            Reachability::Reachable
        } else {
            Reachability::Unreachable
        }
    }

    /// Whether a member believes that it can reach another one.
    fn reaches(&self, from: MemberId, to: MemberId, now: SimTime) -> bool {
        self.reachability(to, from, now) == Reachability::Reachable
    }

    /// Whether a node leads and is reachable, as seen by the queried manager. None if the node is
    /// not a member.
    pub fn standing(&self, host: NodeId, now: SimTime) -> Option<(bool, Reachability)> {
        let viewer = self.asked.or_else(|| self.leader())?;
        let seat = self.seat_of(viewer)?;
        let id = self.member_on(host)?;
        if !seat.member.voters.contains(&id) {
            return None;
        }

        let reachability = if id == viewer {
            Reachability::Reachable
        } else {
            self.reachability(id, viewer, now)
        };
        Some((seat.member.leader == Some(id), reachability))
    }

    /// The node of the member that the manager on a node takes for the leader.
    pub(crate) fn leader_known_at(&self, host: NodeId) -> Option<NodeId> {
        let leader = self.seat_of(self.member_on(host)?)?.member.leader?;
        Some(self.seat_of(leader)?.host)
    }

    /// Returns the term in which the leader was elected.
    pub(crate) fn leader_term(&self) -> Option<u64> {
        Some(self.seat_of(self.leader()?)?.member.term)
    }

    /// The numbers of reachable and unreachable members that the manager on a node gets from its
    /// leader. None if no leader answers (moby `daemon/cluster/cluster.go` managerStats).
    pub(crate) fn member_counts(&self, host: NodeId, now: SimTime) -> Option<(u64, u64)> {
        let asker = self.member_on(host)?;
        let leader = self.seat_of(asker)?.member.leader?;
        let member = &self.seat_of(leader)?.member;
        if member.role != Role::Leader || !self.connects(asker, leader) {
            return None;
        }

        let is_reachable = |id: &&MemberId| self.reaches(leader, **id, now);
        let reachable = member.voters.iter().filter(is_reachable).count() as u64;
        let unreachable = member.voters.len() as u64 - reachable;
        Some((reachable, unreachable))
    }

    /// Whether a member has been without a leader for so long that it refuses requests at once.
    pub(crate) fn has_lost_quorum(&self, id: MemberId, now: SimTime) -> bool {
        self.seat_of(id).is_none() || self.quorum_lost_at(id).is_some_and(|at| at <= now)
    }

    /// From when on a member without a leader refuses requests at once.
    pub(crate) fn quorum_lost_at(&self, id: MemberId) -> Option<SimTime> {
        let seat = self.seat_of(id)?;
        let since = seat.leaderless_since?;
        Some(seat.ticks.nth_after(since, LOST_QUORUM_TICKS + 1))
    }

    /// Whether a member can be removed without losing the quorum (`CanRemoveMember`).
    pub fn can_remove(&self, id: MemberId, now: SimTime) -> bool {
        let Some(leader) = self.leader() else {
            return false;
        };
        let Some(seat) = self.seat_of(leader) else {
            return false;
        };

        let remaining = || seat.member.voters.iter().filter(|&&other| other != id);
        let reachable =
            remaining().filter(|&&other| other == leader || self.reaches(leader, other, now));
        reachable.count() > remaining().count() / 2
    }

    /// The state of all members.
    pub fn standings(&self, now: SimTime) -> impl Iterator<Item = Standing> + '_ {
        self.seats().map(move |(id, seat)| {
            let member = &seat.member;
            let host_of = |id: MemberId| self.seat_of(id).map(|seat| seat.host);
            let reached = member.voters.iter().filter(|&&other| {
                other != id
                    && seat.process == ProcessState::Runs
                    && self.seat_of(other).is_some()
                    && self.reaches(id, other, now)
            });

            Standing {
                host: seat.host,
                role: role_text(seat),
                term: member.term,
                last_index: member.log.last_index(),
                commit: member.commit,
                snapshot: member.snapshot,
                vote: member.vote.and_then(host_of),
                leader: member.leader.and_then(host_of),
                reaches: reached.filter_map(|&other| host_of(other)).collect(),
            }
        })
    }

    /// A table of all members.
    pub fn table(&self, hostname: impl Fn(NodeId) -> String, now: SimTime) -> String {
        let hostnames = |nodes: &[NodeId]| {
            if nodes.is_empty() {
                return "-".to_owned();
            }
            let names: Vec<String> = nodes.iter().map(|&node| hostname(node)).collect();
            names.join(" ")
        };

        let mut rows = vec![COLUMNS.map(str::to_owned)];
        for standing in self.standings(now) {
            rows.push([
                hostname(standing.host),
                standing.role,
                standing.term.to_string(),
                standing.last_index.to_string(),
                standing.commit.to_string(),
                standing.snapshot.to_string(),
                hostnames(standing.vote.as_slice()),
                hostnames(standing.leader.as_slice()),
                hostnames(&standing.reaches),
            ]);
        }
        align_columns(&rows)
    }
}

/// Describes the role of a member, or why it has none.
fn role_text(seat: &Seat) -> String {
    let member = &seat.member;
    match seat.process {
        ProcessState::Runs if member.role == Role::Candidate => {
            let granted = member.votes.values().filter(|granted| **granted).count();
            format!("candidate ({granted}/{})", member.voters.len())
        }
        ProcessState::Runs => member.role.as_str().to_owned(),
        ProcessState::Frozen(_) => format!("{} (hangs)", member.role.as_str()),
        ProcessState::Gone if seat.is_locked() => "locked".to_owned(),
        ProcessState::Gone => "down".to_owned(),
    }
}

fn align_columns(rows: &[[String; COLUMNS.len()]]) -> String {
    let width = |column: usize| rows.iter().map(|row| width_of(&row[column])).max();
    let widths: Vec<usize> = (0..COLUMNS.len())
        .map(|column| width(column).unwrap_or(0))
        .collect();

    let mut text = String::new();
    for row in rows {
        let mut line = String::new();
        for (cell, width) in row.iter().zip(&widths) {
            let _ = write!(line, "{}  ", left_aligned(cell, *width));
        }
        let _ = writeln!(text, "{}", line.trim_end());
    }
    text
}
