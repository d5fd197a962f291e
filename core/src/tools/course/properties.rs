//! The properties of services, nodes and the swarm as lists of texts, which can be compared and
//! shown.
//!
//! Specs that mean the same give the same lists, whichever command or file has made them.

use serde::Serialize;
use serde_json::Value;

use crate::base::collections::StableSort as _;
use crate::base::units::{Bytes, Cpus, Duration};
use crate::docker::compose::LABEL_IMAGE;
use crate::docker::daemon::find;
use crate::node::agent::{ContainerArgv, health_config};
use crate::shell::{absolute, quoted};
use crate::state::context::Context;
use crate::state::model::{
    Cluster, EndpointMode, FileReference, Labels, Node, ResourceAmounts, RuntimeOptions,
    ServiceMode, ServiceSpec, TaskSpec,
};
use crate::state::registry::familiar;

/// The values of each property, under the name that a lesson's `free` key uses for the property.
pub(super) type Properties = Vec<(&'static str, Vec<String>)>;

/// The property for a service's update config. Learners may always change it, since that is part of
/// making an update.
pub(super) const ROLLOUT: &str = "rollout";

/// The values that a property has lost and gained.
#[derive(Clone, Debug)]
pub(super) struct PropertyChange {
    pub(super) property: &'static str,
    pub(super) lost: Vec<String>,
    pub(super) gained: Vec<String>,
}

pub(super) fn changes(before: &Properties, after: &Properties) -> Vec<PropertyChange> {
    let only = |these: &[String], those: &[String]| {
        these
            .iter()
            .filter(|it| !those.contains(it))
            .cloned()
            .collect::<Vec<_>>()
    };
    let all = after.iter().map(|(property, new)| {
        let old = before
            .iter()
            .find(|it| it.0 == *property)
            .map_or(&[][..], |it| &it.1);
        PropertyChange {
            property,
            lost: only(old, new),
            gained: only(new, old),
        }
    });
    all.filter(|it| !it.lost.is_empty() || !it.gained.is_empty())
        .collect()
}

pub(super) fn of_swarm(cluster: &Cluster) -> Properties {
    let mut spec = cluster.spec.clone();
    let is_locked = std::mem::take(&mut spec.encryption_config.auto_lock_managers);
    // Ignore the counter of CA rotations, because a new root certificate is not a change of
    // settings.
    spec.ca_config.force_rotate = 0;
    vec![
        ("autolock", vec![is_locked.to_string()]),
        ("settings", fields(&spec)),
    ]
}

pub(super) fn of_node(node: &Node) -> Properties {
    vec![
        ("role", vec![node.spec.desired_role.to_string()]),
        ("availability", vec![node.spec.availability.to_string()]),
        ("labels", pairs(&node.spec.annotations.labels)),
    ]
}

pub(super) fn of_service(context: &Context, spec: &ServiceSpec) -> Properties {
    let replicas = match spec.mode {
        ServiceMode::Replicated { replicas }
        | ServiceMode::ReplicatedJob {
            total_completions: replicas,
            ..
        } => {
            vec![replicas.to_string()]
        }
        ServiceMode::Global | ServiceMode::GlobalJob => Vec::new(),
    };
    let ports = spec.endpoint.iter().flat_map(|it| &it.ports);
    let ports = ports.map(|it| {
        format!(
            "{}:{}/{} {}",
            it.published_port, it.target_port, it.protocol, it.publish_mode
        )
    });
    let mode = spec
        .endpoint
        .iter()
        .map(|it| it.mode)
        .filter(|it| *it != EndpointMode::default());
    let update = spec.update.unwrap_or_default();
    let rollout = vec![
        format!("order={}", update.order),
        format!("failure-action={}", update.failure_action),
        format!("parallelism={}", update.parallelism),
        format!("delay={}", Duration(update.delay_ns)),
    ];
    let mut all = of_container(context, &spec.task);
    all.extend([
        ("mode", vec![spec.mode.as_str().to_owned()]),
        ("replicas", replicas),
        ("labels", pairs(&spec.annotations.labels)),
        (
            "ports",
            ports.chain(mode.map(|it| it.to_string())).collect(),
        ),
        (ROLLOUT, rollout),
    ]);
    all.extend(of_task(context, &spec.task));
    all
}

fn of_container(context: &Context, task: &TaskSpec) -> Properties {
    let (container, runtime) = (&task.container, &task.container.runtime);
    let image = familiar(&container.image);
    let origin = familiar(
        context
            .images
            .pushed(&image)
            .map_or(container.origin(), |it| &it.origin),
    );
    let files = |files: &[FileReference], directory: &str| {
        files
            .iter()
            .map(|it| format!("{}:{}", it.source, absolute(directory, &it.target)))
            .collect::<Vec<_>>()
    };
    let mounts = container.mounts.iter().map(|it| {
        format!(
            "{}:{}{}",
            it.source,
            absolute("/", &it.target),
            if it.read_only { ":ro" } else { "" }
        )
    });
    let check = container.healthcheck.iter().flat_map(|it| {
        let config = health_config(it);
        let test = it.test.iter().skip(usize::from(it.test.len() > 1));
        [
            test.map(String::as_str).collect::<Vec<_>>().join(" "),
            format!(
                "interval={} retries={}",
                Duration(config.interval_ns),
                config.retries
            ),
        ]
    });
    let mut settings = fields(&RuntimeOptions {
        secrets: Vec::new(),
        configs: Vec::new(),
        isolation: String::new(),
        ..runtime.clone()
    });
    let driver = task.log_driver.as_ref().map_or("", |it| &it.name);
    let others = [
        ("Hostname", &*container.hostname),
        ("StopSignal", &container.stop_signal),
        ("LogDriver", driver),
    ];
    settings.extend(
        others
            .iter()
            .filter(|it| !it.1.is_empty())
            .map(|(key, value)| format!("{key}={value}")),
    );
    vec![
        ("build", Vec::from_iter((origin != image).then_some(origin))),
        ("image", vec![image]),
        ("command", Vec::from_iter(own_command(context, task))),
        ("env", container.env.clone()),
        ("mounts", mounts.collect()),
        ("secrets", files(&runtime.secrets, "/run/secrets")),
        ("configs", files(&runtime.configs, "/")),
        ("health", check.collect()),
        ("settings", settings),
    ]
}

fn of_task(context: &Context, task: &TaskSpec) -> Properties {
    let networks = task.networks.iter().map(|it| {
        find::network(context, &it.target)
            .map_or_else(|_| it.target.clone(), |it| it.name().to_owned())
    });
    let mut placement = task
        .placement
        .constraints
        .iter()
        .map(|it| it.replace(' ', ""))
        .collect::<Vec<_>>();
    placement.extend(
        task.placement
            .preferences
            .iter()
            .map(|it| format!("spread={it}")),
    );
    let most = task.placement.max_replicas;
    placement.extend((most > 0).then(|| format!("max-per-node={most}")));
    let amounts = |it: &ResourceAmounts| {
        let cpus = (it.cpu_nano > 0).then(|| format!("cpus={}", Cpus(it.cpu_nano)));
        let memory = (it.memory_bytes > 0)
            .then(|| format!("memory={}", Bytes(it.memory_bytes.unsigned_abs())));
        cpus.into_iter().chain(memory).collect::<Vec<_>>()
    };
    let policy = task.restart.unwrap_or_default();
    let restart = vec![
        format!("condition={}", policy.condition),
        format!("delay={}", Duration(policy.delay_ns)),
        format!("max-attempts={}", policy.max_attempts),
        format!("window={}", Duration(policy.window_ns)),
    ];
    vec![
        ("networks", networks.collect()),
        ("placement", placement),
        ("reservations", amounts(&task.resources.reservations)),
        ("limits", amounts(&task.resources.limits)),
        ("restart", restart),
    ]
}

/// The command that a service gives its containers, unless it only repeats that of the image.
pub(super) fn own_command(context: &Context, task: &TaskSpec) -> Option<String> {
    let container = &task.container;
    let usual = ContainerArgv::of_image(&context.settings, container.origin());
    let words = ContainerArgv::of(&context.settings, task).words();
    let own = container.command.iter().chain(&container.args);
    (words != usual.command && words != usual.words())
        .then(|| own.map(|it| quoted(it)).collect::<Vec<_>>().join(" "))
}

/// Returns the labels as `KEY=VALUE`, except for the label in which `docker stack deploy` repeats
/// the image.
fn pairs(labels: &Labels) -> Vec<String> {
    let own = labels.iter().filter(|(key, _)| *key != LABEL_IMAGE);
    own.map(|(key, value)| format!("{key}={value}")).collect()
}

/// Returns the fields of `value`, nested ones included, as sorted `Name=value`. Skips null, false,
/// zero and empty ones.
pub(super) fn fields(value: &impl Serialize) -> Vec<String> {
    let mut open = vec![(
        String::new(),
        serde_json::to_value(value).unwrap_or_default(),
    )];
    let mut all = Vec::new();
    while let Some((name, value)) = open.pop() {
        match value {
            Value::Object(fields) => open.extend(fields),
            Value::Array(values) => open.extend(values.into_iter().map(|it| (name.clone(), it))),
            value if value.is_null() || value == false || value == 0 || value == "" => {}
            value => all.push(format!("{name}={value}")),
        }
    }
    all.order();
    all
}
