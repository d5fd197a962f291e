//! Which replicas of a service have used a mount on each node, and when.

use super::index::TaskLifecycle;
use crate::base::collections::FlatMap;
use crate::base::ids::NodeId;
use crate::base::time::SimTime;
use crate::state::model::{Mount, SlotKey};
use crate::swarm::cause_log::{ShutdownReason, TaskEvent};

/// The time in which a task has run on its node, and was not yet being replaced.
struct TaskStay<'l, 's> {
    life: &'l TaskLifecycle<'s>,
    from: SimTime,
    until: SimTime,
}

/// The tasks of a service that have run with mounts, by node.
pub(super) struct MountUsers<'l, 's>(FlatMap<Option<NodeId>, Vec<TaskStay<'l, 's>>>);

impl<'l, 's> MountUsers<'l, 's> {
    pub(super) fn new(runs_by_slot: &FlatMap<SlotKey, Vec<&'l TaskLifecycle<'s>>>) -> Self {
        let mut by_node = FlatMap::<_, Vec<_>>::new();
        for tasks in runs_by_slot.values() {
            for (index, &life) in tasks.iter().enumerate() {
                if life.task.spec.container.mounts.is_empty() {
                    continue;
                }

                let ended_at = life.time_of(|it| matches!(it, TaskEvent::Ended(..)));
                let replaced_at = tasks.get(index + 1).map(|next| next.created_at);
                let until = ended_at.into_iter().chain(replaced_at).min();
                by_node.entry(life.node).or_default().push(TaskStay {
                    life,
                    from: life.ran_at().unwrap_or(life.created_at),
                    until: until.unwrap_or(SimTime::MAX),
                });
            }
        }
        Self(by_node)
    }

    /// Whether a replica that moves from the node of `old` to that of `new` only takes the place of
    /// others: it finds a copy that they have used in its time, and the one that it leaves stays in
    /// use. Only the time up to the start of `new` counts, so that no later step changes the answer.
    pub(super) fn is_swap(
        &self,
        old: &TaskLifecycle<'_>,
        new: &TaskLifecycle<'_>,
        mount: &Mount,
    ) -> bool {
        let (Some(old_ran_at), Some(new_ran_at)) = (old.ran_at(), new.ran_at()) else {
            return false;
        };
        let others_on = |node: Option<NodeId>| {
            let stays = self.0.get(&node).into_iter().flatten();
            stays.filter(|stay| {
                let task = stay.life.task;
                let mut mounts = task.spec.container.mounts.iter();
                task.slot != old.task.slot && mounts.any(|it| it.source == mount.source)
            })
        };

        let finds_used_copy =
            others_on(new.node).any(|stay| stay.from < new_ran_at && stay.until >= old_ran_at);
        let leaves_used_copy =
            others_on(old.node).any(|stay| (stay.from..stay.until).contains(&new_ran_at));
        // An update replaces the other tasks too, and the scheduler spreads them as before.
        let is_respread = old.shutdown_reason() == Some(ShutdownReason::Updated)
            && old.task.spec.placement == new.task.spec.placement;
        finds_used_copy && (leaves_used_copy || is_respread)
    }
}
