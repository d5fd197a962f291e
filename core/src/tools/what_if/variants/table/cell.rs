//! A cell of the table: the outcomes of one variant in one row, the usual one first.

use std::sync::Arc;

use serde::Serialize;

use super::sample::{FactSample, OutcomeGap, RunGroup, amount, gap, is_bad};
use crate::base::collections::FlatMap;
use crate::run::cause::CauseChain;
use crate::state::message::{Message, compare, experiment as message};
use crate::tools::what_if::variants::facts::{FactValue, MaybeFact, is_same_outcome_kind, range};

/// An outcome is frequent if at least one in this many runs has it.
const FREQUENT_PART: usize = 10;

/// The outcomes of one variant in one row of the table.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct OutcomeCell {
    /// The result of the run with the scenario's own seed, or `-` if that run has no result for
    /// this row.
    pub value: Message,
    /// Whether `value` is a bad outcome.
    pub is_bad: bool,
    /// How many runs with other seeds have the same kind of outcome as `value`, though perhaps of
    /// another duration.
    pub same_runs: usize,
    /// How the runs with other seeds differ from `value`. Absent unless some differ clearly.
    pub chance: Option<Message>,
    /// The outcomes of the runs with other seeds, the most common first. Without other seeds, the
    /// outcome of the only run.
    pub outcomes: Vec<CellOutcome>,
    /// The typed form of `value`, if the run has a result for this row.
    #[serde(skip)]
    pub(crate) meaning: Option<FactValue>,
}

/// An outcome that a group of runs of one variant share.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct CellOutcome {
    /// What has happened, with the range of its times or numbers.
    pub value: Message,
    /// Whether the outcome is bad.
    pub is_bad: bool,
    /// The number of runs with this outcome.
    pub runs: usize,
    /// The smallest duration or count (`amount`) among the runs with this outcome.
    pub least: u64,
    /// The largest duration or count (`amount`) among the runs with this outcome.
    pub most: u64,
    /// The seed of a typical run with this outcome. Absent if the run with the scenario's own seed
    /// is typical.
    pub seed: Option<u64>,
    /// The seed of the worst run with this outcome, if its duration or count is more than 1.5 times
    /// that of the typical run.
    pub worst_seed: Option<u64>,
    /// The cause of the outcome in the typical run, if it is known.
    pub cause: Option<Message>,
    #[serde(skip)]
    pub(super) chain: Option<Arc<CauseChain>>,
    #[serde(skip)]
    pub(super) is_absent: bool,
}

impl CellOutcome {
    /// Sums up a group of runs. `first_fact` is from the run with the scenario's own seed, which
    /// stands for the group if it is typical of it. Otherwise the median run does.
    fn new<'f>(
        group: &RunGroup<'f>,
        first_fact: MaybeFact<'f>,
        seed_of: &dyn Fn(usize) -> Option<u64>,
    ) -> Self {
        let median = group.median();
        let is_first_typical =
            group.covers(first_fact) && is_within_double(first_fact, median.fact);
        let (seed, typical) = if is_first_typical {
            (None, first_fact)
        } else {
            (seed_of(median.index), median.fact)
        };

        let amounts = || group.facts().map(|it| it.amount);
        Self {
            value: group_value(group),
            is_bad: is_bad(typical),
            runs: group.runs.len(),
            least: amounts().min().unwrap_or(0),
            most: amounts().max().unwrap_or(0),
            seed,
            worst_seed: outlier_index(group, typical).and_then(seed_of),
            cause: typical.and_then(|it| it.cause.clone()),
            chain: typical.and_then(|it| it.chain.clone()),
            is_absent: typical.is_none(),
        }
    }
}

/// Returns the index of a group's worst run, if it has more than 1.5 times the `typical` amount.
fn outlier_index(group: &RunGroup<'_>, typical: MaybeFact<'_>) -> Option<usize> {
    let usual_amount_max = amount(typical).saturating_add(amount(typical) / 2);
    let worst = group.runs.last()?;
    (amount(worst.fact) > usual_amount_max).then_some(worst.index)
}

/// Whether neither fact has more than twice the amount of the other.
fn is_within_double(a: MaybeFact<'_>, b: MaybeFact<'_>) -> bool {
    match (a, b) {
        (Some(a), Some(b)) => a.amount.abs_diff(b.amount) <= a.amount.min(b.amount),
        _ => true,
    }
}

impl OutcomeCell {
    /// Builds the cell for a sample of runs. `seed_of` returns the seed of the run with a given
    /// index.
    pub(super) fn new(sample: &FactSample<'_>, seed_of: &dyn Fn(usize) -> Option<u64>) -> Self {
        let first_fact = sample.first_fact;
        let outcomes = sample
            .groups
            .iter()
            .map(|group| CellOutcome::new(group, first_fact, seed_of));
        let same_runs = match sample.group_of(first_fact) {
            Some(group) if sample.has_seeds => group.runs.len(),
            _ => 0,
        };

        Self {
            value: value(first_fact),
            meaning: first_fact.map(|it| it.meaning.clone()),
            is_bad: is_bad(first_fact),
            same_runs,
            chance: chance(sample, same_runs),
            outcomes: outcomes.collect(),
        }
    }

    /// If the runs with the most common outcome put their tasks on different nodes or zones, adds
    /// the most common placement, with its names, to that outcome's text.
    pub(super) fn name_usual_nodes(&mut self, sample: &FactSample<'_>) {
        let mut counts = FlatMap::new();
        for fact in sample.groups[0].facts() {
            let (count, _) = counts.entry(fact.value.to_string()).or_insert((0, fact));
            *count += 1;
        }

        if counts.len() > 1
            && let Some((_, commonest)) = counts.values().max_by_key(|(count, _)| *count)
        {
            let usual = &mut self.outcomes[0].value;
            *usual = message::most_often(usual.clone(), commonest.value.clone());
        }
    }

    pub(super) fn usual(&self) -> &CellOutcome {
        &self.outcomes[0]
    }

    pub(super) fn run_count(&self) -> usize {
        self.outcomes.iter().map(|it| it.runs).sum()
    }

    /// Returns the bad outcomes that at least one in ten runs has.
    pub(super) fn frequent_bad_outcomes(&self) -> impl Iterator<Item = &CellOutcome> {
        let runs = self.run_count();
        self.outcomes
            .iter()
            .filter(move |it| it.is_bad && is_frequent(it.runs, runs))
    }
}

/// Whether an outcome that `count` of `total` runs have is frequent.
pub(crate) const fn is_frequent(count: usize, total: usize) -> bool {
    count > 0 && count * FREQUENT_PART >= total
}

fn value(fact: MaybeFact<'_>) -> Message {
    fact.map_or_else(|| compare::value("-"), |it| it.value.clone())
}

/// Describes how the runs with other seeds differ from the run with the scenario's own seed, if
/// they clearly do.
fn chance(sample: &FactSample<'_>, same_runs: usize) -> Option<Message> {
    let first_fact = sample.first_fact;
    let runs = sample.run_count() as u64;
    if let Some(other) = sample
        .groups
        .iter()
        .find(|it| !is_same_outcome_kind(it.fact(), first_fact))
    {
        return Some(message::often(same_runs as u64, runs, group_value(other)));
    }

    let group = &sample.groups[0];
    let best = group.facts().next();
    let worst = group.facts().next_back();
    let greatest_gap = gap(best, first_fact).max(gap(worst, first_fact));
    (greatest_gap == OutcomeGap::Clear).then(|| message::between(value(best), value(worst), runs))
}

fn group_value(group: &RunGroup<'_>) -> Message {
    let facts: Vec<_> = group.facts().collect();
    if facts.is_empty() {
        value(None)
    } else {
        range(&facts)
    }
}
