//! Compares two times: what has become of each task and each node between the first event of a run
//! and its end.

use super::strikes::NodeStrike;
use super::{MomentEvent, MomentId, RunMoments, RunState, TaskMoments};
use crate::base::collections::{FlatMap, FlatSet};
use crate::base::ids::{NodeId, ServiceId, TaskId};
use crate::base::time::SimTime;
use crate::run::cause::index::SetbackPeriod;
use crate::state::model::{Availability, Node, NodeRole, NodeState, SlotKey, TaskState};
use crate::swarm::cause_log::{NodeSetback, ShutdownReason};

/// What has become of the task in a slot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum TaskFate {
    Kept,
    /// The task's container is gone, and the managers do not know that.
    StoppedUnnoticed,
    Replaced,
    /// The managers marked the task's node as down, and its container ran beside its successor.
    ReplacedWhileOutOfReach,
    /// The task has a successor, but its own container still runs.
    Duplicated,
    /// The managers have given the task up, and find no node for its successor.
    AwaitsReplacement,
    KeepsFailing,
    KeepsCompleting,
    Completed,
    NotReplaced,
    /// The task of a global service has no successor, because its node is no longer available.
    GoneWithNode,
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
    /// The newest task of the slot.
    pub(crate) last_task: TaskId,
    pub(crate) fate: TaskFate,
    /// Whether the managers have given the old task up, and its container runs at the end.
    pub(crate) runs_unwanted: bool,
    pub(crate) old_node: Option<String>,
    pub(crate) new_node: Option<String>,
    /// Whether a later task has run on another node than the old one, if only for a while.
    pub(crate) has_moved: bool,
    /// For how long the slot had no container, if its task was replaced once, and not by an update.
    pub(crate) gap_ns: Option<u64>,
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
    /// Nothing has struck the node, but it reached no manager in time and was marked as down.
    MissedHeartbeats,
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
    pub(crate) strikes: Vec<NodeStrike>,
    /// Whether a task could not start because its registry was away.
    pub(crate) misses_registry: bool,
}

impl RunMoments<'_> {
    /// Compares the end of the run with the moment before the `events`, or with the first tasks if
    /// there are none. `looping` has the slots that are in a restart loop. Returns `None` if the
    /// list is not complete.
    pub(crate) fn fates(
        &self,
        events: &[SimTime],
        looping: &FlatSet<(ServiceId, SlotKey)>,
    ) -> Option<RunFates> {
        if !self.is_complete() {
            return None;
        }
        let comparison = EndComparison::new(self, looping);

        let mut slots = Vec::new();
        for &service in self.past.names.keys() {
            let first_event = self.first_event_of(service, events);
            for tasks in self.slots_of(service) {
                slots.extend(comparison.slot_fate(service, &tasks, first_event));
            }
        }

        let nodes = self
            .nodes
            .values()
            .flat_map(|node| comparison.node_fates(node, &slots))
            .collect();
        let strikes = events
            .first()
            .map_or_else(Vec::new, |&at| self.strikes(at, &slots));
        Some(RunFates {
            slots,
            nodes,
            strikes,
            misses_registry: self.misses_registry(),
        })
    }

    /// Returns the first moment of the first event for the tasks of a service. If an event has
    /// created the service and others follow, the question is about those.
    fn first_event_of(&self, service: ServiceId, events: &[SimTime]) -> Option<MomentId> {
        let created = self
            .slots_of(service)
            .flatten()
            .map(|it| it.created)
            .min()?;

        // Imported tasks are created at time zero, but precede an event at that time.
        let first_moment =
            |&at: &SimTime| MomentId(self.list.partition_point(|it| it.at < at)).max(self.began);
        let mut first_moments = events.iter().map(first_moment);
        let later = first_moments.clone().find(|&moment| moment > created);
        later.or(first_moments.next())
    }
}

/// The moments of a run, with the state in which it has ended.
struct EndComparison<'m> {
    moments: &'m RunMoments<'m>,
    end: RunState<'m>,
    looping: &'m FlatSet<(ServiceId, SlotKey)>,
    /// The leader at each time at which the network was healed, and at [`SimTime::MAX`].
    leaders: FlatMap<SimTime, Option<NodeId>>,
}

/// The tasks of a slot, and the two of them that its fate compares.
struct ComparedSlot<'t> {
    service: ServiceId,
    /// The slot's tasks, oldest first.
    tasks: &'t [&'t TaskMoments<'t>],
    /// The task that the slot had on a node before the first event.
    old: Option<&'t TaskMoments<'t>>,
    /// The newest task that the managers count on at the end.
    current: Option<&'t TaskMoments<'t>>,
    is_looping: bool,
}

impl<'m> EndComparison<'m> {
    fn new(moments: &'m RunMoments<'m>, looping: &'m FlatSet<(ServiceId, SlotKey)>) -> Self {
        let mut end = RunState::default();
        let mut leaders = FlatMap::new();
        for moment in moments.list() {
            end.apply(&moment.event);
            if matches!(moment.event, MomentEvent::Healed) {
                leaders.insert(moment.at, end.leader);
            }
        }
        leaders.insert(SimTime::MAX, end.leader);

        Self {
            moments,
            end,
            looping,
            leaders,
        }
    }

    /// Compares a slot at the end of the run with the moment before `first_event`, or else with its
    /// first placed task. Returns `None` for the slot of a job.
    fn slot_fate(
        &self,
        service: ServiceId,
        tasks: &[&TaskMoments<'_>],
        first_event: Option<MomentId>,
    ) -> Option<SlotFate> {
        let newest = tasks.last()?.last.created;
        if newest.job_iteration.is_some() {
            return None;
        }

        let old = tasks.iter().copied().find(|task| match first_event {
            Some(moment) => task.was_placed_before(moment),
            None => task.placed.is_some(),
        });
        let current = tasks.iter().copied().rfind(|it| it.departed.is_none());
        let slot = ComparedSlot {
            service,
            tasks,
            old,
            current,
            is_looping: self.is_looping(service, tasks),
        };

        let node_of = |task: &TaskMoments<'_>| self.moments.nodes.get(&task.last.listing.node?);
        let old_node = old.and_then(node_of);
        let has_moved = old.is_some_and(|old| {
            tasks.iter().any(|task| {
                task.created > old.created
                    && task.process_started.is_some()
                    && task.last.listing.node != old.last.listing.node
            })
        });

        Some(SlotFate {
            service: self.moments.past.service_name(Some(service)).to_owned(),
            fate: self.task_fate(&slot),
            runs_unwanted: old.is_some_and(|it| it.departed.is_some() && it.still_runs()),
            old_node: old_node.map(|it| it.hostname().to_owned()),
            last_task: newest.id,
            gap_ns: self.gap_ns(&slot),
            new_node: current.and_then(node_of).map(|it| it.hostname().to_owned()),
            has_moved,
        })
    }

    /// Whether a slot is in a restart loop. Beside a slot that is, two ends of tasks with the present
    /// spec suffice, because each new version of the service has begun the count again.
    fn is_looping(&self, service: ServiceId, tasks: &[&TaskMoments<'_>]) -> bool {
        let Some(newest) = tasks.last().map(|it| it.last.created) else {
            return false;
        };
        if self.looping.contains(&(service, newest.slot_key())) {
            return true;
        }

        // The managers may have shut a task down before they heard of its end.
        let ends = tasks.iter().filter(|task| {
            let has_exited = task.exit_state().is_some()
                || (task.ended.is_some() && self.moments.has_ended_by_itself(task));
            has_exited && task.last.created.spec == newest.spec
        });
        ends.count() >= 2 && self.looping.iter().any(|(other, _)| *other == service)
    }

    fn gap_ns(&self, slot: &ComparedSlot<'_>) -> Option<u64> {
        let old = slot.old?;
        let new = slot.current?;
        let stopped_at = self.moments[old.process_ended?].at;
        let started_at = self.moments[new.process_started?].at;

        let is_lost_once = new.predecessor == Some(old.last.id())
            && old.shutdown_reason != Some(ShutdownReason::Updated);
        (is_lost_once && stopped_at < started_at).then(|| started_at.since(stopped_at))
    }

    /// Classifies what has become of a slot's task.
    fn task_fate(&self, slot: &ComparedSlot<'_>) -> TaskFate {
        let newest = slot.tasks.last();

        let is_scaled_away =
            newest.and_then(|it| it.shutdown_reason) == Some(ShutdownReason::ScaledDown);
        if !self.end.services.contains_key(&slot.service) || is_scaled_away {
            return match slot.old {
                Some(_) => TaskFate::Removed,
                None => TaskFate::AddedAndRemoved,
            };
        }

        // The managers may still count on the old task, whether or not its container runs.
        if let Some(old) = slot.old
            && old.departed.is_none()
        {
            let is_starting =
                old.process_started.is_none() && old.last.listing.state < TaskState::Running;
            return if is_starting || old.still_runs() {
                TaskFate::Kept
            } else {
                TaskFate::StoppedUnnoticed
            };
        }

        // In a loop, the newest task may not have ended yet.
        if slot.is_looping
            && let Some(state) = slot.tasks.iter().rev().find_map(|it| it.exit_state())
        {
            return match state {
                TaskState::Complete => TaskFate::KeepsCompleting,
                _ => TaskFate::KeepsFailing,
            };
        }

        if let Some(current) = slot.current {
            return self.fate_with_new_task(slot, current);
        }
        match newest.and_then(|it| it.exit_state()) {
            Some(TaskState::Complete) => TaskFate::Completed,
            _ if newest.is_some_and(|it| it.is_global_and_shut_down()) => TaskFate::GoneWithNode,
            _ => TaskFate::NotReplaced,
        }
    }

    /// Classifies a slot in which the managers count on a `new` task: its first one, or the
    /// replacement of its old one.
    fn fate_with_new_task(&self, slot: &ComparedSlot<'_>, new: &TaskMoments<'_>) -> TaskFate {
        let is_placed = new.placed.is_some();
        let has_stopped = new.process_started.is_some() && !new.still_runs();
        match slot.old {
            _ if has_stopped && !slot.old.is_some_and(TaskMoments::still_runs) => {
                TaskFate::StoppedUnnoticed
            }
            None if is_placed => TaskFate::Added,
            None if new.last.listing.state == TaskState::New => TaskFate::Unallocated,
            None => TaskFate::Pending,
            Some(_) if !is_placed => TaskFate::AwaitsReplacement,
            Some(old) if old.still_runs() => TaskFate::Duplicated,
            Some(old) if self.has_run_twice(old, slot) => TaskFate::ReplacedWhileOutOfReach,
            Some(_) => TaskFate::Replaced,
        }
    }

    /// Whether a successor started while the container of a task ran on a node that was marked as
    /// down.
    fn has_run_twice(&self, old: &TaskMoments<'_>, slot: &ComparedSlot<'_>) -> bool {
        let Some((marked_down, stopped)) = self.moments.lost_sight_of(old).zip(old.process_ended)
        else {
            return false;
        };
        let mut starts = slot.tasks.iter().filter_map(|task| task.process_started);
        starts.any(|start| marked_down < start && start < stopped)
    }

    /// Returns up to two fates of a node: one for its status, such as down, and one for its
    /// availability, such as drained.
    fn node_fates(&self, node: &Node, slots: &[SlotFate]) -> Vec<AffectedNode> {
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
        let setbacks = self.moments.past.setbacks(Some(node.id));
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
        let setbacks = self.moments.past.setbacks(Some(node.id));
        let was_marked_down = self.moments.down_marks.contains_key(&node.id);
        if setbacks.is_empty() && !was_marked_down {
            return None;
        }
        if !self.end.nodes.contains_key(&node.id) {
            return Some(NodeFate::Removed);
        }

        let mut absences = setbacks.iter().filter(|it| self.puts_out_of_reach(it));
        let lasting = absences.clone().find(|it| it.time.end == SimTime::MAX);
        let is_down = node.status.state == NodeState::Down;
        match lasting {
            Some(absence) if is_down && absence.kind == NodeSetback::Left => Some(NodeFate::Left),
            _ if is_down => Some(NodeFate::Down),
            Some(_) if self.end.leader.is_none() => Some(NodeFate::DownWithoutLeader),
            Some(_) => Some(NodeFate::DownUnnoticed),
            None if setbacks.is_empty() => Some(NodeFate::MissedHeartbeats),
            None if was_marked_down => Some(NodeFate::Back),
            None => absences.next().and(Some(NodeFate::BackUnnoticed)),
        }
    }

    /// Whether a setback has kept its node from the leader.
    fn puts_out_of_reach(&self, setback: &SetbackPeriod<'_>) -> bool {
        match setback.kind {
            // `--force-new-cluster` silences a node for only an instant.
            NodeSetback::NewCluster => false,
            // The side of a partition that has the leader is not out of reach.
            NodeSetback::CutOff => {
                let leader = self.leaders.get(&setback.time.end).copied().flatten();
                let mut of_leader = self.moments.past.setbacks(leader).iter();
                !of_leader.any(|it| it.kind == NodeSetback::CutOff && it.step == setback.step)
            }
            _ => setback.silences(),
        }
    }
}

/// Whether tasks have moved away from a node, and it now has none.
fn is_emptied(node: &Node, slots: &[SlotFate]) -> bool {
    let name = Some(node.hostname());
    let has_moved = |slot: &SlotFate| {
        matches!(
            slot.fate,
            TaskFate::Replaced | TaskFate::ReplacedWhileOutOfReach
        ) && slot.old_node.as_deref() == name
    };
    slots.iter().any(has_moved) && slots.iter().all(|it| it.new_node.as_deref() != name)
}

impl TaskMoments<'_> {
    /// Whether the task had a node, and was meant to run there, just before a moment.
    fn was_placed_before(&self, moment: MomentId) -> bool {
        self.placed.is_some_and(|placed| placed < moment)
            && self.departed.is_none_or(|departed| departed >= moment)
    }

    /// Whether the task belongs to a global service, and has not ended by itself.
    fn is_global_and_shut_down(&self) -> bool {
        let is_global = matches!(self.last.created.slot_key(), SlotKey::Node(_));
        is_global && self.exit_state().is_none()
    }

    /// Returns the state in which the task has ended, unless the managers had shut it down.
    fn exit_state(&self) -> Option<TaskState> {
        (self.ended.is_some() && self.shutdown_reason.is_none()).then_some(self.last.listing.state)
    }
}
