//! A cell of the table: the outcomes of one variant in one row, the usual one first.

use std::sync::Arc;

use serde::Serialize;

use super::OutcomeFact;
use super::facts::rounded_duration;
use super::sample::{
    FactSample, MaybeFact, OutcomeGap, RunGroup, amount, gap, is_bad, is_same_outcome_kind,
};
use crate::base::collections::FlatMap;
use crate::base::units::Duration;
use crate::run::cause::CauseChain;
use crate::state::message::{Argument, Message, compare, experiment as message};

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

impl OutcomeCell {
    /// Builds the cell for a sample of runs. `seed_of` returns the seed of the run with a given
    /// index.
    pub(super) fn of(sample: &FactSample<'_>, seed_of: &dyn Fn(usize) -> Option<u64>) -> Self {
        let own = sample.own;
        let outcomes = sample.groups.iter().map(|group| {
            let (index, median) = group.median();
            let is_own_typical = group.covers(own)
                && own.zip(median).is_none_or(|(own, median)| {
                    own.amount.abs_diff(median.amount) <= own.amount.min(median.amount)
                });
            let (seed, fact) = if is_own_typical {
                (None, own)
            } else {
                (seed_of(index), median)
            };
            let worst = group
                .0
                .last()
                .filter(|(_, it)| amount(*it) > amount(fact).saturating_add(amount(fact) / 2));
            let amounts = || group.facts().map(|it| it.amount);
            CellOutcome {
                value: group_value(group),
                is_bad: is_bad(fact),
                runs: group.0.len(),
                least: amounts().min().unwrap_or(0),
                most: amounts().max().unwrap_or(0),
                seed,
                worst_seed: worst.and_then(|(index, _)| seed_of(*index)),
                cause: fact.and_then(|it| it.cause.clone()),
                chain: fact.and_then(|it| it.chain.clone()),
                is_absent: fact.is_none(),
            }
        });
        let same_runs = sample
            .group_of(own)
            .filter(|_| sample.has_seeds)
            .map_or(0, |it| it.0.len());
        Self {
            value: value(own),
            is_bad: is_bad(own),
            same_runs,
            chance: chance(sample, same_runs),
            outcomes: outcomes.collect(),
        }
    }

    /// If the runs with the most common outcome put their tasks on different nodes or zones, adds
    /// the most common placement, with its names, to that outcome's text.
    pub(super) fn name_usual_nodes(&mut self, sample: &FactSample<'_>) {
        let (group, usual) = (&sample.groups[0], &mut self.outcomes[0].value);
        let mut counts = FlatMap::new();
        for fact in group.facts() {
            counts.entry(fact.value.to_string()).or_insert((0, fact)).0 += 1;
        }
        if let Some((_, commonest)) = counts
            .values()
            .max_by_key(|(count, _)| *count)
            .filter(|_| counts.len() > 1)
        {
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

/// Whether an outcome that `count` of `all` runs have is frequent.
pub(super) const fn is_frequent(count: usize, all: usize) -> bool {
    count > 0 && count * FREQUENT_PART >= all
}

fn value(fact: MaybeFact<'_>) -> Message {
    fact.map_or_else(|| compare::value("-"), |it| it.value.clone())
}

/// Describes how the runs with other seeds differ from the run with the scenario's own seed, if
/// they clearly do.
fn chance(sample: &FactSample<'_>, same_runs: usize) -> Option<Message> {
    let (own, runs) = (sample.own, sample.run_count() as u64);
    if let Some(other) = sample
        .groups
        .iter()
        .find(|it| !is_same_outcome_kind(it.fact(), own))
    {
        return Some(message::often(same_runs as u64, runs, group_value(other)));
    }
    let group = &sample.groups[0];
    let (best, worst) = (group.facts().next(), group.facts().next_back());
    (gap(best, own).max(gap(worst, own)) == OutcomeGap::Clear)
        .then(|| message::between(value(best), value(worst), runs))
}

fn group_value(group: &RunGroup<'_>) -> Message {
    match group.facts().collect::<Vec<_>>() {
        facts if facts.is_empty() => value(None),
        facts => range(&facts),
    }
}

/// Returns one description for `facts`, which are of one kind and sorted by amount: their common
/// value, their shape, or the range of their durations or counts.
pub(super) fn range(facts: &[&OutcomeFact]) -> Message {
    let least = facts[0];
    match (&least.shape, least.value.arg("sent")) {
        _ if facts.iter().all(|it| it.value == least.value) => least.value.clone(),
        (Some(shape), _) => shape.clone(),
        (_, Some(all @ Argument::Count(sent)))
            if facts.iter().all(|it| it.value.arg("sent") == Some(all)) =>
        {
            message::fail_span_of(span(facts), *sent)
        }
        _ => with_span(&least.value, span(facts)),
    }
}

/// Returns the range of the durations or counts of `facts`, which are sorted by them.
pub(super) fn span(facts: &[&OutcomeFact]) -> Message {
    let [least, most] = [0, facts.len() - 1].map(|index| match facts[index] {
        fact if fact.is_time() => compare::duration(rounded_duration(fact.amount)),
        fact => message::number(fact.amount),
    });
    span_of(least, most)
}

pub(super) fn span_of(least: Message, most: Message) -> Message {
    if least == most {
        least
    } else {
        message::span(least, most)
    }
}

/// Returns the message `value` with the range `span` in place of its single number or duration.
/// Returns only `span` if the message has no such form.
fn with_span(value: &Message, span: Message) -> Message {
    let any = Duration(0);
    let forms = [
        (
            message::lost_for(any),
            message::lost_span as fn(Message) -> Message,
        ),
        (message::down_for(any), message::down_span),
        (message::down_often(0, any), message::down_often_span),
        (message::down_in_loop(0, any), message::down_often_span),
        (message::down_at_end(any), message::down_at_end_span),
        (message::off_for(any), message::off_span),
        (message::up_after(any), message::up_after_span),
        (message::within(any), message::within_span),
        (message::takes(any), message::takes_span),
        (message::two_for(any), message::two_span),
        (message::some_fail(0, 0), message::fail_span),
        (message::task_count(0), message::task_span),
    ];
    match forms.iter().find(|(exact, _)| exact.code() == value.code()) {
        Some((_, say)) => say(span),
        None => span,
    }
}
