//! Finds the problems that the specs of services show by themselves, without simulating any
//! failure.

use super::data::{StorageReach, data_mount, database_mount, unsaved_data};
use super::purpose::{is_server, overlap_in_update};
use super::{is_mistake, is_routed, replicas, spec_risks};
use crate::base::collections::FlatMap;
use crate::base::time::MINUTE;
use crate::base::units::Duration;
use crate::docker::cli::print::binary_size;
use crate::docker::compose::{self, StackConfig};
use crate::node::proxy::{ProxyRoutes, needs_manager};
use crate::run::report::finding::{FindingDetail, FindingKind, RatedFinding, SwarmFinding};
use crate::run::report::rooms::NodeCapacity;
use crate::run::report::verdict::failing::FindingGround;
use crate::run::scenario::ParsedScenario;
use crate::state::context::Context;
use crate::state::engine::{Image, WellKnownImage};
use crate::state::message::{finding as message, risk, tip};
use crate::state::model::{
    Mount, Node, NodeRole, RestartCondition, Service, ServiceMode, ServiceSpec, UpdateOrder,
};
use crate::state::registry::{declared_image, image_mistakes, lacked_program};
use crate::swarm::kept_data::{FurtherTask, KeptData, kept_data};
use crate::swarm::local_data::host_path;
use crate::swarm::{Entrance, Swarm};

/// If a task waits longer than this for its first health check, that is reported as a finding.
const FIRST_CHECK_MAX_NS: u64 = MINUTE;

/// Returns the findings that the specs of the selected services show, unless they are scaled to 0.
/// `scenario` is the scenario that `swarm` runs.
pub(crate) fn spec_findings(
    swarm: &Swarm,
    scenario: &ParsedScenario,
    is_selected: &dyn Fn(&Service) -> bool,
) -> Vec<RatedFinding> {
    let context = &swarm.kernel;
    let services: Vec<&Service> = context
        .store
        .services()
        .map(|service| &**service)
        .filter(|service| service.spec.mode != ServiceMode::Replicated { replicas: 0 })
        .collect();
    // A selected service can share its data with a database that is not selected.
    let databases: Vec<(&Service, &Mount)> = services
        .iter()
        .filter_map(|&service| Some((service, database_mount(service)?)))
        .collect();
    let selected = || services.iter().copied().filter(|it| is_selected(it));
    let entrances = swarm.entrances(ProxyRoutes::Reloaded);

    let mut findings = Vec::new();
    for service in selected() {
        findings.extend(service_findings(swarm, service, &databases, &entrances));
    }

    if selected().next().is_some() && !selected().any(reserves_cpu_or_memory) {
        // The finding is about all services together, so its subject has no name.
        let message = message::nothing_reserved();
        findings.push(SwarmFinding::new(FindingKind::NothingReserved, "", message));
    }
    findings.extend(overcommitted(context, is_selected));

    let exit_findings = selected().filter_map(|service| exit_finding(context, scenario, service));
    findings
        .into_iter()
        .map(RatedFinding::from)
        .chain(exit_findings)
        .map(|finding| with_ground(context, finding))
        .collect()
}

/// Marks a finding as a mistake if it is one.
fn with_ground(context: &Context, mut finding: RatedFinding) -> RatedFinding {
    let service = context.store.service_by_name(&finding.subject.name);
    if service.is_some_and(|service| is_mistake(context, &finding, service)) {
        finding.note_mistake();
    }
    finding
}

/// Returns the findings about one service. `databases` are all those of the swarm, each with the
/// mount that holds its data.
fn service_findings(
    swarm: &Swarm,
    service: &Service,
    databases: &[(&Service, &Mount)],
    entrances: &[Entrance],
) -> Vec<SwarmFinding> {
    let context = &swarm.kernel;

    let mut findings = Vec::new();
    findings.extend(shared_data(swarm, service, databases));
    if kept_data(context, service) != KeptData::Nothing {
        findings.extend(host_data(swarm, service));
        findings.extend(no_volume(service));
    }
    findings.extend(no_node(swarm, service));
    findings.extend(ends_if_unhealthy(service));
    findings.extend(proxy_on_worker(swarm, service));
    findings.extend(update_gap(context, service, entrances));
    for mut risk in spec_risks(context, service) {
        risk.hide_values(&context.mask);
        findings.push(risk.finding(service.name()));
    }
    findings.extend(late_health_check(service));
    findings.extend(no_restart_window(service));
    findings
}

fn reserves_cpu_or_memory(service: &Service) -> bool {
    let reserved = &service.spec.task.resources.reservations;
    reserved.cpu_nano > 0 || reserved.memory_bytes > 0
}

/// Returns a finding for each service that loses published ports when docker merges the stack
/// files.
pub(crate) fn dropped_ports(stack: &str, config: &StackConfig) -> Vec<RatedFinding> {
    config
        .services
        .iter()
        .filter(|service| !service.dropped_ports.is_empty())
        .map(|service| {
            let name = compose::scoped(stack, &service.name);
            let ports: Vec<String> = service
                .dropped_ports
                .iter()
                .map(ToString::to_string)
                .collect();
            let message = risk::ports_dropped(&name, &ports);
            SwarmFinding::new(FindingKind::PortDropped, &name, message).into()
        })
        .collect()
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
    let mount = data_mount(service)?;
    let path = host_path(mount)?;
    let may_move = replicas(service) == Some(1) && swarm.eligible_nodes(service).nth(1).is_some();
    if !may_move || swarm.kernel.shared_paths.contains(path) {
        return None;
    }

    let name = service.name();
    let message = message::host_data(name, path).masked(&swarm.kernel.mask);
    let bind = FindingDetail::HostPath {
        path: path.to_owned(),
        target: mount.target.clone(),
    };
    let finding = SwarmFinding::new(FindingKind::HostData, name, message);
    Some(finding.with_detail(Some(bind.masked(&swarm.kernel.mask))))
}

/// Finds a global service that no node may run. Docker shows it as `0/0`, without any error.
fn no_node(swarm: &Swarm, service: &Service) -> Option<SwarmFinding> {
    let constraints = &service.spec.task.placement.constraints;
    let is_constrained_global = service.spec.mode == ServiceMode::Global && !constraints.is_empty();
    if !is_constrained_global || swarm.eligible_nodes(service).next().is_some() {
        return None;
    }

    let name = service.name();
    let message = message::no_node(name, &constraints.join(", ")).masked(&swarm.kernel.mask);
    Some(SwarmFinding::new(FindingKind::NoNode, name, message))
}

fn proxy_on_worker(swarm: &Swarm, service: &Service) -> Option<SwarmFinding> {
    if !may_lack_manager(swarm, service) {
        return None;
    }

    let name = service.name();
    let message = message::needs_manager(name);
    Some(SwarmFinding::new(FindingKind::NeedsManager, name, message))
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
    let task = &service.spec.task;
    let test = task.container.healthcheck.as_ref()?.test.first()?;
    let restarts_on_failure = task.restart?.condition == RestartCondition::OnFailure;
    if test == "NONE" || !restarts_on_failure || service.spec.mode.is_job() {
        return None;
    }

    let name = service.name();
    let message = message::ends_if_unhealthy(name);
    Some(SwarmFinding::new(
        FindingKind::EndsIfUnhealthy,
        name,
        message,
    ))
}

/// Finds a server with the restart condition `on-failure` on any network but the default bridge. An
/// engine that is stopped can leave its container behind (the race `engine-stop`), and the task is
/// then complete.
/// A service that [`ends_if_unhealthy`] reports needs no second finding with the same remedy.
pub(crate) fn ends_with_engine(context: &Context, service: &Service) -> Option<SwarmFinding> {
    let restarts_on_failure = service.spec.task.restart?.condition == RestartCondition::OnFailure;
    if !restarts_on_failure || service.spec.mode.is_job() || !is_server(service) {
        return None;
    }

    let mut tasks = context.store.tasks_of_service(service.id);
    if !tasks.any(|task| task.is_on_network()) || ends_if_unhealthy(service).is_some() {
        return None;
    }

    let name = service.name();
    let message = message::ends_with_engine(name);
    Some(SwarmFinding::new(
        FindingKind::EndsWithEngine,
        name,
        message,
    ))
}

/// Finds a limit of restarts without a window, under which every restart counts forever.
fn no_restart_window(service: &Service) -> Option<SwarmFinding> {
    let restart = service.spec.task.restart.unwrap_or_default();
    let has_lifetime_limit = restart.max_attempts > 0
        && restart.window_ns == 0
        && restart.condition != RestartCondition::None;
    if !has_lifetime_limit || service.spec.mode.is_job() {
        return None;
    }

    let name = service.name();
    let message = message::no_window(name, restart.max_attempts);
    Some(SwarmFinding::new(
        FindingKind::NoRestartWindow,
        name,
        message,
    ))
}

/// Finds a single replica that gets requests from outside, and is stopped before its replacement
/// starts.
fn update_gap(
    context: &Context,
    service: &Service,
    entrances: &[Entrance],
) -> Option<SwarmFinding> {
    let stops_first = service.spec.update.unwrap_or_default().order == UpdateOrder::StopFirst;
    if replicas(service) != Some(1) || !stops_first {
        return None;
    }

    let name = service.name();
    let gets_requests = is_routed(service)
        || entrances
            .iter()
            .any(|entrance| entrance.service == name || entrance.upstream.as_deref() == Some(name));
    let remedy = match overlap_in_update(context, service) {
        FurtherTask::Harmless => Some(message::start_first()),
        FurtherTask::Unknown => Some(message::ask_what_is_kept(name)),
        FurtherTask::RuledOut => None,
    };
    gets_requests.then(|| SwarmFinding {
        remedy,
        ..SwarmFinding::new(FindingKind::UpdateGap, name, message::update_gap(name))
    })
}

fn late_health_check(service: &Service) -> Option<SwarmFinding> {
    let wait_ns = late_check_ns(&service.spec)?;
    let name = service.name();
    let message = message::within(name, message::awaits_health(Duration(wait_ns)));
    Some(SwarmFinding::new(
        FindingKind::LateHealthCheck,
        name,
        message,
    ))
}

/// Returns the time until a service's first health check, if that exceeds `FIRST_CHECK_MAX_NS`.
pub(crate) fn late_check_ns(spec: &ServiceSpec) -> Option<u64> {
    let check = spec.task.container.healthcheck.as_ref()?;
    check.first_wait_ns().filter(|&it| it > FIRST_CHECK_MAX_NS)
}

/// Finds a reason why a container of the real image would not keep running.
fn exit_finding(
    context: &Context,
    scenario: &ParsedScenario,
    service: &Service,
) -> Option<RatedFinding> {
    let name = service.name();
    let container = &service.spec.task.container;
    let image = WellKnownImage::of(container.origin())?;

    // Skip an image whose behaviour is simulated, because the run itself then shows the problem.
    let is_simulated = context.settings.uses_well_known_images
        || declared_image(&context.settings, container.origin())
            .is_some_and(Image::describes_process);
    if is_simulated {
        return None;
    }

    // Report one mistake. A health check whose program the image lacks is listed last, and is the
    // only one with a remedy.
    if let Some(mistake) = image_mistakes(name, container).pop() {
        let finding = SwarmFinding {
            remedy: lacked_program(container).map(|_| message::add_health_check()),
            ..SwarmFinding::new(FindingKind::Exits, name, mistake)
        };
        return Some(finding.into());
    }

    // A service that an import shows has started, whatever its variables are.
    let existing = &scenario.existing.services;
    let has_started = existing.iter().any(|it| it.what.name == name);
    let mut finding = RatedFinding::from(missing_variable(service, image, has_started)?);
    if has_started {
        finding.set_ground(FindingGround::Excused);
    }
    Some(finding)
}

/// Finds a variable that a service does not set, although its `image` exits without it.
fn missing_variable(
    service: &Service,
    image: &'static WellKnownImage,
    has_started: bool,
) -> Option<SwarmFinding> {
    let name = service.name();
    let container = &service.spec.task.container;

    // An existing service with mounts probably has data, and the image needs the variable only to
    // initialize it.
    if has_started && !container.mounts.is_empty() {
        return None;
    }

    let variable = image.lacking(container)?;
    let message = tip::needs_variable(name, image.name, variable);
    Some(SwarmFinding {
        remedy: Some(message::set_variable(variable)),
        detail: Some(Box::new(FindingDetail::MissingVariable)),
        ..SwarmFinding::new(FindingKind::Exits, name, message)
    })
}

/// Finds a database whose files another replica or another database can have open at the same time.
fn shared_data(
    swarm: &Swarm,
    service: &Service,
    databases: &[(&Service, &Mount)],
) -> Option<SwarmFinding> {
    let name = service.name();
    let mount = data_mount(service)?;
    let writers = writers_of(service, mount, databases);
    let rival = find_rival(swarm, service, mount, &writers)?;

    let mut message = if rival.service.id == service.id {
        message::replicas_share_data(name, &mount.source)
    } else {
        message::services_share_data(name, rival.service.name(), &mount.source)
    };
    message = message.masked(&swarm.kernel.mask);

    let mut detail = None;
    if rival.assumes_shared_path {
        let path = swarm.kernel.mask.text(host_path(mount)?);
        message = message::if_path_is_shared(message, &path);
        detail = Some(FindingDetail::AssumesSharedPath);
    }
    Some(SwarmFinding::new(FindingKind::SharedData, name, message).with_detail(detail))
}

/// A service with a task that can open the files of a database while that runs.
struct RivalWriter<'s> {
    service: &'s Service,
    /// Whether the two only meet if a host's path is on a file server, as its name suggests.
    assumes_shared_path: bool,
}

/// Returns the first of `writers` that can see the same files as `service` does through `mount`.
/// A certain rival is preferred.
fn find_rival<'s>(
    swarm: &Swarm,
    service: &Service,
    mount: &Mount,
    writers: &[&'s Service],
) -> Option<RivalWriter<'s>> {
    let reach = StorageReach::of_mount(mount, &swarm.kernel.shared_paths);
    let mut others = writers.iter().copied();

    // Tasks on one node share their files wherever these are stored.
    if reach != StorageReach::AllNodes
        && let Some(other) = others.clone().find(|it| can_share_node(swarm, service, it))
    {
        return Some(RivalWriter {
            service: other,
            assumes_shared_path: false,
        });
    }
    if reach == StorageReach::OneNode {
        return None;
    }

    Some(RivalWriter {
        service: others.find(|it| can_run_together(swarm, service, it))?,
        assumes_shared_path: reach == StorageReach::ProbablyAllNodes,
    })
}

/// Returns the services that write to the source of a service's `mount`. The service itself comes
/// last, because its replicas can be each other's rivals.
fn writers_of<'s>(
    service: &'s Service,
    mount: &Mount,
    databases: &[(&'s Service, &Mount)],
) -> Vec<&'s Service> {
    // Compare with other services only if this image is a known database. An unknown image that
    // mounts a database's data is probably its backup.
    let mut writers: Vec<&Service> = Vec::new();
    if database_mount(service).is_some() {
        let sharing = databases
            .iter()
            .filter(|(_, other_mount)| other_mount.source == mount.source);
        writers.extend(sharing.map(|&(database, _)| database));
    }
    writers.push(service);
    writers
}

/// Whether a task of `service` and another task of `other`, which may be the same service, can run
/// on one node.
fn can_share_node(swarm: &Swarm, service: &Service, other: &Service) -> bool {
    if other.id == service.id {
        let has_several_tasks = replicas(service).is_some_and(|count| count > 1);
        return has_several_tasks && service.spec.task.placement.max_replicas != 1;
    }

    swarm
        .eligible_nodes(service)
        .any(|node| swarm.eligible_nodes(other).any(|it| it.id == node.id))
}

/// Whether a task of `service` and another task of `other`, which may be the same service, can run
/// at the same time.
fn can_run_together(swarm: &Swarm, service: &Service, other: &Service) -> bool {
    if other.id != service.id {
        return true;
    }

    match service.spec.mode {
        ServiceMode::Replicated { replicas } => replicas > 1,
        ServiceMode::Global => swarm.eligible_nodes(service).count() > 1,
        ServiceMode::ReplicatedJob { .. } | ServiceMode::GlobalJob => false,
    }
}

/// The memory limits of the tasks on one node.
#[derive(Default)]
struct NodeMemoryLimits {
    total_bytes: i64,
    includes_selected_service: bool,
}

/// Finds the nodes whose tasks' memory limits exceed the node's memory, if a selected service
/// contributes to that.
fn overcommitted(context: &Context, is_selected: &dyn Fn(&Service) -> bool) -> Vec<SwarmFinding> {
    let store = &context.store;
    let mut limits_by_node: FlatMap<_, NodeMemoryLimits> = FlatMap::new();
    for service in store.services().filter(|it| !it.spec.mode.is_job()) {
        for task in store.tasks_of_service(service.id) {
            let limit_bytes = task.spec.resources.limits.memory_bytes;
            if task.is_wanted()
                && limit_bytes > 0
                && let Some(node_id) = task.node_id
            {
                let limits = limits_by_node.entry(node_id).or_default();
                limits.total_bytes = limits.total_bytes.saturating_add(limit_bytes);
                limits.includes_selected_service =
                    limits.includes_selected_service || is_selected(service);
            }
        }
    }

    limits_by_node
        .into_iter()
        .filter(|(_, limits)| limits.includes_selected_service)
        .filter_map(|(node_id, limits)| {
            exceeded_memory(context, store.node(node_id)?, limits.total_bytes)
        })
        .collect()
}

/// Returns a finding if `limits_bytes`, the sum of its tasks' limits, exceeds a node's memory.
fn exceeded_memory(context: &Context, node: &Node, limits_bytes: i64) -> Option<SwarmFinding> {
    let memory_bytes = NodeCapacity::of(&context.store, node).memory_bytes;
    if limits_bytes <= memory_bytes {
        return None;
    }

    let name = node.hostname();
    let limits = binary_size(limits_bytes.unsigned_abs());
    let memory = binary_size(memory_bytes.unsigned_abs());
    let message = message::overcommitted(name, &limits, &memory);
    Some(SwarmFinding::new(FindingKind::Overcommitted, name, message))
}
