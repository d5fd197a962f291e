//! The report of a run: what is wrong, whether it passes, and how that is written. Nothing here
//! changes the run.
//!
//! `outcome` is the result of a run, with its `problems` and its `traffic`. `finding` says what is
//! wrong with its swarm, `engine_bugs` what its versions get wrong, and `races` what chance has
//! decided. `verdict` holds them, and decides the exit code of every command. `accepted` lets
//! findings pass, and `metrics` writes a verdict for Prometheus.
//!
//! `timeline` is for people, and `json` for programs. `stalls` has what waits for ever, and `why`
//! has `explain`. `duplicate` says why a replica ran twice. `document` has a result as headings,
//! tables and charts, and writes it in each format.
//!
//! A `timetable` has a `told_run` in a few rows, and `rules` has what decided it. `steps` words
//! the steps for them, each with its `clause_subject`.

pub mod accepted;
pub(crate) mod certainty;
pub(crate) mod clause_subject;
pub mod document;
pub(crate) mod duplicate;
pub(crate) mod engine_bugs;
pub mod finding;
pub mod json;
mod masking;
pub mod metrics;
pub mod outcome;
pub mod outcome_document;
pub(crate) mod pitfalls;
pub mod problems;
mod races;
pub mod rooms;
pub(crate) mod routes;
pub mod rules;
#[cfg(feature = "schema")]
pub mod schema;
pub mod stalls;
pub(crate) mod steps;
pub mod timeline;
pub(crate) mod timetable;
pub(crate) mod told_run;
pub mod traffic;
pub mod verdict;
pub mod what_if;
pub mod why;
