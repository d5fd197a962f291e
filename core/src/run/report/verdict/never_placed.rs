//! Finds the services whose expectations hold although none of their tasks ever had a node.
//!
//! With a misspelled constraint, "at most one task on a node" is true under every failure.

use super::{AssumptionKind, Verdict};
use crate::base::collections::FlatSet;
use crate::run::scenario::{Claim, Count, Expectation, TaskTotals, When};
use crate::run::simulation::Simulation;
use crate::state::model::{Service, ServiceMode, TaskState};
use crate::state::store::Store;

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

/// Whether a service wants tasks and has never had one on a node, whatever the ties.
pub(crate) fn is_stranded(run: &Simulation, service: &Service) -> bool {
    let swarm = run.swarm();
    let wants_tasks = service.spec.mode != ServiceMode::Replicated { replicas: 0 };
    // With other ties, the tasks of other services might have left room on an eligible node.
    let mut services = swarm.kernel.store.services();
    let may_find_room = swarm.eligible_nodes(service).next().is_some()
        && services.any(|it| was_placed(run, it.name()));
    wants_tasks && !may_find_room && !was_placed(run, service.name())
}

/// Whether an expectation says that a service has no task on a node.
pub(crate) fn is_meant_to_wait(
    run: &Simulation,
    service: &Service,
    expectations: &[Expectation],
) -> bool {
    let store = &run.swarm().kernel.store;
    let claims = expectations.iter().map(|it| &it.claim);
    claims
        .filter(|claim| expects_absence(claim))
        .flat_map(|claim| counted_services(claim, store))
        .any(|it| it.id == service.id)
}

/// Whether a claim asks for no task at all, or also counts those without a node.
pub(crate) fn expects_absence(claim: &Claim) -> bool {
    let is_zero = |count: Option<Count>| count.is_some_and(|it| it.holds(0) && !it.holds(1));
    let in_totals = |totals: &TaskTotals| {
        totals.pending.is_some()
            || totals.desired.is_some()
            || is_zero(totals.running)
            || is_zero(totals.serving)
    };

    match claim.strict() {
        Claim::Service(claim) => in_totals(&claim.totals()),
        Claim::Placement(claim) => {
            claim.total.as_deref().is_some_and(in_totals)
                || is_zero(claim.serving)
                || is_zero(claim.distinct)
        }
        _ => false,
    }
}

/// Returns the services whose tasks a claim counts.
pub(crate) fn counted_services<'s>(claim: &Claim, store: &'s Store) -> Vec<&'s Service> {
    match claim.strict() {
        Claim::Placement(claim) => claim.selected_services(store),
        Claim::Service(claim) if claim.counts_tasks() => {
            let service = store.service_by_name(&claim.service);
            service.into_iter().map(|it| &**it).collect()
        }
        _ => Vec::new(),
    }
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

    /// Leaves a search undecided if one of these services should run, and cannot get a node
    /// whatever the ties. Its `expectations` then hold without a test.
    pub(crate) fn abort_for_stranded(
        &mut self,
        run: &Simulation,
        services: &[&Service],
        expectations: &[Expectation],
    ) {
        for service in services {
            if is_stranded(run, service) && !is_meant_to_wait(run, service, expectations) {
                self.abort(format!(
                    "whether the expectations about {} hold when it runs, because it {}. If that \
                     is intended, expect its `pending` tasks",
                    service.name(),
                    reason(run, service)
                ));
            }
        }
    }
}
