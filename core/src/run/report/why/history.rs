//! Reads from the trace which events have changed the placement of a service.
//!
//! A task that comes or goes is attributed to the event that caused it, and not to the latest one,
//! so a node that joins during an update is not blamed for what the update does.

use std::sync::Arc;

use serde::Serialize;

use super::balance::{Distribution, NodeLoad};
use crate::base::collections::{BTreeMap, BTreeSet};
use crate::base::ids::{NodeId, ServiceId, TaskId};
use crate::base::time::{SECOND, SimTime};
use crate::manager::orchestrator::constraint_enforcer::ERR_REJECTED;
use crate::manager::orchestrator::task::{node_meets, parse_constraints};
use crate::manager::scheduler::tree::SpreadPreference;
use crate::run::simulation::Simulation;
use crate::state::constraint::Constraint;
use crate::state::context::RecordKind;
use crate::state::model::{
    Availability, Node, NodeState, Service, SlotKey, Task, TaskState, UpdateState,
};
use crate::state::store::{Change, Delta};
use crate::swarm::cause_log::ShutdownReason;

/// Equal events of several nodes within this time count as one, because the managers notice the
/// loss of a zone node by node.
const SAME_EVENT_NS: u64 = 10 * SECOND;

/// A kind of event that changes where the tasks of a service are, or where they could be.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum PlacementEventKind {
    /// The tasks already had their nodes when the run began.
    Imported,
    /// The service was created.
    Created,
    /// The number of replicas was changed.
    Scaled,
    /// The spec of the tasks was changed.
    Updated,
    /// The service was rolled back.
    RolledBack,
    /// Tasks failed, were rejected or completed.
    TasksEnded,
    /// Other tasks made room for a pending one.
    RoomFreed,
    /// A node joined the swarm.
    NodeJoined,
    /// A node was drained.
    NodeDrained,
    /// A node was paused.
    NodePaused,
    /// A node was made active again.
    NodeActivated,
    /// The managers marked a node as down.
    NodeDown,
    /// A node that was down came back.
    NodeBack,
    /// The labels of a node changed.
    NodeRelabelled,
    /// The role or the description of a node changed.
    NodeChanged,
    /// A node was removed from the swarm.
    NodeRemoved,
    /// Several events that are shown as one.
    Several,
}

/// An event to which tasks that come or go are attributed.
#[derive(Clone, Copy)]
struct Occasion {
    /// The index of the event's record, which orders the events of one moment.
    index: usize,
    at: SimTime,
    kind: PlacementEventKind,
    node: Option<NodeId>,
}

/// A decision of the scheduler, which a replay can explain.
pub(super) struct AssignedTask {
    pub(super) at: SimTime,
    pub(super) task: Arc<Task>,
}

/// An event with its effect on a service.
pub(super) struct Episode {
    pub(super) at: SimTime,
    /// When the event has had this further effect, if later events came between.
    pub(super) resumed_at: Option<SimTime>,
    pub(super) kind: PlacementEventKind,
    /// The hostnames of the nodes to which the event happened.
    pub(super) nodes: BTreeSet<String>,
    pub(super) service: Arc<Service>,
    pub(super) assigned: Vec<AssignedTask>,
    /// The tasks that have left their nodes.
    pub(super) departed: Vec<Arc<Task>>,
    pub(super) after: Distribution,
    /// The index of the event's record.
    index: usize,
}

/// Returns the events of a service up to a moment. The last one has the placement at that moment.
pub(super) fn episodes(run: &Simulation, service: ServiceId, until: SimTime) -> Vec<Episode> {
    let records = run.records().iter().take_while(|it| it.at <= until);
    // Until the service is created, only the nodes are tracked.
    let mut nodes = BTreeMap::new();
    let mut reader: Option<EpisodeReader<'_>> = None;

    for (index, record) in records.enumerate() {
        let RecordKind::Change(change) = &record.what else {
            continue;
        };
        match (&mut reader, change) {
            (Some(reader), _) => reader.read(index, record.at, change),
            (None, Change::Node(delta)) => set_node(&mut nodes, delta),
            (None, Change::Service(Delta::Created(created))) if created.id == service => {
                let nodes = std::mem::take(&mut nodes);
                reader = Some(EpisodeReader::new(run, created, nodes, index, record.at));
            }
            (None, _) => {}
        }
    }

    let Some(mut reader) = reader else {
        return Vec::new();
    };
    reader.close_episode();
    reader.episodes
}

/// Follows the changes of the store after the creation of a service, and collects its episodes.
struct EpisodeReader<'r> {
    run: &'r Simulation,
    /// The index and the time of the record that is being read.
    index: usize,
    now: SimTime,
    service: Arc<Service>,
    constraints: Vec<Constraint>,
    nodes: BTreeMap<NodeId, Arc<Node>>,
    task_counts: BTreeMap<NodeId, usize>,
    /// The tasks that wait for a node, each with the event that created it.
    pending: BTreeMap<TaskId, Occasion>,
    /// The creation of the service, or its latest change.
    last_of_service: Occasion,
    last_of_node: BTreeMap<NodeId, Occasion>,
    /// Why each slot has last lost a task.
    last_of_slot: BTreeMap<SlotKey, Occasion>,
    episodes: Vec<Episode>,
}

impl<'r> EpisodeReader<'r> {
    /// Starts at the creation of a service, which is record `index` of the trace, and opens the
    /// first episode. `nodes` are those of that moment.
    fn new(
        run: &'r Simulation,
        service: &Arc<Service>,
        nodes: BTreeMap<NodeId, Arc<Node>>,
        index: usize,
        at: SimTime,
    ) -> Self {
        let created = Occasion {
            index,
            at,
            kind: PlacementEventKind::Created,
            node: None,
        };
        let mut reader = Self {
            run,
            index,
            now: at,
            service: Arc::clone(service),
            constraints: parse_constraints(&service.spec.task.placement.constraints),
            nodes,
            task_counts: BTreeMap::new(),
            pending: BTreeMap::new(),
            last_of_service: created,
            last_of_node: BTreeMap::new(),
            last_of_slot: BTreeMap::new(),
            episodes: Vec::new(),
        };

        reader.ensure_episode(created);
        reader
    }

    fn read(&mut self, index: usize, at: SimTime, change: &Change) {
        self.index = index;
        self.now = at;
        match change {
            Change::Node(delta) => self.read_node(delta),
            Change::Service(Delta::Updated { new, .. }) if new.id == self.service.id => {
                self.read_service(new);
            }
            Change::Task(delta) if delta.object().service_id == Some(self.service.id) => {
                self.read_task(delta);
            }
            _ => {}
        }
    }

    fn read_service(&mut self, new: &Arc<Service>) {
        let old = &self.service.spec;
        let has_new_policy = old.update != new.spec.update;
        let has_new_tasks = old.task != new.spec.task || old.endpoint != new.spec.endpoint;

        if has_new_tasks || old.mode != new.spec.mode {
            let kind = match new.update_status.as_ref().map(|it| it.state) {
                Some(UpdateState::RollbackStarted) => PlacementEventKind::RolledBack,
                _ if has_new_tasks => PlacementEventKind::Updated,
                _ => PlacementEventKind::Scaled,
            };
            self.last_of_service = self.occasion(kind, None);
            self.ensure_episode(self.last_of_service).service = Arc::clone(new);
            self.constraints = parse_constraints(&new.spec.task.placement.constraints);
        } else if has_new_policy {
            // A new update config only gets an episode if it lets a stuck update go on.
            self.last_of_service = self.occasion(PlacementEventKind::Updated, None);
        }

        self.service = Arc::clone(new);
    }

    fn read_node(&mut self, delta: &Delta<Node>) {
        let node = delta.object();
        if let Some(kind) = node_event(delta) {
            let occasion = self.occasion(kind, Some(node.id));
            self.last_of_node.insert(node.id, occasion);

            // The event matters without moving a task, if it changes what an even spread would be.
            if self.place_in_tree(self.nodes.get(&node.id)) != self.place_in_tree(delta.present()) {
                self.ensure_episode(occasion)
                    .nodes
                    .insert(node.hostname().to_owned());
            }
        }
        set_node(&mut self.nodes, delta);
    }

    /// Returns the values of the spread labels of a node, if it is eligible.
    fn place_in_tree<'n>(&self, node: Option<&'n Arc<Node>>) -> Option<Vec<&'n str>> {
        let node = node.filter(|it| self.is_eligible(it))?;
        let spreads = SpreadPreference::all_of(&self.service.spec.task);
        Some(spreads.iter().map(|it| it.value(node)).collect())
    }

    fn is_eligible(&self, node: &Node) -> bool {
        node.description.is_some()
            && node.status.state != NodeState::Down
            && node.spec.availability == Availability::Active
            && node_meets(&self.constraints, node, &self.run.swarm().kernel.ids)
    }

    fn read_task(&mut self, delta: &Delta<Task>) {
        let task = delta.object();
        let old = match delta {
            Delta::Created(_) => None,
            Delta::Updated { old, .. } | Delta::Deleted(old) => Some(&**old),
        };

        let old_node = old.and_then(counted_node);
        let new_node = delta.present().and_then(|it| counted_node(it));
        match (old_node, new_node) {
            (None, Some(node)) => {
                let has_waited = old.is_some_and(|it| !it.status.err.is_empty());
                self.add_task(task, node, has_waited);
            }
            (Some(node), None) => self.remove_task(task, node),
            _ => {}
        }

        let is_pending = delta.present().is_some()
            && task.is_wanted()
            && task.status.state < TaskState::Assigned;
        if !is_pending {
            self.pending.remove(&task.id);
        } else if old.is_none() {
            let cause = self.creation_cause(task);
            self.ensure_episode(cause);
            self.pending.insert(task.id, cause);
        }
    }

    fn add_task(&mut self, task: &Arc<Task>, node: NodeId, has_waited: bool) {
        let mut cause = *self.pending.get(&task.id).unwrap_or(&self.last_of_service);
        if has_waited {
            cause = self.end_of_wait_cause(task, node, cause);
        }

        let at = self.now;
        if self.run.is_imported(task.id) {
            self.episodes[0].kind = PlacementEventKind::Imported;
        } else {
            let task = Arc::clone(task);
            self.ensure_episode(cause)
                .assigned
                .push(AssignedTask { at, task });
        }
        *self.task_counts.entry(node).or_default() += 1;
    }

    fn remove_task(&mut self, task: &Arc<Task>, node: NodeId) {
        let cause = self.departure_cause(task, node);
        self.ensure_episode(cause).departed.push(Arc::clone(task));
        self.last_of_slot.insert(task.slot_key(), cause);

        let count = self.task_counts.entry(node).or_default();
        *count = count.saturating_sub(1);
    }

    /// Returns the latest of the events that can have made the orchestrator create a task.
    fn creation_cause(&self, task: &Task) -> Occasion {
        let of_slot = self.last_of_slot.get(&task.slot_key());
        let of_node = task.node_id.and_then(|it| self.last_of_node.get(&it));
        self.latest(of_slot.into_iter().chain(of_node))
    }

    /// Returns the event that has let a task onto `node` after no node had fitted it.
    fn end_of_wait_cause(&self, task: &Task, node: NodeId, created_by: Occasion) -> Occasion {
        if let Some(&of_node) = self.last_of_node.get(&node)
            && of_node.index > created_by.index
        {
            return of_node;
        }

        // A task that only waits for its predecessor to stop still belongs to the event that
        // created it.
        let follows_predecessor = task.desired_state == TaskState::Ready;
        if follows_predecessor || self.last_of_service.index > created_by.index {
            self.latest([&created_by])
        } else {
            self.occasion(PlacementEventKind::RoomFreed, Some(node))
        }
    }

    fn departure_cause(&self, task: &Task, node: NodeId) -> Occasion {
        use ShutdownReason::{
            NodeDown, NodeDrained, ScaledDown, ServiceRemoved, Unsuited, Updated,
        };

        let of_node = self.last_of_node.get(&node);
        let reason = match self.nodes.get(&node) {
            Some(node) if task.status.err != ERR_REJECTED => {
                ShutdownReason::of(task, Some(&self.service), Some(node))
            }
            _ => Some(Unsuited),
        };

        match reason {
            Some(ServiceRemoved | ScaledDown | Updated) => self.last_of_service,
            Some(NodeDown | NodeDrained) => *of_node.unwrap_or(&self.last_of_service),
            Some(Unsuited) => self.latest(of_node),
            // The tasks of a job are meant to complete.
            None if self.service.spec.mode.is_job() && task.status.state == TaskState::Complete => {
                self.last_of_service
            }
            None => self.occasion(PlacementEventKind::TasksEnded, Some(node)),
        }
    }

    /// Returns the latest of some events and the last change of the service.
    fn latest<'o>(&self, occasions: impl IntoIterator<Item = &'o Occasion>) -> Occasion {
        let latest = occasions.into_iter().copied().max_by_key(|it| it.index);
        latest
            .filter(|it| it.index > self.last_of_service.index)
            .unwrap_or(self.last_of_service)
    }

    const fn occasion(&self, kind: PlacementEventKind, node: Option<NodeId>) -> Occasion {
        Occasion {
            index: self.index,
            at: self.now,
            kind,
            node,
        }
    }

    /// Returns the episode of an event, which is the last one or a new one. Call it before the
    /// effect is applied, so that the previous episode ends without it.
    fn ensure_episode(&mut self, occasion: Occasion) -> &mut Episode {
        if !self.episodes.last().is_some_and(|it| it.includes(occasion)) {
            self.close_episode();
            let is_resumed = self
                .episodes
                .last()
                .is_some_and(|previous| occasion.at < previous.resumed_at.unwrap_or(previous.at));
            self.episodes.push(Episode {
                at: occasion.at,
                resumed_at: is_resumed.then_some(self.now),
                kind: occasion.kind,
                nodes: BTreeSet::new(),
                service: Arc::clone(&self.service),
                assigned: Vec::new(),
                departed: Vec::new(),
                after: Distribution::default(),
                index: occasion.index,
            });
        }

        let episode = self.episodes.last_mut().expect("there is one now");
        if let Some(node) = occasion.node.and_then(|it| self.nodes.get(&it)) {
            episode.nodes.insert(node.hostname().to_owned());
        }
        episode
    }

    /// Stores the current placement in the last episode.
    fn close_episode(&mut self) {
        let loads = self.nodes.values().map(|node| NodeLoad {
            node: Arc::clone(node),
            task_count: self.task_counts.get(&node.id).copied().unwrap_or(0),
            is_eligible: self.is_eligible(node),
        });
        let after = Distribution {
            loads: loads
                .filter(|it| it.is_eligible || it.task_count > 0)
                .collect(),
            spreads: SpreadPreference::all_of(&self.service.spec.task),
            pending_count: self.pending.len(),
        };

        if let Some(episode) = self.episodes.last_mut() {
            episode.after = after;
        }
    }
}

impl Episode {
    fn includes(&self, occasion: Occasion) -> bool {
        let is_close = occasion.node.is_some() && occasion.at.since(self.at) < SAME_EVENT_NS;
        let is_loop = occasion.kind == PlacementEventKind::TasksEnded;
        occasion.index == self.index || (occasion.kind == self.kind && (is_close || is_loop))
    }
}

/// Returns the node on which the scheduler counts a task, if any.
pub(super) fn counted_node(task: &Task) -> Option<NodeId> {
    let is_placed = (TaskState::Assigned..=TaskState::Running).contains(&task.status.state);
    if is_placed && task.is_wanted() {
        task.node_id
    } else {
        None
    }
}

fn set_node(nodes: &mut BTreeMap<NodeId, Arc<Node>>, delta: &Delta<Node>) {
    match delta.present() {
        Some(node) => nodes.insert(node.id, Arc::clone(node)),
        None => nodes.remove(&delta.object().id),
    };
}

/// Classifies a change of a node by the first difference below. Returns `None` if the change cannot
/// affect placement.
fn node_event(delta: &Delta<Node>) -> Option<PlacementEventKind> {
    use PlacementEventKind as Kind;

    let (old, new) = match delta {
        // A new node has no hostname until its agent has described it.
        Delta::Created(node) => return node.description.is_some().then_some(Kind::NodeJoined),
        Delta::Deleted(_) => return Some(Kind::NodeRemoved),
        Delta::Updated { old, new } => (old, new),
    };
    let is_down = |node: &Node| node.status.state == NodeState::Down;

    if old.description.is_none() && new.description.is_some() {
        Some(Kind::NodeJoined)
    } else if old.spec.availability != new.spec.availability {
        Some(match new.spec.availability {
            Availability::Active => Kind::NodeActivated,
            Availability::Pause => Kind::NodePaused,
            Availability::Drain => Kind::NodeDrained,
        })
    } else if is_down(old) != is_down(new) {
        Some(if is_down(new) {
            Kind::NodeDown
        } else {
            Kind::NodeBack
        })
    } else if old.spec.annotations.labels != new.spec.annotations.labels {
        Some(Kind::NodeRelabelled)
    } else {
        let has_changed =
            old.spec != new.spec || old.role != new.role || old.description != new.description;
        has_changed.then_some(Kind::NodeChanged)
    }
}
