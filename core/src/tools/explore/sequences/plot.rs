//! Turns the draw that has broken a requirement into a plot that `swarmlab run` repeats: as few operations, failures and
//! choices as it needs. Also finds out how often it happens.

use super::branch::{BranchFault, FaultSource, SequenceBranch};
use super::play::SequencePlayer;
use super::space::SearchSpace;
use super::story::Counterexample;
use super::tree::TreeRun;
use crate::base::collections::{FlatMap, FlatSet};
use crate::base::rng::Stream;
use crate::run::report::verdict::Odds;
use crate::state::chance::{Choice, ChoiceList, DrawScript, Likeness, Tape};
use crate::tools::explore::draws::{choices_of, needed};
use crate::tools::explore::likeness::counterpart;
use crate::tools::explore::odds::OddsTally;

/// The runs that give the odds: for a small cluster, and for a large one.
const ODDS_RUN_COUNTS: [usize; 2] = [100, 20];
/// The same for the draws in which a shorter plot has to fail.
const RETRY_COUNTS: [u64; 2] = [24, 2];
/// The same for the draws that look for a likelier plot, and for the plots that are compared.
const RIVAL_DRAW_COUNTS: [usize; 2] = [200, 8];
const RIVAL_COUNTS: [usize; 2] = [8, 2];
/// The random runs by which those plots are compared.
const RIVAL_RUN_COUNT: usize = 12;

/// What happens in a story.
#[derive(Clone, Debug, Default)]
pub(super) struct Plot {
    pub(super) seed: u64,
    /// The indexes of the operations.
    pub(super) operations: Vec<usize>,
    pub(super) faults: Vec<BranchFault>,
    pub(super) choices: Vec<Choice>,
}

/// The operations, the failures and the choices of a plot.
type PlotKey = (Vec<usize>, Vec<BranchFault>, Vec<String>);

/// Tells the stories of one search.
pub(super) struct Storyteller<'s> {
    space: &'s SearchSpace,
    /// Whether the search has tried all that is shorter.
    is_whole: bool,
    player: SequencePlayer,
    /// The start without further choices: by seed, and whether that breaks the ties.
    starts: FlatMap<(u64, bool), SequenceBranch>,
    /// The requirements that operations and failures break with one seed after the other.
    broken: FlatMap<PlotKey, Vec<Vec<usize>>>,
    /// The requirements that a plot breaks with its own seed and choices. Several counterexamples try the same plots.
    played: FlatMap<(u64, PlotKey), Vec<usize>>,
}

impl Plot {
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

    /// Returns the plot of a draw of a run, without its choices.
    fn of(run: &TreeRun, faults: Vec<BranchFault>) -> Self {
        Self {
            seed: run.seed,
            operations: run.operations(),
            faults,
            choices: Vec::new(),
        }
    }

    fn key(&self) -> PlotKey {
        (
            self.operations.clone(),
            self.faults.clone(),
            self.choices.iter().map(ToString::to_string).collect(),
        )
    }

    /// Those with one failure or one operation less.
    fn shorter(&self) -> impl Iterator<Item = Self> {
        let without_fault = (0..self.faults.len()).map(|index| {
            let mut plot = self.clone();
            plot.faults.remove(index);
            plot
        });
        without_fault.chain((0..self.operations.len()).map(|index| {
            let mut plot = self.clone();
            plot.operations.remove(index);
            for fault in plot.faults.iter_mut().filter(|it| it.step > index) {
                fault.moment.take_if(|_| fault.step == index + 1);
                fault.step -= 1;
            }
            plot
        }))
    }
}

impl<'s> Storyteller<'s> {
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

    /// Tells how the first of some equally long runs breaks a requirement. If that is unlikely, it looks for a likelier way in all.
    pub(super) fn story(&mut self, runs: &[&TreeRun], requirement: usize) -> Counterexample {
        let (plot, script) = self.first_breaking(runs[0], requirement);
        let plot = self.with_choices(runs[0], plot, script, requirement);
        let first = self.reduced(plot, requirement);
        let Some(odds) = first.odds.filter(|it| 2 * it.broken < it.runs) else {
            return first;
        };
        let (mut best, mut best_count) = (None, odds.broken * RIVAL_RUN_COUNT / odds.runs);
        for (run, plot, script) in self.rivals(runs, &first, requirement) {
            let plot = self.with_choices(run, plot, script, requirement);
            let count = self
                .odds(&plot, requirement, RIVAL_RUN_COUNT)
                .map_or(RIVAL_RUN_COUNT, |it| it.broken);
            if count > best_count {
                (best, best_count) = (Some(plot), count);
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

    /// Names the operations and the failures with which a run breaks a requirement.
    pub(super) fn outline(&mut self, run: &TreeRun, requirement: usize) -> Counterexample {
        self.space
            .outline(&match self.space.search.fault_count_max {
                0 => Plot::of(run, Vec::new()),
                _ => self.first_breaking(run, requirement).0,
            })
    }

    /// Returns the first draw of a run that breaks a requirement.
    fn first_breaking(&mut self, run: &TreeRun, requirement: usize) -> (Plot, DrawScript) {
        let (space, mut faults, mut script) = (self.space, Vec::new(), DrawScript::default());
        if space.has_draws() {
            space.each_draw(&mut self.player, run, &mut |branch| {
                (script, faults) = (branch.tape().script(), branch.faults.clone());
                !space.broken(branch).contains(&requirement)
            });
        }
        (Plot::of(run, faults), script)
    }

    /// Returns draws that break a requirement with other operations or kinds of failures than a counterexample, and no more of them.
    fn rivals<'r>(
        &mut self,
        runs: &[&'r TreeRun],
        known: &Counterexample,
        requirement: usize,
    ) -> Vec<(&'r TreeRun, Plot, DrawScript)> {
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
                        Plot::of(run, branch.faults.clone()),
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

    /// Gives a plot the choices of its draw, unless it breaks a requirement without them.
    fn with_choices(
        &mut self,
        run: &TreeRun,
        mut plot: Plot,
        script: DrawScript,
        requirement: usize,
    ) -> Plot {
        let space = self.space;
        if space.likeness.is_some() && !self.breaks(&plot, requirement) {
            let scripts = run.path.iter().map(|it| it.1.clone()).chain([script]);
            let tapes = scripts.map(|it| Tape::new(it, None));
            plot.choices = choices_of(
                &self
                    .drawn(&plot, tapes, FaultSource::Tape { has_marks: false })
                    .run,
            );
        }
        plot
    }

    /// Drops all that a plot does not need to break a requirement, and tells the rest.
    fn reduced(&mut self, mut plot: Plot, requirement: usize) -> Counterexample {
        let space = self.space;
        loop {
            let shorter = plot.shorter().find_map(|it| self.failing(it, requirement));
            let Some(shorter) = shorter else { break };
            plot = shorter;
        }
        plot.choices = needed(plot.choices.clone(), &mut |choices| {
            self.breaks(
                &Plot {
                    choices: choices.to_vec(),
                    ..plot.clone()
                },
                requirement,
            )
        });
        let start = self.start(&plot);
        let branches = self.branches(start, &plot);
        Counterexample {
            odds: self.odds(
                &plot,
                requirement,
                ODDS_RUN_COUNTS[usize::from(space.is_large)],
            ),
            ..space.story(&plot, &branches, requirement)
        }
    }

    /// The plot, with other choices if need be, if it breaks a requirement.
    fn failing(&mut self, mut plot: Plot, requirement: usize) -> Option<Plot> {
        let (space, all) = (self.space, &plot.operations);
        if !(0..all.len()).all(|at| space.may_follow(&all[..at], all[at])) {
            return None;
        }
        if self.breaks(&plot, requirement) {
            return Some(plot);
        }
        // A sample may have missed the draw in which fewer operations are enough.
        let is_open = space.likeness.is_some() && !self.is_whole && !all.is_empty();
        let mut draws = (0..RETRY_COUNTS[usize::from(space.is_large)])
            .filter(|_| is_open)
            .map(|draw| {
                let lots = |step| {
                    (draw > 0)
                        .then(|| Stream::new(plot.seed, &format!("draw {draw} of step {step}")))
                };
                let tapes =
                    (0..=all.len()).map(|step| Tape::new(DrawScript::default(), lots(step)));
                self.drawn(&plot, tapes, FaultSource::Told(&plot.faults))
            });
        let branch = draws.find(|it| space.broken(it).contains(&requirement))?;
        plot.choices = choices_of(&branch.run);
        Some(plot)
    }

    /// The end of a plot whose choices come from a tape for the set-up and one for each operation, and are noted.
    fn drawn(
        &self,
        plot: &Plot,
        mut tapes: impl Iterator<Item = Tape>,
        source: FaultSource<'_>,
    ) -> SequenceBranch {
        let mut branch = self
            .space
            .start_drawn(plot.seed, tapes.next().unwrap_or_default(), true);
        self.space.advance(&mut branch, None, source);
        for (&operation, tape) in plot.operations.iter().zip(tapes) {
            branch.begin(tape);
            self.space.advance(&mut branch, Some(operation), source);
        }
        branch
    }

    fn start(&mut self, plot: &Plot) -> SequenceBranch {
        let (space, seed) = (self.space, plot.seed);
        if plot.choices.is_empty() {
            return self
                .starts
                .entry((seed, false))
                .or_insert_with(|| space.start(seed))
                .clone();
        }
        space.start_edited(seed, |it| it.choices = plot.choices_after(&it.choices))
    }

    /// The cluster after the start and after each operation.
    fn branches(&self, mut branch: SequenceBranch, plot: &Plot) -> Vec<SequenceBranch> {
        let all = plot.steps().map(|operation| {
            self.space
                .advance(&mut branch, operation, FaultSource::Told(&plot.faults));
            branch.clone()
        });
        all.collect()
    }

    fn breaks(&mut self, plot: &Plot, requirement: usize) -> bool {
        let key = (plot.seed, plot.key());
        if let Some(broken) = self.played.get(&key) {
            return broken.contains(&requirement);
        }
        let mut branch = self.start(plot);
        for operation in plot.steps() {
            self.space
                .advance(&mut branch, operation, FaultSource::Told(&plot.faults));
        }
        self.played
            .entry(key)
            .or_insert(self.space.broken(&branch))
            .contains(&requirement)
    }

    /// What a plot breaks from another start. Its operations and failures go to the nodes that have the same tasks as in
    /// `models`: its own cluster before each step.
    fn broken_from(
        &self,
        mut branch: SequenceBranch,
        plot: &Plot,
        models: &[SequenceBranch],
        likeness: &Likeness,
    ) -> Vec<usize> {
        let (space, mut faults) = (self.space, plot.faults.clone());

        for (step, (mut operation, model)) in plot.steps().zip(models).enumerate() {
            let own =
                |name: &str| counterpart(likeness, name, model.run.swarm(), branch.run.swarm());
            if let Some(told) = operation
                .map(|it| &space.operations[it])
                .filter(|it| it.is_on_nodes())
            {
                let subject = own(&told.subject);
                operation = space
                    .operations
                    .iter()
                    .position(|it| it.kind == told.kind && it.subject == subject)
                    .or(operation);
            }
            for fault in faults.iter_mut().filter(|it| it.step == step) {
                fault.fault.mishap.subject = own(&fault.fault.mishap.subject);
            }
            space.advance(&mut branch, operation, FaultSource::Told(&faults));
        }
        space.broken(&branch)
    }

    /// How often a plot breaks a requirement if seeds make its choices. None if it always does, or they are fixed.
    fn odds(&mut self, plot: &Plot, requirement: usize, run_count: usize) -> Option<Odds> {
        let likeness = self.space.likeness.as_ref()?;
        let space = self.space;
        let mut tally = OddsTally::new(run_count, space.is_large, !plot.choices.is_empty());
        let key = plot.key();
        let mut known = self.broken.remove(&key).unwrap_or_default();
        let mut models = Vec::new();
        while tally.is_open() {
            let run = tally.seen.runs;
            if known.len() == run {
                if models.is_empty() {
                    models.push(self.start(plot));
                    models.extend(self.branches(models[0].clone(), plot));
                }
                let seed = plot.seed.wrapping_add(run as u64);
                let start =
                    || space.start_edited(seed, |it| it.set_tie_rule(it.tie_rule_for_odds()));
                let start = self
                    .starts
                    .entry((seed, true))
                    .or_insert_with(start)
                    .clone();
                known.push(self.broken_from(start, plot, &models, likeness));
            }
            tally.add(known[run].contains(&requirement));
        }
        self.broken.insert(key, known);
        (!tally.is_unanimous() || !plot.choices.is_empty()).then_some(tally.seen)
    }
}
