//! Finds what a name means: a task, a service or a node.

use std::fmt;

use serde::Serialize;

use super::{NodeExplanation, ServiceExplanation, Why, ask};
use crate::base::collections::BTreeSet;
use crate::base::diagnostic::nearest;
use crate::docker::cli::stack::LABEL_NAMESPACE;
use crate::docker::compose::scoped;
use crate::run::simulation::Simulation;
use crate::state::model::{Node, TaskName};
use crate::state::store::Store;

/// The error about an unknown name lists at most this many known ones.
const NAME_COUNT_MAX: usize = 8;

/// The explanation of a task, a service or a node.
#[derive(Clone, Debug, Serialize)]
#[serde(untagged)]
#[non_exhaustive]
pub enum AnyExplanation {
    /// The name means a task.
    Task(Box<Why>),
    /// The name means a service.
    Service(ServiceExplanation),
    /// The name means a node.
    Node(NodeExplanation),
}

/// Explains whatever has this name. A task comes first, also by the beginning of its ID.
/// `service:NAME` and `node:NAME` are unambiguous. The name of a stack can be left out of that of
/// its service or task.
pub fn ask_about(run: &Simulation, name: &str) -> Result<AnyExplanation, String> {
    let store = &run.swarm().kernel.store;
    if let Some(service) = name.strip_prefix("service:") {
        let service = with_stack_name(store, service)?;
        return ask_about_service(run, &service).map(AnyExplanation::Service);
    }
    if let Some(node) = name.strip_prefix("node:") {
        return ask_about_node(run, node).map(AnyExplanation::Node);
    }

    let name = match find_node(store, name) {
        Some(_) => name,
        None => &with_stack_name(store, name)?,
    };
    let meanings = qualified_names(store, name);
    let is_task = run.find_task(name).is_some();
    match &meanings[..] {
        [only] if !is_task => ask_about(run, only),
        [service, node] if !is_task => Err(format!(
            "{name} is a service and a node; write {service} or {node}"
        )),
        _ => explain_as_task(run, name, meanings),
    }
}

/// Turns `db` into `shop_db` and `db.1` into `shop_db.1`, unless a service is called `db`. Returns
/// any other name unchanged. Fails if several stacks have that service.
fn with_stack_name(store: &Store, name: &str) -> Result<String, String> {
    let short = TaskName::parse(name).service;
    if store.service_by_name(name).is_some() || store.service_by_name(short).is_some() {
        return Ok(name.to_owned());
    }

    let mut full_names = Vec::new();
    for service in store.services() {
        if let Some(stack) = service.spec.annotations.labels.get(LABEL_NAMESPACE)
            && service.name() == scoped(stack, short)
        {
            full_names.push(scoped(stack, name));
        }
    }

    if full_names.len() > 1 {
        let names = full_names.join(" or ");
        return Err(format!(
            "several stacks have a service {short}; write {names}"
        ));
    }
    Ok(full_names.pop().unwrap_or_else(|| name.to_owned()))
}

/// Returns those of `service:NAME` and `node:NAME` that exist, in this order.
fn qualified_names(store: &Store, name: &str) -> Vec<String> {
    let mut names = Vec::new();
    if store.service_by_name(name).is_some() {
        names.push(format!("service:{name}"));
    }
    if find_node(store, name).is_some() {
        names.push(format!("node:{name}"));
    }
    names
}

/// Explains a task and mentions the other `meanings` of its name, or says that the name is unknown.
fn explain_as_task(
    run: &Simulation,
    name: &str,
    meanings: Vec<String>,
) -> Result<AnyExplanation, String> {
    match ask(run, name) {
        Ok(mut answer) => {
            answer.other_meanings = meanings;
            Ok(AnyExplanation::Task(Box::new(answer)))
        }
        // A name with a dot looks like that of a task, so its error suggests only tasks.
        Err(task_error) if name.contains('.') => Err(task_error),
        Err(_) => Err(unknown_name_error(
            run,
            "task, service or node",
            name,
            &explainable_names(run),
        )),
    }
}

/// Explains where the tasks of a service are, and why.
pub(crate) fn ask_about_service(
    run: &Simulation,
    name: &str,
) -> Result<ServiceExplanation, String> {
    let store = &run.swarm().kernel.store;
    match store.service_by_name(name) {
        Some(service) => ServiceExplanation::new(run, service),
        None => Err(unknown_name_error(
            run,
            "service",
            name,
            &service_names(store),
        )),
    }
}

/// Explains what runs on a node, and why the other services have no task there.
pub(crate) fn ask_about_node(run: &Simulation, name: &str) -> Result<NodeExplanation, String> {
    let store = &run.swarm().kernel.store;
    match find_node(store, name) {
        Some(node) => Ok(NodeExplanation::new(run, node)),
        None => Err(unknown_name_error(run, "node", name, &node_names(store))),
    }
}

/// Returns the names of all services, nodes and tasks.
pub fn explainable_names(run: &Simulation) -> Vec<String> {
    let store = &run.swarm().kernel.store;
    [service_names(store), node_names(store), task_names(store)].concat()
}

/// Finds a node by its hostname. A machine that has joined again has several nodes, and the newest
/// one is returned.
pub(super) fn find_node<'s>(store: &'s Store, name: &str) -> Option<&'s Node> {
    store
        .nodes()
        .rfind(|it| it.hostname() == name)
        .map(|it| &**it)
}

fn service_names(store: &Store) -> Vec<String> {
    store.services().map(|it| it.name().to_owned()).collect()
}

fn node_names(store: &Store) -> Vec<String> {
    store.nodes().map(|it| it.hostname().to_owned()).collect()
}

pub(super) fn task_names(store: &Store) -> Vec<String> {
    let names: BTreeSet<String> = store.tasks().map(|it| store.task_name(it)).collect();
    Vec::from_iter(names)
}

/// Returns the error for a name that means nothing, with the nearest name or the first ones.
pub(super) fn unknown_name_error(
    run: &Simulation,
    what: &str,
    name: &str,
    names: &[String],
) -> String {
    let hint = if names.is_empty() {
        ", nor any other".to_owned()
    } else if let Some(near) = nearest(name, names.iter().map(String::as_str)) {
        format!("; did you mean {near}?")
    } else if names.len() <= NAME_COUNT_MAX {
        format!("; there are {}", names.join(", "))
    } else {
        let shown = names[..NAME_COUNT_MAX].join(", ");
        format!(
            "; there are {shown} and {} more",
            names.len() - NAME_COUNT_MAX
        )
    };
    format!("there is no {what} {name} at {}{hint}", run.moment().time)
}

impl fmt::Display for AnyExplanation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Task(task) => task.fmt(f),
            Self::Service(service) => service.fmt(f),
            Self::Node(node) => node.fmt(f),
        }
    }
}
