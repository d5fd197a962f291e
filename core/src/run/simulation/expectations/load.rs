//! Compares the limits for each node with its tasks and their reservations.

use super::claims::ClaimReport;
use super::selection::ClaimSubjects;
use crate::base::collections::FlatMap;
use crate::run::scenario::{Count, NodeLimits, Percent, PlacementClaim, SelectorTerm};
use crate::state::message::expect as message;
use crate::state::model::{Availability, Node, NodeState, ResourceAmounts, TaskState};
use crate::swarm::Swarm;

/// The observed values name at most this many nodes.
const NODES_SHOWN: usize = 4;

/// Reports the nodes that break the limits, or all nodes if none does.
pub(super) fn compare(
    swarm: &Swarm,
    claim: &PlacementClaim,
    limits: &NodeLimits,
    subjects: &ClaimSubjects<'_>,
    report: &mut ClaimReport,
) {
    let look = |node: &Node, mut own: ClaimReport| {
        let is_named = claim
            .node_terms()
            .any(|it| it == SelectorTerm::Name(node.hostname()));
        compare_node(swarm, node, limits, is_named, &mut own);
        own
    };
    // A machine that left and rejoined has several nodes; the newest one counts.
    let mut newest = FlatMap::new();
    for node in subjects.nodes() {
        newest.insert(node.hostname(), node);
    }
    let (good, bad): (Vec<&Node>, Vec<&Node>) = newest
        .into_values()
        .partition(|it| look(it, ClaimReport::default()).holds);
    let holds = bad.is_empty();
    let shown = if holds { good } else { bad };
    for node in shown.iter().take(NODES_SHOWN) {
        report.value(holds, || {
            message::of_node(
                node.hostname(),
                look(node, ClaimReport::with_values()).into_message(),
            )
        });
    }
    if shown.len() > NODES_SHOWN {
        report.value(holds, || {
            message::more_nodes((shown.len() - NODES_SHOWN) as u64)
        });
    }
}

fn compare_node(
    swarm: &Swarm,
    node: &Node,
    limits: &NodeLimits,
    is_named: bool,
    report: &mut ClaimReport,
) {
    let tasks = || swarm.kernel.store.tasks_of_node(node.id);
    let takes_tasks = node.spec.availability == Availability::Active
        && node.status.state == NodeState::Ready
        && swarm.has_power(node.id);
    // A pattern or a label also matches drained managers and lost nodes, which are not expected to have tasks.
    let wanted = limits.tasks.map(|count| match count {
        _ if is_named || takes_tasks => count,
        Count::Exactly(most) => Count::Between {
            at_least: None,
            at_most: Some(most),
        },
        Count::Between { at_most, .. } => Count::Between {
            at_least: None,
            at_most,
        },
    });
    report.count("tasks", wanted, || {
        tasks()
            .filter(|it| it.status.state == TaskState::Running)
            .count() as u64
    });
    let offered = node
        .description
        .as_ref()
        .and_then(|it| it.resources.as_ref());
    let offered = offered.map_or([0; 2], |it| [it.cpu_nano, it.memory_bytes]);
    let amounts: [fn(&ResourceAmounts) -> i64; 2] = [|it| it.cpu_nano, |it| it.memory_bytes];
    let shares = limits.max_reserved.named().into_iter();
    for (((what, most), amount), offered) in shares.zip(amounts).zip(offered) {
        let Some(most) = most else { continue };
        // A pending task of a global service has a node, but no room on it yet.
        let reserved = tasks()
            .filter(|it| (TaskState::Assigned..=TaskState::Running).contains(&it.status.state))
            .map(|it| amount(&it.spec.resources.reservations))
            .fold(0, i64::saturating_add);
        let share = Percent::of(reserved, offered);
        report.value(share <= most, || message::value(what, &share.to_string()));
    }
    report.word("state", limits.state, &node.status.state);
    report.word("availability", limits.availability, &node.spec.availability);
}
