//! The scheduler: assigns pending tasks to nodes, or records why it cannot.
//!
//! Upstream: `manager/scheduler/scheduler.go`. Store events keep its [`view`] of the cluster up to
//! date and tell when another attempt is worthwhile. After a commit it waits a moment for more
//! (debouncing), then runs a round.
//!
//! - [`view`]: its view of nodes and tasks. [`order`]: compares nodes. [`filters`]: which nodes can
//!   run a task. `tree` and [`placement`]: distribute a group of tasks. `one_off`: tasks without a
//!   group.
//! - [`generic`], [`volumes`]: accounting of generic resources and cluster volumes.
//! - `decisions`: writes to the store. [`explain`]: explains decisions.
//!
//! Where upstream iterates over Go maps in random order, the order is a [choice](crate::chance).
//! `alike` arranges it for a search, and `realistic` draws it with the real odds.
//!
//! Difference: upstream keeps deleted tasks in its queue, where they can briefly take up resources;
//! here they are removed.

pub mod explain;
pub mod filters;
pub mod generic;
pub mod order;
pub mod placement;
pub mod view;
pub mod volumes;

mod alike;
mod counts;
mod decisions;
mod one_off;
mod queue;
mod realistic;
pub(crate) mod tree;
mod wishes;

use std::sync::Arc;

use crate::base::collections::{BTreeSet, FlatMap, StableSort as _};
use crate::base::go_map::GoMap;
use crate::base::ids::{IdTexts, ServiceId, TaskId};
use crate::base::rng::Stream;
use crate::base::time::{MILLISECOND, SECOND, SimTime};
use crate::state::chance::{ChoiceKind, ChoiceSubject, Chooser};
use crate::state::context::{Context, Event};
use crate::state::engine::bugs::EngineBug;
use crate::state::facts::{HasStateFacts, StateFacts, digest_all};
use crate::state::model::{Node, Task, TaskState, Text, Volume};
use crate::state::store::{Change, Delta, Store};
use decisions::SchedulingDecision;
use one_off::OneOffs;
use placement::{Observer, PlacementState, Unobserved};
use queue::TaskQueue;
use view::SchedulerView;

/// Commits closer together than this are handled in one round (`commitDebounceGap`).
pub const COMMIT_DEBOUNCE_GAP_NS: u64 = 50 * MILLISECOND;
/// The maximum debounce time (`maxLatency`).
pub const LATENCY_MAX_NS: u64 = SECOND;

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
    /// Pending tasks that already have a node, waiting to be confirmed (`pendingPreassignedTasks`).
    pre_pending: BTreeSet<TaskId>,
    /// Tasks that have ever been preassigned (`preassignedTasks`).
    pre_ever: BTreeSet<TaskId>,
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
    pub fn observing(store: &Store) -> Self {
        let mut scheduler = Self::default();
        for volume in store.volumes() {
            scheduler.view.volumes_mut().add(volume);
        }
        for node in store.nodes() {
            scheduler.view.set_node(node);
        }
        for task in store.tasks() {
            let state = task.status.state;
            let is_over = state < TaskState::Pending || state > TaskState::Running;
            if is_over || (state == TaskState::Pending && !task.is_wanted()) {
                continue;
            }
            scheduler.view.remember_task(Arc::clone(task));
            match task.node_id {
                None => {
                    scheduler.queue.insert(task.id);
                }
                Some(_) if state == TaskState::Pending => {
                    scheduler.pre_ever.insert(task.id);
                    scheduler.pre_pending.insert(task.id);
                }
                Some(node) => {
                    scheduler.view.add_task(node, task);
                    scheduler.view.volumes_mut().reserve(task, node);
                }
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
        node: crate::base::ids::NodeId,
        at: SimTime,
    ) {
        self.view.record_failure((service, spec_version), node, at);
    }

    /// Tasks waiting for a node.
    pub fn queued(&self) -> impl Iterator<Item = TaskId> {
        self.queue.to_vec().into_iter()
    }

    /// Whether a task is waiting for a node. A pending task that is not is never retried: no node
    /// fitted it after its service had been updated (upstream's `noSuitableNode`).
    pub fn is_queued(&self, task: TaskId) -> bool {
        self.queue.contains(task)
    }

    /// Handles a change in the store.
    #[inline]
    pub fn on_change(&mut self, change: &Change, now: SimTime) {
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
    pub fn on_commit(&mut self, context: &mut Context) {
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
    pub fn on_timer(&mut self, context: &mut Context) {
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
                self.pre_ever.insert(task.id);
                self.pre_pending.insert(task.id);
                false
            }
            Some(node) => {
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
            let Some(old) = self.view.known_task(task.id).cloned() else {
                return false;
            };
            let is_failure = matches!(state, TaskState::Failed | TaskState::Rejected);
            if is_failure
                && old.status.state != state
                && !self.pre_ever.contains(&task.id)
                && let Some(node) = task.node_id
            {
                let version = task.spec_version.map_or(0, |version| version.index);
                self.view
                    .record_failure((task.service_id, version), node, now);
            }
            self.forget(&old);
            return true;
        }
        let is_waiting = task.node_id.is_none() || state == TaskState::Pending;
        if is_waiting && let Some(old) = self.view.known_task(task.id).cloned() {
            self.forget(&old);
        }
        self.view.remember_task(Arc::clone(task));
        self.register(task)
    }

    fn task_deleted(&mut self, task: &Arc<Task>) -> bool {
        let last = self.view.known_task(task.id).cloned();
        self.queue.remove(task.id);
        self.forget(last.as_ref().unwrap_or(task))
    }

    /// Removes a task from the view and frees its resources. Returns whether it held any.
    fn forget(&mut self, task: &Arc<Task>) -> bool {
        self.view.forget_task(task.id);
        self.pre_ever.remove(&task.id);
        self.pre_pending.remove(&task.id);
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
    /// Confirms tasks that already have a node, if the node can run them.
    fn process_preassigned(&mut self, context: &mut Context) {
        if self.pre_pending.is_empty() {
            return;
        }
        let mut order = self.preassigned(context);
        let (mut chooser, streams) = context.chooser();
        self.order_preassigned(&mut order, &mut chooser, &mut streams.ties);
        let decisions: Vec<SchedulingDecision> = order
            .into_iter()
            .filter_map(|id| {
                let task = self.view.known_task(id).cloned()?;
                if context.watched_task == Some(id) {
                    self.watched_decision = self.explain_preassigned(context, id).map(Box::new);
                }
                self.try_preassigned(context, &task)
            })
            .collect();
        let confirmed = decisions::apply(context, &mut self.view, decisions);
        for id in confirmed.assigned {
            self.pre_pending.remove(&id);
        }
        for decision in confirmed.dropped.into_iter().chain(confirmed.failed) {
            decisions::undo(&mut self.view, &decision);
        }
        for task in confirmed.missing {
            self.forget(&task);
        }
    }

    /// The tasks that wait to be confirmed, by age or as in a recording.
    fn preassigned(&self, context: &Context) -> Vec<TaskId> {
        let mut order: Vec<TaskId> = self.pre_pending.iter().copied().collect();
        if let Some(followed) = &context.followed {
            order.order_by_key(|&id| {
                let task = self.view.known_task(id);
                let at = task.and_then(|task| followed.confirmed_at(&context.store, task));
                at.unwrap_or(SimTime::MAX)
            });
        }
        order
    }

    /// Upstream goes through a map, so any of them can get the room that only one has.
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
            return Some(SchedulingDecision::failed(task, pipeline.explain().into()));
        }
        let volumes = match self.view.volumes().choose(task, &info.node) {
            Ok(volumes) => volumes,
            Err(error) => return Some(SchedulingDecision::failed(task, error.into())),
        };
        let generic = self.view.add_task(node, task).unwrap_or_default();
        Some(SchedulingDecision::confirmed(task, node, generic, volumes))
    }

    /// Tries to place all waiting tasks (`tick`).
    fn tick(&mut self, context: &mut Context) {
        if let Some(task) = context.watched_task
            && self.queue.contains(task)
        {
            let decision = self.clone().explain_round(context, task, Vec::new());
            self.watched_decision = decision.map(Box::new);
        }

        let chooser = Chooser {
            is_seeded: context.is_seeded(),
            chance: &mut context.chance,
            store: &context.store,
            now: context.now,
        };
        let ties = &mut context.streams.ties;
        let (decisions, uneven) = self.decide(chooser, ties, &context.ids, &mut Unobserved);
        for service in uneven
            .into_iter()
            .filter_map(|id| context.store.service(id))
        {
            let bug = EngineBug::SpreadHangsScheduler;
            (context.incidents).note_trigger(bug, service.id, service.name());
        }
        let outcome = decisions::apply(context, &mut self.view, decisions);
        decisions::release_unused_volumes(context, &self.view);
        for task in outcome.missing {
            self.forget(&task);
        }
        for decision in outcome.failed {
            decisions::undo(&mut self.view, &decision);
            self.queue.insert(decision.task.id);
        }
    }

    /// Decides about all waiting tasks. Placements are applied to the view, but nothing is written
    /// to the store. Also returns the services whose spread has come to no end.
    fn decide<'p>(
        &'p mut self,
        chooser: Chooser<'p>,
        ties: &'p mut Stream,
        ids: &'p IdTexts,
        observer: &'p mut impl Observer,
    ) -> (Vec<SchedulingDecision>, Vec<ServiceId>) {
        let (store, now) = (chooser.store, chooser.now);
        let (mut groups, mut one_offs) = self.drain_queue();
        let service_name = |store: &Store, group: &Vec<Arc<Task>>| {
            ChoiceSubject::Service(group[0].service_id).name(store)
        };
        let task_name = |store: &Store, task: &Arc<Task>| store.task_name(task);
        let all = ChoiceSubject::Swarm;
        let mut decisions = Vec::with_capacity(one_offs.len());
        let mut placement = PlacementState {
            view: &mut self.view,
            node_map: self.node_map.as_ref(),
            ids,
            chooser,
            ties,
            now,
            observer,
            unconverged: Vec::new(),
        };
        let is_explored = placement.chooser.chance.is_explored();
        if is_explored {
            placement.arrange_groups(&mut groups, &service_name);
            placement.arrange_tasks(&mut one_offs);
        }
        let PlacementState { chooser, ties, .. } = &mut placement;
        if !is_explored {
            chooser.shuffle(
                ChoiceKind::ServiceOrder,
                all,
                &mut groups,
                ties,
                &service_name,
            );
        }
        chooser.shuffle(ChoiceKind::TaskOrder, all, &mut one_offs, ties, &task_name);
        for mut group in groups {
            if !placement.chooser.is_seeded && !group.is_sorted_by_key(|task| (task.slot, task.id))
            {
                group.order_by_key(|task| (task.slot, task.id));
            }
            if is_explored {
                placement.arrange_tasks(&mut group);
            }
            let PlacementState { chooser, ties, .. } = &mut placement;
            let service = ChoiceSubject::Service(group[0].service_id);
            chooser.shuffle(ChoiceKind::TaskOrder, service, &mut group, ties, &task_name);
            decide_group(
                &mut placement,
                store,
                &mut self.queue,
                group,
                &mut decisions,
            );
        }
        let mut shapes = OneOffs::default();
        for task in one_offs {
            if !placement::spreads_of(&task).is_empty() {
                decide_group(
                    &mut placement,
                    store,
                    &mut self.queue,
                    vec![task],
                    &mut decisions,
                );
                continue;
            }
            match shapes.place(&mut placement, &task) {
                Ok(placed) => decisions.push(SchedulingDecision::assigned(placed)),
                Err(why) => {
                    decisions.extend(no_suitable_node(store, &mut self.queue, &task, &why));
                }
            }
        }
        if is_explored {
            placement.note_decisions(&decisions);
        }
        (decisions, placement.unconverged)
    }

    /// Empties the queue. Tasks with a spec version are grouped by service and version; the others
    /// are returned by age.
    fn drain_queue(&mut self) -> (Vec<Vec<Arc<Task>>>, Vec<Arc<Task>>) {
        let mut groups: FlatMap<(Option<ServiceId>, u64), Vec<Arc<Task>>> = FlatMap::new();
        let mut one_offs = Vec::new();
        for id in self.queue.take() {
            let Some(task) = self.view.known_task(id) else {
                continue;
            };
            if task.node_id.is_some() {
                continue;
            }
            match task.spec_version {
                Some(version) => {
                    let key = (task.service_id, version.index);
                    groups.entry(key).or_default().push(Arc::clone(task));
                }
                None => one_offs.push(Arc::clone(task)),
            }
        }
        (groups.into_values().collect(), one_offs)
    }
}

impl HasStateFacts for Scheduler {
    fn add_facts(&self, facts: &mut StateFacts<'_>) {
        let Self {
            view,
            node_map,
            queue,
            pre_pending,
            pre_ever,
            is_tick_required,
            debounce,
            is_timer_armed,
            watched_decision: _,
        } = self;
        facts.require(debounce.is_none() && !is_timer_armed);
        facts.of_swarm("tick", is_tick_required);
        if let Some(map) = node_map {
            facts.of_swarm("node map", digest_all(map.layout()));
        }
        let store = facts.store;
        for (what, tasks) in [
            ("queued", queue.to_vec()),
            ("to be confirmed", pre_pending.iter().copied().collect()),
            // A failure of these is not held against their node. Those of global services always
            // are among them.
            ("preassigned", pre_ever.iter().copied().collect()),
        ] {
            for task in tasks.into_iter().filter_map(|it| store.task(it)) {
                facts.of_task(task, what, ());
            }
        }
        view.add_facts(facts);
    }
}

/// Places as many tasks of a group as possible and records why the rest do not fit.
fn decide_group<O: Observer>(
    placement: &mut PlacementState<'_, O>,
    store: &Store,
    queue: &mut TaskQueue,
    group: Vec<Arc<Task>>,
    decisions: &mut Vec<SchedulingDecision>,
) {
    let outcome = placement.place_group(group);
    decisions.extend(outcome.placed.into_iter().map(SchedulingDecision::assigned));
    if outcome.left_over.is_empty() {
        return;
    }
    placement
        .observer
        .left_over(&outcome.left_over, placement.view, &outcome.pipeline);
    let why = outcome.pipeline.explain();
    let left_over = outcome.left_over.iter();
    decisions.extend(left_over.filter_map(|task| no_suitable_node(store, queue, task, &why)));
}

/// Handles a task that fits on no node (`noSuitableNode`).
fn no_suitable_node(
    store: &Store,
    queue: &mut TaskQueue,
    task: &Arc<Task>,
    explanation: &str,
) -> Option<SchedulingDecision> {
    // A task without a service is dropped.
    let service = store.service(task.service_id?)?;
    let is_outdated = task
        .spec_version
        .is_some_and(|version| service.spec_version.index > version.index);
    if is_outdated {
        // It waits for the updater, or is shut down here if it is no longer wanted.
        let ends =
            task.status.state == TaskState::Pending && task.desired_state >= TaskState::Shutdown;
        return ends.then(|| SchedulingDecision::shut_down(task));
    }
    queue.insert(task.id);
    Some(SchedulingDecision::failed(
        task,
        no_suitable_node_text(explanation).into(),
    ))
}

/// The error of a task that fits on no node.
fn no_suitable_node_text(explanation: &str) -> String {
    if explanation.is_empty() {
        "no suitable node".to_owned()
    } else {
        format!("no suitable node ({explanation})")
    }
}
