//! The random runs of a search for sequences: the set-up, each operation and each failure, with
//! other seeds.
//!
//! Each operation also begins random sequences of the full length, which check that the states
//! which the directed runs take for equal do behave alike. A failure strikes at a random moment of
//! a random sequence.

use super::derive::sequence_count;
use super::space::SearchSpace;
use crate::base::rng::Stream;
use crate::base::time::SimTime;
use crate::run::scenario::{Operation, OperationKind};
use crate::tools::explore::requirements::fault::{Mishap, TimedFault};
use crate::tools::explore::scheduler::random::{RandomBudget, SubjectTier, pick, random_seed};
use crate::tools::explore::scheduler::recipe::{BranchFault, RecipeDraw, RunRecipe};

/// What some random runs have in common.
#[derive(Clone, Copy, Debug)]
enum RandomSubject<'s> {
    SetUp,
    /// The operation with this index is the first of so many.
    Operation(usize, usize),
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
        let mut lots = Stream::new(seed, &format!("subject {subject_index}"));
        space.random_run(subject, seed, &mut lots)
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
    let subjects = [&operation.subject, &failure.subject];
    operation.kind != OperationKind::Outage
        || subjects[0] != subjects[1] && !subjects.iter().any(|it| it.contains('='))
}

impl SearchSpace {
    /// Returns the subjects of the random runs. There are none if the user has fixed the draws.
    fn random_subjects(&self) -> Vec<(RandomSubject<'_>, SubjectTier)> {
        if self.symmetry.is_none() {
            return Vec::new();
        }
        let tier = |is_unrelated, tier| {
            if is_unrelated {
                SubjectTier::Unrelated
            } else {
                tier
            }
        };
        let mut all = vec![(RandomSubject::SetUp, SubjectTier::Single)];
        let (depth, operations) = (self.search.depth, self.operations.iter().enumerate());
        for (index, operation) in operations.filter(|it| depth > 0 && self.may_follow(&[], it.0)) {
            let is_unrelated = self.unrelated.has_operation(operation);
            all.push((
                RandomSubject::Operation(index, 1),
                tier(is_unrelated, SubjectTier::Single),
            ));
            let longer = (
                RandomSubject::Operation(index, depth),
                tier(is_unrelated, SubjectTier::Sequence),
            );
            all.extend((depth > 1).then_some(longer));
        }
        all.extend(self.first_failures.iter().map(|it| {
            (
                RandomSubject::Failure(it),
                tier(self.unrelated.has_failure(it), SubjectTier::Single),
            )
        }));
        all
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

    fn random_run(&self, subject: RandomSubject<'_>, seed: u64, lots: &mut Stream) -> RunRecipe {
        let (mut operations, length, failure) = match subject {
            RandomSubject::SetUp => (Vec::new(), 0, None),
            RandomSubject::Operation(first, length) => (vec![first], length, None),
            RandomSubject::Failure(it) => (Vec::new(), self.search.depth, Some(it)),
        };
        while operations.len() < length {
            let possible = (0..self.operations.len()).filter(|&it| {
                self.may_follow(&operations, it)
                    && failure.is_none_or(|failure| can_coincide(&self.operations[it], failure))
            });
            let (unrelated, related): (Vec<usize>, Vec<usize>) =
                possible.partition(|&it| self.unrelated.has_operation(&self.operations[it]));
            let Some(possible) = [related, unrelated].into_iter().find(|it| !it.is_empty()) else {
                break;
            };
            operations.push(possible[pick(lots, possible.len())]);
        }
        let faults = failure.map(|mishap| {
            // Operations have from two to dozens of moments, so each order of magnitude is as
            // likely. If the operation has fewer, the failure strikes after it.
            let moment_count = 2 << pick(lots, 5);
            BranchFault {
                step: operations.len().min(1 + pick(lots, operations.len())),
                moment: Some(pick(lots, moment_count)),
                delay_permille: lots.below(1000),
                fault: TimedFault {
                    at_ns: SimTime::ZERO,
                    until_ns: SimTime::ZERO,
                    mishap: mishap.clone(),
                },
            }
        });
        RunRecipe {
            seed,
            operations,
            faults: faults.into_iter().collect(),
            draw: RecipeDraw::Random,
            choices: Vec::new(),
        }
    }
}
