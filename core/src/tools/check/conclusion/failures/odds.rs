//! Repeats the worst cases of a check with random seeds, to tell how likely their effects are.

use serde::Serialize;

use super::causes::groups;
use super::findings::{Findings, Way};
use crate::base::collections::{FlatSet, StableSort as _};
use crate::run::report::verdict::Odds;
use crate::tools::check::conclusion::counterexample::FindingDetails;
use crate::tools::check::conclusion::odds::OddsMeter;
use crate::tools::check::conclusion::report::Extent;
use crate::tools::check::failures::check::{CaseDraws, CaseResult, Check};
use crate::tools::check::failures::player::{CaseDraw, CheckPlayer};
use crate::tools::check::failures::runner::CaseRunner;
use crate::tools::check::rounds::recipe::RunRecipe;

/// The number of runs that measure odds is a multiple of the usual repetitions divided by this.
const RUN_COUNT_STEPS: usize = 5;

/// Identifies one set of failures that violates a requirement.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct FailureSetIndex {
    /// The index in [`Findings::promises`].
    pub(crate) requirement: usize,
    /// The index in the `ways` of that requirement.
    pub(crate) way: usize,
}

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

/// Where the worst run of a set of failures comes from.
#[derive(Clone, Debug)]
pub(crate) struct FailureSetOrigin {
    /// The index of the case.
    pub(crate) case: usize,
    /// The seed, the failures and the set-up of the run. For a random run, that is its whole
    /// recipe.
    pub(crate) start: RunRecipe,
    /// Whether the same failures left the requirement intact under other ties and timing.
    is_by_chance: bool,
    /// Whether the violation depends on ties and timing, or may do so. Its odds then have to be
    /// measured.
    pub(crate) is_unsure: bool,
}

impl FailureSetOrigin {
    pub(crate) fn of(check: &Check, case: usize, result: &CaseResult, requirement: usize) -> Self {
        let mut worst = check.cases[case].clone();
        let mut draw = CaseDraw::Directed(0);
        let mut is_by_chance = false;
        let mut is_untried = false;

        if let Some(lanes) = &check.draws
            && let Some(draws) = &result.draws
        {
            draw = worst_draw(draws, requirement, lanes.states.list.len());
            if let CaseDraw::Random(number) = draw {
                (worst, _) = lanes.random.case(check, &worst, number);
            }
            is_by_chance = draws.by_chance.contains(&requirement);
            is_untried = draws.count + draws.random_count == 1 && !draws.is_whole;
        }

        Self {
            case,
            start: RunRecipe::of_case(&worst, check.start_of(draw)),
            is_by_chance,
            is_unsure: is_by_chance || is_untried,
        }
    }
}

/// Returns which run of a case was the worst for a requirement.
fn worst_draw(draws: &CaseDraws, requirement: usize, state_count: usize) -> CaseDraw {
    let is_for_requirement = |&&(index, _): &&(usize, usize)| index == requirement;
    if let Some(&(_, number)) = draws.worst_random_runs.iter().find(is_for_requirement) {
        return CaseDraw::Random(number);
    }

    match draws.worst_initial_states.iter().find(is_for_requirement) {
        // A record from another version can name an initial state that this check lacks.
        Some(&(_, state)) if state < state_count => CaseDraw::Directed(state),
        _ => CaseDraw::Directed(0),
    }
}

impl Findings {
    pub(super) fn failure_set(&self, index: FailureSetIndex) -> &Way {
        &self.promises[index.requirement].ways[index.way]
    }

    /// Attaches the measured odds to the findings that are rare no matter which node fails.
    pub fn note_odds(&mut self) {
        let effects = self.effects(usize::MAX);
        for (index, finding) in self.promises.iter().enumerate() {
            // Skip expectations, because their findings get the odds of their counterexample
            // instead.
            if !finding.promise.is_expectation()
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

    /// Returns the worst violation of each requirement for each of the `count` most harmful failing
    /// nodes, zones or processes.
    fn effects(&self, count: usize) -> Vec<FailureSetIndex> {
        let worst = groups(self).into_iter().take(count);
        worst.flat_map(|it| it.effects).map(|it| it.worst).collect()
    }

    /// Returns how often random runs had a violation. None if that was not measured, or if all of
    /// them had it.
    pub(crate) fn odds_of(&self, index: FailureSetIndex) -> Option<Odds> {
        self.odds
            .iter()
            .find(|it| it.promise == index.requirement && it.way == index.way)
            .map(|it| it.odds)
    }

    /// Returns the measured odds of the `effects` that violate a requirement, skipping those in
    /// `unmeasured`. None if one has no odds, or if together they occur in at least half of the
    /// runs.
    fn rare_odds(
        &self,
        requirement: usize,
        effects: &[FailureSetIndex],
        unmeasured: &[FailureSetIndex],
    ) -> Option<Vec<Odds>> {
        let odds: Vec<Odds> = effects
            .iter()
            .filter(|effect| effect.requirement == requirement && !unmeasured.contains(effect))
            .map(|&effect| self.odds_of(effect))
            .collect::<Option<_>>()?;

        // Sum the odds over the failing nodes. If chance only decides which node's failure does the
        // harm, each one looks rare, but the violation is not.
        let sum: usize = odds.iter().map(|it| it.broken).sum();
        odds.iter().all(|it| 2 * sum < it.runs).then_some(odds)
    }

    /// Measures how often the worst failures have their effects in random runs, for the effects
    /// that a report of this [`Extent`] shows. Even a full report measures only as many failures as
    /// a short one lists.
    pub(crate) fn measure_odds(&mut self, extent: Extent) {
        let effects = self.effects(usize::MAX);
        let mut unmeasured = self.effects(Extent::SHORT.failure_count_max);
        unmeasured.retain(|effect| self.failure_set_origins[effect].is_unsure);
        let run_count = self.run_count_for_odds(&unmeasured);

        // Measure in rounds, because an effect that turns out to be rare makes room in the report
        // for an unmeasured one.
        let mut meter = OddsMeter::default();
        loop {
            let shown = self.shown_effects(&effects, &unmeasured);
            let due: Vec<FailureSetIndex> = unmeasured
                .extract_if(.., |effect| {
                    extent == Extent::FULL || shown.contains(effect)
                })
                .collect();
            if due.is_empty() {
                return;
            }
            self.measure_effects(due, &mut meter, run_count);
            self.note_odds();
        }
    }

    /// Returns how often the run of each effect is repeated. All distinct runs share half of
    /// `--runs`, in round numbers.
    fn run_count_for_odds(&self, effects: &[FailureSetIndex]) -> usize {
        let recipes: FlatSet<_> = effects
            .iter()
            .map(|effect| self.failure_set_origins[effect].start.key())
            .collect();
        let run_count_max = self.check.search.run_count_max;
        let share = run_count_max / 2 / recipes.len().max(1);

        let repeat_count = self.check.repeat_count;
        let step = repeat_count / RUN_COUNT_STEPS;
        let rounded = share - share % step;
        rounded.clamp(step, repeat_count).min(run_count_max)
    }

    /// Returns the effects whose odds a report needs, as far as the odds so far can tell.
    fn shown_effects(
        &self,
        effects: &[FailureSetIndex],
        unmeasured: &[FailureSetIndex],
    ) -> FlatSet<FailureSetIndex> {
        let mut shown = FlatSet::new();
        for requirement in [self.leading_requirements(), self.shown_expectations()].concat() {
            let candidates = unmeasured.iter().filter(|it| it.requirement == requirement);
            if self.promises[requirement].promise.is_expectation() {
                shown.extend(candidates);
            } else if self.rare_odds(requirement, effects, unmeasured).is_some() {
                // Measure a built-in requirement one effect at a time. Its odds are only shown if
                // it rarely breaks, and one frequent effect rules that out.
                shown.extend(candidates.take(1));
            }
        }
        shown
    }

    /// Repeats the worst run of each effect, and keeps its odds unless it occurs every time. An
    /// effect that is left without odds no longer counts as unsure.
    fn measure_effects(
        &mut self,
        mut effects: Vec<FailureSetIndex>,
        meter: &mut OddsMeter,
        run_count: usize,
    ) {
        // Sort by time, because all cases of a seed fork from one run without failures, which
        // cannot go back.
        effects.order_by_key(|&effect| self.failure_set(effect).worst.first_at());

        // A repetition counts however mild its violation is.
        let least_cost = None;
        let mut runner = CaseRunner::new(&self.check, CheckPlayer::default(), least_cost);
        for effect in effects {
            let Some(origin) = self.failure_set_origins.get_mut(&effect) else {
                continue;
            };
            let odds = meter
                .odds(
                    &mut runner,
                    &origin.start,
                    effect.requirement,
                    run_count,
                    origin.is_by_chance,
                )
                .filter(|odds| odds.broken < odds.runs);

            origin.is_unsure = odds.is_some();
            if let Some(odds) = odds {
                self.odds.push(WayOdds {
                    promise: effect.requirement,
                    way: effect.way,
                    odds,
                });
            }
        }
    }
}
