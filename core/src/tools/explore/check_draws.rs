//! Enumerates the choices of ties and timing in a check.
//!
//! An *initial state* is one outcome of the scenario without faults, such as one placement of its tasks. Each [`Case`]
//! runs from each initial state, and with each tie and timing after its first fault, up to its run limit.

use std::sync::Arc;

use super::check::{Case, CaseResult, Check};
use super::draws::{DrawLimits, is_large};
use super::likeness;
use super::proof::{ProofGap, SearchEvidence};

use crate::base::collections::{BTreeSet, FlatSet};
use crate::base::time::SimTime;
use crate::run::report::finding::SwarmFinding;
use crate::run::report::verdict::Certainty;
use crate::run::scenario::{Claim, When};
use crate::run::simulation::ToleranceDoubt;
use crate::state::chance::{DrawScript, Explorer, Likeness, Tape};

/// In a check with faults, finding the initial states takes at most one in this many runs.
const INITIAL_STATE_SHARE: usize = 10;
/// The number of initial states to sample if not all can be tried. A high `--runs` raises it.
const INITIAL_STATE_SAMPLE_COUNT: usize = 32;
/// The limits on initial states for a small and for a large cluster. Each thread keeps a simulation of every state.
const INITIAL_STATE_COUNTS_MAX: [usize; 2] = [256, 4];

/// The initial states and the interchangeable nodes with which a check enumerates ties and timings.
#[derive(Clone, Debug)]
pub(super) struct CheckDraws {
    pub(super) likeness: Arc<Likeness>,
    pub(super) initial_states: Vec<InitialState>,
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
        let (run_count, baseline) = (
            check.search.run_count_max,
            Case {
                seed,
                faults: Vec::new(),
            },
        );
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
            is_whole: true,
            is_large: false,
            awaits_fault: check.cases.len() > 1,
        };
        let most = run_count
            .saturating_sub(check.cases.len())
            .max(run_count / INITIAL_STATE_SHARE);
        let most = if check.cases.len() > 1 {
            most.min(run_count / INITIAL_STATE_SHARE)
        } else {
            most
        }
        .max(1);
        let (mut seen, mut count) = (BTreeSet::new(), 0);
        let limits = DrawLimits {
            most,
            sample: most.min(INITIAL_STATE_SAMPLE_COUNT.max(most / INITIAL_STATE_SHARE)),
        };
        let played = limits.each((seed, "worlds"), false, &mut |tape| {
            let explorer = draws.explorer(tape);
            let mut run = check.start_baseline(seed, Some(explorer), |_, _| {});
            check.finish(&mut run, &baseline);
            (count, draws.is_large) = (count + 1, is_large(&run));
            let tape = std::mem::take(&mut run.explorer()?.tape);
            if seen.insert(tape.effect()) {
                let excused = check
                    .requirements
                    .iter()
                    .enumerate()
                    .filter(|(index, it)| it.is_of_other_draw(*index, &run));
                draws.initial_states.push(InitialState {
                    script: tape.script(),
                    excused: excused.map(|it| it.0).collect(),
                });
            }
            let kept_count = if draws.is_large {
                count
            } else {
                draws.initial_states.len()
            };
            (kept_count <= INITIAL_STATE_COUNTS_MAX[usize::from(draws.is_large)]).then_some(tape)
        });
        draws.is_whole =
            played.is_whole && draws.initial_states.iter().all(|it| it.excused.is_empty());
        draws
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
                && !(0..self.requirements.len()).any(|it| self.has_later_step(it)),
            tally.count,
            self.draws.is_none().then_some(seeds),
        )
    }

    /// Whether failures are injected, the requirement tolerates violations up to a time limit, and the scenario has a
    /// step while the requirement applies. An earlier failure could then last into that step.
    fn has_later_step(&self, requirement: usize) -> bool {
        let monitored = &self.requirements[requirement];
        self.search.fault_count_max > 0
            && matches!(monitored.claim(), Some(Claim::Tolerant(_)))
            && self
                .scenario
                .steps
                .iter()
                .any(|it| it.at > monitored.from && self.applies_at(requirement, it.at))
    }

    fn applies_at(&self, requirement: usize, at: SimTime) -> bool {
        let monitored = &self.requirements[requirement];
        monitored.from <= at
            && !matches!(monitored.when(), When::Always { to: Some(to), .. } if to < at)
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
            (
                ProofGap::Moments,
                self.dropped_moments
                    .iter()
                    .any(|&at| self.applies_at(requirement, at)),
            ),
            (ProofGap::SplitVotes, has(ToleranceDoubt::Election)),
            (ProofGap::Margin, has(ToleranceDoubt::Margin)),
            (ProofGap::LaterStep, self.has_later_step(requirement)),
        ])
    }
}
