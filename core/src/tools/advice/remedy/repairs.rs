//! Builds the changes that need details of a service: its mounts, its image or its constraints.

use crate::base::diagnostic::nearest;
use crate::base::time::SECOND;
use crate::docker::cli::stack::LABEL_NAMESPACE;
use crate::docker::compose;
use crate::node::proxy_config::is_traefik_1;
use crate::shell::quoted;
use crate::state::constraint::{Constraint, Operator, strip_prefix_fold};
use crate::state::engine::WellKnownImage;
use crate::state::model::{
    ContainerSpec, Mount, MountType, RestartPolicy, Service, SpecEdit, SpecRepair, TaskState,
};
use crate::state::registry::{image_of, lacked_program};
use crate::swarm::{ServiceStatus, Swarm};
use crate::tools::advice::rehearse::{database_mount, replicas};

/// The programs with which a health check asks for a page, and their flags for that.
const FETCHERS: [(&str, &str); 2] = [("curl", "-f"), ("wget", "-q -O /dev/null")];
/// The shortest `--restart-window` that a remedy proposes. A longer one is used if the restart
/// attempts need more time.
const RESTART_WINDOW_NS: u64 = 30 * SECOND;
/// What images call an architecture, and what nodes call it.
const ARCHITECTURES: [(&str, &str); 3] =
    [("amd64", "x86_64"), ("arm64", "aarch64"), ("arm", "armv7l")];
/// The numbers by which the reservations of a service that lacks room are divided, in turn.
const RESERVATION_DIVISORS: [i64; 3] = [2, 4, 8];
const BYTES_PER_MIB: i64 = 1 << 20;
const NANO_CPUS_PER_MILLI: i64 = 1_000_000;

/// Returns an edit that sets a restart window long enough for `max_attempts` restarts. None if
/// restarts are unlimited.
pub(super) fn restart_window(restart: &RestartPolicy) -> Option<SpecEdit> {
    let attempts_ns = restart
        .delay_ns
        .saturating_mul(restart.max_attempts.saturating_mul(2));
    (restart.max_attempts > 0).then(|| SpecEdit::RestartWindow(attempts_ns.max(RESTART_WINDOW_NS)))
}

/// Returns a health check for a service that has none, if it publishes the usual port of a
/// well-known image, and the image has `pg_isready`, `nc` or `curl`.
pub(super) fn health_check(swarm: &Swarm, service: &Service) -> Option<SpecEdit> {
    let task = &service.spec.task;
    let container = &task.container;
    let has_check = container.healthcheck.is_some()
        || image_of(&swarm.kernel.settings, task).is_some_and(|it| it.health.is_some());
    if has_check {
        return None;
    }

    // Traefik 1 has no shell to run a check. Its options give it away even if the image has no
    // version, which would count as the newest below.
    if is_traefik_1(task) {
        return None;
    }

    let image = WellKnownImage::of(container.origin())?;
    let port = image.port?;
    let mut published = service.spec.endpoint.iter().flat_map(|it| &it.ports);
    if !published.any(|it| it.target_port == port) {
        return None;
    }

    // `pg_isready` comes with the server. The other programs depend on the tag of the image.
    let is_known_to_have = |program| WellKnownImage::has_program(container, program) == Some(true);
    let line = if image.has_tool("pg_isready") {
        "pg_isready -h 127.0.0.1".to_owned()
    } else if is_known_to_have("nc") {
        format!("nc -z 127.0.0.1 {port}")
    } else if is_known_to_have("curl") {
        // Leave out curl's `-f`, which would make a site without a start page unhealthy.
        format!("curl -s -o /dev/null http://127.0.0.1:{port}/")
    } else {
        return None;
    };
    Some(SpecEdit::HealthCheck(line))
}

/// Returns the edits that a service with a well-known image needs in order to keep running.
pub(super) fn image_repairs(service: &Service) -> Vec<SpecEdit> {
    let container = &service.spec.task.container;
    let Some(image) = WellKnownImage::of(container.origin()) else {
        return Vec::new();
    };

    let mut repairs = Vec::new();
    if lacked_program(container).is_some() {
        repairs.extend(other_fetcher(container));
    }
    repairs.extend(mount_at_new_data_path(service, image));

    // Propose the missing variable only if the service has no secrets. Otherwise a password belongs
    // in a secret.
    if container.runtime.secrets.is_empty()
        && let Some(variable) = image.lacking(container)
    {
        repairs.push(SpecRepair::Variable(variable.to_owned()));
    }
    repairs.into_iter().map(SpecEdit::Repair).collect()
}

/// Returns a repair that moves a mount, if this version of the image is certain to expect its data
/// at another path.
fn mount_at_new_data_path(service: &Service, image: &WellKnownImage) -> Option<SpecRepair> {
    let container = &service.spec.task.container;
    let stale = image.stale_mount(container)?;
    if !stale.is_certain {
        return None;
    }

    let old = container
        .mounts
        .iter()
        .find(|mount| mount.target.starts_with(&stale.moved.to))?;
    let new = Mount {
        target: stale.moved.to.clone(),
        ..old.clone()
    };
    remount(service, old, new)
}

/// Returns the edit that keeps a service on managers. It replaces a constraint on the role, which
/// asks for workers.
pub(super) fn on_managers(service: &Service) -> SpecEdit {
    let is_about_role = |text: &String| {
        Constraint::parse(text).is_ok_and(|it| it.key().eq_ignore_ascii_case("node.role"))
    };
    let constraints = service.spec.task.placement.constraints.iter().cloned();
    let (mut role_constraints, others): (Vec<String>, _) = constraints.partition(is_about_role);

    let repair = match role_constraints.pop() {
        Some(old) => SpecRepair::Constraint {
            old,
            new: Some(SpecRepair::MANAGERS.to_owned()),
            others,
        },
        None => SpecRepair::OnManagers,
    };
    SpecEdit::Repair(repair)
}

/// Returns a repair that mounts the previous volume again, if a deployment has put another source
/// at the same path.
pub(super) fn former_volume(service: &Service, before: &Swarm) -> Option<SpecRepair> {
    let old_service = before.kernel.store.service_by_name(service.name())?;
    let old_mounts = &old_service.spec.task.container.mounts;

    service
        .spec
        .task
        .container
        .mounts
        .iter()
        .find_map(|current| {
            let old = old_mounts
                .iter()
                .find(|old| old.target == current.target && old.source != current.source)?;
            remount(service, current, old.clone())
        })
}

/// Gives a database a volume of its own.
pub(super) fn own_volume(service: &Service) -> Option<SpecRepair> {
    // Skip volumes with a driver, whose options may point to the same storage under any volume
    // name.
    let shared = database_mount(service).filter(|it| it.volume_driver.is_empty())?;
    let source = format!(
        "{}-{}",
        shared.source.trim_end_matches('/'),
        unscoped(service, service.name())
    );

    let new = Mount {
        source,
        ..shared.clone()
    };
    remount(service, shared, new)
}

/// Returns `name` without the prefix of the service's stack, as the stack file writes it.
fn unscoped<'n>(service: &Service, name: &'n str) -> &'n str {
    let stack = service.spec.annotations.labels.get(LABEL_NAMESPACE);
    stack
        .and_then(|it| name.strip_prefix(&compose::scoped(it, "")))
        .unwrap_or(name)
}

/// Returns a repair that replaces a mount, if `new` is a named volume or a path of the host.
fn remount(service: &Service, old: &Mount, new: Mount) -> Option<SpecRepair> {
    let is_named_storage =
        matches!(new.kind, MountType::Volume | MountType::Bind) && !new.source.is_empty();
    is_named_storage.then(|| SpecRepair::Remount {
        old_target: old.target.clone(),
        written: unscoped(service, &new.source).to_owned(),
        new: Box::new(new),
    })
}

/// Rewrites an HTTP health check to use `curl` or `wget`, whichever the image has.
fn other_fetcher(container: &ContainerSpec) -> Option<SpecRepair> {
    let test = &container.healthcheck.as_ref()?.test;
    let url = test
        .iter()
        .flat_map(|part| part.split(' '))
        .map(|word| word.trim_matches(['"', '\'']))
        .find(|word| {
            word.contains("://") || word.starts_with("localhost") || word.starts_with("127.")
        })?;
    let (program, flags) = FETCHERS
        .iter()
        .find(|&&(program, _)| WellKnownImage::has_program(container, program) == Some(true))?;

    // Double quotes let the shell expand a variable in the URL.
    let url = if url.contains('$') {
        format!("\"{url}\"")
    } else {
        quoted(url)
    };
    Some(SpecRepair::HealthCommand(format!(
        "{program} {flags} {url}"
    )))
}

/// Returns the constraint that was probably meant, if the nodes report another spelling of its
/// value.
fn corrected_constraint(swarm: &Swarm, text: &str) -> Option<String> {
    let constraint = Constraint::parse(text)
        .ok()
        .filter(|it| it.operator() == Operator::Equal)?;
    let key = constraint.key();
    let value = constraint.value();

    let corrected_value = if key.eq_ignore_ascii_case("node.platform.arch") {
        let &(_, node_spelling) = ARCHITECTURES
            .iter()
            .find(|(image_spelling, _)| *image_spelling == value)?;
        node_spelling
    } else if key.eq_ignore_ascii_case("node.role") {
        nearest(value, ["manager", "worker"])?
    } else {
        return corrected_label_constraint(swarm, key, value);
    };
    (corrected_value != value).then(|| format!("{key}=={corrected_value}"))
}

/// Corrects a typo in the constraint `key==value` on a node label: in the name of the label if no
/// node has it, and otherwise in the value.
fn corrected_label_constraint(swarm: &Swarm, key: &str, value: &str) -> Option<String> {
    let label = strip_prefix_fold(key, "node.labels.")?;
    let store = &swarm.kernel.store;
    let node_labels = || store.nodes().flat_map(|node| &node.spec.annotations.labels);

    if node_labels().all(|(name, _)| name != label) {
        let names = node_labels()
            .filter(|(_, node_value)| *node_value == value)
            .map(|(name, _)| name.as_str());
        return Some(format!("node.labels.{}=={value}", nearest(label, names)?));
    }

    let values = store
        .nodes()
        .filter_map(|node| node.spec.annotations.labels.get(label));
    let corrected_value = nearest(value, values.map(String::as_str))?;
    (corrected_value != value).then(|| format!("{key}=={corrected_value}"))
}

/// Returns the edits that may give the tasks of a service a node.
pub(super) fn looser_placements(swarm: &Swarm, service: &Service) -> Vec<SpecEdit> {
    let task = &service.spec.task;
    let constraints = &task.placement.constraints;

    let mut edits = Vec::new();
    // Only the allocator holds a task that is new, and no placement gives that an address.
    let mut tasks = swarm.kernel.store.tasks_of_service(service.id);
    if tasks.any(|it| it.is_wanted() && it.status.state == TaskState::New) {
        return edits;
    }

    if swarm.eligible_nodes(service).next().is_some() {
        edits.extend(smaller_demands(swarm, service));
    } else {
        for constraint in constraints {
            if let Some(corrected) = corrected_constraint(swarm, constraint) {
                edits.push(replace_constraint(constraints, constraint, Some(corrected)));
            }
        }
    }

    // Keep the constraints of a service with mounts: on another node it would lack its data, or a
    // manager's Docker socket.
    if task.container.mounts.is_empty() {
        for constraint in constraints {
            edits.push(replace_constraint(constraints, constraint, None));
        }
    }
    edits
}

/// Returns the edit that replaces one of `constraints`, or removes it if `new` is `None`.
fn replace_constraint(constraints: &[String], old: &str, new: Option<String>) -> SpecEdit {
    SpecEdit::Repair(SpecRepair::Constraint {
        old: old.to_owned(),
        new,
        others: constraints
            .iter()
            .filter(|it| *it != old)
            .cloned()
            .collect(),
    })
}

/// Returns the edits that may let all tasks of a service fit on the nodes that it may use already.
fn smaller_demands(swarm: &Swarm, service: &Service) -> Vec<SpecEdit> {
    let task = &service.spec.task;
    let mut edits = Vec::new();

    // Raise the limit per node, or lift it.
    let limit = task.placement.max_replicas;
    if limit > 0 {
        edits.push(SpecEdit::PerNode(limit.saturating_add(1)));
        edits.push(SpecEdit::PerNode(0));
    }

    let running = ServiceStatus::of(swarm, service).running;
    if running > 0 && running < replicas(service).unwrap_or(0) {
        edits.push(SpecEdit::Repair(SpecRepair::FewerReplicas(running)));
    }

    let reserved = &task.resources.reservations;
    if reserved.memory_bytes > 0 || reserved.cpu_nano > 0 {
        for divisor in RESERVATION_DIVISORS {
            edits.push(SpecEdit::Repair(SpecRepair::Reserve {
                memory_mib: (reserved.memory_bytes / divisor).div_euclid(BYTES_PER_MIB),
                cpu_milli: reserved.cpu_nano / divisor / NANO_CPUS_PER_MILLI,
            }));
        }
    }
    edits
}
