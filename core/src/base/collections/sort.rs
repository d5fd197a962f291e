//! Stable sorting, with one implementation for all types and comparisons.
//!
//! The standard library's sort is compiled anew for each closure, which costs build time and, in
//! WebAssembly, bytes. Only `order` uses it, natively: the scheduler sorts its long lists that way.
//!
//! Results only depend on the input, because all sorts are stable.

use std::cmp::Ordering;

/// Sorting of slices.
pub trait StableSort<T> {
    /// Sorts in ascending order.
    fn order(&mut self)
    where
        T: Ord;

    /// Sorts with a comparison function.
    fn order_by(&mut self, compare: impl FnMut(&T, &T) -> Ordering);

    /// Sorts by a key.
    fn order_by_key<K: Ord>(&mut self, key: impl FnMut(&T) -> K);
}

impl<T> StableSort<T> for [T] {
    fn order(&mut self)
    where
        T: Ord,
    {
        if cfg!(target_family = "wasm") {
            order_by(self, T::cmp);
        } else {
            self.sort();
        }
    }

    fn order_by(&mut self, compare: impl FnMut(&T, &T) -> Ordering) {
        order_by(self, compare);
    }

    fn order_by_key<K: Ord>(&mut self, mut key: impl FnMut(&T) -> K) {
        order_by(self, |a, b| key(a).cmp(&key(b)));
    }
}

/// Sorts indices instead of elements, so that the code is shared by all types.
pub(super) fn order_by<T>(list: &mut [T], mut compare: impl FnMut(&T, &T) -> Ordering) {
    if list.is_sorted_by(|a, b| compare(a, b).is_le()) {
        return;
    }
    let mut from = places(list.len(), &mut |a, b| {
        compare(&list[a as usize], &list[b as usize])
    });
    // Applies the permutation in place, cycle by cycle.
    for first in 0..u32::try_from(from.len()).unwrap_or(u32::MAX) {
        let mut place = first;
        loop {
            let next = std::mem::replace(&mut from[place as usize], place);
            if next == first {
                break;
            }
            list.swap(place as usize, next as usize);
            place = next;
        }
    }
}

/// The indices of the list in sorted order.
fn places(count: usize, compare: &mut dyn FnMut(u32, u32) -> Ordering) -> Vec<u32> {
    let mut places: Vec<u32> = (0..u32::try_from(count).unwrap_or(u32::MAX)).collect();
    places.sort_by(|&a, &b| compare(a, b));
    places
}
