//! The sentences that say for which parameter values all expectations hold, and which have a
//! finding.

use std::fmt::Write as _;

use super::{Summary, Sweep, Variation};
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::run::report::document::{DocumentPart, ListItem};
use crate::run::report::finding::{FindingKind, FindingSeverity};
use crate::tools::what_if::variants::titled;

/// States a finding as a sentence. It has no details, because a [`Summary`] keeps only the
/// finding's kind, its severity and the name of what it is about.
fn finding_sentence(kind: FindingKind, subject: &str) -> String {
    let predicate = match kind {
        FindingKind::Quorum => return "the managers lose their quorum".to_owned(),
        FindingKind::Expected => return format!("the expectation `{subject}` does not hold"),
        FindingKind::Requests => return format!("requests fail for {subject}"),
        FindingKind::DataLeftBehind => "starts without its data",
        FindingKind::Short => "stays under-replicated",
        FindingKind::RestartsUsedUp => "has tasks that are not restarted",
        FindingKind::Loop => "is in a restart loop",
        FindingKind::Outage => "goes down",
        FindingKind::TwoWriters => "has two tasks that write to one volume",
        FindingKind::RunsTwice => "runs twice",
        FindingKind::UpdateStuck => "has a stuck update",
        FindingKind::UpdatePaused => "has a paused update",
        FindingKind::RolledBack => "is rolled back",
        FindingKind::Locked => "stays locked",
        FindingKind::Pitfall => "gets a warning, which `swarmlab run` explains",
        _ => return format!("{subject} has the finding `{}`", kind.as_str()),
    };
    format!("{subject} {predicate}")
}

/// The runs of a sweep that have one finding.
struct FindingOccurrences {
    lowest: FindingSeverity,
    highest: FindingSeverity,
    run_numbers: Vec<usize>,
}

impl Sweep {
    /// Returns a line for each finding, the worst first, such as
    /// `web goes down (low to high) for REPLICAS 1`. The variants are named only if all runs have
    /// finished.
    pub(super) fn findings(&self, played: &[Summary]) -> Vec<String> {
        let mut by_finding = FlatMap::new();
        for (number, run) in played.iter().enumerate() {
            for (kind, subject, severity) in &run.findings {
                let occurrences =
                    by_finding
                        .entry((*kind, subject))
                        .or_insert_with(|| FindingOccurrences {
                            lowest: *severity,
                            highest: *severity,
                            run_numbers: Vec::new(),
                        });
                occurrences.lowest = occurrences.lowest.min(*severity);
                occurrences.highest = occurrences.highest.max(*severity);
                occurrences.run_numbers.push(number);
            }
        }

        let mut findings: Vec<_> = by_finding.into_iter().collect();
        findings.order_by_key(|(_, occurrences)| std::cmp::Reverse(occurrences.highest));
        findings
            .into_iter()
            .map(|((kind, subject), occurrences)| {
                self.finding_line(&finding_sentence(kind, subject), &occurrences, played.len())
            })
            .collect()
    }

    /// Adds the severities, the variants and the number of runs to the sentence of a finding.
    fn finding_line(
        &self,
        sentence: &str,
        occurrences: &FindingOccurrences,
        played_count: usize,
    ) -> String {
        let FindingOccurrences {
            lowest,
            highest,
            run_numbers,
        } = occurrences;
        let mut line = if lowest == highest {
            format!("{sentence} ({highest})")
        } else {
            format!("{sentence} ({lowest} to {highest})")
        };

        // While runs are missing, a variant without the finding may still get it.
        let is_affected = self.variants_with_runs(run_numbers);
        if played_count == self.run_count() && is_affected.contains(&false) {
            let variants = describe_variants(&self.variations, &is_affected);
            let _ = write!(line, " for {}", variants.join("; "));
        }

        let _ = write!(line, ", in {} of {played_count} runs", run_numbers.len());
        line
    }

    /// Returns for each variant whether one of the given runs belongs to it.
    fn variants_with_runs(&self, run_numbers: &[usize]) -> Vec<bool> {
        let per_variant = self.runs_per_variant();
        let mut has_run = vec![false; self.run_count() / per_variant];
        for number in run_numbers {
            has_run[number / per_variant] = true;
        }
        has_run
    }

    /// Returns a conclusion such as `Both expectations hold for REPLICAS 2 to 4.` Returns `None` if
    /// there are no expectations, or if the sweep has one variant and that fails.
    pub(super) fn verdict(&self, variants: &[&[Summary]]) -> Option<Vec<DocumentPart>> {
        let first = variants.first()?.first()?;
        let (expectations, hold) = match first.expectation_count {
            0 => return None,
            1 => ("the expectation".to_owned(), "holds"),
            2 => ("both expectations".to_owned(), "hold"),
            count => (format!("all {count} expectations"), "hold"),
        };
        let seeds = if self.runs_per_variant() > 1 {
            " with every seed"
        } else {
            ""
        };
        let claim = format!("{} {hold}{seeds}", capitalized(&expectations));

        let run_passes = |run: &Summary| run.failed.is_empty() && run.mistakes.is_empty();
        let passes: Vec<bool> = variants
            .iter()
            .map(|runs| runs.iter().all(run_passes))
            .collect();

        let sentence = match describe_variants(&self.variations, &passes).as_slice() {
            // A single variant that fails needs no conclusion, because its row already shows which
            // expectations fail.
            [] if variants.len() == 1 => return None,
            [] => format!("No variant meets {expectations}{seeds}."),
            _ if variants.len() == 1 => format!("{claim}."),
            _ if !passes.contains(&false) => format!("{claim} in every variant."),
            [only] => format!("{claim} for {only}."),
            lines => {
                let items = lines.iter().map(ListItem::new).collect();
                return Some(titled(&format!("{claim} for"), items));
            }
        };
        Some(vec![DocumentPart::Paragraph(sentence)])
    }
}

fn capitalized(phrase: &str) -> String {
    let (initial, remainder) = phrase.split_at(1);
    initial.to_uppercase() + remainder
}

/// Describes the combinations of values that `is_selected` marks in few lines, such as
/// `cluster.workers 3 to 6 with any REPLICAS`.
///
/// `is_selected` has an entry for each combination, with the first parameter changing slowest.
/// Without parameters, the only combination is described by an empty line if it is selected.
fn describe_variants(variations: &[Variation], is_selected: &[bool]) -> Vec<String> {
    let lines = phrases_by_line(variations, is_selected);
    lines.iter().map(|phrases| phrases.join(" with ")).collect()
}

/// Returns the lines of [`describe_variants`], each as one phrase for each parameter.
fn phrases_by_line(variations: &[Variation], is_selected: &[bool]) -> Vec<Vec<String>> {
    let Some((first, others)) = variations.split_first() else {
        // No parameter is left, so a selected combination needs no more words.
        let selected_count = is_selected.iter().filter(|&&it| it).count();
        return vec![Vec::new(); selected_count];
    };

    // For each value of the first parameter, describe the selected values of the others.
    let lines_by_value: Vec<_> = is_selected
        .chunks(is_selected.len() / first.values.len())
        .map(|part| phrases_by_line(others, part))
        .collect();

    // The values with the same description share their lines.
    let mut lines = Vec::new();
    let mut seen = FlatSet::new();
    for other_lines in &lines_by_value {
        if !seen.insert(other_lines) {
            continue;
        }
        let alike: Vec<bool> = lines_by_value
            .iter()
            .map(|other| other == other_lines)
            .collect();
        let values = describe_values(first, &alike);
        for other_phrases in other_lines {
            let mut phrases = vec![values.clone()];
            phrases.extend_from_slice(other_phrases);
            lines.push(phrases);
        }
    }
    lines
}

/// The selected values of a parameter, with three or more in a row as a range:
/// `REPLICAS 2 to 4 or 6`.
fn describe_values(variation: &Variation, is_selected: &[bool]) -> String {
    let Variation { name, values } = variation;
    if values.len() > 1 && !is_selected.contains(&false) {
        return format!("any {name}");
    }

    let mut parts = Vec::new();
    let mut at = 0;
    for stretch in is_selected.chunk_by(|a, b| a == b) {
        let values = &values[at..at + stretch.len()];
        at += stretch.len();
        if !stretch[0] {
            continue;
        }
        match values {
            [first, _, .., last] => parts.push(format!("{} to {}", shown(first), shown(last))),
            few => parts.extend(few.iter().map(|value| shown(value))),
        }
    }

    match parts.split_last() {
        Some((last, others)) if !others.is_empty() => {
            format!("{name} {} or {last}", others.join(", "))
        }
        _ => format!("{name} {}", parts.concat()),
    }
}

/// A value, with quotes if it is empty.
pub(super) fn shown(value: &str) -> String {
    if value.is_empty() { "\"\"" } else { value }.to_owned()
}
