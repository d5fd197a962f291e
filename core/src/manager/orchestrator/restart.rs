//! The restart supervisor: replaces tasks that ended or lost their node.
//!
//! Upstream: `manager/orchestrator/restart/restart.go`. A task is never restarted: a new task takes
//! its slot. The replacement is created with desired state READY, so the agent can prepare it. It
//! is set to RUNNING when the restart delay is over and the old task has stopped or a minute has
//! passed.

use std::sync::Arc;

use super::task::{new_task, restart_policy};
use crate::base::collections::{BTreeMap, BTreeSet, DenseMap, FlatMap, StableSort as _, VecDeque};
use crate::base::ids::{IdTexts, NodeId, ServiceId, TaskId};
use crate::base::kernel::{EventQueue, Timer};
use crate::base::time::{MINUTE, SimTime};
use crate::state::context::{Context, Event};
use crate::state::facts::{HasStateFacts, StateFacts};
use crate::state::model::{
    Availability, NodeState, RestartCondition, Service, ServiceMode, SlotKey, Task, TaskState,
    Version,
};
use crate::state::store::{Change, Delta, Store, Transaction};

/// Maximum time that a replacement waits for the old task to stop.
pub(crate) const OLD_TASK_TIMEOUT_NS: u64 = MINUTE;

/// Replaces the tasks of one orchestrator.
#[derive(Clone, Debug, Default)]
pub struct RestartSupervisor {
    /// The delayed starts, by the ID of their task.
    delays: DenseMap<DelayedStart>,
    /// Old tasks that have to stop first, each with the replacement that waits for it.
    awaited: BTreeSet<(TaskId, TaskId)>,
    history: FlatMap<ServiceId, BTreeMap<SlotKey, RestartHistory>>,
    /// Numbers the delayed starts, so that a timer only acts on the one that armed it.
    generation: u32,
    ended_starts: u64,
    /// Delayed tasks that updates wait for, with their service.
    watched: DenseMap<ServiceId>,
    /// The watched tasks whose delayed start is over, by service.
    ended: FlatMap<ServiceId, Vec<TaskId>>,
}

/// A replacement that is not allowed to run yet.
#[derive(Clone, Debug)]
struct DelayedStart {
    generation: u32,
    /// The restart delay; none once it is over.
    delay_timer: Option<Timer>,
    /// The old task that has to stop first.
    waits_for: Option<TaskId>,
    /// Timeout of that wait.
    timeout_timer: Option<Timer>,
    /// The replacement itself ended and has to be replaced when its delay is over.
    restart_when_over: bool,
}

impl DelayedStart {
    /// Cancels its timers.
    fn disarm(self, queue: &mut EventQueue<Event>) {
        for timer in [self.delay_timer, self.timeout_timer].into_iter().flatten() {
            queue.cancel(timer);
        }
    }
}

/// What a replacement has to wait for before it may run.
struct ReplacementWait {
    /// The restart delay, which does not apply to a task that leaves a drained node.
    delay_ns: u64,
    /// The replaced task, unless it has stopped, or its node is down and cannot report that.
    old_task: Option<TaskId>,
}

impl ReplacementWait {
    fn new(store: &Store, old_task: &Task) -> Self {
        let node = old_task.node_id.and_then(|id| store.node(id));
        let is_drained = node.is_some_and(|node| node.spec.availability == Availability::Drain);
        let is_down = node.is_some_and(|node| node.status.state == NodeState::Down);
        let has_stopped = old_task.status.state > TaskState::Running;
        Self {
            delay_ns: if is_drained {
                0
            } else {
                restart_policy(old_task).delay_ns
            },
            old_task: (!is_down && !has_stopped).then_some(old_task.id),
        }
    }
}

/// The restart history of a slot.
#[derive(Clone, Debug, Default)]
struct RestartHistory {
    spec_version: Option<Version>,
    total_restarts: u64,
    /// The times of the restarts, kept only for policies with a window.
    instants: VecDeque<SimTime>,
}

impl RestartSupervisor {
    /// Shuts down a task and creates a replacement if its restart policy allows one.
    pub fn restart(
        &mut self,
        tx: &mut Transaction<'_>,
        queue: &mut EventQueue<Event>,
        service: &Service,
        task: &Task,
    ) {
        // A task whose own start is still delayed is restarted after that delay.
        if let Some(delay) = self.delays.get_mut(task.id.0) {
            delay.restart_when_over = true;
            return;
        }
        if !task.is_wanted() {
            return;
        }

        tx.update_task(task.id, |task| task.desired_state = TaskState::Shutdown);
        if !self.should_restart(task, service) {
            return;
        }

        let now = tx.now();
        let replacement = replacement_of(tx.store(), service, task, now);
        let wait = ReplacementWait::new(tx.store(), task);
        self.record_restart(service, &replacement, now);
        let replacement = tx.create_task(replacement);
        self.delay_start(queue, now, replacement, wait.delay_ns, wait.old_task);
    }

    /// Replaces several tasks in one batch. Skips tasks that should no longer run and those for
    /// which `service_of`, which may write, returns none.
    pub(crate) fn restart_all(
        &mut self,
        context: &mut Context,
        tasks: BTreeSet<TaskId>,
        mut service_of: impl FnMut(&mut Transaction<'_>, &IdTexts, &Task) -> Option<Arc<Service>>,
    ) {
        if tasks.is_empty() {
            return;
        }

        let Context {
            store,
            queue,
            now,
            ids,
            ..
        } = context;
        let mut batch = store.batch(*now);
        for id in tasks {
            batch.update(|tx| {
                if let Some(task) = tx.store().task(id).cloned()
                    && task.desired_state <= TaskState::Running
                    && let Some(service) = service_of(tx, ids, &task)
                {
                    self.restart(tx, queue, &service, &task);
                }
            });
        }
        batch.commit();
    }

    /// Delays the start of a task until the delay is over and the old task `waits_for` has stopped
    /// or timed out (`DelayStart`). Replaces an earlier delayed start of the task.
    pub(crate) fn delay_start(
        &mut self,
        queue: &mut EventQueue<Event>,
        now: SimTime,
        task: TaskId,
        delay_ns: u64,
        waits_for: Option<TaskId>,
    ) {
        self.cancel(queue, task);

        self.generation += 1;
        let generation = self.generation;
        let delay_over = Event::RestartDelayOver { task, generation };
        let delay_timer = queue.push(now + delay_ns, delay_over);
        let timeout_timer = waits_for.map(|_| {
            // The timeout starts now, not at the end of the delay.
            let at = now + OLD_TASK_TIMEOUT_NS.max(delay_ns);
            queue.push(at, Event::OldTaskTimeout { task, generation })
        });

        let start = DelayedStart {
            generation,
            delay_timer: Some(delay_timer),
            waits_for,
            timeout_timer,
            restart_when_over: false,
        };
        if let Some(old) = waits_for {
            self.awaited.insert((old, task));
        }
        self.delays.insert(task.0, start);
    }

    /// Removes a delayed start without cancelling its timers.
    fn remove(&mut self, task: TaskId) -> Option<DelayedStart> {
        let delay = self.delays.remove(task.0)?;
        self.ended_starts += 1;
        if let Some(service) = self.watched.remove(task.0) {
            self.ended.entry(service).or_default().push(task);
        }
        if let Some(old) = delay.waits_for {
            self.awaited.remove(&(old, task));
        }
        Some(delay)
    }

    /// Cancels a delayed start and its timers.
    pub(crate) fn cancel(&mut self, queue: &mut EventQueue<Event>, task: TaskId) {
        if let Some(delay) = self.remove(task) {
            delay.disarm(queue);
        }
    }

    /// Whether the start of a task is still delayed.
    pub(crate) fn is_delayed(&self, task: TaskId) -> bool {
        self.delays.contains(task.0)
    }

    /// The number of delayed starts that are over. While it is unchanged, nothing that waits for
    /// one can continue.
    pub(crate) fn ended_starts(&self) -> u64 {
        self.ended_starts
    }

    /// Notes that an update of a service waits until the start of a task is no longer delayed.
    pub(super) fn watch(&mut self, task: TaskId, service: ServiceId) {
        if self.is_delayed(task) {
            self.watched.insert(task.0, service);
        }
    }

    /// The services with watched tasks whose delayed start is over.
    pub(super) fn ended_services(&self) -> impl ExactSizeIterator<Item = ServiceId> {
        self.ended.keys().copied()
    }

    /// The watched tasks of a service whose delayed start is over, each only once.
    pub(super) fn take_ended(&mut self, service: ServiceId) -> Vec<TaskId> {
        self.ended.remove(&service).unwrap_or_default()
    }

    /// Cancels all delayed starts. Called when the leader stops.
    pub fn stop(&mut self, queue: &mut EventQueue<Event>) {
        self.awaited.clear();
        self.delays.drain(|_, delay| delay.disarm(queue));
    }

    /// Drops the restart history of a deleted service.
    pub(crate) fn forget_service(&mut self, service: ServiceId) {
        self.history.remove(&service);
    }

    /// Handles the end of a restart delay.
    pub(crate) fn on_delay_over(&mut self, context: &mut Context, task: TaskId, generation: u32) {
        if let Some(delay) = self.delays.get_mut(task.0)
            && delay.generation == generation
        {
            delay.delay_timer = None;
            if delay.waits_for.is_none() {
                self.start(context, task);
            }
        }
    }

    /// Handles the timeout of waiting for an old task.
    pub(crate) fn on_old_task_timeout(
        &mut self,
        context: &mut Context,
        task: TaskId,
        generation: u32,
    ) {
        if let Some(delay) = self.delays.get_mut(task.0)
            && delay.generation == generation
        {
            let is_due = delay.delay_timer.is_none();
            if let Some(old) = delay.waits_for.take() {
                self.awaited.remove(&(old, task));
            }
            if is_due {
                self.start(context, task);
            }
        }
    }

    /// Notices old tasks that have stopped or whose node is lost.
    #[inline]
    pub(crate) fn on_change(&mut self, context: &mut Context, change: &Change) {
        if !self.awaited.is_empty() {
            self.check_awaited(context, change);
        }
    }

    fn check_awaited(&mut self, context: &mut Context, change: &Change) {
        match change {
            Change::Task(Delta::Updated { new, .. }) if new.status.state > TaskState::Running => {
                let of_task = (new.id, TaskId(0))..=(new.id, TaskId(u32::MAX));
                let stopped = self.awaited.range(of_task).copied().collect();
                self.end_waits(context, stopped);
            }
            Change::Node(delta) => {
                let is_lost = delta
                    .present()
                    .is_none_or(|node| node.status.state == NodeState::Down);
                if is_lost {
                    self.end_waits_on_node(context, delta.object().id);
                }
            }
            _ => {}
        }
    }

    /// Ends the waits for old tasks that are on a lost node or have been deleted.
    fn end_waits_on_node(&mut self, context: &mut Context, node: NodeId) {
        let has_stopped = |id| {
            let task = context.store.task(id);
            task.is_none_or(|task| task.node_id == Some(node))
        };
        let stopped = self
            .awaited
            .iter()
            .copied()
            .filter(|&(old, _)| has_stopped(old))
            .collect();
        self.end_waits(context, stopped);
    }

    /// Ends the wait of replacements for old tasks that have stopped, and starts the replacements
    /// whose delay is over. `stopped` has entries of `awaited`.
    fn end_waits(&mut self, context: &mut Context, mut stopped: Vec<(TaskId, TaskId)>) {
        stopped.order_by_key(|&(_, replacement)| replacement);

        let mut ready = Vec::new();
        for (old, replacement) in stopped {
            self.awaited.remove(&(old, replacement));
            let Some(delay) = self.delays.get_mut(replacement.0) else {
                continue;
            };
            delay.waits_for = None;
            if let Some(timer) = delay.timeout_timer.take() {
                context.queue.cancel(timer);
            }
            if delay.delay_timer.is_none() {
                ready.push(replacement);
            }
        }

        for task in ready {
            self.start(context, task);
        }
    }

    /// Starts a delayed task (`StartNow`).
    fn start(&mut self, context: &mut Context, id: TaskId) {
        let Some(delay) = self.remove(id) else {
            return;
        };

        let Context {
            store, queue, now, ..
        } = context;
        let restart_when_over = delay.restart_when_over;
        delay.disarm(queue);
        let mut batch = store.batch(*now);
        batch.update(|tx| start_now(tx, id));
        batch.commit();

        if restart_when_over {
            let mut batch = store.batch(*now);
            batch.update(|tx| self.restart_if_runnable(tx, queue, id));
            batch.commit();
        }
    }

    /// Replaces a task, unless it should no longer run or its service is gone.
    fn restart_if_runnable(
        &mut self,
        tx: &mut Transaction<'_>,
        queue: &mut EventQueue<Event>,
        id: TaskId,
    ) {
        let Some(task) = tx.store().task(id).cloned() else {
            return;
        };
        let service = task
            .service_id
            .and_then(|id| tx.store().service(id))
            .cloned();
        if let Some(service) = service
            && task.desired_state <= TaskState::Running
        {
            self.restart(tx, queue, &service, &task);
        }
    }

    /// The number of recorded restarts of a task's slot. Only policies with a limit record them.
    pub fn restarts(&self, task: &Task, service: &Service) -> u64 {
        self.history_of(task, service)
            .map_or(0, |history| history.total_restarts)
    }

    /// The restart history of a task's slot, if it was recorded for the task's version of the spec.
    fn history_of(&self, task: &Task, service: &Service) -> Option<&RestartHistory> {
        let slots = self.history.get(&service.id)?;
        slots
            .get(&slot_key_of(service, task))
            .filter(|history| history.spec_version == task.spec_version)
    }

    /// Whether the restart policy allows a replacement for a task that ended.
    pub(crate) fn should_restart(&self, task: &Task, service: &Service) -> bool {
        let policy = restart_policy(task);
        let is_complete = task.status.state == TaskState::Complete;
        let meets_condition = match policy.condition {
            RestartCondition::None => false,
            RestartCondition::OnFailure => !is_complete,
            RestartCondition::Any => !(service.spec.mode.is_job() && is_complete),
        };
        if !meets_condition {
            return false;
        }

        // As upstream: global jobs record restarts by node and look them up by slot, so their
        // limit never applies.
        if policy.max_attempts == 0 || service.spec.mode == ServiceMode::GlobalJob {
            return true;
        }
        let Some(history) = self.history_of(task, service) else {
            return true;
        };
        history.count_within(policy.window_ns, task.status_time()) < policy.max_attempts
    }

    /// Records a restart, if the policy has a limit.
    pub(super) fn record_restart(&mut self, service: &Service, replacement: &Task, now: SimTime) {
        let policy = restart_policy(replacement);
        if policy.max_attempts == 0 {
            return;
        }

        let slots = self.history.entry(service.id).or_default();
        let history = slots.entry(slot_key_of(service, replacement)).or_default();
        if history.spec_version != replacement.spec_version {
            *history = RestartHistory {
                spec_version: replacement.spec_version,
                ..RestartHistory::default()
            };
        }

        history.total_restarts += 1;
        if policy.window_ns > 0 {
            while history
                .instants
                .front()
                .is_some_and(|&instant| is_before_window(instant, policy.window_ns, now))
            {
                history.instants.pop_front();
            }
            history.instants.push_back(now);
        }
    }
}

/// Returns a new task for the slot of `old_task`, which may be prepared but not started yet.
fn replacement_of(store: &Store, service: &Service, old_task: &Task, now: SimTime) -> Task {
    let node = match slot_key_of(service, old_task) {
        SlotKey::Node(node) => Some(node),
        SlotKey::Slot(_) => None,
    };
    let mut replacement = new_task(store.cluster(), service, old_task.slot, node, now);
    replacement.desired_state = TaskState::Ready;
    replacement
}

/// The slot of a task: its number, or its node for global services. The first slot of a replicated
/// job is 0, so only the service mode can tell the two apart.
pub(super) fn slot_key_of(service: &Service, task: &Task) -> SlotKey {
    match (service.spec.mode, task.node_id) {
        (ServiceMode::Global | ServiceMode::GlobalJob, Some(node)) => SlotKey::Node(node),
        _ => SlotKey::Slot(task.slot),
    }
}

/// Whether an instant is before the window that ends at `end`. Avoids subtraction, since the window
/// can start before the simulation does.
fn is_before_window(instant: SimTime, window_ns: u64, end: SimTime) -> bool {
    instant.0.saturating_add(window_ns) <= end.0
}

/// Allows a task to run, if it is waiting for that (`StartNow`).
pub(crate) fn start_now(tx: &mut Transaction<'_>, id: TaskId) {
    let Some(task) = tx.store().task(id) else {
        return;
    };
    let goal = goal_of(tx.store(), task);
    if task.desired_state < goal {
        tx.update_task(id, |task| task.desired_state = goal);
    }
}

/// The desired state of a started task.
fn goal_of(store: &Store, task: &Task) -> TaskState {
    let service = task.service_id.and_then(|id| store.service(id));
    let is_job = service.is_some_and(|service| service.spec.mode.is_job());
    if is_job {
        TaskState::Complete
    } else {
        TaskState::Running
    }
}

impl HasStateFacts for RestartSupervisor {
    fn add_facts(&self, facts: &mut StateFacts<'_>) {
        let Self {
            delays,
            awaited,
            history,
            // These are about delays, or only save work.
            generation: _,
            ended_starts: _,
            watched: _,
            ended: _,
        } = self;
        facts.require(delays.is_empty() && awaited.is_empty());

        let store = facts.store;
        for (&id, slots) in history {
            let Some(service) = store.service(id) else {
                continue;
            };
            for (&slot, slot_history) in slots {
                slot_history.add_facts(facts, service, slot);
            }
        }
    }
}

impl RestartHistory {
    /// Counts the restarts in the window that ends at `end`. A window of 0 has no limits.
    fn count_within(&self, window_ns: u64, end: SimTime) -> u64 {
        if window_ns == 0 {
            return self.total_restarts;
        }
        let recent = self
            .instants
            .iter()
            .filter(|&&instant| !is_before_window(instant, window_ns, end) && instant < end);
        recent.count() as u64
    }

    /// Adds the restarts of a slot that can still count against its limit to the facts by which a
    /// search recognises a state.
    fn add_facts(&self, facts: &mut StateFacts<'_>, service: &Service, slot: SlotKey) {
        let Self {
            spec_version,
            total_restarts,
            instants,
        } = self;
        let now = facts.now;

        // The count starts anew with another version.
        let newest_task = facts.store.tasks_of_slot(service.id, slot).last();
        let applies_to_task = newest_task.and_then(|task| task.spec_version) == *spec_version;
        let applies_to_service = Some(service.spec_version) == *spec_version;

        // A policy with a window counts the restarts within it, and any other counts them all.
        let policy = service.spec.task.restart.unwrap_or_default();
        let ages_ns: Vec<u64> = instants
            .iter()
            .filter(|&&instant| !is_before_window(instant, policy.window_ns, now))
            .map(|&instant| now.since(instant))
            .collect();
        let total = if instants.is_empty() {
            *total_restarts
        } else {
            0
        };

        let has_restarts = total > 0 || !ages_ns.is_empty();
        if has_restarts && (applies_to_task || applies_to_service) {
            let fact = ([applies_to_task, applies_to_service], total, ages_ns);
            facts.add_for_slot(service.id, slot, "restarts", fact);
        }
    }
}
