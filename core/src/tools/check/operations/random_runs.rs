//! The random runs of a search for sequences: the set-up, each operation and each failure, with
//! other seeds.
//!
//! Each operation also begins random sequences of the full length, which check that the states
//! which the directed runs take for equal do behave alike. A failure strikes at a random moment of
//! a random sequence.

use super::branch::FULL_DELAY_PERMILLE;
use super::derive::sequence_count;
use super::space::SearchSpace;
use crate::base::rng::Stream;
use crate::base::time::SimTime;
use crate::run::scenario::{Operation, OperationKind};
use crate::tools::check::requirements::fault::{Mishap, TimedFault};
use crate::tools::check::rounds::random::{RandomBudget, SubjectTier, pick, random_seed};
use crate::tools::check::rounds::recipe::{BranchFault, RecipeDraw, RunRecipe};

/// A random failure strikes at one of so many first moments of its operation. Operations have from
/// two to dozens of moments, so each order of magnitude is as likely.
const MOMENT_COUNTS: [usize; 5] = [2, 4, 8, 16, 32];

/// What some random runs have in common.
#[derive(Clone, Copy, Debug)]
enum RandomSubject<'s> {
    SetUp,
    /// A sequence of `length` operations that begins with the one at index `first`.
    Sequence {
        first: usize,
        length: usize,
    },
    Failure(&'s Mishap),
}

/// The random runs of a search. They come in rounds, in which each subject that has runs left gets
/// one with the same seed. A run is made when it is needed, since millions take seconds to list.
#[derive(Clone, Debug, Default)]
pub(crate) struct RandomSequences {
    /// The number of runs for each subject.
    counts: Vec<usize>,
}

impl RandomSequences {
    pub(crate) fn total(&self) -> usize {
        self.counts.iter().sum()
    }

    /// Returns the recipe of the run with this index, which must be below [`Self::total`].
    pub(crate) fn recipe(&self, space: &SearchSpace, index: usize) -> RunRecipe {
        let round = self.round_of(index);
        let subject_index = (0..self.counts.len())
            .filter(|&subject| round < self.counts[subject])
            .nth(index - self.count_before(round))
            .expect("an index below the total");

        let (subject, _) = space.random_subjects()[subject_index];
        let seed = random_seed(space.scenario.seed, round);
        let mut rng = Stream::new(seed, &format!("subject {subject_index}"));
        space.random_run(subject, seed, &mut rng)
    }

    fn count_before(&self, round: usize) -> usize {
        self.counts.iter().map(|&count| count.min(round)).sum()
    }

    /// Finds the round of a run by bisection.
    fn round_of(&self, index: usize) -> usize {
        let mut rounds = 0..index + 1;
        while rounds.len() > 1 {
            let middle = rounds.start.midpoint(rounds.end);
            if self.count_before(middle) <= index {
                rounds.start = middle;
            } else {
                rounds.end = middle;
            }
        }
        rounds.start
    }
}

/// Whether a failure can meet an operation. An outage cannot take the power from a node that has
/// lost it.
fn can_coincide(operation: &Operation, failure: &Mishap) -> bool {
    let parts = operation.parts();
    let mut outages = parts.iter().filter(|it| it.kind == OperationKind::Outage);
    outages.all(|outage| {
        let involves_zone = outage.subject.contains('=') || failure.subject.contains('=');
        !involves_zone && outage.subject != failure.subject
    })
}

/// Places a failure at a random moment of one of `operation_count` operations. If that operation
/// has fewer moments, the failure strikes after it.
fn random_fault(failure: &Mishap, operation_count: usize, rng: &mut Stream) -> BranchFault {
    let moment_count = MOMENT_COUNTS[pick(rng, MOMENT_COUNTS.len())];
    BranchFault {
        step: operation_count.min(1 + pick(rng, operation_count)),
        moment: Some(pick(rng, moment_count)),
        delay_permille: rng.below(FULL_DELAY_PERMILLE),
        // The run sets the times when it reaches that moment.
        fault: TimedFault {
            at_ns: SimTime::ZERO,
            until_ns: SimTime::ZERO,
            mishap: failure.clone(),
        },
    }
}

impl SearchSpace {
    /// Returns the subjects of the random runs, each with its priority if the runs are too few for
    /// all. A search whose seeds decide ties and timing has no random runs.
    fn random_subjects(&self) -> Vec<(RandomSubject<'_>, SubjectTier)> {
        let is_seeded = self.symmetry.is_none();
        if is_seeded {
            return Vec::new();
        }

        let mut subjects = vec![RandomSubject::SetUp];
        let depth = self.search.depth;
        for first in 0..self.operations.len() {
            if depth == 0 || !self.may_follow(&[], first) {
                continue;
            }
            subjects.push(RandomSubject::Sequence { first, length: 1 });
            if depth > 1 {
                subjects.push(RandomSubject::Sequence {
                    first,
                    length: depth,
                });
            }
        }
        subjects.extend(self.first_failures.iter().map(RandomSubject::Failure));

        subjects
            .into_iter()
            .map(|it| (it, self.tier_of(it)))
            .collect()
    }

    fn tier_of(&self, subject: RandomSubject<'_>) -> SubjectTier {
        let is_unrelated = match subject {
            RandomSubject::SetUp => false,
            RandomSubject::Sequence { first, .. } => {
                self.unrelated.includes_operation(&self.operations[first])
            }
            RandomSubject::Failure(failure) => self.unrelated.includes_failure(failure),
        };
        match subject {
            _ if is_unrelated => SubjectTier::Unrelated,
            RandomSubject::Sequence { length: 2.., .. } => SubjectTier::Sequence,
            _ => SubjectTier::Single,
        }
    }

    pub(crate) fn random_budget(&self) -> RandomBudget {
        let sequence_count = sequence_count(&self.operations, self.search.depth);
        RandomBudget::new(
            self.search.random_run_count,
            self.random_subjects().len(),
            usize::try_from(sequence_count).unwrap_or(usize::MAX),
            self.draw_budget().sample_count,
        )
    }

    /// Shares the random runs among their subjects, after the directed ones have spent so many
    /// draws.
    pub(crate) fn random_runs(&self, spent_count: usize) -> RandomSequences {
        let tiers: Vec<SubjectTier> = self
            .random_subjects()
            .into_iter()
            .map(|(_, tier)| tier)
            .collect();
        let left = self.draw_budget().sample_count.saturating_sub(spent_count);
        RandomSequences {
            counts: self.random_budget().shares(&tiers, left),
        }
    }

    fn random_run(&self, subject: RandomSubject<'_>, seed: u64, rng: &mut Stream) -> RunRecipe {
        let mut recipe = RunRecipe {
            seed,
            draw: RecipeDraw::Random,
            ..RunRecipe::default()
        };
        let operations = &mut recipe.operations;

        match subject {
            RandomSubject::SetUp => {}
            RandomSubject::Sequence { first, length } => {
                operations.push(first);
                self.extend_randomly(operations, length, None, rng);
            }
            RandomSubject::Failure(failure) => {
                self.extend_randomly(operations, self.search.depth, Some(failure), rng);
                let fault = random_fault(failure, operations.len(), rng);
                recipe.faults.push(fault);
            }
        }
        recipe
    }

    /// Adds random operations that `failure` can meet, until there are `length` or none can follow.
    /// An unrelated operation is only taken if there is no other.
    fn extend_randomly(
        &self,
        operations: &mut Vec<usize>,
        length: usize,
        failure: Option<&Mishap>,
        rng: &mut Stream,
    ) {
        while operations.len() < length {
            let possible = (0..self.operations.len()).filter(|&index| {
                self.may_follow(operations, index)
                    && failure.is_none_or(|failure| can_coincide(&self.operations[index], failure))
            });
            let (unrelated, related): (Vec<usize>, Vec<usize>) = possible
                .partition(|&index| self.unrelated.includes_operation(&self.operations[index]));

            let candidates = if related.is_empty() {
                unrelated
            } else {
                related
            };
            if candidates.is_empty() {
                return;
            }
            operations.push(candidates[pick(rng, candidates.len())]);
        }
    }
}
