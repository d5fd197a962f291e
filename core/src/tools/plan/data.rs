//! What a deployment does to the data on the nodes.

use super::belongs;
use super::changes::ObjectChange;
use super::{Risk, RiskKind};
use crate::base::collections::FlatSet;
use crate::state::context::{Context, LeftData};
use crate::state::message::risk as message;
use crate::state::model::{Mount, MountType, Service, Task, TaskState};
use crate::state::store::Store;
use crate::swarm::local_data::is_local_volume;
use crate::tools::rehearse::unsaved_data;

/// Returns the risk that a moved task finds its volume empty or outdated, because the data is on
/// the previous node.
pub(super) fn left_behind(left: &LeftData) -> Risk {
    let LeftData {
        volume, new, old, ..
    } = left;
    let message = if left.is_empty {
        message::volume_empty(volume, new, old)
    } else {
        message::volume_outdated(volume, new, old)
    };
    Risk::with_full_message(RiskKind::DataLeftBehind, &left.task, message)
}

/// Returns the risks from volumes that the stack's services no longer mount, and from volume
/// changes that docker ignores.
pub(super) fn of_specs(
    before: &Context,
    after: &Context,
    stack: &str,
    changes: &[ObjectChange],
) -> Vec<Risk> {
    let is_own = |service: &Service| belongs(&service.spec.annotations.labels, stack);
    let mut risks = Vec::new();
    for old in before.store.services().filter(|it| is_own(it)) {
        let is_replaced = changes
            .iter()
            .any(|it| it.name == old.name() && it.replaced_tasks > 0);
        match after.store.service(old.id) {
            None => risks.extend(pruned(&before.store, &after.store, old)),
            Some(new) if is_replaced => {
                let lost_volumes = unmounted(old, new);
                if lost_volumes.is_empty() {
                    risks.extend(never_mounted(&before.store, old));
                }
                risks.extend(lost_volumes);
            }
            Some(_) => {}
        }
    }
    for new in after.store.services().filter(|it| is_own(it)) {
        risks.extend(mounts(new).filter_map(|mount| kept(after, new, mount)));
    }
    risks
}

fn mounts(service: &Service) -> impl Iterator<Item = &Mount> {
    service.spec.task.container.mounts.iter()
}

/// The running tasks that mount a volume, with their nodes.
fn users<'s>(store: &'s Store, volume: &'s str) -> impl Iterator<Item = (&'s Task, &'s str)> {
    let running = store
        .tasks()
        .filter(|it| it.status.state == TaskState::Running);
    let mounting = running.filter(move |task| {
        task.spec
            .container
            .mounts
            .iter()
            .any(|it| it.source == volume)
    });
    mounting.filter_map(|task| Some((&**task, store.node(task.node_id?)?.hostname())))
}

/// Returns the risks to the local volumes of a removed service. A volume is safe if another task
/// mounts it on the same node, as after a service is renamed.
fn pruned(before: &Store, after: &Store, old: &Service) -> Vec<Risk> {
    let mut risks = Vec::new();
    for volume in mounts(old)
        .filter(|it| is_local_volume(it))
        .map(|it| &it.source)
    {
        let own = users(before, volume).filter(|(task, _)| task.service_id == Some(old.id));
        for node in own.map(|(_, node)| node).collect::<FlatSet<_>>() {
            if users(after, volume).any(|(_, on)| on == node) {
                continue;
            }
            risks.push(
                match users(after, volume).find(|(task, _)| before.task(task.id).is_none()) {
                    Some((task, on)) => Risk::with_full_message(
                        RiskKind::DataLeftBehind,
                        &after.task_name(task),
                        message::volume_empty(volume, on, node),
                    ),
                    None => Risk::with_full_message(
                        RiskKind::DataPruned,
                        old.name(),
                        message::data_pruned(volume, node),
                    ),
                },
            );
        }
    }
    risks
}

/// Returns the risk of replacing a running database whose data no mount holds.
fn never_mounted(before: &Store, old: &Service) -> Option<Risk> {
    let unsaved = unsaved_data(old).filter(|it| it.is_certain)?;
    let mut tasks = before.tasks_of_service(old.id);
    if !tasks.any(|task| task.status.state == TaskState::Running) {
        return None;
    }

    let message = message::anonymous_volume(unsaved.path);
    Some(Risk::with_full_message(
        RiskKind::DataLeftBehind,
        old.name(),
        message,
    ))
}

fn unmounted(old: &Service, new: &Service) -> Vec<Risk> {
    let volumes = mounts(old).filter(|it| it.kind == MountType::Volume && !it.read_only);
    let lost = volumes.filter_map(|mount| match mount.source.as_str() {
        "" => Some(message::anonymous_volume(&mount.target)),
        volume if mounts(new).any(|it| it.source == volume) => None,
        // Report nothing if a new mount has the same driver options, since it may be the same share
        // of a file server.
        _ if !is_local_volume(mount)
            && mounts(new)
                .any(|it| it.options.volume_driver_opts == mount.options.volume_driver_opts) =>
        {
            None
        }
        volume => Some(message::volume_replaced(volume, &mount.target)),
    });
    lost.map(|it| Risk::with_full_message(RiskKind::DataLeftBehind, new.name(), it))
        .collect()
}

/// Returns a risk if a volume already exists with another driver or other options than the mount
/// has. The engine then uses the existing volume (moby `volume/service/store.go`).
fn kept(context: &Context, service: &Service, mount: &Mount) -> Option<Risk> {
    let (driver, options) = (
        mount.volume_driver.as_str(),
        &mount.options.volume_driver_opts,
    );
    if mount.kind != MountType::Volume || driver.is_empty() && options.is_empty() {
        return None;
    }
    let own = users(&context.store, &mount.source)
        .filter(|(task, _)| task.service_id == Some(service.id));
    let differs = |node: &&str| {
        let volume = context
            .volumes
            .get(*node)
            .and_then(|it| it.get(&mount.source));
        volume.is_some_and(|it| it.options != *options || !driver.is_empty() && it.driver != driver)
    };
    let nodes: FlatSet<&str> = own.map(|(_, node)| node).filter(differs).collect();
    let nodes: Vec<&str> = nodes.into_iter().collect();
    (!nodes.is_empty()).then(|| {
        Risk::with_full_message(
            RiskKind::VolumeKept,
            service.name(),
            message::volume_kept(&mount.source, &nodes),
        )
    })
}
