//! The replicated store: versioned objects, secondary indices and a change feed.
//!
//! Upstream: `manager/state/store/memory.go`. All shared state of a swarm is here and changes only
//! here. Objects are immutable values behind an [`Arc`]: a write creates a new version. So cloning
//! the store only copies pointers, and a change contains exactly the versions it is about.
//!
//! Writes are transactions ([`Store::update`]) or batches of small writes ([`Store::batch`]). Each
//! transaction appends one [`Commit`] with all its changes, in order, to the feed. The owner of the
//! store passes the commits to the components.
//!
//! Not modelled: upstream's limit on the size of a transaction in bytes, which only matters for
//! objects larger than 5 KiB. The limit on the number of changes is modelled.

mod change;
mod job_tasks;
mod table;
mod transaction;

use std::sync::Arc;

pub(crate) use change::Commit;
pub use change::{Change, Delta};
pub(crate) use job_tasks::CompletedTasks;
pub use transaction::Transaction;
pub(crate) use transaction::WriteBatch;

use crate::base::collections::{
    BTreeSet, CopyOnWrite, FlatMap, FlatSet, Outlined, SortedList, StableSort as _, VecDeque,
};
use crate::base::ids::{NetworkId, NodeId, ServiceId, TaskId};
use crate::base::time::SimTime;
use crate::state::model::{
    Cluster, Config, JobIteration, Network, Node, Secret, Service, SlotKey, Task, TaskName,
    Version, Volume,
};
use job_tasks::JobTasks;
use table::ObjectTable;

/// The replicated state of the swarm.
#[derive(Clone, Debug, Default)]
pub struct Store {
    version: Version,
    cluster: Arc<Cluster>,
    nodes: ObjectTable<Node>,
    services: ObjectTable<Service>,
    tasks: ObjectTable<Task>,
    networks: ObjectTable<Network>,
    secrets: ObjectTable<Secret>,
    configs: ObjectTable<Config>,
    volumes: ObjectTable<Volume>,
    services_by_name: CopyOnWrite<FlatMap<String, ServiceId>>,
    /// The names of all services, in lower case.
    service_names: CopyOnWrite<BTreeSet<String>>,
    /// Services by the published ports that they ask for or were given.
    services_by_port: FlatSet<(u32, ServiceId)>,
    /// Networks by their names in lower case.
    networks_by_name: CopyOnWrite<FlatSet<(String, NetworkId)>>,
    /// Incremented by every write to a task or to the name of a service.
    write_count: u64,
    /// The `write_count` when a service was last created, renamed or deleted.
    names_changed_at: u64,
    tasks_by_service: Vec<ServiceTasks>,
    tasks_by_node: Vec<SortedList<TaskId>>,
    feed: VecDeque<Commit>,
}

/// The tasks of a service.
#[derive(Clone, Debug, Default)]
struct ServiceTasks {
    by_slot: SortedList<(SlotKey, TaskId)>,
    /// How many tasks were added to a slot that may have had one already.
    refill_count: u64,
    /// The store's `write_count` when one of these tasks was last written.
    changed_at: u64,
    /// The additional index for jobs.
    job: Option<Box<JobTasks>>,
}

/// A version stamp: what was read from the store is still valid while its stamp is unchanged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Stamp(u64);

macro_rules! readers {
    ($($one:ident, $many:ident: $object:ty, $id:ty;)*) => {
        $(
            #[doc = concat!("The ", stringify!($one), " with this id, if it exists.")]
            pub fn $one(&self, id: $id) -> Option<&Arc<$object>> {
                self.$many.get(id.index())
            }

            #[doc = concat!("All ", stringify!($many), " in order of creation.")]
            pub fn $many(&self) -> impl DoubleEndedIterator<Item = &Arc<$object>> {
                self.$many.iter()
            }
        )*
    };
}

impl Store {
    /// An empty store.
    pub fn new() -> Self {
        Self::default()
    }

    /// The version of the last commit.
    pub fn version(&self) -> Version {
        self.version
    }

    /// The cluster object: settings, tokens and keys.
    pub fn cluster(&self) -> &Arc<Cluster> {
        &self.cluster
    }

    readers! {
        node, nodes: Node, NodeId;
        service, services: Service, ServiceId;
        task, tasks: Task, TaskId;
        network, networks: Network, NetworkId;
        secret, secrets: Secret, crate::base::ids::SecretId;
        config, configs: Config, crate::base::ids::ConfigId;
        volume, volumes: Volume, crate::base::ids::VolumeId;
    }

    /// The service with exactly this name.
    pub fn service_by_name(&self, name: &str) -> Option<&Arc<Service>> {
        self.services_by_name
            .get(name)
            .and_then(|&id| self.service(id))
    }

    /// Whether a service has this name, ignoring case.
    pub(crate) fn has_service_named(&self, name: &str) -> bool {
        self.service_names.contains(&name.to_ascii_lowercase())
    }

    /// The services that publish a port, with any protocol and mode, in order of creation.
    pub(crate) fn services_by_port(&self, port: u32) -> impl Iterator<Item = &Arc<Service>> {
        let keys = (port, ServiceId(0))..=(port, ServiceId(u32::MAX));
        self.services_by_port
            .range(keys)
            .filter_map(|&(_, id)| self.service(id))
    }

    /// The ingress network. There is at most one, usually the first network.
    pub(crate) fn ingress_network(&self) -> Option<&Arc<Network>> {
        self.networks().find(|network| network.spec.ingress)
    }

    /// The number of services.
    pub fn service_count(&self) -> usize {
        self.services.len()
    }

    /// The networks with this name, ignoring case.
    pub(crate) fn networks_by_name(&self, name: &str) -> impl Iterator<Item = &Arc<Network>> {
        let wanted = name.to_ascii_lowercase();
        self.networks_by_name
            .range((wanted.clone(), NetworkId(0))..)
            .take_while(move |(name, _)| *name == wanted)
            .filter_map(|&(_, id)| self.network(id))
    }

    /// Changes when a service is created, renamed or deleted.
    pub(crate) fn names_stamp(&self) -> Stamp {
        Stamp(self.names_changed_at)
    }

    /// Changes with every write to a task of the service.
    pub(crate) fn tasks_stamp(&self, service: ServiceId) -> Stamp {
        let tasks = self.tasks_by_service.get(service.index());
        Stamp(tasks.map_or(0, |tasks| tasks.changed_at))
    }

    /// The display name of a task (see [`Task::name_in`]).
    pub fn task_name(&self, task: &Task) -> String {
        let service = task.service_id.and_then(|id| self.service(id));
        let node = task.node_id.and_then(|id| self.node(id));
        task.name_in(service.map(Arc::as_ref), node.map(Arc::as_ref))
    }

    /// The current and former tasks with a name.
    pub(crate) fn tasks_named(&self, name: TaskName<'_>) -> impl Iterator<Item = &Arc<Task>> {
        let service = self.service_by_name(name.service);
        let is_global = service.is_some_and(|it| it.spec.mode.is_of_nodes());
        let slot = name.slot();
        let has_name = move |task: &Task| {
            if is_global && let Some(node) = task.node_id.and_then(|id| self.node(id)) {
                node.hostname() == name.slot_or_node
            } else {
                Some(task.slot) == slot
            }
        };

        service
            .into_iter()
            .flat_map(|service| self.tasks_of_service(service.id))
            .filter(move |task| has_name(task))
    }

    /// The number of tasks.
    pub fn task_count(&self) -> usize {
        self.tasks.len()
    }

    /// The ID of the next new task.
    pub(crate) fn next_task_id(&self) -> TaskId {
        TaskId::from_index(self.tasks.next_index())
    }

    /// The ID of the next new node.
    pub(crate) fn next_node_id(&self) -> NodeId {
        NodeId::from_index(self.nodes.next_index())
    }

    /// The number of nodes.
    pub fn node_count(&self) -> usize {
        self.nodes.len()
    }

    /// The tasks of a service, by slot, then by age.
    pub fn tasks_of_service(&self, id: ServiceId) -> impl Iterator<Item = &Arc<Task>> {
        let tasks = self
            .tasks_by_service
            .get(id.index())
            .into_iter()
            .flat_map(|tasks| tasks.by_slot.iter())
            .filter_map(|&(_, task)| self.task(task));
        Outlined(tasks)
    }

    /// The tasks of a job that should run or have to be replaced, by slot, then by age.
    pub(crate) fn open_tasks_of_job(&self, id: ServiceId) -> impl Iterator<Item = &Arc<Task>> {
        self.job_tasks(id)
            .into_iter()
            .flat_map(|tasks| &tasks.open)
            .filter_map(|&(_, task)| self.task(task))
    }

    /// The completed tasks of one iteration of a job, if there are any.
    pub(crate) fn done_tasks_of_job(
        &self,
        id: ServiceId,
        iteration: JobIteration,
    ) -> Option<&CompletedTasks> {
        self.job_tasks(id)?.done(iteration)
    }

    /// The tasks of a global job except those that were replaced in this execution, by slot and
    /// then by age.
    pub(crate) fn tasks_of_global_job(
        &self,
        id: ServiceId,
        iteration: JobIteration,
    ) -> Vec<&Arc<Task>> {
        let mut tasks: Vec<&Arc<Task>> = self
            .job_tasks(id)
            .into_iter()
            .flat_map(|tasks| tasks.relevant(iteration))
            .filter_map(|task| self.task(task))
            .collect();
        tasks.order_by_key(|task| (task.slot_key(), task.id));
        tasks
    }

    fn job_tasks(&self, id: ServiceId) -> Option<&JobTasks> {
        self.tasks_by_service.get(id.index())?.job.as_deref()
    }

    /// The tasks in one slot of a service, oldest first.
    pub fn tasks_of_slot(&self, id: ServiceId, slot: SlotKey) -> impl Iterator<Item = &Arc<Task>> {
        let tasks = self
            .tasks_by_service
            .get(id.index())
            .into_iter()
            .flat_map(move |tasks| tasks.by_slot.iter_from(&(slot, TaskId(0))))
            .take_while(move |(other, _)| *other == slot)
            .filter_map(|&(_, task)| self.task(task));
        Outlined(tasks)
    }

    /// Whether a slot has more than `count` tasks.
    pub(crate) fn slot_exceeds(&self, id: ServiceId, slot: SlotKey, count: usize) -> bool {
        // A service that has only grown needs no search.
        let tasks = self.tasks_by_service.get(id.index());
        tasks.is_some_and(|tasks| tasks.refill_count >= count as u64)
            && self.tasks_of_slot(id, slot).nth(count).is_some()
    }

    /// The tasks assigned to a node, oldest first.
    pub fn tasks_of_node(&self, id: NodeId) -> impl Iterator<Item = &Arc<Task>> {
        let tasks = self
            .tasks_by_node
            .get(id.index())
            .into_iter()
            .flat_map(SortedList::iter)
            .filter_map(|&task| self.task(task));
        Outlined(tasks)
    }

    /// Runs `write` as one transaction. On an error all changes are rolled back; otherwise they are
    /// committed and appended to the feed.
    pub fn update<R, E>(
        &mut self,
        now: SimTime,
        write: impl FnOnce(&mut Transaction<'_>) -> Result<R, E>,
    ) -> Result<R, E> {
        let mut transaction = Transaction::begin(self, now);
        match write(&mut transaction) {
            Ok(result) => {
                transaction.commit();
                Ok(result)
            }
            Err(error) => {
                transaction.roll_back();
                Err(error)
            }
        }
    }

    /// Starts a batch: many small writes grouped into transactions of limited size.
    pub fn batch(&mut self, now: SimTime) -> WriteBatch<'_> {
        WriteBatch::new(self, now)
    }

    /// Skips the IDs and stamps that another store has used, so that they are unique among both.
    pub(crate) fn continue_after(&mut self, other: &Self) {
        self.nodes.continue_after(&other.nodes);
        self.services.continue_after(&other.services);
        self.tasks.continue_after(&other.tasks);
        self.networks.continue_after(&other.networks);
        self.secrets.continue_after(&other.secrets);
        self.configs.continue_after(&other.configs);
        self.volumes.continue_after(&other.volumes);
        self.write_count = self.write_count.max(other.write_count);
    }

    /// Takes the oldest commit from the feed.
    pub fn next_commit(&mut self) -> Option<Commit> {
        self.feed.pop_front()
    }

    /// Whether the feed is empty.
    pub fn is_quiet(&self) -> bool {
        self.feed.is_empty()
    }
}
