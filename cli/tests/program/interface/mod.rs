//! What all commands have in common: help, outputs, schemas, limits and exit codes.

mod basics;
mod encodings;
pub(crate) mod help;
#[cfg(target_os = "linux")]
pub(crate) mod limits;
mod outputs;
#[cfg(unix)]
mod plugin;
mod problems;
mod refusals;
mod run;
mod samples;
mod saving;
mod schemas;
mod spellings;
#[cfg(target_os = "linux")]
mod unanswered;
mod widths;
