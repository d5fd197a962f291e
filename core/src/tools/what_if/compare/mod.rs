//! Two runs side by side: where they diverge, why, and how the results differ.
//!
//! Events are aligned by subject (`alignment`): tasks by service and slot, nodes by hostname.
//! Object numbers would not do, because one additional object shifts them. An object that only one
//! run has is one difference, and not another one with each of its tasks.
//!
//! The runs take turns, so neither has to be stored. The events of the timeline are compared. Left
//! out: the output of commands, which contains IDs, and single requests, whose sums are compared.

mod alignment;
mod changes;
mod reason;
mod results;
mod text;
mod view;

use serde::Serialize;

pub(crate) use changes::ScenarioChange;
pub(crate) use reason::PlacementDifference;
pub(crate) use results::Difference;
pub use text::render;
pub use view::ComparisonView;

use crate::base::diagnostic::Diagnostics;
use crate::base::kernel::Fingerprint;
use crate::base::time::SimTime;
use crate::run::availability::running;
use crate::run::moments::RunMoments;
use crate::run::report::outcome::Outcome;
use crate::run::report::problems::Problem;
use crate::run::report::problems::looping_slots;
use crate::run::report::timeline::{TimelineBuilder, TimelineEntry};
use crate::run::report::traffic;
use crate::run::report::verdict::Verdict;
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::{End, RunOptions, Simulation};
use crate::tools::what_if::variants::{
    AnswerRequest, ExperimentResult, OutcomeRow, VariantOutcome, variant_runs,
};
use alignment::Alignment;

/// The version of the JSON format of a comparison.
pub(crate) const SCHEMA_VERSION: u32 = 1;
/// The number of events that one run simulates before it is the other's turn.
const EVENTS_PER_TURN: u64 = 1024;

/// A value for each of the two runs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Both<T> {
    /// The value of the first run.
    pub a: T,
    /// The value of the second run.
    pub b: T,
}

impl<T> Both<T> {
    /// Applies a function to both values.
    pub fn map<U>(self, mut into: impl FnMut(T) -> U) -> Both<U> {
        Both {
            a: into(self.a),
            b: into(self.b),
        }
    }

    /// References to both values.
    pub const fn as_ref(&self) -> Both<&T> {
        Both {
            a: &self.a,
            b: &self.b,
        }
    }

    /// Pairs the values of each run.
    pub fn zip<U>(self, other: Both<U>) -> Both<(T, U)> {
        Both {
            a: (self.a, other.a),
            b: (self.b, other.b),
        }
    }
}

/// The differences between two runs.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Comparison {
    /// The version of this format.
    pub schema_version: u32,
    /// The fingerprint of each run. If they are equal, so are all events.
    pub fingerprints: Both<Fingerprint>,
    /// The end of each run.
    pub ended_at_ns: Both<SimTime>,
    /// The problems of each run.
    pub problems: Both<Vec<Problem>>,
    /// The verdict on each run.
    pub verdicts: Both<Verdict>,
    /// The differences between the scenarios.
    pub changes: Vec<ScenarioChange>,
    /// Commands and faults before the first other difference that only one run has, or that come at
    /// another moment.
    pub done: Parting,
    /// The first event that comes earlier in one run, if nothing else differs by then.
    pub shifted: Option<Parting>,
    /// The first event that differs, about something that both runs have.
    pub parting: Option<Parting>,
    /// The first task that the scheduler places differently, and why.
    pub placement: Option<PlacementDifference>,
    /// Both outcomes, as the variants `A` and `B` of an experiment.
    pub outcomes: ExperimentResult,
    /// The differences between the results.
    pub results: Vec<Difference>,
    /// Services and clients without any difference.
    pub same: Vec<String>,
}

/// Events of each run, as lines of the timeline.
pub(crate) type Parting = Both<Vec<TimelineEntry>>;

impl Comparison {
    /// Whether no difference was found in the events, placements or results of the two runs.
    pub fn is_same(&self) -> bool {
        let has_same_actions = self.done.a.is_empty() && self.done.b.is_empty();
        let has_same_events = self.shifted.is_none() && self.parting.is_none();
        has_same_actions && has_same_events && self.placement.is_none() && self.results.is_empty()
    }
}

/// A comparison in progress.
#[derive(Debug)]
pub struct Comparing<'s> {
    runs: Both<ComparedRun<'s>>,
    alignment: Alignment,
    options: RunOptions,
}

/// One of the two runs.
#[derive(Debug)]
struct ComparedRun<'s> {
    scenario: ParsedScenario,
    simulation: Simulation,
    timeline_builder: TimelineBuilder<'s>,
    watch: running::AvailabilityWatch,
    end: Option<End>,
}

impl<'s> Comparing<'s> {
    /// Prepares both runs, with the same options. Fails if a scenario cannot be simulated.
    pub fn start(
        a: &'s ParsedScenario,
        b: &'s ParsedScenario,
        options: &RunOptions,
    ) -> Result<Self, Diagnostics> {
        Ok(Self {
            options: options.clone(),
            runs: Both {
                a: ComparedRun::new(a, options)?,
                b: ComparedRun::new(b, options)?,
            },
            alignment: Alignment::default(),
        })
    }

    /// Advances the run that is behind. Returns false if both have ended.
    pub fn go_on(&mut self) -> bool {
        let Both { a, b } = &mut self.runs;
        let is_a_behind = a.simulation.moment().time <= b.simulation.moment().time;
        let (side, run) = match (a.end, b.end) {
            (Some(_), Some(_)) => return false,
            (None, Some(_)) => (WhichRun::A, a),
            (None, None) if is_a_behind => (WhichRun::A, a),
            _ => (WhichRun::B, b),
        };

        run.end = run.simulation.run_events(EVENTS_PER_TURN);
        for record in run.simulation.take_records() {
            run.watch.see(&record);
            let pieces = run.timeline_builder.add_unmerged(&record);
            self.alignment
                .see(side, &record.masked(&run.scenario.mask), pieces);
        }
        true
    }

    /// The run that is behind, to show the progress.
    pub fn behind(&self) -> &Simulation {
        let Both { a, b } = self.runs.as_ref().map(|run| &run.simulation);
        if a.moment().time <= b.moment().time {
            a
        } else {
            b
        }
    }

    /// Simulates the rest and returns the differences.
    pub fn finish(mut self) -> Comparison {
        while self.go_on() {}
        let Self {
            runs,
            alignment,
            options,
        } = self;

        // Compare the events and the scenarios.
        let scenarios = runs.as_ref().map(|run| &run.scenario);
        let differences = alignment.finish(&runs.as_ref().map(ComparedRun::last_seen), &scenarios);
        let placement = differences
            .placement
            .and_then(|task| reason::explain(task, &scenarios, &options));
        let changes = changes::between(scenarios.a, scenarios.b);

        // Compare what was measured, such as outages. There are no runs with other seeds.
        let ends = runs.map(ComparedRun::into_finished);
        let measured = [ends.a.to_variant("A"), ends.b.to_variant("B")];
        let clients = [&ends.a, &ends.b]
            .into_iter()
            .flat_map(|run| &run.outcome.traffic)
            .map(|it| it.client.as_str())
            .collect();
        let rows = OutcomeRow::all(&variant_runs(&measured, &[]));
        let results = results::differences(&rows, &clients);
        let same = results::unchanged_subjects(&rows, &clients, &results);

        // Only `outcomes` also compares the states in which the runs end.
        let [a, b] = measured;
        let variants = [
            ends.a.add_end_state(a, &options),
            ends.b.add_end_state(b, &options),
        ];

        Comparison {
            outcomes: ExperimentResult::of(
                None,
                &variants,
                variants.len(),
                AnswerRequest::default(),
            ),
            schema_version: SCHEMA_VERSION,
            fingerprints: ends.as_ref().map(|end| end.outcome.fingerprint),
            ended_at_ns: ends.as_ref().map(|end| end.outcome.ended_at_ns),
            problems: ends.as_ref().map(|end| end.outcome.problems.clone()),
            verdicts: ends.as_ref().map(|end| end.outcome.verdict.clone()),
            changes,
            done: differences.actions,
            shifted: differences.shifted,
            parting: differences.parting,
            placement,
            results,
            same,
        }
    }
}

/// The first or the second run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum WhichRun {
    A,
    B,
}

impl WhichRun {
    /// Returns the value of the other run.
    const fn other_of<T>(self, values: &Both<T>) -> &T {
        match self {
            Self::A => &values.b,
            Self::B => &values.a,
        }
    }

    /// Pairs a value of this run with a value of the other run.
    const fn pair<T>(self, this: T, other: T) -> Both<T> {
        match self {
            Self::A => Both { a: this, b: other },
            Self::B => Both { a: other, b: this },
        }
    }
}

/// A run that has ended.
struct FinishedRun {
    scenario: ParsedScenario,
    simulation: Simulation,
    outcome: Outcome,
}

impl FinishedRun {
    /// Returns the outcome as that of a variant of an experiment.
    fn to_variant(&self, name: &str) -> VariantOutcome {
        VariantOutcome::of(
            name,
            &self.scenario,
            &self.simulation,
            &self.outcome,
            &self.outcome.verdict,
        )
    }

    /// Adds the end state of this run to its variant, and explains the placements.
    fn add_end_state(&self, variant: VariantOutcome, options: &RunOptions) -> VariantOutcome {
        let run_again = || {
            let mut simulation = Simulation::start(&self.scenario, options).ok()?;
            simulation.run_until(self.outcome.ended_at_ns);
            Some(simulation)
        };

        let moments = RunMoments::new(&self.simulation);
        let fates = moments.fates(&[], &looping_slots(&self.simulation));
        let mut variant = variant.with_end_state(&self.scenario, &self.outcome, &moments, fates);
        variant.explain_placements(&self.simulation, &run_again);
        variant
    }
}

impl<'s> ComparedRun<'s> {
    fn new(original: &'s ParsedScenario, options: &RunOptions) -> Result<Self, Diagnostics> {
        let mut scenario = original.clone();
        scenario.override_with(options);
        let options = RunOptions {
            forget_past: true,
            keeps_moments: true,
            hand_over_records: true,
            ..options.clone()
        };
        Ok(Self {
            simulation: Simulation::start(&scenario, &options)?,
            timeline_builder: TimelineBuilder::new(original).masked_by(scenario.mask.clone()),
            scenario,
            watch: running::AvailabilityWatch::without_series(),
            end: None,
        })
    }

    /// The time up to which all events are known. If the run ended because nothing was left to do,
    /// there is no limit.
    fn last_seen(&self) -> SimTime {
        match self.end {
            Some(End::Quiet) => SimTime::MAX,
            _ => self.simulation.moment().time,
        }
    }

    fn into_finished(self) -> FinishedRun {
        let services = self.watch.services(self.simulation.moment().time);
        let traffic = traffic::sums(&self.simulation);
        let end = self.end.unwrap_or(End::Quiet);
        let outcome = Outcome::of(&self.scenario, &self.simulation, end, services, traffic);
        FinishedRun {
            scenario: self.scenario,
            simulation: self.simulation,
            outcome,
        }
    }
}
