//! Plays the cases of a check, each from a copy of the run without failures.

use super::check::{Case, CaseDraws, CaseResult, Check, Violations, violations};
use super::draws::DrawCount;
use super::requirement::Cost;
use super::{proof, rating};
use crate::base::collections::FlatMap;
use crate::base::time::SimTime;
use crate::run::report::finding::SwarmObserver;
use crate::run::simulation::{End, Simulation};
use crate::state::chance::{DrawPriority, Tape};

/// Runs cases one after the other.
///
/// Up to its first fault a case equals the run without faults, so it continues from a copy of that. The
/// next case is fast if it has the same seed and its first fault is not earlier.
#[derive(Clone, Debug, Default)]
pub struct CheckPlayer {
    /// By world.
    undisturbed: FlatMap<usize, BranchPoint>,
    /// The requirements that parts of combinations violate. Many combinations share a part.
    parts: FlatMap<Case, Vec<usize>>,
    is_traced: bool,
}

/// The run without faults, just before a moment.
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

    /// Runs a case. All cases have to be of the same check.
    pub fn play(&mut self, check: &Check, case: &Case) -> Violations {
        self.observe(check, case).broken
    }

    /// The same, with all that is wrong in the run.
    pub fn observe(&mut self, check: &Check, case: &Case) -> CaseResult {
        if let Some(known) = check.shares.results.get(case) {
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
                // A part may begin later, and the next case as early as this one.
                let mut own = Self {
                    undisturbed: self.undisturbed.clone(),
                    ..Self::default()
                };
                own.draw(check, &fewer, false)
                    .broken
                    .into_iter()
                    .map(|it| it.0)
                    .collect()
            });
            result
                .broken
                .retain(|(promise, _)| !known.contains(promise));
            self.parts.insert(fewer, known);
        }
        result
    }

    /// The worst of the draws of a case.
    fn draw(&mut self, check: &Check, case: &Case, observes: bool) -> CaseResult {
        let (mut worst, mut findings) = (FlatMap::<usize, (Cost, usize)>::new(), Vec::new());
        let (mut draws, mut worlds) = (CaseDraws::default(), FlatMap::new());
        let played = self.each_draw(check, case, &mut |run, end, index| {
            let world = check.draws.as_ref().map(|it| &it.worlds[index]);
            for (promise, cost) in violations(check, case, run) {
                if world.is_none_or(|it| !it.excused.contains(&promise)) {
                    let known = worst.entry(promise).or_insert_with(|| (cost.clone(), 0));
                    known.1 += 1;
                    if known.1 == 1 || cost.size > known.0.size {
                        worlds.insert(promise, index);
                        known.0 = cost;
                    }
                }
            }
            if let Some(calm) = check.calm_findings.as_ref().filter(|_| observes) {
                let observer = SwarmObserver::of(run).after_waiting(end == End::Overtime);
                let mut seen = rating::beyond(calm, observer.findings());
                seen.retain(|it| world.is_none_or(|world| !world.excuses(check, it)));
                seen.retain(|it| {
                    !check
                        .unrest
                        .as_ref()
                        .is_some_and(|unrest| unrest.explains(it))
                });
                findings = rating::worst_of(findings.iter().chain(&seen));
            }
            proof::note_elections(&mut draws.in_election, run);
            draws.has_bystander |= run.explorer().is_some_and(|it| it.pace.has_bystander);
            true
        });
        (draws.count, draws.is_whole) = (played.count, played.is_whole);
        draws.worst_worlds = worlds.into_iter().filter(|it| it.1 > 0).collect();
        draws.by_chance = worst
            .iter()
            .filter(|it| it.1.1 < played.count)
            .map(|it| *it.0)
            .collect();
        CaseResult {
            broken: worst
                .into_iter()
                .map(|(promise, it)| (promise, it.0))
                .collect(),
            findings: Some(findings),
            draws: check.draws.as_ref().map(|_| draws),
        }
    }

    /// Shows the end of each draw of a case to `see`, with the index of its world, until that returns false.
    pub(super) fn each_draw(
        &mut self,
        check: &Check,
        case: &Case,
        see: &mut dyn FnMut(&mut Simulation, End, usize) -> bool,
    ) -> DrawCount {
        let worlds = check.draws.as_ref().map_or(&[][..], |it| &it.worlds);
        let limits = check.limits(case);
        let faults = case.faults.iter().map(|it| {
            format!(
                "{} {} {}",
                it.at_ns.0,
                it.mishap.kind.as_str(),
                it.mishap.subject
            )
        });
        limits.each(
            (case.seed, &faults.collect::<String>()),
            false,
            &mut |mut tape| {
                let index = tape.with_priority(DrawPriority::First, |it| it.decide(worlds.len()));
                let before = self.before(check, case, index);
                // Without a fault, a world goes on as it was drawn.
                let is_drawn = !case.faults.is_empty();
                let (mut run, end) = check.finish_fork(case, &|| {
                    let mut run = before.fork();
                    if let Some(explorer) = run.explorer().filter(|_| is_drawn) {
                        let mut own = tape.clone();
                        // Worlds that part only later are still one.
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
            },
        )
    }

    /// The run without faults of a world, just before the first fault of a case.
    pub(super) fn before(&mut self, check: &Check, case: &Case, world: usize) -> &Simulation {
        let first = case
            .faults
            .first()
            .map_or(SimTime::ZERO, |fault| fault.at_ns);
        let known = self.undisturbed.remove(&world);
        if known.as_ref().is_some_and(|known| known.seed != case.seed) {
            self.parts = FlatMap::new();
        }
        let known = known.filter(|known| known.seed == case.seed && known.before <= first);
        let start = || {
            let explorer = check
                .draws
                .as_ref()
                .map(|it| it.explorer(Tape::new(it.worlds[world].script.clone(), None)));
            Box::new(check.undisturbed(case.seed, explorer, |_, it| it.untraced = !self.is_traced))
        };
        let mut run = known.map_or_else(start, |known| known.run);
        run.run_up_to(first);
        &self
            .undisturbed
            .entry(world)
            .or_insert(BranchPoint {
                seed: case.seed,
                before: first,
                run,
            })
            .run
    }
}
