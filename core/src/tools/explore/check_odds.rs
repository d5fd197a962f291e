//! Repeats the worst cases of a check with random seeds, to tell how likely their effects are.

use serde::Serialize;

use super::causes::groups;
use super::check::{Case, CaseResult, Check, CheckPlayer, violations};
use super::document::{Extent, named_effects};
use super::findings::{Finding, Findings};
use super::likeness;
use super::odds::OddsTally;
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::base::time::SimTime;
use crate::run::report::verdict::Odds;
use crate::run::simulation::Simulation;

/// The fewest and the most runs that give the odds of a case, if all cases together stay within half of `--runs`.
const ODDS_RUN_COUNTS: (usize, usize) = (20, 100);

/// The indexes of a requirement and of one of its ways.
pub(super) type WayIndex = (usize, usize);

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

/// A way whose worst case violates its requirement, or may violate it, only by chance.
#[derive(Clone, Copy, Debug)]
pub(super) struct UnsureWay {
    /// The world of its worst draw.
    world: usize,
    /// Whether another draw has met the requirement.
    is_by_chance: bool,
}

/// Returns the ways that have odds to be measured.
pub(super) fn unsure_ways(
    check: &Check,
    results: &[CaseResult],
    findings: &[Finding],
) -> FlatMap<WayIndex, UnsureWay> {
    let violating = check
        .cases
        .iter()
        .zip(results)
        .filter(|it| !it.1.broken.is_empty());
    let draws: FlatMap<_, _> = violating
        .filter_map(|(case, it)| Some((case, it.draws.as_ref()?)))
        .collect();
    let mut all = FlatMap::new();
    for (promise, finding) in findings.iter().enumerate() {
        for (index, way) in finding.ways.iter().enumerate() {
            let Some(draws) = draws.get(&&way.worst) else {
                continue;
            };
            let is_by_chance = draws.by_chance.contains(&promise);
            if is_by_chance || draws.count == 1 && !draws.is_whole {
                // A stored run of another version may name a world that this one lacks.
                let world_count = check.draws.as_ref().map_or(0, |it| it.worlds.len());
                let world = draws
                    .worst_worlds
                    .iter()
                    .find(|it| it.0 == promise && it.1 < world_count)
                    .map_or(0, |it| it.1);
                all.insert(
                    (promise, index),
                    UnsureWay {
                        world,
                        is_by_chance,
                    },
                );
            }
        }
    }
    all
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

    /// Measures the odds of the effects of the worst failures, as far as a report of this extent shows them.
    pub(super) fn measure_odds(&mut self, extent: Extent) {
        let worst = groups(self)
            .into_iter()
            .take(Extent::SHORT.failure_count_max);
        let mut open: Vec<WayIndex> = worst
            .flat_map(|it| it.effects)
            .map(|it| it.worst)
            .filter(|it| self.unsure.contains_key(it))
            .collect();
        let case_count = open
            .iter()
            .map(|&it| self.start_of(it))
            .collect::<FlatSet<_>>()
            .len();
        // An effect that turns out to be rare makes room for another in the report.
        loop {
            let (named, news) = (
                named_effects(self, extent),
                super::conclusion::leading_findings(&self.verdict),
            );
            let is_shown = |way: &mut WayIndex| {
                extent == Extent::FULL
                    || named.contains(way)
                    || news
                        .iter()
                        .any(|it| self.promises[way.0].promise.is_violated_by(it))
            };
            let shown: Vec<WayIndex> = open.extract_if(.., is_shown).collect();
            if shown.is_empty() {
                return;
            }
            self.odds.extend(self.repeat(&shown, case_count));
            self.note_odds();
        }
    }

    /// Returns the worst case of a way, and the world in which it was worst.
    fn start_of(&self, way: WayIndex) -> (&Case, usize) {
        (
            &self.promises[way.0].ways[way.1].worst,
            self.unsure.get(&way).map_or(0, |it| it.world),
        )
    }

    /// Returns the odds of those ways that some random run does not show. `case_count` cases share the runs.
    fn repeat(&self, ways: &[WayIndex], case_count: usize) -> Vec<WayOdds> {
        let check = &self.check;
        let Some(draws) = &check.draws else {
            return Vec::new();
        };
        let ((least, most), allowed) = (ODDS_RUN_COUNTS, check.given.1.run_count_max);
        let runs = (allowed / 2 / case_count).clamp(least, most);
        let runs = if draws.is_large { least / 2 } else { runs }.min(allowed);
        let is_by_chance = |way| self.unsure.get(way).is_some_and(|it| it.is_by_chance);
        let mut tallies: Vec<OddsTally> = ways
            .iter()
            .map(|it| OddsTally::new(runs, draws.is_large, is_by_chance(it)))
            .collect();
        let mut order: Vec<usize> = (0..ways.len()).collect();
        order.order_by_key(|&it| first_at(self.start_of(ways[it]).0));
        let (mut player, mut models) = (CheckPlayer::default(), FlatMap::<_, Simulation>::new());
        let mut seed = self.start_of(ways[0]).0.seed;
        while !order.is_empty() {
            let mut calm =
                check.undisturbed(seed, None, |it, _| it.set_tie_rule(it.tie_rule_for_odds()));
            // Cases of different worlds often strike the same node of this run.
            let (mut counterparts, mut played) = (FlatMap::new(), FlatMap::new());
            for &index in &order {
                let (case, world) = self.start_of(ways[index]);
                let own = counterparts.entry((case, world)).or_insert_with(|| {
                    let model = models
                        .entry((first_at(case), world))
                        .or_insert_with(|| player.before(check, case, world).fork());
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
                    own
                });
                let broken = played.entry(own.clone()).or_insert_with(|| {
                    violations(check, own, &check.finish_fork(own, &|| calm.fork()).0)
                });
                tallies[index].add(broken.iter().any(|it| it.0 == ways[index].0));
            }
            order.retain(|&it| tallies[it].is_open());
            seed = seed.wrapping_add(1);
        }
        let all = ways.iter().zip(tallies).filter(|it| !it.1.is_unanimous());
        all.map(|(&(promise, way), tally)| WayOdds {
            promise,
            way,
            odds: tally.seen,
        })
        .collect()
    }
}

fn first_at(case: &Case) -> SimTime {
    case.faults.first().map_or(SimTime::ZERO, |it| it.at_ns)
}
