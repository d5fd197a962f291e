//! Questions about stack files and real clusters: `plan`, `import`, `maintain`, `size` and `lint`.
//!
//! Modules, each using only those before it: `plan`, `import`, `maintenance`, `sizing`, `project`,
//! `lint`.

pub(crate) mod import;
pub(crate) mod lint;
pub(crate) mod maintenance;
pub(crate) mod plan;
pub(crate) mod project;
pub(crate) mod sizing;
