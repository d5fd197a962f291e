//! Writes scheduling decisions to the store.
//!
//! Upstream: `manager/scheduler/scheduler.go` applySchedulingDecisions. A decision that changes
//! neither state, message nor error is not written; otherwise an unplaceable task would be
//! rewritten in every round.

use std::sync::Arc;

use super::placement::{Claims, PlacedTask};
use super::view::SchedulerView;
use super::{MESSAGE_ASSIGNED, MESSAGE_CONFIRMED};
use crate::base::ids::{NodeId, TaskId, VolumeId};
use crate::base::time::SimTime;
use crate::state::context::{Context, PendingReason};
use crate::state::model::{
    GenericResource, Task, TaskState, Text, VolumeAttachment, VolumeAvailability,
    VolumePublishState, VolumePublishStatus,
};
use crate::state::store::{Store, Transaction};

/// A scheduling decision for a task.
#[derive(Clone, Debug)]
pub(super) struct SchedulingDecision {
    /// The task when the decision was made.
    pub(super) task: Arc<Task>,
    pub(super) kind: DecisionKind,
}

/// The kinds of decisions.
#[derive(Clone, Debug)]
pub(super) enum DecisionKind {
    /// The task is assigned to a node.
    Assigned {
        node: NodeId,
        claims: Option<Box<Claims>>,
        /// The task had its node before. The view does not count it as a user of its volumes.
        is_preassigned: bool,
    },
    /// The task stays pending with this error.
    Failed {
        err: Text,
        reason: Option<PendingReason>,
    },
    /// The task is shut down before it was ever assigned.
    ShutDown,
}

impl DecisionKind {
    #[inline]
    fn apply_to(&self, task: &mut Task, now: SimTime) {
        task.status.timestamp = now;
        match self {
            Self::Assigned {
                node,
                claims,
                is_preassigned,
            } => {
                task.node_id = Some(*node);
                task.status.state = TaskState::Assigned;
                task.status.message = message(*is_preassigned);
                task.status.err = Text::EMPTY;

                if let Some(claims) = claims {
                    task.assigned_generic_resources.clone_from(&claims.generic);
                    task.volumes.clone_from(&claims.volumes);
                } else {
                    task.assigned_generic_resources.clear();
                    task.volumes.clear();
                }
            }
            Self::Failed { err, .. } => task.status.err = err.clone(),
            Self::ShutDown => {
                task.status.state = TaskState::Shutdown;
                task.status.err = Text::EMPTY;
            }
        }
    }
}

impl SchedulingDecision {
    pub(super) fn assigned(placed: PlacedTask) -> Self {
        let kind = DecisionKind::Assigned {
            node: placed.node,
            claims: placed.claims,
            is_preassigned: false,
        };
        Self {
            task: placed.task,
            kind,
        }
    }

    pub(super) fn confirmed(
        task: &Arc<Task>,
        node: NodeId,
        generic: Vec<GenericResource>,
        volumes: Vec<VolumeAttachment>,
    ) -> Self {
        let kind = DecisionKind::Assigned {
            node,
            claims: Claims::new(generic, volumes),
            is_preassigned: true,
        };
        Self {
            task: Arc::clone(task),
            kind,
        }
    }

    pub(super) fn failed(task: &Arc<Task>, err: Text, reason: Option<PendingReason>) -> Self {
        Self {
            task: Arc::clone(task),
            kind: DecisionKind::Failed { err, reason },
        }
    }

    pub(super) fn shut_down(task: &Arc<Task>) -> Self {
        Self {
            task: Arc::clone(task),
            kind: DecisionKind::ShutDown,
        }
    }

    pub(super) fn is_assigned(&self) -> bool {
        matches!(self.kind, DecisionKind::Assigned { .. })
    }

    /// Whether writing the decision would change the stored task.
    fn would_change(&self, stored: &Task) -> bool {
        let status = &stored.status;
        match &self.kind {
            DecisionKind::Assigned { is_preassigned, .. } => {
                status.state != TaskState::Assigned
                    || status.message != message(*is_preassigned)
                    || !status.err.is_empty()
            }
            DecisionKind::Failed { err, .. } => {
                status.state != self.task.status.state
                    || status.message != self.task.status.message
                    || status.err != *err
            }
            DecisionKind::ShutDown => status.state != TaskState::Shutdown,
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
    pub(super) unchanged: Vec<SchedulingDecision>,
    /// Decisions refused because the store has changed meanwhile.
    pub(super) refused: Vec<SchedulingDecision>,
    /// Tasks that have been deleted.
    pub(super) deleted: Vec<Arc<Task>>,
}

/// Writes decisions in order, in batches of limited size.
pub(super) fn apply(
    context: &mut Context,
    view: &mut SchedulerView,
    decisions: Vec<SchedulingDecision>,
) -> Applied {
    let mut applied = Applied::default();
    let now = context.now;
    let mut batch = context.store.batch(now);
    for decision in decisions {
        let outcome = batch.update(|tx| write(tx, view, &decision));
        match outcome {
            DecisionResult::Written => {
                if decision.is_assigned() {
                    applied.assigned.push(decision.task.id);
                } else if let DecisionKind::Failed { reason, .. } = decision.kind {
                    context
                        .incidents
                        .note_pending(now, decision.task.id, reason);
                }
            }
            DecisionResult::Unchanged => {
                // The store already has this assignment, so the view keeps it too.
                if !decision.is_assigned() {
                    applied.unchanged.push(decision);
                }
            }
            DecisionResult::Refused => applied.refused.push(decision),
            DecisionResult::Missing => applied.deleted.push(decision.task),
        }
    }
    batch.commit();
    applied
}

/// What has become of a decision; [`Applied`] describes the cases.
enum DecisionResult {
    Written,
    Unchanged,
    Refused,
    Missing,
}

/// Applies a decision to the stored task, unless the store has changed in a way that rules it out.
/// An assignment also requests that the task's cluster volumes are published on its node.
fn write(
    tx: &mut Transaction<'_>,
    view: &SchedulerView,
    decision: &SchedulingDecision,
) -> DecisionResult {
    let id = decision.task.id;
    let Some(stored) = tx.store().task(id) else {
        return DecisionResult::Missing;
    };
    if !decision.would_change(stored) {
        return DecisionResult::Unchanged;
    }
    // A task beyond PENDING is only changed if its node has not changed since the decision.
    if stored.status.state >= TaskState::Assigned && !is_node_unchanged(tx.store(), view, decision)
    {
        return DecisionResult::Refused;
    }

    if let DecisionKind::Assigned {
        node,
        claims: Some(claims),
        ..
    } = &decision.kind
        && !publish_volumes(tx, &claims.volumes, *node)
    {
        return DecisionResult::Refused;
    }

    let now = tx.now();
    tx.update_task(id, |task| decision.kind.apply_to(task, now));
    DecisionResult::Written
}

/// Whether the view has the stored version of the node that a decision is about.
fn is_node_unchanged(store: &Store, view: &SchedulerView, decision: &SchedulingDecision) -> bool {
    let node = match &decision.kind {
        DecisionKind::Assigned { node, .. } => Some(*node),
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
pub(super) fn undo(view: &mut SchedulerView, decision: &SchedulingDecision) {
    if let DecisionKind::Assigned {
        claims,
        is_preassigned,
        ..
    } = &decision.kind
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
pub(super) fn release_unused_volumes(context: &mut Context, view: &SchedulerView) {
    if view.volumes().is_empty() {
        return;
    }

    let now = context.now;
    let mut batch = context.store.batch(now);
    for id in view.volumes().ids() {
        batch.update(|tx| unpublish_where_unused(tx, view, id));
    }
    batch.commit();
}

fn unpublish_where_unused(tx: &mut Transaction<'_>, view: &SchedulerView, id: VolumeId) {
    let is_unused = |status: &VolumePublishStatus| {
        status.state == VolumePublishState::Published
            && !view.volumes().is_used_on(id, status.node_id)
    };
    let volume = tx.store().volume(id);
    if !volume.is_some_and(|volume| volume.publish_status.iter().any(is_unused)) {
        return;
    }

    tx.update_volume(id, |volume| {
        for status in &mut volume.publish_status {
            if is_unused(status) {
                status.state = VolumePublishState::PendingNodeUnpublish;
            }
        }
    });
}
