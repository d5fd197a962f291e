//! Plays something once for each way in which chance can decide it, or for a sample of them.
//!
//! Each draw tells which decisions it has met. Their other options become the scripts of further draws, by their
//! priority and then those with the fewest departures first.
//! When none is left, every way has been played exactly once, or has joined one that was.

use crate::base::collections::{BTreeSet, FlatMap};
use crate::base::rng::Stream;
use crate::run::simulation::Simulation;
use crate::state::chance::{Choice, ChoiceOptions, ChoiceValue, DrawPriority, DrawScript, Tape};

/// From this many tasks on, a run is slow enough to make do with fewer.
const LARGE_TASK_COUNT: usize = 200;
/// Equal effects save more than a guess knows, so it may exceed a limit by this factor.
pub(super) const GUESS_SLACK: u64 = 8;
/// How many draws are played.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct DrawLimits {
    /// If all draws are no more than this.
    pub(super) most: usize,
    /// Otherwise.
    pub(super) sample: usize,
}

/// How many were played.
#[derive(Clone, Copy, Debug)]
pub(super) struct DrawCount {
    pub(super) count: usize,
    pub(super) is_whole: bool,
}

/// The script that takes another option at one decision of a draw.
struct Departure {
    from: DrawScript,
    position: usize,
    option: u32,
}

/// The place of a draw in the queue: the lowest priority among its departures, and their number.
type DrawRank = (DrawPriority, usize);

/// The draws that are still to be played.
#[derive(Default)]
struct DrawQueue {
    open: FlatMap<DrawRank, Vec<Departure>>,
    /// The effects that draws have had.
    seen: BTreeSet<u64>,
}

impl DrawQueue {
    /// Returns the number of draws that have this priority or a higher one.
    fn count(&self, lowest: DrawPriority) -> usize {
        self.open
            .iter()
            .filter(|it| it.0.0 <= lowest)
            .map(|it| it.1.len())
            .sum()
    }

    /// Adds the other options of the decisions that a draw has met after its script, down to a priority.
    fn add(&mut self, played: &Tape, (rank, first_new): (DrawRank, usize), lowest: DrawPriority) {
        // What follows a known effect is left to the draw that had it first.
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

    /// Removes a random one of the draws with the best rank.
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

    /// So many, whether or not these are all.
    pub(super) const fn sample(count: usize) -> Self {
        Self {
            most: count,
            sample: count,
        }
    }

    /// Plays the draws. The first takes the first option of every decision. `play` gives the tape back, or none to stop.
    /// `purpose` and the seed choose the sample. With `is_scripted`, some decisions are only taken by a script.
    pub(super) fn each(
        self,
        (seed, purpose): (u64, &str),
        is_scripted: bool,
        play: &mut dyn FnMut(Tape) -> Option<Tape>,
    ) -> DrawCount {
        let mut lots: Option<Stream> = None;
        let (mut tape, mut queue) = (Tape::default(), DrawQueue::default());
        // The rank of the present draw and the length of its script, unless it is a random one.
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
            // A sample of departures alone would keep to the beginning of the first draw, unless it has room for all that matter.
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

/// The number of draws if all had as many options as this one (Knuth's estimate).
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

/// Whether a run costs so much that there should be fewer.
pub(super) fn is_large(run: &Simulation) -> bool {
    run.swarm().kernel.store.task_count() >= LARGE_TASK_COUNT
}

/// The choices of a run that has noted them, with words for the ends of a range.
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
