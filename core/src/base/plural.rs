//! Counts with their nouns, in English.

use std::fmt::Display;

/// Returns a count with its noun, as in `1 task` or `3 tasks`. The count may be formatted already,
/// as in `1,240`.
pub(crate) fn counted(count: impl Display, noun: &str) -> String {
    let count = format!("{count}");
    let ending = if count == "1" { "" } else { "s" };
    format!("{count} {noun}{ending}")
}
