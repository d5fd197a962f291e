//! Tasks that fit on no node, and what would place them.

use serde::Serialize;

use super::belongs;
use crate::run::report::stalls;
use crate::run::simulation::Simulation;
use crate::state::message::{Message, check};
use crate::state::model::{NodeState, TaskName};
use crate::swarm::Swarm;
use crate::swarm::local_data::has_local_data;

/// What would help a task that has no node.
#[derive(Default)]
pub(crate) struct PlacementRemedies {
    pub(crate) messages: Vec<Message>,
    /// Whether only other tasks block the task.
    pub(crate) fits_without_others: bool,
}

/// A task that fits on no node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Unplaced {
    /// The name of the task: `shop_web.3`.
    pub task: String,
    /// The reason, in docker's words.
    pub why: String,
    /// Whether the task was already pending before the deployment.
    pub waits_already: bool,
    /// Whether the task may fit in the real cluster, because it is only blocked by tasks whose
    /// placement was guessed.
    pub may_fit: bool,
    /// Changes that would each place the task.
    pub remedies: Vec<String>,
    /// `remedies` as translatable messages.
    pub messages: Vec<Message>,
}

impl Unplaced {
    /// Returns the name of the task's service.
    pub fn service(&self) -> &str {
        TaskName::parse(&self.task).service
    }
}

/// Tasks that wait for a node, of one stack or of all services.
pub(crate) fn unplaced(swarm: &Swarm, stack: Option<&str>) -> Vec<Unplaced> {
    let services = swarm.kernel.store.services();
    services
        .filter(|service| {
            stack.is_none_or(|stack| belongs(&service.spec.annotations.labels, stack))
        })
        .flat_map(|service| stalls::unplaced(swarm, service))
        .map(|(task, why)| Unplaced {
            task,
            why,
            waits_already: false,
            may_fit: false,
            remedies: Vec::new(),
            messages: Vec::new(),
        })
        .collect()
}

/// Returns the changes that would place a task without separating it from its data, and whether
/// only other tasks block it. With `is_node_loss`, the changes have to help while a node is down,
/// so bringing that node back is not offered.
pub(crate) fn remedies(
    simulation: &Simulation,
    task_name: &str,
    is_node_loss: bool,
) -> PlacementRemedies {
    let context = &simulation.swarm().kernel;
    let Some(task) = simulation
        .find_task(task_name)
        .and_then(|it| context.store.task(it.task))
    else {
        return PlacementRemedies::default();
    };
    let Some((_, decision)) = simulation.decision(task.id) else {
        return PlacementRemedies::default();
    };

    // Begin with the advice for the task as a whole, and then add that for single nodes.
    let explanation = decision.explanation;
    let mut messages = Vec::from_iter(decision.reason.remedy);
    for remedy in &explanation.remedies {
        let node = context.store.node(remedy.node);
        let is_down = node.is_some_and(|it| it.status.state == NodeState::Down);
        if is_node_loss && is_down {
            continue;
        }
        messages.push(remedy.message().masked(&context.mask));
    }

    // If no other node can help, suggest storage that the nodes share.
    if messages.is_empty() && is_node_loss && has_local_data(&task.spec, &context.shared_paths) {
        messages.push(check::share_data());
    }
    PlacementRemedies {
        messages,
        fits_without_others: explanation.fits_without_others,
    }
}

/// Returns the tasks that wait for a node, except the tasks in `before`, which were already
/// waiting.
pub(crate) fn newly_unplaced(swarm: &Swarm, before: &[Unplaced]) -> Vec<Unplaced> {
    let mut waiting = unplaced(swarm, None);
    waiting.retain(|new| before.iter().all(|old| old.task != new.task));
    waiting
}
