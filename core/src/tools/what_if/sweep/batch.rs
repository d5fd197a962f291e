//! Implements `Batch` for a sweep, so that its runs can be split into shards and resumed.

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use super::facts::FactPool;
use super::{Summary, Sweep, Variation};
use crate::base::collections::CollectTree as _;
use crate::base::diagnostic::Diagnostics;
use crate::base::mask::ValueMask;
use crate::run::report::outcome::Outcome;
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::{Budget, Prepared, RunOptions, Simulation};
use crate::tools::batch::{Batch, BatchIds, BatchInput, Header, Invalid, from_line, to_line};
use crate::tools::what_if::variants::VariantOutcome;

/// The runs of a sweep: variant by variant, seed by seed.
#[derive(Clone, Debug)]
pub struct SweepBatch {
    ids: BatchIds,
    input: BatchInput,
    sweep: Sweep,
    pub(crate) budget: Budget,
    mask: ValueMask,
    /// The values of each varied parameter as JSON.
    values: Vec<Vec<Value>>,
}

/// Keeps the scenario of the last variant, so that it is parsed once for all seeds.
#[derive(Debug, Default)]
pub struct SweepPlayer {
    last: Option<PreparedSweepVariant>,
    facts: FactPool,
}

impl SweepPlayer {
    /// Returns the summary of a run, and moves all facts of `variant` into it. The variant, which
    /// goes into the record, keeps only the facts that show a problem.
    fn summarize(&mut self, seed: u64, outcome: &Outcome, variant: &mut VariantOutcome) -> Summary {
        let answer = Summary::answer_of(variant);
        let bad_facts = variant
            .facts
            .iter()
            .filter(|it| it.is_bad)
            .cloned()
            .collect();
        let facts = std::mem::replace(&mut variant.facts, bad_facts);
        let facts = facts.into_iter().map(|it| self.facts.keep(it)).collect();
        Summary::of(seed, outcome, answer, facts)
    }
}

/// The scenario with one combination of values.
#[derive(Debug)]
struct PreparedSweepVariant {
    index: usize,
    scenario: ParsedScenario,
    prepared: Prepared,
}

/// The record of one run of a sweep.
#[derive(Debug, Serialize)]
#[cfg_attr(
    feature = "schema",
    derive(schemars::JsonSchema),
    schemars(rename = "Run")
)]
pub struct SweepRecord<'r> {
    #[serde(flatten)]
    header: Header,
    /// `batch` without the version of swarmlab. Version 0.1.0 did not write it.
    #[serde(default, skip_serializing_if = "str::is_empty")]
    job: &'r str,
    /// The values of the parameters, by name.
    values: Map<String, Value>,
    /// The seed.
    seed: u64,
    /// The result.
    outcome: &'r Outcome,
    /// The outcome in the form of an experiment's variant, with only the facts that show a problem.
    /// Versions before 0.3 did not write this key.
    variant: &'r VariantOutcome,
    /// What `--resume` reads back. Its form may change with any version.
    #[cfg_attr(feature = "schema", schemars(with = "Map<String, Value>"))]
    summary: &'r Summary,
}

#[derive(Deserialize)]
struct StoredSweepRun {
    summary: Summary,
}

impl SweepBatch {
    /// Prepares the runs of a sweep over a scenario. `budget` limits each run.
    pub fn prepare(input: BatchInput, sweep: Sweep, budget: Budget) -> Self {
        let variations = sweep.variations.iter();
        let named: Vec<_> = variations
            .clone()
            .map(|variation| (&variation.name, &variation.values))
            .collect();
        Self {
            ids: input.ids(&serde_json::json!({ "sweep": (named, sweep.seeds) })),
            values: variations.map(Variation::json_values).collect(),
            input,
            sweep,
            budget,
            mask: ValueMask::default(),
        }
    }

    /// Sets the [mask](ParsedScenario::set_mask) that hides sensitive values in the results of all
    /// runs.
    #[must_use]
    pub fn masked_by(self, mask: ValueMask) -> Self {
        Self { mask, ..self }
    }

    /// Returns the sweep, with its parameters and its number of seeds.
    pub const fn sweep(&self) -> &Sweep {
        &self.sweep
    }

    /// Returns the variant of run `number`, which is `last` if that is the same one.
    fn prepare_variant(
        &self,
        last: Option<PreparedSweepVariant>,
        number: usize,
    ) -> Result<PreparedSweepVariant, Diagnostics> {
        let index = number / self.sweep.runs_per_variant();
        if let Some(last) = last
            && last.index == index
        {
            return Ok(last);
        }

        let mut scenario = self.input.parse(&self.sweep.settings(number))?;
        scenario.set_mask(self.mask.clone());
        let prepared = Prepared::new(&scenario);
        Ok(PreparedSweepVariant {
            index,
            scenario,
            prepared,
        })
    }

    /// Returns the seed and the options of run `number`. The runs of a variant have consecutive
    /// seeds.
    fn seed_and_options(&self, number: usize, scenario: &ParsedScenario) -> (u64, RunOptions) {
        let mut options = self.input.run_options(self.budget);
        let offset = (number % self.sweep.runs_per_variant()) as u64;
        let seed = options.seed.unwrap_or(scenario.seed).wrapping_add(offset);
        options.seed = Some(seed);
        options.keeps_moments = true;

        // A sweep over seeds asks for odds, so the seeds have to decide the scheduler's ties too.
        if self.sweep.seeds.is_some() {
            options.ties.get_or_insert(scenario.ties.for_odds());
        }
        (seed, options)
    }

    /// Returns the outcome of run `number` as that of a variant that is named after its values.
    fn variant_outcome(
        &self,
        number: usize,
        scenario: &ParsedScenario,
        simulation: &Simulation,
        outcome: &Outcome,
    ) -> VariantOutcome {
        let settings = self.sweep.settings(number);
        let changes: Vec<String> = settings.iter().map(ToString::to_string).collect();
        let name = changes.join(", ");
        VariantOutcome {
            changes,
            ..VariantOutcome::of(&name, scenario, simulation, outcome, &outcome.verdict)
        }
    }

    /// Returns the value of each parameter in run `number`, by name.
    fn json_values(&self, number: usize) -> Map<String, Value> {
        self.sweep
            .choices(number)
            .zip(&self.values)
            .map(|((variation, index), values)| (variation.name.clone(), values[index].clone()))
            .collect_tree()
    }
}

impl Batch for SweepBatch {
    type Player = SweepPlayer;
    type Summary = Summary;

    fn id(&self) -> &str {
        &self.ids.batch
    }

    fn job_id(&self) -> &str {
        &self.ids.job
    }

    fn run_count(&self) -> usize {
        self.sweep.run_count()
    }

    fn play(
        &self,
        player: &mut SweepPlayer,
        number: usize,
        records: Option<&mut String>,
    ) -> Result<Summary, Invalid> {
        let invalid = |diagnostics| Invalid {
            settings: self.sweep.settings(number),
            diagnostics,
        };
        let current = self
            .prepare_variant(player.last.take(), number)
            .map_err(invalid)?;
        let PreparedSweepVariant {
            scenario, prepared, ..
        } = player.last.insert(current);

        let (seed, options) = self.seed_and_options(number, scenario);
        let (outcome, simulation) =
            Outcome::with_simulation(scenario, prepared, &options).map_err(invalid)?;

        let mut variant = self.variant_outcome(number, scenario, &simulation, &outcome);
        let summary = player.summarize(seed, &outcome, &mut variant);

        if let Some(records) = records {
            records.push_str(&to_line(&SweepRecord {
                header: Header::of(self, number),
                job: self.job_id(),
                values: self.json_values(number),
                seed,
                outcome: &outcome,
                variant: &variant,
                summary: &summary,
            }));
        }
        Ok(summary)
    }

    fn read(&self, record: &str) -> Result<Summary, String> {
        from_line(record).map(|StoredSweepRun { summary }| summary)
    }
}
