//! Tasks: where the services run, and what has become of earlier attempts.

use std::rc::Rc;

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
        let attachments: &[InspectedAttachment] = match &self.networks_attachments {
            Some(attachments) if !self.has_ended() => attachments,
            _ => &[],
        };
        attachments.iter().map(|it| &it.network)
    }

    pub(super) fn changed_at(&self) -> Option<WallTime> {
        WallTime::parse(&self.status.timestamp).max(WallTime::parse(&self.created_at))
    }

    fn has_ended(&self) -> bool {
        self.status.state > TaskState::Running
    }

    fn is_same_task(&self, other: &Self) -> bool {
        !self.id.is_empty()
            && self.id == other.id
            && self.slot == other.slot
            && self.node == other.node
    }
}

/// A task in the inputs, before its spec is decoded.
pub(super) struct InputTask {
    pub(super) part: InputPart,
    pub(super) head: TaskHead,
    created_at: Option<WallTime>,
}

impl InputTask {
    pub(super) fn read(reader: &mut InspectReader<'_>, part: &InputPart) -> Option<Self> {
        let head: TaskHead = reader.decode_subset(part)?;
        Some(Self {
            part: part.clone(),
            created_at: WallTime::parse(&head.created_at),
            head,
        })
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
    /// Converts a task. `spec` is the index of its earlier spec, or `None` for the current one.
    fn new(input: &InputTask, node: Option<String>, spec: Option<usize>) -> Self {
        let head = &input.head;
        let status = &head.status;
        let mut task = ImportedTask {
            slot: head.slot,
            node,
            state: status.state,
            desired: None,
            spec,
            error: String::new(),
            exit_code: 0,
            expired: false,
        };
        if head.has_ended() {
            task.error.clone_from(&status.err);
            task.exit_code = status.container_status.map_or(0, |it| it.exit_code);
        }

        // The desired state is only stored if it is not the default for this task.
        let desired = head.desired_state.unwrap_or(TaskState::Running);
        if desired != task.desired_state() {
            task.desired = Some(desired);
        }

        Self {
            task,
            created_at: input.created_at.unwrap_or_default(),
            changed_at: head.changed_at().unwrap_or_default(),
            was_starting: status.message == "starting",
        }
    }

    /// Returns whether the task is still meant to run or to complete.
    fn is_wanted(&self) -> bool {
        self.task.desired_state() <= TaskState::Complete
    }

    const fn has_current_spec(&self) -> bool {
        self.task.spec.is_none()
    }

    /// Returns the task's slot, and also its node if the service is global (`is_of_nodes`).
    pub(super) fn slot_key(&self, is_of_nodes: bool) -> (u64, Option<&String>) {
        if is_of_nodes {
            (self.task.slot, self.task.node.as_ref())
        } else {
            (self.task.slot, None)
        }
    }
}

/// Groups the tasks by the ID of their service. Warns about live tasks whose service is unknown.
pub(super) fn by_service<'t>(
    reader: &mut InspectReader<'_>,
    tasks: &'t [InputTask],
    services: &[ServiceRead],
    ids: &Ids,
) -> FlatMap<&'t str, Vec<&'t InputTask>> {
    let service_ids: FlatSet<&str> = services.iter().map(|it| it.id.as_str()).collect();
    let mut groups: FlatMap<&str, Vec<_>> = FlatMap::new();
    for task in tasks {
        let InputTask { part, head, .. } = task;
        let is_live = !head.has_ended() && head.desired_state < Some(TaskState::Shutdown);
        if service_ids.contains(head.service.as_str()) {
            groups.entry(&head.service).or_default().push(task);
        } else if is_live && head.service.is_empty() {
            reader.leave_out(part, "containers of `docker run` are left out");
        } else if is_live && !ids.left_out_services.contains(&head.service) {
            reader.leave_out(part, "the service of this task is in none of the files");
        }
    }
    groups
}

/// Returns each task of a service once, oldest first. For a job, only the last run counts.
fn tasks_to_import<'t>(service: &ServiceRead, inputs: &[&'t InputTask]) -> Vec<&'t InputTask> {
    let mut inputs = inputs.to_vec();
    if service.spec.mode.to_model().is_job() {
        let iterations = inputs.iter().map(|it| it.head.job_iteration.index);
        let latest = iterations.chain(service.iteration).max();
        inputs.retain(|it| Some(it.head.job_iteration.index) == latest);
    }

    inputs.order_by(|a, b| (a.created_at, &a.head.id).cmp(&(b.created_at, &b.head.id)));
    // Remove duplicates, because two input files can have the same task.
    inputs.dedup_by(|a, b| a.head.is_same_task(&b.head));
    inputs
}

/// Returns the normalized spec of each task, or `None` for one that has no readable spec.
fn decode_specs(
    reader: &mut InspectReader<'_>,
    inputs: &[&InputTask],
    ids: &Ids,
) -> Vec<Option<Rc<TaskSpec>>> {
    // Decode each distinct spec only once, because most tasks share theirs and decoding is slow.
    let mut by_text: FlatMap<&str, Option<Rc<TaskSpec>>> = FlatMap::new();
    let specs = inputs.iter().map(|input| {
        let part = reader.member(&input.part, "Spec")?;
        let spec = by_text.entry(reader.text(&part)).or_insert_with(|| {
            let mut spec: TaskSpec = reader.try_decode(&part, "the spec of a task")?;
            service::normalize_task(&mut spec, ids);
            Some(Rc::new(spec))
        });
        spec.clone()
    });
    specs.collect()
}

/// Reads the tasks of a service, oldest first. For a job, only the last run counts. If the
/// service's spec has defaults filled in (`shows_defaults`), the specs of the tasks are first used
/// to remove them. Earlier specs that the tasks have are added to `service`.
pub(super) fn read_and_complete_service(
    reader: &mut InspectReader<'_>,
    service: &mut ServiceRead,
    inputs: &[&InputTask],
    ids: &Ids,
    shows_defaults: bool,
) -> Vec<TaskRead> {
    let mode = service.spec.mode.to_model();
    let inputs = tasks_to_import(service, inputs);
    let specs = decode_specs(reader, &inputs, ids);

    // Restore the spec that the client has sent first, because earlier specs are patches of it.
    if shows_defaults {
        service.remove_defaults(specs.iter().rev().flatten().map(Rc::as_ref));
    } else {
        service.detect_spec_as_sent();
    }
    service.add_previous_to_earlier_specs();

    let mut tasks = Vec::new();
    for (input, spec) in inputs.into_iter().zip(specs) {
        let head = &input.head;
        let node = ids.nodes.get(&head.node);
        if node.is_none() && !head.node.is_empty() && !head.has_ended() {
            reader.leave_out(&input.part, "the node of this task is in none of the files");
            continue;
        }
        // A task of a global service is identified by its node.
        if node.is_none() && mode.is_of_nodes() {
            continue;
        }

        let earlier_spec_index =
            spec.and_then(|spec| service.intern_task_spec(&spec, input.created_at));
        tasks.push(TaskRead::new(input, node.cloned(), earlier_spec_index));
    }
    tasks
}

/// The newest task of a slot, by which [`mark_expired`] measures the older ones.
struct LatestAttempt {
    /// Whether the task is still meant to run or to complete.
    is_wanted: bool,
    created_at: WallTime,
    changed_at: WallTime,
}

impl LatestAttempt {
    /// Returns whether a task of the slot that ended at `ended_at` has been followed by a change of
    /// the spec, and then by this attempt.
    fn follows_reset(&self, ended_at: WallTime, spec_changed_at: Option<WallTime>) -> bool {
        self.is_wanted && spec_changed_at.is_some_and(|at| ended_at < at && at < self.created_at)
    }

    /// Returns the end of the restart policy's window. A slot that was given up is judged as of its
    /// last failure.
    const fn window_end(&self, now: WallTime) -> WallTime {
        if self.is_wanted { now } else { self.changed_at }
    }
}

/// Marks the tasks that no longer count towards `max_attempts`, because they ended before the
/// window of the restart policy, or before a change of the service reset the count.
pub(super) fn mark_expired(service: &ServiceRead, tasks: &mut [TaskRead], now: WallTime) {
    // For both `max_attempts` and `window`, zero means that there is no limit.
    let policy = service.spec.task_template.restart_policy.as_ref();
    let Some(policy) = policy.filter(|it| it.max_attempts > 0) else {
        return;
    };
    let is_global = service.spec.mode.to_model().is_of_nodes();

    // Go from new to old. The newest task of a slot never expires, and dates the older ones.
    let mut latest_by_slot: FlatMap<(u64, Option<String>), LatestAttempt> = FlatMap::new();
    for read in tasks.iter_mut().rev() {
        let (slot, node) = read.slot_key(is_global);
        let key = (slot, node.cloned());
        let is_wanted = read.is_wanted();
        let Some(latest) = latest_by_slot.get(&key) else {
            let latest = LatestAttempt {
                is_wanted,
                created_at: read.created_at,
                changed_at: read.changed_at,
            };
            latest_by_slot.insert(key, latest);
            continue;
        };

        let counts_until = WallTime(read.changed_at.0.saturating_add(policy.window));
        let is_before_window = policy.window > 0 && counts_until < latest.window_end(now);
        let is_before_reset = latest.follows_reset(read.changed_at, service.spec_changed_at);
        read.task.expired =
            !is_wanted && read.has_current_spec() && (is_before_window || is_before_reset);
    }
}

/// Returns the newest task of each slot that runs with the current spec, or has completed its part
/// of a job. Moves all other tasks to `service.past`.
pub(super) fn select_current_tasks(
    service: &mut ServiceRead,
    tasks: Vec<TaskRead>,
) -> Vec<ExistingTask> {
    let mode = service.spec.mode.to_model();
    let mut current: FlatMap<(u64, Option<String>), ExistingTask> = FlatMap::new();
    for read in tasks.into_iter().rev() {
        let (slot, node) = read.slot_key(mode.is_of_nodes());
        let key = (slot, node.cloned());

        let is_complete = mode.is_job() && read.task.state == TaskState::Complete;
        let is_current = (read.task.state == TaskState::Running || is_complete)
            && read.is_wanted()
            && read.has_current_spec()
            && !current.contains_key(&key);
        let task = read.task;
        if is_current && let Some(node) = &task.node {
            let existing = ExistingTask {
                service: service.spec.name.clone(),
                slot,
                node: node.clone(),
                is_complete,
            };
            current.insert(key, existing);
        } else {
            service.past.tasks.push(task);
        }
    }

    // The loop went from new to old, but the history is stored oldest first.
    service.past.tasks.reverse();
    current.into_values().collect()
}

/// Sorts the services so that the ones that fit on few nodes are scheduled first. Without imported
/// tasks, the scheduler has to guess the placement, and could otherwise fill these nodes with other
/// services.
pub(super) fn order_most_constrained_first(existing: &mut Existing) {
    existing.services.order_by_key(|service| {
        let task = &service.what.task_template;
        let placement = task.placement.as_ref();
        let constraints = placement.map_or(0, |placement| placement.constraints.len());
        let reserved = task
            .resources
            .as_ref()
            .and_then(|resources| resources.reservations.as_ref())
            .map(|amounts| (amounts.memory_bytes, amounts.nano_cpus));
        std::cmp::Reverse((constraints, reserved))
    });
}
