//! Copies of a task and a node, to try changes on.

use std::sync::Arc;

use crate::manager::scheduler::view::NodeInfo;
use crate::state::model::{Engine, Node, NodeDescription, Task, TaskSpec};

/// A task and a node that can be changed.
#[derive(Clone, Debug)]
pub struct Trial {
    task: Task,
    pub(super) spec: TaskSpec,
    pub(super) info: NodeInfo,
    pub(super) node: Node,
    pub(super) description: NodeDescription,
}

impl Trial {
    /// Copies the task and the node.
    pub fn new(task: &Task, info: &NodeInfo) -> Self {
        let node = Node::clone(&info.node);
        Self {
            task: task.clone(),
            spec: TaskSpec::clone(&task.spec),
            info: info.clone(),
            description: node.description.as_deref().cloned().unwrap_or_default(),
            node,
        }
    }

    pub(super) fn engine(&mut self) -> &mut Engine {
        self.description.engine.get_or_insert_with(Engine::default)
    }

    /// The changed task and node.
    pub fn finish(mut self) -> (Task, NodeInfo) {
        if self.node.description.is_some() {
            self.node.description = Some(Arc::new(self.description));
        }
        self.info.node = Arc::new(self.node);
        self.task.spec = Arc::new(self.spec);
        (self.task, self.info)
    }
}
