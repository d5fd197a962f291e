//! Experiments, comparisons, plans and maintenance.

mod compared_keys;
pub(crate) mod comparisons;
mod experiments;
mod maintenance;
mod plans;
mod rehearsals;
