//! Runs that differ in one respect, side by side: `run --if`, `run --vary`, `sweep` and `compare`.
//!
//! Modules, each using only those before it: `variants`, `sweep`, `compare`, `experiment`.

pub(crate) mod compare;
pub(crate) mod experiment;
pub(crate) mod sweep;
pub(crate) mod variants;
