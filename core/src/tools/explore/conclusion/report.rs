//! Turns a [`SearchSummary`] into the report of `check`, with or without `--depth`: findings,
//! coverage, headline and test cases.

use crate::run::report::document::{
    Document, DocumentPart, FileLocation, ListItem, Rating, TestCase,
};
use crate::run::report::finding::{FindingKind, RatedFinding};
use crate::run::report::verdict::{CertaintyKind, Verdict};
use crate::state::message::listed;
use crate::tools::explore::requirements::requirement::Requirement;

/// How much a document shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Extent {
    /// The maximum number of failures to list. Further ones are only counted.
    pub failure_count_max: usize,
    /// Whether to say what each failure breaks, and what helps.
    pub has_details: bool,
}

impl Extent {
    /// As much as a person reads in a terminal.
    pub const SHORT: Self = Self {
        failure_count_max: 8,
        has_details: true,
    };
    /// A line for each failure.
    pub const BRIEF: Self = Self {
        failure_count_max: usize::MAX,
        has_details: false,
    };
    /// Everything.
    pub const FULL: Self = Self {
        failure_count_max: usize::MAX,
        has_details: true,
    };
}

/// What a search has found out about one requirement.
pub(crate) struct RequirementResult<'r> {
    pub(crate) requirement: &'r Requirement,
    pub(crate) is_tested: bool,
    /// How much was tried against the requirement. None if it is broken.
    pub(crate) certainty: Option<CertaintyKind>,
    /// The index of the built-in requirement that says the same as this expectation.
    pub(crate) repeats: Option<usize>,
    /// The line of the scenario that the requirement is about.
    pub(crate) line: Option<u32>,
    /// The lines that say how the requirement breaks.
    pub(crate) details: Vec<String>,
}

/// The results of `check`, in a form that is the same with and without `--depth`.
pub(crate) struct SearchSummary<'r> {
    pub(crate) title: String,
    pub(crate) verdict: &'r Verdict,
    pub(crate) requirements: Vec<RequirementResult<'r>>,
    pub(crate) is_interrupted: bool,
    /// What is wrong without any failure or operation.
    pub(crate) problems: Vec<ListItem>,
    pub(crate) violations: Vec<ListItem>,
    /// The chains of causes and the remedies, unless they stand with their violations.
    pub(crate) causes: Vec<ListItem>,
    pub(crate) remedies: Vec<ListItem>,
    /// The paragraphs that say what the search has tried.
    pub(crate) scope: Vec<String>,
}

/// Whether a finding that violates no requirement is one of the scenario's problems.
pub(crate) fn is_problem(finding: &RatedFinding) -> bool {
    finding.fails && finding.kind != FindingKind::DataLeftBehind
}

/// Returns the list item for the requirements that only rare ties and timings break. None if
/// `titles` is empty.
pub(crate) fn rare_item(titles: &[String]) -> Option<ListItem> {
    (!titles.is_empty()).then(|| {
        ListItem::judged(
            Rating::Bad,
            format!("Rare ties and timings also break {}", listed(titles)),
        )
    })
}

impl RequirementResult<'_> {
    const fn is_broken(&self) -> bool {
        self.certainty.is_none()
    }
}

impl SearchSummary<'_> {
    /// Returns the report. `file` is the path of the scenario.
    pub(crate) fn document(mut self, file: &str, extent: Extent) -> Document {
        let section = |heading: Option<&str>, items: &mut Vec<ListItem>| {
            let is_shown = !items.is_empty() && (heading.is_none() || extent.has_details);
            let heading = heading.map(|it| DocumentPart::Heading(it.to_owned()));
            let list = DocumentPart::List(std::mem::take(items));
            heading.into_iter().chain([list]).filter(move |_| is_shown)
        };
        let is_listed = |finding: &RatedFinding| {
            let mut broken = self.requirements.iter().filter(|it| it.is_broken());
            is_problem(finding) || broken.any(|it| it.requirement.is_violated_by(finding))
        };
        let parts = section(None, &mut self.problems)
            .chain(section(None, &mut self.violations))
            .chain(section(Some("Causes in the worst runs"), &mut self.causes))
            .chain(self.verdict.other_findings(is_listed, extent.has_details))
            .chain(section(Some("What helps"), &mut self.remedies))
            .chain(self.scope.drain(..).map(DocumentPart::Paragraph));
        let parts = parts.collect();
        self.verdict.append_to(Document {
            headline: self.headline(),
            cases: self.cases(file),
            verdict: if self.verdict.has_notable_findings() {
                Rating::Warning
            } else {
                Rating::Good
            },
            title: self.title,
            parts,
        })
    }

    fn headline(&self) -> String {
        let (results, verdict) = (&self.requirements, self.verdict);
        let count = |is_meant: &dyn Fn(&RequirementResult<'_>) -> bool| {
            results.iter().filter(|it| is_meant(it)).count()
        };
        // A broken expectation that repeats a built-in requirement is listed once, so it counts
        // once.
        let repeated = count(&|it| {
            it.is_broken() && it.repeats.is_some_and(|other| results[other].is_broken())
        });
        let (broken, all) = (
            count(&|it| it.is_broken()) - repeated,
            results.len() - repeated,
        );
        let untested = count(&|it| !it.is_tested);
        let decided = verdict
            .certainty
            .filter(|it| it.kind != CertaintyKind::NotDecided);
        let mut line = if self.is_interrupted {
            format!("Interrupted: so far, {broken} of {all} requirements break")
        } else if untested == all {
            "No requirement was tested".to_owned()
        } else if broken > 0 {
            format!("{broken} of {all} requirements break")
        } else if untested > 0 && (verdict.passes || decided.is_none()) {
            format!("{untested} of {all} requirements were not tested")
        } else if let Some(certainty) = decided.filter(|_| verdict.passes) {
            return if verdict.has_notable_findings() {
                format!("There are other findings, but no requirement broke {certainty}")
            } else {
                format!("No requirement broke {certainty}")
            };
        } else {
            "The scenario has problems even without a failure or an operation".to_owned()
        };
        match decided {
            None => line.push_str(": not decided"),
            Some(certainty) if broken + untested < all && (broken > 0 || verdict.passes) => {
                line = format!("{line}; the others held {certainty}");
            }
            Some(certainty) if broken > 0 => {
                line = format!("{line}. The search played {}", certainty.played());
            }
            Some(_) => {}
        }

        if self.is_interrupted
            && let Some(certainty) = verdict.certainty
        {
            line = format!("{line}. The search played {}", certainty.played());
        }
        line
    }

    /// Returns a [`TestCase`] for each requirement, one if the search was interrupted, and one for
    /// what it has tried.
    fn cases(&self, file: &str) -> Vec<TestCase> {
        let case = |name: String, verdict, text: String| TestCase {
            name,
            verdict,
            text,
            place: None,
        };
        let all = self.requirements.iter().map(|it| {
            let (rating, text) = match it.certainty {
                None => (Rating::Bad, it.details.join("\n")),
                _ if it.is_tested => (Rating::Good, String::new()),
                _ if self.verdict.is_aborted() => (Rating::Bad, "not tested".to_owned()),
                _ => (Rating::Warning, "not tested".to_owned()),
            };
            TestCase {
                place: it.line.map(|line| FileLocation {
                    file: file.to_owned(),
                    line: Some(line),
                }),
                ..case(it.requirement.title().to_string(), rating, text)
            }
        });
        let interrupted = self.is_interrupted.then(|| {
            case(
                "the search is complete".to_owned(),
                Rating::Bad,
                "it was interrupted".to_owned(),
            )
        });
        let certainty = self.verdict.certainty.map(|it| match it.kind {
            CertaintyKind::NotDecided => case(
                "What holds is not decided".to_owned(),
                Rating::Bad,
                String::new(),
            ),
            _ => case(
                format!("The search played {}", it.played()),
                Rating::Good,
                String::new(),
            ),
        });
        all.chain(interrupted).chain(certainty).collect()
    }
}
