//! Why the scheduler places the same task on different nodes in two runs.

use serde::Serialize;

use super::Both;
use crate::base::ids::TaskId;
use crate::base::time::SimTime;
use crate::manager::scheduler::explain::{PlacementVerdict, TaskDecision};
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::{RunOptions, Simulation};
use crate::state::message::{Message, placement as message};

/// A task that the scheduler places differently in two runs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Placement"))]
pub struct PlacementDifference {
    /// The name of the task: `web.3`.
    pub task: String,
    /// The decision in each run.
    #[serde(flatten)]
    pub decisions: Both<Decision>,
}

/// A decision of the scheduler about a task.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Decision {
    /// The time of the decision.
    #[cfg_attr(feature = "schema", schemars(with = "u64"))]
    pub at_ns: SimTime,
    /// The chosen node; none if the task has to wait.
    pub node: Option<String>,
    /// Why the scheduler chose this node and not that of the other run.
    pub why: String,
    /// `why` as a translatable message.
    pub message: Message,
}

/// A task that was placed differently, with the time of the decision and the ID of the task in each
/// run.
pub(super) struct DivergedTask {
    pub(super) name: String,
    pub(super) decisions: Both<(SimTime, TaskId)>,
}

/// Explains the scheduler's decision in each run. Repeats both runs up to the decision, so no state
/// has to be kept.
pub(super) fn explain(
    task: DivergedTask,
    scenarios: &Both<&ParsedScenario>,
    options: &RunOptions,
) -> Option<PlacementDifference> {
    let (at_a, task_a) = task.decisions.a;
    let (at_b, task_b) = task.decisions.b;
    let in_a = replay(scenarios.a, at_a, task_a, options)?;
    let in_b = replay(scenarios.b, at_b, task_b, options)?;

    Some(PlacementDifference {
        task: task.name,
        decisions: Both {
            a: contrast(at_a, &in_a, &in_b),
            b: contrast(at_b, &in_b, &in_a),
        },
    })
}

fn replay(
    scenario: &ParsedScenario,
    at: SimTime,
    task: TaskId,
    options: &RunOptions,
) -> Option<TaskDecision> {
    let options = RunOptions {
        forget_past: true,
        ..options.clone()
    };
    // Starting cannot fail here, because the comparison has already simulated this scenario.
    let mut simulation = Simulation::start(scenario, &options).ok()?;
    if let Some(decision) = simulation.replay().placement(task, at) {
        return Some(decision);
    }

    // In this run the task may only be waiting, without a round of the scheduler at that time.
    simulation.run_until(at);
    simulation.decision(task).map(|(_, decision)| decision)
}

/// Says why a task is on its node, and not on that of the other run.
fn contrast(at_ns: SimTime, decision: &TaskDecision, other: &TaskDecision) -> Decision {
    let message = match (&decision.explanation.verdict, other.explanation.hostname()) {
        (PlacementVerdict::Confirmed { hostname, .. }, _) => message::belongs_to(hostname),
        (_, Some(other_node)) => decision.against(other_node),
        (PlacementVerdict::Placed { .. }, None) => message::can_take(),
        (PlacementVerdict::Unplaced { .. }, None) => decision.reason.message.clone(),
    };
    Decision {
        at_ns,
        node: decision.explanation.hostname().map(str::to_owned),
        why: message.to_string(),
        message,
    }
}
