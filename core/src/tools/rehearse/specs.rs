//! Finds the problems that the specs of services show by themselves, without simulating any
//! failure.

use super::data::{StorageReach, data_mount, database_mount, unsaved_data};
use super::{is_routed, may_run_twice, replicas, spec_risks};
use crate::base::collections::FlatMap;
use crate::base::time::MINUTE;
use crate::base::units::Duration;
use crate::docker::cli::print::binary_size;
use crate::docker::compose::{self, StackConfig};
use crate::node::proxy::needs_manager;
use crate::run::report::finding::{FindingKind, RatedFinding, SwarmFinding};
use crate::run::report::rooms::NodeCapacity;
use crate::run::scenario::Scenario;
use crate::state::context::Context;
use crate::state::engine::{Image, WellKnownImage};
use crate::state::message::{finding as message, risk, tip};
use crate::state::model::{
    Mount, NodeRole, RestartCondition, Service, ServiceMode, ServiceSpec, UpdateOrder,
};
use crate::state::registry::{declared_image, image_mistakes, lacked_program, uses_well_known};
use crate::swarm::local_data::host_path;
use crate::swarm::{Entrance, Swarm};

/// If a task waits longer than this for its first health check, that is reported as a finding.
const FIRST_CHECK_MAX_NS: u64 = MINUTE;

/// Returns the findings that the specs of the selected services show. `scenario` is the scenario
/// that `swarm` runs.
pub(crate) fn spec_findings(
    swarm: &Swarm,
    scenario: &Scenario,
    is_meant: &dyn Fn(&Service) -> bool,
) -> Vec<RatedFinding> {
    let context = &swarm.kernel;
    let services = context.store.services().map(|it| &**it);
    let services: Vec<&Service> = services
        .filter(|it| it.spec.mode != ServiceMode::Replicated { replicas: 0 })
        .collect();
    let databases: Vec<(&Service, &Mount)> = services
        .iter()
        .filter_map(|&it| Some((it, database_mount(it)?)))
        .collect();
    let own = || services.iter().copied().filter(|it| is_meant(it));
    let (mut found, mut ending) = (Vec::new(), Vec::new());
    let entrances = swarm.entrances(true);
    for service in own() {
        let (name, restart) = (
            service.name(),
            service.spec.task.restart.unwrap_or_default(),
        );
        ending.extend(exits(context, scenario, service));
        found.extend(shared_data(swarm, service, &databases));
        found.extend(host_data(swarm, service));
        found.extend(no_volume(service));
        found.extend(no_node(swarm, service));
        found.extend(ends_if_unhealthy(service));
        found.extend(may_lack_manager(swarm, service).then(|| {
            SwarmFinding::new(
                FindingKind::NeedsManager,
                name,
                message::needs_manager(name),
            )
        }));
        found.extend(update_gap(service, &entrances));
        found.extend(spec_risks(context, service).into_iter().map(|mut risk| {
            risk.hide_values(&context.mask);
            risk.finding(name)
        }));
        found.extend(late_check_ns(&service.spec).map(|it| {
            let message = message::within(name, message::awaits_health(Duration(it)));
            SwarmFinding::new(FindingKind::LateHealthCheck, name, message)
        }));
        if restart.max_attempts > 0
            && restart.window_ns == 0
            && restart.condition != RestartCondition::None
            && !service.spec.mode.is_job()
        {
            found.push(SwarmFinding::new(
                FindingKind::NoRestartWindow,
                name,
                message::no_window(name, restart.max_attempts),
            ));
        }
    }
    let reserves = |it: &Service| {
        let reserved = &it.spec.task.resources.reservations;
        reserved.cpu_nano > 0 || reserved.memory_bytes > 0
    };
    if own().next().is_some() && !own().any(reserves) {
        found.push(SwarmFinding::new(
            FindingKind::NothingReserved,
            "",
            message::nothing_reserved(),
        ));
    }
    found.extend(overcommitted(context, is_meant));
    found
        .into_iter()
        .map(RatedFinding::from)
        .chain(ending)
        .collect()
}

/// Returns a finding for each service that loses published ports when docker merges the stack
/// files.
pub(crate) fn dropped_ports(stack: &str, config: &StackConfig) -> Vec<RatedFinding> {
    let services = config.services.iter();
    let found = services
        .filter(|it| !it.dropped_ports.is_empty())
        .map(|it| {
            let name = compose::scoped(stack, &it.name);
            let ports: Vec<String> = it.dropped_ports.iter().map(ToString::to_string).collect();
            let message = risk::ports_dropped(&name, &ports);
            SwarmFinding::new(FindingKind::PortDropped, &name, message).into()
        });
    found.collect()
}

/// Finds a database whose data is certain to be lost with each task.
fn no_volume(service: &Service) -> Option<SwarmFinding> {
    let unsaved = unsaved_data(service).filter(|it| it.is_certain)?;
    let message = message::no_volume(service.name(), unsaved.path);
    Some(SwarmFinding::new(
        FindingKind::NoVolume,
        service.name(),
        message,
    ))
}

/// Finds a database that keeps its data in a path of the host, and may move to another host.
fn host_data(swarm: &Swarm, service: &Service) -> Option<SwarmFinding> {
    let path = host_path(data_mount(service)?)?;
    let message = message::host_data(service.name(), path).masked(&swarm.kernel.mask);
    (replicas(service) == Some(1) && swarm.eligible_nodes(service).nth(1).is_some())
        .then(|| SwarmFinding::new(FindingKind::HostData, service.name(), message))
}

/// Finds a global service that no node may run. Docker shows it as `0/0`, without any error.
fn no_node(swarm: &Swarm, service: &Service) -> Option<SwarmFinding> {
    let constraints = &service.spec.task.placement.constraints;
    (service.spec.mode == ServiceMode::Global
        && !constraints.is_empty()
        && swarm.eligible_nodes(service).next().is_none())
    .then(|| {
        let message = message::no_node(service.name(), &constraints.join(", "));
        SwarmFinding::new(
            FindingKind::NoNode,
            service.name(),
            message.masked(&swarm.kernel.mask),
        )
    })
}

/// Whether a service is a proxy that needs the socket of a manager, and may run on a worker.
pub(crate) fn may_lack_manager(swarm: &Swarm, service: &Service) -> bool {
    needs_manager(&service.spec.task)
        && swarm
            .eligible_nodes(service)
            .any(|it| it.role == NodeRole::Worker)
}

/// Finds a service with a health check and the restart condition `on-failure`. The engine stops an
/// unhealthy container, whose task is complete if it exits with 0 (moby,
/// `container/controller.go`), and is then not replaced.
fn ends_if_unhealthy(service: &Service) -> Option<SwarmFinding> {
    let (name, task) = (service.name(), &service.spec.task);
    let test = task.container.healthcheck.as_ref()?.test.first()?;
    (test != "NONE"
        && task.restart?.condition == RestartCondition::OnFailure
        && !service.spec.mode.is_job())
    .then(|| {
        SwarmFinding::new(
            FindingKind::EndsIfUnhealthy,
            name,
            message::ends_if_unhealthy(name),
        )
    })
}

/// Finds a single replica that gets requests from outside, and is stopped before its replacement
/// starts.
fn update_gap(service: &Service, entrances: &[Entrance]) -> Option<SwarmFinding> {
    let name = service.name();
    (replicas(service) == Some(1)
        && service.spec.update.unwrap_or_default().order == UpdateOrder::StopFirst
        && (is_routed(service)
            || entrances
                .iter()
                .any(|it| it.service == name || it.upstream.as_deref() == Some(name))))
    .then(|| SwarmFinding {
        remedy: may_run_twice(service).then(message::start_first),
        ..SwarmFinding::new(FindingKind::UpdateGap, name, message::update_gap(name))
    })
}

/// Returns the time until a service's first health check, if that exceeds `FIRST_CHECK_MAX_NS`.
pub(crate) fn late_check_ns(spec: &ServiceSpec) -> Option<u64> {
    let check = spec.task.container.healthcheck.as_ref()?;
    check.first_wait_ns().filter(|&it| it > FIRST_CHECK_MAX_NS)
}

/// Finds a reason why a container of the real image would not keep running. A mistake that follows
/// from the image's tag fails the swarmlab command. A missing variable does not, because it may be
/// unset only where swarmlab runs.
fn exits(context: &Context, scenario: &Scenario, service: &Service) -> Option<RatedFinding> {
    let (name, container) = (service.name(), &service.spec.task.container);
    let image = WellKnownImage::of(container.origin())?;
    // Skip an image whose behaviour is simulated, because the run itself then shows the problem.
    if uses_well_known(&context.settings)
        || declared_image(&context.settings, container.origin())
            .is_some_and(Image::describes_process)
    {
        return None;
    }
    if let Some(mistake) = image_mistakes(name, container).pop() {
        let finding = SwarmFinding {
            remedy: lacked_program(container).map(|_| message::add_health_check()),
            ..SwarmFinding::new(FindingKind::Exits, name, mistake)
        };
        return Some(RatedFinding::from(finding).failing(true));
    }
    // An existing service with mounts probably has data, and the image needs the variable only to
    // initialize it.
    let has_data = !container.mounts.is_empty()
        && scenario
            .existing
            .services
            .iter()
            .any(|it| it.what.name == name);
    let variable = image.lacking(container).filter(|_| !has_data)?;
    Some(RatedFinding::from(SwarmFinding {
        remedy: Some(message::set_variable(variable)),
        ..SwarmFinding::new(
            FindingKind::Exits,
            name,
            tip::needs_variable(name, image.name, variable),
        )
    }))
}

/// Finds a database whose files another replica or another database can have open at the same time.
fn shared_data(
    swarm: &Swarm,
    service: &Service,
    databases: &[(&Service, &Mount)],
) -> Option<SwarmFinding> {
    let (name, mount) = (service.name(), data_mount(service)?);
    let can_meet = |other: &Service, is_on_node: bool| match service.spec.mode {
        _ if other.id != service.id => {
            !is_on_node
                || swarm
                    .eligible_nodes(service)
                    .any(|a| swarm.eligible_nodes(other).any(|b| a.id == b.id))
        }
        ServiceMode::Replicated { replicas } => {
            replicas > 1 && (!is_on_node || service.spec.task.placement.max_replicas != 1)
        }
        mode => {
            mode == ServiceMode::Global && !is_on_node && swarm.eligible_nodes(service).count() > 1
        }
    };
    // Compare with other services only if this image is a known database. An unknown image that
    // mounts a database's data is probably its backup.
    let others = databases
        .iter()
        .copied()
        .filter(|_| database_mount(service).is_some());
    let writers: Vec<&Service> = others
        .chain([(service, mount)])
        .filter(|(_, its)| its.source == mount.source)
        .map(|(other, _)| other)
        .collect();

    let reach = StorageReach::of_mount(mount);
    let rival = |is_on_node| writers.iter().find(|it| can_meet(it, is_on_node));
    let certain = rival(reach != StorageReach::AllNodes);
    let other = certain.or_else(|| rival(reach == StorageReach::OneNode))?;

    let mut message = if other.id == service.id {
        message::replicas_share_data(name, &mount.source)
    } else {
        message::services_share_data(name, other.name(), &mount.source)
    };
    message = message.masked(&swarm.kernel.mask);
    if certain.is_none() {
        let path = swarm.kernel.mask.text(host_path(mount)?);
        message = message::if_path_is_shared(message, &path);
    }
    Some(SwarmFinding::new(FindingKind::SharedData, name, message))
}

/// Finds the nodes whose tasks' memory limits exceed the node's memory, if a selected service
/// contributes to that.
fn overcommitted(context: &Context, is_meant: &dyn Fn(&Service) -> bool) -> Vec<SwarmFinding> {
    let mut sums: FlatMap<_, (i64, bool)> = FlatMap::new();
    for service in context.store.services().filter(|it| !it.spec.mode.is_job()) {
        for task in context
            .store
            .tasks_of_service(service.id)
            .filter(|it| it.is_wanted())
        {
            if let (Some(node), limit @ 1..) =
                (task.node_id, task.spec.resources.limits.memory_bytes)
            {
                let sum = sums.entry(node).or_default();
                *sum = (sum.0.saturating_add(limit), sum.1 || is_meant(service));
            }
        }
    }
    let over = sums.into_iter().filter_map(|(node, (limits, is_meant))| {
        let node = context.store.node(node).filter(|_| is_meant)?;
        let memory = NodeCapacity::of(&context.store, node).memory_bytes;
        let [over, of] = [limits, memory].map(|it| binary_size(it.unsigned_abs()));
        let message = message::overcommitted(node.hostname(), &over, &of);
        (limits > memory)
            .then(|| SwarmFinding::new(FindingKind::Overcommitted, node.hostname(), message))
    });
    over.collect()
}
