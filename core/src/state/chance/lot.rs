//! Draws one occurrence of a choice from the `seed` of its entry.
//!
//! A draw depends on nothing else that the run has drawn. So a property test can drop one entry
//! without changing the others, and can tell what an entry draws without playing the run. Scenario
//! files store these seeds, so the draws must not change.

use super::ChoiceKind;
use crate::base::rng::Stream;

/// The random numbers for the `nth` choice of one kind about one subject.
pub(crate) struct ChoiceLot(u64);

impl ChoiceLot {
    pub(crate) fn new(seed: u64, kind: ChoiceKind, subject: &str, nth: u32) -> Self {
        let purpose = format!("{} {nth} of {subject}", kind.as_str());
        Self(Stream::new(seed, &purpose).next_u64())
    }

    /// Returns the sort key of a name. Two names have the same order whichever others there are.
    pub(crate) fn rank(&self, name: &str) -> u64 {
        Stream::new(self.0, name).next_u64()
    }

    /// Returns a number below `limit`, at the same fraction of any limit.
    pub(crate) fn below(&self, limit: u64) -> u64 {
        ((u128::from(self.0) * u128::from(limit)) >> 64) as u64
    }

    /// Returns an index of `weights` with these odds, or `None` if all are 0.
    pub(super) fn weighted(&self, weights: &[u64]) -> Option<usize> {
        let mut draw = self.below(weights.iter().sum());
        for (index, &weight) in weights.iter().enumerate() {
            if draw < weight {
                return Some(index);
            }
            draw -= weight;
        }
        None
    }
}
