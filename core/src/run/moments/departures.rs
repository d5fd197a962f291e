//! Which tasks of a service have failed, or were replaced or removed, during a run.

use super::{RunMoments, TaskMoments};
use crate::base::collections::StableSort as _;
use crate::run::cause::triggers::TriggerKind;
use crate::state::model::{Service, TaskState};
use crate::swarm::cause_log::ShutdownReason;

/// The tasks that a service no longer has.
#[derive(Default)]
pub(crate) struct DepartedTasks<'m> {
    /// The tasks that got a successor on a node.
    pub(crate) replaced: Vec<&'m TaskMoments<'m>>,
    /// The tasks that the managers removed without a successor.
    pub(crate) removed: Vec<&'m TaskMoments<'m>>,
}

impl<'s> RunMoments<'s> {
    /// Returns the failure of each task that has failed by itself, in order of time: its error, or
    /// that it became unhealthy.
    pub(crate) fn task_failures(&self, service: &Service) -> Vec<TriggerKind<'s>> {
        let mut tasks: Vec<_> = self.slots_of(service.id).flatten().collect();
        tasks.retain(|task| task.ended.is_some());
        tasks.order_by_key(|task| task.ended);
        tasks
            .into_iter()
            .filter_map(|it| self.own_failure(it))
            .collect()
    }

    fn own_failure(&self, task: &TaskMoments<'_>) -> Option<TriggerKind<'s>> {
        use TriggerKind::{Failed, FailedFor, Unhealthy};

        let life = self.life(task.last.id())?;
        let blamed = self.past.why_terminated(life).pop().map(|it| it.kind);
        if let Some(Unhealthy | Failed(_) | FailedFor(..)) = blamed {
            return blamed;
        }

        // The managers may hear of a failure only after they have shut the task down.
        let end = life.end()?;
        let has_failed = match end.state {
            TaskState::Failed => life.ran_at().is_some(),
            state => state == TaskState::Rejected,
        };
        (has_failed && self.has_ended_by_itself(task)).then_some(Failed(end.error))
    }

    /// Returns the tasks that were replaced or removed. Those in the history of an imported cluster
    /// had gone before the run.
    pub(crate) fn departed_tasks(&self, service: &Service) -> DepartedTasks<'_> {
        let mut departed = DepartedTasks::default();
        for tasks in self.slots_of(service.id) {
            let last_with_node = tasks.iter().rposition(|it| it.last.listing.node.is_some());
            for (index, task) in tasks.into_iter().enumerate() {
                let is_replaced =
                    Some(index) < last_with_node && task.departed > Some(task.created);
                match task.shutdown_reason {
                    Some(ShutdownReason::ScaledDown) => departed.removed.push(task),
                    _ if is_replaced => departed.replaced.push(task),
                    Some(_) if service.spec.mode.is_of_nodes() => departed.removed.push(task),
                    _ => {}
                }
            }
        }
        departed
    }
}
