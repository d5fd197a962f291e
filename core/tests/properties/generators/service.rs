//! Random services.

use std::sync::Arc;

use proptest::prelude::*;
use proptest::sample::{select, subsequence};

use super::node::{CPU_STEP_NANO, MEMORY_STEP_BYTES, platform};
use swarmlab_core::internal::model::{
    ContainerSpec, DriverConfig, EndpointSpec, FailureAction, GenericRequest, Mount, MountType,
    Placement, Platform, PortConfig, PortProtocol, PublishMode, ResourceAmounts,
    ResourceRequirements, RestartCondition, RestartPolicy, ServiceMode, ServiceSpec, TaskSpec,
    UpdateConfig, UpdateOrder,
};
use swarmlab_core::internal::time::SECOND;

/// Constraints on all properties of random nodes, some with unusual case, and one with an unknown
/// key.
const CONSTRAINTS: [&str; 11] = [
    "node.labels.zone==a",
    "node.labels.zone!=b",
    "node.labels.zone == C",
    "node.labels.disk==ssd",
    "NODE.LABELS.rack!=r1",
    "engine.labels.kind==new",
    "node.role==worker",
    "node.hostname!=h3",
    "node.platform.os==linux",
    "node.ip!=10.0.0.0/30",
    "node.colour==red",
];
/// Spread descriptors; the scheduler ignores the last one.
const PREFERENCES: [&str; 5] = [
    "node.labels.zone",
    "node.labels.rack",
    "engine.labels.kind",
    "Node.Labels.disk",
    "node.hostname",
];
const HOST_PORTS: [(PortProtocol, u32); 3] = [
    (PortProtocol::Tcp, 80),
    (PortProtocol::Udp, 80),
    (PortProtocol::Tcp, 443),
];

/// A random replicated service with few constraints, reservations or host ports. Its name is set
/// when it is created.
pub(crate) fn service() -> impl Strategy<Value = ServiceSpec> {
    with_odds(0.25)
}

/// A random replicated service with many constraints, reservations and host ports, which often
/// cannot be placed.
pub(crate) fn demanding_service() -> impl Strategy<Value = ServiceSpec> {
    with_odds(0.7)
}

/// A random service of any mode with update and restart settings, and few constraints, reservations
/// or host ports.
pub(super) fn any_mode() -> impl Strategy<Value = ServiceSpec> {
    let settings = (mode(), restart_policy(), update_config());
    (with_odds(0.08), settings).prop_map(|(spec, (mode, mut restart, config))| {
        // Give a job `on-failure` instead of `any`, since a job's completed tasks are never
        // restarted.
        if mode.is_job() && restart.condition == RestartCondition::Any {
            restart.condition = RestartCondition::OnFailure;
        }

        let mut task = TaskSpec::clone(&spec.task);
        task.restart = Some(restart);
        ServiceSpec {
            task: Arc::new(task),
            mode,
            update: (!mode.is_job()).then_some(config),
            ..spec
        }
    })
}

fn mode() -> impl Strategy<Value = ServiceMode> {
    prop_oneof![
        4 => (0..=6_u64).prop_map(|replicas| ServiceMode::Replicated { replicas }),
        2 => Just(ServiceMode::Global),
        1 => (1..=4_u64, 1..=4_u64).prop_map(|(max_concurrent, total_completions)| {
            ServiceMode::ReplicatedJob { max_concurrent, total_completions }
        }),
        1 => Just(ServiceMode::GlobalJob),
    ]
}

fn restart_policy() -> impl Strategy<Value = RestartPolicy> {
    let condition = select(vec![
        RestartCondition::Any,
        RestartCondition::OnFailure,
        RestartCondition::None,
    ]);
    (condition, 0..=3_u64, 1..=8_u64).prop_map(|(condition, attempts, delay_s)| RestartPolicy {
        condition,
        delay_ns: delay_s * SECOND,
        max_attempts: attempts,
        window_ns: 0,
    })
}

/// Random update settings.
pub(super) fn update_config() -> impl Strategy<Value = UpdateConfig> {
    let order = select(vec![UpdateOrder::StopFirst, UpdateOrder::StartFirst]);
    let action = select(vec![
        FailureAction::Pause,
        FailureAction::Continue,
        FailureAction::Rollback,
    ]);
    let ratio = select(vec![0.0_f32, 0.25, 0.5]);
    let amounts = (0..=3_u64, 0..=4_u64, 1..=6_u64);

    (amounts, order, action, ratio).prop_map(
        |((parallelism, delay_s, monitor_s), order, failure_action, max_failure_ratio)| {
            UpdateConfig {
                parallelism,
                delay_ns: delay_s * SECOND,
                failure_action,
                monitor_ns: monitor_s * SECOND,
                max_failure_ratio,
                order,
            }
        },
    )
}

/// Generates a replicated service that has each kind of placement rule and reservation with the
/// probability `odds`. Host ports and plugins are half as likely.
fn with_odds(odds: f64) -> impl Strategy<Value = ServiceSpec> {
    let ports = sometimes(odds / 2.0, subsequence(&HOST_PORTS[..], 1..=2));
    let plugins = prop::option::weighted(odds / 2.0, plugin_user());
    let demands = (placement(odds), reservations(odds), ports, plugins);

    (0..=6_u64, demands).prop_map(|(replicas, (placement, reservations, ports, plugins))| {
        let (container, log_driver) = plugins.unwrap_or_default();
        let task = TaskSpec {
            container,
            log_driver,
            placement,
            resources: ResourceRequirements {
                reservations,
                ..ResourceRequirements::default()
            },
            ..TaskSpec::default()
        };
        ServiceSpec {
            task: Arc::new(task),
            mode: ServiceMode::Replicated { replicas },
            endpoint: (!ports.is_empty()).then(|| Arc::new(host_ports(&ports))),
            ..ServiceSpec::default()
        }
    })
}

fn placement(odds: f64) -> impl Strategy<Value = Placement> {
    let constraints = sometimes(odds, subsequence(&CONSTRAINTS[..], 1..=2));
    let preferences = sometimes(odds, subsequence(&PREFERENCES[..], 1..=3).prop_shuffle());
    let platforms = sometimes(odds, prop::collection::vec(wanted_platform(), 1..=2));
    let max_replicas = prop::option::weighted(odds, 1..=3_u64);

    (constraints, preferences, platforms, max_replicas).prop_map(
        |(constraints, preferences, platforms, max_replicas)| Placement {
            constraints: constraints.into_iter().map(str::to_owned).collect(),
            preferences: preferences.into_iter().map(str::to_owned).collect(),
            platforms,
            max_replicas: max_replicas.unwrap_or(0),
        },
    )
}

/// A list that is only filled with the given probability.
fn sometimes<T: Clone + std::fmt::Debug>(
    odds: f64,
    list: impl Strategy<Value = Vec<T>>,
) -> impl Strategy<Value = Vec<T>> {
    prop::option::weighted(odds, list).prop_map(Option::unwrap_or_default)
}

fn wanted_platform() -> impl Strategy<Value = Platform> {
    let any_architecture = Just(Platform {
        architecture: String::new(),
        os: "linux".to_owned(),
    });
    prop_oneof![1 => any_architecture, 3 => platform()]
}

fn reservations(odds: f64) -> impl Strategy<Value = ResourceAmounts> {
    let amount = move || prop::option::weighted(odds, 1..=3_i64);
    (amount(), amount(), amount(), amount()).prop_map(|(cpu_steps, memory_steps, ssds, gpus)| {
        let request = |kind: &str, amount: Option<i64>| {
            let kind = kind.to_owned();
            amount.map(|value| GenericRequest { kind, value })
        };
        ResourceAmounts {
            cpu_nano: cpu_steps.unwrap_or(0) * CPU_STEP_NANO,
            memory_bytes: memory_steps.unwrap_or(0) * MEMORY_STEP_BYTES,
            generic: [request("ssd", ssds), request("gpu", gpus)]
                .into_iter()
                .flatten()
                .collect(),
        }
    })
}

/// A container that needs a volume driver, or a log driver.
fn plugin_user() -> impl Strategy<Value = (ContainerSpec, Option<Arc<DriverConfig>>)> {
    let volume = select(vec!["nfs", "rexray", "local", "ghost"]).prop_map(|driver| {
        let mount = Mount {
            kind: MountType::Volume,
            target: "/data".to_owned(),
            volume_driver: driver.to_owned(),
            ..Mount::default()
        };
        let container = ContainerSpec {
            mounts: vec![mount],
            ..ContainerSpec::default()
        };
        (container, None)
    });

    let log = select(vec!["splunk", "json-file", "none", "ghost"]).prop_map(|name| {
        let driver = DriverConfig {
            name: name.to_owned(),
            ..DriverConfig::default()
        };
        (ContainerSpec::default(), Some(Arc::new(driver)))
    });

    prop_oneof![volume, log]
}

fn host_ports(ports: &[(PortProtocol, u32)]) -> EndpointSpec {
    let ports = ports.iter().map(|&(protocol, port)| PortConfig {
        protocol,
        target_port: port,
        published_port: port,
        publish_mode: PublishMode::Host,
    });
    EndpointSpec {
        ports: ports.collect(),
        ..EndpointSpec::default()
    }
}
