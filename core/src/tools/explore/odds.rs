//! Counts how often a counterexample of either search breaks its requirement when seeds make the choices.

use crate::run::report::verdict::Odds;

/// After so many runs, an effect that all of them have had counts as certain: on a small cluster, and on a large one.
const CERTAIN_COUNTS: [usize; 2] = [30, 4];

/// The runs of one counterexample so far.
#[derive(Clone, Copy, Debug)]
pub(super) struct OddsTally {
    pub(super) seen: Odds,
    run_count_max: usize,
    /// None if a run is known in which the requirement holds.
    certain_count: Option<usize>,
}

impl OddsTally {
    /// `is_by_chance` says that the requirement is known to hold with some choices.
    pub(super) fn new(run_count_max: usize, is_large: bool, is_by_chance: bool) -> Self {
        Self {
            seen: Odds { broken: 0, runs: 0 },
            run_count_max,
            certain_count: (!is_by_chance).then_some(CERTAIN_COUNTS[usize::from(is_large)]),
        }
    }

    /// Whether it needs another run.
    pub(super) fn is_open(self) -> bool {
        let is_certain = self.is_unanimous() && self.certain_count == Some(self.seen.runs);
        !is_certain && self.seen.runs < self.run_count_max
    }

    pub(super) fn add(&mut self, is_broken: bool) {
        self.seen.runs += 1;
        self.seen.broken += usize::from(is_broken);
    }

    /// Whether every run has broken the requirement.
    pub(super) const fn is_unanimous(self) -> bool {
        self.seen.broken == self.seen.runs
    }
}
