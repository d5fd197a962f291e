//! The events that a moment can have.

use std::sync::Arc;

use crate::base::ids::{NodeId, ServiceId, TaskId};
use crate::base::time::SimTime;
use crate::run::simulation::step_log::StepEvent;
use crate::state::model::{Node, Service, Task, UpdateState};
use crate::swarm::TaskObstacle;
use crate::swarm::cause_log::{
    ContainerSetback, NodeRepair, NodeSetback, ShutdownReason, SpecEvent, StepOrigin,
};
use crate::swarm::log_details::{ContainerKey, TaskListing};

/// The position of a moment in its list, which also orders the moments of one instant.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct MomentId(pub(super) usize);

/// An event that has yet to get its place in the list, and its cause.
pub(super) type TimedEvent<'s> = (SimTime, MomentEvent<'s>);

#[derive(Debug)]
pub(crate) enum MomentEvent<'s> {
    /// The earlier moments have set the swarm up, as an import does.
    Began,

    // What steps do.
    Step(&'s StepEvent),
    /// A failure of a node, or a command about one, with the node as it was before.
    Setback(&'s Node, NodeSetback),
    Repair(NodeId, NodeRepair),
    Healed,
    /// A command has failed because the engine of its node, or else the leader, did not answer.
    Refused {
        command: &'s str,
        step: StepOrigin,
        node: NodeId,
        lacks_leader: bool,
    },
    /// A step that changes nothing has printed this.
    Read {
        command: &'s str,
        step: StepOrigin,
        output: &'s str,
    },

    // What happens on the machines.
    /// The process of a container has started, so that `docker ps` lists it.
    ProcessStarted {
        container: ContainerKey,
        host: &'s str,
        /// The name of a plain container.
        name: Option<&'s str>,
    },
    ProcessEnded {
        container: ContainerKey,
        node: Option<NodeId>,
        started_at: SimTime,
        /// Whether the process was told to end, or was removed with its container.
        is_ordered: bool,
    },
    Container(TaskId, ContainerTransition),
    /// A replica of the service has lost its data, or has started without it.
    DataLost(ServiceId),
    /// The requests of the client with this name have begun to fail.
    RequestsFail(&'s str),
    /// The client still sends requests, and none has failed for a while.
    RequestsRecover(&'s str),

    // What the managers see and decide. Each object is as the event has left it.
    Node(&'s Arc<Node>, NodeTransition),
    Service(&'s Arc<Service>, ServiceTransition),
    Task(TaskSnapshot<'s>, TaskTransition<'s>),
    /// The node of the leader, if there is one that can write.
    Leader(Option<NodeId>),
    /// No majority of the managers on these nodes can agree.
    QuorumLost(&'s [NodeId]),
    /// A manager has asked the managers on the other nodes for their votes.
    Campaign {
        candidate: NodeId,
        term: u64,
        others: &'s [NodeId],
    },
    /// The answer of a manager has reached the candidate.
    Vote {
        candidate: NodeId,
        term: u64,
        voter: NodeId,
        is_granted: bool,
    },
}

/// What happens to the running container of a task, whether or not the managers hear of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ContainerTransition {
    /// Clients can connect. It has the obstacle that has just ended by itself.
    Serves(Option<TaskObstacle>),
    CeasesToServe(TaskObstacle),
    Unhealthy,
    Struck(ContainerSetback),
}

/// A change of a node in the store.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NodeTransition {
    Joined,
    Drained,
    Paused,
    Activated,
    MarkedDown,
    /// The node is no longer marked as down.
    Back,
    Relabelled,
    Promoted,
    Demoted,
    /// Another part of the node's spec or description, or the role that it really has.
    Changed,
    /// A change that cannot affect tasks, such as a new certificate.
    Touched,
    Deleted,
}

/// A change of a service in the store.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ServiceTransition {
    Created,
    Spec(SpecEvent),
    /// Only the settings for updates have changed, which can let a stuck update go on.
    UpdateConfig,
    /// An update or a rollback has reached this state.
    Update(UpdateState),
    /// A change that cannot affect tasks, such as a new label.
    Touched,
    Deleted,
}

/// A change of a task in the store.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TaskTransition<'s> {
    Created,
    /// The scheduler has found no node, and gives this error.
    Unplaced(&'s str),
    Assigned,
    /// A step on the way, such as the pull of the image.
    Progressed,
    Running,
    /// The managers no longer want the task. That does not stop its container yet.
    GivenUp(ShutdownReason),
    /// The managers take the task to have ended, with this error.
    Ended(&'s str),
    Deleted,
}

/// A task as the managers list it at one moment.
#[derive(Clone, Debug)]
pub(crate) struct TaskSnapshot<'s> {
    /// The task as it was created, which has its ID, slot and spec.
    pub(crate) created: &'s Task,
    pub(crate) listing: TaskListing,
}

impl TaskSnapshot<'_> {
    pub(crate) const fn id(&self) -> TaskId {
        self.created.id
    }

    /// Returns the task with its listed node, states and error. It lacks what else it was given
    /// after its creation, such as addresses.
    pub(crate) fn to_task(&self) -> Task {
        let mut task = self.created.clone();
        task.node_id = self.listing.node;
        task.desired_state = self.listing.desired_state;
        task.status.state = self.listing.state;
        task.status.err = self.listing.error.clone();
        task
    }
}
