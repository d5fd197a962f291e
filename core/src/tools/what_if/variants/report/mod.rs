//! The [`ExperimentResult`], and its forms for readers.
//!
//! `telling` writes the answers and the timetables, `document` the whole report, and `board` the
//! same for the playground.
//!
//! Modules, each using only those before it: `result`, `telling`, `document`, `board`.

mod board;
mod document;
mod result;
mod telling;

pub(crate) use board::BoardRun;
pub use board::ExperimentBoard;
pub(crate) use document::titled;
pub use result::ExperimentResult;
