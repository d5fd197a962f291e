//! The random runs of a check: each failure with other seeds, at random moments.
//!
//! The runs of a failure belong to its latest case. A batch stores the first of them with that
//! case, and the others in [blocks](RandomBlock), so that a long search can be stopped and resumed.

use std::ops::Range;

use super::cases::command_node;
use super::check::Check;
use crate::base::collections::{FlatMap, StableSort as _};
use crate::base::rng::Stream;
use crate::base::time::{MILLISECOND, SECOND, SimTime};
use crate::run::scenario::Step;
use crate::tools::check::requirements::fault::{Case, Mishap, Target, TimedFault};
use crate::tools::check::rounds::random::{RandomBudget, SubjectTier, pick, random_seed};

/// The most random runs in one record of a batch. Ctrl-C waits for so many.
pub(crate) const BLOCK_RUN_COUNT: usize = 50;

/// A failure strikes within this time after the last moment. The swarm is idle then, and only the
/// phases of its clocks still matter.
const IDLE_PERIOD_NS: u64 = 10 * SECOND;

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
    /// Each failure that gets random runs. Without a failure, the set-up runs alone.
    subjects: FlatMap<Option<Mishap>, RandomCaseSubject>,
    /// The number of random runs that belong to each case.
    counts: FlatMap<Case, usize>,
    /// For each case that was played in blocks, the runs among which its worst findings are.
    notable: FlatMap<Case, Vec<usize>>,
}

#[derive(Clone, Debug)]
struct RandomCaseSubject {
    tier: SubjectTier,
    /// The moments after which the failure strikes, in ascending order.
    moments: Vec<SimTime>,
}

/// Returns for each failure the moments at which most requirements apply. An earlier failure counts
/// for none of the requirements that begin later.
fn best_moments<'f>(
    check: &Check,
    single_faults: &'f [TimedFault],
) -> FlatMap<&'f Mishap, Vec<SimTime>> {
    let mut applying_counts = FlatMap::new();
    for &at in &check.moments.chosen {
        let applying = check.requirements.iter().filter(|it| it.applies_at(at));
        applying_counts.insert(at, applying.count());
    }

    let mut by_failure = FlatMap::<&Mishap, Vec<SimTime>>::new();
    for fault in single_faults {
        by_failure
            .entry(&fault.mishap)
            .or_default()
            .push(fault.at_ns);
    }

    for moments in by_failure.values_mut() {
        let count_max = moments.iter().map(|at| applying_counts.get(at)).max();
        moments.retain(|at| Some(applying_counts.get(at)) == count_max);
    }
    by_failure
}

/// Whether a step runs a command on a node that the failure may hit.
fn may_run_on_failed_node(check: &Check, step: &Step, failure: &Mishap) -> bool {
    let Some(on) = command_node(&check.scenario, &step.action) else {
        return false;
    };
    on == failure.subject || failure.kind.target() == Target::Zone
}

/// Moves a fault to a random millisecond between one of `moments` and the check's next moment. It
/// strikes at the moment itself if the delay would make it last into a command on its node.
fn move_to_random_time(fault: &mut TimedFault, moments: &[SimTime], check: &Check, seed: u64) {
    let Mishap { kind, subject } = &fault.mishap;
    let mut rng = Stream::new(seed, &format!("{} of {subject}", kind.as_str()));
    let from = moments[pick(&mut rng, moments.len())];
    let next = check.moments.chosen.iter().find(|&&moment| moment > from);
    let gap_ns = next.map_or(IDLE_PERIOD_NS, |next| next.since(from));
    let at = from + rng.below((gap_ns / MILLISECOND).max(1)) * MILLISECOND;

    // A listed moment has no such command before its repair, so only the added time can have one.
    let lasting_ns = fault.until_ns.since(fault.at_ns);
    let meets_command = check.scenario.steps.iter().any(|step| {
        may_run_on_failed_node(check, step, &fault.mishap)
            && from + lasting_ns < step.at
            && step.at <= at + lasting_ns
    });
    fault.at_ns = if meets_command { from } else { at };
    fault.until_ns = fault.at_ns + lasting_ns;
}

impl RandomCases {
    pub(crate) fn new(check: &Check, single_faults: &[TimedFault]) -> Self {
        let set_up = RandomCaseSubject {
            tier: SubjectTier::Single,
            moments: vec![SimTime::ZERO],
        };
        let mut subjects = FlatMap::from([(None, set_up)]);
        for (failure, moments) in best_moments(check, single_faults) {
            let tier = if check.unrelated.includes_failure(failure) {
                SubjectTier::Unrelated
            } else {
                SubjectTier::Single
            };
            subjects.insert(Some(failure.clone()), RandomCaseSubject { tier, moments });
        }

        // So many directed runs try each failure once, or each pair of failures.
        let first_count = if check.search.fault_count_max > 1 {
            subjects.len().saturating_pow(2)
        } else {
            subjects.len()
        };
        let run_count = check.search.run_count_max;
        let asked = check.search.random_run_count;
        Self {
            budget: RandomBudget::new(asked, subjects.len(), first_count, run_count),
            subjects,
            counts: FlatMap::new(),
            notable: FlatMap::new(),
        }
    }

    /// Shares the random runs among the failures of `cases`, which must be in order of time. The
    /// directed runs have left `left_count` runs.
    pub(crate) fn share(&mut self, cases: &[Case], left_count: usize) {
        // The runs of a failure belong to its latest case. The key `None` is for the set-up alone.
        let mut owners = FlatMap::new();
        for case in cases.iter().filter(|case| case.faults.len() <= 1) {
            owners.insert(case.faults.first().map(|fault| &fault.mishap), case);
        }

        let mut subjects: Vec<(Option<&Mishap>, SubjectTier)> = self
            .subjects
            .iter()
            .map(|(failure, subject)| (failure.as_ref(), subject.tier))
            .collect();
        // If the user has asked for a number of runs, all go to failures that have a case. By
        // default, a failure without one loses its share, so that listing it takes no runs from the
        // others.
        if self.budget.asked.is_some() {
            subjects.retain(|(failure, _)| owners.contains_key(failure));
        }
        // The set-up comes first, and then the zones.
        subjects.order_by_key(|(failure, _)| match failure {
            None => 0,
            Some(failure) if failure.kind.target() == Target::Zone => 1,
            Some(_) => 2,
        });

        let tiers: Vec<SubjectTier> = subjects.iter().map(|&(_, tier)| tier).collect();
        let shares = self.budget.shares(&tiers, left_count);
        self.counts = subjects
            .iter()
            .zip(shares)
            .filter_map(|((failure, _), count)| {
                let owner: &Case = owners.get(failure)?;
                Some((owner.clone(), count))
            })
            .collect();
    }

    /// Gives random runs to a case that has no share. Its failure keeps its time in them.
    pub(super) fn set_count(&mut self, case: &Case, count: usize) {
        self.counts.insert(case.clone(), count);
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

    /// Returns the case that the random run `number` of `owner` plays, with its own seed and time
    /// of failure. Also returns a time before which no random run of `owner` has its failure.
    pub(crate) fn case(&self, check: &Check, owner: &Case, number: usize) -> (Case, SimTime) {
        let mut case = Case {
            seed: random_seed(owner.seed, number),
            faults: owner.faults.clone(),
        };
        let Some(fault) = case.faults.first_mut() else {
            return (case, SimTime::ZERO);
        };
        let Some(RandomCaseSubject { moments, .. }) =
            self.subjects.get(&Some(fault.mishap.clone()))
        else {
            return (case, owner.first_at());
        };

        move_to_random_time(fault, moments, check, case.seed);
        (case, moments[0])
    }
}
