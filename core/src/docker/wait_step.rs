//! What a program that blocks its terminal returns when it is polled.

use crate::base::time::SimTime;
use crate::docker::cli::CommandOutput;

/// The result of polling a wait.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum WaitStep {
    /// The wait is over.
    Done,
    /// The wait failed: the service was removed, or its update was paused.
    Failed(String),
    /// Poll again after a change, or at this time.
    Again(Option<SimTime>),
    /// Poll again at exactly this time, if any.
    At(Option<SimTime>),
    /// Poll again at exactly this time, if any. A run may end before it.
    Background(Option<SimTime>),
    /// The wait is over, with this outcome.
    Answered(CommandOutput),
}
