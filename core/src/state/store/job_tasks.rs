//! An index of a job's tasks for its orchestrator.
//!
//! A job's tasks are kept as long as the job, so one that keeps failing can have thousands of old
//! ones. The orchestrator reacts to every change and must not walk them all.

use std::sync::Arc;

use crate::base::collections::{BTreeSet, FlatMap};
use crate::base::ids::TaskId;
use crate::state::model::{JobIteration, SlotKey, Task, TaskState};

/// The tasks of a job by their role.
#[derive(Clone, Debug, Default)]
pub(super) struct JobTasks {
    /// Tasks that should run or have to be replaced.
    pub(super) open: BTreeSet<(SlotKey, TaskId)>,
    done: FlatMap<JobIteration, CompletedTasks>,
    /// Tasks that have failed, were replaced, and are kept.
    replaced: FlatMap<JobIteration, BTreeSet<TaskId>>,
}

/// The completed tasks of one iteration.
#[derive(Clone, Debug, Default)]
pub(crate) struct CompletedTasks {
    tasks: BTreeSet<(u64, TaskId)>,
    /// All slots below this one have a completed task.
    first_open: u64,
}

/// The part of the index that a task belongs to.
#[derive(Clone, Copy, PartialEq, Eq)]
enum IndexPart {
    Open(SlotKey, TaskId),
    Done(JobIteration, u64, TaskId),
    Replaced(JobIteration, TaskId),
}

impl IndexPart {
    fn of(task: &Task) -> Option<Self> {
        let iteration = task.job_iteration?;
        let state = task.status.state;
        if state == TaskState::Complete {
            Some(Self::Done(iteration, task.slot, task.id))
        } else if state <= TaskState::Running || task.is_wanted() {
            Some(Self::Open(task.slot_key(), task.id))
        } else if task.desired_state < TaskState::Remove {
            Some(Self::Replaced(iteration, task.id))
        } else {
            None
        }
    }
}

impl JobTasks {
    /// Updates the index after a write.
    pub(super) fn write(&mut self, old: Option<&Arc<Task>>, new: Option<&Arc<Task>>) {
        let part = |task: Option<&Arc<Task>>| task.and_then(|task| IndexPart::of(task));
        let old_part = part(old);
        let new_part = part(new);
        if old_part == new_part {
            return;
        }

        if let Some(part) = old_part {
            self.remove(part);
        }
        if let Some(part) = new_part {
            self.insert(part);
        }
    }

    fn remove(&mut self, part: IndexPart) {
        match part {
            IndexPart::Open(slot, id) => {
                self.open.remove(&(slot, id));
            }
            IndexPart::Done(iteration, slot, id) => {
                self.done.entry(iteration).or_default().remove(slot, id);
            }
            IndexPart::Replaced(iteration, id) => {
                if let Some(replaced) = self.replaced.get_mut(&iteration) {
                    replaced.remove(&id);
                    if replaced.is_empty() {
                        self.replaced.remove(&iteration);
                    }
                }
            }
        }
    }

    fn insert(&mut self, part: IndexPart) {
        match part {
            IndexPart::Open(slot, id) => {
                self.open.insert((slot, id));
            }
            IndexPart::Done(iteration, slot, id) => {
                self.done.entry(iteration).or_default().insert(slot, id);
            }
            IndexPart::Replaced(iteration, id) => {
                self.replaced.entry(iteration).or_default().insert(id);
            }
        }
    }

    pub(super) fn done(&self, iteration: JobIteration) -> Option<&CompletedTasks> {
        self.done.get(&iteration)
    }

    /// The tasks that may matter to a global job: all but those of this execution that were
    /// replaced.
    pub(super) fn relevant(&self, iteration: JobIteration) -> impl Iterator<Item = TaskId> {
        let open = self.open.iter().map(|&(_, task)| task);
        let done = self.done.values().flat_map(|done| &done.tasks);
        let replaced = self
            .replaced
            .iter()
            .filter(move |(other, _)| **other != iteration)
            .flat_map(|(_, tasks)| tasks)
            .copied();
        open.chain(done.map(|&(_, task)| task)).chain(replaced)
    }
}

impl CompletedTasks {
    fn insert(&mut self, slot: u64, id: TaskId) {
        self.tasks.insert((slot, id));
        while self.has(self.first_open) {
            self.first_open += 1;
        }
    }

    fn remove(&mut self, slot: u64, id: TaskId) {
        self.tasks.remove(&(slot, id));
        if !self.has(slot) {
            self.first_open = self.first_open.min(slot);
        }
    }

    /// The number of completed tasks.
    pub(crate) fn count(&self) -> u64 {
        self.tasks.len() as u64
    }

    /// Whether a slot has a completed task.
    pub(crate) fn has(&self, slot: u64) -> bool {
        let of_slot = (slot, TaskId(0))..=(slot, TaskId(u32::MAX));
        self.tasks.range(of_slot).next().is_some()
    }

    /// The first slot without a completed task.
    pub(crate) fn first_open(&self) -> u64 {
        self.first_open
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_open_slot_follows_the_tasks() {
        let mut done = CompletedTasks::default();
        for (slot, task) in [(1, 1), (0, 2), (3, 3), (0, 4)] {
            done.insert(slot, TaskId(task));
        }
        assert_eq!((done.count(), done.first_open()), (4, 2));
        done.remove(0, TaskId(2));
        assert_eq!(done.first_open(), 2);
        done.remove(0, TaskId(4));
        assert_eq!(done.first_open(), 0);
        done.insert(0, TaskId(5));
        assert_eq!((done.first_open(), done.has(3)), (2, true));
    }
}
