//! Answers to users' questions, made of one or many runs.
//!
//! May use: `base`, `shell`, `state`, `manager`, `node`, `swarm`, `docker`, `run`. Modules, each
//! using only those before it: `batch`, `advice`, `what_if`, `check`, `deploy`, `lab`, `teach`,
//! `playground_schema`.

mod advice;
pub(crate) mod batch;
pub(crate) mod check;
pub(crate) mod deploy;
pub(crate) mod lab;
#[cfg(feature = "schema")]
pub(crate) mod playground_schema;
pub(crate) mod teach;
pub(crate) mod what_if;
