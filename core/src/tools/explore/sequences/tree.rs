//! Lists the runs of a search, shortest first, and shares its budget among them.
//!
//! A run is one operation from one state. It is simulated under different ties and timings, and each such simulation is
//! a *draw*. A *level* has the runs for sequences of one length. Its end states are where the next level starts, so it
//! has to finish before that level is listed. The last level has most of the runs, and these are independent.

use std::ops::Range;
use std::sync::Arc;

use super::findings::Coverage;
use super::operations::sequence_count;
use super::play::{LevelRun, SequenceMove, SequencePlayer, SequenceResult};
use super::space::SearchSpace;
use crate::base::collections::{BTreeMap, BTreeSet, FlatSet};
use crate::base::rng::Stream;
use crate::state::chance::{DrawScript, Tape};
use crate::tools::explore::draws::{DrawLimits, GUESS_SLACK, guess};
use crate::tools::explore::likeness::has_unlisted_chance;
use crate::tools::explore::listing::listed_count_max;

/// A search that only samples ties and timing uses one in this many of the allowed runs, but at least
/// [`SAMPLE_COUNT_MIN`]. The set-up takes no more runs than such a sample.
const SAMPLE_SHARE: usize = 20;
/// A search that only samples ties and timing budgets at least this many simulations, if `--runs` allows that.
const SAMPLE_COUNT_MIN: usize = 1_000;
/// How many times a sample simulates the set-up, for a small and for a large cluster.
const START_COUNTS: [usize; 2] = [100, 8];
/// A sample without failures simulates one operation from one state of the cluster at most this many times.
const DRAW_COUNT_MAX: usize = 32;
/// A sample continues from at most this many of the states in which one operation can leave the cluster.
const END_COUNT_MAX: usize = 8;
/// A sample with failures budgets at least this many simulations for each operation, if `--runs` allows that.
const FAULT_DRAW_COUNT_MIN: usize = 16;
/// A search with failures samples this many times as many runs as a search without.
const FAULT_SAMPLE_FACTOR: usize = 4;
/// How many times each operation is simulated in the quick first pass with failures.
const BRIEF_DRAW_COUNT: usize = 48;

/// The runs of a search.
#[derive(Clone, Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub(super) struct SequenceTree {
    /// All runs listed so far. The list begins with one run of the set-up for each seed.
    pub(super) runs: Vec<TreeRun>,
    /// The results of the runs that were played so far.
    pub(super) results: Vec<SequenceResult>,
    /// The number of operations in the longest sequences listed so far.
    pub(super) depth: usize,
    pub(super) is_interrupted: bool,
    /// Whether the search has left out some tie, timing or cluster state, or is about to.
    pub(super) is_sample: bool,
    /// Whether a quick trial has shown that single operations with failures break every requirement. They then get only
    /// a few simulations each.
    is_brief: bool,
    /// Whether the list of runs is complete, so that no longer sequences will be added.
    is_listed: bool,
    states: Vec<TreeState>,
    /// Maps the hash of a state to its index in `states`.
    seen: BTreeMap<u64, usize>,

    broken: FlatSet<usize>,
    /// For each operation, the estimated number of simulations that cover all of its ties and timings.
    weights: Vec<u64>,
}

#[derive(Clone, Debug)]
pub(super) struct TreeRun {
    pub(super) seed: u64,
    /// The set-up and the operations that lead to the state from which this run starts.
    pub(super) path: Arc<[SequenceMove]>,
    /// The index of the operation, or `None` for the set-up.
    pub(super) operation: Option<usize>,
    pub(super) limits: DrawLimits,
    /// Whether the run starts from a state of the cluster that is reached with default ties and timing only.
    is_first: bool,
    /// The index of the state that the run reaches with default ties and timing. None for the longest sequences.
    next: Option<usize>,
}

#[derive(Clone, Debug)]
struct TreeState {
    /// The index of the first run that reached this state. `script` has the decisions with which it did.
    run: usize,
    script: DrawScript,
    /// Whether this state is reached with default ties and timing only. Such states are enough to cover every sequence.
    is_first: bool,
    /// A hash of where the tasks are that can concern a requirement.
    placement: u64,
    /// For each operation, the index of the first one that has the same effect in this state.
    operations: Vec<u32>,
    /// For each operation, the index of the run that simulates it, or an equivalent one, from this state. Empty if the
    /// search does not continue from here.
    runs: Vec<Option<u32>>,
}

impl TreeRun {
    /// Creates a pending run from a state of the cluster that is reached with default ties and timing only.
    pub(super) const fn new(
        seed: u64,
        path: Arc<[SequenceMove]>,
        operation: Option<usize>,
        limits: DrawLimits,
    ) -> Self {
        Self {
            seed,
            path,
            operation,
            limits,
            is_first: true,
            next: None,
        }
    }

    /// Whether any operation of the sequence has no visible bearing on a requirement.
    fn is_unrelated(&self, space: &SearchSpace) -> bool {
        self.operations()
            .iter()
            .any(|&it| space.unrelated.has_operation(&space.operations[it]))
    }

    /// Returns the indexes of all operations of the sequence, including this run's own.
    pub(super) fn operations(&self) -> Vec<usize> {
        self.path
            .iter()
            .filter_map(|it| it.0)
            .chain(self.operation)
            .collect()
    }
}

impl SequenceTree {
    /// The tree with the runs of the set-up.
    pub(super) fn new(space: &SearchSpace) -> Self {
        let search = &space.search;
        let seed_count = search
            .seed_count
            .clamp(1, search.run_count_max.max(1) as u64);
        let limits = start_limits(space, seed_count);
        let starts = (0..seed_count).map(|offset| {
            let seed = space.scenario.seed.wrapping_add(offset);
            TreeRun::new(seed, Arc::default(), None, limits)
        });
        Self {
            runs: starts.collect(),
            is_listed: search.depth == 0,
            is_sample: space.may_start_better || has_unlisted_chance(&space.scenario),
            ..Self::default()
        }
    }

    /// Returns the numbers of the runs that must finish before longer sequences can be listed. None once all are
    /// listed.
    pub(super) fn level(&self) -> Option<Range<usize>> {
        (!self.is_listed).then_some(self.results.len()..self.runs.len())
    }

    /// Simulates the run with this number. Its end states are kept if another level follows.
    pub(super) fn play(
        &self,
        space: &SearchSpace,
        player: &mut SequencePlayer,
        number: usize,
    ) -> LevelRun {
        let end_count_max = match self.runs[number].operation {
            _ if self.is_listed => 0,
            Some(_) if self.is_sample => END_COUNT_MAX,
            _ => usize::MAX,
        };
        space.play(player, &self.runs[number], end_count_max)
    }

    /// Takes the results of the current level, and lists the next level. Missing results interrupt the search.
    pub(super) fn add_level(&mut self, space: &SearchSpace, played: Vec<LevelRun>) {
        let (first_run, first_state) = (self.results.len(), self.states.len());
        let (mut firsts, mut others) = (Vec::new(), Vec::new());
        for (number, LevelRun { result, ends }) in (first_run..).zip(played) {
            self.is_sample |= !result.is_whole;
            self.broken.extend(result.broken.iter().copied());
            self.results.push(result);
            for (index, end) in ends.into_iter().enumerate() {
                let is_first = index == 0 && self.runs[number].is_first;
                if is_first { &mut firsts } else { &mut others }
                    .push((number, index, is_first, end));
            }
        }
        if let Some(count) = space.deciding_count(self.results.iter()) {
            self.results.truncate(count);
            self.runs.truncate(count);
            firsts.retain(|it| it.0 < count);
            others.clear();
        }
        self.is_interrupted = self.results.len() < self.runs.len();
        for (run, index, is_first, end) in firsts.into_iter().chain(others) {
            let new = self.states.len();
            // When sampling, do not merge a state reached with default ties and timing into an equal one reached
            // otherwise. The sample may not continue from the latter.
            let is_enough = |&it: &usize| !self.is_sample || !is_first || self.states[it].is_first;
            let known = end
                .key
                .and_then(|key| self.seen.get(&key).copied())
                .filter(is_enough);
            if known.is_none() {
                self.seen.extend(end.key.map(|key| (key, new)));
                self.states.push(TreeState {
                    run,
                    script: end.script,
                    is_first,
                    placement: end.placement,
                    operations: end.operations,
                    runs: Vec::new(),
                });
            }
            if index == 0 {
                self.runs[run].next = Some(known.unwrap_or(new));
            }
        }
        // Stop listing once every requirement is broken, because a longer sequence would add nothing.
        self.is_listed = self.is_interrupted || self.broken.len() == space.requirements.len();
        if !self.is_listed {
            self.weigh(space, first_run);
            self.depth += 1;
            self.is_listed = self.depth == space.search.depth;
            self.list(space, first_state..self.states.len());
        }
    }

    /// Estimates how many simulations each operation needs, from the previous level or else from a trial after the
    /// set-up. Switches the search to sampling if that trial exceeds the run limit, or quickly breaks every
    /// requirement.
    fn weigh(&mut self, space: &SearchSpace, first_run: usize) {
        self.weights.resize(space.operations.len(), 1);
        if self.depth == 0 && self.is_soon_broken(space) {
            (self.is_sample, self.is_brief) = (true, true);
        }
        if self.is_sample || !space.has_draws() {
            return;
        }
        if self.depth > 0 {
            let mut sums = vec![(0, 0); self.weights.len()];
            for (run, result) in self.runs.iter().zip(&self.results).skip(first_run) {
                let sum = &mut sums[run.operation.unwrap_or(0)];
                *sum = (sum.0 + result.draws as u64, sum.1 + 1);
            }
            for (weight, (draws, runs)) in self.weights.iter_mut().zip(sums).filter(|it| it.1.1 > 0)
            {
                *weight = draws.div_ceil(runs);
            }
            return;
        }
        let (seed, mut player) = (self.runs[0].seed, SequencePlayer::default());
        let from = (
            seed,
            player.reach(space, seed, &[(None, DrawScript::default())]),
        );
        let most = (space.search.run_count_max as u64).saturating_mul(GUESS_SLACK);
        let factor = (self.states.len() * space.search.depth) as u64;
        let mut sum = 0_u64;
        for operation in (0..self.weights.len()).filter(|&it| space.may_follow(&[], it)) {
            let mut tape = Tape::new(DrawScript::default(), Some(Stream::new(seed, "guess")));
            tape.spare_count = usize::MAX;
            let tape = std::mem::take(space.step(from, Some(operation), tape, true).tape());
            self.weights[operation] = if space.search.fault_count_max > 0 {
                fault_guess(&tape, space)
            } else {
                guess(&tape)
            };
            sum = sum.saturating_add(self.weights[operation]);
            if sum.saturating_mul(factor) > most {
                self.is_sample = true;
                return;
            }
        }
    }

    /// Whether a quick trial of single operations with a few failures already breaks every requirement, so that a
    /// longer search is not needed. Always false without failures or without `only_expected`.
    fn is_soon_broken(&self, space: &SearchSpace) -> bool {
        let (search, mut player) = (&space.search, SequencePlayer::default());
        if search.fault_count_max == 0
            || !search.only_expected
            || space.operations.len() * BRIEF_DRAW_COUNT > sample_size(space) / 2
        {
            return false;
        }
        let operations = (0..space.operations.len()).filter(|&it| space.may_follow(&[], it));
        let operations = operations.filter(|&it| self.states[0].operations[it] as usize == it);
        let operations =
            operations.filter(|&it| !space.unrelated.has_operation(&space.operations[it]));
        let mut broken = self.broken.clone();
        operations.into_iter().any(|operation| {
            let run = TreeRun {
                path: [(None, self.states[0].script.clone())].into(),
                operation: Some(operation),
                limits: DrawLimits::sample(BRIEF_DRAW_COUNT),
                ..self.runs[0].clone()
            };
            broken.extend(space.play(&mut player, &run, 0).result.broken);
            broken.len() == space.requirements.len()
        })
    }

    /// Lists the runs from the newest states, and decides how many ties and timings each may try.
    fn list(&mut self, space: &SearchSpace, states: Range<usize>) {
        let search = &space.search;
        let listed = usize::try_from(listed_count_max(search.budget)).unwrap_or(usize::MAX);
        let spent: usize = self.results.iter().map(|it| it.draws).sum();
        let (before, left) = (
            self.runs.len(),
            search.run_count_max.min(listed).saturating_sub(spent),
        );
        let level_count = search.depth + 1 - self.depth;
        let lots = &mut Stream::new(space.scenario.seed, "sequences");
        if !self.is_sample && space.has_draws() {
            let share = left / level_count.min(2);
            if states
                .clone()
                .all(|state| self.expand(space, state, before + share))
                && self.share_by_weight(before, share)
            {
                return;
            }
            self.is_sample = true;
            self.unlist(before, states.clone());
        }
        // Covering every sequence with default ties and timing takes priority over trying other ties and timings.
        let least = if search.fault_count_max > 0 {
            FAULT_DRAW_COUNT_MIN
        } else {
            1
        };
        let (mut firsts, mut others): (Vec<usize>, Vec<usize>) =
            states.clone().partition(|&it| self.states[it].is_first);
        let mut share = left;
        if !firsts
            .iter()
            .all(|&state| self.expand(space, state, before + left / least))
        {
            self.unlist(before, states);
            share = left.div_ceil(level_count);
            lots.shuffle(&mut firsts);
            _ = firsts
                .iter()
                .all(|&state| self.expand(space, state, before + share.div_ceil(least)));
        }
        // A sequence is simulated once, and does not count against the sample, if one of its operations has no visible
        // bearing on a requirement. Services on other nodes then take no runs from those that a requirement is about.
        let listed = &self.runs[before..];
        let unrelated_count = listed.iter().filter(|it| it.is_unrelated(space)).count();
        let first_count = listed.len() - unrelated_count;
        let size = (sample_size(space) / search.depth)
            .max(first_count * least)
            .min(share.saturating_sub(unrelated_count));
        lots.shuffle(&mut others);
        others.retain(|_| !self.is_brief);
        self.put_new_placements_first(&firsts, &mut others);
        let most = before + unrelated_count + first_count.max(size / (4 * least));
        _ = others.iter().all(|&state| self.expand(space, state, most));
        let listed = self.runs[before..].iter();
        let related_count = listed.filter(|it| !it.is_unrelated(space)).count();
        let draws = (size / related_count.max(1)).max(1);
        let limits = DrawLimits::sample(match least {
            _ if std::mem::take(&mut self.is_brief) => BRIEF_DRAW_COUNT,
            1 => draws.min(DRAW_COUNT_MAX),
            _ => draws,
        });
        for run in self.runs[before..].iter_mut().filter(|_| space.has_draws()) {
            run.limits = if related_count > 0 && run.is_unrelated(space) {
                DrawLimits::ONE
            } else {
                limits
            };
        }
    }

    /// Sorts the cluster states in `others` so that a sample meets each placement of tasks before it meets any twice.
    /// States with the same placement differ only in their timing, or in services that no requirement is about.
    fn put_new_placements_first(&self, firsts: &[usize], others: &mut Vec<usize>) {
        let placement = |state: &usize| self.states[*state].placement;
        let mut seen = BTreeSet::new();
        seen.extend(firsts.iter().map(placement));
        let repeated: Vec<usize> = others
            .extract_if(.., |it| !seen.insert(placement(it)))
            .collect();
        others.extend(repeated);
    }

    /// Divides `share` simulations among the runs from index `before` on: half evenly, and half by estimated need.
    /// Returns false if that is unlikely to cover every tie and timing.
    fn share_by_weight(&mut self, before: usize, share: usize) -> bool {
        let (weights, runs) = (&self.weights, &mut self.runs[before..]);
        let weight = |run: &TreeRun| u128::from(weights[run.operation.unwrap_or(0)]);
        let (sum, count) = (
            runs.iter().map(weight).sum::<u128>().max(1),
            runs.len().max(1),
        );
        let slack = if self.depth == 1 { GUESS_SLACK } else { 1 };
        let spare = share.saturating_sub(count);
        for run in runs {
            let own = usize::try_from(weight(run) * spare as u128 / sum).unwrap_or(spare);
            let most = 1 + usize::midpoint(spare / count, own);
            run.limits = DrawLimits {
                most,
                sample: most.min(DRAW_COUNT_MAX.max(most / 4)),
            };
        }
        sum <= share as u128 * u128::from(slack)
    }

    fn unlist(&mut self, before: usize, states: Range<usize>) {
        self.runs.truncate(before);
        for state in &mut self.states[states] {
            state.runs = Vec::new();
        }
    }

    /// Adds a run for each distinct operation that can follow a state. Returns false if that would exceed `most` runs
    /// in all.
    fn expand(&mut self, space: &SearchSpace, state: usize, most: usize) -> bool {
        let TreeState {
            run,
            script,
            is_first,
            ..
        } = &self.states[state];
        let (run, is_first) = (&self.runs[*run], *is_first);
        let path: Arc<[SequenceMove]> = run
            .path
            .iter()
            .cloned()
            .chain([(run.operation, script.clone())])
            .collect();
        let (seed, done) = (run.seed, run.operations());
        for operation in 0..space.operations.len() {
            let same = self.states[state].operations[operation];
            let run = match self.run_of(state, same as usize) {
                _ if !space.may_follow(&done, operation) => None,
                Some(run) => Some(run),
                None if self.is_sample
                    && !is_first
                    && space.unrelated.has_operation(&space.operations[operation]) =>
                {
                    None
                }
                None if self.runs.len() >= most => return false,
                None => {
                    self.runs.push(TreeRun {
                        seed,
                        path: Arc::clone(&path),
                        operation: Some(operation),
                        limits: DrawLimits::ONE,
                        is_first,
                        next: None,
                    });
                    Some(short(self.runs.len() - 1))
                }
            };
            self.states[state].runs.push(run);
        }
        true
    }

    fn run_of(&self, state: usize, operation: usize) -> Option<u32> {
        *self.states[state].runs.get(operation)?
    }

    /// Counts the sequences that the finished runs cover, including those that pass through equivalent states.
    pub(super) fn coverage(&self, space: &SearchSpace, results: &[SequenceResult]) -> Coverage {
        let sequences = sequence_count(&space.operations, self.depth)
            .saturating_mul(space.search.seed_count.max(1));
        // For each state, the number of sequences of the current length that lead to it.
        let mut ways = vec![0_u64; self.states.len()];
        let starts = self.runs.iter().take_while(|it| it.operation.is_none());
        for state in starts.filter_map(|it| it.next) {
            ways[state] += 1;
        }
        let mut covered = 0_u64;
        for _ in 0..self.depth {
            let counts = std::mem::replace(&mut ways, vec![0; self.states.len()]);
            for (state, count) in self.states.iter().zip(counts) {
                let runs = state.runs.iter().flatten().map(|&it| it as usize);
                for run in runs.filter(|&it| it < results.len()) {
                    covered = covered.saturating_add(count);
                    if let Some(next) = self.runs[run].next {
                        ways[next] = ways[next].saturating_add(count);
                    }
                }
            }
        }
        Coverage {
            depth: self.depth,
            sequences,
            covered,
            runs: results.iter().map(|it| it.draws).sum(),
        }
    }
}

/// Returns how many times the set-up may be simulated for each of `seed_count` seeds.
pub(super) fn start_limits(space: &SearchSpace, seed_count: u64) -> DrawLimits {
    let share = sample_size(space) / usize::try_from(seed_count).unwrap_or(usize::MAX);
    let sample = START_COUNTS[usize::from(space.is_large)] * (1 + space.search.fault_count_max);
    DrawLimits {
        most: (share / 2).max(1),
        sample: sample.min(share / 4).max(1),
    }
}

/// Returns the total number of simulations for a search that only samples ties and timing.
fn sample_size(space: &SearchSpace) -> usize {
    let (most, has_faults) = (space.search.run_count_max, space.search.fault_count_max > 0);
    let size = (most / SAMPLE_SHARE).max(SAMPLE_COUNT_MIN);
    size.saturating_mul(if has_faults { FAULT_SAMPLE_FACTOR } else { 1 })
        .min(most)
}

/// Estimates how many simulations cover every tie, timing and failure of an operation. Unlike [`guess`], it assumes
/// that only a few of the possible failures strike in one run, and that each adds a few decisions.
fn fault_guess(tape: &Tape, space: &SearchSpace) -> u64 {
    let options: u64 = tape.taken.iter().map(|it| u64::from(it.1)).sum();
    let fault_count = u32::try_from(space.search.fault_count_max).unwrap_or(u32::MAX);
    options
        .saturating_mul(GUESS_SLACK)
        .saturating_pow(fault_count)
}

/// Narrows an index to 32 bits to save memory, since every state stores indexes for each operation.
pub(super) fn short(number: usize) -> u32 {
    u32::try_from(number).unwrap_or(u32::MAX)
}
