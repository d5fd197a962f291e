//! Writing to the store: transactions and batches.

use std::sync::Arc;

use super::Store;
use super::change::{Change, Commit, Delta};
use super::table::ObjectTable;
use crate::base::ids::{ConfigId, NetworkId, NodeId, SecretId, ServiceId, TaskId, VolumeId};
use crate::base::time::SimTime;
use crate::state::model::{
    Cluster, Config, Meta, Network, Node, Secret, Service, Task, Version, Volume,
};

/// Maximum number of changes in a transaction of a batch (`manager/state/store/memory.go`
/// MaxChangesPerTransaction).
pub(crate) const CHANGES_PER_TRANSACTION_MAX: usize = 200;

/// A transaction in progress. Its reads include its own writes.
#[derive(Debug)]
pub struct Transaction<'s> {
    store: &'s mut Store,
    now: SimTime,
    version: Version,
    /// All writes so far; replaying them backwards rolls them back.
    journal: Vec<Change>,
    /// The number of the first new node. Restored nodes have lower numbers, which a rollback must
    /// not free.
    first_new_node: NodeId,
}

/// Writes an object to its table and returns the change.
fn write<T>(table: &mut ObjectTable<T>, index: usize, object: Option<Arc<T>>) -> Option<Delta<T>> {
    let old = table.set(index, object.clone());
    match (old, object) {
        (None, Some(new)) => Some(Delta::Created(new)),
        (Some(old), Some(new)) => Some(Delta::Updated { old, new }),
        (Some(old), None) => Some(Delta::Deleted(old)),
        (None, None) => None,
    }
}

/// Declares the methods that create, update and delete each kind of object, and `go_back_to`.
/// `$index` is the method of the store that maintains the secondary indices of a kind.
macro_rules! writers {
    // Reverts one table to its contents in the store `$past`.
    (@back $tx:ident, $past:ident, $kind:ident, $table:ident, $index:ident) => {
        let count = $tx.store.$table.next_index().max($past.$table.next_index());
        for index in 0..count {
            let current = $tx.store.$table.get(index).cloned();
            let earlier = $past.$table.get(index).cloned();
            if current.as_ref().map(Arc::as_ptr) == earlier.as_ref().map(Arc::as_ptr) {
                continue;
            }
            $tx.store.$index(current.as_ref(), earlier.as_ref());
            if let Some(delta) = write(&mut $tx.store.$table, index, earlier) {
                $tx.journal.push(Change::$kind(delta));
            }
        }
    };

    ($(
        $kind:ident, $table:ident, $id:ident, $next:ident,
        $create:ident, $update:ident, $delete:ident, $index:ident;
    )*) => {
        $(
            /// The ID of the next new object of this kind.
            pub fn $next(&self) -> $id {
                $id::from_index(self.store.$table.next_index())
            }

            /// Creates an object. Sets its ID, version and timestamps.
            pub fn $create(&mut self, mut object: $kind) -> $id {
                let id = self.$next();
                object.id = id;
                object.meta =
                    Meta { version: self.version, created_at: self.now, updated_at: self.now };

                let object = Arc::new(object);
                self.store.$index(None, Some(&object));
                if let Some(delta) = write(&mut self.store.$table, id.index(), Some(object)) {
                    self.journal.push(Change::$kind(delta));
                }
                id
            }

            /// Replaces an object by an edited copy. False if it does not exist.
            pub fn $update(&mut self, id: $id, edit: impl FnOnce(&mut $kind)) -> bool {
                let Some(old) = self.store.$table.get(id.index()) else { return false };

                // Clones straight into the new allocation.
                let mut new = Arc::clone(old);
                let object = Arc::make_mut(&mut new);
                edit(object);
                object.id = id;
                object.meta.version = self.version;
                object.meta.updated_at = self.now;

                if let Some(old) = self.store.$table.set(id.index(), Some(Arc::clone(&new))) {
                    self.store.$index(Some(&old), Some(&new));
                    self.journal.push(Change::$kind(Delta::Updated { old, new }));
                }
                true
            }

            /// Deletes an object. False if it does not exist.
            pub fn $delete(&mut self, id: $id) -> bool {
                let Some(old) = self.store.$table.get(id.index()).cloned() else { return false };
                self.store.$index(Some(&old), None);
                if let Some(delta) = write(&mut self.store.$table, id.index(), None) {
                    self.journal.push(Change::$kind(delta));
                }
                true
            }
        )*

            /// Reverts every object to its version in an earlier snapshot of the store. IDs
            /// assigned since then are not reused.
            pub fn go_back_to(&mut self, past: &Store) {
                $(writers!(@back self, past, $kind, $table, $index);)*
                if !Arc::ptr_eq(&self.store.cluster, &past.cluster) {
                    let new = Arc::clone(&past.cluster);
                    let old = std::mem::replace(&mut self.store.cluster, Arc::clone(&new));
                    self.journal.push(Change::Cluster(Delta::Updated { old, new }));
                }
            }
    };
}

impl<'s> Transaction<'s> {
    pub(super) fn begin(store: &'s mut Store, now: SimTime) -> Self {
        let version = Version {
            index: store.version.index + 1,
        };
        let first_new_node = NodeId::from_index(store.nodes.next_index());
        Self {
            store,
            now,
            version,
            journal: Vec::new(),
            first_new_node,
        }
    }

    /// The store, including the writes of this transaction.
    pub fn store(&self) -> &Store {
        self.store
    }

    /// The time of this transaction.
    pub fn now(&self) -> SimTime {
        self.now
    }

    writers! {
        Node, nodes, NodeId, next_node_id, create_node, update_node, delete_node, index_node;
        Service, services, ServiceId, next_service_id, create_service, update_service,
            delete_service, index_service;
        Task, tasks, TaskId, next_task_id, create_task, update_task, delete_task, index_task;
        Network, networks, NetworkId, next_network_id, create_network, update_network,
            delete_network, index_network;
        Secret, secrets, SecretId, next_secret_id, create_secret, update_secret, delete_secret,
            index_nothing;
        Config, configs, ConfigId, next_config_id, create_config, update_config, delete_config,
            index_nothing;
        Volume, volumes, VolumeId, next_volume_id, create_volume, update_volume, delete_volume,
            index_nothing;
    }

    /// Creates a node again under its previous ID, for a machine that rejoins with its old
    /// identity. False if a node with this ID exists.
    pub fn restore_node(&mut self, mut node: Node) -> bool {
        let index = node.id.index();
        if self.store.nodes.get(index).is_some() {
            return false;
        }

        node.meta = Meta {
            version: self.version,
            created_at: self.now,
            updated_at: self.now,
        };
        if let Some(delta) = write(&mut self.store.nodes, index, Some(Arc::new(node))) {
            self.journal.push(Change::Node(delta));
        }
        true
    }

    /// Replaces the cluster object by an edited copy.
    pub fn update_cluster(&mut self, edit: impl FnOnce(&mut Cluster)) {
        let old = Arc::clone(&self.store.cluster);
        let mut new = Cluster::clone(&old);
        edit(&mut new);
        new.meta.version = self.version;
        new.meta.updated_at = self.now;

        self.store.cluster = Arc::new(new);
        let new = Arc::clone(&self.store.cluster);
        self.journal
            .push(Change::Cluster(Delta::Updated { old, new }));
    }

    /// Commits the writes so far, if there are any. Later writes belong to the next version.
    pub(super) fn commit(&mut self) {
        if self.journal.is_empty() {
            return;
        }

        self.store.version = self.version;
        let commit = Commit {
            version: self.version,
            at: self.now,
            changes: std::mem::take(&mut self.journal),
        };
        self.store.feed.push_back(commit);
        self.version.index += 1;
    }

    /// Rolls back all writes, the latest first. The secondary indices get each change in reverse:
    /// from the written object to the one before.
    pub(super) fn roll_back(self) {
        let Self {
            store,
            journal,
            first_new_node,
            ..
        } = self;

        for change in journal.into_iter().rev() {
            match change {
                Change::Cluster(delta) => {
                    if let Some(old) = delta.before() {
                        store.cluster = Arc::clone(old);
                    }
                }
                // Unlike `undo`, this does not free the number of a node that was restored.
                Change::Node(delta) if delta.object().id < first_new_node => {
                    let index = delta.object().id.index();
                    store.nodes.set(index, delta.before().cloned());
                }
                Change::Node(delta) => undo(&mut store.nodes, delta.object().id.index(), &delta),
                Change::Service(delta) => {
                    store.index_service(delta.present(), delta.before());
                    undo(&mut store.services, delta.object().id.index(), &delta);
                }
                Change::Task(delta) => {
                    store.index_task(delta.present(), delta.before());
                    undo(&mut store.tasks, delta.object().id.index(), &delta);
                }
                Change::Network(delta) => {
                    store.index_network(delta.present(), delta.before());
                    undo(&mut store.networks, delta.object().id.index(), &delta);
                }
                Change::Secret(delta) => {
                    undo(&mut store.secrets, delta.object().id.index(), &delta);
                }
                Change::Config(delta) => {
                    undo(&mut store.configs, delta.object().id.index(), &delta);
                }
                Change::Volume(delta) => {
                    undo(&mut store.volumes, delta.object().id.index(), &delta);
                }
            }
        }
    }
}

/// Reverts a write to a table. The number of an object that was created becomes free again.
fn undo<T>(table: &mut ObjectTable<T>, index: usize, delta: &Delta<T>) {
    table.set(index, delta.before().cloned());
    if delta.before().is_none() {
        table.forget_last(index);
    }
}

/// Maintains the secondary indices.
impl Store {
    #[expect(clippy::unused_self, reason = "same signature as the other methods")]
    fn index_nothing<T>(&mut self, _old: Option<&Arc<T>>, _new: Option<&Arc<T>>) {}

    #[expect(clippy::unused_self, reason = "same signature as the other methods")]
    fn index_node(&mut self, _old: Option<&Arc<Node>>, _new: Option<&Arc<Node>>) {}

    fn index_network(&mut self, old: Option<&Arc<Network>>, new: Option<&Arc<Network>>) {
        if old.map(|old| old.name()) == new.map(|new| new.name()) {
            return;
        }

        let key = |network: &Arc<Network>| (network.name().to_ascii_lowercase(), network.id);
        if let Some(old) = old {
            self.networks_by_name.remove(&key(old));
        }
        self.networks_by_name.extend(new.map(key));
    }

    fn index_service(&mut self, old: Option<&Arc<Service>>, new: Option<&Arc<Service>>) {
        for key in old.into_iter().flat_map(|old| port_keys(old)) {
            self.services_by_port.remove(&key);
        }
        self.services_by_port
            .extend(new.into_iter().flat_map(|new| port_keys(new)));

        if old.map(|old| old.name()) == new.map(|new| new.name()) {
            return;
        }
        self.write_count += 1;
        self.names_changed_at = self.write_count;
        if let Some(old) = old {
            self.services_by_name.remove(old.name());
            self.service_names.remove(&old.name().to_ascii_lowercase());
        }
        if let Some(new) = new {
            self.services_by_name.insert(new.name().to_owned(), new.id);
            self.service_names.insert(new.name().to_ascii_lowercase());
        }
    }

    fn index_task(&mut self, old: Option<&Arc<Task>>, new: Option<&Arc<Task>>) {
        self.write_count += 1;
        self.index_task_by_slot(old, new);
        self.index_task_of_job(old, new);
        self.index_task_by_node(old, new);
    }

    #[inline]
    fn index_task_by_slot(&mut self, old: Option<&Arc<Task>>, new: Option<&Arc<Task>>) {
        let key = |task: &Arc<Task>| Some((task.service_id?, task.slot_key(), task.id));
        let old_key = old.and_then(key);
        let new_key = new.and_then(key);

        if let Some((service, slot, id)) = old_key {
            let tasks = &mut self.tasks_by_service[service.index()];
            tasks.changed_at = self.write_count;
            if old_key != new_key {
                tasks.by_slot.remove(&(slot, id));
            }
        }

        if old_key != new_key
            && let Some((service, slot, id)) = new_key
        {
            let tasks = row(&mut self.tasks_by_service, service.index());
            tasks.changed_at = self.write_count;
            let is_new_slot = tasks.by_slot.last().is_none_or(|&(last, _)| last < slot);
            if !is_new_slot {
                tasks.refill_count += 1;
            }
            tasks.by_slot.insert((slot, id));
        }
    }

    #[inline]
    fn index_task_of_job(&mut self, old: Option<&Arc<Task>>, new: Option<&Arc<Task>>) {
        if let Some(task) = new.or(old)
            && task.job_iteration.is_some()
            && let Some(service) = task.service_id
        {
            let tasks = row(&mut self.tasks_by_service, service.index());
            tasks.job.get_or_insert_default().write(old, new);
        }
    }

    #[inline]
    fn index_task_by_node(&mut self, old: Option<&Arc<Task>>, new: Option<&Arc<Task>>) {
        let key = |task: &Arc<Task>| Some((task.node_id?, task.id));
        let old_key = old.and_then(key);
        let new_key = new.and_then(key);
        if old_key == new_key {
            return;
        }

        if let Some((node, id)) = old_key {
            self.tasks_by_node[node.index()].remove(&id);
        }
        if let Some((node, id)) = new_key {
            row(&mut self.tasks_by_node, node.index()).insert(id);
        }
    }
}

fn port_keys(service: &Service) -> impl Iterator<Item = (u32, ServiceId)> {
    let wanted = service.spec.endpoint.iter().flat_map(|spec| &spec.ports);
    let allocated = service.endpoint.iter().flat_map(|endpoint| &endpoint.ports);
    wanted
        .chain(allocated)
        .map(|port| (port.published_port, service.id))
}

/// The row at a position, extending the index if necessary.
fn row<T: Default>(index: &mut Vec<T>, place: usize) -> &mut T {
    if place >= index.len() {
        index.resize_with(place + 1, T::default);
    }
    &mut index[place]
}

/// A sequence of small writes. They share a transaction until it has
/// [`CHANGES_PER_TRANSACTION_MAX`] changes; then it is committed and the next one starts.
#[derive(Debug)]
#[must_use = "a batch has to be committed"]
pub struct WriteBatch<'s> {
    transaction: Transaction<'s>,
}

impl<'s> WriteBatch<'s> {
    pub(super) fn new(store: &'s mut Store, now: SimTime) -> Self {
        Self {
            transaction: Transaction::begin(store, now),
        }
    }

    /// Runs one write. It is committed with the batch at the latest.
    pub fn update<R>(&mut self, write: impl FnOnce(&mut Transaction<'s>) -> R) -> R {
        let result = write(&mut self.transaction);
        if self.transaction.journal.len() >= CHANGES_PER_TRANSACTION_MAX {
            self.transaction.commit();
            self.transaction
                .journal
                .reserve(CHANGES_PER_TRANSACTION_MAX);
        }
        result
    }

    /// Commits the remaining writes.
    pub fn commit(mut self) {
        self.transaction.commit();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::state::model::{SlotKey, TaskSpec, TaskState};

    fn task(service: u32, slot: u64) -> Task {
        let mut task = Task::new(TaskId(0), Arc::new(TaskSpec::default()));
        task.service_id = Some(ServiceId(service));
        task.slot = slot;
        task
    }

    #[test]
    fn a_failed_transaction_leaves_no_trace() {
        let mut store = Store::new();
        store
            .update(SimTime(1), |tx| {
                tx.create_task(task(0, 1));
                Ok::<_, ()>(())
            })
            .unwrap();
        let failed = store.update(SimTime(2), |tx| {
            tx.update_task(TaskId(0), |task| task.node_id = Some(NodeId(3)));
            tx.create_task(task(0, 2));
            tx.delete_task(TaskId(0));
            Err::<(), _>("no")
        });
        assert_eq!(failed, Err("no"));
        assert_eq!(store.tasks_of_node(NodeId(3)).count(), 0);
        assert_eq!(store.tasks_of_service(ServiceId(0)).count(), 1);
        assert_eq!(store.version(), Version { index: 1 });
        assert_eq!(store.task_count(), 1);
        assert_eq!(store.task(TaskId(0)).unwrap().node_id, None);
        store
            .update(SimTime(3), |tx| {
                assert_eq!(tx.next_task_id(), TaskId(1));
                Ok::<_, ()>(())
            })
            .unwrap();
    }

    #[test]
    fn a_node_that_was_not_restored_after_all_keeps_its_number() {
        let node = Node {
            id: NodeId(0),
            meta: Meta::default(),
            spec: crate::state::model::NodeSpec::default(),
            description: None,
            status: crate::state::model::NodeStatus::default(),
            role: crate::state::model::NodeRole::Worker,
            attachments: Vec::new(),
            certificate: crate::state::model::Certificate::default(),
            listen_port: None,
        };
        let mut store = Store::new();
        let created = store.update(SimTime(1), |tx| {
            let id = tx.create_node(node.clone());
            tx.delete_node(id);
            Ok::<_, ()>(id)
        });
        assert_eq!(created, Ok(NodeId(0)));
        let failed = store.update(SimTime(2), |tx| {
            assert!(tx.restore_node(node.clone()));
            Err::<(), _>("no")
        });
        assert_eq!(failed, Err("no"));
        let created = store.update(SimTime(3), |tx| Ok::<_, ()>(tx.create_node(node)));
        assert_eq!(created, Ok(NodeId(1)));
    }

    #[test]
    fn indices_follow_the_tasks() {
        let mut store = Store::new();
        let mut batch = store.batch(SimTime(1));
        for slot in 1..=3 {
            batch.update(|tx| tx.create_task(task(4, slot)));
        }
        batch.update(|tx| tx.update_task(TaskId(1), |task| task.node_id = Some(NodeId(2))));
        batch.commit();
        assert_eq!(
            store.tasks_of_slot(ServiceId(4), SlotKey::Slot(2)).count(),
            1
        );
        assert_eq!(
            store
                .tasks_of_node(NodeId(2))
                .map(|t| t.id)
                .collect::<Vec<_>>(),
            [TaskId(1)]
        );
        store
            .update(SimTime(2), |tx| {
                tx.delete_task(TaskId(1));
                Ok::<_, ()>(())
            })
            .unwrap();
        assert_eq!(store.tasks_of_node(NodeId(2)).count(), 0);
        assert_eq!(store.tasks_of_service(ServiceId(4)).count(), 2);
    }

    #[test]
    fn batches_commit_every_two_hundred_changes() {
        let mut store = Store::new();
        let mut batch = store.batch(SimTime(5));
        for slot in 1..=450 {
            batch.update(|tx| tx.create_task(task(0, slot)));
        }
        batch.commit();
        let mut sizes = Vec::new();
        while let Some(commit) = store.next_commit() {
            sizes.push((commit.version.index, commit.changes.len()));
        }
        assert_eq!(sizes, [(1, 200), (2, 200), (3, 50)]);
        assert!(
            store
                .tasks()
                .all(|task| task.status.state == TaskState::New)
        );
    }
}
