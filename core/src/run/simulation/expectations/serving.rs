//! Which tasks `serving` counts.
//!
//! A lower bound promises answers, so it counts only available tasks, and so does an exact number.
//! An upper bound guards against a second writer, which does harm even if no client reaches it, so
//! it counts every healthy container.

use crate::run::scenario::{Count, ParsedScenario};
use crate::state::model::Task;
use crate::swarm::Swarm;

/// What a healthy task needs in order to count towards a lower bound or an exact number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::run::simulation) enum ServingRule {
    Available,
    /// Being healthy is enough. Lessons count this way, so that work which was handed in keeps its
    /// mark.
    Healthy,
}

impl ServingRule {
    pub(in crate::run::simulation) const fn of(scenario: &ParsedScenario) -> Self {
        if scenario.lesson.is_some() {
            Self::Healthy
        } else {
            Self::Available
        }
    }
}

/// A number of tasks, or of places with tasks, for both kinds of bound.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct ServingCount {
    pub(super) available: u64,
    pub(super) healthy: u64,
}

impl ServingCount {
    pub(super) fn add(&mut self, swarm: &Swarm, rule: ServingRule, task: &Task) {
        if swarm.is_healthy(task) {
            self.healthy += 1;
            if rule == ServingRule::Healthy || swarm.is_available(task) {
                self.available += 1;
            }
        }
    }

    /// Returns the number that decides whether a count holds.
    pub(super) const fn seen_by(self, wanted: Count) -> u64 {
        match wanted {
            Count::Between {
                at_least,
                at_most: Some(most),
            } if at_least.is_none() || self.healthy > most => self.healthy,
            _ => self.available,
        }
    }

    pub(super) fn meets(self, wanted: Count) -> bool {
        wanted.holds(self.seen_by(wanted))
    }
}
