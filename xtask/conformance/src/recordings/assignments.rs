//! When the agents of a recording received changes of their assignments.
//!
//! The dispatcher sends changes to a node when no further ones have followed for a moment, so these
//! times can be derived from the recorded changes.

use std::collections::BTreeMap;
use std::ops::Range;

use swarmlab_core::internal::dispatcher::ASSIGNMENT_BATCH_WAIT_NS;
use swarmlab_core::internal::model::TaskState;

use super::{RecordedTask, Recording, losses};

/// The times at which the assignments of each node changed, in order.
#[derive(Debug, Default)]
pub(super) struct Assignments {
    changes: BTreeMap<String, Vec<f64>>,
    /// The periods in which nodes could not be reached, by hostname.
    outages: BTreeMap<String, Vec<Range<f64>>>,
}

#[expect(clippy::cast_precision_loss, reason = "a small number")]
const WAIT_S: f64 = ASSIGNMENT_BATCH_WAIT_NS as f64 / 1e9;

/// Returns the node and the time of each change of a task's assignment: when it is made, with each
/// new desired state, and when the task is deleted.
fn assignment_changes(task: &RecordedTask) -> Vec<(&str, f64)> {
    let mut changes = Vec::new();
    let mut last_desired = None;
    for change in &task.changes {
        let is_assigned = change.state >= TaskState::Assigned && !change.node.is_empty();
        let desired = is_assigned.then_some(change.desired);
        if is_assigned && desired != last_desired {
            changes.push((change.node.as_str(), change.t));
        }
        last_desired = desired;
    }

    if let Some(t) = task.deleted
        && let Some(last) = task.changes.last()
    {
        changes.push((last.node.as_str(), t));
    }
    changes
}

impl Assignments {
    pub(super) fn new(recording: &Recording) -> Self {
        let mut changes: BTreeMap<String, Vec<f64>> = BTreeMap::new();
        for (node, t) in recording.tasks.iter().flat_map(assignment_changes) {
            changes.entry(node.to_owned()).or_default().push(t);
        }
        for times in changes.values_mut() {
            times.sort_by(f64::total_cmp);
        }

        let outages = changes
            .keys()
            .map(|node| (node.clone(), losses::outages(recording, node)))
            .collect();
        Self { changes, outages }
    }

    /// When a node received a change that was made at `t`.
    pub(super) fn heard_at(&self, node: &str, t: f64) -> f64 {
        let mut outages = self.outages.get(node).into_iter().flatten();
        if let Some(outage) = outages.find(|outage| outage.contains(&t)) {
            return outage.end;
        }

        // Each further change within the wait begins the wait again.
        let mut last = t;
        for &change in self.changes.get(node).into_iter().flatten() {
            if change > last && change < last + WAIT_S {
                last = change;
            }
        }
        last + WAIT_S
    }
}
