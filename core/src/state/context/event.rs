//! The events of the simulation.
//!
//! An event is a timer of a component, a step of an agent, or a scenario step. Nothing is periodic:
//! in an idle swarm the queue is empty.

use crate::base::ids::{NodeId, ServiceId, TaskId, VolumeId};
use crate::state::engine::{Assignments, StatusReport};
use crate::state::raft::RaftEvent;

/// An event in the queue.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Event {
    /// The scheduler's debounce period is over.
    SchedulerRound,
    /// The task reaper's batch interval is over.
    ReapTasks,
    /// The restart delay of a replacement task is over.
    RestartDelayOver {
        /// The replacement.
        task: TaskId,
        /// Which delayed start of the task this is for.
        generation: u32,
    },
    /// A replacement has waited long enough for the old task to stop.
    OldTaskTimeout {
        /// The replacement.
        task: TaskId,
        /// Which delayed start of the task this is for.
        generation: u32,
    },
    /// The update delay after a slot is over.
    UpdateDelayOver {
        /// The service.
        service: ServiceId,
        /// The worker of its update.
        worker: u32,
    },
    /// The monitoring period of an update is over.
    UpdateMonitorOver {
        /// The service.
        service: ServiceId,
    },
    /// A CSI plugin has completed an operation.
    PluginDone {
        /// The volume.
        volume: VolumeId,
    },
    /// The dispatcher writes collected status reports to the store.
    ApplyReports,
    /// The dispatcher sends assignment changes to a node.
    SendAssignments {
        /// The node.
        node: NodeId,
    },
    /// Assignments arrive at a node over a slow link.
    AssignmentsArrive {
        /// The node.
        node: NodeId,
        /// The assignments.
        assignments: Box<Assignments>,
    },
    /// Status reports arrive at the leader over a slow link.
    ReportsArrive {
        /// The agent's node.
        node: NodeId,
        /// The reports.
        reports: Vec<StatusReport>,
    },
    /// An agent's operation on a task is done.
    AgentStep {
        /// The agent's node.
        node: NodeId,
        /// The task.
        task: TaskId,
    },
    /// The heartbeat timeout of a node is over.
    NodeSilent {
        /// The node.
        node: NodeId,
    },
    /// A node has been DOWN for so long that its tasks are marked as ORPHANED.
    OrphanTasks {
        /// The node.
        node: NodeId,
    },
    /// An engine has started after a crash or shutdown.
    NodeBooted {
        /// The node.
        node: NodeId,
    },
    /// An agent without a session connects to a manager.
    AgentRegisters {
        /// The node.
        node: NodeId,
    },
    /// The manager on a promoted node starts.
    ManagerStarts {
        /// The node.
        node: NodeId,
    },
    /// Retries a role change that failed.
    CheckRole {
        /// The node.
        node: NodeId,
    },
    /// The leader checks the progress of a root certificate rotation.
    CheckCertificates,
    /// A node receives a new certificate or learns of a new root.
    NewCertificate {
        /// The node.
        node: NodeId,
    },
    /// A Raft timer or message.
    Raft(RaftEvent),
    /// A scenario step.
    ScenarioStep {
        /// The step's index.
        index: u32,
    },
    /// A running command checks what it is waiting for.
    PollProcess {
        /// The command's process number.
        process: u32,
    },
    /// A command or a health check in a container goes on, a standalone container starts or
    /// exits, or memory runs out.
    ContainerStep,
}

impl From<RaftEvent> for Event {
    fn from(event: RaftEvent) -> Self {
        Self::Raft(event)
    }
}

impl Event {
    /// Whether the event can change which containers accept connections.
    pub(crate) const fn touches_containers(&self) -> bool {
        match self {
            Self::SchedulerRound
            | Self::RestartDelayOver { .. }
            | Self::OldTaskTimeout { .. }
            | Self::UpdateDelayOver { .. }
            | Self::UpdateMonitorOver { .. }
            | Self::PluginDone { .. }
            | Self::ApplyReports
            | Self::ReportsArrive { .. }
            | Self::NodeSilent { .. }
            | Self::OrphanTasks { .. }
            | Self::CheckRole { .. }
            | Self::Raft(_) => false,
            Self::ReapTasks
            | Self::CheckCertificates
            | Self::NewCertificate { .. }
            | Self::SendAssignments { .. }
            | Self::AssignmentsArrive { .. }
            | Self::AgentStep { .. }
            | Self::NodeBooted { .. }
            | Self::AgentRegisters { .. }
            | Self::ManagerStarts { .. }
            | Self::ScenarioStep { .. }
            | Self::ContainerStep
            | Self::PollProcess { .. } => true,
        }
    }

    /// Whether the event is one of those with which a task ends and is replaced.
    pub(crate) const fn is_of_restart(&self) -> bool {
        matches!(
            self,
            Self::RestartDelayOver { .. }
                | Self::OldTaskTimeout { .. }
                | Self::SchedulerRound
                | Self::SendAssignments { .. }
                | Self::AssignmentsArrive { .. }
                | Self::AgentStep { .. }
                | Self::ReportsArrive { .. }
                | Self::ApplyReports
                | Self::ReapTasks
                | Self::Raft(_)
        )
    }

    /// Whether the leader usually writes to the store when it handles the event.
    pub const fn writes(&self) -> bool {
        match self {
            Self::SendAssignments { .. } | Self::ReportsArrive { .. } => false,
            Self::AgentRegisters { .. } => true,
            _ => self.is_of_leader(),
        }
    }

    /// Whether the event belongs to a component of the leader. It is dropped when the leader
    /// changes.
    pub const fn is_of_leader(&self) -> bool {
        match self {
            Self::SchedulerRound
            | Self::ReapTasks
            | Self::RestartDelayOver { .. }
            | Self::OldTaskTimeout { .. }
            | Self::UpdateDelayOver { .. }
            | Self::UpdateMonitorOver { .. }
            | Self::PluginDone { .. }
            | Self::ApplyReports
            | Self::SendAssignments { .. }
            | Self::ReportsArrive { .. }
            | Self::CheckRole { .. }
            | Self::CheckCertificates
            | Self::NodeSilent { .. }
            | Self::OrphanTasks { .. } => true,
            Self::AgentStep { .. }
            | Self::AssignmentsArrive { .. }
            | Self::NodeBooted { .. }
            | Self::AgentRegisters { .. }
            | Self::ManagerStarts { .. }
            | Self::NewCertificate { .. }
            | Self::Raft(_)
            | Self::ScenarioStep { .. }
            | Self::ContainerStep
            | Self::PollProcess { .. } => false,
        }
    }
}
