//! Nodes, from `docker node inspect` and `docker info`.

use serde::Deserialize;

use crate::base::collections::{CollectTree as _, StableSort as _};
use crate::run::scenario::NodeSetup;
use crate::run::simulation::{BUILT_IN, STORAGE};
use crate::state::engine::ImageBackend;
use crate::state::model::{
    Availability, GenericResource, Labels, NodeRole, NodeState, Platform, Plugin,
};

/// The fields of `docker node inspect` that the import uses.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(super) struct Inspected {
    #[serde(rename = "ID")]
    pub(super) id: String,
    pub(super) updated_at: String,
    spec: Spec,
    description: Description,
    status: InspectedNodeStatus,
    manager_status: Option<InspectedManagerStatus>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct Spec {
    labels: Labels,
    role: NodeRole,
    availability: Availability,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct Description {
    hostname: String,
    platform: PlatformRead,
    resources: InspectedResources,
    engine: InspectedEngine,
    #[serde(rename = "CSIInfo")]
    storage: Vec<Storage>,
}

/// A CSI plugin, which provides cluster volumes.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct Storage {
    plugin_name: String,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct PlatformRead {
    architecture: String,
    #[serde(rename = "OS")]
    os: String,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct InspectedResources {
    #[serde(rename = "NanoCPUs")]
    nano_cpus: i64,
    memory_bytes: i64,
    #[serde(rename = "GenericResources")]
    generic: Vec<InspectedGeneric>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct InspectedGeneric {
    discrete_resource_spec: Option<InspectedAmount>,
    named_resource_spec: Option<Name>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct InspectedAmount {
    kind: String,
    value: i64,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct Name {
    kind: String,
    value: String,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct InspectedEngine {
    engine_version: String,
    labels: Labels,
    plugins: Vec<PluginRead>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct PluginRead {
    #[serde(rename = "Type")]
    kind: String,
    name: String,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct InspectedNodeStatus {
    state: NodeState,
    addr: String,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct InspectedManagerStatus {
    leader: bool,
    reachability: String,
    addr: String,
}

impl Inspected {
    /// Returns whether the node is the leader.
    pub(super) fn leads(&self) -> bool {
        self.manager_status
            .as_ref()
            .is_some_and(|status| status.leader)
    }

    /// Returns whether the node is not ready, or is an unreachable manager. Always false for the
    /// leader.
    pub(super) fn is_down(&self) -> bool {
        let manager = self.manager_status.as_ref();
        !self.leads()
            && (self.status.state != NodeState::Ready
                || manager.is_some_and(|it| it.reachability == "unreachable"))
    }

    /// Returns `Down` or `Unknown` for a node that is not ready, unless it is the leader.
    pub(super) fn state_if_not_ready(&self) -> Option<NodeState> {
        if !self.is_down() {
            return None;
        }
        match self.status.state {
            NodeState::Ready => None,
            NodeState::Unknown => Some(NodeState::Unknown),
            NodeState::Down | NodeState::Disconnected => Some(NodeState::Down),
        }
    }

    /// Returns the node's address, or else its address as a manager, unless it is a placeholder.
    fn address(&self) -> Option<&str> {
        let is_real = |address: &str| !matches!(address, "" | "0.0.0.0" | "127.0.0.1" | "::");
        if is_real(&self.status.addr) {
            return Some(&self.status.addr);
        }

        let (host, _port) = self.manager_status.as_ref()?.addr.rsplit_once(':')?;
        let address = host.trim_matches(['[', ']']);
        is_real(address).then_some(address)
    }

    /// Converts the node into a node of a scenario.
    pub(super) fn setup(&self) -> NodeSetup {
        let description = &self.description;
        NodeSetup {
            name: non_empty_or(&description.hostname, &self.id),
            role: self.spec.role,
            address: self.address().unwrap_or_default().to_owned(),
            labels: self.spec.labels.clone(),
            engine_labels: description.engine.labels.clone(),
            cpu_nano: description.resources.nano_cpus,
            memory_bytes: description.resources.memory_bytes,
            generic: self.generic(),
            platform: Platform {
                architecture: non_empty_or(&description.platform.architecture, "x86_64"),
                os: non_empty_or(&description.platform.os, "linux"),
            },
            availability: self.spec.availability,
            plugins: self.plugins(),
            engine_version: self.engine_version(),
            joined: true,
            ..NodeSetup::default()
        }
    }

    /// Returns the version of the node's engine. Only `docker info` shows its image store.
    fn engine_version(&self) -> Option<String> {
        let version = &self.description.engine.engine_version;
        let is_version = version.starts_with(|c: char| c.is_ascii_digit());
        is_version.then(|| version.clone())
    }

    fn generic(&self) -> Vec<GenericResource> {
        let mut resources = Vec::new();
        for resource in &self.description.resources.generic {
            if let Some(amount) = &resource.discrete_resource_spec {
                resources.push(GenericResource::Discrete {
                    kind: amount.kind.clone(),
                    value: amount.value,
                });
            }
            if let Some(name) = &resource.named_resource_spec {
                resources.push(GenericResource::Named {
                    kind: name.kind.clone(),
                    value: name.value.clone(),
                });
            }
        }
        resources.order_by(|a, b| a.kind().cmp(b.kind()));
        resources
    }

    /// Returns the node's volume, network, log and CSI plugins, except those that are built into
    /// every engine.
    fn plugins(&self) -> Vec<Plugin> {
        let is_built_in = |plugin: &&PluginRead| {
            BUILT_IN
                .iter()
                .any(|(kind, names)| *kind == plugin.kind && names.contains(&plugin.name.as_str()))
        };
        let storage = self.description.storage.iter().map(|plugin| Plugin {
            kind: STORAGE.to_owned(),
            name: plugin.plugin_name.clone(),
        });
        let plugins = self
            .description
            .engine
            .plugins
            .iter()
            .filter(|plugin| !is_built_in(plugin))
            .filter(|plugin| matches!(plugin.kind.as_str(), "Volume" | "Network" | "Log"))
            .map(|plugin| Plugin {
                kind: plugin.kind.clone(),
                name: plugin.name.clone(),
            });
        plugins.chain(storage).collect()
    }
}

fn non_empty_or(text: &str, default: &str) -> String {
    let chosen = if text.is_empty() { default } else { text };
    chosen.to_owned()
}

/// The fields of `docker info` that the import uses.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(super) struct InspectedInfo {
    name: String,
    #[serde(rename = "NCPU")]
    cpus: i64,
    mem_total: i64,
    architecture: String,
    #[serde(rename = "OSType")]
    os: String,
    labels: Vec<String>,
    pub(super) server_version: String,
    driver_status: Option<Vec<Vec<String>>>,
    pub(super) system_time: String,
    pub(super) swarm: InspectedSwarm,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(super) struct InspectedSwarm {
    node_addr: String,
    control_available: bool,
    pub(super) cluster: Option<ClusterRead>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(super) struct ClusterRead {
    pub(super) spec: InspectedClusterSpec,
    pub(super) default_addr_pool: Option<Vec<String>>,
    pub(super) subnet_size: u8,
    pub(super) data_path_port: u16,
    pub(super) root_rotation_in_progress: bool,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(super) struct InspectedClusterSpec {
    pub(super) orchestration: InspectedOrchestration,
    pub(super) dispatcher: InspectedDispatcher,
    pub(super) encryption_config: InspectedEncryption,
    pub(super) task_defaults: InspectedTaskDefaults,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(super) struct InspectedEncryption {
    pub(super) auto_lock_managers: bool,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(super) struct InspectedTaskDefaults {
    pub(super) log_driver: Option<serde::de::IgnoredAny>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(super) struct InspectedOrchestration {
    pub(super) task_history_retention_limit: Option<i64>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(super) struct InspectedDispatcher {
    pub(super) heartbeat_period: Option<u64>,
}

impl InspectedInfo {
    /// Whether the engine has the image store of containerd.
    pub(super) fn has_containerd_store(&self) -> bool {
        let marks = ImageBackend::Containerd.driver_status();
        let mut rows = self.driver_status.iter().flatten();
        rows.any(|row| marks.iter().any(|mark| row[..] == mark[..]))
    }

    /// The node that `docker info` ran on, for inputs without its `docker node inspect`.
    pub(super) fn setup(&self) -> NodeSetup {
        let labels = self.labels.iter();
        NodeSetup {
            name: self.name.clone(),
            role: if self.swarm.control_available {
                NodeRole::Manager
            } else {
                NodeRole::Worker
            },
            address: self.swarm.node_addr.clone(),
            engine_labels: labels
                .filter_map(|label| label.split_once('='))
                .map(|(key, value)| (key.to_owned(), value.to_owned()))
                .collect_tree(),
            cpu_nano: self.cpus.saturating_mul(1_000_000_000),
            memory_bytes: self.mem_total,
            platform: Platform {
                architecture: self.architecture.clone(),
                os: self.os.clone(),
            },
            joined: true,
            ..NodeSetup::default()
        }
    }
}
