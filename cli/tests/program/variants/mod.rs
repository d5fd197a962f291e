//! Experiments, sweeps and comparisons.

mod answers;
mod at_node;
mod commentary;
mod compare;
mod events;
mod experiments;
pub(crate) mod questions;
mod rules;
mod shown_run;
mod sweep;
mod true_causes;
pub(crate) mod what_if;
