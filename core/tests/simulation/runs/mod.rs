//! Single runs of a scenario, their expectations and their verdicts.

mod expectations;
mod limits;
mod moments;
mod operator_events;
pub(crate) mod placement_claims;
mod problems;
pub(crate) mod scenarios;
mod selectors;
mod stalls;
mod task_names;
mod verdicts;
