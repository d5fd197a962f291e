//! Chooses the moments at which a check injects failures.

use crate::base::collections::FlatSet;
use crate::base::time::{MILLISECOND, MINUTE, SECOND, SimTime};
use crate::run::scenario::{Expectation, ParsedScenario, When};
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
    pub(crate) uses_current_rules: bool,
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
        let first_second = gap[0].0.max(earliest_ns) / SECOND + 1;
        let end_second = gap[1].min(step_at).0.div_ceil(SECOND);
        (first_second..end_second).map(SimTime::from_secs)
    })
}

impl MomentLimits {
    /// Returns the moments for failures that do not follow a task change: before steps, before
    /// changes of availability, and at the start of bounded `always` periods. `ended` is the run
    /// without failures, after its last warm-up. Earlier versions have no such moments.
    pub(crate) fn between_changes(
        self,
        scenario: &ParsedScenario,
        ended: &Simulation,
        expectations: &[Expectation],
    ) -> FlatSet<SimTime> {
        if !self.uses_current_rules {
            return FlatSet::new();
        }

        // Take moments from the history of availability too. A task can become available before the
        // managers hear of it, or without their knowledge.
        let periods = ended.swarm().degraded_periods();
        let changes = periods
            .availability
            .services()
            .flat_map(|(_, history)| history.changes())
            .map(|&(changed_at, _)| just_before(changed_at));

        // Fail just before each step, and half a failure's duration before it. The second failure
        // may have been noticed by the step's time, but is not yet repaired.
        let steps = scenario.steps.iter().flat_map(|step| {
            [
                SimTime(step.at.0.saturating_sub(self.lasting_ns / 2)),
                just_before(step.at),
            ]
        });

        let period_starts = expectations
            .iter()
            .filter_map(|expectation| match expectation.when {
                When::Always { from, to: Some(_) } => Some(from),
                _ => None,
            });
        changes.chain(steps).chain(period_starts).collect()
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
        let relevant = &after[after.partition_point(|&at| at < self.from)..];
        let mut candidates: FlatSet<SimTime> = relevant.iter().copied().collect();
        let mut extra_moments = Vec::new();
        for at in between {
            if lies_within(after, at) && at >= self.from && !closely_follows(&candidates, at) {
                candidates.insert(at);
                extra_moments.push(at);
            }
        }

        let mut chosen: FlatSet<SimTime> = spread(relevant, self.count_max).collect();
        chosen.extend(spread(&extra_moments, self.count_max - chosen.len()));
        chosen.extend(untested_period_starts(expectations, &chosen));

        let dropped = candidates
            .into_iter()
            .filter(|at| !chosen.contains(at))
            .collect();
        (chosen, dropped)
    }

    /// Adds [each second before the steps](seconds_before) to the chosen moments, if all of them
    /// fit. Only some would cost runs without covering every choice.
    pub(crate) fn add_seconds_before_steps(
        self,
        chosen: &mut FlatSet<SimTime>,
        scenario: &ParsedScenario,
    ) {
        if !self.uses_current_rules {
            return;
        }

        let moments: Vec<SimTime> = chosen.iter().copied().collect();
        let mut filled = chosen.clone();
        for step in &scenario.steps {
            for at in seconds_before(&moments, step.at, self.lasting_ns) {
                filled.insert(at);
                if filled.len() > self.count_max {
                    return;
                }
            }
        }
        *chosen = filled;
    }
}

/// Whether `at` is after the first and before the last of the ascending `moments`.
fn lies_within(moments: &[SimTime], at: SimTime) -> bool {
    moments.first().is_some_and(|&first| first < at)
        && moments.last().is_some_and(|&last| at < last)
}

/// Whether `at` is at most [`GRID_NS`] after one of the `moments`.
fn closely_follows(moments: &FlatSet<SimTime>, at: SimTime) -> bool {
    let earliest = SimTime(at.0.saturating_sub(GRID_NS));
    moments.range(earliest..=at).next().is_some()
}

/// Returns the start of each `always` period that contains none of the `chosen` moments.
fn untested_period_starts(expectations: &[Expectation], chosen: &FlatSet<SimTime>) -> Vec<SimTime> {
    let mut starts = Vec::new();
    for expectation in expectations {
        let When::Always { from, to } = expectation.when else {
            continue;
        };
        let period = from..to.unwrap_or(SimTime::MAX);
        if !chosen.iter().any(|at| period.contains(at)) {
            starts.push(from);
        }
    }
    starts
}

/// At most `count_max` of the moments, evenly spaced, always including the last.
fn spread(moments: &[SimTime], count_max: usize) -> impl Iterator<Item = SimTime> {
    let count = moments.len().min(count_max);
    (1..=count).map(move |number| moments[number * moments.len() / count - 1])
}
