//! Retries of a TCP connection attempt, or of a segment, that is not answered.
//!
//! Upstream: linux `net/ipv4/tcp_timer.c` and its `ip-sysctl.rst`, since version 6.5. The first SYN
//! packets are sent a second apart (`tcp_syn_linear_timeouts`: 4), then the intervals double
//! (`tcp_syn_retries`: 6).

use crate::base::time::{MILLISECOND, SECOND};

/// Number of intervals of one second.
const EQUAL_PAUSES: u32 = 5;
/// Maximum number of retries.
pub(crate) const SYN_RETRIES: u32 = 10;
/// When the attempt times out.
pub(crate) const SYN_TIMEOUT_NS: u64 = 131 * SECOND;
/// How often the interval between SYN packets doubles. A longer one would exceed the timeout.
const SYN_DOUBLINGS_MAX: u32 = 6;

/// `TCP_RTO_MIN`.
const RESEND_MIN_NS: u64 = 200 * MILLISECOND;
/// `TCP_RTO_MAX`.
const RESEND_MAX_NS: u64 = 120 * SECOND;
/// After this many doublings, [`RESEND_MIN_NS`] exceeds [`RESEND_MAX_NS`].
const RESEND_DOUBLINGS_MAX: u32 = 10;

/// The interval after a number of retries.
pub(crate) const fn syn_pause_ns(retries: u32) -> u64 {
    let doublings = (retries + 1).saturating_sub(EQUAL_PAUSES);
    if doublings > SYN_DOUBLINGS_MAX {
        SECOND << SYN_DOUBLINGS_MAX
    } else {
        SECOND << doublings
    }
}

/// The interval after a number of retransmissions on an open connection: from `TCP_RTO_MIN`,
/// doubling up to `TCP_RTO_MAX`.
pub(crate) fn resend_pause_ns(retries: u32) -> u64 {
    (RESEND_MIN_NS << retries.min(RESEND_DOUBLINGS_MAX)).min(RESEND_MAX_NS)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_pauses_add_up_to_the_whole_time() {
        let pauses: Vec<u64> = (0..=SYN_RETRIES).map(syn_pause_ns).collect();
        let seconds: Vec<u64> = pauses.iter().map(|pause| pause / SECOND).collect();
        assert_eq!(seconds, [1, 1, 1, 1, 1, 2, 4, 8, 16, 32, 64]);
        assert_eq!(pauses.iter().sum::<u64>(), SYN_TIMEOUT_NS);
    }
}
