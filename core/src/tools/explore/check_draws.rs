//! Enumerates the choices of ties and timing in a check.
//!
//! An *initial state* is one outcome of the scenario without faults, such as one placement of its tasks. Each [`Case`]
//! runs from each initial state, and with each tie and timing after its first fault, up to its run limit.

use std::sync::Arc;

use super::check::{Case, CaseResult, Check};
use super::draws::{DrawLimits, DrawQueue, DrawStarts, is_large};
use super::likeness;
use super::moments::seconds_before;
use super::proof::{ProofGap, SearchEvidence};

use crate::base::collections::{BTreeSet, FlatSet};
use crate::base::time::SimTime;
use crate::run::report::finding::SwarmFinding;
use crate::run::report::verdict::Certainty;
use crate::run::scenario::Claim;
use crate::run::simulation::ToleranceDoubt;
use crate::state::chance::{DrawScript, Explorer, Likeness, Tape};

/// The number of runs without faults that look for initial states before any [`Case`] runs a second time. The states
/// that they find are the *early* ones.
const EARLY_RUN_COUNT: usize = 100;
/// With a high `--runs`, one in this many runs looks for further initial states.
const LATE_RUN_SHARE: usize = 10;
/// A state that run `n` found, and that is not an early one, is due after `n / LATE_STATE_PACE` runs of a [`Case`].
const LATE_STATE_PACE: usize = 4;
/// How many of the early states a case meets before other cases get their turn, if they are only a sample.
const TURN_STATE_COUNT: usize = 32;
/// The search for initial states stops when it has more than this many, for a small and for a large cluster. Each thread
/// keeps a simulation of every state.
const INITIAL_STATE_COUNTS_MAX: [usize; 2] = [256, 4];

/// The initial states and the interchangeable nodes with which a check enumerates ties and timings.
#[derive(Clone, Debug)]
pub(super) struct CheckDraws {
    pub(super) likeness: Arc<Likeness>,
    pub(super) initial_states: Vec<InitialState>,
    /// When each [`Case`] runs from each of these states.
    pub(super) starts: DrawStarts,
    /// How many runs a [`Case`] needs to meet the placements. It does not depend on `--runs`, and is None if that option
    /// ended the search for the early states.
    pub(super) turn_count: Option<usize>,
    /// Whether every possible initial state was found, and none of them is excused from a requirement.
    is_whole: bool,
    pub(super) is_large: bool,
    awaits_fault: bool,
}

/// One outcome of the scenario without faults, identified by the choices of ties and timing that lead to it.
#[derive(Clone, Debug)]
pub(super) struct InitialState {
    pub(super) script: DrawScript,
    /// The indexes of the requirements to ignore in this state. Their limits come from the first run without faults,
    /// and this state misses them only because its ties or timing differ.
    pub(super) excused: Vec<usize>,
}

/// Counts the runs of finished cases, and notes whether any case was only sampled.
#[derive(Clone, Copy, Debug, Default)]
pub struct DrawTally {
    count: usize,
    is_sample: bool,
}

impl DrawTally {
    /// Adds the runs of one finished [`Case`] to the tally.
    pub fn add(&mut self, result: &CaseResult) {
        self.count += result.draws.as_ref().map_or(1, |it| it.count);
        self.is_sample |= result
            .draws
            .as_ref()
            .is_none_or(|it| !it.is_whole || !it.doubts.is_empty());
    }
}

impl InitialState {
    /// Whether a finding is about a requirement that does not count in this initial state.
    pub(super) fn excuses(&self, check: &Check, finding: &SwarmFinding) -> bool {
        let mut requirements = self
            .excused
            .iter()
            .map(|&it| &check.requirements[it].requirement);
        requirements.any(|it| it.is_about(finding))
    }
}

impl CheckDraws {
    /// Finds the initial states by running the scenario without faults under different ties and timings.
    pub(super) fn of(check: &Check, seed: u64) -> Self {
        let run_count = check.search.run_count_max;
        let mut likeness = likeness::of(
            &check.scenario,
            FlatSet::new(),
            check.lasting_ns,
            &check.unrelated,
        );
        if check.search.fault_count_max > 1 {
            // Make every node distinct. Combinations of faults are sampled by node name, so no node can stand for
            // another.
            let own = Arc::make_mut(&mut likeness);
            own.kinds
                .values_mut()
                .zip(0..)
                .for_each(|(kind, index)| *kind = index);
        }
        let mut draws = Self {
            likeness,
            initial_states: Vec::new(),
            starts: DrawStarts::default(),
            turn_count: None,
            is_whole: true,
            is_large: false,
            awaits_fault: check.cases.len() > 1,
        };
        let left = run_count.saturating_sub(check.cases.len());
        let most = if draws.awaits_fault {
            left.min(EARLY_RUN_COUNT).max(run_count / LATE_RUN_SHARE)
        } else {
            left
        };
        draws.find_states(check, seed, most.max(1));
        draws
    }

    /// Runs the scenario without faults up to `most` times, and keeps its distinct outcomes.
    fn find_states(&mut self, check: &Check, seed: u64, most: usize) {
        let baseline = Case {
            seed,
            faults: Vec::new(),
        };
        let (mut queue, mut seen) = (DrawQueue::new(seed, "worlds"), BTreeSet::new());
        let (mut due_counts, mut count) = (Vec::new(), 0);
        let played = queue.each(DrawLimits::sample(most), &mut |_, tape| {
            let explorer = self.explorer(tape);
            let mut run = check.start_baseline(seed, Some(explorer), |_, _| {});
            check.finish(&mut run, &baseline);
            self.is_large = is_large(&run);
            let tape = std::mem::take(&mut run.explorer()?.tape);
            if seen.insert(tape.effect()) {
                let excused = check
                    .requirements
                    .iter()
                    .enumerate()
                    .filter(|(index, it)| it.is_of_other_draw(*index, &run));
                self.initial_states.push(InitialState {
                    script: tape.script(),
                    excused: excused.map(|it| it.0).collect(),
                });
                let is_early = count < EARLY_RUN_COUNT;
                due_counts.push(if is_early { 0 } else { count / LATE_STATE_PACE });
            }
            count += 1;
            let kept_count = if self.is_large {
                count
            } else {
                self.initial_states.len()
            };
            (kept_count <= INITIAL_STATE_COUNTS_MAX[usize::from(self.is_large)]).then_some(tape)
        });
        let early_count = due_counts.partition_point(|&it| it == 0);
        self.turn_count = if queue.is_empty() && count <= EARLY_RUN_COUNT {
            Some(early_count)
        } else {
            (count >= EARLY_RUN_COUNT).then_some(early_count.min(TURN_STATE_COUNT))
        };
        self.starts.due_counts = due_counts.into();
        if !queue.is_empty() {
            self.starts.horizon = count / LATE_STATE_PACE;
        }
        self.is_whole =
            played.is_whole && self.initial_states.iter().all(|it| it.excused.is_empty());
    }

    pub(super) fn explorer(&self, tape: Tape) -> Explorer {
        let mut explorer = Explorer::new(Arc::clone(&self.likeness), tape);
        explorer.awaits_fault = self.awaits_fault;
        explorer
    }
}

impl Check {
    /// Returns a line for the user that says how many cases will run, and whether every tie and timing will be tried.
    pub fn outlook(&self) -> String {
        let what = match &self.draws {
            None => "with the ties and the timing that the seed gives",
            Some(_) if !self.dropped_moments.is_empty() => {
                "at a sample of the moments, since there are more than --moments"
            }
            Some(it)
                if self.may_be_whole()
                    && self
                        .cases
                        .iter()
                        .all(|case| self.limits(case).most >= it.initial_states.len()) =>
            {
                "with every choice, unless they turn out to take more than --runs"
            }
            Some(_) => "with a sample of the choices: all would take more than --runs",
        };
        format!("trying {} cases {what}", self.cases.len())
    }

    /// Whether the search will be exhaustive, provided that each [`Case`] gets enough runs to try every tie and timing.
    pub(super) fn may_be_whole(&self) -> bool {
        self.has_all_cases()
            && self.dropped_moments.is_empty()
            && !likeness::has_unlisted_chance(&self.scenario)
    }

    /// Whether the check covers every initial state, and every failure at the chosen moments.
    fn has_all_cases(&self) -> bool {
        let singles = self.cases.iter().filter(|it| it.faults.len() == 1).count();
        self.draws.as_ref().is_some_and(|it| it.is_whole)
            && (self.search.fault_count_max == 0
                || self.search.fault_count_max == 1 && singles == self.single_count)
    }

    /// Returns whether the results hold for every choice of ties and timing, or only for a sample.
    pub fn certainty(&self, tally: DrawTally) -> Certainty {
        let seeds = self
            .cases
            .iter()
            .filter(|it| it.faults.is_empty())
            .count()
            .max(1);
        Certainty::new(
            self.may_be_whole()
                && !tally.is_sample
                && !(0..self.requirements.len())
                    .any(|it| self.has_later_step(it) || self.lacks_moments(it)),
            tally.count,
            self.draws.is_none().then_some(seeds),
        )
    }

    /// Returns the times of the steps while a requirement applies, if failures are injected. An earlier failure can last
    /// into such a step.
    fn later_steps(&self, requirement: usize) -> impl Iterator<Item = SimTime> {
        let from = self.requirements[requirement].from;
        let times = self.scenario.steps.iter().map(|it| it.at);
        times.filter(move |&at| {
            self.search.fault_count_max > 0
                && at > from
                && self.requirements[requirement].applies_at(at)
        })
    }

    /// Whether the requirement has a time limit, which the effects of a failure and of a later step can use up together.
    fn has_later_step(&self, requirement: usize) -> bool {
        matches!(
            self.requirements[requirement].claim(),
            Some(Claim::Tolerant(_))
        ) && self.later_steps(requirement).next().is_some()
    }

    /// Whether a moment was left out at which a failure could break the requirement.
    fn lacks_moments(&self, requirement: usize) -> bool {
        let from = self.requirements[requirement].from;
        let lacks_second = |step_at| {
            let mut seconds = seconds_before(&self.moments, step_at, self.lasting_ns);
            seconds.any(|it| it >= from)
        };
        self.dropped_moments
            .iter()
            .any(|&at| self.requirements[requirement].applies_at(at))
            || self.later_steps(requirement).any(lacks_second)
    }

    /// For a requirement that no run violates, returns what the search has left untried that could still violate it.
    pub(super) fn evidence(&self, requirement: usize, results: &[CaseResult]) -> SearchEvidence {
        let monitored = &self.requirements[requirement];
        let own = self
            .cases
            .iter()
            .zip(results)
            .filter(|it| monitored.is_about(it.0));
        let draws = own.map(|it| it.1.draws.as_ref());
        let is_whole = self.has_all_cases()
            && !monitored
                .claim()
                .is_some_and(likeness::sees_unlisted_chance)
            && draws.clone().all(|it| it.is_some_and(|it| it.is_whole));
        let has = |doubt| {
            draws
                .clone()
                .flatten()
                .any(|it| it.doubts.contains(&(requirement, doubt)))
        };
        SearchEvidence::holds(&[
            (ProofGap::Choices, !is_whole),
            (ProofGap::Moments, self.lacks_moments(requirement)),
            (ProofGap::SplitVotes, has(ToleranceDoubt::Election)),
            (ProofGap::Margin, has(ToleranceDoubt::Margin)),
            (ProofGap::LaterStep, self.has_later_step(requirement)),
        ])
    }
}
