//! Traces a lost task, a lost leader or an unschedulable task back to the events that caused it.

use std::ops::Range;

use super::index::{LeaderGap, PastSpecChange, SetbackPeriod, SwarmCauseIndex, TaskLifecycle};
use super::{BlamedStep, CauseTrigger, rounded};
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::base::ids::NodeId;
use crate::base::time::SimTime;
use crate::manager::orchestrator::task::{node_meets, parse_constraints};
use crate::node::agent::{HiddenCause, memory_limit_bytes};
use crate::state::message::{Message, cause as message};
use crate::state::model::{Availability, Node, TaskSpec, TaskState};
use crate::state::registry::image_of;
use crate::swarm::TaskObstacle;
use crate::swarm::cause_log::{
    ContainerSetback, NodeSetback, ShutdownReason, SpecEvent, StepOrigin, TaskEvent,
};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum TriggerKind<'s> {
    Node(NodeSetback),
    Spec(SpecEvent),
    Container(ContainerSetback),
    Exited(i32),
    Unhealthy,
    Failed(&'s str),
    /// A task has failed with this error, for a reason that the error leaves out.
    FailedFor(&'s str, HiddenCause),
    Unplaced(&'s str),
    /// An engine bug has rejected a task to make room for the completed tasks of this job.
    Displaced(&'s str),
    /// The managers have missed the heartbeats of a node that had not failed.
    MarkedDown,
}

/// An event of one node, service or task, such as a crash or an update, that can be the cause of a
/// problem.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Trigger<'s> {
    pub(crate) at: SimTime,
    pub(crate) kind: TriggerKind<'s>,
    subject: String,
    step: Option<StepOrigin>,
    /// The task that the event moved to another node, if the event contributed to the effect only
    /// in that way.
    moved: Option<String>,
}

impl Trigger<'_> {
    pub(crate) fn message(&self) -> Message {
        self.kind.message(std::slice::from_ref(&self.subject))
    }

    pub(crate) fn with_moved_task(self, task: String) -> Self {
        Self {
            moved: Some(task),
            ..self
        }
    }

    /// Returns whether this event is a failure of a node, or a command about one.
    pub(super) const fn is_about_node(&self) -> bool {
        matches!(self.kind, TriggerKind::Node(_))
    }

    pub(super) const fn is_spec_change(&self) -> bool {
        matches!(self.kind, TriggerKind::Spec(_))
    }

    /// Returns whether this event is a task failing by itself: it exited, became unhealthy or
    /// reported an error.
    pub(crate) const fn is_failure(&self) -> bool {
        matches!(
            self.kind,
            TriggerKind::Exited(_)
                | TriggerKind::Unhealthy
                | TriggerKind::Failed(_)
                | TriggerKind::FailedFor(..)
        )
    }
}

impl<'s> From<&SetbackPeriod<'s>> for Trigger<'s> {
    fn from(setback: &SetbackPeriod<'s>) -> Self {
        Self {
            at: setback.time.start,
            kind: TriggerKind::Node(setback.kind),
            subject: setback.node.hostname().to_owned(),
            step: setback.step,
            moved: None,
        }
    }
}

impl<'s> SwarmCauseIndex<'s> {
    /// Returns the events behind the `obstacle` that has made a task unavailable at `at`.
    pub(crate) fn why_unavailable(
        &self,
        life: &TaskLifecycle<'s>,
        at: SimTime,
        obstacle: TaskObstacle,
    ) -> Vec<Trigger<'s>> {
        use NodeSetback as Kind;

        let node_setback = |kinds: &[Kind]| Vec::from_iter(self.setback_at(life.node, at, kinds));
        // Blame the task's own failure only if nothing else has stopped it.
        let stop_or_failure = |failure: TriggerKind<'s>| {
            self.why_stopped(life, at)
                .unwrap_or_else(|| self.why_failed(life, at, failure))
        };

        match obstacle {
            // In a reboot, the engine has ended its containers before the power goes.
            TaskObstacle::NodeOff => node_setback(&[Kind::EngineStopped, Kind::PowerLost]),
            TaskObstacle::CutOff => node_setback(&[Kind::CutOff]),
            // The other nodes cannot reach the task, or have dropped it from their load balancers.
            TaskObstacle::OffMesh => node_setback(&[
                Kind::DataBlocked,
                Kind::GossipBlocked,
                Kind::Frozen,
                Kind::EngineKilled,
            ]),
            TaskObstacle::Paused => {
                let pause =
                    self.last_container_fault(life, at, |it| it == ContainerSetback::Paused);
                Vec::from_iter(pause)
            }
            TaskObstacle::Exited(code) => stop_or_failure(TriggerKind::Exited(code)),
            TaskObstacle::Unhealthy => stop_or_failure(TriggerKind::Unhealthy),
            TaskObstacle::NoProcess
            | TaskObstacle::AwaitsHealth
            | TaskObstacle::WarmingUp
            | TaskObstacle::WrongPort
            | TaskObstacle::Stopping => self.why_stopped(life, at).unwrap_or_default(),
        }
    }

    /// Returns why a task ended or was shut down, whether or not it had been available.
    pub(crate) fn why_terminated(&self, life: &TaskLifecycle<'s>) -> Vec<Trigger<'s>> {
        let Some(at) = life.terminated_at() else {
            let silence = self.silencing_setback(life.node, self.swarm.kernel.now);
            return Vec::from_iter(silence.map(Trigger::from));
        };

        // If no event explains why the managers have rejected a task, its error has to.
        let is_rejected = life.end().is_some_and(|it| it.state == TaskState::Rejected);
        if let Some(triggers) = self.why_stopped(life, at)
            && !(is_rejected && triggers.is_empty())
        {
            return triggers;
        }

        match reported_failure(life) {
            Some(kind) => self.why_failed(life, at, kind),
            None => Vec::new(),
        }
    }

    /// Returns the failures or commands that had stopped a task by the time `by`. Returns `None` if
    /// there were none, which means that the task ended by itself.
    fn why_stopped(&self, life: &TaskLifecycle<'s>, by: SimTime) -> Option<Vec<Trigger<'s>>> {
        // A task that has run after a failure of its node has outlived that failure.
        let ran_at = life.ran_at().filter(|at| *at <= by);
        let since = ran_at.or(life.assigned_at()).unwrap_or(SimTime::MAX);
        let node_fault = self
            .fatal_setback_between(life.node, since, by)
            .map(Trigger::from);
        let container_fault =
            self.last_container_fault(life, by, |it| it != ContainerSetback::Paused);
        if let Some(latest_fault) = node_fault.into_iter().chain(container_fault).max() {
            return Some(vec![latest_fault]);
        }

        if let Some((at, job)) = self.swarm.kernel.incidents.displacement(life.task.id)
            && at <= by
        {
            let displacement = self.task_trigger(life, at, TriggerKind::Displaced(job));
            return Some(vec![displacement]);
        }

        let (at, reason) = life.unwanted().filter(|(at, _)| *at <= by)?;
        Some(self.why_unwanted(life, at, reason))
    }

    /// Returns the first setback of a node from `since` on that has ended its containers by `by`.
    pub(crate) fn fatal_setback_between(
        &self,
        node: Option<NodeId>,
        since: SimTime,
        by: SimTime,
    ) -> Option<&SetbackPeriod<'s>> {
        use NodeSetback as Kind;

        self.setbacks(node).iter().find(|setback| {
            let is_fatal = match setback.kind {
                Kind::PowerLost
                | Kind::DiskLost
                | Kind::EngineStopped
                | Kind::Left
                | Kind::Removed
                | Kind::NewCluster => true,
                // Blame a killed engine only once it has restarted, because its containers keep
                // running until then.
                Kind::EngineKilled => setback.time.end <= by,
                _ => false,
            };
            is_fatal && (since..=by).contains(&setback.time.start)
        })
    }

    /// Returns the events behind the managers' decision to shut a task down.
    fn why_unwanted(
        &self,
        life: &TaskLifecycle<'s>,
        at: SimTime,
        reason: ShutdownReason,
    ) -> Vec<Trigger<'s>> {
        match reason {
            ShutdownReason::ServiceRemoved => Vec::new(),
            ShutdownReason::ScaledDown => Vec::from_iter(self.last_scaling(life, at)),
            ShutdownReason::NodeDown => match self.why_down(life.node, at) {
                Some(setback) => vec![setback.into()],
                None => self.why_no_session(life, at),
            },
            ShutdownReason::NodeDrained => {
                Vec::from_iter(self.setback_at(life.node, at, &[NodeSetback::Drained]))
            }
            ShutdownReason::Updated | ShutdownReason::Unsuited => {
                self.why_outdated_or_unsuited(life, at, reason)
            }
        }
    }

    /// Returns the change of a task's node that has made it unsuitable, or else the last update of
    /// the task's service, if there was one since the task was created.
    fn why_outdated_or_unsuited(
        &self,
        life: &TaskLifecycle<'s>,
        at: SimTime,
        reason: ShutdownReason,
    ) -> Vec<Trigger<'s>> {
        if let Some(node_change) = self.disqualification(life.node, &life.task.spec, at) {
            return vec![node_change.into()];
        }

        // The update that has created a task is not why its node no longer suits it.
        let was_updated_since = self.updates(life, at).any(|update| {
            update.at > life.created_at
                || (update.at == life.created_at && reason == ShutdownReason::Updated)
        });
        if was_updated_since {
            self.last_update(life, at)
        } else {
            Vec::new()
        }
    }

    /// Returns why the managers have marked the node of a task as down although the node was
    /// working at that moment.
    fn why_no_session(&self, life: &TaskLifecycle<'s>, at: SimTime) -> Vec<Trigger<'s>> {
        let marked_at = self.down_since(life.node, at).unwrap_or(at);
        let mut triggers = vec![Trigger {
            subject: self.hostname(life.node).to_owned(),
            ..self.task_trigger(life, marked_at, TriggerKind::MarkedDown)
        }];
        if let Some(node) = life.node {
            triggers.extend(self.why_session_lost(node, marked_at));
        }
        triggers
    }

    /// For the last session that a node has lost up to `by`, returns what has silenced either end
    /// of it, and the causes of each loss of the leader since.
    fn why_session_lost(&self, node: NodeId, by: SimTime) -> Vec<Trigger<'s>> {
        let last_loss = self
            .nodes
            .get(&node)
            .and_then(|history| history.lost_sessions.iter().rfind(|(at, _)| *at <= by));
        let Some(&(lost_at, manager)) = last_loss else {
            return Vec::new();
        };

        let mut triggers: Vec<_> = [node, manager]
            .into_iter()
            .filter_map(|end| self.silencing_setback(Some(end), lost_at))
            .map(Trigger::from)
            .collect();
        for gap in &self.leader_gaps {
            if lost_at <= gap.time.end && gap.time.start <= by {
                triggers.extend(self.why_no_leader(gap, by));
            }
        }
        triggers
    }

    /// Returns a task's failure, preceded by the update that changed its image, command or health
    /// check, if there was one.
    fn why_failed(
        &self,
        life: &TaskLifecycle<'s>,
        at: SimTime,
        kind: TriggerKind<'s>,
    ) -> Vec<Trigger<'s>> {
        let kind = match (life.end(), life.hidden_cause()) {
            (Some(end), Some(cause)) => TriggerKind::FailedFor(end.error, cause),
            _ => kind,
        };

        // If the container had become unhealthy, report that instead of the exit code, because the
        // agent stopped it.
        let failure = match life.time_of(|it| matches!(it, TaskEvent::Unhealthy)) {
            Some(unhealthy_at) if unhealthy_at <= at => {
                self.task_trigger(life, unhealthy_at, TriggerKind::Unhealthy)
            }
            _ => self.task_trigger(life, at, kind),
        };

        let update = self.program_change_trigger(life);
        update.into_iter().chain([failure]).collect()
    }

    /// Returns the update that has given a task another image, command or health check than its
    /// service had before, or the limit or the name of the image by which it has failed.
    pub(crate) fn program_change_trigger(&self, life: &TaskLifecycle<'s>) -> Option<Trigger<'s>> {
        let settings = &self.swarm.kernel.settings;
        let program = |spec: &'s TaskSpec| {
            let container = &spec.container;
            (
                image_of(settings, spec),
                &container.command,
                &container.args,
                &container.healthcheck,
            )
        };

        let spec = &*life.task.spec;
        let has_set_the_cause = |before: &TaskSpec| match life.hidden_cause() {
            Some(HiddenCause::OverLimit(_)) => {
                memory_limit_bytes(before) != memory_limit_bytes(spec)
            }
            Some(HiddenCause::TagMissing) => before.container.pull.digest.is_some(),
            _ => false,
        };
        let mut updates = self.updates(life, life.created_at);
        if let Some(update) = updates.rfind(|it| has_set_the_cause(it.before)) {
            return Some(self.spec_trigger(life, update));
        }

        let update = self.updates(life, life.created_at).rfind(|update| {
            update.before.container.image != spec.container.image
                || program(update.before) != program(spec)
        })?;

        // If an update only changed to an image that behaves alike, blame it only if the task never
        // ran.
        let is_blamed = program(update.before) != program(spec) || life.ran_at().is_none();
        is_blamed.then(|| self.spec_trigger(life, update))
    }

    /// Returns the events, such as crashes and drains, that ruled out nodes that could otherwise
    /// have taken a pending task at a moment.
    pub(crate) fn why_no_node(&self, life: &TaskLifecycle<'s>, at: SimTime) -> Vec<Trigger<'s>> {
        let spec = &life.task.spec;
        self.nodes
            .keys()
            .filter(|&&node| life.task.node_id.is_none_or(|bound_to| bound_to == node))
            .filter_map(|&node| self.first_exclusion(node, spec, at))
            .filter(|setback| {
                setback.node.spec.availability == Availability::Active
                    && self.can_run_spec(setback.node, spec)
            })
            .map(Trigger::from)
            .collect()
    }

    /// Returns the oldest of the setbacks that keep the scheduler from choosing a node at `at`.
    fn first_exclusion(
        &self,
        node: NodeId,
        spec: &TaskSpec,
        at: SimTime,
    ) -> Option<&SetbackPeriod<'s>> {
        use NodeSetback::{Drained, Paused, Removed};

        let node = Some(node);
        let by_command = self.setbacks(node).iter().find(|setback| {
            setback.time.contains(&at) && matches!(setback.kind, Drained | Paused | Removed)
        });
        let by_failure = self.why_down(node, at);
        let by_constraint = self.disqualification(node, spec, at);

        [by_command, by_failure, by_constraint]
            .into_iter()
            .flatten()
            .min_by_key(|setback| setback.time.start)
    }

    /// Returns the events that kept nodes which suit a task from returning during `period`, because
    /// they knew none of the working managers.
    pub(crate) fn stranded_nodes(
        &self,
        life: &TaskLifecycle<'s>,
        period: Range<SimTime>,
    ) -> Vec<Trigger<'s>> {
        let suits = |node: &Node| {
            life.task.node_id.is_none_or(|bound_to| bound_to == node.id)
                && node.spec.availability == Availability::Active
                && self.can_run_spec(node, &life.task.spec)
        };
        self.nodes
            .values()
            .flat_map(|node| &node.setbacks)
            .filter(|setback| setback.kind == NodeSetback::Stranded && suits(setback.node))
            .filter(|setback| setback.time.start < period.end && period.start < setback.time.end)
            .map(Into::into)
            .collect()
    }

    /// Returns what has cost the managers their leader or their quorum, up to a moment.
    pub(crate) fn why_no_leader(&self, gap: &LeaderGap<'s>, by: SimTime) -> Vec<Trigger<'s>> {
        let losses = gap.quorum_losses.iter().filter(|(at, _)| *at <= by);
        let silent_managers = losses.flat_map(|&(at, managers)| {
            managers
                .iter()
                .filter_map(move |&manager| self.silencing_setback(Some(manager), at))
        });
        silent_managers
            .chain(self.silencing_setback(gap.last_leader, gap.time.start))
            .map(Into::into)
            .chain(self.locked_or_expired_managers(gap, by))
            .collect()
    }

    /// Returns why managers could not restore a lost quorum although their engines had restarted
    /// before `by`: they were locked, or their certificates had expired.
    pub(crate) fn locked_or_expired_managers(
        &self,
        gap: &LeaderGap<'s>,
        by: SimTime,
    ) -> Vec<Trigger<'s>> {
        let losses = gap.quorum_losses.iter().filter(|(at, _)| *at <= by);
        let managers = losses.flat_map(|(_, managers)| *managers);
        let setbacks = managers.flat_map(|&it| self.setbacks(Some(it)));
        setbacks
            .filter(|it| matches!(it.kind, NodeSetback::Locked | NodeSetback::Expired))
            .filter(|it| it.time.start < by && gap.time.start < it.time.end)
            .map(Into::into)
            .collect()
    }

    /// Returns the failure that made the managers mark a node as down, if the node is down at `at`.
    fn why_down(&self, node: Option<NodeId>, at: SimTime) -> Option<&SetbackPeriod<'s>> {
        self.silencing_setback(node, self.down_since(node, at)?)
    }

    /// Returns the change of labels or role that made a node unsuitable for `spec`, if it is still
    /// unsuitable at `at`.
    fn disqualification(
        &self,
        node: Option<NodeId>,
        spec: &TaskSpec,
        at: SimTime,
    ) -> Option<&SetbackPeriod<'s>> {
        let changes = || {
            self.setbacks(node)
                .iter()
                .filter(|it| it.kind == NodeSetback::Changed)
        };
        let last_suited =
            changes().rfind(|it| it.time.start <= at && self.can_run_spec(it.node, spec))?;

        // A change has the node as it was before, so the next change shows the node as of `at`.
        let node_then: &Node = match changes().find(|it| it.time.start > at) {
            Some(next_change) => next_change.node,
            None => self.swarm.kernel.store.node(node?)?,
        };
        (!self.can_run_spec(node_then, spec)).then_some(last_suited)
    }

    /// Whether a node meets the constraints of a spec, and is large enough for its reservations.
    fn can_run_spec(&self, node: &Node, spec: &TaskSpec) -> bool {
        let reserved = &spec.resources.reservations;
        let size = node
            .description
            .as_ref()
            .and_then(|it| it.resources.as_ref());
        let is_large_enough = size.is_none_or(|size| {
            size.cpu_nano >= reserved.cpu_nano && size.memory_bytes >= reserved.memory_bytes
        });
        if !is_large_enough {
            return false;
        }

        let constraints = parse_constraints(&spec.placement.constraints);
        node_meets(&constraints, node, &self.swarm.kernel.ids)
    }

    /// Returns the oldest setback of one of `kinds` that a node has at `at`, or that ends just
    /// then.
    pub(crate) fn setback_at(
        &self,
        node: Option<NodeId>,
        at: SimTime,
        kinds: &[NodeSetback],
    ) -> Option<Trigger<'s>> {
        self.setbacks(node)
            .iter()
            .filter(|setback| kinds.contains(&setback.kind))
            .find(|setback| (setback.time.start..=setback.time.end).contains(&at))
            .map(Trigger::from)
    }

    /// Returns the last fault of a task's container up to `by` whose kind matches.
    fn last_container_fault(
        &self,
        life: &TaskLifecycle<'s>,
        by: SimTime,
        matches_kind: fn(ContainerSetback) -> bool,
    ) -> Option<Trigger<'s>> {
        life.events
            .iter()
            .rev()
            .find_map(|&(at, event)| match *event {
                TaskEvent::Struck(kind, step) if at <= by && matches_kind(kind) => Some(Trigger {
                    step,
                    ..self.task_trigger(life, at, TriggerKind::Container(kind))
                }),
                _ => None,
            })
    }

    fn spec_changes(&self, life: &TaskLifecycle<'s>, by: SimTime) -> &[PastSpecChange<'s>] {
        let Some(service) = life.task.service_id.and_then(|id| self.services.get(&id)) else {
            return &[];
        };
        let count = service.specs.partition_point(|change| change.at <= by);
        &service.specs[..count]
    }

    fn updates(
        &self,
        life: &TaskLifecycle<'s>,
        by: SimTime,
    ) -> impl DoubleEndedIterator<Item = &PastSpecChange<'s>> {
        self.spec_changes(life, by)
            .iter()
            .filter(|it| it.event != SpecEvent::Scaled)
    }

    /// Returns whether a task's service was updated during `period`, before the task would have
    /// become available. The update might have replaced the task anyway, so its loss is not known
    /// to have cost any time.
    pub(crate) fn is_superseded_by_update(
        &self,
        life: &TaskLifecycle<'s>,
        period: Range<SimTime>,
    ) -> bool {
        let due = life.find(|event| match event {
            TaskEvent::AvailableAt(at) => Some(*at),
            _ => None,
        });
        due.is_some_and(|(_, due_at)| {
            self.updates(life, due_at.min(period.end))
                .any(|update| life.created_at.max(period.start) < update.at)
        })
    }

    /// Returns the last update of a task's service up to `by`. For an automatic rollback, also
    /// returns the update that it undid.
    pub(crate) fn last_update(&self, life: &TaskLifecycle<'s>, by: SimTime) -> Vec<Trigger<'s>> {
        let mut updates = self.updates(life, by).rev().peekable();
        let rollback = updates.next_if(|it| it.event == SpecEvent::RolledBackItself);
        rollback
            .into_iter()
            .chain(updates.next())
            .map(|it| self.spec_trigger(life, it))
            .collect()
    }

    pub(crate) fn last_scaling(
        &self,
        life: &TaskLifecycle<'s>,
        by: SimTime,
    ) -> Option<Trigger<'s>> {
        let mut changes = self.spec_changes(life, by).iter();
        changes
            .rfind(|it| it.event == SpecEvent::Scaled)
            .map(|it| self.spec_trigger(life, it))
    }

    fn spec_trigger(&self, life: &TaskLifecycle<'s>, change: &PastSpecChange<'s>) -> Trigger<'s> {
        Trigger {
            at: change.at,
            kind: TriggerKind::Spec(change.event),
            subject: self.service_name(life.task.service_id).to_owned(),
            step: change.step,
            moved: None,
        }
    }

    pub(crate) fn task_trigger(
        &self,
        life: &TaskLifecycle<'s>,
        at: SimTime,
        kind: TriggerKind<'s>,
    ) -> Trigger<'s> {
        Trigger {
            at,
            kind,
            subject: self.task_name(life),
            step: None,
            moved: None,
        }
    }
}

/// Returns how a task has ended by itself, according to its last state and its error.
fn reported_failure<'s>(life: &TaskLifecycle<'s>) -> Option<TriggerKind<'s>> {
    let end = life.end()?;
    if end.state == TaskState::Complete {
        Some(TriggerKind::Exited(0))
    } else if end.error.is_empty() {
        None
    } else {
        Some(TriggerKind::Failed(end.error))
    }
}

/// Whether all causing events are failures of one node, or commands about it. An earlier event that
/// only moved a replica to that node does not count.
pub(crate) fn blames_one_node(triggers: &[Trigger<'_>]) -> bool {
    let mut direct = triggers.iter().filter(|it| it.moved.is_none());
    let Some(first) = direct.next() else {
        return false;
    };
    first.is_about_node() && direct.all(|it| it.is_about_node() && it.subject == first.subject)
}

/// Sorts the causing events by time, and merges those of the same kind and time. Task failures and
/// heartbeat timeouts are merged even if their times differ.
pub(crate) fn merged(mut triggers: Vec<Trigger<'_>>) -> Vec<CauseTrigger> {
    triggers.order();
    let spread_kinds = align_repeated_failures(&mut triggers);
    triggers.order();
    triggers.dedup();

    triggers
        .chunk_by(|a, b| (a.at, a.kind) == (b.at, b.kind))
        .map(|group| CauseTrigger {
            at_ns: group[0].at,
            message: describe_group(group, &spread_kinds),
            steps: blamed_steps(group),
        })
        .collect()
}

/// Gives each task failure and heartbeat timeout in the sorted `triggers` the time of the last one
/// of its kind. Returns the kinds that were spread over several times.
fn align_repeated_failures<'s>(triggers: &mut [Trigger<'s>]) -> FlatSet<TriggerKind<'s>> {
    let mut last_times = FlatMap::new();
    let mut spread_kinds = FlatSet::new();
    let failures = triggers
        .iter_mut()
        .filter(|it| it.is_failure() || it.kind == TriggerKind::MarkedDown);

    for failure in failures.rev() {
        let last_at = *last_times.entry(failure.kind).or_insert(failure.at);
        if failure.at != last_at {
            failure.at = last_at;
            spread_kinds.insert(failure.kind);
        }
    }
    spread_kinds
}

/// Describes events of one kind and time in one clause.
fn describe_group<'s>(group: &[Trigger<'s>], spread_kinds: &FlatSet<TriggerKind<'s>>) -> Message {
    let kind = group[0].kind;
    let time = rounded(group[0].at.as_nanos());
    let mut subjects: Vec<String> = group.iter().map(|it| it.subject.clone()).collect();
    subjects.dedup();

    let event = if spread_kinds.contains(&kind) {
        message::last_at(kind.message(&subjects), time)
    } else {
        message::at(kind.message(&subjects), time)
    };

    // The moved tasks are named only if each of the events has moved one.
    let moved_tasks: Option<Vec<String>> = group.iter().map(|it| it.moved.clone()).collect();
    match (moved_tasks, kind) {
        (Some(tasks), _) => message::moved(event, &tasks),
        (None, TriggerKind::FailedFor(_, HiddenCause::NoLogin)) => message::without_login(event),
        (None, TriggerKind::FailedFor(_, cause)) => {
            message::with_hidden_cause(event, cause.message())
        }
        (None, _) => event,
    }
}

fn blamed_steps(group: &[Trigger<'_>]) -> Vec<BlamedStep> {
    let mut steps: Vec<StepOrigin> = group.iter().filter_map(|it| it.step).collect();
    steps.order();
    steps.dedup();

    steps
        .into_iter()
        .map(|step| BlamedStep {
            at_ns: step.at,
            line: (step.line > 0).then_some(step.line),
        })
        .collect()
}

impl TriggerKind<'_> {
    /// Returns the clause that says that this has happened to `subjects`.
    pub(crate) fn message(self, subjects: &[String]) -> Message {
        let say = match self {
            Self::Node(NodeSetback::PowerLost) => message::power_lost,
            Self::Node(NodeSetback::DiskLost) => message::disk_lost,
            Self::Node(NodeSetback::EngineKilled) => message::engine_killed,
            Self::Node(NodeSetback::EngineStopped) => message::engine_stopped,
            Self::Node(NodeSetback::Frozen) => message::frozen,
            Self::Node(NodeSetback::Stalled) => message::stalled,
            Self::Node(NodeSetback::CutOff) => message::cut_off,
            Self::Node(NodeSetback::DataBlocked) => message::data_blocked,
            Self::Node(NodeSetback::GossipBlocked) => message::gossip_blocked,
            Self::Node(NodeSetback::Left) => message::left,
            Self::Node(NodeSetback::Removed) => message::removed,
            Self::Node(NodeSetback::NewCluster) => message::new_cluster,
            Self::Node(NodeSetback::Drained) => message::drained,
            Self::Node(NodeSetback::Paused) => message::node_paused,
            Self::Node(NodeSetback::Changed) => message::node_changed,
            Self::Node(NodeSetback::Locked) => message::locked,
            Self::Node(NodeSetback::Expired) => message::expired,
            Self::Node(NodeSetback::Stranded) => message::stranded,
            Self::Spec(SpecEvent::Updated) => message::updated,
            Self::Spec(SpecEvent::RolledBack | SpecEvent::RolledBackItself) => message::rolled_back,
            Self::Spec(SpecEvent::Scaled) => message::scaled,
            Self::Container(ContainerSetback::Killed) => message::killed,
            Self::Container(ContainerSetback::Signalled) => message::signalled,
            Self::Container(ContainerSetback::Paused) => message::container_paused,
            Self::Container(ContainerSetback::FailsChecks) => message::fails_checks,
            Self::MarkedDown => message::found_no_manager,
            Self::Unhealthy => message::unhealthy,
            Self::Exited(code) => return message::exited(subjects, code.unsigned_abs().into()),
            Self::Failed(error) | Self::FailedFor(error, _) => {
                return message::failed(subjects, error);
            }
            Self::Unplaced(error) => return message::unplaced(subjects, error),
            Self::Displaced(job) => return message::displaced(subjects, job),
        };
        say(subjects)
    }
}
