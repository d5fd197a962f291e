//! Shortens each answer to the one clause that stands above its picture in the playground.
//!
//! The mark of a report judges all that happens in a variant. A headline is rated by what was
//! asked, and against the other variants, so that a cure does not look like the harm.

use super::choice::VariantAnswer;
use super::statement::{Statement, in_runs};
use crate::run::report::document::Rating;
use crate::run::report::finding::FindingSeverity;
use crate::state::message::Message;
use crate::state::message::answer::sentences;
use crate::tools::what_if::variants::facts::{FactKey, FactValue, OutcomeFact, sentence};

/// The answer for a variant in one clause, with round numbers.
#[derive(Clone, Debug)]
pub(crate) struct AnswerHeadline {
    pub(crate) clause: Message,
    pub(crate) rating: Rating,
}

/// How badly something has gone. Worse ones are greater.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Trouble {
    severity: Option<(FindingSeverity, bool)>,
    missing_task_count: u64,
    is_bad: bool,
}

impl Trouble {
    fn of(statement: &Statement<'_>) -> Self {
        let fact = statement.fact();
        let missing_task_count = match fact.map(|it| &it.meaning) {
            Some(&FactValue::Available { available, wanted }) => wanted.saturating_sub(available),
            Some(&FactValue::Running { running, wanted }) => wanted.saturating_sub(running),
            _ => 0,
        };
        Self {
            severity: statement.severity(),
            missing_task_count,
            is_bad: statement.harm.is_some() || fact.is_some_and(|it| it.is_bad),
        }
    }
}

/// Returns the headline of each of the `answers`. `is_sure` says for each whether nothing outside
/// of its statements speaks against a good rating.
pub(super) fn headlines(
    answers: &[VariantAnswer<'_, '_>],
    is_sure: &[bool],
    has_measure: bool,
) -> Vec<AnswerHeadline> {
    let leads: Vec<_> = answers
        .iter()
        .map(|it| lead(it, answers, has_measure))
        .collect();
    let troubles: Vec<Trouble> = leads
        .iter()
        .map(|lead| lead.map(Trouble::of).unwrap_or_default())
        .collect();

    let mut headlines = Vec::new();
    for (index, answer) in answers.iter().enumerate() {
        let Some(lead) = leads[index] else {
            let clause = answer.sentences().swap_remove(0);
            let rating = if is_sure[index] {
                Rating::Good
            } else {
                Rating::Warning
            };
            headlines.push(AnswerHeadline { clause, rating });
            continue;
        };

        let is_bad = troubles[index].is_bad;
        let price = if is_bad { None } else { drawback(answer, lead) };
        // A harm that passes, such as a rollback, may be what prevents a serious one.
        let is_lesser_evil = !has_serious_harm(answer) && answers.iter().any(has_serious_harm);
        let is_worst = !is_lesser_evil && troubles.iter().all(|other| *other <= troubles[index]);
        let has_better = troubles.iter().any(|other| *other < troubles[index]);
        let rating = if is_bad && is_worst && (has_better || lead.harm.is_some()) {
            Rating::Bad
        } else if is_bad || !is_sure[index] || price.is_some() {
            Rating::Warning
        } else {
            Rating::Good
        };

        // Words that are all good would leave the warning without a reason. If other runs break the
        // lead itself, its count of runs says so.
        let mut words = clause(answer, lead);
        if let Some(price) = price
            && (price.runs.contains(&answer.shown) || price.keys.is_disjoint(&lead.keys))
        {
            words = sentences(words, clause(answer, price));
        }
        headlines.push(AnswerHeadline {
            clause: words,
            rating,
        });
    }
    headlines
}

/// Returns the first statement of an answer that some other variant does not share, or else its
/// first. Without a measure, only a harm is worth that preference. A scenario that does not run as
/// written has none.
fn lead<'s, 'f>(
    answer: &VariantAnswer<'s, 'f>,
    all_answers: &[VariantAnswer<'_, '_>],
    has_measure: bool,
) -> Option<&'s Statement<'f>> {
    if answer.sample.runs[answer.shown].has_error() {
        return None;
    }

    let is_shared = |statement: &Statement<'_>| {
        let mut others = all_answers.iter();
        others.all(|other| other.states(&|it| it.sentence == statement.sentence))
    };
    let distinctive = answer
        .statements()
        .filter(|it| has_measure || it.harm.is_some())
        .find(|it| !is_shared(it));
    distinctive.or_else(|| answer.statements().next())
}

/// Returns the first statement of an answer on an outage, a loss of data or a harm that lasts.
fn serious_harm<'s, 'f>(answer: &VariantAnswer<'s, 'f>) -> Option<&'s Statement<'f>> {
    let mut statements = answer.statements();
    statements.find(|it| it.is_grave() || it.harm.is_some_and(|harm| harm.is_lasting))
}

fn has_serious_harm(answer: &VariantAnswer<'_, '_>) -> bool {
    serious_harm(answer).is_some()
}

/// Returns what speaks against a good `lead`: a price that was asked about too, or else other runs
/// that break it or end with a harm that lasts.
fn drawback<'s, 'f>(
    answer: &VariantAnswer<'s, 'f>,
    lead: &Statement<'f>,
) -> Option<&'s Statement<'f>> {
    serious_harm(answer).or_else(|| {
        answer.sample.statements.iter().find(|it| {
            it.harm
                .is_some_and(|harm| harm.is_lasting || !it.keys.is_disjoint(&lead.keys))
        })
    })
}

/// Words a statement with the numbers of the shown run, if it is true of that. It counts the runs
/// of all starts, and so needs no condition.
fn clause(answer: &VariantAnswer<'_, '_>, statement: &Statement<'_>) -> Message {
    let sample = answer.sample;
    let is_stated = |key: FactKey<'_>| statement.keys.iter().any(|it| *it == key);
    let shown_facts = sample.runs[answer.shown].facts.iter();
    let facts: Vec<&OutcomeFact> = shown_facts.filter(|it| is_stated(it.key())).collect();

    let is_of_shown = statement.runs.contains(&answer.shown);
    let rough = match facts[..] {
        [fact] if is_of_shown && statement.fact().is_some() => sentence::roughly(fact),
        _ => None,
    };
    let sentence = rough.unwrap_or_else(|| statement.sentence.rounded());

    let runs = sample.sampled_runs();
    let count = runs
        .clone()
        .filter(|it| statement.runs.contains(it))
        .count();
    in_runs(sentence, count, runs.len())
}
