//! What keeps the programs of earlier releases compiling. `cargo xtask test --only api` checks that
//! nothing is missing.
//!
//! The core uses none of it, except for the conversions in `encoding`.

#![expect(deprecated, reason = "deprecated functions are exported here")]
#![expect(missing_docs, reason = "each note names the documented item")]

mod check_batch;
mod encoding;
mod entry_points;
mod functions;
#[doc(hidden)]
mod members;
mod methods;
pub(crate) mod modules;
mod names;
mod plain_errors;
mod what_if;

pub(crate) use names::*;
