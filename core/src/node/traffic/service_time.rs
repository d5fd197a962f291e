//! The time a process takes to handle a request: constant or random.
//!
//! Random times are declared by their median and 99th percentile, which people usually know. Half
//! of the requests are uniformly distributed between half the median and the median. The others
//! have an exponential tail beyond the median, which matches the 99th percentile. The random
//! numbers are integers and specific to the task.

use super::arrivals::{FRACTION_BITS, exponential, scaled};
use crate::base::ids::TaskId;
use crate::base::rng::Stream;
use crate::state::engine::{SERVICE_TIME, Serving};

/// The distance from the median to the 99th percentile, in units of the tail's mean: ln 50, in
/// fixed point.
const LN_50: u64 = 16_802_010_869;

/// The service time of a task.
#[derive(Clone, Debug)]
pub(super) struct ServiceTime {
    median_ns: u64,
    /// The mean of the exponential tail, and its random stream.
    tail: Option<(u64, Stream)>,
}

impl ServiceTime {
    pub(super) fn of(seed: u64, task: TaskId, serving: Option<&Serving>, hostname: &str) -> Self {
        let usual = serving.and_then(|serving| serving.service_time);
        let usual_ns = usual.unwrap_or(SERVICE_TIME).0;
        let on_node = serving.and_then(|serving| serving.service_time_at(hostname));
        let median_ns = on_node.unwrap_or(SERVICE_TIME).0;

        let p99 = serving.and_then(|serving| serving.service_time_p99);
        let tail = p99.map(|p99| {
            // On a slower node, all times are longer by the same factor.
            let usual_beyond_ns = u128::from(p99.0.saturating_sub(usual_ns));
            let beyond_ns = usual_beyond_ns * u128::from(median_ns) / u128::from(usual_ns.max(1));
            let mean_ns = (beyond_ns << FRACTION_BITS) / u128::from(LN_50);
            let stream = Stream::new(seed, &format!("service times of task {}", task.0));
            (u64::try_from(mean_ns).unwrap_or(u64::MAX), stream)
        });
        Self { median_ns, tail }
    }

    /// The time for the next request.
    #[inline]
    pub(super) fn draw_ns(&mut self) -> u64 {
        let Some((mean_ns, stream)) = &mut self.tail else {
            return self.median_ns;
        };

        let draw = stream.next_u64();
        let half_ns = self.median_ns / 2;
        // The first bit picks the half, the others the time within it.
        if draw >> 63 == 0 {
            half_ns + scaled(half_ns, draw, 63)
        } else {
            self.median_ns + scaled(*mean_ns, exponential(draw << 1), FRACTION_BITS)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::time::MILLISECOND;

    #[test]
    fn the_percentiles_are_those_that_were_declared() {
        let mean_ns = ((180 * u128::from(MILLISECOND)) << FRACTION_BITS) / u128::from(LN_50);
        let mut time = ServiceTime {
            median_ns: 20 * MILLISECOND,
            tail: Some((u64::try_from(mean_ns).unwrap(), Stream::new(1, "test"))),
        };
        let mut draws: Vec<u64> = (0..100_000).map(|_| time.draw_ns()).collect();
        draws.sort_unstable();
        let at = |permille: usize| draws[permille * 100] / MILLISECOND;
        assert_eq!(draws[0] / MILLISECOND, 10);
        assert!(at(500).abs_diff(20) <= 1, "{}", at(500));
        assert!(at(950).abs_diff(126) <= 3, "{}", at(950));
        assert!(at(990).abs_diff(200) <= 5, "{}", at(990));
    }
}
