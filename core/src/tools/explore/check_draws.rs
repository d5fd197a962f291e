//! Chance in a check. A *world* is one draw of the scenario without faults. Each case is played in each world, and with each
//! choice after its first fault, as far as its share of the runs goes.

use std::sync::Arc;

use serde::Serialize;

use super::causes::groups;
use super::check::{Case, CaseResult, Check, CheckPlayer, violations};
use super::document::Extent;
use super::draws::{DrawLimits, choices_of, is_large, needed};
use super::findings::Findings;
use super::likeness;
use crate::base::collections::{BTreeSet, FlatMap, FlatSet, StableSort as _};
use crate::base::time::SimTime;
use crate::run::report::finding::SwarmFinding;
use crate::run::report::verdict::{Certainty, Odds};
use crate::run::simulation::Simulation;
use crate::state::chance::{Choice, ChoiceList, DrawScript, Explorer, Likeness, Tape};

/// The worlds take at most this part of the runs.
const WORLD_SHARE: usize = 10;
/// The worlds of a sample, unless `--runs` is raised for more.
const WORLD_SAMPLE_COUNT: usize = 32;
/// The most that a thread keeps a run of: of a small cluster, and of a large one.
const WORLD_COUNTS_MAX: [usize; 2] = [256, 4];
/// The draws of a case in a sample, unless `--runs` is raised for more.
const SAMPLE_COUNT: usize = 8;
/// Up to this many runs, it costs little to play a check once more, in one thread, to see whether they are enough.
const POOLED_RUN_COUNT_MAX: usize = 5_000;
/// With fewer runs than this for each case in each world, they hardly ever are.
const POOLED_SHARE_MIN: usize = 8;
/// The fewest and the most runs that give the odds of a case, if all cases together stay within half of `--runs`.
const ODDS_RUN_COUNTS: (usize, usize) = (20, 100);

/// How a check makes its choices.
#[derive(Clone, Debug)]
pub(super) struct CheckDraws {
    likeness: Arc<Likeness>,
    pub(super) worlds: Vec<CheckWorld>,
    /// Whether there are no others.
    is_whole: bool,
    is_large: bool,
    awaits_fault: bool,
    /// Those of a case with faults.
    limits: DrawLimits,
}

/// One draw of the scenario without faults.
#[derive(Clone, Debug)]
pub(super) struct CheckWorld {
    pub(super) script: DrawScript,
    /// The requirements that it violates only because they were derived from another draw.
    pub(super) excused: Vec<usize>,
}

/// How often some faults violate a requirement.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct WayOdds {
    /// The index of the requirement.
    pub promise: usize,
    /// The index of the way, whose worst case was repeated.
    pub way: usize,
    /// With how many seeds.
    #[serde(flatten)]
    pub odds: Odds,
}

/// The draws of the cases that have been played.
#[derive(Clone, Copy, Debug, Default)]
pub struct DrawTally {
    count: usize,
    is_sample: bool,
}

impl DrawTally {
    /// Counts a case.
    pub fn add(&mut self, result: &CaseResult) {
        self.count += result.draws.as_ref().map_or(1, |it| it.count);
        self.is_sample |= result.draws.as_ref().is_none_or(|it| !it.is_whole);
    }
}

impl CheckWorld {
    /// Whether a finding is about a requirement that is excused.
    pub(super) fn excuses(&self, check: &Check, finding: &SwarmFinding) -> bool {
        let mut promises = self.excused.iter().map(|&it| &check.promises[it].promise);
        promises
            .any(|it| it.kinds().1.contains(&finding.kind) && finding.subject.name == it.subject())
    }
}

impl CheckDraws {
    /// Draws the worlds, and shares the rest of the runs among the cases.
    pub(super) fn of(check: &Check, seed: u64) -> Self {
        let (run_count, calm) = (
            check.given.1.run_count_max,
            Case {
                seed,
                faults: Vec::new(),
            },
        );
        let mut likeness = likeness::of(&check.scenario, FlatSet::new(), check.lasting_ns);
        if check.given.1.fault_count_max > 1 {
            // Combinations are drawn by name, so one node does not stand for another.
            let own = Arc::make_mut(&mut likeness);
            own.kinds
                .values_mut()
                .zip(0..)
                .for_each(|(kind, index)| *kind = index);
        }
        let mut draws = Self {
            likeness,
            worlds: Vec::new(),
            is_whole: true,
            is_large: false,
            awaits_fault: check.cases.len() > 1,
            limits: DrawLimits::ONE,
        };
        let most = run_count
            .saturating_sub(check.cases.len())
            .max(run_count / WORLD_SHARE);
        let most = if check.cases.len() > 1 {
            most.min(run_count / WORLD_SHARE)
        } else {
            most
        }
        .max(1);
        let (mut seen, mut count) = (BTreeSet::new(), 0);
        let limits = DrawLimits {
            most,
            sample: most.min(WORLD_SAMPLE_COUNT.max(most / WORLD_SHARE)),
        };
        let played = limits.each((seed, "worlds"), false, &mut |tape| {
            let explorer = draws.explorer(tape);
            let mut run = check.undisturbed(seed, Some(explorer), |_, _| {});
            check.finish(&mut run, &calm);
            (count, draws.is_large) = (count + 1, is_large(&run));
            let tape = std::mem::take(&mut run.explorer()?.tape);
            if seen.insert(tape.effect()) {
                let excused = check
                    .promises
                    .iter()
                    .enumerate()
                    .filter(|(index, it)| it.is_of_other_draw(*index, &run));
                draws.worlds.push(CheckWorld {
                    script: tape.script(),
                    excused: excused.map(|it| it.0).collect(),
                });
            }
            let kept_count = if draws.is_large {
                count
            } else {
                draws.worlds.len()
            };
            (kept_count <= WORLD_COUNTS_MAX[usize::from(draws.is_large)]).then_some(tape)
        });
        draws.is_whole = played.is_whole && draws.worlds.iter().all(|it| it.excused.is_empty());
        let left = run_count.saturating_sub(draws.worlds.len());
        let most = (left / check.cases.len().saturating_sub(1).max(1)).max(1);
        draws.limits = DrawLimits {
            most,
            sample: most.min(SAMPLE_COUNT.max(most / SAMPLE_COUNT)),
        };
        draws
    }

    pub(super) fn explorer(&self, tape: Tape) -> Explorer {
        let mut explorer = Explorer::new(Arc::clone(&self.likeness), tape);
        explorer.awaits_fault = self.awaits_fault;
        explorer
    }

    pub(super) fn limits(&self, case: &Case) -> DrawLimits {
        if case.faults.is_empty() {
            DrawLimits::sample(self.worlds.len())
        } else {
            self.limits
        }
    }
}

impl Check {
    /// Lets a case have more than its share of the runs, if all choices of all cases fit into them.
    pub(super) fn pool_runs(&mut self) {
        let allowed = self.given.1.run_count_max;
        let is_promising =
            |it: &&CheckDraws| !it.is_large && it.limits.most >= POOLED_SHARE_MIN * it.worlds.len();
        let Some(even) = self.draws.as_ref().filter(is_promising).map(|it| it.limits) else {
            return;
        };
        if allowed > POOLED_RUN_COUNT_MAX || !self.may_be_whole() {
            return;
        }
        let allow = |check: &mut Self, most| {
            (check.draws.iter_mut()).for_each(|it| it.limits = DrawLimits { most, ..even });
        };
        let (mut player, mut left) = (CheckPlayer::default(), allowed);
        let fits = self.play_order().into_iter().all(|number| {
            allow(self, left);
            let played = player.each_draw(self, &self.cases[number], &mut |_, _, _| true);
            let fits = played.is_whole && played.count <= left;
            left = left.saturating_sub(played.count);
            fits
        });
        allow(self, if fits { allowed } else { even.most });
    }

    /// Whether the search is going to be complete, in words.
    pub fn outlook(&self) -> String {
        let what = match &self.draws {
            None => "with the ties and the timing that the seed gives",
            Some(it) if self.may_be_whole() && it.limits.most >= it.worlds.len() => {
                "with every choice, unless they turn out to take more than --runs"
            }
            Some(_) => "with a sample of the choices: all would take more than --runs",
        };
        format!("trying {} cases {what}", self.cases.len())
    }

    /// Whether only the draws of its cases can still make it a sample.
    fn may_be_whole(&self) -> bool {
        let singles = self.cases.iter().filter(|it| it.faults.len() == 1).count();
        self.draws.as_ref().is_some_and(|it| it.is_whole)
            && !likeness::has_unlisted_chance(&self.scenario)
            && (self.given.1.fault_count_max == 0
                || self.given.1.fault_count_max == 1 && singles == self.single_count)
    }

    /// For which choices the results of its cases are known.
    pub fn certainty(&self, tally: DrawTally) -> Certainty {
        let seeds = self
            .cases
            .iter()
            .filter(|it| it.faults.is_empty())
            .count()
            .max(1);
        Certainty::new(
            self.may_be_whole() && !tally.is_sample,
            tally.count,
            self.draws.is_none().then_some(seeds),
        )
    }

    /// The cases with the requirements that they violate, or may violate, only by chance.
    pub(super) fn unsure(&self, results: &[CaseResult]) -> FlatSet<(Case, usize)> {
        let mut all = FlatSet::new();
        for (case, result) in self.cases.iter().zip(results) {
            let Some(draws) = &result.draws else { continue };
            let is_open =
                |it: &usize| draws.by_chance.contains(it) || draws.count == 1 && !draws.is_whole;
            all.extend(
                result
                    .broken
                    .iter()
                    .map(|it| it.0)
                    .filter(is_open)
                    .map(|it| (case.clone(), it)),
            );
        }
        all
    }

    /// Returns the first draw of a case that violates each of some requirements: its world, and its script.
    fn witnesses(
        &self,
        player: &mut CheckPlayer,
        case: &Case,
        promises: &FlatSet<usize>,
    ) -> FlatMap<usize, (usize, DrawScript)> {
        let (worlds, mut found) = (
            self.draws.as_ref().map_or(&[][..], |it| &it.worlds),
            FlatMap::new(),
        );
        player.each_draw(self, case, &mut |run, _, world| {
            for (promise, _) in violations(self, case, run) {
                let world = world
                    .filter(|it| promises.contains(&promise) && !it.excused.contains(&promise));
                let world =
                    world.and_then(|own| worlds.iter().position(|it| it.script == own.script));
                if let Some((world, explorer)) = world.zip(run.explorer()) {
                    found
                        .entry(promise)
                        .or_insert_with(|| (world, explorer.tape.script()));
                }
            }
            found.len() < promises.len()
        });
        found
    }

    /// Returns the world of the first draw in which each case violates its requirement. Each case is played once.
    fn violating_worlds<'c>(
        &self,
        player: &mut CheckPlayer,
        violated: &[(&'c Case, usize)],
    ) -> Vec<(&'c Case, usize)> {
        let mut by_time = FlatMap::<_, FlatSet<usize>>::new();
        for &(case, promise) in violated {
            by_time
                .entry((first_at(case), case))
                .or_default()
                .insert(promise);
        }
        let found = by_time
            .iter()
            .map(|(&(_, case), promises)| (case, self.witnesses(player, case, promises)));
        let found: FlatMap<_, _> = found.collect();
        let world = |case, promise| Some(found.get(case)?.get(promise)?.0);
        violated
            .iter()
            .map(|(case, promise)| (*case, world(case, promise).unwrap_or(0)))
            .collect()
    }

    /// The choices with which `swarmlab run` violates a requirement in a case.
    pub(super) fn choices_for(&self, case: &Case, promise: usize) -> ChoiceList {
        let own = &self.scenario.choices;
        let list =
            |more: &[Choice]| -> ChoiceList { own.entries().iter().chain(more).cloned().collect() };
        let violates =
            |run: &Simulation| violations(self, case, run).iter().any(|it| it.0 == promise);
        let mut fails = |choices: &[Choice]| {
            let mut run = self.undisturbed(case.seed, None, |it, _| it.choices = list(choices));
            self.finish(&mut run, case);
            violates(&run)
        };
        let Some(draws) = self.draws.as_ref().filter(|_| !fails(&[])) else {
            return own.clone();
        };
        let mut witnesses = self.witnesses(
            &mut CheckPlayer::default(),
            case,
            &FlatSet::from_iter([promise]),
        );
        let Some((world, script)) = witnesses.remove(&promise) else {
            return own.clone();
        };
        let explorer = draws.explorer(Tape::new(draws.worlds[world].script.clone(), None));
        let mut run = self.undisturbed(case.seed, Some(explorer), |_, options| {
            options.notes_choices = true;
        });
        if let Some(first) = case.faults.first() {
            run.run_up_to(first.at_ns);
            let mut tape = Tape::new(script, None);
            tape.decide(draws.worlds.len());
            run.explorer()
                .into_iter()
                .for_each(|it| it.begin(tape.clone()));
        }
        self.finish(&mut run, case);
        list(&needed(choices_of(&run), &mut fails))
    }
}

impl Findings {
    /// Gives their odds to the findings about stack files that are rare, whichever node fails.
    pub fn note_odds(&mut self) {
        let groups = groups(self);
        let rare = self
            .promises
            .iter()
            .enumerate()
            .filter_map(|(index, finding)| {
                let effects = groups
                    .iter()
                    .flat_map(|it| &it.effects)
                    .filter(|it| it.worst.0 == index);
                let odds = effects.map(|effect| {
                    self.odds
                        .iter()
                        .find(|it| (it.promise, it.way) == effect.worst)
                        .map(|it| it.odds)
                });
                let odds: Vec<Odds> = odds.collect::<Option<_>>()?;
                // Chance may only decide which node it takes: then these add up to all runs.
                let sum: usize = odds.iter().map(|it| it.broken).sum();
                let most = odds
                    .into_iter()
                    .max_by_key(|it| it.broken)
                    .filter(|it| 2 * sum < it.runs)?;
                Some((finding.promise.clone(), most))
            });
        for (promise, odds) in rare.collect::<Vec<_>>() {
            self.verdict
                .reviews(&|it| promise.is_violated_by(it))
                .for_each(|it| it.odds = Some(odds));
        }
    }

    /// The odds of the effects that a short report shows, if they are among these.
    pub(super) fn odds_of(&self, unsure: &FlatSet<(Case, usize)>) -> Vec<WayOdds> {
        let Some(draws) = &self.check.draws else {
            return Vec::new();
        };
        let groups = groups(self);
        let effects = groups
            .iter()
            .take(Extent::SHORT.failure_count_max)
            .flat_map(|it| &it.effects);
        let ways = effects.map(|it| (it.worst, &self.promises[it.worst.0].ways[it.worst.1].worst));
        let ways: Vec<_> = ways
            .filter(|&(way, case)| unsure.contains(&(case.clone(), way.0)))
            .collect();
        let mut player = CheckPlayer::default();
        let violated: Vec<_> = ways.iter().map(|&(way, case)| (case, way.0)).collect();
        let worlds = self.check.violating_worlds(&mut player, &violated);
        let mut cases: Vec<(&Case, usize)> = worlds
            .iter()
            .copied()
            .collect::<FlatSet<_>>()
            .into_iter()
            .collect();
        cases.order_by_key(|it| first_at(it.0));
        let models: Vec<Simulation> = cases
            .iter()
            .map(|it| player.before(&self.check, it.0, it.1).fork())
            .collect();
        let (least, most) = ODDS_RUN_COUNTS;
        let allowed = self.check.given.1.run_count_max;
        let runs = (allowed / 2 / cases.len().max(1)).clamp(least, most);
        let runs = if draws.is_large { least / 2 } else { runs }.min(allowed);
        let mut counts = vec![0; ways.len()];
        for offset in (0..runs).filter(|_| !cases.is_empty()) {
            let seed = cases[0].0.seed.wrapping_add(offset as u64);
            let mut calm = self
                .check
                .undisturbed(seed, None, |it, _| it.set_tie_rule(it.tie_rule_for_odds()));
            // Cases of different worlds often strike the same node of this run.
            let mut played = FlatMap::new();
            for (&(case, world), model) in cases.iter().zip(&models) {
                calm.run_up_to(first_at(case));
                let mut own = case.clone();
                for subject in own.faults.iter_mut().map(|it| &mut it.mishap.subject) {
                    *subject = likeness::counterpart(
                        &draws.likeness,
                        subject,
                        model.swarm(),
                        calm.swarm(),
                    );
                }
                let broken = played.entry(own.clone()).or_insert_with(|| {
                    let mut run = calm.fork();
                    self.check.finish(&mut run, &own);
                    violations(&self.check, &own, &run)
                });
                for ((count, (way, _)), of) in counts.iter_mut().zip(&ways).zip(&worlds) {
                    *count +=
                        usize::from(*of == (case, world) && broken.iter().any(|it| it.0 == way.0));
                }
            }
        }
        let all = ways.iter().zip(counts).filter(|it| it.1 < runs);
        all.map(|(&((promise, way), _), broken)| WayOdds {
            promise,
            way,
            odds: Odds { broken, runs },
        })
        .collect()
    }
}

fn first_at(case: &Case) -> SimTime {
    case.faults.first().map_or(SimTime::ZERO, |it| it.at_ns)
}
