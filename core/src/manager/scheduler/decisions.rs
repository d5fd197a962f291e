//! Writes scheduling decisions to the store.
//!
//! Upstream: `manager/scheduler/scheduler.go` applySchedulingDecisions. A decision that changes
//! neither state, message nor error is not written; otherwise an unplaceable task would be
//! rewritten in every round.

use std::sync::Arc;

use super::placement::{Claims, Placed};
use super::view::View;
use super::{MESSAGE_ASSIGNED, MESSAGE_CONFIRMED};
use crate::base::ids::{NodeId, TaskId, VolumeId};
use crate::state::context::Context;
use crate::state::model::{
    GenericResource, Task, TaskState, Text, VolumeAttachment, VolumeAvailability,
    VolumePublishState, VolumePublishStatus,
};
use crate::state::store::{Store, Transaction};

/// A scheduling decision for a task.
#[derive(Clone, Debug)]
pub(super) struct Decision {
    /// The task when the decision was made.
    pub(super) task: Arc<Task>,
    pub(super) what: Verdict,
}

/// The kinds of decisions.
#[derive(Clone, Debug)]
pub(super) enum Verdict {
    /// The task is assigned to a node.
    Assigned {
        node: NodeId,
        claims: Option<Box<Claims>>,
        /// The task had its node before. The view does not count it as a user of its volumes.
        is_preassigned: bool,
    },
    /// The task stays pending with this error.
    Failed { err: Text },
    /// The task is shut down before it was ever assigned.
    ShutDown,
}

impl Decision {
    pub(super) fn assigned(placed: Placed) -> Self {
        let what = Verdict::Assigned {
            node: placed.node,
            claims: placed.claims,
            is_preassigned: false,
        };
        Self {
            task: placed.task,
            what,
        }
    }

    pub(super) fn confirmed(
        task: &Arc<Task>,
        node: NodeId,
        generic: Vec<GenericResource>,
        volumes: Vec<VolumeAttachment>,
    ) -> Self {
        let what = Verdict::Assigned {
            node,
            claims: Claims::new(generic, volumes),
            is_preassigned: true,
        };
        Self {
            task: Arc::clone(task),
            what,
        }
    }

    pub(super) fn failed(task: &Arc<Task>, err: Text) -> Self {
        Self {
            task: Arc::clone(task),
            what: Verdict::Failed { err },
        }
    }

    pub(super) fn shut_down(task: &Arc<Task>) -> Self {
        Self {
            task: Arc::clone(task),
            what: Verdict::ShutDown,
        }
    }

    pub(super) fn is_assigned(&self) -> bool {
        matches!(self.what, Verdict::Assigned { .. })
    }

    /// Whether writing the decision would change the stored task.
    fn is_news(&self, stored: &Task) -> bool {
        let status = &stored.status;
        match &self.what {
            Verdict::Assigned { is_preassigned, .. } => {
                status.state != TaskState::Assigned
                    || status.message != message(*is_preassigned)
                    || !status.err.is_empty()
            }
            Verdict::Failed { err } => {
                status.state != self.task.status.state
                    || status.message != self.task.status.message
                    || status.err != *err
            }
            Verdict::ShutDown => status.state != TaskState::Shutdown,
        }
    }
}

fn message(is_preassigned: bool) -> Text {
    if is_preassigned {
        MESSAGE_CONFIRMED
    } else {
        MESSAGE_ASSIGNED
    }
}

/// The results of writing decisions.
#[derive(Debug, Default)]
pub(super) struct Applied {
    /// Tasks that were assigned to a node.
    pub(super) assigned: Vec<TaskId>,
    /// Decisions that would have changed nothing.
    pub(super) dropped: Vec<Decision>,
    /// Decisions refused because the store has changed meanwhile.
    pub(super) failed: Vec<Decision>,
    /// Tasks that have been deleted.
    pub(super) missing: Vec<Arc<Task>>,
}

/// Writes decisions in order, in batches of limited size.
pub(super) fn apply(context: &mut Context, view: &mut View, decisions: Vec<Decision>) -> Applied {
    let mut applied = Applied::default();
    let now = context.now;
    let mut batch = context.store.batch(now);
    for decision in decisions {
        let outcome = batch.update(|tx| write(tx, view, &decision));
        match outcome {
            Outcome::Written => {
                if decision.is_assigned() {
                    applied.assigned.push(decision.task.id);
                }
            }
            Outcome::NoNews => {
                // The store already has this assignment, so the view keeps it too.
                if !decision.is_assigned() {
                    applied.dropped.push(decision);
                }
            }
            Outcome::Refused => applied.failed.push(decision),
            Outcome::Missing => applied.missing.push(decision.task),
        }
    }
    batch.commit();
    applied
}

enum Outcome {
    Written,
    NoNews,
    Refused,
    Missing,
}

fn write(tx: &mut Transaction<'_>, view: &View, decision: &Decision) -> Outcome {
    let id = decision.task.id;
    let Some(stored) = tx.store().task(id) else {
        return Outcome::Missing;
    };
    if !decision.is_news(stored) {
        return Outcome::NoNews;
    }
    if stored.status.state >= TaskState::Assigned && !knows_node(tx.store(), view, decision) {
        return Outcome::Refused;
    }
    let now = tx.now();
    match &decision.what {
        Verdict::Assigned {
            node,
            claims,
            is_preassigned,
        } => {
            if let Some(claims) = claims
                && !publish_volumes(tx, &claims.volumes, *node)
            {
                return Outcome::Refused;
            }
            tx.update_task(id, |task| {
                task.node_id = Some(*node);
                (task.assigned_generic_resources, task.volumes) = (claims.as_ref())
                    .map(|claims| (claims.generic.clone(), claims.volumes.clone()))
                    .unwrap_or_default();
                task.status.state = TaskState::Assigned;
                task.status.timestamp = now;
                task.status.message = message(*is_preassigned);
                task.status.err = Text::EMPTY;
            });
        }
        Verdict::Failed { err } => {
            tx.update_task(id, |task| {
                task.status.timestamp = now;
                task.status.err = err.clone();
            });
        }
        Verdict::ShutDown => {
            tx.update_task(id, |task| {
                task.status.timestamp = now;
                task.status.state = TaskState::Shutdown;
                task.status.err = Text::EMPTY;
            });
        }
    }
    Outcome::Written
}

/// A task beyond PENDING is only changed if its node has not changed since the decision.
fn knows_node(store: &Store, view: &View, decision: &Decision) -> bool {
    let node = match &decision.what {
        Verdict::Assigned { node, .. } => Some(*node),
        _ => decision.task.node_id,
    };
    let Some(node) = node else { return false };
    match (view.node(node), store.node(node)) {
        (Some(seen), Some(stored)) => seen.node.meta.version == stored.meta.version,
        _ => false,
    }
}

/// Requests that volumes are published on a node. False if one of them is not available.
fn publish_volumes(tx: &mut Transaction<'_>, volumes: &[VolumeAttachment], node: NodeId) -> bool {
    let is_usable = |id: VolumeId| {
        let volume = tx.store().volume(id);
        volume.is_some_and(|volume| volume.availability == VolumeAvailability::Active)
    };
    if !volumes.iter().all(|attachment| is_usable(attachment.id)) {
        return false;
    }
    for attachment in volumes {
        let is_published = tx.store().volume(attachment.id).is_some_and(|volume| {
            volume
                .publish_status
                .iter()
                .any(|status| status.node_id == node)
        });
        if !is_published {
            tx.update_volume(attachment.id, |volume| {
                let state = VolumePublishState::PendingPublish;
                volume.publish_status.push(VolumePublishStatus {
                    node_id: node,
                    state,
                });
            });
        }
    }
    true
}

/// Reverts the effect of a decision on the view.
pub(super) fn undo(view: &mut View, decision: &Decision) {
    if let Verdict::Assigned {
        claims,
        is_preassigned,
        ..
    } = &decision.what
    {
        view.remove_task(&decision.task);
        if let Some(claims) = claims
            && !is_preassigned
        {
            let mut user = Task::clone(&decision.task);
            user.volumes.clone_from(&claims.volumes);
            view.volumes_mut().release(&user);
        }
    }
}

/// Unpublishes volumes from nodes on which no task uses them (`freeVolumes`).
pub(super) fn release_unused_volumes(context: &mut Context, view: &View) {
    if view.volumes().is_empty() {
        return;
    }
    let now = context.now;
    let mut batch = context.store.batch(now);
    for id in view.volumes().ids() {
        batch.update(|tx| {
            let is_idle = |status: &VolumePublishStatus| {
                status.state == VolumePublishState::Published
                    && !view.volumes().is_used_on(id, status.node_id)
            };
            let has_idle = tx
                .store()
                .volume(id)
                .is_some_and(|volume| volume.publish_status.iter().any(is_idle));
            if has_idle {
                tx.update_volume(id, |volume| {
                    for status in &mut volume.publish_status {
                        if is_idle(status) {
                            status.state = VolumePublishState::PendingNodeUnpublish;
                        }
                    }
                });
            }
        });
    }
    batch.commit();
}
