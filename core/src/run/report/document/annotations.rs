//! Documents as workflow commands of GitHub Actions, which show as annotations in a pull request.

use std::fmt::Write as _;

use super::{Document, Rating};

/// Returns an annotation for the headline, then one for each test case that fails or warns. The
/// headline comes first because GitHub shows only the first ten annotations of a kind.
pub fn annotations(document: &Document) -> String {
    let command = |rating| match rating {
        Rating::Good => "notice",
        Rating::Warning => "warning",
        Rating::Bad => "error",
    };
    let (title, headline) = (property(&document.title), message(&document.headline));
    let mut text = format!(
        "::{} title={title}::{headline}\n",
        command(document.verdict)
    );
    for case in document
        .cases
        .iter()
        .filter(|it| it.verdict != Rating::Good)
    {
        let _ = write!(text, "::{} ", command(case.verdict));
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
