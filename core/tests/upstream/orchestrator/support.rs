//! A swarm in which only orchestrators run: tasks are neither placed nor run.

use std::sync::Arc;

use swarmlab_core::internal::context::{Components, Settings};
use swarmlab_core::internal::ids::{NodeId, ServiceId, TaskId};
use swarmlab_core::internal::model::{
    Annotations, Node, NodeRole, NodeState, RestartCondition, RestartPolicy, Service, ServiceMode,
    ServiceSpec, Task, TaskSpec, TaskState, Version,
};
use swarmlab_core::internal::store::Transaction;
use swarmlab_core::internal::swarm::Swarm;
use swarmlab_core::internal::time::MILLISECOND;

pub(crate) struct Scene {
    pub(crate) swarm: Swarm,
}

impl Scene {
    /// Fills the store, then starts a leader.
    pub(crate) fn founded(write: impl FnOnce(&mut Transaction<'_>)) -> Self {
        let components = Components {
            orchestrators: true,
            scheduler: false,
            ..Components::SCHEDULER
        };
        Self::with(components, write)
    }

    /// Fills the store, then starts a leader that also runs the task reaper.
    pub(crate) fn reaped(write: impl FnOnce(&mut Transaction<'_>)) -> Self {
        let components = Components {
            orchestrators: true,
            reaper: true,
            scheduler: false,
            ..Components::SCHEDULER
        };
        Self::with(components, write)
    }

    fn with(components: Components, write: impl FnOnce(&mut Transaction<'_>)) -> Self {
        let settings = Settings {
            components,
            ..Settings::default()
        };
        let swarm = Swarm::founded(settings, write);
        Self { swarm }
    }

    pub(crate) fn write<R>(&mut self, write: impl FnOnce(&mut Transaction<'_>) -> R) -> R {
        self.swarm.write(write)
    }

    /// Lets time pass.
    pub(crate) fn pass(&mut self, delay_ms: u64) {
        let moment = self.swarm.kernel.now + delay_ms * MILLISECOND;
        self.swarm.run_until(moment);
    }

    pub(crate) fn has(&self, id: TaskId) -> bool {
        self.swarm.kernel.store.task(id).is_some()
    }

    pub(crate) fn task(&self, id: TaskId) -> Arc<Task> {
        Arc::clone(self.swarm.kernel.store.task(id).expect("the task exists"))
    }

    pub(crate) fn desired(&self, id: TaskId) -> TaskState {
        self.task(id).desired_state
    }

    pub(crate) fn count(&self, service: ServiceId) -> usize {
        self.swarm.kernel.store.tasks_of_service(service).count()
    }

    /// The tasks that should run, oldest first.
    pub(crate) fn live(&self, service: ServiceId) -> Vec<TaskId> {
        let store = &self.swarm.kernel.store;
        let mut live: Vec<TaskId> = store
            .tasks_of_service(service)
            .filter(|task| task.desired_state <= TaskState::Running)
            .map(|task| task.id)
            .collect();
        live.sort_unstable();
        live
    }

    /// Reports a state as an agent does.
    pub(crate) fn observe(&mut self, id: TaskId, state: TaskState) {
        self.write(|tx| {
            let now = tx.now();
            tx.update_task(id, |task| {
                task.status.state = state;
                task.status.timestamp = now;
            })
        });
    }
}

pub(crate) fn node(tx: &mut Transaction<'_>) -> NodeId {
    let mut node = Node::new(NodeRole::Worker);
    node.status.state = NodeState::Ready;
    tx.create_node(node)
}

pub(crate) fn policy(condition: RestartCondition, delay_ms: u64) -> RestartPolicy {
    RestartPolicy {
        condition,
        delay_ns: delay_ms * MILLISECOND,
        max_attempts: 0,
        window_ns: 0,
    }
}

pub(crate) fn service(
    tx: &mut Transaction<'_>,
    mode: ServiceMode,
    restart: RestartPolicy,
) -> ServiceId {
    let spec = ServiceSpec {
        annotations: Annotations {
            name: "name".to_owned(),
            ..Annotations::default()
        },
        mode,
        task: Arc::new(TaskSpec {
            restart: Some(restart),
            ..TaskSpec::default()
        }),
        ..ServiceSpec::default()
    };
    tx.create_service(Service {
        spec_version: Version { index: 1 },
        ..Service::new(spec)
    })
}

pub(crate) fn scale(tx: &mut Transaction<'_>, id: ServiceId, replicas: u64) {
    tx.update_service(id, |service| {
        Arc::make_mut(&mut service.spec).mode = ServiceMode::Replicated { replicas };
    });
}

/// A task with the current spec of its service.
pub(crate) fn task(
    tx: &mut Transaction<'_>,
    service: ServiceId,
    slot: u64,
    node: Option<NodeId>,
    state: TaskState,
) -> TaskId {
    let object = tx.store().service(service).expect("the service exists");
    let mut task = Task::new(TaskId(0), Arc::clone(&object.spec.task));
    task.spec_version = Some(object.spec_version);
    task.service_id = Some(service);
    task.slot = slot;
    task.node_id = node;
    task.status.state = state;
    tx.create_task(task)
}
