//! The mounts of a new standalone container.
//!
//! Upstream: moby `daemon/volumes.go`, `volume/mounts/linux_parser.go`.

use super::find;
use crate::base::ids::NodeId;
use crate::docker::cli::volume::VolumeCreate;
use crate::docker::daemon::volume;
use crate::manager::control::Refusal;
use crate::node::agent::check_path;
use crate::state::api::ContainerSettings;
use crate::state::model::{Mount, MountType, TaskSpec};
use crate::swarm::Swarm;

/// Collects the mounts from all settings, and creates the volumes that are missing.
pub(super) fn prepare(
    swarm: &mut Swarm,
    at: NodeId,
    settings: &ContainerSettings,
    spec: &TaskSpec,
) -> Result<Vec<Mount>, Refusal> {
    let mut mounts = spec.container.mounts.clone();
    // `--mount` needs its source to exist; `--volume` creates it.
    for mount in mounts.iter().filter(|it| it.kind == MountType::Bind) {
        check_path(&swarm.kernel, at, &mount.source).map_err(Refusal::invalid)?;
    }

    let driver = &settings.host.volume_driver;
    for text in &settings.host.binds {
        let mount = parse(text, driver).map_err(Refusal::invalid)?;
        if mounts.iter().any(|other| other.target == mount.target) {
            return Err(Refusal::invalid(format!(
                "Duplicate mount point: {}",
                mount.target
            )));
        }
        mounts.push(mount);
    }

    for mount in fallback_mounts(swarm, at, settings)? {
        if mounts.iter().all(|other| other.target != mount.target) {
            mounts.push(mount);
        }
    }

    create_volumes(swarm, at, &mut mounts)?;
    Ok(mounts)
}

/// Creates the volumes of the mounts, unless they exist.
fn create_volumes(swarm: &mut Swarm, at: NodeId, mounts: &mut [Mount]) -> Result<(), Refusal> {
    for mount in mounts.iter_mut().filter(|it| it.kind == MountType::Volume) {
        let wanted = VolumeCreate {
            name: mount.source.clone(),
            driver: mount.volume_driver.clone(),
            labels: mount.options.volume_labels.clone(),
            options: mount.options.volume_driver_opts.clone(),
            cluster: None,
        };
        // An anonymous volume gets its name here.
        mount.source = volume::create_local(&mut swarm.kernel, at, &wanted)?;
    }
    Ok(())
}

/// The mounts that count only if no earlier one has their target: those of `--tmpfs` and
/// `--volumes-from`, and anonymous volumes.
fn fallback_mounts(
    swarm: &Swarm,
    at: NodeId,
    settings: &ContainerSettings,
) -> Result<Vec<Mount>, Refusal> {
    let mut mounts = Vec::new();
    for path in settings.host.tmpfs.keys() {
        mounts.push(Mount {
            kind: MountType::Tmpfs,
            target: path.clone(),
            ..Mount::default()
        });
    }

    for text in &settings.host.volumes_from {
        let (name, mode) = text.split_once(':').unwrap_or((text, ""));
        for shared in &find(swarm, at, name)?.spec.container.mounts {
            mounts.push(Mount {
                read_only: shared.read_only || mode == "ro",
                ..shared.clone()
            });
        }
    }

    for (path, _) in settings.config.volumes.iter().flatten() {
        mounts.push(parse(path, &settings.host.volume_driver).map_err(Refusal::invalid)?);
    }
    Ok(mounts)
}

/// Parses `[SOURCE:]TARGET[:OPTIONS]`. Without a source, the mount is an anonymous volume.
fn parse(text: &str, driver: &str) -> Result<Mount, String> {
    let invalid_spec = format!("invalid volume specification: '{text}'");
    let (source, target, options) = match *text.split(':').collect::<Vec<_>>() {
        [target] => ("", target, ""),
        ["", ..] => return Err(invalid_spec),
        [source, target] => (source, target, ""),
        [source, target, options] => (source, target, options),
        _ => return Err(invalid_spec),
    };

    let kind = if source.starts_with('/') {
        MountType::Bind
    } else {
        MountType::Volume
    };
    let invalid_target = |why: &str| {
        Err(format!(
            "{invalid_spec}: invalid mount config for type \"{kind}\": {why}"
        ))
    };
    if target == "/" {
        return invalid_target("invalid specification: destination can't be '/'");
    }
    if !target.starts_with('/') {
        return invalid_target(&format!(
            "invalid mount path: '{target}' mount path must be absolute"
        ));
    }

    let mut mount = Mount {
        kind,
        source: source.to_owned(),
        target: target.trim_end_matches('/').to_owned(),
        volume_driver: driver.to_owned(),
        ..Mount::default()
    };
    apply_options(&mut mount, options)?;
    Ok(mount)
}

/// Applies the comma-separated options of `--volume`.
fn apply_options(mount: &mut Mount, options: &str) -> Result<(), String> {
    for option in options.split(',') {
        match option {
            "ro" => mount.read_only = true,
            "nocopy" => mount.options.no_copy = true,
            "shared" | "rshared" | "slave" | "rslave" | "private" | "rprivate" => {
                option.clone_into(&mut mount.options.propagation);
            }
            "" | "rw" | "z" | "Z" | "cached" | "delegated" | "consistent" => {}
            _ => return Err(format!("invalid mode: {options}")),
        }
    }
    Ok(())
}
