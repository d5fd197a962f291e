//! Plays the [recipes](RunRecipe) of a check.

use super::check::{Check, violations};
use super::player::CheckPlayer;
use crate::state::chance::{Choice, Tape};
use crate::tools::explore::requirements::fault::Case;
use crate::tools::explore::requirements::requirement::{Cost, Requirement};
use crate::tools::explore::requirements::symmetry::counterpart;
use crate::tools::explore::scheduler::draws::choices_of;
use crate::tools::explore::scheduler::recipe::{
    DrawVisitor, RecipeDraw, RecipeRunner, Repetition, RunRecipe,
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
        let (check, least, mut found) = (self.check, self.least, None);
        self.player.for_each_run(check, case, &mut |played| {
            let is_shown = shows(check, &played.violations(check), requirement, least);
            found = is_shown.then(|| played.recipe(check));
            !is_shown
        });
        found
    }
}

fn shows(check: &Check, all: &[(usize, Cost)], requirement: usize, least: Option<&Cost>) -> bool {
    // Lost data has no size, so only the message tells whether the task has moved to the same node.
    let has_size = !matches!(
        check.requirements[requirement].requirement,
        Requirement::KeepsData { .. }
    );
    let is_as_bad = |own: &Cost, least: &Cost| {
        has_size && own.size >= least.size || own.message == least.message
    };
    (all.iter())
        .any(|(index, own)| *index == requirement && least.is_none_or(|it| is_as_bad(own, it)))
}

impl RecipeRunner for CaseRunner<'_> {
    fn seed(&self) -> u64 {
        self.check.given.seed
    }

    fn repeat_count(&self) -> usize {
        self.check
            .draws
            .as_ref()
            .map_or(0, |_| self.check.repeat_count)
    }

    fn each_draw(&mut self, number: usize, see: DrawVisitor<'_>) {
        let check = self.check;
        self.player
            .for_each_run(check, &check.cases[number], &mut |played| {
                let recipe = played.recipe(check);
                see(&played.run, played.findings(check), recipe)
            });
    }

    fn breaks(&mut self, recipe: &RunRecipe, requirement: usize) -> bool {
        let (check, case) = (self.check, recipe.case());
        let mut run = check.start(recipe, false, false);
        check.finish(&mut run, &case);
        shows(
            check,
            &violations(check, &case, &run),
            requirement,
            self.least,
        )
    }

    fn choices(&mut self, recipe: &RunRecipe) -> Vec<Choice> {
        let (mut run, case) = (self.check.start(recipe, false, true), recipe.case());
        if let (RecipeDraw::Directed(scripts), Some(first)) = (&recipe.draw, case.faults.first()) {
            run.run_up_to(first.at_ns);
            if let (Some(explorer), Some(script)) = (run.explorer(), scripts.get(1)) {
                explorer.begin(Tape::new(script.clone(), None));
            }
        }
        self.check.finish(&mut run, &case);
        choices_of(&run)
    }

    fn repeat(&mut self, recipe: &RunRecipe, seed: u64, observes: bool) -> Repetition {
        let (check, mut case) = (
            self.check,
            Case {
                seed,
                ..recipe.case()
            },
        );
        let (mut start, at) = (recipe.draw.clone(), case.first_at());
        if let RecipeDraw::Directed(scripts) = &mut start {
            scripts.truncate(1);
        }
        if let Some(draws) = check.draws.as_ref().filter(|_| !case.faults.is_empty()) {
            let model = self.player.before(check, (start, recipe.seed), at).fork();
            let own = self.player.before(check, (RecipeDraw::Random, seed), at);
            for subject in case.faults.iter_mut().map(|it| &mut it.mishap.subject) {
                *subject = counterpart(&draws.states.symmetry, subject, model.swarm(), own.swarm());
            }
        }
        let mut shown = Repetition::default();
        self.player
            .play_random(check, &case, (at, 0), &mut |played| {
                shown.broken = played
                    .violations(check)
                    .into_iter()
                    .map(|it| it.0)
                    .collect();
                shown.findings.extend(
                    observes
                        .then(|| played.findings(check))
                        .into_iter()
                        .flatten(),
                );
                true
            });
        shown
    }
}
