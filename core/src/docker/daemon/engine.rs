//! `docker info` and `docker version`.
//!
//! Upstream: docker/cli `cli/command/system/{info,version}.go`, moby `daemon/info.go`.
//!
//! Left out of the text: fields that a simulated engine has no value for, such as its drivers, its
//! kernel and its directories.

use serde::Serialize;
use serde_json::{Value, json};

use super::inspect::{manager_address, tls};
use crate::base::collections::CollectTree as _;
use crate::base::ids::{NodeId, engine_id};
use crate::base::time::SimTime;
use crate::docker::cli::print::{
    self, EngineInfo, LocalState, ServerVersion, SwarmInfo, SwarmManagerInfo,
};
use crate::docker::cli::{CLIENT_VERSION, ClientRelease, CommandOutput, ENGINE_29, EngineFormat};
use crate::manager::control::ControlError;
use crate::state::api;
use crate::state::context::Context;
use crate::state::engine::ImageBackend;
use crate::state::engine::bugs::EngineVersion;
use crate::state::model::{Node, NodeDescription, NodeRole};
use crate::swarm::Swarm;

/// Nano-CPUs, the unit of resources, in one CPU.
pub(super) const NANO_PER_CPU: i64 = 1_000_000_000;

/// `docker info`
pub(super) fn info(swarm: &Swarm, at: NodeId, format: &EngineFormat) -> CommandOutput {
    if *format == EngineFormat::Text {
        return info_text(
            &swarm.kernel,
            &engine_info(swarm, at),
            swarm.kernel.machine(at),
        );
    }
    formatted(&api_info(swarm, at), format, "system.dockerInfo")
}

/// `docker info` at a manager that gets no answer from a leader (moby `daemon/cluster/swarm.go`
/// Info).
pub(in crate::docker) fn leaderless_info(
    swarm: &Swarm,
    at: NodeId,
    format: &EngineFormat,
    error: &ControlError,
) -> CommandOutput {
    if *format != EngineFormat::Text {
        return formatted(
            &leaderless_api_info(swarm, at, error),
            format,
            "system.dockerInfo",
        );
    }

    let mut engine = engine_info(swarm, at);
    if let Some(swarm) = &mut engine.swarm {
        swarm.error = error.to_string();
        swarm.manager = Some(SwarmManagerInfo::default());
    }
    info_text(&swarm.kernel, &engine, swarm.kernel.machine(at))
}

fn info_text(context: &Context, engine: &EngineInfo, machine: &NodeDescription) -> CommandOutput {
    let store = context.hosts.image_store(&machine.hostname);
    print::info(engine, Some(machine), store)
}

/// Adds what depends on the installation of a machine: its image store and its firewall backend.
fn with_installation(
    mut info: api::Info,
    context: &Context,
    machine: &NodeDescription,
) -> api::Info {
    let store = context.hosts.image_store(&machine.hostname);
    if store != ImageBackend::default() {
        let fields = &mut info.constant;
        fields.insert("Driver".to_owned(), store.driver().into());
        fields.insert("DriverStatus".to_owned(), json!(store.driver_status()));
    }
    if ClientRelease::of(machine).is_29() {
        let backend = json!({"Driver": "iptables"});
        info.constant.insert("FirewallBackend".to_owned(), backend);
    }
    info
}

/// The response to `GET /info` at a manager that gets no answer from a leader.
pub(in crate::docker) fn leaderless_api_info(
    swarm: &Swarm,
    at: NodeId,
    error: &ControlError,
) -> api::Info {
    let mut info = api_info(swarm, at);
    info.swarm.error = error.to_string();
    info.swarm.nodes = Some(0);
    info.swarm.managers = Some(0);
    info
}

/// Whether a node is a Raft member. A node can have the role of a manager without being one.
fn is_member(context: &Context, node: &Node) -> bool {
    if context.raft.is_empty() {
        return node.role == NodeRole::Manager;
    }
    context.raft.hosts().any(|host| host == node.id)
}

/// Returns the managers that the engine of a node knows.
fn remote_managers(swarm: &Swarm, at: NodeId) -> Vec<&Node> {
    if let Some(stored) = swarm.managers_on_disk(at) {
        return stored.iter().map(|it| &**it).collect();
    }
    let nodes = swarm.kernel.store.nodes().map(|it| &**it);
    nodes.filter(|it| is_member(&swarm.kernel, it)).collect()
}

/// The response to `GET /info`.
pub(in crate::docker) fn api_info(swarm: &Swarm, at: NodeId) -> api::Info {
    let context = &swarm.kernel;
    let engine = engine_info(swarm, at);
    let basic_info = with_installation(basic_api_info(&engine), context, context.machine(at));

    let node = context.store.node(at);
    let description = node.and_then(|node| node.description.as_deref());
    let resources = description.and_then(|description| description.resources.as_ref());
    let generic = resources.map(|resources| resources.generic.clone());

    let managers = api_remote_managers(swarm, at);
    let knows_managers = !managers.is_empty() && engine.swarm.is_some();
    let is_manager = basic_info.swarm.control_available;

    api::Info {
        id: engine_id(context.settings.seed, &format!("engine {}", at.0)),
        plugins: api::Plugins {
            volume: plugin_names(description, "Volume"),
            network: plugin_names(description, "Network"),
            authorization: None,
            log: plugin_names(description, "Log"),
        },
        system_time: Some(context.now),
        generic_resources: generic.filter(|generic| !generic.is_empty()),
        swarm: api::SwarmStatus {
            remote_managers: knows_managers.then_some(managers),
            cluster: is_manager.then(|| cluster_without_tokens(context)),
            ..basic_info.swarm
        },
        ..basic_info
    }
}

fn api_remote_managers(swarm: &Swarm, at: NodeId) -> Vec<api::RemoteManager> {
    remote_managers(swarm, at)
        .into_iter()
        .map(|node| api::RemoteManager {
            node_id: swarm.kernel.ids.text(node.id),
            address: manager_address(node),
        })
        .collect()
}

fn cluster_without_tokens(context: &Context) -> api::Cluster {
    let cluster = context.store.cluster();
    let id = context.ids.cluster(cluster.generation);
    api::Cluster::of(cluster, id, tls(context), None)
}

fn plugin_names(description: Option<&NodeDescription>, kind: &str) -> Vec<String> {
    let Some(engine) = description.and_then(|it| it.engine.as_ref()) else {
        return Vec::new();
    };
    engine
        .plugins
        .iter()
        .filter(|plugin| plugin.kind == kind)
        .map(|plugin| plugin.name.clone())
        .collect()
}

/// The response to `GET /info` of an engine outside of the swarm.
pub(in crate::docker) fn api_info_outside(
    description: &NodeDescription,
    swarm: Option<SwarmInfo>,
) -> api::Info {
    basic_api_info(&EngineInfo {
        swarm,
        ..machine_info(description)
    })
}

/// `docker info` on an engine that is not a node of the swarm.
pub(in crate::docker) fn info_outside(
    context: &Context,
    description: &NodeDescription,
    swarm: Option<SwarmInfo>,
    format: &EngineFormat,
) -> CommandOutput {
    let engine = EngineInfo {
        swarm,
        ..machine_info(description)
    };
    if *format == EngineFormat::Text {
        return info_text(context, &engine, description);
    }
    let info = with_installation(basic_api_info(&engine), context, description);
    formatted(&info, format, "system.dockerInfo")
}

/// `docker version`
pub(super) fn version(context: &Context, at: NodeId, format: &EngineFormat) -> CommandOutput {
    let node = context.store.node(at);
    version_of(node.and_then(|node| node.description.as_deref()), format)
}

/// The response to `GET /version`.
pub(in crate::docker) fn api_version(description: Option<&NodeDescription>) -> api::Version {
    let mut version = to_api_version(server_version(description));
    // Clients negotiate by `ApiVersion`, so that stays the version that is served.
    if let Some(notice) = api_notice(description.and_then(EngineVersion::of)) {
        let details = [("Note", notice.as_str())];
        version.components.push(api_component(
            "swarmlab",
            env!("CARGO_PKG_VERSION"),
            &details,
        ));
    }
    version
}

/// Says that a real engine of this version has a newer API than the simulated one, if it does.
pub(in crate::docker) fn api_notice(engine: Option<EngineVersion>) -> Option<String> {
    let engine = engine?;
    let (major, minor) = engine.newer_api()?;
    let simulated = ServerVersion::default().api_version;
    Some(format!(
        "Docker {engine} supports API {major}.{minor}, but swarmlab simulates only {simulated}"
    ))
}

fn server_version(description: Option<&NodeDescription>) -> ServerVersion {
    let mut server = ServerVersion::default();
    if let Some((os, architecture)) = description.map(NodeDescription::go_platform) {
        os.clone_into(&mut server.os);
        architecture.clone_into(&mut server.arch);
    }
    if let Some(engine) = description.and_then(|description| description.engine.clone())
        && !engine.engine_version.is_empty()
    {
        server.version = engine.engine_version;
    }
    if let Some((major, minor)) = description
        .and_then(EngineVersion::of)
        .map(EngineVersion::oldest_api)
    {
        server.api_version_min = format!("{major}.{minor}");
    }
    if description.is_some_and(|it| ClientRelease::of(it).is_29()) {
        ENGINE_29.go_version.clone_into(&mut server.go_version);
        ENGINE_29.git_commit.clone_into(&mut server.git_commit);
        ENGINE_29.built.clone_into(&mut server.built);
    }
    server
}

/// Converts the versions of an engine to the response of `GET /version`.
fn to_api_version(server: ServerVersion) -> api::Version {
    let details = [
        ("ApiVersion", server.api_version.as_str()),
        ("Arch", &server.arch),
        ("BuildTime", &server.built),
        ("Experimental", "false"),
        ("GitCommit", &server.git_commit),
        ("GoVersion", &server.go_version),
        ("MinAPIVersion", &server.api_version_min),
        ("Os", &server.os),
    ];
    let engine = api_component("Engine", &server.version, &details);
    let components = server.components.iter().map(|component| {
        api_component(
            &component.name,
            &component.version,
            &[("GitCommit", &component.git_commit)],
        )
    });

    api::Version {
        platform: api::Platform::default(),
        components: std::iter::once(engine).chain(components).collect(),
        version: server.version,
        api_version: server.api_version,
        min_api_version: server.api_version_min,
        git_commit: server.git_commit,
        go_version: server.go_version,
        os: server.os,
        arch: server.arch,
        build_time: server.built,
    }
}

fn api_component(name: &str, version: &str, details: &[(&str, &str)]) -> api::ComponentVersion {
    api::ComponentVersion {
        name: name.to_owned(),
        version: version.to_owned(),
        details: details
            .iter()
            .map(|&(key, value)| (key.to_owned(), value.to_owned()))
            .collect_tree(),
    }
}

/// `docker version` on an engine with this description.
pub(in crate::docker) fn version_of(
    description: Option<&NodeDescription>,
    format: &EngineFormat,
) -> CommandOutput {
    let client = description.map(ClientRelease::of).unwrap_or_default();
    let mut server = server_version(description);
    server.api_version = client.api_version();
    // The client 29 shows the API of its engine. Any other shows the simulated one, with a hint.
    let notice = if client.is_29() {
        None
    } else {
        api_notice(description.and_then(EngineVersion::of))
    };
    if *format == EngineFormat::Text {
        return CommandOutput::printed(print::versions(client, &server)).with_hint(notice);
    }

    let build = client.build();
    let platform = ServerVersion::default();
    let versions = api::VersionInfo {
        client: api::ClientVersion {
            version: client.version(),
            api_version: client.api_version(),
            default_api_version: client.api_version(),
            git_commit: build.git_commit.to_owned(),
            go_version: build.go_version.to_owned(),
            os: platform.os,
            arch: platform.arch,
            build_time: build.built.to_owned(),
            context: "default",
        },
        server: to_api_version(server),
    };
    formatted_versions(&versions, format).with_hint(notice)
}

/// Prints versions as JSON or through a template. The key `ApiVersion` of the JSON is the field
/// `APIVersion` in templates.
fn formatted_versions(versions: &api::VersionInfo, format: &EngineFormat) -> CommandOutput {
    let json = print::json(versions);
    let EngineFormat::Template(template) = format else {
        return CommandOutput::printed(json + "\n");
    };

    let mut fields: Value = serde_json::from_str(&json).unwrap_or_default();
    for side in ["Client", "Server"] {
        if let Some(Value::Object(side_fields)) = fields.get_mut(side)
            && let Some(version) = side_fields.remove("ApiVersion")
        {
            side_fields.insert("APIVersion".to_owned(), version);
        }
    }
    match template.render_written(&fields, &json, "system.versionInfo") {
        Ok(text) => CommandOutput::printed(format!("{text}\n")),
        Err(why) => why.into(),
    }
}

/// Prints an object as JSON or through a template, to which it has the Go type `type_name`.
fn formatted(object: &impl Serialize, format: &EngineFormat, type_name: &str) -> CommandOutput {
    let json = print::json(object);
    match format {
        EngineFormat::Template(template) => match template.render_json(&json, type_name) {
            Ok(text) => CommandOutput::printed(format!("{text}\n")),
            Err(why) => why.into(),
        },
        EngineFormat::Text | EngineFormat::Json => CommandOutput::printed(json + "\n"),
    }
}

fn engine_info(swarm: &Swarm, at: NodeId) -> EngineInfo {
    let context = &swarm.kernel;
    let Some(node) = context.store.node(at) else {
        return EngineInfo {
            server_version: CLIENT_VERSION.to_owned(),
            ..EngineInfo::default()
        };
    };

    let description = node.description.as_deref().cloned().unwrap_or_default();
    let containers = || swarm.containers(at);
    let running = containers()
        .filter(|view| view.container.runs_at(context.now))
        .count() as u64;
    EngineInfo {
        containers_running: running,
        containers_stopped: containers().count() as u64 - running,
        images: context.images.of(node.hostname(), context.now).images.len() as u64,
        swarm: Some(swarm_info(swarm, node)),
        ..machine_info(&description)
    }
}

/// The system information in the description of a machine.
fn machine_info(description: &NodeDescription) -> EngineInfo {
    let platform = description.platform.clone().unwrap_or_default();
    let resources = description.resources.clone().unwrap_or_default();
    let engine = description.engine.clone().unwrap_or_default();
    EngineInfo {
        server_version: engine.engine_version,
        name: description.hostname.clone(),
        os: platform.os,
        architecture: platform.architecture,
        cpus: u64::try_from(resources.cpu_nano / NANO_PER_CPU).unwrap_or(0),
        memory_bytes: u64::try_from(resources.memory_bytes).unwrap_or(0),
        labels: engine
            .labels
            .iter()
            .map(|(key, value)| format!("{key}={value}"))
            .collect(),
        ..EngineInfo::default()
    }
}

/// The section `Swarm` of `docker info` at a node.
fn swarm_info(swarm: &Swarm, node: &Node) -> SwarmInfo {
    let context = &swarm.kernel;
    let is_locked = context.raft.awaited_key(node.id).is_some();
    if is_locked {
        return SwarmInfo {
            state: LocalState::Locked,
            ..SwarmInfo::default()
        };
    }
    if let Some(&expired_at) = context.expired.get(&node.id) {
        return SwarmInfo {
            state: LocalState::Error,
            error: expired_certificate_error(context, node.id, expired_at),
            node_address: node.status.addr.clone(),
            ..SwarmInfo::default()
        };
    }

    let manager_addresses: Vec<String> = remote_managers(swarm, node.id)
        .into_iter()
        .map(manager_address)
        .collect();
    let manager = manager_info(context, manager_addresses.len());
    let state = if swarm.awaits_first_session(node.id) {
        LocalState::Pending
    } else {
        LocalState::Active
    };
    SwarmInfo {
        state,
        node_id: context.ids.text(node.id),
        error: String::new(),
        manager: super::is_manager(context, node.id).then_some(manager),
        node_address: node.status.addr.clone(),
        manager_addresses,
    }
}

fn expired_certificate_error(context: &Context, node: NodeId, expired_at: SimTime) -> String {
    format!(
        "error while loading TLS certificate in /var/lib/docker/swarm/certificates/swarm-node.crt: \
         certificate (1 - {}) not valid after {}, and it is currently {}: x509: certificate has \
         expired or is not yet valid: current time {} is after {}",
        context.ids.text(node),
        expired_at.to_rfc1123(),
        context.now.to_rfc1123(),
        context.now.to_rfc3339_seconds(),
        expired_at.to_rfc3339_seconds(),
    )
}

/// The size and the settings of the swarm, which only managers show.
fn manager_info(context: &Context, manager_count: usize) -> SwarmManagerInfo {
    let cluster = context.store.cluster();
    let spec = &cluster.spec;
    let duration_ns = |duration_ns: i64| u64::try_from(duration_ns).unwrap_or(0);
    SwarmManagerInfo {
        cluster_id: context.ids.cluster(cluster.generation),
        managers: manager_count as u64,
        nodes: context.store.node_count() as u64,
        founding: cluster.founding.clone(),
        task_history_limit: spec.orchestration.task_history_retention_limit,
        snapshot_interval: spec.raft.snapshot_interval,
        old_snapshots: spec.raft.keep_old_snapshots,
        heartbeat_tick: u64::from(spec.raft.heartbeat_tick),
        election_tick: u64::from(spec.raft.election_tick),
        dispatcher_heartbeat_ns: duration_ns(spec.dispatcher.heartbeat_period_ns),
        certificate_expiry_ns: duration_ns(spec.ca_config.node_cert_expiry_ns),
        force_rotate: spec.ca_config.force_rotate,
        autolock: spec.encryption_config.auto_lock_managers,
        root_rotation: cluster.root_ca.rotation.is_some(),
    }
}

/// The part of the response to `GET /info` that the text of `docker info` also has.
fn basic_api_info(engine: &EngineInfo) -> api::Info {
    let state = match &engine.swarm {
        Some(swarm) => swarm.state.as_str(),
        None => "inactive",
    };
    let swarm = engine.swarm.clone().unwrap_or_default();
    let manager = swarm.manager.as_ref();

    api::Info {
        containers: engine.containers_running + engine.containers_stopped,
        containers_running: engine.containers_running,
        containers_stopped: engine.containers_stopped,
        images: engine.images,
        logging_driver: "json-file",
        constant: api::constant_fields("Info"),
        os_type: engine.os.clone(),
        architecture: engine.architecture.clone(),
        cpus: engine.cpus,
        memory_bytes: engine.memory_bytes,
        name: engine.name.clone(),
        labels: engine.labels.clone(),
        server_version: engine.server_version.clone(),
        swarm: api::SwarmStatus {
            node_id: swarm.node_id,
            node_addr: swarm.node_address,
            local_node_state: state,
            control_available: manager.is_some(),
            error: swarm.error,
            nodes: manager.map(|manager| manager.nodes),
            managers: manager.map(|manager| manager.managers),
            ..api::SwarmStatus::default()
        },
        ..api::Info::default()
    }
}
