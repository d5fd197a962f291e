//! Reduces the [`RunRecipe`] of a counterexample to the operations, failures and choices that the
//! violation needs.

use crate::base::collections::FlatSet;
use crate::state::chance::{Choice, ChoiceKind, ChoiceValue};
use crate::tools::explore::scheduler::recipe::{RecipeDraw, RecipeRunner, RunRecipe};

impl RunRecipe {
    /// Returns a recipe that a scenario can hold, and that breaks the requirement too. It has the
    /// seed of the search, and names the choices of this run if it needs them. Only if that fails
    /// does a random run keep its seed.
    pub(crate) fn written(self, runner: &mut dyn RecipeRunner, requirement: usize) -> Self {
        if self.draw == RecipeDraw::Own {
            return self;
        }
        let mut own = Self {
            seed: runner.seed(),
            draw: RecipeDraw::Own,
            ..self.clone()
        };
        if !runner.breaks(&own, requirement) {
            own.choices = runner.choices(&self);
            if self.draw == RecipeDraw::Random && !runner.breaks(&own, requirement) {
                return self;
            }
        }
        own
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
        self.choices = needed(self.choices.clone(), &mut |choices| {
            runner.breaks(
                &Self {
                    choices: choices.to_vec(),
                    ..self.clone()
                },
                requirement,
            )
        });
        self
    }

    /// Returns every copy of this [`RunRecipe`] that lacks one failure or one operation.
    fn shorter(&self) -> impl Iterator<Item = Self> {
        let without_fault = (0..self.faults.len()).map(|index| {
            let mut recipe = self.clone();
            recipe.faults.remove(index);
            recipe
        });
        without_fault.chain((0..self.operations.len()).map(|index| {
            let mut recipe = self.clone();
            recipe.operations.remove(index);
            for fault in recipe.faults.iter_mut().filter(|it| it.step > index) {
                fault.moment.take_if(|_| fault.step == index + 1);
                fault.step -= 1;
            }
            recipe
        }))
    }
}

/// Drops each [`Choice`] without which `fails` stays true: all at once, then by kind, then in ever
/// smaller groups.
fn needed(mut choices: Vec<Choice>, fails: &mut dyn FnMut(&[Choice]) -> bool) -> Vec<Choice> {
    let mut try_without = |choices: &mut Vec<Choice>,
                           is_dropped: &dyn Fn(usize, &Choice) -> bool| {
        let kept = choices
            .iter()
            .enumerate()
            .filter(|&(index, it)| !is_dropped(index, it));
        let kept: Vec<Choice> = kept.map(|(_, it)| it.clone()).collect();
        if kept.len() < choices.len() && fails(&kept) {
            *choices = kept;
        }
    };
    try_without(&mut choices, &|_, _| true);
    let kinds: FlatSet<ChoiceKind> = choices.iter().map(|it| it.kind).collect();
    for kind in kinds.into_iter().rev() {
        try_without(&mut choices, &|_, it| it.kind == kind);
    }
    let mut size = choices.len().div_ceil(4);
    while size > 0 {
        let count = choices.len();
        for first in (0..count).step_by(size).rev() {
            try_without(&mut choices, &|index, _| {
                (first..first + size).contains(&index)
            });
        }
        // Dropping one choice can make a later one needless, so single choices are tried until none
        // can be dropped.
        size = (size / 2).max((choices.len() < count).into());
    }
    // Shorten each fixed order of names to a prefix, because usually only the first few names
    // matter.
    for index in 0..choices.len() {
        let ChoiceValue::Order(names) = choices[index].is.clone() else {
            continue;
        };
        let lengths = std::iter::successors(Some(1), |it| Some(it + 1.max(it / 2)));
        let mut shorter = lengths.take_while(|&it| it < names.len()).map(|length| {
            let mut shorter = choices.clone();
            shorter[index].is = ChoiceValue::Order(names[..length].to_vec());
            shorter
        });
        if let Some(shorter) = shorter.find(|it| fails(it)) {
            choices = shorter;
        }
    }
    choices
}
