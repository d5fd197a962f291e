//! Finds the nodes that are tied before a step. Which of them gets a task is up to chance.
//!
//! Two nodes are tied if they have the same failure class, the same numbers of active tasks and of
//! tasks of the service, the same filter result, the same remaining capacity for the pending tasks,
//! and the same branch. If tasks of several services are pending, all of this has to hold for each.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use swarmlab_core::internal::context::Context;
use swarmlab_core::internal::ids::{NodeId, ServiceId};
use swarmlab_core::internal::model::{Task, TaskState};
use swarmlab_core::internal::scheduler::filters::{FilterKind, Pipeline};
use swarmlab_core::internal::scheduler::view::{NodeInfo, SchedulerView};
use swarmlab_core::internal::scheduler::{Scheduler, generic};

use super::cluster::Cluster;
use super::summary::{branch_value, effective_levels};

/// Fewer recent failures make no difference. The limit is part of the data and not taken from the
/// model.
const FAILURE_CLASS_MIN: u32 = 5;

/// What tied nodes have in common.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum TieClass {
    /// A missing node is tied with no other.
    Missing(NodeId),
    Present {
        active_tasks: i64,
        /// One for each group of pending tasks.
        standings: Vec<GroupStanding>,
        capacity: Vec<i64>,
    },
}

/// How the scheduler sees a node for one group of pending tasks.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct GroupStanding {
    failure_class: u32,
    service_tasks: u32,
    passes_filters: bool,
    bound_tasks: u32,
    /// The node's label value at each spread level.
    branch: Vec<String>,
}

/// The pending tasks of one service and spec version.
pub(super) struct Waiting<'t> {
    /// Any one of the tasks.
    pub(super) sample: &'t Arc<Task>,
    /// The number of tasks that are not bound to a node.
    pub(super) free: u32,
    /// The number of tasks that are bound to each node.
    pub(super) bound: BTreeMap<NodeId, u32>,
}

/// The classes of tied nodes, as node indices. Call this after a step was applied and before the
/// scheduler reacts.
pub(super) fn classes(cluster: &Cluster) -> Vec<Vec<usize>> {
    let context = &cluster.swarm.kernel;
    let Some(scheduler) = &cluster.swarm.leader.scheduler else {
        return Vec::new();
    };
    let groups = placeable(context, scheduler);

    let view = scheduler.view();
    let mut classes: BTreeMap<TieClass, Vec<usize>> = BTreeMap::new();
    for index in 0..cluster.node_names.len() {
        let node = NodeId::from_index(index);
        let class = match view.node(node) {
            Some(info) => TieClass::Present {
                active_tasks: i64::from(info.active_tasks),
                standings: groups
                    .iter()
                    .map(|group| standing(context, view, info, group))
                    .collect(),
                capacity: capacity(view, info, &groups),
            },
            None => TieClass::Missing(node),
        };
        classes.entry(class).or_default().push(index);
    }
    classes.into_values().collect()
}

/// The groups of pending tasks that fit on some node. The others stay pending and take no resources
/// from them.
pub(super) fn placeable<'k>(context: &'k Context, scheduler: &Scheduler) -> Vec<Waiting<'k>> {
    let view = scheduler.view();
    let mut groups = waiting(context, scheduler);
    groups.retain(|group| {
        let pipeline = Pipeline::new(group.sample);
        let mut nodes = context.store.nodes().filter_map(|node| view.node(node.id));
        nodes.any(|info| pipeline.first_failure(view, info, &context.ids).is_none())
    });
    groups
}

/// The pending tasks, grouped by service and spec version.
pub(super) fn waiting<'k>(context: &'k Context, scheduler: &Scheduler) -> Vec<Waiting<'k>> {
    let queued: BTreeSet<_> = scheduler.queued().collect();
    let pending = context.store.tasks().filter(|task| match task.node_id {
        Some(_) => task.status.state == TaskState::Pending,
        None => queued.contains(&task.id),
    });

    let mut groups: BTreeMap<(Option<ServiceId>, Option<u64>), Waiting<'k>> = BTreeMap::new();
    for task in pending {
        let version = task.spec_version.map(|version| version.index);
        let group = groups
            .entry((task.service_id, version))
            .or_insert_with(|| Waiting {
                sample: task,
                free: 0,
                bound: BTreeMap::new(),
            });
        match task.node_id {
            Some(node) => *group.bound.entry(node).or_default() += 1,
            None => group.free += 1,
        }
    }
    groups.into_values().collect()
}

/// What the scheduler considers about a node when it places a group of waiting tasks.
fn standing(
    context: &Context,
    view: &SchedulerView,
    info: &NodeInfo,
    group: &Waiting<'_>,
) -> GroupStanding {
    let task = group.sample;
    let failure_class = failure_class(context, view, info.node.id, task);
    let passes_filters = Pipeline::new(task)
        .first_failure(view, info, &context.ids)
        .is_none();
    let branch = effective_levels(&task.spec.placement.preferences)
        .into_iter()
        .map(|level| branch_value(level, &info.node).to_owned())
        .collect();

    GroupStanding {
        failure_class,
        service_tasks: view.active_tasks_of_service(task.service_id, info.node.id),
        passes_filters,
        bound_tasks: group.bound.get(&info.node.id).copied().unwrap_or(0),
        branch,
    }
}

/// Counts the recent failures on a node of tasks with the service and the spec version of `task`.
/// Fewer than [`FAILURE_CLASS_MIN`] count as none.
fn failure_class(context: &Context, view: &SchedulerView, node: NodeId, task: &Task) -> u32 {
    let version = task.spec_version.map_or(0, |version| version.index);
    let failures: u32 = view
        .recent_failures((task.service_id, version), context.now)
        .filter(|&(failed_on, _)| failed_on == node)
        .map(|(_, count)| count)
        .sum();
    if failures < FAILURE_CLASS_MIN {
        0
    } else {
        failures
    }
}

/// Returns numbers that are equal for two nodes if they have the same room for the pending tasks.
fn capacity(view: &SchedulerView, info: &NodeInfo, groups: &[Waiting<'_>]) -> Vec<i64> {
    match groups {
        [] => Vec::new(),
        [only] => {
            let waiting = only.free + only.bound.values().sum::<u32>();
            vec![room(view, info, only.sample).min(i64::from(waiting))]
        }
        _ => {
            // Tasks with different needs compete, so the available amounts themselves have to be
            // equal.
            let mut amounts = vec![info.available_cpu_nano, info.available_memory_bytes];
            for (kind, _) in groups.iter().flat_map(|group| reserved(group.sample)) {
                amounts.push(generic::amount(&info.available_generic, kind));
            }
            amounts
        }
    }
}

/// The kind and the amount of each generic resource that a task reserves.
fn reserved(task: &Task) -> impl Iterator<Item = (&str, i64)> {
    let generic = task.spec.resources.reservations.generic.iter();
    generic.map(|request| (request.kind.as_str(), request.value))
}

/// The number of tasks like this one that fit on a node which passes the filters.
pub(super) fn room(view: &SchedulerView, info: &NodeInfo, task: &Task) -> i64 {
    let mut room = i64::MAX;
    let mut limit = |available: i64, needed: i64| {
        if needed > 0 {
            room = room.min(available.div_euclid(needed));
        }
    };

    let reservations = &task.spec.resources.reservations;
    limit(info.available_cpu_nano, reservations.cpu_nano);
    limit(info.available_memory_bytes, reservations.memory_bytes);
    for (kind, value) in reserved(task) {
        limit(generic::amount(&info.available_generic, kind), value);
    }

    let max_replicas = i64::try_from(task.spec.placement.max_replicas).unwrap_or(i64::MAX);
    if max_replicas > 0 {
        let replicas = view.active_tasks_of_service(task.service_id, info.node.id);
        room = room.min(max_replicas - i64::from(replicas));
    }
    // Only one task on a node can have a host port.
    if Pipeline::new(task).is_enabled(FilterKind::HostPort) {
        room = room.min(1);
    }
    room
}
