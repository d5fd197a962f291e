//! Traces a lost task, a lost leader or an unschedulable task back to the events that caused it.

use std::ops::Range;

use super::index::{LeaderGap, PastSpecChange, SetbackPeriod, SwarmCauseIndex, TaskLifecycle};
use super::{BlamedStep, CauseTrigger, rounded};
use crate::base::collections::{FlatMap, StableSort as _};
use crate::base::ids::NodeId;
use crate::base::time::SimTime;
use crate::manager::orchestrator::task::{node_meets, parse_constraints};
use crate::node::agent::lacked_login;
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
    /// A task has failed with this error because its node had no login for the registry.
    LacksLogin(&'s str),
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

    /// Returns whether this event is a task failing by itself: it exited, became unhealthy or
    /// reported an error.
    pub(crate) const fn is_failure(&self) -> bool {
        matches!(
            self.kind,
            TriggerKind::Exited(_)
                | TriggerKind::Unhealthy
                | TriggerKind::Failed(_)
                | TriggerKind::LacksLogin(_)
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
    /// Returns why a task ceased to be available at a moment.
    pub(crate) fn why_lost(
        &self,
        life: &TaskLifecycle<'s>,
        at: SimTime,
        obstacle: TaskObstacle,
    ) -> Vec<Trigger<'s>> {
        use NodeSetback as Kind;
        let of_node = |kinds: &[Kind]| Vec::from_iter(self.setback_at(life.node, at, kinds));
        let own = match obstacle {
            TaskObstacle::NodeOff => return of_node(&[Kind::PowerLost]),
            TaskObstacle::CutOff => return of_node(&[Kind::CutOff]),
            TaskObstacle::OffMesh => {
                return of_node(&[
                    Kind::DataBlocked,
                    Kind::GossipBlocked,
                    Kind::Frozen,
                    Kind::EngineKilled,
                ]);
            }
            TaskObstacle::Paused => {
                return Vec::from_iter(self.last_container_fault(life, at, true));
            }
            TaskObstacle::Exited(code) => Some(TriggerKind::Exited(code)),
            TaskObstacle::Unhealthy => Some(TriggerKind::Unhealthy),
            _ => None,
        };
        let failure = || Some(self.why_failed(life, at, own?));
        self.why_stopped(life, at)
            .or_else(failure)
            .unwrap_or_default()
    }

    /// Returns why a task ended or was shut down, whether or not it had been available.
    pub(crate) fn why_terminated(&self, life: &TaskLifecycle<'s>) -> Vec<Trigger<'s>> {
        let Some(at) = life.terminated_at() else {
            return Vec::from_iter(
                self.silence(life.node, self.swarm.kernel.now)
                    .map(Into::into),
            );
        };
        let is_rejected = matches!(life.ended(), Some((_, (TaskState::Rejected, _))));
        self.why_stopped(life, at)
            .filter(|it| !it.is_empty() || !is_rejected)
            .unwrap_or_else(|| match life.ended() {
                Some((_, (TaskState::Complete, _))) => {
                    self.why_failed(life, at, TriggerKind::Exited(0))
                }
                Some((_, (_, error))) if !error.is_empty() => {
                    let container = &life.task.spec.container;
                    let kind = if lacked_login(&self.swarm.kernel, container, error) {
                        TriggerKind::LacksLogin(error)
                    } else {
                        TriggerKind::Failed(error)
                    };
                    self.why_failed(life, at, kind)
                }
                _ => Vec::new(),
            })
    }

    /// Returns the failures or commands that had stopped a task by the time `by`. Returns `None` if
    /// there were none, which means that the task ended by itself.
    fn why_stopped(&self, life: &TaskLifecycle<'s>, by: SimTime) -> Option<Vec<Trigger<'s>>> {
        use NodeSetback as Kind;
        let since = life.assigned_at().unwrap_or(SimTime::MAX);
        let of_node = self.setbacks(life.node).iter().find(|it| {
            let is_fatal = match it.kind {
                Kind::PowerLost
                | Kind::DiskLost
                | Kind::EngineStopped
                | Kind::Left
                | Kind::Removed
                | Kind::NewCluster => true,
                // Blame a killed engine only once it has restarted, because its containers keep
                // running until then.
                Kind::EngineKilled => it.time.end <= by,
                _ => false,
            };
            is_fatal && (since..=by).contains(&it.time.start)
        });
        let direct = of_node
            .map(Into::into)
            .into_iter()
            .chain(self.last_container_fault(life, by, false))
            .max();
        let displacement = self.swarm.kernel.incidents.displacement(life.task.id);
        let displacement = displacement.filter(|(at, _)| *at <= by);
        let direct = direct.or_else(|| {
            displacement.map(|(at, job)| self.of_task(life, at, TriggerKind::Displaced(job)))
        });
        match (life.unwanted().filter(|(at, _)| *at <= by), direct) {
            (_, Some(direct)) => Some(vec![direct]),
            (unwanted, None) => unwanted.map(|(at, reason)| self.why_unwanted(life, at, reason)),
        }
    }

    fn why_unwanted(
        &self,
        life: &TaskLifecycle<'s>,
        at: SimTime,
        reason: ShutdownReason,
    ) -> Vec<Trigger<'s>> {
        Vec::from_iter(match reason {
            ShutdownReason::ServiceRemoved => None,
            ShutdownReason::ScaledDown => self.last_scaling(life, at),
            ShutdownReason::NodeDown => match self.why_down(life.node, at) {
                Some(setback) => Some(setback.into()),
                None => return self.why_no_session(life, at),
            },
            ShutdownReason::NodeDrained => self.setback_at(life.node, at, &[NodeSetback::Drained]),
            ShutdownReason::Updated | ShutdownReason::Unsuited => {
                // The update that has created a task is not why its node no longer suits it.
                let is_later = |it: &PastSpecChange<'s>| {
                    it.at > life.created_at
                        || it.at == life.created_at && reason == ShutdownReason::Updated
                };
                match self.disqualification(life.node, &life.task.spec, at) {
                    Some(change) => Some(change.into()),
                    None if self.updates(life, at).any(is_later) => {
                        return self.last_update(life, at);
                    }
                    None => None,
                }
            }
        })
    }

    /// Returns why the managers have marked the node of a task as down although the node was
    /// working at that moment.
    fn why_no_session(&self, life: &TaskLifecycle<'s>, at: SimTime) -> Vec<Trigger<'s>> {
        let at = self.down_since(life.node, at).unwrap_or(at);
        let mut triggers = vec![Trigger {
            subject: self.hostname(life.node).to_owned(),
            ..self.of_task(life, at, TriggerKind::MarkedDown)
        }];
        let node = life.node.and_then(|it| self.nodes.get(&it));
        if let Some(&(lost_at, manager)) =
            node.and_then(|it| it.lost_sessions.iter().rfind(|(lost_at, _)| *lost_at <= at))
        {
            let ends = [life.node, Some(manager)].map(|it| self.silence(it, lost_at));
            triggers.extend(ends.into_iter().flatten().map(Into::into));
            let gaps = self
                .leader_gaps
                .iter()
                .filter(|it| lost_at <= it.time.end && it.time.start <= at);
            triggers.extend(gaps.flat_map(|it| self.why_no_leader(it, at)));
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
        // If the container had become unhealthy, report that instead of the exit code, because the
        // agent stopped it.
        let unhealthy_at = life
            .time_of(|it| matches!(it, TaskEvent::Unhealthy))
            .filter(|it| *it <= at);
        let (at, kind) = unhealthy_at.map_or((at, kind), |at| (at, TriggerKind::Unhealthy));
        let update = self.program_change_trigger(life).into_iter();
        update.chain([self.of_task(life, at, kind)]).collect()
    }

    /// Returns the update that has given a task another image, command or health check than its
    /// service had before.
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
        let mut updates = self.updates(life, life.created_at);
        let update = updates.rfind(|it| {
            it.before.container.image != spec.container.image || program(it.before) != program(spec)
        });
        // If an update only changed to an image that behaves alike, blame it only if the task never
        // ran.
        let update =
            update.filter(|it| program(it.before) != program(spec) || life.ran_at().is_none());
        update.map(|it| self.of_spec(life, it))
    }

    /// Returns the events, such as crashes and drains, that ruled out nodes that could otherwise
    /// have taken a pending task at a moment.
    pub(crate) fn why_no_node(&self, life: &TaskLifecycle<'s>, at: SimTime) -> Vec<Trigger<'s>> {
        let spec = &life.task.spec;
        let nodes = self
            .nodes
            .keys()
            .filter(|&&it| life.task.node_id.is_none_or(|own| own == it));
        let closures = nodes.filter_map(|&node| {
            let mut own = self
                .setbacks(Some(node))
                .iter()
                .filter(|it| it.time.contains(&at));
            let closed = own.find(|it| {
                matches!(
                    it.kind,
                    NodeSetback::Drained | NodeSetback::Paused | NodeSetback::Removed
                )
            });
            let all = [
                closed,
                self.why_down(Some(node), at),
                self.disqualification(Some(node), spec, at),
            ];
            let first = all.into_iter().flatten().min_by_key(|it| it.time.start)?;
            (first.node.spec.availability == Availability::Active
                && self.can_run_spec(first.node, spec))
            .then(|| first.into())
        });
        closures.collect()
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
        let of_quorum = losses.flat_map(|&(at, managers)| {
            managers
                .iter()
                .filter_map(move |&it| self.silence(Some(it), at))
        });
        of_quorum
            .chain(self.silence(gap.last_leader, gap.time.start))
            .map(Into::into)
            .chain(self.failed_boots(gap, by))
            .collect()
    }

    /// Returns why managers could not restore a lost quorum although their engines had restarted
    /// before `by`: they were locked, or their certificates had expired.
    pub(crate) fn failed_boots(&self, gap: &LeaderGap<'s>, by: SimTime) -> Vec<Trigger<'s>> {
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
        self.silence(node, self.down_since(node, at)?)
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
        let then = changes().find(|it| it.time.start > at).map(|it| it.node);
        let then = then.or_else(|| Some(self.swarm.kernel.store.node(node?)?))?;
        (!self.can_run_spec(then, spec)).then_some(last_suited)
    }

    /// Whether a node meets the constraints of a spec, and is large enough for its reservations.
    fn can_run_spec(&self, node: &Node, spec: &TaskSpec) -> bool {
        let reserved = &spec.resources.reservations;
        let size = node
            .description
            .as_ref()
            .and_then(|it| it.resources.as_ref());
        size.is_none_or(|it| {
            it.cpu_nano >= reserved.cpu_nano && it.memory_bytes >= reserved.memory_bytes
        }) && node_meets(
            &parse_constraints(&spec.placement.constraints),
            node,
            &self.swarm.kernel.ids,
        )
    }

    pub(crate) fn setback_at(
        &self,
        node: Option<NodeId>,
        at: SimTime,
        kinds: &[NodeSetback],
    ) -> Option<Trigger<'s>> {
        let mut own = self.setbacks(node).iter();
        own.find(|it| kinds.contains(&it.kind) && (it.time.start..=it.time.end).contains(&at))
            .map(Into::into)
    }

    /// Returns the last time up to `by` that the task's container was paused if `is_pause`, and
    /// otherwise the last attempt to end the container.
    fn last_container_fault(
        &self,
        life: &TaskLifecycle<'s>,
        by: SimTime,
        is_pause: bool,
    ) -> Option<Trigger<'s>> {
        life.events
            .iter()
            .rev()
            .find_map(|&(at, event)| match *event {
                TaskEvent::Struck(kind, step)
                    if at <= by && is_pause == (kind == ContainerSetback::Paused) =>
                {
                    Some(Trigger {
                        step,
                        ..self.of_task(life, at, TriggerKind::Container(kind))
                    })
                }
                _ => None,
            })
    }

    fn spec_changes(&self, life: &TaskLifecycle<'s>, by: SimTime) -> &[PastSpecChange<'s>] {
        let service = life.task.service_id.and_then(|it| self.services.get(&it));
        service.map_or(&[], |it| {
            &it.specs[..it.specs.partition_point(|change| change.at <= by)]
        })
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
        let due = life.find(|it| match it {
            TaskEvent::AvailableAt(at) => Some(*at),
            _ => None,
        });
        due.is_some_and(|(_, due_at)| {
            self.updates(life, due_at.min(period.end))
                .any(|it| life.created_at.max(period.start) < it.at)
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
            .map(|it| self.of_spec(life, it))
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
            .map(|it| self.of_spec(life, it))
    }

    fn of_spec(&self, life: &TaskLifecycle<'s>, change: &PastSpecChange<'s>) -> Trigger<'s> {
        Trigger {
            at: change.at,
            kind: TriggerKind::Spec(change.event),
            subject: self.service_name(life.task.service_id).to_owned(),
            step: change.step,
            moved: None,
        }
    }

    pub(crate) fn of_task(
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

/// Whether all causing events are failures of one node, or commands about it. An earlier event that
/// only moved a replica to that node does not count.
pub(crate) fn blames_one_node(triggers: &[Trigger<'_>]) -> bool {
    let mut direct = triggers.iter().filter(|it| it.moved.is_none());
    let first = direct.clone().next();
    first.is_some_and(|first| {
        direct.all(|it| matches!(it.kind, TriggerKind::Node(_)) && it.subject == first.subject)
    })
}

/// Sorts the causing events by time, and merges those of the same kind and time. Task failures and
/// heartbeat timeouts are merged even if their times differ.
pub(crate) fn merged(mut triggers: Vec<Trigger<'_>>) -> Vec<CauseTrigger> {
    triggers.order();
    let mut failures = FlatMap::new();
    for one in triggers
        .iter_mut()
        .rev()
        .filter(|it| it.is_failure() || it.kind == TriggerKind::MarkedDown)
    {
        let (last, are_spread) = failures.entry(one.kind).or_insert((one.at, false));
        *are_spread |= std::mem::replace(&mut one.at, *last) != *last;
    }
    triggers.order();
    triggers.dedup();
    let groups = triggers
        .chunk_by(|a, b| (a.at, a.kind) == (b.at, b.kind))
        .map(|group| {
            let mut subjects: Vec<String> = group.iter().map(|it| it.subject.clone()).collect();
            subjects.dedup();
            let mut steps: Vec<StepOrigin> = group.iter().filter_map(|it| it.step).collect();
            steps.order();
            steps.dedup();
            let are_spread = failures
                .get(&group[0].kind)
                .is_some_and(|&(_, are_spread)| are_spread);
            let say = if are_spread {
                message::last_at
            } else {
                message::at
            };
            let event = say(
                group[0].kind.message(&subjects),
                rounded(group[0].at.as_nanos()),
            );
            let moved: Option<Vec<String>> = group.iter().map(|it| it.moved.clone()).collect();
            let blamed = |step: StepOrigin| BlamedStep {
                at_ns: step.at,
                line: Some(step.line).filter(|it| *it > 0),
            };
            CauseTrigger {
                at_ns: group[0].at,
                message: match moved {
                    Some(tasks) => message::moved(event, &tasks),
                    None if matches!(group[0].kind, TriggerKind::LacksLogin(_)) => {
                        message::without_login(event)
                    }
                    None => event,
                },
                steps: steps.into_iter().map(blamed).collect(),
            }
        });
    groups.collect()
}

impl TriggerKind<'_> {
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
            Self::Failed(error) | Self::LacksLogin(error) => {
                return message::failed(subjects, error);
            }
            Self::Unplaced(error) => return message::unplaced(subjects, error),
            Self::Displaced(job) => return message::displaced(subjects, job),
        };
        say(subjects)
    }
}
