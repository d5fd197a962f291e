//! Cluster volumes: assigns them to mounts and tracks their users.
//!
//! Upstream: `manager/scheduler/volumes.go`, `manager/scheduler/topology.go`. Where upstream takes
//! any volume of a group, the oldest usable one is taken here.

use std::sync::Arc;

use crate::base::collections::{FlatMap, FlatSet};
use crate::base::ids::{NodeId, TaskId, VolumeId};
use crate::state::model::{
    Labels, Mount, MountType, Node, Task, Volume, VolumeAttachment, VolumeAvailability,
    VolumeScope, VolumeSharing,
};

/// Prefix of a mount source that accepts any volume of a group.
const GROUP_PREFIX: &str = "group:";

/// The volumes that their plugins have created.
#[derive(Clone, Debug, Default)]
pub struct VolumeSet {
    volumes: FlatMap<VolumeId, VolumeInfo>,
    by_name: FlatMap<String, VolumeId>,
    by_group: FlatMap<String, FlatSet<VolumeId>>,
}

#[derive(Clone, Debug)]
struct VolumeInfo {
    /// The volume when it was added; later versions are ignored, as upstream.
    volume: Arc<Volume>,
    users: FlatMap<TaskId, User>,
    /// Users by node. As upstream, a task that mounts a volume twice is added twice but removed
    /// once.
    users_by_node: FlatMap<NodeId, u32>,
}

#[derive(Clone, Copy, Debug)]
struct User {
    node: NodeId,
    read_only: bool,
}

impl VolumeSet {
    /// Adds a volume if its plugin has created it. Returns whether it has.
    pub fn add(&mut self, volume: &Arc<Volume>) -> bool {
        if volume.plugin_volume_id.is_empty() {
            return false;
        }

        if !self.volumes.contains_key(&volume.id) {
            self.by_name
                .insert(volume.annotations.name.clone(), volume.id);
            self.by_group
                .entry(volume.group.clone())
                .or_default()
                .insert(volume.id);
            let info = VolumeInfo {
                volume: Arc::clone(volume),
                users: FlatMap::new(),
                users_by_node: FlatMap::new(),
            };
            self.volumes.insert(volume.id, info);
        }
        true
    }

    /// The volume to use for a mount on a node, if one is usable there.
    pub fn available_on_node(&self, mount: &Mount, node: &Node) -> Option<VolumeId> {
        if let Some(group) = mount.source.strip_prefix(GROUP_PREFIX) {
            let members = self.by_group.get(group)?;
            return members
                .iter()
                .copied()
                .find(|id| self.is_usable(*id, mount, node));
        }
        let id = *self.by_name.get(&mount.source)?;
        self.is_usable(id, mount, node).then_some(id)
    }

    /// Whether the availability, scope, sharing and topology of a volume allow a mount on a node.
    fn is_usable(&self, id: VolumeId, mount: &Mount, node: &Node) -> bool {
        let Some(info) = self.volumes.get(&id) else {
            return false;
        };
        let volume = &info.volume;
        if volume.availability != VolumeAvailability::Active {
            return false;
        }
        if volume.access.scope == VolumeScope::SingleNode
            && info.users.values().any(|user| user.node != node.id)
        {
            return false;
        }

        let may_share = match volume.access.sharing {
            VolumeSharing::None => info.users.is_empty(),
            VolumeSharing::OneWriter => {
                mount.read_only || info.users.values().all(|user| user.read_only)
            }
            VolumeSharing::ReadOnly => mount.read_only,
            VolumeSharing::All => true,
        };

        let csi = node
            .description
            .as_ref()
            .and_then(|description| description.csi_info.get(&volume.driver));
        let topology = csi.and_then(|csi| csi.accessible_topology.as_ref());
        may_share && is_in_topology(topology, &volume.accessible_topology)
    }

    /// Chooses a volume for every cluster mount of a task, or returns upstream's error.
    pub fn choose(&self, task: &Task, node: &Node) -> Result<Vec<VolumeAttachment>, String> {
        let mounts = &task.spec.container.mounts;
        let mut attachments = Vec::new();
        for mount in mounts.iter().filter(|it| it.kind == MountType::Cluster) {
            let source = &mount.source;
            let Some(id) = self.available_on_node(mount, node) else {
                return Err(format!(
                    "cannot find volume to satisfy mount with source {source}"
                ));
            };
            attachments.push(VolumeAttachment {
                id,
                source: source.clone(),
                target: mount.target.clone(),
            });
        }
        Ok(attachments)
    }

    /// Marks a task as a user of its assigned volumes.
    pub fn reserve(&mut self, task: &Task, node: NodeId) {
        for attachment in &task.volumes {
            let mount = task.spec.container.mounts.iter().find(|mount| {
                mount.source == attachment.source && mount.target == attachment.target
            });
            if let Some(mount) = mount
                && let Some(info) = self.volumes.get_mut(&attachment.id)
            {
                let read_only = mount.read_only;
                info.users.insert(task.id, User { node, read_only });
                *info.users_by_node.entry(node).or_insert(0) += 1;
            }
        }
    }

    /// Removes a task from the users of its volumes.
    pub fn release(&mut self, task: &Task) {
        for attachment in &task.volumes {
            let Some(info) = self.volumes.get_mut(&attachment.id) else {
                continue;
            };
            if let Some(user) = info.users.remove(&task.id)
                && let Some(count) = info.users_by_node.get_mut(&user.node)
            {
                *count = count.saturating_sub(1);
            }
        }
    }

    /// Whether any task on a node uses a volume.
    pub fn is_used_on(&self, id: VolumeId, node: NodeId) -> bool {
        let info = self.volumes.get(&id);
        info.is_some_and(|info| {
            info.users_by_node
                .get(&node)
                .is_some_and(|&count| count > 0)
        })
    }

    /// The ids of all known volumes.
    pub fn ids(&self) -> impl Iterator<Item = VolumeId> {
        self.volumes.keys().copied()
    }

    /// Whether there are no volumes.
    pub fn is_empty(&self) -> bool {
        self.volumes.is_empty()
    }

    /// The tasks that use a volume, with their node and whether they only read.
    pub fn users(&self, id: VolumeId) -> Vec<(TaskId, NodeId, bool)> {
        self.volumes
            .get(&id)
            .into_iter()
            .flat_map(|info| &info.users)
            .map(|(&task, user)| (task, user.node, user.read_only))
            .collect()
    }
}

/// Whether a volume is accessible from a node. A node without topology, for example without the
/// plugin, can access all volumes.
pub fn is_in_topology(node: Option<&Labels>, accessible: &[Labels]) -> bool {
    let Some(node) = node else { return true };
    accessible.is_empty()
        || accessible.iter().any(|segments| {
            segments
                .iter()
                .all(|(key, value)| node.get(key) == Some(value))
        })
}
