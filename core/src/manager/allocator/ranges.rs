//! A set of numbers, stored as ranges, so that gaps are found without iterating over the numbers.

use crate::base::collections::FlatMap;

/// A set of numbers. Adjacent ones share a range.
#[derive(Clone, Debug, Default)]
pub(super) struct Ranges {
    /// The last number of each range, by its first.
    last_by_first: FlatMap<u32, u32>,
}

impl Ranges {
    /// The first number from `from` on that is not in the set.
    pub(super) fn gap_from(&self, from: u32) -> Option<u32> {
        match self.last_overlap(from, from) {
            Some(last) => last.checked_add(1),
            None => Some(from),
        }
    }

    /// The end of the last range that overlaps `first` to `last`, inclusive.
    pub(super) fn last_overlap(&self, first: u32, last: u32) -> Option<u32> {
        let (_, &end) = self.last_by_first.range(..=last).next_back()?;
        (end >= first).then_some(end)
    }

    /// Adds the numbers from `first` to `last`. If any of them is already in the set, adds none and
    /// returns false.
    pub(super) fn insert(&mut self, first: u32, last: u32) -> bool {
        if self.last_overlap(first, last).is_some() {
            return false;
        }

        // Merge with the ranges that end just before and begin just after the new one.
        let mut merged_first = first;
        let mut merged_last = last;
        if let Some((&before, &end)) = self.last_by_first.range(..=first).next_back()
            && end.checked_add(1) == Some(first)
        {
            merged_first = before;
        }
        if let Some(next) = last.checked_add(1)
            && let Some(end) = self.last_by_first.remove(&next)
        {
            merged_last = end;
        }
        self.last_by_first.insert(merged_first, merged_last);
        true
    }

    /// The start of the first range that begins at `from` or later.
    pub(super) fn next_from(&self, from: u32) -> Option<u32> {
        let mut ranges = self.last_by_first.range(from..);
        ranges.next().map(|(&first, _)| first)
    }

    /// Removes the numbers from `first` to `last`. If any of them is not in the set, removes none
    /// and returns false.
    pub(super) fn remove(&mut self, first: u32, last: u32) -> bool {
        let range = self.last_by_first.range(..=first).next_back();
        let Some((&start, &end)) = range.filter(|(_, end)| **end >= last) else {
            return false;
        };

        self.last_by_first.remove(&start);
        if start < first {
            self.last_by_first.insert(start, first - 1);
        }
        if last < end {
            self.last_by_first.insert(last + 1, end);
        }
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn neighbours_are_one_range() {
        let mut set = Ranges::default();
        assert!(set.insert(5, 5) && set.insert(7, 9) && set.insert(6, 6));
        assert!(!set.insert(9, 12));
        assert_eq!(set.last_by_first.len(), 1);
        assert_eq!((set.gap_from(4), set.gap_from(5)), (Some(4), Some(10)));
        assert_eq!((set.next_from(4), set.next_from(10)), (Some(5), None));
        assert!(!set.remove(4, 5) && set.remove(7, 7));
        assert_eq!((set.gap_from(5), set.gap_from(8)), (Some(7), Some(10)));
        set.remove(6, 8);
        assert_eq!(set.gap_from(8), Some(10));
        assert_eq!(set.last_overlap(0, 8), Some(9));
        assert_eq!(set.last_overlap(10, 20), None);
        assert!(set.insert(u32::MAX, u32::MAX));
        assert_eq!(set.gap_from(u32::MAX), None);
    }
}
