//! An experiment as the playground shows it: the answers, which count all runs, and the single runs
//! that it can play.

use std::cmp::Reverse;

use serde::Serialize;

use super::result::ExperimentResult;
use crate::state::message::Message;
use crate::tools::what_if::variants::answer::VariantReply;
use crate::tools::what_if::variants::facts::{
    OutcomeFact, RunPeriod, VariantOutcome, runs_of_variant,
};
use crate::tools::what_if::variants::table::OutcomeRow;

/// The playground prints at most this many sentences of an answer large.
const HEADLINE_COUNT_MAX: usize = 2;

/// The result of an experiment, with its answers and the runs that stand for its outcomes.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct ExperimentBoard {
    /// The result.
    pub result: ExperimentResult,
    /// The answers that the report begins with.
    pub answers: Vec<BoardAnswer>,
    /// For each variant, what stands above its picture.
    pub headlines: Vec<BoardHeadline>,
    /// For each variant, its run with the scenario's own seed, followed by a run for each of its
    /// other outcomes.
    pub runs: Vec<Vec<BoardRun>>,
}

/// The answer for one variant, or for several that do not differ.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct BoardAnswer {
    /// The indexes of the variants.
    pub variants: Vec<usize>,
    /// The symbol that the report prints in front of the answer: `✓`, `!` or `✗`.
    pub mark: String,
    /// The sentences of the answer, with rounded times and counts, and without their full stops.
    pub sentences: Vec<Message>,
    /// The indexes of the sentences to print large.
    pub headline: Vec<usize>,
    /// The indexes of the sentences to print small. The remaining ones are left to the details.
    pub further: Vec<usize>,
}

/// The answer for one variant in a single clause.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct BoardHeadline {
    /// The first thing asked about in which the variants differ, with round numbers.
    pub clause: Message,
    /// `✓`, `!` or `✗`. Unlike the mark of an answer, it judges only what was asked, and only the
    /// worst variants get `✗`.
    pub mark: String,
}

/// One run of a variant.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct BoardRun {
    /// The seed that replays the run. Absent for the run with the scenario's own seed.
    pub seed: Option<u64>,
    /// The index of the run's outcome among those of its variant. Absent if no counted run is like
    /// it.
    pub outcome: Option<usize>,
    /// What the run has measured for the rows of the result.
    pub facts: Vec<BoardFact>,
    /// When services were down or under-replicated, the quorum was lost, and updates went on.
    pub periods: Vec<RunPeriod>,
}

/// What one run has measured for one row of a result.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct BoardFact {
    /// The index of the row.
    pub row: usize,
    /// What has happened, in a few words.
    pub value: Message,
    /// Whether that is bad.
    pub is_bad: bool,
    /// Why it has happened in this run, if that is known.
    pub cause: Option<Message>,
}

impl ExperimentBoard {
    /// Returns the board for a `result`, which was made of the runs in `played`.
    pub fn of(result: ExperimentResult, played: &[VariantOutcome]) -> Self {
        let mut answers: Vec<BoardAnswer> = Vec::new();
        for (variant, reply) in result.replies.iter().enumerate() {
            let answer = BoardAnswer::new(variant, reply);
            let equal = answers
                .iter_mut()
                .find(|it| it.sentences == answer.sentences && it.mark == answer.mark);
            match equal {
                Some(earlier) => earlier.variants.push(variant),
                None => answers.push(answer),
            }
        }

        let headlines = result.replies.iter().map(|reply| BoardHeadline {
            clause: reply.headline.clause.clone(),
            mark: reply.headline.rating.mark().to_string(),
        });
        let runs = (0..result.variants.len()).map(|it| runs_of(&result, played, it));
        Self {
            answers,
            headlines: headlines.collect(),
            runs: runs.collect(),
            result,
        }
    }
}

impl BoardAnswer {
    fn new(variant: usize, reply: &VariantReply) -> Self {
        let exact = reply.short.iter().chain(&reply.short_endings);
        let sentences: Vec<Message> = exact.map(Message::rounded).collect();
        let headline_count = reply.short.len().min(HEADLINE_COUNT_MAX);
        Self {
            variants: vec![variant],
            mark: reply.rating.mark().to_string(),
            headline: (0..headline_count).collect(),
            further: (headline_count..sentences.len()).collect(),
            sentences,
        }
    }
}

impl BoardRun {
    /// Shows a run, as yet without a seed or an outcome.
    fn new(result: &ExperimentResult, run: &VariantOutcome) -> Self {
        let facts = result.rows.iter().enumerate().filter_map(|(index, row)| {
            let fact = fact_in_row(run, row)?;
            Some(BoardFact {
                row: index,
                value: fact.value.clone(),
                is_bad: fact.is_bad,
                cause: fact.cause.clone(),
            })
        });
        Self {
            seed: None,
            outcome: None,
            facts: facts.collect(),
            periods: run.periods.clone(),
        }
    }

    /// Shows any `run` of a variant, with the outcome that it counts under.
    pub(crate) fn with_outcome(
        result: &ExperimentResult,
        all_runs: &[VariantOutcome],
        variant: usize,
        run: &VariantOutcome,
        seed: Option<u64>,
    ) -> Self {
        let mut examples = examples_of_outcomes(result, all_runs, variant);
        Self {
            seed,
            outcome: examples.position(|example| have_same_worst_harm(result, run, example)),
            ..Self::new(result, run)
        }
    }
}

/// Returns a variant's run with the scenario's own seed, and a run for each outcome that this one
/// does not stand for.
fn runs_of(
    result: &ExperimentResult,
    all_runs: &[VariantOutcome],
    variant: usize,
) -> Vec<BoardRun> {
    let Some(first_run) = all_runs.get(variant) else {
        return Vec::new();
    };

    let first = BoardRun::with_outcome(result, all_runs, variant, first_run, None);
    let mut runs = vec![first];
    for (index, example) in examples_of_outcomes(result, all_runs, variant).enumerate() {
        if runs[0].outcome != Some(index) {
            runs.push(BoardRun {
                seed: result.variants[variant].outcomes[index].seed,
                outcome: Some(index),
                ..BoardRun::new(result, example)
            });
        }
    }
    runs
}

/// Returns the run that stands for each outcome of a variant.
fn examples_of_outcomes<'r>(
    result: &'r ExperimentResult,
    all_runs: &'r [VariantOutcome],
    variant: usize,
) -> impl Iterator<Item = &'r VariantOutcome> {
    let variant_runs = runs_of_variant(all_runs, variant, result.variants.len());
    let outcomes = result.variants[variant].outcomes.iter();
    outcomes.map(move |outcome| {
        // An outcome without a seed is that of the first run, whose ties are not those of its seed.
        let mut counted_runs = variant_runs.clone().skip(1);
        counted_runs
            .find(|run| Some(run.seed) == outcome.seed)
            .unwrap_or(&all_runs[variant])
    })
}

fn have_same_worst_harm(result: &ExperimentResult, a: &VariantOutcome, b: &VariantOutcome) -> bool {
    match (worst_of(result, a), worst_of(result, b)) {
        (Some(a), Some(b)) => a.reads_like(b),
        (None, None) => true,
        _ => false,
    }
}

fn fact_in_row<'r>(run: &'r VariantOutcome, row: &OutcomeRow) -> Option<&'r OutcomeFact> {
    run.facts.iter().find(|fact| {
        fact.topic == row.topic && fact.place == row.place && fact.subject == row.subject
    })
}

/// Returns the worst harm of a run that the result has a row for.
fn worst_of<'r>(result: &ExperimentResult, run: &'r VariantOutcome) -> Option<&'r OutcomeFact> {
    let facts = result.rows.iter().filter_map(|row| fact_in_row(run, row));
    facts
        .filter(|it| it.harm.is_some())
        .min_by_key(|it| Reverse(it.severity_key()))
}
