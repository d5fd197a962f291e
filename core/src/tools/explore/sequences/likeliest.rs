//! Finds the likeliest of the shortest counterexamples to a requirement.
//!
//! [`CounterexampleFinder`] turns a violating run into a [`RunRecipe`] that `swarmlab run` can repeat, reduces the
//! recipe, and measures its odds. If the violation is rare, the finder compares it with equally short ones.

use super::Counterexample;
use super::branch::{FaultSource, SequenceBranch};
use super::play::SequencePlayer;
use super::space::SearchSpace;
use super::tree::TreeRun;
use crate::base::collections::{FlatMap, FlatSet};
use crate::base::rng::Stream;
use crate::run::report::verdict::Odds;
use crate::state::chance::{DrawScript, Likeness, Tape};
use crate::tools::explore::draws::choices_of;
use crate::tools::explore::likeness::counterpart;
use crate::tools::explore::odds::OddsQuestion;
use crate::tools::explore::reduction::{BranchFault, RecipeRunner, RunRecipe};

/// The number of random runs that measure the odds, for a small and for a large cluster.
const ODDS_RUN_COUNTS: [usize; 2] = [100, 20];
/// How many ties and timings are tried to make a shortened [`RunRecipe`] fail, for a small and for a large cluster.
const RETRY_COUNTS: [u64; 2] = [24, 2];
/// The maximum number of simulations that look for a likelier counterexample, for a small and for a large cluster.
const RIVAL_DRAW_COUNTS: [usize; 2] = [200, 8];
/// The maximum number of alternative counterexamples whose odds are compared, for a small and for a large cluster.
const RIVAL_COUNTS: [usize; 2] = [8, 2];
/// The number of random runs that estimate how often an alternative counterexample breaks the requirement.
const RIVAL_RUN_COUNT: usize = 12;

/// A cache key for a [`RunRecipe`]: its operations, its failures, and its ties and timing as text.
type RecipeKey = (Vec<usize>, Vec<BranchFault>, Vec<String>);

/// Builds the counterexamples of one search, and caches the runs that they share.
pub(super) struct CounterexampleFinder<'s> {
    space: &'s SearchSpace,
    /// Whether the search has tried every tie and timing, and so cannot have missed a shorter counterexample.
    is_whole: bool,
    player: SequencePlayer,
    /// Caches the cluster after the set-up. The key is the seed, and whether ties are broken at random to measure odds.
    starts: FlatMap<(u64, bool), SequenceBranch>,
    /// Caches, for each [`RunRecipe`], the requirements that it breaks with each successive seed.
    broken: FlatMap<RecipeKey, Vec<Vec<usize>>>,
    /// Caches the requirements that a [`RunRecipe`] breaks with its own seed, ties and timing. Several counterexamples
    /// try the same recipes.
    played: FlatMap<(u64, RecipeKey), Vec<usize>>,
}

impl RunRecipe {
    /// Creates a [`RunRecipe`] with the operations of `run` and these failures. It fixes no ties or timing.
    fn of(run: &TreeRun, faults: Vec<BranchFault>) -> Self {
        Self {
            seed: run.seed,
            operations: run.operations(),
            faults,
            choices: Vec::new(),
        }
    }

    fn key(&self) -> RecipeKey {
        (
            self.operations.clone(),
            self.faults.clone(),
            self.choices.iter().map(ToString::to_string).collect(),
        )
    }
}

impl<'s> CounterexampleFinder<'s> {
    pub(super) fn new(space: &'s SearchSpace, is_whole: bool) -> Self {
        Self {
            space,
            is_whole,
            player: SequencePlayer::default(),
            starts: FlatMap::new(),
            broken: FlatMap::new(),
            played: FlatMap::new(),
        }
    }

    /// Returns the counterexample for the first of some equally long runs. If fewer than half of the random runs repeat
    /// it, a limited search of `runs` looks for a likelier one.
    pub(super) fn counterexample(
        &mut self,
        runs: &[&TreeRun],
        requirement: usize,
    ) -> Counterexample {
        let (recipe, script) = self.first_breaking(runs[0], requirement);
        let recipe = self.with_choices(runs[0], recipe, script, requirement);
        let first = self.reduced(recipe, requirement);
        let Some(odds) = first.odds.filter(|it| 2 * it.broken < it.runs) else {
            return first;
        };
        let (mut best, mut best_count) = (None, odds.broken * RIVAL_RUN_COUNT / odds.runs);
        for (run, recipe, script) in self.rivals(runs, &first, requirement) {
            let recipe = self.with_choices(run, recipe, script, requirement);
            let count = self
                .odds(&recipe, requirement, RIVAL_RUN_COUNT)
                .map_or(RIVAL_RUN_COUNT, |it| it.broken);
            if count > best_count {
                (best, best_count) = (Some(recipe), count);
            }
            if best_count == RIVAL_RUN_COUNT {
                break;
            }
        }
        let rival = best.map(|it| self.reduced(it, requirement));
        rival
            .filter(|it| it.odds.is_none_or(|own| own.broken > odds.broken))
            .unwrap_or(first)
    }

    /// Returns a counterexample that only names the operations and failures with which `run` breaks a requirement.
    pub(super) fn outline(&mut self, run: &TreeRun, requirement: usize) -> Counterexample {
        self.space
            .outline(&match self.space.search.fault_count_max {
                0 => RunRecipe::of(run, Vec::new()),
                _ => self.first_breaking(run, requirement).0,
            })
    }

    /// Repeats `run` with different failures, ties and timing until it breaks the requirement. Returns the operations
    /// and failures of that repetition, and its decisions.
    fn first_breaking(&mut self, run: &TreeRun, requirement: usize) -> (RunRecipe, DrawScript) {
        let (space, mut faults, mut script) = (self.space, Vec::new(), DrawScript::default());
        if space.has_draws() {
            space.each_draw(&mut self.player, run, &mut |branch| {
                (script, faults) = (branch.tape().script(), branch.faults.clone());
                !space.broken(branch).contains(&requirement)
            });
        }
        (RunRecipe::of(run, faults), script)
    }

    /// Returns alternatives to the `known` counterexample. Each breaks the requirement with other operations or kinds
    /// of failures, and is no longer than `known`.
    fn rivals<'r>(
        &mut self,
        runs: &[&'r TreeRun],
        known: &Counterexample,
        requirement: usize,
    ) -> Vec<(&'r TreeRun, RunRecipe, DrawScript)> {
        let (space, size) = (self.space, usize::from(self.space.is_large));
        let kinds = |faults: &[BranchFault]| -> Vec<_> {
            faults.iter().map(|it| it.fault.mishap.kind).collect()
        };
        let failures = known.steps.iter().flat_map(|it| &it.faults);
        let failures: Vec<_> = failures.map(|it| it.mishap.kind).collect();
        let mut seen = FlatSet::from_iter([(runs[0].operations(), failures.clone())]);
        let (mut found, mut left) = (Vec::new(), RIVAL_DRAW_COUNTS[size]);
        for &run in runs {
            let operations = run.operations();
            if left == 0 || operations.len() > known.played.len() {
                break;
            }
            let is_done = |seen: &FlatSet<_>| seen.contains(&(operations.clone(), Vec::new()));
            if is_done(&seen) {
                continue;
            }
            space.each_draw(&mut self.player, run, &mut |branch| {
                if branch.faults.len() <= failures.len()
                    && space.broken(branch).contains(&requirement)
                    && seen.insert((operations.clone(), kinds(&branch.faults)))
                {
                    found.push((
                        run,
                        RunRecipe::of(run, branch.faults.clone()),
                        branch.tape().script(),
                    ));
                }
                left = if found.len() < RIVAL_COUNTS[size] {
                    left - 1
                } else {
                    0
                };
                left > 0 && !is_done(&seen)
            });
        }
        found
    }

    /// Adds to a [`RunRecipe`] the ties and timing of the run that broke the requirement, unless the recipe breaks it
    /// without them. `script` has the decisions that were made during that run's last operation.
    fn with_choices(
        &mut self,
        run: &TreeRun,
        mut recipe: RunRecipe,
        script: DrawScript,
        requirement: usize,
    ) -> RunRecipe {
        let space = self.space;
        if space.likeness.is_some() && !self.breaks(&recipe, requirement) {
            let scripts = run.path.iter().map(|it| it.1.clone()).chain([script]);
            let tapes = scripts.map(|it| Tape::new(it, None));
            recipe.choices = choices_of(
                &self
                    .drawn(&recipe, tapes, FaultSource::Tape { has_marks: false })
                    .run,
            );
        }
        recipe
    }

    /// Shrinks a run to the operations, faults, ties and timing needed to break the requirement. Returns it as a
    /// counterexample, with how often random runs break the requirement.
    fn reduced(&mut self, recipe: RunRecipe, requirement: usize) -> Counterexample {
        let (space, recipe) = (self.space, recipe.reduced(self, requirement));
        let start = self.start(&recipe);
        let branches = self.branches(start, &recipe);
        Counterexample {
            odds: self.odds(
                &recipe,
                requirement,
                ODDS_RUN_COUNTS[usize::from(space.is_large)],
            ),
            ..space.counterexample(&recipe, &branches, requirement)
        }
    }

    /// Runs a [`RunRecipe`] to its end, recording its ties and timing, and returns the cluster. `tapes` has the
    /// decisions for the set-up, and then for each operation.
    fn drawn(
        &self,
        recipe: &RunRecipe,
        mut tapes: impl Iterator<Item = Tape>,
        source: FaultSource<'_>,
    ) -> SequenceBranch {
        let mut branch =
            self.space
                .start_drawn(recipe.seed, tapes.next().unwrap_or_default(), true);
        self.space.advance(&mut branch, None, source);
        for (&operation, tape) in recipe.operations.iter().zip(tapes) {
            branch.begin(tape);
            self.space.advance(&mut branch, Some(operation), source);
        }
        branch
    }

    fn start(&mut self, recipe: &RunRecipe) -> SequenceBranch {
        let (space, seed) = (self.space, recipe.seed);
        if recipe.choices.is_empty() {
            return self
                .starts
                .entry((seed, false))
                .or_insert_with(|| space.start(seed))
                .clone();
        }
        space.start_edited(seed, |it| it.choices = recipe.choices_after(&it.choices))
    }

    /// The cluster after the start and after each operation.
    fn branches(&self, mut branch: SequenceBranch, recipe: &RunRecipe) -> Vec<SequenceBranch> {
        let all = recipe.steps().map(|operation| {
            self.space.advance(
                &mut branch,
                operation,
                FaultSource::Replayed(&recipe.faults),
            );
            branch.clone()
        });
        all.collect()
    }

    /// Returns the requirements that a [`RunRecipe`] breaks when it starts from `branch`. `models` has the cluster of
    /// the original run before each step. Each operation and failure is redirected to a node that runs the same
    /// services as its target did in that run.
    fn broken_from(
        &self,
        mut branch: SequenceBranch,
        recipe: &RunRecipe,
        models: &[SequenceBranch],
        likeness: &Likeness,
    ) -> Vec<usize> {
        let (space, mut faults) = (self.space, recipe.faults.clone());

        for (step, (mut operation, model)) in recipe.steps().zip(models).enumerate() {
            let own =
                |name: &str| counterpart(likeness, name, model.run.swarm(), branch.run.swarm());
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
        space.broken(&branch)
    }

    /// Measures how often a [`RunRecipe`] breaks a requirement under random ties and timing. None if the search does
    /// not vary ties and timing, or if the recipe fixes none and breaks the requirement in every run.
    fn odds(&mut self, recipe: &RunRecipe, requirement: usize, run_count: usize) -> Option<Odds> {
        let likeness = self.space.likeness.as_ref()?;
        let space = self.space;
        let question = OddsQuestion {
            run_count_max: run_count,
            is_large: space.is_large,
        };
        let key = recipe.key();
        let mut known = self.broken.remove(&key).unwrap_or_default();
        let mut models = Vec::new();
        let odds = question.count(&[!recipe.choices.is_empty()], &mut |run, _| {
            if known.len() == run {
                if models.is_empty() {
                    models.push(self.start(recipe));
                    models.extend(self.branches(models[0].clone(), recipe));
                }
                let seed = recipe.seed.wrapping_add(run as u64);
                let start =
                    || space.start_edited(seed, |it| it.set_tie_rule(it.tie_rule_for_odds()));
                let start = self
                    .starts
                    .entry((seed, true))
                    .or_insert_with(start)
                    .clone();
                known.push(self.broken_from(start, recipe, &models, likeness));
            }
            vec![known[run].contains(&requirement)]
        });
        self.broken.insert(key, known);
        odds[0]
    }
}

impl RecipeRunner for CounterexampleFinder<'_> {
    fn breaks(&mut self, recipe: &RunRecipe, requirement: usize) -> bool {
        let key = (recipe.seed, recipe.key());
        if let Some(broken) = self.played.get(&key) {
            return broken.contains(&requirement);
        }
        let mut branch = self.start(recipe);
        for operation in recipe.steps() {
            self.space.advance(
                &mut branch,
                operation,
                FaultSource::Replayed(&recipe.faults),
            );
        }
        self.played
            .entry(key)
            .or_insert(self.space.broken(&branch))
            .contains(&requirement)
    }

    fn failing(&mut self, mut recipe: RunRecipe, requirement: usize) -> Option<RunRecipe> {
        let (space, all) = (self.space, &recipe.operations);
        if !(0..all.len()).all(|at| space.may_follow(&all[..at], all[at])) {
            return None;
        }
        if self.breaks(&recipe, requirement) {
            return Some(recipe);
        }
        // Retry with other ties and timing, because a sampled search may have missed those under which fewer operations
        // are enough.
        let is_open = space.likeness.is_some() && !self.is_whole && !all.is_empty();
        let mut draws = (0..RETRY_COUNTS[usize::from(space.is_large)])
            .filter(|_| is_open)
            .map(|draw| {
                let lots = |step| {
                    (draw > 0)
                        .then(|| Stream::new(recipe.seed, &format!("draw {draw} of step {step}")))
                };
                let tapes =
                    (0..=all.len()).map(|step| Tape::new(DrawScript::default(), lots(step)));
                self.drawn(&recipe, tapes, FaultSource::Replayed(&recipe.faults))
            });
        let branch = draws.find(|it| space.broken(it).contains(&requirement))?;
        recipe.choices = choices_of(&branch.run);
        Some(recipe)
    }
}
