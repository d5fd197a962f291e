//! Builds the swarms of the vectors: settings for a scheduler alone, nodes, services and tasks.

use std::sync::Arc;

use swarmlab_core::internal::context::{Components, Settings};
use swarmlab_core::internal::ids::{NodeId, ServiceId, TaskId};
use swarmlab_core::internal::model::{
    Annotations, Endpoint, Network, NetworkAttachment, NetworkSpec, Node, NodeDescription,
    NodeRole, NodeSpec, NodeState, PortConfig, PortProtocol, PublishMode, Service, ServiceSpec,
    Task, TaskSpec, TaskState, TaskStatus, Text, Version,
};
use swarmlab_core::internal::time::SimTime;
use swarmlab_core::values::Ties;

/// The message that the allocator writes when a task is ready to be scheduled.
const MESSAGE_PENDING: Text = Text::constant("pending task scheduling");

/// Runs only the scheduler, with ties broken by name.
pub(super) fn settings() -> Settings {
    Settings {
        ties: Ties::ByName,
        components: Components::SCHEDULER,
        keep_records: false,
        ..Settings::default()
    }
}

/// A node with this description.
pub(super) fn node(spec: NodeSpec, state: NodeState, description: NodeDescription) -> Node {
    let mut node = Node::new(NodeRole::Worker);
    node.spec = spec;
    node.description = Some(Arc::new(description));
    node.status.state = state;
    node
}

/// A service of this name.
pub(super) fn service(name: &str, spec_version: u64) -> Service {
    let annotations = Annotations {
        name: name.to_owned(),
        ..Annotations::default()
    };
    let spec = ServiceSpec {
        annotations,
        ..ServiceSpec::default()
    };
    Service {
        spec_version: Version {
            index: spec_version,
        },
        ..Service::new(spec)
    }
}

/// A network attachment, as the allocator adds it to a task.
pub(super) fn attachment(driver: &str) -> NetworkAttachment {
    let network = Network {
        driver_state_name: driver.to_owned(),
        ..Network::new(NetworkSpec::default())
    };
    NetworkAttachment::new(Arc::new(network))
}

/// A published port.
pub(super) fn port(protocol: PortProtocol, port: u32, publish_mode: PublishMode) -> PortConfig {
    PortConfig {
        protocol,
        target_port: port,
        published_port: port,
        publish_mode,
    }
}

/// A template for the tasks of one spec.
#[derive(Clone, Debug, Default)]
pub(super) struct VectorTaskTemplate {
    pub(super) service: Option<ServiceId>,
    pub(super) version: Option<u64>,
    pub(super) spec: Arc<TaskSpec>,
    pub(super) networks: Vec<NetworkAttachment>,
    pub(super) endpoint: Option<Arc<Endpoint>>,
}

impl VectorTaskTemplate {
    /// Sets the published ports of the tasks.
    pub(super) fn set_ports(&mut self, ports: Vec<PortConfig>) {
        self.endpoint = (!ports.is_empty()).then(|| {
            Arc::new(Endpoint {
                ports,
                ..Endpoint::default()
            })
        });
    }

    /// A pending task. If it is bound to a node, the scheduler only confirms it.
    pub(super) fn pending(&self, slot: u64, node: Option<NodeId>, now: SimTime) -> Task {
        let mut task = Task::new(TaskId(0), Arc::clone(&self.spec));
        task.service_id = self.service;
        task.spec_version = self.version.map(|index| Version { index });
        task.slot = slot;
        task.node_id = node;
        task.networks.clone_from(&self.networks);
        task.endpoint.clone_from(&self.endpoint);
        task.status = TaskStatus {
            timestamp: now,
            state: TaskState::Pending,
            message: MESSAGE_PENDING,
            ..TaskStatus::default()
        };
        task
    }

    /// A task on a node, in this state.
    pub(super) fn on_node(&self, node: NodeId, state: TaskState, desired: TaskState) -> Task {
        let mut task = self.pending(0, Some(node), SimTime::ZERO);
        task.status.state = state;
        task.desired_state = desired;
        task
    }
}
