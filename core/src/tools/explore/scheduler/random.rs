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

/// How soon a subject gets its random runs if they do not reach for all.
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
        let part = (run_count - first_count.min(run_count / 2)) / 2;
        Self {
            asked,
            wanted_count,
            reserved_count: asked.map_or(wanted_count.min(part), |_| 0),
        }
    }

    /// Returns the number of random runs for each subject, if the directed runs have left
    /// `left_count` runs. A greater total gives no subject fewer.
    pub(crate) fn shares(self, tiers: &[SubjectTier], left_count: usize) -> Vec<usize> {
        let by_default = self.wanted_count.min(self.reserved_count.max(left_count));
        let (mut counts, mut left) = (vec![0; tiers.len()], self.asked.unwrap_or(by_default));
        let order = [
            SubjectTier::Single,
            SubjectTier::Sequence,
            SubjectTier::Unrelated,
        ];
        let order = order.map(|it| (Some(it), RANDOM_RUN_COUNT));
        for (tier, most) in order.into_iter().chain([(None, usize::MAX)]) {
            let own = (0..tiers.len()).filter(|&it| tier.is_none_or(|tier| tier == tiers[it]));
            let own: Vec<usize> = own.collect();
            let given = left.min(own.len().saturating_mul(most));
            for (position, &index) in own.iter().enumerate() {
                counts[index] += given / own.len() + usize::from(position < given % own.len());
            }
            left -= given;
        }
        counts
    }
}

/// Returns the seed of each subject's random run with this number. The subjects share their seeds,
/// and so the work of the set-up. A seed has 32 bits, so that it is short in a kept file and exact
/// in JavaScript.
pub(crate) fn random_seed(seed: u64, number: usize) -> u64 {
    Stream::new(seed, &format!("random run {number}")).next_u64() >> 32
}

/// Returns an index below `count`.
pub(crate) fn pick(lots: &mut Stream, count: usize) -> usize {
    usize::try_from(lots.below(count as u64)).expect("an index below the length")
}
