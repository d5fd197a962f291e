//! Tasks (`api/objects.proto` Task, `api/types.proto` TaskState and TaskStatus).

use std::borrow::Cow;
use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::{
    DriverConfig, Endpoint, GenericResource, Meta, NetworkAttachment, Node, PortConfig,
    PublishMode, Service, SpecForm, TaskName, TaskSpec, Text, Version, VolumeAttachment,
};
use crate::base::ids::{NetworkId, NodeId, ServiceId, TaskId};
use crate::base::mask::ValueMask;
use crate::base::time::SimTime;

/// A task: one container of a service, and the unit of scheduling.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub struct Task {
    /// The task's ID.
    #[serde(rename = "ID")]
    pub id: TaskId,
    /// Version and timestamps.
    pub meta: Meta,
    /// The service's task spec when the task was created; never changed.
    pub spec: Arc<TaskSpec>,
    /// Which optional parts of that spec were sent.
    #[serde(skip)]
    pub form: SpecForm,
    /// The version of the service's spec. Tasks without one are scheduled one by one.
    pub spec_version: Option<Version>,
    /// The task's service. Network attachment tasks have none.
    #[serde(rename = "ServiceID")]
    pub service_id: Option<ServiceId>,
    /// The slot in a replicated service, starting at 1; 0 for tasks of global services.
    pub slot: u64,
    /// The node it is assigned to.
    #[serde(rename = "NodeID")]
    pub node_id: Option<NodeId>,
    /// The last observed status.
    pub status: TaskStatus,
    /// The state that the managers want it to reach.
    pub desired_state: TaskState,
    /// The task's networks, with its addresses.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub networks: Vec<NetworkAttachment>,
    /// The task's published ports.
    pub endpoint: Option<Arc<Endpoint>>,
    /// The log driver.
    pub log_driver: Option<Arc<DriverConfig>>,
    /// The generic resources assigned to it.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub assigned_generic_resources: Vec<GenericResource>,
    /// The cluster volumes assigned to it.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub volumes: Vec<VolumeAttachment>,
    /// The iteration of the job that it belongs to.
    pub job_iteration: Option<JobIteration>,
}

/// Every write clones a task. The derived version spends half of its time on the three lists, which
/// are mostly empty.
impl Clone for Task {
    #[inline]
    fn clone(&self) -> Self {
        #[inline]
        fn clone_list<T: Clone>(list: &[T]) -> Vec<T> {
            if list.is_empty() {
                Vec::new()
            } else {
                list.to_vec()
            }
        }

        Self {
            spec: Arc::clone(&self.spec),
            status: self.status.clone(),
            networks: clone_list(&self.networks),
            endpoint: self.endpoint.clone(),
            log_driver: self.log_driver.clone(),
            assigned_generic_resources: clone_list(&self.assigned_generic_resources),
            volumes: clone_list(&self.volumes),
            ..*self
        }
    }
}

impl Task {
    /// Returns its error for a report. Only that of a task that has ended can quote its spec.
    pub(crate) fn shown_error(&self, mask: &ValueMask) -> Cow<'_, str> {
        if self.status.state > TaskState::Running {
            mask.text(&self.status.err)
        } else {
            self.status.err.as_str().into()
        }
    }

    /// Whether the task is on an overlay network, the ingress network included.
    pub(crate) fn has_overlay_address(&self) -> bool {
        self.networks.iter().any(|it| it.address.is_some())
    }

    /// Whether the task is in the routing mesh, or in any network but the default bridge. Its
    /// engine then waits for gossip before it stops the container.
    pub(crate) fn is_on_network(&self) -> bool {
        let mut ports = self.endpoint.iter().flat_map(|endpoint| &endpoint.ports);
        ports.any(|port| port.publish_mode == PublishMode::Ingress)
            || self.networks.iter().any(|it| it.network.name() != "bridge")
    }

    /// Returns the overlay networks that a node joins for this task. It is in `ingress` anyway.
    pub(crate) fn networks_to_join(&self) -> impl Iterator<Item = NetworkId> {
        self.networks
            .iter()
            .filter(|attachment| attachment.address.is_some() && !attachment.network.spec.ingress)
            .map(|attachment| attachment.network.id)
    }

    /// Creates a task without a service, for tests and callers that set the other fields
    /// themselves.
    pub fn new(id: TaskId, spec: Arc<TaskSpec>) -> Self {
        Self {
            id,
            meta: Meta::default(),
            spec,
            form: SpecForm::default(),
            spec_version: None,
            service_id: None,
            slot: 0,
            node_id: None,
            status: TaskStatus::default(),
            desired_state: TaskState::Running,
            networks: Vec::new(),
            endpoint: None,
            log_driver: None,
            assigned_generic_resources: Vec::new(),
            volumes: Vec::new(),
            job_iteration: None,
        }
    }

    /// The display name: `web.3`, or `web.worker1` for global services. The slots of jobs start at
    /// 0.
    pub fn name_in(&self, service: Option<&Service>, node: Option<&Node>) -> String {
        let has_slot = service.is_some_and(|service| !service.spec.mode.is_of_nodes());
        let service = service.map_or("?", Service::name);
        let slot_or_node = match (self.slot, node) {
            (0, Some(node)) if !has_slot => node.hostname(),
            (slot, _) => &slot.to_string(),
        };
        TaskName {
            service,
            slot_or_node,
        }
        .to_string()
    }

    /// The place of the task in its service.
    pub fn slot_key(&self) -> SlotKey {
        match (self.slot, self.node_id) {
            (0, Some(node)) => SlotKey::Node(node),
            (slot, _) => SlotKey::Slot(slot),
        }
    }

    /// The ports in host mode: as the agent has reported them, or else as the service asks for
    /// them.
    pub fn host_ports(&self) -> impl Iterator<Item = &PortConfig> {
        let bound = self
            .status
            .container
            .as_ref()
            .and_then(|container| container.ports.as_deref());
        let ports = bound.or(self.endpoint.as_ref().map(|it| &it.ports));
        ports
            .into_iter()
            .flatten()
            .filter(|port| port.publish_mode == PublishMode::Host)
    }

    /// Whether the task should still run (`desired <= COMPLETE`).
    pub fn is_wanted(&self) -> bool {
        self.desired_state <= TaskState::Complete
    }

    /// When a manager wrote the status, or else when it was observed. Upstream sorts the tasks of a
    /// slot by this time (`manager/orchestrator/task.go` TasksByTimestamp).
    pub fn status_time(&self) -> SimTime {
        self.status.applied_at.unwrap_or(self.status.timestamp)
    }
}

/// The place of a task in its service: a slot number, or a node for global services.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum SlotKey {
    /// A slot of a replicated service or job.
    Slot(u64),
    /// A node of a global service or job.
    Node(NodeId),
}

/// An iteration of a job.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct JobIteration(pub u64);

/// The status of a task.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct TaskStatus {
    /// When it was observed.
    pub timestamp: SimTime,
    /// The state.
    pub state: TaskState,
    /// What happened.
    pub message: Text,
    /// The error, if there is one.
    pub err: Text,
    /// The status of the container.
    pub container: Option<ContainerStatus>,
    /// When the dispatcher wrote an agent's report to the store.
    pub applied_at: Option<SimTime>,
}

/// The status of a task's container.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct ContainerStatus {
    /// The PID of its process while it is running.
    #[serde(rename = "PID")]
    pub pid: u32,
    /// The exit code.
    pub exit_code: i32,
    /// The ports of the task as the engine has bound them, if some are in host mode.
    #[serde(skip)]
    pub ports: Option<Arc<Vec<PortConfig>>>,
}

/// The state of a task. The numbers are SwarmKit's; states are compared by number.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "lowercase")]
#[repr(u16)]
pub enum TaskState {
    /// Created by an orchestrator.
    #[default]
    New = 0,
    /// The task's networks are allocated; it is waiting for a node.
    Pending = 64,
    /// Assigned to a node.
    Assigned = 192,
    /// Accepted by the node's agent.
    Accepted = 256,
    /// The agent is pulling the image and creating the container.
    Preparing = 320,
    /// The container is ready to start.
    Ready = 384,
    /// The container is being started.
    Starting = 448,
    /// The container is running.
    Running = 512,
    /// The task exited with code 0.
    Complete = 576,
    /// The task was stopped on request.
    Shutdown = 640,
    /// The task failed.
    Failed = 704,
    /// The task could not be prepared, or its node can no longer run it.
    Rejected = 768,
    /// Only as a desired state: stop and delete the task.
    Remove = 800,
    /// The task's node has been lost for too long.
    Orphaned = 832,
}

impl TaskState {
    /// All states in ascending order.
    pub const ALL: &[Self] = &[
        Self::New,
        Self::Pending,
        Self::Assigned,
        Self::Accepted,
        Self::Preparing,
        Self::Ready,
        Self::Starting,
        Self::Running,
        Self::Complete,
        Self::Shutdown,
        Self::Failed,
        Self::Rejected,
        Self::Remove,
        Self::Orphaned,
    ];

    /// The name in the Docker API.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::New => "new",
            Self::Pending => "pending",
            Self::Assigned => "assigned",
            Self::Accepted => "accepted",
            Self::Preparing => "preparing",
            Self::Ready => "ready",
            Self::Starting => "starting",
            Self::Running => "running",
            Self::Complete => "complete",
            Self::Shutdown => "shutdown",
            Self::Failed => "failed",
            Self::Rejected => "rejected",
            Self::Remove => "remove",
            Self::Orphaned => "orphaned",
        }
    }

    /// Parses the name in the Docker API.
    pub fn parse(text: &str) -> Option<Self> {
        Self::ALL
            .iter()
            .copied()
            .find(|state| state.as_str() == text)
    }
}

impl fmt::Display for TaskState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}
