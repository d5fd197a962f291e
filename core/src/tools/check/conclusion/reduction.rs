//! Reduces the [`RunRecipe`] of a counterexample to the operations, failures and choices that the
//! violation needs.

use crate::base::collections::FlatSet;
use crate::state::chance::{Choice, ChoiceKind, ChoiceValue};
use crate::tools::check::rounds::recipe::{RecipeDraw, RecipeRunner, RunRecipe};

impl RunRecipe {
    /// Returns a recipe that a scenario can hold, and that breaks the requirement too. It has the
    /// seed of the search, and names the choices of this run if it needs them. Only if that fails
    /// does a random run keep its seed.
    pub(crate) fn written(self, runner: &mut dyn RecipeRunner, requirement: usize) -> Self {
        if self.draw == RecipeDraw::Own {
            return self;
        }

        let mut written = Self {
            seed: runner.seed(),
            draw: RecipeDraw::Own,
            ..self.clone()
        };
        if !runner.breaks(&written, requirement) {
            written.choices = runner.choices(&self);
            if self.draw == RecipeDraw::Random && !runner.breaks(&written, requirement) {
                return self;
            }
        }
        written
    }

    /// Drops the failures, operations, ties and timings that the run does not need to break the
    /// requirement.
    pub(crate) fn reduced(mut self, runner: &mut dyn RecipeRunner, requirement: usize) -> Self {
        self = self.written(runner, requirement);
        loop {
            let shorter = self
                .shorter()
                .find_map(|it| runner.failing(it, requirement));
            let Some(shorter) = shorter else { break };
            self = shorter;
        }

        self.choices = needed_choices(self.choices.clone(), &mut |choices| {
            let candidate = Self {
                choices: choices.to_vec(),
                ..self.clone()
            };
            runner.breaks(&candidate, requirement)
        });
        self
    }

    /// Returns every copy of this [`RunRecipe`] that lacks one failure or one operation.
    fn shorter(&self) -> impl Iterator<Item = Self> {
        let without_fault = (0..self.faults.len()).map(|index| self.without_fault(index));
        let without_operation =
            (0..self.operations.len()).map(|index| self.without_operation(index));
        without_fault.chain(without_operation)
    }

    fn without_fault(&self, index: usize) -> Self {
        let mut recipe = self.clone();
        recipe.faults.remove(index);
        recipe
    }

    fn without_operation(&self, index: usize) -> Self {
        let mut recipe = self.clone();
        recipe.operations.remove(index);

        for fault in recipe.faults.iter_mut().filter(|it| it.step > index) {
            // A failure during the removed operation now strikes after the step before it.
            if fault.step == index + 1 {
                fault.moment = None;
            }
            fault.step -= 1;
        }
        recipe
    }
}

/// Drops each [`Choice`] without which `fails` stays true: all at once, then by kind, then in ever
/// smaller groups.
fn needed_choices(choices: Vec<Choice>, fails: &mut dyn FnMut(&[Choice]) -> bool) -> Vec<Choice> {
    let mut reducer = ChoiceReducer { choices, fails };
    reducer.try_without(&|_, _| true);
    reducer.drop_kinds();
    reducer.drop_groups();
    for index in 0..reducer.choices.len() {
        reducer.shorten_order(index);
    }
    reducer.choices
}

struct ChoiceReducer<'f> {
    choices: Vec<Choice>,
    /// Whether the run breaks its requirement with some choices.
    fails: &'f mut dyn FnMut(&[Choice]) -> bool,
}

impl ChoiceReducer<'_> {
    /// Drops some choices if the run still fails without them. `is_dropped` gets each choice with
    /// its index.
    fn try_without(&mut self, is_dropped: &dyn Fn(usize, &Choice) -> bool) {
        let kept: Vec<Choice> = self
            .choices
            .iter()
            .enumerate()
            .filter(|&(index, choice)| !is_dropped(index, choice))
            .map(|(_, choice)| choice.clone())
            .collect();
        if kept.len() < self.choices.len() && (self.fails)(&kept) {
            self.choices = kept;
        }
    }

    fn drop_kinds(&mut self) {
        let kinds: FlatSet<ChoiceKind> = self.choices.iter().map(|it| it.kind).collect();
        for kind in kinds.into_iter().rev() {
            self.try_without(&|_, choice| choice.kind == kind);
        }
    }

    /// Tries to drop each quarter of the choices, then each eighth, and so on.
    fn drop_groups(&mut self) {
        let mut size = self.choices.len().div_ceil(4);
        while size > 0 {
            let count_before = self.choices.len();
            for first in (0..count_before).step_by(size).rev() {
                self.try_without(&|index, _| (first..first + size).contains(&index));
            }

            // Dropping one choice can make a later one needless, so single choices are tried until
            // none can be dropped.
            size /= 2;
            if self.choices.len() < count_before {
                size = size.max(1);
            }
        }
    }

    /// If the choice at `index` fixes an order of names, shortens that to a prefix. Usually only
    /// the first few names matter.
    fn shorten_order(&mut self, index: usize) {
        let ChoiceValue::Order(names) = &self.choices[index].is else {
            return;
        };

        let mut length = 1;
        while length < names.len() {
            let mut shorter = self.choices.clone();
            shorter[index].is = ChoiceValue::Order(names[..length].to_vec());
            if (self.fails)(&shorter) {
                self.choices = shorter;
                return;
            }
            length += (length / 2).max(1);
        }
    }
}
