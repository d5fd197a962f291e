//! The published ports of containers.
//!
//! Upstream: moby `libnetwork/portallocator`, `libnetwork/drivers/bridge/port_mapping_linux.go`.

use std::net::IpAddr;

use crate::agent::{ContainerOf, Listening, Standalone};
use crate::api::{ContainerSettings, PortSummary, parse_port_key};
use crate::collections::Order as _;
use crate::context::Context;
use crate::control::{Code, Refusal};
use crate::engine::HostPort;
use crate::ids::TaskId;
use crate::model::{PortConfig, PortProtocol, PublishMode, TaskSpec};
use crate::swarm::Swarm;
use crate::terminal::NO_NODE;

/// The ports that the engine chooses from (`net.ipv4.ip_local_port_range`).
const EPHEMERAL: (u32, u32) = (32_768, 60_999);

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
fn exposed(context: &Context, it: &Standalone) -> Vec<(u32, PortProtocol)> {
    let mut ports: Vec<_> = it
        .settings
        .config
        .exposed_ports
        .keys()
        .filter_map(|key| parse_port_key(key))
        .collect();
    let mut image = TaskSpec::default();
    image.container.image.clone_from(&it.settings.config.image);
    if let Listening::On(port) = Listening::of(&context.settings, &image, it.task.id) {
        ports.push((port, PortProtocol::Tcp));
    }
    ports
}

/// Chooses the host ports of a container that starts.
pub(super) fn plan(
    swarm: &Swarm,
    it: &Standalone,
    endpoint: &str,
) -> Result<Vec<HostPort>, Refusal> {
    let mut wanted = wanted(&it.settings).map_err(Refusal::invalid)?;
    for target in exposed(&swarm.kernel, it) {
        if it.settings.host.publish_all_ports && wanted.iter().all(|it| it.target != target) {
            wanted.push(Wanted {
                target,
                address: None,
                range: EPHEMERAL,
            });
        }
    }
    let bound = |container: TaskId, port: PortConfig, address| HostPort {
        host: it.host.clone(),
        container,
        port,
        address,
    };
    let mut taken = swarm.kernel.hosts.ports.clone();
    let tasks = swarm.containers(it.task.node_id.unwrap_or(NO_NODE));
    for of in tasks.filter(|of| of.container.runs_at(swarm.kernel.now)) {
        let ports = of
            .ports
            .iter()
            .filter(|port| port.publish_mode == PublishMode::Host);
        taken.extend(ports.map(|port| bound(of.task, *port, None)));
    }
    taken.retain(|other| other.host == it.host && other.container != it.task.id);
    let others = taken.len();
    for Wanted {
        target: (target_port, protocol),
        address,
        range: (first, last),
    } in wanted
    {
        let mut candidates = (first..=last).map(|published_port| {
            let port = PortConfig {
                protocol,
                target_port,
                published_port,
                publish_mode: PublishMode::Host,
            };
            bound(it.task.id, port, address)
        });
        let Some(free) = candidates.find(|own| !taken.iter().any(|other| own.collides(other)))
        else {
            let why = if first == last {
                format!(
                    "Bind for {}:{first} failed: port is already allocated",
                    address.unwrap_or([0; 4].into())
                )
            } else {
                "all ports are allocated".to_owned()
            };
            let message = format!(
                "driver failed programming external connectivity on endpoint {} ({endpoint}): {why}",
                it.name
            );
            return Err(Refusal::new(Code::Unknown, message));
        };
        taken.push(free);
    }
    Ok(taken.split_off(others))
}

/// Replaces the host ports that a container holds.
pub(super) fn bind(context: &mut Context, it: &Standalone, ports: Vec<HostPort>) {
    context
        .hosts
        .ports
        .retain(|port| port.container != it.task.id);
    context.hosts.ports.extend(ports);
}

/// The ports of a running container, in the order of `docker ps`.
pub(super) fn shown(swarm: &Swarm, of: &ContainerOf<'_>) -> Vec<PortSummary> {
    let context = &swarm.kernel;
    if !of.container.runs_at(context.now) {
        return Vec::new();
    }
    let bound = context
        .hosts
        .ports
        .iter()
        .filter(|it| it.container == of.task);
    let published = bound
        .map(|it| (&it.port, it.address))
        .chain(of.ports.iter().map(|port| (port, None)));
    let mut shown = Vec::new();
    let mut exposed = of
        .standalone
        .map(|it| exposed(context, it))
        .unwrap_or_default();
    for (port, address) in published {
        // The routing mesh publishes ports on the load balancer, not on the container.
        if port.publish_mode == PublishMode::Ingress {
            exposed.push((port.target_port, port.protocol));
            continue;
        }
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
    for (private_port, protocol) in exposed {
        if shown
            .iter()
            .all(|it| (it.private_port, it.protocol) != (private_port, protocol))
        {
            shown.push(PortSummary {
                ip: None,
                private_port,
                public_port: 0,
                protocol,
            });
        }
    }
    shown.order_by_key(|port| (port.private_port, port.protocol.as_str()));
    shown
}
