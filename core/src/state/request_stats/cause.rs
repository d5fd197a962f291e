//! Why requests fail.

use std::sync::Arc;

use serde::Serialize;

/// The cause of a failed request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Cause {
    /// No node passes the load balancer's health check.
    NoNode,
    /// No task of the service accepts connections.
    NoTask,
    /// The target port of the published port is not the one on which the process listens.
    NoPort,
    /// The task is running but not listening yet.
    NotReady,
    /// The task is being stopped and accepts no more connections.
    Stopping,
    /// The task is gone, but the node that received the connection has not learned of it yet.
    Gone,
    /// The process exited while handling the request.
    Ended,
    /// The task is overloaded or too slow.
    Busy,
    /// A node on the way is powered off or partitioned.
    Unreachable,
    /// IPVS has forgotten the connection, because it was idle for too long.
    Idle,
    /// The data path port is closed between the node that received the request and that of the
    /// task.
    DataPath,
    /// The engine of the node that received the request is away, or has not learnt the backends
    /// yet.
    NoEngine,
    /// The task runs, but gossip with its node has stopped, so the node that received the request
    /// has dropped it.
    Gossip,
    /// The published ports have changed, and an engine before 29.7 has failed to add the new tasks.
    PortChange,
    /// A proxy, or a service that the task has called, has failed.
    Upstream,
    /// The proxy has no route for the request.
    NoRoute,
    /// The service is not on the network on which its caller looks for it.
    NoNetwork,
    /// The request has come back to a service that waits for it.
    Cycle,
    /// The port is published in host mode, and only other nodes have a task that accepts
    /// connections.
    NoHostPort,
}

/// Why a request has failed after a task had accepted it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[non_exhaustive]
pub struct UpstreamFault {
    /// The HTTP status; 0 if there was no answer in time.
    pub status: u16,
    /// The service at the end of the chain; empty if there is none.
    pub service: Arc<str>,
    /// What went wrong there.
    pub cause: Cause,
}
