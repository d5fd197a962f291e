//! The findings of a search for sequences as a document.

use std::fmt;

use super::findings::{SequenceFinding, SequenceFindings};
use super::remedy::RemedyTrial;
use crate::base::collections::StableSort as _;
use crate::base::time::format_duration;
use crate::run::report::certainty::grouped;
use crate::run::report::document::{Document, ListItem, Rating, text};
use crate::state::context::Ties;
use crate::state::message::listed;
use crate::tools::explore::conclusion::counterexample::Counterexample;
use crate::tools::explore::conclusion::report::{
    Extent, RequirementResult, SearchSummary, is_problem, rare_item,
};
use crate::tools::explore::requirements::requirement::Requirement;

impl SequenceFindings {
    /// The report. `file` is the path of the scenario.
    pub fn document(&self, file: &str, extent: Extent) -> Document {
        let verdict = &self.verdict;
        let others = verdict.findings.iter().filter(|finding| {
            let mut broken = self.requirements.iter().filter(|it| it.certainty.is_none());
            is_problem(finding) && !broken.any(|it| it.requirement.is_violated_by(finding))
        });
        let mut problems = verdict.error_items();
        problems.extend(others.map(|it| ListItem::judged(Rating::Bad, &it.text)));
        let requirements = self.requirements.iter().map(|it| RequirementResult {
            requirement: &it.requirement,
            is_tested: it.is_tested,
            certainty: it.certainty,
            repeats: it.repeats,
            line: match it.requirement {
                Requirement::Expected { line, .. } => Some(line),
                _ => None,
            },
            details: details(it),
        });
        let summary = SearchSummary {
            title: match &self.title {
                Some(title) => format!("{title}: sequences of operations"),
                None => "Search for sequences of operations".to_owned(),
            },
            verdict,
            requirements: requirements.collect(),
            is_interrupted: self.is_interrupted,
            problems,
            violations: self.counterexamples(extent),
            causes: Vec::new(),
            remedies: Vec::new(),
            scope: vec![if extent.has_details {
                self.tried()
            } else {
                self.covered()
            }],
        };
        summary.document(file, extent)
    }

    /// Lists the broken requirements. A short report has one line for the built-in ones that no
    /// random run has broken.
    fn counterexamples(&self, extent: Extent) -> Vec<ListItem> {
        let broken = self.ranked();
        let is_rare = |finding: &SequenceFinding, counterexample: &Counterexample| {
            counterexample.odds.is_some_and(|it| it.broken == 0)
                && !matches!(finding.requirement, Requirement::Expected { .. })
        };
        // Show the rare violations in full if nothing else was found.
        let folds = extent == Extent::SHORT
            && !broken
                .iter()
                .take(extent.failure_count_max)
                .all(|it| is_rare(it.1, it.2));
        let (mut items, mut rare) = (Vec::new(), Vec::new());
        for (place, (_, finding, counterexample)) in broken.into_iter().enumerate() {
            if !extent.has_details || place >= extent.failure_count_max {
                let title = counterexample
                    .kept
                    .title
                    .as_deref()
                    .unwrap_or("without any operation");
                items.push(ListItem::judged(
                    Rating::Bad,
                    format!("{} ({title})", finding.requirement.violation()),
                ));
            } else if folds && is_rare(finding, counterexample) {
                rare.push(format!("`{}`", finding.text));
            } else {
                items.push(
                    ListItem::judged(Rating::Bad, finding.requirement.violation())
                        .with(details(finding)),
                );
            }
        }
        items.extend(rare_item(&rare));
        items
    }

    pub(crate) fn covered(&self) -> String {
        let (runs, plural) = (
            grouped(self.coverage.runs as u64),
            if self.coverage.runs == 1 { "" } else { "s" },
        );
        let mut requirements = self.requirements.iter();
        let is_ended = requirements.len() > 0 && requirements.all(|it| it.counterexample.is_some());
        if is_ended && (self.coverage.depth == 0 || self.coverage.covered < self.coverage.sequences)
        {
            return format!(
                "The search has ended after {runs} run{plural}, because every requirement was broken."
            );
        }
        format!("The search covers {}.", self.coverage)
    }

    fn tried(&self) -> String {
        let mut operations = self.operations.clone();
        operations.order_by_key(|it| (it.kind, !it.subject.contains('=')));
        let kinds = operations.chunk_by(|a, b| a.kind == b.kind).map(|same| {
            format!(
                "{} {}",
                same[0].kind.as_str(),
                listed(&same.iter().map(|it| it.subject.clone()).collect::<Vec<_>>())
            )
        });
        let is_fixed = self.verdict.certainty.is_some_and(|it| it.seeds.is_some());
        let ties = match (self.ties, &self.seeds[..]) {
            _ if !is_fixed => String::new(),
            (Ties::Seeded, [first, .., last]) => {
                format!(" The scheduler's ties are broken by the seeds {first} to {last}.")
            }
            (Ties::Seeded, [seed]) => {
                format!(" The scheduler's ties are broken by the seed {seed}.")
            }
            _ => {
                " The scheduler's ties are broken by name, which a real one never does.".to_owned()
            }
        };
        let faults: Vec<&str> = self.kinds.iter().map(|it| it.as_str()).collect();
        let faults = match self.fault_count_max {
            0 => String::new(),
            1 => format!(" A sequence has up to 1 failure: {}.", faults.join(", ")),
            count => format!(
                " A sequence has up to {count} failures: {}.",
                faults.join(", ")
            ),
        };
        format!(
            "{} Its operations: {}.{faults} A node is drained or down for {}.{ties}",
            self.covered(),
            kinds.collect::<Vec<_>>().join("; "),
            format_duration(self.lasting_ns)
        )
    }
}

fn details(finding: &SequenceFinding) -> Vec<String> {
    let mut lines: Vec<String> = finding
        .counterexample
        .iter()
        .flat_map(Counterexample::lines)
        .collect();
    lines.extend(finding.remedy.iter().flat_map(RemedyTrial::lines));
    lines
}

impl fmt::Display for SequenceFindings {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let document = self.document("", Extent::SHORT);
        f.write_str(&text(&document.with_headline_first(), 100))
    }
}
