//! `docker service inspect --pretty` (docker/cli `cli/command/service/formatter.go`).

use std::fmt::Write;

use super::binary_size;
use super::fields::significant;
use crate::base::collections::CollectTree as _;
use crate::base::time::{format_duration, human_age};
use crate::state::model::{
    ContainerSpec, DriverConfig, FileReference, Labels, Mount, Placement, PortConfig,
    ResourceAmounts, RuntimeOptions, ServiceMode, ServiceSpec, TaskSpec, Ulimit, UpdateConfig,
    UpdateState,
};

/// A service for `inspect --pretty`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ServicePretty {
    /// The full ID.
    pub id: String,
    /// The spec. Unset fields are shown with their defaults.
    pub spec: ServiceSpec,
    /// The status of its last update.
    pub update_status: Option<UpdateStatusPretty>,
    /// Names of its networks.
    pub networks: Vec<String>,
    /// The service's ports as they were allocated.
    pub ports: Vec<PortConfig>,
}

/// The status of the last update of a service, with ages instead of times.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct UpdateStatusPretty {
    /// The state of the update.
    pub state: UpdateState,
    /// The time since it started, in nanoseconds.
    pub started_ago_ns: Option<u64>,
    /// The time since it completed, in nanoseconds.
    pub completed_ago_ns: Option<u64>,
    /// The update's message.
    pub message: String,
}

/// Prints services, each after an empty line.
pub(crate) fn service_pretty(services: &[ServicePretty]) -> String {
    let mut text = String::new();
    for service in services {
        write_service(&mut text, service);
        text += "\n\n";
    }
    text
}

/// Writes a service. As in docker's template, each line begins with its newline.
fn write_service(text: &mut String, service: &ServicePretty) {
    let spec = &service.spec;
    let name = &spec.annotations.name;
    let _ = write!(text, "\nID:\t\t{}\nName:\t\t{name}", service.id);
    write_pairs(text, "Labels", &spec.annotations.labels, "=");
    write_mode(text, spec.mode);
    if let Some(status) = &service.update_status {
        write_update_status(text, status);
    }

    write_placement(text, &spec.task.placement);
    write_update_config(text, "Update", &spec.update.unwrap_or_default());
    write_update_config(text, "Rollback", &spec.rollback.unwrap_or_default());

    write_container(text, &spec.task.container);
    if let Some(driver) = &spec.task.log_driver {
        write_log_driver(text, driver);
    }
    write_resources(text, &spec.task);

    if !service.networks.is_empty() {
        let _ = write!(text, "\nNetworks: {} ", service.networks.join(" "));
    }
    let mode = spec.endpoint.as_ref().map(|it| it.mode).unwrap_or_default();
    let _ = write!(text, "\nEndpoint Mode:\t{mode}");
    write_ports(text, &service.ports);
    write_health(text, &spec.task.container);
}

fn write_mode(text: &mut String, mode: ServiceMode) {
    text.push_str("\nService Mode:");
    match mode {
        ServiceMode::Replicated { replicas } => {
            let _ = write!(text, "\tReplicated\n Replicas:\t{replicas}");
        }
        ServiceMode::Global => text.push_str("\tGlobal"),
        ServiceMode::ReplicatedJob { .. } | ServiceMode::GlobalJob => {}
    }
}

fn write_placement(text: &mut String, placement: &Placement) {
    text.push_str("\nPlacement:");
    if !placement.constraints.is_empty() {
        let _ = write!(
            text,
            "\n Constraints:\t[{}]",
            placement.constraints.join(" ")
        );
    }
    if !placement.preferences.is_empty() {
        let spread: Vec<String> = placement
            .preferences
            .iter()
            .map(|descriptor| format!("spread={descriptor}"))
            .collect();
        let _ = write!(text, "\n Preferences:   [{}]", spread.join(" "));
    }
    if placement.max_replicas > 0 {
        let _ = write!(
            text,
            "\n Max Replicas Per Node:   {}",
            placement.max_replicas
        );
    }
}

fn write_log_driver(text: &mut String, driver: &DriverConfig) {
    text.push_str("\nLog Driver:");
    if !driver.name.is_empty() {
        let _ = write!(text, "\n Name:\t\t{}", driver.name);
    }
    if !driver.options.is_empty() {
        text.push_str("\n LogOpts:");
        for (key, value) in &driver.options {
            let _ = write!(text, "\n  {key}{}", separated(":       ", value));
        }
    }
    text.push('\n');
}

fn write_update_status(text: &mut String, status: &UpdateStatusPretty) {
    let _ = write!(text, "\nUpdateStatus:\n State:\t\t{}", status.state);
    if let Some(ago) = status.started_ago_ns {
        let _ = write!(text, "\n Started:\t{} ago", human_age(ago));
    }
    if status.state == UpdateState::Completed
        && let Some(ago) = status.completed_ago_ns
    {
        let _ = write!(text, "\n Completed:\t{} ago", human_age(ago));
    }
    let _ = write!(text, "\n Message:\t{}", status.message);
}

fn write_update_config(text: &mut String, what: &str, config: &UpdateConfig) {
    let _ = write!(
        text,
        "\n{what}Config:\n Parallelism:\t{}",
        config.parallelism
    );
    if config.delay_ns > 0 {
        let _ = write!(text, "\n Delay:\t\t{}", format_duration(config.delay_ns));
    }
    let _ = write!(text, "\n On failure:\t{}", config.failure_action);
    if config.monitor_ns > 0 {
        let _ = write!(
            text,
            "\n Monitoring Period: {}",
            format_duration(config.monitor_ns)
        );
    }
    let _ = write!(text, "\n Max failure ratio: {}", config.max_failure_ratio);
    let _ = write!(text, "\n {:<18} {}", format!("{what} order:"), config.order);
}

fn write_container(text: &mut String, container: &ContainerSpec) {
    let runtime = &container.runtime;
    let _ = write!(
        text,
        "\nContainerSpec:\n Image:\t\t{}",
        container.reference()
    );
    for (name, words) in [("Args", &container.args), ("Env", &container.env)] {
        if !words.is_empty() {
            let _ = write!(text, "\n {name}:\t\t{} ", words.join(" "));
        }
    }
    if !runtime.dir.is_empty() {
        let _ = write!(text, "\n Dir:\t\t{}", runtime.dir);
    }
    if let Some(init) = runtime.init {
        let _ = write!(text, "\n Init:\t\t{init}");
    }
    if !runtime.user.is_empty() {
        let _ = write!(text, "\n User: {}", runtime.user);
    }

    write_capabilities(text, runtime);
    write_pairs(text, "SysCtls", &runtime.sysctls, ": ");
    write_ulimits(text, &runtime.ulimits);
    write_mounts(text, &container.mounts);
    write_references(text, "Configs", &runtime.configs);
    write_references(text, "Secrets", &runtime.secrets);
}

fn write_capabilities(text: &mut String, runtime: &RuntimeOptions) {
    let capabilities = [
        ("Add", &runtime.capability_add),
        ("Drop", &runtime.capability_drop),
    ];
    if capabilities.iter().any(|(_, names)| !names.is_empty()) {
        text.push_str("\nCapabilities:");
    }
    for (what, names) in capabilities {
        if !names.is_empty() {
            let _ = write!(text, "\n {what}: {}", names.join(", "));
        }
    }
}

fn write_ulimits(text: &mut String, ulimits: &[Ulimit]) {
    let by_name: Labels = ulimits
        .iter()
        .map(|Ulimit { name, soft, hard }| (name.clone(), format!("{soft}:{hard}")))
        .collect_tree();
    write_pairs(text, "Ulimits", &by_name, ": ");
}

fn write_mounts(text: &mut String, mounts: &[Mount]) {
    if !mounts.is_empty() {
        text.push_str("\nMounts:");
    }
    for mount in mounts {
        let _ = write!(
            text,
            "\n Target:\t{}\n  Source:\t{}\n  ReadOnly:\t{}\n  Type:\t\t{}",
            mount.target, mount.source, mount.read_only, mount.kind
        );
    }
}

fn write_references(text: &mut String, title: &str, references: &[FileReference]) {
    if !references.is_empty() {
        let _ = write!(text, "\n{title}:");
    }
    for reference in references {
        let _ = write!(
            text,
            "\n Target:\t{}\n  Source:\t{}",
            reference.target, reference.source
        );
    }
}

fn write_resources(text: &mut String, task: &TaskSpec) {
    let pids_limit = task.container.runtime.pids_limit;
    text.push_str("\nResources:");
    write_amounts(text, "Reservations", &task.resources.reservations, 0);
    write_amounts(text, "Limits", &task.resources.limits, pids_limit);
}

fn write_amounts(text: &mut String, title: &str, amounts: &ResourceAmounts, pids: i64) {
    const NANO: u128 = 1_000_000_000;
    /// The most digits that Go prints of a `float64`.
    const FLOAT_DIGITS: usize = 17;

    let cpu = u128::try_from(amounts.cpu_nano).unwrap_or(0);
    let memory = u64::try_from(amounts.memory_bytes).unwrap_or(0);
    if cpu > 0 || memory > 0 || pids > 0 {
        let _ = write!(text, "\n {title}:");
    }
    if cpu > 0 {
        let _ = write!(text, "\n  CPU:\t\t{}", significant(cpu, NANO, FLOAT_DIGITS));
    }
    if memory > 0 {
        let _ = write!(text, "\n  Memory:\t{}", binary_size(memory));
    }
    if pids > 0 {
        let _ = write!(text, "\n  PIDs:\t\t{pids}");
    }
}

fn write_ports(text: &mut String, ports: &[PortConfig]) {
    if ports.is_empty() {
        return;
    }
    text.push_str("\nPorts:");
    for port in ports {
        let _ = write!(
            text,
            "\n PublishedPort = {}\n  Protocol = {}\n  TargetPort = {}\n  PublishMode = {}",
            port.published_port, port.protocol, port.target_port, port.publish_mode
        );
    }
    text.push(' ');
}

fn write_health(text: &mut String, container: &ContainerSpec) {
    let Some(health) = &container.healthcheck else {
        return;
    };
    let _ = write!(
        text,
        "\n Healthcheck:\n  Interval = {}\n  Retries = {}\n  StartPeriod =\t{}\n  Timeout =\t{}",
        format_duration(health.interval_ns),
        health.retries,
        format_duration(health.start_period_ns),
        format_duration(health.timeout_ns)
    );
    if !health.test.is_empty() {
        text.push_str("\n  Tests:");
        for word in &health.test {
            let _ = write!(text, "\n\t Test = {word}");
        }
        text.push(' ');
    }
}

fn write_pairs(text: &mut String, title: &str, labels: &Labels, separator: &str) {
    if labels.is_empty() {
        return;
    }
    let _ = write!(text, "\n{title}:");
    for (key, value) in labels {
        let _ = write!(text, "\n {key}{}", separated(separator, value));
    }
}

/// The separator and the value; nothing if the value is empty.
fn separated(separator: &str, value: &str) -> String {
    if value.is_empty() {
        String::new()
    } else {
        format!("{separator}{value}")
    }
}
