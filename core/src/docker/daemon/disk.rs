//! `docker system df`, and pruning containers, networks and volumes.
//!
//! Upstream: moby `daemon/{prune,disk_usage}.go`, `volume/service/service.go`.

use std::fmt::Write as _;

use super::container::{self, lifecycle, ps};
use super::find::has_label;
use super::{image, network, volume};
use crate::base::ids::NodeId;
use crate::base::time::SimTime;
use crate::docker::cli::CommandOutput;
use crate::docker::cli::disk::{DiskCommand, Prune, PruneKind};
use crate::docker::cli::print::{self, DiskRow};
use crate::docker::cli::values::{ListFilter, parse_moment};
use crate::docker::container_fs::layers::{volume_bytes, written_bytes};
use crate::manager::control::Refusal;
use crate::state::api::{self, Pruned};
use crate::state::model::Labels;
use crate::swarm::Swarm;

pub(super) fn run(swarm: &mut Swarm, at: NodeId, command: &DiskCommand) -> CommandOutput {
    let done = match command {
        DiskCommand::Prune(command) => prune(swarm, at, command),
        DiskCommand::Usage(format) => print::list(&rows(&usage(swarm, at)), format, false),
    };
    done.map_or_else(|error| error, CommandOutput::printed)
}

/// What takes up space on the disk of an engine.
pub(in crate::docker) fn usage(swarm: &Swarm, at: NodeId) -> api::DiskUsage {
    let host = &swarm.kernel.machine(at).hostname;
    let containers = swarm.containers(at).map(|of| api::ContainerUsage {
        container: ps::api_summary(swarm, at, &of),
        size_rw: written_bytes(swarm, of.task),
    });
    let volumes = swarm.kernel.volumes.get(host).into_iter().flatten();
    let volumes = volumes.map(|(name, it)| api::VolumeUsage {
        volume: api::Volume::of_node(name, it),
        usage_data: api::UsageData {
            ref_count: volume::users(swarm, at, name).len(),
            size: volume_bytes(swarm, host, name),
        },
    });
    let mut images = image::listed(&swarm.kernel, host, &[]).unwrap_or_default();
    for summary in &mut images {
        let users = image::find(&swarm.kernel, host, &summary.id)
            .map_or(0, |it| image::users(swarm, at, &it).len());
        (summary.containers, summary.shared_size) = (i64::try_from(users).unwrap_or(i64::MAX), 0);
    }
    api::DiskUsage {
        layers_size: images.iter().map(|it| it.size).fold(0, u64::saturating_add),
        images,
        containers: containers.collect(),
        volumes: volumes.collect(),
        build_cache: [],
    }
}

fn rows(usage: &api::DiskUsage) -> [DiskRow; 4] {
    let containers = usage.containers.iter().map(|it| {
        (
            it.size_rw,
            !matches!(it.container.state, "created" | "exited"),
        )
    });
    let volumes = usage
        .volumes
        .iter()
        .map(|it| (it.usage_data.size, it.usage_data.ref_count > 0));
    [
        (
            "Images",
            usage
                .images
                .iter()
                .map(|it| (it.size, it.containers > 0))
                .collect(),
        ),
        ("Containers", containers.collect()),
        ("Local Volumes", volumes.collect()),
        ("Build Cache", Vec::new()),
    ]
    .map(|(kind, objects)| DiskRow { kind, objects })
}

/// What the client asks before it prunes.
fn question(command: &Prune) -> String {
    let unused = "not used by at least one container";
    let what = match (command.kind, command.all) {
        (PruneKind::Containers, _) => " all stopped containers.".to_owned(),
        (PruneKind::Networks, _) => format!(" all custom networks {unused}."),
        (PruneKind::Volumes, true) => format!(" all local volumes {unused}."),
        (PruneKind::Volumes, false) => format!(" anonymous local volumes {unused}."),
        (PruneKind::System { volumes }, all) => format!(
            ":\n  - all stopped containers\n  - all networks {unused}\n{}  - {} build cache\n",
            if volumes {
                format!("  - all anonymous volumes {unused}\n")
            } else {
                String::new()
            },
            if all {
                "all images without at least one container associated to them\n  - all"
            } else {
                "all dangling images\n  - unused"
            },
        ),
    };
    format!("WARNING! This will remove{what}\nAre you sure you want to continue? [y/N] ")
}

fn prune(swarm: &mut Swarm, at: NodeId, command: &Prune) -> Result<String, CommandOutput> {
    let mut text = String::new();
    if !command.force {
        text = question(command);
        // Only piped input can answer `y`: a simulated terminal has no input.
        if !swarm
            .kernel
            .client
            .input()
            .is_some_and(|it| it.trim().eq_ignore_ascii_case("y"))
        {
            let hint = "the simulated client cannot wait for an answer: add --force".to_owned();
            return Err(CommandOutput {
                stdout: text + "\n",
                ..CommandOutput::refused("prune has been cancelled").with_hint(Some(hint))
            });
        }
    }
    let (kind, filters, mut bytes) = (command.kind, &command.filters, 0);
    let mut report = |heading: &str, pruned: Pruned| {
        bytes += pruned.space_reclaimed.unwrap_or(0);
        let names = pruned
            .containers_deleted
            .or(pruned.networks_deleted)
            .or(pruned.volumes_deleted);
        if let Some(names) = names.filter(|names| !names.is_empty()) {
            let _ = writeln!(text, "Deleted {heading}:\n{}\n", names.join("\n"));
        }
    };
    if matches!(kind, PruneKind::Containers | PruneKind::System { .. }) {
        report("Containers", prune_containers(swarm, at, filters)?);
    }
    if matches!(kind, PruneKind::Networks | PruneKind::System { .. }) {
        report("Networks", prune_networks(swarm, at, filters)?);
    }
    if matches!(
        kind,
        PruneKind::Volumes | PruneKind::System { volumes: true }
    ) {
        report(
            "Volumes",
            prune_volumes(
                swarm,
                at,
                filters,
                command.all && kind == PruneKind::Volumes,
            )?,
        );
    }
    if matches!(kind, PruneKind::System { .. }) {
        let pruned = image::prune(swarm, at, command.all, filters)?;
        text += &image::prune_text(&pruned);
        bytes = pruned.space_reclaimed.saturating_add(bytes);
    }
    if kind != PruneKind::Networks {
        let _ = writeln!(text, "Total reclaimed space: {}", print::disk_size(bytes));
    }
    Ok(text)
}

/// Turns filters into a test of an object's labels and creation time. `other` is the key that is
/// allowed beside those for labels.
fn selection<'f>(
    filters: &'f [ListFilter],
    other: &str,
    now: SimTime,
) -> Result<impl Fn(&Labels, SimTime) -> bool + use<'f>, Refusal> {
    let mut until = SimTime::MAX;
    for ListFilter { key, value } in filters {
        if !["label", "label!", other].contains(&key.as_str()) {
            return Err(Refusal::invalid(format!("invalid filter '{key}'")));
        }
        if key == "until" {
            until = parse_moment(value, now).map_err(Refusal::invalid)?;
        }
    }
    Ok(move |labels: &Labels, created_at| {
        let of = |key: &'static str| filters.iter().filter(move |it| it.key == key);
        let has_all = |key| of(key).all(|it| has_label(labels, &it.value));
        created_at <= until
            && has_all("label")
            && (of("label!").next().is_none() || !has_all("label!"))
    })
}

/// Removes the containers that do not run.
pub(in crate::docker) fn prune_containers(
    swarm: &mut Swarm,
    at: NodeId,
    filters: &[ListFilter],
) -> Result<Pruned, Refusal> {
    let is_selected = selection(filters, "until", swarm.kernel.now)?;
    let selected = swarm.containers(at).filter(|of| {
        is_selected(
            &container::labels_of(swarm, at, of),
            of.container.created_at,
        )
    });
    let mut deleted: Vec<_> = selected
        .map(|of| (container::id_of(swarm, &of), written_bytes(swarm, of.task)))
        .collect();
    deleted.retain(|(id, _)| lifecycle::remove(swarm, at, id, false, false).is_ok());
    Ok(Pruned {
        space_reclaimed: Some(deleted.iter().map(|(_, bytes)| bytes).sum()),
        containers_deleted: Some(deleted.into_iter().map(|(id, _)| id).collect()),
        ..Pruned::default()
    })
}

/// Removes the networks that nothing uses; at a manager that can write, also those of the swarm.
pub(in crate::docker) fn prune_networks(
    swarm: &mut Swarm,
    at: NodeId,
    filters: &[ListFilter],
) -> Result<Pruned, Refusal> {
    let is_selected = selection(filters, "until", swarm.kernel.now)?;
    let can_write = swarm.writes_at_once() && swarm.reaches_leader(at);
    let mut deleted = network::listed(&swarm.kernel, at, &[])?;
    deleted.retain(|it| {
        (it.scope == "local" || can_write && !it.ingress)
            && is_selected(&it.labels.clone().unwrap_or_default(), it.created)
            && network::remove(&mut swarm.kernel, at, &it.id).is_ok()
    });
    Ok(Pruned {
        networks_deleted: Some(deleted.into_iter().map(|it| it.name).collect()),
        ..Pruned::default()
    })
}

/// Removes the anonymous local volumes that no container uses; with `all`, also named ones.
pub(in crate::docker) fn prune_volumes(
    swarm: &mut Swarm,
    at: NodeId,
    filters: &[ListFilter],
    all: bool,
) -> Result<Pruned, Refusal> {
    let is_selected = selection(filters, "all", swarm.kernel.now)?;
    let all = all
        || filters
            .iter()
            .any(|it| it.key == "all" && matches!(&*it.value, "1" | "true"));
    let host = &swarm.kernel.machine(at).hostname;
    let selected = swarm
        .kernel
        .volumes
        .get(host)
        .into_iter()
        .flatten()
        .filter(|(_, it)| {
            (all || it.labels.contains_key(volume::ANONYMOUS))
                && it.options.is_empty()
                && is_selected(&it.labels, it.created_at)
        });
    let mut deleted: Vec<_> = selected
        .map(|(name, _)| (name.clone(), volume_bytes(swarm, host, name)))
        .collect();
    deleted.retain(|(name, _)| volume::remove(swarm, at, name, false).is_ok());
    Ok(Pruned {
        space_reclaimed: Some(deleted.iter().map(|(_, bytes)| bytes).sum()),
        volumes_deleted: Some(deleted.into_iter().map(|(name, _)| name).collect()),
        ..Pruned::default()
    })
}
