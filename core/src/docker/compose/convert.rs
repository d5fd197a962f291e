//! Converts stack files to the specs of services, networks, secrets and configs.
//!
//! Upstream: docker/cli `cli/compose/convert`. Errors that only the engine reports are kept with
//! the spec until the service is created.
//!
//! Left out: credential specs in configs, mounts of images.

use std::sync::Arc;

use super::error::{ComposeError, ConvertError, Rewording, undefined};
use super::normal::pairs;
use super::privileges::{capabilities, credential_spec};
use super::types::{Objects, ServiceConfig, StackConfig, is_external};
use super::value::{ComposeEntry, ComposeNode, ComposeValue};
use crate::base::classified::Classified;
use crate::base::collections::{BTreeSet, StableSort as _};
use crate::docker::cli::stack::LABEL_NAMESPACE;
use crate::docker::cli::values::{parse_cpus, with_default_tag};
use crate::state::api::Signed;
use crate::state::model::{
    Annotations, ContainerSpec, DnsConfig, DriverConfig, EndpointMode, EndpointSpec, FailureAction,
    FileReference, GenericRequest, HealthConfig, Labels, Mount, MountOptions, MountType,
    NetworkAttachmentConfig, Placement, PortConfig, PortProtocol, PublishMode, ResourceAmounts,
    ResourceRequirements, RestartCondition, RestartPolicy, RuntimeOptions, ServiceMode,
    ServiceSpec, SpecForm, SpecPart, TaskSpec, Ulimit, UpdateConfig, UpdateOrder,
};

/// The label with the image as written in the stack file.
pub(crate) const LABEL_IMAGE: &str = "com.docker.stack.image";

/// The name in the swarm of a stack's object: `STACK_NAME`.
pub(crate) fn scoped(stack: &str, name: &str) -> String {
    format!("{stack}_{name}")
}

fn with_stack_label(stack: &str, mut labels: Labels) -> Labels {
    labels.insert(LABEL_NAMESPACE.to_owned(), stack.to_owned());
    labels
}

/// The name in the swarm of an object of the stack.
fn name_of(stack: &str, key: &str, object: &ComposeNode) -> String {
    let name = object.at("name").text();
    name.map_or_else(|| scoped(stack, key), str::to_owned)
}

/// The name and the labels in the swarm of an object of the stack.
fn annotations(stack: &str, key: &str, object: &ComposeNode) -> Annotations {
    Annotations {
        name: name_of(stack, key, object),
        labels: with_stack_label(stack, object.labels_of("labels")),
    }
}

/// The network of services without `networks`.
const DEFAULT_NETWORK: &str = "default";
/// Stands in for a network that the file does not define, which has the default settings.
const NO_DEFINITION: &ComposeNode = &ComposeNode::new(ComposeValue::Null);

/// The networks that the services of a stack use.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StackNetworks {
    /// The external networks, by their names in the swarm.
    pub external: Vec<String>,
    /// The networks that belong to the stack, in order of their names in the file.
    pub own: Vec<StackNetwork>,
}

/// A network that belongs to a stack.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StackNetwork {
    /// The network's name in the swarm and its labels.
    pub annotations: Annotations,
    /// The network's driver.
    pub driver: String,
    /// Options of the driver.
    pub driver_opts: Labels,
    /// The driver that hands out its addresses.
    pub ipam_driver: String,
    /// The network's subnets.
    pub subnets: Vec<String>,
    /// Whether external access is restricted.
    pub internal: bool,
    /// Whether containers without a task may attach to it.
    pub attachable: bool,
}

/// The networks that the services use. Others are not created.
pub fn networks(stack: &str, config: &StackConfig) -> StackNetworks {
    let mut networks = StackNetworks::default();
    for key in used_network_keys(config) {
        let definition = config.networks.get(key).unwrap_or(NO_DEFINITION);
        if is_external(definition) {
            networks.external.push(definition.text_of("name"));
        } else {
            networks.own.push(stack_network(stack, key, definition));
        }
    }

    networks.external.order();
    networks
}

/// The names in the file of the networks to which services are attached.
fn used_network_keys(config: &StackConfig) -> BTreeSet<&str> {
    let mut used: BTreeSet<&str> = BTreeSet::new();
    for service in &config.services {
        let attached = service.body.at("networks").entries();
        if attached.is_empty() {
            used.insert(DEFAULT_NETWORK);
        }
        used.extend(attached.iter().map(|entry| entry.key.as_str()));
    }
    used
}

fn stack_network(stack: &str, key: &str, network: &ComposeNode) -> StackNetwork {
    let subnets = network.at("ipam").at("config").items().iter();
    StackNetwork {
        annotations: annotations(stack, key, network),
        driver: network.at("driver").text().unwrap_or("overlay").to_owned(),
        driver_opts: network.labels_of("driver_opts"),
        ipam_driver: network.at("ipam").text_of("driver"),
        subnets: subnets.map(|subnet| subnet.text_of("subnet")).collect(),
        internal: network.bool_of("internal").unwrap_or_default(),
        attachable: network.bool_of("attachable").unwrap_or_default(),
    }
}

/// A secret or a config that belongs to a stack.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct StackFile {
    /// The object's name in the swarm and its labels.
    pub annotations: Annotations,
    /// The file that holds its content; empty for none.
    pub file: String,
    /// The object's driver; empty for none.
    pub driver: String,
    /// The template driver; empty for none.
    pub template_driver: String,
}

/// The secrets that belong to the stack, in order of their names in the file.
pub(crate) fn secrets(stack: &str, config: &StackConfig) -> Vec<StackFile> {
    files(stack, &config.secrets)
}

/// The configs that belong to the stack, in order of their names in the file.
pub(crate) fn configs(stack: &str, config: &StackConfig) -> Vec<StackFile> {
    files(stack, &config.configs)
}

fn files(stack: &str, objects: &Objects) -> Vec<StackFile> {
    objects
        .iter()
        .filter(|(_, object)| !is_external(object))
        .map(|(key, object)| StackFile {
            annotations: annotations(stack, key, object),
            file: object.text_of("file"),
            driver: object.text_of("driver"),
            template_driver: object.text_of("template_driver"),
        })
        .collect()
}

/// A service with its spec.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConvertedService {
    /// The service's name in the file.
    pub(crate) key: String,
    /// The spec, with the names of secrets, configs and networks instead of their ids.
    pub(crate) spec: ServiceSpec,
    /// The optional parts of it that the client sends.
    pub(crate) form: SpecForm,
    /// The image as written.
    pub(crate) image: String,
    /// The error that the engine will return for an invalid value.
    pub(crate) refusal: Option<Classified>,
}

/// Converts a service of a stack.
pub fn convert_service(
    stack: &str,
    service: &ServiceConfig,
    config: &StackConfig,
) -> Result<ConvertedService, ComposeError> {
    let at_service = |why: ConvertError| {
        let message = format!("service {}: {}", service.name, why.message);
        let rewording = why.rewording.map(|mut later| {
            later.message = format!("service {}: {}", service.name, later.message);
            later
        });
        let span = why.span.unwrap_or(service.span);
        let error = ComposeError::at(span, message).in_file(&service.file);
        ComposeError {
            is_unsupported: why.is_unsupported,
            rewording,
            ..error.with_help(why.help)
        }
    };

    let spec = spec(stack, service, config).map_err(at_service)?;
    let refusal = invalid_keyword(service.body.at("deploy"))
        .map(Classified::from)
        .or_else(|| negative_duration(&service.body));

    Ok(ConvertedService {
        key: service.name.clone(),
        spec,
        form: form(service.body.at("deploy")),
        image: service.body.text_of("image"),
        refusal,
    })
}

/// Returns the engine's error for the first unknown restart condition, failure action or endpoint
/// mode. The client does not check these, and the spec has the default in their place.
fn invalid_keyword(deploy: &ComposeNode) -> Option<String> {
    let policy = deploy.at("restart_policy");
    if let Some(word) = policy.at("condition").text()
        && RestartCondition::parse(word).is_none()
    {
        return Some(format!("invalid RestartCondition: {word:?}"));
    }

    for section in ["update_config", "rollback_config"] {
        if let Some(word) = deploy.at(section).at("failure_action").text()
            && FailureAction::parse(word).is_none()
        {
            return Some(format!("unrecognized update failure action {word}"));
        }
    }

    endpoint_mode(deploy).err()
}

/// Returns the engine's error for the first duration of a service that is below zero.
fn negative_duration(body: &ComposeNode) -> Option<Classified> {
    let field = Signed::ALL.iter().find(|field| {
        let value = field.key.split('.').fold(body, ComposeNode::at);
        value.is_negative_duration()
    })?;
    Some(Classified {
        error: field.error(),
        is_unsupported: !field.is_invalid(),
        names_nothing: false,
    })
}

/// Returns the optional parts of the spec that the client sends: some always, and others only if
/// the file has them. Parts with a value are set anyway.
fn form(deploy: &ComposeNode) -> SpecForm {
    let duration = |section: &str, key: &str| deploy.at(section).at(key).duration();
    SpecForm::of(&|part| match part {
        SpecPart::Resources | SpecPart::Placement | SpecPart::Privileges => true,
        SpecPart::Dns => false,
        SpecPart::Limits => deploy.at("resources").get("limits").is_some(),
        SpecPart::Reservations => deploy.at("resources").get("reservations").is_some(),
        SpecPart::RestartDelay => duration("restart_policy", "delay").is_some(),
        SpecPart::RestartWindow => duration("restart_policy", "window").is_some(),
        SpecPart::UpdateMonitor => duration("update_config", "monitor").is_some(),
        SpecPart::RollbackMonitor => duration("rollback_config", "monitor").is_some(),
    })
}

/// Returns the spec of a service, or the client's error.
fn spec(
    stack: &str,
    service: &ServiceConfig,
    config: &StackConfig,
) -> Result<ServiceSpec, ConvertError> {
    let body = &service.body;
    let deploy = body.at("deploy");

    // Docker checks in this order.
    let secrets = references("secret", stack, body.at("secrets"), &config.secrets)?;
    let configs = references("config", stack, body.at("configs"), &config.configs)?;
    let mode = mode(&deploy.text_of("mode"), deploy.count_of("replicas"))?;
    let mut mounts = Vec::new();
    for volume in body.at("volumes").items() {
        mounts.push(mount(stack, volume, config)?);
    }
    let resources = ResourceRequirements {
        limits: amounts(deploy.at("resources").at("limits"))?,
        reservations: amounts(deploy.at("resources").at("reservations"))?,
    };
    let restart = restart(body)?;
    let healthcheck = health(body)?;
    let networks = attachments(stack, service, config)?;
    let credential_spec = credential_spec(body.at("credential_spec"))?;

    let runtime = RuntimeOptions {
        secrets,
        configs,
        credential_spec,
        ..runtime_options(body)
    };
    let task = TaskSpec {
        container: container(stack, body, mounts, healthcheck, runtime),
        resources,
        restart,
        placement: placement(deploy.at("placement")),
        networks,
        log_driver: body.get("logging").map(log_driver),
        ..TaskSpec::default()
    };

    let mut labels = with_stack_label(stack, deploy.labels_of("labels"));
    labels.insert(LABEL_IMAGE.to_owned(), body.text_of("image"));
    Ok(ServiceSpec {
        annotations: Annotations {
            name: scoped(stack, &service.name),
            labels,
        },
        task: Arc::new(task),
        mode,
        update: deploy.get("update_config").map(update_config),
        rollback: deploy.get("rollback_config").map(update_config),
        endpoint: Some(Arc::new(endpoint(body))),
    })
}

fn container(
    stack: &str,
    body: &ComposeNode,
    mounts: Vec<Mount>,
    healthcheck: Option<HealthConfig>,
    runtime: RuntimeOptions,
) -> ContainerSpec {
    ContainerSpec {
        pull: crate::state::model::PullOptions::default(),
        image: with_default_tag(&body.text_of("image")),
        command: body.texts_of("entrypoint"),
        args: body.texts_of("command"),
        hostname: body.text_of("hostname"),
        env: environment(body.at("environment")),
        labels: with_stack_label(stack, body.labels_of("labels")),
        mounts,
        stop_signal: body.text_of("stop_signal"),
        stop_grace_period_ns: body.at("stop_grace_period").duration(),
        healthcheck,
        runtime,
    }
}

/// Returns the options of a container whose conversion cannot fail.
fn runtime_options(body: &ComposeNode) -> RuntimeOptions {
    let (capability_add, capability_drop) =
        capabilities(&body.texts_of("cap_add"), &body.texts_of("cap_drop"));
    let limits = body.at("deploy").at("resources").at("limits");

    RuntimeOptions {
        dir: body.text_of("working_dir"),
        user: body.text_of("user"),
        open_stdin: body.bool_of("stdin_open").unwrap_or_default(),
        tty: body.bool_of("tty").unwrap_or_default(),
        init: body.bool_of("init"),
        read_only: body.bool_of("read_only").unwrap_or_default(),
        isolation: RuntimeOptions::stored_isolation(&body.text_of("isolation")),
        hosts: hosts(&body.texts_of("extra_hosts")),
        dns: DnsConfig {
            nameservers: body.texts_of("dns"),
            search: body.texts_of("dns_search"),
            options: Vec::new(),
        },
        sysctls: body.labels_of("sysctls"),
        capability_add,
        capability_drop,
        ulimits: ulimits(body.at("ulimits")),
        pids_limit: limits.at("pids").int().unwrap_or_default(),
        ..RuntimeOptions::default()
    }
}

fn placement(node: &ComposeNode) -> Placement {
    let preferences = node.at("preferences").items().iter();
    Placement {
        constraints: node.texts_of("constraints"),
        preferences: preferences.map(|it| it.text_of("spread")).collect(),
        max_replicas: node.count_of("max_replicas_per_node").unwrap_or_default(),
        ..Placement::default()
    }
}

fn log_driver(logging: &ComposeNode) -> Arc<DriverConfig> {
    Arc::new(DriverConfig {
        name: logging.text_of("driver"),
        options: logging.labels_of("options"),
    })
}

/// Converts the references of a service to secrets or configs, sorted by their names in the swarm.
/// `definitions` is the top-level section for them, and `kind` their word in errors.
fn references(
    kind: &str,
    stack: &str,
    references: &ComposeNode,
    definitions: &Objects,
) -> Result<Vec<FileReference>, ConvertError> {
    let mut converted = Vec::new();
    for reference in references.items() {
        let key = reference.text_of("source");
        let Some(object) = definitions.get(&key) else {
            return Err(undefined(
                kind,
                &key,
                Some(reference.span),
                definitions.keys(),
            ));
        };

        converted.push(file_reference(
            reference,
            &key,
            name_of(stack, &key, object),
        ));
    }

    converted.order_by(|a, b| a.source.cmp(&b.source));
    Ok(converted)
}

/// Converts a reference to the object that the file calls `key`, and the swarm `source`.
fn file_reference(reference: &ComposeNode, key: &str, source: String) -> FileReference {
    let default = FileReference::default();
    let text = |field: &str| reference.at(field).text().map(str::to_owned);
    let mode = reference
        .count_of("mode")
        .and_then(|mode| u32::try_from(mode).ok());

    FileReference {
        id: None,
        source,
        target: text("target").unwrap_or_else(|| key.to_owned()),
        uid: text("uid").unwrap_or(default.uid),
        gid: text("gid").unwrap_or(default.gid),
        mode: mode.unwrap_or(default.mode),
    }
}

fn mode(mode: &str, replicas: Option<u64>) -> Result<ServiceMode, ConvertError> {
    let count = replicas.unwrap_or(1);
    match mode {
        "global" | "global-job" if replicas.is_some() => Err(
            "replicas can only be used with replicated or replicated-job mode"
                .to_owned()
                .into(),
        ),
        "global" => Ok(ServiceMode::Global),
        "global-job" => Ok(ServiceMode::GlobalJob),
        "replicated-job" => Ok(ServiceMode::ReplicatedJob {
            max_concurrent: count,
            total_completions: count,
        }),
        "replicated" | "" => Ok(ServiceMode::Replicated { replicas: count }),
        _ => {
            let message = format!("Unknown mode: {mode}");
            Err(ConvertError {
                rewording: Some(Box::new(Rewording::in_lower_case(&message))),
                ..message.into()
            })
        }
    }
}

/// Converts an item of a service's `volumes`, which is in the long form by now.
fn mount(stack: &str, volume: &ComposeNode, config: &StackConfig) -> Result<Mount, ConvertError> {
    let kind = mount_type(volume)?;
    let key = volume.text_of("source");
    check_mount(volume, kind, &key).map_err(|why| ConvertError::at(volume.span, why))?;

    let mut mount = Mount {
        kind,
        source: key.clone(),
        target: volume.text_of("target"),
        read_only: volume.bool_of("read_only").unwrap_or_default(),
        options: MountOptions {
            propagation: volume.at("bind").text_of("propagation"),
            no_copy: volume.at("volume").bool_of("nocopy").unwrap_or_default(),
            subpath: volume.at("volume").text_of("subpath"),
            tmpfs_size_bytes: volume.at("tmpfs").at("size").int().unwrap_or_default(),
            ..MountOptions::default()
        },
        ..Mount::default()
    };

    if !refers_to_definition(kind, &key) {
        return Ok(mount);
    }

    // A named volume takes its settings from the top-level `volumes`.
    let definition = config
        .volumes
        .get(&key)
        .ok_or_else(|| undefined("volume", &key, Some(volume.span), config.volumes.keys()))?;
    mount.source = name_of(stack, &key, definition);
    if kind == MountType::Volume && !is_external(definition) {
        mount.options.volume_labels = with_stack_label(stack, definition.labels_of("labels"));
        mount.volume_driver = definition.text_of("driver");
        mount.options.volume_driver_opts = definition.labels_of("driver_opts");
    }
    Ok(mount)
}

/// Whether the source of a mount is a key of the top-level `volumes`. An anonymous volume has no
/// source, and `group:NAME` stands for any cluster volume of that group.
fn refers_to_definition(kind: MountType, source: &str) -> bool {
    match kind {
        MountType::Volume => !source.is_empty(),
        MountType::Cluster => !source.is_empty() && !source.starts_with("group:"),
        _ => false,
    }
}

fn mount_type(volume: &ComposeNode) -> Result<MountType, ConvertError> {
    match volume.at("type").text().unwrap_or_default() {
        "" => Ok(MountType::Volume),
        "image" => Err(ConvertError::unsupported(
            volume.span,
            "mounts of images are not simulated yet",
        )),
        word => MountType::parse(word).ok_or_else(|| {
            let why = "volume type must be volume, bind, tmpfs, npipe, or cluster";
            ConvertError::at(volume.span, why.to_owned())
        }),
    }
}

/// Checks that the source and the options of a mount fit its type.
fn check_mount(volume: &ComposeNode, kind: MountType, source: &str) -> Result<(), String> {
    let must_have_source = kind != MountType::Volume && kind != MountType::Tmpfs;
    if must_have_source && source.is_empty() {
        return Err(format!("invalid {kind} source, source cannot be empty"));
    }
    if kind == MountType::Tmpfs && !source.is_empty() {
        return Err("invalid tmpfs source, source must be empty".to_owned());
    }

    for (key, fits_type) in [
        ("tmpfs", kind == MountType::Tmpfs),
        ("bind", matches!(kind, MountType::Bind | MountType::Npipe)),
        ("volume", kind == MountType::Volume),
    ] {
        if !fits_type && volume.get(key).is_some() {
            return Err(format!("{key} options are incompatible with type {kind}"));
        }
    }
    Ok(())
}

fn amounts(amounts: &ComposeNode) -> Result<ResourceAmounts, String> {
    let generic = amounts
        .at("generic_resources")
        .items()
        .iter()
        .filter_map(|request| request.get("discrete_resource_spec"));
    Ok(ResourceAmounts {
        cpu_nano: amounts.at("cpus").text().map_or(Ok(0), parse_cpus)?,
        memory_bytes: amounts.text_of("memory").parse().unwrap_or_default(),
        generic: generic
            .map(|request| GenericRequest {
                kind: request.text_of("kind"),
                value: request.at("value").int().unwrap_or_default(),
            })
            .collect(),
    })
}

/// `deploy.restart_policy`, or else `restart`.
fn restart(body: &ComposeNode) -> Result<Option<RestartPolicy>, ConvertError> {
    match body.at("deploy").get("restart_policy") {
        Some(policy) => Ok(Some(restart_policy(policy))),
        None => parse_restart(&body.text_of("restart")),
    }
}

fn restart_policy(policy: &ComposeNode) -> RestartPolicy {
    let condition = match policy.at("condition").text() {
        None => Some(RestartCondition::Any),
        Some(word) => RestartCondition::parse(word),
    };

    let default = RestartPolicy::default();
    RestartPolicy {
        condition: condition.unwrap_or_default(),
        delay_ns: policy.at("delay").duration().unwrap_or(default.delay_ns),
        max_attempts: policy.count_of("max_attempts").unwrap_or_default(),
        window_ns: policy.at("window").duration().unwrap_or_default(),
    }
}

/// Parses the value of `restart`, which is `POLICY[:MAX_ATTEMPTS]`.
fn parse_restart(restart: &str) -> Result<Option<RestartPolicy>, ConvertError> {
    let (word, count) = match restart.split_once(':') {
        Some(("", _)) => {
            return Err(
                "invalid restart policy format: no policy provided before colon"
                    .to_owned()
                    .into(),
            );
        }
        Some((word, "")) => (word, 0),
        Some((word, count)) => {
            let count = count.parse().map_err(|_| {
                "invalid restart policy format: maximum retry count must be an integer".to_owned()
            })?;
            (word, count)
        }
        None => (restart, 0),
    };

    let condition = match word {
        "" | "no" => return Ok(None),
        "always" | "unless-stopped" => RestartCondition::Any,
        "on-failure" => RestartCondition::OnFailure,
        _ => return Err(unknown_restart_policy(restart, word)),
    };
    Ok(Some(RestartPolicy {
        condition,
        max_attempts: count,
        ..RestartPolicy::default()
    }))
}

/// The error for a value of `restart` whose `policy` does not exist.
fn unknown_restart_policy(restart: &str, policy: &str) -> ConvertError {
    let later = Rewording {
        since_minor: 5,
        message: format!(
            "invalid restart policy: unknown policy '{policy}' (must be one of 'no', 'always', \
             'on-failure', or 'unless-stopped')"
        ),
    };
    ConvertError {
        rewording: Some(Box::new(later)),
        ..format!("unknown restart policy: {restart}").into()
    }
}

fn health(body: &ComposeNode) -> Result<Option<HealthConfig>, String> {
    let Some(check) = body.get("healthcheck") else {
        return Ok(None);
    };
    let test = check.texts_of("test");
    if check.bool_of("disable") == Some(true) {
        if !test.is_empty() {
            return Err("test and disable can't be set at the same time".to_owned());
        }
        return Ok(Some(HealthConfig {
            test: vec!["NONE".to_owned()],
            ..HealthConfig::default()
        }));
    }

    let duration_ns = |key: &str| check.at(key).duration().unwrap_or_default();
    Ok(Some(HealthConfig {
        test,
        interval_ns: duration_ns("interval"),
        timeout_ns: duration_ns("timeout"),
        retries: check.count_of("retries").unwrap_or_default(),
        start_period_ns: duration_ns("start_period"),
        start_interval_ns: duration_ns("start_interval"),
    }))
}

/// Returns the networks of a service, sorted by their names in the swarm. On a user-defined network
/// the name of the service is an alias.
fn attachments(
    stack: &str,
    service: &ServiceConfig,
    config: &StackConfig,
) -> Result<Vec<NetworkAttachmentConfig>, ConvertError> {
    let default = [ComposeEntry::new(
        DEFAULT_NETWORK,
        ComposeNode::new(ComposeValue::Null),
    )];
    let networks = match service.body.at("networks").entries() {
        [] => &default,
        networks => networks,
    };

    let mut attachments = Vec::new();
    for ComposeEntry { key, value, .. } in networks {
        let definition = match config.networks.get(key) {
            Some(definition) => definition,
            None if key == DEFAULT_NETWORK => NO_DEFINITION,
            None => return Err(undefined("network", key, None, config.networks.keys())),
        };
        let target = name_of(stack, key, definition);

        let mut aliases = value.texts_of("aliases");
        if is_user_defined(&target) {
            aliases.push(service.name.clone());
        }

        attachments.push(NetworkAttachmentConfig {
            target,
            aliases,
            driver_opts: value.labels_of("driver_opts"),
        });
    }

    attachments.order_by(|a, b| a.target.cmp(&b.target));
    Ok(attachments)
}

/// Whether a name in the swarm is none of docker's own networks and network modes.
fn is_user_defined(network: &str) -> bool {
    !matches!(network, "default" | "bridge" | "host" | "none" | "nat")
        && !network.starts_with("container:")
}

fn environment(variables: &ComposeNode) -> Vec<String> {
    let mut lines: Vec<String> = pairs(variables)
        .into_iter()
        .map(|(name, value)| match value {
            Some(value) => format!("{name}={value}"),
            None => name,
        })
        .collect();
    lines.order();
    lines
}

/// `host:address` as lines of `/etc/hosts`.
fn hosts(lines: &[String]) -> Vec<String> {
    lines
        .iter()
        .filter_map(|line| line.split_once(':'))
        .map(|(host, address)| format!("{address} {host}"))
        .collect()
}

fn ulimits(limits: &ComposeNode) -> Vec<Ulimit> {
    let entries = limits.entries().iter();
    let limits = entries.map(|ComposeEntry { key, value, .. }| {
        // A single number sets both.
        let limit = |key: &str| value.int().or(value.at(key).int()).unwrap_or_default();
        Ulimit {
            name: key.clone(),
            soft: limit("soft"),
            hard: limit("hard"),
        }
    });
    limits.collect()
}

fn update_config(config: &ComposeNode) -> UpdateConfig {
    let default = UpdateConfig::default();
    let failure_action = config
        .at("failure_action")
        .text()
        .and_then(FailureAction::parse);

    let ratio = config.at("max_failure_ratio").printed();
    UpdateConfig {
        parallelism: config.count_of("parallelism").unwrap_or(1),
        delay_ns: config.at("delay").duration().unwrap_or_default(),
        failure_action: failure_action.unwrap_or_default(),
        monitor_ns: config
            .at("monitor")
            .duration()
            .unwrap_or(default.monitor_ns),
        max_failure_ratio: ratio.and_then(|text| text.parse().ok()).unwrap_or_default(),
        order: UpdateOrder::parse(&config.text_of("order")).unwrap_or_default(),
    }
}

/// Sorts ports as clients from 29.3 do. Older ones sort only by the published port, as
/// [`convert_service`] does.
pub(crate) fn sort_ports_fully(ports: &mut [PortConfig]) {
    ports.order_by_key(|port| {
        (
            port.published_port,
            port.target_port,
            port.protocol.as_str(),
            port.publish_mode.as_str(),
        )
    });
}

/// Parses `endpoint_mode`. The error is that of the engine.
fn endpoint_mode(deploy: &ComposeNode) -> Result<EndpointMode, String> {
    let word = deploy.text_of("endpoint_mode").to_lowercase();
    if word.is_empty() {
        return Ok(EndpointMode::Vip);
    }
    EndpointMode::parse(&word).ok_or_else(|| format!("invalid resolution mode: {word:?}"))
}

fn endpoint(body: &ComposeNode) -> EndpointSpec {
    let mut ports: Vec<PortConfig> = body.at("ports").items().iter().map(port_config).collect();
    ports.order_by_key(|port| port.published_port);
    EndpointSpec {
        mode: endpoint_mode(body.at("deploy")).unwrap_or_default(),
        ports,
    }
}

fn port_config(port: &ComposeNode) -> PortConfig {
    let word = |key: &str| port.text_of(key).to_lowercase();
    let number = |key: &str| u32::try_from(port.count_of(key).unwrap_or_default());
    PortConfig {
        // The engine replaces unknown values with the defaults.
        protocol: PortProtocol::parse(&word("protocol")).unwrap_or_default(),
        target_port: number("target").unwrap_or(u32::MAX),
        published_port: number("published").unwrap_or(u32::MAX),
        publish_mode: PublishMode::parse(&word("mode")).unwrap_or_default(),
    }
}
