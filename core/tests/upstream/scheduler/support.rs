//! A swarm in which only the scheduler runs, with short helpers.

use std::collections::BTreeMap;
use std::sync::Arc;

use swarmlab_core::internal::context::{Components, Settings};
use swarmlab_core::internal::ids::{NodeId, ServiceId, TaskId};
use swarmlab_core::internal::model::{
    Annotations, Engine, GenericRequest, GenericResource, Labels, Node, NodeDescription, NodeRole,
    NodeState, Plugin, Resources, Service, ServiceSpec, Task, TaskSpec, TaskState, Version,
};
use swarmlab_core::internal::store::Transaction;
use swarmlab_core::internal::swarm::Swarm;
use swarmlab_core::internal::time::MINUTE;

pub(crate) struct Cluster {
    pub(crate) swarm: Swarm,
}

impl Cluster {
    /// Fills the store, then runs the scheduler until it is idle.
    pub(crate) fn founded(write: impl FnOnce(&mut Transaction<'_>)) -> Self {
        let settings = Settings {
            components: Components::SCHEDULER,
            ..Settings::default()
        };
        let mut cluster = Self {
            swarm: Swarm::founded(settings, write),
        };
        cluster.run_until_idle();
        cluster
    }

    /// Runs a transaction, then the scheduler until it is idle.
    pub(crate) fn write<R>(&mut self, write: impl FnOnce(&mut Transaction<'_>) -> R) -> R {
        let result = self.swarm.write(write);
        self.run_until_idle();
        result
    }

    fn run_until_idle(&mut self) {
        let limit = self.swarm.kernel.now + MINUTE;
        assert!(self.swarm.run_until_idle(limit), "the scheduler goes on");
    }

    pub(crate) fn task(&self, id: TaskId) -> &Task {
        self.swarm.kernel.store.task(id).expect("the task exists")
    }

    /// The node of a task, which has to be assigned.
    pub(crate) fn node_of(&self, id: TaskId) -> NodeId {
        let task = self.task(id);
        assert_eq!(task.status.state, TaskState::Assigned, "{:?}", task.status);
        assert!(task.status.err.is_empty());
        task.node_id.expect("an assigned task has a node")
    }

    /// The error of a waiting task.
    pub(crate) fn err(&self, id: TaskId) -> &str {
        let task = self.task(id);
        assert_eq!(task.status.state, TaskState::Pending);
        &task.status.err
    }

    /// The number of tasks of a service on every node that has any.
    pub(crate) fn counts(&self, service: ServiceId) -> BTreeMap<NodeId, u32> {
        let mut counts = BTreeMap::new();
        for task in self.swarm.kernel.store.tasks_of_service(service) {
            if let Some(node) = task.node_id {
                *counts.entry(node).or_default() += 1;
            }
        }
        counts
    }

    /// The numbers of [`Self::counts`], in ascending order.
    pub(crate) fn sorted_counts(&self, service: ServiceId) -> Vec<u32> {
        let mut counts: Vec<u32> = self.counts(service).into_values().collect();
        counts.sort_unstable();
        counts
    }
}

/// A READY and ACTIVE node without a description.
pub(crate) fn node() -> Node {
    let mut node = Node::new(NodeRole::Worker);
    node.status.state = NodeState::Ready;
    node
}

pub(crate) fn node_in_state(state: NodeState) -> Node {
    let mut node = node();
    node.status.state = state;
    node
}

pub(crate) fn labels(pairs: &[(&str, &str)]) -> Labels {
    pairs
        .iter()
        .map(|&(key, value)| (key.to_owned(), value.to_owned()))
        .collect()
}

pub(crate) fn labelled(pairs: &[(&str, &str)]) -> Node {
    let mut node = node();
    node.spec.annotations.labels = labels(pairs);
    node
}

pub(crate) fn set_description(node: &mut Node, description: NodeDescription) {
    node.description = Some(Arc::new(description));
}

pub(crate) fn set_resources(node: &mut Node, memory_bytes: i64, generic: Vec<GenericResource>) {
    let resources = Some(Resources {
        memory_bytes,
        generic,
        ..Resources::default()
    });
    let description = NodeDescription {
        resources,
        ..NodeDescription::default()
    };
    set_description(node, description);
}

pub(crate) fn set_plugins(node: &mut Node, plugins: &[(&str, &str)]) {
    let plugins = plugins.iter().map(|&(kind, name)| Plugin {
        kind: kind.to_owned(),
        name: name.to_owned(),
    });
    let engine = Some(Engine {
        plugins: plugins.collect(),
        ..Engine::default()
    });
    let description = NodeDescription {
        engine,
        ..NodeDescription::default()
    };
    set_description(node, description);
}

pub(crate) fn discrete(kind: &str, value: i64) -> GenericResource {
    let kind = kind.to_owned();
    GenericResource::Discrete { kind, value }
}

pub(crate) fn named(kind: &str, value: &str) -> GenericResource {
    GenericResource::Named {
        kind: kind.to_owned(),
        value: value.to_owned(),
    }
}

pub(crate) fn request(kind: &str, value: i64) -> GenericRequest {
    let kind = kind.to_owned();
    GenericRequest { kind, value }
}

pub(crate) fn service(tx: &mut Transaction<'_>, name: &str, spec_version: u64) -> ServiceId {
    let annotations = Annotations {
        name: name.to_owned(),
        ..Annotations::default()
    };
    let spec = ServiceSpec {
        annotations,
        ..ServiceSpec::default()
    };
    tx.create_service(Service {
        spec_version: Version {
            index: spec_version,
        },
        ..Service::new(spec)
    })
}

/// A task without a service, waiting for a node.
pub(crate) fn pending() -> Task {
    let mut task = Task::new(TaskId(0), Arc::default());
    task.status.state = TaskState::Pending;
    task
}

/// A task of a service, waiting for a node.
pub(crate) fn pending_of(service: ServiceId, version: Option<u64>) -> Task {
    let mut task = pending();
    task.service_id = Some(service);
    task.spec_version = version.map(|index| Version { index });
    task
}

/// Puts a task that is not in the store yet on a node, in a given state.
pub(crate) fn on(mut task: Task, node: NodeId, state: TaskState) -> Task {
    task.node_id = Some(node);
    task.status.state = state;
    task
}

/// Edits the spec of a task that is not in the store yet.
pub(crate) fn with_spec(mut task: Task, edit: impl FnOnce(&mut TaskSpec)) -> Task {
    edit(Arc::make_mut(&mut task.spec));
    task
}
