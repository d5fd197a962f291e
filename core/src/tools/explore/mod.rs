//! Many runs of one scenario: under failures, with other parameters, or compared with another scenario.
//!
//! The modules list the runs and evaluate their outcomes ([`Outcome`](crate::run::report::outcome::Outcome)). Each run
//! depends on its scenario only, so callers can run them in parallel; the core has no threads.
//!
//! There are two searches: `check` injects faults, and `sequences` tries operations in a row. `sweep` varies
//! parameters, and `compare` finds where two runs diverge. `batch` numbers the runs, writes and reads their records,
//! and merges shards.
//!
//! Both searches start from the run without failures in `baseline`. `draws` repeats a run with each choice of ties and
//! timing, `likeness` finds interchangeable nodes to save runs, and `proof` decides what was proved. `slow_nodes`
//! turns the harm of a healthy node that is marked down into a warning. For a violated
//! requirement, `reduction` shrinks the `RunRecipe`, `odds` answers an `OddsQuestion`, and `counterexample` presents
//! the run. `conclusion` drives these steps, and `report` turns a `SearchSummary` into a document.

mod as_written;
mod baseline;
pub mod batch;
mod case_coverage;
mod case_lanes;
mod case_random;
mod case_runner;
mod cases;
mod causes;
mod chains;
pub mod check;
pub mod check_batch;
mod check_counterexample;
mod check_odds;
mod check_player;
mod check_remedy;
mod client_groups;
mod clients;
pub mod compare;
pub mod conclusion;
mod counterexample;
pub mod document;
mod draws;
pub mod fault;
pub mod findings;
mod initial_states;
mod likeness;
mod listing;
mod moments;
mod odds;
mod proof;
mod random;
mod rating;
mod recipe;
mod reduction;
pub(crate) mod remarks;
mod remedies;
mod report;
pub mod requirement;
mod restart_loops;
mod rounds;
pub mod sequences;
mod slow_nodes;
pub mod summary;
pub mod sweep;
mod unrelated;

pub use check_remedy::ClientRemedy;

pub use crate::compat::in_tools_explore::*;
