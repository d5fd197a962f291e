//! An ordered map that is emptied from its front: the storage of the event queue.

use std::collections::BTreeMap;

/// The maximum length of [`Agenda::near`], which bounds how much an insertion moves.
const NEAR_LENGTH_MAX: usize = 64;

/// A map with unique keys. The least ones are in a short list, which is all that small runs need.
#[derive(Clone, Debug)]
pub(super) struct Agenda<K, V> {
    /// The least entries in descending order. Only empty if `far` is.
    near: Vec<(K, V)>,
    far: BTreeMap<K, V>,
}

impl<K: Ord, V> Agenda<K, V> {
    pub(super) fn new() -> Self {
        Self {
            near: Vec::new(),
            far: BTreeMap::new(),
        }
    }

    pub(super) fn len(&self) -> usize {
        self.near.len() + self.far.len()
    }

    pub(super) fn first(&self) -> Option<&(K, V)> {
        self.near.last()
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = (&K, &V)> {
        let near = self.near.iter().rev().map(|(key, value)| (key, value));
        near.chain(&self.far)
    }

    /// Adds an entry whose key is not in the map.
    pub(super) fn insert(&mut self, key: K, value: V) {
        if self.is_far(&key) {
            self.far.insert(key, value);
            return;
        }
        let greater = self.near.iter().rposition(|(other, _)| *other > key);
        self.near
            .insert(greater.map_or(0, |position| position + 1), (key, value));
        if self.near.len() > NEAR_LENGTH_MAX {
            self.far.extend(self.near.drain(..NEAR_LENGTH_MAX / 2));
        }
    }

    pub(super) fn pop_first(&mut self) -> Option<(K, V)> {
        let first = self.near.pop();
        self.refill();
        first
    }

    pub(super) fn remove(&mut self, key: &K) -> Option<V> {
        if self.is_far(key) {
            return self.far.remove(key);
        }
        let position = self.near.iter().rposition(|(other, _)| other == key)?;
        let (_, value) = self.near.remove(position);
        self.refill();
        Some(value)
    }

    /// Keeps the values for which `is_kept` returns true. It is called in no particular order.
    pub(super) fn retain(&mut self, mut is_kept: impl FnMut(&V) -> bool) {
        self.near.retain(|(_, value)| is_kept(value));
        self.far.retain(|_, value| is_kept(value));
        self.refill();
    }

    fn is_far(&self, key: &K) -> bool {
        !self.far.is_empty()
            && self
                .near
                .first()
                .is_some_and(|(greatest, _)| key > greatest)
    }

    fn refill(&mut self) {
        if self.near.is_empty() {
            self.near.extend(self.far.pop_first());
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
            writes in prop::collection::vec((0..100_u8, 0..400_u16), 0..400),
        ) {
            let (mut agenda, mut tree) = (Agenda::new(), BTreeMap::new());
            for (kind, key) in writes {
                match kind {
                    0 => {
                        agenda.retain(|&value| value > key);
                        tree.retain(|_, value| *value > key);
                    }
                    1..15 => prop_assert_eq!(agenda.pop_first(), tree.pop_first()),
                    15..30 => prop_assert_eq!(agenda.remove(&key), tree.remove(&key)),
                    _ if tree.insert(key, key).is_none() => agenda.insert(key, key),
                    _ => {}
                }
                prop_assert_eq!(agenda.first().map(|(key, _)| key), tree.keys().next());
                prop_assert_eq!(agenda.len(), tree.len());
            }
            prop_assert!(agenda.iter().eq(&tree));
        }
    }
}
