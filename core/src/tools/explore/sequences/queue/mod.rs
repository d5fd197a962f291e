//! The one order in which a search spends its draws.
//!
//! The queue works in rounds, each with twice the draws of the one before. A round visits the levels, shortest first. In
//! each, it first covers more sequences with their default choices, and then tries other choices: from new states, and
//! in the runs that are not finished. What a finished run or level does not need goes to the others.
//!
//! Nothing in this order depends on `--runs`, which only says where the queue stops. So more runs repeat every draw that
//! fewer runs make.
//!
//! The draws of the last level lead to no further runs. All but the first of them are therefore only granted here, and
//! are played as the numbered runs of a batch, which shards can share.

use std::ops::Range;

use super::needs::RunNeeds;
use super::play::LevelRun;
use super::space::SearchSpace;
use super::tree::{SequenceTree, TreeRun};
use crate::base::collections::{StableSort as _, VecDeque};
use crate::tools::explore::draws::DrawLimits;
use crate::tools::explore::listing::listed_count_max;

/// The draws that each level gets for other choices in the first round.
const FIRST_DRAW_COUNT: usize = 16;
/// A round has this many times as many draws for covering sequences as for other choices.
const COVER_FACTOR: usize = 16;
/// The set-up gets one draw for this many of another level, on a small and on a large cluster. Its draws are slow, and
/// each state that they find leads to many runs.
const SETUP_PACES: [usize; 2] = [8, 128];
/// With failures, a round and a default sample have this many times as many draws.
const FAULT_FACTOR: usize = 4;
/// With failures, a run gets draws in portions of this size. Its first draw has no failure.
const FAULT_DRAW_COUNT: usize = 16;
/// A state whose placement the level has had before waits this many times as long. It differs only in its timing, or in
/// services that no requirement is about.
const REPEAT_FACTOR: usize = 4;
/// The queue plays the last level itself up to this many draws in all, to learn what its runs need.
const EARLY_DRAW_COUNT: usize = 1_000;
/// Unless the caller sets its size, a sample takes one in this many of the draws that a proof may take.
const SHORT_SAMPLE_PART: usize = 20;
/// The number of rounds that have a [probe](StepKind::Probe). They reach to the end of a default sample.
const PROBE_ROUND_COUNT: u32 = 9;
/// A search with failures tries at least this many draws, even if fewer break every requirement. Its very first
/// counterexample often has a more exotic operation than is needed.
const FAULT_SEARCH_COUNT_MIN: usize = 500;
/// A run that was granted draws for a proof takes this many, or a quarter of them, even if it needs more than it has.
const LEAST_SAMPLE_COUNT: usize = 32;

/// Further draws for one run.
#[derive(Clone, Copy, Debug)]
struct Grant {
    run: usize,
    count: usize,
}

/// What a step of the queue is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum StepKind {
    /// The step gives their first draws to the runs from states that the default choices reach.
    Cover,
    /// The step plays further draws of the operations from the very first state, to learn how many a proof needs.
    Probe,
    /// The step tries other ties, timings and failures.
    Choices,
}

/// The part of a round that one level gets for one purpose.
#[derive(Clone, Debug)]
struct QueueStep {
    round: u32,
    level: usize,
    kind: StepKind,
    /// The grants that are left.
    grants: VecDeque<Grant>,
    /// The number of draws of the whole search at which the step has to stop.
    end_count: usize,
}

/// Decides which runs of a [`SequenceTree`] get the next draws.
#[derive(Clone, Debug)]
pub(super) struct SequenceQueue {
    step: QueueStep,
    /// The runs that have to be played before the queue can go on, each with its draws before this turn.
    turns: Vec<(usize, usize)>,
    /// The number of turns before these.
    turn_count: usize,
    /// The draws that were played or granted, and how many of them [covered](StepKind::Cover) sequences.
    spent_count: usize,
    cover_count: usize,
    /// For each level, the draws that it has put aside for its next state. On a large cluster, the runs from one state
    /// take the draws of many rounds.
    saved_counts: Vec<usize>,
    /// Whether the current round has granted or saved anything, and whether any of that can concern a requirement.
    has_granted: bool,
    has_related: bool,
    /// Whether the draws of the last level are left to the batch.
    is_deferring: bool,
}

impl SequenceQueue {
    pub(super) fn new(space: &SearchSpace, tree: &mut SequenceTree) -> Self {
        let grants = (0..tree.runs.len()).map(|run| Grant { run, count: 1 });
        let mut queue = Self {
            step: QueueStep {
                round: 0,
                level: 0,
                kind: StepKind::Cover,
                grants: grants.collect(),
                end_count: run_count_max(space),
            },
            turns: Vec::new(),
            turn_count: 0,
            spent_count: 0,
            cover_count: 0,
            saved_counts: vec![0; space.search.depth + 1],
            has_granted: true,
            has_related: false,
            is_deferring: false,
        };
        queue.go_on(space, tree);
        queue
    }

    /// Returns the numbers of the turns that have to be played next. None once the queue has ended.
    pub(super) fn turns(&self) -> Option<Range<usize>> {
        (!self.turns.is_empty()).then(|| self.turn_count..self.turn_count + self.turns.len())
    }

    /// Returns the index of the run that has the turn with this number. After the queue has ended, the numbers are those
    /// of the runs.
    pub(super) fn run_of(&self, number: usize) -> usize {
        self.turns()
            .map_or(number, |it| self.turns[number - it.start].0)
    }

    /// Takes the results of the current turns, and goes on. Missing results interrupt the search.
    pub(super) fn add(
        &mut self,
        space: &SearchSpace,
        tree: &mut SequenceTree,
        played: Vec<LevelRun>,
    ) {
        let turns = std::mem::take(&mut self.turns);
        tree.is_interrupted = played.len() < turns.len();
        self.turn_count += turns.len();
        for ((run, before), played) in turns.into_iter().zip(played) {
            let count = played.result().draws;
            self.spend(count - before);
            tree.runs[run].limits = DrawLimits::sample(count);
            tree.add(run, played);
        }
        self.go_on(space, tree);
    }

    /// Grants draws until some have to be played, or closes the tree if none are left.
    fn go_on(&mut self, space: &SearchSpace, tree: &mut SequenceTree) {
        while !tree.is_interrupted {
            if self.step.grants.is_empty() {
                if !self.next_step(space, tree) {
                    break;
                }
            } else if self.spent_count >= self.step.end_count {
                break;
            } else {
                self.serve(space, tree);
                if !self.turns.is_empty() {
                    return;
                }
            }
        }
        for DrawLimits { most, sample } in tree.runs.iter_mut().map(|it| &mut it.limits) {
            *sample = LEAST_SAMPLE_COUNT.max(*most / 4).clamp(*sample, *most);
        }
        tree.close(space);
    }

    fn spend(&mut self, count: usize) {
        self.spent_count += count;
        if self.step.kind == StepKind::Cover {
            self.cover_count += count;
        }
    }

    /// Hands out the grants of the step as far as the draws reach. A run may finish early, and leave draws for more.
    fn serve(&mut self, space: &SearchSpace, tree: &mut SequenceTree) {
        let mut left = self.step.end_count - self.spent_count;
        let is_deferred = self.is_deferring && self.may_defer(space);
        while left > 0
            && let Some(grant) = self.step.grants.pop_front()
        {
            let run = &mut tree.runs[grant.run];
            if run.progress.is_done {
                continue;
            }
            let count = grant.count.min(left);
            left -= count;
            if count < grant.count {
                let count = grant.count - count;
                self.step.grants.push_front(Grant { count, ..grant });
            }
            if is_deferred {
                run.limits.sample += match self.step.kind {
                    StepKind::Cover => count,
                    StepKind::Probe | StepKind::Choices => count.min(self.sample_left(space)),
                };
                run.limits.most += count;
                self.spend(count);
            } else {
                self.turns.push((grant.run, run.limits.most));
                run.limits = DrawLimits::sample(run.limits.most + count);
            }
        }
    }

    /// Whether the draws of the step lead to no further runs, and the queue has no other use for their results.
    fn may_defer(&self, space: &SearchSpace) -> bool {
        let QueueStep { level, kind, .. } = self.step;
        level == space.search.depth && level > 0 && kind != StepKind::Probe
    }

    /// Whether a run gets its draws from the [probe](StepKind::Probe) of this round.
    fn is_probed(&self, space: &SearchSpace, run: &TreeRun) -> bool {
        self.step.round < PROBE_ROUND_COUNT
            && !space.is_large
            && run.state == Some(0)
            && !run.is_unrelated
            && run.is_played()
    }

    /// Returns how many more draws a sample takes for other choices than the default ones.
    fn sample_left(&self, space: &SearchSpace) -> usize {
        sample_size(space).saturating_sub(self.spent_count - self.cover_count)
    }

    /// Moves to the next step, and lists its grants. Returns false if the queue has ended.
    fn next_step(&mut self, space: &SearchSpace, tree: &mut SequenceTree) -> bool {
        // Once every requirement is broken, longer sequences add nothing. Shorter ones may still give a shorter
        // counterexample.
        let is_hasty =
            space.search.fault_count_max > 0 && self.spent_count < FAULT_SEARCH_COUNT_MIN;
        let level_max = match tree.breaking_length(space) {
            Some(length) if length > 0 && is_hasty => Some(length),
            Some(length) => length.checked_sub(space.ends_early().into()),
            None => Some(space.search.depth),
        };
        let Some(level_max) = level_max else {
            return false;
        };
        let step = &mut self.step;
        if step.kind != StepKind::Choices && step.level <= level_max {
            step.kind = match (step.kind, step.level) {
                (StepKind::Cover, 1) => StepKind::Probe,
                _ => StepKind::Choices,
            };
        } else if step.level < level_max {
            (step.level, step.kind) = (step.level + 1, StepKind::Cover);
        } else if std::mem::take(&mut self.has_granted) {
            (step.round, step.level, step.kind) = (step.round + 1, 0, StepKind::Choices);
            self.has_related = false;
        } else {
            self.share_rest(space, tree, level_max);
            return false;
        }
        let count =
            (FIRST_DRAW_COUNT * fault_factor(space)).saturating_mul(1 << self.step.round.min(30));
        let grants = match self.step.kind {
            StepKind::Cover => self.cover(space, tree, count.saturating_mul(COVER_FACTOR)),
            StepKind::Probe => {
                self.deepen(space, tree, &|_, it| self.is_probed(space, it), count / 4)
            }
            StepKind::Choices if self.step.level == 0 => {
                self.deepen(space, tree, &|_, _| true, count.div_ceil(setup_pace(space)))
            }
            StepKind::Choices => self.choices(space, tree, count),
        };
        if grants.is_empty() {
            return true;
        }
        self.has_granted = true;
        self.has_related |= self.step.kind == StepKind::Probe;
        self.step.end_count = match self.step.kind {
            StepKind::Cover => run_count_max(space),
            StepKind::Probe | StepKind::Choices => self.end_count(space, tree, level_max),
        };
        let granted: usize = grants.iter().map(|it| it.count).sum();
        self.is_deferring |= self.may_defer(space)
            && (space.is_large || self.spent_count + granted > EARLY_DRAW_COUNT);
        self.step.grants = grants.into();
        true
    }

    /// Returns the number of draws at which the search stops trying other choices. It goes beyond the size of a sample
    /// while some sequences are not covered, or while it may end in a proof.
    fn end_count(&self, space: &SearchSpace, tree: &SequenceTree, level_max: usize) -> usize {
        let (most, depth) = (run_count_max(space), space.search.depth);
        // The levels that have ended do not leave their draws to the shorter ones.
        let for_open_levels = |count: usize| match level_max {
            _ if level_max == depth => count,
            0 => count / depth / setup_pace(space),
            _ => count / depth * level_max,
        };
        let mut waiting = tree.waiting[..=level_max].iter().flatten();
        let others = if waiting.any(|&it| tree.states[it].is_first) {
            most
        } else if !tree.is_sample
            && RunNeeds::of(tree).allow_proof(tree, level_max, for_open_levels(most))
        {
            for_open_levels(most)
        } else {
            for_open_levels(sample_size(space))
        };
        most.min(self.cover_count.saturating_add(others))
    }

    /// Continues from the first states of the level, until their runs have about `count` draws.
    fn cover(&self, space: &SearchSpace, tree: &mut SequenceTree, count: usize) -> Vec<Grant> {
        let mut waiting = std::mem::take(&mut tree.waiting[self.step.level]);
        let mut firsts: Vec<usize> = waiting
            .extract_if(.., |it| tree.states[*it].is_first)
            .collect();
        // Keep the order of the operations if all fit, so that the simplest of equal sequences stands for the others.
        if firsts.len() * space.operations.len() * portion(space) > count {
            firsts.order_by_key(|&it| tree.states[it].turn);
        }
        let (mut grants, mut left) = (Vec::new(), count);
        for state in firsts {
            if left == 0 {
                waiting.push(state);
                continue;
            }
            for index in tree.expand(space, state) {
                let run = &tree.runs[index];
                let is_wanted = tree.is_needed(run) && !run.is_unrelated;
                let count = if is_wanted { portion(space) } else { 1 };
                grants.push(Grant { run: index, count });
                left = left.saturating_sub(count);
            }
        }
        tree.waiting[self.step.level] = waiting;
        grants
    }

    /// Spends `count` draws of the level on other choices: up to half on new states, and the rest on unfinished runs.
    /// Runs with no visible bearing on a requirement get them only if no related run up to this level wants any.
    fn choices(
        &mut self,
        space: &SearchSpace,
        tree: &mut SequenceTree,
        count: usize,
    ) -> Vec<Grant> {
        for is_unrelated in [false, true] {
            let old_count = tree.runs.len();
            let new = self.widen(space, tree, is_unrelated, count / 2);
            let granted: usize = new.iter().map(|it| it.count).sum();
            let rest = count.saturating_sub(granted).max(count / 2);
            let is_served = |index: usize, run: &TreeRun| {
                index < old_count && run.is_unrelated == is_unrelated && !self.is_probed(space, run)
            };
            let mut grants = self.deepen(space, tree, &is_served, rest);
            grants.extend(new);
            self.has_related |= !is_unrelated && !grants.is_empty();
            if self.has_related || is_unrelated {
                return grants;
            }
        }
        Vec::new()
    }

    /// Adds `count` to the saved draws of the level, and continues from as many further states as they pay for.
    fn widen(
        &mut self,
        space: &SearchSpace,
        tree: &mut SequenceTree,
        is_unrelated: bool,
        count: usize,
    ) -> Vec<Grant> {
        let level = self.step.level;
        let mut waiting = std::mem::take(&mut tree.waiting[level]);
        waiting.order_by_key(|&it| tree.states[it].turn);
        let (needs, mut grants, each) = (RunNeeds::of(tree), Vec::new(), 2 * portion(space));
        let (mut saved, mut is_saving) = (self.saved_counts[level].saturating_add(count), false);
        waiting.retain(|&index| {
            let state = &tree.states[index];
            if is_saving
                || state.is_first
                || state.is_repeat
                || state.turn.is_unrelated != is_unrelated
            {
                return true;
            }
            let operations = state.distinct_operations();
            let operations = operations.filter(|&it| {
                is_unrelated || !space.unrelated.has_operation(&space.operations[it])
            });
            let price = operations.count()
                * each
                * if state.turn.has_known_placement {
                    REPEAT_FACTOR
                } else {
                    1
                };
            is_saving = saved < price;
            if is_saving {
                return true;
            }
            saved -= price;
            for index in tree.expand(space, index) {
                let run = &tree.runs[index];
                if run.is_unrelated == is_unrelated {
                    let count = each.min(self.room(space, tree, &needs, run));
                    grants.push(Grant { run: index, count });
                }
            }
            false
        });
        tree.waiting[level] = waiting;
        if is_saving || !grants.is_empty() {
            self.saved_counts[level] = if is_saving { saved } else { 0 };
        }
        self.has_granted |= is_saving;
        self.has_related |= is_saving && !is_unrelated;
        grants
    }

    /// Shares `count` draws among the unfinished runs of the level that `is_served` accepts, by their index. If the
    /// draws do not reach, the runs with the fewest get them.
    fn deepen(
        &self,
        space: &SearchSpace,
        tree: &SequenceTree,
        is_served: &dyn Fn(usize, &TreeRun) -> bool,
        count: usize,
    ) -> Vec<Grant> {
        let needs = RunNeeds::of(tree);
        let runs = tree.runs.iter().enumerate().filter(|&(index, it)| {
            it.level() == self.step.level && tree.is_needed(it) && is_served(index, it)
        });
        let all = runs.map(|(run, it)| Grant {
            run,
            count: self.room(space, tree, &needs, it),
        });
        let mut grants: Vec<Grant> = all.filter(|it| it.count > 0).collect();
        grants.order_by_key(|it| tree.runs[it.run].limits.most);
        grants.truncate(count);
        grants.order_by_key(|it| it.run);
        let each = count / grants.len().max(1);
        for grant in &mut grants {
            grant.count = grant.count.min(each);
        }
        grants
    }

    /// Returns how many more draws a run can use. A run that is left to the batch cannot give back what it does not
    /// need, so it gets no more than similar runs have needed.
    fn room(
        &self,
        space: &SearchSpace,
        tree: &SequenceTree,
        needs: &RunNeeds,
        run: &TreeRun,
    ) -> usize {
        if run.progress.is_done || !space.has_draws() {
            0
        } else if self.is_deferring && self.may_defer(space) {
            needs.enough_for(tree, run).saturating_sub(run.limits.most)
        } else {
            usize::MAX
        }
    }

    /// Shares the draws that are left among the runs of the batch, in case they need more than similar runs: half
    /// evenly, and half in proportion to what they have.
    fn share_rest(&self, space: &SearchSpace, tree: &mut SequenceTree, level_max: usize) {
        let left = self
            .end_count(space, tree, level_max)
            .saturating_sub(self.spent_count);
        let sample_left = self.sample_left(space).min(left);
        let is_open =
            |it: &TreeRun| !it.progress.is_done && it.level() <= level_max && tree.is_needed(it);
        let open: Vec<usize> = (0..tree.runs.len())
            .filter(|&it| is_open(&tree.runs[it]))
            .collect();
        let sum: u128 = open
            .iter()
            .map(|&it| tree.runs[it].limits.most as u128)
            .sum();
        for &index in open.iter().filter(|_| space.has_draws()) {
            let limits = &mut tree.runs[index].limits;
            let weight = limits.most as u128;
            let share = |left: usize| {
                let own = usize::try_from(weight * left as u128 / sum).unwrap_or(left);
                usize::midpoint(left / open.len(), own)
            };
            limits.most += share(left);
            limits.sample += share(sample_left);
        }
    }
}

fn run_count_max(space: &SearchSpace) -> usize {
    let listed = usize::try_from(listed_count_max(space.search.budget)).unwrap_or(usize::MAX);
    space.search.run_count_max.min(listed).max(1)
}

/// Returns how many draws a search spends on other choices than the default ones, if it cannot try all.
fn sample_size(space: &SearchSpace) -> usize {
    let search = &space.search;
    let short =
        || (search.run_count_max / SHORT_SAMPLE_PART).max(EARLY_DRAW_COUNT) * fault_factor(space);
    let size = search.sample_count_max.unwrap_or_else(short);
    size.min(run_count_max(space))
}

fn setup_pace(space: &SearchSpace) -> usize {
    SETUP_PACES[usize::from(space.is_large)] * fault_factor(space)
}

const fn fault_factor(space: &SearchSpace) -> usize {
    if space.search.fault_count_max > 0 {
        FAULT_FACTOR
    } else {
        1
    }
}

/// Returns how many draws it takes to give a run a first try.
const fn portion(space: &SearchSpace) -> usize {
    if space.search.fault_count_max > 0 {
        FAULT_DRAW_COUNT
    } else {
        1
    }
}

#[cfg(test)]
mod tests;
