//! Finds out which repairs a page needs, and at which block, by playing it again with some of them.

use super::play::{LineFileLoader, PagePlayer, RepairPolicy};
use super::{BlockFailure, BlockRun, MarkdownPage, PageRepair, PageRepairKind};
use crate::base::collections::{BTreeMap, BTreeSet};
use crate::run::console::Console;

/// The maximum number of times that a page is played to find the block before which machines have
/// to join.
const TRIAL_COUNT_MAX: usize = 6;

fn is_join(repair: &PageRepair) -> bool {
    repair.kind == PageRepairKind::Join
}

/// Ranks the result of a block. A lower one is closer to what the page says.
fn rank(run: &BlockRun) -> (bool, usize, usize) {
    let others = run.repairs.iter().filter(|it| !is_join(it)).count();
    (
        run.failure.is_some(),
        run.warnings.len(),
        others + run.chosen.len(),
    )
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
        bring: LineFileLoader<'_>,
        runs: &mut [BlockRun],
    ) {
        let is_wrong = |it: &BlockRun| it.failure.is_some() || !it.warnings.is_empty();
        let is_offered = runs
            .iter()
            .any(|it| !it.repairs.is_empty() || !it.chosen.is_empty());
        let is_over_budget = runs
            .iter()
            .any(|it| matches!(it.failure, Some(BlockFailure::OverBudget(_))));
        for run in runs.iter_mut() {
            (run.chosen, run.repairs) = Default::default();
        }
        if !is_offered || is_over_budget || !runs.iter().any(is_wrong) {
            return;
        }
        let mut play = |joins_from| {
            let policy = RepairPolicy::Taken { joins_from };
            PagePlayer::new(&mut start.clone(), bring, policy).play(self)
        };
        let has_joins = |it: &BlockRun| it.repairs.iter().any(is_join);
        let alone = play(usize::MAX);
        let offers: Vec<usize> = (0..alone.len())
            .filter(|&it| has_joins(&alone[it]))
            .collect();
        let joined = (!offers.is_empty()).then(|| play(0));
        let mut trials: BTreeMap<usize, Vec<BlockRun>> = BTreeMap::new();
        let mut suggested = BTreeSet::new();
        for index in 0..runs.len() {
            let with_joins = joined
                .as_ref()
                .filter(|it| rank(&it[index]) < rank(&alone[index]));
            let best = &with_joins.unwrap_or(&alone)[index];
            let (fails, warning_count, _) = rank(best);
            let before = (runs[index].failure.is_some(), runs[index].warnings.len());
            // The suggestion names `--repair`, which takes all joins.
            let fails_with_all = joined
                .as_ref()
                .is_some_and(|it| it[index].failure.is_some());
            if fails || fails_with_all || (fails, warning_count) >= before {
                continue;
            }
            let own = best.repairs.iter().filter(|it| !is_join(it));
            runs[index].repairs.extend(own.cloned());
            runs[index].chosen.clone_from(&best.chosen);
            let Some(joined) = with_joins else {
                continue;
            };
            let latest = offers
                .iter()
                .rev()
                .filter(|&&it| it <= index)
                .find(|&&from| {
                    if trials.len() < TRIAL_COUNT_MAX {
                        trials.entry(from).or_insert_with(|| play(from));
                    }
                    trials
                        .get(&from)
                        .is_some_and(|it| rank(&it[index]) <= rank(best))
                });
            let trial = latest.and_then(|it| trials.get(it)).unwrap_or(joined);
            let at = (latest.copied().unwrap_or(0)..=index).rfind(|&it| has_joins(&trial[it]));
            if let Some(at) = at {
                // A join that is suggested for an earlier block cures this one too.
                let joins = trial[at]
                    .repairs
                    .iter()
                    .filter(|it| is_join(it) && suggested.insert(it.subject.clone()));
                let joins: Vec<PageRepair> = joins.cloned().collect();
                if !joins.is_empty() {
                    runs[at].repairs.splice(..0, joins);
                    runs[at].needed_by = Some(self.blocks[index].line);
                }
            }
        }
    }
}
