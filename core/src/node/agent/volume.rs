//! Mounts: local volumes, and paths of the node's file system.
//!
//! Upstream: moby `daemon/volume/service`, `daemon/volume/mounts/linux_parser.go`. A volume is
//! created on a node with the first container that uses it there, and stays when the container is
//! removed. A task that moves to another node gets an empty volume there.
//!
//! Not modelled: anonymous volumes of tasks, and the plugins behind drivers other than `local`.

use std::sync::Arc;

use crate::base::ids::{NodeId, TaskId};
use crate::state::context::{Context, FaultEvent, LeftData, WorkloadTrait};
use crate::state::model::{
    Availability, LocalVolume, Mount, MountType, NodeState, SlotKey, Task, TaskSpec, TaskState,
};
use crate::state::template::expand_templates;

/// The driver of volumes on the node's own disk.
pub(crate) const LOCAL: &str = "local";

/// Returns an error if the source of a bind mount does not exist on the node.
pub(super) fn check_binds(context: &Context, node: NodeId, spec: &TaskSpec) -> Result<(), String> {
    spec.container
        .mounts
        .iter()
        .filter(|mount| mount.kind == MountType::Bind)
        .try_for_each(|mount| check_path(context, node, &mount.source))
}

/// Creates the missing volumes of a new container.
pub(super) fn mount(context: &mut Context, node: NodeId, task: TaskId, spec: &TaskSpec) {
    for mount in &spec.container.mounts {
        if mount.kind == MountType::Volume && !mount.source.is_empty() {
            ensure_volume(context, node, Some(task), mount);
        }
    }
}

/// Creates the volumes of a task from before the simulation.
pub(crate) fn adopt_volumes(context: &mut Context, node: NodeId, task: &Task) {
    let spec = expand_templates(context, node, task).unwrap_or_else(|_| Arc::clone(&task.spec));
    for mount in &spec.container.mounts {
        if mount.kind == MountType::Volume && !mount.source.is_empty() {
            ensure_volume(context, node, None, mount);
        }
    }
}

/// A path that the scenario lists for some nodes is missing on all others.
pub(crate) fn check_path(context: &Context, node: NodeId, path: &str) -> Result<(), String> {
    let Some(nodes) = context.settings.paths.get(path) else {
        return Ok(());
    };
    if nodes.contains(&context.machine(node).hostname) {
        return Ok(());
    }
    Err(format!(
        "invalid mount config for type \"bind\": bind source path does not exist: {path}"
    ))
}

/// Whether the data of a volume is on the disk of its node. With driver options it may be on a file
/// server that all nodes share.
pub(crate) fn stays_on_node(volume: &LocalVolume) -> bool {
    volume.driver == LOCAL && volume.options.is_empty()
}

/// Creates a volume unless the node has it. `task` is the new task that needs it.
fn ensure_volume(context: &mut Context, node: NodeId, task: Option<TaskId>, mount: &Mount) {
    let name = &mount.source;
    let now = context.now;
    let host = context.machine(node).hostname.clone();
    let volumes = context.volumes.entry(host).or_default();
    let is_empty = !volumes.contains_key(name);
    let volume = volumes.entry(name.clone()).or_insert_with(|| LocalVolume {
        driver: match mount.volume_driver.as_str() {
            "" => LOCAL.to_owned(),
            driver => driver.to_owned(),
        },
        labels: mount.options.volume_labels.clone(),
        options: mount.options.volume_driver_opts.clone(),
        created_at: now,
    });

    if stays_on_node(volume)
        && let Some(task) = task
        && let Some(left) = left_behind(context, node, task, name, is_empty)
    {
        if is_empty {
            context.record_fault(FaultEvent::DataLeft(Box::new(left.clone())));
        }

        let service = context.store.service_by_name(&left.service);
        let workloads = &context.workloads;
        if !service.is_some_and(|it| workloads.states(it, WorkloadTrait::KeepsNothing)) {
            context.incidents.note_left_data(now, left);
        }
    }
}

/// The data that a task leaves behind, if an earlier one in the same slot used the volume `name` on
/// another node. `is_empty` says that the volume on `node` was just created; otherwise it may be an
/// old copy.
fn left_behind(
    context: &Context,
    node: NodeId,
    task: TaskId,
    name: &str,
    is_empty: bool,
) -> Option<LeftData> {
    let store = &context.store;
    let task = store.task(task)?;
    let service = store.service(task.service_id?)?;
    // The task of a global service has no slot, and never moves to another node.
    let SlotKey::Slot(slot) = task.slot_key() else {
        return None;
    };

    let old_node = if is_empty {
        last_node_with_copy(context, node, task, name)?
    } else {
        node_with_newer_copy(context, node, task, name)?
    };

    let host = |id: NodeId| store.node(id).map_or("?", |node| node.hostname());
    Some(LeftData {
        service: service.name().to_owned(),
        task: format!("{}.{slot}", service.name()),
        volume: name.to_owned(),
        new: host(node).to_owned(),
        old: host(old_node).to_owned(),
        is_empty,
    })
}

/// Returns the last node other than `node` that had a task in the same slot and has the volume.
fn last_node_with_copy(context: &Context, node: NodeId, task: &Task, name: &str) -> Option<NodeId> {
    context
        .store
        .tasks_of_slot(task.service_id?, task.slot_key())
        .filter(|other| other.id < task.id)
        .filter_map(|other| other.node_id)
        .filter(|&other| other != node && has_volume(context, other, name))
        .last()
}

/// Returns where a task's slot last used a volume, if that makes the copy on `node` an old one.
fn node_with_newer_copy(
    context: &Context,
    node: NodeId,
    task: &Task,
    name: &str,
) -> Option<NodeId> {
    let last_user = context
        .store
        .tasks_of_slot(task.service_id?, task.slot_key())
        .filter(|other| other.id < task.id && has_started_with(other, name))
        .last()?;
    let last_node = last_user.node_id?;
    let has_other_copy = last_node != node && has_volume(context, last_node, name);

    // A volume that another task keeps up to date is not an old copy.
    let is_current =
        || is_in_use(context, node, name) || is_swap(context, last_user, task, node, name);
    (has_other_copy && !is_current()).then_some(last_node)
}

/// Whether the `new` task of a slot only swaps nodes with another replica. That one has last run on
/// `node`, or has gone from there to the node of the `old` task, which can still take it.
fn is_swap(context: &Context, old: &Task, new: &Task, node: NodeId, name: &str) -> bool {
    let store = &context.store;
    let (Some(service), Some(old_node)) = (new.service_id, old.node_id) else {
        return false;
    };
    let takes_tasks = store.node(old_node).is_some_and(|it| {
        it.spec.availability == Availability::Active && it.status.state == NodeState::Ready
    });
    if !takes_tasks || old.spec.placement != new.spec.placement {
        return false;
    }

    let mut other_replicas = store
        .tasks_of_node(node)
        .filter(|other| other.service_id == new.service_id && other.slot != new.slot);
    other_replicas.any(|other| {
        let tasks = store.tasks_of_slot(service, other.slot_key());
        let users = tasks.filter(|task| has_started_with(task, name));
        let nodes: Vec<NodeId> = users.filter_map(|task| task.node_id).collect();
        nodes.ends_with(&[node]) || nodes.ends_with(&[node, old_node])
    })
}

fn has_started_with(task: &Task, name: &str) -> bool {
    task.status.container.is_some() && mounts_volume(task, name)
}

fn has_volume(context: &Context, node: NodeId, name: &str) -> bool {
    context
        .store
        .node(node)
        .and_then(|node| context.volumes.get(node.hostname()))
        .is_some_and(|volumes| volumes.contains_key(name))
}

fn mounts_volume(task: &Task, name: &str) -> bool {
    let mounts = &task.spec.container.mounts;
    mounts.iter().any(|mount| mount.source == name)
}

/// Whether a task that runs on a node, and should keep running, mounts a volume.
fn is_in_use(context: &Context, node: NodeId, name: &str) -> bool {
    context.store.tasks_of_node(node).any(|task| {
        task.status.state == TaskState::Running && task.is_wanted() && mounts_volume(task, name)
    })
}
