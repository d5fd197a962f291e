//! How many tasks of each service were [available](super::availability), over time.
//!
//! The history is part of the state, so a run has the same one whether it keeps its records or not.
//! A state that lasts no time is left out.

use std::sync::Arc;

use super::Swarm;
use super::availability::{TaskObstacle, TaskOutlook};
use super::cause_log::{CauseLog, TaskEvent};
use crate::base::collections::{BTreeMap, BTreeSet, FlatMap, FlatSet, SharedLog, order_hot};
use crate::base::ids::{NodeId, ServiceId, TaskId};
use crate::base::time::{HOUR, SimTime};
use crate::state::model::{Service, ServiceMode, SlotKey, Task};
use crate::state::store::{Change, Delta, Store};

/// A longer warm-up keeps no run going. Scenarios use one to say that an image never listens.
const WARM_UP_MAX_NS: u64 = HOUR / 2;

/// The tasks of a service from a moment on.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct TaskCounts {
    pub(crate) available: u64,
    pub(crate) desired: u64,
    /// The most tasks that have been available, up to the desired number. So a service that starts
    /// or scales up lacks none.
    pub(crate) expected: u64,
    /// The isolated nodes, if only their clients may still get an answer.
    pub(crate) isolated: Option<Arc<[String]>>,
}

impl TaskCounts {
    pub(crate) const fn is_outage(&self) -> bool {
        self.available == 0 && self.expected > 0
    }
}

/// The history of one service. It outlives the service.
#[derive(Clone, Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub(crate) struct ServiceHistory {
    pub(crate) name: Arc<str>,
    /// Whether the first available task is in one of `delayed_slots`.
    pub(crate) has_delayed_start: bool,
    /// While the service starts: the slots in which a task has failed, was shut down or cut off, or
    /// found no node. A slot has its first task if that was only shut down, and so may still start.
    delayed_slots: FlatMap<SlotKey, Option<TaskId>>,
    /// Whether any task has been available.
    pub(crate) has_started: bool,
    has_had_outage: bool,
    past: SharedLog<(SimTime, TaskCounts)>,
    /// The latest counts, which further events of their moment can still replace.
    latest: Option<(SimTime, TaskCounts)>,
    available: FlatSet<TaskId>,
    /// The tasks that only answer clients on isolated nodes.
    unreachable: FlatSet<TaskId>,
    /// Whether the last task that was lost has left the load balancers, and so may still have
    /// listened.
    has_leaving_task: bool,
    /// The nodes on which a global service wants a task.
    wanted_on: FlatSet<NodeId>,
}

impl ServiceHistory {
    /// Returns each change of the counts, in order of time.
    pub(crate) fn changes(&self) -> impl DoubleEndedIterator<Item = &(SimTime, TaskCounts)> {
        self.past.iter().chain(&self.latest)
    }

    pub(super) fn has_available(&self, task: TaskId) -> bool {
        self.available.contains(&task)
    }

    /// False for a service that has started and had no outage, as most have in each run of a
    /// search.
    pub(crate) const fn may_have_been_down(&self) -> bool {
        self.has_had_outage || !self.has_started
    }

    /// Returns since when the service has had an available task without interruption.
    pub(crate) fn available_since(&self) -> Option<SimTime> {
        let recent = self
            .changes()
            .rev()
            .take_while(|(_, counts)| counts.available > 0);
        recent.last().map(|(at, _)| *at)
    }

    /// Whether a task answers any client, if only on an isolated node.
    fn has_answering(&self, task: TaskId) -> bool {
        self.available.contains(&task) || self.unreachable.contains(&task)
    }

    /// Whether no task is expected yet, because the service is new or was scaled to 0.
    fn is_starting(&self) -> bool {
        let latest = self.changes().next_back();
        latest.is_none_or(|(_, counts)| counts.expected == 0)
    }

    /// Returns [`TaskCounts::expected`] for new counts, before it is limited to the desired number.
    fn uncapped_expected(&self, available: u64, desired: u64) -> u64 {
        let before = self.past.last().map_or(0, |(_, counts)| counts.expected);
        let most_available = before.max(available);

        // A start from 0 replicas becomes an outage once every replica is held up.
        let is_held_up = self.has_started && self.delayed_slots.len() as u64 >= desired;
        if is_held_up {
            most_available.max(1)
        } else {
            most_available
        }
    }

    /// Notes that the service's first task has become available, and whether its slot was delayed.
    fn note_start(&mut self, task: &Task) {
        self.has_started = true;
        let delayed_slots = std::mem::take(&mut self.delayed_slots);
        // A task that starts although the managers have given it up has not waited for anything.
        let setback = delayed_slots.get(&task.slot_key());
        self.has_delayed_start = setback.is_some_and(|given_up| *given_up != Some(task.id));
    }

    /// Records the counts from a moment on, if they have changed. `service` is none if it has been
    /// removed. `isolated` names the isolated nodes, if their clients may still get an answer.
    fn record_counts(
        &mut self,
        service: Option<&Service>,
        isolated: Option<&Arc<[String]>>,
        at: SimTime,
    ) {
        // Counts of an earlier moment are final. Those of this moment are replaced.
        if let Some((since, counts)) = self.latest.take()
            && since < at
        {
            self.past.push((since, counts));
        }

        let available = self.available.len() as u64;
        let (desired, expected_max) = match service.map(|it| it.spec.mode) {
            None => (0, 0),
            Some(ServiceMode::Replicated { replicas }) => (replicas, replicas),
            // Jobs have no history, so the service is global. It wants no task on a drained node,
            // but is down if that was its only one.
            Some(_) => {
                let node_count = self.wanted_on.len() as u64;
                (node_count, node_count.max(1))
            }
        };

        // Delays only count while a start is under way.
        let is_scaled_to_zero = desired == 0 && self.has_started;
        if is_scaled_to_zero || available > 0 {
            self.delayed_slots.clear();
        }

        let counts = TaskCounts {
            available,
            desired,
            expected: self.uncapped_expected(available, desired).min(expected_max),
            isolated: if available == 0 {
                isolated.cloned()
            } else {
                None
            },
        };
        self.has_had_outage |= counts.is_outage();

        let before = self.past.last().map(|(_, counts)| counts);
        if before != Some(&counts) {
            self.latest = Some((at, counts));
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum TaskChange {
    /// The task has become available or unavailable.
    Availability,
    /// The task stays unavailable, but has begun or ceased to answer on its isolated node.
    Reach,
}

impl TaskChange {
    /// Returns the event that the log of causes gets for this change. A task that merely ceases to
    /// answer on its isolated node has none.
    fn event(
        self,
        obstacle: Option<TaskObstacle>,
        outlook: Option<&TaskOutlook<'_>>,
        at: SimTime,
    ) -> Option<TaskEvent> {
        match (self, obstacle) {
            (Self::Availability, Some(obstacle)) => Some(TaskEvent::Unavailable(obstacle)),
            (Self::Availability, None) => outlook.map(|outlook| TaskEvent::Available {
                started_at: outlook.container.started_at.unwrap_or(at),
                after: outlook.obstacle_before(at),
            }),
            (Self::Reach, _) => obstacle
                .filter(|it| it.is_of_network())
                .map(TaskEvent::Unreachable),
        }
    }
}

/// The histories of all services except jobs.
#[derive(Clone, Debug, Default)]
pub(crate) struct AvailabilityHistory {
    /// Shared, so that a fork only copies the histories that it changes.
    services: FlatMap<ServiceId, Arc<ServiceHistory>>,
    /// The services that have to be counted again, perhaps repeated.
    uncounted: Vec<ServiceId>,
    /// The services whose available tasks have changed since expectations last asked.
    unjudged: FlatSet<ServiceId>,
    /// The tasks that may have changed since expectations last asked. None until they first ask.
    unjudged_tasks: Option<Vec<TaskId>>,
    /// When tasks change without an event, by time and by task.
    due: BTreeSet<(SimTime, TaskId)>,
    due_at: BTreeMap<TaskId, SimTime>,
    /// The tasks that become available at the end of their warm-up.
    warming: BTreeSet<TaskId>,
    /// Tasks that the managers have deleted, and whose containers answer until their agents hear of
    /// it.
    deleted: FlatMap<TaskId, Arc<Task>>,
    isolated: FlatSet<NodeId>,
    isolated_names: Option<Arc<[String]>>,
    /// The state of the swarm for which `isolated` holds.
    reach_stamp: ReachStamp,
}

impl AvailabilityHistory {
    /// Returns the services in order of creation, removed ones too.
    pub(crate) fn services(&self) -> impl Iterator<Item = (ServiceId, &ServiceHistory)> {
        self.services.iter().map(|(&id, it)| (id, &**it))
    }

    pub(crate) fn of(&self, service: ServiceId) -> Option<&ServiceHistory> {
        self.services.get(&service).map(|it| &**it)
    }

    pub(super) fn next_change_at(&self) -> Option<SimTime> {
        self.due.first().map(|(at, _)| *at)
    }

    pub(super) fn warming(&self) -> impl Iterator<Item = TaskId> {
        self.warming.iter().copied()
    }

    pub(super) fn take_unjudged(&mut self) -> FlatSet<ServiceId> {
        std::mem::take(&mut self.unjudged)
    }

    pub(super) fn take_unjudged_tasks(&mut self) -> Vec<TaskId> {
        std::mem::take(self.unjudged_tasks.get_or_insert_default())
    }

    /// Whether [`Self::advance`] has nothing to catch up on, apart from touched containers.
    pub(super) fn is_current(&self, swarm: &Swarm) -> bool {
        self.uncounted.is_empty() && self.reach_stamp == ReachStamp::new(swarm)
    }

    /// Follows a change of the store.
    pub(super) fn note_change(&mut self, store: &Store, change: &Change) {
        match change {
            Change::Service(delta) if !delta.object().spec.mode.is_job() => {
                let service = delta.object();
                self.services.entry(service.id).or_insert_with(|| {
                    Arc::new(ServiceHistory {
                        name: service.name().into(),
                        ..ServiceHistory::default()
                    })
                });
                self.uncounted.push(service.id);
            }
            Change::Task(delta) => {
                self.note_task_change(store, delta);
                if let Delta::Deleted(task) = delta {
                    self.note_deleted(task);
                }
            }
            _ => {}
        }
    }

    /// Keeps a deleted task for as long as its container answers.
    fn note_deleted(&mut self, task: &Arc<Task>) {
        let history = task.service_id.and_then(|it| self.of(it));
        if history.is_some_and(|it| it.has_answering(task.id)) {
            self.deleted.insert(task.id, Arc::clone(task));
        } else {
            self.schedule(task.id, None);
        }
    }

    /// Updates the delayed slots of a service, and the nodes on which a global one wants a task.
    fn note_task_change(&mut self, store: &Store, delta: &Delta<Task>) {
        let task = delta.object();
        let was_wanted = delta.before().is_some_and(|it| it.is_wanted());
        let is_wanted = delta.present().is_some_and(|it| it.is_wanted());
        let is_setback = was_wanted && (!is_wanted || !task.status.err.is_empty());
        if !is_setback && was_wanted == is_wanted {
            return;
        }

        let Some(service) = task.service_id else {
            return;
        };
        let Some(history) = self.services.get_mut(&service) else {
            return;
        };

        if is_setback && history.is_starting() {
            self.uncounted.push(service);
            let slots = &mut Arc::make_mut(history).delayed_slots;
            let first_task = slots.entry(task.slot_key()).or_insert(Some(task.id));
            if *first_task == Some(task.id) && !task.status.err.is_empty() {
                *first_task = None;
            }
        }

        if let slot @ SlotKey::Node(node) = task.slot_key() {
            let wants_task = store.tasks_of_slot(service, slot).any(|it| it.is_wanted());
            include(&mut Arc::make_mut(history).wanted_on, node, wants_task);
            self.uncounted.push(service);
        }
    }

    /// Looks at the containers that were touched at one moment, and at what tasks do by themselves
    /// until another.
    pub(super) fn advance(
        &mut self,
        swarm: &Swarm,
        touched: &[TaskId],
        at: SimTime,
        to: SimTime,
        log: &mut CauseLog,
    ) {
        let deleted: Vec<TaskId> = self.deleted.keys().copied().collect();
        for &task in touched.iter().chain(&deleted) {
            self.update_task(swarm, task, at, log);
        }
        self.follow_network(swarm, at, log);
        self.record_counts(swarm, at);

        // Updating a task replaces its entry in `due`.
        while let Some(&(due_at, task)) = self.due.first()
            && due_at <= to
        {
            self.update_task(swarm, task, due_at, log);
            self.record_counts(swarm, due_at);
        }
    }

    /// Looks at the tasks of the nodes that are isolated, or were until now.
    fn follow_network(&mut self, swarm: &Swarm, at: SimTime, log: &mut CauseLog) {
        let stamp = ReachStamp::new(swarm);
        if stamp == self.reach_stamp {
            return;
        }
        self.reach_stamp = stamp;

        let store = &swarm.kernel.store;
        let mut nodes = std::mem::replace(&mut self.isolated, swarm.isolated_nodes());
        nodes.extend(self.isolated.iter().copied());

        let names = self
            .isolated
            .iter()
            .filter_map(|&it| Some(store.node(it)?.hostname().to_owned()));
        self.isolated_names = (!self.isolated.is_empty()).then(|| names.collect());

        for task in nodes.iter().flat_map(|&it| store.tasks_of_node(it)) {
            self.update_task(swarm, task.id, at, log);
            self.uncounted.extend(task.service_id);
        }
    }

    /// Records whether a task is available at a moment, logs a change, and schedules the next one.
    fn update_task(&mut self, swarm: &Swarm, id: TaskId, at: SimTime, log: &mut CauseLog) {
        if let Some(tasks) = &mut self.unjudged_tasks {
            tasks.push(id);
        }

        // A deleted task is tracked for as long as its container still answers.
        let deleted = self.deleted.remove(&id);
        let task = swarm.kernel.store.task(id).or(deleted.as_ref());
        let Some(task) = task.filter(|it| it.job_iteration.is_none()) else {
            // The task is gone, or belongs to a job, which has no history.
            return self.schedule(id, None);
        };

        let outlook = swarm.outlook(task);
        let obstacle = match &outlook {
            Ok(outlook) => self.follow_container(id, outlook, at, log),
            // Without a process, nothing changes until the next event.
            Err(obstacle) => {
                self.schedule(id, None);
                Some(*obstacle)
            }
        };

        // Behind an obstacle of the network, a task still answers clients on its own node.
        let answers = obstacle.is_none_or(TaskObstacle::is_of_network);
        if deleted.is_some() && answers {
            self.deleted.insert(id, Arc::clone(task));
        }

        if let Some(change) = self.record_task_state(task, obstacle)
            && let Some(event) = change.event(obstacle, outlook.as_ref().ok(), at)
        {
            log.note_task(at, id, event);
        }
    }

    /// Schedules the next change of a started container, notes whether that ends its warm-up, and
    /// logs what happens to it at a moment. Returns why its task is not available then.
    fn follow_container(
        &mut self,
        id: TaskId,
        outlook: &TaskOutlook<'_>,
        at: SimTime,
        log: &mut CauseLog,
    ) -> Option<TaskObstacle> {
        let next_change = outlook.next_change_after(at);
        self.schedule(id, next_change);
        if let Some(next) = next_change
            && next.since(at) <= WARM_UP_MAX_NS
            && outlook.obstacle_before(next) == Some(TaskObstacle::WarmingUp)
        {
            self.warming.insert(id);
        }

        let obstacle = outlook.obstacle_at(at);
        if let Some(TaskObstacle::AwaitsHealth | TaskObstacle::WarmingUp) = obstacle
            && let Some(next) = next_change
        {
            log.note_task(at, id, TaskEvent::AvailableAt(next));
        }
        if obstacle == Some(TaskObstacle::WrongPort) && outlook.obstacle_before(at) != obstacle {
            log.note_task(at, id, TaskEvent::WrongPort);
        }
        if outlook.container.is_unhealthy() && outlook.container.unhealthy_from() == Some(at) {
            log.note_task(at, id, TaskEvent::Unhealthy);
        }
        obstacle
    }

    /// Replaces the time at which a task has to be looked at again.
    fn schedule(&mut self, task: TaskId, next: Option<SimTime>) {
        if let Some(at) = self.due_at.remove(&task) {
            self.due.remove(&(at, task));
            self.warming.remove(&task);
        }
        if let Some(at) = next {
            self.due_at.insert(task, at);
            self.due.insert((at, task));
        }
    }

    /// Records whether a task is available or unreachable, and has its service counted again.
    /// Returns which of the two has changed: `None` if neither has, or the service has no history.
    fn record_task_state(
        &mut self,
        task: &Task,
        obstacle: Option<TaskObstacle>,
    ) -> Option<TaskChange> {
        let history = self.services.get_mut(&task.service_id?)?;
        let is_available = obstacle.is_none();
        let is_unreachable = obstacle.is_some_and(TaskObstacle::is_of_network);
        let change = if history.available.contains(&task.id) != is_available {
            TaskChange::Availability
        } else if history.unreachable.contains(&task.id) != is_unreachable {
            TaskChange::Reach
        } else {
            return None;
        };

        let history = Arc::make_mut(history);
        // The first available task starts the service. One that is cut off delays that start.
        if !history.has_started && is_unreachable {
            history.delayed_slots.insert(task.slot_key(), None);
        } else if !history.has_started && is_available {
            history.note_start(task);
        }

        if change == TaskChange::Availability {
            history.has_leaving_task = matches!(
                obstacle,
                Some(TaskObstacle::Stopping | TaskObstacle::Unhealthy)
            );
        }
        include(&mut history.available, task.id, is_available);
        include(&mut history.unreachable, task.id, is_unreachable);
        self.uncounted.extend(task.service_id);
        Some(change)
    }

    /// Records the counts of the services that have changed.
    fn record_counts(&mut self, swarm: &Swarm, at: SimTime) {
        if self.uncounted.is_empty() {
            return;
        }

        order_hot(&mut self.uncounted);
        self.uncounted.dedup();
        for id in self.uncounted.drain(..) {
            let Some(history) = self.services.get_mut(&id) else {
                continue;
            };

            // Clients on isolated nodes may reach a task there, or one that their load balancer has
            // not dropped.
            let has_stale_balancer =
                || self.isolated.iter().any(|&it| swarm.has_stale_balancer(it));
            let may_answer = !history.unreachable.is_empty()
                || (history.has_leaving_task && has_stale_balancer());
            let isolated = if may_answer {
                self.isolated_names.as_ref()
            } else {
                None
            };

            let service = swarm.kernel.store.service(id).map(|it| &**it);
            Arc::make_mut(history).record_counts(service, isolated, at);
            self.unjudged.insert(id);
        }
    }
}

/// Changes whenever the set of isolated nodes may have changed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct ReachStamp {
    /// The number of changes of the network and of the engines.
    change_count: u64,
    node_count: usize,
}

impl ReachStamp {
    fn new(swarm: &Swarm) -> Self {
        let context = &swarm.kernel;
        Self {
            change_count: context.network.changes() + context.absences.changes(),
            node_count: context.store.node_count(),
        }
    }
}

fn include<T: Ord>(set: &mut FlatSet<T>, item: T, is_included: bool) {
    if is_included {
        set.insert(item);
    } else {
        set.remove(&item);
    }
}
