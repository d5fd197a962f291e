//! The random runs of a check: each failure with other seeds, at random moments.
//!
//! The runs of a failure belong to its latest case. A batch stores the first of them with that
//! case, and the others in [blocks](RandomBlock), so that a long search can be stopped and resumed.

use std::ops::Range;

use super::check::Check;
use crate::base::collections::{FlatMap, StableSort as _};
use crate::base::rng::Stream;
use crate::base::time::{MILLISECOND, SECOND, SimTime};
use crate::run::scenario::Action;
use crate::tools::explore::requirements::fault::{Case, Mishap, Target, TimedFault};
use crate::tools::explore::scheduler::random::{RandomBudget, SubjectTier, pick, random_seed};

/// The most random runs in one record of a batch. Ctrl-C waits for so many.
pub(crate) const BLOCK_RUN_COUNT: usize = 50;

/// Consecutive random runs of one case, which have a record of their own.
#[derive(Clone, Debug)]
pub(crate) struct RandomBlock {
    /// The index of the case.
    pub(crate) case: usize,
    pub(crate) numbers: Range<usize>,
}

/// The random runs of a check.
#[derive(Clone, Debug)]
pub(crate) struct RandomCases {
    pub(crate) budget: RandomBudget,
    /// Each failure, with its tier and with the moments after which it strikes. Without a failure,
    /// the set-up runs alone.
    subjects: FlatMap<Option<Mishap>, (SubjectTier, Vec<SimTime>)>,
    /// The number of random runs that belong to each case.
    counts: FlatMap<Case, usize>,
    /// For each case that was played in blocks, the runs among which its worst findings are.
    notable: FlatMap<Case, Vec<usize>>,
}

impl RandomCases {
    pub(crate) fn new(check: &Check, single_faults: &[TimedFault], asked: Option<usize>) -> Self {
        let applying_counts = check.moments.iter().map(|&at| {
            let applying = check.requirements.iter().filter(|it| it.applies_at(at));
            (at, applying.count())
        });
        let applying_counts: FlatMap<SimTime, usize> = applying_counts.collect();
        let mut moments = FlatMap::<&Mishap, Vec<SimTime>>::new();
        for fault in single_faults {
            moments.entry(&fault.mishap).or_default().push(fault.at_ns);
        }
        let failures = moments.into_iter().map(|(failure, mut moments)| {
            // Keep the moments at which most requirements apply, because an earlier failure counts
            // for none of the others.
            let most = moments.iter().map(|it| applying_counts.get(it)).max();
            moments.retain(|it| Some(applying_counts.get(it)) == most);
            let tier = if check.unrelated.has_failure(failure) {
                SubjectTier::Unrelated
            } else {
                SubjectTier::Single
            };
            (Some(failure.clone()), (tier, moments))
        });
        let set_up = (None, (SubjectTier::Single, vec![SimTime::ZERO]));
        let subjects: FlatMap<_, _> = [set_up].into_iter().chain(failures).collect();
        let (count, run_count) = (subjects.len(), check.search.run_count_max);
        let first_count = count.saturating_pow(if check.search.fault_count_max > 1 {
            2
        } else {
            1
        });
        Self {
            budget: RandomBudget::new(asked, count, first_count, run_count),
            subjects,
            counts: FlatMap::new(),
            notable: FlatMap::new(),
        }
    }

    /// Shares the random runs among the failures of `cases`, which must be in order of time. The
    /// directed runs have left `left_count` runs.
    pub(crate) fn share(&mut self, cases: &[Case], left_count: usize) {
        let single_faults = cases.iter().filter(|it| it.faults.len() <= 1);
        let mut owners = FlatMap::new();
        for case in single_faults {
            owners.insert(case.faults.first().map(|it| &it.mishap), case);
        }
        // By default, a failure without a case loses its share, so that listing it takes no runs
        // from the others.
        let subjects = self.subjects.iter();
        let subjects = subjects.map(|(failure, it)| (owners.get(&failure.as_ref()), it.0, failure));
        let mut subjects: Vec<_> = subjects
            .filter(|it| it.0.is_some() || self.budget.asked.is_none())
            .collect();
        subjects.order_by_key(|it| it.2.as_ref().map(|it| it.kind.target() != Target::Zone));
        let tiers: Vec<SubjectTier> = subjects.iter().map(|it| it.1).collect();
        let shares = subjects.iter().zip(self.budget.shares(&tiers, left_count));
        self.counts = shares
            .filter_map(|(it, count)| Some(((*it.0?).clone(), count)))
            .collect();
    }

    /// Returns the number of random runs that belong to a case.
    pub(crate) fn count(&self, case: &Case) -> usize {
        self.counts.get(case).copied().unwrap_or(0)
    }

    /// Returns the blocks for the runs that do not fit into the records of `cases`. The failures
    /// take turns, so that an interrupted search has tried each about equally often.
    pub(crate) fn blocks(&self, cases: &[Case]) -> Vec<RandomBlock> {
        let mut blocks = Vec::new();
        for (index, case) in cases.iter().enumerate() {
            let count = self.count(case);
            for first in (BLOCK_RUN_COUNT..count).step_by(BLOCK_RUN_COUNT) {
                blocks.push(RandomBlock {
                    case: index,
                    numbers: first..count.min(first + BLOCK_RUN_COUNT),
                });
            }
        }

        blocks.order_by_key(|block| block.numbers.start);
        blocks
    }

    /// Notes that a block of `case` has a worse finding than the runs before it.
    pub(crate) fn note_worse_finding(&mut self, case: &Case, block: &RandomBlock) {
        self.notable
            .entry(case.clone())
            .or_insert_with(|| (0..BLOCK_RUN_COUNT).collect())
            .extend(block.numbers.clone());
    }

    /// Returns the numbers of the runs that a report repeats to see the findings of a case again.
    /// To repeat all of them could take as long as the search did.
    pub(crate) fn runs_to_repeat(&self, case: &Case) -> Vec<usize> {
        match self.notable.get(case) {
            Some(numbers) => numbers.clone(),
            None => (0..self.count(case)).collect(),
        }
    }

    pub(crate) fn total(&self) -> usize {
        self.counts.values().sum()
    }

    /// Returns the random run of a case that has this number, and the earliest time at which any of
    /// them has its failure.
    pub(crate) fn case(&self, check: &Check, owner: &Case, number: usize) -> (Case, SimTime) {
        let mut case = Case {
            seed: random_seed(owner.seed, number),
            faults: owner.faults.clone(),
        };
        let failure = owner.faults.first().map(|it| it.mishap.clone());
        let (Some(fault), Some((_, moments))) =
            (case.faults.first_mut(), self.subjects.get(&failure))
        else {
            return (case, SimTime::ZERO);
        };
        let Mishap { kind, subject } = &fault.mishap;
        let mut lots = Stream::new(case.seed, &format!("{} of {subject}", kind.as_str()));
        let (from, lasting_ns) = (
            moments[pick(&mut lots, moments.len())],
            fault.until_ns.since(fault.at_ns),
        );
        let next = check.moments.iter().find(|&&it| it > from);
        // After the last moment the swarm is idle, and only the phases of its clocks still matter.
        let gap_ns = next.map_or(10 * SECOND, |it| it.since(from));
        let at = from + lots.below((gap_ns / MILLISECOND).max(1)) * MILLISECOND;
        // As at the listed moments, a failure spares a node on which a command runs before the
        // repair.
        let meets_command = check.scenario.steps.iter().any(|step| {
            matches!(&step.action, Action::Run { on, .. } if on == subject || kind.target() == Target::Zone)
                && from + lasting_ns < step.at
                && step.at <= at + lasting_ns
        });
        fault.at_ns = if meets_command { from } else { at };
        fault.until_ns = fault.at_ns + lasting_ns;
        (case, moments[0])
    }
}
