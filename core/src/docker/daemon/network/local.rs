//! The networks of one engine: the predefined ones, and bridge networks that users create.
//!
//! Upstream: moby `daemon/network.go`, `libnetwork/ipamutils/utils.go`,
//! `libnetwork/ipams/defaultipam`.

use std::net::Ipv4Addr;

use crate::base::collections::{BTreeMap, CollectTree as _};
use crate::base::ids::{NodeId, engine_id};
use crate::docker::cli::network::check_ranges;
use crate::docker::cli::print::short_id;
use crate::docker::daemon::{NO_NODE, find};
use crate::manager::control::{GrpcCode, Refusal};
use crate::node::agent::container_id;
use crate::state::api::{EndpointResource, IpamInspect, IpamRange, NetworkInspect};
use crate::state::context::Context;
use crate::state::engine::{LocalNetwork, is_predefined_network};
use crate::state::model::{Cidr, IpamConfig, NetworkSpec};

/// A local network that exists without a command.
struct BuiltInNetwork {
    name: &'static str,
    driver: &'static str,
    /// The `N` of its subnet `172.N.0.0/16`.
    subnet_octet: Option<u8>,
    options: &'static [(&'static str, &'static str)],
}

/// The local networks of every engine.
const BUILT_IN: [BuiltInNetwork; 4] = [
    BuiltInNetwork {
        name: "bridge",
        driver: "bridge",
        subnet_octet: Some(17),
        options: &[
            ("com.docker.network.bridge.default_bridge", "true"),
            ("com.docker.network.bridge.enable_icc", "true"),
            ("com.docker.network.bridge.enable_ip_masquerade", "true"),
            ("com.docker.network.bridge.host_binding_ipv4", "0.0.0.0"),
            ("com.docker.network.bridge.name", "docker0"),
            ("com.docker.network.driver.mtu", "1500"),
        ],
    },
    BuiltInNetwork {
        name: GATEWAY,
        driver: "bridge",
        subnet_octet: Some(18),
        options: &[
            ("com.docker.network.bridge.enable_icc", "false"),
            ("com.docker.network.bridge.enable_ip_masquerade", "true"),
            ("com.docker.network.bridge.name", "docker_gwbridge"),
        ],
    },
    BuiltInNetwork {
        name: "host",
        driver: "host",
        subnet_octet: None,
        options: &[],
    },
    BuiltInNetwork {
        name: "none",
        driver: "null",
        subnet_octet: None,
        options: &[],
    },
];

/// The network through which tasks reach the outside. Only nodes of a swarm have it.
const GATEWAY: &str = "docker_gwbridge";

/// Whether a request is for a bridge network of one engine.
pub(in crate::docker::daemon) fn is_bridge_request(spec: &NetworkSpec, scope: &str) -> bool {
    matches!(spec.driver_name.as_str(), "" | "bridge") && !spec.ingress && scope != "swarm"
}

/// The networks that exist without a command.
fn built_in(context: &Context, at: NodeId, host: &str) -> [LocalNetwork; 4] {
    // The ids must not change when the machine joins a swarm, since containers stay connected.
    let first_node = context.hosts.first_nodes.get(host).copied().unwrap_or(at);
    let owner = if first_node == NO_NODE {
        host.to_owned()
    } else {
        first_node.0.to_string()
    };
    let created_at = context
        .store
        .node(first_node)
        .map(|node| node.meta.created_at)
        .unwrap_or_default();

    BUILT_IN.map(|network| {
        let purpose = format!("network {} of node {owner}", network.name);
        LocalNetwork {
            id: engine_id(context.settings.seed, &purpose),
            spec: network.spec(),
            created_at,
        }
    })
}

impl BuiltInNetwork {
    fn spec(&self) -> NetworkSpec {
        let ipam = self.subnet_octet.map(|octet| IpamConfig {
            subnet: format!("172.{octet}.0.0/16"),
            gateway: format!("172.{octet}.0.1"),
            range: String::new(),
        });
        let mut spec = NetworkSpec {
            driver_name: self.driver.to_owned(),
            driver_options: self
                .options
                .iter()
                .map(|&(key, value)| (key.to_owned(), value.to_owned()))
                .collect_tree(),
            ipam: ipam.into_iter().collect(),
            ..NetworkSpec::default()
        };
        self.name.clone_into(&mut spec.annotations.name);
        spec
    }
}

/// The networks that users have created on a machine.
pub(super) fn user_defined<'c>(context: &'c Context, host: &str) -> &'c [LocalNetwork] {
    context.hosts.networks.get(host).map_or(&[], Vec::as_slice)
}

/// The local networks of a machine, without their containers.
pub(in crate::docker::daemon) fn on_machine(
    context: &Context,
    at: NodeId,
    host: &str,
) -> Vec<NetworkInspect> {
    let is_in_swarm = at != NO_NODE;
    built_in(context, at, host)
        .into_iter()
        .filter(|network| is_in_swarm || network.spec.annotations.name != GATEWAY)
        .chain(user_defined(context, host).iter().cloned())
        .map(api_network)
        .collect()
}

fn api_network(network: LocalNetwork) -> NetworkInspect {
    let LocalNetwork {
        id,
        spec,
        created_at,
    } = network;
    NetworkInspect {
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
        ..NetworkInspect::default()
    }
}

/// The standalone containers of a machine in a network, by id.
pub(super) fn endpoints(
    context: &Context,
    host: &str,
    network: &str,
) -> BTreeMap<String, EndpointResource> {
    context
        .hosts
        .endpoints_in(network)
        .filter(|endpoint| endpoint.host == host)
        .map(|endpoint| {
            let container = container_id(context.settings.seed, endpoint.container);
            let resource =
                EndpointResource::new(endpoint.name.clone(), endpoint.id.clone(), endpoint.address);
            (container, resource)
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
    let network = find::among(
        created,
        "network",
        text,
        |network| &network.id,
        |network| &network.spec.annotations.name,
    )
    .ok()?;
    Some(network.spec.annotations.name.clone())
}

/// The error for a service that names a local network (`daemon/cluster/networks.go`).
pub(super) fn refuse_for_service(context: &Context, text: &str) -> Option<Refusal> {
    let message = format!(
        "The network {} cannot be used with services. Only networks scoped to the swarm can be \
         used, such as those created with the overlay driver.",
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
    let spec = NetworkSpec {
        driver_name: "bridge".to_owned(),
        ipam: complete_ipam(context, at, &host, &spec.ipam)?,
        ..spec.clone()
    };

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

/// Chooses the subnet and the gateways that a request leaves open. Refuses a subnet that overlaps
/// with another network of the machine.
fn complete_ipam(
    context: &Context,
    at: NodeId,
    host: &str,
    requested: &[IpamConfig],
) -> Result<Vec<IpamConfig>, Refusal> {
    let taken: Vec<Cidr> = built_in(context, at, host)
        .iter()
        .chain(user_defined(context, host))
        .flat_map(|network| &network.spec.ipam)
        .filter_map(|range| range.subnet.parse().ok())
        .collect();
    let is_free = |subnet: &Cidr| !taken.iter().any(|other| other.overlaps(*subnet));

    let mut ranges = requested.to_vec();
    if ranges.is_empty() {
        let subnet = default_pools(context, at).find(is_free).ok_or_else(|| {
            Refusal::invalid("all predefined address pools have been fully subnetted")
        })?;
        ranges.push(IpamConfig {
            subnet: subnet.to_string(),
            ..IpamConfig::default()
        });
    }

    for range in &mut ranges {
        let Some(subnet) = range.subnet.parse().ok().filter(is_free) else {
            let message =
                "invalid pool request: Pool overlaps with other one on this address space";
            return Err(Refusal::new(GrpcCode::PermissionDenied, message));
        };
        if range.gateway.is_empty() {
            range.gateway = default_gateway(subnet, &range.range).to_string();
        }
    }
    Ok(ranges)
}

/// The first address of the IP range, or else of the subnet, but never that of the subnet itself.
fn default_gateway(subnet: Cidr, ip_range: &str) -> Ipv4Addr {
    let pool: Cidr = ip_range.parse().unwrap_or(subnet);
    let first_host = Ipv4Addr::from_bits(subnet.address.to_bits() | 1);
    pool.address.max(first_host)
}

/// The subnets from which an engine chooses, without one that contains the address of its node.
fn default_pools(context: &Context, at: NodeId) -> impl Iterator<Item = Cidr> {
    let large = (17..32).map(|octet| Cidr::new(Ipv4Addr::new(172, octet, 0, 0), 16));
    let small = (0..16).map(|block| Cidr::new(Ipv4Addr::new(192, 168, block * 16, 0), 20));
    let node = context.store.node(at);
    let node_address: Option<Ipv4Addr> = node.and_then(|node| node.status.addr.parse().ok());
    large
        .chain(small)
        .filter(move |pool| node_address.is_none_or(|address| !pool.contains(address)))
}

/// Removes a network in which no container runs.
pub(super) fn remove(
    context: &mut Context,
    at: NodeId,
    network: &NetworkInspect,
) -> Result<(), Refusal> {
    let name = &network.name;
    if is_predefined_network(name) {
        let message = format!("{name} is a pre-defined network and cannot be removed");
        return Err(Refusal::new(GrpcCode::PermissionDenied, message));
    }
    if name == GATEWAY {
        return Err(Refusal::not_simulated(format!(
            "removing {name} is not simulated yet"
        )));
    }

    let users: Vec<String> = context
        .hosts
        .endpoints_in(&network.id)
        .map(|endpoint| format!("name:{:?} id:{:?}", endpoint.name, short_id(&endpoint.id)))
        .collect();
    if !users.is_empty() {
        let message = format!(
            "error while removing network: network {name} has active endpoints ({})",
            users.join(", ")
        );
        return Err(Refusal::new(GrpcCode::PermissionDenied, message));
    }

    let host = context.machine(at).hostname.clone();
    let networks = context.hosts.networks.entry(host).or_default();
    networks.retain(|other| other.id != network.id);
    Ok(())
}
