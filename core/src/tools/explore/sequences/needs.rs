//! Estimates how many draws the runs of a search need, from the runs of the same operation that were played.

use super::tree::{SequenceTree, TreeRun};
use crate::base::collections::FlatMap;

/// What the played runs of one operation have needed.
#[derive(Clone, Copy, Debug, Default)]
struct OperationNeed {
    /// The number of runs that have finished or were probed, and the sum of their low estimates. Other runs have too few
    /// draws to show how many they need.
    known_count: usize,
    low_sum: usize,
    high_max: usize,
}

/// Any run may get this part of the draws of the run that has the most, since its estimate may be too low.
const LEAST_PART: usize = 4;

/// A proof is not attempted if the set-up needs more than this part of its draws. They are slow, and use one thread.
const SETUP_PART: usize = 20;

/// The needs of the played runs.
pub(super) struct RunNeeds {
    /// The key is the number of failures before the run, and its operation. The entry without an operation sums up all.
    operations: FlatMap<(usize, Option<usize>), OperationNeed>,
    /// The most draws that have been granted to a run that is left to the batch.
    granted_max: usize,
}

impl RunNeeds {
    pub(super) fn of(tree: &SequenceTree) -> Self {
        let mut all = FlatMap::<_, OperationNeed>::new();
        for run in &tree.runs {
            let (Some(state), Some(need)) = (tree.state_of(run), run.progress.need()) else {
                continue;
            };
            for operation in [run.operation, None] {
                let own = all.entry((state.fault_count, operation)).or_default();
                if run.progress.is_done || run.state == Some(0) {
                    own.known_count += 1;
                    own.low_sum = own.low_sum.saturating_add(need.low);
                }
                own.high_max = own.high_max.max(need.high);
            }
        }
        let deferred = tree.runs.iter().filter(|it| !it.is_played());
        Self {
            operations: all,
            granted_max: deferred.map(|it| it.limits.most).max().unwrap_or(0),
        }
    }

    fn get(&self, fault_count: usize, operation: Option<usize>) -> Option<&OperationNeed> {
        // A run after more failures has fewer choices, so the runs after fewer failures give an upper bound.
        let keys = (0..=fault_count)
            .rev()
            .flat_map(|it| [(it, operation), (it, None)]);
        keys.into_iter().find_map(|it| self.operations.get(&it))
    }

    /// Returns the number of draws that is probably enough for a run.
    pub(super) fn enough_for(&self, tree: &SequenceTree, run: &TreeRun) -> usize {
        let others = || {
            let need = self.get(tree.state_of(run)?.fault_count, run.operation)?;
            Some(need.high_max)
        };
        let own = run.progress.need().map(|it| it.high);
        let need = own.or_else(others).unwrap_or(usize::MAX);
        need.max(self.granted_max / LEAST_PART)
    }

    /// Whether `most` draws may be enough to try every choice in the levels up to `level_max`. States that the search has
    /// yet to find are not counted, so the answer can turn to no.
    pub(super) fn allow_proof(&self, tree: &SequenceTree, level_max: usize, most: usize) -> bool {
        let mean = |fault_count, operation| {
            let need = self.get(fault_count, operation)?;
            Some(need.low_sum.div_ceil(need.known_count.max(1)).max(1))
        };
        let runs = tree.runs.iter();
        let runs = runs.filter(|it| it.level() <= level_max && tree.is_needed(it));
        let runs = runs.map(|run| {
            let own = run.progress.need().map(|it| it.low);
            match tree.state_of(run) {
                Some(state) if !run.progress.is_done => {
                    own.max(mean(state.fault_count, run.operation))
                }
                Some(_) => own,
                None => own.filter(|&it| it <= most / SETUP_PART),
            }
        });
        let states = tree.waiting[..=level_max].iter().flatten();
        let states = states
            .map(|&it| &tree.states[it])
            .filter(|it| !it.is_repeat);
        let unlisted = states.flat_map(|state| {
            let operations = state.distinct_operations();
            operations.map(|it| mean(state.fault_count, Some(it)))
        });
        let mut needs = runs.chain(unlisted);
        needs
            .try_fold(most, |left, need| left.checked_sub(need?))
            .is_some()
    }
}
