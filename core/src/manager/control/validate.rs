//! Validation of service specs (`manager/controlapi/service.go` validateServiceSpec).

use super::data_object;
use super::error::{ControlError, GrpcCode};
use super::image::is_reference;
use crate::base::classified::Classified;
use crate::base::collections::FlatSet;
use crate::base::ids::IdTexts;
use crate::base::time::MILLISECOND;
use crate::state::constraint;
use crate::state::model::{
    EndpointMode, EndpointSpec, HealthConfig, PortConfig, PublishMode, ResourceAmounts, Service,
    ServiceMode, ServiceSpec, TaskSpec, UpdateConfig,
};
use crate::state::store::Store;
use crate::state::template::validate_templates;

const CPU_NANO_MIN: i64 = 1_000_000;
const MEMORY_BYTES_MIN: i64 = 4 << 20;
const NAME_BYTES_MAX: usize = 63;
/// A limit of the simulator, which stores every task.
const TASKS_MAX: u64 = 100_000;

/// Validates a spec without looking at the rest of the cluster.
pub(super) fn spec(spec: &ServiceSpec) -> Result<(), Classified<ControlError>> {
    name(&spec.annotations.name)?;

    let task_count = match spec.mode {
        ServiceMode::Replicated { replicas } => replicas,
        ServiceMode::ReplicatedJob {
            total_completions, ..
        } => total_completions,
        ServiceMode::Global | ServiceMode::GlobalJob => 0,
    };
    if task_count > TASKS_MAX {
        let message = format!("services of more than {TASKS_MAX} tasks are not simulated");
        return Err(ControlError::over_limit(message));
    }

    check_task(&spec.task)?;
    if let Some(update) = &spec.update {
        if spec.mode.is_job() {
            return Err(ControlError::invalid("Jobs may not have an update config").into());
        }
        check_update_config(update)?;
    }
    match &spec.endpoint {
        Some(spec) => Ok(check_endpoint(spec)?),
        None => Ok(()),
    }
}

/// Validates the name of a service or network.
pub(super) fn name(name: &str) -> Result<(), ControlError> {
    if name.is_empty() {
        return Err(ControlError::invalid("meta: name must be provided"));
    }

    // Letters and digits, hyphens and underscores only between them.
    let is_end = |byte: Option<u8>| byte.is_some_and(|byte| byte.is_ascii_alphanumeric());
    let is_inner = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_');
    if !is_end(name.bytes().next()) || !is_end(name.bytes().last()) || !name.bytes().all(is_inner) {
        return Err(ControlError::invalid(
            "name must be valid as a DNS name component",
        ));
    }

    if name.len() > NAME_BYTES_MAX {
        return Err(ControlError::invalid("name must be 63 characters or fewer"));
    }
    Ok(())
}

fn check_task(spec: &TaskSpec) -> Result<(), Classified<ControlError>> {
    check_resources(&spec.resources.limits)?;
    check_resources(&spec.resources.reservations)?;
    // The plain error of the parser, without a code of its own.
    constraint::parse_all(&spec.placement.constraints)
        .map_err(|error| ControlError::new(GrpcCode::Unknown, error.to_string()))?;
    data_object::check_targets(spec)?;
    check_container(spec)
}

fn check_resources(amounts: &ResourceAmounts) -> Result<(), ControlError> {
    if amounts.cpu_nano != 0 && amounts.cpu_nano < CPU_NANO_MIN {
        let value = go_float(amounts.cpu_nano);
        let message = format!("invalid cpu value {value}: Must be at least 0.001");
        return Err(ControlError::invalid(message));
    }
    if amounts.memory_bytes != 0 && amounts.memory_bytes < MEMORY_BYTES_MIN {
        let value = amounts.memory_bytes;
        let message = format!("invalid memory value {value}: Must be at least 4MiB");
        return Err(ControlError::invalid(message));
    }
    Ok(())
}

/// Formats a number that is given in billionths as Go's `%g` does: `0.0005`, `1e-09`.
fn go_float(nano: i64) -> String {
    let sign = if nano < 0 { "-" } else { "" };
    let nano = nano.unsigned_abs();

    // From 1e-4 on, Go writes no exponent.
    if nano >= 100_000 || nano == 0 {
        let fraction = format!("{:09}", nano % 1_000_000_000);
        let fraction = fraction.trim_end_matches('0');
        let whole = nano / 1_000_000_000;
        let point = if fraction.is_empty() { "" } else { "." };
        return format!("{sign}{whole}{point}{fraction}");
    }

    let digits = nano.to_string();
    // One digit is 1e-09, and each further one is a power of ten more.
    let exponent = 10 - digits.len();
    let digits = digits.trim_end_matches('0');
    let (first_digit, fraction) = digits.split_at(1);
    let point = if fraction.is_empty() { "" } else { "." };
    format!("{sign}{first_digit}{point}{fraction}e-{exponent:02}")
}

/// Checks the templates, the image, the mount points and the health check of a container.
fn check_container(spec: &TaskSpec) -> Result<(), Classified<ControlError>> {
    // The other checks see the templates filled in with placeholder names.
    let container =
        validate_templates(&spec.container).map_err(|why| why.map(ControlError::invalid))?;

    if container.image.is_empty() {
        return Err(
            ControlError::invalid("ContainerSpec: image reference must be provided").into(),
        );
    }
    if !is_reference(&container.reference()) {
        let message = format!(
            "ContainerSpec: {:?} is not a valid repository/tag",
            container.reference()
        );
        return Err(ControlError::invalid(message).into());
    }

    let mut targets = FlatSet::new();
    for mount in &container.mounts {
        if !targets.insert(&mount.target) {
            let message = format!("ContainerSpec: duplicate mount point: {}", mount.target);
            return Err(ControlError::invalid(message).into());
        }
    }

    if let Some(health) = &container.healthcheck {
        check_health_config(health)?;
    }
    Ok(())
}

fn check_health_config(health: &HealthConfig) -> Result<(), ControlError> {
    let durations = [
        ("Interval", health.interval_ns),
        ("Timeout", health.timeout_ns),
        ("StartPeriod", health.start_period_ns),
        ("StartInterval", health.start_interval_ns),
    ];
    for (field, duration_ns) in durations {
        if duration_ns != 0 && duration_ns < MILLISECOND {
            let message = format!("ContainerSpec: {field} in HealthConfig cannot be less than 1ms");
            return Err(ControlError::invalid(message));
        }
    }
    Ok(())
}

fn check_update_config(config: &UpdateConfig) -> Result<(), ControlError> {
    if (0.0..=1.0).contains(&config.max_failure_ratio) {
        return Ok(());
    }
    let message = "TaskSpec: update-maxfailureratio cannot be less than 0 or bigger than 1";
    Err(ControlError::invalid(message))
}

fn check_endpoint(spec: &EndpointSpec) -> Result<(), ControlError> {
    let has_ingress = spec
        .ports
        .iter()
        .any(|port| port.publish_mode == PublishMode::Ingress);
    if spec.mode == EndpointMode::Dnsrr && has_ingress {
        let message =
            "EndpointSpec: port published with ingress mode can't be used with dnsrr mode";
        return Err(ControlError::invalid(message));
    }

    let mut published = FlatSet::new();
    for port in spec.ports.iter().filter(|port| port.published_port != 0) {
        if !published.insert((port.published_port, port.protocol)) {
            return Err(ControlError::invalid(
                "EndpointSpec: duplicate published ports provided",
            ));
        }
    }
    Ok(())
}

/// Refuses ports that another service has published (`checkPortConflicts`).
pub(super) fn ports(
    store: &Store,
    ids: &IdTexts,
    spec: &ServiceSpec,
    updated: Option<&Service>,
) -> Result<(), ControlError> {
    match port_conflict(store, ids, spec, updated) {
        Some((_, error)) => Err(error),
        None => Ok(()),
    }
}

/// Returns the first other service that has published a port of `spec`, with the error for it.
/// `updated` is the service that gets the spec, unless it is a new one.
pub(crate) fn port_conflict<'s>(
    store: &'s Store,
    ids: &IdTexts,
    spec: &ServiceSpec,
    updated: Option<&Service>,
) -> Option<(&'s Service, ControlError)> {
    let ports = spec.endpoint.as_ref()?.ports.iter();
    // Port 0 asks for any free port, so it cannot conflict.
    for port in ports.filter(|port| port.published_port != 0) {
        let others = store
            .services_by_port(port.published_port)
            .filter(|other| updated.is_none_or(|updated| updated.id != other.id));
        for other in others {
            let kind = match publish_mode_in(other, port) {
                None => continue,
                Some(PublishMode::Ingress) => "an ingress port",
                // Host against host is left to the scheduler.
                Some(PublishMode::Host) if port.publish_mode == PublishMode::Host => continue,
                Some(PublishMode::Host) => "a host-published port",
            };
            let error = ControlError::invalid(format!(
                "port '{}' is already in use by service '{}' ({}) as {kind}",
                port.published_port,
                other.name(),
                ids.text(other.id),
            ));
            return Some((other, error));
        }
    }
    None
}

/// How a service publishes the number and protocol of `port`, by its spec or its allocation.
fn publish_mode_in(service: &Service, port: &PortConfig) -> Option<PublishMode> {
    let requested = service.spec.endpoint.iter().flat_map(|spec| &spec.ports);
    let allocated = service.endpoint.iter().flat_map(|endpoint| &endpoint.ports);
    let taken = requested.chain(allocated).find(|taken| {
        taken.published_port == port.published_port && taken.protocol == port.protocol
    })?;
    Some(taken.publish_mode)
}

#[cfg(test)]
mod tests {
    use super::go_float;

    #[test]
    fn small_numbers_print_like_go() {
        for (nano, want) in [
            (1, "1e-09"),
            (15, "1.5e-08"),
            (99_999, "9.9999e-05"),
            (500_000, "0.0005"),
            (-1_000_000_000, "-1"),
        ] {
            assert_eq!(go_float(nano), want);
        }
    }
}
