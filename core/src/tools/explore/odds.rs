//! Measures how often a counterexample breaks its requirement when ties and timing are random. See [`OddsQuestion`].

use crate::run::report::verdict::Odds;

/// After this many random runs, a violation that occurred in all of them counts as certain, unless the search saw it
/// depend on chance. The values are for a small and for a large cluster.
const CERTAIN_COUNTS: [usize; 2] = [30, 4];

/// How many random runs may be spent on the odds of each counterexample.
#[derive(Clone, Copy, Debug)]
pub(super) struct OddsQuestion {
    pub(super) run_count_max: usize,
    pub(super) is_large: bool,
}

/// Takes the number of a random run and the indexes of some counterexamples. Returns for each whether it breaks its
/// requirement.
type RandomRun<'r> = &'r mut dyn FnMut(usize, &[usize]) -> Vec<bool>;

impl OddsQuestion {
    /// Returns how often each counterexample breaks its requirement, or `None` if it is never seen to hold.
    /// `is_by_chance` says for each whether the search has already seen the requirement hold. All are repeated
    /// together, so that they can share the start of a run.
    pub(super) fn count(self, is_by_chance: &[bool], run: RandomRun<'_>) -> Vec<Option<Odds>> {
        let mut all = vec![Odds { broken: 0, runs: 0 }; is_by_chance.len()];
        let is_certain =
            |index: usize, odds: Odds| !is_by_chance[index] && odds.broken == odds.runs;
        let mut open: Vec<usize> = (0..all.len()).collect();
        for number in 0..self.run_count_max {
            if number == CERTAIN_COUNTS[usize::from(self.is_large)] {
                open.retain(|&it| !is_certain(it, all[it]));
            }
            if open.is_empty() {
                break;
            }
            for (&index, is_broken) in open.iter().zip(run(number, &open)) {
                all[index].runs += 1;
                all[index].broken += usize::from(is_broken);
            }
        }
        let all = all.into_iter().enumerate();
        all.map(|(index, odds)| (!is_certain(index, odds)).then_some(odds))
            .collect()
    }
}
