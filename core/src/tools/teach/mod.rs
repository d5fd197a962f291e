//! Lessons, and Markdown pages whose commands are played.
//!
//! Modules, each using only those before it: `course`, `pages`.

pub(crate) mod course;
pub(crate) mod pages;
