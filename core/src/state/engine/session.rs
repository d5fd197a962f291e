//! Messages between an agent and the dispatcher.
//!
//! Upstream: `api/dispatcher.proto`.

use std::sync::Arc;

use crate::base::ids::{NodeId, TaskId};
use crate::state::model::{Task, TaskStatus};

/// Assignments sent to a node.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Assignments {
    /// New or changed tasks.
    pub changed: Vec<Arc<Task>>,
    /// Deleted tasks.
    pub withdrawn: Vec<TaskId>,
}

/// A status report for a task.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StatusReport {
    /// The agent's node.
    pub node: NodeId,
    /// The task.
    pub task: TaskId,
    /// The task's status.
    pub status: TaskStatus,
}
