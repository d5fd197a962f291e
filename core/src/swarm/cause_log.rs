//! Logs the events of each task and each election, and each change to a node, service or container
//! with its step.
//!
//! `run::cause` builds chains of causes from this log. A run without a trace keeps none, so the
//! runs of a search pay nothing for it. With its `log_details`, the log also has the moments of the
//! run.

use std::sync::Arc;

use super::availability::TaskObstacle;
use super::log_details::LogDetail;
use super::{Quorum, Swarm};
use crate::base::collections::SharedLog;
use crate::base::ids::{NodeId, ServiceId, TaskId};
use crate::base::time::SimTime;
use crate::manager::orchestrator::constraint_enforcer::ERR_REJECTED;
use crate::node::agent::HiddenCause;
use crate::state::context::Context;
use crate::state::model::{
    Availability, Node, NodeState, Service, Task, TaskSpec, TaskState, Text, UpdateState,
};
use crate::state::raft::{MemberId, RaftEvent, RaftMessage};
use crate::state::store::{Change, Delta};

/// The log ends after this many entries, so that a restart loop does not fill the memory.
const ENTRY_COUNT_MAX: usize = 400_000;
/// Details are counted apart, so that the log of a run ends at the same time with and without them.
/// A task has about two for each entry.
const DETAIL_COUNT_MAX: usize = 4 * ENTRY_COUNT_MAX;
/// The log keeps this much of the output of a step.
pub(crate) const OUTPUT_BYTES_MAX: usize = 4096;

/// How long a swarm has had no leader.
pub(crate) struct LeaderlessTime {
    /// The total of the periods that are over.
    pub(crate) ended_ns: u64,
    pub(crate) is_ongoing: bool,
}

/// The step of a scenario, or the typed line, that has set something off.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct StepOrigin {
    pub(crate) at: SimTime,
    /// The step's line in the scenario file; 0 if it is not from a file.
    pub(crate) line: u32,
}

/// Something that keeps a node from running or taking tasks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum NodeSetback {
    PowerLost,
    DiskLost,
    EngineKilled,
    EngineStopped,
    Frozen,
    Stalled,
    CutOff,
    DataBlocked,
    GossipBlocked,
    Left,
    Removed,
    /// `docker swarm init --force-new-cluster` has removed its containers.
    NewCluster,
    Drained,
    Paused,
    /// The node's labels or role have changed.
    Changed,
    /// The node's engine has started, and waits for `docker swarm unlock`.
    Locked,
    /// The node's engine has started with a certificate that has expired.
    Expired,
    /// The node reaches none of the managers that it knows, although others lead the swarm.
    Stranded,
}

/// Something that ends setbacks of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NodeRepair {
    EngineStarted,
    Thawed,
    Activated,
    /// A node that was [stranded](NodeSetback::Stranded) has a session again.
    FoundManager,
}

/// A change of the spec of a service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum SpecEvent {
    Updated,
    RolledBack,
    /// The `failure_action` of the service has taken its last update back.
    RolledBackItself,
    Scaled,
}

/// What a fault or a command has done to a container.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum ContainerSetback {
    Killed,
    Signalled,
    Paused,
    FailsChecks,
}

/// Why the managers no longer want a task.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ShutdownReason {
    ServiceRemoved,
    ScaledDown,
    NodeDown,
    NodeDrained,
    Updated,
    /// The task's node no longer suits it.
    Unsuited,
}

impl ShutdownReason {
    /// Reads the reason from a task that has just been told to shut down. None if the task had
    /// ended by itself.
    pub(crate) fn of(task: &Task, service: Option<&Service>, node: Option<&Node>) -> Option<Self> {
        let Some(service) = service else {
            return Some(Self::ServiceRemoved);
        };
        if task.desired_state == TaskState::Remove {
            return Some(Self::ScaledDown);
        }
        if task.status.state > TaskState::Running {
            return None;
        }

        Some(match node {
            Some(node) if node.status.state == NodeState::Down => Self::NodeDown,
            Some(node) if node.spec.availability == Availability::Drain => Self::NodeDrained,
            _ if task.spec_version != Some(service.spec_version) => Self::Updated,
            _ => Self::Unsuited,
        })
    }
}

/// A turning point in the life of a task.
#[derive(Clone, Debug)]
pub(crate) enum TaskEvent {
    /// The scheduler has found no node, and gives this error.
    Unplaced(Text),
    Assigned(NodeId),
    /// The task's node has pulled the image and created the container.
    Prepared,
    /// The managers let a replacement start.
    Released,
    Running,
    /// The container has started, and the task becomes available at this time unless an event
    /// prevents that.
    AvailableAt(SimTime),
    Available {
        started_at: SimTime,
        /// The obstacle that has ended by itself at this moment.
        after: Option<TaskObstacle>,
    },
    Unavailable(TaskObstacle),
    /// The task has become ready to answer on a node that clients cannot reach.
    Unreachable(TaskObstacle),
    Unhealthy,
    /// The task's process has started on a port that nothing leads to.
    WrongPort,
    Struck(ContainerSetback, Option<StepOrigin>),
    Unwanted(ShutdownReason),
    /// The managers have learnt that it has ended, with this state and error.
    Ended(TaskState, Text),
    /// Why the task has failed, which its error does not say.
    Explained(HiddenCause),
}

#[derive(Clone, Debug)]
pub(crate) enum CauseEntry {
    /// A setback of a node, with the node as it was before.
    Setback {
        node: Arc<Node>,
        kind: NodeSetback,
        step: Option<StepOrigin>,
    },
    Repair(NodeId, NodeRepair),
    /// The managers have marked a node as down, or as ready again.
    Marked {
        node: NodeId,
        is_down: bool,
    },
    Healed,
    /// The session that a node had through a manager has broken.
    SessionLost {
        node: NodeId,
        manager: NodeId,
    },
    /// A change of a service, with the spec that its tasks had before.
    Spec {
        service: ServiceId,
        event: SpecEvent,
        before: Arc<TaskSpec>,
        step: Option<StepOrigin>,
    },
    TaskCreated(Arc<Task>),
    Task(TaskId, TaskEvent),
    /// The node of the leader, if there is one that can write.
    Leader(Option<NodeId>),
    /// A manager has asked the managers on the other nodes for their votes.
    Campaign {
        candidate: NodeId,
        term: u64,
        others: Arc<[NodeId]>,
    },
    /// The answer of a manager has reached the candidate.
    Vote {
        candidate: NodeId,
        term: u64,
        voter: NodeId,
        is_granted: bool,
    },
    /// No majority of the managers on these nodes can agree.
    QuorumLost(Arc<[NodeId]>),
    /// A command has failed because the engine of its node, or else the leader, did not answer.
    Refused {
        command: Arc<String>,
        step: StepOrigin,
        node: NodeId,
        lacks_leader: bool,
    },
    /// A step that changes nothing has printed this on standard output.
    Read {
        command: Arc<str>,
        step: StepOrigin,
        output: Arc<str>,
    },
    Detail(LogDetail),
}

/// The log of the swarm that reports follow.
#[derive(Clone, Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub(crate) struct CauseLog {
    is_on: bool,
    pub(crate) has_details: bool,
    detail_count: usize,
    /// Whether the log goes on however long it gets.
    pub(crate) is_unlimited: bool,
    /// The step whose command or fault is being carried out.
    pub(crate) step: Option<StepOrigin>,
    entries: SharedLog<(SimTime, CauseEntry)>,
    leader: Option<NodeId>,
    lacks_quorum: bool,
    /// Since when no leader can act.
    leaderless_since: Option<SimTime>,
    /// The total of the earlier times without a leader.
    leaderless_ns: u64,
}

impl CauseLog {
    pub(super) fn new(is_on: bool) -> Self {
        Self {
            is_on,
            ..Self::default()
        }
    }

    pub(crate) fn entries(&self) -> impl Iterator<Item = &(SimTime, CauseEntry)> {
        self.entries.iter()
    }

    /// Returns a node as it was when it was removed from the swarm.
    pub(crate) fn removed_node(&self, id: NodeId) -> Option<&Node> {
        self.entries().find_map(|(_, entry)| match entry {
            CauseEntry::Setback {
                node,
                kind: NodeSetback::Removed,
                ..
            } if node.id == id => Some(&**node),
            _ => None,
        })
    }

    /// Whether the log has everything up to and including a moment.
    pub(crate) fn covers(&self, moment: SimTime) -> bool {
        self.is_on || self.entries.last().is_some_and(|(at, _)| moment < *at)
    }

    pub(crate) fn is_full(&self) -> bool {
        let entry_count = self.entries.len() - self.detail_count;
        (entry_count >= ENTRY_COUNT_MAX || self.detail_count >= DETAIL_COUNT_MAX)
            && !self.is_unlimited
    }

    pub(crate) fn note(&mut self, at: SimTime, entry: CauseEntry) {
        if self.is_on {
            self.entries.push((at, entry));
            self.is_on = !self.is_full();
        }
    }

    pub(crate) const fn logs_details(&self) -> bool {
        self.is_on && self.has_details
    }

    pub(crate) fn note_detail(&mut self, at: SimTime, detail: LogDetail) {
        if self.logs_details() {
            self.detail_count += 1;
            self.note(at, CauseEntry::Detail(detail));
        }
    }

    /// Notes only the details of a change of the store, which blames it on nothing.
    pub(super) fn note_details_of(&mut self, at: SimTime, change: &Change) {
        if self.has_details
            && let Some(detail) = LogDetail::from_change(change)
        {
            self.note_detail(at, detail);
        }
    }

    /// Notes the beginning of what a step that changes nothing has printed.
    pub(crate) fn note_reading(
        &mut self,
        at: SimTime,
        step: StepOrigin,
        command: Arc<str>,
        output: &str,
    ) {
        if self.is_on {
            // The last line stays whole, because a mask would not recognise half of a secret.
            let limit = output.floor_char_boundary(OUTPUT_BYTES_MAX);
            let end = output[limit..]
                .find('\n')
                .map_or(output.len(), |it| limit + it);
            let output = output[..end].into();
            let entry = CauseEntry::Read {
                command,
                step,
                output,
            };
            self.note(at, entry);
        }
    }

    pub(super) fn note_task(&mut self, at: SimTime, task: TaskId, event: TaskEvent) {
        self.note(at, CauseEntry::Task(task, event));
    }

    pub(super) fn knows_leader(&self, swarm: &Swarm) -> bool {
        !self.is_on || self.leader == leader_of(swarm)
    }

    /// Notes a change of the leader, and the loss of the quorum.
    pub(super) fn note_managers(&mut self, swarm: &Swarm, at: SimTime, lost: Option<&Quorum>) {
        if !self.is_on {
            return;
        }

        let leader = leader_of(swarm);
        if self.leader != leader {
            self.leader = leader;
            self.note(at, CauseEntry::Leader(leader));
            if let Some(since) = self.leaderless_since {
                self.leaderless_ns += at.since(since);
            }
            self.leaderless_since = leader.is_none().then_some(at);
        }

        if lost.is_some() && !self.lacks_quorum {
            let managers = swarm.kernel.raft.hosts().collect();
            self.note(at, CauseEntry::QuorumLost(managers));
        }
        self.lacks_quorum = lost.is_some();
    }

    /// Returns the total of the times without a leader that are over, and whether one still lasts.
    /// None if the log is off.
    pub(crate) fn leaderless_time(&self) -> Option<LeaderlessTime> {
        self.is_on.then_some(LeaderlessTime {
            ended_ns: self.leaderless_ns,
            is_ongoing: self.leaderless_since.is_some(),
        })
    }

    /// Follows a change of the store.
    pub(super) fn note_change(&mut self, context: &Context, change: &Change) {
        if !self.is_on {
            return;
        }

        match change {
            Change::Task(Delta::Created(task)) => {
                self.note(context.now, CauseEntry::TaskCreated(Arc::clone(task)));
            }
            Change::Task(Delta::Updated { old, new }) => {
                self.note_status_change(context.now, old, new);
                self.note_desired_state_change(context, old, new);
            }
            Change::Node(Delta::Updated { old, new }) => {
                self.note_node_change(context.now, old, new);
            }
            Change::Node(Delta::Deleted(node)) => {
                self.note_setback(context.now, node, NodeSetback::Removed);
            }
            Change::Service(Delta::Updated { old, new }) => {
                self.note_spec_change(context, old, new);
            }
            _ => {}
        }
        self.note_details_of(context.now, change);
    }

    fn note_setback(&mut self, at: SimTime, node: &Arc<Node>, setback: NodeSetback) {
        let entry = CauseEntry::Setback {
            node: Arc::clone(node),
            kind: setback,
            step: self.step,
        };
        self.note(at, entry);
    }

    fn note_node_change(&mut self, at: SimTime, old: &Arc<Node>, new: &Node) {
        match new.spec.availability {
            same if same == old.spec.availability => {}
            Availability::Active => {
                self.note(at, CauseEntry::Repair(new.id, NodeRepair::Activated));
            }
            Availability::Pause => self.note_setback(at, old, NodeSetback::Paused),
            Availability::Drain => self.note_setback(at, old, NodeSetback::Drained),
        }

        if old.spec.desired_role != new.spec.desired_role
            || old.spec.annotations.labels != new.spec.annotations.labels
        {
            self.note_setback(at, old, NodeSetback::Changed);
        }

        if old.status.state != new.status.state
            && matches!(new.status.state, NodeState::Down | NodeState::Ready)
        {
            let entry = CauseEntry::Marked {
                node: new.id,
                is_down: new.status.state == NodeState::Down,
            };
            self.note(at, entry);
        }
    }

    fn note_spec_change(&mut self, context: &Context, old: &Service, new: &Service) {
        if old.spec_version == new.spec_version {
            return;
        }

        let at = context.now;
        let step = self.step;
        let entry = |event, step| CauseEntry::Spec {
            service: new.id,
            event,
            before: Arc::clone(&old.spec.task),
            step,
        };
        if old.spec.mode != new.spec.mode {
            self.note(at, entry(SpecEvent::Scaled, step));
        }

        if old.spec.task != new.spec.task || old.spec.endpoint != new.spec.endpoint {
            let state = new.update_status.as_ref().map(|it| it.state);
            let change = if state != Some(UpdateState::RollbackStarted) {
                entry(SpecEvent::Updated, step)
            } else if context.incidents.has_rollback(new.id, at) {
                entry(SpecEvent::RolledBackItself, None)
            } else {
                entry(SpecEvent::RolledBack, step)
            };
            self.note(at, change);
        }
    }

    /// Logs the events, if any, that the new status of a task stands for.
    fn note_status_change(&mut self, at: SimTime, old: &Task, new: &Task) {
        let mut note = |event| self.note_task(at, new.id, event);
        let before = old.status.state;
        let state = new.status.state;
        let error = &new.status.err;

        if state == TaskState::Pending && !error.is_empty() && *error != old.status.err {
            return note(TaskEvent::Unplaced(error.clone()));
        }
        if state == before {
            return;
        }

        // The constraint enforcer evicts a task by marking it REJECTED with `ERR_REJECTED`. It does
        // not wait for the container, so a task that was running has not ended yet.
        let is_evicted = state == TaskState::Rejected
            && (before == TaskState::Running
                || (before >= TaskState::Assigned && *error == ERR_REJECTED));
        if is_evicted {
            note(TaskEvent::Unwanted(ShutdownReason::Unsuited));
            if before < TaskState::Running {
                note(TaskEvent::Ended(state, error.clone()));
            }
            return;
        }

        match (state, new.node_id) {
            (TaskState::Assigned, Some(node)) => note(TaskEvent::Assigned(node)),
            // The managers may never see READY, because only the latest report is written.
            (TaskState::Ready | TaskState::Starting, _) if before < TaskState::Ready => {
                note(TaskEvent::Prepared);
            }
            (TaskState::Running, _) => note(TaskEvent::Running),
            // Nor may they see RUNNING, but only a task that has run can complete.
            (TaskState::Complete, _) if before < TaskState::Running => {
                note(TaskEvent::Running);
                note(TaskEvent::Ended(state, error.clone()));
            }
            _ if state > TaskState::Running => note(TaskEvent::Ended(state, error.clone())),
            // The other states are steps on the way, which explain nothing.
            _ => {}
        }
    }

    fn note_desired_state_change(&mut self, context: &Context, old: &Task, new: &Task) {
        if old.desired_state == new.desired_state {
            return;
        }
        if new.is_wanted() {
            return self.note_task(context.now, new.id, TaskEvent::Released);
        }

        let store = &context.store;
        let service = new.service_id.and_then(|it| store.service(it));
        let node = new.node_id.and_then(|it| store.node(it));
        let reason = ShutdownReason::of(new, service.map(Arc::as_ref), node.map(Arc::as_ref));
        if let Some(reason) = reason {
            self.note_task(context.now, new.id, TaskEvent::Unwanted(reason));
        }
    }
}

/// Returns the leader, if it has a quorum.
pub(crate) fn leader_of(swarm: &Swarm) -> Option<NodeId> {
    let acting = swarm.acting()?;
    if !swarm.has_leader() {
        return None;
    }
    Some(swarm.kernel.raft.seat_of(acting)?.host)
}

impl Swarm {
    /// Notes what the current step has done to a node.
    pub(crate) fn note_setback(&mut self, node: NodeId, setback: NodeSetback) {
        if let Some(node) = self.kernel.store.node(node) {
            self.causes.note_setback(self.kernel.now, node, setback);
        }
    }

    /// Notes why a node has not come back with its engine. The step that started the engine is not
    /// to blame for that.
    pub(super) fn note_failed_boot(&mut self, node: NodeId, setback: NodeSetback) {
        if let Some(node) = self.kernel.store.node(node) {
            let entry = CauseEntry::Setback {
                node: Arc::clone(node),
                kind: setback,
                step: None,
            };
            self.causes.note(self.kernel.now, entry);
        }
    }

    /// Notes that a manager has begun a campaign.
    pub(super) fn note_campaign(&mut self, candidate: MemberId) {
        let raft = &self.kernel.raft;
        if self.is_followed()
            && let Some(seat) = raft.seat_of(candidate)
        {
            let others = seat.member.voters.iter().filter(|it| **it != candidate);
            let entry = CauseEntry::Campaign {
                candidate: seat.host,
                term: seat.member.term,
                others: others
                    .filter_map(|it| Some(raft.seat_of(*it)?.host))
                    .collect(),
            };
            self.causes.note(self.kernel.now, entry);
        }
    }

    /// Notes the vote that a Raft event is about to deliver, if it is one.
    pub(super) fn note_vote(&mut self, event: &RaftEvent) {
        let is_followed = self.is_followed();
        let (raft, around) = self.kernel.raft_mut();
        if let RaftEvent::Arrives(envelope) = event
            && let RaftMessage::Vote { is_granted } = envelope.message
            && is_followed
            && raft.is_usable(envelope.from, envelope.to, &around)
            && let Some(voter) = raft.seat_of(envelope.from)
            && let Some(candidate) = raft.seat_of(envelope.to)
            && candidate.member.term == envelope.term
        {
            let entry = CauseEntry::Vote {
                candidate: candidate.host,
                term: envelope.term,
                voter: voter.host,
                is_granted,
            };
            self.causes.note(around.now, entry);
        }
    }

    pub(super) fn note_repair(&mut self, node: NodeId, repair: NodeRepair) {
        self.causes
            .note(self.kernel.now, CauseEntry::Repair(node, repair));
    }

    /// Notes what the current step has done to the container of a task.
    pub(crate) fn note_struck(&mut self, task: TaskId, setback: ContainerSetback) {
        let event = TaskEvent::Struck(setback, self.causes.step);
        self.causes.note_task(self.kernel.now, task, event);
    }
}
