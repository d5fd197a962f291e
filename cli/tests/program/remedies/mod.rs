//! The advice that reports give.

pub(crate) mod advice;
mod causes;
mod commands;
mod data_law;
mod kept_data;
mod placement;
mod traps;
