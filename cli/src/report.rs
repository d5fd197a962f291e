//! Writes results as documents in the format that the caller asks for.

use std::fs;
use std::io::{self, Write};

use anstyle::{AnsiColor, Style};
use quick_junit::{NonSuccessKind, TestCase, TestCaseStatus, TestSuite, XmlString};
use serde::Serialize;
use swarmlab_core::internal::project::{ReportSubject, StackReview};
use swarmlab_core::internal::report::document::{self, Document, DocumentPart, Rating};

use crate::args::{Color, Detail, ReportFile, ReportFormat, Reports};
use crate::files::Readers;
use crate::output::SafeStdout;
use crate::{files, mask, output};

/// The width of text that no terminal shows.
const WIDTH: usize = 100;
/// Longer lines are hard to read.
const WIDTH_MAX: usize = 120;

/// The document of a result, and what text on standard output shows of it.
pub(crate) struct Report {
    pub(crate) whole: Document,
    folded: Option<Document>,
}

impl Report {
    /// With stack files, the worst findings come first, and the rest is folded unless the caller
    /// asks for all.
    pub(crate) fn new(
        whole: Document,
        review: Option<&StackReview<'_>>,
        subject: ReportSubject<'_>,
        detail: Detail,
    ) -> Self {
        let Some(review) = review else {
            return Self {
                whole,
                folded: None,
            };
        };

        let (whole, folded) = review.reports(whole, subject);
        Self {
            whole,
            folded: (!detail.all).then_some(folded),
        }
    }

    /// Prints `shorter` as the text on standard output, unless the report is folded already.
    pub(crate) fn or_folded(mut self, shorter: Option<Document>) -> Self {
        self.folded = self.folded.or(shorter);
        self
    }

    /// Adds the command that accepts the failing findings to the short report.
    pub(crate) fn with_accept_command(mut self, command: Option<String>) -> Self {
        if let Some(folded) = &mut self.folded
            && let Some(command) = command
        {
            offer_to_accept(folded, command);
        }
        self
    }

    /// Returns the document for standard output. Only text is folded.
    pub(crate) fn printed(&self, format: ReportFormat) -> &Document {
        match &self.folded {
            Some(folded) if format == ReportFormat::Text => folded,
            _ => &self.whole,
        }
    }
}

/// Appends the command that accepts the failing findings to a short report.
pub(crate) fn offer_to_accept(document: &mut Document, command: String) {
    let text = "Only trade-offs fail. If you can live with them, run this once, and then without \
                `--write-accepted`";
    document.parts.extend([
        DocumentPart::Heading(text.to_owned()),
        DocumentPart::Commands(vec![command]),
    ]);
}

/// Writes a result to standard output and to the files that the caller names. `data` is the result
/// as data. `suite` names its test report: unlike the title, it must not change from run to run.
pub(crate) fn write(
    suite: &str,
    report: &Report,
    data: &impl Serialize,
    reports: &Reports,
    color: Color,
) -> io::Result<()> {
    write_suite(suite, &report.whole, data, &reports.report)?;

    let mut out = output::stdout(color);
    print_suite(
        &mut out,
        suite,
        report.printed(reports.format),
        data,
        reports.format,
    )?;
    out.flush()
}

/// Writes a result in a format.
pub(crate) fn print(
    out: &mut SafeStdout,
    document: &Document,
    data: &impl Serialize,
    format: ReportFormat,
) -> io::Result<()> {
    print_suite(out, &document.title, document, data, format)
}

fn print_suite(
    out: &mut SafeStdout,
    suite: &str,
    document: &Document,
    data: &impl Serialize,
    format: ReportFormat,
) -> io::Result<()> {
    match format {
        ReportFormat::Text => write_text(out, document),
        format => out.write_all(rendered(suite, document, data, format)?.as_bytes()),
    }
}

/// Writes a result to files, each in the format of its name.
pub(crate) fn write_files(
    document: &Document,
    data: &impl Serialize,
    files: &[ReportFile],
) -> io::Result<()> {
    write_suite(&document.title, document, data, files)
}

fn write_suite(
    suite: &str,
    document: &Document,
    data: &impl Serialize,
    files: &[ReportFile],
) -> io::Result<()> {
    for file in files {
        let text = rendered(suite, document, data, file.format)?;
        if mask::is_off() {
            files::write_for(Readers::Owner, &file.path, &text)?;
        } else {
            files::write(&file.path, &text)?;
        }
    }
    Ok(())
}

fn rendered(
    suite: &str,
    document: &Document,
    data: &impl Serialize,
    format: ReportFormat,
) -> io::Result<String> {
    Ok(match format {
        ReportFormat::Text => document::text(document, WIDTH),
        ReportFormat::Json => {
            let value = serde_json::to_value(data).map_err(io::Error::other)?;
            format!("{value:#}\n")
        }
        ReportFormat::Markdown => document::markdown(document),
        ReportFormat::Html => document::html(document),
        ReportFormat::Github => document::annotations(&placed_in_workspace(document)),
        ReportFormat::Junit => {
            let text = junit(suite, document)
                .to_string()
                .map_err(io::Error::other)?;
            format!("{}\n", text.trim_end())
        }
    })
}

/// Returns a document whose paths begin at the workspace of GitHub Actions. The runner takes them
/// so, also in a step that has a `working-directory`.
fn placed_in_workspace(document: &Document) -> Document {
    let mut document = document.clone();
    let workspace = std::env::var_os("GITHUB_WORKSPACE").and_then(|it| fs::canonicalize(it).ok());
    let Some(workspace) = workspace else {
        return document;
    };

    for place in document.cases.iter_mut().filter_map(|it| it.place.as_mut()) {
        if let Ok(path) = fs::canonicalize(&place.file)
            && let Ok(inside) = path.strip_prefix(&workspace)
        {
            place.file = inside
                .to_string_lossy()
                .replace(std::path::MAIN_SEPARATOR, "/");
        }
    }
    document
}

/// The width for text: that of the terminal, if there is one.
pub(crate) fn width() -> usize {
    terminal_width().map_or(WIDTH, |width| width.min(WIDTH_MAX))
}

/// The width of the terminal that shows standard output.
pub(crate) fn terminal_width() -> Option<usize> {
    let size = terminal_size::terminal_size_of(io::stdout());
    size.map(|(width, _)| usize::from(width.0))
}

fn write_text(out: &mut impl Write, document: &Document) -> io::Result<()> {
    for line in document::text(document, width()).lines() {
        let style: Style = match line.trim_start().chars().next() {
            Some('✗') => AnsiColor::Red.on_default(),
            Some('!') => AnsiColor::Yellow.on_default(),
            Some('✓') => AnsiColor::Green.on_default(),
            _ => Style::new(),
        };
        writeln!(out, "{style}{line}{style:#}")?;
    }
    Ok(())
}

/// Only a bad case fails its test. The format has no status for a warning.
fn junit_status(rating: Rating, text: &str) -> TestCaseStatus {
    match rating {
        Rating::Good | Rating::Warning => TestCaseStatus::success(),
        Rating::Bad => {
            let mut failure = TestCaseStatus::non_success(NonSuccessKind::Failure);
            failure.set_message(text.lines().next().unwrap_or_default());
            failure.set_description(text);
            failure
        }
    }
}

/// The cases as a test report, which CI servers read.
fn junit(name: &str, document: &Document) -> quick_junit::Report {
    let mut suite = TestSuite::new(XmlString::new(name));
    let mut names = crate::test_names::TestNames::default();
    for case in &document.cases {
        let status = junit_status(case.verdict, &case.text);
        let mut test = TestCase::new(names.unique(&case.name), status);
        test.set_classname(name);
        if let Some(place) = case.place.as_ref().filter(|it| !it.file.is_empty()) {
            test.extra.insert("file".into(), place.file.as_str().into());
            if let Some(line) = place.line {
                test.extra.insert("line".into(), line.to_string().into());
            }
        }
        if case.verdict == Rating::Warning {
            test.set_system_out(&case.text);
        }
        suite.add_test_case(test);
    }

    let mut report = quick_junit::Report::new("swarmlab");
    report.add_test_suite(suite);
    report
}
