//! Mounts: local volumes, and paths of the node's file system.
//!
//! Upstream: moby `daemon/volume/service`, `daemon/volume/mounts/linux_parser.go`. A volume is
//! created on a node with the first container that uses it there, and stays when the container is
//! removed. A task that moves to another node gets an empty volume there.
//!
//! Not modelled: anonymous volumes of tasks, and the plugins behind drivers other than `local`.

use std::sync::Arc;

use crate::base::ids::{NodeId, TaskId};
use crate::state::context::{Context, RecordKind};
use crate::state::message::{Message, fault};
use crate::state::model::{LocalVolume, Mount, MountType, SlotKey, Task, TaskSpec};
use crate::state::template::expand_templates;

/// The driver of volumes on the node's own disk.
pub const LOCAL: &str = "local";

/// Prepares the mounts of a new container: creates missing volumes. Returns an error if a path does
/// not exist on the node.
pub(super) fn mount(
    context: &mut Context,
    node: NodeId,
    task: TaskId,
    spec: &TaskSpec,
) -> Result<(), String> {
    for mount in &spec.container.mounts {
        match mount.kind {
            MountType::Bind => check_path(context, node, &mount.source)?,
            MountType::Volume if !mount.source.is_empty() => make(context, node, Some(task), mount),
            _ => {}
        }
    }
    Ok(())
}

/// Creates the volumes of a task from before the simulation.
pub(crate) fn adopt_volumes(context: &mut Context, node: NodeId, task: &Task) {
    let spec = expand_templates(context, node, task).unwrap_or_else(|_| Arc::clone(&task.spec));
    for mount in &spec.container.mounts {
        if mount.kind == MountType::Volume && !mount.source.is_empty() {
            make(context, node, None, mount);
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

/// Whether the data of a volume is on the disk of its node. With driver options it may be on a file server that
/// all nodes share.
pub(crate) fn stays_on_node(volume: &LocalVolume) -> bool {
    volume.driver == LOCAL && volume.options.is_empty()
}

/// Creates a volume unless the node has it. `task` is the new task that needs it.
fn make(context: &mut Context, node: NodeId, task: Option<TaskId>, mount: &Mount) {
    let name = &mount.source;
    let host = context.machine(node).hostname.clone();
    if context
        .volumes
        .get(&host)
        .is_some_and(|volumes| volumes.contains_key(name))
    {
        return;
    }
    let driver = match mount.volume_driver.as_str() {
        "" => LOCAL,
        driver => driver,
    };
    let volume = LocalVolume {
        driver: driver.to_owned(),
        labels: mount.options.volume_labels.clone(),
        options: mount.options.volume_driver_opts.clone(),
        created_at: context.now,
    };
    if stays_on_node(&volume)
        && let Some(what) = task.and_then(|task| left_behind(context, node, task, name))
    {
        context
            .trace
            .record(context.now, RecordKind::Fault { what, lost: None });
    }
    context
        .volumes
        .entry(host)
        .or_default()
        .insert(name.clone(), volume);
}

/// A notice, if an earlier task in the same slot used this volume on another node.
fn left_behind(context: &Context, node: NodeId, task: TaskId, name: &str) -> Option<Message> {
    let store = &context.store;
    let task = store.task(task)?;
    let service = store.service(task.service_id?)?;
    let SlotKey::Slot(slot) = task.slot_key() else {
        return None;
    };
    let has_it = |other: &NodeId| {
        let volumes = store
            .node(*other)
            .and_then(|other| context.volumes.get(other.hostname()));
        *other != node && volumes.is_some_and(|volumes| volumes.contains_key(name))
    };
    let before = store.tasks_of_slot(service.id, task.slot_key());
    let before = before.filter(|other| other.id < task.id);
    let old_node = before
        .filter_map(|other| other.node_id)
        .filter(has_it)
        .last()?;
    let host = |id: NodeId| store.node(id).map_or("?", |node| node.hostname());
    let (old, new) = (host(old_node), host(node));
    let task = format!("{}.{slot}", service.name());
    Some(fault::volume_left_behind(&task, name, new, old))
}
