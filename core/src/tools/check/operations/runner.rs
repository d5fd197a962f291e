//! Plays the [recipes](RunRecipe) of a search for sequences, and caches the runs that they share.

use super::branch::{FaultSource, SequenceBranch};
use super::play::SequencePlayer;
use super::space::{ChoiceRecording, SearchSpace};
use super::tree::SequenceTree;
use crate::base::collections::FlatMap;
use crate::base::rng::Stream;
use crate::state::chance::{Choice, DrawScript, Tape};
use crate::tools::check::requirements::symmetry::counterpart;
use crate::tools::check::rounds::draws::choices_of;
use crate::tools::check::rounds::recipe::{
    DrawVisitor, RecipeDraw, RecipeKey, RecipeRunner, Repetition, RepetitionScope, RunRecipe,
};

/// A shortened recipe is retried in one draw for so many repetitions that measure odds.
const REPEATS_PER_RETRY: usize = 4;

/// The [`RecipeRunner`] of a search for sequences.
pub(crate) struct SequenceRunner<'s> {
    pub(crate) space: &'s SearchSpace,
    tree: &'s SequenceTree,
    /// Whether the search has tried every choice, and so cannot have missed a shorter
    /// counterexample.
    is_whole: bool,
    pub(crate) player: SequencePlayer,
    /// The cluster after the set-up, by its seed and by what decides its ties.
    starts: FlatMap<(u64, RecipeDraw), SequenceBranch>,
    /// The requirements that each recipe breaks. Several counterexamples try the same recipes.
    broken: FlatMap<RecipeKey, Vec<usize>>,
    /// The last recipe that was repeated, with its cluster before each step.
    last_repeated: Option<(RecipeKey, Vec<SequenceBranch>)>,
}

impl<'s> SequenceRunner<'s> {
    pub(crate) fn new(space: &'s SearchSpace, tree: &'s SequenceTree, is_whole: bool) -> Self {
        Self {
            space,
            tree,
            is_whole,
            player: SequencePlayer::default(),
            starts: FlatMap::new(),
            broken: FlatMap::new(),
            last_repeated: None,
        }
    }

    fn start(&mut self, recipe: &RunRecipe) -> SequenceBranch {
        let space = self.space;
        if !recipe.choices.is_empty() {
            return space.start_of(recipe, ChoiceRecording::Off);
        }
        let cached = self.starts.entry((recipe.seed, recipe.draw.clone()));
        cached
            .or_insert_with(|| space.start_of(recipe, ChoiceRecording::Off))
            .clone()
    }

    /// Returns the cluster of a recipe before its first step, and after each.
    pub(crate) fn branches(&mut self, recipe: &RunRecipe) -> Vec<SequenceBranch> {
        if let RecipeDraw::Directed(scripts) = &recipe.draw {
            let tape_of = |step: usize| Tape::new(scripts[step].clone(), None);
            return self.directed_branches(
                recipe,
                &tape_of,
                FaultSource::Tape {
                    hashes_idle_states: false,
                },
            );
        }

        let mut branches = vec![self.start(recipe)];
        for operation in recipe.steps() {
            let mut branch = branches[branches.len() - 1].clone();
            self.space.advance(
                &mut branch,
                operation,
                FaultSource::Replayed(&recipe.faults),
            );
            branches.push(branch);
        }
        branches
    }

    /// Like [`Self::branches`], but empties `last_repeated`, and uses it if it has the recipe's
    /// `key`. A recipe is repeated with many seeds in a row, so the caller puts the result back.
    fn take_cached_branches(&mut self, recipe: &RunRecipe, key: &RecipeKey) -> Vec<SequenceBranch> {
        match self.last_repeated.take() {
            Some((last_key, branches)) if last_key == *key => branches,
            _ => self.branches(recipe),
        }
    }

    /// Like [`Self::branches`], but a tape decides each step, and the run records its choices.
    fn directed_branches(
        &self,
        recipe: &RunRecipe,
        tape_of: &dyn Fn(usize) -> Tape,
        source: FaultSource<'_>,
    ) -> Vec<SequenceBranch> {
        let start = self
            .space
            .start_with_choices(recipe.seed, tape_of(0), ChoiceRecording::On);
        let mut branches = vec![start];
        for (step, operation) in recipe.steps().enumerate() {
            let mut branch = branches[step].clone();
            if step > 0 {
                branch.begin(tape_of(step));
            }
            self.space.advance(&mut branch, operation, source);
            branches.push(branch);
        }
        branches
    }

    /// Plays a recipe with other ties and timing, and returns the cluster at its end. Draw 0 has
    /// the default choices, and the others have random ones.
    fn redraw(&self, recipe: &RunRecipe, draw: usize) -> Option<SequenceBranch> {
        let tape_of = |step| {
            let purpose = format!("draw {draw} of step {step}");
            let rng = (draw > 0).then(|| Stream::new(recipe.seed, &purpose));
            Tape::new(DrawScript::default(), rng)
        };
        self.directed_branches(recipe, &tape_of, FaultSource::Replayed(&recipe.faults))
            .pop()
    }

    /// Returns the index of the operation that does the same as the one at `index`, but to the node
    /// that `node_for` gives. Returns `index` if there is none.
    fn retargeted_operation(&self, index: usize, node_for: &dyn Fn(&str) -> String) -> usize {
        let operations = &self.space.operations;
        let original = &operations[index];
        if !original.is_on_nodes() {
            return index;
        }

        let subject = node_for(&original.subject);
        operations
            .iter()
            .position(|it| it.kind == original.kind && it.subject == subject)
            .unwrap_or(index)
    }
}

impl RecipeRunner for SequenceRunner<'_> {
    fn seed(&self) -> u64 {
        self.space.scenario.seed
    }

    fn repeat_count(&self) -> usize {
        if self.space.symmetry.is_some() {
            self.space.repeat_count
        } else {
            0
        }
    }

    fn each_draw(&mut self, number: usize, visit: DrawVisitor<'_>) {
        let space = self.space;
        let run = &*self.tree.run(space, number);
        space.each_draw(&mut self.player, run, &mut |branch| {
            let recipe = run.recipe(branch);
            let findings = space.findings(branch).unwrap_or_default();
            visit(&branch.run, findings, recipe)
        });
    }

    fn breaks(&mut self, recipe: &RunRecipe, requirement: usize) -> bool {
        let key = recipe.key();
        if !self.broken.contains_key(&key) {
            let branch = self.space.follow(self.start(recipe), recipe);
            self.broken.insert(key.clone(), self.space.broken(&branch));
        }
        self.broken[&key].contains(&requirement)
    }

    fn choices(&mut self, recipe: &RunRecipe) -> Vec<Choice> {
        let ended = match recipe.draw {
            RecipeDraw::Directed(_) => self.branches(recipe).pop(),
            _ => {
                let start = self.space.start_of(recipe, ChoiceRecording::On);
                Some(self.space.follow(start, recipe))
            }
        };
        ended.map(|it| choices_of(&it.run)).unwrap_or_default()
    }

    /// Plays the operations and failures of `recipe` with the random ties and timing of `seed`.
    /// The result is empty if the search does not vary ties and timing.
    fn repeat(&mut self, recipe: &RunRecipe, seed: u64, scope: RepetitionScope) -> Repetition {
        let space = self.space;
        let Some(symmetry) = &space.symmetry else {
            return Repetition::default();
        };

        let key = recipe.key();
        let originals = self.take_cached_branches(recipe, &key);

        let mut branch = self.start(&RunRecipe {
            seed,
            draw: RecipeDraw::Random,
            ..RunRecipe::default()
        });
        let mut faults = recipe.faults.clone();
        for (step, (operation, original)) in recipe.steps().zip(&originals).enumerate() {
            // Aim at the nodes that have the tasks which the original targets had before this step.
            let node_for =
                |name: &str| counterpart(symmetry, name, original.run.swarm(), branch.run.swarm());
            let operation = operation.map(|index| self.retargeted_operation(index, &node_for));
            for planned in faults.iter_mut().filter(|it| it.step == step) {
                let failure = &mut planned.fault.mishap;
                failure.subject = node_for(&failure.subject);
            }
            space.advance(&mut branch, operation, FaultSource::Replayed(&faults));
        }
        self.last_repeated = Some((key, originals));

        let broken = space.broken(&branch);
        let findings = if scope == RepetitionScope::Findings {
            space.findings(&branch).unwrap_or_default()
        } else {
            Vec::new()
        };
        Repetition { broken, findings }
    }

    fn failing(&mut self, mut recipe: RunRecipe, requirement: usize) -> Option<RunRecipe> {
        let space = self.space;
        let path = &recipe.operations;
        let is_possible = (0..path.len()).all(|step| space.may_follow(&path[..step], path[step]));
        if !is_possible {
            return None;
        }
        if self.breaks(&recipe, requirement) {
            return Some(recipe);
        }

        // Retry with other ties and timing, because a sampled search may have missed those under
        // which fewer operations are enough.
        if self.is_whole || path.is_empty() || recipe.draw != RecipeDraw::Own {
            return None;
        }
        let branch = (0..self.repeat_count() / REPEATS_PER_RETRY)
            .filter_map(|draw| self.redraw(&recipe, draw))
            .find(|branch| space.broken(branch).contains(&requirement))?;
        recipe.choices = choices_of(&branch.run);
        Some(recipe)
    }
}
