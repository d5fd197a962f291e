//! Renderings of a run: functions of its state and its trace, without logic of their own.

pub mod availability;
pub mod document;
pub mod incremental;
pub mod json;
pub mod life;
pub mod notices;
pub mod outcome;
pub mod outcome_document;
pub mod picture;
pub(crate) mod pitfalls;
pub mod problems;
pub mod reasons;
pub mod requests;
pub mod rooms;
#[cfg(feature = "schema")]
pub mod schema;
pub mod stalls;
pub mod timeline;
pub mod traffic;
pub mod view;
pub mod what_if;
pub mod why;
