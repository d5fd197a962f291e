//! Explains why a task was placed on its node, or why it cannot be placed.
//!
//! Explanations are computed on demand: a copy of the scheduler repeats the decision with an
//! `Observer` that records it. The scheduler itself pays nothing for this, and the two cannot
//! disagree. The result is data: a matrix of nodes and filters with both sides of every comparison,
//! the ranked candidates, the branches of the spread tree, SwarmKit's error text, and the smallest
//! changes that would make an unplaceable task fit. `contest` finds the rule that decided, and
//! [`text`] renders the evidence.

mod contest;
mod reason;
mod recorder;
pub(crate) mod remedy;
pub(crate) mod text;

use serde::Serialize;

use super::Scheduler;
use super::filters::{FilterKind, Mismatch, Pipeline};
use super::placement::Turn;
use crate::base::ids::{NodeId, TaskId};
use crate::state::chance::Chooser;
use crate::state::context::Context;
use crate::state::message;
use contest::TieBreak;
pub(crate) use reason::{NodeTie, TaskDecision};
pub use reason::{PlacementReason, PlacementRule, RivalNode};
use recorder::Recorder;
use remedy::Remedy;

/// A scheduling decision and its reasons.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Explanation {
    /// The task.
    pub task: TaskId,
    /// The decision.
    pub verdict: PlacementVerdict,
    /// The result of every filter for every node, in node order.
    pub matrix: Vec<NodeReport>,
    /// The nodes that passed all filters, best first: candidates, then the others.
    pub ranking: Vec<Ranked>,
    /// The branches of the spread tree that were asked to take tasks, in order.
    pub branches: Vec<BranchReport>,
    /// Changes that would make an unplaceable task fit: the fewest first, and among those the ones
    /// that restore a node.
    pub remedies: Vec<Remedy>,
    /// For an unplaceable task: whether it would fit if other tasks were elsewhere.
    #[serde(skip)]
    pub fits_without_others: bool,
}

/// The decision about a task.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", tag = "verdict")]
#[cfg_attr(feature = "schema", schemars(rename = "Verdict"))]
pub enum PlacementVerdict {
    /// The task is assigned to a node.
    Placed {
        /// The node.
        node: NodeId,
        /// The node's hostname.
        hostname: String,
        /// Why this candidate was chosen.
        turn: Turn,
    },
    /// The task already has a node, and the node can run it.
    Confirmed {
        /// The node.
        node: NodeId,
        /// The node's hostname.
        hostname: String,
    },
    /// The task stays pending.
    Unplaced {
        /// SwarmKit's error text.
        err: String,
    },
}

/// The filter results for one node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct NodeReport {
    /// The node.
    pub node: NodeId,
    /// The node's hostname.
    pub hostname: String,
    /// Every filter that applies to the task, with the comparisons that failed.
    pub filters: Vec<FilterReport>,
}

impl NodeReport {
    /// Whether the node passes all filters.
    pub fn passes(&self) -> bool {
        self.filters.iter().all(|report| report.failed.is_empty())
    }

    /// The filter under which SwarmKit's error text counts the node.
    pub fn first_failure(&self) -> Option<FilterKind> {
        self.filters
            .iter()
            .find(|report| !report.failed.is_empty())
            .map(|report| report.filter)
    }
}

/// The result of one filter for one node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct FilterReport {
    /// The filter.
    pub filter: FilterKind,
    /// The comparisons that failed; empty if the node passes.
    pub failed: Vec<Mismatch>,
}

/// A node that passed all filters, with its sort keys.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Ranked {
    /// The node.
    pub node: NodeId,
    /// The node's hostname.
    pub hostname: String,
    /// Recent failures of the service on the node; 0 below the limit from which they count.
    pub failures: u32,
    /// Active tasks of the service on the node.
    pub service_tasks: u32,
    /// Active tasks on the node.
    pub active_tasks: u32,
    /// The tie-breaker.
    pub rank: u32,
    /// Whether the node was a candidate. Others are in another branch of the spread tree, or were
    /// cut off: each leaf keeps only as many candidates as the group has tasks.
    pub is_candidate: bool,
    /// Whether the task was assigned to this node.
    pub is_chosen: bool,
}

/// A branch of the spread tree that was asked to take tasks.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct BranchReport {
    /// 0 for the first spread preference.
    pub level: usize,
    /// The label value.
    pub value: String,
    /// Tasks of the service in the branch when the round started.
    pub tasks: i64,
    /// The even share of each branch.
    pub target: i64,
    /// How many tasks it was asked to take.
    pub asked: i64,
    /// How many it took.
    pub took: i64,
    /// Whether the explained task is one of them.
    pub has_task: bool,
}

impl Scheduler {
    /// Explains what the scheduler would decide about a task if a round started now. None if the
    /// task is not waiting for a decision.
    pub fn explain(&self, context: &Context, task: TaskId) -> Option<Explanation> {
        Some(self.next_decision(context, task)?.explanation)
    }

    /// Returns what [`Self::explain`] does, with the reason.
    pub(crate) fn next_decision(&self, context: &Context, task: TaskId) -> Option<TaskDecision> {
        if self.pending_preassigned.contains(&task) {
            self.explain_preassigned(context, task)
        } else if self.queue.contains(task) {
            self.clone()
                .explain_round(context, task, self.preassigned(context))
        } else {
            None
        }
    }

    /// Plays a round and records the decision about one task. As in a real round, the
    /// `preassigned` tasks come first and use up resources.
    pub(super) fn explain_round(
        mut self,
        context: &Context,
        task: TaskId,
        mut preassigned: Vec<TaskId>,
    ) -> Option<TaskDecision> {
        let mut ties = context.streams.ties.clone();
        let mut chooser = Chooser {
            is_seeded: context.is_seeded(),
            chance: &mut context.chance.clone(),
            store: &context.store,
            now: context.now,
        };

        self.order_preassigned(&mut preassigned, &mut chooser, &mut ties);
        for id in preassigned {
            if let Some(other) = self.view.known_task(id).cloned() {
                self.try_preassigned(context, &other);
            }
        }

        let tie_break = TieBreak::new(context, self.view.known_task(task)?);
        let mut recorder = Recorder::new(task, context, tie_break);
        self.decide(chooser, &mut ties, &context.ids, &mut recorder);
        recorder.into_decision()
    }

    /// Explains whether the node that a task already has can run it.
    pub(super) fn explain_preassigned(
        &self,
        context: &Context,
        id: TaskId,
    ) -> Option<TaskDecision> {
        let task = self.view.known_task(id).cloned()?;
        let node = task.node_id?;
        let pipeline = Pipeline::new(&task);
        let info = self.view.node(node)?;
        let report = recorder::node_report(&pipeline, &self.view, info, &context.ids);
        let hostname = report.hostname.clone();

        let remedies = if report.passes() {
            Vec::new()
        } else {
            remedy::find(&task, &self.view, &context.ids, Some(node))
        };
        let fits_without_others =
            remedy::fits_without_others(&task, &self.view, &context.ids, Some(node));
        let verdict = match report.first_failure() {
            None => PlacementVerdict::Confirmed { node, hostname },
            Some(kind) => PlacementVerdict::Unplaced {
                // SwarmKit's text says how many nodes fail the filter, and only one was tried.
                err: kind.explain(1),
            },
        };

        let explanation = Explanation {
            task: id,
            verdict,
            matrix: vec![report],
            ranking: Vec::new(),
            branches: Vec::new(),
            remedies,
            fits_without_others,
        };
        Some(explanation.uncontested())
    }
}

impl Explanation {
    /// Returns the hostname of the task's node, unless the task stays pending.
    pub(crate) fn hostname(&self) -> Option<&str> {
        match &self.verdict {
            PlacementVerdict::Placed { hostname, .. }
            | PlacementVerdict::Confirmed { hostname, .. } => Some(hostname),
            PlacementVerdict::Unplaced { .. } => None,
        }
    }

    /// Adds the reason to a decision in which no nodes were compared.
    fn uncontested(self) -> TaskDecision {
        let reason = match &self.verdict {
            PlacementVerdict::Unplaced { err } => {
                PlacementReason::new(PlacementRule::NoNode, message::placement::no_node(err))
            }
            _ => PlacementReason::new(PlacementRule::Global, message::reason::global()),
        };
        TaskDecision {
            explanation: self,
            reason,
            tie: None,
        }
    }
}
