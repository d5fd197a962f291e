//! Finds out when each published port and proxy route of a variant is ready for its client.
//!
//! The variant is played with probing clients. Only the past of a moment decides whether a client
//! starts at it, so a later step moves no start.

use std::ops::Range;

use crate::base::collections::{FlatMap, FlatSet};
use crate::base::time::{SECOND, SimTime};
use crate::node::proxy::ProxyRoutes;
use crate::run::report::stalls;
use crate::run::simulation::Simulation;
use crate::state::model::Service;
use crate::state::registry::image_of;
use crate::swarm::{Entrance, ServiceStatus, Swarm};
use crate::tools::advice::rehearse::{ClientProfile, open_entrances, proxy_wait_ns};

/// Once a published port or route has been open for this long, it counts as deployed, even if its
/// services still lack tasks.
const DEPLOYMENT_MAX_NS: u64 = 30 * SECOND;

/// A published port or route whose services are deployed.
pub(super) struct DeployedEntrance {
    pub(super) entrance: Entrance,
    /// The names of the services that its requests reach.
    pub(super) services: FlatSet<String>,
    /// When all its tasks listen. Once it has answered, this is no earlier than that answer.
    pub(super) ready_at: SimTime,
}

/// Plays `run` through `periods`, and returns the entrances that have answered in them.
pub(super) fn find(run: &mut Simulation, periods: &[Range<SimTime>]) -> Vec<DeployedEntrance> {
    let mut prober = EntranceProber::default();
    for period in periods {
        prober.probe(run, period);
    }
    prober.answered
}

#[derive(Default)]
struct EntranceProber {
    first_open_at: FlatMap<String, SimTime>,
    /// The names of the entrances in `probed` and `answered`.
    deployed: FlatSet<String>,
    probed: Vec<DeployedEntrance>,
    answered: Vec<DeployedEntrance>,
}

impl EntranceProber {
    fn probe(&mut self, run: &mut Simulation, period: &Range<SimTime>) {
        let mut now = period.start;
        run.run_until(now);
        self.restart_clients(run, now..period.end);

        let mut last_commit_count = None;
        let mut steady_at = now;
        while now + SECOND < period.end && !run.is_over_budget() {
            now = now + SECOND;
            run.run_until(now);

            // Looking for entrances is costly, and none appears long after the last write.
            let commit_count = Some(run.swarm().commit_count());
            if commit_count != last_commit_count {
                last_commit_count = commit_count;
                steady_at = now + proxy_wait_ns(run.swarm()) + DEPLOYMENT_MAX_NS;
            }

            let has_answers = self.collect_answers(run.swarm(), now);
            let has_deployments = now <= steady_at && self.collect_deployments(run, now);
            if has_answers || has_deployments {
                self.restart_clients(run, now..period.end);
            }
        }
    }

    fn restart_clients(&self, run: &mut Simulation, time: Range<SimTime>) {
        let clients: Vec<_> = self
            .probed
            .iter()
            .map(|it| ClientProfile::STRICT.client(&it.entrance, time.start, time.end))
            .collect();
        run.replace_clients(&clients);
    }

    /// Moves the entrances that have answered to `answered`. Returns whether there were any.
    fn collect_answers(&mut self, swarm: &Swarm, now: SimTime) -> bool {
        let count_before = self.answered.len();
        let probed = std::mem::take(&mut self.probed);
        for (mut deployed, (_, counts)) in probed.into_iter().zip(swarm.traffic.counts()) {
            if counts.ok > 0 {
                deployed.ready_at = deployed.ready_at.max(now);
                self.answered.push(deployed);
            } else {
                self.probed.push(deployed);
            }
        }
        self.answered.len() > count_before
    }

    /// Adds the entrances whose deployment is over to `probed`. Returns whether there were any.
    fn collect_deployments(&mut self, run: &Simulation, now: SimTime) -> bool {
        let swarm = run.swarm();
        let count_before = self.probed.len();

        for entrance in open_entrances(swarm, ProxyRoutes::InUse).open {
            if self.deployed.contains(&entrance.name) {
                continue;
            }

            let opened_at = *self
                .first_open_at
                .entry(entrance.name.clone())
                .or_insert(now);
            let services = services_of(swarm, &entrance);
            let is_starting = services.iter().any(|it| has_starting_task(swarm, it));
            if is_starting && now.since(opened_at) < DEPLOYMENT_MAX_NS {
                continue;
            }

            self.deployed.insert(entrance.name.clone());
            self.probed.push(DeployedEntrance {
                ready_at: now + SECOND + warm_up_ns(swarm, &services),
                services: services.iter().map(|it| it.name().to_owned()).collect(),
                entrance,
            });
        }
        self.probed.len() > count_before
    }
}

/// Returns the services that the requests to an entrance reach, or are meant to.
pub(super) fn services_of<'s>(swarm: &'s Swarm, entrance: &Entrance) -> Vec<&'s Service> {
    let store = &swarm.kernel.store;
    let upstream = entrance
        .upstream
        .as_deref()
        .and_then(|it| store.service_by_name(it));
    let reached = swarm
        .services_behind(entrance)
        .into_iter()
        .filter_map(|id| store.service(id));
    reached.chain(upstream).map(|service| &**service).collect()
}

/// Whether a service lacks more tasks than those that fit on no node.
pub(super) fn has_starting_task(swarm: &Swarm, service: &Service) -> bool {
    let status = ServiceStatus::of(swarm, service);
    let unplaced_count = stalls::unplaced(swarm, service).len() as u64;
    status.running + unplaced_count < status.wanted
}

/// Returns the longest time that the tasks of some services run before they listen.
fn warm_up_ns(swarm: &Swarm, services: &[&Service]) -> u64 {
    services
        .iter()
        .filter_map(|service| image_of(&swarm.kernel.settings, &service.spec.task))
        .filter_map(|image| Some(image.serving.warm_up?.0))
        .max()
        .unwrap_or(0)
}
