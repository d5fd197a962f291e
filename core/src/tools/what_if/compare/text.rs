//! Renders a comparison as text.

use std::fmt::Write as _;

use super::{Both, Comparison, Parting, PlacementDifference, ScenarioChange};
use crate::base::time::SimTime;
use crate::run::report::document::write_parts;
use crate::run::report::timeline::TimelineEntry;
use crate::state::message::listed;

/// The maximum number of listed differences between the scenarios, and of listed common findings.
const CHANGE_COUNT_MAX: usize = 8;
/// The maximum number of lines of each run where the two diverge.
const LINE_COUNT_MAX: usize = 6;
const WIDTH: usize = 100;

/// Renders a comparison. `names` are the names of the two runs.
pub fn render(comparison: &Comparison, names: Both<&str>) -> String {
    let mut text = format!("A  {}\nB  {}\n", names.a, names.b);
    write_answer(&mut text, comparison);
    write_changes(&mut text, &comparison.changes);
    if comparison.is_same() {
        write_fingerprints(&mut text, comparison);
    } else {
        write_differences(&mut text, comparison);
    }
    write_deciding_bugs(&mut text, comparison);
    write_common_findings(&mut text, comparison);
    text
}

/// Names the bugs of Docker that have decided only one of the runs.
fn write_deciding_bugs(text: &mut String, comparison: &Comparison) {
    let Both { a, b } = &comparison.verdicts;
    for (name, own, other) in [("A", a, b), ("B", b, a)] {
        let bugs = own.deciding_bugs.iter();
        for bug in bugs.filter(|it| !other.deciding_bugs.contains(it)) {
            let _ = writeln!(
                text,
                "\nOnly {name} is decided by a bug of Docker:\n  {bug}"
            );
        }
    }
}

fn write_changes(text: &mut String, changes: &[ScenarioChange]) {
    if changes.is_empty() {
        return;
    }
    text.push_str("\nHow the scenarios differ:\n");
    for change in changes.iter().take(CHANGE_COUNT_MAX) {
        let _ = writeln!(text, "  {change}");
    }
    write_omitted_count(text, changes.len(), CHANGE_COUNT_MAX);
}

/// Writes whether two runs without a difference also have the same fingerprint.
fn write_fingerprints(text: &mut String, comparison: &Comparison) {
    let Both { a, b } = comparison.fingerprints;
    let _ = if a == b {
        writeln!(text, "\nIdentical, event by event: fingerprint {a}")
    } else {
        writeln!(
            text,
            "\nThe same events happen at the same times. Only IDs and output can differ: \
             fingerprints {a} and {b}"
        )
    };
}

/// Writes where the two runs diverge, and how their results differ.
fn write_differences(text: &mut String, comparison: &Comparison) {
    let diverged_at = first_difference_at(comparison);
    match diverged_at {
        Some(at) => write_divergence(text, comparison, at),
        None => write_agreement(text, comparison),
    }

    let parts = comparison.outcomes.differing_parts();
    let heading = if parts.is_empty() {
        "No result differs."
    } else if diverged_at.is_some() {
        "Results:"
    } else {
        "Different results:"
    };
    let _ = writeln!(text, "\n{heading}");
    write_parts(text, &mut parts.iter(), "  ", WIDTH);

    if !comparison.same.is_empty() {
        let _ = writeln!(text, "\nThe same: {}", listed(&comparison.same));
    }
}

/// Writes a sentence on the most important difference between the results of the two runs, if there
/// is one.
fn write_answer(text: &mut String, comparison: &Comparison) {
    let Some(row) = comparison.outcomes.rows.first().filter(|it| it.differs) else {
        return;
    };
    if let [a, b] = &row.cells[..] {
        let _ = writeln!(
            text,
            "\nThe main difference is in \"{}\". A: {}. B: {}.",
            row.title, a.value, b.value
        );
    }
}

/// Writes the findings that both runs have. If the texts of a finding differ, writes both.
fn write_common_findings(text: &mut String, comparison: &Comparison) {
    let Both { a, b } = &comparison.verdicts;
    let mut common = Vec::new();
    for in_a in &a.findings {
        let in_b = b.findings.iter().find(|it| {
            it.kind_and_subject() == in_a.kind_and_subject() && it.severity == in_a.severity
        });
        match in_b {
            Some(in_b) if in_a.text == in_b.text => common.push(in_a.text.clone()),
            Some(in_b) => common.push(format!("A: {}\n    B: {}", in_a.text, in_b.text)),
            None => {}
        }
    }
    if common.is_empty() {
        return;
    }

    text.push_str("\nIn both runs:\n");
    for finding in common.iter().take(CHANGE_COUNT_MAX) {
        let _ = writeln!(text, "  ! {finding}");
    }
    write_omitted_count(text, common.len(), CHANGE_COUNT_MAX);
}

fn write_omitted_count(text: &mut String, count: usize, shown_count: usize) {
    if count > shown_count {
        let _ = writeln!(text, "  and {} more", count - shown_count);
    }
}

/// Returns when the actions or the events of the two runs first differ, if they do.
fn first_difference_at(comparison: &Comparison) -> Option<SimTime> {
    std::iter::once(&comparison.done)
        .chain(&comparison.shifted)
        .chain(&comparison.parting)
        .flat_map(|lines| lines.a.iter().chain(&lines.b))
        .map(|line| line.at)
        .min()
}

fn write_agreement(text: &mut String, comparison: &Comparison) {
    let Both { a, b } = comparison.ended_at_ns;
    let ending = if a == b { "" } else { ", until one run ends" };
    let _ = writeln!(
        text,
        "\nThe swarm has the same events at the same times{ending}."
    );
}

/// Writes how the two runs diverge, beginning `at` a moment.
fn write_divergence(text: &mut String, comparison: &Comparison, at: SimTime) {
    let Comparison {
        done: actions,
        shifted,
        parting,
        placement,
        ..
    } = comparison;

    let _ = writeln!(text, "\nEverything is the same before {at}.");
    if !(actions.a.is_empty() && actions.b.is_empty()) {
        text.push_str("\nDifferent actions:\n");
        write_lines(text, actions);
    }
    if let Some(shifted) = shifted {
        text.push_str("\nThe first event whose time differs:\n");
        write_lines(text, shifted);
    }
    if let Some(parting) = parting {
        text.push_str("\nThe first difference:\n");
        write_lines(text, parting);
    }
    if let Some(placement) = placement {
        write_placement(text, placement);
    }
}

fn write_placement(text: &mut String, placement: &PlacementDifference) {
    let _ = writeln!(text, "\nWhy {} goes elsewhere:", placement.task);
    let Both { a, b } = &placement.decisions;
    for (name, decision) in [("A", a), ("B", b)] {
        let node = decision.node.as_deref().unwrap_or("nowhere");
        let at = decision.at_ns.to_string();
        let _ = writeln!(text, "  {name} {at:>9}  {node}: {}", decision.why);
    }
}

fn write_lines(text: &mut String, parting: &Parting) {
    for (name, lines) in [("A", &parting.a), ("B", &parting.b)] {
        for entry in lines.iter().take(LINE_COUNT_MAX) {
            write_entry(text, name, entry);
        }
        write_omitted_count(text, lines.len(), LINE_COUNT_MAX);
    }
}

/// Writes an entry of the timeline. Only its first row has the time and the mark.
fn write_entry(text: &mut String, run_name: &str, entry: &TimelineEntry) {
    let mut at = entry.at.to_string();
    let mut mark = entry.kind.mark();
    for row in entry.text.lines() {
        let _ = writeln!(text, "  {run_name} {at:>9}  {mark} {row}");
        at.clear();
        mark = ' ';
    }
}
