//! Judges whole runs: each run counts once, under the worst thing that goes wrong in it.

use std::cmp::Reverse;

use serde::Serialize;

use super::sample::{MaybeFact, is_same_outcome_kind};
use super::sentence::SubjectScope;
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
pub(super) type FactGrid<'f> = [&'f [MaybeFact<'f>]];

/// Facts of one kind, with the runs and the rows that have them.
struct FactGroup<'f> {
    facts: Vec<&'f OutcomeFact>,
    runs: Vec<RunRows>,
}

/// A run, and the rows in which it has the facts of a [`FactGroup`].
struct RunRows {
    run: usize,
    rows: Vec<usize>,
}

impl FactGroup<'_> {
    fn sentence(&self) -> Message {
        let has_same_subjects = self.runs.iter().all(|run| run.rows == self.runs[0].rows);
        let scope = if has_same_subjects {
            SubjectScope::Each
        } else {
            SubjectScope::Any
        };
        sentence::for_facts(&self.facts, scope)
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

    /// Whether two facts are of one kind, and equally severe.
    pub(super) fn is_like(&self, other: &Self) -> bool {
        self.harm == other.harm && self.shares_sentence_with(other)
    }

    /// Whether one sentence can state both facts, which may be about different services. A longer
    /// outage is more severe, but the sentence has a range for that.
    pub(super) fn shares_sentence_with(&self, other: &Self) -> bool {
        let course = |fact: &Self| fact.harm.map(|it| (it.is_lasting, it.is_loop));
        let may_mix_subjects = self.topic.is_of_service() && self.topic != FactTopic::Failed;
        self.topic == other.topic
            && course(self) == course(other)
            && self.exits_with_zero == other.exits_with_zero
            && (self.is_loop() || is_same_outcome_kind(Some(self), Some(other)))
            && (may_mix_subjects || (self.subject == other.subject && self.place == other.place))
    }

    /// Whether the fact counts the tasks of a service in a restart loop. That count depends on when
    /// the run ends.
    pub(super) fn is_loop(&self) -> bool {
        self.topic == FactTopic::Tasks && self.harm.is_some_and(|it| it.is_loop)
    }
}

/// Groups runs by their worst harm, the worst group first. Runs without such a harm are
/// in no group.
fn group_by_worst_harm<'f>(grid: &FactGrid<'f>, run_count: usize) -> Vec<FactGroup<'f>> {
    let mut groups: Vec<FactGroup<'f>> = Vec::new();
    for run in 0..run_count {
        let (worst_rows, facts): (Vec<_>, Vec<_>) = worst_harms(grid, run).into_iter().unzip();
        let Some(&worst) = facts.first() else {
            continue;
        };

        let run_rows = RunRows {
            run,
            rows: worst_rows,
        };
        match groups.iter_mut().find(|it| it.facts[0].is_like(worst)) {
            Some(group) => {
                group.facts.extend(facts);
                group.runs.push(run_rows);
            }
            None => groups.push(FactGroup {
                facts,
                runs: vec![run_rows],
            }),
        }
    }

    groups.order_by_key(|it| Reverse((it.facts[0].severity_key(), it.runs.len())));
    groups
}

/// Returns the worst harm that a run has, followed by those of other services that are
/// like it, each with its row.
fn worst_harms<'f>(grid: &FactGrid<'f>, run: usize) -> Vec<(usize, &'f OutcomeFact)> {
    let harms = (0..grid.len())
        .filter_map(|row| Some((row, grid[row][run]?)))
        .filter(|(_, fact)| fact.harm.is_some());

    // Of equally bad facts this takes the first, whereas `max_by_key` would take the last.
    let worst = harms
        .clone()
        .min_by_key(|(_, fact)| Reverse(fact.severity_key()));
    match worst {
        Some((_, worst)) => harms.filter(|(_, fact)| fact.is_like(worst)).collect(),
        None => Vec::new(),
    }
}

/// Returns the outcomes of the runs with these `seeds`, the worst first.
pub(super) fn outcomes(grid: &FactGrid<'_>, seeds: &[Option<u64>]) -> Vec<RunOutcome> {
    let mut outcomes: Vec<RunOutcome> = group_by_worst_harm(grid, seeds.len())
        .iter()
        .map(|group| RunOutcome {
            worst: group.sentence(),
            topic: Some(group.facts[0].topic),
            severity: group.facts[0].harm.map(|harm| harm.severity),
            runs: group.runs.len(),
            seed: seeds[group.runs[0].run],
        })
        .collect();

    let is_good = |run: &usize| {
        grid.iter()
            .all(|row| row[*run].is_none_or(|fact| fact.harm.is_none()))
    };
    let good_runs: Vec<usize> = (0..seeds.len()).filter(is_good).collect();
    if let Some(&first) = good_runs.first() {
        outcomes.push(RunOutcome {
            worst: answer::nothing_wrong(),
            topic: None,
            severity: None,
            runs: good_runs.len(),
            seed: seeds[first],
        });
    }
    outcomes
}
