//! Runs the variants of a scenario, and compares their outcomes side by side.
//!
//! ```
//! use swarmlab_core::experiment::Experiment;
//! use swarmlab_core::scenario::ParsedScenario;
//!
//! let (scenario, _) = ParsedScenario::parse(
//!     "
//!     cluster: {managers: 3}
//!     steps: [{at: 10s, crash: manager2}, {crash: manager3}]
//!     variants: [{name: three}, {name: five, set: [managers=5]}]
//!     ",
//! )?;
//! let result = Experiment::of(&scenario, &Default::default())?.seeds(10).run();
//! assert!(result.variants[0].answer.to_string().starts_with("The quorum is lost"));
//! assert!(result.variants[1].answer.to_string().starts_with("The quorum is kept"));
//! # Ok::<(), swarmlab_core::diagnostic::Diagnostics>(())
//! ```
//!
//! `columns` lists the variants, `labels` shortens their names, and `story` tells what they share.
//! `clients` adds requests to a scenario that has none, `dependencies` says where those would not
//! show an outage, and `editor` changes the file for the playground. `numbers` has the numbers of a
//! variant that can be dragged there. `loops` says when runs with a restart loop end. `premises`
//! finds the first event of each variant and what it leaves `untried`, and `favourite` says where
//! odds are uneven.

mod clients;
mod columns;
mod dependencies;
mod editor;
mod favourite;
mod labels;
mod loops;
mod numbers;
mod premises;
mod question;
mod story;
mod untried;

pub use editor::{ExperimentEdit, ExperimentView, VariantView};
#[doc(hidden)]
pub use numbers::VariantNumber;

#[doc(hidden)]
pub use crate::tools::variants::{BoardAnswer, BoardFact, BoardRun, ExperimentBoard};
pub use crate::tools::variants::{
    CellOutcome, ExperimentResult, FactTopic, OutcomeCell, OutcomeFact, OutcomeGap, OutcomeRow,
    RunOutcome, RunPeriod, VariantOutcome,
};

use self::columns::ExperimentColumn;
use self::premises::VariantPremises;
use crate::base::diagnostic::Diagnostics;
use crate::base::mask::ValueMask;
use crate::base::time::SimTime;
use crate::run::report::outcome::Outcome;
use crate::run::report::problems::Problem;
use crate::run::report::verdict::AssumptionKind;
use crate::run::report::what_if::{AMENDMENTS, Cases, WhatIfCase};
use crate::run::scenario::{ParsedScenario, VARIANT_COUNT_MAX};
use crate::run::simulation::{Budget, Prepared, RunOptions, Simulation};
use crate::tools::batch::{BatchInput, Invalid};
use crate::tools::sweep::Variation;

/// The default number of seeds per variant besides the scenario's own. It is lowered if the runs
/// would exceed `WORK_MAX`.
const SEED_COUNT: u64 = 100;
/// The work, in simulated events, that the runs with additional seeds may take in all by default.
const WORK_MAX: u64 = 2_000_000;
/// This many client requests count as one simulated event when the work of a run is estimated.
const REQUESTS_PER_EVENT: u64 = 8;
/// The work of setting up and evaluating one task in a run, expressed as a number of events.
const TASK_WORK: u64 = 10;

/// The runs of an experiment. Each variant runs first with the scenario's own seed, and then with
/// further seeds that show how likely each outcome is.
#[derive(Debug)]
pub struct Experiment {
    question: Option<String>,
    /// The description of the scenario, unless the question is not the scenario's own.
    description: Option<String>,
    columns: Vec<(ExperimentColumn, Prepared)>,
    labels: Vec<String>,
    /// The run of each variant with the scenario's own seed, which shows that the variant can run
    /// and what a run costs.
    first_runs: Vec<(Outcome, Simulation)>,
    premises: Vec<VariantPremises>,
    budget: Budget,
    /// The time until which endless restart loops are played.
    loops_until: SimTime,
    seed_count: usize,
    is_strict: bool,
    shared_changes: Vec<String>,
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
        let columns = columns::varied(input, variations, &input.run_options(budget), mask)?;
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

    fn new(
        question: Option<String>,
        mut columns: Vec<ExperimentColumn>,
        budget: Budget,
    ) -> Result<Self, Invalid> {
        clients::add(&mut columns, budget)?;
        let labels = labels::of(&columns);
        let asked = columns.first().filter(|it| it.scenario.title == question);
        let description = asked.and_then(|it| it.scenario.description.clone());
        let first = columns
            .first()
            .and_then(|it| it.scenario.existing.tasks.clone())
            .unwrap_or_default();

        let play = |column: &ExperimentColumn, prepared: &Prepared, loops_until| {
            let options = column.options_with_loops_until(loops_until, budget);
            Outcome::with_simulation(&column.scenario, prepared, &options)
                .map_err(|it| column.invalid(it))
        };
        let mut first_runs = Vec::new();
        let mut ready = Vec::new();
        for column in columns {
            let prepared = Prepared::new(&column.scenario);
            first_runs.push(play(&column, &prepared, SimTime::ZERO)?);
            ready.push((column, prepared));
        }

        let loops_until = loops::common_end(&first_runs);
        let mut work = 1;
        for ((column, prepared), run) in ready.iter_mut().zip(&mut first_runs) {
            if loops::was_stopped(run) {
                *run = play(column, prepared, loops_until)?;
            }
            // Another variant may have taken so long that this one has now had its hour too.
            if loops::was_stopped(run) {
                column.notes.push(loops::note(loops_until));
            }

            let (outcome, simulation) = &*run;
            column.note_gaps(&first, simulation.swarm());
            column.note_idle_changes(simulation);
            let requests: u64 = outcome.traffic.iter().map(|it| it.counts.sent).sum();
            let tasks = simulation.swarm().kernel.store.task_count() as u64;
            work += outcome.events + requests / REQUESTS_PER_EVENT + tasks * TASK_WORK;
        }

        Ok(Self {
            question,
            description,
            labels,
            premises: premises::find(&ready, &first_runs),
            columns: ready,
            first_runs,
            budget,
            loops_until,
            seed_count: usize::try_from((WORK_MAX / work).min(SEED_COUNT)).unwrap_or(0),
            is_strict: false,
            shared_changes: Vec::new(),
        })
    }

    /// Sets the number of further seeds per variant. The default is 100, or fewer if the runs are
    /// long.
    #[must_use]
    pub fn seeds(mut self, count: u16) -> Self {
        self.seed_count = count.min(Self::SEED_COUNT_MAX).into();
        self
    }

    /// Lets each variant fail on warnings and on any expectation, as `swarmlab run --strict` does.
    #[must_use]
    pub const fn strict(mut self, is_strict: bool) -> Self {
        self.is_strict = is_strict;
        self
    }

    /// Returns the name of each variant, and the standalone scenario that results from its changes.
    pub fn variants(&self) -> impl Iterator<Item = (&str, &ParsedScenario)> {
        self.columns
            .iter()
            .map(|(it, _)| (it.name.as_str(), &it.scenario))
    }

    /// Returns the scenario and the options that repeat a run of a variant, with `seed` or else the
    /// scenario's own seed. If an expectation fails with `seed` or with changes from outside the
    /// file, all expectations are removed and the end time is kept. `variant` is a name, or the
    /// short name that the report gives it. Returns `None` for an unknown one. A run that was
    /// stopped in an endless restart loop keeps its end too.
    pub fn replay(&self, variant: &str, seed: Option<u64>) -> Option<(ParsedScenario, RunOptions)> {
        let mut columns = self.columns.iter().zip(&self.labels);
        let ((column, prepared), _) =
            columns.find(|((it, _), label)| it.name == variant || *label == variant)?;
        let mut options = seed.map_or_else(
            || column.options_with_loops_until(self.loops_until, self.budget),
            |seed| self.options_with_seed(column, seed),
        );

        let mut scenario = column.scenario.clone();
        if let Ok(run) = Outcome::with_simulation(&scenario, prepared, &options) {
            let (outcome, _) = &run;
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
        RunOptions {
            seed: Some(seed),
            tie_rule: (!column.scenario.fixes_ties).then(|| column.scenario.tie_rule_for_odds()),
            ..column.options_with_loops_until(self.loops_until, self.budget)
        }
    }

    /// Returns the requests and updates of each variant of [`Self::of_usual_changes`], with the
    /// scenario's own seed. Clients that the experiment has added are left out.
    pub fn usual_cases(&self) -> Cases {
        let runs = AMENDMENTS.iter().zip(&self.columns).zip(&self.first_runs);
        let cases = runs.map(|(((change, _), (column, _)), (outcome, _))| WhatIfCase {
            change,
            traffic: if column.added_clients.is_empty() {
                outcome.traffic.clone()
            } else {
                Vec::new()
            },
            updates: outcome.updates.clone(),
        });
        Cases(cases.collect())
    }

    /// Returns the total number of runs: one for each variant and seed.
    pub const fn run_count(&self) -> usize {
        self.columns.len() * (1 + self.seed_count)
    }

    /// Performs the run with the given number. The runs do not depend on each other.
    pub fn play(&self, number: usize) -> VariantOutcome {
        let (round, index) = (number / self.columns.len(), number % self.columns.len());
        let (column, prepared) = &self.columns[index];
        let scenario = &column.scenario;
        let drawn = round.checked_sub(1).map(|offset| {
            let options = self.options_with_seed(column, scenario.seed.wrapping_add(offset as u64));
            Outcome::with_simulation(scenario, prepared, &options)
                .expect("it has started with another seed")
        });
        let (outcome, simulation) = drawn.as_ref().unwrap_or(&self.first_runs[index]);
        let mut verdict = outcome.verdict_for(self.is_strict);
        if column.is_trial && !self.is_strict {
            // Let only invalid commands fail this variant. Its changes come from outside the file,
            // so the file's expectations, including `fails: true`, were not written for it.
            verdict = verdict.without_failures();
            let is_mistake = |it: &&Problem| {
                it.is_mistake() && matches!(it, Problem::Line(line) if line.failure.is_some())
            };
            verdict.add_problems(outcome.problems.iter().filter(is_mistake));
        }
        // Report a stack that is rejected in every variant, because the variants would otherwise
        // just look equal.
        if self
            .columns
            .iter()
            .zip(&self.first_runs)
            .all(|((it, _), (outcome, _))| it.refused_stack(outcome).is_some())
            && !self.is_strict
        {
            verdict.add_problems(column.refused_stack(outcome).filter(|it| !it.is_mistake()));
        }
        verdict.assume(
            AssumptionKind::Clients,
            column.added_clients.iter().cloned(),
        );
        if !column.traffic_edits.is_empty() {
            verdict.assume(
                AssumptionKind::Capacity,
                clients::unlimited_images(simulation.swarm()),
            );
        }
        verdict.assumed.extend(dependencies::assumption(
            simulation.swarm(),
            &outcome.verdict.uptime,
        ));
        verdict.cut_short.extend(column.unknown.iter().cloned());

        let premises = &self.premises[index];
        verdict.assume(
            AssumptionKind::UnknownTag,
            premises.unknown_tags.iter().cloned(),
        );
        let mut untried = premises.untried.clone();
        untried.extend(untried::idle_steps(simulation));

        let mut variant = VariantOutcome {
            untried,
            changes: column.changes.clone(),
            machines: column.machines_beside(&self.columns[0].0),
            label: self.labels[index].clone(),
            is_baseline: [columns::UNCHANGED, columns::WITHOUT_LINE]
                .contains(&column.name.as_str()),
            ..VariantOutcome::of(&column.name, (scenario, simulation), outcome, &verdict)
        }
        .with_end_state(scenario, simulation, &premises.event_times);
        if round == 0 {
            variant.explain_placements(simulation, &|| {
                self.recorded_run(index, outcome.ended_at_ns)
            });
        }
        variant
    }

    /// Repeats the first run of a variant up to a moment, and keeps the records that explain it.
    fn recorded_run(&self, index: usize, until: SimTime) -> Option<Simulation> {
        let (column, prepared) = &self.columns[index];
        let options = column.options(self.budget);
        let mut run = Simulation::prepared(&column.scenario, prepared, &options).ok()?;
        run.run_until(until);
        Some(run)
    }

    /// Combines the outcomes of runs into a result. `played` has the runs in order from number 0,
    /// and may lack the last ones.
    pub fn result(&self, played: &[VariantOutcome]) -> ExperimentResult {
        let mut result = ExperimentResult::of(self.question.clone(), played, self.columns.len());
        result.shared_changes.clone_from(&self.shared_changes);
        result.description.clone_from(&self.description);
        let columns = || self.columns.iter().map(|(it, _)| it);
        result.story = story::of(
            &columns()
                .map(|it| &it.scenario)
                .zip(&self.first_runs)
                .collect::<Vec<_>>(),
            &self.shared_changes,
        );
        for column in columns() {
            let of_specs = column.spec_notes.iter().map(|note| {
                if columns().all(|it| it.spec_notes.contains(note)) {
                    note.clone()
                } else {
                    format!("{}: {note}", column.name)
                }
            });
            for note in column.notes.iter().cloned().chain(of_specs) {
                if !result.notes.contains(&note) {
                    result.notes.push(note);
                }
            }
        }
        result.notes.extend(self.note_on_favourite(played));
        result
    }

    /// Performs all runs one after the other, and returns the result.
    pub fn run(&self) -> ExperimentResult {
        let played: Vec<_> = (0..self.run_count()).map(|it| self.play(it)).collect();
        self.result(&played)
    }
}
