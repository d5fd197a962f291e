//! The scheduler: assigns pending tasks to nodes, or records why it cannot.
//!
//! Upstream: `manager/scheduler/scheduler.go`. Store events keep its [`view`] of the cluster up to
//! date and tell when another attempt is worthwhile. After a commit it waits a moment for more
//! (debouncing), then runs a round.
//!
//! - [`view`]: its view of nodes and tasks. [`order`]: compares nodes. [`filters`]: which nodes can
//!   run a task. `tree` and [`placement`]: distribute a group of tasks. `one_off`: tasks without a
//!   group. `round`: goes through all waiting tasks.
//! - [`generic`], [`volumes`]: accounting of generic resources and cluster volumes.
//! - `decisions`: writes to the store. [`explain`]: explains decisions.
//!
//! Where upstream iterates over Go maps in random order, the order is a [choice](crate::chance).
//! `alike` arranges it for a search, and `realistic` draws it with the real odds.
//!
//! Difference: upstream keeps deleted tasks in its queue, where they can briefly take up resources;
//! here they are removed.

pub(crate) mod explain;
pub(crate) mod filters;
pub(crate) mod generic;
pub(crate) mod order;
pub(crate) mod placement;
pub(crate) mod view;
pub(crate) mod volumes;

mod alike;
mod counts;
mod decisions;
mod one_off;
mod queue;
mod realistic;
mod round;
pub(crate) mod tree;
mod wishes;

use std::sync::Arc;

use crate::base::collections::{BTreeSet, FlatSet, StableSort as _};
use crate::base::go_map::GoMap;
use crate::base::ids::{NodeId, ServiceId, TaskId};
use crate::base::rng::Stream;
use crate::base::time::{MILLISECOND, SECOND, SimTime};
use crate::state::chance::{ChoiceKind, ChoiceSubject, Chooser};
use crate::state::context::{Context, Event};
use crate::state::engine::bugs::EngineBug;
use crate::state::facts::{HasStateFacts, StateFacts, digest_all};
use crate::state::model::{Node, Task, TaskState, Text, Volume};
use crate::state::store::{Change, Delta, Store};
use decisions::SchedulingDecision;
use placement::Unobserved;
use queue::TaskQueue;
use view::SchedulerView;

/// Commits closer together than this are handled in one round (`commitDebounceGap`).
pub(crate) const COMMIT_DEBOUNCE_GAP_NS: u64 = 50 * MILLISECOND;
/// The maximum debounce time (`maxLatency`).
pub(crate) const LATENCY_MAX_NS: u64 = SECOND;

const MESSAGE_ASSIGNED: Text = Text::constant("scheduler assigned task to node");
const MESSAGE_CONFIRMED: Text =
    Text::constant("scheduler confirmed task can run on preassigned node");

/// The leader's scheduler.
#[derive(Clone, Debug, Default)]
pub struct Scheduler {
    view: SchedulerView,
    /// With `ties: realistic`, the slots of the nodes in upstream's `nodeSet`.
    node_map: Option<GoMap>,
    /// Tasks without a node, waiting for the next round (`unassignedTasks`).
    queue: TaskQueue,
    /// The tasks that a round has dropped from the queue. They only serve to report that as a bug.
    forgotten: BTreeSet<TaskId>,
    /// Pending tasks that already have a node, waiting to be confirmed (`pendingPreassignedTasks`).
    pending_preassigned: BTreeSet<TaskId>,
    /// Tasks that have ever been preassigned (`preassignedTasks`).
    ever_preassigned: BTreeSet<TaskId>,
    /// Something has changed that makes another attempt for the queued tasks worthwhile.
    is_tick_required: bool,
    debounce: Option<Debounce>,
    is_timer_armed: bool,
    /// The last decision about the task that a replay watches.
    pub(crate) watched_decision: Option<Box<explain::TaskDecision>>,
}

/// A running debounce period.
#[derive(Clone, Copy, Debug)]
struct Debounce {
    started_at: SimTime,
    due_at: SimTime,
}

impl Scheduler {
    /// Takes over the cluster in the store (`setupTasksList`) and runs a first round.
    pub fn start(context: &mut Context) -> Self {
        let mut scheduler = Self::observing(&context.store);
        scheduler.map_nodes(context);
        scheduler.process_preassigned(context);
        scheduler.tick(context);
        scheduler
    }

    /// Puts the present nodes into a new map (`buildNodeSet`).
    pub(crate) fn map_nodes(&mut self, context: &mut Context) {
        self.node_map = realistic::node_map(context);
    }

    /// Creates a scheduler with a view of the store, without deciding anything.
    pub(crate) fn observing(store: &Store) -> Self {
        let mut scheduler = Self::default();
        for volume in store.volumes() {
            scheduler.view.volumes_mut().add(volume);
        }
        for node in store.nodes() {
            scheduler.view.set_node(node);
        }

        for task in store.tasks() {
            let state = task.status.state;
            let is_relevant = (TaskState::Pending..=TaskState::Running).contains(&state);
            if !is_relevant || (state == TaskState::Pending && !task.is_wanted()) {
                continue;
            }

            scheduler.view.remember_task(Arc::clone(task));
            scheduler.register(task);
            // Later tasks reserve their volumes when they are placed, but this one is past that.
            if let Some(node) = task.node_id
                && state > TaskState::Pending
            {
                scheduler.view.volumes_mut().reserve(task, node);
            }
        }
        scheduler
    }

    /// The scheduler's view of the cluster.
    pub fn view(&self) -> &SchedulerView {
        &self.view
    }

    /// Adds an earlier task failure to the view, to set up a situation.
    pub fn remember_failure(
        &mut self,
        service: Option<ServiceId>,
        spec_version: u64,
        node: NodeId,
        at: SimTime,
    ) {
        self.view.record_failure((service, spec_version), node, at);
    }

    /// Tasks waiting for a node.
    pub fn queued(&self) -> impl Iterator<Item = TaskId> {
        self.queue.to_vec().into_iter()
    }

    /// Whether a task is waiting for a node. A pending task outside of the queue is never retried:
    /// no node fitted it after its service had been updated (upstream's `noSuitableNode`).
    pub fn is_queued(&self, task: TaskId) -> bool {
        self.queue.contains(task)
    }

    /// Handles a change in the store.
    #[inline]
    pub(crate) fn on_change(&mut self, change: &Change, now: SimTime) {
        match change {
            Change::Task(delta) => {
                self.is_tick_required |= match delta {
                    Delta::Created(task) => self.task_created(task),
                    Delta::Updated { new, .. } => self.task_updated(new, now),
                    Delta::Deleted(task) => self.task_deleted(task),
                };
            }
            Change::Node(delta) => self.node_changed(delta),
            Change::Volume(delta) => self.volume_changed(delta),
            _ => {}
        }
    }

    /// Handles the end of a transaction: debounces, or runs a round.
    pub(crate) fn on_commit(&mut self, context: &mut Context) {
        let started_at = self
            .debounce
            .map_or(context.now, |debounce| debounce.started_at);
        if context.now.since(started_at) > LATENCY_MAX_NS {
            self.debounce = None;
            self.round(context);
            return;
        }

        self.debounce = Some(Debounce {
            started_at,
            due_at: context.now + COMMIT_DEBOUNCE_GAP_NS,
        });
        // One timer is enough: if it fires too early it is set again.
        if !self.is_timer_armed {
            self.is_timer_armed = true;
            context.after(COMMIT_DEBOUNCE_GAP_NS, Event::SchedulerRound);
        }
    }

    /// Runs a round if the debounce period is over.
    pub(crate) fn on_timer(&mut self, context: &mut Context) {
        self.is_timer_armed = false;
        let Some(debounce) = self.debounce else {
            return;
        };
        if context.now < debounce.due_at {
            self.is_timer_armed = true;
            context.queue.push(debounce.due_at, Event::SchedulerRound);
            return;
        }

        self.debounce = None;
        self.round(context);
    }

    fn round(&mut self, context: &mut Context) {
        self.process_preassigned(context);
        if self.is_tick_required {
            self.is_tick_required = false;
            self.tick(context);
        }
    }
}

/// Store events. Each handler returns whether another attempt is worthwhile.
impl Scheduler {
    fn task_created(&mut self, task: &Arc<Task>) -> bool {
        let state = task.status.state;
        if state < TaskState::Pending || state > TaskState::Running {
            return false;
        }
        self.view.remember_task(Arc::clone(task));
        self.register(task)
    }

    /// Queues a task or counts it on its node, depending on its node and state.
    fn register(&mut self, task: &Arc<Task>) -> bool {
        match task.node_id {
            None => {
                self.queue.insert(task.id);
                true
            }
            Some(_) if task.status.state == TaskState::Pending => {
                self.ever_preassigned.insert(task.id);
                self.pending_preassigned.insert(task.id);
                false
            }
            Some(node) => {
                // An event from before the confirmation may have listed the task again. Upstream's
                // second confirmation then fails, because the task's version has changed.
                self.pending_preassigned.remove(&task.id);
                self.view.add_task(node, task);
                false
            }
        }
    }

    fn task_updated(&mut self, task: &Arc<Task>, now: SimTime) -> bool {
        let state = task.status.state;
        if state < TaskState::Pending {
            return false;
        }
        if state > TaskState::Running {
            return self.task_ended(task, now);
        }

        let is_waiting = task.node_id.is_none() || state == TaskState::Pending;
        if is_waiting && let Some(old) = self.view.known_task(task.id).cloned() {
            self.forget(&old);
        }
        self.view.remember_task(Arc::clone(task));
        self.register(task)
    }

    fn task_ended(&mut self, task: &Task, now: SimTime) -> bool {
        let Some(old) = self.view.known_task(task.id).cloned() else {
            return false;
        };

        // A failure is only held against a node that the scheduler has chosen itself.
        let state = task.status.state;
        let is_new_failure =
            matches!(state, TaskState::Failed | TaskState::Rejected) && old.status.state != state;
        if is_new_failure
            && !self.ever_preassigned.contains(&task.id)
            && let Some(node) = task.node_id
        {
            let version = task.spec_version.map_or(0, |version| version.index);
            self.view
                .record_failure((task.service_id, version), node, now);
        }

        self.forget(&old);
        true
    }

    fn task_deleted(&mut self, task: &Arc<Task>) -> bool {
        let last = self.view.known_task(task.id).cloned();
        self.queue.remove(task.id);
        self.forget(last.as_ref().unwrap_or(task))
    }

    /// Removes a task from the view and frees its resources. Returns whether it held any.
    fn forget(&mut self, task: &Arc<Task>) -> bool {
        self.view.forget_task(task.id);
        self.ever_preassigned.remove(&task.id);
        self.pending_preassigned.remove(&task.id);
        if !task.volumes.is_empty() {
            self.view.volumes_mut().release(task);
        }
        self.view.remove_task(task)
    }

    fn node_changed(&mut self, delta: &Delta<Node>) {
        match delta {
            Delta::Created(node) | Delta::Updated { new: node, .. } => {
                if let Some(map) = &mut self.node_map
                    && self.view.node(node.id).is_none()
                {
                    map.insert(node.id.index());
                }
                self.view.set_node(node);
                self.is_tick_required = true;
            }
            Delta::Deleted(node) => {
                if let Some(map) = &mut self.node_map {
                    map.remove(node.id.index());
                }
                self.view.remove_node(node.id);
            }
        }
    }

    fn volume_changed(&mut self, delta: &Delta<Volume>) {
        if let Delta::Updated { new, .. } = delta {
            self.is_tick_required |= self.view.volumes_mut().add(new);
        }
    }
}

/// Scheduling rounds: preassigned tasks first, then all others.
impl Scheduler {
    /// Confirms tasks that already have a node, if the node can run them. The others get an error
    /// in the store, and are tried again in the next round.
    fn process_preassigned(&mut self, context: &mut Context) {
        if self.pending_preassigned.is_empty() {
            return;
        }

        let mut order = self.preassigned(context);
        let (mut chooser, streams) = context.chooser();
        self.order_preassigned(&mut order, &mut chooser, &mut streams.ties);

        let mut decisions = Vec::new();
        for id in order {
            let Some(task) = self.view.known_task(id).cloned() else {
                continue;
            };
            if context.watched_task == Some(id) {
                self.watched_decision = self.explain_preassigned(context, id).map(Box::new);
            }
            if let Some(decision) = self.try_preassigned(context, &task) {
                decisions.push(decision);
            }
        }

        let applied = decisions::apply(context, &mut self.view, decisions);
        for id in applied.assigned {
            self.pending_preassigned.remove(&id);
        }
        // The view has counted each confirmed task in advance, also if that was not written.
        for decision in applied.unchanged.into_iter().chain(applied.refused) {
            decisions::undo(&mut self.view, &decision);
        }
        for task in applied.deleted {
            self.forget(&task);
        }
    }

    /// The tasks that wait to be confirmed, by age or as in a recording.
    fn preassigned(&self, context: &Context) -> Vec<TaskId> {
        let mut order: Vec<TaskId> = self.pending_preassigned.iter().copied().collect();
        if let Some(followed) = &context.followed {
            order.order_by_key(|&id| {
                let task = self.view.known_task(id);
                let at = task.and_then(|task| followed.confirmed_at(&context.store, task));
                at.unwrap_or(SimTime::MAX)
            });
        }
        order
    }

    /// Chooses the order of preassigned tasks. Upstream takes them from a map, so if a node has
    /// room for only one, any of them can get it.
    fn order_preassigned(
        &self,
        order: &mut Vec<TaskId>,
        chooser: &mut Chooser<'_>,
        ties: &mut Stream,
    ) {
        let name = |store: &Store, id: &TaskId| {
            let task = self.view.known_task(*id);
            task.map(|task| store.task_name(task)).unwrap_or_default()
        };
        if chooser.chance.is_explored() {
            alike::arrange_preassigned(chooser, &self.view, order);
        }
        chooser.shuffle(
            ChoiceKind::ConfirmOrder,
            ChoiceSubject::Swarm,
            order,
            ties,
            &name,
        );
    }

    /// Decides whether the node of a preassigned task can run it, and if so counts the task there.
    fn try_preassigned(
        &mut self,
        context: &Context,
        task: &Arc<Task>,
    ) -> Option<SchedulingDecision> {
        let node = task.node_id?;
        // The node is not known yet: no decision, and no error.
        let info = self.view.node(node)?;

        let mut pipeline = filters::Pipeline::new(task);
        if !pipeline.process(&self.view, info, &context.ids) {
            let failure = pipeline.failure();
            return Some(SchedulingDecision::failed(
                task,
                failure.text.into(),
                failure.reason,
            ));
        }
        let volumes = match self.view.volumes().choose(task, &info.node) {
            Ok(volumes) => volumes,
            Err(error) => return Some(SchedulingDecision::failed(task, error.into(), None)),
        };

        let generic = self.view.add_task(node, task).unwrap_or_default();
        Some(SchedulingDecision::confirmed(task, node, generic, volumes))
    }

    /// Keeps the explanation of the coming round for the watched task, if that is queued. The round
    /// is played on a copy of the scheduler.
    fn explain_watched_task(&mut self, context: &Context) {
        if let Some(task) = context.watched_task
            && self.queue.contains(task)
        {
            let decision = self.clone().explain_round(context, task, Vec::new());
            self.watched_decision = decision.map(Box::new);
        }
    }

    /// Tries to place all waiting tasks, and writes the decisions to the store (`tick`).
    fn tick(&mut self, context: &mut Context) {
        self.explain_watched_task(context);

        // `Context::chooser` would borrow the whole context, including its IDs.
        let chooser = Chooser {
            is_seeded: context.is_seeded(),
            chance: &mut context.chance,
            store: &context.store,
            now: context.now,
        };
        let ties = &mut context.streams.ties;
        let round = self.decide(chooser, ties, &context.ids, &mut Unobserved);
        for id in round.unconverged {
            if let Some(service) = context.store.service(id) {
                let bug = EngineBug::SpreadHangsScheduler;
                context.incidents.note_trigger(bug, id, service.name());
            }
        }

        let applied = decisions::apply(context, &mut self.view, round.decisions);
        decisions::release_unused_volumes(context, &self.view);
        for task in applied.deleted {
            self.forget(&task);
        }
        for decision in applied.refused {
            decisions::undo(&mut self.view, &decision);
            self.queue.insert(decision.task.id);
        }

        self.note_fitting_forgotten_task(context);
        self.forgotten.extend(round.forgotten);
    }

    /// Notes [`EngineBug::PendingTaskForgotten`] if a node has room for a task that no round will
    /// look at. Until then, the run would be the same without the bug.
    fn note_fitting_forgotten_task(&mut self, context: &mut Context) {
        let waiting_task = |id: TaskId| {
            let task = context.store.task(id)?;
            (task.is_wanted() && task.node_id.is_none()).then_some(task)
        };
        self.forgotten.retain(|&id| waiting_task(id).is_some());

        // The tasks of one version of a service fit on the same nodes.
        let mut versions = FlatSet::new();
        let tasks = self.forgotten.iter().filter_map(|&id| waiting_task(id));
        let has_fitting_task = tasks
            .filter(|task| !self.queue.contains(task.id))
            .filter(|task| versions.insert((task.service_id, task.spec_version.map(|it| it.index))))
            .any(|task| {
                let mut pipeline = filters::Pipeline::new(task);
                let nodes = context.store.nodes();
                let mut infos = nodes.filter_map(|node| self.view.node(node.id));
                infos.any(|info| pipeline.process(&self.view, info, &context.ids))
            });

        if has_fitting_task {
            context.incidents.note_bug(EngineBug::PendingTaskForgotten);
        }
    }
}

/// The facts by which a search recognises a state that it has seen before.
impl HasStateFacts for Scheduler {
    fn add_facts(&self, facts: &mut StateFacts<'_>) {
        let Self {
            view,
            node_map,
            queue,
            forgotten: _,
            pending_preassigned,
            ever_preassigned,
            is_tick_required,
            debounce,
            is_timer_armed,
            watched_decision: _,
        } = self;

        // With a round still to come, the state equals no other.
        facts.require(debounce.is_none() && !is_timer_armed);
        facts.add_for_swarm("tick", is_tick_required);
        if let Some(map) = node_map {
            facts.add_for_swarm("node map", digest_all(map.layout()));
        }

        let store = facts.store;
        for task in queue.to_vec().into_iter().filter_map(|id| store.task(id)) {
            facts.add_for_task(task, "queued", ());
        }
        for task in pending_preassigned.iter().filter_map(|&id| store.task(id)) {
            facts.add_for_task(task, "to be confirmed", ());
        }
        // The failure of a preassigned task, such as any task of a global service, is not held
        // against its node.
        for task in ever_preassigned.iter().filter_map(|&id| store.task(id)) {
            facts.add_for_task(task, "preassigned", ());
        }

        view.add_facts(facts);
    }
}
