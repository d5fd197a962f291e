//! Compares nodes to find the best one for a task.
//!
//! Upstream: `manager/scheduler/scheduler.go` nodeLess. Nodes with few recent failures of the
//! service come first, then those with fewer tasks of the service, then those with fewer tasks in
//! total. A rank breaks ties.

use super::view::FAILURE_COUNT_MAX;

const FAILURES_SHIFT: u32 = 96;
const SERVICE_TASKS_SHIFT: u32 = 64;
const ACTIVE_TASKS_SHIFT: u32 = 32;

/// The sort key of a node, packed into one number for fast comparison, 32 bits each: failures (0
/// below the limit), active tasks of the service, all active tasks, rank.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct OrderKey(u128);

impl OrderKey {
    /// Creates the key of a node.
    pub(crate) fn new(failures: u32, service_tasks: u32, active_tasks: u32, rank: u32) -> Self {
        let failures = if failures >= FAILURE_COUNT_MAX {
            failures
        } else {
            0
        };
        Self(
            u128::from(failures) << FAILURES_SHIFT
                | u128::from(service_tasks) << SERVICE_TASKS_SHIFT
                | u128::from(active_tasks) << ACTIVE_TASKS_SHIFT
                | u128::from(rank),
        )
    }

    /// Recent failures of the service; 0 below the limit from which they count.
    pub(crate) fn failures(self) -> u32 {
        self.part(FAILURES_SHIFT)
    }

    /// Active tasks of the service.
    pub(crate) fn service_tasks(self) -> u32 {
        self.part(SERVICE_TASKS_SHIFT)
    }

    /// All active tasks.
    pub(crate) fn active_tasks(self) -> u32 {
        self.part(ACTIVE_TASKS_SHIFT)
    }

    /// The tie-breaker.
    pub(crate) fn rank(self) -> u32 {
        self.part(0)
    }

    /// Whether a node is strictly better than another, ignoring the rank.
    #[inline]
    pub(crate) fn is_better_than(self, other: Self) -> bool {
        self.0 >> ACTIVE_TASKS_SHIFT < other.0 >> ACTIVE_TASKS_SHIFT
    }

    /// The key of the same node with one more task of the service.
    #[inline]
    #[must_use]
    pub(crate) fn with_one_more(self) -> Self {
        Self(self.0 + (1 << SERVICE_TASKS_SHIFT) + (1 << ACTIVE_TASKS_SHIFT))
    }

    fn part(self, shift: u32) -> u32 {
        u32::try_from(self.0 >> shift & u128::from(u32::MAX)).expect("32 bits")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn failures_count_from_the_limit_on() {
        let node = |failures, tasks| OrderKey::new(failures, tasks, tasks, 0);
        for (left, right, better) in [
            ((4, 1), (0, 2), true),
            ((4, 1), (0, 1), false),
            ((5, 0), (0, 9), false),
            ((0, 9), (5, 0), true),
            ((5, 9), (6, 0), true),
            ((5, 1), (5, 2), true),
            ((4, 1), (5, 0), true),
        ] {
            let (left_key, right_key) = (node(left.0, left.1), node(right.0, right.1));
            assert_eq!(
                left_key.is_better_than(right_key),
                better,
                "{left:?} {right:?}"
            );
        }
    }

    #[test]
    fn one_more_task_raises_both_counts() {
        let key = OrderKey::new(6, 2, 7, 3).with_one_more();
        assert_eq!(
            (
                key.failures(),
                key.service_tasks(),
                key.active_tasks(),
                key.rank()
            ),
            (6, 3, 8, 3)
        );
    }
}
