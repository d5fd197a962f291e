//! Lists the changes that may remove a finding, by the kind of the finding and its cause.

use super::pin::pin;
use super::{RemedyChange, TrialCluster, repairs};
use crate::base::collections::StableSort as _;
use crate::base::time::{MINUTE, SECOND};
use crate::base::units::Duration;
use crate::manager::scheduler::tree::SpreadPreference;
use crate::node::traffic::TrafficTarget;
use crate::run::report::finding::{FindingKind, FindingSeverity, RatedFinding};
use crate::run::scenario::{Claim, NodeSetup};
use crate::state::engine::Behaviour;
use crate::state::model::{
    FailureAction, NodeRole, RestartCondition, Service, SpecEdit, SpecRepair, UpdateOrder,
};
use crate::swarm::ServiceStatus;
use crate::swarm::local_data::has_local_data;
use crate::tools::rehearse::{
    database_mount, is_meant, late_check_ns, may_be_one_off, may_run_twice, replicas, zone_keys,
};

/// The most services, and the most kinds of new workers, for which changes are tried against one
/// finding.
const SUBJECTS_MAX: usize = 3;

/// The health check interval to try for a client. It is the default of HAProxy.
const CHECK_EVERY: Duration = Duration(2 * SECOND);
/// The least number of retries to try for a client. It is the default of HAProxy.
const RETRY_COUNT: u32 = 3;

/// A finding that needs a remedy, and what has led to it.
pub(crate) struct RemedyNeed<'n> {
    pub(crate) finding: &'n RatedFinding,
    /// The condition that the violated requirement asserts, if the finding violates one.
    pub(crate) claim: Option<&'n Claim>,
    /// Other services that contribute to the finding.
    pub(crate) others: Vec<&'n str>,
    /// The nodes and zones that fail.
    pub(crate) lost: Vec<&'n str>,
    /// Whether a failure of a node or a task, or a drain, leads to the finding.
    pub(crate) has_failure: bool,
    /// Whether an update of a service leads to the finding.
    pub(crate) has_update: bool,
    /// Whether to also try a forced update of the service after each node maintenance and outage.
    pub(crate) may_repeat: bool,
    /// The name of a client that should retry its requests. If it is set, no change to the swarm is
    /// tried.
    pub(crate) client: Option<&'n str>,
}

impl<'n> RemedyNeed<'n> {
    /// Describes a finding that needs a fix, without further context. The finding's recorded
    /// causes, if any, tell whether a node or an update led to it.
    pub(crate) fn of(finding: &'n RatedFinding) -> Self {
        Self {
            finding,
            claim: None,
            others: Vec::new(),
            lost: Vec::new(),
            has_failure: finding.cause.as_ref().is_some_and(|it| it.blames_node),
            has_update: finding.cause.as_ref().is_some_and(|it| it.blames_update),
            may_repeat: false,
            client: None,
        }
    }

    /// Whether the finding is an expectation on the image of a service, or on the state of its
    /// update.
    fn is_about_version(&self) -> bool {
        let claim = self.claim.map(Claim::strict);
        matches!(claim, Some(Claim::Service(it)) if it.image.is_some() || it.update.is_some())
    }

    /// Whether the finding is about local data that a task of the service can leave behind.
    fn needs_node_pin(&self, service: &Service) -> bool {
        use FindingKind as Kind;
        let must_stay =
            matches!(self.claim.map(Claim::strict), Some(Claim::Placement(it)) if it.stays);
        must_stay && has_local_data(&service.spec.task)
            || matches!(
                self.finding.kind,
                Kind::DataLeftBehind | Kind::LocalVolume | Kind::HostData
            )
    }
}

impl TrialCluster<'_> {
    /// Returns the changes that may remove a finding, the smallest first.
    pub(super) fn candidates(&self, need: &RemedyNeed<'_>) -> Vec<RemedyChange> {
        use FindingKind as Kind;
        if let Some(client) = need.client {
            return Vec::from_iter(self.resilient_client(client));
        }
        let (store, kind) = (&self.swarm().kernel.store, need.finding.kind);
        let managers: Vec<_> = store
            .nodes()
            .filter(|it| it.role == NodeRole::Manager)
            .collect();
        let totals = (managers.len() + 1..).filter(|it| it % 2 == 1);
        let more_managers = totals
            .take(if self.input.takes_settings() { 2 } else { 0 })
            .map(|total| RemedyChange::Managers {
                added: total - managers.len(),
                total,
            });
        if kind == Kind::Quorum || matches!(need.claim.map(Claim::strict), Some(Claim::Quorum(_))) {
            return more_managers.collect();
        }
        let is_of_placement = matches!(
            kind,
            Kind::Outage | Kind::Requests | Kind::Expected | Kind::Short | Kind::UpdateStuck
        );
        let mut all = Vec::new();
        for (index, service) in self
            .services_of(need)
            .take(if is_of_placement { SUBJECTS_MAX } else { 1 })
            .enumerate()
        {
            if is_of_placement && self.input.takes_settings() {
                all.extend(self.spread_label(service));
            }
            all.extend(self.of_service(need, service));
            if is_of_placement && need.may_repeat && !may_be_one_off(service) {
                all.push(RemedyChange::ForcedUpdate(service.name().to_owned()));
            }
            // Propose a new worker only for a service without mounts, because a new node would not
            // have its data.
            if is_of_placement
                && index == 0
                && service.spec.task.container.mounts.is_empty()
                && self.input.takes_settings()
            {
                all.extend(self.new_workers(service));
            }
        }
        // Propose more managers if at least half of them fail, because no task is replaced without
        // a quorum.
        let lost = managers
            .iter()
            .filter(|node| need.lost.iter().any(|it| is_meant(node, it)));
        if is_of_placement && 2 * lost.count() >= managers.len() {
            all.extend(more_managers.take(1));
        }
        all.retain(|it| self.input.allows(it) && !self.endangers_data(it));
        all.order_by_key(RemedyChange::rank);
        all
    }

    fn resilient_client(&self, name: &str) -> Option<RemedyChange> {
        let client = self.scenario.traffic.iter().find(|it| it.name == name)?;
        let has_choice =
            matches!(&client.target, TrafficTarget::Port { nodes, .. } if nodes.len() != 1);
        Some(RemedyChange::Client {
            name: name.to_owned(),
            check_every: (has_choice && client.check_every.is_none()).then_some(CHECK_EVERY),
            retries: client.retries.max(RETRY_COUNT),
        })
    }

    /// Returns the services that a finding is about, followed by the services that only contribute
    /// to it.
    fn services_of(&self, need: &RemedyNeed<'_>) -> impl Iterator<Item = &Service> {
        let store = &self.swarm().kernel.store;
        let mut names = Vec::from_iter(need.finding.service());
        names.extend(
            need.claim
                .into_iter()
                .flat_map(|it| it.main_services(store)),
        );
        if let Some(Claim::Traffic(claim)) = need.claim.map(Claim::strict) {
            for client in self
                .scenario
                .traffic
                .iter()
                .filter(|it| it.name == claim.client)
            {
                match &client.target {
                    TrafficTarget::Port { port, .. } => {
                        names.extend(store.services_by_port(*port).map(|it| it.name()));
                    }
                    TrafficTarget::Name { service, .. } => names.push(service),
                }
            }
        }
        let mut services: Vec<&Service> = Vec::new();
        for service in names
            .iter()
            .chain(&need.others)
            .filter_map(|it| store.service_by_name(it))
        {
            if services.iter().all(|it| it.id != service.id) {
                services.push(service);
            }
        }
        services.into_iter()
    }

    fn of_service(&self, need: &RemedyNeed<'_>, service: &Service) -> Vec<RemedyChange> {
        use FindingKind as Kind;
        let (swarm, count) = (self.swarm(), replicas(service).unwrap_or(0));
        let starts_first = service.spec.update.unwrap_or_default().order == UpdateOrder::StartFirst;
        let stop_first = starts_first.then_some(SpecEdit::Order(UpdateOrder::StopFirst));
        let early_check = late_check_ns(&service.spec).map(|_| SpecEdit::StartPeriod(MINUTE));
        let restart_always = self
            .restarts(service)
            .into_iter()
            .find(|it| *it == SpecEdit::RestartAlways);
        let of_image = || vec![repairs::of_image(service)];
        let edits = match need.finding.kind {
            Kind::DataLeftBehind
                if let Some(old) = repairs::former_volume(service, self.before) =>
            {
                each([SpecEdit::Repair(old)])
            }
            _ if need.needs_node_pin(service) => {
                return Vec::from_iter(pin(service, self.before, swarm));
            }
            // Propose nothing for a minor overlap of old and new tasks. The spec asks for it, and
            // `stop-first` would only trade it for downtime.
            Kind::RunsTwice if need.finding.severity == FindingSeverity::Low => Vec::new(),
            Kind::RunsTwice if !need.has_update => Vec::new(),
            Kind::TwoWriters | Kind::RunsTwice | Kind::UpdateStuck => each(stop_first),
            Kind::RestartsUsedUp => [of_image(), each(self.restarts(service))].concat(),
            Kind::NeverRestarts | Kind::EndsIfUnhealthy => each(restart_always),
            Kind::NoRestartWindow => each(self.restarts(service)),
            Kind::RestartWindow if !may_be_one_off(service) => each(repairs::restart_window(
                &service.spec.task.restart.unwrap_or_default(),
            )),
            Kind::Short if self.lacks_tasks(service) => [
                each(early_check),
                of_image(),
                each(repairs::loosened(swarm, service)),
            ]
            .concat(),
            // The placement and the number of tasks are not to blame for requests that fail while
            // all tasks run.
            Kind::Requests if !need.has_failure && !need.has_update => {
                each(repairs::health_check(swarm, service))
            }
            Kind::Outage | Kind::Requests | Kind::Expected | Kind::Short => {
                self.outage_remedies(need, service, [stop_first, early_check])
            }
            Kind::SameNode => each(self.spreads(service)),
            Kind::UpdateGap | Kind::UpdateStopsAll => self.smooth_updates(service),
            Kind::LateHealthCheck => each(early_check),
            // Add the health check together with the restart condition `any`. With another
            // condition, a task that fails the check might not be replaced.
            Kind::NoHealthCheck => Vec::from_iter(
                repairs::health_check(swarm, service)
                    .map(|check| [check].into_iter().chain(restart_always).collect()),
            ),
            Kind::Loss | Kind::NoNode => each(repairs::loosened(swarm, service)),
            // Propose `failure_action: continue` only if a node or task failure stopped the update,
            // or a task that is meant to end, and not the new version itself.
            Kind::RolledBack | Kind::UpdatePaused
                if need.has_failure || swarm.runs_now_and_then(service) =>
            {
                each([SpecEdit::ContinueOnFailure])
            }
            Kind::Exits | Kind::RolledBack | Kind::UpdatePaused => of_image(),
            Kind::Loop => [
                of_image(),
                each([SpecEdit::Repair(SpecRepair::RestartOnFailure)]),
            ]
            .concat(),
            // An unknown image may need its replicas, as Galera does.
            Kind::SharedData if database_mount(service).is_none() => Vec::new(),
            Kind::SharedData if count > 1 => each([SpecEdit::Repair(SpecRepair::FewerReplicas(1))]),
            Kind::SharedData => each(repairs::own_volume(service).map(SpecEdit::Repair)),
            Kind::HostPort => {
                let nodes = swarm.eligible_nodes(service).count() as u64;
                let counts = [nodes, nodes.saturating_sub(1)]
                    .into_iter()
                    .filter(|it| (1..count).contains(it));
                each(counts.map(|it| SpecEdit::Repair(SpecRepair::FewerReplicas(it))))
            }
            Kind::NeedsManager => each([repairs::on_managers(service)]),
            Kind::TwoInSlot => each([SpecEdit::StopGrace(MINUTE / 2)]),
            _ => Vec::new(),
        };
        let edits = edits.into_iter().filter(|it| !it.is_empty());
        edits
            .map(|it| RemedyChange::Spec(service.name().to_owned(), it))
            .collect()
    }

    /// Returns the changes that may keep a service available, depending on whether a failure or an
    /// update took its tasks down. `of_update` has further edits to try in case of an update.
    fn outage_remedies(
        &self,
        need: &RemedyNeed<'_>,
        service: &Service,
        of_update: [Option<SpecEdit>; 2],
    ) -> Vec<Vec<SpecEdit>> {
        use FindingKind as Kind;
        let mut all = Vec::new();
        if need.has_failure {
            all.extend(each(self.restarts(service)));
        }
        if need.has_failure || !need.has_update || need.finding.kind == Kind::Expected {
            all.extend(each(self.spreads(service)));
        }
        if need.has_update {
            all.extend(
                [
                    self.smooth_updates(service),
                    each(of_update.into_iter().flatten()),
                    each(self.rollback(service)),
                ]
                .concat(),
            );
        } else if need.finding.kind == Kind::Requests
            || matches!(
                need.claim.map(Claim::strict),
                Some(Claim::Traffic(_) | Claim::Page(_))
            )
        {
            all.extend(each(repairs::health_check(self.swarm(), service)));
        }
        if need.has_failure && need.has_update && need.is_about_version() {
            all.extend(each([SpecEdit::ContinueOnFailure]));
        }
        // Services that an expectation counts together are often the members of a quorum, of which
        // none may run twice.
        let store = &self.swarm().kernel.store;
        let is_member = replicas(service) == Some(1)
            && need
                .claim
                .is_some_and(|it| it.main_services(store).len() > 1);
        if !is_member {
            all.extend(each(self.more_replicas(service)));
        }
        all
    }

    /// Returns the edits that let the restart policy replace more tasks.
    fn restarts(&self, service: &Service) -> Vec<SpecEdit> {
        let restart = service.spec.task.restart.unwrap_or_default();
        if may_be_one_off(service)
            || service.spec.mode.is_job()
            || self.swarm().runs_now_and_then(service)
        {
            return Vec::new();
        }

        let mut edits = Vec::new();
        if restart.max_attempts > 0 {
            edits.push(SpecEdit::UnlimitedRestarts);
        }
        // A window comes second, because a burst of failures still uses up the attempts.
        if restart.window_ns == 0 {
            edits.extend(repairs::restart_window(&restart));
        }
        if restart.condition != RestartCondition::Any {
            edits.push(SpecEdit::RestartAlways);
        }
        edits
    }

    /// Returns the values of `--replicas-max-per-node` to try for `count` replicas. A limit that
    /// leaves room for all replicas while a node is down comes first.
    fn limits(&self, service: &Service, count: u64) -> Vec<u64> {
        let node_count = self.swarm().eligible_nodes(service).count().max(1) as u64;
        let mut limits = vec![
            count.div_ceil((node_count - 1).max(1)),
            count.div_ceil(node_count),
        ];
        limits.dedup();
        limits.retain(|&most| most < count && most != service.spec.task.placement.max_replicas);
        limits
    }

    /// Returns the edits that keep replicas apart.
    fn spreads(&self, service: &Service) -> Vec<SpecEdit> {
        let count = replicas(service).unwrap_or(0);
        let labels = zone_keys(self.swarm(), self.scenario)
            .into_iter()
            .map(|key| format!("node.labels.{key}"));
        let labels =
            labels.filter(|it| count > 1 && !service.spec.task.placement.preferences.contains(it));
        self.limits(service, count)
            .into_iter()
            .map(SpecEdit::PerNode)
            .chain(labels.map(SpecEdit::Spread))
            .collect()
    }

    /// Proposes a label for the nodes that lack the one of a spread, if none of them can run the
    /// service. They still get a share, which the scheduler hands on unevenly.
    fn spread_label(&self, service: &Service) -> Option<RemedyChange> {
        let swarm = self.swarm();
        let spreads = SpreadPreference::all_of(&service.spec.task);
        let spread @ SpreadPreference::NodeLabel(key) = spreads.first()? else {
            return None;
        };

        let value = swarm
            .eligible_nodes(service)
            .map(|it| spread.value(it))
            .min()?;
        let unlabelled = swarm
            .kernel
            .store
            .nodes()
            .filter(|it| spread.value(it).is_empty());
        let nodes: Vec<String> = unlabelled.map(|it| it.hostname().to_owned()).collect();
        if value.is_empty() || nodes.is_empty() {
            return None;
        }

        Some(RemedyChange::SpreadLabel {
            nodes,
            key: key.clone(),
            value: value.to_owned(),
        })
    }

    fn more_replicas(&self, service: &Service) -> Vec<SpecEdit> {
        let Some(count) = replicas(service).filter(|_| may_run_twice(service)) else {
            return Vec::new();
        };
        let limits = [None]
            .into_iter()
            .chain(self.limits(service, count + 1).into_iter().map(Some));
        limits
            .map(|most| SpecEdit::Replicas(count + 1, most))
            .collect()
    }

    /// Returns the changes that may keep a task available during an update.
    fn smooth_updates(&self, service: &Service) -> Vec<Vec<SpecEdit>> {
        let update = service.spec.update.unwrap_or_default();
        let one_by_one = (replicas(service) != Some(1) && update.parallelism != 1)
            .then_some(SpecEdit::Parallelism(1));
        let start_first = (update.order == UpdateOrder::StopFirst && may_run_twice(service))
            .then_some(SpecEdit::Order(UpdateOrder::StartFirst));
        let check = repairs::health_check(self.swarm(), service);
        let mut all = each(
            [one_by_one, start_first.clone(), check.clone()]
                .into_iter()
                .flatten(),
        );
        all.extend(
            start_first
                .zip(check)
                .map(|(order, check)| vec![order, check]),
        );
        all
    }

    /// Proposes rolling back failed updates, if the scenario has an image that may fail. Only an
    /// update to another image can fail where the current spec does not.
    fn rollback(&self, service: &Service) -> Option<SpecEdit> {
        let mut images = self.scenario.images.values();
        let may_be_bad = images
            .any(|it| it.missing || it.behaviour != Behaviour::Forever || it.health.is_some());
        (may_be_bad
            && service.spec.update.unwrap_or_default().failure_action != FailureAction::Rollback)
            .then_some(SpecEdit::RollBackOnFailure)
    }

    /// Returns changes that each add a worker like one of the service's eligible nodes. It takes up
    /// to `SUBJECTS_MAX` nodes that differ in labels or size.
    fn new_workers(&self, service: &Service) -> Vec<RemedyChange> {
        let mut models: Vec<&NodeSetup> = Vec::new();
        let nodes = self.swarm().eligible_nodes(service);
        for node in nodes.filter_map(|node| {
            self.scenario
                .nodes
                .iter()
                .find(|it| it.name == node.hostname())
        }) {
            let is_alike = |it: &&NodeSetup| {
                (&it.labels, it.cpu_nano, it.memory_bytes)
                    == (&node.labels, node.cpu_nano, node.memory_bytes)
            };
            if models.len() < SUBJECTS_MAX && !models.iter().any(is_alike) {
                models.push(node);
            }
        }
        models
            .iter()
            .map(|it| RemedyChange::Worker(it.name.clone()))
            .collect()
    }

    /// Whether a service lacks tasks while nothing fails.
    pub(super) fn lacks_tasks(&self, service: &Service) -> bool {
        let status = ServiceStatus::of(self.swarm(), service);
        status.started() < status.wanted.max(1)
    }
}

/// Wraps each edit in a list of its own, so that the edits are tried separately.
fn each(edits: impl IntoIterator<Item = SpecEdit>) -> Vec<Vec<SpecEdit>> {
    edits.into_iter().map(|it| vec![it]).collect()
}
