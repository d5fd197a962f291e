//! Says whether a service keeps data, keeps nothing, or whether that is unknown, and whether it may
//! have a second task.
//!
//! No list can name every image that keeps data. So advice that replaces or doubles a task needs
//! evidence that this is harmless, and a service without evidence is unknown. The names here only
//! turn "unknown" into "keeps data". Do not add products to them.

use super::container_data::is_configuration;
use super::local_data::{host_path, may_have_local_data};
use crate::state::context::{Context, StackFileSigns, WorkloadTrait, is_within, name_in_stack};
use crate::state::engine::{ImageRole, WellKnownImage, image_name};
use crate::state::model::{ContainerSpec, Mount, MountType, Service, ServiceMode};

/// The endings of the words by which a name says that it is a store, as `db` and `rabbitmq` do.
const STORE_ENDINGS: [&str; 8] = [
    "broker", "cache", "database", "db", "mq", "queue", "sql", "store",
];
/// The folders of a host that hold devices and sockets, and never data.
const RUNTIME_FOLDERS: [&str; 5] = ["/dev", "/proc", "/run", "/sys", "/var/run"];
/// The folders that services mount to reach or watch their host. A program may keep its data in a
/// folder of its own below them.
const SYSTEM_FOLDERS: [&str; 7] = [
    "/bin",
    "/boot",
    "/etc",
    "/lib",
    "/sbin",
    "/usr",
    "/var/lib/docker",
];
/// The folders in a container that a program writes to beside its real data.
const SIDE_FOLDERS: [&str; 7] = ["backup", "backups", "cache", "log", "logs", "temp", "tmp"];

/// Whether a new task of a service would miss something that the old one has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum KeptData {
    Nothing,
    Data,
    Unknown,
}

/// Returns what a service keeps, in memory or on disk. The owner's statement wins.
pub(crate) fn kept_data(context: &Context, service: &Service) -> KeptData {
    if let Some(stated) = stated_data(context, service) {
        return stated;
    }

    let container = &service.spec.task.container;
    let has_data_mount = container.mounts.iter().any(|it| is_for_data(it, container));
    if has_data_mount || is_named_as_store(service) {
        KeptData::Data
    } else if has_stateless_image(container) {
        KeptData::Nothing
    } else {
        KeptData::Unknown
    }
}

/// Returns what the owner states that a service keeps.
pub(crate) fn stated_data(context: &Context, service: &Service) -> Option<KeptData> {
    let workloads = &context.workloads;
    if workloads.states(service, WorkloadTrait::KeepsNothing) {
        Some(KeptData::Nothing)
    } else if workloads.states(service, WorkloadTrait::KeepsData) {
        Some(KeptData::Data)
    } else {
        None
    }
}

/// Whether the owner treats the tasks of a service as replaceable: there are several, or each
/// release builds a new image.
pub(crate) fn has_replaceable_tasks(context: &Context, service: &Service) -> bool {
    matches!(service.spec.mode, ServiceMode::Replicated { replicas: 2.. })
        || file_signs(context, service).is_built
}

/// Whether one more task of a service does harm.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum FurtherTask {
    Harmless,
    /// It is harmless if the service keeps nothing, which only its owner knows.
    Unknown,
    #[default]
    RuledOut,
}

impl FurtherTask {
    /// Judges a new task that runs beside the old one during a start-first update.
    pub(crate) fn in_update(context: &Context, service: &Service) -> Self {
        if context.workloads.states(service, WorkloadTrait::NeverTwice) {
            return Self::RuledOut;
        }

        match service.spec.mode {
            ServiceMode::Replicated { replicas: 2.. } => Self::Harmless,
            _ if file_signs(context, service).insists_on_one_task => Self::RuledOut,
            ServiceMode::Replicated { replicas: 1 } => match kept_data(context, service) {
                KeptData::Nothing => Self::Harmless,
                KeptData::Unknown => Self::Unknown,
                KeptData::Data => Self::RuledOut,
            },
            _ => Self::RuledOut,
        }
    }

    /// Judges one more replica. On another node, it would not see the files of this one.
    pub(crate) fn as_replica(context: &Context, service: &Service) -> Self {
        let is_store = match stated_data(context, service) {
            Some(stated) => stated == KeptData::Data,
            None => is_named_as_store(service),
        };
        if is_store || may_have_local_data(&service.spec.task) {
            return Self::RuledOut;
        }
        Self::in_update(context, service)
    }
}

fn file_signs(context: &Context, service: &Service) -> StackFileSigns {
    let signs = context.stack_file_signs.get(service.name());
    signs.copied().unwrap_or_default()
}

/// Whether the image or the name of a service says that it keeps data, whatever it mounts. A
/// well-known image outweighs the name, as for an HAProxy that is called `db`.
pub(crate) fn is_named_as_store(service: &Service) -> bool {
    let container = &service.spec.task.container;
    image_keeps_data(container)
        || has_store_word(name_in_stack(service)) && !has_stateless_image(container)
}

/// Whether an image is that of a store, or a well-known one with a data directory.
pub(crate) fn image_keeps_data(container: &ContainerSpec) -> bool {
    let image = WellKnownImage::of(container.origin());
    has_store_image(container) || image.is_some_and(|it| it.data_path(container).is_some())
}

/// Whether the name of an image is that of a database, a cache or a queue, from any publisher.
pub(crate) fn has_store_image(container: &ContainerSpec) -> bool {
    has_store_word(image_name(container.origin()))
}

fn has_store_word(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    let mut words = name.split(|letter: char| !letter.is_ascii_alphabetic());
    words.any(|word| {
        STORE_ENDINGS.iter().any(|ending| word.ends_with(ending))
            || WellKnownImage::of(word).is_some_and(|it| it.role == Some(ImageRole::Store))
    })
}

/// Whether a container runs an image that is well known to keep nothing.
pub(super) fn has_stateless_image(container: &ContainerSpec) -> bool {
    // A Traefik that obtains certificates stores them in its container.
    let settings = container.command.iter().chain(&container.args);
    let obtains_certificates = settings
        .chain(&container.env)
        .any(|setting| setting.to_ascii_lowercase().contains("acme."))
        || container.env.iter().any(|entry| entry.contains("_ACME_"));

    let image = WellKnownImage::of(container.origin());
    image.is_some_and(|it| it.role == Some(ImageRole::Stateless))
        && !obtains_certificates
        && !has_unread_traefik_settings(container)
}

/// Whether Traefik takes its options from a file, in which it may be told to obtain certificates.
fn has_unread_traefik_settings(container: &ContainerSpec) -> bool {
    let files = container
        .runtime
        .configs
        .iter()
        .chain(&container.runtime.secrets);
    let mounts = container.mounts.iter().map(|it| &it.target);
    let mut targets = files.map(|it| &it.target).chain(mounts);

    let is_settings = |path: &String| {
        let name = path
            .trim_end_matches('/')
            .rsplit('/')
            .next()
            .unwrap_or_default();
        name.split('.').next() == Some("traefik")
    };
    let names_file = |word: &String| word.to_ascii_lowercase().starts_with("--configfile");
    image_name(container.origin()) == "traefik"
        && (targets.any(is_settings) || container.args.iter().any(names_file))
}

/// Whether a container may write data to a mount. A `tmpfs`, a system path and a file of settings
/// hold none.
pub(crate) fn is_for_data(mount: &Mount, container: &ContainerSpec) -> bool {
    match mount.kind {
        _ if mount.read_only => false,
        MountType::Volume | MountType::Cluster => true,
        MountType::Bind => !is_system_path(mount) && !is_configuration(mount, container),
        _ => false,
    }
}

/// Whether a bind mount shows the host itself to a container.
pub(super) fn is_system_path(mount: &Mount) -> bool {
    let is_below = |folders: &[&str]| folders.iter().any(|it| is_within(&mount.source, it));
    let is_on_every_host = host_path(mount).is_none();
    mount.source == "/"
        || is_below(&RUNTIME_FOLDERS)
        || is_on_every_host && is_below(&SYSTEM_FOLDERS)
}

/// Whether a mount is for logs, backups or the like. It then does not show where a program keeps
/// its real data.
pub(crate) fn is_side_folder(mount: &Mount) -> bool {
    let mut folders = mount.target.split('/');
    folders.any(|folder| SIDE_FOLDERS.contains(&folder))
}
