//! Small requests and responses about the containers, networks and volumes of one engine (moby
//! `api/types`).
#![expect(missing_docs, reason = "the fields are those of the Docker API")]

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::{ContainerSummary, EndpointSettings, Volume, ZERO_TIME};
use crate::base::time::SimTime;
use crate::state::model::Labels;

/// The response to `POST /containers/create`.
#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct ContainerCreated {
    pub id: String,
    pub warnings: Vec<String>,
}

/// The response to `POST /containers/{id}/wait`.
#[derive(Clone, Copy, Debug, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct Waited {
    pub status_code: i32,
}

/// Standard input for `POST /containers/{id}/attach`. A real client sends it over the upgraded
/// connection; as a body it can be saved and replayed.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct Input {
    pub stdin: String,
    /// Whether the client has closed its side.
    pub close: bool,
}

/// `GET /containers/{id}/top`
#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Top {
    pub processes: Vec<[String; 8]>,
    pub titles: [&'static str; 8],
}

/// An entry of `GET /containers/{id}/changes`.
#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct FileChange {
    pub path: String,
    /// 0 for changed, 1 for added, 2 for deleted.
    pub kind: u8,
}

/// `POST /networks/{id}/connect` and `disconnect`
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(crate) struct Connect {
    pub container: String,
    pub endpoint_config: EndpointSettings,
}

/// `POST /volumes/create`
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(crate) struct VolumeCreate {
    pub name: String,
    pub driver: String,
    pub driver_opts: Labels,
    pub labels: Labels,
    pub cluster_volume_spec: Option<Value>,
}

/// The response to a prune request; each kind has one of the lists.
#[derive(Clone, Debug, Default, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Pruned {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub containers_deleted: Option<Vec<String>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub networks_deleted: Option<Vec<String>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub volumes_deleted: Option<Vec<String>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub space_reclaimed: Option<u64>,
}

/// `GET /system/df`
#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct DiskUsage {
    pub layers_size: u64,
    pub images: Vec<super::ImageSummary>,
    pub containers: Vec<ContainerUsage>,
    pub volumes: Vec<VolumeUsage>,
    pub build_cache: [(); 0],
}

#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct ContainerUsage {
    #[serde(flatten)]
    pub container: ContainerSummary,
    pub size_rw: u64,
}

#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct VolumeUsage {
    #[serde(flatten)]
    pub volume: Volume,
    pub usage_data: UsageData,
}

#[derive(Clone, Copy, Debug, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct UsageData {
    pub ref_count: usize,
    pub size: u64,
}

/// The resource usage of a container, as far as it is modelled.
#[derive(Clone, Debug)]
pub(crate) struct Stats {
    pub id: String,
    pub name: String,
    pub read: SimTime,
    pub cpus: u64,
    pub pids: u32,
    pub memory_bytes: u64,
    pub limit_bytes: u64,
}

impl Stats {
    /// `GET /containers/{id}/stats`. The counters that are not modelled are zero.
    pub(crate) fn to_json(&self) -> Value {
        json!({
            "name": format!("/{}", self.name),
            "id": self.id,
            "read": self.read.to_rfc3339(),
            "preread": ZERO_TIME,
            "pids_stats": {"current": self.pids},
            "blkio_stats": {
                "io_service_bytes_recursive": [],
                "io_serviced_recursive": null,
                "io_queue_recursive": null,
                "io_service_time_recursive": null,
                "io_wait_time_recursive": null,
                "io_merged_recursive": null,
                "io_time_recursive": null,
                "sectors_recursive": null,
            },
            "num_procs": 0,
            "storage_stats": {},
            "cpu_stats": self.cpu_stats(self.read.as_nanos().saturating_mul(self.cpus)),
            "precpu_stats": self.cpu_stats(0),
            "memory_stats": {"usage": self.memory_bytes, "limit": self.limit_bytes},
            "networks": {"eth0": {
                "rx_bytes": 0, "rx_packets": 0, "rx_errors": 0, "rx_dropped": 0,
                "tx_bytes": 0, "tx_packets": 0, "tx_errors": 0, "tx_dropped": 0,
            }},
        })
    }

    fn cpu_stats(&self, system_usage_ns: u64) -> Value {
        json!({
            "cpu_usage": {"total_usage": 0, "usage_in_kernelmode": 0, "usage_in_usermode": 0},
            "system_cpu_usage": system_usage_ns,
            "online_cpus": self.cpus,
            "throttling_data": {"periods": 0, "throttled_periods": 0, "throttled_time": 0},
        })
    }
}
