//! Lists the ways in which outages and maintenance can overlap.

use crate::base::collections::FlatSet;
use crate::base::diagnostic::{Code, Diagnostic, Diagnostics};
use crate::base::ids::NodeId;
use crate::run::scenario::{Operation, OperationFilter, OperationKind};
use crate::state::model::NodeRole;
use crate::swarm::Swarm;
use crate::tools::advice::rehearse::nodes_named;

/// The most overlaps of a cluster. Each state of a search has an entry for each of them.
const OVERLAP_COUNT_MAX: usize = 20_000;

/// An outage or a maintenance, with the nodes that it takes away.
struct OverlapPart<'o> {
    operation: &'o Operation,
    nodes: FlatSet<NodeId>,
    has_manager: bool,
}

impl<'o> OverlapPart<'o> {
    fn new(swarm: &Swarm, operation: &'o Operation) -> Self {
        let nodes = || nodes_named(swarm, &operation.subject);
        Self {
            operation,
            nodes: nodes().map(|node| node.id).collect(),
            has_manager: nodes().any(|node| node.role == NodeRole::Manager),
        }
    }

    /// Returns why this part cannot overlap with one that ends before it.
    fn conflict_with(&self, earlier: &Self) -> Option<&'static str> {
        let is_manager_down = self.has_manager && self.operation.kind == OperationKind::Outage;
        if self.nodes.iter().any(|node| earlier.nodes.contains(node)) {
            Some("a node is named twice")
        } else if is_manager_down && earlier.operation.kind == OperationKind::Maintain {
            Some("a maintenance needs the managers to end, so name their outage first")
        } else {
            None
        }
    }
}

/// Adds each overlap of the outages and maintenance among `operations` that `filter` allows, the
/// smallest first. Fails if they are too many.
pub(super) fn add(
    operations: &mut Vec<Operation>,
    swarm: &Swarm,
    filter: &OperationFilter,
) -> Result<(), Diagnostics> {
    if filter.at_once() < 2 {
        return Ok(());
    }

    // A machine that has yet to join has no node.
    let parts: Vec<OverlapPart<'_>> = operations
        .iter()
        .filter(|operation| operation.can_overlap())
        .map(|operation| OverlapPart::new(swarm, operation))
        .filter(|part| !part.nodes.is_empty())
        .collect();

    let mut overlaps = Vec::new();
    let mut shorter: Vec<Vec<&OverlapPart<'_>>> = parts.iter().map(|part| vec![part]).collect();
    for _ in 1..filter.at_once().min(parts.len()) {
        let mut longer = Vec::new();
        for earlier in &shorter {
            let fitting = parts
                .iter()
                .filter(|part| earlier.iter().all(|it| part.conflict_with(it).is_none()));
            longer.extend(fitting.map(|part| [&earlier[..], &[part]].concat()));

            if overlaps.len() + longer.len() > OVERLAP_COUNT_MAX {
                return Err(too_many(filter).into());
            }
        }

        for list in &longer {
            overlaps.push(Operation::overlap(
                list.iter().map(|it| it.operation.clone()),
            ));
        }
        shorter = longer;
    }

    overlaps.retain(|overlap| !filter.excepts(overlap) && !filter.named().any(|it| it == overlap));
    operations.extend(overlaps);
    Ok(())
}

fn too_many(filter: &OperationFilter) -> Diagnostic {
    let message = format!(
        "with {} failures at once, outages and maintenance can overlap in more than \
         {OVERLAP_COUNT_MAX} ways: allow fewer at once, or name fewer nodes with `only`",
        filter.at_once()
    );
    Diagnostic::new(Code::Limit, filter.at_once_span(), message)
}

/// Checks that operations can overlap, and end in this order. The error says why they cannot.
pub(super) fn check_parts(swarm: &Swarm, operations: &[Operation]) -> Result<(), String> {
    let parts: Vec<OverlapPart<'_>> = operations
        .iter()
        .map(|operation| OverlapPart::new(swarm, operation))
        .collect();

    for (index, part) in parts.iter().enumerate() {
        if let Some(why) = parts[..index].iter().find_map(|it| part.conflict_with(it)) {
            return Err(why.to_owned());
        }
    }
    Ok(())
}
