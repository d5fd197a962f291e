//! One-line descriptions of nodes and services, for failing test cases.

use std::fmt::Write as _;

use swarmlab_core::internal::model::{
    GenericResource, Labels, MountType, Node, Placement, Platform, PublishMode, ResourceAmounts,
    Resources, ServiceMode, ServiceSpec,
};
use swarmlab_core::internal::units::decimal_text;

fn add_labels(line: &mut String, prefix: &str, labels: &Labels) {
    for (key, value) in labels {
        let _ = write!(line, " {prefix}{key}={value}");
    }
}

fn add_cores(line: &mut String, cpu_nano: i64) {
    const NANO_DIGITS: u32 = 9;

    let sign = if cpu_nano < 0 { "-" } else { "" };
    let cores = decimal_text(cpu_nano.unsigned_abs(), NANO_DIGITS);
    let _ = write!(line, " {sign}{cores} cpu");
}

fn add_memory(line: &mut String, bytes: i64) {
    const MIB: i64 = 1024 * 1024;

    let _ = if bytes % MIB == 0 {
        write!(line, " {} MiB", bytes / MIB)
    } else {
        write!(line, " {bytes} bytes")
    };
}

fn add_platform(line: &mut String, platform: &Platform) {
    let _ = write!(line, " {}/{}", platform.os, platform.architecture);
}

fn add_resources(line: &mut String, resources: &Resources) {
    add_cores(line, resources.cpu_nano);
    add_memory(line, resources.memory_bytes);
    for resource in &resources.generic {
        let _ = match resource {
            GenericResource::Discrete { kind, value } => write!(line, " {kind}={value}"),
            GenericResource::Named { kind, value } => write!(line, " {kind}={value}"),
        };
    }
}

fn add_reservations(line: &mut String, reserved: &ResourceAmounts) {
    if reserved.cpu_nano != 0 {
        line.push_str(" reserving");
        add_cores(line, reserved.cpu_nano);
    }
    if reserved.memory_bytes != 0 {
        line.push_str(" reserving");
        add_memory(line, reserved.memory_bytes);
    }
    for request in &reserved.generic {
        let _ = write!(line, " reserving {}={}", request.kind, request.value);
    }
}

fn add_placement(line: &mut String, placement: &Placement) {
    for constraint in &placement.constraints {
        let _ = write!(line, " --constraint '{constraint}'");
    }
    for preference in &placement.preferences {
        let _ = write!(line, " --placement-pref spread={preference}");
    }
    for platform in &placement.platforms {
        line.push_str(" for");
        add_platform(line, platform);
    }
    if placement.max_replicas > 0 {
        let _ = write!(line, " --replicas-max-per-node {}", placement.max_replicas);
    }
}

/// Describes a node, as in `h1 worker ready active zone=a 2 cpu 512 MiB ssd=3 gpu=g1 linux/x86_64
/// Volume/nfs`.
pub(super) fn node(node: &Node) -> String {
    let state = node.status.state;
    let availability = node.spec.availability;
    let mut line = format!("{} {} {state} {availability}", node.hostname(), node.role);
    add_labels(&mut line, "", &node.spec.annotations.labels);

    let Some(description) = &node.description else {
        line.push_str(" without description");
        return line;
    };

    match &description.resources {
        None => line.push_str(" without resources"),
        Some(resources) => add_resources(&mut line, resources),
    }
    if let Some(platform) = &description.platform {
        add_platform(&mut line, platform);
    }
    match &description.engine {
        None => line.push_str(" without engine"),
        Some(engine) => {
            add_labels(&mut line, "engine.", &engine.labels);
            for plugin in &engine.plugins {
                let _ = write!(line, " {}/{}", plugin.kind, plugin.name);
            }
        }
    }
    line
}

/// Describes a service, as in `3 replicas reserving 0.5 cpu --constraint 'node.role==worker'`.
pub(super) fn service(spec: &ServiceSpec) -> String {
    let mut line = match spec.mode {
        ServiceMode::Replicated { replicas } => format!("{replicas} replicas"),
        other => other.as_str().to_owned(),
    };
    add_reservations(&mut line, &spec.task.resources.reservations);
    add_placement(&mut line, &spec.task.placement);

    for port in spec.endpoint.iter().flat_map(|endpoint| &endpoint.ports) {
        if port.publish_mode == PublishMode::Host {
            let _ = write!(line, " host port {}/{}", port.published_port, port.protocol);
        }
    }

    for mount in &spec.task.container.mounts {
        if mount.kind == MountType::Volume {
            let _ = write!(line, " volume driver {}", mount.volume_driver);
        }
    }
    if let Some(driver) = &spec.task.log_driver {
        let _ = write!(line, " --log-driver {}", driver.name);
    }
    line
}
