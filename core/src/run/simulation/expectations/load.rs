//! Compares the limits for each node with its tasks and their reservations.

use super::claims::ClaimReport;
use super::sums::TaskFact;
use super::tally::PlacementTally;
use crate::base::ids::NodeId;
use crate::run::scenario::{Count, Percent};
use crate::state::message::expect as message;
use crate::state::model::{Availability, NodeState};
use crate::swarm::Swarm;

/// The observed values name at most this many nodes.
const NODES_SHOWN: usize = 4;

/// Reports the nodes that break the limits, or all nodes if none does.
pub(super) fn compare(swarm: &Swarm, tally: &PlacementTally, report: &mut ClaimReport) {
    let holds = tally.summary.broken_count == 0;
    report.holds &= holds;
    if !report.has_values() {
        return;
    }
    let newest = tally
        .groups()
        .filter_map(|(name, group)| Some((name, group.members.last_key_value()?)));
    let shown: Vec<_> = newest.filter(|(_, (_, it))| **it == holds).collect();
    for &(name, (&node, _)) in shown.iter().take(NODES_SHOWN) {
        report.value(holds, || {
            let own = look(swarm, tally, node, ClaimReport::with_values());
            message::of_node(name, own.into_message())
        });
    }
    if shown.len() > NODES_SHOWN {
        report.value(holds, || {
            message::more_nodes((shown.len() - NODES_SHOWN) as u64)
        });
    }
}

/// Adds to `report` how one node compares with the limits.
pub(super) fn look(
    swarm: &Swarm,
    tally: &PlacementTally,
    id: NodeId,
    mut report: ClaimReport,
) -> ClaimReport {
    let (Some(limits), Some(node), Some(load)) = (
        &tally.claim.each_node,
        swarm.kernel.store.node(id),
        tally.nodes.get(&Some(id)),
    ) else {
        return report;
    };
    let takes_tasks = node.spec.availability == Availability::Active
        && node.status.state == NodeState::Ready
        && swarm.has_power(node.id);
    // A pattern or a label also matches drained managers and lost nodes, which are not expected to
    // have tasks.
    let wanted = limits.tasks.map(|count| match count {
        _ if takes_tasks || tally.selected_nodes.index.has_name(node.hostname()) => count,
        Count::Exactly(most) => Count::Between {
            at_least: None,
            at_most: Some(most),
        },
        Count::Between { at_most, .. } => Count::Between {
            at_least: None,
            at_most,
        },
    });
    report.count("tasks", wanted, || load.sums.count(TaskFact::Running));
    let offered = node
        .description
        .as_ref()
        .and_then(|it| it.resources.as_ref());
    let offered = offered.map_or([0; 2], |it| [it.cpu_nano, it.memory_bytes]);
    let shares = limits.max_reserved.named().into_iter();
    for (((what, most), reserved), offered) in shares.zip(load.reserved).zip(offered) {
        let Some(most) = most else { continue };
        let share = Percent::of(i64::try_from(reserved).unwrap_or(i64::MAX), offered);
        report.value(share <= most, || message::value(what, &share.to_string()));
    }
    report.word("state", limits.state, &node.status.state);
    report.word("availability", limits.availability, &node.spec.availability);
    report
}
