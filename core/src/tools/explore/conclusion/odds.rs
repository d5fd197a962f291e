//! Measures how often the operations and failures of a run do their harm when ties and timing are
//! random.

use super::chains::FindingOrigin;
use crate::base::collections::{FlatMap, FlatSet};
use crate::run::report::finding::SwarmFinding;
use crate::run::report::verdict::{Odds, Verdict};
use crate::tools::explore::scheduler::recipe::{RecipeKey, RecipeRunner, RunRecipe};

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
        (recipe, requirement): (&RunRecipe, usize),
        run_count: usize,
        is_by_chance: bool,
    ) -> Option<Odds> {
        let known = self.0.entry(recipe.key()).or_default();
        let is_certain = |odds: Odds| !is_by_chance && odds.broken == odds.runs;
        let mut odds = Odds { broken: 0, runs: 0 };
        while odds.runs < run_count && !(is_certain(odds) && 3 * odds.runs > runner.repeat_count())
        {
            if known.len() == odds.runs {
                let seed = runner.seed().wrapping_add(odds.runs as u64);
                known.push(runner.repeat(recipe, seed, false).broken);
            }
            odds.broken += usize::from(known[odds.runs].contains(&requirement));
            odds.runs += 1;
        }
        (odds.runs > 0 && !is_certain(odds)).then_some(odds)
    }
}

/// Measures the odds of the findings that need a healthy node to be marked down.
pub(crate) fn note_slow_nodes(
    verdict: &mut Verdict,
    origins: &[FindingOrigin],
    runner: &mut dyn RecipeRunner,
) {
    let runs = runner.repeat_count();
    let marked = || origins.iter().filter(|it| it.reported.needs_slow_node);
    let mut repeated = FlatSet::new();
    for first in marked().filter(|it| runs > 0 && repeated.insert(it.run)) {
        let Some(recipe) = first.recipe(runner) else {
            continue;
        };
        let all = (0..runs as u64).map(|number| {
            let seed = runner.seed().wrapping_add(number);
            runner.repeat(&recipe, seed, true).findings
        });
        let all: Vec<Vec<SwarmFinding>> = all.collect();
        for origin in marked().filter(|it| it.run == first.run) {
            let has_it =
                |seen: &&Vec<SwarmFinding>| seen.iter().any(|it| it.is_like(&origin.reported));
            let broken = all.iter().filter(has_it).count();
            for review in verdict.reviews(&|it| it.message == origin.reported.message) {
                review.odds = Some(Odds { broken, runs });
            }
        }
    }
}
