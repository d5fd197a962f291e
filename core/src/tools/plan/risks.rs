//! Risks: mistakes that show only when a node fails, a task moves, or a service is updated.

use serde::Serialize;

use super::belongs;
use super::losses::Loss;
use crate::base::collections::StableSort as _;
use crate::base::mask::ValueMask;
use crate::base::time::format_duration;
use crate::base::units::Duration;
use crate::docker::compose::{self, ServiceConfig, StackConfig};
use crate::manager::orchestrator::task::{node_meets, parse_constraints};
use crate::run::report::finding::FindingKind;
use crate::run::report::pitfalls;
use crate::run::report::rooms::NodeCapacity;
use crate::state::context::Context;
use crate::state::message::{Message, risk as message};
use crate::state::model::{
    Availability, MountType, Node, NodeRole, NodeState, PublishMode, RestartCondition, Service,
    ServiceMode, TaskName, TaskState, UpdateOrder,
};
use crate::swarm::local_data::{host_path, is_local_volume};
use crate::tools::rehearse::Majority;

/// A kind of risk, the worst first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum RiskKind {
    /// A task starts without its data: it moves and its volume does not, or it mounts another volume.
    DataLeftBehind,
    /// A service is removed, and no task uses its volume any more.
    DataPruned,
    /// A service takes a name that another one has on the same network.
    NameTaken,
    /// An update can never finish, because the new task waits for the old one.
    UpdateStuck,
    /// During an update, the old and the new task write to the same volume.
    TwoWriters,
    /// A network exists already, and the stack file describes it differently: docker leaves it as it is.
    NetworkKept,
    /// A volume exists already, and the stack file describes it differently: docker leaves it as it is.
    VolumeKept,
    /// Published ports change while old tasks run, and engines before 29.7 lose the new tasks.
    PortChange,
    /// The tasks of a node do not fit on the others if it fails.
    NodeLoss,
    /// Only one node can run the tasks of a service.
    OneNode,
    /// A service whose tasks are never started again.
    NeverRestarts,
    /// All tasks of a service run on one node, though others could take them.
    SameNode,
    /// A local volume of a task that may move to another node.
    LocalVolume,
    /// An update stops all tasks at once.
    Update,
    /// The next task of a slot starts before the previous one has stopped.
    TwoInSlot,
    /// A limit of restarts that is never reached.
    RestartWindow,
    /// A port that is published on the host, with fewer nodes than tasks.
    HostPort,
    /// A bind mount of a path that may not exist on every node.
    BindMount,
    /// A key of the stack file that has no effect in a swarm.
    DependsOn,
    /// So few managers are reachable that the loss of another one ends the quorum.
    Quorum,
    /// A swarm with one manager.
    SingleManager,
    /// A service has one task.
    OneTask,
    /// A service without a health check.
    NoHealthCheck,
    /// Managers that run tasks.
    BusyManagers,
}

impl RiskKind {
    /// The kind of finding that it is, or is the risk of.
    pub(crate) const fn finding(self) -> FindingKind {
        match self {
            Self::DataLeftBehind => FindingKind::DataLeftBehind,
            Self::DataPruned => FindingKind::DataPruned,
            Self::NameTaken => FindingKind::NameTaken,
            Self::UpdateStuck => FindingKind::UpdateStuck,
            Self::TwoWriters => FindingKind::TwoWriters,
            Self::PortChange => FindingKind::PortChange,
            Self::NetworkKept => FindingKind::NetworkKept,
            Self::VolumeKept => FindingKind::VolumeKept,
            Self::NodeLoss => FindingKind::NodeLoss,
            Self::OneNode => FindingKind::Outage,
            Self::NeverRestarts => FindingKind::NeverRestarts,
            Self::SameNode => FindingKind::SameNode,
            Self::LocalVolume => FindingKind::LocalVolume,
            Self::Update => FindingKind::UpdateStopsAll,
            Self::TwoInSlot => FindingKind::TwoInSlot,
            Self::HostPort => FindingKind::HostPort,
            Self::Quorum => FindingKind::QuorumAtRisk,
            Self::RestartWindow => FindingKind::RestartWindow,
            Self::BindMount => FindingKind::BindMount,
            Self::DependsOn => FindingKind::DependsOn,
            Self::SingleManager => FindingKind::SingleManager,
            Self::OneTask => FindingKind::OneTask,
            Self::NoHealthCheck => FindingKind::NoHealthCheck,
            Self::BusyManagers => FindingKind::BusyManagers,
        }
    }
}

/// A risk.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Risk {
    /// The kind of risk.
    pub kind: RiskKind,
    /// The service, network or node that it is about, or the cluster.
    pub subject: String,
    /// The risk in words.
    pub text: String,
    /// `text` as data.
    pub message: Message,
    /// Whether the deployment causes it. If not, it existed before.
    pub is_new: bool,
    /// The text below a heading that already names the kind.
    #[serde(skip)]
    pub(super) detail: String,
}

impl Risk {
    pub(super) fn new(
        kind: RiskKind,
        subject: &str,
        detail: impl Into<String>,
        message: Message,
    ) -> Self {
        Self {
            kind,
            subject: subject.to_owned(),
            text: message.to_string(),
            message,
            is_new: true,
            detail: detail.into(),
        }
    }

    /// A risk whose heading does not say it all.
    pub(super) fn told(kind: RiskKind, subject: &str, message: Message) -> Self {
        Self::new(kind, subject, message.to_string(), message)
    }

    /// Hides the values in the paths that it quotes.
    pub(super) fn hide_values(&mut self, mask: &ValueMask) {
        let message = self.message.masked(mask);
        if message != self.message {
            mask.edit(&mut self.detail);
            (self.text, self.message) = (message.to_string(), message);
        }
    }

    /// Whether both are the same risk, even if their numbers differ.
    pub(super) fn is_same(&self, other: &Self) -> bool {
        let only_counts = matches!(self.kind, RiskKind::Quorum | RiskKind::BusyManagers);
        self.kind == other.kind
            && self.subject == other.subject
            && (only_counts || self.detail == other.detail)
    }
}

/// The risks of a cluster with a deployed stack. `losses` are the effects of losing each node.
pub(super) fn find(context: &Context, losses: &[Loss], stack: &str) -> Vec<Risk> {
    let mut risks = Vec::new();
    for service in services(context, stack) {
        let possible = possible_nodes(context, service);
        one_node(&mut risks, context, service, &possible);
        storage(&mut risks, service, possible.len() as u64);
        update(&mut risks, service);
        start_first(&mut risks, context, service, &possible);
        restarts(&mut risks, service);
        host_ports(&mut risks, service, possible.len() as u64);
        health(&mut risks, service);
    }
    node_losses(&mut risks, losses);
    managers(&mut risks, context);
    risks.extend(super::networks::shared_names(context, stack));
    sort(&mut risks);
    risks
}

/// Puts the worst risks first.
pub(super) fn sort(risks: &mut [Risk]) {
    risks.order_by(|a, b| (a.kind, &a.subject).cmp(&(b.kind, &b.subject)));
}

/// Services that are meant to wait for others.
pub(super) fn depends_on(before: &Context, stack: &str, config: &StackConfig) -> Vec<Risk> {
    let services = config.services.iter();
    let risk = |service: &ServiceConfig| {
        let names = service.depends_on();
        let name = compose::scoped(stack, &service.name);
        let message = message::depends_on(&names);
        (!names.is_empty()).then(|| Risk {
            // The swarm does not store it, so it is new only with its service.
            is_new: before.store.service_by_name(&name).is_none(),
            ..Risk::new(RiskKind::DependsOn, &name, "", message)
        })
    };
    services.filter_map(risk).collect()
}

fn services<'k>(context: &'k Context, stack: &str) -> Vec<&'k Service> {
    let services = context.store.services();
    services
        .filter(|service| belongs(&service.spec.annotations.labels, stack))
        .map(|service| &**service)
        .collect()
}

/// The nodes that a service's constraints allow and that take tasks.
pub(crate) fn possible_nodes(context: &Context, service: &Service) -> Vec<String> {
    let is_possible = is_possible_for(context, service);
    let possible = context.store.nodes().filter(|node| is_possible(node));
    possible.map(|node| node.hostname().to_owned()).collect()
}

/// The test of [`possible_nodes`].
pub(crate) fn is_possible_for<'c>(
    context: &'c Context,
    service: &Service,
) -> impl Fn(&Node) -> bool + use<'c> {
    let constraints = parse_constraints(&service.spec.task.placement.constraints);
    move |node| {
        node.spec.availability == Availability::Active
            && node.status.state == NodeState::Ready
            && node_meets(&constraints, node, &context.ids)
    }
}

fn replicas(service: &Service) -> Option<u64> {
    match service.spec.mode {
        ServiceMode::Replicated { replicas } => Some(replicas),
        _ => None,
    }
}

/// Tasks that fit on no other node when theirs fails. Services that can run on this node only are left
/// out: they have a risk of their own.
fn node_losses(risks: &mut Vec<Risk>, losses: &[Loss]) {
    let bound: Vec<(String, String)> = risks
        .iter()
        .filter(|risk| risk.kind == RiskKind::OneNode)
        .map(|risk| (risk.subject.clone(), risk.detail.clone()))
        .collect();
    for loss in losses {
        let is_told = |task: &str| {
            let service = TaskName::parse(task).service;
            bound
                .iter()
                .any(|(one, node)| one == service && *node == loss.node)
        };
        let mut tasks = Vec::new();
        let mut why = "";
        for one in loss.unplaced.iter().filter(|one| !is_told(&one.task)) {
            tasks.push(one.task.as_str());
            why = &one.why;
        }
        if tasks.is_empty() {
            continue;
        }
        let why = why.trim_start_matches("no suitable node ");
        let (node, tasks) = (&loss.node, super::document::listed(&tasks));
        risks.push(Risk::new(
            RiskKind::NodeLoss,
            node,
            format!("{tasks} {why}"),
            message::node_loss(&tasks, why),
        ));
    }
}

fn one_node(risks: &mut Vec<Risk>, context: &Context, service: &Service, possible: &[String]) {
    let Some(wanted) = replicas(service).filter(|&wanted| wanted > 0) else {
        return;
    };
    let name = service.name();
    if let [node] = possible {
        let message = message::one_node(node);
        risks.push(Risk::new(RiskKind::OneNode, name, node, message));
        return;
    }
    if wanted == 1 {
        risks.push(Risk::new(RiskKind::OneTask, name, "", message::one_task()));
        return;
    }
    let tasks = context.store.tasks_of_service(service.id);
    let running = tasks.filter(|task| task.status.state == TaskState::Running);
    let mut nodes: Vec<_> = running.filter_map(|task| task.node_id).collect();
    nodes.order();
    nodes.dedup();
    if let [node] = nodes.as_slice() {
        let node = context
            .store
            .node(*node)
            .map_or("?", |node| node.hostname());
        let message = message::same_node(wanted, node);
        risks.push(Risk::new(RiskKind::SameNode, name, node, message));
    }
}

/// A service that runs everywhere does not move, and a volume with options may lie on a file server.
fn storage(risks: &mut Vec<Risk>, service: &Service, possible: u64) {
    let wanted = match service.spec.mode {
        ServiceMode::Replicated { replicas: wanted }
        | ServiceMode::ReplicatedJob {
            total_completions: wanted,
            ..
        } => wanted,
        ServiceMode::Global | ServiceMode::GlobalJob => 0,
    };
    if possible < 2 {
        return;
    }
    let name = service.name();
    for mount in &service.spec.task.container.mounts {
        let (source, target) = (&mount.source, &mount.target);
        if is_local_volume(mount) && wanted > 0 {
            let say = if wanted > 1 {
                message::local_volume_not_shared
            } else {
                message::local_volume
            };
            risks.push(Risk::new(
                RiskKind::LocalVolume,
                name,
                format!("{source} at {target}"),
                say(source, target, possible),
            ));
        } else if let Some(source) = host_path(mount) {
            risks.push(Risk::new(
                RiskKind::BindMount,
                name,
                source,
                message::bind_mount(source, target, possible),
            ));
        }
    }
}

/// A service with one task has a risk of its own.
fn update(risks: &mut Vec<Risk>, service: &Service) {
    let config = service.spec.update.unwrap_or_default();
    let Some(wanted) = replicas(service).filter(|&wanted| wanted > 1) else {
        return;
    };
    let stops_all = config.parallelism == 0 || config.parallelism >= wanted;
    if config.order == UpdateOrder::StartFirst || !stops_all {
        return;
    }
    let message = message::update_stops_all(wanted);
    risks.push(Risk::new(RiskKind::Update, service.name(), "", message));
}

/// With `order: start-first` there is one task more for a while, which needs a place too.
fn start_first(risks: &mut Vec<Risk>, context: &Context, service: &Service, possible: &[String]) {
    let config = service.spec.update.unwrap_or_default();
    let Some(wanted) = replicas(service).filter(|&wanted| wanted > 0) else {
        return;
    };
    if config.order != UpdateOrder::StartFirst || possible.is_empty() {
        return;
    }
    let (name, task) = (service.name(), &service.spec.task);
    let mounts = task.container.mounts.iter();
    let mut written = mounts.filter(|mount| {
        // The socket of docker holds no data, and each task has a nameless volume to itself.
        !mount.read_only
            && (mount.kind == MountType::Volume && !mount.source.is_empty()
                || host_path(mount).is_some())
    });
    if let (1, Some(mount)) = (wanted, written.next()) {
        let message = message::two_writers(&mount.source);
        risks.push(Risk::new(
            RiskKind::TwoWriters,
            name,
            &mount.source,
            message,
        ));
    }
    let places = task
        .placement
        .max_replicas
        .saturating_mul(possible.len() as u64);
    if places > 0 && wanted >= places {
        let message = message::max_replicas_blocks_update(task.placement.max_replicas);
        let detail = "`max_replicas_per_node` leaves no place for the new task";
        risks.push(Risk::new(RiskKind::UpdateStuck, name, detail, message));
    }
    let reserved = &task.resources.reservations;
    let nodes = context.store.nodes();
    let mut rooms = nodes
        .filter(|node| possible.iter().any(|name| name == node.hostname()))
        .map(|node| NodeCapacity::of(&context.store, node));
    let has_room = rooms.any(|room| {
        room.cpu_free_nano() >= reserved.cpu_nano
            && room.memory_free_bytes() >= reserved.memory_bytes
    });
    if !has_room && (reserved.cpu_nano, reserved.memory_bytes) != (0, 0) {
        let message = message::no_room_for_update(possible.len() as u64);
        let detail = "no node has room for the new task beside the old one";
        risks.push(Risk::new(RiskKind::UpdateStuck, name, detail, message));
    }
}

fn restarts(risks: &mut Vec<Risk>, service: &Service) {
    let (name, task) = (service.name(), &service.spec.task);
    let condition = task.restart.unwrap_or_default().condition;
    if condition == RestartCondition::None
        && !service.spec.mode.is_job()
        && replicas(service) != Some(0)
    {
        let message = message::never_restarts();
        risks.push(Risk::new(RiskKind::NeverRestarts, name, "", message));
    }
    if let Some(grace_ns) = task.container.stop_grace_period_ns
        && pitfalls::outlives_successor(task)
        && !service.spec.mode.is_of_nodes()
    {
        let detail = format!("stops for up to {}", format_duration(grace_ns));
        let message = message::two_in_slot(Duration(grace_ns));
        risks.push(Risk::new(RiskKind::TwoInSlot, name, detail, message));
    }
    let policy = task.restart.unwrap_or_default();
    if pitfalls::endless_attempts(&policy) {
        let (delay, window) = (Duration(policy.delay_ns), Duration(policy.window_ns));
        let message = message::attempts_never_reached(policy.max_attempts, window, delay);
        risks.push(Risk::new(RiskKind::RestartWindow, name, "", message));
    }
}

fn host_ports(risks: &mut Vec<Risk>, service: &Service, possible: u64) {
    let ports = service.spec.endpoint.iter().flat_map(|spec| &spec.ports);
    let mut host_ports =
        ports.filter(|port| port.publish_mode == PublishMode::Host && port.published_port != 0);
    let Some(port) = host_ports.next() else {
        return;
    };
    let (name, port) = (service.name(), port.published_port);
    if let Some(wanted) = replicas(service)
        && wanted > possible
    {
        let detail = format!("port {port} for {wanted} tasks on {possible} nodes");
        let message = message::host_port_taken(port.into(), wanted, possible);
        risks.push(Risk::new(RiskKind::HostPort, name, detail, message));
    }
    let config = service.spec.update.unwrap_or_default();
    if config.order == UpdateOrder::StartFirst && replicas(service).is_none_or(|it| it >= possible)
    {
        let detail = format!("the new task waits for host port {port}");
        let message = message::host_port_blocks_update(port.into());
        risks.push(Risk::new(RiskKind::UpdateStuck, name, detail, message));
    }
}

fn health(risks: &mut Vec<Risk>, service: &Service) {
    let endpoint = service.spec.endpoint.as_ref();
    let is_published = endpoint.is_some_and(|spec| !spec.ports.is_empty());
    let check = &service.spec.task.container.healthcheck;
    let is_checked = check
        .as_ref()
        .is_some_and(|check| check.test.first().is_some_and(|word| word != "NONE"));
    if is_published && !is_checked {
        let message = message::no_health_check();
        risks.push(Risk::new(
            RiskKind::NoHealthCheck,
            service.name(),
            "",
            message,
        ));
    }
}

fn managers(risks: &mut Vec<Risk>, context: &Context) {
    let nodes = context.store.nodes();
    let managers: Vec<_> = nodes
        .filter(|node| node.role == NodeRole::Manager)
        .collect();
    if let [manager] = managers.as_slice() {
        let message = message::single_manager();
        let name = manager.hostname();
        risks.push(Risk::new(RiskKind::SingleManager, name, "", message));
    }
    let Majority { alive, quorum, all } = Majority::of(context);
    if all > 1 && alive <= quorum {
        let detail = format!("of {all} managers {alive} answer, and {quorum} must");
        let message = message::quorum_at_risk(all as u64, alive as u64, quorum as u64);
        risks.push(Risk::new(RiskKind::Quorum, "the swarm", detail, message));
    }
    for manager in managers {
        let tasks = context.store.tasks_of_node(manager.id);
        let running = tasks.filter(|task| task.status.state == TaskState::Running);
        let count = running.count() as u64;
        let tasks = match count {
            0 => continue,
            1 => "1 task".to_owned(),
            count => format!("{count} tasks"),
        };
        let message = message::busy_manager(count);
        let name = manager.hostname();
        risks.push(Risk::new(RiskKind::BusyManagers, name, tasks, message));
    }
}
