//! Groups the moments of one service by the event that has caused them, such as an update or a
//! drain.

use std::sync::Arc;

use serde::Serialize;

use super::balance::{Distribution, NodeLoad};
use crate::base::collections::{BTreeMap, BTreeSet};
use crate::base::ids::{NodeId, ServiceId, TaskId};
use crate::base::time::{SECOND, SimTime};
use crate::manager::orchestrator::task::{node_meets, parse_constraints};
use crate::manager::scheduler::tree::SpreadPreference;
use crate::run::moments::{
    MomentEvent, MomentId, NodeTransition, RunMoments, ServiceTransition, TaskSnapshot,
    TaskTransition,
};
use crate::state::constraint::Constraint;
use crate::state::model::{Availability, Node, NodeState, Service, Task, TaskState, UpdateState};
use crate::swarm::cause_log::SpecEvent;
use crate::swarm::log_details::TaskListing;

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
    moment: MomentId,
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
    moment: MomentId,
}

/// Returns the events of a service up to a moment. The last one has the placement at that moment.
pub(super) fn episodes(
    moments: &RunMoments<'_>,
    service: ServiceId,
    until: SimTime,
) -> Vec<Episode> {
    let mut remaining = moments.numbered().take_while(|(_, it)| it.at <= until);

    // Until the service is created, only the nodes matter.
    let mut nodes = BTreeMap::new();
    let mut reader = loop {
        let Some((id, moment)) = remaining.next() else {
            return Vec::new();
        };
        match moment.event {
            MomentEvent::Node(node, transition) => set_node(&mut nodes, node, transition),
            MomentEvent::Service(created, _) if created.id == service => {
                break EpisodeReader::new(moments, id, created, nodes);
            }
            _ => {}
        }
    };

    for (id, _) in remaining {
        reader.read(id);
    }
    reader.close_episode();
    reader.episodes
}

/// Follows the moments after the creation of a service, and collects its episodes.
struct EpisodeReader<'m> {
    moments: &'m RunMoments<'m>,
    /// The moment that is being read.
    current: MomentId,
    service: Arc<Service>,
    constraints: Vec<Constraint>,
    nodes: BTreeMap<NodeId, Arc<Node>>,
    /// The tasks that the scheduler counts, each with its node.
    placed: BTreeMap<TaskId, NodeId>,
    task_counts: BTreeMap<NodeId, usize>,
    pending: BTreeSet<TaskId>,
    /// The creation of the service, or its latest change.
    last_of_service: Occasion,
    episodes: Vec<Episode>,
}

impl<'m> EpisodeReader<'m> {
    /// Starts at the creation of a service, and opens the first episode. `nodes` are those of that
    /// moment.
    fn new(
        moments: &'m RunMoments<'m>,
        creation: MomentId,
        service: &Arc<Service>,
        nodes: BTreeMap<NodeId, Arc<Node>>,
    ) -> Self {
        let created = Occasion {
            moment: creation,
            at: moments[creation].at,
            kind: PlacementEventKind::Created,
            node: None,
        };
        let mut reader = Self {
            moments,
            current: creation,
            service: Arc::clone(service),
            constraints: parse_constraints(&service.spec.task.placement.constraints),
            nodes,
            placed: BTreeMap::new(),
            task_counts: BTreeMap::new(),
            pending: BTreeSet::new(),
            last_of_service: created,
            episodes: Vec::new(),
        };

        reader.ensure_episode(created);
        reader
    }

    fn read(&mut self, id: MomentId) {
        self.current = id;
        match self.moments[id].event {
            _ if self.moments.is_superseded(id) => {}
            MomentEvent::Node(node, transition) => self.read_node(node, transition),
            MomentEvent::Service(service, transition) if service.id == self.service.id => {
                self.read_service(service, transition);
            }
            MomentEvent::Task(ref task, transition) if self.is_own(task) => {
                self.read_task(task, transition);
            }
            _ => {}
        }
    }

    fn is_own(&self, task: &TaskSnapshot<'_>) -> bool {
        task.created.service_id == Some(self.service.id)
    }

    fn read_service(&mut self, new: &Arc<Service>, transition: ServiceTransition) {
        if let ServiceTransition::Spec(_) = transition {
            self.last_of_service = self.occasion();
            self.ensure_episode(self.last_of_service).service = Arc::clone(new);
        }
        self.constraints = parse_constraints(&new.spec.task.placement.constraints);
        self.service = Arc::clone(new);
    }

    fn read_node(&mut self, node: &Arc<Node>, transition: NodeTransition) {
        // The event matters without moving a task, if it changes what an even spread would be.
        let present = (transition != NodeTransition::Deleted).then_some(node);
        if self.place_in_tree(self.nodes.get(&node.id)) != self.place_in_tree(present) {
            self.ensure_episode(self.occasion())
                .nodes
                .insert(node.hostname().to_owned());
        }
        set_node(&mut self.nodes, node, transition);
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
            && node_meets(&self.constraints, node, &self.moments.past.swarm.kernel.ids)
    }

    fn read_task(&mut self, task: &TaskSnapshot<'_>, transition: TaskTransition<'_>) {
        let is_counted = transition != TaskTransition::Deleted && task.listing.is_counted();
        let node = if is_counted {
            task.listing.counted_node()
        } else {
            None
        };
        match (self.placed.get(&task.id()), node) {
            (None, Some(node)) => self.add_task(task, node),
            (Some(&node), None) => self.remove_task(task, node),
            _ => {}
        }

        if !is_counted || node.is_some() {
            self.pending.remove(&task.id());
        } else if transition == TaskTransition::Created {
            self.ensure_episode(self.occasion());
            self.pending.insert(task.id());
        }
    }

    fn add_task(&mut self, task: &TaskSnapshot<'_>, node: NodeId) {
        if self.current < self.moments.began {
            self.episodes[0].kind = PlacementEventKind::Imported;
        } else {
            let assigned = AssignedTask {
                at: self.moments[self.current].at,
                task: Arc::new(task.to_task()),
            };
            self.ensure_episode(self.occasion()).assigned.push(assigned);
        }

        self.placed.insert(task.id(), node);
        *self.task_counts.entry(node).or_default() += 1;
    }

    fn remove_task(&mut self, task: &TaskSnapshot<'_>, node: NodeId) {
        self.ensure_episode(self.occasion())
            .departed
            .push(Arc::new(task.to_task()));

        self.placed.remove(&task.id());
        *self.task_counts.entry(node).or_default() -= 1;
    }

    /// Follows the causes of the current moment back to the first that users know as an event.
    fn occasion(&self) -> Occasion {
        let mut next = Some(self.current);
        while let Some(id) = next {
            let moment = &self.moments[id];
            let occasion = |kind, node| Occasion {
                moment: id,
                at: moment.at,
                kind,
                node,
            };

            next = match moment.event {
                MomentEvent::Node(node, transition) => {
                    return occasion(node_event(transition), Some(node.id));
                }
                MomentEvent::Service(service, transition) => {
                    return occasion(service_event(service, transition), None);
                }
                MomentEvent::Task(ref task, _) if !self.is_own(task) => {
                    return occasion(PlacementEventKind::RoomFreed, task.listing.node);
                }
                MomentEvent::Task(ref task, TaskTransition::Ended(_)) => {
                    let departed = self.moments.task(task.id()).departed;
                    if departed < Some(id) {
                        // The task has ended because it was given up.
                        departed
                    } else if self.service.spec.mode.is_job()
                        && task.listing.state == TaskState::Complete
                    {
                        // The tasks of a job are meant to complete.
                        None
                    } else {
                        return occasion(PlacementEventKind::TasksEnded, task.listing.node);
                    }
                }
                _ => moment.cause,
            };
        }
        self.last_of_service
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
                resumed_at: is_resumed.then_some(self.moments[self.current].at),
                kind: occasion.kind,
                nodes: BTreeSet::new(),
                service: Arc::clone(&self.service),
                assigned: Vec::new(),
                departed: Vec::new(),
                after: Distribution::default(),
                moment: occasion.moment,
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
        occasion.moment == self.moment || (occasion.kind == self.kind && (is_close || is_loop))
    }
}

/// Returns the node on which the scheduler counts a task, if any.
pub(super) fn counted_node(task: &Task) -> Option<NodeId> {
    TaskListing::new(task).counted_node()
}

fn set_node(nodes: &mut BTreeMap<NodeId, Arc<Node>>, node: &Arc<Node>, transition: NodeTransition) {
    match transition {
        NodeTransition::Deleted => nodes.remove(&node.id),
        _ => nodes.insert(node.id, Arc::clone(node)),
    };
}

const fn node_event(transition: NodeTransition) -> PlacementEventKind {
    use PlacementEventKind as Kind;

    match transition {
        NodeTransition::Joined => Kind::NodeJoined,
        NodeTransition::Drained => Kind::NodeDrained,
        NodeTransition::Paused => Kind::NodePaused,
        NodeTransition::Activated => Kind::NodeActivated,
        NodeTransition::MarkedDown => Kind::NodeDown,
        NodeTransition::Back => Kind::NodeBack,
        NodeTransition::Relabelled => Kind::NodeRelabelled,
        NodeTransition::Deleted => Kind::NodeRemoved,
        NodeTransition::Promoted
        | NodeTransition::Demoted
        | NodeTransition::Changed
        | NodeTransition::Touched => Kind::NodeChanged,
    }
}

fn service_event(service: &Service, transition: ServiceTransition) -> PlacementEventKind {
    let update_state = service.update_status.as_ref().map(|it| it.state);
    match transition {
        ServiceTransition::Created => PlacementEventKind::Created,
        _ if update_state == Some(UpdateState::RollbackStarted) => PlacementEventKind::RolledBack,
        ServiceTransition::Spec(SpecEvent::Scaled) => PlacementEventKind::Scaled,
        _ => PlacementEventKind::Updated,
    }
}
