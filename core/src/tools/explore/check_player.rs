//! Plays the cases of a check, each from a copy of the run without failures.

use super::check::{Case, CaseDraws, CaseResult, Check, Violations, violations};
use super::draws::{DrawCount, DrawQueue};
use super::requirement::Cost;
use super::{proof, rating, slow_nodes};
use crate::base::collections::FlatMap;
use crate::base::time::SimTime;
use crate::run::report::finding::SwarmObserver;
use crate::run::simulation::{End, Simulation};
use crate::state::chance::Tape;

/// Runs cases one after the other.
///
/// Up to its first fault a case equals the run without faults, so it continues from a copy of that run. The next case
/// is fast if it has the same seed and its first fault is not earlier.
#[derive(Clone, Debug, Default)]
pub struct CheckPlayer {
    /// The run without faults for each initial state, by index.
    baseline: FlatMap<usize, BranchPoint>,
    /// Caches the requirements that a combination of faults violates with one fault removed. Many combinations share
    /// such a subset.
    parts: FlatMap<Case, Vec<usize>>,
    is_traced: bool,
}

/// The run without faults, paused just before the time `before`.
#[derive(Clone, Debug)]
struct BranchPoint {
    seed: u64,
    before: SimTime,
    run: Box<Simulation>,
}

impl CheckPlayer {
    /// Returns a player whose runs log their causes.
    pub(super) fn traced() -> Self {
        Self {
            is_traced: true,
            ..Self::default()
        }
    }

    /// Runs a [`Case`], and returns the requirements that it violates. Use a player with one [`Check`] only.
    pub fn play(&mut self, check: &Check, case: &Case) -> Violations {
        self.observe(check, case).broken
    }

    /// Runs a case like [`Self::play`], and also returns the findings of the run.
    pub fn observe(&mut self, check: &Check, case: &Case) -> CaseResult {
        if let Some((_, known)) = check.shares.pooled.get(case) {
            return known.clone();
        }
        let mut result = self.draw(check, case, true);
        for without in (0..case.faults.len()).filter(|_| case.faults.len() > 1) {
            if result.broken.is_empty() {
                break;
            }
            let mut fewer = case.clone();
            fewer.faults.remove(without);
            let known = self.parts.remove(&fewer).unwrap_or_else(|| {
                // Run the subset on a copy of this player. It may advance the run without faults past the time that the
                // next case needs.
                let mut own = Self {
                    baseline: self.baseline.clone(),
                    ..Self::default()
                };
                own.draw(check, &fewer, false)
                    .broken
                    .into_iter()
                    .map(|it| it.0)
                    .collect()
            });
            let explained = result.broken.extract_if(.., |it| known.contains(&it.0));
            let explained: Violations = explained.collect();
            // Each single fault is a case of its own, except for the later one of two in a row.
            if !matches!(&fewer.faults[..], [one] if one.at_ns <= case.faults[0].until_ns) {
                result.broken_by_fewer.extend(explained);
            }
            self.parts.insert(fewer, known);
        }
        result
    }

    /// Runs a case under different ties and timings, up to its run limit, and keeps the worst effect on each
    /// requirement.
    fn draw(&mut self, check: &Check, case: &Case, observes: bool) -> CaseResult {
        let (mut worst, mut findings) = (FlatMap::<usize, (Cost, usize)>::new(), Vec::new());
        let (mut draws, mut initial_states) = (CaseDraws::default(), FlatMap::new());
        let played = self.each_draw(check, case, &mut |run, end, index| {
            let initial_state = check.draws.as_ref().map(|it| &it.initial_states[index]);
            for (requirement, cost) in violations(check, case, run) {
                if initial_state.is_none_or(|it| !it.excused.contains(&requirement)) {
                    let known = worst
                        .entry(requirement)
                        .or_insert_with(|| (cost.clone(), 0));
                    known.1 += 1;
                    if known.1 == 1 || cost.size > known.0.size {
                        initial_states.insert(requirement, index);
                        known.0 = cost;
                    }
                }
            }
            if let Some(baseline) = check.baseline_findings.as_ref().filter(|_| observes) {
                let observer = SwarmObserver::of(run).after_waiting(end == End::Overtime);
                let mut seen =
                    slow_nodes::marked(rating::beyond(baseline, observer.findings()), run);
                seen.retain(|it| {
                    initial_state.is_none_or(|initial_state| !initial_state.excuses(check, it))
                });
                seen.retain(|it| {
                    !check
                        .restart_loops
                        .as_ref()
                        .is_some_and(|restart_loops| restart_loops.explains(it))
                });
                findings = rating::worst_of(findings.iter().chain(&seen));
            }
            proof::note_doubts(&mut draws.doubts, run);
            draws.has_bystander |= run.explorer().is_some_and(|it| it.pace.has_bystander);
            true
        });
        (draws.count, draws.is_whole) = (played.count, played.is_whole);
        draws.worst_initial_states = initial_states.into_iter().filter(|it| it.1 > 0).collect();
        draws.by_chance = worst
            .iter()
            .filter(|it| it.1.1 < played.count)
            .map(|it| *it.0)
            .collect();
        CaseResult {
            broken: worst
                .into_iter()
                .map(|(requirement, it)| (requirement, it.0))
                .collect(),
            broken_by_fewer: Vec::new(),
            findings: Some(findings),
            draws: check.draws.as_ref().map(|_| draws),
        }
    }

    /// Runs a case under different ties and timings, until its run limit is reached or `see` returns false. `see`
    /// receives the finished simulation and the index of its initial state.
    pub(super) fn each_draw(
        &mut self,
        check: &Check,
        case: &Case,
        see: &mut dyn FnMut(&mut Simulation, End, usize) -> bool,
    ) -> DrawCount {
        let faults = case.faults.iter().map(|it| {
            format!(
                "{} {} {}",
                it.at_ns.0,
                it.mishap.kind.as_str(),
                it.mishap.subject
            )
        });
        let mut queue = DrawQueue::new(case.seed, &faults.collect::<String>());
        if let Some(draws) = &check.draws {
            queue.starts = draws.starts.clone();
        }
        queue.each(check.limits(case), &mut |index, tape| {
            let before = self.before(check, case, index);
            // Only vary ties and timing after a fault. A run without faults keeps those of its initial state to the
            // end.
            let is_drawn = !case.faults.is_empty();
            let (mut run, end) = check.finish_fork(case, &|| {
                let mut run = before.fork();
                if let Some(explorer) = run.explorer().filter(|_| is_drawn) {
                    let mut own = tape.clone();
                    // Record the state before the failure, so that initial states that agree up to here are
                    // searched only once.
                    own.note_rest(explorer.tape.effect());
                    explorer.begin(own);
                }
                run
            });
            let goes_on = see(&mut run, end, index);
            let own = run
                .explorer()
                .filter(|_| is_drawn)
                .map(|it| std::mem::take(&mut it.tape));
            goes_on.then(|| own.unwrap_or(tape))
        })
    }

    /// Returns the run without faults for an initial state, paused just before the first fault of a case.
    pub(super) fn before(
        &mut self,
        check: &Check,
        case: &Case,
        initial_state: usize,
    ) -> &Simulation {
        let first = case
            .faults
            .first()
            .map_or(SimTime::ZERO, |fault| fault.at_ns);
        let known = self.baseline.remove(&initial_state);
        if known.as_ref().is_some_and(|known| known.seed != case.seed) {
            self.parts = FlatMap::new();
        }
        let known = known.filter(|known| known.seed == case.seed && known.before <= first);
        let start = || {
            let explorer = check.draws.as_ref().map(|it| {
                it.explorer(Tape::new(
                    it.initial_states[initial_state].script.clone(),
                    None,
                ))
            });
            Box::new(
                check.start_baseline(case.seed, explorer, |_, it| it.untraced = !self.is_traced),
            )
        };
        let mut run = known.map_or_else(start, |known| known.run);
        run.run_up_to(first);
        &self
            .baseline
            .entry(initial_state)
            .or_insert(BranchPoint {
                seed: case.seed,
                before: first,
                run,
            })
            .run
    }
}
