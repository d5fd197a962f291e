//! The advice that reports give.

pub(crate) mod advice;
mod causes;
mod commands;
mod placement;
mod traps;
