//! The ticks of a process, computed instead of being events.

use crate::base::time::{SECOND, SimTime};

/// The interval between ticks.
pub const TICK_NS: u64 = SECOND;

/// A process ticks once a second, at its own phase.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Ticks {
    phase_ns: u64,
}

impl Ticks {
    /// Ticks at a phase.
    pub(crate) fn new(phase_ns: u64) -> Self {
        Self {
            phase_ns: phase_ns % TICK_NS,
        }
    }

    pub(super) const fn phase_ns(self) -> u64 {
        self.phase_ns
    }

    /// The ticks after the process was suspended for a while.
    #[must_use]
    pub(crate) fn paused_for(self, pause_ns: u64) -> Self {
        Self::new(self.phase_ns + pause_ns % TICK_NS)
    }

    /// The number of ticks up to a moment, counted from a fixed one.
    fn number_at(self, moment: SimTime) -> u64 {
        (moment.0.saturating_add(TICK_NS) - self.phase_ns) / TICK_NS
    }

    /// The number of ticks after one moment, up to and including another.
    pub(crate) fn count(self, after: SimTime, until: SimTime) -> u64 {
        self.number_at(until).saturating_sub(self.number_at(after))
    }

    /// The `n`th tick after a moment, starting at 1.
    pub(crate) fn nth_after(self, moment: SimTime, n: u64) -> SimTime {
        let number = self.number_at(moment).saturating_add(n);
        SimTime(
            number
                .saturating_mul(TICK_NS)
                .saturating_add(self.phase_ns)
                .saturating_sub(TICK_NS),
        )
    }

    /// The last tick at or before a moment; time zero if there was none.
    pub(crate) fn last_at(self, moment: SimTime) -> SimTime {
        self.nth_after(moment, 0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ticks_are_counted_after_and_up_to() {
        let ticks = Ticks::new(300);
        let second = |n: u64, ns: u64| SimTime(n * TICK_NS + ns);
        assert_eq!(ticks.nth_after(SimTime(0), 1), SimTime(300));
        assert_eq!(ticks.nth_after(SimTime(300), 1), second(1, 300));
        assert_eq!(ticks.nth_after(SimTime(299), 10), second(9, 300));
        assert_eq!(ticks.last_at(second(5, 299)), second(4, 300));
        assert_eq!(ticks.last_at(second(5, 300)), second(5, 300));
        assert_eq!(ticks.last_at(SimTime(1)), SimTime(0));
        assert_eq!(ticks.count(SimTime(300), second(3, 300)), 3);
        assert_eq!(ticks.count(SimTime(299), second(3, 299)), 3);
        let later = ticks.paused_for(2 * TICK_NS + 800);
        assert_eq!(later.nth_after(SimTime(0), 1), SimTime(1_100 % TICK_NS));
    }
}
