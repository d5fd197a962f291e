//! Derives the findings of a run from its state alone, without the trace. All commands share this
//! observer.

use super::{AddedDowntime, FindingKind, FindingSeverity, ServiceProblem, SwarmFinding};
use crate::base::collections::StableSort as _;
use crate::base::ids::{NodeId, ServiceId};
use crate::base::time::{SimTime, briefly};
use crate::base::units::Duration;
use crate::run::availability::uptime::ServiceOutage;
use crate::run::simulation::Simulation;
use crate::state::message::{Message, cause, check, cluster, finding as message};
use crate::state::model::{Service, UpdateOrder};
use crate::swarm::local_data::has_local_data;
use crate::swarm::{Degradation, DegradedPeriod, ServiceHistory, Swarm};

/// Returns all that has gone wrong in a run so far, and all that is wrong now and will not end by
/// itself. There is one finding for each kind and subject, the worst first.
pub fn of(simulation: &Simulation) -> Vec<SwarmFinding> {
    SwarmObserver::of(simulation).findings()
}

/// Like [`of`], but returns only what has gone wrong or become worse since `before`, an earlier
/// state of the run.
pub fn since(before: &Simulation, simulation: &Simulation) -> Vec<SwarmFinding> {
    SwarmObserver::of(simulation).new_findings(before)
}

/// Collects the findings of a run, optionally only from a given time on.
#[derive(Clone, Copy)]
pub(crate) struct SwarmObserver<'s> {
    pub(super) simulation: &'s Simulation,
    pub(super) since: SimTime,
    /// Whether the swarm has had enough time to converge, so that missing tasks no longer count as
    /// starting.
    pub(super) has_waited: bool,
}

impl<'s> SwarmObserver<'s> {
    pub(crate) fn of(simulation: &'s Simulation) -> Self {
        Self {
            simulation,
            since: SimTime::ZERO,
            has_waited: simulation.is_settled(),
        }
    }

    /// Ignores the problems that ended before `since`.
    pub(crate) const fn since(self, since: SimTime) -> Self {
        Self { since, ..self }
    }

    /// With `has_waited`, treats missing tasks as a problem instead of as still starting, even if
    /// the swarm is busy.
    pub(crate) const fn after_waiting(self, has_waited: bool) -> Self {
        Self {
            has_waited: self.has_waited || has_waited,
            ..self
        }
    }

    /// Returns one finding for each kind and subject, the worst first.
    pub(crate) fn findings(&self) -> Vec<SwarmFinding> {
        let swarm = self.simulation.swarm();
        let services = swarm.kernel.store.services();
        let troubles: Vec<ServiceProblem> = services.flat_map(|it| self.troubles(it)).collect();
        let mut all = self.events(&troubles);
        all.extend(troubles.iter().map(ServiceProblem::finding));
        all.extend(swarm.kernel.raft.hosts().filter_map(|host| {
            swarm.kernel.raft.awaited_key(host)?;
            Some(SwarmFinding::locked(&hostname(swarm, host)))
        }));
        let added = AddedDowntime::new(swarm, self.since);
        all.extend(swarm.traffic.counts().filter_map(|(client, counts)| {
            let mut finding = SwarmFinding::requests(&client.name, counts.failed(), counts.sent)?;
            finding.remedy.take_if(|_| client.retries > 0);
            (!added.explains_requests(swarm, &client.name)).then_some(finding)
        }));
        worst_first(all)
    }

    /// Returns the findings that are new or more severe since `before`, an earlier state of the
    /// run.
    pub(crate) fn new_findings(self, before: &Simulation) -> Vec<SwarmFinding> {
        let since = before.moment().time;
        let known = SwarmObserver::of(before)
            .since(since)
            .after_waiting(self.has_waited)
            .findings();
        let mut found = self.since(since).findings();
        found.retain(|it| {
            let mut known = known.iter().filter(|known| known.is_like(it));
            known.all(|known| known.severity < it.severity)
        });
        found
    }

    /// Returns the findings in the history of the run: outages, quorum losses, duplicate tasks and
    /// data left behind. `troubles` are the current problems of the services.
    pub(crate) fn events(&self, troubles: &[ServiceProblem]) -> Vec<SwarmFinding> {
        let swarm = self.simulation.swarm();
        let periods = swarm.degraded_periods();
        let of_quorum = periods.of_quorum().iter();
        let mut all: Vec<_> = of_quorum
            .filter_map(|it| self.of_degraded_period("", it))
            .collect();
        all.extend(
            periods
                .of_services()
                .filter_map(|(name, period)| self.of_degraded_period(name, period)),
        );
        let services = periods
            .availability
            .services()
            .filter(|(_, it)| it.may_have_been_down());
        let added = AddedDowntime::new(swarm, self.since);
        all.extend(services.flat_map(|(id, history)| self.outages(id, history, troubles, &added)));
        let incidents = &swarm.kernel.incidents;
        let mut left: Vec<_> = incidents.left_data(self.since).collect();
        // Sort by time, so that only a service's first move is reported. Later tasks find the
        // volumes that it left behind.
        left.order_by_key(|it| incidents.time_of(it));
        all.extend(left.into_iter().map(|it| {
            let mut finding =
                SwarmFinding::new(FindingKind::DataLeftBehind, &it.service, it.message());
            finding.remedy.take_if(|_| it.is_wiped());
            SwarmFinding {
                from: incidents.time_of(it),
                ..finding
            }
        }));
        worst_first(all)
    }

    /// Returns a finding for each outage of a service, or one if its tasks run but have never been
    /// available. Returns none for a service in a restart loop, or for one whose tasks are meant to
    /// run only now and then.
    fn outages(
        &self,
        id: ServiceId,
        history: &ServiceHistory,
        troubles: &[ServiceProblem],
        added: &AddedDowntime,
    ) -> Vec<SwarmFinding> {
        let (swarm, name) = (self.simulation.swarm(), &*history.name);
        let service = swarm.kernel.store.service(id);
        let mut own = troubles
            .iter()
            .filter(|it| service.is_some() && it.service == name);
        let shortage = own.find(|it| it.kind.is_shortage()).map(|it| it.kind);
        // Report no outage for a restart loop, which is its own finding, or for a periodic task,
        // whose downtime is intended.
        if shortage == Some(FindingKind::Loop)
            || service.is_some_and(|it| swarm.runs_now_and_then(it))
        {
            return Vec::new();
        }
        let finding = |message| {
            SwarmFinding::new(FindingKind::Outage, name, message).rated(FindingSeverity::High)
        };
        // Detect tasks that run but accept no connections. They get no remedy, because more
        // replicas would not help.
        let is_deaf = self.has_waited
            && shortage.is_none()
            && history.available_since().is_none()
            && swarm
                .kernel
                .store
                .tasks_of_service(id)
                .any(|it| it.is_wanted() && swarm.is_alive(it));
        if is_deaf && !history.has_started {
            return vec![SwarmFinding {
                remedy: None,
                ..finding(cause::never_available(name))
            }];
        }
        let remedy = service
            .filter(|_| !is_deaf)
            .and_then(|it| outage_remedy(swarm, it));
        let outages = ServiceOutage::all(history, self.since, swarm.kernel.now);

        let mut findings = Vec::new();
        for outage in &outages {
            let (lasting_ns, is_over) = (outage.lasting_ns, outage.until_ns.is_some());
            let is_permanent = !is_over && (shortage.is_some() || is_deaf);
            let added_ns = added.added_ns(id, outage);
            if added_ns > 0 && !is_permanent {
                findings.push(SwarmFinding::network_wait(name, outage, added_ns));
                if added_ns == lasting_ns {
                    continue;
                }
            }

            // The duration of a permanent outage only depends on when the run ended, so the message
            // omits it.
            let one = if is_permanent {
                finding(outage.with_place(message::still_down(name)))
            } else {
                let say = if is_over {
                    message::outage
                } else {
                    cause::is_down
                };
                let message = say(name, Duration(briefly(lasting_ns)));
                finding(outage.with_place(message))
                    .rated(FindingSeverity::of_outage(lasting_ns - added_ns))
            };
            findings.push(SwarmFinding {
                remedy: remedy.clone(),
                lasting_ns,
                from: outage.from_ns,
                is_over,
                ..one
            });
        }
        findings
    }

    fn of_degraded_period(&self, service: &str, period: &DegradedPeriod) -> Option<SwarmFinding> {
        let swarm = self.simulation.swarm();
        let lasting_ns = period.lasting_ns(self.since, swarm.kernel.now);
        if lasting_ns == 0 && period.until.is_some() {
            return None;
        }
        let lasting = Duration(briefly(lasting_ns));
        let finding = |kind, message| SwarmFinding::new(kind, service, message);
        let finding = match &period.kind {
            Degradation::Twice { is_unreachable } => SwarmFinding {
                remedy: is_unreachable.then(check::refuse_second),
                ..finding(
                    FindingKind::RunsTwice,
                    message::runs_twice(service, lasting),
                )
            },
            Degradation::Overlap => SwarmFinding {
                remedy: None,
                ..finding(FindingKind::RunsTwice, message::overlap(service, lasting))
                    .rated(FindingSeverity::Low)
            },
            Degradation::TwoWriters(storage) => {
                let text = message::two_writers(service, storage, lasting);
                let mut one = finding(FindingKind::TwoWriters, text.masked(self.simulation.mask()));
                let update = swarm
                    .kernel
                    .store
                    .service_by_name(service)
                    .and_then(|it| it.spec.update);
                if update.unwrap_or_default().order == UpdateOrder::StopFirst {
                    one.remedy = Some(message::lock_storage());
                }
                one
            }
            Degradation::NoQuorum(quorum, down) => {
                let (left, total) = (quorum.left() as u64, quorum.total as u64);
                let message = message::quorum_lost(lasting, down, left, total);
                SwarmFinding {
                    remedy: Some(quorum_remedy(total)),
                    ..finding(FindingKind::Quorum, message)
                }
            }
        };
        Some(SwarmFinding {
            lasting_ns,
            from: period.from.max(self.since),
            is_over: period.until.is_some(),
            ..finding
        })
    }
}

impl SwarmFinding {
    /// Returns the finding about the requests of a client, if any have failed.
    pub(crate) fn requests(client: &str, failed: u64, sent: u64) -> Option<Self> {
        let message = || message::requests_fail(client, failed, sent);
        (failed > 0).then(|| Self {
            failed_count: failed,
            ..Self::new(FindingKind::Requests, client, message())
        })
    }

    pub(crate) fn locked(node: &str) -> Self {
        Self::new(FindingKind::Locked, node, message::locked(node))
    }
}

/// Keeps the worst finding of each kind and subject, and sorts the result by descending severity.
pub(crate) fn worst_first(mut all: Vec<SwarmFinding>) -> Vec<SwarmFinding> {
    all.order_by(|a, b| {
        ((a.kind, &a.subject).cmp(&(b.kind, &b.subject))).then(b.harm().cmp(&a.harm()))
    });
    all.dedup_by(|a, b| {
        // The merged finding is ongoing if either one is, even if the worse one has ended.
        b.is_over &= !a.is_like(b) || a.is_over;
        a.is_like(b)
    });
    all.order_by(|a, b| b.severity.cmp(&a.severity));
    all
}

fn hostname(swarm: &Swarm, node: NodeId) -> String {
    let node = swarm.kernel.store.node(node);
    node.map_or("?", |node| node.hostname()).to_owned()
}

/// Returns advice against an outage of a service, or `None` if its placement leaves nothing to
/// suggest.
pub(crate) fn outage_remedy(swarm: &Swarm, service: &Service) -> Option<Message> {
    let tasks = swarm.kernel.store.tasks_of_service(service.id);
    let nodes: Vec<_> = tasks
        .filter(|it| it.is_wanted())
        .map(|it| it.node_id)
        .collect();
    if nodes.windows(2).any(|pair| pair[0] != pair[1]) {
        None
    } else if has_local_data(&service.spec.task) {
        Some(check::share_data())
    } else if let [node, _, ..] = nodes[..] {
        // Suggest allowing more nodes only if the tasks share a real node, not if they are all
        // pending.
        node.map(|_| check::allow_more_nodes())
    } else {
        Some(check::spread_replicas())
    }
}

/// Returns advice against a lost quorum for a swarm with `total` managers.
pub(crate) fn quorum_remedy(total: u64) -> Message {
    match total.saturating_sub(1) / 2 {
        0 => message::more_managers(),
        spare => cluster::keep_majority(total, spare),
    }
}
