//! What the future of a Raft group at rest depends on.

use super::{Group, ProcessState, Seat};
use crate::state::facts::{HasStateFacts, StateFacts};

impl HasStateFacts for Group {
    fn add_facts(&self, facts: &mut StateFacts<'_>) {
        let Self {
            seats,
            broken,
            heirs,
            asked,
            stopping,
            news,
            // Only a command removes a member.
            removed: _,
            informed_of_removal: _,
            member_count: _,
            // The next heartbeat proves these connections.
            unproven: _,
        } = self;

        facts.require(broken.is_empty() && heirs.is_empty());
        facts.require(asked.is_none() && stopping.is_empty() && news.is_empty());

        let has_jobs = facts.store.services().any(|it| it.spec.mode.is_job());
        for seat in seats.values() {
            add_seat_facts(seat, has_jobs, facts);
        }
    }
}

/// Adds the facts about a manager by which a search recognises a state that it has seen before.
fn add_seat_facts(seat: &Seat, has_jobs: bool, facts: &mut StateFacts<'_>) {
    let Seat {
        host,
        // At rest, all members have the leader's term and log.
        member,
        process,
        is_locked,
        ticks,
        timeout_ticks,
        election_timer,
        lead_count,
        // Only a command changes the key.
        lock: _,
        // At rest, heartbeats renew all of these each second.
        timeout_started_at: _,
        heard_leader: _,
        leads_since: _,
        contacts: _,
        slow_contacts: _,
        answered_at: _,
        quorum_timer: _,
        heartbeat_timer: _,
        wrote_at: _,
        leaderless_since: _,
        is_announced: _,
    } = seat;

    let state = (
        member.role as u8,
        *process == ProcessState::Runs,
        is_locked,
        election_timer.is_some(),
    );
    // A manager that leads a second time runs jobs twice. Nothing else depends on the count.
    let lead_count = has_jobs.then_some(lead_count);
    facts.add_for_node(*host, "seat", (state, timeout_ticks, lead_count));

    // A search only tells tick phases apart if they are drawn from the seed.
    if facts.depends_on_seed {
        facts.add_for_node(*host, "ticks", ticks.phase_ns());
    }
}
