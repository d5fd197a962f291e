//! Global jobs: one task on every eligible node.
//!
//! Upstream: `manager/orchestrator/jobs/global/reconciler.go`. Nodes are only evaluated when the
//! job is reconciled; a node that joins later gets no task until the next reconciliation.

use std::sync::Arc;

use super::{iteration, raise_desired_state, restart_tasks, with_stale_duplicates};
use crate::base::collections::FlatMap;
use crate::base::ids::{NodeId, TaskId};
use crate::manager::orchestrator::restart::RestartSupervisor;
use crate::manager::orchestrator::task::{
    NO_SLOT, is_invalid_node, new_task, node_meets, parse_constraints, shut_down,
};
use crate::state::context::Context;
use crate::state::model::{Availability, NodeState, Service, Task, TaskState};
use crate::state::store::{Store, Transaction};

/// The nodes that satisfy the constraints of a service.
struct Nodes {
    /// Nodes that can run a task.
    candidates: Vec<NodeId>,
    /// Nodes that are DOWN or drained.
    invalid: Vec<NodeId>,
}

fn matching_nodes(context: &Context, service: &Service) -> Nodes {
    let constraints = parse_constraints(&service.spec.task.placement.constraints);
    let mut candidates = Vec::new();
    let mut invalid = Vec::new();
    for node in context.store.nodes() {
        if !node_meets(&constraints, node, &context.ids) {
            continue;
        }
        if is_invalid_node(Some(node)) {
            invalid.push(node.id);
        } else if node.spec.availability == Availability::Active
            && node.status.state == NodeState::Ready
        {
            candidates.push(node.id);
        }
    }
    Nodes {
        candidates,
        invalid,
    }
}

/// Creates missing tasks, replaces failed ones, removes those of earlier iterations, and shuts down
/// those on DOWN or drained nodes. As upstream, the leader still runs `stale_count` orchestrators
/// from its earlier terms, and each may create the missing tasks once more.
pub(super) fn reconcile(
    context: &mut Context,
    restart: &mut RestartSupervisor,
    service: &Service,
    stale_count: u32,
) {
    let nodes = matching_nodes(context, service);
    let tasks = GlobalJobTasks::collect(&context.store, service);
    let on_invalid_nodes = tasks.unfinished_on(&nodes.invalid);

    let mut nodes_without_task = nodes.candidates;
    nodes_without_task.retain(|node| !tasks.by_node.contains_key(node));
    let new_task_nodes = with_stale_duplicates(context, service, stale_count, nodes_without_task);

    let now = context.now;
    let cluster = Arc::clone(context.store.cluster());
    let mut batch = context.store.batch(now);
    for node in new_task_nodes {
        let mut task = new_task(&cluster, service, NO_SLOT, Some(node), now);
        task.desired_state = TaskState::Complete;
        batch.update(|tx| tx.create_task(task));
    }
    restart_tasks(
        &mut batch,
        &mut context.queue,
        restart,
        service,
        &tasks.failed,
    );
    raise_desired_state(&mut batch, &tasks.outdated, TaskState::Remove);
    raise_desired_state(&mut batch, &on_invalid_nodes, TaskState::Shutdown);
    batch.commit();
}

/// The tasks of a global job, by what they need.
struct GlobalJobTasks {
    /// The wanted task of the current iteration on each node.
    by_node: FlatMap<NodeId, (TaskId, TaskState)>,
    /// Wanted tasks that have to be replaced.
    failed: Vec<TaskId>,
    /// Tasks of earlier iterations that have to be removed.
    outdated: Vec<TaskId>,
}

impl GlobalJobTasks {
    fn collect(store: &Store, service: &Service) -> Self {
        let iteration = iteration(service);
        let mut by_node = FlatMap::new();
        let mut failed = Vec::new();
        let mut outdated = Vec::new();

        for task in store.tasks_of_global_job(service.id, iteration) {
            match task.job_iteration {
                Some(task_iteration) if task_iteration != iteration => outdated.push(task.id),
                Some(_) if task.is_wanted() => {
                    if task.status.state > TaskState::Complete {
                        failed.push(task.id);
                    }
                    if let Some(node) = task.node_id {
                        by_node.insert(node, (task.id, task.status.state));
                    }
                }
                _ => {}
            }
        }
        Self {
            by_node,
            failed,
            outdated,
        }
    }

    fn unfinished_on(&self, nodes: &[NodeId]) -> Vec<TaskId> {
        nodes
            .iter()
            .filter_map(|node| self.by_node.get(node))
            .filter(|&&(_, state)| state <= TaskState::Running)
            .map(|&(task, _)| task)
            .collect()
    }
}

/// Shuts down a task on a DOWN or drained node when a leader starts. This includes completed tasks,
/// so the node runs the job again when it is back.
pub(crate) fn shut_down_if_misplaced(tx: &mut Transaction<'_>, task: &Task) {
    let node = task.node_id.and_then(|node| tx.store().node(node));
    if task.is_wanted() && is_invalid_node(node) {
        shut_down(tx, task.id);
    }
}
