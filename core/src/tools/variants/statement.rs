//! Turns the facts of some runs into the statements of an answer.

use std::cmp::Reverse;

use super::answer::{NAME_COUNT_MAX, in_runs};
use super::cell::is_frequent;
use super::harms::{FactGrid, FactGroup, RunRows, group_by_worst_harm};
use super::label::AnswerLabel;
use super::{FactTopic, OutcomeFact};
use crate::base::collections::{FlatMap, StableSort as _};
use crate::state::message::{Message, answer};

/// A line has at most this many sentences on harms that all its runs have, and as many on those
/// that only some have.
const HARM_COUNT_MAX: usize = 3;
/// If fewer than one in this many requests fail, that is a side effect and not the outcome.
const FEW_REQUESTS_PART: u64 = 50;

/// A sentence about some or all runs of an answer, with the facts behind it.
pub(super) struct Statement<'f> {
    pub(super) group: FactGroup<'f>,
    pub(super) sentence: Message,
    pub(super) is_frequent: bool,
    /// False if the statement is left to the table, because many services have one like it.
    pub(super) is_in_answer: bool,
}

impl<'f> Statement<'f> {
    pub(super) fn new(group: FactGroup<'f>, run_count: usize) -> Self {
        let fact = group.facts[0];
        let mut sentence = in_runs(group.sentence(), group.runs.len(), run_count);
        if fact.harm.is_some() || fact.topic == FactTopic::Failed {
            sentence = answer::harm(sentence);
        }

        Self {
            sentence,
            is_frequent: is_frequent(group.runs.len(), run_count),
            is_in_answer: true,
            group,
        }
    }

    /// Returns one of the facts, which are all of one kind.
    pub(super) fn fact(&self) -> &'f OutcomeFact {
        self.group.facts[0]
    }

    pub(super) fn rows(&self) -> impl Iterator<Item = usize> {
        self.group.runs.iter().flat_map(|run| &run.rows).copied()
    }

    /// Whether an answer may begin with the statement.
    pub(super) fn can_be_outcome(&self) -> bool {
        self.is_in_answer && self.is_frequent && !self.is_side_effect()
    }

    /// Whether the statement counts the few requests that any sudden failure costs.
    pub(super) fn is_side_effect(&self) -> bool {
        self.group
            .facts
            .iter()
            .all(|fact| counts_few_requests(fact))
    }
}

pub(super) fn counts_few_requests(fact: &OutcomeFact) -> bool {
    fact.meaning
        .sent_count()
        .is_some_and(|sent| fact.amount * FEW_REQUESTS_PART < sent)
}

/// Returns the statements on the harms, the worst first. Each label counts the runs by itself, so
/// that a stuck update does not hide the failed requests of the same run.
pub(super) fn on_harms<'f>(grid: &FactGrid<'f>, run_count: usize) -> Vec<Statement<'f>> {
    let mut rows_by_label: FlatMap<AnswerLabel, Vec<usize>> = FlatMap::new();
    for (row, facts) in grid.iter().enumerate() {
        if let Some(fact) = facts.iter().flatten().find(|it| it.harm.is_some()) {
            let label = AnswerLabel::from_topic(fact.topic);
            rows_by_label.entry(label).or_default().push(row);
        }
    }

    let mut statements = Vec::new();
    for rows in rows_by_label.values() {
        // Once a statement has counted some of the runs, the later ones speak of other runs.
        let mut follows_count = false;
        for group in harm_groups(grid, rows, run_count) {
            let count = group.runs.len();
            let mut statement = Statement::new(group, run_count);
            let is_partial = count < run_count;
            if is_partial && follows_count {
                let sentence = answer::in_other_runs(statement.group.sentence(), count as u64);
                statement.sentence = answer::harm(sentence);
            }
            follows_count |= is_partial;
            statements.push(statement);
        }
    }
    statements.order_by_key(|it| Reverse((it.is_frequent, it.fact().severity_key())));
    statements
}

/// Returns the frequent harms in `rows`, and the worst rare one. The harms that every run has are
/// taken out first, so that the runs can be counted by their worst other harm.
fn harm_groups<'f>(grid: &FactGrid<'f>, rows: &[usize], run_count: usize) -> Vec<FactGroup<'f>> {
    let is_constant = |row: &usize| {
        let facts = &grid[*row];
        facts[0].is_some_and(|first| {
            facts
                .iter()
                .all(|fact| fact.is_some_and(|it| it.is_like(first)))
        })
    };
    let (constant, varying): (Vec<usize>, Vec<usize>) = rows.iter().copied().partition(is_constant);

    let mut groups = constant_harm_groups(grid, constant, run_count);
    let (frequent, rare): (Vec<_>, Vec<_>) = group_by_worst_harm(grid, &varying, run_count)
        .into_iter()
        .partition(|it| is_frequent(it.runs.len(), run_count));
    groups.extend(frequent.into_iter().take(HARM_COUNT_MAX));
    groups.extend(rare.into_iter().next());
    groups
}

/// Returns the worst harms of `rows`, which are alike in all runs. Grouping finds only the worst
/// harm of a run, so it is repeated without the rows that are stated already.
fn constant_harm_groups<'f>(
    grid: &FactGrid<'f>,
    mut rows: Vec<usize>,
    run_count: usize,
) -> Vec<FactGroup<'f>> {
    let mut groups = Vec::new();
    while groups.len() < HARM_COUNT_MAX
        && let Some(worst) = group_by_worst_harm(grid, &rows, run_count)
            .into_iter()
            .next()
    {
        let stated_rows = &worst.runs[0].rows;
        rows.retain(|row| !stated_rows.contains(row));
        groups.push(worst);
    }
    groups
}

/// Returns the statement on the services that are up in every run, if there are any.
pub(super) fn on_services_up<'f>(grid: &FactGrid<'f>, run_count: usize) -> Option<Statement<'f>> {
    let facts = |row: usize| grid[row].iter().flatten().copied();
    let is_up_in_every_run = |row: usize| {
        // A service whose program ends by itself has no outage, but does not stay up either.
        let up_runs = facts(row).filter(|it| !it.is_bad && !it.exits_with_zero);
        up_runs.count() == run_count
    };

    // Each service has one row on its outages.
    let (up_rows, other_rows): (Vec<usize>, Vec<usize>) = (0..grid.len())
        .filter(|&row| facts(row).any(|it| it.topic == FactTopic::Outage))
        .partition(|&row| is_up_in_every_run(row));
    if up_rows.is_empty() {
        return None;
    }

    let group = FactGroup {
        facts: up_rows
            .iter()
            .filter_map(|&row| facts(row).next())
            .collect(),
        runs: (0..run_count)
            .map(|run| RunRows {
                run,
                rows: up_rows.clone(),
            })
            .collect(),
    };
    let mut statement = Statement::new(group, run_count);
    if up_rows.len() > NAME_COUNT_MAX {
        statement.sentence = if other_rows.is_empty() {
            answer::all_stay_up()
        } else {
            answer::others_stay_up()
        };
    }
    Some(statement)
}
