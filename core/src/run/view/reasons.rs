//! The scheduler's explanation of a placement, for the playground.

use std::fmt::Write as _;

use serde::Serialize;

use crate::base::collections::StableSort as _;
use crate::base::ids::TaskId;
use crate::manager::scheduler::explain::remedy::Remedy;
use crate::manager::scheduler::explain::{
    BranchReport, NodeReport, PlacementReason, Ranked, TaskDecision,
};
use crate::manager::scheduler::filters::{FilterChange as _, FilterKind, Mismatch, UpdateFlag};
use crate::run::simulation::Simulation;
use crate::shell::quoted;
use crate::state::message::Message;

/// Why a task was placed on its node, or on none.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct PlacementReasons {
    /// The time of the decision in nanoseconds; the current time for a task that waits.
    pub at_ns: u64,
    /// The node of the task, if it has one.
    pub node: Option<String>,
    /// Why this node was chosen, or SwarmKit's error about a task that fits on no node.
    pub verdict: String,
    /// `verdict` in structured form.
    pub message: Message,
    /// The names of the filters that apply to the task, in the order in which they run.
    pub filters: Vec<String>,
    /// `filters` in structured form.
    pub filter_messages: Vec<Message>,
    /// The results of the filters for each node.
    pub matrix: Vec<WhyNode>,
    /// The nodes that passed all filters: first the candidates, then the others, each best first.
    pub ranking: Vec<WhyRank>,
    /// How the spread preferences distributed the task group.
    pub branches: Vec<WhyBranch>,
    /// The smallest changes that would place the task.
    pub remedies: Vec<WhyRemedy>,
}

/// Why a task was placed on its node, or on none, with the rule that decided.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Why"))]
#[non_exhaustive]
pub struct DecisionView {
    /// The verdict, the filters and the counts.
    #[serde(flatten)]
    pub evidence: PlacementReasons,
    /// The rule that decided.
    pub reason: PlacementReason,
}

/// A change that would place the task.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct WhyRemedy {
    /// The change as text.
    pub text: String,
    /// `text` in structured form.
    pub message: Message,
    /// The docker command that makes the change, if a single one can.
    pub line: Option<String>,
}

/// The results of the filters for a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct WhyNode {
    /// The node's hostname.
    pub name: String,
    /// The failed checks of each filter as text; empty for filters that the node passes.
    pub failed: Vec<Vec<String>>,
    /// `failed` in structured form.
    pub findings: Vec<Vec<Message>>,
    /// The index of the filter under which SwarmKit's error text counts the node.
    pub counted_under: Option<u32>,
}

/// A node that passed all filters.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct WhyRank {
    /// The node's hostname.
    pub name: String,
    /// Recent failures of the service on the node, if there are enough to affect the ranking.
    pub failures: u32,
    /// Active tasks of the service on the node.
    pub service_tasks: u32,
    /// Active tasks on the node.
    pub active_tasks: u32,
    /// Whether the node was a candidate.
    pub is_candidate: bool,
    /// Whether the task was placed on the node.
    pub is_chosen: bool,
}

/// A branch of the tree of spread preferences.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct WhyBranch {
    /// The branch's depth in the tree, which is 0 for the first spread preference.
    pub level: u32,
    /// The label value of the branch.
    pub value: String,
    /// The number of tasks of the service in the branch before the decision.
    pub tasks: i64,
    /// The number of tasks that the scheduler aims to have in this branch and in each of its
    /// siblings.
    pub target: i64,
    /// The number of tasks the branch was asked to take.
    pub asked: i64,
    /// The number of tasks the branch took.
    pub took: i64,
    /// Whether the branch took the task that is being explained.
    pub has_task: bool,
}

/// Explains the placement of a task at the current time. Absent if the scheduler never decided
/// about it.
pub fn of(simulation: &Simulation, task: TaskId) -> Option<PlacementReasons> {
    Some(with_rule(simulation, task)?.evidence)
}

/// Returns what [`of`] does, with the rule that decided.
pub fn with_rule(simulation: &Simulation, task: TaskId) -> Option<DecisionView> {
    let (at, decision) = simulation.decision(task)?;
    let store = &simulation.swarm().kernel.store;
    let service = store
        .task(task)
        .and_then(|task| store.service(task.service_id?))
        .map_or("", |service| service.name());

    Some(DecisionView {
        evidence: placement_reasons(at.as_nanos(), &decision, service),
        reason: decision.reason,
    })
}

/// Returns the `docker node update` or `docker service update` command that applies `remedy`, or
/// `None` if no single command can.
fn remedy_command(remedy: &Remedy, service: &str) -> Option<String> {
    let mut flags = String::new();
    let mut subjects = Vec::new();
    for change in &remedy.changes {
        let UpdateFlag {
            subject,
            name,
            value,
        } = change.flag()?;
        let _ = write!(flags, "--{name} {} ", quoted(&value));
        subjects.push(subject);
    }

    subjects.dedup();
    let name = match subjects[..] {
        ["node"] => &remedy.hostname,
        ["service"] => service,
        _ => return None,
    };
    Some(format!(
        "docker {} update {flags}{}",
        subjects[0],
        quoted(name)
    ))
}

/// Converts the scheduler's decision about a task of `service` for the playground. Each message is
/// given both as English text and in structured form.
fn placement_reasons(at_ns: u64, decision: &TaskDecision, service: &str) -> PlacementReasons {
    let explanation = &decision.explanation;
    let message = decision.reason.message.clone();

    let filters = applied_filters(&explanation.matrix);
    let filter_messages: Vec<Message> = filters.iter().map(|filter| filter.title()).collect();

    let matrix = explanation
        .matrix
        .iter()
        .map(|report| WhyNode::new(report, &filters));
    let remedies = explanation
        .remedies
        .iter()
        .map(|remedy| WhyRemedy::new(remedy, service));
    PlacementReasons {
        at_ns,
        node: explanation.hostname().map(str::to_owned),
        verdict: message.to_string(),
        message,
        matrix: matrix.collect(),
        ranking: explanation.ranking.iter().map(WhyRank::new).collect(),
        branches: explanation.branches.iter().map(WhyBranch::new).collect(),
        remedies: remedies.collect(),
        filters: texts(&filter_messages),
        filter_messages,
    }
}

/// Returns the filters that were applied to any node, which are the columns of the matrix. Sorting
/// puts them in the order in which they run.
fn applied_filters(nodes: &[NodeReport]) -> Vec<FilterKind> {
    let reports = nodes.iter().flat_map(|node| &node.filters);
    let mut filters: Vec<_> = reports.map(|report| report.filter).collect();
    filters.order();
    filters.dedup();
    filters
}

impl WhyNode {
    fn new(report: &NodeReport, filters: &[FilterKind]) -> Self {
        let mismatches =
            |filter: &FilterKind| match report.filters.iter().find(|it| it.filter == *filter) {
                Some(result) => result.failed.iter().map(Mismatch::message).collect(),
                None => Vec::new(),
            };
        let findings: Vec<Vec<Message>> = filters.iter().map(mismatches).collect();

        let first_failure = report.first_failure();
        let counted_under = filters.iter().position(|it| Some(*it) == first_failure);
        Self {
            name: report.hostname.clone(),
            failed: findings.iter().map(|failed| texts(failed)).collect(),
            findings,
            counted_under: counted_under.map(saturated),
        }
    }
}

impl WhyRank {
    fn new(ranked: &Ranked) -> Self {
        Self {
            name: ranked.hostname.clone(),
            failures: ranked.failures,
            service_tasks: ranked.service_tasks,
            active_tasks: ranked.active_tasks,
            is_candidate: ranked.is_candidate,
            is_chosen: ranked.is_chosen,
        }
    }
}

impl WhyBranch {
    fn new(branch: &BranchReport) -> Self {
        Self {
            level: saturated(branch.level),
            value: branch.value.clone(),
            tasks: branch.tasks,
            target: branch.target,
            asked: branch.asked,
            took: branch.took,
            has_task: branch.has_task,
        }
    }
}

impl WhyRemedy {
    fn new(remedy: &Remedy, service: &str) -> Self {
        let message = remedy.message();
        Self {
            text: message.to_string(),
            message,
            line: remedy_command(remedy, service),
        }
    }
}

fn saturated(index: usize) -> u32 {
    u32::try_from(index).unwrap_or(u32::MAX)
}

/// Renders messages as English text.
fn texts(messages: &[Message]) -> Vec<String> {
    messages.iter().map(ToString::to_string).collect()
}
