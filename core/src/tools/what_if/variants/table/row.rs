//! A row of the table, and the facts of the variants that rows are made from.

use serde::Serialize;

use super::cell::OutcomeCell;
use super::sample::OutcomeGap;
use crate::run::scenario::FactTopic;
use crate::state::message::Message;
use crate::tools::what_if::variants::facts::{OutcomeFact, VariantOutcome, runs_of_variant};

/// The results of a variant's run with a further seed.
pub(crate) struct FactsOfSeed<'r> {
    pub(crate) seed: u64,
    pub(crate) facts: Vec<&'r OutcomeFact>,
}

/// The runs of a variant.
pub(crate) struct VariantRuns<'r> {
    pub(crate) name: &'r str,
    /// The results of the run with the scenario's own seed.
    pub(crate) first_run: Vec<&'r OutcomeFact>,
    /// The seed and the results of each run with another seed than the scenario's. If there are
    /// none, only `first_run` is compared.
    pub(crate) sampled: Vec<FactsOfSeed<'r>>,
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

/// A row of the table, which compares one fact across all variants.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct OutcomeRow {
    /// What the row is about.
    pub topic: FactTopic,
    /// The service, client, command or expectation that the row is about. Empty for the whole
    /// swarm.
    pub subject: String,
    /// The topic and the subject in words.
    pub title: Message,
    /// Whether the variants clearly differ in this row, either with the scenario's own seed or
    /// across the other seeds.
    pub differs: bool,
    /// How much the `outcomes` of the row's cells differ.
    pub gap: OutcomeGap,
    /// One cell for each variant.
    pub cells: Vec<OutcomeCell>,
    /// A sentence on why the variants differ, or why they all have the same bad outcome.
    pub cause: Option<Message>,
    /// See [`OutcomeFact::place`].
    #[serde(skip)]
    pub(crate) place: u64,
    /// Whether every run has the value that its variant sets up, so that the row only repeats the
    /// variants' changes.
    #[serde(skip)]
    pub(crate) is_as_created: bool,
    /// Whether the row has a harm in some run.
    #[serde(skip)]
    pub(crate) has_harm: bool,
}
