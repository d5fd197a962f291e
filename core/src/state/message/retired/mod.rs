//! The messages that a release has written and that this version no longer writes. They are only
//! read, so that stored results still open, and their codes cannot get another meaning.

#![expect(
    dead_code,
    unreachable_pub,
    reason = "`messages!` declares public functions"
)]

mod answer;
mod check;
mod experiment;
mod narration;

use super::CatalogueEntry;

pub(super) fn catalog() -> impl Iterator<Item = &'static CatalogueEntry> {
    [
        answer::CATALOG,
        check::CATALOG,
        experiment::CATALOG,
        narration::CATALOG,
    ]
    .into_iter()
    .flatten()
}
