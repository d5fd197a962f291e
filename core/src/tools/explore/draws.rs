//! Repeats a run for every combination of random choices, or for a sample of the combinations.
//!
//! A *draw* is one such repetition. Its [`Tape`] dictates the first decisions from a *script*, and records every
//! decision that the run meets. The options that were not taken become the scripts of further draws, ordered by
//! priority and then by the fewest departures from the first draw. When no script is left, every combination has run
//! exactly once, or has reached the same state as one that has.

use crate::base::collections::{BTreeSet, FlatMap};
use crate::base::rng::Stream;
use crate::run::simulation::Simulation;
use crate::state::chance::{Choice, ChoiceOptions, ChoiceValue, DrawPriority, DrawScript, Tape};

/// From this many tasks on, a cluster counts as large: its runs are slow, so searches make fewer of them.
const LARGE_TASK_COUNT: usize = 200;
/// An exhaustive search is still attempted if its estimated number of runs exceeds the limit by up to this factor. The
/// estimate is too high because many ties and timings have equal effects.
pub(super) const GUESS_SLACK: u64 = 8;
/// Limits on how many times a run is repeated with different choices.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct DrawLimits {
    /// Every combination of choices is tried if that takes at most this many runs.
    pub(super) most: usize,
    /// The number of runs to sample if trying every combination would take more than `most`.
    pub(super) sample: usize,
}

/// How many runs were made, and whether they covered every combination of choices.
#[derive(Clone, Copy, Debug)]
pub(super) struct DrawCount {
    pub(super) count: usize,
    pub(super) is_whole: bool,
}

/// A pending run that repeats the decisions in `from` up to `position`, and takes `option` there.
struct Departure {
    from: DrawScript,
    position: usize,
    option: u32,
}

/// The sort key of a pending run: the lowest priority among the decisions that it changes, and their number.
type DrawRank = (DrawPriority, usize);

/// The combinations of choices that have yet to run.
#[derive(Default)]
struct DrawQueue {
    open: FlatMap<DrawRank, Vec<Departure>>,
    /// Hashes of the effects that the choices of earlier runs have had.
    seen: BTreeSet<u64>,
}

impl DrawQueue {
    /// Returns the number of pending runs with this priority or a higher one.
    fn count(&self, lowest: DrawPriority) -> usize {
        self.open
            .iter()
            .filter(|it| it.0.0 <= lowest)
            .map(|it| it.1.len())
            .sum()
    }

    /// Queues the options that a finished run did not take, from decision `first_new` on and down to priority `lowest`.
    fn add(&mut self, played: &Tape, (rank, first_new): (DrawRank, usize), lowest: DrawPriority) {
        // Queue no alternatives beyond the first state that an earlier run also reached. That run covers the later
        // decisions.
        let mut marks = played.marks.iter().filter(|it| it.position >= first_new);
        let known = marks.find(|it| !self.seen.insert(it.effect));
        let from = played.script();
        for position in first_new..known.map_or(played.taken.len(), |it| it.position) {
            let (taken, options) = played.taken[position];
            let priority = played.priorities[position].max(rank.0);
            if priority <= lowest {
                let others = (0..options)
                    .filter(|&it| it != taken)
                    .map(|option| Departure {
                        from: from.clone(),
                        position,
                        option,
                    });
                self.open
                    .entry((priority, rank.1 + 1))
                    .or_default()
                    .extend(others);
            }
        }
    }

    /// Removes a random pending run among those with the best rank, and returns its rank and its decisions.
    fn take(&mut self, lots: &mut Stream) -> Option<(DrawRank, DrawScript)> {
        let (&rank, all) = self.open.iter_mut().find(|it| !it.1.is_empty())?;
        let index = usize::try_from(lots.below(all.len() as u64)).unwrap_or(0);
        let Departure {
            from,
            position,
            option,
        } = all.swap_remove(index);
        Some((
            rank,
            from[..position].iter().copied().chain([option]).collect(),
        ))
    }
}

impl DrawLimits {
    pub(super) const ONE: Self = Self::sample(1);

    /// Returns limits that allow `count` runs, whether or not these cover every tie and timing.
    pub(super) const fn sample(count: usize) -> Self {
        Self {
            most: count,
            sample: count,
        }
    }

    /// Calls `play` once for each combination of choices, within the limits. The first call takes the first option of
    /// every decision. `play` returns the tape with the decisions that it met, or `None` to stop.
    ///
    /// `seed` and `purpose` determine the sample. `is_scripted` says that some options are never taken at random, so
    /// the sample has to come from the queue.
    pub(super) fn each(
        self,
        (seed, purpose): (u64, &str),
        is_scripted: bool,
        play: &mut dyn FnMut(Tape) -> Option<Tape>,
    ) -> DrawCount {
        let mut lots: Option<Stream> = None;
        let (mut tape, mut queue) = (Tape::default(), DrawQueue::default());
        // The sort key of the current run and the number of its prescribed decisions. None for a fully random run.
        let mut origin = Some(((DrawPriority::First, 0), 0));
        let (mut count, mut least_guess, mut is_hopeless) = (0, u64::MAX, false);
        loop {
            if !is_hopeless {
                let open_count = queue.count(DrawPriority::Last);
                tape.spare_count = self.most.saturating_sub(count + open_count);
            }
            count += 1;
            let Some(played) = play(tape) else {
                return DrawCount {
                    count,
                    is_whole: false,
                };
            };
            if let Some(origin) = origin {
                if !is_hopeless {
                    queue.add(&played, origin, DrawPriority::Last);
                    least_guess = least_guess.min(guess(&played));
                } else if count + queue.count(DrawPriority::Usual) < self.sample {
                    queue.add(&played, origin, DrawPriority::Usual);
                }
            }
            let open_count = queue.count(DrawPriority::Last);
            if open_count == 0 && !is_hopeless {
                return DrawCount {
                    count,
                    is_whole: true,
                };
            }
            is_hopeless |= count + open_count > self.most
                || count >= self.sample && least_guess / GUESS_SLACK > self.most as u64;
            if is_hopeless && count >= self.sample.min(self.most) {
                return DrawCount {
                    count,
                    is_whole: false,
                };
            }
            let lots = lots.get_or_insert_with(|| Stream::new(seed, purpose));
            // Queued runs all begin like the first run. So a sample alternates them with fully random runs, unless it
            // has room for all queued runs that matter.
            let is_urgent = queue.count(DrawPriority::First) > 0
                || (1..=self.sample.saturating_sub(count))
                    .contains(&queue.count(DrawPriority::Usual));
            let is_free = is_hopeless && !is_scripted && !is_urgent && count % 2 == 0;
            let next = if is_free { None } else { queue.take(lots) };
            origin = next.as_ref().map(|it| (it.0, it.1.len()));
            let script = next.map(|it| it.1).unwrap_or_default();
            tape = Tape::new(script, Some(Stream::new(lots.next_u64(), "draw")));
        }
    }
}

/// Estimates how many runs cover every tie and timing, assuming that each run meets as many options as the one that
/// `tape` recorded (Knuth's estimate).
pub(super) fn guess(tape: &Tape) -> u64 {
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

/// Whether the cluster has so many tasks that a search should make fewer runs.
pub(super) fn is_large(run: &Simulation) -> bool {
    run.swarm().kernel.store.task_count() >= LARGE_TASK_COUNT
}

/// Returns the ties and timings that a run has recorded. A delay at either end of its range becomes `Earliest` or
/// `Latest`.
pub(super) fn choices_of(run: &Simulation) -> Vec<Choice> {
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

    /// Throws two dice, of which only the sum has an effect, and then a coin.
    fn throws(limits: DrawLimits) -> (FlatSet<(usize, usize)>, DrawCount) {
        let mut seen = FlatSet::new();
        let count = limits.each((1, "test"), false, &mut |mut tape| {
            let sum = tape.decide_in_part(6) + tape.decide_in_part(6);
            tape.note_effect(|| sum as u64);
            seen.insert((sum, tape.decide(2)));
            Some(tape)
        });
        (seen, count)
    }

    #[test]
    fn what_follows_an_effect_is_played_once() {
        let (seen, draws) = throws(DrawLimits {
            most: 100,
            sample: 5,
        });
        assert_eq!(
            (seen.len(), draws.count, draws.is_whole),
            (22, 36 + 11, true)
        );
    }

    #[test]
    fn too_many_draws_are_a_sample() {
        let (seen, draws) = throws(DrawLimits {
            most: 10,
            sample: 5,
        });
        assert_eq!((draws.count, draws.is_whole), (5, false));
        assert!(seen.contains(&(0, 0)) && seen.len() > 1, "{seen:?}");
    }
}
