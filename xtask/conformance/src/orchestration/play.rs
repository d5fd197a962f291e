//! Runs a vector on the orchestrators alone, with the simulated agents of [`super::agents`].

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use swarmlab_core::internal::context::{Components, RecordKind, Settings};
use swarmlab_core::internal::ids::{NodeId, ServiceId, TaskId};
use swarmlab_core::internal::kernel::World as _;
use swarmlab_core::internal::model::{
    Availability, NodeDescription, NodeSpec, NodeState, RestartPolicy, Service, ServiceMode, Task,
    TaskState, UpdateConfig, Version,
};
use swarmlab_core::internal::store::{Change, Delta, Transaction};
use swarmlab_core::internal::swarm::Swarm;
use swarmlab_core::internal::time::{MILLISECOND, SimTime};
use swarmlab_core::values::Ties;

use super::agents::Act;
use super::{ExistingTask, Update, Vector};
use crate::scene;

/// The image of the tasks that an update creates.
pub(super) const NEW_IMAGE: &str = "v:2";
const OLD_IMAGE: &str = "v:1";

/// A vector that is being played.
pub(super) struct Play<'v> {
    pub(super) vector: &'v Vector,
    pub(super) swarm: Swarm,
    pub(super) service: ServiceId,
    /// The IDs of the vector's nodes, in its order.
    pub(super) nodes: Vec<NodeId>,
    /// The coming actions of agents, by time and then in the order of scheduling.
    pub(super) acts: BTreeMap<(SimTime, u64), (TaskId, Act)>,
    /// The actions that a desired state has called for, so that each is scheduled only once.
    pub(super) armed: BTreeSet<(TaskId, Act)>,
    /// The number of actions that were scheduled so far.
    pub(super) act_count: u64,
    /// By slot, how often a task was due to exit.
    pub(super) exits: BTreeMap<u64, u32>,
    /// What was observed. Running tasks are counted from [`Play::watch`] on.
    pub(super) seen: Seen,
    is_watching: bool,
}

/// Observations during a run.
#[derive(Default)]
pub(super) struct Seen {
    /// The tasks that were created.
    pub(super) created: Vec<Arc<Task>>,
    /// The slots of tasks that were deleted.
    pub(super) deleted_slots: BTreeSet<u64>,
    /// The states of the update, in order.
    pub(super) update_states: Vec<String>,
    /// The lowest and the highest number of running tasks.
    pub(super) running_range: Option<(u32, u32)>,
    /// The highest number of slots with a new task that was not running yet.
    pub(super) in_flight_max: u32,
    /// When a task was last created.
    pub(super) last_created_at: SimTime,
}

/// Runs only the orchestrators.
fn settings(seed: Option<u64>) -> Settings {
    let mut settings = Settings {
        ties: Ties::ByName,
        components: Components {
            orchestrators: true,
            scheduler: false,
            ..Components::SCHEDULER
        },
        ..Settings::default()
    };
    if let Some(seed) = seed {
        settings.seed = seed;
        settings.ties = Ties::Seeded;
    }
    settings
}

fn config(update: &Update) -> UpdateConfig {
    UpdateConfig {
        parallelism: update.parallelism,
        delay_ns: update.delay_ms.unwrap_or(0) * MILLISECOND,
        failure_action: update.failure_action,
        monitor_ns: update.monitor_ms * MILLISECOND,
        max_failure_ratio: update.max_failure_ratio,
        order: update.order,
    }
}

/// A swarm with the nodes, the service and the tasks of a vector.
struct InitialSwarm {
    swarm: Swarm,
    nodes: Vec<NodeId>,
    service: ServiceId,
}

impl InitialSwarm {
    fn new(vector: &Vector, replicas: u64, seed: Option<u64>) -> Self {
        // The objects have to exist before the orchestrators start, and `founded` returns no IDs.
        let mut ids = None;
        let swarm = Swarm::founded(settings(seed), |tx| {
            let nodes: Vec<NodeId> = vector
                .nodes
                .iter()
                .map(|name| create_node(tx, name))
                .collect();
            let service = create_service(tx, vector, replicas);
            for task in &vector.tasks {
                create_task(tx, vector, service, task, &nodes);
            }
            ids = Some((nodes, service));
        });

        let (nodes, service) = ids.expect("founding runs the transaction");
        Self {
            swarm,
            nodes,
            service,
        }
    }
}

impl<'v> Play<'v> {
    /// Creates the initial cluster, with this many replicas.
    pub(super) fn new(vector: &'v Vector, replicas: u64) -> Self {
        Self::with_seed(vector, replicas, None)
    }

    /// Creates the initial cluster. A seed decides its races; without one, ties go by name.
    pub(super) fn with_seed(vector: &'v Vector, replicas: u64, seed: Option<u64>) -> Self {
        let initial = InitialSwarm::new(vector, replicas, seed);
        let mut play = Self {
            vector,
            swarm: initial.swarm,
            service: initial.service,
            nodes: initial.nodes,
            acts: BTreeMap::new(),
            armed: BTreeSet::new(),
            act_count: 0,
            exits: BTreeMap::new(),
            seen: Seen::default(),
            is_watching: false,
        };

        if vector.agent.is_some() {
            play.schedule_initial_acts();
        }
        play
    }

    /// Schedules what the agents do with the tasks that exist at the start.
    fn schedule_initial_acts(&mut self) {
        for task in self.tasks() {
            self.schedule_next_act(&task);
            if task.status.state == TaskState::Running {
                self.schedule_exit(&task);
            }
        }
    }

    /// Starts counting running tasks.
    pub(super) fn watch(&mut self) {
        self.is_watching = true;
        self.count();
    }

    /// Like `docker service update`, with a new image and a new number of replicas.
    pub(super) fn update(&mut self) {
        self.swarm.kernel.trace.take_records();
        self.watch();

        let now = self.swarm.kernel.now;
        let written: Result<bool, ()> = self.swarm.kernel.store.update(now, |tx| {
            Ok(tx.update_service(self.service, |service| {
                service.previous_spec = Some(Arc::clone(&service.spec));
                service.previous_spec_version = Some(service.spec_version);
                service.spec_version = Version { index: 2 };
                let spec = Arc::make_mut(&mut service.spec);
                spec.mode = ServiceMode::Replicated {
                    replicas: self.vector.replicas_to,
                };
                let task = Arc::make_mut(&mut spec.task);
                NEW_IMAGE.clone_into(&mut task.container.image);
            }))
        });
        debug_assert_eq!(written, Ok(true));
    }

    /// Applies the vector's event to its nodes.
    pub(super) fn node_op(&mut self, op: &str) {
        for name in &self.vector.op_nodes {
            let index = self.vector.nodes.iter().position(|node| node == name);
            let Some(&node) = index.and_then(|index| self.nodes.get(index)) else {
                continue;
            };
            self.swarm.write(|tx| match op {
                "remove" => tx.delete_node(node),
                _ => tx.update_node(node, |node| match op {
                    "drain" => node.spec.availability = Availability::Drain,
                    "pause" => node.spec.availability = Availability::Pause,
                    "down" => node.status.state = NodeState::Down,
                    _ => node.status.state = NodeState::Disconnected,
                }),
            });
        }
    }

    /// Runs until nothing is left to do, or until `end`. Returns whether nothing is left.
    pub(super) fn run_until(&mut self, end: SimTime) -> bool {
        loop {
            self.observe();

            let act_at = self.acts.first_key_value().map(|(&(at, _), _)| at);
            let event_at = self.swarm.next_at();
            let Some(at) = act_at.into_iter().chain(event_at).min() else {
                return true;
            };
            if at > end {
                return false;
            }

            // An agent acts before an event of the same time.
            if act_at == Some(at)
                && let Some((_, (task, act))) = self.acts.pop_first()
            {
                self.swarm.wait_until(at);
                self.act(task, act);
            } else {
                self.swarm.step();
            }
        }
    }

    /// Evaluates what was written since the last call.
    fn observe(&mut self) {
        self.swarm.settle();
        for record in self.swarm.kernel.trace.take_records() {
            match record.what {
                RecordKind::Change(Change::Task(delta)) => self.observe_task(&delta),
                RecordKind::Change(Change::Service(delta)) => self.observe_service(delta.object()),
                _ => {}
            }
        }
        if self.is_watching {
            self.count();
        }
    }

    fn observe_task(&mut self, delta: &Delta<Task>) {
        match delta {
            Delta::Created(task) => {
                self.seen.created.push(Arc::clone(task));
                self.seen.last_created_at = self.swarm.kernel.now;
            }
            Delta::Deleted(task) => {
                self.seen.deleted_slots.insert(task.slot);
            }
            Delta::Updated { .. } => {}
        }
        if let Some(task) = delta.present() {
            self.schedule_next_act(task);
        }
    }

    fn observe_service(&mut self, service: &Service) {
        let Some(status) = &service.update_status else {
            return;
        };
        let state = status.state.as_str().to_ascii_uppercase();
        if self.seen.update_states.last() != Some(&state) {
            self.seen.update_states.push(state);
        }
    }

    /// Updates the counts of running tasks and of slots in flight.
    fn count(&mut self) {
        let mut running = 0_u32;
        let mut slots_in_flight = BTreeSet::new();
        for task in self.swarm.kernel.store.tasks_of_service(self.service) {
            if task.status.state == TaskState::Running {
                running += 1;
            }
            if has_new_spec(task) && task.status.state < TaskState::Running {
                slots_in_flight.insert(task.slot);
            }
        }

        let (fewest, most) = self.seen.running_range.unwrap_or((running, running));
        self.seen.running_range = Some((fewest.min(running), most.max(running)));
        let in_flight = u32::try_from(slots_in_flight.len()).unwrap_or(u32::MAX);
        self.seen.in_flight_max = self.seen.in_flight_max.max(in_flight);
    }

    /// The tasks of the service, oldest first.
    pub(super) fn tasks(&self) -> Vec<Arc<Task>> {
        self.swarm.kernel.store.tasks().cloned().collect()
    }

    /// The name that the vector gives to a node.
    pub(super) fn node_name(&self, node: Option<NodeId>) -> Option<&'v String> {
        let index = self.nodes.iter().position(|&other| Some(other) == node)?;
        Some(&self.vector.nodes[index])
    }

    /// The number of tasks on each node that should run.
    pub(super) fn kept_per_node(&self) -> BTreeMap<String, u32> {
        let mut kept = BTreeMap::new();
        for task in self.tasks() {
            if task.desired_state <= TaskState::Running
                && let Some(name) = self.node_name(task.node_id)
            {
                *kept.entry(name.clone()).or_default() += 1;
            }
        }
        kept
    }
}

/// Whether a task has the updated spec.
pub(super) fn has_new_spec(task: &Task) -> bool {
    task.spec.container.image == NEW_IMAGE
}

/// The slots of some tasks, each once, in the order of their first task.
pub(super) fn distinct_slots(tasks: &[&Arc<Task>]) -> Vec<u64> {
    let mut slots = Vec::new();
    for task in tasks {
        if !slots.contains(&task.slot) {
            slots.push(task.slot);
        }
    }
    slots
}

fn create_node(tx: &mut Transaction<'_>, hostname: &str) -> NodeId {
    let description = NodeDescription {
        hostname: hostname.to_owned(),
        ..NodeDescription::default()
    };
    let node = scene::node(NodeSpec::default(), NodeState::Ready, description);
    tx.create_node(node)
}

fn create_service(tx: &mut Transaction<'_>, vector: &Vector, replicas: u64) -> ServiceId {
    let mut service = scene::service("svc", 1);
    let spec = Arc::make_mut(&mut service.spec);
    spec.mode = ServiceMode::Replicated { replicas };
    spec.update = vector.update.as_ref().map(config);
    spec.rollback = vector.rollback.as_ref().map(config);
    let task = Arc::make_mut(&mut spec.task);
    OLD_IMAGE.clone_into(&mut task.container.image);
    task.restart = vector.restart.as_ref().map(|restart| RestartPolicy {
        condition: restart.condition,
        delay_ns: restart.delay_ms * MILLISECOND,
        max_attempts: restart.max_attempts.unwrap_or(0),
        window_ns: 0,
    });
    tx.create_service(service)
}

fn create_task(
    tx: &mut Transaction<'_>,
    vector: &Vector,
    service: ServiceId,
    existing: &ExistingTask,
    nodes: &[NodeId],
) {
    let Some(object) = tx.store().service(service) else {
        return;
    };

    let mut task = Task::new(TaskId(0), Arc::clone(&object.spec.task));
    task.spec_version = Some(object.spec_version);
    task.service_id = Some(service);
    task.slot = existing.slot;
    task.node_id = existing.node.as_ref().and_then(|name| {
        let index = vector.nodes.iter().position(|node| node == name)?;
        Some(nodes[index])
    });
    task.status.state = existing.state.unwrap_or(TaskState::Running);
    task.desired_state = existing.desired.unwrap_or(TaskState::Running);
    tx.create_task(task);
}
