//! Renders diagnostics in the format that editors and terminals make clickable.

use annotate_snippets::{AnnotationKind, Group, Level, Renderer, Snippet};

use super::{Diagnostic, Severity, SourceText, Span};
use crate::base::escape::terminal;

const BOLD: &str = "\u{1b}[1m";
const BOLD_RED: &str = "\u{1b}[1;91m";
const BOLD_YELLOW: &str = "\u{1b}[1;93m";
const RESET: &str = "\u{1b}[0m";

/// `file:line:col: error[E0003]: message`, the source line with a caret under it, the advice.
pub(super) fn render(diagnostic: &Diagnostic, text: &str, path: &str, colour: bool) -> String {
    let mut out = header(diagnostic, path, colour);
    for line in annotated_line(diagnostic, text, colour).lines() {
        out.push_str(line.trim_end());
        out.push('\n');
    }

    // The footers line up with the bar after the line number.
    let margin = " ".repeat(diagnostic.span.line.to_string().len());
    if let Some(help) = &diagnostic.help {
        out += &footer(&margin, "help", help, colour);
    }
    for note in &diagnostic.notes {
        let message = match note.span {
            Some(Span { line, column, .. }) => {
                &format!("line {line}, column {column}: {}", note.message)
            }
            None => &note.message,
        };
        out += &footer(&margin, "note", message, colour);
    }
    out
}

/// The source line of a diagnostic, with its number and with carets under the mistake.
fn annotated_line(diagnostic: &Diagnostic, text: &str, colour: bool) -> String {
    let (line, line_start) = SourceText::new(text).line(diagnostic.span.line);
    let place = place_in_line(diagnostic, line, line_start);
    // The renderer replaces all control characters but these. The dot has as many bytes as they
    // have.
    let line = line.replace(|letter| ('\u{80}'..='\u{9f}').contains(&letter), "·");
    let snippet = Snippet::source(&line)
        .line_start(diagnostic.span.line.max(1) as usize)
        .annotation(AnnotationKind::Primary.span(place));

    let level = match diagnostic.severity {
        Severity::Error => Level::ERROR,
        Severity::Warning => Level::WARNING,
    };
    let renderer = if colour {
        Renderer::styled()
    } else {
        Renderer::plain()
    };
    renderer.render(&[Group::with_level(level).element(snippet)])
}

/// A line such as `= help: message`.
fn footer(margin: &str, kind: &str, message: &str, colour: bool) -> String {
    let message = terminal(message);
    if colour {
        format!("{margin} = {BOLD}{kind}{RESET}: {message}\n")
    } else {
        format!("{margin} = {kind}: {message}\n")
    }
}

fn header(diagnostic: &Diagnostic, path: &str, colour: bool) -> String {
    let Diagnostic {
        code,
        severity,
        message,
        span,
        ..
    } = diagnostic;
    let line = span.line.max(1);
    let column = span.column.max(1);
    let path = terminal(path);
    let message = terminal(message);
    let kind = severity.as_str();

    if colour {
        let paint = match severity {
            Severity::Error => BOLD_RED,
            Severity::Warning => BOLD_YELLOW,
        };
        format!("{path}:{line}:{column}: {paint}{kind}[{code}]{RESET}: {BOLD}{message}{RESET}\n")
    } else {
        format!("{path}:{line}:{column}: {kind}[{code}]: {message}\n")
    }
}

/// The part of the span in its first line, as a range of bytes of that line.
fn place_in_line(diagnostic: &Diagnostic, line: &str, line_start: usize) -> std::ops::Range<usize> {
    let range = diagnostic.span.range();
    let start = line.floor_char_boundary(range.start.saturating_sub(line_start));
    let end = line.floor_char_boundary(range.end.saturating_sub(line_start).max(start));
    start..end
}
