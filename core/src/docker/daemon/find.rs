//! Finds objects by name, id or id prefix (moby `daemon/cluster/helpers.go`).

use std::sync::Arc;

use crate::base::ids::{ID_LENGTH, NodeId};
use crate::manager::control::{DataObject, Refusal};
use crate::state::context::Context;
use crate::state::model::{Labels, Network, Node, Service, Task, Volume};
use crate::state::naming::task_name;

/// The number of matching objects.
enum MatchCount<T> {
    One(T),
    None,
    Several(usize),
}

/// Finds an object by id, name or id prefix, in this order. Ids are computed only if necessary.
fn find<T>(
    objects: impl Iterator<Item = T> + Clone,
    id: impl Fn(&T) -> String,
    is_named: impl Fn(&T) -> bool,
    text: &str,
) -> MatchCount<T> {
    if text.len() == ID_LENGTH
        && let Some(object) = objects.clone().find(|object| id(object) == text)
    {
        return MatchCount::One(object);
    }
    let mut found: Vec<T> = objects.clone().filter(is_named).collect();
    if found.is_empty() && !text.is_empty() {
        found = objects
            .filter(|object| id(object).starts_with(text))
            .collect();
    }
    match found.len() {
        0 => MatchCount::None,
        1 => found.pop().map_or(MatchCount::None, MatchCount::One),
        count => MatchCount::Several(count),
    }
}

fn refuse(kind: &str, text: &str, several: Option<usize>) -> Refusal {
    match several {
        None => Refusal::not_found(format!("{kind} {text} not found")),
        Some(count) => Refusal::invalid(format!(
            "{kind} {text} is ambiguous ({count} matches found)"
        )),
    }
}

/// Finds a service.
pub(crate) fn service(context: &Context, text: &str) -> Result<Arc<Service>, Refusal> {
    if text.len() != ID_LENGTH
        && let Some(service) = context.store.service_by_name(text)
    {
        return Ok(Arc::clone(service));
    }
    let id = |service: &&Arc<Service>| context.ids.text(service.id);
    let services: Vec<_> = context.store.services().collect();
    match find(
        services.into_iter(),
        id,
        |service| service.name() == text,
        text,
    ) {
        MatchCount::One(service) => Ok(Arc::clone(service)),
        MatchCount::None => Err(refuse("service", text, None)),
        MatchCount::Several(count) => Err(refuse("service", text, Some(count))),
    }
}

/// Finds a secret or config.
pub(in crate::docker) fn data_object<T: DataObject>(
    context: &Context,
    text: &str,
) -> Result<Arc<T>, Refusal> {
    let objects: Vec<&Arc<T>> = T::all(&context.store).collect();
    match find(
        objects.into_iter(),
        |object| context.ids.text(object.id()),
        |object| object.annotations().name == text,
        text,
    ) {
        MatchCount::One(object) => Ok(Arc::clone(object)),
        MatchCount::None => Err(refuse(T::WORD, text, None)),
        MatchCount::Several(count) => Err(refuse(T::WORD, text, Some(count))),
    }
}

/// Finds a cluster volume.
pub(super) fn volume(context: &Context, text: &str) -> Result<Arc<Volume>, Refusal> {
    let volumes: Vec<&Arc<Volume>> = context.store.volumes().collect();
    match find(
        volumes.into_iter(),
        |volume| context.ids.text(volume.id),
        |volume| volume.annotations.name == text,
        text,
    ) {
        MatchCount::One(volume) => Ok(Arc::clone(volume)),
        MatchCount::None => Err(refuse("volume", text, None)),
        MatchCount::Several(count) => Err(refuse("volume", text, Some(count))),
    }
}

/// Whether labels match a filter `key=value` or `key`.
pub(super) fn has_label(labels: &Labels, wanted: &str) -> bool {
    let (key, value) = wanted.split_once('=').unwrap_or((wanted, ""));
    let found = labels.get(key);
    found.is_some_and(|found| value.is_empty() || found == value)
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
    let id = |node: &&Arc<Node>| context.ids.text(node.id);
    let nodes: Vec<_> = context.store.nodes().collect();
    match find(nodes.into_iter(), id, |node| node.hostname() == text, text) {
        MatchCount::One(node) => Ok(Arc::clone(node)),
        MatchCount::None => Err(refuse("node", text, None)),
        MatchCount::Several(count) => Err(refuse("node", text, Some(count))),
    }
}

/// Finds a task by id, by full name (`web.1.<id>`), or by id prefix.
pub(crate) fn task(context: &Context, text: &str) -> Result<Arc<Task>, Refusal> {
    let id = |task: &&Arc<Task>| context.ids.text(task.id);
    let tasks: Vec<_> = context.store.tasks().collect();
    let is_named = |task: &&Arc<Task>| text.contains('.') && task_name(context, task) == text;
    match find(tasks.into_iter(), id, is_named, text) {
        MatchCount::One(task) => Ok(Arc::clone(task)),
        MatchCount::None => Err(refuse("task", text, None)),
        MatchCount::Several(count) => Err(refuse("task", text, Some(count))),
    }
}

/// Finds a network of the swarm, including the predefined ones.
pub(crate) fn network(context: &Context, text: &str) -> Result<Arc<Network>, Refusal> {
    let id = |network: &&Arc<Network>| context.ids.text(network.id);
    let mut named = (context.store.networks_by_name(text)).filter(|it| it.name() == text);
    if let (Some(network), None) = (named.next(), named.next())
        && text.len() != ID_LENGTH
    {
        return Ok(Arc::clone(network));
    }
    let networks: Vec<_> = context.store.networks().collect();
    match find(
        networks.into_iter(),
        id,
        |network| network.name() == text,
        text,
    ) {
        MatchCount::One(network) => Ok(Arc::clone(network)),
        MatchCount::None => Err(refuse("network", text, None)),
        MatchCount::Several(count) => Err(refuse("network", text, Some(count))),
    }
}

/// Finds one of several objects, by id, name or id prefix.
pub(super) fn among<'o, T>(
    objects: &'o [T],
    kind: &str,
    text: &str,
    id_and_name: impl Fn(&T) -> (&str, &str),
) -> Result<&'o T, Refusal> {
    if let Some(object) = objects.iter().find(|object| id_and_name(object).0 == text) {
        return Ok(object);
    }
    let mut found: Vec<&T> = objects
        .iter()
        .filter(|object| id_and_name(object).1 == text)
        .collect();
    if found.is_empty() && !text.is_empty() {
        found = objects
            .iter()
            .filter(|object| id_and_name(object).0.starts_with(text))
            .collect();
    }
    match found.as_slice() {
        [] => Err(refuse(kind, text, None)),
        [object] => Ok(object),
        several => Err(refuse(kind, text, Some(several.len()))),
    }
}
