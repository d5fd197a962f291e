//! The field `Status` of `docker network inspect`, which API 1.52 adds.
//!
//! Upstream: moby `daemon/server/router/network/network_routes.go`,
//! `daemon/libnetwork/ipams/defaultipam/address_space.go`. A manager counts the addresses of the
//! whole swarm, and any other engine those on its own machine.

use std::net::Ipv4Addr;

use serde::Serialize;

use crate::base::collections::{BTreeMap, FlatSet};
use crate::base::ids::NodeId;
use crate::docker::cli::ClientRelease;
use crate::docker::cli::print::OrderedObject;
use crate::docker::daemon::is_manager;
use crate::state::api::{IpamRange, NetworkInspect};
use crate::state::context::Context;
use crate::state::model::{Cidr, TaskState};

#[derive(Serialize)]
struct NetworkStatus {
    #[serde(rename = "IPAM")]
    ipam: IpamStatus,
}

#[derive(Serialize)]
struct IpamStatus {
    #[serde(rename = "Subnets", skip_serializing_if = "BTreeMap::is_empty")]
    subnets: BTreeMap<String, SubnetStatus>,
}

#[derive(Serialize)]
struct SubnetStatus {
    #[serde(rename = "IPsInUse")]
    used_count: u64,
    #[serde(rename = "DynamicIPsAvailable")]
    free_count: u64,
}

/// Returns a network in the version of the API that a client speaks.
pub(in crate::docker::daemon) fn as_shown_by(
    client: ClientRelease,
    context: &Context,
    at: NodeId,
    network: &NetworkInspect,
) -> OrderedObject {
    let mut fields = OrderedObject::of(network);
    if !client.is_29() {
        return fields;
    }

    // The containers have moved behind the other fields.
    fields.retain(|key| key != "Containers");
    fields.set("Containers", &network.containers);

    let addresses = given_addresses(context, at, network);
    let mut subnets = BTreeMap::new();
    for range in network.ipam.config.iter().flatten() {
        if let Some(status) = subnet_status(range, &addresses) {
            subnets.insert(range.subnet.clone(), status);
        }
    }
    let ipam = IpamStatus { subnets };
    fields.set("Status", &NetworkStatus { ipam });
    fields
}

/// Returns the addresses of containers, services and nodes that an engine knows in a network.
fn given_addresses(context: &Context, at: NodeId, network: &NetworkInspect) -> Vec<Cidr> {
    let local_endpoints = network.containers.iter().flat_map(BTreeMap::values);
    let mut addresses: Vec<Cidr> = local_endpoints
        .filter_map(|endpoint| endpoint.ipv4_address.parse().ok())
        .collect();

    let store = &context.store;
    let mut of_swarm = store.networks().map(|it| it.id);
    let Some(id) = of_swarm.find(|id| context.ids.text(*id) == network.id) else {
        return addresses;
    };
    if !is_manager(context, at) {
        return addresses;
    }

    // The allocator takes the address of a task back when the task ends.
    let attachments = store
        .tasks()
        .filter(|task| task.status.state <= TaskState::Running)
        .flat_map(|task| &task.networks)
        .chain(store.nodes().flat_map(|node| &node.attachments));
    let attached = attachments.filter(|it| it.network.id == id);
    addresses.extend(attached.filter_map(|it| it.address));

    let endpoints = store.services().flat_map(|service| &service.endpoint);
    let virtual_ips = endpoints.flat_map(|endpoint| &endpoint.virtual_ips);
    addresses.extend(
        virtual_ips
            .filter(|it| it.network == id)
            .filter_map(|it| it.address),
    );

    let standalone = context.hosts.endpoints_in(&network.id);
    addresses.extend(standalone.filter_map(|endpoint| endpoint.address));
    addresses
}

/// Counts the addresses of a subnet. Its first and last address and its gateway are always in use.
fn subnet_status(range: &IpamRange, given: &[Cidr]) -> Option<SubnetStatus> {
    let subnet = range.subnet.parse::<Cidr>().ok()?.subnet();
    let pool = range.range.parse::<Cidr>().unwrap_or(subnet);

    let used: FlatSet<Ipv4Addr> = given
        .iter()
        .map(|it| it.address)
        .chain([subnet.address, subnet.last()])
        .chain(range.gateway.parse().ok())
        .filter(|address| subnet.contains(*address))
        .collect();
    let pool_size = u64::from(!pool.mask()) + 1;
    let used_in_pool = used.iter().filter(|it| pool.contains(**it)).count();

    Some(SubnetStatus {
        used_count: used.len() as u64,
        free_count: pool_size.saturating_sub(used_in_pool as u64),
    })
}
