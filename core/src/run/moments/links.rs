//! Gives each moment its cause, in one pass from the start of the run.
//!
//! A cause is a moment of the task, the node or the service concerned, and not merely the latest
//! one. So a node that joins during an update is not blamed for what the update does. Where several
//! moments can be the cause, the latest of them is.

use super::event::TimedEvent;
use super::{
    ContainerTransition, MomentEvent, MomentId, NodeTransition, RunMoment, RunMoments,
    ServiceTransition, TaskSnapshot, TaskTransition,
};
use crate::base::collections::{BTreeMap, FlatMap};
use crate::base::ids::{NodeId, ServiceId, TaskId};
use crate::base::time::{SECOND, SimTime};
use crate::run::cause::index::{SetbackPeriod, SwarmCauseIndex};
use crate::state::model::{SlotKey, TaskState, UpdateState};
use crate::swarm::TaskObstacle;
use crate::swarm::cause_log::{NodeRepair, NodeSetback, ShutdownReason, SpecEvent};

/// The scheduler reacts to a change within this time (SwarmKit's `maxLatency`).
const SCHEDULER_LATENCY_NS: u64 = SECOND;

/// The main moments of one task.
pub(crate) struct TaskMoments<'s> {
    /// The task as it was last listed.
    pub(crate) last: TaskSnapshot<'s>,
    /// The task before this one in its slot.
    pub(crate) predecessor: Option<TaskId>,
    pub(crate) created: MomentId,
    /// When the scheduler first found no node.
    pub(crate) unplaced: Option<MomentId>,
    /// When the task got its node. An imported task has it from its creation.
    pub(crate) placed: Option<MomentId>,
    /// When the managers ceased to count on the task, because it has ended or they gave it up.
    pub(crate) departed: Option<MomentId>,
    /// Why the managers gave the task up, if they did.
    pub(crate) shutdown_reason: Option<ShutdownReason>,
    /// When the managers took the task to have ended.
    pub(crate) ended: Option<MomentId>,
    pub(crate) process_started: Option<MomentId>,
    pub(crate) process_ended: Option<MomentId>,
    /// When a fault last struck the container, or it became unhealthy.
    harmed: Option<MomentId>,
}

impl TaskMoments<'_> {
    /// Whether the container runs at the end, whatever the managers believe.
    pub(crate) fn still_runs(&self) -> bool {
        self.process_started > self.process_ended
    }
}

/// The latest moments of one node.
#[derive(Clone, Copy, Default)]
struct NodeMoments {
    /// A change in the store that can affect tasks.
    change: Option<MomentId>,
    /// A command that has changed the node in the store.
    command: Option<MomentId>,
    /// A failure of the machine or of its network.
    failure: Option<MomentId>,
    repair: Option<MomentId>,
    /// A task has left the node, or has ended there.
    room_freed: Option<MomentId>,
    is_deleted: bool,
}

/// The latest moments of one service.
#[derive(Clone, Copy, Default)]
struct ServiceMoments {
    /// The creation, the removal or a change of the spec.
    change: Option<MomentId>,
    /// A task has ended although it should have run.
    failure: Option<MomentId>,
}

/// The moments so far, with those among them that can cause the next one.
struct MomentLinker<'s> {
    moments: RunMoments<'s>,
    now: SimTime,
    nodes: FlatMap<NodeId, NodeMoments>,
    services: FlatMap<ServiceId, ServiceMoments>,
    /// When each slot has last lost a task that had a node.
    departures: BTreeMap<(Option<ServiceId>, SlotKey), MomentId>,
    setbacks: BTreeMap<(NodeId, NodeSetback, SimTime), MomentId>,
    /// The last leader, also while there is none.
    leader: Option<NodeId>,
    leader_lost: Option<MomentId>,
    healed: Option<MomentId>,
}

/// Makes the moments of `events`, which are in order of time.
pub(super) fn link<'s>(events: Vec<TimedEvent<'s>>, past: SwarmCauseIndex<'s>) -> RunMoments<'s> {
    let mut linker = MomentLinker {
        moments: RunMoments {
            list: Vec::with_capacity(events.len()),
            began: MomentId(0),
            tasks: FlatMap::new(),
            slots: BTreeMap::new(),
            nodes: FlatMap::new(),
            down_marks: FlatMap::new(),
            past,
        },
        now: SimTime::ZERO,
        nodes: FlatMap::new(),
        services: FlatMap::new(),
        departures: BTreeMap::new(),
        setbacks: BTreeMap::new(),
        leader: None,
        leader_lost: None,
        healed: None,
    };

    for (at, event) in events {
        linker.now = at;
        let cause = linker.cause_of(&event);
        linker.remember(MomentId(linker.moments.list.len()), &event);
        linker.moments.list.push(RunMoment { at, event, cause });
    }
    linker.moments
}

impl<'s> MomentLinker<'s> {
    fn cause_of(&self, event: &MomentEvent<'s>) -> Option<MomentId> {
        match *event {
            MomentEvent::ProcessStarted { container, .. } => self.task(container.task())?.placed,
            MomentEvent::ProcessEnded {
                container,
                node,
                started_at,
                is_ordered,
            } => {
                let fatal = self
                    .moments
                    .past
                    .fatal_setback_between(node, started_at, self.now);
                let task = self.task(container.task());
                // Behind a partition, a process that was given up can still exit by itself.
                let order = if is_ordered {
                    task.and_then(|it| it.departed)
                } else {
                    None
                };
                self.moment_of(fatal)
                    .max(task.and_then(|it| it.harmed))
                    .or(order)
            }
            MomentEvent::Container(task, transition) => {
                self.cause_on_machine(self.moments.task(task), transition)
            }

            MomentEvent::Node(node, transition) => self.cause_for_node(node.id, transition),
            MomentEvent::Service(service, transition) => {
                self.cause_for_service(service.id, transition)
            }
            MomentEvent::Task(ref task, transition) => self.cause_for_task(task, transition),

            MomentEvent::Leader(None) => self.silence_of(self.leader, self.now),
            MomentEvent::Leader(Some(_)) | MomentEvent::Campaign { .. } => self.leader_lost,
            MomentEvent::QuorumLost(managers) => {
                let silences = managers
                    .iter()
                    .map(|&it| self.silence_of(Some(it), self.now));
                silences.max()?
            }
            MomentEvent::Refused { node, .. } => {
                self.silence_of(Some(node), self.now).or(self.leader_lost)
            }
            _ => None,
        }
    }

    fn cause_on_machine(
        &self,
        task: &TaskMoments<'s>,
        transition: ContainerTransition,
    ) -> Option<MomentId> {
        let node = self.node(task.last.listing.node);
        match transition {
            // Only the end of a health check or a warm-up follows from the start alone.
            ContainerTransition::Serves(Some(_)) => task.process_started,
            ContainerTransition::Serves(None) => {
                node.repair.max(self.healed).max(task.process_started)
            }
            ContainerTransition::CeasesToServe(
                TaskObstacle::NodeOff | TaskObstacle::CutOff | TaskObstacle::OffMesh,
            ) => node.failure,
            ContainerTransition::CeasesToServe(_) => {
                task.process_ended.max(task.harmed).max(task.departed)
            }
            ContainerTransition::Unhealthy => task.harmed,
            ContainerTransition::Struck(_) => None,
        }
    }

    fn cause_for_node(&self, id: NodeId, transition: NodeTransition) -> Option<MomentId> {
        let node = self.node(Some(id));
        match transition {
            NodeTransition::MarkedDown => self.cause_of_missed_heartbeats(id),
            NodeTransition::Back => node
                .repair
                .max(self.healed)
                .filter(|&repair| Some(repair) > node.change),
            NodeTransition::Joined | NodeTransition::Changed | NodeTransition::Touched => None,
            _ => node
                .command
                .filter(|&command| self.moments[command].at == self.now),
        }
    }

    /// Returns the failure of a node, or else that of the manager which it no longer reaches.
    fn cause_of_missed_heartbeats(&self, node: NodeId) -> Option<MomentId> {
        let silence = self.silence_of(Some(node), self.now);
        if let Some(silence) = silence.or_else(|| self.silence_of(self.leader, self.now)) {
            return Some(silence);
        }

        let lost_sessions = &self.moments.past.nodes.get(&node)?.lost_sessions;
        let &(lost_at, manager) = lost_sessions.iter().rfind(|(at, _)| *at <= self.now)?;
        self.silence_of(Some(node), lost_at)
            .or_else(|| self.silence_of(Some(manager), lost_at))
    }

    fn cause_for_service(&self, id: ServiceId, transition: ServiceTransition) -> Option<MomentId> {
        let service = self.service(Some(id));
        match transition {
            ServiceTransition::Spec(SpecEvent::RolledBackItself)
            | ServiceTransition::Update(UpdateState::Paused | UpdateState::RollbackPaused) => {
                service.failure.max(service.change)
            }
            ServiceTransition::Update(_) => service.change,
            _ => None,
        }
    }

    fn cause_for_task(
        &self,
        version: &TaskSnapshot<'s>,
        transition: TaskTransition<'s>,
    ) -> Option<MomentId> {
        use ShutdownReason::{NodeDown, NodeDrained, Unsuited};

        let service_id = version.created.service_id;
        let service = self.service(service_id);
        let node = self.node(version.listing.node);
        let Some(task) = self.task(Some(version.id())) else {
            // The task is new. Only that of a global service has a node already.
            let departure = self
                .departures
                .get(&(service_id, version.created.slot_key()));
            return departure.copied().max(node.change).max(service.change);
        };

        match transition {
            TaskTransition::Assigned if task.unplaced.is_some() => self.end_of_wait(task, version),
            TaskTransition::Created | TaskTransition::Unplaced(_) | TaskTransition::Assigned => {
                Some(task.created)
            }
            TaskTransition::Progressed => task.departed.or(task.placed).or(Some(task.created)),
            TaskTransition::Running => task.process_started.or(task.placed),

            _ if node.is_deleted && task.departed.is_none() => node.change,
            TaskTransition::GivenUp(NodeDown | NodeDrained) => node.change,
            TaskTransition::GivenUp(Unsuited) => node.change.max(service.change),
            TaskTransition::GivenUp(_) => service.change,
            TaskTransition::Ended(_) => task.process_ended.or(task.departed),
            TaskTransition::Deleted => task.departed.or(node.change.max(service.change)),
        }
    }

    /// Returns the moment that has let a task onto its node after no node had fitted it.
    fn end_of_wait(&self, task: &TaskMoments<'s>, assigned: &TaskSnapshot<'s>) -> Option<MomentId> {
        let node = self.node(assigned.listing.node);
        let service = self.service(assigned.created.service_id);

        // Tasks of several services can end in one batch. A task then takes the room of its own
        // predecessor.
        let predecessor_end = self
            .task(task.predecessor)
            .filter(|predecessor| predecessor.last.listing.node == assigned.listing.node)
            .and_then(|predecessor| predecessor.ended)
            .filter(|&end| self.now.since(self.moments[end].at) <= SCHEDULER_LATENCY_NS);
        let room_freed = predecessor_end.or(node.room_freed);

        // A node that comes back also reports the end of its old tasks, but its return matters
        // more.
        let node_change = node.change.filter(|&change| change > task.created);
        let is_recent =
            |&change: &MomentId| self.now.since(self.moments[change].at) <= SCHEDULER_LATENCY_NS;
        let latest = node_change.max(room_freed).max(service.change);
        node_change
            .filter(is_recent)
            .or(latest.max(Some(task.created)))
    }

    /// Returns the moment of the failure that keeps a node from talking to the others at a time.
    fn silence_of(&self, node: Option<NodeId>, at: SimTime) -> Option<MomentId> {
        self.moment_of(self.moments.past.silencing_setback(node, at))
    }

    fn moment_of(&self, setback: Option<&SetbackPeriod<'s>>) -> Option<MomentId> {
        let setback = setback?;
        let key = (setback.node.id, setback.kind, setback.time.start);
        self.setbacks.get(&key).copied()
    }

    fn task(&self, id: Option<TaskId>) -> Option<&TaskMoments<'s>> {
        self.moments.tasks.get(&id?)
    }

    fn node(&self, id: Option<NodeId>) -> NodeMoments {
        id.and_then(|id| self.nodes.get(&id).copied())
            .unwrap_or_default()
    }

    fn service(&self, id: Option<ServiceId>) -> ServiceMoments {
        id.and_then(|id| self.services.get(&id).copied())
            .unwrap_or_default()
    }

    /// Files the moment `id` under the task, the node or the service that it is about.
    fn remember(&mut self, id: MomentId, event: &MomentEvent<'s>) {
        let moment = Some(id);
        match *event {
            MomentEvent::Began => self.moments.began = id,
            MomentEvent::Setback(node, kind) => self.remember_setback(id, node.id, kind),
            MomentEvent::Repair(node, NodeRepair::Activated) => {
                self.nodes.entry(node).or_default().command = moment;
            }
            MomentEvent::Repair(node, _) => self.nodes.entry(node).or_default().repair = moment,
            MomentEvent::Healed => self.healed = moment,

            MomentEvent::ProcessStarted { container, .. } => {
                if let Some(task) = self.task_mut(container.task()) {
                    task.process_started = moment;
                }
            }
            MomentEvent::ProcessEnded { container, .. } => {
                if let Some(task) = self.task_mut(container.task()) {
                    task.process_ended = moment;
                }
            }
            MomentEvent::Container(
                task,
                ContainerTransition::Unhealthy | ContainerTransition::Struck(_),
            ) => {
                if let Some(task) = self.task_mut(Some(task)) {
                    task.harmed = moment;
                }
            }

            MomentEvent::Node(node, transition) => {
                self.moments.nodes.insert(node.id, node);
                if transition == NodeTransition::MarkedDown {
                    self.moments.down_marks.entry(node.id).or_default().push(id);
                }
                if transition != NodeTransition::Touched {
                    let latest = self.nodes.entry(node.id).or_default();
                    latest.change = moment;
                    latest.is_deleted = transition == NodeTransition::Deleted;
                }
            }
            MomentEvent::Service(_, ServiceTransition::Update(_) | ServiceTransition::Touched) => {}
            MomentEvent::Service(service, _) => {
                self.services.entry(service.id).or_default().change = moment;
                // The chains of causes name only services that can have an outage, and so no jobs.
                let names = &mut self.moments.past.names;
                names
                    .entry(service.id)
                    .or_insert_with(|| service.name().into());
            }
            MomentEvent::Task(ref task, transition) => self.remember_task(id, task, transition),

            MomentEvent::Leader(None) => self.leader_lost = moment,
            MomentEvent::Leader(node) => {
                self.leader = node;
                self.leader_lost = None;
            }
            _ => {}
        }
    }

    fn remember_setback(&mut self, id: MomentId, node: NodeId, kind: NodeSetback) {
        use NodeSetback::{Changed, Drained, Paused, Removed};

        self.setbacks.insert((node, kind, self.now), id);
        let latest = self.nodes.entry(node).or_default();
        match kind {
            Drained | Paused | Changed | Removed => latest.command = Some(id),
            _ => latest.failure = Some(id),
        }
    }

    fn remember_task(
        &mut self,
        id: MomentId,
        version: &TaskSnapshot<'s>,
        transition: TaskTransition<'s>,
    ) {
        let service = version.created.service_id;
        let slot = version.created.slot_key();
        let listing = &version.listing;

        let task = self.moments.task_or_new(id, version);
        task.last = version.clone();
        match transition {
            TaskTransition::Unplaced(_) => task.unplaced = task.unplaced.or(Some(id)),
            TaskTransition::GivenUp(reason) => {
                task.shutdown_reason = task.shutdown_reason.or(Some(reason));
            }
            TaskTransition::Ended(_) => task.ended = task.ended.or(Some(id)),
            _ => {}
        }

        if listing.is_counted() && transition != TaskTransition::Deleted {
            // A backup can bring a task back.
            task.departed = None;
            if listing.state >= TaskState::Assigned {
                task.placed = task.placed.or(Some(id));
            }
            return;
        }

        let departs = *task.departed.get_or_insert(id) == id;
        let ends = task.ended == Some(id);
        let Some(node) = task.placed.and(listing.node) else {
            return;
        };
        if departs {
            self.departures.insert((service, slot), id);
        }
        if departs || ends {
            self.nodes.entry(node).or_default().room_freed = Some(id);
        }
        if departs
            && ends
            && let Some(service) = service
        {
            self.services.entry(service).or_default().failure = Some(id);
        }
    }

    fn task_mut(&mut self, id: Option<TaskId>) -> Option<&mut TaskMoments<'s>> {
        self.moments.tasks.get_mut(&id?)
    }
}

impl<'s> RunMoments<'s> {
    /// Returns the moments of a task. If `id` is its first, the task is added to its slot.
    fn task_or_new(&mut self, id: MomentId, version: &TaskSnapshot<'s>) -> &mut TaskMoments<'s> {
        let task = version.created;
        self.tasks.entry(task.id).or_insert_with(|| {
            let mut predecessor = None;
            if let Some(service) = task.service_id {
                let slot = self.slots.entry((service, task.slot_key())).or_default();
                predecessor = slot.last().copied();
                slot.push(task.id);
            }

            TaskMoments {
                last: version.clone(),
                predecessor,
                created: id,
                unplaced: None,
                placed: None,
                departed: None,
                shutdown_reason: None,
                ended: None,
                process_started: None,
                process_ended: None,
                harmed: None,
            }
        })
    }
}
