//! The order in which Go iterates over a map.
//!
//! Upstream: `internal/runtime/maps` of Go 1.24 and later. A key keeps its slot until the map
//! grows. Each iteration starts at a random slot and wraps around, so a key that follows empty
//! slots comes first more often than the others.
//!
//! Not modelled: the marks that deleted keys leave in full groups, and the split into several
//! tables above 896 keys.

use super::rng::Stream;

/// The number of slots in a group. A small map is a single group, so it keeps the order of
/// insertion.
const GROUP_SLOTS: usize = 8;
/// A map of several groups grows when it would have more keys than this per group
/// (`maxAvgGroupLoad`).
const GROUP_LOAD_MAX: usize = 7;

/// The slots of a map whose keys are indices.
#[derive(Clone, Debug)]
pub(crate) struct GoMap {
    slots: Vec<Option<usize>>,
    key_count: usize,
    hash_seed: u64,
}

impl GoMap {
    /// Creates a map and inserts distinct keys in order. As in Go, each map draws its own hash
    /// function.
    pub(crate) fn new(keys: impl IntoIterator<Item = usize>, stream: &mut Stream) -> Self {
        let mut map = Self {
            slots: vec![None; GROUP_SLOTS],
            key_count: 0,
            hash_seed: stream.next_u64(),
        };
        for key in keys {
            map.insert(key);
        }
        map
    }

    /// Inserts a key that the map does not have.
    pub(crate) fn insert(&mut self, key: usize) {
        self.key_count += 1;
        let capacity = GROUP_SLOTS.max(self.group_count() * GROUP_LOAD_MAX);
        if self.key_count > capacity {
            self.grow();
        }
        self.place(key);
    }

    fn grow(&mut self) {
        let doubled = vec![None; 2 * self.slots.len()];
        let old_slots = std::mem::replace(&mut self.slots, doubled);
        for key in old_slots.into_iter().flatten() {
            self.place(key);
        }
    }

    /// Frees the slot of a key. A map never shrinks.
    pub(crate) fn remove(&mut self, key: usize) {
        if let Some(slot) = self.slots.iter_mut().find(|it| **it == Some(key)) {
            *slot = None;
            self.key_count -= 1;
        }
    }

    /// Returns the keys in the order of one `range` loop.
    pub(crate) fn range(&self, stream: &mut Stream) -> Vec<usize> {
        let start = usize::try_from(stream.below(self.slots.len() as u64)).unwrap_or(0);
        self.range_from(start)
    }

    /// Returns all orders of a `range` loop, which are equally likely. Returns `None` for a map
    /// that has grown, because its orders depend on its hash function.
    pub(crate) fn possible_ranges(&self) -> Option<[Vec<usize>; GROUP_SLOTS]> {
        (self.group_count() == 1).then(|| std::array::from_fn(|start| self.range_from(start)))
    }

    fn range_from(&self, start: usize) -> Vec<usize> {
        let (before, after) = self.slots.split_at(start);
        after.iter().chain(before).flatten().copied().collect()
    }

    /// Returns numbers that are equal only for maps that behave alike from now on.
    pub(crate) fn layout(&self) -> impl Iterator<Item = Option<u64>> {
        let slots = self.slots.iter().map(|slot| slot.map(|key| key as u64));
        slots.chain([Some(self.hash_seed)])
    }

    const fn group_count(&self) -> usize {
        self.slots.len() / GROUP_SLOTS
    }

    /// Puts a key into the first free slot of its probe sequence, which visits every group.
    fn place(&mut self, key: usize) {
        let count = self.group_count();
        let mut group = usize::try_from(self.hash(key) % count as u64).unwrap_or(0);
        for step in 1..=count {
            let slots = &mut self.slots[group * GROUP_SLOTS..][..GROUP_SLOTS];
            if let Some(free) = slots.iter_mut().find(|it| it.is_none()) {
                *free = Some(key);
                return;
            }
            group = (group + step) % count;
        }
    }

    fn hash(&self, key: usize) -> u64 {
        Stream::new(self.hash_seed ^ key as u64, "hash of a key").next_u64()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_small_map_gives_a_new_key_the_first_free_slot() {
        let mut map = GoMap::new([7, 3, 5], &mut Stream::new(1, "test"));
        map.remove(3);
        map.insert(9);
        assert_eq!(map.slots[..4], [Some(7), Some(9), Some(5), None]);
    }

    #[test]
    fn a_map_keeps_every_key_as_it_grows() {
        let stream = &mut Stream::new(1, "test");
        for (count, slots) in [(0, 8), (8, 8), (9, 16), (14, 16), (15, 32), (449, 1024)] {
            let map = GoMap::new(0..count, stream);
            let mut keys = map.range(stream);
            keys.sort_unstable();
            assert_eq!((keys, map.slots.len()), ((0..count).collect(), slots));
        }
    }
}
