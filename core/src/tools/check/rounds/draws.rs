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

use super::run_scheduler::LaneNeed;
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
/// The estimated number of draws from one state is at most 2 to this power.
const GUESS_LOG_MAX: usize = 30;

/// The sort key of a pending draw.
#[derive(Clone, Copy, Debug)]
struct DrawRank {
    /// The lowest priority among the decisions that the draw changes.
    priority: DrawPriority,
    /// The number of decisions that the draw changes.
    change_count: u32,
}

impl DrawRank {
    /// Returns a number that orders ranks by their priority, and then by their number of changes.
    fn class(self) -> u64 {
        (self.priority as u64) << 32 | u64::from(self.change_count)
    }
}

/// A draw that has yet to run.
struct PendingDraw {
    /// The index of the state to start from.
    start: usize,
    rank: DrawRank,
    script: DrawScript,
}

/// A decision of a finished draw, whose other options are pending draws.
#[derive(Clone, Debug)]
struct Fork {
    /// The index of the state from which the finished draw has started.
    start: usize,
    /// All decisions of the finished draw.
    script: DrawScript,
    /// The index of this decision in `script`.
    position: usize,
    rank: DrawRank,
    /// The number of options that the finished draw did not take.
    other_count: u32,
    /// Which of the other options is tried first.
    offset: u32,
    tried_count: u32,
}

impl Fork {
    /// Returns the draw that takes the next untried option, and counts that option as tried.
    fn next_draw(&mut self) -> PendingDraw {
        let other = permuted_index(
            self.other_count.into(),
            self.offset.into(),
            self.tried_count.into(),
        );
        self.tried_count += 1;

        // Skip the option that the finished draw has taken.
        let mut option = u32::try_from(other).unwrap_or(0);
        if option >= self.script[self.position] {
            option += 1;
        }

        let earlier = self.script[..self.position].iter().copied();
        PendingDraw {
            start: self.start,
            rank: self.rank,
            script: earlier.chain([option]).collect(),
        }
    }
}

/// A fork in a [`ForkHeap`], ordered by its class and then by a random lot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct QueuedFork {
    class: u64,
    lot: u64,
    /// The index in [`DrawQueue::forks`].
    index: usize,
}

type ForkHeap = BinaryHeap<Reverse<QueuedFork>>;

/// The combinations of choices that have yet to run. A queue that has stopped at a limit can go on
/// with a higher one.
#[derive(Clone, Debug)]
pub(crate) struct DrawQueue {
    rng: Stream,
    /// Whether some options are never taken at random, so that all draws have to go by their rank.
    pub(crate) is_scripted: bool,
    /// The value for [`Tape::spare_count`].
    pub(crate) spare_count: usize,
    /// For each state that the draws can start from, the number of draws after which it goes before
    /// other ties and timings. The list is ascending, and may grow.
    pub(crate) due_counts: Arc<[usize]>,
    /// How many of the states have had their first draw.
    started_count: usize,
    forks: Vec<Fork>,
    by_rank: ForkHeap,
    /// The forks by how likely a random run is to reach them. The draws take turns between this and
    /// `by_rank`. By rank alone, all early draws would begin like the first one.
    by_likelihood: ForkHeap,
    /// Hashes of the effects that the choices of earlier runs have had.
    seen: BTreeSet<u64>,
    count: usize,
    /// The number of untried options in all forks.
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
            rng: Stream::new(seed, purpose),
            is_scripted: false,
            spare_count: usize::MAX,
            due_counts: Arc::new([0]),
            started_count: 0,
            forks: Vec::new(),
            by_rank: ForkHeap::new(),
            by_likelihood: ForkHeap::new(),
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
    pub(crate) fn play_draws(
        &mut self,
        count_max: usize,
        play: &mut dyn FnMut(usize, Tape) -> Option<Tape>,
    ) {
        while self.count < count_max
            && let Some(PendingDraw {
                start,
                rank,
                script,
            }) = self.next()
        {
            let scripted_count = script.len();
            // Past its script, the first draw takes the first options, and later ones random ones.
            let rng = (self.count > 0).then(|| Stream::new(self.rng.next_u64(), "draw"));
            let mut tape = Tape::new(script, rng);
            tape.spare_count = self.spare_count;
            self.count += 1;

            let Some(played) = play(start, tape) else {
                self.drop_pending_draws();
                break;
            };
            self.log_sum += guess(&played).max(1).ilog2() as usize;
            self.add_forks(&played, start, rank, scripted_count);
        }

        if self.open_count == 0 {
            // Free the memory of the forks.
            self.forks = Vec::new();
            self.by_rank = ForkHeap::new();
            self.by_likelihood = ForkHeap::new();
        }
    }

    /// Drops all pending draws, including those from states that have had none.
    fn drop_pending_draws(&mut self) {
        self.open_count = 0;
        self.has_gaps = true;
        self.started_count = self.due_counts.len();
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
        let per_state = 1_usize << (self.log_sum / self.count.max(1)).min(GUESS_LOG_MAX);
        let total = per_state.saturating_mul(self.due_counts.len()) / GUESS_SLACK;
        total.max(self.count + self.open_count)
    }

    pub(crate) fn need(&self) -> LaneNeed {
        if self.is_empty() {
            LaneNeed::Done
        } else {
            LaneNeed::Estimated(self.estimate())
        }
    }

    /// Removes the next pending draw, which is the first one from a new state if such a state is
    /// due.
    fn next(&mut self) -> Option<PendingDraw> {
        if let Some(&due_count) = self.due_counts.get(self.started_count)
            && (due_count <= self.count || self.open_count == 0)
        {
            let start = self.started_count;
            self.started_count += 1;
            let rank = DrawRank {
                priority: DrawPriority::Usual,
                // Any state but the first counts as one changed decision.
                change_count: u32::from(start > 0),
            };
            return Some(PendingDraw {
                start,
                rank,
                script: DrawScript::default(),
            });
        }

        if self.open_count == 0 {
            return None;
        }
        self.take_from_fork()
    }

    fn take_from_fork(&mut self) -> Option<PendingDraw> {
        let heap = if !self.is_scripted && self.count.is_multiple_of(2) {
            &mut self.by_likelihood
        } else {
            &mut self.by_rank
        };

        loop {
            let Reverse(mut queued) = heap.pop()?;
            let fork = &mut self.forks[queued.index];
            if fork.tried_count == fork.other_count {
                continue;
            }

            self.open_count -= 1;
            queued.lot += lot_step(fork.other_count);
            heap.push(Reverse(queued));
            return Some(fork.next_draw());
        }
    }

    /// Queues the options that a finished draw did not take, from decision `first_new` on.
    fn add_forks(&mut self, played: &Tape, start: usize, played_rank: DrawRank, first_new: usize) {
        if self.open_count >= OPEN_COUNT_MAX {
            self.has_gaps = true;
            return;
        }

        // Queue no alternatives beyond the first state that an earlier run also reached. That run
        // covers the later decisions.
        let end = self.note_effects(played, first_new);
        let script = played.script();
        // One in so many random runs makes the same decisions as this draw so far.
        let mut rarity = 1_u64;
        for (position, taken) in played.taken[..end].iter().enumerate() {
            let option_count = taken.option_count;
            rarity = rarity.saturating_mul(option_count.into());
            if position < first_new {
                continue;
            }

            let rank = DrawRank {
                priority: played.priorities[position].max(played_rank.priority),
                change_count: played_rank.change_count + 1,
            };
            let other_count = option_count - 1;
            self.push_fork(start, script.clone(), position, rank, rarity, other_count);
        }
    }

    /// Notes the effects of a draw from decision `first_new` on, up to one that was seen before.
    /// Returns the number of decisions before that one, or of all if every effect is new.
    fn note_effects(&mut self, played: &Tape, first_new: usize) -> usize {
        for mark in &played.marks {
            if mark.position >= first_new && !self.seen.insert(mark.effect) {
                return mark.position;
            }
        }
        played.taken.len()
    }

    /// Stores a new [`Fork`], and enters it into both heaps, each with a lot of its own. One in
    /// `rarity` random runs reaches it.
    fn push_fork(
        &mut self,
        start: usize,
        script: DrawScript,
        position: usize,
        rank: DrawRank,
        rarity: u64,
        other_count: u32,
    ) {
        let mut entry = |class| {
            Reverse(QueuedFork {
                class,
                lot: self.rng.below(lot_step(other_count)),
                index: self.forks.len(),
            })
        };
        self.by_rank.push(entry(rank.class()));
        self.by_likelihood.push(entry(rarity));
        self.open_count += other_count as usize;

        self.forks.push(Fork {
            start,
            script,
            position,
            rank,
            other_count,
            offset: u32::try_from(self.rng.below(other_count.into())).unwrap_or(0),
            tried_count: 0,
        });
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
    // The golden ratio leaves the most even gaps.
    let golden = u64::try_from(u128::from(count) * 618_034 / 1_000_000).unwrap_or(1);
    let stride = (golden..count)
        .find(|&stride| greatest_common_divisor(count, stride) == 1)
        .unwrap_or(1);

    let number = u128::from(offset) + u128::from(index) * u128::from(stride);
    u64::try_from(number % u128::from(count)).unwrap_or(0)
}

const fn greatest_common_divisor(mut a: u64, mut b: u64) -> u64 {
    while b > 0 {
        (a, b) = (b, a % b);
    }
    a
}

/// Estimates how many runs cover the search's choices, assuming that each run meets as many options
/// as the one that `tape` recorded (Knuth's estimate).
fn guess(tape: &Tape) -> u64 {
    let idle_positions = tape
        .marks
        .iter()
        .filter(|mark| mark.is_rest)
        .map(|mark| mark.position);

    // Equal idle states are searched once, so the options only multiply between two of them.
    let mut total = 0_u64;
    let mut from = 0;
    for to in idle_positions.chain([tape.taken.len()]) {
        let combination_count = tape.taken[from..to]
            .iter()
            .map(|taken| u64::from(taken.option_count))
            .fold(1, u64::saturating_mul);
        total = total.saturating_add(combination_count);
        from = to;
    }
    total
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
    let choices = run.choices_made().iter().map(|made| {
        let mut choice = made.choice.clone();
        if let ChoiceValue::Delay(delay_ns) = choice.is
            && let ChoiceOptions::Between(least_ns, most_ns) = made.options
        {
            if delay_ns == most_ns {
                choice.is = ChoiceValue::Latest;
            } else if delay_ns == least_ns {
                choice.is = ChoiceValue::Earliest;
            }
        }
        choice
    });
    choices.collect()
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
            queue.play_draws(limit, &mut |_, mut tape| {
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
