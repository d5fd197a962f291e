//! Tells the harm that needs the race `network-join` from the harm that a run has anyway.
//!
//! Nearly every swarm with two overlay networks can lose that race, and only a newer engine helps.
//! So the downtime that it adds is a remark of its own, and other findings are rated without it.
//! The run is not played again without the race: the share is estimated from the times of the
//! waits.

use std::ops::Range;

use super::{FindingKind, SwarmFinding};
use crate::base::collections::FlatSet;
use crate::base::ids::ServiceId;
use crate::base::time::{SECOND, SimTime, briefly};
use crate::base::units::Duration;
use crate::node::agent::Container;
use crate::run::availability::uptime::ServiceOutage;
use crate::run::report::problems::Problem;
use crate::state::message::finding as message;
use crate::swarm::Swarm;

/// Requests can fail for this long after an outage, until gossip has announced the new task.
const ANNOUNCEMENT_NS: u64 = 2 * SECOND;

/// An outage that a wait for a network has caused or prolonged.
struct ProlongedOutage {
    service: ServiceId,
    began_at: SimTime,
    /// The part of the outage from the moment at which the wait held a task up.
    affected: Range<SimTime>,
    /// How much shorter the outage would have been.
    added_ns: u64,
}

/// The downtime that waits for networks have added to a run.
pub(crate) struct AddedDowntime {
    outages: Vec<ProlongedOutage>,
}

impl AddedDowntime {
    /// Finds the outages from `since` on that waiting for a network has prolonged: directly, by the
    /// service's own tasks, or indirectly, by a service that it may depend on.
    pub(crate) fn new(swarm: &Swarm, since: SimTime) -> Self {
        // Without any wait, spare the work of reading the history of every service.
        if swarm.kernel.incidents.network_waits().next().is_none() {
            return Self {
                outages: Vec::new(),
            };
        }

        let mut outages = Vec::new();
        for (service, history) in swarm.degraded_periods().availability.services() {
            for outage in ServiceOutage::between(history, since, swarm.kernel.now) {
                outages.push((service, outage.from_ns..outage.from_ns + outage.lasting_ns));
            }
        }

        let mut direct = Vec::new();
        for (service, outage) in &outages {
            direct.extend(ProlongedOutage::by_own_wait(swarm, *service, outage));
        }

        let mut indirect = Vec::new();
        for (service, outage) in &outages {
            let causes = direct
                .iter()
                .filter(|it| may_depend_on(swarm, *service, it.service));
            indirect.extend(causes.filter_map(|cause| cause.passed_on(*service, outage)));
        }

        Self {
            outages: direct.into_iter().chain(indirect).collect(),
        }
    }

    /// Returns how much shorter an outage would have been without the waits.
    pub(super) fn added_ns(&self, service: ServiceId, outage: &ServiceOutage) -> u64 {
        self.outages
            .iter()
            .filter(|prolonged| {
                prolonged.service == service && prolonged.began_at == outage.from_ns
            })
            .map(|prolonged| prolonged.added_ns)
            .max()
            .unwrap_or(0)
    }

    /// Whether a service has had outages, and would have had none without the waits.
    pub(crate) fn explains_outages(&self, swarm: &Swarm, name: &str) -> bool {
        let periods = swarm.degraded_periods();
        let mut services = periods.availability.services();
        services.any(|(service, history)| {
            *history.name == *name
                && self.outages.iter().any(|it| it.service == service)
                && ServiceOutage::between(history, SimTime::ZERO, swarm.kernel.now)
                    .iter()
                    .all(|outage| self.added_ns(service, outage) == outage.lasting_ns)
        })
    }

    /// Whether the requests of a client have begun and ceased to fail during the added downtime.
    pub(crate) fn explains_requests(&self, swarm: &Swarm, client: &str) -> bool {
        let Some(failures) = swarm.traffic.failure_times(client) else {
            return false;
        };

        [failures.first, failures.last].iter().all(|request| {
            self.outages.iter().any(|outage| {
                outage.affected.start < request.ended_at
                    && request.sent_at <= outage.affected.end + ANNOUNCEMENT_NS
            })
        })
    }
}

impl ProlongedOutage {
    /// Returns what the waits of a service's own tasks have added to one of its outages.
    fn by_own_wait(swarm: &Swarm, service: ServiceId, outage: &Range<SimTime>) -> Option<Self> {
        let waits = swarm.kernel.incidents.network_waits();
        let prolonged = waits
            .filter(|(_, wait)| wait.service == service)
            .filter_map(|(task, wait)| {
                let serves_at = swarm.container(task).and_then(Container::serves_from);
                let missing_until = serves_at.unwrap_or(wait.time.end);

                // Only the part of the wait before the end of the outage counts.
                let wait_start = wait.time.start.min(outage.end);
                let wait_end = wait.time.end.min(outage.end);
                let delay_ns = wait_end.since(wait_start);

                (outage.start < missing_until && delay_ns > 0).then(|| Self {
                    service,
                    began_at: outage.start,
                    affected: wait.time.start.max(outage.start)..outage.end,
                    added_ns: delay_ns.min(outage.end.since(outage.start)),
                })
            });
        prolonged.max_by_key(|it| it.added_ns)
    }

    /// Returns what this outage has added to that of a dependent service, which cannot end sooner.
    fn passed_on(&self, service: ServiceId, outage: &Range<SimTime>) -> Option<Self> {
        let lasting_ns = outage.end.since(outage.start);
        // Without the wait, this outage may have been over before the other one began.
        let added_ns = if self.affected.end <= outage.start + self.added_ns {
            lasting_ns
        } else {
            self.added_ns
        };

        (outage.start < self.affected.end && self.affected.end <= outage.end).then(|| Self {
            service,
            began_at: outage.start,
            affected: self.affected.start.max(outage.start)..outage.end,
            added_ns,
        })
    }
}

/// Whether the command or the health check of `service` may call `other` over a shared network.
fn may_depend_on(swarm: &Swarm, service: ServiceId, other: ServiceId) -> bool {
    let store = &swarm.kernel.store;
    let networks: FlatSet<_> = store
        .tasks_of_service(other)
        .flat_map(|task| task.networks_to_join())
        .collect();

    let present = store.tasks_of_service(service).filter(|task| {
        let container = swarm.container(task.id);
        container.is_some_and(Container::needs_runner)
    });
    let ended = swarm
        .task_ends
        .of_service(service)
        .filter(|end| end.needed_runner);
    let mut callers = present.chain(ended.map(|end| &end.task));

    service != other && callers.any(|task| task.networks_to_join().any(|it| networks.contains(&it)))
}

impl Problem {
    /// Whether this is a service whose missing tasks all still wait for their networks.
    pub(crate) fn needs_network_wait(&self, swarm: &Swarm) -> bool {
        let Self::Short(short) = self else {
            return false;
        };
        let context = &swarm.kernel;
        let service = context
            .store
            .service_by_name(&short.service)
            .map(|it| it.id);
        let waiting_count = context
            .incidents
            .network_waits()
            .filter(|(_, wait)| Some(wait.service) == service && context.now < wait.time.end)
            .count();

        waiting_count > 0 && short.running + waiting_count as u64 >= short.wanted
    }
}

impl SwarmFinding {
    /// Returns the remark that a wait for a network has added `added_ns` to an outage.
    pub(super) fn network_wait(service: &str, outage: &ServiceOutage, added_ns: u64) -> Self {
        let message = message::network_wait(service, Duration(briefly(added_ns)));
        Self {
            lasting_ns: added_ns,
            from: outage.from_ns,
            is_over: outage.until_ns.is_some(),
            ..Self::new(FindingKind::NetworkWait, service, message)
        }
    }
}
