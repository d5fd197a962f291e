//! The log of causes, sorted by task, by node and by service.

use std::ops::Range;
use std::sync::{Arc, OnceLock};

use crate::base::collections::{BTreeMap, FlatMap};
use crate::base::ids::{NodeId, ServiceId, TaskId};
use crate::base::time::SimTime;
use crate::node::agent::HiddenCause;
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

impl<'s> SetbackPeriod<'s> {
    /// Begins a period at `at`, which lasts until a repair ends it.
    fn new(node: &'s Node, kind: NodeSetback, step: Option<StepOrigin>, at: SimTime) -> Self {
        // No repair follows a new cluster, so it lasts for only an instant.
        let end = if kind == NodeSetback::NewCluster {
            at + 1
        } else {
            SimTime::MAX
        };
        Self {
            node,
            kind,
            step,
            time: at..end,
        }
    }

    /// Whether this is a fault of the network, which `heal` ends on all nodes at once.
    const fn is_network_fault(&self) -> bool {
        use NodeSetback::{CutOff, DataBlocked, GossipBlocked};
        matches!(self.kind, CutOff | DataBlocked | GossipBlocked)
    }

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

/// A moment at which the managers marked a node as down or as ready.
pub(super) struct NodeStatusMark {
    at: SimTime,
    pub(super) is_down: bool,
}

#[derive(Default)]
pub(crate) struct NodeCauseIndex<'s> {
    pub(crate) setbacks: Vec<SetbackPeriod<'s>>,
    pub(super) marks: Vec<NodeStatusMark>,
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

/// The end of a task, as the managers have learnt of it.
#[derive(Clone, Copy)]
pub(crate) struct ReportedTaskEnd<'s> {
    pub(crate) at: SimTime,
    pub(crate) state: TaskState,
    /// Docker's error; empty if there was none.
    pub(crate) error: &'s str,
}

/// A moment at which a task became available, or ceased to be.
#[derive(Clone, Copy)]
pub(super) struct TaskAvailabilityChange {
    pub(super) at: SimTime,
    /// Why the task is unavailable from then on. `None` if it has become available.
    pub(super) obstacle: Option<TaskObstacle>,
}

/// Everything that the log says about one task.
pub(crate) struct TaskLifecycle<'s> {
    /// The task as it was created.
    pub(crate) task: &'s Task,
    pub(crate) created_at: SimTime,
    pub(crate) node: Option<NodeId>,
    pub(crate) events: Vec<(SimTime, &'s TaskEvent)>,
}

impl<'s> TaskLifecycle<'s> {
    fn new(task: &'s Task, created_at: SimTime) -> Self {
        Self {
            task,
            created_at,
            node: task.node_id,
            events: Vec::new(),
        }
    }

    fn record(&mut self, at: SimTime, event: &'s TaskEvent) {
        if let TaskEvent::Assigned(node) = event {
            self.node = Some(*node);
        }
        self.events.push((at, event));
    }

    /// Returns why the task has failed, if its error does not say that.
    pub(crate) fn hidden_cause(&self) -> Option<HiddenCause> {
        let (_, cause) = self.find(|event| match event {
            TaskEvent::Explained(cause) => Some(*cause),
            _ => None,
        })?;
        Some(cause)
    }

    /// Returns the time of the first event for which `pick` returns a value, and that value.
    pub(crate) fn find<T>(
        &self,
        pick: impl Fn(&'s TaskEvent) -> Option<T>,
    ) -> Option<(SimTime, T)> {
        self.events
            .iter()
            .find_map(|&(at, event)| Some((at, pick(event)?)))
    }

    pub(crate) fn time_of(&self, predicate: fn(&TaskEvent) -> bool) -> Option<SimTime> {
        self.find(|event| predicate(event).then_some(()))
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

    /// Returns when and why the managers decided to shut the task down.
    pub(crate) fn unwanted(&self) -> Option<(SimTime, ShutdownReason)> {
        self.find(|event| match event {
            TaskEvent::Unwanted(reason) => Some(*reason),
            _ => None,
        })
    }

    pub(crate) fn shutdown_reason(&self) -> Option<ShutdownReason> {
        self.unwanted().map(|(_, reason)| reason)
    }

    pub(crate) fn end(&self) -> Option<ReportedTaskEnd<'s>> {
        self.events.iter().find_map(|&(at, event)| match event {
            TaskEvent::Ended(state, error) => Some(ReportedTaskEnd {
                at,
                state: *state,
                error: error.as_str(),
            }),
            _ => None,
        })
    }

    /// Returns when the managers first saw the task end or decided to shut it down.
    pub(crate) fn terminated_at(&self) -> Option<SimTime> {
        self.time_of(|it| matches!(it, TaskEvent::Unwanted(_) | TaskEvent::Ended(..)))
    }

    /// Returns when the scheduler first found no node for the task, with docker's error.
    pub(crate) fn unplaced(&self) -> Option<(SimTime, &'s str)> {
        self.find(|event| match event {
            TaskEvent::Unplaced(error) => Some(error.as_str()),
            _ => None,
        })
    }

    /// Returns the scheduling error that the task had for the longest time before it got a node.
    pub(crate) fn longest_error(&self) -> Option<&'s str> {
        // Each error lasts until the next one, and the last one until the assignment.
        let mut until = self.assigned_at()?;
        let errors = self.events.iter().rev().filter_map(|&(at, event)| {
            let TaskEvent::Unplaced(error) = event else {
                return None;
            };
            let lasting_ns = until.since(at);
            until = at;
            Some((lasting_ns, error.as_str()))
        });

        errors
            .max_by_key(|(lasting_ns, _)| *lasting_ns)
            .map(|(_, error)| error)
    }

    /// Returns the last time up to `by` that the task became available or unavailable.
    pub(super) fn last_availability_change(&self, by: SimTime) -> Option<TaskAvailabilityChange> {
        let mut earlier = self.events.iter().rev().filter(|(at, _)| *at <= by);
        earlier.find_map(|&(at, event)| {
            let obstacle = match event {
                TaskEvent::Available { .. } => None,
                TaskEvent::Unavailable(obstacle) => Some(*obstacle),
                _ => return None,
            };
            Some(TaskAvailabilityChange { at, obstacle })
        })
    }

    /// Whether the task has been available at any time up to `by`.
    pub(super) fn has_been_available(&self, by: SimTime) -> bool {
        self.last_availability_change(by).is_some()
    }

    pub(super) fn is_available_at(&self, at: SimTime) -> bool {
        self.last_availability_change(at)
            .is_some_and(|change| change.obstacle.is_none())
    }

    /// Whether the task takes the place of a node, as in a global service, and has no slot number.
    pub(super) fn is_global(&self) -> bool {
        matches!(self.task.slot_key(), SlotKey::Node(_))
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
    pub(crate) names: FlatMap<ServiceId, Arc<str>>,
    /// The services that have had each name, oldest first. Only questions about data need it.
    namesakes: OnceLock<FlatMap<Arc<str>, Vec<ServiceId>>>,
}

impl<'s> SwarmCauseIndex<'s> {
    /// Reads the whole cause log of a swarm. A period that is not over ends at [`SimTime::MAX`].
    pub(crate) fn new(swarm: &'s Swarm) -> Self {
        let periods = swarm.degraded_periods();
        let services = periods.availability.services();
        Self {
            swarm,
            nodes: index_nodes(swarm),
            services: index_services(swarm),
            leader_gaps: leader_gaps(swarm),
            names: services.map(|(id, it)| (id, it.name.clone())).collect(),
            namesakes: OnceLock::new(),
        }
    }

    /// Returns the period without a leader that has not ended, if there is one.
    pub(super) fn ongoing_leader_gap(&self) -> Option<&LeaderGap<'s>> {
        self.leader_gaps
            .last()
            .filter(|gap| gap.time.end == SimTime::MAX)
    }

    /// Returns the tasks that have run in each slot of a service, and of earlier services with its
    /// name.
    pub(crate) fn runs_by_slot(
        &self,
        service: ServiceId,
    ) -> FlatMap<SlotKey, Vec<&TaskLifecycle<'s>>> {
        let ids = self.namesakes(service).iter();
        let namesakes = ids.filter_map(|id| self.services.get(id));

        let mut slots = FlatMap::<_, Vec<_>>::new();
        for (&slot, tasks) in namesakes.flat_map(|it| &it.slots) {
            slots
                .entry(slot)
                .or_default()
                .extend(tasks.iter().filter(|it| it.ran_at().is_some()));
        }
        slots
    }

    /// Returns the services that have had the name of a service, with that one.
    fn namesakes(&self, service: ServiceId) -> &[ServiceId] {
        let ids_by_name = self.namesakes.get_or_init(|| {
            let mut ids_by_name = FlatMap::<_, Vec<_>>::new();
            for (&id, name) in &self.names {
                ids_by_name.entry(name.clone()).or_default().push(id);
            }
            ids_by_name
        });

        let ids = self.names.get(&service).and_then(|it| ids_by_name.get(it));
        ids.map_or(&[], Vec::as_slice)
    }

    /// Returns the periods in which failures or commands impaired a node, oldest first.
    pub(crate) fn setbacks(&self, node: Option<NodeId>) -> &[SetbackPeriod<'s>] {
        node.and_then(|it| self.nodes.get(&it))
            .map_or(&[], |it| &it.setbacks)
    }

    /// Returns the oldest failure or command that keeps a node from talking to the managers at the
    /// time `at`.
    pub(crate) fn silencing_setback(
        &self,
        node: Option<NodeId>,
        at: SimTime,
    ) -> Option<&SetbackPeriod<'s>> {
        self.setbacks(node)
            .iter()
            .find(|it| it.silences() && it.time.contains(&at))
    }

    /// Returns when the managers marked a node as down, if it still is at a moment.
    pub(crate) fn down_since(&self, node: Option<NodeId>, at: SimTime) -> Option<SimTime> {
        let marks = &self.nodes.get(&node?)?.marks;
        marks
            .iter()
            .rev()
            .filter(|mark| mark.at <= at)
            .take_while(|mark| mark.is_down)
            .last()
            .map(|mark| mark.at)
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
        self.name_of(life.task)
    }

    pub(crate) fn name_of(&self, task: &Task) -> String {
        let service = self.service_name(task.service_id);
        match task.slot_key() {
            SlotKey::Slot(slot) => format!("{service}.{slot}"),
            SlotKey::Node(node) => format!("{service}.{}", self.hostname(Some(node))),
        }
    }
}

/// Files the entries of the cause log that are about nodes under those nodes.
fn index_nodes(swarm: &Swarm) -> FlatMap<NodeId, NodeCauseIndex<'_>> {
    let mut nodes = FlatMap::<NodeId, NodeCauseIndex<'_>>::new();
    for &(at, ref entry) in swarm.causes.entries() {
        match *entry {
            CauseEntry::Setback {
                ref node,
                kind,
                step,
            } => {
                let history = nodes.entry(node.id).or_default();
                history
                    .setbacks
                    .push(SetbackPeriod::new(node, kind, step, at));
            }
            CauseEntry::Repair(node, repair) => {
                let history = nodes.entry(node).or_default();
                history.end_setbacks(at, &|setback| setback.is_ended_by(repair));
            }
            CauseEntry::Healed => {
                for history in nodes.values_mut() {
                    history.end_setbacks(at, &|setback| setback.is_network_fault());
                }
            }

            CauseEntry::Marked { node, is_down } => {
                let history = nodes.entry(node).or_default();
                history.marks.push(NodeStatusMark { at, is_down });
            }
            CauseEntry::SessionLost { node, manager } => {
                let history = nodes.entry(node).or_default();
                history.lost_sessions.push((at, manager));
            }
            _ => {}
        }
    }
    nodes
}

/// Files the spec changes and the tasks in the cause log under their services. A task without a
/// service is left out.
fn index_services(swarm: &Swarm) -> FlatMap<ServiceId, ServiceCauseIndex<'_>> {
    let mut services = FlatMap::<ServiceId, ServiceCauseIndex<'_>>::new();
    let mut tasks = FlatMap::<TaskId, TaskLifecycle<'_>>::new();
    for &(at, ref entry) in swarm.causes.entries() {
        match *entry {
            CauseEntry::Spec {
                service,
                event,
                ref before,
                step,
            } => {
                let change = PastSpecChange {
                    at,
                    event,
                    before,
                    step,
                };
                services.entry(service).or_default().specs.push(change);
            }
            CauseEntry::TaskCreated(ref task) => {
                tasks.insert(task.id, TaskLifecycle::new(task, at));
            }
            CauseEntry::Task(id, ref event) => {
                if let Some(life) = tasks.get_mut(&id) {
                    life.record(at, event);
                }
            }
            _ => {}
        }
    }

    // The map is ordered by ID, so each slot gets its oldest task first.
    for life in tasks.into_values() {
        if let Some(service) = life.task.service_id {
            let slots = &mut services.entry(service).or_default().slots;
            slots.entry(life.task.slot_key()).or_default().push(life);
        }
    }
    services
}

/// Reads the periods without a leader from the cause log, oldest first.
fn leader_gaps(swarm: &Swarm) -> Vec<LeaderGap<'_>> {
    let mut gaps: Vec<LeaderGap<'_>> = Vec::new();
    let mut leader = None;
    for &(at, ref entry) in swarm.causes.entries() {
        match *entry {
            CauseEntry::Leader(None) => gaps.push(LeaderGap {
                time: at..SimTime::MAX,
                last_leader: leader.take(),
                quorum_losses: Vec::new(),
            }),
            CauseEntry::Leader(new_leader) => {
                leader = new_leader;
                // The last gap keeps its end if one leader directly follows another.
                if let Some(gap) = gaps.last_mut() {
                    gap.time.end = gap.time.end.min(at);
                }
            }
            CauseEntry::QuorumLost(ref managers) => {
                if let Some(gap) = gaps.last_mut() {
                    gap.quorum_losses.push((at, managers));
                }
            }
            _ => {}
        }
    }
    gaps
}

impl NodeCauseIndex<'_> {
    /// Ends the selected setbacks at `at`, unless they have ended before.
    fn end_setbacks(&mut self, at: SimTime, is_ended: &dyn Fn(&SetbackPeriod<'_>) -> bool) {
        for setback in self.setbacks.iter_mut().filter(|it| is_ended(it)) {
            setback.time.end = setback.time.end.min(at);
        }
    }
}
