//! Compares variants fact by fact, over the runs of all starts.
//!
//! A `sample` groups the runs of a variant by one fact, and a `cell` describes it. `rows` puts the
//! cells of all variants beside each other, with their `causes`. `harms` counts each run under the
//! worst thing that goes wrong in it, and `differences` finds what sets the variants apart.
//!
//! Modules, each using only those before it: `sample`, `cell`, `row`, `causes`, `rows`, `layout`,
//! `harms`, `differences`.

mod causes;
mod cell;
mod differences;
pub(super) mod harms;
pub(crate) mod layout;
mod row;
mod rows;
mod sample;

pub(super) use causes::separated;
pub(super) use cell::is_frequent;
pub use cell::{CellOutcome, OutcomeCell};
pub(super) use differences::{VariantContrast, VariantPartition, group_variants};
pub use row::OutcomeRow;
pub(crate) use row::{FactsOfSeed, VariantRuns, variant_runs};
pub(super) use rows::RowFacts;
pub use sample::OutcomeGap;
