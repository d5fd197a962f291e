//! Plays the cases of a check, each from a copy of the run without failures.

use super::check::{CaseDraws, CaseResult, Check, Violations, violations};
use super::initial_states::{InitialStates, explorer};
use super::random_runs::RandomBlock;
use crate::base::collections::{FlatMap, StableSort as _};
use crate::base::time::SimTime;
use crate::run::report::finding::{SwarmFinding, SwarmObserver};
use crate::run::simulation::{End, Simulation};
use crate::state::chance::Tape;
use crate::tools::explore::requirements::fault::Case;
use crate::tools::explore::requirements::requirement::Cost;
use crate::tools::explore::requirements::{coverage, rating, slow_nodes};
use crate::tools::explore::scheduler::draws::DrawQueue;
use crate::tools::explore::scheduler::recipe::{RecipeDraw, RunRecipe};
use crate::tools::explore::scheduler::rounds::LaneNeed;

/// Runs cases one after the other.
///
/// Up to its first fault a case equals the run without faults, so it continues from a copy of that
/// run. The next case is fast if it has the same seed and its first fault is not earlier.
#[derive(Clone, Debug, Default)]
pub struct CheckPlayer {
    /// The run without faults for each seed and draw of the set-up.
    baseline: FlatMap<(RecipeDraw, u64), BranchPoint>,
    /// Caches the requirements that a combination of faults violates with one fault removed, in so
    /// many draws. Many combinations share such a subset.
    parts: FlatMap<(Case, usize), Vec<usize>>,
    is_traced: bool,
}

/// The run without faults, paused just before the time `before`.
#[derive(Clone, Debug)]
struct BranchPoint {
    before: SimTime,
    run: Box<Simulation>,
    /// The result of [`Check::excused`], once a random run has needed it.
    excused: Option<Vec<usize>>,
}

/// Which of the runs of a case it is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CaseDraw {
    /// The run is directed, and starts from the initial state with this index.
    Directed(usize),
    /// The run is the random one with this number.
    Random(usize),
}

/// A finished run of a case.
pub(crate) struct CaseRun<'c> {
    pub(crate) run: Simulation,
    end: End,
    /// The seed and the faults of the run. Those of a random run differ from those of its case.
    case: &'c Case,
    draw: CaseDraw,
    excused: &'c [usize],
}

/// Receives each finished run of a case. Returns true to get the next one.
type RunVisitor<'v> = &'v mut dyn FnMut(&mut CaseRun<'_>) -> bool;

/// What the runs of a case have shown so far, and what it takes to go on with them.
#[derive(Clone, Debug)]
pub struct CaseProgress {
    queue: DrawQueue,
    tally: CaseTally,
}

#[derive(Clone, Debug, Default)]
struct CaseTally {
    /// For each violated requirement: its worst effect, the run that had it, and the number of
    /// violating runs.
    worst: FlatMap<usize, (Cost, CaseDraw, usize)>,
    findings: Vec<SwarmFinding>,
    draws: CaseDraws,
}

impl CaseRun<'_> {
    pub(crate) fn violations(&self, check: &Check) -> Violations {
        let mut all = violations(check, self.case, &self.run);
        all.retain(|it| !self.excused.contains(&it.0));
        all
    }

    /// Returns the findings that are new or worse compared with the run without faults.
    pub(crate) fn findings(&self, check: &Check) -> Vec<SwarmFinding> {
        let Some(baseline) = &check.baseline_findings else {
            return Vec::new();
        };
        let observer = SwarmObserver::of(&self.run).after_waiting(self.end == End::Overtime);
        let mut all = slow_nodes::marked(rating::beyond(baseline, observer.findings()), &self.run);
        all.retain(|finding| {
            let is_about = |&it: &usize| check.requirements[it].requirement.is_about(finding);
            !self.excused.iter().any(is_about)
                && !(check.restart_loops.as_ref()).is_some_and(|it| it.explains(finding))
        });
        all
    }

    pub(crate) fn recipe(&mut self, check: &Check) -> RunRecipe {
        let mut draw = check.start_of(self.draw);
        if let (RecipeDraw::Directed(scripts), Some(explorer)) = (&mut draw, self.run.explorer()) {
            scripts.push(explorer.tape.script());
        }
        RunRecipe::of_case(self.case, draw)
    }
}

impl CaseProgress {
    fn new(case: &Case) -> Self {
        let faults = case.faults.iter().map(|it| {
            format!(
                "{} {} {}",
                it.at_ns.0,
                it.mishap.kind.as_str(),
                it.mishap.subject
            )
        });
        Self {
            queue: DrawQueue::new(case.seed, &faults.collect::<String>()),
            tally: CaseTally::default(),
        }
    }

    /// Returns the number of directed runs so far, and how many the case has in all.
    pub(crate) fn need(&self, states: &InitialStates) -> (usize, LaneNeed) {
        let need = if states.is_closed() {
            self.queue.need()
        } else {
            LaneNeed::Estimated(self.queue.estimate())
        };
        (self.queue.count(), need)
    }

    pub(crate) fn breaks(&self, requirement: usize) -> bool {
        self.tally.worst.contains_key(&requirement)
    }

    fn into_result(self, check: &Check) -> CaseResult {
        let CaseTally {
            worst,
            findings,
            mut draws,
        } = self.tally;
        (draws.count, draws.is_whole) = (self.queue.count(), self.queue.is_whole());
        for (&requirement, &(_, draw, count)) in &worst {
            match draw {
                CaseDraw::Directed(0) => {}
                CaseDraw::Directed(state) => draws.worst_initial_states.push((requirement, state)),
                CaseDraw::Random(number) => draws.worst_random_runs.push((requirement, number)),
            }
            if count < draws.count + draws.random_count {
                draws.by_chance.push(requirement);
            }
        }
        CaseResult {
            broken: worst.into_iter().map(|(index, it)| (index, it.0)).collect(),
            broken_by_fewer: Vec::new(),
            findings: Some(findings),
            draws: check.draws.as_ref().map(|_| draws),
        }
    }
}

impl CaseTally {
    /// Adds a run, and keeps the worst effect on each requirement.
    fn add(&mut self, check: &Check, played: &mut CaseRun<'_>) -> bool {
        for (requirement, cost) in played.violations(check) {
            let known = self.worst.entry(requirement);
            let known = known.or_insert_with(|| (cost.clone(), played.draw, 0));
            known.2 += 1;
            if cost.size > known.0.size {
                (known.0, known.1) = (cost, played.draw);
            }
        }
        let seen = played.findings(check);
        if !seen.is_empty() {
            self.findings = rating::worst_of(self.findings.iter().chain(&seen));
        }
        match played.draw {
            CaseDraw::Directed(_) => coverage::note_doubts(&mut self.draws.doubts, &played.run),
            CaseDraw::Random(_) => self.draws.random_count += 1,
        }
        let explorer = played.run.explorer();
        self.draws.has_bystander |= explorer.is_some_and(|it| it.pace.has_bystander);
        true
    }
}

impl CaseResult {
    /// Adds the result of a later [`RandomBlock`] of the same case, as if all runs had been played
    /// together. Returns whether the block has a new or a worse finding.
    pub(crate) fn add_block(&mut self, block: &Self) -> bool {
        let Some(draws) = &mut self.draws else {
            return false;
        };
        let Some(block_draws) = &block.draws else {
            return false;
        };
        draws.random_count += block_draws.random_count;

        // A violation is certain only if every run on both sides has it.
        draws.by_chance.extend(&block_draws.by_chance);
        for &(requirement, _) in self.broken.iter().chain(&block.broken) {
            let is_in = |broken: &Violations| broken.iter().any(|it| it.0 == requirement);
            if !is_in(&self.broken) || !is_in(&block.broken) {
                draws.by_chance.push(requirement);
            }
        }
        draws.by_chance.order();
        draws.by_chance.dedup();

        for (requirement, cost) in &block.broken {
            match self.broken.iter_mut().find(|it| it.0 == *requirement) {
                Some((_, worst)) if worst.size >= cost.size => continue,
                Some((_, worst)) => worst.clone_from(cost),
                None => self.broken.push((*requirement, cost.clone())),
            }

            let worst_run = block_draws
                .worst_random_runs
                .iter()
                .find(|it| it.0 == *requirement);
            draws.worst_initial_states.retain(|it| it.0 != *requirement);
            draws.worst_random_runs.retain(|it| it.0 != *requirement);
            draws.worst_random_runs.extend(worst_run);
        }

        let earlier = self.findings.take().unwrap_or_default();
        let worst = rating::worst_of(earlier.iter().chain(block.findings.iter().flatten()));
        let has_worse_finding = worst != earlier;
        self.findings = Some(worst);
        has_worse_finding
    }
}

impl Check {
    /// Returns how the set-up of a run is drawn.
    pub(crate) fn start_of(&self, draw: CaseDraw) -> RecipeDraw {
        match (&self.draws, draw) {
            (None, _) => RecipeDraw::Own,
            (Some(_), CaseDraw::Random(_)) => RecipeDraw::Random,
            (Some(it), CaseDraw::Directed(index)) => {
                RecipeDraw::Directed(vec![it.states.list[index].script.clone()])
            }
        }
    }

    /// Starts the run of a recipe, without its faults.
    pub(crate) fn start(
        &self,
        recipe: &RunRecipe,
        is_traced: bool,
        notes_choices: bool,
    ) -> Simulation {
        let explorer = match (&recipe.draw, &self.draws) {
            (RecipeDraw::Directed(scripts), Some(draws)) => {
                let tape = Tape::new(scripts[0].clone(), None);
                Some(explorer(&draws.states.symmetry, self, tape))
            }
            _ => None,
        };
        self.start_baseline(recipe.seed, explorer, |scenario, options| {
            recipe.apply_choices_to(scenario);
            (options.untraced, options.notes_choices) = (!is_traced, notes_choices);
        })
    }

    /// Returns the number of directed runs that a case gets.
    fn draw_count(&self, case: &Case) -> usize {
        self.draws
            .as_ref()
            .map_or(1, |it| it.draw_count(case).max(1))
    }
}

impl CheckPlayer {
    /// Returns a player whose runs log their causes.
    pub(crate) fn traced() -> Self {
        Self {
            is_traced: true,
            ..Self::default()
        }
    }

    /// Runs a [`Case`], and returns the requirements that it violates. Use a player with one
    /// [`Check`] only.
    pub fn play(&mut self, check: &Check, case: &Case) -> Violations {
        self.observe(check, case).broken
    }

    /// Runs a case like [`Self::play`], and also returns the findings of the run.
    pub fn observe(&mut self, check: &Check, case: &Case) -> CaseResult {
        self.observe_up_to(check, case, usize::MAX)
    }

    /// Plays the random runs of a block.
    pub(crate) fn observe_block(&mut self, check: &Check, block: &RandomBlock) -> CaseResult {
        let case = &check.cases[block.case];
        let mut progress = CaseProgress::new(case);
        self.for_each_random_run(check, case, block.numbers.clone(), &mut |played| {
            progress.tally.add(check, played)
        });
        progress.into_result(check)
    }

    /// Plays the directed runs of a case, and at most `random_count_max` of its random runs.
    pub(crate) fn observe_up_to(
        &mut self,
        check: &Check,
        case: &Case,
        random_count_max: usize,
    ) -> CaseResult {
        let count = check.draw_count(case);
        let mut progress = self.directed(check, case, count);

        let random_count = check.draws.as_ref().map_or(0, |it| it.random.count(case));
        let numbers = 0..random_count.min(random_count_max);
        self.for_each_random_run(check, case, numbers, &mut |played| {
            progress.tally.add(check, played)
        });

        let mut result = progress.into_result(check);
        for without in (0..case.faults.len()).filter(|_| case.faults.len() > 1) {
            if result.broken.is_empty() {
                break;
            }
            let mut fewer = case.clone();
            fewer.faults.remove(without);
            let count = count.max(check.draw_count(&fewer));
            let key = (fewer, count);
            let known = self.parts.remove(&key).unwrap_or_else(|| {
                // Run the subset on a copy of this player. It may advance the run without faults
                // past the time that the next case needs.
                let mut own = Self {
                    baseline: self.baseline.clone(),
                    ..Self::default()
                };
                let progress = own.directed(check, &key.0, count);
                progress.tally.worst.into_keys().collect()
            });
            let explained = result.broken.extract_if(.., |it| known.contains(&it.0));
            result.broken_by_fewer.extend(explained);
            self.parts.insert(key, known);
        }
        result
    }

    /// Plays the directed runs of a case that its turns have not played, up to `count` in all.
    pub(crate) fn directed(&mut self, check: &Check, case: &Case, count: usize) -> CaseProgress {
        let known = check.draws.as_ref().and_then(|it| it.progress(case));
        let mut progress = known.map_or_else(|| CaseProgress::new(case), Clone::clone);
        let CaseProgress { queue, tally } = &mut progress;
        self.for_each_directed_run(check, case, (queue, count), &mut |it| tally.add(check, it));
        progress
    }

    /// Plays the directed and then the random runs of a case, until `see` returns false.
    pub(crate) fn for_each_run(&mut self, check: &Check, case: &Case, see: RunVisitor<'_>) {
        let (mut queue, mut goes_on) = (CaseProgress::new(case).queue, true);
        self.for_each_directed_run(
            check,
            case,
            (&mut queue, check.draw_count(case)),
            &mut |it| {
                goes_on = see(it);
                goes_on
            },
        );
        if goes_on && let Some(draws) = &check.draws {
            self.for_each_random_run(check, case, draws.random.runs_to_repeat(case), see);
        }
    }

    fn for_each_directed_run(
        &mut self,
        check: &Check,
        case: &Case,
        (queue, count): (&mut DrawQueue, usize),
        see: RunVisitor<'_>,
    ) {
        let states = check.draws.as_ref().map(|it| &it.states);
        if let Some(states) = states {
            queue.due_counts = states.due_counts.clone();
        }
        queue.each(count, &mut |index, tape| {
            let draw = CaseDraw::Directed(index);
            let before = self.before(check, (check.start_of(draw), case.seed), case.first_at());
            // Only vary ties and timing after a fault. A run without faults keeps those of its
            // initial state to the end.
            let is_drawn = !case.faults.is_empty();
            let (run, end) = check.finish_fork(case, &|| {
                let mut run = before.fork();
                if let Some(explorer) = run.explorer().filter(|_| is_drawn) {
                    let mut own = tape.clone();
                    // Record the state before the failure, so that initial states that agree up to
                    // here are searched only once.
                    own.note_rest(explorer.tape.effect());
                    explorer.begin(own);
                }
                run
            });
            let excused = states.map_or(&[][..], |it| &it.list[index].excused);
            let mut played = CaseRun {
                run,
                end,
                case,
                draw,
                excused,
            };
            let goes_on = see(&mut played);
            let own = played.run.explorer().filter(|_| is_drawn);
            let own = own.map(|it| std::mem::take(&mut it.tape));
            goes_on.then(|| own.unwrap_or(tape))
        });
    }

    fn for_each_random_run(
        &mut self,
        check: &Check,
        owner: &Case,
        numbers: impl IntoIterator<Item = usize>,
        see: RunVisitor<'_>,
    ) {
        let Some(random) = check.draws.as_ref().map(|it| &it.random) else {
            return;
        };
        for number in numbers {
            let (case, from) = random.case(check, owner, number);
            if !self.play_random(check, &case, (from, number), see) {
                return;
            }
        }
    }

    /// Plays a case with the odds of a real swarm, and returns what `see` does. Later cases are
    /// fast if their first fault is not before `from`.
    pub(crate) fn play_random(
        &mut self,
        check: &Check,
        case: &Case,
        (from, number): (SimTime, usize),
        see: RunVisitor<'_>,
    ) -> bool {
        let point = self.branch_point(check, (RecipeDraw::Random, case.seed), from);
        let excused = point.excused.get_or_insert_with(|| {
            if check.search.only_expected {
                return Vec::new();
            }
            let mut ended = point.run.fork();
            check.finish(&mut ended, &Case::without_faults(case.seed));
            check.exempt_requirements(&ended)
        });
        let (run, end) = check.finish_fork(case, &|| {
            let mut run = point.run.fork();
            run.run_up_to(case.first_at());
            run
        });
        let draw = CaseDraw::Random(number);
        see(&mut CaseRun {
            run,
            end,
            case,
            draw,
            excused,
        })
    }

    /// Returns the run without faults for a draw of the set-up and a seed, paused just before a
    /// time.
    pub(crate) fn before(
        &mut self,
        check: &Check,
        start: (RecipeDraw, u64),
        at: SimTime,
    ) -> &Simulation {
        &self.branch_point(check, start, at).run
    }

    fn branch_point(
        &mut self,
        check: &Check,
        start: (RecipeDraw, u64),
        at: SimTime,
    ) -> &mut BranchPoint {
        let known = self.baseline.remove(&start);
        if known.is_none() && start.0 == RecipeDraw::Own {
            // The cases of one seed come together, so those of the last seed are over.
            (self.baseline, self.parts) = Default::default();
        } else if self.baseline.len() > check.start_count_max() {
            self.baseline.pop_last();
        }
        let mut point = match known {
            Some(known) if known.before <= at => known,
            known => {
                let recipe = RunRecipe::of_case(&Case::without_faults(start.1), start.0.clone());
                BranchPoint {
                    before: at,
                    run: Box::new(check.start(&recipe, self.is_traced, false)),
                    excused: known.and_then(|it| it.excused),
                }
            }
        };
        point.run.run_up_to(at);
        point.before = at;
        self.baseline.entry(start).or_insert(point)
    }
}
