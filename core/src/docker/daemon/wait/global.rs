//! The progress of a global service.
//!
//! Upstream: docker/cli `cli/command/service/progress/progress.go`, `globalProgressUpdater`. The
//! client does not know on which nodes the service may run: it waits for one task on each node that
//! has an up-to-date task.

use super::{
    BAR_COUNT_MAX, desired_then_observed_state, has_known_states, is_node_up, lowest_task_per,
    runs, task_progress_row, up_to_date_tasks,
};
use crate::docker::cli::print::{ProgressMessage, Screen, short_id};
use crate::state::context::Context;
use crate::state::model::{Service, Task, TaskState};

/// The progress of a global service since the wait began.
#[derive(Clone, Debug, Default)]
pub(super) struct GlobalProgress {
    has_begun: bool,
    /// All tasks ran at the last poll; nothing is printed while that is so.
    is_done: bool,
}

impl GlobalProgress {
    /// Updates the progress. Returns whether all tasks are running.
    pub(super) fn update(
        &mut self,
        context: &Context,
        service: &Service,
        screen: &mut Screen,
        rolling_back: bool,
    ) -> bool {
        let tasks = up_to_date_tasks(context, service).filter(|task| has_known_states(task));
        let by_node = lowest_task_per(tasks, |task| task.node_id, desired_then_observed_state);
        let wanted = by_node.len() as u64;

        if !self.has_begun {
            if wanted == 0 {
                screen.show(ProgressMessage::waiting_for_tasks());
                return false;
            }
            self.has_begun = true;
            screen.show(ProgressMessage::overall(0, wanted, rolling_back));
        }

        // The progress is shown again if a task has stopped running since all of them ran.
        self.is_done &= by_node
            .values()
            .all(|task| task.status.state == TaskState::Running);

        // Tasks without a node, or on a node that is down, are neither shown nor counted as running.
        let reachable = || {
            by_node
                .values()
                .filter(|task| task.node_id.is_some() && is_node_up(context, task))
        };
        let running = reachable().filter(|task| runs(task)).count() as u64;

        if !self.is_done {
            if wanted <= BAR_COUNT_MAX {
                for row in reachable().filter_map(|task| node_row(context, task)) {
                    screen.show(row);
                }
            }
            screen.show(ProgressMessage::overall(running, wanted, rolling_back));
            self.is_done = running == wanted;
        }
        running == wanted
    }
}

/// The progress row of a task, labelled with the id of its node.
fn node_row(context: &Context, task: &Task) -> Option<ProgressMessage> {
    let node_id = context.ids.text(task.node_id?);
    task_progress_row(short_id(&node_id), task)
}
