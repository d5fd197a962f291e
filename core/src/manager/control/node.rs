//! Nodes: update, remove (`manager/controlapi/node.go`).
//!
//! A change of role only writes the desired role; the managers do the rest ([`crate::swarm`]).

use super::error::{ControlError, GrpcCode};
use crate::base::ids::NodeId;
use crate::state::context::Context;
use crate::state::model::{
    Node, NodeRole, NodeSpec, NodeState, TaskState, TaskStatus, Text, Version,
};

const MESSAGE_ORPHANED: Text = Text::constant("Task belonged to a node that has been deleted");

/// Updates the spec of a node, if the client has seen its latest version.
pub(crate) fn update_node(
    context: &mut Context,
    id: NodeId,
    seen: Version,
    spec: NodeSpec,
) -> Result<(), ControlError> {
    let Some(node) = context.store.node(id) else {
        let message = format!("node {} not found", context.ids.text(id));
        return Err(ControlError::new(GrpcCode::NotFound, message));
    };
    if seen != node.meta.version {
        return Err(ControlError::new(
            GrpcCode::Unknown,
            "update out of sequence",
        ));
    }

    context.store.update(context.now, |tx| {
        tx.update_node(id, |node| node.spec = spec);
        Ok(())
    })
}

/// Refuses to demote the last manager, or one without which the others would lose their quorum.
pub(crate) fn check_demotion(
    context: &Context,
    node: &Node,
    spec: &NodeSpec,
) -> Result<(), ControlError> {
    let is_demoted =
        node.spec.desired_role == NodeRole::Manager && spec.desired_role == NodeRole::Worker;
    if !is_demoted {
        return Ok(());
    }

    let managers = context
        .store
        .nodes()
        .filter(|node| node.role == NodeRole::Manager);
    if managers.count() == 1 {
        let message = "attempting to demote the last manager of the swarm";
        return Err(ControlError::new(GrpcCode::FailedPrecondition, message));
    }

    if context.raft.is_empty() {
        return Ok(());
    }
    let Some(member) = context.raft.membership_of(node.id) else {
        let message = "can't find manager in raft memberlist";
        return Err(ControlError::new(GrpcCode::NotFound, message));
    };
    if !context.raft.can_remove(member, context.now) {
        let message = "can't remove member from the raft: this would result in a loss of quorum";
        return Err(ControlError::new(GrpcCode::FailedPrecondition, message));
    }
    Ok(())
}

/// Refuses to remove an unknown node, a manager, or without `force` a node that is ready.
fn check_removal(context: &Context, id: NodeId, force: bool) -> Result<(), ControlError> {
    let id_text = context.ids.text(id);
    let Some(node) = context.store.node(id) else {
        let message = format!("node {id_text} not found");
        return Err(ControlError::new(GrpcCode::NotFound, message));
    };

    let refuse = |message: String| Err(ControlError::new(GrpcCode::FailedPrecondition, message));
    // Without a Raft group, as in component tests, every manager counts as a member.
    let is_member = context.raft.is_empty() || context.raft.is_member(id);
    if node.spec.desired_role == NodeRole::Manager && is_member {
        return refuse(format!(
            "node {id_text} is a cluster manager and is a member of the raft cluster. It must be \
             demoted to worker before removal"
        ));
    }
    if !force && node.status.state == NodeState::Ready {
        return refuse(format!("node {id_text} is not down and can't be removed"));
    }
    Ok(())
}

/// Removes a node, and orphans its tasks in the same transaction.
pub(crate) fn remove_node(
    context: &mut Context,
    id: NodeId,
    force: bool,
) -> Result<(), ControlError> {
    check_removal(context, id, force)?;

    let unfinished_tasks: Vec<_> = context
        .store
        .tasks_of_node(id)
        .filter(|task| task.status.state < TaskState::Complete)
        .map(|task| task.id)
        .collect();
    let now = context.now;
    context.store.update(now, |tx| {
        for task in unfinished_tasks {
            tx.update_task(task, |task| {
                task.status = TaskStatus {
                    timestamp: now,
                    state: TaskState::Orphaned,
                    message: MESSAGE_ORPHANED,
                    ..TaskStatus::default()
                };
            });
        }
        tx.delete_node(id);
        Ok(())
    })
}
