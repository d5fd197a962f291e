//! Judges how much the failed requests of a run matter.

use super::harm::FactHarm;
use crate::base::collections::FlatSet;
use crate::base::time::{SECOND, SimTime};
use crate::run::moments::{ContainerTransition, MomentEvent, RunMoments};
use crate::run::report::outcome::Outcome;
use crate::state::request_stats::Cause;
use crate::swarm::Swarm;

/// Failed requests are few if they are under one in this many of a client's worst minute.
const FEW_REQUESTS_PART: u128 = 50;
const MINUTE_NS: u64 = 60 * SECOND;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RequestLoss {
    /// At most the few requests fail that any sudden failure costs.
    Few,
    /// Requests fail only because the user has removed their service, or scaled it to 0.
    Intended,
    Many,
    /// Requests still fail at the end.
    Lasting,
}

impl RequestLoss {
    pub(super) fn new(outcome: &Outcome, moments: &RunMoments<'_>) -> Self {
        let swarm = moments.past.swarm;
        if is_intended(outcome, moments) {
            Self::Intended
        } else if is_lasting(swarm, moments) {
            Self::Lasting
        } else if are_few(swarm) {
            Self::Few
        } else {
            Self::Many
        }
    }

    pub(crate) const fn matters(self) -> bool {
        matches!(self, Self::Many | Self::Lasting)
    }

    pub(crate) fn harm(self, harm: FactHarm) -> Option<FactHarm> {
        self.matters().then_some(FactHarm {
            is_lasting: self == Self::Lasting,
            ..harm
        })
    }
}

/// A client has one rate, so its total says how many requests it sends in a minute.
fn are_few(swarm: &Swarm) -> bool {
    let mut clients = swarm.traffic.counts().zip(swarm.traffic.worst_minutes());
    clients.all(|((client, counts), failed)| {
        let until = client.until.min(swarm.kernel.now).max(client.from);
        let lasting_ns = until.since(client.from).max(MINUTE_NS);
        let sent = u128::from(counts.sent) * u128::from(MINUTE_NS) / u128::from(lasting_ns);
        failed == 0 || u128::from(failed) * FEW_REQUESTS_PART < sent
    })
}

/// Whether all failed requests have found no task after a service was switched off for good.
fn is_intended(outcome: &Outcome, moments: &RunMoments<'_>) -> bool {
    use Cause::{Ended, Gone, NoHostPort, NoNode, NoTask, Stopping};

    let uptimes = &outcome.verdict.uptime;
    let mut switched_off_at = SimTime::MAX;
    for (index, uptime) in uptimes.iter().enumerate() {
        let unwanted = uptime.series.iter().rev().take_while(|it| it.target() == 0);
        if let Some(point) = unwanted.last()
            && uptime.desired_at_ns.is_some()
            && uptimes[index + 1..]
                .iter()
                .all(|it| it.service != uptime.service)
        {
            switched_off_at = switched_off_at.min(point.at_ns);
        }
    }

    let first_failure = moments
        .list()
        .iter()
        .find(|it| matches!(it.event, MomentEvent::RequestsFail(_)));
    let mut failures = outcome.traffic.iter().flat_map(|it| &it.failures);
    first_failure.is_some_and(|it| it.at >= switched_off_at)
        && uptimes.iter().all(|it| it.outages.is_empty())
        && failures.all(|it| {
            matches!(
                it.cause,
                NoTask | NoNode | NoHostPort | Stopping | Gone | Ended
            )
        })
}

/// Whether the last requests of a client have failed, and the swarm has not recovered since.
fn is_lasting(swarm: &Swarm, moments: &RunMoments<'_>) -> bool {
    let mut failing_clients = FlatSet::new();
    let mut last_recovery = None;
    for moment in moments.list() {
        match moment.event {
            MomentEvent::RequestsFail(client) => {
                failing_clients.insert(client);
            }
            MomentEvent::RequestsRecover(client) => {
                failing_clients.remove(client);
            }
            MomentEvent::Container(_, ContainerTransition::Serves(_))
            | MomentEvent::Repair(..)
            | MomentEvent::Healed => last_recovery = Some(moment.at),
            _ => {}
        }
    }

    failing_clients
        .iter()
        .filter_map(|client| swarm.traffic.failure_times(client))
        .any(|failures| last_recovery <= Some(failures.last.sent_at))
}
