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
use crate::state::context::{Components, Context};
use crate::state::model::{Cidr, Service, ServiceSpec, Task, TaskState, UpdateConfig, UpdateOrder};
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
    /// Tasks whose state moved backwards.
    back: Vec<(Arc<Task>, Arc<Task>)>,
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
                Change::Task(Delta::Updated { old, new }) => {
                    let states = |task: &Task| (task.status.state, task.desired_state);
                    let ((old_state, old_desired), (state, desired)) = (states(old), states(new));
                    // A forced cluster restores earlier versions.
                    let is_restored = new.meta.version.index < old.meta.version.index;
                    if !is_restored && (state < old_state || desired < old_desired) {
                        self.back.push((Arc::clone(old), Arc::clone(new)));
                    }
                    if old_state < TaskState::Assigned && state == TaskState::Assigned {
                        self.assigned.push(new.id);
                    }
                    if is_to_run(old) && !is_to_run(new) {
                        self.dismissed.push(Arc::clone(old));
                    }
                }
                Change::Service(Delta::Updated { old, .. }) if starts_first(old) => {
                    self.started_first.push(old.id);
                }
                _ => {}
            }
        }
    }
}

impl Swarm {
    /// Checks the invariants of the whole state.
    pub fn check_invariants(&self) -> Result<(), Violation> {
        let Context {
            now,
            store,
            settings,
            ..
        } = &self.kernel;
        let broken = |invariant, objects: Option<String>| match objects {
            None => Ok(()),
            Some(objects) => Err(Violation {
                at: *now,
                invariant,
                objects,
            }),
        };
        broken("indices of the store agree with it", wrong_index(store))?;
        if settings.components.allocator {
            broken("an address has one owner", shared_address(store))?;
        }
        Ok(())
    }

    /// Checks the invariants of what one event changed.
    pub(super) fn check_changed(&self, changed: &TouchedObjects) -> Result<(), Violation> {
        if changed.commits == 0 {
            return Ok(());
        }
        let Context {
            now,
            store,
            settings,
            ..
        } = &self.kernel;
        let Components {
            scheduler,
            orchestrators,
            agents,
            ..
        } = settings.components;
        let broken = |invariant, objects| {
            Err(Violation {
                at: *now,
                invariant,
                objects,
            })
        };
        if agents && let Some((old, new)) = changed.back.first() {
            let (old, new) = (describe(store, old), describe(store, new));
            return broken("no task moves backwards", format!("{old}, then {new}"));
        }
        if orchestrators {
            for task in &changed.created {
                if let Some(objects) = shared_slot(store, changed, *task) {
                    return broken("a slot has one task that should run", objects);
                }
            }
        }
        // A scheduler on its own can start from states that no whole swarm reaches, and in the
        // recorded decisions of the real one nodes are overcommitted.
        if scheduler && orchestrators {
            for task in &changed.assigned {
                if let Some(objects) = overfull_node(store, *task) {
                    return broken("a task gets a node that has room for it", objects);
                }
            }
        }
        let objects = (store.task_count() + store.node_count()) as u64;
        let interval = objects + COMMITS_MIN;
        if store.version().index % interval < changed.commits {
            self.check_invariants()?;
        }
        Ok(())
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
    let (state, desired) = (task.status.state, task.desired_state);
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
    let replaced = changed.dismissed.iter().filter(|other| {
        (other.service_id, other.slot_key()) == (task.service_id, task.slot_key()) && !is_new(other)
    });
    let has_grown = to_run.iter().filter(|other| is_new(other)).count() > replaced.count();
    has_grown.then(|| {
        let to_run: Vec<String> = to_run.iter().map(|it| describe(store, it)).collect();
        to_run.join(", ")
    })
}

/// A snapshot can have any tasks, and those of its earlier specs have no version.
fn is_to_run(task: &Task) -> bool {
    task.desired_state <= TaskState::Running && task.spec_version.is_some()
}

/// Whether the current or the previous spec of a service has a start-first update or rollback.
fn starts_first(service: &Service) -> bool {
    let is_first = |config: &Option<UpdateConfig>| {
        config.is_some_and(|config| config.order == UpdateOrder::StartFirst)
    };
    let specs = [Some(&service.spec), service.previous_spec.as_ref()];
    let mut specs = specs.into_iter().flatten();
    specs.any(|spec: &Arc<ServiceSpec>| is_first(&spec.update) || is_first(&spec.rollback))
}

/// The resources that a node lacks for a task just assigned to it. Generic resources are not
/// checked: as upstream, a task can run with fewer of them than it asked for.
fn overfull_node(store: &Store, task: TaskId) -> Option<String> {
    let task = store.task(task)?;
    let wanted = &task.spec.resources.reservations;
    if wanted.cpu_nano <= 0 && wanted.memory_bytes <= 0 {
        return None;
    }
    let node = store.node(task.node_id?)?;
    let offered = node.description.as_ref()?.resources.as_ref()?;
    let (mut cpu_nano, mut memory_bytes) = (0, 0);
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

/// An address with two owners. A task keeps its addresses until it has stopped.
fn shared_address(store: &Store) -> Option<String> {
    let tasks = store.tasks();
    let tasks = tasks.filter(|task| task.status.state <= TaskState::Running);
    let tasks = tasks.flat_map(|task| {
        let owner = move || describe(store, task);
        let given = task.networks.iter();
        given.map(move |it| {
            (
                it.network.id,
                it.address,
                Box::new(owner) as DescribeOwner<'_>,
            )
        })
    });
    let nodes = store.nodes().flat_map(|node| {
        let owner = move || format!("node {}", node.hostname());
        let given = node.attachments.iter();
        given.map(move |it| {
            (
                it.network.id,
                it.address,
                Box::new(owner) as DescribeOwner<'_>,
            )
        })
    });
    let services = store.services().flat_map(|service| {
        let owner = move || format!("service {}", service.name());
        let given = service.endpoint.iter().flat_map(|it| &it.virtual_ips);
        given.map(move |it| (it.network, it.address, Box::new(owner) as DescribeOwner<'_>))
    });
    let mut owners: BTreeMap<(NetworkId, u32), DescribeOwner<'_>> = BTreeMap::new();
    for (network, address, owner) in tasks.chain(nodes).chain(services) {
        let Some(Cidr { address, .. }) = address else {
            continue;
        };
        if let Some(other) = owners.get(&(network, address.to_bits())) {
            let name = store.network(network).map_or("?", |network| network.name());
            return Some(format!("{address} in {name}: {}, {}", other(), owner()));
        }
        owners.insert((network, address.to_bits()), owner);
    }
    None
}

/// Describes an owner; called only when there is a conflict.
type DescribeOwner<'s> = Box<dyn Fn() -> String + 's>;

/// An object that an index of the store misses or misplaces.
fn wrong_index(store: &Store) -> Option<String> {
    let mut by_service = BTreeSet::new();
    let mut by_node: FlatMap<NodeId, usize> = FlatMap::new();
    for task in store.tasks() {
        if let Some(service) = task.service_id {
            by_service.insert(service);
            let mut in_slot = store.tasks_of_slot(service, task.slot_key());
            if !in_slot.any(|other| other.id == task.id) {
                return Some(format!("{} is not in its slot", describe(store, task)));
            }
        }
        if let Some(node) = task.node_id {
            *by_node.entry(node).or_default() += 1;
        }
    }
    for service in by_service {
        let mut tasks = store.tasks_of_service(service);
        if let Some(task) = tasks.find(|task| task.service_id != Some(service)) {
            return Some(format!("{} is in another service", describe(store, task)));
        }
    }
    for (node, count) in by_node {
        let tasks = store.tasks_of_node(node);
        if tasks.filter(|task| task.node_id == Some(node)).count() != count {
            return Some(format!("tasks of node {}", node.0));
        }
    }
    let mut services = store.services();
    let lost = services.find(|service| {
        let found = store.service_by_name(service.name());
        found.map(|found| found.id) != Some(service.id)
    })?;
    Some(format!("service {} is not found by name", lost.name()))
}
