//! Ranks the runs of a [`SequenceTree`] for the [`RunScheduler`].
//!
//! The states of a level are admitted in the order of their [turns](super::tree::StateTurn), and
//! each later one gets fewer draws. A state that the default choices reach gets its first draws
//! several rounds early, so that a search covers every sequence long before it has tried every
//! choice.

use super::SequenceSearch;
use super::space::SearchSpace;
use super::tree::SequenceTree;
use crate::base::collections::StableSort as _;
use crate::tools::explore::scheduler::draws::REPEAT_COUNT;
use crate::tools::explore::scheduler::listing::listed_count_max;
use crate::tools::explore::scheduler::rounds::{
    DrawBudget, FINISH_FACTOR, Lane, LaneOutlook, LaneSource, RANK_STEP, rank_of,
};

/// A tree as the source of lanes. Each lane has the index of its run.
pub(crate) struct TreeLanes<'t> {
    pub(crate) space: &'t SearchSpace,
    pub(crate) tree: &'t mut SequenceTree,
}

impl SearchSpace {
    /// Returns the limits of the search, before the random runs get their part.
    pub(crate) fn draw_budget(&self) -> DrawBudget {
        let SequenceSearch { run_count_max, .. } = self.search;
        let listed = usize::try_from(listed_count_max(self.search.budget)).unwrap_or(usize::MAX);
        let count_max = run_count_max.min(listed).max(1);
        let by_default = (run_count_max / FINISH_FACTOR).max(10 * REPEAT_COUNT)
            << (u32::from(self.search.fault_count_max > 0) * RANK_STEP);
        DrawBudget {
            count_max,
            sample_count: (self.search.sample_count_max.unwrap_or(by_default)).clamp(1, count_max),
            played_count: 10 * self.repeat_count,
        }
    }
}

impl TreeLanes<'_> {
    /// Returns the length of the sequences that break every requirement, once the search may stop
    /// for that. With failures it goes on for a few rounds, because its very first counterexample
    /// often has a more exotic operation than is needed.
    fn early_stop_length(&self, round: u32) -> Option<usize> {
        let is_hasty = self.space.search.fault_count_max > 0 && round < 3 * RANK_STEP;
        let length = self.tree.breaking_length(self.space);
        length.filter(|&it| self.space.ends_early() && (it == 0 || !is_hasty))
    }
}

impl LaneSource for TreeLanes<'_> {
    fn admit(&mut self, round: u32, level: usize) -> Vec<Lane> {
        let Self { space, tree } = self;
        if (round, level) == (0, 0) {
            return vec![Lane::new(0, 0, 0, true); tree.runs.len()];
        }
        // The set-up gets more draws than the search has room for states, so that the rare
        // placements can go first. On a large cluster, its draws are too slow for that.
        let least_rank = RANK_STEP * u32::from(space.repeat_count == REPEAT_COUNT);
        let (mut waiting, mut lanes) = (std::mem::take(&mut tree.waiting[level]), Vec::new());
        for is_first in [true, false] {
            let first_round = |index| {
                (least_rank + rank_of(index)).saturating_sub(u32::from(is_first) * 3 * RANK_STEP)
            };
            let own = waiting.extract_if(.., |it| {
                let state = &tree.states[*it];
                state.is_first == is_first && (is_first || !state.is_repeat)
            });
            let mut own: Vec<usize> = own.collect();
            let before = tree.admitted_counts[level][usize::from(is_first)];
            let count = (before..before + own.len()).take_while(|&it| first_round(it) <= round);
            let count = count.count();
            if is_first && count == own.len() {
                // Keep the order of the operations if all fit, so that the simplest of equal
                // sequences stands for the others.
                own.order_by_key(|&it| tree.states[it].turn.is_unrelated);
            } else if count > 0 {
                own.order_by_key(|&it| tree.states[it].turn);
            }
            waiting.extend(own.split_off(count));
            tree.admitted_counts[level][usize::from(is_first)] += count;
            for (index, state) in (before..).zip(own) {
                let runs = tree.expand(space, state);
                lanes.extend(tree.runs[runs].iter().map(|run| {
                    let delay = u32::from(run.is_unrelated) * 2 * RANK_STEP;
                    let rank = least_rank + rank_of(index) + delay;
                    Lane::new(level, rank, if is_first { round } else { rank }, is_first)
                }));
            }
        }
        tree.waiting[level] = waiting;
        lanes
    }

    fn outlook(&self, round: u32) -> LaneOutlook {
        let (tree, early_stop_length) = (&self.tree, self.early_stop_length(round));
        // Once every requirement is broken, longer sequences add nothing. Shorter ones may still
        // give a shorter counterexample.
        let longest = tree
            .breaking_length(self.space)
            .unwrap_or(self.space.search.depth);
        let level_count = early_stop_length.unwrap_or(longest + 1);
        let waiting = tree.waiting[..level_count].iter().flatten();
        let waiting = waiting.map(|&it| &tree.states[it]);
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
