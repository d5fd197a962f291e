//! The one order in which both searches spend their directed runs.
//!
//! A [`Lane`] is something that can be drawn again and again: the set-up, a case, or an operation
//! from one state. In round `n`, a lane of rank `r` is raised to `2^(n - r)` draws. Nothing in this
//! order depends on `--runs`, which only says where the search stops. So more runs repeat every
//! draw that fewer runs make.
//!
//! The scheduler has its caller play each grant as a *turn*, and takes back the draws that a lane
//! did not need. Once a search is too large to finish, the lanes of its last level are only granted
//! their draws. A batch plays those later, so that shards can share them.

use std::ops::Range;

use crate::base::collections::VecDeque;

/// The difference between two classes of ranks. A lane of the next class gets a quarter of the
/// draws.
pub(crate) const RANK_STEP: u32 = 2;
/// Unless its user sets a limit, a search that can try every choice may take this many times the
/// runs of a sample.
pub(crate) const FINISH_FACTOR: usize = 20;
/// A search that needs more draws than this for every choice leaves its last level to the batch.
const FINISH_COUNT_MAX: usize = 100_000;
/// A search that has broken every requirement goes on at least until this round.
const LAST_ROUND_MIN: u32 = 3 * RANK_STEP;

/// A sequence of draws that differ only in their ties, timings and failures.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Lane {
    /// The lanes of one level start from the states that those of the level before have reached.
    level: usize,
    rank: u32,
    /// The round in which the lane gets its first draw, which can be earlier than its rank.
    first_round: u32,
    /// Whether the first draw covers a new sequence of operations. Such draws do not count towards
    /// a sample.
    covers: bool,
    granted_count: usize,
    need: LaneNeed,
}

/// How many draws a [`Lane`] has in all.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LaneNeed {
    Unknown,
    Estimated(usize),
    /// The lane has played all of its draws.
    Done,
}

/// What a search knows about the lanes that it still needs.
#[derive(Clone, Copy, Debug)]
pub(crate) struct LaneOutlook {
    /// The number of levels that still get draws.
    pub(crate) level_count: usize,
    /// Whether every requirement is broken, so that only a shorter counterexample can be found.
    pub(crate) is_decided: bool,
    /// Whether each sequence of operations has a lane.
    pub(crate) is_covered: bool,
    /// Whether the search is known to leave out some choices, however many runs it gets.
    pub(crate) is_sample: bool,
    /// The number of lanes that are known, and wait to be admitted.
    pub(crate) waiting_count: usize,
}

/// A search, as the [`RunScheduler`] sees it. Its lanes are numbered in the order of their
/// admission.
pub(crate) trait LaneSource {
    /// Returns the lanes that join a level in this round.
    fn admit(&mut self, round: u32, level: usize) -> Vec<Lane>;

    fn outlook(&self, round: u32) -> LaneOutlook;

    /// Whether a lane can find anything after its first draw.
    fn needs_draws(&self, _lane: usize) -> bool {
        true
    }
}

/// The limits of a [`RunScheduler`], in draws.
#[derive(Clone, Copy, Debug)]
pub(crate) struct DrawBudget {
    pub(crate) count_max: usize,
    /// The search stops here, unless it can try every choice within `count_max`.
    pub(crate) sample_count: usize,
    /// Up to here, the scheduler has the last level played even if the search cannot finish.
    pub(crate) undeferred_count: usize,
}

/// The draws that a lane is to get in the current round.
#[derive(Clone, Copy, Debug)]
struct LaneGrant {
    lane: usize,
    /// The number of draws that the lane is raised to, including those that it already has.
    target_count: usize,
}

/// Decides which lanes get the next draws.
#[derive(Clone, Debug)]
pub(crate) struct RunScheduler {
    pub(crate) budget: DrawBudget,
    lanes: Vec<Lane>,
    last_level: usize,
    round: u32,
    /// The level that the round visits next.
    level: usize,
    /// The round after which a decided search stops.
    last_round: Option<u32>,
    /// The grants that the current level has yet to serve.
    grants: VecDeque<LaneGrant>,
    /// The lanes that have to be played before the scheduler can go on.
    turns: Vec<usize>,
    /// The number of turns before those in `turns`.
    turn_count: usize,
    spent_count: usize,
    /// How many of the spent draws [cover](Lane::covers) a new sequence.
    cover_count: usize,
    /// Whether the current level may go beyond the size of a sample.
    exceeds_sample: bool,
    /// Whether the draws of the last level are left to the batch.
    is_deferring: bool,
}

impl Lane {
    /// The lane of a run without failures and operations, which comes before all others.
    pub(crate) const SETUP: Self = Self::new(0, 0, 0);

    pub(crate) const fn new(level: usize, rank: u32, first_round: u32) -> Self {
        Self {
            level,
            rank,
            first_round,
            covers: false,
            granted_count: 0,
            need: LaneNeed::Unknown,
        }
    }

    /// Marks the first draw of the lane as one that covers a new sequence of operations.
    pub(crate) const fn covering(mut self) -> Self {
        self.covers = true;
        self
    }

    /// Returns the number of draws that the lane is raised to in a round.
    fn target(&self, round: u32) -> usize {
        if round < self.first_round {
            return 0;
        }
        match round.checked_sub(self.rank) {
            Some(exponent) => 2_usize.saturating_pow(exponent),
            None => 1,
        }
    }
}

/// Returns the rank of the item with this index in a list that is ordered by usefulness. Each rank
/// has twice as many items as the one before, so all ranks get equally many draws.
pub(crate) const fn rank_of(index: usize) -> u32 {
    index.saturating_add(1).ilog2()
}

impl RunScheduler {
    pub(crate) fn new(last_level: usize, budget: DrawBudget) -> Self {
        Self {
            budget,
            lanes: Vec::new(),
            last_level,
            round: 0,
            level: 0,
            last_round: None,
            grants: VecDeque::new(),
            turns: Vec::new(),
            turn_count: 0,
            spent_count: 0,
            cover_count: 0,
            exceeds_sample: false,
            is_deferring: false,
        }
    }

    /// Returns the numbers of the turns that have to be played next. None once the scheduler has
    /// stopped.
    pub(crate) fn turns(&self) -> Option<Range<usize>> {
        (!self.turns.is_empty()).then(|| self.turn_count..self.turn_count + self.turns.len())
    }

    /// Returns the lanes that have the current turns. A search whose lanes are independent may
    /// reorder them.
    pub(crate) fn turn_lanes(&mut self) -> &mut [usize] {
        &mut self.turns
    }

    /// Returns the lane that has the turn with this number.
    pub(crate) fn lane_of(&self, turn: usize) -> usize {
        self.turns[turn - self.turn_count]
    }

    pub(crate) fn granted_count(&self, lane: usize) -> usize {
        self.lanes.get(lane).map_or(0, |it| it.granted_count)
    }

    pub(crate) const fn spent_count(&self) -> usize {
        self.spent_count
    }

    /// Whether the search may go beyond a sample, because it expects to try every choice within its
    /// limit.
    pub(crate) const fn exceeds_sample(&self) -> bool {
        self.exceeds_sample
    }

    /// Ends the current turns, and returns their lanes. [`Self::note`] takes the result of each.
    pub(crate) fn take_turns(&mut self) -> Vec<usize> {
        self.turn_count += self.turns.len();
        std::mem::take(&mut self.turns)
    }

    /// Notes that a lane has played `count` draws in all, and takes back the others.
    pub(crate) fn note(&mut self, index: usize, count: usize, need: LaneNeed) {
        let lane = &mut self.lanes[index];
        let unused_count = lane.granted_count - count;
        if unused_count > 0 || need == LaneNeed::Done {
            self.grants.pop_front_if(|grant| grant.lane == index);
        }

        self.spent_count -= unused_count;
        lane.granted_count = count;
        lane.need = need;
    }

    /// Grants draws until some have to be played, or until the search stops. With a higher budget,
    /// it can go on.
    pub(crate) fn advance(&mut self, source: &mut dyn LaneSource) {
        while self.turns.is_empty() {
            let goes_on = if self.grants.is_empty() {
                self.begin_level(source)
            } else {
                self.serve()
            };
            if !goes_on {
                return;
            }
        }
    }

    /// Raises the limit of a search that has stopped. It goes on if it can try every choice within
    /// the new one.
    pub(crate) fn extend(&mut self, count_max: usize, source: &mut dyn LaneSource) {
        self.budget.count_max = count_max;
        self.exceeds_sample = self.estimate(source, source.outlook(self.round)) <= count_max;
        self.advance(source);
    }

    /// Returns how many draws the search may have spent by now.
    fn draw_limit(&self) -> usize {
        if self.exceeds_sample {
            return self.budget.count_max;
        }
        let sample_count = self.budget.sample_count.saturating_add(self.cover_count);
        self.budget.count_max.min(sample_count)
    }

    /// Hands out the grants of the level, in their order. Returns false if the draws run out.
    fn serve(&mut self) -> bool {
        // `begin_level` has already moved `level` past the one whose grants are served.
        let is_deferred = self.is_deferring && self.level > self.last_level;
        while let Some(&grant) = self.grants.front() {
            let left_count = self.draw_limit().saturating_sub(self.spent_count);
            let lane = &mut self.lanes[grant.lane];
            let count = (grant.target_count - lane.granted_count).min(left_count);

            if count > 0 {
                if lane.covers && lane.granted_count == 0 {
                    self.cover_count += 1;
                }
                self.spent_count += count;
                lane.granted_count += count;
                if !is_deferred {
                    self.turns.push(grant.lane);
                }
            }

            if lane.granted_count < grant.target_count {
                return false;
            }
            self.grants.pop_front();
        }
        true
    }

    /// Whether a decided search has had its last round. It still goes on if the `estimate` for
    /// every choice fits into a sample.
    fn has_had_last_round(&self, estimate: usize) -> bool {
        self.last_round.is_some_and(|last| last <= self.round)
            && estimate > self.budget.sample_count
    }

    /// Lists the grants of the next level, which may be in the next round, and decides whether they
    /// may exceed a sample or are left to the batch. Returns false if the search is over.
    fn begin_level(&mut self, source: &mut dyn LaneSource) -> bool {
        let outlook = source.outlook(self.round);
        let estimate = self.estimate(source, outlook);
        if outlook.is_decided && self.last_round.is_none() {
            // The shorter sequences get one more round, or several if the counterexample was found
            // early.
            self.last_round = Some((self.round + 1).max(LAST_ROUND_MIN));
        }

        let is_round_over = self.level >= outlook.level_count;
        if is_round_over {
            if self.has_had_last_round(estimate) || !self.has_open_lanes(source, outlook) {
                return false;
            }
            self.round += 1;
            self.level = 0;
        }

        let level = self.level;
        self.level += 1;
        self.lanes.extend(source.admit(self.round, level));
        let wanted_count = self.queue_grants(source, level);

        // Go beyond a sample to cover every sequence, or if every choice fits into the limit.
        let expects_to_finish = !outlook.is_decided && estimate <= self.budget.count_max;
        self.exceeds_sample = !outlook.is_covered || expects_to_finish;

        // A search that is too large to finish leaves the draws of its last level to the batch.
        let is_too_large =
            estimate > FINISH_COUNT_MAX && wanted_count > self.budget.undeferred_count;
        self.is_deferring |= level == self.last_level && level > 0 && is_too_large;
        true
    }

    /// Whether any lane waits to be admitted, or can use more draws.
    fn has_open_lanes(&self, source: &dyn LaneSource, outlook: LaneOutlook) -> bool {
        if outlook.waiting_count > 0 {
            return true;
        }
        self.lanes.iter().enumerate().any(|(index, lane)| {
            lane.level < outlook.level_count
                && lane.need != LaneNeed::Done
                && (lane.granted_count == 0 || source.needs_draws(index))
        })
    }

    /// Queues a grant for each lane of a level that is below its target for this round. Returns how
    /// many draws the search will have spent once all are served.
    fn queue_grants(&mut self, source: &dyn LaneSource, level: usize) -> usize {
        let mut wanted_count = self.spent_count;
        for (index, lane) in self.lanes.iter().enumerate() {
            if lane.level != level || lane.need == LaneNeed::Done {
                continue;
            }

            let mut target_count = lane.target(self.round);
            if !source.needs_draws(index) {
                target_count = target_count.min(1);
            }
            if target_count > lane.granted_count {
                wanted_count = wanted_count.saturating_add(target_count - lane.granted_count);
                self.grants.push_back(LaneGrant {
                    lane: index,
                    target_count,
                });
            }
        }
        wanted_count
    }

    /// Estimates how many draws try every choice. A lane that has no estimate yet counts as an
    /// average one.
    fn estimate(&self, source: &dyn LaneSource, outlook: LaneOutlook) -> usize {
        if outlook.is_sample || self.is_deferring {
            return usize::MAX;
        }

        let mut sum = 0_usize;
        let mut known_count = 0;
        let mut unknown_count = outlook.waiting_count;
        for (index, lane) in self.lanes.iter().enumerate() {
            if lane.level >= outlook.level_count || !source.needs_draws(index) {
                continue;
            }
            let count = match lane.need {
                LaneNeed::Unknown => {
                    unknown_count += 1;
                    continue;
                }
                LaneNeed::Estimated(count) => count,
                LaneNeed::Done => lane.granted_count,
            };
            sum = sum.saturating_add(count);
            known_count += 1;
        }

        let average = sum / known_count.max(1);
        sum.saturating_add(average.saturating_mul(unknown_count))
    }
}
