//! Shrinks a failing value by taking the first simpler candidate that still fails, until no
//! candidate does.

use std::fmt;

use proptest::strategy::{NewTree, Strategy, ValueTree};
use proptest::test_runner::TestRunner;

use crate::base::collections::BTreeSet;

/// Offers values that are simpler than one that fails.
pub(super) trait CandidateSource<T> {
    /// Returns the next candidates, the largest simplification first, or `None` if there are no
    /// more. `is_new` is false if `best` is unchanged because all earlier candidates passed the
    /// test.
    fn offer(&mut self, best: &T, is_new: bool) -> Option<Vec<T>>;
}

impl<T, F: Fn(&T) -> Vec<T>> CandidateSource<T> for F {
    fn offer(&mut self, best: &T, is_new: bool) -> Option<Vec<T>> {
        is_new.then(|| self(best))
    }
}

/// A proptest value tree that shrinks by trying the values of a [`CandidateSource`]. Values with
/// the same `Debug` text are tried once, since each costs a simulation.
pub(super) struct CandidateTree<T, C> {
    /// The simplest value that is known to fail.
    best: T,
    /// Whether `best` has changed since `candidates` last made an offer.
    is_new: bool,
    /// The candidate that the test is running with.
    trying: Option<T>,
    waiting: std::vec::IntoIter<T>,
    seen: BTreeSet<String>,
    candidates: C,
}

impl<T: fmt::Debug, C: CandidateSource<T>> CandidateTree<T, C> {
    pub(super) fn new(best: T, candidates: C) -> Self {
        let mut seen = BTreeSet::new();
        seen.insert(format!("{best:?}"));
        Self {
            best,
            is_new: true,
            trying: None,
            waiting: Vec::new().into_iter(),
            seen,
            candidates,
        }
    }

    /// Returns the next candidate that has not been tried.
    fn next(&mut self) -> Option<T> {
        loop {
            if let Some(next) = self.waiting.find(|it| self.seen.insert(format!("{it:?}"))) {
                return Some(next);
            }
            let is_new = std::mem::take(&mut self.is_new);
            self.waiting = self.candidates.offer(&self.best, is_new)?.into_iter();
        }
    }
}

impl<T: Clone + fmt::Debug, C: CandidateSource<T>> ValueTree for CandidateTree<T, C> {
    type Value = T;

    fn current(&self) -> T {
        self.trying.as_ref().unwrap_or(&self.best).clone()
    }

    fn simplify(&mut self) -> bool {
        if let Some(failing) = self.trying.take() {
            self.best = failing;
            self.is_new = true;
            self.waiting = Vec::new().into_iter();
        }
        self.trying = self.next();
        self.trying.is_some()
    }

    fn complicate(&mut self) -> bool {
        // Return true even if no candidate is left and the value goes back to `best`. False would
        // end the shrinking of the test's other arguments.
        let has_passed = self.trying.take().is_some();
        if has_passed {
            self.trying = self.next();
        }
        has_passed
    }
}

/// The values of `source`, shrunk to those that `simpler` lists.
pub(super) struct ShrunkBy<S, F> {
    pub(super) source: S,
    pub(super) simpler: F,
}

impl<S: fmt::Debug, F> fmt::Debug for ShrunkBy<S, F> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.source.fmt(f)
    }
}

impl<S, F> Strategy for ShrunkBy<S, F>
where
    S: Strategy<Value: Clone>,
    F: Fn(&S::Value) -> Vec<S::Value> + Clone,
{
    type Tree = CandidateTree<S::Value, F>;
    type Value = S::Value;

    fn new_tree(&self, runner: &mut TestRunner) -> NewTree<Self> {
        let drawn = self.source.new_tree(runner)?.current();
        Ok(CandidateTree::new(drawn, self.simpler.clone()))
    }
}

/// Returns shorter copies of a list: the empty list, then the list without each half, each quarter
/// and so on, down to single items.
pub(super) fn shorter<T: Clone>(items: &[T]) -> Vec<Vec<T>> {
    let mut lists = Vec::new();
    let mut length = items.len();
    while length > 0 {
        for start in (0..items.len()).step_by(length) {
            let end = items.len().min(start + length);
            lists.push([&items[..start], &items[end..]].concat());
        }
        length = if length > 1 { length.div_ceil(2) } else { 0 };
    }
    lists
}

/// The list with one item replaced.
pub(super) fn replaced<T: Clone>(items: &[T], index: usize, item: T) -> Vec<T> {
    let mut items = items.to_vec();
    items[index] = item;
    items
}
