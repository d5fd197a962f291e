//! The recorder's own queries, where they hung.
//!
//! The recorder lists the nodes at each manager, again and again. That changes nothing while it
//! gets answers. But an engine goes on with a query that the recorder has given up, and some
//! commands wait for that. So these queries are a part of what was done to the swarm, and are typed
//! in the model too.

use std::collections::VecDeque;

use swarmlab_core::simulation::Simulation;

use super::choices::moment;
use super::{Recording, Silence, Step};

/// The recorder's pause between two queries.
const PAUSE_S: f64 = 0.15;

/// The queries that are still to come: when and where, in order of time.
pub(super) struct Queries<'r>(VecDeque<(f64, &'r str)>);

impl<'r> Queries<'r> {
    pub(super) fn of(recording: &'r Recording) -> Self {
        let mut queries = Vec::new();
        for silence in &recording.silences {
            queries.extend(times(recording, silence).map(|t| (t, silence.node.as_str())));
        }
        queries.sort_by(|left, right| left.0.total_cmp(&right.0));
        Self(queries.into())
    }

    /// Types those that began before `t`, in a run that is `late` seconds behind the recording.
    pub(super) fn type_before(&mut self, simulation: &mut Simulation, t: f64, late: f64) {
        while let Some(&(at, on)) = self.0.front().filter(|(at, _)| *at < t) {
            self.0.pop_front();
            simulation.run_until(moment(at + late));
            simulation.type_line(on, "docker node ls");
        }
    }
}

/// When the queries of a silence began that the recorder gave up. Only the end of the first is
/// noted. That one began with the fault before it, which tells how long the recorder waits for
/// each.
fn times(recording: &Recording, silence: &Silence) -> impl Iterator<Item = f64> {
    let mut steps = recording.steps.iter();
    let fault = steps.rfind(|it| matches!(it, Step::Fault { .. }) && it.t() < silence.noticed);
    let first = fault.map(Step::t);
    let patience = silence.noticed - first.unwrap_or(0.0);
    let until = silence.answered.unwrap_or(recording.end);
    std::iter::successors(first, move |t| Some(t + patience + PAUSE_S))
        .take_while(move |t| t + patience <= until)
}
