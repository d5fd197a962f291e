//! The messages that a release has written and that this version no longer writes. They are only
//! read, so that stored results still open, and their codes cannot get another meaning.

#![expect(dead_code, reason = "`messages!` declares a function for each")]

mod answer;
mod check;
mod compare;
mod experiment;
mod narration;
mod placement;
mod risk;

use super::CatalogueEntry;

pub(super) fn catalog() -> impl Iterator<Item = &'static CatalogueEntry> {
    [
        answer::CATALOG,
        check::CATALOG,
        compare::CATALOG,
        experiment::CATALOG,
        narration::CATALOG,
        placement::CATALOG,
        risk::CATALOG,
    ]
    .into_iter()
    .flatten()
}
