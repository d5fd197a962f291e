//! Runs a vector on the orchestrators alone, with the simulated agents of [`super::agents`].

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use swarmlab_core::context::{Components, RecordKind, Settings, Ties};
use swarmlab_core::ids::{NodeId, ServiceId, TaskId};
use swarmlab_core::kernel::World as _;
use swarmlab_core::model::{
    Availability, NodeDescription, NodeSpec, NodeState, RestartPolicy, ServiceMode, Task,
    TaskState, UpdateConfig, Version,
};
use swarmlab_core::store::{Change, Delta, Transaction};
use swarmlab_core::swarm::Swarm;
use swarmlab_core::time::{MILLISECOND, SimTime};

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
    pub(super) nodes: Vec<NodeId>,
    pub(super) acts: BTreeMap<(SimTime, u64), (TaskId, Act)>,
    pub(super) armed: BTreeSet<(TaskId, Act)>,
    pub(super) act_count: u64,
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
    pub(super) states: Vec<String>,
    /// The lowest and the highest number of running tasks.
    pub(super) running: Option<(u32, u32)>,
    /// The highest number of slots with a new task that was not running yet.
    pub(super) in_flight_max: u32,
    /// When a task was last created.
    pub(super) last_created_at: SimTime,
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

impl<'v> Play<'v> {
    /// Creates the initial cluster, with this many replicas.
    pub(super) fn new(vector: &'v Vector, replicas: u64) -> Self {
        Self::drawn(vector, replicas, None)
    }

    /// The same with a seed that decides its races.
    pub(super) fn drawn(vector: &'v Vector, replicas: u64, seed: Option<u64>) -> Self {
        let settings = Settings {
            seed: seed.unwrap_or(Settings::default().seed),
            ties: seed.map_or(Ties::ByName, |_| Ties::Seeded),
            components: Components {
                orchestrators: true,
                scheduler: false,
                ..Components::SCHEDULER
            },
            ..Settings::default()
        };
        let mut founded = (Vec::new(), ServiceId(0));
        let swarm = Swarm::founded(settings, |tx| {
            let nodes = vector.nodes.iter().map(|name| {
                let description = NodeDescription {
                    hostname: name.clone(),
                    ..NodeDescription::default()
                };
                tx.create_node(scene::node(
                    NodeSpec::default(),
                    NodeState::Ready,
                    description,
                ))
            });
            let nodes: Vec<NodeId> = nodes.collect();
            let service = create_service(tx, vector, replicas);
            for task in &vector.tasks {
                create_task(tx, vector, service, task, &nodes);
            }
            founded = (nodes, service);
        });
        let (nodes, service) = founded;
        let mut play = Self {
            vector,
            swarm,
            service,
            nodes,
            acts: BTreeMap::new(),
            armed: BTreeSet::new(),
            act_count: 0,
            exits: BTreeMap::new(),
            seen: Seen::default(),
            is_watching: false,
        };
        // Existing tasks may need an action, too.
        let tasks = play.swarm.kernel.store.tasks();
        let tasks: Vec<Arc<Task>> = tasks.cloned().collect();
        if vector.agent.is_some() {
            for task in tasks {
                play.consider(&task);
                if task.status.state == TaskState::Running {
                    play.consider_exit(&task);
                }
            }
        }
        play
    }

    /// Starts counting running tasks.
    pub(super) fn watch(&mut self) {
        self.is_watching = true;
        self.count();
    }

    /// Like `docker service update`, with a new image and a new number of replicas.
    pub(super) fn update(&mut self) {
        let (vector, service) = (self.vector, self.service);
        self.swarm.kernel.trace.take_records();
        self.watch();
        let now = self.swarm.kernel.now;
        let written: Result<bool, ()> = self.swarm.kernel.store.update(now, |tx| {
            Ok(tx.update_service(service, |service| {
                service.previous_spec = Some(Arc::clone(&service.spec));
                service.previous_spec_version = Some(service.spec_version);
                service.spec_version = Version { index: 2 };
                let spec = Arc::make_mut(&mut service.spec);
                spec.mode = ServiceMode::Replicated {
                    replicas: vector.replicas_to,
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
            let place = self.vector.nodes.iter().position(|node| node == name);
            let Some(&node) = place.and_then(|place| self.nodes.get(place)) else {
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
            let (Some(at), is_act) = (match (act_at, event_at) {
                (Some(act), Some(event)) => (Some(act.min(event)), act <= event),
                (Some(act), None) => (Some(act), true),
                (None, event) => (event, false),
            }) else {
                return true;
            };
            if at > end {
                return false;
            }
            if !is_act {
                self.swarm.step();
            } else if let Some((_, (task, act))) = self.acts.pop_first() {
                self.swarm.wait_until(at);
                self.act(task, act);
            }
        }
    }

    /// Evaluates what was written since the last call.
    fn observe(&mut self) {
        self.swarm.settle();
        let now = self.swarm.kernel.now;
        for record in self.swarm.kernel.trace.take_records() {
            match record.what {
                RecordKind::Change(Change::Task(delta)) => {
                    match &delta {
                        Delta::Created(task) => {
                            self.seen.created.push(Arc::clone(task));
                            self.seen.last_created_at = now;
                        }
                        Delta::Deleted(task) => {
                            self.seen.deleted_slots.insert(task.slot);
                        }
                        Delta::Updated { .. } => {}
                    }
                    if let Some(task) = delta.present()
                        && self.vector.agent.is_some()
                    {
                        self.consider(&Arc::clone(task));
                    }
                }
                RecordKind::Change(Change::Service(delta)) => {
                    if let Some(status) = &delta.object().update_status {
                        let state = status.state.as_str().to_ascii_uppercase();
                        if self.seen.states.last() != Some(&state) {
                            self.seen.states.push(state);
                        }
                    }
                }
                _ => {}
            }
        }
        if self.is_watching {
            self.count();
        }
    }

    /// Updates the counts of running tasks and of slots in flight.
    fn count(&mut self) {
        let tasks = self.swarm.kernel.store.tasks_of_service(self.service);
        let (mut running, mut waiting) = (0, BTreeSet::new());
        for task in tasks {
            running += u32::from(task.status.state == TaskState::Running);
            if is_new(task) && task.status.state < TaskState::Running {
                waiting.insert(task.slot);
            }
        }
        let (fewest, most) = self.seen.running.unwrap_or((running, running));
        self.seen.running = Some((fewest.min(running), most.max(running)));
        let waiting = u32::try_from(waiting.len()).unwrap_or(u32::MAX);
        self.seen.in_flight_max = self.seen.in_flight_max.max(waiting);
    }

    /// The tasks of the service, oldest first.
    pub(super) fn tasks(&self) -> Vec<Arc<Task>> {
        self.swarm.kernel.store.tasks().cloned().collect()
    }

    /// The number of tasks on each node that should run.
    pub(super) fn kept_per_node(&self) -> BTreeMap<String, u32> {
        let mut kept = BTreeMap::new();
        for task in self.tasks() {
            if task.desired_state > TaskState::Running {
                continue;
            }
            let place = self
                .nodes
                .iter()
                .position(|&node| Some(node) == task.node_id);
            if let Some(place) = place {
                *kept.entry(self.vector.nodes[place].clone()).or_default() += 1;
            }
        }
        kept
    }
}

/// Whether a task has the updated spec.
pub(super) fn is_new(task: &Task) -> bool {
    task.spec.container.image == NEW_IMAGE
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
    let place = |name: &String| vector.nodes.iter().position(|node| node == name);
    task.node_id = existing
        .node
        .as_ref()
        .and_then(place)
        .map(|place| nodes[place]);
    task.status.state = existing.state.unwrap_or(TaskState::Running);
    task.desired_state = existing.desired.unwrap_or(TaskState::Running);
    tx.create_task(task);
}
