//! Searches for the smallest number of workers.
//!
//! Failing every node at every size would take quadratic time, so the search fails only a few nodes
//! at each size, and the other nodes only at the size that it finds. If one of these failures
//! leaves a task pending that more workers would place, the search continues, and tries that
//! failure at each further size.

use super::trial::{PinnedServices, SizeTrial};
use super::{ADDED_MAX, Error, Lose, Obstacle, ResizableCluster};
use crate::tools::deploy::plan::Deployment;

pub(super) struct SizeSearch<'s> {
    cluster: &'s ResizableCluster,
    stacks: &'s [Deployment],
    lose: &'s Lose,
    pinned: &'s PinnedServices,
    /// The nodes or zones whose failure left a task without a node at an earlier size. They are
    /// tried first.
    suspects: Vec<String>,
    /// The trial with the largest number of workers that was too small.
    too_few: Option<SizeTrial<'s>>,
}

impl<'s> SizeSearch<'s> {
    pub(super) const fn new(
        cluster: &'s ResizableCluster,
        stacks: &'s [Deployment],
        lose: &'s Lose,
        pinned: &'s PinnedServices,
    ) -> Self {
        Self {
            cluster,
            stacks,
            lose,
            pinned,
            suspects: Vec::new(),
            too_few: None,
        }
    }

    /// Returns the trial with the smallest number of workers that is enough, or with the largest
    /// allowed number if none is.
    pub(super) fn smallest(&mut self) -> Result<SizeTrial<'s>, Error> {
        let present = self.cluster.present_workers();
        let workers_max = present.unwrap_or(0) + ADDED_MAX;

        // Try all node or zone failures at the cluster's present size, so that whether it is large
        // enough is not inferred from a smaller cluster. Doubling needs at least one worker.
        let mut trial = self.attempt(present.unwrap_or(1).max(1))?;
        trial.try_remaining_losses()?;
        let proven = trial.is_enough_so_far().then(|| trial.clone());

        loop {
            // Find an upper bound: the size that is proven, or else one that doubling reaches.
            while !trial.is_enough_so_far() {
                if trial.workers >= workers_max {
                    return Ok(trial);
                }
                let doubled = (trial.workers * 2).min(workers_max);
                self.reject(trial);
                trial = match &proven {
                    Some(proven) => proven.clone(),
                    None => self.attempt(doubled)?,
                };
            }

            // Bisection tries only a few failures at each size. If one of the others shows its
            // result to be too small, search again above it.
            trial = self.bisect(trial)?;
            trial.try_remaining_losses()?;
            if trial.is_enough_so_far() {
                return Ok(trial);
            }
        }
    }

    /// Explains the result of [`Self::smallest`] by what fails at the largest size that is too
    /// small.
    pub(super) fn limiting_obstacles(
        self,
        smallest: &SizeTrial<'_>,
    ) -> Result<Vec<Obstacle>, Error> {
        if !smallest.is_enough_so_far() {
            return smallest.obstacles();
        }
        match self.too_few {
            Some(too_few) => too_few.obstacles(),
            None => Ok(Vec::new()),
        }
    }

    /// Returns the smallest size between `too_few` and `enough` that survives its first failures.
    fn bisect(&mut self, mut enough: SizeTrial<'s>) -> Result<SizeTrial<'s>, Error> {
        while self.lower_bound() < enough.workers {
            let trial = self.attempt(usize::midpoint(self.lower_bound(), enough.workers))?;
            if trial.is_enough_so_far() {
                enough = trial;
            } else {
                self.reject(trial);
            }
        }
        Ok(enough)
    }

    fn lower_bound(&self) -> usize {
        self.too_few.as_ref().map_or(0, |trial| trial.workers + 1)
    }

    fn attempt(&self, workers: usize) -> Result<SizeTrial<'s>, Error> {
        SizeTrial::play(
            self.cluster,
            workers,
            self.stacks,
            self.lose,
            self.pinned,
            &self.suspects,
        )
    }

    fn reject(&mut self, trial: SizeTrial<'s>) {
        self.suspects.extend(trial.fatal_loss().map(str::to_owned));
        self.too_few = Some(trial);
    }
}
