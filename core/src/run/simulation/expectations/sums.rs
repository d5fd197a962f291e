//! Numbers of tasks that can be added up, and taken out of a sum again.

use super::serving::ServingCount;
use crate::base::ids::NodeId;

/// A fact about a task that a claim about placement counts.
#[derive(Clone, Copy, Debug)]
pub(super) enum TaskFact {
    Running,
    Desired,
    Pending,
    Healthy,
    Available,
    /// The task runs elsewhere than the first task of its slot did.
    Moved,
    /// The task is healthy, and has to share its group with the service of `together_with`.
    NeedsCompany,
    /// The task is healthy, and must not share its group with the service of `apart_from`.
    NeedsDistance,
    /// The task is healthy, and belongs to the service of `together_with`. This and the next fact
    /// count on any node, and the others only on the selected ones.
    Companion,
    /// The task is healthy, and belongs to the service of `apart_from`.
    Rival,
}

const FACT_COUNT: usize = TaskFact::Rival as usize + 1;

/// What one task adds to the sums of its node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct TaskShare {
    pub(super) node: Option<NodeId>,
    facts: [bool; FACT_COUNT],
    pub(super) reserved_cpu_nano: i64,
    pub(super) reserved_memory_bytes: i64,
}

impl TaskShare {
    pub(super) const fn set(&mut self, fact: TaskFact, is_true: bool) {
        self.facts[fact as usize] = is_true;
    }

    pub(super) const fn has(&self, fact: TaskFact) -> bool {
        self.facts[fact as usize]
    }

    pub(super) fn is_empty(&self) -> bool {
        !self.facts.contains(&true)
            && self.reserved_cpu_nano == 0
            && self.reserved_memory_bytes == 0
    }
}

/// Whether something enters a sum or leaves it.
#[derive(Clone, Copy, Debug)]
pub(super) enum SumChange {
    Add,
    Remove,
}

impl SumChange {
    pub(super) const fn apply(self, sum: &mut u64, amount: u64) {
        match self {
            Self::Add => *sum += amount,
            Self::Remove => *sum -= amount,
        }
    }

    pub(super) fn apply_signed(self, sum: &mut i128, amount: i64) {
        match self {
            Self::Add => *sum += i128::from(amount),
            Self::Remove => *sum -= i128::from(amount),
        }
    }
}

/// For each [`TaskFact`], the number of tasks of which it is true.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct TaskSums([u64; FACT_COUNT]);

impl TaskSums {
    pub(super) fn of(share: &TaskShare) -> Self {
        Self(share.facts.map(u64::from))
    }

    pub(super) fn change(&mut self, how: SumChange, other: &Self) {
        for (sum, amount) in self.0.iter_mut().zip(other.0) {
            how.apply(sum, amount);
        }
    }

    pub(super) const fn count(&self, fact: TaskFact) -> u64 {
        self.0[fact as usize]
    }

    pub(super) const fn serving(&self) -> ServingCount {
        ServingCount {
            available: self.count(TaskFact::Available),
            healthy: self.count(TaskFact::Healthy),
        }
    }

    /// Whether these tasks include two that `apart_from` wants to keep apart.
    pub(super) const fn has_rivals(&self) -> bool {
        self.count(TaskFact::NeedsDistance) > 0 && self.count(TaskFact::Rival) > 0
    }

    /// Returns what counts on a node that the claim does not select.
    pub(super) fn of_other_services(mut self) -> Self {
        self.0[..TaskFact::Companion as usize].fill(0);
        self
    }
}
