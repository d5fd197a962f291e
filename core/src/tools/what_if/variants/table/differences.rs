//! Finds the variants that do not differ, and what sets each apart from the others.

use super::rows::RowFacts;
use super::sample::{FactSample, OutcomeGap};
use crate::base::collections::StableSort as _;
use crate::run::scenario::FactTopic;
use crate::tools::what_if::variants::facts::{FactKey, VariantOutcome};

/// Only this many differences of each sort are looked at, since an answer has room for few.
const DIFFERENCE_COUNT_MAX: usize = 6;

/// The state that an answer tells if the events have changed it, the most important first.
const END_STATE: [FactTopic; 7] = {
    use FactTopic as Topic;
    [
        Topic::Image,
        Topic::Ports,
        Topic::JobRuns,
        Topic::JobTime,
        Topic::Managers,
        Topic::LeadingNode,
        Topic::Update,
    ]
};

/// What the answer for a variant should mention, although it is no harm.
pub(crate) struct VariantContrast<'r> {
    /// The facts in which the printed variants differ, the most important first.
    pub(crate) from_others: Vec<FactKey<'r>>,
    /// The state in which the variant differs from a baseline that is not printed.
    pub(crate) from_baseline: Vec<FactKey<'r>>,
    /// The output of the last command that only reads, if some variant does not run it.
    pub(crate) last_reading: Option<FactKey<'r>>,
}

impl<'r> VariantContrast<'r> {
    /// Returns the contrast of each variant, given one run of each.
    pub(crate) fn of_all(
        rows: &'r [RowFacts<'_>],
        variants: &'r [VariantOutcome],
        printed: &[usize],
    ) -> Vec<Self> {
        let from_others = differences_among(rows, variants, printed);
        let baseline = (0..variants.len()).find(|it| !printed.contains(it));

        let contrasts = variants.iter().enumerate().map(|(index, variant)| Self {
            from_others: from_others.clone(),
            from_baseline: baseline.map_or_else(Vec::new, |it| changed_state(rows, index, it)),
            last_reading: last_own_reading(variant, variants),
        });
        contrasts.collect()
    }

    pub(crate) fn keys(&self) -> impl Iterator<Item = &FactKey<'r>> {
        self.from_others.iter().chain(&self.from_baseline)
    }
}

/// Returns the clear differences that people ask about, and that are more than the variants' own
/// changes.
fn differences_among<'r>(
    rows: &'r [RowFacts<'_>],
    variants: &[VariantOutcome],
    printed: &[usize],
) -> Vec<FactKey<'r>> {
    use FactTopic as Topic;

    let has_other_task_counts = |service: &str| {
        rows.iter()
            .any(|it| it.row.key() == (Topic::Tasks, service, 0) && it.row.gap == OutcomeGap::Clear)
    };
    let is_notable = |RowFacts { row, is_shown, .. }: &&RowFacts<'_>| match row.topic {
        // The statements on tasks and nodes cover these topics.
        Topic::Replaced | Topic::Removed | Topic::NodeStatus | Topic::Failed => false,
        Topic::Requests => {
            !row.is_of_one_client() && variants.iter().any(|it| it.request_loss.matters())
        }
        // Another number of tasks is placed otherwise as a matter of course.
        Topic::Nodes if has_other_task_counts(&row.subject) => false,
        Topic::Update
            if !row.has_harm && printed.iter().any(|&it| row.cells[it].usual().is_absent) =>
        {
            false
        }
        _ => *is_shown && !row.is_as_created && (row.has_harm || row.is_prominent()),
    };
    rows.iter()
        .filter(|it| printed.len() > 1 && it.row.gap == OutcomeGap::Clear)
        .filter(is_notable)
        .filter(|it| split(printed, &it.samples(), OutcomeGap::Clear).len() > 1)
        .map(|it| it.row.key())
        .take(DIFFERENCE_COUNT_MAX)
        .collect()
}

fn changed_state<'r>(
    rows: &'r [RowFacts<'_>],
    variant: usize,
    baseline: usize,
) -> Vec<FactKey<'r>> {
    let has_changed = |facts: &&RowFacts<'_>| {
        let samples = facts.samples();
        samples[variant].usual().is_some_and(|it| !it.is_as_created)
            && samples[variant].gap_between(&samples[baseline]) == OutcomeGap::Clear
            // The ports of a new service are in the question.
            && (samples[baseline].usual().is_some() || facts.row.topic != FactTopic::Ports)
    };
    END_STATE
        .iter()
        .flat_map(|&topic| {
            rows.iter()
                .filter(move |it| it.row.topic == topic && it.row.gap == OutcomeGap::Clear)
        })
        .filter(has_changed)
        .map(|it| it.row.key())
        .take(DIFFERENCE_COUNT_MAX)
        .collect()
}

fn last_own_reading<'r>(
    variant: &'r VariantOutcome,
    variants: &[VariantOutcome],
) -> Option<FactKey<'r>> {
    // The place of an output is the time of its command.
    let first_event_ns = variant.first_event_at.unwrap_or_default().as_nanos();
    let key = variant
        .facts
        .iter()
        .rfind(|it| it.topic == FactTopic::Output && it.place >= first_event_ns)?
        .key();
    let is_shared = variants
        .iter()
        .all(|run| run.facts.iter().any(|it| it.key() == key));
    (!is_shared).then_some(key)
}

/// The indexes of variants in groups, and those of the rows that tell the groups apart.
pub(crate) struct VariantPartition {
    pub(crate) groups: Vec<Vec<usize>>,
    pub(crate) deciding: Vec<usize>,
}

/// Groups `variants`. Small differences, and those that only repeat the variants' changes,
/// split them only if there are no others.
pub(crate) fn group_variants(rows: &[RowFacts<'_>], variants: &[usize]) -> VariantPartition {
    let by_clear_gaps = partition_by_gap(rows, variants, OutcomeGap::Clear);
    if by_clear_gaps.groups.len() > 1 {
        return by_clear_gaps;
    }
    partition_by_gap(rows, variants, OutcomeGap::Small)
}

/// Begins with one group of all variants, and splits it by each row with at least `gap_min`.
fn partition_by_gap(
    rows: &[RowFacts<'_>],
    variants: &[usize],
    gap_min: OutcomeGap,
) -> VariantPartition {
    let mut groups = vec![variants.to_vec()];
    let mut deciding = Vec::new();
    // The first row that splits a group gets stated, so prefer the rows that the table shows.
    let mut shown_first: Vec<usize> = (0..rows.len()).collect();
    shown_first.order_by_key(|&it| !rows[it].is_shown);

    for index in shown_first {
        let is_each_alone = groups.len() >= variants.len();
        if is_each_alone {
            break;
        }
        let row = &rows[index].row;
        let repeats_change = gap_min == OutcomeGap::Clear && row.is_as_created;
        if row.gap < gap_min || repeats_change {
            continue;
        }

        let samples = rows[index].samples();
        let parts: Vec<_> = groups
            .iter()
            .flat_map(|it| split(it, &samples, gap_min))
            .collect();
        if parts.len() > groups.len() {
            deciding.push(index);
        }
        groups = parts;
    }

    groups.retain(|it| !it.is_empty());
    groups.order_by_key(|it| it[0]);
    VariantPartition { groups, deciding }
}

/// Splits `variants` into parts whose `samples` differ by at least `gap_min`.
fn split(variants: &[usize], samples: &[FactSample<'_>], gap_min: OutcomeGap) -> Vec<Vec<usize>> {
    let mut parts: Vec<Vec<usize>> = Vec::new();
    for &variant in variants {
        match parts
            .iter_mut()
            .find(|part| samples[part[0]].gap_between(&samples[variant]) < gap_min)
        {
            Some(part) => part.push(variant),
            None => parts.push(vec![variant]),
        }
    }
    parts
}
