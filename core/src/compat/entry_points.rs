//! The functions of earlier releases that take or return a [`Scenario`] where there is a
//! [`ParsedScenario`] now, or take some of the [`RunOptions`] as arguments of their own.

use std::sync::Arc;

use crate::base::diagnostic::Diagnostics;
use crate::base::time::SimTime;
use crate::run::availability::running::AvailabilityWatch;
use crate::run::console::Console;
use crate::run::report::outcome::Outcome;
use crate::run::report::what_if::{self, Cases};
use crate::run::scenario::{ParsedScenario, Question, Scenario, ScenarioText, Setting};
use crate::run::simulation::{Budget, Options, Prepared, RunOptions, Simulation};
use crate::shell::HostShells;
use crate::state::context::{Choices, Record};
use crate::tools::batch::{self, BatchInput};
use crate::tools::compare::{Comparing, Comparison, ScenarioToCompare};
use crate::tools::course::author::{self, Draft, DraftTexts};
use crate::tools::course::marks::{self, Mark};
use crate::tools::course::{self, Exercise, LessonView, Prediction, proof};
use crate::tools::explore::check::{Check, Search};
use crate::tools::explore::findings::Findings;
use crate::tools::explore::sequences::{GoOn, SequenceBatch, SequenceSearch, StorySearch};
use crate::tools::import;
use crate::tools::lab::Session;
use crate::tools::maintenance::{self, MaintenanceOptions, Rehearsal};
use crate::tools::plan::{Deployment, DeploymentPlan, PlanOptions};
use crate::tools::sizing::ResizableCluster;
use crate::tools::sweep::{Sweep, SweepBatch};

pub(super) fn to_parsed(scenario: &Scenario) -> ParsedScenario {
    scenario.clone().into()
}

fn with_budget(options: Options, budget: Budget) -> RunOptions {
    RunOptions {
        budget,
        ..options.into()
    }
}

fn convert_keeping_warnings<T: From<ParsedScenario>>(
    parsed: (ParsedScenario, Diagnostics),
) -> (T, Diagnostics) {
    let (scenario, warnings) = parsed;
    (scenario.into(), warnings)
}

impl Scenario {
    #[deprecated(note = "use `ParsedScenario::parse`")]
    pub fn parse(text: &str) -> Result<(Self, Diagnostics), Diagnostics> {
        ParsedScenario::parse(text).map(convert_keeping_warnings)
    }

    #[deprecated(note = "use `ParsedScenario::parse` with a `ScenarioText`")]
    pub fn parse_with(
        text: &str,
        settings: &[Setting],
    ) -> Result<(Self, Diagnostics), Diagnostics> {
        ParsedScenario::parse(ScenarioText::new(text, settings)).map(convert_keeping_warnings)
    }

    #[deprecated(note = "use `ParsedScenario::to_yaml`")]
    pub fn to_yaml(&self) -> String {
        to_parsed(self).to_yaml()
    }
}

impl Simulation {
    #[deprecated(note = "use `start`")]
    pub fn new(scenario: &Scenario, options: Options) -> Result<Self, Diagnostics> {
        Self::start(&to_parsed(scenario), &options.into())
    }

    #[deprecated(note = "use `start` with `RunOptions::budget`")]
    pub fn within(
        scenario: &Scenario,
        options: Options,
        budget: Budget,
    ) -> Result<Self, Diagnostics> {
        Self::start(&to_parsed(scenario), &with_budget(options, budget))
    }

    #[deprecated(note = "use `start` with `RunOptions::choices`")]
    pub fn following(
        scenario: &Scenario,
        options: Options,
        choices: Option<Arc<Choices>>,
    ) -> Result<Self, Diagnostics> {
        Self::with_report_delay(scenario, options, choices, None)
    }

    #[deprecated(note = "use `start` with `RunOptions::report_delay_ns`")]
    pub fn with_report_delay(
        scenario: &Scenario,
        options: Options,
        choices: Option<Arc<Choices>>,
        report_delay_ns: Option<u64>,
    ) -> Result<Self, Diagnostics> {
        let options = RunOptions {
            choices,
            report_delay_ns,
            ..options.into()
        };
        Self::start(&to_parsed(scenario), &options)
    }
}

impl Outcome {
    #[deprecated(note = "use `of_run`")]
    pub fn play(scenario: &Scenario, options: Options) -> Result<Self, Diagnostics> {
        Self::of_run(&to_parsed(scenario), &options.into())
    }

    #[deprecated(note = "use `Simulation::take_records` and `Outcome::of`")]
    pub fn play_and_see(
        scenario: &Scenario,
        options: Options,
        see: impl FnMut(&Record),
    ) -> Result<Self, Diagnostics> {
        let scenario = to_parsed(scenario);
        let prepared = Prepared::new(&scenario);
        let watch = AvailabilityWatch::default();
        let (outcome, _) = Self::watched(&scenario, &prepared, &options.into(), watch, see)?;
        Ok(outcome)
    }
}

#[deprecated(note = "use `what_if::try_changes`")]
pub fn cases(scenario: &Scenario, options: Options) -> Result<Cases, Diagnostics> {
    what_if::try_changes(&to_parsed(scenario), &options.into())
}

impl Console {
    #[deprecated(note = "use `start`")]
    pub fn new(scenario: Scenario) -> Result<Self, Diagnostics> {
        Self::start(scenario.into(), Budget::RUN)
    }

    #[deprecated(note = "use `start`")]
    pub fn within(scenario: Scenario, budget: Budget) -> Result<Self, Diagnostics> {
        Self::start(scenario.into(), budget)
    }

    #[deprecated(note = "use `saved`")]
    pub fn scenario(&self) -> Scenario {
        self.saved().into()
    }

    #[deprecated(note = "use `saved` and `ParsedScenario::to_yaml`")]
    pub fn to_yaml(&self) -> String {
        self.saved().to_yaml()
    }

    #[deprecated(note = "use `source`")]
    pub fn script(&self) -> &Scenario {
        self.shared_source().converted()
    }
}

impl Session {
    #[deprecated(note = "use `saved`")]
    pub fn scenario(&self) -> Scenario {
        self.saved().into()
    }
}

#[deprecated(note = "use `batch::load`")]
pub fn parse(
    text: &str,
    settings: &[Setting],
    bring: impl Fn(&mut Scenario),
) -> Result<(Scenario, Diagnostics), Diagnostics> {
    batch::load(text, settings, bring).map(convert_keeping_warnings)
}

impl BatchInput {
    #[deprecated(note = "use `parse`")]
    pub fn scenario(&self, further: &[Setting]) -> Result<Scenario, Diagnostics> {
        self.parse(further).map(Scenario::from)
    }
}

#[deprecated(note = "use `Check::prepare` and `Check::run`")]
pub fn check(
    scenario: &Scenario,
    options: Options,
    search: &Search,
) -> Result<Findings, Diagnostics> {
    Check::new(scenario, options, search).map(Check::run)
}

impl Check {
    #[deprecated(note = "use `prepare`")]
    pub fn new(
        scenario: &Scenario,
        options: Options,
        search: &Search,
    ) -> Result<Self, Diagnostics> {
        Self::prepare(&to_parsed(scenario), &options.into(), search)
    }
}

impl Findings {
    #[deprecated(note = "use `kept`")]
    pub fn scenario(&self, promise: usize, way: usize) -> Option<Scenario> {
        self.kept(promise, way).map(Scenario::from)
    }
}

impl SequenceBatch {
    #[deprecated(note = "use `prepare`")]
    pub fn new(
        input: &BatchInput,
        scenario: &Scenario,
        search: &SequenceSearch,
        go_on: GoOn<'_>,
    ) -> Result<Self, Diagnostics> {
        // A `Scenario` has no `operations`, so they are read from the input again.
        let scenario = ParsedScenario {
            operations: input.parse(&[])?.operations,
            ..to_parsed(scenario)
        };
        Self::prepare(input, &scenario, search, "", go_on)
    }
}

impl StorySearch {
    #[deprecated(note = "use `story`")]
    pub fn scenario(&self, index: usize) -> Option<&Scenario> {
        self.story(index).map(|it| &it.scenario)
    }
}

impl SweepBatch {
    #[deprecated(note = "use `prepare`")]
    pub fn new(input: BatchInput, sweep: Sweep) -> Self {
        Self::prepare(input, sweep, Budget::RUN)
    }

    #[deprecated(note = "use `prepare`")]
    #[must_use]
    pub fn within(mut self, budget: Budget) -> Self {
        self.budget = budget;
        self
    }
}

#[deprecated(note = "use `Comparing::start` and `Comparing::finish`")]
pub fn compare(a: &Scenario, b: &Scenario) -> Result<Comparison, Diagnostics> {
    Comparing::new(a, b).map(Comparing::finish)
}

impl<'s> Comparing<'s> {
    #[deprecated(note = "use `start`")]
    pub fn new(a: &'s Scenario, b: &'s Scenario) -> Result<Self, Diagnostics> {
        Self::within(a, b, Budget::RUN)
    }

    #[deprecated(note = "use `start`")]
    pub fn within(a: &'s Scenario, b: &'s Scenario, budget: Budget) -> Result<Self, Diagnostics> {
        let [a, b] = [a, b].map(|scenario| ScenarioToCompare {
            for_timeline: scenario,
            for_simulation: to_parsed(scenario),
        });
        Self::from_scenarios(a, b, &budget.into())
    }
}

#[deprecated(note = "use `Deployment::plan`")]
pub fn plan(simulation: &Simulation, scenario: &Scenario, question: &Deployment) -> DeploymentPlan {
    question.plan(simulation, scenario, &PlanOptions::default())
}

#[deprecated(note = "use `Deployment::plan`")]
pub fn plan_with(
    simulation: &Simulation,
    scenario: &Scenario,
    question: &Deployment,
    options: &PlanOptions,
) -> DeploymentPlan {
    question.plan(simulation, scenario, options)
}

#[deprecated(note = "use `Deployment::rehearsal`")]
pub fn rehearsal(
    cluster: &Scenario,
    question: &Deployment,
    rested_at: SimTime,
    directory: &str,
) -> Scenario {
    rehearsal_with(
        cluster,
        question,
        &PlanOptions::default(),
        rested_at,
        directory,
    )
}

#[deprecated(note = "use `Deployment::rehearsal`")]
pub fn rehearsal_with(
    cluster: &Scenario,
    question: &Deployment,
    options: &PlanOptions,
    rested_at: SimTime,
    directory: &str,
) -> Scenario {
    question
        .rehearsal(&to_parsed(cluster), options, rested_at, directory)
        .into()
}

impl Rehearsal {
    #[deprecated(note = "use `prepare`")]
    pub fn new(
        scenario: &Scenario,
        options: Options,
        question: &MaintenanceOptions,
    ) -> Result<Self, maintenance::Error> {
        Self::prepare(&to_parsed(scenario), &options.into(), question)
    }

    #[deprecated(note = "use `prepare`")]
    pub fn within(
        scenario: &Scenario,
        options: Options,
        question: &MaintenanceOptions,
        budget: Budget,
    ) -> Result<Self, maintenance::Error> {
        Self::prepare(
            &to_parsed(scenario),
            &with_budget(options, budget),
            question,
        )
    }
}

impl ResizableCluster {
    #[deprecated(note = "use `of`")]
    pub fn existing(scenario: Scenario) -> Self {
        Self::of(scenario.into(), &RunOptions::default())
    }

    #[deprecated(note = "use `of` and `assuming`")]
    pub fn new(scenario: Scenario, client: HostShells, zone: Option<String>) -> Self {
        Self::existing(scenario).assuming(client, zone)
    }

    #[deprecated(note = "use `of` with `RunOptions::budget`")]
    #[must_use]
    pub fn within(mut self, budget: Budget) -> Self {
        self.options.budget = budget;
        self
    }
}

impl From<Scenario> for Exercise {
    fn from(scenario: Scenario) -> Self {
        ParsedScenario::from(scenario).into()
    }
}

impl Exercise {
    #[deprecated(note = "use `ParsedScenario::parse` and `Exercise::from`")]
    pub fn parse(text: &str) -> Result<(Self, Diagnostics), Diagnostics> {
        ParsedScenario::parse(text).map(convert_keeping_warnings)
    }

    #[deprecated(note = "use `source`")]
    pub fn scenario(&self) -> &Scenario {
        self.scenario.converted()
    }

    #[deprecated(note = "use `source_mut`")]
    pub fn scenario_mut(&mut self) -> &mut Scenario {
        self.source_mut()
    }

    #[deprecated(note = "use `Console::start`")]
    pub fn into_console(self, budget: Budget) -> Result<Console, Diagnostics> {
        Console::start(self.source().clone(), budget)
    }
}

#[deprecated(note = "use `Exercise::begin`")]
pub fn begin(scenario: Scenario) -> Result<Console, course::Error> {
    begin_within(scenario, Budget::RUN)
}

#[deprecated(note = "use `Exercise::begin`")]
pub fn begin_within(scenario: Scenario, budget: Budget) -> Result<Console, course::Error> {
    Exercise::from(scenario).begin(budget)
}

#[deprecated(note = "use `Exercise::test`")]
pub fn prove(scenario: &Scenario, seed_count: u64) -> Result<Vec<String>, course::Error> {
    proof::prove(&to_parsed(scenario).into(), seed_count)
}

#[deprecated(note = "use `Exercise::prediction`")]
pub fn right_answers(scenario: &Scenario, ask: &Question) -> Result<Vec<usize>, Diagnostics> {
    proof::right_answers(&to_parsed(scenario), ask)
}

#[deprecated(note = "use `Exercise::prediction`")]
pub fn prediction(scenario: &Scenario, ask: &Question) -> Scenario {
    proof::prediction(&to_parsed(scenario), ask).into()
}

impl LessonView {
    #[deprecated(note = "use `Exercise::view`")]
    pub fn of(scenario: &Scenario, language: &str) -> Result<Self, course::Error> {
        Exercise::from(to_parsed(scenario)).view(language)
    }
}

impl Prediction {
    #[deprecated(note = "use `Exercise::prediction`")]
    pub fn of(scenario: &Scenario) -> Result<Option<Self>, course::Error> {
        Exercise::from(to_parsed(scenario)).prediction()
    }
}

#[deprecated(note = "use `author::lesson`")]
pub fn write(console: &Console, draft: &Draft) -> Scenario {
    write_with(console, draft, &DraftTexts::default())
}

#[deprecated(note = "use `author::lesson`")]
pub fn write_with(console: &Console, draft: &Draft, texts: &DraftTexts) -> Scenario {
    author::lesson(console, draft, texts).into()
}

#[deprecated(note = "use `mark_by_revision`")]
pub fn mark(name: &str, session: &str, lessons: &[Scenario], language: &str) -> Mark {
    mark_within(name, session, lessons, language, Budget::LESSON)
}

#[deprecated(note = "use `mark_by_revision`")]
pub fn mark_within(
    name: &str,
    session: &str,
    lessons: &[Scenario],
    language: &str,
    budget: Budget,
) -> Mark {
    let lessons: Vec<Exercise> = lessons.iter().cloned().map(Exercise::from).collect();
    marks::mark_by_revision(name, session, &lessons, language, budget)
}

#[deprecated(note = "use `import::may_hold_secrets`")]
pub fn holds_secrets(scenario: &Scenario) -> bool {
    import::may_hold_secrets(&to_parsed(scenario))
}
