//! The volume enforcer: rejects tasks that use a cluster volume that is being drained.
//!
//! Upstream: `manager/orchestrator/volumeenforcer/volume_enforcer.go`. It checks a volume when the
//! volume changes, and all volumes when a leader starts. As with the constraint enforcer, a
//! rejected task keeps its desired state, since its orchestrator shuts it down and replaces it. It
//! also keeps its status timestamp.

use std::sync::Arc;

use crate::base::ids::TaskId;
use crate::state::context::Context;
use crate::state::model::{Task, TaskState, Text, Volume, VolumeAvailability};
use crate::state::store::{Change, Delta};

const MESSAGE_REJECTED: Text = Text::constant("task rejected by volume enforcer");
const ERR_REJECTED: Text = Text::constant("attached to volume which is being drained");

/// Checks all volumes. Called when a leader starts.
pub(crate) fn start(context: &mut Context) {
    let volumes: Vec<Arc<Volume>> = context.store.volumes().cloned().collect();
    for volume in volumes {
        reject_noncompliant(context, &volume);
    }
}

/// Handles a change in the store.
pub(crate) fn on_change(context: &mut Context, change: &Change) {
    if let Change::Volume(Delta::Updated { new, .. }) = change {
        reject_noncompliant(context, new);
    }
}

fn reject_noncompliant(context: &mut Context, volume: &Volume) {
    if volume.availability != VolumeAvailability::Drain {
        return;
    }

    let is_live = |task: &Task| task.is_wanted() && task.status.state < TaskState::Complete;
    let uses_volume = |task: &Task| task.volumes.iter().any(|held| held.id == volume.id);
    let rejected: Vec<TaskId> = context
        .store
        .tasks()
        .filter(|task| is_live(task) && uses_volume(task))
        .map(|task| task.id)
        .collect();

    let mut batch = context.store.batch(context.now);
    for id in rejected {
        batch.update(|tx| {
            tx.update_task(id, |task| {
                task.status.state = TaskState::Rejected;
                task.status.message = MESSAGE_REJECTED;
                task.status.err = ERR_REJECTED;
            });
        });
    }
    batch.commit();
}
