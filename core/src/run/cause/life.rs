//! The history of a task with its reasons, from the records of the run.
//!
//! The scheduler explains its own decisions (see `scheduler::explain`). This module covers
//! everything else that happens to a task: it ended and was replaced or not; it was shut down
//! because its node was drained or lost, its service was updated, scaled down or removed, or its
//! node no longer met the constraints. The cause follows from the state of the swarm at the time of
//! the change, so a run does not have to store it.
//!
//! Left out: the commands that caused the changes; the timeline has them.

use std::fmt::Write as _;
use std::sync::Arc;

use serde::Serialize;

use crate::base::collections::FlatMap;
use crate::base::ids::{IdTexts, NodeId, ServiceId, TaskId};
use crate::base::time::{SECOND, SimTime};
use crate::base::units::Duration;
use crate::manager::scheduler::explain::PlacementReason;
use crate::node::agent::HiddenCause;
use crate::state::context::{Record, RecordKind};
use crate::state::message::{Message, placement, service, task as message};
use crate::state::model::{
    Node, RestartCondition, Service, ServiceMode, Task, TaskState, UpdateOrder,
};
use crate::state::store::{Change, Delta};
use crate::swarm::cause_log::ShutdownReason;

/// The maximum number of predecessors in a history.
const PREDECESSOR_COUNT_MAX: usize = 5;

/// The history of a task up to a moment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Life {
    /// The task's id, as docker prints it.
    pub id: String,
    /// The task's state.
    pub state: TaskState,
    /// The task's desired state.
    pub desired_state: TaskState,
    /// The task's events, in order.
    pub chapters: Vec<Chapter>,
    /// The id of the task that replaced this one, if any.
    pub successor: Option<String>,
    /// Earlier tasks of the task's slot (of its node for a global service), the newest first.
    pub predecessors: Vec<Predecessor>,
}

/// An event in the history of a task.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Chapter {
    /// The time of the event.
    pub at_ns: SimTime,
    /// What happened.
    pub what: String,
    /// The cause. Absent for the normal steps of an agent.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub why: Option<String>,
    /// `what` in structured form.
    pub message: Message,
    /// `why` in structured form.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cause: Option<Message>,
    /// Whether `cause` says why the task ended or was shut down.
    #[serde(skip)]
    is_end: bool,
    /// The scheduler's reason, in the event in which the task got its node or found none.
    #[serde(skip)]
    reason: Option<Box<PlacementReason>>,
}

impl Life {
    /// Adds the reason to the last event up to the scheduler's decision.
    pub(crate) fn set_reason(&mut self, decided_at: SimTime, reason: PlacementReason) {
        if let Some(chapter) = self.chapters.iter_mut().rfind(|it| it.at_ns <= decided_at) {
            chapter.reason = Some(Box::new(reason));
        }
    }

    pub(crate) fn reason(&self) -> Option<&PlacementReason> {
        self.chapters.iter().find_map(|it| it.reason.as_deref())
    }
}

impl Chapter {
    fn set_cause(&mut self, cause: Option<Message>) {
        self.why = cause.as_ref().map(ToString::to_string);
        self.cause = cause;
    }
}

/// An earlier task of the same slot or node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Predecessor {
    /// The task's id, as docker prints it.
    pub id: String,
    /// The task's last state.
    pub state: TaskState,
    /// The task's error; empty if there was none.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub err: String,
    /// Why the task ended or was shut down.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub why: Option<String>,
    /// `why` in structured form.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cause: Option<Message>,
}

/// Returns the history of a task, with the causes that the errors in the records leave out.
/// Returns `None` if no record mentions the task.
pub(crate) fn of(
    records: &[Record],
    task: TaskId,
    ids: &IdTexts,
    hidden_cause: &dyn Fn(&Task) -> Option<HiddenCause>,
) -> Option<Life> {
    let (reader, chapters) = read(records, task, ids, hidden_cause)?;
    let last = reader.slot_tasks.get(&task)?;

    let earlier_tasks = reader
        .slot_tasks
        .range(..task)
        .rev()
        .take(PREDECESSOR_COUNT_MAX);
    let predecessors = earlier_tasks.map(|(&id, other)| {
        let cause = cause_of_end(records, id, ids, hidden_cause);
        Predecessor {
            id: ids.text(id),
            state: other.status.state,
            err: other.status.err.to_string(),
            why: cause.as_ref().map(ToString::to_string),
            cause,
        }
    });

    Some(Life {
        id: ids.text(task),
        state: last.status.state,
        desired_state: last.desired_state,
        chapters,
        successor: reader.successor(task).map(|id| ids.text(id)),
        predecessors: predecessors.collect(),
    })
}

/// Returns why a task ended or was shut down.
fn cause_of_end(
    records: &[Record],
    task: TaskId,
    ids: &IdTexts,
    hidden_cause: &dyn Fn(&Task) -> Option<HiddenCause>,
) -> Option<Message> {
    let (_, chapters) = read(records, task, ids, hidden_cause)?;
    chapters
        .into_iter()
        .rev()
        .filter(|chapter| chapter.is_end)
        .find_map(|chapter| chapter.cause)
}

/// Returns the events of `task`, and a reader that holds the other tasks of its slot (of its node
/// for a global service). Returns `None` if no record mentions the task.
fn read(
    records: &[Record],
    task: TaskId,
    ids: &IdTexts,
    hidden_cause: &dyn Fn(&Task) -> Option<HiddenCause>,
) -> Option<(TaskHistoryReader, Vec<Chapter>)> {
    let mut reader = TaskHistoryReader::default();
    for record in records {
        reader.read(record, task);
    }

    let last = Arc::clone(reader.slot_tasks.get(&task)?);
    let mut chapters = std::mem::take(&mut reader.chapters);
    if let Some(end) = &reader.spontaneous_end
        && let Some(chapter) = chapters.get_mut(end.chapter_index)
    {
        let replacement = reader.describe_replacement(&last, end, ids);
        chapter.set_cause(Some(match hidden_cause(&last) {
            Some(cause) => placement::reasons(cause.message(), replacement),
            None => replacement,
        }));
        chapter.is_end = true;
    }
    Some((reader, chapters))
}

/// A history as text.
pub fn render(life: &Life) -> String {
    let mut out = format!("History (task {}):\n", life.id);
    for chapter in &life.chapters {
        let _ = write!(out, "{:>9}  {}", chapter.at_ns.to_string(), chapter.what);
        if let Some(why) = &chapter.why {
            let _ = write!(out, ": {why}");
        }
        out.push('\n');
    }

    for (index, earlier) in life.predecessors.iter().enumerate() {
        let head = if index == 0 { "before it" } else { "" };
        let _ = write!(out, "{head:>9}  {} {}", earlier.id, earlier.state);
        let why = earlier.why.as_deref().unwrap_or_default();
        for detail in [earlier.err.as_str(), why] {
            if !detail.is_empty() {
                let _ = write!(out, ": {detail}");
            }
        }
        out.push('\n');
    }

    if let Some(successor) = &life.successor {
        let _ = writeln!(out, "{:>9}  {successor}", "after it");
    }
    out
}

/// The state of the swarm as far as the records have been read.
#[derive(Default)]
struct TaskHistoryReader {
    nodes: FlatMap<NodeId, Arc<Node>>,
    services: FlatMap<ServiceId, Arc<Service>>,
    /// The requested task and the others of its slot or node.
    slot_tasks: FlatMap<TaskId, Arc<Task>>,
    /// All tasks seen before the requested task is created. At that point, those of its slot or
    /// node move to `slot_tasks`.
    others: FlatMap<TaskId, Arc<Task>>,
    chapters: Vec<Chapter>,
    spontaneous_end: Option<SpontaneousEnd>,
}

/// The end of a task that nobody had asked to stop. Only later records show whether the task was
/// replaced, so its event gets a cause after all of them have been read.
struct SpontaneousEnd {
    chapter_index: usize,
    /// The service as it was at that time.
    service: Option<Arc<Service>>,
}

impl SpontaneousEnd {
    /// Returns whether the restart policy has created `next` for the task that has ended, and not
    /// an update. A restart takes the current spec of the service, so another spec counts only if
    /// it is from that very moment.
    fn is_restart(&self, ended: &Task, next: &Task) -> bool {
        let version = self.service.as_ref().map(|it| it.spec_version);
        let at_once = ended.status_time()..=ended.status_time() + SECOND;
        next.spec == ended.spec
            || (next.spec_version == version && at_once.contains(&next.meta.created_at))
    }
}

impl TaskHistoryReader {
    /// Says whether and how a task that has ended by itself was replaced.
    fn describe_replacement(&self, ended: &Task, end: &SpontaneousEnd, ids: &IdTexts) -> Message {
        let policy = restart_policy(ended);
        let successor = self
            .successor(ended.id)
            .and_then(|id| self.slot_tasks.get(&id));
        match successor {
            Some(next) if end.is_restart(ended, next) => {
                let delay_ns = ended.spec.restart.unwrap_or_default().delay_ns;
                message::replaced(&ids.text(next.id), Duration(delay_ns), policy)
            }
            Some(next) if may_give_up(ended) => {
                message::updated_after_giving_up(&ids.text(next.id), policy)
            }
            Some(next) => message::replaced_in_update(&ids.text(next.id)),
            None if may_give_up(ended) => message::given_up(policy),
            None => message::not_replaced_yet(),
        }
    }

    /// Returns the task that came after `task` in its slot, or on its node for a global service.
    fn successor(&self, task: TaskId) -> Option<TaskId> {
        let mut after = self.slot_tasks.range(task..);
        after.find(|(id, _)| **id != task).map(|(id, _)| *id)
    }

    fn read(&mut self, record: &Record, task: TaskId) {
        let RecordKind::Change(change) = &record.what else {
            return;
        };
        match change {
            Change::Node(delta) => {
                let node = delta.object();
                self.nodes.insert(node.id, Arc::clone(node));
            }
            Change::Service(Delta::Deleted(service)) => {
                self.services.remove(&service.id);
            }
            Change::Service(delta) => {
                let service = delta.object();
                self.services.insert(service.id, Arc::clone(service));
            }
            Change::Task(delta) => self.read_task(record.at, delta, task),
            _ => {}
        }
    }

    fn read_task(&mut self, at: SimTime, delta: &Delta<Task>, id: TaskId) {
        let object = delta.object();
        if object.id == id {
            if let Delta::Created(task) = delta {
                let mut others = std::mem::take(&mut self.others);
                others.retain(|_, other| is_same_place(other, task));
                self.slot_tasks = others;
            }
            self.add_chapters(at, delta);
            self.slot_tasks.insert(id, Arc::clone(object));
        } else if let Some(task) = self.slot_tasks.get(&id) {
            if is_same_place(object, task) {
                self.slot_tasks.insert(object.id, Arc::clone(object));
            }
        } else {
            self.others.insert(object.id, Arc::clone(object));
        }
    }

    fn add_chapters(&mut self, at: SimTime, delta: &Delta<Task>) {
        match delta {
            Delta::Created(task) => self.add_creation(at, task),
            Delta::Deleted(task) => self.add_deletion(at, task),
            Delta::Updated { old, new } => {
                self.add_status_change(at, old, new);
                if old.desired_state != new.desired_state {
                    self.add_desired_state_change(at, new);
                }
            }
        }
    }

    fn add_creation(&mut self, at: SimTime, task: &Task) {
        let what = if self.slot_tasks.is_empty() {
            message::created()
        } else {
            message::created_as_replacement()
        };

        let update_config = self.service_of(task).and_then(|it| it.spec.update);
        let starts_first = update_config.unwrap_or_default().order == UpdateOrder::StartFirst
            && self.slot_tasks.values().any(|it| it.is_wanted());
        let waits = task.desired_state == TaskState::Ready && !starts_first;
        self.push(at, what, waits.then(message::waits_for_predecessor));
    }

    fn add_deletion(&mut self, at: SimTime, task: &Task) {
        let why = if self.service_of(task).is_none() {
            message::service_removed()
        } else if task.desired_state == TaskState::Remove {
            message::scaled_away()
        } else {
            message::history_limit()
        };
        self.push(at, message::deleted(), Some(why));
    }

    /// Adds an event if the task has a new state or a new error, and notes if that is its
    /// [`SpontaneousEnd`].
    fn add_status_change(&mut self, at: SimTime, old: &Task, new: &Task) {
        let Some(what) = self.describe_status_change(old, new) else {
            return;
        };

        if ends_by_itself(old, new) {
            self.spontaneous_end = Some(SpontaneousEnd {
                chapter_index: self.chapters.len(),
                service: self.service_of(new).cloned(),
            });
        }
        self.push(at, what, None);
    }

    /// Describes the new state or the new error of a task. Returns `None` if it has neither.
    fn describe_status_change(&self, old: &Task, new: &Task) -> Option<Message> {
        let state = new.status.state;
        let err = new.status.err.as_str();
        if old.status.state == state {
            let has_new_error = old.status.err != new.status.err && !err.is_empty();
            return has_new_error.then(|| message::with_error(message::state(state), err));
        }

        let node = new.node_id.map_or("no node", |node| self.hostname(node));
        let what = match state {
            TaskState::Assigned => message::assigned(node),
            TaskState::Running => message::running(node),
            _ => message::state(state),
        };
        if err.is_empty() {
            Some(what)
        } else {
            Some(message::with_error(what, err))
        }
    }

    fn add_desired_state_change(&mut self, at: SimTime, task: &Task) {
        let what = match task.desired_state {
            TaskState::Running => message::may_start(),
            TaskState::Shutdown => message::shut_down(),
            TaskState::Remove => message::remove(),
            other => message::desired(other),
        };
        if task.desired_state <= TaskState::Running {
            self.push(at, what, None);
            return;
        }

        // Add no shutdown event for a task that ended by itself, because the event of its end
        // already has the reason.
        let Some(why) = self.why_unwanted(task) else {
            return;
        };
        self.push(at, what, Some(why));
        if let Some(chapter) = self.chapters.last_mut() {
            chapter.is_end = true;
        }
    }

    /// Returns why a task is shut down or removed. Absent if it ended by itself.
    fn why_unwanted(&self, task: &Task) -> Option<Message> {
        let service = self.service_of(task).map(Arc::as_ref);
        let node = task
            .node_id
            .and_then(|id| self.nodes.get(&id))
            .map(Arc::as_ref);
        let name = service.map_or("", Service::name);
        let hostname = node.map_or("its node", Node::hostname);

        Some(match ShutdownReason::of(task, service, node)? {
            ShutdownReason::ServiceRemoved => message::service_removed(),
            ShutdownReason::ScaledDown => match service?.spec.mode {
                ServiceMode::Replicated { replicas } => message::scaled_down(name, replicas),
                _ => message::no_slot(name),
            },
            ShutdownReason::NodeDown => message::on_lost_node(hostname),
            ShutdownReason::NodeDrained => message::on_drained_node(hostname),
            ShutdownReason::Updated => message::service_updated(name),
            ShutdownReason::Unsuited => message::not_wanted_on_node(name, hostname),
        })
    }

    fn service_of(&self, task: &Task) -> Option<&Arc<Service>> {
        self.services.get(&task.service_id?)
    }

    fn hostname(&self, node: NodeId) -> &str {
        self.nodes.get(&node).map_or("?", |node| node.hostname())
    }

    fn push(&mut self, at_ns: SimTime, message: Message, cause: Option<Message>) {
        self.chapters.push(Chapter {
            at_ns,
            what: message.to_string(),
            why: cause.as_ref().map(ToString::to_string),
            message,
            cause,
            is_end: false,
            reason: None,
        });
    }
}

/// Whether a change ends a task that nobody had asked to stop.
fn ends_by_itself(old: &Task, new: &Task) -> bool {
    let has_ended = matches!(
        new.status.state,
        TaskState::Complete | TaskState::Failed | TaskState::Rejected
    );
    has_ended && old.status.state != new.status.state && old.desired_state <= TaskState::Running
}

/// Whether two tasks belong to the same slot, or to the same node for a global service.
fn is_same_place(a: &Task, b: &Task) -> bool {
    a.service_id == b.service_id
        && a.slot == b.slot
        && (a.slot != 0 || a.node_id == b.node_id)
        && a.job_iteration == b.job_iteration
}

/// Returns whether the restart policy of a task can leave it without a replacement.
pub(crate) fn may_give_up(task: &Task) -> bool {
    let policy = task.spec.restart.unwrap_or_default();
    policy.max_attempts > 0
        || match policy.condition {
            RestartCondition::Any => false,
            RestartCondition::OnFailure => task.status.state == TaskState::Complete,
            RestartCondition::None => true,
        }
}

/// Describes the restart policy of a task, as in
/// `restart condition is any, with at most 3 attempts`.
pub(crate) fn restart_policy(task: &Task) -> Message {
    let policy = task.spec.restart.unwrap_or_default();
    let condition = policy.condition;
    let attempts = policy.max_attempts;
    if condition == RestartCondition::None || attempts == 0 {
        service::restart_policy(condition)
    } else if policy.window_ns == 0 {
        service::restart_policy_attempts(condition, attempts)
    } else {
        service::restart_policy_window(condition, attempts, Duration(policy.window_ns))
    }
}
