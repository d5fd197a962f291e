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
use crate::run::cause::fates::RunFates;
use crate::state::message::{CommandLine, Message, answer, compare, joined};

/// An answer speaks of at most this many services one by one.
pub(super) const NAME_COUNT_MAX: usize = 2;
/// An answer gives at most this many reasons why it cannot tell.
const DOUBT_COUNT_MAX: usize = 3;
/// It quotes at most this many characters of each.
const OUTPUT_LENGTH_MAX: usize = 240;

/// How important a sentence is. The playground has no room for details beside its pictures.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SentenceWeight {
    /// It is in the first line of the answer.
    Outcome,
    /// It tells the variants apart.
    Deciding,
    /// It says whether a variant has a harm.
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
    /// Whether it is for a baseline in which nothing happens.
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
        let grid = pooled(self.rows, variants);
        let harms_of = |run: usize| grid.iter().filter_map(move |row| row[run]?.harm);
        let harmed_count = (0..runs.len())
            .filter(|&run| harms_of(run).next().is_some())
            .count();
        let lasting_count = (0..runs.len())
            .filter(|&run| runs[run].has_failing_requests || harms_of(run).any(|it| it.is_lasting))
            .count();

        let mut statements = self.statements(variants, &grid, runs.len());
        let mut sentences = self.opening(variants, runs);
        let is_idle = harmed_count == 0
            && sentences.is_empty()
            && runs.iter().all(|it| it.is_baseline && !it.is_eventful())
            && self.first_runs.iter().any(|it| it.has_events);

        if is_idle {
            // What a command prints means little without what it prints otherwise.
            statements.retain(|it| it.fact().topic == FactTopic::Output);
            sentences.push(AnswerSentence::opening(answer::nothing_changes()));
        } else {
            sentences.extend(self.on_fates(runs));
        }

        // Good news is no outcome of something that was not tried.
        let is_tried = runs.iter().all(|it| it.untried.is_empty());
        let outcome = self
            .outcome_index(variants, &statements)
            .filter(|&it| !is_idle && (is_tried || statements[it].fact().is_bad));
        if let Some(index) = outcome {
            statements[..=index].rotate_right(1);
        }
        for (index, statement) in statements.iter().enumerate() {
            let is_repeated = sentences.iter().any(|it| it.message == statement.sentence);
            if statement.is_in_answer && !is_repeated {
                sentences.push(AnswerSentence {
                    message: statement.sentence.clone(),
                    label: Some(AnswerLabel::from_topic(statement.fact().topic)),
                    weight: match outcome {
                        Some(_) if index == 0 => SentenceWeight::Outcome,
                        _ => self.weight(statement),
                    },
                });
            }
        }

        sentences.extend(self.on_requested_outputs(runs));
        sentences.extend(on_failing_requests(runs));
        sentences.extend(on_unstated_harms(&statements, harmed_count, runs.len()));
        if harmed_count == 0 && !runs.iter().any(|it| it.is_baseline) {
            sentences.extend(self.on_unaffected());
        }
        if !sentences
            .iter()
            .any(|it| it.weight == SentenceWeight::Outcome)
        {
            sentences.push(AnswerSentence::opening(answer::nothing_wrong()));
        }
        sentences.order_by_key(|it| (it.weight != SentenceWeight::Outcome, it.label));

        GroupAnswer {
            variants: variants.to_vec(),
            sentences,
            is_bad: harmed_count > 0,
            is_lasting: lasting_count * 2 > runs.len(),
            is_idle,
            statements,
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
        for group in self
            .groups
            .differences(self.rows, [grid, &other_grid], &stated_rows)
        {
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
        let candidates = || {
            let all = statements.iter().enumerate();
            all.filter(|(_, it)| it.is_in_answer && it.is_frequent && !it.is_side_effect())
        };
        let find = |holds: &dyn Fn(&OutcomeFact) -> bool| {
            candidates()
                .find(|(_, it)| holds(it.fact()))
                .map(|(index, _)| index)
        };
        // The rows are sorted by their importance.
        let main_difference = || {
            let ranked = candidates().filter_map(|(index, statement)| {
                let differing = statement
                    .rows()
                    .filter(|&row| self.is_news(&self.rows[row], variants));
                Some((differing.min()?, index))
            });
            ranked.min().map(|(_, index)| index)
        };

        find(&|fact| fact.harm.is_some())
            .or_else(|| {
                find(&|fact| fact.topic == FactTopic::Quorum && self.groups.asks_for_quorum)
            })
            .or_else(main_difference)
            .or_else(|| find(&|fact| fact.is_bad))
            .or_else(|| statements.iter().position(|it| it.is_in_answer))
    }

    /// Whether a row without a harm in `variants` is worth beginning their answer with.
    fn is_news(&self, facts: &RowFacts<'_>, variants: &[usize]) -> bool {
        let row = &facts.row;

        // That all is well is only news if it is not in another variant.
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
        if is_deciding && !statement.is_side_effect() && (has_harm || !self.groups.asks_for_quorum)
        {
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

        let mut doubts: Vec<&Message> = Vec::new();
        for doubt in runs.iter().flat_map(|run| &run.untried) {
            if doubts.len() < DOUBT_COUNT_MAX && !doubts.contains(&doubt) {
                doubts.push(doubt);
            }
        }
        let runs_per_variant = runs.len() / variants.len();
        let mut sentences = Vec::new();
        for doubt in doubts {
            let count = runs
                .iter()
                .filter(|run| run.untried.contains(doubt))
                .count();
            let is_certain = runs
                .chunks(runs_per_variant)
                .any(|of_variant| of_variant.iter().all(|run| run.untried.contains(doubt)));
            let sentence = answer::cannot_tell(doubt.clone());
            sentences.push(if is_certain {
                sentence
            } else {
                in_runs(sentence, count, runs.len())
            });
        }

        if sentences.is_empty() && variants.len() > 1 && variants.len() == self.first_runs.len() {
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
        let is_change =
            self.groups.groups.len() > 1 && self.first_runs.iter().any(|it| it.is_baseline);
        if !is_change || self.first_runs.iter().any(VariantOutcome::is_eventful) {
            return None;
        }

        let rows = || {
            self.rows
                .iter()
                .map(|it| &it.row)
                .filter(|it| it.topic.is_of_service())
        };
        let affected: FlatSet<&str> = rows()
            .filter(|it| it.gap >= OutcomeGap::Small || it.has_bad_outcome())
            .map(|it| it.subject.as_str())
            .collect();
        let mut names = rows()
            .map(|it| it.subject.as_str())
            .filter(|it| !affected.contains(it))
            .peekable();
        names.peek()?;

        let (services, _) = sentence::named(names, true);
        Some(AnswerSentence::detail(
            AnswerLabel::Service,
            answer::unaffected(services),
        ))
    }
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
        .flat_map(|it| it.group.runs.iter().map(|(run, _)| *run))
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
pub(super) fn of_fact(worst: Option<&OutcomeFact>) -> Message {
    worst.map_or_else(answer::nothing_wrong, |it| {
        answer::harm(sentence::of(&[it], true))
    })
}
