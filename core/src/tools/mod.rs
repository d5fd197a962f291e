//! Answers to users' questions, made of one or many runs: checks, plans, imports, lessons, and the
//! API for tests.
//!
//! May use: `base`, `shell`, `state`, `manager`, `node`, `swarm`, `docker`, `run`. Modules, each
//! using only those before it: `rehearse`, `remedy`, `batch`, `variants`, `sweep`, `compare`,
//! `explore`, `experiment`, `plan`, `import`, `maintenance`, `sizing`, `project`, `lab`, `cases`,
//! `course`, `pages`, `playground_schema`, `strategies`.

pub(crate) mod batch;
pub(crate) mod cases;
pub(crate) mod compare;
pub(crate) mod course;
pub(crate) mod experiment;
pub(crate) mod explore;
pub(crate) mod import;
pub(crate) mod lab;
pub(crate) mod maintenance;
pub(crate) mod pages;
pub(crate) mod plan;
#[cfg(feature = "schema")]
pub(crate) mod playground_schema;
pub(crate) mod project;
mod rehearse;
mod remedy;
pub(crate) mod sizing;
#[cfg(feature = "proptest")]
pub(crate) mod strategies;
pub(crate) mod sweep;
pub(crate) mod variants;
