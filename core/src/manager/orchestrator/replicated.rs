//! The replicated orchestrator: keeps the number of live slots equal to the replica count.
//!
//! Upstream: `manager/orchestrator/replicated`. Store events only mark tasks and services as
//! pending. At the end of the transaction it restarts the tasks first, then reconciles the
//! services.

use std::cmp::Ordering;
use std::sync::Arc;

use super::removal::ScaleDown;
use super::restart::RestartSupervisor;
use super::service::remove_tasks_of_service;
use super::slot::{self, Slot};
use super::task::{is_invalid_node, is_on_invalid_node, new_task};
use super::task_init::check_tasks;
use super::update::{SlotOrder, UpdateSupervisor};
use crate::base::collections::{BTreeMap, BTreeSet, FlatSet, StableSort as _};
use crate::base::ids::{NodeId, ServiceId, TaskId};
use crate::manager::scheduler::explain::PlacementReason;
use crate::state::context::Context;
use crate::state::facts::{HasStateFacts, StateFacts};
use crate::state::model::{Service, ServiceMode, SlotKey, Task, TaskState};
use crate::state::store::{Change, Delta, Store};

/// The leader's orchestrator of replicated services.
#[derive(Clone, Debug, Default)]
pub struct ReplicatedOrchestrator {
    /// Replaces tasks that ended.
    pub restart: RestartSupervisor,
    /// Runs rolling updates.
    pub updates: UpdateSupervisor,
    restart_tasks: BTreeSet<TaskId>,
    reconcile_services: FlatSet<ServiceId>,
    /// Why the task that a replay watches was removed.
    pub(crate) watched_removal: Option<Box<PlacementReason>>,
}

/// The slots that no task keeps alive, each with its tasks.
type DeadSlots = BTreeMap<SlotKey, Vec<Arc<Task>>>;

fn replicas(service: &Service) -> Option<u64> {
    match service.spec.mode {
        ServiceMode::Replicated { replicas } => Some(replicas),
        _ => None,
    }
}

fn is_replicated(service: &Service) -> bool {
    replicas(service).is_some()
}

/// Whether a task should run but has ended or cannot stay on its node.
fn needs_restart(store: &Store, task: &Task) -> bool {
    task.desired_state <= TaskState::Running
        && (task.status.state > TaskState::Running || is_on_invalid_node(store, task))
}

impl ReplicatedOrchestrator {
    /// Takes over the replicated services in the store. Called when a leader starts.
    pub fn start(context: &mut Context) -> Self {
        let mut orchestrator = Self::default();
        let Self {
            restart,
            restart_tasks,
            ..
        } = &mut orchestrator;
        check_tasks(context, restart, is_replicated, |tx, task| {
            if needs_restart(tx.store(), task) {
                restart_tasks.insert(task.id);
            }
        });

        orchestrator.reconcile_services = context
            .store
            .services()
            .filter(|service| is_replicated(service))
            .map(|service| service.id)
            .collect();
        orchestrator.on_commit(context);
        orchestrator
    }

    /// Handles a change in the store.
    #[inline]
    pub(crate) fn on_change(&mut self, context: &mut Context, change: &Change) {
        self.restart.on_change(context, change);
        match change {
            Change::Service(delta) => self.service_changed(context, delta),
            Change::Task(delta) => self.task_changed(context, delta),
            Change::Node(delta) => {
                let node = delta.object();
                if delta.present().is_none() || is_invalid_node(delta.present()) {
                    self.node_lost(&context.store, node.id);
                }
            }
            _ => {}
        }
    }

    fn service_changed(&mut self, context: &mut Context, delta: &Delta<Service>) {
        let service = delta.object();
        if !is_replicated(service) {
            return;
        }
        if delta.present().is_some() {
            self.reconcile_services.insert(service.id);
        } else {
            self.reconcile_services.remove(&service.id);
            remove_tasks_of_service(context, service.id);
            self.restart.forget_service(service.id);
        }
    }

    fn task_changed(&mut self, context: &mut Context, delta: &Delta<Task>) {
        let Context { store, queue, .. } = context;
        let task = delta.object();
        if delta.present().is_some() {
            if needs_restart(store, task) {
                self.restart_tasks.insert(task.id);
            }
            return;
        }

        // The task was deleted, which may leave its service with too few slots.
        if let Some(service) = task.service_id.and_then(|id| store.service(id))
            && is_replicated(service)
        {
            if task.desired_state <= TaskState::Running {
                self.reconcile_services.insert(service.id);
            }
            self.restart.cancel(queue, task.id);
        }
    }

    fn node_lost(&mut self, store: &Store, node: NodeId) {
        for task in store.tasks_of_node(node) {
            let service = task.service_id.and_then(|id| store.service(id));
            let is_replica = service.is_some_and(|service| is_replicated(service));
            if is_replica && task.desired_state <= TaskState::Running {
                self.restart_tasks.insert(task.id);
            }
        }
    }

    /// Handles the end of a transaction.
    pub(crate) fn on_commit(&mut self, context: &mut Context) {
        self.tick_tasks(context);
        for id in std::mem::take(&mut self.reconcile_services) {
            if let Some(service) = context.store.service(id).cloned() {
                self.reconcile(context, &service);
            }
        }
    }

    /// Lets updates react to a transaction, after the tasks that ended in it have been replaced.
    pub(crate) fn watch_updates(&mut self, context: &mut Context, changes: &[Change]) {
        self.updates.on_commit(context, &mut self.restart, changes);
    }

    /// Replaces the tasks that have ended or lost their node.
    fn tick_tasks(&mut self, context: &mut Context) {
        if self.restart_tasks.is_empty() {
            return;
        }
        let tasks = std::mem::take(&mut self.restart_tasks);
        self.restart.restart_all(context, tasks, |tx, _, task| {
            let service = tx.store().service(task.service_id?)?;
            is_replicated(service).then(|| Arc::clone(service))
        });
    }

    /// Creates or removes slots until their number matches the replica count, then hands the slots
    /// that stay to the updater. Only scaling down gives them an order that the updater keeps.
    fn reconcile(&mut self, context: &mut Context, service: &Arc<Service>) {
        let Some(wanted) = replicas(service) else {
            return;
        };
        let wanted_count = usize::try_from(wanted).unwrap_or(usize::MAX);
        let (mut live, dead) = self.classify(&context.store, service);

        let order = match live.len().cmp(&wanted_count) {
            Ordering::Less => {
                scale_up(context, service, &live, dead, wanted_count);
                SlotOrder::Any
            }
            Ordering::Equal => {
                delete_dead_slots(context, dead);
                SlotOrder::Any
            }
            Ordering::Greater => {
                slot::sort_for_removal(&mut live);
                self.explain_watched_removal(context, service, &live, wanted_count);
                let removed = live.split_off(wanted_count);
                delete_dead_slots(context, dead);
                remove_slots(context, removed);
                SlotOrder::Given
            }
        };

        // Upstream only starts the updater, and finishes its own work before an update worker
        // writes anything.
        self.updates
            .update(context, &mut self.restart, service, live, order);
    }

    /// Keeps the reason if scaling down removes the task that a replay watches. `slots` are sorted
    /// for removal.
    fn explain_watched_removal(
        &mut self,
        context: &Context,
        service: &Service,
        slots: &[Slot],
        kept_count: usize,
    ) {
        let Some(task) = context.watched_task else {
            return;
        };
        let scale_down = ScaleDown {
            store: &context.store,
            service,
            slots,
            kept_count,
        };
        if let Some(index) = scale_down.find_removed(task) {
            self.watched_removal = Some(Box::new(scale_down.reason(index)));
        }
    }

    /// Splits slots into live ones, with the tasks that keep them alive, and the tasks of dead
    /// ones.
    fn classify(&self, store: &Store, service: &Service) -> (Vec<Slot>, DeadSlots) {
        let mut by_slot: Vec<Arc<Task>> = store.tasks_of_service(service.id).cloned().collect();
        // A replicated task keeps its slot number on any node.
        if !by_slot.is_sorted_by_key(|task| task.slot) {
            by_slot.order_by_key(|task| task.slot);
        }

        let mut live = Vec::new();
        let mut dead = BTreeMap::new();
        for tasks in by_slot.chunk_by(|a, b| a.slot == b.slot) {
            let key = SlotKey::Slot(tasks[0].slot);
            let updatable = slot::updatable_tasks(&self.restart, service, tasks);
            if updatable.is_empty() {
                dead.insert(key, tasks.to_vec());
            } else {
                live.push(Slot {
                    key,
                    tasks: updatable,
                });
            }
        }
        (live, dead)
    }
}

/// Creates tasks in the lowest free slots until there are `wanted_count` live ones, and deletes the
/// tasks of the slots that stay dead.
fn scale_up(
    context: &mut Context,
    service: &Service,
    live: &[Slot],
    mut dead: DeadSlots,
    wanted_count: usize,
) {
    let used: FlatSet<SlotKey> = live.iter().map(|slot| slot.key).collect();
    let free = (1..).filter(|&number| !used.contains(&SlotKey::Slot(number)));
    let missing_count = wanted_count - live.len();

    let now = context.now;
    let cluster = Arc::clone(context.store.cluster());
    let mut batch = context.store.batch(now);
    for number in free.take(missing_count) {
        // The tasks of a dead slot that is reused are kept as its history.
        dead.remove(&SlotKey::Slot(number));
        batch.update(|tx| tx.create_task(new_task(&cluster, service, number, None, now)));
    }
    for task in dead.into_values().flatten() {
        batch.update(|tx| tx.delete_task(task.id));
    }
    batch.commit();
}

fn delete_dead_slots(context: &mut Context, dead: DeadSlots) {
    let mut batch = context.store.batch(context.now);
    for task in dead.into_values().flatten() {
        batch.update(|tx| tx.delete_task(task.id));
    }
    batch.commit();
}

/// Marks the tasks of surplus slots for removal.
fn remove_slots(context: &mut Context, slots: Vec<Slot>) {
    let mut batch = context.store.batch(context.now);
    for task in slots.into_iter().flat_map(|slot| slot.tasks) {
        batch.update(|tx| {
            tx.update_task(task.id, |task| {
                task.desired_state = task.desired_state.max(TaskState::Remove);
            })
        });
    }
    batch.commit();
}

impl HasStateFacts for ReplicatedOrchestrator {
    fn add_facts(&self, facts: &mut StateFacts<'_>) {
        let Self {
            restart,
            updates,
            restart_tasks,
            reconcile_services,
            watched_removal: _,
        } = self;
        facts.require(restart_tasks.is_empty() && reconcile_services.is_empty());
        restart.add_facts(facts);
        updates.add_facts(facts);
    }
}
