//! A table of objects of one kind, in order of creation.

use std::sync::Arc;

/// Objects by number. Numbers are never reused, so a deleted object leaves an empty row.
#[derive(Clone, Debug)]
pub(super) struct ObjectTable<T> {
    rows: Vec<Option<Arc<T>>>,
    live: usize,
}

impl<T> Default for ObjectTable<T> {
    fn default() -> Self {
        Self {
            rows: Vec::new(),
            live: 0,
        }
    }
}

impl<T> ObjectTable<T> {
    /// The number of the next new object.
    pub(super) fn next_index(&self) -> usize {
        self.rows.len()
    }

    pub(super) fn len(&self) -> usize {
        self.live
    }

    pub(super) fn get(&self, index: usize) -> Option<&Arc<T>> {
        self.rows.get(index)?.as_ref()
    }

    pub(super) fn iter(&self) -> impl DoubleEndedIterator<Item = &Arc<T>> {
        // `flatten` is several times as much code for each caller.
        self.rows.iter().filter_map(Option::as_ref)
    }

    /// Stores or removes the object in a row and returns the previous one.
    pub(super) fn set(&mut self, index: usize, object: Option<Arc<T>>) -> Option<Arc<T>> {
        while index >= self.rows.len() {
            self.rows.push(None);
        }
        self.live += usize::from(object.is_some());
        let old = std::mem::replace(&mut self.rows[index], object);
        self.live -= usize::from(old.is_some());
        old
    }

    /// Skips the numbers that another table has used.
    pub(super) fn continue_after(&mut self, other: &Self) {
        if other.next_index() > self.next_index() {
            self.set(other.next_index() - 1, None);
        }
    }

    /// Frees the last number when the creation of its object is rolled back.
    pub(super) fn forget_last(&mut self, index: usize) {
        if index + 1 == self.rows.len() && self.rows[index].is_none() {
            self.rows.pop();
        }
    }
}
