//! The answers of `explain`, about a `task`, a `service` or a `node`. `names` tells which is meant.
//!
//! For a service, `history` reads the events from the trace, `balance` judges each placement, and
//! `summary` has the words. `absence` says why a node has no task. The reason for a single decision
//! always comes from `scheduler::explain`, and `decisions` picks the ones to quote.
//!
//! The words are messages. The terminal prints their English, and `view` hands them to a page.

mod absence;
mod balance;
mod caveats;
mod decisions;
mod history;
mod names;
mod node;
mod service;
mod summary;
mod task;
mod view;

use crate::base::time::{SimTime, briefly};
use crate::base::units::Duration;
use crate::state::message::Message;

pub(crate) use absence::TaskAbsence;
pub use caveats::{assumptions, unplayed_parts};
pub use history::PlacementEventKind;
pub use names::{AnyExplanation, ask_about, explainable_names};
pub(crate) use names::{ask_about_node, ask_about_service};
pub use node::NodeExplanation;
pub use service::{PlacementEvent, ServiceExplanation};
pub(crate) use summary::PlacementHistory;
pub use task::{Why, ask};
pub use view::ExplanationView;

/// The text gives at most this many reasons why a node lacks a service.
const ABSENCE_COUNT_MAX: usize = 5;
/// The width at which the notes in a table are wrapped.
const WIDTH: usize = 100;

/// Returns a message as an English sentence.
fn sentence(message: &Message) -> String {
    format!("{message}.")
}

/// Returns messages as English sentences in one line.
fn paragraph(messages: &[Message]) -> String {
    let sentences: Vec<String> = messages.iter().map(sentence).collect();
    sentences.join(" ")
}

/// Returns a time as a message names it, cut to tenths of a second.
const fn brief_time(at: SimTime) -> Duration {
    Duration(briefly(at.0))
}
