//! Lists the runs of a search, shortest first.
//!
//! A run is one operation from one state. All levels but the last are played while they are listed, because their
//! results are the states of the next. The last has most of the runs, and these are independent.

use super::GoOn;
use super::findings::Coverage;
use super::operations::sequence_count;
use super::space::{SearchSpace, SequencePath, SequencePlayer, SequenceResult};
use crate::base::collections::BTreeMap;
use crate::base::rng::Stream;
use crate::tools::explore::listing::listed_count_max;

/// The runs of a search.
#[derive(Clone, Debug, Default)]
pub(super) struct SequenceTree {
    /// The first ones have no operation: one for each seed.
    pub(super) runs: Vec<TreeRun>,
    /// The results of the runs that were played so far.
    pub(super) results: Vec<SequenceResult>,
    /// The number of operations up to which it has looked.
    pub(super) depth: usize,
    pub(super) is_interrupted: bool,
    states: Vec<TreeState>,
}

#[derive(Clone, Debug)]
pub(super) struct TreeRun {
    pub(super) path: SequencePath,
    /// The state that it leads to, unless it is of the last level.
    next: Option<usize>,
}

#[derive(Clone, Debug)]
struct TreeState {
    /// The first run that led to it.
    run: usize,
    /// An earlier state that differs only in the next random numbers.
    twin: Option<usize>,
    /// For each operation: one that does the same, and whether chance can decide its result.
    operations: Vec<(u32, bool)>,
    /// For each operation, the run that stands for it. Empty if the state is not in the sample.
    runs: Vec<Option<u32>>,
}

impl SequenceTree {
    /// `is_enough` sees each run that is played, and ends the search after that level.
    pub(super) fn grow(
        space: &SearchSpace,
        go_on: GoOn<'_>,
        is_enough: &mut dyn FnMut(&SequencePath, &SequenceResult) -> bool,
    ) -> Self {
        let (mut tree, mut player, search) =
            (Self::default(), SequencePlayer::default(), &space.search);
        let seeds = (0..search
            .seed_count
            .clamp(1, search.run_count_max.max(1) as u64))
            .map(|it| space.scenario.seed.wrapping_add(it));
        tree.runs.extend(seeds.map(|seed| TreeRun {
            path: (seed, Vec::new()),
            next: None,
        }));
        let (mut seen, mut placements) = (BTreeMap::new(), BTreeMap::new());
        while tree.depth < search.depth {
            let (first_state, mut is_done) = (tree.states.len(), false);
            for number in tree.results.len()..tree.runs.len() {
                if !go_on(number, tree.runs.len()) {
                    tree.is_interrupted = true;
                    return tree;
                }
                let whole @ (seed, path) = &tree.runs[number].path;
                let branch = player.reach(space, *seed, path);
                tree.results.push(space.result(branch));
                is_done |= is_enough(whole, &tree.results[number]);
                let (key, new, swarm) = (
                    space.key(&branch.run, path),
                    tree.states.len(),
                    branch.run.swarm(),
                );
                let state = key.map_or(new, |key| *seen.entry(key).or_insert(new));
                if state == new {
                    let twin = key
                        .map(|key| *placements.entry(key.placement).or_insert(new))
                        .filter(|&it| it != new);
                    let operations = space.representatives(swarm).into_iter().map(|it| {
                        (
                            short(it),
                            twin.is_some() && space.is_up_to_chance(swarm, it),
                        )
                    });
                    tree.states.push(TreeState {
                        run: number,
                        twin,
                        operations: operations.collect(),
                        runs: Vec::new(),
                    });
                }
                tree.runs[number].next = Some(state);
            }
            if is_done {
                break;
            }
            tree.depth += 1;
            tree.add_level(space, first_state);
        }
        tree
    }

    /// Lists the runs from the newest states: all of them, or those of a sample that leaves runs for deeper levels.
    fn add_level(&mut self, space: &SearchSpace, first_state: usize) {
        let listed = usize::try_from(listed_count_max(space.search.budget)).unwrap_or(usize::MAX);
        let (before, most) = (self.runs.len(), space.search.run_count_max.min(listed));
        let mut states: Vec<usize> = (first_state..self.states.len()).collect();
        if states.iter().all(|&state| self.expand(space, state, most)) {
            return;
        }
        self.runs.truncate(before);
        for state in &mut self.states[first_state..] {
            state.runs = Vec::new();
        }
        let share = most
            .saturating_sub(before)
            .div_ceil(space.search.depth + 1 - self.depth);
        Stream::new(space.scenario.seed, "sequences").shuffle(&mut states);
        for state in states {
            if !self.expand(space, state, before + share) {
                break;
            }
        }
    }

    /// Lists the runs from a state. False if there would be more than `most` in all.
    fn expand(&mut self, space: &SearchSpace, state: usize, most: usize) -> bool {
        let (seed, path) = self.runs[self.states[state].run].path.clone();
        // Before the last level, the random numbers are needed for what follows.
        let twin = self.states[state]
            .twin
            .filter(|_| self.depth == space.search.depth);
        for operation in 0..space.operations.len() {
            let (same, is_up_to_chance) = self.states[state].operations[operation];
            let known = self
                .run_of(state, same as usize)
                .or_else(|| self.run_of(twin.filter(|_| !is_up_to_chance)?, operation));
            let run = match known {
                _ if !space.may_follow(&path, operation) => None,
                Some(run) => Some(run),
                None if self.runs.len() >= most => return false,
                None => {
                    self.runs.push(TreeRun {
                        path: (seed, [&path[..], &[operation]].concat()),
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

    /// What the first `played` runs stand for.
    pub(super) fn coverage(&self, space: &SearchSpace, played: usize) -> Coverage {
        let sequences = sequence_count(&space.operations, self.depth)
            .saturating_mul(space.search.seed_count.max(1));
        // For each state, the number of sequences of the current length that lead to it.
        let mut ways = vec![0_u64; self.states.len()];
        for state in self
            .runs
            .iter()
            .take_while(|it| it.path.1.is_empty())
            .filter_map(|it| it.next)
        {
            ways[state] = 1;
        }
        let mut covered = 0_u64;
        for _ in 0..self.depth {
            for (state, count) in self
                .states
                .iter()
                .zip(std::mem::replace(&mut ways, vec![0; self.states.len()]))
            {
                for run in state
                    .runs
                    .iter()
                    .flatten()
                    .map(|&it| it as usize)
                    .filter(|&it| it < played)
                {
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
            runs: played,
        }
    }
}

/// A state has a row for each operation, so their numbers are kept small.
fn short(number: usize) -> u32 {
    u32::try_from(number).unwrap_or(u32::MAX)
}
