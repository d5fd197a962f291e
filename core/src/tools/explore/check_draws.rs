//! Chance in a check. A *world* is one draw of the scenario without faults. Each case is played in each world, and with each
//! choice after its first fault, as far as its share of the runs goes.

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

use crate::state::chance::{DrawScript, Explorer, Likeness, Tape};

/// The worlds take at most this part of the runs.
const WORLD_SHARE: usize = 10;
/// The worlds of a sample, unless `--runs` is raised for more.
const WORLD_SAMPLE_COUNT: usize = 32;
/// The most that a thread keeps a run of: of a small cluster, and of a large one.
const WORLD_COUNTS_MAX: [usize; 2] = [256, 4];

/// How a check makes its choices.
#[derive(Clone, Debug)]
pub(super) struct CheckDraws {
    pub(super) likeness: Arc<Likeness>,
    pub(super) worlds: Vec<CheckWorld>,
    /// Whether there are no others.
    is_whole: bool,
    pub(super) is_large: bool,
    awaits_fault: bool,
}

/// One draw of the scenario without faults.
#[derive(Clone, Debug)]
pub(super) struct CheckWorld {
    pub(super) script: DrawScript,
    /// The requirements that it violates only because they were derived from another draw.
    pub(super) excused: Vec<usize>,
}

/// The draws of the cases that have been played.
#[derive(Clone, Copy, Debug, Default)]
pub struct DrawTally {
    count: usize,
    is_sample: bool,
}

impl DrawTally {
    /// Counts a case.
    pub fn add(&mut self, result: &CaseResult) {
        self.count += result.draws.as_ref().map_or(1, |it| it.count);
        self.is_sample |= result
            .draws
            .as_ref()
            .is_none_or(|it| !it.is_whole || !it.in_election.is_empty());
    }
}

impl CheckWorld {
    /// Whether a finding is about a requirement that is excused.
    pub(super) fn excuses(&self, check: &Check, finding: &SwarmFinding) -> bool {
        let mut promises = self.excused.iter().map(|&it| &check.promises[it].promise);
        promises
            .any(|it| it.kinds().1.contains(&finding.kind) && finding.subject.name == it.subject())
    }
}

impl CheckDraws {
    /// Draws the worlds.
    pub(super) fn of(check: &Check, seed: u64) -> Self {
        let (run_count, calm) = (
            check.given.1.run_count_max,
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
        if check.given.1.fault_count_max > 1 {
            // Combinations are drawn by name, so one node does not stand for another.
            let own = Arc::make_mut(&mut likeness);
            own.kinds
                .values_mut()
                .zip(0..)
                .for_each(|(kind, index)| *kind = index);
        }
        let mut draws = Self {
            likeness,
            worlds: Vec::new(),
            is_whole: true,
            is_large: false,
            awaits_fault: check.cases.len() > 1,
        };
        let most = run_count
            .saturating_sub(check.cases.len())
            .max(run_count / WORLD_SHARE);
        let most = if check.cases.len() > 1 {
            most.min(run_count / WORLD_SHARE)
        } else {
            most
        }
        .max(1);
        let (mut seen, mut count) = (BTreeSet::new(), 0);
        let limits = DrawLimits {
            most,
            sample: most.min(WORLD_SAMPLE_COUNT.max(most / WORLD_SHARE)),
        };
        let played = limits.each((seed, "worlds"), false, &mut |tape| {
            let explorer = draws.explorer(tape);
            let mut run = check.undisturbed(seed, Some(explorer), |_, _| {});
            check.finish(&mut run, &calm);
            (count, draws.is_large) = (count + 1, is_large(&run));
            let tape = std::mem::take(&mut run.explorer()?.tape);
            if seen.insert(tape.effect()) {
                let excused = check
                    .promises
                    .iter()
                    .enumerate()
                    .filter(|(index, it)| it.is_of_other_draw(*index, &run));
                draws.worlds.push(CheckWorld {
                    script: tape.script(),
                    excused: excused.map(|it| it.0).collect(),
                });
            }
            let kept_count = if draws.is_large {
                count
            } else {
                draws.worlds.len()
            };
            (kept_count <= WORLD_COUNTS_MAX[usize::from(draws.is_large)]).then_some(tape)
        });
        draws.is_whole = played.is_whole && draws.worlds.iter().all(|it| it.excused.is_empty());
        draws
    }

    pub(super) fn explorer(&self, tape: Tape) -> Explorer {
        let mut explorer = Explorer::new(Arc::clone(&self.likeness), tape);
        explorer.awaits_fault = self.awaits_fault;
        explorer
    }
}

impl Check {
    /// Whether the search is going to be complete, in words.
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
                        .all(|case| self.limits(case).most >= it.worlds.len()) =>
            {
                "with every choice, unless they turn out to take more than --runs"
            }
            Some(_) => "with a sample of the choices: all would take more than --runs",
        };
        format!("trying {} cases {what}", self.cases.len())
    }

    /// Whether only the draws of its cases can still make it a sample.
    pub(super) fn may_be_whole(&self) -> bool {
        self.has_all_cases()
            && self.dropped_moments.is_empty()
            && !likeness::has_unlisted_chance(&self.scenario)
    }

    /// Whether it has all worlds, and all failures at its moments.
    fn has_all_cases(&self) -> bool {
        let singles = self.cases.iter().filter(|it| it.faults.len() == 1).count();
        self.draws.as_ref().is_some_and(|it| it.is_whole)
            && (self.given.1.fault_count_max == 0
                || self.given.1.fault_count_max == 1 && singles == self.single_count)
    }

    /// For which choices the results of its cases are known.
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
                && !(0..self.promises.len()).any(|it| self.has_later_step(it)),
            tally.count,
            self.draws.is_none().then_some(seeds),
        )
    }

    /// Whether a step comes after a failure while the time limit of a requirement applies.
    fn has_later_step(&self, promise: usize) -> bool {
        let judged = &self.promises[promise];
        self.given.1.fault_count_max > 0
            && matches!(judged.claim(), Some(Claim::Tolerant(_)))
            && self
                .scenario
                .steps
                .iter()
                .any(|it| it.at > judged.from && self.applies_at(promise, it.at))
    }

    fn applies_at(&self, promise: usize, at: SimTime) -> bool {
        let judged = &self.promises[promise];
        judged.from <= at && !matches!(judged.when(), When::Always { to: Some(to), .. } if to < at)
    }

    /// Returns what the results of all cases show of a requirement that none of them violates.
    pub(super) fn evidence(&self, promise: usize, results: &[CaseResult]) -> SearchEvidence {
        let judged = &self.promises[promise];
        let own = self
            .cases
            .iter()
            .zip(results)
            .filter(|it| judged.is_about(it.0));
        let draws = own.map(|it| it.1.draws.as_ref());
        let is_whole = self.has_all_cases()
            && !judged.claim().is_some_and(likeness::sees_unlisted_chance)
            && draws.clone().all(|it| it.is_some_and(|it| it.is_whole));
        SearchEvidence::holds(&[
            (ProofGap::Choices, !is_whole),
            (
                ProofGap::Moments,
                self.dropped_moments
                    .iter()
                    .any(|&at| self.applies_at(promise, at)),
            ),
            (
                ProofGap::SplitVotes,
                draws.flatten().any(|it| it.in_election.contains(&promise)),
            ),
            (ProofGap::LaterStep, self.has_later_step(promise)),
        ])
    }
}
