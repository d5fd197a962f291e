//! What a deployment does to the data on the nodes.

use super::belongs;
use super::changes::ObjectChange;
use super::risks::{Risk, RiskKind};
use crate::base::collections::FlatSet;
use crate::state::context::{Context, Record, RecordKind};
use crate::state::message::{Message, fault, risk as message};
use crate::state::model::{Mount, MountType, Service, Task, TaskState};
use crate::state::store::Store;
use crate::tools::local_data::is_local_volume;

/// Whether a fault is that a task has moved and its volume has not.
pub(crate) fn is_left_behind(fault: &Message) -> bool {
    fault.code() == "fault.volume_left_behind"
}

/// Volumes that a moved task finds empty, because the data is on the previous node.
pub(super) fn left_behind<'r>(records: impl Iterator<Item = &'r Record>) -> Vec<Risk> {
    let faults = records.filter_map(|record| match &record.what {
        RecordKind::Fault { what, .. } if is_left_behind(what) => Some(what),
        _ => None,
    });
    faults.map(moved).collect()
}

fn moved(what: &Message) -> Risk {
    let task = what.arg("task").map(ToString::to_string);
    let (task, text) = (task.unwrap_or_default(), what.to_string());
    // The task is the subject of the risk already.
    let text = text.strip_prefix(&task).unwrap_or(&text).trim_start();
    Risk::told(
        RiskKind::DataLeftBehind,
        &task,
        message::data_left_behind(text),
    )
}

/// Volumes that the services of a stack no longer mount, and those that docker does not change.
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
                risks.extend(unmounted(old, new));
                risks.extend(outdated(before, &after.store, new));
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

/// A service that is renamed keeps its data if the new one runs on the same node.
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
                    Some((task, on)) => moved(&fault::volume_left_behind(
                        &after.task_name(task),
                        volume,
                        on,
                        node,
                    )),
                    None => Risk::told(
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

fn unmounted(old: &Service, new: &Service) -> Vec<Risk> {
    let volumes = mounts(old).filter(|it| it.kind == MountType::Volume && !it.read_only);
    let lost = volumes.filter_map(|mount| match mount.source.as_str() {
        "" => Some(message::anonymous_volume(&mount.target)),
        volume if mounts(new).any(|it| it.source == volume) => None,
        // The same options may name the same share of a file server.
        _ if !is_local_volume(mount)
            && mounts(new)
                .any(|it| it.options.volume_driver_opts == mount.options.volume_driver_opts) =>
        {
            None
        }
        volume => Some(message::volume_replaced(volume, &mount.target)),
    });
    lost.map(|it| Risk::told(RiskKind::DataLeftBehind, new.name(), it))
        .collect()
}

/// Tasks that move to a node that has a volume of the same name from earlier.
fn outdated(before: &Context, after: &Store, service: &Service) -> Vec<Risk> {
    let mut risks = Vec::new();
    for volume in mounts(service)
        .filter(|it| is_local_volume(it))
        .map(|it| &it.source)
    {
        for (task, node) in
            users(after, volume).filter(|(task, _)| task.service_id == Some(service.id))
        {
            let earlier = before.store.tasks_of_slot(service.id, task.slot_key());
            let earlier = earlier.filter(|it| {
                it.status.container.is_some()
                    && it
                        .spec
                        .container
                        .mounts
                        .iter()
                        .any(|it| it.source == *volume)
            });
            let last = earlier
                .max_by_key(|it| it.id)
                .and_then(|it| before.store.node(it.node_id?));
            let is_unused = before
                .volumes
                .get(node)
                .is_some_and(|it| it.contains_key(volume))
                && users(&before.store, volume).all(|(_, on)| on != node);
            if let Some(last) = last.filter(|it| it.hostname() != node && is_unused) {
                let message = message::volume_outdated(volume, node, last.hostname());
                risks.push(Risk::told(
                    RiskKind::DataLeftBehind,
                    &after.task_name(task),
                    message,
                ));
            }
        }
    }
    risks
}

/// An engine uses the volume that it has, whatever a mount says (moby `volume/service/store.go`).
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
        Risk::told(
            RiskKind::VolumeKept,
            service.name(),
            message::volume_kept(&mount.source, &nodes),
        )
    })
}
