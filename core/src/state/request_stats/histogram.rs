//! Latency histogram with logarithmic buckets, which gives percentiles of any number of requests in
//! constant memory. The width of a bucket is at most a sixteenth of its value.

use std::ops::Range;

use crate::base::time::MICROSECOND;

/// Number of buckets per power of two, as a power of two.
const DETAIL_BITS: u32 = 4;
/// Covers about an hour; longer latencies are in the last bucket.
const BUCKET_COUNT: usize = 464;

/// A latency histogram.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Histogram {
    /// Empty until the first latency is added.
    counts: Vec<u64>,
    /// The buckets from the first to the last that is not empty. A client mostly fills one or two
    /// in a second.
    used: Range<usize>,
    total: u64,
}

/// The bucket of a latency.
fn bucket(latency_ns: u64) -> usize {
    let micros = latency_ns / MICROSECOND;
    let place = if micros < 1 << DETAIL_BITS {
        micros
    } else {
        // The highest bit selects a group of buckets, and the next `DETAIL_BITS` one of that group.
        let power = micros.ilog2();
        let shift = power - DETAIL_BITS;
        (u64::from(shift) << DETAIL_BITS) + (micros >> shift)
    };
    usize::try_from(place).map_or(BUCKET_COUNT - 1, |place| place.min(BUCKET_COUNT - 1))
}

/// The upper limit of a bucket, in whole microseconds.
fn upper_ns(bucket: u64) -> u64 {
    let within = (bucket & ((1 << DETAIL_BITS) - 1)) + 1;
    let micros = match (bucket >> DETAIL_BITS).checked_sub(1) {
        None => bucket,
        Some(shift) => (((1 << DETAIL_BITS) + within) << shift) - 1,
    };
    micros.saturating_mul(MICROSECOND)
}

impl Histogram {
    /// Adds a latency.
    pub fn add(&mut self, latency_ns: u64) {
        self.count(bucket(latency_ns), 1);
    }

    #[inline]
    fn count(&mut self, bucket: usize, count: u64) {
        if self.total == 0 {
            self.counts.resize(BUCKET_COUNT, 0);
            self.used = bucket..bucket;
        }
        self.used = self.used.start.min(bucket)..self.used.end.max(bucket + 1);
        self.counts[bucket] += count;
        self.total += count;
    }

    /// The counts with their buckets, without the empty ones at both ends.
    fn filled(&self) -> impl Iterator<Item = (u16, u64)> {
        self.used.clone().map(|index| {
            let bucket = u16::try_from(index).unwrap_or(u16::MAX);
            (bucket, self.counts[index])
        })
    }

    /// The number of latencies.
    pub const fn total(&self) -> u64 {
        self.total
    }

    /// Adds the counts of another histogram.
    pub fn merge(&mut self, buckets: &[(u16, u64)]) {
        for &(bucket, count) in buckets {
            if usize::from(bucket) < BUCKET_COUNT && count > 0 {
                self.count(bucket.into(), count);
            }
        }
    }

    /// Returns the non-empty buckets and resets the histogram.
    pub fn take(&mut self) -> Vec<(u16, u64)> {
        let buckets = self.filled().filter(|(_, count)| *count > 0).collect();
        self.counts[std::mem::take(&mut self.used)].fill(0);
        self.total = 0;
        buckets
    }

    /// The latency at a percentile, given in thousandths; 0 if the histogram is empty.
    pub fn permille_ns(&self, permille: u64) -> u64 {
        let rank = (self.total * permille).div_ceil(1_000).max(1);
        let mut seen = 0;
        for (bucket, count) in self.filled() {
            seen += count;
            if seen >= rank {
                return upper_ns(bucket.into());
            }
        }
        0
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::time::{HOUR, MILLISECOND, SECOND};

    #[test]
    fn buckets_follow_each_other_and_are_narrow() {
        let mut last = 0;
        for micros in (0..5_000).chain((1..3_000).map(|step| step * 997_001)) {
            let place = bucket(micros * MICROSECOND);
            assert!(place >= last, "{micros}");
            last = place;
            let upper = upper_ns(place as u64) / MICROSECOND;
            assert!(
                upper >= micros && upper - micros <= micros / 16,
                "{micros} {upper}"
            );
        }
        assert_eq!(bucket(u64::MAX), BUCKET_COUNT - 1);
        assert!(bucket(HOUR) < BUCKET_COUNT);
    }

    #[test]
    fn percentiles_are_those_of_what_was_counted() {
        let mut histogram = Histogram::default();
        assert_eq!(histogram.permille_ns(500), 0);
        for _ in 0..98 {
            histogram.add(10 * MILLISECOND);
        }
        histogram.add(SECOND);
        histogram.add(2 * SECOND);
        let of = |permille| histogram.permille_ns(permille) / MILLISECOND;
        assert_eq!(
            [of(500), of(980), of(990), of(1_000)],
            [10, 10, 1_015, 2_031]
        );
        let mut sum = Histogram::default();
        sum.merge(&histogram.clone().take());
        assert_eq!(sum, histogram);
        assert_eq!(sum.total(), 100);
    }
}
