//! The runs of all variants of an experiment.

use super::outcome::VariantOutcome;

/// The runs of an experiment. They come in rounds, each with one run of every variant.
pub(crate) struct ExperimentRuns<'r> {
    /// The round with the scenario's own seed.
    pub(crate) first: &'r [VariantOutcome],
    /// The complete rounds with other seeds.
    pub(crate) sampled: &'r [VariantOutcome],
    /// The number of rounds in `sampled`.
    pub(crate) round_count: usize,
}

impl<'r> ExperimentRuns<'r> {
    pub(crate) fn new(outcomes: &'r [VariantOutcome], variant_count: usize) -> Self {
        let (first, later) = outcomes.split_at(variant_count.min(outcomes.len()));
        let round_count = later.len().checked_div(variant_count).unwrap_or(0);
        Self {
            first,
            sampled: &later[..round_count * variant_count],
            round_count,
        }
    }

    /// Returns the runs of a variant, beginning with that of the scenario's own seed.
    pub(crate) fn of_variant(
        &self,
        variant: usize,
    ) -> impl Iterator<Item = &'r VariantOutcome> + use<'r> {
        let sampled = runs_of_variant(self.sampled, variant, self.first.len());
        std::iter::once(&self.first[variant]).chain(sampled)
    }

    /// Returns the seeds of the runs that count for a variant. Its own run, which has none here,
    /// counts only if there is no other.
    pub(crate) fn counted_seeds(&self, variant: usize) -> Vec<Option<u64>> {
        match self.round_count {
            0 => vec![None],
            _ => self
                .of_variant(variant)
                .skip(1)
                .map(|it| Some(it.seed))
                .collect(),
        }
    }
}

/// Returns the run of one variant from each round of `variant_count` runs.
pub(crate) fn runs_of_variant(
    rounds: &[VariantOutcome],
    variant: usize,
    variant_count: usize,
) -> impl Iterator<Item = &VariantOutcome> + Clone {
    rounds.iter().skip(variant).step_by(variant_count)
}
