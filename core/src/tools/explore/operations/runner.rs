//! Plays the [recipes](RunRecipe) of a search for sequences, and caches the runs that they share.

use super::branch::{FaultSource, SequenceBranch};
use super::play::SequencePlayer;
use super::space::SearchSpace;
use super::tree::SequenceTree;
use crate::base::collections::FlatMap;
use crate::base::rng::Stream;
use crate::state::chance::{Choice, DrawScript, Tape};
use crate::tools::explore::requirements::symmetry::counterpart;
use crate::tools::explore::scheduler::draws::choices_of;
use crate::tools::explore::scheduler::recipe::{
    DrawVisitor, RecipeDraw, RecipeKey, RecipeRunner, Repetition, RunRecipe,
};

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
    model: Option<(RecipeKey, Vec<SequenceBranch>)>,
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
            model: None,
        }
    }

    fn start(&mut self, recipe: &RunRecipe) -> SequenceBranch {
        let space = self.space;
        if !recipe.choices.is_empty() {
            return space.start_of(recipe, false);
        }
        let known = self.starts.entry((recipe.seed, recipe.draw.clone()));
        known
            .or_insert_with(|| space.start_of(recipe, false))
            .clone()
    }

    /// Returns the cluster of a recipe before its first step, and after each.
    pub(crate) fn branches(&mut self, recipe: &RunRecipe) -> Vec<SequenceBranch> {
        if let RecipeDraw::Directed(scripts) = &recipe.draw {
            return self.drawn(recipe, &|step| Tape::new(scripts[step].clone(), None), true);
        }
        let mut all = vec![self.start(recipe)];
        for operation in recipe.steps() {
            let mut branch = all[all.len() - 1].clone();
            (self.space).advance(
                &mut branch,
                operation,
                FaultSource::Replayed(&recipe.faults),
            );
            all.push(branch);
        }
        all
    }

    /// Like [`Self::branches`], but `tape` decides each step, and the run records its choices. With
    /// `has_faults`, the tapes decide the failures too.
    fn drawn(
        &self,
        recipe: &RunRecipe,
        tape: &dyn Fn(usize) -> Tape,
        has_faults: bool,
    ) -> Vec<SequenceBranch> {
        let source = if has_faults {
            FaultSource::Tape { has_marks: false }
        } else {
            FaultSource::Replayed(&recipe.faults)
        };
        let mut all = vec![self.space.start_with_choices(recipe.seed, tape(0), true)];
        for (step, operation) in recipe.steps().enumerate() {
            let mut branch = all[step].clone();
            if step > 0 {
                branch.begin(tape(step));
            }
            self.space.advance(&mut branch, operation, source);
            all.push(branch);
        }
        all
    }
}

impl RecipeRunner for SequenceRunner<'_> {
    fn seed(&self) -> u64 {
        self.space.scenario.seed
    }

    fn repeat_count(&self) -> usize {
        self.space
            .symmetry
            .as_ref()
            .map_or(0, |_| self.space.repeat_count)
    }

    fn each_draw(&mut self, number: usize, see: DrawVisitor<'_>) {
        let space = self.space;
        let run = &*self.tree.run(space, number);
        space.each_draw(&mut self.player, (run, &mut None), &mut |branch| {
            let recipe = run.recipe(branch);
            see(
                &branch.run,
                space.findings(branch).unwrap_or_default(),
                recipe,
            )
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
            _ => Some(self.space.follow(self.space.start_of(recipe, true), recipe)),
        };
        ended.map(|it| choices_of(&it.run)).unwrap_or_default()
    }

    fn repeat(&mut self, recipe: &RunRecipe, seed: u64, observes: bool) -> Repetition {
        let (space, key) = (self.space, recipe.key());
        let Some(symmetry) = &space.symmetry else {
            return Repetition::default();
        };
        let model = self.model.take().filter(|it| it.0 == key);
        let model = model.unwrap_or_else(|| (key, self.branches(recipe)));
        let mut branch = self.start(&RunRecipe {
            seed,
            draw: RecipeDraw::Random,
            ..RunRecipe::default()
        });
        let mut faults = recipe.faults.clone();
        for (step, (mut operation, model)) in recipe.steps().zip(&model.1).enumerate() {
            let own =
                |name: &str| counterpart(symmetry, name, model.run.swarm(), branch.run.swarm());
            if let Some(original) = operation
                .map(|it| &space.operations[it])
                .filter(|it| it.is_on_nodes())
            {
                let subject = own(&original.subject);
                operation = space
                    .operations
                    .iter()
                    .position(|it| it.kind == original.kind && it.subject == subject)
                    .or(operation);
            }
            for fault in faults.iter_mut().filter(|it| it.step == step) {
                fault.fault.mishap.subject = own(&fault.fault.mishap.subject);
            }
            space.advance(&mut branch, operation, FaultSource::Replayed(&faults));
        }
        self.model = Some(model);
        Repetition {
            broken: space.broken(&branch),
            findings: observes
                .then(|| space.findings(&branch))
                .flatten()
                .unwrap_or_default(),
        }
    }

    fn failing(&mut self, mut recipe: RunRecipe, requirement: usize) -> Option<RunRecipe> {
        let (space, all) = (self.space, &recipe.operations);
        if !(0..all.len()).all(|at| space.may_follow(&all[..at], all[at])) {
            return None;
        }
        if self.breaks(&recipe, requirement) {
            return Some(recipe);
        }
        // Retry with other ties and timing, because a sampled search may have missed those under
        // which fewer operations are enough.
        let is_open = !self.is_whole && !all.is_empty() && recipe.draw == RecipeDraw::Own;
        let mut draws = (0..self.repeat_count() / 4)
            .filter(|_| is_open)
            .filter_map(|draw| {
                let tape = |step| {
                    let purpose = format!("draw {draw} of step {step}");
                    Tape::new(
                        DrawScript::default(),
                        (draw > 0).then(|| Stream::new(recipe.seed, &purpose)),
                    )
                };
                self.drawn(&recipe, &tape, false).pop()
            });
        let branch = draws.find(|it| space.broken(it).contains(&requirement))?;
        recipe.choices = choices_of(&branch.run);
        Some(recipe)
    }
}
