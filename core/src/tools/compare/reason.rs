//! Why the scheduler places the same task on different nodes in two runs.

use serde::Serialize;

use super::Both;
use crate::base::ids::TaskId;
use crate::base::time::SimTime;
use crate::manager::scheduler::explain::{Explanation, PlacementVerdict, Ranked, text};
use crate::manager::scheduler::filters::Mismatch;
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::{RunOptions, Simulation};
use crate::state::chance::{ChoiceFate, ChoiceKind};
use crate::state::context::Ties;
use crate::state::message::{Message, joined, placement as message};
use crate::state::model::TaskName;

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

/// A task that was placed differently, with the time of the decision and the ID of the task in each run.
pub(super) struct DivergedTask {
    pub(super) name: String,
    pub(super) decisions: Both<(SimTime, TaskId)>,
}

/// Explains the scheduler's decision in each run. Repeats both runs up to the decision, so no state has to be kept.
pub(super) fn explain(
    placed: DivergedTask,
    scenarios: &Both<&ParsedScenario>,
    options: &RunOptions,
) -> Option<PlacementDifference> {
    let asked = placed.decisions.zip(*scenarios);
    let Both { a, b } = asked.map(|((at, task), scenario)| decided(scenario, at, task, options));
    let decided = Both { a: a?, b: b? };
    let whys = decided.as_ref().map(|it| &it.0);
    let nodes = whys.map(node);
    let others = Both {
        a: nodes.b,
        b: nodes.a,
    };
    let all = decided.as_ref().zip(others);
    let reasons = all.map(|((why, tie), other)| reason(why, other, *tie));
    let decisions = placed.decisions.zip(nodes).zip(reasons);
    Some(PlacementDifference {
        task: placed.name,
        decisions: decisions.map(|(((at_ns, _), node), message)| Decision {
            at_ns,
            node: node.map(str::to_owned),
            why: message.to_string(),
            message,
        }),
    })
}

/// Says how a tie with a node is broken.
type TieMessage = fn(&str) -> Message;

fn decided(
    scenario: &ParsedScenario,
    at: SimTime,
    task: TaskId,
    options: &RunOptions,
) -> Option<(Explanation, TieMessage)> {
    let options = RunOptions {
        forget_past: true,
        ..options.clone()
    };
    // Starting cannot fail here, because the comparison has already simulated this scenario.
    let mut simulation = Simulation::start(scenario, &options).ok()?;
    simulation.run_until(SimTime(at.0.saturating_sub(1)));
    let next = simulation.clone().explain_next(task, at);
    simulation.run_until(at);
    let explanation = next.or_else(|| simulation.explain(task).map(|(_, it)| it))?;
    let tie = match scenario.ties {
        _ if has_chosen_nodes(&simulation, task) => message::tie_by_choice,
        Ties::ByName => message::tie_by_name,
        Ties::Seeded => message::tie_by_chance,
    };
    Some((explanation, tie))
}

/// Whether the scenario's `choices` have ordered the nodes for the service of a task. The node that they give one task
/// is also what leaves the others for the rest.
fn has_chosen_nodes(simulation: &Simulation, task: TaskId) -> bool {
    let context = &simulation.swarm().kernel;
    let service = (context.store.task(task)).and_then(|it| context.store.service(it.service_id?));
    let is_own =
        |of: &str| service.is_some_and(|it| [of, TaskName::parse(of).service].contains(&it.name()));
    context.chance.fates().any(|(choice, fate)| {
        matches!(choice.kind, ChoiceKind::Node | ChoiceKind::NodeOrder)
            && *fate == ChoiceFate::Followed
            && choice.seed().is_none()
            && choice.of.as_deref().is_none_or(is_own)
    })
}

fn node(why: &Explanation) -> Option<&str> {
    match &why.verdict {
        PlacementVerdict::Placed { hostname, .. }
        | PlacementVerdict::Confirmed { hostname, .. } => Some(hostname),
        PlacementVerdict::Unplaced { .. } => None,
    }
}

/// Why a task is placed on its node and not on that of the other run.
fn reason(why: &Explanation, other: Option<&str>, tie: TieMessage) -> Message {
    let failure = other.and_then(|other| failure(why, other));
    let (own, turn) = match &why.verdict {
        PlacementVerdict::Placed { hostname, turn, .. } => (hostname.as_str(), *turn),
        PlacementVerdict::Confirmed { hostname, .. } => return message::belongs_to(hostname),
        PlacementVerdict::Unplaced { err } => {
            return failure.unwrap_or_else(|| message::no_node(err));
        }
    };
    let Some(other) = other else {
        return message::can_take();
    };
    if let Some(failure) = failure {
        return failure;
    }
    let ranked = |name: &str| why.ranking.iter().find(|ranked| ranked.hostname == name);
    let better = ranked(own).zip(ranked(other)).and_then(|(own, other)| {
        let is_elsewhere = !other.is_candidate && !why.branches.is_empty();
        if is_elsewhere {
            Some(message::other_branch(&other.hostname))
        } else {
            better(own, other, tie)
        }
    });
    better.unwrap_or_else(|| text::why(turn))
}

/// Why a node cannot take the task; `None` if it can.
fn failure(why: &Explanation, name: &str) -> Option<Message> {
    let Some(report) = why.matrix.iter().find(|report| report.hostname == name) else {
        return Some(message::no_such_node(name));
    };
    let mut filters = report.filters.iter();
    let filter = filters.find(|filter| !filter.failed.is_empty())?;
    let reasons = joined(
        filter.failed.iter().map(Mismatch::message),
        message::reasons,
    )?;
    Some(message::cannot_take(name, reasons))
}

/// Returns why the scheduler prefers `own` to `other`: fewer failures, fewer tasks, or a tie-break. Returns `None` if
/// `other` has the better counts.
fn better(own: &Ranked, other: &Ranked, tie: TieMessage) -> Option<Message> {
    type FewerTasksMessage = fn(u64, &str, u64) -> Message;
    let compared: [(u32, u32, FewerTasksMessage); 3] = [
        (own.failures, other.failures, message::fewer_failures),
        (
            own.service_tasks,
            other.service_tasks,
            message::fewer_service_tasks,
        ),
        (own.active_tasks, other.active_tasks, message::fewer_tasks),
    ];
    let decisive = compared.into_iter().find(|(own, other, _)| own != other);
    match decisive {
        Some((own, its, fewer)) => {
            (own < its).then(|| fewer(own.into(), &other.hostname, its.into()))
        }
        None => Some(tie(&other.hostname)),
    }
}
