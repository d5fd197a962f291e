//! Decides how many random runs a search plays, and what each is about.
//!
//! A *random run* is an ordinary seeded run with the odds of a real swarm. It has no `Explorer`, so
//! it can show what the reductions of the directed runs leave out. Its *subject* is the set-up, a
//! failure or an operation.

use crate::base::rng::Stream;

/// The number of random runs that each subject gets by default. They all miss something that breaks
/// in a third of the runs three times in 10,000.
const RANDOM_RUN_COUNT: usize = 20;

/// The number of random runs of a search.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct RandomBudget {
    /// The number that the user has asked for, which comes on top of `--runs`.
    pub(crate) asked: Option<usize>,
    wanted_count: usize,
    /// The part of `--runs` that the directed runs leave alone.
    pub(crate) reserved_count: usize,
}

/// How soon a subject gets its random runs if there are too few for all.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SubjectTier {
    Single,
    Sequence,
    /// The subject has no visible bearing on a requirement.
    Unrelated,
}

impl RandomBudget {
    /// Divides `run_count` runs. The `first_count` directed runs that try everything once may take
    /// half of them, and the random runs get up to half of the rest.
    pub(crate) fn new(
        asked: Option<usize>,
        subject_count: usize,
        first_count: usize,
        run_count: usize,
    ) -> Self {
        let wanted_count = subject_count.saturating_mul(RANDOM_RUN_COUNT);
        let available_count = (run_count - first_count.min(run_count / 2)) / 2;
        let reserved_count = match asked {
            Some(_) => 0,
            None => wanted_count.min(available_count),
        };
        Self {
            asked,
            wanted_count,
            reserved_count,
        }
    }

    /// Returns the number of random runs for each subject, if the directed runs have left
    /// `left_count` runs. A greater total gives no subject fewer.
    pub(crate) fn shares(self, tiers: &[SubjectTier], left_count: usize) -> Vec<usize> {
        let by_default = self.wanted_count.min(self.reserved_count.max(left_count));
        let mut unshared_count = self.asked.unwrap_or(by_default);
        let mut counts = vec![0; tiers.len()];

        for tier in [
            SubjectTier::Single,
            SubjectTier::Sequence,
            SubjectTier::Unrelated,
        ] {
            let subjects: Vec<usize> = (0..tiers.len())
                .filter(|&subject| tiers[subject] == tier)
                .collect();
            let tier_count = unshared_count.min(subjects.len().saturating_mul(RANDOM_RUN_COUNT));
            for (position, &subject) in subjects.iter().enumerate() {
                counts[subject] += even_share(tier_count, subjects.len(), position);
            }
            unshared_count -= tier_count;
        }

        // Once every subject has its usual number, the tiers no longer matter.
        for (position, count) in counts.iter_mut().enumerate() {
            *count += even_share(unshared_count, tiers.len(), position);
        }
        counts
    }
}

/// Returns how many of `total` runs the subject at `position` gets. The first subjects share the
/// remainder.
pub(crate) const fn even_share(total: usize, subject_count: usize, position: usize) -> usize {
    let share = total / subject_count;
    if position < total % subject_count {
        share + 1
    } else {
        share
    }
}

/// Returns the seed of each subject's random run with this number. The subjects share their seeds,
/// and so the work of the set-up. A seed has 32 bits, so that it is short in a kept file and exact
/// in JavaScript.
pub(crate) fn random_seed(seed: u64, number: usize) -> u64 {
    Stream::new(seed, &format!("random run {number}")).next_u64() >> 32
}

/// Returns an index below `count`.
pub(crate) fn pick(rng: &mut Stream, count: usize) -> usize {
    usize::try_from(rng.below(count as u64)).expect("an index below the length")
}
