//! Recent changes of the store, which `docker events` shows.
//!
//! Upstream: moby `daemon/events/events.go` (same limit), `daemon/cluster/noderunner.go`
//! (`watchClusterEvents`, the kinds of objects). Simplified: every manager knows all of them, even
//! from before it became one.

use crate::base::collections::VecDeque;
use crate::base::time::SimTime;
use crate::state::store::{Change, Commit};

/// Maximum number of changes kept.
const COUNT_MAX: usize = 256;

/// The latest changes of nodes, services, networks, secrets and configs.
#[derive(Clone, Debug, Default)]
pub struct RecentChanges(VecDeque<(SimTime, Change)>);

impl RecentChanges {
    pub(super) fn note(&mut self, commit: &Commit) {
        let shown = commit.changes.iter().filter(|change| {
            !matches!(
                change,
                Change::Task(_) | Change::Volume(_) | Change::Cluster(_)
            )
        });

        let excess = shown.clone().count().saturating_sub(COUNT_MAX);
        for change in shown.skip(excess) {
            if self.0.len() == COUNT_MAX {
                self.0.pop_front();
            }
            self.0.push_back((commit.at, change.clone()));
        }
    }

    /// All kept changes, oldest first.
    pub fn iter(&self) -> impl Iterator<Item = (SimTime, &Change)> {
        self.0.iter().map(|(at, change)| (*at, change))
    }
}
