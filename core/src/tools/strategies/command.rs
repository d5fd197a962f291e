//! Random services as docker commands that create and update them.

use std::fmt::Write as _;

use crate::base::time::format_duration;
use crate::base::units::Cpus;
use crate::shell::quoted;
use crate::state::model::{
    MountType, PublishMode, RestartPolicy, ServiceMode, ServiceSpec, UpdateConfig,
};

/// `docker service create` with flags for all settings of a random service except platforms, which
/// docker takes from the image.
pub(super) fn create(name: &str, spec: &ServiceSpec) -> String {
    let mut line = format!("docker service create --detach --name {name}");
    let mut add = |flag: &str, value: &str| {
        let _ = write!(line, " --{flag} {}", quoted(value));
    };
    add("mode", &spec.mode.as_str().replace(' ', "-"));
    match spec.mode {
        ServiceMode::Replicated { replicas } => add("replicas", &replicas.to_string()),
        ServiceMode::ReplicatedJob {
            max_concurrent,
            total_completions,
        } => {
            add("replicas", &total_completions.to_string());
            add("max-concurrent", &max_concurrent.to_string());
        }
        ServiceMode::Global | ServiceMode::GlobalJob => {}
    }
    let (task, placement) = (&spec.task, &spec.task.placement);
    for constraint in &placement.constraints {
        add("constraint", constraint);
    }
    for preference in &placement.preferences {
        add("placement-pref", &format!("spread={preference}"));
    }
    if placement.max_replicas > 0 && matches!(spec.mode, ServiceMode::Replicated { .. }) {
        add("replicas-max-per-node", &placement.max_replicas.to_string());
    }
    let reserved = &task.resources.reservations;
    if reserved.cpu_nano > 0 {
        add("reserve-cpu", &Cpus(reserved.cpu_nano).to_string());
    }
    if reserved.memory_bytes > 0 {
        add("reserve-memory", &reserved.memory_bytes.to_string());
    }
    for request in &reserved.generic {
        add(
            "generic-resource",
            &format!("{}={}", request.kind, request.value),
        );
    }
    for port in spec.endpoint.iter().flat_map(|endpoint| &endpoint.ports) {
        let mode = match port.publish_mode {
            PublishMode::Host => "host",
            PublishMode::Ingress => "ingress",
        };
        let (published, target, protocol) = (port.published_port, port.target_port, port.protocol);
        let port = format!("mode={mode},published={published},target={target},protocol={protocol}");
        add("publish", &port);
    }
    let volumes = task.container.mounts.iter();
    for (mount, number) in volumes.filter(|it| it.kind == MountType::Volume).zip(1..) {
        let driver = &mount.volume_driver;
        let volume =
            format!("type=volume,source=v{number},target=/v{number},volume-driver={driver}");
        add("mount", &volume);
    }
    if let Some(driver) = &task.log_driver {
        add("log-driver", &driver.name);
    }
    if let Some(policy) = &task.restart {
        let RestartPolicy {
            condition,
            delay_ns,
            max_attempts,
            window_ns,
        } = *policy;
        add("restart-condition", condition.as_str());
        add("restart-delay", &format_duration(delay_ns));
        if max_attempts > 0 {
            add("restart-max-attempts", &max_attempts.to_string());
        }
        if window_ns > 0 {
            add("restart-window", &format_duration(window_ns));
        }
    }
    if let Some(config) = &spec.update {
        line += &update_flags(config);
    }
    let image = match task.container.image.as_str() {
        "" => "app:1",
        image => image,
    };
    line + " " + image
}

/// The flags of `docker service create` and `update` that configure updates.
pub(super) fn update_flags(config: &UpdateConfig) -> String {
    let UpdateConfig {
        parallelism,
        delay_ns,
        failure_action,
        monitor_ns,
        max_failure_ratio,
        order,
    } = config;
    let (delay, monitor) = (format_duration(*delay_ns), format_duration(*monitor_ns));
    format!(
        " --update-parallelism {parallelism} --update-delay {delay} --update-order {order} \
         --update-monitor {monitor} --update-failure-action {failure_action} \
         --update-max-failure-ratio {max_failure_ratio}"
    )
}
