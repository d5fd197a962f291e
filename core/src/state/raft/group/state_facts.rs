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
            told: _,
            member_count: _,
            // The next heartbeat ends it.
            fresh: _,
        } = self;
        facts
            .require(heirs.is_empty() && asked.is_none() && stopping.is_empty() && news.is_empty());
        facts.require(broken.is_empty());
        let has_jobs = facts.store.services().any(|it| it.spec.mode.is_job());
        for seat in seats.values() {
            let Seat {
                host,
                // At rest, all have the leader's term and log.
                member,
                process,
                is_locked,
                ticks,
                timeout_ticks,
                election,
                lead_count,
                // Only a command changes it.
                lock: _,
                // At rest, heartbeats renew all of these each second.
                counts_from: _,
                hears: _,
                leads_since: _,
                contacts: _,
                far: _,
                answered_at: _,
                check: _,
                beat: _,
                wrote_at: _,
                leaderless_since: _,
                is_announced: _,
            } = seat;
            let state = (
                member.role as u8,
                *process == ProcessState::Runs,
                is_locked,
                election.is_some(),
            );
            facts.of_node(
                *host,
                "seat",
                (state, timeout_ticks, has_jobs.then_some(lead_count)),
            );
            if facts.is_one_draw {
                facts.of_node(*host, "ticks", ticks.phase_ns());
            }
        }
    }
}
