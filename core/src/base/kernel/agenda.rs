//! An ordered map that is emptied from its front: the storage of the event queue.

use std::collections::{BTreeMap, VecDeque};

use crate::base::time::SimTime;

/// A time, and a position among the entries of that time.
type AgendaKey = (SimTime, u64);

/// The maximum length of [`Agenda::near`], which bounds how much an insertion moves.
const NEAR_LENGTH_MAX: usize = 64;

/// A map with unique keys. The least ones are in a short list, which is all that small runs need.
#[derive(Clone, Debug)]
pub(super) struct Agenda<V> {
    /// The least entries in descending order. Only empty if `far` is.
    near: Vec<(AgendaKey, V)>,
    far: Buckets<V>,
}

impl<V> Agenda<V> {
    pub(super) fn new() -> Self {
        Self {
            near: Vec::new(),
            far: Buckets {
                by_time: BTreeMap::new(),
                length: 0,
            },
        }
    }

    pub(super) fn len(&self) -> usize {
        self.near.len() + self.far.length
    }

    pub(super) fn first(&self) -> Option<&(AgendaKey, V)> {
        self.near.last()
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = (AgendaKey, &V)> {
        let near = self.near.iter().rev().map(|(key, value)| (*key, value));
        near.chain(self.far.iter())
    }

    /// Adds an entry whose key is not in the map.
    pub(super) fn insert(&mut self, key: AgendaKey, value: V) {
        if self.is_far(&key) {
            self.far.insert(key, value);
            return;
        }

        let last_greater = self.near.iter().rposition(|(other, _)| *other > key);
        let position = last_greater.map_or(0, |position| position + 1);
        self.near.insert(position, (key, value));

        if self.near.len() > NEAR_LENGTH_MAX {
            for (key, value) in self.near.drain(..NEAR_LENGTH_MAX / 2) {
                self.far.insert(key, value);
            }
        }
    }

    pub(super) fn pop_first(&mut self) -> Option<(AgendaKey, V)> {
        let first = self.near.pop();
        self.refill();
        first
    }

    pub(super) fn remove(&mut self, key: &AgendaKey) -> Option<V> {
        if self.is_far(key) {
            return self.far.remove(*key);
        }
        let position = self.near.iter().rposition(|(other, _)| other == key)?;
        let (_, value) = self.near.remove(position);
        self.refill();
        Some(value)
    }

    /// Keeps the values for which `is_kept` returns true. It is called in no particular order.
    pub(super) fn retain(&mut self, mut is_kept: impl FnMut(&V) -> bool) {
        self.near.retain(|(_, value)| is_kept(value));
        self.far.retain(is_kept);
        self.refill();
    }

    fn is_far(&self, key: &AgendaKey) -> bool {
        self.far.length > 0
            && self
                .near
                .first()
                .is_some_and(|(greatest, _)| key > greatest)
    }

    /// Restores the rule that `near` is only empty if `far` is.
    fn refill(&mut self) {
        if self.near.is_empty() {
            self.near.extend(self.far.pop_first());
        }
    }
}

/// One queue for each time. Thousands of tasks take the same step at the same time, and their
/// events are added and taken in constant time.
#[derive(Clone, Debug)]
struct Buckets<V> {
    /// Each queue is sorted by `order`, and never starts with a gap.
    by_time: BTreeMap<SimTime, VecDeque<BucketEntry<V>>>,
    length: usize,
}

#[derive(Clone, Debug)]
struct BucketEntry<V> {
    order: u64,
    /// `None` is the gap that a removed entry leaves.
    value: Option<V>,
}

impl<V> Buckets<V> {
    fn iter(&self) -> impl Iterator<Item = (AgendaKey, &V)> {
        self.by_time.iter().flat_map(|(&at, bucket)| {
            bucket.iter().filter_map(move |entry| {
                let value = entry.value.as_ref()?;
                Some(((at, entry.order), value))
            })
        })
    }

    fn insert(&mut self, key: AgendaKey, value: V) {
        let (at, order) = key;
        let entry = BucketEntry {
            order,
            value: Some(value),
        };
        self.length += 1;

        let bucket = self.by_time.entry(at).or_default();
        if bucket.back().is_none_or(|last| last.order < order) {
            bucket.push_back(entry);
        } else {
            let position = bucket.partition_point(|other| other.order < order);
            bucket.insert(position, entry);
        }
    }

    fn pop_first(&mut self) -> Option<(AgendaKey, V)> {
        let mut bucket = self.by_time.first_entry()?;
        let at = *bucket.key();
        let entry = bucket.get_mut().pop_front()?;
        self.length -= 1;

        drop_leading_gaps(bucket.get_mut());
        if bucket.get().is_empty() {
            bucket.remove();
        }
        Some(((at, entry.order), entry.value?))
    }

    fn remove(&mut self, key: AgendaKey) -> Option<V> {
        let (at, order) = key;
        let bucket = self.by_time.get_mut(&at)?;
        let position = bucket.partition_point(|other| other.order < order);
        let entry = bucket.get_mut(position).filter(|it| it.order == order)?;
        let value = entry.value.take()?;
        self.length -= 1;

        drop_leading_gaps(bucket);
        if bucket.is_empty() {
            self.by_time.remove(&at);
        }
        Some(value)
    }

    fn retain(&mut self, mut is_kept: impl FnMut(&V) -> bool) {
        self.length = 0;
        self.by_time.retain(|_, bucket| {
            bucket.retain(|entry| entry.value.as_ref().is_some_and(&mut is_kept));
            self.length += bucket.len();
            !bucket.is_empty()
        });
    }
}

fn drop_leading_gaps<V>(bucket: &mut VecDeque<BucketEntry<V>>) {
    while bucket.front().is_some_and(|entry| entry.value.is_none()) {
        bucket.pop_front();
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn it_behaves_like_an_ordered_map(
            writes in prop::collection::vec((0..100_u8, 0..10_u64, 0..40_u64), 0..400),
        ) {
            let (mut agenda, mut tree) = (Agenda::new(), BTreeMap::new());
            for (kind, at, order) in writes {
                let key = (SimTime(at), order);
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
            prop_assert!(agenda.iter().map(|(key, value)| (key, *value)).eq(tree));
        }
    }
}
