//! Judges whole runs: each run counts once, under the worst thing that goes wrong in it.

use std::cmp::Reverse;

use serde::Serialize;

use super::sample::{MaybeFact, is_same_outcome_kind};
use super::{FactTopic, OutcomeFact, sentence};
use crate::base::collections::StableSort as _;
use crate::run::report::finding::{FindingKind, FindingSeverity, RatedFinding};
use crate::state::message::{Message, answer};

/// How bad a fact is. Worse harms compare as greater.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct FactHarm {
    pub(super) severity: FindingSeverity,
    /// Whether the harm is still there at the end of the run.
    pub(super) is_lasting: bool,
    pub(super) is_loop: bool,
}

impl FactHarm {
    pub(super) const fn of(finding: &RatedFinding) -> Self {
        Self {
            severity: finding.severity,
            is_lasting: !finding.is_over && !matches!(finding.kind, FindingKind::RolledBack),
            is_loop: matches!(finding.kind, FindingKind::Loop),
        }
    }

    /// Returns a harm that is over at the end of the run.
    pub(super) const fn passing(severity: FindingSeverity) -> Self {
        Self {
            severity,
            is_lasting: false,
            is_loop: false,
        }
    }
}

/// The runs of a variant that have the same worst harm.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct RunOutcome {
    /// The worst thing that goes wrong in these runs.
    pub worst: Message,
    /// What `worst` is about. Absent if nothing goes wrong.
    pub topic: Option<FactTopic>,
    /// How bad `worst` is. Absent if nothing goes wrong.
    pub severity: Option<FindingSeverity>,
    /// The number of runs.
    pub runs: usize,
    /// The seed of the first of these runs. Absent for the run with the scenario's own seed.
    pub seed: Option<u64>,
}

/// The facts of some runs: `facts[row][run]`.
pub(super) type FactGrid<'f> = [Vec<MaybeFact<'f>>];

/// Facts of one kind, with the runs and the rows that have them.
pub(super) struct FactGroup<'f> {
    pub(super) facts: Vec<&'f OutcomeFact>,
    /// For each run that has such facts, its number and the rows of these facts.
    pub(super) runs: Vec<(usize, Vec<usize>)>,
}

impl FactGroup<'_> {
    /// Whether all runs of the group have these facts about the same services.
    pub(super) fn is_of_each(&self) -> bool {
        self.runs.iter().all(|(_, rows)| *rows == self.runs[0].1)
    }

    pub(super) fn sentence(&self) -> Message {
        sentence::of(&self.facts, self.is_of_each())
    }
}

impl OutcomeFact {
    /// Returns a key by which worse facts are greater. Of equally bad ones, that with the first
    /// topic wins.
    pub(super) fn severity_key(&self) -> (Option<(FindingSeverity, bool)>, Reverse<FactTopic>) {
        (
            self.harm.map(|it| (it.severity, it.is_lasting)),
            Reverse(self.topic),
        )
    }

    /// Whether one sentence can state both facts, which may be about different services.
    pub(super) fn is_like(&self, other: &Self) -> bool {
        (self.topic, self.harm) == (other.topic, other.harm)
            && self.exits_with_zero == other.exits_with_zero
            && (self.is_loop() || is_same_outcome_kind(Some(self), Some(other)))
            && (self.topic.is_of_service() && self.topic != FactTopic::Failed
                || (&self.subject, self.place) == (&other.subject, other.place))
    }

    /// Whether the fact counts the tasks of a service in a restart loop. That count depends on when
    /// the run ends.
    pub(super) fn is_loop(&self) -> bool {
        self.topic == FactTopic::Tasks && self.harm.is_some_and(|it| it.is_loop)
    }
}

/// Groups runs by their worst harm in `rows`, the worst group first. Runs without such a harm are
/// in no group.
pub(super) fn by_worst<'f>(
    grid: &FactGrid<'f>,
    rows: &[usize],
    run_count: usize,
) -> Vec<FactGroup<'f>> {
    let mut groups: Vec<FactGroup<'f>> = Vec::new();
    let harm_at = |row: usize, run: usize| grid[row][run].filter(|it| it.harm.is_some());
    for run in 0..run_count {
        let harms = rows
            .iter()
            .filter_map(|&row| Some((row, harm_at(row, run)?)));
        let Some((_, worst)) = harms
            .clone()
            .min_by_key(|(_, it)| Reverse(it.severity_key()))
        else {
            continue;
        };
        let (rows, facts): (Vec<_>, Vec<_>) = harms.filter(|(_, it)| it.is_like(worst)).unzip();
        match groups.iter_mut().find(|it| it.facts[0].is_like(worst)) {
            Some(group) => {
                group.facts.extend(facts);
                group.runs.push((run, rows));
            }
            None => groups.push(FactGroup {
                facts,
                runs: vec![(run, rows)],
            }),
        }
    }
    groups.order_by_key(|it| Reverse((it.facts[0].severity_key(), it.runs.len())));
    groups
}

/// Returns the outcomes of the runs with these `seeds`, the worst first.
pub(super) fn outcomes(grid: &FactGrid<'_>, seeds: &[Option<u64>]) -> Vec<RunOutcome> {
    let groups = by_worst(grid, &(0..grid.len()).collect::<Vec<_>>(), seeds.len());
    let is_good = |run: &usize| {
        grid.iter()
            .all(|row| row[*run].is_none_or(|it| it.harm.is_none()))
    };
    let good: Vec<usize> = (0..seeds.len()).filter(is_good).collect();
    let bad = groups.iter().map(|it| RunOutcome {
        worst: it.sentence(),
        topic: Some(it.facts[0].topic),
        severity: it.facts[0].harm.map(|it| it.severity),
        runs: it.runs.len(),
        seed: seeds[it.runs[0].0],
    });
    let good = good.first().map(|&first| RunOutcome {
        worst: answer::nothing_wrong(),
        topic: None,
        severity: None,
        runs: good.len(),
        seed: seeds[first],
    });
    bad.chain(good).collect()
}
