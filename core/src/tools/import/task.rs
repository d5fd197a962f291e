//! Tasks: where the services run, and what has become of earlier attempts.

use serde::Deserialize;

use super::read::{InputPart, InspectReader};
use super::service::{self, Ids, Iteration, ServiceRead};
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::run::scenario::{Existing, ExistingTask, ImportedTask, WallTime};
use crate::state::api::TaskSpec;
use crate::state::model::TaskState;

/// The fields of a task that the import uses, without its spec.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(super) struct TaskHead {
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
    networks_attachments: Option<Vec<InspectedAttachment>>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct InspectedTaskStatus {
    timestamp: String,
    state: TaskState,
    message: String,
    err: String,
    container_status: Option<InspectedContainerStatus>,
}

#[derive(Clone, Copy, Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct InspectedContainerStatus {
    exit_code: i32,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct InspectedAttachment {
    network: AttachedNetwork,
}

/// A network as a task shows it.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(super) struct AttachedNetwork {
    #[serde(rename = "ID")]
    pub(super) id: String,
    pub(super) spec: AttachedSpec,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(super) struct AttachedSpec {
    pub(super) name: String,
    pub(super) labels: Option<crate::state::model::Labels>,
    pub(super) ingress: bool,
    pub(super) internal: bool,
    pub(super) attachable: bool,
}

impl TaskHead {
    /// Returns the task's networks, or nothing if the task has ended, because its networks may have
    /// been removed since.
    pub(super) fn networks(&self) -> impl Iterator<Item = &AttachedNetwork> {
        let all = self.networks_attachments.iter().flatten();
        all.map(|it| &it.network)
            .filter(|_| self.status.state <= TaskState::Running)
    }

    pub(super) fn changed_at(&self) -> Option<WallTime> {
        WallTime::parse(&self.status.timestamp).max(WallTime::parse(&self.created_at))
    }
}

/// A task as read from the imported docker output, for a service that is imported too.
pub(super) struct TaskRead {
    pub(super) task: ImportedTask,
    pub(super) created_at: WallTime,
    /// When the task reached its current state.
    pub(super) changed_at: WallTime,
    /// Whether the task's container was still starting at `changed_at`.
    pub(super) was_starting: bool,
}

impl TaskRead {
    /// Returns the task's slot, and also its node if the service is global (`is_of_nodes`).
    pub(super) fn place(&self, is_of_nodes: bool) -> (u64, Option<&String>) {
        (
            self.task.slot,
            self.task.node.as_ref().filter(|_| is_of_nodes),
        )
    }
}

/// Groups the tasks by the ID of their service. Warns about live tasks whose service is unknown.
pub(super) fn by_service<'t>(
    reader: &mut InspectReader<'_>,
    tasks: &'t [(InputPart, TaskHead)],
    services: &[ServiceRead],
    ids: &Ids,
) -> FlatMap<&'t str, Vec<&'t (InputPart, TaskHead)>> {
    let known: FlatSet<&str> = services.iter().map(|it| it.id.as_str()).collect();
    let mut groups: FlatMap<&str, Vec<_>> = FlatMap::new();
    for one @ (part, task) in tasks {
        let is_live = task.status.state <= TaskState::Running
            && task.desired_state < Some(TaskState::Shutdown);
        if known.contains(task.service.as_str()) {
            groups.entry(&task.service).or_default().push(one);
        } else if is_live && task.service.is_empty() {
            reader.leave_out(part, "containers of `docker run` are left out");
        } else if is_live && !ids.foreign.contains(&task.service) {
            reader.leave_out(part, "the service of this task is in none of the files");
        }
    }
    groups
}

/// Reads the tasks of a service, oldest first. For a job, only the last run counts. If the
/// service's spec has defaults filled in (`shows_defaults`), the specs of the tasks are first used
/// to remove them.
pub(super) fn read(
    reader: &mut InspectReader<'_>,
    service: &mut ServiceRead,
    heads: &[&(InputPart, TaskHead)],
    ids: &Ids,
    shows_defaults: bool,
) -> Vec<TaskRead> {
    let mode = service.spec.mode.to_model();
    let latest = heads
        .iter()
        .map(|it| it.1.job_iteration.index)
        .max()
        .max(service.iteration);
    let mut heads: Vec<_> = heads
        .iter()
        .map(|it| (WallTime::parse(&it.1.created_at), *it))
        .collect();
    heads.retain(|(_, it)| !mode.is_job() || Some(it.1.job_iteration.index) == latest);
    heads.order_by(|a, b| (a.0, &a.1.1.id).cmp(&(b.0, &b.1.1.id)));
    // Remove duplicates, because two input files can have the same task.
    heads.dedup_by(|(_, a), (_, b)| {
        !a.1.id.is_empty() && (&a.1.id, a.1.slot, &a.1.node) == (&b.1.id, b.1.slot, &b.1.node)
    });
    // Decode each distinct spec only once, because most tasks share theirs and decoding is slow.
    let mut specs: FlatMap<&str, Option<TaskSpec>> = FlatMap::new();
    let mut texts = Vec::new();
    for (_, (part, _)) in &heads {
        let part = reader.member(part, "Spec");
        let text = part.as_ref().map_or("", |it| reader.text(it));
        specs.entry(text).or_insert_with(|| {
            let mut spec = reader.try_decode(&part?, "the spec of a task")?;
            service::normalize_task(&mut spec, ids);
            Some(spec)
        });
        texts.push(text);
    }
    let spec_of = |text: &str| specs.get(text)?.as_ref();
    if shows_defaults {
        service.remove_defaults(texts.iter().rev().filter_map(|text| spec_of(text)));
    } else {
        service.detect_spec_as_sent();
    }
    service.keep_previous();
    let mut tasks = Vec::new();
    for ((created_at, (part, head)), text) in heads.into_iter().zip(texts) {
        let (status, node) = (&head.status, ids.nodes.get(&head.node));
        let has_ended = status.state > TaskState::Running;
        if node.is_none() && !head.node.is_empty() && !has_ended {
            reader.leave_out(part, "the node of this task is in none of the files");
            continue;
        }
        if node.is_none() && mode.is_of_nodes() {
            continue;
        }
        let mut task = ImportedTask {
            slot: head.slot,
            node: node.cloned(),
            state: status.state,
            desired: None,
            spec: spec_of(text).and_then(|spec| service.spec_of(spec, created_at)),
            error: if has_ended {
                status.err.clone()
            } else {
                String::new()
            },
            exit_code: status
                .container_status
                .filter(|_| has_ended)
                .map_or(0, |it| it.exit_code),
            expired: false,
        };
        let desired = head.desired_state.unwrap_or(TaskState::Running);
        task.desired = Some(desired).filter(|it| *it != task.desired_state());
        tasks.push(TaskRead {
            task,
            created_at: created_at.unwrap_or_default(),
            changed_at: head.changed_at().unwrap_or_default(),
            was_starting: status.message == "starting",
        });
    }
    tasks
}

/// Marks the tasks that no longer count towards `max_attempts`, because they ended before the
/// window of the restart policy, or before a change of the service reset the count.
pub(super) fn mark_expired(service: &ServiceRead, tasks: &mut [TaskRead], now: WallTime) {
    let policy = service.spec.task_template.restart_policy.as_ref();
    let Some(policy) = policy.filter(|it| it.max_attempts > 0) else {
        return;
    };
    let is_of_nodes = service.spec.mode.to_model().is_of_nodes();
    let mut newest: FlatMap<(u64, Option<String>), (bool, WallTime, WallTime)> = FlatMap::new();
    for one in tasks.iter_mut().rev() {
        let (slot, node) = one.place(is_of_nodes);
        let is_wanted = one.task.desired_state() <= TaskState::Complete;
        let Some(&(goes_on, created_at, changed_at)) = newest.get(&(slot, node.cloned())) else {
            newest.insert(
                (slot, node.cloned()),
                (is_wanted, one.created_at, one.changed_at),
            );
            continue;
        };
        let looks_back_from = if goes_on { now } else { changed_at };
        let is_old =
            policy.window > 0 && one.changed_at.0.saturating_add(policy.window) < looks_back_from.0;
        let is_reset = service
            .spec_changed_at
            .is_some_and(|at| goes_on && one.changed_at < at && at < created_at);
        one.task.expired = !is_wanted && one.task.spec.is_none() && (is_old || is_reset);
    }
}

/// Returns the newest task of each slot that runs with the current spec, or has completed its part
/// of a job. Moves all other tasks to `service.past`.
pub(super) fn select_current_tasks(
    service: &mut ServiceRead,
    tasks: Vec<TaskRead>,
) -> Vec<ExistingTask> {
    let mode = service.spec.mode.to_model();
    let mut plain: FlatMap<(u64, Option<String>), ExistingTask> = FlatMap::new();
    for one in tasks.into_iter().rev() {
        let (slot, node) = one.place(mode.is_of_nodes());
        let (key, task) = ((slot, node.cloned()), one.task);
        let is_complete = mode.is_job() && task.state == TaskState::Complete;
        let is_plain = (task.state == TaskState::Running || is_complete)
            && task.desired_state() <= TaskState::Complete
            && task.spec.is_none()
            && !plain.contains_key(&key);
        match task.node.clone().filter(|_| is_plain) {
            Some(node) => {
                let service = service.spec.name.clone();
                plain.insert(
                    key,
                    ExistingTask {
                        service,
                        slot,
                        node,
                        is_complete,
                    },
                );
            }
            None => service.past.tasks.push(task),
        }
    }
    service.past.tasks.reverse();
    plain.into_values().collect()
}

/// Sorts the services so that the ones that fit on few nodes are scheduled first. Without imported
/// tasks, the scheduler has to guess the placement, and could otherwise fill these nodes with other
/// services.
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
