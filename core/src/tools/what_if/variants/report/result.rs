//! The result of an experiment: its variants with their answers, the table, and the verdict.

use serde::Serialize;

use crate::base::collections::FlatSet;
use crate::run::report::document::ShortNames;
use crate::run::report::verdict::{DecidingBug, Verdict};
use crate::run::scenario::FactTopic;
use crate::state::message::{self, Message, joined};
use crate::tools::what_if::variants::answer::{AnswerRequest, VariantReply, replies};
use crate::tools::what_if::variants::facts::{ExperimentRuns, ShownRun, VariantOutcome};
use crate::tools::what_if::variants::table::{
    OutcomeRow, RowFacts, group_variants, harms, variant_runs,
};

/// The width of a document, unless its caller knows a better one.
const WIDTH: usize = 100;

/// The result of an experiment: the outcomes of its variants side by side.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct ExperimentResult {
    /// The title of the scenario.
    pub question: Option<String>,
    /// The `question` of the scenario file. Absent if it has none, or if the user has changed it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stated_question: Option<String>,
    /// The run of each variant with the scenario's own seed.
    pub variants: Vec<VariantOutcome>,
    /// The rows of the table. The rows that differ come first, followed by those with bad outcomes
    /// and a few more.
    pub rows: Vec<OutcomeRow>,
    /// With how many further seeds each variant was run, to see what depends on chance.
    pub runs: usize,
    /// The verdict, which passes if no variant has failed. Each of its lines begins with the name
    /// of a variant.
    pub verdict: Verdict,
    /// The changes that all variants have.
    pub shared_changes: Vec<String>,
    /// Notes on the variants' changes that had no effect, and on the variants that were left out.
    pub notes: Vec<String>,
    /// How many of the first `notes` a short report has.
    #[serde(skip)]
    pub(crate) main_note_count: usize,
    /// The command line that started the experiment. If it is set, the document shows how to replay
    /// the runs that it quotes.
    #[serde(skip)]
    pub command: Option<String>,
    /// The width into which the documents fit their timetables and tables. It is 100 at first.
    #[serde(skip)]
    pub width: usize,
    /// The sentences on what all variants share.
    #[serde(skip)]
    pub(crate) story: Vec<String>,
    /// What the scenario concludes from its experiment.
    #[serde(skip)]
    pub(crate) conclusion: Option<String>,
    /// For each variant, its lines in the verdict's `cut_short`, without its name.
    #[serde(skip)]
    pub(super) open_questions: Vec<Vec<String>>,
    /// Present in a copy whose reports have the names of the stack file.
    #[serde(skip)]
    pub(super) short_names: Option<ShortNames>,
    /// One for each variant.
    #[serde(skip)]
    pub(super) replies: Vec<VariantReply>,
}

impl ExperimentResult {
    /// Compares `count` variants. `outcomes` has one run of each variant with the scenario's own
    /// seed, followed by any number of such rounds with other seeds.
    pub(crate) fn of(
        question: Option<String>,
        outcomes: &[VariantOutcome],
        count: usize,
        request: AnswerRequest<'_>,
    ) -> Self {
        let runs = ExperimentRuns::new(outcomes, count);
        let mut rows = RowFacts::all(&variant_runs(runs.first, runs.sampled));

        let replies = replies(&runs, &rows, request);
        let mut variants = reported_variants(&runs, &rows, &replies);
        mark_groups(&mut rows, &mut variants);
        let rows: Vec<OutcomeRow> = rows
            .into_iter()
            .filter(|it| it.is_shown)
            .map(|it| it.row)
            .collect();

        let open_questions: Vec<_> = (0..variants.len())
            .map(|it| open_questions(&runs, it, &rows))
            .collect();

        Self {
            question,
            verdict: verdict(&runs, &open_questions),
            open_questions,
            main_note_count: 0,
            story: Vec::new(),
            conclusion: None,
            short_names: None,
            replies,
            stated_question: None,
            width: WIDTH,
            shared_changes: Vec::new(),
            notes: Vec::new(),
            command: None,
            variants,
            rows,
            runs: runs.round_count,
        }
    }

    /// Returns for each variant the run to show, as yet without its timetable and rules. A baseline
    /// that is not printed has none.
    pub(crate) fn runs_to_show(&self) -> Vec<Option<ShownRun>> {
        self.replies.iter().map(|it| it.shown_run.clone()).collect()
    }

    /// Counts the further seeds with which every variant ends as it does in `round`. Round 0 has
    /// the scenario's own seed.
    pub(crate) fn rounds_that_end_like(&self, round: usize) -> usize {
        let ends_alike = |other: &usize| {
            let mut endings = self.replies.iter().map(|it| &it.run_endings);
            endings.all(|it| it.get(*other) == it.get(round))
        };
        (1..=self.runs).filter(ends_alike).count()
    }

    /// Returns the results of the variant called `name`, from its run with the scenario's own seed.
    pub fn variant(&self, name: &str) -> Option<&VariantOutcome> {
        self.variants.iter().find(|it| it.name == name)
    }
}

/// Returns the first run of each variant, with the answers and outcomes of the runs that count for it.
fn reported_variants(
    runs: &ExperimentRuns<'_>,
    rows: &[RowFacts<'_>],
    replies: &[VariantReply],
) -> Vec<VariantOutcome> {
    let mut variants = runs.first.to_vec();
    for (index, variant) in variants.iter_mut().enumerate() {
        // Listings are long, and an output may have a secret. They are only reported as rows, where
        // they differ.
        variant
            .facts
            .retain(|it| !matches!(it.topic, FactTopic::ListedTasks | FactTopic::Output));

        let grid: Vec<_> = rows.iter().map(|row| row.counted(index)).collect();
        variant.outcomes = harms::outcomes(&grid, &runs.counted_seeds(index));

        let reply = &replies[index];
        variant.answer = as_one_message(&[&reply.short[..], &reply.short_endings].concat());
        variant.measured_answer = reply.measured.as_deref().map(as_one_message);
        variant.mark = Some(reply.rating.mark().into());
    }
    variants
}

fn as_one_message(sentences: &[Message]) -> Message {
    joined(sentences.iter().cloned(), message::answer::sentences)
        .unwrap_or_else(message::answer::nothing_wrong)
}

/// Marks the variants of each group that has a bad outcome, and the rows that tell groups apart.
fn mark_groups(rows: &mut [RowFacts<'_>], variants: &mut [VariantOutcome]) {
    let indexes: Vec<usize> = (0..variants.len()).collect();
    let partition = group_variants(rows, &indexes);

    for group in &partition.groups {
        let mut outcomes = group.iter().flat_map(|&it| &variants[it].outcomes);
        let is_bad = outcomes.any(|it| it.topic.is_some());
        for &index in group {
            variants[index].is_bad = is_bad;
        }
    }
    for &row in &partition.deciding {
        rows[row].is_shown = true;
    }
}

/// Returns the verdict of an experiment. The runs with other seeds do not decide whether it passes.
fn verdict(runs: &ExperimentRuns<'_>, open_questions: &[Vec<String>]) -> Verdict {
    let mut verdict = Verdict::empty();
    for (index, variant) in runs.first.iter().enumerate() {
        let named = |line: &String| format!("{}: {line}", variant.name);
        verdict.fail(variant.failed.iter().map(named));
        verdict
            .cut_short
            .extend(open_questions[index].iter().map(named));

        for assumption in runs.of_variant(index).flat_map(|run| &run.assumed) {
            assumption.clone().merge_into(&mut verdict.assumed);
        }
    }

    let all_runs = runs.first.iter().chain(runs.sampled);
    let bugs: FlatSet<_> = all_runs.flat_map(|run| &run.bugs).copied().collect();
    verdict.deciding_bugs = bugs.into_iter().map(DecidingBug::new).collect();
    verdict.covers_several_runs = true;
    verdict
}

/// Returns what the first run of a variant leaves open, and the further failures of its other runs.
fn open_questions(runs: &ExperimentRuns<'_>, index: usize, rows: &[OutcomeRow]) -> Vec<String> {
    let variant = &runs.first[index];
    let mut lines = variant.cut_short.clone();
    lines.retain(|line| !variant.failed.contains(line));

    let other_runs: Vec<_> = runs.of_variant(index).skip(1).collect();
    let table_shows_odds = rows
        .iter()
        .any(|row| row.cells[index].same_runs < other_runs.len());
    lines.extend(notes_on_other_runs(variant, &other_runs, table_shows_odds));
    lines
}

/// Returns up to two notes on a variant's runs with other seeds: how many have more failures than
/// its first run, and how many have more unanswered questions. Each note quotes one example.
/// `table_shows_odds` says whether a cell of the variant has different results in these runs.
fn notes_on_other_runs(
    first_run: &VariantOutcome,
    other_runs: &[&VariantOutcome],
    table_shows_odds: bool,
) -> Vec<String> {
    // An expectation that fails with some seeds needs no note if the table already shows that the
    // runs vary.
    let is_in_table = |run: &VariantOutcome| {
        table_shows_odds
            && run.cut_short.len() <= first_run.cut_short.len()
            && run.unmet_expectation_count() > 0
    };

    let unreported: Vec<_> = other_runs
        .iter()
        .copied()
        .filter(|run| !is_in_table(run))
        .collect();

    let total = other_runs.len();
    let mut notes = Vec::new();
    if let Some((count, example)) = runs_with_more_lines(first_run, &unreported, |it| &it.failed) {
        notes.push(format!("{count} of {total} more runs fail: {example}"));
    }
    if let Some((count, example)) = runs_with_more_lines(first_run, &unreported, |it| &it.cut_short)
    {
        notes.push(format!(
            "{count} of {total} more runs leave open: {example}"
        ));
    }
    notes
}

/// Counts the `runs` for which `lines_of` returns more lines than for `first_run`, and quotes a
/// line that `first_run` lacks. Returns `None` if they have no such line.
fn runs_with_more_lines<'r>(
    first_run: &VariantOutcome,
    runs: &[&'r VariantOutcome],
    lines_of: fn(&VariantOutcome) -> &[String],
) -> Option<(usize, &'r str)> {
    let first_lines = lines_of(first_run);
    let longer = runs
        .iter()
        .copied()
        .map(lines_of)
        .filter(|lines| lines.len() > first_lines.len());
    let example = longer
        .clone()
        .flatten()
        .find(|line| !first_lines.contains(line))?;
    Some((longer.count(), example.as_str()))
}
