//! Judges whole runs: each run counts once, under the worst thing that goes wrong in it.

use std::cmp::Reverse;

use crate::base::collections::StableSort as _;
use crate::state::message::{Message, answer};
use crate::tools::what_if::variants::facts::{
    MaybeFact, OutcomeFact, RunOutcome, SubjectScope, sentence,
};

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
    /// Returns the first of the facts that are judged worst.
    fn worst(&self) -> &OutcomeFact {
        let facts = self.facts.iter().copied();
        let worst = facts.min_by_key(|fact| Reverse(fact.harm));
        worst.expect("a group has a fact")
    }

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
        match groups.iter_mut().find(|it| it.facts[0].reads_like(worst)) {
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

    groups.order_by_key(|it| Reverse((it.worst().severity_key(), it.runs.len())));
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
pub(crate) fn outcomes(grid: &FactGrid<'_>, seeds: &[Option<u64>]) -> Vec<RunOutcome> {
    let mut outcomes: Vec<RunOutcome> = group_by_worst_harm(grid, seeds.len())
        .iter()
        .map(|group| RunOutcome {
            worst: group.sentence(),
            topic: Some(group.facts[0].topic),
            severity: group.worst().harm.map(|harm| harm.severity),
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
