//! The timing section: how long operations take.

use serde::{Deserialize, Serialize};

use crate::base::units::{Bandwidth, Duration};

/// How long operations take. The defaults were measured on a real swarm unless stated otherwise.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Timing {
    /// Creating a container from a local image; 450ms by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub container_create: Option<Duration>,
    /// Starting a created container until its process runs; 400ms by default. Images can override
    /// it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub container_start: Option<Duration>,
    /// Stopping a container whose process exits at once on SIGTERM; 250ms by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub container_stop: Option<Duration>,
    /// Download rate of images per node, in bytes per second; 50MiB by default (an assumption, not
    /// a measurement).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub image_pull_bandwidth: Option<Bandwidth>,
    /// Response time of a registry, whether it has the image or not; 500ms by default (an
    /// assumption, not a measurement).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub image_pull_latency: Option<Duration>,
    /// One-way latency between two hosts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub network_latency: Option<Duration>,
    /// Heartbeat interval of the nodes (docker's default is 5s).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub heartbeat_period: Option<Duration>,
    /// Time from the recovery of a crashed node until its engine is running; 1.49s by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub node_boot: Option<Duration>,
}

impl Timing {
    /// Whether nothing is set.
    pub fn is_default(&self) -> bool {
        *self == Self::default()
    }
}
