//! What has become of each task and each node between the first event of a run and its end.

use super::CauseFinder;
use super::index::{SwarmCauseIndex, TaskLifecycle};
use crate::base::ids::{NodeId, ServiceId};
use crate::base::time::SimTime;
use crate::state::model::{Availability, Node, NodeRole, NodeState, Task, TaskState};
use crate::swarm::cause_log::{NodeSetback, ShutdownReason, leader_of};

/// What has become of the task in a slot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum TaskFate {
    Kept,
    /// The task's container is gone, and the managers do not know that.
    StoppedUnnoticed,
    Replaced,
    /// The task got a successor while its node was cut off, and ran until that node was back.
    ReplacedWhileCutOff,
    /// The task has a successor, but its own container still runs.
    Duplicated,
    /// The managers have given the task up, and find no node for its successor.
    AwaitsReplacement,
    KeepsFailing,
    KeepsCompleting,
    Completed,
    NotReplaced,
    Removed,
    /// The slot had no task on a node before.
    Added,
    AddedAndRemoved,
    /// The slot has never had a node.
    Pending,
    /// The task has not reached the scheduler, as when its network has no address left.
    Unallocated,
}

/// The task of one slot, before the first event and at the end.
#[derive(Clone, Debug)]
pub(crate) struct SlotFate {
    pub(crate) service: String,
    pub(crate) fate: TaskFate,
    pub(crate) old_node: Option<String>,
    pub(crate) was_on_manager: bool,
    pub(crate) new_node: Option<String>,
}

/// What has happened to a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum NodeFate {
    Removed,
    Left,
    Down,
    /// The node is out of reach, but the managers have not marked it as down.
    DownUnnoticed,
    /// The node is out of reach, and there is no leader that could mark it as down.
    DownWithoutLeader,
    Drained,
    Paused,
    /// The node was drained or paused for a while.
    Reactivated,
    /// The node was marked as down, and is ready again.
    Back,
    /// The node was out of reach, and came back before the managers marked it as down.
    BackUnnoticed,
    /// The node has lost its tasks to other nodes, could run them again, and has none.
    ReturnsEmpty,
}

/// A node to which something has happened.
#[derive(Clone, Debug)]
pub(crate) struct AffectedNode {
    pub(crate) name: String,
    pub(crate) is_manager: bool,
    pub(crate) fate: NodeFate,
}

/// What has become of the tasks and the nodes of a run. Jobs are left out.
#[derive(Clone, Debug)]
pub(crate) struct RunFates {
    pub(crate) slots: Vec<SlotFate>,
    pub(crate) nodes: Vec<AffectedNode>,
}

impl CauseFinder<'_> {
    /// Compares the end of the run with the moment before the `events`, or with the first tasks if
    /// there are none. `looping` names the services that are in a restart loop. Returns `None` if
    /// the log is not complete.
    pub(crate) fn fates(&self, events: &[SimTime], looping: &[&str]) -> Option<RunFates> {
        let past = self.complete_cause_index()?;

        let mut slots = Vec::new();
        for (&id, service) in &past.services {
            let is_looping = looping.contains(&past.service_name(Some(id)));
            let first_event = first_event_of(service.slots.values().flatten(), events);
            for tasks in service.slots.values() {
                slots.extend(past.slot_fate(id, tasks, first_event, is_looping));
            }
        }

        let nodes = past
            .nodes
            .keys()
            .flat_map(|&id| past.node_fates(id, &slots))
            .collect();
        Some(RunFates { slots, nodes })
    }
}

/// Returns the first event for the tasks of a service. If an event has created the service and
/// others follow, the question is about those.
fn first_event_of<'t>(
    tasks: impl Iterator<Item = &'t TaskLifecycle<'t>>,
    events: &[SimTime],
) -> Option<SimTime> {
    let created_at = tasks.map(|it| it.created_at).min()?;

    // Imported tasks count as created at the start, but they precede an event at that time.
    let later = events
        .iter()
        .find(|&&at| at > created_at || at == SimTime::ZERO);
    later.or(events.first()).copied()
}

/// The tasks of a slot, and the two of them that its fate compares.
struct ComparedSlot<'t> {
    service: ServiceId,
    /// The slot's tasks, oldest first.
    tasks: &'t [TaskLifecycle<'t>],
    /// The task that the slot had on a node before the first event.
    old: Option<&'t TaskLifecycle<'t>>,
    /// The newest task that the managers count on at the end.
    current: Option<&'t Task>,
}

impl SwarmCauseIndex<'_> {
    /// Compares a slot at the end of the run with the moment before `first_event`, or else with its
    /// first placed task. Returns `None` for the slot of a job.
    fn slot_fate(
        &self,
        service: ServiceId,
        tasks: &[TaskLifecycle<'_>],
        first_event: Option<SimTime>,
        is_looping: bool,
    ) -> Option<SlotFate> {
        let is_job = tasks.last()?.task.job_iteration.is_some();
        if is_job {
            return None;
        }

        let old = match first_event {
            Some(moment) => tasks.iter().find(|it| it.was_placed_before(moment)),
            None => tasks
                .iter()
                .find(|it| it.is_imported() || it.assigned_at().is_some()),
        };
        let current = tasks.iter().rev().find_map(|it| self.wanted_task(it));
        let slot = ComparedSlot {
            service,
            tasks,
            old,
            current,
        };

        let old_node = old.and_then(|it| self.last_known_node(it.node?));
        let new_node = current.and_then(|it| self.last_known_node(it.node_id?));
        Some(SlotFate {
            service: self.service_name(Some(service)).to_owned(),
            fate: self.task_fate(&slot, is_looping),
            old_node: old_node.map(|it| it.hostname().to_owned()),
            was_on_manager: old_node.is_some_and(|it| it.role == NodeRole::Manager),
            new_node: new_node.map(|it| it.hostname().to_owned()),
        })
    }

    /// Classifies what has become of a slot's task. `is_looping` says that its service is in a
    /// restart loop.
    fn task_fate(&self, slot: &ComparedSlot<'_>, is_looping: bool) -> TaskFate {
        let store = &self.swarm.kernel.store;
        let newest = slot.tasks.last();

        let is_scaled_away =
            newest.and_then(TaskLifecycle::shutdown_reason) == Some(ShutdownReason::ScaledDown);
        if store.service(slot.service).is_none() || is_scaled_away {
            return match slot.old {
                Some(_) => TaskFate::Removed,
                None => TaskFate::AddedAndRemoved,
            };
        }

        // The managers may still count on the old task, whether or not its container runs.
        if let Some(old) = slot.old
            && let Some(task) = self.wanted_task(old)
        {
            let is_starting = task.status.state < TaskState::Running;
            return if is_starting || self.container_runs(old) {
                TaskFate::Kept
            } else {
                TaskFate::StoppedUnnoticed
            };
        }

        // In a loop, the newest task may not have ended yet.
        let mut newest_two = slot.tasks.iter().rev().take(2);
        if is_looping && let Some(state) = newest_two.find_map(TaskLifecycle::exit_state) {
            return match state {
                TaskState::Complete => TaskFate::KeepsCompleting,
                _ => TaskFate::KeepsFailing,
            };
        }

        if let Some(current) = slot.current {
            return self.fate_with_new_task(slot.old, current);
        }
        match newest.and_then(TaskLifecycle::exit_state) {
            Some(TaskState::Complete) => TaskFate::Completed,
            _ => TaskFate::NotReplaced,
        }
    }

    /// Classifies a slot in which the managers count on a `new` task: its first one, or the
    /// replacement of `old`.
    fn fate_with_new_task(&self, old: Option<&TaskLifecycle<'_>>, new: &Task) -> TaskFate {
        let is_placed = new.status.state >= TaskState::Assigned;
        match old {
            None if is_placed => TaskFate::Added,
            None if new.status.state == TaskState::New => TaskFate::Unallocated,
            None => TaskFate::Pending,
            Some(_) if !is_placed => TaskFate::AwaitsReplacement,
            Some(old) if self.container_runs(old) => TaskFate::Duplicated,
            Some(old) if self.was_only_cut_off(old) => TaskFate::ReplacedWhileCutOff,
            Some(_) => TaskFate::Replaced,
        }
    }

    /// Whether a task is still in the store and its container runs, whatever the managers believe.
    fn container_runs(&self, life: &TaskLifecycle<'_>) -> bool {
        let stored = self.swarm.kernel.store.task(life.task.id);
        stored.is_some_and(|task| self.swarm.is_alive(task))
    }

    /// Whether the managers gave a task up because of a partition, which did not stop its
    /// container.
    fn was_only_cut_off(&self, life: &TaskLifecycle<'_>) -> bool {
        let Some((at, ShutdownReason::NodeDown)) = life.unwanted() else {
            return false;
        };

        let mut silences = self.setbacks(life.node).iter().filter(|it| it.silences());
        self.silencing_setback(life.node, at).is_some()
            && silences.all(|it| it.kind == NodeSetback::CutOff)
    }

    /// Returns a task as it is now, if the managers still count on it.
    fn wanted_task(&self, life: &TaskLifecycle<'_>) -> Option<&Task> {
        let task = self.swarm.kernel.store.task(life.task.id)?;
        (task.is_wanted() && task.status.state <= TaskState::Running).then_some(&**task)
    }

    fn last_known_node(&self, id: NodeId) -> Option<&Node> {
        match self.swarm.kernel.store.node(id) {
            Some(node) => Some(node),
            None => self.setbacks(Some(id)).last().map(|it| it.node),
        }
    }

    /// Returns up to two fates of a node: one for its status, such as down, and one for its
    /// availability, such as drained.
    fn node_fates(&self, id: NodeId, slots: &[SlotFate]) -> Vec<AffectedNode> {
        let Some(node) = self.last_known_node(id) else {
            return Vec::new();
        };
        let status = self.status_fate(node);
        let availability = self.availability_fate(node, status, slots);

        status
            .into_iter()
            .chain(availability)
            .map(|fate| AffectedNode {
                name: node.hostname().to_owned(),
                is_manager: node.role == NodeRole::Manager,
                fate,
            })
            .collect()
    }

    /// Returns whether the run has drained or paused a node, and what came of its return. `status`
    /// is the result of [`Self::status_fate`].
    fn availability_fate(
        &self,
        node: &Node,
        status: Option<NodeFate>,
        slots: &[SlotFate],
    ) -> Option<NodeFate> {
        let setbacks = self.setbacks(Some(node.id));
        let had = |kind| setbacks.iter().any(|it| it.kind == kind);

        // A node that was never out of reach can still come back from a drain.
        let is_back = match status {
            Some(fate) => matches!(fate, NodeFate::Back | NodeFate::BackUnnoticed),
            None => had(NodeSetback::Drained),
        };
        match node.spec.availability {
            Availability::Drain if had(NodeSetback::Drained) => Some(NodeFate::Drained),
            Availability::Pause if had(NodeSetback::Paused) => Some(NodeFate::Paused),
            Availability::Active if is_back && is_emptied(node, slots) => {
                Some(NodeFate::ReturnsEmpty)
            }
            Availability::Active if had(NodeSetback::Drained) || had(NodeSetback::Paused) => {
                Some(NodeFate::Reactivated)
            }
            _ => None,
        }
    }

    /// Returns how a node is or was out of reach, and whether the managers have noticed. Returns
    /// `None` if there is nothing of that kind to report.
    fn status_fate(&self, node: &Node) -> Option<NodeFate> {
        let context = &self.swarm.kernel;
        if context.store.node(node.id).is_none() {
            return Some(NodeFate::Removed);
        }

        let silence = self.silencing_setback(Some(node.id), context.now);
        if node.status.state == NodeState::Down {
            let has_left = silence.is_some_and(|it| it.kind == NodeSetback::Left);
            return Some(if has_left {
                NodeFate::Left
            } else {
                NodeFate::Down
            });
        }

        let Some(silence) = silence else {
            return self.return_fate(node.id);
        };
        match leader_of(self.swarm) {
            None => Some(NodeFate::DownWithoutLeader),
            // The side of a partition that has the leader is not out of reach.
            Some(_) if silence.kind == NodeSetback::CutOff => None,
            Some(_) => Some(NodeFate::DownUnnoticed),
        }
    }

    /// For a node that is in reach now, returns whether the managers have noticed an earlier
    /// absence. Returns `None` if there was none.
    fn return_fate(&self, node: NodeId) -> Option<NodeFate> {
        let history = self.nodes.get(&node)?;
        let was_marked_down = history.marks.iter().any(|mark| mark.is_down);
        if was_marked_down {
            return Some(NodeFate::Back);
        }

        // `--force-new-cluster` silences a node for only an instant.
        let was_out_of_reach = history
            .setbacks
            .iter()
            .any(|it| it.silences() && it.kind != NodeSetback::NewCluster);
        was_out_of_reach.then_some(NodeFate::BackUnnoticed)
    }
}

/// Whether tasks have moved away from a node, and it now has none.
fn is_emptied(node: &Node, slots: &[SlotFate]) -> bool {
    let name = Some(node.hostname());
    let has_moved = |slot: &SlotFate| {
        matches!(
            slot.fate,
            TaskFate::Replaced | TaskFate::ReplacedWhileCutOff
        ) && slot.old_node.as_deref() == name
    };
    slots.iter().any(has_moved) && slots.iter().all(|it| it.new_node.as_deref() != name)
}

impl TaskLifecycle<'_> {
    /// Whether the task was on a node when the run began, without the scheduler having assigned it.
    fn is_imported(&self) -> bool {
        self.task.is_wanted() && self.assigned_at().is_none() && self.ran_at().is_some()
    }

    /// Whether the task had a node, and was meant to run there, just before a moment.
    fn was_placed_before(&self, moment: SimTime) -> bool {
        (self.is_imported() || self.assigned_at().is_some_and(|at| at < moment))
            && self.terminated_at().is_none_or(|at| at >= moment)
    }

    /// Returns the state in which the task has ended, unless the managers had shut it down.
    fn exit_state(&self) -> Option<TaskState> {
        let end = self.end()?;
        self.unwanted().is_none().then_some(end.state)
    }
}
