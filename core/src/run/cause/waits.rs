//! Divides the time in which a replica was missing into the waits of its replacements.
//!
//! Each wait is named after the event that ended it. Waits can overlap, as a pull and a restart
//! delay do; an event that came before the end of an earlier wait has cost no time, and is left
//! out.

use super::CausePart;
use super::index::{SwarmCauseIndex, TaskLifecycle};
use super::triggers::Trigger;
use crate::base::ids::NodeId;
use crate::base::time::{MILLISECOND, SECOND, SimTime};
use crate::run::cause::life::{may_give_up, restart_policy};
use crate::state::message::{Message, cause as message};
use crate::state::model::{SlotKey, TaskState};
use crate::swarm::TaskObstacle;
use crate::swarm::cause_log::{NodeSetback, ShutdownReason, TaskEvent};

/// A wait below this length, such as that for a status report, is merged into the next wait.
const WAIT_MIN_NS: u64 = 300 * MILLISECOND;
/// A task that was prepared faster than this pulled no image, so the time counts as part of its
/// start.
const PREPARATION_MIN_NS: u64 = SECOND;

/// Builds the list of consecutive waits that make up an outage or a similar period.
pub(super) struct WaitList<'p, 's> {
    past: &'p SwarmCauseIndex<'s>,
    /// The end of the last wait.
    reached: SimTime,
    until: SimTime,
    pub(super) parts: Vec<CausePart>,
    /// The events that prolonged the waits, such as the loss of the leader.
    pub(super) triggers: Vec<Trigger<'s>>,
}

impl<'p, 's> WaitList<'p, 's> {
    pub(super) const fn new(past: &'p SwarmCauseIndex<'s>, from: SimTime, until: SimTime) -> Self {
        Self {
            past,
            reached: from,
            until,
            parts: Vec::new(),
            triggers: Vec::new(),
        }
    }

    /// Adds a wait that ends at `at`. A very brief wait is merged into the next one, unless it ends
    /// the period.
    pub(super) fn reach(&mut self, at: SimTime, message: Message) {
        let is_last = at == self.until && at > self.reached;
        if is_last || (self.reached + WAIT_MIN_NS..self.until).contains(&at) {
            let lasting_ns = at.since(std::mem::replace(&mut self.reached, at));
            self.parts.push(CausePart {
                lasting_ns,
                message,
            });
        }
    }

    /// Adds the waits for a leader that came before a decision of the managers.
    fn await_leader(&mut self, decided_at: SimTime) {
        for gap in &self.past.leader_gaps {
            if self.reached < gap.time.end && gap.time.end <= decided_at.min(self.until) {
                self.triggers
                    .extend(self.past.why_no_leader(gap, gap.time.end));
                self.reach(gap.time.end, message::until_leader());
            }
        }
    }

    /// Adds the wait for `node` to return from a failure or a drain. Only the last return up to the
    /// time `by` counts.
    pub(super) fn await_node(&mut self, node: Option<NodeId>, by: SimTime) {
        let setbacks = self
            .past
            .setbacks(node)
            .iter()
            .filter(|it| it.time.end <= by);
        let setbacks = setbacks.filter(|it| it.silences() || it.kind == NodeSetback::Drained);
        if let Some(last) = setbacks.max_by_key(|it| it.time.end) {
            let say = match last.kind {
                NodeSetback::NewCluster => message::until_new_cluster,
                NodeSetback::Locked => message::until_unlocked,
                _ => message::until_back,
            };
            self.reach(last.time.end, say(last.node.hostname()));
        }
    }

    /// Adds the waits of the tasks of a slot, oldest first, up to the time when the last task is
    /// ready to start.
    pub(super) fn follow(&mut self, tasks: &[TaskLifecycle<'s>]) {
        let from = self.reached;
        let failures: Vec<_> = tasks.iter().map(|it| self.failed_start(it, from)).collect();
        let mut failed_count = 0;
        for (index, life) in tasks.iter().enumerate() {
            // Merge consecutive failed tasks into one wait, so that a restart loop does not take a
            // line per restart.
            if failed_count == 0 {
                self.await_start(tasks[..index].last(), life);
            }
            let Some((at, error)) = failures[index] else {
                continue;
            };
            failed_count += 1;
            if failures.get(index + 1).is_none_or(Option::is_none) {
                let name = &self.past.task_name(life);
                let wait = match std::mem::take(&mut failed_count) {
                    count if error.is_empty() => message::until_failed(name, count),
                    1 => message::until_start_failed(name, error),
                    _ => message::while_starts_failed(name, error),
                };
                self.reach(at, wait.masked(&self.past.swarm.kernel.mask));
            }
        }
    }

    /// Returns when a task ended and docker's error, if it was an attempt to end the period that
    /// began at `from`, and has failed. A container whose start fails is available for no time, so
    /// only the ends of the period count.
    fn failed_start(&self, life: &TaskLifecycle<'s>, from: SimTime) -> Option<(SimTime, &'s str)> {
        let (at, (state, error)) = life.ended()?;
        // The managers reject a task that does not fit on its node, and that can repeat as any
        // other failure does.
        let was_wanted = life.unwanted().is_none_or(|(_, reason)| {
            (reason, state) == (ShutdownReason::Unsuited, TaskState::Rejected)
        });
        let has_served = life.last_change(from).is_some()
            || matches!(life.last_change(self.until), Some((_, None)));
        (was_wanted && !has_served && from < at && at <= self.until).then_some((at, error))
    }

    /// Adds the wait for the managers to notice that the node of a task is down.
    fn await_notice(&mut self, life: &TaskLifecycle<'s>) {
        if let Some((at, ShutdownReason::NodeDown)) = life.unwanted() {
            if let Some(loss) = self.past.silence(life.node, at).map(Trigger::from) {
                self.reach(loss.at, message::until_event(loss.message()));
            }
            self.await_leader(at);
            self.reach(
                at,
                message::until_marked_down(self.past.hostname(life.node)),
            );
        }
    }

    fn await_start(&mut self, old: Option<&TaskLifecycle<'s>>, life: &TaskLifecycle<'s>) {
        let name = &self.past.task_name(life);
        if let Some((error, assigned_at)) = life.longest_error().zip(life.assigned_at())
            && let Some(setback) = self
                .past
                .silence(life.node, self.reached)
                .filter(|it| it.time.end <= assigned_at)
        {
            // The task had to wait for this very node to return, so count the whole time as one
            // wait, whenever the managers noticed the loss.
            self.reach(
                setback.time.end,
                message::until_only_node(setback.node.hostname(), name, error),
            );
        }
        if let Some(old) = old {
            self.await_notice(old);
            // For a replicated service, blame a missing leader before the old node. A leader would
            // have replaced the task without waiting for that node to return.
            if matches!(life.task.slot_key(), SlotKey::Slot(_)) {
                self.await_leader(life.created_at);
            }
            self.await_node(old.node, life.created_at);
        }
        self.await_leader(life.created_at);
        self.reach(life.created_at, self.wait_for_creation(old, life));
        let Some(assigned_at) = life.assigned_at() else {
            return;
        };
        match life.longest_error() {
            Some(error) => self.reach(assigned_at, message::until_placed(name, error)),
            None => self.await_leader(assigned_at),
        }
        if let Some(at) = life.time_of(|it| matches!(it, TaskEvent::Released)) {
            self.await_leader(at);
            let old_node = old.and_then(|it| it.node);
            let is_just_before = |moment: SimTime| (moment..moment + WAIT_MIN_NS).contains(&at);
            let delay_ns = old
                .unwrap_or(life)
                .task
                .spec
                .restart
                .unwrap_or_default()
                .delay_ns;
            self.reach(
                at,
                match old.and_then(TaskLifecycle::ended) {
                    Some((ended_at, _)) if is_just_before(ended_at) => message::until_stopped(name),
                    _ if is_just_before(life.created_at + delay_ns) => {
                        message::until_restart_delay()
                    }
                    _ if self
                        .past
                        .down_since(old_node, at)
                        .is_some_and(is_just_before) =>
                    {
                        message::until_marked_down(self.past.hostname(old_node))
                    }
                    ended
                        if old.is_some_and(|it| it.ran_at().is_some())
                            && ended.is_none_or(|(ended_at, _)| at < ended_at) =>
                    {
                        message::until_stop_timeout(name)
                    }
                    _ => message::until_released(name),
                },
            );
        }
    }

    /// Describes the wait that ended with the creation of a task. If an update created the task,
    /// the message also says what was wrong with the old task, because the update only ended the
    /// wait and did not cause it.
    fn wait_for_creation(
        &self,
        old: Option<&TaskLifecycle<'s>>,
        life: &TaskLifecycle<'s>,
    ) -> Message {
        let (name, at) = (&self.past.task_name(life), life.created_at);
        if let Some(scaling) = self
            .past
            .last_scaling(life, at)
            .filter(|it| at < it.at + WAIT_MIN_NS)
        {
            return message::until_event(scaling.message());
        }
        let is_updated = |it: &&TaskLifecycle<'s>| {
            it.task.spec != life.task.spec
                || matches!(it.unwanted(), Some((_, ShutdownReason::Updated)))
        };
        let Some(old) = old.filter(is_updated) else {
            return message::until_created(name);
        };
        let state = if old.has_wrong_port() {
            message::had_wrong_port()
        } else if let Some((_, error)) = old.unplaced().filter(|_| old.assigned_at().is_none()) {
            message::was_pending(error)
        } else if old.terminated_at().is_some_and(|it| it + SECOND < at) && may_give_up(old.task) {
            message::was_given_up(restart_policy(old.task))
        } else if old
            .last_change(at)
            .is_some_and(|(_, it)| it.is_some_and(TaskObstacle::is_of_network))
        {
            message::was_unreachable()
        } else {
            return message::until_updated(name);
        };
        message::which(message::until_updated(name), state)
    }

    /// Finishes the list of waits for a period that ended because the task `life` became available.
    pub(super) fn end_with(
        &mut self,
        life: &TaskLifecycle<'s>,
        started_at: SimTime,
        after: Option<TaskObstacle>,
    ) {
        self.await_container(life, started_at);
        let name = &self.past.task_name(life);
        self.reach(
            self.until,
            match after {
                Some(TaskObstacle::AwaitsHealth) => message::until_healthy(name),
                Some(TaskObstacle::WarmingUp) => message::until_listening(name),
                Some(TaskObstacle::Paused) => message::until_unpaused(name),
                _ => message::until_reachable(name),
            },
        );
    }

    fn await_container(&mut self, life: &TaskLifecycle<'s>, started_at: SimTime) {
        let (name, node) = (&self.past.task_name(life), self.past.hostname(life.node));
        self.await_node(life.node, started_at);
        if let Some(wait) = self.past.swarm.kernel.incidents.network_wait(life.task.id) {
            self.reach(wait.time.end, message::until_network_joined(name, node));
        }
        let prepared_at = life.time_of(|it| matches!(it, TaskEvent::Prepared));
        if let Some(at) =
            prepared_at.filter(|at| (self.reached + PREPARATION_MIN_NS..started_at).contains(at))
        {
            self.reach(at, message::until_prepared(name, node));
        }
        self.reach(started_at, message::until_started(name, node));
    }

    /// Finishes the list for a period that ended because fewer tasks were desired, not because a
    /// task came back. Clears the list if its waits do not cover the whole period.
    pub(super) fn end_without_task(&mut self, life: &TaskLifecycle<'s>) {
        self.await_notice(life);
        if self.reached < self.until {
            self.parts.clear();
        }
    }

    /// Finishes the list for an ongoing period with what the newest task of the slot is waiting for
    /// now.
    pub(super) fn leave_open(&mut self, life: &TaskLifecycle<'s>) {
        if let Some(at) = self
            .past
            .swarm
            .container(life.task.id)
            .and_then(|it| it.started_at)
        {
            self.await_container(life, at);
        }
        self.await_notice(life);
        let message = message::so_far(self.present_state(life));
        self.parts.push(CausePart {
            lasting_ns: self.until.since(self.reached),
            message,
        });
    }

    fn present_state(&mut self, life: &TaskLifecycle<'s>) -> Message {
        let past = self.past;
        let (name, node) = (&past.task_name(life), past.hostname(life.node));
        let Some(task) = past
            .swarm
            .kernel
            .store
            .task(life.task.id)
            .filter(|it| it.is_wanted())
        else {
            return match (life.task.slot_key(), life.unwanted()) {
                (
                    SlotKey::Slot(_),
                    None | Some((_, ShutdownReason::NodeDown | ShutdownReason::NodeDrained)),
                )
                | (_, None) => message::not_replaced(name, restart_policy(life.task)),
                _ => message::no_successor(name),
            };
        };
        let gap = past
            .leader_gaps
            .last()
            .filter(|it| it.time.end == SimTime::MAX);
        match (past.swarm.obstacle(task), gap) {
            _ if task.status.state == TaskState::Pending && !task.status.err.is_empty() => {
                message::pending(name, &task.status.err)
            }
            (Some(TaskObstacle::AwaitsHealth), _) => message::not_healthy(name),
            (Some(TaskObstacle::WarmingUp), _) => message::not_listening(name),
            (Some(TaskObstacle::WrongPort), _) => {
                self.triggers.extend(past.program_change_trigger(life));
                message::wrong_port(name)
            }
            (Some(TaskObstacle::Paused), _) => {
                self.triggers
                    .extend(past.why_lost(life, self.until, TaskObstacle::Paused));
                message::still_paused(name)
            }
            (Some(TaskObstacle::OffMesh), _) | (Some(TaskObstacle::CutOff), None) => {
                message::unreachable(name, node)
            }
            (_, Some(gap)) => {
                self.triggers.extend(past.why_no_leader(gap, self.until));
                message::no_leader()
            }
            (Some(TaskObstacle::NoProcess), None) if life.ran_at().is_none() => {
                message::not_started(name)
            }
            (_, None) => message::not_noticed(name, node),
        }
    }
}
