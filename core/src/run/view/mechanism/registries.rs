//! The registries that are away, and the images that the nodes have without them.

use serde::Serialize;

use super::slot_mates;
use crate::node::agent::find_image;
use crate::state::engine::{registry_host, split_name};
use crate::state::model::{Node, Task, TaskState};
use crate::state::registry::{is_away, local_name};
use crate::swarm::Swarm;

/// The registries that are away.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct RegistrySight {
    /// Whether an event has stopped all registries.
    pub are_all_stopped: bool,
    /// The hosts that events have stopped; with `are_all_stopped`, those that they have started
    /// again.
    pub exceptions: Vec<String>,
    /// The published ports of the registries that run in the swarm and do not serve.
    pub closed_ports: Vec<u32>,
    /// The images of these registries that tasks ask their nodes for. Empty in a large swarm.
    pub images: Vec<ImageSight>,
}

/// An image that the newest task of a slot needs, and that its node cannot pull.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct ImageSight {
    /// The node's number.
    pub node: u32,
    /// The name by which the task asks for the image: `web:1`, or `web@sha256:...`.
    pub needed: String,
    /// Whether the node has an image of that name.
    pub is_present: bool,
    /// If it has none, another name of the same repository that it has.
    pub other_name: Option<String>,
}

/// Returns `None` if all registries answer. With `is_detailed`, it also lists the images.
pub(super) fn sight(swarm: &Swarm, is_detailed: bool) -> Option<RegistrySight> {
    let stopped = swarm.kernel.images.stopped_registries();
    let closed_ports: Vec<u32> = swarm.closed_registry_ports().collect();
    if stopped.is_empty() && closed_ports.is_empty() {
        return None;
    }

    Some(RegistrySight {
        are_all_stopped: stopped.is_default,
        exceptions: stopped.exceptions.iter().cloned().collect(),
        closed_ports,
        images: super::empty_unless(is_detailed, || images(swarm)),
    })
}

fn images(swarm: &Swarm) -> Vec<ImageSight> {
    let store = &swarm.kernel.store;
    let mut images = Vec::new();
    for node in store.nodes() {
        for task in store.tasks_of_node(node.id) {
            if is_newest_on_a_node(swarm, task)
                && let Some(image) = image_sight(swarm, node, task)
                && !images.contains(&image)
            {
                images.push(image);
            }
        }
    }
    images
}

/// A rejected task counts until its successor has a node, so that a loop shows no gaps.
fn is_newest_on_a_node(swarm: &Swarm, task: &Task) -> bool {
    let counts =
        task.desired_state <= TaskState::Complete || task.status.state == TaskState::Rejected;
    counts && !slot_mates(swarm, task).any(|other| other.id > task.id && other.node_id.is_some())
}

/// Returns `None` if the registry of the task's image answers.
fn image_sight(swarm: &Swarm, node: &Node, task: &Task) -> Option<ImageSight> {
    let context = &swarm.kernel;
    let container = &task.spec.container;
    let reference = container.reference();
    if !is_away(context, registry_host(&reference)) {
        return None;
    }

    let needed = local_name(&reference);
    let store = context.images.of(node.hostname(), context.now);
    let is_present = find_image(&store, container).is_some();

    let mut other_name = None;
    if !is_present {
        let (repository, _) = split_name(&needed);
        let mut names = store.images.iter().flat_map(|image| &image.names);
        other_name = names.find(|it| split_name(it).0 == repository).cloned();
    }

    Some(ImageSight {
        node: node.id.0,
        needed,
        is_present,
        other_name,
    })
}
