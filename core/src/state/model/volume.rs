//! Cluster volumes (CSI; `api/objects.proto` Volume, `api/types.proto` VolumeAccessMode) and local
//! volumes (moby `volume/local`).

use std::fmt;

use serde::{Deserialize, Serialize};

use super::node::named_enum;
use super::{Annotations, Labels, Meta};
use crate::base::ids::{NodeId, VolumeId};
use crate::base::time::SimTime;

/// A local volume of a node.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LocalVolume {
    /// The volume's driver.
    pub driver: String,
    /// The volume's labels.
    pub labels: Labels,
    /// The volume's driver options.
    pub options: Labels,
    /// When it was created.
    pub created_at: SimTime,
}

/// A cluster volume, provided by a CSI plugin.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub struct Volume {
    /// The volume's ID.
    #[serde(rename = "ID")]
    pub id: VolumeId,
    /// Version and timestamps.
    pub meta: Meta,
    /// Name and labels.
    pub annotations: Annotations,
    /// The volume's group; empty for none.
    pub group: String,
    /// The plugin that provides it.
    pub driver: String,
    /// How it can be shared.
    pub access: VolumeAccess,
    /// Whether the volume can be used.
    pub availability: VolumeAvailability,
    /// The plugin's ID for it; empty until the plugin has created it.
    pub plugin_volume_id: String,
    /// The topology segments from which it is accessible; empty for everywhere.
    pub accessible_topology: Vec<Labels>,
    /// The nodes on which it is published or being published.
    pub publish_status: Vec<VolumePublishStatus>,
    /// The parameters for creating it.
    #[serde(default)]
    pub request: VolumeRequest,
    /// Whether to delete it once its plugin has deleted the storage.
    #[serde(default)]
    pub pending_delete: bool,
}

/// The parameters for creating a volume.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct VolumeRequest {
    /// Plugin options.
    pub options: Labels,
    /// Whether the volume is a block device without a file system.
    pub is_block: bool,
    /// Minimum size in bytes; 0 for any.
    pub required_bytes: i64,
    /// Maximum size in bytes; 0 for any.
    pub limit_bytes: i64,
    /// Secrets for the plugin, by the plugin's names for them.
    pub secrets: Labels,
    /// The volume has to be accessible from one of these topologies.
    pub requisite: Vec<Labels>,
    /// The volume should be accessible from these topologies.
    pub preferred: Vec<Labels>,
}

/// How a volume can be shared.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct VolumeAccess {
    /// The number of nodes that can use it at once.
    pub scope: VolumeScope,
    /// The number of tasks that can use it at once.
    pub sharing: VolumeSharing,
}

named_enum!(
    /// The number of nodes that can use a volume at once.
    VolumeScope {
        /// One.
        #[default]
        SingleNode = "single",
        /// Several.
        MultiNode = "multi",
    }
);

named_enum!(
    /// The number of tasks that can use a volume at once.
    VolumeSharing {
        /// One.
        #[default]
        None = "none",
        /// Several readers.
        ReadOnly = "readonly",
        /// Several readers and one writer.
        OneWriter = "onewriter",
        /// Several readers and writers.
        All = "all",
    }
);

named_enum!(
    /// Whether a volume can be used.
    VolumeAvailability {
        /// The volume can be used.
        #[default]
        Active = "active",
        /// New tasks cannot use it.
        Pause = "pause",
        /// No task can use it; current users are rejected.
        Drain = "drain",
    }
);

named_enum!(
    /// The publish state of a volume on a node.
    VolumePublishState {
        /// Waiting to be published.
        #[default]
        PendingPublish = "pending-publish",
        /// Published.
        Published = "published",
        /// Waiting to be unpublished on the node.
        PendingNodeUnpublish = "pending-node-unpublish",
        /// Waiting to be unpublished by the plugin's controller.
        PendingUnpublish = "pending-controller-unpublish",
    }
);

/// The publish status of a volume on one node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub struct VolumePublishStatus {
    /// The node.
    #[serde(rename = "NodeID")]
    pub node_id: NodeId,
    /// The state.
    pub state: VolumePublishState,
}

/// A cluster volume assigned to a mount of a task.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub struct VolumeAttachment {
    /// The volume.
    #[serde(rename = "ID")]
    pub id: VolumeId,
    /// The mount's source.
    pub source: String,
    /// The mount's target.
    pub target: String,
}
