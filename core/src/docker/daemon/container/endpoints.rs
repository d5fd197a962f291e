//! Standalone containers in networks: `--network`, `docker network connect` and `disconnect`.
//!
//! Upstream: moby `daemon/container_operations.go`, `daemon/cluster/networks.go` (AttachNetwork).
//! Upstream, a manager allocates the address in an overlay network through an attachment task. Here
//! no task is created: the container takes the highest free address, away from those that the
//! allocator hands out.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::create::require_standalone;
use super::{find, id_of};
use crate::base::collections::CollectTree as _;
use crate::base::ids::{NodeId, TaskId, engine_id};
use crate::docker::daemon::{NO_NODE, find as store, network};
use crate::manager::control::{GrpcCode, Refusal};
use crate::node::agent::{Phase, Standalone};
use crate::state::api::{ContainerSettings, EndpointSettings, IpamRange};
use crate::state::context::Context;
use crate::state::engine::bugs::EngineBug;
use crate::state::engine::{LocalEndpoint, is_predefined_network};
use crate::state::model::{Availability, Cidr, Network, NetworkAttachment};
use crate::swarm::Swarm;

/// The name of a network that is given by name or id.
fn name_of(context: &Context, at: NodeId, text: &str) -> String {
    let text = if text == "default" { "bridge" } else { text };
    network::name_of(context, at, text)
        .or_else(|_| store::network(context, text).map(|it| it.name().to_owned()))
        .unwrap_or_else(|_| text.to_owned())
}

/// Keys the endpoints of a new container by network name, adds one for its network mode, and
/// validates them. A network that does not exist is reported only when the container starts.
pub(super) fn normalize(
    swarm: &Swarm,
    at: NodeId,
    settings: &mut ContainerSettings,
) -> Result<(), Refusal> {
    let mode = match settings.host.network_mode.as_str() {
        mode if mode.starts_with("container:") => {
            return Err(Refusal::not_simulated(
                "the network mode container:NAME is not simulated",
            ));
        }
        _ if settings.config.network_disabled => "none",
        mode => mode,
    };

    settings.networks = std::mem::take(&mut settings.networks)
        .into_iter()
        .map(|(text, endpoint)| (name_of(&swarm.kernel, at, &text), endpoint))
        .collect_tree();

    // `bridge` is also the default mode, which gives way to any network that is listed.
    let primary_name = name_of(&swarm.kernel, at, mode);
    if settings.networks.is_empty() || mode != "bridge" {
        settings.networks.entry(primary_name.clone()).or_default();
    }

    // The network of the mode gets the MAC address and the links of the container.
    if let Some(primary) = settings.networks.get_mut(&primary_name) {
        if primary.mac_address.is_empty() {
            primary.mac_address.clone_from(&settings.config.mac_address);
        }
        if primary.links.is_empty() {
            primary.links.clone_from(&settings.host.links);
        }
    }

    if mode == "bridge" {
        check_links(swarm, at, &settings.host.links)?;
    }
    check_endpoints(settings)
}

/// Refuses a link, `NAME[:ALIAS]`, to a container that does not exist.
fn check_links(swarm: &Swarm, at: NodeId, links: &[String]) -> Result<(), Refusal> {
    for link in links {
        let name = link.split(':').next().unwrap_or_default();
        find(swarm, at, name).map_err(|why| {
            Refusal::invalid(format!(
                "could not get container for {name}: {}",
                why.message
            ))
        })?;
    }
    Ok(())
}

/// Refuses endpoint settings and combinations of networks that the engine does not accept.
fn check_endpoints(settings: &ContainerSettings) -> Result<(), Refusal> {
    let has_several = settings.networks.len() > 1;
    for (name, endpoint) in &settings.networks {
        let ipam = endpoint.ipam_config.clone().unwrap_or_default();
        if !ipam.ipv6_address.is_empty() {
            return Err(Refusal::not_simulated(
                "IPv6 addresses of containers are not simulated",
            ));
        }

        if has_several && name == "host" {
            return Err(Refusal::invalid(
                "container sharing network namespace with another container or host cannot be \
                 connected to any other network",
            ));
        }
        if has_several && name == "none" {
            return Err(Refusal::invalid(
                "container cannot be connected to multiple networks with one of the networks in \
                 private (none) mode",
            ));
        }

        if is_predefined_network(name) && !ipam.ipv4_address.is_empty() {
            return Err(invalid_endpoint(
                name,
                "user specified IP address is supported on user defined networks only",
            ));
        }
        if is_predefined_network(name) && !endpoint.aliases.is_empty() {
            return Err(invalid_endpoint(
                name,
                "network-scoped alias is supported only for containers in user defined networks",
            ));
        }
    }
    Ok(())
}

fn invalid_endpoint(name: &str, why: &str) -> Refusal {
    Refusal::invalid(format!(
        "invalid config for network {name}: invalid endpoint settings:\n{why}"
    ))
}

/// An endpoint that is not in use yet.
pub(super) struct PlannedEndpoint {
    pub(super) endpoint: LocalEndpoint,
    /// The network of the endpoint, if that is an overlay network.
    overlay: Option<Arc<Network>>,
}

/// A local or overlay network that a container may join.
struct JoinableNetwork {
    id: String,
    ranges: Vec<IpamRange>,
    is_internal: bool,
    overlay: Option<Arc<Network>>,
}

/// The address of an endpoint, with the gateway of its range.
#[derive(Clone, Copy)]
struct AssignedAddress<'n> {
    address: Cidr,
    gateway: &'n str,
}

/// Finds a network and an address in it for a container.
pub(super) fn plan(
    swarm: &Swarm,
    standalone: &Standalone,
    name: &str,
    settings: &EndpointSettings,
) -> Result<PlannedEndpoint, Refusal> {
    let context = &swarm.kernel;
    let container = standalone.task.id;
    let network = find_joinable(swarm, standalone, name)?;
    let network_id = network.id.clone();

    let taken = addresses_of_others(context, &network, container);
    let wanted = settings
        .ipam_config
        .as_ref()
        .map(|ipam| ipam.ipv4_address.as_str())
        .filter(|address| !address.is_empty());
    let chosen = choose_address(&network, wanted, &taken)?;
    // The networks `host` and `none` have no ranges, and their endpoints no address.
    if chosen.is_none() && !network.ranges.is_empty() {
        let message = format!(
            "no available IPv4 addresses on this network's address pools: {name} ({network_id})"
        );
        return Err(Refusal::new(GrpcCode::Unknown, message));
    }

    let endpoint = LocalEndpoint {
        id: endpoint_id(context, standalone, &network_id),
        container,
        name: standalone.name.clone(),
        host: standalone.host.clone(),
        network_id,
        network: name.to_owned(),
        address: chosen.map(|chosen| chosen.address),
        // An endpoint in an overlay network shows no gateway.
        gateway: match chosen {
            Some(chosen) if network.overlay.is_none() => chosen.gateway.to_owned(),
            _ => String::new(),
        },
        is_internal: network.is_internal,
    };
    Ok(PlannedEndpoint {
        endpoint,
        overlay: network.overlay,
    })
}

/// The id of a container's endpoint in a network. Each run of the container gets another one.
fn endpoint_id(context: &Context, standalone: &Standalone, network_id: &str) -> String {
    let exit_count = standalone.exit_count;
    let TaskId(container) = standalone.task.id;
    let purpose = format!("endpoint {exit_count} of container {container} in {network_id}");
    engine_id(context.settings.seed, &purpose)
}

/// Finds a local network of the container's machine, or else an attachable overlay network.
fn find_joinable(
    swarm: &Swarm,
    standalone: &Standalone,
    name: &str,
) -> Result<JoinableNetwork, Refusal> {
    let context = &swarm.kernel;
    let node = standalone.task.node_id.unwrap_or(NO_NODE);
    let local_networks = network::local::on_machine(context, node, &standalone.host);
    if let Some(local) = local_networks.into_iter().find(|it| it.name == name) {
        return Ok(JoinableNetwork {
            id: local.id,
            ranges: local.ipam.config.unwrap_or_default(),
            is_internal: local.internal,
            overlay: None,
        });
    }

    let overlay = find_attachable(swarm, standalone, name)?;
    Ok(JoinableNetwork {
        id: context.ids.text(overlay.id),
        ranges: overlay.ipam.iter().map(IpamRange::from).collect(),
        is_internal: overlay.spec.internal,
        overlay: Some(overlay),
    })
}

/// The overlay network with a name, if the managers let a container attach to it.
fn find_attachable(
    swarm: &Swarm,
    standalone: &Standalone,
    name: &str,
) -> Result<Arc<Network>, Refusal> {
    let context = &swarm.kernel;
    let node = standalone
        .task
        .node_id
        .and_then(|node| context.store.node(node));
    let (Some(node), Ok(network)) = (node, store::network(context, name)) else {
        return Err(Refusal::not_found(format!("network {name} not found")));
    };

    let cannot_attach = |why: &str| {
        let message = format!("Could not attach to network {name}: {why}");
        Refusal::new(GrpcCode::Unknown, message)
    };
    if !swarm.reaches_leader(node.id) {
        return Err(cannot_attach("context deadline exceeded"));
    }
    if !network.spec.attachable {
        return Err(cannot_attach(&format!(
            "rpc error: code = PermissionDenied desc = network {name} not manually attachable"
        )));
    }

    // The attachment is a task, which the scheduler confirms only on an active node
    // (`taskFitNode`).
    if node.spec.availability != Availability::Active {
        return Err(Refusal::new(
            GrpcCode::Unknown,
            "attaching to network failed, make sure your network options are correct and check \
             manager logs: context deadline exceeded",
        ));
    }
    Ok(network)
}

/// The addresses in a network that anything but this container uses.
fn addresses_of_others(
    context: &Context,
    network: &JoinableNetwork,
    container: TaskId,
) -> Vec<Cidr> {
    let mut addresses: Vec<Cidr> = context
        .hosts
        .endpoints_in(&network.id)
        .filter(|endpoint| endpoint.container != container)
        .filter_map(|endpoint| endpoint.address)
        .collect();
    if let Some(overlay) = &network.overlay {
        addresses.extend(allocated_addresses(context, overlay));
    }
    addresses
}

/// The addresses that the allocator has handed out in a network.
fn allocated_addresses(context: &Context, network: &Network) -> Vec<Cidr> {
    let store = &context.store;
    let attached = store
        .tasks()
        .flat_map(|task| &task.networks)
        .chain(store.nodes().flat_map(|node| &node.attachments))
        .filter(|attachment| attachment.network.id == network.id)
        .filter_map(|attachment| attachment.address);
    let virtual_ips = store
        .services()
        .flat_map(|service| &service.endpoint)
        .flat_map(|endpoint| &endpoint.virtual_ips)
        .filter(|vip| vip.network == network.id)
        .filter_map(|vip| vip.address);
    attached.chain(virtual_ips).collect()
}

/// Returns the wanted address, or a free one if none is wanted, with its gateway. `None` if no
/// range has a free address.
fn choose_address<'n>(
    network: &'n JoinableNetwork,
    wanted: Option<&str>,
    taken: &[Cidr],
) -> Result<Option<AssignedAddress<'n>>, Refusal> {
    for range in &network.ranges {
        let Ok(subnet) = range.subnet.parse::<Cidr>() else {
            continue;
        };
        let gateway = range.gateway.parse().unwrap_or(subnet.address);
        let reserved = [subnet.address, subnet.last(), gateway];
        let used = taken.iter().map(|it| it.address).chain(reserved);

        let address = if let Some(wanted) = wanted {
            check_wanted_address(wanted, subnet, used)?
        } else {
            // `--ip-range` narrows the choice. Without it, the field is empty.
            let pool: Cidr = range.range.parse().unwrap_or(subnet);
            // In an overlay network, the allocator hands out the low addresses.
            let from_top = network.overlay.is_some();
            first_free(pool, used, from_top)
        };
        if let Some(address) = address {
            return Ok(Some(AssignedAddress {
                address: Cidr { address, ..subnet },
                gateway: &range.gateway,
            }));
        }
    }

    let Some(wanted) = wanted else {
        return Ok(None);
    };
    Err(Refusal::invalid(format!(
        "no configured subnet contains IP address {wanted}"
    )))
}

/// Parses an address that a user has chosen, which must be free. `None` if it is in another subnet.
fn check_wanted_address(
    wanted: &str,
    subnet: Cidr,
    mut used: impl Iterator<Item = Ipv4Addr>,
) -> Result<Option<Ipv4Addr>, Refusal> {
    let Ok(address) = wanted.parse::<Ipv4Addr>() else {
        return Err(Refusal::invalid(format!("invalid IPv4 address: {wanted}")));
    };
    if !subnet.contains(address) {
        return Ok(None);
    }
    if used.any(|other| other == address) {
        return Err(Refusal::new(
            GrpcCode::PermissionDenied,
            "Address already in use",
        ));
    }
    Ok(Some(address))
}

/// The lowest or the highest address of a pool that is not in use.
fn first_free(
    pool: Cidr,
    used: impl Iterator<Item = Ipv4Addr> + Clone,
    from_top: bool,
) -> Option<Ipv4Addr> {
    let low = pool.address.to_bits();
    let high = pool.last().to_bits();

    // With N addresses in use, one of the first N + 1 is free.
    let mut is_used = vec![false; used.clone().count() + 1];
    for address in used.map(Ipv4Addr::to_bits) {
        let offset = if from_top {
            high.wrapping_sub(address)
        } else {
            address.wrapping_sub(low)
        };
        if let Some(flag) = is_used.get_mut(offset as usize) {
            *flag = true;
        }
    }

    let offset = is_used.iter().position(|is_used| !is_used)?;
    let mut pool = pool.address..=pool.last();
    if from_top {
        pool.nth_back(offset)
    } else {
        pool.nth(offset)
    }
}

/// Puts an endpoint to use.
pub(super) fn join(context: &mut Context, standalone: &mut Standalone, planned: PlannedEndpoint) {
    let PlannedEndpoint { endpoint, overlay } = planned;
    let task = Arc::make_mut(&mut standalone.task);
    if let Some(network) = overlay {
        task.networks.push(NetworkAttachment {
            address: endpoint.address,
            ..NetworkAttachment::new(network)
        });
    } else if !is_predefined_network(&endpoint.network) {
        context
            .incidents
            .note_trigger(EngineBug::LocalNamesMissing, task.id, &standalone.name);
    }
    context.hosts.endpoints.push(endpoint);
}

/// Releases the endpoint in one network, or in all.
pub(super) fn leave(context: &mut Context, standalone: &mut Standalone, network: Option<&str>) {
    let stays = |name: &str| network.is_some_and(|network| network != name);
    context
        .hosts
        .endpoints
        .retain(|endpoint| endpoint.container != standalone.task.id || stays(&endpoint.network));
    Arc::make_mut(&mut standalone.task)
        .networks
        .retain(|attachment| stays(attachment.network.name()));
}

/// Connects a container to a further network.
pub(in crate::docker) fn connect(
    swarm: &mut Swarm,
    at: NodeId,
    network: &str,
    container: &str,
    endpoint: &EndpointSettings,
) -> Result<(), Refusal> {
    let standalone = require_standalone(swarm, at, container, "connecting")?;
    let name = name_of(&swarm.kernel, at, network);
    let is_started = matches!(standalone.phase, Phase::Started | Phase::Replacing);

    let mut settings = standalone.settings.clone();
    let previous = settings.networks.insert(name.clone(), endpoint.clone());
    if previous.is_some() && is_started {
        let message = format!(
            "endpoint with name {} already exists in network {name}",
            standalone.name
        );
        return Err(Refusal::new(GrpcCode::PermissionDenied, message));
    }
    check_endpoints(&settings)?;

    // A stopped container gets its address when it starts.
    let planned = if is_started {
        Some(plan(swarm, standalone, &name, endpoint)?)
    } else {
        None
    };
    swarm.with_standalone(standalone.task.id, |context, standalone| {
        standalone.settings = settings;
        if let Some(planned) = planned {
            join(context, standalone, planned);
        }
    });
    Ok(())
}

/// Disconnects a container from a network.
pub(in crate::docker) fn disconnect(
    swarm: &mut Swarm,
    at: NodeId,
    network: &str,
    container: &str,
) -> Result<(), Refusal> {
    let standalone = require_standalone(swarm, at, container, "disconnecting")?;
    let name = name_of(&swarm.kernel, at, network);
    if !standalone.settings.networks.contains_key(&name) {
        // A network that does not exist has an error of its own.
        network::inspected(&swarm.kernel, at, network)?;
        let id = id_of(swarm, &standalone.view());
        let message = format!("container {id} is not connected to network {name}");
        return Err(Refusal::new(GrpcCode::Unknown, message));
    }

    swarm.with_standalone(standalone.task.id, |context, standalone| {
        standalone.settings.networks.remove(&name);
        leave(context, standalone, Some(&name));
    });
    Ok(())
}
