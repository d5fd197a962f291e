//! Repeats the worst cases of a check with random seeds, to tell how likely their effects are.

use serde::Serialize;

use super::causes::groups;
use super::check::{Case, CaseResult, Check, CheckPlayer, violations};
use super::counterexample::FindingDetails;
use super::document::{Extent, named_effects};
use super::findings::{Finding, Findings};
use super::odds::OddsQuestion;
use super::requirement::Requirement;
use super::{likeness, slow_nodes};
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::base::time::SimTime;
use crate::run::report::finding::SwarmObserver;
use crate::run::report::verdict::Odds;
use crate::run::simulation::Simulation;

/// The minimum and maximum number of random runs that measure how often a [`Case`] violates a requirement. Within these
/// bounds, all measured cases share half of `--runs`. A large cluster gets half the minimum.
const ODDS_RUN_COUNTS: (usize, usize) = (20, 100);

/// An index into [`Findings::promises`], and an index into the [`Finding::ways`] of that requirement.
pub(super) type WayIndex = (usize, usize);

/// How often some faults violate a requirement.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct WayOdds {
    /// The index of the requirement.
    pub promise: usize,
    /// The index of the set of faults among the requirement's `ways`. Its worst run was repeated.
    pub way: usize,
    /// How many seeds were tried, and how many of them violated the requirement.
    #[serde(flatten)]
    pub odds: Odds,
}

/// A set of failures whose worst case violates a requirement, or may violate it, only under some ties and timings.
#[derive(Clone, Copy, Debug)]
pub(super) struct UnsureWay {
    /// The index of the initial state of the worst run.
    initial_state: usize,
    /// Whether the same faults left the requirement intact under other ties and timing.
    is_by_chance: bool,
}

/// Returns the violations that may depend on ties and timing, and whose odds therefore have to be measured.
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
    for (requirement, finding) in findings.iter().enumerate() {
        for (index, way) in finding.ways.iter().enumerate() {
            let Some(draws) = draws.get(&&way.worst) else {
                continue;
            };
            let is_by_chance = draws.by_chance.contains(&requirement);
            if is_by_chance || draws.count == 1 && !draws.is_whole {
                // Fall back to initial state 0 if a record from another version names one that this check lacks.
                let state_count = check.draws.as_ref().map_or(0, |it| it.initial_states.len());
                let initial_state = draws
                    .worst_initial_states
                    .iter()
                    .find(|it| it.0 == requirement && it.1 < state_count)
                    .map_or(0, |it| it.1);
                all.insert(
                    (requirement, index),
                    UnsureWay {
                        initial_state,
                        is_by_chance,
                    },
                );
            }
        }
    }
    all
}

impl Findings {
    /// Attaches the measured odds to the findings that are rare no matter which node fails.
    pub fn note_odds(&mut self) {
        let effects = self.effects(usize::MAX);
        for (index, finding) in self.promises.iter().enumerate() {
            // Skip expectations, because their findings get the odds of their counterexample instead.
            if !matches!(finding.promise, Requirement::Expected { .. })
                && let Some(odds) = self.rare_odds(index, &effects, &[])
                && let Some(odds) = odds.into_iter().max_by_key(|it| it.broken)
            {
                let details = FindingDetails {
                    odds: Some(odds),
                    lines: Vec::new(),
                };
                details.attach(&mut self.verdict, &finding.promise);
            }
        }
    }

    /// Returns the worst violation of each requirement for each of the `count` most harmful failing nodes, zones or
    /// processes.
    fn effects(&self, count: usize) -> Vec<WayIndex> {
        let worst = groups(self).into_iter().take(count);
        worst.flat_map(|it| it.effects).map(|it| it.worst).collect()
    }

    /// Returns how often random runs had a violation. None if that was not measured, or if all of them had it.
    pub(super) fn odds_of(&self, way: WayIndex) -> Option<Odds> {
        let own = self.odds.iter().find(|it| (it.promise, it.way) == way);
        own.map(|it| it.odds)
    }

    /// Returns the measured odds of the `effects` that violate a requirement, skipping those in `open`. None if one has
    /// no odds, or if together they occur in at least half of the runs.
    fn rare_odds(
        &self,
        requirement: usize,
        effects: &[WayIndex],
        open: &[WayIndex],
    ) -> Option<Vec<Odds>> {
        let own = effects
            .iter()
            .filter(|it| it.0 == requirement && !open.contains(it));
        let odds: Vec<Odds> = own.map(|&it| self.odds_of(it)).collect::<Option<_>>()?;
        // Sum the odds over the failing nodes. If chance only decides which node's failure does the harm, each one
        // looks rare, but the violation is not.
        let sum: usize = odds.iter().map(|it| it.broken).sum();
        odds.iter().all(|it| 2 * sum < it.runs).then_some(odds)
    }

    /// Measures how often the worst failures have their effects in random runs, for the effects that a report of this
    /// [`Extent`] shows. Even a full report measures only as many failures as a short one lists.
    pub(super) fn measure_odds(&mut self, extent: Extent) {
        let (effects, mut open) = (
            self.effects(usize::MAX),
            self.effects(Extent::SHORT.failure_count_max),
        );
        open.retain(|it| self.unsure.contains_key(it));
        let starts: FlatSet<_> = open.iter().map(|&it| self.start_of(it)).collect();
        let case_count = starts.len();
        // Measure in rounds, because an effect that turns out to be rare makes room in the report for an unmeasured
        // one.
        loop {
            let mut wanted = named_effects(self, extent);
            for index in self.leading_requirements() {
                // Measure a built-in requirement one effect at a time. Its odds are only shown if it rarely breaks, and
                // one frequent effect rules that out.
                let count = match self.promises[index].promise {
                    Requirement::Expected { .. } => usize::MAX,
                    _ => self.rare_odds(index, &effects, &open).map_or(0, |_| 1),
                };
                wanted.extend(open.iter().copied().filter(|it| it.0 == index).take(count));
            }
            let shown = open.extract_if(.., |it| extent == Extent::FULL || wanted.contains(it));
            let shown: Vec<WayIndex> = shown.collect();
            if shown.is_empty() {
                return;
            }
            self.odds.extend(self.repeat(shown.clone(), case_count));
            for way in shown {
                if self.odds_of(way).is_none() {
                    self.unsure.remove(&way);
                }
            }
            self.note_odds();
        }
    }

    /// Measures the odds of the findings that need a healthy node to be marked down.
    pub(super) fn measure_slow_nodes(&mut self) {
        let Some(draws) = &self.check.draws else {
            return;
        };
        let check = &self.check;
        slow_nodes::note_odds(
            &mut self.verdict,
            &self.origins,
            draws.is_large,
            &mut |origin, count| {
                let case = &check.cases[origin.run];
                let repeat = |number| {
                    let mut baseline = check.start_at_random(case.seed.wrapping_add(number));
                    baseline.run_up_to(first_at(case));
                    let (run, _) = check.finish_fork(case, &|| baseline.fork());
                    SwarmObserver::of(&run).findings()
                };
                (0..).take(count).map(repeat).collect()
            },
        );
    }

    /// Returns the worst case of a violation, and the index of the initial state in which it was worst.
    fn start_of(&self, way: WayIndex) -> (&Case, usize) {
        (
            &self.promises[way.0].ways[way.1].worst,
            self.unsure.get(&way).map_or(0, |it| it.initial_state),
        )
    }

    /// Repeats the violations with random seeds, and returns the odds of those that do not occur every time.
    /// `case_count` cases share the runs.
    fn repeat(&self, mut ways: Vec<WayIndex>, case_count: usize) -> Vec<WayOdds> {
        let check = &self.check;
        let Some(draws) = &check.draws else {
            return Vec::new();
        };
        let ((least, most), allowed) = (ODDS_RUN_COUNTS, check.search.run_count_max);
        let runs = (allowed / 2 / case_count).clamp(least, most);
        let runs = if draws.is_large { least / 2 } else { runs }.min(allowed);
        // Sort by time, because all cases fork from one run without failures, which cannot go back.
        ways.order_by_key(|&it| first_at(self.start_of(it).0));
        let is_by_chance = |way| self.unsure.get(way).is_some_and(|it| it.is_by_chance);
        let is_by_chance: Vec<bool> = ways.iter().map(is_by_chance).collect();
        let (mut player, mut models) = (CheckPlayer::default(), FlatMap::<_, Simulation>::new());
        let question = OddsQuestion {
            run_count_max: runs,
            is_large: draws.is_large,
        };
        let odds = question.count(&is_by_chance, &mut |number, open| {
            let seed = self.start_of(ways[0]).0.seed.wrapping_add(number as u64);
            let mut baseline = check.start_at_random(seed);
            // Cases from different initial states often map to the same node of this run, so cache their results.
            let (mut counterparts, mut played) = (FlatMap::new(), FlatMap::new());
            let all = open.iter().map(|&index| {
                let (case, initial_state) = self.start_of(ways[index]);
                let own = counterparts
                    .entry((case, initial_state))
                    .or_insert_with(|| {
                        let model = models
                            .entry((first_at(case), initial_state))
                            .or_insert_with(|| player.before(check, case, initial_state).fork());
                        baseline.run_up_to(first_at(case));
                        let mut own = case.clone();
                        for subject in own.faults.iter_mut().map(|it| &mut it.mishap.subject) {
                            *subject = likeness::counterpart(
                                &draws.likeness,
                                subject,
                                model.swarm(),
                                baseline.swarm(),
                            );
                        }
                        own
                    });
                let broken = played.entry(own.clone()).or_insert_with(|| {
                    violations(check, own, &check.finish_fork(own, &|| baseline.fork()).0)
                });
                broken.iter().any(|it| it.0 == ways[index].0)
            });
            all.collect()
        });
        let all = ways
            .into_iter()
            .zip(odds)
            .filter_map(|((requirement, way), odds)| {
                Some(WayOdds {
                    promise: requirement,
                    way,
                    odds: odds.filter(|it| it.broken < it.runs)?,
                })
            });
        all.collect()
    }
}

impl Check {
    /// Starts the run without faults, with the odds of a real swarm.
    fn start_at_random(&self, seed: u64) -> Simulation {
        self.start_baseline(seed, None, |it, _| it.set_tie_rule(it.tie_rule_for_odds()))
    }
}

fn first_at(case: &Case) -> SimTime {
    case.faults.first().map_or(SimTime::ZERO, |it| it.at_ns)
}
