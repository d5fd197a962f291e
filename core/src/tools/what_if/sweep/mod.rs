//! One scenario with many parameter values: how the result depends on them.
//!
//! A [`Sweep`] numbers the runs, and a [`SweepBatch`] simulates them. Their summaries become a
//! table ([`Sweep::table`]) or records for other programs ([`Sweep::csv_rows`]).

mod batch;
mod facts;
mod measure;
mod run;
mod stored_value;
mod summary;
mod table;
#[cfg(test)]
mod tests;
mod variation;
mod verdict;

pub use batch::{SweepBatch, SweepPlayer, SweepRecord};
pub use summary::{Summary, mistakes};
pub use variation::Variation;

use crate::run::scenario::Setting;

/// The maximum number of runs.
pub(crate) const RUN_COUNT_MAX: u64 = crate::tools::batch::RUN_COUNT_MAX as u64;

/// The parameters and the number of runs for each combination of values.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sweep {
    variations: Vec<Variation>,
    /// The number of seeds for each combination of values. If absent, each runs once with the
    /// scenario's own seed and tie-breaking rule.
    seeds: Option<u32>,
}

impl Sweep {
    /// Creates a sweep. Fails if a parameter is given twice, or if there would be no runs or too
    /// many.
    pub fn new(variations: Vec<Variation>, seeds: Option<u32>) -> Result<Self, String> {
        for (index, variation) in variations.iter().enumerate() {
            let name = &variation.name;
            if variations[..index].iter().any(|other| other.name == *name) {
                return Err(format!(
                    "`{name}` is varied twice: give all its values at once, such as {name}=1,2,5..8"
                ));
            }
        }

        let counts = variations.iter().map(|it| it.values.len() as u128);
        let count = counts.fold(seeds.unwrap_or(1).into(), u128::saturating_mul);
        if count == 0 {
            return Err(
                "a sweep needs at least one seed, and a value for each parameter".to_owned(),
            );
        }
        if count > u128::from(RUN_COUNT_MAX) {
            return Err(format!(
                "that makes {count} runs, and the limit is {RUN_COUNT_MAX}: vary less, or in \
                 larger steps (10..100..10)"
            ));
        }
        Ok(Self { variations, seeds })
    }

    /// The parameters with their values.
    pub fn variations(&self) -> &[Variation] {
        &self.variations
    }

    fn run_count(&self) -> usize {
        let counts = self.variations.iter().map(|it| it.values.len());
        counts.product::<usize>() * self.runs_per_variant()
    }

    /// Returns the number of runs for each combination of parameter values.
    fn runs_per_variant(&self) -> usize {
        self.seeds.unwrap_or(1) as usize
    }

    /// Returns each parameter with the index of the value that it has in run `number`. The last
    /// parameter varies fastest.
    fn choices(&self, number: usize) -> impl Iterator<Item = (&Variation, usize)> {
        let mut stride = self.run_count();
        self.variations.iter().map(move |variation| {
            stride /= variation.values.len();
            (variation, number / stride % variation.values.len())
        })
    }

    /// The values of the parameters in a run, in the order of the variations.
    pub fn settings(&self, number: usize) -> Vec<Setting> {
        let settings = self.choices(number).map(|(variation, index)| Setting {
            name: variation.name.clone(),
            value: variation.values[index].clone(),
        });
        settings.collect()
    }
}
