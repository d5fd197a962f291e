//! The moments of a run: one typed list of what has happened, on the machines and in the managers'
//! view, each with its cause. It holds no words.
//!
//! `event` has the types. `reader` makes the list from the cause log, with the `processes` of the
//! containers, and `links` gives each moment its cause. `state` adds moments up to what Docker
//! would list. The other modules answer questions about the list: `comparison` what has become of
//! each slot and node, `strikes` what the events have struck, `departures` which tasks have gone,
//! and `duplicates` which replicas ran twice.

pub(crate) mod comparison;
pub(crate) mod departures;
pub(crate) mod duplicates;
mod event;
mod links;
mod processes;
mod reader;
mod state;
pub(crate) mod strikes;

use std::fmt;
use std::ops::Index;
use std::sync::Arc;

pub(crate) use event::{
    ContainerTransition, MomentEvent, MomentId, NodeTransition, ServiceTransition, TaskSnapshot,
    TaskTransition,
};
pub(crate) use links::TaskMoments;
pub use state::RunState;

use crate::base::collections::{BTreeMap, FlatMap};
use crate::base::ids::{NodeId, ServiceId, TaskId};
use crate::base::time::SimTime;
use crate::node::agent::HiddenCause;
use crate::run::cause::index::{SetbackPeriod, SwarmCauseIndex, TaskLifecycle};
use crate::run::simulation::Simulation;
use crate::state::model::{Node, SlotKey};

/// Something that has happened in a run.
#[derive(Debug)]
pub struct RunMoment<'s> {
    /// When it happened.
    pub at: SimTime,
    pub(crate) event: MomentEvent<'s>,
    /// The earlier moment that has directly led to this one. None for what a step has done, for
    /// what happens by itself, and where the log does not tell.
    pub(crate) cause: Option<MomentId>,
}

/// The moments of a run so far, in order of time.
pub struct RunMoments<'s> {
    list: Vec<RunMoment<'s>>,
    /// The moment before which the swarm was set up.
    pub(crate) began: MomentId,
    pub(crate) tasks: FlatMap<TaskId, TaskMoments<'s>>,
    /// The tasks of each slot, oldest first.
    slots: BTreeMap<(ServiceId, SlotKey), Vec<TaskId>>,
    /// The last version of each node, also of a removed one.
    pub(crate) nodes: FlatMap<NodeId, &'s Node>,
    /// Each moment at which the managers have marked a node as down, by node.
    pub(crate) down_marks: FlatMap<NodeId, Vec<MomentId>>,
    /// The indexed cause log. Chains of causes read it too, so both name the same node failures.
    pub(crate) past: SwarmCauseIndex<'s>,
}

impl<'s> RunMoments<'s> {
    /// Lists the moments of a run. A run that is untraced or forgets its past has none, unless a
    /// tool has asked for them.
    pub fn new(run: &'s Simulation) -> Self {
        let past = SwarmCauseIndex::new(run.swarm());
        let events = reader::read(&past, run.step_log());
        links::link(events, past)
    }

    /// Returns the moments in order of time.
    pub fn list(&self) -> &[RunMoment<'s>] {
        &self.list
    }

    /// Returns the state after all moments up to and including a time.
    pub fn state_at(&self, time: SimTime) -> RunState<'_> {
        let mut state = RunState::default();
        for moment in self.list.iter().take_while(|it| it.at <= time) {
            state.apply(&moment.event);
        }
        state
    }

    /// Whether the list goes on to the end of the run. The log of a very long run ends earlier.
    pub(crate) fn is_complete(&self) -> bool {
        let swarm = self.past.swarm;
        swarm.causes.has_details && swarm.causes.covers(swarm.kernel.now)
    }

    pub(crate) fn numbered(&self) -> impl Iterator<Item = (MomentId, &RunMoment<'s>)> {
        (0..).map(MomentId).zip(&self.list)
    }

    /// Returns each change of the leader, with its time. `None` means that no manager leads.
    pub(crate) fn leader_changes(&self) -> impl Iterator<Item = (SimTime, Option<NodeId>)> {
        self.list.iter().filter_map(|moment| match moment.event {
            MomentEvent::Leader(node) => Some((moment.at, node)),
            _ => None,
        })
    }

    /// Whether the same write has made a further change of a node or of a service's spec, as a
    /// drain with a new label does. Only its last moment is then the cause of others.
    pub(crate) fn is_superseded(&self, id: MomentId) -> bool {
        match (&self[id].event, self.list.get(id.0 + 1).map(|it| &it.event)) {
            (MomentEvent::Node(node, _), Some(MomentEvent::Node(next, _))) => {
                Arc::ptr_eq(node, next)
            }
            (
                MomentEvent::Service(service, _),
                Some(MomentEvent::Service(next, ServiceTransition::Spec(_))),
            ) => Arc::ptr_eq(service, next),
            _ => false,
        }
    }

    /// Returns the cause of a moment, the cause of that, and so on.
    pub(crate) fn causes(&self, id: MomentId) -> impl Iterator<Item = &RunMoment<'s>> {
        std::iter::successors(self[id].cause, |&cause| self[cause].cause).map(|cause| &self[cause])
    }

    /// Returns the failure of a node, or the command about one, to which a moment goes back.
    pub(crate) fn blamed_setback(&self, id: MomentId) -> Option<&SetbackPeriod<'s>> {
        self.causes(id).find_map(|cause| {
            let MomentEvent::Setback(node, kind) = cause.event else {
                return None;
            };
            let mut setbacks = self.past.setbacks(Some(node.id)).iter();
            setbacks.find(|it| it.kind == kind && it.time.start == cause.at)
        })
    }

    /// Returns when the managers marked the node of a task as down although its container ran, if
    /// they did. No order reaches that container until the node is back.
    pub(crate) fn lost_sight_of(&self, task: &TaskMoments<'_>) -> Option<MomentId> {
        let started = task.process_started?;
        let marks = self.down_marks.get(&task.last.listing.node?)?;
        let mark = marks.iter().copied().find(|&mark| mark > started)?;
        (task.still_runs() || Some(mark) < task.process_ended).then_some(mark)
    }

    /// Returns the main moments of a task that the list has.
    pub(crate) fn task(&self, id: TaskId) -> &TaskMoments<'s> {
        &self.tasks[&id]
    }

    /// Returns `web.1`, or `web.worker1` for a task of a global service.
    pub(crate) fn task_name(&self, id: TaskId) -> String {
        self.past.name_of(self.task(id).last.created)
    }

    /// Whether the process of a task has ended or failed its checks, or its node has rejected it,
    /// although no step has struck it and the managers still wanted it.
    pub(crate) fn has_ended_by_itself(&self, task: &TaskMoments<'_>) -> bool {
        let Some(end) = task.process_ended.or(task.ended) else {
            return false;
        };
        self.causes(end).all(|cause| {
            matches!(
                cause.event,
                MomentEvent::Container(_, ContainerTransition::Unhealthy)
            )
        })
    }

    /// Returns a task as the chains of causes know it. They do not know the tasks that reports have
    /// taken over from the other half of a split swarm.
    pub(crate) fn life(&self, id: TaskId) -> Option<&TaskLifecycle<'s>> {
        let task = self.task(id).last.created;
        let service = self.past.services.get(&task.service_id?)?;
        let lives = service.slots.get(&task.slot_key())?;
        let index = lives.binary_search_by_key(&id, |life| life.task.id).ok()?;
        Some(&lives[index])
    }

    /// Returns why a task has failed, if its error does not say that.
    pub(crate) fn hidden_cause(&self, task: &TaskMoments<'_>) -> Option<HiddenCause> {
        self.life(task.last.id())?.hidden_cause()
    }

    /// Returns the tasks of each slot of a service, oldest first.
    pub(crate) fn slots_of(
        &self,
        service: ServiceId,
    ) -> impl Iterator<Item = Vec<&TaskMoments<'s>>> {
        self.slots
            .range((service, SlotKey::Slot(0))..)
            .take_while(move |((id, _), _)| *id == service)
            .map(|(_, tasks)| tasks.iter().map(|&id| self.task(id)).collect())
    }
}

impl<'s> Index<MomentId> for RunMoments<'s> {
    type Output = RunMoment<'s>;

    fn index(&self, id: MomentId) -> &Self::Output {
        &self.list[id.0]
    }
}

impl fmt::Debug for RunMoments<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.list.fmt(f)
    }
}
