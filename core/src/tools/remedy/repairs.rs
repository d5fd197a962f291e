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
    ContainerSpec, Mount, MountType, RestartPolicy, Service, SpecEdit, SpecRepair,
};
use crate::state::registry::{image_of, lacked_program};
use crate::swarm::{ServiceStatus, Swarm};
use crate::tools::rehearse::{database_mount, replicas};

/// The programs with which a health check asks for a page, and their flags for that.
const FETCHERS: [(&str, &str); 2] = [("curl", "-f"), ("wget", "-q -O /dev/null")];
/// The shortest `--restart-window` that a remedy proposes. A longer one is used if the restart
/// attempts need more time.
const RESTART_WINDOW_NS: u64 = 30 * SECOND;
/// What images call an architecture, and what nodes call it.
const ARCHITECTURES: [(&str, &str); 3] =
    [("amd64", "x86_64"), ("arm64", "aarch64"), ("arm", "armv7l")];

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
    let (task, container) = (&service.spec.task, &service.spec.task.container);
    if container.healthcheck.is_some()
        || image_of(&swarm.kernel.settings, task).is_some_and(|it| it.health.is_some())
    {
        return None;
    }
    // An image without a version is taken for the newest, unless its options are those of Traefik
    // 1, which has no shell.
    if is_traefik_1(task) {
        return None;
    }
    let image = WellKnownImage::of(container.origin())?;
    let port = image.port.filter(|&port| {
        service
            .spec
            .endpoint
            .iter()
            .flat_map(|it| &it.ports)
            .any(|it| it.target_port == port)
    })?;
    let has = |program| WellKnownImage::has_program(container, program) == Some(true);
    let line = if image.has_tool("pg_isready") {
        "pg_isready -h 127.0.0.1".to_owned()
    } else if has("nc") {
        format!("nc -z 127.0.0.1 {port}")
    } else if has("curl") {
        // Leave out curl's `-f`, which would make a site without a start page unhealthy.
        format!("curl -s -o /dev/null http://127.0.0.1:{port}/")
    } else {
        return None;
    };
    Some(SpecEdit::HealthCheck(line))
}

/// Returns the edits that a service with a well-known image needs in order to keep running.
pub(super) fn of_image(service: &Service) -> Vec<SpecEdit> {
    let container = &service.spec.task.container;
    let Some(image) = WellKnownImage::of(container.origin()) else {
        return Vec::new();
    };
    // Propose the missing variable only if the service has no secrets. Otherwise a password belongs
    // in a secret.
    let variable = image
        .lacking(container)
        .filter(|_| container.runtime.secrets.is_empty())
        .map(|it| SpecRepair::Variable(it.to_owned()));
    let moved = image
        .stale_mount(container)
        .and_then(|(moved, is_certain)| {
            let old = container
                .mounts
                .iter()
                .find(|it| is_certain && it.target.starts_with(&moved.to))?;
            remount(
                service,
                old,
                Mount {
                    target: moved.to.clone(),
                    ..old.clone()
                },
            )
        });
    let check = lacked_program(container).and_then(|_| other_fetcher(container));
    [check, moved, variable]
        .into_iter()
        .flatten()
        .map(SpecEdit::Repair)
        .collect()
}

/// Returns the edit that keeps a service on managers. It replaces a constraint on the role, which
/// asks for workers.
pub(super) fn on_managers(service: &Service) -> SpecEdit {
    let is_of_role = |text: &String| {
        Constraint::parse(text).is_ok_and(|it| it.key().eq_ignore_ascii_case("node.role"))
    };
    let constraints = service.spec.task.placement.constraints.iter().cloned();
    let (mut of_role, others): (Vec<String>, _) = constraints.partition(is_of_role);
    let new = Some(SpecRepair::MANAGERS.to_owned());
    SpecEdit::Repair(
        of_role
            .pop()
            .map_or(SpecRepair::OnManagers, |old| SpecRepair::Constraint {
                old,
                new,
                others,
            }),
    )
}

/// Returns a repair that mounts the previous volume again, if a deployment has put another source
/// at the same path.
pub(super) fn former_volume(service: &Service, before: &Swarm) -> Option<SpecRepair> {
    let former = &before
        .kernel
        .store
        .service_by_name(service.name())?
        .spec
        .task;
    service.spec.task.container.mounts.iter().find_map(|now| {
        let old = former
            .container
            .mounts
            .iter()
            .find(|it| it.target == now.target && it.source != now.source)?;
        remount(service, now, old.clone())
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
    remount(
        service,
        shared,
        Mount {
            source,
            ..shared.clone()
        },
    )
}

/// Returns `name` without the prefix of the service's stack, as the stack file writes it.
fn unscoped<'n>(service: &Service, name: &'n str) -> &'n str {
    let stack = service.spec.annotations.labels.get(LABEL_NAMESPACE);
    stack
        .and_then(|it| name.strip_prefix(&compose::scoped(it, "")))
        .unwrap_or(name)
}

fn remount(service: &Service, old: &Mount, new: Mount) -> Option<SpecRepair> {
    (matches!(new.kind, MountType::Volume | MountType::Bind) && !new.source.is_empty()).then(|| {
        SpecRepair::Remount {
            old_target: old.target.clone(),
            written: unscoped(service, &new.source).to_owned(),
            new: Box::new(new),
        }
    })
}

/// Rewrites an HTTP health check to use `curl` or `wget`, whichever the image has.
fn other_fetcher(container: &ContainerSpec) -> Option<SpecRepair> {
    let words = container
        .healthcheck
        .as_ref()?
        .test
        .iter()
        .flat_map(|it| it.split(' '));
    let url = words
        .map(|it| it.trim_matches(['"', '\'']))
        .find(|it| it.contains("://") || it.starts_with("localhost") || it.starts_with("127."))?;
    let (program, flags) = FETCHERS
        .iter()
        .find(|it| WellKnownImage::has_program(container, it.0) == Some(true))?;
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
fn corrected(swarm: &Swarm, text: &str) -> Option<String> {
    let constraint = Constraint::parse(text)
        .ok()
        .filter(|it| it.operator() == Operator::Equal)?;
    let (key, value) = (constraint.key(), constraint.value());
    let meant = if key.eq_ignore_ascii_case("node.platform.arch") {
        ARCHITECTURES
            .iter()
            .find_map(|(of_image, of_node)| (*of_image == value).then_some(*of_node))?
    } else if key.eq_ignore_ascii_case("node.role") {
        nearest(value, ["manager", "worker"])?
    } else {
        let label = strip_prefix_fold(key, "node.labels.")?;
        let labels = || {
            swarm
                .kernel
                .store
                .nodes()
                .flat_map(|it| &it.spec.annotations.labels)
        };
        if labels().all(|(own, _)| own != label) {
            let keys = labels()
                .filter(|(_, own)| *own == value)
                .map(|(own, _)| own.as_str());
            return Some(format!("node.labels.{}=={value}", nearest(label, keys)?));
        }
        let values = swarm
            .kernel
            .store
            .nodes()
            .filter_map(|it| it.spec.annotations.labels.get(label));
        nearest(value, values.map(String::as_str))?
    };
    (meant != value).then(|| format!("{key}=={meant}"))
}

/// Returns the edits that may give the tasks of a service a node.
pub(super) fn loosened(swarm: &Swarm, service: &Service) -> Vec<SpecEdit> {
    let task = &service.spec.task;
    let (constraints, reserved) = (&task.placement.constraints, &task.resources.reservations);
    let replace = |old: &String, new| {
        let others = constraints
            .iter()
            .filter(|it| *it != old)
            .cloned()
            .collect();
        SpecEdit::Repair(SpecRepair::Constraint {
            old: old.clone(),
            new,
            others,
        })
    };
    // Keep the constraints of a service with mounts: on another node it would lack its data, or a
    // manager's Docker socket.
    let dropped = constraints
        .iter()
        .filter(|_| task.container.mounts.is_empty())
        .map(|it| replace(it, None));
    if swarm.eligible_nodes(service).next().is_none() {
        let typos = constraints
            .iter()
            .filter_map(|it| Some(replace(it, Some(corrected(swarm, it)?))));
        return typos.chain(dropped).collect();
    }
    let running = ServiceStatus::of(swarm, service).running;
    let fewer = (1..replicas(service).unwrap_or(0))
        .contains(&running)
        .then_some(SpecRepair::FewerReplicas(running));
    let smaller = [2, 4, 8]
        .into_iter()
        .filter(|_| reserved.memory_bytes > 0 || reserved.cpu_nano > 0)
        .map(|part| SpecRepair::Reserve {
            memory_mib: (reserved.memory_bytes / part) >> 20,
            cpu_milli: reserved.cpu_nano / part / 1_000_000,
        });
    let limit = task.placement.max_replicas;
    let limits = [limit.saturating_add(1), 0]
        .into_iter()
        .filter(|_| limit > 0)
        .map(SpecEdit::PerNode);
    limits
        .chain(fewer.into_iter().chain(smaller).map(SpecEdit::Repair))
        .chain(dropped)
        .collect()
}
