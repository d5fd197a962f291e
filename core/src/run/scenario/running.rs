//! Tasks that exist in the swarm from the start, and where they run.

use std::fmt;

use serde::de::value::MapAccessDeserializer;
use serde::de::{Deserializer, Error, MapAccess, Visitor};
use serde::{Deserialize, Serialize};

use super::check::Checker;
use super::{Existing, NodeSetup};
use crate::base::collections::{BTreeMap, BTreeSet, CollectTree as _, FlatMap};
use crate::base::diagnostic::Code;
use crate::base::yaml::NodeRef;
use crate::state::model::ServiceMode;

/// A task that exists from the start.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ExistingTask {
    /// The name of its service.
    pub service: String,
    /// Its slot; 0 if the service has one task on each node.
    pub slot: u64,
    /// The hostname of its node.
    pub node: String,
    /// Whether it has run to completion, as the tasks of jobs do. Otherwise it is running.
    pub is_complete: bool,
}

/// The tasks of each service, by its name.
pub(super) type TasksFile = BTreeMap<String, Vec<TaskFile>>;

/// The node of a task, or more about it.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Task"))]
#[serde(untagged)]
pub(super) enum TaskFile {
    /// The name of its node.
    Node(String),
    /// A task with more than its node.
    Full(FullTaskFile),
}

/// A task with more than its node.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "FullTask"))]
#[serde(deny_unknown_fields)]
pub(super) struct FullTaskFile {
    /// The name of its node.
    node: String,
    /// Its slot; by default the one after that of the task above it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    slot: Option<u64>,
    /// Whether it has run to completion, as the tasks of jobs do.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    complete: Option<bool>,
}

impl<'de> Deserialize<'de> for TaskFile {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Reader;

        impl<'de> Visitor<'de> for Reader {
            type Value = TaskFile;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("the name of a node")
            }

            fn visit_str<E: Error>(self, name: &str) -> Result<TaskFile, E> {
                Ok(TaskFile::Node(name.to_owned()))
            }

            fn visit_u64<E: Error>(self, name: u64) -> Result<TaskFile, E> {
                Ok(TaskFile::Node(name.to_string()))
            }

            fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<TaskFile, A::Error> {
                FullTaskFile::deserialize(MapAccessDeserializer::new(map)).map(TaskFile::Full)
            }
        }

        deserializer.deserialize_any(Reader)
    }
}

/// The first slot of a service. Those of jobs are numbered from 0.
const fn first_slot(mode: ServiceMode) -> u64 {
    match mode {
        ServiceMode::Replicated { .. } => 1,
        _ => 0,
    }
}

/// Resolves the tasks and checks that each has a service, a node and a slot of its own.
pub(super) fn from_file(
    file: Option<&TasksFile>,
    tree: Option<NodeRef<'_>>,
    existing: &Existing,
    nodes: &[NodeSetup],
    checker: &mut Checker<'_>,
) -> Option<Vec<ExistingTask>> {
    let (file, tree) = (file?, tree?);
    let services: FlatMap<&str, ServiceMode> = existing
        .services
        .iter()
        .map(|placed| (placed.what.name.as_str(), placed.what.mode.to_model()))
        .collect_tree();
    let joined = nodes.iter().filter(|node| node.joined);
    let hostnames: BTreeSet<&str> = joined.map(|node| node.name.as_str()).collect_tree();
    let mut tasks = Vec::new();
    // In the order of the services' names, so that a saved file gives the same run.
    for (service, own) in file {
        let service = service.as_str();
        let Some((key, list)) = tree.entry(service) else {
            continue;
        };
        let Some(&mode) = services.get(service) else {
            let message = format!("`cluster.services` has no service `{service}`");
            checker.unknown_word(key.span(), message, service, services.keys().copied());
            continue;
        };
        let mut taken: BTreeSet<String> = BTreeSet::new();
        let mut next = first_slot(mode);
        for (task, tree) in own.iter().zip(list.elements()) {
            let full = match task {
                TaskFile::Node(node) => FullTaskFile {
                    node: node.clone(),
                    ..FullTaskFile::default()
                },
                TaskFile::Full(full) => full.clone(),
            };
            let slot = full.slot.unwrap_or(next);
            next = slot.saturating_add(1);
            let is_complete = full.complete.unwrap_or(false);
            if !hostnames.contains(full.node.as_str()) {
                let message = format!("no node `{}` is part of the swarm", full.node);
                let known = hostnames.iter().copied();
                checker.unknown_word(tree.span(), message, &full.node, known);
                continue;
            }
            if is_complete && !mode.is_job() {
                let message = format!("`{service}` is not a job, so its tasks are never complete");
                checker.error(Code::InvalidValue, tree.value_span("complete"), message);
            }
            let (slot, place) = if mode.is_of_nodes() {
                (0, format!("on {}", full.node))
            } else {
                (slot, format!("in slot {slot}"))
            };
            if !taken.insert(place.clone()) {
                let message = format!("`{service}` has two tasks {place}");
                checker.error(Code::InvalidValue, tree.span(), message);
            }
            tasks.push(ExistingTask {
                service: service.to_owned(),
                slot,
                node: full.node,
                is_complete,
            });
        }
    }
    Some(tasks)
}

/// Converts the tasks back to their shortest form in the file.
pub(super) fn to_file(existing: &Existing) -> Option<TasksFile> {
    let tasks = existing.tasks.as_ref()?;
    let services = existing.services.iter();
    let modes: FlatMap<&str, ServiceMode> = services
        .map(|placed| (placed.what.name.as_str(), placed.what.mode.to_model()))
        .collect_tree();
    let mut file = TasksFile::new();
    let mut next: FlatMap<&str, u64> = FlatMap::new();
    for task in tasks {
        let mode = modes.get(task.service.as_str()).copied();
        let mode = mode.unwrap_or(ServiceMode::Global);
        let expected = next
            .entry(task.service.as_str())
            .or_insert_with(|| first_slot(mode));
        let slot = (!mode.is_of_nodes() && *expected != task.slot).then_some(task.slot);
        *expected = task.slot.saturating_add(1);
        let node = task.node.clone();
        let one = if slot.is_none() && !task.is_complete {
            TaskFile::Node(node)
        } else {
            TaskFile::Full(FullTaskFile {
                node,
                slot,
                complete: task.is_complete.then_some(true),
            })
        };
        file.entry(task.service.clone()).or_default().push(one);
    }
    Some(file)
}
