//! Whether a task differs from the current spec of its service (`manager/orchestrator/task.go`
//! IsTaskDirty).

use super::task::{node_meets, parse_constraints};
use crate::base::ids::IdTexts;
use crate::state::model::{Service, SpecPart, Task, TaskSpec, TaskState};
use crate::state::store::Store;

/// Whether a task has to be replaced to match its service.
pub(crate) fn is_task_dirty(store: &Store, ids: &IdTexts, service: &Service, task: &Task) -> bool {
    if task.spec_version == Some(service.spec_version) {
        return false;
    }
    if task.form.differs_in_task(service.form) {
        return true;
    }

    let wanted = &service.spec.task;
    let has_new_placement = task.spec.placement != wanted.placement
        || task.form.differs_in(service.form, SpecPart::Placement);
    if has_new_placement && differs_only_in_placement(&task.spec, wanted) {
        let node = task.node_id.and_then(|node| store.node(node));
        let constraints = parse_constraints(&wanted.placement.constraints);
        // Upstream ignores other placement fields and the endpoint in this case.
        return !node.is_some_and(|node| node_meets(&constraints, node, ids));
    }

    if task.spec != *wanted && !needs_no_new_login(task, wanted) {
        return true;
    }
    let endpoint = task.endpoint.as_ref().map(|endpoint| &endpoint.spec);
    endpoint != service.spec.endpoint.as_ref()
}

/// Whether only the login for the registry has changed, and the task already has its image.
fn needs_no_new_login(task: &Task, wanted: &TaskSpec) -> bool {
    let has_login = wanted.container.pull.has_login;
    let has_image = task.desired_state <= TaskState::Running
        && (TaskState::Ready..=TaskState::Running).contains(&task.status.state);
    if !has_image || task.spec.container.pull.has_login == has_login {
        return false;
    }

    let mut old = TaskSpec::clone(&task.spec);
    old.container.pull.has_login = has_login;
    old == *wanted
}

/// Whether two specs differ in nothing but their placement.
fn differs_only_in_placement(old: &TaskSpec, new: &TaskSpec) -> bool {
    let mut old = old.clone();
    old.placement.clone_from(&new.placement);
    old == *new
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::base::ids::NodeId;
    use crate::manager::orchestrator::task::new_task;
    use crate::state::context::{Context, Settings};
    use crate::state::model::{Node, NodeRole, ServiceSpec, Version};

    /// Whether a task on a node is dirty after each of several changes to the spec of its service.
    fn dirty_after(changes: &[fn(&mut TaskSpec)]) -> Vec<bool> {
        let mut context = Context::new(Settings::default());
        let Ok(node) = context.store.update(context.now, |tx| {
            Ok::<NodeId, std::convert::Infallible>(tx.create_node(Node::new(NodeRole::Worker)))
        });
        let mut spec = ServiceSpec::default();
        Arc::make_mut(&mut spec.task).container.image = "v:1".to_owned();
        let mut service = Service::new(spec);
        let cluster = context.store.cluster();
        let task = new_task(cluster, &service, 1, Some(node), context.now);
        let mut is_dirty = vec![is_task_dirty(&context.store, &context.ids, &service, &task)];
        for change in changes {
            service.spec_version = Version {
                index: service.spec_version.index + 1,
            };
            change(Arc::make_mut(&mut Arc::make_mut(&mut service.spec).task));
            is_dirty.push(is_task_dirty(&context.store, &context.ids, &service, &task));
        }
        is_dirty
    }

    /// `TestIsTaskDirty`: an invalid expression constrains nothing, and an unknown key never
    /// matches.
    #[test]
    fn test_is_task_dirty() {
        let dirty = dirty_after(&[
            |spec| spec.placement.constraints = vec!["node=node1".to_owned()],
            |spec| spec.placement.constraints = vec!["node!=node1".to_owned()],
            |spec| spec.container.image = "v:2".to_owned(),
        ]);
        assert_eq!(dirty, [false, false, true, true]);
    }

    /// `TestIsTaskDirtyPlacementConstraintsOnly`, as far as it concerns tasks: adding a constraint
    /// that the node meets makes nothing dirty; another image does, with or without constraints.
    #[test]
    fn test_is_task_dirty_placement_constraints_only() {
        let dirty = dirty_after(&[
            |spec| spec.placement.constraints = vec!["node.role==worker".to_owned()],
            |spec| spec.container.image = "v:2".to_owned(),
            |spec| spec.placement.constraints.clear(),
            |spec| spec.container.image = "v:1".to_owned(),
        ]);
        assert_eq!(dirty, [false, false, true, true, false]);
    }
}
