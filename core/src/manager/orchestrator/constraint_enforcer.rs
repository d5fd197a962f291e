//! The constraint enforcer: rejects running tasks whose node no longer meets their requirements.
//!
//! Upstream: `manager/orchestrator/constraintenforcer/constraint_enforcer.go`. It checks a node
//! whenever the node object changes. A rejected task keeps its desired state: shutting it down and
//! replacing it is up to its orchestrator.

use std::cmp::Reverse;
use std::sync::Arc;

use super::task::{new_task, node_meets, parse_constraints, restart_policy};
use crate::base::collections::StableSort as _;
use crate::base::ids::{NodeId, ServiceId};
use crate::base::time::SimTime;
use crate::manager::scheduler::generic;
use crate::state::chance::{Alike, ChoiceKind, ChoiceSubject, race};
use crate::state::context::Context;
use crate::state::engine::bugs::EngineBug;
use crate::state::facts::digest;
use crate::state::model::{
    Availability, GenericResource, Node, NodeStatus, ResourceAmounts, Resources, RestartCondition,
    ServiceMode, Task, TaskState, Text,
};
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

/// Handles a change of a node ahead of its turn, if it followed the creation of a task there and
/// the enforcer gets to that task before the allocator. Upstream, each reads the changes at its own
/// pace.
pub(crate) fn overtake_allocator(context: &mut Context, change: &Change) {
    let Change::Task(Delta::Created(task)) = change else {
        return;
    };
    let node = task.node_id.and_then(|id| context.store.node(id));
    if let Some(node) = node
        .filter(|node| node.meta.version > task.meta.version)
        .cloned()
        && is_seen_new(context, task)
    {
        reject_noncompliant(context, &node);
    }
}

/// Checks a node that has just joined as it is before its first session: without a description, so
/// without resources.
pub(crate) fn check_joining(context: &mut Context, node: NodeId) {
    let Some(node) = context.store.node(node) else {
        return;
    };
    let bare = Node {
        description: None,
        status: NodeStatus::default(),
        ..Node::clone(node)
    };
    // Other services give the node no task before it has described itself.
    let is_early = |task: &&Arc<Task>| {
        let reserved = &task.spec.resources.reservations;
        let constraints = parse_constraints(&task.spec.placement.constraints);
        (reserved.memory_bytes > 0 || reserved.cpu_nano > 0)
            && node_meets(&constraints, &bare, &context.ids)
    };
    let tasks = context.store.tasks_of_node(bare.id).filter(is_early);
    let mut tasks: Vec<Arc<Task>> = tasks.cloned().collect();
    tasks.retain(|task| {
        if let Some(followed) = &context.followed {
            return followed.rejected_at(&context.store, task).is_some();
        }
        // Otherwise its replacement starts a few seconds later.
        let decides = restart_policy(task).condition == RestartCondition::None;
        let (of, (mut chooser, _)) = (ChoiceSubject::Task(task), context.chooser());
        !chooser.is_upset(&race::JOINING_NODE, of, task.id.0, decides)
    });
    tasks.extend(create_misplaced(context, &bare));
    reject(context, tasks);
}

/// The tasks that a new node gets only because it has no description yet, as for
/// `node.hostname!=NAME`.
fn create_misplaced(context: &mut Context, bare: &Node) -> Vec<Arc<Task>> {
    let (store, now) = (&mut context.store, context.now);
    let Some(node) = store
        .node(bare.id)
        .filter(|it| it.spec.availability == Availability::Active)
    else {
        return Vec::new();
    };
    let services = store.services().filter(|it| {
        let constraints = parse_constraints(&it.spec.task.placement.constraints);
        it.spec.mode == ServiceMode::Global
            && node_meets(&constraints, bare, &context.ids)
            && !node_meets(&constraints, node, &context.ids)
    });
    let tasks = services.map(|it| new_task(store.cluster(), it, 0, Some(bare.id), now));
    let (tasks, mut ids): (Vec<Task>, _) = (tasks.collect(), Vec::new());
    let mut batch = store.batch(now);
    for task in tasks {
        batch.update(|tx| ids.push(tx.create_task(task)));
    }
    batch.commit();
    ids.iter()
        .filter_map(|id| store.task(*id).cloned())
        .collect()
}

fn reject_noncompliant(context: &mut Context, node: &Node) {
    if node.spec.availability != Availability::Active {
        return;
    }
    let rejected = noncompliant(context, node);
    reject(context, rejected);
}

fn reject(context: &mut Context, rejected: Vec<Arc<Task>>) {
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

/// The tasks of a node in the order in which they get its resources. Upstream's is that of their
/// random IDs, so a task that runs can lose against one that merely waits. By name, the older one
/// wins.
fn in_order(context: &mut Context, node: &Node, tasks: &mut [Arc<Task>]) {
    if let Some(followed) = &context.followed {
        tasks.order_by_key(|task| {
            let at = followed.rejected_at(&context.store, task);
            Reverse(at.unwrap_or(SimTime::MAX))
        });
    }
    if let Some(explorer) = context.chance.explorer().filter(|_| tasks.len() > 1) {
        let room = node
            .description
            .as_ref()
            .and_then(|it| it.resources.as_ref());
        let room = room.map_or((0, 0), |it| (it.cpu_nano, it.memory_bytes));
        if !ResourceAmounts::fit(tasks.iter().map(|it| &it.spec.resources.reservations), room) {
            explorer.reorder(tasks, |_, task| {
                let reserves = !task.spec.resources.reservations.is_empty();
                Alike::of(digest(reserves.then_some(task.id)))
            });
        }
    }
    let ids: Vec<u32> = tasks.iter().map(|task| task.id.0).collect();
    let lots = context
        .is_seeded()
        .then(|| context.chance.lots("order of task IDs"));
    context.chooser().0.order(
        ChoiceKind::EnforcerOrder,
        ChoiceSubject::Node(node.id),
        tasks,
        &mut |order| order.order_by_key(|&index| lots.as_ref().map(|it| it.block_at(ids[index]))),
        &|store, task| store.task_name(task),
    );
}

/// Whether the enforcer comes upon a task while it is NEW. Upstream reads the tasks of a node only
/// when it gets round to the node's change, so it races with orchestrators and the allocator.
fn is_seen_new(context: &mut Context, task: &Task) -> bool {
    if let Some(followed) = &context.followed {
        return followed.was_seen_new(&context.store, task);
    }
    let decides = lacks_room(context, task);
    let (of, (mut chooser, _)) = (ChoiceSubject::Task(task), context.chooser());
    chooser.is_upset(&race::NEW_TASK, of, task.id.0, decides)
}

/// Whether a task has a reservation, and its node too little for all that are to run there.
fn lacks_room(context: &Context, task: &Task) -> bool {
    let reserved = !task.spec.resources.reservations.is_empty();
    let Some(node) = task.node_id.filter(|_| reserved) else {
        return false;
    };
    let mut free = context.machine(node).resources.clone().unwrap_or_default();
    let tasks = context.store.tasks_of_node(node);
    for task in tasks.filter(|it| it.is_wanted() && it.status.state < TaskState::Complete) {
        let reserved = &task.spec.resources.reservations;
        free.memory_bytes = free.memory_bytes.saturating_sub(reserved.memory_bytes);
        free.cpu_nano = free.cpu_nano.saturating_sub(reserved.cpu_nano);
    }
    free.memory_bytes < 0 || free.cpu_nano < 0
}

/// The tasks that the enforcer counts on a node, in its order.
fn counted(context: &mut Context, node: &Node) -> Vec<Arc<Task>> {
    let is_counted = |task: &&Arc<Task>| {
        let is_done_job =
            task.desired_state == TaskState::Complete && task.status.state == TaskState::Complete;
        task.desired_state >= TaskState::Assigned
            && task.is_wanted()
            && (task.status.state < TaskState::Complete
                || is_done_job && context.leader_has(EngineBug::JobsHoldReservations))
    };
    let tasks = context.store.tasks_of_node(node.id).filter(is_counted);
    let mut tasks: Vec<Arc<Task>> = tasks.cloned().collect();
    tasks.retain(|task| {
        let is_later = task.status.state == TaskState::New && task.meta.version > node.meta.version;
        !is_later || is_seen_new(context, task)
    });
    in_order(context, node, &mut tasks);
    tasks
}

/// The tasks that a node has to reject.
fn noncompliant(context: &mut Context, node: &Node) -> Vec<Arc<Task>> {
    let tasks = counted(context, node);
    let store = &context.store;
    let description = node.description.as_ref();
    let mut available = description
        .and_then(|description| description.resources.clone())
        .unwrap_or_default();
    let (mut rejected, mut completed) = (Vec::new(), Vec::new());
    for task in &tasks {
        // Upstream uses the current constraints of the service, not those of the task.
        let service = task.service_id.and_then(|service| store.service(service));
        let spec = service.map_or(&task.spec, |service| &service.spec.task);
        let constraints = parse_constraints(&spec.placement.constraints);
        let reserved = &task.spec.resources.reservations;
        let suits = node_meets(&constraints, node, &context.ids);
        if !suits
            || reserved.memory_bytes > available.memory_bytes
            || reserved.cpu_nano > available.cpu_nano
        {
            let job = displacing_job(task, &available, &completed).filter(|_| suits);
            if let Some(job) = job.and_then(|it| store.service(it)) {
                (context.incidents).note_displaced(context.now, task.id, job.name());
            }
            rejected.push(Arc::clone(task));
            continue;
        }
        completed.extend((task.status.state == TaskState::Complete).then_some(&**task));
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

/// Returns the job whose completed tasks hold the most of what a task lacks, if the task would fit
/// without all of `completed`.
fn displacing_job(task: &Task, available: &Resources, completed: &[&Task]) -> Option<ServiceId> {
    let memory = |it: &Task| it.spec.resources.reservations.memory_bytes;
    let cpu = |it: &Task| it.spec.resources.reservations.cpu_nano;
    let held = |amount: fn(&Task) -> i64, job: Option<ServiceId>| {
        let tasks = completed.iter();
        let tasks = tasks.filter(|it| job.is_none() || it.service_id == job);
        tasks.fold(0, |sum: i64, it| sum.saturating_add(amount(it)))
    };
    let would_fit = memory(task) <= available.memory_bytes.saturating_add(held(memory, None))
        && cpu(task) <= available.cpu_nano.saturating_add(held(cpu, None));
    let lacking: fn(&Task) -> i64 = if memory(task) > available.memory_bytes {
        memory
    } else {
        cpu
    };
    let jobs = completed.iter().filter_map(|it| it.service_id);
    jobs.max_by_key(|&it| held(lacking, Some(it)))
        .filter(|_| would_fit && task.status.state < TaskState::Complete)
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
