//! Finds the likeliest of the shortest counterexamples to a requirement.
//!
//! [`CounterexampleFinder`] reduces a violating run, and measures its odds. If the violation is
//! rare, the finder compares it with equally short ones.

use std::borrow::Cow;

use crate::base::collections::FlatSet;
use crate::run::report::verdict::Odds;
use crate::tools::explore::conclusion::counterexample::Counterexample;
use crate::tools::explore::conclusion::odds::OddsMeter;
use crate::tools::explore::operations::runner::SequenceRunner;
use crate::tools::explore::operations::tree::TreeRun;
use crate::tools::explore::scheduler::recipe::{RecipeDraw, RecipeRunner as _, RunRecipe};

/// Builds the counterexamples of one search.
pub(crate) struct CounterexampleFinder<'s> {
    runner: SequenceRunner<'s>,
    meter: OddsMeter,
}

impl<'s> CounterexampleFinder<'s> {
    pub(crate) fn new(runner: SequenceRunner<'s>) -> Self {
        let meter = OddsMeter::default();
        Self { runner, meter }
    }

    /// Returns the counterexample for the first of some equally long runs. If fewer than half of
    /// the random runs repeat it, a limited search of `runs` looks for a likelier one.
    pub(crate) fn counterexample(
        &mut self,
        runs: &[Cow<'_, TreeRun>],
        requirement: usize,
    ) -> Counterexample {
        let recipe = self.first_violating_run(&runs[0], requirement);
        let first = self.reduced(recipe, requirement);
        let Some(odds) = first.odds.filter(|it| 2 * it.broken < it.runs) else {
            return first;
        };
        // Each alternative gets a part of the usual repetitions, so that all together cost as much
        // as one counterexample.
        let run_count = odds.runs.div_ceil(self.alternative_count());
        let (mut best, mut best_count) = (None, odds.broken * run_count / odds.runs);
        for recipe in self.alternatives(runs, &first, requirement) {
            let recipe = recipe.written(&mut self.runner, requirement);
            let odds = self.odds(&recipe, requirement, run_count);
            let count = odds.map_or(run_count, |it| it.broken);
            if count > best_count {
                (best, best_count) = (Some(recipe), count);
            }
            if best_count == run_count {
                break;
            }
        }
        let rival = best.map(|it| self.reduced(it, requirement));
        rival
            .filter(|it| it.odds.is_none_or(|own| own.broken > odds.broken))
            .unwrap_or(first)
    }

    /// Returns a counterexample that only names the operations and failures with which `run` breaks
    /// a requirement.
    pub(crate) fn outline(&mut self, run: &TreeRun, requirement: usize) -> Counterexample {
        let space = self.runner.space;
        space.outline(&match space.search.fault_count_max {
            0 => plain(run),
            _ => self.first_violating_run(run, requirement),
        })
    }

    /// Returns the recipe of the first draw of `run` that breaks the requirement.
    fn first_violating_run(&mut self, run: &TreeRun, requirement: usize) -> RunRecipe {
        let (space, mut recipe) = (self.runner.space, plain(run));
        if space.has_several_outcomes() {
            space.each_draw(&mut self.runner.player, (run, &mut None), &mut |branch| {
                recipe = run.recipe(branch);
                !space.broken(branch).contains(&requirement)
            });
        }
        recipe
    }

    fn alternative_count(&self) -> usize {
        self.runner.repeat_count().isqrt().max(1)
    }

    /// Returns alternatives to the `known` counterexample. Each breaks the requirement with other
    /// operations or kinds of failures, and is no longer than `known`.
    fn alternatives(
        &mut self,
        runs: &[Cow<'_, TreeRun>],
        known: &Counterexample,
        requirement: usize,
    ) -> Vec<RunRecipe> {
        let (space, count_max) = (self.runner.space, self.alternative_count());
        let failures = known.steps.iter().flat_map(|it| &it.faults);
        let failures: Vec<_> = failures.map(|it| it.mishap.kind).collect();
        let mut seen = FlatSet::from_iter([(runs[0].operations(), failures.clone())]);
        let (mut found, mut left) = (Vec::new(), 2 * space.repeat_count);
        for run in runs {
            let operations = run.operations();
            if left == 0 || found.len() == count_max || operations.len() > known.played.len() {
                break;
            }
            let is_done = |seen: &FlatSet<_>| seen.contains(&(operations.clone(), Vec::new()));
            if is_done(&seen) {
                continue;
            }
            space.each_draw(
                &mut self.runner.player,
                (run.as_ref(), &mut None),
                &mut |branch| {
                    let kinds = branch.faults.iter().map(|it| it.fault.mishap.kind);
                    if branch.faults.len() <= failures.len()
                        && space.broken(branch).contains(&requirement)
                        && seen.insert((operations.clone(), kinds.collect()))
                    {
                        found.push(run.recipe(branch));
                    }
                    left -= 1;
                    left > 0 && found.len() < count_max && !is_done(&seen)
                },
            );
        }
        found
    }

    /// Shrinks a run to the operations, faults, ties and timing needed to break the requirement.
    /// Returns it as a counterexample, with how often random runs break the requirement.
    fn reduced(&mut self, recipe: RunRecipe, requirement: usize) -> Counterexample {
        let (space, recipe) = (
            self.runner.space,
            recipe.reduced(&mut self.runner, requirement),
        );
        let branches = self.runner.branches(&recipe);
        Counterexample {
            odds: self.odds(&recipe, requirement, self.runner.repeat_count()),
            ..space.counterexample(&recipe, &branches[1..], requirement)
        }
    }

    fn odds(&mut self, recipe: &RunRecipe, requirement: usize, run_count: usize) -> Option<Odds> {
        let is_by_chance = !recipe.choices.is_empty() || recipe.draw == RecipeDraw::Random;
        (self.meter).odds(
            &mut self.runner,
            (recipe, requirement),
            run_count,
            is_by_chance,
        )
    }
}

/// Returns the recipe with the operations of a run, and no failures, ties or timings.
fn plain(run: &TreeRun) -> RunRecipe {
    RunRecipe {
        seed: run.seed,
        operations: run.operations(),
        ..RunRecipe::default()
    }
}
