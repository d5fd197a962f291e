//! Ports published in host mode have to be free on the node.

use serde::Serialize;

use super::{Evidence, Filter, FilterChange, FilterContext, Trial, on_nodes};
use crate::manager::scheduler::view::{NodeInfo, host_ports};
use crate::state::message::{Message, placement as message};
use crate::state::model::{PortProtocol, Task};

/// Upstream: `HostPortFilter`.
#[derive(Clone, Debug)]
pub struct HostPortFilter {
    ports: Vec<(PortProtocol, u32)>,
}

/// Another task uses the port on this node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(tag = "kind", rename = "host-port")]
pub struct PortTaken {
    pub protocol: PortProtocol,
    pub port: u32,
}

/// Free the port on the node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(tag = "change", rename = "free-port")]
pub struct FreePort {
    pub protocol: PortProtocol,
    pub port: u32,
}

impl Filter for HostPortFilter {
    type Finding = PortTaken;
    type Change = FreePort;

    fn title() -> Message {
        message::filter_host_ports()
    }

    fn explain(nodes: u32) -> String {
        on_nodes("host-mode port already in use", nodes)
    }

    fn compile(task: &Task) -> Option<Self> {
        let ports: Vec<_> = host_ports(task).collect();
        (!ports.is_empty()).then_some(Self { ports })
    }

    fn check<E: Evidence>(&self, context: &FilterContext<'_>, evidence: &mut E) -> bool {
        let mut is_free = true;
        for &(protocol, port) in &self.ports {
            if context.info.used_host_ports.contains(&(protocol, port)) {
                evidence.failed(|| PortTaken { protocol, port });
                is_free = false;
                if !E::WANTS_ALL {
                    break;
                }
            }
        }
        is_free
    }

    fn describe(taken: &PortTaken) -> Message {
        message::port_taken(&port_text(taken.port, taken.protocol))
    }

    fn changes(finding: &PortTaken, _: &Task, _: &NodeInfo) -> Vec<FreePort> {
        let &PortTaken { protocol, port } = finding;
        vec![FreePort { protocol, port }]
    }
}

impl FilterChange for FreePort {
    fn effort(&self) -> u32 {
        3
    }

    fn describe(&self, node: &str) -> Message {
        message::free_port(&port_text(self.port, self.protocol), node)
    }

    fn apply(&self, trial: &mut Trial) {
        let port = (self.protocol, self.port);
        trial.info.used_host_ports.remove(&port);
    }

    fn moves_others(&self) -> bool {
        true
    }
}

/// Formats a port as `8080/tcp`.
pub(crate) fn port_text(port: u32, protocol: PortProtocol) -> String {
    format!("{port}/{protocol}")
}
