//! Divides the runs of an experiment, which the playground plays side by side, into a few stops.
//!
//! `beats` has what may be worth a stop in each run: the rows of its timetable, and what clients
//! notice. `stops` chooses among the beats of all runs, and decides what each stop says.
//! `contrast` chooses the picture for the conclusion.

mod beats;
mod contrast;
mod stops;

use serde::Serialize;

pub(crate) use beats::PlayedRun;

use crate::base::time::{SECOND, SimTime};
use crate::run::report::rules::StatedRule;
use crate::run::scenario::Translated;
use crate::run::view::narration::StopScene;
use crate::state::message::Message;

/// The opening comes this long before the first stop, and the conclusion this long after the last
/// row.
const MARGIN_NS: u64 = 2 * SECOND;

/// A moment at which the playground waits in all columns of an experiment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct PlaybackStop {
    /// The time at which the pictures show all that the stop says.
    pub at_ns: SimTime,
    /// What has just happened.
    pub events: Vec<StopEvent>,
    /// The author's notes, or else the rule at work, or else the cause of a harm.
    pub comments: Vec<StopComment>,
}

/// Something that has happened in some variants.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct StopEvent {
    /// The indexes of the variants.
    pub variants: Vec<usize>,
    /// The event, as a short clause.
    pub message: Message,
    /// What the managers have done in it, if the pictures can show more than a change of state.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scene: Option<StopScene>,
}

/// What there is to learn from a stop in some variants.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct StopComment {
    /// The indexes of the variants.
    pub variants: Vec<usize>,
    /// What is said.
    pub text: CommentText,
}

/// The text of a `StopComment`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum CommentText {
    /// A note of the scenario.
    Note(Translated),
    /// A rule of Swarm, or a bug of the engine.
    Rule(StatedRule),
    /// Why a harm has begun.
    Cause(Message),
}

/// The times at which the playground waits.
pub(crate) struct Storyboard {
    pub(crate) opening: SimTime,
    pub(crate) stops: Vec<PlaybackStop>,
    pub(crate) conclusion: SimTime,
    /// The moment over which the conclusion stands.
    pub(crate) contrast: SimTime,
}

impl Storyboard {
    /// Plans the playback of one run of each variant.
    pub(crate) fn new(runs: &[PlayedRun]) -> Self {
        let stops = stops::choose(runs);

        let last_row = runs.iter().map(|run| run.last_row_at).max();
        let last_stop = stops.last().map(|stop| stop.at_ns);
        let conclusion = last_row.max(last_stop).unwrap_or_default() + MARGIN_NS;

        let times = stops.iter().map(|stop| stop.at_ns).chain([conclusion]);
        Self {
            opening: stops.first().map_or(SimTime::ZERO, |it| opening(runs, it)),
            conclusion,
            contrast: contrast::greatest(runs, times),
            stops,
        }
    }
}

/// Returns a time shortly before the `first` stop. If the set-up ends just before that stop, the
/// opening waits for it.
fn opening(runs: &[PlayedRun], first: &PlaybackStop) -> SimTime {
    let usual = SimTime(first.at_ns.0.saturating_sub(MARGIN_NS));
    let set_up_ends = runs.iter().filter_map(|run| run.set_up_at);
    set_up_ends
        .filter(|at| *at < first.at_ns)
        .fold(usual, Ord::max)
}
