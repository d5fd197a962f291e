//! Measures how often the operations and failures of a run do their harm when ties and timing are
//! random.

use super::chains::FindingOrigin;
use crate::base::collections::{FlatMap, FlatSet};
use crate::run::report::finding::SwarmFinding;
use crate::run::report::verdict::{Odds, Verdict};
use crate::tools::check::rounds::recipe::{RecipeKey, RecipeRunner, RepetitionScope, RunRecipe};

/// Remembers the requirements that each recipe breaks with each successive seed. Several
/// counterexamples often have the same recipe.
#[derive(Debug, Default)]
pub(crate) struct OddsMeter(FlatMap<RecipeKey, Vec<Vec<usize>>>);

impl OddsMeter {
    /// Returns how many of `run_count` repetitions break a requirement. None if it is never seen to
    /// hold. `is_by_chance` says that the search has seen it hold; otherwise a third of the usual
    /// repetitions is enough to call it certain.
    pub(crate) fn odds(
        &mut self,
        runner: &mut dyn RecipeRunner,
        recipe: &RunRecipe,
        requirement: usize,
        run_count: usize,
        is_by_chance: bool,
    ) -> Option<Odds> {
        let broken_by_seed = self.0.entry(recipe.key()).or_default();
        let is_certain = |odds: Odds| !is_by_chance && odds.broken == odds.runs;

        let mut odds = Odds { broken: 0, runs: 0 };
        while odds.runs < run_count {
            if is_certain(odds) && 3 * odds.runs > runner.repeat_count() {
                return None;
            }

            if broken_by_seed.len() == odds.runs {
                let seed = runner.seed().wrapping_add(odds.runs as u64);
                let repetition = runner.repeat(recipe, seed, RepetitionScope::Requirements);
                broken_by_seed.push(repetition.broken);
            }
            if broken_by_seed[odds.runs].contains(&requirement) {
                odds.broken += 1;
            }
            odds.runs += 1;
        }
        (odds.runs > 0 && !is_certain(odds)).then_some(odds)
    }
}

/// Measures the odds of the findings that need a healthy node to be marked down, and writes them to
/// the reviews of those findings in `verdict`.
pub(crate) fn measure_slow_node_odds(
    verdict: &mut Verdict,
    origins: &[FindingOrigin],
    runner: &mut dyn RecipeRunner,
) {
    let runs = runner.repeat_count();
    // A search whose seeds decide ties and timing repeats nothing.
    if runs == 0 {
        return;
    }

    let with_slow_node = origins
        .iter()
        .filter(|it| it.reported.needs_slow_node && !it.reported.needs_hung_manager);
    let mut repeated_runs = FlatSet::new();
    for first in with_slow_node.clone() {
        // The findings of one run share its repetitions.
        if !repeated_runs.insert(first.run) {
            continue;
        }
        let Some(recipe) = first.recipe(runner) else {
            continue;
        };
        let findings_by_seed = repeat_for_findings(runner, &recipe, runs);

        for origin in with_slow_node.clone().filter(|it| it.run == first.run) {
            let broken = findings_by_seed
                .iter()
                .filter(|findings| findings.iter().any(|it| it.is_like(&origin.reported)))
                .count();
            for review in verdict.reviews(&|it| it.message == origin.reported.message) {
                review.odds = Some(Odds { broken, runs });
            }
        }
    }
}

/// Returns the findings of a recipe with each of `count` successive seeds.
fn repeat_for_findings(
    runner: &mut dyn RecipeRunner,
    recipe: &RunRecipe,
    count: usize,
) -> Vec<Vec<SwarmFinding>> {
    (0..count as u64)
        .map(|number| {
            let seed = runner.seed().wrapping_add(number);
            runner
                .repeat(recipe, seed, RepetitionScope::Findings)
                .findings
        })
        .collect()
}
