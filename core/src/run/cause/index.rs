//! The log of causes, sorted by task, by node and by service.

use std::ops::Range;

use crate::base::collections::{BTreeMap, FlatMap};
use crate::base::ids::{NodeId, ServiceId, TaskId};
use crate::base::time::SimTime;
use crate::state::model::{Node, SlotKey, Task, TaskSpec, TaskState};
use crate::swarm::cause_log::{
    CauseEntry, NodeRepair, NodeSetback, ShutdownReason, SpecEvent, StepOrigin, TaskEvent,
};
use crate::swarm::{Swarm, TaskObstacle};

/// A period in which a failure or a command, such as a power loss or a drain, impaired a node.
pub(crate) struct SetbackPeriod<'s> {
    /// The node as it was before the failure or command.
    pub(crate) node: &'s Node,
    pub(crate) kind: NodeSetback,
    pub(crate) step: Option<StepOrigin>,
    /// When the node was impaired. The range ends at [`SimTime::MAX`] if the node has not been
    /// repaired.
    pub(crate) time: Range<SimTime>,
}

impl SetbackPeriod<'_> {
    /// Returns whether this failure or command keeps the node from talking to the managers.
    pub(crate) const fn silences(&self) -> bool {
        use NodeSetback::{Changed, DataBlocked, Drained, GossipBlocked, Paused};
        !matches!(
            self.kind,
            DataBlocked | GossipBlocked | Drained | Paused | Changed
        )
    }

    const fn is_ended_by(&self, repair: NodeRepair) -> bool {
        use NodeSetback as Kind;
        match self.kind {
            Kind::Drained | Kind::Paused => matches!(repair, NodeRepair::Activated),
            Kind::Frozen | Kind::Stalled => {
                matches!(repair, NodeRepair::EngineStarted | NodeRepair::Thawed)
            }
            Kind::Stranded => matches!(repair, NodeRepair::FoundManager),
            Kind::PowerLost
            | Kind::DiskLost
            | Kind::EngineKilled
            | Kind::EngineStopped
            | Kind::Left
            | Kind::Locked
            | Kind::Expired => {
                matches!(repair, NodeRepair::EngineStarted)
            }
            Kind::CutOff
            | Kind::DataBlocked
            | Kind::GossipBlocked
            | Kind::Removed
            | Kind::NewCluster
            | Kind::Changed => false,
        }
    }
}

#[derive(Default)]
pub(crate) struct NodeCauseIndex<'s> {
    pub(crate) setbacks: Vec<SetbackPeriod<'s>>,
    /// When the managers marked the node as down (true) or as ready (false).
    pub(super) marks: Vec<(SimTime, bool)>,
    /// When the node lost a dispatcher session, each time with the manager that it was connected
    /// to.
    pub(crate) lost_sessions: Vec<(SimTime, NodeId)>,
}

pub(crate) struct PastSpecChange<'s> {
    pub(crate) at: SimTime,
    pub(crate) event: SpecEvent,
    pub(crate) before: &'s TaskSpec,
    pub(crate) step: Option<StepOrigin>,
}

/// A time in which no leader could write.
pub(crate) struct LeaderGap<'s> {
    pub(crate) time: Range<SimTime>,
    pub(crate) last_leader: Option<NodeId>,
    /// Each time that the quorum was lost while there was no leader, with the nodes that were
    /// managers at that time.
    pub(crate) quorum_losses: Vec<(SimTime, &'s [NodeId])>,
}

pub(crate) struct TaskLifecycle<'s> {
    /// The task as it was created.
    pub(crate) task: &'s Task,
    pub(crate) created_at: SimTime,
    pub(crate) node: Option<NodeId>,
    pub(crate) events: Vec<(SimTime, &'s TaskEvent)>,
}

impl<'s> TaskLifecycle<'s> {
    /// Returns the time of the first event for which `pick` returns a value, and that value.
    pub(crate) fn find<T>(
        &self,
        pick: impl Fn(&'s TaskEvent) -> Option<T>,
    ) -> Option<(SimTime, T)> {
        self.events
            .iter()
            .find_map(|&(at, event)| Some((at, pick(event)?)))
    }

    pub(crate) fn time_of(&self, is_meant: fn(&TaskEvent) -> bool) -> Option<SimTime> {
        self.find(|it| is_meant(it).then_some(()))
            .map(|(at, ())| at)
    }

    pub(crate) fn assigned_at(&self) -> Option<SimTime> {
        let assigned_at = self.time_of(|it| matches!(it, TaskEvent::Assigned(_)));
        // An imported task has no `Assigned` event, because it has its node from its creation.
        assigned_at.or((self.task.status.state >= TaskState::Assigned).then_some(self.created_at))
    }

    /// Returns when the task was first known to run.
    pub(crate) fn ran_at(&self) -> Option<SimTime> {
        self.time_of(|it| matches!(it, TaskEvent::Running | TaskEvent::Available { .. }))
    }

    pub(crate) fn was_reported_running(&self) -> bool {
        self.time_of(|it| matches!(it, TaskEvent::Running))
            .is_some()
    }

    pub(crate) fn has_wrong_port(&self) -> bool {
        self.time_of(|it| matches!(it, TaskEvent::WrongPort))
            .is_some()
    }

    pub(crate) fn unwanted(&self) -> Option<(SimTime, ShutdownReason)> {
        self.find(|it| match it {
            TaskEvent::Unwanted(reason) => Some(*reason),
            _ => None,
        })
    }

    pub(crate) fn ended(&self) -> Option<(SimTime, (TaskState, &'s str))> {
        self.find(|it| match it {
            TaskEvent::Ended(state, error) => Some((*state, error.as_str())),
            _ => None,
        })
    }

    /// Returns when the managers first saw the task end or decided to shut it down.
    pub(crate) fn terminated_at(&self) -> Option<SimTime> {
        self.time_of(|it| matches!(it, TaskEvent::Unwanted(_) | TaskEvent::Ended(..)))
    }

    /// Returns when the scheduler first found no node for the task, with docker's error.
    pub(crate) fn unplaced(&self) -> Option<(SimTime, &'s str)> {
        self.find(|it| match it {
            TaskEvent::Unplaced(error) => Some(error.as_str()),
            _ => None,
        })
    }

    /// Returns the scheduling error that the task had for the longest time before it got a node.
    pub(crate) fn longest_error(&self) -> Option<&'s str> {
        let mut until = self.assigned_at()?;
        let errors = self
            .events
            .iter()
            .rev()
            .filter_map(|&(at, event)| match event {
                TaskEvent::Unplaced(error) => {
                    Some((std::mem::replace(&mut until, at).since(at), error.as_str()))
                }
                _ => None,
            });
        errors
            .max_by_key(|(lasting_ns, _)| *lasting_ns)
            .map(|(_, error)| error)
    }

    /// Returns when the task last became available or unavailable, up to `by`. In the latter case,
    /// also returns why.
    pub(crate) fn last_change(&self, by: SimTime) -> Option<(SimTime, Option<TaskObstacle>)> {
        let mut earlier = self.events.iter().rev().filter(|(at, _)| *at <= by);
        earlier.find_map(|&(at, event)| match event {
            TaskEvent::Available { .. } => Some((at, None)),
            TaskEvent::Unavailable(obstacle) => Some((at, Some(*obstacle))),
            _ => None,
        })
    }
}

#[derive(Default)]
pub(crate) struct ServiceCauseIndex<'s> {
    pub(crate) specs: Vec<PastSpecChange<'s>>,
    /// The tasks of each slot, oldest first.
    pub(crate) slots: BTreeMap<SlotKey, Vec<TaskLifecycle<'s>>>,
}

/// The cause log of a swarm, indexed by node and by service.
pub(crate) struct SwarmCauseIndex<'s> {
    pub(crate) swarm: &'s Swarm,
    pub(crate) nodes: FlatMap<NodeId, NodeCauseIndex<'s>>,
    pub(crate) services: FlatMap<ServiceId, ServiceCauseIndex<'s>>,
    pub(crate) leader_gaps: Vec<LeaderGap<'s>>,
    pub(crate) names: FlatMap<ServiceId, std::sync::Arc<str>>,
}

impl<'s> SwarmCauseIndex<'s> {
    pub(crate) fn of(swarm: &'s Swarm) -> Self {
        let mut past = Self {
            swarm,
            nodes: FlatMap::new(),
            services: FlatMap::new(),
            leader_gaps: Vec::new(),
            names: swarm
                .degraded_periods()
                .availability
                .services()
                .map(|(id, it)| (id, it.name.clone()))
                .collect(),
        };
        let (mut tasks, mut leader) = (FlatMap::<TaskId, TaskLifecycle<'s>>::new(), None);
        for &(at, ref entry) in swarm.causes.entries() {
            match *entry {
                CauseEntry::TaskCreated(ref task) => {
                    tasks.insert(
                        task.id,
                        TaskLifecycle {
                            task,
                            created_at: at,
                            node: task.node_id,
                            events: Vec::new(),
                        },
                    );
                }
                CauseEntry::Task(id, ref event) => {
                    if let Some(task) = tasks.get_mut(&id) {
                        if let TaskEvent::Assigned(node) = event {
                            task.node = Some(*node);
                        }
                        task.events.push((at, event));
                    }
                }
                CauseEntry::Leader(None) => past.leader_gaps.push(LeaderGap {
                    time: at..SimTime::MAX,
                    last_leader: leader.take(),
                    quorum_losses: Vec::new(),
                }),
                CauseEntry::Leader(next) => {
                    leader = next;
                    if let Some(gap) = past.leader_gaps.last_mut() {
                        gap.time.end = gap.time.end.min(at);
                    }
                }
                CauseEntry::QuorumLost(ref managers) => {
                    if let Some(gap) = past.leader_gaps.last_mut() {
                        gap.quorum_losses.push((at, managers));
                    }
                }
                CauseEntry::SessionLost { node, manager } => past
                    .nodes
                    .entry(node)
                    .or_default()
                    .lost_sessions
                    .push((at, manager)),
                _ => past.note_change(at, entry),
            }
        }
        for life in tasks.into_values() {
            if let Some(service) = life.task.service_id {
                let slots = &mut past.services.entry(service).or_default().slots;
                slots.entry(life.task.slot_key()).or_default().push(life);
            }
        }
        past
    }

    /// Files an entry of the cause log under the nodes or the service that it concerns.
    fn note_change(&mut self, at: SimTime, entry: &'s CauseEntry) {
        match *entry {
            CauseEntry::Setback(ref node, kind, step) => {
                let time = at..if kind == NodeSetback::NewCluster {
                    at + 1
                } else {
                    SimTime::MAX
                };
                self.nodes
                    .entry(node.id)
                    .or_default()
                    .setbacks
                    .push(SetbackPeriod {
                        node,
                        kind,
                        step,
                        time,
                    });
            }
            CauseEntry::Repair(node, repair) => self
                .nodes
                .entry(node)
                .or_default()
                .repair(at, &|it| it.is_ended_by(repair)),
            CauseEntry::Healed => {
                use NodeSetback::{CutOff, DataBlocked, GossipBlocked};
                for node in self.nodes.values_mut() {
                    node.repair(at, &|it| {
                        matches!(it.kind, CutOff | DataBlocked | GossipBlocked)
                    });
                }
            }
            CauseEntry::Marked { node, is_down } => self
                .nodes
                .entry(node)
                .or_default()
                .marks
                .push((at, is_down)),
            CauseEntry::Spec(service, event, ref before, step) => {
                self.services
                    .entry(service)
                    .or_default()
                    .specs
                    .push(PastSpecChange {
                        at,
                        event,
                        before,
                        step,
                    });
            }
            _ => {}
        }
    }

    /// Returns the tasks that have run in each slot of a service, and of earlier services with its
    /// name.
    pub(crate) fn runs_by_slot(
        &self,
        service: ServiceId,
    ) -> FlatMap<SlotKey, Vec<&TaskLifecycle<'s>>> {
        let (name, mut slots) = (
            self.service_name(Some(service)),
            FlatMap::<_, Vec<_>>::new(),
        );
        let namesakes = self
            .names
            .iter()
            .filter(|(_, it)| ***it == *name)
            .filter_map(|(id, _)| self.services.get(id));
        for (&slot, tasks) in namesakes.flat_map(|it| &it.slots) {
            slots
                .entry(slot)
                .or_default()
                .extend(tasks.iter().filter(|it| it.ran_at().is_some()));
        }
        slots
    }

    /// Returns the periods in which failures or commands impaired a node, oldest first.
    pub(crate) fn setbacks(&self, node: Option<NodeId>) -> &[SetbackPeriod<'s>] {
        node.and_then(|it| self.nodes.get(&it))
            .map_or(&[], |it| &it.setbacks)
    }

    /// Returns the oldest failure or command that keeps a node from talking to the managers at the
    /// time `at`.
    pub(crate) fn silence(&self, node: Option<NodeId>, at: SimTime) -> Option<&SetbackPeriod<'s>> {
        self.setbacks(node)
            .iter()
            .find(|it| it.silences() && it.time.contains(&at))
    }

    /// Returns when the managers marked a node as down, if it still is at a moment.
    pub(crate) fn down_since(&self, node: Option<NodeId>, at: SimTime) -> Option<SimTime> {
        let marks = self
            .nodes
            .get(&node?)?
            .marks
            .iter()
            .rev()
            .filter(|(since, _)| *since <= at);
        marks
            .take_while(|(_, is_down)| *is_down)
            .last()
            .map(|(since, _)| *since)
    }

    pub(crate) fn hostname(&self, node: Option<NodeId>) -> &'s str {
        let stored = node
            .and_then(|it| self.swarm.kernel.store.node(it))
            .map(|it| &**it);
        let removed = || self.setbacks(node).last().map(|it| it.node);
        stored.or_else(removed).map_or("?", Node::hostname)
    }

    pub(crate) fn service_name(&self, service: Option<ServiceId>) -> &str {
        service
            .and_then(|it| self.names.get(&it))
            .map_or("?", |it| it)
    }

    /// Returns `web.1`, or `web.worker1` for a global service, even if the service or the node was
    /// removed.
    pub(crate) fn task_name(&self, life: &TaskLifecycle<'_>) -> String {
        let service = self.service_name(life.task.service_id);
        match life.task.slot_key() {
            SlotKey::Slot(slot) => format!("{service}.{slot}"),
            SlotKey::Node(node) => format!("{service}.{}", self.hostname(Some(node))),
        }
    }
}

impl NodeCauseIndex<'_> {
    fn repair(&mut self, at: SimTime, is_ended: &dyn Fn(&SetbackPeriod<'_>) -> bool) {
        for setback in self.setbacks.iter_mut().filter(|it| is_ended(it)) {
            setback.time.end = setback.time.end.min(at);
        }
    }
}
