//! An ordered set for elements that are mostly appended: a sorted list in chunks.
//!
//! Tasks are created in order, so most insertions and removals are at the end of a list or near
//! each other. There, a list needs a fraction of the time of a tree, and it is copied as a block of
//! memory.

/// The maximum length of a chunk, which bounds how much an insertion in the middle moves.
const CHUNK_LENGTH_MAX: usize = 512;

/// An ordered set.
#[derive(Clone, Debug)]
pub struct SortedList<T> {
    /// All chunks but the last, in order. None is empty.
    chunks: Vec<Vec<T>>,
    /// The last chunk, so that a short list takes one allocation. Only empty if the list is.
    tail: Vec<T>,
    length: usize,
}

impl<T> Default for SortedList<T> {
    fn default() -> Self {
        Self {
            chunks: Vec::new(),
            tail: Vec::new(),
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
        self.length == 0
    }

    /// The elements in order.
    pub fn iter(&self) -> Iter<'_, T> {
        self.iter_at(0, 0)
    }

    /// The greatest element.
    pub fn last(&self) -> Option<&T> {
        self.tail.last()
    }

    /// The elements that are not less than `first`, in order.
    pub(crate) fn iter_from(&self, first: &T) -> Iter<'_, T> {
        let chunk = self.chunk_of(first);
        let elements = self.chunks.get(chunk).unwrap_or(&self.tail);
        self.iter_at(chunk, elements.partition_point(|element| element < first))
    }

    fn iter_at(&self, chunk: usize, position: usize) -> Iter<'_, T> {
        Iter {
            list: self,
            chunk,
            remaining: self.chunks.get(chunk).unwrap_or(&self.tail)[position..].iter(),
        }
    }

    /// Adds an element. False if it was already there.
    #[inline]
    pub fn insert(&mut self, element: T) -> bool {
        if self.last().is_some_and(|last| *last >= element) {
            return self.insert_inside(element);
        }

        if self.tail.len() == CHUNK_LENGTH_MAX {
            let next = Vec::with_capacity(CHUNK_LENGTH_MAX);
            self.chunks.push(std::mem::replace(&mut self.tail, next));
        }
        self.tail.push(element);
        self.length += 1;
        true
    }

    fn insert_inside(&mut self, element: T) -> bool {
        let chunk = self.chunk_of(&element);
        let elements = self.chunks.get_mut(chunk).unwrap_or(&mut self.tail);
        let Err(position) = elements.binary_search(&element) else {
            return false;
        };
        elements.insert(position, element);
        self.length += 1;

        if elements.len() > CHUNK_LENGTH_MAX {
            let upper = elements.split_off(CHUNK_LENGTH_MAX / 2);
            let lower = std::mem::replace(elements, upper);
            self.chunks.insert(chunk, lower);
        }
        true
    }

    /// Removes an element. False if it was not there.
    pub fn remove(&mut self, element: &T) -> bool {
        let chunk = self.chunk_of(element);
        let elements = self.chunks.get_mut(chunk).unwrap_or(&mut self.tail);
        let Ok(position) = elements.binary_search(element) else {
            return false;
        };
        elements.remove(position);
        self.length -= 1;

        if self.chunks.get(chunk).is_some_and(Vec::is_empty) {
            self.chunks.remove(chunk);
        }
        self.refill_tail();
        true
    }

    /// Keeps only elements for which `is_kept` returns true.
    pub fn retain(&mut self, mut is_kept: impl FnMut(&T) -> bool) {
        self.length = 0;
        for chunk in self.chunks.iter_mut().chain([&mut self.tail]) {
            chunk.retain(&mut is_kept);
            self.length += chunk.len();
        }
        self.chunks.retain(|chunk| !chunk.is_empty());
        self.refill_tail();
    }

    fn refill_tail(&mut self) {
        if self.tail.is_empty()
            && let Some(last) = self.chunks.pop()
        {
            self.tail = last;
        }
    }

    /// The chunk to which an element belongs; the length of `chunks` stands for the tail.
    fn chunk_of(&self, element: &T) -> usize {
        let is_before = |chunk: &Vec<T>| chunk.last().is_some_and(|last| last < element);
        self.chunks.partition_point(is_before)
    }
}

/// Iterates over a list.
#[derive(Clone, Debug)]
pub struct Iter<'l, T> {
    list: &'l SortedList<T>,
    /// The index of the current chunk.
    chunk: usize,
    /// The elements of the current chunk that are still to come.
    remaining: std::slice::Iter<'l, T>,
}

impl<'l, T: Ord> Iterator for Iter<'l, T> {
    type Item = &'l T;

    #[inline]
    fn next(&mut self) -> Option<&'l T> {
        if self.remaining.len() == 0 && self.chunk < self.list.chunks.len() {
            *self = self.list.iter_at(self.chunk + 1, 0);
        }
        self.remaining.next()
    }
}

impl<T: Ord> Extend<T> for SortedList<T> {
    fn extend<I: IntoIterator<Item = T>>(&mut self, elements: I) {
        for element in elements {
            self.insert(element);
        }
    }
}

impl<'l, T: Ord> IntoIterator for &'l SortedList<T> {
    type Item = &'l T;
    type IntoIter = Iter<'l, T>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}
