//! Explains the placement of tasks, pending or placed earlier.

use super::Simulation;
use super::expectations::newest_task;
use crate::base::ids::{ID_LENGTH, TaskId};
use crate::base::time::SimTime;
use crate::manager::scheduler::explain::Explanation;
use crate::state::context::RecordKind;
use crate::state::model::TaskState;
use crate::state::store::Change;

/// The task that a query refers to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Subject {
    /// The task.
    pub task: TaskId,
    /// Its name, such as `web.3`.
    pub name: String,
    /// Its ID.
    pub id: String,
}

impl Simulation {
    /// Finds a task by name (`web.3`, the newest one in that slot) or by an ID prefix.
    pub fn find_task(&self, text: &str) -> Option<Subject> {
        let context = &self.swarm().kernel;
        let by_name = newest_task(&context.store, text);
        let task = by_name.or_else(|| {
            let may_be_id = !text.is_empty() && text.len() <= ID_LENGTH;
            let mut tasks = context.store.tasks().filter(|_| may_be_id);
            tasks.find(|task| context.ids.text(task.id).starts_with(text))
        })?;
        Some(Subject {
            task: task.id,
            name: context.store.task_name(task),
            id: context.ids.text(task.id),
        })
    }

    /// Explains why a task is on its node, or why it has none. Returns the time of the decision;
    /// for a pending task that is now. None if the scheduler never decided about the task.
    pub fn explain(&self, task: TaskId) -> Option<(SimTime, Explanation)> {
        let swarm = self.swarm();
        let scheduler = swarm.leader.scheduler.as_ref()?;
        if let Some(explanation) = scheduler.explain(&swarm.kernel, task) {
            return Some((swarm.kernel.now, explanation));
        }
        let assigned_at = self
            .records()
            .iter()
            .find_map(|record| match &record.what {
                RecordKind::Change(Change::Task(delta)) => delta
                    .present()
                    .filter(|new| new.id == task && new.status.state == TaskState::Assigned)
                    .map(|_| record.at),
                _ => None,
            })?;
        let mut past = self.fork();
        past.seek(SimTime(assigned_at.0.saturating_sub(1)));
        let explanation = past.explain_next(task, assigned_at)?;
        Some((assigned_at, explanation))
    }

    /// Explains the next placement of a task, starting before it is decided. None if the task is
    /// not placed by `assigned_at`.
    pub fn explain_next(mut self, task: TaskId, assigned_at: SimTime) -> Option<Explanation> {
        // Process single events until the task is placed.
        loop {
            let mut before = self.swarm().clone();
            if !self.step() {
                return None;
            }
            let stored = self.swarm().kernel.store.task(task);
            if stored.is_some_and(|stored| stored.status.state >= TaskState::Assigned) {
                let mut scheduler = before.leader.scheduler.take()?;
                // Over slow links, commits wait for the scheduler, and an overdue round begins once it has read the first.
                for change in before.unread_changes() {
                    scheduler.on_change(change, assigned_at);
                }
                let mut context = before.kernel;
                context.now = assigned_at;
                return scheduler.explain(&context, task);
            }
            if self.moment().time > assigned_at {
                return None;
            }
        }
    }
}
