//! Writes the update status of a service.
//!
//! Each write is a separate transaction. All except `start` do nothing if the service or its status
//! is gone: then the service has been changed, and the status no longer belongs to this update.

use crate::base::ids::{ServiceId, TaskId};
use crate::state::context::Context;
use crate::state::model::{Service, Text, UpdateState, UpdateStatus};

/// The result of too many failures.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Consequence {
    /// The update or rollback pauses.
    Pause,
    /// A rollback pauses, because its failure action asked for a rollback.
    PauseRollback,
    /// The update is rolled back.
    RollBack,
}

/// Edits a service in a transaction.
fn edit(context: &mut Context, id: ServiceId, edit: impl FnOnce(&mut Service)) {
    let mut batch = context.store.batch(context.now);
    batch.update(|tx| tx.update_service(id, edit));
    batch.commit();
}

/// The update state of a service, if it has a status.
fn state_of(context: &Context, id: ServiceId) -> Option<UpdateState> {
    let status = context.store.service(id)?.update_status.as_ref()?;
    Some(status.state)
}

/// Marks an update as started.
pub(super) fn start(context: &mut Context, id: ServiceId) {
    let service = context.store.service(id);
    if service.is_none_or(|service| service.update_status.is_some()) {
        return;
    }

    let now = context.now;
    edit(context, id, |service| {
        service.update_status = Some(UpdateStatus {
            state: UpdateState::Updating,
            started_at: Some(now),
            completed_at: None,
            message: Text::constant("update in progress"),
        });
    });
}

/// Marks an update or rollback as completed.
pub(super) fn complete(context: &mut Context, id: ServiceId) {
    let Some(state) = state_of(context, id) else {
        return;
    };
    let (state, message) = if state == UpdateState::RollbackStarted {
        (UpdateState::RollbackCompleted, "rollback completed")
    } else {
        (UpdateState::Completed, "update completed")
    };

    let now = context.now;
    edit(context, id, |service| {
        if let Some(status) = &mut service.update_status {
            status.state = state;
            status.message = Text::constant(message);
            status.completed_at = Some(now);
        }
    });
}

/// Applies the failure action after too many failures.
pub(super) fn fail(context: &mut Context, id: ServiceId, task: TaskId, consequence: Consequence) {
    let Some(state) = state_of(context, id) else {
        return;
    };

    let task_id = context.ids.text(task);
    let message = |outcome: &str| {
        Text::from(format!(
            "{outcome} due to failure or early termination of task {task_id}"
        ))
    };
    match consequence {
        Consequence::Pause => pause(context, id, state, message("update paused")),
        Consequence::PauseRollback => pause(context, id, state, message("rollback paused")),
        Consequence::RollBack => roll_back(context, id, message("update rolled back")),
    }
}

/// Pauses the update or rollback that is in `state`.
fn pause(context: &mut Context, id: ServiceId, state: UpdateState, message: Text) {
    let state = if state == UpdateState::RollbackStarted {
        UpdateState::RollbackPaused
    } else {
        UpdateState::Paused
    };
    edit(context, id, |service| {
        if let Some(status) = &mut service.update_status {
            status.state = state;
            status.message = message;
        }
    });
}

/// Restores the previous spec. Without one nothing changes, and the update ends as it is.
fn roll_back(context: &mut Context, id: ServiceId, message: Text) {
    let service = context.store.service(id);
    if service.is_none_or(|service| service.previous_spec.is_none()) {
        return;
    }

    context.incidents.note_rollback(context.now, id);
    edit(context, id, |service| {
        if let Some(status) = &mut service.update_status {
            status.state = UpdateState::RollbackStarted;
            status.message = message;
        }
        if let Some(spec) = service.previous_spec.take() {
            service.spec = spec;
            service.form = std::mem::take(&mut service.previous_form);
            service.spec_version = service.previous_spec_version.take().unwrap_or_default();
        }
    });
}
