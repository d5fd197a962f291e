//! Finds the smallest changes that would make an unplaceable task fit.
//!
//! For every node, each failed comparison is turned into possible changes of the node or the
//! service, and the shortest combinations are tried first. Each one is applied to copies of the
//! task and the node and checked with the same filters, so every suggestion is known to satisfy
//! them. How to free a CPU, for example, is left to the user.

use std::sync::Arc;

use serde::Serialize;

use crate::base::collections::StableSort as _;
use crate::base::ids::{IdTexts, NodeId};
use crate::manager::scheduler::filters::{AnyChange, FilterChange as _, Mismatch, Pipeline, Trial};
use crate::manager::scheduler::view::{NodeInfo, SchedulerView};
use crate::state::message::{Message, joined, placement as message};
use crate::state::model::Task;

/// Maximum number of suggestions.
const REMEDY_COUNT_MAX: usize = 5;
/// The same change is suggested for at most this many nodes, which leaves room for other changes.
const NODES_PER_CHANGE_MAX: usize = 3;
/// A limit for nodes that fail many comparisons, where more combinations of changes are useless.
const COMBINATION_COUNT_MAX: usize = 64;

/// A set of changes that makes the task fit.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Remedy {
    /// The changes.
    pub changes: Vec<AnyChange>,
    /// The node that could then run the task.
    pub node: NodeId,
    /// The node's hostname.
    pub hostname: String,
}

impl Remedy {
    /// The changes in words.
    pub fn message(&self) -> Message {
        let changes = self
            .changes
            .iter()
            .map(|change| change.describe(&self.hostname));
        joined(changes, message::changes).expect("a remedy has changes")
    }

    fn restores_node(&self) -> bool {
        matches!(self.changes[..], [AnyChange::Ready(_)])
    }

    fn effort(&self) -> u32 {
        self.changes.iter().map(AnyChange::effort).sum()
    }
}

/// Finds the smallest changes that let a task run on a given node, or on any.
pub(crate) fn find(
    task: &Arc<Task>,
    view: &SchedulerView,
    ids: &IdTexts,
    only: Option<NodeId>,
) -> Vec<Remedy> {
    find_among(task, view, ids, only, &|_| true)
}

/// Like [`find`], but leaves out the remedies that are not allowed before it picks the best.
pub(crate) fn find_among(
    task: &Arc<Task>,
    view: &SchedulerView,
    ids: &IdTexts,
    only: Option<NodeId>,
    is_allowed: &dyn Fn(&Remedy) -> bool,
) -> Vec<Remedy> {
    let mut candidates = candidate_remedies(task, view, ids, only);
    // Fewer changes come first, then bringing a node back, then the least effort.
    candidates.order_by_key(|it| (it.changes.len(), !it.restores_node(), it.effort()));

    let mut remedies: Vec<Remedy> = Vec::new();
    for remedy in candidates {
        if is_new(&remedy, &remedies) && is_allowed(&remedy) && works(task, view, ids, &remedy) {
            remedies.push(remedy);
            if remedies.len() == REMEDY_COUNT_MAX {
                break;
            }
        }
    }
    remedies
}

/// Returns the untested combinations of changes for a given node, or for each.
fn candidate_remedies(
    task: &Task,
    view: &SchedulerView,
    ids: &IdTexts,
    only: Option<NodeId>,
) -> Vec<Remedy> {
    let pipeline = Pipeline::new(task);
    let nodes = match only {
        Some(node) => vec![node],
        None => view.ordered_nodes(),
    };

    let mut candidates = Vec::new();
    for info in nodes.into_iter().filter_map(|node| view.node(node)) {
        let findings = mismatches(&pipeline, view, info, ids);
        for changes in combinations(&findings, task, info) {
            candidates.push(Remedy {
                changes,
                node: info.node.id,
                hostname: info.node.hostname().to_owned(),
            });
        }
    }
    candidates
}

/// Whether a remedy adds something to those that are suggested already.
fn is_new(remedy: &Remedy, suggested: &[Remedy]) -> bool {
    let with_same_changes = || suggested.iter().filter(|it| it.changes == remedy.changes);
    // A change of the service alone gives the same message for every node.
    with_same_changes().count() < NODES_PER_CHANGE_MAX
        && with_same_changes().all(|other| other.message() != remedy.message())
}

/// The failed comparisons of all filters for a node.
fn mismatches(
    pipeline: &Pipeline,
    view: &SchedulerView,
    info: &NodeInfo,
    ids: &IdTexts,
) -> Vec<Mismatch> {
    pipeline
        .findings(view, info, ids)
        .into_iter()
        .flat_map(|(_, findings)| findings)
        .collect()
}

/// Whether a given node, or any, lacks nothing for a task but what other tasks hold there.
pub(crate) fn fits_without_others(
    task: &Task,
    view: &SchedulerView,
    ids: &IdTexts,
    only: Option<NodeId>,
) -> bool {
    let pipeline = Pipeline::new(task);
    let would_fit = |info: &NodeInfo| {
        let by_filter = pipeline.findings(view, info, ids);
        let mut findings = by_filter.iter().flat_map(|(_, findings)| findings);
        findings.all(|finding| {
            let changes = finding.changes(task, info);
            changes.iter().any(AnyChange::moves_others)
        })
    };

    view.ordered_nodes()
        .into_iter()
        .filter(|&node| only.is_none_or(|only| only == node))
        .filter_map(|node| view.node(node))
        .any(would_fit)
}

/// All combinations of changes that fix every failed comparison of a node.
fn combinations(findings: &[Mismatch], task: &Task, info: &NodeInfo) -> Vec<Vec<AnyChange>> {
    let mut lists: Vec<Vec<AnyChange>> = vec![Vec::new()];
    for finding in findings {
        let alternatives = finding.changes(task, info);
        let longer = lists.iter().flat_map(|list| {
            alternatives.iter().map(move |change| {
                let mut list = list.clone();
                if !list.contains(change) {
                    list.push(change.clone());
                }
                list
            })
        });
        lists = longer.collect();
        lists.truncate(COMBINATION_COUNT_MAX);
    }
    lists.retain(|list| !list.is_empty());
    lists
}

/// Whether the changes make the node pass all filters.
fn works(task: &Arc<Task>, view: &SchedulerView, ids: &IdTexts, remedy: &Remedy) -> bool {
    let Some(info) = view.node(remedy.node) else {
        return false;
    };
    let mut trial = Trial::new(task, info);
    for change in &remedy.changes {
        change.apply(&mut trial);
    }
    let (task, info) = trial.finish();
    Pipeline::new(&task)
        .first_failure(view, &info, ids)
        .is_none()
}
