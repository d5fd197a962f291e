//! Random services as docker commands that create and update them.

use std::fmt::Write as _;

use swarmlab_core::internal::model::{
    MountType, PublishMode, ResourceAmounts, RestartPolicy, ServiceMode, ServiceSpec, TaskSpec,
    UpdateConfig,
};
use swarmlab_core::internal::shell::quoted;
use swarmlab_core::internal::time::format_duration;
use swarmlab_core::internal::units::Cpus;

/// `docker service create` with flags for all settings of a random service except platforms, which
/// docker takes from the image.
pub(super) fn create(name: &str, spec: &ServiceSpec) -> String {
    let mut line = format!("docker service create --detach --name {name}");
    add_mode(&mut line, spec.mode);
    add_placement(&mut line, spec);
    add_reservations(&mut line, &spec.task.resources.reservations);
    add_ports(&mut line, spec);
    add_plugins(&mut line, &spec.task);
    if let Some(policy) = &spec.task.restart {
        add_restart_policy(&mut line, policy);
    }
    if let Some(config) = &spec.update {
        line += &update_flags(config);
    }

    let image = match spec.task.container.image.as_str() {
        "" => "app:1",
        image => image,
    };
    line + " " + image
}

fn add_flag(line: &mut String, flag: &str, value: &str) {
    let _ = write!(line, " --{flag} {}", quoted(value));
}

fn add_mode(line: &mut String, mode: ServiceMode) {
    add_flag(line, "mode", &mode.as_str().replace(' ', "-"));
    match mode {
        ServiceMode::Replicated { replicas } => add_flag(line, "replicas", &replicas.to_string()),
        ServiceMode::ReplicatedJob {
            max_concurrent,
            total_completions,
        } => {
            add_flag(line, "replicas", &total_completions.to_string());
            add_flag(line, "max-concurrent", &max_concurrent.to_string());
        }
        ServiceMode::Global | ServiceMode::GlobalJob => {}
    }
}

fn add_placement(line: &mut String, spec: &ServiceSpec) {
    let placement = &spec.task.placement;
    for constraint in &placement.constraints {
        add_flag(line, "constraint", constraint);
    }
    for preference in &placement.preferences {
        add_flag(line, "placement-pref", &format!("spread={preference}"));
    }
    if placement.max_replicas > 0 && matches!(spec.mode, ServiceMode::Replicated { .. }) {
        let count = placement.max_replicas.to_string();
        add_flag(line, "replicas-max-per-node", &count);
    }
}

fn add_reservations(line: &mut String, reserved: &ResourceAmounts) {
    if reserved.cpu_nano > 0 {
        add_flag(line, "reserve-cpu", &Cpus(reserved.cpu_nano).to_string());
    }
    if reserved.memory_bytes > 0 {
        add_flag(line, "reserve-memory", &reserved.memory_bytes.to_string());
    }
    for request in &reserved.generic {
        let resource = format!("{}={}", request.kind, request.value);
        add_flag(line, "generic-resource", &resource);
    }
}

fn add_ports(line: &mut String, spec: &ServiceSpec) {
    for port in spec.endpoint.iter().flat_map(|endpoint| &endpoint.ports) {
        let mode = match port.publish_mode {
            PublishMode::Host => "host",
            PublishMode::Ingress => "ingress",
        };
        let value = format!(
            "mode={mode},published={},target={},protocol={}",
            port.published_port, port.target_port, port.protocol
        );
        add_flag(line, "publish", &value);
    }
}

/// Adds the volumes with their drivers, and the log driver.
fn add_plugins(line: &mut String, task: &TaskSpec) {
    let mounts = task.container.mounts.iter();
    for (mount, number) in mounts.filter(|it| it.kind == MountType::Volume).zip(1..) {
        let driver = &mount.volume_driver;
        let volume =
            format!("type=volume,source=v{number},target=/v{number},volume-driver={driver}");
        add_flag(line, "mount", &volume);
    }

    if let Some(driver) = &task.log_driver {
        add_flag(line, "log-driver", &driver.name);
    }
}

fn add_restart_policy(line: &mut String, policy: &RestartPolicy) {
    let RestartPolicy {
        condition,
        delay_ns,
        max_attempts,
        window_ns,
    } = *policy;

    add_flag(line, "restart-condition", condition.as_str());
    add_flag(line, "restart-delay", &format_duration(delay_ns));
    if max_attempts > 0 {
        add_flag(line, "restart-max-attempts", &max_attempts.to_string());
    }
    if window_ns > 0 {
        add_flag(line, "restart-window", &format_duration(window_ns));
    }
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

    let delay = format_duration(*delay_ns);
    let monitor = format_duration(*monitor_ns);
    format!(
        " --update-parallelism {parallelism} --update-delay {delay} --update-order {order} \
         --update-monitor {monitor} --update-failure-action {failure_action} \
         --update-max-failure-ratio {max_failure_ratio}"
    )
}
