//! Numbers assigned in sequence (moby `daemon/libnetwork/bitmap`).
//!
//! The next number is the first free one after the last assigned, so a freed number is only reused
//! after all others. Reserving a specific number does not change the position.

use super::ranges::Ranges;

/// A range of numbers, some of which are in use.
#[derive(Clone, Debug)]
pub(super) struct Serial {
    first: u32,
    last: u32,
    /// Numbers outside of the range can be reserved, too.
    taken: Ranges,
    /// Where the search starts: after the last assigned number.
    next: u32,
    /// The number of free numbers in the range.
    free_count: u64,
}

impl Serial {
    /// All numbers from `first` to `last` are free.
    pub(super) fn new(first: u32, last: u32) -> Self {
        Self {
            first,
            last,
            taken: Ranges::default(),
            next: first,
            free_count: (u64::from(last) + 1).saturating_sub(u64::from(first)),
        }
    }

    /// Assigns the next free number, if there is one.
    pub(super) fn give(&mut self) -> Option<u32> {
        let number = self.next_free()?;
        self.take(number);
        self.next = number.saturating_add(1);
        Some(number)
    }

    /// Advances the position as if `count` numbers were assigned one after the other, each freed at
    /// once.
    pub(super) fn pass_over(&mut self, count: usize) {
        if self.is_full() || count == 0 {
            return;
        }

        // Whole cycles do not change the position.
        let mut left = (count as u64 - 1) % self.free_count + 1;
        while left > 0
            && let Some(number) = self.next_free()
        {
            // Pass a whole run of free numbers at once.
            let last_free = match self.taken.next_from(number) {
                Some(next_taken) => self.last.min(next_taken - 1),
                None => self.last,
            };
            let passed = left.min(u64::from(last_free - number) + 1);
            let next = u64::from(number) + passed;
            self.next = u32::try_from(next).unwrap_or(u32::MAX);
            left -= passed;
        }
    }

    fn next_free(&self) -> Option<u32> {
        self.free_from(self.next)
            .or_else(|| self.free_from(self.first))
    }

    fn free_from(&self, from: u32) -> Option<u32> {
        let number = self.taken.gap_from(from)?;
        (number <= self.last).then_some(number)
    }

    /// Whether no number is free.
    pub(super) fn is_full(&self) -> bool {
        self.free_count == 0
    }

    /// Reserves a specific number. False if it is in use.
    pub(super) fn take(&mut self, number: u32) -> bool {
        let is_free = self.taken.insert(number, number);
        if is_free && self.is_in_range(number) {
            self.free_count -= 1;
        }
        is_free
    }

    /// Frees a number.
    pub(super) fn free(&mut self, number: u32) {
        let was_taken = self.taken.remove(number, number);
        if was_taken && self.is_in_range(number) {
            self.free_count += 1;
        }
    }

    fn is_in_range(&self, number: u32) -> bool {
        (self.first..=self.last).contains(&number)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn freed_numbers_are_reused_last() {
        let mut serial = Serial::new(2, 6);
        assert!(serial.take(4));
        assert!(!serial.take(4));
        let given: Vec<_> = (0..2).filter_map(|_| serial.give()).collect();
        assert_eq!(given, [2, 3]);
        serial.free(2);
        let given: Vec<_> = (0..4).map(|_| serial.give()).collect();
        assert_eq!(given, [Some(5), Some(6), Some(2), None]);
        assert!(serial.is_full());
        serial.free(4);
        assert!(!serial.is_full());
        assert_eq!(serial.give(), Some(4));
    }

    #[test]
    fn passing_over_numbers_is_giving_them_and_taking_them_back() {
        for count in 0..30 {
            for taken in [
                &[][..],
                &[1, 2, 6],
                &[3, 9],
                &[1, 2, 3, 4, 5, 6, 7, 8],
                &[4, 20],
            ] {
                let mut serial = Serial::new(1, 9);
                serial.give();
                serial.free(1);
                for &number in taken {
                    serial.take(number);
                }
                let mut passed = serial.clone();
                passed.pass_over(count);
                for _ in 0..count {
                    let number = serial.give().unwrap();
                    serial.free(number);
                }
                assert_eq!(passed.next, serial.next, "{count} times, without {taken:?}");
            }
        }
    }
}
