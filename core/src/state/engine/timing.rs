//! Durations of the operations of engines and CSI plugins.
//!
//! The defaults were calibrated on a real swarm of three to five nodes that shared a busy machine
//! with two cores (Engine 20.10, medians). Measured there: 1.01 s from ASSIGNED to RUNNING, 0.55 s
//! from the order to start a prepared task to RUNNING, 1.41 s from the order to stop to SHUTDOWN
//! for a container that exits at once on SIGTERM, 1.49 s from the start of an engine to a ready
//! node. About 0.15 s of each is batching, and 1 s of a stop is the agent's delay; the rest gives
//! the defaults here.
//!
//! Assumed rather than measured: latency and bandwidth of a pull, and that a probe of a health
//! check takes no time unless the image says otherwise. Images declared without a size are on every
//! node.

use serde::{Deserialize, Serialize};

use crate::base::time::MILLISECOND;

/// Duration of each operation of a CSI plugin; an assumption, not a measurement.
pub(crate) const STORAGE_PLUGIN_NS: u64 = 500 * MILLISECOND;

/// Durations of engine operations, in nanoseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct EngineTiming {
    /// Creating a container from a local image: from PREPARING to READY.
    pub container_create_ns: u64,
    /// Starting a container: from STARTING until its process runs.
    pub container_start_ns: u64,
    /// From the stop signal to the exit of a process that handles it at once.
    pub container_stop_ns: u64,
    /// Response time of a registry.
    pub image_pull_latency_ns: u64,
    /// Download rate of a registry, in bytes per second.
    pub image_pull_bytes_per_second: u64,
    /// From a machine's recovery until its engine connects to the managers.
    pub node_boot_ns: u64,
    /// From the first report of an agent until the leader writes it with those that follow. By
    /// default, it does so every 100 ms.
    pub report_delay_ns: Option<u64>,
}

impl Default for EngineTiming {
    fn default() -> Self {
        Self {
            container_create_ns: 450 * MILLISECOND,
            container_start_ns: 400 * MILLISECOND,
            container_stop_ns: 250 * MILLISECOND,
            image_pull_latency_ns: 500 * MILLISECOND,
            image_pull_bytes_per_second: 50 << 20,
            node_boot_ns: 1_490 * MILLISECOND,
            report_delay_ns: None,
        }
    }
}
