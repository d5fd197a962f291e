//! Pins a service to the node on which its own task runs, so that the pin moves nothing.

use super::RemedyChange;
use crate::base::time::SimTime;
use crate::docker::cli::stack::LABEL_NAMESPACE;
use crate::docker::compose;
use crate::state::constraint::Constraint;
use crate::state::model::{Mount, Node, Service};
use crate::swarm::Swarm;
use crate::swarm::kept_data::{image_keeps_data, is_side_folder};
use crate::swarm::local_data::{is_local_data, is_local_volume};
use crate::tools::advice::rehearse::{database_mount, may_lack_manager, replicas};

/// Returns a change that pins a single replica to its node. That is its node in `before`, the swarm
/// before a deployment, if it runs there.
pub(super) fn pin(service: &Service, before: &Swarm, swarm: &Swarm) -> Option<RemedyChange> {
    // The label would go to the wrong node if the task has left its data already, or if it is a
    // proxy that may be on a worker, where it finds no routes.
    let mut moves = before.kernel.incidents.left_data(SimTime::ZERO);
    if moves.any(|it| it.service == service.name()) || may_lack_manager(swarm, service) {
        return None;
    }
    if replicas(service) != Some(1) || shares_database(swarm, service) {
        return None;
    }

    // A service that only uses the volumes of others belongs on their node. Moving it there may
    // lose what it has written, and pinning it elsewhere would keep them apart for good.
    let data_mount = mounts(service)
        .filter(|mount| {
            is_local_data(mount, &swarm.kernel.shared_paths) && is_main_user(swarm, service, mount)
        })
        .min_by_key(|mount| !is_local_volume(mount))?;

    let node = node_of(before, service).or_else(|| node_of(swarm, service))?;
    let label =
        possible_labels(service, data_mount).find(|it| is_free(swarm, it, service, node))?;
    Some(RemedyChange::Pin {
        service: service.name().to_owned(),
        label,
        node: node.hostname().to_owned(),
    })
}

/// Returns the other services that mount one of the local volumes of a service.
pub(super) fn other_volume_users<'s>(swarm: &'s Swarm, service: &Service) -> Vec<&'s str> {
    let shares_volume = |other: &Service| {
        let mut volumes = mounts(other).filter(|it| is_local_volume(it));
        volumes.any(|volume| mounts(service).any(|it| it.source == volume.source))
    };
    let services = swarm.kernel.store.services();
    services
        .filter(|other| other.id != service.id && shares_volume(other))
        .map(|other| other.name())
        .collect()
}

/// Returns the service that decides on which node the local volumes of `service` are, if that is
/// another one.
pub(crate) fn volume_owner<'s>(swarm: &'s Swarm, service: &Service) -> Option<&'s Service> {
    let volumes = || mounts(service).filter(|mount| is_local_volume(mount));
    if volumes().any(|it| is_main_user(swarm, service, it)) {
        return None;
    }

    let volume = volumes().next()?;
    let mut services = swarm.kernel.store.services().map(|it| &**it);
    services.find(|other| is_main_user(swarm, other, volume) && replicas(other) == Some(1))
}

fn mounts(service: &Service) -> impl Iterator<Item = &Mount> {
    service.spec.task.container.mounts.iter()
}

fn node_of<'s>(swarm: &'s Swarm, service: &Service) -> Option<&'s Node> {
    let store = &swarm.kernel.store;
    let mut tasks = store.tasks_of_service(store.service_by_name(service.name())?.id);
    let task = tasks.find(|it| it.is_wanted())?;
    store.node(task.node_id?).map(|it| &**it)
}

/// Whether another database has the same data directory. If both are on one node, a pin would keep
/// them there, while the files look as if they were apart.
fn shares_database(swarm: &Swarm, service: &Service) -> bool {
    let Some(mount) = database_mount(service) else {
        return false;
    };
    let services = swarm.kernel.store.services();
    services
        .filter(|other| other.id != service.id)
        .filter_map(|other| database_mount(other))
        .any(|it| it.source == mount.source)
}

/// Whether a service comes first among those that mount a volume or a path: writers before readers,
/// databases before other programs, and a backup last.
fn is_main_user(swarm: &Swarm, service: &Service, mount: &Mount) -> bool {
    let ranks = swarm.kernel.store.services().filter_map(|user| {
        let used = mounts(user).find(|it| it.source == mount.source)?;
        let is_single = replicas(user) == Some(1);
        let is_backup = is_side_folder(used) || user.name().contains("backup");
        let is_store = image_keeps_data(&user.spec.task.container);
        Some((
            used.read_only,
            is_backup,
            !is_store,
            !is_single,
            user.name(),
        ))
    });
    ranks.min().is_some_and(|(.., name)| name == service.name())
}

/// Returns the names that the label may have, the best first.
fn possible_labels(service: &Service, mount: &Mount) -> impl Iterator<Item = String> {
    // Another stack may use an external volume too, and would give its name to a second node.
    let stack = service.spec.annotations.labels.get(LABEL_NAMESPACE);
    let is_private = stack.is_none_or(|it| mount.source.starts_with(&compose::scoped(it, "")));

    let mut labels = Vec::new();
    if is_local_volume(mount) && is_private {
        labels.push(mount.source.clone());
    }
    labels.push(format!("{}_data", service.name()));
    labels.into_iter()
}

/// Whether a label would select only `node`, and change the placement of no other service.
fn is_free(swarm: &Swarm, label: &str, service: &Service, node: &Node) -> bool {
    let store = &swarm.kernel.store;
    let key = format!("node.labels.{label}");

    let is_elsewhere = store
        .nodes()
        .any(|other| other.id != node.id && other.spec.annotations.labels.contains_key(label));
    let is_asked_for = store
        .services()
        .flat_map(|it| &it.spec.task.placement.constraints)
        .flat_map(|it| Constraint::parse(it))
        .any(|it| it.key().eq_ignore_ascii_case(&key));
    let is_for_other_pin = store
        .services()
        .flat_map(|it| mounts(it))
        .any(|mount| mount.source == label && !is_main_user(swarm, service, mount));

    !is_elsewhere && !is_asked_for && !is_for_other_pin
}
