//! Describes a service without YAML, and writes the docker command that creates it.

use std::fmt;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::session::nanoseconds;
use crate::base::time::format_duration;
use crate::base::units::{Bytes, Cpus};
use crate::shell::literal;
use crate::state::model::{
    FailureAction, Labels, PortProtocol, PublishMode, RestartCondition, RestartPolicy, ServiceMode,
    ServiceSpec, UpdateConfig, UpdateOrder,
};

/// A service for [`Lab::service`](super::Lab::service). It prints as its `docker service create`.
///
/// Each method sets one field. A [`ServicePlacement`](super::ServicePlacement) describes a running
/// service with this type too, so a test reads the same fields that it sets.
///
/// ```
/// use swarmlab_core::lab::ServiceBuilder;
///
/// let web = ServiceBuilder::new("web").replicas(4).constraint("node.role==worker");
/// assert_eq!(
///     web.to_string(),
///     "docker service create --detach --name web --replicas 4 --constraint node.role==worker nginx"
/// );
/// ```
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
#[must_use]
pub struct ServiceBuilder {
    /// The name of the service.
    pub name: String,
    /// The image; `nginx` by default.
    pub image: String,
    /// Whether the service is replicated, global or a job.
    pub mode: DeployMode,
    /// The number of tasks. Without it, a replicated service has one task, and a global one has a
    /// task on each node.
    pub replicas: Option<u64>,
    /// The labels of the service, by which a [`Property`](super::Property) can select it.
    pub labels: Labels,
    /// The constraints that a node has to meet, such as `node.labels.zone==a`.
    pub constraints: Vec<String>,
    /// The labels over which the tasks are spread, such as `node.labels.zone`. The first is the top
    /// level.
    pub spread: Vec<String>,
    /// The CPU that each task reserves, in billionths of a core.
    pub cpu_reserved_nano: i64,
    /// The memory that each task reserves.
    pub memory_reserved_bytes: i64,
    /// The most tasks that a node may have.
    pub max_per_node: Option<u64>,
    /// The TCP ports that each task publishes on its own node.
    pub host_ports: Vec<u16>,
    /// Whether an update stops the old task or starts the new one first.
    pub update_order: UpdateOrder,
    /// How many tasks an update replaces at once; 0 stands for all.
    pub update_parallelism: u64,
    /// How long an update waits after each task.
    pub update_delay_ns: u64,
    /// What an update does if a new task fails.
    pub update_failure_action: FailureAction,
    /// Which tasks are replaced when they end.
    pub restart_condition: RestartCondition,
    /// How long a replacement waits before it starts.
    pub restart_delay_ns: u64,
    /// How often the task of a slot is replaced at most; 0 stands for no limit.
    pub restart_max_attempts: u64,
}

/// The value of `docker service create --mode`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum DeployMode {
    /// The service has a number of tasks on any nodes.
    #[default]
    Replicated,
    /// The service has one task on each eligible node.
    Global,
    /// A number of tasks run to completion.
    ReplicatedJob,
    /// One task on each eligible node runs to completion.
    GlobalJob,
}

impl DeployMode {
    const fn flag_value(self) -> &'static str {
        match self {
            Self::Replicated => "replicated",
            Self::Global => "global",
            Self::ReplicatedJob => "replicated-job",
            Self::GlobalJob => "global-job",
        }
    }
}

impl ServiceBuilder {
    /// A service with docker's defaults: one task, which can run anywhere.
    pub fn new(name: &str) -> Self {
        let update = UpdateConfig::default();
        let restart = RestartPolicy::default();
        Self {
            name: name.to_owned(),
            image: "nginx".to_owned(),
            mode: DeployMode::default(),
            replicas: None,
            labels: Labels::new(),
            constraints: Vec::new(),
            spread: Vec::new(),
            cpu_reserved_nano: 0,
            memory_reserved_bytes: 0,
            max_per_node: None,
            host_ports: Vec::new(),
            update_order: update.order,
            update_parallelism: update.parallelism,
            update_delay_ns: update.delay_ns,
            update_failure_action: update.failure_action,
            restart_condition: restart.condition,
            restart_delay_ns: restart.delay_ns,
            restart_max_attempts: restart.max_attempts,
        }
    }

    /// Sets the image.
    pub fn image(mut self, image: &str) -> Self {
        image.clone_into(&mut self.image);
        self
    }

    /// Sets `--mode`.
    pub const fn mode(mut self, mode: DeployMode) -> Self {
        self.mode = mode;
        self
    }

    /// Sets `--replicas`.
    pub const fn replicas(mut self, count: u64) -> Self {
        self.replicas = Some(count);
        self
    }

    /// Adds a `--label`.
    pub fn label(mut self, key: &str, value: &str) -> Self {
        self.labels.insert(key.to_owned(), value.to_owned());
        self
    }

    /// Adds a `--constraint`, such as `node.labels.zone==a`.
    pub fn constraint(mut self, expression: &str) -> Self {
        self.constraints.push(expression.to_owned());
        self
    }

    /// Adds a `--placement-pref` that spreads the tasks over a label, such as `node.labels.zone`.
    pub fn spread(mut self, descriptor: &str) -> Self {
        self.spread.push(descriptor.to_owned());
        self
    }

    /// Sets `--reserve-cpu`, in thousandths of a core.
    pub fn cpu_reserved_milli(mut self, milli: u32) -> Self {
        self.cpu_reserved_nano = i64::from(milli) * 1_000_000;
        self
    }

    /// Sets `--reserve-memory`.
    pub fn memory_reserved_mib(mut self, mib: u32) -> Self {
        self.memory_reserved_bytes = i64::from(mib) * 1024 * 1024;
        self
    }

    /// Sets `--replicas-max-per-node`.
    pub const fn max_per_node(mut self, count: u64) -> Self {
        self.max_per_node = Some(count);
        self
    }

    /// Publishes a TCP port in host mode, so that a node can have only one task with this port.
    pub fn host_port(mut self, port: u16) -> Self {
        self.host_ports.push(port);
        self
    }

    /// Sets `--update-order`.
    pub const fn update_order(mut self, order: UpdateOrder) -> Self {
        self.update_order = order;
        self
    }

    /// Sets `--update-parallelism`.
    pub const fn update_parallelism(mut self, count: u64) -> Self {
        self.update_parallelism = count;
        self
    }

    /// Sets `--update-delay`.
    pub fn update_delay(mut self, delay: Duration) -> Self {
        self.update_delay_ns = nanoseconds(delay);
        self
    }

    /// Sets `--update-failure-action`.
    pub const fn update_failure_action(mut self, action: FailureAction) -> Self {
        self.update_failure_action = action;
        self
    }

    /// Sets `--restart-condition`.
    pub const fn restart_condition(mut self, condition: RestartCondition) -> Self {
        self.restart_condition = condition;
        self
    }

    /// Sets `--restart-delay`.
    pub fn restart_delay(mut self, delay: Duration) -> Self {
        self.restart_delay_ns = nanoseconds(delay);
        self
    }

    /// Sets `--restart-max-attempts`.
    pub const fn restart_max_attempts(mut self, count: u64) -> Self {
        self.restart_max_attempts = count;
        self
    }

    /// Returns the parts of a stored spec that a builder has fields for.
    pub(super) fn from_spec(spec: &ServiceSpec) -> Self {
        let (mode, replicas) = match spec.mode {
            ServiceMode::Replicated { replicas } => (DeployMode::Replicated, Some(replicas)),
            ServiceMode::Global => (DeployMode::Global, None),
            ServiceMode::ReplicatedJob {
                total_completions, ..
            } => (DeployMode::ReplicatedJob, Some(total_completions)),
            ServiceMode::GlobalJob => (DeployMode::GlobalJob, None),
        };
        let placement = &spec.task.placement;
        let reserved = &spec.task.resources.reservations;
        let update = spec.update.unwrap_or_default();
        let restart = spec.task.restart.unwrap_or_default();

        Self {
            name: spec.annotations.name.clone(),
            image: spec.task.container.image.clone(),
            mode,
            replicas,
            labels: spec.annotations.labels.clone(),
            constraints: placement.constraints.clone(),
            spread: placement.preferences.clone(),
            cpu_reserved_nano: reserved.cpu_nano,
            memory_reserved_bytes: reserved.memory_bytes,
            max_per_node: (placement.max_replicas > 0).then_some(placement.max_replicas),
            host_ports: tcp_host_ports(spec),
            update_order: update.order,
            update_parallelism: update.parallelism,
            update_delay_ns: update.delay_ns,
            update_failure_action: update.failure_action,
            restart_condition: restart.condition,
            restart_delay_ns: restart.delay_ns,
            restart_max_attempts: restart.max_attempts,
        }
    }

    /// Returns every flag with its value, including those that have docker's default.
    fn flags(&self) -> Vec<(&'static str, String)> {
        let mut flags = vec![("mode", self.mode.flag_value().to_owned())];
        let mut add = |flag, value| flags.push((flag, value));

        if let Some(replicas) = self.replicas {
            add("replicas", replicas.to_string());
        }
        for (key, value) in &self.labels {
            add("label", format!("{key}={value}"));
        }

        for constraint in &self.constraints {
            add("constraint", constraint.clone());
        }
        for descriptor in &self.spread {
            add("placement-pref", format!("spread={descriptor}"));
        }
        if let Some(count) = self.max_per_node {
            add("replicas-max-per-node", count.to_string());
        }
        for port in &self.host_ports {
            add(
                "publish",
                format!("mode=host,published={port},target={port}"),
            );
        }

        let cpus = Cpus(self.cpu_reserved_nano);
        let memory = Bytes(self.memory_reserved_bytes.unsigned_abs());
        add("reserve-cpu", signed(self.cpu_reserved_nano, cpus));
        add("reserve-memory", signed(self.memory_reserved_bytes, memory));

        add("update-order", self.update_order.to_string());
        add("update-parallelism", self.update_parallelism.to_string());
        add("update-delay", format_duration(self.update_delay_ns));
        add(
            "update-failure-action",
            self.update_failure_action.to_string(),
        );

        add("restart-condition", self.restart_condition.to_string());
        add("restart-delay", format_duration(self.restart_delay_ns));
        add(
            "restart-max-attempts",
            self.restart_max_attempts.to_string(),
        );
        flags
    }
}

/// Prints the magnitude of an amount. A negative amount keeps its sign, so that docker refuses it.
fn signed(amount: i64, magnitude: impl fmt::Display) -> String {
    let sign = if amount < 0 { "-" } else { "" };
    format!("{sign}{magnitude}")
}

fn tcp_host_ports(spec: &ServiceSpec) -> Vec<u16> {
    spec.endpoint
        .iter()
        .flat_map(|endpoint| &endpoint.ports)
        .filter(|port| port.publish_mode == PublishMode::Host && port.protocol == PortProtocol::Tcp)
        .filter_map(|port| u16::try_from(port.published_port).ok())
        // The engine chooses a free port for 0, so it keeps no task off a node.
        .filter(|&port| port != 0)
        .collect()
}

/// Prints the command that creates the service, without the flags that have docker's default.
impl fmt::Display for ServiceBuilder {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = literal(&self.name);
        write!(f, "docker service create --detach --name {name}")?;
        let defaults = Self::new("").flags();
        for (flag, value) in self.flags().iter().filter(|it| !defaults.contains(it)) {
            write!(f, " --{flag} {}", literal(value))?;
        }
        write!(f, " {}", literal(&self.image))
    }
}

/// Prints the command, because proptest shows the `Debug` form of a failing case.
impl fmt::Debug for ServiceBuilder {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}
