//! What is on the nodes beside tasks: networks, volumes and standalone containers.

use serde::Serialize;

use super::slot_mates;
use crate::base::ids::NodeId;
use crate::base::time::SimTime;
use crate::node::agent::stays_on_node;
use crate::state::model::{MountType, Network, Task, TaskState};
use crate::swarm::Swarm;

/// A network of the swarm.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct NetworkSight {
    /// The network's name.
    pub name: String,
    /// The network's first subnet, if it has one.
    pub subnet: Option<String>,
    /// The tasks in the network that have not ended.
    pub members: Vec<NetworkMember>,
}

/// A task in a network.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct NetworkMember {
    /// The task's number.
    pub task: u32,
    /// The task's IP address in the network.
    pub address: String,
}

/// A volume of a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct VolumeSight {
    /// The number of the volume's node.
    pub node: u32,
    /// The volume's name.
    pub name: String,
    /// Whether a running container has mounted the volume.
    pub is_used: bool,
    /// Whether the volume's data stays on this node unused, while a container on another node uses
    /// a volume of the same name.
    pub is_left_behind: bool,
    /// Whether the volume was created empty for a replica whose data is on another node.
    pub lacks_earlier_data: bool,
}

/// A container that no task manages.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct StandaloneSight {
    /// The number of the container's node.
    pub node: u32,
    /// The container's name.
    pub name: String,
    /// The container's image.
    pub image: String,
    /// Whether the container runs.
    pub is_running: bool,
}

pub(super) fn networks(swarm: &Swarm) -> Vec<NetworkSight> {
    swarm
        .kernel
        .store
        .networks()
        .filter(|network| !network.spec.ingress && network.driver() == "overlay")
        .map(|network| NetworkSight {
            name: network.name().to_owned(),
            subnet: network.ipam.first().map(|it| it.subnet.clone()),
            members: members(swarm, network),
        })
        .collect()
}

fn members(swarm: &Swarm, network: &Network) -> Vec<NetworkMember> {
    swarm
        .kernel
        .store
        .tasks()
        .filter(|task| task.status.state <= TaskState::Running)
        .filter_map(|task| {
            let attachment = task
                .networks
                .iter()
                .find(|it| it.network.id == network.id)?;
            Some(NetworkMember {
                task: task.id.0,
                address: attachment.address?.address.to_string(),
            })
        })
        .collect()
}

pub(super) fn volumes(swarm: &Swarm) -> Vec<VolumeSight> {
    let context = &swarm.kernel;
    let mut mounted: Vec<(NodeId, &str)> = Vec::new();
    let mut present = Vec::new();
    for node in context.store.nodes() {
        let Some(volumes) = context.volumes.get(node.hostname()) else {
            continue;
        };
        present.extend(volumes.iter().map(|(name, volume)| (node.id, name, volume)));
        if swarm.has_power(node.id) {
            mounted.extend(mounted_volumes(swarm, node.id).map(|name| (node.id, name)));
        }
    }

    let volumes = present.into_iter().map(|(node, name, volume)| {
        let is_used = mounted.contains(&(node, name));
        VolumeSight {
            node: node.0,
            name: name.clone(),
            is_used,
            is_left_behind: !is_used
                && stays_on_node(volume)
                && mounted.iter().any(|(_, other)| other == name),
            lacks_earlier_data: stays_on_node(volume)
                && lacks_earlier_data(swarm, node, name, volume.created_at),
        }
    });
    volumes.collect()
}

/// Whether a volume was created for a task whose slot had an older one of that name elsewhere.
fn lacks_earlier_data(swarm: &Swarm, node: NodeId, name: &str, created_at: SimTime) -> bool {
    let context = &swarm.kernel;
    let mounts_it = |task: &Task| {
        let mut mounts = task.spec.container.mounts.iter();
        mounts.any(|mount| mount.kind == MountType::Volume && mount.source == name)
    };
    let has_older_volume = |task: &Task| {
        let host = task.node_id.and_then(|id| context.store.node(id));
        let volumes = host.and_then(|it| context.volumes.get(it.hostname()));
        let volume = volumes.and_then(|it| it.get(name));
        volume.is_some_and(|it| it.created_at < created_at)
    };

    let tasks = context.store.tasks_of_node(node);
    let mut creators = tasks.filter(|task| mounts_it(task) && task.meta.created_at <= created_at);
    creators.any(|creator| {
        slot_mates(swarm, creator).any(|earlier| {
            earlier.id < creator.id && mounts_it(earlier) && has_older_volume(earlier)
        })
    })
}

/// Returns the names of the volumes that the running containers of a node have mounted.
fn mounted_volumes(swarm: &Swarm, node: NodeId) -> impl Iterator<Item = &str> {
    let now = swarm.kernel.now;
    swarm
        .containers(node)
        .filter(move |it| it.container.runs_at(now))
        .flat_map(|it| &it.spec.container.mounts)
        .filter(|mount| mount.kind == MountType::Volume)
        .map(|mount| mount.source.as_str())
}

pub(super) fn standalones(swarm: &Swarm) -> Vec<StandaloneSight> {
    let context = &swarm.kernel;
    let containers = swarm.standalones().iter().filter_map(|standalone| {
        let node = context
            .store
            .nodes()
            .find(|node| node.hostname() == standalone.host)?;
        Some(StandaloneSight {
            node: node.id.0,
            name: standalone.name.clone(),
            image: standalone.task.spec.container.image.clone(),
            is_running: swarm.has_power(node.id) && standalone.container.runs_at(context.now),
        })
    });
    containers.collect()
}
