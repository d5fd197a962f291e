//! Single runs of a sweep with their whole outcome, for callers that need more than a summary.

use super::{Summary, Sweep};
use crate::base::collections::BTreeMap;
use crate::base::diagnostic::Diagnostics;
use crate::run::report::outcome::Outcome;
use crate::run::scenario::{ParsedScenario, ScenarioText, Setting};
use crate::run::simulation::RunOptions;

/// The parameter values and the seed for one run of a sweep.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Run {
    /// The values of the parameters, in the order of the variations.
    pub settings: Vec<Setting>,
    /// The offset of this run's seed from the scenario's seed, if the sweep has several seeds.
    seed_offset: Option<u32>,
}

/// A finished run.
#[derive(Clone, Debug)]
pub struct Played {
    /// The seed of the run.
    pub seed: u64,
    /// The result of the run.
    pub outcome: Outcome,
}

impl Sweep {
    /// All runs: variant by variant, seed by seed.
    pub fn runs(&self) -> Vec<Run> {
        let offsets = (0..self.seeds.unwrap_or(1)).cycle();
        let runs = (0..self.run_count())
            .zip(offsets)
            .map(|(number, offset)| Run {
                settings: self.settings(number),
                seed_offset: self.seeds.map(|_| offset),
            });
        runs.collect()
    }

    /// Returns the [table](Self::table) of finished runs, without a limit on its width.
    pub fn tell(&self, played: &[Played]) -> String {
        self.table(&summaries(played), usize::from(u16::MAX))
    }

    /// The [rows](Self::csv_rows) of finished runs.
    pub fn records(&self, played: &[Played]) -> Vec<Vec<String>> {
        self.csv_rows(&summaries(played)).collect()
    }
}

fn summaries(played: &[Played]) -> Vec<Summary> {
    let summary = |run: &Played| Summary::of(run.seed, &run.outcome, None, Vec::new());
    played.iter().map(summary).collect()
}

impl Run {
    /// Simulates the run. `text` is the scenario, `given` has the settings of all runs, and `files`
    /// has the files that the scenario's commands read.
    pub fn play(
        &self,
        text: &str,
        given: &[Setting],
        files: &BTreeMap<String, String>,
        mut options: RunOptions,
    ) -> Result<Played, Diagnostics> {
        let settings = [given, &self.settings].concat();
        let overridden = ScenarioText::new(text, &settings).beside(files);
        let (mut scenario, _) = ParsedScenario::parse(overridden.among(&self.settings))?;

        let mut seed = options.seed.unwrap_or(scenario.seed);
        if let Some(offset) = self.seed_offset {
            seed = seed.wrapping_add(offset.into());
            scenario.ties = scenario.ties.for_odds();
        }
        options.seed = Some(seed);

        let outcome = Outcome::of_run(&scenario, &options)?;
        Ok(Played { seed, outcome })
    }
}
