//! What a run shows: analyses and renderings of its state and its trace. None of them changes the run.
//!
//! `outcome` is the result of a run, with its `problems`. `verdict` decides the exit code of every
//! command, and holds what was assumed; `gate` lets its `finding`s pass if they are `accepted`, and `metrics` writes
//! it for Prometheus. `timeline` is for people, `json` for programs; `stalls` has what waits
//! for ever, `life` and `why` explain one task. `document` has a result as headings, tables and charts, and
//! writes it in each format. `view`, `reasons`, `notices`, `mechanism` and `incremental` serve the page.

pub mod accepted;
pub(crate) mod availability;
pub(crate) mod document;
pub mod finding;
mod gate;
pub mod incremental;
pub mod json;
pub mod life;
pub mod mechanism;
pub mod metrics;
pub mod notices;
pub(crate) mod outcome;
pub mod outcome_document;
pub mod picture;
pub(crate) mod pitfalls;
pub(crate) mod problems;
pub(crate) mod reasons;
pub mod requests;
pub(crate) mod rooms;
pub(crate) mod routes;
#[cfg(feature = "schema")]
pub mod schema;
pub mod stalls;
pub(crate) mod timeline;
pub(crate) mod traffic;
pub mod verdict;
pub(crate) mod view;
pub(crate) mod what_if;
pub mod why;
