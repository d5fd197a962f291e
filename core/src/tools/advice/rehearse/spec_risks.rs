//! The risks that the spec of a service has, wherever its tasks run.

use super::is_routed;
use super::risk::{Risk, RiskKind};
use crate::base::time::format_duration;
use crate::base::units::Duration;
use crate::docker::compose::{self, StackConfig};
use crate::manager::orchestrator::task::{node_meets, parse_constraints};
use crate::run::report::finding::FindingDetail;
use crate::run::report::pitfalls;
use crate::run::report::rooms::NodeCapacity;
use crate::state::context::Context;
use crate::state::message::risk as message;
use crate::state::model::{
    Availability, Mount, MountType, Node, NodeState, PublishMode, RestartCondition, Service,
    ServiceMode, UpdateOrder,
};
use crate::swarm::kept_data::{KeptData, stated_data};
use crate::swarm::local_data::{host_path, is_local_volume};
use crate::swarm::may_overlap_successor;

/// Returns the weaknesses in a service's mounts, update settings, restart policy, host ports and
/// health check.
pub(crate) fn spec_risks(context: &Context, service: &Service) -> Vec<Risk> {
    let hostnames = possible_nodes(context, service);
    let node_count = hostnames.len() as u64;

    let mut risks = Vec::new();
    add_storage_risks(&mut risks, context, service, node_count);
    add_update_risk(&mut risks, service);
    add_start_first_risks(&mut risks, context, service, &hostnames);
    add_restart_risks(&mut risks, service);
    add_host_port_risks(&mut risks, service, node_count);
    add_health_check_risk(&mut risks, service);
    risks
}

/// Returns a risk for each service with `depends_on`, which a swarm ignores.
pub(crate) fn depends_on(before: &Context, stack: &str, config: &StackConfig) -> Vec<Risk> {
    let mut risks = Vec::new();
    for service in &config.services {
        let dependencies = service.depends_on();
        if dependencies.is_empty() {
            continue;
        }

        let name = compose::scoped(stack, &service.name);
        let message = message::depends_on(&dependencies);
        risks.push(Risk {
            // The swarm does not store `depends_on`, so the risk counts as new only if the service
            // is new.
            is_new: before.store.service_by_name(&name).is_none(),
            ..Risk::new(RiskKind::DependsOn, &name, "", message)
        });
    }
    risks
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
fn add_storage_risks(
    risks: &mut Vec<Risk>,
    context: &Context,
    service: &Service,
    possible_node_count: u64,
) {
    // A service that only one node can run always finds the same files.
    if possible_node_count < 2 {
        return;
    }

    let name = service.name();
    let movable_task_count = match service.spec.mode {
        _ if stated_data(context, service) == Some(KeptData::Nothing) => 0,
        ServiceMode::Replicated { replicas } => replicas,
        ServiceMode::ReplicatedJob {
            total_completions, ..
        } => total_completions,
        ServiceMode::Global | ServiceMode::GlobalJob => 0,
    };

    for mount in &service.spec.task.container.mounts {
        let Mount { source, target, .. } = mount;
        if is_local_volume(mount) && movable_task_count > 0 {
            let message = if movable_task_count > 1 {
                message::local_volume_not_shared(source, target, possible_node_count)
            } else {
                message::local_volume(source, target, possible_node_count)
            };
            let detail = format!("{source} at {target}");
            let volume = FindingDetail::Volume {
                name: source.clone(),
                target: target.clone(),
            };
            risks.push(Risk::new(RiskKind::LocalVolume, name, detail, message).about(volume));
        } else if let Some(path) = host_path(mount)
            && !context.shared_paths.contains(path)
        {
            let message = message::bind_mount(path, target, possible_node_count);
            let bind = FindingDetail::HostPath {
                path: path.to_owned(),
                target: target.clone(),
            };
            risks.push(Risk::new(RiskKind::BindMount, name, path, message).about(bind));
        }
    }
}

/// Adds a risk if an update stops all replicas at once. A service with one replica gets a separate
/// risk.
fn add_update_risk(risks: &mut Vec<Risk>, service: &Service) {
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
/// task's volume. `hostnames` are the nodes that may run the service.
fn add_start_first_risks(
    risks: &mut Vec<Risk>,
    context: &Context,
    service: &Service,
    hostnames: &[String],
) {
    let config = service.spec.update.unwrap_or_default();
    let Some(wanted) = replicas(service).filter(|&wanted| wanted > 0) else {
        return;
    };
    if config.order != UpdateOrder::StartFirst || hostnames.is_empty() {
        return;
    }

    let name = service.name();
    let task = &service.spec.task;
    let node_count = hostnames.len() as u64;

    // Only a single replica has its data to itself outside of updates.
    if wanted == 1 {
        risks.extend(two_writers_risk(service));
    }

    // A `max_replicas` of 0 means that there is no limit.
    let task_limit = task.placement.max_replicas.saturating_mul(node_count);
    if task_limit > 0 && wanted >= task_limit {
        let message = message::max_replicas_blocks_update(task.placement.max_replicas);
        let detail = "`max_replicas_per_node` leaves no place for the new task";
        risks.push(Risk::new(RiskKind::UpdateStuck, name, detail, message));
    }

    if lacks_room_for_extra_task(context, service, hostnames) {
        let message = message::no_room_for_update(node_count);
        let detail = "no node has room for the new task beside the old one";
        risks.push(Risk::new(RiskKind::UpdateStuck, name, detail, message));
    }
}

/// Returns a risk for the first mount through which the old and the new task write the same data.
fn two_writers_risk(service: &Service) -> Option<Risk> {
    let mounts = &service.spec.task.container.mounts;
    let mount = mounts.iter().find(|it| is_written_by_both_tasks(it))?;
    let message = message::two_writers(&mount.source);
    Some(Risk::new(
        RiskKind::TwoWriters,
        service.name(),
        &mount.source,
        message,
    ))
}

/// Whether the old and the new task of a slot write to the same data through a mount. Docker's
/// socket holds no data, and the tasks do not share an anonymous volume.
fn is_written_by_both_tasks(mount: &Mount) -> bool {
    let is_named_volume = mount.kind == MountType::Volume && !mount.source.is_empty();
    !mount.read_only && (is_named_volume || host_path(mount).is_some())
}

/// Whether a task of the service reserves more than any of the named nodes has free.
fn lacks_room_for_extra_task(context: &Context, service: &Service, hostnames: &[String]) -> bool {
    let reserved = &service.spec.task.resources.reservations;
    if reserved.cpu_nano == 0 && reserved.memory_bytes == 0 {
        return false;
    }

    context
        .store
        .nodes()
        .filter(|node| hostnames.iter().any(|name| name == node.hostname()))
        .map(|node| NodeCapacity::of(&context.store, node))
        .all(|capacity| {
            capacity.cpu_free_nano() < reserved.cpu_nano
                || capacity.memory_free_bytes() < reserved.memory_bytes
        })
}

fn add_restart_risks(risks: &mut Vec<Risk>, service: &Service) {
    let name = service.name();
    let task = &service.spec.task;
    let policy = task.restart.unwrap_or_default();

    if policy.condition == RestartCondition::None
        && !service.spec.mode.is_job()
        && replicas(service) != Some(0)
    {
        let message = message::never_restarts();
        risks.push(Risk::new(RiskKind::NeverRestarts, name, "", message));
    }

    if let Some(grace_ns) = task.container.stop_grace_period_ns
        && may_overlap_successor(task)
        && !service.spec.mode.is_of_nodes()
    {
        let detail = format!("stops for up to {}", format_duration(grace_ns));
        let message = message::two_in_slot(Duration(grace_ns));
        risks.push(Risk::new(RiskKind::TwoInSlot, name, detail, message));
    }

    if pitfalls::never_reaches_max_attempts(&policy) {
        let delay = Duration(policy.delay_ns);
        let window = Duration(policy.window_ns);
        let message = message::attempts_never_reached(policy.max_attempts, window, delay);
        risks.push(Risk::new(RiskKind::RestartWindow, name, "", message));
    }
}

fn add_host_port_risks(risks: &mut Vec<Risk>, service: &Service, node_count: u64) {
    let ports = service.spec.endpoint.iter().flat_map(|spec| &spec.ports);
    let mut host_ports =
        ports.filter(|port| port.publish_mode == PublishMode::Host && port.published_port != 0);
    let Some(port) = host_ports.next() else {
        return;
    };
    let name = service.name();
    let port = port.published_port;

    if let Some(wanted) = replicas(service)
        && wanted > node_count
    {
        let detail = format!("port {port} for {wanted} tasks on {node_count} nodes");
        let message = message::host_port_taken(port.into(), wanted, node_count);
        risks.push(Risk::new(RiskKind::HostPort, name, detail, message));
    }

    let config = service.spec.update.unwrap_or_default();
    let occupies_all_nodes = replicas(service).is_none_or(|wanted| wanted >= node_count);
    if config.order == UpdateOrder::StartFirst && occupies_all_nodes {
        let detail = format!("the new task waits for host port {port}");
        let message = message::host_port_blocks_update(port.into());
        risks.push(Risk::new(RiskKind::UpdateStuck, name, detail, message));
    }
}

fn add_health_check_risk(risks: &mut Vec<Risk>, service: &Service) {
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
