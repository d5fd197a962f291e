//! The commands, one file or folder each.

pub(crate) mod check;
pub(crate) mod compare;
pub(crate) mod completions;
pub(crate) mod diagnostic;
pub(crate) mod example;
pub(crate) mod explain;
pub(crate) mod import;
pub(crate) mod learn;
pub(crate) mod lesson;
pub(crate) mod lint;
pub(crate) mod maintain;
pub(crate) mod man;
pub(crate) mod mark;
pub(crate) mod merge;
pub(crate) mod plan;
pub(crate) mod playground;
pub(crate) mod run;
pub(crate) mod schema;
pub(crate) mod serve;
pub(crate) mod shell;
pub(crate) mod size;
pub(crate) mod sweep;
