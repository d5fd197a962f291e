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
use crate::state::context::Context;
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
    pub(super) what: DecisionKind,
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
    Failed { err: Text },
    /// The task is shut down before it was ever assigned.
    ShutDown,
}

impl SchedulingDecision {
    pub(super) fn assigned(placed: PlacedTask) -> Self {
        let what = DecisionKind::Assigned {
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
        let what = DecisionKind::Assigned {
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
            what: DecisionKind::Failed { err },
        }
    }

    pub(super) fn shut_down(task: &Arc<Task>) -> Self {
        Self {
            task: Arc::clone(task),
            what: DecisionKind::ShutDown,
        }
    }

    pub(super) fn is_assigned(&self) -> bool {
        matches!(self.what, DecisionKind::Assigned { .. })
    }

    /// Whether writing the decision would change the stored task.
    fn is_news(&self, stored: &Task) -> bool {
        let status = &stored.status;
        match &self.what {
            DecisionKind::Assigned { is_preassigned, .. } => {
                status.state != TaskState::Assigned
                    || status.message != message(*is_preassigned)
                    || !status.err.is_empty()
            }
            DecisionKind::Failed { err } => {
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
    pub(super) dropped: Vec<SchedulingDecision>,
    /// Decisions refused because the store has changed meanwhile.
    pub(super) failed: Vec<SchedulingDecision>,
    /// Tasks that have been deleted.
    pub(super) missing: Vec<Arc<Task>>,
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
                }
            }
            DecisionResult::NoNews => {
                // The store already has this assignment, so the view keeps it too.
                if !decision.is_assigned() {
                    applied.dropped.push(decision);
                }
            }
            DecisionResult::Refused => applied.failed.push(decision),
            DecisionResult::Missing => applied.missing.push(decision.task),
        }
    }
    batch.commit();
    applied
}

enum DecisionResult {
    Written,
    NoNews,
    Refused,
    Missing,
}

fn write(
    tx: &mut Transaction<'_>,
    view: &SchedulerView,
    decision: &SchedulingDecision,
) -> DecisionResult {
    let id = decision.task.id;
    let Some(stored) = tx.store().task(id) else {
        return DecisionResult::Missing;
    };
    if !decision.is_news(stored) {
        return DecisionResult::NoNews;
    }
    if stored.status.state >= TaskState::Assigned && !knows_node(tx.store(), view, decision) {
        return DecisionResult::Refused;
    }
    let now = tx.now();
    match &decision.what {
        DecisionKind::Assigned {
            node,
            claims,
            is_preassigned,
        } => {
            if let Some(claims) = claims
                && !publish_volumes(tx, &claims.volumes, *node)
            {
                return DecisionResult::Refused;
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
        DecisionKind::Failed { err } => {
            tx.update_task(id, |task| {
                task.status.timestamp = now;
                task.status.err = err.clone();
            });
        }
        DecisionKind::ShutDown => {
            tx.update_task(id, |task| {
                task.status.timestamp = now;
                task.status.state = TaskState::Shutdown;
                task.status.err = Text::EMPTY;
            });
        }
    }
    DecisionResult::Written
}

/// A task beyond PENDING is only changed if its node has not changed since the decision.
fn knows_node(store: &Store, view: &SchedulerView, decision: &SchedulingDecision) -> bool {
    let node = match &decision.what {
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
pub(super) fn release_unused_volumes(context: &mut Context, view: &SchedulerView) {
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
