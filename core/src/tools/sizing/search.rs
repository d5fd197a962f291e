//! Searches for the smallest number of workers.
//!
//! Losing every node at every size would take quadratic time, so the search loses only a few, and the others at the size
//! that it finds. If one of those is an obstacle, it joins the few and the search goes on.

use super::trial::{Bound, SizeTrial};
use super::{ADDED_MAX, Error, Lose, ResizableCluster};
use crate::tools::plan::Deployment;

pub(super) struct SizeSearch<'s> {
    pub(super) cluster: &'s ResizableCluster,
    pub(super) stacks: &'s [Deployment],
    pub(super) lose: &'s Lose,
    pub(super) bound: &'s Bound,
    /// The nodes or zones whose loss has been an obstacle.
    pub(super) suspects: Vec<String>,
    /// The most workers that were too few.
    pub(super) too_few: Option<(usize, SizeTrial<'s>)>,
}

impl<'s> SizeSearch<'s> {
    /// The smallest size that holds, or the largest one if none does.
    pub(super) fn smallest(&mut self) -> Result<(usize, SizeTrial<'s>), Error> {
        let present = self.cluster.present_workers();
        let most_allowed = present.unwrap_or(0) + ADDED_MAX;
        let mut most = present.unwrap_or(1).max(1);
        let mut enough = self.attempt(most)?;
        // Whether the given cluster is large enough must not rest on a smaller one.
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
