//! Finds the variants that do not differ, and what sets each group of them apart from the others.

use std::cmp::Reverse;

use super::cell::is_frequent;
use super::harms::{FactGrid, FactGroup};
use super::rows::RowFacts;
use super::sample::{FactSample, MaybeFact, RunGroup};
use super::{FactTopic, OutcomeFact, OutcomeGap, OutcomeRow};
use crate::base::collections::{FlatSet, StableSort as _};
use crate::state::message::experiment as message;

/// The variants of an experiment in groups, within which they do not differ.
pub(super) struct VariantGroups {
    pub(super) groups: Vec<Vec<usize>>,
    /// The rows that tell the groups apart. Every answer states them.
    pub(super) deciding: Vec<usize>,
    /// The other rows that an answer states if it has the room, the most important first.
    further: Vec<usize>,
}

impl VariantGroups {
    /// Groups `count` variants. Small differences, and those that only repeat the variants' changes, split them only if
    /// there are no others.
    pub(super) fn of(rows: &[RowFacts<'_>], count: usize) -> Self {
        let (mut groups, mut deciding) = (vec![(0..count).collect::<Vec<_>>()], Vec::new());
        for least in [OutcomeGap::Clear, OutcomeGap::Small] {
            let (shown, hidden): (Vec<_>, Vec<_>) =
                rows.iter().enumerate().partition(|(_, it)| it.is_shown);
            for (index, it) in shown.into_iter().chain(hidden) {
                let counts =
                    it.row.gap >= least && !(least == OutcomeGap::Clear && it.row.is_as_created);
                if counts && groups.len() < count {
                    let (samples, known_count) = (it.samples(), groups.len());
                    groups = groups
                        .iter()
                        .flat_map(|it| split(it, &samples, least))
                        .collect();
                    deciding.extend((groups.len() > known_count).then_some(index));
                }
            }
            if groups.len() > 1 {
                break;
            }
        }
        groups.retain(|it| !it.is_empty());
        let lost = lost_services(rows);
        let has_harm = deciding.iter().any(|&it| rows[it].row.has_harm);
        let subjects = |is_meant: fn(&OutcomeRow) -> bool| -> FlatSet<&str> {
            let meant = rows.iter().filter(|it| is_meant(&it.row));
            meant.map(|it| it.row.subject.as_str()).collect()
        };
        let resized = subjects(|it| it.topic == FactTopic::Tasks && it.gap == OutcomeGap::Clear);
        let down = subjects(|it| it.topic == FactTopic::Outage && it.has_harm);
        // State the quorum if the variants differ in their managers and a leader is lost.
        let asks_for_quorum = !subjects(|it| it.topic == FactTopic::Leader).is_empty()
            && !subjects(|it| it.topic == FactTopic::Managers && it.differs && it.is_as_created)
                .is_empty();
        let is_further = |RowFacts { row, is_shown, .. }: &RowFacts<'_>| {
            use FactTopic as Topic;
            let is_lost = |topic| lost.contains(&(topic, row.subject.as_str()));
            match row.topic {
                _ if row.has_harm => true,
                Topic::Quorum => asks_for_quorum,
                // These follow from the loss of a service, or from its number of replicas.
                Topic::Tasks if is_lost(Topic::Outage) => false,
                Topic::Fewest | Topic::Replaced | Topic::Zones | Topic::Nodes | Topic::Shortage
                    if is_lost(Topic::Outage) || is_lost(Topic::Tasks) =>
                {
                    false
                }
                Topic::Replaced if down.contains(row.subject.as_str()) => false,
                Topic::Zones | Topic::Nodes
                    if has_harm && resized.contains(row.subject.as_str()) =>
                {
                    false
                }
                Topic::Failed => !is_lost(Topic::Tasks),
                // Nothing else would say what becomes of a container, or that nothing happens at all.
                Topic::Container => row.cells.iter().any(|it| it.value != message::removed()),
                Topic::Requests | Topic::Replaced if deciding.is_empty() => !row.is_of_one_client(),
                _ => {
                    *is_shown
                        && row.gap == OutcomeGap::Clear
                        && !row.is_as_created
                        && row.is_prominent()
                }
            }
        };
        let further = (0..rows.len())
            .filter(|&it| is_further(&rows[it]))
            .collect();
        Self {
            groups,
            deciding,
            further,
        }
    }

    /// Returns the facts that set the `own` runs apart from the `others`, with those of several services merged. It
    /// skips the rows that are `stated` already.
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
        candidates.order_by_key(|&it| {
            rows[it].row.topic != FactTopic::Container && !rows[it].row.is_kept_quorum()
        });
        let mut all: Vec<FactGroup<'f>> = Vec::new();
        for row in candidates.into_iter().filter(|it| !stated.contains(it)) {
            let is_needed = self.deciding.contains(&row) || rows[row].row.gap < OutcomeGap::Clear;
            let Some(group) = distinguishing_outcome(row, [&own[row], &others[row]], is_needed)
            else {
                continue;
            };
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
        }
        all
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

/// Returns the frequent outcome of a row that most sets the `own` runs apart from the `others`.
///
/// Unless the row `is_needed`, the outcome has to be bad, or else be that of nearly all `own` runs and of at most half
/// of the `others`.
fn distinguishing_outcome<'f>(
    row: usize,
    [own, others]: [&[MaybeFact<'f>]; 2],
    is_needed: bool,
) -> Option<FactGroup<'f>> {
    let elsewhere = |group: &RunGroup<'_>| {
        let usual = group.fact().map(|it| &it.value);
        let is_constant = group.facts().all(|it| Some(&it.value) == usual);
        let is_same = |fact: &&MaybeFact<'_>| {
            group.covers(**fact) && (!is_constant || fact.map(|it| &it.value) == usual)
        };
        others.iter().filter(is_same).count()
    };
    let groups = FactSample::new(None, own).groups.into_iter().enumerate();
    let frequent = groups.filter(|(index, it)| *index == 0 || is_frequent(it.0.len(), own.len()));
    let (mut group, elsewhere) = frequent
        .map(|(_, it)| (elsewhere(&it), it))
        .min_by_key(|(elsewhere, it)| {
            Reverse((it.0.len() + own.len()) * others.len() - elsewhere * own.len())
        })
        .map(|(elsewhere, it)| (it, elsewhere))?;
    let is_distinguishing =
        !is_frequent(own.len() - group.0.len(), own.len()) && elsewhere * 2 <= others.len();
    group
        .fact()
        .filter(|it| !is_repetition(it) && (is_needed || it.is_bad || is_distinguishing))?;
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
