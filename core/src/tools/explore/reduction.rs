//! Reduces a counterexample of either search to the operations, failures and choices that it needs.

use super::fault::TimedFault;
use crate::base::collections::FlatSet;
use crate::state::chance::{Choice, ChoiceKind, ChoiceList, ChoiceValue};

/// Up to this many choices of a story are dropped one by one.
const SINGLY_DROPPED_MAX: usize = 40;
/// The longest beginning of an order that is tried in place of all of it.
const ORDER_LENGTH_MAX: usize = 4;

/// All that is needed to repeat a run of a search.
#[derive(Clone, Debug, Default)]
pub(super) struct RunRecipe {
    pub(super) seed: u64,
    /// The indexes of the operations. A check without `--depth` has none.
    pub(super) operations: Vec<usize>,
    pub(super) faults: Vec<BranchFault>,
    pub(super) choices: Vec<Choice>,
}

/// A failure in a sequence.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct BranchFault {
    /// The number of operations that have begun.
    pub(super) step: usize,
    /// The number of moments of that operation before it; none if the operation is over.
    pub(super) moment: Option<usize>,
    /// Whether it strikes just before the next change, instead of just after that moment.
    pub(super) is_late: bool,
    pub(super) fault: TimedFault,
}

/// Repeats runs of one search.
pub(super) trait RecipeRunner {
    /// Whether the run of a recipe breaks the requirement with this index.
    fn breaks(&mut self, recipe: &RunRecipe, requirement: usize) -> bool;

    /// Returns a shortened recipe if it still breaks the requirement. It may get other choices for that.
    fn failing(&mut self, recipe: RunRecipe, requirement: usize) -> Option<RunRecipe> {
        self.breaks(&recipe, requirement).then_some(recipe)
    }
}

impl RunRecipe {
    /// Drops the failures, operations and choices without which the run still breaks a requirement.
    pub(super) fn reduced(mut self, runner: &mut dyn RecipeRunner, requirement: usize) -> Self {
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

    /// Its choices after those that a scenario has.
    pub(super) fn choices_after(&self, own: &ChoiceList) -> ChoiceList {
        own.entries().iter().chain(&self.choices).cloned().collect()
    }

    /// Returns none for the start, and then each operation.
    pub(super) fn steps(&self) -> impl Iterator<Item = Option<usize>> {
        [None]
            .into_iter()
            .chain(self.operations.iter().copied().map(Some))
    }

    /// Those with one failure or one operation less.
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

/// Drops the choices that a failure does not need: whole kinds first, then single ones.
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
    if choices.len() <= SINGLY_DROPPED_MAX {
        for dropped in (0..choices.len()).rev() {
            try_without(&mut choices, &|index, _| index == dropped);
        }
    }
    // Of an order, mostly the first few names count.
    for index in 0..choices.len().min(SINGLY_DROPPED_MAX) {
        let ChoiceValue::Order(names) = choices[index].is.clone() else {
            continue;
        };
        let mut shorter = (1..names.len().min(ORDER_LENGTH_MAX + 1)).map(|length| {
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
