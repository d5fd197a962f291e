//! Local volumes and cluster volumes (moby `api/types/volume`).

use serde::Serialize;

use super::is_default;
use super::object::{Head, Topology};
use super::service::Nothing;
use crate::base::ids::IdTexts;
use crate::state::model::{
    self, Labels, LocalVolume, VolumeAvailability, VolumePublishState, VolumeScope, VolumeSharing,
};

/// A volume.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
#[expect(clippy::struct_field_names, reason = "these are Docker's names")]
pub(crate) struct Volume {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cluster_volume: Option<ClusterVolume>,
    pub created_at: String,
    pub driver: String,
    pub labels: Option<Labels>,
    pub mountpoint: String,
    pub name: String,
    pub options: Option<Labels>,
    pub scope: &'static str,
}

/// `GET /volumes`
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct VolumeList {
    pub volumes: Vec<Volume>,
    pub warnings: Option<Vec<String>>,
}

/// The managers' data about a cluster volume.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct ClusterVolume {
    #[serde(flatten)]
    pub head: Head,
    pub spec: ClusterVolumeSpec,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub publish_status: Vec<PublishStatus>,
    /// Absent until the CSI plugin has created the volume.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub info: Option<VolumeInfo>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct ClusterVolumeSpec {
    #[serde(skip_serializing_if = "String::is_empty")]
    pub group: String,
    pub access_mode: AccessMode,
    pub accessibility_requirements: TopologyRequirement,
    pub capacity_range: CapacityRange,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub secrets: Vec<VolumeSecret>,
    pub availability: VolumeAvailability,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct AccessMode {
    pub scope: VolumeScope,
    pub sharing: VolumeSharing,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mount_volume: Option<Nothing>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub block_volume: Option<Nothing>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct TopologyRequirement {
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub requisite: Vec<Topology>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub preferred: Vec<Topology>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct CapacityRange {
    pub required_bytes: i64,
    pub limit_bytes: i64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct VolumeSecret {
    pub key: String,
    pub secret: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct PublishStatus {
    #[serde(rename = "NodeID")]
    pub node_id: String,
    pub state: VolumePublishState,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct VolumeInfo {
    #[serde(skip_serializing_if = "is_default")]
    pub capacity_bytes: i64,
    #[serde(rename = "VolumeID")]
    pub volume_id: String,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub accessible_topology: Vec<Topology>,
}

/// The directory of a local volume on its node.
pub(crate) fn mountpoint(name: &str) -> String {
    format!("/var/lib/docker/volumes/{name}/_data")
}

fn or_null(labels: &Labels) -> Option<Labels> {
    (!labels.is_empty()).then(|| labels.clone())
}

impl Volume {
    /// A local volume.
    pub(crate) fn of_node(name: &str, volume: &LocalVolume) -> Self {
        Self {
            cluster_volume: None,
            created_at: volume.created_at.to_rfc3339(),
            driver: volume.driver.clone(),
            labels: or_null(&volume.labels),
            mountpoint: mountpoint(name),
            name: name.to_owned(),
            options: or_null(&volume.options),
            scope: "local",
        }
    }

    /// A cluster volume.
    pub(crate) fn of_cluster(volume: &model::Volume, ids: &IdTexts) -> Self {
        let created_at = volume.meta.created_at.to_rfc3339();
        Self {
            cluster_volume: Some(ClusterVolume::of(volume, ids)),
            // The engine prints this time in Go's default format.
            created_at: created_at.replace('T', " ").replace('Z', " +0000 UTC"),
            driver: volume.driver.clone(),
            labels: or_null(&volume.annotations.labels),
            mountpoint: String::new(),
            name: volume.annotations.name.clone(),
            options: or_null(&volume.request.options),
            scope: "global",
        }
    }
}

impl ClusterVolume {
    fn of(volume: &model::Volume, ids: &IdTexts) -> Self {
        let publish_status = volume.publish_status.iter().map(|status| PublishStatus {
            node_id: ids.text(status.node_id),
            state: status.state,
        });
        let is_created = !volume.plugin_volume_id.is_empty();

        Self {
            head: Head::of(ids.text(volume.id), &volume.meta),
            spec: ClusterVolumeSpec::of(volume),
            publish_status: publish_status.collect(),
            info: is_created.then(|| VolumeInfo {
                capacity_bytes: volume.request.required_bytes,
                volume_id: volume.plugin_volume_id.clone(),
                accessible_topology: topologies(&volume.accessible_topology),
            }),
        }
    }
}

impl ClusterVolumeSpec {
    fn of(volume: &model::Volume) -> Self {
        let request = &volume.request;
        let secrets = request.secrets.iter().map(|(key, secret)| VolumeSecret {
            key: key.clone(),
            secret: secret.clone(),
        });

        Self {
            group: volume.group.clone(),
            access_mode: AccessMode {
                scope: volume.access.scope,
                sharing: volume.access.sharing,
                mount_volume: (!request.is_block).then_some(Nothing {}),
                block_volume: request.is_block.then_some(Nothing {}),
            },
            accessibility_requirements: TopologyRequirement {
                requisite: topologies(&request.requisite),
                preferred: topologies(&request.preferred),
            },
            capacity_range: CapacityRange {
                required_bytes: request.required_bytes,
                limit_bytes: request.limit_bytes,
            },
            secrets: secrets.collect(),
            availability: volume.availability,
        }
    }
}

fn topologies(segment_sets: &[Labels]) -> Vec<Topology> {
    segment_sets
        .iter()
        .cloned()
        .map(|segments| Topology { segments })
        .collect()
}
