//! The states that a search has reached, and the runs from them.
//!
//! A run is one operation from one state. It is simulated under different ties and timings, and
//! each such simulation is a *draw*. A *level* has the runs for sequences of one length. Its
//! [lane](super::lanes) decides when a run gets the next draws.

use std::borrow::Cow;
use std::ops::Range;
use std::sync::Arc;

use serde::Serialize;

use super::derive::sequence_count;
use super::play::{LevelRun, OperationChoices, RunEnd, RunProgress, SequenceResult};
use super::random_runs::RandomSequences;
use super::space::SearchSpace;
use crate::base::collections::{BTreeMap, FlatMap, StableSort as _};
use crate::base::rng::Stream;
use crate::state::chance::DrawScript;
use crate::tools::check::requirements::symmetry::has_unenumerable_randomness;
use crate::tools::check::requirements::unrelated::PlacementDigests;
use crate::tools::check::rounds::recipe::RunRecipe;

/// The runs of a search.
#[derive(Clone, Debug)]
pub(crate) struct SequenceTree {
    /// The directed runs listed so far, beginning with one run of the set-up for each seed.
    /// [`Self::close`] sorts them by length.
    pub(crate) runs: Vec<TreeRun>,
    /// The random runs, whose numbers follow those of `runs`. Empty until [`Self::close`].
    random: RandomSequences,
    /// The results of the first runs, up to one that has draws left to play. Empty until
    /// [`Self::close`].
    pub(crate) results: Vec<SequenceResult>,
    /// The number of operations in the longest sequences that count.
    pub(crate) depth: usize,
    pub(crate) is_interrupted: bool,
    /// Whether the search is known to leave out some tie, timing or cluster state.
    pub(crate) is_sample: bool,
    pub(crate) states: Vec<TreeState>,
    /// For each level, the indexes of the states whose runs are not listed yet.
    pub(crate) waiting: Vec<Vec<usize>>,
    /// For each level, how many states have their runs listed.
    pub(crate) admitted_counts: Vec<AdmittedCounts>,
    /// Maps the hash of each [first](TreeState::is_first) state to its index in `states`.
    first_states: BTreeMap<u64, usize>,
    /// Maps the hash of each other state to its index in `states`.
    other_states: BTreeMap<u64, usize>,
    /// The number of states for each level and [`PlacementDigests::related`].
    related_placements: PlacementCounts,
    /// The number of states for each level and [`PlacementDigests::named`].
    named_placements: PlacementCounts,
    /// For each broken requirement, the length of the shortest sequence that breaks it.
    broken: FlatMap<usize, usize>,
    rng: Stream,
}

/// How many [first](TreeState::is_first) states and how many others have their runs listed.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct AdmittedCounts {
    pub(crate) first: usize,
    pub(crate) other: usize,
}

#[derive(Clone, Debug, Default)]
struct PlacementCounts(BTreeMap<(usize, u64), usize>);

impl PlacementCounts {
    /// Counts a state, and returns how many earlier states of its level have the same placement.
    fn count(&mut self, level: usize, placement: u64) -> usize {
        let count = self.0.entry((level, placement)).or_default();
        *count += 1;
        *count - 1
    }
}

#[derive(Clone, Debug, Default)]
pub(crate) struct TreeRun {
    pub(crate) seed: u64,
    /// The set-up and the operations that lead to the state from which this run starts. Its length
    /// is the level.
    pub(crate) path: Arc<[OperationChoices]>,
    /// The index of the operation, or `None` for the set-up.
    pub(crate) operation: Option<usize>,
    /// The index of the state from which the run starts, or `None` for the set-up.
    pub(crate) state: Option<usize>,
    /// The number of draws that the run has been granted.
    pub(crate) granted_count: usize,
    /// The whole recipe of a random run, which has one draw and continues from no state.
    pub(crate) random: Option<Box<RunRecipe>>,
    pub(crate) progress: RunProgress,
    /// Whether any operation of the sequence has no visible bearing on a requirement.
    pub(crate) is_unrelated: bool,
    /// The index of the state that the run reaches with default ties and timing. None for the
    /// longest sequences.
    next: Option<usize>,
}

#[derive(Clone, Debug)]
pub(crate) struct TreeState {
    /// The index of the first run that reached this state. `script` has the decisions with which it
    /// did.
    run: usize,
    script: DrawScript,
    /// The level of the runs from this state.
    level: usize,
    /// Whether this state is reached with default ties and timing only. Such states are enough to
    /// cover every sequence.
    pub(crate) is_first: bool,
    /// Whether the runs from an equal state, which is no further from the set-up, stand for those
    /// from this one.
    pub(crate) is_repeat: bool,
    pub(crate) turn: StateTurn,
    /// For each operation, the index of the first one that has the same effect in this state.
    operations: Vec<u32>,
    /// For each operation, the index of the run that simulates it, or an equivalent one, from this
    /// state. Empty if the search does not continue from here.
    runs: Vec<Option<u32>>,
}

/// The sort key of a state among those that wait.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct StateTurn {
    /// Whether an operation with no visible bearing on a requirement has led to the state.
    pub(crate) is_unrelated: bool,
    /// Whether an earlier state of the level has the same placement of the tasks that can concern a
    /// requirement.
    pub(crate) has_known_placement: bool,
    /// How many earlier states of the level have the same placement of the services that a
    /// requirement names. So a rare one does not wait behind the many ways to place their
    /// neighbours.
    same_count: usize,
    lot: u64,
}

/// How much of all sequences a search has covered.
#[derive(Clone, Copy, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct Coverage {
    /// The greatest number of operations. A search ends early once every requirement is broken.
    pub depth: usize,
    /// The number of sequences of up to `depth` operations, for all seeds.
    pub sequences: u64,
    /// The number of sequences that were simulated, or are equivalent to one that was.
    pub covered: u64,
    /// The number of directed runs. Each simulates one operation, or the set-up, with one
    /// combination of ties and timing.
    pub runs: usize,
}

impl TreeState {
    /// Returns the indexes of the operations that have different effects in this state.
    pub(crate) fn distinct_operations(&self) -> impl Iterator<Item = usize> {
        (0..self.operations.len()).filter(|&it| self.operations[it] as usize == it)
    }
}

impl TreeRun {
    /// Returns the indexes of all operations of the sequence, including this run's own.
    pub(crate) fn operations(&self) -> Vec<usize> {
        if let Some(recipe) = &self.random {
            return recipe.operations.clone();
        }
        self.path
            .iter()
            .filter_map(|&(operation, _)| operation)
            .chain(self.operation)
            .collect()
    }

    pub(crate) fn level(&self) -> usize {
        match &self.random {
            Some(recipe) => recipe.operations.len(),
            None => self.path.len(),
        }
    }

    /// Whether the run has played the draws that it was granted, or has no more.
    pub(crate) const fn is_played(&self) -> bool {
        self.progress.is_done || self.progress.result.draws >= self.granted_count
    }
}

impl SequenceTree {
    /// The tree with the runs of the set-up.
    pub(crate) fn new(space: &SearchSpace) -> Self {
        let search = &space.search;
        let seed_count = search
            .seed_count
            .clamp(1, search.run_count_max.max(1) as u64);
        let starts = (0..seed_count).map(|offset| TreeRun {
            seed: space.scenario.seed.wrapping_add(offset),
            ..TreeRun::default()
        });

        Self {
            runs: starts.collect(),
            random: RandomSequences::default(),
            results: Vec::new(),
            depth: 0,
            is_interrupted: false,
            is_sample: space.may_start_better || has_unenumerable_randomness(&space.scenario),
            states: Vec::new(),
            waiting: vec![Vec::new(); search.depth + 1],
            admitted_counts: vec![AdmittedCounts::default(); search.depth + 1],
            first_states: BTreeMap::new(),
            other_states: BTreeMap::new(),
            related_placements: PlacementCounts::default(),
            named_placements: PlacementCounts::default(),
            broken: FlatMap::new(),
            rng: Stream::new(space.scenario.seed, "sequences"),
        }
    }

    pub(crate) fn state_of(&self, run: &TreeRun) -> Option<&TreeState> {
        run.state.map(|it| &self.states[it])
    }

    pub(crate) fn is_first(&self, run: &TreeRun) -> bool {
        self.state_of(run).is_none_or(|it| it.is_first)
    }

    /// Whether a search for every choice has to try every draw of a run.
    pub(crate) fn is_needed(&self, run: &TreeRun) -> bool {
        self.state_of(run).is_none_or(|it| !it.is_repeat)
    }

    /// Returns the length of sequences that is enough to break every requirement, if all are
    /// broken.
    pub(crate) fn breaking_length(&self, space: &SearchSpace) -> Option<usize> {
        let lengths = self.broken.values().copied();
        (self.broken.len() == space.requirements.len()).then(|| lengths.max().unwrap_or(0))
    }

    /// Takes the further draws of the run with this index, and the states in which they have ended.
    pub(crate) fn add(&mut self, index: usize, played: LevelRun) {
        let LevelRun { progress, ends } = played;
        let run = &self.runs[index];
        let result = &progress.result;

        for &requirement in &result.broken {
            let length = self.broken.entry(requirement).or_insert(usize::MAX);
            *length = run.level().min(*length);
        }
        let lacks_choices = result.has_endless_loop || (progress.is_done && !result.is_whole);
        self.is_sample |= lacks_choices && self.is_needed(run);

        // The very first draw of a run has the default ties and timing.
        let has_first_end = run.progress.result.draws == 0 && self.is_first(run);
        self.runs[index].progress = progress;
        for (number, end) in ends.into_iter().enumerate() {
            let is_first = has_first_end && number == 0;
            let state = self.add_state(index, end, is_first);
            if is_first {
                self.runs[index].next = Some(state);
            }
        }
    }

    /// Returns the index of the state in which a draw has ended. That is a new one unless the
    /// search has it already. `is_first` says whether default ties and timing alone lead to it.
    fn add_state(&mut self, run: usize, end: RunEnd, is_first: bool) -> usize {
        let level = self.runs[run].level() + 1;
        let equal_first = end.key.and_then(|key| self.first_states.get(&key).copied());
        let equal_other = end.key.and_then(|key| self.other_states.get(&key).copied());

        // The queue serves all levels in turn, so an equal state may be further from the set-up
        // than this one. Fewer operations can then follow it, and it cannot stand for this one.
        let can_stand_in = |&index: &usize| self.states[index].level <= level;
        if let Some(index) = equal_first.filter(can_stand_in) {
            return index;
        }
        // A first state is kept beside an equal one that is not first, because a sample may not
        // continue from that.
        let stand_in = equal_other.filter(can_stand_in);
        if !is_first && let Some(index) = stand_in {
            return index;
        }

        // The new state stands for the equal ones that are further from the set-up.
        self.mark_deeper_as_repeats(equal_first.into_iter().chain(equal_other), level);

        let new = self.states.len();
        if let Some(key) = end.key {
            if is_first {
                self.first_states.insert(key, new);
            } else {
                self.other_states.insert(key, new);
            }
        }
        let turn = self.next_turn(run, level, end.placements);
        self.states.push(TreeState {
            run,
            script: end.script,
            level,
            is_first,
            is_repeat: stand_in.is_some(),
            turn,
            operations: end.operations,
            runs: Vec::new(),
        });
        self.waiting[level].push(new);
        new
    }

    /// Marks the states with these indexes as repetitions, if they are beyond `level`.
    fn mark_deeper_as_repeats(&mut self, indexes: impl Iterator<Item = usize>, level: usize) {
        for index in indexes {
            let state = &mut self.states[index];
            if state.level > level {
                state.is_repeat = true;
            }
        }
    }

    /// Counts the placements of a new state that `run` has reached, and returns its sort key.
    fn next_turn(&mut self, run: usize, level: usize, placements: PlacementDigests) -> StateTurn {
        StateTurn {
            is_unrelated: self.runs[run].is_unrelated,
            has_known_placement: self.related_placements.count(level, placements.related) > 0,
            same_count: self.named_placements.count(level, placements.named),
            lot: self.rng.next_u64(),
        }
    }

    /// Lists a run for each distinct operation that can follow the state at `index`, and returns
    /// the indexes of these runs. Raises `depth` to their level.
    pub(crate) fn expand(&mut self, space: &SearchSpace, index: usize) -> Range<usize> {
        let state = &mut self.states[index];
        self.depth = self.depth.max(state.level);

        let from = &self.runs[state.run];
        let path: Arc<[OperationChoices]> = from
            .path
            .iter()
            .cloned()
            .chain([(from.operation, state.script.clone())])
            .collect();
        let seed = from.seed;
        let follows_unrelated = from.is_unrelated;
        let done = from.operations();

        let first_new = self.runs.len();
        for (operation, &representative) in state.operations.iter().enumerate() {
            if !space.may_follow(&done, operation) {
                state.runs.push(None);
                continue;
            }
            // The representative is the first operation with the same effect. Share its run, if it
            // has one already.
            if let Some(&Some(equivalent_run)) = state.runs.get(representative as usize) {
                state.runs.push(Some(equivalent_run));
                continue;
            }

            state.runs.push(Some(narrow_index(self.runs.len())));
            self.runs.push(TreeRun {
                seed,
                path: Arc::clone(&path),
                operation: Some(operation),
                state: Some(index),
                is_unrelated: follows_unrelated
                    || space
                        .unrelated
                        .includes_operation(&space.operations[operation]),
                ..TreeRun::default()
            });
        }
        first_new..self.runs.len()
    }

    /// Ends the listing. Drops the runs that got no draw, and sorts the others so that the first
    /// run to break a requirement has a shortest sequence. Also lists the random runs, unless the
    /// search was interrupted or has broken every requirement.
    pub(crate) fn close(&mut self, space: &SearchSpace, spent_count: usize) {
        let breaking_length = self.breaking_length(space);
        self.depth = breaking_length.unwrap_or(space.search.depth);

        // A search that ends here takes back the draws that it has not played.
        if self.is_interrupted || (breaking_length.is_some() && space.ends_early()) {
            for run in &mut self.runs {
                run.granted_count = run.progress.result.draws;
            }
        }
        self.is_sample |= self.skips_needed_runs();
        self.sort_granted_runs();

        let played = self.runs.iter().take_while(|it| it.is_played());
        self.results = played.map(|it| it.progress.result.clone()).collect();
        for run in self.runs.iter_mut().filter(|it| it.is_played()) {
            run.progress.close();
        }

        if !self.is_interrupted && breaking_length.is_none() {
            self.random = space.random_runs(spent_count);
        }
    }

    /// Whether a state was not continued, or a run got no draw, although it is needed to cover
    /// every choice.
    fn skips_needed_runs(&self) -> bool {
        let mut waiting = self.waiting[..=self.depth].iter().flatten();
        let mut skipped = self.runs.iter().filter(|run| run.granted_count == 0);
        waiting.any(|&state| !self.states[state].is_repeat)
            || skipped.any(|run| run.level() <= self.depth && self.is_needed(run))
    }

    /// Drops the runs without draws, sorts the others by length, and gives the states their new
    /// indexes.
    fn sort_granted_runs(&mut self) {
        let mut order: Vec<usize> = (0..self.runs.len()).collect();
        order.retain(|&index| self.runs[index].granted_count > 0);
        order.order_by_key(|&index| {
            let run = &self.runs[index];
            (run.level(), !self.is_first(run), run.state)
        });

        let mut new_indexes = vec![None; self.runs.len()];
        for (new, &old) in order.iter().enumerate() {
            new_indexes[old] = Some(narrow_index(new));
        }
        for run in self.states.iter_mut().flat_map(|state| &mut state.runs) {
            *run = run.and_then(|old| new_indexes[old as usize]);
        }

        let mut unsorted: Vec<_> = std::mem::take(&mut self.runs)
            .into_iter()
            .map(Some)
            .collect();
        self.runs = order
            .iter()
            .filter_map(|&old| unsorted[old].take())
            .collect();
    }

    /// Returns the number of directed and random runs.
    pub(crate) fn run_count(&self) -> usize {
        self.runs.len() + self.random.total()
    }

    /// Returns the directed or random run with this number.
    pub(crate) fn run(&self, space: &SearchSpace, number: usize) -> Cow<'_, TreeRun> {
        if let Some(directed) = self.runs.get(number) {
            return Cow::Borrowed(directed);
        }

        let recipe = self.random.recipe(space, number - self.runs.len());
        Cow::Owned(TreeRun {
            seed: recipe.seed,
            granted_count: 1,
            random: Some(Box::new(recipe)),
            ..TreeRun::default()
        })
    }

    /// Returns those of `results` that belong to directed runs.
    pub(crate) fn directed<'r>(&self, results: &'r [SequenceResult]) -> &'r [SequenceResult] {
        &results[..results.len().min(self.runs.len())]
    }

    /// Returns the directed runs of the set-up, one for each seed.
    pub(crate) fn starts(&self) -> impl Iterator<Item = &TreeRun> {
        self.runs.iter().take_while(|it| it.operation.is_none())
    }

    /// Whether `results`, which belong to the first runs, have tried every choice.
    pub(crate) fn has_every_choice(&self, results: &[SequenceResult]) -> bool {
        if self.is_sample {
            return false;
        }
        self.runs
            .iter()
            .zip(self.directed(results))
            .all(|(run, result)| {
                result.is_whole || run.level() > self.depth || !self.is_needed(run)
            })
    }

    /// Counts the sequences that the finished runs cover, including those that pass through
    /// equivalent states.
    pub(crate) fn coverage(&self, space: &SearchSpace, results: &[SequenceResult]) -> Coverage {
        let sequences = sequence_count(&space.operations, self.depth)
            .saturating_mul(space.search.seed_count.max(1));
        Coverage {
            depth: self.depth,
            sequences,
            covered: self.covered_count(results.len()),
            runs: self.directed(results).iter().map(|it| it.draws).sum(),
        }
    }

    /// Counts the sequences that the first `finished_count` runs cover, one length after another.
    fn covered_count(&self, finished_count: usize) -> u64 {
        // For each state, the number of sequences of the current length that lead to it.
        let mut sequence_counts = vec![0_u64; self.states.len()];
        for state in self.starts().filter_map(|it| it.next) {
            sequence_counts[state] += 1;
        }

        let mut covered = 0_u64;
        for _ in 0..self.depth {
            let shorter_counts =
                std::mem::replace(&mut sequence_counts, vec![0; self.states.len()]);
            for (state, count) in self.states.iter().zip(shorter_counts) {
                let runs = state.runs.iter().flatten().map(|&it| it as usize);
                for run in runs.filter(|&run| run < finished_count) {
                    covered = covered.saturating_add(count);
                    if let Some(next) = self.runs[run].next {
                        sequence_counts[next] = sequence_counts[next].saturating_add(count);
                    }
                }
            }
        }
        covered
    }
}

/// Narrows an index to 32 bits to save memory, since every state stores indexes for each operation.
pub(crate) fn narrow_index(number: usize) -> u32 {
    u32::try_from(number).unwrap_or(u32::MAX)
}
