//! How many tasks of each service were [available](super::availability), over time.
//!
//! The history is part of the state, so a run has the same one whether it keeps its records or not.
//! A state that lasts no time is left out.

use std::sync::Arc;

use super::Swarm;
use super::availability::TaskObstacle;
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
    /// found no node.
    delayed_slots: FlatSet<SlotKey>,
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

    fn count(&mut self, service: Option<&Service>, isolated: Option<&Arc<[String]>>, at: SimTime) {
        if let Some(earlier) = self.latest.take().filter(|(since, _)| *since < at) {
            self.past.push(earlier);
        }
        let (desired, most) = match service.map(|it| it.spec.mode) {
            None => (0, 0),
            Some(ServiceMode::Replicated { replicas }) => (replicas, replicas),
            // A global service wants no task on a drained node, but is down if that was its only
            // one.
            Some(_) => (
                self.wanted_on.len() as u64,
                self.wanted_on.len().max(1) as u64,
            ),
        };
        let before = self.past.last().map(|(_, counts)| counts);
        let available = self.available.len() as u64;
        if desired == 0 && self.has_started || available > 0 {
            self.delayed_slots.clear();
        }
        // A start from 0 replicas becomes an outage once every replica is held up.
        let is_held_up = self.has_started && self.delayed_slots.len() as u64 >= desired;
        let counts = TaskCounts {
            available,
            desired,
            expected: before
                .map_or(0, |it| it.expected)
                .max(available)
                .max(is_held_up.into())
                .min(most),
            isolated: isolated.filter(|_| available == 0).cloned(),
        };
        self.has_had_outage |= counts.is_outage();
        self.latest = (before != Some(&counts)).then_some((at, counts));
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum TaskChange {
    /// The task has become available or unavailable.
    Availability,
    /// The task stays unavailable, but has begun or ceased to answer on its isolated node.
    Reach,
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
    /// The same for single tasks. None until expectations first ask.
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
    /// The changes of the network and of the engines, and the number of nodes, for which `isolated`
    /// holds.
    reach_stamp: (u64, usize),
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
        self.uncounted.is_empty() && self.reach_stamp == reach_stamp(swarm)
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
                    let history = task.service_id.and_then(|it| self.of(it));
                    if history.is_some_and(|it| {
                        it.available.contains(&task.id) || it.unreachable.contains(&task.id)
                    }) {
                        self.deleted.insert(task.id, Arc::clone(task));
                    } else {
                        self.schedule(task.id, None);
                    }
                }
            }
            _ => {}
        }
    }

    fn note_task_change(&mut self, store: &Store, delta: &Delta<Task>) {
        let task = delta.object();
        let [was_wanted, is_wanted] =
            [delta.before(), delta.present()].map(|task| task.is_some_and(|it| it.is_wanted()));
        let is_setback = was_wanted && (!is_wanted || !task.status.err.is_empty());
        let Some(service) = task
            .service_id
            .filter(|_| is_setback || was_wanted != is_wanted)
        else {
            return;
        };
        let Some(history) = self.services.get_mut(&service) else {
            return;
        };
        if is_setback
            && history
                .changes()
                .next_back()
                .is_none_or(|(_, it)| it.expected == 0)
        {
            self.uncounted.push(service);
            Arc::make_mut(history).delayed_slots.insert(task.slot_key());
        }
        if let slot @ SlotKey::Node(node) = task.slot_key() {
            let is_wanted = store.tasks_of_slot(service, slot).any(|it| it.is_wanted());
            include(&mut Arc::make_mut(history).wanted_on, node, is_wanted);
            self.uncounted.push(service);
        }
    }

    /// Looks at the containers that were touched at one moment, and at what tasks do by themselves
    /// until another.
    pub(super) fn advance(
        &mut self,
        swarm: &Swarm,
        touched: &[TaskId],
        [at, to]: [SimTime; 2],
        log: &mut CauseLog,
    ) {
        let deleted: Vec<TaskId> = self.deleted.keys().copied().collect();
        for &task in touched.iter().chain(&deleted) {
            self.look(swarm, task, at, log);
        }
        self.follow_network(swarm, at, log);
        self.count(swarm, at);
        while let Some(&(at, task)) = self.due.first().filter(|(at, _)| *at <= to) {
            self.look(swarm, task, at, log);
            self.count(swarm, at);
        }
    }

    /// Looks at the tasks of the nodes that are isolated, or were until now.
    fn follow_network(&mut self, swarm: &Swarm, at: SimTime, log: &mut CauseLog) {
        if std::mem::replace(&mut self.reach_stamp, reach_stamp(swarm)) == self.reach_stamp {
            return;
        }
        let store = &swarm.kernel.store;
        let mut nodes = std::mem::replace(&mut self.isolated, swarm.isolated_nodes());
        nodes.extend(self.isolated.iter().copied());
        let names = self
            .isolated
            .iter()
            .filter_map(|&it| Some(store.node(it)?.hostname().to_owned()));
        self.isolated_names = (!self.isolated.is_empty()).then(|| names.collect());
        for task in nodes.iter().flat_map(|&it| store.tasks_of_node(it)) {
            self.look(swarm, task.id, at, log);
            self.uncounted.extend(task.service_id);
        }
    }

    fn look(&mut self, swarm: &Swarm, id: TaskId, at: SimTime, log: &mut CauseLog) {
        if let Some(tasks) = &mut self.unjudged_tasks {
            tasks.push(id);
        }
        let deleted = self.deleted.remove(&id);
        let Some(task) = swarm
            .kernel
            .store
            .task(id)
            .or(deleted.as_ref())
            .filter(|it| it.job_iteration.is_none())
        else {
            return self.schedule(id, None);
        };
        let outlook = swarm.outlook(task);
        let obstacle_at = |at| {
            outlook
                .as_ref()
                .map_or_else(|it| Some(*it), |it| it.obstacle_at(at))
        };
        let obstacle_before = |at: SimTime| obstacle_at(SimTime(at.0.saturating_sub(1)));
        let next = outlook
            .as_ref()
            .ok()
            .and_then(|it| it.next_change_after(at));
        self.schedule(id, next);
        if next.is_some_and(|it| {
            it.since(at) <= WARM_UP_MAX_NS && obstacle_before(it) == Some(TaskObstacle::WarmingUp)
        }) {
            self.warming.insert(id);
        }
        let obstacle = obstacle_at(at);
        if let (Some(TaskObstacle::AwaitsHealth | TaskObstacle::WarmingUp), Some(next)) =
            (obstacle, next)
        {
            log.note_task(at, id, TaskEvent::AvailableAt(next));
        }
        if obstacle == Some(TaskObstacle::WrongPort) && obstacle_before(at) != obstacle {
            log.note_task(at, id, TaskEvent::WrongPort);
        }
        if deleted.is_some() && obstacle.is_none_or(TaskObstacle::is_of_network) {
            self.deleted.insert(id, Arc::clone(task));
        }
        if outlook.as_ref().is_ok_and(|it| {
            it.container.is_unhealthy() && it.container.unhealthy_from() == Some(at)
        }) {
            log.note_task(at, id, TaskEvent::Unhealthy);
        }
        let event = match (self.set(task, obstacle), obstacle) {
            (Some(TaskChange::Availability), Some(obstacle)) => TaskEvent::Unavailable(obstacle),
            (Some(TaskChange::Availability), None) => TaskEvent::Available {
                started_at: outlook
                    .as_ref()
                    .ok()
                    .and_then(|it| it.container.started_at)
                    .unwrap_or(at),
                after: obstacle_before(at),
            },
            (Some(TaskChange::Reach), Some(obstacle)) if obstacle.is_of_network() => {
                TaskEvent::Unreachable(obstacle)
            }
            _ => return,
        };
        log.note_task(at, id, event);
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

    /// Notes the state of a task, and returns what has changed about it.
    fn set(&mut self, task: &Task, obstacle: Option<TaskObstacle>) -> Option<TaskChange> {
        let history = self.services.get_mut(&task.service_id?)?;
        let is_unreachable = obstacle.is_some_and(TaskObstacle::is_of_network);
        let change = if history.available.contains(&task.id) != obstacle.is_none() {
            TaskChange::Availability
        } else if history.unreachable.contains(&task.id) != is_unreachable {
            TaskChange::Reach
        } else {
            return None;
        };
        let history = Arc::make_mut(history);
        if !history.has_started && is_unreachable {
            history.delayed_slots.insert(task.slot_key());
        } else if obstacle.is_none() && !std::mem::replace(&mut history.has_started, true) {
            history.has_delayed_start =
                std::mem::take(&mut history.delayed_slots).contains(&task.slot_key());
        }
        if change == TaskChange::Availability {
            history.has_leaving_task = matches!(
                obstacle,
                Some(TaskObstacle::Stopping | TaskObstacle::Unhealthy)
            );
        }
        include(&mut history.available, task.id, obstacle.is_none());
        include(&mut history.unreachable, task.id, is_unreachable);
        self.uncounted.extend(task.service_id);
        Some(change)
    }

    fn count(&mut self, swarm: &Swarm, at: SimTime) {
        if self.uncounted.is_empty() {
            return;
        }
        order_hot(&mut self.uncounted);
        self.uncounted.dedup();
        for id in self.uncounted.drain(..) {
            if let Some(history) = self.services.get_mut(&id) {
                let service = swarm.kernel.store.service(id).map(|it| &**it);
                let may_answer = !history.unreachable.is_empty()
                    || history.has_leaving_task
                        && self.isolated.iter().any(|&it| swarm.has_stale_balancer(it));
                let isolated = self.isolated_names.as_ref().filter(|_| may_answer);
                Arc::make_mut(history).count(service, isolated, at);
                self.unjudged.insert(id);
            }
        }
    }
}

fn reach_stamp(swarm: &Swarm) -> (u64, usize) {
    let context = &swarm.kernel;
    (
        context.network.changes() + context.absences.changes(),
        context.store.node_count(),
    )
}

fn include<T: Ord>(set: &mut FlatSet<T>, item: T, is_included: bool) {
    if is_included {
        set.insert(item);
    } else {
        set.remove(&item);
    }
}
