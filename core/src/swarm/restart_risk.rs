//! Whether the data of a service is known to outlast its tasks.
//!
//! A finding needs evidence of data. Here it is the other way round: a task may only be replaced if
//! there is evidence that it keeps nothing, or that its successor gets its data.

use super::Swarm;
use super::container_data::{DataKind, DataPlace, container_data, mount_with_all_data};
use super::kept_data::{
    KeptData, has_replaceable_tasks, has_stateless_image, has_store_image, is_for_data,
    is_named_as_store, is_side_folder, is_system_path, kept_data, stated_data,
};
use super::local_data::{is_shared_path, may_be_local_data};
use crate::state::context::{Context, SharedPaths, is_within};
use crate::state::engine::{WellKnownImage, tag_version};
use crate::state::message::{Message, finding as message, joined};
use crate::state::model::{ContainerSpec, Mount, MountType, Service};

/// The beginnings of the volume types whose files are on a server.
const NETWORK_FILE_SYSTEMS: [&str; 5] = ["ceph", "cifs", "glusterfs", "nfs", "smb"];

/// Why the new task of a service may lack the data of the old one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RestartRisk {
    NoVolume,
    /// Each task gets a volume of its own.
    VolumeOfTask,
    /// The spec does not show whether a mount holds the data.
    DoubtfulVolume,
    /// The program names its data after the hostname, and each task gets another.
    NewHostname,
    /// Nothing shows whether the service keeps anything.
    UnknownData,
    Unpinned,
    /// Only one generated node meets the constraints, but several real ones may.
    DoubtfulPin,
    /// The old task may be on a paused node, which takes no new one.
    PausedNode,
}

impl RestartRisk {
    pub(crate) fn warning(self, service: &str) -> String {
        match self {
            Self::NoVolume => {
                format!("{service} loses any data that it has, since no volume holds it")
            }
            Self::VolumeOfTask => {
                format!("{service} loses what is in a volume that each new task gets empty")
            }
            Self::DoubtfulVolume => {
                format!("{service} loses its data, unless its mount really holds it")
            }
            Self::NewHostname => {
                format!(
                    "{service} starts empty, since it names its data after a hostname that changes"
                )
            }
            Self::UnknownData => format!(
                "{service} may lose what it keeps. If it keeps nothing, state `keeps-nothing` for \
                 it under `workloads`"
            ),
            Self::PausedNode => {
                format!("{service} may run on a paused node, where no new task can start")
            }
            Self::Unpinned => {
                format!("unless {service} is pinned first, a new task may start away from its data")
            }
            Self::DoubtfulPin => {
                format!("{service} may start away from its data if several nodes can run it")
            }
        }
    }

    /// Returns the clause that says when a restart is harmless in spite of this risk.
    fn condition(self, service: &str) -> Message {
        match self {
            Self::NoVolume | Self::VolumeOfTask => message::once_data_is_saved(service),
            Self::DoubtfulVolume => message::if_mount_holds_data(service),
            Self::NewHostname => message::once_hostname_is_fixed(service),
            Self::UnknownData => message::if_nothing_is_kept(service),
            Self::Unpinned => message::once_pinned(service),
            Self::DoubtfulPin => message::if_one_node_fits(service),
            Self::PausedNode => message::once_node_is_active(service),
        }
    }
}

/// Puts the conditions under which a service may be restarted before advice that restarts it.
/// Without `risks`, the advice stays as it is.
pub(crate) fn with_conditions(advice: Message, risks: &[RestartRisk], service: &str) -> Message {
    let conditions = risks.iter().map(|risk| risk.condition(service));
    match joined(conditions, message::both_conditions) {
        Some(condition) => message::on_condition(condition, advice),
        None => advice,
    }
}

impl Swarm {
    /// Returns the ways in which new tasks of a service may lack its data, on the nodes of this
    /// swarm.
    pub(crate) fn restart_risks(&self, service: &Service) -> Vec<RestartRisk> {
        let losing = risk_of_losing(&self.kernel, service);
        let leaving = self
            .may_leave_data(service)
            .then_some(RestartRisk::Unpinned);
        losing.into_iter().chain(leaving).collect()
    }

    /// Whether a new task of a service may start on another node than the one with its data.
    pub(crate) fn may_leave_data(&self, service: &Service) -> bool {
        // A paused node keeps its tasks, so it counts too.
        needs_its_node(&self.kernel, service)
            && !service.spec.mode.is_of_nodes()
            && self.suitable_nodes(service).nth(1).is_some()
    }
}

/// Returns why a new task may lack data even on the node of the old one.
pub(crate) fn risk_of_losing(context: &Context, service: &Service) -> Option<RestartRisk> {
    match kept_data(context, service) {
        KeptData::Nothing => None,
        KeptData::Unknown if has_replaceable_tasks(context, service) => None,
        KeptData::Unknown => Some(RestartRisk::UnknownData),
        KeptData::Data => risk_to_kept_data(context, service),
    }
}

fn risk_to_kept_data(context: &Context, service: &Service) -> Option<RestartRisk> {
    let container = &service.spec.task.container;
    if container.mounts.iter().any(is_volume_of_task) {
        return Some(RestartRisk::VolumeOfTask);
    }

    let of_image = container_data(container).find(|it| it.is_of_image);
    if let Some(DataPlace::Task { is_certain, .. }) = of_image.map(|it| it.place) {
        return Some(if is_certain {
            RestartRisk::NoVolume
        } else {
            RestartRisk::DoubtfulVolume
        });
    }

    match WellKnownImage::of(container.origin()) {
        Some(image) if image.data_path(container).is_some() => {
            risk_to_data_directory(image, container)
        }
        _ => risk_without_known_directory(context, service),
    }
}

/// Looks at the data directory of a well-known image whatever the command is, since a script may
/// start the server too.
fn risk_to_data_directory(
    image: &WellKnownImage,
    container: &ContainerSpec,
) -> Option<RestartRisk> {
    // A version that refuses its mount has never written anything.
    if image.stale_mount(container).is_some_and(|it| it.is_certain) {
        return None;
    }

    match mount_with_all_data(image, container) {
        Some(mount) if mount.kind == MountType::Tmpfs => Some(RestartRisk::NoVolume),
        Some(mount) if fits_only_new_versions(mount, image, container) => {
            Some(RestartRisk::DoubtfulVolume)
        }
        Some(_) if saves_nothing(container) => Some(RestartRisk::DoubtfulVolume),
        Some(_) if image.renames_data(container) => Some(RestartRisk::NewHostname),
        Some(_) => None,
        None if container.mounts.iter().all(|it| it.read_only) => Some(RestartRisk::NoVolume),
        None => Some(RestartRisk::DoubtfulVolume),
    }
}

/// Whether the options of Redis keep all its data in memory, so that a volume stays empty.
fn saves_nothing(container: &ContainerSpec) -> bool {
    let has_option = |option: [&str; 2]| container.args.windows(2).any(|words| words == option);
    has_option(["--save", ""]) && !has_option(["--appendonly", "yes"])
}

/// Whether the tag of a database hides its version, and an older one would keep its data in an
/// anonymous volume below the mount.
fn fits_only_new_versions(
    mount: &Mount,
    image: &WellKnownImage,
    container: &ContainerSpec,
) -> bool {
    let Some(old_path) = image.earlier_data_path() else {
        return false;
    };

    let is_above = is_within(old_path, &mount.target) && !is_within(&mount.target, old_path);
    is_above && tag_version(container.origin()).is_none()
}

/// Judges a service that keeps data by its mounts alone, since its image does not say where.
fn risk_without_known_directory(context: &Context, service: &Service) -> Option<RestartRisk> {
    let container = &service.spec.task.container;
    let data_mounts: Vec<&Mount> = container
        .mounts
        .iter()
        .filter(|mount| is_for_data(mount, container))
        .collect();
    if data_mounts.is_empty() {
        return Some(RestartRisk::NoVolume);
    }

    // The publishers of a database differ in its path, and a mount at the wrong one is common.
    let is_database = has_store_image(container)
        || container_data(container).any(|data| data.kind == DataKind::Database);
    if is_database {
        return Some(RestartRisk::DoubtfulVolume);
    }
    let may_hold_all = |mount: &&Mount| !is_side_folder(mount) && !is_within(&mount.target, "/etc");
    if data_mounts.iter().any(may_hold_all) {
        return None;
    }

    // A mount for logs or settings says nothing about the rest of the container.
    let keeps_more = is_named_as_store(service) || stated_data(context, service).is_some();
    let is_replaceable = has_stateless_image(container) || has_replaceable_tasks(context, service);
    (keeps_more || !is_replaceable).then_some(RestartRisk::DoubtfulVolume)
}

/// Whether a volume is anonymous, is named after its task, or lives in memory.
fn is_volume_of_task(mount: &Mount) -> bool {
    let is_named_after_task = [".Task.ID", ".Task.Name"]
        .iter()
        .any(|it| mount.source.contains(it));
    let ends_with_task =
        mount.source.is_empty() || is_named_after_task || volume_type(mount) == "tmpfs";
    mount.kind == MountType::Volume && !mount.read_only && ends_with_task
}

/// Whether a task of a service would miss files on another node.
pub(crate) fn needs_its_node(context: &Context, service: &Service) -> bool {
    stated_data(context, service) != Some(KeptData::Nothing)
        && may_have_data_on_node(service, &context.shared_paths)
}

/// Whether a service has a mount with files that other nodes are not known to have.
pub(crate) fn may_have_data_on_node(service: &Service, shared: &SharedPaths) -> bool {
    let mut mounts = service.spec.task.container.mounts.iter();
    mounts.any(|mount| match mount.kind {
        _ if is_shared_path(mount, shared) => false,
        // A path such as /mnt/data counts too: its name does not prove that nodes share it.
        _ if may_be_local_data(mount) => true,
        _ if mount.read_only || is_volume_of_task(mount) => false,
        MountType::Bind => !is_system_path(mount),
        // A plugin may keep its volumes on the node, as local-persist does.
        MountType::Volume => !NETWORK_FILE_SYSTEMS
            .iter()
            .any(|it| volume_type(mount).starts_with(it)),
        _ => false,
    })
}

fn volume_type(mount: &Mount) -> &str {
    let options = &mount.options.volume_driver_opts;
    options.get("type").map_or("", String::as_str)
}
