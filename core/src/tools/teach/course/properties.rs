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

/// Returns the values of a property, or none if there is no such property.
pub(super) fn values<'p>(properties: &'p Properties, property: &str) -> &'p [String] {
    match properties.iter().find(|(name, _)| *name == property) {
        Some((_, values)) => values,
        None => &[],
    }
}

pub(super) fn changes(before: &Properties, after: &Properties) -> Vec<PropertyChange> {
    after
        .iter()
        .map(|(property, new)| {
            let old = values(before, property);
            PropertyChange {
                property,
                lost: without(old, new),
                gained: without(new, old),
            }
        })
        .filter(|change| !change.lost.is_empty() || !change.gained.is_empty())
        .collect()
}

fn without(values: &[String], excluded: &[String]) -> Vec<String> {
    values
        .iter()
        .filter(|value| !excluded.contains(value))
        .cloned()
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

/// Returns the properties of a service, with those of its containers and its tasks.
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

    let update = spec.update.unwrap_or_default();
    let rollout = vec![
        format!("order={}", update.order),
        format!("failure-action={}", update.failure_action),
        format!("parallelism={}", update.parallelism),
        format!("delay={}", Duration(update.delay_ns)),
    ];

    let mut properties = of_container(context, &spec.task);
    properties.extend([
        ("mode", vec![spec.mode.as_str().to_owned()]),
        ("replicas", replicas),
        ("labels", pairs(&spec.annotations.labels)),
        ("ports", ports(spec)),
        (ROLLOUT, rollout),
    ]);
    properties.extend(of_task(context, &spec.task));
    properties
}

/// Returns the published ports, and the endpoint mode unless it is the default.
fn ports(spec: &ServiceSpec) -> Vec<String> {
    let Some(endpoint) = &spec.endpoint else {
        return Vec::new();
    };

    let mut values = Vec::new();
    for port in &endpoint.ports {
        values.push(format!(
            "{}:{}/{} {}",
            port.published_port, port.target_port, port.protocol, port.publish_mode
        ));
    }
    if endpoint.mode != EndpointMode::default() {
        values.push(endpoint.mode.to_string());
    }
    values
}

/// Returns the image that the tag `image` of a task stands for, if that is another one, as after
/// `docker tag` and `docker push`.
fn retagged_image(context: &Context, task: &TaskSpec, image: &str) -> Option<String> {
    let origin = match context.images.pushed(image) {
        Some(pushed) => familiar(&pushed.origin),
        None => familiar(task.container.origin()),
    };
    (origin != image).then_some(origin)
}

fn of_container(context: &Context, task: &TaskSpec) -> Properties {
    let container = &task.container;
    let runtime = &container.runtime;
    let image = familiar(&container.image);
    let build = Vec::from_iter(retagged_image(context, task, &image));

    let mounts = container.mounts.iter().map(|mount| {
        let mode = if mount.read_only { ":ro" } else { "" };
        format!("{}:{}{mode}", mount.source, absolute("/", &mount.target))
    });

    vec![
        ("build", build),
        ("image", vec![image]),
        ("command", Vec::from_iter(custom_command(context, task))),
        ("env", container.env.clone()),
        ("mounts", mounts.collect()),
        ("secrets", mounted_files(&runtime.secrets, "/run/secrets")),
        ("configs", mounted_files(&runtime.configs, "/")),
        ("health", health_check(task)),
        ("settings", other_settings(task)),
    ]
}

/// Returns secrets or configs as `SOURCE:PATH`. A relative target is below `directory`.
fn mounted_files(files: &[FileReference], directory: &str) -> Vec<String> {
    files
        .iter()
        .map(|file| format!("{}:{}", file.source, absolute(directory, &file.target)))
        .collect()
}

/// Returns the command and the timing of the health check, if there is one.
fn health_check(task: &TaskSpec) -> Vec<String> {
    let Some(check) = &task.container.healthcheck else {
        return Vec::new();
    };

    // Drop `CMD` or `CMD-SHELL`, but keep a lone `NONE`.
    let command = match &check.test[..] {
        [_, words @ ..] if !words.is_empty() => words.join(" "),
        words => words.join(" "),
    };
    let config = health_config(check);
    let interval = Duration(config.interval_ns);
    let timing = format!("interval={interval} retries={}", config.retries);
    vec![command, timing]
}

/// Returns the settings of a container that have no property of their own, as `Name=value`.
fn other_settings(task: &TaskSpec) -> Vec<String> {
    let container = &task.container;
    let mut settings = fields(&RuntimeOptions {
        secrets: Vec::new(),
        configs: Vec::new(),
        isolation: String::new(),
        ..container.runtime.clone()
    });

    let driver = task.log_driver.as_ref().map_or("", |it| &it.name);
    let others = [
        ("Hostname", &*container.hostname),
        ("StopSignal", &container.stop_signal),
        ("LogDriver", driver),
    ];
    for (key, value) in others {
        if !value.is_empty() {
            settings.push(format!("{key}={value}"));
        }
    }
    settings
}

fn of_task(context: &Context, task: &TaskSpec) -> Properties {
    let networks =
        task.networks.iter().map(
            |attachment| match find::network(context, &attachment.target) {
                Ok(network) => network.name().to_owned(),
                Err(_) => attachment.target.clone(),
            },
        );

    let policy = task.restart.unwrap_or_default();
    let restart = vec![
        format!("condition={}", policy.condition),
        format!("delay={}", Duration(policy.delay_ns)),
        format!("max-attempts={}", policy.max_attempts),
        format!("window={}", Duration(policy.window_ns)),
    ];

    vec![
        ("networks", networks.collect()),
        ("placement", placement_rules(task)),
        ("reservations", amounts(&task.resources.reservations)),
        ("limits", amounts(&task.resources.limits)),
        ("restart", restart),
    ]
}

fn placement_rules(task: &TaskSpec) -> Vec<String> {
    let placement = &task.placement;
    let constraints = placement.constraints.iter().map(|it| it.replace(' ', ""));
    let preferences = placement
        .preferences
        .iter()
        .map(|label| format!("spread={label}"));

    let mut rules: Vec<String> = constraints.chain(preferences).collect();
    if placement.max_replicas > 0 {
        rules.push(format!("max-per-node={}", placement.max_replicas));
    }
    rules
}

fn amounts(resources: &ResourceAmounts) -> Vec<String> {
    let mut values = Vec::new();
    if resources.cpu_nano > 0 {
        values.push(format!("cpus={}", Cpus(resources.cpu_nano)));
    }
    if resources.memory_bytes > 0 {
        let memory = Bytes(resources.memory_bytes.unsigned_abs());
        values.push(format!("memory={memory}"));
    }
    values
}

/// The command that a service gives its containers, unless it only repeats that of the image.
pub(super) fn custom_command(context: &Context, task: &TaskSpec) -> Option<String> {
    let container = &task.container;
    let image_argv = ContainerArgv::of_image(&context.settings, container.origin());
    let words = ContainerArgv::of(&context.settings, task).words();
    if words == image_argv.command || words == image_argv.words() {
        return None;
    }

    let given = container.command.iter().chain(&container.args);
    Some(given.map(|word| quoted(word)).collect::<Vec<_>>().join(" "))
}

/// Returns the labels as `KEY=VALUE`, except for the label in which `docker stack deploy` repeats
/// the image.
fn pairs(labels: &Labels) -> Vec<String> {
    labels
        .iter()
        .filter(|(key, _)| *key != LABEL_IMAGE)
        .map(|(key, value)| format!("{key}={value}"))
        .collect()
}

/// Returns the fields of `value`, nested ones included, as sorted `Name=value`. Skips null, false,
/// zero and empty ones.
pub(super) fn fields(value: &impl Serialize) -> Vec<String> {
    let root = serde_json::to_value(value).unwrap_or_default();
    let mut pending = vec![(String::new(), root)];
    let mut texts = Vec::new();
    while let Some((name, value)) = pending.pop() {
        match value {
            Value::Object(fields) => pending.extend(fields),
            Value::Array(values) => pending.extend(values.into_iter().map(|it| (name.clone(), it))),
            value if value.is_null() || value == false || value == 0 || value == "" => {}
            value => texts.push(format!("{name}={value}")),
        }
    }

    texts.order();
    texts
}
