//! Networks (`api/objects.proto` Network, NetworkAttachment).
//!
//! Not modelled: IPv6.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::{Annotations, Cidr, Labels, Meta};
use crate::base::ids::NetworkId;

/// The driver of networks that span several nodes.
pub(crate) const OVERLAY: &str = "overlay";

/// The label of the predefined networks `host` and `bridge`, which every swarm has
/// (`manager/allocator/networkallocator`).
pub(crate) const PREDEFINED_LABEL: &str = "com.docker.swarm.predefined";

/// A network of the swarm.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub struct Network {
    /// The network's ID.
    #[serde(rename = "ID")]
    pub id: NetworkId,
    /// Version and timestamps.
    pub meta: Meta,
    /// The desired settings.
    pub spec: NetworkSpec,
    /// The driver that allocated it; empty until it is allocated.
    pub driver_state_name: String,
    /// The driver options after allocation.
    #[serde(default, skip_serializing_if = "Labels::is_empty")]
    pub driver_state_options: Labels,
    /// The allocated subnets, in the order of the spec.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub ipam: Vec<IpamConfig>,
}

impl Network {
    /// Creates a network that is not allocated yet. The store sets its ID.
    pub fn new(spec: NetworkSpec) -> Self {
        Self {
            id: NetworkId(0),
            meta: Meta::default(),
            spec,
            driver_state_name: String::new(),
            driver_state_options: Labels::new(),
            ipam: Vec::new(),
        }
    }

    /// The network's name.
    pub fn name(&self) -> &str {
        &self.spec.annotations.name
    }

    /// The requested driver.
    pub fn driver(&self) -> &str {
        if self.spec.driver_name.is_empty() {
            OVERLAY
        } else {
            &self.spec.driver_name
        }
    }

    /// Whether the network is predefined: a swarm object that stands for each node's own network.
    pub fn is_predefined(&self) -> bool {
        let label = self.spec.annotations.labels.get(PREDEFINED_LABEL);
        label.is_some_and(|value| value == "true")
    }

    /// Whether each node assigns its own addresses in this network.
    pub fn is_node_local(&self) -> bool {
        matches!(self.driver(), "bridge" | "host" | "ipvlan" | "macvlan")
    }
}

/// The desired settings of a network.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct NetworkSpec {
    /// Name and labels.
    pub annotations: Annotations,
    /// The driver; `overlay` if empty.
    pub driver_name: String,
    /// Driver options.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub driver_options: Labels,
    /// The requested subnets; one from the default pools if empty.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub ipam: Vec<IpamConfig>,
    /// Whether the network is isolated from external networks.
    pub internal: bool,
    /// Whether standalone containers can attach to it.
    pub attachable: bool,
    /// Whether the network is the ingress network of the routing mesh.
    pub ingress: bool,
}

/// An address range. The fields are texts, as in the API; managers validate them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct IpamConfig {
    /// The subnet, such as `10.0.1.0/24`.
    pub subnet: String,
    /// The range from which addresses are assigned; the whole subnet if empty.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub range: String,
    /// The address of the gateway.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub gateway: String,
}

/// A request to attach a service to a network.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct NetworkAttachmentConfig {
    /// Name or ID of the network.
    pub target: String,
    /// Additional names of the service in this network.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub aliases: Vec<String>,
    /// Driver options.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub driver_opts: Labels,
}

/// An attachment to a network, as made by the allocator.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub struct NetworkAttachment {
    /// The network at the time of the allocation.
    pub network: Arc<Network>,
    /// The address; absent before allocation, and if the node assigns it.
    #[serde(default)]
    pub address: Option<Cidr>,
    /// Additional names in this network.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub aliases: Vec<String>,
}

impl NetworkAttachment {
    /// An attachment without an address.
    pub fn new(network: Arc<Network>) -> Self {
        Self {
            network,
            address: None,
            aliases: Vec::new(),
        }
    }
}

/// The virtual IP of a service in a network.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub struct VirtualIp {
    /// The network.
    #[serde(rename = "NetworkID")]
    pub network: NetworkId,
    /// The address; absent in networks where the nodes assign addresses.
    #[serde(rename = "Addr")]
    pub address: Option<Cidr>,
}
