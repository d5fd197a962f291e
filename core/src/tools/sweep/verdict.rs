//! The sentences that say for which parameter values all expectations hold, and which have a
//! finding.

use std::fmt::Write as _;

use super::{Summary, Sweep, Variation};
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::run::report::document::{DocumentPart, ListItem};
use crate::run::report::finding::FindingKind;
use crate::tools::variants::titled;

/// States a finding as a sentence. It has no details, because a [`Summary`] keeps only the
/// finding's kind, its severity and the name of what it is about.
fn stated(kind: FindingKind, subject: &str) -> String {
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

impl Sweep {
    /// Returns a line for each finding, the worst first, such as
    /// `web goes down (low to high) for REPLICAS 1`. The variants are named only if all runs have
    /// finished.
    pub(super) fn findings(&self, played: &[Summary]) -> Vec<String> {
        let mut found = FlatMap::new();
        for (number, run) in played.iter().enumerate() {
            for (kind, subject, severity) in &run.findings {
                let (least, most, runs) = found
                    .entry((*kind, subject))
                    .or_insert_with(|| (*severity, *severity, Vec::new()));
                (*least, *most) = (*severity.min(least), *severity.max(most));
                runs.push(number);
            }
        }
        let mut found: Vec<_> = found.into_iter().collect();
        found.order_by_key(|(_, (_, most, _))| std::cmp::Reverse(*most));
        let per_variant = self.runs_per_variant();
        let lines = found
            .into_iter()
            .map(|((kind, subject), (least, most, runs))| {
                let mut has_it = vec![false; self.run_count() / per_variant];
                for run in &runs {
                    has_it[run / per_variant] = true;
                }
                let from = if least == most {
                    String::new()
                } else {
                    format!("{least} to ")
                };
                let mut line = format!("{} ({from}{most})", stated(kind, subject));
                if played.len() == self.run_count() && has_it.contains(&false) {
                    let _ = write!(
                        line,
                        " for {}",
                        described(&self.variations, &has_it).join("; ")
                    );
                }
                let _ = write!(line, ", in {} of {} runs", runs.len(), played.len());
                line
            });
        lines.collect()
    }

    /// Returns a conclusion such as `Both expectations hold for REPLICAS 2 to 4.` Returns `None` if
    /// there are no expectations, or if the sweep has one variant and that fails.
    pub(super) fn verdict(&self, variants: &[&[Summary]]) -> Option<Vec<DocumentPart>> {
        let first = variants.first()?.first()?;
        let (all, hold) = match first.expectation_count {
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
        let holds = |runs: &&[Summary]| {
            runs.iter()
                .all(|run| run.failed.is_empty() && run.mistakes.is_empty())
        };
        let good: Vec<bool> = variants.iter().map(holds).collect();
        let described = described(&self.variations, &good);
        let (initial, rest) = all.split_at(1);
        let start = format!("{}{rest} {hold}{seeds}", initial.to_uppercase());
        let values = match described.as_slice() {
            // A single variant that fails needs no conclusion, because its row already shows which
            // expectations fail.
            [] if good.len() == 1 => return None,
            [] => {
                return Some(vec![DocumentPart::Paragraph(format!(
                    "No variant meets {all}{seeds}."
                ))]);
            }
            _ if good.len() == 1 => ".".to_owned(),
            _ if !good.contains(&false) => " in every variant.".to_owned(),
            [only] => format!(" for {only}."),
            lines => {
                return Some(titled(
                    &format!("{start} for"),
                    lines.iter().map(ListItem::new).collect(),
                ));
            }
        };
        Some(vec![DocumentPart::Paragraph(format!("{start}{values}"))])
    }
}

/// Describes the combinations of values that `is_meant` marks in few lines, such as
/// `cluster.workers 3 to 6 with any REPLICAS`.
fn described(variations: &[Variation], is_meant: &[bool]) -> Vec<String> {
    let Some((first, others)) = variations.split_first() else {
        return is_meant
            .iter()
            .filter(|&&it| it)
            .map(|_| String::new())
            .collect();
    };
    let parts = is_meant.chunks(is_meant.len() / first.values.len());
    let parts: Vec<Vec<String>> = parts.map(|part| described(others, part)).collect();
    let mut lines = Vec::new();
    let mut seen = FlatSet::new();
    for part in &parts {
        if !seen.insert(part) {
            continue;
        }
        let alike: Vec<bool> = parts.iter().map(|other| other == part).collect();
        let values = listed(first, &alike);
        lines.extend(part.iter().map(|rest| match rest.as_str() {
            "" => values.clone(),
            rest => format!("{values} with {rest}"),
        }));
    }
    lines
}

/// The selected values of a parameter, with three or more in a row as a range:
/// `REPLICAS 2 to 4 or 6`.
fn listed(variation: &Variation, is_meant: &[bool]) -> String {
    let Variation { name, values } = variation;
    if values.len() > 1 && is_meant.iter().all(|&is_meant| is_meant) {
        return format!("any {name}");
    }
    let mut parts = Vec::new();
    let mut at = 0;
    for row in is_meant.chunk_by(|one, next| one == next) {
        let values = &values[at..at + row.len()];
        at += row.len();
        match values {
            _ if !row[0] => {}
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
