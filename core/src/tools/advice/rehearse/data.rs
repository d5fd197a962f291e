//! What the rules about specs ask of the data of a service, and whether the nodes share its mount.

use crate::state::context::{Context, SharedPaths};
use crate::state::engine::WellKnownImage;
use crate::state::model::{Mount, Service};
use crate::swarm::container_data::{DataKind, DataPlace, container_data};
use crate::swarm::kept_data::{
    KeptData, has_replaceable_tasks, is_for_data, is_named_as_store, is_side_folder, stated_data,
};
use crate::swarm::local_data::{host_path, is_local_volume, is_written_storage};

/// The well-known images of which several containers may share their data.
const SHARING_IMAGES: [&str; 2] = ["registry", "wordpress"];
/// The folders in which two tasks of an application may well write their files side by side.
const PLAIN_FILE_FOLDERS: [&str; 8] = [
    "assets", "files", "html", "media", "public", "static", "uploads", "www",
];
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

/// Whether a service may keep data that only one process may have open. An unknown program does,
/// unless its mounts or the way it is deployed suggest plain files.
pub(crate) fn needs_single_writer(context: &Context, service: &Service) -> bool {
    if let Some(stated) = stated_data(context, service) {
        return stated == KeptData::Data;
    }

    let container = &service.spec.task.container;
    if data_mount(service).is_some() {
        return true;
    }
    if WellKnownImage::of(container.origin()).is_some() {
        return false;
    }

    let may_hold_database = |mount: &Mount| {
        let mut folders = mount.target.split('/');
        let holds_plain_files = folders.any(|folder| PLAIN_FILE_FOLDERS.contains(&folder));
        is_for_data(mount, container) && !is_side_folder(mount) && !holds_plain_files
    };
    is_named_as_store(service)
        || !has_replaceable_tasks(context, service)
            && container.mounts.iter().any(may_hold_database)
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
