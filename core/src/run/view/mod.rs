//! The data that the playground draws and narrates. The page adds no logic of the swarm to it.
//!
//! `swarm` has the nodes, services and tasks at a moment, `incremental` their changes, and
//! `picture` the same as SVG. `mechanism` has what the managers are doing, `reasons` the
//! scheduler's choice, and `requests` the traffic. `narration` divides a run into stops, and
//! `playback` the runs of an experiment. `notices` and `finding_list` say what is wrong.

mod finding_list;
pub(crate) mod incremental;
pub(crate) mod mechanism;
pub(crate) mod narration;
pub(crate) mod notices;
pub(crate) mod picture;
pub(crate) mod playback;
pub(crate) mod reasons;
pub(crate) mod requests;
mod swarm;

pub use swarm::*;
