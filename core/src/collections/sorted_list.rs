//! An ordered set for elements that are mostly appended: a sorted list in chunks.
//!
//! Tasks are created in order, so most insertions and removals are at the end of a list or near each other.
//! There, a list needs a fraction of the time of a tree, and it is copied as a block of memory.

/// The maximum length of a chunk, which bounds how much an insertion in the middle moves.
const CHUNK_LENGTH_MAX: usize = 512;

/// An ordered set.
#[derive(Clone, Debug)]
pub struct SortedList<T> {
    /// In order; none is empty.
    chunks: Vec<Vec<T>>,
    length: usize,
}

impl<T> Default for SortedList<T> {
    fn default() -> Self {
        Self {
            chunks: Vec::new(),
            length: 0,
        }
    }
}

impl<T: Ord> SortedList<T> {
    /// The number of elements.
    pub fn len(&self) -> usize {
        self.length
    }

    /// Whether there are no elements.
    pub fn is_empty(&self) -> bool {
        self.chunks.is_empty()
    }

    /// The elements in order.
    pub fn iter(&self) -> impl Iterator<Item = &T> + Clone {
        self.chunks.iter().flatten()
    }

    /// The greatest element.
    pub fn last(&self) -> Option<&T> {
        self.chunks.last()?.last()
    }

    /// The elements that are not less than `first`, in order.
    pub fn iter_from<'s>(&'s self, first: &T) -> impl Iterator<Item = &'s T> + Clone + use<'s, T> {
        let chunk = self.chunk_of(first);
        let (own, later) = match self.chunks.get(chunk) {
            Some(own) => {
                let place = own.partition_point(|element| element < first);
                (&own[place..], &self.chunks[chunk + 1..])
            }
            None => (&[][..], &[][..]),
        };
        own.iter().chain(later.iter().flatten())
    }

    /// Adds an element. False if it was already there.
    pub fn insert(&mut self, element: T) -> bool {
        let chunk = self.chunk_of(&element);
        let Some(own) = self.chunks.get_mut(chunk) else {
            match self.chunks.last_mut() {
                Some(last) if last.len() < CHUNK_LENGTH_MAX => last.push(element),
                _ => self.chunks.push(vec![element]),
            }
            self.length += 1;
            return true;
        };
        let Err(place) = own.binary_search(&element) else {
            return false;
        };
        own.insert(place, element);
        self.length += 1;
        if own.len() > CHUNK_LENGTH_MAX {
            let half = own.split_off(CHUNK_LENGTH_MAX / 2);
            self.chunks.insert(chunk + 1, half);
        }
        true
    }

    /// Removes an element. False if it was not there.
    pub fn remove(&mut self, element: &T) -> bool {
        let chunk = self.chunk_of(element);
        let Some(own) = self.chunks.get_mut(chunk) else {
            return false;
        };
        let Ok(place) = own.binary_search(element) else {
            return false;
        };
        own.remove(place);
        self.length -= 1;
        if own.is_empty() {
            self.chunks.remove(chunk);
        }
        true
    }

    /// Keeps only elements for which `is_kept` returns true.
    pub fn retain(&mut self, mut is_kept: impl FnMut(&T) -> bool) {
        for chunk in &mut self.chunks {
            chunk.retain(&mut is_kept);
        }
        self.chunks.retain(|chunk| !chunk.is_empty());
        self.length = self.chunks.iter().map(Vec::len).sum();
    }

    /// The chunk to which an element belongs; their number if it is greater than all elements.
    fn chunk_of(&self, element: &T) -> usize {
        let is_before = |chunk: &Vec<T>| chunk.last().is_some_and(|last| last < element);
        if self.chunks.last().is_none_or(is_before) {
            return self.chunks.len();
        }
        self.chunks.partition_point(is_before)
    }
}

impl<T: Ord> Extend<T> for SortedList<T> {
    fn extend<I: IntoIterator<Item = T>>(&mut self, elements: I) {
        for element in elements {
            self.insert(element);
        }
    }
}

impl<T> IntoIterator for SortedList<T> {
    type Item = T;
    type IntoIter = std::iter::Flatten<std::vec::IntoIter<Vec<T>>>;

    fn into_iter(self) -> Self::IntoIter {
        self.chunks.into_iter().flatten()
    }
}
