//! Searches for the smallest number of workers.
//!
//! Failing every node at every size would take quadratic time, so the search fails only a few nodes
//! at each size, and the other nodes only at the size that it finds. If one of these failures
//! leaves a task pending that more workers would place, the search continues, and tries that
//! failure at each further size.

use super::trial::{Bound, SizeTrial};
use super::{ADDED_MAX, Error, Lose, ResizableCluster};
use crate::tools::plan::Deployment;

pub(super) struct SizeSearch<'s> {
    pub(super) cluster: &'s ResizableCluster,
    pub(super) stacks: &'s [Deployment],
    pub(super) lose: &'s Lose,
    pub(super) bound: &'s Bound,
    /// The nodes or zones whose failure left a task without a node at an earlier size. They are
    /// tried first.
    pub(super) suspects: Vec<String>,
    /// The largest number of workers that was too small, with its trial.
    pub(super) too_few: Option<(usize, SizeTrial<'s>)>,
}

impl<'s> SizeSearch<'s> {
    /// Returns the smallest number of workers that is enough, or the largest allowed number if none
    /// is, with its trial.
    pub(super) fn smallest(&mut self) -> Result<(usize, SizeTrial<'s>), Error> {
        let present = self.cluster.present_workers();
        let most_allowed = present.unwrap_or(0) + ADDED_MAX;
        let mut most = present.unwrap_or(1).max(1);
        let mut enough = self.attempt(most)?;
        // Try all node or zone failures at the cluster's present size, so that whether it is large
        // enough is not inferred from a smaller cluster.
        enough.finish()?;
        let proven = enough.holds().then(|| (most, enough.clone()));
        loop {
            while !enough.holds() {
                if most >= most_allowed {
                    return Ok((most, enough));
                }
                self.reject(most, enough);
                (most, enough) = if let Some(proven) = proven.clone() {
                    proven
                } else {
                    let next = (most * 2).min(most_allowed);
                    (next, self.attempt(next)?)
                };
            }
            while let Some(middle) =
                Some(usize::midpoint(self.least(), most)).filter(|it| *it < most)
            {
                let trial = self.attempt(middle)?;
                if trial.holds() {
                    (most, enough) = (middle, trial);
                } else {
                    self.reject(middle, trial);
                }
            }
            enough.finish()?;
            if enough.holds() {
                return Ok((most, enough));
            }
        }
    }

    fn least(&self) -> usize {
        self.too_few.as_ref().map_or(0, |(workers, _)| workers + 1)
    }

    fn attempt(&self, workers: usize) -> Result<SizeTrial<'s>, Error> {
        SizeTrial::play(
            self.cluster,
            workers,
            self.stacks,
            self.lose,
            self.bound,
            &self.suspects,
        )
    }

    fn reject(&mut self, workers: usize, trial: SizeTrial<'s>) {
        self.suspects.extend(trial.fatal_loss().map(str::to_owned));
        self.too_few = Some((workers, trial));
    }
}
