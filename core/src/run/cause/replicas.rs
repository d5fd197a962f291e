//! Explains a period in which a service lacked available tasks: why each was missing, and how the
//! first came back.

use super::CausePart;
use super::index::{SwarmCauseIndex, TaskLifecycle};
use super::triggers::{Trigger, TriggerKind};
use super::waits::WaitList;
use crate::base::collections::FlatSet;
use crate::base::ids::ServiceId;
use crate::base::time::{SECOND, SimTime};
use crate::state::model::SlotKey;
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
    fn of(tasks: &'p [TaskLifecycle<'s>], period: UnderReplicatedPeriod) -> Option<Self> {
        let tasks = &tasks[..tasks.partition_point(|it| it.created_at <= period.until)];
        // Ignore the earlier history of a slot that was emptied by scaling down. Do the same for a
        // global service's lost node, as long as tasks on other nodes still answer.
        let is_retired =
            |it: &TaskLifecycle<'s>| match it.unwanted().filter(|(at, _)| *at <= period.from) {
                Some((_, ShutdownReason::ScaledDown)) => true,
                Some((_, ShutdownReason::Updated)) | None => false,
                Some(_) => matches!(it.task.slot_key(), SlotKey::Node(_)) && period.available > 0,
            };
        let (mut first, mut loss) = (0, None);
        for (index, life) in tasks.iter().enumerate() {
            match life.last_change(period.from) {
                Some((_, None)) => return None,
                change if is_retired(life) && change.is_none_or(|(at, _)| at < period.from) => {
                    (first, loss) = (index + 1, None);
                }
                Some((at, Some(obstacle))) if loss.is_none_or(|(known, _)| known <= at) => {
                    (first, loss) = (index, Some((at, obstacle)));
                }
                _ => {}
            }
        }
        (first < tasks.len()).then(|| Self {
            tasks: &tasks[first..],
            loss,
            predecessor: tasks[..first].last(),
            matters_until: period.until,
        })
    }
}

impl<'s> SwarmCauseIndex<'s> {
    pub(super) fn explain_period(
        &self,
        period: UnderReplicatedPeriod,
    ) -> (Vec<Trigger<'s>>, Vec<CausePart>) {
        let all = || {
            self.services
                .get(&period.service)
                .into_iter()
                .flat_map(|it| it.slots.values())
        };
        let mut slots: Vec<_> = all().filter_map(|it| EmptySlot::of(it, period)).collect();
        let mut waits = WaitList::new(self, period.from, period.until);
        let returned = all().filter(|_| period.is_over).find_map(|tasks| {
            tasks.iter().enumerate().find_map(|(index, life)| {
                life.events.iter().find_map(|&(at, event)| match *event {
                    TaskEvent::Available { started_at, after } if at == period.until => {
                        Some((&tasks[..=index], life, started_at, after))
                    }
                    _ => None,
                })
            })
        });
        if let Some((tasks, life, started_at, after)) = returned {
            // Skip all but the last two tasks from before the period, because older ones cannot
            // have delayed the recovery.
            waits.follow(
                &tasks[tasks
                    .partition_point(|it| it.created_at < period.from)
                    .saturating_sub(2)..],
            );
            waits.end_with(life, started_at, after);
            // Ignore later failures in other slots, because they did not delay the task that ended
            // the period.
            for other in slots
                .iter_mut()
                .filter(|it| it.tasks[0].task.slot_key() != life.task.slot_key())
            {
                other.matters_until = period.from;
            }
            // If a new task ended the period, ignore tasks created after it, because they would not
            // have started sooner.
            if life.last_change(period.from).is_none() {
                for slot in &mut slots {
                    let count = slot.tasks.partition_point(|it| it.task.id <= life.task.id);
                    slot.tasks = &slot.tasks[..count.max(1)];
                }
            }
            // Ignore slots that never had an available task, except the slot that ended the period.
            // Nothing shows that their tasks would have started sooner.
            slots.retain(|it| {
                it.loss.is_some() || it.tasks[0].task.slot_key() == life.task.slot_key()
            });
        } else if let Some(slot) = slots
            .iter()
            .rev()
            .max_by_key(|it| it.loss.map(|(at, _)| at))
            && let Some(newest) = slot.tasks.last()
        {
            waits.follow(slot.tasks);
            if period.is_over {
                waits.end_without_task(newest);
            } else {
                waits.leave_open(newest);
            }
        }
        let mut triggers = self.why_empty(&slots, period);
        triggers.extend(waits.triggers);
        (triggers, waits.parts)
    }

    fn why_empty(
        &self,
        slots: &[EmptySlot<'_, 's>],
        period: UnderReplicatedPeriod,
    ) -> Vec<Trigger<'s>> {
        let (mut all, mut asked) = (Vec::new(), FlatSet::new());
        for slot in slots {
            let first = &slot.tasks[0];
            let mut own = match slot.loss {
                Some((at, obstacle)) => self.why_lost(first, at, obstacle),
                // Blame a scale-up only if some tasks are available, since a new replica cannot be
                // why the others are down.
                None => Vec::from_iter(
                    self.last_scaling(first, first.created_at)
                        .filter(|_| period.available > 0),
                ),
            };
            // A global service has no pending task for a node that is down.
            if matches!(first.task.slot_key(), SlotKey::Node(_)) {
                own.extend(self.stranded_nodes(first, period.from..period.until));
            }
            if period.available == 0
                && slots.len() > 1
                && own.iter().any(|it| matches!(it.kind, TriggerKind::Node(_)))
            {
                own.extend(self.why_moved(slot, period.from));
            }
            // Skip tasks that listen on the wrong port, which would never have answered, and tasks
            // that an update might have replaced anyway. Losing them did not cause the period.
            for life in slot.tasks[usize::from(slot.loss.is_some())..]
                .iter()
                .filter(|it| {
                    !it.has_wrong_port()
                        && !self.is_superseded_by_update(it, period.from..period.until)
                })
            {
                // Look up why a task had no node only once per moment, because tasks that wait
                // together share their reasons.
                if let Some((at, _)) = life.unplaced()
                    && life
                        .assigned_at()
                        .or(life.terminated_at())
                        .is_none_or(|end| end > period.from)
                    && asked.insert((at, life.task.node_id))
                {
                    // Blame only nodes that were ruled out by the time that scheduling first
                    // failed. A node that was ruled out later had already been unable to take the
                    // task.
                    let closures = self.why_no_node(life, at.max(period.from)).into_iter();
                    own.extend(closures.filter(|it| it.at <= at));

                    let pending_until = life.assigned_at().unwrap_or(period.until);
                    own.extend(self.stranded_nodes(life, at.max(period.from)..pending_until));
                }
                // Also blame a drain or pause of the node that finally took the task, if the task
                // got it right after that ended.
                if let Some(((since, _), at)) = life.unplaced().zip(life.assigned_at()) {
                    let setbacks = self
                        .setbacks(life.node)
                        .iter()
                        .filter(|it| matches!(it.kind, NodeSetback::Drained | NodeSetback::Paused));
                    own.extend(
                        setbacks
                            .filter(|it| {
                                since.max(period.from) < it.time.end
                                    && (it.time.end..it.time.end + SECOND).contains(&at)
                            })
                            .map(Into::into),
                    );
                }
                for &(at, event) in &life.events {
                    if let TaskEvent::Unreachable(obstacle) = *event
                        && at <= period.until
                    {
                        own.extend(self.why_lost(life, at, obstacle));
                    }
                }
                if let Some(at) = life.terminated_at().filter(|at| *at <= period.until) {
                    let has_failed = own.iter().any(Trigger::is_failure);
                    let has_run_on = life.events.iter().any(|(_, event)| {
                        matches!(event, TaskEvent::Available { started_at, .. } if *started_at < at)
                    }) && life.last_change(period.until) == Some((period.until, None));
                    let is_new = |it: &Trigger<'s>| match it.kind {
                        // Do not blame a stalled agent if the container had started, since it
                        // became available without the agent.
                        TriggerKind::Node(NodeSetback::Stalled) if has_run_on => false,
                        // An update during the period is an attempt at a repair, not a cause.
                        TriggerKind::Spec(_) => at <= period.from,
                        _ => !(has_failed && it.is_failure()),
                    };
                    own.extend(self.why_terminated(life).into_iter().filter(is_new));
                } else if life.last_change(period.until).is_none()
                    && life.assigned_at().is_some_and(|at| at <= period.until)
                {
                    own.extend(self.silence(life.node, period.until).map(Into::into));
                }
            }
            all.extend(own.into_iter().filter(|it| it.at <= slot.matters_until));
        }
        all.retain(|it| it.at < period.until || it.at <= period.from);
        all
    }

    /// Returns the event that moved a replica off a node on which it would have survived the outage
    /// at `at`.
    fn why_moved(&self, slot: &EmptySlot<'_, 's>, at: SimTime) -> Option<Trigger<'s>> {
        let old = slot
            .predecessor
            .filter(|it| it.node != slot.tasks[0].node)?;
        let mut triggers = self.why_terminated(old).into_iter();
        let trigger = triggers.find(|it| matches!(it.kind, TriggerKind::Node(_)))?;
        let mut setbacks = self.setbacks(old.node).iter();
        let has_failed_since =
            setbacks.any(|it| it.silences() && trigger.at < it.time.start && it.time.start <= at);
        (!has_failed_since).then(|| trigger.with_moved_task(self.task_name(old)))
    }
}
