//! Plays the [recipes](RunRecipe) of a check.

use super::check::{Check, violations};
use super::player::{CheckPlayer, RunRecording};
use crate::state::chance::{Choice, Tape};
use crate::tools::check::requirements::fault::Case;
use crate::tools::check::requirements::requirement::{Cost, Requirement};
use crate::tools::check::requirements::symmetry::counterpart;
use crate::tools::check::rounds::draws::choices_of;
use crate::tools::check::rounds::recipe::{
    DrawVisitor, RecipeDraw, RecipeRunner, Repetition, RepetitionScope, RunRecipe,
};

/// The [`RecipeRunner`] of a check.
pub(crate) struct CaseRunner<'c> {
    check: &'c Check,
    player: CheckPlayer,
    /// If set, a run only counts as a violation if its effect is as bad as this, which the report
    /// quotes.
    least: Option<&'c Cost>,
}

impl<'c> CaseRunner<'c> {
    pub(crate) const fn new(
        check: &'c Check,
        player: CheckPlayer,
        least: Option<&'c Cost>,
    ) -> Self {
        Self {
            check,
            player,
            least,
        }
    }

    /// Returns the recipe of the first run of a case that violates a requirement.
    pub(crate) fn first_violating_run(
        &mut self,
        case: &Case,
        requirement: usize,
    ) -> Option<RunRecipe> {
        let check = self.check;
        let mut recipe = None;
        self.player.for_each_run(check, case, &mut |played| {
            if has_violation(check, &played.violations(check), requirement, self.least) {
                recipe = Some(played.recipe(check));
            }
            recipe.is_none()
        });
        recipe
    }

    /// Returns the case of a recipe for another seed. Each failure strikes the node that has, with
    /// that seed, the tasks of the original node.
    fn equivalent_case(&mut self, recipe: &RunRecipe, seed: u64) -> Case {
        let check = self.check;
        let mut case = Case {
            seed,
            ..recipe.case()
        };
        let Some(draws) = &check.draws else {
            return case;
        };
        if case.faults.is_empty() {
            return case;
        }

        // Only the first script is about the set-up.
        let mut setup = recipe.draw.clone();
        if let RecipeDraw::Directed(scripts) = &mut setup {
            scripts.truncate(1);
        }
        let at = case.first_at();
        let original = self.player.before(check, setup, recipe.seed, at).fork();
        let reseeded = self.player.before(check, RecipeDraw::Random, seed, at);

        let symmetry = &draws.states.symmetry;
        for fault in &mut case.faults {
            let subject = &mut fault.mishap.subject;
            *subject = counterpart(symmetry, subject, original.swarm(), reseeded.swarm());
        }
        case
    }
}

/// Whether `broken` has a violation of the requirement that is as bad as `least`.
fn has_violation(
    check: &Check,
    broken: &[(usize, Cost)],
    requirement: usize,
    least: Option<&Cost>,
) -> bool {
    let Some((_, cost)) = broken.iter().find(|(index, _)| *index == requirement) else {
        return false;
    };
    let Some(least) = least else {
        return true;
    };

    // Lost data has no size, so only the message tells whether the task has moved to the same node.
    let has_size = !matches!(
        check.requirements[requirement].requirement,
        Requirement::KeepsData { .. }
    );
    (has_size && cost.size >= least.size) || cost.message == least.message
}

impl RecipeRunner for CaseRunner<'_> {
    fn seed(&self) -> u64 {
        self.check.user_scenario.seed
    }

    fn repeat_count(&self) -> usize {
        if self.check.draws.is_some() {
            self.check.repeat_count
        } else {
            0
        }
    }

    fn each_draw(&mut self, number: usize, visit: DrawVisitor<'_>) {
        let check = self.check;
        self.player
            .for_each_run(check, &check.cases[number], &mut |played| {
                let recipe = played.recipe(check);
                visit(&played.run, played.findings(check), recipe)
            });
    }

    fn breaks(&mut self, recipe: &RunRecipe, requirement: usize) -> bool {
        let check = self.check;
        let case = recipe.case();
        let mut run = check.start(recipe, RunRecording::Nothing);
        check.finish(&mut run, &case);

        let broken = violations(check, &case, &run);
        has_violation(check, &broken, requirement, self.least)
    }

    fn choices(&mut self, recipe: &RunRecipe) -> Vec<Choice> {
        let case = recipe.case();
        let mut run = self.check.start(recipe, RunRecording::Choices);

        // The second script takes over at the first failure.
        if let RecipeDraw::Directed(scripts) = &recipe.draw
            && let Some(first) = case.faults.first()
        {
            run.run_up_to(first.at_ns);
            if let Some(explorer) = run.explorer()
                && let Some(script) = scripts.get(1)
            {
                explorer.begin(Tape::new(script.clone(), None));
            }
        }

        self.check.finish(&mut run, &case);
        choices_of(&run)
    }

    fn repeat(&mut self, recipe: &RunRecipe, seed: u64, scope: RepetitionScope) -> Repetition {
        let check = self.check;
        let case = self.equivalent_case(recipe, seed);

        let mut repetition = Repetition::default();
        self.player
            .play_random(check, &case, case.first_at(), 0, &mut |played| {
                let violations = played.violations(check);
                repetition.broken = violations.into_iter().map(|(index, _)| index).collect();
                if scope == RepetitionScope::Findings {
                    repetition.findings = played.findings(check);
                }
                true
            });
        repetition
    }
}
