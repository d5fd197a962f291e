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
pub(super) struct Queries<'r> {
    pending: VecDeque<(f64, &'r str)>,
}

impl<'r> Queries<'r> {
    pub(super) fn new(recording: &'r Recording) -> Self {
        let mut queries = Vec::new();
        for silence in &recording.silences {
            queries.extend(times(recording, silence).map(|t| (t, silence.node.as_str())));
        }
        queries.sort_by(|(left_at, _), (right_at, _)| left_at.total_cmp(right_at));
        Self {
            pending: queries.into(),
        }
    }

    /// Types the queries that began before `t`, in a run that is `late_s` behind the recording.
    pub(super) fn type_before(&mut self, simulation: &mut Simulation, t: f64, late_s: f64) {
        while let Some(&(at, on)) = self.pending.front()
            && at < t
        {
            self.pending.pop_front();
            simulation.run_until(moment(at + late_s));
            simulation.type_line(on, "docker node ls");
        }
    }
}

/// The start times of the queries that the recorder gave up during a silence. The recording has
/// only the end of the first query. That query began with the fault before it, which tells how long
/// the recorder waits for each.
fn times(recording: &Recording, silence: &Silence) -> impl Iterator<Item = f64> {
    let fault = recording
        .steps
        .iter()
        .rfind(|step| matches!(step, Step::Fault { .. }) && step.t() < silence.noticed);
    let first = fault.map(Step::t);
    let timeout_s = silence.noticed - first.unwrap_or(0.0);
    let until = silence.answered.unwrap_or(recording.end);
    std::iter::successors(first, move |t| Some(t + timeout_s + PAUSE_S))
        .take_while(move |t| t + timeout_s <= until)
}
