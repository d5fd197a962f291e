//! The cluster object, secrets and configs (`api/objects.proto`).

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::{Annotations, Cidr, DriverConfig, Labels, Meta};
use crate::base::ids::{ConfigId, SecretId};
use crate::base::time::SimTime;

/// The single object with the settings and keys of the whole swarm.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct Cluster {
    /// Version and timestamps.
    pub meta: Meta,
    /// The settings.
    pub spec: ClusterSpec,
    /// The generation of the swarm: incremented when one is abandoned and another created.
    #[serde(skip_serializing_if = "is_default")]
    pub generation: u32,
    /// Settings that are fixed when the swarm is created.
    #[serde(skip_serializing_if = "is_default")]
    pub founding: Founding,
    /// The root CA.
    #[serde(rename = "RootCA", skip_serializing_if = "is_default")]
    pub root_ca: RootCa,
    /// The secrets of the join tokens.
    #[serde(skip_serializing_if = "is_default")]
    pub join_tokens: JoinTokens,
    /// The unlock key of locked managers; absent without autolock.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unlock_key: Option<SecretNumber>,
    /// The number of secrets generated so far.
    #[serde(skip_serializing_if = "is_default")]
    pub secrets: SecretCount,
}

impl Cluster {
    /// Generates a new secret.
    pub(crate) fn make_secret(&mut self) -> SecretNumber {
        let secret = SecretNumber(self.secrets.0);
        self.secrets.0 += 1;
        secret
    }
}

/// Settings that are fixed when the swarm is created (`api/objects.proto` Cluster:
/// `default_address_pool`, `subnet_size`, `VXLANUDPPort`).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct Founding {
    /// The address pools for network subnets; empty for the default pool.
    pub address_pools: Vec<Cidr>,
    /// The prefix length of these subnets.
    pub subnet_bits: u8,
    /// The port for VXLAN traffic between nodes.
    pub data_path_port: u16,
}

impl Default for Founding {
    fn default() -> Self {
        Self {
            address_pools: Vec::new(),
            subnet_bits: 24,
            data_path_port: 4789,
        }
    }
}

/// The root CA (`api/types.proto` RootCA).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct RootCa {
    /// The root certificate that all nodes trust.
    pub root: Root,
    /// The number of root certificates generated so far.
    pub root_count: u32,
    /// The new root certificate while a rotation is in progress.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rotation: Option<Root>,
    /// The last handled value of `ForceRotate`.
    #[serde(skip_serializing_if = "is_default")]
    pub last_forced_rotation: u64,
}

impl Default for RootCa {
    fn default() -> Self {
        Self {
            root: Root::default(),
            root_count: 1,
            rotation: None,
            last_forced_rotation: 0,
        }
    }
}

impl RootCa {
    /// Generates a new root certificate.
    pub(crate) fn make_root(&mut self, now: SimTime) -> Root {
        let root = Root {
            number: self.root_count,
            created_at: now,
        };
        self.root_count += 1;
        root
    }

    /// The root certificate that currently signs node certificates.
    pub(crate) fn signing(&self) -> Root {
        self.rotation.unwrap_or(self.root)
    }
}

/// A root certificate, numbered in order of creation. Its text is computed from the seed
/// ([`crate::state::ca`]).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub struct Root {
    /// The root's number.
    pub number: u32,
    /// When it was created.
    pub created_at: SimTime,
}

/// A random secret of the swarm, numbered in order of creation. Its text is computed from the seed
/// ([`crate::state::ca`]).
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub struct SecretNumber(pub u32);

/// The number of secrets generated so far.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SecretCount(pub u32);

impl Default for SecretCount {
    /// A swarm starts with two join tokens.
    fn default() -> Self {
        Self(2)
    }
}

/// The secrets of the join tokens, one per role.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct JoinTokens {
    /// Allows joining as a worker.
    pub worker: SecretNumber,
    /// Allows joining as a manager.
    pub manager: SecretNumber,
}

impl Default for JoinTokens {
    fn default() -> Self {
        Self {
            worker: SecretNumber(0),
            manager: SecretNumber(1),
        }
    }
}

/// The settings of a swarm.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct ClusterSpec {
    /// Name (`default`) and labels.
    pub annotations: Annotations,
    /// Orchestrator settings.
    pub orchestration: OrchestrationConfig,
    /// Raft settings.
    #[serde(skip_serializing_if = "is_default")]
    pub raft: RaftConfig,
    /// Dispatcher settings.
    #[serde(skip_serializing_if = "is_default")]
    pub dispatcher: DispatcherConfig,
    /// Certificate authority settings.
    #[serde(rename = "CAConfig", skip_serializing_if = "is_default")]
    pub ca_config: CaConfig,
    /// Settings for the encryption of managers' disks.
    #[serde(skip_serializing_if = "is_default")]
    pub encryption_config: EncryptionConfig,
    /// The default log driver for tasks.
    pub task_log_driver: Option<Arc<DriverConfig>>,
}

impl Default for ClusterSpec {
    fn default() -> Self {
        Self {
            annotations: Annotations {
                name: "default".to_owned(),
                ..Annotations::default()
            },
            orchestration: OrchestrationConfig::default(),
            raft: RaftConfig::default(),
            dispatcher: DispatcherConfig::default(),
            ca_config: CaConfig::default(),
            encryption_config: EncryptionConfig::default(),
            task_log_driver: None,
        }
    }
}

/// Orchestrator settings.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct OrchestrationConfig {
    /// How many tasks are kept per slot, including the current one; a negative number keeps all
    /// (`manager/manager.go` defaultTaskHistoryRetentionLimit).
    pub task_history_retention_limit: i64,
}

impl Default for OrchestrationConfig {
    fn default() -> Self {
        Self {
            task_history_retention_limit: 5,
        }
    }
}

/// Raft settings (`manager/state/raft/raft.go` DefaultRaftConfig).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct RaftConfig {
    /// Number of log entries between snapshots.
    pub snapshot_interval: u64,
    /// Number of old snapshots to keep.
    pub keep_old_snapshots: u64,
    /// Number of log entries kept after a snapshot for slow followers.
    pub log_entries_for_slow_followers: u64,
    /// Ticks without a leader before an election.
    pub election_tick: u32,
    /// Ticks between heartbeats.
    pub heartbeat_tick: u32,
}

impl Default for RaftConfig {
    fn default() -> Self {
        Self {
            snapshot_interval: 10_000,
            keep_old_snapshots: 0,
            log_entries_for_slow_followers: 500,
            election_tick: 10,
            heartbeat_tick: 1,
        }
    }
}

/// Dispatcher settings.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct DispatcherConfig {
    /// The heartbeat interval of the nodes; 0 leaves it unchanged.
    #[serde(rename = "HeartbeatPeriod")]
    pub heartbeat_period_ns: i64,
}

impl Default for DispatcherConfig {
    fn default() -> Self {
        Self {
            heartbeat_period_ns: 5_000_000_000,
        }
    }
}

/// Certificate authority settings.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct CaConfig {
    /// The validity of node certificates.
    #[serde(rename = "NodeCertExpiry")]
    pub node_cert_expiry_ns: i64,
    /// External CAs. They are only used if the swarm has no key of its own.
    #[serde(rename = "ExternalCAs", skip_serializing_if = "Vec::is_empty")]
    pub external_cas: Vec<ExternalCa>,
    /// Incremented to request a new root certificate.
    #[serde(skip_serializing_if = "is_default")]
    pub force_rotate: u64,
}

impl Default for CaConfig {
    fn default() -> Self {
        Self {
            // 90 days.
            node_cert_expiry_ns: 2160 * 3_600_000_000_000,
            external_cas: Vec::new(),
            force_rotate: 0,
        }
    }
}

/// An external certificate authority.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct ExternalCa {
    /// `cfssl`.
    pub protocol: String,
    /// The CA's URL.
    #[serde(rename = "URL")]
    pub url: String,
    /// Additional options.
    pub options: Labels,
}

/// Settings for the encryption of managers' disks.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct EncryptionConfig {
    /// Whether managers need the unlock key when they start.
    pub auto_lock_managers: bool,
}

/// Default values are left out of the encoding.
fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

/// The contents of a secret or config.
pub(crate) type Data = Arc<[u8]>;

/// A secret: data that is only available to tasks that use it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub struct Secret {
    /// The secret's ID.
    #[serde(rename = "ID")]
    pub id: SecretId,
    /// Version and timestamps.
    pub meta: Meta,
    /// Name and labels.
    pub annotations: Annotations,
    /// The contents; never shown.
    #[serde(skip_serializing, default)]
    pub data: Data,
    /// The template driver that expands the contents for a task; empty for none.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub template_driver: String,
}

/// A config: a file that tasks can mount.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub struct Config {
    /// The config's ID.
    #[serde(rename = "ID")]
    pub id: ConfigId,
    /// Version and timestamps.
    pub meta: Meta,
    /// Name and labels.
    pub annotations: Annotations,
    /// The contents.
    pub data: Data,
    /// The template driver that expands the contents for a task; empty for none.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub template_driver: String,
}
