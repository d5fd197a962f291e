//! What a run shows: analyses and renderings of its state and its trace. None of them changes the run.
//!
//! `outcome` is the result of a run, with its `problems`. `finding` says what is wrong with its swarm, and `assumption`
//! what can be taken for granted, `engine_bugs` what its versions get wrong, and `races` what chance has decided. `verdict` holds them,
//! and decides the exit code of every command; `gate` lets findings
//! pass if they are `accepted`, and `metrics` writes it for Prometheus.
//!
//! `uptime` says when services were available, `availability` how many tasks Docker counted, and `cause` why.
//!
//! `variants` puts the outcomes of several runs side by side, and `brief` is the short report, in the order of `ranking`.
//!
//! `timeline` is for people, `json` for programs; `stalls` has what waits for ever, and `life` and `why` explain one task.
//! `document` has a result as headings, tables and charts, and
//! writes it in each format; `mask` keeps the values of variables out of what they quote.
//! `view`, `finding_list`, `reasons`, `notices`, `mechanism` and `incremental` serve the page.

pub mod accepted;
mod assumption;
pub mod availability;
pub(crate) mod brief;
pub mod cause;
pub(crate) mod certainty;
pub(crate) mod command_name;
pub mod document;
mod engine_bugs;
pub mod finding;
mod finding_list;
mod gate;
pub mod incremental;
pub mod json;
pub mod life;
pub mod mask;
pub mod mechanism;
pub mod metrics;
pub mod notices;
pub mod outcome;
pub mod outcome_document;
pub mod picture;
pub(crate) mod pitfalls;
pub mod problems;
mod races;
pub(crate) mod ranking;
pub mod reasons;
pub mod requests;
pub mod rooms;
pub(crate) mod routes;
#[cfg(feature = "schema")]
pub mod schema;
pub mod stalls;
pub mod timeline;
pub mod traffic;
pub mod uptime;
pub(crate) mod variants;
pub mod verdict;
pub mod view;
pub mod what_if;
pub mod why;

pub use crate::compat::in_run_report::*;
