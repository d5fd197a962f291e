//! Finds the likeliest of the shortest counterexamples to a requirement.
//!
//! [`CounterexampleFinder`] reduces a violating run, and measures its odds. If the violation
//! depends on chance, the finder compares it with equally short ones.

use std::borrow::Cow;

use crate::base::collections::FlatSet;
use crate::base::time::SECOND;
use crate::run::report::verdict::Odds;
use crate::tools::check::conclusion::counterexample::Counterexample;
use crate::tools::check::conclusion::odds::OddsMeter;
use crate::tools::check::operations::runner::SequenceRunner;
use crate::tools::check::operations::tree::TreeRun;
use crate::tools::check::rounds::recipe::{RecipeDraw, RecipeRunner as _, RunRecipe};

/// The search for alternatives gets this many draws for each repetition that measures odds.
const ALTERNATIVE_DRAWS_PER_REPEAT: usize = 2;

/// A violation that is shorter than this looks harmless.
const BRIEF_VIOLATION_NS: u64 = SECOND;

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

    /// Returns the counterexample for the first of some equally long runs. Unless all random runs
    /// repeat it, a limited search of `runs` looks for a likelier one.
    pub(crate) fn counterexample(
        &mut self,
        runs: &[Cow<'_, TreeRun>],
        requirement: usize,
    ) -> Counterexample {
        let recipe = self.first_violating_run(&runs[0], requirement);
        let first = self.reduced(recipe.clone(), requirement);
        let Some(first_odds) = first.odds.filter(|odds| odds.broken < odds.runs) else {
            return first;
        };

        let mut alternatives = self.alternatives(runs, &first, requirement);
        // A brief violation must not hide a longer one that most runs have.
        let is_usual = 2 * first_odds.broken > first_odds.runs;
        if is_usual && !self.is_brief(&recipe, requirement) {
            alternatives.retain(|it| !self.is_brief(it, requirement));
        }

        let Some(recipe) = self.likeliest(alternatives, first_odds, requirement) else {
            return first;
        };

        let rival = self.reduced(recipe, requirement);
        let is_likelier = rival
            .odds
            .is_none_or(|odds| odds.broken > first_odds.broken);
        if is_likelier { rival } else { first }
    }

    /// Whether a requirement is an `always` of the user that is false only briefly in a run.
    fn is_brief(&mut self, recipe: &RunRecipe, requirement: usize) -> bool {
        let monitored = &self.runner.space.requirements[requirement];
        if !monitored.requirement.is_expectation() {
            return false;
        }

        self.runner
            .branches(recipe)
            .pop()
            .is_some_and(|mut branch| {
                branch.run.finish();
                let failing_ns = branch.run.judgements()[requirement].failing_ns;
                (1..BRIEF_VIOLATION_NS).contains(&failing_ns)
            })
    }

    /// Returns the alternative that breaks the requirement most often. None if none beats the odds
    /// `to_beat`.
    fn likeliest(
        &mut self,
        alternatives: Vec<RunRecipe>,
        to_beat: Odds,
        requirement: usize,
    ) -> Option<RunRecipe> {
        // Each alternative gets a part of the usual repetitions, so that all together cost as much
        // as one counterexample.
        let run_count = to_beat.runs.div_ceil(self.alternative_count());
        let mut best = None;
        let mut best_count = to_beat.broken * run_count / to_beat.runs;

        for recipe in alternatives {
            let recipe = recipe.written(&mut self.runner, requirement);
            let odds = self.odds(&recipe, requirement, run_count);
            // A violation that occurs in every run has no odds.
            let broken_count = odds.map_or(run_count, |it| it.broken);
            if broken_count > best_count {
                best = Some(recipe);
                best_count = broken_count;
            }
            if best_count == run_count {
                break;
            }
        }
        best
    }

    /// Returns a counterexample that only names the operations and failures with which `run` breaks
    /// a requirement.
    pub(crate) fn outline(&mut self, run: &TreeRun, requirement: usize) -> Counterexample {
        let space = self.runner.space;
        let recipe = match space.search.fault_count_max {
            0 => plain_recipe(run),
            _ => self.first_violating_run(run, requirement),
        };
        space.outline(&recipe)
    }

    /// Returns the recipe of the first draw of `run` that breaks the requirement.
    fn first_violating_run(&mut self, run: &TreeRun, requirement: usize) -> RunRecipe {
        let space = self.runner.space;
        let mut recipe = plain_recipe(run);
        if space.has_several_outcomes() {
            space.each_draw(&mut self.runner.player, run, &mut |branch| {
                recipe = run.recipe(branch);
                !space.broken(branch).contains(&requirement)
            });
        }
        recipe
    }

    fn alternative_count(&self) -> usize {
        self.runner.repeat_count().isqrt().max(1)
    }

    /// Returns alternatives to the `first` counterexample. Each breaks the requirement with other
    /// operations or kinds of failures, and is no longer than `first`.
    fn alternatives(
        &mut self,
        runs: &[Cow<'_, TreeRun>],
        first: &Counterexample,
        requirement: usize,
    ) -> Vec<RunRecipe> {
        let space = self.runner.space;
        let count_max = self.alternative_count();
        let first_kinds: Vec<_> = first
            .steps
            .iter()
            .flat_map(|step| &step.faults)
            .map(|fault| fault.mishap.kind)
            .collect();
        let fault_count_max = first_kinds.len();

        // The operations and the kinds of failures of each counterexample so far.
        let mut seen = FlatSet::from([(runs[0].operations(), first_kinds)]);
        let mut alternatives = Vec::new();
        let mut draws_left = ALTERNATIVE_DRAWS_PER_REPEAT * space.repeat_count;
        for run in runs {
            let operations = run.operations();
            if draws_left == 0
                || alternatives.len() == count_max
                || operations.len() > first.operations().count()
            {
                break;
            }
            // Operations that break the requirement alone need not be tried with failures.
            let without_failures = (operations.clone(), Vec::new());
            if seen.contains(&without_failures) {
                continue;
            }

            // Play the run with each of its ties, timings and failures, while this returns true.
            space.each_draw(&mut self.runner.player, run, &mut |branch| {
                let kinds = branch.faults.iter().map(|it| it.fault.mishap.kind);
                if branch.faults.len() <= fault_count_max
                    && space.broken(branch).contains(&requirement)
                    && seen.insert((operations.clone(), kinds.collect()))
                {
                    alternatives.push(run.recipe(branch));
                }

                draws_left -= 1;
                let wants_more_draws = draws_left > 0 && alternatives.len() < count_max;
                wants_more_draws && !seen.contains(&without_failures)
            });
        }
        alternatives
    }

    /// Shrinks a run to the operations, faults, ties and timing needed to break the requirement.
    /// Returns it as a counterexample, with how often random runs break the requirement.
    fn reduced(&mut self, recipe: RunRecipe, requirement: usize) -> Counterexample {
        let space = self.runner.space;
        let recipe = recipe.reduced(&mut self.runner, requirement);
        let branches = self.runner.branches(&recipe);
        Counterexample {
            odds: self.odds(&recipe, requirement, self.runner.repeat_count()),
            ..space.counterexample(&recipe, &branches[1..], requirement)
        }
    }

    fn odds(&mut self, recipe: &RunRecipe, requirement: usize, run_count: usize) -> Option<Odds> {
        let is_by_chance = !recipe.choices.is_empty() || recipe.draw == RecipeDraw::Random;
        self.meter.odds(
            &mut self.runner,
            recipe,
            requirement,
            run_count,
            is_by_chance,
        )
    }
}

/// Returns the recipe with the operations of a run, and no failures, ties or timings.
fn plain_recipe(run: &TreeRun) -> RunRecipe {
    RunRecipe {
        seed: run.seed,
        operations: run.operations(),
        ..RunRecipe::default()
    }
}
