//! `docker system df`, and pruning containers, networks and volumes.
//!
//! Upstream: moby `daemon/{prune,disk_usage}.go`, `volume/service/service.go`.

use std::fmt::Write as _;

use super::container::lifecycle::{self, ContainerRemoval};
use super::container::{self, ps};
use super::{filter, image, network, volume};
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
    let printed = match command {
        DiskCommand::Prune(command) => prune(swarm, at, command),
        DiskCommand::Usage(format) => print::list(&rows(&usage(swarm, at)), format, false),
    };
    printed.map_or_else(|error| error, CommandOutput::printed)
}

/// What takes up space on the disk of an engine.
pub(in crate::docker) fn usage(swarm: &Swarm, at: NodeId) -> api::DiskUsage {
    let host = &swarm.kernel.machine(at).hostname;
    let containers = swarm.containers(at).map(|view| api::ContainerUsage {
        container: ps::api_summary(swarm, at, &view),
        size_rw: written_bytes(swarm, view.task),
    });

    let local_volumes = swarm.kernel.volumes.get(host).into_iter().flatten();
    let volumes = local_volumes.map(|(name, local_volume)| api::VolumeUsage {
        volume: api::Volume::of_node(name, local_volume),
        usage_data: api::UsageData {
            ref_count: volume::users(swarm, at, name).len(),
            size: volume_bytes(swarm, host, name),
        },
    });

    let images = image_usage(swarm, at, host);
    api::DiskUsage {
        layers_size: images.iter().map(|it| it.size).fold(0, u64::saturating_add),
        images,
        containers: containers.collect(),
        volumes: volumes.collect(),
        build_cache: [],
    }
}

/// The images of a machine, each with the number of its containers. Images share no layers.
fn image_usage(swarm: &Swarm, at: NodeId, host: &str) -> Vec<api::ImageSummary> {
    let mut images = image::listed(&swarm.kernel, host, &[]).unwrap_or_default();
    image::count_containers(swarm, at, &mut images);
    for summary in &mut images {
        summary.shared_size = 0;
    }
    images
}

/// The rows of `docker system df`, with the size of each object and whether it is in use.
fn rows(usage: &api::DiskUsage) -> [DiskRow; 4] {
    let images = usage.images.iter().map(|it| (it.size, it.containers > 0));
    let containers = usage.containers.iter().map(|entry| {
        let is_active = !matches!(entry.container.state, "created" | "exited");
        (entry.size_rw, is_active)
    });
    let volumes = usage
        .volumes
        .iter()
        .map(|volume| (volume.usage_data.size, volume.usage_data.ref_count > 0));

    let row = |kind, objects| DiskRow { kind, objects };
    [
        row("Images", images.collect()),
        row("Containers", containers.collect()),
        row("Local Volumes", volumes.collect()),
        row("Build Cache", Vec::new()),
    ]
}

/// What the client asks before it prunes.
fn question(command: &Prune) -> String {
    let unused = "not used by at least one container";
    let what = match command.kind {
        PruneKind::Containers => " all stopped containers.".to_owned(),
        PruneKind::Networks => format!(" all custom networks {unused}."),
        PruneKind::Volumes if command.all => format!(" all local volumes {unused}."),
        PruneKind::Volumes => format!(" anonymous local volumes {unused}."),
        PruneKind::System { volumes } => {
            let mut list = format!(":\n  - all stopped containers\n  - all networks {unused}\n");
            if volumes {
                let _ = writeln!(list, "  - all anonymous volumes {unused}");
            }
            if command.all {
                list += "  - all images without at least one container associated to them\n";
                list += "  - all build cache\n";
            } else {
                list += "  - all dangling images\n";
                list += "  - unused build cache\n";
            }
            list
        }
    };
    format!("WARNING! This will remove{what}\nAre you sure you want to continue? [y/N] ")
}

/// Asks before a prune and reads the answer from standard input. Returns the question.
fn confirm(swarm: &Swarm, command: &Prune) -> Result<String, CommandOutput> {
    let question = question(command);
    // Only piped input can answer `y`: a simulated terminal has no input.
    let answer = swarm.kernel.client.input();
    if answer.is_some_and(|it| it.trim().eq_ignore_ascii_case("y")) {
        return Ok(question);
    }

    let hint = "the simulated client cannot wait for an answer: add --force".to_owned();
    Err(CommandOutput {
        stdout: question + "\n",
        ..CommandOutput::refused("prune has been cancelled").with_hint(Some(hint))
    })
}

/// `docker system prune`, and `prune` for containers, networks and volumes. Returns the output.
fn prune(swarm: &mut Swarm, at: NodeId, command: &Prune) -> Result<String, CommandOutput> {
    let is_system_with_volumes = command.kind == PruneKind::System { volumes: true };
    if is_system_with_volumes && filter::has_key(&command.filters, "until") {
        return Err(CommandOutput::refused(
            r#"ERROR: The "until" filter is not supported with "--volumes""#,
        ));
    }

    let question = if command.force {
        String::new()
    } else {
        confirm(swarm, command)?
    };
    Ok(question + &prune_confirmed(swarm, at, command)?)
}

/// Removes the objects and returns the report. Containers go first, as they keep the others in use.
fn prune_confirmed(
    swarm: &mut Swarm,
    at: NodeId,
    command: &Prune,
) -> Result<String, CommandOutput> {
    let mut text = String::new();
    let kind = command.kind;
    let filters = &command.filters;
    let is_system = matches!(kind, PruneKind::System { .. });
    let mut reclaimed_bytes = 0;
    if is_system || kind == PruneKind::Containers {
        let pruned = prune_containers(swarm, at, filters)?;
        write_deleted(&mut text, "Containers", pruned.containers_deleted);
        reclaimed_bytes += pruned.space_reclaimed.unwrap_or(0);
    }
    if is_system || kind == PruneKind::Networks {
        let pruned = prune_networks(swarm, at, filters)?;
        write_deleted(&mut text, "Networks", pruned.networks_deleted);
    }
    if let PruneKind::Volumes | PruneKind::System { volumes: true } = kind {
        // For the whole system, `--all` is about images.
        let includes_named = command.all && !is_system;
        let pruned = prune_volumes(swarm, at, filters, includes_named)?;
        write_deleted(&mut text, "Volumes", pruned.volumes_deleted);
        reclaimed_bytes += pruned.space_reclaimed.unwrap_or(0);
    }
    if is_system {
        let pruned = image::prune(swarm, at, command.all, filters)?;
        text += &image::prune_text(&pruned);
        reclaimed_bytes = pruned.space_reclaimed.saturating_add(reclaimed_bytes);
    }

    if kind != PruneKind::Networks {
        let size = print::disk_size(reclaimed_bytes);
        let _ = writeln!(text, "Total reclaimed space: {size}");
    }
    Ok(text)
}

/// Lists the deleted objects under a heading, if there are any.
fn write_deleted(text: &mut String, heading: &str, names: Option<Vec<String>>) {
    if let Some(names) = names
        && !names.is_empty()
    {
        let _ = writeln!(text, "Deleted {heading}:\n{}\n", names.join("\n"));
    }
}

/// Turns filters into a test of an object's labels and creation time. `extra_key` is allowed beside
/// the keys for labels.
fn prune_predicate<'f>(
    filters: &'f [ListFilter],
    extra_key: &str,
    now: SimTime,
) -> Result<impl Fn(&Labels, SimTime) -> bool + use<'f>, Refusal> {
    let mut until = SimTime::MAX;
    for ListFilter { key, value } in filters {
        if !["label", "label!", extra_key].contains(&key.as_str()) {
            return Err(Refusal::invalid(format!("invalid filter '{key}'")));
        }
        if key == "until" {
            until = parse_moment(value, now).map_err(Refusal::invalid)?;
        }
    }

    Ok(move |labels: &Labels, created_at| {
        let is_excluded = filter::has_key(filters, "label!")
            && filter::allows_labels(filters, "label!", Some(labels));
        created_at <= until && filter::allows_labels(filters, "label", Some(labels)) && !is_excluded
    })
}

/// A container or a volume that a prune tries to remove.
struct PruneCandidate {
    /// The id of a container, or the name of a volume.
    reference: String,
    size_bytes: u64,
}

/// What a prune has removed of its candidates.
#[derive(Default)]
struct RemovedCandidates {
    references: Vec<String>,
    size_bytes: u64,
}

/// Removes each candidate. One that the engine refuses to remove is in use, and is skipped.
fn remove_unused<T>(
    candidates: Vec<PruneCandidate>,
    mut remove: impl FnMut(&str) -> Result<T, Refusal>,
) -> RemovedCandidates {
    let mut removed = RemovedCandidates::default();
    for candidate in candidates {
        if remove(&candidate.reference).is_ok() {
            removed.references.push(candidate.reference);
            removed.size_bytes += candidate.size_bytes;
        }
    }
    removed
}

/// Removes the containers that do not run.
pub(in crate::docker) fn prune_containers(
    swarm: &mut Swarm,
    at: NodeId,
    filters: &[ListFilter],
) -> Result<Pruned, Refusal> {
    let is_selected = prune_predicate(filters, "until", swarm.kernel.now)?;
    let candidates: Vec<_> = swarm
        .containers(at)
        .filter(|view| {
            let labels = container::labels_of(swarm, at, view);
            is_selected(&labels, view.container.created_at)
        })
        .map(|view| PruneCandidate {
            reference: container::id_of(swarm, &view),
            size_bytes: written_bytes(swarm, view.task),
        })
        .collect();

    let removed = remove_unused(candidates, |id| {
        lifecycle::remove(swarm, at, id, ContainerRemoval::default())
    });
    Ok(Pruned {
        space_reclaimed: Some(removed.size_bytes),
        containers_deleted: Some(removed.references),
        ..Pruned::default()
    })
}

/// Removes the networks that nothing uses; at a manager that can write, also those of the swarm.
pub(in crate::docker) fn prune_networks(
    swarm: &mut Swarm,
    at: NodeId,
    filters: &[ListFilter],
) -> Result<Pruned, Refusal> {
    let is_selected = prune_predicate(filters, "until", swarm.kernel.now)?;
    let can_write = swarm.writes_at_once() && swarm.reaches_leader(at);

    let mut deleted = Vec::new();
    for candidate in network::listed(&swarm.kernel, at, &[])? {
        let is_prunable = candidate.scope == "local" || (can_write && !candidate.ingress);
        if !is_prunable || !is_selected(&candidate.labels.unwrap_or_default(), candidate.created) {
            continue;
        }
        // The engine refuses to remove a network that is in use.
        if network::remove(&mut swarm.kernel, at, &candidate.id).is_ok() {
            deleted.push(candidate.name);
        }
    }
    Ok(Pruned {
        networks_deleted: Some(deleted),
        ..Pruned::default()
    })
}

/// Removes the unused local volumes that are anonymous, or with `includes_named` also the named
/// ones. Volumes with driver options are kept.
pub(in crate::docker) fn prune_volumes(
    swarm: &mut Swarm,
    at: NodeId,
    filters: &[ListFilter],
    includes_named: bool,
) -> Result<Pruned, Refusal> {
    let is_selected = prune_predicate(filters, "all", swarm.kernel.now)?;
    let includes_named = includes_named || filter::values(filters, "all").any(filter::is_true);

    let host = &swarm.kernel.machine(at).hostname;
    let local_volumes = swarm.kernel.volumes.get(host).into_iter().flatten();
    let candidates: Vec<_> = local_volumes
        .filter(|(_, local)| includes_named || local.labels.contains_key(volume::ANONYMOUS))
        .filter(|(_, local)| local.options.is_empty())
        .filter(|(_, local)| is_selected(&local.labels, local.created_at))
        .map(|(name, _)| PruneCandidate {
            reference: name.clone(),
            size_bytes: volume_bytes(swarm, host, name),
        })
        .collect();

    let force = false;
    let removed = remove_unused(candidates, |name| volume::remove(swarm, at, name, force));
    Ok(Pruned {
        space_reclaimed: Some(removed.size_bytes),
        volumes_deleted: Some(removed.references),
        ..Pruned::default()
    })
}
