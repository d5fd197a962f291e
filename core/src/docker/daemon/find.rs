//! Finds objects by name, id or id prefix (moby `daemon/cluster/helpers.go`).

use std::sync::Arc;

use crate::base::ids::{ID_LENGTH, NodeId};
use crate::manager::control::{DataObject, Refusal};
use crate::state::context::Context;
use crate::state::model::{Network, Node, Service, Task, Volume};
use crate::state::naming::task_name;

/// Finds an object by id, name or id prefix, in this order. Ids are computed only if necessary.
fn find<T>(
    objects: &[&Arc<T>],
    kind: &str,
    text: &str,
    id_of: impl Fn(&T) -> String,
    is_named: impl Fn(&T) -> bool,
) -> Result<Arc<T>, Refusal> {
    let objects = || objects.iter().copied();
    if text.len() == ID_LENGTH
        && let Some(object) = objects().find(|object| id_of(object) == text)
    {
        return Ok(Arc::clone(object));
    }

    let mut matches: Vec<_> = objects().filter(|object| is_named(object)).collect();
    if matches.is_empty() && !text.is_empty() {
        matches = objects()
            .filter(|object| id_of(object).starts_with(text))
            .collect();
    }
    only_match(&matches, kind, text).cloned()
}

/// Refuses a text that matches no object, or several.
fn only_match<'o, T>(matches: &[&'o T], kind: &str, text: &str) -> Result<&'o T, Refusal> {
    match matches.len() {
        0 => Err(Refusal::not_found(format!("{kind} {text} not found"))),
        1 => Ok(matches[0]),
        count => Err(Refusal::invalid(format!(
            "{kind} {text} is ambiguous ({count} matches found)"
        ))),
    }
}

/// Marks the refusal of a node or a service that does not exist, which can fail a scenario.
fn with_unknown_name(refusal: Refusal) -> Refusal {
    Refusal {
        names_nothing: refusal.is_not_found(),
        ..refusal
    }
}

/// Finds a service.
pub(crate) fn service(context: &Context, text: &str) -> Result<Arc<Service>, Refusal> {
    if text.len() != ID_LENGTH
        && let Some(service) = context.store.service_by_name(text)
    {
        return Ok(Arc::clone(service));
    }

    let services: Vec<_> = context.store.services().collect();
    let id_of = |service: &Service| context.ids.text(service.id);
    let is_named = |service: &Service| service.name() == text;
    find(&services, "service", text, id_of, is_named).map_err(with_unknown_name)
}

/// Finds a secret or config.
pub(in crate::docker) fn data_object<T: DataObject>(
    context: &Context,
    text: &str,
) -> Result<Arc<T>, Refusal> {
    let objects: Vec<&Arc<T>> = T::all(&context.store).collect();
    let id_of = |object: &T| context.ids.text(object.id());
    let is_named = |object: &T| object.annotations().name == text;
    find(&objects, T::WORD, text, id_of, is_named)
}

/// Finds a cluster volume.
pub(super) fn volume(context: &Context, text: &str) -> Result<Arc<Volume>, Refusal> {
    let volumes: Vec<&Arc<Volume>> = context.store.volumes().collect();
    let id_of = |volume: &Volume| context.ids.text(volume.id);
    let is_named = |volume: &Volume| volume.annotations.name == text;
    find(&volumes, "volume", text, id_of, is_named)
}

/// Finds a node; `self` is the node of the engine.
pub(in crate::docker) fn node(
    context: &Context,
    text: &str,
    at: Option<NodeId>,
) -> Result<Arc<Node>, Refusal> {
    if text == "self"
        && let Some(node) = at.and_then(|at| context.store.node(at))
    {
        return Ok(Arc::clone(node));
    }

    let nodes: Vec<_> = context.store.nodes().collect();
    let id_of = |node: &Node| context.ids.text(node.id);
    let is_named = |node: &Node| node.hostname() == text;
    find(&nodes, "node", text, id_of, is_named).map_err(with_unknown_name)
}

/// Finds a task by id, by full name (`web.1.<id>`), or by id prefix.
pub(crate) fn task(context: &Context, text: &str) -> Result<Arc<Task>, Refusal> {
    let tasks: Vec<_> = context.store.tasks().collect();
    let id_of = |task: &Task| context.ids.text(task.id);
    let is_named = |task: &Task| text.contains('.') && task_name(context, task) == text;
    find(&tasks, "task", text, id_of, is_named)
}

/// Finds a network of the swarm, including the predefined ones.
pub(crate) fn network(context: &Context, text: &str) -> Result<Arc<Network>, Refusal> {
    let is_named = |network: &Network| network.name() == text;
    let mut named = context
        .store
        .networks_by_name(text)
        .filter(|network| is_named(network));
    if let (Some(network), None) = (named.next(), named.next())
        && text.len() != ID_LENGTH
    {
        return Ok(Arc::clone(network));
    }

    let networks: Vec<_> = context.store.networks().collect();
    let id_of = |network: &Network| context.ids.text(network.id);
    find(&networks, "network", text, id_of, is_named)
}

/// Finds one of several objects, by id, name or id prefix.
pub(super) fn among<'o, T>(
    objects: &'o [T],
    kind: &str,
    text: &str,
    id_of: impl Fn(&T) -> &str,
    name_of: impl Fn(&T) -> &str,
) -> Result<&'o T, Refusal> {
    if let Some(object) = objects.iter().find(|object| id_of(object) == text) {
        return Ok(object);
    }

    let mut matches: Vec<&T> = objects.iter().filter(|it| name_of(it) == text).collect();
    if matches.is_empty() && !text.is_empty() {
        matches = objects
            .iter()
            .filter(|object| id_of(object).starts_with(text))
            .collect();
    }
    only_match(&matches, kind, text)
}
