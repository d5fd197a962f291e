//! Divides the time in which a replica was missing into the waits of its replacements.
//!
//! Each wait is named after the event that ended it. Waits can overlap, as a pull and a restart
//! delay do; an event that came before the end of an earlier wait has cost no time, and is left
//! out.

use super::CausePart;
use super::index::{ReportedTaskEnd, SwarmCauseIndex, TaskLifecycle};
use super::triggers::Trigger;
use crate::base::ids::NodeId;
use crate::base::time::{MILLISECOND, SECOND, SimTime};
use crate::run::cause::life::{may_give_up, restart_policy};
use crate::state::message::{Message, cause as message};
use crate::state::model::TaskState;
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
    pub(super) fn wait_until(&mut self, at: SimTime, message: Message) {
        let is_last = at == self.until && at > self.reached;
        if is_last || (self.reached + WAIT_MIN_NS..self.until).contains(&at) {
            let lasting_ns = at.since(self.reached);
            self.reached = at;
            self.parts.push(CausePart {
                lasting_ns,
                message,
                ongoing_state: None,
            });
        }
    }

    /// Adds the waits for a leader that came before a decision of the managers.
    fn await_leader(&mut self, decided_at: SimTime) {
        for gap in &self.past.leader_gaps {
            if self.reached < gap.time.end && gap.time.end <= decided_at.min(self.until) {
                self.triggers
                    .extend(self.past.why_no_leader(gap, gap.time.end));
                self.wait_until(gap.time.end, message::until_leader());
            }
        }
    }

    /// Adds the wait for `node` to return from a failure or a drain. Only the last return up to the
    /// time `by` counts.
    pub(super) fn await_node(&mut self, node: Option<NodeId>, by: SimTime) {
        let last_setback = self
            .past
            .setbacks(node)
            .iter()
            .filter(|setback| setback.time.end <= by)
            .filter(|setback| setback.silences() || setback.kind == NodeSetback::Drained)
            .max_by_key(|setback| setback.time.end);
        let Some(setback) = last_setback else {
            return;
        };

        let hostname = setback.node.hostname();
        let wait = match setback.kind {
            NodeSetback::NewCluster => message::until_new_cluster(hostname),
            NodeSetback::Locked => message::until_unlocked(hostname),
            _ => message::until_back(hostname),
        };
        self.wait_until(setback.time.end, wait);
    }

    /// Adds the waits of the tasks of a slot, oldest first, up to the time when the last task is
    /// ready to start.
    pub(super) fn await_tasks(&mut self, tasks: &[TaskLifecycle<'s>]) {
        let from = self.reached;
        let failures: Vec<_> = tasks.iter().map(|it| self.failed_start(it, from)).collect();

        let mut failed_count = 0;
        for (index, life) in tasks.iter().enumerate() {
            // Merge consecutive failed tasks into one wait, so that a restart loop does not take a
            // line per restart.
            if failed_count == 0 {
                self.await_start(tasks[..index].last(), life);
            }
            let Some(ReportedTaskEnd { at, error, .. }) = failures[index] else {
                continue;
            };
            failed_count += 1;

            let does_next_fail = failures.get(index + 1).is_some_and(Option::is_some);
            if !does_next_fail {
                self.wait_until(at, self.describe_failed_starts(life, error, failed_count));
                failed_count = 0;
            }
        }
    }

    /// Describes the wait for `count` failed tasks in a row, by the last one and its error, if any.
    fn describe_failed_starts(&self, last: &TaskLifecycle<'s>, error: &str, count: u64) -> Message {
        let name = &self.past.task_name(last);
        let wait = if error.is_empty() {
            message::until_failed(name, count)
        } else if count == 1 {
            message::until_start_failed(name, error)
        } else {
            message::while_starts_failed(name, error)
        };
        wait.masked(&self.past.swarm.kernel.mask)
    }

    /// Returns the end of a task, if it was an attempt to end the period that began at `from`, and
    /// has failed. A container whose start fails is available for no time, so only the ends of the
    /// period count.
    fn failed_start(&self, life: &TaskLifecycle<'s>, from: SimTime) -> Option<ReportedTaskEnd<'s>> {
        let end = life.end()?;

        // The managers reject a task that does not fit on its node, and that can repeat as any
        // other failure does.
        let was_wanted = life.shutdown_reason().is_none_or(|reason| {
            reason == ShutdownReason::Unsuited && end.state == TaskState::Rejected
        });
        let has_served = life.has_been_available(from) || life.is_available_at(self.until);
        let is_in_period = from < end.at && end.at <= self.until;
        (was_wanted && !has_served && is_in_period).then_some(end)
    }

    /// Adds the wait for the managers to notice that the node of a task is down.
    fn await_notice(&mut self, life: &TaskLifecycle<'s>) {
        let Some((at, ShutdownReason::NodeDown)) = life.unwanted() else {
            return;
        };

        if let Some(loss) = self
            .past
            .silencing_setback(life.node, at)
            .map(Trigger::from)
        {
            self.wait_until(loss.at, message::until_event(loss.message()));
        }
        self.await_leader(at);
        let hostname = self.past.hostname(life.node);
        self.wait_until(at, message::until_marked_down(hostname));
    }

    /// Adds the waits until the task `life`, which replaces `old`, is created, is assigned, and may
    /// start.
    fn await_start(&mut self, old: Option<&TaskLifecycle<'s>>, life: &TaskLifecycle<'s>) {
        self.await_creation(old, life);
        self.await_assignment_and_release(old, life);
    }

    fn await_creation(&mut self, old: Option<&TaskLifecycle<'s>>, life: &TaskLifecycle<'s>) {
        self.await_only_node(life);
        if let Some(old) = old {
            self.await_notice(old);
            // For a replicated service, blame a missing leader before the old node. A leader would
            // have replaced the task without waiting for that node to return.
            if !life.is_global() {
                self.await_leader(life.created_at);
            }
            self.await_node(old.node, life.created_at);
        }

        self.await_leader(life.created_at);
        self.wait_until(life.created_at, self.describe_creation_wait(old, life));
    }

    /// Adds the waits from the creation of a task until it has a node and may start.
    fn await_assignment_and_release(
        &mut self,
        old: Option<&TaskLifecycle<'s>>,
        life: &TaskLifecycle<'s>,
    ) {
        let Some(assigned_at) = life.assigned_at() else {
            return;
        };
        match life.longest_error() {
            Some(error) => {
                let wait = message::until_placed(&self.past.task_name(life), error);
                self.wait_until(assigned_at, wait);
            }
            None => self.await_leader(assigned_at),
        }

        if let Some(released_at) = life.time_of(|it| matches!(it, TaskEvent::Released)) {
            self.await_leader(released_at);
            self.wait_until(
                released_at,
                self.describe_release_wait(old, life, released_at),
            );
        }
    }

    /// If a task was pending until the node that then took it returned, adds that whole time as one
    /// wait, whenever the managers noticed the loss.
    fn await_only_node(&mut self, life: &TaskLifecycle<'s>) {
        if let Some(error) = life.longest_error()
            && let Some(assigned_at) = life.assigned_at()
            && let Some(setback) = self.past.silencing_setback(life.node, self.reached)
            && setback.time.end <= assigned_at
        {
            let name = &self.past.task_name(life);
            let wait = message::until_only_node(setback.node.hostname(), name, error);
            self.wait_until(setback.time.end, wait);
        }
    }

    /// Describes the wait that ended when the managers let a replacement start. The log has no
    /// reason for that, so the wait is named after what happened just before.
    fn describe_release_wait(
        &self,
        old: Option<&TaskLifecycle<'s>>,
        life: &TaskLifecycle<'s>,
        released_at: SimTime,
    ) -> Message {
        let name = &self.past.task_name(life);
        let is_just_before = |at: SimTime| (at..at + WAIT_MIN_NS).contains(&released_at);

        let old_ended_at = old.and_then(TaskLifecycle::end).map(|end| end.at);
        if old_ended_at.is_some_and(is_just_before) {
            return message::until_stopped(name);
        }

        // The restart delay is that of the task that is being replaced.
        let policy = old.unwrap_or(life).task.spec.restart.unwrap_or_default();
        if is_just_before(life.created_at + policy.delay_ns) {
            return message::until_restart_delay();
        }

        let old_node = old.and_then(|it| it.node);
        let marked_down_at = self.past.down_since(old_node, released_at);
        if marked_down_at.is_some_and(is_just_before) {
            return message::until_marked_down(self.past.hostname(old_node));
        }

        // The managers wait only a limited time for the old task to stop.
        let was_old_still_running = old.is_some_and(|it| it.ran_at().is_some())
            && old_ended_at.is_none_or(|ended_at| released_at < ended_at);
        if was_old_still_running {
            message::until_stop_timeout(name)
        } else {
            message::until_released(name)
        }
    }

    /// Describes the wait that ended with the creation of a task. If an update created the task,
    /// the message also says what was wrong with the old task, because the update only ended the
    /// wait and did not cause it.
    fn describe_creation_wait(
        &self,
        old: Option<&TaskLifecycle<'s>>,
        life: &TaskLifecycle<'s>,
    ) -> Message {
        if let Some(scaling) = self.past.last_scaling(life, life.created_at)
            && life.created_at < scaling.at + WAIT_MIN_NS
        {
            return message::until_event(scaling.message());
        }

        let name = &self.past.task_name(life);
        let updated_task = old.filter(|old| {
            old.task.spec != life.task.spec
                || old.shutdown_reason() == Some(ShutdownReason::Updated)
        });
        let Some(old) = updated_task else {
            return message::until_created(name);
        };

        match problem_before_update(old, life.created_at) {
            Some(problem) => message::which(message::until_updated(name), problem),
            None => message::until_updated(name),
        }
    }

    /// Finishes the list of waits for a period that ended because the task `life` became available.
    pub(super) fn end_with_available_task(
        &mut self,
        life: &TaskLifecycle<'s>,
        started_at: SimTime,
        last_obstacle: Option<TaskObstacle>,
    ) {
        self.await_container(life, started_at);

        let name = &self.past.task_name(life);
        let wait = match last_obstacle {
            Some(TaskObstacle::AwaitsHealth) => message::until_healthy(name),
            Some(TaskObstacle::WarmingUp) => message::until_listening(name),
            Some(TaskObstacle::Paused) => message::until_unpaused(name),
            _ => message::until_reachable(name),
        };
        self.wait_until(self.until, wait);
    }

    /// Adds the waits on the node of a task, up to the start of its container.
    fn await_container(&mut self, life: &TaskLifecycle<'s>, started_at: SimTime) {
        let name = &self.past.task_name(life);
        let node = self.past.hostname(life.node);

        self.await_node(life.node, started_at);
        if let Some(wait) = self.past.swarm.kernel.incidents.network_wait(life.task.id) {
            self.wait_until(wait.time.end, message::until_network_joined(name, node));
        }
        if let Some(prepared_at) = life.time_of(|it| matches!(it, TaskEvent::Prepared))
            && (self.reached + PREPARATION_MIN_NS..started_at).contains(&prepared_at)
        {
            self.wait_until(prepared_at, message::until_prepared(name, node));
        }
        self.wait_until(started_at, message::until_started(name, node));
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
    pub(super) fn end_with_ongoing_wait(&mut self, life: &TaskLifecycle<'s>) {
        if let Some(container) = self.past.swarm.container(life.task.id)
            && let Some(started_at) = container.started_at
        {
            self.await_container(life, started_at);
        }
        self.await_notice(life);

        let state = self.explain_present_state(life);
        self.parts.push(CausePart {
            lasting_ns: self.until.since(self.reached),
            message: message::so_far(state.clone()),
            ongoing_state: Some(state),
        });
    }

    /// Says why a task is not available now, and adds the events behind that to the triggers.
    fn explain_present_state(&mut self, life: &TaskLifecycle<'s>) -> Message {
        let past = self.past;
        let name = &past.task_name(life);
        let node = past.hostname(life.node);

        let stored = past.swarm.kernel.store.task(life.task.id);
        let Some(task) = stored.filter(|it| it.is_wanted()) else {
            return why_not_replaced(life, name);
        };
        if task.status.state == TaskState::Pending && !task.status.err.is_empty() {
            return message::pending(name, &task.status.err);
        }

        match (past.swarm.obstacle(task), past.ongoing_leader_gap()) {
            (Some(TaskObstacle::AwaitsHealth), _) => message::not_healthy(name),
            (Some(TaskObstacle::WarmingUp), _) => message::not_listening(name),
            (Some(TaskObstacle::WrongPort), _) => {
                self.triggers.extend(past.program_change_trigger(life));
                message::wrong_port(name)
            }
            (Some(TaskObstacle::Paused), _) => {
                self.triggers
                    .extend(past.why_unavailable(life, self.until, TaskObstacle::Paused));
                message::still_paused(name)
            }
            (Some(TaskObstacle::OffMesh), _) | (Some(TaskObstacle::CutOff), None) => {
                message::unreachable(name, node)
            }

            // For the other obstacles, blame a missing leader first.
            (_, Some(gap)) => {
                self.triggers.extend(past.why_no_leader(gap, self.until));
                message::no_leader()
            }
            (Some(TaskObstacle::NoProcess), None) if life.ran_at().is_none() => {
                message::not_started(name)
            }
            // The task is lost, but the managers still count on it.
            (_, None) => message::not_noticed(name, node),
        }
    }
}

/// Says what was wrong with a task that an update has replaced at `updated_at`, if anything.
fn problem_before_update(old: &TaskLifecycle<'_>, updated_at: SimTime) -> Option<Message> {
    if old.has_wrong_port() {
        return Some(message::had_wrong_port());
    }
    if let Some((_, error)) = old.unplaced()
        && old.assigned_at().is_none()
    {
        return Some(message::was_pending(error));
    }

    let had_already_ended = old
        .terminated_at()
        .is_some_and(|at| at + SECOND < updated_at);
    if had_already_ended && may_give_up(old.task) {
        return Some(message::was_given_up(restart_policy(old.task)));
    }

    let obstacle = old.last_availability_change(updated_at)?.obstacle?;
    obstacle.is_of_network().then(message::was_unreachable)
}

/// Says that a task which is no longer wanted has no successor, with the restart policy if that has
/// decided it.
fn why_not_replaced(life: &TaskLifecycle<'_>, name: &str) -> Message {
    let is_up_to_restart_policy = match life.shutdown_reason() {
        None => true,
        Some(ShutdownReason::NodeDown | ShutdownReason::NodeDrained) => !life.is_global(),
        Some(_) => false,
    };
    if is_up_to_restart_policy {
        message::not_replaced(name, restart_policy(life.task))
    } else {
        message::no_successor(name)
    }
}
