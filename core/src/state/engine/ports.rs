//! The ports of machines that lead to containers.
//!
//! Upstream: moby `libnetwork/portallocator/portallocator.go`, `libnetwork/endpoint.go`. The
//! scheduler knows only the fixed ports of tasks; every other conflict shows when the container
//! starts.

use std::net::{IpAddr, Ipv4Addr};

use crate::base::collections::{CopyOnWrite, FlatMap};
use crate::base::ids::TaskId;
use crate::state::model::{PortConfig, PortProtocol};

/// The default `ip_local_port_range` of Linux.
const EPHEMERAL_FIRST: u32 = 32_768;
const EPHEMERAL_LAST: u32 = 60_999;

/// A port of a machine that leads to a container.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BoundPort {
    /// The port. A published port of 0 asks for any free one.
    pub port: PortConfig,
    /// The address that it is bound to; none for all.
    pub address: Option<IpAddr>,
}

impl BoundPort {
    /// Whether this port keeps another one from being bound.
    fn blocks(&self, number: u32, protocol: PortProtocol, address: Option<IpAddr>) -> bool {
        if self.port.published_port != number || self.port.protocol != protocol {
            return false;
        }
        match (self.address, address) {
            (Some(bound), Some(wanted)) => {
                let is_same_family = bound.is_ipv4() == wanted.is_ipv4();
                let has_wildcard = bound.is_unspecified() || wanted.is_unspecified();
                is_same_family && (bound == wanted || has_wildcard)
            }
            // A port without an address is bound to all of them.
            _ => true,
        }
    }
}

impl From<PortConfig> for BoundPort {
    fn from(port: PortConfig) -> Self {
        Self {
            port,
            address: None,
        }
    }
}

/// The ports of all machines that are not held by tasks, by hostname.
#[derive(Clone, Debug, Default)]
pub struct HostPorts(CopyOnWrite<FlatMap<String, MachinePorts>>);

#[derive(Clone, Debug, Default)]
struct MachinePorts {
    /// Ports with their standalone container; none for those that the scenario takes.
    held: Vec<(Option<TaskId>, BoundPort)>,
    /// The ephemeral port that was bound last.
    last: FlatMap<PortProtocol, u32>,
}

impl HostPorts {
    /// Takes a port for the whole run, for all protocols.
    pub fn take(&mut self, host: &str, published_port: u32) {
        let held = &mut self.0.entry(host.to_owned()).or_default().held;
        for &protocol in PortProtocol::ALL {
            let port = PortConfig {
                protocol,
                published_port,
                ..PortConfig::default()
            };
            held.push((None, port.into()));
        }
    }

    /// Returns the ports that a container gets if it starts now, without taking them. `busy` are
    /// those of running tasks.
    pub(crate) fn allocate(
        &self,
        host: &str,
        wanted: &[BoundPort],
        busy: &[BoundPort],
    ) -> Result<Vec<BoundPort>, String> {
        let unused = MachinePorts::default();
        let machine = self.0.get(host).unwrap_or(&unused);
        let mut last_ephemeral = machine.last.clone();
        let mut bound = Vec::with_capacity(wanted.len());

        for &BoundPort { mut port, address } in wanted {
            let is_free = |number: &u32| {
                let held = machine.held.iter().map(|(_, port)| port);
                let mut taken = held.chain(busy).chain(&bound);
                !taken.any(|other| other.blocks(*number, port.protocol, address))
            };

            if port.published_port == 0 {
                // Starting after the end of the range makes the first search begin at its start.
                let last = last_ephemeral
                    .entry(port.protocol)
                    .or_insert(EPHEMERAL_LAST);
                *last = ephemeral_ports_after(*last)
                    .find(is_free)
                    .ok_or("all ports are allocated")?;
                port.published_port = *last;
            } else if !is_free(&port.published_port) {
                let ip = address.unwrap_or(Ipv4Addr::UNSPECIFIED.into());
                let number = port.published_port;
                return Err(format!(
                    "Bind for {ip}:{number} failed: port is already allocated"
                ));
            }
            bound.push(BoundPort { port, address });
        }
        Ok(bound)
    }

    /// Continues the search for ephemeral ports after these.
    pub fn advance(&mut self, host: &str, ports: &[BoundPort]) {
        for BoundPort { port, .. } in ports {
            if (EPHEMERAL_FIRST..=EPHEMERAL_LAST).contains(&port.published_port) {
                let machine = self.0.entry(host.to_owned()).or_default();
                machine.last.insert(port.protocol, port.published_port);
            }
        }
    }

    /// The ports of the standalone containers of a machine.
    pub fn held(&self, host: &str) -> impl Iterator<Item = (TaskId, &BoundPort)> {
        self.0
            .get(host)
            .into_iter()
            .flat_map(|machine| &machine.held)
            .filter_map(|(owner, port)| owner.map(|container| (container, port)))
    }

    /// Replaces the ports of a standalone container.
    pub fn hold(&mut self, host: &str, container: TaskId, ports: Vec<BoundPort>) {
        self.advance(host, &ports);
        let held = &mut self.0.entry(host.to_owned()).or_default().held;
        held.retain(|(owner, _)| *owner != Some(container));
        held.extend(ports.into_iter().map(|port| (Some(container), port)));
    }
}

/// All ephemeral ports in the order in which they are tried. The search goes on after the last one
/// that was bound, so a replaced container gets another port.
fn ephemeral_ports_after(last: u32) -> impl Iterator<Item = u32> {
    (last + 1..=EPHEMERAL_LAST).chain(EPHEMERAL_FIRST..=last)
}

/// The error of a start that could not bind a port.
pub(crate) fn endpoint_error(container: &str, endpoint_id: &str, why: &str) -> String {
    format!(
        "failed to set up container networking: driver failed programming external connectivity on \
         endpoint {container} ({endpoint_id}): {why}"
    )
}
