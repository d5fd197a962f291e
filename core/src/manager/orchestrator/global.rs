//! The global orchestrator: keeps one task of each global service on every eligible node.
//!
//! Upstream: `manager/orchestrator/global`. Its tasks have a node from the start; the scheduler
//! only confirms it. Tasks on a node that comes back are updated at once, without the updater.
//!
//! In upstream's words, a node is invalid if it is DOWN or drained. A task is dirty if it does not
//! match its service, and updatable if it should run or its restart policy allows no replacement.
//!
//! Differences: services and nodes are read from the store instead of being cached, and upstream's
//! bug of judging the tasks of one service by the status of another is not reproduced.

use std::sync::Arc;

use super::dirty::is_task_dirty;
use super::restart::RestartSupervisor;
use super::service::remove_tasks_of_service;
use super::slot::{Slot, updatable_tasks};
use super::task::{NO_SLOT, is_invalid_node, new_task, node_meets, parse_constraints, shut_down};
use super::task_init::check_tasks;
use super::update::{SlotOrder, UpdateSupervisor};
use crate::base::collections::{BTreeMap, BTreeSet};
use crate::base::ids::{IdTexts, NodeId, ServiceId, TaskId};
use crate::state::context::Context;
use crate::state::facts::{HasStateFacts, StateFacts};
use crate::state::model::{
    Availability, Cluster, Node, Service, ServiceMode, SlotKey, Task, TaskState,
};
use crate::state::store::{Change, Delta, Store, Transaction};

/// The leader's orchestrator of global services.
#[derive(Clone, Debug, Default)]
pub struct GlobalOrchestrator {
    /// Replaces tasks that ended.
    pub restart: RestartSupervisor,
    /// Runs rolling updates.
    pub updates: UpdateSupervisor,
    restart_tasks: BTreeSet<TaskId>,
}

fn is_global(service: &Service) -> bool {
    matches!(service.spec.mode, ServiceMode::Global)
}

fn global_services(store: &Store) -> Vec<Arc<Service>> {
    store
        .services()
        .filter(|service| is_global(service))
        .cloned()
        .collect()
}

/// The service of a task, if it is global.
fn service_of(store: &Store, task: &Task) -> Option<Arc<Service>> {
    let service = store.service(task.service_id?)?;
    is_global(service).then(|| Arc::clone(service))
}

/// The tasks of a service that have a node, by node.
fn tasks_by_node(store: &Store, service: ServiceId) -> BTreeMap<NodeId, Vec<Arc<Task>>> {
    let mut by_node: BTreeMap<NodeId, Vec<Arc<Task>>> = BTreeMap::new();
    for task in store.tasks_of_service(service) {
        if let Some(node) = task.node_id {
            by_node.entry(node).or_default().push(Arc::clone(task));
        }
    }
    by_node
}

/// Whether a valid node may get a new task of a service: it is not paused, and it meets the
/// constraints.
fn accepts_new_task(node: &Node, service: &Service, ids: &IdTexts) -> bool {
    let constraints = parse_constraints(&service.spec.task.placement.constraints);
    node.spec.availability != Availability::Pause && node_meets(&constraints, node, ids)
}

impl GlobalOrchestrator {
    /// Takes over the global services in the store. Called when a leader starts.
    pub fn start(context: &mut Context) -> Self {
        let mut orchestrator = Self::default();
        let Self {
            restart,
            restart_tasks,
            ..
        } = &mut orchestrator;
        check_tasks(context, restart, is_global, |tx, task| {
            if task.desired_state > TaskState::Running {
                return;
            }
            let node = task.node_id.and_then(|node| tx.store().node(node));
            if is_invalid_node(node) {
                shut_down(tx, task.id);
            } else if task.status.state > TaskState::Running {
                restart_tasks.insert(task.id);
            }
        });
        orchestrator.tick_tasks(context);

        for service in global_services(&context.store) {
            orchestrator.reconcile_service(context, &service);
        }
        orchestrator
    }

    /// Handles a change in the store.
    #[inline]
    pub(crate) fn on_change(&mut self, context: &mut Context, change: &Change) {
        self.restart.on_change(context, change);
        match change {
            Change::Service(delta) if is_global(delta.object()) => {
                self.service_changed(context, delta.object().id);
            }
            Change::Node(Delta::Deleted(node)) => delete_tasks_of_node(context, node.id),
            Change::Node(delta) => self.reconcile_node(context, delta.object().id),
            Change::Task(Delta::Updated { new, .. })
                if new.desired_state <= TaskState::Running
                    && new.status.state > TaskState::Running
                    && service_of(&context.store, new).is_some() =>
            {
                self.restart_tasks.insert(new.id);
            }
            Change::Task(Delta::Deleted(task)) => self.restart.cancel(&mut context.queue, task.id),
            _ => {}
        }
        self.tick_tasks(context);
    }

    /// Lets updates react to a transaction, after the tasks that ended in it have been replaced.
    pub(crate) fn watch_updates(&mut self, context: &mut Context, changes: &[Change]) {
        self.updates.on_commit(context, &mut self.restart, changes);
    }

    fn service_changed(&mut self, context: &mut Context, id: ServiceId) {
        if let Some(service) = context.store.service(id).cloned() {
            self.reconcile_service(context, &service);
        } else {
            remove_tasks_of_service(context, id);
            self.restart.forget_service(id);
        }
    }

    /// Reconciles the tasks of one service on all nodes, and hands those that stay to the updater.
    fn reconcile_service(&mut self, context: &mut Context, service: &Arc<Service>) {
        let constraints = parse_constraints(&service.spec.task.placement.constraints);
        let now = context.now;
        let Context { store, ids, .. } = context;
        let cluster = Arc::clone(store.cluster());
        let mut by_node = tasks_by_node(store, service.id);
        let valid_nodes: Vec<Arc<Node>> = store
            .nodes()
            .filter(|node| !is_invalid_node(Some(*node)))
            .cloned()
            .collect();

        let mut slots = Vec::new();
        let mut batch = store.batch(now);
        for node in valid_nodes {
            let tasks = by_node.remove(&node.id).unwrap_or_default();
            let tasks = updatable_tasks(&self.restart, service, &tasks);
            if !node_meets(&constraints, &node, ids) {
                for task in tasks {
                    batch.update(|tx| shut_down(tx, task.id));
                }
            } else if node.spec.availability == Availability::Pause {
                // Tasks on a paused node are left alone.
            } else if tasks.is_empty() {
                let task = new_task(&cluster, service, NO_SLOT, Some(node.id), now);
                batch.update(|tx| tx.create_task(task));
            } else {
                let key = SlotKey::Node(node.id);
                slots.push(Slot { key, tasks });
            }
        }

        // The remaining tasks are on nodes that may not run any.
        for tasks in by_node.into_values() {
            for task in updatable_tasks(&self.restart, service, &tasks) {
                batch.update(|tx| shut_down(tx, task.id));
            }
        }
        batch.commit();

        if !slots.is_empty() {
            self.updates
                .update(context, &mut self.restart, service, slots, SlotOrder::Any);
        }
    }

    /// Reconciles the tasks of all global services on one node.
    fn reconcile_node(&mut self, context: &mut Context, id: NodeId) {
        let Some(node) = context.store.node(id).cloned() else {
            return;
        };
        let services = global_services(&context.store);
        let cluster = Arc::clone(context.store.cluster());

        let mut batch = context.store.batch(context.now);
        for service in services {
            batch.update(|tx| self.reconcile_slot(tx, &context.ids, &cluster, &service, &node));
        }
        batch.commit();
    }

    /// Reconciles the tasks of one service on one node.
    fn reconcile_slot(
        &self,
        tx: &mut Transaction<'_>,
        ids: &IdTexts,
        cluster: &Cluster,
        service: &Service,
        node: &Arc<Node>,
    ) {
        let slot = SlotKey::Node(node.id);
        let tasks: Vec<Arc<Task>> = tx
            .store()
            .tasks_of_slot(service.id, slot)
            .cloned()
            .collect();
        if is_invalid_node(Some(node)) {
            for task in tasks {
                shut_down(tx, task.id);
            }
            return;
        }

        // If constraints no longer match, the constraint enforcer acts.
        if !accepts_new_task(node, service, ids) {
            return;
        }

        // The first task that is up to date stays. If there is none, the node gets a new one.
        let tasks = updatable_tasks(&self.restart, service, &tasks);
        let kept = tasks
            .iter()
            .find(|task| !is_task_dirty(tx.store(), ids, service, task))
            .map(|task| task.id);
        for task in tasks.iter().filter(|task| Some(task.id) != kept) {
            shut_down(tx, task.id);
        }
        if kept.is_none() {
            let task = new_task(cluster, service, NO_SLOT, Some(node.id), tx.now());
            tx.create_task(task);
        }
    }

    /// Replaces the tasks that have ended, on the nodes that still accept one.
    fn tick_tasks(&mut self, context: &mut Context) {
        if self.restart_tasks.is_empty() {
            return;
        }

        let tasks = std::mem::take(&mut self.restart_tasks);
        self.restart.restart_all(context, tasks, |tx, ids, task| {
            let service = service_of(tx.store(), task)?;
            let node = tx.store().node(task.node_id?)?.clone();
            if is_invalid_node(Some(&node)) {
                return None;
            }
            if !accepts_new_task(&node, &service, ids) {
                shut_down(tx, task.id);
                return None;
            }
            Some(service)
        });
    }
}

/// Deletes the tasks of a removed node.
fn delete_tasks_of_node(context: &mut Context, node: NodeId) {
    let store = &context.store;
    let tasks: Vec<TaskId> = store
        .tasks_of_node(node)
        .filter(|task| service_of(store, task).is_some())
        .map(|task| task.id)
        .collect();

    let mut batch = context.store.batch(context.now);
    for id in tasks {
        batch.update(|tx| tx.delete_task(id));
    }
    batch.commit();
}

impl HasStateFacts for GlobalOrchestrator {
    fn add_facts(&self, facts: &mut StateFacts<'_>) {
        let Self {
            restart,
            updates,
            restart_tasks,
        } = self;
        facts.require(restart_tasks.is_empty());
        restart.add_facts(facts);
        updates.add_facts(facts);
    }
}
