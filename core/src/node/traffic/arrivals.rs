//! The times at which a client sends requests, at constant or random intervals.
//!
//! Random intervals are exponentially distributed. The logarithm is computed with integers and a
//! table built at compile time, so that all machines get the same result.

use super::setup::{Arrivals as Kind, ClientSetup};
use crate::base::rng::Stream;
use crate::base::time::SECOND;

/// Converts a rate in thousandths of a request per second to an interval in nanoseconds.
const SCALE: u64 = 1_000 * SECOND;
/// Number of bits in a fixed-point fraction.
pub(super) const FRACTION_BITS: u32 = 32;
/// The natural logarithm of 2.
const LN_2: u64 = 2_977_044_472;
/// Additional precision of the mean interval, in bits.
const MEAN_BITS: u32 = 8;

const TABLE_BITS: u32 = 8;
/// log2(1 + i / 256) in fixed point.
const LOG_2: [u64; (1 << TABLE_BITS) + 1] = log_2_table();

const fn log_2_table() -> [u64; (1 << TABLE_BITS) + 1] {
    let mut table = [0; (1 << TABLE_BITS) + 1];
    let mut index = 0;
    while index < 1 << TABLE_BITS {
        // Squaring a number doubles its logarithm: each step yields one bit.
        let mut number = ((1 << TABLE_BITS) + index as u128) << (63 - TABLE_BITS);
        let mut fraction = 0;
        let mut bit = 0;
        while bit < FRACTION_BITS {
            number = (number * number) >> 63;
            fraction <<= 1;
            if number >= 1 << 64 {
                number >>= 1;
                fraction |= 1;
            }
            bit += 1;
        }
        table[index] = fraction;
        index += 1;
    }
    table[1 << TABLE_BITS] = 1 << FRACTION_BITS;
    table
}

/// The times at which a client sends requests.
#[derive(Clone, Debug)]
pub(super) struct ArrivalTimes {
    /// The next time.
    pub(super) next_ns: u64,
    /// When the client stops.
    until_ns: u64,
    rate: u64,
    /// The remainder of the last division, so that rounding errors do not add up.
    remainder: u64,
    /// The random stream for Poisson arrivals.
    stream: Option<Stream>,
}

impl ArrivalTimes {
    pub(super) fn of(client: &ClientSetup, seed: u64) -> Self {
        let stream = (client.arrivals == Kind::Poisson)
            .then(|| Stream::new(seed, &format!("requests of {}", client.name)));
        let mut arrivals = Self {
            next_ns: client.from.0,
            until_ns: client.until.0,
            rate: client.rate.0.max(1),
            remainder: 0,
            stream,
        };
        if arrivals.stream.is_some() {
            arrivals.advance();
        }
        arrivals
    }

    /// The time of the next request, if there is one.
    pub(super) fn next(&self) -> Option<u64> {
        (self.next_ns < self.until_ns).then_some(self.next_ns)
    }

    /// Advances to the following request.
    pub(super) fn advance(&mut self) {
        let distance_ns = match &mut self.stream {
            None => {
                let sum = SCALE + self.remainder;
                self.remainder = sum % self.rate;
                sum / self.rate
            }
            Some(stream) => {
                let mean = (SCALE << MEAN_BITS) / self.rate;
                scaled(
                    mean,
                    exponential(stream.next_u64()),
                    FRACTION_BITS + MEAN_BITS,
                )
            }
        };
        self.next_ns = self.next_ns.saturating_add(distance_ns);
    }
}

/// Multiplies a number by a fixed-point fraction with this many bits.
pub(super) fn scaled(number: u64, fraction: u64, bits: u32) -> u64 {
    u64::try_from((u128::from(number) * u128::from(fraction)) >> bits).unwrap_or(u64::MAX)
}

/// An exponentially distributed number with mean 1, in fixed point, from 64 random bits.
pub(super) fn exponential(bits: u64) -> u64 {
    // The bits are a fraction u between 0 and 1, and the result is -ln(u). u must not be 0.
    let bits = bits | 1;
    let zeros = bits.leading_zeros();
    let number = bits << zeros;

    // The bits after the leading one: a table index, and the rest for interpolation.
    let place = usize::try_from((number << 1) >> (64 - TABLE_BITS)).unwrap_or(0);
    let weight = (number << (1 + TABLE_BITS)) >> (64 - FRACTION_BITS);
    let low = LOG_2[place];
    let high = LOG_2[place + 1];
    let log = low + scaled(high - low, weight, FRACTION_BITS);

    let minus_log_2 = (u64::from(zeros + 1) << FRACTION_BITS) - log;
    scaled(minus_log_2, LN_2, FRACTION_BITS)
}

#[cfg(test)]
mod tests {
    use expect_test::expect;

    use super::*;
    use crate::base::time::SimTime;
    use crate::base::units::Rate;
    use crate::node::traffic::TrafficTarget;

    fn client(kind: Kind, rate: u64) -> ClientSetup {
        let target = TrafficTarget::Port {
            port: 80,
            nodes: Vec::new(),
        };
        ClientSetup {
            rate: Rate(rate),
            arrivals: kind,
            from: SimTime(SECOND),
            until: SimTime(11 * SECOND),
            ..ClientSetup::new("c".to_owned(), target)
        }
    }

    fn moments(kind: Kind, rate: u64) -> Vec<u64> {
        let mut arrivals = ArrivalTimes::of(&client(kind, rate), 1);
        let mut moments = Vec::new();
        while let Some(at) = arrivals.next() {
            moments.push(at);
            arrivals.advance();
        }
        moments
    }

    #[test]
    fn constant_distances_lose_no_time() {
        assert_eq!(moments(Kind::Constant, 500).len(), 5);
        // An interval that is not a whole number of nanoseconds.
        let thirds = moments(Kind::Constant, 3_000);
        assert_eq!(thirds.len(), 30);
        assert_eq!(thirds[27], 10 * SECOND);
    }

    #[test]
    fn random_distances_have_their_mean_and_are_the_same_everywhere() {
        assert_eq!(exponential(u64::MAX), 0);
        assert_eq!(exponential(1 << 63), LN_2);
        let e_minus_2 = (u64::MAX / 1_000_000_000) * 135_335_283;
        assert!(exponential(e_minus_2).abs_diff(2 << FRACTION_BITS) < 1 << 17);
        let many = moments(Kind::Poisson, 1_000_000);
        assert!(many.len().abs_diff(10_000) < 300, "{}", many.len());
        let first: Vec<u64> = many.iter().take(3).map(|at| at - SECOND).collect();
        expect!["[163811, 1905363, 2168074]"].assert_eq(&format!("{first:?}"));
    }
}
