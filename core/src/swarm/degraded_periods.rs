//! Degraded periods: the times in which a service had one task too many, or the managers had no
//! quorum.
//!
//! They are part of the state, so a run has the same ones whether it keeps its records or not. They
//! go by the containers, not by what the managers know, and a state that lasts no time is none.
//!
//! They advance together with the history of availability, because both follow the same containers.

use std::borrow::Cow;
use std::sync::Arc;

use super::Swarm;
use super::availability_history::AvailabilityHistory;
use super::cause_log::CauseLog;
use super::local_data::shared_storage;
use super::quorum::Quorum;
use crate::base::collections::{BTreeSet, FlatMap, FlatSet, StableSort as _};
use crate::base::ids::{ServiceId, TaskId};
use crate::base::time::SimTime;
use crate::node::agent::TouchedContainers;
use crate::state::model::{Service, ServiceMode, SlotKey, Task, UpdateOrder};
use crate::state::store::{Change, Commit};

/// What is wrong during a degraded period.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Degradation {
    /// The one replica of a service has two containers.
    Twice {
        /// Whether the managers cannot reach the node of the old container, and so cannot stop it.
        is_unreachable: bool,
    },
    /// The one replica of a service has two containers, because an update starts the new one first.
    Overlap,
    /// The one replica of a service has two containers, and both write to this volume or path.
    TwoWriters(String),
    /// No majority of the managers can agree. It has the names of those that are away, which may be
    /// removed later.
    NoQuorum {
        quorum: Quorum,
        hostnames: Vec<String>,
    },
}

/// A time in which something was wrong.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct DegradedPeriod {
    pub(crate) kind: Degradation,
    pub(crate) from: SimTime,
    /// None while it lasts.
    pub(crate) until: Option<SimTime>,
}

impl DegradedPeriod {
    /// How much of it lies between two moments.
    pub(crate) fn lasting_ns(&self, since: SimTime, now: SimTime) -> u64 {
        let from = self.from.max(since);
        self.until.unwrap_or(now).max(from).since(from)
    }

    fn has_same_kind(&self, other: &Self) -> bool {
        std::mem::discriminant(&self.kind) == std::mem::discriminant(&other.kind)
    }
}

/// The periods of a subject that exclude each other. One is dropped when a later one of its kind is
/// as long, so a restart loop does not fill the memory, and the longest since any moment is still
/// known.
#[derive(Clone, Debug, Default)]
struct DegradedPeriodList {
    periods: Vec<DegradedPeriod>,
}

impl DegradedPeriodList {
    fn open(&self) -> Option<&DegradedPeriod> {
        self.periods.last().filter(|it| it.until.is_none())
    }

    /// Says what is wrong from a moment on.
    fn set(&mut self, at: SimTime, kind: Option<Degradation>) {
        let next = kind.map(|kind| DegradedPeriod {
            kind,
            from: at,
            until: None,
        });

        if let Some(open) = self.periods.pop_if(|it| it.until.is_none()) {
            let goes_on = next.as_ref().is_some_and(|it| it.has_same_kind(&open));
            if !goes_on {
                self.close(open, at);
            } else if open.from != at {
                // A period is described as it was at the end of its first moment, so `next` only
                // replaces one that has just begun.
                return self.periods.push(open);
            }
        }
        self.periods.extend(next);
    }

    /// Ends a period, and drops the earlier ones of its kind that were not longer.
    fn close(&mut self, mut period: DegradedPeriod, at: SimTime) {
        period.until = Some(at);
        let length_ns = period.lasting_ns(SimTime::ZERO, at);
        if length_ns == 0 {
            return;
        }

        self.periods.retain(|earlier| {
            !earlier.has_same_kind(&period) || earlier.lasting_ns(SimTime::ZERO, at) > length_ns
        });
        self.periods.push(period);
    }
}

#[derive(Clone, Debug, Default)]
struct ServiceDegradations {
    /// The name of the service, which may have been removed.
    name: Arc<str>,
    /// The slot that has two containers.
    duplicated_slot: Option<SlotKey>,
    duplicates: DegradedPeriodList,
}

/// The degraded periods of the followed swarm.
#[derive(Clone, Debug, Default)]
pub(crate) struct DegradedPeriods {
    /// The moment whose changes have yet to be looked at.
    moment: SimTime,
    /// Services that were written or have lost a task at `moment`, perhaps repeated.
    written: Vec<ServiceId>,
    /// When the container of a task changes by itself.
    due: BTreeSet<(SimTime, TaskId)>,
    /// Shared, so that a fork only copies those that it changes.
    services: FlatMap<ServiceId, Arc<ServiceDegradations>>,
    quorum: DegradedPeriodList,
    pub(crate) availability: AvailabilityHistory,
}

impl DegradedPeriods {
    fn note_commit(&mut self, commit: &Commit) {
        for change in &commit.changes {
            let service = match change {
                Change::Service(delta) => Some(delta.object().id),
                Change::Task(delta) if delta.present().is_none() => delta.object().service_id,
                _ => None,
            };
            if let Some(service) = service
                && self.written.last() != Some(&service)
            {
                self.written.push(service);
            }
        }
    }

    /// The periods without a quorum.
    pub(crate) fn of_quorum(&self) -> &[DegradedPeriod] {
        &self.quorum.periods
    }

    /// The degraded periods of all services, removed ones too, each with the name of its service.
    pub(crate) fn of_services(&self) -> impl Iterator<Item = (&str, &DegradedPeriod)> {
        self.services.values().flat_map(|service| {
            let periods = service.duplicates.periods.iter();
            periods.map(move |period| (&*service.name, period))
        })
    }

    /// Records the changes made at `self.moment`, and then those that containers go through by
    /// themselves until `to`. `touched` has the containers that agents may have changed. Changes of
    /// the leader, the quorum and the availability of tasks also go to `log`.
    fn advance(
        &mut self,
        swarm: &Swarm,
        touched: TouchedContainers,
        to: SimTime,
        log: &mut CauseLog,
    ) {
        let at = self.moment;
        let touched = touched.into_tasks(&swarm.kernel.store);

        let lost = Quorum::lost(swarm);
        log.note_managers(swarm, at, lost.as_ref());
        self.quorum.set(at, lost.map(|it| no_quorum(swarm, it)));

        self.availability.advance(swarm, &touched, at, to, log);
        self.advance_duplicates(swarm, &touched, at, to);
        self.moment = to;
    }

    /// Looks for duplicate tasks where something has changed at one moment, and then where
    /// containers change by themselves until another.
    fn advance_duplicates(&mut self, swarm: &Swarm, touched: &[TaskId], at: SimTime, to: SimTime) {
        let mut services = std::mem::take(&mut self.written);
        services.order();
        services.dedup();
        for service in services {
            self.update_service(swarm, service, None, at);
        }
        for &task in touched {
            self.update_task(swarm, task, at);
        }

        while let Some(&(due_at, task)) = self.due.first()
            && due_at <= to
        {
            self.due.pop_first();
            self.update_task(swarm, task, due_at);
        }
    }

    /// Schedules the next change of a task's container, and updates the task's service.
    fn update_task(&mut self, swarm: &Swarm, task: TaskId, at: SimTime) {
        let Some(task) = swarm.kernel.store.task(task) else {
            return;
        };

        if let Some(container) = swarm.cluster().container_of(task)
            && let Some(next) = container.next_state_at(at)
        {
            self.due.insert((next, task.id));
        }
        if let Some(service) = task.service_id {
            self.update_service(swarm, service, Some(task), at);
        }
    }

    /// Notes whether a service has a duplicate task, after a change of one task or of the service.
    fn update_service(
        &mut self,
        swarm: &Swarm,
        id: ServiceId,
        changed: Option<&Task>,
        at: SimTime,
    ) {
        // A duplicate can only be where one was before, or in the slot that has changed.
        let service = swarm.kernel.store.service(id);
        let earlier_slot = self.services.get(&id).and_then(|it| it.duplicated_slot);
        let duplicate = earlier_slot
            .into_iter()
            .chain(changed.map(Task::slot_key))
            .find_map(|slot| Some((slot, duplicate_task(swarm, service?, slot, at)?)));
        if earlier_slot.is_none() && duplicate.is_none() {
            return;
        }

        let shared = self.services.entry(id).or_insert_with(|| {
            Arc::new(ServiceDegradations {
                name: service.map_or("", |it| it.name()).into(),
                ..ServiceDegradations::default()
            })
        });
        let degradations = Arc::make_mut(shared);
        let (slot, kind) = duplicate.unzip();
        degradations.duplicated_slot = slot;
        degradations.duplicates.set(at, kind);
    }
}

fn no_quorum(swarm: &Swarm, quorum: Quorum) -> Degradation {
    let names = quorum
        .away
        .iter()
        .map(|&id| swarm.kernel.store.node(id))
        .map(|node| node.map_or("?", |it| it.hostname()).to_owned())
        .collect();
    Degradation::NoQuorum {
        quorum,
        hostnames: names,
    }
}

/// Whether the container of a task runs at a moment.
fn runs_at(swarm: &Swarm, task: &Task, at: SimTime) -> bool {
    let container = swarm.cluster().container_of(task);
    container.is_some_and(|it| it.runs_at(at))
        && task.node_id.is_some_and(|node| swarm.has_power(node))
}

/// What is wrong if the slot of a service with one replica has two containers.
fn duplicate_task(
    swarm: &Swarm,
    service: &Service,
    slot: SlotKey,
    at: SimTime,
) -> Option<Degradation> {
    if service.spec.mode != (ServiceMode::Replicated { replicas: 1 }) {
        return None;
    }

    let tasks = swarm.kernel.store.tasks_of_slot(service.id, slot);
    let mut running = tasks.filter(|task| runs_at(swarm, task, at));
    let old = running.next()?;
    let new = running.last()?;

    let starts_first = [service.spec.update, service.spec.rollback]
        .iter()
        .flatten()
        .any(|config| config.order == UpdateOrder::StartFirst);
    Some(match shared_storage(old, new, &swarm.kernel.shared_paths) {
        Some(storage) => Degradation::TwoWriters(storage.to_owned()),
        None if starts_first && old.spec_version != new.spec_version => Degradation::Overlap,
        None => Degradation::Twice {
            is_unreachable: old.node_id.is_some_and(|it| !swarm.has_session(it)),
        },
    })
}

impl Swarm {
    pub(super) fn note_in_degraded_periods(&mut self, commit: &Commit) {
        self.degraded_periods.note_commit(commit);
        for change in &commit.changes {
            self.degraded_periods
                .availability
                .note_change(&self.kernel.store, change);
        }
    }

    /// Brings the degraded periods up to date. Call it before anything changes at a moment.
    pub(crate) fn advance_degraded_periods(&mut self, to: SimTime) {
        if to > self.degraded_periods.moment {
            self.follow_containers(to);
        }
    }

    /// Looks at the changes of this moment if it has no further event, so that
    /// [`Self::next_availability_change`] is known.
    pub(crate) fn close_moment(&mut self) {
        self.log_processes();

        let queue = &self.kernel.queue;
        let now = self.kernel.now;
        if queue.next_at() != Some(now) || queue.is_quiet() {
            self.follow_containers(now.max(self.degraded_periods.moment));
        }
    }

    fn follow_containers(&mut self, to: SimTime) {
        if !self.is_followed() {
            return;
        }
        if self.are_degraded_periods_current(to) {
            self.degraded_periods.moment = to;
            return;
        }

        // The periods and the log are taken out, so that they can change while they read the swarm.
        let mut periods = std::mem::take(&mut self.degraded_periods);
        let mut log = std::mem::take(&mut self.causes);
        let touched = std::mem::take(&mut self.agents.touched);
        periods.advance(self, touched, to, &mut log);
        self.degraded_periods = periods;
        self.causes = log;
    }

    /// Whether advancing the periods to a moment would change nothing.
    fn are_degraded_periods_current(&self, to: SimTime) -> bool {
        let periods = &self.degraded_periods;
        let history = &periods.availability;
        let are_tasks_current = self.agents.touched.is_empty()
            && periods.written.is_empty()
            && periods.due.first().is_none_or(|(at, _)| *at > to)
            && history.next_change_at().is_none_or(|at| at > to)
            && history.is_current(self);

        are_tasks_current
            && periods.quorum.open().is_none()
            && self.can_act()
            && self.causes.knows_leader(self)
    }

    /// Returns whether the history has a task as available, if it is up to date.
    pub(super) fn recorded_availability(&self, task: &Task) -> Option<bool> {
        let history = &self.degraded_periods.availability;
        let now = self.kernel.now;
        let is_current = self.degraded_periods.moment == now
            && self.is_followed()
            && self.agents.touched.is_empty()
            && history.next_change_at().is_none_or(|at| at > now)
            && history.is_current(self);
        if !is_current {
            return None;
        }

        let service = history.of(task.service_id?)?;
        Some(service.has_available(task.id))
    }

    /// Returns when a task next becomes available or unavailable without an event.
    pub(crate) fn next_availability_change(&self) -> Option<SimTime> {
        if !self.is_followed() {
            return None;
        }
        self.degraded_periods.availability.next_change_at()
    }

    /// Returns the tasks that run, and become available as soon as their process listens.
    pub(crate) fn warming_tasks(&self) -> impl Iterator<Item = &Arc<Task>> {
        let tasks = self.degraded_periods.availability.warming();
        tasks.filter_map(|it| self.kernel.store.task(it))
    }

    /// Returns the services whose available tasks may have changed since the last call.
    pub(crate) fn take_recounted_services(&mut self) -> FlatSet<ServiceId> {
        self.degraded_periods.availability.take_unjudged()
    }

    /// Returns the tasks whose availability may have changed since the last call. The first call
    /// only starts the list.
    pub(crate) fn take_recounted_tasks(&mut self) -> Vec<TaskId> {
        self.degraded_periods.availability.take_unjudged_tasks()
    }

    /// Returns the degraded periods so far.
    pub(crate) fn degraded_periods(&self) -> Cow<'_, DegradedPeriods> {
        let now = self.kernel.now;
        let mut periods = Cow::Borrowed(&self.degraded_periods);
        if !self.are_degraded_periods_current(now) {
            let touched = self.agents.touched.clone();
            periods
                .to_mut()
                .advance(self, touched, now, &mut CauseLog::default());
        }
        periods
    }
}
