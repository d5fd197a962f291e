//! An experiment as the playground shows it: the answers, which count all runs, and the single runs
//! that it can play.

use std::cmp::Reverse;

use serde::Serialize;

use super::answer::{AnswerSentence, SentenceWeight};
use super::{ExperimentResult, OutcomeFact, RunPeriod, VariantOutcome};
use crate::state::message::Message;

/// The result of an experiment, with its answers and the runs that stand for its outcomes.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct ExperimentBoard {
    /// The result.
    pub result: ExperimentResult,
    /// The answers that the report begins with.
    pub answers: Vec<BoardAnswer>,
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
    /// The sentences of the answer, without their full stops.
    pub sentences: Vec<Message>,
    /// The indexes of the sentences to print large.
    pub headline: Vec<usize>,
    /// The indexes of the sentences to print small. The remaining ones are left to the details.
    pub further: Vec<usize>,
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
        let answers = result.answers.iter().map(|it| BoardAnswer {
            variants: it.variants.clone(),
            mark: it.rating.mark().to_string(),
            sentences: it
                .sentences
                .iter()
                .map(|sentence| sentence.message.clone())
                .collect(),
            headline: indexes_of(
                &it.sentences,
                &[SentenceWeight::Outcome, SentenceWeight::Deciding],
            ),
            further: indexes_of(&it.sentences, &[SentenceWeight::Supporting]),
        });
        let runs = (0..result.variants.len()).map(|it| runs_of(&result, played, it));
        Self {
            answers: answers.collect(),
            runs: runs.collect(),
            result,
        }
    }
}

fn indexes_of(sentences: &[AnswerSentence], weights: &[SentenceWeight]) -> Vec<usize> {
    (0..sentences.len())
        .filter(|&it| weights.contains(&sentences[it].weight))
        .collect()
}

fn runs_of(result: &ExperimentResult, played: &[VariantOutcome], variant: usize) -> Vec<BoardRun> {
    let mut all = played.iter().skip(variant).step_by(result.variants.len());
    let Some(own) = all.next() else {
        return Vec::new();
    };
    let shown = |run: &VariantOutcome, seed, outcome| BoardRun {
        seed,
        outcome,
        facts: facts_of(result, run)
            .map(|(row, it)| BoardFact {
                row,
                value: it.value.clone(),
                is_bad: it.is_bad,
                cause: it.cause.clone(),
            })
            .collect(),
        periods: run.periods.clone(),
    };
    let mut runs = vec![shown(own, None, None)];
    for (index, outcome) in result.variants[variant].outcomes.iter().enumerate() {
        let run = all
            .clone()
            .find(|it| Some(it.seed) == outcome.seed)
            .unwrap_or(own);
        let is_like_own = match (worst_of(result, own), worst_of(result, run)) {
            (Some(own), Some(other)) => own.is_like(other),
            (own, other) => own.is_none() && other.is_none(),
        };
        if is_like_own && runs[0].outcome.is_none() {
            runs[0].outcome = Some(index);
        } else {
            runs.push(shown(run, outcome.seed, Some(index)));
        }
    }
    runs
}

/// Returns the facts of a run that the result has a row for, each with the index of that row.
fn facts_of<'r>(
    result: &ExperimentResult,
    run: &'r VariantOutcome,
) -> impl Iterator<Item = (usize, &'r OutcomeFact)> {
    result
        .rows
        .iter()
        .enumerate()
        .filter_map(move |(index, row)| {
            let key = (row.topic, row.place, &row.subject);
            Some((
                index,
                run.facts
                    .iter()
                    .find(|it| (it.topic, it.place, &it.subject) == key)?,
            ))
        })
}

fn worst_of<'r>(result: &ExperimentResult, run: &'r VariantOutcome) -> Option<&'r OutcomeFact> {
    let facts = facts_of(result, run).map(|(_, it)| it);
    facts
        .filter(|it| it.harm.is_some())
        .min_by_key(|it| Reverse(it.severity_key()))
}
