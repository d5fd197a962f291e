//! The findings of `check` as a document.

use super::findings::{Findings, ZONE_BOUND};
use crate::base::collections::{FlatMap, FlatSet};
use crate::base::plural::counted;
use crate::base::units::Duration;
use crate::run::report::document::{Document, DocumentPart, ListItem, Rating};
use crate::run::report::finding::RatedFinding;
use crate::run::report::problems::{Problem, ProblemSeverity};
use crate::tools::check::conclusion::counterexample::Counterexample;
use crate::tools::check::conclusion::overview::{SearchOverview, push_list};
use crate::tools::check::conclusion::report::{Extent, RequirementResult, test_cases};
use crate::tools::check::failures::check::Search;
use crate::tools::check::requirements::fault::{Kind, Target};

/// What a report says of reboots, which `--lasting` does not prolong.
pub(crate) const REBOOT_BOUND: &str = "A node that reboots is back at once.";

/// The findings as a document. `file` is the path of the scenario.
pub fn document(findings: &Findings, file: &str, extent: Extent) -> Document {
    findings.report(file, extent, None)
}

impl Findings {
    pub(crate) fn overview<'o>(&'o self, run_command: Option<&'o str>) -> SearchOverview<'o> {
        SearchOverview {
            verdict: &self.verdict,
            table: self.table.as_ref(),
            failed_steps: self.failed_steps(),
            worst_failures: self.worst_failures(),
            scope: self.bounds(),
            scope_notes: self.further_searches(),
            run_command,
        }
    }

    /// Returns the report. `run_command` plays the checked input, and gets an `--if` for the worst
    /// finding.
    pub(crate) fn report(&self, file: &str, extent: Extent, run_command: Option<&str>) -> Document {
        let overview = self.overview(run_command);
        let requirements: Vec<_> = (0..self.promises.len())
            .map(|index| self.requirement_result(index))
            .collect();
        let details = self.verdict.append_to(Document {
            title: match self.title() {
                Some(title) => format!("{title}: what breaks if something fails?"),
                None => "What breaks if something fails?".to_owned(),
            },
            cases: test_cases(&requirements, &self.verdict, self.missing > 0, file),
            parts: self.details(&overview.spelled_ids()),
            ..Document::default()
        });
        overview.document(details, extent)
    }

    /// Says which failures were tried, so that a report states what it covers.
    pub(crate) fn bounds(&self) -> String {
        let failures = self.check.main_cases().iter().flat_map(|it| &it.faults);
        let kinds: FlatSet<Kind> = failures.map(|it| it.mishap.kind).collect();

        let mut sentences = Vec::new();
        if self.runs.len() > 1 {
            sentences.push(self.describe_failures(&kinds));
        }
        sentences.extend(self.describe_further_runs());
        if self.reboot_count > 0 {
            sentences.push(REBOOT_BOUND.to_owned());
        }

        if self.check.cases.iter().any(|it| it.has(Kind::BadRelease)) {
            sentences.push("A bad release exits at its start.".to_owned());
        }

        if let Some(commands) = &self.commands {
            let count = counted(commands.count(), "command");
            sentences.push(format!("It also played {count} of `operations`."));
        }

        if sentences.is_empty() {
            return "No failure was tried.".to_owned();
        }
        sentences.join(" ")
    }

    /// Says what the runs had that follow the main cases, if there are any.
    fn describe_further_runs(&self) -> Option<String> {
        let further = &self.check.cases[self.check.main_cases().len()..];
        let nouns = [
            (Kind::Reboot, "a reboot"),
            (Kind::Update, "an update"),
            (Kind::BadRelease, "a bad release"),
        ];
        let played: Vec<&str> = nouns
            .into_iter()
            .filter(|&(kind, _)| further.iter().any(|case| case.has(kind)))
            .map(|(_, noun)| noun)
            .collect();

        let runs = counted(self.reboot_count + self.release_count, "further run");
        (!played.is_empty()).then(|| format!("A sample of {runs} had {}.", played.join(" or ")))
    }

    /// Says how many failures of these `kinds` a run had, and how long they lasted.
    fn describe_failures(&self, kinds: &FlatSet<Kind>) -> String {
        let count = match self.runs.len() {
            2 => "one failure".to_owned(),
            length => format!("up to {} failures", length - 1),
        };
        let words: Vec<&str> = kinds.iter().map(|it| it.word()).collect();
        let repair = if kinds.iter().all(|it| it.is_appended()) {
            String::new()
        } else {
            format!(", repaired after {}", Duration(self.lasting_ns))
        };

        let has_zone = kinds.iter().any(|it| it.target() == Target::Zone);
        let zone_bound = if has_zone { ZONE_BOUND } else { "" };
        format!(
            "Each run had {count} ({}){repair}.{zone_bound}",
            words.join(", ")
        )
    }

    /// Returns the worst failure of each broken expectation, by the ID of its finding.
    fn worst_failures(&self) -> FlatMap<&str, String> {
        let mut failures = FlatMap::new();
        for result in self
            .promises
            .iter()
            .filter(|it| it.promise.is_expectation())
        {
            let mut findings = self.verdict.findings.iter();
            if let Some(way) = result.ways.first()
                && !way.worst.faults.is_empty()
                && let Some(finding) = findings.find(|it| result.promise.is_violated_by(it))
            {
                let faults = way.worst.faults.iter();
                let words: Vec<String> = faults.map(|it| it.mishap.to_string()).collect();
                failures.insert(finding.id.as_str(), words.join(" and "));
            }
        }
        failures
    }

    /// Offers what a default check leaves out. `--depth` refuses a chosen number of moments.
    fn further_searches(&self) -> Vec<String> {
        let search = &self.check.search;
        let mut offers = Vec::new();
        if search.has_default_kinds() && self.release_count > 0 {
            offers.push("`--kind bad-release` tries a release that exits at its start.".to_owned());
        }
        if search.has_default_kinds()
            && search.moment_count_max == Search::default().moment_count_max
        {
            offers.push("`--depth 2` tries updates, drains and outages in a row.".to_owned());
        }
        offers
    }

    /// Returns the lines of the short report about failed steps. The verdict omits the hints of
    /// such steps, and omits the steps that only the cluster refuses.
    pub(crate) fn failed_steps(&self) -> Vec<String> {
        let steps = self.problems.iter();
        let steps = steps.filter(|it| matches!(it, Problem::Line(_) | Problem::Fault(_)));
        let lines = steps.filter_map(|problem| match problem.severity() {
            ProblemSeverity::Error => Some(format!("Hint: {}", problem.remedy()?)),
            // The verdict names a step that no file has.
            _ if problem.line() == Some(0) => None,
            _ => Some(format!("Even without a failure, a step fails in {problem}")),
        });
        lines.collect()
    }

    fn requirement_result(&self, index: usize) -> RequirementResult<'_> {
        let finding = &self.promises[index];
        let rows = finding.rows().into_iter();
        let mut details: Vec<String> = rows
            .map(|row| format!("{}: {} ({})", row.what, row.cost, row.when))
            .collect();
        details.extend(
            self.broken_by_command(index)
                .into_iter()
                .flat_map(Counterexample::lines),
        );

        RequirementResult {
            requirement: &finding.promise,
            is_tested: finding.is_tested,
            certainty: self.certainties[index],
            repeats: self.repeated_by(index),
            line: self.line_of(&finding.promise),
            details,
        }
    }

    /// Returns what only the whole report has: what is wrong without any failure, and every finding
    /// with its causes. A finding among `spelled_ids` is only repeated for its causes.
    fn details(&self, spelled_ids: &FlatSet<String>) -> Vec<DocumentPart> {
        let (notable, minor): (Vec<_>, Vec<_>) = self
            .verdict
            .findings
            .iter()
            .filter(|it| !spelled_ids.contains(&it.id) || !it.cause_lines().is_empty())
            .partition(|it| it.is_notable() || it.is_always_listed());

        let mut parts = Vec::new();
        let problems = self.problems.iter().map(problem_item).collect();
        push_list(&mut parts, Some("Without any failure"), problems);
        let notable = notable.into_iter().map(finding_item).collect();
        push_list(&mut parts, Some("The worst runs and their causes"), notable);
        let minor = minor.into_iter().map(RatedFinding::item).collect();
        push_list(&mut parts, Some("Minor findings"), minor);
        parts
    }
}

fn finding_item(finding: &RatedFinding) -> ListItem {
    let text = format!("{}.{}", finding.placed_text(), finding.occurrence_note());
    ListItem::judged(finding.rating(), text).with(finding.cause_lines())
}

fn problem_item(problem: &Problem) -> ListItem {
    let rating = match problem.severity() {
        ProblemSeverity::Error => Rating::Bad,
        ProblemSeverity::Warning | ProblemSeverity::Expected => Rating::Warning,
    };
    let why = problem.why().map(|why| why.trim_end().to_owned());
    let remedy = problem.remedy().map(|remedy| format!("→ {remedy}"));
    ListItem::judged(rating, problem.to_string()).with(why.into_iter().chain(remedy))
}
