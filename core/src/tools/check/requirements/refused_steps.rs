//! A failure can make the swarm refuse a step of the scenario, as an election does with a `scale`.
//! The service then does not end as in the run without failures, although nothing is wrong with it.
//! The user's own expectations are evaluated as in any other run.

use super::fault::Case;
use super::requirement::Requirement;
use crate::docker::cli::Failure;
use crate::run::simulation::Simulation;
use crate::state::model::UpdateState;
use crate::swarm::ServiceStatus;

/// Whether a requirement does not count in a run, because a step was refused after a failure, and
/// the service has reached all that the swarm was asked for.
pub(crate) fn exempts_requirement(
    requirement: &Requirement,
    case: &Case,
    run: &Simulation,
) -> bool {
    let (Requirement::Recovers { service } | Requirement::Updated { service }) = requirement else {
        return false;
    };
    let Some(first_fault) = case.faults.first() else {
        return false;
    };

    let mut failed = run.failed_lines().iter();
    let has_refused_step = failed
        .any(|line| line.failure == Some(Failure::Refused) && line.at_ns >= first_fault.at_ns);

    let swarm = run.swarm();
    let service = swarm.kernel.store.service_by_name(service);
    has_refused_step
        && service.is_some_and(|service| {
            let update = service.update_status.as_ref();
            update.is_none_or(|it| it.state == UpdateState::Completed)
                && ServiceStatus::of(swarm, service).is_converged()
        })
}
