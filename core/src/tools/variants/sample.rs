//! Groups the runs of a variant by one result, such as a service's downtime, and decides whether
//! two variants differ in that result.

use std::cmp::Reverse;

use serde::Serialize;

use super::{FactTopic, OutcomeFact};
use crate::base::collections::StableSort as _;
use crate::base::time::SECOND;
use crate::state::message::Argument;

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

/// One result of a run, such as a service's downtime, or `None` if the run has no such result.
pub(super) type MaybeFact<'f> = Option<&'f OutcomeFact>;

/// The runs with the same kind of outcome, as pairs of run index and result, sorted by duration or
/// count.
pub(super) struct RunGroup<'f>(pub(super) Vec<(usize, MaybeFact<'f>)>);

pub(super) struct FactSample<'f> {
    /// The fact in the run with the scenario's own seed.
    pub(super) own: MaybeFact<'f>,
    /// The runs grouped by outcome, the most common first. Without other seeds, `own` forms the
    /// only group.
    pub(super) groups: Vec<RunGroup<'f>>,
    pub(super) has_seeds: bool,
}

impl<'f> RunGroup<'f> {
    pub(super) fn median(&self) -> (usize, MaybeFact<'f>) {
        self.0[self.0.len() / 2]
    }

    pub(super) fn fact(&self) -> MaybeFact<'f> {
        self.median().1
    }

    pub(super) fn facts(&self) -> impl DoubleEndedIterator<Item = &'f OutcomeFact> {
        self.0.iter().filter_map(|(_, fact)| *fact)
    }

    /// Whether `fact` has this group's kind of outcome, and a duration or count within the group's
    /// range. The `margin` lowest and highest runs are left out of that range.
    fn spans(&self, fact: MaybeFact<'_>, margin: usize) -> bool {
        let [least, most] = [margin, self.0.len() - 1 - margin].map(|it| self.0[it].1);
        let has_value = |run: MaybeFact<'_>| run.map(|it| &it.value) == fact.map(|it| &it.value);
        is_same_outcome_kind(least, fact)
            && (has_value(least)
                || has_value(most)
                || (amount(least)..=amount(most)).contains(&amount(fact)))
    }

    /// Whether `fact` has this group's kind of outcome, and a duration or count between the group's
    /// lowest and highest.
    pub(super) fn covers(&self, fact: MaybeFact<'_>) -> bool {
        self.spans(fact, 0)
    }
}

impl<'f> FactSample<'f> {
    pub(super) fn new(own: MaybeFact<'f>, sampled: &[MaybeFact<'f>]) -> Self {
        let mut groups: Vec<RunGroup<'f>> = Vec::new();
        let runs = sampled
            .iter()
            .copied()
            .chain(sampled.is_empty().then_some(own));
        for (index, fact) in runs.enumerate() {
            match groups
                .iter_mut()
                .find(|it| is_same_outcome_kind(it.fact(), fact))
            {
                Some(group) => group.0.push((index, fact)),
                None => groups.push(RunGroup(vec![(index, fact)])),
            }
        }
        for group in &mut groups {
            group.0.order_by_key(|(_, fact)| amount(*fact));
        }
        groups.order_by_key(|it| Reverse((it.0.len(), harm(it.fact()))));
        Self {
            own,
            groups,
            has_seeds: !sampled.is_empty(),
        }
    }

    pub(super) fn run_count(&self) -> usize {
        self.groups.iter().map(|it| it.0.len()).sum()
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

    fn count(&self, is_meant: &dyn Fn(MaybeFact<'_>) -> bool) -> usize {
        self.groups
            .iter()
            .flat_map(|it| &it.0)
            .filter(|(_, fact)| is_meant(*fact))
            .count()
    }

    /// Whether the runs that `is_meant` selects are significantly more frequent in one of the two
    /// samples. They are if only one sample has them, in enough or all of its runs, or if their
    /// shares differ by more than three standard errors.
    fn differs_in_frequency(&self, other: &Self, is_meant: &dyn Fn(MaybeFact<'_>) -> bool) -> bool {
        let [own, own_all, others, others_all] = [
            self.count(is_meant),
            self.run_count(),
            other.count(is_meant),
            other.run_count(),
        ]
        .map(|it| it as u128);
        let (gap, sum, all) = (
            (own * others_all).abs_diff(others * own_all),
            own + others,
            own_all + others_all,
        );
        gap == own_all * others_all
            || (own.min(others) == 0 && sum >= ONE_SIDED_COUNT_MIN && own_all == others_all)
            || (gap * gap).saturating_mul(all) > 9 * sum * (all - sum) * own_all * others_all
    }

    /// Returns how much the runs of two variants differ.
    pub(super) fn gap_between(&self, other: &Self) -> OutcomeGap {
        self.gap_to(other).max(other.gap_to(self))
    }

    fn gap_to(&self, other: &Self) -> OutcomeGap {
        let usual = self.usual();
        let is_placed_elsewhere = usual.is_some_and(|usual| {
            usual.shape.is_some()
                && self
                    .differs_in_frequency(other, &|it| it.is_some_and(|it| it.has_value_of(usual)))
        });
        let Some(same) = other.group_of(usual) else {
            return OutcomeGap::Clear;
        };
        let is_more_often = |group: &RunGroup<'_>| {
            self.differs_in_frequency(other, &|it| is_same_outcome_kind(it, group.fact()))
        };
        if is_placed_elsewhere
            || self.differs_in_frequency(other, &is_bad)
            || self.groups.iter().take(3).any(is_more_often)
        {
            return OutcomeGap::Clear;
        }
        // Compare the medians of this variant's most common outcome, and of each other outcome that
        // is frequent in both variants.
        let frequent = self
            .groups
            .iter()
            .skip(1)
            .filter(|it| it.0.len() >= MEDIAN_RUN_COUNT_MIN);
        let pairs = frequent.filter_map(|it| {
            Some((
                it,
                other
                    .group_of(it.fact())
                    .filter(|it| it.0.len() >= MEDIAN_RUN_COUNT_MIN)?,
            ))
        });
        let gaps = pairs.chain([(&self.groups[0], same)]).map(|(own, same)| {
            match gap(own.fact(), same.fact()) {
                OutcomeGap::Clear if !same.spans(own.fact(), same.0.len() / 4) => OutcomeGap::Clear,
                OutcomeGap::Small if !same.covers(own.fact()) => OutcomeGap::Small,
                OutcomeGap::None if own.0.len() == same.0.len() => OutcomeGap::None,
                _ => OutcomeGap::Chance,
            }
        });
        gaps.max().unwrap_or(OutcomeGap::None)
    }
}

/// Returns the greatest difference between variants. A sweep has too many variants to compare all
/// pairs, so each is compared only with the best and the worst.
pub(super) fn greatest_gap(samples: &[FactSample<'_>]) -> OutcomeGap {
    let rank = |it: &&FactSample<'_>| (it.count(&is_bad), harm(it.usual()));
    let ends = samples
        .iter()
        .min_by_key(rank)
        .into_iter()
        .chain(samples.iter().max_by_key(rank));
    let gaps = ends.flat_map(|end| samples.iter().map(move |it| it.gap_between(end)));
    gaps.max().unwrap_or(OutcomeGap::None)
}

/// Returns how much one result, such as a service's downtime, differs between two runs: not at all,
/// a little or clearly.
pub(super) fn gap(a: MaybeFact<'_>, b: MaybeFact<'_>) -> OutcomeGap {
    let (least, most) = (amount(a).min(amount(b)), amount(a).max(amount(b)));
    let is_from_listed_state = a.is_some_and(|it| it.topic.is_from_listed_state());
    let tolerance = (least / TOLERANCE_PART).clamp(
        if is_from_listed_state {
            0
        } else {
            TOLERANCE_MIN
        },
        TOLERANCE_MAX_NS,
    );
    if !is_same_outcome_kind(a, b) {
        OutcomeGap::Clear
    } else if least == most || a.map(|it| &it.value) == b.map(|it| &it.value) {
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

/// Returns the number or duration that the value of a fact states. Returns 0 if it states none, as
/// for a service that stays down.
pub(super) fn amount(fact: MaybeFact<'_>) -> u64 {
    let states_it = |fact: &&OutcomeFact| {
        fact.value
            .args()
            .any(|(_, it)| matches!(it, Argument::Count(_) | Argument::Duration(_)))
    };
    fact.filter(states_it).map_or(0, OutcomeFact::stated_amount)
}

/// Returns a key that orders facts from the best to the worst.
pub(super) fn harm(fact: MaybeFact<'_>) -> (bool, u64) {
    fact.map_or((false, 0), |it| {
        (
            it.is_bad,
            if counts_tasks(it) {
                u64::MAX - it.amount
            } else {
                it.amount
            },
        )
    })
}

/// Whether a fact counts tasks, so that a smaller amount is worse.
const fn counts_tasks(fact: &OutcomeFact) -> bool {
    matches!(fact.topic, FactTopic::Tasks | FactTopic::Fewest)
}

/// Whether a fact is compared without any tolerance.
fn is_exact(fact: &OutcomeFact) -> bool {
    counts_tasks(fact)
        || fact.topic.is_from_listed_state()
            && fact.shape.is_none()
            && !matches!(
                fact.topic,
                FactTopic::Replaced | FactTopic::Removed | FactTopic::Failed | FactTopic::JobTime
            )
}

/// Whether two facts describe the same kind of outcome. Durations, request counts and node names
/// may differ.
pub(super) fn is_same_outcome_kind(a: MaybeFact<'_>, b: MaybeFact<'_>) -> bool {
    match (a, b) {
        (Some(a), Some(b)) => {
            (a.is_bad, a.value.code(), &a.shape) == (b.is_bad, b.value.code(), &b.shape)
                && (!is_exact(a) || a.value == b.value)
        }
        (a, b) => a.is_none() && b.is_none(),
    }
}
