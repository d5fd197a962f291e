//! Finds the variants that do not differ, and what sets each group of them apart from the others.

use std::cmp::Reverse;

use super::answer::NAME_COUNT_MAX;
use super::cell::is_frequent;
use super::harms::{FactGrid, FactGroup};
use super::rows::RowFacts;
use super::sample::{FactSample, MaybeFact, RunGroup, harm, is_bad};
use super::{FactTopic, OutcomeFact, OutcomeGap, OutcomeRow, VariantOutcome};
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::state::message::experiment as message;

/// The variants of an experiment in groups, within which they do not differ.
pub(super) struct VariantGroups {
    pub(super) groups: Vec<Vec<usize>>,
    /// The rows that tell the groups apart. Every answer states them.
    pub(super) deciding: Vec<usize>,
    /// The other rows that every answer states.
    further: Vec<usize>,
    /// Those of `further` that are left to the table, because many services have such a row.
    pub(super) tabled: FlatSet<usize>,
    /// Whether the variants differ in their managers, and a leader is lost.
    pub(super) asks_for_quorum: bool,
}

impl VariantGroups {
    /// Groups the variants, given one run of each, and chooses the rows that their answers state.
    pub(super) fn new(rows: &[RowFacts<'_>], variants: &[VariantOutcome]) -> Self {
        let (groups, deciding) = group_variants(rows, variants.len());
        let further = further_rows(rows, variants);

        let mut counts: FlatMap<FactTopic, usize> = FlatMap::new();
        for &row in &further {
            *counts.entry(rows[row].row.topic).or_default() += 1;
        }
        let has_many_services = variants.iter().any(VariantOutcome::has_many_services);
        let is_tabled = |row: &usize| {
            let topic = rows[*row].row.topic;
            let is_of_replicas = matches!(
                topic,
                FactTopic::Fewest | FactTopic::Shortage | FactTopic::Nodes
            );
            let is_one_of_many =
                counts[&topic] > NAME_COUNT_MAX || is_of_replicas && has_many_services;
            topic.is_of_service() && is_one_of_many && !deciding.contains(row)
        };
        let tabled = further.iter().copied().filter(is_tabled).collect();

        let has_row = |holds: fn(&OutcomeRow) -> bool| rows.iter().any(|it| holds(&it.row));
        let asks_for_quorum = has_row(|it| it.topic == FactTopic::Leader)
            && has_row(|it| it.topic == FactTopic::Managers && it.differs && it.is_as_created);
        Self {
            groups,
            deciding,
            further,
            tabled,
            asks_for_quorum,
        }
    }

    /// Returns the facts that set the `own` runs apart from the `others`, with those of several
    /// services merged. It skips the rows that are `stated` already.
    pub(super) fn differences<'f>(
        &self,
        rows: &[RowFacts<'f>],
        [own, others]: [&FactGrid<'f>; 2],
        stated: &FlatSet<usize>,
    ) -> Vec<FactGroup<'f>> {
        let candidates: FlatSet<usize> =
            self.deciding.iter().chain(&self.further).copied().collect();
        let mut candidates = Vec::from_iter(candidates);
        // A swarm without a quorum has no leader either.
        let lacks_quorum = stated
            .iter()
            .any(|&it| rows[it].row.topic == FactTopic::Quorum);
        candidates.retain(|&it| {
            !(lacks_quorum && rows[it].row.topic == FactTopic::Leader)
                || self.deciding.contains(&it)
        });
        candidates.order_by_key(|&it| rows[it].row.topic);

        let mut all: Vec<FactGroup<'f>> = Vec::new();
        for row in candidates.into_iter().filter(|it| !stated.contains(it)) {
            let Some(group) = distinguishing_outcome(row, [&own[row], &others[row]]) else {
                continue;
            };
            if !self.deciding.contains(&row) && is_noise(&group, own[row].len()) {
                continue;
            }

            let other_drop = other_drop(row, &own[row], &group);
            let is_constant = |it: &FactGroup<'_>| {
                it.runs.len() == own[row].len()
                    && it.facts.iter().all(|it| it.value == group.facts[0].value)
            };
            match all.iter_mut().find(|it| {
                it.facts[0].is_like(group.facts[0]) && is_constant(it) && is_constant(&group)
            }) {
                Some(known) => {
                    known.facts.extend(group.facts);
                    known.runs.iter_mut().for_each(|(_, rows)| rows.push(row));
                }
                None => all.push(group),
            }
            all.extend(other_drop);
        }
        all
    }
}

/// Returns the groups of `count` variants, and the rows that tell them apart. Small differences,
/// and those that only repeat the variants' changes, split them only if there are no others.
fn group_variants(rows: &[RowFacts<'_>], count: usize) -> (Vec<Vec<usize>>, Vec<usize>) {
    let mut groups = vec![(0..count).collect::<Vec<_>>()];
    let mut deciding = Vec::new();
    let mut shown_first: Vec<usize> = (0..rows.len()).collect();
    shown_first.order_by_key(|&it| !rows[it].is_shown);

    for least in [OutcomeGap::Clear, OutcomeGap::Small] {
        for &index in &shown_first {
            let row = &rows[index].row;
            let repeats_change = least == OutcomeGap::Clear && row.is_as_created;
            if row.gap < least || repeats_change || groups.len() >= count {
                continue;
            }

            let samples = rows[index].samples();
            let parts: Vec<_> = groups
                .iter()
                .flat_map(|it| split(it, &samples, least))
                .collect();
            if parts.len() > groups.len() {
                deciding.push(index);
            }
            groups = parts;
        }
        if groups.len() > 1 {
            break;
        }
    }

    groups.retain(|it| !it.is_empty());
    groups.order_by_key(|it| it[0]);
    (groups, deciding)
}

/// Returns the rows that all answers state, whether or not they tell the variants apart.
fn further_rows(rows: &[RowFacts<'_>], variants: &[VariantOutcome]) -> Vec<usize> {
    use FactTopic as Topic;

    let has_many_services = variants.iter().any(VariantOutcome::has_many_services);
    let lost = lost_services(rows);
    let down: FlatSet<&str> = rows
        .iter()
        .filter(|it| it.row.topic == Topic::Outage && it.row.has_harm)
        .map(|it| it.row.subject.as_str())
        .collect();
    let fates = variants.iter().filter_map(|it| it.fates.as_ref());
    let affects_managers = fates.flat_map(|it| &it.nodes).any(|it| it.is_manager)
        || rows.iter().any(|RowFacts { row, .. }| {
            row.topic == Topic::Leader || row.topic == Topic::Managers && !row.is_as_created
        });

    let is_further = |RowFacts { row, is_shown, .. }: &RowFacts<'_>| {
        let subject = row.subject.as_str();
        let is_lost = |topic| lost.contains(&(topic, subject));
        match row.topic {
            _ if row.has_harm => true,
            Topic::Quorum => affects_managers,
            Topic::Update | Topic::Leader => true,
            Topic::Requests => !row.is_of_one_client(),
            // The lines on tasks and nodes have these.
            Topic::Replaced | Topic::Removed | Topic::NodeStatus => false,
            // These follow from the loss of a service, or from its number of replicas.
            Topic::Tasks if is_lost(Topic::Outage) => false,
            Topic::Fewest | Topic::Zones | Topic::Nodes | Topic::Shortage
                if is_lost(Topic::Outage) || is_lost(Topic::Tasks) =>
            {
                false
            }
            Topic::Fewest => *is_shown && row.has_bad_outcome(),
            Topic::Shortage => !down.contains(subject) && (*is_shown || !has_many_services),
            Topic::Failed => !is_lost(Topic::Tasks),
            // Nothing else would say what becomes of a container.
            Topic::Container => row.cells.iter().any(|it| it.value != message::removed()),
            _ => {
                *is_shown
                    && row.gap == OutcomeGap::Clear
                    && !row.is_as_created
                    && row.is_prominent()
            }
        }
    };
    (0..rows.len())
        .filter(|&it| is_further(&rows[it]))
        .collect()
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
        |fact: &&OutcomeFact| fact.is_bad && !is_repetition(fact) && fact.value != usual.value;
    let worst = facts
        .iter()
        .flatten()
        .copied()
        .filter(is_other_drop)
        .max_by_key(|it| harm(Some(it)))?;
    let runs = (0..facts.len()).filter(|&run| facts[run].is_some_and(|it| it.value == worst.value));
    Some(FactGroup {
        facts: vec![worst],
        runs: runs.map(|run| (run, vec![row])).collect(),
    })
}

/// Whether facts would add nothing to an answer, as a placement that chance decides does not.
fn is_noise(group: &FactGroup<'_>, run_count: usize) -> bool {
    let first = group.facts[0];
    match first.topic {
        FactTopic::Nodes => {
            group.runs.len() < run_count
                || first.shape.as_ref() == Some(&first.value)
                || group.facts.iter().any(|it| it.value != first.value)
        }
        FactTopic::Fewest => !first.is_bad && group.runs.len() < run_count,
        FactTopic::Shortage => group.facts.iter().any(|it| it.amount == 0),
        _ => false,
    }
}

/// Splits `variants` into parts whose `samples` differ by at least `least`.
fn split(variants: &[usize], samples: &[FactSample<'_>], least: OutcomeGap) -> Vec<Vec<usize>> {
    let mut parts: Vec<Vec<usize>> = Vec::new();
    for &variant in variants {
        match parts
            .iter_mut()
            .find(|it| samples[it[0]].gap_between(&samples[variant]) < least)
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
    let lost = rows.iter().filter(|it| {
        (0..it.row.cells.len()).any(|variant| it.counted(variant).iter().all(is_lasting))
    });
    lost.map(
        |RowFacts {
             row: OutcomeRow { topic, subject, .. },
             ..
         }| (*topic, subject.as_str()),
    )
    .collect()
}

/// Returns the frequent outcome of a row that most sets the `own` runs apart from the `others`. A
/// bad outcome comes before any good one, and so do the fewest replicas.
fn distinguishing_outcome<'f>(
    row: usize,
    [own, others]: [&[MaybeFact<'f>]; 2],
) -> Option<FactGroup<'f>> {
    let elsewhere = |group: &RunGroup<'_>| {
        let usual = group.fact().map(|it| &it.value);
        let is_constant = group.facts().all(|it| Some(&it.value) == usual);
        let is_same = |fact: &&MaybeFact<'_>| {
            group.covers(**fact) && (!is_constant || fact.map(|it| &it.value) == usual)
        };
        others.iter().filter(is_same).count()
    };

    let mut groups = FactSample::new(None, own).groups;
    groups.retain(|group| group.fact().is_some_and(|it| !is_repetition(it)));
    let (_, mut group) = groups
        .into_iter()
        .enumerate()
        .filter(|(index, group)| *index == 0 || is_frequent(group.0.len(), own.len()))
        .min_by_key(|(_, group)| {
            let lead = (group.0.len() + own.len()) * others.len() - elsewhere(group) * own.len();
            let fewest = group.fact().filter(|it| it.topic == FactTopic::Fewest);
            Reverse((is_bad(group.fact()), harm(fewest), lead))
        })?;

    group.0.order_by_key(|(run, _)| *run);
    Some(FactGroup {
        facts: group.facts().collect(),
        runs: group.0.iter().map(|(run, _)| (*run, vec![row])).collect(),
    })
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
