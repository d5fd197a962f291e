//! The numbers that a case is made of. They are rolled with chosen odds, or read back while a case
//! shrinks.

use std::ops::RangeInclusive;

use crate::base::rng::Stream;

/// Gives out the numbers of a case row by row, and keeps them with their limits.
pub(super) struct CaseDice<'n> {
    /// The source of random numbers. Without one, the numbers come from `given`.
    stream: Option<Stream>,
    given: &'n [Vec<usize>],
    /// Whether the current row stands for nothing. Its random numbers are then 0, which leaves
    /// nothing to shrink.
    is_blank: bool,
    pub(super) rows: Vec<Vec<usize>>,
    /// Each number of `rows` is below its limit here.
    pub(super) limits: Vec<Vec<usize>>,
}

impl<'n> CaseDice<'n> {
    pub(super) fn random(seed: u64) -> Self {
        Self {
            stream: Some(Stream::new(seed, "numbers of a placement case")),
            ..Self::replaying(&[])
        }
    }

    /// Dice that repeat these numbers. A missing number counts as 0, and one that is too large as
    /// the largest.
    pub(super) const fn replaying(given: &'n [Vec<usize>]) -> Self {
        Self {
            stream: None,
            given,
            is_blank: false,
            rows: Vec::new(),
            limits: Vec::new(),
        }
    }

    pub(super) fn begin_row(&mut self) {
        self.is_blank = false;
        self.rows.push(Vec::new());
        self.limits.push(Vec::new());
    }

    /// Returns a random index with these odds, which is no number of the case. It may only decide
    /// the odds of later numbers, because it is 0 in a replay.
    fn bias(&mut self, weights: &[u64]) -> usize {
        let Some(stream) = &mut self.stream else {
            return 0;
        };

        let mut remaining = stream.below(weights.iter().sum());
        for (index, &weight) in weights.iter().enumerate() {
            if remaining < weight {
                return index;
            }
            remaining -= weight;
        }
        0
    }

    /// Returns one of the values, each of which comes with its weight. As with [`Self::bias`], the
    /// choice is no number of the case, and a replay gets the first value.
    pub(super) fn bias_among<T: Copy, const N: usize>(&mut self, values: [(T, u64); N]) -> T {
        let index = self.bias(&values.map(|(_, weight)| weight));
        let (value, _) = values[index];
        value
    }

    /// Returns the next number of the row, which is below `limit`. `random` only runs if the case
    /// is not replayed.
    fn next(&mut self, limit: usize, random: impl FnOnce(&mut Self) -> usize) -> usize {
        let row = self.rows.len() - 1;
        let column = self.rows[row].len();
        let limit = limit.max(1);
        let number = match self.given.get(row) {
            Some(numbers) => numbers.get(column).map_or(0, |&it| it.min(limit - 1)),
            None if self.is_blank => 0,
            None => random(self),
        };

        self.rows[row].push(number);
        self.limits[row].push(limit);
        number
    }

    /// Returns a number below `limit`, each with the same odds.
    pub(super) fn below(&mut self, limit: usize) -> usize {
        self.next(limit, |dice| dice.uniform(limit))
    }

    /// Returns an index of `weights`, with these odds.
    pub(super) fn weighted(&mut self, weights: &[u64]) -> usize {
        self.next(weights.len(), |dice| dice.bias(weights))
    }

    /// Returns one of the values, each of which comes with its weight. The first is the simplest.
    pub(super) fn one_of<T: Copy>(&mut self, values: &[(T, u64)]) -> T {
        let index = self.next(values.len(), |dice| {
            let weights: Vec<u64> = values.iter().map(|&(_, weight)| weight).collect();
            dice.bias(&weights)
        });
        let (value, _) = values[index];
        value
    }

    /// Returns the index of a slot, for [`occupant`]. A random index is that of a filled slot.
    pub(super) fn slot(&mut self, filled: &[bool]) -> usize {
        self.next(filled.len(), |dice| {
            let weights: Vec<u64> = filled.iter().copied().map(u64::from).collect();
            dice.bias(&weights)
        })
    }

    /// Returns a slot for each item that `counts` allows, of which a random case fills `count`.
    /// Each slot has a row, which begins with whether it is filled. So removing an item changes one
    /// number, and shifts no other.
    pub(super) fn slots<T>(
        &mut self,
        counts: &RangeInclusive<usize>,
        count: usize,
        mut item: impl FnMut(&mut Self) -> T,
    ) -> Vec<Option<T>> {
        let mut rolled = Vec::new();
        for slot in 0..*counts.end() {
            self.begin_row();
            let weights = if slot < count { [0, 1] } else { [1, 0] };
            let is_filled = self.weighted(&weights) == 1;
            self.is_blank = !is_filled;
            // An empty slot rolls an item too, in case it has to be filled below.
            rolled.push((is_filled, item(self)));
        }
        self.is_blank = false;

        // If shrinking has emptied too many slots, the first empty ones are filled again.
        let filled_count = rolled.iter().filter(|(is_filled, _)| *is_filled).count();
        let missing_count = counts.start().saturating_sub(filled_count);
        let empty = rolled.iter_mut().filter(|(is_filled, _)| !*is_filled);
        for (is_filled, _) in empty.take(missing_count) {
            *is_filled = true;
        }

        let slots = rolled
            .into_iter()
            .map(|(is_filled, item)| is_filled.then_some(item));
        slots.collect()
    }

    /// Returns a random count for [`Self::slots`].
    pub(super) fn count(&mut self, counts: &RangeInclusive<usize>) -> usize {
        counts.start() + self.uniform(counts.end() - counts.start() + 1)
    }

    /// Like [`Self::bias`], with the same odds for each number below `limit`.
    fn uniform(&mut self, limit: usize) -> usize {
        let number = self.stream.as_mut().map_or(0, |it| it.below(limit as u64));
        usize::try_from(number).unwrap_or(0)
    }
}

/// Returns the index of the first item that `suits`, from the slot `start` on and then from the
/// beginning. A reference to a slot thus stays valid when shrinking empties it.
pub(super) fn occupant<T>(
    slots: &[Option<T>],
    start: usize,
    suits: impl Fn(&T) -> bool,
) -> Option<usize> {
    let mut indexes = (start..slots.len()).chain(0..start.min(slots.len()));
    indexes.find(|&it| slots[it].as_ref().is_some_and(&suits))
}
