//! The spec of a service (moby `api/types/swarm/{service,network}.go`).

use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

use super::task::{Networking, TaskSpec};
use super::{drop_default, is_default};
use crate::base::ids::IdTexts;
use crate::state::model;
use crate::state::model::{
    Annotations, EndpointMode, FailureAction, Labels, PortConfig, PortProtocol, PublishMode,
    ServiceMode, UpdateOrder,
};

/// The spec of a service.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default, deny_unknown_fields)]
pub struct ServiceSpec {
    /// The service's name.
    pub name: String,
    /// The service's labels.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub labels: Option<Labels>,
    /// The spec of its tasks.
    pub task_template: TaskSpec,
    /// The service's mode: replicated, global or a job.
    pub mode: Mode,
    /// How it is updated.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub update_config: Option<UpdateConfig>,
    /// How it is rolled back.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rollback_config: Option<UpdateConfig>,
    /// The service's endpoint mode and published ports.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub endpoint_spec: Option<EndpointSpec>,
    /// The deprecated place of the task's networks, which docker-py and Ansible still use.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub networks: Vec<Networking>,
}

/// The mode of a service: one of these fields. Without any, the service is replicated with one
/// task.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default, deny_unknown_fields)]
pub struct Mode {
    /// A fixed number of tasks.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub replicated: Option<Replicated>,
    /// One task on each node.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub global: Option<Nothing>,
    /// A job: a number of tasks that run to completion.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub replicated_job: Option<ReplicatedJob>,
    /// A job with one task on each node.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub global_job: Option<Nothing>,
}

/// An object without keys.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Nothing {}

/// The settings of a replicated service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default, deny_unknown_fields)]
pub struct Replicated {
    /// The number of tasks.
    pub replicas: u64,
}

impl Default for Replicated {
    fn default() -> Self {
        Self { replicas: 1 }
    }
}

/// The settings of a replicated job.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default, deny_unknown_fields)]
pub struct ReplicatedJob {
    /// The maximum number of tasks that run at the same time.
    pub max_concurrent: u64,
    /// The number of tasks that must complete; `max_concurrent` by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub total_completions: Option<u64>,
}

impl Default for ReplicatedJob {
    fn default() -> Self {
        Self {
            max_concurrent: 1,
            total_completions: None,
        }
    }
}

impl From<ServiceMode> for Mode {
    fn from(mode: ServiceMode) -> Self {
        let mut object = Self::default();
        match mode {
            ServiceMode::Replicated { replicas } => {
                object.replicated = Some(Replicated { replicas });
            }
            ServiceMode::Global => object.global = Some(Nothing {}),
            ServiceMode::ReplicatedJob {
                max_concurrent,
                total_completions,
            } => {
                object.replicated_job = Some(ReplicatedJob {
                    max_concurrent,
                    total_completions: Some(total_completions),
                });
            }
            ServiceMode::GlobalJob => object.global_job = Some(Nothing {}),
        }
        object
    }
}

impl Mode {
    /// The mode in the model.
    pub(crate) fn to_model(&self) -> ServiceMode {
        if self.global.is_some() {
            ServiceMode::Global
        } else if self.global_job.is_some() {
            ServiceMode::GlobalJob
        } else if let Some(job) = &self.replicated_job {
            ServiceMode::ReplicatedJob {
                max_concurrent: job.max_concurrent,
                total_completions: job.total_completions.unwrap_or(job.max_concurrent),
            }
        } else {
            let replicated = self.replicated.clone().unwrap_or_default();
            ServiceMode::Replicated {
                replicas: replicated.replicas,
            }
        }
    }
}

/// The share of tasks that may fail during an update.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Ratio(pub f32);

// Ratios are finite, so each equals itself.
impl Eq for Ratio {}

impl Serialize for Ratio {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        // Go writes whole numbers without a decimal point.
        match self.0 {
            0.0 => serializer.serialize_u64(0),
            1.0 => serializer.serialize_u64(1),
            ratio => serializer.serialize_f32(ratio),
        }
    }
}

impl<'de> Deserialize<'de> for Ratio {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(RatioVisitor)
    }
}

/// Reads a finite number of any type, or a text with one.
struct RatioVisitor;

impl de::Visitor<'_> for RatioVisitor {
    type Value = Ratio;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a number")
    }

    fn visit_u64<E: de::Error>(self, number: u64) -> Result<Ratio, E> {
        self.visit_str(&number.to_string())
    }

    fn visit_i64<E: de::Error>(self, number: i64) -> Result<Ratio, E> {
        self.visit_str(&number.to_string())
    }

    fn visit_f64<E: de::Error>(self, number: f64) -> Result<Ratio, E> {
        self.visit_str(&number.to_string())
    }

    fn visit_str<E: de::Error>(self, text: &str) -> Result<Ratio, E> {
        match text.parse::<f32>() {
            Ok(ratio) if ratio.is_finite() => Ok(Ratio(ratio)),
            _ => Err(E::invalid_value(de::Unexpected::Str(text), &self)),
        }
    }
}

/// How a service is updated or rolled back.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default, deny_unknown_fields)]
pub struct UpdateConfig {
    /// The number of tasks that are updated at the same time; 0 for all.
    pub parallelism: u64,
    /// The delay between updates, in nanoseconds.
    #[serde(skip_serializing_if = "is_default")]
    pub delay: u64,
    /// The action when an update fails.
    pub failure_action: FailureAction,
    /// How long an updated task is monitored for failure, in nanoseconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub monitor: Option<u64>,
    /// The share of tasks that may fail.
    pub max_failure_ratio: Ratio,
    /// Whether the old task stops first, or the new one starts first.
    pub order: UpdateOrder,
}

impl Default for UpdateConfig {
    fn default() -> Self {
        model::UpdateConfig::default().into()
    }
}

impl From<model::UpdateConfig> for UpdateConfig {
    fn from(config: model::UpdateConfig) -> Self {
        Self {
            parallelism: config.parallelism,
            delay: config.delay_ns,
            failure_action: config.failure_action,
            monitor: (config.monitor_ns != 0).then_some(config.monitor_ns),
            max_failure_ratio: Ratio(config.max_failure_ratio),
            order: config.order,
        }
    }
}

impl UpdateConfig {
    fn to_model(&self) -> model::UpdateConfig {
        model::UpdateConfig {
            parallelism: self.parallelism,
            delay_ns: self.delay,
            failure_action: self.failure_action,
            monitor_ns: self
                .monitor
                .unwrap_or(model::UpdateConfig::default().monitor_ns),
            max_failure_ratio: self.max_failure_ratio.0,
            order: self.order,
        }
    }
}

/// The endpoint mode and the published ports of a service.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default, deny_unknown_fields)]
pub struct EndpointSpec {
    /// Whether its name resolves to a virtual IP or to the addresses of its tasks.
    pub mode: EndpointMode,
    /// The ports that it publishes.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub ports: Vec<Port>,
}

/// A published port.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default, deny_unknown_fields)]
#[expect(clippy::struct_field_names, reason = "these are Docker's names")]
pub struct Port {
    /// A name, which has no effect.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub name: String,
    /// The protocol.
    pub protocol: PortProtocol,
    /// The port in the container.
    pub target_port: u32,
    /// The port on the nodes; 0 for any free port.
    #[serde(skip_serializing_if = "is_default")]
    pub published_port: u32,
    /// Whether all nodes publish the port, or only those that run a task.
    pub publish_mode: PublishMode,
}

impl From<&model::EndpointSpec> for EndpointSpec {
    fn from(spec: &model::EndpointSpec) -> Self {
        Self {
            mode: spec.mode,
            ports: spec.ports.iter().map(Port::from).collect(),
        }
    }
}

impl From<&PortConfig> for Port {
    fn from(port: &PortConfig) -> Self {
        Self {
            name: String::new(),
            protocol: port.protocol,
            target_port: port.target_port,
            published_port: port.published_port,
            publish_mode: port.publish_mode,
        }
    }
}

impl Port {
    pub(crate) const fn to_model(&self) -> PortConfig {
        PortConfig {
            protocol: self.protocol,
            target_port: self.target_port,
            published_port: self.published_port,
            publish_mode: self.publish_mode,
        }
    }
}

impl ServiceSpec {
    /// The spec as the engine shows it. `insert_defaults` adds the defaults of fields that the spec
    /// omits.
    pub fn of(spec: &model::ServiceSpec, ids: &IdTexts, insert_defaults: bool) -> Self {
        let default_config = insert_defaults.then(model::UpdateConfig::default);
        let endpoint = spec.endpoint.as_deref().map(EndpointSpec::from);
        let mut task = TaskSpec::of(&spec.task, ids, insert_defaults);
        "container".clone_into(&mut task.runtime);

        Self {
            name: spec.annotations.name.clone(),
            labels: Some(spec.annotations.labels.clone()),
            task_template: task,
            mode: spec.mode.into(),
            update_config: spec.update.or(default_config).map(UpdateConfig::from),
            rollback_config: spec.rollback.or(default_config).map(UpdateConfig::from),
            endpoint_spec: endpoint.or(insert_defaults.then(EndpointSpec::default)),
            networks: Vec::new(),
        }
    }

    /// Drops objects and numbers that equal the default, as in specs written by hand.
    pub fn drop_defaults(&mut self) {
        drop_default(&mut self.labels);
        self.task_template.drop_defaults();
    }

    /// Converts the spec to the model. Networks, secrets and configs are referred to by name.
    pub fn to_model(&self) -> model::ServiceSpec {
        // A missing endpoint spec means the default: a virtual IP and no ports.
        let EndpointSpec { mode, ports } = self.endpoint_spec.clone().unwrap_or_default();
        let endpoint = model::EndpointSpec {
            mode,
            ports: ports.iter().map(Port::to_model).collect(),
        };

        // Networks in their deprecated place count only if the task has none.
        let mut task = self.task_template.clone();
        if task.networks.is_empty() {
            task.networks.clone_from(&self.networks);
        }

        model::ServiceSpec {
            annotations: Annotations {
                name: self.name.clone(),
                labels: self.labels.clone().unwrap_or_default(),
            },
            task: Arc::new(task.to_model()),
            mode: self.mode.to_model(),
            update: self.update_config.as_ref().map(UpdateConfig::to_model),
            rollback: self.rollback_config.as_ref().map(UpdateConfig::to_model),
            endpoint: Some(Arc::new(endpoint)),
        }
    }
}
