//! Reduces the [`RunRecipe`] of a counterexample to the operations, failures and choices that the violation needs.

use super::fault::TimedFault;
use crate::base::collections::FlatSet;
use crate::state::chance::{Choice, ChoiceKind, ChoiceList, ChoiceValue};

/// Ties and timings are dropped one at a time only if a counterexample fixes at most this many.
const SINGLY_DROPPED_MAX: usize = 40;
/// When a [`Choice`] fixes the order of a list of names, prefixes of up to this length are tried in its place.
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

/// A failure, with its position in a sequence of operations.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct BranchFault {
    /// The number of operations that began before the failure.
    pub(super) step: usize,
    /// The index of the failure's moment among those of the current operation. None if no operation is in progress.
    pub(super) moment: Option<usize>,
    /// Whether the failure is delayed from `moment` until just before the next change.
    pub(super) is_late: bool,
    pub(super) fault: TimedFault,
}

/// Repeats runs of one search.
pub(super) trait RecipeRunner {
    /// Runs a [`RunRecipe`], and returns whether it breaks the requirement with this index.
    fn breaks(&mut self, recipe: &RunRecipe, requirement: usize) -> bool;

    /// Returns the shortened [`RunRecipe`] if it still breaks the requirement. An implementation may try other ties and
    /// timings to make it break, and return the recipe with those.
    fn failing(&mut self, recipe: RunRecipe, requirement: usize) -> Option<RunRecipe> {
        self.breaks(&recipe, requirement).then_some(recipe)
    }
}

impl RunRecipe {
    /// Drops the failures, operations, ties and timings that the run does not need to break the requirement.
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

    /// Returns the ties and timings that the scenario fixes (`own`), followed by those that this run needs.
    pub(super) fn choices_after(&self, own: &ChoiceList) -> ChoiceList {
        own.entries().iter().chain(&self.choices).cloned().collect()
    }

    /// Yields `None` for the set-up, and then the index of each operation.
    pub(super) fn steps(&self) -> impl Iterator<Item = Option<usize>> {
        [None]
            .into_iter()
            .chain(self.operations.iter().copied().map(Some))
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

/// Drops each [`Choice`] without which `fails` stays true: all at once, then by kind, then one by one if few are left.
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
    // Dropping one choice can make a later one needless, so go on until none can be dropped.
    let mut count = SINGLY_DROPPED_MAX + 1;
    while choices.len() < count {
        count = choices.len();
        for dropped in (0..choices.len()).rev() {
            try_without(&mut choices, &|index, _| index == dropped);
        }
    }
    // Shorten each fixed order of names to a prefix, because usually only the first few names matter.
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
