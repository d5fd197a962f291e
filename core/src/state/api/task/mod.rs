//! The spec of a task (moby `api/types/swarm/{task,container}.go`, `api/types/mount/mount.go`).

mod convert;

use serde::{Deserialize, Serialize};

use super::is_default;
use crate::state::model::{Labels, MountType, Privileges, RestartCondition};

/// The spec of a task.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default, deny_unknown_fields)]
pub struct TaskSpec {
    /// The task's container.
    pub container_spec: ContainerSpec,
    /// The task's resource limits and reservations.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub resources: Option<Resources>,
    /// When it is restarted, that is, replaced by a new task.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub restart_policy: Option<RestartPolicy>,
    /// The task's placement constraints and preferences.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub placement: Option<Placement>,
    /// The task's networks.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub networks: Vec<Networking>,
    /// The task's log driver.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub log_driver: Option<Driver>,
    /// A counter. Changing it replaces all tasks.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub force_update: Option<u64>,
    /// The task's runtime, such as `container`.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub runtime: String,
}

/// The container of a task.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default, deny_unknown_fields)]
pub struct ContainerSpec {
    /// The container's image.
    pub image: String,
    /// The container's labels.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub labels: Labels,
    /// Overrides the entrypoint of the image.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub command: Vec<String>,
    /// Overrides the command of the image.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub args: Vec<String>,
    /// The container's hostname.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub hostname: String,
    /// The container's environment variables.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub env: Vec<String>,
    /// The working directory of its process.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub dir: String,
    /// The user of its process.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub user: String,
    /// Supplementary groups of its process.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub groups: Vec<String>,
    /// The container's security options.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub privileges: Option<Privileges>,
    /// Whether an init process reaps its zombie processes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub init: Option<bool>,
    /// The signal that stops its process.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub stop_signal: String,
    /// Whether the container has a terminal.
    #[serde(rename = "TTY", skip_serializing_if = "is_default")]
    pub tty: bool,
    /// Whether its standard input stays open.
    #[serde(skip_serializing_if = "is_default")]
    pub open_stdin: bool,
    /// Whether its root file system is read-only.
    #[serde(skip_serializing_if = "is_default")]
    pub read_only: bool,
    /// The container's mounts.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub mounts: Vec<Mount>,
    /// The time between the stop signal and `SIGKILL`, in nanoseconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stop_grace_period: Option<u64>,
    /// The container's health check.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub healthcheck: Option<Healthcheck>,
    /// Lines of its `/etc/hosts`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub hosts: Vec<String>,
    /// The container's DNS settings.
    #[serde(rename = "DNSConfig", skip_serializing_if = "Option::is_none")]
    pub dns_config: Option<Dns>,
    /// The container's secrets.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub secrets: Vec<SecretReference>,
    /// The container's configs.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub configs: Vec<ConfigReference>,
    /// The container's isolation technology (Windows).
    #[serde(skip_serializing_if = "String::is_empty")]
    pub isolation: String,
    /// The container's kernel parameters.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub sysctls: Labels,
    /// Capabilities in addition to the defaults.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub capability_add: Vec<String>,
    /// Default capabilities that it lacks.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub capability_drop: Vec<String>,
    /// The container's ulimits.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub ulimits: Vec<Limit>,
    /// The container's priority for the kernel's OOM killer.
    #[serde(skip_serializing_if = "is_default")]
    pub oom_score_adj: i64,
}

/// A mount of a container.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default, deny_unknown_fields)]
pub struct Mount {
    /// The mount's type.
    #[serde(rename = "Type")]
    pub kind: MountType,
    /// The volume or the path on the node.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub source: String,
    /// The path in the container.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub target: String,
    /// Whether the mount is read-only.
    #[serde(skip_serializing_if = "is_default")]
    pub read_only: bool,
    /// The mount's consistency requirement, which has no effect on Linux.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub consistency: String,
    /// Options of a bind mount.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub bind_options: Option<BindOptions>,
    /// Options of a volume mount.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub volume_options: Option<VolumeOptions>,
    /// Options of a tmpfs mount.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tmpfs_options: Option<TmpfsOptions>,
}

/// Options of a bind mount.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default, deny_unknown_fields)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "these are the fields of the API"
)]
pub struct BindOptions {
    /// The mount propagation, such as `rprivate`.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub propagation: String,
    /// Whether mounts below the source are left out.
    #[serde(skip_serializing_if = "is_default")]
    pub non_recursive: bool,
    /// Whether a missing source is created.
    #[serde(skip_serializing_if = "is_default")]
    pub create_mountpoint: bool,
    /// Whether mounts below the source stay writable.
    #[serde(skip_serializing_if = "is_default")]
    pub read_only_non_recursive: bool,
    /// Whether the mount fails unless those below it can be read-only.
    #[serde(skip_serializing_if = "is_default")]
    pub read_only_force_recursive: bool,
}

/// Options of a volume mount.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default, deny_unknown_fields)]
pub struct VolumeOptions {
    /// Whether a new volume stays empty instead of getting the files of the image.
    #[serde(skip_serializing_if = "is_default")]
    pub no_copy: bool,
    /// The volume's labels.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub labels: Labels,
    /// The directory in the volume that is mounted.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub subpath: String,
    /// The volume's driver.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub driver_config: Option<Driver>,
}

/// Options of a tmpfs mount.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default, deny_unknown_fields)]
pub struct TmpfsOptions {
    /// The file system's size in bytes.
    #[serde(skip_serializing_if = "is_default")]
    pub size_bytes: i64,
    /// The file system's permissions.
    #[serde(skip_serializing_if = "is_default")]
    pub mode: i64,
    /// Mount options: each a flag, or a name and a value.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub options: Vec<Vec<String>>,
}

/// A driver and its options.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default, deny_unknown_fields)]
pub struct Driver {
    /// The driver's name.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub name: String,
    /// The driver's options.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub options: Labels,
}

/// A health check. All times are in nanoseconds.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default, deny_unknown_fields)]
pub struct Healthcheck {
    /// The command; `NONE` disables the check of the image.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub test: Vec<String>,
    /// The time between checks.
    #[serde(skip_serializing_if = "is_default")]
    pub interval: u64,
    /// The timeout of a check.
    #[serde(skip_serializing_if = "is_default")]
    pub timeout: u64,
    /// The time after the start during which failures do not count.
    #[serde(skip_serializing_if = "is_default")]
    pub start_period: u64,
    /// The time between checks during the start period.
    #[serde(skip_serializing_if = "is_default")]
    pub start_interval: u64,
    /// The number of consecutive failures that make a container unhealthy.
    #[serde(skip_serializing_if = "is_default")]
    pub retries: u64,
}

/// The DNS settings of a container.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default, deny_unknown_fields)]
pub struct Dns {
    /// The addresses of the name servers.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub nameservers: Vec<String>,
    /// The search domains.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub search: Vec<String>,
    /// The resolver options.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub options: Vec<String>,
}

/// The file of a secret or config in a container.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default, deny_unknown_fields)]
pub struct Reference {
    /// The file's name in the container.
    pub name: String,
    /// The file's owner.
    #[serde(rename = "UID")]
    pub uid: String,
    /// The file's group.
    #[serde(rename = "GID")]
    pub gid: String,
    /// The file's permissions.
    pub mode: u32,
}

/// A reference to a secret.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default, deny_unknown_fields)]
pub struct SecretReference {
    /// The file.
    pub file: Reference,
    /// The id of the secret; it is looked up by its name.
    #[serde(rename = "SecretID", skip_serializing_if = "String::is_empty")]
    pub id: String,
    /// The name of the secret.
    pub secret_name: String,
}

/// A reference to a config.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default, deny_unknown_fields)]
pub struct ConfigReference {
    /// The file.
    pub file: Reference,
    /// The id of the config; it is looked up by its name.
    #[serde(rename = "ConfigID", skip_serializing_if = "String::is_empty")]
    pub id: String,
    /// The name of the config.
    pub config_name: String,
}

/// A ulimit of a container.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default, deny_unknown_fields)]
pub struct Limit {
    /// The limit's name, such as `nofile`.
    pub name: String,
    /// The hard limit.
    pub hard: i64,
    /// The soft limit.
    pub soft: i64,
}

/// The resource limits and reservations of a task.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default, deny_unknown_fields)]
pub struct Resources {
    /// The limits.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub limits: Option<Amounts>,
    /// The reservations.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reservations: Option<Amounts>,
}

/// Amounts of resources.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default, deny_unknown_fields)]
pub struct Amounts {
    /// CPU in billionths of a core (nano-CPUs).
    #[serde(rename = "NanoCPUs", skip_serializing_if = "is_default")]
    pub nano_cpus: i64,
    /// Memory in bytes.
    #[serde(skip_serializing_if = "is_default")]
    pub memory_bytes: i64,
    /// The maximum number of processes; only for limits.
    #[serde(skip_serializing_if = "is_default")]
    pub pids: i64,
    /// Generic resources, such as GPUs.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub generic_resources: Vec<Generic>,
}

/// A generic resource.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default, deny_unknown_fields)]
pub struct Generic {
    /// The resource's kind and amount.
    #[serde(rename = "DiscreteResourceSpec")]
    pub discrete: Discrete,
}

/// An amount of a generic resource.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default, deny_unknown_fields)]
pub struct Discrete {
    /// The kind.
    pub kind: String,
    /// The amount.
    pub value: i64,
}

/// When a task that has ended is replaced by a new one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "SentRestartPolicy", into = "SentRestartPolicy")]
pub struct RestartPolicy {
    /// Whether tasks are restarted always, only after a failure, or never.
    pub condition: RestartCondition,
    /// The delay before a restart, in nanoseconds.
    pub delay: u64,
    /// The maximum number of restarts; 0 for no limit.
    pub max_attempts: u64,
    /// The window in which restarts are counted, in nanoseconds; 0 for no window.
    pub window: u64,
    /// Whether the delay is written even if it is the default.
    pub has_delay: bool,
    /// Whether the window is written even if it is 0.
    pub has_window: bool,
}

/// A restart policy as JSON has it.
#[derive(Default, Serialize, Deserialize)]
#[serde(
    rename = "RestartPolicy",
    rename_all = "PascalCase",
    default,
    deny_unknown_fields
)]
struct SentRestartPolicy {
    condition: RestartCondition,
    #[serde(skip_serializing_if = "Option::is_none")]
    delay: Option<u64>,
    max_attempts: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    window: Option<u64>,
}

/// Where tasks can run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default, deny_unknown_fields)]
pub struct Placement {
    /// The constraints that a node must meet.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub constraints: Vec<String>,
    /// The preferences, in order.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub preferences: Vec<Preference>,
    /// The maximum number of tasks on a node; 0 for no limit.
    #[serde(skip_serializing_if = "is_default")]
    pub max_replicas: u64,
    /// The platforms that the image supports.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub platforms: Vec<PlatformSpec>,
}

/// A placement preference.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default, deny_unknown_fields)]
pub struct Preference {
    /// Spreads tasks evenly over the values of a label.
    pub spread: Spread,
}

/// A spread over the values of a label.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default, deny_unknown_fields)]
pub struct Spread {
    /// The label, such as `node.labels.zone`.
    pub spread_descriptor: String,
}

/// A platform.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default, deny_unknown_fields)]
pub struct PlatformSpec {
    /// The architecture.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub architecture: String,
    /// The operating system.
    #[serde(rename = "OS", skip_serializing_if = "String::is_empty")]
    pub os: String,
}

/// A network that a task is attached to.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default, deny_unknown_fields)]
pub struct Networking {
    /// The name or id of the network.
    pub target: String,
    /// Additional DNS names of the service in the network.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub aliases: Vec<String>,
    /// The driver options.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub driver_opts: Labels,
}
