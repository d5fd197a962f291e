//! The commands, one file each.

pub(crate) mod check;
pub(crate) mod compare;
pub(crate) mod completions;
pub(crate) mod diagnostic;
pub(crate) mod example;
mod experiment;
pub(crate) mod explain;
pub(crate) mod import;
pub(crate) mod learn;
pub(crate) mod lesson;
pub(crate) mod lint;
pub(crate) mod maintain;
pub(crate) mod man;
pub(crate) mod mark;
pub(crate) mod merge;
mod page;
pub(crate) mod plan;
pub(crate) mod playground;
pub(crate) mod run;
mod run_input;
mod run_timeline;
pub(crate) mod schema;
pub(crate) mod serve;
pub(crate) mod shell;
pub(crate) mod size;
pub(crate) mod sweep;
