//! Answers an experiment for a variant: what goes wrong in its runs, whether its services stay up, and how it differs.

use std::cmp::Reverse;

use super::cell::is_frequent;
use super::differences::VariantGroups;
use super::harms::{FactGrid, FactGroup, by_worst};
use super::rows::{RowFacts, pooled};
use super::{FactTopic, OutcomeFact, OutcomeGap, VariantOutcome, sentence};
use crate::base::collections::{FlatSet, StableSort as _};
use crate::state::message::{Message, answer, joined};

/// An answer has at most this many sentences on harms that all its runs have, and as many on those that only some have.
const HARM_COUNT_MAX: usize = 3;
/// An answer names further differences while it has at most this many characters, which fill about two lines.
const LENGTH_MAX: usize = 170;
/// An answer names at most this many services that stay up.
pub(super) const NAME_COUNT_MAX: usize = 2;

/// The answer for one variant, or for several that do not differ. Its runs are theirs, one variant after the other.
pub(super) struct GroupAnswer<'f> {
    pub(super) variants: Vec<usize>,
    pub(super) message: Message,
    /// The sentences of `message`.
    pub(super) sentences: Vec<Message>,
    /// The indexes of the `sentences` that answer the question.
    pub(super) headline: Vec<usize>,
    /// Whether any run has a harm.
    pub(super) is_bad: bool,
    /// Whether most runs end with a harm.
    pub(super) is_lasting: bool,
    /// The statements of `message`, followed by those that it has no room for.
    pub(super) statements: Vec<Statement<'f>>,
}

/// A sentence about some or all runs of a [`GroupAnswer`].
pub(super) struct Statement<'f> {
    pub(super) group: FactGroup<'f>,
    sentence: Message,
    pub(super) is_in_answer: bool,
}

impl<'f> Statement<'f> {
    fn new(group: FactGroup<'f>, run_count: usize, follows_other: bool) -> Self {
        let count = group.runs.len();
        let sentence = match group.sentence() {
            sentence if count == run_count => sentence,
            sentence if follows_other => answer::in_other_runs(sentence, count as u64),
            sentence => answer::in_runs(sentence, count as u64, run_count as u64),
        };
        Self {
            sentence: if group.facts[0].harm.is_some() || group.facts[0].topic == FactTopic::Failed
            {
                answer::harm(sentence)
            } else {
                sentence
            },
            group,
            is_in_answer: true,
        }
    }

    pub(super) fn rows(&self) -> impl Iterator<Item = usize> {
        self.group.runs.iter().flat_map(|(_, rows)| rows).copied()
    }
}

/// Returns the answer for each of the `groups` of `all` variants.
pub(super) fn of<'f>(
    rows: &[RowFacts<'f>],
    groups: &VariantGroups,
    all: &[VariantOutcome],
) -> Vec<GroupAnswer<'f>> {
    let is_baseline = |group: &&Vec<usize>| {
        groups.groups.len() > 1 && group.iter().all(|&it| all[it].is_baseline)
    };
    let (baseline, changed): (Vec<_>, Vec<_>) = groups.groups.iter().partition(is_baseline);
    let mut answers: Vec<_> = changed
        .into_iter()
        .map(|it| GroupAnswer::of(rows, groups, (it, all), None))
        .collect();
    let said = answers
        .iter()
        .flat_map(|it| &it.statements)
        .filter(|it| it.is_in_answer);
    let said: FlatSet<usize> = said.flat_map(Statement::rows).collect();
    answers.extend(
        baseline
            .into_iter()
            .map(|it| GroupAnswer::of(rows, groups, (it, all), Some(&said))),
    );
    answers.order_by_key(|it| it.variants.first().copied());
    answers
}

impl<'f> GroupAnswer<'f> {
    /// Answers for `variants`, which are one of the `groups` of `all`. Beyond what is bad, a baseline only gives the
    /// counterparts to the rows that the other answers have `said`.
    fn of(
        rows: &[RowFacts<'f>],
        groups: &VariantGroups,
        (variants, all): (&[usize], &[VariantOutcome]),
        said: Option<&FlatSet<usize>>,
    ) -> Self {
        let others: Vec<usize> = (0..all.len()).filter(|it| !variants.contains(it)).collect();
        let (grid, others) = (pooled(rows, variants), pooled(rows, &others));
        let run_count = grid.first().map_or(0, Vec::len);
        let harms_of = |run: usize| grid.iter().filter_map(move |row| row[run]?.harm);
        let harmed: Vec<usize> = (0..run_count)
            .filter(|&it| harms_of(it).next().is_some())
            .collect();

        let (mut statements, rare) = harm_statements(&grid, run_count);
        statements.extend(always_up_statement(&grid, run_count));
        let stated = statements.iter().flat_map(Statement::rows).collect();
        let mut length: usize = statements
            .iter()
            .chain(&rare)
            .map(|it| length_of(&it.sentence))
            .sum();
        for group in groups.differences(rows, [&grid, &others], &stated) {
            let (fact, own_rows) = (group.facts[0], &group.runs[0].1);
            let is_deciding = own_rows.iter().any(|it| groups.deciding.contains(it));
            // A good value without a name or a number, such as `kept`, says that nothing happens.
            let is_eventless = !fact.is_bad && fact.value.args().next().is_none();
            let is_news = match said {
                Some(said) => {
                    fact.is_bad || !is_eventless && own_rows.iter().any(|it| said.contains(it))
                }
                None => !is_eventless || harmed.is_empty() || rows[own_rows[0]].row.has_harm,
            };
            if is_deciding || is_news || rows[own_rows[0]].row.is_kept_quorum() {
                let mut it = Statement::new(group, run_count, false);
                length += length_of(&it.sentence);
                it.is_in_answer = is_deciding || length <= LENGTH_MAX;
                statements.push(it);
            }
        }
        statements.extend(rare);
        statements.order_by_key(|it| !it.is_in_answer);

        let in_answer = statements.iter().filter(|it| it.is_in_answer);
        let bad = in_answer
            .clone()
            .filter(|it| it.group.facts[0].harm.is_some());
        let counted: FlatSet<usize> = bad
            .flat_map(|it| it.group.runs.iter().map(|(run, _)| *run))
            .collect();
        let rest = Some(harmed.len() - counted.len()).filter(|it| is_frequent(*it, run_count));
        let rest = rest
            .map(|it| answer::harm(answer::in_other_runs(answer::something_wrong(), it as u64)));
        let is_change = all.iter().any(|it| it.is_baseline) && said.is_none() && harmed.is_empty();
        let unaffected = on_unaffected(rows, groups)
            .filter(|it| is_change && length + length_of(it) <= LENGTH_MAX);
        let opening = opening(rows, variants, all);
        let headline = headline(&statements, rows, groups, opening.is_some());
        let sentences = opening
            .into_iter()
            .chain(in_answer.map(|it| it.sentence.clone()));
        let mut sentences: Vec<Message> = sentences.chain(rest).chain(unaffected).collect();
        if sentences.is_empty() {
            sentences.push(answer::nothing_wrong());
        }
        let lasting = harmed
            .iter()
            .filter(|&&it| harms_of(it).any(|it| it.is_lasting));
        Self {
            variants: variants.to_vec(),
            message: joined(sentences.iter().cloned(), answer::sentences)
                .unwrap_or_else(answer::nothing_wrong),
            sentences,
            headline,
            is_bad: !harmed.is_empty(),
            is_lasting: lasting.count() * 2 > run_count,
            statements,
        }
    }
}

/// Returns the indexes of the sentences that a page prints large: the opening, the worst harm, and what tells the
/// variants apart. If the question is about the quorum and all keep it, harmless differences are beside the point.
fn headline(
    statements: &[Statement<'_>],
    rows: &[RowFacts<'_>],
    groups: &VariantGroups,
    has_opening: bool,
) -> Vec<usize> {
    let said = || statements.iter().filter(|it| it.is_in_answer);
    let keeps_quorum = |it: &Statement<'_>| it.rows().any(|it| rows[it].row.is_kept_quorum());
    let is_about_quorum = said().any(keeps_quorum);
    let decides =
        |row: usize| groups.deciding.contains(&row) && (!is_about_quorum || rows[row].row.has_harm);
    let worst = said().position(|it| it.group.facts[0].harm.is_some());
    let chosen = said()
        .enumerate()
        .filter(|(index, it)| Some(*index) == worst || keeps_quorum(it) || it.rows().any(decides));
    let mut all: Vec<usize> = chosen
        .map(|(index, _)| index + usize::from(has_opening))
        .collect();
    if has_opening || all.is_empty() {
        all.insert(0, 0);
    }
    all
}

fn length_of(sentence: &Message) -> usize {
    sentence.to_string().chars().count() + ". ".len()
}

/// Returns the sentence that comes before all others: that the question was not tried as asked, or that nothing
/// differs.
fn opening(rows: &[RowFacts<'_>], variants: &[usize], all: &[VariantOutcome]) -> Option<Message> {
    let has_error = |it: &VariantOutcome| {
        let unmet = it
            .facts
            .iter()
            .filter(|it| it.topic == FactTopic::Expectation && it.is_bad);
        it.failed.len() > unmet.count()
    };
    if variants.iter().any(|&it| has_error(&all[it])) {
        return Some(answer::harm(answer::has_errors()));
    }
    let gap = rows.iter().map(|it| it.row.gap).max();
    (variants.len() == all.len() && all.len() > 1).then(|| match gap {
        Some(OutcomeGap::None) => answer::no_difference(),
        _ => answer::only_chance(),
    })
}

/// Returns a sentence on the services that the variants do not affect, if the variants differ in something else.
fn on_unaffected(rows: &[RowFacts<'_>], groups: &VariantGroups) -> Option<Message> {
    let rows = || {
        rows.iter()
            .map(|it| &it.row)
            .filter(|it| it.topic.is_of_service())
    };
    let affected = rows().filter(|it| it.gap >= OutcomeGap::Small || it.has_bad_outcome());
    let affected: FlatSet<&str> = affected.map(|it| it.subject.as_str()).collect();
    let names = rows()
        .filter(|it| it.topic == FactTopic::Tasks)
        .map(|it| it.subject.as_str());
    let mut names = names.filter(|it| !affected.contains(it)).peekable();
    (groups.groups.len() > 1 && names.peek().is_some())
        .then(|| answer::unaffected(sentence::named(names, true).0))
}

/// Returns the statements on the frequent harms, the worst first, and one on the worst rare harm.
///
/// The harms that every run has are stated once, so that the runs can be counted by their worst other harm.
fn harm_statements<'f>(
    grid: &FactGrid<'f>,
    run_count: usize,
) -> (Vec<Statement<'f>>, Option<Statement<'f>>) {
    let (mut constant, varying): (Vec<usize>, Vec<usize>) = (0..grid.len()).partition(|&row| {
        let first = grid[row][0].filter(|it| it.harm.is_some());
        first.is_some_and(|first| {
            grid[row]
                .iter()
                .all(|it| it.is_some_and(|it| it.is_like(first)))
        })
    });
    let mut groups = Vec::new();
    while groups.len() < HARM_COUNT_MAX
        && let Some(worst) = by_worst(grid, &constant, run_count).into_iter().next()
    {
        constant.retain(|it| !worst.runs[0].1.contains(it));
        groups.push(worst);
    }
    let (frequent, rare): (Vec<_>, Vec<_>) = by_worst(grid, &varying, run_count)
        .into_iter()
        .partition(|it| is_frequent(it.runs.len(), run_count));
    groups.extend(frequent.into_iter().take(HARM_COUNT_MAX));
    groups.order_by_key(|it| Reverse(it.facts[0].severity_key()));
    let mut follows_other = false;
    let statements = groups.into_iter().map(|group| {
        let is_varying = group.runs.len() < run_count;
        let statement = Statement::new(group, run_count, follows_other);
        follows_other |= is_varying;
        statement
    });
    let statements = statements.collect();
    (
        statements,
        rare.into_iter()
            .next()
            .map(|it| Statement::new(it, run_count, follows_other)),
    )
}

/// Returns the statement on the services that are up in every run, if there are any.
fn always_up_statement<'f>(grid: &FactGrid<'f>, run_count: usize) -> Option<Statement<'f>> {
    let facts = |row: usize| grid[row].iter().flatten().copied();
    let outages = (0..grid.len()).filter(|&row| facts(row).any(|it| it.topic == FactTopic::Outage));
    let (up, down): (Vec<usize>, Vec<usize>) =
        outages.partition(|&row| facts(row).filter(|it| !it.is_bad).count() == run_count);
    up.first()?;
    let group = FactGroup {
        facts: up.iter().filter_map(|&row| facts(row).next()).collect(),
        runs: (0..run_count).map(|run| (run, up.clone())).collect(),
    };
    let mut statement = Statement::new(group, run_count, false);
    if up.len() > NAME_COUNT_MAX {
        statement.sentence = if down.is_empty() {
            answer::all_stay_up()
        } else {
            answer::others_stay_up()
        };
    }
    Some(statement)
}

/// Returns the answer for a single run: its worst harm.
pub(super) fn of_fact(worst: Option<&OutcomeFact>) -> Message {
    worst.map_or_else(answer::nothing_wrong, |it| {
        answer::harm(sentence::of(&[it], true))
    })
}
