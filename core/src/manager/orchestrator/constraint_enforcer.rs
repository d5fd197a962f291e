//! The constraint enforcer: rejects running tasks whose node no longer meets their requirements.
//!
//! Upstream: `manager/orchestrator/constraintenforcer/constraint_enforcer.go`. It checks a node
//! whenever the node object changes. A rejected task keeps its desired state: shutting it down and
//! replacing it is up to its orchestrator.

use std::cmp::Reverse;
use std::sync::Arc;

use super::task::{NO_SLOT, new_task, node_meets, parse_constraints, restart_policy};
use crate::base::collections::StableSort as _;
use crate::base::ids::{NodeId, ServiceId};
use crate::base::time::SimTime;
use crate::manager::scheduler::generic;
use crate::state::chance::{Alike, ChoiceKind, ChoiceSubject, RaceImpact, race};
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
pub(crate) fn start(context: &mut Context) {
    let nodes: Vec<Arc<Node>> = context.store.nodes().cloned().collect();
    for node in nodes {
        reject_noncompliant(context, &node);
    }
}

/// Handles a change in the store.
pub(crate) fn on_change(context: &mut Context, change: &Change) {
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
    let Some(node) = task.node_id.and_then(|id| context.store.node(id)) else {
        return;
    };
    if node.meta.version <= task.meta.version {
        return;
    }

    let node = Arc::clone(node);
    if is_seen_new(context, task) {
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
    let mut tasks: Vec<Arc<Task>> = context
        .store
        .tasks_of_node(bare.id)
        .filter(is_early)
        .cloned()
        .collect();
    tasks.retain(|task| is_checked_before_description(context, task));

    tasks.extend(create_misplaced(context, &bare));
    reject(context, tasks);
}

/// Whether the enforcer gets to a task before its joining node has described its resources.
fn is_checked_before_description(context: &mut Context, task: &Task) -> bool {
    if let Some(followed) = &context.followed {
        return followed.rejected_at(&context.store, task).is_some();
    }

    // The race hardly matters for a task that is restarted: its replacement starts a few seconds
    // later.
    let decides = restart_policy(task).condition == RestartCondition::None;
    let (mut chooser, _) = context.chooser();
    !chooser.is_upset(
        &race::JOINING_NODE,
        ChoiceSubject::Task(task),
        task.id.0,
        RaceImpact::deciding_if(decides),
    )
}

/// Returns the tasks of global services that a new node gets only because it has no description
/// yet, as for `node.hostname!=NAME`.
fn misplaced_tasks(context: &Context, undescribed_node: &Node) -> Vec<Task> {
    let store = &context.store;
    let now = context.now;
    let Some(node) = store
        .node(undescribed_node.id)
        .filter(|node| node.spec.availability == Availability::Active)
    else {
        return Vec::new();
    };

    let services = store.services().filter(|service| {
        let constraints = parse_constraints(&service.spec.task.placement.constraints);
        service.spec.mode == ServiceMode::Global
            && node_meets(&constraints, undescribed_node, &context.ids)
            && !node_meets(&constraints, node, &context.ids)
    });
    services
        .map(|service| new_task(store.cluster(), service, NO_SLOT, Some(node.id), now))
        .collect()
}

/// Writes the [`misplaced_tasks`] of a new node to the store, and returns them as they are stored.
fn create_misplaced(context: &mut Context, undescribed_node: &Node) -> Vec<Arc<Task>> {
    let tasks = misplaced_tasks(context, undescribed_node);
    let store = &mut context.store;

    let mut ids = Vec::new();
    let mut batch = store.batch(context.now);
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
    let rejected = noncompliant_tasks(context, node);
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
            let current = tx.store().task(task.id);
            if current.is_some_and(|task| task.is_wanted()) {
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

/// Puts the tasks of a node in the order in which they get its resources. Upstream's is that of
/// their random IDs, so a task that runs can lose against one that merely waits. If ties are
/// decided by name, the older one wins.
///
/// Each step starts from the result of the one before, so the last one that applies takes
/// precedence.
fn order_tasks(context: &mut Context, node: &Node, tasks: &mut [Arc<Task>]) {
    order_as_recorded(context, tasks);
    order_by_search(context, node, tasks);
    order_by_seed_or_choice(context, node, tasks);
}

/// If the run follows the recording of a real swarm, puts the tasks that were rejected there last.
/// The sooner a task was rejected, the later it comes.
fn order_as_recorded(context: &Context, tasks: &mut [Arc<Task>]) {
    if let Some(followed) = &context.followed {
        tasks.order_by_key(|task| {
            let at = followed.rejected_at(&context.store, task);
            Reverse(at.unwrap_or(SimTime::MAX))
        });
    }
}

/// If the run is part of a search, lets that pick the order of tasks that compete for resources.
fn order_by_search(context: &mut Context, node: &Node, tasks: &mut [Arc<Task>]) {
    if tasks.len() > 1
        && let Some(explorer) = context.chance.explorer()
        && !has_room_for_all(node, tasks)
    {
        // Tasks without reservations share a digest, so the search does not try to swap them.
        explorer.reorder(tasks, |_, task| {
            let reserves = !task.spec.resources.reservations.is_empty();
            Alike::of(digest(reserves.then_some(task.id)))
        });
    }
}

/// Applies the order that the user has chosen, or else a random one if ties are seeded. With
/// neither, the order stays.
fn order_by_seed_or_choice(context: &mut Context, node: &Node, tasks: &mut [Arc<Task>]) {
    // A random number (a lot) stands for upstream's random ID, so a task gets the same one in each
    // check. The chooser only asks for lots if ties are seeded.
    let ids: Vec<u32> = tasks.iter().map(|task| task.id.0).collect();
    let lots = context
        .is_seeded()
        .then(|| context.chance.lots("order of task IDs"));
    let lot_of = |index: usize| lots.as_ref().map(|lots| lots.block_at(ids[index]));
    let (mut chooser, _) = context.chooser();
    chooser.order(
        ChoiceKind::EnforcerOrder,
        ChoiceSubject::Node(node.id),
        tasks,
        &mut |order| order.order_by_key(|&index| lot_of(index)),
        &|store, task| store.task_name(task),
    );
}

fn has_room_for_all(node: &Node, tasks: &[Arc<Task>]) -> bool {
    let description = node.description.as_ref();
    let (cpu_nano, memory_bytes) = match description.and_then(|it| it.resources.as_ref()) {
        Some(resources) => (resources.cpu_nano, resources.memory_bytes),
        None => (0, 0),
    };
    let reservations = tasks.iter().map(|task| &task.spec.resources.reservations);
    ResourceAmounts::fit(reservations, cpu_nano, memory_bytes)
}

/// Whether the enforcer comes upon a task while it is NEW. Upstream reads the tasks of a node only
/// when it gets round to the node's change, so it races with orchestrators and the allocator.
fn is_seen_new(context: &mut Context, task: &Task) -> bool {
    if let Some(followed) = &context.followed {
        return followed.was_seen_new(&context.store, task);
    }

    let decides = lacks_room(context, task);
    let (mut chooser, _) = context.chooser();
    chooser.is_upset(
        &race::NEW_TASK,
        ChoiceSubject::Task(task),
        task.id.0,
        RaceImpact::deciding_if(decides),
    )
}

/// Whether a task has a reservation, and its node too little for all that are to run there.
fn lacks_room(context: &Context, task: &Task) -> bool {
    if task.spec.resources.reservations.is_empty() {
        return false;
    }
    let Some(node) = task.node_id else {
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

/// Whether the enforcer takes a task to occupy its node.
fn is_counted(context: &Context, task: &Task) -> bool {
    if task.desired_state < TaskState::Assigned || !task.is_wanted() {
        return false;
    }
    let is_done_job =
        task.desired_state == TaskState::Complete && task.status.state == TaskState::Complete;
    if is_done_job {
        return context.leader_has(EngineBug::JobsHoldReservations);
    }
    task.status.state < TaskState::Complete
}

/// The tasks that the enforcer counts on a node, in its order.
fn counted_tasks(context: &mut Context, node: &Node) -> Vec<Arc<Task>> {
    let mut tasks: Vec<Arc<Task>> = context
        .store
        .tasks_of_node(node.id)
        .filter(|task| is_counted(context, task))
        .cloned()
        .collect();
    tasks.retain(|task| {
        let is_newer_than_node =
            task.status.state == TaskState::New && task.meta.version > node.meta.version;
        !is_newer_than_node || is_seen_new(context, task)
    });
    order_tasks(context, node, &mut tasks);
    tasks
}

/// Hands out the resources of a node to its tasks in turn, and returns the tasks that do not get
/// theirs or whose constraints fail. Notes an incident for each that loses to a completed job.
fn noncompliant_tasks(context: &mut Context, node: &Node) -> Vec<Arc<Task>> {
    let tasks = counted_tasks(context, node);
    let store = &context.store;
    let description = node.description.as_ref();
    let mut available = description
        .and_then(|description| description.resources.clone())
        .unwrap_or_default();

    let mut rejected = Vec::new();
    // Completed tasks of jobs are only counted if the leader has the bug `JobsHoldReservations`.
    let mut completed: Vec<&Task> = Vec::new();
    for task in &tasks {
        if !meets_current_constraints(context, node, task) {
            rejected.push(Arc::clone(task));
            continue;
        }

        let reserved = &task.spec.resources.reservations;
        let fits = reserved.memory_bytes <= available.memory_bytes
            && reserved.cpu_nano <= available.cpu_nano;
        if !fits {
            let job = displacing_job(task, &available, &completed);
            if let Some(job) = job.and_then(|id| store.service(id)) {
                context
                    .incidents
                    .note_displaced(context.now, task.id, job.name());
            }
            rejected.push(Arc::clone(task));
            continue;
        }

        if task.status.state == TaskState::Complete {
            completed.push(task);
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

    // Without the bug, the enforcer does not look at completed tasks at all.
    let is_completed = |task: &Arc<Task>| task.status.state == TaskState::Complete;
    if rejected.iter().any(is_completed) {
        context.incidents.note_bug(EngineBug::JobsHoldReservations);
    }
    rejected
}

/// Whether a node meets the constraints of a task's service. Upstream uses those of the task only
/// if it has no service.
fn meets_current_constraints(context: &Context, node: &Node, task: &Task) -> bool {
    let service = task.service_id.and_then(|id| context.store.service(id));
    let spec = service.map_or(&task.spec, |service| &service.spec.task);
    let constraints = parse_constraints(&spec.placement.constraints);
    node_meets(&constraints, node, &context.ids)
}

/// Returns the job whose completed tasks hold the most of what a task lacks, if the task would fit
/// without all of `completed`.
fn displacing_job(task: &Task, available: &Resources, completed: &[&Task]) -> Option<ServiceId> {
    let memory = |task: &Task| task.spec.resources.reservations.memory_bytes;
    let cpu = |task: &Task| task.spec.resources.reservations.cpu_nano;

    let held_memory = saturating_sum(completed.iter().copied().map(memory));
    let held_cpu = saturating_sum(completed.iter().copied().map(cpu));
    let would_fit = memory(task) <= available.memory_bytes.saturating_add(held_memory)
        && cpu(task) <= available.cpu_nano.saturating_add(held_cpu);
    if !would_fit || task.status.state >= TaskState::Complete {
        return None;
    }

    let lacking_resource: fn(&Task) -> i64 = if memory(task) > available.memory_bytes {
        memory
    } else {
        cpu
    };
    let jobs = completed.iter().filter_map(|it| it.service_id);
    jobs.max_by_key(|&job| {
        let tasks_of_job = completed.iter().filter(|it| it.service_id == Some(job));
        saturating_sum(tasks_of_job.copied().map(lacking_resource))
    })
}

fn saturating_sum(amounts: impl Iterator<Item = i64>) -> i64 {
    amounts.fold(0, i64::saturating_add)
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
