//! Tasks that fail during a deployment.

use super::{Shortfall, belongs};
use crate::base::time::SimTime;
use crate::state::message::{Message, joined, placement, service};
use crate::state::model::{Service, TaskState, UpdateState};
use crate::state::store::Store;
use crate::swarm::{ServiceStatus, Swarm};

/// The error of the task of a service that failed last.
pub(super) fn last_error(store: &Store, service: &Service) -> Option<Message> {
    let statuses = store.tasks_of_service(service.id).map(|task| &task.status);
    let failed = statuses.filter(|it| it.state > TaskState::Complete && !it.err.is_empty());
    Some(placement::no_node(
        &failed.max_by_key(|it| it.timestamp)?.err,
    ))
}

/// Adds the services that were rolled back. They have all their tasks, but none of the new version.
pub(super) fn with_rollbacks(
    mut short: Vec<Shortfall>,
    swarm: &Swarm,
    stack: &str,
    begun_at: SimTime,
) -> Vec<Shortfall> {
    let store = &swarm.kernel.store;
    for own in store
        .services()
        .filter(|it| belongs(&it.spec.annotations.labels, stack))
    {
        let is_rolled_back = own.update_status.as_ref().is_some_and(|it| {
            matches!(
                it.state,
                UpdateState::RollbackStarted | UpdateState::RollbackCompleted
            ) && it.started_at >= Some(begun_at)
        });
        if is_rolled_back && short.iter().all(|it| it.service != own.name()) {
            let reasons = last_error(store, own)
                .into_iter()
                .chain([service::deployment_rolled_back()]);
            let message = joined(reasons, placement::reasons);
            short.push(Shortfall {
                service: own.name().to_owned(),
                running: 0,
                wanted: ServiceStatus::of(swarm, own).wanted,
                why: message
                    .as_ref()
                    .map(ToString::to_string)
                    .unwrap_or_default(),
                way_out: String::new(),
                message,
                remedy: None,
            });
        }
    }
    short
}
