//! The settings of a swarm, and the requests to initialise, join and unlock one (moby
//! `api/types/swarm/swarm.go`, `daemon/cluster/convert/swarm.go`).

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::{Driver, is_default};
use crate::state::model::{self, Availability, ClusterSpec, ExternalCa, Labels, RaftConfig};

/// The settings of a swarm.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct SwarmSpec {
    pub name: String,
    pub labels: Labels,
    pub orchestration: Orchestration,
    pub raft: Raft,
    pub dispatcher: Dispatcher,
    #[serde(rename = "CAConfig")]
    pub ca_config: CaConfig,
    pub task_defaults: TaskDefaults,
    pub encryption_config: EncryptionConfig,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct Orchestration {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub task_history_retention_limit: Option<i64>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct Raft {
    #[serde(skip_serializing_if = "is_default")]
    pub snapshot_interval: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub keep_old_snapshots: Option<u64>,
    #[serde(skip_serializing_if = "is_default")]
    pub log_entries_for_slow_followers: u64,
    pub election_tick: u32,
    pub heartbeat_tick: u32,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct Dispatcher {
    /// In nanoseconds.
    #[serde(skip_serializing_if = "is_default")]
    pub heartbeat_period: i64,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct CaConfig {
    /// In nanoseconds.
    #[serde(skip_serializing_if = "is_default")]
    pub node_cert_expiry: i64,
    #[serde(
        rename = "ExternalCAs",
        skip_serializing_if = "Vec::is_empty",
        serialize_with = "with_certificates"
    )]
    pub external_cas: Vec<ExternalCa>,
    #[serde(skip_serializing_if = "is_default")]
    pub force_rotate: u64,
}

/// The engine always sends the certificate of an external CA, which the model does not keep.
fn with_certificates<S: serde::Serializer>(
    external_cas: &[ExternalCa],
    serializer: S,
) -> Result<S::Ok, S::Error> {
    #[derive(Serialize)]
    struct WithCertificate<'c> {
        #[serde(flatten)]
        ca: &'c ExternalCa,
        #[serde(rename = "CACert")]
        certificate: &'c str,
    }

    serializer.collect_seq(external_cas.iter().map(|ca| WithCertificate {
        ca,
        certificate: "",
    }))
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct TaskDefaults {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub log_driver: Option<Driver>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct EncryptionConfig {
    pub auto_lock_managers: bool,
}

impl From<&ClusterSpec> for SwarmSpec {
    fn from(spec: &ClusterSpec) -> Self {
        Self {
            name: spec.annotations.name.clone(),
            labels: spec.annotations.labels.clone(),
            orchestration: Orchestration {
                task_history_retention_limit: Some(spec.orchestration.task_history_retention_limit),
            },
            raft: Raft {
                snapshot_interval: spec.raft.snapshot_interval,
                keep_old_snapshots: Some(spec.raft.keep_old_snapshots),
                log_entries_for_slow_followers: spec.raft.log_entries_for_slow_followers,
                election_tick: spec.raft.election_tick,
                heartbeat_tick: spec.raft.heartbeat_tick,
            },
            dispatcher: Dispatcher {
                heartbeat_period: spec.dispatcher.heartbeat_period_ns,
            },
            ca_config: CaConfig {
                node_cert_expiry: spec.ca_config.node_cert_expiry_ns,
                external_cas: spec.ca_config.external_cas.clone(),
                force_rotate: spec.ca_config.force_rotate,
            },
            task_defaults: TaskDefaults {
                log_driver: spec.task_log_driver.as_deref().map(Driver::from),
            },
            encryption_config: EncryptionConfig {
                auto_lock_managers: spec.encryption_config.auto_lock_managers,
            },
        }
    }
}

impl SwarmSpec {
    /// Updates a cluster spec. Fields that are absent, empty or zero keep the current value, unless
    /// zero is a valid setting.
    pub fn apply(&self, spec: &mut ClusterSpec) {
        set_if_given(&mut spec.annotations.name, &self.name);
        set_if_given(&mut spec.annotations.labels, &self.labels);
        if let Some(limit) = self.orchestration.task_history_retention_limit {
            spec.orchestration.task_history_retention_limit = limit;
        }

        self.raft.apply(&mut spec.raft);
        set_if_given(
            &mut spec.dispatcher.heartbeat_period_ns,
            &self.dispatcher.heartbeat_period,
        );
        self.ca_config.apply(&mut spec.ca_config);

        if let Some(driver) = &self.task_defaults.log_driver {
            spec.task_log_driver = Some(Arc::new(driver.to_model()));
        }
        spec.encryption_config.auto_lock_managers = self.encryption_config.auto_lock_managers;
    }
}

impl Raft {
    fn apply(&self, config: &mut RaftConfig) {
        set_if_given(&mut config.snapshot_interval, &self.snapshot_interval);
        if let Some(count) = self.keep_old_snapshots {
            config.keep_old_snapshots = count;
        }
        set_if_given(
            &mut config.log_entries_for_slow_followers,
            &self.log_entries_for_slow_followers,
        );
        set_if_given(&mut config.election_tick, &self.election_tick);
        set_if_given(&mut config.heartbeat_tick, &self.heartbeat_tick);
    }
}

impl CaConfig {
    fn apply(&self, config: &mut model::CaConfig) {
        set_if_given(&mut config.node_cert_expiry_ns, &self.node_cert_expiry);
        set_if_given(&mut config.external_cas, &self.external_cas);
        config.force_rotate = self.force_rotate;
    }
}

/// Sets a field, unless the value is empty or zero.
fn set_if_given<T: Default + PartialEq + Clone>(field: &mut T, value: &T) {
    if !is_default(value) {
        field.clone_from(value);
    }
}

/// `POST /swarm/init`
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(crate) struct InitRequest {
    pub listen_addr: String,
    pub advertise_addr: String,
    pub data_path_addr: String,
    pub data_path_port: u32,
    pub force_new_cluster: bool,
    pub spec: SwarmSpec,
    pub auto_lock_managers: bool,
    pub availability: Option<Availability>,
    pub default_addr_pool: Option<Vec<String>>,
    pub subnet_size: u32,
}

/// `POST /swarm/join`
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(crate) struct JoinRequest {
    pub listen_addr: String,
    pub advertise_addr: String,
    pub data_path_addr: String,
    pub remote_addrs: Vec<String>,
    pub join_token: String,
    pub availability: Option<Availability>,
}

/// `POST /swarm/unlock`
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(crate) struct UnlockRequest {
    pub unlock_key: String,
}
