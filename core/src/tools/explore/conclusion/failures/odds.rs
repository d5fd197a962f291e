//! Repeats the worst cases of a check with random seeds, to tell how likely their effects are.

use serde::Serialize;

use super::causes::groups;
use super::document::named_effects;
use super::findings::Findings;
use crate::base::collections::{FlatSet, StableSort as _};
use crate::run::report::verdict::Odds;
use crate::tools::explore::conclusion::counterexample::FindingDetails;
use crate::tools::explore::conclusion::odds::OddsMeter;
use crate::tools::explore::conclusion::report::Extent;
use crate::tools::explore::failures::check::{CaseResult, Check};
use crate::tools::explore::failures::player::{CaseDraw, CheckPlayer};
use crate::tools::explore::failures::runner::CaseRunner;
use crate::tools::explore::requirements::requirement::Requirement;
use crate::tools::explore::scheduler::recipe::RunRecipe;

/// An index into [`Findings::promises`], and an index into the `ways` of that requirement.
pub(crate) type FailureSetIndex = (usize, usize);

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
        let (owner, mut draw) = (&check.cases[case], CaseDraw::Directed(0));
        let (mut worst, mut is_by_chance, mut is_untried) = (owner.clone(), false, false);
        if let (Some(lanes), Some(draws)) = (&check.draws, &result.draws) {
            let own =
                |all: &[(usize, usize)]| all.iter().find(|it| it.0 == requirement).map(|it| it.1);
            // A record from another version can name an initial state that this check lacks.
            let state = own(&draws.worst_initial_states).filter(|&it| it < lanes.states.list.len());
            draw = CaseDraw::Directed(state.unwrap_or(0));
            if let Some(number) = own(&draws.worst_random_runs) {
                (worst, draw) = (
                    lanes.random.case(check, owner, number).0,
                    CaseDraw::Random(number),
                );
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

impl Findings {
    /// Attaches the measured odds to the findings that are rare no matter which node fails.
    pub fn note_odds(&mut self) {
        let effects = self.effects(usize::MAX);
        for (index, finding) in self.promises.iter().enumerate() {
            // Skip expectations, because their findings get the odds of their counterexample
            // instead.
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

    /// Returns the worst violation of each requirement for each of the `count` most harmful failing
    /// nodes, zones or processes.
    fn effects(&self, count: usize) -> Vec<FailureSetIndex> {
        let worst = groups(self).into_iter().take(count);
        worst.flat_map(|it| it.effects).map(|it| it.worst).collect()
    }

    /// Returns how often random runs had a violation. None if that was not measured, or if all of
    /// them had it.
    pub(crate) fn odds_of(&self, way: FailureSetIndex) -> Option<Odds> {
        let own = self.odds.iter().find(|it| (it.promise, it.way) == way);
        own.map(|it| it.odds)
    }

    /// Returns the measured odds of the `effects` that violate a requirement, skipping those in
    /// `open`. None if one has no odds, or if together they occur in at least half of the runs.
    fn rare_odds(
        &self,
        requirement: usize,
        effects: &[FailureSetIndex],
        open: &[FailureSetIndex],
    ) -> Option<Vec<Odds>> {
        let own = effects
            .iter()
            .filter(|it| it.0 == requirement && !open.contains(it));
        let odds: Vec<Odds> = own.map(|&it| self.odds_of(it)).collect::<Option<_>>()?;
        // Sum the odds over the failing nodes. If chance only decides which node's failure does the
        // harm, each one looks rare, but the violation is not.
        let sum: usize = odds.iter().map(|it| it.broken).sum();
        odds.iter().all(|it| 2 * sum < it.runs).then_some(odds)
    }

    /// Measures how often the worst failures have their effects in random runs, for the effects
    /// that a report of this [`Extent`] shows. Even a full report measures only as many failures as
    /// a short one lists.
    pub(crate) fn measure_odds(&mut self, extent: Extent) {
        let (effects, mut open) = (
            self.effects(usize::MAX),
            self.effects(Extent::SHORT.failure_count_max),
        );
        open.retain(|it| self.failure_set_origins[it].is_unsure);
        let starts: FlatSet<_> = open
            .iter()
            .map(|it| self.failure_set_origins[it].start.key())
            .collect();
        // All measured runs share half of `--runs`, in round numbers.
        let (most, allowed) = (self.check.repeat_count, self.check.search.run_count_max);
        let (share, least) = (allowed / 2 / starts.len().max(1), most / 5);
        let run_count = (share - share % least).clamp(least, most).min(allowed);
        let mut meter = OddsMeter::default();
        // Measure in rounds, because an effect that turns out to be rare makes room in the report
        // for an unmeasured one.
        loop {
            let mut wanted = named_effects(self, extent);
            for index in self.leading_requirements() {
                // Measure a built-in requirement one effect at a time. Its odds are only shown if
                // it rarely breaks, and one frequent effect rules that out.
                let count = match self.promises[index].promise {
                    Requirement::Expected { .. } => usize::MAX,
                    _ => self.rare_odds(index, &effects, &open).map_or(0, |_| 1),
                };
                wanted.extend(open.iter().copied().filter(|it| it.0 == index).take(count));
            }
            let shown = open.extract_if(.., |it| extent == Extent::FULL || wanted.contains(it));
            let mut shown: Vec<FailureSetIndex> = shown.collect();
            if shown.is_empty() {
                return;
            }
            // Sort by time, because all cases of a seed fork from one run without failures, which
            // cannot go back.
            shown.order_by_key(|it| self.promises[it.0].ways[it.1].worst.first_at());
            let mut runner = CaseRunner::new(&self.check, CheckPlayer::default(), None);
            for (promise, way) in shown {
                let Some(origin) = self.failure_set_origins.get_mut(&(promise, way)) else {
                    continue;
                };
                let question = (&origin.start, promise);
                let odds = meter.odds(&mut runner, question, run_count, origin.is_by_chance);
                let odds = odds.filter(|it| it.broken < it.runs);
                origin.is_unsure = odds.is_some();
                self.odds
                    .extend(odds.map(|odds| WayOdds { promise, way, odds }));
            }
            self.note_odds();
        }
    }
}
