//! Explains a period in which a service lacked available tasks: why each was missing, and how the
//! first came back.

use super::CausePart;
use super::index::{SetbackPeriod, SwarmCauseIndex, TaskLifecycle};
use super::triggers::{Trigger, TriggerKind};
use super::waits::WaitList;
use crate::base::collections::FlatSet;
use crate::base::ids::{NodeId, ServiceId};
use crate::base::time::{SECOND, SimTime};
use crate::swarm::TaskObstacle;
use crate::swarm::cause_log::{NodeSetback, ShutdownReason, TaskEvent};

/// A period in which a service had a constant number of available tasks, and fewer than it should.
#[derive(Clone, Copy)]
pub(super) struct UnderReplicatedPeriod {
    pub(super) service: ServiceId,
    pub(super) from: SimTime,
    pub(super) until: SimTime,
    pub(super) is_over: bool,
    pub(super) available: u64,
}

/// Why a service was under-replicated, and what it waited for meanwhile.
#[derive(Default)]
pub(super) struct PeriodExplanation<'s> {
    pub(super) triggers: Vec<Trigger<'s>>,
    pub(super) waits: Vec<CausePart>,
}

/// A slot without an available task at the start of a period.
struct EmptySlot<'p, 's> {
    /// The slot's tasks up to the end of the period. They begin with the last that was available,
    /// or with the oldest if none was.
    tasks: &'p [TaskLifecycle<'s>],
    /// When and how the first of `tasks` ceased to be available, if it ever was.
    loss: Option<(SimTime, TaskObstacle)>,
    predecessor: Option<&'p TaskLifecycle<'s>>,
    /// Events in this slot after this time do not count as causes.
    matters_until: SimTime,
}

impl<'p, 's> EmptySlot<'p, 's> {
    /// Returns `None` if the slot with these tasks has an available one at the start of the period,
    /// or does not need one.
    fn new(tasks: &'p [TaskLifecycle<'s>], period: UnderReplicatedPeriod) -> Option<Self> {
        let tasks = &tasks[..tasks.partition_point(|it| it.created_at <= period.until)];

        // Find the task that ceased to be available last. Only it and its successors matter.
        let mut first = 0;
        let mut loss = None;
        for (index, life) in tasks.iter().enumerate() {
            if life.is_available_at(period.from) {
                return None;
            }

            // The task is unavailable, so this is when it was lost, if it has ever been available.
            let change = life.last_availability_change(period.from);
            let was_retired_earlier =
                is_retired(life, period) && change.is_none_or(|it| it.at < period.from);
            if was_retired_earlier {
                // The history of the slot begins anew with the next task.
                first = index + 1;
                loss = None;
            } else if let Some(change) = change
                && let Some(obstacle) = change.obstacle
                && loss.is_none_or(|(lost_at, _)| lost_at <= change.at)
            {
                first = index;
                loss = Some((change.at, obstacle));
            }
        }

        (first < tasks.len()).then(|| Self {
            tasks: &tasks[first..],
            loss,
            predecessor: tasks[..first].last(),
            matters_until: period.until,
        })
    }

    fn lost_at(&self) -> Option<SimTime> {
        self.loss.map(|(at, _)| at)
    }

    /// Returns the tasks that were created to fill the slot: all but the one that was lost.
    fn attempts(&self) -> &'p [TaskLifecycle<'s>] {
        if self.loss.is_some() {
            &self.tasks[1..]
        } else {
            self.tasks
        }
    }

    fn is_slot_of(&self, life: &TaskLifecycle<'s>) -> bool {
        self.tasks[0].task.slot_key() == life.task.slot_key()
    }
}

/// Returns the slot that was the last to lose its task, or the first of several such slots.
fn last_lost<'e, 'p, 's>(slots: &'e [EmptySlot<'p, 's>]) -> Option<&'e EmptySlot<'p, 's>> {
    slots.iter().rev().max_by_key(|slot| slot.lost_at())
}

/// Whether a task was shut down before the period and needs no successor, so that the earlier
/// history of its slot does not matter. That holds after scaling down, and for a global service's
/// lost node as long as tasks on other nodes still answer.
fn is_retired(life: &TaskLifecycle<'_>, period: UnderReplicatedPeriod) -> bool {
    match life.unwanted().filter(|(at, _)| *at <= period.from) {
        Some((_, ShutdownReason::ScaledDown)) => true,
        Some((_, ShutdownReason::Updated)) | None => false,
        Some(_) => life.is_global() && period.available > 0,
    }
}

/// The slot whose task ended a period by becoming available.
struct RecoveredSlot<'p, 's> {
    /// The slot's tasks, up to and including `life`.
    tasks: &'p [TaskLifecycle<'s>],
    life: &'p TaskLifecycle<'s>,
    started_at: SimTime,
    /// The obstacle that has ended by itself at that moment, such as a warm-up.
    last_obstacle: Option<TaskObstacle>,
}

impl<'p, 's> RecoveredSlot<'p, 's> {
    /// Returns `None` unless one of a slot's `tasks` became available at `recovered_at`.
    fn new(tasks: &'p [TaskLifecycle<'s>], recovered_at: SimTime) -> Option<Self> {
        for (index, life) in tasks.iter().enumerate() {
            for &(at, event) in &life.events {
                if let TaskEvent::Available { started_at, after } = *event
                    && at == recovered_at
                {
                    return Some(Self {
                        tasks: &tasks[..=index],
                        life,
                        started_at,
                        last_obstacle: after,
                    });
                }
            }
        }
        None
    }

    /// Skips all but the last two tasks from before the period, because older ones cannot have
    /// delayed the recovery.
    fn recent_tasks(&self, period: UnderReplicatedPeriod) -> &'p [TaskLifecycle<'s>] {
        let earlier_count = self.tasks.partition_point(|it| it.created_at < period.from);
        &self.tasks[earlier_count.saturating_sub(2)..]
    }

    /// Removes from the empty slots whatever cannot have delayed this recovery.
    fn drop_unrelated(&self, slots: &mut Vec<EmptySlot<'p, 's>>, period: UnderReplicatedPeriod) {
        // Ignore later failures in other slots, because they did not delay the task that ended the
        // period.
        for other in slots.iter_mut().filter(|it| !it.is_slot_of(self.life)) {
            other.matters_until = period.from;
        }

        // If a new task ended the period, ignore tasks created after it, because they would not
        // have started sooner.
        if !self.life.has_been_available(period.from) {
            for slot in slots.iter_mut() {
                let count = slot
                    .tasks
                    .partition_point(|it| it.task.id <= self.life.task.id);
                slot.tasks = &slot.tasks[..count.max(1)];
            }
        }

        // Ignore slots that never had an available task, except the slot that ended the period.
        // Nothing shows that their tasks would have started sooner.
        slots.retain(|slot| slot.loss.is_some() || slot.is_slot_of(self.life));
    }
}

/// The scheduling failures that have been explained, by their time and the node that the task is
/// bound to. Tasks that wait together share their reasons, so each is looked up only once.
type ExplainedPendings = FlatSet<(SimTime, Option<NodeId>)>;

impl<'s> SwarmCauseIndex<'s> {
    /// Returns the events that caused a period, and the waits that it consisted of.
    pub(super) fn explain_period(&self, period: UnderReplicatedPeriod) -> PeriodExplanation<'s> {
        let Some(service) = self.services.get(&period.service) else {
            return PeriodExplanation::default();
        };
        let mut empty_slots: Vec<_> = service
            .slots
            .values()
            .filter_map(|tasks| EmptySlot::new(tasks, period))
            .collect();
        let empty_count = empty_slots.len();

        let recovered = if period.is_over {
            service
                .slots
                .values()
                .find_map(|tasks| RecoveredSlot::new(tasks, period.until))
        } else {
            None
        };
        let waits = if let Some(recovered) = recovered {
            recovered.drop_unrelated(&mut empty_slots, period);
            self.waits_until_recovery(&recovered, period)
        } else {
            self.waits_without_recovery(&empty_slots, period)
        };

        let mut triggers = self.why_empty(&empty_slots, empty_count, period);
        // What has prolonged a wait, such as the loss of the leader, is a cause too.
        triggers.extend(waits.triggers);
        PeriodExplanation {
            triggers,
            waits: waits.parts,
        }
    }

    /// Divides a period into the waits of the slot whose task has ended it.
    fn waits_until_recovery(
        &self,
        slot: &RecoveredSlot<'_, 's>,
        period: UnderReplicatedPeriod,
    ) -> WaitList<'_, 's> {
        let mut waits = WaitList::new(self, period.from, period.until);
        waits.await_tasks(slot.recent_tasks(period));
        waits.end_with_available_task(slot.life, slot.started_at, slot.last_obstacle);
        waits
    }

    /// Divides a period that no task has ended into the waits of the slot that was lost last.
    fn waits_without_recovery(
        &self,
        empty_slots: &[EmptySlot<'_, 's>],
        period: UnderReplicatedPeriod,
    ) -> WaitList<'_, 's> {
        let mut waits = WaitList::new(self, period.from, period.until);
        if let Some(slot) = last_lost(empty_slots)
            && let Some(newest) = slot.tasks.last()
        {
            waits.await_tasks(slot.tasks);
            if period.is_over {
                waits.end_without_task(newest);
            } else {
                waits.end_with_ongoing_wait(newest);
            }
        }
        waits
    }

    /// Returns the events that emptied the `slots`, and those that kept them empty. `empty_count`
    /// also counts the empty slots that need no explanation.
    fn why_empty(
        &self,
        slots: &[EmptySlot<'_, 's>],
        empty_count: usize,
        period: UnderReplicatedPeriod,
    ) -> Vec<Trigger<'s>> {
        let has_lost_all_of_several = period.available == 0 && slots.len() > 1;
        let mut triggers = Vec::new();
        let mut explained = ExplainedPendings::new();

        for slot in slots {
            let mut slot_triggers = self.why_emptied(slot, period);
            // An update may only hand a lack of room from one slot to another.
            if let Some(lost_at) = slot.lost_at() {
                slot_triggers.retain(|trigger| {
                    !trigger.is_spec_change()
                        || self.count_slots_without_room(period.service, trigger.at, lost_at)
                            < empty_count
                });
            }
            // If a node took all replicas with it, what had moved them there is a cause too.
            if has_lost_all_of_several && slot_triggers.iter().any(Trigger::is_about_node) {
                slot_triggers.extend(self.why_moved(slot, period.from));
            }

            for life in slot.attempts() {
                // Skip tasks that listen on the wrong port, which would never have answered, and
                // tasks that an update might have replaced anyway. Losing them did not cause the
                // period.
                if life.has_wrong_port()
                    || self.is_superseded_by_update(life, period.from..period.until)
                {
                    continue;
                }
                slot_triggers.extend(self.why_pending(life, period, &mut explained));
                slot_triggers.extend(self.why_unreachable(life, period.until));
                slot_triggers.extend(self.why_attempt_failed(life, period, &slot_triggers));
            }

            slot_triggers.retain(|trigger| trigger.at <= slot.matters_until);
            triggers.extend(slot_triggers);
        }

        // An event at the very end of the period is no cause, unless the period has no length.
        triggers.retain(|trigger| trigger.at < period.until || trigger.at <= period.from);
        triggers
    }

    /// Counts the slots of a service whose task lacked a node just before `from`, and that still have
    /// no available task at `until`.
    fn count_slots_without_room(&self, service: ServiceId, from: SimTime, until: SimTime) -> usize {
        let slots = self.services.get(&service).into_iter();
        slots
            .flat_map(|it| it.slots.values())
            .filter(|tasks| tasks.iter().any(|it| lacks_node_before(it, from)))
            .filter(|tasks| !tasks.iter().any(|it| it.is_available_at(until)))
            .count()
    }

    /// Returns why a slot had no available task when the period began.
    fn why_emptied(
        &self,
        slot: &EmptySlot<'_, 's>,
        period: UnderReplicatedPeriod,
    ) -> Vec<Trigger<'s>> {
        let first = &slot.tasks[0];
        let mut triggers = match slot.loss {
            Some((at, obstacle)) => self.why_unavailable(first, at, obstacle),
            // Blame a scale-up only if some tasks are available, since a new replica cannot be why
            // the others are down.
            None if period.available > 0 => {
                Vec::from_iter(self.last_scaling(first, first.created_at))
            }
            None => Vec::new(),
        };

        // A global service has no pending task for a node that is down.
        if first.is_global() {
            triggers.extend(self.stranded_nodes(first, period.from..period.until));
        }
        triggers
    }

    /// Returns the events that kept a task without a node during the period. `explained` collects
    /// the scheduling failures seen so far, so that one that several tasks share is traced once.
    fn why_pending(
        &self,
        life: &TaskLifecycle<'s>,
        period: UnderReplicatedPeriod,
        explained: &mut ExplainedPendings,
    ) -> Vec<Trigger<'s>> {
        let Some((unplaced_at, _)) = life.unplaced() else {
            return Vec::new();
        };
        let pending_from = unplaced_at.max(period.from);
        let assigned_at = life.assigned_at();
        let was_pending_in_period = assigned_at
            .or(life.terminated_at())
            .is_none_or(|end| end > period.from);

        let mut triggers = Vec::new();
        if was_pending_in_period && explained.insert((unplaced_at, life.task.node_id)) {
            // Blame only nodes that were ruled out by the time that scheduling first failed. A node
            // that was ruled out later had already been unable to take the task.
            triggers = self.why_no_node(life, pending_from);
            triggers.retain(|trigger| trigger.at <= unplaced_at);

            let pending_until = assigned_at.unwrap_or(period.until);
            triggers.extend(self.stranded_nodes(life, pending_from..pending_until));
        }

        triggers.extend(self.delaying_drains(life, pending_from));
        triggers
    }

    /// Returns the drains and pauses of the node that finally took a pending task, if the task got
    /// the node right after they ended.
    fn delaying_drains(&self, life: &TaskLifecycle<'s>, pending_from: SimTime) -> Vec<Trigger<'s>> {
        let Some(assigned_at) = life.assigned_at() else {
            return Vec::new();
        };

        let has_delayed_task = |setback: &&SetbackPeriod<'s>| {
            let activated_at = setback.time.end;
            matches!(setback.kind, NodeSetback::Drained | NodeSetback::Paused)
                && pending_from < activated_at
                && (activated_at..activated_at + SECOND).contains(&assigned_at)
        };
        let delays = self.setbacks(life.node).iter().filter(has_delayed_task);
        delays.map(Trigger::from).collect()
    }

    /// Returns what has kept clients from a task that was ready to answer, up to `by`.
    fn why_unreachable(&self, life: &TaskLifecycle<'s>, by: SimTime) -> Vec<Trigger<'s>> {
        let mut triggers = Vec::new();
        for &(at, event) in &life.events {
            if let TaskEvent::Unreachable(obstacle) = *event
                && at <= by
            {
                triggers.extend(self.why_unavailable(life, at, obstacle));
            }
        }
        triggers
    }

    /// Returns what has silenced the node of a task that is still starting there at `at`.
    fn why_still_starting(&self, life: &TaskLifecycle<'s>, at: SimTime) -> Option<Trigger<'s>> {
        let is_assigned = life
            .assigned_at()
            .is_some_and(|assigned_at| assigned_at <= at);
        if !is_assigned || life.has_been_available(at) {
            return None;
        }
        self.silencing_setback(life.node, at).map(Trigger::from)
    }

    /// Returns why a task has not filled its slot: it has ended, or is on a silent node.
    /// `slot_triggers` are the causes that have been found for the slot so far.
    fn why_attempt_failed(
        &self,
        life: &TaskLifecycle<'s>,
        period: UnderReplicatedPeriod,
        slot_triggers: &[Trigger<'s>],
    ) -> Vec<Trigger<'s>> {
        let Some(terminated_at) = life.terminated_at().filter(|at| *at <= period.until) else {
            return Vec::from_iter(self.why_still_starting(life, period.until));
        };

        let has_earlier_failure = slot_triggers.iter().any(Trigger::is_failure);
        let is_blamed = |trigger: &Trigger<'s>| match trigger.kind {
            // Do not blame a stalled agent if the container had started, since it became available
            // without the agent.
            TriggerKind::Node(NodeSetback::Stalled) => {
                !(has_started_before(life, terminated_at) && has_ended_period(life, period))
            }
            // An update during the period is an attempt at a repair, not a cause. Neither is one
            // that has replaced a task without a node.
            TriggerKind::Spec(_) => {
                terminated_at <= period.from && !lacks_node_before(life, trigger.at)
            }
            // Name only the first of the failures in a slot.
            _ => !(has_earlier_failure && trigger.is_failure()),
        };

        let mut triggers = self.why_terminated(life);
        triggers.retain(is_blamed);
        triggers
    }

    /// Returns the event that moved a replica off a node on which it would have survived the outage
    /// at `at`.
    fn why_moved(&self, slot: &EmptySlot<'_, 's>, at: SimTime) -> Option<Trigger<'s>> {
        let old = slot
            .predecessor
            .filter(|it| it.node != slot.tasks[0].node)?;
        let trigger = self
            .why_terminated(old)
            .into_iter()
            .find(Trigger::is_about_node)?;

        let has_old_node_failed_since = self.setbacks(old.node).iter().any(|setback| {
            setback.silences() && trigger.at < setback.time.start && setback.time.start <= at
        });
        (!has_old_node_failed_since).then(|| trigger.with_moved_task(self.task_name(old)))
    }
}

/// Whether the scheduler had found no node for a task that was still wanted just before `moment`.
fn lacks_node_before(life: &TaskLifecycle<'_>, moment: SimTime) -> bool {
    life.unplaced().is_some_and(|(at, _)| at < moment)
        && life.assigned_at().is_none_or(|at| moment <= at)
        && life.unwanted().is_none_or(|(at, _)| moment <= at)
}

/// Whether a task has become available with a container that was started before `moment`.
fn has_started_before(life: &TaskLifecycle<'_>, moment: SimTime) -> bool {
    life.events.iter().any(|(_, event)| match event {
        TaskEvent::Available { started_at, .. } => *started_at < moment,
        _ => false,
    })
}

/// Whether a task became available at the very end of a period.
fn has_ended_period(life: &TaskLifecycle<'_>, period: UnderReplicatedPeriod) -> bool {
    life.last_availability_change(period.until)
        .is_some_and(|change| change.at == period.until && change.obstacle.is_none())
}
