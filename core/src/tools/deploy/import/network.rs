//! The networks of the swarm.

use serde::Deserialize;

use super::read::{ExtraKeys, InputPart, InspectReader};
use super::service::Ids;
use super::task::AttachedNetwork;
use crate::state::api;
use crate::state::model::OVERLAY;

/// The option that the overlay driver adds to networks.
const VXLAN_IDS: &str = "com.docker.network.driver.overlay.vxlanid_list";
/// The default subnet of the ingress network.
const INGRESS_SUBNET: &str = "10.0.0.0/24";
/// The networks that Docker creates itself. They are not imported.
const PREDEFINED: [&str; 4] = ["bridge", "host", "none", "docker_gwbridge"];
/// Keys of a network that are ignored without a message, such as its current state.
const IGNORED_KEYS: &[&str] = &[
    "Id",
    "Created",
    "Scope",
    "EnableIPv4",
    "ConfigFrom",
    "ConfigOnly",
    "Containers",
    "Peers",
    "Services",
    "Status",
];

/// The fields that show whether a network belongs to the swarm.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct NetworkHead {
    id: String,
    scope: String,
    ingress: bool,
    name: String,
}

/// Reads a swarm-scoped network, unless every swarm has it or it was read before. If the swarm has
/// custom address pools (`has_custom_pools`), even the ingress network is imported, because the
/// simulation would give it another subnet. Adds the ID of each predefined or swarm-scoped network
/// to `ids`, even if the network is not imported.
pub(super) fn read(
    reader: &mut InspectReader<'_>,
    part: &InputPart,
    ids: &mut Ids,
    has_custom_pools: bool,
) -> Option<api::Network> {
    let head: NetworkHead = reader.decode_subset(part)?;
    if PREDEFINED.contains(&head.name.as_str()) {
        ids.networks.insert(head.id, head.name);
        return None;
    }
    if head.scope != "swarm" {
        let message = format!("`{}` is a network of one node and left out", head.name);
        reader.leave_out(part, message);
        return None;
    }

    let mut network: api::Network = reader.decode(part, ExtraKeys::ReportExcept(IGNORED_KEYS))?;
    let was_read = ids.has_network_named(&head.name);
    ids.networks.insert(head.id, head.name.clone());

    let mut ranges = network.ipam.config.iter();
    let is_default_ingress =
        head.ingress && !has_custom_pools && ranges.all(|range| range.subnet == INGRESS_SUBNET);
    if was_read || is_default_ingress {
        return None;
    }

    // Drop what docker fills in when it creates the network, and then what is not simulated.
    network.options.remove(VXLAN_IDS);
    network.ipam.driver.clear();
    drop_ipv6_ranges(reader, part, &head.name, &mut network);
    replace_unknown_driver(reader, part, &head.name, &mut network);
    Some(network)
}

/// Removes the IPv6 ranges of a network, with a warning.
fn drop_ipv6_ranges(
    reader: &mut InspectReader<'_>,
    part: &InputPart,
    name: &str,
    network: &mut api::Network,
) {
    let range_count = network.ipam.config.len();
    network
        .ipam
        .config
        .retain(|range| !range.subnet.contains(':'));
    if network.ipam.config.len() < range_count {
        let message = format!("the IPv6 addresses of `{name}` are left out");
        reader.leave_out(part, message);
    }
}

/// Turns a network of another driver into a plain overlay network, with a warning.
fn replace_unknown_driver(
    reader: &mut InspectReader<'_>,
    part: &InputPart,
    name: &str,
    network: &mut api::Network,
) {
    if network.driver == OVERLAY {
        return;
    }

    let message = format!(
        "the driver {} of the network `{name}` is not known: it is simulated as an overlay network",
        network.driver
    );
    reader.leave_out(part, message);
    OVERLAY.clone_into(&mut network.driver);
    network.ipam = api::Ipam::default();
    network.options.clear();
}

/// Reads a network that only a task's attachment shows, unless every swarm has it. Adds its ID to
/// `ids` in either case. That resolves the swarm-scoped counterparts of `host` and `bridge`, which
/// docker does not list.
pub(super) fn read_attached(
    reader: &mut InspectReader<'_>,
    part: &InputPart,
    attached: &AttachedNetwork,
    ids: &mut Ids,
) -> Option<api::Network> {
    let spec = &attached.spec;
    if ids.networks.contains_key(&attached.id) || spec.name.is_empty() {
        return None;
    }

    let was_read = ids.has_network_named(&spec.name);
    ids.networks.insert(attached.id.clone(), spec.name.clone());
    if was_read || spec.ingress || PREDEFINED.contains(&spec.name.as_str()) {
        return None;
    }

    let message = format!(
        "only tasks show the network `{}`: its subnet and options are left out",
        spec.name
    );
    reader.leave_out(part, message);
    Some(api::Network {
        name: spec.name.clone(),
        driver: OVERLAY.to_owned(),
        internal: spec.internal,
        attachable: spec.attachable,
        labels: spec.labels.clone().unwrap_or_default(),
        ..api::Network::default()
    })
}
