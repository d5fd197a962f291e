//! `docker volume`: the volumes of the engine, and at a manager the cluster volumes (`cluster`).
//!
//! Upstream: moby `daemon/server/router/volume`, `daemon/volume/service`.

mod cluster;

use std::sync::Arc;

use super::container::create::is_valid_name;
use super::inspect::{finish, look_up};
use super::{find, is_manager, join};
use crate::base::ids::{NodeId, engine_id};
use crate::docker::cli::CommandOutput;
use crate::docker::cli::print::{self, AnyVolume, VolumeRow};
use crate::docker::cli::values::ListFilter;
use crate::docker::cli::volume::{VolumeCommand, VolumeCreate};
use crate::manager::control::{self, GrpcCode, Refusal};
use crate::node::agent::{LOCAL, container_id};
use crate::state::api;
use crate::state::context::Context;
use crate::state::model::{LocalVolume, MountType, TaskSpec};
use crate::swarm::Swarm;

/// The label of a volume whose name the engine has chosen.
pub(super) const ANONYMOUS: &str = "com.docker.volume.anonymous";

/// Runs a command of `docker volume`.
pub(super) fn run(swarm: &mut Swarm, at: NodeId, command: &VolumeCommand) -> CommandOutput {
    let context = &mut swarm.kernel;
    match command {
        VolumeCommand::Create(create) => match &create.cluster {
            Some(of_cluster) => cluster::create(context, at, create, of_cluster),
            None => create_one(context, at, create).map_or_else(CommandOutput::from, |name| {
                CommandOutput::printed(name + "\n")
            }),
        },
        VolumeCommand::Inspect { names, format } => {
            let (found, refusal) = look_up(names, |name| any(context, at, name).map(Arc::new));
            let objects = found.iter().map(|volume| api_volume(context, volume));
            let objects: Vec<api::Volume> = objects.collect();
            finish(print::inspect(&objects, format), refusal)
        }
        VolumeCommand::Update { name, availability } => match any(context, at, name) {
            Ok(AnyVolume::Cluster(volume)) => {
                cluster::update(context, &volume, availability.as_deref())
            }
            Ok(AnyVolume::Local(_)) => CommandOutput::refused("can only update cluster volumes"),
            Err(refusal) => refusal.into(),
        },
        VolumeCommand::Ls {
            filters,
            format,
            quiet,
            cluster,
        } => {
            let listed = match listed(swarm, at, filters) {
                Ok(listed) => listed,
                Err(refusal) => return refusal.into(),
            };
            if *cluster {
                return cluster::ls(listed, *quiet);
            }
            print::volume_ls(listed, format, *quiet)
                .map_or_else(|refusal| refusal, CommandOutput::printed)
        }
        VolumeCommand::Rm { names, force } => join(names.iter().map(|name| {
            remove(swarm, at, name, *force).map_or_else(CommandOutput::from, |()| {
                CommandOutput::printed(format!("{name}\n"))
            })
        })),
    }
}

/// The local volumes of a node that match the filters, and on a manager all cluster volumes: the
/// filters do not apply to them.
pub(in crate::docker) fn listed(
    swarm: &Swarm,
    at: NodeId,
    filters: &[ListFilter],
) -> Result<Vec<AnyVolume>, Refusal> {
    let context = &swarm.kernel;
    let known = ["dangling", "driver", "label", "name"];
    if let Some(unknown) = filters.iter().find(|f| !known.contains(&f.key.as_str())) {
        return Err(Refusal::invalid(format!(
            "invalid filter '{}'",
            unknown.key
        )));
    }
    let mut listed = cluster::all(context, at);
    let rows = context
        .volumes
        .get(&context.machine(at).hostname)
        .into_iter()
        .flatten();
    let rows = rows.map(|(name, volume)| VolumeRow {
        name: name.clone(),
        volume: volume.clone(),
    });
    let rows = rows.filter(|row| passes(swarm, at, row, filters));
    listed.extend(rows.map(AnyVolume::Local));
    Ok(listed)
}

/// A volume as the Engine API returns it.
pub(in crate::docker) fn api_volume(context: &Context, volume: &AnyVolume) -> api::Volume {
    match volume {
        AnyVolume::Local(row) => api::Volume::of_node(&row.name, &row.volume),
        AnyVolume::Cluster(volume) => api::Volume::of_cluster(volume, &context.ids),
    }
}

fn volume(context: &Context, at: NodeId, name: &str) -> Option<VolumeRow> {
    let volume = context
        .volumes
        .get(&context.machine(at).hostname)?
        .get(name)?;
    Some(VolumeRow {
        name: name.to_owned(),
        volume: volume.clone(),
    })
}

/// Finds a local volume of the node, or else a cluster volume.
pub(in crate::docker) fn any(
    context: &Context,
    at: NodeId,
    name: &str,
) -> Result<AnyVolume, Refusal> {
    if let Some(row) = volume(context, at, name) {
        return Ok(AnyVolume::Local(row));
    }
    if is_manager(context, at) {
        return find::volume(context, name).map(AnyVolume::Cluster);
    }
    Err(Refusal::not_found(format!("get {name}: no such volume")))
}

/// Creates a local volume unless it exists. Returns its name.
pub(in crate::docker) fn create_one(
    context: &mut Context,
    at: NodeId,
    create: &VolumeCreate,
) -> Result<String, Refusal> {
    let (mut name, mut labels) = (create.name.clone(), create.labels.clone());
    if name.is_empty() {
        let others = context.volumes.get(&context.machine(at).hostname);
        let mut number = others.map_or(0, crate::base::collections::BTreeMap::len);
        while name.is_empty() || others.is_some_and(|others| others.contains_key(&name)) {
            name = engine_id(
                context.settings.seed,
                &format!("volume {number} of node {}", at.0),
            );
            number += 1;
        }
        labels.insert(ANONYMOUS.to_owned(), String::new());
    }
    if !is_valid_name(&name) {
        return Err(Refusal::invalid(format!(
            "create {name}: {name:?} includes invalid characters for a local volume name, only \
             \"[a-zA-Z0-9][a-zA-Z0-9_.-]\" are allowed. If you intended to pass a host directory, \
             use absolute path"
        )));
    }
    let driver = create.driver.as_str();
    if !matches!(driver, "" | LOCAL) {
        return Err(Refusal::not_found(format!(
            "create {name}: error looking up volume plugin {driver}: plugin {driver:?} not found"
        )));
    }
    let volumes = context
        .volumes
        .entry(context.machine(at).hostname.clone())
        .or_default();
    volumes.entry(name.clone()).or_insert_with(|| LocalVolume {
        driver: LOCAL.to_owned(),
        labels,
        options: create.options.clone(),
        created_at: context.now,
    });
    Ok(name)
}

fn mounts(spec: &TaskSpec, name: &str) -> bool {
    spec.container
        .mounts
        .iter()
        .any(|mount| mount.kind == MountType::Volume && mount.source == name)
}

/// The ids of the containers that have a volume mounted.
pub(super) fn users(swarm: &Swarm, at: NodeId, name: &str) -> Vec<String> {
    let users = swarm.containers(at).filter(|of| mounts(of.spec, name));
    users
        .map(|of| container_id(swarm.kernel.settings.seed, of.task))
        .collect()
}

fn passes(swarm: &Swarm, at: NodeId, row: &VolumeRow, filters: &[ListFilter]) -> bool {
    let any = |key: &str, holds: &dyn Fn(&str) -> bool| {
        let mut values = filters.iter().filter(|filter| filter.key == key).peekable();
        values.peek().is_none() || values.any(|filter| holds(&filter.value))
    };
    let is_dangling = users(swarm, at, &row.name).is_empty();
    any("name", &|value| row.name.contains(value))
        && any("driver", &|value| row.volume.driver == value)
        && any("dangling", &|value| {
            matches!(value, "1" | "true") == is_dangling
        })
        && filters
            .iter()
            .filter(|filter| filter.key == "label")
            .all(|filter| find::has_label(&row.volume.labels, &filter.value))
}

/// Removes a volume that is not in use. With `force`, a missing one is no error.
pub(in crate::docker) fn remove(
    swarm: &mut Swarm,
    at: NodeId,
    name: &str,
    force: bool,
) -> Result<(), Refusal> {
    match any(&swarm.kernel, at, name) {
        Ok(AnyVolume::Local(_)) => {}
        Ok(AnyVolume::Cluster(volume)) => {
            return Ok(control::remove_volume(&mut swarm.kernel, volume.id, force)?);
        }
        Err(refusal) if force && refusal.is_not_found() => return Ok(()),
        Err(refusal) => return Err(refusal),
    }
    let users = users(swarm, at, name);
    if !users.is_empty() {
        let message = format!("remove {name}: volume is in use - [{}]", users.join(", "));
        return Err(Refusal::new(GrpcCode::AlreadyExists, message));
    }
    let host = swarm.kernel.machine(at).hostname.clone();
    delete(&mut swarm.kernel, &host, name);
    Ok(())
}

/// Removes a volume if it is anonymous and no standalone container uses it.
pub(super) fn remove_anonymous(swarm: &mut Swarm, host: &str, name: &str) {
    let volume = swarm.kernel.volumes.get(host).and_then(|all| all.get(name));
    if volume.is_some_and(|it| it.labels.contains_key(ANONYMOUS))
        && !swarm
            .standalones()
            .iter()
            .any(|it| mounts(&it.task.spec, name))
    {
        delete(&mut swarm.kernel, host, name);
    }
}

fn delete(context: &mut Context, host: &str, name: &str) {
    if let Some(volumes) = context.volumes.get_mut(host) {
        volumes.remove(name);
    }
    context
        .client
        .files_at_mut(host)
        .remove(&api::mountpoint(name));
}
