//! Whether the data of a service is known to outlast its tasks.
//!
//! A finding needs evidence of data. Here it is the other way round: whatever a task can write to a
//! mount or to the data directory of its image is at risk, unless the spec shows that it is kept.

use super::TrialCluster;
use crate::state::constraint::{Constraint, Operator};
use crate::state::context::{SharedPaths, is_within};
use crate::state::engine::WellKnownImage;
use crate::state::model::{Availability, ContainerSpec, Mount, MountType, NodeRole, Service};
use crate::swarm::Swarm;
use crate::swarm::container_data::{DataPlace, container_data, mount_with_all_data};
use crate::swarm::local_data::{is_shared_path, may_be_local_data};
use crate::tools::rehearse::mount_fits_only_new_versions;

/// The beginnings of the volume types whose files are on a server.
const NETWORK_FILE_SYSTEMS: [&str; 5] = ["ceph", "cifs", "glusterfs", "nfs", "smb"];
/// The folders that services mount to reach or watch their host, and not to keep data.
const SYSTEM_FOLDERS: &str =
    "/bin /boot /dev /etc /lib /proc /run /sbin /sys /usr /var/lib/docker /var/run";

/// Why the new task of a service may lack the data of the old one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RestartRisk {
    NoVolume,
    /// Each task gets a volume of its own.
    VolumeOfTask,
    /// The spec does not show whether a mount holds the data.
    DoubtfulVolume,
    /// The image is unknown, but its name, a variable or a port suggests a database.
    PossibleDatabase,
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
            Self::PossibleDatabase => {
                format!("{service} may be a database, and no mount is known to hold its data")
            }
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
}

/// How much is known about the real nodes on which a service can run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NodeKnowledge {
    /// The real nodes are those of the simulation.
    Exact,
    /// The numbers of managers and workers are stated, but their names and labels are generated.
    Counts,
    Guessed,
}

impl TrialCluster<'_> {
    /// Returns why a new task may start on another node than the one with its data.
    pub(super) fn risk_of_leaving(&self, service: &Service) -> Option<RestartRisk> {
        if !may_have_data_on_node(service, &self.swarm().kernel.shared_paths)
            || service.spec.mode.is_of_nodes()
        {
            return None;
        }
        // A paused node keeps its tasks, so it counts too.
        if self.swarm().suitable_nodes(service).nth(1).is_some() {
            return Some(RestartRisk::Unpinned);
        }

        let texts = service.spec.task.placement.constraints.iter();
        let constraints: Vec<Constraint> = texts.flat_map(|it| Constraint::parse(it)).collect();
        let has_one_node = match self.input.node_knowledge(service.name()) {
            NodeKnowledge::Exact => true,
            NodeKnowledge::Counts => {
                let nodes = self.swarm().kernel.store.nodes();
                let with_role = nodes.filter(|node| allows_role(&constraints, node.role));
                with_role.count() <= 1
            }
            NodeKnowledge::Guessed => false,
        };
        let stays = has_one_node || constraints.iter().any(names_one_node);
        (!stays).then_some(RestartRisk::DoubtfulPin)
    }
}

/// Returns a risk if a task may be on a paused node, and its successor could run nowhere else, or
/// only without its data.
pub(crate) fn risk_of_waiting(swarm: &Swarm, service: &Service) -> Option<RestartRisk> {
    // The update of a global service skips paused nodes.
    if service.spec.mode.is_of_nodes() || !has_paused_node(swarm, service) {
        return None;
    }

    let needs_its_node = may_have_data_on_node(service, &swarm.kernel.shared_paths)
        || swarm.eligible_nodes(service).next().is_none();
    needs_its_node.then_some(RestartRisk::PausedNode)
}

/// Whether a node within the constraints of a service is paused.
pub(super) fn has_paused_node(swarm: &Swarm, service: &Service) -> bool {
    let mut nodes = swarm.suitable_nodes(service);
    nodes.any(|node| node.spec.availability == Availability::Pause)
}

fn names_one_node(constraint: &Constraint) -> bool {
    let key = constraint.key().to_ascii_lowercase();
    constraint.operator() == Operator::Equal && matches!(&*key, "node.hostname" | "node.id")
}

fn allows_role(constraints: &[Constraint], role: NodeRole) -> bool {
    constraints
        .iter()
        .filter(|constraint| constraint.key().eq_ignore_ascii_case("node.role"))
        .all(|constraint| {
            let names_role = constraint.value().eq_ignore_ascii_case(role.as_str());
            names_role == (constraint.operator() == Operator::Equal)
        })
}

/// Returns why a new task may lack data even on the node of the old one.
pub(super) fn risk_of_losing(service: &Service) -> Option<RestartRisk> {
    let container = &service.spec.task.container;
    if container.mounts.iter().any(is_volume_of_task) {
        return Some(RestartRisk::VolumeOfTask);
    }

    match container_data(container)
        .find(|it| it.is_of_image)
        .map(|it| it.place)
    {
        Some(DataPlace::Task {
            is_certain: true, ..
        }) => Some(RestartRisk::NoVolume),
        Some(DataPlace::Task { .. }) => Some(RestartRisk::DoubtfulVolume),
        _ if mount_fits_only_new_versions(service) => Some(RestartRisk::DoubtfulVolume),
        _ => risk_to_data_directory(container),
    }
}

/// Looks at the data directory of a well-known image whatever the command is, since a script may
/// start the server too.
fn risk_to_data_directory(container: &ContainerSpec) -> Option<RestartRisk> {
    let image = WellKnownImage::of(container.origin())?;
    image.data_path(container)?;
    // A version that refuses its mount has never written anything.
    if image.stale_mount(container).is_some_and(|it| it.is_certain) {
        return None;
    }

    match mount_with_all_data(image, container) {
        Some(mount) if mount.kind == MountType::Tmpfs => Some(RestartRisk::NoVolume),
        Some(_) => None,
        None if container.mounts.iter().all(|it| it.read_only) => Some(RestartRisk::NoVolume),
        None => Some(RestartRisk::DoubtfulVolume),
    }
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

/// Whether a service has a mount with files that other nodes are not known to have.
pub(crate) fn may_have_data_on_node(service: &Service, shared: &SharedPaths) -> bool {
    service
        .spec
        .task
        .container
        .mounts
        .iter()
        .any(|mount| match mount.kind {
            _ if is_shared_path(mount, shared) => false,
            // A path such as /mnt/data counts too: its name does not prove that nodes share it.
            _ if may_be_local_data(mount) => true,
            _ if mount.read_only || is_volume_of_task(mount) => false,
            MountType::Bind => !SYSTEM_FOLDERS
                .split(' ')
                .any(|it| is_within(&mount.source, it)),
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
