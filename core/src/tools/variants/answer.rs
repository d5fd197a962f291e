//! Answers an experiment for a variant: a sentence with the outcome, and then labelled lines.

use super::cell::is_frequent;
use super::differences::VariantGroups;
use super::harms::FactGrid;
use super::label::AnswerLabel;
use super::rows::{RowFacts, pooled};
use super::statement::{self, Statement};
use super::{FactTopic, OutcomeFact, OutcomeGap, VariantOutcome, fate_lines, sentence};
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::run::cause::command_name::shortened;
use crate::run::moments::comparison::RunFates;
use crate::state::message::{CommandLine, Message, answer, compare, joined};

/// An answer speaks of at most this many services one by one.
pub(super) const NAME_COUNT_MAX: usize = 2;
/// An answer gives at most this many reasons why it cannot tell.
const UNTRIED_COUNT_MAX: usize = 3;
/// An answer quotes at most this many characters of a command's output.
const OUTPUT_LENGTH_MAX: usize = 240;

/// How important a sentence is. The playground has no room for details beside its pictures.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SentenceWeight {
    /// The sentence is in the first line of the answer.
    Outcome,
    /// The sentence tells the variants apart.
    Deciding,
    /// The sentence says whether a variant has a harm.
    Supporting,
    Detail,
}

/// A sentence of an answer.
#[derive(Clone, Debug)]
pub(super) struct AnswerSentence {
    pub(super) message: Message,
    /// Absent for a sentence about the experiment itself.
    pub(super) label: Option<AnswerLabel>,
    pub(super) weight: SentenceWeight,
}

impl AnswerSentence {
    const fn opening(message: Message) -> Self {
        Self {
            message,
            label: None,
            weight: SentenceWeight::Outcome,
        }
    }

    const fn detail(label: AnswerLabel, message: Message) -> Self {
        Self {
            message,
            label: Some(label),
            weight: SentenceWeight::Detail,
        }
    }

    pub(super) fn is_outcome(&self) -> bool {
        self.weight == SentenceWeight::Outcome
    }
}

/// The answer for one variant, or for several that do not differ.
pub(super) struct GroupAnswer<'f> {
    pub(super) variants: Vec<usize>,
    /// The outcome, followed by the sentences of each label.
    pub(super) sentences: Vec<AnswerSentence>,
    /// Whether any run has a harm.
    pub(super) is_bad: bool,
    /// Whether most runs end with a harm.
    pub(super) is_lasting: bool,
    /// Whether the answer is for a baseline in which nothing happens.
    pub(super) is_idle: bool,
    /// The statements that need evidence, the most important first.
    pub(super) statements: Vec<Statement<'f>>,
}

impl GroupAnswer<'_> {
    /// Returns all sentences as one message.
    pub(super) fn message(&self) -> Message {
        let sentences = self.sentences.iter().map(|it| it.message.clone());
        joined(sentences, answer::sentences).unwrap_or_else(answer::nothing_wrong)
    }
}

/// How many runs have a harm.
struct HarmedRunCounts {
    ever: usize,
    at_end: usize,
}

impl HarmedRunCounts {
    fn new(grid: &FactGrid<'_>, runs: &[&VariantOutcome]) -> Self {
        let harms_of = |run: usize| grid.iter().filter_map(move |row| row[run]?.harm);
        let ever = (0..runs.len())
            .filter(|&run| harms_of(run).next().is_some())
            .count();
        let at_end = (0..runs.len())
            .filter(|&run| runs[run].has_failing_requests || harms_of(run).any(|it| it.is_lasting))
            .count();
        Self { ever, at_end }
    }
}

/// What all answers of an experiment are made from.
pub(super) struct AnswerWriter<'a, 'f> {
    pub(super) rows: &'a [RowFacts<'f>],
    pub(super) groups: &'a VariantGroups,
    /// The run of each variant with the scenario's seed.
    pub(super) first_runs: &'a [VariantOutcome],
}

impl<'f> AnswerWriter<'_, 'f> {
    /// Answers for a group of `variants`. `runs` has their counted runs, variant by variant.
    pub(super) fn answer(&self, variants: &[usize], runs: &[&VariantOutcome]) -> GroupAnswer<'f> {
        // The grid has the fact of each row in each of `runs`.
        let grid = pooled(self.rows, variants);
        let harmed = HarmedRunCounts::new(&grid, runs);
        let is_bad = harmed.ever > 0;

        let mut statements = self.statements(variants, &grid, runs.len());
        let mut sentences = self.opening(variants, runs);
        let is_idle = !is_bad && sentences.is_empty() && self.is_uneventful_baseline(runs);

        let outcome = if is_idle {
            // Keep the outputs, so that those of the other variants can be compared with them.
            statements.retain(|it| it.fact().topic == FactTopic::Output);
            sentences.push(AnswerSentence::opening(answer::nothing_changes()));
            None
        } else {
            sentences.extend(self.on_fates(runs));
            self.outcome_index(variants, &statements)
                .filter(|&index| is_conclusive(&statements[index], runs))
        };
        if let Some(index) = outcome {
            // The outcome moves to the front, so that it is the first to get evidence.
            statements[..=index].rotate_right(1);
        }
        self.add_statements(&statements, outcome.is_some(), &mut sentences);

        // Add the details that no statement covers.
        sentences.extend(self.on_requested_outputs(runs));
        sentences.extend(on_failing_requests(runs));
        sentences.extend(on_unstated_harms(&statements, harmed.ever, runs.len()));
        if !is_bad && !runs.iter().any(|it| it.is_baseline) {
            sentences.extend(self.on_unaffected());
        }

        // Every answer begins with an outcome, and goes on label by label.
        if !sentences.iter().any(AnswerSentence::is_outcome) {
            sentences.push(AnswerSentence::opening(answer::nothing_wrong()));
        }
        sentences.order_by_key(|it| (!it.is_outcome(), it.label));

        GroupAnswer {
            variants: variants.to_vec(),
            sentences,
            is_bad,
            is_lasting: harmed.at_end * 2 > runs.len(),
            is_idle,
            statements,
        }
    }

    /// Whether `runs` are of a baseline in which nothing happens, and which is only there for
    /// comparison with variants that have events.
    fn is_uneventful_baseline(&self, runs: &[&VariantOutcome]) -> bool {
        runs.iter().all(|it| it.is_baseline && !it.is_eventful())
            && self.first_runs.iter().any(|it| it.has_events)
    }

    /// Adds the sentence of each statement that belongs in the answer, unless it is there already.
    fn add_statements(
        &self,
        statements: &[Statement<'_>],
        is_first_outcome: bool,
        sentences: &mut Vec<AnswerSentence>,
    ) {
        for (index, statement) in statements.iter().enumerate() {
            let is_repeated = sentences.iter().any(|it| it.message == statement.sentence);
            if !statement.is_in_answer || is_repeated {
                continue;
            }

            let weight = if is_first_outcome && index == 0 {
                SentenceWeight::Outcome
            } else {
                self.weight(statement)
            };
            sentences.push(AnswerSentence {
                message: statement.sentence.clone(),
                label: Some(AnswerLabel::from_topic(statement.fact().topic)),
                weight,
            });
        }
    }

    /// Returns the harms, the worst first, then the services that stay up, and then what differs.
    fn statements(
        &self,
        variants: &[usize],
        grid: &FactGrid<'f>,
        run_count: usize,
    ) -> Vec<Statement<'f>> {
        let mut statements = statement::on_harms(grid, run_count);
        statements.extend(statement::on_services_up(grid, run_count));

        let stated_rows = statements.iter().flat_map(Statement::rows).collect();
        let others: Vec<usize> = (0..self.first_runs.len())
            .filter(|it| !variants.contains(it))
            .collect();
        let other_grid = pooled(self.rows, &others);
        let differences = self
            .groups
            .differences(self.rows, grid, &other_grid, &stated_rows);
        for group in differences {
            let mut statement = Statement::new(group, run_count);
            let is_in_table = statement
                .rows()
                .all(|row| self.groups.tabled.contains(&row));
            statement.is_in_answer = !is_in_table;
            statements.push(statement);
        }

        statements.order_by_key(|it| !it.is_in_answer);
        statements
    }

    /// Chooses the statement that the answer begins with: the worst frequent harm, or else the
    /// difference that people ask about most.
    fn outcome_index(&self, variants: &[usize], statements: &[Statement<'_>]) -> Option<usize> {
        let first_with = |holds: &dyn Fn(&OutcomeFact) -> bool| {
            statements
                .iter()
                .position(|statement| statement.can_be_outcome() && holds(statement.fact()))
        };
        let is_asked_quorum =
            |fact: &OutcomeFact| fact.topic == FactTopic::Quorum && self.groups.asks_for_quorum;

        first_with(&|fact| fact.harm.is_some())
            .or_else(|| first_with(&is_asked_quorum))
            .or_else(|| self.main_difference(variants, statements))
            .or_else(|| first_with(&|fact| fact.is_bad))
            .or_else(|| statements.iter().position(|it| it.is_in_answer))
    }

    /// Returns the index of the statement that has the first notable row. The rows are sorted by
    /// their importance.
    fn main_difference(&self, variants: &[usize], statements: &[Statement<'_>]) -> Option<usize> {
        statements
            .iter()
            .enumerate()
            .filter(|(_, statement)| statement.can_be_outcome())
            .filter_map(|(index, statement)| {
                let first_row = statement
                    .rows()
                    .filter(|&row| self.is_notable(&self.rows[row], variants))
                    .min()?;
                Some((first_row, index))
            })
            .min()
            .map(|(_, index)| index)
    }

    /// Whether a row without a harm in `variants` is worth beginning their answer with.
    fn is_notable(&self, facts: &RowFacts<'_>, variants: &[usize]) -> bool {
        let row = &facts.row;

        // A good result is only notable if another variant has a bad one.
        let is_routine = match row.topic {
            FactTopic::Outage => !row.has_harm,
            FactTopic::Requests => (0..self.first_runs.len())
                .flat_map(|variant| facts.counted(variant).iter().flatten())
                .all(|fact| !fact.is_bad || statement::counts_few_requests(fact)),
            _ => false,
        };
        if is_routine || row.gap < OutcomeGap::Small {
            return false;
        }

        // Beside a baseline, each variant is a question of its own, whatever the others do.
        let baseline = self.first_runs.iter().position(|it| it.is_baseline);
        baseline.is_none_or(|baseline| {
            let samples = facts.samples();
            variants.contains(&baseline)
                || samples[baseline].gap_between(&samples[variants[0]]) >= OutcomeGap::Small
        })
    }

    /// Quotes the commands that only some variants run. No row compares their outputs.
    fn on_requested_outputs(&self, runs: &[&VariantOutcome]) -> Vec<AnswerSentence> {
        let mut by_step: FlatMap<_, Vec<&OutcomeFact>> = FlatMap::new();
        for fact in runs.iter().flat_map(|run| outputs(run)) {
            by_step
                .entry((fact.place, &fact.subject))
                .or_default()
                .push(fact);
        }

        let is_shared = |command: &String| {
            self.first_runs
                .iter()
                .all(|run| outputs(run).any(|it| it.subject == *command))
        };
        by_step
            .values()
            .filter(|facts| !is_shared(&facts[0].subject))
            .map(|facts| AnswerSentence::detail(AnswerLabel::Commands, quote_output(facts)))
            .collect()
    }

    fn weight(&self, statement: &Statement<'_>) -> SentenceWeight {
        let is_deciding = statement
            .rows()
            .any(|row| self.groups.deciding.contains(&row));
        let has_harm = statement.rows().any(|row| self.rows[row].row.has_harm);

        // If the question is about the quorum, harmless differences are beside the point.
        let is_to_the_point = has_harm || !self.groups.asks_for_quorum;
        if is_deciding && !statement.is_side_effect() && is_to_the_point {
            SentenceWeight::Deciding
        } else if is_deciding || has_harm || statement.fact().topic == FactTopic::Outage {
            SentenceWeight::Supporting
        } else {
            SentenceWeight::Detail
        }
    }

    /// Returns the sentences that come before all others: that the question was not tried as asked,
    /// or that nothing differs.
    fn opening(&self, variants: &[usize], runs: &[&VariantOutcome]) -> Vec<AnswerSentence> {
        if variants.iter().any(|&it| self.first_runs[it].has_error()) {
            return vec![AnswerSentence::opening(answer::harm(answer::has_errors()))];
        }

        let mut sentences = on_untried(runs, runs.len() / variants.len());
        let are_all_alike = variants.len() > 1 && variants.len() == self.first_runs.len();
        if sentences.is_empty() && are_all_alike {
            sentences.push(match self.rows.iter().map(|it| it.row.gap).max() {
                Some(OutcomeGap::None) => answer::no_difference(),
                _ => answer::only_chance(),
            });
        }
        sentences.into_iter().map(AnswerSentence::opening).collect()
    }

    /// Returns the lines on tasks and nodes, unless nothing happens in any variant.
    fn on_fates(&self, runs: &[&VariantOutcome]) -> Vec<AnswerSentence> {
        if !self.first_runs.iter().any(VariantOutcome::is_eventful) {
            return Vec::new();
        }

        let fates: Option<Vec<&RunFates>> = runs.iter().map(|it| it.fates.as_ref()).collect();
        let (tasks, nodes) = match fates {
            Some(fates) => (fate_lines::on_tasks(&fates), fate_lines::on_nodes(&fates)),
            None => (
                vec![answer::too_long_to_follow()],
                vec![answer::too_long_to_follow()],
            ),
        };
        let tasks = tasks
            .into_iter()
            .map(|it| AnswerSentence::detail(AnswerLabel::Tasks, it));
        let nodes = nodes
            .into_iter()
            .map(|it| AnswerSentence::detail(AnswerLabel::Nodes, it));
        tasks.chain(nodes).collect()
    }

    /// Names the services that a change leaves alone, if there is no line on tasks to say so.
    fn on_unaffected(&self) -> Option<AnswerSentence> {
        let differs_from_baseline =
            self.groups.groups.len() > 1 && self.first_runs.iter().any(|it| it.is_baseline);
        let has_line_on_tasks = self.first_runs.iter().any(VariantOutcome::is_eventful);
        if !differs_from_baseline || has_line_on_tasks {
            return None;
        }

        let service_rows = || {
            self.rows
                .iter()
                .map(|it| &it.row)
                .filter(|it| it.topic.is_of_service())
        };
        let affected: FlatSet<&str> = service_rows()
            .filter(|it| it.gap >= OutcomeGap::Small || it.has_bad_outcome())
            .map(|it| it.subject.as_str())
            .collect();
        let unaffected: Vec<&str> = service_rows()
            .map(|row| row.subject.as_str())
            .filter(|name| !affected.contains(name))
            .collect();
        if unaffected.is_empty() {
            return None;
        }

        let services = sentence::each_of(unaffected.into_iter());
        Some(AnswerSentence::detail(
            AnswerLabel::Service,
            answer::unaffected(services),
        ))
    }
}

/// Whether a statement answers the question. A good result does not if the runs could not try what
/// was asked.
fn is_conclusive(statement: &Statement<'_>, runs: &[&VariantOutcome]) -> bool {
    statement.fact().is_bad || runs.iter().all(|it| it.untried.is_empty())
}

/// Returns a sentence for each of the first reasons why the runs cannot tell what a change does.
/// The sentence counts its runs, unless the reason holds in all runs of some variant.
fn on_untried(runs: &[&VariantOutcome], runs_per_variant: usize) -> Vec<Message> {
    let mut reasons: Vec<&Message> = Vec::new();
    for reason in runs.iter().flat_map(|run| &run.untried) {
        if reasons.len() < UNTRIED_COUNT_MAX && !reasons.contains(&reason) {
            reasons.push(reason);
        }
    }

    let mut sentences = Vec::new();
    for reason in reasons {
        let has_reason = |run: &&VariantOutcome| run.untried.contains(reason);
        let is_certain = runs
            .chunks(runs_per_variant)
            .any(|of_variant| of_variant.iter().all(has_reason));

        let mut sentence = answer::cannot_tell(reason.clone());
        if !is_certain {
            let count = runs.iter().copied().filter(has_reason).count();
            sentence = in_runs(sentence, count, runs.len());
        }
        sentences.push(sentence);
    }
    sentences
}

fn outputs(run: &VariantOutcome) -> impl Iterator<Item = &OutcomeFact> {
    run.facts.iter().filter(|it| it.topic == FactTopic::Output)
}

/// Quotes what a step has printed in its first run, and counts the runs in which it printed that.
fn quote_output(facts: &[&OutcomeFact]) -> Message {
    let first = facts[0];
    let count = facts.iter().filter(|it| it.has_value_of(first)).count();

    let mut output = first.value.to_string();
    if let Some((end, _)) = output.char_indices().nth(OUTPUT_LENGTH_MAX) {
        output.replace_range(end.., "…");
    }

    let command = CommandLine::typed(&shortened(&first.subject));
    in_runs(
        answer::prints(command, compare::value(&output)),
        count,
        facts.len(),
    )
}

fn on_failing_requests(runs: &[&VariantOutcome]) -> Option<AnswerSentence> {
    let count = runs.iter().filter(|it| it.has_failing_requests).count();
    let sentence = answer::harm(in_runs(answer::requests_keep_failing(), count, runs.len()));
    (count > 0).then(|| AnswerSentence::detail(AnswerLabel::Requests, sentence))
}

/// Counts the runs whose harms are each too rare to be named, if they are frequent together.
fn on_unstated_harms(
    statements: &[Statement<'_>],
    harmed_count: usize,
    run_count: usize,
) -> Option<AnswerSentence> {
    let stated_runs: FlatSet<usize> = statements
        .iter()
        .filter(|it| it.is_in_answer && it.fact().harm.is_some())
        .flat_map(|statement| statement.group.runs.iter().map(|it| it.run))
        .collect();
    let count = harmed_count.saturating_sub(stated_runs.len());

    let sentence = answer::harm(answer::in_other_runs(
        answer::something_wrong(),
        count as u64,
    ));
    is_frequent(count, run_count).then(|| AnswerSentence::detail(AnswerLabel::Warnings, sentence))
}

/// Adds to a sentence how many runs it is true of, unless it is true of all.
pub(super) fn in_runs(sentence: Message, count: usize, run_count: usize) -> Message {
    if count == run_count {
        sentence
    } else {
        answer::in_runs(sentence, count as u64, run_count as u64)
    }
}

/// Returns the answer for a single run: its worst harm.
pub(super) fn for_single_run(worst: Option<&OutcomeFact>) -> Message {
    match worst {
        Some(fact) => answer::harm(sentence::for_fact(fact)),
        None => answer::nothing_wrong(),
    }
}
