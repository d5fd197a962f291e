//! Networks: the request that creates one, and the response that describes one (moby
//! `api/types/network/network.go`, `daemon/cluster/convert/network.go`).

use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize};

use super::{is_default, rfc3339};
use crate::base::collections::BTreeMap;
use crate::base::time::SimTime;
use crate::state::model::{Annotations, Cidr, IpamConfig, Labels, NetworkSpec};

/// A swarm network in a create request or a scenario file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default, deny_unknown_fields)]
pub struct Network {
    /// The network's name.
    pub name: String,
    /// The network's driver: `overlay`.
    pub driver: String,
    /// The network's subnets and gateways.
    #[serde(rename = "IPAM", skip_serializing_if = "is_default")]
    pub ipam: Ipam,
    /// The network's scope: `swarm`, or empty.
    #[serde(skip_serializing, deserialize_with = "swarm_scope")]
    pub scope: String,
    /// Whether the network is the ingress network of the routing mesh.
    #[serde(skip_serializing_if = "is_default")]
    pub ingress: bool,
    /// Whether the network has no external access.
    #[serde(skip_serializing_if = "is_default")]
    pub internal: bool,
    /// Whether standalone containers can attach to it.
    #[serde(skip_serializing_if = "is_default")]
    pub attachable: bool,
    /// Options of its driver.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub options: Labels,
    /// The network's labels.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub labels: Labels,
}

fn swarm_scope<'de, D: Deserializer<'de>>(deserializer: D) -> Result<String, D::Error> {
    let scope = String::deserialize(deserializer)?;
    match scope.as_str() {
        // Clients may omit the scope.
        "" | "swarm" => Ok(scope),
        scope => Err(D::Error::custom(format!(
            "a network with the scope `{scope}` is one of a single node, not of the swarm\nleave \
             it out; every node has its own `bridge` and `host`"
        ))),
    }
}

/// The IP address management (IPAM) of a network.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default, deny_unknown_fields)]
pub struct Ipam {
    /// The IPAM driver.
    #[serde(skip_serializing_if = "is_default")]
    pub driver: String,
    /// The subnets.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub config: Vec<IpamRange>,
}

/// A subnet of a network.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default, deny_unknown_fields)]
pub struct IpamRange {
    /// The subnet in CIDR notation, such as `10.0.1.0/24`.
    pub subnet: String,
    /// The part of the subnet that addresses are allocated from; empty for the whole subnet.
    #[serde(rename = "IPRange", skip_serializing_if = "String::is_empty")]
    pub range: String,
    /// The address of the gateway.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub gateway: String,
}

impl Network {
    /// Decodes the body of `POST /networks/create`. Unlike a scenario file, it may have any scope.
    pub fn from_body(body: &str) -> Result<Self, super::BodyError> {
        // The scope is taken out before decoding, so that `swarm_scope` does not refuse it.
        let mut fields: serde_json::Map<_, _> = super::from_body(body)?;
        let key = fields
            .keys()
            .find(|key| key.eq_ignore_ascii_case("scope"))
            .cloned();
        let scope = key.and_then(|key| fields.remove(&key)).unwrap_or_default();

        Ok(Self {
            scope: scope.as_str().unwrap_or_default().to_owned(),
            ..super::from_body(&serde_json::Value::Object(fields).to_string())?
        })
    }

    /// Converts the request to a network spec.
    pub fn to_model(&self) -> NetworkSpec {
        let ranges = self.ipam.config.iter().map(|range| IpamConfig {
            subnet: range.subnet.clone(),
            range: range.range.clone(),
            gateway: range.gateway.clone(),
        });
        NetworkSpec {
            annotations: Annotations {
                name: self.name.clone(),
                labels: self.labels.clone(),
            },
            driver_name: self.driver.clone(),
            driver_options: self.options.clone(),
            ipam: ranges.collect(),
            internal: self.internal,
            attachable: self.attachable,
            ingress: self.ingress,
        }
    }
}

/// A network as an engine lists and inspects it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
#[expect(
    clippy::struct_excessive_bools,
    reason = "the fields are those of the Docker API"
)]
pub(crate) struct NetworkInspect {
    pub name: String,
    pub id: String,
    #[serde(serialize_with = "rfc3339")]
    pub created: SimTime,
    /// `swarm` or `local`.
    pub scope: &'static str,
    pub driver: String,
    #[serde(rename = "EnableIPv4")]
    pub enable_ipv4: bool,
    #[serde(rename = "EnableIPv6")]
    pub enable_ipv6: bool,
    #[serde(rename = "IPAM")]
    pub ipam: IpamInspect,
    pub internal: bool,
    pub attachable: bool,
    pub ingress: bool,
    pub config_from: ConfigFrom,
    pub config_only: bool,
    /// The endpoints on the node that responds, by container. Absent if the node is not attached to
    /// the network.
    pub containers: Option<BTreeMap<String, EndpointResource>>,
    pub options: Labels,
    /// Absent if there are none and the network exists only in the swarm store, not on the node.
    pub labels: Option<Labels>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub peers: Vec<Peer>,
}

/// The IPAM settings of a network as an engine shows them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct IpamInspect {
    pub driver: &'static str,
    pub options: Option<Labels>,
    /// Absent for networks without addresses of their own: `host` and `none`.
    pub config: Option<Vec<IpamRange>>,
}

/// The network that another one takes its settings from.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct ConfigFrom {
    pub network: String,
}

/// An endpoint of a network.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct EndpointResource {
    pub name: String,
    #[serde(rename = "EndpointID")]
    pub endpoint_id: String,
    pub mac_address: String,
    #[serde(rename = "IPv4Address")]
    pub ipv4_address: String,
    #[serde(rename = "IPv6Address")]
    pub ipv6_address: String,
}

/// A node attached to a network.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub(crate) struct Peer {
    #[serde(rename = "Name")]
    pub name: String,
    #[serde(rename = "IP")]
    pub ip: String,
}

impl EndpointResource {
    /// An endpoint, with the MAC address that the engine derives from the IP address.
    pub(crate) fn new(name: String, endpoint_id: String, address: Option<Cidr>) -> Self {
        Self {
            name,
            endpoint_id,
            mac_address: address.map_or_else(String::new, mac_address),
            ipv4_address: address.map_or_else(String::new, |it| it.to_string()),
            ipv6_address: String::new(),
        }
    }
}

/// The MAC address of an endpoint in a swarm network.
pub(super) fn mac_address(address: Cidr) -> String {
    let [a, b, c, d] = address.address.octets();
    format!("02:42:{a:02x}:{b:02x}:{c:02x}:{d:02x}")
}

impl From<&IpamConfig> for IpamRange {
    fn from(range: &IpamConfig) -> Self {
        Self {
            subnet: range.subnet.clone(),
            range: range.range.clone(),
            gateway: range.gateway.clone(),
        }
    }
}
