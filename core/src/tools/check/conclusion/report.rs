//! Lists the requirements of a search with their results: as the test cases of any report, and as
//! the list of counterexamples that a search for sequences has.

use super::overview::push_list;
use crate::run::report::document::{
    Document, DocumentPart, FileLocation, ListItem, Rating, TestCase,
};
use crate::run::report::finding::{FindingKind, RatedFinding};
use crate::run::report::verdict::{Certainty, CertaintyKind, Verdict};
use crate::state::message::listed;
use crate::tools::check::requirements::requirement::Requirement;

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

/// The results of a search for sequences, requirement by requirement.
pub(crate) struct SearchSummary<'r> {
    pub(crate) title: String,
    pub(crate) verdict: &'r Verdict,
    pub(crate) requirements: Vec<RequirementResult<'r>>,
    pub(crate) is_interrupted: bool,
    /// What is wrong without any failure or operation.
    pub(crate) problems: Vec<ListItem>,
    pub(crate) violations: Vec<ListItem>,
    /// The paragraphs that say what the search has tried.
    pub(crate) scope: Vec<String>,
}

/// Whether a finding that violates no requirement is one of the scenario's problems.
pub(crate) fn is_problem(finding: &RatedFinding) -> bool {
    finding.fails && finding.kind != FindingKind::DataLeftBehind
}

/// Whether a finding fails for an update that an operation has started.
pub(super) fn is_unfinished_update(finding: &RatedFinding) -> bool {
    use FindingKind::{RolledBack, UpdatePaused, UpdateStuck};

    let is_of_update = matches!(finding.kind, UpdatePaused | UpdateStuck | RolledBack);
    is_of_update && finding.fails && !finding.needs_no_failure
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

fn test_case(name: &str, verdict: Rating, text: &str) -> TestCase {
    TestCase {
        name: name.to_owned(),
        verdict,
        text: text.to_owned(),
        place: None,
    }
}

/// The numbers of requirements that a headline states.
struct RequirementCounts {
    total: usize,
    broken: usize,
    untested: usize,
}

impl RequirementCounts {
    fn new(results: &[RequirementResult<'_>]) -> Self {
        let broken = results.iter().filter(|it| it.is_broken());
        // A broken expectation that repeats a built-in requirement is listed once, so it counts
        // once.
        let repeated_count = broken
            .clone()
            .filter_map(|it| it.repeats)
            .filter(|&built_in| results[built_in].is_broken())
            .count();

        Self {
            total: results.len() - repeated_count,
            broken: broken.count() - repeated_count,
            untested: results.iter().filter(|it| !it.is_tested).count(),
        }
    }
}

impl RequirementResult<'_> {
    const fn is_broken(&self) -> bool {
        self.certainty.is_none()
    }

    fn to_test_case(&self, file: &str, verdict: &Verdict) -> TestCase {
        let name = self.requirement.title().to_string();
        let mut case = if self.is_broken() {
            test_case(&name, Rating::Bad, &self.details.join("\n"))
        } else if verdict.leaves_undecided(&name) {
            test_case(&name, Rating::Bad, "not decided")
        } else if self.is_tested {
            test_case(&name, Rating::Good, "")
        } else if verdict.is_aborted() {
            test_case(&name, Rating::Bad, "not tested")
        } else {
            test_case(&name, Rating::Warning, "not tested")
        };

        case.place = self.line.map(|line| FileLocation {
            file: file.to_owned(),
            line: Some(line),
        });
        case
    }
}

impl SearchSummary<'_> {
    /// Returns the report. `file` is the path of the scenario.
    pub(crate) fn document(self, file: &str, extent: Extent) -> Document {
        let headline = self.headline();
        let cases = test_cases(&self.requirements, self.verdict, self.is_interrupted, file);
        let is_listed = |finding: &RatedFinding| {
            let mut broken = self.requirements.iter().filter(|it| it.is_broken());
            is_problem(finding) || broken.any(|it| it.requirement.is_violated_by(finding))
        };

        let mut parts = Vec::new();
        push_list(&mut parts, None, self.problems);
        push_list(&mut parts, None, self.violations);
        parts.extend(self.verdict.other_findings(is_listed, extent.has_details));
        parts.extend(self.scope.into_iter().map(DocumentPart::Paragraph));

        // The verdict adds its limits and assumptions, and lowers the rating if the check fails.
        self.verdict.append_to(Document {
            headline,
            cases,
            verdict: if self.verdict.has_notable_findings() {
                Rating::Warning
            } else {
                Rating::Good
            },
            title: self.title,
            parts,
        })
    }

    /// Returns the first line of the report: how many requirements break, and how certain that is.
    fn headline(&self) -> String {
        let verdict = self.verdict;
        let counts = RequirementCounts::new(&self.requirements);
        let RequirementCounts {
            total,
            broken,
            untested,
        } = counts;
        let decided = self.decided_certainty();

        let have_all_held = !self.is_interrupted && total > 0 && broken == 0 && untested == 0;
        if have_all_held
            && verdict.passes
            && let Some(certainty) = decided
        {
            return if verdict.has_notable_findings() {
                format!("There are other findings, but no requirement broke {certainty}")
            } else {
                format!("No requirement broke {certainty}")
            };
        }

        let result = if self.is_interrupted {
            format!("Interrupted: so far, {broken} of {total} requirements break")
        } else if untested == total {
            "No requirement was tested".to_owned()
        } else if broken > 0 {
            format!("{broken} of {total} requirements break")
        } else if untested > 0 && (verdict.passes || decided.is_none()) {
            format!("{untested} of {total} requirements were not tested")
        } else if verdict.is_undecided() && !verdict.is_aborted() {
            "No requirement broke, but not all that was asked for was tested".to_owned()
        } else if verdict.findings.iter().any(is_unfinished_update) {
            "No requirement broke, but an update does not finish".to_owned()
        } else {
            "The scenario has problems even without a failure or an operation".to_owned()
        };
        self.with_certainty(result, &counts)
    }

    fn decided_certainty(&self) -> Option<Certainty> {
        self.verdict
            .certainty
            .filter(|it| it.kind != CertaintyKind::NotDecided)
    }

    /// Appends to a headline what its result rests on.
    fn with_certainty(&self, mut line: String, counts: &RequirementCounts) -> String {
        let verdict = self.verdict;
        let RequirementCounts {
            total,
            broken,
            untested,
        } = *counts;
        let have_others_held = broken + untested < total && (broken > 0 || verdict.passes);
        match self.decided_certainty() {
            None => line.push_str(": not decided"),
            Some(certainty) if have_others_held => {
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
}

/// Returns a [`TestCase`] for each requirement, one if the search was interrupted, and one for what
/// it has tried. `file` is the path of the scenario.
pub(crate) fn test_cases(
    requirements: &[RequirementResult<'_>],
    verdict: &Verdict,
    is_interrupted: bool,
    file: &str,
) -> Vec<TestCase> {
    let mut cases: Vec<TestCase> = requirements
        .iter()
        .map(|result| result.to_test_case(file, verdict))
        .collect();

    if is_interrupted {
        cases.push(test_case(
            "the search is complete",
            Rating::Bad,
            "it was interrupted",
        ));
    }
    if let Some(certainty) = verdict.certainty {
        cases.push(if certainty.kind == CertaintyKind::NotDecided {
            test_case("What holds is not decided", Rating::Bad, "")
        } else {
            let name = format!("The search played {}", certainty.played());
            test_case(&name, Rating::Good, "")
        });
    }
    cases
}
