//! Tasks that exist in the swarm from the start, and where they run.

use std::fmt;

use serde::de::value::MapAccessDeserializer;
use serde::de::{Deserializer, Error, MapAccess, Visitor};
use serde::{Deserialize, Serialize};

use super::check::Checker;
use super::{Existing, Located, NodeSetup};
use crate::base::collections::{BTreeMap, BTreeSet, CollectTree as _, FlatMap};
use crate::base::diagnostic::Code;
use crate::base::yaml::NodeRef;
use crate::state::api;
use crate::state::model::ServiceMode;

/// A task that exists from the start.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ExistingTask {
    /// The name of its service.
    pub service: String,
    /// The task's slot; 0 if the service has one task on each node.
    pub slot: u64,
    /// The hostname of its node.
    pub node: String,
    /// Whether the task has run to completion, as those of jobs do. Otherwise it is running.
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
    /// The task's slot; by default the one after that of the task above it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    slot: Option<u64>,
    /// Whether the task has run to completion, as those of jobs do.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    complete: Option<bool>,
}

impl TaskFile {
    fn to_full(&self) -> FullTaskFile {
        match self {
            Self::Node(node) => FullTaskFile {
                node: node.clone(),
                ..FullTaskFile::default()
            },
            Self::Full(full) => full.clone(),
        }
    }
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

fn modes_by_service(services: &[Located<api::ServiceSpec>]) -> FlatMap<&str, ServiceMode> {
    services
        .iter()
        .map(|service| (service.what.name.as_str(), service.what.mode.to_model()))
        .collect_tree()
}

/// Resolves the tasks and checks that each has a service, a node and a slot of its own.
/// Returns `None` if the file has no key `tasks`.
pub(super) fn from_file(
    file: Option<&TasksFile>,
    tree: Option<NodeRef<'_>>,
    services: &[Located<api::ServiceSpec>],
    nodes: &[NodeSetup],
    checker: &mut Checker<'_>,
) -> Option<Vec<ExistingTask>> {
    let file = file?;
    let tree = tree?;
    let modes = modes_by_service(services);
    let hostnames: BTreeSet<&str> = nodes
        .iter()
        .filter(|node| node.joined)
        .map(|node| node.name.as_str())
        .collect_tree();

    // In the order of the services' names, so that a saved file gives the same run.
    let mut tasks = Vec::new();
    for (service, task_files) in file {
        let Some((key, list)) = tree.entry(service) else {
            continue;
        };
        let Some(&mode) = modes.get(service.as_str()) else {
            let message = format!("`cluster.services` has no service `{service}`");
            checker.unknown_word(key.span(), message, service, modes.keys().copied());
            continue;
        };

        let service_tasks = tasks_of_service(service, mode, task_files, list, &hostnames, checker);
        tasks.extend(service_tasks);
    }
    Some(tasks)
}

/// Resolves the tasks of one service. A task on an unknown node is reported and left out.
fn tasks_of_service(
    service: &str,
    mode: ServiceMode,
    files: &[TaskFile],
    list: NodeRef<'_>,
    hostnames: &BTreeSet<&str>,
    checker: &mut Checker<'_>,
) -> Vec<ExistingTask> {
    let mut tasks = Vec::new();
    let mut taken_nodes: BTreeSet<String> = BTreeSet::new();
    let mut taken_slots: BTreeSet<u64> = BTreeSet::new();
    let mut next_slot = first_slot(mode);

    for (file, tree) in files.iter().zip(list.elements()) {
        let task = file.to_full();
        let slot = task.slot.unwrap_or(next_slot);
        next_slot = slot.saturating_add(1);

        if !hostnames.contains(task.node.as_str()) {
            let message = format!("no node `{}` is part of the swarm", task.node);
            checker.unknown_word(tree.span(), message, &task.node, hostnames.iter().copied());
            continue;
        }

        let is_complete = task.complete.unwrap_or(false);
        if is_complete && !mode.is_job() {
            let message = format!("`{service}` is not a job, so its tasks are never complete");
            checker.error(Code::InvalidValue, tree.value_span("complete"), message);
        }

        // The tasks of a global service have no slots: their nodes tell them apart.
        let is_global = mode.is_of_nodes();
        if is_global && !taken_nodes.insert(task.node.clone()) {
            let message = format!("`{service}` has two tasks on {}", task.node);
            checker.error(Code::InvalidValue, tree.span(), message);
        }
        if !is_global && !taken_slots.insert(slot) {
            let message = format!("`{service}` has two tasks in slot {slot}");
            checker.error(Code::InvalidValue, tree.span(), message);
        }

        tasks.push(ExistingTask {
            service: service.to_owned(),
            slot: if is_global { 0 } else { slot },
            node: task.node,
            is_complete,
        });
    }
    tasks
}

/// Converts the tasks back to their shortest form in the file.
pub(super) fn to_file(existing: &Existing) -> Option<TasksFile> {
    let tasks = existing.tasks.as_ref()?;
    let modes = modes_by_service(&existing.services);

    let mut file = TasksFile::new();
    let mut next_slots: FlatMap<&str, u64> = FlatMap::new();
    for task in tasks {
        let service = task.service.as_str();
        // A task of an unknown service is written without a slot, as one of a global service is.
        let mode = modes.get(service).copied().unwrap_or(ServiceMode::Global);

        // A slot is written only if it does not follow that of the task above.
        let next_slot = next_slots
            .entry(service)
            .or_insert_with(|| first_slot(mode));
        let needs_slot = !mode.is_of_nodes() && *next_slot != task.slot;
        *next_slot = task.slot.saturating_add(1);

        let node = task.node.clone();
        let entry = if !needs_slot && !task.is_complete {
            TaskFile::Node(node)
        } else {
            TaskFile::Full(FullTaskFile {
                node,
                slot: needs_slot.then_some(task.slot),
                complete: task.is_complete.then_some(true),
            })
        };
        file.entry(task.service.clone()).or_default().push(entry);
    }
    Some(file)
}
