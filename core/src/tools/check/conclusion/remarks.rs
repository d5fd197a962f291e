//! Sentences that help to read the placements of a counterexample.

use crate::run::simulation::Simulation;

/// Returns the scheduler's reason if a task of one of the `named` services has found no node.
pub(crate) fn pending(run: &Simulation, named: &[&str]) -> Option<String> {
    let store = &run.swarm().kernel.store;
    let services = named.iter().filter_map(|name| store.service_by_name(name));
    let mut tasks = services.flat_map(|service| store.tasks_of_service(service.id));
    let task = tasks.find(|task| task.node_id.is_none() && !task.status.err.is_empty())?;
    Some(format!(
        "{} was pending with \"{}\".",
        store.task_name(task),
        task.shown_error(run.mask())
    ))
}
