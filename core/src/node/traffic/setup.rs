//! The declaration of a client: its target and behaviour.

use serde::{Deserialize, Serialize};

use crate::base::diagnostic::Span;
use crate::base::time::{SECOND, SimTime};
use crate::base::units::{Duration, Rate};
use crate::state::model::PortProtocol;

/// A client that sends requests.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClientSetup {
    /// The client's name.
    pub name: String,
    /// The client's target.
    pub target: TrafficTarget,
    /// TCP or UDP.
    pub protocol: PortProtocol,
    /// The `Host` header of its requests; empty for the only host that a proxy has routes for.
    pub host: String,
    /// The path of its requests; empty if it only connects.
    pub path: String,
    /// Requests per second.
    pub rate: Rate,
    /// The distribution of requests over time.
    pub arrivals: Arrivals,
    /// When it starts.
    pub from: SimTime,
    /// When it stops.
    pub until: SimTime,
    /// The interval of health checks by an external load balancer.
    pub check_every: Option<Duration>,
    /// The number of persistent connections; 0 to open one per request.
    pub keep_alive: u32,
    /// The interval of TCP keepalive probes on an idle connection.
    pub tcp_keepalive: Option<Duration>,
    /// The request timeout.
    pub timeout: Duration,
    /// The maximum number of retries.
    pub retries: u32,
    /// The delay before a retry.
    pub retry_after: Duration,
    /// Whether each request is logged.
    pub log: bool,
    /// The client's position in the file.
    pub span: Span,
}

impl ClientSetup {
    /// A client with a timeout of 10 s that sends no requests by itself.
    pub(crate) fn new(name: String, target: TrafficTarget) -> Self {
        Self {
            name,
            target,
            protocol: PortProtocol::Tcp,
            host: String::new(),
            path: "/".to_owned(),
            rate: Rate(0),
            arrivals: Arrivals::Constant,
            from: SimTime::ZERO,
            until: SimTime::ZERO,
            check_every: None,
            keep_alive: 0,
            tcp_keepalive: None,
            timeout: Duration(10 * SECOND),
            retries: 0,
            retry_after: Duration(0),
            log: false,
            span: Span::default(),
        }
    }

    pub(super) fn is_udp(&self) -> bool {
        self.protocol == PortProtocol::Udp
    }
}

/// The target of a client's requests.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TrafficTarget {
    /// A published port, from outside of the swarm.
    Port {
        /// The port.
        port: u32,
        /// The names of the nodes that receive requests in turn; empty for all nodes.
        nodes: Vec<String>,
    },
    /// A service name, from a container in its network.
    Name {
        /// The service name.
        service: String,
        /// The node on which the client runs.
        on: String,
        /// How long the client caches the resolved address.
        remembers: Duration,
    },
}

/// The distribution of requests over time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Arrivals {
    /// At constant intervals.
    #[default]
    Constant,
    /// At random intervals, as from many independent clients.
    Poisson,
}
