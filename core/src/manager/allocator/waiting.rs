//! Tasks waiting for allocation.
//!
//! Upstream retries all of them at every commit. Here, a task with a known obstacle is skipped
//! until the obstacle may be gone, so the cost of a full network does not depend on how many tasks
//! wait for it. Skipped attempts still have an effect: each would take and free an address in the
//! networks before the full one, and so advance the next free address there.

use super::addresses::Addresses;
use crate::base::collections::{BTreeSet, FlatMap, SortedList};
use crate::base::ids::{NetworkId, ServiceId, TaskId};
use crate::state::model::{Task, Version};
use crate::state::store::Store;

/// Tasks are processed by slot, then by age.
pub(super) type WaitingKey = (u64, TaskId);

pub(super) fn key_of(task: &Task) -> WaitingKey {
    (task.slot, task.id)
}

/// Why a task cannot be allocated.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct AllocationObstacle {
    /// The task's service, and the version that was checked.
    pub(super) service: Option<(ServiceId, Version)>,
    /// The network without a free address. If there is none, the service or one of its networks is
    /// not allocated yet.
    pub(super) full: Option<NetworkId>,
    /// The networks in which an attempt takes an address before it fails.
    pub(super) before: Vec<NetworkId>,
}

impl AllocationObstacle {
    /// Whether the obstacle may be gone. Changes of networks are handled by [`Waiting::retry_all`].
    fn may_be_gone(&self, store: &Store, addresses: &Addresses) -> bool {
        let has_changed = self.service.is_some_and(|(id, version)| {
            let service = store.service(id);
            service.is_none_or(|service| service.meta.version != version)
        });
        has_changed || self.full.is_some_and(|full| !addresses.is_full(full))
    }

    /// Applies the effect of `count` failing attempts to the addresses. False if one of the
    /// networks before the full one is also full.
    pub(super) fn repeat(&self, addresses: &mut Addresses, count: usize) -> bool {
        let mut before = self.before.iter();
        before.all(|&network| addresses.pass_over(network, count))
    }
}

/// Tasks that are not allocated yet.
#[derive(Clone, Debug, Default)]
pub(super) struct Waiting {
    /// Tasks to try at the next commit.
    hopeful: SortedList<WaitingKey>,
    blocked: FlatMap<AllocationObstacle, BTreeSet<WaitingKey>>,
}

impl Waiting {
    pub(super) fn is_empty(&self) -> bool {
        self.hopeful.is_empty() && self.blocked.is_empty()
    }

    /// Adds a new or changed task.
    pub(super) fn insert(&mut self, task: &Task) {
        if !self.blocked.is_empty() {
            self.remove(task);
        }
        self.hopeful.insert(key_of(task));
    }

    pub(super) fn remove(&mut self, task: &Task) {
        let key = key_of(task);
        if self.hopeful.remove(&key) || self.blocked.is_empty() {
            return;
        }
        let first = AllocationObstacle {
            service: task.service_id.map(|id| (id, Version::default())),
            full: None,
            before: Vec::new(),
        };
        let is_own =
            |obstacle: &AllocationObstacle| obstacle.service.map(|(id, _)| id) == task.service_id;
        let of_service = self.blocked.range(first..);
        let mut of_service = of_service.take_while(|(obstacle, _)| is_own(obstacle));
        let found = of_service.find(|(_, tasks)| tasks.contains(&key));
        if let Some(obstacle) = found.map(|(obstacle, _)| obstacle.clone())
            && let Some(tasks) = self.blocked.get_mut(&obstacle)
        {
            tasks.remove(&key);
            if tasks.is_empty() {
                self.blocked.remove(&obstacle);
            }
        }
    }

    /// Unblocks all tasks after a change of a network.
    pub(super) fn retry_all(&mut self) {
        let blocked = std::mem::take(&mut self.blocked);
        self.hopeful.extend(blocked.into_values().flatten());
    }

    /// Takes the tasks that are worth trying.
    pub(super) fn take_hopeful(
        &mut self,
        store: &Store,
        addresses: &Addresses,
    ) -> SortedList<WaitingKey> {
        let mut hopeful = std::mem::take(&mut self.hopeful);
        self.blocked.retain(|obstacle, tasks| {
            let is_kept = !obstacle.may_be_gone(store, addresses);
            if !is_kept {
                hopeful.extend(std::mem::take(tasks));
            }
            is_kept
        });
        hopeful
    }

    /// Adds tasks whose attempt failed.
    pub(super) fn block(&mut self, failed: Vec<(Option<AllocationObstacle>, WaitingKey)>) {
        for (obstacle, key) in failed {
            match obstacle {
                Some(obstacle) => self.blocked.entry(obstacle).or_default().insert(key),
                None => self.hopeful.insert(key),
            };
        }
    }

    /// The skipped attempts of blocked tasks.
    pub(super) fn skipped(&self) -> Skipped<'_> {
        let blocked = self.blocked.iter();
        let blocked = blocked.filter(|(obstacle, _)| !obstacle.before.is_empty());
        let attempts = blocked.map(|(obstacle, tasks)| Attempts {
            obstacle,
            tasks,
            made_count: 0,
            next: (0, TaskId(0)),
        });
        Skipped(attempts.collect())
    }
}

/// The attempts for blocked tasks that are skipped while others are made, but still affect
/// addresses.
pub(super) struct Skipped<'w>(Vec<Attempts<'w>>);

struct Attempts<'w> {
    obstacle: &'w AllocationObstacle,
    tasks: &'w BTreeSet<WaitingKey>,
    /// Their effect has been applied up to `next`.
    made_count: usize,
    next: WaitingKey,
}

impl Skipped<'_> {
    /// Applies the effect of the skipped attempts that come before a task, or of all.
    pub(super) fn catch_up(&mut self, addresses: &mut Addresses, until: Option<WaitingKey>) {
        for attempts in &mut self.0 {
            let Attempts { tasks, next, .. } = *attempts;
            let until = until.filter(|key| tasks.last().is_some_and(|last| last > key));
            let count = match until {
                Some(key) => tasks.range(next..key).count(),
                None => tasks.len() - attempts.made_count,
            };
            attempts.made_count += count;
            attempts.next = until.unwrap_or(next);
            if count > 0 {
                attempts.obstacle.repeat(addresses, count);
            }
        }
    }
}
