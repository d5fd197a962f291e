//! Node heartbeats, computed instead of being events (`manager/dispatcher/period.go`).
//!
//! With each heartbeat, a node is told the period until the next one. When it goes silent, its last
//! period and the elapsed part of it are drawn at random. A changed period applies from the next
//! heartbeat on, so a node can fail while it still uses the old one.

use crate::base::rng::Stream;
use crate::base::time::{MILLISECOND, SimTime};
use crate::state::model::DispatcherConfig;

/// Random variation of the period in both directions (`defaultHeartBeatEpsilon`).
const JITTER_NS: u64 = 500 * MILLISECOND;
/// A node is marked DOWN after this many periods without a heartbeat
/// (`defaultGracePeriodMultiplier`).
const GRACE_PERIODS: u64 = 3;
/// A node that a new leader has not heard from is marked DOWN after this many periods.
const GRACE_PERIODS_UNKNOWN: u64 = 6;

/// The time until a node that has gone silent sends its next heartbeat.
#[derive(Clone, Copy, Debug)]
pub(crate) struct NextHeartbeat {
    pub(crate) drawn_ns: u64,
    /// The shortest and the longest time that is possible.
    pub(crate) range_ns: [u64; 2],
}

impl NextHeartbeat {
    /// Draws the time for a node whose last heartbeat nothing else depends on, as when its
    /// dispatcher is gone.
    pub(crate) fn draw(config: &DispatcherConfig, stream: &mut Stream) -> Self {
        let mean_ns = Heartbeat::new(config).period_ns;
        let [_, longest_ns] = periods_ns(mean_ns);
        Self {
            drawn_ns: stream.below(mean_ns),
            range_ns: [0, longest_ns],
        }
    }
}

/// The timeout of a node that has gone silent.
#[derive(Clone, Copy, Debug)]
pub(super) struct HeartbeatTimeout {
    /// The last period that the node was told.
    pub(super) period_ns: u64,
    /// The time until the node is marked DOWN.
    pub(super) grace_ns: u64,
}

/// Where a node is between two heartbeats.
struct HeartbeatPhase {
    period_ns: u64,
    /// The time since the last heartbeat.
    elapsed_ns: u64,
}

/// A change of the configured period.
#[derive(Clone, Copy, Debug)]
struct PeriodChange {
    old_period_ns: u64,
    at: SimTime,
}

/// The heartbeat settings.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Heartbeat {
    period_ns: u64,
    last_change: Option<PeriodChange>,
}

impl Heartbeat {
    /// Heartbeats as configured.
    pub(super) fn new(config: &DispatcherConfig) -> Self {
        Self {
            period_ns: u64::try_from(config.heartbeat_period_ns).unwrap_or(0),
            last_change: None,
        }
    }

    /// Applies changed settings. A period of 0 keeps the current one.
    pub(super) fn set(&mut self, config: &DispatcherConfig, now: SimTime) {
        let period_ns = u64::try_from(config.heartbeat_period_ns).unwrap_or(0);
        if period_ns != 0 && period_ns != self.period_ns {
            self.last_change = Some(PeriodChange {
                old_period_ns: self.period_ns,
                at: now,
            });
            self.period_ns = period_ns;
        }
    }

    /// The last change of the period, if a node can still be using the old one.
    fn recent_change(self, now: SimTime) -> Option<PeriodChange> {
        self.last_change
            .filter(|change| now.since(change.at) < change.old_period_ns.saturating_add(JITTER_NS))
    }

    /// Draws the timeout of a node that goes silent now. Heartbeats are sent one period after the
    /// previous answer, which takes a round trip.
    pub(super) fn draw_timeout(
        self,
        stream: &mut Stream,
        now: SimTime,
        round_trip_ns: u64,
    ) -> HeartbeatTimeout {
        if let Some(change) = self.recent_change(now) {
            let at_change = draw_phase(stream, change.old_period_ns, round_trip_ns);
            let period_ns = at_change.period_ns;
            let elapsed_ns = at_change.elapsed_ns.saturating_add(now.since(change.at));
            // The node has not been told the new period yet.
            if elapsed_ns < period_ns {
                let grace_ns = period_ns.saturating_mul(GRACE_PERIODS) - elapsed_ns;
                return HeartbeatTimeout {
                    period_ns,
                    grace_ns,
                };
            }
        }

        let phase = draw_phase(stream, self.period_ns, round_trip_ns);
        let full_grace_ns = phase.period_ns.saturating_mul(GRACE_PERIODS);
        HeartbeatTimeout {
            period_ns: phase.period_ns,
            grace_ns: full_grace_ns.saturating_sub(phase.elapsed_ns),
        }
    }

    /// The next heartbeat of a node with this timeout. The heartbeat and the timeout both count
    /// from the last heartbeat, so they are two periods apart.
    pub(super) fn next(
        self,
        now: SimTime,
        timeout: HeartbeatTimeout,
        round_trip_ns: u64,
    ) -> NextHeartbeat {
        let grace_ns = timeout.grace_ns;

        // A chosen `grace_ns` may rule out some periods, and the drawn one among them.
        let [shortest_ns, longest_ns] = self.period_range_ns(now);
        let shortest_ns = shortest_ns.max(grace_ns / GRACE_PERIODS);
        let fitting_ns = grace_ns.saturating_add(round_trip_ns) / (GRACE_PERIODS - 1);
        let longest_ns = longest_ns.min(fitting_ns).max(shortest_ns);

        let next_ns =
            |period_ns: u64| grace_ns.saturating_sub(period_ns.saturating_mul(GRACE_PERIODS - 1));
        NextHeartbeat {
            drawn_ns: next_ns(timeout.period_ns.clamp(shortest_ns, longest_ns)),
            range_ns: [next_ns(longest_ns), next_ns(shortest_ns)],
        }
    }

    /// How long a new leader waits for a node to start a session.
    pub(super) fn grace_of_unknown_ns(self, stream: &mut Stream) -> u64 {
        let phase = draw_phase(stream, self.period_ns, 0);
        phase.period_ns.saturating_mul(GRACE_PERIODS_UNKNOWN)
    }

    /// The shortest and the longest result of [`Self::grace_of_unknown_ns`].
    pub(super) fn unknown_range_ns(self) -> [u64; 2] {
        periods_ns(self.period_ns).map(|it| it.saturating_mul(GRACE_PERIODS_UNKNOWN))
    }

    /// The shortest and the longest period that a node can be using.
    fn period_range_ns(self, now: SimTime) -> [u64; 2] {
        let old_ns = match self.recent_change(now) {
            Some(change) => change.old_period_ns,
            None => self.period_ns,
        };
        let [shortest_ns, _] = periods_ns(self.period_ns.min(old_ns));
        let [_, longest_ns] = periods_ns(self.period_ns.max(old_ns));
        [shortest_ns, longest_ns]
    }

    /// The shortest and the longest `grace_ns` that [`Self::draw_timeout`] returns.
    pub(super) fn grace_range_ns(self, now: SimTime, round_trip_ns: u64) -> [u64; 2] {
        let [shortest_ns, longest_ns] = self.period_range_ns(now);
        [
            shortest_ns
                .saturating_mul(GRACE_PERIODS - 1)
                .saturating_sub(round_trip_ns),
            longest_ns.saturating_mul(GRACE_PERIODS),
        ]
    }

    /// Whether a new leader can mark a node DOWN after this long.
    pub(super) fn is_possible_unknown(self, grace_ns: u64) -> bool {
        let [shortest_ns, longest_ns] = self.unknown_range_ns();
        (shortest_ns..=longest_ns).contains(&grace_ns)
    }

    /// Whether a silent node that uses the present period can be marked DOWN after this long.
    pub(super) fn is_possible(self, grace_ns: u64) -> bool {
        let [shortest_ns, longest_ns] = self.grace_range_ns(SimTime::MAX, 0);
        (shortest_ns..=longest_ns).contains(&grace_ns)
    }
}

/// The shortest and the longest period that a node can be told.
fn periods_ns(mean_ns: u64) -> [u64; 2] {
    let jitter_ns = JITTER_NS.min(mean_ns / 2);
    [mean_ns - jitter_ns, mean_ns.saturating_add(jitter_ns)]
}

/// A random period and the elapsed part of the time between two heartbeats.
fn draw_phase(stream: &mut Stream, mean_ns: u64, round_trip_ns: u64) -> HeartbeatPhase {
    let jitter_ns = JITTER_NS.min(mean_ns / 2);
    let period_ns = (mean_ns - jitter_ns).saturating_add(stream.below(2 * jitter_ns + 1));
    let elapsed_ns = stream.below(period_ns.saturating_add(round_trip_ns));
    HeartbeatPhase {
        period_ns,
        elapsed_ns,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::time::SECOND;

    fn config(period_ns: u64) -> DispatcherConfig {
        DispatcherConfig {
            heartbeat_period_ns: i64::try_from(period_ns).expect("a short period"),
        }
    }

    #[test]
    fn a_silent_node_is_given_up_after_two_to_three_periods() {
        let heartbeat = Heartbeat::new(&config(5 * SECOND));
        let mut stream = Stream::new(1, "test");
        let all: Vec<u64> = (0..1000)
            .map(|_| {
                heartbeat
                    .draw_timeout(&mut stream, SimTime::from_secs(60), 0)
                    .grace_ns
            })
            .collect();
        let (least, most) = (all.iter().min().copied(), all.iter().max().copied());
        assert!(least.is_some_and(|ns| (9 * SECOND..10 * SECOND).contains(&ns)));
        assert!(most.is_some_and(|ns| (16 * SECOND..=16_500 * MILLISECOND).contains(&ns)));
    }

    #[test]
    fn a_new_period_counts_from_the_next_beat_on() {
        let mut heartbeat = Heartbeat::new(&config(60 * SECOND));
        heartbeat.set(&config(0), SimTime::from_secs(50));
        heartbeat.set(&config(SECOND), SimTime::from_secs(100));
        let mut stream = Stream::new(1, "test");
        let mut lost = |at: u64| {
            heartbeat
                .draw_timeout(&mut stream, SimTime::from_secs(at), 0)
                .grace_ns
        };
        // Right after the change, most nodes still use the old period.
        let early: Vec<u64> = (0..100).map(|_| lost(101)).collect();
        assert!(early.iter().filter(|&&ns| ns > 100 * SECOND).count() > 90);
        // Later all nodes use the new one.
        assert!((0..100).all(|_| lost(170) <= 5 * SECOND));
    }
}
