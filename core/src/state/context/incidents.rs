//! Harm that is done at one moment and leaves no trace in the state, noted where it happens.

use std::ops::Range;
use std::sync::Arc;

use crate::base::collections::{FlatMap, FlatSet};
use crate::base::ids::{ObjectId, ServiceId, TaskId};
use crate::base::time::SimTime;
use crate::state::engine::bugs::EngineBug;
use crate::state::message::{Message, cause, fault, finding};
use crate::state::model::{ContainerSpec, Task};

/// The reasons for which a task has been pending, each with the time at which it began.
type PendingHistory = Vec<(SimTime, Option<PendingReason>)>;

/// A task that has moved away from the data in its volume.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct LeftData {
    pub(crate) service: String,
    /// The name of the task, such as `db.1`.
    pub(crate) task: String,
    pub(crate) volume: String,
    /// The node that runs it now.
    pub(crate) new: String,
    /// The node that has its data.
    pub(crate) old: String,
    /// Whether the volume on the new node is empty. Otherwise the task finds what an earlier one
    /// has left there.
    pub(crate) is_empty: bool,
}

impl LeftData {
    /// Whether the machine has lost its disk, and joined again under its old name.
    pub(crate) fn is_wiped(&self) -> bool {
        self.new == self.old
    }

    pub(crate) fn message(&self) -> Message {
        let Self {
            task,
            volume,
            new,
            old,
            ..
        } = self;
        if self.is_wiped() {
            cause::data_destroyed(task, volume, old)
        } else if self.is_empty {
            fault::volume_left_behind(task, volume, new, old)
        } else {
            finding::data_outdated(task, volume, new, old)
        }
    }
}

/// A period in which a task was to run, and could not because of the race `network-join`.
#[derive(Clone, Debug)]
pub(crate) struct NetworkWait {
    pub(crate) service: ServiceId,
    pub(crate) time: Range<SimTime>,
}

/// The digest to which an update would have pinned an image.
#[derive(Clone, Debug)]
struct SkippedDigest {
    image: String,
    digest: Arc<str>,
}

/// What keeps a task from the nodes that could otherwise take it. If there are several reasons, the
/// first counts: a constraint often only excludes the managers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PendingReason {
    HostPort,
    MaxReplicas,
    Resources,
    Constraints,
}

/// The incidents of a run, each with the last time at which it happened.
#[derive(Clone, Debug, Default)]
pub(crate) struct Incidents {
    left_data: Arc<FlatMap<LeftData, SimTime>>,
    rollbacks: Arc<FlatMap<ServiceId, SimTime>>,
    /// The time from the last event `bad-release` of each service to the next step of any kind.
    bad_releases: Arc<FlatMap<ServiceId, Range<SimTime>>>,
    /// The last failure of a new task that `max_failure_ratio` has allowed, by service.
    tolerated_failures: Arc<FlatMap<ServiceId, SimTime>>,
    /// The services that have met the conditions of a bug, with their names.
    triggers: Arc<FlatMap<(EngineBug, ObjectId), String>>,
    /// The services that had a task on a working node which a new leader marked down, by name.
    on_slow_nodes: Arc<FlatSet<String>>,
    /// The tasks that were rejected only because completed tasks of a job hold reservations, with
    /// the name of that job.
    displaced: Arc<FlatMap<TaskId, (SimTime, String)>>,
    network_waits: Arc<FlatMap<TaskId, NetworkWait>>,
    /// Each time at which a local volume was removed, by the hostname and the volume's name.
    removed_volumes: Arc<FlatMap<(String, String), Vec<SimTime>>>,
    /// Each time at which the scheduler has given a pending task another error.
    pending_reasons: Arc<FlatMap<TaskId, PendingHistory>>,
    /// The modelled bugs that have changed the run, each with the end of its last effect.
    bug_effects: Arc<FlatMap<EngineBug, SimTime>>,
    /// What [`EngineBug::UpdateSkipsDigest`] has left out of the last update of each service.
    skipped_digests: Arc<FlatMap<ServiceId, SkippedDigest>>,
}

impl Incidents {
    pub(crate) fn note_left_data(&mut self, now: SimTime, what: LeftData) {
        Arc::make_mut(&mut self.left_data).insert(what, now);
    }

    pub(crate) fn note_pending(
        &mut self,
        now: SimTime,
        task: TaskId,
        reason: Option<PendingReason>,
    ) {
        let reasons = Arc::make_mut(&mut self.pending_reasons).entry(task);
        reasons.or_default().push((now, reason));
    }

    /// Returns why the scheduler has last found no node for a task, up to a time.
    pub(crate) fn pending_reason(&self, task: TaskId, by: SimTime) -> Option<PendingReason> {
        let reasons = self.pending_reasons.get(&task)?;
        let (_, reason) = reasons.iter().rfind(|(at, _)| *at <= by)?;
        *reason
    }

    pub(crate) fn note_removed_volume(&mut self, now: SimTime, host: &str, volume: &str) {
        let key = (host.to_owned(), volume.to_owned());
        Arc::make_mut(&mut self.removed_volumes)
            .entry(key)
            .or_default()
            .push(now);
    }

    /// Returns when a local volume was first removed after a moment.
    pub(crate) fn volume_removal(
        &self,
        host: &str,
        volume: &str,
        since: SimTime,
    ) -> Option<SimTime> {
        let times = self
            .removed_volumes
            .get(&(host.to_owned(), volume.to_owned()))?;
        times.iter().copied().find(|&at| at > since)
    }

    /// Notes that the `failure_action` of a service takes its update back.
    pub(crate) fn note_rollback(&mut self, now: SimTime, service: ServiceId) {
        Arc::make_mut(&mut self.rollbacks).insert(service, now);
    }

    pub(crate) fn note_bad_release(&mut self, now: SimTime, service: ServiceId) {
        Arc::make_mut(&mut self.bad_releases).insert(service, now..SimTime::MAX);
    }

    /// Notes that a further step begins, so that later harm may no longer be due to a bad release.
    pub(crate) fn note_step(&mut self, now: SimTime) {
        if self.bad_releases.values().any(|time| now < time.end) {
            for (_, time) in Arc::make_mut(&mut self.bad_releases).iter_mut() {
                time.end = time.end.min(now);
            }
        }
    }

    pub(crate) fn has_bad_release(&self) -> bool {
        !self.bad_releases.is_empty()
    }

    /// Returns the time from the last event `bad-release` of a service to the next step.
    pub(crate) fn bad_release(&self, service: ServiceId) -> Option<Range<SimTime>> {
        self.bad_releases.get(&service).cloned()
    }

    /// Notes that an update has counted a failed task, and goes on because of its ratio.
    pub(crate) fn note_tolerated_failure(&mut self, now: SimTime, service: ServiceId) {
        Arc::make_mut(&mut self.tolerated_failures).insert(service, now);
    }

    pub(crate) fn has_tolerated_failure(&self, service: ServiceId, since: SimTime) -> bool {
        let failed_at = self.tolerated_failures.get(&service);
        failed_at.is_some_and(|at| *at >= since)
    }

    /// Notes that a service or a container meets the conditions of a bug that is not modelled,
    /// whatever the versions of the engines.
    pub(crate) fn note_trigger(
        &mut self,
        bug: EngineBug,
        subject: impl Into<ObjectId>,
        name: &str,
    ) {
        let key = (bug, subject.into());
        if !self.triggers.contains_key(&key) {
            Arc::make_mut(&mut self.triggers).insert(key, name.to_owned());
        }
    }

    /// Notes that a modelled bug holds something up until a moment.
    pub(crate) fn note_bug_delay(&mut self, bug: EngineBug, until: SimTime) {
        if self.bug_effects.get(&bug).is_none_or(|&end| end < until) {
            Arc::make_mut(&mut self.bug_effects).insert(bug, until);
        }
    }

    /// Notes that a modelled bug has changed the rest of the run.
    pub(crate) fn note_bug(&mut self, bug: EngineBug) {
        self.note_bug_delay(bug, SimTime::MAX);
    }

    /// Notes how an update would have `pinned` the image of a service, or that it has skipped
    /// nothing.
    pub(crate) fn set_skipped_digest(
        &mut self,
        service: ServiceId,
        pinned: Option<&ContainerSpec>,
    ) {
        let skipped_digests = Arc::make_mut(&mut self.skipped_digests);
        skipped_digests.remove(&service);
        if let Some(pinned) = pinned
            && let Some(digest) = &pinned.pull.digest
        {
            let skipped = SkippedDigest {
                image: pinned.image.clone(),
                digest: Arc::clone(digest),
            };
            skipped_digests.insert(service, skipped);
        }
    }

    /// Returns the digest that a container of a service lacks because an update has skipped it.
    pub(crate) fn skipped_digest(
        &self,
        service: ServiceId,
        container: &ContainerSpec,
    ) -> Option<&str> {
        let skipped = self.skipped_digests.get(&service)?;
        let is_lacking = container.pull.digest.is_none() && container.image == skipped.image;
        is_lacking.then_some(&skipped.digest)
    }

    /// Returns the modelled bugs that still have an effect after a moment. A bug can come twice.
    pub(crate) fn bugs_after(&self, since: SimTime) -> impl Iterator<Item = EngineBug> {
        let noted = self.bug_effects.iter().map(|(&bug, &end)| (bug, end));
        let joins = self
            .network_waits()
            .map(|(_, wait)| (EngineBug::GossipSyncWaits, wait.time.end));
        noted
            .chain(joins)
            .filter_map(move |(bug, end)| (since < end).then_some(bug))
    }

    /// Notes that a service loses a task because its node has not reached a new leader in time,
    /// although it could have.
    pub(crate) fn note_slow_node(&mut self, service: &str) {
        Arc::make_mut(&mut self.on_slow_nodes).insert(service.to_owned());
    }

    /// Whether a service has lost a task because its node did not reach a new leader in time.
    pub(crate) fn has_slow_node(&self, service: &str) -> bool {
        self.on_slow_nodes.iter().any(|it| it == service)
    }

    /// Notes that [`EngineBug::JobsHoldReservations`] rejects a task to make room for the completed
    /// tasks of a job.
    pub(crate) fn note_displaced(&mut self, now: SimTime, task: TaskId, job: &str) {
        self.note_bug(EngineBug::JobsHoldReservations);
        Arc::make_mut(&mut self.displaced).insert(task, (now, job.to_owned()));
    }

    /// Returns when a task was rejected to make room for a job's completed tasks, and the name of
    /// that job.
    pub(crate) fn displacement(&self, task: TaskId) -> Option<(SimTime, &str)> {
        let (at, job) = self.displaced.get(&task)?;
        Some((*at, job))
    }

    /// Notes that a task waits for a network during `time`, unless it has begun to do so earlier.
    pub(crate) fn note_network_wait(&mut self, task: &Task, time: Range<SimTime>) {
        if let Some(service) = task.service_id
            && !self.network_waits.contains_key(&task.id)
        {
            Arc::make_mut(&mut self.network_waits).insert(task.id, NetworkWait { service, time });
        }
    }

    /// Ends the wait of a task that would not run from `now` on anyway.
    pub(crate) fn end_network_wait(&mut self, task: TaskId, now: SimTime) {
        let is_waiting = self.network_wait(task).is_some_and(|it| now < it.time.end);
        if is_waiting && let Some(wait) = Arc::make_mut(&mut self.network_waits).get_mut(&task) {
            wait.time.end = now;
        }
    }

    pub(crate) fn network_wait(&self, task: TaskId) -> Option<&NetworkWait> {
        self.network_waits.get(&task)
    }

    pub(crate) fn network_waits(&self) -> impl Iterator<Item = (TaskId, &NetworkWait)> {
        self.network_waits.iter().map(|(&task, wait)| (task, wait))
    }

    /// The bugs whose conditions were met, each with the name of its subject.
    pub(crate) fn triggers(&self) -> impl Iterator<Item = (EngineBug, &str)> {
        self.triggers
            .iter()
            .map(|((bug, _), name)| (*bug, name.as_str()))
    }

    /// The tasks that have left their data since a moment, by service.
    pub(crate) fn left_data(&self, since: SimTime) -> impl Iterator<Item = &LeftData> {
        let recent = self.left_data.iter().filter(move |(_, at)| **at >= since);
        recent.map(|(what, _)| what)
    }

    /// Returns when a task last left its data in this way.
    pub(crate) fn time_of(&self, left: &LeftData) -> SimTime {
        self.left_data.get(left).copied().unwrap_or_default()
    }

    /// Whether an update of a service has failed and was rolled back since a moment.
    pub(crate) fn has_rollback(&self, service: ServiceId, since: SimTime) -> bool {
        self.rollbacks.get(&service).is_some_and(|at| *at >= since)
    }
}
