//! Renders an explanation as text for terminals.

use std::fmt::Write as _;

use super::{BranchReport, Explanation, NodeReport, PlacementVerdict, Ranked};
use crate::manager::scheduler::placement::Turn;
use crate::state::message::{Message, placement as message};

/// Maximum number of nodes listed; the rest is counted.
const LINE_COUNT_MAX: usize = 40;

/// Renders a whole explanation. `name` is the display name of the task.
pub fn render(explanation: &Explanation, name: &str) -> String {
    let mut out = String::new();
    match &explanation.verdict {
        PlacementVerdict::Placed { hostname, turn, .. } => {
            let _ = writeln!(out, "{name} goes to {hostname}: {}.", why(*turn));
        }
        PlacementVerdict::Confirmed { hostname, .. } => {
            let _ = writeln!(out, "{name} belongs to {hostname}, which can take it.");
        }
        PlacementVerdict::Unplaced { err } => {
            let _ = writeln!(out, "{name} cannot be placed. SwarmKit says:");
            let _ = writeln!(out, "  {err}");
        }
    }
    let _ = writeln!(out, "\nFilter results for each node:");
    for report in explanation.matrix.iter().take(LINE_COUNT_MAX) {
        write_node(&mut out, report, width_of(explanation));
    }
    write_rest(&mut out, explanation.matrix.len(), "nodes");
    if !explanation.branches.is_empty() {
        let _ = writeln!(
            out,
            "\nHow the group was divided by the spread preferences:"
        );
        for branch in explanation.branches.iter().take(LINE_COUNT_MAX) {
            write_branch(&mut out, branch);
        }
        write_rest(&mut out, explanation.branches.len(), "branches");
    }
    if !explanation.ranking.is_empty() {
        let _ = writeln!(
            out,
            "\nSuitable nodes, best first (tasks of the service, all tasks):"
        );
        write_ranking(&mut out, &explanation.ranking);
    }
    if !explanation.remedies.is_empty() {
        let _ = writeln!(out, "\nAny of these would place it:");
        for remedy in &explanation.remedies {
            let _ = writeln!(out, "  - {}", remedy.message());
        }
    }
    out
}

fn width_of(explanation: &Explanation) -> usize {
    explanation
        .matrix
        .iter()
        .map(|report| report.hostname.chars().count())
        .max()
        .unwrap_or(0)
}

fn write_rest(out: &mut String, count: usize, what: &str) {
    if count > LINE_COUNT_MAX {
        let _ = writeln!(out, "  ... and {} {what} more", count - LINE_COUNT_MAX);
    }
}

/// Why a candidate was chosen.
pub fn why(turn: Turn) -> Message {
    match turn {
        Turn::Best => message::best(),
        Turn::NextIsBetter => message::became_better(),
        Turn::Stay => message::still_best(),
        Turn::InTurn => message::in_turn(),
        Turn::OthersAreFull => message::others_are_full(),
    }
}

fn write_node(out: &mut String, report: &NodeReport, width: usize) {
    let _ = write!(out, "  {:width$}  ", report.hostname);
    let Some(first) = report.first_failure() else {
        let _ = writeln!(out, "✓ passes");
        return;
    };
    for (index, filter) in report
        .filters
        .iter()
        .filter(|f| !f.failed.is_empty())
        .enumerate()
    {
        if index > 0 {
            let _ = write!(out, "\n  {:width$}  ", "");
        }
        let counted = if filter.filter == first { "✗" } else { "·" };
        let details: Vec<String> = filter.failed.iter().map(ToString::to_string).collect();
        let _ = write!(
            out,
            "{counted} {}: {}",
            filter.filter.title(),
            details.join("; ")
        );
    }
    let _ = writeln!(out);
}

fn write_branch(out: &mut String, branch: &BranchReport) {
    let indent = "  ".repeat(branch.level + 1);
    let value = if branch.value.is_empty() {
        "(no label)"
    } else {
        &branch.value
    };
    let mark = if branch.has_task { "  ← here" } else { "" };
    let _ = writeln!(
        out,
        "{indent}{value}: has {}, each should have {}; asked for {}, took {}{mark}",
        branch.tasks, branch.target, branch.asked, branch.took
    );
}

fn write_ranking(out: &mut String, ranking: &[Ranked]) {
    let width = ranking
        .iter()
        .map(|ranked| ranked.hostname.chars().count())
        .max()
        .unwrap_or(0);
    let place = |ranked: &Ranked| (ranked.failures, ranked.service_tasks, ranked.active_tasks);
    for (index, ranked) in ranking.iter().take(LINE_COUNT_MAX).enumerate() {
        let before = index.checked_sub(1).map(|before| &ranking[before]);
        if !ranked.is_candidate && before.is_none_or(|before| before.is_candidate) {
            let _ = writeln!(out, "  Also suitable, but ranked too low to be considered:");
        }
        let mark = if ranked.is_chosen { "→" } else { " " };
        let failures = match ranked.failures {
            0 => String::new(),
            count => format!(", {count} recent failures"),
        };
        let is_tie = before.is_some_and(|before| {
            before.is_candidate == ranked.is_candidate && place(before) == place(ranked)
        });
        let tie = if is_tie { "  (tie)" } else { "" };
        let _ = writeln!(
            out,
            "  {mark} {:width$}  {}, {}{failures}{tie}",
            ranked.hostname, ranked.service_tasks, ranked.active_tasks
        );
    }
    write_rest(out, ranking.len(), "nodes");
}

pub use crate::compat::in_manager_scheduler_explain_text::*;
