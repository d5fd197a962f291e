//! Tasks: where the services run.

use serde::Deserialize;

use super::read::{InputPart, InspectReader};
use super::service::Ids;
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::run::scenario::{Existing, ExistingTask};
use crate::state::model::{ServiceMode, TaskState};

/// The fields of a task that the import uses.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct TaskRead {
    #[serde(rename = "ID")]
    id: String,
    created_at: String,
    #[serde(rename = "ServiceID")]
    service: String,
    #[serde(rename = "NodeID")]
    node: String,
    slot: u64,
    status: InspectedTaskStatus,
    desired_state: Option<TaskState>,
    job_iteration: Iteration,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct InspectedTaskStatus {
    state: TaskState,
}

#[derive(Clone, Copy, Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct Iteration {
    index: u64,
}

impl TaskRead {
    /// Whether it runs, or is on its way there. Tasks without a node wait for the scheduler.
    fn is_live(&self) -> bool {
        let wanted = self.desired_state.unwrap_or(TaskState::Running);
        wanted <= TaskState::Complete
            && (TaskState::Assigned..=TaskState::Running).contains(&self.status.state)
    }
}

/// Reads the tasks that run, and those of jobs that are complete. Of several tasks in a slot, as
/// during a start-first update, the running and then the newest one counts.
pub(super) fn read(
    existing: &mut Existing,
    reader: &mut InspectReader<'_>,
    parts: &[InputPart],
    ids: &Ids,
) {
    if parts.is_empty() {
        return;
    }
    let services = existing.services.iter();
    let modes: FlatMap<&str, ServiceMode> = services
        .map(|placed| (placed.what.name.as_str(), placed.what.mode.to_model()))
        .collect();
    let mut latest: FlatMap<String, u64> = FlatMap::new();
    let mut read = Vec::new();
    for part in parts {
        let Some(task) = reader.pick::<TaskRead>(part) else {
            continue;
        };
        let iteration = latest.entry(task.service.clone()).or_default();
        *iteration = task.job_iteration.index.max(*iteration);
        read.push((part, task));
    }
    let mut kept: FlatMap<(&str, u64, &str), (&InputPart, &TaskRead)> = FlatMap::new();
    for (part, task) in &read {
        let Some(known) = ids.services.get(&task.service) else {
            if task.is_live() {
                reader.leave_out(part, "the service of this task is in none of the files");
            }
            continue;
        };
        let known = known
            .as_ref()
            .and_then(|name| modes.get_key_value(name.as_str()));
        let Some((&service, &mode)) = known else {
            continue;
        };
        let is_complete = mode.is_job() && task.status.state == TaskState::Complete;
        let is_latest = latest.get(&task.service) == Some(&task.job_iteration.index);
        if !(task.is_live() || is_complete) || !is_latest {
            continue;
        }
        let Some(node) = ids.nodes.get(&task.node) else {
            reader.leave_out(part, "the node of this task is in none of the files");
            continue;
        };
        // The swarm replaces the tasks of nodes that are down. What is complete stays so.
        if ids.down_nodes.contains(node) && !is_complete {
            continue;
        }
        let key = if mode.is_of_nodes() {
            (service, 0, node.as_str())
        } else {
            (service, task.slot, "")
        };
        let rank = |task: &TaskRead| {
            let state = task.status.state;
            (
                state >= TaskState::Running,
                task.created_at.clone(),
                task.id.clone(),
            )
        };
        match kept.get(&key) {
            Some((_, other)) if rank(other) >= rank(task) => {}
            _ => {
                kept.insert(key, (part, task));
            }
        }
    }
    let mut unready: FlatSet<&str> = FlatSet::new();
    let mut tasks = Vec::new();
    for ((service, slot, _), (part, task)) in kept {
        if task.status.state < TaskState::Running && unready.insert(service) {
            let message = format!(
                "a task of `{service}` is {}, not running: here it runs from the start",
                task.status.state
            );
            reader.leave_out(part, message);
        }
        tasks.push(ExistingTask {
            service: service.to_owned(),
            slot,
            node: ids.nodes.get(&task.node).cloned().unwrap_or_default(),
            is_complete: task.status.state == TaskState::Complete,
        });
    }
    existing.tasks = Some(tasks);
}

/// Orders services so that the scheduler places those first that fit on few nodes: it has to guess where
/// tasks run, and would fill their nodes with others.
pub(super) fn order_by_need(existing: &mut Existing) {
    existing.services.order_by_key(|placed| {
        let task = &placed.what.task_template;
        let placement = task.placement.as_ref();
        let constraints = placement.map_or(0, |placement| placement.constraints.len());
        let resources = task.resources.as_ref();
        let reserved = resources.and_then(|resources| resources.reservations.as_ref());
        let reserved = reserved.map(|amounts| (amounts.memory_bytes, amounts.nano_cpus));
        std::cmp::Reverse((constraints, reserved))
    });
}
