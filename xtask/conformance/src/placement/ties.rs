//! Finds the nodes that are tied before a step. Which of them gets a task is up to chance.
//!
//! Two nodes are tied if they have the same failure class, the same numbers of active tasks and of
//! tasks of the service, the same filter result, the same remaining capacity for the pending tasks,
//! and the same branch. If tasks of several services are pending, all of this has to hold for each.

use std::collections::BTreeMap;
use std::sync::Arc;

use swarmlab_core::context::Context;
use swarmlab_core::ids::{NodeId, ServiceId};
use swarmlab_core::model::{Task, TaskState};
use swarmlab_core::scheduler::filters::{FilterKind, Pipeline};
use swarmlab_core::scheduler::view::{NodeInfo, SchedulerView};
use swarmlab_core::scheduler::{Scheduler, generic};

use super::cluster::Cluster;
use super::summary::{branch_value, effective_levels};

/// Fewer recent failures make no difference. The limit is part of the data and not taken from the
/// model.
const FAILURE_CLASS_MIN: u32 = 5;

/// What tied nodes have in common.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Key {
    numbers: Vec<i64>,
    texts: Vec<String>,
}

/// The pending tasks of one service and spec version.
pub(super) struct Waiting<'t> {
    pub(super) sample: &'t Arc<Task>,
    pub(super) free: u32,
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
    let mut classes: BTreeMap<Key, Vec<usize>> = BTreeMap::new();
    for place in 0..cluster.node_names.len() {
        let node = NodeId::from_index(place);
        let key = match scheduler.view().node(node) {
            Some(info) => key(context, scheduler.view(), info, &groups),
            // A missing node is tied with no other.
            None => Key {
                numbers: vec![-1, i64::try_from(place).unwrap_or(i64::MAX)],
                texts: Vec::new(),
            },
        };
        classes.entry(key).or_default().push(place);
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
    let mut groups: BTreeMap<(Option<ServiceId>, Option<u64>), Waiting<'k>> = BTreeMap::new();
    let pending = context.store.tasks().filter(|task| {
        let is_bound = task.node_id.is_some() && task.status.state == TaskState::Pending;
        is_bound || task.node_id.is_none()
    });
    let queued: std::collections::BTreeSet<_> = scheduler.queued().collect();
    for task in pending {
        if task.node_id.is_none() && !queued.contains(&task.id) {
            continue;
        }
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

fn key(context: &Context, view: &SchedulerView, info: &NodeInfo, groups: &[Waiting<'_>]) -> Key {
    let mut numbers = vec![i64::from(info.active_tasks)];
    let mut texts = Vec::new();
    for group in groups {
        let task = group.sample;
        let version = task.spec_version.map_or(0, |version| version.index);
        let failures = view.recent_failures((task.service_id, version), context.now);
        let failures = failures
            .filter(|&(node, _)| node == info.node.id)
            .map(|(_, count)| count)
            .sum::<u32>();
        let failures = if failures < FAILURE_CLASS_MIN {
            0
        } else {
            failures
        };
        let passes = Pipeline::new(task)
            .first_failure(view, info, &context.ids)
            .is_none();
        let service_tasks = view.active_tasks_of_service(task.service_id, info.node.id);
        let bound = group.bound.get(&info.node.id).copied().unwrap_or(0);
        let counts = [failures, service_tasks, u32::from(passes), bound];
        numbers.extend(counts.map(i64::from));
        let levels = effective_levels(&task.spec.placement.preferences);
        let branch = levels
            .into_iter()
            .map(|level| branch_value(level, &info.node));
        texts.extend(branch.map(str::to_owned));
    }
    match groups {
        [] => {}
        [only] => {
            let waiting = only.free + only.bound.values().sum::<u32>();
            numbers.push(room(view, info, only.sample).min(i64::from(waiting)));
        }
        _ => {
            // Tasks with different needs compete, so the available amounts themselves have to be
            // equal.
            numbers.extend([info.available_cpu_nano, info.available_memory_bytes]);
            let kinds = groups.iter().flat_map(|group| reserved(group.sample));
            numbers.extend(kinds.map(|(kind, _)| generic::amount(&info.available_generic, kind)));
        }
    }
    Key { numbers, texts }
}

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
    let has = view.active_tasks_of_service(task.service_id, info.node.id);
    if max_replicas > 0 {
        limit(max_replicas - i64::from(has), 1);
    }
    if Pipeline::new(task).is_enabled(FilterKind::HostPort) {
        limit(1, 1);
    }
    room
}
