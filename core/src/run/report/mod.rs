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

pub(crate) mod accepted;
pub(crate) mod certainty;
pub(crate) mod clause_subject;
pub(crate) mod document;
pub(crate) mod duplicate;
pub(crate) mod engine_bugs;
pub(crate) mod finding;
pub(crate) mod json;
mod masking;
pub(crate) mod metrics;
pub(crate) mod outcome;
pub(crate) mod outcome_document;
pub(crate) mod pitfalls;
pub(crate) mod problems;
mod races;
pub(crate) mod rooms;
pub(crate) mod routes;
pub(crate) mod rules;
#[cfg(feature = "schema")]
pub(crate) mod schema;
pub(crate) mod stalls;
pub(crate) mod steps;
pub(crate) mod timeline;
pub(crate) mod timetable;
pub(crate) mod told_run;
pub(crate) mod traffic;
pub(crate) mod verdict;
pub(crate) mod what_if;
pub(crate) mod why;
