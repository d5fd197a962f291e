//! Tasks that fail during a deployment.

use super::{Shortfall, belongs};
use crate::run::report::problems;
use crate::run::report::stalls::{self, StallKind};
use crate::run::simulation::Simulation;
use crate::state::message::{Message, joined, placement, service};
use crate::state::model::{Service, TaskState, UpdateState};
use crate::state::store::Store;
use crate::swarm::{ServiceStatus, Swarm};
use crate::tools::rehearse::runs_now_and_then;

/// The error of the task of a service that failed last.
fn last_error(store: &Store, service: &Service) -> Option<Message> {
    let statuses = store.tasks_of_service(service.id).map(|task| &task.status);
    let failed = statuses.filter(|it| it.state > TaskState::Complete && !it.err.is_empty());
    Some(placement::no_node(
        &failed.max_by_key(|it| it.timestamp)?.err,
    ))
}

impl Shortfall {
    fn new(
        swarm: &Swarm,
        service: &Service,
        message: Option<Message>,
        remedy: Option<Message>,
    ) -> Self {
        let status = ServiceStatus::of(swarm, service);
        let text = |message: &Option<Message>| {
            message
                .as_ref()
                .map(ToString::to_string)
                .unwrap_or_default()
        };
        Self {
            service: service.name().to_owned(),
            running: status.started(),
            wanted: status.wanted,
            why: text(&message),
            way_out: text(&remedy),
            message,
            remedy,
        }
    }
}

/// Services with fewer tasks than they want, each with what it waits for. If it waits for nothing, its
/// tasks fail repeatedly or are slow to start.
pub(crate) fn short(swarm: &Swarm, stack: Option<&str>) -> Vec<Shortfall> {
    let mut found = Vec::new();
    for service in swarm.kernel.store.services() {
        if stack.is_some_and(|stack| !belongs(&service.spec.annotations.labels, stack))
            || runs_now_and_then(&swarm.kernel.store, service)
        {
            continue;
        }
        let status = ServiceStatus::of(swarm, service);
        let (running, wanted) = (status.started(), status.wanted);
        let short = |message, remedy| Shortfall::new(swarm, service, message, remedy);
        // Tasks without a node are reported separately, with their remedies.
        let unplaced = stalls::unplaced(swarm, service).len() as u64;
        let is_paused = service
            .update_status
            .as_ref()
            .is_some_and(|it| it.state == UpdateState::Paused);
        let lacks_tasks = running + unplaced < wanted;
        let error = last_error(&swarm.kernel.store, service).filter(|_| lacks_tasks || is_paused);
        let mut stalls = stalls::of_service(swarm, service);
        stalls.retain(|stall| !matches!(stall.kind, StallKind::Unplaced | StallKind::Status));
        if stalls.is_empty() && running + unplaced < wanted {
            found.push(short(error.clone(), None));
        }
        for stall in stalls {
            let reasons = error.iter().cloned().chain([stall.message]);
            found.push(short(
                joined(reasons, placement::reasons),
                Some(stall.remedy),
            ));
        }
    }
    found
}

/// The services of a stack that lack tasks after a deployment, keep failing, or have been rolled back.
pub(super) fn of_deployment(
    before: &Simulation,
    after: &Simulation,
    stack: &str,
) -> Vec<Shortfall> {
    let (swarm, store) = (after.swarm(), &after.swarm().kernel.store);
    let (mut found, loops) = (short(swarm, Some(stack)), problems::loops(after));
    for own in store
        .services()
        .filter(|it| belongs(&it.spec.annotations.labels, stack))
    {
        let old = before.swarm().kernel.store.service(own.id);
        let is_rolled_back = own.update_status.as_ref().is_some_and(|it| {
            matches!(
                it.state,
                UpdateState::RollbackStarted | UpdateState::RollbackCompleted
            ) && old.is_none_or(|old| old.update_status != own.update_status)
        });
        let known = found.iter().position(|it| it.service == own.name());
        let looping = loops
            .iter()
            .filter(|it| it.service == own.name() && !runs_now_and_then(store, own));
        if let Some(endless) = looping.clone().next() {
            // A task of a loop may happen to run when the simulation ends.
            let lost: usize = looping.map(|it| it.tasks.len()).sum();
            let error = last_error(store, own).into_iter();
            let why = joined(
                [service::keeps_restarting()].into_iter().chain(error),
                placement::reasons,
            );
            let index = known.unwrap_or_else(|| {
                found.push(Shortfall::new(
                    swarm,
                    own,
                    why,
                    Some(endless.remedy.clone()),
                ));
                found.len() - 1
            });
            for one in found[index..]
                .iter_mut()
                .filter(|it| it.service == own.name())
            {
                one.running = one.running.min(one.wanted.saturating_sub(lost as u64));
            }
        } else if is_rolled_back && known.is_none() {
            let reasons = last_error(store, own)
                .into_iter()
                .chain([service::deployment_rolled_back()]);
            found.push(Shortfall::new(
                swarm,
                own,
                joined(reasons, placement::reasons),
                None,
            ));
        }
    }
    found
}
