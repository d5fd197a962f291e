//! Records how close expectations have come to failing.

use serde::{Deserialize, Serialize};

use super::Expectations;
use crate::base::time::SimTime;
use crate::run::scenario::Claim;
use crate::run::simulation::stage::Stage;

/// The greatest value that was seen for each index, sorted by index.
// It is no map, because the keys of a stored record would come back as strings.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct PeakValues(Vec<(usize, u64)>);

impl PeakValues {
    pub(crate) const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn get(&self, index: usize) -> Option<u64> {
        let (_, peak) = self.0[self.position(index).ok()?];
        Some(peak)
    }

    pub(crate) fn merge(&mut self, other: &Self) {
        for &(index, value) in &other.0 {
            self.note(index, value);
        }
    }

    pub(super) fn note(&mut self, index: usize, value: u64) {
        match self.position(index) {
            Ok(position) => {
                let (_, peak) = &mut self.0[position];
                *peak = value.max(*peak);
            }
            Err(position) => self.0.insert(position, (index, value)),
        }
    }

    fn position(&self, index: usize) -> Result<usize, usize> {
        self.0.binary_search_by_key(&index, |&(key, _)| key)
    }
}

/// A time in which the claim of an expectation was false, but not for too long.
#[derive(Clone, Copy, Debug)]
pub(super) struct ToleratedPeriod {
    /// The index of the expectation.
    pub(super) index: usize,
    pub(super) since: SimTime,
    pub(super) until: SimTime,
}

impl Expectations {
    /// Returns the indexes of the expectations that were false just before a moment, and became
    /// true again within their tolerance.
    pub(crate) fn tolerated_at(&self, at: SimTime) -> impl Iterator<Item = usize> {
        self.tolerated_periods
            .iter()
            .filter(move |period| period.since < at && at <= period.until)
            .map(|period| period.index)
    }

    /// Returns the longest tolerated violation of each expectation, including one that still lasts.
    pub(crate) fn longest_tolerated_ns(&self, now: SimTime) -> PeakValues {
        let mut peaks = self.tolerated_ns.clone();
        for (&index, violation) in &self.tolerated {
            peaks.note(index, now.since(violation.since));
        }
        peaks
    }

    /// Returns the most healthy tasks that each limit per group has seen, or would see now.
    pub(in crate::run::simulation) fn most_limited_tasks(&self, stage: &Stage) -> PeakValues {
        let mut peaks = self.task_counts.clone();
        for (index, expectation) in self.list.iter().enumerate() {
            if let Some(count) = limited_task_count(stage, &expectation.claim) {
                peaks.note(index, count);
            }
        }
        peaks
    }
}

/// Counts the healthy tasks in all groups. None unless the claim has a limit for each group.
pub(super) fn limited_task_count(stage: &Stage, claim: &Claim) -> Option<u64> {
    let Claim::Placement(claim) = claim.strict() else {
        return None;
    };
    claim.group_limit()?;

    let store = &stage.swarm.kernel.store;
    let services = claim.selected_services(store).into_iter();
    let tasks = services.flat_map(|service| store.tasks_of_service(service.id));
    Some(tasks.filter(|task| stage.swarm.is_healthy(task)).count() as u64)
}
