//! Ranks the runs of a [`SequenceTree`] for the [`RunScheduler`].
//!
//! The states of a level are admitted in the order of their [turns](super::tree::StateTurn), and
//! each later one gets fewer draws. A state that the default choices reach gets its first draws
//! several rounds early, so that a search covers every sequence long before it has tried every
//! choice.

use super::space::SearchSpace;
use super::tree::{SequenceTree, TreeState};
use crate::base::collections::StableSort as _;
use crate::tools::check::rounds::draws::REPEAT_COUNT;
use crate::tools::check::rounds::listing::listed_count_max;
use crate::tools::check::rounds::run_scheduler::{
    DrawBudget, FINISH_FACTOR, Lane, LaneOutlook, LaneSource, RANK_STEP, rank_of,
};

/// The least number of runs that a sample has by default.
const SAMPLE_COUNT_MIN: usize = 10 * REPEAT_COUNT;
/// By default, a sample with failures has this many times the runs.
const FAULT_SAMPLE_FACTOR: usize = 1 << RANK_STEP;
/// [`DrawBudget::undeferred_count`] for each repetition that measures odds.
const PLAYED_PER_REPEAT: usize = 10;
/// A state that the default choices reach is admitted this many rounds before its rank.
const FIRST_STATE_LEAD: u32 = 3 * RANK_STEP;
/// The rank of a run with no visible bearing on a requirement is greater by this.
const UNRELATED_DELAY: u32 = 2 * RANK_STEP;
/// A search with failures does not stop at a counterexample before this round.
const FAULT_ROUND_MIN: u32 = 3 * RANK_STEP;

/// A tree as the source of lanes. Each lane has the index of its run.
pub(crate) struct TreeLanes<'t> {
    pub(crate) space: &'t SearchSpace,
    pub(crate) tree: &'t mut SequenceTree,
}

impl SearchSpace {
    /// Returns the limits of the search, before the random runs get their part.
    pub(crate) fn draw_budget(&self) -> DrawBudget {
        let run_count_max = self.search.run_count_max;
        let listed = usize::try_from(listed_count_max(self.search.budget)).unwrap_or(usize::MAX);
        let count_max = run_count_max.min(listed).max(1);

        let mut by_default = (run_count_max / FINISH_FACTOR).max(SAMPLE_COUNT_MIN);
        if self.search.fault_count_max > 0 {
            by_default *= FAULT_SAMPLE_FACTOR;
        }
        let sample_count = self.search.sample_count_max.unwrap_or(by_default);

        DrawBudget {
            count_max,
            sample_count: sample_count.clamp(1, count_max),
            undeferred_count: PLAYED_PER_REPEAT * self.repeat_count,
        }
    }
}

impl TreeLanes<'_> {
    /// Returns the length of the sequences that break every requirement, once the search may stop
    /// for that. With failures it goes on for a few rounds, because its very first counterexample
    /// often has a more exotic operation than is needed.
    fn early_stop_length(&self, round: u32) -> Option<usize> {
        if !self.space.ends_early() {
            return None;
        }
        let length = self.tree.breaking_length(self.space)?;
        let is_too_soon = self.space.search.fault_count_max > 0 && round < FAULT_ROUND_MIN;
        (length == 0 || !is_too_soon).then_some(length)
    }

    /// Returns the rank of the state that is admitted after `position` others of its sort.
    const fn state_rank(&self, position: usize) -> u32 {
        // The set-up gets more draws than the search has room for states, so that the rare
        // placements can go first. On a large cluster, its draws are too slow for that.
        let least_rank = if self.space.repeat_count == REPEAT_COUNT {
            RANK_STEP
        } else {
            0
        };
        least_rank + rank_of(position)
    }

    /// Removes the waiting states of a level that `is_wanted` accepts, and returns their indexes.
    fn take_waiting(&mut self, level: usize, is_wanted: fn(&TreeState) -> bool) -> Vec<usize> {
        let states = &self.tree.states;
        self.tree.waiting[level]
            .extract_if(.., |state| is_wanted(&states[*state]))
            .collect()
    }

    /// Returns how many of the waiting states would get a rank of at most `rank_max`.
    fn due_count(&self, admitted_count: usize, waiting_count: usize, rank_max: u32) -> usize {
        (admitted_count..admitted_count + waiting_count)
            .take_while(|&position| self.state_rank(position) <= rank_max)
            .count()
    }

    /// Lists the runs from a state that is admitted at `position`, and returns the rank of each.
    fn expand(&mut self, state: usize, position: usize) -> impl Iterator<Item = u32> {
        let rank = self.state_rank(position);
        let runs = self.tree.expand(self.space, state);
        self.tree.runs[runs].iter().map(move |run| {
            if run.is_unrelated {
                rank + UNRELATED_DELAY
            } else {
                rank
            }
        })
    }

    /// Admits the due states that the default choices reach. Their runs get a draw in this round.
    fn admit_first_states(&mut self, round: u32, level: usize) -> Vec<Lane> {
        let mut states = self.take_waiting(level, |state| state.is_first);
        let admitted_count = self.tree.admitted_counts[level].first;
        let due_count = self.due_count(admitted_count, states.len(), round + FIRST_STATE_LEAD);

        if due_count == states.len() {
            // Keep the order of the operations if all fit, so that the simplest of equal sequences
            // stands for the others.
            states.order_by_key(|&state| self.tree.states[state].turn.is_unrelated);
        } else if due_count > 0 {
            states.order_by_key(|&state| self.tree.states[state].turn);
        }
        self.tree.waiting[level].extend(states.split_off(due_count));
        self.tree.admitted_counts[level].first += due_count;

        let mut lanes = Vec::new();
        for (position, state) in (admitted_count..).zip(states) {
            let ranks = self.expand(state, position);
            lanes.extend(ranks.map(|rank| Lane::new(level, rank, round).covering()));
        }
        lanes
    }

    /// Admits the other due states. Their runs get no draw before the round of their rank.
    fn admit_other_states(&mut self, round: u32, level: usize) -> Vec<Lane> {
        let mut states = self.take_waiting(level, |state| !state.is_first && !state.is_repeat);
        let admitted_count = self.tree.admitted_counts[level].other;
        let due_count = self.due_count(admitted_count, states.len(), round);

        if due_count > 0 {
            states.order_by_key(|&state| self.tree.states[state].turn);
        }
        self.tree.waiting[level].extend(states.split_off(due_count));
        self.tree.admitted_counts[level].other += due_count;

        let mut lanes = Vec::new();
        for (position, state) in (admitted_count..).zip(states) {
            let ranks = self.expand(state, position);
            lanes.extend(ranks.map(|rank| Lane::new(level, rank, rank)));
        }
        lanes
    }
}

impl LaneSource for TreeLanes<'_> {
    fn admit(&mut self, round: u32, level: usize) -> Vec<Lane> {
        // A new tree has only the runs of the set-up.
        if round == 0 && level == 0 {
            return vec![Lane::SETUP.covering(); self.tree.runs.len()];
        }

        let mut lanes = self.admit_first_states(round, level);
        lanes.extend(self.admit_other_states(round, level));
        lanes
    }

    fn outlook(&self, round: u32) -> LaneOutlook {
        let tree = &self.tree;
        let early_stop_length = self.early_stop_length(round);
        // Once every requirement is broken, longer sequences add nothing. Shorter ones may still
        // give a shorter counterexample.
        let longest = tree
            .breaking_length(self.space)
            .unwrap_or(self.space.search.depth);
        let level_count = early_stop_length.unwrap_or(longest + 1);

        let waiting = tree.waiting[..level_count]
            .iter()
            .flatten()
            .map(|&state| &tree.states[state]);
        let needed = waiting.clone().filter(|it| it.is_first || !it.is_repeat);
        LaneOutlook {
            level_count,
            is_decided: early_stop_length.is_some(),
            is_covered: !waiting.clone().any(|it| it.is_first),
            is_sample: tree.is_sample || !self.space.has_several_outcomes(),
            waiting_count: needed.map(|it| it.distinct_operations().count()).sum(),
        }
    }

    fn needs_draws(&self, lane: usize) -> bool {
        self.space.has_several_outcomes() && self.tree.is_needed(&self.tree.runs[lane])
    }
}
