//! The published ports of containers.
//!
//! Upstream: moby `libnetwork/portallocator`, `libnetwork/drivers/bridge/port_mapping_linux.go`.

use std::net::IpAddr;

use crate::base::collections::{FlatSet, StableSort as _};
use crate::docker::daemon::NO_NODE;
use crate::manager::control::{GrpcCode, Refusal};
use crate::node::agent::{ContainerOf, Listening, Standalone};
use crate::state::api::{ContainerSettings, PortSummary, parse_port_key};
use crate::state::context::Context;
use crate::state::engine::{BoundPort, endpoint_error};
use crate::state::model::{PortConfig, PortProtocol, PublishMode, TaskSpec};
use crate::swarm::Swarm;

/// The host port that leaves the choice to the engine.
const EPHEMERAL: u32 = 0;

/// A port to publish.
pub(super) struct RequestedBinding {
    target_port: u32,
    protocol: PortProtocol,
    address: Option<IpAddr>,
    /// The first host port to try.
    first_port: u32,
    /// The last host port to try.
    last_port: u32,
}

impl RequestedBinding {
    fn bound_to(&self, published_port: u32) -> BoundPort {
        BoundPort {
            port: PortConfig {
                protocol: self.protocol,
                target_port: self.target_port,
                published_port,
                publish_mode: PublishMode::Host,
            },
            address: self.address,
        }
    }
}

/// Parses the port bindings.
pub(super) fn parse_bindings(
    settings: &ContainerSettings,
) -> Result<Vec<RequestedBinding>, String> {
    let invalid = |text: &str| format!("invalid port specification: {text:?}");
    let mut requests = Vec::new();
    for (key, bindings) in &settings.host.port_bindings {
        for binding in bindings.iter().flatten() {
            let (target_port, protocol) = parse_port_key(key).ok_or_else(|| invalid(key))?;
            let (first_port, last_port) =
                parse_range(&binding.host_port).ok_or_else(|| invalid(&binding.host_port))?;
            requests.push(RequestedBinding {
                target_port,
                protocol,
                address: binding.host_ip.parse().ok(),
                first_port,
                last_port,
            });
        }
    }
    Ok(requests)
}

/// Parses `FIRST[-LAST]`.
fn parse_range(text: &str) -> Option<(u32, u32)> {
    let parse_port = |part: &str| part.parse::<u16>().ok().map(u32::from);
    match text.split_once('-').unwrap_or((text, text)) {
        ("" | "0", _) => Some((EPHEMERAL, EPHEMERAL)),
        (first, last) => Some((parse_port(first)?, parse_port(last)?)),
    }
}

/// The ports that a container exposes: by its settings, and by its image.
fn exposed(context: &Context, view: &ContainerOf<'_>) -> FlatSet<(u32, PortProtocol)> {
    let keys = view
        .standalone
        .iter()
        .flat_map(|standalone| standalone.settings.config.exposed_ports.keys());
    let mut ports: FlatSet<_> = keys.filter_map(|key| parse_port_key(key)).collect();

    // A spec with only the image, so that nothing else about the container counts.
    let mut image = TaskSpec::default();
    let origin = view.spec.container.origin();
    origin.clone_into(&mut image.container.image);
    if let Listening::On(port) = Listening::of(&context.settings, &image, None) {
        ports.insert((port, PortProtocol::Tcp));
    }
    ports
}

/// Chooses the host ports of a container that starts, without reserving them. `endpoint_id` is only
/// for the error message.
pub(super) fn plan(
    swarm: &Swarm,
    standalone: &Standalone,
    endpoint_id: &str,
) -> Result<Vec<BoundPort>, Refusal> {
    let mut requests = parse_bindings(&standalone.settings).map_err(Refusal::invalid)?;
    if standalone.settings.host.publish_all_ports {
        request_exposed_ports(&swarm.kernel, standalone, &mut requests);
    }
    if requests.is_empty() {
        return Ok(Vec::new());
    }

    // A container that is restarted gives up its own ports first.
    let mut table = swarm.kernel.ports.clone();
    table.hold(&standalone.host, standalone.task.id, Vec::new());
    let busy = ports_of_other_tasks(swarm, standalone);
    let allocate = |ports: &[BoundPort]| table.allocate(&standalone.host, ports, &busy);

    let mut chosen = Vec::new();
    for request in requests {
        let free_port = (request.first_port..request.last_port).find(|&port| {
            let mut attempt = chosen.clone();
            attempt.push(request.bound_to(port));
            allocate(&attempt).is_ok()
        });
        // If the last port is taken too, the final allocation reports it.
        chosen.push(request.bound_to(free_port.unwrap_or(request.last_port)));
    }

    allocate(&chosen).map_err(|why| {
        let message = endpoint_error(&standalone.name, endpoint_id, &why);
        Refusal::new(GrpcCode::Unknown, message)
    })
}

/// `--publish-all`: requests an ephemeral port for each exposed port that has no binding.
fn request_exposed_ports(
    context: &Context,
    standalone: &Standalone,
    requests: &mut Vec<RequestedBinding>,
) {
    for (target_port, protocol) in exposed(context, &standalone.view()) {
        let is_requested = requests
            .iter()
            .any(|request| request.target_port == target_port && request.protocol == protocol);
        if !is_requested {
            requests.push(RequestedBinding {
                target_port,
                protocol,
                address: None,
                first_port: EPHEMERAL,
                last_port: EPHEMERAL,
            });
        }
    }
}

/// The host ports of the tasks that run on the machine of a container.
fn ports_of_other_tasks(swarm: &Swarm, standalone: &Standalone) -> Vec<BoundPort> {
    swarm
        .task_containers(standalone.task.node_id.unwrap_or(NO_NODE))
        .filter(|view| view.task != standalone.task.id && view.container.runs_at(swarm.kernel.now))
        .flat_map(|view| view.ports)
        .filter(|port| port.publish_mode == PublishMode::Host)
        .copied()
        .map(BoundPort::from)
        .collect()
}

/// The ports of a running container, in the order of `docker ps`.
pub(super) fn summaries(swarm: &Swarm, view: &ContainerOf<'_>) -> Vec<PortSummary> {
    let context = &swarm.kernel;
    if !view.container.runs_at(context.now) {
        return Vec::new();
    }

    let standalone_ports = view
        .standalone
        .into_iter()
        .flat_map(|standalone| context.ports.held(&standalone.host))
        .filter(|(owner, _)| *owner == view.task)
        .map(|(_, bound)| (&bound.port, bound.address));
    let task_ports = view.ports.iter().map(|port| (port, None));

    let mut shown = Vec::new();
    let mut unpublished = exposed(context, view);
    for (port, address) in standalone_ports.chain(task_ports) {
        // The routing mesh publishes ports on the load balancer, not on the container.
        if port.publish_mode == PublishMode::Ingress {
            continue;
        }
        unpublished.remove(&(port.target_port, port.protocol));
        shown.extend(published_summaries(port, address));
    }

    // A port that is only exposed is listed without a host address and with the host port 0.
    for (private_port, protocol) in unpublished {
        shown.push(PortSummary {
            ip: None,
            private_port,
            public_port: 0,
            protocol,
        });
    }
    shown.order_by_key(|port| (port.private_port, port.protocol.as_str()));
    shown
}

/// An entry for each host address of a port. Without an address, it is bound in IPv4 and IPv6.
fn published_summaries(
    port: &PortConfig,
    address: Option<IpAddr>,
) -> impl Iterator<Item = PortSummary> {
    let addresses = match address {
        Some(address) => vec![address.to_string()],
        None => vec!["0.0.0.0".to_owned(), "::".to_owned()],
    };
    addresses.into_iter().map(move |ip| PortSummary {
        ip: Some(ip),
        private_port: port.target_port,
        public_port: port.published_port,
        protocol: port.protocol,
    })
}
