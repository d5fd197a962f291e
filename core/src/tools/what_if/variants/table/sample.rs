//! Groups the runs of a variant by one result, such as a service's downtime, and decides whether
//! two variants differ in that result.

use std::cmp::Reverse;

use serde::Serialize;

use crate::base::collections::StableSort as _;
use crate::base::time::SECOND;
use crate::tools::what_if::variants::facts::{
    MaybeFact, OutcomeFact, counts_tasks, is_same_outcome_kind,
};

/// A difference is small if it is at most the smaller amount divided by this. The tolerance is
/// needed because response times are only accurate to a sixteenth, and chance decides which task
/// gets a request.
const TOLERANCE_PART: u64 = 8;
const TOLERANCE_MIN: u64 = 2;
/// A difference between durations above this limit never counts as small.
const TOLERANCE_MAX_NS: u64 = 10 * SECOND;

/// A less common outcome needs this many runs before its median is reliable enough to compare.
const MEDIAN_RUN_COUNT_MIN: usize = 10;
/// An outcome that only one of two variants has counts as a real difference if at least this many
/// runs have it. Chance alone would put that many into the same variant about once in 32 times.
const ONE_SIDED_COUNT_MIN: u128 = 6;
/// Two frequencies differ if they are more than this many standard errors apart.
const STANDARD_ERROR_COUNT: u128 = 3;
/// The frequencies of this many of a variant's most common outcomes are compared.
const COMPARED_OUTCOME_COUNT: usize = 3;

/// How much the variants differ in a row.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum OutcomeGap {
    /// The variants have the same outcomes.
    None,
    /// The variants differ no more than the runs of a single variant do.
    Chance,
    /// Times or numbers of requests differ by at most an eighth, and by at most 10 s.
    Small,
    /// The variants differ in what happens, in how often it happens, or by more than a small
    /// amount.
    Clear,
}

/// One result of one run of a variant.
#[derive(Clone, Copy)]
pub(super) struct SampledFact<'f> {
    /// The index of the run.
    pub(super) index: usize,
    pub(super) fact: MaybeFact<'f>,
}

/// The runs with the same kind of outcome.
pub(super) struct RunGroup<'f> {
    /// At least one run, sorted by duration or count.
    pub(super) runs: Vec<SampledFact<'f>>,
}

/// One result, such as a service's downtime, in all runs of a variant.
pub(crate) struct FactSample<'f> {
    /// The fact in the run with the scenario's own seed.
    pub(super) first_fact: MaybeFact<'f>,
    /// The runs grouped by outcome, the most common first. Without other seeds, `first_fact` forms
    /// the only group.
    pub(super) groups: Vec<RunGroup<'f>>,
    pub(super) has_seeds: bool,
}

impl<'f> RunGroup<'f> {
    pub(super) fn median(&self) -> SampledFact<'f> {
        self.runs[self.runs.len() / 2]
    }

    pub(super) fn fact(&self) -> MaybeFact<'f> {
        self.median().fact
    }

    pub(super) fn facts(&self) -> impl DoubleEndedIterator<Item = &'f OutcomeFact> {
        self.runs.iter().filter_map(|run| run.fact)
    }

    /// Whether `fact` has this group's kind of outcome, and a duration or count within the group's
    /// range. The `margin` lowest and highest runs are left out of that range.
    fn spans(&self, fact: MaybeFact<'_>, margin: usize) -> bool {
        let least = self.runs[margin].fact;
        let most = self.runs[self.runs.len() - 1 - margin].fact;
        is_same_outcome_kind(least, fact)
            && (has_same_value(least, fact)
                || has_same_value(most, fact)
                || (amount(least)..=amount(most)).contains(&amount(fact)))
    }

    /// Whether `fact` has this group's kind of outcome, and a duration or count between the group's
    /// lowest and highest.
    pub(super) fn covers(&self, fact: MaybeFact<'_>) -> bool {
        self.spans(fact, 0)
    }

    /// Compares this group's median with a group of the same kind of outcome. A clear difference
    /// counts only outside the middle half of the other's runs, and a small one outside all.
    fn median_gap_to(&self, other: &Self) -> OutcomeGap {
        match gap(self.fact(), other.fact()) {
            OutcomeGap::Clear if !other.spans(self.fact(), other.runs.len() / 4) => {
                OutcomeGap::Clear
            }
            OutcomeGap::Small if !other.covers(self.fact()) => OutcomeGap::Small,
            OutcomeGap::None if self.runs.len() == other.runs.len() => OutcomeGap::None,
            _ => OutcomeGap::Chance,
        }
    }

    fn has_reliable_median(&self) -> bool {
        self.runs.len() >= MEDIAN_RUN_COUNT_MIN
    }
}

impl<'f> FactSample<'f> {
    /// Groups the `sampled` runs by their kind of outcome, the largest group first. `first_fact` is
    /// from the run with the scenario's own seed, which is only counted if there are no others.
    pub(super) fn new(first_fact: MaybeFact<'f>, sampled: &[MaybeFact<'f>]) -> Self {
        let has_seeds = !sampled.is_empty();
        let facts = if has_seeds {
            sampled
        } else {
            std::slice::from_ref(&first_fact)
        };

        let mut groups: Vec<RunGroup<'f>> = Vec::new();
        for (index, &fact) in facts.iter().enumerate() {
            let run = SampledFact { index, fact };
            let same_kind = groups
                .iter_mut()
                .find(|group| is_same_outcome_kind(group.fact(), fact));
            match same_kind {
                Some(group) => group.runs.push(run),
                None => groups.push(RunGroup { runs: vec![run] }),
            }
        }

        for group in &mut groups {
            group.runs.order_by_key(|run| amount(run.fact));
        }
        groups.order_by_key(|group| Reverse((group.runs.len(), badness(group.fact()))));
        Self {
            first_fact,
            groups,
            has_seeds,
        }
    }

    pub(super) fn run_count(&self) -> usize {
        self.groups.iter().map(|it| it.runs.len()).sum()
    }

    /// Returns the fact of the median run among those with the most common outcome.
    pub(super) fn usual(&self) -> MaybeFact<'f> {
        self.groups[0].fact()
    }

    pub(super) fn group_of(&self, fact: MaybeFact<'_>) -> Option<&RunGroup<'f>> {
        self.groups
            .iter()
            .find(|it| is_same_outcome_kind(it.fact(), fact))
    }

    fn count(&self, predicate: &dyn Fn(MaybeFact<'_>) -> bool) -> usize {
        self.groups
            .iter()
            .flat_map(|group| &group.runs)
            .filter(|run| predicate(run.fact))
            .count()
    }

    /// Whether the runs that `predicate` selects are significantly more frequent in one of the two
    /// samples. They are if only one sample has them, in enough or all of its runs, or if their
    /// shares differ by more than three standard errors.
    fn differs_in_frequency(
        &self,
        other: &Self,
        predicate: &dyn Fn(MaybeFact<'_>) -> bool,
    ) -> bool {
        let count = self.count(predicate) as u128;
        let total = self.run_count() as u128;
        let other_count = other.count(predicate) as u128;
        let other_total = other.run_count() as u128;
        let pooled_count = count + other_count;
        let pooled_total = total + other_total;

        // The difference between the two shares, multiplied by both totals.
        let gap = (count * other_total).abs_diff(other_count * total);
        let is_all_or_none = gap == total * other_total;
        let is_one_sided = count.min(other_count) == 0
            && pooled_count >= ONE_SIDED_COUNT_MIN
            && total == other_total;
        if is_all_or_none || is_one_sided {
            return true;
        }

        // A z-test of two proportions, squared and without its denominators.
        let variance = pooled_count * (pooled_total - pooled_count) * total * other_total;
        (gap * gap).saturating_mul(pooled_total) > STANDARD_ERROR_COUNT.pow(2) * variance
    }

    /// Returns how much the runs of two variants differ.
    pub(crate) fn gap_between(&self, other: &Self) -> OutcomeGap {
        self.gap_to(other).max(other.gap_to(self))
    }

    fn gap_to(&self, other: &Self) -> OutcomeGap {
        let Some(usual_in_other) = other.group_of(self.usual()) else {
            return OutcomeGap::Clear;
        };
        if self.has_other_frequencies(other) {
            return OutcomeGap::Clear;
        }

        // Compare the medians of this variant's most common outcome, and of each other outcome that
        // is frequent in both variants.
        let mut greatest = self.groups[0].median_gap_to(usual_in_other);
        for group in &self.groups[1..] {
            if group.has_reliable_median()
                && let Some(other_group) = other.group_of(group.fact())
                && other_group.has_reliable_median()
            {
                greatest = greatest.max(group.median_gap_to(other_group));
            }
        }
        greatest
    }

    /// Whether this sample's usual value, its bad outcomes or one of its most common outcomes has
    /// another frequency in `other`.
    fn has_other_frequencies(&self, other: &Self) -> bool {
        // Facts of one shape are one kind of outcome, though they may name different nodes.
        if let Some(usual) = self.usual()
            && usual.shape.is_some()
        {
            let is_usual = |fact: MaybeFact<'_>| fact.is_some_and(|it| it.has_value_of(usual));
            if self.differs_in_frequency(other, &is_usual) {
                return true;
            }
        }

        let mut most_common = self.groups.iter().take(COMPARED_OUTCOME_COUNT);
        self.differs_in_frequency(other, &is_bad)
            || most_common.any(|group| {
                self.differs_in_frequency(other, &|fact| is_same_outcome_kind(fact, group.fact()))
            })
    }
}

/// Returns the greatest difference between variants. A sweep has too many variants to compare all
/// pairs, so each is compared only with the best and the worst.
pub(super) fn greatest_gap(samples: &[FactSample<'_>]) -> OutcomeGap {
    let rank = |sample: &&FactSample<'_>| (sample.count(&is_bad), badness(sample.usual()));
    let best = samples.iter().min_by_key(rank);
    let worst = samples.iter().max_by_key(rank);

    best.into_iter()
        .chain(worst)
        .flat_map(|extreme| samples.iter().map(move |it| it.gap_between(extreme)))
        .max()
        .unwrap_or(OutcomeGap::None)
}

/// Returns how much one result, such as a service's downtime, differs between two runs: not at all,
/// a little or clearly.
pub(super) fn gap(a: MaybeFact<'_>, b: MaybeFact<'_>) -> OutcomeGap {
    let least = amount(a).min(amount(b));
    let most = amount(a).max(amount(b));
    let tolerance_min = if a.is_some_and(|it| it.topic.is_from_listed_state()) {
        0
    } else {
        TOLERANCE_MIN
    };
    let tolerance = (least / TOLERANCE_PART).clamp(tolerance_min, TOLERANCE_MAX_NS);

    if !is_same_outcome_kind(a, b) {
        OutcomeGap::Clear
    } else if least == most || has_same_value(a, b) {
        OutcomeGap::None
    } else if most - least <= tolerance {
        OutcomeGap::Small
    } else {
        OutcomeGap::Clear
    }
}

pub(super) fn is_bad(fact: MaybeFact<'_>) -> bool {
    fact.is_some_and(|it| it.is_bad)
}

/// Whether two runs have the same value for a fact, or both lack the fact.
pub(super) fn has_same_value(a: MaybeFact<'_>, b: MaybeFact<'_>) -> bool {
    match (a, b) {
        (Some(a), Some(b)) => a.meaning == b.meaning,
        _ => a.is_none() && b.is_none(),
    }
}

/// Returns the number or duration that the value of a fact states. Returns 0 if it states none, as
/// for a service that stays down.
pub(super) fn amount(fact: MaybeFact<'_>) -> u64 {
    fact.filter(|it| it.meaning.states_amount())
        .map_or(0, OutcomeFact::stated_amount)
}

/// Returns a key that orders facts from the best to the worst.
pub(super) fn badness(fact: MaybeFact<'_>) -> (bool, u64) {
    match fact {
        Some(fact) if counts_tasks(fact) => (fact.is_bad, u64::MAX - fact.amount),
        Some(fact) => (fact.is_bad, fact.amount),
        None => (false, 0),
    }
}
