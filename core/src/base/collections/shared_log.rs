//! A list that only grows, and whose copies share their common past.

use std::sync::Arc;

/// A copy that appends an item clones at most this many others.
const CHUNK_LENGTH: usize = 256;

/// An append-only list that snapshots and forks can copy cheaply, however long it is.
#[derive(Clone, Debug)]
pub(crate) struct SharedLog<T> {
    /// Every chunk but the last is full.
    chunks: Vec<Arc<Vec<T>>>,
}

impl<T> Default for SharedLog<T> {
    fn default() -> Self {
        Self { chunks: Vec::new() }
    }
}

impl<T: Clone> SharedLog<T> {
    pub(crate) fn push(&mut self, item: T) {
        match self.chunks.last_mut().filter(|it| it.len() < CHUNK_LENGTH) {
            Some(chunk) => Arc::make_mut(chunk).push(item),
            None => self.chunks.push(Arc::new(vec![item])),
        }
    }

    pub(crate) fn len(&self) -> usize {
        match self.chunks.split_last() {
            Some((last, full)) => full.len() * CHUNK_LENGTH + last.len(),
            None => 0,
        }
    }

    pub(crate) fn last(&self) -> Option<&T> {
        self.chunks.last()?.last()
    }

    pub(crate) fn iter(&self) -> impl DoubleEndedIterator<Item = &T> {
        self.chunks.iter().flat_map(|it| it.iter())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_copy_does_not_see_later_items() {
        let (mut log, mut copies) = (SharedLog::default(), Vec::new());
        for item in 0..3 * CHUNK_LENGTH {
            copies.push(log.clone());
            log.push(item);
        }
        for (length, copy) in copies.iter().enumerate() {
            assert!(copy.iter().copied().eq(0..length));
            assert_eq!(
                (copy.len(), copy.last().copied()),
                (length, length.checked_sub(1))
            );
        }
    }
}
