//! Imports of a real cluster, and rehearsals on it.

mod certificates;
pub(crate) mod docker;
mod engines;
mod import;
mod maintain;
pub(crate) mod plan;
mod reliability;
