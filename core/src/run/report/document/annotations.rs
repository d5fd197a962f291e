//! Documents as workflow commands of GitHub Actions, which show as annotations in a pull request.

use std::fmt::Write as _;

use super::{Document, Rating, TestCase};

/// Returns an annotation for the headline, then one for each test case that fails or warns. The
/// headline comes first because GitHub shows only the first ten annotations of a kind.
pub fn annotations(document: &Document) -> String {
    let command = workflow_command(document.verdict);
    let title = escape_property(&document.title);
    let headline = escape_message(&document.headline);
    let mut text = format!("::{command} title={title}::{headline}\n");

    for case in &document.cases {
        if case.verdict != Rating::Good {
            write_case(&mut text, case);
        }
    }
    text
}

fn write_case(text: &mut String, case: &TestCase) {
    let _ = write!(text, "::{} ", workflow_command(case.verdict));
    if let Some(place) = &case.place {
        let _ = write!(text, "file={},", escape_property(&place.file));
        if let Some(line) = place.line {
            let _ = write!(text, "line={line},");
        }
    }

    let title = escape_property(&case.name);
    let _ = writeln!(text, "title={title}::{}", escape_message(&case.text));
}

const fn workflow_command(rating: Rating) -> &'static str {
    match rating {
        Rating::Good => "notice",
        Rating::Warning => "warning",
        Rating::Bad => "error",
    }
}

/// The escapes for a message, as in `@actions/core`.
fn escape_message(text: &str) -> String {
    text.trim_end()
        .replace('%', "%25")
        .replace('\r', "%0D")
        .replace('\n', "%0A")
}

/// The escapes for a property, as in `@actions/core`.
fn escape_property(text: &str) -> String {
    escape_message(text).replace(':', "%3A").replace(',', "%2C")
}
