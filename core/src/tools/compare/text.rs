//! Renders a comparison as text.

use std::fmt::Write as _;

use super::{Both, Comparison, Parting};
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
    if !comparison.changes.is_empty() {
        text.push_str("\nHow the scenarios differ:\n");
        for change in comparison.changes.iter().take(CHANGE_COUNT_MAX) {
            let _ = writeln!(text, "  {change}");
        }
        write_rest(&mut text, comparison.changes.len(), CHANGE_COUNT_MAX);
    }
    if comparison.is_same() {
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
        write_common(&mut text, comparison);
        return text;
    }
    let has_parted = write_divergence(&mut text, comparison);
    let parts = comparison.outcomes.differing_parts();
    let heading = match (parts.is_empty(), has_parted) {
        (true, _) => "No result differs.",
        (false, true) => "Results:",
        (false, false) => "Different results:",
    };
    let _ = writeln!(text, "\n{heading}");
    write_parts(&mut text, &mut parts.iter(), "  ", WIDTH);
    if !comparison.same.is_empty() {
        let _ = writeln!(text, "\nThe same: {}", listed(&comparison.same));
    }
    write_common(&mut text, comparison);
    text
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
fn write_common(text: &mut String, comparison: &Comparison) {
    let Both { a, b } = &comparison.verdicts;
    let common = a.findings.iter().filter_map(|one| {
        let mut others = b.findings.iter();
        let other =
            others.find(|it| it.weakness() == one.weakness() && it.severity == one.severity)?;
        Some(if one.text == other.text {
            one.text.clone()
        } else {
            format!("A: {}\n    B: {}", one.text, other.text)
        })
    });
    let common: Vec<_> = common.collect();
    for (index, one) in common.iter().take(CHANGE_COUNT_MAX).enumerate() {
        let heading = if index == 0 { "\nIn both runs:\n" } else { "" };
        let _ = writeln!(text, "{heading}  ! {one}");
    }
    write_rest(text, common.len(), CHANGE_COUNT_MAX);
}

fn write_rest(text: &mut String, count: usize, told: usize) {
    if count > told {
        let _ = writeln!(text, "  and {} more", count - told);
    }
}

/// Writes where the two runs diverge. Returns false if they do not.
fn write_divergence(text: &mut String, comparison: &Comparison) -> bool {
    let Comparison {
        done,
        shifted,
        parting,
        placement,
        ..
    } = comparison;
    let partings = [Some(done), shifted.as_ref(), parting.as_ref()];
    let lines = partings.into_iter().flatten();
    let first = lines.flat_map(|both| both.a.iter().chain(&both.b));
    let Some(at) = first.map(|line| line.at).min() else {
        let Both { a, b } = comparison.ended_at_ns;
        let ending = if a == b { "" } else { ", until one run ends" };
        let _ = writeln!(
            text,
            "\nThe swarm has the same events at the same times{ending}."
        );
        return false;
    };
    let _ = writeln!(text, "\nEverything is the same before {at}.");
    if !(done.a.is_empty() && done.b.is_empty()) {
        text.push_str("\nDifferent actions:\n");
        write_lines(text, done);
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
        let _ = writeln!(text, "\nWhy {} goes elsewhere:", placement.task);
        let Both { a, b } = &placement.decisions;
        for (name, decision) in [("A", a), ("B", b)] {
            let node = decision.node.as_deref().unwrap_or("nowhere");
            let (at, why) = (decision.at_ns, &decision.why);
            let _ = writeln!(text, "  {name} {:>9}  {node}: {why}", at.to_string());
        }
    }
    true
}

fn write_lines(text: &mut String, parting: &Parting) {
    for (name, lines) in [("A", &parting.a), ("B", &parting.b)] {
        for TimelineEntry {
            at,
            kind,
            text: words,
            ..
        } in lines.iter().take(LINE_COUNT_MAX)
        {
            let mut at = at.to_string();
            let mut mark = kind.mark();
            for row in words.lines() {
                let _ = writeln!(text, "  {name} {at:>9}  {mark} {row}");
                at.clear();
                mark = ' ';
            }
        }
        write_rest(text, lines.len(), LINE_COUNT_MAX);
    }
}
