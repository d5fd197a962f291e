//! The outcome of a run as a document.

use super::document::{
    Chart, Document, DocumentPart, FileLocation, ListItem, Rating, Table, TestCase,
};
use super::finding::RatedFinding;
use super::outcome::{Expected, Outcome};
use super::problems::{Problem, ProblemSeverity};
use super::timeline::TimelineEntry;
use crate::base::time::{MILLISECOND, SimTime, format_duration};
use crate::run::scenario::Scenario;
use crate::run::simulation::ExpectationOutcome;

/// The report's timeline shows at most this many events. Later ones are only counted.
const EVENT_COUNT_MAX: usize = 200;

/// The inputs for the report of a run, besides its outcome.
#[derive(Clone, Debug)]
pub struct Story<'s> {
    /// The scenario.
    pub scenario: &'s Scenario,
    /// The scenario's path, as the caller wrote it.
    pub file: &'s str,
    /// The events of the run.
    pub lines: &'s [TimelineEntry],
    /// The cluster at the end, as an SVG element.
    pub picture: String,
}

/// Builds the report of a run. With `is_strict`, warnings fail the run too.
pub fn document(outcome: &Outcome, story: Story<'_>, is_strict: bool) -> Document {
    let Story {
        scenario,
        file,
        lines,
        picture,
    } = story;
    let mut parts = Vec::new();
    if let Some(description) = &scenario.description {
        parts.push(DocumentPart::Paragraph(description.trim().to_owned()));
    }
    let mut section = |heading: &str, part: DocumentPart, is_empty: bool| {
        if !is_empty {
            parts.push(DocumentPart::Heading(heading.to_owned()));
            parts.push(part);
        }
    };
    let problems: Vec<ListItem> = outcome.problems.iter().map(problem).collect();
    let is_empty = problems.is_empty();
    section("Problems", DocumentPart::List(problems), is_empty);
    let mut findings: Vec<ListItem> = outcome.incidents().map(RatedFinding::item).collect();
    findings.extend(
        outcome.other_causes().map(|it| {
            ListItem::judged(Rating::Warning, it.message.to_string()).with(it.part_lines())
        }),
    );
    findings.extend(
        outcome
            .totals()
            .map(|it| ListItem::judged(Rating::Warning, it.to_string())),
    );
    let is_empty = findings.is_empty();
    section("Findings", DocumentPart::List(findings), is_empty);
    let expectations: Vec<ListItem> = outcome.expectations.iter().map(expectation).collect();
    let is_empty = expectations.is_empty();
    section("Expectations", DocumentPart::List(expectations), is_empty);
    let chart = Chart::of_uptime(
        &outcome.verdict.uptime,
        SimTime::default(),
        outcome.ended_at_ns,
    );
    let is_empty = chart.lines.is_empty();
    section(
        "Available tasks over time",
        DocumentPart::Chart(chart),
        is_empty,
    );
    let is_empty = outcome.traffic.is_empty();
    section("Requests", DocumentPart::Table(requests(outcome)), is_empty);
    let picture = DocumentPart::Picture {
        svg: picture,
        caption: String::new(),
    };
    section("The cluster at the end", picture, false);
    section(
        "Timeline",
        DocumentPart::Table(timeline(lines)),
        lines.is_empty(),
    );
    parts.push(DocumentPart::Paragraph(format!(
        "Fingerprint {}",
        outcome.fingerprint
    )));
    outcome.verdict_for(is_strict).append_to(Document {
        title: scenario.title.clone().unwrap_or_else(|| file.to_owned()),
        headline: headline(outcome),
        verdict: Rating::Good,
        parts,
        cases: cases(outcome, file),
    })
}

fn headline(outcome: &Outcome) -> String {
    let (failed, count) = (outcome.failed().count(), outcome.expectations.len());
    let others = outcome.problems.iter();
    let others = others.filter(|one| !matches!(one, Problem::Expectation(_)));
    let others = others
        .filter(|one| one.severity() > ProblemSeverity::Expected)
        .count();
    let expectations = match (failed, count) {
        (_, 0) => "The run has no expectations".to_owned(),
        (0, 1) => "The expectation holds".to_owned(),
        (0, _) => format!("All {count} expectations hold"),
        _ => format!("{failed} of {count} expectations fail"),
    };
    match others {
        0 => format!("{expectations}."),
        1 => format!("{expectations}; there is 1 other problem."),
        _ => format!("{expectations}; there are {others} other problems."),
    }
}

fn verdict(problem: &Problem) -> Rating {
    match problem.severity() {
        ProblemSeverity::Error => Rating::Bad,
        ProblemSeverity::Warning | ProblemSeverity::Expected => Rating::Warning,
    }
}

fn problem(problem: &Problem) -> ListItem {
    let why = problem.why().map(|why| why.trim_end().to_owned());
    let remedy = problem.remedy().map(|remedy| format!("→ {remedy}"));
    ListItem::judged(verdict(problem), problem.to_string()).with(why.into_iter().chain(remedy))
}

fn holds(expected: &Expected) -> bool {
    expected.judgement.outcome != ExpectationOutcome::Fails
}

fn expectation(expected: &Expected) -> ListItem {
    let verdict = if holds(expected) {
        Rating::Good
    } else {
        Rating::Bad
    };
    ListItem::judged(verdict, expected.claim.clone())
}

fn requests(outcome: &Outcome) -> Table {
    let mut table = Table::new(&["client", "#sent", "#failed", "#median", "#99th percentile"]);
    for client in &outcome.traffic {
        let rounded = |latency_ns: u64| format_duration(latency_ns / MILLISECOND * MILLISECOND);
        table.row([
            client.client.clone(),
            client.counts.sent.to_string(),
            client.counts.failed().to_string(),
            rounded(client.latency.p50_ns),
            rounded(client.latency.p99_ns),
        ]);
    }
    table
}

fn timeline(lines: &[TimelineEntry]) -> Table {
    let mut table = Table::new(&["#at", "event"]);
    let mut last = None;
    for line in lines.iter().take(EVENT_COUNT_MAX) {
        let is_same = last.replace(line.at) == Some(line.at);
        for (index, text) in line.text.lines().enumerate() {
            let at = if is_same || index > 0 {
                String::new()
            } else {
                line.at.to_string()
            };
            table.row([at, text.to_owned()]);
        }
    }
    if lines.len() > EVENT_COUNT_MAX {
        let more = lines.len() - EVENT_COUNT_MAX;
        table.row([String::new(), format!("and {more} more events")]);
    }
    table
}

/// Returns the test cases for a test report: one for each expectation, and one for each other
/// problem.
fn cases(outcome: &Outcome, file: &str) -> Vec<TestCase> {
    let place = |line: u32| FileLocation {
        file: file.to_owned(),
        line: Some(line).filter(|line| *line > 0),
    };
    let seen = |expected: &Expected| {
        let problems = outcome.problems.iter();
        let mut own = problems.filter(|problem| {
            matches!(problem, Problem::Expectation(failed) if failed.line == expected.line)
        });
        let text = own.next().map(ToString::to_string);
        let why = expected.why.iter().cloned();
        text.into_iter().chain(why).collect::<Vec<_>>().join("\n")
    };
    let expectations = outcome.expectations.iter().map(|expected| TestCase {
        name: expected.claim.clone(),
        verdict: if holds(expected) {
            Rating::Good
        } else {
            Rating::Bad
        },
        text: if holds(expected) {
            String::new()
        } else {
            seen(expected)
        },
        place: Some(place(expected.line)),
    });
    let problems = outcome.problems.iter();
    let problems = problems.filter(|problem| !matches!(problem, Problem::Expectation(_)));
    let problems = problems.map(|problem| TestCase {
        name: problem.to_string(),
        verdict: verdict(problem),
        text: problem.to_string(),
        place: Some(place(problem.line().unwrap_or(0))),
    });
    expectations.chain(problems).collect()
}
