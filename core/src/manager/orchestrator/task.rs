//! Helpers for tasks, shared by all orchestrators (`manager/orchestrator/task.go`).

use std::sync::Arc;

use crate::base::ids::{IdTexts, NodeId, TaskId};
use crate::base::time::SimTime;
use crate::state::constraint::{self, Constraint, NodeProperties};
use crate::state::model::{
    Availability, Cluster, Endpoint, Node, NodeState, RestartPolicy, Service, Task, TaskState,
    TaskStatus, Text,
};
use crate::state::store::{Store, Transaction};

const MESSAGE_CREATED: Text = Text::constant("created");

/// The ID of a task until the store assigns the real one.
const UNSTORED_ID: TaskId = TaskId(0);

/// The slot of the tasks of global services and global jobs, which belong to a node instead.
pub(super) const NO_SLOT: u64 = 0;

/// Returns a new task of a service that should run. The caller writes it to the store.
///
/// A global task has the slot 0 and a `node`. Any other gets its node from the scheduler.
#[inline]
pub fn new_task(
    cluster: &Cluster,
    service: &Service,
    slot: u64,
    node: Option<NodeId>,
    now: SimTime,
) -> Task {
    let spec = &service.spec;
    // The allocator adds the published ports and the virtual IPs later.
    let endpoint = spec.endpoint.as_ref().map(|endpoint| {
        Arc::new(Endpoint {
            spec: Arc::clone(endpoint),
            ..Endpoint::default()
        })
    });
    let default_log_driver = cluster.spec.task_log_driver.as_ref();
    let log_driver = spec.task.log_driver.as_ref().or(default_log_driver);

    Task {
        service_id: Some(service.id),
        spec_version: Some(service.spec_version),
        // The form says which optional parts of the spec the client has sent.
        form: service.form,
        job_iteration: service.job_status.map(|status| status.iteration),
        slot,
        node_id: node,
        status: TaskStatus {
            timestamp: now,
            state: TaskState::New,
            message: MESSAGE_CREATED,
            ..TaskStatus::default()
        },
        endpoint,
        log_driver: log_driver.cloned(),
        ..Task::new(UNSTORED_ID, Arc::clone(&spec.task))
    }
}

/// Whether a node can run no tasks: it is deleted, DOWN or drained.
pub(crate) fn is_invalid_node(node: Option<&Arc<Node>>) -> bool {
    node.is_none_or(|node| {
        node.status.state == NodeState::Down || node.spec.availability == Availability::Drain
    })
}

/// Whether a task is on a node that is deleted, DOWN or drained.
pub(crate) fn is_on_invalid_node(store: &Store, task: &Task) -> bool {
    task.node_id
        .is_some_and(|node| is_invalid_node(store.node(node)))
}

/// The restart policy of a task, with defaults.
pub(crate) fn restart_policy(task: &Task) -> RestartPolicy {
    task.spec.restart.unwrap_or_default()
}

/// Sets the desired state to SHUTDOWN, unless it is already that or higher.
pub(crate) fn shut_down(tx: &mut Transaction<'_>, id: TaskId) {
    let task = tx.store().task(id);
    if task.is_some_and(|task| task.desired_state < TaskState::Shutdown) {
        tx.update_task(id, |task| task.desired_state = TaskState::Shutdown);
    }
}

/// Parses placement constraints. If one is invalid, none apply.
pub(crate) fn parse_constraints(expressions: &[String]) -> Vec<Constraint> {
    constraint::parse_all(expressions).unwrap_or_default()
}

/// Whether a node meets all constraints.
pub(crate) fn node_meets(constraints: &[Constraint], node: &Node, ids: &IdTexts) -> bool {
    if constraints.is_empty() {
        return true;
    }

    let node = constraint::with_real_hostname(node, ids);
    let mut buffer = String::new();
    // Making the text of the node's ID takes longer than the whole comparison.
    let properties = if constraints.iter().any(Constraint::needs_id) {
        NodeProperties::of(&node, ids, &mut buffer)
    } else {
        NodeProperties {
            node: &node,
            id: "",
        }
    };
    constraint::node_matches(constraints, properties)
}
