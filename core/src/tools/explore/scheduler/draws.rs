//! Repeats a run for every combination of random choices, or for a sample of the combinations.
//!
//! A *draw* is one such repetition. Its [`Tape`] dictates the first decisions from a *script*, and
//! records every decision that the run meets. The options that were not taken become the scripts of
//! further draws. When no script is left, every combination has run exactly once, or has reached
//! the same state as one that has.
//!
//! The order of the draws does not depend on any limit. So a larger sample contains a smaller one.

use std::cmp::Reverse;
use std::sync::Arc;

use super::rounds::LaneNeed;
use crate::base::collections::{BTreeSet, BinaryHeap};
use crate::base::rng::Stream;
use crate::run::simulation::Simulation;
use crate::state::chance::{Choice, ChoiceOptions, ChoiceValue, DrawPriority, DrawScript, Tape};

/// From this many tasks on, a cluster counts as large: its runs are slow, so searches repeat them a
/// tenth as often.
const LARGE_TASK_COUNT: usize = 200;
/// How often a search repeats a run for its odds. The other limits on repetitions are multiples or
/// parts of this.
pub(crate) const REPEAT_COUNT: usize = 100;
/// The estimated number of draws is divided by this, because many ties and timings have equal
/// effects.
const GUESS_SLACK: usize = 8;
/// A queue with this many pending draws takes no more, to bound its memory. It can then only give a
/// sample.
const OPEN_COUNT_MAX: usize = 1 << 20;

/// The sort key of a pending draw: the lowest priority among the decisions that it changes, and
/// their number.
type DrawRank = (DrawPriority, u32);

/// A decision of a finished draw, whose other options are pending draws.
#[derive(Clone, Debug)]
struct Fork {
    start: usize,
    from: DrawScript,
    position: usize,
    rank: DrawRank,
    /// The number of other options, the one to begin with, and how many of them were tried.
    other_count: u32,
    offset: u32,
    tried_count: u32,
}

/// Forks in the order of a class and then of a random lot. The third number is the index of the
/// fork.
type ForkHeap = BinaryHeap<Reverse<(u64, u64, usize)>>;

/// The combinations of choices that have yet to run. A queue that has stopped at a limit can go on
/// with a higher one.
#[derive(Clone, Debug)]
pub(crate) struct DrawQueue {
    lots: Stream,
    /// Whether some options are never taken at random, so that all draws have to go by their rank.
    pub(crate) is_scripted: bool,
    /// The value for [`Tape::spare_count`].
    pub(crate) spare_count: usize,
    /// For each state that the draws can start from, the number of draws after which it goes before
    /// other ties and timings. The list is ascending, and may grow.
    pub(crate) due_counts: Arc<[usize]>,
    started_count: usize,
    forks: Vec<Fork>,
    /// The forks by rank, and by how likely a random run is to reach them. The draws take turns
    /// between the two. By rank alone, all early draws would begin like the first one.
    heaps: [ForkHeap; 2],
    /// Hashes of the effects that the choices of earlier runs have had.
    seen: BTreeSet<u64>,
    count: usize,
    open_count: usize,
    /// The sum of the binary logarithms of the [guesses](guess) of all draws so far.
    log_sum: usize,
    /// Whether some pending draws were dropped.
    has_gaps: bool,
}

impl DrawQueue {
    /// Returns a queue with one state to start from. `seed` and `purpose` determine the order of
    /// its draws.
    pub(crate) fn new(seed: u64, purpose: &str) -> Self {
        Self {
            lots: Stream::new(seed, purpose),
            is_scripted: false,
            spare_count: usize::MAX,
            due_counts: Arc::new([0]),
            started_count: 0,
            forks: Vec::new(),
            heaps: Default::default(),
            seen: BTreeSet::new(),
            count: 0,
            open_count: 0,
            log_sum: 0,
            has_gaps: false,
        }
    }

    /// Calls `play` once for each combination of choices, until the queue has had `count_max`
    /// draws. The first call takes the first option of every decision. `play` gets the index of the
    /// state to start from. It returns the tape with the decisions that it met, or `None` to end
    /// the queue.
    pub(crate) fn each(
        &mut self,
        count_max: usize,
        play: &mut dyn FnMut(usize, Tape) -> Option<Tape>,
    ) {
        while self.count < count_max
            && let Some((start, rank, script)) = self.next()
        {
            let first_new = script.len();
            let lots = (self.count > 0).then(|| Stream::new(self.lots.next_u64(), "draw"));
            let mut tape = Tape::new(script, lots);
            tape.spare_count = self.spare_count;
            self.count += 1;
            let Some(played) = play(start, tape) else {
                (self.open_count, self.has_gaps) = (0, true);
                self.started_count = self.due_counts.len();
                break;
            };
            self.log_sum += guess(&played).max(1).ilog2() as usize;
            self.add(&played, start, rank, first_new);
        }
        if self.open_count == 0 {
            (self.forks, self.heaps) = Default::default();
        }
    }

    /// Returns the number of draws so far.
    pub(crate) const fn count(&self) -> usize {
        self.count
    }

    /// Whether no draw is left, however high the limit is.
    pub(crate) fn is_empty(&self) -> bool {
        self.open_count == 0 && self.started_count == self.due_counts.len()
    }

    /// Whether the draws so far cover every combination of choices.
    pub(crate) fn is_whole(&self) -> bool {
        self.is_empty() && !self.has_gaps
    }

    /// Estimates how many draws the queue has in all, from those that have run.
    pub(crate) fn estimate(&self) -> usize {
        // Use the geometric mean, because a few draws guess far too much.
        let guess = 1_usize << (self.log_sum / self.count.max(1)).min(30);
        let guess = guess.saturating_mul(self.due_counts.len()) / GUESS_SLACK;
        guess.max(self.count + self.open_count)
    }

    pub(crate) fn need(&self) -> LaneNeed {
        if self.is_empty() {
            LaneNeed::Done
        } else {
            LaneNeed::Estimated(self.estimate())
        }
    }

    /// Removes the next pending draw, and returns its start, its rank and its script.
    fn next(&mut self) -> Option<(usize, DrawRank, DrawScript)> {
        match self.due_counts.get(self.started_count) {
            Some(&due_count) if due_count <= self.count || self.open_count == 0 => {
                let start = self.started_count;
                self.started_count += 1;
                let rank = (DrawPriority::Usual, u32::from(start > 0));
                Some((start, rank, DrawScript::default()))
            }
            _ if self.open_count == 0 => None,
            _ => self.take(),
        }
    }

    fn take(&mut self) -> Option<(usize, DrawRank, DrawScript)> {
        let heap = &mut self.heaps[usize::from(!self.is_scripted && self.count.is_multiple_of(2))];
        loop {
            let Reverse((class, lot, index)) = heap.pop()?;
            let fork = &mut self.forks[index];
            if fork.tried_count == fork.other_count {
                continue;
            }
            let other = permuted_index(
                fork.other_count.into(),
                fork.offset.into(),
                fork.tried_count.into(),
            );
            let other = u32::try_from(other).unwrap_or(0);
            let option = other + u32::from(other >= fork.from[fork.position]);
            fork.tried_count += 1;
            self.open_count -= 1;
            heap.push(Reverse((class, lot + lot_step(fork.other_count), index)));
            let script = fork.from[..fork.position].iter().copied().chain([option]);
            return Some((fork.start, fork.rank, script.collect()));
        }
    }

    /// Queues the options that a finished draw did not take, from decision `first_new` on.
    fn add(&mut self, played: &Tape, start: usize, rank: DrawRank, first_new: usize) {
        if self.open_count >= OPEN_COUNT_MAX {
            self.has_gaps = true;
            return;
        }
        // Queue no alternatives beyond the first state that an earlier run also reached. That run
        // covers the later decisions.
        let mut marks = played.marks.iter().filter(|it| it.position >= first_new);
        let known = marks.find(|it| !self.seen.insert(it.effect));
        let end = known.map_or(played.taken.len(), |it| it.position);
        let (from, mut rarity) = (played.script(), 1_u64);
        for (position, &(_, option_count)) in played.taken[..end].iter().enumerate() {
            rarity = rarity.saturating_mul(option_count.into());
            if position < first_new {
                continue;
            }
            let rank = (played.priorities[position].max(rank.0), rank.1 + 1);
            let other_count = option_count - 1;
            let classes = [(rank.0 as u64) << 32 | u64::from(rank.1), rarity];
            for (heap, class) in self.heaps.iter_mut().zip(classes) {
                let lot = self.lots.below(lot_step(other_count));
                heap.push(Reverse((class, lot, self.forks.len())));
            }
            self.open_count += other_count as usize;
            self.forks.push(Fork {
                start,
                from: from.clone(),
                position,
                rank,
                other_count,
                offset: u32::try_from(self.lots.below(other_count.into())).unwrap_or(0),
                tried_count: 0,
            });
        }
    }
}

/// Returns the distance between the lots of the options of a fork. They are spread evenly over one
/// range, so that each pending draw of a class has the same chance to come next, however many
/// options its decision has.
fn lot_step(other_count: u32) -> u64 {
    (1 << 32) / u64::from(other_count)
}

/// Returns number `index` of a sequence that begins at `offset` and has each number below `count`
/// once. Numbers that follow each other are far apart, so that any beginning of the sequence is an
/// even sample.
pub(crate) fn permuted_index(count: u64, offset: u64, index: u64) -> u64 {
    let is_coprime = |&stride: &u64| {
        let (mut a, mut b) = (count, stride);
        while b > 0 {
            (a, b) = (b, a % b);
        }
        a == 1
    };
    // The golden ratio leaves the most even gaps.
    let golden = u64::try_from(u128::from(count) * 618_034 / 1_000_000).unwrap_or(1);
    let stride = (golden..count).find(is_coprime).unwrap_or(1);
    let number = u128::from(offset) + u128::from(index) * u128::from(stride);
    u64::try_from(number % u128::from(count)).unwrap_or(0)
}

/// Estimates how many runs cover the search's choices, assuming that each run meets as many options
/// as the one that `tape` recorded (Knuth's estimate).
fn guess(tape: &Tape) -> u64 {
    let rests = tape
        .marks
        .iter()
        .filter(|it| it.is_rest)
        .map(|it| it.position);
    let mut from = 0;
    let parts = rests.chain([tape.taken.len()]).map(|to| {
        let part = &tape.taken[std::mem::replace(&mut from, to)..to];
        part.iter()
            .fold(1_u64, |all, it| all.saturating_mul(it.1.into()))
    });
    parts.fold(0, u64::saturating_add)
}

/// Returns how often a search repeats a run of this cluster: [`REPEAT_COUNT`] times, or a tenth of
/// that if it is large.
pub(crate) fn repeat_count(run: &Simulation) -> usize {
    if run.swarm().kernel.store.task_count() < LARGE_TASK_COUNT {
        REPEAT_COUNT
    } else {
        REPEAT_COUNT / 10
    }
}

/// Returns the ties and timings that a run has recorded. A delay at either end of its range becomes
/// `Earliest` or `Latest`.
pub(crate) fn choices_of(run: &Simulation) -> Vec<Choice> {
    let made = run.choices_made().iter().map(|made| {
        let mut choice = made.choice.clone();
        if let (&ChoiceValue::Delay(ns), &ChoiceOptions::Between(least_ns, most_ns)) =
            (&choice.is, &made.options)
        {
            if ns == most_ns {
                choice.is = ChoiceValue::Latest;
            } else if ns == least_ns {
                choice.is = ChoiceValue::Earliest;
            }
        }
        choice
    });
    made.collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::collections::FlatSet;

    /// Throws two dice, of which only the sum has an effect, and then a coin. Goes on with each of
    /// the limits.
    fn throws(limits: &[usize]) -> (Vec<(usize, usize)>, bool) {
        let (mut queue, mut seen) = (DrawQueue::new(1, "test"), Vec::new());
        for &limit in limits {
            queue.each(limit, &mut |_, mut tape| {
                let sum = tape.decide_in_part(6) + tape.decide_in_part(6);
                tape.note_effect(|| sum as u64);
                seen.push((sum, tape.decide(2)));
                Some(tape)
            });
        }
        (seen, queue.is_whole())
    }

    #[test]
    fn what_follows_an_effect_is_played_once() {
        let (seen, is_whole) = throws(&[100]);
        assert_eq!(
            (seen.len(), FlatSet::from_iter(seen).len(), is_whole),
            (36 + 11, 22, true)
        );
    }

    #[test]
    fn too_many_draws_are_a_sample() {
        let (seen, is_whole) = throws(&[5]);
        assert_eq!((seen.len(), is_whole), (5, false));
        assert!(seen[0] == (0, 0) && seen[1] != seen[0], "{seen:?}");
    }

    #[test]
    fn a_sample_is_the_beginning_of_the_whole_search_and_can_go_on() {
        let (all, _) = throws(&[100]);
        for count in 1..all.len() {
            assert_eq!(throws(&[count]).0, all[..count]);
            assert_eq!(throws(&[count, 100]).0, all);
        }
    }

    #[test]
    fn scattered_numbers_are_all_different() {
        for count in 1..200 {
            let all = (0..count).map(|index| permuted_index(count, count / 3, index));
            assert!(all.collect::<FlatSet<_>>().into_iter().eq(0..count));
        }
    }
}
