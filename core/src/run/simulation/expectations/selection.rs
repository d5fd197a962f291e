//! Which services or nodes a selector matches.

use std::sync::Arc;

use crate::base::collections::FlatMap;
use crate::run::scenario::{SelectorIndex, SelectorTerm};

/// The objects that a selector matches, and the terms of it that match none.
#[derive(Clone, Debug)]
pub(super) struct SelectedObjects<Id> {
    pub(super) index: Arc<SelectorIndex>,
    /// The numbers of the terms that match each selected object.
    terms: FlatMap<Id, Vec<usize>>,
    /// How many objects each term matches.
    counts: Vec<usize>,
    unmatched_count: usize,
}

impl<Id: Copy + Ord> SelectedObjects<Id> {
    /// Returns a selection that has seen no object yet.
    pub(super) fn new<'t>(terms: impl Iterator<Item = SelectorTerm<'t>>) -> Self {
        let index = SelectorIndex::new(terms);
        Self {
            terms: FlatMap::new(),
            counts: vec![0; index.term_count()],
            unmatched_count: index.term_count(),
            index: Arc::new(index),
        }
    }

    /// Notes which terms match an object now.
    pub(super) fn set(&mut self, id: Id, terms: Vec<usize>) {
        for &term in &terms {
            if self.counts[term] == 0 {
                self.unmatched_count -= 1;
            }
            self.counts[term] += 1;
        }

        let before = if terms.is_empty() {
            self.terms.remove(&id)
        } else {
            self.terms.insert(id, terms)
        };
        for term in before.into_iter().flatten() {
            self.counts[term] -= 1;
            if self.counts[term] == 0 {
                self.unmatched_count += 1;
            }
        }
    }

    pub(super) fn contains(&self, id: Id) -> bool {
        self.terms.contains_key(&id)
    }

    /// Returns the selected objects, oldest first.
    pub(super) fn ids(&self) -> impl Iterator<Item = Id> {
        self.terms.keys().copied()
    }

    pub(super) const fn has_unmatched_term(&self) -> bool {
        self.unmatched_count > 0
    }

    /// Returns the number of the first term that matches nothing.
    pub(super) fn unmatched_term(&self) -> Option<usize> {
        self.counts.iter().position(|&it| it == 0)
    }
}
