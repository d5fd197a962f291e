//! Derives the findings of a run from its state alone, without the trace. All commands share this
//! observer.

use super::{AddedDowntime, FindingKind, FindingSeverity, ServiceProblem, SwarmFinding};
use crate::base::collections::StableSort as _;
use crate::base::ids::{NodeId, ServiceId};
use crate::base::time::{SimTime, briefly};
use crate::base::units::Duration;
use crate::run::availability::uptime::ServiceOutage;
use crate::run::cause::SWARM;
use crate::run::simulation::Simulation;
use crate::state::message::{Message, cause, check, cluster, finding as message};
use crate::state::model::{Service, UpdateOrder};
use crate::swarm::container_data::{container_data, leaves_data_behind};
use crate::swarm::kept_data::FurtherTask;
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
        let problems: Vec<ServiceProblem> =
            services.flat_map(|it| self.service_problems(it)).collect();

        let mut findings = self.events(&problems);
        findings.extend(problems.iter().map(ServiceProblem::finding));

        for host in swarm.kernel.raft.hosts() {
            if swarm.kernel.raft.awaited_key(host).is_some() {
                findings.push(SwarmFinding::locked(&hostname(swarm, host)));
            }
        }

        findings.extend(self.failed_requests());
        worst_first(findings)
    }

    /// Returns a finding for each client with failed requests, unless waits for networks explain
    /// them.
    fn failed_requests(&self) -> impl Iterator<Item = SwarmFinding> {
        let swarm = self.simulation.swarm();
        let added = AddedDowntime::new(swarm, self.since);

        swarm.traffic.counts().filter_map(move |(client, counts)| {
            let mut finding = SwarmFinding::requests(&client.name, counts.failed(), counts.sent)?;
            // The generic remedy is to retry.
            if client.retries > 0 {
                finding.remedy = None;
            }
            (!added.explains_requests(swarm, &client.name)).then_some(finding)
        })
    }

    /// Returns the findings that are new or more severe since `before`, an earlier state of the
    /// run.
    pub(crate) fn new_findings(self, before: &Simulation) -> Vec<SwarmFinding> {
        let since = before.moment().time;
        let old_findings = SwarmObserver::of(before)
            .since(since)
            .after_waiting(self.has_waited)
            .findings();

        let mut findings = self.since(since).findings();
        findings.retain(|new| {
            old_findings
                .iter()
                .filter(|old| old.is_like(new))
                .all(|old| old.severity < new.severity)
        });
        findings
    }

    /// Returns the findings in the history of the run: outages, quorum losses, duplicate tasks and
    /// data left behind. `problems` are the current problems of the services.
    pub(crate) fn events(&self, problems: &[ServiceProblem]) -> Vec<SwarmFinding> {
        let swarm = self.simulation.swarm();
        let periods = swarm.degraded_periods();
        let mut findings = Vec::new();

        for period in periods.of_quorum() {
            findings.extend(self.of_degraded_period(SWARM, period));
        }
        for (service, period) in periods.of_services() {
            findings.extend(self.of_degraded_period(service, period));
        }

        let added = AddedDowntime::new(swarm, self.since);
        for (id, history) in periods.availability.services() {
            if history.may_have_been_down() {
                findings.extend(self.outages(id, history, problems, &added));
            }
        }

        findings.extend(self.data_left_behind());
        worst_first(findings)
    }

    fn data_left_behind(&self) -> impl Iterator<Item = SwarmFinding> {
        let incidents = &self.simulation.swarm().kernel.incidents;
        let mut left_data: Vec<_> = incidents.left_data(self.since).collect();
        // Sort by time, so that only a service's first move is reported. Later tasks find the
        // volumes that it left behind.
        left_data.order_by_key(|data| incidents.time_of(data));

        left_data.into_iter().map(move |data| {
            let mut finding =
                SwarmFinding::new(FindingKind::DataLeftBehind, &data.service, data.message());
            finding.from = incidents.time_of(data);
            if data.is_wiped() {
                finding.remedy = None;
            }
            finding
        })
    }

    /// Returns a finding for each outage of a service, or one if its tasks run but have never been
    /// available. Returns none for a service in a restart loop, or for one whose tasks are meant to
    /// run only now and then.
    fn outages(
        &self,
        id: ServiceId,
        history: &ServiceHistory,
        problems: &[ServiceProblem],
        added: &AddedDowntime,
    ) -> Vec<SwarmFinding> {
        let swarm = self.simulation.swarm();
        let name = &*history.name;
        let service = swarm.kernel.store.service(id);
        let shortage = match service {
            Some(_) => shortage_kind(problems, name),
            // The service was removed, so any problem under its name belongs to a later one.
            None => None,
        };

        // Report no outage for a restart loop, which is its own finding, or for a periodic task,
        // whose downtime is intended.
        if shortage == Some(FindingKind::Loop)
            || service.is_some_and(|it| swarm.runs_now_and_then(it))
        {
            return Vec::new();
        }

        // Tasks that run but accept no connections get no remedy, because more replicas would not
        // help.
        let is_unresponsive = shortage.is_none() && self.runs_without_answering(id, history);
        if is_unresponsive && !history.has_started {
            return vec![SwarmFinding::never_available(name)];
        }
        let remedy = match service {
            Some(service) if !is_unresponsive => outage_remedy(swarm, service),
            _ => None,
        };

        let cannot_recover = shortage.is_some() || is_unresponsive;
        let mut findings = Vec::new();
        for outage in &ServiceOutage::between(history, self.since, swarm.kernel.now) {
            if outage.until_ns.is_none() && cannot_recover {
                findings.push(SwarmFinding {
                    remedy: remedy.clone(),
                    ..SwarmFinding::permanent_outage(name, outage)
                });
            } else {
                let network_wait_ns = added.added_ns(id, outage);
                findings.extend(temporary_outage_findings(
                    name,
                    outage,
                    network_wait_ns,
                    remedy.as_ref(),
                ));
            }
        }
        findings
    }

    /// Whether a service has live tasks but no available one, although it has had time to start.
    fn runs_without_answering(&self, id: ServiceId, history: &ServiceHistory) -> bool {
        if !self.has_waited || history.available_since().is_some() {
            return false;
        }

        let swarm = self.simulation.swarm();
        let mut tasks = swarm.kernel.store.tasks_of_service(id);
        tasks.any(|task| task.is_wanted() && swarm.is_alive(task))
    }

    /// Returns the finding for a period with duplicate tasks or without a quorum, unless the period
    /// is over and has taken none of the observed time.
    fn of_degraded_period(&self, subject: &str, period: &DegradedPeriod) -> Option<SwarmFinding> {
        let lasting_ns = period.lasting_ns(self.since, self.simulation.swarm().kernel.now);
        let is_over = period.until.is_some();
        if lasting_ns == 0 && is_over {
            return None;
        }

        Some(SwarmFinding {
            lasting_ns,
            from: period.from.max(self.since),
            is_over,
            ..self.of_degradation(subject, &period.kind, Duration(briefly(lasting_ns)))
        })
    }

    /// Returns the finding for a degradation of `subject`, which is a service or the swarm. The
    /// finding has the generic remedy and the highest severity of its kind, unless they are set
    /// here.
    fn of_degradation(
        &self,
        subject: &str,
        degradation: &Degradation,
        lasting: Duration,
    ) -> SwarmFinding {
        match degradation {
            Degradation::Twice { is_unreachable } => {
                let message = message::runs_twice(subject, lasting);
                SwarmFinding {
                    // The managers cannot stop a container on a node that they do not reach, so
                    // the storage has to lock the second one out.
                    remedy: is_unreachable.then(check::refuse_second),
                    ..SwarmFinding::new(FindingKind::RunsTwice, subject, message)
                }
            }
            // A start-first update asks for two containers.
            Degradation::Overlap => {
                let message = message::overlap(subject, lasting);
                SwarmFinding {
                    remedy: None,
                    severity: FindingSeverity::Low,
                    ..SwarmFinding::new(FindingKind::RunsTwice, subject, message)
                }
            }
            Degradation::TwoWriters(storage) => {
                let message =
                    message::two_writers(subject, storage, lasting).masked(self.simulation.mask());
                let mut finding = SwarmFinding::new(FindingKind::TwoWriters, subject, message);
                // Without start-first, the order of updates is not what needs to change.
                if self.update_order(subject) == UpdateOrder::StopFirst {
                    finding.remedy = Some(message::lock_storage());
                }
                finding
            }
            Degradation::NoQuorum {
                quorum,
                hostnames: down,
            } => {
                let total = quorum.total as u64;
                let message = message::quorum_lost(lasting, down, quorum.left() as u64, total);
                SwarmFinding {
                    remedy: Some(quorum_remedy(total)),
                    ..SwarmFinding::new(FindingKind::Quorum, subject, message)
                }
            }
        }
    }

    fn update_order(&self, service: &str) -> UpdateOrder {
        let store = &self.simulation.swarm().kernel.store;
        let update = store.service_by_name(service).and_then(|it| it.spec.update);
        update.unwrap_or_default().order
    }
}

impl SwarmFinding {
    /// Returns the finding about the requests of a client, if any have failed.
    pub(crate) fn requests(client: &str, failed: u64, sent: u64) -> Option<Self> {
        if failed == 0 {
            return None;
        }

        let message = message::requests_fail(client, failed, sent);
        Some(Self {
            failed_count: failed,
            ..Self::new(FindingKind::Requests, client, message)
        })
    }

    pub(crate) fn locked(node: &str) -> Self {
        Self::new(FindingKind::Locked, node, message::locked(node))
    }

    fn never_available(service: &str) -> Self {
        let message = cause::never_available(service);
        Self {
            remedy: None,
            severity: FindingSeverity::High,
            ..Self::new(FindingKind::Outage, service, message)
        }
    }

    /// Returns the finding for an outage that will not end by itself. Its duration only depends on
    /// when the run ended, so the message omits it.
    fn permanent_outage(service: &str, outage: &ServiceOutage) -> Self {
        Self::from_outage(service, outage, message::still_down(service))
            .rated(FindingSeverity::High)
    }

    /// Returns the finding for an outage that has ended or may still end. It is rated without the
    /// time that a wait for a network has added.
    fn temporary_outage(service: &str, outage: &ServiceOutage, network_wait_ns: u64) -> Self {
        let lasting = Duration(briefly(outage.lasting_ns));
        let message = if outage.until_ns.is_some() {
            message::outage(service, lasting)
        } else {
            cause::is_down(service, lasting)
        };

        let severity = FindingSeverity::of_outage(outage.lasting_ns - network_wait_ns);
        Self::from_outage(service, outage, message).rated(severity)
    }

    fn from_outage(service: &str, outage: &ServiceOutage, message: Message) -> Self {
        Self {
            lasting_ns: outage.lasting_ns,
            from: outage.from_ns,
            is_over: outage.until_ns.is_some(),
            ..Self::new(FindingKind::Outage, service, outage.with_place(message))
        }
    }
}

/// Returns up to two findings for an outage that has ended or may still end: one for the time that
/// waiting for a network has added, and one with `remedy` for the rest.
fn temporary_outage_findings(
    service: &str,
    outage: &ServiceOutage,
    network_wait_ns: u64,
    remedy: Option<&Message>,
) -> impl Iterator<Item = SwarmFinding> {
    let has_network_wait = network_wait_ns > 0;
    let is_only_network_wait = has_network_wait && network_wait_ns == outage.lasting_ns;

    let wait =
        has_network_wait.then(|| SwarmFinding::network_wait(service, outage, network_wait_ns));
    let remainder = (!is_only_network_wait).then(|| SwarmFinding {
        remedy: remedy.cloned(),
        ..SwarmFinding::temporary_outage(service, outage, network_wait_ns)
    });
    wait.into_iter().chain(remainder)
}

/// Returns the kind of the problem that keeps a service under-replicated, if it has one.
fn shortage_kind(problems: &[ServiceProblem], service: &str) -> Option<FindingKind> {
    problems
        .iter()
        .find(|problem| problem.service == service && problem.kind.is_shortage())
        .map(|problem| problem.kind)
}

/// Keeps the worst finding of each kind and subject, and sorts the result by descending severity.
pub(crate) fn worst_first(mut findings: Vec<SwarmFinding>) -> Vec<SwarmFinding> {
    findings.order_by(|a, b| {
        let by_kind_and_subject = (a.kind, &a.subject).cmp(&(b.kind, &b.subject));
        by_kind_and_subject.then(b.harm().cmp(&a.harm()))
    });

    findings.dedup_by(|finding, kept| {
        let is_duplicate = finding.is_like(kept);
        if is_duplicate {
            // The merged finding is ongoing if either one is, even if the worse one has ended.
            kept.is_over &= finding.is_over;
        }
        is_duplicate
    });

    findings.order_by(|a, b| b.severity.cmp(&a.severity));
    findings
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

    let is_spread = nodes.windows(2).any(|pair| pair[0] != pair[1]);
    if is_spread {
        None
    } else if leaves_data_behind(&service.spec.task.container, &swarm.kernel.shared_paths) {
        Some(check::share_data())
    } else if container_data(&service.spec.task.container)
        .next()
        .is_some()
    {
        // A second task would have other data, or write to the same files.
        None
    } else if let [node, _, ..] = nodes[..] {
        // Suggest allowing more nodes only if the tasks share a real node, not if they are all
        // pending.
        node.is_some().then(check::allow_more_nodes)
    } else {
        match FurtherTask::as_replica(&swarm.kernel, service) {
            FurtherTask::Harmless => Some(check::spread_replicas()),
            FurtherTask::Unknown => Some(message::ask_what_is_kept(service.name())),
            FurtherTask::RuledOut => None,
        }
    }
}

/// Returns advice against a lost quorum for a swarm with `total` managers.
pub(crate) fn quorum_remedy(total: u64) -> Message {
    let tolerated_failures = total.saturating_sub(1) / 2;
    match tolerated_failures {
        0 => message::more_managers(),
        _ => cluster::keep_majority(total, tolerated_failures),
    }
}
