//! Finds the variants that do not differ, and what sets each group of them apart from the others.

use std::cmp::Reverse;

use super::answer::NAME_COUNT_MAX;
use super::cell::is_frequent;
use super::harms::{FactGrid, FactGroup, RunRows};
use super::rows::RowFacts;
use super::sample::{FactSample, MaybeFact, RunGroup, badness, has_same_value, is_bad};
use super::{FactTopic, FactValue, OutcomeFact, OutcomeGap, OutcomeRow, VariantOutcome};
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};

/// The variants of an experiment in groups, within which they do not differ.
pub(super) struct VariantGroups {
    pub(super) groups: Vec<Vec<usize>>,
    /// The rows that tell the groups apart. Every answer states them.
    pub(super) deciding: Vec<usize>,
    /// The other rows that every answer states.
    always_stated: Vec<usize>,
    /// The rows of `always_stated` that are left to the table, because many services have such a
    /// row.
    pub(super) tabled: FlatSet<usize>,
    /// Whether the variants differ in their managers, and a leader is lost.
    pub(super) asks_for_quorum: bool,
}

impl VariantGroups {
    /// Groups the variants, given one run of each, and chooses the rows that their answers state.
    pub(super) fn new(rows: &[RowFacts<'_>], variants: &[VariantOutcome]) -> Self {
        let VariantPartition { groups, deciding } = group_variants(rows, variants.len());
        let always_stated = always_stated_rows(rows, variants);
        let tabled = tabled_rows(rows, variants, &always_stated, &deciding);

        let has_row = |holds: fn(&OutcomeRow) -> bool| rows.iter().any(|it| holds(&it.row));
        let asks_for_quorum = has_row(|it| it.topic == FactTopic::Leader)
            && has_row(|it| it.topic == FactTopic::Managers && it.differs && it.is_as_created);
        Self {
            groups,
            deciding,
            always_stated,
            tabled,
            asks_for_quorum,
        }
    }

    /// Returns the facts that set the runs of `grid` apart from those of `other_grid`, with the
    /// facts of several services merged. It skips the rows that are `stated` already.
    pub(super) fn differences<'f>(
        &self,
        rows: &[RowFacts<'f>],
        grid: &FactGrid<'f>,
        other_grid: &FactGrid<'f>,
        stated: &FlatSet<usize>,
    ) -> Vec<FactGroup<'f>> {
        let mut groups: Vec<FactGroup<'f>> = Vec::new();
        for row in self.unstated_rows(rows, stated) {
            let run_count = grid[row].len();
            let Some(group) = distinguishing_outcome(row, &grid[row], &other_grid[row]) else {
                continue;
            };
            if !self.deciding.contains(&row) && is_noise(&group, run_count) {
                continue;
            }

            let other_drop = other_drop(row, &grid[row], &group);
            merge_or_push(&mut groups, group, row, run_count);
            groups.extend(other_drop);
        }
        groups
    }

    /// Returns the rows that an answer has yet to state, ordered by topic.
    fn unstated_rows(&self, rows: &[RowFacts<'_>], stated: &FlatSet<usize>) -> Vec<usize> {
        let topic = |row: usize| rows[row].row.topic;
        // A swarm without a quorum has no leader either.
        let lacks_quorum = stated.iter().any(|&row| topic(row) == FactTopic::Quorum);
        let always_stated = self
            .always_stated
            .iter()
            .filter(|&&row| !(lacks_quorum && topic(row) == FactTopic::Leader));

        let required: FlatSet<usize> = self.deciding.iter().chain(always_stated).copied().collect();
        let mut unstated: Vec<usize> = required.difference(stated).copied().collect();
        unstated.order_by_key(|&row| topic(row));
        unstated
    }
}

/// Merges the `group` of a row into the first of `groups` whose sentence it can share, or else
/// appends it.
fn merge_or_push<'f>(
    groups: &mut Vec<FactGroup<'f>>,
    group: FactGroup<'f>,
    row: usize,
    run_count: usize,
) {
    let similar = groups
        .iter_mut()
        .find(|earlier| can_share_sentence(earlier, &group, run_count));
    match similar {
        Some(earlier) => {
            earlier.facts.extend(group.facts);
            for run in &mut earlier.runs {
                run.rows.push(row);
            }
        }
        None => groups.push(group),
    }
}

/// Whether two groups have facts of one kind, with one and the same value in all runs.
fn can_share_sentence(earlier: &FactGroup<'_>, later: &FactGroup<'_>, run_count: usize) -> bool {
    let value = &later.facts[0].meaning;
    let is_constant = |group: &FactGroup<'_>| {
        group.runs.len() == run_count && group.facts.iter().all(|fact| fact.meaning == *value)
    };
    earlier.facts[0].is_like(later.facts[0]) && is_constant(earlier) && is_constant(later)
}

/// Returns the `always_stated` rows that are left to the table, because many services have such a
/// row.
fn tabled_rows(
    rows: &[RowFacts<'_>],
    variants: &[VariantOutcome],
    always_stated: &[usize],
    deciding: &[usize],
) -> FlatSet<usize> {
    use FactTopic::{Fewest, Nodes, Shortage};

    let mut counts: FlatMap<FactTopic, usize> = FlatMap::new();
    for &row in always_stated {
        *counts.entry(rows[row].row.topic).or_default() += 1;
    }

    let has_many_services = variants.iter().any(VariantOutcome::has_many_services);
    let is_tabled = |row: &usize| {
        let topic = rows[*row].row.topic;
        let is_of_replicas = matches!(topic, Fewest | Shortage | Nodes);
        let is_one_of_many =
            counts[&topic] > NAME_COUNT_MAX || (is_of_replicas && has_many_services);
        topic.is_of_service() && is_one_of_many && !deciding.contains(row)
    };
    always_stated.iter().copied().filter(is_tabled).collect()
}

/// The indexes of variants in groups, and those of the rows that tell the groups apart.
struct VariantPartition {
    groups: Vec<Vec<usize>>,
    deciding: Vec<usize>,
}

/// Groups `count` variants. Small differences, and those that only repeat the variants' changes,
/// split them only if there are no others.
fn group_variants(rows: &[RowFacts<'_>], count: usize) -> VariantPartition {
    let by_clear_gaps = partition_by_gap(rows, count, OutcomeGap::Clear);
    if by_clear_gaps.groups.len() > 1 {
        return by_clear_gaps;
    }
    partition_by_gap(rows, count, OutcomeGap::Small)
}

/// Begins with one group of all variants, and splits it by each row with at least `gap_min`.
fn partition_by_gap(rows: &[RowFacts<'_>], count: usize, gap_min: OutcomeGap) -> VariantPartition {
    let mut groups = vec![(0..count).collect::<Vec<_>>()];
    let mut deciding = Vec::new();
    // The first row that splits a group gets stated, so prefer the rows that the table shows.
    let mut shown_first: Vec<usize> = (0..rows.len()).collect();
    shown_first.order_by_key(|&it| !rows[it].is_shown);

    for index in shown_first {
        let is_each_alone = groups.len() >= count;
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

/// Returns the rows that all answers state, whether or not they tell the variants apart.
fn always_stated_rows(rows: &[RowFacts<'_>], variants: &[VariantOutcome]) -> Vec<usize> {
    use FactTopic as Topic;

    let has_many_services = variants.iter().any(VariantOutcome::has_many_services);
    let lost = lost_services(rows);
    let with_outage: FlatSet<&str> = rows
        .iter()
        .filter(|it| it.row.topic == Topic::Outage && it.row.has_harm)
        .map(|it| it.row.subject.as_str())
        .collect();
    let affects_managers = affects_managers(rows, variants);

    let is_always_stated = |RowFacts { row, is_shown, .. }: &RowFacts<'_>| {
        let subject = row.subject.as_str();
        let is_lost = |topic| lost.contains(&(topic, subject));
        match row.topic {
            _ if row.has_harm => true,
            Topic::Quorum => affects_managers,
            Topic::Update | Topic::Leader => true,
            Topic::Requests => !row.is_of_one_client(),
            // The lines on tasks and nodes already cover these topics.
            Topic::Replaced | Topic::Removed | Topic::NodeStatus => false,
            // The next topics follow from the loss of a service, or from its number of replicas.
            Topic::Tasks if is_lost(Topic::Outage) => false,
            Topic::Fewest | Topic::Zones | Topic::Nodes | Topic::Shortage
                if is_lost(Topic::Outage) || is_lost(Topic::Tasks) =>
            {
                false
            }
            Topic::Fewest => *is_shown && row.has_bad_outcome(),
            Topic::Shortage => !with_outage.contains(subject) && (*is_shown || !has_many_services),
            Topic::Failed => !is_lost(Topic::Tasks),
            // No other sentence covers standalone containers.
            Topic::Container => row
                .cells
                .iter()
                .any(|it| it.meaning != Some(FactValue::Removed)),
            // Any other row needs a clear difference that people ask about, and that is more than
            // the variants' own changes.
            _ => {
                *is_shown
                    && row.gap == OutcomeGap::Clear
                    && !row.is_as_created
                    && row.is_prominent()
            }
        }
    };

    (0..rows.len())
        .filter(|&it| is_always_stated(&rows[it]))
        .collect()
}

/// Whether something happens to a manager in any variant, or the leader or the managers change.
fn affects_managers(rows: &[RowFacts<'_>], variants: &[VariantOutcome]) -> bool {
    let fates = variants.iter().filter_map(|it| it.fates.as_ref());
    let is_manager_hit = fates.flat_map(|it| &it.nodes).any(|it| it.is_manager);
    is_manager_hit
        || rows.iter().any(|RowFacts { row, .. }| match row.topic {
            FactTopic::Leader => true,
            FactTopic::Managers => !row.is_as_created,
            _ => false,
        })
}

/// Returns the worst drop in replicas besides the `stated` one. A reader would otherwise take the
/// runs that its sentence leaves out for runs without a loss.
fn other_drop<'f>(
    row: usize,
    facts: &[MaybeFact<'f>],
    stated: &FactGroup<'f>,
) -> Option<FactGroup<'f>> {
    let usual = stated.facts[0];
    if usual.topic != FactTopic::Fewest || !usual.is_bad {
        return None;
    }

    let is_other_drop =
        |fact: &&OutcomeFact| fact.is_bad && !is_repetition(fact) && fact.meaning != usual.meaning;
    let worst = facts
        .iter()
        .flatten()
        .copied()
        .filter(is_other_drop)
        .max_by_key(|it| badness(Some(it)))?;

    let runs =
        (0..facts.len()).filter(|&run| facts[run].is_some_and(|it| it.meaning == worst.meaning));
    Some(FactGroup {
        facts: vec![worst],
        runs: runs.map(|run| RunRows::single(run, row)).collect(),
    })
}

/// Whether facts would add nothing to an answer, as a placement that chance decides does not.
fn is_noise(group: &FactGroup<'_>, run_count: usize) -> bool {
    let first = group.facts[0];
    match first.topic {
        FactTopic::Nodes => {
            group.runs.len() < run_count
                || matches!(first.meaning, FactValue::Counted(_))
                || group.facts.iter().any(|it| it.meaning != first.meaning)
        }
        FactTopic::Fewest => !first.is_bad && group.runs.len() < run_count,
        FactTopic::Shortage => group.facts.iter().any(|it| it.amount == 0),
        _ => false,
    }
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

/// Returns the topic and the subject of each row in which some variant always ends with a harm.
fn lost_services<'r>(rows: &'r [RowFacts<'_>]) -> FlatSet<(FactTopic, &'r str)> {
    let is_lasting =
        |fact: &MaybeFact<'_>| fact.and_then(|it| it.harm).is_some_and(|it| it.is_lasting);
    let is_lost = |facts: &&RowFacts<'_>| {
        (0..facts.row.cells.len()).any(|variant| facts.counted(variant).iter().all(is_lasting))
    };
    rows.iter()
        .filter(is_lost)
        .map(|facts| (facts.row.topic, facts.row.subject.as_str()))
        .collect()
}

/// Returns the frequent outcome among the `facts` of a row that most sets them apart from the
/// `others`. A bad outcome comes before any good one, and so do the fewest replicas.
fn distinguishing_outcome<'f>(
    row: usize,
    facts: &[MaybeFact<'f>],
    others: &[MaybeFact<'f>],
) -> Option<FactGroup<'f>> {
    let mut groups = FactSample::new(None, facts).groups;
    groups.retain(|group| group.fact().is_some_and(|it| !is_repetition(it)));

    // The most common outcome, which is the first, is a candidate even if it is not frequent.
    let (_, mut group) = groups
        .into_iter()
        .enumerate()
        .filter(|(index, group)| *index == 0 || is_frequent(group.runs.len(), facts.len()))
        .min_by_key(|(_, group)| {
            let fewest = group.fact().filter(|it| it.topic == FactTopic::Fewest);
            let lead = frequency_lead(group, facts.len(), others);
            Reverse((is_bad(group.fact()), badness(fewest), lead))
        })?;

    group.runs.order_by_key(|run| run.index);
    let runs = group.runs.iter().map(|run| RunRows::single(run.index, row));
    Some(FactGroup {
        facts: group.facts().collect(),
        runs: runs.collect(),
    })
}

/// Returns a number that grows with how much more frequent the outcome of `group` is among its
/// `run_count` runs than among the `others`.
fn frequency_lead(group: &RunGroup<'_>, run_count: usize, others: &[MaybeFact<'_>]) -> usize {
    let usual = group.fact();
    let is_constant = group.facts().all(|it| has_same_value(Some(it), usual));
    let count_in_others = others
        .iter()
        .filter(|fact| group.covers(**fact))
        .filter(|fact| !is_constant || has_same_value(**fact, usual))
        .count();

    // This is `1 + share - other share`, multiplied by both totals to keep it a whole number.
    (group.runs.len() + run_count) * others.len() - count_in_others * run_count
}

/// Whether a fact only repeats that a service is down.
fn is_repetition(fact: &OutcomeFact) -> bool {
    match fact.topic {
        FactTopic::Nodes | FactTopic::Zones => fact.amount == 0,
        FactTopic::Tasks | FactTopic::Fewest => {
            fact.amount == 0 && fact.is_bad && fact.harm.is_none()
        }
        _ => false,
    }
}
