//! The validity and renewal of node certificates.
//!
//! Upstream: `ca/config.go` calculateRandomExpiry, `ca/certificates.go`, `ca/renewer.go`. A node
//! renews its certificate at a random time between 50% and 80% of its lifetime, which starts an
//! hour before it was signed. While the node can reach the managers this has no visible effect, so
//! renewals are not events: a node's certificate at a given time is computed on demand.
//!
//! Not modelled: renewals that fail because there is no leader for longer than the certificate is
//! valid.

use crate::base::ids::NodeId;
use crate::base::rng::Stream;
use crate::base::time::{HOUR, MINUTE, SimTime};

/// Certificates are backdated by this much.
const BACKDATED_NS: u64 = HOUR;
/// Maximum number of renewals computed per node.
const RENEWALS_MAX: u32 = 1 << 20;

/// The lifetime of new certificates, by the time from which it applied.
#[derive(Clone, Debug, Default)]
pub(crate) struct Signer {
    lives: Vec<(SimTime, u64)>,
}

impl Signer {
    /// Changes the lifetime of certificates signed from now on.
    pub(crate) fn set(&mut self, now: SimTime, life_ns: u64) {
        if self.lives.last().is_none_or(|&(_, last)| last != life_ns) {
            self.lives.push((now, life_ns));
        }
    }

    fn life_at(&self, moment: SimTime) -> u64 {
        let current = self
            .lives
            .iter()
            .take_while(|(since, _)| *since <= moment)
            .last()
            .or_else(|| self.lives.first());
        current.map_or(0, |&(_, life_ns)| life_ns)
    }

    /// The expiry of the certificate that a node had at `moment`, if its first one was signed at
    /// `came_at` and always renewed in time.
    pub(crate) fn valid_until(
        &self,
        seed: u64,
        node: NodeId,
        came_at: SimTime,
        moment: SimTime,
    ) -> SimTime {
        let stream = Stream::new(seed, "certificates");
        let mut signed_at = came_at;
        for renewal in 0..RENEWALS_MAX {
            let index = node.0.wrapping_mul(RENEWALS_MAX).wrapping_add(renewal);
            let delay_ns = renewal_delay_ns(self.life_at(signed_at), stream.block_at(index));
            let renewed_at = signed_at + delay_ns;
            if renewed_at > moment {
                break;
            }
            signed_at = renewed_at;
        }
        signed_at + self.life_at(signed_at)
    }
}

/// Returns how long after its signing a certificate is renewed: at a random minute between 50% and
/// 80% of its backdated validity.
fn renewal_delay_ns(life_ns: u64, random: u128) -> u64 {
    let valid_minutes = life_ns.saturating_add(BACKDATED_NS) / MINUTE;
    let earliest_minute = valid_minutes / 2;
    let latest_minute = valid_minutes * 4 / 5;

    let draw = random % u128::from((latest_minute - earliest_minute).max(1));
    let minute = earliest_minute + u64::try_from(draw).unwrap_or(0);
    let age_ns = minute.saturating_mul(MINUTE);
    age_ns.saturating_sub(BACKDATED_NS).max(MINUTE)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::time::DAY;

    #[test]
    fn a_certificate_is_renewed_between_half_and_four_fifths_of_its_life() {
        let mut signer = Signer::default();
        signer.set(SimTime::ZERO, 90 * DAY);
        let ends: Vec<u64> = (0..200)
            .map(|node| {
                let until = |day: u64| {
                    signer.valid_until(1, NodeId(node), SimTime::ZERO, SimTime(day * DAY))
                };
                assert_eq!(
                    until(44),
                    SimTime(90 * DAY),
                    "no certificate is renewed before half of its lifetime"
                );
                until(73).as_nanos() / DAY
            })
            .collect();
        // Renewed between day 45 and day 72.
        assert!(ends.iter().all(|day| (134..162).contains(day)), "{ends:?}");
        assert!(ends.iter().any(|&day| day < 145) && ends.iter().any(|&day| day > 150));
    }

    #[test]
    fn another_life_counts_from_the_next_certificate_on() {
        let mut signer = Signer::default();
        signer.set(SimTime::ZERO, DAY);
        signer.set(SimTime(10 * DAY), HOUR);
        let until = |moment| signer.valid_until(1, NodeId(3), SimTime::ZERO, moment);
        assert!(until(SimTime(10 * DAY)) > SimTime(10 * DAY + 2 * HOUR));
        let late = until(SimTime(20 * DAY));
        assert!(
            late > SimTime(20 * DAY) && late <= SimTime(20 * DAY + HOUR),
            "{late}"
        );
    }
}
