//! Many runs of one scenario: under failures, with other parameters, or compared with another one.
//!
//! The modules list the runs and evaluate their outcomes
//! ([`Outcome`](crate::run::report::outcome::Outcome)). Each run depends on its scenario only, so callers can
//! run them in parallel; the core has no threads.
//!
//! `check` injects faults, `sequences` tries operations in a row,
//! `sweep` varies parameters, `compare` finds where two runs diverge. `batch`
//! numbers the runs, writes and reads their records, and merges shards. Both searches try the `draws` of chance,
//! of which `likeness` saves many. They share what counts as a `proof`, and the `conclusion` that leads to a report.

mod as_written;
pub mod batch;
mod cases;
mod causes;
mod chains;
pub mod check;
pub mod check_batch;
mod check_counterexample;
mod check_draws;
mod check_odds;
mod check_player;
mod check_queue;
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
mod likeness;
mod listing;
mod moments;
mod odds;
mod proof;
mod rating;
mod reduction;
mod remedies;
mod report;
pub mod requirement;
pub mod sequences;
pub mod summary;
pub mod sweep;
mod undisturbed;
mod unrelated;
mod unrest;

pub use check_remedy::ClientRemedy;

pub use crate::compat::in_tools_explore::*;
