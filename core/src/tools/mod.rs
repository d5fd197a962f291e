//! Answers to users' questions, made of one or many runs: checks, plans, imports, lessons, and the
//! API for tests.
//!
//! May use: `base`, `shell`, `state`, `manager`, `node`, `swarm`, `docker`, `run`. Modules, each
//! using only those before it: `rehearse`, `remedy`, `batch`, `variants`, `sweep`, `compare`,
//! `explore`, `experiment`, `plan`, `import`, `maintenance`, `sizing`, `project`, `lab`, `cases`,
//! `course`, `pages`, `playground_schema`, `strategies`.

pub mod batch;
pub mod cases;
pub mod compare;
pub mod course;
pub mod experiment;
pub mod explore;
pub mod import;
pub mod lab;
pub mod maintenance;
pub mod pages;
pub mod plan;
#[cfg(feature = "schema")]
pub mod playground_schema;
pub mod project;
mod rehearse;
mod remedy;
pub mod sizing;
#[cfg(feature = "proptest")]
pub mod strategies;
pub mod sweep;
pub(crate) mod variants;
