//! What the rules about specs ask of the data of a service, and whether the nodes share its mount.

use super::is_stateful;
use crate::state::context::{SharedPaths, is_within};
use crate::state::engine::{WellKnownImage, tag_version};
use crate::state::model::{Mount, Service};
use crate::swarm::container_data::{DataKind, DataPlace, container_data};
use crate::swarm::local_data::{host_path, is_local_volume, is_written_storage};

/// The well-known images of which several containers may share their data.
const SHARING_IMAGES: [&str; 2] = ["registry", "wordpress"];
/// Words in the path of a host which suggest that all nodes mount it from one server.
const SHARED_PATH_WORDS: [&str; 8] = [
    "ceph", "efs", "gluster", "mnt", "nas", "nfs", "share", "storage",
];

/// Which nodes see the same files through a mount.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum StorageReach {
    OneNode,
    /// A path of the host whose name suggests a file server.
    ProbablyAllNodes,
    AllNodes,
}

impl StorageReach {
    pub(crate) fn of_mount(mount: &Mount, shared: &SharedPaths) -> Self {
        match host_path(mount) {
            Some(path) if shared.contains(path) => Self::AllNodes,
            Some(path) if seems_shared(path) => Self::ProbablyAllNodes,
            Some(_) => Self::OneNode,
            None if is_local_volume(mount) => Self::OneNode,
            None => Self::AllNodes,
        }
    }
}

/// The data directory of a database that no mount holds.
pub(crate) struct UnsavedData<'s> {
    pub(crate) path: &'s str,
    /// False if a variable, an argument or a config may move the data into a mount.
    pub(crate) is_certain: bool,
}

/// Whether the name of a host's path suggests that all nodes mount it from one server.
pub(crate) fn seems_shared(path: &str) -> bool {
    let is_shared = |part: &str| SHARED_PATH_WORDS.iter().any(|it| part.starts_with(it));
    path.starts_with('/')
        && path
            .to_ascii_lowercase()
            .split(['/', '-', '_'])
            .any(is_shared)
}

/// Returns the volume or the host's path with the data of a well-known database.
pub(crate) fn database_mount(service: &Service) -> Option<&Mount> {
    let container = &service.spec.task.container;
    let image = WellKnownImage::of(container.origin())?;
    if SHARING_IMAGES.contains(&image.name) {
        return None;
    }

    let data = container_data(container).find(|it| it.is_of_image)?;
    data.mount().filter(|it| is_written_storage(it))
}

/// Returns the mount with the data of a database, also of one whose image is not known.
pub(super) fn data_mount(service: &Service) -> Option<&Mount> {
    database_mount(service).or_else(|| {
        container_data(&service.spec.task.container)
            .filter(|data| data.kind == DataKind::Database)
            .filter_map(|data| data.mount())
            .find(|mount| is_written_storage(mount))
    })
}

/// Whether a service keeps data that only one process may have open, as far as its spec shows.
pub(crate) fn is_database(service: &Service) -> bool {
    let image = WellKnownImage::of(service.spec.task.container.origin());
    data_mount(service).is_some() || image.is_none() && is_stateful(service)
}

/// Finds a well-known database whose data is lost with each task.
pub(crate) fn unsaved_data(service: &Service) -> Option<UnsavedData<'_>> {
    let data = container_data(&service.spec.task.container)
        .find(|it| it.is_of_image && it.kind == DataKind::Database)?;
    match data.place {
        DataPlace::Task { path, is_certain } => Some(UnsavedData { path, is_certain }),
        DataPlace::Mount(_) => None,
    }
}

/// Whether the tag of a database hides its version, and an older one would keep its data in an
/// anonymous volume below the mount.
pub(crate) fn mount_fits_only_new_versions(service: &Service) -> bool {
    let container = &service.spec.task.container;
    let Some(old_path) =
        WellKnownImage::of(container.origin()).and_then(WellKnownImage::earlier_data_path)
    else {
        return false;
    };
    let Some(mount) = database_mount(service) else {
        return false;
    };

    let is_above = is_within(old_path, &mount.target) && !is_within(&mount.target, old_path);
    is_above && tag_version(container.origin()).is_none()
}
