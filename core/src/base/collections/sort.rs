//! Stable sorting, with one implementation for all types and comparisons.
//!
//! The standard library's sort is compiled anew for each closure, which costs build time and, in
//! WebAssembly, bytes. Only `order_hot` uses it directly, and only natively.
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
        order_by(self, T::cmp);
    }

    fn order_by(&mut self, compare: impl FnMut(&T, &T) -> Ordering) {
        order_by(self, compare);
    }

    fn order_by_key<K: Ord>(&mut self, mut key: impl FnMut(&T) -> K) {
        order_by(self, |a, b| key(a).cmp(&key(b)));
    }
}

/// Like `order`, for lists that are sorted in every event or scheduler pass.
pub(crate) fn order_hot<T: Ord>(list: &mut [T]) {
    if cfg!(target_family = "wasm") {
        list.order();
    } else {
        list.sort();
    }
}

/// Sorts indices instead of elements, so that the code is shared by all types.
pub(super) fn order_by<T>(list: &mut [T], mut compare: impl FnMut(&T, &T) -> Ordering) {
    let swaps = swaps(list.len(), &mut |a, b| compare(&list[a], &list[b]));
    apply(swaps, list);
}

/// Carries out swaps. This is compiled once for each type, not for each comparison.
#[inline(never)]
fn apply<T>(swaps: Vec<(usize, usize)>, list: &mut [T]) {
    for (a, b) in swaps {
        list.swap(a, b);
    }
}

/// The swaps that sort a list.
#[inline(never)]
fn swaps(count: usize, compare: &mut dyn FnMut(usize, usize) -> Ordering) -> Vec<(usize, usize)> {
    if (1..count).all(|index| compare(index - 1, index).is_le()) {
        return Vec::new();
    }

    // For each place in the sorted list, the index of the element that belongs there.
    let mut sources: Vec<usize> = (0..count).collect();
    sources.sort_by(|&a, &b| compare(a, b));

    // Follows the permutation cycle by cycle.
    let mut swaps = Vec::with_capacity(count);
    for first in 0..count {
        let mut place = first;
        loop {
            let next = std::mem::replace(&mut sources[place], place);
            if next == first {
                break;
            }
            swaps.push((place, next));
            place = next;
        }
    }
    swaps
}
