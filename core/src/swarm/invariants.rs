//! Invariants that hold at every moment of every run.
//!
//! Debug builds check them all the time, so every test does: after each event the objects that it
//! changed, and the whole state periodically and at the end of a run. The interval between full
//! checks grows with the number of objects, so their cost stays proportional to the number of
//! commits.
//!
//! Invariants do not apply to components that a test replaces ([`Components`]).

use std::fmt;
use std::sync::Arc;

use super::Swarm;
use crate::base::collections::{BTreeMap, BTreeSet, FlatMap};
use crate::base::ids::{NetworkId, NodeId, ServiceId, TaskId};
use crate::base::time::SimTime;
use crate::state::context::Components;
use crate::state::model::{
    Cidr, Node, Service, ServiceSpec, Task, TaskState, UpdateConfig, UpdateOrder,
};
use crate::state::store::{Change, Commit, Delta, Store};

/// Minimum number of commits between two full checks.
const COMMITS_MIN: u64 = 32;

/// A broken invariant: a bug in the simulator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// When it was detected.
    pub at: SimTime,
    /// The invariant.
    pub invariant: &'static str,
    /// The objects that violate it, with their state.
    pub objects: String,
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            at,
            invariant,
            objects,
        } = self;
        write!(f, "invariant broken at {at}: {invariant}: {objects}")
    }
}

/// What the commits of one event changed.
#[derive(Default)]
pub(super) struct TouchedObjects {
    /// Tasks whose state moved backwards, as they were before and after.
    moved_back: Vec<(Arc<Task>, Arc<Task>)>,
    /// Tasks created.
    created: Vec<TaskId>,
    /// Tasks that were to run and no longer are.
    dismissed: Vec<Arc<Task>>,
    /// Services that had a start-first update or rollback before they were changed.
    started_first: Vec<ServiceId>,
    /// Tasks assigned to a node.
    assigned: Vec<TaskId>,
    commits: u64,
}

impl TouchedObjects {
    pub(super) fn note(&mut self, commit: &Commit) {
        self.commits += 1;
        for change in &commit.changes {
            match change {
                Change::Task(Delta::Created(task)) => self.created.push(task.id),
                Change::Task(Delta::Updated { old, new }) => self.note_task_update(old, new),
                Change::Service(Delta::Updated { old, .. }) if starts_first(old) => {
                    self.started_first.push(old.id);
                }
                _ => {}
            }
        }
    }

    fn note_task_update(&mut self, old: &Arc<Task>, new: &Arc<Task>) {
        // A forced cluster restores earlier versions.
        let is_restored = new.meta.version.index < old.meta.version.index;
        let has_moved_back =
            new.status.state < old.status.state || new.desired_state < old.desired_state;
        if has_moved_back && !is_restored {
            self.moved_back.push((Arc::clone(old), Arc::clone(new)));
        }

        if old.status.state < TaskState::Assigned && new.status.state == TaskState::Assigned {
            self.assigned.push(new.id);
        }
        if is_to_run(old) && !is_to_run(new) {
            self.dismissed.push(Arc::clone(old));
        }
    }
}

impl Swarm {
    /// Checks the invariants of the whole state.
    pub fn check_invariants(&self) -> Result<(), Violation> {
        let store = &self.kernel.store;
        if let Some(objects) = wrong_index(store) {
            return Err(self.violation("indices of the store agree with it", objects));
        }
        if self.kernel.settings.components.allocator
            && let Some(objects) = shared_address(store)
        {
            return Err(self.violation("an address has one owner", objects));
        }
        Ok(())
    }

    /// Checks the invariants of what one event changed, and now and then those of the whole state.
    pub(super) fn check_changed(&self, changed: &TouchedObjects) -> Result<(), Violation> {
        if changed.commits == 0 {
            return Ok(());
        }
        let store = &self.kernel.store;
        let Components {
            scheduler,
            orchestrators,
            agents,
            ..
        } = self.kernel.settings.components;

        if agents && let Some((old, new)) = changed.moved_back.first() {
            let objects = format!("{}, then {}", describe(store, old), describe(store, new));
            return Err(self.violation("no task moves backwards", objects));
        }

        if orchestrators {
            for task in &changed.created {
                if let Some(objects) = shared_slot(store, changed, *task) {
                    return Err(self.violation("a slot has one task that should run", objects));
                }
            }
        }

        // A scheduler on its own can start from states that no whole swarm reaches, and in the
        // recorded decisions of the real one nodes are overcommitted.
        if scheduler && orchestrators {
            for task in &changed.assigned {
                if let Some(objects) = overfull_node(store, *task) {
                    return Err(self.violation("a task gets a node that has room for it", objects));
                }
            }
        }

        // Check everything if these commits have crossed a multiple of the interval.
        let object_count = (store.task_count() + store.node_count()) as u64;
        let interval = object_count + COMMITS_MIN;
        if store.version().index % interval < changed.commits {
            self.check_invariants()?;
        }
        Ok(())
    }

    fn violation(&self, invariant: &'static str, objects: String) -> Violation {
        Violation {
            at: self.kernel.now,
            invariant,
            objects,
        }
    }
}

/// Panics if an invariant is broken.
pub(super) fn assert(result: Result<(), Violation>) {
    if let Err(violation) = result {
        panic!("{violation}");
    }
}

fn describe(store: &Store, task: &Task) -> String {
    let name = store.task_name(task);
    let state = task.status.state;
    let desired = task.desired_state;
    format!("{name} (task {}, {state}, desired {desired})", task.id.0)
}

/// The wanted tasks in the slot of a new task, if there is more than one and more than before.
/// Upstream: `manager/orchestrator/slot.go`.
///
/// Start-first updates add a second task, and jobs count executions, so both are exempt. The
/// second task stays if its update is rolled back or replaced, and is restarted like any other
/// until an updater reaches the slot.
fn shared_slot(store: &Store, changed: &TouchedObjects, task: TaskId) -> Option<String> {
    let task = store.task(task)?;
    let service = store.service(task.service_id?)?;
    let may_add = starts_first(service) || changed.started_first.contains(&service.id);
    if service.spec.mode.is_job() || task.desired_state > TaskState::Running || may_add {
        return None;
    }

    let tasks = store.tasks_of_slot(service.id, task.slot_key());
    let to_run: Vec<_> = tasks.filter(|other| is_to_run(other)).collect();
    if to_run.len() < 2 {
        return None;
    }

    let is_new = |other: &Task| changed.created.contains(&other.id);
    let added_count = to_run.iter().filter(|other| is_new(other)).count();
    let replaced_count = changed
        .dismissed
        .iter()
        .filter(|other| other.service_id == task.service_id && other.slot_key() == task.slot_key())
        .filter(|other| !is_new(other))
        .count();
    if added_count <= replaced_count {
        return None;
    }

    let descriptions: Vec<String> = to_run.iter().map(|it| describe(store, it)).collect();
    Some(descriptions.join(", "))
}

/// Whether a task counts as one that should run in its slot. Tasks without a spec version do not:
/// they come from the earlier specs of a snapshot, which can have any tasks.
fn is_to_run(task: &Task) -> bool {
    task.desired_state <= TaskState::Running && task.spec_version.is_some()
}

/// Whether the current or the previous spec of a service has a start-first update or rollback.
fn starts_first(service: &Service) -> bool {
    let is_first = |config: &Option<UpdateConfig>| {
        config.is_some_and(|config| config.order == UpdateOrder::StartFirst)
    };
    let has_start_first = |spec: &ServiceSpec| is_first(&spec.update) || is_first(&spec.rollback);
    has_start_first(&service.spec)
        || service
            .previous_spec
            .as_deref()
            .is_some_and(has_start_first)
}

/// Describes the node of a task that was just assigned, if it lacks CPU or memory for that. Generic
/// resources are not checked: as upstream, a task can run with fewer of them than it asked for.
fn overfull_node(store: &Store, task: TaskId) -> Option<String> {
    let task = store.task(task)?;
    let wanted = &task.spec.resources.reservations;
    if wanted.cpu_nano <= 0 && wanted.memory_bytes <= 0 {
        return None;
    }

    let node = store.node(task.node_id?)?;
    let offered = node.description.as_ref()?.resources.as_ref()?;
    let mut cpu_nano = 0;
    let mut memory_bytes = 0;
    for other in store.tasks_of_node(node.id) {
        if (TaskState::Assigned..=TaskState::Running).contains(&other.status.state) {
            cpu_nano += other.spec.resources.reservations.cpu_nano;
            memory_bytes += other.spec.resources.reservations.memory_bytes;
        }
    }

    let lacks_cpu = wanted.cpu_nano > 0 && cpu_nano > offered.cpu_nano;
    let lacks_memory = wanted.memory_bytes > 0 && memory_bytes > offered.memory_bytes;
    (lacks_cpu || lacks_memory).then(|| {
        format!(
            "{} on {}: {cpu_nano} of {} nanocpus and {memory_bytes} of {} bytes reserved",
            describe(store, task),
            node.hostname(),
            offered.cpu_nano,
            offered.memory_bytes
        )
    })
}

/// An address with two owners.
fn shared_address(store: &Store) -> Option<String> {
    let mut holders: BTreeMap<(NetworkId, u32), AddressHolder<'_>> = BTreeMap::new();
    for held in held_addresses(store) {
        let Some(Cidr { address, .. }) = held.address else {
            continue;
        };
        if let Some(earlier) = holders.insert((held.network, address.to_bits()), held.holder) {
            let network = store.network(held.network).map_or("?", |it| it.name());
            let first = earlier.describe(store);
            let second = held.holder.describe(store);
            return Some(format!("{address} in {network}: {first}, {second}"));
        }
    }
    None
}

/// The address that an object has in a network, if it has been given one.
struct HeldAddress<'s> {
    network: NetworkId,
    address: Option<Cidr>,
    holder: AddressHolder<'s>,
}

#[derive(Clone, Copy)]
enum AddressHolder<'s> {
    Task(&'s Task),
    Node(&'s Node),
    Service(&'s Service),
}

impl AddressHolder<'_> {
    fn describe(self, store: &Store) -> String {
        match self {
            Self::Task(task) => describe(store, task),
            Self::Node(node) => format!("node {}", node.hostname()),
            Self::Service(service) => format!("service {}", service.name()),
        }
    }
}

/// The addresses of all tasks, nodes and services. A task keeps its addresses until it has stopped.
fn held_addresses(store: &Store) -> impl Iterator<Item = HeldAddress<'_>> {
    let of_tasks = store
        .tasks()
        .filter(|task| task.status.state <= TaskState::Running)
        .flat_map(|task| {
            task.networks.iter().map(move |attachment| HeldAddress {
                network: attachment.network.id,
                address: attachment.address,
                holder: AddressHolder::Task(task),
            })
        });

    let of_nodes = store.nodes().flat_map(|node| {
        node.attachments.iter().map(move |attachment| HeldAddress {
            network: attachment.network.id,
            address: attachment.address,
            holder: AddressHolder::Node(node),
        })
    });

    let of_services = store.services().flat_map(|service| {
        let virtual_ips = service.endpoint.iter().flat_map(|it| &it.virtual_ips);
        virtual_ips.map(move |virtual_ip| HeldAddress {
            network: virtual_ip.network,
            address: virtual_ip.address,
            holder: AddressHolder::Service(service),
        })
    });

    of_tasks.chain(of_nodes).chain(of_services)
}

/// Describes the first object that an index of the store misses or misplaces.
fn wrong_index(store: &Store) -> Option<String> {
    wrong_task_index(store).or_else(|| wrong_name_index(store))
}

/// Describes the first mistake in the indices of tasks by slot, by service and by node.
fn wrong_task_index(store: &Store) -> Option<String> {
    let mut services_with_tasks = BTreeSet::new();
    let mut task_counts: FlatMap<NodeId, usize> = FlatMap::new();
    for task in store.tasks() {
        if let Some(service) = task.service_id {
            services_with_tasks.insert(service);
            let mut in_slot = store.tasks_of_slot(service, task.slot_key());
            if !in_slot.any(|other| other.id == task.id) {
                return Some(format!("{} is not in its slot", describe(store, task)));
            }
        }
        if let Some(node) = task.node_id {
            *task_counts.entry(node).or_default() += 1;
        }
    }

    for service in services_with_tasks {
        let mut tasks = store.tasks_of_service(service);
        if let Some(task) = tasks.find(|task| task.service_id != Some(service)) {
            return Some(format!("{} is in another service", describe(store, task)));
        }
    }

    for (node, count) in task_counts {
        let tasks = store.tasks_of_node(node);
        if tasks.filter(|task| task.node_id == Some(node)).count() != count {
            return Some(format!("tasks of node {}", node.0));
        }
    }
    None
}

/// Describes the first service that is not found by its name.
fn wrong_name_index(store: &Store) -> Option<String> {
    let lost = store.services().find(|service| {
        let by_name = store.service_by_name(service.name());
        by_name.map(|it| it.id) != Some(service.id)
    })?;
    Some(format!("service {} is not found by name", lost.name()))
}
