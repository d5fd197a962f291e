//! Where a service keeps its data: which mount holds it, and whether the nodes share that mount.

use super::is_stateful;
use crate::state::engine::{WellKnownImage, image_name, tag_version};
use crate::state::model::{ContainerSpec, Mount, MountType, Service};
use crate::swarm::local_data::{host_path, is_local_volume, is_written_storage};

/// The well-known images of which several containers may share their data.
const SHARING_IMAGES: [&str; 2] = ["registry", "wordpress"];
/// The well-known databases that hardly ever serve as a mere cache.
const DURABLE_IMAGES: [&str; 5] = ["elasticsearch", "mariadb", "mongo", "mysql", "postgres"];
/// The well-known images that declare no `VOLUME`, so that a mount above their data holds it.
const IMAGES_WITHOUT_VOLUME: [&str; 2] = ["elasticsearch", "grafana/grafana"];
/// Where databases keep their data, also in images that are built on the well-known ones.
const DATABASE_PATHS: [&str; 3] = ["/data/db", "/var/lib/mysql", "/var/lib/postgresql"];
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
    pub(crate) fn of_mount(mount: &Mount) -> Self {
        match host_path(mount) {
            Some(path) if seems_shared(path) => Self::ProbablyAllNodes,
            Some(_) => Self::OneNode,
            None if is_local_volume(mount) => Self::OneNode,
            None => Self::AllNodes,
        }
    }
}

/// The data directory of a database that no mount holds.
pub(crate) struct UnsavedData {
    pub(crate) path: &'static str,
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
    if SHARING_IMAGES.contains(&image.name) || !keeps_data(image, container) {
        return None;
    }
    holding_mount(image, container).filter(|it| is_written_storage(it))
}

/// Returns the mount with the data of a database, also of one whose image is not known.
pub(super) fn data_mount(service: &Service) -> Option<&Mount> {
    let holds_data = |mount: &&Mount| {
        is_written_storage(mount) && DATABASE_PATHS.iter().any(|it| is_within(&mount.target, it))
    };
    database_mount(service).or_else(|| service.spec.task.container.mounts.iter().find(holds_data))
}

/// Whether a service keeps data that only one process may have open, as far as its spec shows.
pub(crate) fn is_database(service: &Service) -> bool {
    let image = WellKnownImage::of(service.spec.task.container.origin());
    data_mount(service).is_some() || image.is_none() && is_stateful(service)
}

/// Finds a database whose data is lost with each task.
pub(crate) fn unsaved_data(service: &Service) -> Option<UnsavedData> {
    let container = &service.spec.task.container;
    // Look the image up by its bare name, so that bitnami/mysql counts as mysql.
    let image = WellKnownImage::of(image_name(container.origin()))
        .filter(|it| DURABLE_IMAGES.contains(&it.name) && keeps_data(it, container))?;
    let path = image.data_path(container)?;

    // An anonymous volume is lost with its task. A tmpfs is too, but on purpose, so it is not
    // reported.
    if holding_mount(image, container).is_some_and(|it| !is_anonymous(it)) {
        return None;
    }

    let other_places: Vec<&Mount> = container
        .mounts
        .iter()
        .filter(|mount| may_hold_data(mount))
        .collect();
    // The image of another publisher may keep its data at a path of its own.
    let has_other_publisher = WellKnownImage::of(container.origin()).is_none();
    if has_other_publisher && !other_places.is_empty() {
        return None;
    }

    let may_be_moved = other_places
        .iter()
        .any(|it| may_move_data_to(it, image, container));
    Some(UnsavedData {
        path,
        is_certain: !may_be_moved,
    })
}

fn is_anonymous(mount: &Mount) -> bool {
    mount.kind == MountType::Volume && mount.source.is_empty()
}

/// Whether a database could keep its data in a mount, unlike in one for init scripts or settings.
fn may_hold_data(mount: &Mount) -> bool {
    let is_for_setup =
        mount.target.starts_with("/docker-entrypoint") || is_within(&mount.target, "/etc");
    !mount.read_only && !is_anonymous(mount) && !is_for_setup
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

/// Whether a container runs the image's server, and its variables leave the data with that server.
fn keeps_data(image: &WellKnownImage, container: &ContainerSpec) -> bool {
    let has_outside_database = ["GF_DATABASE_TYPE", "GF_DATABASE_URL"]
        .iter()
        .filter_map(|name| variable(container, name))
        .any(|it| !it.is_empty() && !it.starts_with("sqlite"));
    let lacks_data_role = variable(container, "node.data") == Some("false")
        || variable(container, "node.roles").is_some_and(|it| !it.contains("data"));

    image.starts_server(container) && !has_outside_database && !lacks_data_role
}

/// Returns the mount that holds the data of a well-known image, or else one with a part of it.
fn holding_mount<'c>(image: &WellKnownImage, container: &'c ContainerSpec) -> Option<&'c Mount> {
    let default_path = image.data_path(container)?;
    let path = chosen_path(image, container).unwrap_or(default_path);
    let writable = || container.mounts.iter().filter(|it| !it.read_only);

    // Docker puts an anonymous volume where the image declares one, which hides any mount above it.
    let is_in_declared =
        is_within(path, default_path) && !IMAGES_WITHOUT_VOLUME.contains(&image.name);
    writable()
        .filter(|it| is_within(path, &it.target))
        .filter(|it| !is_in_declared || is_within(&it.target, default_path))
        .max_by_key(|it| it.target.len())
        .or_else(|| writable().find(|it| is_within(&it.target, path)))
}

/// Returns the data directory that a variable such as `PGDATA` names.
fn chosen_path<'c>(image: &WellKnownImage, container: &'c ContainerSpec) -> Option<&'c str> {
    variable(container, image.data_variable()?).filter(|it| it.starts_with('/'))
}

fn may_move_data_to(mount: &Mount, image: &WellKnownImage, container: &ContainerSpec) -> bool {
    let has_variable = image
        .data_variable()
        .is_some_and(|it| variable(container, it).is_some());
    let mut settings = container.env.iter().chain(&container.args);
    let is_named = settings.any(|it| it.contains(mount.target.trim_end_matches('/')));

    let is_config = |mount: &Mount| {
        ["conf", ".cnf", "/etc/mysql"]
            .iter()
            .any(|part| mount.target.contains(part))
    };
    let has_config =
        !container.runtime.configs.is_empty() || container.mounts.iter().any(is_config);

    has_variable || is_named || has_config
}

fn variable<'c>(container: &'c ContainerSpec, name: &str) -> Option<&'c str> {
    container
        .env
        .iter()
        .find_map(|it| it.strip_prefix(name)?.strip_prefix('='))
}

/// Whether a path is a folder or lies below it.
fn is_within(path: &str, folder: &str) -> bool {
    let remainder = path.strip_prefix(folder.trim_end_matches('/'));
    remainder.is_some_and(|it| it.is_empty() || it.starts_with('/'))
}
