//! A [`RunRecipe`] is one run of either search. The conclusion works on recipes, and has a
//! [`RecipeRunner`] play them.

use crate::run::report::finding::SwarmFinding;
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::Simulation;
use crate::state::chance::{Choice, DrawScript};
use crate::tools::check::requirements::fault::{Case, TimedFault};

/// All that is needed to repeat a run of a search.
#[derive(Clone, Debug, Default)]
pub(crate) struct RunRecipe {
    pub(crate) seed: u64,
    /// The indexes of the operations. A check without `--depth` has none.
    pub(crate) operations: Vec<usize>,
    pub(crate) faults: Vec<BranchFault>,
    pub(crate) draw: RecipeDraw,
    /// The ties and timings that the run fixes beyond those of the scenario.
    pub(crate) choices: Vec<Choice>,
}

/// What decides the ties and timings that a [`RunRecipe`] does not fix.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum RecipeDraw {
    /// The scenario's own rule decides them, as in `swarmlab run`.
    #[default]
    Own,
    /// The scripts of a directed run decide them: one for the set-up, and one for each later part
    /// of the run.
    Directed(Vec<DrawScript>),
    /// The seed draws them with the odds of a real swarm.
    Random,
}

/// A failure, with its position in a sequence of operations.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct BranchFault {
    /// The number of operations that began before the failure.
    pub(crate) step: usize,
    /// The index of the failure's moment among those of the current operation. None if no operation
    /// is in progress.
    pub(crate) moment: Option<usize>,
    /// The part of the time from `moment` until just before the next change that passes before the
    /// failure.
    pub(crate) delay_permille: u64,
    pub(crate) fault: TimedFault,
}

/// Identifies a [`RunRecipe`] in a cache.
pub(crate) type RecipeKey = (u64, Vec<usize>, Vec<BranchFault>, RecipeDraw, Vec<String>);

/// Receives a finished run with its findings and its recipe. Returns true to get the next one.
pub(crate) type DrawVisitor<'v> =
    &'v mut dyn FnMut(&Simulation, Vec<SwarmFinding>, RunRecipe) -> bool;

/// What a [`Repetition`] has to show.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RepetitionScope {
    /// Only the broken requirements.
    Requirements,
    /// The broken requirements and the findings.
    Findings,
}

/// What a repetition of a [`RunRecipe`] has shown.
#[derive(Clone, Debug, Default)]
pub(crate) struct Repetition {
    /// The indexes of the broken requirements.
    pub(crate) broken: Vec<usize>,
    /// The findings, if they were asked for.
    pub(crate) findings: Vec<SwarmFinding>,
}

/// Repeats the runs of one search.
pub(crate) trait RecipeRunner {
    /// Returns the seed of the search.
    fn seed(&self) -> u64;

    /// Returns how many repetitions measure odds. That is 0 if the user has fixed the draws.
    fn repeat_count(&self) -> usize;

    /// Plays the draws of the search's run with this number again.
    fn each_draw(&mut self, number: usize, visit: DrawVisitor<'_>);

    /// Plays a recipe that is not [directed](RecipeDraw::Directed), and returns whether it breaks a
    /// requirement.
    fn breaks(&mut self, recipe: &RunRecipe, requirement: usize) -> bool;

    /// Plays a recipe, and returns every choice that its run has made.
    fn choices(&mut self, recipe: &RunRecipe) -> Vec<Choice>;

    /// Plays the operations and failures of a recipe with another seed, at the odds of a real
    /// swarm. If that seed gives the tasks of a node to an equal one, that node takes its place.
    fn repeat(&mut self, recipe: &RunRecipe, seed: u64, scope: RepetitionScope) -> Repetition;

    /// Returns the shortened [`RunRecipe`] if it still breaks the requirement. An implementation
    /// may try other ties and timings to make it break, and return the recipe with those.
    fn failing(&mut self, recipe: RunRecipe, requirement: usize) -> Option<RunRecipe> {
        self.breaks(&recipe, requirement).then_some(recipe)
    }
}

impl RunRecipe {
    pub(crate) fn of_case(case: &Case, draw: RecipeDraw) -> Self {
        let faults = case.faults.iter().map(|fault| BranchFault {
            step: 0,
            moment: None,
            delay_permille: 0,
            fault: fault.clone(),
        });
        Self {
            seed: case.seed,
            faults: faults.collect(),
            draw,
            ..Self::default()
        }
    }

    /// Returns the seed and the failures of a recipe without operations.
    pub(crate) fn case(&self) -> Case {
        Case {
            seed: self.seed,
            faults: self.faults.iter().map(|it| it.fault.clone()).collect(),
        }
    }

    pub(crate) fn key(&self) -> RecipeKey {
        (
            self.seed,
            self.operations.clone(),
            self.faults.clone(),
            self.draw.clone(),
            self.choices.iter().map(ToString::to_string).collect(),
        )
    }

    /// Gives a scenario the seed, the ties and the timings of the recipe.
    pub(crate) fn apply_choices_to(&self, scenario: &mut ParsedScenario) {
        let user_choices = scenario.choices.entries().iter();
        scenario.choices = user_choices.chain(&self.choices).cloned().collect();
        scenario.seed = self.seed;
        if self.draw == RecipeDraw::Random {
            scenario.ties = scenario.ties.for_odds();
        }
    }

    /// Yields `None` for the set-up, and then the index of each operation.
    pub(crate) fn steps(&self) -> impl Iterator<Item = Option<usize>> {
        std::iter::once(None).chain(self.operations.iter().copied().map(Some))
    }
}
