//! `docker inspect` for objects of any type.
//!
//! Upstream: docker/cli `cli/command/system/inspect.go`, moby `daemon/inspect.go`. A container has
//! only the fields that the simulation models. Left out: objects without a variant in
//! [`ObjectType`].

use super::ps::{health, state};
use super::{find, id_of, labels_of, name_of, ports};
use crate::base::collections::CollectTree as _;
use crate::base::ids::{NodeId, TaskId, engine_id};
use crate::base::time::SimTime;
use crate::docker::cli::container::{Inspect, ObjectType};
use crate::docker::cli::print::{self, OrderedObject};
use crate::docker::cli::{ClientRelease, CommandOutput};
use crate::docker::daemon::inspect::{api_node, api_task, finish};
use crate::docker::daemon::network::endpoint_id;
use crate::docker::daemon::{find as store, image, join, network, volume};
use crate::node::agent::{
    ContainerArgv, ContainerOf, HealthState, LOCAL, Standalone, health_config, hostname_of,
};
use crate::state::api::{self, AnyObject};
use crate::state::engine::is_predefined_network;
use crate::state::model::{Mount, MountType, NodeRole};
use crate::state::registry::familiar;
use crate::swarm::Swarm;

/// `docker inspect`: tries the types in order and prints the first object with the name.
pub(super) fn inspect(swarm: &Swarm, at: NodeId, command: &Inspect) -> CommandOutput {
    let node = swarm.kernel.store.node(at);
    let is_manager = node.is_some_and(|node| node.role == NodeRole::Manager);
    let kinds = ObjectType::ALL
        .into_iter()
        .filter(|kind| command.kind.is_none_or(|wanted| wanted == *kind))
        .filter(|kind| is_manager || !needs_manager(*kind));

    let client = ClientRelease::of(swarm.kernel.machine(at));
    let mut objects = Vec::new();
    let mut errors = Vec::new();
    for name in &command.objects {
        match kinds
            .clone()
            .find_map(|kind| find_object(swarm, at, kind, name))
        {
            Some(object) => objects.push(as_shown_by(client, swarm, at, &object)),
            None => errors.push(no_such_object(client, command.kind, name)),
        }
    }

    let refusal = (!errors.is_empty()).then(|| join(errors));
    finish(print::inspect(&objects, &command.format), refusal)
}

/// Returns an object in the version of the API that a client speaks.
fn as_shown_by(
    client: ClientRelease,
    swarm: &Swarm,
    at: NodeId,
    object: &AnyObject,
) -> OrderedObject {
    /// All that API 1.52 has left of a container's `NetworkSettings`.
    const NETWORK_SETTINGS: [&str; 4] = ["SandboxID", "SandboxKey", "Ports", "Networks"];

    match object {
        AnyObject::Container(container) if client.is_29() => {
            let mut settings = OrderedObject::of(&container.network_settings);
            settings.retain(|key| NETWORK_SETTINGS.contains(&key));

            let mut fields = OrderedObject::of(container);
            fields.set("NetworkSettings", &settings);
            fields
        }
        AnyObject::Network(shown) => network::status::as_shown_by(client, &swarm.kernel, at, shown),
        _ => OrderedObject::of(object),
    }
}

/// Whether only managers know objects of this type. A worker knows only what its engine has.
fn needs_manager(kind: ObjectType) -> bool {
    matches!(
        kind,
        ObjectType::Service | ObjectType::Task | ObjectType::Node
    )
}

/// The object of one type with a name or id, as the Engine API returns it.
fn find_object(swarm: &Swarm, at: NodeId, kind: ObjectType, name: &str) -> Option<AnyObject> {
    let context = &swarm.kernel;
    Some(match kind {
        ObjectType::Container => {
            let view = find(swarm, at, name).ok()?;
            AnyObject::Container(Box::new(api_container(swarm, at, &view)))
        }
        ObjectType::Image => {
            let image = image::inspected(context, at, name).ok()?;
            AnyObject::Image(Box::new(image))
        }
        ObjectType::Network => {
            let network = network::inspected(context, at, name).ok()?;
            AnyObject::Network(Box::new(network))
        }
        ObjectType::Volume => {
            let volume = volume::find_any(context, at, name).ok()?;
            AnyObject::Volume(Box::new(volume::api_volume(context, &volume)))
        }
        ObjectType::Service => {
            let service = store::service(context, name).ok()?;
            let insert_defaults = true;
            AnyObject::Service(Box::new(api::Service::of(
                &service,
                &context.ids,
                insert_defaults,
            )))
        }
        ObjectType::Task => {
            let task = store::task(context, name).ok()?;
            AnyObject::Task(Box::new(api_task(context, &task)))
        }
        ObjectType::Node => {
            let node = store::node(context, name, Some(at)).ok()?;
            AnyObject::Node(Box::new(api_node(context, &node)))
        }
    })
}

/// The error for a missing object, which depends on `--type`.
fn no_such_object(client: ClientRelease, kind: Option<ObjectType>, name: &str) -> CommandOutput {
    let Some(kind) = kind else {
        let words = client.words("Error: No such object", "error: no such object");
        return CommandOutput::refused(format!("{words}: {name}"));
    };
    CommandOutput::refused_by_daemon(match kind {
        ObjectType::Container => format!("No such container: {name}"),
        ObjectType::Image => format!("No such image: {}", familiar(name)),
        ObjectType::Volume => format!("get {name}: no such volume"),
        _ => format!("{} {name} not found", kind.as_str()),
    })
}

/// A container as the Engine API returns it, with the fields that are modelled.
pub(crate) fn api_container(swarm: &Swarm, at: NodeId, view: &ContainerOf<'_>) -> api::Container {
    let state = api_state(view, swarm.kernel.now);
    let network_settings = network_settings(swarm, view, state.running);
    let settings = settings_of(swarm, at, view);
    let argv = ContainerArgv::of(&swarm.kernel.settings, view.spec);
    let mut words = argv.clone().words().into_iter();

    api::Container {
        id: id_of(swarm, view),
        created: view.container.created_at,
        constant: api::constant_fields("Container"),
        path: words.next().unwrap_or_default(),
        args: words.collect(),
        state,
        image: image_id(view),
        name: format!("/{}", name_of(swarm, at, view)),
        restart_count: view.standalone.map_or(0, |it| it.restart_count),
        platform: "linux",
        host_config: settings.host,
        mounts: mounts(view),
        config: api::ContainerConfig {
            hostname: hostname_of(view.spec, swarm.kernel.settings.seed, view.task),
            cmd: argv.command,
            entrypoint: argv.entrypoint,
            ..settings.config
        },
        network_settings,
    }
}

/// The field `State` of a container.
fn api_state(view: &ContainerOf<'_>, now: SimTime) -> api::ContainerState {
    let container = view.container;
    let status = state(view, now);
    let start_error = view.standalone.map_or("", |it| &it.error);
    let exit_code = match view.standalone {
        // A start that fails has an exit code, although no process has run.
        Some(standalone) if !start_error.is_empty() => standalone.last_exit_code,
        _ => container.exit_code_at(now).unwrap_or(0),
    };
    let ends_at = container.end.map(|(at, _)| at);

    api::ContainerState {
        status,
        running: !matches!(status, "created" | "exited"),
        paused: status == "paused",
        restarting: status == "restarting",
        oom_killed: container.memory_kill_by(now).is_some(),
        error: start_error.to_owned(),
        pid: view.pid_at(now),
        exit_code,
        started_at: container.started_at.filter(|at| *at <= now),
        finished_at: ends_at.filter(|at| *at <= now),
        health: api_health(view, now),
        ..api::ContainerState::default()
    }
}

fn api_health(view: &ContainerOf<'_>, now: SimTime) -> Option<api::Health> {
    let failing_streak = match view.container.health_at(now)? {
        HealthState::Unhealthy => {
            let check = view.spec.container.healthcheck.clone().unwrap_or_default();
            health_config(&check).retries
        }
        HealthState::Starting | HealthState::Healthy => 0,
    };
    Some(api::Health {
        status: health(view, now),
        failing_streak,
        log: [],
    })
}

/// The field `NetworkSettings` of a container. Its addresses are those in the default bridge.
fn network_settings(
    swarm: &Swarm,
    view: &ContainerOf<'_>,
    is_running: bool,
) -> api::NetworkSettings {
    let networks = networks(swarm, view);
    let bridge = networks.get("bridge").cloned().unwrap_or_default();

    let purpose = format!("sandbox of {}", id_of(swarm, view));
    let sandbox = is_running.then(|| engine_id(swarm.kernel.settings.seed, &purpose));
    let sandbox_key = sandbox
        .as_ref()
        .map(|id| format!("/var/run/docker/netns/{}", print::short_id(id)));

    api::NetworkSettings {
        sandbox_id: sandbox.unwrap_or_default(),
        sandbox_key: sandbox_key.unwrap_or_default(),
        constant: api::constant_fields("NetworkSettings"),
        ports: port_map(swarm, view),
        endpoint_id: bridge.endpoint_id,
        gateway: bridge.gateway,
        ip_address: bridge.ip_address,
        ip_prefix_len: bridge.ip_prefix_len,
        mac_address: bridge.mac_address,
        networks,
    }
}

/// The bindings of each port of a container. A port that is only exposed has none.
fn port_map(swarm: &Swarm, view: &ContainerOf<'_>) -> api::PortMap {
    let mut ports = api::PortMap::new();
    for port in ports::summaries(swarm, view) {
        let key = api::port_key(port.private_port, port.protocol);
        let bindings = ports.entry(key).or_default();
        if let Some(host_ip) = port.ip {
            let host_port = port.public_port.to_string();
            bindings
                .get_or_insert_default()
                .push(api::PortBinding { host_ip, host_port });
        }
    }
    ports
}

/// The settings with which a container was created.
pub(super) fn settings_of(
    swarm: &Swarm,
    at: NodeId,
    view: &ContainerOf<'_>,
) -> api::ContainerSettings {
    if let Some(standalone) = view.standalone {
        return standalone.settings.clone();
    }
    let mut settings = api::ContainerSettings::of_task(view.spec, view.ports);
    settings.config.labels = labels_of(swarm, at, view);
    settings.host.network_mode = network_mode(swarm, view);
    settings
}

/// The id of a container's image.
pub(super) fn image_id(view: &ContainerOf<'_>) -> String {
    crate::state::engine::image_id(
        view.container
            .image
            .as_deref()
            .unwrap_or(&view.spec.container.image),
    )
}

/// The network mode of a container. Networks of the swarm are attached in addition to it.
pub(super) fn network_mode(swarm: &Swarm, view: &ContainerOf<'_>) -> String {
    if let Some(standalone) = view.standalone {
        return standalone.settings.host.network_mode.clone();
    }
    let mut networks = swarm
        .task_of(view.task)
        .into_iter()
        .flat_map(|task| &task.networks);
    let is_on_host = networks.any(|it| it.network.name() == "host");
    if is_on_host { "host" } else { "bridge" }.to_owned()
}

/// The mounts of a container, except tmpfs.
pub(super) fn mounts(view: &ContainerOf<'_>) -> Vec<api::MountPoint> {
    let mounts = &view.spec.container.mounts;
    mounts
        .iter()
        .filter(|mount| mount.kind != MountType::Tmpfs)
        .map(mount_point)
        .collect()
}

fn mount_point(mount: &Mount) -> api::MountPoint {
    let mut point = api::MountPoint {
        kind: mount.kind,
        name: String::new(),
        source: mount.source.clone(),
        destination: mount.target.clone(),
        driver: String::new(),
        mode: "",
        is_writable: !mount.read_only,
        propagation: mount.options.propagation.clone(),
    };

    if mount.kind == MountType::Volume {
        point.name.clone_from(&mount.source);
        point.source = api::mountpoint(&mount.source);
        point.driver = match mount.volume_driver.as_str() {
            "" => LOCAL.to_owned(),
            driver => driver.to_owned(),
        };
        point.mode = "z";
    } else if point.propagation.is_empty() {
        "rprivate".clone_into(&mut point.propagation);
    }
    point
}

/// The networks of a container, with its addresses while it runs.
pub(super) fn networks(swarm: &Swarm, view: &ContainerOf<'_>) -> api::Networks {
    match view.standalone {
        Some(standalone) => standalone_networks(swarm, view.task, standalone),
        None => task_networks(swarm, view),
    }
}

/// The configured networks of a standalone container, completed by its current endpoints.
fn standalone_networks(swarm: &Swarm, task: TaskId, standalone: &Standalone) -> api::Networks {
    let context = &swarm.kernel;
    let mut networks = standalone.settings.networks.clone();
    for endpoint in context.hosts.endpoints_of(task) {
        let name = &endpoint.network;
        let shown = networks.entry(name.clone()).or_default();
        shown.network_id.clone_from(&endpoint.network_id);
        shown.endpoint_id.clone_from(&endpoint.id);
        shown.gateway.clone_from(&endpoint.gateway);
        shown.dns_names = (!is_predefined_network(name))
            .then(|| standalone.dns_names(context.settings.seed, name));
        if let Some(address) = endpoint.address {
            shown.set_address(address);
        }
    }
    networks
}

/// The networks in which the container of a task has an address. It has none unless it runs.
fn task_networks(swarm: &Swarm, view: &ContainerOf<'_>) -> api::Networks {
    let context = &swarm.kernel;
    let task = match context.store.task(view.task) {
        Some(task) if view.container.runs_at(context.now) => task,
        _ => return api::Networks::new(),
    };
    task.networks
        .iter()
        .filter_map(|attachment| {
            let network = context.store.network(attachment.network.id)?;
            let settings = api::EndpointSettings::of_swarm(
                context.ids.text(network.id),
                endpoint_id(context, task, network.id),
                attachment.address?,
            );
            Some((network.name().to_owned(), settings))
        })
        .collect_tree()
}
