//! A map for keys that are small numbers, with constant time per operation: a sparse set.

use super::order_hot;

/// A map from indices to values. It takes four bytes for each index up to the largest one, so use
/// it for IDs, which count from zero, and only once per component.
#[derive(Clone, Debug)]
pub(crate) struct DenseMap<V> {
    /// For each index, its position in `entries`, or [`ABSENT`].
    positions: Vec<u32>,
    entries: Vec<(u32, V)>,
}

const ABSENT: u32 = u32::MAX;

impl<V> Default for DenseMap<V> {
    fn default() -> Self {
        Self {
            positions: Vec::new(),
            entries: Vec::new(),
        }
    }
}

impl<V> DenseMap<V> {
    /// The number of entries.
    pub(crate) fn len(&self) -> usize {
        self.entries.len()
    }

    /// Whether there are no entries.
    pub(crate) fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// Whether an index has a value.
    pub(crate) fn contains(&self, index: u32) -> bool {
        self.positions
            .get(index as usize)
            .is_some_and(|&position| position != ABSENT)
    }

    /// The value of an index.
    pub(crate) fn get_mut(&mut self, index: u32) -> Option<&mut V> {
        let position = *self.positions.get(index as usize)?;
        // `ABSENT` is beyond the end of the entries.
        let (_, value) = self.entries.get_mut(position as usize)?;
        Some(value)
    }

    /// Sets the value of an index.
    pub(crate) fn insert(&mut self, index: u32, value: V) {
        if let Some(existing) = self.get_mut(index) {
            *existing = value;
            return;
        }

        if index as usize >= self.positions.len() {
            self.positions.resize(index as usize + 1, ABSENT);
        }
        self.positions[index as usize] = u32::try_from(self.len()).expect("indices are unique");
        self.entries.push((index, value));
    }

    /// Removes the value of an index.
    pub(crate) fn remove(&mut self, index: u32) -> Option<V> {
        let position = std::mem::replace(self.positions.get_mut(index as usize)?, ABSENT);
        if position == ABSENT {
            return None;
        }

        let (_, value) = self.entries.swap_remove(position as usize);
        if let Some(&(moved_index, _)) = self.entries.get(position as usize) {
            self.positions[moved_index as usize] = position;
        }
        Some(value)
    }

    /// Removes the entries in order of their indices, and passes each one to `take`.
    pub(crate) fn drain(&mut self, mut take: impl FnMut(u32, V)) {
        if self.entries.is_sorted_by_key(|&(index, _)| index) {
            for (index, value) in self.entries.drain(..) {
                self.positions[index as usize] = ABSENT;
                take(index, value);
            }
            return;
        }

        // Sorting the entries themselves would move large values many times.
        let mut indices: Vec<u32> = self.entries.iter().map(|&(index, _)| index).collect();
        order_hot(&mut indices);
        for index in indices {
            if let Some(value) = self.remove(index) {
                take(index, value);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn it_behaves_like_an_ordered_map(
            writes in prop::collection::vec((0..20_u32, any::<Option<u8>>()), 0..100),
        ) {
            let (mut dense, mut tree) = (DenseMap::default(), std::collections::BTreeMap::new());
            for (index, value) in writes {
                prop_assert_eq!(dense.contains(index), tree.contains_key(&index));
                if let Some(value) = value {
                    dense.insert(index, value);
                    tree.insert(index, value);
                } else {
                    prop_assert_eq!(dense.remove(index), tree.remove(&index));
                }
            }
            let mut drained = Vec::new();
            dense.drain(|index, value| drained.push((index, value)));
            prop_assert_eq!(drained, Vec::from_iter(tree));
            prop_assert!(dense.is_empty());
        }
    }
}
