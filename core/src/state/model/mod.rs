//! The objects of a swarm and their specs, with SwarmKit's names.
//!
//! Upstream: `api/objects.proto`, `api/specs.proto`, `api/types.proto`. Stored objects are
//! immutable: every write creates a new version (see [`crate::state::store`]). Specs are shared, so
//! all tasks of a service refer to the same one.
//!
//! Fields that only matter to a real engine are in [`RuntimeOptions`].

mod address;
mod cluster;
mod form;
mod image_name;
mod network;
mod node;
mod resources;
mod runtime;
mod service;
mod spec_edit;
mod spec_repair;
mod task;
mod task_name;
mod text;
mod volume;

pub(crate) use address::Cidr;
pub(crate) use cluster::{
    CaConfig, Cluster, ClusterSpec, Config, Data, DispatcherConfig, ExternalCa, Founding,
    RaftConfig, Root, Secret, SecretNumber,
};
pub(crate) use form::{SpecForm, SpecPart};
pub(crate) use image_name::familiar_name;
pub(crate) use network::{
    IpamConfig, NetworkAttachmentConfig, OVERLAY, PREDEFINED_LABEL, VirtualIp,
};
pub use network::{Network, NetworkAttachment, NetworkSpec};
pub(crate) use node::GO_PLATFORMS;
pub use node::{
    Availability, Certificate, Engine, Node, NodeCsiInfo, NodeDescription, NodeRole, NodeSpec,
    NodeState, NodeStatus, Platform, Plugin,
};
pub use resources::{GenericRequest, GenericResource, Resources};
pub(crate) use runtime::{
    CredentialSpec, DnsConfig, FileReference, Privileges, RuntimeOptions, Ulimit,
};
pub use service::{
    ContainerSpec, DriverConfig, Endpoint, EndpointSpec, FailureAction, JobStatus, Mount,
    MountType, Placement, PortConfig, PortProtocol, PublishMode, ResourceAmounts,
    ResourceRequirements, RestartCondition, RestartPolicy, Service, ServiceMode, ServiceSpec,
    TaskSpec, UpdateConfig, UpdateOrder, UpdateState, UpdateStatus,
};
pub(crate) use service::{EndpointMode, HealthConfig, MountOptions, PullOptions};
pub(crate) use spec_edit::SpecEdit;
pub(crate) use spec_repair::SpecRepair;
pub(crate) use task::ContainerStatus;
pub use task::{JobIteration, SlotKey, Task, TaskState, TaskStatus};
pub(crate) use task_name::TaskName;
pub use text::Text;
pub(crate) use volume::LocalVolume;
pub use volume::{
    Volume, VolumeAccess, VolumeAttachment, VolumeAvailability, VolumePublishState,
    VolumePublishStatus, VolumeRequest, VolumeScope, VolumeSharing,
};

use serde::{Deserialize, Serialize};

use crate::base::collections::BTreeMap;
use crate::base::time::SimTime;

/// The label with the name of an object's stack.
pub(crate) const LABEL_NAMESPACE: &str = "com.docker.stack.namespace";

/// Labels of an object. Ordered, so that iteration is deterministic.
pub type Labels = BTreeMap<String, String>;

/// The version of an object: the index of the store transaction that wrote it.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub struct Version {
    /// Upstream: the Raft index of the change.
    #[serde(rename = "Index")]
    pub index: u64,
}

/// Metadata maintained by the store.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub struct Meta {
    /// The version of the object.
    pub version: Version,
    /// When the object was created.
    pub created_at: SimTime,
    /// When this version was written.
    pub updated_at: SimTime,
}

/// The name and labels of an object.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct Annotations {
    /// The name.
    pub name: String,
    /// The labels.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub labels: Labels,
}
