//! The findings of a search for sequences as a document.

use std::fmt;

use super::findings::{SequenceFinding, SequenceFindings, grouped};
use super::remedy::RemedyTrial;
use super::story::Counterexample;
use crate::base::collections::StableSort as _;
use crate::base::time::format_duration;
use crate::run::report::document::{
    Document, DocumentPart, FileLocation, ListItem, Rating, TestCase, text,
};
use crate::run::report::finding::RatedFinding;
use crate::state::context::Ties;
use crate::state::message::listed;
use crate::tools::explore::document::Extent;
use crate::tools::explore::requirement::Requirement;

impl SequenceFindings {
    /// The report. `file` is the path of the scenario.
    pub fn document(&self, file: &str, extent: Extent) -> Document {
        let broken = self.ranked();
        let is_story = |it: &RatedFinding| {
            let mut stories = self
                .requirements
                .iter()
                .filter(|it| it.counterexample.is_some());
            stories.any(|story| story.requirement.is_violated_by(it))
        };
        let told = self.verdict.findings.iter().filter(|it| is_story(it));
        let told: Vec<&String> = told.map(|it| &it.text).collect();
        let failures = self
            .verdict
            .failed
            .iter()
            .chain(&self.verdict.not_simulated);
        let problems = failures
            .filter(|text| !told.contains(text))
            .map(|it| ListItem::judged(Rating::Bad, it));
        let others = self
            .verdict
            .other_findings(|it| it.fails || is_story(it), extent.has_details);
        let stories = broken
            .iter()
            .enumerate()
            .map(|(place, (_, finding, story))| {
                if extent.has_details && place < extent.failure_count_max {
                    ListItem::judged(Rating::Bad, &finding.text).with(details(finding))
                } else {
                    ListItem::judged(
                        Rating::Bad,
                        format!(
                            "{} ({})",
                            finding.text,
                            story
                                .kept
                                .title
                                .as_deref()
                                .unwrap_or("without any operation")
                        ),
                    )
                }
            });
        let items: Vec<ListItem> = problems.chain(stories).collect();
        let list = (!items.is_empty()).then_some(DocumentPart::List(items));
        let title = "sequences of operations";
        self.verdict.sign(Document {
            title: self.title.as_ref().map_or_else(
                || format!("Search for {title}"),
                |own| format!("{own}: {title}"),
            ),
            headline: self.headline(),
            verdict: if self.verdict.has_notable_findings() {
                Rating::Warning
            } else {
                Rating::Good
            },
            parts: list
                .into_iter()
                .chain(others)
                .chain(
                    extent
                        .has_details
                        .then(|| DocumentPart::Paragraph(self.tried())),
                )
                .collect(),
            cases: self.requirements.iter().map(|it| case(it, file)).collect(),
        })
    }

    fn headline(&self) -> String {
        let bad = self
            .requirements
            .iter()
            .flat_map(|it| &it.counterexample)
            .count();
        let (all, coverage) = (self.requirements.len(), self.coverage);
        match self.requirements.iter().filter(|it| it.is_tested).count() - bad {
            _ if self.is_interrupted => {
                format!("Interrupted after {coverage}: so far, {bad} of {all} requirements break")
            }
            0 if bad == 0 => "No requirement was tested".to_owned(),
            0 => format!("{bad} of {all} requirements break"),
            _ if bad > 0 => {
                format!("{bad} of {all} requirements break; nothing else does in {coverage}")
            }
            _ if !self.hold() => "The scenario has problems even without an operation".to_owned(),
            good if good < all => format!(
                "{good} of {all} requirements hold for {coverage}; the others were not tested"
            ),
            _ if self.verdict.has_notable_findings() => {
                format!("Every requirement holds for {coverage}, but there are other findings")
            }
            _ => format!("Every requirement holds for {coverage}"),
        }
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
        let ties = match (self.ties, &self.seeds[..]) {
            (Ties::Seeded, [first, .., last]) => format!("by the seeds {first} to {last}"),
            (Ties::Seeded, [seed]) => format!("by the seed {seed}; `--seeds` tries more"),
            _ => "by name; `--seeds` tries random orders".to_owned(),
        };
        format!(
            "{} runs cover {}: {}. A node is away for {}. The scheduler's ties are broken {ties}.",
            grouped(self.coverage.runs.saturating_sub(self.seeds.len()) as u64),
            self.coverage,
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
    match &finding.remedy {
        None => {}
        Some(RemedyTrial {
            found: Some(remedy),
            ..
        }) => {
            lines.push(format!(
                "→ {}: then it holds for {}",
                remedy.what, remedy.coverage
            ));
            lines.extend(
                remedy.command.iter().map(|it| format!("`{it}`")).chain(
                    remedy
                        .stack_line
                        .iter()
                        .map(|it| format!("or in the stack file: `{it}`")),
                ),
            );
        }
        Some(RemedyTrial {
            rejected, untried, ..
        }) => {
            lines.push(if rejected.is_empty() {
                "→ no remedy was found".to_owned()
            } else {
                format!(
                    "→ none of these removes it without adding another: {}",
                    rejected.join("; ")
                )
            });
            lines.extend(
                (!untried.is_empty())
                    .then(|| format!("not tried, `--runs` allows more: {}", untried.join("; "))),
            );
        }
    }
    lines
}

fn case(finding: &SequenceFinding, file: &str) -> TestCase {
    let (verdict, text) = match finding.counterexample {
        Some(_) => (Rating::Bad, details(finding).join("\n")),
        None if finding.is_tested => (Rating::Good, String::new()),
        None => (Rating::Warning, "not tested".to_owned()),
    };
    let place = match finding.requirement {
        Requirement::Expected { line, .. } => Some(FileLocation {
            file: file.to_owned(),
            line: Some(line),
        }),
        _ => None,
    };
    TestCase {
        name: finding.text.clone(),
        verdict,
        text,
        place,
    }
}

impl fmt::Display for SequenceFindings {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&text(&self.document("", Extent::SHORT), 100))
    }
}
