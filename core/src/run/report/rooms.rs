//! What services reserve on each node, and what is left.

use std::sync::Arc;

use serde::Serialize;

use crate::state::model::{Node, Task, TaskState};
use crate::state::store::Store;

/// The tasks of a node, and what they reserve.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Room"))]
pub struct NodeCapacity {
    /// The node.
    pub node: String,
    /// The number of the node's tasks that have not ended.
    pub tasks: usize,
    /// The node's CPU, in billionths of a core.
    pub cpu_nano: i64,
    /// The CPU that the node's tasks reserve, in billionths of a core.
    pub cpu_reserved_nano: i64,
    /// The node's memory, in bytes.
    pub memory_bytes: i64,
    /// The memory that the node's tasks reserve, in bytes.
    pub memory_reserved_bytes: i64,
}

impl NodeCapacity {
    /// Returns the capacity of a node and the reservations of its tasks.
    pub(crate) fn of(store: &Store, node: &Node) -> Self {
        let description = node.description.as_deref();
        let resources = description.and_then(|description| description.resources.as_ref());
        let takes_room = |task: &&Arc<Task>| task.status.state <= TaskState::Running;
        let tasks: Vec<&Arc<Task>> = store.tasks_of_node(node.id).filter(takes_room).collect();

        let reserved = |amount: fn(&Task) -> i64| {
            // The pending task of a global service names its node, but the scheduler reserves
            // nothing for it.
            tasks
                .iter()
                .filter(|task| task.status.state >= TaskState::Assigned)
                .map(|task| amount(task))
                .fold(0, i64::saturating_add)
        };

        Self {
            node: node.hostname().to_owned(),
            tasks: tasks.len(),
            cpu_nano: resources.map_or(0, |resources| resources.cpu_nano),
            cpu_reserved_nano: reserved(|task| task.spec.resources.reservations.cpu_nano),
            memory_bytes: resources.map_or(0, |resources| resources.memory_bytes),
            memory_reserved_bytes: reserved(|task| task.spec.resources.reservations.memory_bytes),
        }
    }

    /// The CPU that nothing reserves.
    pub const fn cpu_free_nano(&self) -> i64 {
        self.cpu_nano.saturating_sub(self.cpu_reserved_nano)
    }

    /// The memory that nothing reserves.
    pub const fn memory_free_bytes(&self) -> i64 {
        self.memory_bytes.saturating_sub(self.memory_reserved_bytes)
    }
}
