//! The flags for swarm settings that `init`, `update` and `ca` share (docker/cli
//! `cli/command/swarm/opts.go`).

use crate::docker::cli::flags::Matches;
use crate::docker::cli::values::FlagValue;
use crate::state::model::{ClusterSpec, ExternalCa};

/// The given settings of a swarm.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SwarmSettings {
    /// The number of old tasks that are kept per slot.
    pub task_history_limit: Option<i64>,
    /// The heartbeat period of the agents.
    pub dispatcher_heartbeat_ns: Option<i64>,
    /// The number of old snapshots that are kept.
    pub max_snapshots: Option<u64>,
    /// Log entries between snapshots.
    pub snapshot_interval: Option<u64>,
    /// Whether managers start locked.
    pub autolock: Option<bool>,
    /// The validity period of node certificates.
    pub cert_expiry_ns: Option<i64>,
    /// External certificate authorities.
    pub external_cas: Vec<ExternalCa>,
}

impl SwarmSettings {
    pub(super) fn read(matches: &Matches) -> Self {
        let external_cas = matches.all("external-ca").filter_map(|value| match value {
            FlagValue::ExternalCa(ca) => Some(ca.clone()),
            _ => None,
        });
        Self {
            task_history_limit: matches.int("task-history-limit"),
            dispatcher_heartbeat_ns: matches.int("dispatcher-heartbeat"),
            max_snapshots: matches.uint("max-snapshots"),
            snapshot_interval: matches.uint("snapshot-interval"),
            autolock: matches.bool("autolock"),
            cert_expiry_ns: matches.int("cert-expiry"),
            external_cas: external_cas.collect(),
        }
    }

    /// Applies the given settings to a spec.
    pub fn apply(&self, spec: &mut ClusterSpec) {
        fn set<T>(field: &mut T, value: Option<T>) {
            if let Some(value) = value {
                *field = value;
            }
        }

        set(
            &mut spec.orchestration.task_history_retention_limit,
            self.task_history_limit,
        );
        set(
            &mut spec.dispatcher.heartbeat_period_ns,
            self.dispatcher_heartbeat_ns,
        );
        set(&mut spec.raft.keep_old_snapshots, self.max_snapshots);
        set(&mut spec.raft.snapshot_interval, self.snapshot_interval);
        set(
            &mut spec.encryption_config.auto_lock_managers,
            self.autolock,
        );
        set(&mut spec.ca_config.node_cert_expiry_ns, self.cert_expiry_ns);
        if !self.external_cas.is_empty() {
            spec.ca_config.external_cas.clone_from(&self.external_cas);
        }
    }
}
