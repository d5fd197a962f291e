//! Finds out which repairs a page needs, and at which block, by playing it again with some of them.

use super::play::{LineFileLoader, PagePlayer, RepairPolicy};
use super::{BlockFailure, BlockRun, MarkdownPage, PageRepair, PageRepairKind};
use crate::base::collections::{BTreeMap, BTreeSet};
use crate::run::console::Console;

/// The maximum number of times that a page is played to find the block before which machines have
/// to join.
const TRIAL_COUNT_MAX: usize = 6;
const FIRST_BLOCK: usize = 0;
/// A block index that no page reaches, so that no machine joins from it on.
const NO_BLOCK: usize = usize::MAX;

fn is_join(repair: &PageRepair) -> bool {
    repair.kind == PageRepairKind::Join
}

fn has_joins(run: &BlockRun) -> bool {
    run.repairs.iter().any(is_join)
}

/// The rank of a block's result. A lower one is closer to what the page says.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct BlockRank {
    fails: bool,
    warning_count: usize,
    /// The number of chosen values, and of repairs other than joins.
    intervention_count: usize,
}

fn rank(run: &BlockRun) -> BlockRank {
    let repair_count = run.repairs.iter().filter(|it| !is_join(it)).count();
    BlockRank {
        fails: run.failure.is_some(),
        warning_count: run.warnings.len(),
        intervention_count: repair_count + run.chosen.len(),
    }
}

/// Returns whether a repaired block passes, after it has failed or had more warnings.
fn is_cured(original: &BlockRun, repaired: &BlockRun) -> bool {
    repaired.failure.is_none()
        && (original.failure.is_some() || repaired.warnings.len() < original.warnings.len())
}

/// Returns whether a run has gone wrong within its budget, and has found something to try.
fn is_worth_repairing(runs: &[BlockRun]) -> bool {
    let is_wrong = |run: &BlockRun| run.failure.is_some() || !run.warnings.is_empty();
    let has_offer = |run: &BlockRun| !run.repairs.is_empty() || !run.chosen.is_empty();
    let is_over_budget = |run: &BlockRun| matches!(run.failure, Some(BlockFailure::OverBudget(_)));
    runs.iter().any(is_wrong) && runs.iter().any(has_offer) && !runs.iter().any(is_over_budget)
}

impl MarkdownPage {
    /// Replaces the `repairs` and the `chosen` values in `runs`, the result of [`Self::play`], by
    /// those that were seen to cure a failure or a warning. `start` is the console as it was before
    /// that run.
    ///
    /// A join goes to the last block at which it still helps, and `needed_by` names the block that
    /// it cures.
    pub fn suggest_repairs(
        &self,
        start: &Console,
        load_files: LineFileLoader<'_>,
        runs: &mut [BlockRun],
    ) {
        // What the first run has offered is untested, so it is dropped in any case.
        let may_help = is_worth_repairing(runs);
        for run in runs.iter_mut() {
            run.chosen.clear();
            run.repairs.clear();
        }
        if may_help {
            self.add_tested_repairs(start, load_files, runs);
        }
    }

    /// Plays the page with repairs, both with and without the missing joins, and adds to `runs`
    /// those that cure a block.
    fn add_tested_repairs(
        &self,
        start: &Console,
        load_files: LineFileLoader<'_>,
        runs: &mut [BlockRun],
    ) {
        // `joins_from` is the index of the first block at which missing joins are made up for.
        let mut play = |joins_from| {
            let policy = RepairPolicy::Taken { joins_from };
            PagePlayer::new(&mut start.clone(), load_files, policy).play(self)
        };
        let without_joins = play(NO_BLOCK);
        let has_missing_joins = without_joins.iter().any(has_joins);
        let with_joins = has_missing_joins.then(|| play(FIRST_BLOCK));
        let mut search = JoinSearch {
            play: &mut play,
            without_joins: &without_joins,
            with_joins: with_joins.as_deref().unwrap_or(&without_joins),
            trials: BTreeMap::new(),
            suggested_machines: BTreeSet::new(),
        };

        for index in 0..runs.len() {
            let Some(BlockCure {
                repaired,
                needs_joins,
            }) = search.cure_for(index, &runs[index])
            else {
                continue;
            };

            let other_repairs = repaired.repairs.iter().filter(|it| !is_join(it));
            runs[index].repairs.extend(other_repairs.cloned());
            runs[index].chosen.clone_from(&repaired.chosen);

            if needs_joins && let Some((join_index, joins)) = search.new_joins_for(index) {
                // The joins come before the other repairs of their block.
                runs[join_index].repairs.splice(..0, joins);
                runs[join_index].needed_by = Some(self.blocks[index].line);
            }
        }
    }
}

/// The run with repairs in which a block does best.
struct BlockCure<'s> {
    repaired: &'s BlockRun,
    needs_joins: bool,
}

/// Finds how late machines can join. All its runs take the repairs other than joins.
struct JoinSearch<'s> {
    /// Plays the page, and lets machines join from the block with the given index on.
    play: &'s mut dyn FnMut(usize) -> Vec<BlockRun>,
    without_joins: &'s [BlockRun],
    with_joins: &'s [BlockRun],
    /// The results of `play` so far, by its argument.
    trials: BTreeMap<usize, Vec<BlockRun>>,
    suggested_machines: BTreeSet<String>,
}

impl<'s> JoinSearch<'s> {
    /// Returns the better run of the block at `index`, if that cures its `original` one. Of two
    /// equal runs, the one without joins wins.
    fn cure_for(&self, index: usize, original: &BlockRun) -> Option<BlockCure<'s>> {
        let unjoined = &self.without_joins[index];
        let joined = &self.with_joins[index];
        // The suggestion names `--repair`, which takes all joins, so the block must pass with them.
        if joined.failure.is_some() {
            return None;
        }

        let needs_joins = rank(joined) < rank(unjoined);
        let repaired = if needs_joins { joined } else { unjoined };
        is_cured(original, repaired).then_some(BlockCure {
            repaired,
            needs_joins,
        })
    }

    /// Returns the index of the block at which machines have to join to cure the block at `index`,
    /// and their joins. Returns `None` if all of those have been suggested before.
    fn new_joins_for(&mut self, index: usize) -> Option<(usize, Vec<PageRepair>)> {
        let latest = self.latest_start_that_cures(index);
        let trial = match latest.and_then(|start| self.trials.get(&start)) {
            Some(trial) => trial.as_slice(),
            None => self.with_joins,
        };
        let join_index = (latest.unwrap_or(0)..=index).rfind(|&block| has_joins(&trial[block]))?;

        // A join that is suggested for an earlier block cures this one too.
        let mut joins = Vec::new();
        for repair in &trial[join_index].repairs {
            if is_join(repair) && self.suggested_machines.insert(repair.subject.clone()) {
                joins.push(repair.clone());
            }
        }
        (!joins.is_empty()).then_some((join_index, joins))
    }

    /// Returns the last block from which joins help the block at `index` as much as all joins do.
    fn latest_start_that_cures(&mut self, index: usize) -> Option<usize> {
        let best_rank = rank(&self.with_joins[index]);
        for start in (0..=index).rev() {
            if !has_joins(&self.without_joins[start]) {
                continue;
            }
            if self.trials.len() < TRIAL_COUNT_MAX {
                self.trials
                    .entry(start)
                    .or_insert_with(|| (self.play)(start));
            }
            if let Some(trial) = self.trials.get(&start)
                && rank(&trial[index]) <= best_rank
            {
                return Some(start);
            }
        }
        None
    }
}
