//! Containers as an engine lists and inspects them (moby `api/types/container`).
//!
//! Fields that a simulated engine has no value for have the defaults of a fresh installation.

mod create;

pub use create::ContainerConfig;
pub(crate) use create::{
    ContainerRestart, ContainerSettings, HostConfig, INERT_SETTINGS, LogConfig, PortBinding,
    PortMap, parse_port_key, port_key,
};

use serde::{Deserialize, Serialize};

use super::network::mac_address;
use super::{is_default, rfc3339};
use crate::base::collections::BTreeMap;
use crate::base::time::SimTime;
use crate::state::model::{Cidr, Labels, PortProtocol};

/// The networks of a container by name.
pub(crate) type Networks = BTreeMap<String, EndpointSettings>;

/// An entry of `GET /containers/json`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct ContainerSummary {
    pub id: String,
    pub names: Vec<String>,
    pub image: String,
    #[serde(rename = "ImageID")]
    pub image_id: String,
    pub command: String,
    /// In Unix seconds.
    pub created: u64,
    pub ports: Vec<PortSummary>,
    pub labels: Labels,
    pub state: &'static str,
    pub status: String,
    pub host_config: HostSummary,
    pub network_settings: NetworkSummary,
    pub mounts: Vec<MountPoint>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct PortSummary {
    #[serde(rename = "IP", skip_serializing_if = "Option::is_none")]
    pub ip: Option<String>,
    pub private_port: u32,
    #[serde(skip_serializing_if = "is_default")]
    pub public_port: u32,
    #[serde(rename = "Type")]
    pub protocol: PortProtocol,
}

impl PortSummary {
    /// `ADDRESS:PORT` on the machine, if the port is published.
    pub(crate) fn host_address(&self) -> Option<String> {
        let ip = self.ip.as_ref()?;
        let port = self.public_port;
        Some(if ip.contains(':') {
            format!("[{ip}]:{port}")
        } else {
            format!("{ip}:{port}")
        })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct HostSummary {
    pub network_mode: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct NetworkSummary {
    pub networks: Networks,
}

/// The endpoint of a container in a network.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct EndpointSettings {
    #[serde(rename = "IPAMConfig")]
    pub ipam_config: Option<EndpointIpam>,
    #[serde(serialize_with = "create::or_null")]
    pub links: Vec<String>,
    #[serde(serialize_with = "create::or_null")]
    pub aliases: Vec<String>,
    pub mac_address: String,
    pub driver_opts: Option<Labels>,
    pub gw_priority: i64,
    #[serde(rename = "NetworkID")]
    pub network_id: String,
    #[serde(rename = "EndpointID")]
    pub endpoint_id: String,
    pub gateway: String,
    #[serde(rename = "IPAddress")]
    pub ip_address: String,
    #[serde(rename = "IPPrefixLen")]
    pub ip_prefix_len: u8,
    #[serde(rename = "IPv6Gateway")]
    pub ipv6_gateway: String,
    #[serde(rename = "GlobalIPv6Address")]
    pub global_ipv6_address: String,
    #[serde(rename = "GlobalIPv6PrefixLen")]
    pub global_ipv6_prefix_len: u8,
    #[serde(rename = "DNSNames")]
    pub dns_names: Option<Vec<String>>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct EndpointIpam {
    #[serde(rename = "IPv4Address", skip_serializing_if = "is_default")]
    pub ipv4_address: String,
    #[serde(rename = "IPv6Address", skip_serializing_if = "is_default")]
    pub ipv6_address: String,
    #[serde(rename = "LinkLocalIPs", skip_serializing_if = "is_default")]
    pub link_local_ips: Vec<String>,
}

impl EndpointSettings {
    /// The endpoint of a task in a swarm network.
    pub fn of_swarm(network_id: String, endpoint_id: String, address: Cidr) -> Self {
        let ipam = EndpointIpam {
            ipv4_address: address.address.to_string(),
            ..EndpointIpam::default()
        };
        let mut endpoint = Self {
            ipam_config: Some(ipam),
            network_id,
            endpoint_id,
            ..Self::default()
        };
        endpoint.set_address(address);
        endpoint
    }

    /// Sets the IP address of the endpoint, and derives a MAC address from it unless there is one.
    pub(crate) fn set_address(&mut self, address: Cidr) {
        self.ip_address = address.address.to_string();
        self.ip_prefix_len = address.prefix_bits;
        if self.mac_address.is_empty() {
            self.mac_address = mac_address(address);
        }
    }
}

/// A mount of a container.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct MountPoint {
    #[serde(rename = "Type")]
    pub kind: crate::state::model::MountType,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub name: String,
    pub source: String,
    pub destination: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub driver: String,
    pub mode: &'static str,
    #[serde(rename = "RW")]
    pub is_writable: bool,
    pub propagation: String,
}

/// A container as `docker inspect` shows it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Container {
    pub id: String,
    #[serde(serialize_with = "rfc3339")]
    pub created: SimTime,
    pub path: String,
    pub args: Vec<String>,
    pub state: ContainerState,
    pub image: String,
    pub name: String,
    pub restart_count: u32,
    pub platform: &'static str,
    pub host_config: HostConfig,
    pub mounts: Vec<MountPoint>,
    pub config: ContainerConfig,
    pub network_settings: NetworkSettings,
    /// The fields that are the same for every simulated container.
    #[serde(flatten)]
    pub constant: serde_json::Map<String, serde_json::Value>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
#[expect(clippy::struct_excessive_bools, reason = "the Docker API has them")]
pub(crate) struct ContainerState {
    pub status: &'static str,
    pub running: bool,
    pub paused: bool,
    pub restarting: bool,
    #[serde(rename = "OOMKilled")]
    pub oom_killed: bool,
    pub dead: bool,
    pub pid: u32,
    pub exit_code: i32,
    pub error: String,
    #[serde(serialize_with = "rfc3339")]
    pub started_at: Option<SimTime>,
    #[serde(serialize_with = "rfc3339")]
    pub finished_at: Option<SimTime>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub health: Option<Health>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Health {
    pub status: &'static str,
    /// The number of retries if the container is unhealthy, and 0 otherwise.
    pub failing_streak: u64,
    /// The probes are not kept.
    pub log: [(); 0],
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct NetworkSettings {
    /// The network namespace of the container, while it runs.
    #[serde(rename = "SandboxID")]
    pub sandbox_id: String,
    pub sandbox_key: String,
    #[serde(flatten)]
    pub constant: serde_json::Map<String, serde_json::Value>,
    pub ports: PortMap,
    /// This field and the next four repeat those of the default bridge network.
    #[serde(rename = "EndpointID")]
    pub endpoint_id: String,
    pub gateway: String,
    #[serde(rename = "IPAddress")]
    pub ip_address: String,
    #[serde(rename = "IPPrefixLen")]
    pub ip_prefix_len: u8,
    pub mac_address: String,
    pub networks: Networks,
}
