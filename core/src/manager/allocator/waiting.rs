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

/// The place of a task in the order of allocation: by slot, then by age.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct WaitingKey {
    slot: u64,
    pub(super) task: TaskId,
}

impl WaitingKey {
    const MIN: Self = Self {
        slot: 0,
        task: TaskId(0),
    };

    fn new(task: &Task) -> Self {
        Self {
            slot: task.slot,
            task: task.id,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct ServiceAtVersion {
    pub(super) id: ServiceId,
    pub(super) version: Version,
}

/// A task that could not be allocated.
pub(super) struct FailedAllocation {
    pub(super) key: WaitingKey,
    pub(super) failure: AllocationFailure,
}

/// How an attempt to allocate a task has failed.
pub(super) enum AllocationFailure {
    /// Further attempts fail in the same way until this obstacle is gone.
    Blocked(AllocationObstacle),
    /// No lasting obstacle is known, so the task takes part in the next attempt.
    Transient,
}

/// Why a task cannot be allocated.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct AllocationObstacle {
    /// The task's service, and the version that was checked.
    pub(super) service: Option<ServiceAtVersion>,
    /// The network without a free address. If there is none, the service or one of its networks is
    /// not allocated yet.
    pub(super) full: Option<NetworkId>,
    /// The networks in which an attempt takes an address before it fails.
    pub(super) before: Vec<NetworkId>,
}

impl AllocationObstacle {
    pub(super) fn service_id(&self) -> Option<ServiceId> {
        self.service.map(|service| service.id)
    }

    /// Whether the obstacle may be gone. Changes of networks are handled by [`Waiting::retry_all`].
    fn may_be_gone(&self, store: &Store, addresses: &Addresses) -> bool {
        let has_changed = self
            .service
            .is_some_and(|ServiceAtVersion { id, version }| {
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
    unblocked: SortedList<WaitingKey>,
    blocked: FlatMap<AllocationObstacle, BTreeSet<WaitingKey>>,
}

impl Waiting {
    pub(super) fn is_empty(&self) -> bool {
        self.unblocked.is_empty() && self.blocked.is_empty()
    }

    /// Adds a new or changed task.
    pub(super) fn insert(&mut self, task: &Task) {
        if !self.blocked.is_empty() {
            self.remove(task);
        }
        self.unblocked.insert(WaitingKey::new(task));
    }

    pub(super) fn remove(&mut self, task: &Task) {
        let key = WaitingKey::new(task);
        if self.unblocked.remove(&key) || self.blocked.is_empty() {
            return;
        }

        if let Some(obstacle) = self.obstacle_of(task).cloned()
            && let Some(tasks) = self.blocked.get_mut(&obstacle)
        {
            tasks.remove(&key);
            if tasks.is_empty() {
                self.blocked.remove(&obstacle);
            }
        }
    }

    /// The obstacle that blocks a task, if there is one.
    fn obstacle_of(&self, task: &Task) -> Option<&AllocationObstacle> {
        // Obstacles are ordered by service first, so only those from this one on have to be read.
        let first_of_service = AllocationObstacle {
            service: task.service_id.map(|id| ServiceAtVersion {
                id,
                version: Version::default(),
            }),
            full: None,
            before: Vec::new(),
        };
        let key = WaitingKey::new(task);
        self.blocked
            .range(first_of_service..)
            .take_while(|(obstacle, _)| obstacle.service_id() == task.service_id)
            .find(|(_, tasks)| tasks.contains(&key))
            .map(|(obstacle, _)| obstacle)
    }

    /// Unblocks all tasks after a change of a network.
    pub(super) fn retry_all(&mut self) {
        let blocked = std::mem::take(&mut self.blocked);
        self.unblocked.extend(blocked.into_values().flatten());
    }

    /// Takes the tasks that are worth trying.
    pub(super) fn take_unblocked(
        &mut self,
        store: &Store,
        addresses: &Addresses,
    ) -> SortedList<WaitingKey> {
        let mut unblocked = std::mem::take(&mut self.unblocked);
        self.blocked.retain(|obstacle, tasks| {
            let is_kept = !obstacle.may_be_gone(store, addresses);
            if !is_kept {
                unblocked.extend(std::mem::take(tasks));
            }
            is_kept
        });
        unblocked
    }

    /// Adds tasks whose attempt failed.
    pub(super) fn put_back(&mut self, failed: Vec<FailedAllocation>) {
        for FailedAllocation { key, failure } in failed {
            match failure {
                AllocationFailure::Blocked(obstacle) => {
                    self.blocked.entry(obstacle).or_default().insert(key)
                }
                AllocationFailure::Transient => self.unblocked.insert(key),
            };
        }
    }

    /// The skipped attempts of blocked tasks.
    pub(super) fn skipped_attempts(&self) -> Skipped<'_> {
        let attempts = self
            .blocked
            .iter()
            .filter(|(obstacle, _)| !obstacle.before.is_empty())
            .map(|(obstacle, tasks)| Attempts {
                obstacle,
                tasks,
                made_count: 0,
                next: WaitingKey::MIN,
            });
        Skipped(attempts.collect())
    }
}

/// The attempts for blocked tasks that are skipped while others are made, but still affect
/// addresses.
pub(super) struct Skipped<'w>(Vec<Attempts<'w>>);

/// The skipped attempts of the tasks that one obstacle blocks.
struct Attempts<'w> {
    obstacle: &'w AllocationObstacle,
    tasks: &'w BTreeSet<WaitingKey>,
    /// The number of attempts whose effect has been applied.
    made_count: usize,
    /// Where the remaining attempts begin.
    next: WaitingKey,
}

impl Skipped<'_> {
    /// Applies the effect of the skipped attempts that come before a task.
    pub(super) fn apply_before(&mut self, addresses: &mut Addresses, key: WaitingKey) {
        self.catch_up(addresses, Some(key));
    }

    /// Applies the effect of all skipped attempts that are left.
    pub(super) fn apply_remaining(mut self, addresses: &mut Addresses) {
        self.catch_up(addresses, None);
    }

    fn catch_up(&mut self, addresses: &mut Addresses, until: Option<WaitingKey>) {
        for attempts in &mut self.0 {
            let Attempts { tasks, next, .. } = *attempts;
            let count = match until {
                Some(key) if tasks.last().is_some_and(|&last| last > key) => {
                    attempts.next = key;
                    tasks.range(next..key).count()
                }
                // All remaining attempts are due, so there is no need to count them one by one.
                _ => tasks.len() - attempts.made_count,
            };

            attempts.made_count += count;
            if count > 0 {
                attempts.obstacle.repeat(addresses, count);
            }
        }
    }
}
