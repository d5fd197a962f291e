//! Swarm objects as the Engine API returns them and `inspect` prints them.
//!
//! Upstream: moby `api/types/swarm/{common,service,task,node,swarm}.go`, `daemon/cluster/convert`.
//! Fields are in the order of the Go structs, and are omitted where Go's `omitempty` omits them.

use serde::{Deserialize, Serialize, Serializer};

use super::service::Nothing;
use super::{
    DataSpec, EndpointSpec, Port, ServiceSpec, TaskSpec, is_default, rfc3339, unless_default,
};
use crate::base::ids::IdTexts;
use crate::base::time::SimTime;
use crate::state::model::{
    self, Availability, GenericResource, Labels, Meta, NodeRole, NodeState, TaskState, UpdateState,
    Version,
};

/// The fields that all swarm objects share.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Head {
    #[serde(rename = "ID")]
    pub id: String,
    pub version: Version,
    #[serde(serialize_with = "rfc3339")]
    pub created_at: SimTime,
    #[serde(serialize_with = "rfc3339")]
    pub updated_at: SimTime,
}

impl Head {
    /// The shared fields of an object with this id.
    pub(crate) fn of(id: String, meta: &Meta) -> Self {
        Self {
            id,
            version: meta.version,
            created_at: meta.created_at,
            updated_at: meta.updated_at,
        }
    }
}

/// A config or a secret.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Data {
    #[serde(flatten)]
    pub head: Head,
    pub spec: DataSpec,
}

/// A service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
#[expect(clippy::struct_field_names, reason = "these are Docker's names")]
pub(crate) struct Service {
    #[serde(flatten)]
    pub head: Head,
    pub spec: ServiceSpec,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub previous_spec: Option<ServiceSpec>,
    pub endpoint: Endpoint,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub update_status: Option<UpdateStatus>,
    /// Only in lists, if the request has `status=true`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub service_status: Option<ServiceStatus>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub job_status: Option<JobStatus>,
}

/// The published ports and virtual IPs of a service.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Endpoint {
    #[serde(serialize_with = "or_empty")]
    pub spec: Option<EndpointSpec>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub ports: Vec<Port>,
    #[serde(rename = "VirtualIPs", skip_serializing_if = "Vec::is_empty")]
    pub virtual_ips: Vec<VirtualIp>,
}

/// Writes `None` as `{}`.
#[expect(clippy::ref_option, reason = "serde passes a reference to the field")]
fn or_empty<S: Serializer>(spec: &Option<EndpointSpec>, serializer: S) -> Result<S::Ok, S::Error> {
    match spec {
        Some(spec) => spec.serialize(serializer),
        None => Nothing {}.serialize(serializer),
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub(crate) struct VirtualIp {
    #[serde(rename = "NetworkID")]
    pub network_id: String,
    #[serde(rename = "Addr", skip_serializing_if = "String::is_empty")]
    pub address: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct UpdateStatus {
    pub state: UpdateState,
    #[serde(serialize_with = "rfc3339", skip_serializing_if = "Option::is_none")]
    pub started_at: Option<SimTime>,
    #[serde(serialize_with = "rfc3339", skip_serializing_if = "Option::is_none")]
    pub completed_at: Option<SimTime>,
    pub message: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
#[expect(clippy::struct_field_names, reason = "these are Docker's names")]
pub(crate) struct ServiceStatus {
    pub running_tasks: u64,
    pub desired_tasks: u64,
    pub completed_tasks: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct JobStatus {
    pub job_iteration: JobIteration,
    #[serde(serialize_with = "rfc3339")]
    pub last_execution: SimTime,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub(crate) struct JobIteration {
    #[serde(rename = "Index", skip_serializing_if = "is_default")]
    pub index: u64,
}

impl Service {
    /// A service. `insert_defaults` adds the defaults of fields that its spec omits.
    pub(crate) fn of(service: &model::Service, ids: &IdTexts, insert_defaults: bool) -> Self {
        // A form tells which optional parts the client has sent, so that the same ones are shown.
        let spec = ServiceSpec::of(&service.spec, ids, insert_defaults)
            .in_form(service.form, insert_defaults);
        // Defaults are never inserted into the previous spec.
        let previous_spec = service
            .previous_spec
            .as_deref()
            .map(|spec| ServiceSpec::of(spec, ids, false).in_form(service.previous_form, false));
        let endpoint = service.endpoint.as_deref().map(|it| Endpoint::of(it, ids));

        Self {
            head: Head::of(ids.text(service.id), &service.meta),
            spec,
            previous_spec,
            endpoint: endpoint.unwrap_or_default(),
            update_status: service.update_status.as_ref().map(|status| UpdateStatus {
                state: status.state,
                started_at: status.started_at,
                completed_at: status.completed_at,
                message: status.message.to_string(),
            }),
            service_status: None,
            job_status: service.job_status.map(|status| JobStatus {
                job_iteration: JobIteration {
                    index: status.iteration.0,
                },
                last_execution: status.last_execution,
            }),
        }
    }
}

impl Endpoint {
    fn of(endpoint: &model::Endpoint, ids: &IdTexts) -> Self {
        let virtual_ips = endpoint.virtual_ips.iter().map(|vip| VirtualIp {
            network_id: ids.text(vip.network),
            address: vip.address.map_or_else(String::new, |it| it.to_string()),
        });
        Self {
            spec: Some(EndpointSpec::from(&*endpoint.spec)),
            ports: endpoint.ports.iter().map(Port::from).collect(),
            virtual_ips: virtual_ips.collect(),
        }
    }
}

/// A task.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Task {
    #[serde(flatten)]
    pub head: Head,
    pub labels: Labels,
    pub spec: TaskSpec,
    #[serde(rename = "ServiceID", skip_serializing_if = "String::is_empty")]
    pub service_id: String,
    #[serde(skip_serializing_if = "is_default")]
    pub slot: u64,
    #[serde(rename = "NodeID", skip_serializing_if = "String::is_empty")]
    pub node_id: String,
    pub status: TaskStatus,
    pub desired_state: TaskState,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub networks_attachments: Vec<NetworkAttachment>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub job_iteration: Option<JobIteration>,
    pub volumes: Option<Nothing>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct TaskStatus {
    #[serde(serialize_with = "rfc3339")]
    pub timestamp: SimTime,
    pub state: TaskState,
    pub message: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub err: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub container_status: Option<ContainerStatus>,
    pub port_status: PortStatus,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct ContainerStatus {
    #[serde(rename = "ContainerID")]
    pub container_id: String,
    #[serde(rename = "PID")]
    pub pid: u32,
    pub exit_code: i32,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct PortStatus {
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub ports: Vec<Port>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct NetworkAttachment {
    pub network: AttachedNetwork,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub aliases: Vec<String>,
    pub addresses: Vec<String>,
}

/// A network as it was when a task was attached to it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct AttachedNetwork {
    #[serde(flatten)]
    pub head: Head,
    pub spec: AttachedNetworkSpec,
    pub driver_state: super::Driver,
    #[serde(rename = "IPAMOptions")]
    pub ipam_options: IpamOptions,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct AttachedNetworkSpec {
    pub name: String,
    pub labels: Labels,
    pub driver_configuration: super::Driver,
    #[serde(skip_serializing_if = "is_default")]
    pub attachable: bool,
    #[serde(skip_serializing_if = "is_default")]
    pub ingress: bool,
    #[serde(skip_serializing_if = "is_default")]
    pub internal: bool,
    #[serde(rename = "IPAMOptions")]
    pub ipam_options: IpamOptions,
    pub scope: &'static str,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct IpamOptions {
    pub driver: super::Driver,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub configs: Vec<IpamOption>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct IpamOption {
    #[serde(skip_serializing_if = "String::is_empty")]
    pub subnet: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub range: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub gateway: String,
}

impl Task {
    /// A task. `container_id` is shown once the agent has reported the container.
    pub(crate) fn of(task: &model::Task, ids: &IdTexts, container_id: &str) -> Self {
        let attachments = task.networks.iter().map(|attachment| NetworkAttachment {
            network: AttachedNetwork::of(&attachment.network, ids),
            aliases: attachment.aliases.clone(),
            addresses: attachment.address.iter().map(ToString::to_string).collect(),
        });

        Self {
            head: Head::of(ids.text(task.id), &task.meta),
            labels: Labels::new(),
            spec: TaskSpec::of(&task.spec, ids, false).in_form(task.form),
            service_id: task.service_id.map_or_else(String::new, |id| ids.text(id)),
            slot: task.slot,
            node_id: task.node_id.map_or_else(String::new, |id| ids.text(id)),
            status: TaskStatus::of(task, container_id),
            desired_state: task.desired_state,
            networks_attachments: attachments.collect(),
            job_iteration: task
                .job_iteration
                .map(|iteration| JobIteration { index: iteration.0 }),
            volumes: None,
        }
    }
}

impl TaskStatus {
    fn of(task: &model::Task, container_id: &str) -> Self {
        let status = &task.status;
        // The agent reports host-mode ports while the task runs.
        let ports = if status.state == TaskState::Running {
            task.host_ports().map(Port::from).collect()
        } else {
            Vec::new()
        };

        Self {
            timestamp: status.timestamp,
            state: status.state,
            message: status.message.to_string(),
            err: status.err.to_string(),
            container_status: status.container.as_ref().map(|container| ContainerStatus {
                container_id: container_id.to_owned(),
                pid: container.pid,
                exit_code: container.exit_code,
            }),
            port_status: PortStatus { ports },
        }
    }
}

impl AttachedNetwork {
    /// Converts a network. Only the allocated subnets are shown, not those that its spec asks for.
    fn of(network: &model::Network, ids: &IdTexts) -> Self {
        let driver = |name: &str| super::Driver {
            name: name.to_owned(),
            options: Labels::new(),
        };
        let spec = &network.spec;
        let ranges = network.ipam.iter().map(|range| IpamOption {
            subnet: range.subnet.clone(),
            range: range.range.clone(),
            gateway: range.gateway.clone(),
        });

        Self {
            head: Head::of(ids.text(network.id), &network.meta),
            spec: AttachedNetworkSpec {
                name: network.name().to_owned(),
                labels: spec.annotations.labels.clone(),
                driver_configuration: driver(&spec.driver_name),
                attachable: spec.attachable,
                ingress: spec.ingress,
                internal: spec.internal,
                ipam_options: IpamOptions::default(),
                scope: "swarm",
            },
            driver_state: super::Driver {
                name: network.driver_state_name.clone(),
                options: network.driver_state_options.clone(),
            },
            ipam_options: IpamOptions {
                driver: driver("default"),
                configs: ranges.collect(),
            },
        }
    }
}

/// The root certificate of a swarm, and the issuer of its node certificates.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub(crate) struct TlsInfo {
    /// The root certificate in PEM.
    #[serde(rename = "TrustRoot")]
    pub trust_root: String,
    /// In base64.
    #[serde(rename = "CertIssuerSubject")]
    pub issuer_subject: String,
    /// In base64.
    #[serde(rename = "CertIssuerPublicKey")]
    pub issuer_public_key: String,
}

/// A node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Node {
    #[serde(flatten)]
    pub head: Head,
    pub spec: NodeSpec,
    pub description: NodeDescription,
    pub status: NodeStatus,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub manager_status: Option<ManagerStatus>,
}

/// The spec of a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(crate) struct NodeSpec {
    #[serde(skip_serializing_if = "String::is_empty")]
    pub name: String,
    pub labels: Labels,
    pub role: NodeRole,
    pub availability: Availability,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct NodeDescription {
    #[serde(skip_serializing_if = "String::is_empty")]
    pub hostname: String,
    pub platform: super::PlatformSpec,
    pub resources: NodeResources,
    pub engine: Engine,
    #[serde(rename = "TLSInfo", skip_serializing_if = "Option::is_none")]
    pub tls_info: Option<TlsInfo>,
    #[serde(rename = "CSIInfo", skip_serializing_if = "Vec::is_empty")]
    pub csi_info: Vec<NodeCsiInfo>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct NodeResources {
    #[serde(rename = "NanoCPUs", skip_serializing_if = "is_default")]
    pub nano_cpus: i64,
    #[serde(skip_serializing_if = "is_default")]
    pub memory_bytes: i64,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub generic_resources: Vec<GenericResource>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
#[expect(
    clippy::struct_field_names,
    reason = "the fields are those of the Docker API"
)]
pub(crate) struct Engine {
    #[serde(skip_serializing_if = "String::is_empty")]
    pub engine_version: String,
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub labels: Labels,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub plugins: Vec<Plugin>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Plugin {
    #[serde(rename = "Type")]
    pub kind: String,
    pub name: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct NodeCsiInfo {
    pub plugin_name: String,
    pub accessible_topology: Topology,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Topology {
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub segments: Labels,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct NodeStatus {
    pub state: NodeState,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub message: String,
    pub addr: String,
}

/// The Raft status of a manager.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct ManagerStatus {
    #[serde(skip_serializing_if = "is_default")]
    pub leader: bool,
    pub reachability: &'static str,
    pub addr: String,
}

impl Node {
    /// A node. `manager_status` is `None` for workers.
    pub(crate) fn of(
        node: &model::Node,
        id: String,
        manager_status: Option<ManagerStatus>,
        tls_info: Option<TlsInfo>,
    ) -> Self {
        let description = node.description.as_deref().cloned().unwrap_or_default();
        Self {
            head: Head::of(id, &node.meta),
            spec: NodeSpec {
                name: node.spec.annotations.name.clone(),
                labels: node.spec.annotations.labels.clone(),
                role: node.spec.desired_role,
                availability: node.spec.availability,
            },
            description: NodeDescription::of(description, tls_info),
            status: NodeStatus {
                state: node.status.state,
                message: node.status.message.to_string(),
                addr: node.status.addr.clone(),
            },
            manager_status,
        }
    }
}

impl NodeDescription {
    fn of(description: model::NodeDescription, tls_info: Option<TlsInfo>) -> Self {
        let platform = description.platform.unwrap_or_default();
        let resources = description.resources.unwrap_or_default();
        let csi_info = description.csi_info.into_iter().map(|(plugin_name, info)| {
            let segments = info.accessible_topology.unwrap_or_default();
            NodeCsiInfo {
                plugin_name,
                accessible_topology: Topology { segments },
            }
        });

        Self {
            hostname: description.hostname,
            platform: super::PlatformSpec {
                architecture: platform.architecture,
                os: platform.os,
            },
            resources: NodeResources {
                nano_cpus: resources.cpu_nano,
                memory_bytes: resources.memory_bytes,
                generic_resources: resources.generic,
            },
            engine: Engine::of(description.engine.unwrap_or_default()),
            tls_info,
            csi_info: csi_info.collect(),
        }
    }
}

impl Engine {
    fn of(engine: model::Engine) -> Self {
        let plugins = engine.plugins.into_iter().map(|plugin| Plugin {
            kind: plugin.kind,
            name: plugin.name,
        });
        Self {
            engine_version: engine.engine_version,
            labels: engine.labels,
            plugins: plugins.collect(),
        }
    }
}

/// The swarm object.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Cluster {
    #[serde(flatten)]
    pub head: Head,
    pub spec: super::SwarmSpec,
    #[serde(rename = "TLSInfo")]
    pub tls_info: TlsInfo,
    pub root_rotation_in_progress: bool,
    pub default_addr_pool: Option<Vec<String>>,
    pub subnet_size: u8,
    pub data_path_port: u16,
    /// Only in responses to `GET /swarm`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub join_tokens: Option<JoinTokens>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct JoinTokens {
    pub worker: String,
    pub manager: String,
}

impl Cluster {
    /// The swarm object.
    pub(crate) fn of(
        cluster: &model::Cluster,
        id: String,
        tls_info: TlsInfo,
        join_tokens: Option<JoinTokens>,
    ) -> Self {
        let pools = &cluster.founding.address_pools;
        Self {
            head: Head::of(id, &cluster.meta),
            spec: super::SwarmSpec::from(&cluster.spec),
            tls_info,
            root_rotation_in_progress: cluster.root_ca.rotation.is_some(),
            default_addr_pool: unless_default(pools.iter().map(ToString::to_string).collect()),
            subnet_size: cluster.founding.subnet_bits,
            data_path_port: cluster.founding.data_path_port,
            join_tokens,
        }
    }
}

/// An object of any kind, as `docker inspect` shows it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(untagged)]
pub(crate) enum AnyObject {
    Container(Box<super::Container>),
    Image(Box<super::ImageInspect>),
    Network(Box<super::NetworkInspect>),
    Volume(Box<super::Volume>),
    Service(Box<Service>),
    Task(Box<Task>),
    Node(Box<Node>),
}
