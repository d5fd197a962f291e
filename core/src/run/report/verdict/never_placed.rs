//! Finds the services whose expectations hold although none of their tasks ever had a node.
//!
//! With a misspelled constraint, "at most one task on a node" is true under every failure.

use super::{AssumptionKind, Verdict};
use crate::base::collections::FlatSet;
use crate::run::scenario::{Claim, Expectation, When};
use crate::run::simulation::Simulation;
use crate::state::model::{Service, ServiceMode, TaskState};

/// Returns the services that have had no task on a node so far, and of which an expectation with
/// `always` or `at: end` is true now.
pub(crate) fn services<'r>(run: &'r Simulation, expectations: &[Expectation]) -> Vec<&'r Service> {
    let store = &run.swarm().kernel.store;

    let mut names = FlatSet::new();
    for expectation in expectations {
        if !matches!(expectation.when, When::Always { .. } | When::End) {
            continue;
        }

        let claim = expectation.claim.strict();
        let mut subjects = claim.services();
        if let Claim::Placement(claim) = claim {
            subjects.extend(
                claim
                    .selected_services(store)
                    .into_iter()
                    .map(Service::name),
            );
        }

        subjects.retain(|name| !was_placed(run, name));
        if !subjects.is_empty() && run.holds(claim) {
            names.extend(subjects);
        }
    }

    let services = names.iter().filter_map(|name| store.service_by_name(name));
    services.map(|service| &**service).collect()
}

/// Whether the scheduler has given a node to any task of the service with this name.
pub(crate) fn was_placed(run: &Simulation, name: &str) -> bool {
    let swarm = run.swarm();
    let store = &swarm.kernel.store;
    let Some(service) = store.service_by_name(name) else {
        return false;
    };

    // The task of a global service names its node before the scheduler has found room there.
    let mut tasks = store.tasks_of_service(service.id);
    if tasks.any(|task| task.node_id.is_some() && task.status.state >= TaskState::Assigned) {
        return true;
    }

    // The reaper and scaling down delete tasks, so the store alone cannot tell.
    if swarm.task_ends.newest(service.id).is_some() {
        return true;
    }
    let periods = swarm.degraded_periods();
    let history = periods.availability.of(service.id);
    history.is_some_and(|history| history.has_started)
}

/// Says why a service has no task on a node.
pub(crate) fn reason(run: &Simulation, service: &Service) -> String {
    let store = &run.swarm().kernel.store;
    let mut tasks = store.tasks_of_service(service.id).peekable();
    let has_tasks = tasks.peek().is_some();

    let reason = match tasks.find(|task| !task.status.err.is_empty()) {
        Some(task) => format!("is pending with \"{}\"", task.shown_error(run.mask())),
        None if service.spec.mode == (ServiceMode::Replicated { replicas: 0 }) => {
            return "has 0 replicas".to_owned();
        }
        None if service.spec.mode.is_of_nodes() && !has_tasks => "has no eligible node".to_owned(),
        None => return "has not been scheduled yet".to_owned(),
    };

    // Docker's text does not quote the constraints, where a typo would be.
    match &service.spec.task.placement.constraints[..] {
        [] => reason,
        constraints => {
            let constraints = constraints.join("` and `");
            format!("asks for `{}` and {reason}", run.mask().text(&constraints))
        }
    }
}

impl Verdict {
    /// Adds an assumption that names each of these services, with the reason why it has no node.
    pub(crate) fn note_never_placed(&mut self, run: &Simulation, services: &[&Service]) {
        let subjects = services
            .iter()
            .map(|service| format!("{} {}", service.name(), reason(run, service)));
        self.assume(AssumptionKind::NeverPlaced, subjects);
    }
}
