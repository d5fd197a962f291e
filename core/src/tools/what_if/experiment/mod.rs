//! Runs the variants of a scenario, and compares their outcomes side by side.
//!
//! `columns` lists the variants, `labels` names them, and `story` tells what they
//! share. `shown_runs` plays the runs that a report shows, and `playback` those of the playground.
//! `clients` adds requests to a scenario that has none, from the `first_answers` of its ports on.
//! `coverage` has the times at which they are sent,
//! and `editor` changes the file for the playground. `numbers` has the numbers of a
//! variant that can be dragged there. `loops` says when runs with a restart loop end. `premises`
//! finds the first event of each variant and what it leaves `untried`. `reliance` has the
//! assumptions behind an answer, `tags` the images that cannot be pulled, and `favourite` says
//! where odds are uneven.

mod clients;
mod columns;
mod coverage;
mod editor;
mod favourite;
mod first_answers;
mod labels;
mod loops;
mod numbers;
mod playback;
mod premises;
mod question;
mod reliance;
mod shown_runs;
mod story;
mod tags;
mod untried;

pub use editor::{ExperimentEdit, ExperimentView};
pub use numbers::VariantNumber;
pub use playback::ExperimentPlayback;

pub use crate::run::report::rules::{StatedRule, SwarmRule};
pub use crate::run::report::timetable::{Timetable, TimetableCell, TimetableRow, TimetableRowKind};
pub use crate::run::scenario::{ExperimentTexts, MeasuredTopic};
pub use crate::run::view::playback::{CommentText, PlaybackStop};
pub use crate::tools::what_if::variants::{
    CellOutcome, ExperimentBoard, ExperimentResult, FactTopic, OutcomeCell, OutcomeFact,
    OutcomeGap, OutcomeRow, RunOutcome, ShownRun, VariantOutcome,
};

use self::columns::ExperimentColumn;
use self::premises::VariantPremises;
use self::story::PlayedVariant;
use crate::base::diagnostic::Diagnostics;
use crate::base::mask::ValueMask;
use crate::base::time::SimTime;
use crate::run::moments::RunMoments;
use crate::run::report::outcome::Outcome;
use crate::run::report::problems::{Problem, looping_slots};
use crate::run::report::rules::bugs::deciding_bugs;
use crate::run::report::verdict::{AssumptionKind, Verdict};
use crate::run::report::what_if::{AMENDMENTS, Cases, WhatIfCase};
use crate::run::scenario::{ExistingTask, ParsedScenario, VARIANT_COUNT_MAX};
use crate::run::simulation::{Budget, Prepared, RunOptions, Simulation};
use crate::swarm::Swarm;
use crate::tools::batch::{BatchInput, Invalid};
use crate::tools::what_if::sweep::Variation;

/// The default number of seeds per variant besides the scenario's own. It is lowered if the runs
/// would exceed `WORK_MAX`.
const SEED_COUNT: u64 = 100;
/// The work, in simulated events, that the runs with additional seeds may take in all by default.
const WORK_MAX: u64 = 2_000_000;
/// This many client requests count as one simulated event when the work of a run is estimated.
const REQUESTS_PER_EVENT: u64 = 8;
/// The work of setting up and evaluating one task in a run, expressed as a number of events.
const TASK_WORK: u64 = 10;

/// A variant with what all of its runs start from.
#[derive(Debug)]
struct PreparedColumn {
    column: ExperimentColumn,
    prepared: Prepared,
}

impl PreparedColumn {
    fn new(column: ExperimentColumn) -> Self {
        let prepared = Prepared::new(&column.scenario);
        Self { column, prepared }
    }

    fn run(&self, options: &RunOptions) -> Result<ExperimentRun, Diagnostics> {
        let (mut outcome, simulation) =
            Outcome::with_simulation(&self.column.scenario, &self.prepared, options)?;

        let entrances = &self.column.coverage;
        if entrances.iter().any(|it| it.periods.len() > 1) {
            outcome.traffic = coverage::traffic_by_entrance(entrances, simulation.swarm());
        }
        Ok(ExperimentRun {
            outcome,
            simulation,
        })
    }

    /// Adds the notes on what the variant's run with the scenario's own seed has shown.
    fn add_notes(
        &mut self,
        run: &ExperimentRun,
        loops_until: SimTime,
        imported_tasks: &[ExistingTask],
    ) {
        let column = &mut self.column;
        // Another variant may have taken so long that this one has now reached its usual end.
        if loops::was_stopped(run) {
            column.notes.push(loops::note(loops_until));
        }
        column.note_lost_data(imported_tasks, run.simulation.swarm());
        column.note_unused_start_delay(run.simulation.swarm());
        column.note_idle_changes(&run.simulation);
    }

    /// Runs the variant with the scenario's own seed.
    fn first_run(&self, loops_until: SimTime, budget: Budget) -> Result<ExperimentRun, Invalid> {
        let options = self.column.options_with_loops_until(loops_until, budget);
        self.run(&options).map_err(|it| self.column.invalid(it))
    }
}

/// A finished run of a variant.
#[derive(Debug)]
struct ExperimentRun {
    outcome: Outcome,
    simulation: Simulation,
}

impl ExperimentRun {
    /// Estimates what the run has cost, as a number of events.
    fn work(&self) -> u64 {
        let requests: u64 = self.outcome.traffic.iter().map(|it| it.counts.sent).sum();
        let tasks = self.simulation.swarm().kernel.store.task_count() as u64;
        self.outcome.events + requests / REQUESTS_PER_EVENT + tasks * TASK_WORK
    }
}

/// Returns how many further seeds fit into `WORK_MAX`, given one run of each variant.
fn default_seed_count(first_runs: &[ExperimentRun]) -> usize {
    let work_per_seed = 1 + first_runs.iter().map(ExperimentRun::work).sum::<u64>();
    usize::try_from((WORK_MAX / work_per_seed).min(SEED_COUNT)).unwrap_or(0)
}

/// The runs of an experiment. Each variant runs first with the scenario's own seed, and then with
/// further seeds that show how likely each outcome is.
#[derive(Debug)]
pub struct Experiment {
    question: Option<String>,
    variants: Vec<PreparedColumn>,
    /// The run of each variant with the scenario's own seed, which shows that the variant can run
    /// and what a run costs.
    first_runs: Vec<ExperimentRun>,
    premises: Vec<VariantPremises>,
    budget: Budget,
    /// The time until which endless restart loops are played.
    loops_until: SimTime,
    seed_count: usize,
    is_strict: bool,
    shared_changes: Vec<String>,
    /// The topics that the answers state. If there are none, the outcomes decide.
    measure: Vec<MeasuredTopic>,
}

impl Experiment {
    /// The maximum number of variants.
    pub const VARIANT_COUNT_MAX: usize = VARIANT_COUNT_MAX;
    /// The maximum number of further seeds per variant.
    pub const SEED_COUNT_MAX: u16 = 1_000;

    /// Creates an experiment from the variants of a scenario. A scenario without variants counts as
    /// a single variant.
    pub fn of(scenario: &ParsedScenario, options: &RunOptions) -> Result<Self, Diagnostics> {
        let columns = columns::of_file(&scenario.with_options(options))?;
        Self::new(scenario.title.clone(), columns, options.budget).map_err(|it| it.diagnostics)
    }

    /// Creates an experiment that runs each variant with each combination of values, as
    /// `swarmlab run --vary` does. A variation with a single value is tried with and without that
    /// value.
    pub fn varying(
        input: &BatchInput,
        variations: &[Variation],
        budget: Budget,
    ) -> Result<Self, Invalid> {
        Self::varying_masked(input, variations, budget, &ValueMask::default())
    }

    /// Like [`Self::varying`], with a [mask](ParsedScenario::set_mask) for all variants.
    pub fn varying_masked(
        input: &BatchInput,
        variations: &[Variation],
        budget: Budget,
        mask: &ValueMask,
    ) -> Result<Self, Invalid> {
        let columns = columns::of_variations(input, variations, &input.run_options(budget), mask)?;
        let title = columns.first().and_then(|it| it.scenario.title.clone());
        let question = columns
            .first()
            .and_then(|it| question::ask(input, variations, &it.scenario, mask));

        Ok(Self {
            shared_changes: columns::shared_changes(input, &columns)
                .map(|it| mask.text(&it.to_string()).into_owned())
                .collect(),
            ..Self::new(question.or(title), columns, budget)?
        })
    }

    /// Creates an experiment that tries the usual remedies for failed requests, as
    /// `swarmlab run --what-if` does.
    pub fn of_usual_changes(
        scenario: &ParsedScenario,
        options: &RunOptions,
    ) -> Result<Self, Diagnostics> {
        let question = Some("What if all services had other settings?".to_owned());
        let columns = columns::amended(&scenario.with_options(options));
        Self::new(question, columns, options.budget).map_err(|it| it.diagnostics)
    }

    /// Gives the variants clients if they have none, and runs each once. The cost of these runs
    /// decides how many more seeds are tried by default.
    fn new(
        question: Option<String>,
        mut columns: Vec<ExperimentColumn>,
        budget: Budget,
    ) -> Result<Self, Invalid> {
        clients::add(&mut columns, budget)?;
        let first_scenario = columns.first().map(|column| &column.scenario);
        let measure = first_scenario
            .map(|scenario| scenario.measure.clone())
            .unwrap_or_default();
        let imported_tasks = first_scenario
            .and_then(|scenario| scenario.existing.tasks.clone())
            .unwrap_or_default();

        // Run each variant, and stop endless restart loops as early as possible.
        let mut first_runs = Vec::new();
        let mut variants = Vec::new();
        for column in columns {
            let variant = PreparedColumn::new(column);
            first_runs.push(variant.first_run(SimTime::ZERO, budget)?);
            variants.push(variant);
        }

        // Repeat the stopped runs with a common end, so that they can be compared.
        let loops_until = loops::common_end(&first_runs);
        for (variant, run) in variants.iter_mut().zip(&mut first_runs) {
            if loops::was_stopped(run) {
                *run = variant.first_run(loops_until, budget)?;
            }
            variant.add_notes(run, loops_until, &imported_tasks);
        }

        let seed_count = default_seed_count(&first_runs);
        let experiment = Self {
            question,
            premises: premises::find(&variants, &first_runs),
            variants,
            first_runs,
            budget,
            loops_until,
            seed_count,
            is_strict: false,
            shared_changes: Vec::new(),
            measure: Vec::new(),
        };
        Ok(experiment.measuring(&measure))
    }

    /// Sets the number of further seeds per variant. The default is 100, or fewer if the runs are
    /// long.
    #[must_use]
    pub fn seeds(mut self, count: u16) -> Self {
        self.seed_count = count.min(Self::SEED_COUNT_MAX).into();
        self
    }

    /// Lets the answers state these topics in place of the scenario's `measure`, as
    /// `swarmlab run --measure` does.
    #[must_use]
    pub fn measuring(mut self, topics: &[MeasuredTopic]) -> Self {
        self.measure = topics.to_vec();

        // The only client has no facts besides those on all requests.
        let is_only_client = |name: &mut String| {
            let mut clients = self
                .variants
                .iter()
                .flat_map(|it| &it.column.scenario.traffic);
            clients.all(|client| client.name == *name)
        };
        for measured in &mut self.measure {
            if measured.topic == FactTopic::Requests {
                measured.subject.take_if(is_only_client);
            }
            if measured.topic.is_of_service()
                && let Some(name) = &mut measured.subject
                && let Some(full) = self
                    .variants
                    .iter()
                    .find_map(|it| it.column.scenario.full_service_name(name))
            {
                *name = full;
            }
        }
        self
    }

    /// Returns the measured topics that name a service or a client which no variant has.
    pub fn unknown_subjects(&self) -> impl Iterator<Item = &MeasuredTopic> {
        self.measure.iter().filter(|measured| {
            let Some(name) = &measured.subject else {
                return false;
            };
            let has_subject = |run: &ExperimentRun| match measured.topic {
                FactTopic::Requests | FactTopic::Latency => {
                    run.outcome.traffic.iter().any(|it| it.client == *name)
                }
                topic if topic.is_of_service() => {
                    let store = &run.simulation.swarm().kernel.store;
                    let mut uptimes = run.outcome.verdict.uptime.iter();
                    store.has_service_named(name) || uptimes.any(|it| it.service == *name)
                }
                _ => true,
            };
            !self.first_runs.iter().any(has_subject)
        })
    }

    /// Returns the name of the only variant that is not there for comparison, if there is just one.
    pub fn sole_variant(&self) -> Option<&str> {
        let columns = self.columns().zip(&self.premises);
        let mut asked = columns.filter(|(_, it)| !it.is_baseline || self.variants.len() == 1);
        match (asked.next(), asked.next()) {
            (Some((column, _)), None) => Some(&column.name),
            _ => None,
        }
    }

    /// Lets each variant fail on warnings and on any expectation, as `swarmlab run --strict` does.
    #[must_use]
    pub const fn strict(mut self, is_strict: bool) -> Self {
        self.is_strict = is_strict;
        self
    }

    /// Returns the name of each variant, and the standalone scenario that results from its changes.
    pub fn variants(&self) -> impl Iterator<Item = (&str, &ParsedScenario)> {
        self.columns()
            .map(|column| (column.name.as_str(), &column.scenario))
    }

    fn columns(&self) -> impl Iterator<Item = &ExperimentColumn> {
        self.variants.iter().map(|variant| &variant.column)
    }

    /// Returns the scenario and the options that repeat a run of a variant, with `seed` or else the
    /// scenario's own seed. If an expectation fails with `seed` or with changes from outside the
    /// file, all expectations are removed and the end time is kept. A run that was stopped in an
    /// endless restart loop keeps its end too. Returns `None` if no variant has that name.
    pub fn replay(&self, variant: &str, seed: Option<u64>) -> Option<(ParsedScenario, RunOptions)> {
        let index = self.columns().position(|column| column.name == variant)?;
        let column = &self.variants[index].column;
        let mut options = match seed {
            Some(seed) => self.options_with_seed(column, seed),
            None => column.options_with_loops_until(self.loops_until, self.budget),
        };

        let mut scenario = column.scenario.clone();
        if seed.is_some() {
            scenario.drop_commentary();
        }
        if let Ok(run) = self.variants[index].run(&options) {
            let outcome = &run.outcome;
            let drops_expectations =
                (seed.is_some() || column.is_trial) && outcome.failed().next().is_some();
            if drops_expectations {
                scenario.expectations.clear();
            }
            if drops_expectations || loops::was_stopped(&run) {
                scenario.until = Some(outcome.ended_at_ns);
            }
        }

        options.loops_until = None;
        Some((scenario, options))
    }

    /// Returns [`Self::replay`] as one scenario file.
    pub fn replay_file(&self, variant: &str, seed: Option<u64>) -> Option<String> {
        let (scenario, options) = self.replay(variant, seed)?;
        Some(scenario.with_options(&options).to_yaml())
    }

    fn options_with_seed(&self, column: &ExperimentColumn, seed: u64) -> RunOptions {
        let mut options = column.options_with_loops_until(self.loops_until, self.budget);
        options.seed = Some(seed);
        if !column.scenario.fixes_ties {
            options.ties.get_or_insert(column.scenario.ties.for_odds());
        }
        options
    }

    /// Returns the requests and updates of each variant of [`Self::of_usual_changes`], with the
    /// scenario's own seed. Clients that the experiment has added are left out.
    pub fn usual_cases(&self) -> Cases {
        let runs = self.columns().zip(&self.first_runs);
        let cases = AMENDMENTS
            .iter()
            .zip(runs)
            .map(|((change, _), (column, run))| WhatIfCase {
                change,
                traffic: if column.coverage.is_empty() {
                    run.outcome.traffic.clone()
                } else {
                    Vec::new()
                },
                updates: run.outcome.updates.clone(),
            });
        Cases(cases.collect())
    }

    /// Returns the total number of runs: one for each variant and seed.
    pub const fn run_count(&self) -> usize {
        self.variants.len() * (1 + self.seed_count)
    }

    /// Performs the run with the given number. The runs do not depend on each other.
    pub fn play(&self, number: usize) -> VariantOutcome {
        let round = number / self.variants.len();
        let index = number % self.variants.len();

        // Round 0 has the scenario's own seed, and was run when the experiment was created.
        if round == 0 {
            let run = &self.first_runs[index];
            let mut outcome = self.variant_outcome(index, run);
            outcome.explain_placements(&run.simulation, &|| {
                self.recorded_run(index, None, run.outcome.ended_at_ns)
            });
            return outcome;
        }

        let own_seed = self.variants[index].column.scenario.seed;
        let run = self.run_with_seed(index, own_seed.wrapping_add(round as u64 - 1));
        self.variant_outcome(index, &run)
    }

    fn run_with_seed(&self, index: usize, seed: u64) -> ExperimentRun {
        let variant = &self.variants[index];
        let options = self.options_with_seed(&variant.column, seed);
        variant
            .run(&options)
            .expect("it has started with another seed")
    }

    /// Reduces a run of the variant at `index` to what the result needs.
    fn variant_outcome(&self, index: usize, run: &ExperimentRun) -> VariantOutcome {
        let ExperimentRun {
            outcome,
            simulation,
        } = run;
        let column = &self.variants[index].column;
        let scenario = &column.scenario;
        let premises = &self.premises[index];

        let mut verdict = self.verdict(column, outcome);
        self.add_assumptions(&mut verdict, index, simulation.swarm());

        let moments = RunMoments::new(simulation);
        let fates = moments.fates(&premises.event_times, &looping_slots(simulation));
        reliance::note_harms(&mut verdict, &moments);
        if let Some(fates) = &fates
            && column.tested_entrances().next().is_some()
        {
            reliance::note_moved_ports(&mut verdict, simulation.swarm(), fates);
        }

        let idle_change = premises.idle_change.iter().cloned();
        let mut variant = VariantOutcome {
            untried: idle_change.chain(untried::idle_steps(simulation)).collect(),
            unused_settings: premises.unused_settings(column, run),
            refusals: untried::refusals(simulation).collect(),
            changes: column.changes.clone(),
            machines: column.machines_beside(&self.variants[0].column),
            is_baseline: premises.is_baseline,
            has_added_steps: premises.has_added_steps,
            ..VariantOutcome::of(&column.name, scenario, simulation, outcome, &verdict)
        };
        let doubts = untried::emptied_registries(simulation.swarm(), &variant.facts);
        variant.untried.extend(doubts);
        let uptimes = &outcome.verdict.uptime;
        let silences = coverage::silent_entrances(&column.coverage, uptimes);
        variant.untried.extend(silences);
        coverage::note_missed_outages(&column.coverage, uptimes, &mut variant);
        variant.first_event_at = premises.event_times.first().copied();
        let since = variant.first_event_at.unwrap_or_default();
        variant.bugs = deciding_bugs(simulation.swarm(), &outcome.traffic, since);
        variant.with_end_state(scenario, outcome, &moments, fates)
    }

    /// Decides whether a run of a variant passes.
    fn verdict(&self, column: &ExperimentColumn, outcome: &Outcome) -> Verdict {
        let mut verdict = outcome.verdict_for(self.is_strict);
        if self.is_strict {
            return verdict;
        }

        if column.is_trial {
            // Let only invalid commands fail this variant. Its changes come from outside the file,
            // so the file's expectations, including `fails: true`, were not written for it.
            verdict = verdict.without_failures();
            let is_invalid_command = |problem: &&Problem| {
                problem.is_mistake()
                    && matches!(problem, Problem::Line(line) if line.failure.is_some())
            };
            verdict.add_problems(outcome.problems.iter().filter(is_invalid_command));
        }

        // Report a stack that is rejected in every variant, because the variants would otherwise
        // just look equal.
        let is_stack_always_refused = self
            .columns()
            .zip(&self.first_runs)
            .all(|(other, run)| other.refused_stack(&run.outcome).is_some());
        if is_stack_always_refused {
            verdict.add_problems(column.refused_stack(outcome).filter(|it| !it.is_mistake()));
        }
        verdict
    }

    /// Adds what a run of the variant at `index` assumes, and what it leaves open.
    fn add_assumptions(&self, verdict: &mut Verdict, index: usize, swarm: &Swarm) {
        let column = &self.variants[index].column;
        verdict.assume(AssumptionKind::Clients, column.tested_entrances().cloned());
        if !column.traffic_edits.is_empty() {
            verdict.assume(AssumptionKind::Capacity, clients::unlimited_images(swarm));
        }
        verdict.cut_short.extend(column.unknown.iter().cloned());
        if !swarm.kernel.tracks_memory {
            verdict.note_unstated_memory(&swarm.kernel);
        }

        let premises = &self.premises[index];
        verdict.assume(
            AssumptionKind::UnknownTag,
            premises.unknown_tags.iter().cloned(),
        );
    }

    /// Repeats a run of a variant up to a moment, and keeps the records that explain it. Without a
    /// `seed`, that is its first run.
    fn recorded_run(&self, index: usize, seed: Option<u64>, until: SimTime) -> Option<Simulation> {
        let PreparedColumn { column, prepared } = &self.variants[index];
        let options = match seed {
            Some(seed) => self.options_with_seed(column, seed),
            None => column.options(self.budget),
        };
        let mut run = Simulation::prepared(&column.scenario, prepared, &options).ok()?;
        run.run_until(until);
        Some(run)
    }

    /// Combines the outcomes of runs into a result. `played` has the runs in order from number 0,
    /// and may lack the last ones.
    pub fn result(&self, played: &[VariantOutcome]) -> ExperimentResult {
        let mut result = ExperimentResult::of(
            self.question.clone(),
            played,
            self.variants.len(),
            self.answer_request(),
        );
        result.shared_changes.clone_from(&self.shared_changes);
        if let Some(first) = self.columns().next() {
            result.stated_question = first.scenario.question().map(str::to_owned);
            result.conclusion = first.scenario.conclusion().map(str::to_owned);
        }
        self.add_shown_runs(&mut result);

        let variants: Vec<_> = self
            .columns()
            .zip(&self.first_runs)
            .map(|(column, run)| PlayedVariant {
                scenario: &column.scenario,
                run,
            })
            .collect();
        // A file's own question says what a reader has to know.
        if result.stated_question.is_none() {
            result.story = story::sentences(&variants, &self.shared_changes);
        }

        self.add_notes(&mut result, played);
        result
    }

    /// Adds the notes of the variants that are printed.
    fn add_notes(&self, result: &mut ExperimentResult, played: &[VariantOutcome]) {
        let mut minor_notes = Vec::new();
        let printed = self
            .columns()
            .zip(&result.variants)
            .filter(|(_, it)| it.shown_run.is_some());
        for (column, variant) in printed {
            // A change that is idle in only one variant is usually the default among its values.
            let (shared, own): (Vec<_>, Vec<_>) = column
                .idle_notes
                .iter()
                .partition(|note| self.columns().all(|it| it.idle_notes.contains(note)));
            minor_notes.extend(own.iter().map(|note| format!("{}: {note}", variant.label)));

            for note in column.notes.iter().chain(shared) {
                if !result.notes.contains(note) {
                    result.notes.push(note.clone());
                }
            }
        }

        result.main_note_count = result.notes.len();
        result.notes.extend(minor_notes);
        result.notes.extend(self.note_on_favourite(played));
    }

    /// Performs all runs one after the other, and returns the result.
    pub fn run(&self) -> ExperimentResult {
        let played: Vec<_> = (0..self.run_count()).map(|it| self.play(it)).collect();
        self.result(&played)
    }
}
