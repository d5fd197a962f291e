//! Which containers may have changed, so that an event does not need a scan of all of them.

use crate::base::collections::order_hot;
use crate::base::ids::{NodeId, TaskId};
use crate::state::store::Store;

/// Tasks, and nodes with all their tasks. Both lists may have repetitions.
#[derive(Clone, Debug, Default)]
pub(crate) struct TouchedContainers {
    nodes: Vec<NodeId>,
    tasks: Vec<TaskId>,
}

impl TouchedContainers {
    pub(crate) fn add_node(&mut self, node: NodeId) {
        if self.nodes.last() != Some(&node) {
            self.nodes.push(node);
        }
    }

    pub(super) fn add_task(&mut self, task: TaskId) {
        if self.tasks.last() != Some(&task) {
            self.tasks.push(task);
        }
    }

    pub(crate) const fn is_empty(&self) -> bool {
        self.nodes.is_empty() && self.tasks.is_empty()
    }

    /// Each task once, in order.
    pub(crate) fn into_tasks(mut self, store: &Store) -> Vec<TaskId> {
        order_hot(&mut self.nodes);
        self.nodes.dedup();
        let of_nodes = self.nodes.iter().flat_map(|&it| store.tasks_of_node(it));
        self.tasks.extend(of_nodes.map(|it| it.id));
        order_hot(&mut self.tasks);
        self.tasks.dedup();
        self.tasks
    }
}
