//! Documents as workflow commands of GitHub Actions, which show as annotations in a pull request.

use std::fmt::Write as _;

use super::{Document, Rating};

/// Writes a line for each case that deserves attention, and one for the answer.
pub fn annotations(document: &Document) -> String {
    let mut text = String::new();
    for case in &document.cases {
        let command = match case.verdict {
            Rating::Good => continue,
            Rating::Warning => "warning",
            Rating::Bad => "error",
        };
        let _ = write!(text, "::{command} ");
        if let Some(place) = &case.place {
            let _ = write!(text, "file={},", property(&place.file));
            if let Some(line) = place.line {
                let _ = write!(text, "line={line},");
            }
        }
        let _ = writeln!(
            text,
            "title={}::{}",
            property(&case.name),
            message(&case.text)
        );
    }
    let command = match document.verdict {
        Rating::Good => "notice",
        Rating::Warning => "warning",
        Rating::Bad => "error",
    };
    let _ = writeln!(
        text,
        "::{command} title={}::{}",
        property(&document.title),
        message(&document.headline)
    );
    text
}

/// The escapes for a message, as in `@actions/core`.
fn message(text: &str) -> String {
    text.trim_end()
        .replace('%', "%25")
        .replace('\r', "%0D")
        .replace('\n', "%0A")
}

/// The escapes for a property, as in `@actions/core`.
fn property(text: &str) -> String {
    message(text).replace(':', "%3A").replace(',', "%2C")
}
