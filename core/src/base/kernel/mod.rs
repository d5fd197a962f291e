//! The simulation kernel: event queue, history and trace for any model.
//!
//! [`EventQueue`] is ordered by time, then by order of insertion. [`Trace`] encodes and hashes
//! records and gives the [`Fingerprint`]. [`History`] drives a [`World`] and keeps snapshots of it,
//! so that every moment can be reached.

mod agenda;
mod history;
mod queue;
mod trace;

pub(crate) use history::HistoryPosition;
pub use history::{History, Moment, World};
pub use queue::EventQueue;
pub(crate) use queue::{ReservedPositions, Timer};
pub use trace::Fingerprint;
pub(crate) use trace::{Encode, Encoder, Record, Trace};
