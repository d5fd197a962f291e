//! Converts stack files to the specs of services, networks, secrets and configs.
//!
//! Upstream: docker/cli `cli/compose/convert`. Errors that only the engine reports are kept with
//! the spec until the service is created.
//!
//! Left out: credential specs in configs, mounts of images.

use std::sync::Arc;

use super::error::{ComposeError, ConvertError, undefined};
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
pub const LABEL_IMAGE: &str = "com.docker.stack.image";

/// The name in the swarm of a stack's object: `STACK_NAME`.
pub fn scoped(stack: &str, name: &str) -> String {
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

/// The networks that the services of a stack use.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StackNetworks {
    /// The external ones, by their names in the swarm.
    pub external: Vec<String>,
    /// Those that belong to the stack, in order of their names in the file.
    pub own: Vec<StackNetwork>,
}

/// A network that belongs to a stack.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StackNetwork {
    /// Its name in the swarm and its labels.
    pub annotations: Annotations,
    /// Its driver.
    pub driver: String,
    /// Options of the driver.
    pub driver_opts: Labels,
    /// The driver that hands out its addresses.
    pub ipam_driver: String,
    /// Its subnets.
    pub subnets: Vec<String>,
    /// Whether external access is restricted.
    pub internal: bool,
    /// Whether containers without a task may attach to it.
    pub attachable: bool,
}

/// The networks that the services use. Others are not created.
pub fn networks(stack: &str, config: &StackConfig) -> StackNetworks {
    let mut used: BTreeSet<&str> = BTreeSet::new();
    for service in &config.services {
        let named = service.body.at("networks").entries();
        if named.is_empty() {
            used.insert(DEFAULT_NETWORK);
        }
        used.extend(named.iter().map(|entry| entry.key.as_str()));
    }
    let mut networks = StackNetworks::default();
    let nothing = ComposeNode::new(ComposeValue::Null);
    for key in used {
        let network = config.networks.get(key).unwrap_or(&nothing);
        if is_external(network) {
            networks.external.push(network.text_of("name"));
            continue;
        }
        let subnets = network.at("ipam").at("config").items().iter();
        networks.own.push(StackNetwork {
            annotations: annotations(stack, key, network),
            driver: network.at("driver").text().unwrap_or("overlay").to_owned(),
            driver_opts: network.labels_of("driver_opts"),
            ipam_driver: network.at("ipam").text_of("driver"),
            subnets: subnets.map(|subnet| subnet.text_of("subnet")).collect(),
            internal: network.bool_of("internal").unwrap_or_default(),
            attachable: network.bool_of("attachable").unwrap_or_default(),
        });
    }
    networks.external.order();
    networks
}

/// A secret or a config that belongs to a stack.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StackFile {
    /// Its name in the swarm and its labels.
    pub annotations: Annotations,
    /// The file that holds its content; empty for none.
    pub file: String,
    /// Its driver; empty for none.
    pub driver: String,
    /// The template driver; empty for none.
    pub template_driver: String,
}

/// The secrets that belong to the stack, in order of their names in the file.
pub fn secrets(stack: &str, config: &StackConfig) -> Vec<StackFile> {
    files(stack, &config.secrets)
}

/// The configs that belong to the stack, in order of their names in the file.
pub fn configs(stack: &str, config: &StackConfig) -> Vec<StackFile> {
    files(stack, &config.configs)
}

fn files(stack: &str, objects: &Objects) -> Vec<StackFile> {
    let own = objects.iter().filter(|(_, object)| !is_external(object));
    own.map(|(key, object)| StackFile {
        annotations: annotations(stack, key, object),
        file: object.text_of("file"),
        driver: object.text_of("driver"),
        template_driver: object.text_of("template_driver"),
    })
    .collect()
}

/// A service with its spec.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ConvertedService {
    /// Its name in the file.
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
pub(crate) fn convert_service(
    stack: &str,
    service: &ServiceConfig,
    config: &StackConfig,
) -> Result<ConvertedService, ComposeError> {
    let at_service = |why: ConvertError| {
        let message = format!("service {}: {}", service.name, why.message);
        let span = why.span.unwrap_or(service.span);
        let error = ComposeError::at(span, message).in_file(&service.file);
        ComposeError {
            is_unsupported: why.is_unsupported,
            ..error.with_help(why.help)
        }
    };
    let mut refusal = None;
    let spec = spec(stack, service, config, &mut refusal).map_err(at_service)?;
    let is_negative = |it: &&Signed| {
        it.key
            .split('.')
            .fold(&service.body, ComposeNode::at)
            .is_negative_duration()
    };
    let negative = Signed::ALL.iter().find(is_negative).map(|it| Classified {
        error: it.error(),
        is_unsupported: !it.is_invalid(),
    });
    let refusal = refusal.map(Classified::from).or(negative);
    Ok(ConvertedService {
        key: service.name.clone(),
        spec,
        form: form(service.body.at("deploy")),
        image: service.body.text_of("image"),
        refusal,
    })
}

/// The client sends some parts always, and others only if the file has them. Those with a value are
/// set anyway.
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

fn spec(
    stack: &str,
    service: &ServiceConfig,
    config: &StackConfig,
    refusal: &mut Option<String>,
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
    let limits = deploy.at("resources").at("limits");
    let resources = ResourceRequirements {
        limits: amounts(limits)?,
        reservations: amounts(deploy.at("resources").at("reservations"))?,
    };
    let restart = restart(body, refusal)?;
    let healthcheck = health(body)?;
    let networks = attachments(stack, service, config)?;
    let credential_spec = credential_spec(body.at("credential_spec"))?;
    let mut labels = with_stack_label(stack, deploy.labels_of("labels"));
    labels.insert(LABEL_IMAGE.to_owned(), body.text_of("image"));
    let log_driver = body.get("logging").map(|logging| {
        Arc::new(DriverConfig {
            name: logging.text_of("driver"),
            options: logging.labels_of("options"),
        })
    });
    let (capability_add, capability_drop) =
        capabilities(&body.texts_of("cap_add"), &body.texts_of("cap_drop"));
    let is = |key: &str| body.bool_of(key).unwrap_or_default();
    let container = ContainerSpec {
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
        runtime: RuntimeOptions {
            dir: body.text_of("working_dir"),
            user: body.text_of("user"),
            open_stdin: is("stdin_open"),
            tty: is("tty"),
            init: body.bool_of("init"),
            read_only: is("read_only"),
            isolation: RuntimeOptions::stored_isolation(&body.text_of("isolation")),
            hosts: hosts(&body.texts_of("extra_hosts")),
            dns: DnsConfig {
                nameservers: body.texts_of("dns"),
                search: body.texts_of("dns_search"),
                options: Vec::new(),
            },
            secrets,
            configs,
            sysctls: body.labels_of("sysctls"),
            capability_add,
            capability_drop,
            ulimits: ulimits(body.at("ulimits")),
            pids_limit: limits.at("pids").int().unwrap_or_default(),
            credential_spec,
            ..RuntimeOptions::default()
        },
    };
    let placement = deploy.at("placement");
    let preferences = placement.at("preferences").items().iter();
    let task = TaskSpec {
        container,
        resources,
        restart,
        placement: Placement {
            constraints: placement.texts_of("constraints"),
            preferences: preferences.map(|one| one.text_of("spread")).collect(),
            max_replicas: placement
                .count_of("max_replicas_per_node")
                .unwrap_or_default(),
            ..Placement::default()
        },
        networks,
        log_driver,
        ..TaskSpec::default()
    };
    Ok(ServiceSpec {
        annotations: Annotations {
            name: scoped(stack, &service.name),
            labels,
        },
        task: Arc::new(task),
        mode,
        update: update_config(deploy.get("update_config"), refusal),
        rollback: update_config(deploy.get("rollback_config"), refusal),
        endpoint: Some(Arc::new(endpoint(body, refusal))),
    })
}

fn references(
    word: &str,
    stack: &str,
    references: &ComposeNode,
    objects: &Objects,
) -> Result<Vec<FileReference>, ConvertError> {
    let default = FileReference::default();
    let mut all = Vec::new();
    for reference in references.items() {
        let key = reference.text_of("source");
        let object = objects.get(&key);
        let object =
            object.ok_or_else(|| undefined(word, &key, Some(reference.span), objects.keys()))?;
        let or = |key: &str, default: &str| {
            let text = reference.at(key).text();
            text.unwrap_or(default).to_owned()
        };
        let mode = reference.count_of("mode");
        all.push(FileReference {
            id: None,
            source: name_of(stack, &key, object),
            target: or("target", &key),
            uid: or("uid", &default.uid),
            gid: or("gid", &default.gid),
            mode: mode
                .and_then(|mode| u32::try_from(mode).ok())
                .unwrap_or(default.mode),
        });
    }
    all.order_by(|a, b| a.source.cmp(&b.source));
    Ok(all)
}

fn mode(mode: &str, replicas: Option<u64>) -> Result<ServiceMode, String> {
    let count = replicas.unwrap_or(1);
    match mode {
        "global" | "global-job" if replicas.is_some() => {
            Err("replicas can only be used with replicated or replicated-job mode".to_owned())
        }
        "global" => Ok(ServiceMode::Global),
        "global-job" => Ok(ServiceMode::GlobalJob),
        "replicated-job" => Ok(ServiceMode::ReplicatedJob {
            max_concurrent: count,
            total_completions: count,
        }),
        "replicated" | "" => Ok(ServiceMode::Replicated { replicas: count }),
        _ => Err(format!("Unknown mode: {mode}")),
    }
}

fn mount(stack: &str, volume: &ComposeNode, config: &StackConfig) -> Result<Mount, ConvertError> {
    let refuse = |message: String| ConvertError {
        span: Some(volume.span),
        ..ConvertError::from(message)
    };
    let kind = match volume.at("type").text().unwrap_or_default() {
        "" => MountType::Volume,
        "image" => {
            return Err(ConvertError::unsupported(
                volume.span,
                "mounts of images are not simulated yet",
            ));
        }
        word => MountType::parse(word).ok_or_else(|| {
            refuse("volume type must be volume, bind, tmpfs, npipe, or cluster".to_owned())
        })?,
    };
    let key = volume.text_of("source");
    let mut mount = Mount {
        kind,
        source: key.clone(),
        target: volume.text_of("target"),
        read_only: volume.bool_of("read_only").unwrap_or_default(),
        ..Mount::default()
    };
    let options = [
        ("tmpfs", kind == MountType::Tmpfs),
        ("bind", matches!(kind, MountType::Bind | MountType::Npipe)),
        ("volume", kind == MountType::Volume),
    ];
    let mut options = options.into_iter();
    let stray = options.find(|(key, fits)| !fits && volume.get(key).is_some());
    let must_have_source = kind != MountType::Volume && kind != MountType::Tmpfs;
    if must_have_source && key.is_empty() {
        return Err(refuse(format!(
            "invalid {kind} source, source cannot be empty"
        )));
    }
    if kind == MountType::Tmpfs && !key.is_empty() {
        return Err(refuse(
            "invalid tmpfs source, source must be empty".to_owned(),
        ));
    }
    if let Some((stray, _)) = stray {
        return Err(refuse(format!(
            "{stray} options are incompatible with type {kind}"
        )));
    }
    mount.options = MountOptions {
        propagation: volume.at("bind").text_of("propagation"),
        no_copy: volume.at("volume").bool_of("nocopy").unwrap_or_default(),
        subpath: volume.at("volume").text_of("subpath"),
        tmpfs_size_bytes: volume.at("tmpfs").at("size").int().unwrap_or_default(),
        ..MountOptions::default()
    };
    let is_group = kind == MountType::Cluster && key.starts_with("group:");
    let is_named = matches!(kind, MountType::Volume | MountType::Cluster);
    if !is_named || is_group || key.is_empty() {
        return Ok(mount);
    }
    let described = config
        .volumes
        .get(&key)
        .ok_or_else(|| undefined("volume", &key, Some(volume.span), config.volumes.keys()))?;
    mount.source = name_of(stack, &key, described);
    if kind == MountType::Volume && !is_external(described) {
        mount.options.volume_labels = with_stack_label(stack, described.labels_of("labels"));
        mount.volume_driver = described.text_of("driver");
        mount.options.volume_driver_opts = described.labels_of("driver_opts");
    }
    Ok(mount)
}

fn amounts(amounts: &ComposeNode) -> Result<ResourceAmounts, String> {
    let generic = amounts.at("generic_resources").items().iter();
    let generic = generic.filter_map(|request| request.get("discrete_resource_spec"));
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
fn restart(
    body: &ComposeNode,
    refusal: &mut Option<String>,
) -> Result<Option<RestartPolicy>, String> {
    let default = RestartPolicy::default();
    if let Some(policy) = body.at("deploy").get("restart_policy") {
        let condition = match policy.at("condition").text() {
            None => Some(RestartCondition::Any),
            Some(word) => RestartCondition::parse(word),
        };
        if condition.is_none() {
            let word = policy.text_of("condition");
            refusal.get_or_insert(format!("invalid RestartCondition: {word:?}"));
        }
        return Ok(Some(RestartPolicy {
            condition: condition.unwrap_or_default(),
            delay_ns: policy.at("delay").duration().unwrap_or(default.delay_ns),
            max_attempts: policy.count_of("max_attempts").unwrap_or_default(),
            window_ns: policy.at("window").duration().unwrap_or_default(),
        }));
    }
    let restart = body.text_of("restart");
    let (word, count) = match restart.split_once(':') {
        Some(("", _)) => {
            return Err(
                "invalid restart policy format: no policy provided before colon".to_owned(),
            );
        }
        Some((word, "")) => (word, 0),
        Some((word, count)) => {
            let count = count.parse().map_err(
                |_| "invalid restart policy format: maximum retry count must be an integer",
            )?;
            (word, count)
        }
        None => (restart.as_str(), 0),
    };
    let condition = match word {
        "" | "no" => return Ok(None),
        "always" | "unless-stopped" => RestartCondition::Any,
        "on-failure" => RestartCondition::OnFailure,
        _ => return Err(format!("unknown restart policy: {restart}")),
    };
    Ok(Some(RestartPolicy {
        condition,
        max_attempts: count,
        ..default
    }))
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
    let nanos = |key: &str| check.at(key).duration().unwrap_or_default();
    Ok(Some(HealthConfig {
        test,
        interval_ns: nanos("interval"),
        timeout_ns: nanos("timeout"),
        retries: check.count_of("retries").unwrap_or_default(),
        start_period_ns: nanos("start_period"),
        start_interval_ns: nanos("start_interval"),
    }))
}

fn attachments(
    stack: &str,
    service: &ServiceConfig,
    config: &StackConfig,
) -> Result<Vec<NetworkAttachmentConfig>, ConvertError> {
    let default = [ComposeEntry::new(
        DEFAULT_NETWORK,
        ComposeNode::new(ComposeValue::Null),
    )];
    let named = match service.body.at("networks").entries() {
        [] => &default,
        named => named,
    };
    let nothing = ComposeNode::new(ComposeValue::Null);
    let mut all = Vec::new();
    for ComposeEntry { key, value, .. } in named {
        let described = config.networks.get(key);
        if described.is_none() && key != DEFAULT_NETWORK {
            return Err(undefined("network", key, None, config.networks.keys()));
        }
        let target = name_of(stack, key, described.unwrap_or(&nothing));
        let mut aliases = value.texts_of("aliases");
        let is_predefined = ["default", "bridge", "host", "none", "nat"].contains(&target.as_str())
            || target.starts_with("container:");
        if !is_predefined {
            aliases.push(service.name.clone());
        }
        all.push(NetworkAttachmentConfig {
            target,
            aliases,
            driver_opts: value.labels_of("driver_opts"),
        });
    }
    all.order_by(|a, b| a.target.cmp(&b.target));
    Ok(all)
}

fn environment(variables: &ComposeNode) -> Vec<String> {
    let variables = pairs(variables).into_iter();
    let lines = variables.map(|(name, value)| match value {
        Some(value) => format!("{name}={value}"),
        None => name,
    });
    let mut lines: Vec<String> = lines.collect();
    lines.order();
    lines
}

/// `host:address` as lines of `/etc/hosts`.
fn hosts(lines: &[String]) -> Vec<String> {
    let split = lines.iter().filter_map(|line| line.split_once(':'));
    split
        .map(|(host, address)| format!("{address} {host}"))
        .collect()
}

fn ulimits(limits: &ComposeNode) -> Vec<Ulimit> {
    let limits = limits.entries().iter();
    let limits = limits.map(|ComposeEntry { key, value, .. }| {
        // A single number sets both.
        let of = |key: &str| value.int().or(value.at(key).int()).unwrap_or_default();
        Ulimit {
            name: key.clone(),
            soft: of("soft"),
            hard: of("hard"),
        }
    });
    limits.collect()
}

fn update_config(
    config: Option<&ComposeNode>,
    refusal: &mut Option<String>,
) -> Option<UpdateConfig> {
    let config = config?;
    let default = UpdateConfig::default();
    let failure_action = match config.at("failure_action").text() {
        None => Some(FailureAction::default()),
        Some(word) => FailureAction::parse(word),
    };
    if failure_action.is_none() {
        let word = config.text_of("failure_action");
        refusal.get_or_insert(format!("unrecognized update failure action {word}"));
    }
    let ratio = config.at("max_failure_ratio").printed();
    Some(UpdateConfig {
        parallelism: config.count_of("parallelism").unwrap_or(1),
        delay_ns: config.at("delay").duration().unwrap_or_default(),
        failure_action: failure_action.unwrap_or_default(),
        monitor_ns: config
            .at("monitor")
            .duration()
            .unwrap_or(default.monitor_ns),
        max_failure_ratio: ratio.and_then(|text| text.parse().ok()).unwrap_or_default(),
        order: UpdateOrder::parse(&config.text_of("order")).unwrap_or_default(),
    })
}

/// Sorts ports as clients from 29.3 do. Older ones sort only by the published port, as
/// [`convert_service`] does.
pub(crate) fn sort_ports_fully(ports: &mut [PortConfig]) {
    ports.order_by_key(|it| {
        (
            it.published_port,
            it.target_port,
            it.protocol.as_str(),
            it.publish_mode.as_str(),
        )
    });
}

fn endpoint(body: &ComposeNode, refusal: &mut Option<String>) -> EndpointSpec {
    let word = body.at("deploy").text_of("endpoint_mode").to_lowercase();
    let mode = match word.as_str() {
        "" => Some(EndpointMode::Vip),
        word => EndpointMode::parse(word),
    };
    if mode.is_none() {
        refusal.get_or_insert(format!("invalid resolution mode: {word:?}"));
    }
    let port = |port: &ComposeNode| {
        let word = |key: &str| port.text_of(key).to_lowercase();
        let number = |key: &str| u32::try_from(port.count_of(key).unwrap_or_default());
        PortConfig {
            // The engine replaces unknown values with the defaults.
            protocol: PortProtocol::parse(&word("protocol")).unwrap_or_default(),
            target_port: number("target").unwrap_or(u32::MAX),
            published_port: number("published").unwrap_or(u32::MAX),
            publish_mode: PublishMode::parse(&word("mode")).unwrap_or_default(),
        }
    };
    let mut ports: Vec<PortConfig> = body.at("ports").items().iter().map(port).collect();
    ports.order_by_key(|port| port.published_port);
    EndpointSpec {
        mode: mode.unwrap_or_default(),
        ports,
    }
}
