//! Ranks the cases of a check for the [`RunScheduler`], and keeps what their turns have played.
//!
//! The loss of a zone, and then that of a node, is the cheapest test of a placement, so these get
//! most draws. Each failure is tried at one moment before any is tried at a second, and its further
//! moments get ever fewer draws.

use std::ops::Range;

use super::cases::{CaseList, combinations};
use super::check::Check;
use super::initial_states::InitialStates;
use super::player::{CaseProgress, CheckPlayer};
use super::random_runs::RandomCases;
use crate::base::collections::{BTreeMap, CollectTree as _, FlatMap, StableSort as _};
use crate::base::diagnostic::Diagnostics;
use crate::base::rng::Stream;
use crate::run::scenario::ParsedScenario;
use crate::tools::explore::requirements::fault::{Case, Kind, Mishap, Target, TimedFault};
use crate::tools::explore::scheduler::GoOn;
use crate::tools::explore::scheduler::rounds::{
    DrawBudget, Lane, LaneOutlook, LaneSource, RANK_STEP, RunScheduler, rank_of,
};

/// The state of a check that tries ties and timings. Lane 0 is the set-up, and the others are cases
/// with faults.
#[derive(Clone, Debug)]
pub(crate) struct CaseLanes {
    pub(crate) states: InitialStates,
    pub(crate) random: RandomCases,
    scheduler: RunScheduler,
    /// The case of each lane, with what its turns have played.
    lanes: Vec<(Case, Option<Box<CaseProgress>>)>,
    numbers: BTreeMap<Case, usize>,
    /// If the user has set no limit on the runs, the most that may be spent on trying every choice.
    finish_count: Option<usize>,
}

/// Gives the [`RunScheduler`] all lanes of a check at once.
struct CaseSource {
    lanes: Vec<Lane>,
    is_sample: bool,
}

impl LaneSource for CaseSource {
    fn admit(&mut self, _: u32, _: usize) -> Vec<Lane> {
        std::mem::take(&mut self.lanes)
    }

    fn outlook(&self, _: u32) -> LaneOutlook {
        LaneOutlook {
            level_count: 2,
            is_decided: false,
            is_covered: true,
            is_sample: self.is_sample,
            waiting_count: 0,
        }
    }
}

impl CaseLanes {
    /// Returns the number of directed runs that a case has been granted. A case that is not listed
    /// gets none.
    pub(crate) fn draw_count(&self, case: &Case) -> usize {
        match self.numbers.get(case) {
            _ if case.faults.is_empty() => self.states.list.len(),
            Some(&lane) => self.scheduler.granted_count(lane),
            None => 0,
        }
    }

    /// Whether the runs have not reached for any of the cases with several faults.
    pub(crate) fn lacks_combinations(&self) -> bool {
        let first = self.lanes.iter().position(|it| it.0.faults.len() > 1);
        first.is_some_and(|it| self.scheduler.granted_count(it) == 0)
    }

    /// Returns what the turns of a case have played.
    pub(crate) fn progress(&self, case: &Case) -> Option<&CaseProgress> {
        self.lanes[*self.numbers.get(case)?].1.as_deref()
    }
}

impl Check {
    /// Returns the cases in the order of their first draws, as far as `--runs` can reach.
    fn ranked(&self, single_faults: &[TimedFault]) -> Vec<(Case, Lane)> {
        let (seed, search) = (self.given.seed, &self.search);
        let kind_rank = |kind: Kind| match kind.target() {
            Target::Zone => 0,
            _ if kind == Kind::Power => RANK_STEP,
            _ => 2 * RANK_STEP,
        };
        let mut all: Vec<&TimedFault> = single_faults.iter().collect();
        Stream::new(seed, "explore").shuffle(&mut all);
        all.order_by_key(|it| match kind_rank(it.mishap.kind) {
            rank if rank <= RANK_STEP => (rank, Some(it.at_ns) != self.idle_at()),
            rank => (rank, true),
        });
        let mut counts = FlatMap::<&Mishap, usize>::new();
        let all = all.into_iter().map(|fault| {
            let count = counts.entry(&fault.mishap).or_default();
            let position = std::mem::replace(count, *count + 1);
            let delay = u32::from(self.unrelated.has_failure(&fault.mishap)) * 2 * RANK_STEP;
            ((rank_of(position) + delay, position), fault)
        });
        let mut all: Vec<_> = all.collect();
        all.order_by_key(|it| it.0);
        all.truncate(search.run_count_max.saturating_sub(1));
        let mut ranked = vec![(Case::without_faults(seed), Lane::new(0, 0, 0, false))];
        ranked.extend(all.into_iter().map(|((round, _), fault)| {
            let (faults, rank) = (vec![fault.clone()], round + kind_rank(fault.mishap.kind));
            (Case { seed, faults }, Lane::new(1, rank, round, false))
        }));
        let several = combinations(
            single_faults,
            &[seed],
            search.fault_count_max,
            search.run_count_max,
        );
        ranked.extend(several.into_iter().enumerate().map(|(index, case)| {
            // Combinations begin once each failure was tried alone.
            let rank = rank_of(index).max(2 * RANK_STEP);
            (
                case,
                Lane::new(1, rank, (rank - 2 * RANK_STEP).max(1), false),
            )
        }));
        ranked
    }

    /// Begins to share the runs among the cases. [`Self::turns`] then has what must be played
    /// before they are listed.
    pub(crate) fn schedule(&mut self, single_faults: &[TimedFault], random_count: Option<usize>) {
        let random = RandomCases::new(self, single_faults, random_count);
        let (cases, lanes): (Vec<Case>, Vec<Lane>) = self.ranked(single_faults).into_iter().unzip();
        let count_max = self.search.run_count_max.max(1) - random.budget.reserved_count;
        let budget = DrawBudget {
            count_max,
            sample_count: count_max,
            played_count: 0,
        };
        self.draws = Some(CaseLanes {
            states: InitialStates::new(self),
            random,
            scheduler: RunScheduler::new(1, budget),
            numbers: cases.iter().cloned().zip(0..).collect_tree(),
            lanes: cases.iter().map(|it| (it.clone(), None)).collect(),
            finish_count: None,
        });
        self.cases = cases;
        self.advance(lanes);
    }

    /// Grants draws until some case has to be played. If none has, lists the cases that have draws.
    fn advance(&mut self, lanes: Vec<Lane>) {
        let is_sample = self.lacks_choices();
        let Some(mut draws) = self.draws.take() else {
            return;
        };
        let (scheduler, states) = (&mut draws.scheduler, &mut draws.states);
        let mut source = CaseSource { lanes, is_sample };
        let is_broken = |index| {
            let mut played = draws.lanes.iter().filter_map(|it| it.1.as_ref());
            played.any(|it| it.breaks(index))
        };
        loop {
            source.is_sample |= !states.may_be_exhaustive();
            scheduler.advance(&mut source);
            // A check goes on only with the cases that it has listed, so that a caller's numbers
            // stay valid.
            if let Some(count_max) = draws.finish_count
                && count_max > self.search.run_count_max
                && !self.has_untried_moments()
                && scheduler.turns().is_none()
                && (0..draws.lanes.len()).all(|it| scheduler.granted_count(it) > 0)
                // Further runs could not change the verdict on any requirement.
                && !(0..self.requirements.len()).all(is_broken)
            {
                scheduler.extend(count_max, &mut source);
            }
            if *scheduler.turn_lanes() != [0] {
                break;
            }
            scheduler.take_turns();
            let (count, need) = states.find(self, scheduler.granted_count(0));
            scheduler.note(0, count, need);
        }
        // A player is fastest if the times of the failures ascend.
        (scheduler.turn_lanes()).order_by_key(|&it| draws.lanes[it].0.first_at());
        let is_listed = scheduler.turns().is_none();
        self.draws = Some(draws);
        if is_listed {
            self.list_cases();
        }
    }

    fn list_cases(&mut self) {
        let Some(draws) = &mut self.draws else {
            return;
        };
        let granted = (0..draws.lanes.len()).filter(|&it| draws.scheduler.granted_count(it) > 0);
        self.cases = granted.map(|it| draws.lanes[it].0.clone()).collect();
        self.cases.order_by(Case::report_order);
        let mut left = (self.search.run_count_max).saturating_sub(draws.scheduler.spent_count());
        // A sample keeps to its limit. Only a check that may go on to try every choice has more
        // room.
        if draws.finish_count.is_some() && draws.scheduler.exceeds_sample() {
            left = left.max(10 * self.repeat_count);
        }
        draws.random.share(&self.cases, left);
    }

    /// Returns the numbers of the turns that must be played before the cases are listed. None once
    /// they are.
    pub(crate) fn turns(&self) -> Option<Range<usize>> {
        self.draws.as_ref()?.scheduler.turns()
    }

    pub(crate) fn play_turn(&self, player: &mut CheckPlayer, number: usize) -> CaseProgress {
        let draws = self.draws.as_ref().expect("only a scheduler has turns");
        let case = &draws.lanes[draws.scheduler.lane_of(number)].0;
        player.directed(self, case, draws.draw_count(case))
    }

    /// Takes the results of the current turns in order, and goes on. If some are missing, the cases
    /// keep the draws that they have been granted so far.
    pub(crate) fn add_turns(&mut self, played: Vec<CaseProgress>) {
        let Some(draws) = &mut self.draws else {
            return;
        };
        let lanes = draws.scheduler.take_turns();
        let is_interrupted = played.len() < lanes.len();
        for (lane, progress) in lanes.into_iter().zip(played) {
            let (count, need) = progress.need(&draws.states);
            draws.scheduler.note(lane, count, need);
            draws.lanes[lane].1 = Some(Box::new(progress));
        }
        if is_interrupted {
            self.list_cases();
        } else {
            self.advance(Vec::new());
        }
    }

    /// Plays all turns in this thread, until `go_on` returns false.
    pub(crate) fn list(&mut self, go_on: GoOn<'_>) {
        let mut player = CheckPlayer::default();
        while let Some(turns) = self.turns() {
            let numbers = turns.clone().take_while(|&it| go_on(it, turns.end));
            let played = numbers.map(|it| self.play_turn(&mut player, it)).collect();
            self.add_turns(played);
        }
    }

    /// Begins the same check on a scenario that has a fix. A fix can multiply the choices, as more
    /// managers do. So if the user has set no limit, the new check may only take twice the runs of
    /// this one to try them all.
    pub(crate) fn begin_with_fix(&self, scenario: &ParsedScenario) -> Result<Self, Diagnostics> {
        let (options, draws) = (self.options.budget.into(), self.draws.as_ref());
        let asked = draws.and_then(|it| it.random.budget.asked);
        let mut check = Self::begin(scenario, &options, &self.search, CaseList::Current, asked)?;
        if let Some(draws) = draws.filter(|it| it.finish_count.is_some()) {
            check.lift_limit(2 * draws.scheduler.spent_count());
        }
        Ok(check)
    }

    /// Lets the check exceed its limit if `finish_count` runs are enough to try every choice.
    pub(crate) fn lift_limit(&mut self, finish_count: usize) {
        if let Some(draws) = &mut self.draws {
            draws.finish_count = Some(finish_count);
            self.advance(Vec::new());
        }
    }
}
