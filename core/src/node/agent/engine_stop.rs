//! The containers that a stopped engine leaves behind.
//!
//! Upstream: moby `daemon/cluster/executor/container/controller.go` (`Shutdown`, `Remove`). A
//! stopping engine removes the containers of its tasks, which then count as failed. On any network
//! but the default bridge it first waits for gossip. If it ends during that wait, those containers
//! all stay, and the next agent finds them with their exit codes.
//!
//! Not modelled: a client of `docker events` or a slow standalone container also delays the end of
//! an engine.

use std::sync::Arc;

use super::Agent;
use crate::base::ids::TaskId;
use crate::base::time::SECOND;
use crate::state::chance::race::ENGINE_STOP;
use crate::state::chance::{ChoiceSubject, RaceImpact};
use crate::state::context::Context;
use crate::state::model::{RestartCondition, Task, TaskState};

/// How long the removal of a task on a network waits (`defaultGossipConvergeDelay`).
const GOSSIP_WAIT_NS: u64 = 2 * SECOND;

impl Agent {
    /// Completes a stop of the engine before its machine loses power, as in a reboot.
    pub(super) fn finish_engine_stop(&mut self, context: &mut Context) {
        self.keep_only_leftovers(context);

        // A reboot waits for the engine, so the containers keep the exit codes of their stop.
        for manager in self.tasks.values_mut() {
            if let Some(container) = &mut manager.controller.container
                && let Some((_, exit_code)) = container.end
            {
                container.end_by(context.now, exit_code);
            }
        }
    }

    /// Forgets the tasks whose containers the engine has removed as it stopped.
    pub(super) fn keep_only_leftovers(&mut self, context: &mut Context) {
        let leftovers: Vec<_> = self
            .choose_leftovers(context)
            .iter()
            .filter_map(|id| Some((*id, self.tasks.remove(id)?)))
            .collect();
        self.forget_all(context);
        self.tasks.extend(leftovers);
    }

    /// Decides which containers stay. The race has one outcome for the whole stop, but a list of
    /// choices can give each task its own.
    fn choose_leftovers(&self, context: &mut Context) -> Vec<TaskId> {
        let candidates: Vec<Arc<Task>> = self
            .tasks
            .iter()
            .filter(|(_, manager)| manager.status.state == TaskState::Running)
            .filter_map(|(id, _)| context.store.task(*id).cloned())
            .filter(|task| task.is_on_network())
            .collect();
        // Stored seeds depend on the lot of the first task on an overlay network.
        let on_overlay = candidates.iter().find(|task| task.has_overlay_address());
        let Some(first) = on_overlay.or(candidates.first()) else {
            return Vec::new();
        };

        // An engine that waits for a slow container has the time to remove them all.
        let is_race = self.last_stop_ns < GOSSIP_WAIT_NS;
        let (mut chooser, _) = context.chooser();
        let ends_first = is_race && chooser.draw_upset(&ENGINE_STOP, first.id.0);

        let mut leftovers = Vec::new();
        for task in &candidates {
            let impact = RaceImpact::deciding_if(is_race && self.exit_code_prevents_restart(task));
            if chooser.settle_race(&ENGINE_STOP, ChoiceSubject::Task(task), ends_first, impact) {
                leftovers.push(task.id);
            }
        }
        leftovers
    }

    /// Whether a task that should run would not be replaced if the agent found its exit code: the
    /// code is 0, and the task only restarts on failure.
    fn exit_code_prevents_restart(&self, task: &Task) -> bool {
        let condition = task.spec.restart.map(|it| it.condition);
        let container = self
            .tasks
            .get(&task.id)
            .and_then(|manager| manager.controller.container.as_ref());
        condition == Some(RestartCondition::OnFailure)
            && container.is_some_and(|it| matches!(it.end, Some((_, 0))))
            && task.desired_state == TaskState::Running
    }
}
