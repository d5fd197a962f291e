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

/// The range that leaves the choice to the engine.
const EPHEMERAL: (u32, u32) = (0, 0);

/// A port to publish.
pub(super) struct Wanted {
    target: (u32, PortProtocol),
    address: Option<IpAddr>,
    /// The first and the last host port to try.
    range: (u32, u32),
}

/// Parses the port bindings.
pub(super) fn wanted(settings: &ContainerSettings) -> Result<Vec<Wanted>, String> {
    let wrong = |text: &str| format!("invalid port specification: {text:?}");
    let mut wanted = Vec::new();
    for (key, bindings) in &settings.host.port_bindings {
        for binding in bindings.iter().flatten() {
            let text = binding.host_port.as_str();
            let number = |part: &str| part.parse::<u16>().map(u32::from).map_err(|_| wrong(text));
            wanted.push(Wanted {
                target: parse_port_key(key).ok_or_else(|| wrong(key))?,
                address: binding.host_ip.parse().ok(),
                range: match text.split_once('-').unwrap_or((text, text)) {
                    ("" | "0", _) => EPHEMERAL,
                    (first, last) => (number(first)?, number(last)?),
                },
            });
        }
    }
    Ok(wanted)
}

/// The ports that a container exposes: by its settings, and by its image.
fn exposed(context: &Context, of: &ContainerOf<'_>) -> FlatSet<(u32, PortProtocol)> {
    let keys = of
        .standalone
        .iter()
        .flat_map(|it| it.settings.config.exposed_ports.keys());
    let mut ports: FlatSet<_> = keys.filter_map(|key| parse_port_key(key)).collect();
    let mut image = TaskSpec::default();
    of.spec
        .container
        .origin()
        .clone_into(&mut image.container.image);
    if let Listening::On(port) = Listening::of(&context.settings, &image, None) {
        ports.insert((port, PortProtocol::Tcp));
    }
    ports
}

/// Chooses the host ports of a container that starts.
pub(super) fn plan(
    swarm: &Swarm,
    it: &Standalone,
    endpoint: &str,
) -> Result<Vec<BoundPort>, Refusal> {
    let mut wanted = wanted(&it.settings).map_err(Refusal::invalid)?;
    for target in exposed(&swarm.kernel, &it.view()) {
        if it.settings.host.publish_all_ports && wanted.iter().all(|it| it.target != target) {
            wanted.push(Wanted {
                target,
                address: None,
                range: EPHEMERAL,
            });
        }
    }
    if wanted.is_empty() {
        return Ok(Vec::new());
    }
    // A container that is restarted gives up its own ports first.
    let mut table = swarm.kernel.ports.clone();
    table.hold(&it.host, it.task.id, Vec::new());
    let others = swarm
        .task_containers(it.task.node_id.unwrap_or(NO_NODE))
        .filter(|of| of.task != it.task.id && of.container.runs_at(swarm.kernel.now));
    let ports = others
        .flat_map(|of| of.ports)
        .filter(|port| port.publish_mode == PublishMode::Host);
    let busy: Vec<BoundPort> = ports.copied().map(BoundPort::from).collect();
    let allocate = |ports: &[BoundPort]| table.allocate(&it.host, ports, &busy);
    let mut chosen = Vec::new();
    for Wanted {
        target: (target_port, protocol),
        address,
        range: (first, last),
    } in wanted
    {
        let candidate = |published_port| BoundPort {
            port: PortConfig {
                protocol,
                target_port,
                published_port,
                publish_mode: PublishMode::Host,
            },
            address,
        };
        let free = (first..last)
            .find(|&port| allocate(&[&chosen[..], &[candidate(port)]].concat()).is_ok());
        chosen.push(candidate(free.unwrap_or(last)));
    }
    allocate(&chosen)
        .map_err(|why| Refusal::new(GrpcCode::Unknown, endpoint_error(&it.name, endpoint, &why)))
}

/// The ports of a running container, in the order of `docker ps`.
pub(super) fn shown(swarm: &Swarm, of: &ContainerOf<'_>) -> Vec<PortSummary> {
    let context = &swarm.kernel;
    if !of.container.runs_at(context.now) {
        return Vec::new();
    }
    let bound = of
        .standalone
        .into_iter()
        .flat_map(|it| context.ports.held(&it.host))
        .filter(|(id, _)| *id == of.task);
    let published = bound
        .map(|(_, it)| (&it.port, it.address))
        .chain(of.ports.iter().map(|port| (port, None)));
    let mut shown = Vec::new();
    let mut exposed = exposed(context, of);
    for (port, address) in published {
        // The routing mesh publishes ports on the load balancer, not on the container.
        if port.publish_mode == PublishMode::Ingress {
            continue;
        }
        exposed.remove(&(port.target_port, port.protocol));
        let addresses = address.map_or_else(
            || vec!["0.0.0.0".to_owned(), "::".to_owned()],
            |it| vec![it.to_string()],
        );
        shown.extend(addresses.into_iter().map(|ip| PortSummary {
            ip: Some(ip),
            private_port: port.target_port,
            public_port: port.published_port,
            protocol: port.protocol,
        }));
    }
    shown.extend(
        exposed
            .into_iter()
            .map(|(private_port, protocol)| PortSummary {
                ip: None,
                private_port,
                public_port: 0,
                protocol,
            }),
    );
    shown.order_by_key(|port| (port.private_port, port.protocol.as_str()));
    shown
}
