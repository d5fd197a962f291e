//! The risks that the spec of a service has, wherever its tasks run.

use super::is_routed;
use super::risk::{Risk, RiskKind};
use crate::base::time::format_duration;
use crate::base::units::Duration;
use crate::docker::compose::{self, ServiceConfig, StackConfig};
use crate::manager::orchestrator::task::{node_meets, parse_constraints};
use crate::run::report::pitfalls;
use crate::run::report::rooms::NodeCapacity;
use crate::state::context::Context;
use crate::state::message::risk as message;
use crate::state::model::{
    Availability, MountType, Node, NodeState, PublishMode, RestartCondition, Service, ServiceMode,
    UpdateOrder,
};
use crate::swarm::local_data::{host_path, is_local_volume};

/// Returns the weaknesses in a service's mounts, update settings, restart policy, host ports and
/// health check.
pub(crate) fn spec_risks(context: &Context, service: &Service) -> Vec<Risk> {
    let (mut risks, possible) = (Vec::new(), possible_nodes(context, service));
    storage(&mut risks, service, possible.len() as u64);
    update(&mut risks, service);
    start_first(&mut risks, context, service, &possible);
    restarts(&mut risks, service);
    host_ports(&mut risks, service, possible.len() as u64);
    health(&mut risks, service);
    risks
}

/// Returns a risk for each service with `depends_on`, which a swarm ignores.
pub(crate) fn depends_on(before: &Context, stack: &str, config: &StackConfig) -> Vec<Risk> {
    let services = config.services.iter();
    let risk = |service: &ServiceConfig| {
        let names = service.depends_on();
        let name = compose::scoped(stack, &service.name);
        let message = message::depends_on(&names);
        (!names.is_empty()).then(|| Risk {
            // The swarm does not store `depends_on`, so the risk counts as new only if the service
            // is new.
            is_new: before.store.service_by_name(&name).is_none(),
            ..Risk::new(RiskKind::DependsOn, &name, "", message)
        })
    };
    services.filter_map(risk).collect()
}

/// The nodes that a service's constraints allow and that take tasks.
pub(crate) fn possible_nodes(context: &Context, service: &Service) -> Vec<String> {
    let is_possible = is_possible_for(context, service);
    let possible = context.store.nodes().filter(|node| is_possible(node));
    possible.map(|node| node.hostname().to_owned()).collect()
}

/// Returns the predicate by which [`possible_nodes`] selects nodes.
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

/// Returns the number of replicas of a replicated service.
pub(crate) fn replicas(service: &Service) -> Option<u64> {
    match service.spec.mode {
        ServiceMode::Replicated { replicas } => Some(replicas),
        _ => None,
    }
}

/// Adds the risks of local volumes and bind mounts. Volumes of global services are safe because
/// their tasks do not move, and a volume with options may be on a file server.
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

/// Adds a risk if an update stops all replicas at once. A service with one replica gets a separate
/// risk.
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

/// Adds the risks of `order: start-first`. The extra task needs room, and may write to the old
/// task's volume.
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
        // Skip Docker's socket, which holds no data, and anonymous volumes, which old and new task
        // do not share.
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
    if (is_published || is_routed(service)) && !is_checked {
        let message = if is_published {
            message::no_health_check()
        } else {
            message::routed_without_check()
        };
        risks.push(Risk::new(
            RiskKind::NoHealthCheck,
            service.name(),
            "",
            message,
        ));
    }
}
