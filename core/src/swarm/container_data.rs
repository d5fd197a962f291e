//! Says what is data in a container, and where it lies. The rules about specs and the account of a
//! run both ask [`container_data`], so they agree.

use super::local_data::{is_local_data, is_written_storage, may_be_local_data};
use crate::state::context::{SharedPaths, is_within};
use crate::state::engine::{WellKnownImage, image_name};
use crate::state::model::{ContainerSpec, Mount, MountType};

/// The well-known databases that hardly ever serve as a mere cache.
const DURABLE_IMAGES: [&str; 5] = ["elasticsearch", "mariadb", "mongo", "mysql", "postgres"];
/// The well-known images that declare no `VOLUME`, so that a mount above their data holds it.
const IMAGES_WITHOUT_VOLUME: [&str; 2] = ["elasticsearch", "grafana/grafana"];
/// Where databases keep their data, also in images that are built on the well-known ones.
const DATABASE_PATHS: [&str; 3] = ["/data/db", "/var/lib/mysql", "/var/lib/postgresql"];
/// What follows the last dot in the names of settings, scripts, keys and sockets, as in `conf.d`.
const CONFIGURATION_ENDINGS: &str = "Caddyfile cfg cnf conf crt d env hcl htpasswd ini key pem \
    properties sh sock template toml xml yaml yml";
/// Words in the paths at which proxies store the certificates that they have obtained.
const CERTIFICATE_STORE_WORDS: [&str; 2] = ["acme", "letsencrypt"];

/// The variables whose values say whether Grafana or Elasticsearch keeps data of its own.
pub(crate) const DATA_SETTINGS: [&str; 4] = [
    "GF_DATABASE_TYPE",
    "GF_DATABASE_URL",
    "node.data",
    "node.roles",
];

/// What a spec shows about the worth of some data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DataKind {
    Database,
    /// Data that its owner may be willing to lose, such as that of Redis or of an anonymous volume.
    PossibleCache,
    /// Other files, which were worth a named volume or a path of the host to their owner.
    Files,
}

/// Where some data lies.
#[derive(Clone, Copy)]
pub(crate) enum DataPlace<'c> {
    /// In a mount that outlives the task.
    Mount(&'c Mount),
    /// In the container or in an anonymous volume, so that the next task starts without it.
    Task {
        path: &'c str,
        /// False if a variable, an argument or a config may move the data into a mount.
        is_certain: bool,
    },
}

/// Something that a container writes, and that the next one would miss.
#[derive(Clone, Copy)]
pub(crate) struct ContainerData<'c> {
    pub(crate) kind: DataKind,
    pub(crate) place: DataPlace<'c>,
    /// Whether a well-known image keeps its data here. Otherwise only a mount suggests data.
    pub(crate) is_of_image: bool,
}

impl<'c> ContainerData<'c> {
    pub(crate) const fn mount(&self) -> Option<&'c Mount> {
        match self.place {
            DataPlace::Mount(mount) => Some(mount),
            DataPlace::Task { .. } => None,
        }
    }

    /// Whether the data is known to be on the node of its task, and on no other.
    pub(crate) fn is_local(&self, shared: &SharedPaths) -> bool {
        match self.place {
            DataPlace::Mount(mount) => is_local_data(mount, shared),
            DataPlace::Task { is_certain, .. } => is_certain,
        }
    }

    fn is_in(&self, mount: &Mount) -> bool {
        match self.place {
            DataPlace::Mount(holder) => holder.target == mount.target,
            DataPlace::Task { path, .. } => is_anonymous(mount) && is_within(&mount.target, path),
        }
    }
}

/// Returns the data of a container: that of its image, and then that in its other mounts.
pub(crate) fn container_data(container: &ContainerSpec) -> impl Iterator<Item = ContainerData<'_>> {
    let of_image = image_data(container);
    let of_mounts = container
        .mounts
        .iter()
        .filter(move |mount| !of_image.is_some_and(|data| data.is_in(mount)))
        .filter_map(|mount| mounted_data(mount, container));
    of_image.into_iter().chain(of_mounts)
}

/// Whether a container has data that stays on its node when its task moves.
pub(crate) fn leaves_data_behind(container: &ContainerSpec, shared: &SharedPaths) -> bool {
    container_data(container).any(|data| data.mount().is_some() && data.is_local(shared))
}

/// Returns the data directory of a well-known image.
fn image_data(container: &ContainerSpec) -> Option<ContainerData<'_>> {
    let original = WellKnownImage::of(container.origin());
    // Look a database up by its bare name, so that bitnami/mysql counts as mysql.
    let database = WellKnownImage::of(image_name(container.origin()))
        .filter(|it| DURABLE_IMAGES.contains(&it.name));
    let image = original.or(database)?;
    let path = image.data_path(container)?;
    if !keeps_data(image, container) {
        return None;
    }

    let holder = holding_mount(image, container).filter(|it| !is_anonymous(it));
    // A database without a volume fails `lint`, so the name of a mount is not enough to rule it
    // out.
    let mut other_places = container.mounts.iter().filter(|mount| {
        may_hold_data(mount) && (database.is_some() || !is_configuration(mount, container))
    });
    // The image of another publisher may keep its data at a path of its own.
    if original.is_none() && (holder.is_some() || other_places.clone().next().is_some()) {
        return None;
    }

    let place = match holder {
        // A tmpfs is lost with its task on purpose.
        Some(mount) if mount.kind == MountType::Tmpfs => return None,
        Some(mount) => DataPlace::Mount(mount),
        None => DataPlace::Task {
            path,
            is_certain: !other_places.any(|it| may_move_data_to(it, image, container)),
        },
    };
    let kind = match database {
        Some(_) => DataKind::Database,
        None => DataKind::PossibleCache,
    };
    Some(ContainerData {
        kind,
        place,
        is_of_image: true,
    })
}

/// Returns the data in a mount, as far as the mount itself shows any.
fn mounted_data<'c>(mount: &'c Mount, container: &ContainerSpec) -> Option<ContainerData<'c>> {
    let place = if is_anonymous(mount) && !mount.read_only {
        DataPlace::Task {
            path: &mount.target,
            // With driver options, each new volume may show the same files of a server.
            is_certain: mount.options.volume_driver_opts.is_empty(),
        }
    } else if may_be_local_data(mount) || is_written_storage(mount) {
        DataPlace::Mount(mount)
    } else {
        return None;
    };

    let kind = if DATABASE_PATHS.iter().any(|it| is_within(&mount.target, it)) {
        DataKind::Database
    } else if is_anonymous(mount) {
        DataKind::PossibleCache
    } else if is_configuration(mount, container) {
        return None;
    } else {
        DataKind::Files
    };
    Some(ContainerData {
        kind,
        place,
        is_of_image: false,
    })
}

/// Whether the name of a bind mount says that the host provides it to the container. Few people
/// mark such a mount as read-only.
pub(super) fn is_configuration(mount: &Mount, container: &ContainerSpec) -> bool {
    let target = mount.target.trim_end_matches('/');
    let stores_certificates = CERTIFICATE_STORE_WORDS.iter().any(|it| target.contains(it));
    if mount.kind != MountType::Bind || stores_certificates {
        return false;
    }

    let name = target.rsplit('/').next().unwrap_or(target);
    let ending = name.rsplit('.').next().unwrap_or(name);
    let is_settings_file = name.starts_with("config.") || name.contains("settings.");
    // Other programs may keep data below /etc, as Pi-hole does.
    let is_etc_of_known_image =
        target.contains("/etc/") && WellKnownImage::of(container.origin()).is_some();

    CONFIGURATION_ENDINGS.split(' ').any(|it| it == ending)
        || is_settings_file
        || is_etc_of_known_image
        || target.starts_with("/docker-entrypoint")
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

/// Whether a container runs the image's server, and its variables leave the data with that server.
fn keeps_data(image: &WellKnownImage, container: &ContainerSpec) -> bool {
    let [database_type, database_url, has_data, roles] =
        DATA_SETTINGS.map(|name| variable(container, name));
    let has_outside_database = [database_type, database_url]
        .iter()
        .flatten()
        .any(|it| !it.is_empty() && !it.starts_with("sqlite"));
    let lacks_data_role = has_data == Some("false") || roles.is_some_and(|it| !it.contains("data"));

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

/// Returns the mount that holds the whole data directory of a well-known image.
pub(crate) fn mount_with_all_data<'c>(
    image: &WellKnownImage,
    container: &'c ContainerSpec,
) -> Option<&'c Mount> {
    let path = chosen_path(image, container).or(image.data_path(container))?;
    holding_mount(image, container).filter(|mount| is_within(path, &mount.target))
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
