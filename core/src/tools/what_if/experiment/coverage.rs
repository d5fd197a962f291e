//! What the added clients of a variant have watched, and what they have missed.

use std::ops::Range;

use crate::base::collections::FlatSet;
use crate::base::time::SimTime;
use crate::run::availability::uptime::{ServiceOutage, ServiceUptime};
use crate::run::report::traffic::{self, TrafficView};
use crate::state::message::{Message, answer};
use crate::swarm::Swarm;
use crate::tools::what_if::variants::{FactTopic, VariantOutcome};

/// The times at which added clients send requests to a published port or route.
#[derive(Clone, Debug)]
pub(super) struct EntranceCoverage {
    pub(super) name: String,
    /// The names of the services that its requests reach.
    pub(super) services: FlatSet<String>,
    /// The scenario has a client for each period, in this order.
    pub(super) periods: Vec<Range<SimTime>>,
    /// It has no client, because it has answered no probe.
    pub(super) never_answers: bool,
}

impl EntranceCoverage {
    /// Whether one of its services had an outage during which no request was sent.
    fn misses_outage(&self, uptimes: &[ServiceUptime]) -> bool {
        let mut uptimes = uptimes
            .iter()
            .filter(|it| self.services.contains(&it.service));
        uptimes.any(|uptime| {
            let never_starts = uptime.desired_at_ns.is_some() && uptime.startup_ns.is_none();
            // Clients wait for the first answer, so they miss whatever holds that up.
            (never_starts && self.periods.is_empty())
                || uptime.has_delayed_start
                || !uptime.outages.iter().all(|outage| self.watches(outage))
        })
    }

    fn watches(&self, outage: &ServiceOutage) -> bool {
        self.periods.iter().any(|period| {
            outage.from_ns < period.end && outage.until_ns.is_none_or(|end| period.start < end)
        })
    }
}

/// Returns the requests to each entrance, summed over the clients of its periods.
pub(super) fn traffic_by_entrance(
    coverage: &[EntranceCoverage],
    swarm: &Swarm,
) -> Vec<TrafficView> {
    let mut clients = swarm.traffic.setups().zip(swarm.traffic.sums());
    let views = coverage.iter().filter_map(|entrance| {
        let mut entrance_clients = clients.by_ref().take(entrance.periods.len());
        let (setup, (_, mut total)) = entrance_clients.next()?;
        for (_, (_, sums)) in entrance_clients {
            total.merge(&sums);
        }
        Some(traffic::view(swarm, setup, &total))
    });
    views.collect()
}

/// Names the entrances whose outages no client has seen, and takes back that no request fails.
pub(super) fn note_missed_outages(
    coverage: &[EntranceCoverage],
    uptimes: &[ServiceUptime],
    outcome: &mut VariantOutcome,
) {
    for entrance in coverage.iter().filter(|it| it.misses_outage(uptimes)) {
        let name = &entrance.name;
        // An entrance without any client has a note of its own.
        if !entrance.periods.is_empty() {
            outcome.cut_short.push(format!(
                "{name} has an outage in which no requests were sent. Add a client under \
                 `traffic` to test that"
            ));
        }

        for fact in &mut outcome.facts {
            // The fact about all clients together has no subject.
            let counts_entrance = fact.subject.is_empty() || fact.subject == *name;
            if fact.topic == FactTopic::Requests && counts_entrance && !fact.is_bad {
                fact.mark_outage_as_missed();
            }
        }
    }
}

/// Names the entrances that never answer, although no outage of their services explains that.
pub(super) fn silent_entrances(
    coverage: &[EntranceCoverage],
    uptimes: &[ServiceUptime],
) -> impl Iterator<Item = Message> {
    let silent = coverage.iter().filter(|it| it.never_answers);
    silent
        .filter(|it| !it.misses_outage(uptimes))
        .map(|it| answer::never_answers(&it.name))
}
