//! Compares the limits for each node with its tasks and their reservations.

use super::claims::ClaimReport;
use super::sums::TaskFact;
use super::tally::{NodeTally, PlacementTally};
use crate::base::ids::NodeId;
use crate::run::scenario::{Count, Percent, ReservedShares};
use crate::state::message::expect as message;
use crate::state::model::{Availability, Node, NodeState};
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

    // Of several nodes with one hostname, the newest counts.
    let shown: Vec<(&str, NodeId)> = tally
        .groups()
        .filter_map(|(name, group)| {
            let (&newest, &is_within_limits) = group.members.last_key_value()?;
            (is_within_limits == holds).then_some((name, newest))
        })
        .collect();

    for &(name, node) in shown.iter().take(NODES_SHOWN) {
        report.value(holds, || {
            let node_report = compare_node(swarm, tally, node, ClaimReport::with_values());
            message::of_node(name, node_report.into_message())
        });
    }
    if shown.len() > NODES_SHOWN {
        report.value(holds, || {
            message::more_nodes((shown.len() - NODES_SHOWN) as u64)
        });
    }
}

/// Adds to `report` how one node compares with the limits.
pub(super) fn compare_node(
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

    let wanted = limits.tasks.map(|count| {
        if is_expected_to_have_tasks(swarm, tally, node) {
            count
        } else {
            upper_bound(count)
        }
    });
    report.count("tasks", wanted, || load.sums.count(TaskFact::Running));

    compare_reservations(node, load, limits.max_reserved, &mut report);

    report.word("state", limits.state, &node.status.state);
    report.word("availability", limits.availability, &node.spec.availability);
    report
}

/// Whether the lower bound on tasks applies to a node. A pattern or a label also matches drained
/// managers and lost nodes, which are expected to have tasks only if they are selected by name.
fn is_expected_to_have_tasks(swarm: &Swarm, tally: &PlacementTally, node: &Node) -> bool {
    let takes_tasks = node.spec.availability == Availability::Active
        && node.status.state == NodeState::Ready
        && swarm.has_power(node.id);
    takes_tasks || tally.selected_nodes.index.has_name(node.hostname())
}

/// Returns a count without its lower bound.
fn upper_bound(count: Count) -> Count {
    let at_most = match count {
        Count::Exactly(exact) => Some(exact),
        Count::Between { at_most, .. } => at_most,
    };
    Count::Between {
        at_least: None,
        at_most,
    }
}

/// Compares the shares of a node's CPUs and memory that its tasks reserve with their limits.
fn compare_reservations(
    node: &Node,
    load: &NodeTally,
    limits: ReservedShares,
    report: &mut ClaimReport,
) {
    let resources = node
        .description
        .as_ref()
        .and_then(|description| description.resources.as_ref());
    let cpu_nano = resources.map_or(0, |it| it.cpu_nano);
    let memory_bytes = resources.map_or(0, |it| it.memory_bytes);

    let mut compare_share = |name: &str, limit: Option<Percent>, reserved: i128, capacity| {
        if let Some(limit) = limit {
            let share = Percent::of(i64::try_from(reserved).unwrap_or(i64::MAX), capacity);
            report.value(share <= limit, || message::value(name, &share.to_string()));
        }
    };
    let [(cpu_name, cpu_limit), (memory_name, memory_limit)] = limits.named();
    compare_share(cpu_name, cpu_limit, load.reserved_cpu_nano, cpu_nano);
    compare_share(
        memory_name,
        memory_limit,
        load.reserved_memory_bytes,
        memory_bytes,
    );
}
