//! What the future of a stage at rest depends on.

use super::Stage;
use crate::state::facts::{HasStateFacts, StateFacts};

impl HasStateFacts for Stage {
    /// Adds what tells this idle stage from others, so that a search can skip equal states.
    fn add_facts(&self, facts: &mut StateFacts<'_>) {
        // No `..`: a new field has to be added to the facts, or left out here with a reason.
        let Self {
            swarm,
            expectations,
            initial_placements,
            scripts,
            pending_calls,
            lost_calls,
            abandoned,
            unattended,
            // A process that waits does so for the network or for a file, and the search asks about
            // files.
            supervisor: _,
            // At rest, all steps are done. The store shows which machines have joined.
            steps: _,
            later_steps: _,
            later_positions: _,
            step: _,
            struck: _,
            machines: _,
            // Only commands change these files, and the operations of a search have none that do.
            directories: _,
            // These belong to scripts.
            execs: _,
            terminals: _,
            watchers: _,
            // These fields only record the past.
            container_shell: _,
            files_at_named_nodes: _,
            answers: _,
            process_count: _,
            lines: _,
            step_log: _,
            account: _,
            // The rule never changes.
            serving_rule: _,
        } = self;

        // A stage with any of this unfinished work counts as equal to no other.
        facts.require(!expectations.has_tolerated_violation() && scripts.is_empty());
        facts.require(pending_calls.is_empty() && lost_calls.is_empty());
        facts.require(abandoned.is_empty() && unattended.is_empty());

        initial_placements.add_facts(facts);
        swarm.add_facts(facts);
    }
}
