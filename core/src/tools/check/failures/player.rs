//! Plays the cases of a check, each from a copy of the run without failures.

use super::check::{CaseDraws, CaseResult, Check, Violations, violations};
use super::initial_states::{InitialStates, explorer};
use super::random_runs::RandomBlock;
use crate::base::collections::{BTreeSet, FlatMap, StableSort as _};
use crate::base::time::SimTime;
use crate::run::report::finding::{SwarmFinding, SwarmObserver};
use crate::run::simulation::{End, Simulation};
use crate::state::chance::Tape;
use crate::tools::check::requirements::fault::{Case, TimedFault};
use crate::tools::check::requirements::requirement::Cost;
use crate::tools::check::requirements::slow_nodes::SlowNodes;
use crate::tools::check::requirements::{coverage, rating, releases};
use crate::tools::check::rounds::draws::DrawQueue;
use crate::tools::check::rounds::recipe::{RecipeDraw, RunRecipe};
use crate::tools::check::rounds::run_scheduler::LaneNeed;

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
    broken_by_subset: FlatMap<(Case, usize), Vec<usize>>,
    recording: RunRecording,
}

/// What a run records, beyond what its requirements need.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum RunRecording {
    #[default]
    Nothing,
    /// The trace, with the log of causes.
    Trace,
    /// The choices of ties and timing.
    Choices,
}

/// The run without faults, paused just before the time `before`.
#[derive(Clone, Debug)]
struct BranchPoint {
    before: SimTime,
    run: Box<Simulation>,
    /// The run at its start, for going back. A copy of it costs far less than a new cluster.
    start: Box<Simulation>,
    /// The result of [`Check::excused_requirements`], once a random run has needed it.
    excused: Option<Vec<usize>>,
}

/// Identifies a run among those of its case.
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
    /// The worst violation of each violated requirement, by the requirement's index.
    worst: FlatMap<usize, WorstViolation>,
    findings: Vec<SwarmFinding>,
    draws: CaseDraws,
    uncounted: BTreeSet<String>,
    awaited_repair: BTreeSet<usize>,
}

#[derive(Clone, Debug)]
struct WorstViolation {
    cost: Cost,
    /// The run that had `cost`.
    draw: CaseDraw,
    /// The number of runs that violated the requirement, however badly.
    run_count: usize,
}

impl CaseRun<'_> {
    pub(crate) fn violations(&self, check: &Check) -> Violations {
        let mut broken = violations(check, self.case, &self.run);
        broken.retain(|(requirement, _)| !self.excused.contains(requirement));
        broken
    }

    /// Returns the findings that are new or worse compared with the run without faults.
    pub(crate) fn findings(&self, check: &Check) -> Vec<SwarmFinding> {
        let Some(baseline) = &check.baseline_findings else {
            return Vec::new();
        };
        let observer = SwarmObserver::of(&self.run).after_waiting(self.end == End::Overtime);
        let mut findings = rating::beyond(baseline, observer.findings());
        releases::replace_findings(&mut findings, &check.requirements, &self.run);
        let mut findings = SlowNodes::of(&self.run, &self.case.faults).marked(findings);

        for &index in self.excused {
            let excused = &check.requirements[index].requirement;
            findings.retain(|finding| !excused.is_about(finding));
        }
        if let Some(loops) = &check.restart_loops {
            findings.retain(|finding| !loops.explains(finding));
        }
        findings
    }

    pub(crate) fn recipe(&mut self, check: &Check) -> RunRecipe {
        let mut draw = check.start_of(self.draw);
        if let RecipeDraw::Directed(scripts) = &mut draw
            && let Some(explorer) = self.run.explorer()
        {
            scripts.push(explorer.tape.script());
        }
        RunRecipe::of_case(self.case, draw)
    }
}

impl CaseProgress {
    fn new(case: &Case) -> Self {
        let faults = case.faults.iter().map(|fault| {
            format!(
                "{} {} {}",
                fault.at_ns.0,
                fault.mishap.kind.as_str(),
                fault.mishap.subject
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
            uncounted,
            awaited_repair,
        } = self.tally;
        draws.count = self.queue.count();
        draws.is_whole = self.queue.is_whole();

        let mut broken = Vec::new();
        for (requirement, violation) in worst {
            match violation.draw {
                CaseDraw::Directed(0) => {}
                CaseDraw::Directed(state) => draws.worst_initial_states.push((requirement, state)),
                CaseDraw::Random(number) => draws.worst_random_runs.push((requirement, number)),
            }
            if violation.run_count < draws.count + draws.random_count {
                draws.by_chance.push(requirement);
            }
            broken.push((requirement, violation.cost));
        }

        CaseResult {
            broken,
            broken_by_fewer: Vec::new(),
            findings: Some(findings),
            draws: check.draws.is_some().then_some(draws),
            uncounted,
            awaited_repair,
        }
    }
}

impl CaseTally {
    /// Adds a run, and keeps the worst effect on each requirement.
    fn add(&mut self, check: &Check, played: &mut CaseRun<'_>) {
        for (requirement, cost) in played.violations(check) {
            let worst = self
                .worst
                .entry(requirement)
                .or_insert_with(|| WorstViolation {
                    cost: cost.clone(),
                    draw: played.draw,
                    run_count: 0,
                });
            worst.run_count += 1;
            if cost.size > worst.cost.size {
                worst.cost = cost;
                worst.draw = played.draw;
            }
        }

        let findings = played.findings(check);
        if !findings.is_empty() {
            self.findings = rating::worst_of(self.findings.iter().chain(&findings));
        }

        match played.draw {
            CaseDraw::Directed(_) => coverage::note_doubts(&mut self.draws.doubts, &played.run),
            CaseDraw::Random(_) => self.draws.random_count += 1,
        }
        self.uncounted.extend(played.run.uncounted_tasks());
        for repaired_at in played
            .case
            .faults
            .iter()
            .filter_map(TimedFault::repaired_at)
        {
            self.awaited_repair
                .extend(played.run.tolerated_at(repaired_at));
        }

        let explorer = played.run.explorer();
        self.draws.has_bystander |= explorer.is_some_and(|it| it.pace.has_bystander);
    }
}

impl CaseDraws {
    /// Adds the violations that are a matter of chance once `block` counts too. A violation is
    /// certain only if every run on both sides has it.
    fn merge_by_chance(&mut self, broken: &Violations, block: &Self, broken_in_block: &Violations) {
        self.by_chance.extend(&block.by_chance);
        for &(requirement, _) in broken.iter().chain(broken_in_block) {
            let is_in = |side: &Violations| side.iter().any(|&(index, _)| index == requirement);
            if !is_in(broken) || !is_in(broken_in_block) {
                self.by_chance.push(requirement);
            }
        }
        self.by_chance.order();
        self.by_chance.dedup();
    }

    /// Notes that the worst run for a requirement is one of the random runs in `block`.
    fn take_worst_run(&mut self, requirement: usize, block: &Self) {
        let is_for_requirement = |&(index, _): &(usize, usize)| index == requirement;
        self.worst_initial_states
            .retain(|it| !is_for_requirement(it));
        self.worst_random_runs.retain(|it| !is_for_requirement(it));

        let mut worst_runs = block.worst_random_runs.iter().copied();
        self.worst_random_runs
            .extend(worst_runs.find(is_for_requirement));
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
        self.uncounted.extend(block.uncounted.iter().cloned());
        self.awaited_repair
            .extend(block.awaited_repair.iter().copied());
        draws.random_count += block_draws.random_count;
        draws.merge_by_chance(&self.broken, block_draws, &block.broken);

        // Keep the higher cost of each violation, with the run that has it.
        for (requirement, cost) in &block.broken {
            let earlier = self
                .broken
                .iter_mut()
                .find(|(index, _)| index == requirement);
            match earlier {
                Some((_, worst)) if worst.size >= cost.size => continue,
                Some((_, worst)) => worst.clone_from(cost),
                None => self.broken.push((*requirement, cost.clone())),
            }
            draws.take_worst_run(*requirement, block_draws);
        }

        self.merge_findings(block)
    }

    /// Keeps the worst findings of both results. Returns whether `block` has a new or a worse one.
    fn merge_findings(&mut self, block: &Self) -> bool {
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
            (Some(draws), CaseDraw::Directed(index)) => {
                RecipeDraw::Directed(vec![draws.states.list[index].script.clone()])
            }
        }
    }

    /// Starts the run of a recipe, without its faults.
    pub(crate) fn start(&self, recipe: &RunRecipe, recording: RunRecording) -> Simulation {
        let explorer = match (&recipe.draw, &self.draws) {
            (RecipeDraw::Directed(scripts), Some(draws)) => {
                let tape = Tape::new(scripts[0].clone(), None);
                Some(explorer(&draws.states.symmetry, self, tape))
            }
            _ => None,
        };

        self.start_baseline(recipe.seed, explorer, |scenario, options| {
            recipe.apply_choices_to(scenario);
            options.untraced = recording != RunRecording::Trace;
            options.notes_choices = recording == RunRecording::Choices;
        })
    }

    /// Returns the requirements that `run` goes on to miss even without faults, only because of the
    /// ties and timing of its seed. The user's own expectations are never excused.
    fn excused_from(&self, run: &Simulation, seed: u64) -> Vec<usize> {
        if self.search.only_expected {
            return Vec::new();
        }
        let mut ended = run.fork();
        self.finish(&mut ended, &Case::without_faults(seed));
        self.excused_requirements(&ended)
    }

    /// Returns the number of directed runs that a case gets.
    fn draw_count(&self, case: &Case) -> usize {
        let Some(draws) = &self.draws else {
            return 1;
        };
        let appended_count = self.appended.draw_count(case);
        appended_count.unwrap_or_else(|| draws.draw_count(case).max(1))
    }
}

impl CheckPlayer {
    /// Returns a player whose runs log their causes.
    pub(crate) fn traced() -> Self {
        Self {
            recording: RunRecording::Trace,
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
            progress.tally.add(check, played);
            true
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
            progress.tally.add(check, played);
            true
        });

        let mut result = progress.into_result(check);
        if case.faults.len() > 1 {
            self.set_aside_broken_by_fewer(check, case, count, &mut result);
        }
        result
    }

    /// Moves the violations that also occur without one of the faults to `result.broken_by_fewer`.
    /// The case itself has had `draw_count` directed runs.
    fn set_aside_broken_by_fewer(
        &mut self,
        check: &Check,
        case: &Case,
        draw_count: usize,
        result: &mut CaseResult,
    ) {
        for without in 0..case.faults.len() {
            if result.broken.is_empty() {
                break;
            }

            let mut fewer = case.clone();
            fewer.faults.remove(without);
            let count = draw_count.max(check.draw_count(&fewer));
            let also_broken = self.broken_by_subset(check, &fewer, count);
            let explained = result
                .broken
                .extract_if(.., |(index, _)| also_broken.contains(index));
            result.broken_by_fewer.extend(explained);
        }
    }

    /// Returns the requirements that a part of a combination of faults violates in `count` draws.
    fn broken_by_subset(&mut self, check: &Check, subset: &Case, count: usize) -> &[usize] {
        let cached = self.broken_by_subset.entry((subset.clone(), count));
        cached.or_insert_with(|| {
            // Run the subset on a copy of this player. It may advance the run without faults past
            // the time that the next case needs.
            let mut player = Self {
                baseline: self.baseline.clone(),
                ..Self::default()
            };
            let progress = player.directed(check, subset, count);
            progress.tally.worst.into_keys().collect()
        })
    }

    /// Plays the directed runs of a case that its turns have not played, up to `count` in all.
    pub(crate) fn directed(&mut self, check: &Check, case: &Case, count: usize) -> CaseProgress {
        let earlier = check.draws.as_ref().and_then(|it| it.progress(case));
        let mut progress = earlier.cloned().unwrap_or_else(|| CaseProgress::new(case));

        self.for_each_directed_run(check, case, &mut progress.queue, count, &mut |played| {
            progress.tally.add(check, played);
            true
        });
        progress
    }

    /// Plays the directed and then the random runs of a case, until `visit` returns false.
    pub(crate) fn for_each_run(&mut self, check: &Check, case: &Case, visit: RunVisitor<'_>) {
        let mut queue = CaseProgress::new(case).queue;
        let count = check.draw_count(case);
        let mut goes_on = true;
        self.for_each_directed_run(check, case, &mut queue, count, &mut |played| {
            goes_on = visit(played);
            goes_on
        });

        if goes_on && let Some(draws) = &check.draws {
            self.for_each_random_run(check, case, draws.random.runs_to_repeat(case), visit);
        }
    }

    /// Plays a case with the ties and timings that `queue` dictates, each time from a copy of the
    /// run without faults. Stops once the queue has had `count` draws, or `visit` returns false.
    fn for_each_directed_run(
        &mut self,
        check: &Check,
        case: &Case,
        queue: &mut DrawQueue,
        count: usize,
        visit: RunVisitor<'_>,
    ) {
        let states = check.draws.as_ref().map(|it| &it.states);
        if let Some(states) = states {
            // Tell the queue which initial states are known by now, and when each is due.
            queue.due_counts = states.due_counts.clone();
        }
        // Only vary ties and timing after a fault. A run without faults keeps those of its initial
        // state to the end.
        let uses_tape = !case.faults.is_empty();

        queue.play_draws(count, &mut |state, tape| {
            let draw = CaseDraw::Directed(state);
            let before = self.before(check, check.start_of(draw), case.seed, case.first_at());
            let (run, end) = check.finish_fork(case, &|| {
                if uses_tape {
                    fork_with_tape(before, &tape)
                } else {
                    before.fork()
                }
            });

            let excused: &[usize] = match states {
                Some(states) => &states.list[state].excused,
                None => &[],
            };
            let mut played = CaseRun {
                run,
                end,
                case,
                draw,
                excused,
            };
            if !visit(&mut played) {
                return None;
            }

            // The queue derives further draws from the decisions that the tape has recorded.
            match played.run.explorer() {
                Some(explorer) if uses_tape => Some(std::mem::take(&mut explorer.tape)),
                _ => Some(tape),
            }
        });
    }

    fn for_each_random_run(
        &mut self,
        check: &Check,
        owner: &Case,
        numbers: impl IntoIterator<Item = usize>,
        visit: RunVisitor<'_>,
    ) {
        let Some(random) = check.draws.as_ref().map(|it| &it.random) else {
            return;
        };
        for number in numbers {
            let (case, from) = random.case(check, owner, number);
            if !self.play_random(check, &case, from, number, visit) {
                return;
            }
        }
    }

    /// Plays the random run `number` of a case, with ties and timing as likely as in a real swarm,
    /// and returns the result of `visit`. The run without faults is cached at `from`, which speeds
    /// up later cases whose first fault is not before that time.
    pub(crate) fn play_random(
        &mut self,
        check: &Check,
        case: &Case,
        from: SimTime,
        number: usize,
        visit: RunVisitor<'_>,
    ) -> bool {
        let point = self.branch_point(check, RecipeDraw::Random, case.seed, from);

        let excused = point
            .excused
            .get_or_insert_with(|| check.excused_from(&point.run, case.seed));

        let (run, end) = check.finish_fork(case, &|| {
            let mut run = point.run.fork();
            run.run_up_to(case.first_at());
            run
        });
        let draw = CaseDraw::Random(number);
        visit(&mut CaseRun {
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
        draw: RecipeDraw,
        seed: u64,
        at: SimTime,
    ) -> &Simulation {
        &self.branch_point(check, draw, seed, at).run
    }

    /// Takes the run for a draw and a seed out of the cache, and makes room for putting one back.
    fn take_cached(&mut self, check: &Check, key: &(RecipeDraw, u64)) -> Option<BranchPoint> {
        let (draw, _) = key;
        let cached = self.baseline.remove(key);
        if cached.is_none() && *draw == RecipeDraw::Own {
            // The cases of one seed come together, so those of the last seed are over.
            self.baseline.clear();
            self.broken_by_subset.clear();
        } else if self.baseline.len() > check.start_count_max() {
            self.baseline.pop_last();
        }
        cached
    }

    /// Advances the cached run without faults to just before `at`. Goes back to its start if it is
    /// already past that time.
    fn branch_point(
        &mut self,
        check: &Check,
        draw: RecipeDraw,
        seed: u64,
        at: SimTime,
    ) -> &mut BranchPoint {
        let key = (draw, seed);
        let (draw, _) = &key;
        let mut point = self.take_cached(check, &key).unwrap_or_else(|| {
            let recipe = RunRecipe::of_case(&Case::without_faults(seed), draw.clone());
            let run = check.start(&recipe, self.recording);
            BranchPoint {
                before: SimTime::ZERO,
                start: Box::new(run.fork()),
                run: Box::new(run),
                excused: None,
            }
        });

        if point.before > at {
            *point.run = point.start.fork();
        }
        point.run.run_up_to(at);
        point.before = at;
        self.baseline.entry(key).or_insert(point)
    }
}

/// Returns a copy of `before` in which `tape` decides the further ties and timings.
fn fork_with_tape(before: &Simulation, tape: &Tape) -> Simulation {
    let mut run = before.fork();
    if let Some(explorer) = run.explorer() {
        // Record the state before the failure, so that initial states that agree up to here are
        // searched only once.
        let mut tape = tape.clone();
        tape.note_rest(explorer.tape.effect());
        explorer.begin(tape);
    }
    run
}
