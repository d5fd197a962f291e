//! Services and their specs (`api/specs.proto` ServiceSpec, TaskSpec, ContainerSpec).

use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::node::named_enum;
use super::{
    Annotations, GenericRequest, JobIteration, Labels, Meta, NetworkAttachmentConfig, Platform,
    RuntimeOptions, SpecForm, Text, Version, VirtualIp,
};
use crate::base::ids::ServiceId;
use crate::base::time::{SECOND, SimTime};

/// A service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub struct Service {
    /// The service's ID.
    #[serde(rename = "ID")]
    pub id: ServiceId,
    /// Version and timestamps.
    pub meta: Meta,
    /// The current spec.
    pub spec: Arc<ServiceSpec>,
    /// The version of the spec; 0 at creation, then the object version that the client sent with
    /// each update.
    pub spec_version: Version,
    /// Which optional parts of the spec were sent.
    #[serde(skip)]
    pub form: SpecForm,
    /// The previous spec, for a rollback.
    pub previous_spec: Option<Arc<ServiceSpec>>,
    /// The version of the previous spec.
    pub previous_spec_version: Option<Version>,
    /// The form of the previous spec.
    #[serde(skip)]
    pub previous_form: SpecForm,
    /// The service's allocated ports and virtual IPs.
    pub endpoint: Option<Arc<Endpoint>>,
    /// The status of its last rolling update.
    pub update_status: Option<UpdateStatus>,
    /// The current iteration; for jobs only.
    pub job_status: Option<JobStatus>,
}

impl Service {
    /// Creates a service that is not allocated yet. The store sets its ID.
    pub fn new(spec: impl Into<Arc<ServiceSpec>>) -> Self {
        Self {
            id: ServiceId(0),
            meta: Meta::default(),
            spec: spec.into(),
            spec_version: Version::default(),
            form: SpecForm::default(),
            previous_spec: None,
            previous_spec_version: None,
            previous_form: SpecForm::default(),
            endpoint: None,
            update_status: None,
            job_status: None,
        }
    }

    /// The service's name.
    pub fn name(&self) -> &str {
        &self.spec.annotations.name
    }
}

/// The current iteration of a job.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub struct JobStatus {
    /// The number of times the service has been updated.
    pub iteration: JobIteration,
    /// When this iteration started.
    pub last_execution: SimTime,
}

/// The desired state of a service.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct ServiceSpec {
    /// Name and labels.
    pub annotations: Annotations,
    /// The spec of its tasks.
    pub task: Arc<TaskSpec>,
    /// Replicated, global or a job.
    pub mode: ServiceMode,
    /// Settings for updates.
    pub update: Option<UpdateConfig>,
    /// Settings for rollbacks.
    pub rollback: Option<UpdateConfig>,
    /// How it can be reached.
    pub endpoint: Option<Arc<EndpointSpec>>,
}

/// The mode of a service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ServiceMode {
    /// A number of tasks on any nodes.
    Replicated {
        /// The number of tasks.
        replicas: u64,
    },
    /// One task on every eligible node.
    Global,
    /// A number of tasks that run to completion.
    ReplicatedJob {
        /// The maximum number of tasks at once.
        max_concurrent: u64,
        /// The total number of completions.
        total_completions: u64,
    },
    /// One task on every eligible node, run to completion.
    GlobalJob,
}

impl Default for ServiceMode {
    fn default() -> Self {
        Self::Replicated { replicas: 1 }
    }
}

impl ServiceMode {
    /// The name in `docker service ls`.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Replicated { .. } => "replicated",
            Self::Global => "global",
            Self::ReplicatedJob { .. } => "replicated job",
            Self::GlobalJob => "global job",
        }
    }

    /// Whether there is one task per node; otherwise tasks have slots.
    pub const fn is_of_nodes(self) -> bool {
        matches!(self, Self::Global | Self::GlobalJob)
    }

    /// Whether its tasks run to completion.
    pub const fn is_job(self) -> bool {
        matches!(self, Self::ReplicatedJob { .. } | Self::GlobalJob)
    }
}

/// The spec of a task: container, resources and placement.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct TaskSpec {
    /// The container.
    pub container: ContainerSpec,
    /// Resource limits and reservations.
    pub resources: ResourceRequirements,
    /// What happens when it ends.
    pub restart: Option<RestartPolicy>,
    /// Constraints on its node.
    pub placement: Placement,
    /// The log driver.
    pub log_driver: Option<Arc<DriverConfig>>,
    /// The networks to attach to.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub networks: Vec<NetworkAttachmentConfig>,
    /// Incremented by `--force`, so that an update replaces otherwise identical tasks.
    pub force_update: u64,
}

/// The container of a task.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct ContainerSpec {
    /// Image reference, without the digest that a tag is pinned to.
    pub image: String,
    /// How nodes get the image.
    #[serde(skip)]
    pub pull: PullOptions,
    /// Container labels.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub labels: Labels,
    /// Overrides the image's entrypoint.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub command: Vec<String>,
    /// Arguments.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub args: Vec<String>,
    /// Environment variables: `KEY=value`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub env: Vec<String>,
    /// Hostname inside the container.
    pub hostname: String,
    /// Mounts.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub mounts: Vec<Mount>,
    /// Health check; the image's own if absent.
    pub healthcheck: Option<HealthConfig>,
    /// Time between the stop signal and SIGKILL, in nanoseconds; the engine's default of 10 s if
    /// absent.
    pub stop_grace_period_ns: Option<u64>,
    /// The stop signal; the image's own or SIGTERM if empty.
    pub stop_signal: String,
    /// Other settings. Flattened in the API.
    pub runtime: RuntimeOptions,
}

/// How nodes get the image of a container.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PullOptions {
    /// The digest that the tag is pinned to. Without one, each node asks the registry for the tag.
    pub digest: Option<Arc<str>>,
    /// Whether nodes get a login for the registry (`--with-registry-auth`).
    pub has_login: bool,
    /// The first name of the image, if it was tagged with another one.
    pub origin: Option<Arc<str>>,
}

impl ContainerSpec {
    /// The image as the API shows it: `web:1@sha256:...`.
    pub fn reference(&self) -> String {
        match &self.pull.digest {
            Some(digest) => format!("{}@{digest}", self.image),
            None => self.image.clone(),
        }
    }

    /// Sets the image and the digest of its tag.
    pub fn set_reference(&mut self, reference: &str) {
        let has_tag = |name: &str| name.rsplit('/').next().is_some_and(|it| it.contains(':'));
        if let Some((name, digest)) = reference.split_once('@')
            && has_tag(name)
        {
            name.clone_into(&mut self.image);
            self.pull.digest = Some(digest.into());
        } else {
            reference.clone_into(&mut self.image);
            self.pull.digest = None;
        }
    }

    /// The name under which the behaviour of the image is known.
    pub fn origin(&self) -> &str {
        self.pull.origin.as_deref().unwrap_or(&self.image)
    }
}

/// A health check. Zero stands for the engine's default.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct HealthConfig {
    /// `["NONE"]`, `["CMD", ...]` or `["CMD-SHELL", command]`.
    pub test: Vec<String>,
    /// Interval between probes, in nanoseconds.
    pub interval_ns: u64,
    /// Timeout of a probe, in nanoseconds.
    pub timeout_ns: u64,
    /// Number of consecutive failures after which a container is unhealthy.
    pub retries: u64,
    /// Period after the start in which failures are ignored, in nanoseconds.
    pub start_period_ns: u64,
    /// Interval between probes in the start period, in nanoseconds.
    pub start_interval_ns: u64,
}

impl HealthConfig {
    /// The time until the first probe, if the spec says it: without a start period, that is one
    /// interval.
    pub(crate) fn first_wait_ns(&self) -> Option<u64> {
        let is_on = self.test.first().is_some_and(|it| it != "NONE");
        (is_on && self.start_period_ns == 0 && self.interval_ns > 0).then_some(self.interval_ns)
    }
}

/// A mount.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct Mount {
    /// The type of mount.
    #[serde(rename = "Type")]
    pub kind: MountType,
    /// Name of a volume, or path on the node.
    pub source: String,
    /// Path in the container.
    pub target: String,
    /// Whether the mount is read-only.
    pub read_only: bool,
    /// Driver for creating the volume; empty for the default.
    pub volume_driver: String,
    /// Less common options.
    #[serde(flatten)]
    pub options: MountOptions,
}

/// Less common options of a mount.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "these are the fields of the API"
)]
pub struct MountOptions {
    /// Labels for creating the volume.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub volume_labels: Labels,
    /// Driver options for creating the volume.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub volume_driver_opts: Labels,
    /// Whether a new volume stays empty instead of getting a copy of the image's files.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub no_copy: bool,
    /// The subdirectory of the volume to mount; empty for all of it.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub subpath: String,
    /// The mount propagation of a bind mount; empty for the default.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub propagation: String,
    /// The size of a tmpfs; 0 for no limit.
    #[serde(skip_serializing_if = "is_zero")]
    pub tmpfs_size_bytes: i64,
    /// The permissions of a tmpfs; 0 for the default.
    #[serde(skip_serializing_if = "is_zero")]
    pub tmpfs_mode: i64,
    /// The mount options of a tmpfs.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub tmpfs_options: Vec<Vec<String>>,
    /// Whether mounts below the source are left out.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub non_recursive: bool,
    /// Whether a missing source is created.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub create_mountpoint: bool,
    /// Whether mounts below the source stay writable.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub read_only_non_recursive: bool,
    /// Whether the mount fails unless those below it can be read-only.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub read_only_force_recursive: bool,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "required by serde")]
fn is_zero(number: &i64) -> bool {
    *number == 0
}

named_enum!(
    /// The type of a mount.
    MountType {
        /// A path on the node.
        #[default]
        Bind = "bind",
        /// A local volume of the node.
        Volume = "volume",
        /// Memory.
        Tmpfs = "tmpfs",
        /// A Windows named pipe.
        Npipe = "npipe",
        /// A cluster volume.
        Cluster = "cluster",
    }
);

/// Resource limits and reservations of a task.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct ResourceRequirements {
    /// Limits; ignored by the scheduler.
    pub limits: ResourceAmounts,
    /// Reservations.
    pub reservations: ResourceAmounts,
}

/// Amounts of resources.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct ResourceAmounts {
    /// CPU in billionths of a core.
    #[serde(rename = "NanoCPUs")]
    pub cpu_nano: i64,
    /// Memory in bytes.
    #[serde(rename = "MemoryBytes")]
    pub memory_bytes: i64,
    /// Generic resources.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub generic: Vec<GenericRequest>,
}

impl ResourceAmounts {
    /// Whether so much CPU and memory are enough for all reservations together, and none of them
    /// asks for generic resources.
    pub(crate) fn fit<'r>(
        mut reservations: impl Iterator<Item = &'r Self>,
        mut cpu_nano: i64,
        mut memory_bytes: i64,
    ) -> bool {
        reservations.all(|reservation| {
            cpu_nano = cpu_nano.saturating_sub(reservation.cpu_nano);
            memory_bytes = memory_bytes.saturating_sub(reservation.memory_bytes);
            let has_room = cpu_nano >= 0 && memory_bytes >= 0;
            reservation.is_empty() || (has_room && reservation.generic.is_empty())
        })
    }

    /// Whether all amounts are zero.
    pub fn is_empty(&self) -> bool {
        self.cpu_nano == 0 && self.memory_bytes == 0 && self.generic.is_empty()
    }
}

/// Constraints and preferences for the node of a task.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct Placement {
    /// Constraint expressions; all of them have to match.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub constraints: Vec<String>,
    /// Spread descriptors such as `node.labels.zone`, highest level first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub preferences: Vec<String>,
    /// Platforms that the image supports.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub platforms: Vec<Platform>,
    /// Maximum number of tasks of the service per node; 0 for no limit.
    pub max_replicas: u64,
}

/// A driver and its options.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct DriverConfig {
    /// The driver's name.
    pub name: String,
    /// The driver's options.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub options: Labels,
}

/// When and how an ended task is replaced.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct RestartPolicy {
    /// Which tasks are replaced.
    pub condition: RestartCondition,
    /// Delay before the replacement starts, in nanoseconds.
    pub delay_ns: u64,
    /// Maximum number of replacements per slot; 0 for no limit.
    pub max_attempts: u64,
    /// The period in which replacements are counted, in nanoseconds; 0 for no limit.
    pub window_ns: u64,
}

impl Default for RestartPolicy {
    /// `api/defaults/service.go`: always replace, after five seconds, without a limit.
    fn default() -> Self {
        Self {
            condition: RestartCondition::Any,
            delay_ns: 5 * SECOND,
            max_attempts: 0,
            window_ns: 0,
        }
    }
}

named_enum!(
    /// Which ended tasks are replaced.
    RestartCondition {
        /// None.
        None = "none",
        /// The tasks that failed.
        OnFailure = "on-failure",
        /// All.
        #[default]
        Any = "any",
    }
);

/// Settings for updates or rollbacks.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct UpdateConfig {
    /// Number of slots updated at once; 0 for all.
    pub parallelism: u64,
    /// Delay after each slot, in nanoseconds.
    pub delay_ns: u64,
    /// What happens if too many new tasks fail.
    pub failure_action: FailureAction,
    /// How long new tasks are monitored, in nanoseconds.
    pub monitor_ns: u64,
    /// The tolerated share of failed tasks. A 32-bit float as upstream: the only float in the
    /// state, and only used for comparison.
    pub max_failure_ratio: f32,
    /// Whether to stop the old task or start the new one first.
    pub order: UpdateOrder,
}

// The ratio is parsed from a finite number and never computed, so it is never NaN.
impl Eq for UpdateConfig {}

impl Default for UpdateConfig {
    /// `api/defaults/service.go`.
    fn default() -> Self {
        Self {
            parallelism: 1,
            delay_ns: 0,
            failure_action: FailureAction::Pause,
            monitor_ns: 5 * SECOND,
            max_failure_ratio: 0.0,
            order: UpdateOrder::StopFirst,
        }
    }
}

named_enum!(
    /// What happens if too many new tasks of an update fail.
    FailureAction {
        /// The update pauses.
        #[default]
        Pause = "pause",
        /// The update continues.
        Continue = "continue",
        /// The update is rolled back.
        Rollback = "rollback",
    }
);

named_enum!(
    /// The order in which a task is replaced.
    UpdateOrder {
        /// Stop the old task first.
        #[default]
        StopFirst = "stop-first",
        /// Start the new task first.
        StartFirst = "start-first",
    }
);

/// The status of the last update of a service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub struct UpdateStatus {
    /// The update's state.
    pub state: UpdateState,
    /// When it started.
    pub started_at: Option<SimTime>,
    /// When it ended.
    pub completed_at: Option<SimTime>,
    /// A message for users.
    pub message: Text,
}

named_enum!(
    /// The state of an update.
    UpdateState {
        /// In progress.
        #[default]
        Updating = "updating",
        /// Paused after failures.
        Paused = "paused",
        /// Completed.
        Completed = "completed",
        /// Being rolled back.
        RollbackStarted = "rollback_started",
        /// The rollback paused after failures.
        RollbackPaused = "rollback_paused",
        /// Rolled back.
        RollbackCompleted = "rollback_completed",
    }
);

/// How a service can be reached.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct EndpointSpec {
    /// By a virtual IP, or by the addresses of its tasks.
    pub mode: EndpointMode,
    /// The ports to publish.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub ports: Vec<PortConfig>,
}

/// The allocated endpoint of a service.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct Endpoint {
    /// The spec that it was allocated for.
    pub spec: Arc<EndpointSpec>,
    /// The allocated ports.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub ports: Vec<PortConfig>,
    /// The service's virtual IPs, at most one per network.
    #[serde(rename = "VirtualIPs", skip_serializing_if = "Vec::is_empty")]
    pub virtual_ips: Vec<VirtualIp>,
}

named_enum!(
    /// What the name of a service resolves to.
    EndpointMode {
        /// A virtual IP.
        #[default]
        Vip = "vip",
        /// The addresses of its tasks, in changing order.
        Dnsrr = "dnsrr",
    }
);

/// A published port.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct PortConfig {
    /// Protocol.
    pub protocol: PortProtocol,
    /// Port in the container.
    pub target_port: u32,
    /// Published port; 0 to have one chosen.
    pub published_port: u32,
    /// Published on every node, or only on the task's node.
    pub publish_mode: PublishMode,
}

named_enum!(
    /// Protocol of a port.
    PortProtocol {
        /// TCP.
        #[default]
        Tcp = "tcp",
        /// UDP.
        Udp = "udp",
        /// SCTP.
        Sctp = "sctp",
    }
);

named_enum!(
    /// Where a port is published.
    PublishMode {
        /// On every node, through the routing mesh.
        #[default]
        Ingress = "ingress",
        /// Only on the node of the task.
        Host = "host",
    }
);
