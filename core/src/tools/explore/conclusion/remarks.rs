//! Sentences that help to read the placements of a counterexample.

use super::counterexample::StoryStep;
use crate::base::collections::FlatMap;
use crate::manager::scheduler::tree::SpreadPreference;
use crate::run::simulation::Simulation;
use crate::state::message::listed;
use crate::state::model::{Availability, Service};
use crate::swarm::Swarm;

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

/// Returns a remark if one of the `named` services starts with an uneven spread, and some nodes lack the label. Readers
/// take such a start for a mistake of the simulator.
pub(crate) fn unlabelled_nodes(swarm: &Swarm, start: &StoryStep, named: &[&str]) -> Option<String> {
    let mut services = named
        .iter()
        .filter_map(|name| swarm.kernel.store.service_by_name(name));
    services.find_map(|it| uneven_spread(swarm, start, it))
}

fn uneven_spread(swarm: &Swarm, start: &StoryStep, service: &Service) -> Option<String> {
    let descriptor = service.spec.task.placement.preferences.first()?;
    let (spread, tasks) = (
        SpreadPreference::parse(descriptor)?,
        start.placement.get(service.name())?,
    );
    let (mut counts, mut unlabelled) = (FlatMap::<&str, usize>::new(), Vec::new());
    for node in swarm.kernel.store.nodes() {
        let own = tasks.iter().flatten().filter(|it| *it == node.hostname());
        match spread.value(node) {
            "" => unlabelled.push(node.hostname()),
            value if node.spec.availability == Availability::Active => {
                *counts.entry(value).or_default() += own.count();
            }
            _ => {}
        }
    }
    let skew = counts.values().max()? - counts.values().min()?;
    (skew > 1 && !unlabelled.is_empty()).then(|| {
        format!(
            "{} is unevenly spread over `{descriptor}`. The scheduler also gives a share to the nodes without that label ({}), even if they cannot take a task.",
            service.name(),
            listed(&unlabelled)
        )
    })
}
