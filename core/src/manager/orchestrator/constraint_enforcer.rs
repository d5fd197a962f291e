//! The constraint enforcer: rejects running tasks whose node no longer meets their requirements.
//!
//! Upstream: `manager/orchestrator/constraintenforcer/constraint_enforcer.go`. It checks a node
//! whenever the node object changes. A rejected task keeps its desired state: shutting it down and
//! replacing it is up to its orchestrator.

use std::cmp::Reverse;
use std::sync::Arc;

use super::task::{node_meets, parse_constraints};
use crate::base::collections::StableSort as _;
use crate::base::rng::Stream;
use crate::base::time::SimTime;
use crate::manager::scheduler::generic;
use crate::state::context::{Context, Ties};
use crate::state::model::{Availability, GenericResource, Node, Task, TaskState, Text};
use crate::state::store::{Change, Delta};

const MESSAGE_REJECTED: Text = Text::constant("task rejected by constraint enforcer");
pub(crate) const ERR_REJECTED: Text = Text::constant("assigned node no longer meets constraints");

/// Checks all nodes. Called when a leader starts.
pub fn start(context: &mut Context) {
    let nodes: Vec<Arc<Node>> = context.store.nodes().cloned().collect();
    for node in nodes {
        reject_noncompliant(context, &node);
    }
}

/// Handles a change in the store.
pub fn on_change(context: &mut Context, change: &Change) {
    if let Change::Node(Delta::Updated { new, .. }) = change {
        reject_noncompliant(context, new);
    }
}

/// Handles a change of a node ahead of its turn, if it followed the creation of a task there and the enforcer
/// gets to that task before the allocator. Upstream, each reads the changes at its own pace.
pub(crate) fn overtake_allocator(context: &mut Context, change: &Change) {
    let Change::Task(Delta::Created(task)) = change else {
        return;
    };
    let node = task.node_id.and_then(|id| context.store.node(id));
    if let Some(node) = node.filter(|node| node.meta.version > task.meta.version)
        && is_seen_new(context, task)
    {
        let node = Arc::clone(node);
        reject_noncompliant(context, &node);
    }
}

fn reject_noncompliant(context: &mut Context, node: &Node) {
    if node.spec.availability != Availability::Active {
        return;
    }
    let rejected = noncompliant(context, node);
    if rejected.is_empty() {
        return;
    }
    let now = context.now;
    let mut batch = context.store.batch(now);
    for task in rejected {
        batch.update(|tx| {
            if tx
                .store()
                .task(task.id)
                .is_some_and(|task| task.is_wanted())
            {
                tx.update_task(task.id, |task| {
                    task.status.state = TaskState::Rejected;
                    task.status.message = MESSAGE_REJECTED;
                    task.status.err = ERR_REJECTED;
                    task.status.timestamp = now;
                });
            }
        });
    }
    batch.commit();
}

/// The tasks of a node in the order in which they get its resources. Upstream's is that of their random IDs, so a
/// task that runs can lose against one that merely waits. By name, the older one wins.
fn in_order<'c>(context: &'c Context, node: &Node) -> Vec<&'c Arc<Task>> {
    let mut tasks: Vec<&Arc<Task>> = context.store.tasks_of_node(node.id).collect();
    if let Some(followed) = &context.followed {
        tasks.order_by_key(|task| {
            Reverse(
                followed
                    .rejected_at(&context.store, task)
                    .unwrap_or(SimTime::MAX),
            )
        });
    } else if context.settings.ties == Ties::Seeded {
        let lots = Stream::new(context.settings.seed, "order of task IDs");
        tasks.order_by_key(|task| lots.block_at(task.id.0));
    }
    tasks
}

/// Whether the enforcer comes upon a task while it is NEW. Upstream reads the tasks of a node only when it gets
/// round to the node's change, so it races with orchestrators and the allocator. By name, it never does.
fn is_seen_new(context: &Context, task: &Task) -> bool {
    if let Some(followed) = &context.followed {
        return followed.was_seen_new(&context.store, task);
    }
    context.settings.ties == Ties::Seeded
        && Stream::new(context.settings.seed, "races of the enforcer")
            .block_at(task.id.0)
            .is_multiple_of(2)
}

/// The tasks that a node has to reject.
fn noncompliant(context: &Context, node: &Node) -> Vec<Arc<Task>> {
    let store = &context.store;
    let description = node.description.as_ref();
    let mut available = description
        .and_then(|description| description.resources.clone())
        .unwrap_or_default();
    let mut rejected = Vec::new();
    for task in in_order(context, node) {
        let is_later = task.status.state == TaskState::New && task.meta.version > node.meta.version;
        if (is_later && !is_seen_new(context, task))
            || task.desired_state < TaskState::Assigned
            || !task.is_wanted()
            || task.status.state >= TaskState::Complete
        {
            continue;
        }
        // Upstream uses the current constraints of the service, not those of the task.
        let service = task.service_id.and_then(|service| store.service(service));
        let spec = service.map_or(&task.spec, |service| &service.spec.task);
        let constraints = parse_constraints(&spec.placement.constraints);
        let reserved = &task.spec.resources.reservations;
        if !node_meets(&constraints, node, &context.ids)
            || reserved.memory_bytes > available.memory_bytes
            || reserved.cpu_nano > available.cpu_nano
        {
            rejected.push(Arc::clone(task));
            continue;
        }
        available.memory_bytes -= reserved.memory_bytes;
        available.cpu_nano -= reserved.cpu_nano;
        let held = &task.assigned_generic_resources;
        if !held.iter().all(|held| is_offered(&available.generic, held)) {
            rejected.push(Arc::clone(task));
            // Upstream does not check the remaining tasks of this node.
            break;
        }
        generic::consume(&mut available.generic, held);
    }
    rejected
}

/// Whether the node still offers a generic resource that a task holds.
fn is_offered(available: &[GenericResource], held: &GenericResource) -> bool {
    let mut of_kind = available.iter().filter(|offer| offer.kind() == held.kind());
    match held {
        GenericResource::Named { .. } => of_kind.any(|offer| offer == held),
        GenericResource::Discrete { value: held, .. } => of_kind.next().is_some_and(
            |offer| matches!(offer, GenericResource::Discrete { value, .. } if value >= held),
        ),
    }
}
