//! The volume manager: creates, publishes, unpublishes and deletes cluster volumes through CSI
//! plugins.
//!
//! Upstream: `manager/csi/manager.go`, and `agent/csi/volumes.go` for unpublishing on a node. A
//! plugin is available if any node has it; until then its volumes wait.
//!
//! Not modelled: plugin failures, and tasks that wait on their node until their volume is
//! published.

use std::sync::Arc;

use crate::base::collections::FlatMap;
use crate::base::ids::VolumeId;
use crate::base::kernel::Timer;
use crate::state::context::{Context, Event};
use crate::state::engine::STORAGE_PLUGIN_NS;
use crate::state::model::{Volume, VolumePublishState};
use crate::state::store::{Change, Delta, Store};

/// The operations in progress.
#[derive(Clone, Debug, Default)]
pub struct VolumeManager {
    /// The end of the operation for each volume.
    busy: FlatMap<VolumeId, Timer>,
}

impl VolumeManager {
    /// Starts pending operations after a leader election.
    pub fn start(context: &mut Context) -> Self {
        let mut manager = Self::default();
        manager.check_all(context);
        manager
    }

    /// Handles a change in the store.
    pub(crate) fn on_change(&mut self, context: &mut Context, change: &Change) {
        match change {
            Change::Volume(Delta::Created(volume) | Delta::Updated { new: volume, .. }) => {
                self.check(context, volume);
            }
            // The node may have the plugin that a volume is waiting for.
            Change::Node(Delta::Created(node) | Delta::Updated { new: node, .. })
                if node
                    .description
                    .as_ref()
                    .is_some_and(|description| !description.csi_info.is_empty()) =>
            {
                self.check_all(context);
            }
            _ => {}
        }
    }

    /// Cancels all timers. Called when the leader stops.
    pub fn stop(&mut self, context: &mut Context) {
        for timer in std::mem::take(&mut self.busy).into_values() {
            context.queue.cancel(timer);
        }
    }

    fn check_all(&mut self, context: &mut Context) {
        let volumes: Vec<Arc<Volume>> = context.store.volumes().cloned().collect();
        for volume in volumes {
            self.check(context, &volume);
        }
    }

    fn check(&mut self, context: &mut Context, volume: &Volume) {
        if self.busy.contains_key(&volume.id) || !has_work(&context.store, volume) {
            return;
        }
        let done = Event::PluginDone { volume: volume.id };
        self.busy
            .insert(volume.id, context.after(STORAGE_PLUGIN_NS, done));
    }

    /// Handles the end of a plugin's operation on a volume.
    pub(crate) fn on_done(&mut self, context: &mut Context, id: VolumeId) {
        self.busy.remove(&id);
        let Some(volume) = context.store.volume(id).cloned() else {
            return;
        };

        let plugin_volume_id = format!("{}-{}", volume.driver, context.ids.text(id));
        let Ok(()) = context.store.update(context.now, |tx| {
            if volume.plugin_volume_id.is_empty() {
                // The plugin has created the volume.
                tx.update_volume(id, |volume| {
                    volume.plugin_volume_id = plugin_volume_id;
                    volume
                        .accessible_topology
                        .clone_from(&volume.request.requisite);
                });
            } else if volume.pending_delete {
                tx.delete_volume(id);
            } else {
                tx.update_volume(id, publish);
            }
            Ok::<_, std::convert::Infallible>(())
        });
    }
}

/// Whether a volume needs an operation and its plugin is available.
fn has_work(store: &Store, volume: &Volume) -> bool {
    if volume.plugin_volume_id.is_empty() {
        return is_there(store, &volume.driver);
    }
    volume.pending_delete
        || volume
            .publish_status
            .iter()
            .any(|status| status.state != VolumePublishState::Published)
}

/// Whether any node has this CSI plugin.
pub(crate) fn is_there(store: &Store, plugin: &str) -> bool {
    store.nodes().any(|node| {
        let description = node.description.as_ref();
        description.is_some_and(|description| description.csi_info.contains_key(plugin))
    })
}

/// Advances the publish status of a volume on each node.
fn publish(volume: &mut Volume) {
    use VolumePublishState::{PendingNodeUnpublish, PendingPublish, PendingUnpublish, Published};
    volume
        .publish_status
        .retain(|status| status.state != PendingUnpublish);

    for status in &mut volume.publish_status {
        status.state = match status.state {
            PendingPublish | Published => Published,
            PendingNodeUnpublish | PendingUnpublish => PendingUnpublish,
        };
    }
}
