//! Renders an explanation as text for terminals.

use std::fmt::Write as _;

use super::{Explanation, NodeReport, PlacementReason, PlacementRule, PlacementVerdict, Ranked};
use crate::base::text_layout::{left_aligned, width_of};

/// Maximum number of nodes listed; the rest is counted.
const LINE_COUNT_MAX: usize = 40;

/// Renders a decision: first its reason, and then the evidence.
pub(crate) fn render(
    explanation: &Explanation,
    reason: Option<&PlacementReason>,
    name: &str,
) -> String {
    let because = reason.map_or_else(String::new, |it| format!(", because {}", it.message));
    let mut out = match &explanation.verdict {
        PlacementVerdict::Placed { hostname, .. } => {
            format!("{name} goes to {hostname}{because}.\n")
        }
        PlacementVerdict::Confirmed { hostname, .. } => {
            format!("{name} belongs to {hostname}{because}.\n")
        }
        PlacementVerdict::Unplaced { err } => {
            format!("{name} cannot be placed. SwarmKit says:\n  {err}\n")
        }
    };
    if let Some(reason) = reason {
        write_details(&mut out, reason);
    }

    out.push_str("\nFilter results for each node:\n");
    let width = hostname_width(explanation);
    for report in explanation.matrix.iter().take(LINE_COUNT_MAX) {
        write_node(&mut out, report, width);
    }
    write_omitted_nodes(&mut out, explanation.matrix.len());

    if explanation.ranking.len() > 1 {
        out.push_str("\nThe nodes that pass (tasks of the service, all tasks):\n");
        write_ranking(&mut out, &explanation.ranking, reason);
    }

    if !explanation.remedies.is_empty() {
        out.push_str("\nAny of these would place it:\n");
        for remedy in &explanation.remedies {
            let _ = writeln!(out, "  - {}", remedy.message());
        }
    }
    out
}

/// Writes what follows the first sentence of a reason.
pub(crate) fn write_details(out: &mut String, reason: &PlacementReason) {
    for detail in &reason.details {
        let _ = writeln!(out, "{detail}.");
    }
    if let Some(remedy) = &reason.remedy {
        let _ = writeln!(out, "  → {remedy}");
    }
}

fn hostname_width(explanation: &Explanation) -> usize {
    explanation
        .matrix
        .iter()
        .map(|report| width_of(&report.hostname))
        .max()
        .unwrap_or(0)
}

fn write_omitted_nodes(out: &mut String, count: usize) {
    if count > LINE_COUNT_MAX {
        let _ = writeln!(out, "  ... and {} nodes more", count - LINE_COUNT_MAX);
    }
}

fn write_node(out: &mut String, report: &NodeReport, width: usize) {
    let _ = write!(out, "  {}  ", left_aligned(&report.hostname, width));
    let Some(first) = report.first_failure() else {
        let _ = writeln!(out, "✓ passes");
        return;
    };

    let failed_filters = report.filters.iter().filter(|it| !it.failed.is_empty());
    for (index, filter) in failed_filters.enumerate() {
        if index > 0 {
            let _ = write!(out, "\n  {:width$}  ", "");
        }
        // SwarmKit's error text counts a node only under the first filter that it fails.
        let mark = if filter.filter == first { "✗" } else { "·" };
        let details: Vec<String> = filter.failed.iter().map(ToString::to_string).collect();
        let _ = write!(
            out,
            "{mark} {}: {}",
            filter.filter.title(),
            details.join("; ")
        );
    }
    let _ = writeln!(out);
}

/// Lists the chosen node, and then the others with the rule by which they lost.
fn write_ranking(out: &mut String, ranking: &[Ranked], reason: Option<&PlacementReason>) {
    let widths = ranking.iter().map(|it| width_of(&it.hostname));
    let width = widths.max().unwrap_or(0);
    let rivals = reason.map_or(&[][..], |it| &it.rivals);

    let chosen = ranking.iter().filter(|it| it.is_chosen);
    let others = ranking.iter().filter(|it| !it.is_chosen);
    for node in chosen.chain(others).take(LINE_COUNT_MAX) {
        let mark = if node.is_chosen { "→" } else { " " };
        let _ = write!(
            out,
            "  {mark} {}  {}, {}",
            left_aligned(&node.hostname, width),
            node.service_tasks,
            node.active_tasks
        );
        if node.failures > 0 {
            let _ = write!(out, ", {} recent failures", node.failures);
        }

        let rival = rivals.iter().find(|it| it.node == node.hostname);
        out.push_str(match rival.map(|it| it.rule) {
            Some(PlacementRule::Tie) => "  (tie)\n",
            Some(PlacementRule::Turn) => "  (not its turn)\n",
            Some(rule) if rule.is_between_groups() => "  (in another group, so not compared)\n",
            _ => "\n",
        });
    }
    write_omitted_nodes(out, ranking.len());
}
