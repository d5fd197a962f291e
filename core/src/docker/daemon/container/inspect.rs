//! `docker inspect` for objects of any type.
//!
//! Upstream: docker/cli `cli/command/system/inspect.go`, moby `daemon/inspect.go`. A container has
//! only the fields that the simulation models. Left out: objects without a variant in
//! [`ObjectType`].

use super::ps::{health, state};
use super::{find, id_of, labels_of, name_of, ports};
use crate::base::collections::CollectTree as _;
use crate::base::ids::NodeId;
use crate::base::ids::engine_id;
use crate::base::time::SimTime;
use crate::docker::cli::container::{Inspect, ObjectType};
use crate::docker::cli::{CommandOutput, print};
use crate::docker::daemon::inspect::{api_node, api_task, finish};
use crate::docker::daemon::network::endpoint_id;
use crate::docker::daemon::{find as store, image, join, network, volume};
use crate::node::agent::{ContainerArgv, ContainerOf, LOCAL, hostname_of};
use crate::node::agent::{HealthState, health_config};
use crate::state::api::{self, AnyObject};
use crate::state::engine::is_predefined_network;
use crate::state::model::{Mount, MountType, NodeRole};
use crate::swarm::Swarm;

/// `docker inspect`: tries the types in order and prints the first object with the name.
pub(super) fn inspect(swarm: &Swarm, at: NodeId, command: &Inspect) -> CommandOutput {
    let context = &swarm.kernel;
    // A worker knows only what its engine has.
    let is_manager = context
        .store
        .node(at)
        .is_some_and(|node| node.role == NodeRole::Manager);
    let mut found = Vec::new();
    let mut refusal: Option<CommandOutput> = None;
    for name in &command.objects {
        let kinds = ObjectType::ALL
            .into_iter()
            .filter(|kind| command.kind.is_none_or(|wanted| wanted == *kind))
            .filter(|kind| {
                is_manager
                    || !matches!(
                        kind,
                        ObjectType::Service | ObjectType::Task | ObjectType::Node
                    )
            });
        let mut object = None;
        for kind in kinds {
            object = match kind {
                ObjectType::Container => {
                    let found = find(swarm, at, name).ok();
                    found.map(|of| AnyObject::Container(Box::new(api_container(swarm, at, &of))))
                }
                ObjectType::Image => image::inspected(context, at, name)
                    .ok()
                    .map(|it| AnyObject::Image(Box::new(it))),
                ObjectType::Network => network::shown(context, at, name)
                    .ok()
                    .map(|it| AnyObject::Network(Box::new(it))),
                ObjectType::Volume => volume::any(context, at, name)
                    .ok()
                    .map(|it| AnyObject::Volume(Box::new(volume::api_volume(context, &it)))),
                ObjectType::Service => {
                    let service = store::service(context, name).ok();
                    let service = service.map(|it| api::Service::of(&it, &context.ids, true));
                    service.map(|service| AnyObject::Service(Box::new(service)))
                }
                ObjectType::Task => {
                    let task = store::task(context, name).ok();
                    task.map(|task| AnyObject::Task(Box::new(api_task(context, &task))))
                }
                ObjectType::Node => {
                    let node = store::node(context, name, Some(at)).ok();
                    node.map(|node| AnyObject::Node(Box::new(api_node(context, &node))))
                }
            };
            if object.is_some() {
                break;
            }
        }
        let Some(object) = object else {
            let missing = match command.kind {
                None => CommandOutput::refused(format!("Error: No such object: {name}")),
                Some(ObjectType::Container) => {
                    CommandOutput::refused_by_daemon(format!("No such container: {name}"))
                }
                Some(ObjectType::Image) => CommandOutput::refused_by_daemon(format!(
                    "No such image: {}",
                    crate::state::registry::familiar(name)
                )),
                Some(ObjectType::Volume) => {
                    CommandOutput::refused_by_daemon(format!("get {name}: no such volume"))
                }
                Some(kind) => {
                    let kind = kind.as_str();
                    CommandOutput::refused_by_daemon(format!("{kind} {name} not found"))
                }
            };
            refusal = Some(match refusal.take() {
                Some(before) => join([before, missing]),
                None => missing,
            });
            continue;
        };
        found.push(object);
    }
    finish(print::inspect(&found, &command.format), refusal)
}

/// A container as the Engine API returns it, with the fields that are modelled.
pub(crate) fn api_container(swarm: &Swarm, at: NodeId, of: &ContainerOf<'_>) -> api::Container {
    let now = swarm.kernel.now;
    let word = state(of, now);
    let container = of.container;
    let past = |at: Option<SimTime>| at.filter(|at| *at <= now);
    let state = api::ContainerState {
        status: word,
        running: !matches!(word, "created" | "exited"),
        paused: word == "paused",
        restarting: word == "restarting",
        error: of.standalone.map(|it| it.error.clone()).unwrap_or_default(),
        pid: of.pid_at(now),
        exit_code: match of.standalone {
            Some(it) if !it.error.is_empty() => it.exits.1,
            _ => container.exit_code_at(now).unwrap_or(0),
        },
        started_at: past(container.started_at),
        finished_at: past(container.end.map(|(at, _)| at)),
        health: container.health_at(now).map(|state| api::Health {
            status: health(of, now),
            failing_streak: match (state, &of.spec.container.healthcheck) {
                (HealthState::Unhealthy, check) => {
                    health_config(&check.clone().unwrap_or_default()).retries
                }
                _ => 0,
            },
            log: [],
        }),
        ..api::ContainerState::default()
    };
    let line = ContainerArgv::of(&swarm.kernel.settings, of.spec);
    let mut words = line.clone().words().into_iter();
    let networks = networks(swarm, of);
    let mut ports = api::PortMap::new();
    for port in ports::shown(swarm, of) {
        let bindings = ports
            .entry(api::port_key(port.private_port, port.protocol))
            .or_default();
        if let Some(host_ip) = port.ip {
            let host_port = port.public_port.to_string();
            bindings
                .get_or_insert_default()
                .push(api::PortBinding { host_ip, host_port });
        }
    }
    let settings = settings_of(swarm, at, of);
    let bridge = networks.get("bridge").cloned().unwrap_or_default();
    let purpose = format!("sandbox of {}", id_of(swarm, of));
    let sandbox = (state.running).then(|| engine_id(swarm.kernel.settings.seed, &purpose));
    let sandbox_key = sandbox
        .as_ref()
        .map(|id| format!("/var/run/docker/netns/{}", &id[..12]));
    api::Container {
        id: id_of(swarm, of),
        created: container.created_at,
        constant: api::constant_fields("Container"),
        path: words.next().unwrap_or_default(),
        args: words.collect(),
        state,
        image: image_id(of),
        name: format!("/{}", name_of(swarm, at, of)),
        restart_count: of.standalone.map_or(0, |it| it.restart_count),
        platform: "linux",
        host_config: settings.host,
        mounts: mounts(of),
        config: api::ContainerConfig {
            hostname: hostname_of(of.spec, swarm.kernel.settings.seed, of.task),
            cmd: line.command,
            entrypoint: line.entrypoint,
            ..settings.config
        },
        network_settings: api::NetworkSettings {
            sandbox_id: sandbox.unwrap_or_default(),
            sandbox_key: sandbox_key.unwrap_or_default(),
            constant: api::constant_fields("NetworkSettings"),
            ports,
            endpoint_id: bridge.endpoint_id,
            gateway: bridge.gateway,
            ip_address: bridge.ip_address,
            ip_prefix_len: bridge.ip_prefix_len,
            mac_address: bridge.mac_address,
            networks,
        },
    }
}

/// The settings with which a container was created.
pub(super) fn settings_of(
    swarm: &Swarm,
    at: NodeId,
    of: &ContainerOf<'_>,
) -> api::ContainerSettings {
    if let Some(it) = of.standalone {
        return it.settings.clone();
    }
    let mut settings = api::ContainerSettings::of_task(of.spec, of.ports);
    settings.config.labels = labels_of(swarm, at, of);
    settings.host.network_mode = network_mode(swarm, of);
    settings
}

/// The id of a container's image.
pub(super) fn image_id(of: &ContainerOf<'_>) -> String {
    crate::state::engine::image_id(
        of.container
            .image
            .as_deref()
            .unwrap_or(&of.spec.container.image),
    )
}

/// The network mode of a container. Networks of the swarm are attached in addition to it.
pub(super) fn network_mode(swarm: &Swarm, of: &ContainerOf<'_>) -> String {
    if let Some(it) = of.standalone {
        return it.settings.host.network_mode.clone();
    }
    let mut networks = swarm
        .task_of(of.task)
        .into_iter()
        .flat_map(|task| &task.networks);
    let is_on_host = networks.any(|it| it.network.name() == "host");
    if is_on_host { "host" } else { "bridge" }.to_owned()
}

/// The mounts of a container, except tmpfs.
pub(super) fn mounts(of: &ContainerOf<'_>) -> Vec<api::MountPoint> {
    let mounts = of.spec.container.mounts.iter();
    let mounts = mounts.filter(|mount| mount.kind != MountType::Tmpfs);
    let point = |mount: &Mount| {
        let is_volume = mount.kind == MountType::Volume;
        let driver = match mount.volume_driver.as_str() {
            "" => LOCAL,
            driver => driver,
        };
        api::MountPoint {
            kind: mount.kind,
            name: if is_volume {
                mount.source.clone()
            } else {
                String::new()
            },
            source: if is_volume {
                api::mountpoint(&mount.source)
            } else {
                mount.source.clone()
            },
            destination: mount.target.clone(),
            driver: if is_volume { driver } else { "" }.to_owned(),
            mode: if is_volume { "z" } else { "" },
            is_writable: !mount.read_only,
            propagation: match mount.options.propagation.as_str() {
                "" if is_volume => String::new(),
                "" => "rprivate".to_owned(),
                propagation => propagation.to_owned(),
            },
        }
    };
    mounts.map(point).collect()
}

/// The networks of a container, with its addresses while it runs.
pub(super) fn networks(swarm: &Swarm, of: &ContainerOf<'_>) -> api::Networks {
    let context = &swarm.kernel;
    if let Some(it) = of.standalone {
        let mut networks = it.settings.networks.clone();
        for endpoint in context.hosts.endpoints_of(of.task) {
            let name = &endpoint.network;
            let shown = networks.entry(name.clone()).or_default();
            shown.network_id.clone_from(&endpoint.network_id);
            shown.endpoint_id.clone_from(&endpoint.id);
            shown.gateway.clone_from(&endpoint.gateway);
            shown.dns_names =
                (!is_predefined_network(name)).then(|| it.dns_names(context.settings.seed, name));
            if let Some(address) = endpoint.address {
                shown.set_address(address);
            }
        }
        return networks;
    }
    let task = context.store.task(of.task);
    let task = task.filter(|_| of.container.runs_at(context.now));
    let attachments = task.into_iter().flat_map(|task| {
        let attachments = task.networks.iter();
        attachments.map(move |attachment| (task, attachment))
    });
    attachments
        .filter_map(|(task, attachment)| {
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
