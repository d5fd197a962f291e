//! The findings of `check` without `--depth`: for each requirement, the failures that violate it.

pub(crate) mod causes;
mod commands;
pub(crate) mod counterexample;
pub(crate) mod document;
pub(crate) mod findings;
pub(crate) mod odds;
pub(crate) mod remedy;
pub(crate) mod summary;
