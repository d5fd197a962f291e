//! Detects recorded runs in which the filters answered for another task.
//!
//! SwarmKit's filters keep the task that they were last asked about in global variables. With one
//! scheduler per process, this makes no difference. But the vectors were recorded with many
//! schedulers in one process, and now and then a filter compared a node with the task of another
//! vector. This module looks for signs of that.

use std::cmp::Ordering;

use swarmlab_core::internal::context::Context;
use swarmlab_core::internal::ids::NodeId;
use swarmlab_core::internal::scheduler::filters::{FilterKind, Pipeline};
use swarmlab_core::internal::scheduler::view::SchedulerView;
use swarmlab_core::model::Task;

use super::cluster::Cluster;
use super::replay::{Outcomes, have_same_unassigned};
use super::ties::{self, Waiting};
use super::vector::Outcome;

/// A sign that a filter answered for another task.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Sign {
    /// A node got a task that it cannot take.
    Misplaced,
    /// A task is pending although a node can take it.
    Refused,
    /// The number of pending tasks and their error texts are right, but the other tasks are on
    /// nodes where no way to break ties can put them.
    Uneven,
}

/// The filters that keep the task in a global variable.
const WITH_MEMORY: [FilterKind; 6] = [
    FilterKind::Resource,
    FilterKind::Plugin,
    FilterKind::Constraint,
    FilterKind::Platform,
    FilterKind::HostPort,
    FilterKind::MaxReplicas,
];

/// The sign of interference in a step, if a filter of [`WITH_MEMORY`] took part in it. `applied` is
/// the cluster before the scheduler reacts, and `by_name` its outcomes with ties broken by name.
/// Of several signs, the one that [`Sign`] lists first is returned.
pub(super) fn sign(applied: &Cluster, recorded: &Outcomes, by_name: &Outcomes) -> Option<Sign> {
    let context = &applied.swarm.kernel;
    let scheduler = applied.swarm.leader.scheduler.as_ref()?;
    let groups = ties::waiting(context, scheduler);
    if !groups.iter().any(uses_filter_with_memory) {
        return None;
    }

    let outcomes_before = applied.outcomes();
    let mut is_refused = false;
    for group in &groups {
        let service_id = group.sample.service_id;
        let Some(service) = service_id.and_then(|id| context.store.service(id)) else {
            continue;
        };
        let name = service.name();
        let (Some(before), Some(after)) = (outcomes_before.get(name), recorded.get(name)) else {
            // Background load has no outcome.
            continue;
        };

        let loads = gains_against_capacity(context, scheduler.view(), group.sample, before, after);
        if loads.contains(&Ordering::Greater) {
            return Some(Sign::Misplaced);
        }

        // Room that is left is only a sign if no other group competed for it, and if the pending
        // tasks could have gone to any node.
        let has_pending_tasks = after.un > 0;
        let should_fill_nodes = groups.len() == 1 && has_pending_tasks && group.bound.is_empty();
        if should_fill_nodes && loads.contains(&Ordering::Less) {
            is_refused = true;
        }
    }

    if is_refused {
        return Some(Sign::Refused);
    }
    have_same_unassigned(recorded, by_name).then_some(Sign::Uneven)
}

/// For each node, how the number of tasks like `sample` that it has gained compares with the number
/// that it could take.
fn gains_against_capacity(
    context: &Context,
    view: &SchedulerView,
    sample: &Task,
    before: &Outcome,
    after: &Outcome,
) -> Vec<Ordering> {
    let tasks_by_node = before.on.iter().zip(&after.on);
    tasks_by_node
        .enumerate()
        .map(|(index, (&tasks_before, &tasks_after))| {
            let gained = i64::from(tasks_after.saturating_sub(tasks_before));
            gained.cmp(&capacity(context, view, NodeId::from_index(index), sample))
        })
        .collect()
}

fn uses_filter_with_memory(group: &Waiting<'_>) -> bool {
    let pipeline = Pipeline::new(group.sample);
    WITH_MEMORY
        .into_iter()
        .any(|kind| pipeline.is_enabled(kind))
}

/// The number of tasks like this one that a node can take: 0 if it is gone or fails a filter.
fn capacity(context: &Context, view: &SchedulerView, node: NodeId, task: &Task) -> i64 {
    let Some(info) = view.node(node) else {
        return 0;
    };
    match Pipeline::new(task).first_failure(view, info, &context.ids) {
        Some(_) => 0,
        None => ties::room(view, info, task),
    }
}
