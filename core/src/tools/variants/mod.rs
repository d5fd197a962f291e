//! The outcomes of variants, side by side: of an experiment, a sweep, a comparison or `--what-if`.
//!
//! A [`VariantOutcome`] is one run as a list of `facts`, `service_facts`, its `end_state` and
//! `readings`, each with a `value` and its chain of causes or other `details`. `sample` groups the
//! runs of a variant by one fact, and decides whether variants differ. `cell`, `rows` and `causes`
//! put variants beside each other.
//!
//! `harms` counts each run under the worst thing that goes wrong in it. `differences` groups the
//! variants that do not differ. `answer` puts each `statement` and the `fate_lines` of a group
//! under a `label`, `sentence` has the words for facts, and `evidence` picks the runs that show
//! them. `document` writes the [`ExperimentResult`] with a `table` and a `strip`, which is a time
//! chart. `board` has the same for the playground.

mod answer;
mod board;
mod causes;
mod cell;
mod details;
mod differences;
mod document;
mod end_state;
mod evidence;
mod facts;
mod fate_lines;
mod harms;
mod label;
mod placement;
mod readings;
mod rows;
mod sample;
mod sentence;
mod service_facts;
mod statement;
mod strip;
pub(crate) mod table;
mod value;

use std::cmp::Reverse;

use serde::Serialize;

pub use crate::run::scenario::FactTopic;
pub use board::{BoardAnswer, BoardFact, BoardRun, ExperimentBoard};
pub use cell::{CellOutcome, OutcomeCell};
pub(crate) use document::titled;
pub use facts::OutcomeFact;
pub use harms::RunOutcome;
pub use rows::OutcomeRow;
pub(crate) use rows::{FactsOfSeed, VariantRuns};
pub use sample::OutcomeGap;
pub use strip::RunPeriod;
pub(crate) use value::FactValue;

use self::answer::AnswerWriter;
use self::differences::VariantGroups;
use self::evidence::{CountedRun, ShownAnswer};
use self::rows::{RowFacts, pooled};
use self::statement::Statement;
use crate::base::kernel::Fingerprint;
use crate::base::time::SimTime;
use crate::run::moments::RunMoments;
use crate::run::moments::comparison::{RunFates, TaskFate};
use crate::run::report::outcome::Outcome;
use crate::run::report::problems::looping_slots;
use crate::run::report::verdict::{Assumption, Verdict};
use crate::run::scenario::Scenario;
use crate::run::simulation::Simulation;
use crate::state::message::Message;

/// The results of one run of one variant of a scenario.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
#[expect(
    clippy::struct_excessive_bools,
    reason = "they are independent properties"
)]
pub struct VariantOutcome {
    /// The variant's name.
    pub name: String,
    /// What the variant changes in the scenario.
    pub changes: Vec<String>,
    /// The machines that this variant adds or removes compared with the first one:
    /// `+manager4 (zone=a)`, `-worker3`.
    pub machines: Vec<String>,
    /// The worst frequent outcomes of the variant's runs, and how it differs from the other
    /// variants. Variants that do not differ have the same answer, which counts the runs of all of
    /// them.
    pub answer: Message,
    /// Whether `answer` describes a bad outcome.
    pub is_bad: bool,
    /// The runs that count for the variant, grouped by the worst thing that goes wrong in each, the
    /// worst first. Only the variants of an [`ExperimentResult`] have them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub outcomes: Vec<RunOutcome>,
    /// The results of the run that can be compared between variants, the most important first.
    pub facts: Vec<OutcomeFact>,
    /// Why the variant fails, such as mistakes in commands, or unmet expectations that are required
    /// to hold.
    pub failed: Vec<String>,
    /// What the run could not find out because of a limit, and the entries of the scenario's
    /// `choices` list that it did not follow.
    pub cut_short: Vec<String>,
    /// The assumptions of the run.
    pub assumed: Vec<Assumption>,
    /// A hash of the events that the run has recorded.
    pub fingerprint: Fingerprint,
    /// The seed of the run.
    pub seed: u64,
    /// When services were down or under-replicated, the quorum was lost, and updates went on.
    pub periods: Vec<RunPeriod>,
    /// The time up to which `periods` is known. It is [`SimTime::MAX`] if the swarm had settled
    /// when the run ended.
    #[serde(skip)]
    pub(crate) known_until: SimTime,
    /// The name by which the report calls the variant.
    #[serde(skip)]
    pub(crate) label: String,
    /// Whether the experiment has added the variant, to show the scenario without the changes that
    /// were asked for.
    #[serde(skip)]
    pub(crate) is_baseline: bool,
    /// Whether the variant has steps besides those that set its services up.
    #[serde(skip)]
    pub(crate) has_events: bool,
    /// What has become of the tasks and the nodes, if that is known.
    #[serde(skip)]
    pub(crate) fates: Option<RunFates>,
    /// Whether requests still fail at the end.
    #[serde(skip)]
    pub(crate) has_failing_requests: bool,
    /// Why the run cannot show the effect of a step or a change.
    #[serde(skip)]
    pub(crate) untried: Vec<Message>,
}

impl VariantOutcome {
    /// Returns the outcome of a simulation that has ended. `verdict` says whether it fails.
    ///
    /// What compares the run with others, such as `changes` and `outcomes`, stays empty for the
    /// experiment to set. [`Self::with_end_state`] adds the fates of tasks and nodes.
    pub(crate) fn of(
        name: &str,
        scenario: &Scenario,
        simulation: &Simulation,
        outcome: &Outcome,
        verdict: &Verdict,
    ) -> Self {
        let facts = facts::collect(scenario, simulation, outcome);
        let worst = worst(&facts);

        let mut failed = [&verdict.failed[..], &verdict.not_simulated].concat();
        if verdict.is_aborted() {
            // The reason for the abort is among these lines.
            failed.extend_from_slice(&verdict.cut_short);
        }

        Self {
            name: name.to_owned(),
            changes: Vec::new(),
            machines: Vec::new(),
            label: name.to_owned(),
            is_baseline: false,
            has_events: false,
            fates: None,
            has_failing_requests: false,
            untried: Vec::new(),
            answer: answer::for_single_run(worst),
            outcomes: Vec::new(),
            is_bad: worst.is_some(),
            failed,
            cut_short: [&verdict.cut_short[..], &verdict.unfollowed].concat(),
            assumed: verdict.assumed.clone(),
            fingerprint: outcome.fingerprint,
            seed: simulation.swarm().kernel.settings.seed,
            known_until: if simulation.is_settled() {
                SimTime::MAX
            } else {
                outcome.ended_at_ns
            },
            periods: strip::periods(simulation.swarm(), outcome),
            facts,
        }
    }

    /// Adds the facts about the state in which the run has ended. A sweep does without them, since
    /// it keeps the facts of very many runs. Tasks are compared with those before the `events`, if
    /// there are any.
    pub(crate) fn with_end_state(
        mut self,
        scenario: &Scenario,
        simulation: &Simulation,
        events: &[SimTime],
    ) -> Self {
        let swarm = simulation.swarm();
        let moments = RunMoments::new(simulation);
        self.facts
            .extend(end_state::facts(scenario, swarm, &moments));
        self.fates = moments.fates(events, &looping_slots(simulation));
        self.has_events = !events.is_empty();
        self.has_failing_requests = end_state::has_failing_requests(swarm, &moments);
        self
    }

    /// Adds the reasons for uneven placements. `replay` repeats the run with its records.
    pub(crate) fn explain_placements(
        &mut self,
        simulation: &Simulation,
        replay: &dyn Fn() -> Option<Simulation>,
    ) {
        placement::add_causes(&mut self.facts, simulation.swarm(), replay);
    }

    /// Whether anything happens in the run besides the start of its tasks.
    fn is_eventful(&self) -> bool {
        let mut slots = self.fates.iter().flat_map(|it| &it.slots);
        self.has_events || slots.any(|it| it.fate != TaskFate::Kept)
    }

    /// Whether the variant fails for another reason than an unmet expectation.
    fn has_error(&self) -> bool {
        self.failed.len() > self.unmet_expectation_count()
    }

    fn unmet_expectation_count(&self) -> usize {
        self.facts
            .iter()
            .filter(|fact| fact.topic == FactTopic::Expectation && fact.is_bad)
            .count()
    }

    /// Whether the run has more services than a sentence can name.
    fn has_many_services(&self) -> bool {
        let services = self.facts.iter().filter(|it| it.topic == FactTopic::Outage);
        services.count() > answer::NAME_COUNT_MAX
    }

    /// Returns the fact about the worst thing that goes wrong in the run.
    pub(crate) fn worst(&self) -> Option<&OutcomeFact> {
        worst(&self.facts)
    }

    /// Returns the result on `topic` for the service or client `subject`. For the quorum, and for
    /// the requests of all clients together, `subject` is empty.
    pub fn fact(&self, topic: FactTopic, subject: &str) -> Option<&OutcomeFact> {
        self.facts
            .iter()
            .find(|it| it.topic == topic && it.subject == subject)
    }
}

fn worst(facts: &[OutcomeFact]) -> Option<&OutcomeFact> {
    let harms = facts.iter().filter(|it| it.harm.is_some());
    harms.min_by_key(|it| Reverse(it.severity_key()))
}

/// The result of an experiment: the outcomes of its variants side by side.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct ExperimentResult {
    /// The title of the scenario.
    pub question: Option<String>,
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
    /// The command line that started the experiment. If it is set, the document shows how to replay
    /// the runs that it quotes.
    #[serde(skip)]
    pub command: Option<String>,
    /// The sentences on what all variants share.
    #[serde(skip)]
    pub(crate) story: Vec<String>,
    /// The description of the scenario.
    #[serde(skip)]
    pub(crate) description: Option<String>,
    #[serde(skip)]
    answers: Vec<ShownAnswer>,
}

impl ExperimentResult {
    /// Compares `count` variants. `outcomes` has one run of each variant with the scenario's own
    /// seed, followed by any number of such rounds with other seeds.
    pub(crate) fn of(question: Option<String>, outcomes: &[VariantOutcome], count: usize) -> Self {
        let runs = ExperimentRuns::new(outcomes, count);
        let mut rows = RowFacts::all(&variant_runs(runs.first, runs.sampled));

        let mut variants = reported_variants(&runs, &rows);
        let answers = answer_groups(&runs, &mut rows, &mut variants);
        let rows: Vec<OutcomeRow> = rows
            .into_iter()
            .filter(|it| it.is_shown)
            .map(|it| it.row)
            .collect();

        Self {
            question,
            verdict: verdict(&variants, runs.sampled, &rows),
            story: Vec::new(),
            description: None,
            answers,
            shared_changes: Vec::new(),
            notes: Vec::new(),
            command: None,
            variants,
            rows,
            runs: runs.round_count,
        }
    }

    /// Returns the results of the variant called `name`, from its run with the scenario's own seed.
    pub fn variant(&self, name: &str) -> Option<&VariantOutcome> {
        self.variants.iter().find(|it| it.name == name)
    }
}

/// The runs of an experiment. They come in rounds, each with one run of every variant.
struct ExperimentRuns<'r> {
    /// The round with the scenario's own seed.
    first: &'r [VariantOutcome],
    /// The complete rounds with other seeds.
    sampled: &'r [VariantOutcome],
    /// The number of rounds in `sampled`.
    round_count: usize,
}

impl<'r> ExperimentRuns<'r> {
    fn new(outcomes: &'r [VariantOutcome], variant_count: usize) -> Self {
        let (first, later) = outcomes.split_at(variant_count.min(outcomes.len()));
        let round_count = later.len().checked_div(variant_count).unwrap_or(0);
        Self {
            first,
            sampled: &later[..round_count * variant_count],
            round_count,
        }
    }

    /// Returns the runs that count for a variant: those with other seeds, or else its first.
    fn counted(&self, variant: usize) -> impl Iterator<Item = CountedRun<'r>> {
        let has_seeds = self.round_count > 0;
        let rounds = if has_seeds { self.sampled } else { self.first };
        runs_of_variant(rounds, variant, self.first.len()).map(move |outcome| CountedRun {
            seed: has_seeds.then_some(outcome.seed),
            outcome,
        })
    }
}

/// Returns the run of one variant from each round of `variant_count` runs.
fn runs_of_variant(
    rounds: &[VariantOutcome],
    variant: usize,
    variant_count: usize,
) -> impl Iterator<Item = &VariantOutcome> + Clone {
    rounds.iter().skip(variant).step_by(variant_count)
}

/// Returns the first run of each variant, with the outcomes of all runs that count for it.
fn reported_variants(runs: &ExperimentRuns<'_>, rows: &[RowFacts<'_>]) -> Vec<VariantOutcome> {
    let mut variants = runs.first.to_vec();
    for (index, variant) in variants.iter_mut().enumerate() {
        // Listings are long, and an output may have a secret. They are only reported as rows, where
        // they differ.
        variant
            .facts
            .retain(|it| !matches!(it.topic, FactTopic::ListedTasks | FactTopic::Output));

        let seeds: Vec<_> = runs.counted(index).map(|run| run.seed).collect();
        variant.outcomes = harms::outcomes(&pooled(rows, &[index]), &seeds);
    }
    variants
}

/// Returns an answer for each group of variants that do not differ, and gives it to its `variants`.
/// Marks the `rows` that tell the groups apart, and those that the answers leave to the table.
fn answer_groups(
    runs: &ExperimentRuns<'_>,
    rows: &mut [RowFacts<'_>],
    variants: &mut [VariantOutcome],
) -> Vec<ShownAnswer> {
    let groups = VariantGroups::new(rows, runs.first);
    let writer = AnswerWriter {
        rows,
        groups: &groups,
        first_runs: runs.first,
    };

    let mut answers = Vec::new();
    let mut left_out = Vec::new();
    for group in &groups.groups {
        let counted: Vec<_> = group.iter().flat_map(|&it| runs.counted(it)).collect();
        let outcomes: Vec<_> = counted.iter().map(|run| run.outcome).collect();
        let answer = writer.answer(group, &outcomes);
        for &index in group {
            variants[index].answer = answer.message();
            variants[index].is_bad = answer.is_bad;
        }

        let only_in_table = answer.statements.iter().filter(|it| !it.is_in_answer);
        left_out.extend(only_in_table.flat_map(Statement::rows));
        answers.push(ShownAnswer::new(&answer, rows, &counted, runs.first));
    }

    for row in left_out {
        rows[row].row.is_left_out = true;
    }
    for &row in &groups.deciding {
        rows[row].is_shown = true;
    }
    answers
}

/// Returns the facts of each variant. `first_runs` has each variant's run with the scenario's seed.
/// `sampled` has a round of runs for each further seed, with one run of every variant.
pub(crate) fn variant_runs<'r>(
    first_runs: &'r [VariantOutcome],
    sampled: &'r [VariantOutcome],
) -> Vec<VariantRuns<'r>> {
    first_runs
        .iter()
        .enumerate()
        .map(|(index, variant)| VariantRuns {
            name: &variant.name,
            first_run: variant.facts.iter().collect(),
            sampled: runs_of_variant(sampled, index, first_runs.len())
                .map(|run| FactsOfSeed {
                    seed: run.seed,
                    facts: run.facts.iter().collect(),
                })
                .collect(),
        })
        .collect()
}

/// Returns the verdict of an experiment. The runs with other seeds in `sampled` do not decide
/// whether it passes, but their additional failures are noted in `cut_short`.
fn verdict(
    variants: &[VariantOutcome],
    sampled: &[VariantOutcome],
    rows: &[OutcomeRow],
) -> Verdict {
    let mut verdict = Verdict::empty();
    for (index, variant) in variants.iter().enumerate() {
        let named = |line: &String| format!("{}: {line}", variant.name);
        verdict.fail(variant.failed.iter().map(named));
        let unknown = variant
            .cut_short
            .iter()
            .filter(|it| !variant.failed.contains(it));
        verdict.cut_short.extend(unknown.map(named));

        let other_runs: Vec<_> = runs_of_variant(sampled, index, variants.len()).collect();
        let table_shows_odds = rows
            .iter()
            .any(|row| row.cells[index].same_runs < other_runs.len());
        let notes = notes_on_other_runs(variant, &other_runs, table_shows_odds);
        verdict.cut_short.extend(notes.iter().map(named));

        let runs = [variant].into_iter().chain(other_runs);
        for assumption in runs.flat_map(|run| &run.assumed) {
            assumption.clone().merge_into(&mut verdict.assumed);
        }
    }
    verdict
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
