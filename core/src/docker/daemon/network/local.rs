//! The networks of one engine: the predefined ones, and bridge networks that users create.
//!
//! Upstream: moby `daemon/network.go`, `libnetwork/ipamutils/utils.go`,
//! `libnetwork/ipams/defaultipam`.

use std::net::Ipv4Addr;

use crate::base::collections::{BTreeMap, CollectTree as _};
use crate::base::ids::{NodeId, engine_id};
use crate::docker::cli::network::check_ranges;
use crate::docker::daemon::{NO_NODE, find};
use crate::manager::control::{GrpcCode, Refusal};
use crate::node::agent::container_id;
use crate::state::api::{EndpointResource, IpamInspect, IpamRange, NetworkInspect as Shown};
use crate::state::context::Context;
use crate::state::engine::{LocalNetwork, is_predefined_network};
use crate::state::model::{Cidr, IpamConfig, NetworkSpec};

/// A local network of an engine: name, driver, subnet (`172.<n>.0.0/16`), options.
type OwnNetwork = (
    &'static str,
    &'static str,
    Option<u8>,
    &'static [(&'static str, &'static str)],
);

/// The local networks of every engine.
const OWN: [OwnNetwork; 4] = [
    (
        "bridge",
        "bridge",
        Some(17),
        &[
            ("com.docker.network.bridge.default_bridge", "true"),
            ("com.docker.network.bridge.enable_icc", "true"),
            ("com.docker.network.bridge.enable_ip_masquerade", "true"),
            ("com.docker.network.bridge.host_binding_ipv4", "0.0.0.0"),
            ("com.docker.network.bridge.name", "docker0"),
            ("com.docker.network.driver.mtu", "1500"),
        ],
    ),
    (
        "docker_gwbridge",
        "bridge",
        Some(18),
        &[
            ("com.docker.network.bridge.enable_icc", "false"),
            ("com.docker.network.bridge.enable_ip_masquerade", "true"),
            ("com.docker.network.bridge.name", "docker_gwbridge"),
        ],
    ),
    ("host", "host", None, &[]),
    ("none", "null", None, &[]),
];

/// The network through which tasks reach the outside. Only nodes of a swarm have it.
const GATEWAY: &str = "docker_gwbridge";

/// Whether a request is for a bridge network of one engine.
pub(in crate::docker::daemon) fn is_meant(spec: &NetworkSpec, scope: &str) -> bool {
    matches!(spec.driver_name.as_str(), "" | "bridge") && !spec.ingress && scope != "swarm"
}

/// The networks that exist without a command.
fn built_in(context: &Context, at: NodeId, host: &str) -> [LocalNetwork; 4] {
    // The ids must not change when the machine joins a swarm, since containers stay connected.
    let first = context.hosts.first_nodes.get(host).copied().unwrap_or(at);
    let owner = if first == NO_NODE {
        host.to_owned()
    } else {
        first.0.to_string()
    };
    OWN.map(|(name, driver, subnet, options)| {
        let ipam = subnet.map(|second| IpamConfig {
            subnet: format!("172.{second}.0.0/16"),
            gateway: format!("172.{second}.0.1"),
            range: String::new(),
        });
        let mut spec = NetworkSpec {
            driver_name: driver.to_owned(),
            driver_options: options
                .iter()
                .map(|&(key, value)| (key.to_owned(), value.to_owned()))
                .collect_tree(),
            ipam: ipam.into_iter().collect(),
            ..NetworkSpec::default()
        };
        name.clone_into(&mut spec.annotations.name);
        LocalNetwork {
            id: engine_id(
                context.settings.seed,
                &format!("network {name} of node {owner}"),
            ),
            spec,
            created_at: context
                .store
                .node(first)
                .map(|node| node.meta.created_at)
                .unwrap_or_default(),
        }
    })
}

/// The local networks of a machine, without their containers.
pub(in crate::docker::daemon) fn all(context: &Context, at: NodeId, host: &str) -> Vec<Shown> {
    let created = context
        .hosts
        .networks
        .get(host)
        .into_iter()
        .flatten()
        .cloned();
    let built_in = built_in(context, at, host)
        .into_iter()
        .filter(|it| at != NO_NODE || it.spec.annotations.name != GATEWAY);
    let shown = |LocalNetwork {
                     id,
                     spec,
                     created_at,
                 }| Shown {
        id,
        name: spec.annotations.name,
        created: created_at,
        scope: "local",
        driver: spec.driver_name,
        enable_ipv4: true,
        ipam: IpamInspect {
            driver: "default",
            options: None,
            // The networks `host` and `none` have no addresses of their own.
            config: (!spec.ipam.is_empty())
                .then(|| spec.ipam.iter().map(IpamRange::from).collect()),
        },
        internal: spec.internal,
        attachable: spec.attachable,
        options: spec.driver_options,
        labels: Some(spec.annotations.labels),
        ..Shown::default()
    };
    built_in.chain(created).map(shown).collect()
}

/// The standalone containers of a machine in a network, by id.
pub(super) fn endpoints(
    context: &Context,
    host: &str,
    network: &str,
) -> BTreeMap<String, EndpointResource> {
    let own = context
        .hosts
        .endpoints_in(network)
        .filter(|it| it.host == host);
    own.map(|it| {
        (
            container_id(context.settings.seed, it.container),
            EndpointResource::new(it.name.clone(), it.id.clone(), it.address),
        )
    })
    .collect_tree()
}

/// The name of a local network that is not predefined, on the machine at which the current command
/// runs.
pub(in crate::docker::daemon) fn name_of(context: &Context, text: &str) -> Option<String> {
    if text == GATEWAY {
        return Some(text.to_owned());
    }
    let created = context
        .hosts
        .networks
        .get(&context.hosts.current.hostname)?;
    let found = find::among(created, "network", text, |it| {
        (&it.id, &it.spec.annotations.name)
    });
    found.ok().map(|it| it.spec.annotations.name.clone())
}

/// The error for a service that names a local network (`daemon/cluster/networks.go`).
pub(super) fn refuse_for_service(context: &Context, text: &str) -> Option<Refusal> {
    let message = format!(
        "The network {} cannot be used with services. Only networks scoped to the swarm can be used, such \
         as those created with the overlay driver.",
        name_of(context, text)?
    );
    Some(Refusal::new(GrpcCode::PermissionDenied, message))
}

/// Creates a bridge network. Returns its id.
pub(super) fn create(
    context: &mut Context,
    at: NodeId,
    spec: &NetworkSpec,
) -> Result<String, Refusal> {
    if spec.annotations.name.trim().is_empty() {
        return Err(Refusal::invalid("invalid name: name is empty"));
    }
    check_ranges(&spec.ipam).map_err(Refusal::invalid)?;
    let host = context.machine(at).hostname.clone();
    let built_in = built_in(context, at, &host);
    let others = built_in
        .iter()
        .chain(context.hosts.networks.get(&host).into_iter().flatten());
    let taken: Vec<Cidr> = others
        .flat_map(|it| &it.spec.ipam)
        .filter_map(|it| it.subnet.parse().ok())
        .collect();
    let is_free = |subnet: &Cidr| !taken.iter().any(|other| other.overlaps(*subnet));
    let mut spec = NetworkSpec {
        driver_name: "bridge".to_owned(),
        ..spec.clone()
    };
    if spec.ipam.is_empty() {
        let large = (17..32).map(|second| Cidr::new(Ipv4Addr::new(172, second, 0, 0), 16));
        let small = (0..16).map(|block| Cidr::new(Ipv4Addr::new(192, 168, block * 16, 0), 20));
        let own: Option<Ipv4Addr> = context
            .store
            .node(at)
            .and_then(|node| node.status.addr.parse().ok());
        let mut pools = large
            .chain(small)
            .filter(|it| own.is_none_or(|own| !it.contains(own)));
        let subnet = pools.find(is_free).ok_or_else(|| {
            Refusal::invalid("all predefined address pools have been fully subnetted")
        })?;
        spec.ipam.push(IpamConfig {
            subnet: subnet.to_string(),
            ..IpamConfig::default()
        });
    }
    for range in &mut spec.ipam {
        let Some(subnet) = range.subnet.parse().ok().filter(is_free) else {
            let message =
                "invalid pool request: Pool overlaps with other one on this address space";
            return Err(Refusal::new(GrpcCode::PermissionDenied, message));
        };
        if range.gateway.is_empty() {
            let first = Ipv4Addr::from_bits(subnet.address.to_bits() | 1);
            range.gateway = range
                .range
                .parse()
                .unwrap_or(subnet)
                .address
                .max(first)
                .to_string();
        }
    }
    let id = engine_id(
        context.settings.seed,
        &format!("local network {}", context.hosts.next_serial()),
    );
    let network = LocalNetwork {
        id: id.clone(),
        spec,
        created_at: context.now,
    };
    context
        .hosts
        .networks
        .entry(host)
        .or_default()
        .push(network);
    Ok(id)
}

/// Removes a network in which no container runs.
pub(super) fn remove(context: &mut Context, at: NodeId, network: &Shown) -> Result<(), Refusal> {
    let name = &network.name;
    let users = context.hosts.endpoints_in(&network.id);
    let users: Vec<String> = users
        .map(|it| format!("name:{:?} id:{:?}", it.name, &it.id[..12]))
        .collect();
    let message = if is_predefined_network(name) {
        format!("{name} is a pre-defined network and cannot be removed")
    } else if name == GATEWAY {
        return Err(Refusal::not_simulated(format!(
            "removing {name} is not simulated yet"
        )));
    } else if users.is_empty() {
        let host = context.machine(at).hostname.clone();
        context
            .hosts
            .networks
            .entry(host)
            .or_default()
            .retain(|it| it.id != network.id);
        return Ok(());
    } else {
        format!(
            "error while removing network: network {name} has active endpoints ({})",
            users.join(", ")
        )
    };
    Err(Refusal::new(GrpcCode::PermissionDenied, message))
}
