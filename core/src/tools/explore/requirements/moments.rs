//! Chooses the moments at which a check injects failures.

use crate::base::collections::FlatSet;
use crate::base::time::{MILLISECOND, MINUTE, SECOND, SimTime};
use crate::run::scenario::{Expectation, Scenario, When};
use crate::run::simulation::Simulation;

/// The time allowed for recovery after the last fault is reverted. A fixed end is postponed if it
/// comes sooner.
pub(crate) const RECOVERY_NS: u64 = 3 * MINUTE;

/// Changes of tasks within the same interval of this length count as one moment for injecting a
/// failure.
pub(crate) const GRID_NS: u64 = 100 * MILLISECOND;

/// Limits on the moments at which failures are injected. The default allows no moments.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct MomentLimits {
    pub(crate) count_max: usize,
    /// Failures before this time count for no requirement.
    pub(crate) from: SimTime,
    /// How long a failure lasts.
    pub(crate) lasting_ns: u64,
    /// Whether the current version's rules apply. Earlier versions inject a failure after every
    /// change, and never before one.
    pub(crate) is_current: bool,
}

/// Rounds the time of a change up to a multiple of [`GRID_NS`].
pub(crate) const fn just_after(change: SimTime) -> SimTime {
    SimTime(change.0.next_multiple_of(GRID_NS))
}

/// Returns the last whole millisecond before a change.
pub(crate) const fn just_before(change: SimTime) -> SimTime {
    SimTime(change.0.saturating_sub(1) / MILLISECOND * MILLISECOND)
}

/// Returns the whole seconds before a step that lie between two of the ascending `moments` that are
/// more than a second apart. A failure is noticed and repaired later, and the step can fall between
/// any two of these effects.
pub(crate) fn seconds_before(
    moments: &[SimTime],
    step_at: SimTime,
    lasting_ns: u64,
) -> impl Iterator<Item = SimTime> {
    let earliest_ns = step_at
        .0
        .saturating_sub(lasting_ns.saturating_add(RECOVERY_NS));
    let gaps = moments.windows(2).filter(|it| it[1].since(it[0]) > SECOND);
    gaps.flat_map(move |gap| {
        let seconds =
            gap[0].0.max(earliest_ns) / SECOND + 1..gap[1].min(step_at).0.div_ceil(SECOND);
        seconds.map(SimTime::from_secs)
    })
}

impl MomentLimits {
    /// Returns the moments for failures that do not follow a task change: before steps, before
    /// changes of availability, and at the start of bounded `always` periods. `ended` is the run
    /// without failures, after its last warm-up.
    pub(crate) fn between(
        self,
        scenario: &Scenario,
        ended: &Simulation,
        expectations: &[Expectation],
    ) -> FlatSet<SimTime> {
        if !self.is_current {
            return FlatSet::new();
        }
        // Take moments from the history of availability too. A task can become available before the
        // managers hear of it, or without their knowledge.
        let periods = ended.swarm().degraded_periods();
        let changes = periods
            .availability
            .services()
            .flat_map(|it| it.1.changes())
            .map(|it| just_before(it.0));
        // Fail just before each step, and half a failure's duration before it. The second failure
        // may have been noticed by the step's time, but is not yet repaired.
        let steps = scenario.steps.iter().flat_map(|it| {
            [
                SimTime(it.at.0.saturating_sub(self.lasting_ns / 2)),
                just_before(it.at),
            ]
        });
        let periods = expectations.iter().filter_map(|it| match it.when {
            When::Always { from, to: Some(_) } => Some(from),
            _ => None,
        });
        changes.chain(steps).chain(periods).collect()
    }

    /// Returns the chosen moments and the dropped ones. Moments `after` changes are preferred to
    /// moments `between` changes. If the period of an `always` expectation contains no chosen
    /// moment, its start is added.
    pub(crate) fn choose(
        self,
        after: &[SimTime],
        between: FlatSet<SimTime>,
        expectations: &[Expectation],
    ) -> (FlatSet<SimTime>, Vec<SimTime>) {
        let is_inside = |at: &SimTime| {
            after.first().is_some_and(|it| it < at) && after.last().is_some_and(|it| at < it)
        };
        let relevant = &after[after.partition_point(|&at| at < self.from)..];
        let mut all: FlatSet<SimTime> = relevant.iter().copied().collect();
        let mut others = Vec::new();
        for at in between
            .into_iter()
            .filter(|at| is_inside(at) && *at >= self.from)
        {
            if all
                .range(SimTime(at.0.saturating_sub(GRID_NS))..=at)
                .next()
                .is_none()
            {
                all.insert(at);
                others.push(at);
            }
        }
        let mut chosen: FlatSet<SimTime> = spread(relevant, self.count_max).collect();
        chosen.extend(spread(&others, self.count_max - chosen.len()));
        let added = expectations.iter().filter_map(|it| {
            let When::Always { from, to } = it.when else {
                return None;
            };
            let period = from..to.unwrap_or(SimTime::MAX);
            (!chosen.iter().any(|at| period.contains(at))).then_some(from)
        });
        chosen.extend(added.collect::<Vec<_>>());
        let dropped = all.into_iter().filter(|at| !chosen.contains(at)).collect();
        (chosen, dropped)
    }

    /// Adds [each second before the steps](seconds_before) to the chosen moments, if all of them
    /// fit. Only some would cost runs without covering every choice.
    pub(crate) fn fill(self, chosen: &mut FlatSet<SimTime>, scenario: &Scenario) {
        let moments: Vec<SimTime> = chosen.iter().copied().collect();
        let mut all = chosen.clone();
        for step in scenario.steps.iter().filter(|_| self.is_current) {
            for at in seconds_before(&moments, step.at, self.lasting_ns) {
                all.insert(at);
                if all.len() > self.count_max {
                    return;
                }
            }
        }
        *chosen = all;
    }
}

/// At most `count_max` of the moments, evenly spaced, always including the last.
fn spread(all: &[SimTime], count_max: usize) -> impl Iterator<Item = SimTime> {
    let count = all.len().min(count_max);
    (1..=count).map(move |number| all[number * all.len() / count - 1])
}
