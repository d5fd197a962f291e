//! Standalone containers in networks: `--network`, `docker network connect` and `disconnect`.
//!
//! Upstream: moby `daemon/container_operations.go`, `daemon/cluster/networks.go` (AttachNetwork).
//! Upstream, a manager allocates the address in an overlay network through an attachment task. Here
//! no task is created: the container takes the highest free address, away from those that the
//! allocator hands out.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::create::find_standalone;
use super::{find, id_of};
use crate::base::collections::CollectTree as _;
use crate::base::ids::{NodeId, engine_id};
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
    let known = network::name_of(context, at, text);
    let known = known.or_else(|_| store::network(context, text).map(|it| it.name().to_owned()));
    known.unwrap_or_else(|_| text.to_owned())
}

/// Lists every network of a new container under its name. A missing one is noticed only at the
/// start.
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
    let named = |text: &str| name_of(&swarm.kernel, at, text);
    let given = std::mem::take(&mut settings.networks).into_iter();
    settings.networks = given.map(|(text, it)| (named(&text), it)).collect_tree();
    if settings.networks.is_empty() || mode != "bridge" {
        settings.networks.entry(named(mode)).or_default();
    }
    if let Some(first) = settings.networks.get_mut(&named(mode)) {
        if first.mac_address.is_empty() {
            first.mac_address.clone_from(&settings.config.mac_address);
        }
        if first.links.is_empty() {
            first.links.clone_from(&settings.host.links);
        }
    }
    for link in settings.host.links.iter().filter(|_| mode == "bridge") {
        let name = link.split(':').next().unwrap_or_default();
        find(swarm, at, name).map_err(|why| {
            Refusal::invalid(format!(
                "could not get container for {name}: {}",
                why.message
            ))
        })?;
    }
    check(settings)
}

fn check(settings: &ContainerSettings) -> Result<(), Refusal> {
    let is_shared = settings.networks.len() > 1;
    for (name, wish) in &settings.networks {
        let ipam = wish.ipam_config.clone().unwrap_or_default();
        if !ipam.ipv6_address.is_empty() {
            return Err(Refusal::not_simulated(
                "IPv6 addresses of containers are not simulated",
            ));
        }
        let wrong =
            |why| format!("invalid config for network {name}: invalid endpoint settings:\n{why}");
        return Err(Refusal::invalid(match name.as_str() {
            "host" if is_shared => {
                "container sharing network namespace with another container or host cannot be connected \
                 to any other network".to_owned()
            }
            "none" if is_shared => {
                "container cannot be connected to multiple networks with one of the networks in private \
                 (none) mode".to_owned()
            }
            name if !is_predefined_network(name) => continue,
            _ if !ipam.ipv4_address.is_empty() => {
                wrong("user specified IP address is supported on user defined networks only")
            }
            _ if !wish.aliases.is_empty() => {
                wrong("network-scoped alias is supported only for containers in user defined networks")
            }
            _ => continue,
        }));
    }
    Ok(())
}

/// An endpoint that is not in use yet, with its overlay network if it is in one.
pub(super) type Planned = (LocalEndpoint, Option<Arc<Network>>);

/// Finds a network and an address in it for a container.
pub(super) fn plan(
    swarm: &Swarm,
    it: &Standalone,
    name: &str,
    wish: &EndpointSettings,
) -> Result<Planned, Refusal> {
    let context = &swarm.kernel;
    let local = network::local::all(context, it.task.node_id.unwrap_or(NO_NODE), &it.host);
    let (network_id, ranges, is_internal, overlay) =
        match local.into_iter().find(|it| it.name == name) {
            Some(local) => (
                local.id,
                local.ipam.config.unwrap_or_default(),
                local.internal,
                None,
            ),
            None => {
                let network = attachable(swarm, it, name)?;
                let ranges = network.ipam.iter().map(IpamRange::from).collect();
                (
                    context.ids.text(network.id),
                    ranges,
                    network.spec.internal,
                    Some(network),
                )
            }
        };
    let others = context
        .hosts
        .endpoints_in(&network_id)
        .filter(|other| other.container != it.task.id);
    let mut taken: Vec<Cidr> = others.filter_map(|other| other.address).collect();
    taken.extend(
        overlay
            .iter()
            .flat_map(|network| allocated(context, network)),
    );
    let wanted = wish.ipam_config.as_ref().map_or("", |it| &it.ipv4_address);
    let found = address(&ranges, wanted, &taken, overlay.is_some())?;
    if found.is_none() && !ranges.is_empty() {
        let message = format!(
            "no available IPv4 addresses on this network's address pools: {name} ({network_id})"
        );
        return Err(Refusal::new(GrpcCode::Unknown, message));
    }
    let purpose = format!(
        "endpoint {} of container {} in {network_id}",
        it.exits.0, it.task.id.0
    );
    let endpoint = LocalEndpoint {
        id: engine_id(context.settings.seed, &purpose),
        container: it.task.id,
        name: it.name.clone(),
        host: it.host.clone(),
        network_id,
        network: name.to_owned(),
        address: found.map(|(address, _)| address),
        gateway: found
            .filter(|_| overlay.is_none())
            .map_or("", |(_, gateway)| gateway)
            .to_owned(),
        is_internal,
    };
    Ok((endpoint, overlay))
}

/// The overlay network with a name, if the managers let a container attach to it.
fn attachable(swarm: &Swarm, it: &Standalone, name: &str) -> Result<Arc<Network>, Refusal> {
    let context = &swarm.kernel;
    let node = it.task.node_id.and_then(|node| context.store.node(node));
    let (Some(node), Ok(network)) = (node, store::network(context, name)) else {
        return Err(Refusal::not_found(format!("network {name} not found")));
    };
    let why = if !swarm.reaches_leader(node.id) {
        "context deadline exceeded".to_owned()
    } else if network.spec.attachable {
        // The attachment is a task, which the scheduler confirms only on an active node
        // (`taskFitNode`).
        if node.spec.availability != Availability::Active {
            return Err(Refusal::new(
                GrpcCode::Unknown,
                "attaching to network failed, make sure your network options are correct and check \
                 manager logs: context deadline exceeded",
            ));
        }
        return Ok(network);
    } else {
        format!("rpc error: code = PermissionDenied desc = network {name} not manually attachable")
    };
    Err(Refusal::new(
        GrpcCode::Unknown,
        format!("Could not attach to network {name}: {why}"),
    ))
}

/// The addresses that the allocator has handed out in a network.
fn allocated(context: &Context, network: &Network) -> Vec<Cidr> {
    let store = &context.store;
    let attachments = store.tasks().flat_map(|task| &task.networks);
    let attachments = attachments.chain(store.nodes().flat_map(|node| &node.attachments));
    let own = attachments
        .filter(|it| it.network.id == network.id)
        .filter_map(|it| it.address);
    let vips = store
        .services()
        .flat_map(|it| &it.endpoint)
        .flat_map(|it| &it.virtual_ips);
    own.chain(
        vips.filter(|it| it.network == network.id)
            .filter_map(|it| it.address),
    )
    .collect()
}

/// The wanted address or a free one, with its gateway.
fn address<'r>(
    ranges: &'r [IpamRange],
    wanted: &str,
    taken: &[Cidr],
    from_top: bool,
) -> Result<Option<(Cidr, &'r str)>, Refusal> {
    for range in ranges {
        let Ok(subnet) = range.subnet.parse::<Cidr>() else {
            continue;
        };
        let reserved = [
            subnet.address,
            subnet.last(),
            range.gateway.parse().unwrap_or(subnet.address),
        ];
        let used = || taken.iter().map(|it| it.address).chain(reserved);
        let pool: Cidr = range.range.parse().unwrap_or(subnet);
        let found = match wanted.parse::<Ipv4Addr>() {
            Ok(address) if !subnet.contains(address) => None,
            Ok(address) if used().all(|it| it != address) => Some(address),
            Ok(_) => {
                return Err(Refusal::new(
                    GrpcCode::PermissionDenied,
                    "Address already in use",
                ));
            }
            Err(_) if !wanted.is_empty() => {
                return Err(Refusal::invalid(format!("invalid IPv4 address: {wanted}")));
            }
            Err(_) => first_free(pool, used(), from_top),
        };
        if let Some(address) = found {
            return Ok(Some((Cidr { address, ..subnet }, &range.gateway)));
        }
    }
    match wanted {
        "" => Ok(None),
        _ => Err(Refusal::invalid(format!(
            "no configured subnet contains IP address {wanted}"
        ))),
    }
}

/// The lowest or the highest address of a pool that is not in use.
fn first_free(
    pool: Cidr,
    used: impl Iterator<Item = Ipv4Addr> + Clone,
    from_top: bool,
) -> Option<Ipv4Addr> {
    let (low, high) = (pool.address.to_bits(), pool.last().to_bits());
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
pub(super) fn join(context: &mut Context, it: &mut Standalone, (endpoint, overlay): Planned) {
    if overlay.is_none() && !is_predefined_network(&endpoint.network) {
        (context.incidents).note_trigger(EngineBug::LocalNamesMissing, it.task.id, &it.name);
    }
    let attachment = overlay.map(|network| NetworkAttachment {
        address: endpoint.address,
        ..NetworkAttachment::new(network)
    });
    Arc::make_mut(&mut it.task).networks.extend(attachment);
    context.hosts.endpoints.push(endpoint);
}

/// Releases the endpoint in one network, or in all.
pub(super) fn leave(context: &mut Context, it: &mut Standalone, network: Option<&str>) {
    let stays = |name: &str| network.is_some_and(|network| network != name);
    context
        .hosts
        .endpoints
        .retain(|own| own.container != it.task.id || stays(&own.network));
    Arc::make_mut(&mut it.task)
        .networks
        .retain(|own| stays(own.network.name()));
}

/// Connects a container to a further network.
pub(in crate::docker) fn connect(
    swarm: &mut Swarm,
    at: NodeId,
    network: &str,
    container: &str,
    wish: &EndpointSettings,
) -> Result<(), Refusal> {
    let found = find_standalone(swarm, at, container, "connecting")?;
    let name = name_of(&swarm.kernel, at, network);
    let is_started = matches!(found.phase, Phase::Started | Phase::Replacing);
    let mut settings = found.settings.clone();
    if settings
        .networks
        .insert(name.clone(), wish.clone())
        .is_some()
        && is_started
    {
        let message = format!(
            "endpoint with name {} already exists in network {name}",
            found.name
        );
        return Err(Refusal::new(GrpcCode::PermissionDenied, message));
    }
    check(&settings)?;
    let planned = is_started
        .then(|| plan(swarm, found, &name, wish))
        .transpose()?;
    swarm.with_standalone(found.task.id, |context, it| {
        it.settings = settings;
        if let Some(planned) = planned {
            join(context, it, planned);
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
    let found = find_standalone(swarm, at, container, "disconnecting")?;
    let name = name_of(&swarm.kernel, at, network);
    if !found.settings.networks.contains_key(&name) {
        network::shown(&swarm.kernel, at, network)?;
        let id = id_of(swarm, &found.view());
        let message = format!("container {id} is not connected to network {name}");
        return Err(Refusal::new(GrpcCode::Unknown, message));
    }
    swarm.with_standalone(found.task.id, |context, it| {
        it.settings.networks.remove(&name);
        leave(context, it, Some(&name));
    });
    Ok(())
}
