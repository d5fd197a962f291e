//! The outcome of a run as a document.

use super::document::{
    Chart, Document, DocumentPart, FileLocation, ListItem, Rating, Table, TestCase,
};
use super::finding::RatedFinding;
use super::outcome::{Expected, Outcome};
use super::problems::{Problem, ProblemSeverity};
use super::timeline::TimelineEntry;
use crate::base::time::{MILLISECOND, SimTime, format_duration};
use crate::run::scenario::{ParsedScenario, Translated};
use crate::run::simulation::ExpectationOutcome;

/// The report's timeline shows at most this many events. Later ones are only counted.
const EVENT_COUNT_MAX: usize = 200;

/// The inputs for the report of a run, besides its outcome.
#[derive(Clone, Debug)]
pub struct Story<'s> {
    /// The scenario.
    pub scenario: &'s ParsedScenario,
    /// The scenario's path, as the caller wrote it.
    pub file: &'s str,
    /// The events of the run.
    pub lines: &'s [TimelineEntry],
    /// The cluster at the end, as an SVG element.
    pub picture: String,
}

/// Builds the report of a run. With `is_strict`, warnings fail the run too.
pub fn document(outcome: &Outcome, story: Story<'_>, is_strict: bool) -> Document {
    let Story { scenario, file, .. } = story;
    let document = Document {
        title: scenario.title.clone().unwrap_or_else(|| file.to_owned()),
        headline: headline(outcome),
        verdict: Rating::Good,
        parts: parts(outcome, story),
        cases: cases(outcome, file),
    };
    outcome.verdict_for(is_strict).append_to(document)
}

/// Returns the body of the report, without the sections that would be empty.
fn parts(outcome: &Outcome, story: Story<'_>) -> Vec<DocumentPart> {
    let mut parts = Vec::new();
    if let Some(description) = story.scenario.description.as_ref().map(Translated::english) {
        parts.push(DocumentPart::Paragraph(description.trim().to_owned()));
    }

    let problems = outcome.problems.iter().map(problem_item).collect();
    let expectations = outcome.expectations.iter().map(expectation_item).collect();
    add_list(&mut parts, "Problems", problems);
    add_list(&mut parts, "Findings", finding_items(outcome));
    add_list(&mut parts, "Expectations", expectations);

    let chart = Chart::of_uptime(&outcome.verdict.uptime, SimTime::ZERO, outcome.ended_at_ns);
    if !chart.lines.is_empty() {
        add_section(
            &mut parts,
            "Available tasks over time",
            DocumentPart::Chart(chart),
        );
    }
    if !outcome.traffic.is_empty() {
        let table = request_table(outcome);
        add_section(&mut parts, "Requests", DocumentPart::Table(table));
    }

    let picture = DocumentPart::Picture {
        svg: story.picture,
        caption: String::new(),
    };
    add_section(&mut parts, "The cluster at the end", picture);
    if !story.lines.is_empty() {
        let table = timeline_table(story.lines);
        add_section(&mut parts, "Timeline", DocumentPart::Table(table));
    }

    let fingerprint = format!("Fingerprint {}", outcome.fingerprint);
    parts.push(DocumentPart::Paragraph(fingerprint));
    parts
}

fn add_section(parts: &mut Vec<DocumentPart>, heading: &str, body: DocumentPart) {
    parts.push(DocumentPart::Heading(heading.to_owned()));
    parts.push(body);
}

/// Adds a section with a list, unless the list is empty.
fn add_list(parts: &mut Vec<DocumentPart>, heading: &str, items: Vec<ListItem>) {
    if !items.is_empty() {
        add_section(parts, heading, DocumentPart::List(items));
    }
}

fn finding_items(outcome: &Outcome) -> Vec<ListItem> {
    let mut items: Vec<ListItem> = outcome.incidents().map(RatedFinding::item).collect();
    for chain in outcome.other_causes() {
        let item = ListItem::judged(Rating::Warning, chain.message.to_string());
        items.push(item.with(chain.part_lines()));
    }
    for uptime in outcome.totals() {
        items.push(ListItem::judged(Rating::Warning, uptime.to_string()));
    }
    items
}

/// Returns the problems that are not failed expectations.
fn other_problems(outcome: &Outcome) -> impl Iterator<Item = &Problem> {
    outcome
        .problems
        .iter()
        .filter(|problem| !matches!(problem, Problem::Expectation(_)))
}

fn headline(outcome: &Outcome) -> String {
    let failed = outcome.failed().count();
    let count = outcome.expectations.len();
    let expectations = match (failed, count) {
        (_, 0) => "The run has no expectations".to_owned(),
        (0, 1) => "The expectation holds".to_owned(),
        (0, _) => format!("All {count} expectations hold"),
        _ => format!("{failed} of {count} expectations fail"),
    };

    let others = other_problems(outcome)
        .filter(|problem| problem.severity() > ProblemSeverity::Expected)
        .count();
    match others {
        0 => format!("{expectations}."),
        1 => format!("{expectations}; there is 1 other problem."),
        _ => format!("{expectations}; there are {others} other problems."),
    }
}

fn problem_rating(problem: &Problem) -> Rating {
    match problem.severity() {
        ProblemSeverity::Error => Rating::Bad,
        ProblemSeverity::Warning | ProblemSeverity::Expected => Rating::Warning,
    }
}

fn problem_item(problem: &Problem) -> ListItem {
    let why = problem.why().map(|why| why.trim_end().to_owned());
    let remedy = problem.remedy().map(|remedy| format!("→ {remedy}"));
    ListItem::judged(problem_rating(problem), problem.to_string())
        .with(why.into_iter().chain(remedy))
}

fn holds(expected: &Expected) -> bool {
    expected.judgement.outcome != ExpectationOutcome::Fails
}

fn expectation_rating(expected: &Expected) -> Rating {
    if holds(expected) {
        Rating::Good
    } else {
        Rating::Bad
    }
}

fn expectation_item(expected: &Expected) -> ListItem {
    ListItem::judged(expectation_rating(expected), expected.claim.clone())
}

fn request_table(outcome: &Outcome) -> Table {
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

fn timeline_table(lines: &[TimelineEntry]) -> Table {
    let mut table = Table::new(&["#at", "event"]);
    let mut previous_at = None;
    for line in lines.iter().take(EVENT_COUNT_MAX) {
        let repeats_time = previous_at.replace(line.at) == Some(line.at);
        for (index, text) in line.text.lines().enumerate() {
            let at = if repeats_time || index > 0 {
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

    let expectations = outcome.expectations.iter().map(|expected| TestCase {
        name: expected.claim.clone(),
        verdict: expectation_rating(expected),
        text: failure_text(outcome, expected),
        place: Some(place(expected.line)),
    });
    let problems = other_problems(outcome).map(|problem| TestCase {
        name: problem.to_string(),
        verdict: problem_rating(problem),
        text: problem.to_string(),
        place: Some(place(problem.line().unwrap_or(0))),
    });
    expectations.chain(problems).collect()
}

/// Says what was seen instead of an expectation, and why it should hold. Empty if it does hold.
fn failure_text(outcome: &Outcome, expected: &Expected) -> String {
    if holds(expected) {
        return String::new();
    }

    let problem = outcome.problems.iter().find(|problem| match problem {
        Problem::Expectation(failed) => failed == expected,
        _ => false,
    });
    let mut lines = Vec::from_iter(problem.map(ToString::to_string));
    lines.extend(expected.why.clone());
    lines.join("\n")
}
