//! Helpers for services, shared by all orchestrators (`manager/orchestrator/service.go`).

use crate::base::ids::{ServiceId, TaskId};
use crate::state::context::Context;
use crate::state::model::TaskState;

/// Marks all tasks of a deleted service for removal (`SetServiceTasksRemove`).
pub(crate) fn remove_tasks_of_service(context: &mut Context, service: ServiceId) {
    let tasks: Vec<TaskId> = context
        .store
        .tasks_of_service(service)
        .map(|task| task.id)
        .collect();

    let mut batch = context.store.batch(context.now);
    for id in tasks {
        batch.update(|tx| {
            let is_unmarked = tx
                .store()
                .task(id)
                .is_some_and(|task| task.desired_state < TaskState::Remove);
            if is_unmarked {
                tx.update_task(id, |task| task.desired_state = TaskState::Remove);
            }
        });
    }
    batch.commit();
}
