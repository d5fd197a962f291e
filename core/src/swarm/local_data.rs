//! Data that stays on a node when its task moves, and advice that keeps the two together.

use crate::manager::scheduler::explain::remedy::Remedy;
use crate::manager::scheduler::filters::AnyChange;
use crate::manager::scheduler::filters::constraint::ConstraintChange;
use crate::state::constraint::Constraint;
use crate::state::context::{Context, SharedPaths, is_within};
use crate::state::model::{Mount, MountType, Task, TaskSpec};

/// Whether a mount is a local volume. One with a template in its name does not count: each node is
/// meant to have its own.
pub(crate) fn is_local_volume(mount: &Mount) -> bool {
    mount.kind == MountType::Volume
        && matches!(mount.volume_driver.as_str(), "" | "local")
        && mount.options.volume_driver_opts.is_empty()
        && has_fixed_source(mount)
}

/// Whether the source of a mount is the same for all tasks: neither anonymous nor a template.
fn has_fixed_source(mount: &Mount) -> bool {
    !mount.source.is_empty() && !mount.source.contains("{{")
}

/// The path on the host that a mount needs, unless every host has it: that of a bind mount, or of a
/// volume with `o: bind`.
pub(crate) fn host_path(mount: &Mount) -> Option<&String> {
    let options = &mount.options.volume_driver_opts;
    let binds = |flags: &String| {
        flags
            .split(',')
            .any(|flag| matches!(flag, "bind" | "rbind"))
    };

    let path = if mount.kind == MountType::Bind {
        &mount.source
    } else if options.get("o").is_some_and(binds) {
        options.get("device")?
    } else {
        return None;
    };
    (!is_everywhere(path)).then_some(path)
}

/// Whether a path exists on every Linux host with Docker.
fn is_everywhere(path: &str) -> bool {
    /// Everything below these directories exists.
    const TREES: &str = "/proc/ /sys/ /usr/share/zoneinfo/";
    /// These paths exist, and so do the directories above them.
    const PATHS: &str = "/bin /boot /dev/disk /dev/fuse /dev/kmsg /dev/log /dev/net/tun /dev/null \
        /dev/random /dev/shm /dev/urandom /dev/zero /etc/group /etc/hostname /etc/hosts \
        /etc/localtime /etc/machine-id /etc/os-release /etc/passwd /etc/resolv.conf /etc/ssl/certs \
        /etc/timezone /home /lib/modules /media /mnt /opt /root /run/docker/netns /run/docker.sock \
        /sbin /srv /tmp /usr/bin/docker /usr/lib /usr/share /var/lib/docker/containers \
        /var/lib/docker/volumes /var/log /var/run/docker/netns /var/run/docker.sock /var/tmp";

    TREES.split(' ').any(|tree| is_within(path, tree))
        || PATHS.split(' ').any(|common| is_within(common, path))
}

/// Whether tasks can write to the disk of their node. Advice does not move such tasks, even if the
/// files are only settings, which another node may lack. `container_data` says which are data.
pub(crate) fn has_local_data(spec: &TaskSpec, shared: &SharedPaths) -> bool {
    spec.container
        .mounts
        .iter()
        .any(|mount| is_local_data(mount, shared))
}

/// Whether tasks write to a local volume or to a path of the host, even one that the nodes share.
pub(crate) fn may_have_local_data(spec: &TaskSpec) -> bool {
    spec.container.mounts.iter().any(may_be_local_data)
}

/// Whether a mount keeps what a task writes on the disk of its node.
pub(crate) fn is_local_data(mount: &Mount, shared: &SharedPaths) -> bool {
    may_be_local_data(mount) && !is_shared_path(mount, shared)
}

/// Whether a mount has a path of the host that the user says all nodes share.
pub(crate) fn is_shared_path(mount: &Mount, shared: &SharedPaths) -> bool {
    !shared.is_empty() && host_path(mount).is_some_and(|path| shared.contains(path))
}

/// Whether a task writes through a mount to a local volume, or to any path of the host.
pub(crate) fn may_be_local_data(mount: &Mount) -> bool {
    is_local_volume(mount) || (!mount.read_only && host_path(mount).is_some())
}

/// Whether a task writes through a mount to a volume or a path that other tasks can name too.
pub(crate) fn is_written_storage(mount: &Mount) -> bool {
    let is_storage =
        matches!(mount.kind, MountType::Volume | MountType::Cluster) || host_path(mount).is_some();
    is_storage && !mount.read_only && has_fixed_source(mount)
}

/// Whether tasks have a local volume, which stays behind if they move.
pub(crate) fn has_local_volume(spec: &TaskSpec) -> bool {
    spec.container.mounts.iter().any(is_local_volume)
}

/// A volume or a path to which two tasks both write: on the disk of their common node, or in
/// storage that nodes share.
pub(super) fn shared_storage<'t>(
    one: &'t Task,
    other: &Task,
    shared: &SharedPaths,
) -> Option<&'t str> {
    let is_shared = |mount: &&Mount| {
        let is_on_node = is_local_volume(mount) || host_path(mount).is_some();
        let reaches_both = match mount.kind {
            _ if is_shared_path(mount, shared) => true,
            _ if is_on_node => one.node_id == other.node_id,
            MountType::Volume => has_fixed_source(mount),
            kind => kind == MountType::Cluster,
        };
        let mut other_mounts = other.spec.container.mounts.iter();
        reaches_both
            && !mount.read_only
            && other_mounts.any(|it| it.source == mount.source && !it.read_only)
    };

    let mount = one.spec.container.mounts.iter().find(is_shared)?;
    Some(&mount.source)
}

/// Whether a change that places a task cannot start it away from its data.
pub(crate) fn keeps_data(context: &Context, spec: &TaskSpec, remedy: &Remedy) -> bool {
    if !has_local_data(spec, &context.shared_paths) {
        return true;
    }

    let mut changes = remedy.changes.iter();
    if !has_local_volume(spec) {
        // Nothing tells where a path has its data but the constraints.
        return !changes.any(|it| matches!(it, AnyChange::Constraint(_)));
    }

    // A snapshot shows only the volumes in use, so it may have missed some data.
    let may_have_data = context.observed.taken.is_some()
        || context
            .volumes
            .keys()
            .any(|host| has_volume(context, spec, host));
    let unpins = changes.any(|change| match change {
        AnyChange::Constraint(ConstraintChange::DropConstraint { expression }) => {
            may_have_data || may_pin(expression)
        }
        _ => false,
    });
    !unpins && !has_data_elsewhere(context, spec, &remedy.hostname)
}

/// Whether a constraint may be what keeps later tasks with their data. A role is no such pin.
fn may_pin(expression: &str) -> bool {
    !Constraint::parse(expression).is_ok_and(|it| it.key().eq_ignore_ascii_case("node.role"))
}

/// Whether another machine has a local volume of these tasks, and this one has none.
pub(super) fn has_data_elsewhere(context: &Context, spec: &TaskSpec, hostname: &str) -> bool {
    let mut hosts = context.volumes.keys();
    !has_volume(context, spec, hostname) && hosts.any(|host| has_volume(context, spec, host))
}

fn has_volume(context: &Context, spec: &TaskSpec, hostname: &str) -> bool {
    context.volumes.get(hostname).is_some_and(|volumes| {
        let mut mounts = spec.container.mounts.iter();
        mounts.any(|mount| is_local_volume(mount) && volumes.contains_key(&mount.source))
    })
}
