//! The scheduler's own view of the cluster.
//!
//! Upstream: `manager/scheduler/nodeinfo.go`, `manager/scheduler/nodeset.go`. Nodes are stored in a
//! dense array by id. The counts used to compare nodes are updated whenever a task is added or
//! removed, so comparing needs no iteration over tasks.
//!
//! The view is built from store events only and can differ from the store in the same way as
//! upstream's: a node that was deleted and created again has none of its tasks counted.

use std::sync::Arc;

use super::counts::CountsByNode;
use super::generic;
use super::volumes::VolumeSet;
use crate::base::collections::{BTreeSet, CopyOnWrite, FlatMap, StableSort as _, VecDeque};
use crate::base::ids::{NodeId, ServiceId, TaskId};
use crate::base::time::{MINUTE, SimTime};
use crate::state::facts::{HasStateFacts, StateFacts};
use crate::state::model::{
    Availability, GenericResource, Node, NodeState, PortProtocol, PublishMode, Resources, Task,
};

/// How long failures are remembered (`manager/scheduler/scheduler.go` monitorFailures).
pub(crate) const FAILURE_WINDOW_NS: u64 = 5 * MINUTE;
/// Nodes with this many recent failures come after all others (`maxFailures`).
pub(crate) const FAILURE_COUNT_MAX: u32 = 5;

/// The scheduler's view of nodes and tasks.
#[derive(Clone, Debug, Default)]
pub struct SchedulerView {
    nodes: Vec<Option<NodeInfo>>,
    /// All nodes by hostname and id. Rebuilt on demand after a change.
    order: Vec<NodeId>,
    order_is_stale: bool,
    /// The number of node entries ever created, to detect tasks counted on an earlier entry.
    entries_made: u32,
    /// Indexed by task.
    tasks: Vec<KnownTask>,
    active_by_service: FlatMap<Option<ServiceId>, CopyOnWrite<CountsByNode>>,
    failures: FlatMap<FailureKey, FlatMap<NodeId, VecDeque<SimTime>>>,
    volumes: VolumeSet,
    /// Incremented by everything that can change the result of a filter.
    pub(super) revision: u64,
}

/// Failures are counted per service and spec version.
pub(crate) type FailureKey = (Option<ServiceId>, u64);

/// What the scheduler knows about a node.
#[derive(Clone, Debug)]
pub struct NodeInfo {
    /// Whether the node is READY and ACTIVE.
    pub is_available: bool,
    /// Wanted tasks on the node.
    pub active_tasks: u32,
    /// Unreserved CPU, in billionths of a core. Can be negative.
    pub available_cpu_nano: i64,
    /// Unreserved memory, in bytes. Can be negative.
    pub available_memory_bytes: i64,
    /// Generic resources that no task holds.
    pub available_generic: Vec<GenericResource>,
    /// Host-mode ports used by tasks.
    pub used_host_ports: BTreeSet<(PortProtocol, u32)>,
    /// The node object.
    pub node: Arc<Node>,
    reserved_cpu_nano: i64,
    reserved_memory_bytes: i64,
    generic_holders: FlatMap<TaskId, Vec<GenericResource>>,
    /// Tells this entry from those that the node had before it was deleted.
    entry: u32,
}

/// What the scheduler knows about a task.
#[derive(Clone, Debug, Default)]
struct KnownTask {
    /// The last version that was seen.
    task: Option<Arc<Task>>,
    /// The node entry on which it is counted.
    tracked: Option<Tracked>,
}

#[derive(Clone, Copy, Debug)]
struct Tracked {
    node: NodeId,
    entry: u32,
    /// Whether the task was wanted when it was counted.
    is_active: bool,
}

/// The host-mode ports of a task.
pub(crate) fn host_ports(task: &Task) -> impl Iterator<Item = (PortProtocol, u32)> {
    task.endpoint
        .iter()
        .flat_map(|endpoint| &endpoint.ports)
        .filter(|port| port.publish_mode == PublishMode::Host && port.published_port != 0)
        .map(|port| (port.protocol, port.published_port))
}

impl SchedulerView {
    /// The nodes sorted by hostname (bytewise) and id.
    pub fn order(&mut self) -> &[NodeId] {
        if self.order_is_stale {
            self.order_is_stale = false;
            self.order = self.ordered_nodes();
        }
        &self.order
    }

    /// The nodes sorted like [`Self::order`], without using its cache.
    pub(crate) fn ordered_nodes(&self) -> Vec<NodeId> {
        // Most names differ in their first 16 bytes, which are compared as one number.
        let mut names: Vec<(u128, NodeId)> = self
            .nodes
            .iter()
            .flatten()
            .map(|info| (prefix(info.node.hostname()), info.node.id))
            .collect();
        let hostname = |id: NodeId| self.node(id).map_or("", |info| info.node.hostname());
        names.order_by(|&(a_prefix, a), &(b_prefix, b)| {
            a_prefix
                .cmp(&b_prefix)
                .then_with(|| hostname(a).cmp(hostname(b)))
                .then(a.cmp(&b))
        });
        names.into_iter().map(|(_, id)| id).collect()
    }

    /// The number of nodes.
    pub fn node_count(&self) -> usize {
        self.nodes.iter().flatten().count()
    }

    /// The entry of a node.
    #[inline]
    pub fn node(&self, id: NodeId) -> Option<&NodeInfo> {
        self.nodes.get(id.index())?.as_ref()
    }

    /// The cluster volumes.
    pub fn volumes(&self) -> &VolumeSet {
        &self.volumes
    }

    pub(super) fn volumes_mut(&mut self) -> &mut VolumeSet {
        self.revision += 1;
        &mut self.volumes
    }

    /// The number of wanted tasks of a service on a node.
    #[inline]
    pub fn active_tasks_of_service(&self, service: Option<ServiceId>, node: NodeId) -> u32 {
        self.active_by_service
            .get(&service)
            .map_or(0, |counts| counts.get(node))
    }

    /// Adds or updates a node (`createOrUpdateNode`). Available resources are recomputed from its
    /// description; tasks, counts, ports and failures are kept.
    pub fn set_node(&mut self, node: &Arc<Node>) {
        self.revision += 1;
        let index = node.id.index();
        if index >= self.nodes.len() {
            self.nodes.resize_with(index + 1, || None);
        }

        if let Some(info) = &mut self.nodes[index] {
            self.order_is_stale |= info.node.hostname() != node.hostname();
            info.node = Arc::clone(node);
            info.refresh();
        } else {
            self.order_is_stale = true;
            self.entries_made += 1;
            self.nodes[index] = Some(NodeInfo::new(Arc::clone(node), self.entries_made));
        }
    }

    /// Removes a node and everything counted on it.
    pub(crate) fn remove_node(&mut self, id: NodeId) {
        self.revision += 1;
        if let Some(entry) = self.nodes.get_mut(id.index()) {
            *entry = None;
        }
        self.order_is_stale = true;
        for counts in self.active_by_service.values_mut() {
            counts.clear(id);
        }
        for by_node in self.failures.values_mut() {
            by_node.remove(&id);
        }
    }

    /// The last seen version of a task.
    pub(crate) fn known_task(&self, id: TaskId) -> Option<&Arc<Task>> {
        self.tasks.get(id.index())?.task.as_ref()
    }

    /// Stores the current version of a task.
    pub(crate) fn remember_task(&mut self, task: Arc<Task>) {
        let known = self.known_task_entry(task.id);
        known.task = Some(task);
    }

    /// Returns what is known about a task, extending the table if necessary.
    #[inline]
    fn known_task_entry(&mut self, id: TaskId) -> &mut KnownTask {
        let index = id.index();
        while index >= self.tasks.len() {
            self.tasks.push(KnownTask::default());
        }
        &mut self.tasks[index]
    }

    /// Drops the stored version of a task.
    pub(crate) fn forget_task(&mut self, id: TaskId) {
        if let Some(entry) = self.tasks.get_mut(id.index()) {
            entry.task = None;
        }
    }

    /// Counts a task on a node (`addTask`). If it is already counted, only its wanted state is
    /// updated. Returns the generic resources newly assigned to it; none if it was already counted
    /// or the node is unknown.
    pub fn add_task(&mut self, node: NodeId, task: &Task) -> Option<Vec<GenericResource>> {
        let entry = self.node(node)?.entry;
        self.revision += 1;

        let is_active = task.is_wanted();
        let tracked = Tracked {
            node,
            entry,
            is_active,
        };
        let previous = self.known_task_entry(task.id).tracked.replace(tracked);

        // A node that was deleted and created again has a new entry, which counts the task anew.
        if let Some(previous) = previous
            && previous.node == node
            && previous.entry == entry
        {
            if is_active && !previous.is_active {
                self.increment_active(node, task.service_id);
            } else if !is_active && previous.is_active {
                self.decrement_active(node, task.service_id);
            }
            return None;
        }

        let claimed = self.nodes[node.index()].as_mut()?.reserve(task);
        if is_active {
            self.increment_active(node, task.service_id);
        }
        Some(claimed)
    }

    /// Removes a task from its node (`removeTask`). False if it was not counted on any.
    pub fn remove_task(&mut self, task: &Task) -> bool {
        let Some(tracked) = self
            .tasks
            .get_mut(task.id.index())
            .and_then(|entry| entry.tracked.take())
        else {
            return false;
        };
        let Some(info) = self
            .nodes
            .get_mut(tracked.node.index())
            .and_then(Option::as_mut)
        else {
            return false;
        };
        if info.entry != tracked.entry {
            return false;
        }

        self.revision += 1;
        info.release(task);
        if tracked.is_active {
            self.decrement_active(tracked.node, task.service_id);
        }
        true
    }

    /// Whether a task is counted on a node that still exists.
    pub fn is_tracked(&self, id: TaskId) -> bool {
        let tracked = self.tasks.get(id.index()).and_then(|entry| entry.tracked);
        tracked.is_some_and(|tracked| {
            self.node(tracked.node)
                .is_some_and(|info| info.entry == tracked.entry)
        })
    }

    fn increment_active(&mut self, node: NodeId, service: Option<ServiceId>) {
        let counts = self.active_by_service.entry(service).or_default();
        counts.increment(node, self.nodes.len());
        if let Some(info) = &mut self.nodes[node.index()] {
            info.active_tasks += 1;
        }
    }

    fn decrement_active(&mut self, node: NodeId, service: Option<ServiceId>) {
        let counts = self.active_by_service.entry(service).or_default();
        counts.decrement(node);
        if let Some(info) = &mut self.nodes[node.index()] {
            info.active_tasks -= 1;
        }
    }

    /// Records the failure of a task on a node (`taskFailed`).
    pub(crate) fn record_failure(&mut self, key: FailureKey, node: NodeId, now: SimTime) {
        if self.node(node).is_none() {
            return;
        }

        let times = self
            .failures
            .entry(key)
            .or_default()
            .entry(node)
            .or_default();
        while times
            .front()
            .is_some_and(|&time| now.since(time) >= FAILURE_WINDOW_NS)
        {
            times.pop_front();
        }
        times.push_back(now);
    }

    /// The number of recent failures of a service version, for each node that has any
    /// (`countRecentFailures`).
    pub fn recent_failures(
        &self,
        key: FailureKey,
        now: SimTime,
    ) -> impl Iterator<Item = (NodeId, u32)> {
        self.failures
            .get(&key)
            .into_iter()
            .flatten()
            .map(move |(&node, times)| {
                let recent = times
                    .iter()
                    .filter(|&&time| now.since(time) <= FAILURE_WINDOW_NS)
                    .count();
                (node, u32::try_from(recent).unwrap_or(u32::MAX))
            })
    }
}

/// The first bytes of a name as a number with the same sort order.
fn prefix(name: &str) -> u128 {
    let mut bytes = [0; size_of::<u128>()];
    let length = name.len().min(bytes.len());
    bytes[..length].copy_from_slice(&name.as_bytes()[..length]);
    u128::from_be_bytes(bytes)
}

/// The total resources of a node, if it has described them.
pub(super) fn described_resources(node: &Node) -> Option<&Resources> {
    node.description.as_ref()?.resources.as_ref()
}

impl NodeInfo {
    /// Creates the entry of a node without tasks.
    fn new(node: Arc<Node>, entry: u32) -> Self {
        let mut info = Self {
            is_available: false,
            active_tasks: 0,
            available_cpu_nano: 0,
            available_memory_bytes: 0,
            available_generic: Vec::new(),
            used_host_ports: BTreeSet::new(),
            node,
            reserved_cpu_nano: 0,
            reserved_memory_bytes: 0,
            generic_holders: FlatMap::new(),
            entry,
        };
        info.refresh();
        info
    }

    /// Takes the resources and host ports of a task. Returns the generic resources that it gets.
    #[inline]
    fn reserve(&mut self, task: &Task) -> Vec<GenericResource> {
        let reservations = &task.spec.resources.reservations;
        self.reserved_cpu_nano += reservations.cpu_nano;
        self.reserved_memory_bytes += reservations.memory_bytes;
        self.available_cpu_nano -= reservations.cpu_nano;
        self.available_memory_bytes -= reservations.memory_bytes;

        if task.endpoint.is_some() {
            self.used_host_ports.extend(host_ports(task));
        }

        if reservations.generic.is_empty() {
            return Vec::new();
        }
        let claimed = generic::claim(&mut self.available_generic, &reservations.generic);
        if !claimed.is_empty() {
            self.generic_holders.insert(task.id, claimed.clone());
        }
        claimed
    }

    /// Gives back the resources and host ports of a task.
    fn release(&mut self, task: &Task) {
        let reservations = &task.spec.resources.reservations;
        self.reserved_cpu_nano -= reservations.cpu_nano;
        self.reserved_memory_bytes -= reservations.memory_bytes;
        self.available_cpu_nano += reservations.cpu_nano;
        self.available_memory_bytes += reservations.memory_bytes;

        for port in host_ports(task) {
            self.used_host_ports.remove(&port);
        }

        if let Some(held) = self.generic_holders.remove(&task.id)
            && let Some(described) = described_resources(&self.node)
            && !described.generic.is_empty()
        {
            generic::reclaim(&mut self.available_generic, &described.generic, held);
        }
    }

    /// Recomputes the fields derived from the node object.
    fn refresh(&mut self) {
        self.is_available = self.node.status.state == NodeState::Ready
            && self.node.spec.availability == Availability::Active;

        match described_resources(&self.node) {
            Some(described) => {
                self.available_cpu_nano = described.cpu_nano - self.reserved_cpu_nano;
                self.available_memory_bytes = described.memory_bytes - self.reserved_memory_bytes;
                self.available_generic.clone_from(&described.generic);
                for held in self.generic_holders.values() {
                    generic::consume(&mut self.available_generic, held);
                }
            }
            None => {
                // Without a description, reservations are not subtracted.
                self.available_cpu_nano = 0;
                self.available_memory_bytes = 0;
                self.available_generic.clear();
            }
        }
    }
}

/// The facts by which a search recognises a state that it has seen before.
impl HasStateFacts for SchedulerView {
    fn add_facts(&self, facts: &mut StateFacts<'_>) {
        let Self {
            nodes,
            failures,
            // These follow from the store, or only save work.
            order: _,
            order_is_stale: _,
            entries_made: _,
            tasks: _,
            active_by_service: _,
            volumes: _,
            revision: _,
        } = self;

        // As upstream, the entry of a node can disagree with the store.
        for info in nodes.iter().flatten() {
            let room = (
                info.available_cpu_nano,
                info.available_memory_bytes,
                info.used_host_ports.len(),
            );
            let fact = (info.is_available, info.active_tasks, room);
            facts.add_for_node(info.node.id, "room", fact);
        }

        for (&(service, version), by_node) in failures {
            let current = service.and_then(|id| facts.store.service(id));
            // No new task has an older version. Version 0 stands for the tasks that have none.
            if current.is_some_and(|it| it.spec_version.index == version || version == 0) {
                add_failure_facts(facts, service, by_node);
            }
        }
    }
}

/// Adds the age of each failure of a service that is still held against its node.
fn add_failure_facts(
    facts: &mut StateFacts<'_>,
    service: Option<ServiceId>,
    by_node: &FlatMap<NodeId, VecDeque<SimTime>>,
) {
    for (&node, times) in by_node {
        for &failed_at in times {
            let age_ns = facts.now.since(failed_at);
            if age_ns <= FAILURE_WINDOW_NS {
                facts.add_for_node(node, "failure", (service, age_ns));
            }
        }
    }
}
